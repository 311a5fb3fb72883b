/* filter.c - rewrites what nodes write, and undoes that in what they read, so that they behave as without it.
 *
 * The linker sends dlab's calls of three functions of the router here (forms.mk). */
#include <stdio.h>
#include <stdlib.h>

#include "fabric/route.h"
#include "trace/canon.h"
#include "forms.h"
#include "struct_fields.h"

void real_init(struct router *, const struct cluster *, bool, bool) __asm__("__real_router_init");
bool real_line(struct router *, int64_t, int, struct slice) __asm__("__real_router_line");
bool real_deliver(struct router *, int64_t, const struct link_item *, int *, struct slice *)
	__asm__("__real_router_deliver");
void filter_init(struct router *, const struct cluster *, bool, bool) __asm__("__wrap_router_init");
bool filter_line(struct router *, int64_t, int, struct slice) __asm__("__wrap_router_line");
bool filter_deliver(struct router *, int64_t, const struct link_item *, int *, struct slice *)
	__asm__("__wrap_router_deliver");

#define ID_FORMS (FORM(LONG_IDS) | FORM(NEGATIVE_IDS) | FORM(UNSIGNED_IDS) | FORM(IDS_FROM_ZERO) | \
	FORM(IDS_PER_PEER) | FORM(RANDOM_IDS))
#define PRIVATE "private_"

enum { DONE_ONE_IN = 32, PEERS_MAX = 256 };

enum memo_kind { WRITTEN_ID, OWN_ID, OWN_BODY };

struct memo {
	uint64_t key;
	struct slice text; /* in the run's arena */
};

static form_set chosen;
static const char *fields_path;

static struct {
	const struct cluster *cluster;
	struct memo *memos; /* owned; an open hash table */
	size_t n, cap;
	uint64_t ids[NODES_MAX][PEERS_MAX]; /* how many a node has used; [0] unless it counts for each peer */
	uint64_t dones;
} run;

static form_set form_named(struct slice name)
{
#define X(id, text, combination) text,
	static const char *const names[] = { FORMS(X) };
#undef X
	for (int i = 0; i < FORM_COUNT; i++)
		if (slice_is(name, names[i]))
			return (form_set)1 << i;
	fprintf(stderr, "FORMS: there is no form \"%.*s\"\n", SLICE_ARG(name));
	exit(2);
}

__attribute__((constructor)) static void read_settings(void)
{
	for (const char *s = getenv("FORMS"); s && *s; s += *s == ',') {
		size_t n = strcspn(s, ",");
		chosen |= form_named((struct slice){ s, n });
		s += n;
	}
	fields_path = getenv("FORMS_FIELDS");
	if (chosen && fields_path)
		struct_fields_load(fields_path);
}

void filter_init(struct router *r, const struct cluster *cluster, bool lockstep, bool live)
{
	free(run.memos);
	memset(&run, 0, sizeof run);
	run.cluster = cluster;
	real_init(r, cluster, lockstep, live);
}

/* --- what the nodes wrote --- */

static uint64_t memo_key(enum memo_kind kind, int node, int peer, struct slice text)
{
	uint64_t owner = (uint64_t)kind << 32 | (uint64_t)node << 16 | (uint16_t)peer;
	return rng_derive(hash_bytes(0, text.s, text.n), owner); /* as the hash's seed, it could cancel out a digit */
}

static struct memo *memo_slot(uint64_t key)
{
	size_t i = key & (run.cap - 1);
	while (run.memos[i].text.s && run.memos[i].key != key)
		i = (i + 1) & (run.cap - 1);
	return &run.memos[i];
}

static struct slice memo_get(uint64_t key)
{
	return run.cap ? memo_slot(key)->text : SLICE_NONE;
}

static struct slice memo_put(uint64_t key, struct slice text)
{
	if (2 * run.n >= run.cap) {
		struct memo *old = run.memos;
		size_t old_cap = run.cap;
		run.cap = old_cap ? 4 * old_cap : 1024;
		run.memos = xcalloc(run.cap, sizeof *old);
		for (size_t i = 0; i < old_cap; i++)
			if (old[i].text.s)
				*memo_slot(old[i].key) = old[i];
		free(old);
	}
	struct memo *memo = memo_slot(key);
	run.n += !memo->text.s;
	*memo = (struct memo){ key, arena_copy(run.cluster->arena, text) };
	return memo->text;
}

/* --- ids --- */

/* If several forms of ids are chosen, the nodes and seeds take turns. */
static form_set id_form(int node)
{
	form_set left = chosen & ID_FORMS;
	uint64_t turn = left ? (run.cluster->seed + (uint64_t)node) % (uint64_t)__builtin_popcount(left) : 0;
	for (; turn > 0; turn--)
		left &= left - 1;
	return left & -left;
}

static int id_scope(int node, int peer)
{
	return id_form(node) == FORM(IDS_PER_PEER) ? peer % PEERS_MAX : 0;
}

/* Valid until the next call. */
static struct slice next_id(int node, int peer)
{
	static char text[24];
	unsigned long long count = ++run.ids[node][id_scope(node, peer)], id = count;
	form_set form = id_form(node);
	if (form == FORM(LONG_IDS))
		id = 1767225600000000000ULL + count;
	else if (form == FORM(UNSIGNED_IDS))
		id = 0 - count;
	else if (form == FORM(IDS_FROM_ZERO))
		id = count - 1;
	else if (form == FORM(RANDOM_IDS))
		id = count * 2654435761ULL % (1ULL << 31);
	else if (!form)
		id = 1000000000000ULL + count; /* apart from the node's own */
	snprintf(text, sizeof text, "%s%llu", form == FORM(NEGATIVE_IDS) ? "-" : "", id);
	return slice_of(text);
}

/* An id that the node uses again, as for a retransmission, is written the same way again. */
static struct slice request_id(int node, int peer, struct slice own)
{
	if (!id_form(node))
		return own;
	uint64_t key = memo_key(WRITTEN_ID, node, id_scope(node, peer), own);
	struct slice written = memo_get(key);
	if (!written.s) {
		written = memo_put(key, next_id(node, peer));
		memo_put(memo_key(OWN_ID, node, id_scope(node, peer), written), own);
	}
	return written;
}

/* The other spelling of an id that `asker` chose. A client's ids have only one. */
static struct slice translate_id(enum memo_kind to, int asker, int peer, struct slice id)
{
	if (!lane_is_node(run.cluster->lanes, asker))
		return id;
	struct slice other = memo_get(memo_key(to, asker, id_scope(asker, peer), id));
	return other.s ? other : id;
}

/* --- from a node --- */

/* Each member begins with a comma, and close_object turns the first into a brace. */
static void add_member(struct buf *out, struct slice key, struct slice value)
{
	buf_str(out, ",\"");
	buf_slice(out, key);
	buf_str(out, "\":");
	buf_slice(out, value);
}

static struct slice close_object(struct buf *members)
{
	buf_str(members, members->n ? "}" : ",}");
	members->s[0] = '{';
	return buf_as_slice(members);
}

static void add_unset_id(struct buf *out, struct slice key, form_set forms)
{
	if (forms & (FORM(ZERO_IDS) | FORM(NULLS)))
		add_member(out, key, forms & FORM(ZERO_IDS) ? SLICE("0") : SLICE("null"));
}

static bool is_graded(int dst, const struct envelope *e)
{
	return dst != LANE_DLAB || slice_is(e->type, "state") || slice_is(e->type, "apply");
}

static void add_own_members(struct buf *out, int node, int dst, const struct envelope *e, form_set forms)
{
	/* A client may ask for a null, and a timer's null cancels it. */
	bool omits_nulls = forms & FORM(OMITTED_NULLS) && is_graded(dst, e) &&
		(dst == LANE_DLAB || lane_is_node(run.cluster->lanes, dst));
	bool has_id = false, is_reply = false;
	struct slice key, value;
	for (size_t pos = 0; json_member_next(e->body, &pos, &key, &value);) {
		bool is_set = dst != LANE_DLAB && value.s[0] != 'n';
		if (slice_is(key, "msg_id")) {
			has_id = true;
			value = is_set ? request_id(node, dst, value) : value;
		} else if (slice_is(key, "in_reply_to")) {
			is_reply = true;
			value = is_set ? translate_id(WRITTEN_ID, dst, node, value) : value;
		} else if (omits_nulls && value.s[0] == 'n') {
			continue;
		}
		add_member(out, key, value);
	}
	if (!has_id && is_reply && dst != LANE_DLAB && forms & FORM(NUMBERED_REPLIES))
		add_member(out, SLICE("msg_id"), next_id(node, dst));
	else if (!has_id)
		add_unset_id(out, SLICE("msg_id"), forms);
	if (!is_reply)
		add_unset_id(out, SLICE("in_reply_to"), forms);
	else if (forms & FORM(EXTRA_KEYS))
		buf_printf(out, ",\"" PRIVATE "sender\":\"%s\"", lane_name(run.cluster->lanes, node));
}

static void add_other_members(struct buf *out, int node, int dst, const struct envelope *e, form_set forms)
{
	enum node_struct which = dst == LANE_DLAB ? STRUCT_REPORT : STRUCT_MESSAGE;
	/* A retransmission has the same hash, but another node's equal reply does not. */
	unsigned long long hash = hash_bytes((uint64_t)node, e->body.s, e->body.n) | 1ULL << 63;
	if (forms & FORM(ZERO_FIELDS)) {
		struct_fields_add_zeros(out, which, e->type, e->body);
		buf_str(out, ",\"" PRIVATE "zero\":0");
	} else if (forms & FORM(NULLS)) {
		struct_fields_add_nulls(out, which, e->body);
	}
	if (forms & FORM(HUGE_FIELD))
		buf_printf(out, ",\"" PRIVATE "hash\":%llu", hash);
	if (forms & FORM(FRACTION_FIELD))
		buf_printf(out, ",\"" PRIVATE "ratio\":0.%llu3333333333", hash);
}

/* Valid until the next call. */
static struct slice rewrite(int node, int dst, const struct envelope *e, form_set forms)
{
	static struct buf body, plain, line;
	body.n = plain.n = line.n = 0;
	add_own_members(&body, node, dst, e, forms);
	if (is_graded(dst, e))
		add_other_members(&body, node, dst, e, forms);
	if (e->src.s) {
		buf_str(&plain, ",\"src\":");
		buf_json_string(&plain, e->src);
	}
	buf_str(&plain, ",\"dest\":");
	buf_json_string(&plain, e->dest);
	add_member(&plain, SLICE("body"), close_object(&body));
	spelling_write(&line, close_object(&plain), forms);
	if (forms & FORM(CRLF))
		buf_char(&line, '\r');
	return buf_as_slice(&line);
}

/* Twins have one name, and share their ids. */
static int lane_by_name(int node)
{
	return lane_find(run.cluster->lanes, slice_of(lane_name(run.cluster->lanes, node)));
}

bool filter_line(struct router *r, int64_t now, int node, struct slice line)
{
	struct envelope e;
	size_t max = cluster_line_max(r->cluster);
	bool is_echo = slice_eq(line, buf_as_slice(&r->node[node].last_line));
	if (is_echo || envelope_read_within(&e, line, max, NULL) >= 0)
		return real_line(r, now, node, line);
	int src = lane_by_name(node), dst = lane_find(r->cluster->lanes, e.dest);
	if (!chosen && fields_path && is_graded(dst, &e))
		struct_fields_record(fields_path, dst == LANE_DLAB ? STRUCT_REPORT : STRUCT_MESSAGE, e.type, e.body);
	/* Half of all lines say "done", and a sample of them shows as much. */
	bool is_skipped = dst == LANE_DLAB && slice_is(e.type, "done") && run.dones++ % DONE_ONE_IN;
	if (!chosen || dst == LANE_UNKNOWN || is_skipped)
		return real_line(r, now, node, line);
	struct slice written = rewrite(src, dst, &e, chosen);
	/* A real node would have measured its own bytes, and put less into the message. */
	if (written.n > max)
		written = rewrite(src, dst, &e, 0);
	if (lane_is_node(r->cluster->lanes, dst))
		memo_put(memo_key(OWN_BODY, src, dst, json_member(written, "body")), e.body);
	return real_line(r, now, node, written);
}

/* --- to a node --- */

static bool was_added(struct slice type, struct slice key, struct slice value)
{
	bool is_id = slice_is(key, "msg_id") || slice_is(key, "in_reply_to");
	if (key.n > strlen(PRIVATE) && memcmp(key.s, PRIVATE, strlen(PRIVATE)) == 0)
		return true;
	if (chosen & FORM(NULLS) && slice_is(value, "null"))
		return is_id || struct_fields_is_unused(type, key);
	if (is_id)
		return chosen & FORM(ZERO_IDS) && slice_is(value, "0");
	return chosen & FORM(ZERO_FIELDS) && struct_fields_is_unused(type, key);
}

/* For a body that dlab wrote or altered, which may contain what a node wrote. Clients spell strings in unusual ways on
 * purpose, so theirs stay. Valid until the next call. */
static struct slice restore(int src, int node, const struct envelope *e)
{
	static struct buf plain, body;
	bool from_node = lane_is_node(run.cluster->lanes, src);
	struct slice key, value;
	plain.n = body.n = 0;
	spelling_undo(&plain, e->body, !lane_is_client(run.cluster->lanes, src));
	if (!from_node && !json_member(e->body, "in_reply_to").s)
		return buf_as_slice(&plain);
	for (size_t pos = 0; json_member_next(buf_as_slice(&plain), &pos, &key, &value);) {
		if (from_node && was_added(e->type, key, value))
			continue;
		if (slice_is(key, "msg_id"))
			value = translate_id(OWN_ID, src, node, value);
		else if (slice_is(key, "in_reply_to"))
			value = translate_id(OWN_ID, node, src, value);
		add_member(&body, key, value);
	}
	return close_object(&body);
}

bool filter_deliver(struct router *r, int64_t now, const struct link_item *item, int *node, struct slice *line)
{
	static struct buf restored;
	struct envelope e;
	if (!real_deliver(r, now, item, node, line))
		return false;
	if (!chosen || item->kind == ITEM_TIMER || envelope_read_within(&e, *line, SIZE_MAX, NULL) >= 0)
		return true;
	int src = lane_find(r->cluster->lanes, e.src), dst = lane_by_name(*node);
	struct slice own = memo_get(memo_key(OWN_BODY, src, dst, e.body));
	const char *after = e.body.s + e.body.n;
	restored.n = 0;
	buf_add(&restored, line->s, (size_t)(e.body.s - line->s));
	buf_slice(&restored, own.s ? own : restore(src, dst, &e));
	buf_add(&restored, after, (size_t)(line->s + line->n - after));
	*line = buf_as_slice(&restored);
	return true;
}
