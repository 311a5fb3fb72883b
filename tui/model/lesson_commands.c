#include "lesson_commands.h"

#include <limits.h>
#include <stdlib.h>

#include "base/compare.h"
#include "base/markdown.h"
#include "learner/lessons/guide.h"
#include "learner/lessons/lesson_view.h"
#include "lesson.h"

#define INDENT "    "
#define PROMPT "$ "
#define INLINE_COMMAND "`dlab "

enum { BLOCKS_MAX = 64 };

/* A paragraph, or a block of code. */
struct block {
	struct slice text;
	struct buf commands; /* owned; printed */
	struct buf whole;    /* owned; printed; empty for code */
	bool is_whole;       /* which of the two is shown */
};

/* Takes the lines up to a blank one, and the blank lines after them. */
static struct slice take_block(struct slice *text)
{
	struct slice block = { text->s, 0 };
	for (bool fenced = false; text->n && (fenced || *text->s != '\n');)
		block.n += guide_take_line(text, &fenced).n;
	while (slice_starts_with(*text, "\n"))
		*text = (struct slice){ text->s + 1, text->n - 1 };
	return block;
}

/* --- choosing the passage --- */

static bool is_exercise(struct slice passage)
{
	return slice_starts_with(passage, "**See it.**") || slice_starts_with(passage, "**Guess.**") ||
		slice_starts_with(passage, "### Break it\n");
}

static bool begins_passage(struct slice text)
{
	return slice_starts_with(text, "#") || slice_starts_with(text, "**Answer.**") ||
		slice_starts_with(text, "`" LESSON_ANSWER_KEY) || is_exercise(text);
}

static struct slice take_passage(struct slice *text)
{
	struct slice all = *text;
	do
		take_block(text);
	while (text->n && (!begins_passage(*text) || (slice_starts_with(all, "**See it.**") &&
			slice_starts_with(*text, "**Guess.**"))));
	return (struct slice){ all.s, all.n - text->n };
}

/* The number of printed lines before a place in the window's text. */
static int line_of(const struct lesson_window *w, const char *at)
{
	struct buf before = BUF_EMPTY;
	markdown_print(&before, (struct slice){ w->text.s, (size_t)(at - w->text.s) }, &w->style, w->style.width);
	int lines = lesson_count_lines(&before);
	buf_done(&before);
	return lines;
}

/* The lowest is chosen, and INT_MAX never is. */
static int rank(const struct lesson_window *w, struct slice passage)
{
	if (!is_exercise(passage) && !slice_find(passage, INLINE_COMMAND) && !slice_find(passage, INDENT "dlab "))
		return INT_MAX;
	int above = w->top - (line_of(w, passage.s + passage.n) - 1);
	int below = line_of(w, passage.s) + 1 - (w->top + w->height - 1);
	int distance = above > below ? above : below;
	if (distance <= 0)
		return is_exercise(passage) ? 0 : 1;
	return is_exercise(passage) ? 1 + distance : INT_MAX;
}

static struct slice choose_passage(const struct lesson_window *w)
{
	struct slice chosen = SLICE_NONE;
	int best = INT_MAX;
	for (struct slice rest = w->text; rest.n && best > 0;) {
		struct slice passage = take_passage(&rest);
		int its = rank(w, passage);
		chosen = its < best ? passage : chosen;
		best = its < best ? its : best;
	}
	return chosen;
}

/* --- fitting it --- */

/* A command that is wider than the screen is printed as inline code, which wraps. */
static void print_command(struct buf *b, struct slice command, const struct style *s)
{
	struct buf source = BUF_EMPTY;
	bool fits = command.n <= (size_t)s->width;
	buf_str(&source, fits ? INDENT : "`` ");
	for (size_t i = 0; i < command.n; i++)
		buf_add(&source, command.s[i] == '\n' ? " " : command.s + i, 1);
	buf_str(&source, fits ? "\n" : " ``\n");
	markdown_print(b, buf_as_slice(&source), s, s->width);
	buf_done(&source);
}

/* Of the lines that start with `prefix`. */
static void print_command_lines(struct buf *b, struct slice text, const char *prefix, const struct style *s)
{
	size_t skip = strlen(prefix);
	for (bool fenced = false; text.n;) {
		struct slice line = guide_take_line(&text, &fenced);
		if (slice_starts_with(line, prefix))
			print_command(b, (struct slice){ line.s + skip, line.n - skip - slice_ends_with(line, "\n") }, s);
	}
}

static void print_inline_commands(struct buf *b, struct slice text, const struct style *s)
{
	const char *end = text.s + text.n;
	for (const char *open; (open = slice_find(text, INLINE_COMMAND));) {
		const char *close = memchr(open + 1, '`', (size_t)(end - open - 1));
		if (!close)
			return;
		print_command(b, (struct slice){ open + 1, (size_t)(close - open - 1) }, s);
		text = (struct slice){ close + 1, (size_t)(end - close - 1) };
	}
}

static bool is_code(struct slice block)
{
	return slice_starts_with(block, INDENT) || slice_starts_with(block, "```");
}

static struct block read_block(struct slice text, const struct style *s)
{
	struct block block = { .text = text };
	if (is_code(text)) {
		print_command_lines(&block.commands, text, slice_starts_with(text, INDENT) ? INDENT : PROMPT, s);
	} else {
		print_inline_commands(&block.commands, text, s);
		markdown_print(&block.whole, text, s, s->width);
	}
	return block;
}

static const struct buf *shown(const struct block *block)
{
	return block->is_whole ? &block->whole : &block->commands;
}

static int count_rows(const struct block *blocks, int n)
{
	int rows = 0;
	for (int i = 0; i < n; i++)
		rows += lesson_count_lines(shown(&blocks[i]));
	return rows;
}

/* The paragraphs that contain or introduce commands come first, and headings last. */
static void add_prose(struct block *blocks, int n, int rows)
{
	for (int turn = 0; turn < 3; turn++)
		for (int i = 0; i < n; i++) {
			bool has_commands = blocks[i].commands.n || (i + 1 < n && is_code(blocks[i + 1].text));
			int its_turn = slice_starts_with(blocks[i].text, "#") ? 2 : !has_commands;
			if (its_turn != turn || !blocks[i].whole.n)
				continue;
			blocks[i].is_whole = true;
			blocks[i].is_whole = count_rows(blocks, n) <= rows;
		}
}

static void print_blocks(struct buf *b, const struct block *blocks, int n, const struct style *s, int rows)
{
	struct buf all = BUF_EMPTY;
	for (int i = 0; i < n; i++)
		buf_slice(&all, buf_as_slice(shown(&blocks[i])));
	bool is_cut = lesson_count_lines(&all) > rows;
	int left = rows - is_cut;
	for (size_t i = 0; i < all.n && left > 0; left -= all.s[i++] == '\n')
		buf_char(b, all.s[i]);
	if (is_cut && rows > 0)
		buf_printf(b, "%s(more in the lesson)%s\n", s->dim, s->off);
	buf_done(&all);
}

void lesson_commands_print(struct buf *b, const struct lesson_window *w, const struct style *s, int rows)
{
	struct block blocks[BLOCKS_MAX];
	int n = 0, first = 0;
	for (struct slice rest = choose_passage(w); rest.n && n < BLOCKS_MAX;)
		blocks[n++] = read_block(take_block(&rest), s);
	while (first + 1 < n && count_rows(blocks + first, n - first) > rows &&
		line_of(w, blocks[first + 1].text.s) <= w->top) /* the reader has scrolled past it */
		first++;
	add_prose(blocks + first, n - first, rows);
	print_blocks(b, blocks + first, n - first, s, rows);
	for (int i = 0; i < n; i++) {
		buf_done(&blocks[i].commands);
		buf_done(&blocks[i].whole);
	}
}
