/* study_programs.h - programs that borrow the terminal, such as the editor. Saves still start rounds meanwhile. */
#ifndef DLAB_STUDY_PROGRAMS_H
#define DLAB_STUDY_PROGRAMS_H

#include "pinned_terminal.h"
#include "study.h"

/* Runs a program in the workspace's root until it ends. Returns its exit status, which is 127 if it cannot start. */
int study_run_program(struct study *, const char *program, const char *const *argv);
/* Opens the line of study_find_mistake, or else the lab's main file, in $VISUAL, $EDITOR or a common editor. */
int study_edit(struct study *, struct err *);
/* Opens any file at a line, in the same editor. */
int edit_at_line(const char *path, int line, struct err *);
/* Runs $SHELL above a note. */
int study_shell(struct study *, const struct pinned_note *, struct err *);
/* Runs the command of the lesson's "How fast is it?", and waits until the learner has read its output. */
int study_measure(struct study *, struct err *);

#endif
