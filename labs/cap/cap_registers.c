/* cap_registers.c - judges both registers by requests and replies alone. Values may repeat, so a read is correct if
 * any write of its value explains it. */
#include "cap_registers.h"

#include "carried.h"
#include "copies.h"
#include "eventual_reply.h"
#include "field.h"
#include "live_check.h"
#include "moment.h"
#include "op_claims.h"
#include "op_facts.h"
#include "query.h"
#include "scene.h"
#include "suspects.h"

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

static int64_t value_in(struct slice body)
{
	return field_int_or(body, "value", 0);
}

static struct accesses collect(struct play *p, enum cap_register r)
{
	const struct history *h = play_history(p);
	size_t size = (history_count(h) + 1) * sizeof(struct access);
	struct accesses all = { arena_alloc(play_arena(p), size), arena_alloc(play_arena(p), size), 0, 1 };
	all.writes[0] = (struct access){ &initial_write, 0 };
	FOR_OPS(op, p, NULL) {
		if (uses(op, r) && op_is(op, writes_of[r]) && op->status != OP_FAILED)
			all.writes[all.writes_n++] = (struct access){ op, value_in(op->request) };
		else if (uses(op, r) && op->status == OP_OK)
			all.reads[all.reads_n++] = (struct access){ op, value_in(op->answer) };
	}
	return all;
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
	for (size_t i = all->writes_n; i-- > 0;) {
		const struct access *w = &all->writes[i], *newer = w + 1;
		if (!may_explain(w, read))
			continue;
		while (newer < end &&
			!(op_succeeded_before(w->op, newer->op) && op_succeeded_before(newer->op, read->op) &&
			hides(all, w->op, newer->op, read->op)))
			newer++;
		if (newer == end)
			return NULL;
		if (!missed) {
			missed = newer;
			*old = w;
		}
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

static bool hides_always(const struct accesses *, const struct op *, const struct op *,
	const struct op *)
{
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
		out->result = op->status == OP_OK ? value_in(op->answer) : 0; /* error 20 says that nothing was written */
		return op->status == OP_OK || op->code == ERROR_NO_KEY;
	}
	if (op->code == ERROR_NO_KEY)
		return false;
	out->f = LIN_WRITE;
	out->value = value_in(op->request);
	return op->status == OP_OK || play_is_live(p) || was_read(p, out->value);
}

/* The first arrival of the value at the node, between two events; 0: none. */
static uint64_t arrival_of(struct play *p, int64_t value, int node, uint64_t from, uint64_t until)
{
	const struct event *e = next_carrying(p, EVENT_RECV, value, from, until, ANY_LANE, lane_bit(node));
	return e ? e->seq : 0;
}

/* The write's node sent its value to several others as soon as it got the request, and before the value that it
 * replaces had arrived there. Returns the first of these messages; or 0. */
static uint64_t sent_without_query(struct play *p, const struct access *old, const struct access *write)
{
	const struct op *op = write->op;
	lane_set node = lane_bit(op->node);
	const struct event *first = next_carrying(p, EVENT_SEND, write->value, op->call_seq, op->return_seq, node,
		ANY_LANE);
	if (!first || first->cause != op->call_seq || old->op == &initial_write || old->op->node == op->node ||
		arrival_of(p, old->value, op->node, old->op->call_seq, first->seq))
		return 0;
	const struct event *second = next_carrying(p, EVENT_SEND, write->value, first->seq + 1, op->return_seq, node,
		~lane_bit(first->dst));
	return second && second->cause == op->call_seq ? first->seq : 0;
}

#define ONE_COPY_HINT "does the primary store each write before it is acknowledged, and only once? Does every read " \
	"return that copy?"

/* The first part has neither timestamps nor quorums to ask about. */
static bool has_one_copy(struct play *p)
{
	return play_test(p)->part && strcmp(play_test(p)->part->id, "primary") == 0;
}

/* The write's node, and those that its value had reached by its reply. */
static lane_set reached_by(struct play *p, const struct access *write)
{
	lane_set nodes = lane_bit(write->op->node);
	for (int node = 0; node < play_nodes(p); node++)
		if (arrival_of(p, write->value, node, write->op->call_seq, write->op->return_seq))
			nodes |= lane_bit(node);
	return nodes;
}

[[noreturn]] static void fail_stale(struct play *p, const char *rule, const struct access *old,
	const struct access *missed, const struct access *read)
{
	lane_set writers = possible_copies(p, missed->op), readers = possible_copies(p, read->op);
	uint64_t blind = writers & readers ? sent_without_query(p, old, missed) : 0;
	uint64_t arrival = arrival_of(p, missed->value, read->op->node, missed->op->call_seq, read->op->return_seq);
	const char *hint = "was the new copy stored, and does the read use it? Does the later write have the higher "
		"timestamp?";
	if (!(writers & readers))
		hint = play_text(p, "only %s could have taken part in the write, and only %s in the read. A local copy is not "
			"enough: both need the primary, or more than half of the nodes", say_nodes(p, writers),
			say_nodes(p, readers));
	else if (has_one_copy(p))
		hint = ONE_COPY_HINT;
	else if (blind)
		hint = hint_diagnosis(p, blind, 0, play_text(p, "%s sent the new value immediately, before the one that it "
			"replaces had reached it. Does a write first learn the highest timestamp from a majority?",
			play_node_name(p, missed->op->node)));
	else if (2 * lane_set_count(reached_by(p, missed)) <= play_nodes(p))
		hint = play_text(p, "when the write was acknowledged, its value had been seen only at %s. Does it wait until a "
			"majority has stored it, and count only replies to that very message?",
			say_nodes(p, reached_by(p, missed)));
	else if (arrival)
		hint = hint_diagnosis(p, arrival, 0, play_text(p, "the newer value had reached %s. Which timestamps did the "
			"read compare? Does a read choose its value only after a majority has replied?",
			play_node_name(p, read->op->node)));
	FAIL_OPS(p, OPS(missed->op, read->op), .rule = rule, .kind = FINDING_SAFETY,
		.source = "Gilbert and Lynch (2002), Theorem 1",
		.expected = "cp_read returns the latest completed write, or an error",
		.seen = play_text(p, "%s, although %s had replaced %s", say_read(p, read), say_write(p, missed),
			say_write(p, old)),
		.hint = hint, .lesson_rule = RULE_LINEARIZABILITY, .subject = subject_of(p, missed),
		.claims = { claim_access(p, old), CLAIM_WRONG(blind, "sent it without reading first"), claim_access(p, missed),
			CLAIM(blind ? 0 : arrival, "received it"), claim_wrong_result(p, read->op, "value") });
}

/* The commonest violation gets its own words. */
static void need_fresh_reads(struct play *p, const struct accesses *all, const char *rule)
{
	for (const struct access *read = all->reads; read < all->reads + all->reads_n; read++) {
		if (live_is_judged(p, read->op))
			continue;
		const struct access *old, *missed = missed_write(all, read, hides_always, &old);
		if (missed)
			fail_stale(p, rule, old, missed, read);
	}
}

/* The write that an operation performed, or the last one that can explain its result. NULL for the initial value. */
static const struct access *write_behind(struct play *p, const struct op *op)
{
	const struct accesses *all = play_data(p);
	bool is_read = op_is(op, reads_of[CAP_CP]);
	const struct access read = { op, value_in(op->answer) };
	for (const struct access *w = all->writes + all->writes_n; --w > all->writes;)
		if (is_read ? may_explain(w, &read) : w->op == op)
			return w;
	return NULL;
}

/* Unlike `precedes`, an error reply also ends a write: its node has stopped working on it. */
static bool overlaps_at_node(struct play *p, const struct op *a, const struct op *b, bool with_late_replies)
{
	const struct event *late = with_late_replies ? trace_reply(play_trace(p), trace_at(play_trace(p), a->call_seq)) :
		nullptr;
	uint64_t end = late ? late->seq : a->return_seq;
	return a->node == b->node && a->call_seq < b->call_seq && (!end || b->call_seq < end);
}

static const char *hint_for_overlap(struct play *p, const struct op *const *ops, size_t n, bool with_late_replies)
{
	if (has_one_copy(p))
		return ONE_COPY_HINT;
	for (size_t i = 0; i < n; i++)
		for (size_t k = 0; k < n; k++) {
			const struct access *a = write_behind(p, ops[i]), *b = write_behind(p, ops[k]);
			if (a && b && overlaps_at_node(p, a->op, b->op, with_late_replies))
				return play_text(p, "one node was writing both %lld and %lld at the same time: %s, and %s. Can two "
					"concurrent writes at one node get the same timestamp? If not, can a read return a value before a "
					"majority has it?", (long long)a->value, (long long)b->value, hint_cite(p, a->op->call_seq),
					hint_cite(p, b->op->call_seq));
		}
	return NULL;
}

static const char *diagnose_cp(struct play *p, const struct op *const *ops, size_t n)
{
	return hint_for_overlap(p, ops, n, true);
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
		if (a->value != last->value && op_succeeded_before(first->op, a->op) && op_succeeded_before(a->op, last->op))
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

/* A value that was written once is read, replaced and read again, and its first read began before it succeeded. */
static void need_single_effect(struct play *p, struct accesses *all)
{
	static const char rule[] = "linearizability: an overwritten value does not return";
	for (const struct access *read = all->reads; read < all->reads + all->reads_n; read++) {
		if (live_is_judged(p, read->op))
			continue;
		const struct access *source = only_source(all, read), *first = first_read_of(all, read);
		if (!source || op_succeeded_before(source->op, first->op))
			continue;
		const struct access *write = between(all->writes, all->writes_n, first, read);
		const struct access *other = write ? write : between(all->reads, all->reads_n, first, read);
		if (!other || hint_for_overlap(p, (const struct op *[]){ source->op, other->op }, 2, false))
			continue;
		/* The run has failed. Acknowledgements that came after their clients gave up may reveal a plain stale read. */
		for (size_t i = 0; i < all->writes_n; i++)
			all->writes[i].op = op_with_late_reply(p, all->writes[i].op);
		need_fresh_reads(p, all, rule);
		FAIL_OPS(p, OPS(first->op, other->op, read->op), .rule = rule, .kind = FINDING_SAFETY,
			.expected = play_text(p, "%s takes effect at one instant", say_write(p, source)),
			.seen = play_text(p, "%s; then %s; then %s", say_read(p, first),
				write ? play_text(p, "%s completed", say_write(p, write)) : say_read(p, other), say_read(p, read)),
			.hint = has_one_copy(p) ? ONE_COPY_HINT :
				"can a read return a value before a majority has it? Can two writes get the same timestamp"
				IF_RETRY(", or can a retry store one write again with a new one") "?",
			.lesson_rule = write ? RULE_LINEARIZABILITY : RULE_NO_READS_BACK, .subject = subject_of(p, source),
			.claims = { source->op->return_seq < read->op->return_seq ? claim_access(p, source) :
					(struct finding_claim)CLAIM(source->op->call_seq, "was asked to write it"),
				claim_result(p, first->op, "value"),
				write ? claim_access(p, write) : claim_result(p, other->op, "value"),
				claim_wrong_result(p, read->op, "value") });
	}
}

/* A live check needs these two only to explain a violation. */
static void need_common_rules(struct play *p, const struct lin_op *, size_t)
{
	struct accesses *all = arena_alloc(play_arena(p), sizeof *all);
	*all = collect(p, CAP_CP);
	play_set_data(p, all);
	need_fresh_reads(p, all, "linearizability: no stale reads");
	need_single_effect(p, all);
}

void cap_need_linearizable(struct play *p)
{
	static const int64_t zero = 0;
	struct lin_model model = lin_register;
	model.start = (struct lin_state){ &zero, 1 };
	if (!play_is_live(p))
		need_common_rules(p, NULL, 0);
	need_order(p, &(struct object){ .take = take_cp, .model = &model, .diagnose = diagnose_cp, .refusal = ERROR_NO_KEY,
		.rules = play_is_live(p) ? need_common_rules : NULL,
		.hint = "which copies and timestamps did each read see? Can a read return a value before a majority has it? "
			"Can two writes get the same timestamp?" });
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
	const struct op *)
{
	return old == &initial_write || old->node == write->node ||
		write->call_ns - old->return_ns > (CONCURRENT_MS + (int64_t)all->writes_n) * NS_PER_MS;
}

static bool hides_locally(const struct accesses *all, const struct op *old, const struct op *write,
	const struct op *read)
{
	return write->node == read->node && hides_finally(all, old, write, read);
}

/* The last cp_write of the read's value that began before its reply; or NULL. */
static const struct op *cp_write_of(struct play *p, const struct access *read)
{
	const struct op *found = NULL;
	FOR_OPS(op, p, "cp_write")
		if (op->call_seq < read->op->return_seq && value_in(op->request) == read->value)
			found = op;
	return found;
}

static void need_source(struct play *p, const struct accesses *all, const struct access *read)
{
	const struct access *source = NULL;
	for (size_t i = all->writes_n; i-- > 0;) {
		const struct access *w = &all->writes[i];
		if (!may_explain(w, read))
			continue;
		if (w->op == &initial_write || was_known(p, w->op->call_seq, read->op->return_seq, PAST_POSSIBLE))
			return;
		source = source ? source : w;
	}
	const struct op *other = source ? NULL : cp_write_of(p, read);
	const char *hint = "does the register start at 0, and keep a value's sign and all 64 bits?"
		IF_MALFORMED(" Can a malformed write change it?");
	if (other)
		hint = hint_diagnosis(p, other->call_seq, 0, "this value was written to the CP register. Does each register "
			"have its own copy, and each message change only one of them?");
	else if (source)
		hint = "how did this value get here? Nodes may share only messages";
	FAIL_OPS(p, OPS(read->op), .rule = "validity: a read returns a written value", .kind = FINDING_SAFETY,
		.expected = "0, or the value of an ap_write that messages have carried to this node",
		.seen = play_text(p, "%s, but %s", say_read(p, read),
			source ? "no chain of messages leads there from its write" : "no ap_write had that value"),
		.hint = hint,
		.lesson_rule = RULE_VALIDITY,
		.subject = SUBJECT("value", say_number(p, read->value), source ? source->op->call_seq : 0),
		.claims = { CLAIM(source ? source->op->call_seq : 0, "was asked to write it"),
			CLAIM(other ? other->call_seq : 0, "got it in a cp_write"),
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
	cap_need_valid_reads(p);
}

void cap_need_valid_reads(struct play *p)
{
	struct accesses all = collect(p, CAP_AP);
	for (const struct access *read = all.reads; read < all.reads + all.reads_n; read++) {
		if (live_is_judged(p, read->op))
			continue;
		const struct access *old, *missed = missed_write(&all, read, hides_locally, &old);
		need_source(p, &all, read);
		if (missed)
			FAIL_OPS(p, OPS(missed->op, read->op),
				.rule = "read-your-writes: a node reflects the writes it acknowledged", .kind = FINDING_SAFETY,
				.expected = play_text(p, "%s, or a newer one", say_write(p, missed)),
				.seen = play_text(p, "%s, which is %s", say_read(p, read), say_write(p, old)),
				.hint = old->op != &initial_write && old->op->node != read->op->node ? COMPARE_TIMESTAMPS :
					"which timestamps do the two copies have, and why did the older win? Does a write always get a "
					"higher timestamp than the copy it replaces, even in the same millisecond? Can an older copy from "
					"another node overwrite it?",
				.lesson_rule = RULE_READ_YOUR_WRITES, .subject = subject_of(p, missed),
				.claims = { claim_access(p, old), claim_access(p, missed),
					claim_wrong_result(p, read->op, "value") });
	}
}

/* A final read, with the last write of its value and the arrival of the other side's value. */
struct side {
	const struct access *read, *write;
	uint64_t arrival;
};

static const struct access *last_source(const struct accesses *all, const struct access *read)
{
	const struct access *w = all->writes + all->writes_n - 1;
	while (w > all->writes && !may_explain(w, read))
		w--;
	return w;
}

static void find_arrival(struct play *p, struct side *at, const struct side *other)
{
	uint64_t since = at->write->op->call_seq > other->write->op->call_seq ? at->write->op->call_seq :
		other->write->op->call_seq;
	if (other->write->op != &initial_write)
		at->arrival = arrival_of(p, other->read->value, at->read->op->node, since, at->read->op->call_seq);
}

/* `behind` has the value that was written first. */
static const char *why_diverged(struct play *p, const struct side *behind, const struct side *ahead)
{
	const char *node = play_node_name(p, behind->read->op->node);
	if (behind->arrival && llabs(ahead->write->op->return_ns - behind->write->op->return_ns) < NS_PER_MS)
		return hint_diagnosis(p, behind->arrival, 0, play_text(p, "%s received the other value, and kept its own. Both "
			"were written in the same millisecond. Which copy wins between equal timestamps?", node));
	if (behind->arrival)
		return hint_diagnosis(p, behind->arrival, 0, play_text(p, "%s received the newer value, but does not have it. "
			"Does every node keep the copy with the higher timestamp?", node));
	return play_text(p, "no message with the text %lld has reached %s since the write. Does a node send its copy "
		"again and again, to every other node?", (long long)ahead->read->value, node);
}

[[noreturn]] static void fail_diverged(struct play *p, const struct accesses *all, const struct access *a,
	const struct access *b)
{
	struct side sides[] = { { a, last_source(all, a), 0 }, { b, last_source(all, b), 0 } };
	struct side *ahead = &sides[sides[1].write > sides[0].write], *behind = &sides[ahead == sides];
	find_arrival(p, behind, ahead);
	FAIL_OPS(p, OPS(a->op, b->op), .rule = "eventual consistency: the copies converge", .kind = FINDING_LIVENESS,
		.expected = "all nodes return the same value 2 s after the network has healed and writes have stopped",
		.seen = play_text(p, "%s, but %s", say_read(p, a), say_read(p, b)), .hint = why_diverged(p, behind, ahead),
		.lesson_rule = RULE_CONVERGENCE, .subject = subject_of(p, ahead->write),
		.claims = { claim_access(p, behind->write), claim_access(p, ahead->write),
			CLAIM(behind->arrival, "received it"), claim_result(p, ahead->read->op, "value"),
			claim_wrong_result(p, behind->read->op, "value") });
}

void cap_need_convergence(struct play *p, const struct op *const *reads)
{
	struct accesses all = collect(p, CAP_AP);
	const struct access first = { reads[0], value_in(reads[0]->answer) };
	for (int i = 1; i < play_nodes(p); i++) {
		const struct access other = { reads[i], value_in(reads[i]->answer) };
		if (other.value != first.value)
			fail_diverged(p, &all, &first, &other);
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
