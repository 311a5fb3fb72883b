/* identity.h - who made a submission, and how the names in a roster or rubric are matched to submissions.
 *
 * An identity is stored in the gradebook as JSON:
 *
 *     {"people": [PERSON, ...], "files": [the names in the download], "submitted": the platform's time,
 *      "source": that platform, unless it is Gradescope, "history": Gradescope's other attempts (unseen_attempts.c),
 *      "dates": Gradescope's due dates (lateness.h), "canvas": true if it came from Canvas,
 *      "late": true if Canvas marks it so}
 *
 * A person has any of these strings: name, canvas_id, anonymous_id, moodle_id (the participant number), number (the
 * institution's student number), login, email, github, section, group, modified, maximum, identifier (the roster's
 * column of that name) and profile (the display name in GitHub or Canvas, which is matched but never exported).
 * `folder` is set when a file's name is all that is known. `submitted` is the time in Moodle's worksheet.
 * `former_email` is the address that an earlier roster had, and that old downloads still have.
 * "Identities" is an object that maps submission names to identities.
 * In memory, "earlier" marks a submission that is in the gradebook but not among the current arguments, and
 * "settled" one of those that a roster has already matched. A roster match renames `folder` to `alias`. */
#ifndef DLAB_IDENTITY_H
#define DLAB_IDENTITY_H

#include "base/json.h"

/* An identity with one empty person; owned. */
json_t *identity_new(void);
/* Borrowed; NULL after the last one. */
json_t *identity_person(const json_t *identity, size_t index);
/* "" if the field is not set. */
const char *person_get(const json_t *person, const char *field);
/* The best guess at the login on a learning platform, or "". */
const char *person_login(const json_t *person);
/* The name, or else the roster's identifier, or else the GitHub login; "" if there is none. */
const char *person_display_name(const json_t *person);
/* The display name, or else any ID. */
const char *person_label(const json_t *person);
/* An empty value is ignored. */
void person_set(json_t *person, const char *field, const char *value);

/* Completes identities from a roster (roster.h), and sets "unmatched" on people that it lacks and "duplicate" on
 * identities that share a student. `everyone` has the identities of all assignments, to notice namesakes.
 * `warnings` is an array of strings. */
void identities_apply_roster(json_t *identities, json_t *everyone, const json_t *roster, json_t *warnings);
/* Both have the same kind of ID, with different values. */
bool people_have_other_ids(const json_t *, const json_t *);
/* Finds the submission that each key of `names` refers to. Returns an owned object that maps the key to the
 * submission's name, or else to the number of submissions that match it equally well. */
json_t *identities_find(json_t *identities, json_t *names);
/* Begins a warning about something routine, which the terminal shows only with -v. */
#define NOTICE "Note: "
bool warning_is_notice(const char *text);
void warning_add(json_t *warnings, const char *format, ...) PRINTF_LIKE(2, 3);
void warnings_remove_repeated(json_t *warnings);

#endif
