/* doubt.h - what a rule of the check before an export (export_check.h) finds, and what it advises. */
#ifndef DLAB_DOUBT_H
#define DLAB_DOUBT_H

#include "base/json.h"

/* About one student. The term owns the members. */
struct doubt {
	const char *problem; /* the same for all students */
	const char *detail;  /* follows the student's name; or NULL */
	const char *facts[4];  /* values without any wording. A confirmation lasts while they stay the same */
	const char *former[2]; /* further parts of the text under which 0.8.0 stored a confirmation (confirmation_key.c) */
	const char *scope; /* a confirmation also covers later doubts with this scope, such as a whole lab; or NULL */

	/* What ends a doubt from Canvas without another read. */
	bool ends_with_new_basis;    /* other attempts or dates, or a score that the instructor has set */
	const char *ends_with_score; /* or NULL */
};

struct doubt_advice {
	const char *repair;    /* or NULL */
	const char *arguments; /* that complete the repair to a command, before --labs; or NULL */
	const char *confirm;   /* what a confirmation does; NULL if there is none */
	const char *code;      /* its name for --confirm and in the gradebook, so it must never change */
	bool is_expected;      /* the student needs no score, so the run does not fail */
	bool keeps_score;      /* but the platform has one from dlab, so the other rules still apply */
};

#endif
