#include "fork_server.h"

#include <fcntl.h>
#include <stdlib.h>
#include <unistd.h>

#include "base/workspace.h"

enum { HEAD_BYTES = 128 /* the shortest limit that Linux has had for a #! line */, SHEBANG_WORDS = 2 };

/* The first bytes of a file, as a string; empty if it cannot be read. */
static void read_head(const char *path, char head[HEAD_BYTES])
{
	int fd = open(path, O_RDONLY | O_CLOEXEC | O_NONBLOCK);
	ssize_t n = fd < 0 ? 0 : read(fd, head, HEAD_BYTES - 1);
	head[n > 0 ? n : 0] = '\0';
	if (fd >= 0)
		close(fd);
}

/* A wrapper script may do something else for each node. The shims of version managers such as pyenv do not. */
static bool is_interpreter(char *word, const char *cwd)
{
	const char *slash = strrchr(word, '/'), *name = slash ? slash + 1 : word;
	if (strncmp(name, "python", 6) != 0 || name[6 + strspn(name + 6, "0123456789.")] != '\0')
		return false;
	struct err ignored;
	char **found = command_resolve((char *[]){ word, NULL }, cwd, &ignored);
	if (!found)
		return false;
	char head[HEAD_BYTES];
	read_head(found[0], head);
	bool plain = strncmp(head, "\177ELF", 4) == 0 || strstr(found[0], "/shims/");
	command_free(found);
	return plain;
}

/* Not -E and -I, with which every process has a random hash seed. */
static bool is_supported_flag(const char *word)
{
	return word[0] == '-' && word[1] != '\0' && word[1 + strspn(word + 1, "BOPSqsu")] == '\0';
}

/* Splits a #! line, in place, into the words that the kernel puts before the script. Returns how many there are. */
static size_t split_shebang(char *head, char **words)
{
	char *end = strchr(head, '\n'), *rest = NULL;
	if (strncmp(head, "#!", 2) != 0 || !end)
		return 0;
	*end = '\0';
	size_t n = 0;
	for (char *word = strtok_r(head + 2, " \t", &rest); word; word = strtok_r(NULL, " \t", &rest)) {
		if (n == SHEBANG_WORDS)
			return 0;
		words[n++] = word;
	}
	return n;
}

/* The index of the script among the words; 0 if they are no such command. */
static size_t find_script(char *const *words, const char *cwd)
{
	size_t at = words[0] && strcmp(words[0], "/usr/bin/env") == 0;
	if (!words[at] || !is_interpreter(words[at], cwd))
		return 0;
	at++;
	while (words[at] && is_supported_flag(words[at]))
		at++;
	return words[at] && words[at][0] != '-' ? at : 0;
}

char **python_command_from_stdin(char *const *argv, const char *cwd)
{
	size_t given = 0;
	while (argv[given])
		given++;
	char head[HEAD_BYTES] = "", **words = xcalloc(SHEBANG_WORDS + given + 1, sizeof *words), **command = NULL;
	if (given > 0 && argv[0][0] == '/' && !find_script(argv, cwd))
		read_head(argv[0], head);
	size_t added = split_shebang(head, words), n = added + given;
	memcpy(words + added, argv, (given + 1) * sizeof *words);
	size_t script = find_script(words, cwd);
	if (script) {
		command = xcalloc(n + 2, sizeof *command);
		command[script] = xstrdup("-");
		for (size_t i = 0; i < n; i++)
			command[i + (i >= script)] = xstrdup(words[i]);
	}
	free(words);
	return command;
}
