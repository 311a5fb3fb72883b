/* subcommand.h - lends the terminal to another dlab command, and returns to the dashboard on Enter. */
#ifndef DLAB_SUBCOMMAND_H
#define DLAB_SUBCOMMAND_H

#include "term.h"

/* `words` begins with "dlab" and ends with NULL. Returns 0 if the command succeeded, 1 if it did not, or -1 and an
 * error if it could not be started. */
int subcommand_run(struct terminal *, const char *const *words, struct err *);

#endif
