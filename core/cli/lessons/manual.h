/* manual.h - the pages of the manual. Every stages/manual/TOPIC.md is one; its first line is "# Title". */
#ifndef DLAB_MANUAL_H
#define DLAB_MANUAL_H

#include "base.h"

struct manual_page {
	char *topic, *title; /* owned */
};

struct manual {
	struct manual_page *pages; /* owned; sorted by topic */
	size_t n;
};

/* Lists the installed pages. The list is empty if dlab's data files are missing. */
void manual_open(struct manual *);
void manual_close(struct manual *);
bool manual_has(const struct manual *, const char *topic);

#endif
