/* kafka_requests.c - which typed requests the checker of the logs can follow in a live run. */
#include "judge/lab/live_check.h"
#include "judge/lab/query.h"
#include "trace/field.h"
#include "kafka_clients.h"

/* The producer's previous send; or NULL. */
static const struct op *previous_send(struct play *p, const struct op *send)
{
	for (size_t i = history_count(play_history(p)) - 1; i-- > 0;) {
		const struct op *op = history_at(play_history(p), i);
		bool may_have_effect = op->status != OP_SKIPPED && op->status != OP_FAILED;
		if (op_is(op, "send") && may_have_effect && fields_same(op->request, send->request, "producer"))
			return op;
	}
	return NULL;
}

static void need_one_send_at_a_time(struct play *p, struct op *send)
{
	const struct op *previous = field_value(send->request, "producer").s ? previous_send(p, send) : NULL;
	if (previous && fields_same(previous->request, send->request, "key msg seq"))
		return;
	int64_t least = previous ? field_int_or(previous->request, "seq", 0) + 1 : 1;
	bool is_in_flight = previous && !previous->answer.n &&
		send->call_ns < previous->call_ns + previous->timeout_ms * NS_PER_MS;
	if (!field_value(send->request, "producer").s || field_int_or(send->request, "seq", 0) < least || is_in_flight)
		live_exclude(p, send, "a producer must send one message at a time, each with a higher seq");
}

void kafka_live_request(struct play *p, struct op *op)
{
	struct kafka_entries offsets = kafka_offsets(p, json_get(play_json(p, op->request), "offsets"));
	if (op_is(op, "send")) {
		if (field_value(op->request, "producer").s || field_value(op->request, "seq").s)
			need_one_send_at_a_time(p, op);
		return;
	}
	for (size_t i = 0; i < offsets.n && op->status != OP_SKIPPED; i++)
		if (offsets.at[i].offset < 0)
			live_exclude(p, op, op_is(op, "poll") ? NULL : "a negative offset was committed");
}
