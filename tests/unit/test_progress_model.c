/* Random sequences of results, resets and damage, compared after each step with a model of progress.h and road.h. */
#include <sqlite3.h>

#include "model.h"

#include "learner/progress/next_commands.h"
#include "learner/progress/plan.h"
#include "learner/progress/standing.h"

enum { LABS = 4, TESTS_MAX = 32, SEEDS = 3, REAL_TIME = SEEDS };
#define STATE ".dlab"
#define FILE_NAME STATE "/progress.db"

struct test_model {
	int64_t attempts, passes, incomplete, first_pass_s;
	int64_t violated_s[SEEDS + 1]; /* when each seed of sim, or a run in real time, violated safety; 0 if cleared */
	bool has_failed_last;
	bool was_reset, kept, was_finished;
	int64_t attempts_at_reset, passes_at_reset;
};

static struct model {
	struct test_model test[LABS][TESTS_MAX];
	int start, elective, working; /* positions in `road`, or -1 */
} m;

static const struct lab *road[LABS]; /* in course order; the last is an elective */
static struct workspace w;
static struct progress *p;
static int64_t now_s;

/* Its position is `i`. */
#define EACH_TEST(lab) for (int i = 0; road[lab]->tests[i].id; i++)

/* --- the model --- */

/* The latest, or -1. */
static int violation_of(const struct test_model *t)
{
	int latest = -1;
	for (int i = 0; i <= REAL_TIME; i++)
		if (t->violated_s[i] && (latest < 0 || t->violated_s[i] > t->violated_s[latest]))
			latest = i;
	return latest;
}

static bool is_violated(const struct test_model *t)
{
	return violation_of(t) >= 0;
}

static bool earns(const struct test_model *t)
{
	return t->passes && (t->kept || !is_violated(t));
}

static bool is_outdated(const struct test_model *t)
{
	return t->was_reset && t->attempts == t->attempts_at_reset;
}

static bool attempt_passed(const struct test_model *t)
{
	return t->passes > t->passes_at_reset && !is_violated(t);
}

/* The test to work on, or -1. */
static int next_test(int lab, bool of_attempt)
{
	int first = -1;
	EACH_TEST(lab) {
		const struct test_model *t = &m.test[lab][i];
		if (t->was_finished && !of_attempt ? t->passes && !is_violated(t) : attempt_passed(t))
			continue;
		if (is_violated(t) && !is_outdated(t))
			return i;
		first = first < 0 ? i : first;
	}
	return first;
}

/* Ignores the lab that was tested out of order. -1 if all are done. */
static int next_lab(void)
{
	int start = m.start < 0 ? 0 : m.start;
	if (m.elective >= 0 && next_test(m.elective, false) >= 0)
		return m.elective;
	for (int i = 0; i < LABS; i++) {
		int lab = i == LABS - 1 ? i : (start + i) % (LABS - 1);
		if (next_test(lab, false) >= 0)
			return lab;
	}
	return -1;
}

static void model_record(struct test_model *t, const struct progress_result *r)
{
	bool on_sim = !r->fabric;
	if (!r->partial) {
		t->first_pass_s = r->passed && !t->passes ? r->time_s : t->first_pass_s;
		t->attempts++;
		t->passes += r->passed;
		t->incomplete += r->passed && r->incomplete;
		t->has_failed_last = !r->passed;
	}
	if (r->violated && *r->violated)
		t->violated_s[on_sim ? r->violated_seed : REAL_TIME] = r->time_s;
	for (uint64_t i = 0; r->passed && i <= REAL_TIME; i++)
		if (i == REAL_TIME || (on_sim && r->first_seed <= i && i <= r->last_seed))
			t->violated_s[i] = 0;
}

static void model_reset(int lab)
{
	bool is_finished = next_test(lab, false) < 0;
	for (struct test_model *t = m.test[lab]; t < m.test[lab] + TESTS_MAX; t++) {
		t->was_reset = t->attempts;
		t->kept = earns(t);
		t->was_finished = t->was_reset && is_finished;
		t->attempts_at_reset = t->attempts;
		t->passes_at_reset = t->passes;
	}
}

/* --- comparing --- */

static void compare_row(const struct progress_row *row, const struct test_model *t)
{
	assert_int_equal(row->attempts, t->attempts);
	assert_int_equal(row->passes, earns(t) ? t->passes : 0);
	assert_int_equal(row->first_pass_s, t->first_pass_s);
	assert_string_equal(row->last_verdict, t->has_failed_last ? "FAIL" : "PASS");
	assert_string_equal(row->last_rule, t->has_failed_last ? "a rule" : "");
	assert_int_equal(row->last_seed, row->last_time_s + 1000);
	assert_int_equal(row->incomplete, t->passes && t->incomplete == t->passes);
	assert_int_equal(row->outdated, is_outdated(t));
	assert_int_equal(row->kept, t->kept);
	assert_int_equal(progress_attempt_passed(row), attempt_passed(t));
	assert_int_equal(row->violated != NULL, is_violated(t));
	if (!row->violated)
		return;
	assert_string_equal(row->violated, "safety");
	assert_string_equal(row->violated_fabric, violation_of(t) == REAL_TIME ? "proc" : "sim");
	assert_int_equal(row->violated_seed, violation_of(t));
}

/* Returns false if the file could not be read. */
static bool compare_points(void)
{
	struct progress_row row, *rows;
	int tried = 0;
	for (int lab = 0; lab < LABS; lab++) {
		int points = 0, got = progress_lab_points(p, road[lab], NO_ERROR);
		EACH_TEST(lab) {
			const struct test_model *t = &m.test[lab][i];
			int found = progress_find(p, road[lab]->id, road[lab]->tests[i].id, &model_arena, &row, NO_ERROR);
			if (found < 0 || got < 0)
				return false;
			assert_int_equal(found, t->attempts > 0);
			if (found)
				compare_row(&row, t);
			points += earns(t) ? (int)road[lab]->tests[i].points : 0;
			tried += found;
		}
		assert_int_equal(got, points);
	}
	int listed = progress_list(p, &model_arena, &rows, NO_ERROR);
	assert_true(listed < 0 || (listed == tried && (rows != NULL) == (tried > 0)));
	return listed >= 0;
}

/* The lab as an assignment, with a safety cap. Its first test is hidden, and its second is reweighted to nothing. */
static void compare_standing(int lab)
{
	struct course_test tests[TESTS_MAX];
	struct assignment a = { .name = "a", .lab = road[lab], .tests = tests, .points = 100,
		.safety_cap = one_in(3) ? NO_SAFETY_CAP : 30 };
	struct standing want = { 0 };
	bool is_unsafe = false;
	a.due.at_s = a.due.last_s = one_in(2) ? pick(2) : INT32_MAX * INT64_C(2);
	EACH_TEST(lab) {
		const struct test_model *t = &m.test[lab][i];
		const struct test *test = &road[lab]->tests[i];
		static const struct course_scenario hidden = { .hidden = true }, visible = { .hidden = false };
		tests[a.tests_n++] = (struct course_test){ test, i == 1 || i == 3 ? 0 : 1, i == 1 || i == 2, test->points,
			i == 0 ? &hidden : i == 4 ? &visible : NULL };
		assert_int_equal(standing_has_passed(road[lab], test, p), earns(t));
		want.tests += i > 0;
		want.passed += i > 0 && earns(t);
		want.earned += i > 0 && earns(t) ? test->points : 0;
		want.unsafe = i > 0 && is_violated(t) && !want.unsafe ? test : want.unsafe;
		is_unsafe |= i > 1 && is_violated(t) && !t->kept;
	}
	struct standing got = standing_of(&a, p);
	want.is_capped = is_unsafe && want.earned > a.safety_cap;
	assert_true(got.earned == (want.is_capped ? a.safety_cap : want.earned) && got.is_capped == want.is_capped);
	assert_true(got.tests == want.tests && got.passed == want.passed && got.unsafe == want.unsafe);
	struct buf text = BUF_EMPTY;
	standing_print(&text, &a, p);
	assert_contains(buf_cstr(&text), FORMAT("a: %g of 100 points", got.earned), true);
	assert_contains(text.s, "past due", a.due.at_s == 1 && want.passed < want.tests);
	assert_int_equal(text.s[text.n - 1], '\n');
	buf_done(&text);
}

static void compare_commands(const struct road *r, const struct test_model *t)
{
	struct next_commands commands;
	const char *all = "", *lab = r->lab->id;
	bool is_challenge = one_in(3), repeats = is_violated(t) && violation_of(t) != 1;
	json_object_set_new(w.doc, "challenge", json_boolean(is_challenge));
	next_commands_find(&commands, &w, r);
	for (int i = 0; i < commands.n; i++)
		all = FORMAT("%s%s\n", all, commands.at[i].line);
	assert_contains(all, FORMAT("dlab guide %s", lab), true);
	assert_contains(all, FORMAT("dlab test %s -t %s", lab, r->part ? r->part->id : r->test->id), true);
	assert_contains(all, FORMAT("dlab hint %s %s\n", lab, r->test->id), !is_challenge);
	assert_contains(all, FORMAT(" --seed %d\n", violation_of(t)), repeats);
	assert_contains(all, "dlab watch", !repeats && r->test->storms > 1 && r->begun);
	assert_contains(all, "dlab compare", !r->begun && r->before);
	assert_contains(all, FORMAT("dlab guide %d\n", r->lab->stage),
		!r->begun && (!r->before || r->before->stage != r->lab->stage));
}

static void compare_end_of_road(const struct road *r)
{
	struct next_commands commands;
	next_commands_find(&commands, &w, r);
	assert_int_equal(commands.n, 3);
	assert_contains(commands.at[0].line, FORMAT("dlab compare %s", r->before->id), true);
	const struct lab *missing = catalogue_lab(commands.at[1].line + strlen("dlab next "));
	assert_false(roadmap_is_elective(missing) || json_get(json_get(w.doc, "labs"), missing->id));
}

static void compare_road(void)
{
	struct road r;
	bool is_detour = m.working >= 0 && next_test(m.working, true) >= 0, begun = false;
	int lab = is_detour ? m.working : next_lab();
	road_find(&r, &w, p);
	assert_ptr_equal(r.lab, lab < 0 ? NULL : road[lab]);
	if (lab < 0) {
		compare_end_of_road(&r);
		return;
	}
	int test = next_test(lab, is_detour);
	const struct test_model *t = &m.test[lab][test];
	EACH_TEST(lab)
		begun |= m.test[lab][i].attempts > 0;
	assert_ptr_equal(r.test, &road[lab]->tests[test]);
	assert_true(r.begun == begun && r.tried == (t->attempts && !is_outdated(t)));
	assert_string_equal(r.rule, is_violated(t) ? "safety" : r.tried && t->has_failed_last ? "a rule" : "");
	assert_ptr_equal(r.violation.test, is_violated(t) ? r.test : NULL);
	assert_true(!r.before || road_is_done(r.before, p));
	assert_true(is_detour || m.working < 0 || r.before == road[m.working]);
	compare_commands(&r, t);
}

static void compare_lab(int lab)
{
	bool is_done = next_test(lab, false) < 0, was_finished = false;
	int unsafe = -1;
	EACH_TEST(lab) {
		was_finished |= m.test[lab][i].was_finished;
		unsafe = unsafe < 0 && is_violated(&m.test[lab][i]) ? i : unsafe;
	}
	assert_int_equal(road_is_done(road[lab], p), is_done);
	assert_int_equal(road_is_practice(road[lab], p), is_done && was_finished);
	capture_begin();
	violation_remind(p, road[lab]);
	const char *said = capture_end();
	int seed = unsafe < 0 ? 0 : violation_of(&m.test[lab][unsafe]);
	assert_contains(said, "(safety)", unsafe >= 0);
	if (unsafe >= 0)
		assert_contains(said, FORMAT("dlab test %s -t %s --fabric %s --seed %d", road[lab]->id,
			road[lab]->tests[unsafe].id, seed == REAL_TIME ? "proc" : "sim", seed), true);
	compare_standing(lab);
}

/* Earned and planned points add up, tasks follow each other, and each stage has its reading and its project. */
static void check_plan(void)
{
	struct plan plan;
	double hours = 0;
	int stage = 0;
	assert_int_equal(plan_make(&plan, &w, p, true, NO_ERROR), 0);
	unsigned points = plan.done;
	for (const struct task *t = plan.tasks; t && t < plan.tasks + plan.n; t++) {
		assert_true(t->from == hours && t->stage == (t->kind == TASK_READ ? t->stage : stage));
		assert_int_equal(stage == 0, t->kind == TASK_READ);
		assert_false(t->kind == TASK_PART && road_is_done(t->lab, p));
		assert_false(t->kind == TASK_PROJECT && t[-1].kind == TASK_READ && plan.done == 0);
		stage = t->kind == TASK_PROJECT ? 0 : t->stage;
		hours += t->hours;
		points += t->points;
	}
	assert_true(hours == plan.hours && stage == 0 && (plan.n == 0) == (next_lab() < 0));
	assert_int_equal(points, 100 * LABS);
	plan_done(&plan);
}

/* --- steps --- */

static struct progress_result result_of(int lab, int test, bool passed)
{
	now_s++;
	return (struct progress_result){ .lab = road[lab]->id, .test = road[lab]->tests[test].id, .passed = passed,
		.verdict = passed ? "PASS" : "FAIL", .rule = passed ? NULL : "a rule", .time_s = now_s,
		.seed = (uint64_t)now_s + 1000, .last_seed = SEEDS };
}

/* Either all results are recorded, or none. */
static int record_batch(int lab, int first, const struct progress_result *results, int n)
{
	int rc = progress_record(p, results, (size_t)n, NO_ERROR);
	for (int i = 0; i < n && rc == 0; i++)
		model_record(&m.test[lab][first + i], &results[i]);
	return rc;
}

static int record_some(int lab)
{
	struct progress_result results[3];
	int n = 1 + pick(ARRAY_LEN(results)), first = pick(catalogue_tests(road[lab]) + 1 - (size_t)n);
	for (int i = 0; i < n; i++) {
		struct progress_result *r = &results[i];
		*r = result_of(lab, first + i, one_in(2));
		r->fabric = one_in(3) ? "proc" : NULL;
		r->partial = r->passed && one_in(4);
		r->incomplete = one_in(2);
		r->first_seed = (uint64_t)pick(SEEDS);
		r->last_seed = r->first_seed + (uint64_t)pick(2);
		r->violated = !r->passed && one_in(2) ? "safety" : one_in(2) ? "" : NULL;
		r->violated_seed = r->fabric ? REAL_TIME : r->first_seed;
	}
	return record_batch(lab, first, results, n);
}

static int pass_most(int lab)
{
	struct progress_result results[TESTS_MAX];
	int n = (int)catalogue_tests(road[lab]) - one_in(3);
	for (int i = 0; i < n; i++)
		results[i] = result_of(lab, i, true);
	return record_batch(lab, 0, results, n);
}

static int reset(int lab)
{
	int rc = progress_restart(p, road[lab]->id, next_test(lab, false) < 0, "earlier.1", NULL, NO_ERROR);
	if (rc == 0)
		model_reset(lab);
	return rc;
}

static int follow(int lab)
{
	int test = pick(catalogue_tests(road[lab]));
	bool moves = !attempt_passed(&m.test[lab][test]);
	assert_int_equal(road_follow(&w, p, road[lab], &road[lab]->tests[test]), moves);
	if (moves)
		m.working = next_lab() == lab ? -1 : lab;
	return 0;
}

static int choose(int lab)
{
	struct choice c = road_choice(&w, p);
	choice_pick(&c, road[lab]);
	m.working = -1;
	m.elective = lab == LABS - 1 ? lab : -1;
	m.start = lab == LABS - 1 ? m.start : lab;
	return choice_write(&w, &c, NO_ERROR);
}

static void damage(const char *path)
{
	if (one_in(3))
		put_file(path, "not a database, although it is long enough to have the header of one");
	else
		assert_int_equal(truncate(path, one_in(2) ? 0 : 5000), 0);
}

/* Nothing is thrown away: a damaged file, and the copy of a deleted one, get another name. */
static int reopen(int)
{
	enum { INTACT, DAMAGED, COPY_DELETED, DELETED, BOTH_DAMAGED, ONLY_FILE_DAMAGED };
	int what = pick(one_in(4) ? 6 : 3);
	progress_close(p);
	if (what == DAMAGED || what >= BOTH_DAMAGED)
		damage(FILE_NAME);
	if (what == BOTH_DAMAGED)
		damage(FILE_NAME ".backup");
	if (what == COPY_DELETED || what == ONLY_FILE_DAMAGED || what == DELETED)
		unlink(what == DELETED ? FILE_NAME : FILE_NAME ".backup");
	if (what >= DELETED)
		memset(m.test, 0, sizeof m.test);
	capture_begin();
	p = progress_open(STATE, NO_ERROR);
	const char *said = capture_end();
	assert_contains(said, "restored", what == DAMAGED);
	assert_contains(said, "starting a new", what >= DELETED);
	assert_int_equal(unlink(FILE_NAME ".damaged") == 0, what == DAMAGED || what >= BOTH_DAMAGED);
	assert_int_equal(unlink(FILE_NAME ".old") == 0, what == DELETED);
	assert_true(file_exists(FILE_NAME ".backup") && !file_exists(FILE_NAME ".backup-new"));
	return p ? 0 : -1;
}

/* --- sequences --- */

static int open_descriptors(void)
{
	int n = 0;
	for (int fd = 0; fd < 200; fd++)
		n += fcntl(fd, F_GETFD) >= 0;
	return n;
}

static void begin(uint64_t seed)
{
	const struct lab *lab = NULL;
	const char *entries = "";
	begin_case(seed);
	enter_new_folder();
	for (int i = 0; i < LABS; i++) {
		do
			road[i] = lab = roadmap_after(lab);
		while (catalogue_tests(lab) > TESTS_MAX || roadmap_is_elective(lab) != (i == LABS - 1));
		entries = FORMAT("%s%s\"%s\": {\"run\": [\"true\"]}", entries, i ? "," : "", lab->id);
	}
	put_file("dlab.json", FORMAT("{\"language\": \"python\", \"labs\": {%s}}", entries));
	m = (struct model){ .start = -1, .elective = -1, .working = -1 };
	assert_int_equal(workspace_open(&w, NO_ERROR), 0);
	struct err e = { "stale" };
	assert_true(!progress_look(STATE, &e) && !*e.text && !file_exists(STATE));
	p = NULL;
	compare_road();
	check_plan();
	assert_non_null(p = progress_open(STATE, NO_ERROR));
}

static void end(void)
{
	progress_close(p);
	workspace_close(&w);
}

static void random_sequences(void **)
{
	static int (*const steps[])(int lab) = { record_some, record_some, record_some, pass_most, pass_most, pass_most,
		reset, follow, choose, reopen };
	int descriptors = open_descriptors();
	for (uint64_t seed = 1; seed <= seeds(4); seed++) {
		begin(seed);
		for (int i = 0; i < 45; i++) {
			int lab = pick(LABS);
			assert_int_equal(PICK(steps)(lab), 0);
			assert_true(compare_points());
			compare_lab(lab);
			compare_road();
			if (i % 9 == 0)
				check_plan();
		}
		for (int lab = 0; lab < LABS; lab++)
			while (next_test(lab, true) >= 0)
				pass_most(lab);
		compare_road();
		check_plan();
		end();
	}
	assert_int_equal(open_descriptors(), descriptors);
}

/* --- failing statements --- */

static int statements_left = -1; /* until one fails */

static int authorize(void *, int action, const char *a, const char *, const char *, const char *)
{
	bool counts = action == SQLITE_TRANSACTION || action == SQLITE_SELECT || action == SQLITE_PRAGMA ||
		action == SQLITE_INSERT || action == SQLITE_DELETE || action == SQLITE_CREATE_TABLE;
	return counts && !(a && strncmp(a, "sqlite_", 7) == 0) && statements_left-- == 0 ? SQLITE_DENY : SQLITE_OK;
}

static int watch_connection(sqlite3 *db)
{
	return sqlite3_set_authorizer(db, authorize, NULL);
}

static int open_again(int lab)
{
	struct err e = { "" };
	struct progress *other = lab % 2 ? progress_look(STATE, &e) : progress_open(STATE, &e);
	assert_true(other ? !*e.text : *e.text);
	progress_close(other);
	return 0;
}

static int read_all(int)
{
	return compare_points() ? 0 : -1;
}

/* Each statement fails in turn. A step then reports an error and changes nothing, or else has its whole effect. */
static void an_error_changes_nothing(void **)
{
	static int (*const steps[])(int lab) = { record_some, record_some, reset, record_some, open_again, read_all };
	sqlite3_auto_extension((void (*)(void))watch_connection);
	begin(1);
	for (size_t i = 0; i < ARRAY_LEN(steps); i++)
		for (int failing = 0, left = -1; left < 0 && failing < 30; failing++) {
			statements_left = failing;
			int rc = steps[i](pick(LABS));
			left = statements_left;
			statements_left = -1;
			assert_true(left < 0 || rc == 0);
			assert_true(compare_points());
		}
	end();
	sqlite3_reset_auto_extension();
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(random_sequences), cmocka_unit_test(an_error_changes_nothing),
	};
	return cmocka_run_group_tests(tests, model_setup, model_teardown);
}
