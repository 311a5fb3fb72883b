#include "source_lines.h"

#include <signal.h>
#include <stdlib.h>

#include "judge/play/diagnosis/slips.h"
#include "trace/call_stacks.h"
#include "trace/node_steps.h"
#include "trace/store/store_meta.h"
#include "verdict/advice.h"
#include "verdict/explanation.h"
#include "verdict/stack_trace.h"
#include "sanitizer_rerun.h"

enum { STACKS_COMPARED = 512, OWN_LINES_MAX = 12, AFTER_REQUEST_MS = 1000 };

static uint64_t seq_of(const json_t *row)
{
	return (uint64_t)json_integer_value(json_array_get(row, 0));
}

/* --- what the verdict cites --- */

static void cite(const struct trace *t, uint64_t seq, bool *cited)
{
	if (seq < 1 || seq > trace_count(t))
		return;
	const struct event *e = trace_at(t, seq), *sent = trace_message(t, e->msg);
	cited[seq] = cited[sent ? sent->seq : seq] = cited[e->cause < seq ? e->cause : seq] = true;
}

static void cite_members(const struct trace *t, json_t *value, bool *cited)
{
	cite(t, (uint64_t)json_get_int(value, "seq", 0), cited);
	for (size_t i = 0; i < json_array_size(value); i++)
		cite_members(t, json_array_get(value, i), cited);
	for (void *it = json_object_iter(value); it; it = json_object_iter_next(value, it))
		cite_members(t, json_object_iter_value(it), cited);
}

/* By seq, with the handlers and the sends of the cited events. Owned by the caller. */
static bool *find_cited(const struct trace *t, const struct result *r)
{
	bool *cited = xcalloc(trace_count(t) + 1, sizeof *cited);
	for (size_t i = 0; i < EVIDENCE_MAX; i++)
		cite(t, r->evidence[i], cited);
	cite_members(t, r->explanation, cited);
	return cited;
}

/* An unanswered request fails at the time of its call, but what its node did next may be the cause. */
static uint64_t last_needed(const struct trace *t, const struct result *r, const bool *cited)
{
	uint64_t seq = trace_count(t);
	int64_t until_ns = r->t_ns + (r->kind == FINDING_LIVENESS ? AFTER_REQUEST_MS * NS_PER_MS : 0);
	while (seq > 0 && !cited[seq] && trace_at(t, seq)->t_ns > until_ns)
		seq--;
	return seq;
}

/* The crash or hang in the evidence; or NULL. */
static const struct event *failed_exit(const struct trace *t, const struct result *r)
{
	for (size_t i = 0; i < EVIDENCE_MAX; i++) {
		const struct event *e = r->evidence[i] - 1 < trace_count(t) ? trace_at(t, r->evidence[i]) : NULL;
		if (e && e->kind == EVENT_EXIT && (e->arg != 1000 + SIGKILL || r->timed_out))
			return e;
	}
	return NULL;
}

/* --- tables --- */

static int compare_rows(const void *a, const void *b)
{
	const uint64_t *x = a, *y = b;
	return x[0] != y[0] ? (x[0] > y[0]) - (x[0] < y[0]) : (x[1] > y[1]) - (x[1] < y[1]);
}

/* Copies the rows that have frames, in order, and their stacks. `cited` selects some of them, unless it is NULL. */
static json_t *copy_rows(const json_t *rows, const json_t *stacks, const bool *cited, json_t *used, size_t *place)
{
	size_t n = json_array_size(rows);
	uint64_t (*order)[2] = xcalloc(n + 1, sizeof *order);
	for (size_t i = 0; i < n; i++) {
		order[i][0] = seq_of(json_array_get(rows, i));
		order[i][1] = i;
	}
	qsort(order, n, sizeof *order, compare_rows);
	json_t *copy = json_array();
	for (size_t i = 0; i < n; i++) {
		const json_t *row = json_array_get(rows, order[i][1]);
		size_t stack = (size_t)json_integer_value(json_array_get(row, 1));
		if ((cited && !cited[seq_of(row)]) || !json_array_size(json_array_get(stacks, stack)))
			continue;
		if (!place[stack]) {
			json_array_append(used, json_array_get(stacks, stack));
			place[stack] = json_array_size(used);
		}
		json_array_append_new(copy, json_pack("[O, I, O*]", json_array_get(row, 0), (json_int_t)place[stack] - 1,
			json_array_get(row, 2)));
	}
	free(order);
	return copy;
}

static json_t *make_table(const struct raw_stacks *raw, const json_t *stacks, const bool *cited)
{
	json_t *used = json_array();
	size_t *place = xcalloc(json_array_size(stacks) + 1, sizeof *place);
	json_t *events = copy_rows(raw->events, stacks, cited, used, place);
	json_t *writes = copy_rows(raw->writes, stacks, cited, used, place);
	json_t *handlers = copy_rows(raw->handlers, stacks, cited, used, place);
	free(place);
	return json_pack("{s:o, s:o, s:o, s:o}", "stacks", used, "events", events, "writes", writes, "handlers", handlers);
}

static json_t *read_stacks(const struct run_spec *spec, json_t *texts)
{
	struct stack_reader *reader = stack_reader_new(spec->cwd, spec->argv, spec->box || spec->strangers);
	json_t *stacks = json_array();
	address_lines_resolve(texts, spec);
	for (size_t i = 0; i < json_array_size(texts); i++)
		json_array_append_new(stacks, stack_trace_read(reader, slice_of(json_string_value(json_array_get(texts, i)))));
	stack_reader_free(reader);
	return stacks;
}

/* --- shared helpers --- */

/* The number of innermost frames that two stacks have in common. */
static size_t common_frames(const json_t *a, const json_t *b)
{
	size_t n = 0;
	for (const json_t *x, *y; (x = json_array_get(a, n)) && (y = json_array_get(b, n)); n++)
		if (!json_equal(json_get(x, "line"), json_get(y, "line")) ||
			!json_equal(json_get(x, "file"), json_get(y, "file")))
			break;
	return n;
}

/* By stack: what it was used for. That is a type of message, or a number of its own; 0: nothing that counts. */
static size_t *find_uses(const struct trace *t, const struct raw_stacks *raw, size_t stacks)
{
	size_t *use = xcalloc(stacks + 1, sizeof *use);
	for (size_t i = 0; i < json_array_size(raw->events); i++) {
		const json_t *row = json_array_get(raw->events, i);
		const struct event *e = trace_at(t, seq_of(row));
		size_t stack = (size_t)json_integer_value(json_array_get(row, 1));
		if (e->msg && !slice_is(trace_type_name(t, e->type), "error")) /* any line that replies may refuse */
			use[stack] = e->type;
		else if (e->kind == EVENT_STATE)
			use[stack] = TYPES_MAX + stack;
	}
	for (size_t i = 0; i < json_array_size(raw->writes); i++) {
		size_t stack = (size_t)json_integer_value(json_array_get(json_array_get(raw->writes, i), 1));
		use[stack] = TYPES_MAX + stack;
	}
	for (size_t i = 0; i < json_array_size(raw->handlers); i++) {
		const json_t *row = json_array_get(raw->handlers, i);
		const struct event *e = trace_at(t, seq_of(row));
		if (e->msg && !trace_request(t, e))
			use[json_integer_value(json_array_get(row, 1))] = e->type;
	}
	return use;
}

/* A frame is a helper if it is also reached from another caller, for another use. */
static void mark_helpers(const struct trace *t, const struct raw_stacks *raw, json_t *stacks)
{
	size_t n = json_array_size(stacks) < STACKS_COMPARED ? json_array_size(stacks) : STACKS_COMPARED;
	size_t *use = find_uses(t, raw, json_array_size(stacks));
	for (size_t i = 0; i < n; i++)
		for (size_t k = 0; k < n; k++) {
			json_t *stack = json_array_get(stacks, i);
			size_t common = use[k] && use[k] != use[i] ? common_frames(stack, json_array_get(stacks, k)) : 0;
			for (size_t frame = 0; common < json_array_size(stack) && frame < common; frame++)
				json_object_set_new(json_array_get(stack, frame), "is_helper", json_true());
		}
	free(use);
}

/* --- a crash or hang --- */

static const json_t *last_row(const json_t *rows)
{
	return json_array_get(rows, json_array_size(rows) - 1);
}

/* Where no rerun has repeated the crash. */
static void add_logged_trace(struct raw_stacks *raw, const struct trace *t, const struct event *exit, bool on_sim)
{
	struct buf log = BUF_EMPTY;
	crash_log(&log, t, exit, on_sim);
	json_int_t index = (json_int_t)json_array_size(raw->texts);
	json_array_append_new(raw->events, json_pack("[I, I]", (json_int_t)exit->seq, index));
	json_array_append_new(raw->texts, json_string_nocheck(buf_cstr(&log)));
	buf_done(&log);
}

static void name_the_line(struct result *r, const struct event *exit, const json_t *frames)
{
	struct buf place = BUF_EMPTY;
	stack_trace_print_place(&place, frames);
	struct slice after = strstr(r->seen, EXIT_STUCK ":") && r->timed_out ? SLICE(EXIT_STUCK) : exit->text;
	const char *found = memmem(r->seen, strlen(r->seen), after.s, after.n);
	if (found && place.n && !strstr(r->seen, buf_cstr(&place))) {
		const char *rest = found + after.n;
		char *seen = xasprintf("%.*s%s%s", (int)(rest - r->seen), r->seen, buf_cstr(&place), rest);
		free(r->seen);
		r->seen = seen;
	}
	buf_done(&place);
}

/* The verdict has the exception and the learner's frames, so the handler's prints can do without the stack trace. */
static void separate_own_lines(const struct run_spec *spec, const struct trace *t, const struct event *exit,
	json_t *explanation)
{
	struct stack_reader *reader = stack_reader_new(spec->cwd, spec->argv, spec->box || spec->strangers);
	struct buf log = BUF_EMPTY;
	crash_log(&log, t, exit, spec->fabric->deterministic);
	json_t *frames = stack_trace_read(reader, buf_as_slice(&log)), *prints = json_get(explanation, "prints");
	bool is_understood = json_array_size(frames) && *stack_trace_exception(reader);
	for (size_t i = 0; is_understood && i < json_array_size(prints); i++)
		if (json_get_int(json_array_get(prints, i), "handler", 0) == (int64_t)exit->cause)
			json_object_set_new(json_array_get(prints, i), "own_lines", stack_trace_other_lines(reader, OWN_LINES_MAX));
	json_decref(frames);
	buf_done(&log);
	stack_reader_free(reader);
}

/* --- all of it --- */

static void store(const char *run_file, const struct result *r, const json_t *table)
{
	struct buf all = BUF_EMPTY, explanation = BUF_EMPTY;
	json_print(&all, table);
	json_print(&explanation, r->explanation);
	const struct store_pair pairs[] = { { STORE_EXPLANATION, buf_as_slice(&explanation) },
		{ STORE_SEEN, slice_of(r->seen) }, { STORE_CALL_STACKS, buf_as_slice(&all) } };
	size_t n = ARRAY_LEN(pairs) - (json_array_size(json_get(table, "stacks")) ? 0 : 1);
	(void)store_amend(run_file, pairs, n, STORE_SAME_EVIDENCE, &(struct err){ "" });
	buf_done(&all);
	buf_done(&explanation);
}

static void print_story_again(struct result *r)
{
	struct buf story = BUF_EMPTY;
	explanation_print_story(&story, r->explanation);
	free(r->events);
	r->events = story.s;
}

static void add_from(const struct trace *t, const struct run_spec *spec, bool repeats, struct result *r,
	const char *run_file)
{
	struct raw_stacks raw = { json_array(), json_array(), json_array(), json_array(), NULL, 0 };
	const struct event *exit = failed_exit(t, r);
	bool *cited = find_cited(t, r);
	uint64_t last = exit ? exit->seq : last_needed(t, r, cited);
	uint64_t differs = repeats ? stack_rerun(spec, t, last, exit, &raw) : 0;
	if (differs)
		json_object_set_new(r->explanation, "differs_at", json_integer((json_int_t)differs));
	if (differs && r->notices_n < NOTICES_MAX) {
		result_warn(r, WARNING_OTHER, LANE_NONE,
			"the node is not deterministic: a repeat of this run differed at event "
			"%llu. Does it iterate over a hash table, or take time or random numbers from outside the SDK? "
			"-v shows the event", (unsigned long long)differs);
		json_object_set_new(r->explanation, "warning", json_string(r->notices[r->notices_n - 1].text));
	}
	if (exit && seq_of(last_row(raw.events)) != exit->seq)
		add_logged_trace(&raw, t, exit, spec->fabric->deterministic);
	json_t *stacks = read_stacks(spec, raw.texts);
	char *trap = !result_is_crash(r) && repeats && steps_are_lockstep(t) ? source_slip_find(spec, r, stacks) : NULL;
	advice_offer(r->explanation, &r->hint, (struct advice){ .basis = ADVICE_WARNING, .text = raw.warning,
		.events = { raw.handler }, .slip = SLIP_OF_SDK });
	advice_offer(r->explanation, &r->hint, (struct advice){ .basis = ADVICE_NOTE, .text = trap, .slip = "source" });
	mark_helpers(t, &raw, stacks);
	if (!steps_are_lockstep(t)) /* a thread may save or send long after the node's last input */
		json_array_clear(raw.writes);
	handler_lines_resolve(&raw, stacks, t);
	json_t *table = make_table(&raw, stacks, NULL);
	if (exit && r->seen)
		name_the_line(r, exit,
			json_array_get(stacks, (size_t)json_integer_value(json_array_get(last_row(raw.events), 1))));
	if (json_array_size(json_get(table, "stacks"))) {
		json_object_set_new(r->explanation, STORE_CALL_STACKS, make_table(&raw, stacks, cited));
		if (exit) {
			json_object_set_new(json_get(r->explanation, STORE_CALL_STACKS), "exit",
				json_integer((json_int_t)exit->seq));
			separate_own_lines(spec, t, exit, r->explanation);
		}
		print_story_again(r);
	}
	if (raw.warning || differs || json_array_size(json_get(table, "stacks")))
		store(run_file, r, table);
	json_t *owned[] = { raw.texts, raw.events, raw.handlers, raw.writes, stacks, table };
	for (size_t i = 0; i < ARRAY_LEN(owned); i++)
		json_decref(owned[i]);
	free(raw.warning);
	free(trap);
	free(cited);
}

void source_lines_add(const struct run_spec *spec, bool repeats, struct result *r, const char *run_file)
{
	struct err ignored;
	struct store_loaded recorded;
	struct store_run *file = store_open(run_file, &ignored);
	bool is_loaded = file && store_load(file, &recorded, &ignored) == 0;
	store_close(file);
	if (!is_loaded)
		return;
	add_from(recorded.trace, spec, repeats, r, run_file);
	store_loaded_done(&recorded);
}
