#include "measure_names.h"

#include <string.h>

#include "base/base.h"

static const struct {
	const char *label, *json_name;
} names[] = {
	{ "200 small commands in bursts of 100", "200 small commands, 100 at once" },
	{ "average bytes per message", "bytes in a message" },
	{ "bytes sent by nodes per byte of input", "bytes that nodes send for each byte of text" },
	{ "bytes sent to n1 per byte of output", "bytes sent to n1 for each byte that it answers" },
	{ "bytes sent to repair five differences", "bytes to find and mend five differences" },
	{ "distinct ids", "different ids" },
	{ "false suspicions", "suspicions of nodes that live" },
	{ "idempotency keys stored at the end", "keys in the end" },
	{ "idle messages per second per follower", "idle messages a second and follower" },
	{ "keys checked on isolated nodes", "keys that were asked for alone" },
	{ "keys with exactly one owner afterwards", "keys that have one keeper afterwards" },
	{ "keys with exactly one owner", "keys that have one keeper" },
	{ "largest share as a multiple of the mean", "largest share, beside the mean" },
	{ "lists checked", "lists compared" },
	{ "messages per add during the outage", "messages per add during the cut" },
	{ "messages per node per second", "messages per node and second" },
	{ "messages per scan", "messages for a scan" },
	{ "operations checked", "operations judged" },
	{ "reads checked", "reads judged" },
	{ "reads that returned siblings", "reads that show a conflict" },
	{ "requests checked", "requests judged" },
	{ "retries in the 8 busiest 50 ms intervals", "retries in the 8 busiest moments" },
	{ "retries of executed operations", "repeated although it had happened" },
	{ "retry latency after the partition heals", "asked again after the heal" },
	{ "sequence numbers with conflicts", "numbers with two requests" },
	{ "theoretical count, 2n(n - 1)", "as the paper counts them" },
	{ "time to catch up", "catching up" },
	{ "time to first suspicion", "until a dead node is suspected" },
	{ "time to removal from all lists", "until it is on no list" },
	{ "time until a backup task starts", "time until a slow worker gets help" },
	{ "time until all nodes suspect it", "until all suspect it" },
	{ "times that the lock was granted", "times that the resource was given" },
	{ "timestamped events", "stamped events" },
	{ "values that every node must have", "values that all must have" },
};

const char *measure_json_name(const char *label)
{
	for (size_t i = 0; i < ARRAY_LEN(names); i++)
		if (strcmp(names[i].label, label) == 0)
			return names[i].json_name;
	return label;
}

const char *measure_label(const char *json_name)
{
	for (size_t i = 0; i < ARRAY_LEN(names); i++)
		if (strcmp(names[i].json_name, json_name) == 0)
			return names[i].label;
	return json_name;
}
