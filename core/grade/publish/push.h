/* push.h - scores go to a learning platform that speaks Canvas's interface, one request for each submission:
 *
 *     PUT URL/submissions/USER      submission[posted_grade]=87
 *
 * USER is the Canvas ID if it is known, and otherwise sis_user_id:NUMBER or sis_login_id:LOGIN.
 * URL is that of the assignment, such as https://canvas.example/api/v1/courses/17/assignments/4. Sent again, a
 * score only replaces itself: whatever stops it, the same command goes on. */
#ifndef DLAB_PUSH_H
#define DLAB_PUSH_H

#include "class_results.h"

/* Sends each graded submission's total for the assignment. Each score that was not accepted adds a sentence to
 * `rejected`. Returns how many were accepted; -1 and an error if the platform refuses us altogether. */
int push_scores(const char *url, const char *token, const struct class_results *, json_t *rejected, struct err *);

#endif
