/* rubric.h - how an instructor counts, as grade.json says it:
 *
 *     {"format": 1,
 *      "labs":  {"raft": 60, "echo": 40},
 *      "tests": {"raft/log-bytes": 0, "raft/storm": 10},
 *      "safety_cap": 50,
 *      "storms": 200,
 *      "late":  {"off_a_day": 10, "free_days": 1, "days": {"ada": 3}}}
 *
 * labs: what all tests of a lab are worth together; tests: what one of them is worth beside the others of its lab,
 * and 0 where it does not count; both are else as the lab has them. With a course, a test's name can also begin with
 * an assignment's, and then takes precedence in that assignment.
 *
 * late: after the free days, so many percent less for each. safety_cap: a lab with a safety violation earns at most
 * this percentage of its points, before the late deduction; an object gives it by lab. A violation in a test that
 * "tests" sets to 0 does not count.
 *
 * storms: the runs of each randomized fault test (storm_count.c); an object gives them by lab.
 *
 * Apart from that, a rubric changes how grades are shown, never what the gradebook keeps: with another one the same
 * command recomputes the scores. */
#ifndef DLAB_RUBRIC_H
#define DLAB_RUBRIC_H

#include "base/json.h"
#include "gradebook.h"

enum { RUBRIC_STORMS_MAX = 10000 };

/* Owned (json_decref). NULL and an error that names what is wrong in it. Its "tests" can name those of the labs, and
 * any for which `is_own_test` is true. */
json_t *rubric_read(const char *path, bool (*is_own_test)(const void *ctx, const char *name), const void *ctx,
	struct err *);
/* What "tests" gives a test of this assignment and lab. */
double rubric_test_weight(const json_t *, const char *assignment, const char *lab, const char *test, double otherwise);
/* 0 if it gives no number for this lab. The rubric may be NULL. */
int64_t rubric_storms(const json_t *, const char *lab);
/* The share of its points that a submission keeps. The rubric may be NULL. */
double rubric_late_factor(const json_t *, const char *who, double *days_late);
double rubric_late_share(const json_t *, double days_late);
/* Changes the points of these grades. `regrades` maps items to their rows, or is NULL. They come before the cap. */
void rubric_apply(const json_t *, const json_t *regrades, struct grade *, int n);

#endif
