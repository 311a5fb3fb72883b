/* sdk_reference.h - adapts the manual's page about the SDK to a language and to a workspace's copy of the SDK. */
#ifndef DLAB_SDK_REFERENCE_H
#define DLAB_SDK_REFERENCE_H

#include "language.h"

/* Appends the page without what is about other languages: their labelled rows (translations.h), and the list items
 * that begin with their names, as in "- **Go, Java.** ...". With a NULL language, it appends the whole page. */
void sdk_reference_filter(struct slice page, const struct language *, struct buf *out);

/* Appends a paragraph to Markdown if it calls SDK functions that the current workspace's copy lacks. */
void sdk_reference_note_missing(const struct language *, struct buf *markdown);

/* Appends the manual's page, adapted in both ways. */
int sdk_reference_read(const struct language *, struct buf *markdown, struct err *);

#endif
