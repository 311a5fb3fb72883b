/* translations.h - Python code and its equivalent in one other language, read from Markdown files.
 *
 * A code block is a fence tagged `python`, followed by a fence for each language. Inline code is a group of labelled
 * rows, indented by four spaces:
 *
 *     Python      node.timer(NAME, MS, CALLBACK)
 *     Go          n.Timer(NAME, MS, CALLBACK)
 *
 * A word of two or more capitals in the Python row is a placeholder. It matches one argument, which is translated in
 * turn. A row that continues on the next line is an example, and is never matched. */
#ifndef DLAB_TRANSLATIONS_H
#define DLAB_TRANSLATIONS_H

#include "arena.h"
#include "language.h"

enum { TRANSLATION_LABEL_WIDTH = 16 }; /* the column at which a row's code begins */

struct translation {
	const char *python, *code;
	bool block;
	bool defines_name; /* it also translates the function's name alone */
	struct translation *next;
};

struct translations {
	const struct language *language;
	struct arena arena; /* owns the list */
	struct translation *first, *last;
};

void translations_init(struct translations *, const struct language *);
void translations_done(struct translations *);
/* Adds the translations in a file's text. `defines_names` is for the SDK's reference. */
void translations_add(struct translations *, struct slice text, bool defines_names);
/* The code block in this language below the heading "## In the starter"; "" if the text has none. */
const char *translation_for_starter(struct arena *, const char *text, const struct language *);
/* The language that labels a row; NULL if the line is not a row. */
const struct language *translation_row_language(struct slice line);

/* The translation of a code block, whose lines end with newlines; NULL if it has none. */
const char *translate_block(const struct translations *, const char *python);
/* Appends a code span with every match replaced. The longest match wins, and then the one that was added first. */
void translate_span(const struct translations *, const char *python, struct buf *out);

#endif
