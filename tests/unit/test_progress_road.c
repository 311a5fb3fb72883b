/* A learner finishes the labs of a random workspace, one by one. The road, the plan and the choice must follow road.h,
 * plan.h and choice.h on every route, and in a course. */
#include "model.h"

#include <sqlite3.h>

#include "base/compare.h"
#include "base/file_list.h"
#include "course/course_view.h"
#include "learner/catalogue/catalogue.h"
#include "learner/catalogue/roadmap.h"
#include "learner/progress/next_commands.h"
#include "learner/progress/plan.h"
#include "learner/progress/road.h"

enum { LABS_MAX = 100 };

static struct workspace w;
static struct progress *p;
static const struct lab *listed[LABS_MAX]; /* in the workspace, in course order */
static bool is_done[LABS_MAX];
static int listed_n;

/* Or -1. */
static int position_of(const struct lab *lab)
{
	int at = listed_n - 1;
	while (at >= 0 && listed[at] != lab)
		at--;
	return at;
}

static bool is_finished(const struct lab *lab)
{
	return position_of(lab) >= 0 && is_done[position_of(lab)];
}

/* `always` names the labs that it has in any case. */
static void begin(uint64_t seed, const char *always)
{
	const char *entries = "";
	begin_case(seed);
	enter_new_folder();
	listed_n = 0;
	for (const struct lab *lab = nullptr; (lab = roadmap_after(lab));)
		if (word_in(lab->id, always) || one_in(roadmap_is_elective(lab) ? 20 : 6)) {
			entries = FORMAT("%s%s\"%s\": {\"run\": [\"true\"]}", entries, listed_n ? "," : "", lab->id);
			is_done[listed_n] = false;
			listed[listed_n++] = lab;
		}
	put_file("dlab.json", FORMAT("{\"language\": \"python\", \"labs\": {%s}}", entries));
	assert_int_equal(workspace_open(&w, NO_ERROR), 0);
	assert_non_null(p = progress_open(w.state, NO_ERROR));
}

static void end(void)
{
	progress_close(p);
	workspace_close(&w);
}

static void record(const struct lab *lab, const struct test *first, size_t n, bool passed)
{
	struct progress_result *results = arena_alloc(&model_arena, n * sizeof *results);
	for (size_t i = 0; i < n; i++)
		results[i] = (struct progress_result){ lab->id, first[i].id, passed ? "PASS" : "FAIL", .passed = passed };
	assert_int_equal(progress_record(p, results, n, NO_ERROR), 0);
}

static void finish_lab(const struct lab *lab)
{
	record(lab, lab->tests, catalogue_tests(lab), true);
	is_done[position_of(lab)] = true;
}

static const struct lab *any_lab_or_none(void)
{
	return one_in(2) ? nullptr : listed[pick((size_t)listed_n)];
}

/* --- the choice --- */

static void assert_choice(struct choice want)
{
	struct choice got = road_read_choice(&w);
	assert_true(got.start == want.start && got.elective == want.elective && got.postponed == want.postponed);
	assert_true(got.working == want.working && got.short_route == want.short_route && !got.former_path);
	assert_true(got.steps_open == want.steps_open && got.recap_s == want.recap_s);
}

static void a_choice_reads_back(void **)
{
	begin(1, "echo");
	for (int i = 0; i < 20; i++) {
		struct choice c = { any_lab_or_none(), any_lab_or_none(), any_lab_or_none(), any_lab_or_none(),
			.short_route = one_in(2), .steps_open = one_in(2), .recap_s = pick(2) };
		assert_int_equal(choice_write(&w, &c, NO_ERROR), 0);
		assert_choice(c);
		c = (struct choice){ .postponed = c.postponed, .short_route = one_in(2), .steps_open = c.steps_open,
			.recap_s = c.recap_s };
		assert_int_equal(road_choose_route(&w, c.short_route, NO_ERROR), 0);
		assert_choice(c);
	}
	end();
}

/* --- the order of the labs --- */

static enum leg leg_of(const struct choice *c, int at)
{
	const struct lab *lab = listed[at];
	if (lab == c->elective)
		return LEG_CHOSEN_ELECTIVE;
	if (c->short_route && word_in(lab->id, SHORT_ROUTE))
		return LEG_SHORT_ROUTE;
	if (roadmap_is_elective(lab))
		return LEG_ELECTIVE;
	if (lab == c->postponed)
		return LEG_POSTPONED;
	return at < position_of(c->start) ? LEG_SKIPPED : LEG_AHEAD;
}

static bool has_open_lab(const struct choice *c, enum leg first, enum leg last)
{
	for (int i = 0; i < listed_n; i++)
		if (!is_done[i] && leg_of(c, i) >= first && leg_of(c, i) <= last)
			return true;
	return false;
}

static void compare_prerequisites(const struct road *r, const struct lab *lab)
{
	const char *want = "";
	const struct lab *needed;
	struct buf got = BUF_EMPTY;
	bool is_on_route = r->short_route && word_in(lab->id, SHORT_ROUTE);
	for (size_t i = 0; (needed = roadmap_prerequisite(lab, i)); i++)
		if (!is_finished(needed) && (!is_on_route || word_in(needed->id, SHORT_ROUTE)))
			want = FORMAT("%s%s%s", want, *want ? ", " : "", needed->id);
	assert_int_equal(road_print_unmet(&got, r, lab, p), *want != '\0');
	assert_string_equal(buf_cstr(&got), want);
	buf_done(&got);
}

/* Each open lab in scope is planned once, with all its points. Each stage has one reading and one project. */
static void compare_plan(const struct choice *c, bool is_on_route)
{
	struct plan plan;
	unsigned points[LABS_MAX] = {}, beginnings[LABS_MAX] = {}, score = 0;
	int readings = 0, projects = 0;
	bool has_all = !has_open_lab(c, LEG_CHOSEN_ELECTIVE, LEG_AHEAD) && !has_open_lab(c, LEG_POSTPONED, LEG_POSTPONED);
	bool has_left_route = false;
	assert_int_equal(plan_make(&plan, &w, p, false, NO_ERROR), 0);
	for (const struct task *t = plan.tasks; t && t < plan.tasks + plan.n; t++) {
		readings += t->kind == TASK_READ;
		projects += t->kind == TASK_PROJECT;
		if (t->kind != TASK_PART)
			continue;
		int at = position_of(t->lab);
		assert_true(at >= 0 && t->hours >= 0);
		points[at] += t->points;
		beginnings[at] += t->opens;
		assert_false(is_on_route && has_left_route && leg_of(c, at) <= LEG_SHORT_ROUTE);
		has_left_route |= leg_of(c, at) > LEG_SHORT_ROUTE;
	}
	for (int i = 0; i < listed_n; i++) {
		bool is_planned = !is_done[i] && (has_all || leg_of(c, i) <= LEG_AHEAD || leg_of(c, i) == LEG_POSTPONED);
		assert_int_equal(points[i], is_planned ? catalogue_points(listed[i]) : 0);
		assert_int_equal(beginnings[i], is_planned);
		score += is_done[i] ? catalogue_points(listed[i]) : 0;
	}
	assert_true(plan.done == score && plan.everything == has_all && plan.short_route == is_on_route);
	assert_true(readings == projects && (readings > 0) == (plan.n > 0));
	plan_done(&plan);
}

static void compare_road(const struct choice *c, const struct lab *lab, const struct lab *before, bool is_begun)
{
	struct road r;
	const struct lab *raft = catalogue_lab("raft");
	bool is_on_route = false;
	for (int i = 0; i < listed_n; i++)
		is_on_route |= c->short_route && !is_done[i] && word_in(listed[i]->id, SHORT_ROUTE);
	bool leaves_route = lab && !is_begun && before && word_in(before->id, SHORT_ROUTE) &&
		!word_in(lab->id, SHORT_ROUTE);
	road_find(&r, &w, p);
	assert_true(r.lab == lab && r.before == before && r.begun == is_begun && r.short_route == c->short_route);
	assert_int_equal(road_is_on_short_route(&w, p), is_on_route);
	assert_int_equal(r.ends_short_route, leaves_route && c->short_route && !is_on_route);
	bool is_raft_open = position_of(raft) >= 0 && !is_finished(raft);
	assert_int_equal(r.offers_short_route, leaves_route && !c->short_route && is_raft_open);
	for (int i = 0; i < listed_n; i++)
		compare_prerequisites(&r, listed[i]);
	if (!is_begun && one_in(3))
		compare_plan(c, is_on_route);
}

static void every_route_passes_every_lab(void **)
{
	static const char *const always[] = { SHORT_ROUTE " cap", SHORT_ROUTE " exactly-once pbft", "echo cap" };
	for (uint64_t seed = 0; seed < seeds(9); seed++) {
		const struct lab *before = nullptr;
		begin(seed, always[seed % ARRAY_LEN(always)]);
		struct choice c = { any_lab_or_none(), any_lab_or_none(), any_lab_or_none(), .short_route = seed % 2 };
		c = seed < ARRAY_LEN(always) ? (struct choice){} : c;
		assert_int_equal(choice_write(&w, &c, NO_ERROR), 0);
		for (enum leg leg = 0; leg < LEG_NONE; leg++)
			for (int i = 0; i < listed_n; i++) {
				if (leg_of(&c, i) != leg)
					continue;
				assert_int_equal(road_leg(&w, &c, listed[i]), leg);
				compare_road(&c, listed[i], before, false);
				if (before && word_in(before->id, SHORT_ROUTE)) {
					record(listed[i], listed[i]->tests, 1, false);
					compare_road(&c, listed[i], before, true);
				}
				finish_lab(before = listed[i]);
			}
		compare_road(&c, nullptr, before, false);
		end();
	}
}

static void run_sql(const char *sql)
{
	sqlite3 *db;
	assert_int_equal(sqlite3_open(".dlab/progress.db", &db), SQLITE_OK);
	assert_int_equal(sqlite3_exec(db, sql, nullptr, nullptr, nullptr), SQLITE_OK);
	sqlite3_close(db);
}

/* Before 0.3.0, pbft was an elective. A learner who was past it stays at the same lab, and gets it later. */
static void a_promotion_keeps_the_place(void **)
{
	const struct lab *promoted = catalogue_lab("pbft");
	for (uint64_t seed = 0; seed < 6; seed++) {
		bool is_old = seed % 2;
		const char *always = (const char *[]){ "echo pbft raft", "echo pbft kafka", "echo pbft paxos" }[seed / 2];
		const char *current = strrchr(always, ' ') + 1;
		struct road r;
		begin(seed, always);
		for (int i = 0; i < listed_n; i++)
			if (listed[i] != promoted && strcmp(listed[i]->id, current) != 0)
				finish_lab(listed[i]);
		if (is_old)
			run_sql("DROP TABLE created_by");
		assert_int_equal(progress_predates_promotion(p), is_old);
		road_find(&r, &w, p);
		assert_string_equal(r.lab->id, is_old || seed == 0 ? current : "pbft");
		assert_int_equal(file_exists(".dlab/next.json"), is_old);
		assert_choice((struct choice){ .postponed = is_old && seed > 1 ? promoted : nullptr,
			.elective = is_old && roadmap_is_elective(r.lab) ? r.lab : nullptr });
		end();
	}
}

/* --- files that dlab must not use --- */

static void a_file_of_another_format_is_left_alone(void **)
{
	static const struct { const char *sql, *says; } rows[] = {
		{ "PRAGMA user_version = 2", "newer" }, { "PRAGMA user_version = 0", "format 0" },
		{ "PRAGMA user_version = -1", "format -1" },
	};
	for (size_t i = 0; i < ARRAY_LEN(rows); i++) {
		struct err e = {};
		begin(i, "echo");
		finish_lab(listed[0]);
		run_sql(rows[i].sql);
		assert_null(i % 2 ? progress_open(w.state, &e) : progress_look(w.state, &e));
		assert_contains(e.text, rows[i].says, true);
		assert_true(road_is_done(listed[0], p));
		end();
	}
	struct err e = {};
	assert_null(progress_open("missing/.dlab", &e));
	assert_contains(e.text, "folder", true);
}

/* An interrupted backup leaves its draft, which must not keep the next one from being made. */
static void the_backup_has_every_change(void **)
{
	begin(1, "echo");
	put_file(".dlab/progress.db.backup-new", "half a copy");
	finish_lab(listed[0]);
	progress_close(p);
	assert_int_equal(rename(".dlab/progress.db.backup", ".dlab/progress.db"), 0);
	assert_non_null(p = progress_look(w.state, NO_ERROR));
	assert_true(road_is_done(listed[0], p));
	assert_int_equal(progress_restart(p, "echo", true, "echo.1", nullptr, NO_ERROR), -1); /* looking is read-only */
	end();
}

/* --- a course --- */

static void expect_assignment(const char *name, const char *test, const char *before)
{
	struct road r;
	struct next_commands commands;
	road_find(&r, &w, p);
	assert_string_equal(r.assignment ? r.assignment->name : "", name);
	assert_string_equal(r.test ? r.test->id : "", test);
	assert_string_equal(r.before ? r.before->id : "", before);
	assert_false(r.short_route || r.offers_short_route || r.ends_short_route);
	next_commands_find(&commands, &w, &r);
	for (int i = 0; i < commands.n; i++) {
		assert_string_not_equal(commands.at[i].line, "dlab guide 1");
		assert_false(strcmp(name, "c") == 0 && starts_with(commands.at[i].line, "dlab hint"));
	}
	assert_int_equal(strcmp(commands.at[commands.n - 1].line, "dlab course update") == 0, !r.lab);
}

/* It comes last, because a process follows its course for good. */
static void a_course_has_its_own_order(void **)
{
	begin(1, "echo unique-ids cap");
	const struct lab *echo = catalogue_lab("echo"), *ids = catalogue_lab("unique-ids"), *cap = catalogue_lab("cap");
	put_file("course/course.txt", "course: 1\nassignment: a\nlab: echo\nparts: one\nassignment: b\nlab: unique-ids\n"
		"assignment: c\nlab: echo\nparts: three-nodes\nchallenge: yes\n");
	struct err e = {};
	struct course *course = course_load("course", &e);
	if (!course)
		fail_msg("%s", e.text);
	course_follow(course);
	assert_int_equal(choice_write(&w, &(struct choice){ .elective = cap, .working = cap, .short_route = true }, &e), 0);
	expect_assignment("a", "one", "");
	record(echo, echo->tests, 1, true);
	expect_assignment("b", ids->tests->id, "");
	struct choice c = road_choice(&w, p);
	c.short_route = false;
	choice_pick(&c, course_lab("echo"));
	assert_int_equal(choice_write(&w, &c, &e), 0);
	expect_assignment("c", "three-nodes", "");
	assert_int_equal(road_choose_route(&w, false, &e), 0);
	finish_lab(ids);
	expect_assignment("c", "three-nodes", "unique-ids");
	assert_false(road_is_done(course_lab("echo"), p));
	record(echo, echo->tests + 1, 1, true);
	expect_assignment("", "", "echo");
	end();
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(a_choice_reads_back), cmocka_unit_test(every_route_passes_every_lab),
		cmocka_unit_test(a_promotion_keeps_the_place), cmocka_unit_test(a_file_of_another_format_is_left_alone),
		cmocka_unit_test(the_backup_has_every_change), cmocka_unit_test(a_course_has_its_own_order),
	};
	return cmocka_run_group_tests(tests, model_setup, model_teardown);
}
