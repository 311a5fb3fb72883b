#include "kv_live.h"

#include <stdlib.h>

#include "base/array.h"
#include "judge/lab/query.h"
#include "judge/play/diagnosis/suspects.h"
#include "judge/play/kit.h"
#include "judge/play/live/model_bounds.h"
#include "judge/rules/carried.h"
#include "trace/field.h"
#include "kv.h"
#include "kv_retries.h"
#include "kv_spellings.h"

static struct kv *store_of(struct play *p)
{
	return kv_of(p) ? kv_of(p) : kv_new(p);
}

/* --- requests --- */

static int64_t take_field(struct play *p, struct kv_op *o, const json_t *request, const char *name)
{
	const json_t *value = json_get(request, name);
	int64_t number = live_value_of(p, value);
	bool is_exact_integer = json_is_integer(value) && number == json_integer_value(value);
	o->is_ambiguous |= !is_exact_integer && !json_is_string(value);
	return number;
}

static struct kv_op read_operation(struct play *p, const struct op *op)
{
	json_t *request = field_document(op->request);
	const json_t *session = json_get(request, "session");
	struct kv_op o = { .kv = store_of(p), .status = OP_PENDING,
		.seq = json_get_int(request, "seq", 0), .session = session ? live_number_of(p, session) : 0 };
	o.key = take_field(p, &o, request, "key");
	o.f = op_is(op, "read") ? LIN_READ : op_is(op, "write") ? LIN_WRITE : LIN_CAS;
	if (o.f != LIN_READ)
		o.value = take_field(p, &o, request, o.f == LIN_CAS ? "to" : "value");
	if (o.f == LIN_CAS)
		o.from = take_field(p, &o, request, "from");
	o.is_stale = session ? o.seq < 1 : json_get(request, "seq") != NULL;
	o.may_be_refused = o.f == LIN_CAS && !kv_is_plain(json_member(op->request, "from"));
	json_decref(request);
	return o;
}

static bool was_refused(const struct kv_op *o)
{
	for (size_t i = 0; i < o->tries_n; i++)
		if (o->tries[i]->status != OP_FAILED)
			return false;
	return !o->answered && !o->is_stale;
}

/* The first request with the same session and seq, or NULL. Finds out whether the session has moved on. */
static struct kv_op *find_original(struct kv_op *o)
{
	struct kv_op *original = NULL;
	int64_t superseded = 0; /* the session's previous seq, which a retried read has several times */
	if (o->session && (!o->kv->sessions || o->session > o->kv->sessions)) { /* new names get higher numbers */
		o->kv->sessions = o->session;
		return NULL;
	}
	for (size_t i = o->session ? o->kv->n : 0; i-- > 0;) {
		struct kv_op *earlier = o->kv->ops[i];
		if (earlier->session != o->session)
			continue;
		o->is_stale |= earlier->seq > o->seq;
		if (earlier->seq == o->seq)
			original = earlier;
		if (earlier->seq >= o->seq || earlier->is_stale)
			continue;
		if (earlier->seq < superseded)
			break;
		superseded = earlier->seq;
		earlier->is_stale = !earlier->answered && !was_refused(earlier);
	}
	return original;
}

/* The gateway's sessions have the ID of their run, as in "h0badcafe-1". */
static bool may_be_old_session(const struct op *op)
{
	struct slice name = field_value(op->request, "session");
	return name.n && !(name.s[1] == 'h' && strspn(name.s + 2, "0123456789abcdef") == 8);
}

static bool differs(const struct kv_op *a, const struct kv_op *b)
{
	return a->f != b->f || a->key != b->key || a->value != b->value || a->from != b->from;
}

/* A retried read may return the first result or a newer one, so it is a read that began with the first request. */
void kv_live_request(struct play *p, struct op *op)
{
	struct kv_op o = read_operation(p, op), *original = find_original(&o);
	struct kv *kv = o.kv;
	if (live_has_old_data(p) && may_be_old_session(op))
		live_doubt(p, "an earlier run may have used the same session, so a node may take a request for a retry");
	if (original && differs(&o, original) && was_refused(original) && !original->may_be_refused) {
		original->session = 0; /* no node remembers its seq */
		original = find_original(&o);
	}
	if (original && differs(&o, original)) {
		const char *why = play_text(p, "two different requests have session %s and seq %lld, so a node may take the "
			"second for a retry", live_say(p, o.session), (long long)o.seq);
		if (!original->answered) /* it may yet get the second one's result */
			play_unknown(p, why);
		live_exclude(p, op, why);
		return;
	}
	if (original && o.is_stale && o.f == LIN_READ) {
		live_exclude(p, op, NULL);
		return;
	}
	if (original && o.f != LIN_READ) {
		original->is_stale |= o.is_stale;
		kv_add_try(p, original, op);
		return;
	}
	struct kv_op *kept = arena_alloc(play_arena(p), sizeof *kept);
	*kept = o;
	if (original)
		kv_add_try(p, kept, original->tries[0]);
	kv_add_try(p, kept, op);
	ARENA_APPEND(play_arena(p), kv->ops, kv->n, kv->cap, kept);
}

/* --- replies --- */

void kv_live_ended(struct play *p, struct op *op)
{
	struct kv_op *o = op->data;
	bool shows_mismatch = op->code == ERROR_PRECONDITION && !o->may_be_refused;
	bool is_refusal = op->status == OP_FAILED && (op->code == ERROR_NO_KEY || shows_mismatch);
	if (op->status != OP_FAILED || is_refusal)
		kv_spellings_add(p, o, op->request);
	o->is_ambiguous |= kv_key_is_skipped(o->kv, o->key);
	if (o->answered || o->is_stale || (op->status != OP_OK && !is_refusal))
		return;
	if (is_refusal) {
		kv_finish_refused(p, o, op);
		return;
	}
	o->status = OP_OK;
	o->answered = op;
	json_t *value = o->f == LIN_READ ? field_document(json_member(op->answer, "value")) : NULL;
	o->result = o->f == LIN_READ ? live_value_of(p, value) : 1;
	json_decref(value);
}

/* --- the judge --- */

/* Among the updates of one value, refused ones come last. */
static int by_written_value(const void *a, const void *b)
{
	const struct kv_op *x = *(struct kv_op *const *)a, *y = *(struct kv_op *const *)b;
	if (x->key != y->key)
		return x->key < y->key ? -1 : 1;
	if (x->value != y->value)
		return x->value < y->value ? -1 : 1;
	return (x->status == OP_FAILED) - (y->status == OP_FAILED);
}

/* A refused update is forgotten if another one has its value, as when it was typed again at the leader. */
static void mark_repeated_values(struct play *p, struct kv *kv)
{
	struct kv_op **updates = arena_alloc(play_arena(p), (kv->n + 1) * sizeof *updates);
	size_t n = 0;
	for (size_t i = 0; i < kv->n; i++)
		if (kv->ops[i]->f != LIN_READ)
			updates[n++] = kv->ops[i];
	qsort(updates, n, sizeof *updates, by_written_value);
	for (size_t i = 1; i < n; i++) {
		struct kv_op *o = updates[i], *previous = updates[i - 1];
		if (o->key != previous->key || o->value != previous->value)
			continue;
		if (o->status == OP_FAILED)
			o->tries_n = 0;
		else
			o->repeats_value = previous->repeats_value = true;
	}
}

/* A node received a second copy of a message that has the request's key. */
static bool may_have_been_duplicated(struct play *p, const struct op *op)
{
	const struct trace *t = play_trace(p);
	struct slice key = field_value(op->request, "key");
	for (uint64_t seq = trace_count(t); key.n && (seq = suspect_duplicate(p, ANY_LANE, op->call_seq, seq)); seq--)
		if (text_holds_value(trace_body(t, trace_at(t, seq)), key))
			return true;
	return false;
}

const char *kv_live_duplicated_update(struct play *p)
{
	FOR_OPS(op, p, NULL)
		if (!op_is(op, "read") && !field_value(op->request, "session").s && may_have_been_duplicated(p, op))
			return "an update without a session is executed again if a node forwards it and the network duplicates it";
	return NULL;
}

static void drop_skipped_keys(struct kv *kv)
{
	size_t kept = 0;
	for (size_t i = 0; i < kv->n; i++)
		if (!kv_key_is_skipped(kv, kv->ops[i]->key))
			kv->ops[kept++] = kv->ops[i];
	kv->n = kept;
}

void kv_live_judge(struct play *p)
{
	struct kv *kv = store_of(p);
	FOR_OPS(op, p, NULL)
		if (op->status == OP_MAYBE && !op->answer.n) /* it may still be pending */
			kv_spellings_add(p, op->data, op->request);
	for (size_t i = 0; i < kv->n; i++)
		if (was_refused(kv->ops[i]))
			kv->ops[i]->status = OP_FAILED;
	drop_skipped_keys(kv);
	mark_repeated_values(p, kv);
	kv_judge(p);
	kv_need_same_results(p);
}

const char *kv_live_lease_or_duplicate(struct play *p)
{
	const char *why = live_unsafe_lease(p);
	return why ? why : kv_live_duplicated_update(p);
}
