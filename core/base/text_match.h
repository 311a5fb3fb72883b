/* text_match.h - inexact comparisons of strings: typos and regular expressions. */
#ifndef DLAB_TEXT_MATCH_H
#define DLAB_TEXT_MATCH_H

#include "arena.h"

/* How many letters must be added, dropped, changed or swapped with the next one. SIZE_MAX if a string is too long to
 * be a word. */
size_t edit_distance(const char *, const char *);
/* The first match of a valid extended regular expression, in which ^ and $ match at each line. It is in the arena;
 * NULL if there is none. */
const char *regex_match(struct arena *, const char *pattern, const char *text);

#endif
