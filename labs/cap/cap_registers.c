/* cap_registers.c - judges both registers by requests and replies alone. Values may repeat, so a read is correct if
 * any write of its value explains it. */
#include "cap_registers.h"

#include "moment.h"
#include "op_claims.h"
#include "query.h"

enum { STEADY_MS = 1000, CONCURRENT_MS = 100 };

static const char *const names[CAP_REGISTERS] = { "CP", "AP" };
static const char *const reads_of[CAP_REGISTERS] = { "cp_read", "ap_read" };
static const char *const writes_of[CAP_REGISTERS] = { "cp_write", "ap_write" };

/* --- the history --- */

struct access {
	const struct op *op;
	int64_t value;
};

/* Of one register, in the order of their requests. */
struct accesses {
	struct access *reads;  /* the successful ones */
	struct access *writes; /* those that may have taken effect; the first stands for the initial value */
	size_t reads_n, writes_n;
};

static const struct op initial_write = { .f = "", .status = OP_OK, .node = LANE_NONE };

static bool uses(const struct op *op, enum cap_register r)
{
	return op_counts(op) && (op_is(op, reads_of[r]) || op_is(op, writes_of[r]));
}

static int64_t value_in(struct play *p, struct slice body)
{
	return json_get_int(play_json(p, body), "value", 0);
}

static struct accesses collect(struct play *p, enum cap_register r)
{
	const struct history *h = play_history(p);
	size_t size = (history_count(h) + 1) * sizeof(struct access);
	struct accesses all = { arena_alloc(play_arena(p), size), arena_alloc(play_arena(p), size), 0, 1 };
	all.writes[0] = (struct access){ &initial_write, 0 };
	FOR_OPS(op, p, NULL) {
		if (uses(op, r) && op_is(op, writes_of[r]) && op->status != OP_FAILED)
			all.writes[all.writes_n++] = (struct access){ op, value_in(p, op->request) };
		else if (uses(op, r) && op->status == OP_OK)
			all.reads[all.reads_n++] = (struct access){ op, value_in(p, op->answer) };
	}
	return all;
}

static bool precedes(const struct op *a, const struct op *b)
{
	return a->status == OP_OK && a->return_seq < b->call_seq;
}

static bool may_explain(const struct access *write, const struct access *read)
{
	return write->value == read->value && write->op->call_seq < read->op->return_seq;
}

/* Whether a write that followed `old` obliges the read not to return `old`. */
typedef bool hides_fn(const struct accesses *, const struct op *old, const struct op *write, const struct op *read);

/* NULL if some write of the read's value is not hidden, or if there is none. Otherwise the first write that hides the
 * last of them, which is stored in `old`. */
static const struct access *missed_write(const struct accesses *all, const struct access *read, hides_fn *hides,
	const struct access **old)
{
	const struct access *missed = NULL, *end = all->writes + all->writes_n;
	for (const struct access *w = all->writes; w < end; w++) {
		if (!may_explain(w, read))
			continue;
		missed = w + 1;
		while (missed < end &&
			!(precedes(w->op, missed->op) && precedes(missed->op, read->op) && hides(all, w->op, missed->op, read->op)))
			missed++;
		if (missed == end)
			return NULL;
		*old = w;
	}
	return missed;
}

static const char *say_write(struct play *p, const struct access *w)
{
	if (w->op == &initial_write)
		return "the initial value 0";
	return play_text(p, "the write of %lld (%s, %s)", (long long)w->value, play_node_name(p, w->op->node),
		say_time(p, w->op->call_ns));
}

static const char *say_read(struct play *p, const struct access *r)
{
	return play_text(p, "%s returned %lld at %s", play_node_name(p, r->op->node), (long long)r->value,
		say_time(p, r->op->return_ns));
}

static struct finding_claim claim_access(struct play *p, const struct access *write)
{
	return claim_write(p, write->op == &initial_write ? NULL : write->op, "value");
}

static struct finding_subject subject_of(struct play *p, const struct access *write)
{
	return (struct finding_subject)SUBJECT("value", say_number(p, write->value), write->op->call_seq);
}

/* --- measurements --- */

static bool hides_always(const struct accesses *all, const struct op *old, const struct op *write,
	const struct op *read)
{
	(void)all, (void)old, (void)write, (void)read;
	return true;
}

static void measure_staleness(struct play *p, enum cap_register r)
{
	struct accesses all = collect(p, r);
	size_t stale = 0;
	int64_t worst_ns = 0;
	for (const struct access *read = all.reads; read < all.reads + all.reads_n; read++) {
		const struct access *old, *missed = missed_write(&all, read, hides_always, &old);
		stale += missed != NULL;
		if (missed && read->op->call_ns - missed->op->return_ns > worst_ns)
			worst_ns = read->op->call_ns - missed->op->return_ns;
	}
	if (all.reads_n)
		play_measure(p, play_text(p, "%s stale reads", names[r]), 100 * (double)stale / (double)all.reads_n, "%", NULL);
	if (stale)
		play_measure(p, play_text(p, "%s worst staleness", names[r]), (double)worst_ns / (double)NS_PER_MS, "ms", NULL);
}

void cap_measure(struct play *p)
{
	for (enum cap_register r = CAP_CP; r < CAP_REGISTERS; r++) {
		size_t asked = 0, served = 0;
		FOR_OPS(op, p, NULL) {
			asked += uses(op, r);
			served += uses(op, r) && op->status == OP_OK;
		}
		if (!asked)
			continue;
		play_measure(p, play_text(p, "%s availability", names[r]), 100 * (double)served / (double)asked, "%", NULL);
		measure_staleness(p, r);
	}
}

/* --- CP --- */

static bool was_read(struct play *p, int64_t value)
{
	const struct accesses *all = play_data(p);
	for (size_t i = 0; i < all->reads_n; i++)
		if (all->reads[i].value == value)
			return true;
	return false;
}

/* A write of unknown outcome that no read returns cannot affect the verdict. A long partition leaves many of them. */
static bool take_cp(struct play *p, const struct op *op, struct lin_op *out)
{
	if (!uses(op, CAP_CP))
		return false;
	if (op_is(op, reads_of[CAP_CP])) {
		out->f = LIN_READ;
		out->result = op->status == OP_OK ? value_in(p, op->answer) : LIN_ANY;
		return op->status == OP_OK;
	}
	out->f = LIN_WRITE;
	out->value = value_in(p, op->request);
	return op->status == OP_OK || was_read(p, out->value);
}

/* The commonest violation gets its own words. */
static void need_fresh_reads(struct play *p, const struct accesses *all)
{
	for (const struct access *read = all->reads; read < all->reads + all->reads_n; read++) {
		const struct access *old, *missed = missed_write(all, read, hides_always, &old);
		if (missed)
			FAIL_OPS(p, OPS(missed->op, read->op), .rule = "linearizability: no stale reads",
				.source = "Gilbert and Lynch (2002), Theorem 1",
				.expected = "cp_read returns the latest completed write, or an error",
				.seen = play_text(p, "%s, although %s had replaced %s", say_read(p, read), say_write(p, missed),
					say_write(p, old)),
				.hint = "which nodes took part in the write, and which in the read? A local copy is not enough: both "
					"need the primary, or more than half of the nodes. If they overlap, "
					"compare the two writes' timestamps",
				.lesson_rule = RULE_LINEARIZABILITY, .subject = subject_of(p, missed),
				.claims = { claim_access(p, old), claim_access(p, missed),
					claim_wrong_result(p, read->op, "value") });
	}
}

/* The write that an operation performed, or the last one that can explain its result. NULL for the initial value. */
static const struct access *write_behind(struct play *p, const struct op *op)
{
	const struct accesses *all = play_data(p);
	bool is_read = op_is(op, reads_of[CAP_CP]);
	const struct access read = { op, value_in(p, op->answer) };
	for (const struct access *w = all->writes + all->writes_n; --w > all->writes;)
		if (is_read ? may_explain(w, &read) : w->op == op)
			return w;
	return NULL;
}

/* Unlike `precedes`, an error reply also ends a write: its node has stopped working on it. */
static bool overlaps_at_node(const struct op *a, const struct op *b)
{
	return a->node == b->node && a->call_seq < b->call_seq && (!a->return_seq || b->call_seq < a->return_seq);
}

static const char *diagnose_cp(struct play *p, const struct op *const *ops, size_t n)
{
	for (size_t i = 0; i < n; i++)
		for (size_t k = 0; k < n; k++) {
			const struct access *a = write_behind(p, ops[i]), *b = write_behind(p, ops[k]);
			if (a && b && overlaps_at_node(a->op, b->op))
				return play_text(p, "one node was writing both %lld and %lld at the same time: %s, and %s. Can two "
					"concurrent writes at one node get the same timestamp? If not, can a read return a value before a "
					"majority has it?", (long long)a->value, (long long)b->value, hint_cite(p, a->op->call_seq),
					hint_cite(p, b->op->call_seq));
		}
	return NULL;
}

/* The only write that can explain the read; NULL if there are several, or none. */
static const struct access *only_source(const struct accesses *all, const struct access *read)
{
	const struct access *source = NULL;
	for (const struct access *w = all->writes; w < all->writes + all->writes_n; w++) {
		if (!may_explain(w, read))
			continue;
		if (source)
			return NULL;
		source = w;
	}
	return source;
}

/* An access with another value that lies strictly between the two reads; NULL if there is none. */
static const struct access *between(const struct access *list, size_t n, const struct access *first,
	const struct access *last)
{
	for (const struct access *a = list; a < list + n; a++)
		if (a->value != last->value && precedes(first->op, a->op) && precedes(a->op, last->op))
			return a;
	return NULL;
}

/* The earliest reply to a read that returned the same value, which may be this read's own. */
static const struct access *first_read_of(const struct accesses *all, const struct access *read)
{
	for (const struct access *other = all->reads; other < all->reads + all->reads_n; other++)
		if (other->value == read->value && other->op->return_seq < read->op->return_seq)
			read = other;
	return read;
}

/* A value that was written once is read, replaced and read again, and its write had not succeeded at the first read. */
static void need_single_effect(struct play *p, const struct accesses *all)
{
	for (const struct access *read = all->reads; read < all->reads + all->reads_n; read++) {
		const struct access *source = only_source(all, read), *first = first_read_of(all, read);
		if (!source || precedes(source->op, first->op))
			continue;
		const struct access *write = between(all->writes, all->writes_n, first, read);
		const struct access *other = write ? write : between(all->reads, all->reads_n, first, read);
		if (other && !diagnose_cp(p, (const struct op *[]){ source->op, other->op }, 2))
			FAIL_OPS(p, OPS(first->op, other->op, read->op),
				.rule = "linearizability: an overwritten value does not return",
				.expected = play_text(p, "%s takes effect at one instant", say_write(p, source)),
				.seen = play_text(p, "%s; then %s; then %s", say_read(p, first),
					write ? play_text(p, "%s completed", say_write(p, write)) : say_read(p, other), say_read(p, read)),
				.hint = "that write had not completed at the first read. Can a read return a value before a majority "
					"has it? Can two writes get the same timestamp"
					IF_RETRY(", or can a retry store one write again with a new one") "?",
				.lesson_rule = write ? RULE_LINEARIZABILITY : RULE_NO_READS_BACK, .subject = subject_of(p, source),
				.claims = { claim_result(p, first->op, "value"), write ? claim_access(p, write) :
					claim_result(p, other->op, "value"), claim_wrong_result(p, read->op, "value") });
	}
}

void cap_need_linearizable(struct play *p)
{
	static const int64_t zero = 0;
	struct accesses *all = arena_alloc(play_arena(p), sizeof *all);
	struct lin_model model = lin_register;
	model.start = (struct lin_state){ &zero, 1 };
	*all = collect(p, CAP_CP);
	play_set_data(p, all);
	need_fresh_reads(p, all);
	need_single_effect(p, all);
	need_order(p, &(struct object){ .take = take_cp, .model = &model, .diagnose = diagnose_cp,
		.hint = "can a read return a value before a majority has it? Can two writes get the same timestamp?" });
}

/* The nodes that the operation's node could reach; none if the network changed shortly before or during it. */
static lane_set steady_reach(struct play *p, const struct op *op)
{
	const struct trace *t = play_trace(p);
	struct moment *now = arena_zero(play_arena(p), sizeof *now);
	int64_t changed_ns = 0;
	for (uint64_t seq = 1; seq < op->return_seq; seq++) {
		const struct event *e = trace_at(t, seq);
		moment_apply(now, play_lanes(p), e);
		if (e->kind == EVENT_FAULT || e->kind == EVENT_READY)
			changed_ns = e->t_ns;
	}
	if (op->call_ns < changed_ns + STEADY_MS * NS_PER_MS)
		return 0;
	return lanes_all_nodes(play_lanes(p)) & ~now->links[FAULT_CUT][op->node];
}

void cap_need_majority_service(struct play *p)
{
	FOR_OPS(op, p, NULL) {
		lane_set reachable = uses(op, CAP_CP) && op->status != OP_OK && op->answer.n ? steady_reach(p, op) : 0;
		int reach = lane_set_count(reachable);
		if (2 * reach > play_nodes(p))
			FAIL_OPS(p, OPS(op), .rule = "availability: the majority serves CP requests", .kind = FINDING_LIVENESS,
				.expected = play_text(p, "%s_ok, because %s can reach %d of the %d nodes, including itself", op->f,
					play_node_name(p, op->node), reach, play_nodes(p)),
				.seen = say_answer(p, op),
				.hint = "follow this request: which nodes does it wait for, and does it need all of them?",
				.lesson_rule = reachable & lane_bit(0) ? RULE_SERVICE : RULE_MAJORITY_SERVICE);
	}
}

/* --- AP --- */

#define COMPARE_TIMESTAMPS \
	"compare the timestamps of these two writes. Do they come from the clock, and does the higher one win?"

/* Each write may push the timestamps one millisecond ahead of the clock. */
static bool hides_finally(const struct accesses *all, const struct op *old, const struct op *write,
	const struct op *read)
{
	(void)read;
	return old == &initial_write || old->node == write->node ||
		write->call_ns - old->return_ns > (CONCURRENT_MS + (int64_t)all->writes_n) * NS_PER_MS;
}

static bool hides_locally(const struct accesses *all, const struct op *old, const struct op *write,
	const struct op *read)
{
	return write->node == read->node && hides_finally(all, old, write, read);
}

static void need_source(struct play *p, const struct accesses *all, const struct access *read)
{
	const struct access *source = NULL;
	for (const struct access *w = all->writes; w < all->writes + all->writes_n; w++) {
		if (!may_explain(w, read))
			continue;
		if (w->op == &initial_write || was_known(p, w->op->call_seq, read->op->return_seq, PAST_POSSIBLE))
			return;
		source = w;
	}
	FAIL_OPS(p, OPS(read->op), .rule = "validity: a read returns a written value",
		.expected = "0, or the value of an ap_write that messages have carried to this node",
		.seen = play_text(p, "%s, but %s", say_read(p, read),
			source ? "no chain of messages leads there from its write" : "no client had written that value"),
		.hint = "where does this value come from? The two registers are independent, and nodes share only messages",
		.lesson_rule = RULE_VALIDITY,
		.subject = SUBJECT("value", say_number(p, read->value), source ? source->op->call_seq : 0),
		.claims = { CLAIM(source ? source->op->call_seq : 0, "got its write"),
			CLAIM_WRONG(read->op->return_seq, "returned it") });
}

void cap_need_local_service(struct play *p)
{
	FOR_OPS(op, p, NULL)
		if (uses(op, CAP_AP) && op->status != OP_OK && op->answer.n)
			FAIL_OPS(p, OPS(op), .rule = "availability: every AP request succeeds", .kind = FINDING_LIVENESS,
				.expected = play_text(p, "%s_ok, whatever the state of the network", op->f), .seen = say_answer(p, op),
				.hint = play_text(p,
					"does your %s handler reply from the local copy, without waiting for another node?", op->f),
				.lesson_rule = RULE_AVAILABILITY);
	struct accesses all = collect(p, CAP_AP);
	for (const struct access *read = all.reads; read < all.reads + all.reads_n; read++) {
		const struct access *old, *missed = missed_write(&all, read, hides_locally, &old);
		need_source(p, &all, read);
		if (missed)
			FAIL_OPS(p, OPS(missed->op, read->op),
				.rule = "read-your-writes: a node reflects the writes it acknowledged",
				.expected = play_text(p, "%s, or a newer one", say_write(p, missed)),
				.seen = play_text(p, "%s, which is %s", say_read(p, read), say_write(p, old)),
				.hint = old->op != &initial_write && old->op->node != read->op->node ? COMPARE_TIMESTAMPS :
					"does a write always get a higher timestamp than the copy it replaces, even in the same "
					"millisecond? Can an older copy from another node overwrite it?",
				.lesson_rule = RULE_READ_YOUR_WRITES, .subject = subject_of(p, missed),
				.claims = { claim_access(p, old), claim_access(p, missed),
					claim_wrong_result(p, read->op, "value") });
	}
}

/* Whether some write of the one value was concurrent with some write of the other, on the scale of a clock tick. */
static bool written_together(const struct accesses *all, int64_t a, int64_t b)
{
	for (size_t i = 1; i < all->writes_n; i++)
		for (size_t k = 1; all->writes[i].value == a && k < all->writes_n; k++) {
			int64_t gap_ns = all->writes[i].op->call_ns - all->writes[k].op->call_ns;
			if (all->writes[k].value == b && gap_ns > -NS_PER_MS && gap_ns < NS_PER_MS)
				return true;
		}
	return false;
}

void cap_need_convergence(struct play *p, const struct op *const *reads)
{
	struct accesses all = collect(p, CAP_AP);
	const struct access first = { reads[0], value_in(p, reads[0]->answer) };
	for (int i = 1; i < play_nodes(p); i++) {
		const struct access other = { reads[i], value_in(p, reads[i]->answer) };
		if (other.value != first.value)
			FAIL_OPS(p, OPS(first.op, other.op), .rule = "eventual consistency: the copies converge",
				.kind = FINDING_LIVENESS,
				.expected = "all nodes return the same value 2 s after the network has healed and writes have stopped",
				.seen = play_text(p, "%s, but %s", say_read(p, &first), say_read(p, &other)),
				.hint = written_together(&all, first.value, other.value) ?
					"these values were written in the same millisecond. Which copy wins between equal timestamps?" :
					IF_LOSS("does a node send its copy again after a message was lost? ")
					"Do all nodes pick the same winner?",
				.lesson_rule = RULE_CONVERGENCE, .subject = SUBJECT("register", "ap", 0),
				.claims = { claim_result(p, first.op, "value"), claim_wrong_result(p, other.op, "value") });
	}
	const struct access *old, *missed = missed_write(&all, &first, hides_finally, &old);
	if (missed)
		FAIL_OPS(p, OPS(missed->op, first.op), .rule = "last write wins", .kind = FINDING_SAFETY,
			.expected = play_text(p, "the nodes converge on %s, or on a newer one", say_write(p, missed)),
			.seen = play_text(p, "they converged on %s, so the newer write is lost", say_write(p, old)),
			.hint = COMPARE_TIMESTAMPS,
			.lesson_rule = RULE_LAST_WRITE_WINS, .subject = subject_of(p, missed),
			.claims = { claim_access(p, old), claim_access(p, missed), claim_wrong_result(p, first.op, "value") });
}
