/* replication_live.c - the live checks of each mode, for a user who is both the client and the operator. */
#include "field.h"
#include "kit.h"
#include "query.h"
#include "replication.h"
#include "sessions.h"

static bool is_async(struct play *p) { return repl_has_mode(p, "async"); }
static bool is_sync(struct play *p) { return repl_has_mode(p, "sync"); }
static bool is_chain(struct play *p) { return repl_has_mode(p, "chain"); }

static const char *say_write(struct play *p, const struct op *write)
{
	return play_text(p, "the value %lld for the key %lld", (long long)field_int_or(write->request, "value", 0),
		(long long)field_int_or(write->request, "key", 0));
}

/* A request with a token continues the session of the last reply that had this token. */
static void take_async_request(struct play *p, struct op *op)
{
	bool has_token = field_value(op->request, "token").s != NULL;
	for (size_t i = history_count(play_history(p)); has_token && !op->before && i-- > 0;) {
		struct op *earlier = history_at(play_history(p), i);
		if (earlier->status == OP_OK && !op_is(earlier, "failover") &&
			fields_same(earlier->answer, op->request, "token"))
			op->before = earlier;
	}
	op->key = field_int_or(op->request, "key", 0);
	op->value = field_int_or(op->request, "value", 0);
}

static void take_request(struct play *p, struct op *op)
{
	struct store *s = repl_store(p);
	if (repl_is_write(op) && live_index_of(p, say_write(p, op)) < s->writes)
		s->repeats_value = true;
	else if (repl_is_write(op))
		s->writes++;
	else if (op_is(op, "failover") && is_chain(p))
		live_exclude(p, op, "the chain was reconfigured, and the checker follows only a test's own changes");
	else if (op_is(op, "failover"))
		s->epoch = field_int_or(op->request, "epoch", 0);
}

static const char *why_not_one_leader(struct play *p)
{
	FOR_OPS(op, p, NULL)
		if (op_counts(op) && op->status != OP_FAILED && (op_is(op, "failover") || (repl_is_write(op) && op->node != 0)))
			return "asynchronous replication assumes that n1 stays the only leader";
	return NULL;
}

/* Rule 21. n1 leads the epoch 1. */
static const char *why_epochs_clash(struct play *p)
{
	FOR_OPS(op, p, "failover") {
		bool is_used = field_int_or(op->request, "epoch", 0) <= 1;
		FOR_OPS(other, p, "failover")
			is_used |= other != op && other->status != OP_FAILED && fields_same(op->request, other->request, "epoch");
		if (is_used && op->status != OP_FAILED)
			return "the lesson assumes that each failover has a new epoch";
	}
	return NULL;
}

const struct live_check repl_live_checks[] = {
	{ "validity, linearizability at n1, monotonic reads, session guarantees", .part = "async", .applies = is_async,
		.request = take_async_request, .ended = sessions_live_ended,
		.judge = repl_check_safety, .broken_assumption = why_not_one_leader, .key = "key" },
	{ "linearizability, majority commit, fencing", .part = "failover", .applies = is_sync,
		.request = take_request, .judge = repl_check_safety, .broken_assumption = why_epochs_clash, .key = "key" },
	{ "linearizability, commit at the tail", .part = "chain", .applies = is_chain,
		.request = take_request, .judge = repl_check_safety, .key = "key" },
	{ 0 },
};
