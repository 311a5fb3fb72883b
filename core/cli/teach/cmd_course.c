/* cmd_course.c - `dlab course`: creates, checks and packages a course, and updates a student's copy. */
#include <stdlib.h>
#include <time.h>

#include "authoring/authoring_examples.h"
#include "authoring/course_checks.h"
#include "authoring/course_update.h"
#include "base/files.h"
#include "base/style.h"
#include "base/text.h"
#include "course/course_view.h"
#include "course/workspace_course.h"
#include "runner/trials.h"
#include "cmd_course.h"

extern const struct command cmd_course;

/* Takes the text. */
static void print_folded(struct buf *text)
{
	char *lines = text_fold(buf_cstr(text), (size_t)style_of(stdout).width);
	fputs(lines, stdout);
	fflush(stdout);
	free(lines);
	buf_done(text);
	*text = BUF_EMPTY;
}

static int init(const char *folder)
{
	struct err e;
	if (!folder)
		return cmd_usage(&cmd_course, "expected a new folder, as in `dlab course init ds-course`");
	char *file = xasprintf("%s/" COURSE_FILE, folder);
	bool exists = file_exists(file);
	free(file);
	int empty = folder_is_empty(folder, &e);
	if (empty == 0)
		return cmd_usage(&cmd_course, "%s %s; choose a new folder", folder,
			exists ? "already is a course" : "is not empty");
	if (empty < 0 || course_example_write(folder, time(NULL), &e) != 0)
		return cmd_world(&e);
	char *word = command_quote(folder);
	printf("Created an example course. Edit %s/" COURSE_FILE ", and then:\n\n"
		"  dlab course check %s\n"
		"  dlab new try-it --course %s\n\n"
		"`dlab guide course` describes the format.\n", folder, word, word);
	free(word);
	return EXIT_PASSED;
}

/* --- check --- */

/* `seeds` is the number that passed, or -1 with an error. Returns false for an error. */
static bool print_trial(const struct assignment *a, const char *name, int seeds, const struct err *e)
{
	struct style s = style_of(stdout);
	if (seeds > 0)
		printf("  %s%s%s %s passes with %d seeds\n", s.green, s.pass, s.off, name, seeds);
	else if (seeds == 0)
		printf("  %s%s%s %s was not tried: %s has no Python reference that runs here\n", s.yellow, s.skip, s.off,
			name, a->lab_id);
	else
		printf("  %s%s%s %s\n", s.red, s.fail, s.off, e->text);
	fflush(stdout);
	return seeds >= 0;
}

static bool try_scenario(const struct assignment *a, const struct course_test *t)
{
	struct scenario_entry entry = { .scenario = t->file->scenario, .lab = a->lab, .test = *t->test };
	struct err e;
	return print_trial(a, t->file->path, scenario_trial_one(&entry, &e), &e);
}

/* Returns the number of tests that the reference fails, or on which the grader crashes. */
static int try_own_labs(const struct course *c)
{
	int tried = 0, failed = 0;
	for (const struct assignment *a = c->assignments; a < c->assignments + c->n; a++)
		for (const struct test *t = NULL; (t = own_lab_next_test(c, a, t));) {
			if (tried++ == 0)
				printf("\nYour labs' tests, on their references:\n");
			fflush(stdout);
			struct err e;
			char *name = xasprintf("%s/%s", a->lab_id, t->id);
			failed += !print_trial(a, name, own_lab_try_test(a->lab, t, &e), &e);
			free(name);
		}
	return failed;
}

/* Returns the number of tests that the reference fails. */
static int try_scenarios(const struct course *c)
{
	int tried = 0, failed = 0;
	for (const struct assignment *a = c->assignments; a < c->assignments + c->n; a++)
		for (const struct course_test *t = a->tests; t < a->tests + a->tests_n; t++) {
			if (!t->file)
				continue;
			if (tried++ == 0)
				printf("\nScenario tests, on the reference solutions:\n");
			failed += !try_scenario(a, t);
		}
	return failed;
}

static int check(const char *folder)
{
	struct err e;
	struct buf text = BUF_EMPTY;
	struct course *c = course_load_source(folder ? folder : ".", &e);
	if (c)
		course_follow(c);
	if (!c || course_review_contents(&text, c, &e) != 0) {
		fprintf(stderr, "%s\n", e.text);
		buf_done(&text);
		return EXIT_FAILED;
	}
	fputs(buf_cstr(&text), stdout);
	text.n = 0;
	int warnings = course_review_warnings(&text, c), failed = try_own_labs(c);
	failed += try_scenarios(c);
	printf("\n%s%s", buf_cstr(&text), warnings ? "\n" : "");
	buf_done(&text);
	if (failed)
		printf("The course is not ready: the reference fails %d test%s.\n", failed, failed == 1 ? "" : "s");
	else if (warnings)
		printf("The course is valid, with %d warning%s.\n", warnings, warnings == 1 ? "" : "s");
	else
		printf("The course is valid.\n");
	return failed ? EXIT_FAILED : EXIT_PASSED;
}

/* --- update --- */

static int update_from(struct workspace *w, const char *folder)
{
	struct err e;
	struct buf report = BUF_EMPTY;
	struct course *c = course_load_source(folder, &e);
	if (!c)
		return cmd_usage(&cmd_course, "%s. The workspace is unchanged", e.text);
	course_follow(c);
	if (course_update(w, c, &report, &e) != 0) {
		buf_done(&report);
		return cmd_world(&e);
	}
	print_folded(&report);
	return EXIT_PASSED;
}

static int update_workspace(struct workspace *w, const char *folder)
{
	if (!w->doc)
		return cmd_usage(&cmd_course, "this is no workspace; run the command in the folder with your dlab.json");
	if (workspace_is_mit(w->doc))
		return cmd_usage(&cmd_course, "a checkout of MIT 6.5840 cannot follow another course");
	if (folder)
		return update_from(w, folder);
	const char *source = json_get_string(json_get(w->doc, "course"), "source", NULL);
	char *from = source ? xstrdup(source) : course_installed();
	int rc = from && file_is_folder(from) ? update_from(w, from) :
		cmd_usage(&cmd_course, "%s%s%s; give the course's folder, as in `dlab course update ~/ds-course`",
			source ? "the course came from " : "no course is installed", source ? source : "",
			source ? ", which is gone" : "");
	free(from);
	return rc;
}

static int update(const char *folder)
{
	struct workspace w;
	struct err e;
	if (workspace_open(&w, &e) != 0)
		return cmd_usage(&cmd_course, "%s", e.text);
	int rc = update_workspace(&w, folder);
	workspace_close(&w);
	return rc;
}

static int run(int argc, char **argv)
{
	struct cmd_words words;
	struct course_package_options o = { 0 };
	int rc = cmd_parse(&cmd_course, argc, argv, &words, NULL, &o);
	if (rc != 0)
		return rc < 0 ? EXIT_PASSED : rc;
	const char *action = words.n ? words.word[0] : "", *folder = words.n > 1 ? words.word[1] : NULL;
	if (words.n > 2 || words.after || (folder && !*folder))
		return cmd_usage(&cmd_course, "expected an action and at most one folder, as in `dlab course check ds-course`");
	if (strcmp(action, "package") == 0)
		return cmd_course_package(&cmd_course, folder ? folder : ".", &o);
	if (o.out || o.url || o.rubric || o.seeds || o.archive || o.languages)
		return cmd_usage(&cmd_course, "only `dlab course package` takes options");
	if (strcmp(action, "init") == 0)
		return init(folder);
	if (strcmp(action, "check") == 0)
		return check(folder);
	if (strcmp(action, "update") == 0)
		return update(folder);
	return cmd_usage(&cmd_course, "expected init, check, package or update, as in `dlab course init ds-course`");
}

const struct command cmd_course = {
	.name = "course",
	.arguments = "init DIR | check [DIR] | package [DIR] | update [DIR]",
	.summary = "Create, check, package or update an instructor's course",
	.help = "A course is a folder that chooses labs, points, due dates and tests. `dlab guide course` describes it.\n"
		"init writes an example course into DIR.\n"
		"check reads the course in DIR or the current folder, shows what students get, and runs its scenario tests\n"
		"and its own labs' tests on the reference solutions. It exits with status 1 if the course has an error.\n"
		"package writes the students' package and the autograders (`dlab guide autograders`).\n"
		"update, in a student's workspace, takes a newer version from DIR or from where the course came. It adds\n"
		"new labs, repairs a damaged copy, and keeps all code and progress.",
	.completes = "init check package update @folders",
	.options = course_package_options,
	.run = run,
};
