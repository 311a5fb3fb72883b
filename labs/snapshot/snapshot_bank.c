#include "snapshot.h"

#include "field.h"
#include "kit.h"
#include "query.h"
#include "scene.h"
#include "swarm.h"
#include "wording.h"

enum { PATIENCE_MS = 5000, RETRY_MS = 250, AUDITED_MAX = 256 };

static const struct wording
	stalled = { "Liveness: a snapshot does not stop the bank", SOURCE_GUIDE ", part 3",
		"a reply to {x} without waiting for other nodes", "{y}",
		"does {a} reply immediately? No request waits for a marker or for a deposit to arrive",
		.kind = FINDING_LIVENESS, .lesson_rule = RULE_BANK_OPEN, .subject = SUBJECT("request", "{x}", 'a'),
		.claims = { CLAIM_WRONG('a', "left it unanswered") } },
	overdrawn = { "Validity: a balance is never negative", SOURCE_GUIDE ", part 1",
		"error 22 for a transfer of {0}, since {a} has at most {1}", "{x}",
		"does {a} compare the amount with its balance, and subtract it before it replies?", .kind = FINDING_SAFETY,
		.lesson_rule = RULE_FUNDS, .subject = SUBJECT("transfer", "of {0}", 0),
		.claims = { CLAIM_WRONG('a', "sent it, with at most {1}") } },
	refused = { "Correct replies: a transfer is refused only for insufficient funds", SOURCE_GUIDE ", part 1",
		"transfer_ok for a transfer of {0}, since {a} has at least {1}", "{x}",
		"does {a} begin with 10,000? A transfer may take the whole balance", .kind = FINDING_SAFETY,
		.lesson_rule = RULE_FUNDS, .subject = SUBJECT("transfer", "of {0}", 0),
		.claims = { CLAIM_WRONG('a', "refused it, with {1}") } },
	no_deposit = { "Conservation: each transfer sends one deposit", SOURCE_GUIDE ", part 1",
		"deposit messages for {0} in total from {x} to {y}, the sum of the acknowledged transfers",
		"{x} sent deposits for {1}", "does {x} send exactly one message of type deposit for each transfer_ok, and "
		"none for a refused transfer?",
		.kind = FINDING_SAFETY, .lesson_rule = RULE_DEPOSITS, .subject = SUBJECT("channel", "{x} to {y}", 0) },
	split_deposit = { "Conservation: each transfer sends one deposit", SOURCE_GUIDE ", part 1",
		"{0} deposit messages from {x} to {y}, one for each acknowledged transfer",
		"{x} sent {1}, with the right total", "does {x} merge or split deposits? Channel states list them one by one",
		.kind = FINDING_SAFETY, .lesson_rule = RULE_DEPOSITS, .subject = SUBJECT("channel", "{x} to {y}", 0) },
	impossible_balance = { "Conservation: a balance reflects all transfers", SOURCE_GUIDE ", part 1",
		"{a} has between {0} and {1}, given the transfers so far", "{x}",
		"does {a} return its current balance, and not one that it has recorded for a snapshot?", .kind = FINDING_SAFETY,
		.lesson_rule = RULE_CONSERVATION, .subject = SUBJECT("balance", "of {a}", 0),
		.claims = { CLAIM_WRONG('a', "returned {y}") } },
	held_back = { "Conservation: a balance reflects all transfers", SOURCE_GUIDE ", parts 1 and 3",
		"{a} has {0}, counting all deposits to it", "{x}",
		"does {a} apply each deposit when it arrives, even while it records a snapshot? "
		"A channel state is only a copy", .lesson_rule = RULE_BANK_OPEN, .subject = SUBJECT("balance", "of {a}", 0),
		.kind = FINDING_SAFETY, .claims = { CLAIM_WRONG('a', "returned {y}, not {0}") } },
	no_snapshot = { "Reply format: only a complete snapshot can be restored", SOURCE_GUIDE ", part 5",
		"error 20, since {a} has no complete snapshot {0}", "{x}",
		"does restore look for a complete snapshot before it changes anything?", .kind = FINDING_OTHER,
		.lesson_rule = RULE_UNKNOWN_SNAPSHOT, .subject = SUBJECT("snapshot", "{0}", 0),
		.claims = { CLAIM_WRONG('a', "restored it") } },
	never_started = { "Snapshot consistency: a node's part is complete only after all markers",
		SOURCE_GUIDE ", part 2",
		"error 11, since no node was asked to start snapshot {0}", "{x}",
		"what does collect return for an unknown ID?", .kind = FINDING_SAFETY,
		.lesson_rule = RULE_NO_EARLY_RESULT, .subject = SUBJECT("snapshot", "{0}", 0),
		.claims = { CLAIM_WRONG('a', "returned its part") } },
	stale_marker = { "Snapshot consistency: a restore discards the snapshots in progress", SOURCE_GUIDE ", part 5",
		"error 11 for snapshot {0}, which was incomplete at {a} when it restored", "{x}",
		"does {a} ignore markers from an earlier epoch, as it does deposits?", .kind = FINDING_SAFETY,
		.lesson_rule = RULE_OLD_MARKERS, .subject = SUBJECT("snapshot", "{0}", 0),
		.claims = { CLAIM('b', "restored another"), CLAIM_WRONG('a', "returned its part") } },
	wrong_balance = { "Conservation: a balance reflects all transfers", SOURCE_GUIDE ", part 1",
		"{a} has {0} once all deposits have arrived", "{x}",
		"does {a} subtract each transfer and add each deposit exactly once, even while it records a snapshot? After "
		"a restore, do deposits carry the new epoch?", .kind = FINDING_SAFETY,
		.lesson_rule = RULE_CONSERVATION, .subject = SUBJECT("balance", "of {a}", 0),
		.claims = { CLAIM_WRONG('a', "returned {y}, not {0}") } },
	lost_snapshot = { "Durability: a complete snapshot can be restored", SOURCE_GUIDE ", part 5",
		"restore_ok for snapshot {0}, which was collected earlier", "{x}",
		"does {a} save each snapshot to disk when it completes, and keep all the older ones, "
		"however many and however old?", .lesson_rule = RULE_DURABILITY, .subject = SUBJECT("snapshot", "{0}", 0),
		.kind = FINDING_SAFETY, .claims = { CLAIM('b', "returned its part"), CLAIM_WRONG('a', "no longer has it") } },
	wrong_restore = { "Conservation: a restore recovers the recorded state", SOURCE_GUIDE ", part 5",
		"{a} has {0} after restoring snapshot {1}: its recorded balance plus its channel states", "{x}",
		"does {a} replace its balance, and then apply the deposits that the snapshot recorded in flight?",
		.kind = FINDING_SAFETY, .lesson_rule = RULE_ROLLBACK, .subject = SUBJECT("snapshot", "{1}", 0),
		.claims = { CLAIM('b', "restored it"), CLAIM_WRONG('a', "returned {y}, not {0}") } },
	changed = { "Snapshot consistency: a complete snapshot never changes", SOURCE_GUIDE ", parts 3 and 5",
		"the same part of snapshot {0} as before it was restored: {x}", "{y}",
		"does {a} save its whole part, "
		"and leave the recorded balance and channel states unchanged when it restores them?", .kind = FINDING_SAFETY,
		.lesson_rule = RULE_DURABILITY, .subject = SUBJECT("snapshot id", "{0}", 0),
		.claims = { CLAIM('a', "returned its part"), CLAIM_WRONG('b', "returned another") } },
	stale_deposit = { "Conservation: a deposit from before a restore is discarded", SOURCE_GUIDE ", part 5",
		"{a} still has {0} after restoring snapshot {1}, since no transfer has followed", "{x}",
		"a delayed deposit has arrived, whose transfer was rolled back. "
		"Does {a} drop messages from every earlier epoch?", .kind = FINDING_SAFETY,
		.lesson_rule = RULE_OLD_DEPOSITS, .subject = SUBJECT("balance", "of {a}", 0),
		.claims = { CLAIM('b', "got an old deposit"), CLAIM_WRONG('a', "returned {y}, not {0}") } };

struct branches {
	struct cast cast;
	struct epoch epoch;
	bool abandoned;
	size_t first_abandoned; /* the first request since branches_abandon, in the history */
	size_t first_op;   /* of the epoch, in the history */
	int64_t restores;
	int64_t in_flight; /* deposits and markers, of any epoch */
	int64_t unsent;    /* deposits whose transfers have been acknowledged */
	int64_t last_id;
	const struct snapshot *audited[AUDITED_MAX];
	size_t audited_n;
};

static struct branches *branches_of(struct play *p)
{
	if (!play_data(p)) {
		struct branches *b = arena_zero(play_arena(p), sizeof *b);
		for (int i = 0; i < play_nodes(p); i++)
			b->epoch.opening[i] = OPENING_BALANCE;
		play_set_data(p, b);
	}
	return play_data(p);
}

struct cast *branches_cast(struct play *p)
{
	return &branches_of(p)->cast;
}

void branches_watch(struct play *p, const struct event *e)
{
	struct branches *b = branches_of(p);
	const struct event *sent = e->kind == EVENT_SEND ? e : trace_message(play_trace(p), e->msg);
	if (sent && lane_is_node(play_lanes(p), sent->src) && lane_is_node(play_lanes(p), sent->dst)) {
		struct slice type = trace_type_name(play_trace(p), sent->type);
		if (slice_is(type, "deposit") || slice_is(type, "marker"))
			b->in_flight += (e->kind == EVENT_SEND) - (e->kind == EVENT_RECV || e->kind == EVENT_DROP);
	}
	b->unsent += (e->kind == EVENT_REPLY && event_is(p, e, "transfer_ok")) -
		(e->kind == EVENT_SEND && event_is(p, e, "deposit"));
	if (!b->abandoned)
		snapshot_watch(&b->epoch, p, e);
}

/* --- requests --- */

static bool has_error(const struct op *op, int code)
{
	return op->answer.n && op->status != OP_OK && op->code == code;
}

static void need_reply(struct play *p, const struct op *op)
{
	if (!op->answer.n && branches_of(p)->epoch.snapshots)
		FAIL_AS(p, &stalled, .at = { op->call_seq }, .text = { op->f, say_answer(p, op) });
	if (!(op_is(op, "transfer") && has_error(op, INSUFFICIENT_FUNDS)) &&
		!(op_is(op, "collect") && has_error(op, NOT_COMPLETE)) &&
		!(op_is(op, "restore") && has_error(op, NO_SUCH_SNAPSHOT)))
		play_need_answer(p, op);
	need_keys(p, op);
}

static const struct op *ask(struct play *p, int node, const char *body, int64_t key, int64_t value)
{
	struct op *op = play_send_body(p, -1, node, slice_of(body), PATIENCE_MS);
	op->key = key;
	op->value = value;
	play_wait(p, op);
	need_reply(p, op);
	return op;
}

static const char *transfer_body(struct play *p, int64_t to, int64_t amount)
{
	return play_text(p, "{\"type\":\"transfer\",\"to\":\"%s\",\"amount\":%lld}", play_node_name(p, (int)to),
		(long long)amount);
}

static const char *body_with_id(struct play *p, const char *type, int64_t id)
{
	return play_text(p, "{\"type\":\"%s\",\"id\":%lld}", type, (long long)id);
}

void branches_transfer(struct play *p, int from, int to, int64_t amount)
{
	ask(p, from, transfer_body(p, to, amount), to, amount);
}

void branches_snapshot(struct play *p, int node, int64_t id)
{
	ask(p, node, body_with_id(p, "snapshot", id), id, 0);
}

void branches_check_collect(struct play *p, const struct snapshot *s, const struct op *op, int64_t id)
{
	if (s)
		need_not_premature(p, s, op);
	else if (op->status == OP_OK)
		FAIL_AS(p, &never_started, .at = { op->return_seq }, .n = { id }, .text = { say_answer(p, op) });
}

void branches_collect(struct play *p, int node, int64_t id)
{
	const struct op *op = ask(p, node, body_with_id(p, "collect", id), id, 0);
	branches_check_collect(p, snapshot_find(&branches_of(p)->epoch, id), op, id);
}

static const struct op *ask_restore(struct play *p, int node, int64_t id, int64_t epoch)
{
	return play_ask(p, node, "{\"type\":\"restore\",\"id\":%lld,\"epoch\":%lld}", (long long)id, (long long)epoch);
}

void branches_restore_incomplete(struct play *p, int node, int64_t id)
{
	const struct op *op = ask_restore(p, node, id, branches_of(p)->restores + 1);
	need_reply(p, op);
	if (op->status == OP_OK)
		FAIL_AS(p, &no_snapshot, .at = { op->return_seq }, .n = { id }, .text = { say_answer(p, op) });
}

/* IDs are unique, but do not always increase. */
static int64_t new_id(struct branches *b)
{
	enum { STEP = 37, PRIME = 1009 };
	b->last_id = (b->last_id + STEP) % PRIME;
	return b->last_id;
}

void branches_next(struct play *p, struct op *op, struct rng *rng, struct buf *body, void *weights)
{
	enum { TRANSFER, BALANCE, SNAPSHOT, JOIN, COLLECT, KINDS };
	struct branches *b = branches_of(p);
	int nodes = play_nodes(p), kind = weights ? swarm_operation(p, rng, weights, KINDS) : TRANSFER;
	op->node = (int)rng_below(rng, (uint64_t)nodes);
	if (kind > SNAPSHOT && (b->abandoned || !b->epoch.snapshots))
		kind = TRANSFER;
	if (kind == TRANSFER) {
		op->key = (op->node + rng_between(rng, 1, nodes - 1)) % nodes;
		op->value = rng_between(rng, 1, swarm_range(p, "amount", 1, 99, OPENING_BALANCE));
		buf_str(body, transfer_body(p, op->key, op->value));
	} else if (kind == BALANCE) {
		buf_str(body, "{\"type\":\"balance\"}");
	} else {
		op->key = kind == SNAPSHOT ? new_id(b) : b->epoch.snapshots->id;
		buf_str(body, body_with_id(p, kind == COLLECT ? "collect" : "snapshot", op->key));
	}
}

/* --- the money --- */

/* The sum of this epoch's acknowledged transfers that began before a place in the trace. ANY_NODE matches all. */
static int64_t transferred(struct play *p, int from, int to, uint64_t before)
{
	int64_t sum = 0;
	for (size_t i = branches_of(p)->first_op; i < history_count(play_history(p)); i++) {
		const struct op *op = history_at(play_history(p), i);
		if (op->status == OP_OK && (from == ANY_NODE || op->node == from) && (to == ANY_NODE || op->key == to) &&
			op->call_seq < before && op_is(op, "transfer"))
			sum += op->value;
	}
	return sum;
}

/* The node's balance when it handled the transfer lies between two bounds, whatever was concurrent. */
static void check_funds(struct play *p, const struct op *op)
{
	const struct branches *b = branches_of(p);
	int64_t least = b->epoch.opening[op->node] - transferred(p, op->node, ANY_NODE, op->return_seq);
	if (op->status != OP_OK && least >= op->value)
		FAIL_AS(p, &refused, .at = { op->return_seq }, .n = { op->value, least }, .text = { say_answer(p, op) });
	if (op->status != OP_OK || least >= 0)
		return;
	int64_t most = b->epoch.opening[op->node] + transferred(p, ANY_NODE, op->node, op->return_seq);
	for (size_t i = b->first_op; i < history_count(play_history(p)); i++) {
		const struct op *other = history_at(play_history(p), i);
		if (other->status == OP_OK && other->node == op->node && other->return_seq < op->call_seq)
			most -= op_is(other, "transfer") ? other->value : 0;
	}
	if (most < op->value)
		FAIL_AS(p, &overdrawn, .at = { op->return_seq }, .n = { op->value, most }, .text = { say_answer(p, op) });
}

static const char *say_balance(struct play *p, const struct op *op)
{
	return play_text(p, "%lld", (long long)json_get_int(play_answer(p, op), "balance", 0));
}

static void check_balance(struct play *p, const struct op *op)
{
	int64_t opening = branches_of(p)->epoch.opening[op->node], balance = json_get_int(play_answer(p, op), "balance", 0);
	int64_t least = opening - transferred(p, op->node, ANY_NODE, op->return_seq);
	int64_t most = opening + transferred(p, ANY_NODE, op->node, op->return_seq);
	if (balance < least || balance < 0 || balance > most)
		FAIL_AS(p, &impossible_balance, .at = { op->return_seq }, .n = { least < 0 ? 0 : least, most },
			.text = { say_answer(p, op), say_balance(p, op) });
}

static void need_one_deposit_each(struct play *p, int from, int to)
{
	int64_t transfers = 0, deposits = 0;
	for (size_t i = branches_of(p)->first_op; i < history_count(play_history(p)); i++) {
		const struct op *op = history_at(play_history(p), i);
		transfers += op->status == OP_OK && op->node == from && op->key == to && op_is(op, "transfer");
	}
	for (const struct deposit *d = branches_of(p)->epoch.deposits; d; d = d->older)
		deposits += d->sent->src == from && d->sent->dst == to;
	if (deposits != transfers)
		FAIL_AS(p, &split_deposit, .nodes = lane_bit(from), .n = { transfers, deposits },
			.text = { play_node_name(p, from), play_node_name(p, to) },
			.claims = { CLAIM_NEVER(from, play_text(p, "sent %lld deposits, not %lld", (long long)deposits,
				(long long)transfers)) });
}

static int64_t deposited(struct play *p, int from, int to)
{
	int64_t sum = 0;
	for (const struct deposit *d = branches_of(p)->epoch.deposits; d; d = d->older)
		sum += d->sent->src == from && d->sent->dst == to ? d->amount : 0;
	return sum;
}

static void need_deposits(struct play *p, int from, int to)
{
	int64_t acknowledged = transferred(p, from, to, UINT64_MAX);
	for (int ms = 0; deposited(p, from, to) < acknowledged && ms < PATIENCE_MS; ms += RETRY_MS)
		play_for(p, RETRY_MS);
	if (deposited(p, from, to) != acknowledged)
		FAIL_AS(p, &no_deposit, .nodes = lane_bit(from), .n = { acknowledged, deposited(p, from, to) },
			.text = { play_node_name(p, from), play_node_name(p, to) },
			.claims = { CLAIM_NEVER(from, play_text(p, "sent %lld, not %lld", (long long)deposited(p, from, to),
				(long long)acknowledged)) });
	need_one_deposit_each(p, from, to);
}

/* The event that the wording of a wrong balance has as {b}: the node's last restore, or the only deposit since. */
static uint64_t cause_of_balance(struct play *p, int node, const struct wording *words)
{
	uint64_t restored = 0, deposit = 0, deposits = 0;
	FOR_EVENTS(e, p, 0, EVENT_REPLY, "restore_ok")
		restored = e->src == node ? e->seq : restored;
	FOR_EVENTS(e, p, restored, EVENT_RECV, "deposit")
		if (e->dst == node)
			deposit = deposits++ ? 0 : e->seq;
	return words == &stale_deposit ? deposit : words == &wrong_restore ? restored : 0;
}

static void need_balance(struct play *p, int node, int64_t expected, const struct wording *words, int64_t id)
{
	for (int ms = 0;; ms += RETRY_MS) {
		const struct op *op = ask(p, node, "{\"type\":\"balance\"}", 0, 0);
		if (json_get_int(play_answer(p, op), "balance", -1) == expected)
			return;
		if (ms >= PATIENCE_MS / 5)
			FAIL_AS(p, words, .at = { op->return_seq, cause_of_balance(p, node, words) }, .n = { expected, id },
				.text = { say_answer(p, op), say_balance(p, op) });
		play_for(p, RETRY_MS);
	}
}

static int64_t arrived(struct play *p, int node)
{
	int64_t sum = 0;
	for (const struct deposit *d = branches_of(p)->epoch.deposits; d; d = d->older)
		sum += d->sent->dst == node && d->arrived ? d->amount : 0;
	return sum;
}

void branches_spend_all(struct play *p, int from, int to)
{
	int64_t incoming = transferred(p, ANY_NODE, from, UINT64_MAX);
	for (int ms = 0; arrived(p, from) < incoming && ms < PATIENCE_MS; ms += RETRY_MS)
		play_for(p, RETRY_MS);
	int64_t balance = branches_of(p)->epoch.opening[from] - transferred(p, from, ANY_NODE, UINT64_MAX) + incoming;
	need_balance(p, from, balance, &held_back, 0);
	const struct op *op = ask(p, from, transfer_body(p, to, balance + 1), to, balance + 1);
	if (op->status == OP_OK)
		FAIL_AS(p, &overdrawn, .at = { op->return_seq }, .n = { balance + 1, balance }, .text = { say_answer(p, op) });
	op = balance > 0 ? ask(p, from, transfer_body(p, to, balance), to, balance) : NULL;
	if (op && op->status != OP_OK)
		FAIL_AS(p, &refused, .at = { op->return_seq }, .n = { balance, balance }, .text = { say_answer(p, op) },
			.hint = "does {a} compare the amount with its current balance, "
				"including the deposits that it has received?");
}

static bool is_drained(struct play *p, void *)
{
	return branches_of(p)->in_flight <= 0;
}

void branches_drain(struct play *p)
{
	play_for(p, 0);
	play_until(p, is_drained, NULL, PATIENCE_MS);
}

static void audit_money(struct play *p)
{
	const struct branches *b = branches_of(p);
	for (size_t i = b->first_op; i < history_count(play_history(p)); i++) {
		const struct op *op = history_at(play_history(p), i);
		if (op_counts(op))
			need_reply(p, op);
	}
	for (size_t i = b->first_op; i < history_count(play_history(p)); i++)
		if (op_is(history_at(play_history(p), i), "transfer"))
			check_funds(p, history_at(play_history(p), i));
	for (int from = 0; from < play_nodes(p); from++)
		for (int to = 0; to < play_nodes(p); to++)
			need_deposits(p, from, to);
	branches_drain(p);
	for (int i = 0; i < play_nodes(p); i++)
		need_balance(p, i, b->epoch.opening[i] - transferred(p, i, ANY_NODE, UINT64_MAX) +
			transferred(p, ANY_NODE, i, UINT64_MAX), &wrong_balance, 0);
	for (size_t i = b->first_op; i < history_count(play_history(p)); i++)
		if (op_is(history_at(play_history(p), i), "balance"))
			check_balance(p, history_at(play_history(p), i));
}

/* --- snapshots --- */

static void need_complete(struct play *p, const struct snapshot *s, int node)
{
	for (int ms = 0;; ms += RETRY_MS) {
		const struct op *op = ask(p, node, body_with_id(p, "collect", s->id), s->id, 0);
		if (op->status == OP_OK)
			return;
		if (ms >= PATIENCE_MS)
			snapshot_fail_incomplete(p, s, op);
		play_for(p, RETRY_MS);
	}
}

void branches_audit(struct play *p)
{
	struct branches *b = branches_of(p);
	play_calm(p);
	play_workload_wait(p);
	audit_money(p);
	for (const struct snapshot *s = b->epoch.snapshots; s; s = s->older) {
		for (int i = 0; i < play_nodes(p); i++)
			need_complete(p, s, i);
		if (b->audited_n < AUDITED_MAX)
			b->audited[b->audited_n++] = s;
	}
	branches_drain(p);
	for (size_t i = b->first_op; i < history_count(play_history(p)); i++) {
		const struct op *op = history_at(play_history(p), i);
		struct snapshot *s = op->status == OP_OK && op_is(op, "collect") ? snapshot_find(&b->epoch, op->key) : NULL;
		if (s)
			need_consistent_cut(&b->epoch, p, s, op);
	}
}

const struct snapshot *branches_any_snapshot(struct play *p)
{
	const struct branches *b = branches_of(p);
	return b->audited_n ? b->audited[rng_below(play_rng(p), b->audited_n)] : NULL;
}

const struct snapshot *branches_audited(struct play *p, int64_t id)
{
	const struct branches *b = branches_of(p);
	size_t i = 0;
	while (i < b->audited_n && b->audited[i]->id != id)
		i++;
	assert(i < b->audited_n);
	return b->audited[i];
}

/* --- restoring --- */

void branches_abandon(struct play *p)
{
	struct branches *b = branches_of(p);
	if (!b->abandoned)
		b->first_abandoned = history_count(play_history(p));
	b->abandoned = true;
}

/* How many markers of the snapshot that this request began had reached the node before a place in the trace. */
static int markers_received(struct play *p, const struct op *snapshot, int node, uint64_t before)
{
	const struct trace *t = play_trace(p);
	int count = 0;
	for (uint64_t seq = snapshot->call_seq; seq < before; seq++) {
		const struct event *e = trace_at(t, seq);
		count += e->kind == EVENT_RECV && e->dst == node && slice_is(trace_type_name(t, e->type), "marker") &&
			field_int_or(trace_body(t, e), "id", -1) == snapshot->key;
	}
	return count;
}

/* The requests from first_abandoned to `end` were rolled back by restores that had ended at the place `restored`. */
static void need_discarded(struct play *p, size_t end, uint64_t restored)
{
	for (size_t i = branches_of(p)->first_abandoned; i < end; i++) {
		const struct op *snapshot = history_at(play_history(p), i);
		for (int node = 0; node < play_nodes(p) && op_is(snapshot, "snapshot"); node++) {
			const struct op *op = ask(p, node, body_with_id(p, "collect", snapshot->key), snapshot->key, 0);
			if (op->status == OP_OK && markers_received(p, snapshot, node, restored) < play_nodes(p) - 1)
				FAIL_AS(p, &stale_marker, .at = { op->return_seq, cause_of_balance(p, node, &wrong_restore) },
					.n = { snapshot->key },
					.text = { say_answer(p, op) });
		}
	}
}

/* An empty list may be left out. */
static bool is_same_part(struct play *p, const json_t *x, const json_t *y)
{
	for (int from = 0; from < play_nodes(p); from++) {
		const json_t *xs = json_get(json_get(x, "channels"), play_node_name(p, from));
		const json_t *ys = json_get(json_get(y, "channels"), play_node_name(p, from));
		if (json_array_size(xs) != json_array_size(ys))
			return false;
		for (size_t i = 0; i < json_array_size(xs); i++) {
			int64_t before, after;
			if (!json_whole(json_array_get(xs, i), &before) || !json_whole(json_array_get(ys, i), &after) ||
				before != after)
				return false;
		}
	}
	return json_get_int(x, "balance", 0) == json_get_int(y, "balance", 0);
}

/* A node need not serve collect for a snapshot of an earlier epoch. If it does, its part must be the same. */
static void need_unchanged(struct play *p, int node, const struct snapshot *s)
{
	const struct op *before = s->collected[node], *op = ask(p, node, body_with_id(p, "collect", s->id), s->id, 0);
	if (before && op->status == OP_OK && !is_same_part(p, play_answer(p, before), play_answer(p, op)))
		FAIL_AS(p, &changed, .at = { before->return_seq, op->return_seq }, .n = { s->id },
			.text = { play_quote(p, before->answer), say_answer(p, op) });
}

static void restore_node(struct play *p, int node, const struct snapshot *s)
{
	const struct op *op = ask_restore(p, node, s->id, branches_of(p)->restores);
	if (has_error(op, NO_SUCH_SNAPSHOT))
		FAIL_AS(p, &lost_snapshot, .at = { op->return_seq, s->collected[node] ? s->collected[node]->return_seq : 0 },
			.n = { s->id }, .text = { say_answer(p, op) });
	play_need_answer(p, op);
	need_balance(p, node, s->restored[node], &wrong_restore, s->id);
}

static void begin_epoch(struct play *p, const struct snapshot *s)
{
	struct branches *b = branches_of(p);
	b->epoch = (struct epoch){ 0 };
	memcpy(b->epoch.opening, s->restored, sizeof s->restored);
	b->first_op = history_count(play_history(p));
	b->abandoned = false;
}

void branches_restore_early(struct play *p, const struct snapshot *s)
{
	branches_abandon(p);
	branches_of(p)->restores++;
	for (int i = 0; i < play_nodes(p); i++)
		restore_node(p, i, s);
}

static bool has_sent_deposits(struct play *p, void *)
{
	return branches_of(p)->unsent <= 0;
}

void branches_restore(struct play *p, lane_set crashed, const struct snapshot *s, bool records)
{
	struct branches *b = branches_of(p);
	branches_abandon(p);
	if (b->unsent > 0) /* the trace cannot tell a deposit that leaves after the restore from one of the new epoch */
		play_until(p, has_sent_deposits, NULL, PATIENCE_MS);
	b->unsent = 0;
	scene_kill(p, crashed);
	scene_start(p, crashed);
	branches_restore_early(p, s);
	size_t end = history_count(play_history(p));
	uint64_t restored = trace_count(play_trace(p));
	if (records) {
		begin_epoch(p, s);
		b->epoch.has_stale_messages = true;
		int64_t id = new_id(b);
		for (int i = 0; i < play_nodes(p); i++)
			branches_snapshot(p, i, id);
	}
	play_calm(p);
	branches_drain(p);
	for (int i = 0; i < play_nodes(p); i++)
		need_balance(p, i, s->restored[i], &stale_deposit, s->id);
	need_discarded(p, end, restored);
	for (int i = 0; i < play_nodes(p); i++)
		need_unchanged(p, i, s);
	if (!records)
		begin_epoch(p, s);
}
