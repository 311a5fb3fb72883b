/* out_of_memory.h - running out of memory ends dlab with a message and the exit status of an environment error. */
#ifndef DLAB_OUT_OF_MEMORY_H
#define DLAB_OUT_OF_MEMORY_H

enum { OUT_OF_MEMORY_STATUS = 3 };

/* Allocates nothing, flushes nothing and runs no exit handlers, so any thread or forked child may call it. */
[[noreturn]] void out_of_memory(void);
/* Makes jansson and SQLite end the same way. Their own errors would look like malformed JSON or a damaged file.
 * Call it before either is used. */
void out_of_memory_cover_libraries(void);

#endif
