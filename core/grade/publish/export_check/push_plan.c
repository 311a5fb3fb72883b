#include "push_plan.h"

#include <stdlib.h>

#include "base/array.h"
#include "grade/canvas/canvas.h"
#include "grade/intake/people/identity.h"
#include "grade/intake/people/roster.h"
#include "grade/intake/records.h"
#include "grade/publish/class_results.h"
#include "grade/score/adjustments.h"
#include "grade/score/lateness.h"
#include "grade/score/semester_attempts.h"
#include "grade/score/semester_scores.h"
#include "export_rules.h"

static struct arena *arena_of(struct push_plan *p)
{
	return &p->assignment.canvas.arena;
}

/* The download's identity of the work that the row has for an exported lab; or NULL. */
static const json_t *work_of(const struct push_plan *p, const struct student_result *row, size_t lab)
{
	const struct attempt *a = p->term->lab[lab].named ? student_shown_attempt(&row->student->lab[lab]) : NULL;
	return a ? a->identity : NULL;
}

/* The submissions in Canvas that have the row's files; or NULL. */
static const json_t *authors_of(struct push_plan *p, const struct student_result *row)
{
	const json_t *authors = NULL;
	for (size_t lab = 0; !authors && lab < p->term->labs_n; lab++)
		authors = canvas_authors(&p->assignment, work_of(p, row, lab));
	return authors;
}

static int64_t graded_attempt(struct push_plan *p, const struct student_result *row, const json_t *submission)
{
	const json_t *attempt = NULL;
	for (size_t lab = 0; row && !attempt && lab < p->term->labs_n; lab++)
		attempt = canvas_attempt_with(&p->assignment, submission, work_of(p, row, lab));
	return record_int(attempt, "attempt");
}

/* --- targets --- */

static struct push_target new_target(struct push_plan *p, const struct student_result *row, const json_t *submission)
{
	return (struct push_target){ .row = row, .submission = submission, .user = canvas_id(submission, "user_id"),
		.group = canvas_group_id(&p->assignment, submission), .attempt = graded_attempt(p, row, submission),
		.excused = record_is(submission, "excused"),
		.points = row ? grade_round(assignment_total(p->results, row->points)) : 0 };
}

static void add_target(struct push_plan *p, struct push_target t)
{
	ARENA_APPEND(arena_of(p), p->target, p->n, p->cap, t);
}

/* An anonymous submission is found by its files. After an error, the targets only name those who get nothing. */
static void add_people(struct push_plan *p, const struct student_result *row)
{
	const json_t *authors = authors_of(p, row);
	json_t *person;
	for (size_t i = 0; (person = identity_person(row->identity, i)); i++) {
		const struct canvas_address address = canvas_address_of(person);
		const json_t *submission = NULL;
		if (json_get(person, "anonymous_id") && json_array_size(authors) == 1)
			submission = json_array_get(authors, 0);
		else if (!*p->error.text)
			(void)canvas_find_submission(&p->assignment, address, &submission, &p->error);
		struct push_target t = new_target(p, row, submission);
		t.person = person;
		t.address = address;
		t.who = class_row_exported_name(p->term, row);
		if (identity_person(row->identity, 1))
			t.who = arena_printf(arena_of(p), "%s (%s)", t.who, person_display_name(person));
		add_target(p, t);
	}
}

static struct push_target new_member(struct push_plan *p, const struct student_result *row, const json_t *submission)
{
	struct push_target t = new_target(p, row, submission);
	const char *id = arena_printf(arena_of(p), "%lld", (long long)t.user);
	const char *name = json_get_string(json_get(submission, "user"), "name", NULL);
	t.address = (struct canvas_address){ "submissions/", "ID", id, "user_id" };
	const char *team = row ? class_row_exported_name(p->term, row) : "";
	t.who = arena_printf(arena_of(p), "%s (%s%s)", team, name ? "" : "Canvas ID ", name ? name : id);
	return t;
}

static struct push_target *target_of(const struct push_plan *p, const json_t *submission)
{
	targets_foreach(p, t)
		if (t->submission == submission)
			return t;
	return NULL;
}

/* The instructor has excused the student in the gradebook, whatever Canvas says. */
static bool has_excuse(struct push_plan *p, const json_t *submission)
{
	struct semester *t = p->term;
	json_t *person = semester_object(t);
	person_set(person, "canvas_id", arena_printf(arena_of(p), "%lld", (long long)canvas_id(submission, "user_id")));
	size_t student = person_index_find(&t->index, person);
	for (size_t lab = 0; student != PERSON_NONE && lab < t->labs_n; lab++)
		if (t->lab[lab].named && adjustment_excuse(&t->student[student].lab[lab]))
			return true;
	return false;
}

/* A student who has changed groups is an author of several submissions, of which their latest counts. */
static void add_authors(struct push_plan *p, const struct student_result *row)
{
	const json_t *authors = authors_of(p, row), *submission;
	list_foreach(authors, submission) {
		struct push_target t = new_member(p, row, submission), *known = target_of(p, submission);
		if (!known && !has_excuse(p, submission))
			add_target(p, t);
		else if (known && !known->person && t.attempt > known->attempt)
			*known = t;
	}
}

/* Canvas also gives a group's score to those who joined it later, whether or not they have work of their own. */
static void add_newcomers(struct push_plan *p)
{
	size_t known = p->n;
	const char *id;
	json_t *submission;
	json_object_foreach(p->assignment.submissions, id, submission) {
		int64_t group = target_of(p, submission) ? 0 : canvas_group_id(&p->assignment, submission);
		size_t i = 0;
		while (i < known && p->target[i].group != group)
			i++;
		if (group && i < known && !has_excuse(p, submission))
			add_target(p, new_member(p, record_int(submission, "attempt") ? NULL : p->target[i].row, submission));
	}
}

static bool has_exported_work(const struct push_plan *p, const struct student_result *row)
{
	return row->assigned_n || row->incomplete || student_is_exported(p->results, row);
}

static void add_targets(struct push_plan *p)
{
	const struct class_results *r = p->results;
	rows_foreach(r, row)
		if (has_exported_work(p, row))
			add_people(p, row);
	for (size_t i = 0; canvas_has_groups(&p->assignment) && i < r->n; i++)
		add_authors(p, &r->student[i]);
	if (canvas_grades_groups_together(&p->assignment))
		add_newcomers(p);
}

bool push_plan_is_usable(const struct push_plan *p)
{
	return !p->other_lab && !p->has_other_files && !p->assignment.unread && !*p->error.text;
}

bool push_target_is_ready(const struct push_plan *p, const struct push_target *t)
{
	return t->row && !t->held && student_is_exported(p->results, t->row);
}

/* --- the address --- */

static const char *address_key(const struct push_plan *p)
{
	return arena_printf(&p->term->arena, FACT_PUSHED "%s", p->assignment.canvas.url);
}

int push_plan_remember_address(const struct push_plan *p, struct err *e)
{
	const struct semester *t = p->term;
	json_t *labs = json_array();
	labs_foreach(t, lab)
		if (t->lab[lab].named)
			json_array_append_new(labs, json_string(t->lab[lab].name));
	return ledger_put_fact(&t->ledger, FACT_LOCAL, address_key(p), labs, e);
}

/* A total may gain assignments during the term. */
static void find_other_lab(struct push_plan *p, const json_t *local)
{
	const struct semester *t = p->term;
	const json_t *labs = json_get(local, address_key(p));
	const char *name;
	for (size_t i = 0; (name = list_text(labs, i)); i++) {
		size_t lab = semester_lab_named(t, name);
		if (lab == t->labs_n || !t->lab[lab].named)
			p->other_lab = name;
	}
}

static bool has_other_files(struct push_plan *p)
{
	bool from_canvas = false;
	rows_foreach(p->results, row) {
		if (authors_of(p, row))
			return false;
		labs_foreach(p->term, lab)
			from_canvas |= json_get(work_of(p, row, lab), "canvas") != NULL;
	}
	return from_canvas && json_object_size(p->assignment.by_file);
}

/* --- students who have left --- */

/* Names a student by their place in their first attempt; NULL if they have none. */
static const char *listed_key(struct push_plan *p, const struct push_target *t)
{
	size_t member = 0;
	while (identity_person(t->row->identity, member) != t->person)
		member++;
	labs_foreach(p->term, lab)
		if (p->term->lab[lab].named && t->row->student->lab[lab].attempts_n)
			return arena_printf(arena_of(p), "%s lists %s %zu", address_key(p),
				attempt_id(t->row->student->lab[lab].attempt[0]), member);
	return NULL;
}

/* Only Canvas gives out its IDs. A login or student number may be misspelled, so it must have been listed before. If
 * nobody is found, the address is probably that of another course. */
static int find_departures(struct push_plan *p, const json_t *local, struct err *e)
{
	bool found_any = json_get(local, address_key(p));
	targets_foreach(p, t)
		found_any |= t->submission != NULL;
	for (struct push_target *t = p->target; t < p->target + p->n && t->person; t++) {
		bool has_id = json_get(t->person, "canvas_id") || json_get(t->person, "anonymous_id");
		const char *key = has_id ? NULL : listed_key(p, t);
		bool was_listed = has_id || (key && json_get(local, key));
		t->has_left = p->assignment.sees_all && found_any && was_listed && !t->submission;
		if (key && !was_listed && t->submission &&
		    ledger_put_fact(&p->term->ledger, FACT_LOCAL, key, json_true(), e) != 0)
			return -1;
	}
	return 0;
}

/* --- all of it --- */

bool push_plan_shows_on_time(struct push_plan *p, const struct student_result *row, const struct student_lab *s)
{
	struct semester *term = p->term;
	for (const struct push_target *t = p->target; term->course && t < p->target + p->n; t++) {
		if (t->row != row || !t->submission)
			continue;
		int64_t due_s = canvas_own_due_s(t->submission), class_s = canvas_class_due_s(&p->assignment);
		if (due_s && due_s < (class_s ? class_s : term->lab[s->counted->lab].assignment->due.at_s))
			return false;
		struct attempt a = *s->counted;
		a.given = semester_own(term, canvas_times_of(&p->assignment, a.identity, t->submission));
		bool has_time = json_get(a.given, "submitted") || json_get(a.given, "days");
		return has_time && !late_has_cost(lateness_by_canvas(term, s, a, a.given));
	}
	return false;
}

static bool has_late_work(const struct push_plan *p)
{
	targets_foreach(p, t)
		if (record_is(t->submission, "late"))
			return true;
	return false;
}

/* Canvas's download names one member of each group. The others get this score, but it is not in their totals. */
static int note_unnamed_members(const struct push_plan *p, struct err *e)
{
	struct semester *term = p->term;
	size_t n = 0;
	targets_foreach(p, t)
		n += t->row && !t->person;
	for (const struct semester_lab *lab = term->lab; n && lab < term->lab + term->labs_n; lab++) {
		if (!lab->named || p->results->assigned_n != 1)
			continue;
		warning_add(term->warnings, "%s: Canvas's download names one member of each group, so term.csv lacks this "
			"score for %zu other member%s. Pass the download with a --roster whose Group column is spelled as in "
			"its file names", lab->name, n, n == 1 ? "" : "s");
		const char *key = semester_printf(term, FACT_UNNAMED_MEMBERS "%s", lab->name);
		return ledger_put_fact(&term->ledger, FACT_LOCAL, key, json_true(), e);
	}
	return 0;
}

int push_plan_read(struct push_plan *p, const char *url, const char *token, const struct class_results *r,
	struct err *e)
{
	struct err why = { "" };
	*p = (struct push_plan){ .results = r, .term = r->term };
	int rc = canvas_assignment_read(&p->assignment, url, token, &why);
	if (rc < 0)
		p->error = why;
	if (p->assignment.shows_nothing)
		warning_add(r->term->warnings, "Canvas did not list the submissions, so dlab may miss excuses, extensions and "
			"scores that were changed there: %s", why.text);
	add_targets(p);
	p->has_other_files = !*p->error.text && has_other_files(p);
	if (!*p->error.text && has_late_work(p)) {
		p->deducts = canvas_deducts_for_lateness(&p->assignment);
		p->policy_status = p->assignment.canvas.status;
	}
	const json_t *local = semester_facts(r->term, FACT_LOCAL, e);
	p->former_scores = local ? former_scores_find(r->term, local, semester_named_labs(r->term), e) : NULL;
	if (!p->former_scores || (!p->has_other_files && note_unnamed_members(p, e) != 0))
		return -1;
	find_other_lab(p, local);
	return p->assignment.is_listed && !*p->error.text && !p->has_other_files ? find_departures(p, local, e) : 0;
}

void push_plan_done(struct push_plan *p)
{
	if (p->results)
		canvas_assignment_done(&p->assignment);
}
