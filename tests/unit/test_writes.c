/* test_writes.c - what a node wrote in one step, and a death between two of its files. */
#include "base/files.h"
#include "process/guard.h"
#include "process/writes.h"

#include <fcntl.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/resource.h>
#include <unistd.h>

#include <cmocka.h>

struct bench {
	char folder[32];
	struct writes *writes;
};

static int setup(void **state)
{
	struct bench *b = xcalloc(1, sizeof *b);
	strcpy(b->folder, "/tmp/test-writes-XXXXXX");
	assert_non_null(mkdtemp(b->folder));
	*state = b;
	return 0;
}

static int teardown(void **state)
{
	struct bench *b = *state;
	struct err e;
	writes_free(b->writes);
	tree_remove(b->folder, &e);
	free(b);
	return 0;
}

/* As the SDKs save: beside it, then in its place. */
static void save(const struct bench *b, const char *name, const char *text)
{
	struct err e;
	char *path = xasprintf("%s/%s", b->folder, name);
	assert_int_equal(file_replace(path, slice_of(text), &e), 0);
	free(path);
}

static void append(const struct bench *b, const char *name, const char *text)
{
	char *path = xasprintf("%s/%s", b->folder, name);
	FILE *f = fopen(path, "a");
	assert_non_null(f);
	fputs(text, f);
	fclose(f);
	free(path);
}

/* NULL: there is no such file. */
static void assert_holds(const struct bench *b, const char *name, const char *text)
{
	struct err e;
	struct buf now = BUF_EMPTY;
	char *path = xasprintf("%s/%s", b->folder, name);
	assert_int_equal(file_exists(path), text != NULL);
	if (text) {
		assert_int_equal(file_read(path, 1000, &now, &e), 0);
		assert_string_equal(buf_cstr(&now), text);
	}
	buf_done(&now);
	free(path);
}

static void begin(struct bench *b)
{
	b->writes = writes_watch(b->folder);
	assert_non_null(b->writes);
	writes_step(b->writes);
}

static void assert_torn(struct bench *b, const char *what)
{
	struct buf said = BUF_EMPTY;
	struct err failure = { "" };
	assert_true(writes_several(b->writes));
	writes_tear(b->writes, &said, &failure);
	assert_string_equal(failure.text, "");
	assert_string_equal(buf_cstr(&said), what);
	buf_done(&said);
}

static void a_file_that_cannot_be_taken_back_is_a_failure(void **state)
{
	struct bench *b = *state;
	struct buf said = BUF_EMPTY;
	struct err failure = { "" };
	struct rlimit usual;
	save(b, "seen", "old");
	begin(b);
	save(b, "counter", "new");
	save(b, "seen", "new");
	assert_true(writes_several(b->writes));
	getrlimit(RLIMIT_NOFILE, &usual);
	setrlimit(RLIMIT_NOFILE, &(struct rlimit){ 0, usual.rlim_max });
	writes_tear(b->writes, &said, &failure);
	setrlimit(RLIMIT_NOFILE, &usual);
	assert_non_null(strstr(failure.text, "seen"));
	buf_done(&said);
}

static void the_first_file_stays(void **state)
{
	struct bench *b = *state;
	save(b, "value", "1");
	save(b, "keys", "a");
	begin(b);
	save(b, "value", "2");
	save(b, "keys", "ab");
	assert_torn(b, "`value` but not `keys`");
	assert_holds(b, "value", "2");
	assert_holds(b, "keys", "a");
}

static void what_was_not_there_is_gone_again(void **state)
{
	struct bench *b = *state;
	begin(b);
	append(b, "log", "one");
	append(b, "index", "1");
	save(b, "more", "x");
	assert_torn(b, "`log` but not `index`, `more`");
	assert_holds(b, "log", "one");
	assert_holds(b, "index", NULL);
	assert_holds(b, "more", NULL);
}

/* What the last step has changed is what this one finds. */
static void each_step_stands_alone(void **state)
{
	struct bench *b = *state;
	begin(b);
	save(b, "value", "1");
	save(b, "keys", "a");
	writes_step(b->writes);
	save(b, "keys", "ab");
	assert_false(writes_several(b->writes));
	writes_step(b->writes);
	save(b, "keys", "abc");
	save(b, "value", "3");
	assert_torn(b, "`keys` but not `value`");
	assert_holds(b, "keys", "abc");
	assert_holds(b, "value", "1");
}

/* There is no moment at which the first is whole and the second untouched. */
static void files_written_by_turns_are_left_alone(void **state)
{
	struct bench *b = *state;
	begin(b);
	append(b, "log", "one");
	append(b, "index", "1");
	append(b, "log", "two");
	assert_false(writes_several(b->writes));
}

static void folders_are_left_alone(void **state)
{
	struct bench *b = *state;
	struct err e;
	begin(b);
	char *path = xasprintf("%s/below", b->folder);
	assert_int_equal(folder_make(path, &e), 0);
	free(path);
	save(b, "value", "1");
	save(b, "keys", "a");
	assert_false(writes_several(b->writes));
}

/* Through a temporary file with a fixed name. */
static void resave(const struct bench *b, const char *name, const char *text)
{
	char *from = xasprintf("%s/tmp", b->folder), *to = xasprintf("%s/%s", b->folder, name);
	append(b, "tmp", text);
	assert_int_equal(rename(from, to), 0);
	free(from);
	free(to);
}

static void begin_after_two_saves(struct bench *b)
{
	begin(b);
	writes_watch_saves(b->folder);
	resave(b, "state", "0");
	writes_step(b->writes);
	assert_holds(b, "tmp", NULL);
	resave(b, "state", "1");
	resave(b, "state", "2");
	assert_false(writes_several(b->writes));
	writes_step(b->writes);
}

static void the_first_save_stays(void **state)
{
	struct bench *b = *state;
	begin_after_two_saves(b);
	resave(b, "state", "3");
	append(b, "log", "x");
	resave(b, "state", "4");
	assert_torn(b, "`state` once, but not a second time, nor `log`");
	assert_holds(b, "state", "3");
	assert_holds(b, "log", NULL);
}

static void a_starting_node_finds_no_placeholder(void **state)
{
	struct bench *b = *state;
	begin_after_two_saves(b);
	assert_holds(b, "tmp", "");
	writes_start(b->writes);
	assert_holds(b, "tmp", NULL);
}

static void a_deleted_placeholder_is_not_a_save(void **state)
{
	struct bench *b = *state;
	begin_after_two_saves(b);
	char *path = xasprintf("%s/tmp", b->folder);
	assert_int_equal(unlink(path), 0);
	free(path);
	resave(b, "state", "3");
	resave(b, "state", "4");
	assert_false(writes_several(b->writes));
}

static void remove_file(const struct bench *b, const char *name)
{
	char *path = xasprintf("%s/%s", b->folder, name);
	assert_int_equal(unlink(path), 0);
	free(path);
}

static void a_step_with_a_journal_is_left_alone(void **state)
{
	struct bench *b = *state;
	begin(b);
	save(b, "journal", "2 ab");
	save(b, "value", "2");
	save(b, "keys", "ab");
	remove_file(b, "journal");
	assert_false(writes_several(b->writes));
}

static char *map_first_byte(const struct bench *b, const char *name)
{
	char *path = xasprintf("%s/%s", b->folder, name);
	int fd = open(path, O_RDWR | O_CLOEXEC);
	char *mapped = mmap(NULL, 1, PROT_WRITE, MAP_SHARED, fd, 0);
	assert_true(mapped != MAP_FAILED);
	close(fd);
	free(path);
	return mapped;
}

static void a_folder_with_a_mapped_file_is_left_alone(void **state)
{
	struct bench *b = *state;
	save(b, "mapped", "1");
	char *mapped = map_first_byte(b, "mapped");
	begin(b);
	save(b, "value", "2");
	save(b, "keys", "ab");
	assert_true(writes_several(b->writes));
	*mapped = '2';
	assert_false(writes_several(b->writes));
	munmap(mapped, 1); /* as the crash does */
	assert_false(writes_several(b->writes));
}

static void an_earlier_write_through_mmap_is_not_undone(void **state)
{
	struct bench *b = *state;
	save(b, "mapped", "1");
	char *mapped = map_first_byte(b, "mapped");
	begin(b);
	*mapped = '2';
	writes_step(b->writes);
	save(b, "value", "2");
	append(b, "mapped", "3");
	munmap(mapped, 1);
	assert_false(writes_several(b->writes));
}

static void closing_a_file_is_not_a_write(void **state)
{
	struct bench *b = *state;
	save(b, "mapped", "1");
	char *mapped = map_first_byte(b, "mapped");
	begin(b);
	save(b, "value", "2");
	munmap(mapped, 1);
	assert_false(writes_several(b->writes));
}

/* --- after any writes, renames and deletions, a crash leaves the files of some prefix of them --- */

enum { FOLDERS = 200, SOAK_FOLDERS = 5000, STEPS = 8, OPERATIONS_MAX = 5, CALLS_PER_OPERATION = 3 };

static const char *const names[] = { "a", "b", ".c", "tmp", "below/d" };

struct random_step {
	struct bench *bench;
	struct rng rng;
	size_t names_n; /* so many of the names are used */
	uint64_t prefix[1 + OPERATIONS_MAX * CALLS_PER_OPERATION]; /* the folder's hash after each system call */
	size_t n;
	unsigned placeholders; /* of this step, with a bit for each name */
};

static unsigned existing_names(const struct bench *b)
{
	unsigned set = 0;
	for (size_t i = 0; i < ARRAY_LEN(names); i++) {
		char *path = xasprintf("%s/%s", b->folder, names[i]);
		set |= (unsigned)file_exists(path) << i;
		free(path);
	}
	return set;
}

/* A placeholder counts as absent while it is empty. */
static uint64_t folder_hash(const struct random_step *s)
{
	const struct bench *b = s->bench;
	uint64_t hash = 0;
	for (size_t i = 0; i < ARRAY_LEN(names); i++) {
		struct buf text = BUF_EMPTY;
		char *path = xasprintf("%s/%s", b->folder, names[i]);
		if (file_read(path, BUFSIZ, &text, &(struct err){ "" }) == 0 && (text.n || !(s->placeholders >> i & 1)))
			hash = hash_bytes(hash_bytes(hash, &i, sizeof i), buf_cstr(&text), text.n + 1);
		buf_done(&text);
		free(path);
	}
	return hash;
}

static void note_prefix(struct random_step *s)
{
	s->prefix[s->n++] = folder_hash(s);
}

static char *random_path(struct random_step *s)
{
	return xasprintf("%s/%s", s->bench->folder, names[rng_below(&s->rng, s->names_n)]);
}

static void write_random_text(struct random_step *s, const char *path, int flag)
{
	int fd = open(path, O_WRONLY | O_CREAT | O_CLOEXEC | flag, 0666);
	note_prefix(s);
	assert_true(dprintf(fd, "%u;", (unsigned)rng_next(&s->rng)) > 0);
	note_prefix(s);
	close(fd);
}

/* One that fails, because its file is missing, changes nothing. */
static void random_operation(struct random_step *s)
{
	enum { APPEND, OVERWRITE, RENAME, DELETE, KINDS = 8 }; /* the rest are saves */
	char *path = random_path(s), *other = random_path(s), *tmp = xasprintf("%s/tmp", s->bench->folder);
	uint64_t kind = rng_below(&s->rng, KINDS);
	int rc = 0;
	if (kind == APPEND || kind == OVERWRITE) {
		write_random_text(s, path, kind == APPEND ? O_APPEND : O_TRUNC);
	} else if (kind == RENAME) {
		rc = rename(other, path);
	} else if (kind == DELETE) {
		rc = unlink(path);
	} else {
		write_random_text(s, tmp, O_TRUNC);
		rc = rename(tmp, path);
	}
	if (rc == 0)
		note_prefix(s);
	free(path);
	free(other);
	free(tmp);
}

static bool add_random_link(struct random_step *s)
{
	char *path = random_path(s), *other = random_path(s);
	bool is_added = link(other, path) == 0;
	free(path);
	free(other);
	return is_added;
}

/* Counts the crashes between two files, and those between two saves of one. */
static void play_random_step(struct random_step *s, unsigned crashes[2])
{
	struct writes *w = s->bench->writes;
	struct buf said = BUF_EMPTY;
	writes_start(w);
	unsigned before = existing_names(s->bench);
	writes_step(w);
	s->placeholders = existing_names(s->bench) & ~before;
	s->n = 0;
	note_prefix(s);
	for (int64_t left = rng_between(&s->rng, 1, OPERATIONS_MAX); left > 0; left--)
		random_operation(s);
	if (!writes_several(w))
		return;
	crashes[writes_tear(w, &said, &(struct err){ "" })]++;
	writes_start(w);
	uint64_t hash = folder_hash(s);
	while (s->n > 0 && s->prefix[s->n - 1] != hash)
		s->n--;
	if (s->n == 0)
		fail_msg("no prefix of the step leaves the files of a crash after %s", buf_cstr(&said));
	buf_done(&said);
}

static void a_crash_leaves_a_prefix(void **state)
{
	struct bench *b = *state;
	unsigned crashes[2] = { 0 }, folders = getenv("DLAB_SOAK") ? SOAK_FOLDERS : FOLDERS;
	char *below = xasprintf("%s/below", b->folder);
	for (unsigned seed = 1; seed <= folders; seed++) {
		struct random_step s = { .bench = b, .names_n = 1 + seed % ARRAY_LEN(names) };
		rng_seed(&s.rng, seed);
		if (s.names_n == ARRAY_LEN(names))
			assert_int_equal(folder_make(below, &(struct err){ "" }), 0);
		random_operation(&s);
		begin(b);
		if (seed % 3 != 0)
			writes_watch_saves(b->folder);
		for (int i = 0; i < STEPS; i++) {
			if (seed % 4 == 0)
				add_random_link(&s);
			play_random_step(&s, crashes);
		}
		writes_free(b->writes);
		b->writes = NULL;
		folder_empty(b->folder);
	}
	free(below);
	print_message("%u crashes between files, %u between saves\n", crashes[0], crashes[1]);
	assert_true(crashes[0] > folders / 10 && crashes[1] > folders / 10);
}

int main(void)
{
#define T(f) cmocka_unit_test_setup_teardown(f, setup, teardown)
	const struct CMUnitTest tests[] = {
		T(the_first_file_stays),
		T(what_was_not_there_is_gone_again),
		T(each_step_stands_alone),
		T(files_written_by_turns_are_left_alone),
		T(folders_are_left_alone),
		T(the_first_save_stays),
		T(a_starting_node_finds_no_placeholder),
		T(a_deleted_placeholder_is_not_a_save),
		T(a_step_with_a_journal_is_left_alone),
		T(a_folder_with_a_mapped_file_is_left_alone),
		T(an_earlier_write_through_mmap_is_not_undone),
		T(closing_a_file_is_not_a_write),
		T(a_crash_leaves_a_prefix),
		T(a_file_that_cannot_be_taken_back_is_a_failure),
	};
	return cmocka_run_group_tests(tests, NULL, NULL);
}
