/* test_writes.c - what a node wrote in one step, and a death between two of its files. */
#include "files.h"
#include "writes.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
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
	assert_true(writes_several(b->writes));
	writes_tear(b->writes, &said);
	assert_string_equal(buf_cstr(&said), what);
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
	};
	return cmocka_run_group_tests(tests, NULL, NULL);
}
