#include "identity.h"

#include <ctype.h>
#include <stdlib.h>
#include <strings.h>

#include "person_name.h"

/* The best match wins. A suffix match ranks below these, by its length. */
enum { NO_MATCH, BY_NAME = 1000, BY_ID, EXACT };

static const char *const id_fields[] = { "canvas_id", "moodle_id", "email", "number", "login", "github" };

json_t *identity_new(void)
{
	return json_pack("{s:[{}], s:[]}", "people", "files");
}

json_t *identity_person(const json_t *identity, size_t index)
{
	return json_array_get(json_get(identity, "people"), index);
}

const char *person_get(const json_t *person, const char *field)
{
	return json_get_string(person, field, "");
}

const char *person_login(const json_t *person)
{
	return json_get_string(person, "login", json_get_string(person, "email", person_get(person, "folder")));
}

void person_set(json_t *person, const char *field, const char *value)
{
	if (value && *value)
		json_object_set_new(person, field, json_string(value));
}

void warning_add(json_t *warnings, const char *format, ...)
{
	struct buf text = BUF_EMPTY;
	va_list args;
	va_start(args, format);
	buf_vprintf(&text, format, args);
	va_end(args);
	json_array_append_new(warnings, json_string_nocheck(buf_cstr(&text)));
	buf_done(&text);
}

static int match_person(const json_t *person, const char *key)
{
	const char *email = person_get(person, "email");
	size_t n = strlen(key);
	if (!n)
		return NO_MATCH;
	for (size_t i = 0; i < ARRAY_LEN(id_fields); i++)
		if (strcasecmp(person_get(person, id_fields[i]), key) == 0)
			return BY_ID;
	bool mailbox = strncasecmp(email, key, n) == 0 && email[n] == '@';
	return mailbox || same_name(person_get(person, "name"), key) ? BY_NAME : NO_MATCH;
}

/* Repositories are named ASSIGNMENT-LOGIN. To tell that from a hyphenated login, the prefix must end in a digit or be
 * shared by most of the class. */
static int match_suffix(json_t *identities, const char *folder, const char *login)
{
	size_t length = strlen(folder), n = strlen(login), sharing = 0;
	if (!n || length < n + 2 || folder[length - n - 1] != '-' || strcasecmp(folder + length - n, login) != 0)
		return NO_MATCH;
	for (void *i = json_object_iter(identities); i; i = json_object_iter_next(identities, i))
		sharing += strncmp(json_object_iter_key(i), folder, length - n) == 0;
	bool common = sharing > 1 && 2 * sharing > json_object_size(identities);
	return common || isdigit((unsigned char)folder[length - n - 2]) ? (int)n : NO_MATCH;
}

static int better(int a, int b)
{
	return a > b ? a : b;
}

/* --- rosters --- */

static int match_row(json_t *identities, const json_t *person, const json_t *row)
{
	/* In a group assignment, Moodle's number is the group's, and may equal that of an unrelated participant. */
	if (json_get(person, "moodle_id") && json_get(row, "group") &&
	    !same_name(person_get(person, "name"), person_get(row, "name")))
		return NO_MATCH;
	bool conflict = false;
	for (size_t i = 0; i < ARRAY_LEN(id_fields); i++) {
		const char *ours = person_get(person, id_fields[i]), *theirs = person_get(row, id_fields[i]);
		if (*ours && strcasecmp(ours, theirs) == 0)
			return EXACT;
		conflict |= *ours && *theirs;
	}
	if (conflict) /* a namesake */
		return NO_MATCH;
	const char *folder = person_get(person, "folder");
	int rank = better(match_person(row, folder), match_person(row, person_get(person, "name")));
	rank = better(rank, match_person(row, person_get(person, "github")));
	rank = better(rank, match_person(row, person_get(person, "email")));
	rank = better(rank, match_suffix(identities, folder, person_get(row, "github")));
	return better(rank, match_suffix(identities, folder, person_get(row, "login")));
}

static bool is_group_member(json_t *identities, const json_t *person, const json_t *row)
{
	const char *group = person_get(row, "group"), *folder = person_get(person, "folder");
	return *group && (same_name(group, person_get(person, "name")) || same_name(group, person_get(person, "github")) ||
		same_name(group, folder) || match_suffix(identities, folder, group));
}

struct matching {
	json_t *identities, *warnings;
	const json_t *roster;
	const char **owner; /* for each roster row: the submission that matched it */
};

static bool is_earlier(const struct matching *m, const char *who)
{
	return json_get(json_get(m->identities, who), "earlier");
}

static void mark_duplicate(const struct matching *m, const char *who)
{
	json_object_set_new(json_get(m->identities, who), "duplicate", json_true());
}

/* A submission that is graded now replaces one that an earlier run left in the gradebook. */
static void claim_row(const struct matching *m, size_t row, const char *who)
{
	const char *other = m->owner[row] ? m->owner[row] : who;
	m->owner[row] = is_earlier(m, who) ? other : who;
	if (strcmp(other, who) == 0)
		return;
	const char *loser = is_earlier(m, who) ? who : other;
	mark_duplicate(m, loser);
	if (is_earlier(m, who) != is_earlier(m, other)) {
		warning_add(m->warnings, "\"%s\" replaces \"%s\", which an earlier run graded for the same student",
			m->owner[row], loser);
		return;
	}
	mark_duplicate(m, m->owner[row]);
	warning_add(m->warnings, "\"%s\" and \"%s\" belong to the same student, so neither is exported to the platform",
		other, who);
}

/* Appends the completed person to `people`, or all members if the name is that of a group. */
static void complete_person(const struct matching *m, const char *who, json_t *person, json_t *people)
{
	size_t best = 0, ties = 0, before = json_array_size(people);
	int best_rank = NO_MATCH;
	for (size_t i = 0; i < json_array_size(m->roster); i++) {
		json_t *row = json_array_get(m->roster, i);
		int rank = match_row(m->identities, person, row);
		if (is_group_member(m->identities, person, row)) {
			json_array_append(people, row);
			claim_row(m, i, who);
		} else if (rank && rank >= best_rank) {
			ties = rank == best_rank ? ties + 1 : 1;
			best_rank = rank;
			best = i;
		}
	}
	if (json_array_size(people) > before)
		return;
	json_array_append(people, person);
	if (ties == 1) {
		json_object_update(person, json_array_get(m->roster, best));
		json_object_del(person, "folder");
		claim_row(m, best, who);
		return;
	}
	json_object_set_new(person, "unmatched", json_true());
	warning_add(m->warnings, "submission \"%s\" matches %s in the roster", who, ties ? "several students" : "no student");
}

static const char *label(const json_t *person)
{
	const char *text = person_get(person, "name");
	for (size_t i = ARRAY_LEN(id_fields); !*text && i-- > 0;)
		text = person_get(person, id_fields[i]);
	return text;
}

void identities_apply_roster(json_t *identities, const json_t *roster, json_t *warnings)
{
	struct matching m = { identities, warnings, roster, xcalloc(json_array_size(roster) + 1, sizeof *m.owner) };
	const char *who;
	json_t *identity;
	json_object_foreach(identities, who, identity) {
		json_t *people = json_array();
		for (size_t i = 0; identity_person(identity, i); i++)
			complete_person(&m, who, identity_person(identity, i), people);
		json_object_set_new(identity, "people", people);
	}
	for (size_t i = 0; i < json_array_size(roster); i++)
		if (!m.owner[i])
			warning_add(warnings, "\"%s\" is in the roster but matches no submission", label(json_array_get(roster, i)));
	free(m.owner);
}

/* --- rubrics --- */

static int match_submission(json_t *identities, const char *who, const char *key)
{
	const json_t *identity = json_get(identities, who), *files = json_get(identity, "files");
	int rank = strcmp(who, key) == 0 ? EXACT : strcasecmp(who, key) == 0 ? BY_ID : NO_MATCH;
	for (size_t i = 0; i < json_array_size(files); i++)
		if (slice_is(slice_of(json_string_value(json_array_get(files, i))), key))
			return EXACT;
	for (size_t i = 0; identity_person(identity, i); i++) {
		const json_t *person = identity_person(identity, i);
		rank = better(rank, match_person(person, key));
		rank = better(rank, match_suffix(identities, person_get(person, "folder"), key));
	}
	return rank;
}

static bool is_replaced(const json_t *identity)
{
	return json_get(identity, "earlier") && json_get(identity, "duplicate");
}

static const char *find_submission(json_t *identities, const char *key, json_t *warnings)
{
	const char *best = NULL;
	int best_rank = NO_MATCH, ties = 0;
	for (void *i = json_object_iter(identities); i; i = json_object_iter_next(identities, i)) {
		int rank = match_submission(identities, json_object_iter_key(i), key);
		if (rank && rank >= best_rank && !is_replaced(json_object_iter_value(i))) {
			ties = rank == best_rank ? ties + 1 : 1;
			best_rank = rank;
			best = json_object_iter_key(i);
		}
	}
	if (ties != 1)
		warning_add(warnings, "the rubric lists \"%s\" as late, but that name matches %s; nothing was deducted", key,
			ties ? "several submissions" : "no submission");
	return ties == 1 ? best : NULL;
}

void identities_resolve_late(json_t *identities, json_t *rubric, json_t *warnings)
{
	json_t *late = json_get(rubric, "late"), *value;
	if (!late)
		return;
	json_t *resolved = json_object();
	const char *key;
	json_object_foreach(json_get(late, "days"), key, value) {
		const char *who = find_submission(identities, key, warnings);
		if (who && json_number_value(value) >= json_number_value(json_get(resolved, who)))
			json_object_set(resolved, who, value);
	}
	json_object_foreach(identities, key, value)
		if (json_get(value, "late") && !json_get(resolved, key))
			warning_add(warnings, "Canvas marks \"%s\" as late, but the rubric gives no days; nothing was deducted", key);
	json_object_set_new(late, "days", resolved);
}
