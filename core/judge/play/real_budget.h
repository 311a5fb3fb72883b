/* real_budget.h - for a simulated phase that would take minutes of real time with a slow but correct node. */
#ifndef DLAB_REAL_BUDGET_H
#define DLAB_REAL_BUDGET_H

#include "judge/lab/lab.h"

/* True once clock_ns() is past `end_ns`. It then calls play_skip, and notes that the seed does not determine the rest
 * of the run. */
bool play_out_of_real_time(struct play *, int64_t end_ns, const char *what, const char *why);

/* How long a node that started after `since_ns` has waited for a processor; 0 if that is unknown. Call it once for each
 * start: it also extends the run's real-time limit by that much. */
int64_t play_excuse_start(struct play *, int node, int64_t since_ns);

#endif
