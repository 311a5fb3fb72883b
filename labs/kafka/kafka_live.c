/* kafka_live.c - the live check of the logs, for typed requests. */
#include "kafka.h"
#include "kafka_clients.h"

static void begin(struct play *p)
{
	kafka_begin(p, &(struct kafka_options){ .strict = true });
}

const struct live_check kafka_live_checks[] = {
	{ "consistent offsets, ordered polls, validity, idempotence, committed offsets",
		"send poll commit_offsets list_committed_offsets", .restart_part = "epoch", .begin = begin,
		.request = kafka_live_request, .judge = need_consistent_logs, .any_values = "msg" },
	{ 0 },
};
