/* canvas_feedback.h - attaches a page to a submission, as a comment, exactly once.
 *
 *     GET     submissions/USER?include[]=submission_comments
 *     POST    submissions/USER/comments/files     and the upload (doc/api/file_uploads.md in Canvas's source)
 *     PUT     submissions/USER                    comment[text_comment], comment[file_ids][]
 *     DELETE  submissions/USER/comments/ID        for each earlier page
 *
 * Canvas has no idempotency key for a comment, so the file's name contains the page's version, and the comments are
 * read before each try. Nothing is stored locally: a push can be interrupted, or repeated from another machine. */
#ifndef DLAB_CANVAS_FEEDBACK_H
#define DLAB_CANVAS_FEEDBACK_H

#include "canvas_client.h"

enum feedback_outcome {
	FEEDBACK_ATTACHED,
	FEEDBACK_UNCHANGED, /* the submission's latest page already had this version */
	FEEDBACK_REFUSED,   /* the token or the server does not allow comments, so repeating is useless */
	FEEDBACK_FAILED,
};

/* Sets the error for the last two outcomes. */
enum feedback_outcome canvas_attach_feedback(struct canvas *, int64_t user, struct slice page, uint64_t version,
	struct err *);

#endif
