/* look.h - the similarity check: code that two submissions share, and copies of dlab's reference solutions. */
#ifndef DLAB_LOOK_H
#define DLAB_LOOK_H

#include "gradebook.h"

/* The fingerprints of the reference solutions. */
struct references {
	struct arena arena;
	struct reference_marks *one;
	size_t n, cap;
};

/* Stores the fingerprints of the starters in that folder, and reads the references. Free them with arena_done. */
int look_learn(struct gradebook *, const char *starters, struct references *, struct err *);
/* Stores a submission's fingerprints, and a note under `lab` for each reference solution that it contains. */
int look_at(struct gradebook *, const struct references *, const char *who, const char *lab, const char *folder,
	struct err *);
/* Maps each submission that resembles others to a sentence that names them; owned. NULL and an error. */
json_t *look_similar(struct gradebook *, struct err *);

#endif
