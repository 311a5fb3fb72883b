/* lab_tests.h - builds a repaired workspace and runs one lab's tests on it, each in a `dlab test` of its own. */
#ifndef DLAB_LAB_TESTS_H
#define DLAB_LAB_TESTS_H

#include "grader.h"
#include "intake.h"
#include "resource_shortage.h"
#include "workspace.h"

/* Every note about the result of a hidden test has these words. */
#define HIDDEN_TEST "hidden test"

struct lab_job {
	const struct grading *grading;
	struct gradebook *book;
	const char *who;
	const char *log, *report; /* paths of scratch files */
	const struct lab *lab;
	int64_t started_ns; /* when the grading of the submission began */
};

/* Records the tests that have no result yet. -1 and an error if the submission cannot be graded here. */
int lab_tests_run(const struct lab_job *, struct intake *, const struct workspace *, struct err *);
/* Gives 0 points to the tests that have no result yet. `summary` becomes a note for the instructor. */
int lab_tests_skip(const struct lab_job *, const char *verdict, const char *why, const char *summary, struct err *);
bool lab_tests_complete(const struct lab_job *);
/* Runs a trusted program in a folder, with its output in the log. Returns its exit status; -1 and an error. */
int lab_job_spawn(const struct lab_job *, const char *folder, const char *program, char *const *argv, struct err *);
/* If a submission's problem is that a lab's grader program failed: the length of its first words, which name the lab
 * and the test. The rest is for the instructor only. Otherwise 0. */
int grader_error_summary(const char *problem);

#endif
