/* test_line_change.c - the one-line changes in each language, their functions, and which files they come from. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>

#include <cmocka.h>

#include "base/file_list.h"
#include "base/files.h"
#include "base/locked_folder.h"
#include "judge/lab/registry.h"
#include "quiz/line_change.h"
#include "scenario/run_command.h"

struct fixture {
	struct arena arena;
	struct locked_folder folder;
};

static int set_up(void **state)
{
	struct fixture *f = *state = xcalloc(1, sizeof *f);
	arena_init(&f->arena);
	return locked_folder_open(&f->folder, "/tmp", &(struct err){ "" });
}

static int tear_down(void **state)
{
	struct fixture *f = *state;
	locked_folder_close(&f->folder);
	arena_done(&f->arena);
	free(f);
	return 0;
}

static void add_file(struct fixture *f, const char *path, const char *text)
{
	struct err e;
	assert_int_equal(file_write_new(path_join(&f->arena, f->folder.path, path), slice_of(text), &e), 0);
}

static struct source_files files_of_raft(struct fixture *f)
{
	const struct workspace w = { .root = f->folder.path };
	return source_files_of_lab(&f->arena, &w, registry_find("raft"), f->folder.path);
}

/* Each change as "FUNCTION:LINE NEW LINE", as it is built. */
static const struct { const char *path, *text, *changes; } samples[] = {
	{ "raft/a.py",
		"def vote(self, m):\n"
		"    \"\"\"if x: return\n"
		"self.save()\"\"\"\n"
		"    if m.term < self.term or \\\n"
		"            m.text == 'a or b':  # if (not\n"
		"        return\n"
		"    local = f(1,\n"
		"              g(2))\n"
		"    self.log('voted')\n"
		"    self.save()\n"
		"    return m.index >= self.index\n"
		"    if x := f():\n"
		"        pass\n",
		"1:4 if False or \\\n1:5 False:  # if (not\n1:10 pass\n1:11 return True\n" },
	{ "raft/a.c",
		"#define X if (a) \\\n\tsave();\n"
		"static void f(struct n *n)\n{\n"
		"\t/* if (b) */\n"
		"\tif (n->a && n->c == '(')\r\n"
		"\t\tn->term = 1;\n"
		"\tint x = n->a ? 2 :\n\t\tg(n);\n}\n"
		"struct s {\n\tLIST(int) all;\n};\n",
		"3:6 if (0)\n3:6 if (1)\n3:6 if (n->c == '(')\n3:6 if (n->a)\n3:7 ;\n" },
	{ "raft/a.go",
		"func f() {\n"
		"\tif v, ok := m[`{`]; ok {\n"
		"\t\tsave(v)\n"
		"\t}\n"
		"\tvar x struct {\n\t\tlog []int\n\t}\n}\n"
		"type disk interface {\n\tSave(x int)\n}\n",
		"1:2 if v, ok := m[`{`]; (false && (ok)) {\n1:2 if v, ok := m[`{`]; (true || (ok)) {\n"
		"1:3 if false { save(v) }\n" },
	{ "raft/a.js",
		"node.on('a', (m) => {\n"
		"  if (!seen.has(m)) return\n"
		"  seen.add(m)\n"
		"  reply({\n    a: f(1)\n  })\n})\n",
		"1:2 if (false) return\n1:2 if (true) return\n1:3 ;\n" },
	{ "raft/A.java",
		"class A {\n"
		"    boolean f(Object o) {\n"
		"        if (o instanceof Long n) {\n"
		"            this.term++;\n"
		"        }\n"
		"        return a == b && c > d;\n"
		"    }\n}\n",
		"2:4 ;\n2:6 return c > d;\n2:6 return a == b;\n" },
	{ "raft/a.rs",
		"fn f<'a>(s: &'a mut S) {\n"
		"    if let Some(x) = s.x {\n"
		"        s.save(x);\n"
		"    } else if s.term > 1 {\n"
		"        s.other()\n"
		"    }\n}\n",
		"1:3 ;\n1:4 } else if false {\n1:4 } else if true {\n" },
};

static void test_the_changes_of_each_language(void **state)
{
	struct fixture *f = *state;
	for (size_t i = 0; i < ARRAY_LEN(samples); i++)
		add_file(f, samples[i].path, samples[i].text);
	struct source_files files = files_of_raft(f);
	struct line_changes all = line_changes_find(&f->arena, &files);
	for (size_t i = 0; i < ARRAY_LEN(samples); i++) {
		const char *found = "";
		for (const struct line_change *c = all.change; c < all.change + all.probed; c++)
			if (strcmp(c->file->path, samples[i].path) == 0)
				found = arena_printf(&f->arena, "%s%d:%d %.*s\n", found, c->function + 1, c->line + 1,
					SLICE_ARG(line_trim(slice_of(c->compiled))));
		assert_string_equal(found, samples[i].changes);
	}
}

/* The changes without probes, as they are built. */
static const struct { const char *path, *text, *changes; } edits[] = {
	{ "raft/a.py",
		"LIMIT = 5 + 1\n"
		"def f(self, t):\n"
		"    self.time = max(self.time, g(t, 2)) + 1\n"
		"    late = node.now() > 'a + 1' - t\n"
		"    while t:\n"
		"        t = t - 1\n"
		"    self.node.save('time', [t, 1])  # now\n"
		"    if not node.save('a', t): return\n",
		"self.time = self.time + 1\nself.time = g(t, 2) + 1\nself.time = max(self.time, g(t, 2))\n"
		"late = node.wall() > 'a + 1' - t\nlate = node.now() >= 'a + 1' - t\n"
		"self.node.timer('time', 100, lambda: self.node.save('time', [t, 1]))  # now\n" },
	{ "raft/a.c", "void f(void)\n{\n\tx = y * 0.95 / Scale(2);\n\tdlab_save(n->d, \"x\", json);\n}\n",
		"x = y / Scale(2);\n"
		"{ void dlab_save_later(struct dlab *, const char *, struct dlab_json); "
		"dlab_save_later(n->d, \"x\", json); }\n" },
	{ "raft/a.go", "func f() {\n\tn.Save(\"at\", n.Now())\n}\n",
		"n.Timer(\"at\", 100, func() { n.Save(\"at\", n.Now()) })\nn.Save(\"at\", n.Wall())\n" },
	{ "raft/a.ts", "function f() {\n  node.save('a', Math.min(a, b))\n}\n",
		"node.timer('a', 100, () => node.save('a', Math.min(a, b)));\nnode.save('a', a)\nnode.save('a', b)\n" },
	{ "raft/A.java", "class A {\n    void f() {\n        node.save(\"a\", a);\n    }\n}\n",
		"{ Object later = a; node.timer(\"a\", 100, () -> node.save(\"a\", later)); }\n" },
	{ "raft/a.rs", "fn f() {\n    s.clock = s.clock.max(time);\n}\n", "s.clock = s.clock;\ns.clock = time;\n" },
};

static void test_calculations_clocks_and_late_saves(void **state)
{
	struct fixture *f = *state;
	for (size_t i = 0; i < ARRAY_LEN(edits); i++)
		add_file(f, edits[i].path, edits[i].text);
	struct source_files files = files_of_raft(f);
	struct line_changes all = line_changes_find(&f->arena, &files);
	for (size_t i = 0; i < ARRAY_LEN(edits); i++) {
		const char *found = "";
		for (const struct line_change *c = all.change + all.probed; c < all.change + all.n; c++)
			if (strcmp(c->file->path, edits[i].path) == 0)
				found = arena_printf(&f->arena, "%s%.*s\n", found, SLICE_ARG(line_trim(slice_of(c->compiled))));
		assert_string_equal(found, edits[i].changes);
	}
}

static void test_a_removed_body_without_braces_is_shown_as_empty(void **state)
{
	struct fixture *f = *state;
	add_file(f, "raft/a.c", "void f(void)\n{\n\tfor (;;)\n\t\tsave();\n\tsave();\n}\n");
	struct source_files files = files_of_raft(f);
	struct line_changes all = line_changes_find(&f->arena, &files);
	assert_int_equal(all.probed, 2);
	assert_string_equal(all.change[0].shown, "\t\t{}");
	assert_string_equal(all.change[1].shown, "");
}

/* Its parameters look like operands, and a probe around one of them would not build. */
static void test_a_closure_is_not_a_condition(void **state)
{
	struct fixture *f = *state;
	add_file(f, "raft/a.rs", "fn f() {\n    let is_peer = |id: &&String| *id != me && direct;\n}\n");
	struct source_files files = files_of_raft(f);
	assert_int_equal(line_changes_find(&f->arena, &files).probed, 0);
}

static const struct line_change *best_change(struct fixture *f, const char *code)
{
	add_file(f, "raft/a.py", code);
	struct source_files files = files_of_raft(f);
	struct line_changes all = line_changes_find(&f->arena, &files);
	const struct line_change *best = all.change;
	for (const struct line_change *c = all.change; c < all.change + all.n; c++)
		best = c->rank > best->rank ? c : best;
	return best;
}

static void test_a_guard_ranks_above_validation_and_sends(void **state)
{
	const struct line_change *best = best_change(*state, "def f(m):\n    if type(m) is not dict:\n        return\n"
		"    if m.term < term:\n        return\n    node.send(m)\n");
	assert_int_equal(best->line + 1, 4);
	assert_string_equal(best->shown, "    if False:");
}

static void test_one_operand_ranks_above_the_whole_condition(void **state)
{
	const struct line_change *best = best_change(*state, "def f(m):\n    if m.term < term or busy:\n        return\n");
	assert_string_equal(best->shown, "    if busy:");
}

static void test_the_files_are_the_labs_and_those_it_imports(void **state)
{
	struct fixture *f = *state;
	add_file(f, "raft/node.py", "import dlab, log\nfrom common.disk import save\n");
	const char *const others[] = { "raft/log.py", "common/disk.py", "common/unused.py", "dlab.py", "raft/dlab.py",
		"raft/test_log.py", "raft/vendor/x.py", "raft-kv/log.py", "raft/notes.txt" };
	for (size_t i = 0; i < ARRAY_LEN(others); i++)
		add_file(f, others[i], "x = 1\n");
	struct source_files files = files_of_raft(f);
	assert_int_equal(files.n, 4);
	assert_string_equal(files.file[0].path, "raft/log.py");
	assert_string_equal(files.file[1].path, "raft/node.py");
	assert_string_equal(files.file[2].path, "common/disk.py");
	assert_string_equal(files.file[3].path, "common/unused.py"); /* a folder is imported as a whole */
}

/* A file can end anywhere, and its probes must keep all of its text. */
static void test_every_prefix_of_a_file_can_be_scanned(void **state)
{
	struct fixture *f = *state;
	for (size_t i = 0; i < ARRAY_LEN(samples); i++)
		for (size_t n = 0; samples[i].text[n]; n++)
			add_file(f, arena_printf(&f->arena, "raft/%zu%s", n, path_extension(samples[i].path)),
				arena_printf(&f->arena, "%.*s", (int)n, samples[i].text));
	struct source_files files = files_of_raft(f);
	for (struct source_file *file = files.file; file < files.file + files.n; file++) {
		struct line_changes all = line_changes_find(&f->arena, &(struct source_files){ .file = file, .n = 1 });
		struct buf probed = BUF_EMPTY;
		line_changes_add_probes(&probed, &all, file);
		const char *rest = file->text;
		for (size_t i = 0; i < probed.n; i++)
			rest += *rest == probed.s[i];
		assert_string_equal(rest, "");
		buf_done(&probed);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test_setup_teardown(test_the_changes_of_each_language, set_up, tear_down),
		cmocka_unit_test_setup_teardown(test_calculations_clocks_and_late_saves, set_up, tear_down),
		cmocka_unit_test_setup_teardown(test_a_closure_is_not_a_condition, set_up, tear_down),
		cmocka_unit_test_setup_teardown(test_a_removed_body_without_braces_is_shown_as_empty, set_up, tear_down),
		cmocka_unit_test_setup_teardown(test_a_guard_ranks_above_validation_and_sends, set_up, tear_down),
		cmocka_unit_test_setup_teardown(test_one_operand_ranks_above_the_whole_condition, set_up, tear_down),
		cmocka_unit_test_setup_teardown(test_the_files_are_the_labs_and_those_it_imports, set_up, tear_down),
		cmocka_unit_test_setup_teardown(test_every_prefix_of_a_file_can_be_scanned, set_up, tear_down),
	};
	return cmocka_run_group_tests(tests, NULL, NULL);
}
