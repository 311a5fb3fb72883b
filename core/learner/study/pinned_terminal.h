/* pinned_terminal.h - a pseudo-terminal that is shown in the upper rows of the real one, above a note that stays there.
 *
 * The upper rows are a scroll region. It starts at the top, because only then do terminals keep the lines that scroll
 * away. The program's output passes through unchanged, and the note is drawn again after any sequence that erases it.
 * A program that switches to the alternate screen, such as an editor, has the whole terminal until it switches back. */
#ifndef DLAB_PINNED_TERMINAL_H
#define DLAB_PINNED_TERMINAL_H

#include "base.h"
#include "style.h"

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

#endif
