/* maelstrom_store.h - the folder that Maelstrom leaves after a test: store/WORKLOAD/TIME, and the links to it.
 *
 * Maelstrom itself may use the same store/. Each test gets a new folder, and only symbolic links are ever replaced. */
#ifndef DLAB_MAELSTROM_STORE_H
#define DLAB_MAELSTROM_STORE_H

#include "judge/maelstrom/maelstrom.h"
#include "export_edn.h"

/* All borrowed. */
struct maelstrom_record {
	const struct maelstrom_options *options;
	const struct result *result;
	const char *run_file;
	struct slice report; /* the verdict as it was printed, for jepsen.log */
};

/* Writes below the current folder. 0, or -1 and an error. */
[[nodiscard]] int maelstrom_store_write(const struct maelstrom_record *, struct err *);

/* --- maelstrom_results.c: the results.edn of a `dlab maelstrom` run, nested and laid out as Maelstrom prints it.
 *
 * The figures come from the run's trace and history, so a failed run has them too. dlab stops at the first check that
 * fails; a check that it did not reach is :unknown. */

/* All borrowed. */
struct maelstrom_outcome {
	const struct maelstrom_options *options;
	const struct result *result;
	struct store_loaded *run; /* its arena also serves as scratch space */
};

void maelstrom_results_print(struct buf *, const struct maelstrom_outcome *);

/* --- maelstrom_figures.c: what each workload's checker adds to the :workload map of results.edn, beside :valid? --- */
/* `violated`: the workload's own check gave the failing verdict. */
void maelstrom_figures_add(struct edn_map *workload, const struct maelstrom_outcome *, bool violated);

#endif
