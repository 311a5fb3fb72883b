/* distinct.c - never the same value twice: not by two nodes, not at one instant, not after a crash. Values are compared
 * as JSON values (canon.h): 1 and 1.0 are one, 1 and "1" are two. */
#include <stdlib.h>

#include "canon.h"
#include "claims.h"
#include "kit.h"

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
			.expected = "any JSON value except null",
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

static const char *hint_for(struct play *p, const struct op *a, const struct op *b, uint64_t restart)
{
	if (a->node != b->node)
		return "two nodes computed the same value. Does it include something that is unique to each node?";
	int restarts = restarts_between(p, a, b);
	if (restarts > 1 && !play_test(p)->rough_clock)
		return play_text(p, "the node restarted %d times between these replies, and " AFTER_KILL " Can that part wrap "
			"around, or run into another part?", restarts);
	if (restart)
		return play_test(p)->rough_clock ? AFTER_KILL " The clock may have stalled or jumped backwards" :
			AFTER_KILL " Is every change of that part saved before it is used?";
	if (a->return_ns == b->return_ns)
		return "both values were generated at the same instant, so a clock cannot distinguish them. What else changes "
			"between two requests?";
	return "can the source of this value repeat? Clocks stall, counters wrap around, and short random numbers collide. "
		"A late write can set a stored counter back";
}

static _Noreturn void fail_twice(struct play *p, const char *key, const struct given *a, size_t twice, size_t n)
{
	const struct op *x = a[0].op, *y = a[1].op;
	const char *first = play_node_name(p, x->node), *second = play_node_name(p, y->node);
	uint64_t restart = x->node == y->node ? last_event(p, EVENT_START, x->node, LANE_NONE, y->return_seq) : 0;
	restart = restart > x->return_seq ? restart : 0;
	const char *hint = hint_for(p, x, y, restart);
	if (x->node == y->node && !restart && may_be_rounded(p, json_member(y->answer, key)))
		hint = play_text(p, "this number exceeds 2^53, where a double rounds neighbouring integers to the same value. Does "
			"it pass through a double? If not: %s", hint);
	FAIL_OPS(p, OPS(y), .rule = play_text(p, "uniqueness: no %s is issued twice", key),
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
