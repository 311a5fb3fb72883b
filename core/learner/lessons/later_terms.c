#include "lesson_view.h"

#include <ctype.h>

#include "base/compare.h"
#include "verdict/advice.h"
#include "guide.h"

/* Ignores case, and takes a line break for a space. */
static bool mentions_term(struct slice text, struct slice term)
{
	for (size_t at = 0; at + term.n <= text.n; at++) {
		size_t n = 0;
		for (const char *c = text.s + at; n < term.n; c++, n++)
			if ((*c == '\n' ? ' ' : tolower((unsigned char)*c)) != tolower((unsigned char)term.s[n]))
				break;
		if (n == term.n)
			return true;
	}
	return false;
}

/* "split vote" of the line "- **split vote**: ..."; empty for other lines. */
static struct slice term_defined_by(struct slice line)
{
	size_t start = strlen("- **");
	const char *end = slice_starts_with(line, "- **") ? memchr(line.s + start, '*', line.n - start) : NULL;
	return end ? (struct slice){ line.s + start, (size_t)(end - line.s) - start } : SLICE("");
}

/* The introduction does not count, because it previews all parts. */
static struct slice parts_up_to(struct slice lesson, const char *part)
{
	struct slice last = guide_part(lesson, part);
	bool fenced = false;
	for (struct slice rest = lesson; last.n && rest.n;) {
		struct slice line = guide_take_line(&rest, &fenced);
		if (guide_part_named(line).n)
			return (struct slice){ line.s, (size_t)(last.s + last.n - line.s) };
	}
	return lesson;
}

/* Only the question counts. The sentences around it may quote the run, or give advice that applies to any part. */
static bool asks_about_later_term(struct slice cause, struct slice key_terms, struct slice taught)
{
	struct advice_question first = advice_first_question(cause.s);
	struct slice question = { first.start, first.end ? (size_t)(first.end - first.start) : 0 };
	bool fenced = false;
	while (key_terms.n) {
		struct slice term = term_defined_by(guide_take_line(&key_terms, &fenced));
		if (term.n && mentions_term(question, term) && !mentions_term(taught, term))
			return true;
	}
	return false;
}

void later_terms_filter(const struct lab *lab, const struct test *test, const char *causes, struct buf *out)
{
	struct buf lesson = BUF_EMPTY;
	bool has_part = test->part && test->part->id && !test->storms; /* a storm tests the whole lab */
	if (!has_part || guide_of_lab(lab, &lesson, &(struct err){ "" }) != 0) {
		buf_str(out, causes);
		buf_done(&lesson);
		return;
	}
	struct slice key_terms = guide_section(buf_as_slice(&lesson), "Key terms");
	struct slice taught = parts_up_to(buf_as_slice(&lesson), test->part->id);
	for (struct slice cause; (cause = advice_take_cause(&causes)).n;)
		if (!asks_about_later_term(cause, key_terms, taught))
			buf_printf(out, "%s%.*s", out->n ? " " : "", SLICE_ARG(cause));
	buf_done(&lesson);
}
