/* confirmations.h - the instructor's decisions to export scores that were held back, given with --confirm or --yes.
 * A confirmation is a fact of its run, and can be undone. */
#ifndef DLAB_CONFIRMATIONS_H
#define DLAB_CONFIRMATIONS_H

#include "class_results.h"
#include "confirmation_key.h"

/* What --yes confirms. */
enum export_confirmation { CONFIRM_NOTHING, CONFIRM_DOWNLOAD, CONFIRM_ALL };

struct hold {
	const char *code, *key;           /* the key has only ids, which say nothing about the student */
	const struct student_result *row; /* or NULL */
	enum export_confirmation needed;
	const json_t *person;             /* the member of the row that it is about; or NULL */
};

struct confirmations {
	/* Set by the caller. */
	struct semester *term;
	enum export_confirmation yes;
	const char *const *codes; /* the values of --confirm: CODE or CODE:STUDENT. Ends with NULL */

	/* Sets, which the term owns. */
	json_t *stored, *added; /* of keys; `stored` includes those that this run has added */
	json_t *used;           /* of the codes that apply to something */
};

int confirmations_load(struct confirmations *, struct err *);
/* Whether an earlier run or this one confirms the hold. */
bool confirmations_cover(struct confirmations *, struct hold);
bool confirmations_cover_doubt(struct confirmations *, struct doubt_subject, const char *code, const struct doubt *,
	const struct student_result *, const json_t *person);
/* Stores what this run has confirmed, and warns of codes that matched nothing. */
int confirmations_store(struct confirmations *, struct err *);

#endif
