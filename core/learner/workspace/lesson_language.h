/* lesson_language.h - shows the Python code of a lesson or a hint in the learner's language.
 *
 * The translations (translations.h) come from three files, in this order of precedence:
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

#endif
