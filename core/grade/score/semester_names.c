#include "semester_names.h"

#include <ctype.h>
#include <stdlib.h>
#include <strings.h>

#include "grade/intake/people/identity.h"
#include "grade/intake/people/person_name.h"
#include "grade/intake/records.h"
#include "semester_attempts.h"
#include "semester_teams.h"

struct student *semester_found_student(const struct semester *t, const json_t *found, size_t index)
{
	return index < json_array_size(found) ? &t->student[json_integer_value(json_array_get(found, index))] : NULL;
}

/* A submission that is named after its student must not hide a namesake. */
static json_t *own_submissions(const struct semester *t, const struct student *s)
{
	json_t *names = json_array();
	for (const struct student_lab *in = s->lab; in < s->lab + t->labs_n; in++)
		for (size_t i = 0; i < in->attempts_n; i++)
			if (in->attempt[i]->members_n == 1 && !same_name(in->attempt[i]->who, person_get(s->person, "name")))
				json_array_append_new(names, json_string_nocheck(in->attempt[i]->who));
	return names;
}

/* identities_find, in which "/N" stands for the student at position N. */
static json_t *among_students(struct semester *t, json_t *names)
{
	json_t *identities = json_object();
	for (size_t i = 0; json_object_size(names) && i < t->students_n; i++) {
		const struct student *s = &t->student[i];
		json_t *own = own_submissions(t, s);
		if (json_get(s->person, "name") && !record_has(s->person, "name", student_id(s)))
			json_array_append_new(own, json_string_nocheck(semester_student_label(t, s)));
		json_object_set_new(identities, semester_printf(t, "/%zu", i),
			json_pack("{s:O, s:o}", "people", s->records, "files", own));
	}
	json_t *found = semester_own(t, identities_find(identities, names));
	json_decref(identities);
	return found;
}

static json_t *among_submissions(struct semester *t, size_t lab, json_t *names)
{
	json_t *identities = json_object();
	for (const struct attempt *a = t->attempt; json_object_size(names) && a < t->attempt + t->attempts_n; a++) {
		if (a->lab != lab || a->dropped)
			continue;
		json_t *files = json_array();
		json_array_extend(files, json_get(json_get(identities, a->who), "files"));
		json_array_extend(files, json_get(a->identity, "files"));
		json_object_set_new_nocheck(identities, a->who, json_pack("{s:O*, s:o}", "people", a->people, "files", files));
	}
	json_t *found = semester_own(t, identities_find(identities, names));
	json_decref(identities);
	return found;
}

static json_t *members_of(const struct semester *t, size_t lab, const json_t *submission)
{
	const struct attempt *a = semester_last_attempt(t, lab, json_string_value(submission));
	json_t *members = json_array();
	for (size_t i = 0; a && i < a->members_n; i++)
		json_array_append_new(members, json_integer((json_int_t)a->member[i]));
	return members;
}

/* Canvas's gradebook has logins but no addresses, and most addresses begin with the login. */
static json_t *by_mailbox(struct semester *t, const char *address)
{
	const char *login = semester_printf(t, "%.*s", (int)strcspn(address, "@"), address);
	for (size_t i = 0; *login && i < t->students_n; i++)
		if (!json_get(t->student[i].person, "email") && !strcasecmp(person_get(t->student[i].person, "login"), login))
			return json_pack("[I]", (json_int_t)i);
	return json_array();
}

static json_t *meaning_of(struct semester *t, size_t lab, const char *name, const json_t *student,
	const json_t *submission)
{
	if (json_integer_value(student))
		return json_null();
	if (json_is_string(submission) && (!json_is_string(student) || strcmp(json_string_value(submission), name) == 0))
		return members_of(t, lab, submission);
	if (json_is_string(student))
		return json_pack("[I]", (json_int_t)strtoll(json_string_value(student) + 1, NULL, 10));
	json_t *other = json_integer_value(submission) ? json_null() : by_mailbox(t, name);
	json_t *team = json_array_size(other) ? NULL : semester_team_members(t, lab, name);
	if (team)
		json_decref(other);
	return team ? team : other;
}

static json_t *meanings_of(struct semester *t, size_t lab, json_t *names, const json_t *submissions)
{
	const json_t *students = among_students(t, names);
	json_t *found = semester_object(t), *value;
	const char *name;
	json_object_foreach(names, name, value)
		json_object_set_new_nocheck(found, name,
			meaning_of(t, lab, name, json_get(students, name), json_get(submissions, name)));
	return found;
}

json_t *semester_find_students(struct semester *t, size_t lab, json_t *names)
{
	return meanings_of(t, lab, names, among_submissions(t, lab, names));
}

static void refuse_ambiguous(struct semester *t, const char *name, struct err *e)
{
	struct buf ids = BUF_EMPTY;
	for (size_t i = 0; i < t->students_n; i++)
		if (same_name(person_get(t->student[i].person, "name"), name))
			buf_printf(&ids, "%s%s", ids.n ? ", " : ": ", student_id(&t->student[i]));
	err_set(e, "\"%s\" matches several students; give an ID or email address%s", name, buf_cstr(&ids));
	buf_done(&ids);
}

const json_t *semester_need_students(struct semester *t, const char *name, struct err *e)
{
	json_t *names = semester_object(t);
	const json_t *found = NULL;
	keys_add(names, name);
	for (size_t lab = t->labs_n ? t->labs_n : 1; lab-- > 0 && !json_array_size(found) && !json_is_null(found);)
		found = json_get(semester_find_students(t, lab, names), name);
	if (json_is_null(found))
		refuse_ambiguous(t, name, e);
	else if (!json_array_size(found))
		err_set(e, "\"%s\" matches no student; term.csv lists them", name);
	return json_array_size(found) ? found : NULL;
}

struct student *semester_need_student(struct semester *t, const char *name, struct err *e)
{
	const json_t *found = semester_need_students(t, name, e);
	if (json_array_size(found) > 1)
		err_set(e, "\"%s\" is a team; give one student's ID or email address", name);
	return json_array_size(found) == 1 ? semester_found_student(t, found, 0) : NULL;
}

static void settle_ambiguity(struct semester *t, size_t lab, json_t *found, const char *name, size_t earlier,
	const json_t *submission)
{
	json_t *meant = earlier != PERSON_NONE ? json_pack("[I]", (json_int_t)earlier) :
		json_is_string(submission) ? members_of(t, lab, submission) : json_null();
	json_object_set_new_nocheck(found, name, meant);
	if (json_array_size(meant))
		warning_add(t->warnings, "\"%s\" fits several students, and was taken to mean %s; write an ID or email address "
			"instead", name, semester_student_label(t, semester_found_student(t, meant, 0)));
}

json_t *semester_find_students_again(struct semester *t, size_t lab, json_t *names, struct err *e)
{
	const json_t *before = semester_facts(t, "name", e);
	const json_t *submissions = among_submissions(t, lab, names);
	json_t *found = meanings_of(t, lab, names, submissions), *value;
	const char *name;
	int rc = before ? 0 : -1;
	json_object_foreach(names, name, value) {
		size_t earlier = person_index_find(&t->index, json_get(before, name));
		if (json_is_null(json_get(found, name)))
			settle_ambiguity(t, lab, found, name, earlier, json_get(submissions, name));
		else if (!json_array_size(json_get(found, name)) && json_get(json_get(before, name), "listed"))
			json_object_set_new_nocheck(found, name,
				earlier == PERSON_NONE ? json_false() : json_pack("[I]", (json_int_t)earlier));
		const struct student *s = semester_found_student(t, json_get(found, name), 0);
		if (rc == 0 && !t->replaying && json_array_size(json_get(found, name)) == 1 &&
		    (size_t)(s - t->student) != earlier && strcmp(name, student_id(s)) != 0)
			rc = ledger_put_fact(&t->ledger, "name", name, json_incref(s->person), e);
	}
	return rc == 0 ? found : NULL;
}

/* --- names that fit nobody --- */

static bool is_number(const char *text)
{
	return *text && !text[strspn(text, "0123456789")];
}

static bool is_full_name(const char *text)
{
	return strpbrk(text, " ,");
}

/* The person has no ID of the name's kind, with which to compare it. */
static bool lacks_id_like(const json_t *person, const char *name)
{
	const char *folder = person_get(person, "folder");
	if (strchr(name, '@'))
		return !strchr(person_get(person, "email"), '@') && !strchr(person_login(person), '@');
	if (is_number(name))
		return !json_get(person, "number") && !is_number(folder) &&
			strlen(name) != strlen(person_get(person, "canvas_id"));
	if (is_full_name(name) && json_get(person, "canvas_id") && !is_full_name(person_get(person, "name")))
		return name_has_part_in(name, person_get(person, "name")); /* a download runs its words together */
	if (is_full_name(name))
		return !is_full_name(person_get(person, "name")) && !is_full_name(folder);
	return !*person_login(person) && !json_get(person, "github");
}

/* One letter is missing, extra or wrong, or two characters are swapped. Another number or initial more often means
 * another person, as with s2 and s3, or s1 and s11. */
static bool is_typing_error(const char *typed, const char *right)
{
	size_t same = 0;
	while (typed[same] && tolower((unsigned char)typed[same]) == tolower((unsigned char)right[same]))
		same++;
	const char *a = typed + same, *b = right + same;
	bool swapped = *a && *b && a[0] == b[1] && a[1] == b[0] && strcasecmp(a + 2, b + 2) == 0;
	if (!*right || isdigit((unsigned char)*a) || isdigit((unsigned char)*b))
		return swapped;
	bool other_domain = memchr(typed, '@', same);
	bool replaced = *a && *b && same > 1 && isalpha((unsigned char)a[-1]) && strcasecmp(a + 1, b + 1) == 0;
	return other_domain || swapped || replaced || (*a && strcasecmp(a + 1, b) == 0) ||
		(*b && strcasecmp(a, b + 1) == 0);
}

/* Many students have a second address, made from their name or number: jane.doe@ or s4711@. */
static bool could_be_alias(const char *address, const char *own_name, const char *number)
{
	if (!strchr(address, '@'))
		return false;
	char *mailbox = xasprintf("%.*s", (int)strcspn(address, "@"), address);
	bool could_be = name_is_within(mailbox, own_name) ||
		(*number && strcmp(mailbox + strcspn(mailbox, "0123456789"), number) == 0);
	free(mailbox);
	return could_be;
}

static bool name_resembles_person(struct arena *a, const char *name, const json_t *person)
{
	const char *own = json_get_string(person, "name", person_get(person, "folder"));
	const char *email = person_get(person, "email");
	const char *mailbox = arena_printf(a, "%.*s", (int)strcspn(email, "@"), email);
	const char *const spellings[] = { own, email, person_login(person), mailbox, person_get(person, "number"),
		person_get(person, "canvas_id") };
	bool resembles = name_is_within(name, own) || (is_full_name(own) && name_is_within(own, name)) ||
		could_be_alias(name, own, person_get(person, "number"));
	for (size_t i = 0; i < ARRAY_LEN(spellings); i++)
		resembles |= is_typing_error(name, spellings[i]);
	return resembles;
}

bool semester_name_could_mean(struct semester *t, const char *name, const struct student *s)
{
	json_t *names = semester_object(t);
	keys_add(names, name);
	json_t *alone = semester_own(t, json_pack("{s:{s:O}}", "/", "people", s->records));
	bool matches = json_is_string(json_get(semester_own(t, identities_find(alone, names)), name));
	return matches || lacks_id_like(s->person, name) || name_resembles_person(&t->arena, name, s->person);
}
