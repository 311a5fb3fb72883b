/* reference.h - the reference solutions: solutions/LAB/LANGUAGE/, and what their authors say of them.
 *
 * The comment at the head of a file says what was chosen, and why. */
#ifndef DLAB_REFERENCE_H
#define DLAB_REFERENCE_H

#include "language.h"

enum { REFERENCE_FILES = 16 };

struct reference {
	const struct language *language;
	char *folder;                    /* owned */
	char *files[REFERENCE_FILES];    /* owned; names of its sources, the main one first */
	size_t n;
};

/* False when the lab has none in that language; then there is nothing to free. */
bool reference_find(struct reference *, const char *home, const struct lab *, const struct language *);
/* The same of any folder, such as a learner's. */
bool reference_of_folder(struct reference *, const char *folder, const struct lab *, const struct language *);
void reference_done(struct reference *);
/* The whole text of a file of it. */
int reference_read(const struct reference *, size_t file, struct buf *, struct err *);

/* How many lines of its files are neither blank nor comments. */
int reference_lines(const struct reference *, size_t *lines, struct err *);
/* What starts it, ended by NULL; where it must be built, its program is made in the folder `place`. Owned by the caller
 * (command_free); NULL and an error when it cannot be built here. */
char **reference_command(const struct reference *, const char *home, const char *place, struct err *);
/* The same for the Python solution, resolved. It needs no build, and its speed does not show in virtual time. */
char **reference_python_command(const struct lab *, const char *home, struct err *);

/* Appends the comment at the head of a source as Markdown, without the comment's marks. `source` goes on behind it. */
void reference_head(struct slice *source, struct buf *);
/* Fails if dlab was packaged without solutions/. */
int reference_check_installed(struct err *);

#endif
