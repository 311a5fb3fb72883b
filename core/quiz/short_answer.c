#include <ctype.h>
#include <stdlib.h>

#include "base/array.h"
#include "base/buf_take.h"
#include "base/text.h"
#include "judge/check/ddmin.h"
#include "judge/lab/registry.h"
#include "judge/play/scenario_test.h"
#include "scenario/node_settings.h"
#include "scenario/run_command.h"
#include "session/attack.h"
#include "trace/call_origin.h"
#include "trace/loops.h"
#include "search.h"

enum { STEPS_MAX = 10, WINDOW_MAX = 108, ANSWER_COST = 6000, PAUSE_MS = 1000, COMMAND_MAX = 200, EVENTS_MAX = 50000 };

/* --- the commands of a run --- */

/* As it is typed: "n1 transfer from=0 to=1". */
static const char *request_command(struct arena *a, const struct lanes *lanes, const struct op *op)
{
	json_t *body = json_read(op->request, &(struct err){ "" }), *value;
	struct buf b = BUF_EMPTY;
	const char *key;
	buf_printf(&b, "%s %s", op->alike ? "all" : lane_name(lanes, op->node), json_text(body, "type"));
	json_object_foreach(body, key, value) {
		const char *word = json_string_value(value);
		if (strcmp(key, "type") == 0 || strcmp(key, "msg_id") == 0)
			continue;
		buf_printf(&b, " %s=", key);
		if (word && isalpha((unsigned char)*word) && !strpbrk(word, " \"\\\n") && !strstr("true false null", word))
			buf_str(&b, word);
		else
			json_print(&b, value);
	}
	const char *command = buf_take(a, &b).s;
	json_decref(body);
	return command;
}

static const char *fault_command(struct arena *a, const struct lanes *lanes, const struct event *e, bool is_running)
{
	const char *verb = e->kind == EVENT_KILL ? "kill" : e->kind == EVENT_PAUSE ? "pause" :
		e->kind == EVENT_RESUME ? "resume" : e->kind == EVENT_START && is_running ? "start" : NULL;
	if (verb && (e->kind != EVENT_KILL || e->arg != FAULT_WRITECRASH))
		return arena_printf(a, "%s %s", verb, lane_name(lanes, e->src));
	char *command = e->kind == EVENT_FAULT ? arena_printf(a, "%.*s", SLICE_ARG(e->text)) : NULL;
	if (command && code_starts_with(e->text, "duplicate") && !strstr(command, " 0%")) /* so that it needs no luck */
		return arena_printf(a, "%.*s 100%%", (int)(strrchr(command, ' ') - command), command);
	return command;
}

static bool is_cited(const struct result *r, uint64_t seq)
{
	for (int i = 0; i < EVIDENCE_MAX; i++)
		if (seq && r->evidence[i] == seq)
			return true;
	return false;
}

struct attack_steps attack_steps_of_run(struct arena *a, const struct trace *trace, const struct history *history,
	const struct result *r)
{
	const struct lanes *lanes = trace_lanes(trace);
	struct attack_steps all = { .nodes = lanes->nodes };
	const struct op **op_at = xcalloc(trace_count(trace) + 1, sizeof *op_at);
	int64_t last_ns = 0, input_ns = -1;
	int ready = 0;
	for (size_t i = 0; i < history_count(history); i++)
		op_at[history_at(history, i)->call_seq] = history_at(history, i);
	FOR_TRACE(e, trace, 1) {
		const struct op *op = op_at[e->seq];
		input_ns = e->kind == EVENT_RECV || e->kind == EVENT_TIMER ? e->t_ns : input_ns;
		int64_t t_ns = e->t_ns + (input_ns == e->t_ns ? NS_PER_US : 0); /* `go` does not finish its last instant */
		struct attack_step step = { .pause_ns = t_ns > last_ns ? t_ns - last_ns : 0, .is_request = op != NULL,
			.is_evidence = op && (is_cited(r, e->seq) || is_cited(r, op->return_seq)) };
		if (e->kind == EVENT_READY && ready++ < lanes->nodes)
			last_ns = e->t_ns;
		if (!step.is_evidence && (e->t_ns > r->t_ns || (op && op_origin(op, lanes->nodes) == ORIGIN_POLL)))
			continue;
		step.command = op ? request_command(a, lanes, op) : fault_command(a, lanes, e, ready >= lanes->nodes);
		if (!step.command || strpbrk(step.command, "#$\\") || strlen(step.command) > COMMAND_MAX ||
			run_command_check(lanes, slice_of(step.command), false, &(struct err){ "" }) != 0)
			continue;
		ARENA_APPEND(a, all.step, all.n, all.cap, step);
		last_ns += step.pause_ns;
	}
	free(op_at);
	return all;
}

/* --- playing them --- */

struct shrinker {
	struct question_search *s;
	const char *setup;
	struct attack_steps steps;
	int64_t end; /* of its budget */
};

/* Whether the changed node breaks a safety rule. With a question, the run becomes its answer. */
static bool breaks(struct question_search *s, const char *setup, const char *commands, struct question *q)
{
	struct err ignored;
	struct test test;
	char *text = xasprintf("%s\ncaption: The answer\n%sgo %d\n", setup, commands, PAUSE_MS);
	struct scenario *scenario = scenario_parse("answer.scenario", slice_of(text), registry_node_names(), &ignored);
	struct job j = { .spec = { .lab = scenario ? scenario_test_make(scenario, &test, &ignored) : NULL, .test = &test,
		.seed = 1, .events_limit = EVENTS_MAX, .store_failed_only = true },
		.store_path = q ? xstrdup(q->run_file) : NULL };
	bool is_broken = j.spec.lab && search_run(s, &s->changed, &j) && j.result.verdict == VERDICT_FAIL &&
		j.result.kind == FINDING_SAFETY;
	if (is_broken && q)
		question_take_verdict(&s->quiz->arena, q, &j.result);
	result_done(&j.result);
	free(j.store_path);
	scenario_free(scenario);
	free(text);
	return is_broken;
}

bool short_answer_repeats(struct question_search *s, const struct question *earlier)
{
	return earlier->setup && breaks(s, earlier->setup, earlier->commands, NULL);
}

/* When a player types the commands, a nanosecond passes before the first one and after each. */
static const char *commands_of(struct arena *a, const struct attack_steps *steps, bool is_typed)
{
	const char *tick = is_typed ? "go 1ns\n" : "";
	struct buf b = BUF_EMPTY;
	buf_str(&b, tick);
	for (const struct attack_step *x = steps->step; x < steps->step + steps->n; x++) {
		if (x->pause_ns % NS_PER_MS)
			buf_printf(&b, "go %.6fms\n", (double)x->pause_ns / NS_PER_MS);
		else if (x->pause_ns)
			buf_printf(&b, "go %lld\n", (long long)(x->pause_ns / NS_PER_MS));
		buf_printf(&b, "%s%s\n%s", x->is_request && !x->waits ? "send " : "", x->command, tick);
	}
	return buf_take(a, &b).s;
}

static bool still_breaks(struct shrinker *x, const struct attack_steps *steps)
{
	return breaks(x->s, x->setup, commands_of(&x->s->quiz->arena, steps, false), NULL);
}

/* --- fewer steps --- */

/* The steps keep their times, but the pauses of those left out add up to no more than a second. */
static struct attack_steps subset(struct shrinker *x, const uint32_t *kept, size_t n)
{
	struct attack_steps some = { .step = arena_zero(&x->s->quiz->arena, (n + 1) * sizeof *some.step) };
	int64_t sum_ns = 0, most_ns = PAUSE_MS * NS_PER_MS;
	for (size_t i = 0; some.n < n; i++) {
		const struct attack_step *step = &x->steps.step[i];
		sum_ns += step->pause_ns;
		most_ns = step->pause_ns > most_ns ? step->pause_ns : most_ns;
		if (i != kept[some.n])
			continue;
		some.step[some.n] = *step;
		some.step[some.n++].pause_ns = sum_ns < most_ns ? sum_ns : most_ns;
		sum_ns = 0;
		most_ns = PAUSE_MS * NS_PER_MS;
	}
	return some;
}

static int64_t try_subsets(void *ctx, const struct candidate *candidates, size_t n)
{
	struct shrinker *x = ctx;
	for (size_t i = 0; i < n; i++) {
		if (x->s->spent > x->end)
			return -1;
		struct attack_steps some = subset(x, candidates[i].items, candidates[i].n);
		if (still_breaks(x, &some))
			return (int64_t)i;
	}
	return (int64_t)n;
}

/* The evidence, the first few requests, which may set the cluster up, and the last `size` requests and faults. */
static struct candidate window(struct shrinker *x, size_t size)
{
	struct candidate c = { arena_zero(&x->s->quiz->arena, (x->steps.n + 1) * sizeof *c.items), 0 };
	size_t later[2] = { 0, 0 };
	for (size_t i = 0; i < x->steps.n; i++)
		later[x->steps.step[i].is_request]++;
	for (uint32_t i = 0; i < x->steps.n; i++)
		if (later[x->steps.step[i].is_request]-- <= size || x->steps.step[i].is_evidence || i < size / 2)
			c.items[c.n++] = i;
	return c;
}

/* False if no window repeats the failure. */
static bool shrink_steps(struct shrinker *x)
{
	for (size_t size = 4, last_n = 0; size <= WINDOW_MAX; size *= 3) {
		struct candidate c = window(x, size);
		if (c.n > last_n && try_subsets(x, &c, 1) == 0) {
			ddmin(c.items, &c.n, try_subsets, x);
			x->steps = subset(x, c.items, c.n);
			return true;
		}
		last_n = c.n;
	}
	return false;
}

/* --- steps that are easy to type --- */

/* Lets each request wait for its reply, and removes or rounds each pause, wherever the attack still works. */
static void simplify(struct shrinker *x)
{
	static const int64_t units_ms[] = { 0, 500, 100, 1 };
	for (struct attack_step *step = x->steps.step; step < x->steps.step + x->steps.n; step++) {
		for (size_t i = 0; i < ARRAY_LEN(units_ms) && step->pause_ns; i++) {
			int64_t old_ns = step->pause_ns, unit_ns = units_ms[i] * NS_PER_MS;
			step->pause_ns = unit_ns ? (old_ns + unit_ns - 1) / unit_ns * unit_ns : 0;
			if (step->pause_ns == old_ns || still_breaks(x, &x->steps))
				break;
			step->pause_ns = old_ns;
		}
		int64_t next_ns = step[1].pause_ns;
		step->waits = step->is_request;
		step[1].pause_ns = step->waits && next_ns < 100 * NS_PER_MS ? 0 : next_ns;
		if (step->waits && !still_breaks(x, &x->steps)) {
			step->waits = false;
			step[1].pause_ns = next_ns;
		}
	}
}

/* A request that cannot wait for its reply is a race. */
static bool has_fault_or_race(const struct attack_steps *steps)
{
	for (size_t i = 0; i < steps->n; i++)
		if (!steps->step[i].waits)
			return true;
	return false;
}

/* "one answer has the request add, a crash (kill), the request read, and then a second of waiting." */
static const char *hint_of(struct arena *a, const struct attack_steps *steps)
{
#define X(id, name, takes, flags, undo, title, examples) { name, title " (" name ")" },
	static const char *const titles[][2] = { FAULT_KINDS(X) };
#undef X
	const char *hint = "one answer has";
	for (const struct attack_step *step = steps->step; step < steps->step + steps->n; step++) {
		struct slice rest = slice_of(step->command), word = line_take_word(&rest);
		word = step->is_request ? line_take_word(&rest) : word;
		const char *phrase = arena_printf(a, "the %s %.*s", step->is_request ? "request" : "command",
			word.n < 24 ? (int)word.n : 24, word.s);
		for (size_t i = 0; i < ARRAY_LEN(titles) && !step->is_request; i++)
			phrase = slice_is(word, titles[i][0]) ? titles[i][1] : phrase;
		hint = arena_printf(a, "%s %s,", hint, phrase);
	}
	return arena_printf(a, "%s and then a second of waiting.", hint);
}

static const char *setup_of(struct question_search *s, const struct question *q, const struct test *test, int nodes,
	int64_t latency_ms)
{
	struct buf b = BUF_EMPTY;
	buf_printf(&b, "scenario: 1\nlab: %s\nnodes: %d\nseed: %llu\nclients: 0\n%s", s->request->lab->id, nodes,
		(unsigned long long)q->seed, test->disk ? "disk: yes\n" : "");
	if (latency_ms)
		buf_printf(&b, "latency: %lldms\n", (long long)latency_ms);
	if (test->config && strchr(test->config, ':')) {
		buf_str(&b, "set: ");
		node_settings_print(&b, slice_of(test->config));
		buf_char(&b, '\n');
	}
	return buf_take(&s->quiz->arena, &b).s;
}

static bool wins(struct question_search *s, const char *setup, const char *commands)
{
	struct attack_result result = { .outcome = ATTACK_UNDECIDED };
	char *text = xasprintf("%s%s\ncaption: The answer\ngo 1\n", setup, s->request->box ? "sandbox: yes\n" : "");
	struct scenario *puzzle = scenario_parse("quiz.scenario", slice_of(text), registry_node_names(),
		&(struct err){ "" });
	node_copy_rest(&s->changed);
	if (puzzle && attack_judge(puzzle, &(struct attack_node){ s->changed.argv, s->changed.cwd },
		&(struct attack_node){ s->real.argv, s->real.cwd }, slice_of(commands), &result, s->err) != 0)
		s->has_failed = true;
	scenario_free(puzzle);
	free(text);
	return result.outcome == ATTACK_WON;
}

void question_take_verdict(struct arena *a, struct question *q, const struct result *r)
{
	q->rule = arena_printf(a, "%s", r->rule);
	q->expected = arena_printf(a, "%s", r->expected ? r->expected : "");
	q->seen = arena_printf(a, "%s", r->seen ? r->seen : "");
}

/* With a constant latency, removing one step does not move the messages of the others. Some failures need the test's
 * random one. A puzzle cannot run its nodes as other users. */
enum answer_outcome short_answer_find(struct question_search *s, struct question *q, const struct test *test,
	const struct attack_steps *steps)
{
	struct arena *a = &s->quiz->arena;
	const int64_t latencies_ms[] = { test->network.mean_ns > NS_PER_MS ? test->network.mean_ns / NS_PER_MS : 1, 0 };
	struct shrinker x = { .s = s, .steps = *steps, .end = s->spent + ANSWER_COST * s->budget / QUIZ_COST };
	bool repeats = false;
	for (size_t i = 0; i < ARRAY_LEN(latencies_ms) && !repeats && !s->request->strangers; i++) {
		x.setup = setup_of(s, q, test, steps->nodes, latencies_ms[i]);
		repeats = shrink_steps(&x);
	}
	if (!repeats || x.steps.n > STEPS_MAX)
		return ANSWER_NONE;
	simplify(&x);
	if (!has_fault_or_race(&x.steps))
		return ANSWER_NEEDS_NO_FAULT;
	const char *commands = commands_of(a, &x.steps, false), *typed = commands_of(a, &x.steps, true);
	if (!wins(s, x.setup, commands) || !wins(s, x.setup, typed) || !breaks(s, x.setup, commands, q))
		return ANSWER_NONE;
	q->setup = x.setup;
	q->commands = commands;
	q->hint = hint_of(a, &x.steps);
	return ANSWER_FOUND;
}
