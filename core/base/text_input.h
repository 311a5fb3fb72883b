/* text_input.h - the files of `dlab run --input`, as pages in the place of the generated ones (pages.h).
 *
 * As in the generated text, there is exactly one space or newline between two words, and none at either end of a page.
 * Every way of splitting a page therefore finds the same words, whatever a language counts as white space. */
#ifndef DLAB_TEXT_INPUT_H
#define DLAB_TEXT_INPUT_H

#include "base.h"

enum { INPUT_MAX_MB = 16 /* a run file holds no longer text */, INPUT_WORD_MAX_BYTES = 16000 };

/* All zero is an empty text. */
struct text_input {
	struct buf text;    /* owned; UTF-8 */
	size_t *page_start; /* owned; offsets in the text */
	int64_t pages, words;
	size_t page_cap;
};

/* Appends a file, in any encoding that encoding.h reads. */
[[nodiscard]] int text_input_add_file(struct text_input *, const char *path, struct err *);
/* Appends UTF-8. Adding one input's text to an empty input gives the same pages. */
[[nodiscard]] int text_input_add(struct text_input *, struct slice text, struct err *);
/* Borrowed. Pages past the end are empty. */
struct slice text_input_page(const struct text_input *, int64_t page);
void text_input_done(struct text_input *);

#endif
