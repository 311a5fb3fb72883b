#include "score_changes.h"

#include "grade/intake/csv.h"
#include "grade/intake/people/identity.h"
#include "grade/intake/records.h"
#include "grade/score/absences.h"
#include "grade/score/adjustments.h"
#include "grade/score/decisions.h"
#include "grade/score/grade_runs.h"
#include "grade/score/rubric.h"
#include "grade/score/semester_attempts.h"
#include "grade/score/semester_scores.h"
#include "forms.h"

#define NOT_GRADED "not graded"
/* A local fact: format 3 wrote the table `scores`, and left out work that is not graded. */
#define ONLY_POINTS "only_points"

static const char *number_text(struct semester *t, double points)
{
	return semester_printf(t, "%.9g", grade_round(points));
}

static const char *score_text(struct semester *t, const struct student_lab *s)
{
	if (s->excuse)
		return "excused";
	return s->scored ? number_text(t, s->points) : s->problem ? NOT_GRADED : "";
}

static bool is_ungraded(const json_t *reported)
{
	return record_has(reported, "points", NOT_GRADED);
}

/* Owned. All values are strings, so that they compare equal after they were stored. */
static json_t *basis_of(struct semester *t, const struct student_lab *s)
{
	json_t *basis = json_pack("{s:{}}", "items"), *rows;
	const char *item;
	if (s->counted && !s->problem) {
		person_set(basis, "attempt", attempt_id(s->counted));
		person_set(basis, "digest", json_text(s->counted->entry, "digest"));
		person_set(basis, "results", json_text(s->counted->entry, "replays"));
		person_set(basis, "earned", number_text(t, student_earned(s, s->counted)));
		person_set(basis, "possible", number_text(t, s->counted->possible));
		person_set(basis, "late", json_text(s->late, "summary"));
	}
	if (s->hold_codes)
		person_set(basis, "held", s->hold_codes);
	json_object_foreach(s->adjustments, item, rows)
		person_set(json_get(basis, "items"), item, adjustment_text(t, item, rows));
	return basis;
}

/* --- reasons --- */

static bool differs(const json_t *before, const json_t *now, const char *key)
{
	return !record_has(before, key, json_text(now, key));
}

static struct buf *next_reason(struct buf *b)
{
	buf_str(b, b->n ? "; " : "");
	return b;
}

/* Whether one basis has a regrade that the other lacks. */
static bool adds_regrade(const json_t *basis, const json_t *other)
{
	const char *item;
	json_t *text;
	json_object_foreach(json_get(basis, "items"), item, text)
		if (item_is_test(item) && !json_equal(text, json_get(json_get(other, "items"), item)))
			return true;
	return false;
}

static void explain_attempt(struct buf *b, const struct student_lab *s, const json_t *before, const json_t *now)
{
	if (differs(before, now, "attempt") && !s->counted) {
		buf_str(b, "no submission belongs to this student any more");
	} else if (differs(before, now, "attempt")) {
		buf_printf(b, "attempt %d counts%s, with %s points from the tests", attempt_number(s, s->counted),
			json_get(before, "attempt") ? " in place of the previous one" : "", json_text(now, "earned"));
		if (json_get(now, "late"))
			buf_str(next_reason(b), json_text(now, "late"));
		return;
	} else if (differs(before, now, "earned")) {
		buf_str(b, differs(before, now, "digest") ? "graded again with changed tests" :
			differs(before, now, "results") ? "graded again" : "");
		bool regraded = adds_regrade(now, before) || adds_regrade(before, now);
		if ((!b->n && !regraded) || differs(before, now, "possible"))
			buf_str(next_reason(b), "the points or the rubric changed");
	}
	if (s->counted && differs(before, now, "late"))
		buf_printf(next_reason(b), "%s (before: %s)", json_get_string(now, "late", "on time"),
			json_get_string(before, "late", "on time"));
}

/* Removes one element from a list with ", " between them. NULL if the list does not have it. */
static const char *list_without(struct arena *a, const char *list, const char *element)
{
	const char *all = arena_printf(a, ", %s, ", list), *found = strstr(all, arena_printf(a, ", %s, ", element));
	if (!found)
		return NULL;
	const char *rest = arena_printf(a, "%.*s%s", (int)(found - all), all, found + strlen(element) + 2);
	return strlen(rest) > 4 ? arena_printf(a, "%.*s", (int)strlen(rest) - 4, rest + 2) : "";
}

/* Takes the additions and deductions that both lists of items have out of both. */
static void remove_kept_rows(struct semester *t, const struct student_lab *s, json_t *before, json_t *now)
{
	json_t *row, *both[] = { before, now };
	list_foreach(json_get(s->adjustments, "adjustment"), row) {
		const char *text = adjustment_text(t, "adjustment", semester_own(t, json_pack("[O]", row)));
		for (size_t k = 0; k < ARRAY_LEN(both); k++) {
			const char *rest = list_without(&t->arena, json_text(both[k], "adjustment"), text);
			if (!rest)
				break;
			json_object_del(both[k], "adjustment");
			person_set(both[k], "adjustment", rest);
		}
	}
}

static void explain_items(struct buf *b, const struct student_lab *s, json_t *before, json_t *now)
{
	const char *item;
	json_t *text;
	json_object_foreach(now, item, text)
		if (differs(before, now, item))
			buf_printf(next_reason(b), "%s%s%s", json_string_value(text), json_get(before, item) ? " replaces " : "",
				json_text(before, item));
	json_object_foreach(before, item, text)
		if (!json_get(now, item))
			buf_printf(next_reason(b), "%s was withdrawn%s%s", json_string_value(text),
				json_get(s->withdrawals, item) ? ": " : "", json_text(s->withdrawals, item));
}

static void explain(struct buf *b, struct semester *t, size_t lab, const struct student_lab *s, const json_t *reported)
{
	json_t *now = basis_of(t, s), *before = json_get(reported, "basis");
	if (s->excuse) {
		buf_printf(b, "excused (%s)", s->excuse);
	} else if (s->due_at.at_s && !s->scored) {
		buf_printf(b, "the work is not due until %s", absence_due_text(t, lab, s));
		if (absence_suspends_zero(s))
			buf_str(next_reason(b), "the zero returns then, unless work arrives");
	} else if (s->problem) {
		buf_printf(b, "%.*s", (int)strcspn(s->problem, "\n"), s->problem);
	} else if (is_ungraded(reported) && !s->scored) {
		buf_str(b, "no submission belongs to this student any more");
	} else {
		explain_attempt(b, s, before, now);
		remove_kept_rows(t, s, json_get(before, "items"), json_get(now, "items"));
		explain_items(b, s, json_get(before, "items"), json_get(now, "items"));
	}
	if (reported && !before)
		buf_str(next_reason(b), "the previous score is from an older dlab, which did not store --roster and --rubric");
	if (!b->n)
		buf_str(b, record_has(reported, "points", "excused") ? "the excuse was removed" :
			"the points or the rubric changed");
	json_decref(now);
}

/* --- comparing --- */

static json_t *add_change(json_t *changes, const char *student, json_t *person, const char *lab, const char *old,
	const char *new, const char *reason)
{
	json_t *change = json_pack("{s:o, s:O*, s:s, s:s, s:s, s:o}", "student", json_string_nocheck(student), "person",
		person, "lab", lab, "old", old, "new", new, "reason", json_string_nocheck(reason));
	json_array_append_new(changes, change);
	return change;
}

static void add_lost_row(struct semester *t, const struct student *s, const json_t *lost, const json_t *kept,
	json_t *changes)
{
	json_t *person = semester_own(t, json_copy(s->person));
	json_object_set(person, "row", json_get(lost, "person"));
	add_change(changes, json_text(lost, "person"), person, json_text(lost, "lab"), json_text(lost, "points"), "",
		semester_printf(t, "this row cannot be kept, because an older dlab stored it and \"%s\" for one student, "
		"%s. If they are namesakes, undo the run that graded %s, and grade its download again",
		json_text(kept, "person"), semester_student_label(t, s), json_text(lost, "lab")));
}

/* A score from an older format names its submission. That format kept one identity for each name, so a namesake in a
 * later assignment took over the earlier work. */
static void place_migrated(struct semester *t, size_t lab, json_t *row, json_t **reported, json_t *changes)
{
	const struct attempt *a = semester_last_attempt(t, lab, json_text(row, "person"));
	for (size_t i = 0; a && i < a->members_n; i++) {
		const struct student *s = &t->student[a->member[i]];
		json_t **slot = &reported[a->member[i] * t->labs_n + lab];
		bool counts = !*slot || s->lab[lab].counted == a;
		if (*slot && !records_agree(*slot, row, "person"))
			add_lost_row(t, s, counts ? *slot : row, counts ? row : *slot, changes);
		if (counts)
			*slot = row;
	}
}

/* If a roster shows that two rows were one student, the score that no longer holds is the one to report. */
static void place_score(struct semester *t, json_t *row, json_t **reported, json_t *changes)
{
	size_t lab = semester_lab_named(t, json_text(row, "lab"));
	if (!ledger_parse_member(row, "basis")) {
		if (lab < t->labs_n)
			place_migrated(t, lab, row, reported, changes);
		return;
	}
	json_t *person = ledger_parse_member(row, "person") ? json_get(row, "person") : NULL;
	size_t at = person_index_find(&t->index, person);
	if (at == PERSON_NONE || lab == t->labs_n) {
		add_change(changes, semester_student_label(t, &(struct student){ .person = person }), person,
			json_text(row, "lab"),
			json_text(row, "points"), "", "no submission or adjustment belongs to this name any more");
		return;
	}
	json_t **slot = &reported[at * t->labs_n + lab];
	if (!*slot || record_has(*slot, "points", score_text(t, &t->student[at].lab[lab])))
		*slot = row;
}

static bool decisions_differ(struct semester *t, const struct student_lab *s, const json_t *reported)
{
	const json_t *now = semester_own(t, basis_of(t, s)), *before = json_get(reported, "basis");
	return before && (differs(before, now, "late") || !records_agree(before, now, "items"));
}

/* A waiver for punctual work, or a deduction from 0 points, is not refused, because later work may need it. A mark or a
 * `score` has its effect even if it equals what the score already had. */
static void warn_of_idle_entries(struct semester *t, const struct student *student, size_t lab)
{
	const struct student_lab *s = &student->lab[lab];
	const char *subject;
	json_t *decision;
	json_object_foreach(s->decisions, subject, decision) {
		const json_t *row = decision_row(decision);
		bool sets_points = s->scored && json_get(row, "points") && !json_get(decision, "subject");
		if (row && decision_is_new(t, decision) && !s->hold_codes && !sets_points && !json_get(row, "everyone"))
			warning_add(t->warnings, "%s: the %s of %s is stored, but does not change this score now",
				t->lab[lab].name, decision_text(t, decision), semester_student_label(t, student));
	}
}

static void compare_lab(struct semester *t, size_t lab, json_t *const *reported, bool strict, bool only_points,
	json_t *changes)
{
	bool first = true;
	for (size_t i = 0; i < t->students_n; i++)
		first &= !reported[i * t->labs_n + lab] || is_ungraded(reported[i * t->labs_n + lab]);
	for (size_t i = 0; i < t->students_n; i++) {
		const struct student *s = &t->student[i];
		const json_t *before = reported[i * t->labs_n + lab];
		const char *old = json_text(before, "points"), *new = score_text(t, &s->lab[lab]);
		struct buf reason = BUF_EMPTY;
		if (s->is_test_student && !before)
			continue;
		if (strcmp(old, new) == 0 && !(strict && decisions_differ(t, &s->lab[lab], before))) {
			warn_of_idle_entries(t, s, lab);
			if (s->lab[lab].hold_codes && !json_get(json_get(before, "basis"), "held"))
				add_change(changes, semester_student_label(t, s), s->person, t->lab[lab].name, old, new,
					semester_printf(t, "held back (%s)", s->lab[lab].hold_codes));
			continue;
		}
		if (only_points && !*old && s->lab[lab].problem && !(s->lab[lab].ungraded && s->lab[lab].ungraded->current))
			continue;
		explain(&reason, t, lab, &s->lab[lab], before);
		json_t *change = add_change(changes, semester_student_label(t, s), s->person, t->lab[lab].name, old, new,
			buf_cstr(&reason));
		if (first && !before && !s->lab[lab].excuse && !adjustments_are_personal(&s->lab[lab]))
			json_object_set_new(change, "first", json_boolean(s->lab[lab].scored));
		buf_done(&reason);
	}
}

static json_t *compare(struct semester *t, bool strict, struct err *e)
{
	const json_t *local = semester_facts(t, FACT_LOCAL, e);
	json_t *rows = local ? gradebook_select(t->ledger.book, "SELECT * FROM scores", NULL, 0, e) : NULL;
	json_t **reported = (json_t **)arena_zero(&t->arena, (t->students_n * t->labs_n + 1) * sizeof *reported);
	json_t *changes = rows ? semester_array(t) : NULL;
	json_t *row;
	list_foreach(rows, row)
		place_score(t, row, reported, changes);
	for (size_t lab = 0; rows && lab < t->labs_n; lab++)
		compare_lab(t, lab, reported, strict, json_get(local, ONLY_POINTS), changes);
	json_decref(rows);
	return changes;
}

json_t *score_changes_find(struct semester *t, struct err *e)
{
	return compare(t, false, e);
}

json_t *score_changes_find_all(struct semester *t, struct err *e)
{
	return compare(t, true, e);
}

/* --- the log --- */

static int store_scores(struct semester *t, const struct student *s, struct err *e)
{
	const char *person = ledger_json_text(&t->arena, s->person);
	int rc = 0;
	for (size_t lab = 0; lab < t->labs_n && rc == 0; lab++) {
		if (!*score_text(t, &s->lab[lab]))
			continue;
		json_t *basis = basis_of(t, &s->lab[lab]);
		rc = gradebook_run(t->ledger.book, "INSERT INTO scores VALUES(?, ?, ?, ?, 0)",
			SQL_TEXTS(person, t->lab[lab].name, score_text(t, &s->lab[lab]), ledger_json_text(&t->arena, basis)), e);
		json_decref(basis);
	}
	return rc;
}

int score_changes_set_baseline(struct semester *t, struct err *e)
{
	int rc = gradebook_run(t->ledger.book, "DELETE FROM scores; "
		"DELETE FROM facts WHERE kind = 'local' AND key = '" ONLY_POINTS "'", NULL, 0, e);
	for (size_t i = 0; i < t->students_n && rc == 0; i++)
		rc = store_scores(t, &t->student[i], e);
	return rc;
}

json_t *score_changes_log(struct semester *t, struct err *e)
{
	return semester_select(t, "SELECT datetime(c.recorded) AS recorded, person, student, "
		"lab, old, new, reason, '' || number AS run FROM changes c LEFT JOIN runs ON id = c.run "
		"ORDER BY c.recorded, c.rowid", NULL, 0, e);
}

json_t *score_changes_mark_held(struct semester *t, const json_t *changes)
{
	json_t *marked = semester_own(t, json_deep_copy(changes)), *seen = semester_object(t);
	for (size_t i = json_array_size(marked); i-- > 0;) {
		json_t *change = json_array_get(marked, i);
		if (json_is_string(json_get(change, "person")))
			ledger_parse_member(change, "person");
		const struct student_lab *s = semester_find_work(t, change);
		const char *key = s && s->hold_codes ? semester_printf(t, "%p", (const void *)s) : NULL;
		if (!key || json_get(seen, key))
			continue;
		keys_add(seen, key);
		json_object_set_new(change, "new", json_sprintf("%s (held)", json_text(change, "new")));
	}
	return marked;
}

static int write_log(struct semester *t, struct err *e)
{
	static const char *const columns[] = { "recorded", "student", "lab", "old", "new", "reason", "run" };
	const json_t *log = score_changes_mark_held(t, score_changes_log(t, e));
	struct buf b = BUF_EMPTY;
	if (!log)
		return -1;
	buf_str(&b, "time_utc,student,assignment,from,to,reason,run\n");
	json_t *change;
	list_foreach(log, change)
		for (size_t k = 0; k < ARRAY_LEN(columns); k++) {
			csv_add_field(&b, json_text(change, columns[k]));
			buf_char(&b, k + 1 < ARRAY_LEN(columns) ? ',' : '\n');
		}
	return forms_write(t->ledger.folder, "changes.csv", &b, e);
}

int score_changes_commit(struct semester *t, const json_t *changes, struct err *e)
{
	struct gradebook *book = t->ledger.book;
	const json_t *c;
	int rc = gradebook_begin(book, e) == 0 ? score_changes_set_baseline(t, e) : -1;
	if (rc == 0 && json_array_size(changes))
		rc = grade_run_give_number(&t->ledger, e);
	for (size_t i = 0; rc == 0 && (c = json_array_get(changes, i)); i++)
		rc = gradebook_run(book,
			"INSERT OR IGNORE INTO changes VALUES(strftime('%Y-%m-%d %H:%M:%f'), ?, ?, ?, ?, ?, ?, ?)",
			SQL_TEXTS(ledger_json_text(&t->arena, json_get(c, "person")), json_text(c, "student"), json_text(c, "lab"),
			json_text(c, "old"), json_text(c, "new"), json_text(c, "reason"), t->ledger.run), e);
	return gradebook_end(book, rc, e) == 0 ? write_log(t, e) : -1;
}

void score_change_print(struct buf *b, const json_t *change)
{
	const char *old = json_text(change, "old"), *new = json_text(change, "new");
	buf_printf(b, "%s from %s to %s: %s", json_text(change, "lab"), *old ? old : "no score", *new ? new : "no score",
		json_text(change, "reason"));
}
