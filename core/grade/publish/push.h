/* push.h - scores go to a learning platform that speaks Canvas's interface, one request for each submission:
 *
 *     PUT URL/submissions/USER      submission[posted_grade]=87
 *
 * USER is the Canvas ID if it is known, and otherwise sis_user_id:NUMBER or sis_login_id:LOGIN.
 * URL is that of the assignment, such as https://canvas.example/api/v1/courses/17/assignments/4. Sent again, a
 * score only replaces itself: whatever stops it, the same command goes on. After the scores, each student gets their
 * page (canvas_feedback.c). */
#ifndef DLAB_PUSH_H
#define DLAB_PUSH_H

#include "grade/publish/export_check/push_plan.h"

struct push_report {
	size_t sent;      /* scores that Canvas confirmed (canvas_reply.c) */
	size_t lowered;   /* scores from which its late policy deducted points */
	size_t hidden;    /* scores that their students cannot see yet */
	size_t pages_attached, pages_unchanged;
	size_t pages_failed; /* for a reason that may pass; `unsent` names these, and those that Canvas refuses */
	json_t *rejected; /* borrowed; gets a sentence for each score that was not confirmed */
	json_t *unsent;   /* borrowed; gets sentences that name those without a score, or left after a stop */
};

/* -1 and an error if the value cannot be put into a request. The error never contains the token. */
int push_check_url(const char *url, struct err *);
int push_check_token(const char *token, struct err *);
/* Sends the score of each target that is ready, and continues after an error for one student. Stops with -1
 * and an error if the platform refuses or throttles us altogether, or does not answer as Canvas does. The report is
 * valid in either case. */
int push_scores(struct push_plan *, struct push_report *, struct err *);

#endif
