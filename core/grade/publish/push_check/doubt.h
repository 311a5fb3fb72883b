/* doubt.h - what a rule of the check before an export (export_check.h) finds, and what it advises. */
#ifndef DLAB_DOUBT_H
#define DLAB_DOUBT_H

#include "json.h"

/* About one student. The term owns the members. */
struct doubt {
	const char *problem; /* the same for all students */
	const char *detail;  /* follows the student's name; or NULL */
	const char *facts;   /* a confirmation holds as long as these are the same; NULL for the problem */

	/* What ends a doubt from Canvas without another read. */
	bool ends_with_new_basis;    /* other attempts or dates, or a score that the instructor has set */
	const char *ends_with_score; /* or NULL */
};

struct doubt_advice {
	const char *repair;    /* or NULL */
	const char *arguments; /* that complete the repair to a command, before --labs; or NULL */
	const char *confirm;   /* what --yes does; NULL if it does not apply */
	bool is_expected;      /* the run does not fail */
};

#endif
