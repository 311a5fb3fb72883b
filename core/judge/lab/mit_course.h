/* mit_course.h - the raft lab as it runs in a checkout of MIT 6.5840 (workspace.h).
 *
 * The course has no membership changes, and other budgets. Its interface hides part of a node's state. */
#ifndef DLAB_MIT_COURSE_H
#define DLAB_MIT_COURSE_H

#include <stdbool.h>

/* Replaces the raft lab for the rest of the process, and lists no other. Call it while the command starts. */
void mit_course_follow(void);
bool mit_course_is_followed(void);
/* Whether the course is followed, and this is the folder of another of its labs, such as "kvraft1". */
bool mit_course_is_other_lab(const char *name);

#endif
