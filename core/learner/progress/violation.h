/* violation.h - a recorded safety violation that keeps a lab from being passed (progress.h). */
#ifndef DLAB_VIOLATION_H
#define DLAB_VIOLATION_H

#include "progress.h"

struct violation {
	const struct lab *lab;
	const struct test *test; /* NULL: there is none */
	char rule[160], fabric[16];
	uint64_t seed;
};

/* The violation of a test, or with NULL that of the lab's first test that has one. The progress may be NULL. */
struct violation violation_find(struct progress *, const struct lab *, const struct test *);
/* The command that clears it if it passes. Owned by the caller. */
char *violation_command(const struct violation *);
/* Prints why the lab is not passed, and that command; nothing if the lab has no violation. */
void violation_remind(struct progress *, const struct lab *);

#endif
