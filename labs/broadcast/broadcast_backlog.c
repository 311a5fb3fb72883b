#include "broadcast_backlog.h"

#include "canon.h"
#include "ints.h"
#include "parts/liveness.h"

enum {
	FIRST_VALUE = 500000, /* above those of the workload */
	PARTITION_MS = 5000, REPLY_MS = 5000, LOOK_MS = 500, MOST_EVENTS = 100000,
	WAIT_MS = 30000 /* more than the lesson's 10 s: anti-entropy among 25 nodes can take that long to find one source */
};

/* The first of the values that a read lacks, counted from 0; `count` if it has them all. */
static int first_missing(struct play *p, const struct op *read, int count, int64_t *list)
{
	bool *has = arena_zero(play_arena(p), (size_t)count + 1);
	int first = 0;
	for (int i = ints_read(json_member(read->answer, "messages"), list); i-- > 0;)
		if (list[i] >= FIRST_VALUE && list[i] < FIRST_VALUE + count)
			has[list[i] - FIRST_VALUE] = true;
	while (has[first])
		first++;
	return first;
}

static _Noreturn void fail_missing(struct play *p, const struct op *broadcast, const struct op *read, int count)
{
	const char *target = play_test(p)->config;
	FAIL_OPS(p, OPS(broadcast, read), .rule = "eventual consistency: every value reaches every node",
		.kind = FINDING_LIVENESS,
		.expected = play_text(p, "every node gets the %d values that were broadcast while %s was isolated", count,
			play_node_name(p, play_nodes(p) - 1)),
		.seen = play_text(p, "%lld was submitted to %s at %s, and %s still did not have it %d s after the partition",
			(long long)broadcast->value, play_node_name(p, broadcast->node), say_time(p, broadcast->call_ns),
			play_node_name(p, read->node), WAIT_MS / 1000),
		.hint = target ? play_text(p, "does your strategy for %s retransmit each value until it is acknowledged?", target) :
			"many values were waiting at once. Does a queue drop some, or does an acknowledgement clear values that its "
			"message did not carry?");
}

/* Returns how many of the `most` values it has broadcast. The partition ends early for a node that replies slowly or
 * retransmits very often, because that node would exceed the limits of a run. */
static int broadcast_in_partition(struct play *p, struct op **broadcasts, int most)
{
	int last = play_nodes(p) - 1, count = 0;
	int64_t start_ms = play_elapsed_ms(p);
	uint64_t last_seq = trace_count(play_trace(p)) + MOST_EVENTS;
	play_cut_off(p, lane_bit(last));
	while (count < most && play_elapsed_ms(p) < start_ms + PARTITION_MS && trace_count(play_trace(p)) < last_seq) {
		const char *body = play_text(p, "{\"type\":\"broadcast\",\"message\":%d}", FIRST_VALUE + count);
		broadcasts[count] = need_served(p, count % 2 ? last : 1, body, REPLY_MS);
		broadcasts[count]->value = FIRST_VALUE + count;
		count++;
		int64_t pause_ms = start_ms + (int64_t)PARTITION_MS * count / most - play_elapsed_ms(p);
		if (pause_ms > 0)
			play_for(p, pause_ms);
	}
	play_heal(p);
	return count;
}

void need_backlog_delivered(struct play *p, int most)
{
	struct op **broadcasts = arena_alloc(play_arena(p), (size_t)most * sizeof(struct op *));
	int64_t *list = arena_alloc(play_arena(p), INTS_MAX * sizeof *list);
	int count = broadcast_in_partition(p, broadcasts, most);
	int64_t end_ms = play_elapsed_ms(p) + WAIT_MS;
	for (int node = 0; node < play_nodes(p);) {
		const struct op *read = need_served(p, node, "{\"type\":\"read\"}", REPLY_MS);
		int missing = first_missing(p, read, count, list);
		if (missing == count)
			node++;
		else if (play_elapsed_ms(p) < end_ms)
			play_for(p, LOOK_MS);
		else
			fail_missing(p, broadcasts[missing], read, count);
	}
}
