/* guide.h - the texts that a learner reads: pages of stages, guides of labs, and the part of a guide that belongs to a
 * part of the lab.
 *
 *     stages/NAME.md                 a page of its own: the protocol
 *     stages/NN-STAGE/README.md      a stage
 *     stages/NN-STAGE/LAB/guide.md   a lab; "## Part 2, log: one log" begins what belongs to its part `log`, up to the
 *                                    next heading of that kind */
#ifndef DLAB_GUIDE_H
#define DLAB_GUIDE_H

#include "judge/lab/lab.h"

/* Invisible in Markdown. The item after it begins a new list, and so keeps its number. */
#define GUIDE_LIST_BREAK "\n[//]: #\n\n"

/* Each appends the text; 0, or -1 and an error. */
int guide_of_lab(const struct lab *, struct buf *, struct err *);
int guide_of_stage(int stage, struct buf *, struct err *);
int guide_page(const char *name, struct buf *, struct err *);

/* Takes the next line, with its newline. `fenced` tracks whether it is in a code block. */
struct slice guide_take_line(struct slice *text, bool *fenced);
/* "log" of "## Part 2, log: one log"; empty for other headings. */
struct slice guide_part_named(struct slice heading);
/* What a guide says of a part, with its heading; empty when it has no such heading. A part of the text. */
struct slice guide_part(struct slice text, const char *part);
/* What stands below a heading "## NAME", without it; empty when there is none. */
struct slice guide_section(struct slice text, const char *name);
/* Appends the next item of a section's lists as one line, and goes on behind it. False: there is none any more. */
bool guide_next_item(struct slice *section, struct buf *);

#endif
