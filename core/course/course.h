/* course.h - an instructor's course: a folder with course.txt (stages/manual/course.md).
 *
 * Reading a course runs no program and follows no link inside its folder. An error about the file has the form
 * "PATH:LINE: reason". Everything that a course points to is in its arena, unless it is a lab's. */
#ifndef DLAB_COURSE_H
#define DLAB_COURSE_H

#include "judge/lab/lab.h"
#include "scenario/scenario.h"

/* --- course_time.c: the times and durations of a course file. Errors do not name the line: the caller adds it.
 *
 * A zone is an IANA name, or NULL if the course has none. Functions that take one change TZ for a moment, so call them
 * only while the process has one thread. */

enum { MINUTE_S = 60, HOUR_S = 3600, DAY_S = 86400, COURSE_TIME_TEXT_MAX = 64 };

struct course_time {
	int64_t at_s;   /* since 1970, in UTC; 0: there is no such time */
	int64_t last_s; /* the last second that is on time: 23:59 lasts until 23:59:59, and 23:59:00 does not */
	int offset_s;   /* of the zone at that time, east of UTC */
	char text[COURSE_TIME_TEXT_MAX]; /* "Fri 2027-01-29 23:59 EST" */
};

/* Fails unless the zone database has this name. "UTC" needs no database. */
[[nodiscard]] int course_zone_check(const char *zone, struct err *);
/* "2027-01-29 23:59", optionally with seconds and with an offset ("-05:00", "Z"). A date alone means 23:59. Without an
 * offset, a time that the zone skips or repeats is an error. */
[[nodiscard]] int course_time_parse(struct slice, const char *zone, struct course_time *, struct err *);
/* An instant, to the second, as the zone shows it. */
struct course_time course_time_at(int64_t at_s, const char *zone);
/* Whole days keep the time of day across a change of the clocks. If that time is skipped or repeated, the later
 * reading counts. */
struct course_time course_time_add(const struct course_time *, int64_t seconds, bool whole_days, const char *zone);
/* Appends "2027-01-29T23:59:00-05:00" (RFC 3339). */
void course_time_print_iso(struct buf *, const struct course_time *);
/* Appends the form that course_time_parse reads without a zone database. */
void course_time_print_exact(struct buf *, const struct course_time *);

/* "15 minutes", "2 hours", "5 days"; at most a year. `whole_days` (or NULL) tells whether the unit is days. */
[[nodiscard]] int course_duration_parse(struct slice, int64_t *seconds, bool *whole_days, struct err *);
/* Appends it in the largest unit that divides it. */
void course_duration_print(struct buf *, int64_t seconds);

/* --- the course --- */
#define COURSE_FILE "course.txt"
#define RUBRIC_FILE "grade.json"
/* In dlab_home(), a students' package installs the students' copy (course_copy.h) under this name. */
#define COURSE_INSTALLED "course"

enum { COURSE_FORMAT = 1, COURSE_FILE_MAX = 1 << 20, ASSIGNMENTS_MAX = 64, NO_SAFETY_CAP = 100 };

struct late_policy {
	double percent_per_day; /* `late:`; 0: no deduction */
	double percent_per_hour; /* likewise; at most one of the two is set */
	int64_t grace_s;        /* `grace:` */
	int64_t free_days;      /* `free days:` */
	int64_t cutoff_s;       /* `cutoff:`, after the due date; -1: none */
};

struct extension {
	const char *who; /* as written: a submission, name, ID, login or email */
	struct course_time due;
	int line;
	bool standing; /* from a line before the first assignment */
};

/* A `manual:` line: points that the instructor awards, in addition to those of the tests. */
struct manual_item {
	const char *name;
	double points;
};

/* A `test:` or `hidden:` line. */
struct course_scenario {
	const char *path; /* relative to the course's folder */
	bool hidden;
	int line;
	struct scenario *scenario; /* owned by the course; NULL until it is loaded. Its `path` can be opened */
};

struct course_test {
	const struct test *test;
	double weight;                      /* the rubric's, or else test->points */
	bool is_reweighted;                 /* the rubric names it */
	double points;                      /* its share of the assignment's points, by weight */
	const struct course_scenario *file; /* NULL: one of the lab's own tests */
};

struct assignment {
	const char *name, *lab_id;
	const char *title;          /* NULL if the file has none */
	const char **parts;         /* names of parts or tests; none: the whole lab */
	size_t parts_n;
	double points;
	struct course_time due;     /* at_s is 0 without a due date */
	struct late_policy late;    /* with the course's defaults applied */
	bool challenge;             /* likewise */
	bool best_attempt;          /* likewise: `attempt: best` */
	enum { TEAMS_UNDECLARED, TEAMS_YES, TEAMS_NO } teams; /* likewise: whether a roster's groups are teams */
	struct manual_item *manual;
	size_t manual_n;
	struct course_scenario *scenarios;
	size_t scenarios_n;
	struct extension *extensions;
	size_t extensions_n;
	double withheld;            /* in a students' copy: the summed weights of the tests that it lacks */
	int line, lab_line, parts_line;

	/* Set by course_load: */
	const struct lab *lab;      /* the registry's, with all of its tests */
	struct course_test *tests;  /* the chosen tests in the lab's order, then the scenarios, visible and hidden */
	size_t tests_n;
	double hidden_points;       /* the share of the hidden tests, also in a students' copy */
	double safety_cap;          /* the rubric's percentage; NO_SAFETY_CAP without one */
};

struct course {
	struct arena arena;
	const char *path;      /* of course.txt, for errors */
	const char *folder;    /* absolute; set by course_load */
	const char *title;
	const char *zone_name; /* as written; or NULL */
	const char *zone;      /* for course_time.c: the same, but NULL in a copy on a machine without that zone */
	enum course_audience { COURSE_ORIGINAL, COURSE_FOR_STUDENTS, COURSE_FOR_GRADERS } audience; /* `copy:` */
	int64_t slip_days;     /* each student's allowance for the whole term */
	struct assignment *assignments; /* in course order; at least one */
	size_t n;
};

/* Checks all that needs neither a lab nor another file. `text` is UTF-8. NULL and an error. */
struct course *course_parse(const char *path, struct slice text, struct err *);
/* Reads and parses FOLDER/course.txt, which may also be UTF-16 or Windows-1252. */
struct course *course_read(const char *folder, struct err *);
/* course_read; then finds the labs, adds those in labs/ to the registry, and reads the scenario tests and the
 * rubric's weights. */
struct course *course_load(const char *folder, struct err *);
void course_free(struct course *);

/* NULL if there is none. */
const struct assignment *course_assignment(const struct course *, const char *name);
/* Whether this is the first assignment of its lab. */
bool course_opens_lab(const struct course *, const struct assignment *);
/* Sets an error that names the line. Returns -1. */
int course_error(const struct course *, int line, struct err *, const char *fmt, ...) PRINTF_LIKE(4, 5);
/* Appends the absolute path of a file of the course. Fails unless it is a regular file, reached without a link. */
[[nodiscard]] int course_file(const struct course *, const char *relative, struct buf *, struct err *);

#endif
