/* sanitized_program.h - a C node's program with AddressSanitizer and UBSan.
 *
 * It is kept beside the program, as bin/.NAME.sanitized, because a sandbox hides .dlab. It has the program's
 * modification time for as long as it is current. */
#ifndef DLAB_SANITIZED_PROGRAM_H
#define DLAB_SANITIZED_PROGRAM_H

#include "run.h"

/* Builds it if necessary. Returns its path, owned by the caller; NULL if it cannot be built. */
char *sanitized_program(const struct run_spec *);

#endif
