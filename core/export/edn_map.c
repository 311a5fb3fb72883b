#include "export_edn.h"

#include <stdio.h>

struct edn_map edn_map_open(struct buf *b)
{
	buf_char(b, '{');
	const char *line_end = memrchr(b->s, '\n', b->n);
	return (struct edn_map){ .out = b, .indent = (int)(line_end ? b->s + b->n - line_end - 1 : (ptrdiff_t)b->n) };
}

struct buf *edn_map_key(struct edn_map *m, const char *name)
{
	if (m->has_entries && m->one_line)
		buf_str(m->out, ", ");
	else if (m->has_entries)
		buf_printf(m->out, ",\n%*s", m->indent, "");
	m->has_entries = true;
	buf_printf(m->out, ":%s ", name);
	return m->out;
}

void edn_map_count(struct edn_map *m, const char *name, size_t count)
{
	buf_printf(edn_map_key(m, name), "%zu", count);
}

void edn_map_float(struct edn_map *m, const char *name, double value)
{
	char digits[32];
	snprintf(digits, sizeof digits, "%.8g", value);
	buf_printf(edn_map_key(m, name), "%s%s", digits, strpbrk(digits, ".e") ? "" : ".0");
}

void edn_map_close(struct edn_map *m)
{
	buf_char(m->out, '}');
}
