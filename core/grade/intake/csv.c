#include "csv.h"

/* Collapses white space, including no-break spaces, and removes it from both ends. */
static json_t *trimmed(const char *text)
{
	struct buf out = BUF_EMPTY;
	bool space = false;
	for (; *text; text++) {
		bool no_break = strncmp(text, "\xc2\xa0", 2) == 0;
		if (no_break || (unsigned char)*text <= ' ') {
			text += no_break;
			space = out.n > 0;
			continue;
		}
		if (space)
			buf_char(&out, ' ');
		buf_char(&out, *text);
		space = false;
	}
	json_t *result = json_string_nocheck(buf_cstr(&out));
	buf_done(&out);
	return result;
}

/* Returns the end of the field, or NULL if its closing quote is missing. */
static const char *read_field(const char *at, char separator, struct buf *field)
{
	at += strspn(at, " ");
	at += strncmp(at, "=\"", 2) == 0; /* Excel's way to keep leading zeros */
	if (*at == '"') {
		for (at++; *at != '"' || at[1] == '"'; at += *at == '"' ? 2 : 1) {
			if (!*at)
				return NULL;
			buf_char(field, *at);
		}
		at++;
	}
	while (*at && *at != separator && *at != '\n' && *at != '\r')
		buf_char(field, *at++);
	return at;
}

json_t *csv_parse(const char *text, char separator, struct err *e)
{
	json_t *rows = json_array(), *row = NULL;
	struct buf field = BUF_EMPTY;
	while (*text) {
		if (!row) {
			row = json_array();
			json_array_append_new(rows, row);
		}
		field.n = 0;
		text = read_field(text, separator, &field);
		if (!text) {
			err_set(e, "row %zu has an opening quote without a closing quote", json_array_size(rows));
			json_decref(rows);
			rows = NULL;
			break;
		}
		json_array_append_new(row, trimmed(buf_cstr(&field)));
		if (*text != separator)
			row = NULL;
		text += strncmp(text, "\r\n", 2) == 0 ? 2 : *text != '\0';
	}
	buf_done(&field);
	return rows;
}

void csv_add_field(struct buf *b, const char *text)
{
	while (*text && (unsigned char)*text < ' ')
		text++;
	if (!*text)
		return;
	buf_str(b, strchr("=+-@", text[strspn(text, " ")]) ? "\"'" : "\"");
	for (; *text; text++) {
		if (*text == '"')
			buf_char(b, '"');
		if ((unsigned char)*text >= ' ')
			buf_char(b, *text);
	}
	buf_char(b, '"');
}
