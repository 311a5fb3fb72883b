#include "cmd_grade.h"

#include <stdlib.h>

#include "base/workspace.h"
#include "course/workspace_course.h"
#include "grade/canvas/canvas.h"
#include "grade/publish/push.h"
#include "grade/score/rubric.h"
#include "runner/trials.h"

enum { JOBS_MAX = 64, SEEDS_MAX = 100000, PARTS_MAX = 1000 };

static int take_labs(struct grade_options *o, const char *value)
{
	char *list = xstrdup(value), *save;
	int rc = 0;
	for (char *id = strtok_r(list, ",", &save); id && rc == 0; id = strtok_r(NULL, ",", &save)) {
		const struct lab *lab = cmd_need_lab(&cmd_grade, id);
		int at = 0;
		while (at < o->labs_n && o->labs[at] != lab)
			at++;
		if (lab && at == o->labs_n && at < GRADE_LABS_MAX)
			o->labs[o->labs_n++] = lab;
		rc = lab ? 0 : EXIT_USAGE;
	}
	free(list);
	return rc;
}

static int take_scenario(struct grade_options *o, const char *value)
{
	struct err e = { "" };
	return scenario_set_add(&o->scenarios, value, &e) == 0 ? 0 : cmd_usage(&cmd_grade, "%s", e.text);
}

void grade_add_scenario_labs(struct grade_options *o)
{
	o->named_n = o->labs_n;
	for (size_t i = 0; i < o->scenarios.n; i++)
		take_labs(o, o->scenarios.entry[i].lab->id);
	for (int i = 0; i < o->labs_n; i++)
		o->labs[i] = scenario_set_lab(&o->scenarios, o->labs[i], i < o->named_n);
}

int grade_resolve_labs(struct grade_options *o)
{
	if (!o->course_folder)
		return take_labs(o, buf_cstr(&o->lab_names));
	if (o->scenarios.n)
		return cmd_usage(&cmd_grade, "with --course, name scenario tests in its `test:` or `hidden:` lines, not with "
			"--scenario");
	if (o->package)
		return cmd_usage(&cmd_grade, "`dlab course package %s` makes a course's autograders", o->course_folder);
	struct err e = { "" };
	o->course = course_load_source(o->course_folder, &e);
	if (o->course && (o->merge || o->recompute) && !o->lab_names.n && !o->assignment && !o->push)
		return 0; /* all that were graded */
	o->labs_n = o->course ?
		grade_choose_assignments(o->course, buf_cstr(&o->lab_names), o->assignment, o->labs, &e) : -1;
	return o->labs_n > 0 ? 0 : cmd_usage(&cmd_grade, "%s", e.text);
}

static int take_part(struct grade_options *o, const char *value)
{
	int used = 0;
	bool whole = sscanf(value, "%d/%d%n", &o->part, &o->parts, &used) == 2 && !value[used];
	if (whole && o->part >= 1 && o->part <= o->parts)
		return 0;
	return cmd_usage(&cmd_grade, "--shard takes a shard number and the number of shards, such as 2/8, not \"%s\"",
		value);
}

const char *const grade_box_names[] = { [BOX_NONE] = "none", [BOX_OWN] = "auto", [BOX_DOCKER] = "docker",
	[BOX_USER] = "auto" };

static int take_box(struct grade_options *o, const char *value)
{
	for (size_t i = 0; i < ARRAY_LEN(grade_box_names); i++)
		if (strcmp(grade_box_names[i], value) == 0) {
			o->box = (enum grade_box)i;
			o->box_given = true;
			return 0;
		}
	return cmd_usage(&cmd_grade, "--box must be auto, docker or none, not \"%s\"", value);
}

static int take_package(struct grade_options *o, const char *value)
{
	if (strcmp(value, "gradescope") == 0)
		o->package = PACKAGE_GRADESCOPE;
	else if (strcmp(value, "actions") == 0)
		o->package = PACKAGE_ACTIONS;
	else
		return cmd_usage(&cmd_grade, "--package must be gradescope or actions, not \"%s\"", value);
	return 0;
}

/* Unlike cmd_number, this reads all 19 digits of a drawn seed. */
static int take_seed(struct grade_options *o, const char *value)
{
	o->seed = strtoll(value, NULL, 10);
	if (*value && !value[strspn(value, "0123456789")] && o->seed <= INT64_MAX / 2)
		return 0;
	return cmd_usage(&cmd_grade, "--seed takes an integer from 0 to %lld, not \"%s\"", (long long)(INT64_MAX / 2),
		value);
}

static int take_regrade(struct grade_options *o, const char *value)
{
	if (o->regrade_n == REGRADE_MAX)
		return cmd_usage(&cmd_grade, "--regrade takes at most %d names; to regrade a class, use a new --out",
			REGRADE_MAX);
	o->regrade[o->regrade_n++] = value;
	return 0;
}

static int take_confirm(struct grade_options *o, const char *value)
{
	if (o->confirm_n == CONFIRM_MAX)
		return cmd_usage(&cmd_grade, "give at most %d --confirm in one run; a code alone confirms all its students",
			CONFIRM_MAX);
	if (strcmp(value, CHANGED_TEAMS) == 0)
		o->changes_teams = true;
	else
		o->confirm[o->confirm_n++] = value;
	return 0;
}

static int take_forget(struct grade_options *o, const char *value)
{
	buf_printf(&o->forget, "%s ", value);
	return word_in(value, SEMESTER_FORGETTABLE " assignment") ? 0 :
		cmd_usage(&cmd_grade, "--forget takes roster, rubric, times, adjustments or assignment, not \"%s\"", value);
}

static int take_amendment(struct grade_options *o, const char *name, const char *value)
{
	if (grade_amends(&o->amendment))
		return cmd_usage(&cmd_grade, "give only one --undo, --join or --remove at a time");
	if (strcmp(name, "undo") == 0)
		return cmd_number(&cmd_grade, name, value, 1, INT32_MAX, &o->amendment.undo);
	*(strcmp(name, "join") == 0 ? &o->amendment.join : &o->amendment.remove) = value;
	return !o->amendment.join || strchr(value, ',') ? 0 :
		cmd_usage(&cmd_grade, "--join takes two IDs or email addresses, such as old@example.org,new@example.org");
}

/* Double quotes keep a name such as O'Brien in one piece, so that --remove finds it. */
void grade_add_word(struct buf *command, const char *word)
{
	char *quoted = command_quote(word);
	if (strchr(word, '\'') && !strpbrk(word, "\"$`\\!"))
		buf_printf(command, " \"%s\"", word);
	else
		buf_printf(command, " %s", quoted);
	free(quoted);
}

int grade_take_option(void *ctx, const struct cmd_option *option, const char *value)
{
	struct grade_options *o = ctx;
	if (word_in(option->name, "labs roster times adjust rubric forget regrade confirm scenario shard")) {
		buf_printf(&o->read, " --%s", option->name);
		grade_add_word(&o->read, value);
	}
	if (strcmp(option->name, "single") == 0)
		buf_str(&o->read, " --single");
	if (word_in(option->name, "undo join remove"))
		return take_amendment(o, option->name, value);
	o->seeds_given |= strcmp(option->name, "seeds") == 0;
	if (strcmp(option->name, "confirm") == 0)
		return take_confirm(o, value);
	if (strcmp(option->name, "package") == 0)
		return take_package(o, value);
	if (strcmp(option->name, "shard") == 0)
		return take_part(o, value);
	if (strcmp(option->name, "regrade") == 0)
		return take_regrade(o, value);
	if (strcmp(option->name, "forget") == 0)
		return take_forget(o, value);
	if (strcmp(option->name, "labs") == 0)
		buf_printf(&o->lab_names, "%s,", value);
	if (strcmp(option->name, "scenario") == 0)
		return take_scenario(o, value);
	if (strcmp(option->name, "seed") == 0)
		return take_seed(o, value);
	if (strcmp(option->name, "box") == 0)
		return take_box(o, value);
	return 0;
}

char *grade_labs_text(const struct grade_options *o)
{
	struct buf labs = BUF_EMPTY;
	for (int i = 0; i < o->named_n; i++)
		buf_printf(&labs, "%s%s", i ? "," : "", o->labs[i]->id);
	char *text = xstrdup(buf_cstr(&labs));
	buf_done(&labs);
	return text;
}

/* --- checks --- */

static int check_push(const struct grade_options *o)
{
	struct err e = { "" };
	if (push_check_url(o->push, &e) != 0)
		return cmd_usage(&cmd_grade, "--push: %s", e.text);
	if (!*o->token && !o->dry_run)
		return cmd_usage(&cmd_grade, "--push needs a Canvas access token in the environment variable " GRADE_TOKEN);
	if (push_check_token(o->token, &e) != 0)
		return cmd_usage(&cmd_grade, GRADE_TOKEN ": %s", e.text);
	return o->labs_n ? 0 : cmd_usage(&cmd_grade, "--push needs the labs whose total it sends, such as --labs raft");
}

static int check_times_url(const struct grade_options *o)
{
	struct err e = { "" };
	if (push_check_url(o->times, &e) != 0)
		return cmd_usage(&cmd_grade, "--times: %s", e.text);
	if (o->merge || o->recompute || o->package)
		return cmd_usage(&cmd_grade, "--times URL needs Canvas's download, to tell which attempts were graded");
	if (!*o->token)
		return cmd_usage(&cmd_grade, "--times URL needs a Canvas access token in $" GRADE_TOKEN);
	return push_check_token(o->token, &e) == 0 ? 0 : cmd_usage(&cmd_grade, GRADE_TOKEN ": %s", e.text);
}

int grade_check_options(const struct grade_options *o)
{
	if ((o->push && check_push(o) != 0) || (canvas_times_is_url(o->times) && check_times_url(o) != 0))
		return EXIT_USAGE;
	if (o->changes_teams && !o->roster)
		return cmd_usage(&cmd_grade, "--confirm " CHANGED_TEAMS " needs the --roster that has the new teams");
	bool changes = !o->recompute || o->adjust || o->times || o->forget.n || o->confirm_n || o->changes_teams;
	if ((o->history || o->list_runs) && (changes || o->push || grade_amends(&o->amendment)))
		return cmd_usage(&cmd_grade, "%s only reads a gradebook: give its folder with --out, and no submissions "
			"or changes", o->history ? "--history" : "--runs");
	if (grade_amends(&o->amendment) && (changes || o->roster || o->rubric))
		return cmd_usage(&cmd_grade,
			"--undo, --join and --remove take no submissions or files; give those in another run");
	if ((o->adjust || o->forget.n) && (o->parts || o->package))
		return cmd_usage(&cmd_grade, "--adjust and --forget cannot be combined with --shard or --package");
	if (o->recompute && (o->regrade_n || o->parts || o->slurm))
		return cmd_usage(&cmd_grade, "name the submissions to grade; the gradebook keeps results, but no code");
	if (o->interview && (o->recompute || o->merge || o->parts || o->slurm || o->package))
		return cmd_usage(&cmd_grade, "--interview needs the submissions, and no --merge, --shard, --slurm or "
			"--package. Work that is already graded is not tested again");
	if (o->dry_run && (o->merge || o->package))
		return cmd_usage(&cmd_grade, "--dry-run cannot be combined with --merge or --package");
	if (o->regrade_n && (o->merge || o->package))
		return cmd_usage(&cmd_grade, "--regrade cannot be combined with --merge or --package");
	if (o->languages && !o->package)
		return cmd_usage(&cmd_grade, "--languages requires --package");
	if (o->times && !o->course)
		return cmd_usage(&cmd_grade,
			"--times needs --course, which has the due dates; a rubric takes days in \"late\"");
	if (o->merge || o->recompute)
		return 0;
	if (o->parts && o->slurm)
		return cmd_usage(&cmd_grade, "--slurm creates its own shards, so it cannot be combined with --shard");
	if (o->parts && o->seed < 0)
		return cmd_usage(&cmd_grade, "--shard needs --seed, so that all shards run the same tests");
	if (o->labs_n == 0)
		return cmd_usage(&cmd_grade, "name the labs to grade, such as --labs raft or --labs echo,broadcast");
	if (o->image && o->box != BOX_DOCKER)
		return cmd_usage(&cmd_grade, "--image requires --box docker");
	struct err e = { "" };
	int rc = scenario_trial(&o->scenarios, &e);
	for (int i = 0; o->course && i < o->labs_n && rc == 0; i++)
		rc = grade_try_scenarios(course_assignment(o->course, o->labs[i]->id), &e);
	return rc == 0 ? 0 : cmd_usage(&cmd_grade, "%s", e.text);
}

const struct cmd_option grade_option_table[] = {
	{ .name = "course", .value = "DIR", .choices = "@folders", OPTION_TEXT(struct grade_options, course_folder),
	  .help = "take the assignments, tests, points and due dates from this course folder" },
	{ .name = "labs", .letter = 'l', .value = "LAB,...", .choices = "@labs",
	  .help = "the labs to grade; with --course, its assignments" },
	{ .name = "roster", .value = "FILE", .choices = "@files", OPTION_TEXT(struct grade_options, roster),
	  .help = "read student IDs from the platform's gradebook, roster or grading worksheet (CSV)" },
	{ .name = "out", .letter = 'o', .value = "DIR", .choices = "@folders", OPTION_TEXT(struct grade_options, out),
	  .help = "the output folder (default grades)" },
	{ .name = "dry-run", OPTION_FLAG(struct grade_options, dry_run),
	  .help = "list the students, their commands and all repairs, without running any test" },
	{ .name = "push", .value = "URL", OPTION_TEXT(struct grade_options, push),
	  .help = "send scores and pages to the Canvas assignment " CANVAS_URL_FORM ", with $CANVAS_TOKEN" },
	{ .name = "times", .value = "FILE", .choices = "@files", OPTION_TEXT(struct grade_options, times),
	  .help = "with --course, times of submission or days late (CSV), or the URL of the Canvas assignment" },
	{ .name = "adjust", .value = "FILE", .choices = "@files", OPTION_TEXT(struct grade_options, adjust),
	  .help = "record regrades of tests, your own points, waivers and excuses, each with a reason (CSV)" },
	{ .name = "rubric", .value = "FILE", .choices = "@files", OPTION_TEXT(struct grade_options, rubric),
	  .help = "weights of labs and tests, and late deductions (default grade.json, if it exists)" },
	{ .name = "assignment", .value = "NAME", OPTION_TEXT(struct grade_options, assignment),
	  .help = "in canvas.csv and moodle.csv, write the total in one column with this name" },
	{ .name = "regrade", .value = "NAME", .help = "test this submission again, even if it is unchanged (repeatable)" },
	{ .name = "yes", OPTION_FLAG(struct grade_options, yes),
	  .help = "confirm a download that looks wrong, or --remove; on its own, export all scores that were held back" },
	{ .name = "confirm", .value = "CODE[:STUDENT]",
	  .help = "export the scores that were held back with this code, or only one student's (repeatable)" },
	{ .name = "verbose", .letter = 'v', OPTION_FLAG(struct grade_options, verbose),
	  .help = "also print each repair and routine notice" },
	{ .name = "runs", OPTION_FLAG(struct grade_options, list_runs),
	  .help = "list the gradebook's runs: when, by whom, what each read and how many scores it changed" },
	{ .name = "history", .value = "STUDENT", OPTION_TEXT(struct grade_options, history),
	  .help = "show a student's attempts, adjustments and changes of score" },
	{ .name = "undo", .value = "RUN", .help = "take back the run with this number, and list the scores that change" },
	{ .name = "merge", OPTION_FLAG(struct grade_options, merge),
	  .help = "merge the output folders given as arguments into DIR" },
	{ .name = "join", .value = "OLD,NEW", .help = "record that these two IDs or email addresses are one student" },
	{ .name = "remove", .value = "STUDENT",
	  .help = "delete all of a student's data; without --yes, only show the effect" },
	{ .name = "forget", .value = "KIND", .choices = SEMESTER_FORGETTABLE " assignment",
	  .help = "drop the roster, rubric, times, adjustments or assignment that earlier runs gave for --labs" },
	{ .name = "scenario", .value = "FILE", .choices = "@files",
	  .help = "also grade with this test of your own (see `dlab guide scenarios`); can be repeated" },
	{ .name = "interview", OPTION_FLAG(struct grade_options, interview),
	  .help = "also write questions about each student's code, with their answers, for staff only" },
	{ .name = "single", OPTION_FLAG(struct grade_options, single),
	  .help = "treat each argument as one submission, never as a class" },
	{ .name = "seeds", .letter = 'n', .value = "N", OPTION_NUMBER(struct grade_options, seeds, 1, SEEDS_MAX),
	  .help = "runs per directed test, all of which must pass (default 3)" },
	{ .name = "storms", .value = "N", OPTION_NUMBER(struct grade_options, storms, 1, RUBRIC_STORMS_MAX),
	  .help = "runs per randomized fault test (default: the rubric's number, or else 500)" },
	{ .name = "storm-time", .value = "SECONDS", OPTION_NUMBER(struct grade_options, storm_time_s, 1, DAY_S),
	  .help = "for autograders: run storms last, and beyond the first 50 only until a submission has taken this long" },
	{ .name = "seed", .letter = 's', .value = "N",
	  .help = "derive the tests' seeds from N (default: a random number, stored in grades.db)" },
	{ .name = "jobs", .letter = 'j', .value = "N", OPTION_NUMBER(struct grade_options, jobs, 1, JOBS_MAX),
	  .help = "submissions to grade in parallel (default: one per core, or one per Slurm job)" },
	{ .name = "box", .value = "KIND", .choices = "auto docker none",
	  .help = "how to isolate submissions: auto (the sandbox; default), docker (containers, in real time) or none" },
	{ .name = "image", .value = "IMAGE", OPTION_TEXT(struct grade_options, image),
	  .help = "with --box docker, the image to build and run in (default: dlab's own for each language)" },
	{ .name = "slurm", .value = "N", OPTION_NUMBER(struct grade_options, slurm, 1, PARTS_MAX),
	  .help = "grade in N Slurm jobs, wait for them, and merge the results" },
	{ .name = "shard", .value = "I/N", .help = "grade only shard I of N; give each shard its own --out" },
	{ .name = "package", .value = "KIND", .choices = "gradescope actions",
	  .help = "instead of grading, write a Gradescope autograder (gradescope) or a GitHub workflow (actions). "
		"For actions, the argument is the URL of dlab's .deb. For gradescope, an optional .deb or .tar.gz of dlab "
		"replaces this program" },
	{ .name = "languages", .value = "LANG,...", OPTION_TEXT(struct grade_options, languages),
	  .help = "with --package, the languages that the autograder installs (default: all six)" },
	{ 0 },
};
