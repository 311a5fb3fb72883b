/* cmd_check_lab.c - `dlab check-lab`: checks a lab without C against its reference, its starter and its wrong nodes.
 * The tests run from a copy of the files that students get, so a file that the grader needs cannot be forgotten. */
#include <dirent.h>
#include <stdlib.h>
#include <unistd.h>

#include "base/files.h"
#include "base/scratch.h"
#include "cli/command/cmd.h"
#include "judge/folder/lab_file.h"
#include "judge/folder/lab_folder.h"
#include "judge/folder/server_lab.h"
#include "learner/catalogue/catalogue.h"
#include "learner/catalogue/lab_search.h"
#include "learner/lessons/hints_file.h"
#include "learner/lessons/lesson_rules.h"
#include "learner/workspace/exercise.h"
#include "learner/workspace/reference.h"
#include "learner/workspace/workspace_labs.h"
#include "report/report.h"
#include "runner/trials.h"

extern const struct command cmd_check_lab;

enum { REFERENCE_SEEDS = 5, WRONG_SEEDS = 20, TEXT_MAX = 1 << 20, HEAD_LINES = 3, RULES_MAX = 256 };

struct check {
	int64_t seeds, workers;
	char **after;          /* borrowed; the reference's command, or NULL */
	const char *folder;    /* absolute */
	const char *home, *scratch;
	const struct lab *lab; /* read from the students' copy */
	struct arena arena;
	struct style style;
	unsigned problems;
	bool world_failed;
	bool is_cited[RULES_MAX]; /* by the verdict of a wrong node */
};

/* --- reporting --- */

static void PRINTF_LIKE(3, 4) say(struct check *c, bool good, const char *fmt, ...)
{
	va_list ap;
	va_start(ap, fmt);
	printf("  %s%s%s %s\n", good ? c->style.green : c->style.red, good ? "ok  " : "FAIL", c->style.off,
		arena_vprintf(&c->arena, fmt, ap));
	va_end(ap);
	fflush(stdout);
	c->problems += !good;
}

static void say_error(struct check *c, const char *who, const struct err *e)
{
	say(c, false, "%s: no verdict", who);
	report_field(stdout, &c->style, "error", e->text);
	c->world_failed = true;
}

static void say_finding(const struct check *c, const struct result *r)
{
	report_field(stdout, &c->style, "rule", r->rule);
	report_field(stdout, &c->style, "expected", r->expected);
	report_field(stdout, &c->style, "seen", r->seen);
	report_field(stdout, &c->style, "stderr", r->stderr_tail);
}

/* --- runs --- */

/* NULL after reporting that there is no verdict. */
static struct job *try_test(struct check *c, const char *who, char **argv, const struct test *t, size_t seeds)
{
	struct err e;
	struct job *j = lab_trial_run(&(struct lab_trial){ .lab = c->lab, .test = t, .argv = argv, .first_seed = 1,
		.cwd = c->after && strcmp(who, "reference") == 0 ? "." : c->folder, .seeds = seeds,
		.workers = (int)c->workers }, &e);
	if (j && j->result.verdict != VERDICT_WORLD)
		return j;
	say_error(c, arena_printf(&c->arena, "%s, %s", who, t->id), j ? &j->err : &e);
	job_free(j);
	return NULL;
}

static size_t seeds_of(const struct check *c, const struct test *t, size_t usual)
{
	size_t seeds = t->storms ? t->storms : usual;
	return (size_t)c->seeds > seeds ? (size_t)c->seeds : seeds;
}

/* Takes the words. NULL after reporting. */
static char **resolve(struct check *c, const char *who, char **words, const char *cwd, struct err *e)
{
	char **argv = words ? command_resolve(words, cwd, e) : NULL;
	if (words != c->after)
		command_free(words);
	if (!argv)
		say(c, false, "%s: %s", who, e->text);
	return argv;
}

static char **script_command(const char *path)
{
	char **words = xcalloc(3, sizeof *words);
	bool is_python = strlen(path) > 3 && strcmp(path + strlen(path) - 3, ".py") == 0;
	words[0] = xstrdup(is_python ? "python3" : path);
	words[1] = is_python ? xstrdup(path) : NULL;
	return words;
}

/* --- the lesson --- */

static bool read_text(struct check *c, const char *name, struct buf *text)
{
	struct err e;
	bool found = file_read(arena_printf(&c->arena, "%s/%s", c->folder, name), TEXT_MAX, text, &e) == 0;
	buf_cstr(text);
	return found;
}

static void check_lesson(struct check *c)
{
	struct buf guide = BUF_EMPTY, hints = BUF_EMPTY;
	bool has_guide = read_text(c, "guide.md", &guide), has_hints = read_text(c, "hints.md", &hints);
	say(c, has_guide, has_guide ? "the lesson is in guide.md" : "there is no lesson: write guide.md");
	for (const struct test *t = c->lab->tests; t->id; t++) {
		if (has_guide && !strstr(guide.s, t->id))
			printf("  note guide.md does not mention the test %s\n", t->id);
		if (has_hints && !hints_of_test(buf_as_slice(&hints), t->id).n)
			printf("  note hints.md has no section `## %s`\n", t->id);
	}
	buf_done(&guide);
	buf_done(&hints);
}

/* --- the reference --- */

static char **reference_words(struct check *c, struct err *e)
{
	if (lab_has_servers(c->lab)) {
		char *solution[] = { arena_printf(&c->arena, "%s/" LAB_SOLUTION "/python", c->folder), NULL };
		if (!lab_exercise(c->lab) || file_is_folder(solution[0]))
			return exercise_command(NULL, c->lab, solution, false, e);
		err_set(e, "there is none in " LAB_SOLUTION "/python");
		return NULL;
	}
	for (size_t i = 0; reference_language_at(i); i++) {
		const struct language *language = reference_language_at(i);
		struct reference r;
		const char *folder = arena_printf(&c->arena, "%s/" LAB_SOLUTION "/%s", c->folder, language->name);
		if (!reference_of_folder(&r, folder, c->lab, language))
			continue;
		char **words = reference_command(&r, c->home, c->scratch, e);
		reference_done(&r);
		return words;
	}
	err_set(e, "there is none in " LAB_SOLUTION "/python, " LAB_SOLUTION "/c or " LAB_SOLUTION "/go; add one, or give "
		"its command after --");
	return NULL;
}

static void note_unchecked(const struct test *t, const struct result *r)
{
	int warning = result_find_warning(r, WARNING_WEAKNESS);
	if (warning >= 0)
		printf("  note in the test %s, %s\n", t->id, r->notices[warning].text);
	const json_t *skipped;
	for (size_t i = 0; (skipped = json_array_get(json_get(r->phase_log, "skipped"), i)); i++)
		printf("  note the test %s did not check %s, because %s\n", t->id, json_text(skipped, "what"),
			json_text(skipped, "why"));
}

static void check_reference_on(struct check *c, char **argv, const struct test *t)
{
	struct err e;
	size_t seeds = seeds_of(c, t, REFERENCE_SEEDS);
	struct job *j = try_test(c, "reference", argv, t, seeds);
	if (!j)
		return;
	unsigned long long seed = j->spec.seed;
	int repeats = j->result.verdict == VERDICT_PASS ? lab_trial_repeats(j, &e) : 0;
	if (j->result.verdict != VERDICT_PASS) {
		say(c, false, "the reference does not pass %s with seed %llu", t->id, seed);
		say_finding(c, &j->result);
	} else if (repeats < 0) {
		say_error(c, "reference", &e);
	} else if (repeats) {
		say(c, true, "the reference passes %s with %zu seeds, and a seed repeats", t->id, seeds);
	} else {
		say(c, false, "seed %llu of %s does not repeat: the grader or the reference depends on more than the seed",
			seed, t->id);
	}
	note_unchecked(t, &j->result);
	job_free(j);
}

static void check_reference(struct check *c)
{
	struct err e;
	char **argv = resolve(c, "reference", c->after ? c->after : reference_words(c, &e), ".", &e);
	for (const struct test *t = c->lab->tests; argv && t->id && !c->world_failed; t++)
		check_reference_on(c, argv, t);
	command_free(argv);
}

/* --- nodes that must fail --- */

/* Tries one test, or with NULL each in turn. A node that cannot even start shows nothing about the tests.
 * Takes the words. A starter gets only the seeds that a student's `dlab test` tries. */
static void check_fails(struct check *c, const char *who, char **words, const struct test *only, bool is_starter)
{
	struct err e;
	struct job *j = NULL;
	char **argv = resolve(c, who, words, c->folder, &e);
	for (const struct test *t = only ? only : c->lab->tests; argv && t->id; t++) {
		job_free(j);
		size_t usual = t->storms ? t->storms : 1;
		j = try_test(c, who, argv, t, is_starter ? usual : seeds_of(c, t, WRONG_SEEDS));
		if (!j || only || j->result.verdict != VERDICT_PASS)
			break;
	}
	if (j && j->result.verdict == VERDICT_PASS) {
		say(c, false, "%s passes %s", who, only ? only->id : "every test");
	} else if (j && (j->result.start_failed || j->result.verdict != VERDICT_FAIL)) {
		say(c, false, "%s %s", who, j->result.start_failed ? "does not start" : "gets no verdict");
		say_finding(c, &j->result);
	} else if (j) {
		say(c, true, "%s fails %s with seed %llu", who, j->spec.test->id, (unsigned long long)j->spec.seed);
		say_finding(c, &j->result);
		int cited = finding_data_of(j->result.explanation, NULL).lesson_rule;
		c->is_cited[cited > 0 && cited < RULES_MAX ? cited : 0] = true;
	}
	job_free(j);
	command_free(argv);
}

static void check_starter(struct check *c)
{
	struct err e;
	const struct language *python = language_find("python");
	const char *root = arena_printf(&c->arena, "%s/workspace", c->scratch);
	const char *folder = arena_printf(&c->arena, "%s/%s", root, c->lab->id);
	bool made = starter_make(c->home, python, c->lab, false, folder, &e) >= 0 &&
		workspace_copy_sdk(c->home, python, root, &e) == 0;
	char *file = made ? starter_file(folder, python, c->lab->id) : NULL;
	if (file)
		check_fails(c, "the starter", script_command(arena_printf(&c->arena, "%s/%s", folder, file)), NULL, true);
	else
		say(c, false, "the starter: %s", made ? "start/python has no main file" : e.text);
	free(file);
}

static void check_exercise(struct check *c)
{
	struct err e;
	char **words = server_lab_command(c->lab, &e);
	if (words)
		check_fails(c, "the exercise's original code", words, NULL, true);
	else
		say_error(c, "the exercise", &e);
}

/* The word after "test:" in a comment at the top of the file; or NULL. */
static const char *named_test(struct check *c, const char *name)
{
	struct buf text = BUF_EMPTY;
	read_text(c, name, &text);
	char *end = text.s;
	for (int i = 0; i < HEAD_LINES && *end; i++)
		end = strchrnul(end + 1, '\n');
	*end = '\0';
	const char *at = strstr(text.s, " test:");
	at = at ? at + strlen(" test:") + strspn(at + strlen(" test:"), " \t") : NULL;
	const char *id = at ? arena_printf(&c->arena, "%.*s", (int)strcspn(at, " \t\r\n"), at) : NULL;
	buf_done(&text);
	return id;
}

/* False if the file is no node. */
static bool check_wrong_node(struct check *c, const char *file)
{
	const char *name = arena_printf(&c->arena, LAB_WRONG "/%s", file);
	const char *path = arena_printf(&c->arena, "%s/%s", c->folder, name), *ending = strrchr(file, '.');
	if (strchr("._", file[0]) || file_is_folder(path) ||
		(access(path, X_OK) != 0 && !slice_is(slice_of(ending), ".py")))
		return false;
	const char *id = named_test(c, name);
	const struct test *t = id ? catalogue_test(c->lab, id) : NULL;
	if (id && !t)
		say(c, false, "%s names the test \"%s\", which the lab does not have", name, id);
	else
		check_fails(c, name, script_command(path), t, false);
	return true;
}

static void check_wrong_nodes(struct check *c)
{
	struct dirent **files = NULL;
	memset(c->is_cited, 0, sizeof c->is_cited); /* the starter does not count */
	int n = scandir(arena_printf(&c->arena, "%s/" LAB_WRONG, c->folder), &files, NULL, alphasort), nodes = 0;
	for (int i = 0; i < n; i++) {
		nodes += c->world_failed || check_wrong_node(c, files[i]->d_name);
		free(files[i]);
	}
	free((void *)files);
	if (!nodes)
		say(c, false, "there is no wrong node: put one into " LAB_WRONG "/, to show that the tests catch its bug");
}

/* Only a remark: an earlier release accepted such a lab. */
static void remark_on_rules(struct check *c)
{
	struct buf guide = BUF_EMPTY;
	struct lesson_rule rule;
	read_text(c, "guide.md", &guide);
	for (int number = 1; number < RULES_MAX; number++)
		if (!c->is_cited[number] && lesson_rule_find(buf_as_slice(&guide), number, &rule) &&
		    lesson_rule_needs_test(&rule))
			printf("  note no wrong node's verdict cites rule %d of guide.md\n", number);
	buf_done(&guide);
}

/* --- the command --- */

static int copy_for_students(void *ctx, const char *path, struct err *e)
{
	struct check *c = ctx;
	return file_copy_new(arena_printf(&c->arena, "%s/%s", c->folder, path),
		arena_printf(&c->arena, "%s/students/%s", c->scratch, path), e);
}

static int check_copy(struct check *c, const struct lab *original)
{
	struct err e;
	bool for_students = !folder_lab_has_servers(original);
	if ((for_students && lab_folder_student_files(original, copy_for_students, c, &e) != 0) ||
		!(c->lab = lab_folder_load(for_students ? arena_printf(&c->arena, "%s/students", c->scratch) : c->folder, &e)))
		return cmd_usage(&cmd_check_lab, "%s", e.text);
	printf("Checking %s%s\n", c->lab->id, for_students ? ", with only the files that students get" : "");
	for (const struct test *t = c->lab->tests; t->id; t++)
		if (schedule_has_warning(t, c->lab->node_names, &e))
			printf("  note in the test %s, %s\n", t->id, e.text);
	if (for_students)
		check_lesson(c);
	check_reference(c);
	if (!c->world_failed && lab_exercise(c->lab))
		check_exercise(c);
	if (!c->world_failed && for_students)
		check_starter(c);
	if (!c->world_failed && for_students)
		check_wrong_nodes(c);
	if (!c->world_failed && for_students)
		remark_on_rules(c);
	if (c->problems)
		printf("\n%u problem%s.\n", c->problems, c->problems == 1 ? "" : "s");
	else
		printf("\nThe lab %s passes every check.\n", c->lab->id);
	return c->world_failed ? EXIT_WORLD : c->problems ? EXIT_FAILED : EXIT_PASSED;
}

static int check_folder(struct check *c, const char *folder)
{
	struct err e;
	struct lab *original = lab_folder_read(folder, &e);
	if (!original)
		return cmd_usage(&cmd_check_lab, "%s", e.text);
	char *absolute = realpath(folder, NULL), *home = dlab_home(&e);
	char *scratch = arena_printf(&c->arena, "%s/dlab-check-lab-XXXXXX", scratch_folder());
	bool ready = home && ((absolute && mkdtemp(scratch)) || err_errno(&e, "cannot create %s", scratch) == 0);
	c->folder = absolute;
	c->home = home;
	c->scratch = scratch;
	int rc = ready ? check_copy(c, original) : cmd_world(&e);
	if (ready)
		tree_remove(scratch, &e);
	free(home);
	free(absolute);
	lab_folder_free(original);
	return rc;
}

static int run(int argc, char **argv)
{
	struct check c = { .workers = jobs_cores(), .style = style_of(stdout) };
	struct cmd_words words;
	int rc = cmd_parse(&cmd_check_lab, argc, argv, &words, NULL, &c);
	if (rc != 0)
		return rc < 0 ? EXIT_PASSED : rc;
	if (words.n != 1)
		return cmd_usage(&cmd_check_lab, "expected one lab, as in `dlab check-lab labs/tickets`");
	if (words.after && !*words.after)
		return cmd_usage(&cmd_check_lab, "expected the reference's command after --");
	c.after = words.after;
	arena_init(&c.arena);
	char *labs = lab_search_folder();
	const char *word = words.word[0], *named = arena_printf(&c.arena, "%s/%s", labs, word);
	rc = lab_folder_exists(word) ? check_folder(&c, word) : lab_folder_exists(named) ? check_folder(&c, named) :
		cmd_usage(&cmd_check_lab, "there is no " LAB_FILE " in %s or in %s", word, path_from_here(named));
	free(labs);
	arena_done(&c.arena);
	return rc;
}

static const struct cmd_option options[] = {
	{ .name = "seeds", .value = "N", OPTION_NUMBER(struct check, seeds, 1, 100000),
	  .help = "try at least N seeds of each test" },
	{ .name = "jobs", .letter = 'j', .value = "N", OPTION_NUMBER(struct check, workers, 1, 64),
	  .help = "run N seeds at a time (default: one for each core)" },
	{ 0 },
};

const struct command cmd_check_lab = {
	.name = "check-lab",
	.arguments = "FOLDER [-- COMMAND...]",
	.summary = "For authors: check a lab against its reference and wrong nodes",
	.help = "Checks a folder with a lab.txt. The reference in solution/, or COMMAND, must pass every test, and\n"
		"a seed must repeat. The starter must fail a test, and so must each node in wrong/. "
		"Their verdicts are printed:\n" "read them as a student would. See `dlab guide own-lab`.",
	.completes = "@folders",
	.options = options,
	.run = run,
};
