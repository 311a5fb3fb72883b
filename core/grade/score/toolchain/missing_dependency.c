#include "toolchain.h"

#include "base/compare.h"
#include "base/text_match.h"

/* Grading runs in the C.UTF-8 locale, so the messages are in English. */
static const char known_message[] = "^.*("
	/* make, env and the dynamic linker */
	"] Error 127|env: .*No such file or directory|bad interpreter|error while loading shared libraries|"
	"version `GLIBC.*not found|cannot find -l|"
	/* package managers */
	"dial tcp|resolve host|Temporary failure in name resolution|getaddrinfo E|UnknownHostException|"
	"missing go\\.sum entry|no matching package named|"
	/* Ruby and Java */
	"cannot load such file|NoClassDefFoundError: (com|org)/).*|"
	/* A shell starts its message with its own name, or with the script's name and a line number. */
	"^(([^:]*/)?(a|ba|da|k|z)?sh|[^:]*\\.sh|[^:]*: *(line )?[0-9]+:.*)(:.*)?: (command )?not found.*";

/* Compilers quote the student's code after a line number and a bar, or above a line of carets. */
static bool quotes_source(const char *line, const char *following)
{
	size_t digits = strspn(line, "0123456789"), marks = strspn(following, " \t^~");
	if (digits && starts_with(line + digits, " |"))
		return true;
	return memchr(following, '^', marks) && (following[marks] == '\n' || !following[marks]);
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
	char *messages = arena_zero(&in->arena, strlen(output) + 2), *end = messages;
	for (const char *rest = output; *rest;) {
		const char *line = next_line(&in->arena, &rest);
		if (quotes_source(line, rest))
			continue;
		if (is_missing_import(in, line, rest) || lost_module_name(line, output))
			return line;
		end = stpcpy(stpcpy(end, line), "\n");
	}
	return regex_match(&in->arena, known_message, messages);
}

/* A node may log a failed optional import and go on, so the error must be the one that ended it. */
const char *missing_dependency_after_start(struct intake *in, const char *log)
{
	for (const char *rest = log; *rest;) {
		const char *line = next_line(&in->arena, &rest);
		bool ended_python = !*rest && starts_with(line, "ModuleNotFoundError: ");
		bool ended_node = strstr(rest, "\nNode.js v");
		if ((ended_python || ended_node) && (is_missing_import(in, line, rest) || lost_module_name(line, log)))
			return line;
	}
	return NULL;
}
