#include "quiz.h"

#include "base/text.h"

enum { LINE_COLUMNS = 400, TAB_COLUMNS = 4 };

void question_print_intro(struct buf *b, const struct question *q)
{
	text_add(b, slice_of(q->file), LINE_COLUMNS, false);
	buf_printf(b, ", line %d. %s", q->line, q->claim);
}

static void print_line(struct buf *b, char mark, const char *line, size_t indent)
{
	size_t blanks = strspn(line, " \t");
	buf_printf(b, "%c ", mark);
	for (size_t i = indent; i < blanks; i++)
		buf_printf(b, "%*s", line[i] == '\t' ? TAB_COLUMNS : 1, "");
	text_add(b, (struct slice){ line + blanks, strcspn(line + blanks, "\r\n") }, LINE_COLUMNS, false);
	buf_char(b, '\n');
}

void question_print_code(struct buf *b, const struct question *q, int rows)
{
	size_t indent = strspn(q->function, " \t");
	int lines = 0, changed = q->line - q->function_line;
	for (const char *at = q->function; (at = strchr(at, '\n')); at++)
		lines++;
	int first = changed - rows / 2 < lines - rows ? changed - rows / 2 : lines - rows;
	first = first > 2 ? first : 0;
	const char *at = q->function;
	for (int i = 0; i < lines; i++, at = strchr(at, '\n') + 1) {
		if (i == 0 || (i >= first && i <= first + rows))
			print_line(b, i == changed ? '-' : ' ', at, indent);
		else if (i == 1 || i == first + rows + 1)
			buf_str(b, "      ...\n");
		if (i == changed && *q->after)
			print_line(b, '+', q->after, indent);
	}
}

void question_print_task(struct buf *b, const struct question *q)
{
	buf_str(b, "Make it break \"");
	text_add(b, slice_of(q->rule), LINE_COLUMNS, false);
	buf_str(b, "\". Which faults or races does that take, and when?");
}
