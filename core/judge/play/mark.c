#include "judge/lab/mark.h"

#include "base/compare.h"
#include "judge/lab/query.h"
#include "trace/field.h"
#include "trace/loops.h"
#include "trace/proto.h"
#include "play.h"

static bool is_set(struct slice value)
{
	static const char *const unset[] = { "false", "0", "\"\"", "[]", "{}" };
	for (size_t i = 0; value.s && i < ARRAY_LEN(unset); i++)
		if (json_same(value, slice_of(unset[i])))
			return false;
	return value.s != NULL;
}

bool mark_is_nonempty_list(struct slice value)
{
	return slice_starts_with(value, "[") && is_set(value);
}

bool mark_is_between_nodes(const struct play *p, const struct event *e)
{
	return lane_is_node(&p->lanes, e->src) && lane_is_node(&p->lanes, e->dst);
}

bool mark_carries(const struct event *e, bool (*accepts)(struct slice))
{
	struct slice key, value;
	for (size_t at = 0; json_member_next(e->text, &at, &key, &value);)
		if (!field_is_message_id(key) && !slice_is(key, "type") && accepts(value))
			return true;
	return false;
}

static int senders_during(const struct play *p, const struct op *op)
{
	lane_set senders = 0;
	for (uint64_t seq = op->call_seq; seq < op->return_seq; seq++) {
		const struct event *e = trace_at(p->trace, seq);
		if (e->kind == EVENT_SEND && e->src != e->dst && mark_is_between_nodes(p, e) && !event_is(p, e, "error"))
			senders |= lane_bit(e->src);
	}
	return lane_set_count(senders);
}

static bool was_served_together(const struct play *p, const struct test_mark *mark)
{
	FOR_OPS(op, p, mark->during)
		if (op->status == OP_OK && op->return_ns > op->call_ns && senders_during(p, op) >= int_max(mark->senders, 1))
			return true;
	return false;
}

static bool was_sent(const struct play *p, const struct test_mark *mark)
{
	lane_set senders = 0;
	FOR_TRACE(e, p->trace, 1) {
		bool is_message = e->kind == EVENT_SEND || e->kind == EVENT_REPLY;
		if (is_message && event_is(p, e, mark->sent) && (!mark->with || is_set(field_value(e->text, mark->with))))
			senders |= lane_bit(e->src) & lanes_all_nodes(&p->lanes);
	}
	return senders && lane_set_count(senders) >= mark->senders;
}

static bool failed_after(const json_t *log, const char *phase)
{
	const json_t *begun = json_get(log, "phases");
	const char *failed = json_get_string(json_get(log, "phase"), "id", phase);
	for (size_t i = 0; i < json_array_size(begun); i++) {
		const char *id = json_get_string(json_array_get(begun, i), "id", "");
		if (strcmp(id, failed) == 0)
			return false;
		if (strcmp(id, phase) == 0)
			return true;
	}
	return false;
}

static bool is_reached(const struct play *p, const struct test_mark *mark)
{
	if (mark->sent && !was_sent(p, mark))
		return false;
	if (mark->during && !was_served_together(p, mark))
		return false;
	if (mark->after && !failed_after(p->result->phase_log, mark->after))
		return false;
	return !mark->shown_by || mark->shown_by(p);
}

bool mark_has_rule(const struct test_mark *mark, int lesson_rule)
{
	for (size_t i = 0; i < MARK_RULES_MAX && mark->rules[i]; i++)
		if (mark->rules[i] == lesson_rule)
			return true;
	return false;
}

static bool is_refuted(const struct play *p, const struct test_mark *mark, const struct finding_data *finding)
{
	for (size_t i = 0; mark->is_blameless && i < finding_claim_count(finding); i++) {
		const struct finding_claim *claim = &finding->claims[i];
		if (claim->is_wrong && claim->seq && event_is(p, trace_at(p->trace, claim->seq), mark->sent))
			return true;
	}
	return mark_has_rule(mark, finding->lesson_rule);
}

/* The marks after a refuted one are not reached either, because they would lead the learner past its step. */
void marks_record(struct play *p)
{
	if (!p->test->marks)
		return;
	json_t *marks = json_array();
	bool refuted = false;
	for (const struct test_mark *mark = p->test->marks; mark->id; mark++) {
		refuted |= p->failure && is_refuted(p, mark, &p->failure->data);
		json_array_append_new(marks, json_pack("{s:s, s:s, s:b}", "id", mark->id, "title", mark->title,
			"reached", !refuted && is_reached(p, mark)));
	}
	if (!p->result->phase_log)
		p->result->phase_log = json_object();
	json_object_set_new(p->result->phase_log, "marks", marks);
}
