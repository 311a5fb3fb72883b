#include "program_kind.h"

#include <elf.h>
#include <fcntl.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/compare.h"

enum { SEARCHED_BYTES = 32 << 20, CHUNK_BYTES = 64 << 10, LONGEST_MARK = 32 };

/* The first row whose mark occurs decides. Rust's panic messages name its library's source files. */
static const struct {
	const char *mark;
	enum program_kind kind;
} kinds[] = {
	{ "library/std/src/", BINARY_RUST },
	{ " Go buildinf:", BINARY_GO },
	{ "__asan_init", BINARY_C_WITH_ASAN },
	{ "__ubsan_handle_", BINARY_C_WITH_UBSAN },
};

/* The first row before `end` whose mark is in the code; otherwise `end`. */
static size_t find_mark(struct slice code, size_t end)
{
	size_t row = 0;
	while (row < end && !memmem(code.s, code.n, kinds[row].mark, strlen(kinds[row].mark)))
		row++;
	return row;
}

static enum program_kind kind_of_row(size_t row)
{
	return row < ARRAY_LEN(kinds) ? kinds[row].kind : BINARY_C;
}

static bool is_elf(struct slice start)
{
	return slice_starts_with(start, "\177ELF");
}

enum program_kind program_kind_of_code(struct slice code)
{
	return is_elf(code) ? kind_of_row(find_mark(code, ARRAY_LEN(kinds))) : BINARY_NONE;
}

/* Reads overlapping chunks into one buffer. Faulting in a buffer for the whole file takes longer than the search. */
static enum program_kind kind_of_file(const char *path)
{
	int fd = open(path, O_RDONLY | O_NONBLOCK | O_CLOEXEC);
	if (fd < 0)
		return BINARY_NONE;
	char *chunk = xmalloc(CHUNK_BYTES);
	ssize_t n = pread(fd, chunk, CHUNK_BYTES, 0);
	bool is_native = n > 0 && is_elf((struct slice){ chunk, (size_t)n });
	size_t row = ARRAY_LEN(kinds);
	for (off_t at = 0; is_native && n > 0 && row > 0 && at < SEARCHED_BYTES; n = pread(fd, chunk, CHUNK_BYTES, at)) {
		row = find_mark((struct slice){ chunk, (size_t)n }, row);
		at += CHUNK_BYTES - LONGEST_MARK;
	}
	free(chunk);
	close(fd);
	return is_native ? kind_of_row(row) : BINARY_NONE;
}

static bool is_same_file(const struct stat *a, const struct stat *b)
{
	return a->st_ino == b->st_ino && a->st_dev == b->st_dev && a->st_size == b->st_size &&
		a->st_mtim.tv_sec == b->st_mtim.tv_sec && a->st_mtim.tv_nsec == b->st_mtim.tv_nsec;
}

/* Every start of a node asks, so the last answer is kept until the file changes. */
enum program_kind program_kind_of(const char *program, const char *cwd)
{
	static _Thread_local struct stat known;
	static _Thread_local enum program_kind kind;
	char *path = *program == '/' || !cwd ? xstrdup(program) : xasprintf("%s/%s", cwd, program);
	struct stat now;
	bool exists = stat(path, &now) == 0 && S_ISREG(now.st_mode);
	if (exists && !is_same_file(&now, &known)) {
		known = now;
		kind = kind_of_file(path);
	}
	free(path);
	return exists ? kind : BINARY_NONE;
}

struct elf_summary elf_summarize(struct slice file)
{
	struct elf_summary summary = { 0, SLICE(""), SLICE("") };
	Elf64_Ehdr head;
	Elf64_Shdr section;
	if (file.n < sizeof head || memcmp(file.s, ELFMAG, SELFMAG) != 0 || file.s[EI_CLASS] != ELFCLASS64)
		return summary;
	memcpy(&head, file.s, sizeof head);
	summary.machine = head.e_machine;
	size_t fitting = head.e_shoff < file.n ? (file.n - head.e_shoff) / sizeof section : 0;
	for (size_t i = 0; i < head.e_shnum && i < fitting; i++) {
		memcpy(&section, file.s + head.e_shoff + i * sizeof section, sizeof section);
		if (section.sh_type != SHT_STRTAB || section.sh_offset > file.n || section.sh_size > file.n - section.sh_offset)
			continue;
		const struct slice names = { file.s + section.sh_offset, section.sh_size };
		if (i == head.e_shstrndx)
			summary.sections = names;
		else if (section.sh_flags & SHF_ALLOC)
			summary.imports = names;
	}
	return summary;
}
