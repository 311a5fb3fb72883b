/* subject_match.c - which events concern the subject of a finding, in any message format.
 *
 * An event concerns it if it names the subject, or follows from a request that the check cites. If no message names the
 * subject, as with a sum or a clock, any event may concern it. */
#include "base/slice_split.h"
#include "trace/canon.h"
#include "trace/field.h"
#include "trace/proto.h"
#include "body_text.h"
#include "inquiry.h"

enum { DISTINCT_BYTES = 3, ID_FIELDS_TRIED = 8 };

static struct slice body_or_none(const struct inquiry *q, const struct event *e)
{
	return !e ? SLICE("") : e->msg ? trace_body(q->trace, e) : e->text;
}

/* A small number could be any counter, so it must be in a field that is named after the noun, or else nested. */
static bool body_names(struct slice body, const char *noun, struct slice name)
{
	if (name.n >= DISTINCT_BYTES || !slice_int(name, &(int64_t){ 0 }))
		return body.n && *body.s == '{' ? body_has(body, name) : body_find(body, name) != NULL;
	struct slice key, value;
	bool has_field = false, is_nested = false, is_candidate = body_has(body, name);
	for (size_t pos = 0; is_candidate && json_member_next(body, &pos, &key, &value);) {
		is_nested |= *value.s == '{' && body_has(value, name);
		if (!memmem(key.s, key.n, noun, strlen(noun)) || strchr("[{", *value.s) || field_is_message_id(key))
			continue;
		if (slice_eq(slice_unquoted(value), name) || json_same(value, name))
			return true;
		has_field = true;
	}
	return is_candidate && !has_field && (is_nested || body_lists(body, name));
}

static bool event_names_subject(const struct inquiry *q, const struct event *e)
{
	return e && q->name.n && body_names(body_or_none(q, e), q->noun, q->name);
}

static bool exchange_names_subject(const struct inquiry *q, const struct event *e)
{
	return event_names_subject(q, e) || event_names_subject(q, inquiry_request(q, e));
}

static struct slice with_quotes(struct slice key)
{
	return (struct slice){ key.s - 1, key.n + 2 };
}

static bool is_same_key(struct slice a, struct slice b)
{
	bool has_escape = memchr(a.s, '\\', a.n) || memchr(b.s, '\\', b.n);
	return has_escape ? json_same(a, b) : slice_eq(a, b);
}

/* At any depth, and however it is written. The key has its quotes. */
static bool has_member(struct slice json, struct slice key, struct slice value)
{
	struct slice name, item;
	for (size_t pos = 0; *json.s == '[' && json_item_next(json, &pos, &item);)
		if (has_member(item, key, value))
			return true;
	for (size_t pos = 0; *json.s == '{' && json_member_next(json, &pos, &name, &item);)
		if (has_member(item, key, value) || (is_same_key(with_quotes(name), key) && json_same(item, value)))
			return true;
	return false;
}

/* It is an earlier request, which messages name at most by an alias. */
static bool subject_is_operation(const struct inquiry *q)
{
	const struct event *read = inquiry_request(q, q->culprit);
	bool are_requests = read && read->kind == EVENT_CALL && q->origin && q->origin->kind == EVENT_CALL;
	return are_requests && !q->name.n && read->type != q->origin->type;
}

bool subject_is_named(const struct inquiry *q)
{
	return q->name.n ? lane_find(q->lanes, q->name) < 0 : q->alias.n && q->origin != inquiry_request(q, q->culprit);
}

bool subject_is_carried(const struct inquiry *q, const struct event *e)
{
	return exchange_names_subject(q, e) || subject_has_alias(q, e) || subject_has_alias(q, inquiry_request(q, e));
}

bool subject_concerns(const struct inquiry *q, const struct event *e)
{
	if (q->alias.n && subject_is_operation(q))
		return subject_has_alias(q, e) || subject_has_alias(q, inquiry_request(q, e));
	if (!q->name.n || q->depth[e->seq] || exchange_names_subject(q, e))
		return true;
	int node = lane_find(q->lanes, q->name);
	if (node >= 0)
		return e->src == node || e->dst == node;
	return subject_has_alias(q, e) || subject_has_alias(q, inquiry_request(q, e));
}

/* --- what identifies the subject --- */

static bool is_sent_before_origin(const struct inquiry *q, struct slice key, struct slice value)
{
	for (uint64_t seq = q->origin->seq; seq; seq--) {
		const struct event *e = trace_at(q->trace, seq);
		if (e->msg && body_is_object(e->text) && has_member(e->text, key, value))
			return true;
	}
	return false;
}

/* The nodes may know a request under an id of their own: the first field of its first message that is new. */
static void find_alias(struct inquiry *q, struct slice json, int *tries)
{
	struct slice key, value;
	for (size_t pos = 0; *json.s == '[' && !q->alias.n && json_item_next(json, &pos, &value);)
		find_alias(q, value, tries);
	for (size_t pos = 0; *json.s == '{' && !q->alias.n && json_member_next(json, &pos, &key, &value);) {
		if (strchr("[{", *value.s)) {
			find_alias(q, value, tries);
		} else if (!field_is_message_id(key) && !slice_is(key, "type") && ++*tries <= ID_FIELDS_TRIED &&
			!is_sent_before_origin(q, with_quotes(key), value)) {
			q->alias_key = with_quotes(key);
			q->alias = value;
		}
	}
}

/* A subject that the cited events do not name is known by the key of its request, if that has one. */
static void find_name(struct inquiry *q, const struct finding_subject *subject)
{
	q->noun = strrchr(subject->kind, ' ') ? strrchr(subject->kind, ' ') + 1 : subject->kind;
	q->name = slice_of(subject->name);
	int node = lane_find(q->lanes, q->name);
	bool is_named = node >= 0 || exchange_names_subject(q, q->origin);
	for (size_t i = 0; i < q->claims_n; i++)
		is_named |= q->claims[i].seq && exchange_names_subject(q, trace_at(q->trace, q->claims[i].seq));
	if (is_named)
		return;
	q->noun = "key";
	q->name = q->origin && q->origin->kind == EVENT_CALL ?
		slice_unquoted(field_value(q->origin->text, "key")) : SLICE("");
}

/* A request that had to wait is passed on in a later step. A key would not tell it from other requests. */
static const struct event *first_message(const struct inquiry *q)
{
	const struct event *sent = inquiry_first_sent(q, q->origin);
	bool is_distinct = q->name.n >= DISTINCT_BYTES && strcmp(q->noun, "key") != 0;
	for (uint64_t seq = q->origin->seq; !sent && is_distinct && seq <= q->until; seq++) {
		const struct event *e = trace_at(q->trace, seq);
		if (e->kind == EVENT_SEND && e->src == q->origin->dst && event_names_subject(q, e))
			sent = e;
	}
	return sent;
}

void subject_identify(struct inquiry *q)
{
	if (q->run->is_opaque)
		return;
	if (q->run->finding && q->run->finding->subject.kind)
		find_name(q, &q->run->finding->subject);
	const struct event *sent = q->origin && q->origin->kind == EVENT_CALL ? first_message(q) : NULL;
	if (sent && body_is_object(sent->text))
		find_alias(q, sent->text, &(int){ 0 });
}

bool subject_has_alias(const struct inquiry *q, const struct event *e)
{
	struct slice body = body_or_none(q, e);
	return q->alias.n && body_is_object(body) && has_member(body, q->alias_key, q->alias);
}
