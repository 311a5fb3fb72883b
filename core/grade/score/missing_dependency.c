#include "missing_dependency.h"

/* A line matches if it contains both phrases. Grading runs in the C.UTF-8 locale, so the messages are in English. */
static const char *const messages[][2] = {
	/* shells, make and the dynamic linker */
	{ "sh: ", ": not found" },
	{ "command not found", "" },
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
	{ "fatal error: ", "No such file or directory" },
	{ "fatal error: ", "file not found" },
	{ "cannot find -l", "" },
	{ "unrecognized command-line option", "" },
	/* Go */
	{ "invalid go version", "" },
	{ "unknown directive: toolchain", "" },
	{ "requires go >= ", "" },
	{ "module requires Go ", "" },
	{ "is not in GOROOT", "" },
	{ "is not in std", "" },
	{ "no required module provides package", "" },
	{ "missing go.sum entry", "" },
	/* Rust */
	{ "feature `edition", "is required" },
	{ "lock file version", "" },
	{ "requires rustc ", "" },
	/* Python, JavaScript, Ruby and Java */
	{ "No module named", "" },
	{ "ImportError: cannot import name", "/lib/python" },
	{ "Cannot find module", "" },
	{ "Cannot find package", "" },
	{ "cannot load such file", "" },
	{ "UnsupportedClassVersionError", "" },
};

const char *missing_dependency(struct arena *a, const char *output)
{
	while (*output) {
		size_t n = strcspn(output, "\n");
		const char *line = arena_printf(a, "%.*s", (int)n, output);
		for (size_t i = 0; i < ARRAY_LEN(messages); i++)
			if (strstr(line, messages[i][0]) && strstr(line, messages[i][1]))
				return line + strspn(line, " \t");
		output += n + (output[n] == '\n');
	}
	return NULL;
}
