/* lab_tests.h - builds a repaired workspace and runs one lab's tests on it, each in a `dlab test` of its own. */
#ifndef DLAB_LAB_TESTS_H
#define DLAB_LAB_TESTS_H

#include "base/workspace.h"
#include "sandbox/resource_shortage.h"
#include "grader.h"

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
[[nodiscard]] int lab_tests_run(const struct lab_job *, struct intake *, const struct workspace *, struct err *);
/* Gives 0 points to the tests that have no result yet. `summary` becomes a note for the instructor. */
[[nodiscard]]
int lab_tests_skip(const struct lab_job *, const char *verdict, const char *why, const char *summary, struct err *);
bool lab_tests_complete(const struct lab_job *);
/* Runs a trusted program in a folder, with its output in the log. Returns its exit status; -1 and an error. */
[[nodiscard]]
int lab_job_spawn(const struct lab_job *, const char *folder, const char *program, char *const *argv, struct err *);
/* If a submission's problem is that a lab's grader program failed: the length of its first words, which name the lab
 * and the test. The rest is for the instructor only. Otherwise 0. */
int grader_error_summary(const char *problem);

/* --- lab_build.c: builds a submission in isolation, and tells the student's errors from those of this machine --- */
/* How the error begins if the machine lacks a compiler or an interpreter, or the version that the code needs. */
#define MISSING_TOOL "the submission needs "

enum { BUILD_FAILED = 1, BUILD_OUTPUT_MAX = 2000 };

/* Sets build_image, and builds dlab's images for the submission's language. -1 and an error if the lab's compiler or
 * interpreter is not installed. Runs none of the student's code. */
[[nodiscard]] int lab_build_prepare_tools(struct grading *, struct intake *, const struct workspace *, struct err *);
/* Returns 0; BUILD_FAILED with the end of the compiler's output; or -1 and an error if the code is not to blame. */
[[nodiscard]] int lab_build(const struct grading *, struct intake *, const struct workspace *, const char *log,
	char output[BUILD_OUTPUT_MAX], struct err *);
/* Runs a shell script as a build is run. `arguments` is a list of strings, or NULL. Returns 0; BUILD_FAILED; or -1 and
 * an error. `output` gets the end of the log. */
[[nodiscard]] int lab_build_script(const struct grading *, struct arena *, const char *folder, const char *script,
	const json_t *arguments, const char *log, char output[BUILD_OUTPUT_MAX], struct err *);
/* The start of a build's log, in the arena. */
const char *lab_build_log_head(struct arena *, const char *log);

/* --- storm_count.c: how many runs a test gets in a grading.
 *
 * A lab's number of storms is stored when the lab is first graded, so that work which is added later gets the same
 * runs.
 *
 * With the grading's `storm_time_s`, a storm test always gets its minimum, and further runs only while they fit into
 * its share of the time that is left. */

enum { STORMS_MINIMUM = 50 };

struct run_count {
	int64_t always; /* these run even after a failure, to show a safety violation or a flaky node */
	int64_t most;   /* those after `always` run only in virtual time, and stop at the first failure */
};

/* Sets the grading's `storms`, which the caller then owns. `asked` overrides the rubric unless it is 0. Must be called
 * before the gradebook gets its seed. */
[[nodiscard]] int storm_count_begin(struct grading *, struct gradebook *, int64_t asked, struct err *);
/* Prints a line for each lab that keeps another number than the one that is asked for now, and for each new
 * lab that gets its default although another lab has a number. */
void storm_count_explain(const struct grading *, struct gradebook *, int64_t asked);
struct run_count run_count_of(const struct grading *, const struct lab *, const struct test *);
/* One of a lab's own randomized fault tests. */
bool test_is_storm(const struct test *);
/* When this test's share of the time ends, by clock_ns; 0 if it has no limit. The submission began at `started_ns`. */
int64_t storm_deadline(const struct grading *, const struct lab *, const struct test *, int64_t started_ns);
/* How many runs to start next, after `done` of them took `spent_ns`; 0 if the test is over. */
int64_t storm_next_batch(int64_t most, int64_t done, int64_t spent_ns, int64_t left_ns);

/* --- scenario_grading.c: an instructor's scenario tests in a grading. Each is copied to OUT/scenarios/LAB/ID.scenario,
 * and every submission is tested with that copy --- */

/* Makes the copies. Fails if the gradebook was begun with other scenarios for one of the labs. */
[[nodiscard]] int scenario_grading_begin(const struct grading *, struct gradebook *, struct err *);
const char *scenario_grading_path(struct arena *, const char *folder, const char *lab, const char *test);
/* Adds the IDs of a lab's scenario tests in an output folder. */
void scenario_grading_list(struct arena *, const char *folder, const char *lab, struct file_list *ids);

/* --- private_paths.c: keeps the instructor's folders out of the files that students get --- */
/* Makes each path in the text relative, if it is in the working copy of the submission `who`, the output `folder`, an
 * own lab, dlab's files, or the current or home folder. The text can be plain, HTML, XML or JSON. */
void private_paths_remove(struct buf *text, const char *folder, const char *who);
/* The same for a file, which is removed if that fails. */
void private_paths_remove_in_file(const char *path, const char *folder, const char *who);

/* --- unreliable_results.c: recognizes stored results in which the machine may have cost a student points.
 *
 * An attempt with such a result has no score, and is tested again when its files are passed. */

/* The grades are of one submission, after rubric_apply; only those of `lab` are read. `build` made them
 * (gradebook_build), or is "". A test without weight does not matter, nor does one that `regrades` names. */
bool results_are_unreliable(const struct grade *, int n, const char *lab, const char *build, const json_t *regrades);

#endif
