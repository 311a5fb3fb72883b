/* class_results.h - the totals of a gradebook, for tables, the class page and pushes.
 * Verdicts are read one submission at a time, so a large class needs little memory. */
#ifndef DLAB_CLASS_RESULTS_H
#define DLAB_CLASS_RESULTS_H

#include "grade/score/semester.h"

enum { CLASS_LABS_MAX = SEMESTER_LABS_MAX };

/* A set of labs has a bit for each position in the term. */
#define LAB_BIT(lab) ((uint64_t)1 << (lab))
constexpr uint64_t ALL_LABS = UINT64_MAX;
uint64_t semester_named_labs(const struct semester *);

/* A row: one student, or a team (class_rows.c). */
struct student_result {
	const char *who;
	const struct student *student;
	const json_t *identity;
	const size_t *member; /* the positions of its students, in the order of the identity's people */
	size_t members_n;
	const char *problem; /* why it has no grade; "" if it has one */
	const char *ungraded; /* why some of its work is not graded, even if it has other grades; or "" */
	bool fails_run;       /* the run was about that work */
	bool incomplete;      /* a named lab has work without a score */
	bool held;            /* its total is held back from the platform (export_check.h) */
	uint64_t exempt;      /* the labs that all its students are excused from; ALL_LABS if that is every named one */
	const char *similar[CLASS_LABS_MAX]; /* by the term's labs: a sentence about code that it shares; or NULL */
	const char *grader_error; /* if a lab's grader failed, its error in several lines; else NULL */
	double points[CLASS_LABS_MAX], total, possible;
	bool has_lab[CLASS_LABS_MAX], lacks_grade[CLASS_LABS_MAX];
	size_t assigned_n;   /* how many of the assignment's labs it has results for */
	const char *flaky;   /* the tests that passed with only some seeds, or "" */
	const char *unsafe;  /* the tests that show a safety violation, or "" */
	double capped;       /* points that the rubric's safety cap took away */
};

struct test_result {
	const char *lab, *test;
	int failed, graded;
};

struct class_results {
	struct arena arena; /* holds the lists and strings */
	struct semester *term;  /* borrowed */
	bool is_total;      /* one score in the named labs is enough; a total counts missing work as 0 */
	struct student_result **row_of; /* for each of the term's students; NULL for one without a row */
	uint64_t *withheld;             /* for each of them, the labs whose scores the platform must not get */
	struct file_list imports;       /* what follows "canvas" and "moodle" in the names of the files to import */
	struct student_result *student;
	size_t n, graded;
	const char *lab[CLASS_LABS_MAX];
	double possible[CLASS_LABS_MAX];
	size_t labs_n;
	bool assigned[CLASS_LABS_MAX]; /* false for a lab that only an earlier run graded */
	size_t assigned_n;
	struct test_result *test; /* the most failed first */
	size_t tests_n, tests_cap;
};

/* A loop that declares a pointer to each row. */
#define rows_foreach(r, row) for (struct student_result *(row) = (r)->student; (row) < (r)->student + (r)->n; (row)++)

/* The term is borrowed until class_results_done, which is also needed after an error.
 * With NULL for the error, it leaves out all that needs the verdicts, which is much faster and cannot fail. */
[[nodiscard]] int class_results_read(struct class_results *, struct semester *, bool is_total, struct err *);
/* Compares the counted attempts of each lab. Returns how many rows resemble another; -1 and an error. */
[[nodiscard]] int class_results_find_similar(struct class_results *, struct err *);
/* The score that the platform has for work that dlab has not seen; or NULL. A 0 agrees that the work is missing. */
const char *student_platform_score(struct semester *, size_t lab, const struct student_lab *);
/* The attempt that the reports show: the counted one, or else the one that is not graded; or NULL. */
const struct attempt *student_shown_attempt(const struct student_lab *);
/* The results of a row's shown attempts by lab, with the instructor's points. Returns their number; -1 and an error. */
[[nodiscard]]
int student_grades(const struct class_results *, const struct student_result *, struct arena *, struct grade **,
	struct err *);
/* The row with only the work for the term's labs that are `chosen`. Its totals are unchanged. */
struct student_result student_in_labs(const struct class_results *, const struct student_result *, const bool *chosen,
	struct arena *);
/* Sets the row's `flaky`, `unsafe` and `capped`. */
void student_summarize(struct student_result *, const struct grade *, int n, struct arena *);
/* The notes of its shown attempts that have these kinds (gradebook.h). */
struct file_list student_notes(const struct class_results *, const struct student_result *, int kinds, struct arena *);
/* A problem without the details that are for the instructor only. */
const char *problem_summary(struct arena *, const char *problem);
/* Warns of labs that the platform's totals leave out. */
void class_results_check(const struct class_results *, json_t *warnings);
/* The submission's grader error, unless the grader failed in the same test for an earlier one; or NULL.
 * With `of_run`, only rows that fail the run count as earlier. */
const char *student_new_grader_error(const struct class_results *, const struct student_result *, bool of_run);
/* The work of the row's first member whose score in this lab is not final (open_holds.c); or NULL. */
const struct student_lab *student_held_work(const struct class_results *, const struct student_result *,
	const char *lab);
/* The sum over the assignment's labs. `points` has an entry for each lab. */
double assignment_total(const struct class_results *, const double *points);
void class_results_done(struct class_results *);
/* The named labs in which the student at that position has a score of their own for the platform. */
uint64_t student_exported_labs(const struct class_results *, size_t student);
/* False if the total is held back, or lacks a grade for any of the assignment's labs. */
bool student_is_exported(const struct class_results *, const struct student_result *);
/* The same, whether or not it is held back. */
bool student_has_whole_score(const struct class_results *, const struct student_result *);
/* The people who get such a total on a platform: all who are not marked "held". NULL after the last one. */
const json_t *student_recipient(const struct class_results *, const struct student_result *, size_t index);

/* --- class_rows.c: gives each student one row of the class's results, and the row a name.
 *
 * The members of a team share a row as long as all of their results are the same. A row is named after its latest
 * submission by exactly these people, or else after its student. */

/* Fills r->student with rows that have only a name, a student and an identity, sorted by name. */
void class_rows_find(struct class_results *r);
/* For a message about one lab: the row's name, unless that comes from a submission for another lab. */
const char *class_row_name(struct semester *, const struct student_result *, size_t lab);
/* The same, for the last of the labs that are exported. */
const char *class_row_exported_name(struct semester *, const struct student_result *);

#endif
