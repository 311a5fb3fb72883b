/* template.c - fills in line by line; what a line has become is broken where it is too long. */
#include "template.h"

#include "base/slice_split.h"

enum { TAB = 8 };

struct scope {
	const struct blank *blanks;
	const struct scope *outer;
};

/* The blank that a text begins with, and how long its mark is; NULL: none. */
static const struct blank *blank_at(struct slice text, const struct scope *s, size_t *n)
{
	const char *end = text.n > 1 && *text.s == '@' ? memchr(text.s + 1, '@', text.n - 1) : NULL;
	struct slice name = { text.s + 1, end ? (size_t)(end - text.s - 1) : 0 };
	*n = name.n + 2;
	for (; end && s; s = s->outer)
		for (const struct blank *b = s->blanks; b->name; b++)
			if (slice_is(name, b->name))
				return b;
	return NULL;
}

/* --- lines --- */

/* How a comment goes on in its next line, and how long its lines are: 79 in Python (PEP 8). */
struct comment {
	const char *opens, *goes_on;
	size_t width;
};

static const struct comment *comment_of(const char *text)
{
	static const struct comment comments[] = {
		{ "# ", "# ", 79 }, { "\"\"\"", "", 79 }, { "// ", "// ", 100 }, { "/* ", " * ", 100 }, { "* ", "* ", 100 },
	};
	for (size_t i = 0; i < ARRAY_LEN(comments); i++)
		if (strncmp(text, comments[i].opens, strlen(comments[i].opens)) == 0)
			return &comments[i];
	return NULL;
}

/* How much of a text stands in one line: to its end, or to the last word that fits. The end of a comment is no word. */
static size_t fitting(const char *text, size_t room)
{
	size_t n = strcspn(text, "\n"), best = 0;
	if (n <= room)
		return n;
	for (size_t i = 1; i < n && (i <= room || !best); i++)
		if (text[i] == ' ' && strncmp(text + i, " */", 3) != 0)
			best = i;
	return best ? best : n;
}

/* Writes a line of the template as the lines that it has become. */
static void add_broken(struct buf *out, const char *line)
{
	size_t indent = strspn(line, "\t ");
	const char *text = line + indent;
	const struct comment *c = comment_of(text);
	size_t begin = c ? strlen(c->goes_on) : 0, room = c ? c->width : 0;
	for (size_t i = 0; i < indent; i++)
		room -= line[i] == '\t' ? TAB : 1;
	for (bool first = true;; first = false) {
		size_t n = c ? fitting(text, first ? room : room - begin) : strcspn(text, "\n");
		size_t begins = first || !begin ? 0 : n ? begin : begin - 1; /* no space at the end of an empty line */
		buf_add(out, line, n || begins ? indent : 0);
		buf_add(out, c ? c->goes_on : "", begins);
		buf_add(out, text, n);
		buf_char(out, '\n');
		if (!text[n])
			return;
		text += n + 1;
	}
}

static void add_line(struct buf *out, struct slice line, const struct scope *s)
{
	struct buf b = BUF_EMPTY;
	bool left_out = false;
	for (size_t i = 0, n; i < line.n; i += n) {
		const struct blank *blank = blank_at((struct slice){ line.s + i, line.n - i }, s, &n);
		left_out |= blank && !blank->value;
		if (blank && blank->value)
			buf_str(&b, blank->value);
		else if (!blank)
			buf_add(&b, line.s + i, n = 1);
	}
	if (!left_out)
		add_broken(out, buf_cstr(&b));
	buf_done(&b);
}

/* --- blocks --- */

static bool is_mark(struct slice line)
{
	return line.n > 2 && line.s[0] == '@' && strspn(line.s + 1, "ABCDEFGHIJKLMNOPQRSTUVWXYZ") == line.n - 2 &&
		line.s[line.n - 1] == '@';
}

/* All up to the @END@ of this block. */
static struct slice take_block(struct slice *text)
{
	struct slice block = { text->s, 0 };
	for (int depth = 1; text->n;) {
		struct slice line = slice_take_line(text);
		depth += slice_is(line, "@END@") ? -1 : is_mark(line);
		if (depth == 0)
			break;
		block.n = (size_t)(text->s - block.s);
	}
	return block;
}

static void fill(struct buf *out, struct slice text, const struct scope *s)
{
	while (text.n) {
		size_t n;
		struct slice line = slice_take_line(&text);
		if (!is_mark(line)) {
			add_line(out, line, s);
			continue;
		}
		const struct blank *b = blank_at(line, s, &n);
		struct slice block = take_block(&text);
		assert(b && b->each); /* the templates are ours */
		for (const struct blank *const *each = b->each; *each; each++)
			fill(out, block, &(struct scope){ *each, s });
	}
}

void template_fill(struct buf *out, struct slice text, const struct blank *blanks)
{
	fill(out, text, &(struct scope){ blanks, NULL });
}

char *template_line(const char *text, const struct blank *blanks)
{
	struct buf b = BUF_EMPTY;
	add_line(&b, slice_of(text), &(struct scope){ blanks, NULL });
	b.s[b.n - 1] = '\0';
	return b.s;
}
