/* store_amend.h - changes the meta table of a finished run file, and copies the file. */
#ifndef DLAB_STORE_AMEND_H
#define DLAB_STORE_AMEND_H

#include "store.h"

#define STORE_SAME_EVIDENCE UINT64_MAX

/* Sets the pairs, and makes `evidence` the only cited event (0: none). All or nothing. Only for a file that this
 * process wrote. */
int store_amend(const char *path, const struct store_pair *, size_t n, uint64_t evidence, struct err *);
/* The same with a list of evidence, in which 0 is ignored. Without a list, the evidence stays. */
int store_amend_verdict(const char *path, const struct store_meta *, struct err *);
/* Copies a finished run into a new file, without the remains of values that were replaced. */
int store_copy(const char *from, const char *to, struct err *);

#endif
