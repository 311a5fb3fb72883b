/* reruns.h - every way in which a failed run is repeated before its verdict is printed.
 *
 * The table in reruns.c has a row for each: its condition, what it changes, and what it adds to the result. Only a
 * rerun of the first stage can change a verdict. The others run in a process of their own, so a grader that crashes or
 * spins there loses only what that row adds. */
#ifndef DLAB_RERUNS_H
#define DLAB_RERUNS_H

#include "needed_faults.h"

enum rerun_stage {
	RERUN_CONFIRM, /* before a verdict counts: the rerun replaces the run */
	RERUN_COMPARE, /* after each failure, in the process that ran it */
	RERUN_REPORT,  /* for a failure that is printed */
	RERUN_SEARCH,  /* for one that is shown in full; this stage takes many reruns */
};

struct rerun_case {
	const struct run_spec *spec;  /* borrowed */
	struct result *result;        /* borrowed */
	const char *run_file;         /* borrowed; or NULL */
	bool is_doubted;              /* RERUN_CONFIRM: the failure may be dlab's fault */
	json_t *faults;               /* RERUN_SEARCH: what the failure depends on; owned by the caller, or NULL */
	char *difference;             /* RERUN_SEARCH: how the rerun differed; likewise */
};

/* Makes the reruns of a stage whose conditions hold. True if there was one. */
bool reruns_make(enum rerun_stage, struct rerun_case *);
/* RERUN_CONFIRM, as a run_spec's `must_repeat`. */
bool reruns_confirm(const struct run_spec *, struct result *);

#endif
