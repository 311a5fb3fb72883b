#include "scenario_test.h"

#include "base/buf_take.h"
#include "judge/lab/phase.h"
#include "judge/lab/registry.h"
#include "judge/lab/scenario_limits.h"
#include "judge/lab/workload_labs.h"
#include "judge/play/faults/scenario_faults.h"
#include "judge/play/live/saved_run.h"
#include "day.h"
#include "kit.h"

enum { RECOVERY_MIN_MS = 3000, SCRIPT_CLIENTS = 4, SCRIPT_RATE = 50 };

/* A test has no field for data of its own, so its part is the first member of this. */
struct scenario_test {
	struct part part;
	const struct scenario *scenario;
	void (*play)(struct play *); /* the lab's; NULL: the test is a workload */
	int64_t duration_ms, recovery_ms;
};

static const struct scenario_test *data_of(const struct test *t)
{
	return (const struct scenario_test *)(const void *)t->part;
}

static void start_faults(struct play *p)
{
	const struct scenario_test *t = data_of(play_test(p));
	scenario_faults_start(p, t->scenario, t->duration_ms);
}

static void play_workload_with_faults(struct play *p)
{
	const struct scenario_test *t = data_of(play_test(p));
	day_play_with_faults(p, start_faults, t->duration_ms + t->recovery_ms);
}

static void play_scenario(struct play *p)
{
	const struct scenario_test *t = data_of(play_test(p));
	if (scenario_is_saved_run(t->scenario)) {
		saved_run_play(p, t->scenario);
	} else if (t->play) {
		start_faults(p);
		t->play(p);
	} else if (play_test(p)->phases) {
		play_phases(p, NULL);
	} else {
		play_workload_with_faults(p);
	}
}

const struct scenario *scenario_of_test(const struct test *t)
{
	return t->play == play_scenario ? data_of(t)->scenario : NULL;
}

const struct scenario *saved_run_of_test(const struct test *t)
{
	const struct scenario *s = scenario_of_test(t);
	return s && scenario_is_saved_run(s) ? s : NULL;
}

/* --- making the test --- */

int scenario_unknown_lab(const struct scenario *s, struct err *e)
{
	struct err why;
	if (!workload_instead_of_lab(s->lab, &why))
		err_set(&why, "there is no lab \"%s\"; `dlab list` shows all labs", s->lab);
	return scenario_error(s, s->line[SETTING_LAB], e, "%s", why.text);
}

static const struct lab *find_lab(const struct scenario *s, struct err *e)
{
	for (const struct lab *const *lab = registry_known(); s->lab && *lab; lab++)
		if (strcmp((*lab)->id, s->lab) == 0)
			return *lab;
	if (s->lab)
		scenario_unknown_lab(s, e);
	else
		scenario_error(s, 0, e, "a test needs the lab whose checkers it uses, as in `lab: raft`");
	return NULL;
}

static int refuse_lab(const struct scenario *s, struct err *e)
{
	return scenario_error(s, s->line[SETTING_LAB], e, "the lab %s has no workload that a scenario can drive", s->lab);
}

static int check_name(const struct scenario *s, const struct lab *lab, struct err *e)
{
	for (const struct test *t = lab->tests; t->id; t++)
		if (strcmp(t->id, s->name) == 0)
			return scenario_error(s, s->line[SETTING_NAME], e,
				"the lab %s already has a test \"%s\"; set another `name:`", lab->id, s->name);
	return 0;
}

static int find_base(const struct scenario *s, const struct lab *lab, struct test *base, struct err *e)
{
	*base = (struct test){ 0 };
	for (const struct test *t = lab->tests; t->id; t++)
		if (t->storms && strcmp(t->id, "storm") == 0)
			*base = *t;
	return base->id ? 0 : refuse_lab(s, e);
}

static bool has_faults(const struct scenario *s)
{
	for (size_t i = 0; i < s->actions_n; i++)
		if (s->actions[i].kind == ACTION_FAULT)
			return true;
	return false;
}

static const char *fill_script(struct scenario *s, const struct scenario_test *t, const struct scenario_limits *limits)
{
	const char *script = limits->script;
	int64_t usual = limits->max_rate > 0 && limits->max_rate < SCRIPT_RATE ? limits->max_rate : SCRIPT_RATE;
	int64_t rate = s->rate ? s->rate : usual, gap_ms = (1000 + rate - 1) / rate;
	const struct { const char *name; int64_t value; } blanks[] = {
		{ "{clients}", s->clients ? s->clients : SCRIPT_CLIENTS }, { "{rate}", rate }, { "{duration}", t->duration_ms },
		{ "{recovery}", t->recovery_ms }, { "{gap}", gap_ms }, { "{requests}", (t->duration_ms + gap_ms - 1) / gap_ms },
	};
	struct buf b = BUF_EMPTY;
	while (*script) {
		size_t i = 0;
		while (i < ARRAY_LEN(blanks) && strncmp(script, blanks[i].name, strlen(blanks[i].name)) != 0)
			i++;
		if (i < ARRAY_LEN(blanks))
			buf_int(&b, blanks[i].value);
		else
			buf_char(&b, *script);
		script += i < ARRAY_LEN(blanks) ? strlen(blanks[i].name) : 1;
	}
	return buf_take(&s->arena, &b).s;
}

/* Under faults, clients give up early and send something else. Without faults, every request must be answered. */
static void set_workload(struct day *day, const struct scenario *s, const struct scenario_test *t,
	const struct scenario_limits *limits)
{
	bool faults = has_faults(s);
	*day = (struct day){ .node = day->node, .asks = day->asks, .ms = t->duration_ms, .weather = limits->weather,
		.clients = s->clients ? (int)s->clients : day->clients, .rate = s->rate ? (double)s->rate : day->rate,
		.answer_ms = !faults || !t->part.last ? 0 : limits->timeout_ms, .answered = faults ? 0 : 100 };
}

/* The storm's workload, under the scenario's faults, with the phases that run inside it. NULL if it has no workload. */
static const struct test_phase *workload_phases(struct scenario *s, const struct test_phase *storm)
{
	size_t all = 0, n = 0;
	bool has_workload = false;
	while (storm && storm[all].id)
		all++;
	struct test_phase *phases = arena_zero(&s->arena, (all + 1) * sizeof *phases);
	for (size_t i = 0; i < all; i++)
		if (storm[i].slot != IN_SEQUENCE) {
			phases[n++] = storm[i];
		} else if (storm[i].play == day_play && !has_workload) {
			phases[n++] = (struct test_phase){ "scenario", "the scenario's faults", .play = play_workload_with_faults };
			has_workload = true;
		}
	return has_workload ? phases : NULL;
}

static int prepare_workload(struct scenario *s, const struct lab *lab, struct scenario_test *t, struct test *test,
	struct err *e)
{
	struct scenario_limits limits;
	if (find_base(s, lab, test, e) != 0 || scenario_limits_read(&limits, lab, test, &s->arena, e) != 0)
		return -1;
	const struct test_phase *phases = test->play ? NULL : workload_phases(s, test->phases);
	if (test->play ? !limits.script : test->phases && !phases)
		return refuse_lab(s, e);
	if (scenario_limits_check(&limits, s, &t->duration_ms, e) != 0)
		return -1;
	/* A node that backs off exponentially can need as long again as the outage lasted. */
	t->recovery_ms = !has_faults(s) ? 0 : t->duration_ms > RECOVERY_MIN_MS ? t->duration_ms : RECOVERY_MIN_MS;
	t->part = test->part ? *test->part : t->part;
	t->play = test->play;
	if (test->play)
		test->script = fill_script(s, t, &limits);
	else
		set_workload(&test->day, s, t, &limits);
	test->phases = phases;
	test->swarm.variants = NULL;
	return 0;
}

const struct lab *scenario_test_make(struct scenario *s, struct test *test, struct err *e)
{
	const struct lab *lab = find_lab(s, e);
	struct scenario_test *t = arena_zero(&s->arena, sizeof *t);
	if (!lab || check_name(s, lab, e) != 0)
		return NULL;
	if ((scenario_is_saved_run(s) ? saved_run_prepare(s, lab, test, e) : prepare_workload(s, lab, t, test, e)) != 0)
		return NULL;
	t->scenario = s;
	test->id = s->name;
	test->title = s->title;
	test->points = (unsigned)s->points;
	test->storms = (unsigned)s->runs;
	test->nodes = (int)s->nodes;
	test->disk |= s->disk ? DISK_FAULTS : 0;
	test->part = &t->part;
	test->play = play_scenario;
	return lab;
}
