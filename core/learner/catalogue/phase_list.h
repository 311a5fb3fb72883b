/* phase_list.h - a test's phases, variants and marks, for `dlab list` and `dlab hint`. */
#ifndef DLAB_PHASE_LIST_H
#define DLAB_PHASE_LIST_H

#include "judge/lab/lab.h"

/* [{id, title, kind: "phase" | "variant", needs, some_seeds, variant?}]. A variant's phases follow it, and name
 * it. Owned by the caller. */
json_t *phase_list(const struct test *);
/* [{id, title, kind: "mark"}]. Owned by the caller. */
json_t *mark_list(const struct test *);
/* Both lists as one. Owned by the caller. */
json_t *marks_and_phases(const struct test *);
/* Borrowed from the list; NULL if there is none. */
const json_t *phase_list_find(const json_t *list, const char *id);
/* One line for each entry. */
void phase_list_print(struct buf *, const json_t *list, int indent);

#endif
