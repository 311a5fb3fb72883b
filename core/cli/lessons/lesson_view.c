#include "lesson_view.h"

#include <stdlib.h>

#include "catalogue.h"
#include "course_lesson.h"
#include "course_view.h"
#include "files.h"
#include "guide.h"
#include "lesson_language.h"
#include "workspace.h"

#define BREAK_IT "### Break it\n"
#define GUESS "**Guess.**"

enum { FIGURE_MAX = 1 << 16 };

static bool starts(struct slice text, const char *with)
{
	return text.n >= strlen(with) && memcmp(text.s, with, strlen(with)) == 0;
}

/* The text from the first occurrence of `needle` on; empty if there is none. */
static struct slice from(struct slice text, const char *needle)
{
	const char *at = text.n ? memmem(text.s, text.n, needle, strlen(needle)) : NULL;
	return at ? (struct slice){ at, (size_t)(text.s + text.n - at) } : SLICE_NONE;
}

static struct slice skip(struct slice text, size_t n)
{
	return (struct slice){ text.s + n, text.n - n };
}

/* Takes the next line, with its newline. `fenced` tracks whether it is in a code block. */
static struct slice take_line(struct slice *text, bool *fenced)
{
	struct slice rest = from(*text, "\n");
	struct slice line = { text->s, text->n - rest.n + (rest.n > 0) };
	*text = skip(*text, line.n);
	*fenced ^= starts(line, "```");
	return line;
}

struct lesson_view lesson_view_here(void)
{
	struct lesson_view view = { .language = lesson_language_here() };
	struct workspace w;
	if (workspace_open(&w, &(struct err){ "" }) == 0) {
		view.challenge = workspace_is_challenge(w.doc);
		workspace_close(&w);
	}
	return view;
}

/* "log" of "## Part 2, log: one log"; empty for other headings. */
static struct slice part_named(struct slice heading)
{
	struct slice name = starts(heading, "## Part ") ? from(heading, ", ") : SLICE_NONE, rest = from(name, ":");
	return rest.n ? (struct slice){ name.s + strlen(", "), name.n - rest.n - strlen(", ") } : SLICE_NONE;
}

static void add_shown_sections(struct buf *out, struct slice text, const struct lab *lab, bool challenge)
{
	struct slice part = SLICE_NONE;
	bool fenced = false, hidden = false;
	if (starts(text, "# "))
		buf_slice(out, take_line(&text, &fenced));
	size_t before_note = out->n;
	course_lesson_note(lab, out);
	buf_str(out, out->n > before_note && !starts(text, "\n") ? "\n" : "");
	while (text.n) {
		struct slice line = take_line(&text, &fenced);
		if (!fenced && starts(line, "## "))
			part = part_named(line);
		if (!fenced && (starts(line, "## ") || starts(line, "### "))) {
			bool is_steps = slice_is(line, "### One way to build it\n") || slice_is(line, BREAK_IT);
			hidden = course_omits_part(lab, part) || (is_steps && (challenge || course_requires_challenge(lab, part)));
		}
		if (!hidden)
			buf_slice(out, line);
	}
}

int lesson_source(const struct lab *lab, const struct lesson_view *view, struct buf *out, struct err *e)
{
	struct buf all = BUF_EMPTY, python = BUF_EMPTY, text = BUF_EMPTY;
	int rc = guide_of_lab(lab, &all, e);
	lesson_select_asides(buf_cstr(&all), view->language, &python);
	buf_done(&all);
	lesson_translate(buf_as_slice(&python), lab, view->language, &text);
	buf_done(&python);
	if (rc == 0)
		add_shown_sections(out, buf_as_slice(&text), lab, view->challenge);
	buf_done(&text);
	return rc;
}

/* --- answers --- */

/* If the text starts with an answer, takes it, and sets `body` to what is between its tags. */
static bool take_answer(struct slice *text, struct slice *body)
{
	if (!starts(*text, LESSON_ANSWER_OPEN))
		return false;
	struct slice inside = skip(*text, strlen(LESSON_ANSWER_OPEN)), end = from(inside, "\n" LESSON_ANSWER_CLOSE);
	if (!end.n)
		return false;
	*body = (struct slice){ inside.s, inside.n - end.n };
	*text = skip(end, strlen("\n" LESSON_ANSWER_CLOSE));
	return true;
}

static void add_answer(struct buf *out, struct slice body)
{
	buf_printf(out, "**Answer.**%s", starts(body, "\n") ? "" : "\n");
	buf_slice(out, body);
}

bool lesson_answer(struct slice part, enum lesson_question which, struct buf *out)
{
	struct slice question = from(part, which == LESSON_GUESS ? GUESS : BREAK_IT), body;
	struct slice answer = from(question, LESSON_ANSWER_OPEN);
	question.n -= answer.n;
	if (from(question, "\n### ").n || !take_answer(&answer, &body))
		return false;
	buf_slice(out, question);
	add_answer(out, body);
	return true;
}

/* --- figures --- */

/* For a line "![Caption.](figures/NAME.svg)", adds figures/NAME.txt and the caption. */
static bool add_figure(struct buf *out, struct slice line, const char *folder)
{
	struct slice link = starts(line, "![") ? from(line, "](figures/") : SLICE_NONE, ending = from(link, ".svg)");
	if (!ending.n || !folder)
		return false;
	struct buf drawing = BUF_EMPTY;
	char *name = xasprintf("%.*s.txt", (int)(link.n - ending.n - strlen("](")), link.s + strlen("]("));
	char *path = course_lesson_file(name);
	path = path ? path : xasprintf("%s/%s", folder, name);
	free(name);
	if (file_read(path, FIGURE_MAX, &drawing, &(struct err){ "" }) == 0)
		buf_printf(out, "```\n%s```\n\n", buf_cstr(&drawing));
	buf_printf(out, "**Figure.** %.*s\n", (int)(line.n - link.n - strlen("![")), line.s + strlen("!["));
	free(path);
	buf_done(&drawing);
	return true;
}

/* --- the terminal --- */

static void add_for_terminal(struct buf *out, struct slice text, const struct lab *lab, const char *folder,
	const struct lesson_view *view)
{
	uint64_t revealed = view->revealed;
	struct slice part = SLICE_NONE, body;
	bool fenced = false, in_break_it = false;
	while (text.n) {
		if (!fenced && take_answer(&text, &body)) {
			bool keyed = view->keyed_part && slice_is(part, view->keyed_part), shown = keyed && (revealed & 1);
			revealed >>= keyed;
			if (view->answers || !part.n || shown)
				add_answer(out, body);
			else if (keyed)
				buf_str(out, "`" LESSON_ANSWER_KEY "`\n");
			else
				buf_printf(out, "For the answer: `dlab guide %s %.*s --answer %s`\n", lab->id, SLICE_ARG(part),
					in_break_it ? "break" : "guess");
			continue;
		}
		struct slice line = take_line(&text, &fenced);
		if (!fenced && starts(line, "## "))
			part = part_named(line);
		if (!fenced && starts(line, "##"))
			in_break_it = slice_is(line, BREAK_IT);
		if (fenced || !add_figure(out, line, folder))
			buf_slice(out, line);
	}
}

int lesson_for_terminal(const struct lab *lab, const struct lesson_view *view, struct buf *out, struct err *e)
{
	struct buf text = BUF_EMPTY;
	char *home = lesson_source(lab, view, &text, e) == 0 ? dlab_home(e) : NULL;
	char *folder = home ? catalogue_folder(home, lab->id) : NULL;
	int rc = home ? 0 : -1;
	if (rc == 0)
		add_for_terminal(out, buf_as_slice(&text), lab, folder, view);
	free(folder);
	free(home);
	buf_done(&text);
	return rc;
}
