/* fault_refusal.h - the faults that a live run refuses, at its prompt and in the dashboard's menus. */
#ifndef DLAB_FAULT_REFUSAL_H
#define DLAB_FAULT_REFUSAL_H

#include "judge/play/live/run_state.h"
#include "scenario/scenario.h"

/* True, with the reason, if the run's fabric or machine cannot inject the fault. */
bool fault_is_refused(const struct run_state *, const struct fault *, struct err *why);

/* Without one of its faults, a demo's captions would describe something that does not happen. These two give an error
 * that names the fault's line. The first needs no run: `argv` starts the nodes. The second takes each event of the run,
 * because the faults that a Docker engine's kernel lacks are noted only as the nodes start. */
[[nodiscard]] int scenario_check_faults(const struct scenario *, const char *fabric, char *const *argv, struct err *);
[[nodiscard]] int scenario_check_kernel(const struct scenario *, const struct event *, struct err *);

#endif
