#include "text_input.h"

#include <stdlib.h>

#include "array.h"
#include "compare.h"
#include "encoding.h"
#include "files.h"
#include "pages.h"

enum { INPUT_MAX_BYTES = INPUT_MAX_MB * 1000000 };

/* The length of the control character, Unicode space or byte order mark at that offset; 0 for anything else. */
static size_t separator_length(struct slice text, size_t at)
{
	static const char *const spaces[] = {
		"\xc2\x85", "\u00a0", "\u1680", "\u2000", "\u2001", "\u2002", "\u2003", "\u2004", "\u2005", "\u2006", "\u2007",
		"\u2008", "\u2009", "\u200a", "\u2028", "\u2029", "\u202f", "\u205f", "\u3000", "\ufeff",
	};
	unsigned char first = (unsigned char)text.s[at];
	if (first < 0xc2)
		return first <= ' ';
	for (size_t i = 0; i < ARRAY_LEN(spaces); i++)
		if (spaces[i][0] == text.s[at] && slice_starts_with((struct slice){ text.s + at, text.n - at }, spaces[i]))
			return strlen(spaces[i]);
	return 0;
}

static void append_word(struct text_input *in, char separator, struct slice word)
{
	if (in->words++)
		buf_char(&in->text, separator);
	if (!in->pages || in->text.n + word.n - in->page_start[in->pages - 1] > PAGE_BYTES)
		HEAP_APPEND(in->page_start, in->pages, in->page_cap, in->text.n);
	buf_slice(&in->text, word);
}

int text_input_add(struct text_input *in, struct slice text, struct err *e)
{
	size_t line = 1, line_of_last_word = 0;
	for (size_t at = 0; at < text.n;) {
		size_t start = at;
		while (at < text.n && !separator_length(text, at))
			at++;
		if (at - start > INPUT_WORD_MAX_BYTES)
			return err_set(e, "line %zu has a word of %zu bytes, and the limit is %d", line, at - start,
				INPUT_WORD_MAX_BYTES);
		if (at > start) {
			append_word(in, line == line_of_last_word ? ' ' : '\n', (struct slice){ text.s + start, at - start });
			line_of_last_word = line;
		} else {
			line += text.s[at] == '\n';
			at += separator_length(text, at);
		}
	}
	return in->text.n > INPUT_MAX_BYTES ? err_set(e, "the files have more than %d MB of text", INPUT_MAX_MB) : 0;
}

static int decode_text(struct buf *content, struct err *e)
{
	static const struct { const char *magic, *name; } formats[] = {
		{ "%PDF-", "a PDF file" }, { "PK\3\4", "a ZIP archive, such as an EPUB or Word file" },
		{ "\x1f\x8b", "compressed with gzip" }, { "{\\rtf", "an RTF file" },
	};
	for (size_t i = 0; i < ARRAY_LEN(formats); i++)
		if (slice_starts_with(buf_as_slice(content), formats[i].magic))
			return err_set(e, "it is %s; convert it to plain text", formats[i].name);
	encoding_to_utf8(content);
	encoding_to_lf(content);
	if (strlen(buf_cstr(content)) != content->n || !slice_utf8(buf_as_slice(content)))
		return err_set(e, "it is a binary file, or text in an unknown encoding; save it as UTF-8");
	return 0;
}

int text_input_add_file(struct text_input *in, const char *path, struct err *e)
{
	if (file_is_folder(path))
		return err_set(e, "%s is a folder; name the files in it", path);
	struct buf content = BUF_EMPTY;
	int rc = file_read(path, INPUT_MAX_BYTES, &content, e);
	if (rc == 0 && (decode_text(&content, e) != 0 || text_input_add(in, buf_as_slice(&content), e) != 0))
		rc = err_wrap(e, "cannot use %s", path);
	buf_done(&content);
	return rc;
}

struct slice text_input_page(const struct text_input *in, int64_t page)
{
	if (page < 0 || page >= in->pages)
		return SLICE("");
	size_t start = in->page_start[page], end = page + 1 < in->pages ? in->page_start[page + 1] - 1 : in->text.n;
	return (struct slice){ in->text.s + start, end - start };
}

void text_input_done(struct text_input *in)
{
	buf_done(&in->text);
	free(in->page_start);
	*in = (struct text_input){ 0 };
}
