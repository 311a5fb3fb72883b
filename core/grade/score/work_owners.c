#include "semester_update.h"

#include "grade/intake/moodle_worksheet.h"
#include "grade/intake/people/identity.h"
#include "grade/intake/people/person_name.h"
#include "grade/intake/records.h"
#include "lateness.h"
#include "semester_attempts.h"
#include "semester_teams.h"

/* Marks a row of Moodle's worksheet in which an earlier group was restored. */
#define KEPT_TEAM "kept_team"

struct comparison {
	struct semester *earlier; /* the term without this run's download and roster */
	size_t lab;
	const json_t *roster;
	bool has_teams;          /* the lab is graded, and its groups are not sections */
	json_t *teams_with_work; /* maps each team (team_of_row) to whether its members share a submission */
};

static bool has_groups(const json_t *roster)
{
	json_t *row;
	list_foreach(roster, row)
		if (json_get(row, "group"))
			return true;
	return false;
}

/* The term needs semester_done even after an error. */
static int open_earlier_term(struct semester *earlier, struct err *e)
{
	if (semester_open(earlier, e) != 0)
		return -1;
	for (size_t i = json_array_size(earlier->entries); i-- > 0;)
		if (record_has(json_array_get(earlier->entries, i), "run", earlier->ledger.run))
			json_array_remove(earlier->entries, i);
	if (semester_rosters_load(earlier, &(struct semester_inputs){ 0 }, e) != 0)
		return -1;
	semester_attempts_find(earlier);
	return lateness_resolve(earlier, e);
}

/* "" without a group. */
static const char *team_key(const struct comparison *c, const json_t *row)
{
	const char *team = team_of_row(c->earlier, row);
	return team ? team : "";
}

/* Empty if the student is new. */
static const struct student_lab *earlier_work(const struct comparison *c, const json_t *row)
{
	static const struct student_lab none;
	json_t *person = semester_own(c->earlier, json_deep_copy(row));
	person_set(person, "scope", c->earlier->lab[c->lab].name);
	size_t at = person_index_find(&c->earlier->index, person);
	return at == PERSON_NONE ? &none : &c->earlier->student[at].lab[c->lab];
}

/* Teammates share an extension as they share work, so their scores depend on both. */
static bool affects_teammates(const struct student_lab *s)
{
	return s->attempts_n || s->extension.at_s;
}

static void find_teams_with_work(struct comparison *c)
{
	if (c->lab == c->earlier->labs_n || !json_object_size(c->earlier->lab[c->lab].latest))
		return;
	for (size_t i = 0; i < c->earlier->students_n; i++) {
		const struct student_lab *s = &c->earlier->student[i].lab[c->lab];
		const char *team = s->team ? team_key(c, s->roster_row) : "";
		c->has_teams |= *team != '\0';
		if (*team && affects_teammates(s) && (s->attempts_n || !json_get(c->teams_with_work, team)))
			json_object_set_new_nocheck(c->teams_with_work, team,
				json_boolean(s->attempts_n && s->attempt[0]->members_n > 1));
	}
}

/* Someone without a group is a team of one. */
static bool are_teammates(const struct comparison *c, const struct student_lab *a, const struct student_lab *b)
{
	const char *team = team_key(c, a->roster_row);
	return a == b || (*team && strcmp(team, team_key(c, b->roster_row)) == 0);
}

/* The same members may get an unused name, unless the old one is what links them to their submission. Moodle renames
 * that too. A student whom the roster lacks stays in their team, so all members must be listed. */
static bool is_renamed(const struct comparison *c, const struct student_lab *s, const json_t *row)
{
	const char *to = team_key(c, row);
	size_t unlisted = 0;
	if (!*to || (record_is(c->teams_with_work, team_key(c, s->roster_row)) && !json_get(row, "moodle_id")))
		return false;
	for (size_t i = 0; i < c->earlier->students_n; i++) {
		const struct student_lab *other = &c->earlier->student[i].lab[c->lab];
		if (strcmp(team_key(c, other->roster_row), to) == 0)
			return false;
		unlisted += are_teammates(c, s, other);
	}
	list_foreach(c->roster, row) {
		if (strcmp(team_key(c, row), to) != 0)
			continue;
		if (!are_teammates(c, s, earlier_work(c, row)))
			return false;
		unlisted--;
	}
	return !unlisted;
}

/* Only students on whom no score depends can form new teams, and only with each other. */
static bool moves_work(const struct comparison *c, const json_t *row)
{
	if (!c->has_teams)
		return false;
	const struct student_lab *s = earlier_work(c, row);
	const char *from = team_key(c, s->roster_row), *to = team_key(c, row);
	bool affects_work = affects_teammates(s) || json_get(c->teams_with_work, from) || json_get(c->teams_with_work, to);
	return strcmp(from, to) != 0 && affects_work && !is_renamed(c, s, row);
}

static void copy_field(json_t *row, const json_t *source, const char *field)
{
	json_object_del(row, field);
	json_object_set(row, field, json_get(source, field));
}

/* Moodle shows a group's time in the row of each current member. */
static json_t *with_earlier_team(const struct comparison *c, json_t *row)
{
	const json_t *earlier = earlier_work(c, row)->roster_row, *dated = earlier, *other;
	json_t *kept = json_copy(row);
	copy_field(kept, earlier, "group");
	if (!json_get(row, "moodle_id"))
		return kept;
	for (size_t i = 0; *team_key(c, earlier) && (other = json_array_get(c->roster, i)); i++)
		if (strcmp(team_key(c, other), team_key(c, earlier)) == 0)
			dated = other;
	copy_field(kept, dated, "submitted");
	copy_field(kept, dated, MOODLE_DELAY);
	person_set(kept, KEPT_TEAM, "yes");
	return kept;
}

static int release_entries(struct semester *t, size_t lab, struct err *e)
{
	json_t *entry;
	list_foreach(t->entries, entry) {
		if (!record_has(entry, "lab", t->lab[lab].name))
			continue;
		json_object_del(json_get(entry, "facts"), "people");
		if (ledger_revise(&t->ledger, entry, e) != 0)
			return -1;
	}
	return 0;
}

/* Appends the students whose rows were restored to `moved`. */
static json_t *restore_teams(const struct comparison *c, struct buf *moved)
{
	json_t *kept = json_array(), *row;
	list_foreach(c->roster, row) {
		bool moves = moves_work(c, row);
		json_array_append_new(kept, moves ? with_earlier_team(c, row) : json_incref(row));
		if (moves)
			buf_printf(moved, "%s%s", moved->n ? ", " : "", person_label(row));
	}
	return kept;
}

json_t *work_owners_keep(struct semester *t, size_t lab, json_t *roster, const json_t *stored,
	enum team_changes changes, struct err *e)
{
	bool names_teams = has_groups(roster) || json_get(json_array_get(roster, 0), "moodle_id");
	if (changes == TEAMS_UNCHECKED || !names_teams || !has_groups(stored))
		return roster;
	struct semester earlier = semester_quiet_copy(t);
	struct buf moved = BUF_EMPTY;
	json_t *kept = NULL;
	if (open_earlier_term(&earlier, e) == 0) {
		struct comparison c = { .earlier = &earlier, .lab = semester_lab_named(&earlier, t->lab[lab].name),
			.roster = roster, .teams_with_work = semester_object(&earlier) };
		find_teams_with_work(&c);
		kept = semester_own(t, restore_teams(&c, &moved));
	}
	if (moved.n && changes == TEAMS_CONFIRMED)
		kept = release_entries(t, lab, e) == 0 ? roster : NULL;
	else if (moved.n)
		warning_add(t->warnings, "%s: the roster changes the teams of %s, but graded work keeps its owners. If the "
			"earlier teams were wrong, repeat the command with --confirm " CHANGED_TEAMS, t->lab[lab].name,
			buf_cstr(&moved));
	buf_done(&moved);
	json_decref(earlier.warnings);
	semester_done(&earlier);
	return kept;
}

bool work_is_newcomers_copy(const struct semester *t, const struct attempt *a)
{
	const json_t *submitter = json_array_get(a->people, 0), *row;
	for (size_t i = 0; json_get(submitter, "unmatched") && (row = json_array_get(t->lab[a->lab].roster, i)); i++)
		if (json_get(row, KEPT_TEAM) && records_agree(row, submitter, "moodle_id") &&
		    name_is_within(person_get(row, "name"), person_get(submitter, "name")))
			return true;
	return false;
}
