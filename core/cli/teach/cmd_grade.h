/* cmd_grade.h - the parts of `dlab grade`. */
#ifndef DLAB_CMD_GRADE_H
#define DLAB_CMD_GRADE_H

#include "base/style.h"
#include "cli/command/cmd.h"
#include "grade/publish/export_check/export_check.h"
#include "grade/score/grader.h"
#include "grade/score/semester_update.h"
#include "learner/catalogue/scenario_set.h"

/* --- cmd_grade_runs.c: the options of `dlab grade` that list or amend its earlier runs --- */
/* Ends the command of a run that only recomputed the scores. */
#define GRADE_NO_FILES "(no new files)"

/* At most one is set. */
struct grade_amendment {
	int64_t undo;       /* a run's number */
	const char *join;   /* "OLD,NEW" */
	const char *remove; /* a student */
};

bool grade_amends(const struct grade_amendment *);
/* Begins a run in `l`, and carries it out. Call it inside a transaction, with a term as for ledger_replay. `report`
 * gets a "summary" to print, and what student_remove reports. After an undo, its "labs" are those to export, as keys.
 * Returns 0, or -1 or SEMESTER_BAD_INPUT and an error. */
[[nodiscard]]
int grade_amend(struct ledger *l, const struct semester *like, const struct grade_amendment *, json_t *report,
	struct err *);
/* Replaces the cached results that no longer count by those that do, and deletes their replays beside the pages. */
[[nodiscard]] int grade_rebuild_cache(const struct semester *like, struct err *);
[[nodiscard]] int grade_show_runs(const struct ledger *, struct err *);
/* Names the interrupted runs that the current one continues. Call it once its entries are open. */
void grade_show_continued_runs(const struct ledger *);

/* --- cmd_grade_options.c: reads and checks the command line of `dlab grade`. Functions that return an int return 0, or
 * print a usage error and return its exit status --- */

enum { GRADE_LABS_MAX = 64, REGRADE_MAX = 1000, CONFIRM_MAX = 100 };

#define GRADE_TOKEN "CANVAS_TOKEN"

struct grade_options {
	const struct lab *labs[GRADE_LABS_MAX + 1];
	int labs_n;
	int named_n; /* of the labs, those that --labs names; the others have only scenarios */
	struct buf lab_names; /* of all --labs options, resolved once it is known whether there is a course */
	struct course *course; /* owned; or NULL */
	const char *course_folder, *times, *adjust, *history;
	struct buf forget; /* words */
	bool recompute;    /* there are no submissions, only a gradebook */
	bool total;        /* see is_total in class_results.h */
	bool box_given, seeds_given;
	bool labs_recalled;     /* --labs was not given, and is that of the last run */
	bool course_recalled;   /* the same for --course */
	struct buf read;        /* the options that say what the run reads, for the list of runs */
	struct grade_amendment amendment;
	bool list_runs, yes, verbose;
	const char *confirm[CONFIRM_MAX + 1]; /* export_check.h */
	size_t confirm_n;
	bool changes_teams; /* --confirm changed-teams, which is about the roster and not about a hold */
	struct scenario_set scenarios;
	int64_t seed, seeds, jobs;
	int64_t storm_time_s;
	int64_t storms; /* 0: as the rubric or the lab says */
	int part, parts; /* this part of all submissions; 0: all */
	int64_t slurm;   /* so many parts are given to Slurm; 0: none */
	bool merge, dry_run, single, interview;
	enum grade_box box;
	const char *image, *out, *rubric, *push, *roster, *assignment;
	const char *regrade[REGRADE_MAX]; /* names of submissions */
	size_t regrade_n;
	enum { PACKAGE_NONE, PACKAGE_GRADESCOPE, PACKAGE_ACTIONS } package;
	const char *languages; /* of a package */
	const char *token; /* nobody who is graded finds it in the environment */
};

extern const struct command cmd_grade;
extern const struct cmd_option grade_option_table[];
extern const char *const grade_box_names[]; /* by enum grade_box, as --box takes them */

/* Turns the value of --languages, or NULL for all, into a list for package_program_open. NULL and an error. */
const char *grade_package_languages(struct arena *, const char *value, struct err *);
/* Appends a space and the word, quoted for a shell. */
void grade_add_word(struct buf *command, const char *word);
/* The callback for cmd_parse. */
int grade_take_option(void *options, const struct cmd_option *, const char *value);
/* Finds the labs that --labs names, or loads the course and finds its assignments. */
int grade_resolve_labs(struct grade_options *);
void grade_add_scenario_labs(struct grade_options *);
int grade_check_options(const struct grade_options *);
/* As --labs takes them; owned. */
char *grade_labs_text(const struct grade_options *);

/* --- cmd_grade_course.c: what `dlab grade --course` and `dlab course package` check before they start --- */
/* Fills `labs`, which has room for ASSIGNMENTS_MAX, from names that are separated by commas. Without names, it takes
 * `column` (of --assignment; or NULL), or the course's only assignment. Returns their number; -1 and an error. */
[[nodiscard]]
int grade_choose_assignments(struct course *, const char *names, const char *column, const struct lab **labs,
	struct err *);
/* False if the folder has no course, or if the first of the names is a lab that is not one of its assignments. */
bool grade_course_may_have(const char *folder, const char *names);
/* For struct grading; owned. The course may be NULL. A lab without a lesson has no rules. */
json_t *grade_lesson_rules(struct course *, const struct lab *const *labs);
/* Reads the rubric at *path, or else the course's grade.json, to which it then sets *path. Returns an owned object,
 * which is empty without a file; NULL and an error. */
json_t *grade_course_rubric(struct course *, const char **path, struct err *);
/* Why the late days in the course's own rubric are probably a mistake; or NULL. */
const char *grade_late_days_problem(const struct course *, const json_t *rubric);
/* scenario_trial for the scenario tests of an assignment. */
[[nodiscard]] int grade_try_scenarios(const struct assignment *, struct err *);
/* Fails if isolated nodes could read the hidden tests in the course's folder or in the output folder. */
[[nodiscard]] int grade_check_secrecy(const struct course *, const struct grading *, struct err *);
/* Makes the dlab processes that test a submission know the course's own labs, and never one of the submission. The
 * course may be NULL. */
[[nodiscard]] int grade_restrict_labs(const struct course *, struct err *);

/* --- cmd_grade_session.c: one run of `dlab grade`: reads the inputs, updates the gradebook and publishes the
 * results --- */

struct grade_session {
	struct grade_options o;
	struct cmd_words words;
	struct class class;
	struct grading grading;
	struct gradebook *book;               /* owned */
	struct ledger ledger;
	struct semester_inputs in;            /* its documents are owned */
	json_t *rubric;                       /* owned; of the course, or of a package */
	json_t *interim_rubric, *identities;  /* owned; for what is shown while the tests run */
	json_t *labs;                         /* owned; the names of o.labs, as keys */
	json_t *kept;                         /* owned; cmd_grade_ledger.c */
	const char *desk;                     /* scratch files */
	json_t *folders;                      /* owned; of a merge (ledger_merge.h) */
	json_t *amended;                      /* owned; the report of grade_amend */
	json_t *unused_zeros;                 /* owned; rows of missing.csv for other labs (missing_work.c) */
	const char *former_course;            /* the folder that --course replaces, if it still exists; or NULL */
	bool course_changed;                  /* since the last run */
	bool read_files;                      /* the run has inputs that an undo would take back */
	size_t hidden_repairs;                /* that the progress lines did not show */
	json_t *canvas_facts;                 /* owned; cmd_grade_canvas.c */
};

/* Sets `rubric`, from --rubric, the course or ./grade.json. */
[[nodiscard]] int grade_read_rubric(struct grade_session *, struct err *);
/* Returns the exit status. `continues`: the output folder has earlier runs with the same course. */
int grade_session_run(struct grade_session *, bool continues);

/* --- cmd_grade_canvas.c: the inputs that `dlab grade` takes from Canvas: the times, and the class list as a roster.
 * What Canvas says about each student's team, due date and excuse is added to the roster, so that it is
 * remembered --- */

/* Does nothing unless --times or --push names an assignment. Fails only if the times cannot be read. */
[[nodiscard]] int grade_read_canvas(struct grade_session *, struct err *);
/* Once the gradebook is open, drops a class list that does not fit it, and adds Canvas's facts to the roster. */
[[nodiscard]] int grade_check_class_list(struct grade_session *, struct err *);

/* Reads --roster. Notes in it when the file was saved, and whom its columns from Canvas's gradebook show as excused or
 * not assigned. */
[[nodiscard]] int grade_read_roster(struct grade_session *, struct err *);
/* The title of the lab's own column in Canvas's gradebook, as an earlier --assignment gave it; or else its name. */
const char *grade_own_column(const struct grade_session *, const char *lab);

/* --- cmd_grade_ledger.c: enters a run of `dlab grade` in the ledger, and recalls the options of earlier runs --- */
/* The options that an output folder keeps; owned. It is empty if there are none, or if the folder is inside one of the
 * submissions, whose author must not choose the course:
 *
 *     {"course": FOLDER, "labs": those of the last run, "total": BOOL,
 *      "by_labs": {LABS: {"assignment": NAME, "docker": BOOL, "image": IMAGE}}} */
json_t *grade_recall_options(const char *out, const struct cmd_words *submissions);
[[nodiscard]] int grade_keep_options(const struct ledger *, json_t *options, struct err *);
/* Copies the gradebook and its table to a scratch folder, for a run that must change nothing. */
[[nodiscard]] int grade_copy_gradebook(const char *out, const char *scratch, struct err *);
/* Gives the submissions their lasting names (submission_names.c). `labs` has the labs as keys. */
[[nodiscard]] int grade_name_submissions(const struct ledger *, struct class *, const json_t *labs, struct err *);
/* Opens an entry for each submission and lab. */
[[nodiscard]]
int grade_open_entries(const struct ledger *, struct class *, json_t *labs, const struct cmd_words *, bool has_roster,
	struct err *);
/* Withdraws those of the other shards again. They were needed so that all shards agree on whom a name means. */
[[nodiscard]]
int grade_leave_to_other_shards(const struct ledger *, const struct class *, int part, int parts, struct err *);
/* The submission in this run's download that a name, ID, login or email means, in the class's arena; or NULL. */
const char *grade_find_submission(struct semester *, struct class *, const char *name);

/* --- cmd_grade_output.c: what `dlab grade` prints about submissions. Text from students never controls the
 * terminal --- */

struct grade_progress {
	struct style style;
	struct gradebook *book;   /* borrowed */
	const json_t *identities; /* borrowed */
	bool dry_run, verbose;
	size_t hidden_repairs;
	int64_t began_ns;
	int need_attention;
};

struct grade_progress grade_progress_start(struct gradebook *, const json_t *identities, bool dry_run, bool verbose);
/* A callback for class_grade. */
void grade_progress_update(void *progress, const struct class *, const struct handed_in *);
void grade_progress_clear(const struct grade_progress *);
void grade_show_submission(struct grade_progress *, const char *who);
/* Returns the number of routine notices (identity.h) that it did not show. */
size_t grade_show_warnings(const json_t *warnings, bool verbose);
/* One line for all that was not shown. */
void grade_show_routine(size_t repairs, size_t notices);
/* Returns how many of them fail the run. */
size_t grade_show_findings(const struct export_check *);
/* Lists the submissions of this run that have no grade, and returns their number. */
size_t grade_show_problems(const struct class_results *);
/* Sets the error for such a run, which counts only the submissions that the run is about. Returns -1. */
[[nodiscard]] int grade_fail_ungraded(const struct semester *, bool dry_run, struct err *);
void grade_show_lines(const json_t *lines);
/* See score_changes.h. */
void grade_show_changes(const json_t *changes, bool dry_run);
/* Replaces control characters in the error, and returns it. */
struct err *grade_printable(struct err *);

#endif
