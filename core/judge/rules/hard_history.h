/* hard_history.h - decides a history that a test's own search cannot, with the methods and limits of `dlab check`. */
#ifndef DLAB_HARD_HISTORY_H
#define DLAB_HARD_HISTORY_H

#include "judge/check/order_cause.h"
#include "judge/lab/lab.h"

/* A shortcut for registers with many unknown outcomes, which a plain search takes long over. False proves nothing. */
bool hard_history_passes_quickly(struct arena *, const struct lin_model *, const struct lin_history *);
/* Returns a report whose verdict is PASS, or FAIL with its core and key. If the history is still too hard, the run ends
 * without a verdict, and with advice on how to make it easier. Each operation must have its own `index`. */
struct lin_report hard_history_decide(struct play *, const struct lin_model *, enum lin_order,
	const struct lin_history *);

#endif
