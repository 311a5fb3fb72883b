/* twin_comparison.h - what the transcript and the dashboard say about a run and its twin (twin.h). */
#ifndef DLAB_TWIN_COMPARISON_H
#define DLAB_TWIN_COMPARISON_H

#include "base/json.h"

#define TWIN_FIRST_NAME "as it is"
#define TWIN_SECOND_NAME "the twin"
#define TWIN_SIDES TWIN_FIRST_NAME "|" TWIN_SECOND_NAME
#define TWIN_NO_VIOLATION "no rule broken"

/* Appends a reply's body, or "no reply" for an empty one. Two replies differ if these texts do, so it leaves out the
 * message's ids and the wording of an error. */
void twin_print_reply(struct buf *, struct slice body);

/* The parting (parting.h) of two run files, which may still be growing. The first of its versions is the first file's.
 * Without `twin`, that is the run's own (store_twin.h). Owned by the caller. NULL, and a sentence on why no step can
 * be named. */
json_t *twin_find_parting(const char *run, const char *twin, struct err *why);
/* Appends that parting, or the sentence. */
void twin_print_parting(struct buf *, const char *run, const char *twin, const char *sides);
/* The name of the first side (0) or of the twin (1) in `sides`, which has the form "FIRST | TWIN". */
struct slice twin_side_name(const char *sides, int side);

#endif
