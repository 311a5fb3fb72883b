/* person_name.h - compares people's names as platforms, file systems and spreadsheets spell them. */
#ifndef DLAB_PERSON_NAME_H
#define DLAB_PERSON_NAME_H

#include "base.h"

/* Ignores case, punctuation, word order and the accents of Latin letters, so "Last, First" equals "first_last".
 * macOS stores an accent in a file name as a separate character. An empty name equals none. Both are UTF-8. */
bool same_name(const char *a, const char *b);
/* Words are compared in the same way. */
bool names_share_word(const char *a, const char *b);
/* Equal for names that are the same, and for strings that differ only in ASCII case. */
uint64_t name_hash(const char *name);
/* For finding a name in a text: appends its first character in lower case and without an accent, with one form for
 * all apostrophes, spaces and dashes. A byte that is not UTF-8 is read as Windows-1252. Returns the bytes read. */
size_t name_fold_character(struct buf *folded, struct slice text);

#endif
