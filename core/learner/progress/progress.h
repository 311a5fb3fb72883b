/* progress.h - what a learner has done so far: one row per lab and test in .dlab/progress.db.
 *
 * Many processes may record at a time (dlab test -j 2, two terminals): each record is one transaction, and
 * one waits for the other. A test that was passed once stays passed: its points are not lost again.
 *
 * The exception is a safety violation. The test then counts as not passed until it passes again. A violation on sim
 * needs a pass on sim that includes the same seed. No seed repeats one in real time, so any pass clears it.
 *
 * `dlab reset` begins a new attempt. The points earned by then are kept, even through a violation, unless the reset
 * is undone.
 *
 * Every change is copied to progress.db.backup, and opening a damaged file restores that copy. */
#ifndef DLAB_PROGRESS_H
#define DLAB_PROGRESS_H

#include <sqlite3.h>
#include <stdbool.h>

#include "judge/lab/lab.h"

struct progress;

/* How a test ended. Texts are borrowed for the call. */
struct progress_result {
	const char *lab, *test; /* ids */
	const char *verdict;    /* "PASS", "FAIL", "UNKNOWN" */
	const char *rule;       /* the broken rule, or NULL */
	bool passed;
	bool partial;           /* no run failed, but some were left out: it can only clear a violation */
	bool incomplete;        /* it ran in real time, and skipped phases or checks */
	uint64_t seed;
	int64_t time_s;         /* of the wall clock, since 1970 */
	const char *fabric;     /* NULL: sim */
	uint64_t first_seed, last_seed; /* the range of seeds that ran */
	const char *violated;   /* the safety property that a run violated; NULL or "": none */
	uint64_t violated_seed;
};

struct progress_row {
	const char *lab, *test;          /* in the arena of the call, like all texts here */
	int64_t attempts, passes;        /* passes is 0 while a violation withholds the points */
	int64_t first_pass_s;            /* 0: not passed yet */
	const char *last_verdict, *last_rule; /* last_rule is "" when there is none */
	uint64_t last_seed;
	int64_t last_time_s;
	const char *violated;            /* the property of a safety violation that is not cleared; NULL: none */
	const char *violated_fabric;
	uint64_t violated_seed;
	bool incomplete;                 /* every pass was incomplete */
	bool restarted;                  /* it has not passed since `dlab reset` */
	bool outdated;                   /* it has not even run since then */
	bool kept;                       /* it had its points at a reset */
	bool was_finished;               /* its lab was finished at the last reset */
};

/* Whether the code written since the last reset, if there was one, has passed the test. */
bool progress_attempt_passed(const struct progress_row *);

/* Makes the folder and the file where they are missing. NULL and an error when that fails. */
struct progress *progress_open(const char *dir, struct err *);
/* Only where there is one: looking makes no folder. NULL with an empty error: nothing was done here yet. */
struct progress *progress_look(const char *dir, struct err *);
void progress_close(struct progress *);
/* A release before 0.3.0 created the file, so the learner followed a main path without the promoted labs. */
bool progress_predates_promotion(const struct progress *);
/* Adds n results in one transaction, in their order: all or none. */
int progress_record(struct progress *, const struct progress_result *, size_t n, struct err *);
/* Sets the lab's current attempt aside under the name `leaving`. If an attempt was set aside as `arriving`, that one
 * continues. Otherwise, as when that is NULL, the lab's recorded tests are marked as `restarted`, and their points
 * stay. Neither name may be a lab's id. */
int progress_restart(struct progress *, const char *lab, bool is_finished, const char *leaving, const char *arriving,
	struct err *);
/* Points of the tests that count as passed, or those earned with dlab 0.1.0 if more; -1 and an error. */
int progress_lab_points(struct progress *, const struct lab *, struct err *);
/* The row of one test; 1, or 0 when it was never tried, or -1 and an error. */
int progress_find(struct progress *, const char *lab, const char *test, struct arena *, struct progress_row *,
	struct err *);
/* All rows by lab and test, in the arena (NULL when there are none); how many, or -1 and an error. */
int progress_list(struct progress *, struct arena *, struct progress_row **, struct err *);

/* --- progress_backup.c: a good copy of progress.db. The caller holds the lock on the file's folder --- */
enum { PROGRESS_APPLICATION_ID = 0x646c7067 };

/* Copies the file, if it is intact. After a failure, the previous copy stays. */
void progress_backup_save(const char *path);
/* Sets a damaged file aside, restores the copy, and says so on stderr. A missing file means that the learner is
 * starting over. Returns whether the file and its copy both exist. */
bool progress_backup_recover(const char *path);

/* --- progress_migrate.c: brings a progress file from dlab 0.1.0 or 0.2.0 up to date.
 *
 * Results of renamed tests are copied to their current names. Points earned under the weights of 0.1.0 go into the
 * table `carried`, as a lower bound on each lab's score. Nothing is removed, so older releases can still use the file
 * and its version stays 1. */

/* Call it in a transaction, if the table `carried` is missing. `root` is the workspace. Returns an SQLite code. */
int progress_migrate(sqlite3 *, const char *root);

#endif
