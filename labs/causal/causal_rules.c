#include "causal_rules.h"

#include <assert.h>
#include <stdlib.h>

#include "canon.h"
#include "field.h"
#include "kit.h"
#include "live_check.h"
#include "op_claims.h"
#include "query.h"
#include "sessions.h"
#include "suspects.h"

enum { LINKS_SHOWN = 6 };
#define PAPER "Lloyd et al.: Don't Settle for Eventual (2011), section 3"

/* A write, or a read that was answered. op->data points to it. */
struct access {
	struct op *op;
	size_t index;
	bool is_write;
	bool took_effect;              /* a write that was acknowledged or read */
	const struct access *previous; /* in its session */
	const struct access *source;   /* the write that a read returned; NULL: none */
	uint64_t *past;                /* a bit for the index of each write that it depends on, including itself */
};

struct accesses {
	struct access *at;
	size_t n;
};

static bool depends_on(const struct access *a, const struct access *write)
{
	return a && (a->past[write->index / 64] >> write->index % 64 & 1);
}

static struct slice value_read(const struct op *read)
{
	struct slice value = json_member(read->answer, "value");
	return value.s ? value : SLICE("null");
}

/* --- the dependency graph --- */

/* A write can be read as soon as it is sent, so this order puts every access after those that it depends on. */
static int by_position(const void *left, const void *right)
{
	const struct access *a = left, *b = right;
	uint64_t x = a->is_write ? a->op->call_seq : a->op->return_seq,
		y = b->is_write ? b->op->call_seq : b->op->return_seq;
	return (x > y) - (x < y);
}

static struct accesses collect(struct play *p)
{
	const struct history *h = play_history(p);
	struct accesses all = { arena_zero(play_arena(p), (history_count(h) + 1) * sizeof *all.at), 0 };
	for (size_t i = 0; i < history_count(h); i++) {
		struct op *op = history_at(h, i);
		bool is_write = op_is(op, "write");
		if (op_counts(op) && (is_write || op->status == OP_OK))
			all.at[all.n++] = (struct access){ .op = op, .is_write = is_write, .took_effect = op->status == OP_OK };
	}
	qsort(all.at, all.n, sizeof *all.at, by_position);
	return all;
}

static const struct access *find_source(struct play *p, struct accesses all, const struct access *read)
{
	int64_t value;
	if (session_read_is_ambiguous(p, read->op) ||
		!json_whole(json_get(play_json(p, read->op->answer), "value"), &value))
		return NULL;
	for (struct access *w = all.at; w < read; w++)
		if (w->is_write && w->op->key == read->op->key && w->op->value == value &&
			(w->op->status != OP_FAILED || !play_is_live(p))) {
			w->took_effect = true;
			return w;
		}
	return NULL;
}

/* A write that timed out is no part of its session's later context, because the client never saw its reply. */
static const struct access *find_previous(struct play *p, struct accesses all, size_t index, enum causal_scope scope)
{
	const struct op *op = all.at[index].op;
	if (play_is_live(p))
		return op->before ? op->before->data : NULL;
	while (op->client != 0 && index-- > 0) {
		const struct op *earlier = all.at[index].op;
		if (earlier->client == op->client && earlier->status == OP_OK &&
			(scope == ACROSS_KEYS || earlier->key == op->key))
			return &all.at[index];
	}
	return NULL;
}

static void link_accesses(struct play *p, struct accesses all, enum causal_scope scope)
{
	size_t words = all.n / 64 + 1;
	for (size_t i = 0; i < all.n; i++) {
		struct access *a = &all.at[i];
		a->index = i;
		a->op->data = a;
		a->previous = find_previous(p, all, i, scope);
		a->source = a->is_write ? NULL : find_source(p, all, a);
		a->past = arena_alloc(play_arena(p), words * sizeof *a->past);
		for (size_t w = 0; w < words; w++)
			a->past[w] = (a->previous ? a->previous->past[w] : 0) | (a->source ? a->source->past[w] : 0);
		a->past[i / 64] |= (uint64_t)a->is_write << i % 64;
	}
}

/* The write makes the read's result obsolete. */
static bool overwrites(const struct access *write, const struct access *read)
{
	return write->is_write && write->op->key == read->op->key && write != read->source &&
		(read->source ? depends_on(write, read->source) : slice_is(value_read(read->op), "null"));
}

/* --- verdicts --- */

static const char *say_access(struct play *p, const struct access *a)
{
	return play_text(p, "c%d %s key %lld = %s on %s at %s", a->op->client, a->is_write ? "wrote" : "read",
		(long long)a->op->key, a->is_write ? play_text(p, "%lld", (long long)a->op->value) :
		play_quote(p, value_read(a->op)), play_node_name(p, a->op->node),
		say_time(p, a->is_write ? a->op->call_ns : a->op->return_ns));
}

static const char *say_expected(struct play *p, const struct access *write, const struct access *read)
{
	const char *expected = play_text(p, "%lld or a newer value for key %lld", (long long)write->op->value,
		(long long)write->op->key);
	return !read->source ? expected : play_text(p, "%s; %lld is older, because the write of %lld depends on it",
		expected, (long long)read->source->op->value, (long long)write->op->value);
}

/* One step back along the dependencies from `a` to the write. */
static const struct access *step_towards(const struct access *a, const struct access *write)
{
	if (!depends_on(a->previous, write))
		return a->source;
	while (depends_on(a->previous, write))
		a = a->previous;
	return a;
}

static bool restarted_between(struct play *p, int node, uint64_t from, uint64_t until)
{
	return last_event(p, EVENT_START, node, node, until) > from;
}

static const char *version_hint(struct play *p)
{
	return play_test(p)->clocks.skew_ms ?
		"compare the versions of the two writes. Do they come from wall clocks, which disagree in this test? A new "
		"version must exceed every version that its node has seen" :
		"compare the versions of the two writes. Does a new version exceed every version that its node has seen? Does "
		"a node keep the higher one, whichever arrives last?";
}

/* A write between these two that stored a value which its key had been given before; NULL if there is none. */
static const struct access *repeated_value(const struct access *write, const struct access *read)
{
	for (const struct access *w = write + 1; w < read; w++)
		for (const struct access *old = w - w->index; old < w && depends_on(read, w) && depends_on(w, write); old++)
			if (old->is_write && old->op->key == w->op->key && old->op->value == w->op->value)
				return w;
	return NULL;
}

/* The chain of dependencies from a write to a read. */
struct chain {
	const struct access *last; /* before the read */
	bool one_key, moved;
};

static struct chain chain_of(struct play *p, const struct access *write, const struct access *read)
{
	struct chain c = { step_towards(read, write), .one_key = true };
	assert(c.last); /* the read depends on the write */
	for (const struct access *a = read, *cause; a != write; a = cause) {
		cause = step_towards(a, write);
		c.one_key &= cause->op->key == write->op->key;
		bool is_same_session = play_is_live(p) ? cause != a->source : cause->op->client == a->op->client;
		c.moved |= is_same_session && cause->op->node != a->op->node;
	}
	return c;
}

static int broken_rule(struct play *p, const struct access *write, const struct access *read)
{
	struct chain c = chain_of(p, write, read);
	const struct op *last = c.last->op;
	bool had_it = last->node == read->op->node && (c.last == write || c.last->source == write);
	if (c.moved)
		return RULE_ROAMING;
	if (had_it && restarted_between(p, last->node, last->call_seq, read->op->return_seq))
		return RULE_DURABILITY;
	if (!c.one_key || !had_it)
		return RULE_CAUSAL_CONSISTENCY;
	return read->source && read->source->op->node != write->op->node ? RULE_NO_LOST_UPDATES : RULE_SESSION_ORDER;
}

static const char *hint_for(struct play *p, const struct access *write, const struct access *read)
{
	struct chain c = chain_of(p, write, read);
	if (c.moved)
		return "a client moved to another node. Does its context cover what it had seen, and does the new node hold "
			"each read and write until that context is visible?";
	if (restarted_between(p, read->op->node, c.last->op->call_seq, read->op->return_seq))
		return "this node restarted in between. Does it save each write before it acknowledges or serves it?";
	if (c.one_key)
		return read->source ? version_hint(p) : "does the node store a write before it replies, and keep it?";
	const struct access *repeat = repeated_value(write, read);
	if (repeat)
		return play_text(p, "in between, %s, a value that the key already had. Does such a write still get a version "
			"that depends on its client's context?", say_access(p, repeat));
	return "a write became visible before one that it depends on. Which dependencies did it carry, and how did the "
		"node check them? Does its context name every write that the client had read or written, however many? Does "
		"the node wait for exactly those writes, not just for a higher version of their keys?";
}

static struct finding_claim claim_access(struct play *p, const struct access *a, bool is_wrong)
{
	const char *value = a->is_write ? say_number(p, a->op->value) : play_quote(p, value_read(a->op));
	return (struct finding_claim){ .seq = a->is_write ? a->op->call_seq : a->op->return_seq, .is_wrong = is_wrong,
		.says = play_text(p, "%s key %lld = %s", a->is_write ? "set" : "read", (long long)a->op->key, value) };
}

/* Tells the chain of dependencies from the write to the read. The middle of a long one is left out. */
[[noreturn]] static void fail_dependency(struct play *p, const struct access *write, const struct access *read)
{
	struct finding f = { .rule = "causal order: a read reflects every write that it depends on", .source = PAPER,
		.kind = FINDING_SAFETY, .expected = say_expected(p, write, read), .hint = hint_for(p, write, read),
		.lesson_rule = broken_rule(p, write, read), .subject = subject_in_request(p, write->op, "value"),
		.claims = { claim_access(p, write, false), claim_access(p, read, true) } };
	const char *seen = play_text(p, "then %s", say_access(p, read));
	const struct access *a = step_towards(read, write);
	for (size_t n = 0; a != write && n < LINKS_SHOWN; a = step_towards(a, write)) {
		f.evidence[n++] = a->is_write ? a->op->call_seq : a->op->return_seq;
		finding_add_claim(&f, claim_access(p, a, false));
		seen = play_text(p, "%s; %s", say_access(p, a), seen);
	}
	f.seen = play_text(p, "%s; %s%s", say_access(p, write), a != write ? "...; " : "", seen);
	play_fail_ops(p, OPS(write->op, read->op), f);
}

[[noreturn]] static void fail_lost_write(struct play *p, const struct access *write, const struct access *read)
{
	bool restarted = blamed_restart(p, write->op->node, write->op->call_seq, read->op->return_seq);
	FAIL_OPS(p, OPS(write->op, read->op), .rule = "no lost updates: a write wins over those that it depends on",
		.kind = FINDING_SAFETY, .source = PAPER, .expected = say_expected(p, write, read),
		.seen = play_text(p, "%s, but the nodes converged on %s", say_access(p, write),
			play_quote(p, value_read(read->op))),
		.hint = restarted ? "the node that took this write restarted. Did it save the write before it replied? Are its "
			"versions still increasing?" : read->source ? version_hint(p) :
			"does the node store a write before it replies?",
		.lesson_rule = restarted && !read->source ? RULE_DURABILITY : RULE_NO_LOST_UPDATES,
		.subject = subject_in_request(p, write->op, "value"),
		.claims = { claim_access(p, write, false), claim_access(p, read, true) });
}

/* --- conflicts --- */

/* The read shows that its value wins over this other write of its key. */
static bool prefers(const struct access *read, const struct access *loser)
{
	return read->source && loser != read->source && loser->op->key == read->op->key &&
		(depends_on(read, loser) || (read->op->final && loser < read));
}

static void need_one_winner(struct play *p, struct accesses all)
{
	for (const struct access *b = all.at; b < all.at + all.n; b++)
		for (const struct access *a = all.at; b->source && a < b; a++)
			if (a->source && prefers(a, b->source) && prefers(b, a->source))
				FAIL_OPS(p, OPS(a->op, b->op),
					.rule = "causal order: of two concurrent writes, the same one always wins", .source = PAPER,
					.expected = play_text(p, "the same winner among %lld and %lld in every read that depends on both",
						(long long)a->source->op->value, (long long)b->source->op->value), .kind = FINDING_SAFETY,
					.seen = play_text(p, "%s, although that read depended on the write of %lld; but %s%s",
						say_access(p, a),
						(long long)b->source->op->value, say_access(p, b),
						b->op->final ? ", after the nodes had converged" : ""),
					.hint = "does the context cover each value that the client has read or written, and does the node "
						"wait for exactly those versions? Does every node keep the higher version, "
						"with the node's name to break a tie?",
					.lesson_rule = RULE_CONVERGENT_CONFLICTS, .subject = subject_in_request(p, a->op, "key"),
					.claims = { claim_access(p, a->source, false), claim_access(p, b->source, false),
						claim_access(p, a, false), claim_access(p, b, true) });
}

/* --- the check --- */

static bool precedes(struct play *, const struct op *a, const struct op *b)
{
	return depends_on(b->data, a->data);
}

void need_causal_reads(struct play *p, enum causal_scope scope)
{
	struct accesses all = collect(p);
	const char *hint = "this client saw two concurrent writes in both orders. Does every node keep the higher version, "
		"with the node's name to break a tie? Does the context cover each value that the client has read?";
	link_accesses(p, all, scope);
	for (const struct access *read = all.at; read < all.at + all.n; read++)
		for (const struct access *write = read; !read->is_write && write-- > all.at;) {
			if (depends_on(read, write) && overwrites(write, read))
				fail_dependency(p, write, read);
			if (read->op->final && write->took_effect && overwrites(write, read))
				fail_lost_write(p, write, read);
		}
	need_sessions(p, &(struct sessions){ .write = "write", .read = "read", .precedes = precedes,
		.guarantees = play_is_live(p) ? 0 : READ_YOUR_WRITES | MONOTONIC_READS, .read_your_writes_hint = hint,
		.monotonic_reads_hint = hint });
	need_one_winner(p, all);
}

void causal_live_request(struct play *p, struct op *op)
{
	op->key = field_int_or(op->request, "key", 0);
	op->value = field_int_or(op->request, "value", 0);
	if (!field_value(op->request, "context").s)
		return;
	for (size_t i = history_count(play_history(p)); i-- > 0 && !op->before;) {
		struct op *earlier = history_at(play_history(p), i);
		if (earlier->status == OP_OK && earlier->return_seq < op->call_seq &&
			fields_same(earlier->answer, op->request, "context"))
			op->before = earlier;
	}
}
