#include "export_edn.h"

#include <ctype.h>

#include "base/text.h"
#include "trace/proto.h"

/* EDN has the escapes of JSON, except for "\/". */
static void add_json_string(struct buf *b, struct slice quoted)
{
	struct buf safe = BUF_EMPTY;
	text_add_json(&safe, quoted);
	for (size_t i = 0; i < safe.n; i++) {
		if (safe.s[i] == '\\' && safe.s[++i] != '/')
			buf_char(b, '\\');
		buf_char(b, safe.s[i]);
	}
	buf_done(&safe);
}

void edn_add_string(struct buf *b, struct slice text)
{
	struct buf json = BUF_EMPTY;
	buf_json_string(&json, text);
	add_json_string(b, buf_as_slice(&json));
	buf_done(&json);
}

static bool is_keyword_name(struct slice name)
{
	for (size_t i = 0; i < name.n; i++) {
		unsigned char c = (unsigned char)name.s[i];
		if (c > 127 || !(isalpha(c) || c == '_' || (i > 0 && (isdigit(c) || c == '-'))))
			return false;
	}
	return name.n > 0;
}

void edn_add_keyword(struct buf *b, struct slice name)
{
	if (is_keyword_name(name))
		buf_printf(b, ":%.*s", SLICE_ARG(name));
	else
		edn_add_string(b, name);
}

static bool is_listed(const char *const *names, struct slice name)
{
	while (names && *names && !slice_is(name, *names))
		names++;
	return names && *names;
}

void edn_add_object(struct buf *b, struct slice object, const char *const *omitted)
{
	struct slice key, value;
	const char *separator = "";
	buf_char(b, '{');
	for (size_t pos = 0; json_member_next(object, &pos, &key, &value);) {
		if (is_listed(omitted, key))
			continue;
		buf_str(b, separator);
		if (is_keyword_name(key))
			edn_add_keyword(b, key);
		else
			add_json_string(b, (struct slice){ key.s - 1, key.n + 2 });
		buf_char(b, ' ');
		edn_add_json(b, value);
		separator = ", ";
	}
	buf_char(b, '}');
}

static void add_array(struct buf *b, struct slice array)
{
	struct slice item;
	buf_char(b, '[');
	for (size_t pos = 0, n = 0; json_item_next(array, &pos, &item); n++) {
		buf_str(b, n ? " " : "");
		edn_add_json(b, item);
	}
	buf_char(b, ']');
}

void edn_add_json(struct buf *b, struct slice json)
{
	switch (json.n ? *json.s : 'n') {
	case 'n': buf_str(b, "nil"); break;
	case '"': add_json_string(b, json); break;
	case '[': add_array(b, json); break;
	case '{': edn_add_object(b, json, NULL); break;
	default: buf_slice(b, json);
	}
}
