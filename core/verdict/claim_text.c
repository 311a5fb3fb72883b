#include "verdict_text.h"

#include <ctype.h>

#include "base/compare.h"
#include "trace/canon.h"
#include "trace/proto.h"
#include "body_text.h"

enum { LONG_WORD = 24, WORD_HEAD = 10, WORD_TAIL = 4, MESSAGE_COLUMNS = 400 };

struct claim {
	const char *expected, *seen;
	bool keeps_messages;
};

/* --- long words --- */

/* Includes the signs of base64 once the word is too long to be a name before "=". */
static size_t word_length(const char *at)
{
	size_t n = 0;
	while (isalnum((unsigned char)at[n]) || (n > LONG_WORD && at[n] && strchr("+/=", at[n])))
		n++;
	return n;
}

/* Another word of the text would look the same once both are shortened. The length of a cut word means nothing. */
static bool has_twin(const char *text, struct slice word)
{
	for (size_t n; *text; text += n ? n : 1) {
		n = word_length(text);
		bool are_cut = starts_with(text + n, "...") && starts_with(word.s + word.n, "...");
		bool differs = memcmp(text, word.s, n < word.n ? n : word.n) != 0 || (n != word.n && !are_cut);
		if (n > LONG_WORD && differs && memcmp(text, word.s, WORD_HEAD) == 0 &&
			memcmp(text + n - WORD_TAIL, word.s + word.n - WORD_TAIL, WORD_TAIL) == 0)
			return true;
	}
	return false;
}

static void add_short_words(struct buf *b, const struct claim *c, const char *text)
{
	for (size_t n; *text; text += n ? n : 1) {
		n = word_length(text);
		struct slice word = { text, n };
		bool is_name = n && strcspn(text, "0123456789") >= n && strspn(text, (char[]){ *text, '\0' }) < n;
		if (n <= LONG_WORD || is_name || has_twin(c->expected, word) || has_twin(c->seen, word))
			buf_add(b, text, n ? n : 1);
		else if (strncmp(text + n, "...", strlen("...")) == 0) /* it was cut before, so this is not its end */
			buf_add(b, text, WORD_HEAD);
		else
			buf_printf(b, "%.*s...%.*s", WORD_HEAD, text, WORD_TAIL, text + n - WORD_TAIL);
	}
}

/* --- quoted messages --- */

/* The message that begins here, if it is whole; otherwise an empty slice. */
static struct slice message_at(const char *text)
{
	size_t depth = 0;
	bool in_string = false;
	for (const char *at = text; *text == '{' && *at; at++) {
		if (in_string && *at == '\\' && at[1])
			at++;
		else if (*at == '"')
			in_string = !in_string;
		else if (!in_string && *at == '{')
			depth++;
		else if (!in_string && *at == '}' && --depth == 0) {
			struct slice body = { text, (size_t)(at + 1 - text) };
			struct slice type = body_is_object(body) ? json_member(body, "type") : SLICE("");
			return type.n > 2 && type.s[0] == '"' && body.n < MESSAGE_COLUMNS ? body : SLICE("");
		}
	}
	return SLICE("");
}

/* Outside the quoted messages, the text speaks of their syntax, or of fields that the notation leaves out. */
static bool is_about_syntax(const char *text)
{
	static const char *const words[] = { "msg_id", "in_reply_to", "JSON", "\"body\"", "\"type\"", "invalid line" };
	for (; *text; text += message_at(text).n ? message_at(text).n : 1)
		for (size_t i = 0; i < ARRAY_LEN(words); i++)
			if (strncmp(text, words[i], strlen(words[i])) == 0)
				return true;
	return false;
}

static void add_short(struct buf *out, const struct claim *c, const char *text)
{
	struct buf b = BUF_EMPTY;
	for (bool follows_space = true; *text;) {
		struct slice message = c->keeps_messages || !follows_space ? SLICE("") : message_at(text);
		if (message.n) {
			buf_char(&b, '`');
			body_abridge(&b, message, SLICE(""), MESSAGE_COLUMNS);
			buf_char(&b, '`');
		} else {
			buf_char(&b, *text);
		}
		follows_space = *text == ' ';
		text += message.n ? message.n : 1;
	}
	add_short_words(out, c, buf_cstr(&b));
	buf_done(&b);
}

void claim_shorten(struct buf *short_expected, struct buf *short_seen, const char *rule, const char *expected,
	const char *seen)
{
	struct claim c = { expected, seen, is_about_syntax(rule) || is_about_syntax(expected) || is_about_syntax(seen) };
	add_short(short_expected, &c, expected);
	add_short(short_seen, &c, seen);
}
