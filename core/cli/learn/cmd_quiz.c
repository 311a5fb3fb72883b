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

/* What the quiz has told the learner while waiting. */
struct waiting {
	bool has_named_search, has_named_other;
};

static void show_progress(void *ctx, const struct quiz *quiz, bool is_own_search)
{
	struct waiting *told = ctx;
	bool *has_named = is_own_search ? &told->has_named_search : &told->has_named_other;
	if (!*has_named)
		fputs(is_own_search ? "Changing one line at a time in a copy of your node. This can take a minute.\n\n" :
			"Another quiz is searching in this workspace. Waiting for it; Ctrl-C stops this one.\n", stderr);
	*has_named = true;
	if (is_own_search && style_of(stderr).terminal)
		fprintf(stderr, "Looking for question %zu: %2u%%, %zu changes tried\033[K\r", quiz->n + 1, quiz->percent,
			quiz->tried);
}

/* Until there are n questions, or the search has ended. Returns an exit status. */
static int await_questions(struct quiz *quiz, const struct quiz_request *request, size_t n)
{
	struct err e = { "" };
	const char *lab = request->lab->id;
	fflush(stdout);
	int rc = quiz_wait(quiz, n, &e);
	fputs(style_of(stderr).terminal ? "\033[K" : "", stderr);
	if (stop_signal)
		return EXIT_FAILED;
	if (rc != 0) {
		int status = cmd_world(&e);
		return quiz->fails_to_build ? EXIT_FAILED : status;
	}
	if (!quiz->failed_test)
		return EXIT_PASSED;
	fprintf(stderr, "Your node does not pass %s yet: it fails the test %s.\nThe quiz needs a node that passes. "
		"Run `dlab test %s%s`.\n", lab, quiz->failed_test, lab, request->box ? " --box" : "");
	if (confinement_folder())
		fputs("If that passes, check where your node writes. The quiz allows only the workspace (by a relative\n"
			"path), $DLAB_DATA_DIR and $TMPDIR.\n", stderr);
	return EXIT_FAILED;
}

/* Prints lines that each end with a newline. The rest of a long one is indented. */
static void print_lines(const char *title, const char *lines)
{
	struct style style = style_of(stdout);
	printf("%s%s%s\n", style.bold, title, style.off);
	for (const char *end; (end = strchr(lines, '\n')); lines = end + 1) {
		char *line = xasprintf("%.*s", (int)(end - lines), lines), *folded = text_fold(line, (size_t)style.width - 9);
		fputs("  ", stdout);
		for (const char *at = folded; *at; at++)
			printf(*at == '\n' ? "%c      " : "%c", *at);
		putchar('\n');
		free(folded);
		free(line);
	}
	putchar('\n');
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
		json_array_append_new(list, json_pack("{s:s, s:i, s:s, s:s, s:s, s:s, s:s, s:s}", "file", q->file,
			"line", q->line, "before", q->before, "after", q->compiled, "rule", q->rule, "hint", q->hint,
			"answer", q->answer, "explanation", q->explanation));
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

/* --- a question is played as a puzzle (stages/manual/scenarios.md) --- */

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
	buf_printf(b, "\ncaption: %s\n", q->claim);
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

enum outcome { NOT_ASKED, SKIPPED, NOT_SOLVED, EXPLAINED, SOLVED };

struct sitting {
	const struct quiz_request *request;
	bool is_interactive, has_quit;
	int status;
	enum outcome outcome[QUIZ_QUESTIONS];
};

static void explain(const struct question *q, bool is_solved)
{
	print_lines(is_solved ? "Solved. Compare your attack with this answer:" : "One answer:", q->answer);
	print_lines("Why it breaks the rule:", q->explanation);
	printf("To step through this run: dlab open %s\n\n", path_from_here(q->run_file));
}

static void warn_of_limits(const struct question *q)
{
	struct buf b = BUF_EMPTY;
	buf_printf(&b, "%s The solution that the cluster can play has only the steps that mattered in a test, and may need "
		"that test's other requests.", q->is_judged ? "dlab knows no short attack here, but it will recognize one." :
		"Only a test can check this rule, so the cluster will not tell you that you have won. Make the changed node "
		"give a wrong reply, and then compare your attack with the answer.");
	print_paragraph(&b);
}

/* Without a terminal, the input goes to the cluster, and the explanation follows in any case. */
static enum outcome ask_question(struct sitting *s, const struct question *q, size_t number)
{
	enum outcome outcome = SKIPPED;
	if (!q->has_short_answer)
		warn_of_limits(q);
	for (int key = '\n'; outcome < EXPLAINED; key = 'a') {
		if (s->is_interactive)
			key = ask(outcome == SKIPPED ? "Enter starts the changed node (h: hint, a: answer, s: skip, q: quit):" :
				"Enter shows the answer (t: try again, h: hint, s: skip, q: quit):");
		s->has_quit = key == 'q';
		if (key == 'q' || key == 's')
			return outcome;
		if (key == 'h') {
			struct buf hint = BUF_EMPTY;
			buf_printf(&hint, "Hint: %s", q->hint);
			print_paragraph(&hint);
		} else if (key == 'a' || (key == '\n' && outcome == NOT_SOLVED)) {
			outcome = EXPLAINED;
		} else if (key == 't' || key == '\n') {
			int status = attack(s->request, q, number);
			s->status = status > EXIT_FAILED ? status : EXIT_PASSED;
			outcome = status == EXIT_PASSED ? SOLVED : NOT_SOLVED;
			if (s->status || stop_signal)
				return outcome;
			putchar('\n');
		}
	}
	explain(q, outcome == SOLVED);
	return outcome;
}

static void print_summary(const struct sitting *s, const struct quiz *quiz)
{
	static const char *const words[] = { [SKIPPED] = "skipped", [NOT_SOLVED] = "not solved",
		[EXPLAINED] = "answer shown", [SOLVED] = "solved" };
	struct buf b = BUF_EMPTY;
	size_t open = 0;
	for (size_t i = 0; i < quiz->n; i++) {
		if (s->outcome[i] == NOT_ASKED)
			continue;
		buf_printf(&b, "Question %zu, %s: ", i + 1, words[s->outcome[i]]);
		text_add(&b, slice_of(quiz->question[i].file), SIZE_MAX, false);
		buf_printf(&b, ", line %d, protects \"", quiz->question[i].line);
		text_add(&b, slice_of(quiz->question[i].rule), SIZE_MAX, false);
		buf_str(&b, "\".\n");
		open = open || s->outcome[i] == SOLVED ? open : i + 1;
	}
	if (open)
		buf_printf(&b, "To try again: dlab quiz %s --question %zu\n", s->request->lab->id, open);
	if (b.n)
		print_lines("Summary", b.s);
	buf_done(&b);
}

static void note_shortage(FILE *out, const struct quiz *quiz)
{
	if (quiz->n < QUIZ_QUESTIONS)
		fprintf(out, "dlab found %s after trying %zu of %zu possible changes.\n"
			"That does not mean that the other lines are unnecessary.\n\n",
			quiz->n == 0 ? "no question" : quiz->n == 1 ? "only one question" : "only two questions", quiz->tried,
			quiz->changes);
}

/* Each question is asked as soon as the search has found it. Without a terminal, the questions that remain at the end
 * of the input are only listed. */
static int ask_questions(struct quiz *quiz, const struct quiz_request *request, const struct options *o)
{
	struct style style = style_of(stdout);
	struct sitting s = { .request = request, .is_interactive = style.terminal && isatty(STDIN_FILENO) };
	size_t first = o->question ? (size_t)o->question : 1, last = o->question ? first : QUIZ_QUESTIONS;
	for (size_t number = first; number <= last && !s.has_quit && !s.status; number++) {
		if ((s.status = await_questions(quiz, request, number)) != EXIT_PASSED)
			break;
		if (quiz->n < number) {
			note_shortage(stdout, quiz);
			s.status = o->question ? cmd_usage(&cmd_quiz, "there is no question %zu", number) : EXIT_PASSED;
			break;
		}
		const struct question *q = &quiz->question[number - 1];
		printf("%sQuestion %zu%s\n", style.bold, number, style.off);
		bool only_lists = !s.is_interactive && input_has_ended();
		if (only_lists || s.is_interactive)
			print_question(q);
		if (!only_lists)
			s.outcome[number - 1] = ask_question(&s, q, number);
	}
	print_summary(&s, quiz);
	return s.status;
}

static int list_questions(struct quiz *quiz, const struct quiz_request *request, const struct options *o)
{
	int status = await_questions(quiz, request, SIZE_MAX);
	if (status != EXIT_PASSED)
		return status;
	note_shortage(stderr, quiz);
	if ((size_t)o->question > quiz->n)
		return cmd_usage(&cmd_quiz, "there is no question %d", (int)o->question);
	print_json(quiz);
	return EXIT_PASSED;
}

/* The copies link to the workspace's packages (node_copy.h), and the sandbox mounts toolchains read-only. */
static void share_packages(const struct workspace *w)
{
	const char *others = getenv("DLAB_TOOLCHAINS");
	char *folders = xasprintf("%s:%s/" PACKAGES_FOLDER, others ? others : "", w->root);
	setenv("DLAB_TOOLCHAINS", folders, 1);
	free(folders);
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
	struct waiting told = { 0 };
	if (!json_get(json_get(w->doc, "labs"), lab->id))
		return cmd_usage(&cmd_quiz, "there is no node for %s here; run this in the workspace where it passes", lab->id);
	if (quiz_refusal(lab)) {
		fprintf(o->json ? stderr : stdout, "There is no quiz for %s, because %s.\n", lab->id, quiz_refusal(lab));
		if (o->json)
			print_json(&(struct quiz){ 0 });
		return EXIT_PASSED;
	}
	share_packages(w);
	int sandbox = box_check(&e);
	if (sandbox == BOX_SHORTAGE || (sandbox != 0 && protect_files(&writable, o, &e) != 0))
		return cmd_world(&e);
	if (sandbox == 0)
		box_use_path();
	char *folder = xasprintf("%s/quiz", w->state);
	const struct quiz_request request = { .workspace = w, .lab = lab, .folder = folder, .box = sandbox == 0,
		.follows_links = true, .stop = &stop_signal, .progress = show_progress, .ctx = &told };
	static const int signals[] = { SIGINT, SIGTERM, SIGHUP };
	for (size_t i = 0; i < ARRAY_LEN(signals); i++)
		sigaction(signals[i], &(struct sigaction){ .sa_handler = note_signal }, NULL);
	int rc = quiz_begin(&quiz, &request, &e) != 0 ? cmd_world(&e) :
		(o->json ? list_questions : ask_questions)(&quiz, &request, o);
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
	{ .name = "json", OPTION_FLAG(struct options, json),
	  .help = "list the questions and answers as JSON, and start no cluster" },
	{ .name = "yes", OPTION_FLAG(struct options, yes),
	  .help = "run the changed node even if this machine cannot keep it away from your files" },
	{ 0 },
};

const struct command cmd_quiz = {
	.name = "quiz",
	.arguments = "[LAB] [OPTIONS]",
	.summary = "Find out why a line is in your code",
	.help = "Changes one line in a copy of your passing node, and asks you to make that copy\n"
		"break a rule. There are up to three questions, each with an explanation, and the\n"
		"same code always gets the same ones. Your files and points do not change.\n"
		"See `dlab guide quiz`.\n"
		"Exit status: 0 the quiz ran, 1 the node does not pass, 2 usage error, 3 system error.",
	.completes = "@labs",
	.options = options,
	.run = run,
};
