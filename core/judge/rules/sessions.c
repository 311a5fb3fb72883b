#include "sessions.h"

#include "judge/lab/live_check.h"
#include "judge/lab/query.h"
#include "judge/play/diagnosis/op_claims.h"
#include "judge/play/kit.h"
#include "trace/field.h"

/* A write, or a read that was answered. */
struct access {
	const struct op *op;
	struct slice key;
	bool is_write;
	const struct op *version; /* the write itself, or the one whose value was read; NULL: the key had no value */
};

struct checker {
	struct play *p;
	const struct sessions *s;
	struct access *access; /* in the order of the calls */
	size_t n;
};

void sessions_live_ended(struct play *p, struct op *op)
{
	size_t sources = 0;
	struct slice value = op_is(op, "read") && op->status == OP_OK ? field_value(op->answer, "value") : SLICE_NONE;
	if (!slice_int(value, &op->value))
		return;
	for (size_t i = history_count(play_history(p)); i-- > 0 && sources < 2;) {
		const struct op *write = history_at(play_history(p), i);
		sources += write->value == op->value && write->key == op->key && op_is(write, "write") &&
			write->status != OP_FAILED;
	}
	op->result = sources > 1;
}

bool session_read_is_ambiguous(const struct play *p, const struct op *op)
{
	return play_is_live(p) && op->result;
}

static void collect(struct checker *c)
{
	const struct history *h = play_history(c->p);
	c->access = arena_alloc(play_arena(c->p), (history_count(h) + 1) * sizeof *c->access);
	FOR_OPS(op, c->p, NULL) {
		bool is_write = op_counts(op) && strcmp(op->f, c->s->write) == 0;
		bool has_result = op->status == OP_OK || op->code == ERROR_NO_KEY; /* that error means the same as null */
		if (is_write || (op_counts(op) && has_result && strcmp(op->f, c->s->read) == 0))
			c->access[c->n++] = (struct access){ op, json_member(op->request, "key"), is_write, is_write ? op : NULL };
	}
}

/* A user has sent the refused write again. */
static bool was_repeated(const struct checker *c, const struct op *write, const struct op *read)
{
	for (const struct access *w = c->access; play_is_live(c->p) && w < c->access + c->n; w++)
		if (w->is_write && w->op->status != OP_FAILED && w->op->call_seq < read->return_seq &&
			fields_same(w->op->request, write->request, "key value"))
			return true;
	return false;
}

/* The write whose value the read returned. */
static const struct op *find_version(const struct checker *c, const struct access *read)
{
	struct play *p = c->p;
	struct slice value = field_value(read->op->answer, "value");
	if (!value.s)
		return NULL;
	for (const struct access *w = c->access; w < c->access + c->n && w->op->call_seq < read->op->return_seq; w++) {
		if (w->op->value != read->op->value && play_is_live(p))
			continue;
		if (!w->is_write || !slice_eq(w->key, read->key) || !json_same(json_member(w->op->request, "value"), value))
			continue;
		if (w->op->status == OP_FAILED && was_repeated(c, w->op, read->op))
			continue;
		if (w->op->status == OP_FAILED)
			FAIL_OPS(p, OPS(w->op, read->op), .rule = "definite failure: a rejected operation has no effect",
				.expected = play_text(p, "no read returns %s, because its write was rejected", play_quote(p, value)),
				.seen = play_text(p, "%s; then %s", say_answer(p, w->op), say_answer(p, read->op)),
				.kind = FINDING_SAFETY, .hint = "had a node already stored this write when it was rejected?",
				.property = "definite failure", .subject = subject_in_request(p, w->op, "value"),
				.claims = { CLAIM(w->op->return_seq, "rejected its write"),
					CLAIM_WRONG(read->op->return_seq, "returned it") });
		need_way(p, w->op->call_seq, read->op->return_seq, play_text(p, "the value %s", play_quote(p, value)));
		return w->op;
	}
	FAIL_OPS(p, OPS(read->op), .rule = "validity: a read returns a value that was written", .kind = FINDING_SAFETY,
		.expected = play_text(p, "a value that a client wrote to key %s, or null", play_quote(p, read->key)),
		.seen = say_answer(p, read->op),
		.hint = "which key did this value come from? Do keys and values keep their sign and all 64 bits? A key without "
			"a value reads as null",
		.property = "validity", .subject = subject_in_request(p, read->op, "key"),
		.claims = { claim_wrong_result(p, read->op, "value") });
}

static bool is_older(const struct checker *c, const struct op *a, const struct op *b)
{
	if (!a || !b || a == b)
		return !a && b;
	return c->s->precedes ? c->s->precedes(c->p, a, b) : a->status == OP_OK && a->return_seq < b->call_seq;
}

static const char *say_value(struct play *p, const struct op *version)
{
	return version ? play_quote(p, json_member(version->request, "value")) : "null";
}

/* A reply from before the write that has the same session token as the write's own; or NULL. */
static const struct op *same_token_before(struct play *p, const struct op *write)
{
	struct slice token = field_value(write->answer, "token");
	const struct op *same = NULL;
	FOR_OPS(op, p, NULL)
		if (token.s && op->status == OP_OK && op->return_seq < write->call_seq &&
			fields_same(op->answer, write->answer, "token"))
			same = op;
	return same;
}

[[noreturn]] static void fail_session(const struct checker *c, const struct access *earlier, const struct access *read)
{
	struct play *p = c->p;
	uint64_t kill = 0;
	const char *crash = say_crash(p, earlier->op->return_seq, read->op->return_seq, &kill);
	const char *hint = earlier->is_write ? c->s->read_your_writes_hint : c->s->monotonic_reads_hint;
	struct finding_claim first = earlier->is_write ? claim_write(p, earlier->op, "value") :
		claim_result(p, earlier->op, "value");
	const char *outcome = read->op->status != OP_OK ? "got error 20 (key does not exist)" :
		play_text(p, "read the older value %s", say_value(p, read->version));
	const struct op *same = earlier->is_write ? same_token_before(p, earlier->op) : NULL;
	if (same) {
		hint = hint_diagnosis(p, same->return_seq, earlier->op->return_seq, play_text(p, "the token did not advance: "
			"the write returned %s, which %s had already issued before it. Does the token cover the write?",
			play_quote(p, field_value(same->answer, "token")), play_node_name(p, same->node)));
		first.says = play_text(p, "%s with an old token", first.says);
		first.is_wrong = true;
	}
	(play_fail_ops)(p, OPS(earlier->op, read->op), (struct finding){
		.rule = earlier->is_write ? "read-your-writes: a client sees its own writes" :
			"monotonic reads: a client never sees an older value after a newer one", .kind = FINDING_SAFETY,
		.source = "Terry et al.: Session Guarantees for Weakly Consistent Replicated Data (1994), section 3",
		.expected = play_text(p, "%s or a newer value for key %s", say_value(p, earlier->version),
			play_quote(p, read->key)),
		.seen = play_text(p, "c%d %s %s on %s at %s, and then %s on %s at %s%s", read->op->client,
			earlier->is_write ? "wrote" : "read", say_value(p, earlier->version), play_node_name(p, earlier->op->node),
			say_time(p, earlier->op->return_ns), outcome, play_node_name(p, read->op->node),
			say_time(p, read->op->return_ns), crash),
		.hint = hint, .evidence = { kill },
		.property = earlier->is_write ? "read-your-writes" : "monotonic reads",
		.subject = subject_in_request(p, read->op, "key"),
		.claims = { first, claim_wrong_result(p, read->op, "value") } });
}
#define fail_session(c, ...) (CHECK_HERE((c)->p), fail_session((c), __VA_ARGS__))

/* Walks back through the session. If it saw the read's version, then another, and now the first again, the session has
 * gone backwards whichever of the two is newer. */
static void check_read(const struct checker *c, const struct access *read)
{
	const struct access *other = NULL;
	const struct op *previous = read->op->before;
	for (const struct access *a = read; a-- > c->access;) {
		unsigned guarantee = a->is_write ? READ_YOUR_WRITES : MONOTONIC_READS;
		bool is_in_session = play_is_live(c->p) ? a->op == previous : a->op->client == read->op->client;
		previous = a->op == previous ? previous->before : previous;
		if (!(c->s->guarantees & guarantee) || !is_in_session || !op_is_request(a->op) ||
			a->op->status != OP_OK || !slice_eq(a->key, read->key) || session_read_is_ambiguous(c->p, a->op))
			continue;
		if (is_older(c, read->version, a->version))
			fail_session(c, a, read);
		if (other && a->version == read->version)
			fail_session(c, other, read);
		if (!a->is_write && a->version != read->version)
			other = a;
	}
}

/* A newer write was acknowledged before the read was sent. */
static bool is_stale(const struct checker *c, const struct access *read)
{
	for (const struct access *w = read; w-- > c->access;)
		if (w->is_write && w->op->status == OP_OK && w->op->return_seq < read->op->call_seq &&
			slice_eq(w->key, read->key) && is_older(c, read->version, w->op))
			return true;
	return false;
}

void need_sessions(struct play *p, const struct sessions *s)
{
	struct checker c = { .p = p, .s = s };
	size_t reads = 0, stale = 0;
	collect(&c);
	for (struct access *read = c.access; read < c.access + c.n; read++) {
		if (read->is_write || session_read_is_ambiguous(p, read->op))
			continue;
		read->version = find_version(&c, read);
		if (op_is_request(read->op) && !live_is_judged(p, read->op))
			check_read(&c, read);
		reads++;
		stale += !play_is_live(p) && is_stale(&c, read);
	}
	play_measure(p, "reads checked", (double)reads, "", NULL);
	if (reads)
		play_measure(p, "stale reads", 100 * (double)stale / (double)reads, "%", NULL);
}
