/* replication_safety.c - the safety properties of each mode. */
#include "field.h"
#include "op_claims.h"
#include "replication.h"

#include "copies.h"
#include "kit.h"
#include "query.h"
#include "scene.h"
#include "sessions.h"

bool repl_is_write(const struct op *op)
{
	return op_is(op, "write");
}

int64_t repl_value_in(struct play *p, struct slice body)
{
	return json_get_int(play_json(p, body), "value", LIN_NIL);
}

const char *repl_say_read(struct play *p, const struct op *read)
{
	struct slice value = field_value(read->answer, "value");
	return play_text(p, "%s returned %s at %s", play_node_name(p, read->node), value.s ? play_quote(p, value) : "null",
		say_time(p, read->return_ns));
}

/* In mode async, only the leader's operations are linearizable. */
static bool is_linearized(struct play *p, const struct op *op)
{
	return op->node == 0 || !repl_has_mode(p, "async");
}

static bool was_read(struct play *p, const struct op *write)
{
	FOR_OPS(op, p, NULL) {
		struct slice value = op->status == OP_OK && op_is(op, "read") ? json_member(op->answer, "value") : SLICE_NONE;
		if (value.s && is_linearized(p, op) && json_same(value, json_member(write->request, "value")))
			return true;
	}
	return false;
}

/* A write without a reply that no read returned might as well have failed. Leaving it out keeps the search small. */
static bool take(struct play *p, const struct op *op, struct lin_op *out)
{
	if (!is_linearized(p, op))
		return false;
	out->f = repl_is_write(op) ? LIN_WRITE : LIN_READ;
	out->key = json_get_int(play_json(p, op->request), "key", 0);
	if (repl_is_write(op)) {
		out->value = repl_value_in(p, op->request);
		return op->status == OP_OK || (op->code != ERROR_NO_KEY && was_read(p, op));
	}
	bool has_result = op->status == OP_OK || op->code == ERROR_NO_KEY; /* that error means the same as null */
	if (!has_result || !op_is(op, "read"))
		return false;
	out->result = repl_value_in(p, op->answer);
	return true;
}

/* Each acknowledged write has reached `least` nodes, among them all of `required`, and word of that has come back. */
static void need_copies(struct play *p, int least, lane_set required, struct finding finding)
{
	FOR_OPS(op, p, NULL) {
		if (op->status != OP_OK || !repl_is_write(op))
			continue;
		lane_set copies = possible_copies(p, op);
		if (lane_set_count(copies) >= least && !(required & ~copies))
			continue;
		finding.seen = play_text(p, "%s, when only %s could have confirmed a copy", say_answer(p, op),
			say_nodes(p, copies));
		finding.subject = subject_in_request(p, op, "value");
		finding_add_claim(&finding, (struct finding_claim)CLAIM_WRONG(op->return_seq, "acknowledged it"));
		for (lane_set rest = (required ? required : scene_all(p)) & ~copies; rest; rest &= rest - 1)
			finding_add_claim(&finding, (struct finding_claim){ .node = lane_first(rest),
				.says = play_text(p, "had not confirmed it to %s", play_node_name(p, op->node)) });
		play_fail_ops(p, OPS(op), finding);
	}
}

/* A user may write a value twice. Then only need_order, which finds the same violations, can follow the reads. */
static void need_written_values(struct play *p)
{
	if (!repl_store(p)->repeats_value)
		need_sessions(p, &(struct sessions){ .write = "write", .read = "read" });
}

static void check_async(struct play *p)
{
	bool has_tokens = play_is_live(p) || play_test(p)->part->each == repl_keep_token;
	need_no_going_back(p);
	need_sessions(p, &(struct sessions){ .write = "write", .read = "read",
		.guarantees = has_tokens ? READ_YOUR_WRITES | MONOTONIC_READS : MONOTONIC_READS,
		.read_your_writes_hint = "compare the token in the read with the log of the node that answered. Does the token "
			"cover the write, and did the node wait until it had caught up?",
		.monotonic_reads_hint = has_tokens ?
			"follow this client's token from reply to reply. Does it cover everything that the client has read?" :
			"one node went back to an older value. Does it apply writes in the leader's order?" });
	need_order(p, &(struct object){ .take = take, .model = &lin_map, .refusal = ERROR_NO_KEY,
		.hint = "the leader has every write. Does its read return the latest one for the key?" });
}

static void check_sync(struct play *p)
{
	int majority = play_nodes(p) / 2 + 1;
	need_copies(p, majority, 0, (struct finding){ .kind = FINDING_SAFETY,
		.rule = "synchronous replication: an acknowledged write is stored on a majority",
		.expected = play_text(p, "write_ok only after word that %d of the %d nodes have stored the write", majority,
			play_nodes(p)),
		.hint = "which acknowledgements does the leader count? Each follower counts once, "
			"for the current epoch only",
		.lesson_rule = RULE_MAJORITY_COMMIT });
	need_written_values(p);
	need_order(p, &(struct object){ .take = take, .model = &lin_map, .refusal = ERROR_NO_KEY,
		.hint = repl_store(p)->epoch == 1 ? "does a read reflect exactly the entries that are committed?" :
			"did a leader answer a read from entries that were not committed, or after it had been replaced?" });
}

static void check_chain(struct play *p)
{
	need_copies(p, 1, repl_store(p)->chain, (struct finding){ .kind = FINDING_SAFETY,
		.rule = "chain replication: an acknowledged write has reached the tail",
		.expected = play_text(p, "write_ok only after word that %s have stored the write",
			say_nodes(p, repl_store(p)->chain)),
		.hint = "where does an acknowledgement start? A node may pass one on only after its successor has sent it",
		.lesson_rule = RULE_COMMIT_AT_TAIL });
	need_written_values(p);
	need_order(p, &(struct object){ .take = take, .model = &lin_map, .refusal = ERROR_NO_KEY,
		.hint = "which node's log did the read use? Only the tail knows that an entry is committed."
			IF_LOSS(" What does a node reply if the tail does not answer?") });
}

/* The last failover that had completed when the request was sent, or NULL. */
static const struct op *failover_before(struct play *p, const struct op *request)
{
	const struct op *failover = NULL, *op;
	for (size_t i = 0; (op = history_at(play_history(p), i)) != request; i++)
		if (op_is(op, "failover") && op->status == OP_OK && op->return_seq < request->call_seq)
			failover = op;
	return failover;
}

/* The request went to a node that another had replaced, and that the operator had not promoted again. */
static bool went_to_old_leader(struct play *p, const struct op *request)
{
	const struct op *failover = failover_before(p, request);
	for (size_t i = 0; failover && i < history_count(play_history(p)); i++) {
		const struct op *op = history_at(play_history(p), i);
		if (op_is(op, "failover") && op->node == request->node && op->call_seq >= failover->call_seq &&
			op->call_seq < request->return_seq)
			return false;
	}
	return failover != NULL;
}

/* Reports a read that missed a write, if a failover explains it. Other causes are left to need_order. */
static void blame_failover(struct play *p, const struct op *write, const struct op *read)
{
	bool old_writer = went_to_old_leader(p, write), old_reader = went_to_old_leader(p, read);
	const struct op *failover = failover_before(p, old_writer ? write : read);
	if (!failover || (!old_writer && !old_reader && failover->return_seq < write->call_seq))
		return;
	struct finding_claim acknowledged = claim_write(p, write, "value"), result = claim_result(p, read, "value");
	acknowledged.is_wrong = old_writer;
	result.is_wrong = !old_writer;
	FAIL_OPS(p, OPS(write, failover, read),
		.rule = old_writer || old_reader ? "fencing: a replaced leader completes no requests" :
			"linearizability: a read after a failover reflects every acknowledged write", .kind = FINDING_SAFETY,
		.expected = play_text(p,
			"a read of key %s returns %lld or a newer value, because %s acknowledged that write at %s",
			play_quote(p, json_member(write->request, "key")), (long long)repl_value_in(p, write->request),
			play_node_name(p, write->node), say_time(p, write->return_ns)),
		.seen = play_text(p, "%s became the leader at %s; %s", play_node_name(p, failover->node),
			say_time(p, failover->return_ns), repl_say_read(p, read)),
		.hint = old_writer || old_reader ? repl_why_unfenced(p, failover, old_writer ? write : read) :
			repl_why_lost(p, write, failover),
		.lesson_rule = old_writer || old_reader ? RULE_FENCING : RULE_NO_LOST_WRITES,
		.subject = subject_in_request(p, write, "key"),
		.claims = { acknowledged, CLAIM(failover->return_seq, "became the leader"), result });
}

/* Finds a read whose value had been overwritten by an acknowledged write before the read was sent. */
static void check_failovers(struct play *p)
{
	const struct history *h = play_history(p);
	for (size_t r = 0; r < history_count(h); r++) {
		const struct op *read = history_at(h, r), *source = NULL;
		if (read->status != OP_OK || !op_is(read, "read"))
			continue;
		struct slice key = json_member(read->request, "key"), value = field_value(read->answer, "value");
		bool is_empty = !value.s;
		for (size_t w = 0; w < r; w++) {
			const struct op *write = history_at(h, w);
			if (write->status != OP_OK || !repl_is_write(write) || !slice_eq(json_member(write->request, "key"), key))
				continue;
			if (write->return_seq < read->call_seq && (is_empty || (source && source->return_seq < write->call_seq)))
				blame_failover(p, write, read);
			if (!is_empty && json_same(json_member(write->request, "value"), value))
				source = write;
		}
	}
}

void repl_check_safety(struct play *p)
{
	if (repl_has_mode(p, "async")) {
		check_async(p);
	} else if (repl_has_mode(p, "sync")) {
		need_followers_refuse(p);
		need_fenced_failovers(p);
		if (!repl_store(p)->repeats_value)
			check_failovers(p);
		check_sync(p);
	} else {
		check_chain(p);
	}
}
