/* course_example.h - the course that `dlab course init` writes. */
#ifndef DLAB_COURSE_EXAMPLE_H
#define DLAB_COURSE_EXAMPLE_H

#include "base.h"

/* Uses this machine's time zone, and due dates from two weeks after `now_s` on. Overwrites nothing. */
int course_example_write(const char *folder, int64_t now_s, struct err *);

#endif
