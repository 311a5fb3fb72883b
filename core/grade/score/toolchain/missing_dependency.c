#include "toolchain.h"

#include <stdlib.h>

#include "base/compare.h"

enum { STARTER_GO_VERSION = 19 }; /* the oldest that a starter's go.mod names */

/* A line matches if it contains both phrases. Grading runs in the C.UTF-8 locale, so the messages are in English. */
static const char *const messages[][2] = {
	/* make, env and the dynamic linker */
	{ "] Error 127", "" },
	{ "env: ", "No such file or directory" },
	{ "bad interpreter", "" },
	{ "error while loading shared libraries", "" },
	{ "version `GLIBC", "not found" },
	/* package managers */
	{ "dial tcp", "" },
	{ "resolve host", "" },
	{ "Temporary failure in name resolution", "" },
	{ "getaddrinfo E", "" },
	{ "UnknownHostException", "" },
	/* C and C++ */
	{ "cannot find -l", "" },
	{ "unrecognized command-line option", "" },
	/* Go */
	{ "invalid go version", "" },
	{ "unknown directive: toolchain", "" },
	{ "requires go >= ", "" },
	{ "flag provided but not defined: -buildvcs", "" },
	{ "missing go.sum entry", "" },
	/* Rust */
	{ "feature `edition", "is required" },
	{ "this version of Cargo is older than", "" },
	{ "lock file version", "" },
	{ "requires rustc ", "" },
	{ "no matching package named", "" },
	/* Ruby and Java */
	{ "cannot load such file", "" },
	{ "UnsupportedClassVersionError", "" },
	{ "NoClassDefFoundError: com/", "" },
	{ "NoClassDefFoundError: org/", "" },
};

/* The main additions of Go 1.19 to the standard library (api/go1.19.txt), as Go 1.18 reports them. */
static const char *const new_in_starter_go[] = {
	"undefined: atomic.Bool", "undefined: atomic.Int", "undefined: atomic.Uint", "undefined: atomic.Pointer",
	"undefined: binary.Append", "undefined: fmt.Append", "undefined: sort.Find", "undefined: maphash.",
	"undefined: url.JoinPath", "undefined: flag.TextVar", "undefined: debug.SetMemoryLimit", "undefined: exec.ErrDot",
	"undefined: http.MaxBytesError", "has no field or method AppendUint", "Duration has no field or method Abs",
};

/* Go adds "note: module requires Go 1.N" to any compile error if go.mod names a version newer than its own. The
 * oldest version says nothing about what the student's code needs. */
static bool needs_newer_go(const char *line, const char *output)
{
	static const char note[] = "module requires Go 1.";
	const char *at = strstr(line, note);
	for (size_t i = 0; at && i < ARRAY_LEN(new_in_starter_go); i++)
		if (strstr(output, new_in_starter_go[i]))
			return true;
	return at && strtol(at + sizeof note - 1, NULL, 10) > STARTER_GO_VERSION;
}

/* A shell starts its message with its own name, or with the script's name and a line number. */
static bool is_unknown_command(struct arena *a, const char *line)
{
	if (!strstr(line, ": not found") && !strstr(line, ": command not found"))
		return false;
	size_t n = strcspn(line, ":");
	const char *speaker = path_name(arena_printf(a, "%.*s", (int)n, line)), *rest = line + n + strspn(line + n, ": ");
	if (word_in(speaker, "sh ash bash dash ksh zsh") || word_in(path_extension(speaker), ".sh"))
		return true;
	rest += starts_with(rest, "line ") ? strlen("line ") : 0;
	size_t digits = strspn(rest, "0123456789");
	return digits && rest[digits] == ':' && strchr(rest + digits + 1, ':');
}

/* Compilers quote the student's code after a line number and a bar, or above a line of carets. */
static bool quotes_source(const char *line, const char *following)
{
	size_t digits = strspn(line, "0123456789"), marks = strspn(following, " \t^~");
	if (digits && starts_with(line + digits, " |"))
		return true;
	return memchr(following, '^', marks) && (following[marks] == '\n' || !following[marks]);
}

static bool is_known_message(const char *line)
{
	for (size_t i = 0; i < ARRAY_LEN(messages); i++)
		if (strstr(line, messages[i][0]) && strstr(line, messages[i][1]))
			return true;
	return false;
}

static const char *next_line(struct arena *a, const char **text)
{
	const char *line = *text + strspn(*text, " \t");
	size_t n = strcspn(line, "\n");
	*text = line + n + (line[n] == '\n');
	return arena_printf(a, "%.*s", (int)n, line);
}

/* Only the end of a node's log is kept, which may have the code of a Node.js error but not the module's name. */
static bool lost_module_name(const char *line, const char *output)
{
	return strstr(line, "code: 'MODULE_NOT_FOUND'") && !strstr(output, "Cannot find module");
}

const char *missing_dependency(struct intake *in, const char *output)
{
	for (const char *rest = output; *rest;) {
		const char *line = next_line(&in->arena, &rest);
		if (quotes_source(line, rest))
			continue;
		if (is_known_message(line) || is_unknown_command(&in->arena, line) || needs_newer_go(line, output) ||
		    missing_import(in, line, rest) == IMPORT_DEPENDENCY || lost_module_name(line, output))
			return line;
	}
	return NULL;
}

/* A node may log a failed optional import and go on, so Python's exception must be the one that ended it. */
const char *missing_dependency_after_start(struct intake *in, const char *log)
{
	for (const char *rest = log; *rest;) {
		const char *line = next_line(&in->arena, &rest);
		bool fatal = (!*rest && strstr(line, "ModuleNotFoundError: ") == line) ||
			(strstr(line, "Cannot find ") && strstr(rest, "\nNode.js v"));
		if ((fatal && missing_import(in, line, rest) == IMPORT_DEPENDENCY) ||
		    (lost_module_name(line, log) && strstr(rest, "\nNode.js v")))
			return line;
	}
	return NULL;
}
