#include "judge/lab/need_field.h"

#include "judge/lab/claims.h"
#include "judge/lab/phase.h"
#include "trace/canon.h"
#include "trace/field.h"
#include "kit.h"

static const char *type_of(struct play *p, const struct event *e)
{
	return play_quote(p, trace_type_name(play_trace(p), e->type));
}

[[noreturn]] void (fail_field)(struct play *p, const struct event *e, struct slice object, const char *key,
	const char *type)
{
	const struct event *sent = e->msg ? trace_message(play_trace(p), e->msg) : e;
	struct slice value = json_member(object, key);
	const char *found = value.s ? play_text(p, "with \"%s\":%s", key, play_quote(p, value)) :
		play_text(p, "without \"%s\"", key);
	(play_fail)(p, &(struct finding){
		.rule = "message format: a message has the lesson's fields", .property = PROPERTY_MESSAGE_FORMAT,
		.kind = FINDING_OTHER, .expected = play_text(p, "%s in the field \"%s\" of %s", type, key, type_of(p, sent)),
		.seen = play_text(p, "%s sent %s at %s, %s", lane_name(play_lanes(p), sent->src), type_of(p, sent),
			say_time(p, sent->t_ns), found),
		.hint = "the grader reads this field. Compare its name and type with the lesson's contract",
		.nodes = lane_bit(sent->src), .t_ns = sent->t_ns, .evidence = { sent->seq },
		.subject = SUBJECT("field", key, 0),
		.claims = { CLAIM_WRONG(sent->seq, value.s ? "sent another type" : "left it out") } });
}

void skip_field(struct play *p, const struct event *e, const char *key, const char *type, const char *what)
{
	play_skip(p, what, play_text(p, "`%s` lacks %s in the field `%s`", type_of(p, e), type, key));
}

int64_t need_int_field(struct play *p, const struct event *e, const char *key)
{
	struct slice body = trace_body(play_trace(p), e);
	int64_t value;
	if (field_int(body, key, &value) != FIELD_READ)
		fail_field(p, e, body, key, "a 64-bit integer");
	return value;
}

bool need_bool_field(struct play *p, const struct event *e, const char *key)
{
	struct slice body = trace_body(play_trace(p), e);
	bool value;
	if (field_bool(body, key, &value) != FIELD_READ)
		fail_field(p, e, body, key, "true or false");
	return value;
}

const char *need_string_field(struct play *p, const struct event *e, const char *key)
{
	struct slice body = trace_body(play_trace(p), e), value;
	if (field_string(play_arena(p), body, key, &value) != FIELD_READ)
		fail_field(p, e, body, key, "a string");
	return value.s;
}

bool have_int_field(struct play *p, const struct event *e, const char *key, int64_t *out, const char *what)
{
	bool is_read = field_int(trace_body(play_trace(p), e), key, out) == FIELD_READ;
	if (!is_read)
		skip_field(p, e, key, "an integer", what);
	return is_read;
}

bool message_is_empty(const struct play *p, const struct event *e)
{
	struct slice key, value;
	for (size_t pos = 0; json_member_next(trace_body(play_trace(p), e), &pos, &key, &value);) {
		char room[8];
		bool is_unused = slice_is(value, "null") || slice_is(value, "false") || json_same(value, SLICE("0")) ||
			slice_is(value, "\"\"") || json_same(value, SLICE("[]")) || json_same(value, SLICE("{}"));
		if (!is_unused && !field_is_message_id(key) && !slice_is(json_key(key, room, sizeof room), "type"))
			return false;
	}
	return !trace_request(play_trace(p), e);
}

#define RULE_CITATION "(rule "

bool notice_names_rule(const char *notice)
{
	return strstr(notice, RULE_CITATION);
}

const char *with_rule(struct play *p, const char *what, const char *property)
{
	for (const struct property_rule *row = play_lab(p)->rules; row && row->property; row++)
		if (strcmp(row->property, property) == 0)
			return play_text(p, "%s " RULE_CITATION "%d)", what, row->lesson_rule);
	return what;
}
