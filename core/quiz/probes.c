#include "line_change.h"

static void add_definition(struct buf *b, const struct source_file *f, const char *name)
{
	buf_char(b, '\n');
	for (const char *at = f->syntax->probe; *at; at++)
		buf_add(b, *at == '@' ? name : at, *at == '@' ? strlen(name) : 1);
}

/* Python's imports from __future__ must precede it. */
static size_t definition_offset(const struct source_file *f)
{
	size_t offset = f->syntax->defines_first ? 0 : f->start[f->lines];
	for (int i = 0; i < f->lines; i++)
		if (strncmp(f->code + f->start[i], "from __future__", 15) == 0)
			offset = f->start[i + 1];
	return offset;
}

static void open_probe(struct buf *b, const struct line_change *c, size_t number, const char *name)
{
	const struct syntax *x = c->file->syntax;
	if (c->is_statement && !x->is_indented)
		buf_str(b, "{ ");
	buf_printf(b, "%s%s(%zu, ", name, x->probe_method ? x->probe_method : "", number);
	if (c->is_statement)
		buf_printf(b, "%s, %s); ", x->no, x->yes);
	else
		buf_printf(b, "%s, %s(", c->value ? x->yes : x->no, x->to_boolean ? x->to_boolean : "");
}

void line_changes_add_probes(struct buf *b, const struct line_changes *all, const struct source_file *f)
{
	char name[32];
	snprintf(name, sizeof name, "dlab_probe_%x", (unsigned)hash_bytes(0, f->path, strlen(f->path)));
	const char *statement_end = f->syntax->is_indented ? "" : " }";
	for (size_t at = 0, definition = definition_offset(f); at <= f->start[f->lines]; at++) {
		for (size_t i = all->probed; i-- > 0;)
			if (all->change[i].to == at && all->change[i].file == f)
				buf_str(b, all->change[i].is_statement ? statement_end : "))");
		if (at == definition)
			add_definition(b, f, name);
		for (size_t i = 0; i < all->probed; i++)
			if (all->change[i].from == at && all->change[i].file == f)
				open_probe(b, &all->change[i], i, name);
		buf_add(b, f->text + at, f->text[at] != '\0');
	}
}
