/* body_text.h - searches, compares and abridges message bodies without knowing their format.
 *
 * Those for bodies ignore the message's ids, which differ between retransmissions and can equal any value. */
#ifndef DLAB_BODY_TEXT_H
#define DLAB_BODY_TEXT_H

#include "base/base.h"

bool body_is_object(struct slice);
/* A number, key or string of the body is this value, however it is written, or a string has it as a word. The body's
 * type does not count. */
bool body_has(struct slice body, struct slice value);
/* The same, but only as a key or inside a list, where a small number is less likely to be a counter. */
bool body_lists(struct slice body, struct slice value);
/* Where plain text, such as a file or a line of output, has the value as a whole word or number; or NULL. */
const char *body_find(struct slice text, struct slice value);
/* The number of fields other than the type. */
int body_fields(struct slice);
uint64_t body_hash(struct slice);
/* Appends `vote term=3 log=[{...`, safe for a terminal. The longest values are cut first, so that every field stays
 * visible, and they keep the part around `focus` (which may be empty). */
void body_abridge(struct buf *, struct slice, struct slice focus, size_t columns);
/* In that many columns, body_abridge cuts only long values, and leaves enough of each to recognize it. */
bool body_fits(struct slice, size_t columns);

#endif
