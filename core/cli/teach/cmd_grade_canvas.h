/* cmd_grade_canvas.h - the inputs that `dlab grade` takes from Canvas: the times, and the class list as a roster. */
#ifndef DLAB_CMD_GRADE_CANVAS_H
#define DLAB_CMD_GRADE_CANVAS_H

#include "cmd_grade_session.h"

/* Does nothing unless --times or --push names an assignment. Fails only if the times cannot be read. */
int grade_read_canvas(struct grade_session *, struct err *);
/* Once the gradebook is open, drops a class list that does not fit it. */
int grade_check_class_list(struct grade_session *, struct err *);

#endif
