/* cmd_grade_canvas.h - the inputs that `dlab grade` takes from Canvas: the times, and the class list as a roster.
 * What Canvas says about each student's team, due date and excuse is added to the roster, so that it is remembered. */
#ifndef DLAB_CMD_GRADE_CANVAS_H
#define DLAB_CMD_GRADE_CANVAS_H

#include "cmd_grade_session.h"

/* Does nothing unless --times or --push names an assignment. Fails only if the times cannot be read. */
int grade_read_canvas(struct grade_session *, struct err *);
/* Once the gradebook is open, drops a class list that does not fit it, and adds Canvas's facts to the roster. */
int grade_check_class_list(struct grade_session *, struct err *);

/* Notes in the roster whom its columns from Canvas's gradebook show as excused or not assigned. */
void grade_note_excuses(struct grade_session *);

#endif
