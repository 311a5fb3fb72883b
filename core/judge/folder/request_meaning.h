/* request_meaning.h - the lines of lab.txt that say what a request means: effect, visitors, node and not-leader. */
#ifndef DLAB_REQUEST_MEANING_H
#define DLAB_REQUEST_MEANING_H

#include "lab.h"
#include "lab_sections.h"

/* Completes a row whose request and errors have been read. The row borrows from the section. Errors name the line. */
int request_meaning_read(struct call *, const struct lab_section *, struct err *);

#endif
