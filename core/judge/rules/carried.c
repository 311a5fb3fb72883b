/* carried.c - looks for numbers in the messages between nodes. */
#include "carried.h"

#include <ctype.h>
#include <stdio.h>

#include "judge/play/kit.h"
#include "trace/field.h"

static bool is_digit(char c)
{
	return c >= '0' && c <= '9';
}

/* A hyphen inside a name, as in "n1-5", is no minus sign. */
static bool begins_number(struct slice text, size_t at)
{
	if (at > 0 && text.s[at - 1] == '-')
		return at > 1 && isalnum((unsigned char)text.s[at - 2]);
	return at == 0 || !is_digit(text.s[at - 1]);
}

static bool string_holds(struct slice text, const char *digits)
{
	size_t n = strlen(digits);
	for (size_t i = 0; i + n <= text.n; i++)
		if (text.s[i] == digits[0] && memcmp(text.s + i, digits, n) == 0 && begins_number(text, i) &&
			(i + n == text.n || !is_digit(text.s[i + n])))
			return true;
	return false;
}

/* Asks `is_it` about each key and each value that is no object or array. A key comes with its quotes. */
static bool any_leaf(struct slice value, bool (*is_it)(struct slice, const void *), const void *wanted)
{
	struct slice key, item;
	size_t pos = 0;
	if (value.n && value.s[0] == '{') {
		while (json_member_next(value, &pos, &key, &item))
			if (!field_is_message_id(key) &&
				(is_it((struct slice){ key.s - 1, key.n + 2 }, wanted) || any_leaf(item, is_it, wanted)))
				return true;
		return false;
	}
	if (value.n && value.s[0] == '[') {
		while (json_item_next(value, &pos, &item))
			if (any_leaf(item, is_it, wanted))
				return true;
		return false;
	}
	return value.n && is_it(value, wanted);
}

struct number {
	int64_t value;
	char digits[24];
};

static bool is_number(struct slice leaf, const void *wanted)
{
	const struct number *number = wanted;
	int64_t value;
	if (leaf.s[0] != '"')
		return slice_int(leaf, &value) && value == number->value;
	if (!memchr(leaf.s, '\\', leaf.n))
		return string_holds(leaf, number->digits);
	json_t *string = field_document(leaf);
	bool holds = string_holds(slice_of(json_string_value(string)), number->digits);
	json_decref(string);
	return holds;
}

bool text_holds_number(struct slice text, int64_t value)
{
	struct number number = { .value = value };
	snprintf(number.digits, sizeof number.digits, "%lld", (long long)value);
	return any_leaf(text, is_number, &number);
}

static bool is_value(struct slice leaf, const void *wanted)
{
	return json_same(leaf, *(const struct slice *)wanted);
}

bool text_holds_value(struct slice text, struct slice value)
{
	return any_leaf(text, is_value, &value);
}

static bool is_between(const struct lanes *l, const struct event *e, lane_set src, lane_set dst)
{
	return lane_is_node(l, e->src) && lane_is_node(l, e->dst) && (src & lane_bit(e->src)) && (dst & lane_bit(e->dst));
}

const struct event *last_arrival_of(struct play *p, struct slice value, lane_set src, lane_set dst, uint64_t from,
	uint64_t until)
{
	const struct trace *t = play_trace(p);
	for (uint64_t seq = until; value.n && seq > 0 && seq >= from; seq--) {
		const struct event *e = trace_at(t, seq);
		if (e->kind == EVENT_RECV && is_between(play_lanes(p), e, src, dst) && text_holds_value(trace_body(t, e), value))
			return e;
	}
	return NULL;
}

const struct event *next_carrying(struct play *p, int kind, int64_t number, uint64_t from, uint64_t until, lane_set src,
	lane_set dst)
{
	const struct trace *t = play_trace(p);
	const struct lanes *l = play_lanes(p);
	for (uint64_t seq = from; seq <= until; seq++) {
		const struct event *e = trace_at(t, seq);
		if (e->kind == kind && is_between(l, e, src, dst) && text_holds_number(trace_body(t, e), number))
			return e;
	}
	return NULL;
}

uint64_t next_carrier(struct play *p, int kind, uint64_t from, int64_t value, lane_set to)
{
	const struct event *e = next_carrying(p, kind, value, from, trace_count(play_trace(p)), ~(lane_set)0, to);
	return e ? e->seq : 0;
}
