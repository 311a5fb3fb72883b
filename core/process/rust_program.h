/* rust_program.h - recognizes a program that needs the seeded hash keys of core/preload/hash_keys.c. */
#ifndef DLAB_RUST_PROGRAM_H
#define DLAB_RUST_PROGRAM_H

#include "base.h"

/* True if the file has Rust's standard library in it. A relative path starts at `cwd`, which may be NULL. */
bool is_rust_program(const char *program, const char *cwd);

#endif
