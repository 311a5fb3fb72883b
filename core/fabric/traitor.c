#include "traitor.h"

#include <stdlib.h>

#include <stdio.h>

#include "sdk/c/dlab_hmac.h" /* the signatures are those that nodes make */

/* --- who --- */

/* The next larger number with as many bits set (HAKMEM, item 175). */
static lane_set next_set(lane_set set)
{
	lane_set lowest = set & -set, ripple = set + lowest;
	return ((ripple ^ set) / lowest >> 2) | ripple;
}

/* The set of `many` nodes with that number, in the order of their bits; after the last one comes the first. */
static lane_set some_nodes(int nodes, int many, uint64_t number)
{
	lane_set first = lane_bit(many) - 1, set = first;
	assert(many > 0 && many < nodes);
	while (number-- > 0)
		if ((set = next_set(set)) >= lane_bit(nodes))
			set = first;
	return set;
}

struct traitors traitors_choose(const struct treason *t, int nodes, struct slice config, uint64_t seed)
{
	uint64_t ways = 0;
	while (t->ways && t->ways[ways])
		ways++;
	if (!ways)
		return (struct traitors){ .signs = t->signs, .config = config };
	lane_set who = t->who ? t->who : some_nodes(nodes, t->traitors, seed / ways % 1000);
	return (struct traitors){ .who = who, .lies = t->ways[seed % ways], .signs = t->signs, .config = config };
}

/* --- what --- */

struct slice message_field(struct slice object, const char *name)
{
	char room[NAME_MAX_BYTES + 1];
	struct slice key, value, found = SLICE_NONE;
	for (size_t pos = 0; json_member_next(object, &pos, &key, &value);)
		if (slice_is(json_key(key, room, sizeof room), name))
			found = value;
	return found;
}

bool message_has_signature(struct slice message)
{
	struct slice sig = message_field(message, "sig");
	return sig.n > 2 && sig.s[0] == '"';
}

/* The key of a member, as a string without escapes. */
static const char *key_name(struct slice key, char name[NAME_MAX_BYTES + 1])
{
	char room[NAME_MAX_BYTES + 1];
	snprintf(name, NAME_MAX_BYTES + 1, "%.*s", SLICE_ARG(json_key(key, room, sizeof room)));
	return name;
}

static void add_member(struct buf *b, struct slice key, struct slice value)
{
	buf_printf(b, "%s\"%.*s\":%.*s", b->n > 1 ? "," : "", SLICE_ARG(key), SLICE_ARG(value));
}

static void add_swapped(struct buf *b, struct slice key, struct slice value)
{
	char text[24];
	int64_t number;
	if (slice_int(value, &number) && number > 0 && number < INT64_MAX)
		value = (struct slice){ text, (size_t)snprintf(text, sizeof text, "%lld", (long long)((number - 1) ^ 1) + 1) };
	add_member(b, key, value);
}

/* What is signed is the value, not its spelling: a string without quotes and escapes, and 7 for 7.0. */
static void add_signed(struct buf *b, struct slice value)
{
	int64_t number;
	if (value.n < 2 || value.s[0] != '"') {
		if (slice_int(value, &number))
			buf_int(b, number);
		else
			buf_slice(b, value);
		return;
	}
	char *room = memchr(value.s, '\\', value.n) ? xmalloc(value.n) : NULL;
	struct slice written = { value.s + 1, value.n - 2 };
	buf_slice(b, room ? json_key(written, room, value.n) : written);
	free(room);
}

void signature_of(const struct traitors *t, const char *name, struct slice body, struct buf *text,
	char digits[SIGNATURE_DIGITS + 1])
{
	struct buf key = BUF_EMPTY;
	char hex[DLAB_HEX];
	for (const char *at = t->signs; *at; at += strspn(at, " ")) {
		char word[NAME_MAX_BYTES];
		int n = (int)strcspn(at, " ");
		snprintf(word, sizeof word, "%.*s", n, at);
		buf_str(text, text->n ? " " : "");
		add_signed(text, message_field(body, word));
		at += n;
	}
	add_signed(&key, message_field(message_field(t->config, "keys"), name));
	dlab_hmac(buf_cstr(&key), buf_cstr(text), hex);
	snprintf(digits, SIGNATURE_DIGITS + 1, "%.*s", SIGNATURE_DIGITS, hex);
	buf_done(&key);
}

/* Writes `object` with the member at `path` ("a.*.b", see lie.h) set to `value`. What is no object stays as it is. */
static void add_with_path(struct buf *out, struct slice object, struct slice path, struct slice value)
{
	if (!object.n || object.s[0] != '{') {
		buf_slice(out, object);
		return;
	}
	const char *dot = memchr(path.s, '.', path.n);
	struct slice head = { path.s, dot ? (size_t)(dot - path.s) : path.n }, key, old;
	struct buf b = BUF_EMPTY;
	buf_char(&b, '{');
	for (size_t pos = 0; json_member_next(object, &pos, &key, &old);) {
		char name[NAME_MAX_BYTES + 1];
		if (!slice_is(head, key_name(key, name)) && !(dot && slice_is(head, "*"))) {
			add_member(&b, key, old);
		} else if (dot) {
			add_member(&b, key, SLICE(""));
			add_with_path(&b, old, (struct slice){ dot + 1, path.n - head.n - 1 }, value);
		}
	}
	if (!dot)
		add_member(&b, head, value);
	buf_char(&b, '}');
	buf_slice(out, buf_as_slice(&b));
	buf_done(&b);
}

/* Replaces the object in `b` by one with that member set. */
static void set_member(struct buf *b, struct slice path, struct slice value)
{
	struct buf edited = BUF_EMPTY;
	add_with_path(&edited, buf_as_slice(b), path, value);
	buf_done(b);
	*b = edited;
}

static struct slice altered(const struct traitors *t, const struct lie *lie, struct arena *arena, const char *name,
	struct slice body)
{
	struct buf b = BUF_EMPTY, set = BUF_EMPTY;
	struct slice key, value;
	bool is_signed = t->signs && message_has_signature(body);
	buf_printf(&set, "{%s}", lie->set ? lie->set : "");
	buf_char(&b, '{');
	for (size_t pos = 0; json_member_next(body, &pos, &key, &value);) {
		char word[NAME_MAX_BYTES + 1];
		if (message_field(buf_as_slice(&set), key_name(key, word)).s || (is_signed && strcmp(word, "sig") == 0))
			continue;
		if (lie->swap && strcmp(word, lie->swap) == 0)
			add_swapped(&b, key, value);
		else
			add_member(&b, key, value);
	}
	buf_char(&b, '}');
	for (size_t pos = 0; json_member_next(buf_as_slice(&set), &pos, &key, &value);)
		set_member(&b, key, value);
	if (is_signed) {
		char digits[SIGNATURE_DIGITS + 1];
		struct buf text = BUF_EMPTY;
		signature_of(t, name, buf_as_slice(&b), &text, digits);
		buf_done(&text);
		b.n--;
		buf_printf(&b, ",\"sig\":\"%s\"}", digits);
	}
	struct slice made = arena_copy(arena, buf_as_slice(&b));
	buf_done(&b);
	buf_done(&set);
	return made;
}

/* Lies match only scalars and empty lists. */
static bool is_empty_list(struct slice value)
{
	struct slice item;
	size_t pos = 0;
	return value.n && value.s[0] == '[' && !json_item_next(value, &pos, &item);
}

static bool is_same_value(struct slice a, struct slice b)
{
	struct buf x = BUF_EMPTY, y = BUF_EMPTY;
	add_signed(&x, a);
	add_signed(&y, b);
	bool is_same = a.n && b.n && (a.s[0] == '"') == (b.s[0] == '"') && slice_eq(buf_as_slice(&x), buf_as_slice(&y));
	buf_done(&x);
	buf_done(&y);
	return is_same || (is_empty_list(a) && is_empty_list(b));
}

/* A member as lies write it, "\"view\":0", stands in the message. */
static bool has_member(struct slice body, const char *member)
{
	struct buf b = BUF_EMPTY;
	struct slice key, value;
	size_t pos = 0;
	buf_printf(&b, "{%s}", member);
	bool has = json_member_next(buf_as_slice(&b), &pos, &key, &value);
	if (has) {
		char name[NAME_MAX_BYTES + 1];
		has = is_same_value(message_field(body, key_name(key, name)), value);
	}
	buf_done(&b);
	return has;
}

static bool fits(const struct lie *lie, const struct lanes *l, int dst, const struct envelope *e)
{
	return (strcmp(lie->of, "*") == 0 || slice_is(e->type, lie->of)) && (!lie->with || has_member(e->body, lie->with)) &&
		(!lie->to || (lane_is_node(l, dst) && (lie->to & lane_bit(dst))));
}

int traitor_says(const struct traitors *t, struct arena *arena, const struct lanes *l, int node, int dst,
	const struct envelope *e, struct twist out[TRAITOR_SAYS_MAX])
{
	int n = 0;
	for (const struct lie *lie = t->lies; lie->of && n < TRAITOR_SAYS_MAX - 1; lie++) {
		if (!fits(lie, l, dst, e))
			continue;
		bool same = !lie->set && !lie->swap;
		out[n++] = (struct twist){ .body = same ? e->body :
			altered(t, lie, arena, lane_name(l, node), e->body), .altered = !lie->withhold, .withheld = lie->withhold,
			.late_ns = lie->late_ms * NS_PER_MS };
		if (!lie->besides)
			return n;
	}
	out[n++] = (struct twist){ .body = e->body };
	return n;
}
