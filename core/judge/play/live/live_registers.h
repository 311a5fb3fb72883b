/* live_registers.h - linearizability of registers in a live check, whose history may be hours long.
 *
 * An update that has been judged fixes its key's value, so the search can start there. If the nodes have old data, it
 * starts at the first reply that shows or sets the value. Both cuts only remove constraints, so a violation in what
 * remains is also one in the whole history. */
#ifndef DLAB_LIVE_REGISTERS_H
#define DLAB_LIVE_REGISTERS_H

#include "judge/check/order_cause.h"
#include "judge/lab/lab.h"

/* Operations of one key that are not linearizable, for the caller to explain; none if the history passes. They are
 * a part of `all`, which is reordered and changed. */
struct lin_history live_registers_find_violation(struct play *, const struct lin_model *, struct lin_history all);

#endif
