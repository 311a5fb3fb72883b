/* person_name.h - compares the names of people and groups as platforms, file systems and spreadsheets spell them. */
#ifndef DLAB_PERSON_NAME_H
#define DLAB_PERSON_NAME_H

#include "base/base.h"

/* Ignores case, punctuation, word order and the accents of Latin letters, so "Last, First" equals "first_last".
 * macOS stores an accent in a file name as a separate character. An empty name equals none. Both are UTF-8. */
bool same_name(const char *a, const char *b);
/* Words are compared in the same way. */
bool names_share_word(const char *a, const char *b);
/* Every word of `part` is in `whole`. */
bool name_is_within(const char *part, const char *whole);
/* A word of the name occurs anywhere in the text, as "Doe" does in "doejane". */
bool name_has_part_in(const char *name, const char *text);
/* Equal for names that are the same, and for strings that differ only in ASCII case. */
uint64_t name_hash(const char *name);
/* For finding a name in a text: appends its first character in lower case and without an accent, with one form for
 * all apostrophes, spaces and dashes. A byte that is not UTF-8 is read as Windows-1252. Returns the bytes read. */
size_t name_fold_character(struct buf *folded, struct slice text);

/* For an assignment's title: ignores case, spaces, accents, and the width of punctuation and digits. */
bool same_title(const char *a, const char *b);

/* In a group's name, word order counts. */
enum group_match { GROUP_DIFFERS, GROUP_SIMILAR, GROUP_EQUAL };

/* Without the characters that Moodle removes from a file's name; owned. */
char *group_name_in_moodle(const char *name);
/* Similar names differ in case or accents. Unless Moodle wrote the name, they may also differ in punctuation. */
enum group_match group_name_match(const char *group, const char *name, bool from_moodle);

#endif
