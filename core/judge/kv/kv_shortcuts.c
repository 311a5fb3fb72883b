#include "kv_shortcuts.h"

#include "judge/lab/query.h"
#include "judge/play/kit.h"
#include "trace/field.h"
#include "kv_findings.h"

enum { UNREPEATABLE_KEY = 9, UNCHANGED_KEY, FIRST_PROBED_KEY };

static struct kv_client *client_of(struct play *p, lane_set group)
{
	return kv_client_new(p, kv_of(p), group & scene_here(p));
}

static const struct kv_op *need_write(struct play *p, struct kv_client *c, int64_t key)
{
	return kv_need(p, c, kv_write(p, c, key));
}

static const struct kv_op *need_read(struct play *p, struct kv_client *c, int64_t key)
{
	return kv_need(p, c, kv_read(p, c, key));
}

static struct kv_op *with_value(struct kv_op *o, int64_t value)
{
	o->value = value;
	return o;
}

/* --- a deposed leader --- */

enum probe_kind { SAME_WRITE, SAME_CAS, NEW_CAS, MISSING_READ, MISSING_CAS, PROBES };

struct probe {
	const struct kv_op *before, *after; /* the key's writes around the partition; before is NULL for a new key */
	struct kv_client *client;
	struct kv_op *op;
};

static struct kv_op *probe_op(struct play *p, const struct probe *b, int kind)
{
	int64_t key = b->after->key;
	switch (kind) {
	case SAME_WRITE: return with_value(kv_write(p, b->client, key), b->before->value);
	case SAME_CAS: return with_value(kv_cas(p, b->client, key, b->before->value), b->before->value);
	case MISSING_READ: return kv_read(p, b->client, key);
	default: return kv_cas(p, b->client, key, b->after->value);
	}
}

/* `earlier` is the number of operations before this phase. A violation among those is reported first. */
static void judge_probe(struct play *p, const struct probe *b, int kind, struct kv_client *majority, size_t earlier)
{
	const struct kv_op *o = b->op;
	if (o->status != OP_OK)
		return;
	const struct kv_op *read = kind == SAME_WRITE ? need_read(p, majority, o->key) : NULL;
	int64_t expected = o->f == LIN_READ ? b->after->value : kind != SAME_CAS;
	if (read ? read->result == o->value : o->result == expected)
		return;
	kv_of(p)->n = earlier;
	kv_judge(p);
	const char *name = play_node_name(p, o->answered->node);
	FAIL_OPS(p, OPS(b->after->answered, o->answered, (read ? read : o)->answered), .kind = FINDING_SAFETY,
		.rule = "Linearizability: an isolated node gives no result from its own map",
		.source = kv_of(p)->sources.fresh_reads,
		.expected = play_text(p, "no result from %s, or one that follows the acknowledged write of %lld to key %lld",
			name,
			(long long)b->after->value, (long long)o->key),
		.seen = play_text(p, "for %s, %s%s%s", play_quote(p, o->answered->request), say_answer(p, o->answered),
			read ? ". Then " : "", read ? say_answer(p, read->answered) : ""),
		.hint = play_text(p, "%s was cut off when %s. Does it reply before it has heard from a majority, perhaps only "
			"if its outdated map says that the request would fail or change nothing?", name,
			b->before ? play_text(p, "the value was %lld", (long long)b->before->value) : "the key did not exist"),
		.property = o->f == LIN_READ || !o->result ? PROPERTY_FRESH_READS : PROPERTY_MAJORITY_WRITES,
		.subject = kv_subject(p, b->after->answered),
		.claims = { kv_claim(p, b->after->answered), kv_wrong_claim(p, o->answered),
			read ? kv_claim(p, read->answered) : (struct finding_claim){ 0 } });
}

void kv_ask_deposed_leader(struct play *p, lane_set group, int leader)
{
	const size_t earlier = kv_of(p)->n;
	struct probe probes[PROBES] = { 0 };
	struct kv_client *writer = client_of(p, group);
	for (int i = 0; i < MISSING_READ; i++)
		probes[i].before = need_write(p, writer, FIRST_PROBED_KEY + i);
	scene_alone(p, lane_bit(leader));
	writer->nodes = group & scene_here(p);
	for (int i = 0; i < PROBES; i++)
		probes[i].after = need_write(p, writer, FIRST_PROBED_KEY + i);
	for (int i = 0; i < PROBES; i++) {
		probes[i].client = kv_client_new(p, kv_of(p), lane_bit(leader));
		kv_try(p, probes[i].op = probe_op(p, &probes[i], i), leader);
	}
	for (int i = 0; i < PROBES; i++) {
		play_wait(p, probes[i].op->tries[0]);
		kv_take(p, probes[i].op);
		kv_let_go(probes[i].client, probes[i].op);
	}
	for (int i = PROBES; i-- > 0;)
		judge_probe(p, &probes[i], i, writer, earlier);
	play_heal(p);
}

/* --- replaced entries without a session --- */

static const struct op *send_plain(struct play *p, int node, const char *type, int key, const char *fields)
{
	const char *body = play_text(p, "{\"type\":\"%s\",\"key\":%d%s}", type, key, fields);
	return play_send_body(p, -1, node, slice_of(body), 3 * KV_TRY_MS);
}

void kv_replace_plain_writes(struct play *p, lane_set group, int leader)
{
	enum { WRITES = 6, LOST_KEY = 300, OTHER_KEY = LOST_KEY + WRITES };
	static const char VALUE[] = ",\"value\":-4";
	const struct op *writes[WRITES];
	scene_alone(p, lane_bit(leader));
	for (int i = 0; i < WRITES; i++)
		writes[i] = send_plain(p, leader, "write", LOST_KEY + i, VALUE);
	struct kv_client *c = client_of(p, group);
	int node = need_write(p, c, UNCHANGED_KEY)->answered->node;
	for (int i = 0; i < WRITES; i++)
		play_wait(p, send_plain(p, node, "write", OTHER_KEY, VALUE));
	play_heal(p);
	for (int i = 0; i < WRITES; i++)
		play_wait(p, writes[i]);
	node = need_write(p, c, UNCHANGED_KEY)->answered->node;
	for (int i = 0; i < WRITES; i++) {
		if (writes[i]->status != OP_OK)
			continue;
		const struct op *read = send_plain(p, node, "read", LOST_KEY + i, "");
		play_wait(p, read);
		if (read->status == OP_FAILED && read->code == ERROR_NO_KEY)
			FAIL_OPS(p, OPS(writes[i], read), .rule = "Linearizability: an acknowledged write takes effect",
				.kind = FINDING_SAFETY, .expected = play_text(p, "the value of %s", play_quote(p, writes[i]->request)),
				.seen = play_text(p, "%s, but then %s", say_answer(p, writes[i]), say_answer(p, read)),
				.hint = play_text(p, "%s was cut off when it got this write, and the others committed different ones. "
					"None of them has a session. Does it reply only once the entry is committed, and compare the "
					"entry's term to check that it is the one this client submitted?", play_node_name(p, leader)),
				.property = PROPERTY_MAJORITY_WRITES, .subject = kv_subject(p, writes[i]),
				.claims = { kv_wrong_claim(p, writes[i]), kv_claim(p, read) });
	}
}

/* --- retries of requests that changed nothing --- */

void kv_retry_unchanged(struct play *p, lane_set group)
{
	struct kv_client *writer = client_of(p, group), *a = client_of(p, group), *b = client_of(p, group);
	int64_t value = need_write(p, writer, UNCHANGED_KEY)->value;
	struct kv_op *write = with_value(kv_write(p, a, UNCHANGED_KEY), value);
	const struct op *first = kv_need(p, a, write)->answered;
	struct kv_op *cas = with_value(kv_cas(p, b, UNCHANGED_KEY, value), value);
	kv_need(p, b, cas);
	const struct kv_op *newer = need_write(p, writer, UNCHANGED_KEY);
	play_note(p, "a cas and a write that did not change the value arrive again, now that it differs");
	play_wait(p, kv_try(p, cas, newer->answered->node));
	const struct op *again = kv_try(p, write, newer->answered->node);
	play_wait(p, again);
	const struct kv_op *read = need_read(p, writer, UNCHANGED_KEY);
	if (read->result == value)
		FAIL_OPS(p, OPS(first, newer->answered, again, read->answered), .kind = FINDING_SAFETY,
			.rule = "Exactly-once semantics: an operation takes effect once", .source = kv_of(p)->sources.exactly_once,
			.expected = play_text(p, "%lld, since only retries of completed requests followed that write",
				(long long)newer->value),
			.seen = play_text(p, "after a retry of %s, %s", play_quote(p, again->request),
				say_answer(p, read->answered)),
			.hint = "the first copy wrote the value that the key already had. Is every write recorded in the session "
				"table of every node, even if it changes nothing?",
			.property = PROPERTY_EXACTLY_ONCE, .subject = kv_subject(p, first),
			.claims = { kv_claim(p, first), kv_claim(p, newer->answered),
				CLAIM(again->call_seq, "got the first write again"), kv_wrong_claim(p, read->answered) });
}

/* --- entries that are applied twice --- */

enum { APPLIED_ONCE = -2, APPLIED_TWICE = -3 };

static const struct op *ask_without_session(struct play *p, int node, const char *type, const char *fields)
{
	const struct op *op = send_plain(p, node, type, UNREPEATABLE_KEY, fields);
	play_wait(p, op);
	return op;
}

static const struct op *plain_cas(struct play *p, int node, int64_t from, int to)
{
	return ask_without_session(p, node, "cas", play_text(p, ",\"from\":%lld,\"to\":%d", (long long)from, to));
}

const struct op *kv_send_unrepeatable(struct play *p, lane_set group)
{
	const struct kv_op *write = need_write(p, client_of(p, group), UNREPEATABLE_KEY);
	int node = write->answered->node;
	if (plain_cas(p, node, APPLIED_ONCE, APPLIED_TWICE)->code != ERROR_PRECONDITION)
		return NULL;
	const struct op *last = plain_cas(p, node, write->value, APPLIED_ONCE);
	return last->status == OP_OK ? last : NULL;
}

void kv_need_applied_once(struct play *p, lane_set group, const struct op *last)
{
	struct kv_client *c = client_of(p, group);
	int node = need_write(p, c, UNCHANGED_KEY)->answered->node;
	const struct op *read = last ? ask_without_session(p, node, "read", "") : NULL;
	if (read && json_get_int(play_answer(p, read), "value", 0) == APPLIED_TWICE)
		FAIL_OPS(p, OPS(last, read), .rule = "Linearizability: a log entry takes effect once", .kind = FINDING_SAFETY,
			.expected = play_text(p, "%d: a cas from %d to %d got error 22, and then a cas to %d succeeded",
				APPLIED_ONCE,
				APPLIED_ONCE, APPLIED_TWICE, APPLIED_ONCE),
			.seen = play_text(p, "%s, as if the first cas had been applied again", say_answer(p, read)),
			.hint = "these requests have no session, so applying one twice changes the result. A node has just caught "
				"up. Does a snapshot hold the state at exactly its last index, when it is saved and when it is sent? "
				"Does a node that installs it continue with the next entry?",
			.property = PROPERTY_LINEARIZABILITY,
			.lesson_rule = kv_narrower_rule(p, PROPERTY_LINEARIZABILITY, last->call_seq, read->return_seq),
			.subject = kv_subject(p, last), .claims = { kv_claim(p, last), kv_wrong_claim(p, read) });
	need_write(p, c, UNREPEATABLE_KEY);
}

/* --- late errors --- */

/* The place of the request's first reply, if that is error 11 or 14; or else 0. */
static uint64_t refusal_of(struct play *p, const struct op *request)
{
	const struct trace *t = play_trace(p);
	const struct event *reply = request->call_seq ? trace_reply(t, trace_at(t, request->call_seq)) : NULL;
	int64_t code = reply && event_is(p, reply, "error") ? field_int_or(reply->text, "code", -1) : -1;
	return code == ERROR_UNAVAILABLE || code == ERROR_ABORT ? reply->seq : 0;
}

/* A read that returned the update's value, if no other operation wrote that; or NULL. */
static const struct kv_op *witness_of(const struct kv *kv, const struct kv_op *update)
{
	const struct kv_op *witness = NULL;
	for (size_t i = 0; i < kv->n; i++) {
		const struct kv_op *o = kv->ops[i];
		if (o == update || o->key != update->key)
			continue;
		if (o->f != LIN_READ && o->value == update->value)
			return NULL;
		if (!witness && o->f == LIN_READ && o->status == OP_OK && o->result == update->value)
			witness = o;
	}
	return witness;
}

static void need_no_effect(struct play *p, const struct kv_op *o)
{
	const struct kv_op *witness = witness_of(kv_of(p), o);
	uint64_t last = 0;
	for (size_t i = 0; witness && i < o->tries_n; i++) {
		uint64_t refusal = refusal_of(p, o->tries[i]);
		if (!refusal)
			return;
		last = refusal > last ? refusal : last;
	}
	if (!last)
		return;
	const struct event *e = trace_at(play_trace(p), last);
	FAIL_OPS(p, OPS(o->tries[0], witness->answered), .rule = "Definite errors: a refused request has no effect",
		.kind = FINDING_SAFETY, .evidence = { last },
		.expected = play_text(p, "error 0 or 13, or no reply, since %s took effect", kv_name(p, o)),
		.seen = play_text(p, "%s replied %s at %s, but %s", play_node_name(p, e->src), play_quote(p, e->text),
			say_time(p, e->t_ns), say_answer(p, witness->answered)),
		.hint = play_text(p, "had %s already appended or forwarded the request? Its outcome stays unknown if the node "
			"steps down, deletes the entry, or installs a snapshot that covers it. "
			"What did it receive just before this reply?", play_node_name(p, e->src)),
		.property = PROPERTY_DEFINITE_ERRORS, .subject = kv_subject(p, o->tries[0]),
		.claims = { CLAIM_WRONG(last, play_text(p, "refused to store %lld", (long long)o->value)),
			kv_claim(p, witness->answered) });
}

void kv_need_definite_errors(struct play *p)
{
	const struct kv *kv = kv_of(p);
	for (size_t i = 0; i < kv->n; i++)
		if (kv->ops[i]->f != LIN_READ && kv->ops[i]->status == OP_MAYBE)
			need_no_effect(p, kv->ops[i]);
}
