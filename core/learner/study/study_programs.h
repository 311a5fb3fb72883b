/* study_programs.h - programs that borrow the terminal, such as the editor. Saves still start rounds meanwhile. */
#ifndef DLAB_STUDY_PROGRAMS_H
#define DLAB_STUDY_PROGRAMS_H

#include "study.h"

/* --- pinned_terminal.c: a pseudo-terminal that is shown in the upper rows of the real one, above a note that stays
 * there.
 *
 * The upper rows are a scroll region. It starts at the top, because only then do terminals keep the lines that scroll
 * away. The program's output passes through unchanged, and the note is drawn again after any sequence that erases it.
 * A program that switches to the alternate screen, such as an editor, has the whole terminal until it switches back. */

struct pinned_note {
	const char *title; /* ASCII; in a bar above the note */
	/* Appends at most `rows` lines that fit the style's width. It is called again when the terminal is resized. */
	void (*print)(struct buf *, const void *ctx, const struct style *, int rows);
	const void *ctx;
};

struct pinned_terminal;

/* Takes over the terminal on stdin and stdout. The note is borrowed, and gets at most half of the rows. */
struct pinned_terminal *pinned_terminal_open(const struct pinned_note *, struct err *);
/* In a child process: makes it the controlling terminal and the standard streams. */
int pinned_terminal_attach(const struct pinned_terminal *);
/* Waits up to `ms` for keys or output, and passes them on. If the real terminal is gone, the program gets SIGHUP. */
void pinned_terminal_relay(struct pinned_terminal *, int ms);
/* Shows the remaining output, removes the note, and restores the terminal. */
void pinned_terminal_close(struct pinned_terminal *);

/* --- study_programs.c --- */
/* Runs a program in the workspace's root until it ends. Returns its exit status, which is 127 if it cannot start. */
int study_run_program(struct study *, const char *program, const char *const *argv);
/* Opens the line of study_find_mistake, or else the lab's main file, in $VISUAL, $EDITOR or a common editor. */
[[nodiscard]] int study_edit(struct study *, struct err *);
/* Opens any file at a line, in the same editor. */
[[nodiscard]] int edit_at_line(const char *path, int line, struct err *);
/* Runs $SHELL above a note. */
[[nodiscard]] int study_shell(struct study *, const struct pinned_note *, struct err *);
/* Runs the command of the lesson's "How fast is it?", and waits until the learner has read its output. */
[[nodiscard]] int study_measure(struct study *, struct err *);
/* The same for a dlab command, whose words begin with "dlab". Returns its exit status. */
int study_run_dlab(struct study *, const char *const *words);

#endif
