/* intake.h - makes a private copy of a submission for one lab. locate.h then turns it into a workspace.
 *
 * The copy contains no links, and none of the student's code has run in it, so it is safe to edit. */
#ifndef DLAB_INTAKE_H
#define DLAB_INTAKE_H

#include "submission.h"

struct intake {
	struct arena arena;
	const char *tree;     /* the copy */
	const char *starters; /* see starter_kit.h */
	const char *lab;
	bool only_lab;        /* no other lab is being graded */
	bool in_image;        /* programs come from a container image, not from this machine */

	const char *root;     /* the workspace inside the tree */
	struct file_list files; /* relative to root */
	struct file_list repairs, doubts; /* sentences */
	bool guessed;          /* a failure to build or start may be dlab's fault */
	bool inferred;         /* the command is not the student's, and folders may have been lost */
	bool skipped_links;    /* links to source files were left out */
	struct file_list added; /* the names of the starter's files that were added */
};

/* Fills in->tree, and extracts nested archives. */
[[nodiscard]] int intake_unpack(struct intake *, const struct submission *, struct err *);
/* Sets in->root and lists its files. */
void intake_enter(struct intake *, const char *root);
const char *intake_path(struct intake *, const char *below_root);
/* The first file with that name in any folder, ignoring case; NULL if there is none. */
const char *intake_find(const struct intake *, const char *name);
void intake_repaired(struct intake *, const char *format, ...) PRINTF_LIKE(2, 3);

#endif
