/* later_terms.h - keeps the ideas of a lesson's later parts out of the advice for an earlier one.
 *
 * An idea is an entry of the lesson's "Key terms". It belongs to the first part that mentions it. */
#ifndef DLAB_LATER_TERMS_H
#define DLAB_LATER_TERMS_H

#include "lab.h"

/* Appends those of the causes (advice.h) that ask about no term from after the test's part.
 * Without a lesson, it appends them all. */
void later_terms_filter(const struct lab *, const struct test *, const char *causes, struct buf *);

#endif
