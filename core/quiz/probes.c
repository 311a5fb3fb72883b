#include "line_change.h"

/* @ is a name that is unique to the file. @(NUMBER, FIXED, VALUE) returns VALUE, and reports if that is not FIXED. */
static const struct probe_syntax {
	const char *method, *no, *yes, *definition;
} syntaxes[SYNTAXES] = {
	[SYNTAX_PYTHON] = { "", "False", "True",
		"def @(i, fixed, value, seen=set()):\n"
		"    if i not in seen and bool(value) != fixed:\n"
		"        seen.add(i)\n"
		"        __import__('os').write(2, b'" PROBE_MARK "%d\\n' % i)\n"
		"    return value\n" },
	[SYNTAX_C] = { "", "0", "1",
		"#ifndef @_DEFINED\n#define @_DEFINED\nint dprintf(int, const char *, ...);\n"
		"static inline int @(int i, int fixed, int value) { static char seen[2000];\n"
		"if (value != fixed && !seen[i]) seen[i] = 1, dprintf(2, \"" PROBE_MARK "%d\\n\", i);\n"
		"return value; }\n#endif\n" },
	[SYNTAX_GO] = { "", "false", "true",
		"var @_seen [2000]bool\nfunc @(i int, fixed, value bool) bool {\n"
		"if value != fixed && !@_seen[i] { @_seen[i] = true; print(\"" PROBE_MARK "\", i, \"\\n\") }\n"
		"return value }\n" },
	[SYNTAX_JAVASCRIPT] = { "", "false", "true",
		"function @(i, fixed, value) {\n"
		"if (!!value !== fixed && !@[i]) { @[i] = true; console.error('" PROBE_MARK "' + i); }\n"
		"return value; }\n" },
	[SYNTAX_JAVA] = { ".at", "false", "true",
		"final class @ { static final boolean[] seen = new boolean[2000];\n"
		"static boolean at(int i, boolean fixed, boolean value) {\n"
		"if (value != fixed && !seen[i]) { seen[i] = true; System.err.println(\"" PROBE_MARK "\".concat(\n"
		"Integer.toString(i))); } return value; } }\n" },
	[SYNTAX_RUST] = { "", "false", "true",
		"fn @(i: usize, fixed: bool, value: bool) -> bool { static mut SEEN: [bool; 2000] = [false; 2000];\n"
		"unsafe { if value != fixed && !SEEN[i] { SEEN[i] = true; eprintln!(\"" PROBE_MARK "{}\", i); } }\n"
		"value }\n" },
};
static_assert(CHANGES_MAX == 2000, "the probes' arrays have this size");

static void add_definition(struct buf *b, const struct source_file *f, const char *name)
{
	buf_char(b, '\n');
	for (const char *at = syntaxes[f->syntax].definition; *at; at++)
		buf_add(b, *at == '@' ? name : at, *at == '@' ? strlen(name) : 1);
}

/* Python and C need it before its first use, but Python's imports from __future__ must come first. */
static size_t definition_offset(const struct source_file *f)
{
	size_t offset = f->syntax == SYNTAX_PYTHON || f->syntax == SYNTAX_C ? 0 : f->start[f->lines];
	for (int i = 0; i < f->lines; i++)
		if (strncmp(f->code + f->start[i], "from __future__", 15) == 0)
			offset = f->start[i + 1];
	return offset;
}

static void open_probe(struct buf *b, const struct line_change *c, size_t number, const char *name)
{
	const struct probe_syntax *x = &syntaxes[c->file->syntax];
	if (c->is_statement)
		buf_printf(b, "%s%s%s(%zu, %s, %s); ", c->file->syntax == SYNTAX_PYTHON ? "" : "{ ", name, x->method, number,
			x->no, x->yes);
	else
		buf_printf(b, "%s%s(%zu, %s, %s(", name, x->method, number, c->value ? x->yes : x->no,
			c->file->syntax == SYNTAX_C ? "!!" : "");
}

void line_changes_add_probes(struct buf *b, const struct line_changes *all, const struct source_file *f)
{
	char name[32];
	snprintf(name, sizeof name, "dlab_probe_%x", (unsigned)hash_bytes(0, f->path, strlen(f->path)));
	for (size_t at = 0, definition = definition_offset(f); at <= f->start[f->lines]; at++) {
		for (size_t i = all->n; i-- > 0;)
			if (all->change[i].to == at && all->change[i].file == f)
				buf_str(b, !all->change[i].is_statement ? "))" : f->syntax == SYNTAX_PYTHON ? "" : " }");
		if (at == definition)
			add_definition(b, f, name);
		for (size_t i = 0; i < all->n; i++)
			if (all->change[i].from == at && all->change[i].file == f)
				open_probe(b, &all->change[i], i, name);
		buf_add(b, f->text + at, f->text[at] != '\0');
	}
}
