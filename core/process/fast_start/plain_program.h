/* plain_program.h - recognizes a compiled program that can be given the checkpoint library (node_pool.h). */
#ifndef DLAB_PLAIN_PROGRAM_H
#define DLAB_PLAIN_PROGRAM_H

#include <sys/types.h>

#include "base.h"

/* True if the process runs the file `program` itself, with the C library that dlab uses and no other library than the
 * standard ones of C and C++. Any other might read the environment, or object to LD_PRELOAD, as it is loaded. */
bool is_plain_program(pid_t, const char *program);

/* True if the program may define a symbol that the library imports, such as its own read(), or the one of a sanitizer.
 * The dynamic linker would bind the library's calls to it. */
bool program_may_interpose(const char *program, struct slice library);

#endif
