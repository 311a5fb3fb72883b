#include "student_doubts.h"

#include "grade/intake/records.h"
#include "grade/score/adjustments.h"
#include "grade/score/decisions.h"
#include "grade/score/grade_runs.h"
#include "grade/score/semester_attempts.h"
#include "grade/score/semester_scores.h"
#include "grade/score/semester_teams.h"

#define UNKNOWN_BUILD "an earlier release, which did not record its build"

#define format(c, ...) arena_printf(&(c)->term->arena, __VA_ARGS__)

/* `detail` may be NULL. */
static void note_key(struct student_case *c, const char *key, const char *detail)
{
	json_object_set_new_nocheck(c->found, key, detail ? json_string_nocheck(detail) : json_null());
}

/* A confirmation lasts as long as the `facts`, which are hashed because they can name a student. */
static void note_facts(struct student_case *c, const char *facts, const char *detail)
{
	note_key(c, format(c, "%s %s %s", c->term->lab[c->lab].name, c->rule->advice.code,
		ledger_hash(&c->term->arena, facts)), detail);
}

/* The same, for facts that other students may have too. */
static void note(struct student_case *c, const char *facts, const char *detail)
{
	note_facts(c, format(c, "%s %s %s", student_id(c->student), facts, detail ? detail : ""), detail);
}

/* The attempt whose tests give the score; NULL if there is none, or the instructor has set the score. */
static const struct attempt *tested_attempt(const struct student_lab *s)
{
	return s->scored && s->counted && !s->counted->stale && !adjustment_of(s, "score") ? s->counted : NULL;
}

/* --- different builds --- */

static const char *build_of(const struct attempt *a)
{
	return json_get_string(a->entry, "build", UNKNOWN_BUILD);
}

const char *standard_build(const struct semester *t, size_t lab)
{
	const struct attempt *last = NULL;
	students_foreach(t, s) {
		const struct attempt *a = tested_attempt(&s->lab[lab]);
		if (a && strcmp(build_of(a), gradebook_build()) == 0)
			return build_of(a);
		if (a && (!last || a > last))
			last = a;
	}
	return last ? build_of(last) : "";
}

/* The key of the doubt about a score's build; NULL if there is none. */
static const char *build_doubt(struct semester *t, const struct student_lab *s, const char *standard)
{
	const struct attempt *a = tested_attempt(s);
	if (!a || strcmp(build_of(a), standard) == 0)
		return NULL;
	return semester_printf(t, "%s build %s %s", t->lab[a->lab].name, attempt_id(a), build_of(a));
}

int export_check_mixes_builds(struct semester *t, size_t lab, struct err *e)
{
	const json_t *confirmed = semester_facts(t, FACT_CONFIRMED, e);
	const char *standard = standard_build(t, lab);
	for (size_t i = 0; confirmed && i < t->students_n; i++) {
		const char *key = build_doubt(t, &t->student[i].lab[lab], standard);
		if (key && !json_get(confirmed, key))
			return 1;
	}
	return confirmed ? 0 : -1;
}

static void other_build(struct student_case *c)
{
	const char *key = c->term->untested ? NULL : build_doubt(c->term, c->in, c->build);
	if (!key)
		return;
	const char *build = build_of(c->in->counted);
	c->other_build = !c->other_build || strcmp(c->other_build, build) == 0 ? build : "other builds";
	c->problem = format(c, "different builds may give the same code different scores. Other work was graded "
		"by %s, but these by %s", c->build, c->other_build);
	note_key(c, key, NULL);
}

/* --- downloads of unchanged starters --- */

static bool is_starter(const json_t *entry)
{
	const json_t *notes = json_get(entry, "notes");
	json_t *note;
	list_foreach(notes, note)
		if (record_int(note, "kind") & NOTE_STARTER)
			return true;
	return false;
}

/* A few students never begin. But if most of a download is unchanged, it is probably that of another assignment. */
static void starters(struct student_case *c)
{
	const struct attempt *a = tested_attempt(c->in);
	const json_t *entry;
	size_t all = 0, unchanged = 0;
	if (!a || c->term->untested || !is_starter(a->entry))
		return;
	list_foreach(c->term->entries, entry)
		if (records_agree(entry, a->entry, "lab") &&
		    records_agree(entry, attempt_first_entry(a), "run")) {
			all++;
			unchanged += is_starter(entry);
		}
	if (unchanged < 2 || 2 * unchanged <= all)
		return;
	note_key(c, format(c, "%s starter %s", c->term->lab[c->lab].name, attempt_id(a)), NULL);
	c->needed = a->current ? CONFIRM_DOWNLOAD : CONFIRM_ALL;
	c->runs = semester_object(c->term);
	list_foreach(a->entries, entry)
		keys_add(c->runs, json_text(entry, "run"));
}

/* --- work without one score --- */

static void two_submissions(struct student_case *c)
{
	const struct attempt *rival = c->in->scored ? semester_rival_attempt(c->in) : NULL;
	if (rival)
		note_key(c, "", format(c, "\"%s\" and \"%s\"", rival->who, c->in->counted->who));
}

static void renamed_work(struct student_case *c)
{
	const struct attempt *a = tested_attempt(c->in), *renamed = a ? a->new_name : NULL;
	for (size_t i = 0; renamed && i < c->in->attempts_n; i++)
		if (c->in->attempt[i] == renamed)
			return;
	if (renamed)
		note(c, attempt_id(a), format(c, "now \"%s\"", renamed->who));
}

/* Work with a problem has a counted attempt only if its results are stale. */
static void stale_results(struct student_case *c)
{
	if (c->in->problem && c->in->counted)
		note_key(c, "", NULL);
}

/* Work that the current run could not grade is listed with its reason (fails_run). Work that an earlier run could not
 * grade has failed that run. */
static void ungraded_work(struct student_case *c)
{
	if (c->in->problem && !c->in->counted && !c->row->fails_run)
		note_key(c, "", NULL);
}

/* A total needs all of its labs. */
static void incomplete_total(struct student_case *c)
{
	if (c->gets_total && c->in->scored && !c->row->incomplete && !c->row->exempt &&
	    c->row->assigned_n < c->results->assigned_n)
		note_key(c, format(c, "%s omitted %s", c->term->lab[c->lab].name,
			c->in->counted ? attempt_id(c->in->counted) : ""), NULL);
}

/* --- the groups of a roster --- */

/* From position `i` on, the next other member of the student's group in the roster, if `teams` applies. */
static const struct student_lab *next_groupmate(const struct student_case *c, int teams, size_t *i)
{
	bool applies = c->term->course && (int)c->term->lab[c->lab].assignment->teams == teams && c->in->scored &&
		team_is_from_roster(c->in) && !adjustment_of(c->in, "score");
	while (applies && *i < c->term->students_n) {
		const struct student_lab *other = &c->term->student[(*i)++].lab[c->lab];
		if (other != c->in && other->team && strcmp(other->team, c->in->team) == 0)
			return other;
	}
	return NULL;
}

/* The groups came later, so they are probably those of another assignment. */
static bool was_graded_alone(const struct student_lab *s)
{
	return s->attempts_n && !json_get(json_array_get(s->attempt[0]->people, 0), "group");
}

/* Work that already has its owners leaves nothing open. Marks without work may lack a partner's points. */
static void undeclared_teams(struct student_case *c)
{
	const struct student_lab *other;
	for (size_t i = 0; (other = next_groupmate(c, TEAMS_UNDECLARED, &i));)
		if ((c->in->counted ? c->in->counted->members_n == 1 : other->attempts_n > 0) &&
		    !(was_graded_alone(c->in) && was_graded_alone(other)))
			note(c, "", NULL);
}

static void split_team(struct student_case *c)
{
	const struct attempt *a = c->in->counted;
	const struct student_lab *other;
	for (size_t i = 0; a && !a->next_copy && (other = next_groupmate(c, TEAMS_YES, &i));)
		if (other->counted && other->counted != a &&
		    other->counted->earned * late_share(other->late) != a->earned * late_share(c->in->late))
			note(c, attempt_id(a), NULL);
}

/* --- what people have entered (decisions.h) --- */

static void note_rewording(void *ctx, const char *old, const char *new)
{
	struct student_case *c = ctx;
	note_facts(c, format(c, "%s\n%s", old, new), format(c, "\"%s\" in place of \"%s\"", new, old));
}

static void rewordings(struct student_case *c)
{
	decisions_each_rewording(c->term, c->in, note_rewording, c);
}

/* `field` has the state of the disputes of one kind. */
static void note_disputes(struct student_case *c, const char *field)
{
	const char *key;
	json_t *dispute;
	json_object_foreach(c->disputes, key, dispute) {
		json_t *state = json_get(dispute, field);
		if (!state || !record_has(dispute, "lab", c->term->lab[c->lab].name) ||
		    semester_find_work(c->term, dispute) != c->in || !dispute_is_open(c->term, c->in, state))
			continue;
		if (json_get(dispute, "moved"))
			note(c, row_hash(c->term, state), json_text(dispute, "reason"));
		else
			note_facts(c, ledger_json_text(&c->term->arena, state),
				format(c, "otherwise %s", json_text(dispute, "reason")));
	}
}

static void disputes(struct student_case *c)
{
	note_disputes(c, "state");
}

static void moved_rows(struct student_case *c)
{
	note_disputes(c, "moved");
}

/* The decision that sets the whole score; or NULL. It settles what was known when it was entered, and nothing later. */
static const json_t *set_score(const struct student_case *c)
{
	return adjustment_of(c->in, "score") ? json_get(c->in->decisions, "score") : NULL;
}

static void note_after_score(struct student_case *c, const char *facts, const char *event)
{
	note(c, facts, format(c, "%s, and then %s", decision_text(c->term, set_score(c)), event));
}

static void entry_after_score(struct student_case *c)
{
	const char *subject;
	json_t *decision;
	json_object_foreach(set_score(c) ? c->in->decisions : NULL, subject, decision)
		if (entry_follows(json_get(decision, "entry"), set_score(c)) && !word_in(subject, "excused left"))
			note_after_score(c, subject, decision_text(c->term, decision));
}

/* Work that cannot be graded is a new attempt in every run, so the first one under its name stands for it. */
static void work_after_score(struct student_case *c)
{
	if (!set_score(c) || !c->in->attempts_n)
		return;
	const struct attempt *a = c->term->attempt;
	while (a->lab != c->lab || strcmp(a->who, c->in->attempt[0]->who) != 0)
		a++;
	a = c->in->counted ? attempt_first_as_good(c->in) : a;
	if (entry_follows(attempt_first_entry(a), set_score(c)))
		note_after_score(c, attempt_id(a), "new work");
}

static double maximum(const struct student_case *c)
{
	return grade_round(adjustments_points_possible(&c->term->lab[c->lab]));
}

static void points_after_score(struct student_case *c)
{
	const json_t *of = json_get(json_get(set_score(c), "entry"), "of");
	if (of && c->in->points > 0 && grade_round(json_number_value(of)) != maximum(c))
		note_after_score(c, "", format(c, "a maximum of %g in place of %g", maximum(c), json_number_value(of)));
}

/* "9 points, regraded to 9" would add 9. Rows that earlier releases accepted, which have no `of`, stay accepted. */
static void above_maximum(struct student_case *c)
{
	const char *subject;
	json_t *decision;
	json_object_foreach(grade_round(c->in->points) > maximum(c) ? c->in->decisions : NULL, subject, decision)
		if (json_get(json_get(decision, "entry"), "of") && word_in(json_text(decision, "item"), "adjustment score") &&
		    record_number(decision_row(decision), "points") > 0)
			note(c, "", decision_text(c->term, decision));
}

#define ADJUST "--adjust FILE"
#define KEEP "To keep these scores"
#define SET_AGAIN "Withdraw the `score` row, or give it new points", ADJUST, KEEP
#define GRADE_AGAIN "Set the scores with --adjust, or pass the download again", "DOWNLOAD"

const struct student_rule student_rules[] = {
	{ other_build, "a different build of dlab graded other work",
	  { "Their results were reused. To test them with this build, grade their download a second time", "DOWNLOAD",
	  "To keep their scores", .code = "other-build" }, false },
	{ starters, "most submissions in the download are the unchanged starter",
	  { .confirm = "To keep their scores", .code = "starters" }, false },
	{ undeclared_teams, "the roster has groups, but the course does not say whether they are teams",
	  { "In course.txt, write `teams: yes` or `teams: no` below the assignment.", .confirm = KEEP,
	  .code = "unknown-group" }, false },
	{ split_team, "the members of a team have handed in different work, which earns different scores",
	  { "Name the work that counts after the team, and grade it", "SUBMISSION", KEEP,
	  .code = "other-submitter" }, false },
	{ renamed_work, "a name has left the download, and its files are now under another name",
	  { "If the old name is another student's, grade their own work, or set their `score` with --adjust. If it was "
	  "misspelled", "--join OLD,NEW", "If both students handed in these files", .code = "other-submitter" }, false },
	{ rewordings, "an adjustment has a new reason, and could be a correction or a second adjustment",
	  { "If it replaces the old one, pass a row with the old reason and the points \"withdrawn\"", ADJUST,
	  "To count both", .code = "new-reason" }, false },
	{ moved_rows, "a row has moved to another student, but deleting the old row has not cancelled it",
	  { "If it was a mistake, pass the old row with the points \"withdrawn\", or with 0 days in --times", ADJUST,
	  "To count it for both students", .code = "new-reason" }, false },
	{ disputes, "two files or merged folders disagree, and the later entry counts for now",
	  { "Enter the right points in a new file, or the right time with --times", ADJUST,
	  "If the later entry is right", .code = MERGE_CONFLICT }, false },
	{ entry_after_score, "an entry has no effect, because an earlier row sets the whole score",
	  { SET_AGAIN, .code = MERGE_CONFLICT }, false },
	{ work_after_score, "work has arrived since the score was set by hand",
	  { SET_AGAIN, .code = "later-attempt" }, false },
	{ points_after_score, "the assignment's points have changed since the score was set by hand",
	  { SET_AGAIN, .code = "other-maximum" }, false },
	{ above_maximum, "an entry takes the score above the maximum",
	  { "Points without an item are added. To set a score, withdraw the row and use the item `score`", ADJUST,
	  "If it is extra credit", .code = "other-maximum" }, false },
	{ two_submissions, "two submissions in one download belong to the same student",
	  { "Choose an attempt with --adjust, or grade the right one alone", "SUBMISSION" }, false },
	{ stale_results, "the tests have changed since some work was graded, or one of them had no reliable verdict",
	  { GRADE_AGAIN }, true },
	{ ungraded_work, "some work of an earlier run is not graded; index.html has the reasons",
	  { GRADE_AGAIN, .is_expected = true }, true },
	{ incomplete_total, "some students have a score for it, but no work for another exported lab",
	  { "To export it alone", "", "To leave them out", .code = "missing-work" }, true },
	{ 0 },
};
