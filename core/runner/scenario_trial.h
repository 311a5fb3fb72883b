/* scenario_trial.h - tries scenario tests on the reference solutions, before they decide anyone's grade. */
#ifndef DLAB_SCENARIO_TRIAL_H
#define DLAB_SCENARIO_TRIAL_H

#include "scenario_set.h"

/* Fails if a lab's Python solution does not pass its scenario. Without that solution or Python, it tries nothing. */
int scenario_trial(const struct scenario_set *, struct err *);
/* The same for one scenario. Returns the number of seeds that passed, which is 0 if it could not be tried; or -1. */
int scenario_trial_one(const struct scenario_entry *, struct err *);

#endif
