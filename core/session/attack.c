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
#include "trace/store/store_twin.h"
#include "verdict/live_report.h"
#include "live_defaults.h"
#include "twin.h"
#include "typed_command.h"

enum { RUN_LIMIT_S = 60, CALL_LIMIT_S = 2 * RUN_LIMIT_S, QUOTE_MAX = 300 };

/* Its record has the live reports (live_report.h) of the flawed node and of its "twin". If the run ended early, it also
 * has "refused" (a command), "failed" (the node) or "error" (the environment). */
struct trial {
	const struct scenario *puzzle;
	const struct attack_node *node, *twin_node;
	struct slice commands;
	struct twin twin;
	json_t *record; /* owned */
};

int attack_check_command(struct slice line, struct err *e)
{
	return !slice_is(line_take_word(&line), "load") ? 0 :
		err_set(e, "load is not allowed in this puzzle: send the requests yourself");
}

const char *attack_side_names(const struct scenario *s)
{
	return s->node ? "the flawed node | the correct node" : "the changed node | the unchanged node";
}

static const char *flawed_name(const struct scenario *s)
{
	return s->node ? "the flawed node" : "the changed node";
}

/* --- a run without a player, as `dlab run --twin` would make it --- */

static int execute(struct live_commands *c, struct slice typed, struct err *e)
{
	struct play *p = c->play;
	struct run_state state = live_state(c);
	struct buf text = BUF_EMPTY;
	struct live_effect effect;
	enum typed_result result = typed_command_translate(&state, typed, &text, e);
	struct slice line = buf_take(&p->arena, &text);
	if (result == TYPED_INVALID)
		return -1;
	twin_meet(&((struct trial *)p->spec->watch_ctx)->twin, p, line, TWIN_FOLLOWS);
	if (live_execute(c, line, &effect, e) != 0)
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

static void play_commands(struct play *p)
{
	struct trial *t = p->spec->watch_ctx;
	struct live_commands *c = arena_zero(&p->arena, sizeof *c);
	struct err e = { "" };
	c->play = p;
	p->unjudged = true;
	for (int i = 0; i < NODES_MAX; i++)
		p->node[i].may_end = true;
	monitor_begin(p, live_state(c).lab, MONITOR_REPORTS);
	for (struct slice rest = t->commands; rest.n;) {
		const char *end = memchr(rest.s, '\n', rest.n);
		size_t n = end ? (size_t)(end + 1 - rest.s) : rest.n;
		struct slice line = line_trim((struct slice){ rest.s, n - (end != NULL) });
		rest = (struct slice){ rest.s + n, rest.n - n };
		if (obey(c, line, &e) != 0) {
			json_object_set_new(t->record, "refused", json_string_nocheck(e.text));
			return;
		}
	}
	live_go(p, ATTACK_AFTERMATH_MS * NS_PER_MS);
	monitor_judge(p);
	twin_meet(&t->twin, p, SLICE_NONE, TWIN_JUDGES);
	json_object_set(t->record, "twin", t->twin.report);
}

static void keep_report(struct play *p, json_t *report)
{
	json_object_update(((struct trial *)p->spec->watch_ctx)->record, report);
}

/* As a live run is watched, so that its nodes are treated in the same way. */
static void ignore_event(void *, const struct trace *, const struct event *)
{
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
	struct run_spec spec = { .lab = &lab, .test = tests, .fabric = &fabric_sim, .argv = argv, .cwd = t->node->cwd,
		.options = arena_printf(&s->arena, "{\"lab\":\"%s\",\"config\":%s}", s->lab, s->set ? tests->config : "{}"),
		.seed = (uint64_t)s->seed, .first = (int)s->first, .box = s->sandbox, .is_trial = true,
		.real_limit_ns = RUN_LIMIT_S * NS_PER_S, .watch = ignore_event, .watch_ctx = t, .on_report = keep_report };
	struct run_spec of_twin = spec;
	struct result r = { 0 };
	char **twin_argv = command_resolve(t->twin_node->argv, t->twin_node->cwd, e);
	of_twin.argv = twin_argv;
	of_twin.cwd = t->twin_node->cwd;
	int rc = twin_argv && twin_start(&t->twin, &of_twin, e) == 0 ? jobs_run_one(&spec, &r, e, NULL, NULL) : -1;
	if (rc == 0 && r.verdict != VERDICT_PASS)
		json_object_set_new(t->record, "failed", json_string_nocheck(r.seen ? r.seen : r.rule));
	twin_stop(&t->twin);
	result_done(&r);
	command_free(twin_argv);
	return rc;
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
	const char *name = strchr(attack_side_names(s), '|') + 2, *seen = json_text(safety_violation(twin), "seen");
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
			flawed_name(s), json_text(violation, "rule"), name);
}

static void judge_reports(struct attack_result *r, const struct scenario *s, const json_t *flawed, const json_t *twin)
{
	const char *why = interruption(flawed);
	if (safety_violation(flawed))
		compare_with_twin(r, s, safety_violation(flawed), twin);
	else
		conclude(r, ATTACK_MISSED, "%s has broken no safety rule%s%.*s.", flawed_name(s),
			why ? ", and the checks have ended: " : "", QUOTE_MAX, why ? why : "");
}

/* Owned by the caller; NULL and an error. */
static json_t *stored_report(const char *path, struct err *e)
{
	struct store_run *run = store_open(path, e);
	json_t *report = run ? live_report_of(run) : NULL;
	if (run && !report)
		report = json_object();
	if (run && store_meta_get(run, STORE_SEEN).n)
		json_object_set_new(report, "failed", json_string_nocheck(store_meta_get(run, STORE_SEEN).s));
	store_close(run);
	return report;
}

int attack_judge_run(const struct scenario *s, const char *run, struct attack_result *r, struct err *e)
{
	char *twin_path = store_twin_path(run);
	json_t *flawed = stored_report(run, e), *twin = flawed ? stored_report(twin_path, e) : NULL;
	int rc = twin ? 0 : -1;
	*r = (struct attack_result){ .outcome = ATTACK_UNDECIDED };
	if (twin)
		judge_reports(r, s, flawed, twin);
	json_decref(flawed);
	json_decref(twin);
	free(twin_path);
	return rc;
}

int attack_judge(const struct scenario *s, const struct attack_node *flawed, const struct attack_node *twin,
	struct slice commands, struct attack_result *r, struct err *e)
{
	*r = (struct attack_result){ .outcome = ATTACK_UNDECIDED };
	if (!s->lab || !registry_find(s->lab))
		return s->lab ? scenario_unknown_lab(s, e) : scenario_error(s, 0, e, "a puzzle needs a `lab:`");
	json_t *record = record_of(&(struct trial){ s, flawed, twin, .commands = commands }, e);
	if (!record)
		return -1;
	if (json_get(record, "refused"))
		conclude(r, ATTACK_REFUSED, "A command was refused: %s.", json_text(record, "refused"));
	else
		judge_reports(r, s, record, json_get(record, "twin"));
	json_decref(record);
	return 0;
}
