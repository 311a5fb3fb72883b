/* plain_program.h - recognizes a compiled program that can be given the checkpoint library (node_pool.h). */
#ifndef DLAB_PLAIN_PROGRAM_H
#define DLAB_PLAIN_PROGRAM_H

#include <stdbool.h>
#include <sys/types.h>

/* True if the process runs the file `program` itself, with the C library that dlab uses and no other library than the
 * standard ones of C and C++. Any other might read the environment, or object to LD_PRELOAD, as it is loaded. */
bool is_plain_program(pid_t, const char *program);

#endif
