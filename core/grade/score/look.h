/* look.h - the similarity check: code that two submissions share, and copies of dlab's reference solutions. */
#ifndef DLAB_LOOK_H
#define DLAB_LOOK_H

#include "gradebook.h"
#include "intake.h"

/* The fingerprints of the reference solutions. */
struct references {
	struct arena arena;
	struct reference_marks *one;
	size_t n, cap;
	struct marks starter_files;
	json_t *starter_hashes; /* owned; identical_files.h */
};

/* Stores the fingerprints of the starters in that folder, and reads the references. */
int look_learn(struct gradebook *, const char *starters, struct references *, struct err *);
/* Stores the fingerprints of a lab's code, and a note for each reference solution or edited SDK in the submission. */
int look_at(struct gradebook *, const struct references *, const char *who, const char *lab, struct intake *,
	struct err *);
/* Whether the submission has code for its lab, and all of it is a starter's, apart from white space. */
bool look_is_starter(const struct references *, struct intake *);
/* Compares ledger entries of a lab that have no author in common. `entries` maps their ids to {"who": NAME, "authors":
 * {KEY: true}, "notes": ARRAY}. Maps each id that resembles others to a sentence that names them; owned. NULL and an
 * error. */
json_t *look_similar(struct gradebook *, const char *lab, const json_t *entries, struct err *);

#endif
