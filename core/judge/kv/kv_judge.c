/* kv_judge.c - from operations to a verdict on linearizability, and from the smallest contradiction to words. */
#include "judge/play/diagnosis/hint_conditions.h"
#include "trace/field.h"
#include "kv.h"

#include "base/hash_table.h"
#include "judge/check/register_scan.h"
#include "judge/lab/live_check.h"
#include "judge/lab/query.h"
#include "judge/play/diagnosis/suspects.h"
#include "judge/play/kit.h"
#include "judge/play/live/live_registers.h"
#include "judge/rules/hard_history.h"
#include "vtime/time_units.h"
#include "kv_findings.h"

#define LINEARIZABLE "Herlihy and Wing: Linearizability (1990)"

/* --- operations for the checker --- */

/* False: it says nothing, or did not happen. */
static bool lin_op_of(const struct kv_op *o, size_t index, struct lin_op *out)
{
	bool maybe = o->status == OP_MAYBE || o->status == OP_PENDING;
	if (!kv_call(o) || o->status == OP_FAILED || (maybe && o->f == LIN_READ))
		return false;
	*out = (struct lin_op){ .call = kv_call(o), .ret = maybe ? LIN_MAYBE : o->answered->return_seq, .f = o->f,
		.client = (int)o->session, .key = o->key, .value = o->value, .from = o->from, .result = o->result, .index = index };
	if (o->f == LIN_CAS && o->no_key) { /* it saw that there is none, which is more than that `from` is not there */
		out->f = LIN_READ;
		out->result = LIN_NIL;
	}
	return true;
}

/* --- what an operation tells about the value of its key --- */

struct account {
	struct play *p;
	const struct kv *kv;
	const struct kv_op **core; /* the contradiction, ordered by call */
	size_t core_n;
	int64_t key;
};

static uint64_t returned(const struct kv_op *o)
{
	return o->status == OP_OK ? o->answered->return_seq : UINT64_MAX;
}

static bool is_before(const struct kv_op *a, const struct kv_op *b)
{
	return returned(a) < kv_call(b);
}

static bool is_refused_cas(const struct kv_op *o)
{
	return o->f == LIN_CAS && o->status == OP_OK && !o->result;
}

/* It found this value there. */
static bool found(const struct kv_op *o, int64_t *value)
{
	if (o->status != OP_OK || o->f == LIN_WRITE || (is_refused_cas(o) && !o->no_key))
		return false;
	*value = o->no_key ? LIN_NIL : o->f == LIN_READ ? o->result : o->from;
	return true;
}

/* It left this value there. */
static bool left(const struct kv_op *o, int64_t *value)
{
	if (o->status != OP_OK || (is_refused_cas(o) && !o->no_key))
		return false;
	*value = o->no_key ? LIN_NIL : o->f == LIN_READ ? o->result : o->value;
	return true;
}

/* Whose value it is: one that was written once, also if that was refused. */
static const struct kv_op *writer_of(const struct account *a, int64_t key, int64_t value)
{
	for (size_t i = 0; i < a->kv->n; i++) {
		const struct kv_op *o = a->kv->ops[i];
		if (o->f != LIN_READ && o->key == key && o->value == value && kv_call(o))
			return o;
	}
	return NULL;
}

/* --- words --- */

static const char *value_text(struct play *p, int64_t value)
{
	return value == LIN_NIL ? "no such key" : live_say(p, value);
}

static const char *node_of(const struct account *a, const struct op *request)
{
	return play_node_name(a->p, request->node);
}

/* "the read that n1 answered at 3.210 s (asked at 3.200 s)" */
static const char *told(const struct account *a, const struct kv_op *o)
{
	double asked = ns_to_seconds(kv_call_ns(o));
	if (o->status != OP_OK)
		return play_text(a->p, "%s (sent at %.3f s, %s)", kv_name(a->p, o), asked,
			o->status == OP_FAILED ? "rejected with a definite error" : "outcome unknown to its client");
	int code = o->no_key ? ERROR_NO_KEY : ERROR_PRECONDITION;
	const char *how = is_refused_cas(o) ? play_text(a->p, "rejected with error %d", code) :
		o->f == LIN_READ ? "answered" : "acknowledged";
	return play_text(a->p, "%s (sent at %.3f s, %s by %s at %.3f s)", kv_name(a->p, o), asked, how,
		node_of(a, o->answered), ns_to_seconds(o->answered->return_ns));
}

/* "n1 answered 104 at 3.215 s to a read asked at 3.210 s" */
static const char *finding_text(const struct account *a, const struct kv_op *o, int64_t value)
{
	const char *asked = o->f == LIN_READ ? "a read" : play_text(a->p, "%s", kv_name(a->p, o));
	if (o->f == LIN_CAS && !o->no_key)
		return play_text(a->p,
			"%s (sent at %.3f s) can succeed only on %s, and %s acknowledged it at %.3f s", asked,
			ns_to_seconds(kv_call_ns(o)),
			value_text(a->p, value), node_of(a, o->answered), ns_to_seconds(o->answered->return_ns));
	return play_text(a->p, "%s returned %s at %.3f s for %s sent at %.3f s", node_of(a, o->answered),
		value == LIN_NIL ? "error 20 (no such key)" : value_text(a->p, value), ns_to_seconds(o->answered->return_ns),
		asked,
		ns_to_seconds(kv_call_ns(o)));
}

static void add_op(struct finding *f, const struct kv_op *o)
{
	if (!o)
		return;
	bool much = o->tries_n > 2;
	for (size_t i = 0; i < o->tries_n; i++) {
		if (much && i > 0 && o->tries[i] != o->answered)
			continue;
		finding_add_evidence(f, o->tries[i]->call_seq);
		f->nodes |= lane_bit(o->tries[i]->node);
	}
	if (o->answered)
		finding_add_evidence(f, o->answered->return_seq);
	else if (o->status == OP_FAILED && o->tries_n) /* the last refusal, which was a promise */
		finding_add_evidence(f, o->tries[o->tries_n - 1]->return_seq);
}

struct shape {
	const char *rule, *source, *expected, *seen, *hint;
	const struct kv_op *op[4]; /* those that prove it */
	const char *property;      /* NULL: linearizability */
	const struct kv_op *repeated; /* its last serious request was executed again; or NULL */
	bool blames_crash;            /* the hint asks about a crash */
};

/* The request that decided the operation, or else its last one. */
static const struct op *outcome_of(const struct kv_op *o)
{
	return o->answered ? o->answered : o->tries[o->tries_n - 1];
}

/* The last reply completes the contradiction, so its claim is the wrong one. */
static void add_claims(const struct account *a, const struct shape *s, struct finding *f)
{
	const struct kv_op *last = NULL;
	uint64_t since = UINT64_MAX;
	for (size_t i = 0; i < ARRAY_LEN(s->op); i++)
		if (s->op[i] && s->op[i]->status == OP_OK && (!last || returned(s->op[i]) > returned(last)))
			last = s->op[i];
	for (size_t i = 0; i < ARRAY_LEN(s->op); i++) {
		const struct kv_op *o = s->op[i];
		bool is_listed = !o;
		for (size_t k = 0; k < i; k++)
			is_listed |= s->op[k] == o;
		if (is_listed)
			continue;
		struct finding_claim claim = kv_claim(a->p, outcome_of(o));
		claim.is_wrong = o->status == OP_FAILED || o == last;
		finding_add_claim(f, claim);
		since = kv_call(o) < since ? kv_call(o) : since;
	}
	if (s->repeated && s->repeated->tries[0] != outcome_of(s->repeated))
		finding_add_claim(f, (struct finding_claim)CLAIM(kv_call(s->repeated), "got the first copy"));
	if (last && (s->blames_crash || strcmp(f->property, PROPERTY_DURABLE_WRITES) == 0))
		finding_add_claim(f, (struct finding_claim)CLAIM(blamed_crash(a->p, ANY_LANE, 1, returned(last)), "crashed"));
	f->subject = (struct finding_subject)SUBJECT("key", subject_name(a->p, slice_of(live_say(a->p, a->key))), since);
	f->lesson_rule = kv_narrower_rule(a->p, f->property, since, last ? returned(last) : 0);
}

static _Noreturn void fail_shape(const struct account *a, const struct shape *s)
{
	struct finding f = { .rule = s->rule, .source = s->source, .expected = s->expected, .seen = s->seen, .hint = s->hint,
		.kind = FINDING_SAFETY, .property = s->property ? s->property : PROPERTY_LINEARIZABILITY };
	int64_t last_ns = 0;
	for (size_t i = 0; i < ARRAY_LEN(s->op); i++) {
		add_op(&f, s->op[i]);
		if (s->op[i] && s->op[i]->answered && s->op[i]->answered->return_ns > last_ns)
			last_ns = s->op[i]->answered->return_ns;
	}
	f.t_ns = last_ns;
	add_claims(a, s, &f);
	(play_fail)(a->p, &f);
}
#define fail_shape(a, ...) (CHECK_HERE((a)->p), fail_shape((a), __VA_ARGS__))

/* Where to look; what to do there stands in a lab's hints. */
#define HINT_ONCE "check session and seq when an entry is applied, and skip any seq that is not new. A check on " \
	"arrival misses an original that is still in flight"
#define HINT_READ "did the node confirm with a majority that it was still the leader before replying? " \
	"Had it applied everything that earlier leaders committed?"
#define HINT_CAS "is `from` compared when the request arrives? The comparison must happen when the entry is applied"
#define HINT_KILLED "a node crashed in between. Had it saved everything that it acknowledged? "
#define HINT_LOST \
"did a majority store the write before it was acknowledged? If so, how was a leader elected without it? " \
	"If the leader has it, did it reply before applying it?"
#define HINT_KEPT \
	"there was no crash or leader change. Did the leader apply the write to its map before acknowledging it?"

static const char *cas_hint(const struct account *a)
{
	return a->kv->cas_hint ? a->kv->cas_hint : HINT_CAS;
}

/* --- the shapes --- */

/* The store may have carried it out for this request: it did not say that it had not. */
static bool is_serious(const struct op *request)
{
	return request->status != OP_FAILED || request->code == ERROR_NO_KEY || request->code == ERROR_PRECONDITION;
}

/* More than one request may have been carried out, the last of them after this place of the trace. */
static bool may_be_repeated(const struct kv_op *o, uint64_t after)
{
	size_t serious = 0;
	bool late = false;
	for (size_t i = 0; i < o->tries_n; i++) {
		const struct op *request = o->tries[i];
		if (!is_serious(request))
			continue;
		late = serious++ > 0 && (request->return_seq == 0 || request->return_seq > after);
	}
	return late;
}

static const char *hint_twice(const struct account *a, const struct kv_op *o)
{
	const char *why = a->kv->why_twice ? a->kv->why_twice(a->p, o) : NULL;
	return why ? why : HINT_ONCE;
}

/* A value that nobody wrote before it was seen. */
static void look_for_invented(const struct account *a)
{
	for (size_t i = 0; i < a->core_n; i++) {
		const struct kv_op *o = a->core[i];
		int64_t v;
		if (!found(o, &v) || v == LIN_NIL)
			continue;
		const struct kv_op *w = writer_of(a, o->key, v);
		struct shape s = { .rule =
			"Linearizability: only written values are returned", .source = LINEARIZABLE, .op = { w, o } };
		const char *seen = finding_text(a, o, v);
		if (!w) {
			s.expected = play_text(a->p, "a value that was written to key %s before the reply", live_say(a->p, o->key));
			s.seen = play_text(a->p, "%s, but no client wrote %s to key %s", seen, live_say(a->p, v),
				live_say(a->p, o->key));
			s.hint = "did the node look up the wrong key, or was the value altered in the log or a snapshot?";
		} else if (w->status == OP_FAILED) {
			s.rule = "Definite errors: a refused request has no effect";
			s.property = PROPERTY_DEFINITE_ERRORS;
			s.expected = play_text(a->p,
				"%s never takes effect, because every attempt was rejected with a definite error", kv_name(a->p, w));
			s.seen = play_text(a->p, "%s, although %s was rejected (%s)", seen, kv_name(a->p, w), kv_story(a->p, w));
			s.hint = "had the node already appended or forwarded the request when it returned error 11? If so, it "
				"could still be committed";
		} else if (is_refused_cas(w)) {
			s.rule = may_be_repeated(w, 0) ? "Exactly-once semantics: an operation takes effect once" :
				"Linearizability: compare-and-set is atomic";
			s.repeated = may_be_repeated(w, 0) ? w : NULL;
			s.property = s.repeated ? PROPERTY_EXACTLY_ONCE : NULL;
			s.source = may_be_repeated(w, 0) ? a->kv->sources.exactly_once : LINEARIZABLE;
			s.expected = play_text(a->p, "%s failed with error %d, so it has no effect", kv_name(a->p, w),
				w->no_key ? ERROR_NO_KEY : ERROR_PRECONDITION);
			s.seen = play_text(a->p, "%s. The compare-and-set took %s", seen, kv_story(a->p, w));
			s.hint = may_be_repeated(w, 0) ? hint_twice(a, w) : cas_hint(a);
		} else if (kv_call(w) > returned(o)) {
			s.expected = play_text(a->p, "%s is returned only after a client has asked to write it", live_say(a->p, v));
			s.seen = play_text(a->p, "%s, but %s came later", seen, told(a, w));
			s.hint = "this reply may belong to another request. Check its in_reply_to";
		} else {
			continue;
		}
		fail_shape(a, &s);
	}
}

/* Also counts the replies that no client waited for any more. */
static bool was_read_after(const struct account *a, int64_t value, uint64_t since)
{
	int64_t read;
	FOR_EVENTS(e, a->p, since, EVENT_REPLY, "read_ok")
		if (field_int(e->text, "value", &read) == FIELD_READ && read == value)
			return true;
	return false;
}

/* Did any answer after the operation show its value? */
static bool ever_shown(const struct account *a, const struct kv_op *w, int64_t value)
{
	for (size_t i = 0; i < a->kv->n; i++) {
		const struct kv_op *o = a->kv->ops[i];
		int64_t v;
		if (o != w && o->key == w->key && found(o, &v) && v == value)
			return true;
	}
	return was_read_after(a, value, 0);
}

/* Was it there again after that? Then it was not lost. */
static bool shown_after(const struct account *a, int64_t value, const struct kv_op *r)
{
	for (size_t i = 0; i < a->kv->n; i++) {
		const struct kv_op *o = a->kv->ops[i];
		int64_t v;
		if (o->key == r->key && found(o, &v) && v == value && kv_call(o) > returned(r))
			return true;
	}
	return false;
}

/* The value stood there before x: it was left by an operation that ended before, or it came, over compare-and-sets,
 * from a value that was. */
static const struct kv_op *older_than(const struct account *a, int64_t value, const struct kv_op *x)
{
	for (size_t steps = 0; steps < a->kv->n && value != LIN_NIL; steps++) {
		int64_t had;
		for (size_t i = 0; i < a->core_n; i++)
			if (left(a->core[i], &had) && had == value && is_before(a->core[i], x))
				return a->core[i];
		const struct kv_op *w = writer_of(a, a->key, value);
		if (!w || w->f != LIN_CAS)
			return NULL;
		value = w->from;
	}
	return NULL;
}

/* Also names a later value that derives from the operation's own. */
static const char *older_text(const struct account *a, int64_t value, const struct kv_op *old)
{
	int64_t had = value;
	left(old, &had);
	const char *text = old->f == LIN_READ || old->no_key ? finding_text(a, old, had) : told(a, old);
	return had == value ? text : play_text(a->p, "%s, from which %s derives by compare-and-set", text,
		value_text(a->p, value));
}

struct old_again {
	const struct kv_op *old, *x, *r, *w; /* w: whose value r found; old, w: or NULL */
	int64_t value, put;
};

/* Nothing happened to the nodes between the two: what is wrong was done by the one that answered both. */
static bool is_calm(const struct account *a, const struct old_again *o, bool killed)
{
	const struct op *x = o->x->answered, *r = o->r->answered;
	return !killed && x->node == r->node && a->kv->led_alone && a->kv->led_alone(a->p, r, x->call_seq);
}

/* The old value came by a compare-and-set that was not over when x began: it did not see x. */
static bool compared_early(const struct old_again *o)
{
	return o->w && o->w->f == LIN_CAS && o->x->f != LIN_READ && !o->x->no_key && !is_before(o->w, o->x);
}

static void blame_cas(const struct account *a, const struct old_again *o, struct shape *s)
{
	s->rule = "Linearizability: compare-and-set is atomic";
	s->source = LINEARIZABLE;
	s->expected = play_text(a->p, "%s has no effect once the value has changed to %s", kv_name(a->p, o->w),
		live_say(a->p, o->put));
	s->seen = play_text(a->p, "key %s: %s was overtaken by %s. Afterward, %s", live_say(a->p, a->key), told(a, o->w),
		told(a, o->x), finding_text(a, o->r, o->value));
	s->hint = cas_hint(a);
	s->op[0] = o->w;
}

static const char *hint_killed(const struct account *a, const char *then)
{
	return play_text(a->p, "what became of that write at the node that replied? Also, " HINT_KILLED "%sAlso: %s",
		a->kv->restarted ? a->kv->restarted : "", then);
}

/* The grader also delivers requests again that were answered long before. These copies are not among the tries. */
static void mention_copy(const struct account *a, const struct old_again *o, struct shape *s)
{
	if (!o->w || !o->w->answered)
		return;
	const struct op *original = o->w->answered;
	const struct event *copy = nullptr;
	FOR_EVENTS(e, a->p, original->return_seq, EVENT_CALL, original->f)
		if (e->seq < returned(o->r) && slice_eq(e->text, original->request))
			copy = e;
	if (!copy)
		return;
	const char *fact = play_text(a->p, "A copy of %s arrived at %s", kv_name(a->p, o->w), say_time(a->p, copy->t_ns));
	s->seen = play_text(a->p, "%s. %s", s->seen, citation_add(a->p, copy->seq, fact));
	s->hint = play_text(a->p, "%s Or was that copy executed again?", s->hint);
}

static void blame(const struct account *a, const struct old_again *o, struct shape *s)
{
	uint64_t crash = suspect_crash(a->p, ANY_LANE, kv_call(o->x), returned(o->r));
	bool killed = if_blamed(a->p, crash), kept = shown_after(a, o->put, o->r);
	bool lost = o->x->f != LIN_READ && !o->x->no_key && !ever_shown(a, o->x, o->put);
	const char *why_old = a->kv->why_old && o->x->answered ?
		a->kv->why_old(a->p, o->r->answered, o->x->answered, !kept && !was_read_after(a, o->put, returned(o->r))) : NULL;
	if (o->w && !kept && may_be_repeated(o->w, kv_call(o->x))) {
		s->rule = "Exactly-once semantics: an operation takes effect once";
		s->source = a->kv->sources.exactly_once;
		s->property = PROPERTY_EXACTLY_ONCE;
		s->repeated = o->w;
		s->expected = play_text(a->p,
			"%s never reappears after being overwritten, since it was written only once (session %s, seq %lld)",
			live_say(a->p, o->value), json_text(play_json(a->p, o->w->tries[0]->request), "session"),
			(long long)o->w->seq);
		s->seen = play_text(a->p, "%s. It was sent more than once: %s took %s", s->seen, kv_name(a->p, o->w),
			kv_story(a->p, o->w));
		s->hint = play_text(a->p, "%s (A stale read has the same symptom.)", hint_twice(a, o->w));
		if (o->x->f == LIN_READ && !s->op[3]) /* what had replaced it: perhaps the session's next operation */
			s->op[3] = writer_of(a, a->key, o->put);
		return;
	}
	bool calm = is_calm(a, o, crash);
	if (calm && compared_early(o)) {
		blame_cas(a, o, s);
		return;
	}
	s->expected = play_text(a->p, "%s, or a value written later", value_text(a->p, o->put));
	if (o->r->f == LIN_CAS && !killed) {
		s->rule = "Linearizability: compare-and-set is atomic";
		s->source = LINEARIZABLE;
		s->hint = cas_hint(a);
	} else if (lost && !why_old) {
		s->rule = "Linearizability: later reads see an acknowledged write";
		s->source = a->kv->sources.durability;
		s->seen = play_text(a->p, "%s. No read in this run returned %s", s->seen, live_say(a->p, o->put));
		const char *why = a->kv->why_lost && o->x->answered ? a->kv->why_lost(a->p, o->x->answered) : NULL;
		s->property = why ? PROPERTY_MAJORITY_WRITES : killed ? PROPERTY_DURABLE_WRITES : NULL;
		s->hint = why ? why : killed ? hint_killed(a, HINT_LOST) : calm ? HINT_KEPT : HINT_LOST;
	} else {
		s->rule = "Linearizability: no stale reads";
		s->source = a->kv->sources.fresh_reads;
		s->property = why_old ? PROPERTY_FRESH_READS : NULL;
		s->blames_crash = !why_old && killed && !kept;
		s->hint = why_old ? why_old : killed && !kept ? hint_killed(a, HINT_READ) : HINT_READ;
	}
	if (!kept)
		mention_copy(a, o, s);
}

/* A value was there, then x put another there, and then r found the old one again. */
static _Noreturn void fail_old_again(const struct account *a, const struct old_again *o)
{
	const struct kv_op *x = o->x;
	const char *put = x->f == LIN_READ || x->no_key ? finding_text(a, x, o->put) : play_text(a->p,
		"%s was acknowledged by %s at %.3f s", kv_name(a->p, x), node_of(a, x->answered),
		ns_to_seconds(x->answered->return_ns));
	struct shape s = { .op = { o->old, x, o->r, o->w != o->old && o->w && o->w->tries_n > 1 ? o->w : NULL } };
	const char *story[] = { o->old ? older_text(a, o->value, o->old) : NULL, put, finding_text(a, o->r, o->value) };
	s.seen = play_text(a->p, "key %s: %s", live_say(a->p, a->key),
		order_tell(play_arena(a->p), ORDER_STALE, story + !o->old, ARRAY_LEN(story) - !o->old));
	blame(a, o, &s);
	fail_shape(a, &s);
}

static void look_for_old(const struct account *a)
{
	for (size_t k = 0; k < a->core_n; k++)
		for (size_t i = 0; i < a->core_n; i++) {
			struct old_again o = { .r = a->core[k], .x = a->core[i] };
			if (!found(o.r, &o.value) || !left(o.x, &o.put) || o.put == o.value || !is_before(o.x, o.r))
				continue;
			o.old = older_than(a, o.value, o.x);
			o.w = o.value == LIN_NIL ? NULL : writer_of(a, a->key, o.value);
			if (o.old || o.value == LIN_NIL)
				fail_old_again(a, &o);
		}
}

/* Two compare-and-sets found the same value, which was there once. */
static void look_for_two_cas(const struct account *a)
{
	for (size_t i = 0; i < a->core_n; i++)
		for (size_t k = i + 1; k < a->core_n; k++) {
			const struct kv_op *x = a->core[i], *y = a->core[k];
			int64_t v, same;
			if (x->f != LIN_CAS || y->f != LIN_CAS || !x->result || !y->result || !found(x, &v) || !found(y, &same) || v != same)
				continue;
			struct shape s = { .rule = "Linearizability: compare-and-set is atomic", .source = LINEARIZABLE,
				.expected = play_text(a->p,
					"%s was written once, so at most one compare-and-set can replace it", live_say(a->p, v)),
				.seen = play_text(a->p, "two succeeded: %s and %s", told(a, x), told(a, y)),
				.hint = cas_hint(a), .op = { writer_of(a, x->key, v), x, y } };
			fail_shape(a, &s);
		}
}

/* A compare-and-set was refused although the value was the expected one: an earlier request of it had replaced it. */
static void look_for_refused_by_itself(const struct account *a)
{
	for (size_t i = 0; i < a->core_n; i++) {
		const struct kv_op *o = a->core[i];
		if (!is_refused_cas(o) || o->no_key || !may_be_repeated(o, 0))
			continue;
		struct shape s = { .rule = "Exactly-once semantics: an operation takes effect once",
			.source = a->kv->sources.exactly_once,
			.expected = play_text(a->p,
				"cas_ok for %s, unless another operation replaced %s first",
				kv_name(a->p, o), live_say(a->p, o->from)),
			.seen = play_text(a->p, "key %s: %s, after %s. No order of the operations explains all replies",
				live_say(a->p, a->key), told(a, o), kv_story(a->p, o)),
			.hint = hint_twice(a, o), .op = { writer_of(a, a->key, o->from), o },
			.property = PROPERTY_EXACTLY_ONCE, .repeated = o };
		for (size_t k = 0, n = 2; k < a->core_n && n < ARRAY_LEN(s.op); k++)
			if (a->core[k] != s.op[0] && a->core[k] != o)
				s.op[n++] = a->core[k];
		fail_shape(a, &s);
	}
}

/* The operation whose reply completes the contradiction. */
static size_t last_answered(const struct account *a)
{
	size_t last = 0;
	for (size_t i = 0; i < a->core_n; i++)
		if (a->core[i]->status == OP_OK &&
			(a->core[last]->status != OP_OK || returned(a->core[i]) > returned(a->core[last])))
			last = i;
	return last;
}

static const char *list_text(const struct account *a)
{
	enum { LISTED = 8 };
	const char *text = "";
	for (size_t i = 0, last = last_answered(a); i < a->core_n; i++) {
		const struct kv_op *o = a->core[i];
		int64_t v;
		if (i < LISTED || i == last)
			text = play_text(a->p, "%s%s(%zu) %s", text, i ? "; " : "", i + 1,
				o->f == LIN_READ && found(o, &v) ? finding_text(a, o, v) : told(a, o));
		else if (i == LISTED || i == last + 1)
			text = play_text(a->p, "%s; ...", text);
	}
	return text;
}

static bool has_cas(const struct account *a)
{
	for (size_t i = 0; i < a->core_n; i++)
		if (a->core[i]->f == LIN_CAS)
			return true;
	return false;
}

static _Noreturn void fail_plainly(const struct account *a)
{
	struct shape s = { .rule = "Linearizability: one order explains all replies", .source = LINEARIZABLE,
		.expected = "the replies match some sequential order of the operations, in which each takes effect between its "
			"request and its reply",
		.seen = play_text(a->p, "key %s: no such order exists for these %zu operations: %s", live_say(a->p, a->key),
			a->core_n, list_text(a)),
		.hint = has_cas(a) ? cas_hint(a) : "what had each node applied when it replied?"
			IF_RETRY(" Also, " HINT_READ) };
	s.op[0] = a->core_n ? a->core[last_answered(a)] : NULL;
	for (size_t i = a->core_n, n = 1; i-- > 0 && n < ARRAY_LEN(s.op);)
		if (a->core[i] != s.op[0])
			s.op[n++] = a->core[i];
	(fail_shape)(a, &s);
}
#define fail_plainly(a) (CHECK_HERE((a)->p), fail_plainly(a))

/* The shapes assume that each value is written once. */
static bool has_repeated_value(const struct account *a)
{
	for (size_t i = 0; i < a->core_n; i++) {
		int64_t value;
		const struct kv_op *w = found(a->core[i], &value) ? writer_of(a, a->key, value) : NULL;
		if (w && w->repeats_value)
			return true;
	}
	return false;
}

static _Noreturn void fail_core(struct play *p, const struct kv *kv, const struct lin_op *ops,
	const struct lin_report *r)
{
	struct account a = { .p = p, .kv = kv, .core = arena_alloc(play_arena(p), r->core_n * sizeof *a.core),
		.core_n = r->core_n, .key = r->key };
	for (size_t i = 0; i < r->core_n; i++)
		a.core[i] = kv->ops[ops[r->core[i]].index];
	if (has_repeated_value(&a))
		fail_plainly(&a);
	if (!live_has_old_data(p))
		look_for_invented(&a);
	look_for_two_cas(&a);
	look_for_old(&a);
	look_for_refused_by_itself(&a);
	fail_plainly(&a);
}

/* Who shows a value has had word of one of the requests to write it. */
static void need_word(struct play *p, const struct kv_op *w, const struct kv_op *shows)
{
	for (size_t i = 0; i < w->tries_n; i++)
		if (was_known(p, w->tries[i]->call_seq, shows->answered->return_seq, PAST_POSSIBLE))
			return;
	need_way(p, kv_call(w), shows->answered->return_seq, play_text(p, "the value %s", live_say(p, w->value)));
}

static void need_words(struct play *p, const struct kv *kv)
{
	struct hash_table values = { .arena = play_arena(p) };
	size_t *writer = arena_alloc(play_arena(p), (kv->n + 1) * sizeof *writer); /* the first one of each value */
	for (size_t i = kv->n; i-- > 0;)
		if (kv->ops[i]->f != LIN_READ && kv_call(kv->ops[i]))
			writer[pair_number(&values, kv->ops[i]->key, kv->ops[i]->value)] = i;
	for (size_t i = 0; i < kv->n; i++) {
		int64_t value;
		const struct kv_op *o = kv->ops[i];
		uint32_t number = found(o, &value) && value != LIN_NIL ? pair_find(&values, o->key, value) : HASH_ABSENT;
		if (number != HASH_ABSENT && !kv->ops[writer[number]]->repeats_value && !live_is_judged(p, o->answered))
			need_word(p, kv->ops[writer[number]], o);
	}
}

void kv_judge(struct play *p)
{
	const struct kv *kv = kv_of(p);
	struct lin_op *ops = arena_alloc(play_arena(p), (kv->n + 1) * sizeof *ops);
	size_t n = 0, answered = 0;
	for (size_t i = 0; i < kv->n; i++) {
		n += lin_op_of(kv->ops[i], i, &ops[n]);
		answered += kv->ops[i]->status == OP_OK;
	}
	if (play_is_live(p)) {
		struct lin_history violation = live_registers_find_violation(p, &lin_map, (struct lin_history){ ops, n });
		ops = violation.op;
		n = violation.n;
	}
	register_merge_unobserved(ops, n);
	struct lin_report r = lin_check(play_arena(p), &lin_map, ops, n, &(struct lin_options){ 0 });
	play_measure(p, "operations checked", (double)answered, "", NULL);
	if (r.verdict == LIN_UNKNOWN)
		r = hard_history_decide(p, &lin_map, LIN_REAL_TIME, &(struct lin_history){ ops, n });
	if (r.verdict == LIN_FAIL)
		fail_core(p, kv, ops, &r);
	if (!live_has_old_data(p))
		need_words(p, kv);
}
