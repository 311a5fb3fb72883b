/* verdict_layout.h - the labelled fields of a verdict, wrapped in the same way by every command and screen.
 *
 * All texts may come from a node or a stranger's run file; these functions sanitize them. */
#ifndef DLAB_VERDICT_LAYOUT_H
#define DLAB_VERDICT_LAYOUT_H

#include "base/base.h"
#include "base/style.h"

struct verdict_layout {
	const struct style *style; /* borrowed */
	int columns;
	int indent;       /* before a label */
	bool keeps_lines; /* prose is not broken, so that a log can be searched. Its rows are counted all the same */
};

/* For a command's output: the terminal's width, or else $COLUMNS. Without either, it keeps lines and counts 80. */
struct verdict_layout verdict_layout_of(const struct style *);
/* For a pane of the style's width. */
struct verdict_layout verdict_layout_pane(const struct style *);

/* Each appends to the buffer, which may be NULL, and returns the number of rows. An empty or NULL text has none. */

/* The text may have several lines. It is cut after `rows_max` rows. */
int verdict_add_field(struct buf *, const struct verdict_layout *, const char *label, const char *text, int rows_max);
/* On one line, so that it can be copied. Spaces make a terminal wrap it between two options. */
int verdict_add_command(struct buf *, const struct verdict_layout *, const char *label, const char *command);

struct verdict_event {
	const char *head;  /* the mark, number and time; trusted, ASCII */
	const char *text;
	const char *place; /* in the learner's source, at the right margin; or NULL */
	const char *claim; /* what the event shows, in brackets after the text; or NULL. It may take one more row */
	bool file_is_known; /* the place may lose its file, if that saves a row */
};

/* The "raft.py" of "on_vote raft.py:21". */
struct slice place_file(const char *place);
int verdict_add_event(struct buf *, const struct verdict_layout *, struct verdict_event, int rows_max);

/* --- wrap.c: breaks a line of text to a number of terminal columns --- */
/* Removes the first row from a text that text_add has sanitized. The row ends at a space, or at a comma inside a long
 * list, if it has either. A number stays with its unit. */
struct slice wrap_take_row(struct slice *text, int columns);

#endif
