/* person_index.h - decides which records (identity.h) describe the same person. A name alone never does.
 *
 * Two records match if they share an ID and no stronger ID differs. The order is Canvas ID, email address, student
 * number, login, GitHub login. With the same name and another common ID, the email address may have changed.
 * A student number also outranks the address, unless it is known that several people gave it: the same number links
 * records whose names and addresses differ, and another number with an unrelated name means a reassigned address.
 * A login that is an address also matches that email address.
 * A plain folder's name counts as a login or email address. Moodle numbers its participants anew for each assignment,
 * and its groups separately, so its number needs the same name or the same "scope", which is an assignment. */
#ifndef DLAB_PERSON_INDEX_H
#define DLAB_PERSON_INDEX_H

#include "base/json.h"

#define PERSON_NONE SIZE_MAX

struct person_index {
	json_t *people;     /* for each position: all that its records say, the latest first */
	json_t *keys;       /* maps each ID to an array of positions */
	json_t *distrusted; /* student numbers, as keys */
	json_t *joined;     /* for each position: whether any of its IDs matches, whatever the others are */
};

struct person_index person_index_new(void);
void person_index_done(struct person_index *);
/* The position, or PERSON_NONE. */
size_t person_index_find(const struct person_index *, const json_t *person);
/* Adds the record to the person at that position, or to a new one for PERSON_NONE. Returns the position. */
size_t person_index_put(struct person_index *, size_t position, json_t *person);
bool person_index_trusts_number(const struct person_index *, const json_t *person);
void person_index_distrust_number(struct person_index *, const json_t *person);
void person_index_mark_joined(struct person_index *, size_t position);
bool person_index_is_joined(const struct person_index *, size_t position);
/* Whether two records are different people if their common student number proves nothing. */
bool people_differ_despite_number(const json_t *a, const json_t *b);
/* False for placeholders such as "0" and "none". */
bool is_student_number(const char *);
/* A copy without the fields that belong to one assignment, such as Moodle's number and times; owned. */
json_t *person_general(const json_t *person);

#endif
