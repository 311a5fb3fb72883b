#include "guide_keys.h"

#include <stdlib.h>

enum { CONTEXT_LINES = 2 };

static char lower(char c)
{
	return c >= 'A' && c <= 'Z' ? (char)(c - 'A' + 'a') : c;
}

static bool is_blank(char c)
{
	return c == ' ' || c == '\n';
}

/* Skips style marks, and with `blanks` also spaces and line breaks. */
static size_t skip(struct slice text, size_t at, bool blanks)
{
	while (at < text.n && (text.s[at] == GRID_STYLE_MARK || (blanks && is_blank(text.s[at]))))
		at += text.s[at] == GRID_STYLE_MARK ? 2 : 1;
	return at;
}

size_t guide_match_length(struct slice text, const char *phrase)
{
	size_t at = 0;
	for (phrase += strspn(phrase, " "); *phrase;) {
		if (at > 0)
			at = skip(text, at, false);
		if (at >= text.n || (*phrase == ' ' ? !is_blank(text.s[at]) : lower(text.s[at]) != lower(*phrase)))
			return 0;
		at = *phrase == ' ' ? skip(text, at, true) : at + 1;
		phrase += *phrase == ' ' ? strspn(phrase, " ") : 1;
	}
	return at < text.n ? at : text.n;
}

/* The lines where matches start, in ascending order. Owned by the caller. */
static int *matching_lines(struct slice text, const char *phrase, int *n)
{
	int *lines = xcalloc(text.n + 1, sizeof *lines), line = 0;
	*n = 0;
	for (size_t at = skip(text, 0, false); at < text.n; at = skip(text, at + 1, false)) {
		bool known = *n > 0 && lines[*n - 1] == line;
		if (!known && guide_match_length((struct slice){ text.s + at, text.n - at }, phrase))
			lines[(*n)++] = line;
		line += text.s[at] == '\n';
	}
	return lines;
}

static int count_matches(struct dash *d)
{
	int n;
	free(matching_lines(buf_as_slice(&d->guide), d->find, &n));
	return n;
}

static void open_folds_with_matches(struct dash *d)
{
	int visible = count_matches(d), scroll = d->scroll, match = d->guide_match;
	guide_folds_set(d, true);
	if (count_matches(d) > visible)
		return;
	guide_folds_set(d, false);
	d->scroll = scroll;
	d->guide_match = match;
}

void guide_go_to(struct dash *d, const char *phrase)
{
	struct slice text = buf_as_slice(&d->guide);
	for (size_t at = 0, line = 0; at < text.n; line++) {
		const char *end = memchr(text.s + at, '\n', text.n - at);
		size_t start = skip(text, at, true), next = end ? (size_t)(end - text.s) + 1 : text.n;
		if (start < next && guide_match_length((struct slice){ text.s + start, text.n - start }, phrase)) {
			d->scroll = (int)line;
			return;
		}
		at = next;
	}
}

void guide_find(struct dash *d, int by)
{
	if (!d->guide_unfolded)
		open_folds_with_matches(d);
	int n, *lines = matching_lines(buf_as_slice(&d->guide), d->find, &n), i = 0;
	int from = d->guide_match >= 0 ? d->guide_match + (by > 0) : d->scroll;
	while (i < n && lines[i] < from)
		i++;
	if (n == 0) {
		dash_say(d, true, "no match for \"%s\" in this guide", d->find);
	} else {
		i = (by > 0 ? i : i + n - 1) % n;
		d->guide_match = lines[i];
		d->scroll = lines[i] > CONTEXT_LINES ? lines[i] - CONTEXT_LINES : 0;
		dash_say(d, false, "match %d of %d for \"%s\"; n goes to the next, Esc ends the search", i + 1, n, d->find);
	}
	free(lines);
}
