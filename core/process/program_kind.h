/* program_kind.h - tells from an executable's contents what compiled it. */
#ifndef DLAB_PROGRAM_KIND_H
#define DLAB_PROGRAM_KIND_H

#include "base/base.h"

/* C stands for any native program that is not Go or Rust. A Rust program needs the seeded hash keys of
 * core/preload/hash_keys.c. */
enum program_kind { BINARY_NONE, BINARY_GO, BINARY_RUST, BINARY_C, BINARY_C_WITH_UBSAN, BINARY_C_WITH_ASAN };

/* A relative path starts at `cwd`, which may be NULL. */
enum program_kind program_kind_of(const char *program, const char *cwd);
enum program_kind program_kind_of_code(struct slice);

/* What a 64-bit ELF file says about itself. All is 0 or empty for another file. The slices point into the file. */
struct elf_summary {
	int machine;           /* such as EM_X86_64 */
	struct slice sections; /* their names, each ended by a NUL */
	struct slice imports;  /* likewise, the names of its libraries, dynamic symbols and symbol versions */
};

struct elf_summary elf_summarize(struct slice file);

#endif
