/* doctor_trials.h - the checks of `dlab doctor` that do the real thing. None leaves a file behind. */
#ifndef DLAB_DOCTOR_TRIALS_H
#define DLAB_DOCTOR_TRIALS_H

#include "base/base.h"

/* Writes a run file in the folder, and reads it back. */
[[nodiscard]] int doctor_try_store(const char *folder, struct err *);

struct language_trial {
	bool works;        /* a new workspace's first node was built, and answered */
	bool names_errors; /* C: the verdict named the line of a memory error */
	struct err why;    /* if it does not work */
};

/* Tests a node in a temporary workspace of that language. */
struct language_trial doctor_try_language(const char *language);

/* Opens and closes the dashboard's terminal. The dashboard defines it, so it is NULL in a dlab without one. */
[[nodiscard]] int doctor_try_terminal(struct err *) __attribute__((weak));

#endif
