#include "field.h"

#include <float.h>
#include <stdlib.h>

#include "base/json_plain.h"
#include "proto.h"

enum { KEY_BYTES_MAX = 64 };

struct slice field_value(struct slice object, const char *key)
{
	struct slice value = json_member(object, key);
	return slice_is(value, "null") ? SLICE_NONE : value;
}

static enum field_state state_of(struct slice value, bool is_read)
{
	if (!value.s)
		return FIELD_ABSENT;
	return is_read ? FIELD_READ : FIELD_UNREADABLE;
}

enum field_state field_int(struct slice object, const char *key, int64_t *out)
{
	struct slice value = field_value(object, key);
	return state_of(value, slice_int(value, out));
}

enum field_state field_bool(struct slice object, const char *key, bool *out)
{
	struct slice value = field_value(object, key);
	bool is_bool = slice_is(value, "true") || slice_is(value, "false");
	if (is_bool)
		*out = value.s[0] == 't';
	return state_of(value, is_bool);
}

enum field_state field_string(struct arena *arena, struct slice object, const char *key, struct slice *out)
{
	struct slice value = field_value(object, key);
	return state_of(value, json_text_string(arena, value, out));
}

int64_t field_int_or(struct slice object, const char *key, int64_t otherwise)
{
	field_int(object, key, &otherwise);
	return otherwise;
}

bool field_is_true(struct slice object, const char *key)
{
	return slice_is(json_member(object, key), "true");
}

bool field_is(struct slice object, const char *key, const char *string)
{
	return json_text_is(json_member(object, key), string);
}

bool fields_same(struct slice a, struct slice b, const char *keys)
{
	for (size_t n; *keys; keys += n + (keys[n] == ' ')) {
		char key[KEY_BYTES_MAX];
		n = strcspn(keys, " ");
		assert(n < sizeof key);
		memcpy(key, keys, n);
		key[n] = '\0';
		struct slice x = field_value(a, key), y = field_value(b, key);
		if (x.s && y.s ? !json_same(x, y) : x.s || y.s)
			return false;
	}
	return true;
}

bool field_is_message_id(struct slice key)
{
	char room[KEY_BYTES_MAX];
	key = json_key(key, room, sizeof room);
	return slice_is(key, "msg_id") || slice_is(key, "in_reply_to");
}

static bool is_string(struct slice value)
{
	return value.n >= 2 && value.s[0] == '"';
}

static struct slice between_quotes(struct slice value)
{
	return (struct slice){ value.s + 1, value.n - 2 };
}

/* Resolving escapes never makes a string longer. The result is borrowed from `room`, and followed by a NUL. */
static struct slice unescape(struct slice written, char *room)
{
	struct slice text = json_key(written, room, written.n);
	memmove(room, text.s, text.n);
	room[text.n] = '\0';
	return (struct slice){ room, text.n };
}

bool json_text_is(struct slice value, const char *string)
{
	if (!is_string(value))
		return false;
	struct slice written = between_quotes(value);
	if (!memchr(written.s, '\\', written.n))
		return slice_is(written, string);
	char *room = xmalloc(value.n);
	bool same = slice_is(unescape(written, room), string);
	free(room);
	return same;
}

bool json_text_string(struct arena *arena, struct slice value, struct slice *out)
{
	if (is_string(value))
		*out = unescape(between_quotes(value), arena_alloc(arena, value.n));
	return is_string(value);
}

/* --- documents --- */

static json_t *number_document(struct slice number)
{
	int64_t whole;
	if (slice_int(number, &whole))
		return json_integer(whole);
	json_t *real = json_loadb(number.s, number.n, JSON_DECODE_ANY | JSON_DECODE_INT_AS_REAL, NULL);
	return real ? real : json_real(number.s[0] == '-' ? -DBL_MAX : DBL_MAX);
}

/* The value is valid JSON, so JSON_DEPTH_MAX bounds the recursion. `room` is as long as the value. */
static json_t *document_of(struct slice value, char *room)
{
	struct slice key, item;
	json_t *all;
	switch (value.s[0]) {
	case '{':
		all = json_object();
		for (size_t pos = 0; json_member_next(value, &pos, &key, &item);) {
			json_t *member = document_of(item, room);
			json_object_set_new_nocheck(all, unescape(key, room).s, member);
		}
		return all;
	case '[':
		all = json_array();
		for (size_t pos = 0; json_item_next(value, &pos, &item);)
			json_array_append_new(all, document_of(item, room));
		return all;
	case '"':
		item = unescape(between_quotes(value), room);
		return json_stringn_nocheck(item.s, item.n);
	case 'n':
		return json_null();
	case 't':
	case 'f':
		return json_boolean(value.s[0] == 't');
	default:
		return number_document(value);
	}
}

static bool is_space(char c)
{
	return c == ' ' || c == '\t' || c == '\r' || c == '\n';
}

json_t *field_document(struct slice text)
{
	json_t *document = json_read_plain(text);
	if (document || !json_valid(text, NULL))
		return document;
	for (; is_space(text.s[0]); text.n--)
		text.s++;
	while (is_space(text.s[text.n - 1]))
		text.n--;
	char *room = xmalloc(text.n);
	document = document_of(text, room);
	free(room);
	return document;
}
