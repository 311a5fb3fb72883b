/* carried.c - looks for numbers in the messages between nodes. */
#include "carried.h"

#include <ctype.h>
#include <stdio.h>

#include "kit.h"

static bool is_digit(char c)
{
	return c >= '0' && c <= '9';
}

/* The number before which we stand is a msg_id or an in_reply_to. */
static bool is_envelope_number(struct slice text, size_t at)
{
	static const char *const keys[] = { "\"msg_id\"", "\"in_reply_to\"" };
	while (at > 0 && strchr(" \t:", text.s[at - 1]))
		at--;
	for (size_t i = 0; i < ARRAY_LEN(keys); i++) {
		size_t n = strlen(keys[i]);
		if (at >= n && memcmp(text.s + at - n, keys[i], n) == 0)
			return true;
	}
	return false;
}

/* A hyphen inside a name, as in "n1-5", is no minus sign. */
static bool begins_number(struct slice text, size_t at)
{
	if (at > 0 && text.s[at - 1] == '-')
		return at > 1 && isalnum((unsigned char)text.s[at - 2]);
	return at == 0 || !is_digit(text.s[at - 1]);
}

bool text_holds_number(struct slice text, int64_t number)
{
	char digits[24];
	size_t n = (size_t)snprintf(digits, sizeof digits, "%lld", (long long)number);
	for (size_t i = 0; i + n <= text.n; i++)
		if (text.s[i] == digits[0] && memcmp(text.s + i, digits, n) == 0 && begins_number(text, i) &&
			(i + n == text.n || !is_digit(text.s[i + n])) && !is_envelope_number(text, i))
			return true;
	return false;
}

const struct event *next_carrying(struct play *p, int kind, int64_t number, uint64_t from, uint64_t until, lane_set src,
	lane_set dst)
{
	const struct trace *t = play_trace(p);
	const struct lanes *l = play_lanes(p);
	for (uint64_t seq = from; seq <= until; seq++) {
		const struct event *e = trace_at(t, seq);
		if (e->kind == kind && lane_is_node(l, e->src) && lane_is_node(l, e->dst) && (src & lane_bit(e->src)) &&
			(dst & lane_bit(e->dst)) && text_holds_number(trace_body(t, e), number))
			return e;
	}
	return NULL;
}

uint64_t next_carrier(struct play *p, int kind, uint64_t from, int64_t value, lane_set to)
{
	const struct event *e = next_carrying(p, kind, value, from, trace_count(play_trace(p)), ~(lane_set)0, to);
	return e ? e->seq : 0;
}
