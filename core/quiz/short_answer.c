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
#include "verdict/body_text.h"
#include "search.h"

enum { STEPS_MAX = 10, WINDOW_MAX = 36, ANSWER_COST = 4000, PAUSE_MS = 1000, COMMAND_MAX = 200, EVENTS_MAX = 50000 };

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

/* "lie n1 view-mute", from the note that names the Byzantine nodes. Without a test's name, they tell the usual lie. */
static const char *lie_command(struct arena *a, const struct lanes *lanes, const struct event *note,
	const struct test *t)
{
	const struct scenario *s = scenario_of_test(t);
	for (size_t i = 0; s && i < s->actions_n; i++)
		if (code_starts_with(slice_of(s->actions[i].text), "lie"))
			return arena_printf(a, "%s", s->actions[i].text);
	const char *command = "lie";
	for (int node = 0; node < lanes->nodes; node++)
		if (body_find(note->text, slice_of(lane_name(lanes, node))))
			command = arena_printf(a, "%s %s", command, lane_name(lanes, node));
	return t->storms ? command : arena_printf(a, "%s %s", command, t->id);
}

static bool is_cited(const struct result *r, uint64_t seq)
{
	for (int i = 0; i < EVIDENCE_MAX; i++)
		if (seq && r->evidence[i] == seq)
			return true;
	return false;
}

struct attack_steps attack_steps_of_run(struct arena *a, const struct trace *trace, const struct history *history,
	const struct job *j)
{
	const struct result *r = &j->result;
	const struct lanes *lanes = trace_lanes(trace);
	struct attack_steps all = { .nodes = lanes->nodes };
	const struct op **op_at = xcalloc(trace_count(trace) + 1, sizeof *op_at);
	int64_t last_ns = 0, input_ns = -1;
	const struct op *last_op = NULL;
	int ready = 0;
	for (size_t i = 0; i < history_count(history); i++)
		op_at[history_at(history, i)->call_seq] = history_at(history, i);
	FOR_TRACE(e, trace, 1) {
		const struct op *op = op_at[e->seq];
		input_ns = e->kind == EVENT_RECV || e->kind == EVENT_TIMER ? e->t_ns : input_ns;
		int64_t t_ns = e->t_ns + (input_ns == e->t_ns ? NS_PER_US : 0); /* `go` does not finish its last instant */
		struct attack_step step = { .pause_ns = t_ns > last_ns ? t_ns - last_ns : 0, .is_request = op != NULL,
			.seq = e->seq, .overlaps = last_op && last_op->return_seq > e->seq,
			.is_evidence = op && (is_cited(r, e->seq) || is_cited(r, op->return_seq)) };
		if (e->kind == EVENT_READY && ready++ < lanes->nodes)
			last_ns = e->t_ns;
		if (!step.is_evidence && (e->t_ns > r->t_ns || (op && op_origin(op, lanes->nodes) == ORIGIN_POLL)))
			continue;
		step.command = op ? request_command(a, lanes, op) :
			event_names_byzantine_nodes(e) ? lie_command(a, lanes, e, j->spec.test) :
			fault_command(a, lanes, e, ready >= lanes->nodes);
		if (!step.command || strpbrk(step.command, "#$\\") || strlen(step.command) > COMMAND_MAX ||
			run_command_check(lanes, slice_of(step.command), false, &(struct err){ "" }) != 0)
			continue;
		ARENA_APPEND(a, all.step, all.n, all.cap, step);
		last_ns += step.pause_ns;
		last_op = op ? op : last_op;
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

/* Whether the changed node breaks a safety rule. With a question, the run becomes its answer, and the unchanged
 * node must pass it. */
static bool breaks(struct question_search *s, const char *setup, const char *commands, struct question *q)
{
	struct err ignored;
	struct test test;
	char *text = xasprintf("%s\ncaption: The answer\n%sgo %d\n", setup, commands, PAUSE_MS);
	struct scenario *scenario = scenario_parse("answer.scenario", slice_of(text), registry_node_names(), &ignored);
	struct job j = { .spec = { .lab = scenario ? scenario_test_make(scenario, &test, &ignored) : NULL, .test = &test,
		.seed = 1, .events_limit = EVENTS_MAX } };
	bool is_broken = j.spec.lab && (q ? question_explain(s, q, &j.spec) :
		search_run(s, &s->changed, &j) && j.result.verdict == VERDICT_FAIL && j.result.kind == FINDING_SAFETY);
	result_done(&j.result);
	scenario_free(scenario);
	free(text);
	return is_broken;
}

bool short_answer_repeats(struct question_search *s, const struct question *earlier)
{
	return earlier->has_short_answer && breaks(s, earlier->setup, earlier->commands, NULL);
}

const char *attack_commands(struct arena *a, const struct attack_steps *steps, bool is_typed)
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
	return breaks(x->s, x->setup, attack_commands(&x->s->quiz->arena, steps, false), NULL);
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

/* Leaves out one step or two, which may be the same. The others keep their times, but those after the gap may also come
 * a second later, because a needless step may only have let a timeout expire. */
static bool breaks_without(struct shrinker *x, size_t first, size_t second)
{
	struct attack_steps rest = { .step = arena_zero(&x->s->quiz->arena, (x->steps.n + 1) * sizeof *rest.step) };
	for (size_t i = 0; i < x->steps.n; i++) {
		int64_t pause_ns = rest.step[rest.n].pause_ns + x->steps.step[i].pause_ns;
		rest.step[rest.n] = x->steps.step[i];
		rest.step[rest.n].pause_ns = pause_ns;
		rest.n += i != first && i != second;
	}
	bool is_broken = rest.n && still_breaks(x, &rest);
	size_t next = second - (first != second);
	if (!is_broken && next < rest.n && !x->steps.step[second].is_request) {
		rest.step[next].pause_ns += PAUSE_MS * NS_PER_MS;
		is_broken = still_breaks(x, &rest);
	}
	if (is_broken)
		x->steps = rest;
	return is_broken;
}

/* Unlike the search above, this one is complete: afterwards the attack needs each step, and each fault together with
 * any later repair, such as a crash and its restart. */
static void prune(struct shrinker *x)
{
	for (size_t first = x->steps.n; first-- > 0;)
		for (size_t second = first; second < x->steps.n; second++) {
			bool is_pair = !x->steps.step[first].is_request &&
				code_starts_with(slice_of(x->steps.step[second].command), REPAIR_COMMANDS);
			if ((first == second || is_pair) && breaks_without(x, first, second))
				first = second = x->steps.n;
		}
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
		if (step->waits)
			continue;
		int64_t next_ns = step[1].pause_ns;
		step->waits = step->is_request;
		step[1].pause_ns = step->waits && next_ns < 100 * NS_PER_MS ? 0 : next_ns;
		if (step->waits && !still_breaks(x, &x->steps)) {
			step->waits = false;
			step[1].pause_ns = next_ns;
		}
	}
}

/* Requests race if the attack fails once each of them waits for its reply, and for the cluster to settle. */
static bool has_fault_or_race(struct shrinker *x)
{
	struct attack_steps calm = { .step = arena_zero(&x->s->quiz->arena, (x->steps.n + 1) * sizeof *calm.step) };
	for (; calm.n < x->steps.n; calm.n++) {
		if (!x->steps.step[calm.n].is_request)
			return true;
		calm.step[calm.n] = (struct attack_step){ x->steps.step[calm.n].command, PAUSE_MS * NS_PER_MS,
			.is_request = true, .waits = true };
	}
	return !still_breaks(x, &calm);
}

const char *attack_setup(struct question_search *s, const struct test *test, uint64_t seed, int nodes,
	int64_t latency_ms)
{
	struct buf b = BUF_EMPTY;
	buf_printf(&b, "scenario: 1\nlab: %s\nnodes: %d\nseed: %llu\nclients: 0\n%s", s->request->lab->id, nodes,
		(unsigned long long)seed, test->disk ? "disk: yes\n" : "");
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

/* With a constant latency, removing one step does not move the messages of the others. Some failures need the test's
 * random one. A puzzle cannot run its nodes as other users. */
enum answer_outcome short_answer_find(struct question_search *s, struct question *q, const struct test *test,
	uint64_t seed, const struct attack_steps *steps)
{
	struct arena *a = &s->quiz->arena;
	const int64_t latencies_ms[] = { test->network.mean_ns > NS_PER_MS ? test->network.mean_ns / NS_PER_MS : 1, 0 };
	struct shrinker x = { .s = s, .steps = *steps, .end = s->spent + ANSWER_COST };
	bool repeats = false;
	for (size_t i = 0; i < ARRAY_LEN(latencies_ms) && !repeats && !s->request->strangers; i++) {
		x.setup = attack_setup(s, test, seed, steps->nodes, latencies_ms[i]);
		repeats = shrink_steps(&x);
	}
	if (!repeats || x.steps.n > STEPS_MAX)
		return ANSWER_NONE;
	simplify(&x);
	size_t unpruned = x.steps.n;
	prune(&x);
	if (x.steps.n < unpruned)
		simplify(&x);
	if (!has_fault_or_race(&x))
		return ANSWER_NEEDS_NO_FAULT;
	struct question answered = *q;
	answered.has_short_answer = true;
	answered.setup = x.setup;
	answered.commands = attack_commands(a, &x.steps, false);
	if (!wins(s, x.setup, answered.commands) || !wins(s, x.setup, attack_commands(a, &x.steps, true)) ||
		!breaks(s, x.setup, answered.commands, &answered))
		return ANSWER_NONE;
	*q = answered;
	return ANSWER_FOUND;
}
