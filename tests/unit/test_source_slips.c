/* Each pattern is found in a function that a stack contains, and in no other. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>
#include <unistd.h>

#include <cmocka.h>
#undef run_test /* cmocka has a macro of that name */

#include "files.h"
#include "source_slips.h"
#include "source_traps.h"

/* For each row of source_traps, in order: the first line of a function, and its statements. */
static const char *const samples[][2] = {
	{ "void f(void) {", "const char *a = dlab_string(x, 0);\n\tif (a == a) return;" },
	{ "void f(dlab_msg *m) {", "if (m->src == x) return;" },
	{ "void f(void) {", "if (x == dlab_node_id(d)) return;" },
	{ "int main(void) {", "n = dlab_node_count(d);" },
	{ "func f() {", "x := x + 1" },
	{ "func (s state) f() {", "s.n++" },
	{ "func main() {", "me := n.ID" },
	{ "func f() {", "time.AfterFunc(1, g)" },
	{ "func f() {", "x = time.Since(y)" },
	{ "void f() {", "if (m.src() == \"a\") return;" },
	{ "void f() {", "if (x == m.src()) return;" },
	{ "void f(String a) {", "if (a == \"b\") return;" },
	{ "void f(Long a) {", "if (a == a) return;" },
	{ "void f(String a) {", "a.trim();" },
	{ "void f() {", "x = x++;" },
	{ "void f() {", "y = x.split(\".\");" },
	{ "void f() {", "x = System.nanoTime();" },
	{ "function f() {", "const a = [1];\n\tif (x in a) return;" },
	{ "function f() {", "const s = new Set();\n\treturn s.length;" },
	{ "function f() {", "x.fill([]);" },
	{ "function f() {", "if (x.indexOf(1)) return;" },
	{ "function f() {", "return x.map(parseInt);" },
	{ "function f() {", "x.concat(x);" },
	{ "function f() {", "if (x == \"a\" || \"b\") return;" },
	{ "def f():", "sorted(x)" },
	{ "def f():", "if x == \"a\" or \"b\": pass" },
	{ "def f():", "return time.time() - x" },
	{ "fn f() {", "x.clone().push(1);" },
	{ "fn f() {", "x.elapsed();" },
};

enum { LINE_IN_OTHER = 2, LINE_IN_SAMPLE = 5 };

static char *slip_with_frame(const char *path, int line)
{
	json_t *stacks = json_pack("[[{s:s, s:i}]]", "file", path, "line", line);
	char *slip = source_slip_find(&(struct run_spec){ 0 }, &(struct result){ .kind = FINDING_LIVENESS }, stacks);
	json_decref(stacks);
	return slip;
}

static void a_pattern_counts_only_in_a_function_on_a_stack(void **state)
{
	(void)state;
	char folder[] = "/tmp/dlab-slips-XXXXXX";
	size_t i = 0;
	assert_non_null(mkdtemp(folder));
	for (; source_traps[i].suffix; i++) {
		assert_true(i < ARRAY_LEN(samples));
		const char *indent = strcmp(source_traps[i].suffix, ".py") == 0 ? " " : "\t";
		char *path = xasprintf("%s/node%s", folder, source_traps[i].suffix);
		char *code = xasprintf("other() {\n%ssend()\n}\n%s\n%ssend()\n%s%s\n}\n", indent, samples[i][0], indent, indent,
			samples[i][1]);
		assert_int_equal(file_replace(path, slice_of(code), &(struct err){ "" }), 0);
		assert_null(slip_with_frame(path, LINE_IN_OTHER));
		char *slip = slip_with_frame(path, LINE_IN_SAMPLE);
		if (!slip || !strstr(slip, source_traps[i].advice))
			fail_msg("%s gives %s", samples[i][1], slip ? slip : "nothing");
		unlink(path);
		free(slip);
		free(code);
		free(path);
	}
	assert_int_equal(i, ARRAY_LEN(samples));
	rmdir(folder);
}

int main(void)
{
	const struct CMUnitTest tests[] = { cmocka_unit_test(a_pattern_counts_only_in_a_function_on_a_stack) };
	return cmocka_run_group_tests(tests, NULL, NULL);
}
