/* student_pages.h - a folder of reports (forms.h) for each row of the class's results, with the attempts that count. */
#ifndef DLAB_STUDENT_PAGES_H
#define DLAB_STUDENT_PAGES_H

#include "class_results.h"

/* Also removes the reports of names that no longer have a row, because their scores would be out of date. */
int student_pages_write(const struct class_results *, struct err *);
/* Fills the empty buffer with what one recipient of the row gets back: a page about the named labs only, which needs no
 * other file. It embeds the replays that student_pages_write has put in place. `version`, unless NULL, gets a hash of
 * the page without them, since a regrade with the same results writes other replays. */
int student_feedback_page(const struct class_results *, const struct student_result *, const json_t *person,
	struct buf *page, uint64_t *version, struct err *);

#endif
