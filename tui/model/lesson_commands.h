/* lesson_commands.h - the passage of a lesson whose commands the reader is about to type, cut to fit beside a shell.
 *
 * A passage runs from a heading, a "See it" or an answer to the next one. The exercises are "See it" with its "Guess",
 * and "Break it". Commands are the lines of an indented block, the lines of a fenced block that start with "$ ", and
 * inline code that starts with `dlab`. */
#ifndef DLAB_LESSON_COMMANDS_H
#define DLAB_LESSON_COMMANDS_H

#include "base/base.h"
#include "base/style.h"

/* A page as it is on the screen. */
struct lesson_window {
	struct slice text;  /* Markdown; borrowed */
	struct style style; /* with which it was printed */
	int top, height;    /* the printed lines that are visible */
};

/* Appends at most `rows` lines of the exercise in the window, or else of another passage with commands there, or else
 * of the nearest exercise. Prose is left out before any command is. */
void lesson_commands_print(struct buf *, const struct lesson_window *, const struct style *, int rows);

#endif
