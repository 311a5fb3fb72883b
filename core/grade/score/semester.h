/* semester.h - the students, attempts and scores that follow from the ledger. It is computed anew in each run:
 *
 *     semester_open        the entries, and each lab's rubric
 *     semester_rosters.c   completes the entries from the rosters
 *     semester_attempts.h  groups people into students, and entries into attempts
 *     semester_teams.h     gives a team's work to all of its members
 *     lateness.h           times and extensions
 *     adjustments.h        the instructor's points
 *     absences.h           who is excused, and whose work is not due yet
 *     semester_scores.h    chooses the attempt that counts, and spends slip days
 *
 * "Lab" means an assignment if there is a course. Lists and strings are in the term's arena. */
#ifndef DLAB_SEMESTER_H
#define DLAB_SEMESTER_H

#include "course/course.h"
#include "grade/intake/people/person_index.h"
#include "grade_ledger.h"

/* --- late_deduction.c: applies an assignment's late policy to one submission, and explains the result.
 *
 * Work is on time until the end of the due date's last minute, plus the grace period. After that, each day or hour
 * that has begun since the due date counts. A day ends at the due date's time of day, also when the
 * clocks change. */

/* What is known about when a submission was made. */
struct submission_time {
	enum { TIME_UNKNOWN, TIME_EXACT, TIME_DAYS_LATE, TIME_SECONDS_LATE, TIME_CANVAS_LATE, TIME_CANVAS_ON_TIME } kind;
	int64_t value;      /* seconds since 1970 in UTC, or days or seconds after the student's own due date */
	const char *source; /* of the value: "Gradescope" */
};

/* What applies to one student only. */
struct late_terms {
	const struct course_time *extension; /* or NULL */
	int64_t accepted_until_s;            /* a cutoff that the platform has moved; or 0 */
	int64_t slip_days;                   /* still available */
	const char *waiver;                  /* the reason why nothing is deducted; or NULL */
};

/* Returns an owned entry for "lateness" (assignments.h), which also has "slip_days" (spent) and "past_cutoff".
 * The assignment must have a due date. Without a time or a number of days, nothing is deducted. */
json_t *late_deduction(const struct course *, const struct assignment *, const struct late_terms *,
	const struct submission_time *);
/* Whether late work can lose points. */
bool late_policy_deducts(const struct late_policy *);

/* --- semester.c --- */
enum { SEMESTER_LABS_MAX = 64 };

struct semester_lab {
	const char *name;
	const struct assignment *assignment; /* NULL without a course */
	bool named;                          /* the run is about this lab */
	json_t *rubric;                      /* without late.days */
	json_t *late_days;                   /* the rubric's late.days; or NULL */
	json_t *roster;                      /* or NULL */
	size_t own_rows;                     /* how many of its first rows are the lab's; other labs supply the rest */
	json_t *regrades;                    /* those for everyone (rubric.h) */
	json_t *latest;                      /* maps a submission's name to the position of its last attempt */
	double possible;
};

/* One version of the work: the same files, submitted at the same time. A regrade adds an entry to it. */
struct attempt {
	size_t lab;
	json_t *entries, *entry; /* all of its ledger entries, and the last one */
	const char *who, *problem;
	json_t *identity, *people, *time, *given; /* facts (grade_ledger.h), from whichever entry has them */
	size_t *member, members_n;                /* positions of students, in the order of `people` */
	struct attempt *next_copy;                /* a ring of the copies that teammates have of it; or NULL */
	struct attempt *old_name, *new_name;      /* the same files, before and after their folder was renamed; or NULL */
	bool current;                             /* it is in this run's download */
	bool dropped;                             /* a later entry has retried it, or it has no owner (work_owners.c) */
	bool borrowed_time;                       /* its time was given for an earlier attempt */
	bool other_worksheet;                     /* its last entry came with the worksheet of another attempt */
	bool stale;                               /* the course has other tests now, or: */
	bool unreliable;                          /* unreliable_results.c */
	struct submission_time submitted;
	double earned, possible; /* after the safety cap, before lateness, and without regrades */
};

/* The due date that a platform gives a student who has no extension there. Moodle may show only a range for it. */
struct platform_due {
	const char *source;           /* "Moodle" */
	const char *text;             /* as the platform wrote it; "" if it follows from how late the work is */
	int64_t earliest_s, latest_s; /* whole minutes; 0 if nothing is known, and INT64_MAX without an upper bound */
};

/* One student in one lab. */
struct student_lab {
	struct attempt **attempt; /* in the order of their first grading */
	size_t attempts_n, attempts_cap;
	json_t *roster_row;
	bool is_enrolled;             /* the lab's own roster has them */
	const char *team;             /* equal for teammates; NULL if the student works alone */
	struct course_time extension; /* the later of the course's and the platform's; at_s is 0 if there is none */
	struct course_time course_extension;
	struct platform_due platform_due;
	int64_t accepted_until_s;
	double late_days;    /* without a course */
	bool has_late_days;  /* the rubric lists them, if only as 0 */
	json_t *adjustments; /* adjustments.h; or NULL */
	json_t *decisions;   /* maps each subject to its last fact (decisions.h); or NULL */
	json_t *withdrawals; /* maps each withdrawn item to the reason; or NULL */
	double *regraded;    /* what each attempt earns with this student's regrades; NULL if there are none */

	const char *excuse;        /* the reason, if the lab does not count for the student; or NULL */
	bool had_zero;             /* missing.csv gave them a zero, and their work arrived later */
	struct course_time due_at; /* if the work is still awaited; otherwise at_s is 0 */

	int64_t slip_days;                 /* available for this lab */
	struct attempt *counted, *ungraded; /* each may be NULL */
	json_t *late;                      /* of the counted attempt (late_deduction.c); or NULL */
	const char *problem;               /* why work has no score; NULL if it has one, or is missing */
	bool scored;
	double points;
	const char *hold_codes, *hold_reason; /* why the score is not final (open_holds.c); or NULL */
};

struct student {
	json_t *person;  /* all that is known */
	json_t *records; /* each roster row and submitter that is this student */
	struct student_lab *lab;
	int64_t slip_days_used;
	bool is_test_student; /* the account behind Canvas's Student View */
};

struct semester {
	/* Set by the caller; borrowed. */
	struct ledger ledger;
	const struct course *course; /* or NULL */
	const json_t *course_rubric; /* with a course: for assignments without a rubric of their own */
	const json_t *named;         /* the names of the labs that the run is about, as keys; empty for all */
	const json_t *download;      /* the identities of this run's submissions */
	bool untested;               /* a dry run has not tested them */
	bool replaying;              /* the run is being repeated (ledger_replay.h) */
	json_t *warnings;

	struct arena arena;
	json_t *owned; /* every document that the term points to */
	json_t *entries;
	json_t *joins; /* student_joins.c */
	struct semester_lab lab[SEMESTER_LABS_MAX];
	size_t labs_n;
	struct person_index index;
	struct student *student;
	size_t students_n, students_cap;
	struct attempt *attempt;
	size_t attempts_n;
};

/* Loops that declare a pointer to each of the term's students, or attempts. */
#define students_foreach(t, s) for (struct student *(s) = (t)->student; (s) < (t)->student + (t)->students_n; (s)++)
#define attempts_foreach(t, a) for (struct attempt *(a) = (t)->attempt; (a) < (t)->attempt + (t)->attempts_n; (a)++)
/* A loop that declares the position of each lab. */
#define labs_foreach(t, lab) for (size_t lab = 0; (lab) < (t)->labs_n; (lab)++)

/* An unopened term for all labs of the same ledger, which stores no names. The caller frees its warnings. */
struct semester semester_quiet_copy(const struct semester *);
/* semester_done is needed after an error too. */
[[nodiscard]] int semester_open(struct semester *, struct err *);
void semester_done(struct semester *);
/* Frees the document with the term, and returns it. */
json_t *semester_own(struct semester *, json_t *);
/* A string that the term owns. */
#define semester_printf(t, ...) arena_printf(&(t)->arena, __VA_ARGS__)
/* An empty object or array, which the term owns. */
json_t *semester_object(struct semester *);
json_t *semester_array(struct semester *);
/* gradebook_select, which the term owns. */
#define semester_select(t, ...) semester_own(t, gradebook_select((t)->ledger.book, __VA_ARGS__))
/* ledger_facts, which the term owns. NULL and an error. */
json_t *semester_facts(struct semester *, const char *kind, struct err *);
/* labs_n if the term has no such lab. */
size_t semester_lab_named(const struct semester *, const char *name);
/* The student and lab of a record with "person" and "lab"; NULL if the term lacks either. */
const struct student_lab *semester_find_work(struct semester *, const json_t *record);
/* Of the first named lab, for what a rubric says about all labs. */
json_t *semester_rubric(struct semester *);
/* The run has no download and is about several labs, so it must not spread one lab's teams or late days to the rest. */
bool semester_is_summary(const struct semester *);
/* The position of the student that the record describes, who is added if necessary. */
size_t semester_add_student(struct semester *, json_t *person);
/* Adds the record to the student at that position, or to a new one for PERSON_NONE. Returns the position. */
size_t semester_add_to_student(struct semester *, size_t position, json_t *person);
/* semester_add_student for a submitter or roster row of a lab. `fallback_id` stands in if it has only a name. */
size_t semester_add_record(struct semester *, json_t *person, const char *lab, const char *fallback_id);
/* "Student A (a@example.org)" */
const char *semester_student_label(struct semester *, const struct student *);
/* What one of the student's attempts earns before lateness. */
double student_earned(const struct student_lab *, const struct attempt *);
/* The best ID for people to read, or "". */
const char *student_id(const struct student *);
/* Keeps the rubric file of this run for the named labs. A default file does not replace one that --rubric gave. */
[[nodiscard]]
int semester_store_rubric(struct semester *, json_t *rubric, const char *path, bool is_default, struct err *);

#endif
