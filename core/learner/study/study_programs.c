#include "study_programs.h"

#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/wait.h>
#include <unistd.h>
#include <wordexp.h>

#include "base/subprocess.h"
#include "learner/lessons/guide.h"
#include "learner/lessons/lesson_view.h"

enum { NOT_STARTED = 127, POLL_MS = 50 };

/* On SIGHUP, an editor preserves unsaved changes. */
static pid_t start_program(struct pinned_terminal *pinned, const char *folder, const char *program,
	const char *const *argv)
{
	pid_t pid = subprocess_fork(&(struct subprocess){ .death_signal = SIGHUP,
		.default_signals = SIGNAL_BIT(SIGINT) | SIGNAL_BIT(SIGQUIT) });
	if (pid != 0)
		return pid;
	if ((!pinned || pinned_terminal_attach(pinned) == 0) && chdir(folder) == 0)
		execvp(program, (char *const *)(uintptr_t)argv);
	_exit(NOT_STARTED);
}

/* The study, which may be NULL, goes on meanwhile. Without a pinned terminal, the program gets the real one. */
static int run_program(struct study *s, struct pinned_terminal *pinned, const char *folder, const char *program,
	const char *const *argv)
{
	const struct sigaction ignore = { .sa_handler = SIG_IGN };
	struct sigaction interrupt, quit;
	int status = 0;
	sigaction(SIGINT, &ignore, &interrupt);
	sigaction(SIGQUIT, &ignore, &quit);
	fflush(stdout);
	pid_t pid = start_program(pinned, folder, program, argv);
	for (int64_t tick_ns = 0; pid > 0 && waitpid(pid, &status, WNOHANG) == 0;) {
		if (pinned)
			pinned_terminal_relay(pinned, POLL_MS);
		else
			poll(NULL, 0, POLL_MS);
		if (s && clock_ns() >= tick_ns) {
			tick_ns = clock_ns() + POLL_MS * NS_PER_MS;
			study_tick(s);
		}
	}
	sigaction(SIGINT, &ignore, NULL); /* discards a blocked Ctrl-C that was meant for the program */
	sigaction(SIGINT, &interrupt, NULL);
	sigaction(SIGQUIT, &quit, NULL);
	if (s)
		study_refresh(s);
	return pid < 0 ? NOT_STARTED : WIFEXITED(status) ? WEXITSTATUS(status) : 128 + WTERMSIG(status);
}

int study_run_program(struct study *s, const char *program, const char *const *argv)
{
	return run_program(s, NULL, s->w.root, program, argv);
}

static const char *variable_or(const char *name, const char *fallback)
{
	const char *value = getenv(name);
	return value && value[strspn(value, " \t")] ? value : fallback;
}

static const char *installed_editor(void)
{
	static char names[][8] = { "editor", "nano", "vim", "vi" };
	for (size_t i = 0; i < ARRAY_LEN(names); i++) {
		char **found = command_resolve((char *[]){ names[i], NULL }, "/", &(struct err){ "" });
		if (found) {
			command_free(found);
			return names[i];
		}
	}
	return NULL;
}

/* The file name of the command's first word, which may be quoted or have escaped spaces. */
static void add_program_name(struct buf *name, const char *command)
{
	char quote = 0;
	for (const char *at = command + strspn(command, " \t"); *at && (quote || !strchr(" \t", *at)); at++) {
		if (*at == quote || (!quote && strchr("'\"", *at)))
			quote = quote ? (char)0 : *at;
		else if (*at == '/')
			name->n = 0;
		else if (*at == '\\' && !quote && at[1])
			buf_char(name, *++at);
		else
			buf_char(name, *at);
	}
}

/* How an editor is told the file $1 and the line $2. Launchers add endings, as in idea.sh and clion64.exe. */
static const char *arguments_for_line(const char *editor)
{
	static const struct { const char *names, *arguments; } forms[] = {
		{ " code code-insiders code-oss codium vscodium cursor ", "-g \"$1:$2\"" },
		{ " subl hx helix zed zeditor zedit ", "\"$1:$2\"" },
		{ " idea intellij-idea-community intellij-idea-ultimate pycharm pycharm-community pycharm-professional charm "
			"goland clion rustrover webstorm phpstorm rubymine rider kate ", "--line \"$2\" \"$1\"" },
	};
	struct buf program = BUF_EMPTY;
	add_program_name(&program, editor);
	char *name = xasprintf(" %.*s ", (int)strcspn(buf_cstr(&program), ".0123456789"), buf_cstr(&program));
	const char *arguments = "+\"$2\" \"$1\"";
	for (size_t i = 0; i < ARRAY_LEN(forms); i++)
		arguments = strstr(forms[i].names, name) ? forms[i].arguments : arguments;
	buf_done(&program);
	free(name);
	return arguments;
}

/* As in git, the variable is a shell command. But an unquoted path with spaces is accepted too. Owned by the caller. */
static char *editor_command(const char *editor)
{
	bool is_path = *editor == '/' && strchr(editor, ' ') && !strchr(editor, '\'') && access(editor, X_OK) == 0;
	return is_path ? xasprintf("'%s'", editor) : xstrdup(editor);
}

/* The file is passed as an argument. A line of 0 is not passed. */
static int edit(struct study *s, const char *folder, const char *file, int line, struct err *e)
{
	const char *editor = variable_or("VISUAL", variable_or("EDITOR", installed_editor()));
	if (!editor)
		return err_set(e, "no editor found: set $EDITOR, or edit %s in another window", file);
	char *command = editor_command(editor);
	char *script = xasprintf("trap : INT QUIT; %s %s", command, line ? arguments_for_line(command) : "\"$1\"");
	free(command);
	char *path = xasprintf("%s%s", *file == '/' ? "" : "./", file), *number = xasprintf("%d", line);
	const char *argv[] = { "sh", "-c", script, "sh", path, number, NULL };
	int status = run_program(s, NULL, folder, "/bin/sh", argv);
	free(number);
	free(path);
	free(script);
	if (status == NOT_STARTED)
		return err_set(e, "cannot start the editor \"%s\"; check $VISUAL and $EDITOR", editor);
	return status == 0 ? 0 : err_set(e, "the editor \"%s\" exited with status %d", editor, status);
}

int study_edit(struct study *s, struct err *e)
{
	if (study_need_starter(s, e) != 0)
		return -1;
	int line = 0;
	char *mistake = study_find_mistake(s, &line);
	json_t *places = json_get(s->verdict, "places");
	if (json_array_append(places, json_array_get(places, 0)) == 0) /* the next call opens the next one */
		json_array_remove(places, 0);
	int rc = edit(s, s->w.root, mistake ? mistake : s->file, line, e);
	free(mistake);
	return rc;
}

int edit_at_line(const char *path, int line, struct err *e)
{
	return edit(NULL, ".", path, line, e);
}

int study_shell(struct study *s, const struct pinned_note *note, struct err *e)
{
	const char *shell = variable_or("SHELL", "/bin/sh");
	if (*shell == '/' && access(shell, X_OK) != 0)
		return err_errno(e, "cannot start the shell %s", shell);
	struct pinned_terminal *pinned = pinned_terminal_open(note, e);
	if (!pinned)
		return -1;
	run_program(s, pinned, s->w.root, shell, (const char *[]){ shell, NULL });
	pinned_terminal_close(pinned);
	return 0;
}

/* The first indented `dlab bench` of the lesson's section on speed. Owned by the caller; NULL if there is none. */
static char *bench_command(const struct lab *lab)
{
	static const char start[] = "\n    dlab bench ";
	struct lesson_view view = lesson_view_here();
	struct buf source = BUF_EMPTY;
	(void)lesson_source(lab, &view, &source, &(struct err){ "" });
	struct slice section = guide_section(slice_of(buf_cstr(&source)), LESSON_SPEED);
	const char *at = section.n ? memmem(section.s, section.n, start, strlen(start)) : NULL;
	at = at ? at + strspn(at, "\n ") : NULL;
	char *command = at ? xasprintf("%.*s", (int)strcspn(at, "\n"), at) : NULL;
	buf_done(&source);
	return command;
}

int study_run_dlab(struct study *s, const char *const *words)
{
	int status = study_run_program(s, "/proc/self/exe", words);
	printf("\nPress Enter to return to the lesson.");
	study_run_program(s, "/bin/sh", (const char *[]){ "sh", "-c", "read -r line", NULL });
	return status;
}

int study_measure(struct study *s, struct err *e)
{
	char *command = bench_command(s->lab);
	wordexp_t words;
	if (!command || wordexp(command, &words, WRDE_NOCMD) != 0) {
		free(command);
		return err_set(e, "this section has no `dlab bench` command that can be run");
	}
	printf("\n$ %s\n", command);
	int status = study_run_dlab(s, (const char *const *)words.we_wordv);
	wordfree(&words);
	free(command);
	return status == 0 ? 0 : err_set(e, "the measurement failed or was interrupted; t runs the tests");
}
