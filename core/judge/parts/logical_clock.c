#include "logical_clock.h"

#include "judge/lab/claims.h"
#include "judge/lab/live_check.h"
#include "judge/lab/query.h"
#include "judge/play/faults/stored_data.h"
#include "judge/play/scene.h"
#include "judge/rules/validation.h"
#include "trace/canon.h"
#include "trace/field.h"
#include "boundary_crashes.h"
#include "edge_values.h"
#include "liveness.h"

#define EVENT "{\"type\":\"event\"}"

int64_t clock_leap(size_t n)
{
	enum { EVERY = 10, LEAP = 100000, SMALL_LEAPS = 2 };
	if (n % EVERY != 0)
		return 0;
	return n / EVERY <= SMALL_LEAPS ? LEAP : TWO_TO_THE_32;
}

/* Where the client plays the other nodes, n1 knows of events that the real ones never had. It must not tell them. */
void need_clocks_running(struct play *p)
{
	enum { REPLY_MS = 5000, DELIVERY_MS = 1000 };
	int nodes = play_test(p)->day.node == OWN_NODE ? play_nodes(p) : 1;
	if (!play_test(p)->storms || !day_is_whole(p))
		return;
	for (int i = 0; i < nodes; i++) {
		need_served(p, i, EVENT, REPLY_MS);
		if (nodes > 1)
			need_served(p, i, play_text(p, "{\"type\":\"send\",\"to\":\"%s\"}", play_node_name(p, (i + 1) % nodes)),
				REPLY_MS);
	}
	play_for(p, DELIVERY_MS);
}

/* An SDK replies with an error on its own, and without a timestamp. */
void clock_live_request(struct play *p, struct op *op)
{
	if (!op_is(op, "receive") && field_value(op->request, "time").s)
		live_exclude(p, op, NULL);
}

void need_timestamped_messages(struct play *p)
{
	const struct trace *t = play_trace(p);
	if (!day_is_whole(p))
		return; /* the unanswered request says more */
	FOR_EVENTS(e, p, 0, EVENT_SEND, NULL) {
		if (!lane_is_node(play_lanes(p), e->src) || !lane_is_node(play_lanes(p), e->dst) ||
			e->src == e->dst || field_value(e->text, "time").s || slice_is(trace_type_name(t, e->type), "error"))
			continue;
		FAIL(p, .rule = "protocol: every message between nodes carries its timestamp", .kind = FINDING_OTHER,
			.expected = "a field \"time\" with the timestamp of the send event",
			.seen = play_text(p, "%s: %s", say_event(p, e->seq), play_quote(p, e->text)),
			.hint = hint_diagnosis(p, e->seq, 0,
				"this message has no timestamp, so the receiver cannot update its clock. Check where it is sent"),
			.nodes = lane_bit(e->src), .t_ns = e->t_ns, .evidence = { e->seq },
			.property = "timestamped messages", .subject = SUBJECT("field", "time", 0),
			.claims = { CLAIM_WRONG(e->seq, "left it out") });
	}
}

/* --- rejected requests --- */

struct reading {
	const struct op *op;
	const json_t *time;
	int64_t own; /* the Lamport clock, or the node's own entry */
};

static struct reading reading_of(struct play *p, const struct op *op)
{
	struct reading r = { .op = op };
	r.time = json_get(play_need_answer(p, r.op), "time");
	json_whole(json_is_object(r.time) ? json_get(r.time, play_node_name(p, op->node)) : r.time, &r.own);
	return r;
}

static struct reading read_clock(struct play *p, int node)
{
	return reading_of(p, play_ask(p, node, EVENT));
}

[[noreturn]] static void fail_changed(struct play *p, const struct op *rejected, struct reading before,
	struct reading after)
{
	(play_fail_ops)(p, OPS(before.op, rejected, after.op), (struct finding){
		.rule = "input validation: a rejected request does not advance the clock", .kind = FINDING_OTHER,
		.expected = play_text(p, "%s leaves the clock unchanged", play_quote(p, rejected->request)),
		.seen = play_text(p, "the event before it has timestamp %s, and the event after it has %s",
			play_quote(p, json_member(before.op->answer, "time")),
			play_quote(p, json_member(after.op->answer, "time"))),
		.hint = "does the handler advance the clock before it validates the whole message?",
		.property = "rejected requests", .subject = SUBJECT("clock of", play_node_name(p, rejected->node), 0),
		.claims = { CLAIM(before.op->return_seq, play_text(p, "returned %lld", (long long)before.own)),
			CLAIM(rejected->call_seq, "got a malformed request"),
			CLAIM_WRONG(after.op->return_seq, play_text(p, "returned %lld", (long long)after.own)) } });
}
#define fail_changed(p, ...) fail_changed(CHECK_HERE(p), __VA_ARGS__)

static bool other_entry_grew(struct play *p, int node, struct reading before, struct reading after)
{
	for (int i = 0; i < play_nodes(p); i++)
		if (i != node &&
			json_get_int(after.time, play_node_name(p, i), 0) > json_get_int(before.time, play_node_name(p, i), 0))
			return true;
	return false;
}

/* A clock may advance in unequal steps, and other messages may still arrive. So a node is blamed only if the step over
 * the rejected request is the larger one every time. The last comparison allows for a clock that follows real time. */
static void need_unchanged_by(struct play *p, int node, const char *request)
{
	enum { TIMES = 24, PAUSE_MS = 50 };
	for (int i = 1;; i++) {
		struct reading first = read_clock(p, node);
		if (i == TIMES)
			play_for(p, PAUSE_MS);
		struct reading before = read_clock(p, node);
		const struct op *rejected = play_ask(p, node, "%s", request);
		if (rejected->status == OP_OK)
			need_rejected(p, node, (const char *const[]){ request, NULL });
		struct reading after = read_clock(p, node);
		if (i == 1 && other_entry_grew(p, node, before, after) &&
			last_event(p, EVENT_RECV, LANE_NONE, node, after.op->return_seq) < first.op->call_seq)
			fail_changed(p, rejected, before, after);
		if ((double)after.own - (double)before.own <= (double)before.own - (double)first.own)
			return;
		if (i == TIMES || !rejected->return_seq) /* waiting for each timeout would take minutes */
			fail_changed(p, rejected, before, after);
	}
}

void need_clock_unchanged(struct play *p, const char *const *requests)
{
	int node = play_nodes(p) - 1;
	if (!play_test(p)->day.garbage || !day_is_whole(p))
		return;
	for (size_t i = 0; requests[i]; i++)
		need_unchanged_by(p, node, requests[i]);
	need_rejected(p, node, requests);
}

/* --- crashes during a save --- */

static const struct op *request_event(struct play *p, int64_t)
{
	return play_send(p, play_nodes(p) - 1, EVENT);
}

static void record_event(struct play *p, int64_t)
{
	read_clock(p, play_nodes(p) - 1);
}

/* need_causes would also count the reply that a crash after a truncation takes back. */
static void need_clock_recovered(struct play *p, int64_t)
{
	int node = play_nodes(p) - 1;
	const struct op *last = NULL;
	FOR_OPS(op, p, NULL)
		if (op->node == node && op->status == OP_OK && (op_is(op, "event") || op_is(op, "receive")))
			last = op;
	if (!last)
		return;
	struct reading before = reading_of(p, last), after = read_clock(p, node);
	if (after.own > before.own && !other_entry_grew(p, node, after, before))
		return;
	const char *old = play_quote(p, json_member(last->answer, "time"));
	const char *now = play_quote(p, json_member(after.op->answer, "time"));
	const char *hint = hint_for_interrupted_save(p, node, last->return_seq, after.op->call_seq);
	FAIL_OPS(p, OPS(last, after.op),
		.rule = "clock condition: if a happened before b, then a has the smaller timestamp", .kind = FINDING_SAFETY,
		.expected = play_text(p, "a timestamp later than %s", old),
		.seen = play_text(p, "%s returned %s, restarted, and returned %s", play_node_name(p, node), old, now),
		.hint = hint ? hint : "the restart set the node's clock back. Does it save every change to its clock?",
		.property = "clock survives a restart", .subject = SUBJECT("clock of", play_node_name(p, node), 0),
		.claims = { CLAIM(last->return_seq, play_text(p, "returned %s", old)),
			CLAIM(last_event(p, EVENT_START, node, LANE_NONE, after.op->call_seq), "restarted"),
			CLAIM_WRONG(after.op->return_seq, play_text(p, "returned %s", now)) });
}

void play_interrupted_clock_saves(struct play *p)
{
	const struct crash_sweep sweep = { .node = play_nodes(p) - 1, .reach = record_event, .begin = request_event,
		.verify = need_clock_recovered, .write = record_event };
	crash_after_truncation(p, &sweep, sweep_crashes(p, &sweep));
}

/* --- a crash after `receive` --- */

void play_restart_after_receive(struct play *p)
{
	enum { LEAP = 100000, SETTLE_MS = 1000 };
	int node = play_nodes(p) - 1;
	play_for(p, SETTLE_MS); /* a late note would make the node save */
	struct reading now = read_clock(p, node);
	long long time = (now.own < 0 || now.own > TWO_TO_THE_32 ? TWO_TO_THE_32 : now.own) + LEAP;
	const char *received = json_is_object(now.time) ? play_text(p, "{\"%s\":%lld}", play_node_name(p, 0), time) :
		play_text(p, "%lld", time);
	need_answer(p, play_ask(p, node, "{\"type\":\"receive\",\"time\":%s}", received));
	scene_restart(p, lane_bit(node));
	need_clock_recovered(p, 0);
}
