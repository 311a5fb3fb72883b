#include "experiment.h"

#include <stdlib.h>

#include "base/shorten.h"
#include "scenario/run_command.h"
#include "lesson.h"

enum { COMMANDS_MS = 20 }; /* the time that an action's commands may add to its length */

static bool is_repeated(const struct measurement *m, size_t i)
{
	return i + 1 < m->n && strcmp(m->value[i].text, m->value[i + 1].text) == 0;
}

/* "5", "fig, kiwi" or "at n1, n2: 5;  at n3: error 0 (timeout)". */
static void print_measurement(struct buf *b, const struct lanes *lanes, const struct measurement *m)
{
	bool has_names = m->value[0].node != m->value[m->n - 1].node;
	for (size_t i = 0; i < m->n; i++) {
		bool is_named = has_names && m->value[i].node >= 0;
		if (is_named)
			buf_printf(b, "%s%s%s", i > 0 && is_repeated(m, i - 1) ? "" : "at ", lane_name(lanes, m->value[i].node),
				is_repeated(m, i) ? ", " : ": ");
		if (is_named && is_repeated(m, i))
			continue;
		buf_str(b, *m->value[i].text ? m->value[i].text : "\"\"");
		int64_t code;
		struct slice words = slice_of(m->value[i].text);
		if (m->value[i].is_failure && slice_is(line_take_word(&words), "error") && slice_int(words, &code))
			buf_printf(b, " (%s)", proto_error_name(code));
		if (i + 1 < m->n)
			buf_str(b, has_names ? ";  " : ", ");
	}
}

static void run_checks(struct experiment_result *r, const struct experiment *x, struct source *s)
{
	struct arena arena;
	struct measurement above = { 0 };
	arena_init(&arena);
	for (r->checks = 0; r->checks < x->checks_n && x->check[r->checks].action < r->ended; r->checks++) {
		const struct experiment_check *check = &x->check[r->checks];
		struct measurement m = measure_run(&arena, s, check, r->bounds_ns);
		struct buf text = BUF_EMPTY;
		print_measurement(&text, source_lanes(s), &m);
		shorten_copy(r->check[r->checks].text, EXPERIMENT_VALUE_MAX, slice_of(buf_cstr(&text)));
		r->check[r->checks].holds = expectation_holds(check->expected, &m, &above);
		buf_done(&text);
		above = m;
	}
	arena_done(&arena);
}

static void count_command(void *count, const struct lanes *, const struct event *e)
{
	*(size_t *)count += run_command_of(e).s != NULL;
}

size_t experiment_count_commands(struct source *s, uint64_t last)
{
	size_t commands = 0;
	source_each(s, (struct event_selection){ 1, last, UINT64_C(1) << EVENT_NOTE }, count_command, &commands);
	return commands;
}

static bool is_altered(const struct experiment_result *r, const struct experiment *x, struct source *s)
{
	for (size_t i = 1; i < r->ended; i++)
		if (r->bounds_ns[i + 1] - r->bounds_ns[i] > x->action[i].length_ns + COMMANDS_MS * NS_PER_MS)
			return true;
	return experiment_count_commands(s, source_seek(s, r->bounds_ns[r->ended] - 1)) != r->lab_commands + r->commands;
}

const struct experiment_result *experiment_result(struct dash *d)
{
	struct experiment_result *r = &d->lesson->cluster.result;
	uint64_t run = hash_bytes(0, source_path(d->source), strlen(source_path(d->source)));
	size_t ended = 0;
	while (ended < r->begun && r->bounds_ns[ended + 1] <= dash_present_ns(d))
		ended++;
	if (run == r->run && ended == r->ended)
		return r;
	while (survey_go(&d->survey, d->source, NS_PER_S)) /* it links replies to their requests */
		;
	r->run = run;
	r->ended = ended;
	r->is_altered = is_altered(r, &d->lesson->experiment, d->source);
	run_checks(r, &d->lesson->experiment, d->source);
	return r;
}

bool experiment_is_at_end(struct dash *d)
{
	const struct experiment *x = &d->lesson->experiment;
	int64_t since_ns = d->t_ns - experiment_result(d)->bounds_ns[x->actions_n];
	bool has_ended = x->checks_n && experiment_result(d)->ended == x->actions_n;
	return has_ended && !d->playing && since_ns >= 0 && since_ns <= COMMANDS_MS * NS_PER_MS;
}

struct field_search {
	char *name;
	json_t *value;
};

static void find_field(void *search, const struct lanes *, const struct event *reply)
{
	struct field_search *f = search;
	if (!f->value && field_value(reply->text, f->name).s)
		f->value = field_document(field_value(reply->text, f->name));
}

void experiment_expand_command(struct buf *b, struct source *s, struct slice command)
{
	const char *sign = memrchr(command.s, '$', command.n);
	if (!sign) {
		buf_slice(b, command);
		return;
	}
	struct field_search f = { .name = xasprintf("%.*s", (int)(command.s + command.n - sign - 1), sign + 1) };
	source_each(s, (struct event_selection){ 1, source_count(s), UINT64_C(1) << EVENT_REPLY }, find_field, &f);
	buf_add(b, command.s, f.value ? (size_t)(sign - command.s) : command.n);
	if (f.value)
		json_print(b, f.value);
	json_decref(f.value);
	free(f.name);
}
