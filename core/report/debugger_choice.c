#include "debugger_choice.h"

#include <fnmatch.h>
#include <stdlib.h>
#include <sys/stat.h>

#include "base/compare.h"
#include "base/file_list.h"
#include "base/files.h"
#include "export/runfile.h"
#include "process/fast_start/fork_server.h"
#include "process/program_kind.h"
#include "trace/node_steps.h"

enum { PROGRAM_BYTES_MAX = 512 << 20 };

/* A learner's own program may be called "node" too, but is not installed and given a script. */
const char *interpreter_of(char *const *argv)
{
	static const char *const interpreters[] = { "node", "nodejs", "java", "ruby", "perl" };
	for (size_t i = 0; i < ARRAY_LEN(interpreters) && argv[1] && strstr(argv[0], "/bin/"); i++)
		if (strcmp(path_name(argv[0]), interpreters[i]) == 0)
			return interpreters[i];
	return "";
}

size_t launched_word(char *const *argv, const char *cwd)
{
	for (size_t i = 1; argv[i]; i++) {
		char *path = argv[i][0] == '/' ? xstrdup(argv[i]) : xasprintf("%s/%s", cwd, argv[i]);
		struct stat st;
		bool is_script = fnmatch("*.@(py|js|mjs|cjs|ts|jar)", path, FNM_EXTMATCH) == 0;
		bool is_launched = stat(path, &st) == 0 && S_ISREG(st.st_mode) &&
			(is_script || program_kind_of(path, NULL) != BINARY_NONE);
		free(path);
		if (is_launched)
			return i;
	}
	return 0;
}

/* These may have debug information of their own. */
static bool is_launcher(char *const *argv, const char *cwd)
{
	return fnmatch("@(python*|go|cargo)", path_name(argv[0]), FNM_EXTMATCH) == 0 || launched_word(argv, cwd);
}

enum debugger debugger_for_executable(char *const *argv, const char *cwd, bool *is_rust)
{
	if (strncmp(interpreter_of(argv), "node", strlen("node")) == 0)
		return DEBUGGER_INSPECTOR;
	if (*interpreter_of(argv))
		return strcmp(interpreter_of(argv), "java") == 0 ? DEBUGGER_JDB : DEBUGGER_NONE;
	struct buf file = BUF_EMPTY;
	enum debugger debugger = DEBUGGER_NONE;
	if (!is_launcher(argv, cwd) && file_read(argv[0], PROGRAM_BYTES_MAX, &file, &(struct err){ "" }) == 0) {
		struct slice sections = elf_summarize(buf_as_slice(&file)).sections;
		if (slice_find(sections, "debug_info"))
			debugger = slice_find(sections, ".gopclntab") ? DEBUGGER_DELVE : DEBUGGER_GDB;
	}
	*is_rust = debugger == DEBUGGER_GDB && slice_find(buf_as_slice(&file), "gdb_load_rust_pretty_printers");
	buf_done(&file);
	return debugger;
}

/* `dlab debug` builds a program of the workspace again, with debug information. */
static bool is_rebuilt(const struct workspace *w, struct store_run *run, const char *program)
{
	size_t n = strlen(w->root);
	const json_t *lab = json_get(json_get(w->doc, "labs"), store_meta_get(run, STORE_LAB).s);
	return json_get(lab, "build") && !workspace_is_mit(w->doc) && strncmp(program, w->root, n) == 0 &&
		program[n] == '/';
}

static bool has_debugger(const struct workspace *w, struct store_run *run, const struct rerun *node)
{
	bool is_rust;
	char **python = python_command_from_stdin(node->argv, node->cwd);
	bool found = python || is_rebuilt(w, run, node->argv[0]) ||
		debugger_for_executable(node->argv, node->cwd, &is_rust) != DEBUGGER_NONE;
	command_free(python);
	return found;
}

bool debugger_can_replay(const char *path, struct store_run *run)
{
	struct err ignored;
	struct workspace w;
	struct rerun node;
	if (!store_meta_get(run, STORE_LAB).s || steps_check(run, &ignored) != 0 || workspace_open(&w, &ignored) != 0)
		return false;
	bool can = rerun_open_free(&node, &w, path, run, NULL, &ignored) == 0 && has_debugger(&w, run, &node);
	rerun_close(&node);
	workspace_close(&w);
	return can;
}
