#include "adjustments.h"

#include <math.h>
#include <strings.h>

#include "base/file_list.h"
#include "grade/intake/people/identity.h"
#include "grade/intake/people/roster.h"
#include "grade/intake/records.h"
#include "judge/lab/registry.h"
#include "absences.h"
#include "assignments.h"
#include "decisions.h"
#include "rubric.h"
#include "semester_attempts.h"
#include "semester_names.h"
#include "semester_scores.h"
#include "semester_teams.h"

#define BUILT_IN_ITEMS "adjustment score waiver attempt left"
#define EVERYONE "everyone everybody all *"

enum { DEFAULT_POINTS = 100 };

static double points_of(const json_t *row)
{
	return record_number(row, "points");
}

static const struct manual_item *manual_item(const struct semester_lab *lab, const char *name)
{
	for (size_t i = 0; lab->assignment && i < lab->assignment->manual_n; i++)
		if (strcmp(lab->assignment->manual[i].name, name) == 0)
			return &lab->assignment->manual[i];
	return NULL;
}

/* A course may have a manual item of this name, whose rows have points. */
static bool is_excuse(const char *item, const json_t *row)
{
	return strcmp(item, "excused") == 0 && !json_get(row, "points");
}

/* --- storing --- */

static int find_lab(const struct semester *t, const json_t *row, size_t *lab, struct err *e)
{
	const char *name = json_text(row, "assignment");
	size_t n = 0;
	labs_foreach(t, i)
		if (*name ? strcmp(t->lab[i].name, name) == 0 : t->lab[i].named) {
			*lab = i;
			n++;
		}
	for (size_t i = 0; i < t->labs_n && semester_lab_named(t, name) == t->labs_n; i++)
		if (item_is_test(json_text(row, "item")) &&
		    strcmp(assignment_lab(t->lab[i].rubric, t->lab[i].name), name) == 0) { /* as `dlab test` names it */
			*lab = i;
			n++;
		}
	if (n > 1 && *name)
		return err_set(e, "several assignments use the lab %s; write the assignment's name in its place", name);
	return n == 1 ? 0 : *name ? err_set(e, "nothing was graded for \"%s\" in this folder, and --labs does not name it",
		name) : err_set(e, "name the assignment in a column \"assignment\", or give only one with --labs");
}

/* Without an item, points are added to the score. A mark must not end up there because its column is unknown. */
static int check_ignored_cells(const struct semester_lab *lab, const json_t *row, struct err *e)
{
	bool could_be_mark = lab->assignment && lab->assignment->manual_n && points_of(row) >= 0;
	const char *heading;
	json_t *cell;
	json_object_foreach(json_get(row, "ignored"), heading, cell)
		if (could_be_mark || word_in(json_string_value(cell), "score") || manual_item(lab, json_string_value(cell)))
			return err_set(e, "the heading \"%s\" is unknown, and without a column \"item\" the points would be added "
				"to the score; rename that column, or add one with \"adjustment\"", heading);
	return 0;
}

double adjustments_points_possible(const struct semester_lab *lab)
{
	const struct assignment *a = lab->assignment;
	const json_t *asked = json_get(json_get(lab->rubric, "labs"), lab->name);
	if (!a)
		return asked ? json_number_value(asked) : DEFAULT_POINTS;
	double points = a->points;
	for (size_t i = 0; i < a->manual_n; i++)
		points += a->manual[i].points;
	return points;
}

/* What the file alone leaves open (adjustments_file.h). */
static int check_reading(const struct semester_lab *lab, const json_t *row, struct err *e)
{
	const char *item = json_text(row, "item"), *heading = json_get_string(row, "heading", NULL);
	const char *manual = lab->assignment && lab->assignment->manual_n ? lab->assignment->manual[0].name : NULL;
	if (json_get(row, "thousands") && fabs(points_of(row)) * 1000 <= 2 * adjustments_points_possible(lab))
		return err_set(e, "\"%s\" could have three decimals or a thousands separator; write two decimals or none",
			json_text(row, "thousands"));
	if (heading && manual && word_in(item, "score"))
		return err_set(e, "the column \"%s\" could be the whole score of %s, or the mark for %s; rename it \"%s\", or "
			"add a column \"item\" with \"score\"", heading, lab->name, manual, manual);
	if (heading && !manual_item(lab, item) && !word_in(item, "adjustment score") && !is_excuse(item, row))
		return err_set(e, "%s has no item for the column \"%s\"; use adjustment, score, or a name from the course's "
			"`manual:` lines%s%s", lab->name, heading, manual ? ", such as " : "", manual ? manual : "");
	return check_ignored_cells(lab, row, e);
}

static int check_item(const struct semester_lab *lab, const json_t *row, struct err *e)
{
	const char *item = json_text(row, "item");
	const struct manual_item *manual = manual_item(lab, item);
	if (is_excuse(item, row))
		return 0;
	if (!manual && word_in(item, "excused"))
		return err_set(e, "the item \"excused\" takes no points");
	if (!manual && !word_in(item, BUILT_IN_ITEMS) && !json_get(row, "withdrawn"))
		return err_set(e, "%s has no item \"%s\"; use adjustment, score, waiver, excused, left, attempt N, a test "
			"such as %s/NAME, or a name from the course's `manual:` lines", lab->name, item, lab->name);
	if (manual && (points_of(row) < 0 || points_of(row) > manual->points))
		return err_set(e, "%s takes 0 to %g points; give extra credit as an adjustment", item, manual->points);
	return word_in(item, "score") && points_of(row) < 0 ? err_set(e, "a score cannot be negative") : 0;
}

/* Maps the items of a lab's tests to their points. Without a course, only results name the scenario tests. NULL and an
 * error. */
static json_t *tests_of(struct semester *t, size_t lab, struct err *e)
{
	const struct semester_lab *l = &t->lab[lab];
	json_t *tests = semester_object(t);
	const struct attempt *a = t->attempt;
	struct grade *g = NULL;
	for (size_t i = 0; l->assignment && i < l->assignment->tests_n; i++) {
		const char *id = l->assignment->tests[i].test->id;
		json_object_set_new(tests, path_join(&t->arena, l->name, id),
			json_real(assignment_test_points(l->rubric, l->name, id)));
	}
	if (l->assignment)
		return tests;
	while (a < t->attempt + t->attempts_n && (a->lab != lab || *a->problem))
		a++;
	int n = a < t->attempt + t->attempts_n ? semester_entry_results(t, lab, a->entry, NULL, &t->arena, &g, e) : 0;
	for (int i = 0; i < n; i++)
		json_object_set_new(tests, path_join(&t->arena, l->name, g[i].test), json_real(g[i].of));
	const struct lab *untested = n ? NULL : registry_find(l->name);
	for (const struct test *x = untested ? untested->tests : NULL; x && x->id; x++)
		json_object_set_new(tests, path_join(&t->arena, l->name, x->id), json_real(x->points));
	return n < 0 ? NULL : tests;
}

/* Sets the row's item to the name in the reports. A test that no longer exists can still be withdrawn. */
static int name_test(struct semester *t, size_t lab, json_t *tests, json_t *row, struct err *e)
{
	const char *item = json_text(row, "item"), *name = t->lab[lab].name, *test;
	const char *prefix = path_parent(&t->arena, item), *wanted = path_join(&t->arena, name, path_name(item));
	bool of_lab = !*prefix || word_in(prefix, name) || word_in(prefix, assignment_lab(t->lab[lab].rubric, name));
	struct buf all = BUF_EMPTY;
	json_t *points;
	json_object_foreach(tests, test, points)
		if (of_lab && strcasecmp(test, wanted) == 0)
			return json_object_set_new(row, "item", json_string(test));
	if (json_get(row, "withdrawn"))
		return 0;
	json_object_foreach(tests, test, points)
		buf_printf(&all, "%s%s", all.n ? ", " : "", path_name(test));
	err_set(e, "%s has no test \"%s\"; its tests are %s", name, item, buf_cstr(&all));
	buf_done(&all);
	return -1;
}

static const char *numbered_attempt(const struct student_lab *s, int64_t number)
{
	for (size_t i = 0; number && i < s->attempts_n; i++)
		if (attempt_number(s, s->attempt[i]) == number)
			return attempt_id(s->attempt[i]);
	return NULL;
}

/* Only adjustments add up, and only with different reasons: a row that was pasted twice must not count twice. */
static bool conflicts(struct semester *t, const json_t *fact, const json_t *row)
{
	const json_t *other;
	bool conflict = !item_is_additive(json_text(row, "item"));
	list_foreach(json_get(fact, "rows"), other)
		conflict |= records_agree(other, row, "reason") || (json_get(other, "points") && json_get(row, "points") &&
			same_reason(t, json_text(other, "reason"), json_text(row, "reason")));
	return fact && conflict;
}

/* Here and below, `s` is NULL for everyone. */
static const char *key_of(struct semester *t, size_t lab, const struct student *s, const char *item)
{
	return semester_printf(t, "%s %s %s", t->lab[lab].name, item, s ? semester_student_label(t, s) : "*");
}

/* `facts` are those of the file so far. */
static bool keeps_a_test(struct semester *t, size_t lab, const struct student *s, json_t *tests, const json_t *facts)
{
	const char *item;
	json_t *points;
	json_object_foreach(tests, item, points) {
		const json_t *fact = json_get(facts, key_of(t, lab, s, item));
		const json_t *rows = fact ? json_get(fact, "rows") :
			json_get(s ? s->lab[lab].adjustments : t->lab[lab].regrades, item);
		if (json_number_value(points) > 0 && !regrade_drops(json_array_get(rows, 0)))
			return true;
	}
	return false;
}

static int add_to_fact(struct semester *t, size_t lab, const struct student *s, const json_t *row, json_t *facts,
	struct err *e)
{
	const char *item = json_text(row, "item"), *label = s ? semester_student_label(t, s) : "everyone";
	const char *key = key_of(t, lab, s, item);
	const char *attempt = s ? numbered_attempt(&s->lab[lab], record_int(row, "attempt")) : NULL;
	if (json_get(row, "attempt") && !attempt)
		return err_set(e, "%s has no such attempt; --history lists them", label);
	if (conflicts(t, json_get(facts, key), row))
		return err_set(e, "an earlier row already has this %s for %s; remove one of them", item, label);
	if (!json_get(facts, key))
		json_object_set_new_nocheck(facts, key, json_pack("{s:s, s:s, s:O*, s:o*, s:[]}", "lab", t->lab[lab].name,
			"item", item, "person", s ? s->person : NULL, "student", s ? json_integer(s - t->student) : NULL, "rows"));
	json_object_set_new(json_get(facts, key), "entry",
		json_pack("{s:O, s:f}", "row", json_get(row, "row"), "of", adjustments_points_possible(&t->lab[lab])));
	json_array_append_new(json_get(json_get(facts, key), "rows"), json_pack("{s:O, s:O*, s:s*, s:O*, s:o*, s:O*}",
		"reason", json_get(row, "reason"), "points", json_get(row, "points"), "attempt", attempt,
		"regrade", json_get(row, "regrade"), "everyone", s ? NULL : json_true(),
		"withdrawn", json_get(row, "withdrawn")));
	return 0;
}

static int add_regrade(struct semester *t, size_t lab, const struct student *s, json_t *row, json_t *facts,
	struct err *e)
{
	json_t *tests = tests_of(t, lab, e);
	if (!tests || name_test(t, lab, tests, row, e) != 0 || add_to_fact(t, lab, s, row, facts, e) != 0)
		return -1;
	if (regrade_drops(row) && !keeps_a_test(t, lab, s, tests, facts))
		return err_set(e, "no test of %s would be left to take its points; write \"full\" instead", t->lab[lab].name);
	return 0;
}

/* A student's row in grades.csv can be named after a team of one, so that name means the student in every lab. */
static void warn_of_other_team(struct semester *t, size_t lab, const struct student *s, const char *name)
{
	if (team_has_name(t, &s->lab[lab], name) || semester_last_attempt(t, lab, name))
		return;
	labs_foreach(t, other)
		if (team_has_name(t, &s->lab[other], name))
			warning_add(t->warnings, "%s: \"%s\" is a team of %s, so the adjustment is only for %s", t->lab[lab].name,
				name, t->lab[other].name, semester_student_label(t, s));
}

static int take_row(struct semester *t, json_t *row, json_t *const *found, json_t *facts, struct err *e)
{
	size_t lab = 0;
	bool is_regrade = json_get(row, "regrade") || item_is_test(json_text(row, "item"));
	if (find_lab(t, row, &lab, e) != 0 || check_reading(&t->lab[lab], row, e) != 0 ||
	    (!is_regrade && check_item(&t->lab[lab], row, e) != 0))
		return -1;
	const char *name = json_text(row, "student");
	const json_t *students = json_get(found[lab], name);
	if (is_regrade && word_in(name, EVERYONE) && json_is_array(students) && !json_array_size(students))
		return add_regrade(t, lab, NULL, row, facts, e);
	if (!json_array_size(students))
		return err_set(e, "\"%s\" matches %s", name, json_is_null(students) ?
			"several students; write an ID or email address" : "no student in the submissions or the roster");
	if (json_array_size(students) == 1) {
		const struct student *s = semester_found_student(t, students, 0);
		warn_of_other_team(t, lab, s, name);
		json_object_update_new(row, json_pack("{s:s, s:O}", "lab", t->lab[lab].name, "person", s->person));
	}
	for (size_t i = 0; i < json_array_size(students); i++) {
		const struct student *s = semester_found_student(t, students, i);
		if ((is_regrade ? add_regrade(t, lab, s, row, facts, e) : add_to_fact(t, lab, s, row, facts, e)) != 0)
			return -1;
	}
	return 0;
}

/* Looks at the term with the whole file in it, because another row may give the score or end the excuse. A sheet may
 * have a 0 for an excused student, which loses nothing. */
static int check_effect(struct semester *t, const json_t *row, struct err *e)
{
	const struct student_lab *s = semester_find_work(t, row);
	if (!s || (points_of(row) == 0 && !json_get(row, "regrade")) ||
	    !decision_is_new(t, decision_about(t, s, json_text(row, "item"), json_text(row, "reason"))))
		return 0;
	if (adjustment_excuse(s) || (s->excuse && !s->attempts_n && !adjustment_of(s, "score")))
		return err_set(e, "%s is excused, so these points would not count. Remove the row, or withdraw the excuse",
			json_text(row, "student"));
	return s->attempts_n || decisions_give_points(s) ? 0 : err_set(e, "%s has no work, so there is no score to "
		"change. To set one, use the item \"score\"", json_text(row, "student"));
}

int adjustments_store(struct semester *t, const json_t *rows, const char *path, struct err *e)
{
	if (!json_array_size(rows))
		return 0;
	json_t *names = semester_object(t), *facts = semester_object(t), *row;
	json_t *found[SEMESTER_LABS_MAX] = { NULL };
	list_foreach(rows, row)
		json_object_set(names, json_text(row, "student"), row);
	labs_foreach(t, lab)
		found[lab] = semester_find_students(t, lab, names);
	list_foreach(rows, row)
		if (take_row(t, row, found, facts, e) != 0)
			return err_wrap(e, "row %lld", record_int(row, "row"));
	if (decisions_store(t, facts, path, e) != 0 || adjustments_load(t, e) != 0)
		return -1;
	absences_find(t);
	list_foreach(rows, row)
		if (check_effect(t, row, e) != 0)
			return err_wrap(e, "row %lld", record_int(row, "row"));
	return 0;
}

/* --- applying --- */

static void give_fact(struct semester *t, size_t lab, struct student_lab *s, json_t *fact)
{
	const char *item = json_text(fact, "item");
	const json_t *row = decision_row(fact);
	if (!row || manual_item(&t->lab[lab], item) || word_in(item, BUILT_IN_ITEMS) || item_is_test(item) ||
	    is_excuse(item, row))
		decision_apply(t, s, fact);
	else
		warning_add(t->warnings, "%s no longer has `manual: %s`, so its points do not count", t->lab[lab].name, item);
}

static void load_for_student(struct semester *t, size_t lab, json_t *fact)
{
	json_t *person = json_get(fact, "person");
	size_t at = person_index_find(&t->index, person);
	at = at == PERSON_NONE ? semester_add_student(t, person) : at;
	give_fact(t, lab, &t->student[at].lab[lab], fact);
}

/* Those who are members of the attempt only by Canvas's word, and have no such item of their own. */
static void give_to_unnamed_members(struct semester *t, const struct attempt *a, json_t *fact)
{
	const char *item = json_text(fact, "item");
	size_t listed = json_array_size(entry_fact(a->entry, "people"));
	for (size_t i = listed ? listed : 1; i < a->members_n; i++) {
		struct student_lab *teammate = &t->student[a->member[i]].lab[a->lab];
		if (item_is_additive(item))
			decisions_share(t, &t->student[a->member[0]].lab[a->lab], teammate);
		else if (!json_get(teammate->decisions, item))
			give_fact(t, a->lab, teammate, fact);
	}
}

/* Where Canvas gives a group one score, its download names one member, who stands for the group. */
static void load_for_teammates(struct semester *t, size_t lab, json_t *fact)
{
	size_t named = person_index_find(&t->index, json_get(fact, "person"));
	if (named == PERSON_NONE)
		return;
	const struct student_lab *s = &t->student[named].lab[lab];
	const json_t *row = adjustment_of(s, json_text(fact, "item"));
	bool is_current = item_is_additive(json_text(fact, "item")) || row == decision_row(fact);
	if (!row || !is_current || is_excuse(json_text(fact, "item"), row) ||
	    !*person_get(s->roster_row, ROSTER_CANVAS_SHARED))
		return;
	for (size_t i = 0; i < s->attempts_n; i++)
		if (s->attempt[i]->member[0] == named)
			give_to_unnamed_members(t, s->attempt[i], fact);
}

static void load_for_everyone(struct semester *t, size_t lab, json_t *fact)
{
	const char *item = json_text(fact, "item");
	if (json_array_size(json_get(fact, "rows")))
		json_object_set(t->lab[lab].regrades, item, json_get(fact, "rows"));
	students_foreach(t, s)
		if (s->lab[lab].attempts_n && !adjustment_of(&s->lab[lab], item))
			give_fact(t, lab, &s->lab[lab], fact);
}

int adjustments_load(struct semester *t, struct err *e)
{
	static const struct {
		void (*load)(struct semester *, size_t lab, json_t *fact);
		bool is_for_everyone;
	} passes[] = { { load_for_student, false }, { load_for_teammates, false }, { load_for_everyone, true } };
	json_t *facts = semester_facts(t, FACT_DECISION, e), *fact;
	const char *key;
	for (size_t i = 0; i < ARRAY_LEN(passes); i++)
		json_object_foreach(facts, key, fact) {
			size_t lab = semester_lab_named(t, json_text(fact, "lab"));
			if (lab < t->labs_n && json_get(fact, "rows") && passes[i].is_for_everyone == !json_get(fact, "person"))
				passes[i].load(t, lab, fact);
		}
	return facts ? 0 : -1;
}

const json_t *adjustment_of(const struct student_lab *s, const char *item)
{
	return record_element(s->adjustments, item, 0);
}

const json_t *adjustment_excuse(const struct student_lab *s)
{
	const json_t *row = adjustment_of(s, "excused");
	return is_excuse("excused", row) ? row : NULL;
}

bool adjustments_are_personal(const struct student_lab *s)
{
	const char *item;
	json_t *rows;
	json_object_foreach(s->adjustments, item, rows)
		if (!json_get(json_array_get(rows, 0), "everyone"))
			return true;
	return false;
}

static double add_grade(struct buf *grades, const char *lab, const char *item, double points, double of,
	const char *reason)
{
	const struct grade g = { .who = "", .lab = lab, .test = item, .points = points, .earned = points, .of = of,
		.verdict = points > 0 || of == 0 ? "passed" : "failed", .rule = "", .seen = reason, .next = "", .details = "",
		.manual = true };
	buf_add(grades, &g, sizeof g);
	return points;
}

double adjustments_apply(struct semester *t, size_t lab, const struct student_lab *s, const double *tested,
	struct buf *grades)
{
	const struct assignment *a = t->lab[lab].assignment;
	const char *name = t->lab[lab].name;
	const json_t *row;
	double points = tested ? *tested : 0;
	if (!tested && t->lab[lab].possible > 0)
		add_grade(grades, name, "tests", 0, a ? a->points : t->lab[lab].possible,
			s->attempts_n ? "not run" : "nothing was submitted");
	for (size_t i = 0; a && t->course->audience == COURSE_ORIGINAL && i < a->manual_n; i++) {
		row = adjustment_of(s, a->manual[i].name);
		points += add_grade(grades, name, a->manual[i].name, points_of(row), a->manual[i].points,
			json_get_string(row, "reason", "not graded yet"));
	}
	list_foreach(json_get(s->adjustments, "adjustment"), row)
		points += add_grade(grades, name, "adjustment", points_of(row), 0, json_text(row, "reason"));
	row = adjustment_of(s, "score");
	if (row)
		add_grade(grades, name, "score", points_of(row) - points, 0, semester_printf(t,
			"the score is set to %g: %s", points_of(row), json_text(row, "reason")));
	else if (points < 0)
		add_grade(grades, name, "score", -points, 0, "a score is never below 0");
	return row ? points_of(row) : points < 0 ? 0 : points;
}

const char *adjustment_text(struct semester *t, const char *item, const json_t *rows)
{
	struct buf b = BUF_EMPTY;
	const json_t *row;
	for (size_t i = 0; (row = json_array_get(rows, i)); i++) {
		const char *name = word_in(item, "attempt") ? "choice of attempt" : item;
		buf_printf(&b, "%s%s", i ? ", " : "", is_missing_zero(row) ? "a zero" : name);
		if (json_get(row, "points") && !is_missing_zero(row))
			buf_printf(&b, word_in(item, "adjustment") ? " %+.9g" : " %.9g", points_of(row));
		if (item_is_test(item)) {
			buf_char(&b, ' ');
			regrade_print(&b, row);
		}
		buf_printf(&b, " (%s)", json_text(row, "reason"));
	}
	const char *text = semester_printf(t, "%s", buf_cstr(&b));
	buf_done(&b);
	return text;
}
