/* maelstrom_figures.h - what each workload's checker adds to the :workload map of results.edn, beside :valid?. */
#ifndef DLAB_MAELSTROM_FIGURES_H
#define DLAB_MAELSTROM_FIGURES_H

#include "edn_map.h"
#include "maelstrom_results.h"

/* `violated`: the workload's own check gave the failing verdict. */
void maelstrom_figures_add(struct edn_map *workload, const struct maelstrom_outcome *, bool violated);

#endif
