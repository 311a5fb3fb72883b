#include "clock_sync_rules.h"

#include <stdlib.h>
#include <time.h>

#include "kit.h"
#include "live_check.h"
#include "op_claims.h"
#include "phase.h"
#include "query.h"
#include "stored_data.h"
#include "suspects.h"

constexpr int64_t SIM_EPOCH_MS = INT64_C(1767225600000); /* stages/manual/protocol.md */
constexpr int64_t READING_MAX = INT64_C(1) << 60;      /* differences of readings must not overflow */

enum {
	ROUNDING_MS = 5,           /* every clock reading is a whole number of milliseconds */
	REAL_ROUNDING_MS = 20,
	REAL_ACCURACY_MS = 5000,   /* as long as a client waits for a reply */
	REAL_DATE_MS = 86400000,   /* Docker may run on another machine, with its own clock */
	COUNTER_SLACK = 10,
};

static bool is(const struct op *op, const char *type)
{
	return op_is(op, type);
}

static const struct clock_op *data(const struct op *op)
{
	return op->data;
}

static int64_t reading(const json_t *reply, const char *key)
{
	int64_t n = json_get_int(reply, key, 0);
	return n > READING_MAX ? READING_MAX : n < -READING_MAX ? -READING_MAX : n;
}

void clock_sync_read_reply(struct play *p, const struct op *op)
{
	struct clock_op *c = op->data;
	const json_t *reply = op->status == OP_OK ? play_answer(p, op) : NULL;
	c->earliest = reading(reply, is(op, "bounds") ? "earliest" : "time");
	c->latest = reading(reply, is(op, "bounds") ? "latest" : "time");
	c->issued = (struct hlc_timestamp){ reading(reply, "physical"), reading(reply, "logical") };
}

/* Advances *i to the next request with a reply other than an error, and returns it; NULL at the end. */
static const struct op *next_ok(struct play *p, size_t *i)
{
	while (*i < history_count(play_history(p))) {
		const struct op *op = history_at(play_history(p), (*i)++);
		if (op->status == OP_OK && op->data)
			return op;
	}
	return NULL;
}

static bool restarted_between(struct play *p, const struct op *a, const struct op *b)
{
	return last_event(p, EVENT_START, a->node, a->node, b->return_seq) > a->call_seq;
}

static bool precedes_on_node(const struct op *a, const struct op *b)
{
	return a->node == b->node && b->return_seq && a->return_seq < b->call_seq;
}

/* --- true time --- */

/* True time was in this range, give or take the slack, while a node handled the request. */
struct window {
	int64_t from, to, slack;
};

static struct window true_time(struct play *p, const struct op *op)
{
	if (play_supports(p, EXACT_TIME, "the exact comparison with true time"))
		return (struct window){ SIM_EPOCH_MS + op->call_ns / NS_PER_MS, SIM_EPOCH_MS + op->return_ns / NS_PER_MS,
			ROUNDING_MS };
	int64_t now_ms = (int64_t)time(NULL) * 1000;
	struct window w = { now_ms - REAL_DATE_MS, now_ms + REAL_DATE_MS, REAL_ROUNDING_MS };
	const struct op *server;
	for (size_t i = 0; op->node != TIME_SERVER && (server = next_ok(p, &i));) {
		if (server->node != TIME_SERVER || !is(server, "bounds"))
			continue;
		if (server->return_seq < op->call_seq && data(server)->earliest > w.from)
			w.from = data(server)->earliest;
		if (server->call_seq > op->return_seq && data(server)->latest < w.to)
			w.to = data(server)->latest;
	}
	return w;
}

/* How far a range is ahead of true time (positive) or behind it; 0 if that is within the tolerance. */
static int64_t error_ms(struct window w, int64_t earliest, int64_t latest, int64_t tolerance_ms)
{
	if (earliest - w.to > tolerance_ms + w.slack)
		return earliest - w.to;
	return w.from - latest > tolerance_ms + w.slack ? latest - w.from : 0;
}

static const char *say_error(struct play *p, int64_t ms)
{
	return play_text(p, "%s%lld ms %s true time", play_time_is_exact(p) ? "" : "at least ",
		(long long)(ms < 0 ? -ms : ms), ms < 0 ? "behind" : "ahead of");
}

static struct finding_claim claim_error(struct play *p, const struct op *op, int64_t ms)
{
	const char *says = play_text(p, "was %lld ms %s", llabs(ms), ms < 0 ? "behind" : "ahead");
	return (struct finding_claim)CLAIM_WRONG(op->return_seq, says);
}

/* --- intervals --- */

static bool has_drifted(struct play *p, const struct op *op)
{
	for (uint64_t seq = 1; seq < op->return_seq; seq++) {
		const struct event *e = trace_at(play_trace(p), seq);
		if (e->kind == EVENT_FAULT && e->text.n > strlen("drift") && memcmp(e->text.s, "drift", strlen("drift")) == 0)
			return true;
	}
	return false;
}

/* The node's latest message from the server, if it answers a request that was not the node's latest; otherwise 0. */
static uint64_t late_reply(struct play *p, const struct op *op)
{
	const struct trace *t = play_trace(p);
	uint64_t arrival = last_event(p, EVENT_RECV, TIME_SERVER, op->node, op->return_seq);
	const struct event *reply = arrival ? trace_message(t, trace_at(t, arrival)->msg) : NULL;
	const struct event *cause = reply && reply->cause ? trace_at(t, reply->cause) : NULL;
	const struct event *request = cause && cause->kind == EVENT_RECV ? trace_message(t, cause->msg) : NULL;
	return request && last_event(p, EVENT_SEND, op->node, TIME_SERVER, arrival) > request->seq ? arrival : 0;
}

static bool exceeds_drift(const struct op *op, int64_t error)
{
	return llabs(error) > op->return_ns / NS_PER_MS / 10;
}

static const char *hint_for_miss(struct play *p, const struct op *op, int64_t error)
{
	if (op->node == TIME_SERVER)
		return "does the time server reply with its wall clock, in milliseconds since 1970?";
	if (error < -REAL_ACCURACY_MS || error > REAL_ACCURACY_MS)
		return "does the interval depend on this node's wall clock? That clock is wrong and can jump. Use the server's "
			"time and the monotonic clock, and reply with error 11 until you have a sample";
	uint64_t late = error < 0 && exceeds_drift(op, error) ? late_reply(p, op) : 0;
	if (late)
		return hint_diagnosis(p, late, 0,
			play_text(p, "drift cannot explain this much. The server's reply at %s arrived after the node had sent a "
			"newer request. Is each reply paired with the send time of its own request? Does the interval cover that "
			"whole round trip?", say_time(p, trace_at(play_trace(p), late)->t_ns)));
	if (has_drifted(p, op))
		return "does the interval widen on both sides as its sample ages? This node's clock can drift by 5%, during "
			"the round trip too. A slow clock needs 1 / 0.95, which is more than 1.05";
	return "does the interval cover the whole round trip? The server read its clock at an unknown moment between the "
		"request and the reply. Do you add the time that has passed since?";
}

static void need_containment(struct play *p, const struct op *op)
{
	const struct clock_op *c = data(op);
	int64_t error = error_ms(true_time(p, op), c->earliest, c->latest, 0);
	bool may_be_drift = error && has_drifted(p, op) && !exceeds_drift(op, error);
	if (c->earliest > c->latest)
		FAIL_OPS(p, OPS(op), .rule = "an interval contains true time", .kind = FINDING_SAFETY,
			.expected = "earliest <= latest", .seen = say_answer(p, op),
			.hint = "which end counts from the request, and which from the reply?",
			.lesson_rule = RULE_CONTAINMENT, .subject = SUBJECT("clock of", play_node_name(p, op->node), 0),
			.claims = { CLAIM_WRONG(op->return_seq, "swapped the bounds") });
	if (error)
		FAIL_OPS(p, OPS(op), .rule = "an interval contains true time", .kind = FINDING_SAFETY,
			.expected = "earliest <= true time <= latest",
			.seen = play_text(p, "%s. This interval is %lld ms wide, and lies %s", say_answer(p, op),
				(long long)(c->latest - c->earliest), say_error(p, error)),
			.hint = hint_for_miss(p, op, error),
			.lesson_rule = may_be_drift ? RULE_DRIFT : RULE_CONTAINMENT,
			.subject = SUBJECT("clock of", play_node_name(p, op->node), 0),
				.claims = { CLAIM(last_event(p, EVENT_RECV, TIME_SERVER, op->node, op->return_seq),
				"last heard from n1"), claim_error(p, op, error) });
}

static const char *hint_for_error(struct play *p, const struct op *op, int64_t error)
{
	enum { BURST_MS = 50, BURST_READINGS = 50 };
	const struct op *other;
	int readings = 0;
	for (size_t i = 0; (other = next_ok(p, &i)) != op;)
		readings += other->node == op->node && op->call_ns - other->call_ns < BURST_MS * NS_PER_MS;
	if (error > 0 && readings >= BURST_READINGS)
		return play_text(p, "the node had answered %d requests in the last %d ms. Does each reading move its clock "
			"forward? Two readings may be equal", readings, BURST_MS);
	return "does read_time follow the middle of the interval, except while that is behind an earlier reading? "
		"Does any part of it come from this node's wall clock?";
}

static void need_accuracy(struct play *p, const struct op *op)
{
	const struct clock_op *c = data(op);
	bool is_exact = play_supports(p, EXACT_TIME, "the exact limits on width and error");
	int64_t limit = c->accuracy_ms + (is_exact ? 0 : REAL_ACCURACY_MS);
	if (c->latest - c->earliest > limit)
		FAIL_OPS(p, OPS(op), .rule = "an interval is narrow", .kind = FINDING_COST,
			.expected = play_text(p, "a width of at most %lld ms", (long long)limit),
			.seen = play_text(p, "%s, which is %lld ms wide", say_answer(p, op), (long long)(c->latest - c->earliest)),
			.hint = "does the node poll every 200 ms, and keep the sample that gives the narrowest interval now, "
				"however old it is?",
			.property = "precision", .subject = SUBJECT("clock of", play_node_name(p, op->node), 0),
				.claims = { CLAIM_WRONG(op->return_seq,
				play_text(p, "had a width of %lld ms", (long long)(c->latest - c->earliest))) });
	int64_t error = is(op, "read_time") ? error_ms(true_time(p, op), c->earliest, c->latest, limit) : 0;
	if (error)
		FAIL_OPS(p, OPS(op), .rule = "read_time is close to true time", .kind = FINDING_OTHER,
			.expected = play_text(p, "an error of at most %lld ms", (long long)limit),
			.seen = play_text(p, "%s, which is %s", say_answer(p, op), say_error(p, error)),
			.hint = hint_for_error(p, op, error),
			.lesson_rule = RULE_ACCURACY, .subject = SUBJECT("clock of", play_node_name(p, op->node), 0),
			.claims = { claim_error(p, op, error) });
}

/* A node that replies on a timer may also flush its replies when a message arrives, without waiting for that. */
static bool replies_on_timers(struct play *p)
{
	FOR_EVENTS(reply, p, 0, EVENT_REPLY, NULL)
		if (reply->cause && trace_at(play_trace(p), reply->cause)->kind == EVENT_TIMER)
			return true;
	return false;
}

/* In lockstep, the trace shows which input a node was handling when it replied. */
static void need_local_reply(struct play *p, const struct op *op)
{
	if (!play_supports(p, EXACT_STEPS, "the check that a reply waits for no other node"))
		return;
	uint64_t cause = trace_at(play_trace(p), op->return_seq)->cause;
	const struct event *e = cause ? trace_at(play_trace(p), cause) : NULL;
	if (e && e->kind == EVENT_RECV && lane_is_node(play_lanes(p), e->src) && !replies_on_timers(p))
		FAIL_OPS(p, OPS(op), .rule = "a node answers from its own state", .kind = FINDING_LIVENESS,
			.expected = "a reply that does not wait for another node",
			.seen = play_text(p, "the request came at %s, and the node replied only when %s", say_time(p, op->call_ns),
				say_event(p, cause)),
			.hint = "does the handler wait for a new sample? Poll n1 on a timer, and answer from the stored sample, or "
				"with error 11", .evidence = { cause },
			.lesson_rule = RULE_LOCAL_REPLIES, .subject = SUBJECT("request", op->f, op->call_seq),
			.claims = { CLAIM(cause, "received a message"), CLAIM_WRONG(op->return_seq, "replied only then") });
}

[[noreturn]] static void fail_backwards(struct play *p, const struct op *a, const struct op *b)
{
	(play_fail_ops)(p, OPS(a, b), (struct finding){ .rule = "time never goes backwards", .kind = FINDING_SAFETY,
		.expected = "no reading below an earlier one of the same node",
		.seen = play_text(p, "%s. Then %s, which is %lld ms less", say_answer(p, a), say_answer(p, b),
			(long long)(data(a)->latest - data(b)->latest)),
		.hint = "a new sample can move the estimate back. Does read_time remember its highest reading, however "
			"large the correction is?",
		.lesson_rule = RULE_MONOTONICITY, .subject = SUBJECT("clock of", play_node_name(p, a->node), 0),
		.claims = { claim_result(p, a, "time"), claim_wrong_result(p, b, "time") } });
}
#define fail_backwards(p, ...) fail_backwards(CHECK_HERE(p), __VA_ARGS__)

/* Compares a reply with the later ones of the same incarnation. */
static void need_progress(struct play *p, const struct op *a)
{
	FOR_OPS(b, p, NULL) {
		if (!b->data || !precedes_on_node(a, b))
			continue;
		bool refused = b->status == OP_FAILED && b->code == 11;
		bool went_back = b->status == OP_OK && is(a, "read_time") && is(b, "read_time") &&
			data(b)->latest < data(a)->latest;
		if ((refused || went_back) && restarted_between(p, a, b))
			return;
		if (refused)
			FAIL_OPS(p, OPS(a, b), .rule = "a synchronized node keeps answering", .kind = FINDING_LIVENESS,
				.expected = "error 11 only before a node's first sample",
				.seen = play_text(p, "%s, but later %s", say_answer(p, a), say_answer(p, b)),
				.hint = "does a timeout discard the last sample? An old sample is still valid, with a wider interval",
				.lesson_rule = RULE_HONEST_ERRORS, .subject = SUBJECT("clock of", play_node_name(p, a->node), 0),
				.claims = { CLAIM(a->return_seq, "had a sample"),
					CLAIM_WRONG(b->return_seq, "replied with error 11") });
		if (went_back)
			fail_backwards(p, a, b);
	}
}

void clock_sync_need_bounds(struct play *p)
{
	const struct op *op;
	int64_t widest = 0;
	for (size_t i = 0; (op = next_ok(p, &i));)
		if (is(op, "bounds"))
			need_containment(p, op);
	for (size_t i = 0; (op = next_ok(p, &i));)
		need_progress(p, op);
	for (size_t i = 0; (op = next_ok(p, &i));) {
		need_local_reply(p, op);
		if (data(op)->accuracy_ms)
			need_accuracy(p, op);
		if (data(op)->latest - data(op)->earliest > widest)
			widest = data(op)->latest - data(op)->earliest;
	}
	if (widest)
		play_measure(p, "widest interval", (double)widest, "ms", NULL);
}

/* --- hybrid logical clocks --- */

bool hlc_less(struct hlc_timestamp a, struct hlc_timestamp b)
{
	return a.physical < b.physical || (a.physical == b.physical && a.logical < b.logical);
}

static const char *say_timestamp(struct play *p, struct hlc_timestamp t)
{
	return play_text(p, "(%lld, %lld)", (long long)t.physical, (long long)t.logical);
}

static const char *say_issued(struct play *p, const struct op *op)
{
	return play_text(p, "%s answered %s with %s at %s", play_node_name(p, op->node), op->f,
		say_timestamp(p, data(op)->issued), say_time(p, op->return_ns));
}

static struct finding_claim claim_issued(struct play *p, const struct op *op, bool is_wrong)
{
	return (struct finding_claim){ .seq = op->return_seq, .is_wrong = is_wrong,
		.says = play_text(p, "issued %s", say_timestamp(p, data(op)->issued)) };
}

static const char *hint_for_order(struct play *p, const struct op *a, const struct op *b)
{
	const char *interrupted = hint_for_interrupted_save(p, a->node, a->return_seq, b->return_seq);
	if (interrupted)
		return interrupted;
	if (blamed_restart(p, a->node, a->call_seq, b->return_seq))
		return hint_diagnosis(p, last_event(p, EVENT_START, a->node, a->node, b->return_seq), 0,
			"the node restarted in between. Does it save each timestamp before it replies, and load it in init?");
	return data(b)->issued.physical < data(a)->issued.physical ?
		"the wall clock can be behind the last timestamp. Is physical the maximum of both?" :
		"when physical stays the same, does logical exceed the node's last one, however large that is?";
}

static void need_causality(struct play *p, const struct op *b)
{
	struct hlc_timestamp t = data(b)->issued;
	const struct op *a;
	if (is(b, "observe") && !hlc_less(data(b)->given, t))
		FAIL_OPS(p, OPS(b), .rule = "a receive is later than its send", .kind = FINDING_SAFETY,
			.expected = play_text(p, "a timestamp above %s, which the request carried",
				say_timestamp(p, data(b)->given)),
			.seen = say_issued(p, b),
			.hint = t.physical < data(b)->given.physical ?
				"the sender's clock was ahead. Does physical take the received one into its maximum?" :
				"when physical equals the received one, does logical exceed the received counter?",
			.lesson_rule = RULE_CAUSALITY, .subject = SUBJECT("clock of", play_node_name(p, b->node), 0),
			.claims = { CLAIM(b->call_seq, play_text(p, "got %s", say_timestamp(p, data(b)->given))),
				claim_issued(p, b, true) });
	for (size_t i = 0; (a = next_ok(p, &i)) != b;) {
		bool is_equal = !hlc_less(data(a)->issued, t) && !hlc_less(t, data(a)->issued);
		if ((precedes_on_node(a, b) && !hlc_less(data(a)->issued, t)) || (a->node == b->node && is_equal))
			FAIL_OPS(p, OPS(a, b), .rule = "time never goes backwards", .kind = FINDING_SAFETY,
				.expected = "each timestamp of a node is greater than all its earlier ones",
				.seen = play_text(p, "%s. Then %s", say_issued(p, a), say_issued(p, b)),
				.hint = hint_for_order(p, a, b),
				.lesson_rule = blamed_restart(p, a->node, a->call_seq, b->return_seq) ?
					RULE_DURABILITY : RULE_LOCAL_ORDER,
				.subject = SUBJECT("clock of", play_node_name(p, b->node), 0),
				.claims = { claim_issued(p, a, false), claim_issued(p, b, true) });
	}
}

static const char *hint_for_counter(struct play *p, const struct op *op)
{
	const struct clock_op *c = data(op);
	const struct op *other, *previous = NULL;
	for (size_t i = 0; (other = next_ok(p, &i)) != op;)
		previous = other->node == op->node && (is(other, "tick") || is(other, "observe")) ? other : previous;
	if (previous && is(op, "observe") && c->issued.physical == c->given.physical &&
		data(previous)->issued.physical < c->given.physical)
		return play_text(p, "the request's %s moved physical forward from %s. Is logical then the received counter "
			"plus 1, whatever the node's own counter was?", say_timestamp(p, c->given),
			say_timestamp(p, data(previous)->issued));
	return "does logical restart at 0 when the wall clock moves physical forward?";
}

/* The paper bounds the counter by the number of earlier events with the same physical part. Some implementations count
 * a request and its reply as two events. */
static void need_small_counter(struct play *p, const struct op *op)
{
	int64_t events = 0;
	FOR_OPS(other, p, NULL)
		events += other->data && (other->status != OP_OK || data(other)->issued.physical == data(op)->issued.physical);
	if (data(op)->issued.logical > 2 * events + COUNTER_SLACK)
		FAIL_OPS(p, OPS(op), .rule = "the counter stays small", .kind = FINDING_OTHER,
			.expected = play_text(p,
				"a counter near the number of events with this physical part, which is at most %lld",
				(long long)events),
			.seen = say_issued(p, op), .hint = hint_for_counter(p, op),
			.lesson_rule = RULE_SMALL_COUNTER, .subject = SUBJECT("clock of", play_node_name(p, op->node), 0),
			.claims = { claim_issued(p, op, true) });
}

void clock_sync_need_hlc(struct play *p)
{
	const struct op *op;
	for (size_t i = 0; (op = next_ok(p, &i));)
		need_causality(p, op);
	for (size_t i = 0; (op = next_ok(p, &i));) {
		int64_t physical = data(op)->issued.physical;
		int64_t error = error_ms(true_time(p, op), physical, physical, HLC_SKEW_MS);
		if (error)
			FAIL_OPS(p, OPS(op), .rule = "a timestamp is close to true time", .kind = FINDING_OTHER,
				.expected = play_text(p, "a physical part within %d ms of true time, like every wall clock",
					HLC_SKEW_MS),
				.seen = play_text(p, "%s, which is %s", say_issued(p, op), say_error(p, error)),
				.hint = error > 0 ? "do you add to physical? It may only take values that some wall clock has shown" :
					"does every event include the wall clock in the maximum?",
				.lesson_rule = RULE_CLOSENESS, .subject = SUBJECT("clock of", play_node_name(p, op->node), 0),
				.claims = { claim_error(p, op, error) });
		need_small_counter(p, op);
	}
}

/* --- live runs --- */

struct readings {
	const struct op *latest[NODES_MAX]; /* of read_time; or NULL */
};

void clock_sync_live_request(struct play *p, struct op *op)
{
	const int64_t exact_max = INT64_C(1) << 53;
	struct clock_op *c = op->data = arena_zero(play_arena(p), sizeof *c);
	const json_t *request = play_json(p, op->request);
	c->given = (struct hlc_timestamp){ reading(request, "physical"), reading(request, "logical") };
	if (llabs(c->given.physical) >= exact_max || c->given.logical < 0 || c->given.logical >= exact_max)
		live_exclude(p, op, "an observe has a timestamp that no node can have issued");
}

void clock_sync_live_each(struct play *p, const struct op *op)
{
	if (op->status != OP_OK)
		return;
	clock_sync_read_reply(p, op);
	if (is(op, "bounds")) {
		need_containment(p, op);
	} else if (is(op, "read_time")) {
		const struct op **latest = &PLAY_STATE(p, struct readings)->latest[op->node];
		if (*latest && precedes_on_node(*latest, op) && data(op)->latest < data(*latest)->latest &&
			!restarted_between(p, *latest, op))
			fail_backwards(p, *latest, op);
		*latest = op;
	} else {
		need_causality(p, op);
	}
}

const char *clock_sync_find_future_timestamp(struct play *p)
{
	FOR_OPS(op, p, "observe")
		if (op->status == OP_OK && data(op)->given.physical > true_time(p, op).to + HLC_SKEW_MS)
			return "the lesson assumes that observe carries only timestamps that some node has issued";
	return NULL;
}
