/* list_prefixes.h - one-word states for the search over a long list history.
 *
 * A list only grows, so its contents matter only while they are a prefix of some read's result. A state is therefore a
 * node in the trie of all results. Every other list shares one state, which no read matches. */
#ifndef DLAB_LIST_PREFIXES_H
#define DLAB_LIST_PREFIXES_H

#include "base/arena.h"
#include "check_model.h"

/* Sets the context of the lin_list operations on each key that has more than `plain_max` of them. The other keys keep
 * whole lists as states, which minimizing a counterexample needs, because it edits the results of reads. */
void list_prefixes_attach(struct arena *, struct lin_op *, size_t n, size_t plain_max);
/* The step of lin_list for an operation that has such a context. */
bool list_prefixes_step(struct lin_state now, const struct lin_op *, int64_t *next, size_t *next_n);

#endif
