/* What the model tests share: seeded choices, an arena, a scratch folder, and commands that run in this process. */
#ifndef DLAB_TEST_MODEL_H
#define DLAB_TEST_MODEL_H

#include <fcntl.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include <cmocka.h>

#include "base/arena.h"
#include "base/files.h"
#include "base/scratch.h"

static struct rng model_rng;
static struct arena model_arena;
static char *model_folder;

#define FORMAT(...) arena_printf(&model_arena, __VA_ARGS__)
#define PICK(array) (array)[pick(ARRAY_LEN(array))]
#define NO_ERROR (&(struct err){ "" })

/* Call it once in an expression that feeds a golden file, because compilers differ in the order of evaluation. */
static inline int pick(size_t n)
{
	return (int)rng_below(&model_rng, n);
}

static inline bool one_in(size_t n)
{
	return pick(n) == 0;
}

/* Sanitizers are slow, so they get an eighth of the cases, and no golden file applies. */
#ifdef __SANITIZE_ADDRESS__
#define IS_SAMPLE true
#else
#define IS_SAMPLE false
#endif

static inline uint64_t golden_seeds(uint64_t usual)
{
	return IS_SAMPLE ? (usual + 7) / 8 : usual;
}

static inline uint64_t seeds(uint64_t usual)
{
	return getenv("DLAB_SOAK") ? 20 * usual : golden_seeds(usual);
}

/* Frees the previous case's strings. */
static inline void begin_case(uint64_t seed)
{
	arena_done(&model_arena);
	arena_init(&model_arena);
	rng_seed(&model_rng, seed);
}

static inline void put_file(const char *path, const char *text)
{
	unlink(path);
	assert_int_equal(file_write_new(path, slice_of(text), NO_ERROR), 0);
}

/* "" if it cannot be read. */
static inline const char *file_text(const char *path)
{
	struct buf b = BUF_EMPTY;
	file_read(path, SIZE_MAX / 2, &b, NO_ERROR);
	const char *text = FORMAT("%s", buf_cstr(&b));
	buf_done(&b);
	return text;
}

/* Enters an empty folder. */
static inline void enter_new_folder(void)
{
	assert_int_equal(chdir(model_folder), 0);
	tree_remove("work", NO_ERROR);
	assert_int_equal(folder_make("work", NO_ERROR), 0);
	assert_int_equal(chdir("work"), 0);
}

static int model_streams[2];

static inline void capture_begin(void)
{
	fflush(NULL);
	int file = open(FORMAT("%s/output", model_folder), O_WRONLY | O_CREAT | O_TRUNC, 0600);
	for (int i = 0; i < 2; i++) {
		model_streams[i] = dup(STDOUT_FILENO + i);
		dup2(file, STDOUT_FILENO + i);
	}
	close(file);
}

/* Returns what was written to stdout and stderr. */
static inline const char *capture_end(void)
{
	fflush(NULL);
	for (int i = 0; i < 2; i++) {
		dup2(model_streams[i], STDOUT_FILENO + i);
		close(model_streams[i]);
	}
	return file_text(FORMAT("%s/output", model_folder));
}

/* Splits the line at spaces. Returns the output. */
static inline const char *run_line(int (*run)(int, char **), const char *line, int *status)
{
	char *argv[32] = { NULL }, *rest = FORMAT("%s", line);
	int argc = 0;
	while (rest)
		argv[argc++] = strsep(&rest, " ");
	capture_begin();
	*status = run(argc, argv);
	return capture_end();
}

#define assert_contains(text, part, is_expected) \
	do { \
		if (!strstr(text, part) == !!(is_expected)) \
			fail_msg("\"%s\" is %s:\n%s", part, (is_expected) ? "missing from" : "unexpected in", text); \
	} while (0)

/* A group's setup and teardown. The folder is also TMPDIR. */
static inline int model_setup(void **)
{
	arena_init(&model_arena);
	model_folder = realpath(mkdtemp(FORMAT("%s/test-model-XXXXXX", scratch_folder())), NULL);
	return setenv("TMPDIR", model_folder, 1) | setenv("DLAB_HOME", DLAB_TESTS "/..", 1) | chdir(model_folder);
}

static inline int model_teardown(void **)
{
	int rc = chdir("/") | tree_remove(model_folder, NO_ERROR);
	free(model_folder);
	arena_done(&model_arena);
	return rc;
}

#endif
