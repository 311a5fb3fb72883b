#include "identity.h"

#include <ctype.h>
#include <stdlib.h>
#include <strings.h>

#include "base/compare.h"
#include "grade/intake/moodle_worksheet.h"
#include "grade/intake/records.h"
#include "key_index.h"
#include "person_name.h"

/* The best match wins. A suffix match ranks between BY_PROFILE and BY_NAME, by its length. */
enum { NO_MATCH, BY_PROFILE, BY_NAME = 1000, BY_ID, EXACT, BY_PARTICIPANT };

static const char *const id_fields[] = { "canvas_id", "moodle_id", "email", "number", "login", "github" };

json_t *identity_new(void)
{
	return json_pack("{s:[{}], s:[]}", "people", "files");
}

json_t *identity_person(const json_t *identity, size_t index)
{
	return record_element(identity, "people", index);
}

const char *person_get(const json_t *person, const char *field)
{
	return json_text(person, field);
}

const char *person_login(const json_t *person)
{
	return json_get_string(person, "login", json_get_string(person, "email", person_get(person, "folder")));
}

const char *person_display_name(const json_t *person)
{
	return json_get_string(person, "name", json_get_string(person, "identifier", person_get(person, "github")));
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

bool warning_is_notice(const char *text)
{
	return starts_with(text, NOTICE);
}

void warnings_remove_repeated(json_t *warnings)
{
	json_t *seen = json_object(), *warning;
	const char *text;
	list_foreach(warnings, warning)
		json_object_set_nocheck(seen, json_string_value(warning), warning);
	json_array_clear(warnings);
	json_object_foreach(seen, text, warning)
		json_array_append(warnings, warning);
	json_decref(seen);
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
	if (mailbox || strcasecmp(person_get(person, "former_email"), key) == 0 ||
	    same_name(person_get(person, "name"), key))
		return BY_NAME;
	return same_name(person_get(person, "profile"), key) ? BY_PROFILE : NO_MATCH;
}

/* --- finding candidates: an index of every string by which a person can match --- */

struct matching {
	json_t *identities, *warnings;
	struct key_index prefixes; /* each submission's name, up to each of its hyphens */
	struct key_index names;    /* to roster rows, or to submissions */
	const json_t *roster;
	const char **owner;        /* for each roster row: the submission that matched it */
	const json_t **namesake;   /* for each roster row: a person who fits it */
	bool *disputed;            /* for each roster row: different people do */
};

static struct matching matching_start(json_t *identities, json_t *warnings)
{
	struct matching m = { .identities = identities, .warnings = warnings };
	size_t position = 0;
	for (void *i = json_object_iter(identities); i; i = json_object_iter_next(identities, i), position++) {
		const char *who = json_object_iter_key(i);
		for (const char *dash = who; (dash = strchr(dash, '-')); dash++)
			key_index_add(&m.prefixes, hash_bytes(0, who, (size_t)(dash - who)), position);
	}
	key_index_sort(&m.prefixes);
	return m;
}

static void matching_done(struct matching *m)
{
	key_index_done(&m->prefixes);
	key_index_done(&m->names);
	free(m->owner);
	free((void *)m->namesake);
	free(m->disputed);
}

static void index_name(struct key_index *x, const char *name, size_t position)
{
	if (*name)
		key_index_add(x, name_hash(name), position);
}

static void index_person(struct key_index *x, const json_t *person, size_t position)
{
	static const char *const name_fields[] = { "name", "profile", "group", "folder", "former_email" };
	for (size_t i = 0; i < ARRAY_LEN(id_fields); i++)
		index_name(x, person_get(person, id_fields[i]), position);
	for (size_t i = 0; i < ARRAY_LEN(name_fields); i++)
		index_name(x, person_get(person, name_fields[i]), position);
	for (const char *dash = person_get(person, "folder"); (dash = strchr(dash, '-')); dash++)
		index_name(x, dash + 1, position);
	char *mailbox = xstrdup(person_get(person, "email"));
	mailbox[strcspn(mailbox, "@")] = '\0';
	index_name(x, mailbox, position);
	free(mailbox);
	char *group = group_name_in_moodle(json_get_string(person, "group", person_get(person, "name")));
	index_name(x, group, position);
	free(group);
}

/* The positions in `names` that have any of the keys, in order; owned. Frees the keys. */
static struct key_index candidates(const struct matching *m, struct key_index *keys)
{
	struct key_index found = { 0 };
	for (size_t i = 0; i < keys->n; i++) {
		size_t first, n = key_index_find(&m->names, keys->entry[i].key, &first);
		for (size_t k = first; k < first + n; k++)
			key_index_add(&found, 0, m->names.entry[k].position);
	}
	key_index_sort(&found);
	key_index_done(keys);
	return found;
}

/* Repositories are named ASSIGNMENT-LOGIN. To tell that from a hyphenated login, the prefix must end in a digit or be
 * shared by most of the class. */
static int match_suffix(const struct matching *m, const char *folder, const char *login)
{
	size_t length = strlen(folder), n = strlen(login), first;
	if (!n || length < n + 2 || folder[length - n - 1] != '-' || strcasecmp(folder + length - n, login) != 0)
		return NO_MATCH;
	size_t sharing = key_index_find(&m->prefixes, hash_bytes(0, folder, length - n - 1), &first);
	bool common = sharing > 1 && 2 * sharing > json_object_size(m->identities);
	return common || isdigit((unsigned char)folder[length - n - 2]) ? BY_PROFILE + (int)n : NO_MATCH;
}

/* --- rosters --- */

static bool ids_differ(const json_t *a, const json_t *b, const char *field)
{
	return json_get(a, field) && json_get(b, field) && strcasecmp(person_get(a, field), person_get(b, field)) != 0;
}

bool people_have_other_ids(const json_t *a, const json_t *b)
{
	return ids_differ(a, b, "canvas_id") || ids_differ(a, b, "number");
}

/* After a join, the student has a row for each address, and an assignment's worksheets can have listed both. */
static int match_participant(const json_t *person, const json_t *row)
{
	return BY_PARTICIPANT + (json_get(person, "email") && !ids_differ(person, row, "email"));
}

static int match_row(const struct matching *m, const json_t *person, const json_t *row)
{
	/* In a group assignment, Moodle's number is the group's, and may equal that of an unrelated participant. */
	if (json_get(person, "moodle_id") && json_get(row, "group") &&
	    !moodle_names_member(person_get(person, "name"), row))
		return NO_MATCH;
	bool conflict = false;
	for (size_t i = 0; i < ARRAY_LEN(id_fields); i++) {
		const char *ours = person_get(person, id_fields[i]), *theirs = person_get(row, id_fields[i]);
		if (*ours && strcasecmp(ours, theirs) == 0)
			return strcmp(id_fields[i], "moodle_id") == 0 ? match_participant(person, row) : EXACT;
		conflict |= *ours && *theirs;
	}
	if (json_get(row, "former_email") && !ids_differ(person, row, "number") &&
	    strcasecmp(person_get(row, "former_email"), person_login(person)) == 0)
		return BY_ID;
	if (conflict) /* a namesake */
		return NO_MATCH;
	const char *folder = person_get(person, "folder");
	int rank = int_max(match_person(row, folder), match_person(row, person_get(person, "name")));
	rank = int_max(rank, match_person(row, person_get(person, "github")));
	rank = int_max(rank, match_person(row, person_get(person, "email")));
	rank = int_max(rank, match_suffix(m, folder, person_get(row, "github")));
	return int_max(rank, match_suffix(m, folder, person_get(row, "login")));
}

static int match_group(const struct matching *m, const json_t *person, const char *group)
{
	static const char *const fields[] = { "name", "github", "folder" };
	int match = GROUP_DIFFERS;
	for (size_t i = 0; *group && i < ARRAY_LEN(fields); i++)
		match = int_max(match,
			(int)group_name_match(group, person_get(person, fields[i]), json_get(person, "moodle_id")));
	return match ? BY_NAME + match : match_suffix(m, person_get(person, "folder"), group);
}

/* Moodle spells a group alike in each row, but an instructor may type "Team 1" and "team-1". */
static bool is_in_group(const json_t *row, const char *group)
{
	const char *own = person_get(row, "group");
	if (json_get(row, "moodle_id"))
		return *own && strcmp(own, group) == 0;
	return group_name_match(own, group, false) != GROUP_DIFFERS;
}

/* The group of these rows that the person's name fits best; "" if none fits, and NULL if several do. */
static const char *find_group(const struct matching *m, const json_t *person, const struct key_index *rows)
{
	const char *best = "";
	int best_rank = NO_MATCH;
	for (size_t k = 0; k < rows->n; k++) {
		const json_t *row = json_array_get(m->roster, rows->entry[k].position);
		const char *group = person_get(row, "group");
		int rank = match_group(m, person, group);
		if (rank > best_rank)
			best = group;
		else if (rank && rank == best_rank && best && !is_in_group(row, best))
			best = NULL;
		best_rank = int_max(best_rank, rank);
	}
	return best;
}

static bool is_earlier(const struct matching *m, const char *who)
{
	return json_get(json_get(m->identities, who), "earlier");
}

static void mark_duplicate(const struct matching *m, const char *who)
{
	keys_add(json_get(m->identities, who), "duplicate");
}

/* Nothing says in which order two submissions of one download were made. */
static void claim_row(const struct matching *m, size_t row, const char *who)
{
	const char *other = m->owner[row] ? m->owner[row] : who;
	m->owner[row] = is_earlier(m, who) ? other : who;
	if (strcmp(other, who) == 0 || is_earlier(m, who) != is_earlier(m, other) ||
	    json_get(json_get(m->identities, who), "settled") || json_get(json_get(m->identities, other), "settled"))
		return;
	mark_duplicate(m, who);
	mark_duplicate(m, other);
}

/* Appends the completed person to `people`, or all members if the name is that of a group. */
static void complete_person(const struct matching *m, const char *who, json_t *person, json_t *people)
{
	size_t best = 0, ties = 0, before = json_array_size(people);
	int best_rank = NO_MATCH;
	struct key_index keys = { 0 };
	index_person(&keys, person, 0);
	struct key_index rows = candidates(m, &keys);
	const char *group = find_group(m, person, &rows);
	for (size_t k = 0; group && k < rows.n; k++) {
		size_t i = rows.entry[k].position;
		json_t *row = json_array_get(m->roster, i);
		int rank = match_row(m, person, row);
		if (is_in_group(row, group)) {
			json_array_append(people, row);
			claim_row(m, i, who);
		} else if (rank && rank >= best_rank && !(rank == BY_NAME && m->disputed[i])) {
			ties = rank == best_rank ? ties + 1 : 1;
			best_rank = rank;
			best = i;
		}
	}
	key_index_done(&rows);
	if (json_array_size(people) > before)
		return;
	json_array_append(people, person);
	if (ties == 1) {
		json_object_update(person, json_array_get(m->roster, best));
		person_set(person, "alias", person_get(person, "folder"));
		json_object_del(person, "folder");
		claim_row(m, best, who);
		return;
	}
	json_object_set_new(person, "unmatched", group ? json_true() : json_string("several groups"));
	if (group && !json_get(person, "anonymous_id") && !json_get(json_get(m->identities, who), "settled"))
		warning_add(m->warnings, "submission \"%s\" matches %s in the roster. If they are in the course, pass a "
			"current roster, or name the submission after their ID", who, ties ? "several students" : "no student");
}

const char *person_label(const json_t *person)
{
	const char *text = person_display_name(person);
	for (size_t i = ARRAY_LEN(id_fields); !*text && i-- > 0;)
		text = person_get(person, id_fields[i]);
	return text;
}

/* A name cannot decide between people whom the platform tells apart. Moodle's numbers differ between assignments. */
static void note_namesake(const struct matching *m, const json_t *person, bool same_assignment)
{
	struct key_index keys = { 0 };
	index_name(&keys, person_get(person, "name"), 0);
	struct key_index rows = candidates(m, &keys);
	for (size_t k = 0; k < rows.n; k++) {
		size_t i = rows.entry[k].position;
		const json_t *other = m->namesake[i];
		if (match_row(m, person, json_array_get(m->roster, i)) < BY_NAME)
			continue;
		m->disputed[i] |= ids_differ(person, other, "email") || ids_differ(person, other, "canvas_id") ||
			(same_assignment && ids_differ(person, other, "moodle_id"));
		m->namesake[i] = other ? other : person;
	}
	key_index_done(&rows);
}

static void note_namesakes(const struct matching *m, json_t *identities)
{
	const char *who;
	json_t *identity;
	json_object_foreach(identities, who, identity)
		for (size_t i = 0; identity_person(identity, i); i++)
			note_namesake(m, identity_person(identity, i), identities == m->identities);
}

void identities_apply_roster(json_t *identities, json_t *everyone, const json_t *roster, json_t *warnings)
{
	struct matching m = matching_start(identities, warnings);
	m.roster = roster;
	m.owner = xcalloc(json_array_size(roster) + 1, sizeof *m.owner);
	m.namesake = xcalloc(json_array_size(roster) + 1, sizeof *m.namesake);
	m.disputed = xcalloc(json_array_size(roster) + 1, sizeof *m.disputed);
	for (size_t i = 0; i < json_array_size(roster); i++)
		index_person(&m.names, json_array_get(roster, i), i);
	key_index_sort(&m.names);
	note_namesakes(&m, identities);
	note_namesakes(&m, everyone);
	const char *who;
	json_t *identity;
	json_object_foreach(identities, who, identity) {
		json_t *people = json_array();
		for (size_t i = 0; identity_person(identity, i); i++)
			complete_person(&m, who, identity_person(identity, i), people);
		json_object_set_new(identity, "people", people);
	}
	matching_done(&m);
}

/* --- names that the instructor wrote --- */

static int match_submission(const struct matching *m, const char *who, const char *key)
{
	const json_t *identity = json_get(m->identities, who), *files = json_get(identity, "files");
	int rank = strcmp(who, key) == 0 ? EXACT : strcasecmp(who, key) == 0 ? BY_ID : NO_MATCH;
	for (size_t i = 0; i < json_array_size(files); i++)
		if (slice_is(slice_of(list_text(files, i)), key))
			return EXACT;
	for (size_t i = 0; identity_person(identity, i); i++) {
		const json_t *person = identity_person(identity, i);
		rank = int_max(rank, match_person(person, key));
		rank = int_max(rank, match_suffix(m, person_get(person, "folder"), key));
	}
	return rank;
}

/* Fills m->names. Returns the submissions' names by position; the array is owned. */
static const char **index_submissions(struct matching *m)
{
	const char **submissions = xcalloc(json_object_size(m->identities) + 1, sizeof *submissions), *who;
	json_t *identity;
	size_t n = 0;
	json_object_foreach(m->identities, who, identity) {
		const json_t *files = json_get(identity, "files");
		index_name(&m->names, who, n);
		for (size_t i = 0; json_is_string(json_array_get(files, i)); i++)
			index_name(&m->names, list_text(files, i), n);
		for (size_t i = 0; identity_person(identity, i); i++)
			index_person(&m->names, identity_person(identity, i), n);
		submissions[n++] = who;
	}
	key_index_sort(&m->names);
	return submissions;
}

static const char *best_submission(const struct matching *m, const char *const *submissions, const char *key,
	int *matches)
{
	const char *best = NULL;
	int best_rank = NO_MATCH, ties = 0;
	size_t first, n = key_index_find(&m->names, name_hash(key), &first);
	for (size_t i = first; i < first + n; i++) {
		const char *who = submissions[m->names.entry[i].position];
		int rank = match_submission(m, who, key);
		if (rank && rank >= best_rank) {
			ties = rank == best_rank ? ties + 1 : 1;
			best_rank = rank;
			best = who;
		}
	}
	*matches = ties;
	return best;
}

json_t *identities_find(json_t *identities, json_t *names)
{
	struct matching m = matching_start(identities, NULL);
	const char **submissions = index_submissions(&m), *key;
	json_t *found = json_object(), *value;
	json_object_foreach(names, key, value) {
		int ties;
		const char *who = best_submission(&m, submissions, key, &ties);
		json_object_set_new_nocheck(found, key, ties == 1 ? json_string_nocheck(who) : json_integer(ties));
	}
	free(submissions);
	matching_done(&m);
	return found;
}
