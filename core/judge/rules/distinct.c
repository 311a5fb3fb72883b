/* distinct.c - never the same value twice: not by two nodes, not at one instant, not after a crash. Values are compared
 * as JSON values (canon.h): 1 and 1.0 are one, 1 and "1" are two. */
#include <stdlib.h>

#include "judge/lab/claims.h"
#include "judge/lab/query.h"
#include "judge/play/diagnosis/suspects.h"
#include "judge/play/faults/stored_data.h"
#include "judge/play/kit.h"
#include "trace/canon.h"

struct given {
	struct slice value; /* canonical, in the run's arena */
	const struct op *op;
};

/* Equal values stand together, in the order of their answers. */
static int by_value(const void *a, const void *b)
{
	const struct given *x = a, *y = b;
	int order = memcmp(x->value.s, y->value.s, x->value.n < y->value.n ? x->value.n : y->value.n);
	if (order == 0 && x->value.n != y->value.n)
		order = x->value.n < y->value.n ? -1 : 1;
	return order ? order : x->op->return_seq < y->op->return_seq ? -1 : 1;
}

static struct given take(struct play *p, const struct distinct *d, const struct op *op)
{
	struct slice value = json_member(op->answer, d->key);
	if (!value.s || slice_is(value, "null"))
		FAIL_OPS(p, OPS(op), .rule = play_text(p, "reply format: the reply contains an %s", d->key),
			.kind = FINDING_OTHER, .expected = "any JSON value except null",
			.seen = say_answer(p, op), .hint = value.s ? "null is not allowed. Is a variable used before it is set?" :
				play_text(p, "put the value in the field \"%s\"", d->key),
			.property = "reply format");
	struct buf b = BUF_EMPTY;
	json_canon(&b, value);
	struct given g = { arena_copy(play_arena(p), buf_as_slice(&b)), op };
	buf_done(&b);
	return g;
}

#define AFTER_KILL "a crash erases the node's memory. Which part of this value is meant to change at each restart, " \
	"and can two incarnations still produce the same result?"

static int restarts_between(struct play *p, const struct op *a, const struct op *b)
{
	int restarts = 0;
	for (uint64_t seq = b->return_seq; (seq = last_event(p, EVENT_START, a->node, LANE_NONE, seq)) > a->return_seq;)
		restarts++;
	return restarts;
}

/* From 2^53 on, a double cannot hold every integer. */
static bool may_be_rounded(struct play *p, struct slice value)
{
	double number = strtod(play_text(p, "%.*s", (int)value.n, value.s), NULL);
	return number >= 0x1p53 || number <= -0x1p53;
}

/* How many values the node issued after one place and before another. */
static size_t issued_between(struct play *p, const struct op *like, uint64_t from, uint64_t until)
{
	size_t n = 0;
	FOR_OPS(op, p, like->f)
		n += op->node == like->node && op->status == OP_OK && op->return_seq > from && op->return_seq < until;
	return n;
}

/* Counted from 1. */
static size_t place_in_incarnation(struct play *p, const struct op *op)
{
	return 1 + issued_between(p, op, last_event(p, EVENT_START, op->node, LANE_NONE, op->return_seq), op->return_seq);
}

/* The value that the node returned next; SLICE_NONE if there is none. */
static struct slice next_value(struct play *p, const char *key, const struct op *op)
{
	const struct op *next = NULL;
	FOR_OPS(other, p, op->f)
		if (other->node == op->node && other->status == OP_OK && other->return_seq > op->return_seq &&
			(!next || other->return_seq < next->return_seq))
			next = other;
	return next ? json_member(next->answer, key) : SLICE_NONE;
}

/* The duplicate is part of a sequence that repeats. */
static bool next_repeats_too(struct play *p, const char *key, const struct op *a, const struct op *b)
{
	struct slice x = next_value(p, key, a), y = next_value(p, key, b);
	return x.s && y.s && json_same(x, y);
}

/* Many of the node's values are below their predecessors, by length or else by their text. A counter's are not. */
static bool are_unordered(struct play *p, const char *key, const struct op *like)
{
	enum { LEAST_DESCENTS = 20 };
	struct slice previous = SLICE("");
	size_t descents = 0, n = 0;
	FOR_OPS(op, p, like->f) {
		if (op->node != like->node || op->status != OP_OK)
			continue;
		struct slice value = json_member(op->answer, key);
		descents += value.n != previous.n ? value.n < previous.n : memcmp(value.s, previous.s, value.n) < 0;
		previous = value;
		n++;
	}
	return descents >= LEAST_DESCENTS && descents > n / 3;
}

static const char *hint_for_restart(struct play *p, const struct op *a, const struct op *b)
{
	const char *interrupted = hint_for_interrupted_save(p, a->node, a->return_seq, b->return_seq);
	if (interrupted)
		return interrupted;
	int restarts = restarts_between(p, a, b);
	size_t first = place_in_incarnation(p, a), second = place_in_incarnation(p, b);
	const struct event *start = event_after(p, a->return_seq, EVENT_START, NULL);
	while (start->src != a->node)
		start = event_after(p, start->seq, EVENT_START, NULL);
	size_t later = issued_between(p, a, a->return_seq, start->seq);
	if (first > 1 && issued_between(p, a, start->seq, b->return_seq) == 0)
		return play_text(p, "a crash erases the node's memory. After %zu values, the restart set it back by %zu. Is "
			"every value, or its whole block, saved before it is used?", first + later, later + 1);
	const char *cause = play_test(p)->rough_clock ? "The clock may have stalled or jumped backwards" :
		first != second ? "Are the parts of the value kept separate?" :
		restarts > 1 ? "Can that part wrap around?" : "Is every change of that part saved before it is used?";
	return play_text(p, "this was value %zu of one incarnation, and value %zu of %s: " AFTER_KILL " %s", first, second,
		restarts > 1 ? play_text(p, "another, %d restarts later", restarts) : "the next", cause);
}

static const char *hint_for(struct play *p, const char *key, const struct op *a, const struct op *b, uint64_t restart)
{
	bool in_sequence = next_repeats_too(p, key, a, b);
	if (!in_sequence && are_unordered(p, key, b))
		return "this node's values go up and down, and only a few repeat. Are they random? Short random numbers "
			"collide, because any pair of them can";
	if (restart)
		return hint_for_restart(p, a, b);
	if (a->node != b->node)
		return play_text(p, "two nodes computed the same value, at positions %zu and %zu of their output. Does "
			"it include something unique to each node%s?", place_in_incarnation(p, a), place_in_incarnation(p, b),
			in_sequence ? "" : ", which no other part can cancel out or overlap");
	if (a->return_ns == b->return_ns)
		return "both values were generated at the same instant, so a clock cannot distinguish them. What else changes "
			"between two requests?";
	size_t distance = 1 + issued_between(p, a, a->return_seq, b->return_seq);
	if (distance == 1)
		return "the value did not change between two consecutive requests. Does it come from a clock? That can stall";
	if (in_sequence)
		return play_text(p, "the node's values repeat in order after %zu requests. Can the source of this value go "
			"back? Counters wrap around%s", distance, play_test(p)->rough_clock ? ", and this test's clock can repeat" : "");
	return play_text(p, "the value came again after %zu requests, but the next one did not. Can its source repeat? "
		"Short random numbers collide%s", distance, play_test(p)->rough_clock ? ", and this test's clock can repeat" : "");
}

static _Noreturn void fail_twice(struct play *p, const char *key, const struct given *a, size_t twice, size_t n)
{
	const struct op *x = a[0].op, *y = a[1].op;
	const char *first = play_node_name(p, x->node), *second = play_node_name(p, y->node);
	uint64_t restart = x->node == y->node ? blamed_restart(p, x->node, x->return_seq, y->return_seq) : 0;
	const char *hint = hint_for(p, key, x, y, restart);
	if (x->node == y->node && !restart && may_be_rounded(p, json_member(y->answer, key)))
		hint = play_text(p, "this number exceeds 2^53, where a double rounds neighbouring integers to the same value. Does "
			"it pass through a double? If not: %s", hint);
	FAIL_OPS(p, OPS(y), .rule = play_text(p, "uniqueness: no %s is issued twice", key), .kind = FINDING_SAFETY,
		.expected = play_text(p, "%zu distinct values for %zu requests", n, n),
		.seen = play_text(p, "%s returned %s at %s, and %s at %s%s. Duplicates in this run: %zu", first,
			play_quote(p, json_member(y->answer, key)), say_time(p, x->return_ns),
			x->node == y->node ? "again" : play_text(p, "%s returned the same value", second), say_time(p, y->return_ns),
			restart ? ", after a restart" : "", twice),
		.hint = hint, .nodes = lane_bit(x->node), .evidence = { x->call_seq, x->return_seq, restart },
		.property = restart ? "uniqueness across restarts" : "uniqueness",
		.subject = SUBJECT(key, subject_name(p, json_member(x->answer, key)), 0),
		.claims = { CLAIM(x->return_seq, "issued it"),
			CLAIM(restart, "restarted"),
			CLAIM_WRONG(y->return_seq, "issued it again") });
}

void need_distinct(struct play *p, const struct distinct *d)
{
	const struct history *h = play_history(p);
	struct given *all = arena_alloc(play_arena(p), (history_count(h) + 1) * sizeof *all);
	size_t n = 0, twice = 0, first = 0;
	for (size_t i = 0; i < history_count(h); i++)
		if (history_at(h, i)->status == OP_OK && strcmp(history_at(h, i)->f, d->request) == 0)
			all[n++] = take(p, d, history_at(h, i));
	qsort(all, n, sizeof *all, by_value);
	for (size_t i = 1; i < n; i++)
		if (slice_eq(all[i].value, all[i - 1].value) && (twice++ == 0 || all[i].op->return_seq < all[first].op->return_seq))
			first = i;
	play_measure(p, play_text(p, "distinct %ss", d->key), (double)(n - twice), "", NULL);
	if (twice)
		fail_twice(p, d->key, &all[first - 1], twice, n);
}
