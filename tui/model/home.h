/* home.h - the roadmap with what a learner has done of it. */
#ifndef DLAB_HOME_H
#define DLAB_HOME_H

#include <limits.h>

#include "base/style.h"
#include "learner/progress/next_commands.h"
#include "learner/progress/standing.h"
#include "runner/test_events.h"

/* --- latest_failure.c: the workspace's most recent test failure that no later run has cleared --- */
struct latest_failure {
	const struct lab *lab; /* NULL: there is none */
	const struct test *test;
	bool undecided;        /* the checker reached no verdict */
	char rule[200], seed[24];
	char run[PATH_MAX];    /* its run file; "": it was deleted, and the texts below are empty too */
	char expected[400], seen[800], hint[400];
};

/* The progress may be NULL. Opens only the run files of the test that failed. */
void latest_failure_find(struct latest_failure *, const struct workspace *, struct progress *);

/* --- home.c --- */
enum { HOME_LABS = 96, HOME_TESTS = 64 };

struct home_test {
	const struct test *test;
	char verdict[12]; /* "PASS", "FAIL", "UNKNOWN", "" never tried */
	char rule[100];
	bool passed;
};

struct home_lab {
	const struct lab *lab;
	unsigned points, of;
	double earned, worth; /* the same as shown; in a course, in its assignments' points */
	int tests, passed, tried;
	bool unsafe; /* a safety violation is not cleared */
	bool elective, done;
	char unmet[64]; /* its prerequisites that are not done: "vector, shard" */
};

/* What `dlab next` shows. */
struct home_next {
	bool in_workspace;
	char error[300]; /* why the workspace or its progress cannot be read; "": they can */
	struct road road;
	struct next_commands commands;
};

struct home {
	struct home_lab lab[HOME_LABS];
	int n, at;
	struct home_test test[HOME_TESTS]; /* of lab[at] */
	int tests;
	struct standing standing[ASSIGNMENTS_MAX]; /* of each assignment, in a course */
	struct home_next next;
	struct latest_failure failure;
};

/* Reads the progress of the workspace here; without one, nothing is done yet. At first that lab is chosen where the
 * learner stands on the road. */
void home_read(struct home *);
/* Chooses a lab, and reads its tests. */
void home_choose(struct home *, int lab);
/* Chooses a lab, with none of its tests tried. Their results then come from the events of `dlab test`. */
void home_begin_tests(struct home *, int lab);
void home_take_event(struct home *, const struct test_event *);
/* The part of the chosen lab that is to be done now; NULL: its first, or none. */
const struct part *home_part(const struct home *);
/* The lab that has the selected one's position in a stage so many stages further on. */
int home_lab_in_stage(const struct home *, int by);
/* The lab that is drawn after the chosen one (`by` 1) or before it (-1), if each stage is a line. */
int home_lab_beside(const struct home *, int by);
/* Index of a lab; -1. */
int home_find(const struct home *, const char *id);

#endif
