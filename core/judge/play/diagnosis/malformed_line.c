#include "slips.h"

#include <strings.h>

enum { UTF8_BYTES_MAX = 4, SURROGATE_PAIR_BYTES = 12 };

static bool has_at(struct slice line, size_t at, const char *text)
{
	size_t n = strlen(text);
	return at <= line.n && n <= line.n - at && strncasecmp(line.s + at, text, n) == 0;
}

static bool follows_comma(struct slice line, size_t at)
{
	while (at > 0 && line.s[at - 1] == ' ')
		at--;
	return at > 0 && line.s[at - 1] == ',';
}

static const char *escape_hint(struct slice line, size_t at)
{
	if (has_at(line, at, "\\u0000"))
		return "a string must not contain \\u0000: encode binary data as hex or base64";
	if (has_at(line, at, "\\ud"))
		return "a string has half of a surrogate pair: was it cut in the middle of a character?";
	return "a string has an escape that JSON does not define: let a JSON library write the message";
}

/* `at` is the first byte that is not JSON. An event keeps only the start of a long line, so a character or an escape
 * at its end may merely be cut off. */
static const char *syntax_hint(struct slice line, size_t at)
{
	size_t left = line.n - at;
	unsigned char byte = left ? (unsigned char)line.s[at] : ' ';
	if (has_at(line, at, "nan") || has_at(line, at - 1, "nan") || has_at(line, at, "inf") || has_at(line, at, "+inf"))
		return "JSON has no NaN or Infinity: send null, or find the calculation that gave this number";
	if (byte == '\'')
		return "JSON strings need double quotes: write the message with a JSON library, not with str() or print()";
	if ((byte == '}' || byte == ']') && follows_comma(line, at))
		return "JSON allows no comma before } or ]";
	if (byte == '\\' && (left >= SURROGATE_PAIR_BYTES || line.s[line.n - 1] == '}'))
		return escape_hint(line, at);
	if (byte >= 0x80 && left >= UTF8_BYTES_MAX)
		return "the line has bytes that are not UTF-8, or are outside a string: check the encoding of stdout";
	if (byte < ' ')
		return "a string has a raw control character: escape it, as in \\t, or let a JSON library write the message";
	return NULL;
}

static const char *not_json_hint(struct slice line)
{
	size_t at = 0;
	if (has_at(line, 0, "\xef\xbb\xbf"))
		return "the line begins with a byte order mark (BOM): write UTF-8 without one";
	if (has_at(line, 0, "\xff\xfe") || has_at(line, 0, "\xfe\xff") || (line.n > 1 && line.s[1] == '\0'))
		return "the line is in UTF-16: set the encoding of stdout to UTF-8";
	while (at < line.n && (line.s[at] == ' ' || line.s[at] == '\t'))
		at++;
	if (has_at(line, at, "\"dest\"") || has_at(line, at, "\"body\""))
		return "this looks like one line of a pretty-printed message: turn indentation off, so that it is on one line";
	return has_at(line, at, "{") && !json_valid(line, &at) ? syntax_hint(line, at) : NULL;
}

static bool has_capitalized(struct slice line, const char *key)
{
	for (size_t at = 0; at < line.n; at++)
		if (has_at(line, at, key))
			return memcmp(line.s + at, key, strlen(key)) != 0;
	return false;
}

const char *malformed_line_hint(const struct event *e)
{
	if (e->why == BAD_NOT_JSON)
		return not_json_hint(e->text);
	if (e->why == BAD_NOT_OBJECT && has_at(e->text, 0, "\"{"))
		return "the line is a string that contains the message: serialize the message once, not twice";
	if ((e->why == BAD_NO_DEST && has_capitalized(e->text, "\"dest\"")) ||
		(e->why == BAD_NO_BODY && has_capitalized(e->text, "\"body\"")))
		return "the keys src, dest and body must be in lower case: in Go, tag each field, as in `json:\"dest\"`";
	return NULL;
}
