/* calls.c - the text of struct call, read where it stands: no tree is made of it. */
#include "calls.h"

#include "trace/canon.h"

/* --- reading --- */

static const char *skip(const char *at, const char *what)
{
	return at + strspn(at, what);
}

struct slice call_name(const char *text)
{
	return (struct slice){ text, strcspn(text, " ") };
}

/* Where a type ends: "int", "[text]", "{[int]}". */
static const char *type_end(const char *at)
{
	int depth = 0;
	for (; *at; at++) {
		if (*at == '[' || *at == '{')
			depth++;
		else if (depth == 0 && (*at == ' ' || *at == '}'))
			return at;
		else if (*at == ']' || *at == '}')
			depth--;
	}
	return at;
}

bool call_key_next(const char **at, struct call_key *key)
{
	if (call_name(*at).n && (*at)[call_name(*at).n] == ' ' && (*at)[call_name(*at).n + 1] == '{')
		*at += call_name(*at).n + 2; /* the first key */
	*at = skip(*at, " ");
	if (!**at || **at == '}')
		return false;
	size_t n = strcspn(*at, ":");
	const char *type = *at + n + 1, *end = type_end(type);
	key->may_lack = (*at)[n - 1] == '?';
	key->name = (struct slice){ *at, n - key->may_lack };
	key->type = (struct slice){ type, (size_t)(end - type) };
	*at = end;
	return true;
}

struct slice call_field_type(const struct call *call, const char *name)
{
	struct call_key key;
	for (const char *at = call && strchr(call->ask, '{') ? call->ask : NULL; at && call_key_next(&at, &key);)
		if (slice_is(key.name, name))
			return key.type;
	return SLICE_NONE;
}

static const struct call *find(const struct lab *lab, struct slice type, bool answer)
{
	for (const struct call *c = lab->calls; c && c->ask; c++)
		if (slice_eq(call_name(answer ? c->answer : c->ask), type))
			return c;
	return NULL;
}

const struct call *call_asked(const struct lab *lab, struct slice type) { return find(lab, type, false); }
const struct call *call_answered(const struct lab *lab, struct slice type) { return find(lab, type, true); }

/* --- does it fit? --- */

static const struct {
	const char *name, *words;
	const char *right, *odd; /* a value of this type, and one that is not */
} types[] = {
	{ "int", "an integer", "1", "\"one\"" }, { "text", "a string", "\"n1\"", "{\"odd\":null}" },
	{ "bool", "true or false", "true", "[]" }, { "any", "any value", "7", "null" },
	{ "[", "a list", "[]", "{\"odd\":1}" }, { "{", "an object", "{}", "7" },
};

/* Its row in the table; a lab with another type is wrong. */
static size_t type_row(struct slice type)
{
	size_t i = 0;
	while (types[i].name[0] != type.s[0] || (strchr("[{", type.s[0]) == NULL && !slice_is(type, types[i].name))) {
		i++;
		assert(i < ARRAY_LEN(types));
	}
	return i;
}

static struct slice inner(struct slice type)
{
	return (struct slice){ type.s + 1, type.n - 2 };
}

static bool list_fits(struct slice type, const json_t *list)
{
	size_t i;
	json_t *value;
	json_array_foreach(list, i, value)
		if (!call_fits(type, value))
			return false;
	return true;
}

static bool members_fit(struct slice type, const json_t *object)
{
	void *at = json_object_iter((json_t *)(uintptr_t)object);
	for (; at; at = json_object_iter_next((json_t *)(uintptr_t)object, at))
		if (!call_fits(type, json_object_iter_value(at)))
			return false;
	return true;
}

bool call_fits(struct slice type, const json_t *value)
{
	int64_t whole;
	switch (type.s[0]) {
	case 'i': return json_whole(value, &whole);
	case 't': return json_is_string(value);
	case 'b': return json_is_boolean(value);
	case '[': return (json_is_array(value) && list_fits(inner(type), value)) || json_is_null(value); /* Go's empty one */
	case '{': return json_is_object(value) && members_fit(inner(type), value);
	default: return value != NULL;
	}
}

/* Lists of numbers are the longest answers, and come most often, so they are not made into documents. */
static bool is_plain_list(struct slice type, struct slice value)
{
	struct slice item;
	int64_t number;
	bool has_texts = slice_is(type, "[text]");
	bool is_plain = (has_texts || slice_is(type, "[int]")) && value.s[0] == '[';
	for (size_t pos = 0; is_plain && json_item_next(value, &pos, &item);)
		is_plain = has_texts ? item.s[0] == '"' : slice_int(item, &number);
	return is_plain;
}

static bool text_fits(struct play *p, struct slice type, struct slice value)
{
	if (!value.s || slice_is(type, "any") || is_plain_list(type, value))
		return value.s;
	return call_fits(type, play_json(p, value));
}

static const char *say_json(struct play *p, const json_t *value)
{
	struct buf b = BUF_EMPTY;
	json_print(&b, value);
	const char *text = play_quote(p, buf_as_slice(&b));
	buf_done(&b);
	return text;
}

/* The first key of a body that is missing, or whose value lacks its type. */
struct misfit {
	const char *text;   /* NULL: there is none */
	const char *key;    /* points into the call's declaration */
	const char *lacked; /* the type that the value's innermost wrong part lacks, from `types`; NULL: it is missing */
};

/* Names the innermost part of a value that lacks its type: "words"["ada"] contains "12", which is not an integer. */
static const char *say_wrong_type(struct play *p, const char *path, struct slice type, const json_t *value,
	struct misfit *m)
{
	for (size_t i = 0; type.s[0] == '[' && i < json_array_size(value); i++) {
		const json_t *item = json_array_get(value, i);
		if (call_fits(inner(type), item))
			continue;
		if (strchr("[{", type.s[1]))
			return say_wrong_type(p, play_text(p, "%s[%zu]", path, i), inner(type), item, m);
		m->lacked = types[type_row(inner(type))].words;
		return play_text(p, "%s contains %s, which is not %s", path, say_json(p, item), m->lacked);
	}
	void *at = type.s[0] == '{' ? json_object_iter((json_t *)(uintptr_t)value) : NULL;
	for (; at; at = json_object_iter_next((json_t *)(uintptr_t)value, at)) {
		if (call_fits(inner(type), json_object_iter_value(at)))
			continue;
		const char *name = play_quote(p, slice_of(json_object_iter_key(at)));
		return say_wrong_type(p, play_text(p, "%s[\"%s\"]", path, name), inner(type), json_object_iter_value(at), m);
	}
	m->lacked = types[type_row(type)].words;
	return play_text(p, "%s is not %s", path, m->lacked);
}

static struct misfit find_misfit(struct play *p, const char *text, struct slice body)
{
	struct call_key key;
	struct misfit m = {};
	while (!m.text && call_key_next(&text, &key)) {
		struct slice value = json_member(body, play_text(p, "%.*s", SLICE_ARG(key.name)));
		bool is_left_out = key.may_lack && (!value.s || slice_is(value, "null"));
		if (is_left_out || text_fits(p, key.type, value))
			continue;
		const char *name = play_text(p, "\"%.*s\"", SLICE_ARG(key.name));
		m.key = key.name.s;
		m.text = value.s ? say_wrong_type(p, name, key.type, play_json(p, value), &m) :
			play_text(p, "the key %s is missing (expected %s)", name, types[type_row(key.type)].words);
	}
	return m;
}

const char *call_misfit(struct play *p, const char *text, struct slice body)
{
	return find_misfit(p, text, body).text;
}

bool call_misfits_alike(struct play *p, const char *text, struct slice body, struct slice other)
{
	struct misfit a = find_misfit(p, text, body), b = find_misfit(p, text, other);
	return a.lacked && a.lacked == b.lacked && a.key == b.key;
}

/* --- garbage --- */

/* What no lab knows, or everybody should ignore. */
static const char *const strange[] = {
	"{}", "{\"type\":42}", "{\"type\":null}", "{\"type\":\"no-such-type\"}", "{\"type\":\"\",\"in_reply_to\":\"x\"}",
	"{\"type\":\"error\"," TO_NOTHING ",\"code\":99}", "{\"type\":\"no-such-type\",\"type\":\"no-such-type\"}",
	"{\"type\":\"no-such-type\",\"msg_id\":\"seven\",\"extra\":[{}]}",
};

static void add_right(struct buf *b, struct slice type)
{
	bool list = type.s[0] == '[';
	buf_str(b, list ? "[" : types[type_row(type)].right);
	if (!list)
		return;
	add_right(b, inner(type));
	buf_char(b, ']');
}

/* A message with its keys; the spoilt one is missing, or of another type. spoilt SIZE_MAX: none. */
static struct slice message(struct play *p, const char *text, size_t spoilt, bool missing, const char *more)
{
	struct buf b = BUF_EMPTY;
	struct call_key key;
	buf_printf(&b, "{\"type\":\"%.*s\"%s", SLICE_ARG(call_name(text)), more);
	for (size_t i = 0; call_key_next(&text, &key); i++) {
		if (i == spoilt && missing)
			continue;
		buf_printf(&b, ",\"%.*s\":", SLICE_ARG(key.name));
		if (i == spoilt)
			buf_str(&b, types[type_row(key.type)].odd);
		else
			add_right(&b, key.type);
	}
	buf_char(&b, '}');
	struct slice body = arena_copy(play_arena(p), buf_as_slice(&b));
	buf_done(&b);
	return body;
}

static size_t keys_of(const char *text)
{
	struct call_key key;
	size_t n = 0;
	while (call_key_next(&text, &key))
		n++;
	return n;
}

struct slice call_garbage(struct play *p, size_t i)
{
	if (i < ARRAY_LEN(strange))
		return slice_of(strange[i]);
	i -= ARRAY_LEN(strange);
	for (const struct call *c = play_lab(p)->calls; c && c->ask; c++) {
		size_t spoilt = 2 * keys_of(c->ask);
		if (i < spoilt) {
			struct slice body = message(p, c->ask, i / 2, i % 2, "");
			return call_misfit(p, c->ask, body) ? body : slice_of(strange[0]); /* a right one would be carried out */
		}
		if (i == spoilt)
			return message(p, c->answer, SIZE_MAX, false, "," TO_NOTHING);
		i -= spoilt + 1;
	}
	return SLICE_NONE;
}
