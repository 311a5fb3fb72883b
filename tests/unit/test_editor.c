/* How each editor is told the line. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/files.h"
#include "learner/study/study_programs.h"

#include <cmocka.h>

static char folder[] = "/tmp/my editors-XXXXXX";

/* $VISUAL is the path of the program, between `before` and `after`. */
static void expect_arguments(const char *program, const char *before, const char *after, const char *arguments)
{
	char *path = xasprintf("%s/%s", folder, program), *command = xasprintf("%s%s%s", before, path, after);
	struct buf got = BUF_EMPTY;
	struct err e = { "" };
	FILE *script = fopen(path, "w");
	assert_non_null(script);
	fputs("#!/bin/sh\nprintf '[%s]' \"$@\" > arguments\n", script);
	fclose(script);
	chmod(path, S_IRWXU);
	setenv("VISUAL", command, 1);
	assert_int_equal(edit_at_line("my node.c", 7, &e), 0);
	assert_int_equal(file_read("arguments", BUFSIZ, &got, &e), 0);
	assert_string_equal(buf_cstr(&got), arguments);
	buf_done(&got);
	free(command);
	free(path);
}

static void test_each_editor_opens_the_line(void **)
{
	expect_arguments("code-oss", "\"", "\" --wait", "[--wait][-g][./my node.c:7]");
	expect_arguments("zeditor", "'", "'", "[./my node.c:7]");
	expect_arguments("clion.sh", "", "", "[--line][7][./my node.c]");
	expect_arguments("idea64.exe", "", "", "[--line][7][./my node.c]");
	expect_arguments("vim", "", "", "[+7][./my node.c]");
}

int main(void)
{
	const struct CMUnitTest tests[] = { cmocka_unit_test(test_each_editor_opens_the_line) };
	struct err e;
	if (!mkdtemp(folder) || chdir(folder) != 0)
		return 1;
	int failed = cmocka_run_group_tests(tests, NULL, NULL);
	return failed || chdir("/") != 0 || tree_remove(folder, &e) != 0;
}
