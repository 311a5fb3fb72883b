#include "rust_program.h"

#include <fcntl.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

enum { SEARCHED_BYTES = 8 << 20 };

/* The library's panic messages name its source files. */
static bool names_rust_sources(const char *path)
{
	static const char mark[] = "library/std/src/";
	int fd = open(path, O_RDONLY | O_NONBLOCK | O_CLOEXEC);
	if (fd < 0)
		return false;
	char *text = xmalloc(SEARCHED_BYTES);
	ssize_t n = read(fd, text, SEARCHED_BYTES);
	bool found = n > 4 && memcmp(text, "\177ELF", 4) == 0 && memmem(text, (size_t)n, mark, strlen(mark));
	free(text);
	close(fd);
	return found;
}

/* Every start of a node asks, so the last answer is kept until the file changes. */
bool is_rust_program(const char *program, const char *cwd)
{
	static _Thread_local struct stat known;
	static _Thread_local bool is_rust;
	char *path = *program == '/' || !cwd ? xstrdup(program) : xasprintf("%s/%s", cwd, program);
	struct stat now;
	bool exists = stat(path, &now) == 0 && S_ISREG(now.st_mode);
	if (exists && (now.st_ino != known.st_ino || now.st_dev != known.st_dev || now.st_size != known.st_size)) {
		known = now;
		is_rust = names_rust_sources(path);
	}
	free(path);
	return exists && is_rust;
}
