/* likeness.h - how much of one submission's code stands in another, by Winnowing (Schleimer, Wilkerson, Aiken:
 * "Winnowing: Local Algorithms for Document Fingerprinting", SIGMOD 2003), as MOSS does it.
 *
 * Names, numbers, texts, comments and layout do not count. It is a plain measure: it says where a person should
 * look, and nothing of why two programs are alike. */
#ifndef DLAB_LIKENESS_H
#define DLAB_LIKENESS_H

#include "base/file_list.h"

/* The marks of a text: numbers, in order, each once. */
struct marks {
	const char *who;      /* borrowed */
	const uint32_t *mark; /* borrowed */
	size_t n;
};

enum marks_kind {
	MARKS_OWN_CODE,   /* source files, without SDKs and vendored packages */
	MARKS_ALL_TEXT,
	MARKS_EVERY_GRAM, /* source files, without winnowing, so that any excerpt is covered */
	MARKS_FILES       /* one mark for each source file, ignoring only white space */
};

/* Adds the marks of a folder's files to `to`, as uint32_t; marks_sort brings them into order when all are there. */
void marks_add(struct buf *to, const char *folder, struct file_list files, enum marks_kind);
void marks_sort(struct buf *);
struct marks marks_of(const char *who, const struct buf *);
/* The marks of `one` that are in neither of the other two; owned. */
struct buf own_marks(const struct marks *one, const struct marks *known, const struct marks *often);
size_t in_common(const struct marks *, const struct marks *);
/* Whether `common` shared marks out of `total` are worth reporting. */
bool likeness_is_high(size_t common, size_t total);

/* Tells each pair of which one has much of the other's code; `percent` is of the smaller one. What stands in
 * `known` (the starters that all began with) does not count, nor what half of a larger class has. */
void likeness_tell(const struct marks *, size_t n, const struct marks *known,
	void (*tell)(void *ctx, const char *a, const char *b, int percent), void *ctx);

#endif
