/* confirmation_key.h - the key under which the gradebook stores the confirmation of a doubt.
 *
 * A key is the rule's code and a hash of the doubt's facts, so rewording a message keeps all confirmations. Releases up
 * to 0.8.0 stored a hash of the message instead. A hash cannot be converted, so their keys are computed as well. */
#ifndef DLAB_CONFIRMATION_KEY_H
#define DLAB_CONFIRMATION_KEY_H

#include "arena.h"
#include "doubt.h"

/* `kind` is "score" or "push". `subject` names the lab and attempt, or the labs and the address in Canvas. */
struct doubt_subject {
	const char *kind, *subject;
};

const char *confirmation_key(struct arena *, struct doubt_subject, const char *code, const struct doubt *);
/* Whether `confirmed`, which has the stored keys, has an earlier release's key for this doubt. */
bool confirmation_has_former_key(struct arena *, const json_t *confirmed, struct doubt_subject, const char *code,
	const struct doubt *);

#endif
