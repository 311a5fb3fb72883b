/* hints_file.h - the sections of a lab's hints.md and of stages/rule-hints.md.
 *
 * A section has the heading "## TEST" or "## rule: PREFIX | PREFIX ...". Its levels begin with "1. ", "2. " and so on,
 * and each can have several lines. */
#ifndef DLAB_HINTS_FILE_H
#define DLAB_HINTS_FILE_H

#include "base/base.h"

enum { HINT_LEVELS_MAX = 9 };

/* Borrowed from the file's text. n is 0 if there is no such section. */
struct hints {
	struct slice heading; /* without "## " */
	struct slice level[HINT_LEVELS_MAX];
	int n;
};

struct hints hints_of_test(struct slice text, const char *test);
/* The section with the longest prefix of the rule, ignoring case. */
struct hints hints_of_rule(struct slice text, const char *rule);

#endif
