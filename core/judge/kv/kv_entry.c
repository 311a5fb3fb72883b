/* kv_entry.c - finds the value that a reply acknowledges, and that value in a log entry of unknown format. */
#include "judge/lab/live_check.h"
#include "judge/lab/query.h"
#include "trace/field.h"
#include "kv.h"

#include <ctype.h>
#include <stdlib.h>

static bool has_digit_at(struct slice text, size_t i)
{
	return i < text.n && isdigit((unsigned char)text.s[i]);
}

static bool has_digits(struct slice text, struct slice digits)
{
	for (size_t i = 0; i + digits.n <= text.n; i++)
		if (memcmp(text.s + i, digits.s, digits.n) == 0 && (i == 0 || !has_digit_at(text, i - 1)) &&
			!has_digit_at(text, i + digits.n))
			return true;
	return false;
}

/* `written` is a key or a string, without its quotes. */
static bool string_mentions(struct slice written, struct slice digits)
{
	if (!memchr(written.s, '\\', written.n))
		return has_digits(written, digits);
	char *room = xmalloc(written.n + 1);
	bool found = has_digits(json_key(written, room, written.n + 1), digits);
	free(room);
	return found;
}

/* The entry is valid JSON, so JSON_DEPTH_MAX bounds the recursion. */
bool kv_mentions(struct slice entry, struct slice digits)
{
	struct slice key, item;
	int64_t number, wanted;
	size_t pos = 0;
	if (!entry.n)
		return false;
	if (!memchr(entry.s, '\\', entry.n) && !memchr(entry.s, '.', entry.n)) /* no escapes, and no 5.0E9 */
		return has_digits(entry, digits);
	switch (entry.s[0]) {
	case '{':
		while (json_member_next(entry, &pos, &key, &item))
			if (string_mentions(key, digits) || kv_mentions(item, digits))
				return true;
		return false;
	case '[':
		while (json_item_next(entry, &pos, &item))
			if (kv_mentions(item, digits))
				return true;
		return false;
	case '"':
		return string_mentions((struct slice){ entry.s + 1, entry.n - 2 }, digits);
	default:
		return slice_int(entry, &number) && slice_int(digits, &wanted) && number == wanted;
	}
}

void kv_note_request(uint64_t latest[CLIENTS_MAX], struct play *p, const struct event *e)
{
	if (lane_is_client(play_lanes(p), e->src))
		latest[e->src - lane_client(play_lanes(p), 0)] = e->seq;
}

/* A client may send one request to several nodes, so this compares ids. */
struct slice kv_latest_request(const uint64_t latest[CLIENTS_MAX], struct play *p, const struct event *e)
{
	const struct trace *t = play_trace(p);
	uint64_t seq = lane_is_client(play_lanes(p), e->dst) ? latest[e->dst - lane_client(play_lanes(p), 0)] : 0;
	const struct event *request = seq ? trace_at(t, seq) : NULL;
	if (!request || !trace_is_request(t, request) || !trace_request(t, e))
		return SLICE_NONE;
	return trace_request_id(t, e) == trace_request_id(t, request) ? request->text : SLICE_NONE;
}

/* A typed update need not be in a log if its session has moved on, and only a number has a known form there. */
static bool is_traceable(struct play *p, const struct event *reply)
{
	int64_t number;
	for (size_t i = history_count(play_history(p)); i-- > 0;) {
		const struct op *op = history_at(play_history(p), i);
		const struct kv_op *o = op->data;
		if (op->return_seq == reply->seq)
			return o && !o->is_stale && !o->is_ambiguous &&
				field_int(op->request, o->f == LIN_CAS ? "to" : "value", &number) == FIELD_READ;
	}
	return false;
}

struct slice kv_acknowledged_value(struct play *p, struct slice request, const struct event *reply)
{
	bool is_update = event_is(p, reply, "write_ok") || event_is(p, reply, "cas_ok");
	if (!is_update || (play_is_live(p) && !is_traceable(p, reply)))
		return SLICE_NONE;
	return field_value(request, event_is(p, reply, "write_ok") ? "value" : "to");
}
