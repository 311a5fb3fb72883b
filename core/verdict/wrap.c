#include "verdict_layout.h"

#include <ctype.h>

#include "base/text.h"

enum { LONG_WORD = 30 };

static bool precedes_unit(struct slice text, size_t space)
{
	size_t end = space + 1;
	while (end < text.n && (isalnum((unsigned char)text.s[end]) || text.s[end] == '%'))
		end++;
	struct slice word = { text.s + space + 1, end - space - 1 };
	return space && isdigit((unsigned char)text.s[space - 1]) &&
		(slice_is(word, "s") || slice_is(word, "ms") || slice_is(word, "%"));
}

/* "(timer" and "(to:" belong to the next word. */
static bool follows_opening(struct slice text, size_t space)
{
	const char *before = memrchr(text.s, ' ', space), *word = before ? before + 1 : text.s;
	return *word == '(' && !memchr(word, ')', (size_t)(text.s + space - word));
}

static size_t word_bytes(struct slice text, size_t at)
{
	const char *end = memchr(text.s + at, ' ', text.n - at);
	return end ? (size_t)(end - text.s) - at : text.n - at;
}

struct slice wrap_take_row(struct slice *text, int columns)
{
	struct slice rest = *text;
	size_t fits = 0, space = 0, comma = 0;
	for (int used = 0; rest.n; fits = text->n - rest.n) {
		int32_t c = text_next(&rest);
		if (c == ' ' && !precedes_unit(*text, fits) && !follows_opening(*text, fits))
			space = fits;
		used += text_char_columns(c);
		if (used > columns && fits)
			break;
		comma = c == ',' ? fits + 1 : comma;
	}
	size_t end = fits, next = fits;
	if (fits < text->n && comma > space + 1 && word_bytes(*text, space + 1) > LONG_WORD) {
		end = next = comma;
	} else if (fits < text->n && space) {
		for (end = space; end && text->s[end - 1] == ' ';)
			end--;
		for (next = space; next < text->n && text->s[next] == ' ';)
			next++;
	}
	assert(end <= next && next <= text->n && (next > 0 || text->n == 0)); /* so a caller's loop ends */
	struct slice row = { text->s, end };
	*text = (struct slice){ text->s + next, text->n - next };
	return row;
}
