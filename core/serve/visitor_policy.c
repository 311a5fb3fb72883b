#include "audience.h"

#include "base/file_list.h"
#include "base/text.h"
#include "judge/lab/call_target.h"
#include "judge/lab/calls.h"
#include "judge/play/live/request_examples.h"

enum { WORK_ITEMS_MAX = 20, WORK_MS_MAX = 5000 };

bool visitor_may_send(const struct served_requests *s, const char *type)
{
	return !served_has_use(s, type, CALL_PRIVATE);
}

static bool is_long_text(const char *text)
{
	int characters = 0;
	for (struct slice rest = slice_of(text); rest.n; text_next(&rest))
		characters++;
	return characters > VISITOR_TEXT_CHARACTERS;
}

/* The numbers in these fields say how much work a node does. */
static int check_visitor_value(const char *name, json_t *value, struct err *e)
{
	const char *key;
	json_t *member;
	if (is_long_text(name) || is_long_text(json_string_value(value)))
		return err_set(e, "a text may have at most %d characters", VISITOR_TEXT_CHARACTERS);
	if (word_in(name, "pages tasks faults") && json_number_value(value) > WORK_ITEMS_MAX)
		return err_set(e, "%s may be at most %d", name, WORK_ITEMS_MAX);
	if (word_in(name, "delay_ms timeout_ms") && json_number_value(value) > WORK_MS_MAX)
		return err_set(e, "%s may be at most %d", name, WORK_MS_MAX);
	for (size_t i = 0; i < json_array_size(value); i++)
		if (check_visitor_value("", json_array_get(value, i), e) != 0)
			return -1;
	json_object_foreach(value, key, member)
		if (check_visitor_value(key, member, e) != 0)
			return -1;
	return 0;
}

static int check_visitor_fields(const struct call *call, json_t *body, struct err *e)
{
	const char *name;
	json_t *value;
	if (served_has_session(call) && (json_get(body, "session") || json_get(body, "seq")))
		return err_set(e, "leave out session and seq, which dlab fills in");
	json_object_foreach(body, name, value)
		if (strcmp(name, "type") != 0 && !call_field_type(call, name).n)
			return err_set(e, "only the fields of %s are allowed", call->ask);
	return check_visitor_value("", body, e);
}

int visitor_check_request(const struct served_requests *s, int node, json_t *body, struct err *e)
{
	const char *type = json_text(body, "type");
	const json_t *example = json_get(s->examples, type);
	if (node == ALL_NODES && !json_is_true(json_get(example, "all")))
		return err_set(e, "%s goes to one node", type);
	lane_set selected = call_target_select(served_meaning(s, type).to, &s->play->lanes, body);
	if (node >= 0 && !request_is_served_by(example, node) && !(selected & lane_bit(node)))
		return err_set(e, "%s does not serve %s", play_node_name(s->play, node), type);
	if (check_visitor_fields(served_call(s, type), body, e) != 0)
		return -1;
	if (json_dumpb(body, NULL, 0, JSON_COMPACT) > VISITOR_REQUEST_BYTES)
		return err_set(e, "a request may have at most %d bytes of JSON", VISITOR_REQUEST_BYTES);
	return 0;
}
