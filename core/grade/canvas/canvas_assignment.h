/* canvas_assignment.h - what Canvas knows about an assignment: its settings, its groups and each student's submission.
 *
 *     GET  ASSIGNMENT                            lib/api/v1/assignment.rb in Canvas's source
 *     GET  ASSIGNMENT/submissions, in pages      lib/api/v1/submission.rb, with attempts, user, group and comments
 *     GET  COURSE/groups, in pages               only for a group assignment
 *
 * A token may be limited to some of these requests, so the settings and groups can be missing. All JSON that the
 * functions return is borrowed from the assignment. */
#ifndef DLAB_CANVAS_ASSIGNMENT_H
#define DLAB_CANVAS_ASSIGNMENT_H

#include "canvas_client.h"

enum { CANVAS_REFUSED = 1 };

struct canvas_assignment {
	struct canvas canvas;
	json_t *settings;
	json_t *submissions; /* by Canvas ID */
	json_t *by_address;  /* the same, by "sis_user_id:NUMBER" and the other ways to address a student */
	json_t *by_file;     /* maps an attachment's ID to the submissions that have it in any attempt */
	json_t *groups;      /* maps a Canvas ID to the student's current group; NULL if Canvas did not list them */
	bool is_listed;      /* Canvas has listed the submissions */
	bool shows_nothing;  /* the server implements no reads, so it is not Canvas, and only takes scores */
	const char *unread;  /* a sentence about the first thing that Canvas refused to show; or NULL */
};

/* How a request names a student. */
struct canvas_address {
	const char *path, *kind, *id;
	const char *field; /* where a reply repeats the ID; NULL if it does not */
};

/* Returns CANVAS_REFUSED and an error if the token may not list the submissions; -1 and an error for other failures.
 * canvas_assignment_done is needed in every case. */
int canvas_assignment_read(struct canvas_assignment *, const char *url, const char *token, struct err *);
void canvas_assignment_done(struct canvas_assignment *);

/* The students as a roster (roster.h); owned. A token may not be allowed to see all fields. */
json_t *canvas_class_list(const struct canvas_assignment *);
/* The list lacks so many of the submitters that the token probably sees only some sections. */
bool canvas_list_is_partial(size_t lacking, size_t submitters);
/* The best address of a person (identity.h). Its ID is "" if there is none. */
struct canvas_address canvas_address_of(const json_t *person);
const char *canvas_address_url(struct canvas *, struct canvas_address);
/* NULL if the list does not have the student. */
const json_t *canvas_listed_submission(struct canvas_assignment *, struct canvas_address);
/* Asks Canvas if the list does not have the student. The result is NULL if Canvas does not show them either. */
int canvas_find_submission(struct canvas_assignment *, struct canvas_address, const json_t **, struct err *);

/* The submissions that have the first file of a download's identity (identity.h); NULL if there is none. Canvas gives a
 * group's files to all its members. */
const json_t *canvas_authors(struct canvas_assignment *, const json_t *identity);
/* The first attempt by which all the files of the identity were submitted; NULL if the submission lacks one. */
const json_t *canvas_attempt_with(struct canvas_assignment *, const json_t *submission, const json_t *identity);
/* The IDs of the submission's uploads, with spaces between them, from its latest attempt to its first. */
const char *canvas_uploads(struct canvas_assignment *, const json_t *submission);
/* The attempts that have uploads, the latest first, as unseen_attempts.h describes them; owned. */
json_t *canvas_attempts(struct canvas_assignment *, const json_t *submission);
/* The identity has all the files of the submission's current attempt. */
bool canvas_is_latest(struct canvas_assignment *, const json_t *submission, const json_t *identity);

bool canvas_has_groups(const struct canvas_assignment *);
/* A score for one member then goes to all who are not excused. */
bool canvas_grades_groups_together(const struct canvas_assignment *);
/* Equal for the members of a group, and 0 for a student without one. */
int64_t canvas_group_id(struct canvas_assignment *, const json_t *submission);
/* "" if it is unknown. */
const char *canvas_group_name(struct canvas_assignment *, const json_t *submission);
/* Asks whether the course has a late policy that deducts points: 1 or 0, and -1 if Canvas does not say. */
int canvas_deducts_for_lateness(struct canvas_assignment *);

#endif
