/* message_slips.c - the slips (slips.h) that show in the contents and destinations of messages. */
#include "slips.h"

#include <ctype.h>

#include "base/compare.h"
#include "judge/play/kit.h"
#include "trace/field.h"
#include "trace/proto.h"
#include "verdict/body_text.h"

enum {
	SEARCHES_MAX = 16,    /* each may read the whole trace */
	NAME_BYTES_MAX = 40,
	DISTINCTIVE = 100,    /* a smaller number may well be a counter */
	UNMISTAKABLE = 65536, /* a number this large does not turn up by accident */
	LONG_LIST = 64, MANY_REPEATS = 4, RECENT_MESSAGES = 200,
};

static const char *name_of(const struct slip_search *s, int lane)
{
	return lane_name(&s->p->lanes, lane);
}

static bool is_output(const struct event *e)
{
	return e->kind == EVENT_SEND || e->kind == EVENT_REPLY;
}

static bool is_between_nodes(const struct slip_search *s, const struct event *e)
{
	return e->kind == EVENT_SEND && lane_is_node(&s->p->lanes, e->src) && lane_is_node(&s->p->lanes, e->dst) &&
		!(play_traitors(s->p) & (lane_bit(e->src) | lane_bit(e->dst)));
}

static const char *key_name(const struct slip_search *s, struct slice key)
{
	char room[NAME_BYTES_MAX];
	return play_quote(s->p, json_key(key, room, sizeof room));
}

/* --- a destination that does not exist --- */

/* The string as written, without its quotes; s == NULL if there is none. The line may be cut, so it is not parsed. */
static struct slice destination_in(struct slice line)
{
	const char *at = memmem(line.s, line.n, "\"dest\":", strlen("\"dest\":")), *end = line.s + line.n;
	for (at = at ? at + strlen("\"dest\":") : end; at < end && *at == ' ';)
		at++;
	for (const char *c = at + (at < end); c < end && *at == '"'; c += *c == '\\' && c + 1 < end ? 2 : 1)
		if (*c == '"')
			return (struct slice){ at + 1, (size_t)(c - at - 1) };
	return SLICE_NONE;
}

static const char *with_question(struct slip_search *s, const char *fact, const char *question)
{
	s->found.question = question;
	return fact;
}

static const char *explain_destination(struct slip_search *s, struct slice dest)
{
	char name[NAME_BYTES_MAX];
	size_t n = 0;
	int64_t index;
	if (!dest.n)
		return with_question(s, "is empty",
			"Was it read before init set the names, or from a field that the message lacks?");
	if (slice_int(dest, &index))
		return with_question(s, "is a number, not a name",
			"Does a loop go over the indices of the list of nodes instead of its items?");
	if (dest.n == 1)
		return with_question(s, "is one character", "Does a loop go over a name instead of a list of names?");
	for (size_t i = 0; i < dest.n && n < sizeof name; i++)
		if (dest.s[i] == '\\')
			i++;
		else if (isalnum((unsigned char)dest.s[i]))
			name[n++] = dest.s[i];
	if (n == dest.n || !lane_is_node(&s->p->lanes, lane_find(&s->p->lanes, (struct slice){ name, n })))
		return NULL;
	if (slice_starts_with(dest, "\\\""))
		return "has quotes as part of the name. A JSON value was printed as JSON: take its text instead";
	return with_question(s, play_text(s->p, "has other characters around the name %.*s", (int)n, name),
		"Was it printed from a list, or split from a longer string?");
}

const char *slip_unknown_destination(struct slip_search *s)
{
	for (uint64_t seq = 1; seq <= s->until; seq++) {
		const struct event *e = trace_at(s->trace, seq);
		if (e->kind != EVENT_BAD || e->why != BAD_UNKNOWN_DEST || (s->p->thrown & lane_bit(e->src)))
			continue;
		struct slice dest = destination_in(e->text);
		const char *why = dest.s ? explain_destination(s, dest) : NULL;
		s->found.events[0] = seq;
		return why ? play_text(s->p, "%s's destination \"%s\" %s", name_of(s, e->src), play_quote(s->p, dest), why) :
			NULL;
	}
	return NULL;
}

/* --- a message that a peer rejects --- */

static const char *say_null_field(const struct slip_search *s, const struct event *sent, struct slice reason)
{
	struct slice key, value;
	for (size_t pos = 0; json_member_next(sent->text, &pos, &key, &value);)
		if (slice_is(value, "null") && body_find(reason, slice_of(key_name(s, key))))
			return play_text(s->p, "It was sent as null, as an unset variable or Go's nil slice or map is. Give %s a "
				"value, even an empty one", key_name(s, key));
	return "Compare what the sender builds with what the receiver requires";
}

const char *slip_rejected_message(struct slip_search *s)
{
	if (s->p->thrown || play_traitors(s->p)) /* a node may pass on what is malformed */
		return NULL;
	for (uint64_t seq = 1; seq <= s->until; seq++) {
		const struct event *e = trace_at(s->trace, seq);
		if (!is_between_nodes(s, e) || !slice_is(trace_type_name(s->trace, e->type), "error"))
			continue;
		const struct event *sent = trace_request(s->trace, e);
		int64_t code = field_int_or(e->text, "code", 0);
		struct slice reason = SLICE("");
		field_string(&s->p->arena, e->text, "text", &reason);
		if (!sent || !slip_is_own_send(s, sent) || (code != ERROR_MALFORMED && code != ERROR_NOT_SUPPORTED) ||
			body_find(reason, SLICE("no handler")))
			continue;
		s->found.events[0] = sent->seq;
		return play_text(s->p, "%s rejected %s from %s with error %lld%s%s. %s", name_of(s, e->src), slip_type(s, sent),
			name_of(s, sent->src), (long long)code, reason.n ? ": " : "", play_quote(s->p, reason),
			say_null_field(s, sent, reason));
	}
	return NULL;
}

/* --- retries that all go to the last node --- */

static bool is_sent_by_timer(const struct slip_search *s, const struct event *e)
{
	return is_between_nodes(s, e) && slip_handler(s, e) && slip_handler(s, e)->kind == EVENT_TIMER;
}

/* The first copy of the message that the network lost, if no later copy went to that receiver; or NULL. */
static const struct event *abandoned_copy(const struct slip_search *s, const struct event *retry)
{
	const struct event *first[NODES_MAX] = { NULL };
	lane_set lost = 0, repeated = 0;
	uint64_t handler = 0;
	for (uint64_t seq = 1; seq <= s->until; seq++) {
		const struct event *e = trace_at(s->trace, seq);
		if (!lane_is_node(&s->p->lanes, e->dst))
			continue;
		if (e->kind == EVENT_DROP && first[e->dst] && first[e->dst]->msg == e->msg && seq < retry->seq)
			lost |= lane_bit(e->dst);
		if (!slip_is_copy(e, retry))
			continue;
		handler = handler ? handler : e->cause;
		if (e->cause == handler)
			first[e->dst] = e;
		else
			repeated |= lane_bit(e->dst);
	}
	for (int node = 0; repeated == lane_bit(retry->dst) && node < retry->dst; node++)
		if (lost & lane_bit(node))
			return first[node];
	return NULL;
}

/* Timers send one message twice at the same moment to the same node, which is the last or the last but the sender. */
const char *slip_shared_loop_variable(struct slip_search *s)
{
	const struct event *before = NULL;
	int last = s->p->lanes.nodes - 1;
	for (uint64_t seq = 1, searches = 0; seq <= s->until && searches < SEARCHES_MAX; seq++) {
		const struct event *e = trace_at(s->trace, seq), *other = before;
		if (!is_sent_by_timer(s, e))
			continue;
		before = e;
		if (!other || other->t_ns != e->t_ns || other->dst != e->dst || e->dst < last - (e->src == last) ||
			!slip_is_copy(e, other))
			continue;
		searches++;
		const struct event *lost = abandoned_copy(s, e);
		if (!lost)
			continue;
		s->found.events[0] = e->seq;
		s->found.question = "Do the callbacks share the loop's variable, and so see only its last value? Give each "
			"its own copy";
		return play_text(s->p, "%s's %s to %s was lost, but all of its retries went to %s, the last node",
			name_of(s, e->src), slip_type(s, e), name_of(s, lost->dst), name_of(s, e->dst));
	}
	return NULL;
}

/* --- an identifier that two requests share --- */

/* The client's request that the node passes on with this message; or NULL. */
static const struct event *call_behind(const struct slip_search *s, const struct event *e)
{
	const struct event *call = is_between_nodes(s, e) ? slip_handler(s, e) : NULL;
	return call && call->kind == EVENT_CALL ? call : NULL;
}

static bool is_identifier(const char *name)
{
	return !strcmp(name, "key") || !strcmp(name, "id") || slice_ends_with(slice_of(name), "_key") ||
		!strcmp(name, "request_id") || !strcmp(name, "req_id") || !strcmp(name, "op_id") || !strcmp(name, "uid");
}

/* The name of an identifier that the node made up, if the two messages differ in nothing but the clients' data. */
static const char *shared_identifier(const struct slip_search *s, const struct event *a, const struct event *b)
{
	const char *found = NULL;
	struct slice key, value, text, asked = call_behind(s, a)->text;
	for (size_t pos = 0; json_member_next(a->text, &pos, &key, &value);) {
		const char *name = key_name(s, key);
		if (field_is_message_id(key) || field_value(asked, name).s)
			continue;
		if (!json_text_string(&s->p->arena, value, &text))
			text = value;
		bool is_same = fields_same(a->text, b->text, name), is_from_client = text.n && body_has(asked, text);
		if (!is_same && !is_from_client)
			return NULL;
		if (is_same && !is_from_client && is_identifier(name) && lane_find(&s->p->lanes, text) == LANE_UNKNOWN)
			found = name;
	}
	return found;
}

static const char *say_shared_identifier(struct slip_search *s, const struct event *e)
{
	const struct event *call = call_behind(s, e);
	for (uint64_t seq = e->seq - 1; seq > 0; seq--) {
		const struct event *old = trace_at(s->trace, seq), *other = old->type == e->type ? call_behind(s, old) : NULL;
		if (old->kind == EVENT_EXIT) /* then the lab knows more about what had to survive */
			return NULL;
		if (!other || other->type != call->type || old->dst != e->dst ||
			body_hash(other->text) == body_hash(call->text))
			continue;
		const char *name = shared_identifier(s, e, old);
		if (!name)
			continue;
		s->found.events[0] = e->seq;
		s->found.question = old->src != e->src ? "Does it contain the node's name?" :
			"Is the counter in it increased, and is that the same variable each time?";
		return play_text(s->p, "%s sent %s with %s=%s, as %s did at %s for a different %s", name_of(s, e->src),
			slip_type(s, e), name, play_quote(s->p, field_value(e->text, name)), name_of(s, old->src),
			say_time(s->p, old->t_ns), slip_type(s, call));
	}
	return NULL;
}

const char *slip_shared_identifier(struct slip_search *s)
{
	const char *text = NULL;
	for (uint64_t seq = s->until, searches = 0; seq > 0 && searches < SEARCHES_MAX && !text; seq--) {
		const struct event *e = trace_at(s->trace, seq), *call = call_behind(s, e);
		if (!call || !slip_is_cited(s, call))
			continue;
		searches++;
		text = say_shared_identifier(s, e);
	}
	return text;
}

/* --- a number that lost bits --- */

/* How many of the clients' requests before that event contain the value. */
static int submissions(const struct slip_search *s, struct slice value, uint64_t before)
{
	int count = 0;
	for (uint64_t seq = 1; seq < before; seq++)
		count += trace_at(s->trace, seq)->kind == EVENT_CALL && body_has(trace_at(s->trace, seq)->text, value);
	return count;
}

/* The first message in which the receiver of the call has `altered`; NULL if it ever has `exact`. */
static const struct event *altered_copy(const struct slip_search *s, const struct event *call, const char *field,
	struct slice exact, int64_t altered)
{
	const struct event *found = NULL;
	struct slice text = slice_of(play_text(s->p, "%lld", (long long)altered));
	bool is_large = altered >= UNMISTAKABLE || altered <= -UNMISTAKABLE;
	for (uint64_t seq = call->seq; seq <= s->until; seq++) {
		const struct event *e = trace_at(s->trace, seq);
		if (!is_output(e) || e->src != call->dst)
			continue;
		if (body_has(e->text, exact))
			return NULL;
		bool is_passed_on = e->cause == call->seq && field_int_or(e->text, field, ~altered) == altered;
		if (!found && (is_passed_on || (is_large && body_has(e->text, text))))
			found = e;
	}
	return found && (found->cause == call->seq || !submissions(s, text, found->seq)) ? found : NULL;
}

static const char *say_narrowed(struct slip_search *s, const struct event *call, const char *field, int64_t number)
{
	const struct { int64_t number; const char *how; } forms[] = {
		{ (int32_t)number, "cut to 32 bits" },
		{ (uint32_t)number, "cut to 32 bits" },
		{ (double)number < (double)INT64_MAX ? (int64_t)(double)number : number, "rounded to a double" },
	};
	const char *exact = play_text(s->p, "%lld", (long long)number);
	for (size_t i = 0; i < ARRAY_LEN(forms); i++) {
		const struct event *e = forms[i].number == number ? NULL :
			altered_copy(s, call, field, slice_of(exact), forms[i].number);
		if (!e)
			continue;
		s->found.events[0] = e->seq;
		return play_text(s->p, "%s was given %s, and sent %lld, which is that number %s. Keep it in a 64-bit integer "
			"everywhere", name_of(s, e->src), exact, (long long)forms[i].number, forms[i].how);
	}
	return NULL;
}

const char *slip_narrowed_number(struct slip_search *s)
{
	const char *text = NULL;
	for (uint64_t seq = 1, searches = 0; seq <= s->until && !text; seq++) {
		const struct event *e = trace_at(s->trace, seq);
		struct slice key, value;
		int64_t number;
		if (e->kind != EVENT_CALL || !body_is_object(e->text) ||
			((s->p->thrown | play_traitors(s->p)) & lane_bit(e->dst)))
			continue;
		for (size_t pos = 0; !text && searches < SEARCHES_MAX && json_member_next(e->text, &pos, &key, &value);)
			if (!field_is_message_id(key) && slice_int(value, &number) && number != (int32_t)number) {
				searches++;
				text = say_narrowed(s, e, key_name(s, key), number);
			}
	}
	return text;
}

/* --- a list that grows with repeats --- */

static const char *say_repeats(struct slip_search *s, const struct event *e, struct slice list)
{
	struct slice item, sample = SLICE_NONE;
	int64_t number;
	int items = 0, repeats = 0;
	for (size_t pos = 0; json_item_next(list, &pos, &item); items++) {
		if (!sample.s && slice_int(item, &number) && number >= DISTINCTIVE)
			sample = item;
		repeats += sample.s && slice_eq(item, sample);
	}
	if (items < LONG_LIST || repeats < MANY_REPEATS || submissions(s, sample, e->seq) != 1)
		return NULL;
	s->found.events[0] = e->seq;
	s->found.question = "Why is a known value not recognized?";
	return play_text(s->p, "%s's %s has a list of %d items, with %d copies of %s, which was submitted once",
		name_of(s, e->src), slip_type(s, e), items, repeats, play_quote(s->p, sample));
}

const char *slip_growing_list(struct slip_search *s)
{
	const char *text = NULL;
	for (uint64_t seq = s->until, searches = 0; seq > 0 && searches < RECENT_MESSAGES && !text; seq--) {
		const struct event *e = trace_at(s->trace, seq);
		struct slice key, value;
		if (!is_output(e) || !lane_is_node(&s->p->lanes, e->src) || e->text.n < (size_t)2 * LONG_LIST)
			continue;
		searches++;
		for (size_t pos = 0; !text && json_member_next(e->text, &pos, &key, &value);)
			text = slice_starts_with(value, "[") ? say_repeats(s, e, value) : NULL;
	}
	return text;
}
