/* jobs.h - many runs, in this process or in worker processes that are pinned to a core each.
 *
 * Workers are forked, so a run cannot disturb another; each result comes back as one line of JSON. The order in
 * which runs are done never changes what they are: job i is the same with -j 1 and -j 2. */
#ifndef DLAB_JOBS_H
#define DLAB_JOBS_H

#include "base/json.h"
#include "judge/play/run.h"

struct job {
	struct run_spec spec;  /* marker, guard and core are set by jobs_run */
	char *store_path;      /* owned; or NULL */
	struct result result;  /* owned; valid once done */
	struct err err;        /* why, when the verdict is WORLD */
	bool done;
	bool twice;            /* run it twice and compare: --check-determinism */
	/* As for run_test_with, in the process that does the job; or NULL. */
	void (*keep)(void *ctx, const struct trace *, const struct history *);
	void *keep_ctx;
};

/* What is to be run. Each job is made when its turn comes: a hundred thousand cost no more than one. */
struct job_list {
	size_t n;
	void *ctx;
	void (*make)(const void *ctx, size_t i, struct job *); /* into zeroes; the same in every process */
	bool (*needed)(const void *ctx, size_t i); /* asked before it begins: else it ends without being done; or NULL */
	/* Whether it is needed depends on the jobs before it: it waits for them, while later jobs go on. Or NULL. */
	bool (*conditional)(const void *ctx, size_t i);
	/* In this process, after each job, in the order of their numbers. The job is let go after it: who wants to keep it
	 * takes it (job_take). False: no further job is reported. */
	bool (*ended)(void *ctx, size_t i, struct job *);
	/* In this process, while a job runs, with its early warning (early_warning.h); or NULL. */
	void (*warn)(void *ctx, const char *text);
};

/* Runs all. -1 and an error when workers cannot be made. */
int jobs_run(const struct job_list *, int workers, struct err *);
/* A copy that is owned (job_free); what is left is empty. */
struct job *job_take(struct job *);
void job_free(struct job *);

/* For a search that chooses each job from the last one's result: runs them in this process, with fast starts. */
struct worker;
struct worker *worker_open(struct err *);
void worker_run(struct worker *, struct job *);
/* It may be NULL. */
void worker_close(struct worker *);

/* One run in this process, under a guard; as run_test_with. */
int jobs_run_one(struct run_spec *, struct result *, struct err *,
	void (*keep)(void *ctx, const struct trace *, const struct history *), void *ctx);

/* How many workers the affinity mask and a container's CPU limit allow to run at once. */
int jobs_cores(void);
/* The k'th processor that this process may use, counted round; -1: that is not known. */
int jobs_core(int k);

/* A result as a document and back; the caller owns the document. */
json_t *result_to_json(const struct result *);
void result_from_json(struct result *, const json_t *);

#endif
