/* store_amend.h - changes the meta table of a finished run file, for a verdict that depends on more than one run. */
#ifndef DLAB_STORE_AMEND_H
#define DLAB_STORE_AMEND_H

#include "store.h"

/* Sets the pairs, and makes `evidence` the only cited event (0: none). All or nothing. Only for a file that this
 * process wrote. */
int store_amend(const char *path, const struct store_pair *, size_t n, uint64_t evidence, struct err *);

#endif
