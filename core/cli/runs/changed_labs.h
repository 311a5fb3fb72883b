/* changed_labs.h - tests every lab that a learner has worked on, for `dlab test --changed` and the portfolio. */
#ifndef DLAB_CHANGED_LABS_H
#define DLAB_CHANGED_LABS_H

#include "base/workspace.h"
#include "cli/command/cmd.h"
#include "learner/workspace/edited_labs.h"
#include "report/report.h"

/* `dlab test --changed`; the named labs must pass every test. The files may be NULL. Returns the exit status. */
int test_changed_labs(struct workspace *, const struct cmd_words *named, int jobs, const char *json, const char *junit);

/* --- cmd_test.c --- */

struct quiet_test {
	const struct lab *lab;
	int jobs;       /* 0: the default */
	bool is_public; /* omits a course's own tests, records nothing, and stops at a failure or a change of the code */
	void *ctx;
	void (*adapt)(void *ctx, size_t test, struct job *); /* before each run, in the process that does it; or NULL */
	int (*use)(void *ctx, struct lab_report *);          /* returns the exit status */
};

/* `dlab test LAB`, which prints only errors. Returns what `use` does; without it, EXIT_FAILED if the node cannot be
 * built or run, or EXIT_WORLD. */
int test_quietly(struct workspace *, const struct quiet_test *);

#endif
