/* need_field.h - what a grader does about a field that it cannot read (field.h). It never skips a check silently.
 *
 * If the lesson demands the field, need_... fails the test with the field's name. If not, have_... lists the check as
 * not made, in a sentence that names the field. `e` is a message at any of its events, or a report. */
#ifndef DLAB_NEED_FIELD_H
#define DLAB_NEED_FIELD_H

#include "trace/field.h"
#include "lab.h"

/* The property of these failures, for a lab's `rules`. */
#define PROPERTY_MESSAGE_FORMAT "message format"

int64_t need_int_field(struct play *, const struct event *e, const char *key);
bool need_bool_field(struct play *, const struct event *e, const char *key);
/* In the run's arena. */
const char *need_string_field(struct play *, const struct event *e, const char *key);

/* `what` is the check, as play_skip takes it: "the comparison of votes with reported roles". */
bool have_int_field(struct play *, const struct event *e, const char *key, int64_t *out, const char *what);

/* The two outcomes, for other types and for nested fields. `object` is the body of `e`, or an object inside it.
 * `type` is what the value should be: "an integer", "a list". */
[[noreturn]]
void fail_field(struct play *, const struct event *e, struct slice object, const char *key, const char *type);
#define fail_field(p, ...) fail_field(CHECK_HERE(p), __VA_ARGS__)
void skip_field(struct play *, const struct event *e, const char *key, const char *type, const char *what);

/* The message is no reply, and has nothing but a type and a msg_id, apart from the zeros of unused fields. So it
 * carries no data, whatever its type is: it excuses no node, and is no reason to give up a check. */
bool message_is_empty(const struct play *, const struct event *);
/* For the notice of a check that was not made: `what`, and the lesson's rule for the property if it has one. */
const char *with_rule(struct play *, const char *what, const char *property);
/* Whether such a notice names a rule. Labs also write "(rule 12)" themselves. */
bool notice_names_rule(const char *notice);

#endif
