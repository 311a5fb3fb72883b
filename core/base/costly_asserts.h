/* costly_asserts.h - the switch for assertions that are too slow for users.
 *
 * Plain assertions are always on. Write a costly one as `if (COSTLY_ASSERTS) assert_x(...)`. It runs in the programs
 * under build/tests, which link the same objects as dlab, and also tests/unit/costly_asserts.c. */
#ifndef DLAB_COSTLY_ASSERTS_H
#define DLAB_COSTLY_ASSERTS_H

#include <stddef.h>

/* Its address is NULL unless the program defines it. */
extern const char costly_asserts_linked __attribute__((weak));

#define COSTLY_ASSERTS (&costly_asserts_linked != NULL)

#endif
