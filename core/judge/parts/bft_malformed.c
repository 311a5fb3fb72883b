#include "bft_malformed.h"

#include "trace/canon.h"
#include "trace/field.h"
#include "near_signature.h"

enum { GAP_MS = 2, MAX_DEPTH = 3, MAX_COPIES = 200, MAX_TYPES = 8, MAX_BYTES = 8192, UNSIGNED = -1 };

/* --- making copies --- */

struct copies {
	struct play *play;
	json_t *message;                 /* altered in place, and restored after each copy */
	const char *members[MAX_COPIES]; /* in the run's arena */
	size_t n;
};

static void add_copy(struct copies *c)
{
	if (c->n == MAX_COPIES)
		return;
	struct buf text = BUF_EMPTY;
	json_print(&text, c->message);
	c->members[c->n++] = play_text(c->play, "%.*s", (int)text.n - 2, buf_cstr(&text) + 1);
	buf_done(&text);
}

static json_t *wrong_scalar(const json_t *value) { return json_is_string(value) ? json_integer(7) : json_string("x"); }

static json_t *wrong_container(const json_t *value) { return json_is_array(value) ? json_object() : json_array(); }

static void vary(struct copies *, json_t *value, int depth);

static void try_value(struct copies *c, json_t *object, const char *key, json_t *value)
{
	json_object_set_new(object, key, value);
	add_copy(c);
}

static void try_extremes(struct copies *c, json_t *object, const char *key, const json_t *value)
{
	static const int64_t numbers[] = { -1, -1000003, INT32_MAX, INT64_C(9007199254740991) };
	for (size_t i = 0; json_is_integer(value) && i < ARRAY_LEN(numbers); i++)
		try_value(c, object, key, json_integer(numbers[i]));
	if (json_is_string(value)) {
		try_value(c, object, key, json_string(""));
		try_value(c, object, key, json_string(play_text(c->play, "c99-%0300d", 1)));
	}
}

static void vary_members(struct copies *c, json_t *object, int depth)
{
	json_t *original = json_copy(object), *value;
	const char *key;
	json_object_foreach(original, key, value) {
		if (object == c->message && strcmp(key, "type") == 0)
			continue;
		json_object_del(object, key);
		add_copy(c);
		try_value(c, object, key, wrong_scalar(value));
		try_value(c, object, key, wrong_container(value));
		try_extremes(c, object, key, value);
		json_object_set(object, key, value);
		vary(c, value, depth + 1);
	}
	json_decref(original);
}

static void vary_first_item(struct copies *c, json_t *array, int depth)
{
	json_t *item = json_incref(json_array_get(array, 0));
	json_array_set_new(array, 0, wrong_scalar(item));
	add_copy(c);
	json_array_set_new(array, 0, wrong_container(item));
	add_copy(c);
	json_array_set_new(array, 0, item);
	vary(c, item, depth + 1);
}

static void vary(struct copies *c, json_t *value, int depth)
{
	if (depth < MAX_DEPTH && json_is_object(value))
		vary_members(c, value, depth);
	else if (depth < MAX_DEPTH && json_array_size(value))
		vary_first_item(c, value, depth);
}

/* --- sending them --- */

static void send_members(struct bft_script *s, const char *members)
{
	play_throw(s->play, N4, slice_of(play_text(s->play, "{%s}", members)));
	play_for(s->play, GAP_MS);
}

static const char *signed_by(struct play *p, int author, const char *members)
{
	return play_text(p, "%s,\"by\":\"%s\",\"sig\":\"%s\"", members, play_node_name(p, author),
		play_signature(p, author, members));
}

static void send_copies(struct bft_script *s, struct slice body, int author)
{
	struct play *p = s->play;
	struct copies c = { .play = p, .message = field_document(body) };
	if (!c.message)
		return;
	/* A copy is neither a request nor a reply. */
	json_object_del(c.message, "msg_id");
	json_object_del(c.message, "in_reply_to");
	vary(&c, c.message, 0);
	json_decref(c.message); /* before time passes: a failing test does not return */
	for (size_t i = 0; i < c.n; i++)
		send_members(s, author == UNSIGNED ? c.members[i] : signed_by(p, author, c.members[i]));
}

void bft_send_malformed(struct bft_script *s, const char *members)
{
	send_copies(s, slice_of(play_text(s->play, "{%s}", members)), UNSIGNED);
}

void bft_send_malformed_signed(struct bft_script *s, int author, const char *members)
{
	static const char *const authors[] = { "", ",\"by\":7", ",\"by\":[]", ",\"by\":\"n99\"" };
	static const char *const signatures[] = { "", ",\"sig\":7", ",\"sig\":[]" };
	struct play *p = s->play;
	send_copies(s, slice_of(play_text(p, "{%s}", members)), author);
	for (size_t i = 0; i < ARRAY_LEN(authors); i++)
		send_members(s, play_text(p, "%s%s,\"sig\":\"%s\"", members, authors[i], play_signature(p, author, members)));
	for (size_t i = 0; i < ARRAY_LEN(signatures); i++)
		send_members(s, play_text(p, "%s,\"by\":\"%s\"%s", members, play_node_name(p, author), signatures[i]));
}

void bft_send_near_misses(struct bft_script *s, int author, const char *members)
{
	for (enum near_miss kind = EMPTY_SIGNATURE; kind < NEAR_MISSES; kind++)
		bft_send_with_sig(s, author, near_signature(s->play, play_signature(s->play, author, members), kind), members);
}

void bft_flood(struct bft_script *s, int author, const char *(*members)(struct play *, int index))
{
	enum { MESSAGES = 1100 };
	if (!play_supports(s->play, EXACT_TIME, "a flood of useless votes"))
		return;
	play_note(s->play, "%d useless messages by %s follow", MESSAGES, play_node_name(s->play, author));
	for (int i = 0; i < MESSAGES; i++)
		send_members(s, signed_by(s->play, author, members(s->play, i)));
}

/* A forwarded request does not count: its copy would come from a client, and be a new request. */
static bool is_protocol_message(struct play *p, const struct event *e)
{
	if (e->kind != EVENT_SEND || e->src != N4 || !lane_is_node(play_lanes(p), e->dst) || e->text.n > MAX_BYTES)
		return false;
	const char *type = bft_string(p, e, "type");
	return type[0] && strcmp(type, "add") != 0 && strcmp(type, "read") != 0;
}

void bft_return_malformed(struct bft_script *s)
{
	struct play *p = s->play;
	uint16_t types[MAX_TYPES];
	size_t n = 0;
	for (uint64_t seq = trace_count(play_trace(p)); seq >= 1 && n < MAX_TYPES; seq--) {
		const struct event *e = trace_at(play_trace(p), seq);
		bool is_new = is_protocol_message(p, e);
		for (size_t i = 0; i < n; i++)
			is_new = is_new && types[i] != e->type;
		if (is_new) {
			types[n++] = e->type;
			send_copies(s, e->text, UNSIGNED);
		}
	}
}
