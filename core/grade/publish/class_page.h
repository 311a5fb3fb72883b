/* class_page.h - index.html: the warnings, and for each assignment the score distribution, the most-failed tests, what
 * needs attention, and all scores. */
#ifndef DLAB_CLASS_PAGE_H
#define DLAB_CLASS_PAGE_H

#include "class_results.h"

/* `warnings` is an array of strings. */
[[nodiscard]]
int class_page_write(const struct class_results *, const json_t *warnings, const char *folder, struct err *);

/* --- class_page_controls.c: the style and script with which the class page shows one assignment, sorts and filters.
 * Without scripts, the page shows all assignments, one below the other. The script never writes markup --- */

extern const char CLASS_PAGE_CSS[], CLASS_PAGE_SCRIPT[];

#endif
