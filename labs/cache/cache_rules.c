#include "cache_rules.h"

#include "array.h"
#include "field.h"
#include "kit.h"
#include "loops.h"
#include "op_claims.h"
#include "phase.h"
#include "query.h"

#define PAPER "Nishtala et al.: Scaling Memcache at Facebook (2013), "

/* A read or write that the store has executed. */
struct store_request {
	const struct event *arrival;
	bool is_write;
	int64_t key, value;
};

struct store_log {
	struct store_request *at;
	size_t n, cap;
};

int store_lane(const struct play *p)
{
	return lane_service(play_lanes(p), SERVICE_LIN_KV);
}

/* Leaves out requests in another format than the lesson's. */
static struct store_log read_store_log(struct play *p)
{
	const struct trace *t = play_trace(p);
	struct store_log log = { 0 };
	FOR_EVENTS(e, p, 0, EVENT_RECV, NULL) {
		if (e->dst != store_lane(p))
			continue;
		const json_t *body = play_json(p, trace_body(t, e));
		const char *type = json_get_string(body, "type", "");
		struct store_request r = { e, .is_write = strcmp(type, "write") == 0 };
		if (!json_whole(json_get(body, "key"), &r.key) ||
			!(r.is_write ? json_whole(json_get(body, "value"), &r.value) : strcmp(type, "read") == 0))
			continue;
		ARENA_APPEND(play_arena(p), log.at, log.n, log.cap, r);
	}
	return log;
}

size_t store_reads(struct play *p)
{
	const struct trace *t = play_trace(p);
	size_t reads = 0;
	FOR_TRACE(e, t, 1)
		reads += e->kind == EVENT_RECV && e->dst == store_lane(p) && slice_is(trace_type_name(t, e->type), "read");
	return reads;
}

uint64_t store_read_after(struct play *p, size_t reads)
{
	FOR_EVENTS(e, p, 0, EVENT_RECV, "read")
		if (e->dst == store_lane(p) && reads-- == 0)
			return trace_message(play_trace(p), e->msg)->seq;
	return 0;
}

static bool succeeded(const struct op *op, const char *type)
{
	return op_counts(op) && op->status == OP_OK && op_is(op, type);
}

/* --- puts --- */

static struct store_request *need_stored(struct play *p, const struct store_log *log, const struct op *put)
{
	for (struct store_request *r = log->at; r < log->at + log->n && r->arrival->seq < put->return_seq; r++)
		if (r->is_write && r->key == put->key && r->value == put->value)
			return r;
	FAIL_OPS(p, OPS(put), .rule = "durability: the store has a put before it is acknowledged", .kind = FINDING_SAFETY,
		.expected = play_text(p, "lin-kv executes {\"type\":\"write\",\"key\":%lld,\"value\":%lld} before put_ok",
			(long long)put->key, (long long)put->value),
		.seen = play_text(p, "%s, when lin-kv had received no such write", say_answer(p, put)),
		.hint = "does the web server send the key and value to lin-kv unchanged, and wait for write_ok?",
		.lesson_rule = RULE_DURABILITY, .subject = subject_in_request(p, put, "value"),
		.claims = { CLAIM_WRONG(put->return_seq, "acknowledged it unstored") });
}

static bool is_put_of(struct play *p, const struct event *e, const struct store_request *write)
{
	int64_t key, value;
	return (e->kind == EVENT_CALL || e->kind == EVENT_SEND) && e->src > store_lane(p) &&
		slice_is(trace_type_name(play_trace(p), e->type), "put") && slice_int(json_member(e->text, "key"), &key) &&
		slice_int(json_member(e->text, "value"), &value) && key == write->key && value == write->value;
}

static bool is_client_key(struct play *p, int64_t key)
{
	FOR_OPS(op, p, NULL)
		if (op_is_request(op) && op->key == key)
			return true;
	return false;
}

void need_only_valid_writes(struct play *p)
{
	struct store_log log = read_store_log(p);
	for (const struct store_request *r = log.at; r < log.at + log.n; r++) {
		uint64_t seq = r->is_write && is_client_key(p, r->key) ? 1 : UINT64_MAX;
		while (seq < r->arrival->seq && !is_put_of(p, trace_at(play_trace(p), seq), r))
			seq++;
		if (seq == r->arrival->seq)
			FAIL(p, .rule = "validity: a malformed request changes nothing", .kind = FINDING_SAFETY,
				.expected = "only valid puts are written to the store",
				.seen = play_text(p, "%s set key %lld to %lld at %s, which no client had asked for",
					play_node_name(p, r->arrival->src), (long long)r->key, (long long)r->value,
					say_time(p, r->arrival->t_ns)),
				.hint = "does the put handler return after it has replied with error 12?",
				.nodes = lane_bit(r->arrival->src), .t_ns = r->arrival->t_ns, .evidence = { seq },
				.lesson_rule = RULE_MALFORMED, .subject = SUBJECT("key", say_number(p, r->key), 0),
					.claims = { CLAIM_WRONG(trace_message(play_trace(p), r->arrival->msg)->seq,
					play_text(p, "wrote %lld", (long long)r->value)) });
	}
}

/* Among the puts of the key that were acknowledged before the deadline, the one that the store executed last. Each
 * put's `data` is its write. */
static const struct op *latest_put(struct play *p, const struct op *get, int64_t stale_ms)
{
	const struct op *latest = NULL, *put;
	for (size_t i = 0; (put = history_at(play_history(p), i)) != get; i++)
		if (put->key == get->key && succeeded(put, "put") && put->return_seq < get->call_seq &&
			put->return_ns + stale_ms * NS_PER_MS <= get->call_ns && (!latest || put->data > latest->data))
			latest = put;
	return latest;
}

/* --- gets --- */

const char *cache_say_get(struct play *p, const struct op *get)
{
	struct slice value = field_value(get->answer, "value");
	return play_text(p, "%s returned %s for key %lld at %s", play_node_name(p, get->node),
		value.s ? play_quote(p, value) : "null", (long long)get->key, say_time(p, get->return_ns));
}

/* The last write of the value that the get returned; NULL if it returned null. */
static const struct store_request *need_source(struct play *p, const struct store_log *log, const struct op *get)
{
	const json_t *returned = json_get(play_json(p, get->answer), "value");
	const struct store_request *source = NULL;
	int64_t value;
	if (!returned || json_is_null(returned))
		return NULL;
	for (const struct store_request *r = log->at; r < log->at + log->n && r->arrival->seq < get->return_seq; r++)
		if (r->is_write && r->key == get->key && json_whole(returned, &value) && r->value == value)
			source = r;
	if (source)
		return source;
	FAIL_OPS(p, OPS(get), .rule = "validity: a get returns a value from the store", .kind = FINDING_SAFETY,
		.expected = play_text(p, "a value that lin-kv has held for key %lld, or null", (long long)get->key),
		.seen = cache_say_get(p, get),
		.hint = "which key did this value come from, and had the store accepted it? Do keys and values keep their sign "
			"and all 64 bits? A key without a value reads as null",
		.lesson_rule = RULE_VALIDITY, .subject = subject_in_request(p, get, "key"),
		.claims = { claim_wrong_result(p, get, "value") });
}

/* The arrival of the store's reply at the node that asked, or NULL. */
static const struct event *reply_arrival(struct play *p, const struct store_request *r, uint64_t until)
{
	const struct trace *t = play_trace(p);
	for (uint64_t seq = r->arrival->seq; seq < until; seq++) {
		const struct event *e = trace_at(t, seq);
		if (e->kind == EVENT_RECV && e->src == store_lane(p) && e->dst == r->arrival->src &&
			trace_answers(t, e, r->arrival))
			return e;
	}
	return NULL;
}

/* Adds each reply of the store that is about the value which the get returned, and was still in flight when `newer`
 * made it obsolete. `source` wrote that value; it is NULL if the key had none. */
static void explain_race(struct play *p, const struct store_log *log, const struct store_request *source,
	const struct store_request *newer, const struct op *get, struct finding *f)
{
	size_t late = 0, late_reads = 0;
	for (const struct store_request *r = source ? source : log->at; r < newer; r++) {
		if (r->key == get->key && r->is_write && r != source)
			break;
		const struct event *reply = r->key == get->key ? reply_arrival(p, r, get->return_seq) : NULL;
		if (!reply || reply->seq < newer->arrival->seq)
			continue;
		late++;
		late_reads += !r->is_write;
		finding_add_claim(f, (struct finding_claim)CLAIM(reply->seq,
			r->is_write ? "got an older write_ok" : "got the old value late"));
	}
	if (!late)
		return;
	f->seen = play_text(p, "%s; the store had executed %zu request%s for that value before the put, but %s only "
		"after it", f->seen, late, late > 1 ? "s" : "", late > 1 ? "the replies arrived" : "the reply arrived");
	f->property = late_reads ? "no stale fills" : f->property;
	f->hint = !late_reads ? "two puts raced. Does a put store its value in the cache? It should only delete the entry" :
		"this looks like a stale fill after an invalidation. Does the cache accept a fill only with the key's current "
		"lease token, which an invalidation cancels? Can a token be issued twice"
		IF_CRASH(", even across a restart") "?";
}

/* The put's web server sent nothing between the store's acknowledgement and its own. */
static bool skipped_invalidation(struct play *p, const struct op *put)
{
	const struct event *stored = reply_arrival(p, put->data, put->return_seq);
	if (!stored || stored->dst != put->node)
		return false;
	for (int node = 0; node < play_nodes(p); node++)
		if (last_event(p, EVENT_SEND, put->node, node, put->return_seq) > stored->seq)
			return false;
	return true;
}

/* The web server asked the store during the get, and has no reply. */
static bool store_was_silent(struct play *p, const struct op *get)
{
	return last_event(p, EVENT_SEND, get->node, store_lane(p), get->return_seq) > get->call_seq &&
		last_event(p, EVENT_RECV, store_lane(p), get->node, get->return_seq) < get->call_seq;
}

/* During the get, its web server received the reply to a read of the key that the store had executed before `newer`,
 * and the get ended in the same instant. Returns that read, or NULL. */
static const struct store_request *shared_read(struct play *p, const struct store_log *log,
	const struct store_request *newer, const struct op *get)
{
	for (const struct store_request *r = log->at; r && r < newer; r++) {
		bool candidate = !r->is_write && r->key == get->key && r->arrival->src == get->node;
		const struct event *reply = candidate ? reply_arrival(p, r, get->return_seq) : NULL;
		if (reply && reply->seq > get->call_seq && get->return_ns - reply->t_ns < NS_PER_MS)
			return r;
	}
	return NULL;
}

[[noreturn]] static void fail_stale(struct play *p, const struct store_log *log, const struct op *put,
	const struct op *get, int64_t stale_ms)
{
	const struct store_request *newer = put->data;
	struct finding f = { .kind = FINDING_SAFETY, .evidence = { newer->arrival->seq },
		.rule = stale_ms ? "bounded staleness: a missed invalidation does not last" :
			"freshness: a get reflects every acknowledged put",
		.source = stale_ms ? PAPER "section 3.3" : PAPER "sections 2 and 3.2.1",
		.expected = play_text(p, "%lld or a newer value for key %lld: %s acknowledged that put at %s, and the get was "
			"sent at %s", (long long)put->value, (long long)put->key, play_node_name(p, put->node),
			say_time(p, put->return_ns), say_time(p, get->call_ns)),
		.seen = cache_say_get(p, get),
		.hint = stale_ms ? play_text(p, "does every entry expire after 1.5 s, counted from its lease and not from its "
			"fill or last use? Does that hold %sin the gutter? Does a lease that replaces an expired one "
			"get a new token?",
			field_value(get->answer, "value").s ? "" : "for null, and ") :
			"does a put invalidate the key after the store has acknowledged the write, and wait for the cache server "
			"before it replies?",
		.property = "freshness", .subject = subject_in_request(p, get, "key"),
		.claims = { claim_write(p, put, "value"), claim_wrong_result(p, get, "value") } };
	if (stale_ms)
		f.lesson_rule = RULE_BOUNDED_STALENESS;
	if (store_was_silent(p, get) && !field_value(get->answer, "value").s)
		f.lesson_rule = RULE_VALIDITY;
	if (store_was_silent(p, get))
		f.hint = "the store had not answered this web server. Does it take a timeout for a missing key? Only error 20 "
			"means that";
	else if (!stale_ms && skipped_invalidation(p, put))
		f.hint = play_text(p, "%s sent no message to a cache server between write_ok and put_ok, and an earlier "
			"invalidation does not cover this write. So %s", play_node_name(p, put->node), f.hint);
	else if (!stale_ms)
		explain_race(p, log, need_source(p, log, get), newer, get, &f);
	const struct store_request *shared = shared_read(p, log, newer, get);
	if (shared)
		f.hint = play_text(p, "the get ended when the store's reply to an older read arrived (%s, before that put). "
			"Can a get share a read of the store that began before it?", hint_cite(p, shared->arrival->seq));
	play_fail_ops(p, OPS(put, get), f);
}

/* The result may pass through the other web server, or go from a cache server straight to the client. */
static void need_lookup(struct play *p, const struct op *get)
{
	for (int lane = WEB_SERVERS; lane <= store_lane(p); lane++)
		if (known_until(p, lane, get->return_seq, PAST_POSSIBLE) > get->call_seq)
			return;
	for (uint64_t seq = get->call_seq; seq < get->return_seq; seq++) {
		const struct event *e = trace_at(play_trace(p), seq);
		if (e->kind == EVENT_RECV && e->dst == get->node && e->src >= WEB_SERVERS && e->src <= store_lane(p))
			return;
	}
	FAIL_OPS(p, OPS(get), .rule = "cache-aside: a web server keeps no values", .kind = FINDING_OTHER,
		.expected = "a message from a cache server or the store between get and get_ok",
		.seen = play_text(p, "%s, without having received one", say_answer(p, get)),
		.hint = "does the web server answer from its own memory? The other web server cannot invalidate that",
		.lesson_rule = RULE_STATELESS, .subject = subject_in_request(p, get, "key"),
		.claims = { CLAIM_WRONG(get->return_seq, "replied without a lookup") });
}

void need_fresh_gets(struct play *p, int64_t stale_ms)
{
	const struct history *h = play_history(p);
	struct store_log log = read_store_log(p);
	size_t gets = 0, stale = 0;
	for (size_t i = 0; i < history_count(h); i++)
		if (succeeded(history_at(h, i), "put"))
			history_at(h, i)->data = need_stored(p, &log, history_at(h, i));
	FOR_OPS(get, p, NULL) {
		if (!succeeded(get, "get"))
			continue;
		const void *source = need_source(p, &log, get);
		const struct op *required = latest_put(p, get, stale_ms), *latest = latest_put(p, get, 0);
		if (required && (!source || source < required->data))
			fail_stale(p, &log, required, get, stale_ms);
		need_lookup(p, get);
		gets++;
		stale += latest && (!source || source < latest->data);
	}
	play_measure(p, "gets checked", (double)gets, "", NULL);
	if (gets && stale_ms)
		play_measure(p, "stale gets", 100 * (double)stale / (double)gets, "%", NULL);
}
