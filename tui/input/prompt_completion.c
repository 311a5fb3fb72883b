#include "prompt.h"

#include "judge/lab/calls.h"
#include "judge/play/live/request_examples.h"
#include "model/injection.h"
#include "scenario/run_command.h"
#include "session/typed_command.h"
#include "action.h"

struct matches {
	const char *prefix;
	json_t *words;
};

static void offer(struct matches *m, const char *word)
{
	if (*word && strncmp(word, m->prefix, strlen(m->prefix)) == 0)
		json_object_set_new(m->words, word, json_true());
}

static void offer_nodes(struct matches *m, const struct run_state *s)
{
	struct buf role = BUF_EMPTY;
	for (int i = 0; i < s->lanes->nodes; i++)
		offer(m, lane_name(s->lanes, i));
	for (int i = 0; i < s->lanes->nodes; i++, role.n = 0) {
		run_state_role(s, i, &role);
		offer(m, buf_cstr(&role));
	}
	offer(m, "all");
	buf_done(&role);
}

static void offer_message_types(struct matches *m, struct dash *d)
{
	const struct cluster_traffic *t = &d->survey.traffic.end;
	struct fault f;
	for (int i = 0; i < t->types; i++)
		if (fault_set_type(&f, source_type(d->source, t->type[i].id)))
			offer(m, f.type);
}

/* Without a type, whole requests; with one, its fields. */
static void offer_requests(struct matches *m, const struct run_state *s, struct slice typed)
{
	json_t *examples = request_examples(s), *example;
	const char *type;
	json_object_foreach(examples, type, example) {
		struct buf text = BUF_EMPTY;
		buf_str(&text, typed.n ? "" : type);
		if (!typed.n || slice_is(typed, type))
			request_fields_print(&text, json_get(example, "fields"));
		offer(m, buf_cstr(&text) + (typed.n && text.n));
		buf_done(&text);
	}
	json_decref(examples);
}

/* If the line is a request that names its node, removes all up to the type. */
static bool skip_to_request(const struct run_state *s, struct slice *line)
{
	struct slice word = line_take_word(line);
	return run_is_send(word) ? line_take_word(line).n > 0 : !typed_verb_find(word) && typed_command_begins(s, word);
}

static void offer_arguments(struct matches *m, struct dash *d, struct slice before)
{
	struct run_state s = inject_state(d);
	struct slice request = before, verb = line_take_word(&before);
	bool takes_type = slice_is(verb, "late") || fault_is_of_one_message(fault_kind_find(verb));
	if (takes_type && before.n && !strchr(">|,", before.s[before.n - 1]))
		offer_message_types(m, d);
	if (skip_to_request(&s, &request))
		offer_requests(m, &s, request);
	else if (typed_verb_find(verb) || slice_is(verb, "menu") || slice_is(verb, "link"))
		offer_nodes(m, &s);
}

json_t *completions(struct dash *d, const char *line, size_t *start)
{
	static const char *const common[] = { "crash", "restart", "pause", "resume", "partition", "heal", "request",
		"delay", "loss", "isolate", "cut", "reconnect", "kill", "start" };
	for (*start = strlen(line); *start > 0 && !strchr(" ,|>", line[*start - 1]);)
		--*start;
	struct matches m = { line + *start, json_object() };
	struct slice before = line_trim((struct slice){ line, *start });
	if (before.n && d->source)
		offer_arguments(&m, d, before);
	for (size_t i = 0; !before.n && d->source && i < ARRAY_LEN(common); i++)
		offer(&m, common[i]);
	for (const struct typed_verb *v = typed_verbs; !before.n && d->source && v->word; v++)
		offer(&m, v->word);
	for (const struct action *a = all_actions; !before.n && a->name; a++)
		if (action_is_offered(d, a))
			offer(&m, a->name);
	return m.words;
}

static void list_completions(struct buf *b, struct dash *d, const char *line)
{
	size_t start;
	json_t *words = completions(d, line, &start), *value;
	const char *word;
	json_object_foreach(words, word, value)
		buf_printf(b, "%s  %.*s", b->n ? "" : "Tab:", (int)strcspn(word, " "), word);
	json_decref(words);
}

/* Runs for each typed character, so it names only the declared requests: the examples take a search. */
static void list_requests(struct buf *b, const struct lab *lab, struct slice typed)
{
	for (const struct call *call = lab ? lab->calls : NULL; call && call->ask; call++)
		if (strncmp(call->ask, typed.n ? typed.s : "", typed.n) == 0)
			buf_printf(b, "%s  %.*s", b->n ? "" : "Tab:", SLICE_ARG(call_name(call->ask)));
}

/* False if the line is not a request to a node. */
static bool hint_for_request(struct buf *b, struct dash *d, const char *line)
{
	struct run_state s = inject_state(d);
	struct slice rest = slice_of(line);
	if (!skip_to_request(&s, &rest))
		return false;
	struct slice type = line_take_word(&rest);
	const struct call *call = s.lab ? call_asked(s.lab, type) : NULL;
	if (call)
		buf_printf(b, "Enter sends %s  %s", call->ask, call->says ? call->says : "");
	else if (!rest.n)
		list_requests(b, s.lab, type);
	return true;
}

void completion_hint(struct buf *b, struct dash *d, const char *line)
{
	struct slice rest = slice_of(line), word = line_take_word(&rest);
	const struct typed_verb *verb = typed_verb_find(word);
	const struct action *action = action_named(d, word);
	if (!strchr(line, ' ')) {
		list_completions(b, d, line);
	} else if (!d->source || !hint_for_request(b, d, line)) {
		buf_str(b, verb ? "Examples: " : "");
		buf_str(b, verb ? verb->examples : action ? action->help : "");
	}
	if (!b->n)
		buf_str(b, "Enter runs the command, Esc cancels");
}
