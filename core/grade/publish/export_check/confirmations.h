/* confirmations.h - the instructor's decisions to export scores that were held back, given with --confirm or --yes.
 * A confirmation is a fact of its run, and can be undone. */
#ifndef DLAB_CONFIRMATIONS_H
#define DLAB_CONFIRMATIONS_H

#include "class_results.h"
#include "doubt.h"

/* --- confirmation_key.c: the key under which the gradebook stores the confirmation of a doubt.
 *
 * A key is the rule's code and a hash of the doubt's facts, so rewording a message keeps all confirmations. Releases up
 * to 0.8.0 stored a hash of the message instead. A hash cannot be converted, so their keys are computed as well. */

/* `kind` is "score" or "push". `subject` names the lab and attempt, or the labs and the address in Canvas. */
struct doubt_subject {
	const char *kind, *subject;
};

const char *confirmation_key(struct arena *, struct doubt_subject, const char *code, const struct doubt *);
/* Whether `confirmed`, which has the stored keys, has an earlier release's key for this doubt. */
bool confirmation_has_former_key(struct arena *, const json_t *confirmed, struct doubt_subject, const char *code,
	const struct doubt *);

/* --- confirmations.c --- */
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
