#include "save_replay.h"

#include "judge/play/live/saved_run.h"
#include "judge/play/live/scenario_files.h"
#include "judge/play/play.h"
#include "judge/play/scenario_test.h"
#include "process/bounded_call.h"
#include "runner/jobs.h"

enum { STALL_LIMIT_S = 60 };

struct replay {
	const char *path, *rule;
	const struct run_spec *live;
	struct scenario *scenario;
	json_t *violation; /* of a fork; owned */
};

static void play_steps(struct play *p)
{
	const struct replay *r = p->spec->watch_ctx;
	saved_run_play_steps(p, r->scenario);
}

static void keep_violation(struct play *p, json_t *report)
{
	struct replay *r = p->spec->watch_ctx;
	json_decref(r->violation);
	r->violation = json_incref(json_get(report, "violation"));
}

/* A fork cannot be a test, so its steps take over the forked test again. */
static int replay_fork(struct replay *r, struct result *result, struct err *e)
{
	struct run_spec spec = *r->live;
	spec.store_path = NULL;
	spec.store_live = false;
	spec.watch = NULL;
	spec.watch_ctx = r;
	spec.take_over = play_steps;
	spec.take_over_ns = r->scenario->at_ns;
	spec.on_report = keep_violation;
	return jobs_run_one(&spec, result, e, NULL, NULL);
}

/* As `dlab test --scenario`, so only the node comes from the live run. */
static int replay_as_test(struct replay *r, struct result *result, struct err *e)
{
	struct test test;
	struct run_spec spec = { .lab = scenario_test_make(r->scenario, &test, e), .test = &test, .fabric = &fabric_sim,
		.argv = r->live->argv, .cwd = r->live->cwd, .box = r->live->box, .seed = 1, .first = 1 };
	return spec.lab ? jobs_run_one(&spec, result, e, NULL, NULL) : -1;
}

static void print_outcome(struct buf *b, const struct replay *r, const struct result *result)
{
	const char *rule = r->violation ? json_text(r->violation, "rule") : result->rule;
	if (result->verdict == VERDICT_UNKNOWN && result->seen && strstr(result->seen, r->rule))
		buf_str(b, "A replay broke the rule again. A test gives no verdict, because a correct node could do so too.");
	else if (result->verdict == VERDICT_UNKNOWN)
		buf_printf(b, "In a replay, it got no verdict: %s.", result->seen ? result->seen : rule);
	else if (strcmp(rule, r->rule) == 0)
		buf_str(b, "A replay broke the rule again.");
	else if (*rule)
		buf_printf(b, "A replay broke a different rule first: %s.", rule);
	else
		buf_str(b, "A replay did not break the rule again.");
}

static void replay(void *ctx, struct buf *answer)
{
	struct replay *r = ctx;
	struct result result = { 0 };
	struct err e = { "" };
	r->scenario = scenario_load(r->path, &e);
	if (r->scenario && (r->scenario->from ? replay_fork : replay_as_test)(r, &result, &e) == 0)
		print_outcome(answer, r, &result);
	else
		buf_printf(answer, "It could not be replayed: %s.", e.text);
	result_done(&result);
	json_decref(r->violation);
	scenario_free(r->scenario);
}

void save_replay(struct buf *b, const char *path, const struct run_spec *live, const json_t *violation)
{
	if (!violation || !live->fabric->deterministic)
		return;
	struct replay r = { .path = path, .rule = json_text(violation, "rule"), .live = live };
	const struct bounded_call call = { .function = replay, .ctx = &r, .cpu_limit_ns = STALL_LIMIT_S * NS_PER_S,
		.real_limit_ns = STALL_LIMIT_S * NS_PER_S };
	struct err e = { "" };
	if (bounded_call(&call, b, &e) != 0)
		buf_printf(b, "Its replay %s.", e.text);
}

void save_print_omissions(struct buf *b)
{
	buf_printf(b, "%sIt omits your own client's traffic, --listen and --image.", b->n ? " " : "");
}
