#include "encoding.h"

#include <iconv.h>

#include "files.h"
#include "text.h"

static bool convert(struct buf *text, const char *from)
{
	iconv_t converter = iconv_open("UTF-8", from);
	if ((intptr_t)converter == -1)
		return false;
	struct buf result = BUF_EMPTY;
	size_t unread = text->n, room = 3 * text->n;
	buf_room(&result, room + 1);
	char *in = text->s, *out = result.s;
	bool complete = iconv(converter, &in, &unread, &out, &room) != (size_t)-1;
	iconv_close(converter);
	if (complete) {
		text->n = 0;
		buf_add(text, result.s, (size_t)(out - result.s));
	}
	buf_done(&result);
	return complete;
}

static bool convert_from_windows(struct buf *text)
{
	return convert(text, "CP1252") || convert(text, "ISO-8859-1");
}

/* Windows-1252 seldom forms a character of UTF-8 by accident. */
static bool is_mostly_utf8(struct slice text)
{
	size_t characters = 0, stray_bytes = 0;
	while (text.n) {
		int32_t character = text_next(&text);
		characters += character >= 0x80;
		stray_bytes += character < 0;
	}
	return characters >= stray_bytes;
}

static void convert_stray_bytes(struct buf *text)
{
	struct buf result = BUF_EMPTY, stray = BUF_EMPTY;
	for (struct slice rest = buf_as_slice(text); rest.n;) {
		const char *start = rest.s;
		if (text_next(&rest) >= 0) {
			buf_add(&result, start, (size_t)(rest.s - start));
			continue;
		}
		stray.n = 0;
		buf_char(&stray, *start);
		convert_from_windows(&stray);
		buf_slice(&result, buf_as_slice(&stray));
	}
	buf_done(&stray);
	buf_done(text);
	*text = result;
}

bool encoding_to_utf8(struct buf *text)
{
	if (text->n >= 2 && (memcmp(text->s, "\xff\xfe", 2) == 0 || memcmp(text->s, "\xfe\xff", 2) == 0))
		return convert(text, "UTF-16");
	bool marked = text->n >= 3 && memcmp(text->s, "\xef\xbb\xbf", 3) == 0;
	if (marked) {
		text->n -= 3;
		memmove(text->s, text->s + 3, text->n);
	}
	if (slice_utf8(buf_as_slice(text)))
		return marked;
	if (!is_mostly_utf8(buf_as_slice(text)))
		return convert_from_windows(text);
	convert_stray_bytes(text);
	return true;
}

void encoding_to_lf(struct buf *text)
{
	size_t n = 0;
	for (size_t i = 0; i < text->n; i++)
		if (text->s[i] != '\r')
			text->s[n++] = text->s[i];
		else if (i + 1 == text->n || text->s[i + 1] != '\n')
			text->s[n++] = '\n';
	text->n = n;
}

char *encoding_name(struct arena *a, const char *name)
{
	return encoding_name_from(a, name, "CP1252");
}

char *encoding_name_from(struct arena *a, const char *name, const char *charset)
{
	struct buf text = BUF_EMPTY;
	buf_str(&text, name);
	if (!slice_utf8(buf_as_slice(&text)) && !convert(&text, charset))
		convert(&text, "ISO-8859-1");
	char *result = arena_printf(a, "%s", buf_cstr(&text));
	buf_done(&text);
	return result;
}

json_t *encoding_read_json(const char *path, size_t limit, bool *converted, struct err *e)
{
	struct buf text = BUF_EMPTY;
	json_t *doc = NULL;
	if (file_read(path, limit, &text, e) == 0) {
		*converted = encoding_to_utf8(&text);
		doc = json_read(buf_as_slice(&text), e);
	}
	buf_done(&text);
	return doc;
}
