/* kv_client.c - clients of a replicated key-value store: asking, asking again, and telling how it went. */
#include "kv.h"

#include "judge/lab/live_check.h"
#include "judge/lab/query.h"
#include "judge/play/missing_node.h"
#include "judge/play/play.h"
#include "trace/op_facts.h"
#include "kv_findings.h"
#include "kv_workload.h"

static const char *const names[] = { [LIN_READ] = "read", [LIN_WRITE] = "write", [LIN_CAS] = "cas" };

struct kv *kv_new(struct play *p)
{
	p->kv = arena_zero(&p->arena, sizeof(struct kv));
	p->kv->sources = (struct kv_sources){ .progress = "Raft (extended version), sections 5.2 and 8",
		.exactly_once = "Raft (extended version), section 8; Ongaro's thesis, section 6.3",
		.durability = "Raft (extended version), sections 5.3 and 5.4",
		.fresh_reads = "Raft (extended version), section 8; Ongaro's thesis, section 6.4" };
	return p->kv;
}

struct kv *kv_of(const struct play *p)
{
	return p->kv;
}

/* --- operations --- */

static void new_session(struct kv_client *c)
{
	c->session = ++c->kv->sessions;
	c->seq = 0;
}

static struct kv_op *op_new(struct play *p, struct kv_client *c, int f, int64_t key, int64_t from)
{
	struct kv_op *o = arena_zero(play_arena(p), sizeof *o);
	c->asked++;
	*o = (struct kv_op){ .kv = c->kv, .f = f, .key = key, .from = from, .session = c->session, .seq = ++c->seq,
		.value = f == LIN_READ ? 0 : 1000 * c->number + c->asked, .status = OP_PENDING, .nodes = c->nodes, .next = -1,
		.give_up_ns = play_now(p) + KV_GIVE_UP_MS * NS_PER_MS };
	struct kv *kv = c->kv;
	kv->ops = arena_room(&p->arena, kv->ops, kv->n, &kv->cap, sizeof *kv->ops);
	return kv->ops[kv->n++] = o;
}

static void body_of(struct buf *b, const struct kv_op *o)
{
	buf_printf(b, "{\"type\":\"%s\",\"key\":%lld", names[o->f], (long long)o->key);
	if (o->f == LIN_WRITE)
		buf_printf(b, ",\"value\":%lld", (long long)o->value);
	if (o->f == LIN_CAS)
		buf_printf(b, ",\"from\":%lld,\"to\":%lld", (long long)o->from, (long long)o->value);
	buf_printf(b, ",\"session\":\"s%lld\",\"seq\":%lld}", (long long)o->session, (long long)o->seq);
}

void kv_add_try(struct play *p, struct kv_op *o, struct op *request)
{
	o->tries = arena_room(&p->arena, o->tries, o->tries_n, &o->tries_cap, sizeof *o->tries);
	o->tries[o->tries_n++] = request;
	request->key = o->key;
	request->value = o->value;
	request->extra = o->from;
	request->data = o;
}

/* --- whom to ask --- */

/* The first of `nodes` from `node` on, round and round. */
static int node_from(const struct play *p, lane_set nodes, int node)
{
	int n = play_nodes(p);
	if (!(nodes & lanes_all_nodes(play_lanes(p))) && play_is_partial(p)) /* shrink has left out a restart */
		return node % n;
	if (!(nodes & lanes_all_nodes(play_lanes(p))))
		missing_node();
	while (!(nodes & lane_bit(node % n)))
		node++;
	return node % n;
}

static int routed(struct play *p, const struct kv_op *o, int node)
{
	return o->kv->route ? o->kv->route(p, o, node) : node;
}

/* The node that an error names as the leader; -1: none that the client may ask. */
static int named_leader(struct play *p, const struct kv_op *o, const struct op *request)
{
	const char *name = json_get_string(play_json(p, request->answer), "leader", NULL);
	int node = name ? lane_find(play_lanes(p), slice_of(name)) : LANE_UNKNOWN;
	bool good = lane_is_node(play_lanes(p), node) && (o->nodes & lane_bit(node)) && node != request->node;
	return good ? node : -1;
}

/* --- what came of a request --- */

static _Noreturn void fail_answer(struct play *p, const struct op *request, const char *property, const char *rule,
	const char *expected, const char *hint)
{
	(play_fail)(p, &(struct finding){ .rule = rule, .kind = FINDING_OTHER, .expected = expected,
		.seen = play_text(p,
			"%s received %.*s and replied %.*s", play_node_name(p, request->node), SLICE_ARG(request->request),
			SLICE_ARG(request->answer)),
		.hint = hint, .nodes = lane_bit(request->node), .t_ns = request->return_ns,
		.evidence = { request->call_seq, request->return_seq },
		.property = property, .subject = kv_subject(p, request), .claims = { kv_wrong_claim(p, request) } });
}
#define fail_answer(p, ...) fail_answer(CHECK_HERE(p), __VA_ARGS__)

static void finish_with(struct kv_op *o, const struct op *request, int64_t result)
{
	o->status = OP_OK;
	o->kv->answered = o->answered = request;
	o->result = result;
}

static void finish_ok(struct play *p, struct kv_op *o, const struct op *request)
{
	finish_with(o, request, 1);
	if (o->f != LIN_READ)
		return;
	if (!json_whole(json_get(play_answer(p, request), "value"), &o->result))
		fail_answer(p, request, PROPERTY_LINEARIZABILITY, "Reply format: read_ok contains the value",
			"{\"type\":\"read_ok\",\"value\":N}, where N is the integer that was written",
			"if the key does not exist, reply with error 20 instead of read_ok");
}

/* An error that is the operation's result: 20 and 22. */
void kv_finish_refused(struct play *p, struct kv_op *o, const struct op *request)
{
	bool no_key = request->code == ERROR_NO_KEY;
	if (o->f == LIN_WRITE || (o->f == LIN_READ && !no_key))
		fail_answer(p, request, PROPERTY_ERROR_CODES, "Error codes: errors 20 and 22 match the request",
			"error 20 (key-does-not-exist) only for a read or cas of a missing key, and error 22 (precondition-failed) "
			"only for a cas whose \"from\" does not match. A write creates its key",
			no_key ? "use error 11 (temporarily-unavailable) for a request that the node cannot serve now" :
			"this reply may belong to another request. Check how the node matches applied entries to waiting clients");
	o->no_key = no_key;
	finish_with(o, request, o->f == LIN_READ ? LIN_NIL : 0);
}

/* It is not over: whom to ask next, and when. */
static int64_t try_on(struct play *p, struct kv_op *o, const struct op *request)
{
	int leader = request->answer.n ? named_leader(p, o, request) : -1;
	bool at_once = leader >= 0 && !o->led;
	o->led = leader >= 0;
	o->next = leader >= 0 ? leader : node_from(p, o->nodes, request->node + 1);
	int64_t pause_ms = at_once || request->code == -1 ? 0 : KV_PAUSE_MS;
	if (play_now(p) + pause_ms * NS_PER_MS < o->give_up_ns)
		return pause_ms;
	o->status = o->perhaps ? OP_MAYBE : OP_FAILED;
	return -1;
}

int64_t kv_take(struct play *p, struct kv_op *o)
{
	const struct op *request = o->tries[o->tries_n - 1];
	assert(request->status != OP_PENDING);
	if (request->status == OP_OK) {
		finish_ok(p, o, request);
		return -1;
	}
	if (request->status == OP_FAILED && (request->code == ERROR_NOT_SUPPORTED || request->code == ERROR_MALFORMED))
		play_need_answer(p, request);
	if (request->status == OP_FAILED && (request->code == ERROR_NO_KEY || request->code == ERROR_PRECONDITION)) {
		kv_finish_refused(p, o, request);
		return -1;
	}
	o->perhaps |= request->status == OP_MAYBE;
	return try_on(p, o, request);
}

/* What the client keeps of an operation that is over. */
static void client_learn(struct kv_client *c, const struct kv_op *o)
{
	if (o->status == OP_MAYBE)
		new_session(c);
	if (o->status == OP_OK && o->f == LIN_READ)
		c->seen[o->key] = o->result;
	if (o->status == OP_OK && (o->f == LIN_WRITE || (o->f == LIN_CAS && o->result)))
		c->seen[o->key] = o->value;
}

/* --- many clients --- */

static struct kv_client *client_new(struct play *p, struct kv *kv, int number, lane_set nodes)
{
	struct kv_client *c = arena_zero(play_arena(p), sizeof *c);
	c->kv = kv;
	c->number = number;
	c->nodes = nodes;
	for (int i = 0; i < KV_KEYS_MAX; i++)
		c->seen[i] = LIN_NIL;
	new_session(c);
	return c;
}

static struct kv_client *load_client(struct play *p, struct kv_load *load, int number)
{
	struct kv_client **c = &load->kv->client[number];
	assert(number < KV_BY_HAND || load->kv->clients == 0); /* or else two clients could write the same values */
	if (!*c)
		*c = client_new(p, load->kv, number, load->nodes);
	(*c)->nodes = load->nodes;
	return *c;
}

/* By a cas: the value that it saw last or, when it guesses, the next one of some other client. */
static int64_t expected(const struct kv_client *c, const struct kv_load *load, int64_t key, unsigned draw)
{
	const struct kv_client *other = load->kv->client[1 + (unsigned)(c->number + (int)draw) % (KV_BY_HAND - 1)];
	bool guesses = load->guess && (draw & 1) && other && other != c;
	return guesses ? 1000 * other->number + other->asked + 1 : c->seen[key];
}

/* Draws the same whether the operation is left out or not. */
static void begin_op(struct play *p, struct op *request, struct rng *rng, struct buf *body, struct kv_load *load)
{
	struct kv_client *c = load_client(p, load, request->client);
	int first = (int)rng_below(rng, (uint64_t)play_nodes(p));
	int64_t key = load->first_key + (int64_t)rng_below(rng, (uint64_t)load->keys);
	unsigned kind = (unsigned)rng_below(rng, 100);
	assert(key < KV_KEYS_MAX);
	bool writes = kind < load->reads + load->writes || c->seen[key] == LIN_NIL;
	int f = kind < load->reads ? LIN_READ : writes ? LIN_WRITE : LIN_CAS;
	request->node = node_from(p, load->nodes, first);
	if (request->status == OP_SKIPPED) {
		c->asked++;
		return;
	}
	struct kv_op *o = op_new(p, c, f, key, f == LIN_CAS ? expected(c, load, key, kind) : 0);
	o->sure = load->sure;
	if (load->give_up_ms)
		o->give_up_ns = play_now(p) + load->give_up_ms * NS_PER_MS;
	request->node = routed(p, o, request->node);
	kv_add_try(p, o, request);
	body_of(body, o);
}

static void load_next(struct play *p, struct op *request, struct rng *rng, struct buf *body, void *arg)
{
	if (!request->before) {
		begin_op(p, request, rng, body, arg);
		return;
	}
	struct kv_op *o = request->before->data;
	request->node = routed(p, o, o->next);
	kv_add_try(p, o, request);
	body_of(body, o);
}

static int64_t load_again(struct play *p, struct op *request, void *arg)
{
	(void)arg;
	return kv_take(p, request->data);
}

static void load_done(struct play *p, struct op *request, void *arg)
{
	(void)p;
	struct kv_load *load = arg;
	client_learn(load->kv->client[request->client], request->data);
}

void kv_load_start(struct play *p, struct kv_load *load, const struct workload *plan)
{
	struct workload w = *plan;
	w.timeout_ms = load->try_ms ? load->try_ms : KV_TRY_MS;
	w.next = load_next;
	w.again = load_again;
	w.done = load_done;
	w.arg = load;
	play_workload_start(p, &w);
}

void kv_repeat(struct play *p, uint64_t draw)
{
	enum { LAST = 40 };
	size_t n = history_count(p->history), back = n ? 1 + draw % (n < LAST ? n : LAST) : 0;
	const struct op *op = back ? history_at(p->history, n - back) : NULL;
	while (op && (!op->data || !op->call_seq || !op_has_kv_result(op)))
		op = ++back <= n && back <= LAST ? history_at(p->history, n - back) : NULL;
	if (!op)
		return;
	struct parcel again = { .src = lane_client(&p->lanes, op->client), .body = op->request,
		.type = trace_type(p->trace, slice_of(op->f)), .in_reply_to = -1 };
	for (again.node = 0; again.node < p->lanes.nodes; again.node++)
		if (p->node[again.node].up && p->ops->post(p->fabric, &again, &p->err) == 0)
			play_stop_world(p);
}

/* --- in a live run --- */

/* Its sessions differ from those of the user, of a forked test, and of earlier runs on the same data. */
void kv_workload_begin(struct play *p)
{
	enum { SESSIONS_PER_RUN = 100000 };
	struct kv *kv = kv_new(p);
	kv->sessions = SESSIONS_PER_RUN * (1 + (int64_t)p->cluster.earlier_runs);
	*PLAY_STATE(p, struct kv_load) = (struct kv_load){ .kv = kv, .nodes = lanes_all_nodes(&p->lanes), .keys = KV_KEYS,
		.reads = 45, .writes = 30 };
}

/* Its value is unique however long the load runs, which keeps the search for a linearization short. */
static void begin_access(struct play *p, struct op *request, struct buf *body, const struct load_access *access)
{
	enum { FIRST_VALUE = 1000000 };
	struct kv_client *c = load_client(p, play_data(p), request->client);
	assert(access->key < KV_KEYS_MAX);
	struct kv_op *o = op_new(p, c, access->is_read ? LIN_READ : LIN_WRITE, access->key, 0);
	o->value = access->is_read ? 0 : FIRST_VALUE + (int64_t)c->kv->n;
	request->node = routed(p, o, request->node);
	kv_add_try(p, o, request);
	body_of(body, o);
}

void kv_workload_next(struct play *p, struct op *request, struct rng *rng, struct buf *body, void *access)
{
	if (access && !request->before)
		begin_access(p, request, body, access);
	else
		load_next(p, request, rng, body, play_data(p));
}

int64_t kv_retry(struct play *p, struct op *request, void *arg)
{
	int64_t pause_ms = load_again(p, request, arg);
	if (pause_ms < 0)
		load_done(p, request, play_data(p));
	return pause_ms;
}

int64_t kv_retry_refused(struct play *p, struct op *request, void *arg)
{
	struct kv_op *o = request->data;
	if (request->status == OP_MAYBE)
		o->give_up_ns = play_now(p);
	return kv_retry(p, request, arg);
}

/* --- one by one --- */

struct kv_client *kv_client_new(struct play *p, struct kv *kv, lane_set nodes)
{
	return client_new(p, kv, KV_BY_HAND + kv->clients++, nodes);
}

struct kv_op *kv_read(struct play *p, struct kv_client *c, int64_t key) { return op_new(p, c, LIN_READ, key, 0); }
struct kv_op *kv_write(struct play *p, struct kv_client *c, int64_t key) { return op_new(p, c, LIN_WRITE, key, 0); }

struct kv_op *kv_cas(struct play *p, struct kv_client *c, int64_t key, int64_t from)
{
	return op_new(p, c, LIN_CAS, key, from);
}

struct op *kv_try(struct play *p, struct kv_op *o, int node)
{
	struct buf b = BUF_EMPTY;
	body_of(&b, o);
	struct slice body = arena_copy(play_arena(p), buf_as_slice(&b));
	buf_done(&b);
	struct op *request = play_send_body(p, -1, node, body, KV_TRY_MS);
	kv_add_try(p, o, request);
	return request;
}

void kv_finish(struct play *p, struct kv_client *c, struct kv_op *o)
{
	while (o->status == OP_PENDING) {
		int64_t pause_ms = 0;
		if (o->tries_n) {
			play_wait(p, o->tries[o->tries_n - 1]);
			pause_ms = kv_take(p, o);
		}
		if (pause_ms < 0)
			break;
		play_for(p, pause_ms);
		int node = o->next >= 0 ? o->next : (int)rng_below(play_rng(p), (uint64_t)play_nodes(p));
		kv_try(p, o, routed(p, o, node_from(p, o->nodes, node)));
	}
	client_learn(c, o);
}

void kv_let_go(struct kv_client *c, struct kv_op *o)
{
	if (o->status == OP_PENDING)
		o->status = o->perhaps || o->tries[o->tries_n - 1]->status == OP_PENDING ? OP_MAYBE : OP_FAILED;
	client_learn(c, o);
}

/* --- telling --- */

const char *kv_name(struct play *p, const struct kv_op *o)
{
	if (o->f == LIN_READ)
		return play_text(p, "the read of key %s", live_say(p, o->key));
	if (o->f == LIN_WRITE)
		return play_text(p, "the write of %s", live_say(p, o->value));
	return play_text(p, "the compare-and-set from %s to %s", live_say(p, o->from), live_say(p, o->value));
}

static const char *times(struct play *p, size_t n)
{
	return n == 1 ? "" : n == 2 ? " (twice)" : play_text(p, " (%zu times)", n);
}

/* What a node made of the requests that it got: "n1 answered error 11 twice". */
static void tell_node(struct play *p, struct buf *b, const struct kv_op *o, int node, bool answered)
{
	size_t n = 0;
	const struct op *last = NULL;
	for (size_t i = 0; i < o->tries_n; i++)
		if (o->tries[i]->node == node && (o->tries[i]->answer.n > 0) == answered && o->tries[i]->status != OP_PENDING) {
			n++;
			last = o->tries[i];
		}
	if (n == 0)
		return;
	buf_str(b, b->n ? ", " : "");
	if (answered && last->status != OP_OK)
		buf_printf(b, "%s returned error %d%s", play_node_name(p, node), last->code, times(p, n));
	else
		buf_printf(b, "%s %s%s", play_node_name(p, node), answered ? "answered" : "did not answer in time",
			times(p, n));
}

const char *kv_story(struct play *p, const struct kv_op *o)
{
	struct buf b = BUF_EMPTY;
	for (int node = 0; node < play_nodes(p); node++) {
		tell_node(p, &b, o, node, true);
		tell_node(p, &b, o, node, false);
	}
	const char *text = play_text(p, "%zu attempt%s starting at %.3f s: %s", o->tries_n, o->tries_n == 1 ? "" : "s",
		(double)kv_call_ns(o) / (double)NS_PER_S, b.n ? buf_cstr(&b) : "no reply yet");
	buf_done(&b);
	return text;
}

const char *kv_tell_nodes(struct play *p)
{
	return p->kv->tell ? say_states(p, lanes_all_nodes(play_lanes(p)), p->kv->tell) : "";
}
