/* cmd_grade_options.h - reads and checks the command line of `dlab grade`. Functions that return an int return 0, or
 * print a usage error and return its exit status. */
#ifndef DLAB_CMD_GRADE_OPTIONS_H
#define DLAB_CMD_GRADE_OPTIONS_H

#include "cmd.h"
#include "cmd_grade_runs.h"
#include "course.h"
#include "grader.h"
#include "scenario_set.h"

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
	bool merge, dry_run, single;
	enum grade_box box;
	const char *image, *out, *rubric, *push, *roster, *assignment;
	const char *regrade[REGRADE_MAX]; /* names of submissions */
	size_t regrade_n;
	int package;     /* of package.h; -1: none, people are graded */
	const char *token; /* nobody who is graded finds it in the environment */
};

extern const struct command cmd_grade;
extern const struct cmd_option grade_option_table[];
extern const char *const grade_box_names[]; /* by enum grade_box, as --box takes them */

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

#endif
