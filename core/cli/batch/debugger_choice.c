#include "debugger_choice.h"

#include "files.h"
#include "node_steps.h"
#include "python_command.h"
#include "runfile.h"

enum { PROGRAM_BYTES_MAX = 512 << 20 };

static bool contains(const struct buf *b, const char *text)
{
	return b->n && memmem(b->s, b->n, text, strlen(text));
}

static const char *base_name(const char *path)
{
	return strrchr(path, '/') ? strrchr(path, '/') + 1 : path;
}

/* A learner's own program may be called "node" too, but is not installed and given a script. */
const char *interpreter_of(char *const *argv)
{
	static const char *const interpreters[] = { "node", "nodejs", "java", "ruby", "perl" };
	for (size_t i = 0; i < ARRAY_LEN(interpreters) && argv[1] && strstr(argv[0], "/bin/"); i++)
		if (strcmp(base_name(argv[0]), interpreters[i]) == 0)
			return interpreters[i];
	return "";
}

/* By the names of the executable's sections. An interpreter can have debug information too. */
enum debugger debugger_for_executable(char *const *argv, bool *is_rust)
{
	const char *path = argv[0];
	if (strncmp(interpreter_of(argv), "node", strlen("node")) == 0)
		return DEBUGGER_INSPECTOR;
	if (*interpreter_of(argv))
		return strcmp(interpreter_of(argv), "java") == 0 ? DEBUGGER_JDB : DEBUGGER_NONE;
	struct buf file = BUF_EMPTY;
	struct err ignored;
	enum debugger debugger = DEBUGGER_NONE;
	if (strncmp(base_name(path), "python", strlen("python")) != 0 &&
		file_read(path, PROGRAM_BYTES_MAX, &file, &ignored) == 0 && file.n > 4 && memcmp(file.s, "\177ELF", 4) == 0 &&
		(contains(&file, ".debug_info") || contains(&file, ".zdebug_info")))
		debugger = contains(&file, ".gopclntab") ? DEBUGGER_DELVE : DEBUGGER_GDB;
	*is_rust = debugger == DEBUGGER_GDB && contains(&file, "gdb_load_rust_pretty_printers");
	buf_done(&file);
	return debugger;
}

/* `dlab debug` builds a program of the workspace again, with debug information. */
static bool is_rebuilt(const struct workspace *w, struct store_run *run, const char *program)
{
	size_t n = strlen(w->root);
	const json_t *lab = json_get(json_get(w->doc, "labs"), store_meta_get(run, STORE_LAB).s);
	return json_get(lab, "build") && strncmp(program, w->root, n) == 0 && program[n] == '/';
}

static bool has_debugger(const struct workspace *w, struct store_run *run, const struct rerun *node)
{
	bool is_rust;
	char **python = python_command_from_stdin(node->argv, node->cwd);
	bool found = python || is_rebuilt(w, run, node->argv[0]) ||
		debugger_for_executable(node->argv, &is_rust) != DEBUGGER_NONE;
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
