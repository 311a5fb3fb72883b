/* canvas_feedback.h - attaches a page to a submission, as a comment, exactly once.
 *
 *     GET     submissions/USER?include[]=submission_comments
 *     POST    submissions/USER/comments/files     and the upload (doc/api/file_uploads.md in Canvas's source)
 *     PUT     submissions/USER                    comment[text_comment], comment[file_ids][]
 *     DELETE  submissions/USER/comments/ID        for each earlier page
 *
 * Canvas has no idempotency key for a comment, so the file's name contains the page's version, and the comments are
 * read before each try. The name also has the score, by which the next push notices that someone has changed it.
 * Neither is stored locally: a push can be interrupted, or repeated from another machine. */
#ifndef DLAB_CANVAS_FEEDBACK_H
#define DLAB_CANVAS_FEEDBACK_H

#include "canvas_assignment.h"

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
