/* A key-value service is a table of keys, and for each key one or more values:
 *
 *   lin-kv, seq-kv   versions, each from one state on       lin-kv is seq-kv with a window of one state
 *   lww-kv           one copy per replica, with the Lamport time of its write
 *
 * What a request does to the one value that it meets is the same for all (op_decide). */
#include "services.h"

#include "base/array.h"
#include "base/hash_table.h"
#include "base/pages.h"
#include "base/text_input.h"
#include "trace/field.h"
#include "trace/proto.h"
#include "data_folder.h"

#include <stdio.h>
#include <stdlib.h>

enum { SEQ_WINDOW = 32, REPLICAS = 2, QUOTE_MAX = 100 };

/* --- values --- */

struct value {
	unsigned refs;
	struct slice text;  /* as written; in this allocation */
	struct slice canon; /* what identifies it as a key; in this allocation */
};

static struct value *value_ref(struct value *v)
{
	if (v)
		v->refs++;
	return v;
}

static void value_unref(struct value *v)
{
	if (v && --v->refs == 0)
		free(v);
}

static bool value_eq(const struct value *a, const struct value *b)
{
	return slice_eq(a->canon, b->canon) || json_same(a->text, b->text);
}

static struct value *value_new(struct slice text)
{
	struct buf canon = BUF_EMPTY;
	json_canon(&canon, text);
	struct value *v = xmalloc(sizeof *v + text.n + canon.n);
	char *room = (char *)(v + 1);
	*v = (struct value){ 1, { room, text.n }, { room + text.n, canon.n } };
	memcpy(room, text.s, text.n);
	memcpy(room + text.n, canon.s, canon.n);
	buf_done(&canon);
	return v;
}

/* --- requests --- */

#define OPS(X) X(READ, "read") X(WRITE, "write") X(CAS, "cas")

enum op_kind {
#define X(kind, name) OP_##kind,
	OPS(X)
#undef X
	OP_KINDS
};

static const char *const op_names[] = {
#define X(kind, name) name,
	OPS(X)
#undef X
};

struct op {
	int kind;
	bool create;
	struct value *key, *value, *from; /* owned; value: of a write, or the `to` of a cas */
};

struct outcome {
	int error;                   /* 0, or a code of the protocol */
	bool writes;                 /* the op's value is to take the place of the current one */
	const struct value *current; /* what the op met, or NULL; borrowed, and gone once the op has written */
	bool has_changed;            /* the service has a new state */
};

static void op_done(struct op *op)
{
	value_unref(op->key);
	value_unref(op->value);
	value_unref(op->from);
}

/* What the op makes of a value, NULL for none. Changes nothing. */
static struct outcome op_decide(const struct op *op, const struct value *current)
{
	struct outcome o = { .writes = op->kind != OP_READ, .current = current };
	bool needs = op->kind == OP_READ || (op->kind == OP_CAS && !op->create);
	if (!current)
		o.error = needs ? ERROR_NO_KEY : 0;
	else if (op->kind == OP_CAS && !value_eq(current, op->from))
		o.error = ERROR_PRECONDITION;
	o.writes = o.writes && o.error == 0;
	return o;
}

static bool outcome_changes(struct outcome o, const struct op *op)
{
	return o.writes && !(o.current && value_eq(o.current, op->value));
}

/* --- lin-kv, seq-kv --- */

struct version {
	uint64_t since; /* the first state that has it */
	struct value *value; /* owned */
};

struct history_of_key {
	struct version *version; /* owned; oldest first */
	uint32_t count;
	size_t cap;
};

struct seq {
	struct hash_table keys, senders;
	struct history_of_key *key; /* owned; by number of the key */
	uint64_t *seen;             /* owned; by number of the sender: the state that it saw last */
	size_t key_cap, seen_cap;
	uint64_t newest;            /* number of the newest state; 0 is the empty one */
	uint64_t window;            /* states that are kept */
	struct rng rng;
};

static void seq_free(struct seq *s)
{
	for (size_t i = 0; i < s->keys.n; i++) {
		for (uint32_t k = 0; k < s->key[i].count; k++)
			value_unref(s->key[i].version[k].value);
		free(s->key[i].version);
	}
	free(s->key);
	free(s->seen);
}

static uint64_t seq_oldest(const struct seq *s)
{
	return s->newest < s->window ? 0 : s->newest - s->window + 1;
}

static struct value *history_at(const struct history_of_key *h, uint64_t state)
{
	uint32_t i = h->count;
	while (i > 0 && h->version[i - 1].since > state)
		i--;
	return i > 0 ? h->version[i - 1].value : NULL;
}

/* Forgets what no kept state has any more. */
static void history_trim(struct history_of_key *h, uint64_t oldest)
{
	uint32_t gone = 0;
	while (gone + 1 < h->count && h->version[gone + 1].since <= oldest)
		value_unref(h->version[gone++].value);
	if (gone == 0)
		return;
	memmove(h->version, h->version + gone, (h->count - gone) * sizeof *h->version);
	h->count -= gone;
}

static void seq_append(struct seq *s, struct history_of_key *h, struct value *v)
{
	s->newest++;
	HEAP_APPEND(h->version, h->count, h->cap, (struct version){ s->newest, value_ref(v) });
	history_trim(h, seq_oldest(s));
}

static struct outcome seq_apply(struct seq *s, struct slice src, const struct op *op)
{
	uint32_t k = hash_table_add(&s->keys, op->key->canon), sender = hash_table_add(&s->senders, src);
	s->key = heap_room_zeroed(s->key, k, &s->key_cap, sizeof *s->key);
	s->seen = heap_room_zeroed(s->seen, sender, &s->seen_cap, sizeof *s->seen);
	struct history_of_key *h = &s->key[k];
	uint64_t from = seq_oldest(s);
	if (s->seen[sender] > from)
		from = s->seen[sender];
	uint64_t at = from + rng_below(&s->rng, s->newest - from + 1);
	struct outcome o = op_decide(op, history_at(h, at));
	if (outcome_changes(o, op)) {
		o = op_decide(op, history_at(h, s->newest));
		o.has_changed = outcome_changes(o, op);
		if (o.has_changed)
			seq_append(s, h, op->value);
		at = s->newest;
	}
	assert(at >= s->seen[sender]);
	s->seen[sender] = at;
	return o;
}

/* --- lww-kv --- */

struct copy {
	int64_t time;        /* the Lamport time of its write */
	struct value *value; /* owned; NULL: the replica has none */
};

struct lww_key {
	struct copy at[REPLICAS];
	bool listed; /* in `differ` */
};

struct lww {
	struct hash_table keys;
	struct lww_key *key; /* owned; by number of the key */
	uint32_t *differ;    /* owned; the keys whose copies may differ: a merge looks at these alone */
	size_t key_cap, differ_cap, differ_count;
	int64_t clock[REPLICAS]; /* the time of the replica's next write */
	struct rng rng;
};

static void lww_free(struct lww *w)
{
	for (size_t i = 0; i < w->keys.n; i++)
		for (int r = 0; r < REPLICAS; r++)
			value_unref(w->key[i].at[r].value);
	free(w->key);
	free(w->differ);
}

/* The source's copy wins when it is not older. */
static void copy_merge(struct copy *to, const struct copy *from)
{
	if (!from->value || (to->value && to->time > from->time))
		return;
	struct value *old = to->value;
	*to = (struct copy){ from->time, value_ref(from->value) };
	value_unref(old);
}

static bool lww_key_differs(const struct lww_key *k)
{
	for (int r = 1; r < REPLICAS; r++)
		if (k->at[r].value != k->at[0].value || k->at[r].time != k->at[0].time)
			return true;
	return false;
}

static void lww_merge(struct lww *w, uint64_t to, uint64_t from)
{
	uint32_t left = 0;
	if (w->clock[to] < w->clock[from])
		w->clock[to] = w->clock[from];
	for (uint32_t i = 0; i < w->differ_count; i++) {
		struct lww_key *k = &w->key[w->differ[i]];
		copy_merge(&k->at[to], &k->at[from]);
		k->listed = lww_key_differs(k);
		if (k->listed)
			w->differ[left++] = w->differ[i];
	}
	w->differ_count = left;
}

static void lww_write(struct lww *w, uint32_t number, uint64_t replica, struct value *v)
{
	struct lww_key *k = &w->key[number];
	struct copy *c = &k->at[replica];
	struct value *old = c->value;
	*c = (struct copy){ w->clock[replica]++, value_ref(v) };
	value_unref(old);
	if (k->listed)
		return;
	HEAP_APPEND(w->differ, w->differ_count, w->differ_cap, number);
	k->listed = true;
}

static struct outcome lww_apply(struct lww *w, struct op *op)
{
	uint32_t k = hash_table_add(&w->keys, op->key->canon);
	w->key = heap_room_zeroed(w->key, k, &w->key_cap, sizeof *w->key);
	uint64_t from = rng_below(&w->rng, REPLICAS), to = rng_below(&w->rng, REPLICAS);
	lww_merge(w, to, from);
	uint64_t replica = rng_below(&w->rng, REPLICAS);
	op->create = false;
	struct outcome o = op_decide(op, w->key[k].at[replica].value);
	o.has_changed = o.writes;
	if (o.writes)
		lww_write(w, k, replica, op->value);
	return o;
}

/* --- all of them --- */

struct services {
	struct arena names; /* of keys and senders */
	struct seq lin, seq;
	struct lww lww;
	int64_t ts; /* the next one of lin-tso */
	bool has_pages, answers_all;
	uint64_t pages_seed;
	const struct text_input *input; /* borrowed; or NULL */
	void (*on_write)(void *ctx, const struct service_write *);
	void *write_ctx;
};

struct services *services_new(uint64_t seed)
{
	struct services *s = xcalloc(1, sizeof *s);
	const struct hash_table empty = { .arena = &s->names };
	s->lin = (struct seq){ .keys = empty, .senders = empty, .window = 1 };
	s->seq = (struct seq){ .keys = empty, .senders = empty, .window = SEQ_WINDOW };
	s->lww.keys = empty;
	rng_seed(&s->lin.rng, rng_derive(seed, SERVICE_LIN_KV));
	rng_seed(&s->seq.rng, rng_derive(seed, SERVICE_SEQ_KV));
	rng_seed(&s->lww.rng, rng_derive(seed, SERVICE_LWW_KV));
	return s;
}

void services_free(struct services *s)
{
	if (!s)
		return;
	seq_free(&s->lin);
	seq_free(&s->seq);
	lww_free(&s->lww);
	arena_done(&s->names);
	free(s);
}

/* --- state that outlives the run --- */

void services_on_write(struct services *s, void (*on_write)(void *, const struct service_write *), void *ctx)
{
	s->on_write = on_write;
	s->write_ctx = ctx;
}

static void report_write(const struct services *s, int service, struct slice key, struct slice value)
{
	if (s->on_write)
		s->on_write(s->write_ctx, &(struct service_write){ service, key, value });
}

static void seq_restore(struct seq *s, struct slice key, struct value *value)
{
	uint32_t k = hash_table_add(&s->keys, key);
	s->key = heap_room_zeroed(s->key, k, &s->key_cap, sizeof *s->key);
	struct history_of_key *h = &s->key[k];
	HEAP_APPEND(h->version, h->count, h->cap, (struct version){ .since = 0, .value = value_ref(value) });
}

static void lww_restore(struct lww *w, struct slice key, struct value *value)
{
	uint32_t k = hash_table_add(&w->keys, key);
	w->key = heap_room_zeroed(w->key, k, &w->key_cap, sizeof *w->key);
	for (uint64_t replica = 0; replica < REPLICAS; replica++)
		lww_write(w, k, replica, value);
}

void services_restore(struct services *s, const struct service_write *write)
{
	struct value *key = value_new(write->key), *value = value_new(write->value);
	if (write->service == SERVICE_LIN_TSO)
		slice_int(write->value, &s->ts);
	else if (write->service == SERVICE_LWW_KV)
		lww_restore(&s->lww, key->canon, value);
	else
		seq_restore(write->service == SERVICE_LIN_KV ? &s->lin : &s->seq, key->canon, value);
	value_unref(key);
	value_unref(value);
}

/* --- pages: each is written when somebody asks for it first --- */

void services_add_pages(struct services *s, uint64_t seed)
{
	s->has_pages = true;
	s->pages_seed = seed;
}

void services_use_input(struct services *s, const struct text_input *input)
{
	s->input = input;
}

/* The number of a key like "page-7"; -1: it is another one. */
static int64_t page_number(struct slice key)
{
	static const char head[] = "\"page-";
	const size_t n = sizeof head - 1;
	int64_t page;
	bool fits = key.n > n + 1 && memcmp(key.s, head, n) == 0 &&
		slice_int((struct slice){ key.s + n, key.n - n - 1 }, &page);
	return fits && page >= 0 ? page : -1;
}

static void write_page(struct services *s, struct value *key)
{
	int64_t page = s->has_pages ? page_number(key->canon) : -1;
	if (page < 0)
		return;
	struct buf text = BUF_EMPTY, json = BUF_EMPTY;
	if (s->input)
		buf_slice(&text, text_input_page(s->input, page));
	else
		page_print(&text, s->pages_seed, page);
	buf_json_string(&json, buf_as_slice(&text));
	struct value *value = value_new(buf_as_slice(&json));
	struct op op = { .kind = OP_CAS, .create = true, .key = key, .value = value, .from = value };
	seq_apply(&s->lin, SLICE("pages"), &op); /* changes nothing when there is one */
	value_unref(value);
	buf_done(&json);
	buf_done(&text);
}

/* --- replies --- */

struct reply {
	struct buf *to;      /* NULL: the request has no msg_id, so nobody hears of it */
	struct slice in_reply_to;
};

static void reply_open(const struct reply *r, const char *type, const char *suffix)
{
	buf_str(r->to, "{\"type\":\"");
	buf_str(r->to, type);
	buf_str(r->to, suffix);
	buf_str(r->to, "\",\"in_reply_to\":");
	buf_slice(r->to, r->in_reply_to);
}

static void reply_error(const struct reply *r, int code, struct slice text)
{
	if (!r->to)
		return;
	reply_open(r, "error", "");
	buf_str(r->to, ",\"code\":");
	buf_int(r->to, code);
	buf_str(r->to, ",\"text\":");
	buf_json_string(r->to, text);
	buf_char(r->to, '}');
}

static void add_quote(struct buf *b, struct slice text)
{
	bool cut = text.n > QUOTE_MAX;
	buf_add(b, text.s, cut ? QUOTE_MAX : text.n);
	buf_str(b, cut ? "..." : "");
}

static void reply_mismatch(const struct reply *r, const struct value *current, const struct value *from)
{
	struct buf text = BUF_EMPTY;
	buf_str(&text, "current value ");
	add_quote(&text, current->text);
	buf_str(&text, " is not ");
	add_quote(&text, from->text);
	reply_error(r, ERROR_PRECONDITION, buf_as_slice(&text));
	buf_done(&text);
}

static void reply_outcome(const struct reply *r, const struct op *op, struct outcome o)
{
	if (!r->to)
		return;
	if (o.error == ERROR_NO_KEY) {
		reply_error(r, o.error, SLICE("key does not exist"));
		return;
	}
	if (o.error == ERROR_PRECONDITION) {
		reply_mismatch(r, o.current, op->from);
		return;
	}
	reply_open(r, op_names[op->kind], "_ok");
	if (op->kind == OP_READ) {
		buf_str(r->to, ",\"value\":");
		buf_slice(r->to, o.current->text);
	}
	buf_char(r->to, '}');
}

/* --- reading a request --- */

/* As in Maelstrom, a missing field is null. */
static struct value *member_value(struct slice body, const char *name)
{
	struct slice text = field_value(body, name);
	return value_new(text.s ? text : SLICE("null"));
}

/* The caller ends the op (op_done). */
static void op_read(struct op *op, struct slice body)
{
	op->key = member_value(body, "key");
	if (op->kind == OP_CAS) {
		struct slice create = field_value(body, "create_if_not_exists");
		op->create = create.s && !slice_is(create, "false"); /* any other value is true in Clojure */
		op->from = member_value(body, "from");
	}
	if (op->kind != OP_READ)
		op->value = member_value(body, op->kind == OP_CAS ? "to" : "value");
}

static void reply_unknown(const struct reply *r, struct slice type, const char *service)
{
	struct buf text = BUF_EMPTY;
	buf_str(&text, service);
	if (type.s) {
		buf_str(&text, " has no request of type \"");
		add_quote(&text, type);
		buf_char(&text, '"');
	} else {
		buf_str(&text, " was sent a request without a type");
	}
	reply_error(r, type.s ? ERROR_NOT_SUPPORTED : ERROR_MALFORMED, buf_as_slice(&text));
	buf_done(&text);
}

static const char *const service_names[SERVICES] = { [SERVICE_LIN_KV] = "lin-kv", [SERVICE_SEQ_KV] = "seq-kv",
						     [SERVICE_LWW_KV] = "lww-kv", [SERVICE_LIN_TSO] = "lin-tso" };

static void tso_handle(struct services *s, const struct envelope *e, const struct reply *r)
{
	if (!slice_is(e->type, "ts")) {
		reply_unknown(r, e->type, service_names[SERVICE_LIN_TSO]);
		return;
	}
	int64_t ts = s->ts++;
	char next[24];
	snprintf(next, sizeof next, "%lld", (long long)s->ts);
	report_write(s, SERVICE_LIN_TSO, SLICE("\"next\""), slice_of(next));
	if (!r->to)
		return;
	reply_open(r, "ts", "_ok");
	buf_str(r->to, ",\"ts\":");
	buf_int(r->to, ts);
	buf_char(r->to, '}');
}

static struct outcome kv_apply(struct services *s, int service, struct slice src, struct op *op)
{
	switch (service) {
	case SERVICE_LIN_KV:
		write_page(s, op->key);
		return seq_apply(&s->lin, src, op);
	case SERVICE_SEQ_KV:
		return seq_apply(&s->seq, src, op);
	default:
		return lww_apply(&s->lww, op);
	}
}

static void kv_handle(struct services *s, int service, struct slice src, const struct envelope *e,
		      const struct reply *r)
{
	struct op op = { 0 };
	while (op.kind < OP_KINDS && !slice_is(e->type, op_names[op.kind]))
		op.kind++;
	if (op.kind == OP_KINDS) {
		reply_unknown(r, e->type, service_names[service]);
		return;
	}
	op_read(&op, e->body);
	struct outcome outcome = kv_apply(s, service, src, &op);
	if (outcome.has_changed)
		report_write(s, service, op.key->text, op.value->text);
	reply_outcome(r, &op, outcome);
	op_done(&op);
}

struct slice services_msg_id(struct slice body)
{
	struct slice id = field_value(body, "msg_id");
	return id.s ? id : SLICE("");
}

void services_answer_all(struct services *s)
{
	s->answers_all = true;
}

bool services_handle(struct services *s, int service, struct slice src, struct slice body, struct buf *reply)
{
	assert(service >= 0 && service < SERVICES);
	struct envelope e;
	if (envelope_read_body(&e, body, NULL) >= 0)
		return false;
	struct slice msg_id = services_msg_id(body);
	struct reply r = { msg_id.n || s->answers_all ? reply : NULL, msg_id.n ? msg_id : SLICE("null") };
	if (service == SERVICE_LIN_TSO)
		tso_handle(s, &e, &r);
	else
		kv_handle(s, service, src, &e, &r);
	return r.to != NULL;
}
