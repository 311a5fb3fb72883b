#include "exchanges.h"

#include <stdlib.h>

#include "base/array.h"
#include "canon.h"
#include "proto.h"

enum { FIRST_CAP = 256 };

enum id_use : uint8_t {
	ID_REAL,
	ID_MAY_BE_UNSET, /* 0, beside an in_reply_to */
	ID_UNSET,        /* the same in different messages */
};

/* A trace has fewer than 2^32 events. */
struct exchange {
	uint64_t id;
	uint32_t next;          /* in its bucket */
	uint32_t sent, arrived; /* the message number of its last request, and of the last one that arrived */
	uint32_t body;          /* a hash of the last request, if its id may be unset */
	int16_t src, dst;
	enum id_use use;
};

struct message_link {
	uint32_t first_event, first_reply;
	uint32_t exchange, request;
	uint16_t type;
};

/* Any value that is not an integer is hashed. So is an unsigned one from 2^63 on. */
static bool read_id(struct slice written, uint64_t *id)
{
	int64_t number;
	if (!written.s || slice_is(written, "null"))
		return false;
	if (slice_int(written, &number)) {
		*id = (uint64_t)number;
		return true;
	}
	struct buf canonical = BUF_EMPTY;
	json_canon(&canonical, written);
	*id = hash_bytes(1, canonical.s, canonical.n);
	buf_done(&canonical);
	return true;
}

/* --- the table --- */

static uint32_t *bucket_of(const struct exchanges *x, int src, uint64_t id)
{
	uint64_t mixed = (id + ((uint64_t)(uint16_t)src << 24)) * UINT64_C(0x9e3779b97f4a7c15);
	return &x->buckets[(mixed >> 32) & (x->cap - 1)];
}

static void put_in_bucket(struct exchanges *x, uint32_t number)
{
	uint32_t *bucket = bucket_of(x, x->all[number].src, x->all[number].id);
	x->all[number].next = *bucket;
	*bucket = number;
}

static uint32_t exchange_new(struct exchanges *x, const struct event *e, uint64_t id)
{
	if (x->n + 1 >= x->cap) {
		x->cap = x->cap ? 2 * x->cap : FIRST_CAP;
		x->all = xrealloc(x->all, x->cap * sizeof *x->all);
		free(x->buckets);
		x->buckets = xcalloc(x->cap, sizeof *x->buckets);
		for (uint32_t number = 1; number <= x->n; number++)
			put_in_bucket(x, number);
	}
	x->all[++x->n] = (struct exchange){ .id = id, .src = e->src, .dst = e->dst };
	put_in_bucket(x, x->n);
	return x->n;
}

/* dst LANE_NONE: the newest with any receiver. */
static uint32_t exchange_find(const struct exchanges *x, int src, int dst, uint64_t id)
{
	for (uint32_t number = x->cap ? *bucket_of(x, src, id) : 0; number; number = x->all[number].next) {
		const struct exchange *one = &x->all[number];
		if (one->id == id && one->src == src && (one->dst == dst || dst == LANE_NONE))
			return number;
	}
	return 0;
}

static struct message_link link_of(const struct exchanges *x, uint64_t msg)
{
	return msg && msg < x->messages_cap ? x->messages[msg] : (struct message_link){ 0 };
}

/* --- linking --- */

static void add_request(struct exchanges *x, const struct event *e, uint64_t id, bool may_be_unset)
{
	uint32_t number = exchange_find(x, e->src, e->dst, id);
	if (!number)
		number = exchange_new(x, e, id);
	struct exchange *one = &x->all[number];
	uint32_t body = may_be_unset ? (uint32_t)hash_bytes(1, e->text.s, e->text.n) | 1 : 0;
	bool is_another = one->sent && may_be_unset && one->body != body;
	if (is_another || one->use == ID_UNSET)
		one->use = may_be_unset ? ID_UNSET : ID_REAL;
	else
		one->use = may_be_unset ? ID_MAY_BE_UNSET : ID_REAL;
	one->sent = (uint32_t)e->msg;
	one->body = body;
	if (e->kind == EVENT_CALL)
		one->arrived = one->sent;
	x->messages[e->msg].exchange = number;
}

static bool has_reply_type(struct type_names names, const struct message_link *request, const struct event *reply)
{
	struct slice asked = names.of(names.ctx, request->type), type = names.of(names.ctx, reply->type);
	if (slice_is(type, "error"))
		return true;
	return type.n == asked.n + strlen("_ok") && slice_eq((struct slice){ type.s, asked.n }, asked) &&
		slice_is((struct slice){ type.s + asked.n, strlen("_ok") }, "_ok");
}

/* A third node may answer a request that was passed on to it. */
static void add_reply(struct exchanges *x, struct type_names names, struct event *e, uint64_t id)
{
	uint32_t number = exchange_find(x, e->dst, e->src, id);
	if (!number && id)
		number = exchange_find(x, e->dst, LANE_NONE, id);
	if (!number)
		return;
	const struct exchange *one = &x->all[number];
	struct message_link *request = &x->messages[one->arrived ? one->arrived : one->sent];
	if (one->use == ID_UNSET || (one->use == ID_MAY_BE_UNSET && !has_reply_type(names, request, e)))
		return;
	e->request = x->messages[e->msg].request = request->first_event;
	if (!request->first_reply)
		request->first_reply = (uint32_t)e->seq;
}

static void add_message(struct exchanges *x, struct type_names names, struct event *e)
{
	x->messages = heap_room_zeroed(x->messages, e->msg, &x->messages_cap, sizeof *x->messages);
	if (!x->messages[e->msg].first_event)
		x->messages[e->msg].first_event = (uint32_t)e->seq;
	x->messages[e->msg].type = e->type;
	struct envelope body;
	if (envelope_read_body(&body, e->text, NULL) >= 0)
		return;
	uint64_t id;
	bool has_reply_id = read_id(body.in_reply_to_text, &id);
	if (has_reply_id)
		add_reply(x, names, e, id);
	if (read_id(body.msg_id_text, &id) && (id || !e->request))
		add_request(x, e, id, !id && has_reply_id);
}

static void add_message_end(struct exchanges *x, struct event *e)
{
	struct message_link link = link_of(x, e->msg);
	e->request = link.request;
	if (link.exchange && e->kind == EVENT_RECV)
		x->all[link.exchange].arrived = (uint32_t)e->msg;
}

void exchanges_add(struct exchanges *x, struct type_names names, struct event *e)
{
	e->request = 0;
	if (!e->msg)
		return;
	if (e->kind == EVENT_SEND || e->kind == EVENT_CALL || e->kind == EVENT_REPLY)
		add_message(x, names, e);
	else if (e->kind == EVENT_RECV || e->kind == EVENT_DROP)
		add_message_end(x, e);
}

void exchanges_done(struct exchanges *x)
{
	free(x->all);
	free(x->buckets);
	free(x->messages);
}

size_t exchanges_memory(const struct exchanges *x)
{
	return x->cap * (sizeof *x->all + sizeof *x->buckets) + x->messages_cap * sizeof *x->messages;
}

uint64_t exchanges_first_event(const struct exchanges *x, uint64_t msg)
{
	return link_of(x, msg).first_event;
}

uint32_t exchanges_request(const struct exchanges *x, uint64_t msg)
{
	return link_of(x, msg).request;
}

uint64_t exchanges_first_reply(const struct exchanges *x, uint64_t msg)
{
	return link_of(x, msg).first_reply;
}

uint32_t exchanges_number(const struct exchanges *x, uint64_t msg)
{
	return link_of(x, msg).exchange;
}

bool exchanges_has_id(const struct exchanges *x, uint64_t msg)
{
	struct message_link link = link_of(x, msg);
	return link.exchange && (x->all[link.exchange].use != ID_UNSET || link.first_reply);
}

int64_t exchanges_id(const struct exchanges *x, uint64_t msg)
{
	uint32_t number = exchanges_number(x, msg);
	return number ? (int64_t)x->all[number].id : 0;
}
