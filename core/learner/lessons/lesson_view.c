#include "lesson_view.h"

#include <stdlib.h>

#include "base/compare.h"
#include "base/files.h"
#include "base/slice_split.h"
#include "base/workspace.h"
#include "course/course_lesson.h"
#include "course/course_view.h"
#include "learner/catalogue/catalogue.h"
#include "learner/workspace/lesson_language.h"
#include "guide.h"

#define BREAK_IT "### Break it\n"
#define GUESS "**Guess.**"
#define SIZE_IN_PYTHON "**Size.** About "
#define FOLD_START "<details>\n<summary>"

enum { FIGURE_MAX = 1 << 16 };

/* The text from the first occurrence of `needle` on; empty if there is none. */
static struct slice from(struct slice text, const char *needle)
{
	const char *at = text.n ? memmem(text.s, text.n, needle, strlen(needle)) : NULL;
	return at ? (struct slice){ at, (size_t)(text.s + text.n - at) } : SLICE_NONE;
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

/* A part's size is counted in its Python solution, and says little about a node in another language. */
static bool is_foreign_size(struct slice line, const struct language *language)
{
	return language && strcmp(language->folder, "python") != 0 && slice_starts_with(line, SIZE_IN_PYTHON) &&
		from(line, " lines of Python.").n;
}

static void add_shown_sections(struct buf *out, struct slice text, const struct lab *lab,
	const struct lesson_view *view)
{
	struct slice part = SLICE_NONE;
	bool fenced = false, hidden = false, in_protocol = false;
	if (slice_starts_with(text, "# "))
		buf_slice(out, guide_take_line(&text, &fenced));
	size_t before_note = out->n;
	course_lesson_note(lab, out);
	buf_str(out, out->n > before_note && !slice_starts_with(text, "\n") ? "\n" : "");
	while (text.n) {
		struct slice line = guide_take_line(&text, &fenced);
		if (!fenced && slice_starts_with(line, "## ")) {
			part = guide_part_named(line);
			in_protocol = slice_is(line, "## " LESSON_PROTOCOL "\n");
		}
		if (!fenced && (slice_starts_with(line, "## ") || slice_starts_with(line, "### "))) {
			bool is_steps = in_protocol || slice_is(line, "### " LESSON_STEPS "\n") || slice_is(line, BREAK_IT);
			hidden = course_omits_part(lab, part) ||
				(is_steps && (view->challenge || course_requires_challenge(lab, part)));
		}
		if (is_foreign_size(line, view->language))
			text = slice_skip(text, slice_starts_with(text, "\n"));
		else if (!hidden)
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
		add_shown_sections(out, buf_as_slice(&text), lab, view);
	buf_done(&text);
	return rc;
}

/* --- answers --- */

/* If the text starts with an answer, takes it, and sets `body` to what is between its tags. */
static bool take_answer(struct slice *text, struct slice *body)
{
	if (!slice_starts_with(*text, LESSON_ANSWER_OPEN))
		return false;
	struct slice inside = slice_skip(*text, strlen(LESSON_ANSWER_OPEN)), end = from(inside, "\n" LESSON_ANSWER_CLOSE);
	if (!end.n)
		return false;
	*body = (struct slice){ inside.s, inside.n - end.n };
	*text = slice_skip(end, strlen("\n" LESSON_ANSWER_CLOSE));
	return true;
}

static void add_answer(struct buf *out, struct slice body)
{
	buf_printf(out, "**Answer.**%s", slice_starts_with(body, "\n") ? "" : "\n");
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

/* --- folds --- */

struct fold {
	struct slice title, body, rest; /* `rest` follows the closing tag */
};

static bool is_fold_end(struct slice line)
{
	return slice_is(line, "</details>\n") || slice_is(line, "</details>");
}

/* Whether the text starts with a fold. One that does not end within its section is ordinary text. */
static bool read_fold(struct slice text, struct fold *f)
{
	bool fenced = false;
	if (!slice_starts_with(text, FOLD_START) || slice_starts_with(text, LESSON_ANSWER_OPEN))
		return false;
	text = slice_skip(text, strlen(FOLD_START));
	f->title = guide_take_line(&text, &fenced);
	size_t tag = from(f->title, "</summary>\n").n;
	f->title.n -= tag;
	f->body = (struct slice){ text.s, 0 };
	for (int depth = 1; tag && f->title.n && text.n;) {
		struct slice line = guide_take_line(&text, &fenced);
		if (!fenced && slice_starts_with(line, "## "))
			break;
		depth += fenced ? 0 : slice_is(line, "<details>\n") - is_fold_end(line);
		f->rest = text;
		if (depth == 0)
			return true;
		f->body.n += line.n;
	}
	return false;
}

/* --- figures --- */

/* For a line "![Caption.](figures/NAME.svg)", adds figures/NAME.txt and the caption. */
static bool add_figure(struct buf *out, struct slice line, const char *folder)
{
	struct slice link = slice_starts_with(line, "![") ? from(line, "](figures/") : SLICE_NONE,
		ending = from(link, ".svg)");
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

struct terminal_text {
	struct buf *out;
	const struct lab *lab;
	const struct lesson_view *view;
	const char *folder; /* of the figures; or NULL */
	struct slice part;
	uint64_t revealed;  /* the lowest bit is for the next answer of the keyed part */
	bool in_break_it;
	int open_folds;
};

static void add_answer_or_prompt(struct terminal_text *t, struct slice body)
{
	bool keyed = t->view->keyed_part && slice_is(t->part, t->view->keyed_part), shown = keyed && (t->revealed & 1);
	t->revealed >>= keyed;
	if (t->view->answers || !t->part.n || shown)
		add_answer(t->out, body);
	else if (keyed)
		buf_str(t->out, "`" LESSON_ANSWER_KEY "`\n");
	else
		buf_printf(t->out, "For the answer: `dlab guide %s %.*s --answer %s`\n", t->lab->id, SLICE_ARG(t->part),
			t->in_break_it ? "break" : "guess");
}

/* Returns the text that remains to be added. A fold around an answer stays open, so that answers keep their order. */
static struct slice add_fold(struct terminal_text *t, const struct fold *f)
{
	struct fold next;
	bool is_open = t->view->unfolded || from(f->body, LESSON_ANSWER_OPEN).n;
	buf_printf(t->out, "\n%s**%.*s**", is_open ? LESSON_FOLD_OPEN : LESSON_FOLD_CLOSED, SLICE_ARG(f->title));
	buf_str(t->out, t->view->fold_key && !is_open ? " (press `f`)\n\n" : "\n\n");
	t->open_folds += is_open;
	if (is_open)
		return (struct slice){ f->body.s, (size_t)(f->rest.s + f->rest.n - f->body.s) };
	if (!t->view->fold_key && !read_fold(slice_skip(f->rest, slice_starts_with(f->rest, "\n")), &next))
		buf_printf(t->out, "To unfold: `dlab guide %s %.*s%s--full`\n\n", t->lab->id, SLICE_ARG(t->part),
			t->part.n ? " " : "");
	return f->rest;
}

static void add_for_terminal(struct terminal_text *t, struct slice text)
{
	struct slice body;
	struct fold fold;
	bool fenced = false;
	while (text.n) {
		if (!fenced && take_answer(&text, &body)) {
			add_answer_or_prompt(t, body);
			continue;
		}
		if (!fenced && read_fold(text, &fold)) {
			text = add_fold(t, &fold);
			continue;
		}
		struct slice line = guide_take_line(&text, &fenced);
		if (!fenced && slice_starts_with(line, "## "))
			t->part = guide_part_named(line);
		if (!fenced && slice_starts_with(line, "##"))
			t->in_break_it = slice_is(line, BREAK_IT);
		if (!fenced && t->open_folds && is_fold_end(line)) {
			t->open_folds--;
			buf_char(t->out, '\n');
		} else if (fenced || !add_figure(t->out, line, t->folder)) {
			buf_slice(t->out, line);
		}
	}
}

int lesson_for_terminal(const struct lab *lab, const struct lesson_view *view, struct buf *out, struct err *e)
{
	struct buf text = BUF_EMPTY;
	char *home = lesson_source(lab, view, &text, e) == 0 ? dlab_home(e) : NULL;
	char *folder = home ? catalogue_folder(home, lab->id) : NULL;
	int rc = home ? 0 : -1;
	struct terminal_text t = { .out = out, .lab = lab, .view = view, .folder = folder, .part = SLICE(""),
		.revealed = view->revealed };
	if (rc == 0)
		add_for_terminal(&t, buf_as_slice(&text));
	free(folder);
	free(home);
	buf_done(&text);
	return rc;
}
