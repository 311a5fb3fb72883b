#include "served_requests.h"

#include "calls.h"
#include "file_list.h"
#include "request_examples.h"
#include "rows.h"

static const char read_only_types[] =
	"read ap_read cp_read local_read get get_leader leader list keys scan poll list_committed_offsets query locate "
	"lookup discover replica balance stock status stats stages results has_checkpoint held znodes members suspects phi "
	"config inspect bounds spans watch echo varint_encode varint_decode";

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

bool served_is_read_only(const char *type)
{
	return word_in(type, read_only_types);
}

struct slice served_field_type(const struct call *call, const char *name)
{
	struct call_key key;
	for (const char *at = call ? call->ask : NULL; at && call_key_next(&at, &key);)
		if (slice_is(key.name, name))
			return key.type;
	return SLICE_NONE;
}

bool served_has_session(const struct call *call)
{
	return slice_is(served_field_type(call, "session"), "text") && slice_is(served_field_type(call, "seq"), "int");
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
