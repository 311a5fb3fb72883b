/* Each row of source_traps finds a minimal mistake at its line, and no row finds corrected or unused code. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>

#include <cmocka.h>
#undef run_test /* run.h has a function of this name */

#include "base/files.h"
#include "base/scratch.h"
#include "runner/reruns/source_lines.h"

/* In the order of source_traps. The mistake is in the last line of `wrong`. */
static const struct example {
	const char *suffix, *wrong, *right;
} examples[] = {
	{ ".c", "const char *from = m->src;\nif (from == peers[i])", "const char *from = m->src;\nif (from == NULL)" },
	{ ".c", "void on(const struct dlab_msg *m)\n{\n\tif (m->src == leader)",
		"void on(const struct dlab_msg *m)\n{\n\tif (strcmp(m->src, leader) == 0)" },
	{ ".c", "if (peer != dlab_node_id(d))", "if (strcmp(peer, dlab_node_id(d)) != 0)" },
	{ ".c", "int main(void)\n{\n\tsize = dlab_node_count(d);",
		"int main(void)\n{\n\trun();\n}\nvoid on_init(struct dlab *d)\n{\n\tsize = dlab_node_count(d);" },

	{ ".go", "\tcount := count + 1", "\tcount = count + 1" },
	{ ".go", "func (s State) add() {\n\ts.count++", "func (s *State) add() {\n\ts.count++" },
	{ ".go", "func main() {\n\tme := n.ID", "func main() {\n\tn.OnInit(func() {\n\t\tme = n.ID" },
	{ ".go", "time.AfterFunc(time.Second, retry)", "n.Timer(\"retry\", 1000, retry)" },
	{ ".go", "if time.Since(last) > limit {", "if n.Now()-last > limit {" },

	{ ".java", "if (msg.src() == leader) {", "if (msg.src().equals(leader) || msg.src() == null) {" },
	{ ".java", "if (peer != node.id()) {", "if (!peer.equals(node.id())) {" },
	{ ".java", "String role = load();\nif (role == \"leader\") {",
		"String role = load();\nif (role.equals(\"leader\")) {" },
	{ ".java", "void compare(Long a, Long b) {\n  if (a == b) {",
		"void compare(Long a, Long b) {\n  if (a.equals(b)) {" },
	{ ".java", "String id = name();\nid.concat(\"-1\");", "String id = name();\nid = id.concat(\"-1\");" },
	{ ".java", "count = count++;", "count++;" },
	{ ".java", "parts = id.split(\".\");", "parts = id.split(Pattern.quote(\".\"));" },
	{ ".java", "long now = System.currentTimeMillis();", "long now = node.now();" },

	{ ".js", "const seen = [];\nif (value in seen) return;", "const seen = [];\nif (seen.includes(value)) return;" },
	{ ".js", "const seen = new Set();\nreply(seen.length);", "const seen = new Set();\nreply(seen.size);" },
	{ ".js", "logs = Array(3).fill([]);", "logs = Array.from({ length: 3 }, () => []);" },
	{ ".js", "if (seen.indexOf(value)) return;", "if (seen.indexOf(value) >= 0) return;" },
	{ ".js", "numbers = parts.map(parseInt);", "numbers = parts.map(Number);" },
	{ ".js", "values.concat(more);", "values = values.concat(more);" },
	{ ".js", "if (type === \"a\" || \"b\") {", "if (type === \"a\" || type === \"b\") {" },

	{ ".py", "    values.union(more)", "    values = values.union(more)" },
	{ ".py", "if kind == \"a\" or \"b\":", "if kind == \"a\" or kind == \"b\":" },
	{ ".py", "if time.time() - last > 1:", "if node.now() - last > 1000:" },

	{ ".rs", "state.values.clone().push(value);", "state.values.push(value);" },
	{ ".rs", "if last.elapsed() > limit {", "if node.now() - last > limit {" },
};

static char *folder;

static int set_up(void **)
{
	folder = xasprintf("%s/test-traps-XXXXXX", scratch_folder());
	return mkdtemp(folder) ? 0 : -1;
}

static int tear_down(void **)
{
	int status = tree_remove(folder, &(struct err){ "" });
	free(folder);
	return status;
}

/* What a verdict says of the code, if its stacks have only this line. "" for nothing. The caller frees it. */
static char *slip_in(const struct source_trap *trap, const char *code, int line)
{
	char *path = xasprintf("%s/node%s", folder, trap->suffix);
	assert_int_equal(file_replace(path, slice_of(code), &(struct err){ "" }), 0);
	json_t *stacks = json_pack("[[{s:s, s:i}]]", "file", path, "line", line);
	char *text = source_slip_find(&(struct run_spec){ .cwd = folder }, &(struct result){ .kind = FINDING_LIVENESS },
		stacks);
	json_decref(stacks);
	free(path);
	return text ? text : xstrdup("");
}

static int count_lines(const char *code)
{
	int n = 1;
	for (; *code; code++)
		n += *code == '\n';
	return n;
}

static void each_trap_finds_its_mistake_and_not_the_correction(void **)
{
	size_t traps = 0;
	while (source_traps[traps].suffix)
		traps++;
	assert_int_equal(traps, ARRAY_LEN(examples));
	for (size_t i = 0; i < ARRAY_LEN(examples); i++) {
		const struct source_trap *trap = &source_traps[i];
		const struct example *example = &examples[i];
		assert_string_equal(trap->suffix, example->suffix);
		char *expected = xasprintf("node%s:%d: %s (this may be unrelated to the failure)", trap->suffix,
			count_lines(example->wrong), trap->advice);
		char *of_wrong = slip_in(trap, example->wrong, count_lines(example->wrong));
		char *of_right = slip_in(trap, example->right, count_lines(example->right));
		char *unused = xasprintf("used() {\n\tsend()\n}\n%s", example->wrong), *of_unused = slip_in(trap, unused, 2);
		assert_string_equal(of_unused, "");
		free(of_unused);
		free(unused);
		if (strcmp(of_wrong, expected) != 0)
			fail_msg("for\n%s\nexpected \"%s\", got \"%s\"", example->wrong, expected, of_wrong);
		if (*of_right)
			fail_msg("for\n%s\nexpected nothing, got \"%s\"", example->right, of_right);
		free(expected);
		free(of_wrong);
		free(of_right);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = { cmocka_unit_test(each_trap_finds_its_mistake_and_not_the_correction) };
	return cmocka_run_group_tests(tests, set_up, tear_down);
}
