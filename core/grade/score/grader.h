/* grader.h - one submission from its archive to its rows in the gradebook: unpack, build in a box, test by test. */
#ifndef DLAB_GRADER_H
#define DLAB_GRADER_H

#include "grade/intake/submission.h"
#include "judge/lab/lab.h"
#include "look.h"

/* In a submission's folder below HIDDEN_FOLDER (interview.h). */
#define INTERVIEW_SHEET "interview.html"
#define INTERVIEW_FOLDER "interview"
#define INTERVIEW_DIGEST "digest" /* in INTERVIEW_FOLDER/ASSIGNMENT: of the files that the questions are about */

/* What stands between a submission and this machine. */
enum grade_box {
	BOX_NONE,
	BOX_OWN,   /* box.h */
	BOX_USER,  /* where none can be made: stranger.h */
	BOX_DOCKER /* containers: each test on the docker fabric, in real time */
};

/* How a submission's files are kept up to date during grading, so that a timeout keeps what was earned (forms.h). */
struct student_files {
	int (*write)(struct gradebook *, const char *folder, const char *who, struct err *);
	int (*replace_replays)(const json_t *rubric, const char *folder, const char *from, const char *who, const char *lab,
		struct err *);
};

struct grading {
	const char *folder;             /* borrowed; where the gradebook lies, and all that is made */
	const struct lab *const *labs;  /* borrowed; ended by NULL. With a course, each is an assignment (assignments.h) */
	uint64_t seed;                  /* from which the tests' seeds are drawn; secret until the grades are known */
	int64_t seeds;                  /* of each test */
	json_t *storms;                 /* owned; storm_count.c */
	int64_t storm_time_s;           /* storm_count.c; 0: no limit */
	const json_t *rubric;           /* borrowed; NULL: points as the labs have them */
	enum grade_box box;
	const char *image;              /* for BOX_DOCKER; NULL: dlab's own for each language */
	const char *build_image;        /* in which one submission is built (lab_build.c); NULL: the agent image */
	const char *starters;           /* starter_kit.h */
	const struct references *references;
	struct student_files files;
	const json_t *lesson_rules;     /* borrowed; maps each of `labs` to the texts of its lesson's rules, by number */
	bool alone;                     /* no other submission is being graded */
	bool dry_run;                   /* find and repair the work, but run nothing */
	/* What class_grade calls in place of grade_submission; or NULL. */
	int (*instead)(const struct grading *, struct gradebook *, const struct submission *, struct err *);
};

/* Tests that have a result for the same files are skipped. A submission that cannot be graded gets a problem in the
 * gradebook, and the next call tries it again. Returns 1 if that problem is the machine's; -1 only if it cannot be
 * recorded. */
int grade_submission(const struct grading *, struct gradebook *, const struct submission *, struct err *);

struct workspace;
typedef int workspace_visitor(void *ctx, const struct workspace *, struct err *);
/* Calls the visitor with a temporary copy of the submission, repaired as for grading but not built. */
int grade_visit_workspace(const struct grading *, const struct lab *, const struct submission *, workspace_visitor *,
	void *ctx, struct err *);

/* --- class_grading.c: grades each submission of a class in a process of its own, so that none can disturb
 * another --- */

/* Enters shard `part` of `parts` in the gradebook as not yet graded, so that an interruption cannot hide anyone. */
int class_register(const struct class *, int part, int parts, const struct lab *const *labs, struct gradebook *,
	struct err *);

typedef void class_grade_callback(void *ctx, const struct class *, const struct handed_in *);

/* `ended` is told each that has ended, or is NULL. Those that the machine could not serve beside others are graded
 * last, one at a time. -1 and an error when it cannot go on, or is interrupted. */
int class_grade(struct class *, const struct grading *, int64_t jobs, class_grade_callback *ended, void *ctx,
	struct err *);
/* Until class_grade returns, the first SIGINT only stops that function. */
void class_grading_catch_interrupt(void);
bool class_grading_interrupted(void);

#endif
