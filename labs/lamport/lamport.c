/* lamport.c - every event has a number, and what happened before has the smaller one. Then anybody can put all events
 * into one order, and with that order five nodes share one resource without a lock server (Lamport 1978). */
#include <stdlib.h>

#include "carried.h"
#include "claims.h"
#include "eventual_reply.h"
#include "field.h"
#include "kit.h"
#include "live_check.h"
#include "live_setup.h"
#include "model_bounds.h"
#include "parts/edge_values.h"
#include "parts/liveness.h"
#include "parts/logical_clock.h"
#include "parts/pictures.h"
#include "phase.h"
#include "query.h"
#include "scene.h"
#include "swarm.h"

/* The lesson's rules. */
enum {
	RULE_CLOCK_CONDITION = 1, RULE_TIMESTAMPED_MESSAGES = 2, RULE_EVERY_EVENT_COUNTS = 3, RULE_RECOVERY = 4,
	RULE_REPLIES = 5, RULE_MALFORMED = 6, RULE_REJECTED_REQUESTS = 7, RULE_TOTAL_ORDER = 9, RULE_MUTUAL_EXCLUSION = 10,
	RULE_ANNOUNCED_REQUESTS = 11, RULE_FAIRNESS = 12, RULE_LIVENESS = 13, RULE_COST = 14,
};

/* --- count: the stamps agree with what happened before --- */

/* The last timestamp that the node has returned. */
static int64_t last_time(struct play *p, int node)
{
	const struct history *h = play_history(p);
	int64_t time = 0;
	for (size_t i = history_count(h); i-- > 0;) {
		const struct op *op = history_at(h, i);
		if (op->node == node && op->status == OP_OK && (op_is(op, "event") || op_is(op, "receive")) &&
			field_int(op->answer, "time", &time) == FIELD_READ)
			break;
	}
	return time < 0 || time > INT64_MAX / 2 ? 0 : time;
}

/* The timestamp is close to the node's clock, or far ahead of it. Later in a run, some are 0 or far behind. */
static void write_receive(struct play *p, int node, struct rng *rng, struct buf *body, int64_t leap)
{
	enum { PLAIN_EVENTS = 30, OLD_EVERY = 3 };
	size_t number = history_count(play_history(p));
	int64_t clock = last_time(p, node);
	int64_t time = leap + rng_between(rng, clock > 1 ? clock - 1 : 1, clock + 2);
	if (!leap && number > PLAIN_EVENTS && number % OLD_EVERY == 0)
		time = number % 2 ? 0 : time / 2;
	buf_printf(body, "{\"type\":\"receive\",\"time\":%lld}", (long long)time);
}

static void write_send(struct play *p, int node, struct rng *rng, struct buf *body)
{
	int nodes = play_nodes(p), to = (node + 1 + (int)rng_below(rng, (uint64_t)nodes - 1)) % nodes;
	buf_printf(body, "{\"type\":\"send\",\"to\":\"%s\"}", play_node_name(p, to));
}

/* Nodes send to one another. A node that is alone gets its messages from the client, as do others in some storms. */
static void next_event(struct play *p, struct op *op, struct rng *rng, struct buf *body, void *arg)
{
	(void)arg;
	int nodes = play_nodes(p);
	int64_t leap = nodes == 1 || swarm_option(p, "leaps") ? clock_leap(history_count(play_history(p))) : 0;
	if (!leap && rng_below(rng, 3) == 0) {
		buf_str(body, "{\"type\":\"event\"}");
	} else if (nodes == 1 || leap) {
		write_receive(p, op->node, rng, body, leap);
	} else {
		write_send(p, op->node, rng, body);
	}
}

static void need_clock_condition(struct play *p)
{
	need_causes(p, &(struct causes){ .key = "time", .send = "send" });
}

static void judge_count(struct play *p)
{
	if (play_test(p)->part->next == next_event)
		need_clocks_running(p);
	need_clock_condition(p);
	need_timestamped_messages(p);
	need_odd_refused(p);
	need_clock_unchanged(p, (const char *const[]){ "{\"type\":\"receive\"}", "{\"type\":\"receive\",\"time\":\"7\"}",
		"{\"type\":\"receive\",\"time\":1.5}", "{\"type\":\"send\"}", "{\"type\":\"send\",\"to\":7}",
		"{\"type\":\"receive\",\"time\":null}", "{\"type\":\"receive\",\"time\":true}",
		"{\"type\":\"order\",\"events\":[7]}", NULL });
}

/* --- order: stamps, and names where stamps are equal --- */

enum { USUAL_EVENTS = 5, MANY_EVENTS = 300, MOST_EVENTS = 1100, PLAIN_REQUESTS = 10, REPLY_MS = 5000 };

static void make_sorted_events(struct play *p, struct rng *rng, const char **events, size_t n, bool plain)
{
	const size_t nodes = (size_t)play_nodes(p);
	int64_t time = 0;
	for (size_t i = 0, node = nodes; i < n; i++) {
		if (++node >= nodes || rng_below(rng, 2)) {
			time += !plain && rng_below(rng, 8) == 0 ? TWO_TO_THE_32 - 1 : rng_between(rng, 1, 6);
			node = rng_below(rng, nodes);
		}
		events[i] = play_text(p, "{\"time\":%lld,\"node\":\"%s\"}", (long long)time, play_node_name(p, (int)node));
	}
}

static void write_list(struct buf *b, const char *const *items, size_t n)
{
	buf_char(b, '[');
	for (size_t i = 0; i < n; i++)
		buf_printf(b, "%s%s", i ? "," : "", items[i]);
	buf_char(b, ']');
}

/* The events are made in their order, which the operation keeps, and sent shuffled. The first requests are plain, so
 * that a simple mistake gets a simple verdict. */
static void next_order(struct play *p, struct op *op, struct rng *rng, struct buf *body, void *arg)
{
	(void)arg;
	static const size_t sizes[] = { USUAL_EVENTS, 0, 1, 2, USUAL_EVENTS, 20, USUAL_EVENTS, USUAL_EVENTS, 9, MANY_EVENTS };
	const char *events[MOST_EVENTS] = { NULL };
	size_t number = history_count(play_history(p));
	bool plain = number <= PLAIN_REQUESTS;
	size_t n = plain ? USUAL_EVENTS : sizes[number % ARRAY_LEN(sizes)];
	if ((int64_t)number == play_test(p)->day.count)
		n = MOST_EVENTS;
	struct buf sorted = BUF_EMPTY;
	make_sorted_events(p, rng, events, n, plain);
	write_list(&sorted, events, n);
	op->data = (void *)(uintptr_t)play_text(p, "%s", buf_cstr(&sorted));
	buf_done(&sorted);
	for (size_t i = n; i > 1; i--) {
		size_t k = rng_below(rng, i);
		const char *moved = events[k];
		events[k] = events[i - 1];
		events[i - 1] = moved;
	}
	buf_str(body, "{\"type\":\"order\",\"events\":");
	write_list(body, events, n);
	buf_char(body, '}');
}

static const char *say_entry(struct play *p, const json_t *event)
{
	if (!event)
		return "nothing";
	return play_text(p, "(%lld, %s)", (long long)json_get_int(event, "time", 0),
		play_quote(p, slice_of(json_get_string(event, "node", "?"))));
}

static bool same_event(const json_t *a, const json_t *b)
{
	return json_equal(json_get(a, "time"), json_get(b, "time")) && json_equal(json_get(a, "node"), json_get(b, "node"));
}

/* A long list is quoted only in part, so the verdict names the first difference. */
static void need_sorted(struct play *p, const struct op *op)
{
	const json_t *got = json_get(play_answer(p, op), "events"), *want = play_json(p, slice_of(op->data));
	size_t i = 0;
	while (i < json_array_size(want) && same_event(json_array_get(got, i), json_array_get(want, i)))
		i++;
	if (i == json_array_size(want) && i == json_array_size(got))
		return;
	const char *found = say_entry(p, json_array_get(got, i));
	int64_t time = json_get_int(json_array_get(want, i), "time", 0);
	int64_t found_time = json_get_int(json_array_get(got, i), "time", 0);
	const char *hint = "do you compare timestamps as numbers?";
	if (json_array_size(got) != json_array_size(want))
		hint = play_text(p, "the reply's length is %zu, not %zu. Do you keep every event, and break ties by node name?",
			json_array_size(got), json_array_size(want));
	else if (time == found_time)
		hint = "these two events have the same timestamp. Do you break ties by node name, compared as a string?";
	else if (time > INT32_MAX || found_time > INT32_MAX)
		hint = "one of these timestamps exceeds 32 bits. Do you compare timestamps as numbers, with all 64 bits?";
	FAIL_OPS(p, OPS(op), .rule = "total order: events are sorted by timestamp, then by node name",
		.kind = FINDING_SAFETY, .expected = play_quote(p, slice_of(op->data)),
		.seen = play_text(p, "%s, which has %s in position %zu instead of %s",
			play_quote(p, json_member(op->answer, "events")), found, i + 1, say_entry(p, json_array_get(want, i))),
		.hint = hint,
		.lesson_rule = RULE_TOTAL_ORDER, .subject = SUBJECT("position", play_text(p, "%zu", i + 1), op->call_seq),
		.claims = { CLAIM_WRONG(op->return_seq, play_text(p, "put %s there", found)) });
}

static void judge_order(struct play *p)
{
	FOR_OPS(op, p, NULL)
		if (op->status == OP_OK)
			need_sorted(p, op);
	for (int i = 0; play_test(p)->storms && i < play_nodes(p); i++)
		need_served(p, i, "{\"type\":\"order\",\"events\":[{\"time\":1,\"node\":\"n1\"}]}", REPLY_MS);
}

/* The numbers in these names have another order than the strings. */
static void order_longer_names(struct play *p)
{
#define AT(time, node) "{\"time\":" #time ",\"node\":\"" #node "\"}"
	static char sorted[] = "[" AT(1, n10) "," AT(1, n2) "," AT(2, n1) "," AT(2, n11) "," AT(2, n12) "]";
	struct op *op = need_served(p, 0, "{\"type\":\"order\",\"events\":[" AT(2, n12) "," AT(1, n2) "," AT(2, n11) ","
		AT(1, n10) "," AT(2, n1) "]}", REPLY_MS);
#undef AT
	op->data = sorted;
	need_sorted(p, op);
}

/* --- use: a queue for one resource --- */

/* Each node has one client for the lock. Further clients create other events, which move the clocks apart, and
 * notes, which travel between the lock's messages. */
static void next_mixed(struct play *p, struct op *op, struct rng *rng, struct buf *body, void *arg)
{
	if (op->client <= play_nodes(p))
		clients_take(p, op, rng, body, arg);
	else if (rng_below(rng, 2))
		write_send(p, op->node, rng, body);
	else if (rng_below(rng, 2))
		buf_str(body, "{\"type\":\"event\"}");
	else
		write_receive(p, op->node, rng, body, clock_leap(history_count(play_history(p))));
}

static int64_t again_mixed(struct play *p, struct op *op, void *arg)
{
	return op->client <= play_nodes(p) ? clients_give_back(p, op, arg) : -1;
}

static int64_t asked(struct play *p, const struct op *op) { return json_get_int(play_answer(p, op), "asked", 0); }

/* The stamp that a node names is that of its request: the others have seen it. */
static void need_request(struct play *p, const struct op *op)
{
	if (next_carrying(p, EVENT_SEND, asked(p, op), op->call_seq, op->return_seq, lane_bit(op->node), ~(lane_set)0))
		return;
	uint64_t sent = 0;
	for (uint64_t seq = op->call_seq; seq < op->return_seq && !sent; seq++) {
		const struct event *e = trace_at(play_trace(p), seq);
		sent = e->kind == EVENT_SEND && e->src == op->node && lane_is_node(play_lanes(p), e->dst) ? seq : 0;
	}
	FAIL_OPS(p, OPS(op), .rule = "lock protocol: a node announces its request with a timestamp", .kind = FINDING_OTHER,
		.expected = play_text(p, "a message from %s with timestamp %lld", play_node_name(p, op->node),
			(long long)asked(p, op)),
		.seen = play_text(p, "no such message followed the lock request, yet %s", say_answer(p, op)),
		.hint = "\"asked\" must be the timestamp that your node sent in its request messages. Which value does it return?",
		.lesson_rule = RULE_ANNOUNCED_REQUESTS,
		.subject = SUBJECT("timestamp", play_text(p, "%lld", (long long)asked(p, op)), op->call_seq),
		.claims = { CLAIM(sent, "sent this instead"), CLAIM_WRONG(op->return_seq, "returned a time it never sent") });
}

#define HINT_TIE "both requests have the same timestamp. Does every node break the tie by node name?"

/* `b` got it after `a`; its request was there before, and is the earlier one. */
static void need_queue(struct play *p, const struct op *a, const struct op *b)
{
	int64_t x = asked(p, a), y = asked(p, b);
	if (x < y || (x == y && a->node < b->node) || b->call_seq > a->return_seq)
		return;
	FAIL_OPS(p, OPS(a, b), .rule = "fairness: the lock is granted in timestamp order", .kind = FINDING_OTHER,
		.source = "Lamport (1978), the mutual exclusion problem, condition II",
		.expected = play_text(p, "%s (request timestamp %lld) acquires the lock before %s (request timestamp %lld)",
			play_node_name(p, b->node), (long long)y, play_node_name(p, a->node), (long long)x),
		.seen = play_text(p, "%s; then %s", say_event(p, a->return_seq), say_event(p, b->return_seq)),
		.hint = x == y ? HINT_TIE : "does a node order requests by timestamp, and wait for every earlier one?",
		.lesson_rule = RULE_FAIRNESS, .subject = SUBJECT("request", "lock", 0),
		.claims = { CLAIM_WRONG(a->return_seq, play_text(p, "got the lock for time %lld", (long long)x)),
			CLAIM(b->return_seq, play_text(p, "got the lock for time %lld", (long long)y)) });
}

/* The next message by which a node tells another one that it wants the resource; NULL: none. */
static const struct event *next_telling(struct play *p, const struct op *lock, uint64_t from)
{
	const struct trace *t = play_trace(p);
	for (uint64_t seq = from; seq <= trace_count(t); seq++) {
		const struct event *e = trace_at(t, seq);
		if (e->kind == EVENT_SEND && e->src == lock->node && event_is(p, e, "request"))
			return e;
	}
	return NULL;
}

/* An answer went to a node: the message that was kept is not the client's any more. Then all others wait, too. */
static const char *why_astray(struct play *p)
{
	const struct trace *t = play_trace(p);
	for (uint64_t seq = 1; seq <= trace_count(t); seq++) {
		const struct event *e = trace_at(t, seq);
		if (e->kind == EVENT_SEND && lane_is_node(play_lanes(p), e->src) && lane_is_node(play_lanes(p), e->dst) &&
			event_is(p, e, "lock_ok"))
			return play_text(p, "%s, but lock_ok should go to the client. Does a later message overwrite the saved client "
				"request?", say_event(p, seq));
	}
	return NULL;
}

/* The first message between nodes whose timestamp needs more than 32 bits; 0: none. */
static uint64_t first_wide_timestamp(struct play *p)
{
	const struct trace *t = play_trace(p);
	for (uint64_t seq = 1; seq <= trace_count(t); seq++) {
		const struct event *e = trace_at(t, seq);
		int64_t time;
		if (e->kind == EVENT_SEND && slice_int(json_member(e->text, "time"), &time) && time > INT32_MAX)
			return seq;
	}
	return 0;
}

/* Locks were granted until the timestamps grew large, and none that was requested later. NULL: it is not so. */
static const char *why_too_wide(struct play *p, const struct op *stuck)
{
	uint64_t wide = first_wide_timestamp(p);
	FOR_OPS(op, p, NULL)
		if (op->status == OP_OK && asked(p, op) > INT32_MAX)
			return NULL;
	const struct event *request = next_telling(p, stuck, stuck->call_seq);
	if (!wide || !request || request->seq < wide)
		return NULL;
	return play_text(p, "no request with a timestamp beyond 32 bits was ever granted (%s: %s). Is a stored timestamp "
		"truncated? If not, check both entry conditions", hint_cite(p, request->seq), play_quote(p, request->text));
}

/* The node that last gave up the lock has sent nothing to a waiting node since. NULL: it is not so. */
static const char *why_unreleased(struct play *p, const struct op *lock)
{
	const struct op *unlock = NULL;
	FOR_OPS(op, p, "unlock")
		unlock = op->status == OP_OK ? op : unlock;
	if (!unlock || unlock->node == lock->node ||
		last_event(p, EVENT_SEND, unlock->node, lock->node, trace_count(play_trace(p)) + 1) > unlock->call_seq)
		return NULL;
	return hint_diagnosis(p, unlock->return_seq, 0, play_text(p, "%s unlocked, and sent %s nothing after that. Is an "
		"old request still in the queue there?", play_node_name(p, unlock->node), play_node_name(p, lock->node)));
}

/* Says which of the two entry conditions the messages leave open. */
static const char *why_waiting(struct play *p, const struct op *lock, const struct event *request)
{
	const char *name = play_node_name(p, lock->node);
	int64_t time = field_int_or(request->text, "time", 0);
	lane_set later = lane_bit(lock->node);
	FOR_EVENTS(e, p, 0, EVENT_RECV, NULL)
		if (e->dst == lock->node && lane_is_node(play_lanes(p), e->src) &&
			field_int_or(trace_body(play_trace(p), e), "time", 0) > time)
			later |= lane_bit(e->src);
	lane_set silent = lanes_all_nodes(play_lanes(p)) & ~later;
	if (silent)
		return hint_diagnosis(p, request->seq, 0, play_text(p, "%s asked with timestamp %lld, and never received a "
			"later one from %s. Does that node acknowledge the request, with a new timestamp?", name, (long long)time,
			play_node_name(p, lane_first(silent))));
	const char *unreleased = why_unreleased(p, lock);
	return unreleased ? unreleased : hint_diagnosis(p, request->seq, 0, play_text(p, "%s asked with timestamp %lld, "
		"and got a later one from every other node. What kept it from entering? Does each release remove its sender's "
		"request? Does the node recheck after every message, and avoid waiting for itself?", name, (long long)time));
}

static const char *why_silent(struct play *p, const struct op *op)
{
	const char *astray = why_astray(p);
	if (astray)
		return astray;
	const char *too_wide = why_too_wide(p, op);
	if (too_wide)
		return too_wide;
	const struct event *a = next_telling(p, op, op->call_seq), *b = a ? next_telling(p, op, a->seq + 1) : NULL;
	int64_t x = a ? field_int_or(a->text, "time", 0) : 0, y = b ? field_int_or(b->text, "time", 0) : 0;
	if (b && a->dst != b->dst && x != y)
		return hint_diagnosis(p, a->seq, b->seq,
			play_text(p, "%s sent %s a request with timestamp %lld, but sent %s timestamp %lld. The queues agree "
			"only if all copies of a request have the same timestamp", play_node_name(p, op->node),
			play_node_name(p, a->dst), (long long)x, play_node_name(p, b->dst), (long long)y));
	if (a && op_is(op, "lock") && !op->answer.n)
		return why_waiting(p, op, a);
	if (!op_is(op, "lock"))
		return play_text(p, "%s needs no message from another node. Does its handler reply on every path?", op->f);
	if (last_event(p, EVENT_SEND, op->node, LANE_NONE, trace_count(play_trace(p)) + 1) < op->call_seq)
		return "the node sent no message after this request. Does it announce every request to all other nodes?";
	return "which of the two entry conditions does not hold? Is an old request still in the queue, or is a later "
		"message from some node missing? Does the node recheck after every message, and avoid waiting for itself?";
}

static bool has_heard(struct play *p, const struct op *lock, const struct op *rival)
{
	return last_event(p, EVENT_RECV, rival->node, lock->node, lock->return_seq) > rival->call_seq;
}

/* The first two nodes that held the lock together had asked with the same timestamp, and heard from each other. */
static bool first_overlap_is_tie(struct play *p, const struct hold *hold, size_t n)
{
	for (size_t i = 1; i < n; i++) {
		const struct op *a = hold[i - 1].op, *b = hold[i].op;
		if (!hold[i - 1].to || hold[i - 1].to > hold[i].from)
			return asked(p, a) == asked(p, b) && has_heard(p, a, b) && has_heard(p, b, a);
	}
	return false;
}

/* The node had not received a timestamp as high as its request's from this peer when it entered. */
static bool entered_early(struct play *p, const struct op *lock, int peer)
{
	FOR_EVENTS(e, p, 0, EVENT_RECV, NULL)
		if (e->seq < lock->return_seq && e->src == peer && e->dst == lock->node &&
			field_int_or(trace_body(play_trace(p), e), "time", 0) >= asked(p, lock))
			return false;
	return true;
}

static const char *why_early(struct play *p, const struct op *lock, int peer)
{
	bool is_first = true;
	FOR_OPS(op, p, "lock")
		is_first &= op->node != lock->node || op->call_seq >= lock->call_seq;
	return hint_diagnosis(p, lock->return_seq, last_event(p, EVENT_RECV, peer, lock->node, lock->return_seq),
		play_text(p, "%s entered with timestamp %lld before it had heard a later one from %s. Does it wait until it has "
		"received a later timestamp from every other node?%s", play_node_name(p, lock->node), (long long)asked(p, lock),
		play_node_name(p, peer), is_first ? "" : " This was not its first request: do older messages still count?"));
}

/* Of the first two nodes that held the lock together, the one with the later request is at fault, whichever entered
 * first. need_one_holder reports the cases in which the timestamps do not say which that is. */
static void need_later_waits(struct play *p, const struct hold *hold, size_t n)
{
	size_t i = 1;
	while (i < n && hold[i - 1].to && hold[i - 1].to <= hold[i].from)
		i++;
	if (i >= n || asked(p, hold[i - 1].op) == asked(p, hold[i].op))
		return;
	const struct hold *a = &hold[i - 1], *b = &hold[i];
	bool first_is_later = asked(p, a->op) > asked(p, b->op);
	const struct op *later = first_is_later ? a->op : b->op, *earlier = first_is_later ? b->op : a->op;
	const char *name = play_node_name(p, later->node), *rival = play_node_name(p, earlier->node);
	bool early = entered_early(p, later, earlier->node);
	FAIL_OPS(p, OPS(a->op, b->op), .rule = "mutual exclusion: the lock has at most one holder at a time",
		.kind = FINDING_SAFETY, .expected = play_text(p, "%s releases the lock before %s acquires it", rival, name),
		.seen = play_text(p, "%s acquired it at %s, and %s at %s, before %s had released it", a->who,
			say_time(p, a->op->return_ns), b->who, say_time(p, b->op->return_ns), a->who),
		.hint = early ? why_early(p, later, earlier->node) :
			play_text(p, "%s had the later request, and had heard a later timestamp from %s. Which requests were in its "
			"queue? Only a release may remove a request", name, rival),
		.property = "mutual exclusion", .subject = SUBJECT("holder", name, later->call_seq),
		.claims = { CLAIM(earlier->return_seq, play_text(p, "got the lock for time %lld", (long long)asked(p, earlier))),
			CLAIM(last_event(p, EVENT_RECV, earlier->node, later->node, later->return_seq),
				play_text(p, "last heard from %s", rival)),
			CLAIM_WRONG(later->return_seq, play_text(p, "got the lock for time %lld", (long long)asked(p, later))) });
}

static void need_lock_rules(struct play *p, const struct hold *hold, size_t n)
{
	for (size_t i = 0; i < n; i++)
		need_request(p, hold[i].op);
	need_later_waits(p, hold, n);
	need_one_holder(p, hold, n, "the lock", first_overlap_is_tie(p, hold, n) ?
		HINT_TIE " Does a node wait until its own request is the first?" :
		"the node with the later request should have waited. Which requests were in its queue, and had it "
		"received a later timestamp from every other node? Only a release may remove a request");
	for (size_t i = 1; i < n; i++)
		need_queue(p, hold[i - 1].op, hold[i].op);
}

static void judge_use(struct play *p)
{
	struct hold *hold;
	size_t n = clients_holds(p, &hold);
	need_lock_rules(p, hold, n);
	judge_count(p);
}

/* --- typed requests --- */

static int by_total_order(const void *a, const void *b)
{
	const json_t *x = *(const json_t *const *)a, *y = *(const json_t *const *)b;
	int64_t first = json_get_int(x, "time", 0), second = json_get_int(y, "time", 0);
	return first != second ? (first < second ? -1 : 1) : strcmp(json_text(x, "node"), json_text(y, "node"));
}

static void check_order(struct play *p, const struct op *op)
{
	const json_t *list = json_get(play_json(p, op->request), "events");
	size_t n = json_array_size(list);
	json_t **events = arena_alloc(play_arena(p), (n + 1) * sizeof *events);
	for (size_t i = 0; i < n; i++) {
		events[i] = json_array_get(list, i);
		if (!json_is_integer(json_get(events[i], "time")) || !json_is_string(json_get(events[i], "node")))
			return;
	}
	qsort(events, n, sizeof *events, by_total_order);
	struct buf sorted = BUF_EMPTY;
	for (size_t i = 0; i < n; i++) {
		buf_str(&sorted, i ? "," : "");
		json_print(&sorted, events[i]);
	}
	struct op expected = *op;
	expected.data = (void *)(uintptr_t)play_text(p, "[%s]", buf_cstr(&sorted));
	buf_done(&sorted);
	if (op->status == OP_OK)
		need_sorted(p, &expected);
}

struct lock_requests {
	struct op *open[NODES_MAX]; /* each node's last lock, until its unlock */
	bool has_stray_unlock;      /* at a node that had not asked for the lock */
};

/* A lock has its unlock in op->data. */
static void pair_lock(struct play *p, struct op *op)
{
	struct op **open = &PLAY_STATE(p, struct lock_requests)->open[op->node];
	const char *name = play_node_name(p, op->node);
	if (*open && ((*open)->status == OP_FAILED ||
		last_event(p, EVENT_KILL, op->node, LANE_NONE, op->call_seq) > (*open)->call_seq))
		*open = NULL;
	if (op_is(op, "lock") && *open) {
		live_exclude(p, op, play_text(p, "%s got a second lock request before its unlock", name));
	} else if (op_is(op, "lock")) {
		*open = op;
	} else if (!*open) {
		PLAY_STATE(p, struct lock_requests)->has_stray_unlock = true;
	} else if (op_with_late_reply(p, *open)->status != OP_OK) {
		live_exclude(p, op, play_text(p, "%s got an unlock while it was still waiting for the lock", name));
	} else {
		(*open)->data = op;
		*open = NULL;
	}
}

static int by_entry(const void *a, const void *b)
{
	uint64_t x = ((const struct hold *)a)->from, y = ((const struct hold *)b)->from;
	return x < y ? -1 : x > y;
}

/* A client may have given up on a lock that is granted later. */
static void judge_typed_locks(struct play *p)
{
	struct hold *hold = arena_alloc(play_arena(p), (history_count(play_history(p)) + 1) * sizeof *hold);
	size_t n = 0;
	FOR_OPS(request, p, "lock") {
		const struct op *lock = op_with_late_reply(p, request), *unlock = request->data;
		if (lock->status == OP_OK)
			hold[n++] = (struct hold){ play_node_name(p, lock->node), lock->return_seq,
				unlock ? unlock->call_seq : 0, lock };
	}
	qsort(hold, n, sizeof *hold, by_entry);
	need_lock_rules(p, hold, n);
}

/* Rule 15. Each message that arrives must be the next one that was sent on its link. */
static const char *why_lock_may_fail(struct play *p)
{
	uint64_t last[NODES_MAX][NODES_MAX] = { { 0 } };
	if (PLAY_STATE(p, struct lock_requests)->has_stray_unlock)
		return "the lesson assumes that only the holder of the lock gets an unlock";
	FOR_EVENTS(e, p, 0, EVENT_RECV, NULL) {
		if (!lane_is_node(play_lanes(p), e->src) || !lane_is_node(play_lanes(p), e->dst))
			continue;
		uint64_t sent = trace_message(play_trace(p), e->msg)->seq;
		if (last_event(p, EVENT_SEND, e->src, e->dst, sent) != last[e->src][e->dst])
			return play_text(p, "the lock assumes reliable FIFO links, but a message from %s to %s was lost, overtaken "
				"or duplicated", play_node_name(p, e->src), play_node_name(p, e->dst));
		last[e->src][e->dst] = sent;
	}
	return NULL;
}

static const struct call calls[] = {
	{ "event {}", "event_ok {time:int}", "records a local event and returns its timestamp", NULL, CALL_WRITES },
	{ "receive {time:int}", "receive_ok {time:int}",
		"simulates receiving a message and returns the timestamp of the receive event", NULL, CALL_WRITES },
	{ "send {to:text}", "send_ok {}", "sends `note {time}` to that node, with the timestamp of the send event", NULL,
		CALL_WRITES },
	{ "order {events:[{any}]}", "order_ok {events:[{any}]}", "returns the events in total order", NULL,
		CALL_READS | CALL_NOT_POLLED, .example = "events=[{\"time\":2,\"node\":\"n1\"},{\"time\":1,\"node\":\"n2\"}]" },
	{ "lock {}", "lock_ok {asked:int}", "waits for the lock and returns the timestamp of the request", NULL,
		CALL_WRITES },
	{ "unlock {}", "unlock_ok {}", "releases the lock", NULL, CALL_WRITES },
	{ 0 },
};

static const struct part count = { .id = "count", .title = "logical clocks",
	.next = next_event, .judge = judge_count };
static const struct part order = { .id = "order", .title = "total order", .next = next_order, .judge = judge_order };
static const struct part use = { .id = "use", .title = "mutual exclusion",
	.next = clients_take, .again = clients_give_back, .judge = judge_use, .unanswered = why_silent };
static const struct part mixed = { .id = "use", .title = "mutual exclusion",
	.next = next_mixed, .again = again_mixed, .judge = judge_use, .unanswered = why_silent };
/* Its variants need all three parts, so it cannot belong to the first. */
static const struct part storm = { .id = "storm", .title = "randomized faults", .next = next_event,
	.judge = judge_count };

#define TALK(n) .nodes = n, .part = &count, .day.node = OWN_NODE, .day.clients = n, .day.rate = 100, .day.answered = 100
#define FIFO .network = { .mean_ns = 5 * NS_PER_MS, .dist = DIST_EXPONENTIAL, .in_order = true }
#define LOCK_WITH(in, n, people) .nodes = n, .part = &in, .day.node = OWN_NODE, .day.clients = people, \
	.day.answered = 100, FIFO
#define LOCK(n) LOCK_WITH(use, n, n)
#define KILL(notes) "kill n2 for 2ms after " #notes " note;"
#define STORM_DAY(n, per_s) .day.clients = n, .day.node = OWN_NODE, .day.rate = per_s, .day.ms = 1500, \
	.day.weather = "storm for 1500ms"
/* The lock assumes reliable FIFO links and no crashes. Its clients never give up, because they would not unlock. */
#define LOCK_STORM .day.ms = 1500, .day.weather = "gale for 1500ms", .day.answer_ms = 90000, .limit_ms = 900000, \
	.swarm = { .min_nodes = 2, .max_nodes = 5, .without = SWARM_ALL & ~(SWARM_DELAY | SWARM_PAUSE) }
static const struct test variants[] = {
	{ .id = "lock", .title = "nodes compete for the lock, with delays and pauses",
		LOCK(3), .day.rate = 40, LOCK_STORM },
	{ .id = "lock-and-events", .title = "events and notes mix with the lock's messages",
		LOCK_WITH(mixed, 3, 10), .day.rate = 100, LOCK_STORM },
	{ .id = "one-node", .title = "a single node receives timestamps, and crashes",
		.nodes = 1, .part = &count, STORM_DAY(1, 100) },
	{ .id = "order", .title = "nodes sort events",
		.nodes = 3, .part = &order, STORM_DAY(3, 30) },
	{ 0 },
};

static const struct test tests[] = {
	{ .id = "count-one", .title = "one node timestamps its events", .points = 10, TALK(1), .day.count = 60 },
	{ .id = "count-two", .title = "two nodes exchange messages", .points = 10, TALK(2), .day.count = 80 },
	{ .id = "count-odd", .title = "messages are lost, duplicated and reordered", .points = 10, TALK(5),
		.day.weather = "duplicate nodes > nodes 20%; reorder nodes > nodes 20%; loss nodes > nodes 10%" },
	{ .id = "count-restart", .title = "a node crashes repeatedly", .points = 15, TALK(2), .day.ms = 2000,
		.day.answer_ms = 300, .day.weather = KILL(4) KILL(10) KILL(17) KILL(25) KILL(34) KILL(45) KILL(56) KILL(67)
			KILL(78) KILL(89),
		.phases = PHASES(
			{ "crashes", "n2 crashes right after it has sent or received a note", .play = day_play },
			{ "mid-save", "n2 crashes in the middle of saving its clock",
				.play = play_interrupted_clock_saves, .needs = NEEDS_WRITE_CRASH },
			{ "receive", "n2 crashes right after it has answered a receive", .play = play_restart_after_receive }) },
	{ .id = "count-garbage", .title = "survives malformed messages", .points = 5, TALK(3), .day.garbage = true },
	{ .id = "order", .title = "sorts events into a total order", .points = 15, .nodes = 5, .part = &order,
		.day = { .node = ANY_NODE, .count = 40, .answered = 100 },
		.phases = PHASES(
			{ "lists", "40 lists of events from five nodes", .play = day_play },
			{ "names", "events of n2 and n10 have the same timestamp", .play = order_longer_names }) },
	{ .id = "use-two", .title = "two nodes compete for a lock", .points = 10, LOCK(2), .day.count = 20 },
	{ .id = "use-five", .title = "five nodes compete, one with slow links", .points = 20, LOCK(5), .day.rate = 60,
		.day.count = 100, .day.weather = "latency n1 > nodes 30ms; latency n1 > n5 90ms", .day.per_request = 8 },
	{ STORMS, .points = 5, .nodes = 3, .part = &storm, STORM_DAY(3, 100),
		.swarm = { .min_nodes = 1, .max_nodes = 5, .variants = variants } },
	{ 0 },
};

const struct lab lab_lamport = {
	.id = "lamport", .title = "Lamport clocks", .stage = 2, .kind = LAB_LINES, .tests = tests, .calls = calls,
	.live_setup = LIVE_SETUP(.needs_fifo = true, .shown.latency_ms = 1, LIVE_WORKLOADS(
		{ "order", .next = next_order, .day.node = OWN_NODE },
		{ "use", .min_nodes = 2, .next = next_mixed, .again = again_mixed,
			.day = { .node = OWN_NODE, .answer_ms = INT32_MAX /* a client cannot withdraw its lock request */ } },
		{ .next = next_event, .day.node = OWN_NODE })),
	.picture = &lamport_picture,
	.live = LIVE_CHECKS(
		{ "the clock condition", "event receive send", .request = clock_live_request, .judge = need_clock_condition },
		{ "total order", "order", .each = check_order },
		{ "mutual exclusion, fairness", "lock unlock", .applies = live_has_peers, .request = pair_lock,
			.judge = judge_typed_locks, .assumes = FAULT_BIT(FAULT_KILL), .broken_assumption = why_lock_may_fail }),
	.rules = LESSON_RULES(
		RULE(RULE_CLOCK_CONDITION, "every event advances the clock"),
		RULE(RULE_CLOCK_CONDITION, "receive rule"),
		RULE(RULE_TIMESTAMPED_MESSAGES, "timestamped messages"),
		RULE(RULE_TIMESTAMPED_MESSAGES, "a send request sends"),
		RULE(RULE_EVERY_EVENT_COUNTS, "a receipt is an event"),
		RULE(RULE_RECOVERY, "clock survives a restart"),
		RULE(RULE_REPLIES, "availability"),
		RULE_FOR("lock", RULE_LIVENESS, "availability"),
		RULE_FOR("unlock", RULE_LIVENESS, "availability"),
		RULE(RULE_MALFORMED, "input validation"),
		RULE(RULE_REJECTED_REQUESTS, "rejected requests"),
		RULE(RULE_MUTUAL_EXCLUSION, "mutual exclusion"),
		RULE(RULE_COST, "message budget")),
};
