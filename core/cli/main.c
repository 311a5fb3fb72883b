/* main.c - the table of commands, and finding one. */
#include <errno.h>
#include <locale.h>
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include "base/file_list.h"
#include "base/out_of_memory.h"
#include "base/style.h"
#include "cli/command/arguments.h"
#include "cli/command/cmd.h"
#include "course/workspace_course.h"
#include "judge/play/diagnosis/hint_conditions.h"
#include "learner/catalogue/lab_search.h"
#include "learner/lessons/lesson_view.h"
#include "learner/workspace/partial_runs.h"
#include "process/seal.h"

/* In the order of `dlab help`. A line is a group, whose title is in cmd.c. */
#define COMMANDS(X) \
	X(new) X(next) X(guide) X(test) X(hint) X(watch) X(list) X(plan) X(bench) X(compare) X(quiz) X(solution) X(reset) \
	X(replay) X(open) X(debug) X(shrink) X(explore) X(run) X(export) \
	X(course) X(demo) X(site) X(grade) X(new_lab) X(check_lab) \
	X(maelstrom) X(check) X(warp) X(doctor) X(clean) X(completion) X(man) X(help)

#define X(name) extern const struct command cmd_##name;
COMMANDS(X)
#undef X

const struct command *const all_commands[] = {
#define X(name) &cmd_##name,
	COMMANDS(X)
#undef X
	NULL
};

/* `dlab --help` and the like mean a command. */
static const char *command_word(const char *word)
{
	return strcmp(word, "--help") == 0 || strcmp(word, "-h") == 0 ? "help" : word;
}

static int print_version(void)
{
	printf("dlab %s\n", DLAB_VERSION);
	return EXIT_PASSED;
}

/* The write that failed may be long ago, and its errno gone: a pipe without a reader says so itself. */
static bool reader_is_gone(void)
{
	struct pollfd fd = { .fd = STDOUT_FILENO, .events = POLLOUT };
	return errno == EPIPE || (poll(&fd, 1, 0) > 0 && (fd.revents & POLLERR));
}

/* What was printed must have arrived; a reader that has seen enough (dlab list | head) is no error. */
static int finish(int status)
{
	struct err e;
	if (fflush(stdout) == 0 && !ferror(stdout))
		return status;
	int why = errno;
	if (reader_is_gone())
		return status;
	errno = why;
	err_errno(&e, "cannot write to stdout");
	return cmd_world(&e);
}

static void warn_of_lab(const struct err *e)
{
	fprintf(stderr, "dlab: ignoring a lab: %s\n", e->text);
}

/* Grading must not read a course or a lab from a submission, nor may any dlab process that it starts. */
static int run_in_course(const struct command *c, int argc, char **argv)
{
	bool shows_roadmap = word_in(c->name, "next list plan guide hint open");
	bool uses_labs = word_in(c->name,
		"test explore watch demo replay debug export shrink run compare quiz solution reset");
	bool has_own_node = false;
	struct err e;
	for (int i = 0; i < argc; i++)
		has_own_node |= strcmp(argv[i], "--") == 0;
	if (c == &cmd_grade)
		setenv(NO_COURSE_VARIABLE, "1", 1);
	if ((shows_roadmap || uses_labs) && course_follow_here(shows_roadmap, has_own_node, &e) != 0)
		return cmd_world(&e);
	if (!getenv(NO_COURSE_VARIABLE) || lab_search_is_restricted())
		lab_search(c->name, warn_of_lab); /* after the course, whose labs keep their names */
	if (uses_labs || word_in(c->name, "open maelstrom"))
		partial_runs_remove_abandoned();
	struct arena words;
	arena_init(&words);
	int status = arguments_rewrite(c, &words, &argc, &argv);
	if (status == 0)
		status = c->run(argc, argv);
	arena_done(&words);
	return status;
}

/* On a terminal, the dashboard; otherwise the list of commands. */
static int alone(void)
{
	static char name[] = "open", option[] = "--lesson";
	static char *home[] = { name, option, NULL };
	if (isatty(STDIN_FILENO) && style_of(stdout).terminal)
		return finish(run_in_course(&cmd_open, 2, home));
	cmd_print_all(stderr);
	return EXIT_USAGE;
}

int main(int argc, char **argv)
{
	process_seal();
	out_of_memory_cover_libraries();
	setlocale(LC_CTYPE, "");
	signal(SIGPIPE, SIG_IGN); /* a node that is gone is an error of write, not our end */
	signal(SIGXFSZ, SIG_IGN); /* so is a file that may not grow */
	hint_set_cause_filter(later_terms_filter);
	if (argc < 2)
		return alone();
	if (word_in(argv[1], "version --version -V"))
		return finish(print_version());
	const struct command *c = cmd_need(command_word(argv[1]));
	return c ? finish(run_in_course(c, argc - 1, argv + 1)) : EXIT_USAGE;
}
