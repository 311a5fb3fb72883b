#include "served_requests.h"

#include "base/file_list.h"
#include "judge/lab/call_defaults.h"
#include "judge/lab/calls.h"
#include "judge/play/live/request_examples.h"
#include "trace/rows.h"

/* The latest of the examples before `end` that has the field; or NULL. */
static json_t *value_in_earlier_example(json_t *examples, const json_t *end, const char *name)
{
	const char *type;
	json_t *example, *value = NULL;
	json_object_foreach(examples, type, example) {
		if (example == end)
			break;
		if (json_get(json_get(example, "fields"), name))
			value = json_get(json_get(example, "fields"), name);
	}
	return value;
}

/* A value that must come from an earlier request is that of an earlier example, so that they work in this order. */
static void link_to_earlier_examples(json_t *examples, json_t *example)
{
	const char *name;
	json_t *source;
	json_object_foreach(json_get(example, "unset"), name, source) {
		json_t *value = value_in_earlier_example(examples, example, json_string_value(source) + 1);
		if (value)
			json_object_set(json_get(example, "fields"), name, value);
	}
}

void served_requests_init(struct served_requests *s, struct live_commands *commands)
{
	struct run_state state = live_state(commands);
	const char *type;
	json_t *example;
	*s = (struct served_requests){ .play = commands->play, .lab = state.lab, .examples = request_examples(&state),
		.undeclared = json_object() };
	json_object_foreach(s->examples, type, example) {
		const char *name;
		json_t *value, *fields = json_get(example, "fields");
		void *next;
		json_object_foreach_safe(fields, next, name, value)
			if (served_fills_in(s, served_call(s, type), slice_of(name)))
				json_object_del(fields, name);
		link_to_earlier_examples(s->examples, example);
	}
}

void served_requests_done(struct served_requests *s)
{
	json_decref(s->examples);
	json_decref(s->undeclared);
}

const struct call *served_call(const struct served_requests *s, const char *type)
{
	return s->lab ? call_asked(s->lab, slice_of(type)) : NULL;
}

struct call served_meaning(const struct served_requests *s, const char *type)
{
	return call_with_defaults(served_call(s, type), type);
}

bool served_has_use(const struct served_requests *s, const char *type, enum call_use use)
{
	return (served_meaning(s, type).use & use) != 0;
}

bool served_may_repeat(const struct served_requests *s, const char *type)
{
	return served_has_use(s, type, CALL_READS) && !served_has_use(s, type, CALL_GUESSED);
}

bool served_has_session(const struct call *call)
{
	return slice_is(call_field_type(call, "session"), "text") && slice_is(call_field_type(call, "seq"), "int");
}

bool served_fills_in(const struct served_requests *s, const struct call *call, struct slice field)
{
	if (slice_is(field, "session") || slice_is(field, "seq"))
		return served_has_session(call);
	return slice_is(field, "pages") && s->play->spec->input;
}

static bool is_sent_between_nodes(struct served_requests *s, const char *type)
{
	const struct trace *trace = s->play->trace;
	while (s->scanned < trace_count(trace)) {
		const struct event *e = trace_at(trace, ++s->scanned);
		s->is_between_nodes[e->type] |= rows_is_between_nodes(&s->play->lanes, e);
	}
	for (int i = 0; i < TYPES_MAX; i++)
		if (s->is_between_nodes[i] && slice_is(trace_type_name(trace, (uint16_t)i), type))
			return true;
	return false;
}

static bool is_reserved_type(const char *type)
{
	const char *suffix = strrchr(type, '_');
	return word_in(type, "init timer error") || (suffix && strcmp(suffix, "_ok") == 0);
}

/* Once admitted, a type stays so, because a node may forward the request to another one. */
int served_requests_admit(struct served_requests *s, const char *type, struct err *e)
{
	if (served_call(s, type) || json_get(s->undeclared, type))
		return 0;
	if (is_reserved_type(type))
		return err_set(e, "%s is not a client request", type);
	if (s->lab && is_sent_between_nodes(s, type))
		return err_set(e, "%s is a message between nodes, so a client cannot send it", type);
	if (json_object_size(s->undeclared) >= UNDECLARED_TYPES_MAX)
		return err_set(e, "a run accepts at most %d request types besides those of its lab", UNDECLARED_TYPES_MAX);
	return json_object_set_new(s->undeclared, type, json_true());
}
