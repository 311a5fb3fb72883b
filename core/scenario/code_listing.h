/* code_listing.h - the function that a puzzle shows, with its changed lines marked as in a diff. */
#ifndef DLAB_CODE_LISTING_H
#define DLAB_CODE_LISTING_H

#include "base/arena.h"

/* The first character of a line in a scenario file. */
enum code_mark { CODE_CONTEXT = '|', CODE_REMOVED = '-', CODE_ADDED = '+', CODE_FLAWED = '>' };

struct code_line {
	enum code_mark mark;
	int indent;       /* in columns */
	const char *text; /* without the indentation; safe for a terminal */
};

struct code_listing {
	const char *title; /* NULL: there is no listing */
	struct code_line *line;
	size_t n, cap;
};

/* Takes a line of a file, with its mark. False if it has none. */
bool code_listing_add(struct code_listing *, struct arena *, struct slice line);
/* Removes the indentation that all lines share. */
void code_listing_dedent(struct code_listing *);

#endif
