#include "broadcast_backlog.h"

#include "canon.h"
#include "carried.h"
#include "ints.h"
#include "op_claims.h"
#include "parts/liveness.h"
#include "parts/phases.h"

enum {
	FIRST_VALUE = 500000, /* above those of the workload */
	PARTITION_MS = 5000, REPLY_MS = 5000, LOOK_MS = 500, MOST_EVENTS = 100000, MOST_SILENT_EVENTS = 20000
};

struct backlog_run {
	struct backlog plan;
	struct op **broadcasts; /* in the run's arena */
	int count;
	int64_t first;          /* the values are consecutive */
	int64_t partition_ms;
	uint64_t healed_seq;
};

[[noreturn]] static void fail_duplicate(struct play *p, const struct op *broadcast, const struct op *read)
{
	FAIL_OPS(p, OPS(broadcast, read), .rule = "no duplication: a read returns each value once", .kind = FINDING_SAFETY,
		.expected = play_text(p, "%lld appears once", (long long)broadcast->value),
		.seen = play_text(p, "%s returned it more than once at %s", play_node_name(p, read->node),
			say_time(p, read->return_ns)),
		.hint = "this value was broadcast during a partition. Does a node recognize every value that it has, however "
			"late a retransmission comes?",
		.lesson_rule = RULE_INTEGRITY,
		.subject = SUBJECT("value", say_number(p, broadcast->value), broadcast->call_seq),
		.claims = { CLAIM(broadcast->return_seq, "acknowledged it"),
			CLAIM_WRONG(read->return_seq, "listed it twice") });
}

/* The first of the values that a read lacks, counted from 0; `count` if it has them all. */
static int first_missing(struct play *p, const struct op *read, const struct backlog_run *run, int64_t *list)
{
	int count = run->count;
	bool *has = arena_zero(play_arena(p), (size_t)count + 1);
	int first = 0;
	for (int i = ints_read(json_member(read->answer, "messages"), list); i-- > 0;) {
		if (list[i] < run->first || list[i] >= run->first + count)
			continue;
		if (has[list[i] - run->first])
			fail_duplicate(p, run->broadcasts[list[i] - run->first], read);
		has[list[i] - run->first] = true;
	}
	while (has[first])
		first++;
	return first;
}

static const char *hint_for_missing(struct play *p, const struct backlog *plan, const struct op *broadcast,
	const struct op *read)
{
	const char *target = play_test(p)->config;
	if (next_carrying(p, EVENT_RECV, broadcast->value, broadcast->call_seq, read->call_seq,
		lanes_all_nodes(play_lanes(p)), lane_bit(read->node)))
		return "does a node store every new value of each message that it receives?";
	if (target)
		return play_text(p, "does your strategy for %s retransmit each value until it is acknowledged?", target);
	if (plan->silence_ms)
		return "values did spread after short partitions. Does a node give up after many attempts, or does its backoff "
			"grow beyond the time allowed?";
	return "many values were waiting at once. Does a queue drop some, or does an acknowledgement clear values that its "
		"message did not carry?";
}

/* The value has spread since the partition, but was never sent to the node that lacks it. */
static bool was_left_out(struct play *p, const struct op *broadcast, int lacking, uint64_t healed_seq)
{
	uint64_t end = trace_count(play_trace(p));
	lane_set all = lanes_all_nodes(play_lanes(p));
	return !next_carrying(p, EVENT_SEND, broadcast->value, broadcast->call_seq, end, all, lane_bit(lacking)) &&
		next_carrying(p, EVENT_RECV, broadcast->value, healed_seq, end, all, all & ~lane_bit(broadcast->node));
}

/* The last message with the value that was lost on its way to the node, if none arrived; else NULL. */
static const struct event *last_attempt(struct play *p, const struct op *broadcast, int lacking)
{
	uint64_t end = trace_count(play_trace(p));
	lane_set all = lanes_all_nodes(play_lanes(p)), to = lane_bit(lacking);
	const struct event *last = NULL, *e;
	if (next_carrying(p, EVENT_RECV, broadcast->value, broadcast->call_seq, end, all, to))
		return NULL;
	for (uint64_t from = broadcast->call_seq; (e = next_carrying(p, EVENT_DROP, broadcast->value, from, end, all, to));
		from = e->seq + 1)
		last = e;
	return last;
}

/* A backoff that multiplies its delay by at most four would have sent the value again by now, unless it has ended. */
static const char *hint_for_silence(struct play *p, const struct op *broadcast, const struct event *last)
{
	enum { BACKOFF_FACTOR = 4 };
	int64_t previous_ns = broadcast->call_ns;
	for (const struct event *e = NULL; (e = next_carrying(p, EVENT_DROP, broadcast->value,
		e ? e->seq + 1 : broadcast->call_seq, last->seq, lane_bit(last->src), lane_bit(last->dst)));)
		previous_ns = e->t_ns < last->t_ns ? e->t_ns : previous_ns;
	int64_t delay_ns = last->t_ns - previous_ns, silence_ns = play_now(p) - last->t_ns;
	return hint_diagnosis(p, last->seq, 0, play_text(p, "%s waited %.1f s before its last attempt, and has made none "
		"for %.1f s. %s", play_node_name(p, last->src), (double)delay_ns / NS_PER_S, (double)silence_ns / NS_PER_S,
		silence_ns > BACKOFF_FACTOR * delay_ns ? "Does it give up after many attempts, or after some time?" :
		"Does its backoff have an upper limit?"));
}

[[noreturn]] static void fail_missing(struct play *p, const struct op *broadcast, const struct op *read,
	const struct backlog_run *run)
{
	const char *hint = !was_left_out(p, broadcast, read->node, run->healed_seq) ?
		hint_for_missing(p, &run->plan, broadcast, read) :
		play_text(p, "this value spread after the partition, but no message to %s contains it. Which node should have "
			"queued it, and does an acknowledgement clear only the values that its message carried?",
			play_node_name(p, read->node));
	const struct event *lost = last_attempt(p, broadcast, read->node);
	if (lost && run->plan.silence_ms && !play_test(p)->config)
		hint = hint_for_silence(p, broadcast, lost);
	const char *attempt = !lost ? "" : play_text(p, ". %s last sent it there at %s, %.1f s after it was submitted",
		play_node_name(p, lost->src), say_time(p, lost->t_ns), (double)(lost->t_ns - broadcast->call_ns) / NS_PER_S);
	FAIL_OPS(p, OPS(broadcast, read), .rule = "eventual consistency: every value reaches every node",
		.kind = FINDING_LIVENESS,
		.expected = play_text(p, "every node gets the %d values that were broadcast while %s was isolated for %.0f s",
			run->count, play_node_name(p, run->plan.isolated), (double)run->partition_ms / 1000),
		.seen = play_text(p, "%lld was submitted to %s at %s, and %s still did not have it %d s after the partition%s",
			(long long)broadcast->value, play_node_name(p, broadcast->node), say_time(p, broadcast->call_ns),
			play_node_name(p, read->node), (int)(run->plan.wait_ms / 1000), attempt),
		.hint = hint, .lesson_rule = RULE_NO_GIVING_UP,
		.subject = SUBJECT("value", say_number(p, broadcast->value), broadcast->call_seq),
		.claims = { CLAIM(broadcast->return_seq, "acknowledged it"),
			CLAIM_WRONG(lost ? lost->seq : 0, "last sent it"), CLAIM_LACKS(read->return_seq, "lacks it") });
}

/* The partition ends early for a node that replies slowly or retransmits very often, because that node would exceed the
 * limits of a run. */
static void broadcast_in_partition(struct play *p, struct backlog_run *run)
{
	const struct backlog *plan = &run->plan;
	int64_t start_ms = play_elapsed_ms(p);
	const struct trace *t = play_trace(p);
	uint64_t last_seq = trace_seq_without_prints(t, trace_count(t)) + MOST_EVENTS;
	play_cut_off(p, lane_bit(plan->isolated));
	while (run->count < plan->values && play_elapsed_ms(p) < start_ms + PARTITION_MS &&
		trace_seq_without_prints(t, trace_count(t)) < last_seq) {
		int64_t value = run->first + run->count;
		const char *body = play_text(p, "{\"type\":\"broadcast\",\"message\":%lld}", (long long)value);
		run->broadcasts[run->count] = need_served(p, run->count % 2 ? plan->isolated : 1, body, REPLY_MS);
		run->broadcasts[run->count++]->value = value;
		int64_t pause_ms = start_ms + (int64_t)PARTITION_MS * run->count / plan->values - play_elapsed_ms(p);
		if (pause_ms > 0)
			play_for(p, pause_ms);
	}
	if (plan->silence_ms)
		play_for_at_most(p, plan->silence_ms, MOST_SILENT_EVENTS);
	run->partition_ms = play_elapsed_ms(p) - start_ms;
	run->healed_seq = trace_count(play_trace(p));
	play_heal(p);
}

void need_backlog_delivered(struct play *p, struct backlog plan)
{
	struct backlog_run run = { .plan = plan, .first = FIRST_VALUE + (int64_t)history_count(play_history(p)),
		.broadcasts = arena_alloc(play_arena(p), (size_t)plan.values * sizeof(struct op *)) };
	int64_t *list = arena_alloc(play_arena(p), INTS_MAX * sizeof *list);
	broadcast_in_partition(p, &run);
	int64_t end_ms = play_elapsed_ms(p) + plan.wait_ms;
	for (int node = 0; node < play_nodes(p);) {
		const struct op *read = need_served(p, node, "{\"type\":\"read\"}", REPLY_MS);
		int missing = first_missing(p, read, &run, list);
		if (missing == run.count)
			node++;
		else if (play_elapsed_ms(p) < end_ms)
			play_for(p, LOOK_MS);
		else
			fail_missing(p, run.broadcasts[missing], read, &run);
	}
}
