/* cmd_quiz.c - `dlab quiz`: questions about the learner's own code. */
#include <ctype.h>
#include <poll.h>
#include <stdlib.h>
#include <sys/ioctl.h>
#include <sys/wait.h>
#include <unistd.h>

#include "base/files.h"
#include "base/style.h"
#include "base/subprocess.h"
#include "base/text.h"
#include "base/write_confinement.h"
#include "cli/command/cmd.h"
#include "quiz/node_copy.h"
#include "sandbox/box.h"
#include "scenario/run_command.h"

extern const struct command cmd_quiz;

enum { CODE_ROWS = 14, ALL_ROWS = 1000 };

struct options {
	bool json, yes;
	int64_t question; /* from 1; 0: all */
};

static volatile sig_atomic_t stop_signal;

static void note_signal(int signal)
{
	stop_signal = signal;
}

static void show_progress(void *ctx, const struct quiz *quiz, unsigned percent)
{
	bool *has_begun = ctx;
	if (!*has_begun)
		fputs("Changing one line at a time in a copy of your node. This can take a minute.\n", stderr);
	*has_begun = true;
	if (style_of(stderr).terminal)
		fprintf(stderr, "\r%2u%%  changes tried: %zu  questions: %zu\033[K", percent, quiz->tried, quiz->n);
}

/* Prints the text as a paragraph, and empties it. */
static void print_paragraph(struct buf *b)
{
	char *folded = text_fold(buf_cstr(b), (size_t)style_of(stdout).width - 1);
	printf("%s\n\n", folded);
	free(folded);
	buf_done(b);
}

static void print_json(const struct quiz *quiz)
{
	json_t *list = json_array(), *doc = json_pack("{s:o}", "questions", list);
	for (const struct question *q = quiz->question; q < quiz->question + quiz->n; q++)
		json_array_append_new(list, json_pack("{s:s, s:i, s:s, s:s, s:s}", "file", q->file, "line", q->line,
			"before", q->before, "after", q->compiled, "rule", q->rule));
	json_dumpf(doc, stdout, JSON_INDENT(1) | JSON_ENSURE_ASCII);
	putchar('\n');
	json_decref(doc);
}

/* The first letter of the next line, which is a newline for Enter alone. At the end of the input, 'q'. */
static int ask(const char *prompt)
{
	char line[200];
	printf("%s%s", prompt, isatty(STDIN_FILENO) ? " " : "\n");
	fflush(stdout);
	int key = fgets(line, sizeof line, stdin) && !stop_signal ? line[strspn(line, " ")] : 'q';
	putchar('\n');
	return key;
}

/* Reads nothing, because a puzzle may need the input. */
static bool input_has_ended(void)
{
	int bytes = 0;
	bool is_ready = poll(&(struct pollfd){ .fd = STDIN_FILENO, .events = POLLIN }, 1, 0) > 0;
	ioctl(STDIN_FILENO, FIONREAD, &bytes);
	return is_ready && bytes == 0;
}

/* Its exit status. */
static int run_dlab(const char *const *argv)
{
	fflush(stdout);
	int status = subprocess_run(&(struct subprocess){ .argv = argv, .program = DLAB_PROGRAM,
		.default_signals = STOP_SIGNAL_BITS, .death_signal = SIGTERM });
	return status >= 0 && WIFEXITED(status) ? WEXITSTATUS(status) : EXIT_WORLD;
}

/* --- a question with a short answer is a puzzle (stages/manual/scenarios.md) --- */

static void add_setting(struct buf *b, const char *key, struct slice text)
{
	buf_printf(b, "%s: ", key);
	for (size_t i = 0; i < text.n; i++)
		buf_add(b, text.s[i] == '$' ? "$$" : text.s + i, text.s[i] == '$' ? 2 : 1);
	buf_char(b, '\n');
}

static void print_puzzle(struct buf *b, const struct question *q, const struct node_copy *changed,
	const struct node_copy *real)
{
	struct buf text = BUF_EMPTY;
	size_t root = strlen(changed->cwd);
	buf_printf(b, "%stitle: Why is this line in your code?\nfolder: workspace\ntwin: %s\nsandbox: %s\ncommand:",
		q->setup, real->cwd, changed->request->box ? "yes" : "no");
	for (char *const *word = changed->argv; *word; word++) {
		buf_str(b, strncmp(*word, changed->cwd, root) == 0 ? " ." : " ");
		command_print_word(b, strncmp(*word, changed->cwd, root) == 0 ? *word + root : *word);
	}
	buf_printf(b, "\ncode: %s, line %d\n", q->file, q->line);
	question_print_code(&text, q, ALL_ROWS);
	for (const char *at = text.s; *at; at = strchr(at, '\n') + 1)
		buf_printf(b, "%c%.*s\n", *at == ' ' ? '|' : *at, (int)strcspn(at + 2, "\n"), at + 2);
	buf_printf(b, "\ncaption: %s, your node still passes every test that has no faults.\n",
		*q->after ? "With this change" : "Without this line");
	text.n = 0;
	question_print_task(&text, q);
	add_setting(b, "goal", buf_as_slice(&text));
	add_setting(b, "hint", slice_of(q->hint));
	buf_printf(b, "%sgo 1000\n", q->commands);
	buf_done(&text);
}

static int attack(const struct quiz_request *request, const struct question *q, size_t number)
{
	struct node_copy changed = { 0 }, real = { 0 };
	struct buf puzzle = BUF_EMPTY;
	struct err e = { "" };
	char *path = NULL;
	fflush(stdout);
	fputs("Building two copies of your node, one of them with the change...\n", stderr);
	int rc = node_copy_of_question(&changed, request, q, &e);
	if (rc == 0 && (rc = node_copy_of_question(&real, request, NULL, &e)) == 0) {
		path = xasprintf("%s/question-%zu.scenario", changed.folder.path, number);
		setenv(QUIZ_RUNS_VARIABLE, changed.folder.path, 1);
		print_puzzle(&puzzle, q, &changed, &real);
		rc = file_write_new(path, buf_as_slice(&puzzle), &e);
	}
	int status = stop_signal ? EXIT_FAILED : rc != 0 ? cmd_world(&e) :
		run_dlab((const char *[]){ "dlab", "demo", path, NULL });
	free(path);
	buf_done(&puzzle);
	node_copy_close(&real);
	node_copy_close(&changed);
	return status;
}

/* --- the questions, one after another --- */

static void print_question(const struct question *q)
{
	struct buf b = BUF_EMPTY;
	question_print_intro(&b, q);
	print_paragraph(&b);
	question_print_code(&b, q, CODE_ROWS);
	puts(b.s);
	b.n = 0;
	question_print_task(&b, q);
	print_paragraph(&b);
}

/* False if the learner quits. */
static bool answer_with_run(const struct question *q)
{
	int key = ask("Work it out on paper. Then h gives a hint, Enter goes on, and q quits:");
	if (key == 'h') {
		printf("Hint: %s\n\n", q->hint);
		key = ask("h shows the failing run, Enter goes on, and q quits:");
	}
	if (key == 'h') {
		run_dlab((const char *[]){ "dlab", "replay", q->run_file, "--story", NULL });
		printf("\nTo step through this run: dlab open %s\n\n", path_from_here(q->run_file));
	}
	return key != 'q';
}

/* Without a terminal, every question is printed, also after the input has ended. */
static int ask_questions(const struct quiz *quiz, const struct quiz_request *request, size_t first, size_t end)
{
	struct style style = style_of(stdout);
	bool is_interactive = style.terminal && isatty(STDIN_FILENO), goes_on = true;
	for (size_t i = first; i < end && !stop_signal && (goes_on || !is_interactive); i++) {
		const struct question *q = &quiz->question[i];
		printf("%sQuestion %zu of %zu%s\n", style.bold, i + 1, quiz->n, style.off);
		bool only_lists = !is_interactive && input_has_ended();
		if (only_lists || !q->setup || is_interactive)
			print_question(q);
		if (only_lists || !q->setup) {
			goes_on = only_lists || answer_with_run(q);
			continue;
		}
		int key = is_interactive ? ask("Enter starts the changed node, s skips this question, and q quits:") : '\n';
		goes_on = key != 'q';
		int status = key == 'q' || key == 's' ? EXIT_FAILED : attack(request, q, i + 1);
		if (status > EXIT_FAILED)
			return status;
		if (is_interactive && key != 'q' && status != EXIT_PASSED)
			printf("Not solved yet. To return to it: dlab quiz %s --question %zu\n", request->lab->id, i + 1);
		puts(status == EXIT_PASSED && is_interactive ? "Solved.\n" : "");
	}
	return EXIT_PASSED;
}

static int present(const struct quiz *quiz, const struct quiz_request *request, const struct options *o)
{
	const char *lab = request->lab->id;
	if (quiz->failed_test) {
		fprintf(stderr, "Your node does not pass %s yet: it fails the test %s.\nThe quiz needs a node that passes. "
			"Run `dlab test %s%s`.\n", lab, quiz->failed_test, lab, request->box ? " --box" : "");
		if (confinement_folder())
			fputs("If that passes, check where your node writes. The quiz allows only the workspace (by a relative\n"
				"path), $DLAB_DATA_DIR and $TMPDIR.\n", stderr);
		return EXIT_FAILED;
	}
	if (quiz->n < QUIZ_QUESTIONS)
		fprintf(o->json ? stderr : stdout, "dlab found %s after trying %zu of %zu possible changes.\n"
			"That does not mean that the other lines are unnecessary.\n\n",
			quiz->n == 0 ? "no question" : quiz->n == 1 ? "only one question" : "only two questions", quiz->tried,
			quiz->changes);
	if ((size_t)o->question > quiz->n)
		return cmd_usage(&cmd_quiz, "there is no question %d", (int)o->question);
	if (o->json)
		print_json(quiz);
	return o->json ? EXIT_PASSED : o->question ?
		ask_questions(quiz, request, (size_t)o->question - 1, (size_t)o->question) :
		ask_questions(quiz, request, 0, quiz->n);
}

/* Without the sandbox, Landlock protects the user's files. Without that too, only the user can accept the risk. */
static int protect_files(struct locked_folder *writable, const struct options *o, struct err *e)
{
	if (confinement_is_available())
		return confinement_begin(writable, e);
	if (o->yes)
		return 0;
	fputs("This machine has neither the sandbox nor Landlock (see `dlab guide quiz`). A changed copy of your node\n"
		"would run with your rights, and could overwrite or delete any of your files.\n", stderr);
	if (isatty(STDIN_FILENO) && isatty(STDOUT_FILENO) && tolower(ask("Run it anyway? [y/N]")) == 'y')
		return 0;
	return err_set(e, "the quiz did not run; to accept that risk, add --yes");
}

static int quiz_lab(const struct workspace *w, const struct lab *lab, const struct options *o)
{
	struct err e = { "" };
	struct quiz quiz;
	struct locked_folder writable = { 0 };
	bool has_begun = false;
	if (!json_get(json_get(w->doc, "labs"), lab->id))
		return cmd_usage(&cmd_quiz, "there is no node for %s here; run this in the workspace where it passes", lab->id);
	int sandbox = box_check(&e);
	if (sandbox == BOX_SHORTAGE || (sandbox != 0 && protect_files(&writable, o, &e) != 0))
		return cmd_world(&e);
	if (sandbox == 0)
		box_use_path();
	char *folder = xasprintf("%s/quiz", w->state);
	const struct quiz_request request = { .workspace = w, .lab = lab, .folder = folder, .box = sandbox == 0,
		.follows_links = true, .stop = &stop_signal, .progress = show_progress, .ctx = &has_begun };
	static const int signals[] = { SIGINT, SIGTERM, SIGHUP };
	for (size_t i = 0; i < ARRAY_LEN(signals); i++)
		sigaction(signals[i], &(struct sigaction){ .sa_handler = note_signal }, NULL);
	int rc = quiz_find(&quiz, &request, &e);
	if (!quiz.is_remembered)
		fputs(style_of(stderr).terminal ? "\r\033[K\n" : "", stderr);
	rc = stop_signal ? 0 : rc != 0 ? cmd_world(&e) : present(&quiz, &request, o);
	rc = quiz.fails_to_build ? EXIT_FAILED : rc;
	quiz_done(&quiz);
	confinement_end(&writable);
	free(folder);
	if (stop_signal) { /* the copies are gone, so the signal can have its usual effect */
		signal(stop_signal, SIG_DFL);
		raise(stop_signal);
	}
	return rc;
}

static int run(int argc, char **argv)
{
	struct options o = { .json = false };
	struct cmd_words words;
	struct workspace w;
	struct err e;
	int rc = cmd_parse(&cmd_quiz, argc, argv, &words, NULL, &o);
	if (rc != 0)
		return rc < 0 ? EXIT_PASSED : rc;
	if (words.n != 1 || words.after)
		return cmd_usage(&cmd_quiz, "expected a lab that your node passes, as in `dlab quiz raft`");
	const struct lab *lab = cmd_need_lab(&cmd_quiz, words.word[0]);
	if (!lab)
		return EXIT_USAGE;
	if (workspace_open(&w, &e) != 0)
		return cmd_usage(&cmd_quiz, "%s", e.text);
	setvbuf(stdin, NULL, _IONBF, 0); /* a puzzle reads from it too */
	rc = quiz_lab(&w, lab, &o);
	workspace_close(&w);
	return rc;
}

static const struct cmd_option options[] = {
	{ .name = "question", .value = "N", OPTION_NUMBER(struct options, question, 1, QUIZ_QUESTIONS),
	  .help = "ask only this question" },
	{ .name = "json", OPTION_FLAG(struct options, json), .help = "list the questions as JSON, and start no cluster" },
	{ .name = "yes", OPTION_FLAG(struct options, yes),
	  .help = "run the changed node even if this machine cannot keep it away from your files" },
	{ 0 },
};

const struct command cmd_quiz = {
	.name = "quiz",
	.arguments = "[LAB] [OPTIONS]",
	.summary = "Find out why a line is in your code",
	.help = "Changes one line in a copy of your passing node, and asks you to make that copy\n"
		"break a safety rule. There are up to three questions, and the same code always\n"
		"gets the same ones. Your files and points do not change. See `dlab guide quiz`.\n"
		"Exit status: 0 the quiz ran, 1 the node does not pass, 2 usage error, 3 system error.",
	.completes = "@labs",
	.options = options,
	.run = run,
};
