#include "verdict_layout.h"

#include <limits.h>
#include <stdlib.h>

#include "base/shorten.h"
#include "base/text.h"

enum {
	INDENT = 4, LABEL_COLUMNS = 10, PLACE_COLUMNS_MAX = 48, GAP = 2,
	NARROW_COLUMNS = 56, NARROW_INDENT = 2, /* a narrow pane has no room for a column of labels */
	COLUMNS_MIN = 20, COLUMNS_MAX = 1000
};

struct verdict_layout verdict_layout_of(const struct style *s)
{
	struct verdict_layout l = { .style = s, .columns = s->width, .indent = INDENT, .keeps_lines = !s->terminal };
	const char *variable = getenv("COLUMNS");
	int64_t n;
	if (!s->terminal && variable && slice_int(slice_of(variable), &n) && n >= COLUMNS_MIN && n <= COLUMNS_MAX) {
		l.columns = (int)n;
		l.keeps_lines = false;
	}
	return l;
}

struct verdict_layout verdict_layout_pane(const struct style *s)
{
	return (struct verdict_layout){ .style = s, .columns = s->width };
}

/* --- rows --- */

struct paragraph {
	struct buf out;
	int columns, hanging; /* `hanging` is the indentation of all rows but the first */
	int used;             /* columns of the current row */
	int rows, rows_max;
	bool keeps_lines;
};

static void begin_row(struct paragraph *p, bool continues_line)
{
	if (p->rows++ == 0)
		return;
	if (continues_line && p->keeps_lines)
		buf_char(&p->out, ' ');
	else
		buf_printf(&p->out, "\n%*s", p->hanging, "");
	p->used = p->hanging;
}

/* The last row ends in "..." if anything is left out. */
static void add_last_row(struct paragraph *p, struct slice rest, bool more_follows)
{
	struct buf text = BUF_EMPTY;
	buf_printf(&text, "%.*s%s", SLICE_ARG(rest), more_follows ? " ..." : "");
	int room = p->columns - p->used;
	p->used += (int)shorten_add(&p->out, buf_as_slice(&text), room > 0 ? (size_t)room : 1, false);
	buf_done(&text);
}

static void add_line(struct paragraph *p, struct slice line, bool more_follows)
{
	struct buf clean = BUF_EMPTY;
	for (size_t from = 0, to = 0; to <= line.n; to++)
		if (to == line.n || line.s[to] == '\t') {
			text_add(&clean, (struct slice){ line.s + from, to - from }, SIZE_MAX, false);
			buf_str(&clean, to < line.n ? "  " : "");
			from = to + 1;
		}
	struct slice rest = slice_of(buf_cstr(&clean));
	for (bool first = true, at_space = false; (first || rest.n) && p->rows < p->rows_max; first = false) {
		begin_row(p, !first);
		if (!first && !at_space && p->keeps_lines)
			p->out.n--;
		if (p->rows == p->rows_max) {
			add_last_row(p, rest, more_follows);
			break;
		}
		struct slice row = wrap_take_row(&rest, p->columns - p->used);
		at_space = row.s + row.n != rest.s;
		buf_slice(&p->out, row);
		p->used += (int)text_columns(row);
	}
	buf_done(&clean);
}

static void add_lines(struct paragraph *p, const char *text)
{
	while (*text && p->rows < p->rows_max) {
		struct slice line = { text, strcspn(text, "\n") };
		text += line.n + (text[line.n] == '\n');
		add_line(p, line, *text);
	}
}

static int finish(struct buf *b, struct paragraph *p)
{
	if (b)
		buf_printf(b, "%s\n", buf_cstr(&p->out));
	buf_done(&p->out);
	return p->rows;
}

/* --- fields --- */

static struct paragraph begin_field(const struct verdict_layout *l, const char *label, int rows_max)
{
	bool is_narrow = l->columns < NARROW_COLUMNS;
	struct paragraph p = { .columns = l->columns, .rows_max = rows_max, .keeps_lines = l->keeps_lines,
		.hanging = l->indent + (is_narrow ? NARROW_INDENT : LABEL_COLUMNS) };
	buf_printf(&p.out, "%*s%s", l->indent, "", l->style->dim);
	p.used = l->indent + (int)text_add(&p.out, slice_of(label), SIZE_MAX, false);
	int gap = p.used < p.hanging ? p.hanging - p.used : GAP;
	buf_printf(&p.out, "%s%*s", l->style->off, gap, "");
	p.used += gap;
	return p;
}

int verdict_add_field(struct buf *b, const struct verdict_layout *l, const char *label, const char *text, int rows_max)
{
	if (!text || !*text || rows_max < 1)
		return 0;
	struct paragraph p = begin_field(l, label, rows_max);
	add_lines(&p, text);
	return finish(b, &p);
}

int verdict_add_command(struct buf *b, const struct verdict_layout *l, const char *label, const char *command)
{
	if (!command || !*command)
		return 0;
	struct paragraph p = begin_field(l, label, INT_MAX);
	for (const char *next; *command; command = next) {
		next = strstr(command + 1, " --");
		if (!next || memchr(command, '\'', (size_t)(next - command))) /* spaces inside quotes would change it */
			next = strchr(command, '\0');
		struct slice option = { command, (size_t)(next - command) };
		int room = l->columns - p.used % l->columns, needed = (int)text_columns(option);
		if (l->style->terminal && *command == ' ' && needed > room && needed < l->columns - p.hanging) {
			buf_printf(&p.out, "%*s", room + p.hanging - 1, "");
			p.used += room + p.hanging - 1;
		}
		p.used += (int)text_add(&p.out, option, SIZE_MAX, false);
	}
	p.rows = (p.used + l->columns - 1) / l->columns;
	return finish(b, &p);
}

/* --- events --- */

struct slice place_file(const char *place)
{
	const char *file = strchr(place, ' ') ? strchr(place, ' ') + 1 : place;
	return (struct slice){ file, strcspn(file, ":") };
}

static bool has_room_for(const struct paragraph *p, const char *place)
{
	return p->used + GAP + columns_in(place) <= p->columns;
}

/* A place that is too wide for a row of its own loses its function. */
static void add_place(struct paragraph *p, const struct style *s, const char *place)
{
	struct buf clean = BUF_EMPTY;
	if (columns_in(place) > PLACE_COLUMNS_MAX || p->hanging + columns_in(place) > p->columns)
		place = place_file(place).s;
	int columns = (int)text_add(&clean, slice_of(place), PLACE_COLUMNS_MAX, false);
	if (!has_room_for(p, buf_cstr(&clean)))
		begin_row(p, false);
	int gap = p->columns - p->used - columns;
	buf_printf(&p->out, "%*s%s%s%s", gap > 0 ? gap : 0, "", s->blue, buf_cstr(&clean), s->off);
	buf_done(&clean);
}

/* The longest of "on_vote raft.py:21", "on_vote:21" and ":21" that fits. Only the function is worth another row. */
static void fit_place(struct paragraph *p, const struct style *s, const struct verdict_event *e)
{
	struct slice file = place_file(e->place);
	const char *number = file.s + file.n, *shortest = e->file_is_known ? number : file.s;
	char *brief = xasprintf("%.*s%s", file.s > e->place ? (int)(file.s - e->place) - 1 : 0, e->place, number);
	if (!has_room_for(p, e->place) && e->file_is_known && has_room_for(p, brief))
		add_place(p, s, brief);
	else if (has_room_for(p, e->place) || p->rows < p->rows_max)
		add_place(p, s, e->place);
	else if (has_room_for(p, shortest))
		add_place(p, s, shortest);
	free(brief);
}

static void add_claim(struct paragraph *p, const char *colour, const char *off, const char *claim)
{
	struct buf clean = BUF_EMPTY;
	int room = p->columns - p->hanging - (int)strlen("[]");
	int columns = (int)(shorten_add(&clean, slice_of(claim), room > 0 ? (size_t)room : 1, false) + strlen("[]"));
	int gap = p->rows ? GAP : 0;
	p->rows += !p->rows;
	if (p->used + gap + columns > p->columns) {
		begin_row(p, true);
	} else {
		buf_printf(&p->out, "%*s", gap, "");
		p->used += gap;
	}
	buf_printf(&p->out, "%s[%s]%s", colour, buf_cstr(&clean), off);
	p->used += columns;
	buf_done(&clean);
}

int verdict_add_event(struct buf *b, const struct verdict_layout *l, struct verdict_event e, int rows_max)
{
	int indent = l->indent > GAP ? l->indent - GAP : 0, used = indent + (int)strlen(e.head);
	bool has_claim = e.claim && *e.claim;
	if (!(*e.text || has_claim) || rows_max < 1)
		return 0;
	struct paragraph p = { .columns = l->columns, .used = used, .rows_max = rows_max, .keeps_lines = l->keeps_lines,
		.hanging = l->columns < NARROW_COLUMNS ? indent + NARROW_INDENT : used + 1 };
	buf_printf(&p.out, "%*s%s%s%s", indent, "", *e.head == '>' ? l->style->bold : l->style->dim, e.head, l->style->off);
	add_lines(&p, e.text);
	if (has_claim)
		add_claim(&p, *e.head == '>' ? l->style->red : l->style->bold, l->style->off, e.claim);
	if (e.place)
		fit_place(&p, l->style, &e);
	return finish(b, &p);
}
