#include "semester_teams.h"

#include <ctype.h>

#include "base/file_list.h"
#include "grade/intake/moodle_worksheet.h"
#include "grade/intake/people/identity.h"
#include "grade/intake/people/roster.h"
#include "grade/intake/platform.h"
#include "grade/intake/records.h"

/* Maps strings to arrays of positions of attempts. */
static void index_add(struct semester *t, json_t *index, const char *key, const struct attempt *a)
{
	json_array_append_new(record_list(index, key), json_integer(a - t->attempt));
}

/* NULL after the last one. */
static struct attempt *listed_attempt(const struct semester *t, const json_t *list, size_t i)
{
	return i < json_array_size(list) ? &t->attempt[json_integer_value(json_array_get(list, i))] : NULL;
}

static bool is_in_lab(const struct attempt *a, size_t lab)
{
	return a->lab == lab && !a->dropped && a->members_n;
}

/* The student's attempts stay in the order of their first grading. */
static void add_member(struct semester *t, struct attempt *a, size_t student)
{
	struct student_lab *s = &t->student[student].lab[a->lab];
	size_t *member = arena_alloc(&t->arena, (a->members_n + 1) * sizeof *member);
	a->member = memcpy(member, a->member, a->members_n * sizeof *member);
	a->member[a->members_n++] = student;
	a->people = semester_own(t, json_copy(a->people));
	json_array_append(a->people, s->roster_row);
	s->attempt = (struct attempt **)arena_room(&t->arena, (void *)s->attempt, s->attempts_n, &s->attempts_cap,
		sizeof *s->attempt);
	size_t at = s->attempts_n++;
	for (; at > 0 && s->attempt[at - 1] > a; at--)
		s->attempt[at] = s->attempt[at - 1];
	s->attempt[at] = a;
}

static void link_copies(struct semester *t, json_t *index)
{
	const char *key;
	json_t *list;
	json_object_foreach(index, key, list) {
		size_t n = json_array_size(list);
		for (size_t i = 0; n > 1 && i < n; i++)
			listed_attempt(t, list, i)->next_copy = listed_attempt(t, list, (i + 1) % n);
	}
}

/* --- Canvas --- */

const char *canvas_upload_of(struct arena *a, const json_t *identity)
{
	const char *file = json_string_value(record_element(identity, "files", 0));
	struct platform_name name;
	bool is_upload = json_get(identity, "canvas") && file && platform_parse_canvas(a, path_name(file), &name);
	return is_upload ? name.attachment : "";
}

static bool has_any(const struct semester *t, const struct student_lab *s, const json_t *attempts)
{
	for (size_t i = 0; i < json_array_size(attempts); i++)
		for (size_t k = 0; k < s->attempts_n; k++)
			if (s->attempt[k] == listed_attempt(t, attempts, i))
				return true;
	return false;
}

/* A student who has changed groups has the uploads of both. Without times, the attempt that was graded last counts, so
 * an older upload is left out if it was graded after a newer one. */
static void join_uploads(struct semester *t, size_t student, size_t lab, const json_t *by_upload)
{
	const struct student_lab *s = &t->student[student].lab[lab];
	const struct attempt *newer = t->attempt + t->attempts_n;
	char *uploads = semester_printf(t, "%s", person_get(s->roster_row, ROSTER_CANVAS_FILES));
	for (const char *upload; (upload = strsep(&uploads, " "));) {
		const json_t *attempts = json_get(by_upload, upload);
		struct attempt *first = listed_attempt(t, attempts, 0), *a;
		bool is_out_of_order = first && first > newer;
		bool has_times = is_out_of_order && json_get(first->given, "submitted") && json_get(newer->given, "submitted");
		if (!first || (is_out_of_order && !has_times))
			continue;
		newer = is_out_of_order ? newer : first;
		if (has_any(t, s, attempts))
			continue;
		for (size_t i = 0; (a = listed_attempt(t, attempts, i)); i++)
			if (strcmp(a->who, first->who) == 0)
				add_member(t, a, student);
	}
}

static void find_canvas_teams(struct semester *t, size_t lab)
{
	json_t *by_upload = semester_object(t);
	attempts_foreach(t, a) {
		const char *upload = is_in_lab(a, lab) ? canvas_upload_of(&t->arena, a->identity) : "";
		if (*upload)
			index_add(t, by_upload, upload, a);
	}
	link_copies(t, by_upload);
	for (size_t i = 0; json_object_size(by_upload) && i < t->students_n; i++)
		join_uploads(t, i, lab, by_upload);
}

/* --- the groups of a roster --- */

/* An instructor may type "Team 1" and "team-1". */
static const char *folded(struct semester *t, const char *group)
{
	char *key = semester_printf(t, "%s", group), *end = key;
	for (const char *c = key; *c; c++)
		if (!strchr(" -_", *c))
			*end++ = (char)tolower((unsigned char)*c);
	*end = '\0';
	return key;
}

/* Moodle spells a group alike in each row. */
const char *team_of_row(struct semester *t, const json_t *person)
{
	const char *group = person_get(person, "group");
	if (!*group || moodle_explains_missing_group(person))
		return NULL;
	if (json_get(person, "moodle_id"))
		return semester_printf(t, "moodle %s", group);
	return semester_printf(t, "roster %s", folded(t, group));
}

bool team_is_from_roster(const struct student_lab *s)
{
	return s->team && !json_get(s->roster_row, "moodle_id") && !*person_get(s->roster_row, ROSTER_CANVAS_TEAM);
}

/* The digest of the tests follows a "+". */
static const char *files_of(struct semester *t, const struct attempt *a)
{
	const char *digest = json_text(a->entry, "digest");
	return semester_printf(t, "%.*s", (int)strcspn(digest, "+"), digest);
}

static void name_teams(struct semester *t, size_t lab, bool groups_are_teams)
{
	students_foreach(t, student) {
		struct student_lab *s = &student->lab[lab];
		if (*person_get(s->roster_row, ROSTER_CANVAS_TEAM))
			s->team = person_get(s->roster_row, ROSTER_CANVAS_TEAM);
		else if (groups_are_teams || json_get(s->roster_row, "moodle_id"))
			s->team = team_of_row(t, s->roster_row);
	}
}

/* An attempt keeps the group that its submitter had when it was graded. Canvas's copies are known by their uploads. */
static void link_group_copies(struct semester *t, size_t lab, bool groups_are_teams)
{
	json_t *by_group = semester_object(t);
	attempts_foreach(t, a) {
		const json_t *submitter = json_array_get(a->people, 0);
		const char *group = is_in_lab(a, lab) && !a->next_copy ? team_of_row(t, submitter) : NULL;
		if (group && json_get(submitter, "moodle_id"))
			index_add(t, by_group, semester_printf(t, "%s %s", group, person_get(submitter, "submitted")), a);
		else if (group && groups_are_teams && *files_of(t, a))
			index_add(t, by_group, semester_printf(t, "%s %s", group, files_of(t, a)), a);
	}
	link_copies(t, by_group);
}

/* --- members whom the download does not name --- */

/* Canvas gives a group's score to those who joined it later. Moodle shows the group's time in each member's row. A
 * roster's group has no such fact, so the course must say that it is a team. */
static bool shares_work(struct semester *t, const struct student_lab *s, const struct attempt *a)
{
	const json_t *submitter = json_array_get(a->people, 0);
	if (*person_get(s->roster_row, ROSTER_CANVAS_TEAM))
		return *person_get(s->roster_row, ROSTER_CANVAS_SHARED) && !*person_get(s->roster_row, ROSTER_CANVAS_FILES);
	if (json_get(s->roster_row, "moodle_id"))
		return records_agree(s->roster_row, submitter, "submitted");
	const char *graded_in = team_of_row(t, submitter);
	return t->course && t->lab[a->lab].assignment->teams == TEAMS_YES &&
		(!graded_in || strcmp(graded_in, s->team) == 0);
}

/* In a roster's group, a member gets the submitter's earlier attempts too, since one of them may count. */
static void join_teams(struct semester *t, size_t lab)
{
	json_t *latest = semester_object(t);
	students_foreach(t, student) {
		const struct student_lab *s = &student->lab[lab];
		int64_t last = s->team && s->attempts_n ? s->attempt[s->attempts_n - 1] - t->attempt : -1;
		if (last >= 0 && last > json_get_int(latest, s->team, -1))
			record_set_int(latest, s->team, last);
	}
	for (size_t i = 0; i < t->students_n; i++) {
		const struct student_lab *s = &t->student[i].lab[lab];
		int64_t at = s->team && !s->attempts_n ? json_get_int(latest, s->team, -1) : -1;
		for (struct attempt *a = t->attempt; a - t->attempt <= at; a++) {
			bool is_own = is_in_lab(a, lab) && team_is_from_roster(s) && a->member[0] == t->attempt[at].member[0];
			if ((is_own || a == &t->attempt[at]) && shares_work(t, s, a))
				add_member(t, a, i);
		}
	}
}

void semester_teams_find(struct semester *t)
{
	labs_foreach(t, lab) {
		bool groups_are_teams = !t->course || t->lab[lab].assignment->teams != TEAMS_NO;
		name_teams(t, lab, groups_are_teams);
		find_canvas_teams(t, lab);
		link_group_copies(t, lab, groups_are_teams);
		join_teams(t, lab);
	}
}

/* --- teams by name --- */

static const char *team_name(const struct student_lab *s, const char *field)
{
	return s->team ? person_get(s->roster_row, field) : "";
}

bool team_has_name(struct semester *t, const struct student_lab *s, const char *name)
{
	const char *key = folded(t, name);
	return *key && (strcmp(folded(t, team_name(s, "group")), key) == 0 ||
		strcmp(folded(t, team_name(s, ROSTER_CANVAS_TEAM_NAME)), key) == 0);
}

/* NULL if the name fits no team, or several and none of them exactly. */
static const char *team_named(struct semester *t, size_t lab, const char *name)
{
	const char *team = NULL;
	bool is_ambiguous = false;
	for (size_t i = 0; i < t->students_n; i++) {
		const struct student_lab *s = &t->student[i].lab[lab];
		if (!team_has_name(t, s, name))
			continue;
		if (strcmp(team_name(s, "group"), name) == 0 || strcmp(team_name(s, ROSTER_CANVAS_TEAM_NAME), name) == 0)
			return s->team;
		is_ambiguous |= team && strcmp(team, s->team) != 0;
		team = s->team;
	}
	return is_ambiguous ? NULL : team;
}

json_t *semester_team_members(struct semester *t, size_t lab, const char *name)
{
	const char *team = lab < t->labs_n ? team_named(t, lab, name) : NULL;
	json_t *members = team ? json_array() : NULL;
	for (size_t i = 0, with_work = 0; team && i < t->students_n; i++) {
		const struct student_lab *s = &t->student[i].lab[lab];
		if (s->team && strcmp(s->team, team) == 0)
			json_array_insert_new(members, s->attempts_n ? with_work++ : json_array_size(members),
				json_integer((json_int_t)i));
	}
	return members;
}

/* --- what copies share --- */

struct student *attempt_teammate(const struct semester *t, const struct attempt *a, size_t index)
{
	const struct attempt *copy = a;
	while (index >= copy->members_n) {
		index -= copy->members_n;
		copy = copy->next_copy;
		if (!copy || copy->entry == a->entry) /* `a` may be a changed duplicate of the attempt in the ring */
			return NULL;
	}
	return &t->student[copy->member[index]];
}

void semester_teams_share_times(struct semester *t)
{
	attempts_foreach(t, a)
		for (const struct attempt *copy = a->next_copy; copy && copy != a; copy = copy->next_copy)
			if (!json_object_size(a->given) && json_object_size(copy->given) && !copy->borrowed_time &&
			    strcmp(copy->who, a->who) != 0)
				a->given = copy->given;
}
