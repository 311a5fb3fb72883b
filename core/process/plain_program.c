#include "plain_program.h"

#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>

#include "base.h"

struct loaded_code {
	unsigned long long libc_inode; /* 0: none */
	bool has_other_library;
};

static bool is_named(const char *path, const char *stem)
{
	const char *name = strrchr(path, '/') + 1;
	return strncmp(name, stem, strlen(stem)) == 0 && (name[strlen(stem)] == '.' || name[strlen(stem)] == '-');
}

static bool is_standard_library(const char *path)
{
	static const char *const stems[] = { "ld", "libc", "libm", "libdl", "librt", "libpthread", "libstdc++", "libgcc_s" };
	for (size_t i = 0; i < ARRAY_LEN(stems); i++)
		if (is_named(path, stems[i]))
			return true;
	return false;
}

/* The inode is the fifth field of a line of /proc/PID/maps. */
static unsigned long long inode_of(const char *line)
{
	for (int field = 1; field < 5 && line; field++)
		line = strchr(line + 1, ' ');
	return line ? strtoull(line, NULL, 10) : 0;
}

static struct loaded_code list_code(const char *process, ino_t program)
{
	struct loaded_code code = { 0 };
	char *maps = xasprintf("%s/maps", process), *line = NULL;
	FILE *file = fopen(maps, "re");
	for (size_t room = 0; file && getline(&line, &room, file) > 0;) {
		const char *path = strchr(line, '/');
		if (!path || !strstr(line, " r-xp ") || inode_of(line) == program)
			continue;
		code.has_other_library |= !is_standard_library(path);
		if (is_named(path, "libc"))
			code.libc_inode = inode_of(line);
	}
	if (file)
		fclose(file);
	free(line);
	free(maps);
	return code;
}

bool is_plain_program(pid_t pid, const char *program)
{
	char process[32], link[48];
	snprintf(process, sizeof process, "/proc/%d", (int)pid);
	snprintf(link, sizeof link, "%s/exe", process);
	struct stat wanted, running;
	if (program[0] != '/' || stat(program, &wanted) != 0 || stat(link, &running) != 0 ||
		wanted.st_dev != running.st_dev || wanted.st_ino != running.st_ino || (wanted.st_mode & (S_ISUID | S_ISGID)))
		return false;
	struct loaded_code code = list_code(process, wanted.st_ino);
	return !code.has_other_library && code.libc_inode && code.libc_inode == list_code("/proc/self", 0).libc_inode;
}
