#include "lab_file.h"

#include <ctype.h>

#include "base/slice_split.h"
#include "judge/lab/calls.h"
#include "scenario/run_command.h"
#include "scenario/scenario_syntax.h"

enum { WORD_MAX = 40, FIELDS_MAX = 16, NESTING_MAX = 4, REQUEST_MAX_BYTES = 50000, ERROR_CODE_MAX = 32000 };

/* --- rows --- */

static void skip_blanks(struct slice *s)
{
	*s = line_trim(*s);
}

static bool take(struct slice *s, const char *symbol)
{
	skip_blanks(s);
	return slice_take_prefix(s, symbol);
}

static int expected(const char *what, struct slice rest, struct err *e)
{
	skip_blanks(&rest);
	return rest.n ? err_set(e, "expected %s at \"%.*s\"", what, QUOTED(rest)) :
		err_set(e, "expected %s at the end of the line", what);
}

/* Names become identifiers in the starters of every language. */
static int take_name(struct slice *s, const char *what, struct slice *name, struct err *e)
{
	skip_blanks(s);
	*name = (struct slice){ s->s, 0 };
	while (name->n < s->n && (islower((unsigned char)s->s[name->n]) ||
		(name->n && (isdigit((unsigned char)s->s[name->n]) || s->s[name->n] == '_'))))
		name->n++;
	if (!name->n || name->n > WORD_MAX || (name->n < s->n && isalpha((unsigned char)s->s[name->n])))
		return expected(what, *s, e);
	*s = (struct slice){ s->s + name->n, s->n - name->n };
	return 0;
}

static int take_type(struct slice *s, struct buf *out, int depth, struct err *e)
{
	static const char *const scalars[] = { "int", "text", "bool", "any" }, *const brackets[][2] = {
		{ "[", "]" }, { "{", "}" },
	};
	static const char *const what = "a type (int, text, bool, any, [TYPE] or {TYPE})";
	for (size_t i = 0; i < ARRAY_LEN(brackets) && depth < NESTING_MAX; i++) {
		if (!take(s, brackets[i][0]))
			continue;
		buf_str(out, brackets[i][0]);
		if (take_type(s, out, depth + 1, e) != 0)
			return -1;
		buf_str(out, brackets[i][1]);
		return take(s, brackets[i][1]) ? 0 : expected(brackets[i][1], *s, e);
	}
	struct slice before = *s, name;
	if (take_name(s, what, &name, e) != 0)
		return -1;
	buf_slice(out, name);
	for (size_t i = 0; i < ARRAY_LEN(scalars); i++)
		if (slice_is(name, scalars[i]))
			return 0;
	return expected(what, before, e);
}

static int take_fields(struct slice *s, struct buf *out, struct err *e)
{
	struct slice names[FIELDS_MAX];
	for (size_t n = 0; !take(s, "}"); n++) {
		if (n == FIELDS_MAX)
			return err_set(e, "a message can have at most %d fields", FIELDS_MAX);
		if (take_name(s, "a field's name in lower case, or }", &names[n], e) != 0)
			return -1;
		if (slice_is(names[n], "type") || slice_is(names[n], "msg_id") || slice_is(names[n], "in_reply_to"))
			return err_set(e, "the field \"%.*s\" belongs to the protocol; choose another name", SLICE_ARG(names[n]));
		for (size_t i = 0; i < n; i++)
			if (slice_eq(names[i], names[n]))
				return err_set(e, "the field \"%.*s\" appears twice", SLICE_ARG(names[n]));
		buf_printf(out, "%s%.*s%s:", n ? " " : "", SLICE_ARG(names[n]), take(s, "?") ? "?" : "");
		if (!take(s, ":"))
			return expected("a colon and the field's type", *s, e);
		if (take_type(s, out, 0, e) != 0)
			return -1;
		take(s, ",");
	}
	return 0;
}

static const char *take_message(struct slice *s, struct arena *a, struct err *e)
{
	struct buf out = BUF_EMPTY;
	struct slice name;
	if (take_name(s, "a message type in lower case, such as add_item", &name, e) != 0)
		return NULL;
	buf_printf(&out, "%.*s {", SLICE_ARG(name));
	const char *text = take(s, "{") && take_fields(s, &out, e) != 0 ? NULL : arena_printf(a, "%s}", buf_cstr(&out));
	buf_done(&out);
	return text;
}

int request_row_parse(struct call *row, struct arena *a, struct slice text, struct err *e)
{
	row->ask = take_message(&text, a, e);
	if (!row->ask)
		return -1;
	if (!take(&text, "->") && !take(&text, "\u2192"))
		return expected("-> and the reply", text, e);
	row->answer = take_message(&text, a, e);
	if (!row->answer)
		return -1;
	struct slice type = call_name(row->ask);
	if (slice_is(type, "init") || slice_is(type, "error"))
		return err_set(e, "the type \"%.*s\" belongs to the protocol; choose another name", SLICE_ARG(type));
	if (!slice_is(call_name(row->answer), arena_printf(a, "%.*s_ok", SLICE_ARG(type))))
		return err_set(e, "the reply to %.*s must have the type %.*s_ok", SLICE_ARG(type), SLICE_ARG(type));
	return line_trim(text).n ? expected("the end of the line", text, e) : 0;
}

int request_row_add_error(struct call *row, struct arena *a, struct slice text, struct err *e)
{
	struct slice digits = { text.s, 0 };
	int64_t code;
	while (digits.n < text.n && isdigit((unsigned char)text.s[digits.n]))
		digits.n++;
	text = (struct slice){ text.s + digits.n, text.n - digits.n };
	take(&text, ":");
	skip_blanks(&text);
	if (!slice_int(digits, &code) || code > ERROR_CODE_MAX || !text.n || memchr(text.s, ';', text.n))
		return err_set(e, "expected a code and its meaning, without a semicolon, as in `error: 22 too little money`");
	if (!proto_error_definite(code))
		return err_set(e, "error %lld leaves the outcome unknown, so it cannot count as an answer; use a definite "
			"error, such as 11, 14, 20, 21, 22 or 30", (long long)code);
	row->errors = arena_printf(a, "%s%s%lld: %.*s", row->errors ? row->errors : "", row->errors ? "; " : "",
		(long long)code, SLICE_ARG(text));
	return 0;
}

/* --- requests --- */

static int check_fields(const struct call *row, const json_t *request, struct err *e)
{
	struct call_key key;
	size_t known = 1;
	for (const char *at = row->ask; call_key_next(&at, &key);) {
		char name[WORD_MAX + 1] = "";
		memcpy(name, key.name.s, key.name.n);
		const json_t *value = json_get(request, name);
		known += value != NULL;
		if (value ? !call_fits(key.type, value) : !key.may_lack)
			return err_set(e, "its field \"%s\" %s the type %.*s", name,
				value ? "does not have" : "is missing, which has", SLICE_ARG(key.type));
	}
	return known == json_object_size(request) ? 0 : err_set(e, "it has a field that `%s` does not list", row->ask);
}

int request_print(struct buf *out, const struct lab *lab, const json_t *request, struct err *e)
{
	const struct call *row = call_asked(lab, slice_of(json_get_string(request, "type", "")));
	size_t before = out->n, at;
	if (!row)
		return err_set(e, "it is not an object whose \"type\" is one of the lab's requests");
	if (check_fields(row, request, e) != 0)
		return -1;
	json_print(out, request);
	if (out->n - before > REQUEST_MAX_BYTES)
		return err_set(e, "it is longer than %d bytes", REQUEST_MAX_BYTES);
	return json_valid((struct slice){ out->s + before, out->n - before }, &at) ? 0 :
		err_set(e, "it is nested too deeply");
}
