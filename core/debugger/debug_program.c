#include "debug_node.h"

#include <fnmatch.h>
#include <stdio.h>
#include <stdlib.h>

#include "base/files.h"
#include "base/install_advice.h"
#include "base/text.h"
#include "process/fast_start/fork_server.h"
#include "process/program_kind.h"

#define VENV_PYTHON ".venv/bin/python"

enum { SHOWN_COMMAND_COLUMNS = 400 };

static size_t word_count(char *const *argv)
{
	size_t n = 0;
	while (argv[n])
		n++;
	return n;
}

/* Owned by the caller. Its first word is `program`. */
static char **with_program(const char *program, char *const *argv)
{
	char **copy = xcalloc(word_count(argv) + 1, sizeof *copy);
	for (size_t i = 0; argv[i]; i++)
		copy[i] = xstrdup(i ? argv[i] : program);
	return copy;
}

/* --- the debug build --- */

static bool same_command(char *const *a, char *const *b)
{
	for (; *a && *b && strcmp(*a, *b) == 0; a++)
		b++;
	return !*a && !*b;
}

/* The lab that has this command and a build command. Borrowed; NULL if there is none. */
static const char *find_lab(const struct workspace *w, char *const *argv)
{
	const char *lab;
	json_t *labs = json_get(w->doc, "labs"), *entry;
	json_object_foreach(labs, lab, entry) {
		struct err ignored;
		char **words = json_get(entry, "build") ? workspace_command(w, lab, &ignored) : NULL;
		char **resolved = words ? command_resolve(words, w->root, &ignored) : NULL;
		bool same = resolved && same_command(resolved, argv);
		command_free(words);
		command_free(resolved);
		if (same)
			return lab;
	}
	return NULL;
}

struct build {
	const char *script, *folder;
	const char *program; /* relative to the workspace */
};

/* A run_command. */
static int run_build_script(const void *ctx, const char *root, char *const *argv, struct err *e)
{
	const struct build *b = ctx;
	const char *const first[] = { "sh", b->script, b->folder, b->program };
	char **words = xcalloc(ARRAY_LEN(first) + word_count(argv) + 1, sizeof *words);
	for (size_t i = 0; i < ARRAY_LEN(first) + word_count(argv); i++)
		words[i] = xstrdup(i < ARRAY_LEN(first) ? first[i] : argv[i - ARRAY_LEN(first)]);
	int status = command_run(NULL, root, words, e);
	command_free(words);
	return status;
}

static bool is_script(const char *path)
{
	FILE *file = fopen(path, "re");
	bool script = file && fgetc(file) == '#';
	if (file)
		fclose(file);
	return script;
}

/* The class path of a lab that java.mk builds then leads into the copy. */
static char **build_classes(const struct workspace *w, char *const *argv, const char *folder, const char *scripts,
	struct err *e)
{
	size_t at = jdb_class_path_at(argv);
	bool is_ours = at && strncmp(argv[at], "bin/java/", strlen("bin/java/")) == 0 && !strchr(argv[at], ':');
	const char *lab = is_ours ? find_lab(w, argv) : NULL;
	char **command = with_program(argv[0], argv);
	if (!lab)
		return command;
	char *script = xasprintf("%s/build.sh", scripts);
	char *main_class = xasprintf("%s/%s", argv[at], argv[at + 1] ? argv[at + 1] : "");
	for (char *dot = main_class; (dot = strchr(dot, '.'));)
		*dot = '/';
	char *main_file = xasprintf("%s.class", main_class);
	free(command[at]);
	command[at] = xasprintf("%s/copy/%s", folder, argv[at]);
	printf("Building %s for debugging.\n", argv[at]);
	fflush(stdout);
	if (workspace_build(w, lab, run_build_script, &(struct build){ script, folder, main_file }, e) != 0) {
		command_free(command);
		command = NULL;
	}
	free(main_file);
	free(main_class);
	free(script);
	return command;
}

char **debug_program_build(const struct workspace *w, char *const *argv, const char *folder, const char *scripts,
	struct err *e)
{
	if (strcmp(interpreter_of(argv), "java") == 0)
		return build_classes(w, argv, folder, scripts, e);
	size_t root = strlen(w->root);
	bool is_ours = strncmp(argv[0], w->root, root) == 0 && argv[0][root] == '/' && !strstr(argv[0] + root, "/../");
	const char *lab = is_ours && !is_script(argv[0]) ? find_lab(w, argv) : NULL;
	if (!lab)
		return with_program(argv[0], argv);
	if (workspace_is_mit(w->doc)) {
		err_set(e, "a Raft from MIT 6.5840 cannot run in the debugger; add prints, which `dlab replay` shows");
		return NULL;
	}
	char *script = xasprintf("%s/build.sh", scripts), *program = xasprintf("%s/copy%s", folder, argv[0] + root);
	const struct build build = { script, folder, argv[0] + root + 1 };
	printf("Building %s for debugging.\n", build.program);
	fflush(stdout);
	int rc = workspace_build(w, lab, run_build_script, &build, e);
	if (rc == 0 && !file_exists(program))
		rc = err_set(e, "the build command of %s did not produce %s in a copy of the workspace. Build it with -g, and "
			"give its command after --", lab, build.program);
	char **command = rc == 0 ? with_program(program, argv) : NULL;
	free(script);
	free(program);
	return command;
}

/* --- the debugger --- */

static int need_program(const char *name, const char *package, struct err *e)
{
	char *word = xstrdup(name), **found = command_resolve((char *[]){ word, NULL }, ".", e);
	int rc = found ? 0 : err_set(e, "%s is not installed (%s)", name, advice_for_packages(package));
	command_free(found);
	free(word);
	return rc;
}

static int need_gdb(struct err *e)
{
	static char gdb[] = "gdb", batch[] = "-batch", no_init[] = "-nx", python[] = "-ex=python pass";
	if (need_program(gdb, gdb, e) != 0)
		return -1;
	int status = command_run(NULL, ".", (char *[]){ gdb, batch, no_init, python, NULL }, e);
	return status <= 0 ? status : err_set(e, "this gdb has no Python support. Install the full one (not gdb-minimal)");
}

/* What runs a script: the word before it, if that is an interpreter, or else the usual one. "" for a program. */
static const char *interpreter_for(const char *script, const char *before, const char *cwd)
{
	if (fnmatch("*/@(python*([0-9.])|node|nodejs)", before, FNM_EXTMATCH) == 0)
		return before;
	if (fnmatch("*.py", script, 0) != 0)
		return fnmatch("*.jar", script, 0) == 0 ? "java -jar" : program_kind_of(script, cwd) ? "" : "node";
	char *environment = xasprintf("%s/" VENV_PYTHON, cwd);
	bool has_environment = file_exists(environment);
	free(environment);
	return has_environment ? VENV_PYTHON : "python3";
}

/* A command after -- starts in the current folder. */
static int explain_no_debugger(char *const *argv, const char *cwd, struct err *e)
{
	size_t at = launched_word(argv, cwd);
	if (!at)
		return err_set(e, "there is no debugger for %s. Give the node's own command after --, such as "
			"`python3 SCRIPT`, `node SCRIPT` or a program compiled with -g. Or attach your own debugger with --wait",
			argv[0]);
	struct buf command = BUF_EMPTY, shown = BUF_EMPTY;
	const char *interpreter = interpreter_for(argv[at], argv[at - 1], cwd);
	if (*interpreter && interpreter == argv[at - 1])
		at--;
	else if (*interpreter)
		buf_printf(&command, " %s", interpreter);
	for (; argv[at]; at++) {
		buf_char(&command, ' ');
		command_print_word(&command, argv[at]);
	}
	text_add(&shown, buf_as_slice(&command), SHOWN_COMMAND_COLUMNS, false);
	char *here = realpath(".", NULL);
	bool is_here = here && strcmp(here, cwd) == 0;
	err_set(e, "there is no debugger for a node that %s starts this way. Give the node's own command after --%s%s:\n"
		"  dlab debug --%s", argv[0], is_here ? "" : ", in the folder ", is_here ? "" : cwd, buf_cstr(&shown));
	free(here);
	buf_done(&shown);
	buf_done(&command);
	return -1;
}

/* The launcher goes between the interpreter and the script. */
static char **python_command(const struct debug_spec *spec, char *const *argv)
{
	char **command = python_command_from_stdin(argv, spec->cwd), **word = command;
	while (word && strcmp(*word, "-") != 0)
		word++;
	if (word) {
		free(*word);
		*word = xasprintf("%s/pdb_launcher.py", spec->scripts);
	}
	return command;
}

/* Node.js loads the launcher before the script. */
static char **javascript_command(const struct debug_spec *spec, char *const *argv)
{
	char **command = xcalloc(word_count(argv) + 2, sizeof *command);
	for (size_t i = 0; argv[i]; i++)
		command[i ? i + 1 : 0] = xstrdup(argv[i]);
	command[1] = xasprintf("--require=%s/inspector_launcher.cjs", spec->scripts);
	return command;
}

char **debug_program_choose(struct debug_spec *spec, char *const *argv, struct err *e)
{
	char **command = python_command(spec, argv);
	spec->debugger = command ? DEBUGGER_PDB : debugger_for_executable(argv, spec->cwd, &spec->is_rust);
	if (!spec->external && ((spec->debugger == DEBUGGER_NONE && explain_no_debugger(argv, spec->cwd, e) != 0) ||
		(spec->debugger == DEBUGGER_GDB && need_gdb(e) != 0) ||
		(spec->debugger == DEBUGGER_JDB && need_program("jdb", "default-jdk-headless", e) != 0) ||
		(spec->debugger == DEBUGGER_DELVE && need_program("dlv", "delve", e) != 0))) {
		command_free(command);
		return NULL;
	}
	if (spec->debugger == DEBUGGER_INSPECTOR)
		command = javascript_command(spec, argv);
	if (!command)
		command = spec->debugger == DEBUGGER_JDB ? jdb_add_agent(spec, argv, e) : with_program(argv[0], argv);
	spec->argv = command;
	return command;
}
