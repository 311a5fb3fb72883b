/* fault_refusal.h - the faults that a live run refuses, at its prompt and in the dashboard's menus. */
#ifndef DLAB_FAULT_REFUSAL_H
#define DLAB_FAULT_REFUSAL_H

#include "run_state.h"

/* True, with the reason, if the run's fabric or machine cannot inject the fault. */
bool fault_is_refused(const struct run_state *, const struct fault *, struct err *why);

#endif
