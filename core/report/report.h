/* report.h - verdicts for people, for machines (JSON) and for CI (JUnit XML). */
#ifndef DLAB_REPORT_H
#define DLAB_REPORT_H

#include "base/style.h"
#include "runner/reruns/needed_faults.h"

/* All runs of one test. */
struct test_report {
	const struct test *test;
	size_t first;     /* the number of its first run among all */
	size_t n;         /* runs that were asked for */
	size_t further;   /* those of n that were added because a situation was not reached (situation.h) */
	size_t done, passed;
	struct situations situations; /* of all runs */
	json_t *skipped;  /* owned; what any run skipped (phase_log.h); or NULL */
	bool enough;      /* no more of its runs are needed: n becomes what there were */
	bool announced;   /* its result is recorded, and sent as an event (test_events.h) */
	bool shortened;   /* it passed, but with too few runs to earn its points */
	int64_t real_ns, cpu_ns; /* of all runs */
	struct job *worst;/* owned; the first that did not pass, by seed; or NULL */
	struct job *last; /* owned; the last one that passed; or NULL */
	json_t *runs;     /* owned; all of them, by seed; NULL: nobody will read them */
	json_t *faults;   /* owned; what the failure of `worst` depends on; or NULL */
	char *difference; /* owned; how a rerun of `worst` differed from it; or NULL */
	uint64_t first_seed, last_seed; /* the lowest and the highest seed that ran */
	char violated[160];             /* the safety property that the lowest such seed violated; "": none did */
	uint64_t violated_seed;
};

struct lab_report {
	const struct lab *lab;
	const char *fabric;
	const char *notice;        /* borrowed; why this is not the requested fabric, or NULL */
	uint64_t seed;
	struct test_report *tests; /* borrowed */
	size_t n;
	const char *command_words; /* how to repeat it: " -- python3 x.py", or "" in a workspace */
	const char *sim_words;     /* borrowed; the same for sim, if that would check more; or NULL */
	const char *own_command;   /* borrowed; what repeats it, if that is not `dlab test`. Its test has no points */
	int64_t real_ns;
	bool is_recorded;          /* in the learner's progress */
	bool is_unfinished;        /* JUnit reports its failures as skipped tests */
	bool verbose;              /* whole verdicts, and all measures and warnings (relevance.c) */
	bool brief;                /* of a failure only what was expected, what was seen, and where to look */
};

bool test_report_passed(const struct test_report *);
/* The fabric or the machine lacks what the whole test needs. `worst` has the reason. */
bool test_report_cannot_run(const struct test_report *);
/* It passed, but missed a situation or skipped something: sentences, owned by the caller. Otherwise NULL. */
char *test_report_unreached(const struct test_report *);
/* Adds a run; takes what it keeps. */
void test_report_add(struct test_report *, struct job *);
void test_report_done(struct test_report *);
void report_lab_head(FILE *, const struct style *, const struct lab_report *);
/* The one line of a test, ended; written over the progress line on a terminal. */
void report_test_line(FILE *, const struct style *, const struct lab_report *, const struct test_report *);
/* The progress of a test's seeds, on a terminal only; stays open. */
void report_progress(FILE *, const struct style *, const struct lab_report *, const struct test_report *);
/* One line for all the tests that passed, or for all that were not run. */
void report_folded(FILE *, const struct style *, const struct lab_report *, bool passed);
/* Removes the progress line. */
void report_clear_line(FILE *, const struct style *);
/* The verdict on one screen, or in the report's verbose or brief form. */
void report_failure(FILE *, const struct style *, const struct lab_report *, const struct test_report *);
/* Only its fields and events, for a caller that prints `other_rows` around them. */
void report_result(FILE *, const struct style *, const struct result *, int other_rows);
/* A warning of a run that passed, wrapped as a verdict is. `test` is the id to name, or NULL. */
void report_warning(FILE *, const struct style *, const char *test, const char *text);
/* For the first failed test, or for all of them. Call it before the verdicts are printed. */
void report_find_source_lines(const struct lab_report *, bool all);
/* Repeats the first few failures with distinct rules to find the faults behind each, or that it does not repeat. The
 * answers go into the report and the run files; only the progress is printed. */
void report_find_faults(FILE *, const struct style *, const struct lab_report *);
/* The first test with a safety violation; NULL: none. */
const struct test_report *report_violation(const struct lab_report *);
/* The first failure of a lab. If verbose, each rule in full once, and what broke the same rule again in a line. */
void report_failures(FILE *, const struct style *, const struct lab_report *);
/* "    label     text", the text made harmless and wrapped (verdict_layout.h); nothing when it is empty. */
void report_field(FILE *, const struct style *, const char *label, const char *text);
/* Likewise, but never wrapped. */
void report_command(FILE *, const struct style *, const char *label, const char *command);
/* The fields of an explanation (explanation.h), which may be NULL. */
void report_facts(FILE *, const struct style *, const json_t *explanation);
void report_hint(FILE *, const struct style *, const json_t *explanation, const char *hint);
/* If a lab's servers or their client stopped the run: the command that prints their logs. The path may be NULL. */
void report_server_log(FILE *, const struct style *, const struct result *, const char *path);
/* The `dlab debug` command for a run file, if it can replay that run. The run may be NULL. */
struct store_run;
void report_debug(FILE *, const struct style *, const char *path, struct store_run *);
/* The command that does a run again. */
void report_repeat(struct buf *, const struct lab_report *, const struct job *);
/* Prints it above the progress line of the running test, which may be NULL. */
void report_early_warning(FILE *, const struct style *, const struct lab_report *, const struct test_report *,
	const char *text);
bool report_is_real_time(const struct lab_report *);
/* After the tests' lines: each check or phase that any of them skipped, once, with its reason. */
void report_not_checked(FILE *, const struct style *, const struct lab_report *);
/* After the score: the tests that cannot run, the tools that injected faults, and the command that checks the rest. */
void report_skips(FILE *, const struct style *, const struct lab_report *);
void report_lab_tail(FILE *, const struct style *, const struct lab_report *);
json_t *report_json(const struct lab_report *);
/* One page that needs nothing else: for an instructor, or to hand back with the points.
 * As safe as export's: no script, nothing from elsewhere, all text of nodes escaped. */
void report_html(FILE *, const struct lab_report *);
/* A lab's <testsuite>. A report has any number of them between JUNIT_BEGIN and JUNIT_END. */
void report_junit(FILE *, const struct lab_report *);
#define JUNIT_BEGIN "<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n<testsuites>\n"
#define JUNIT_END "</testsuites>\n"

/* --- relevance.c: which measures and warnings `dlab test` prints without -v. JSON output always has all of them --- */
/* The lab's lesson on one line. Owned by the caller; NULL if there is none. */
char *lesson_on_one_line(const struct lab *);
/* It has a limit, or the lesson names it. Without a lesson, every measure is relevant. */
bool measure_is_relevant(const struct measure *, const char *lesson);
/* Of a pass: it is about a mistake of the node. Of a failure: it may explain that failure. */
bool warning_is_relevant(const struct result *, const struct warning *);

#endif
