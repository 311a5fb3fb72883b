/* maelstrom_results.h - the results.edn of a `dlab maelstrom` run, nested and laid out as Maelstrom prints it.
 *
 * The figures come from the run's trace and history, so a failed run has them too. dlab stops at the first check that
 * fails; a check that it did not reach is :unknown. */
#ifndef DLAB_MAELSTROM_RESULTS_H
#define DLAB_MAELSTROM_RESULTS_H

#include "maelstrom.h"
#include "store.h"

/* All borrowed. */
struct maelstrom_outcome {
	const struct maelstrom_options *options;
	const struct result *result;
	struct store_loaded *run; /* its arena also serves as scratch space */
};

void maelstrom_results_print(struct buf *, const struct maelstrom_outcome *);

#endif
