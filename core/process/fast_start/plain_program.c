#include "node_pool.h"

#include <elf.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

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
	static const char *const stems[] = { "ld", "libc", "libm", "libdl", "librt", "libpthread",
		"libstdc++", "libgcc_s" };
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

/* --- the symbols that a program exports --- */

static bool read_at(int fd, uint64_t offset, void *into, size_t bytes)
{
	return pread(fd, into, bytes, (off_t)offset) == (ssize_t)bytes;
}

static bool read_section(int fd, const Elf64_Ehdr *file, size_t index, Elf64_Shdr *section)
{
	return index < file->e_shnum && read_at(fd, file->e_shoff + index * sizeof *section, section, sizeof *section);
}

static bool find_dynamic_symbols(int fd, Elf64_Shdr *symbols, Elf64_Shdr *names)
{
	Elf64_Ehdr file;
	if (!read_at(fd, 0, &file, sizeof file) || file.e_ident[EI_CLASS] != ELFCLASS64)
		return false;
	for (size_t i = 0; read_section(fd, &file, i, symbols); i++)
		if (symbols->sh_type == SHT_DYNSYM)
			return read_section(fd, &file, symbols->sh_link, names);
	return false;
}

/* The library's string table holds every name that it imports. A match elsewhere only costs speed. A program that uses
 * `environ` exports the C library's variable, which is the right one. */
static bool is_imported(const char *name, struct slice library)
{
	return *name && !strstr(name, "environ") && memmem(library.s, library.n, name, strlen(name) + 1);
}

static bool may_export_an_import(int fd, struct slice library)
{
	Elf64_Shdr symbols, names;
	if (!find_dynamic_symbols(fd, &symbols, &names))
		return true;
	Elf64_Sym symbol;
	for (uint64_t at = 0; at < symbols.sh_size; at += sizeof symbol) {
		char name[64] = "";
		if (!read_at(fd, symbols.sh_offset + at, &symbol, sizeof symbol))
			return true;
		if (symbol.st_shndx == SHN_UNDEF)
			continue;
		if (pread(fd, name, sizeof name - 1, (off_t)(names.sh_offset + symbol.st_name)) <= 0 ||
			is_imported(name, library))
			return true;
	}
	return false;
}

bool program_may_interpose(const char *program, struct slice library)
{
	int fd = open(program, O_RDONLY | O_CLOEXEC);
	if (fd < 0)
		return true;
	bool may = may_export_an_import(fd, library);
	close(fd);
	return may;
}
