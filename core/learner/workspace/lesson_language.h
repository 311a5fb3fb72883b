/* lesson_language.h - shows the Python code of a lesson or a hint in the learner's language.
 *
 * The translations (translations.c) come from three files, in this order of precedence:
 *
 *     stages/NN-STAGE/LAB/snippets.md   the lesson's code blocks, and inline code that only this lab has
 *     stages/snippets.md                inline code that several labs have
 *     stages/manual/sdk.md              the SDK's functions */
#ifndef DLAB_LESSON_LANGUAGE_H
#define DLAB_LESSON_LANGUAGE_H

#include "language.h"

/* Appends the Markdown, with its code in `language`. Only the contents of code spans and code blocks change, never
 * their number or order. Code without a translation is kept, and so is a sentence that names Python. The lab can be
 * NULL. If the language is NULL or Python, nothing changes. Not for manual pages, which have code in many languages. */
void lesson_translate(struct slice markdown, const struct lab *, const struct language *, struct buf *out);

/* Appends the Markdown without the asides for other languages. An aside has the form "(In Go, ... .)" or
 * "(In Go, Java and Rust, ... .)". If the language is NULL, all are kept. */
void lesson_select_asides(const char *markdown, const struct language *, struct buf *out);

/* Graders call the list of nodes node_ids, as the protocol and the Python SDK do. This gives it the name that it has in
 * the workspace's SDK, in a verdict's advice (verdict_text.h). Returns the verdict, which may be NULL. */
json_t *lesson_translate_advice(json_t *verdict);

/* The language of the workspace around the current folder; NULL if there is none, or dlab has no starters in it. */
const struct language *lesson_language_here(void);

/* --- translations.c: Python code and its equivalent in one other language, read from Markdown files.
 *
 * A code block is a fence tagged `python`, followed by a fence for each language. Inline code is a group of labelled
 * rows, indented by four spaces:
 *
 *     Python      node.timer(NAME, MS, CALLBACK)
 *     Go          n.Timer(NAME, MS, CALLBACK)
 *
 * A word of two or more capitals in the Python row is a placeholder. It matches one argument, which is translated in
 * turn. A row that continues on the next line is an example, and is never matched. */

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
