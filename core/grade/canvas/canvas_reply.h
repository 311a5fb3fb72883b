/* canvas_reply.h - checks that Canvas's reply to a posted grade confirms it.
 *
 * The reply is a submission (lib/api/v1/submission.rb in Canvas's source). `score` is what remains after the course's
 * late policy, and `entered_score` adds `points_deducted` back. An anonymous submission has `anonymous_id` in place of
 * `user_id`. In a group assignment, the reply describes any one member, and `all_submissions` lists them all. */
#ifndef DLAB_CANVAS_REPLY_H
#define DLAB_CANVAS_REPLY_H

#include "json.h"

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

#endif
