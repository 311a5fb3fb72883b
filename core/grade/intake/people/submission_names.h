/* submission_names.h - gives a download's submissions the names that the gradebook has for the same people. */
#ifndef DLAB_SUBMISSION_NAMES_H
#define DLAB_SUBMISSION_NAMES_H

#include "class.h"

/* The IDs of the submitters, in a form that can be compared; 0 if the download gives none. */
uint64_t identity_signature(const json_t *identity);
/* `known` has the gradebook's identities (identity.h). A name that other people have there gets an ID appended.
 * The order of the class stays as it is, because shards must agree on it. */
void submission_names_assign(struct class *, json_t *known);
/* For a file system that ignores case: -1 and an error if two names of the class and `known` would share a folder. */
int submission_names_check_case(struct class *, json_t *known, struct err *);
/* A folder that was taken out of its download has lost its submitters and its time. `origins` maps the entries of
 * earlier downloads to {"who": ..., "identity": ...}, from which they are restored. */
void submission_names_restore(struct class *, const json_t *origins);

#endif
