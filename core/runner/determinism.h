/* determinism.h - does the same seed give the same run? Runs a test twice and names the first event that differs. */
#ifndef DLAB_DETERMINISM_H
#define DLAB_DETERMINISM_H

#include "judge/play/run.h"

/* Where two runs, as lines, differ first. */
struct difference {
	uint64_t seq;          /* of the first event that differs */
	struct slice node;     /* whose it is; borrowed from the lines */
	char one[200], two[200]; /* the event in each, around the place where they differ; "" where a run has ended */
};

/* The lines of a run (trace_print_event), one after another, each ended by a newline. */
void trace_lines(struct buf *, const struct trace *);
/* The same without dlab's own sentences, whose wording changes between versions. */
void trace_lines_without_prose(struct buf *, const struct trace *);
/* True when they differ. */
bool trace_lines_differ(const struct buf *one, const struct buf *two, struct difference *);

/* As run_test. When both runs have a verdict and their traces differ, the result is a FAIL that says where. */
int determinism_run(const struct run_spec *, struct result *, struct err *);
/* Where a rerun first differs from a run file, in several lines; the text of logs does not count. Owned by the caller;
 * NULL if it does not differ, or the file cannot be read. */
char *difference_from_file(const char *path, const struct trace *rerun);

#endif
