/* canvas.h - a client for Canvas's API: an assignment, its submissions, and their grades and comments. */
#ifndef DLAB_CANVAS_H
#define DLAB_CANVAS_H

#include "base/arena.h"
#include "base/json.h"
#include "net/libcurl.h"

/* --- canvas_client.c: HTTP requests for one Canvas assignment, with retries.
 *
 * The token goes only to the scheme, host and port of the assignment's URL. No redirect is followed automatically. */

#define CANVAS_URL_FORM "https://SCHOOL/courses/N/assignments/N"

enum { HTTP_OK = 200, HTTP_CREATED = 201, HTTP_REDIRECT = 300, HTTP_BAD_REQUEST = 400, HTTP_UNAUTHORIZED = 401 };
enum { HTTP_FORBIDDEN = 403, HTTP_NOT_FOUND = 404, HTTP_NOT_ALLOWED = 405, HTTP_TOO_MANY = 429 };
enum { HTTP_SERVER_ERROR = 500, HTTP_NOT_IMPLEMENTED = 501 };

struct canvas {
	struct arena arena;         /* for the caller's URLs and forms too */
	CURL *curl;                 /* owned */
	struct curl_slist *headers; /* owned; with the token */
	const char *url, *origin;   /* of the assignment in the API, without a final slash */
	int failures;               /* requests in a row that got a server error or no reply, despite retries */

	/* Of the last request. */
	long status; /* 0 if there was no reply */
	struct buf body;
	const char *location, *next_page; /* from the headers; or NULL */
	curl_off_t retry_after_s;
	CURLcode result;
	char why[CURL_ERROR_SIZE];
};

struct canvas_request {
	const char *method, *url;
	const char *form; /* URL-encoded; or NULL */
	curl_mime *file;  /* a multipart body, which is sent without the token; or NULL */
	bool once;        /* repeating it could repeat its effect, so it is retried only if it was throttled */
};

/* `url` is the assignment's address in a browser or in the API. canvas_close is needed after an error too. */
[[nodiscard]] int canvas_open(struct canvas *, const char *url, const char *token, struct err *);
void canvas_close(struct canvas *);
/* Returns the status. */
long canvas_send(struct canvas *, struct canvas_request);
/* Exponential backoff, or as long as the last reply asks. */
void canvas_wait(const struct canvas *, unsigned tries);
bool canvas_owns_url(struct canvas *, const char *url);
/* Percent-encodes the text, in the arena. */
const char *canvas_escape(struct canvas *, const char *text);

/* The body of a successful reply; owned. NULL if the request failed, or the body is not JSON. */
json_t *canvas_json(struct canvas *);
/* ` Canvas says: "..."`, or "". */
const char *canvas_message(struct canvas *);
bool canvas_is_throttled(const struct canvas *);
/* The token or the server does not allow the request, so repeating it is useless. */
bool canvas_is_refusal(const struct canvas *);
/* Whether requests about other students may still succeed after this error. */
bool canvas_error_is_local(struct canvas *);
/* Describes why the last reply is not what was expected. Returns -1. */
int canvas_fail(struct canvas *, struct err *);

/* --- certificates.c: finds the certificate authorities for HTTPS --- */
/* The libcurl in the relocatable archive knows only Debian's file. If libcurl's default is missing, this selects
 * another distribution's, or else the archive's own copy. */
void certificates_choose(CURL *);

/* --- canvas_assignment.c: what Canvas knows about an assignment: its settings, its groups and each student's
 * submission.
 *
 *     GET  ASSIGNMENT                            lib/api/v1/assignment.rb in Canvas's source
 *     GET  ASSIGNMENT/submissions, in pages      lib/api/v1/submission.rb, with attempts, user, group and comments
 *     GET  COURSE/groups, in pages               only for a group assignment
 *     GET  COURSE/enrollments?user_id=self       whether the token's user is limited to some sections
 *
 * A token may be limited to some of these requests, so the settings and groups can be missing. All JSON that the
 * functions return is borrowed from the assignment. */

enum { CANVAS_REFUSED = 1 };

struct canvas_assignment {
	struct canvas canvas;
	json_t *settings;
	json_t *submissions; /* by Canvas ID */
	json_t *by_address;  /* the same, by "sis_user_id:NUMBER" and the other ways to address a student */
	json_t *by_file;     /* maps an attachment's ID to the submissions that have it in any attempt */
	json_t *groups;      /* maps a Canvas ID to the student's current group; NULL if Canvas did not list them */
	bool is_listed;      /* Canvas has listed the submissions */
	bool sees_all;       /* the token sees every section, so a student whom Canvas does not show has left */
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
[[nodiscard]] int canvas_assignment_read(struct canvas_assignment *, const char *url, const char *token, struct err *);
void canvas_assignment_done(struct canvas_assignment *);

/* The students as a roster (roster.h); owned. A token may not be allowed to see all fields. */
json_t *canvas_class_list(const struct canvas_assignment *);
/* The best address of a person (identity.h). Its ID is "" if there is none. */
struct canvas_address canvas_address_of(const json_t *person);
const char *canvas_address_url(struct canvas *, struct canvas_address);
/* NULL if the list does not have the student. */
const json_t *canvas_listed_submission(struct canvas_assignment *, struct canvas_address);
/* Asks Canvas if the list does not have the student. The result is NULL if Canvas does not show them either. */
[[nodiscard]]
int canvas_find_submission(struct canvas_assignment *, struct canvas_address, const json_t **, struct err *);

/* The submissions that have the first file of a download's identity (identity.h); NULL if there is none. Canvas gives a
 * group's files to all its members. */
const json_t *canvas_authors(struct canvas_assignment *, const json_t *identity);
/* The first attempt by which all the files of the identity were submitted; NULL if the submission lacks one. */
const json_t *canvas_attempt_with(struct canvas_assignment *, const json_t *submission, const json_t *identity);
/* The IDs of the submission's uploads, with spaces between them, from its latest attempt to its first. */
const char *canvas_uploads(struct canvas_assignment *, const json_t *submission);
/* The attempts that have uploads, the latest first, as semester_attempts.h describes them; owned. */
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

/* --- canvas_fields.c: checks the types of the fields that dlab reads from Canvas, so that none is taken for
 * absent --- */

/* For an assignment, submission or group, with the objects in it. -1 and an error that names the field. */
[[nodiscard]] int canvas_fields_check(const json_t *object, struct err *);

/* --- canvas_times.c: when the files of a Canvas download were submitted, and when they were due.
 *
 * A student may have resubmitted since the download. So the time is that of the attempt, in the submission's history,
 * that has the download's attachments. Their IDs are in the file names (platform.h), also for anonymous work. */

/* Whether the value of --times is an assignment's URL, and not a file. */
bool canvas_times_is_url(const char *value);
/* Returns owned rows as timestamp.h describes them, with the members of canvas_times_of, for the submissions in
 * `identities` (identity.h). It warns of those that Canvas does not have. NULL and an error. */
json_t *canvas_times_read(struct canvas_assignment *, json_t *identities, json_t *warnings, struct err *);
/* An owned object with "source" and "due": the latest extension of the authors and of `own` (which may be NULL), or "".
 * If Canvas has the files, it also has "submitted", or "days" and "seconds" where a grader has set the late status. */
json_t *canvas_times_of(struct canvas_assignment *, const json_t *identity, const json_t *own);
/* The first second of the minute in which the assignment is due for students without an override; or 0. */
int64_t canvas_class_due_s(const struct canvas_assignment *);
/* The same for one student. */
int64_t canvas_own_due_s(const json_t *submission);
/* The student's own due date, if it is later than the class's; or "". */
const char *canvas_extension(const struct canvas_assignment *, const json_t *submission);
/* The student has no due date although the class has one, or a grader has set the status "extended". */
bool canvas_is_never_due(const struct canvas_assignment *, const json_t *submission);

/* --- canvas_reply.c: checks that Canvas's reply to a posted grade confirms it.
 *
 * The reply is a submission (lib/api/v1/submission.rb in Canvas's source). `score` is what remains after the course's
 * late policy, and `entered_score` adds `points_deducted` back. An anonymous submission has `anonymous_id` in place of
 * `user_id`. In a group assignment, the reply describes any one member, and `all_submissions` lists them all. */

/* The submissions in a reply, as an owned array. It is empty if the reply is something else, such as a login page. */
json_t *canvas_reply_read(struct slice body);
/* The submission whose `field` is `id`, or NULL. Replies have no SIS IDs or logins, so without a field any will do. */
const json_t *canvas_reply_find(const json_t *submissions, const char *field, const char *id);
/* Canvas writes IDs as strings if a client asks for that, and so may the storage service. 0 if there is none. */
int64_t canvas_id(const json_t *object, const char *key);
/* The score before the late policy; NAN if there is none. */
double canvas_submission_score(const json_t *submission);
double canvas_submission_deduction(const json_t *submission);
/* `points` has at most two decimals. */
bool canvas_submission_confirms(const json_t *submission, double points);
/* Appends what an error reply says, as ` Canvas says: "..."`; nothing if it has no message, or is a web page. */
void canvas_reply_print_error(struct buf *, struct slice body);

/* --- canvas_feedback.c: attaches a page to a submission, as a comment, exactly once.
 *
 *     GET     submissions/USER?include[]=submission_comments
 *     POST    submissions/USER/comments/files     and the upload (doc/api/file_uploads.md in Canvas's source)
 *     PUT     submissions/USER                    comment[text_comment], comment[file_ids][]
 *     DELETE  submissions/USER/comments/ID        for each earlier page
 *
 * Canvas has no idempotency key for a comment, so the file's name contains the page's version, and the comments are
 * read before each try. The name also has the score, by which the next push notices that someone has changed it.
 * Neither is stored locally: a push can be interrupted, or repeated from another machine. */

enum feedback_outcome {
	FEEDBACK_ATTACHED,
	FEEDBACK_UNCHANGED, /* the submission's latest page already had this version */
	FEEDBACK_REFUSED,   /* the token or the server does not allow comments, so repeating is useless */
	FEEDBACK_FAILED,
};

struct canvas_page {
	int64_t user;
	int64_t attempt; /* 0 for the current one */
	bool for_group;  /* all members get it; SpeedGrader shows no other comments if a group is graded together */
	struct slice html;
	uint64_t version;
	double points;
};

/* Sets the error for the last two outcomes. */
enum feedback_outcome canvas_attach_feedback(struct canvas_assignment *, const struct canvas_page *, struct err *);
/* The score that came with the submission's latest page; NAN if it is unknown. */
double canvas_feedback_score(const struct canvas_assignment *, const json_t *submission);

#endif
