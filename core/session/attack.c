#include "attack.h"

#include <ctype.h>
#include <stdio.h>
#include <stdlib.h>

#include "base/buf_take.h"
#include "base/workspace.h"
#include "judge/lab/registry.h"
#include "judge/play/live/live_command.h"
#include "judge/play/live/monitor.h"
#include "judge/play/live/saved_run.h"
#include "judge/play/scenario_test.h"
#include "process/bounded_call.h"
#include "runner/jobs.h"
#include "sandbox/box.h"
#include "scenario/run_command.h"
#include "scenario/scenario_syntax.h"
#include "live_defaults.h"
#include "typed_command.h"

enum { AFTERMATH_MS = 1000, RUN_LIMIT_S = 60, CALL_LIMIT_S = 2 * RUN_LIMIT_S, QUOTE_MAX = 300 };

/* One node's run. Its record is the live report (live_report.h), with one of these members if the run ended early:
 * "refused" (a command), "failed" (the node) or "error" (the environment). */
struct trial {
	const struct scenario *puzzle;
	const struct attack_node *node;
	struct slice commands;
	bool is_twin;
	struct run_spec spec;
	json_t *record; /* owned */
};

int attack_check_command(struct slice line, struct err *e)
{
	return !slice_is(line_take_word(&line), "load") ? 0 :
		err_set(e, "load is not allowed in this puzzle: send the requests yourself");
}

const char *attack_flawed_name(const struct scenario *s)
{
	return s->node ? "the flawed node" : "the changed node";
}

const char *attack_twin_name(const struct scenario *s)
{
	return s->node ? "the correct node" : "the unchanged node";
}

/* --- one run, as `dlab run` would make it --- */

static int execute(struct live_commands *c, struct slice typed, struct err *e)
{
	struct play *p = c->play;
	struct run_state state = live_state(c);
	struct buf text = BUF_EMPTY;
	struct live_effect effect;
	enum typed_result result = typed_command_translate(&state, typed, &text, e);
	struct slice line = buf_take(&p->arena, &text);
	if (result == TYPED_INVALID || live_execute(c, line, &effect, e) != 0)
		return -1;
	live_await(p, &effect);
	return 0;
}

static int obey(struct live_commands *c, struct slice line, struct err *e)
{
	struct slice rest = line, word = line_take_word(&rest);
	int64_t ns;
	if (!word.n || word.s[0] == '#')
		return 0;
	if (!slice_is(word, "go"))
		return attack_check_command(line, e) != 0 ? -1 : execute(c, line, e);
	if (syntax_go(rest, &ns, e) != 0)
		return -1;
	live_go(c->play, ns);
	return 0;
}

/* The twin skips a command that does not apply to it, such as one for a leader that it has not elected. */
static void play_commands(struct play *p)
{
	struct trial *t = p->spec->watch_ctx;
	struct live_commands *c = arena_zero(&p->arena, sizeof *c);
	struct err e = { "" };
	c->play = p;
	p->unjudged = true;
	for (int i = 0; i < NODES_MAX; i++)
		p->node[i].may_end = !t->is_twin || t->puzzle->disk; /* stopping on damaged data is correct */
	monitor_begin(p, live_state(c).lab, MONITOR_REPORTS);
	for (struct slice rest = t->commands; rest.n;) {
		const char *end = memchr(rest.s, '\n', rest.n);
		size_t n = end ? (size_t)(end + 1 - rest.s) : rest.n;
		struct slice line = line_trim((struct slice){ rest.s, n - (end != NULL) });
		rest = (struct slice){ rest.s + n, rest.n - n };
		if (obey(c, line, &e) != 0 && !t->is_twin) {
			json_object_set_new(t->record, "refused", json_string_nocheck(e.text));
			return;
		}
	}
	live_go(p, AFTERMATH_MS * NS_PER_MS);
	monitor_judge(p);
}

static void keep_report(struct play *p, json_t *report)
{
	json_object_update(((struct trial *)p->spec->watch_ctx)->record, report);
}

static void make_job(const void *ctx, size_t, struct job *j)
{
	j->spec = ((const struct trial *)ctx)->spec;
}

static bool job_ended(void *ctx, size_t, struct job *j)
{
	const struct result *r = &j->result;
	json_t *record = ((struct trial *)ctx)->record;
	if (r->verdict == VERDICT_WORLD)
		json_object_set_new(record, "error", json_string_nocheck(j->err.text));
	else if (r->verdict != VERDICT_PASS)
		json_object_set_new(record, "failed", json_string_nocheck(r->seen ? r->seen : r->rule));
	return false;
}

static int run_trial(struct trial *t, struct scenario *s, char *const *argv, struct err *e)
{
	const struct lab *named = registry_find(s->lab);
	struct test tests[2] = { { .id = NULL } };
	s->latency_ms = s->latency_ms >= 0 ? s->latency_ms : live_required_latency_ms(named);
	s->actions_n = 0;
	if (saved_run_prepare(s, named, tests, e) != 0)
		return -1;
	tests[0] = (struct test){ .id = "play", .title = s->title, .nodes = (int)s->nodes, .play = play_commands,
		.limit_ms = SCENARIO_TIME_MAX_MS, .disk = s->disk ? DISK_FAULTS : 0, .config = tests->config,
		.network = tests->network, .etcd = tests->etcd };
	const struct lab lab = { .id = "free", .title = s->title, .kind = s->sockets ? LAB_SOCKETS : LAB_LINES,
		.pages = true, .tests = tests };
	t->spec = (struct run_spec){ .lab = &lab, .test = tests, .fabric = &fabric_sim, .argv = argv, .cwd = t->node->cwd,
		.options = arena_printf(&s->arena, "{\"lab\":\"%s\",\"config\":%s}", s->lab, s->set ? tests->config : "{}"),
		.seed = (uint64_t)s->seed, .first = (int)s->first, .box = s->sandbox, .is_trial = true,
		.real_limit_ns = RUN_LIMIT_S * NS_PER_S, .watch_ctx = t, .on_report = keep_report };
	return jobs_run(&(struct job_list){ .n = 1, .ctx = t, .make = make_job, .ended = job_ended }, 1, e);
}

static void answer_with_record(void *ctx, struct buf *answer)
{
	struct trial *t = ctx;
	struct scenario settings = *t->puzzle;
	struct err e = { "" };
	arena_init(&settings.arena);
	if (t->puzzle->sandbox)
		box_use_path();
	t->record = json_object();
	char **argv = command_resolve(t->node->argv, t->node->cwd, &e);
	if (!argv || run_trial(t, &settings, argv, &e) != 0)
		json_object_set_new(t->record, "error", json_string_nocheck(e.text));
	json_print(answer, t->record);
	json_decref(t->record);
	command_free(argv);
	arena_done(&settings.arena);
}

/* Owned by the caller; NULL and an error. */
static json_t *record_of(struct trial *t, struct err *e)
{
	const struct bounded_call call = { .function = answer_with_record, .ctx = t, .closes_files = true,
		.cpu_limit_ns = CALL_LIMIT_S * NS_PER_S, .real_limit_ns = CALL_LIMIT_S * NS_PER_S };
	struct buf answer = BUF_EMPTY;
	struct err why = { "" };
	bool has_returned = bounded_call(&call, &answer, &why) == 0;
	json_t *record = has_returned ? json_loads(buf_cstr(&answer), JSON_ALLOW_NUL, NULL) : NULL;
	buf_done(&answer);
	if (!record)
		return json_pack("{s:s+}", "failed", "its run ", *why.text ? why.text : "has no readable result");
	if (!json_get(record, "error"))
		return record;
	err_set(e, "%s", json_text(record, "error"));
	json_decref(record);
	return NULL;
}

/* --- the outcome --- */

static const json_t *safety_violation(const json_t *record)
{
	const json_t *violation = json_get(record, "violation");
	return json_is_true(json_get(violation, "safety")) ? violation : NULL;
}

/* Why the rules were not checked to the end, as a clause; or NULL. */
static const char *interruption(const json_t *record)
{
	const json_t *checks = json_get(record, "checks");
	const char *why = json_get_string(json_get(record, "violation"), "seen", json_get_string(record, "failed", NULL));
	for (size_t i = 0; i < json_array_size(checks) && !why; i++)
		why = json_get_string(json_array_get(checks, i), "stopped", NULL);
	return why || json_array_size(checks) ? why : "no rule applies to this cluster";
}

static void conclude(struct attack_result *r, enum attack_outcome outcome, const char *fmt, ...) PRINTF_LIKE(3, 4);

static void conclude(struct attack_result *r, enum attack_outcome outcome, const char *fmt, ...)
{
	va_list ap;
	va_start(ap, fmt);
	vsnprintf(r->text, sizeof r->text, fmt, ap);
	va_end(ap);
	r->text[0] = (char)toupper((unsigned char)r->text[0]);
	r->outcome = outcome;
}

static void compare_with_twin(struct attack_result *r, const struct scenario *s, const json_t *violation,
	const json_t *twin)
{
	const char *name = attack_twin_name(s), *seen = json_text(safety_violation(twin), "seen");
	const char *assumption = json_get_string(safety_violation(twin), "assumption", NULL);
	snprintf(r->rule, sizeof r->rule, "%s", json_text(violation, "rule"));
	if (assumption)
		conclude(r, ATTACK_OUTSIDE_MODEL, "%s breaks a rule too, but that is not a bug, because you have left the "
			"lab's fault model: %.*s.", name, QUOTE_MAX, assumption);
	else if (safety_violation(twin))
		conclude(r, ATTACK_REAL_BUG, "You have found a real bug: %s breaks a rule too, within the lab's fault model. "
			"In its run, %.*s.", name, QUOTE_MAX, seen);
	else if (interruption(twin))
		conclude(r, ATTACK_UNDECIDED, "This attack does not count, because the run of %s could not be checked to "
			"its end: %.*s.", name, QUOTE_MAX, interruption(twin));
	else
		conclude(r, ATTACK_WON, "Solved: %s breaks \"%s\", and %s survives the same commands.",
			attack_flawed_name(s), json_text(violation, "rule"), name);
}

int attack_judge(const struct scenario *s, const struct attack_node *flawed, const struct attack_node *twin,
	struct slice commands, struct attack_result *r, struct err *e)
{
	*r = (struct attack_result){ .outcome = ATTACK_UNDECIDED };
	if (!s->lab || !registry_find(s->lab))
		return s->lab ? scenario_unknown_lab(s, e) : scenario_error(s, 0, e, "a puzzle needs a `lab:`");
	json_t *first = record_of(&(struct trial){ .puzzle = s, .node = flawed, .commands = commands }, e), *second = NULL;
	int rc = first ? 0 : -1;
	if (json_get(first, "refused"))
		conclude(r, ATTACK_REFUSED, "A command was refused: %s.", json_text(first, "refused"));
	else if (first && !safety_violation(first))
		conclude(r, ATTACK_MISSED, "%s has broken no safety rule%s%.*s.", attack_flawed_name(s),
			interruption(first) ? ", and the checks have ended: " : "", QUOTE_MAX,
			interruption(first) ? interruption(first) : "");
	else if (first && !(second = record_of(&(struct trial){ s, twin, commands, .is_twin = true }, e)))
		rc = -1;
	if (second)
		compare_with_twin(r, s, safety_violation(first), second);
	json_decref(first);
	json_decref(second);
	return rc;
}
