#include "cmd_grade.h"

#include <strings.h>
#include <sys/param.h>
#include <sys/stat.h>

#include "base/wall_clock.h"
#include "grade/canvas/canvas.h"
#include "grade/intake/people/identity.h"
#include "grade/intake/people/roster.h"
#include "grade/score/semester_teams.h"

static void set_excuse(struct grade_session *s, json_t *row, const char *lab, const char *excuse)
{
	json_object_set_new(row, arena_printf(&s->class.arena, ROSTER_EXCUSED "%s", lab), json_string(excuse));
}

static void set_entered(struct grade_session *s, json_t *row, const char *lab, const char *score)
{
	json_object_set_new(row, arena_printf(&s->class.arena, ROSTER_ENTERED "%s", lab), json_string(score));
}

/* While anonymous grades are unposted, Canvas's gradebook has N/A for everyone. */
static bool is_hidden(const json_t *roster, const char *column)
{
	for (size_t i = 0; i < json_array_size(roster); i++)
		if (strcasecmp(person_get(json_array_get(roster, i), column), "N/A") != 0)
			return false;
	return true;
}

static const char *excuse_in_cell(const char *cell)
{
	if (strcasecmp(cell, "N/A") == 0)
		return ROSTER_NOT_ASSIGNED;
	return strcasecmp(cell, "EX") == 0 ? "yes" : "";
}

/* A total shows whether a score was entered, but not which of its labs is excused. */
static void note_cells(struct grade_session *s, const char *lab, const char *title, bool is_total)
{
	const char *column = arena_printf(&s->class.arena, ROSTER_SCORE "%s", title);
	json_t *row;
	if (is_hidden(s->in.roster, column))
		return;
	for (size_t i = 0; (row = json_array_get(s->in.roster, i)); i++)
		if (json_get(row, column)) {
			if (!is_total)
				set_excuse(s, row, lab, excuse_in_cell(person_get(row, column)));
			set_entered(s, row, lab, person_get(row, column));
		}
}

/* An export has no date of its own. A file from the future would outrank all later ones. */
static void note_saved(struct grade_session *s, const struct roster_score *scores)
{
	struct arena *a = &s->class.arena;
	struct stat file;
	int64_t saved_ns = wall_clock_ns();
	if (stat(s->o.roster, &file) == 0)
		saved_ns = MIN(saved_ns, timespec_ns(file.st_mtim));
	const char *saved = arena_printf(a, "%lld", (long long)saved_ns);
	json_t *row;
	for (size_t i = 0; (row = json_array_get(s->in.roster, i)); i++) {
		if (json_get(row, "moodle_id"))
			person_set(row, ROSTER_SAVED "grade", saved);
		for (const struct roster_score *score = scores; score->name; score++)
			if (json_get(row, arena_printf(a, ROSTER_SCORE "%s", score->name)))
				person_set(row, arena_printf(a, ROSTER_SAVED ROSTER_SCORE "%s", score->name), saved);
	}
}

const char *grade_own_column(const struct grade_session *s, const char *lab)
{
	return json_get_string(json_get(json_get(s->kept, "by_labs"), lab), "assignment", lab);
}

static struct roster_score own_score(const struct grade_session *s, const char *lab)
{
	const char *name = grade_own_column(s, lab);
	const struct assignment *a = s->o.course && name == lab ? course_assignment(s->o.course, lab) : NULL;
	return (struct roster_score){ name, a ? a->title : NULL };
}

/* Without --labs, the roster is stored for the whole term, so the columns of all earlier runs are read too. */
int grade_read_roster(struct grade_session *s, struct err *e)
{
	const struct grade_options *o = &s->o;
	struct arena *a = &s->class.arena;
	struct file_list labs = { 0 }, totals = { 0 };
	const char *list;
	json_t *options;
	json_object_foreach(o->labs_recalled ? json_get(s->kept, "by_labs") : NULL, list, options) {
		if (json_get(options, "assignment") && strchr(list, ','))
			file_list_add(a, &totals, json_text(options, "assignment"));
		for (char *rest = arena_printf(a, "%s", list); rest;)
			file_list_add(a, &labs, strsep(&rest, ","));
	}
	for (size_t i = 0; o->labs_recalled && o->course && i < o->course->n; i++)
		file_list_add(a, &labs, o->course->assignments[i].name);
	for (int i = 0; i < o->labs_n && !o->assignment; i++)
		file_list_add(a, &labs, o->labs[i]->id);
	if (o->assignment)
		file_list_add(a, &totals, o->assignment);
	struct roster_score *scores = arena_zero(a, (labs.n + totals.n + 1) * sizeof *scores);
	for (size_t i = 0; i < labs.n + totals.n; i++)
		scores[i] = i < labs.n ? own_score(s, labs.path[i]) : (struct roster_score){ .name = totals.path[i - labs.n] };
	if (!(s->in.roster = roster_read(o->roster, scores, s->class.warnings, e)))
		return -1;
	note_saved(s, scores);
	for (size_t i = 0; i < labs.n; i++)
		note_cells(s, labs.path[i], scores[i].name, false);
	/* A total says nothing about its labs, unless they were handed in together. */
	for (int i = 0; o->assignment && i < o->labs_n && (o->labs_n == 1 || !(o->merge || o->recompute)); i++)
		note_cells(s, o->labs[i]->id, o->assignment, o->labs_n > 1);
	return 0;
}

/* Every field is set, so that it replaces what an earlier run has stored. */
static json_t *facts_of(struct grade_session *s, struct canvas_assignment *a, const json_t *submission)
{
	int64_t group = canvas_group_id(a, submission);
	bool is_never_due = canvas_is_never_due(a, submission);
	json_t *facts = json_pack("{s:s, s:s, s:s, s:s, s:s, s:s, s:s, s:o}",
		"extension", is_never_due ? json_text(submission, "submitted_at") : canvas_extension(a, submission),
		ROSTER_CANVAS_TEAM, group ? arena_printf(&a->canvas.arena, "%lld", (long long)group) : "",
		ROSTER_CANVAS_TEAM_NAME, group ? canvas_group_name(a, submission) : "",
		ROSTER_CANVAS_SHARED, group && canvas_grades_groups_together(a) ? "yes" : "",
		ROSTER_CANVAS_FILES, canvas_has_groups(a) ? canvas_uploads(a, submission) : "",
		ROSTER_CANVAS_DUE, json_text(submission, "cached_due_date"),
		ROSTER_CANVAS_NEVER_DUE, is_never_due ? "yes" : "",
		ROSTER_CANVAS_ATTEMPTS, canvas_attempts(a, submission));
	double score = json_get_int(submission, "attempt", 0) ? 0 : canvas_submission_score(submission);
	const char *entered = score > 0 ? arena_printf(&a->canvas.arena, "%.9g", score) : "";
	for (int lab = 0; lab < s->o.labs_n; lab++) {
		set_excuse(s, facts, s->o.labs[lab]->id, json_is_true(json_get(submission, "excused")) ? "yes" : "");
		set_entered(s, facts, s->o.labs[lab]->id, entered);
	}
	return facts;
}

/* {"url": TEXT, "uploads": {ID: true}, "listed": the whole class list, "rows": each roster row's facts}; owned. */
static json_t *read_facts(struct grade_session *s, struct canvas_assignment *a)
{
	json_t *rows = json_array(), *uploads = json_object(), *value;
	const char *id;
	json_object_foreach(a->by_file, id, value)
		json_object_set_new(uploads, id, json_true());
	for (size_t i = 0; (value = json_array_get(s->in.roster, i)); i++) {
		const json_t *submission = canvas_listed_submission(a, canvas_address_of(value));
		json_array_append_new(rows, submission ? facts_of(s, a, submission) : json_object());
	}
	return json_pack("{s:o, s:o, s:o*, s:o}", "url", json_string_nocheck(a->canvas.url), "uploads", uploads,
		"listed", a->is_listed && a->sees_all ? canvas_class_list(a) : NULL, "rows", rows);
}

int grade_read_canvas(struct grade_session *s, struct err *e)
{
	const struct grade_options *o = &s->o;
	bool needs_times = canvas_times_is_url(o->times);
	if (!needs_times && (!o->push || !*o->token))
		return 0;
	struct canvas_assignment a;
	struct err why = { "" };
	if (canvas_assignment_read(&a, needs_times ? o->times : o->push, o->token, &why) == 0) {
		if (needs_times)
			s->in.times = canvas_times_read(&a, s->class.identities, s->class.warnings, &why);
		if (!o->roster)
			s->in.roster = canvas_class_list(&a);
		s->in.roster_is_default = !o->roster;
		if (!a.unread && (o->labs_n == 1 || s->class.n))
			s->canvas_facts = read_facts(s, &a);
	}
	canvas_assignment_done(&a);
	return needs_times && !s->in.times ? err_set(e, "%s", why.text) : 0;
}

/* Those of the download, and of the named labs' entries; owned. */
static json_t *submitted_identities(const struct grade_session *s, const json_t *entries)
{
	json_t *identities = json_object(), *entry;
	json_object_update(identities, s->class.identities);
	for (size_t i = 0; (entry = json_array_get(entries, i)); i++)
		if (json_get(s->labs, json_text(entry, "lab")))
			json_object_set_nocheck(identities, json_text(entry, "who"),
				json_get(json_get(entry, "facts"), "identity"));
	return identities;
}

/* Otherwise the list is another course's, or the work is anonymous. */
static bool lists_most_submitters(const struct grade_session *s, const json_t *entries)
{
	struct person_index listed = person_index_new();
	json_t *identities = submitted_identities(s, entries), *item;
	const char *who;
	size_t found = 0;
	for (size_t i = 0; (item = json_array_get(s->in.roster, i)); i++)
		person_index_put(&listed, PERSON_NONE, item);
	json_object_foreach(identities, who, item)
		found += person_index_find(&listed, identity_person(item, 0)) != PERSON_NONE;
	bool most = found && 2 * found >= json_object_size(identities);
	person_index_done(&listed);
	json_decref(identities);
	return most;
}

/* Beside a roster without Canvas's IDs, the list could add each student a second time. */
static bool are_from_canvas(json_t *rosters)
{
	const char *lab;
	json_t *roster;
	json_object_foreach(rosters, lab, roster)
		if (json_array_size(roster) && !json_get(json_array_get(roster, 0), "canvas_id"))
			return false;
	return true;
}

/* Otherwise the address is that of another assignment, or the work is anonymous. Work that did not come from Canvas
 * has no uploads to compare, so it fits unless other labs were pushed there. */
static bool facts_fit(struct grade_session *s, const json_t *entries, const json_t *local)
{
	json_t *identities = submitted_identities(s, entries), *identity;
	const char *who;
	bool has_uploads = false, has_match = false, is_anonymous = false;
	json_object_foreach(identities, who, identity) {
		const char *upload = canvas_upload_of(&s->class.arena, identity);
		has_uploads |= *upload != '\0';
		has_match |= json_get(json_get(s->canvas_facts, "uploads"), upload) != NULL;
		is_anonymous |= json_get(identity_person(identity, 0), "anonymous_id") != NULL;
	}
	json_decref(identities);
	const json_t *pushed = json_get(local,
		arena_printf(&s->class.arena, FACT_PUSHED "%s", json_text(s->canvas_facts, "url")));
	bool has_other_lab = false;
	for (size_t i = 0; i < json_array_size(pushed); i++)
		has_other_lab |= !json_get(s->labs, json_string_value(json_array_get(pushed, i)));
	return !is_anonymous && (has_uploads ? has_match : !has_other_lab);
}

/* The Canvas IDs of these people, as keys; owned. */
static json_t *canvas_ids(const json_t *people)
{
	json_t *ids = json_object(), *person;
	for (size_t i = 0; (person = json_array_get(people, i)); i++)
		json_object_set_nocheck(ids, person_get(person, "canvas_id"), person);
	return ids;
}

static bool is_unlisted(const json_t *listed, const json_t *person)
{
	return json_get(person, "canvas_id") && !json_get(listed, person_get(person, "canvas_id"));
}

/* A lab's own row also has the student's uploads, which keep them in their team. */
static void add_stored_rows(struct grade_session *s, json_t *rosters, const json_t *listed, bool of_named_labs)
{
	json_t *present = canvas_ids(s->in.roster), *roster, *row;
	const char *lab;
	json_object_foreach(rosters, lab, roster)
		for (size_t i = 0; (row = json_array_get(roster, i)); i++) {
			if (of_named_labs == !json_get(s->labs, lab) || !is_unlisted(listed, row) || !is_unlisted(present, row))
				continue;
			json_array_append_new(s->in.roster, of_named_labs ? json_copy(row) : person_general(row));
			json_object_set_nocheck(present, person_get(row, "canvas_id"), row);
		}
	json_decref(present);
}

/* Canvas lists neither those who have left the course, nor those to whom the work was not assigned. */
static void note_unlisted(struct grade_session *s, json_t *rosters)
{
	json_t *listed = canvas_ids(json_get(s->canvas_facts, "listed")), *row;
	if (json_object_size(listed)) {
		add_stored_rows(s, rosters, listed, true);
		add_stored_rows(s, rosters, listed, false);
		for (size_t i = 0; (row = json_array_get(s->in.roster, i)); i++)
			for (int lab = 0; is_unlisted(listed, row) && lab < s->o.labs_n; lab++)
				set_excuse(s, row, s->o.labs[lab]->id, ROSTER_NOT_ASSIGNED);
	}
	json_decref(listed);
}

int grade_check_class_list(struct grade_session *s, struct err *e)
{
	if (!s->in.roster_is_default && !s->canvas_facts)
		return 0;
	json_t *entries = ledger_entries(&s->ledger, e), *rosters = ledger_facts(&s->ledger, "roster", e);
	json_t *local = ledger_facts(&s->ledger, FACT_LOCAL, e);
	int rc = entries && rosters && local ? 0 : -1;
	if (s->in.roster_is_default && (!are_from_canvas(rosters) || !lists_most_submitters(s, entries))) {
		json_decref(s->in.roster);
		s->in.roster = NULL;
	}
	if (s->canvas_facts && (!s->in.roster || !facts_fit(s, entries, local))) {
		json_decref(s->canvas_facts);
		s->canvas_facts = NULL;
	}
	const json_t *rows = json_get(s->canvas_facts, "rows");
	for (size_t i = 0; i < json_array_size(rows); i++)
		json_object_update(json_array_get(s->in.roster, i), json_array_get(rows, i));
	note_unlisted(s, rosters);
	json_decref(entries);
	json_decref(rosters);
	json_decref(local);
	return rc;
}
