
#include "carried.h"
#include "copies.h"
#include "field.h"
#include "kit.h"
#include "loops.h"
#include "op_claims.h"
#include "query.h"
#include "replication.h"
#include "scene.h"
#include "sessions.h"
#include "suspects.h"

enum { NOT_THE_LEADER = 11 };

static bool succeeded(const struct op *op, const char *type)
{
	return op->status == OP_OK && op_is(op, type);
}

/* --- mode async --- */

static bool is_local_read(const struct op *op)
{
	return succeeded(op, "read") && !json_member(op->request, "token").s;
}

static bool same_key(const struct op *a, const struct op *b)
{
	return fields_same(a->request, b->request, "key");
}

/* The write whose value a read returned; NULL if there is none. */
static const struct op *source_of(const struct history *h, const struct op *read)
{
	struct slice value = json_member(read->answer, "value");
	for (size_t i = 0; value.s && i < history_count(h); i++) {
		const struct op *write = history_at(h, i);
		if (op_counts(write) && op_is(write, "write") && write->status != OP_FAILED && same_key(write, read) &&
			json_same(json_member(write->request, "value"), value))
			return write;
	}
	return NULL;
}

static bool is_older(const struct op *write, const struct op *other)
{
	return other && (!write || (write->status == OP_OK && write->return_seq < other->call_seq));
}

/* The next message since the earlier read that brought the old value without the newer one; 0: none. */
static uint64_t old_arrival(struct play *p, const struct op *earlier, const struct op *read, uint64_t after)
{
	int64_t value = repl_value_in(p, read->answer);
	const struct event *e = NULL;
	while (value != LIN_NIL && (e = next_carrying(p, EVENT_RECV, value, (e ? e->seq : after) + 1, read->return_seq,
		ANY_LANE, lane_bit(read->node))))
		if (!text_holds_number(trace_body(play_trace(p), e), repl_value_in(p, earlier->answer)))
			return e->seq;
	return 0;
}

static const char *why_going_back(struct play *p, bool restarted, uint64_t arrival)
{
	if (restarted)
		return "does this node save each entry before it serves it, and load its log in init?";
	if (arrival)
		return hint_diagnosis(p, arrival, 0, "a message with the old value arrived in between. Does the node skip the "
			"entries that it has? A late message must neither shorten its log nor be appended again");
	return "what did this node do to its log between the two reads? Does this node apply writes in the leader's order? "
		"Can an old or duplicated message shorten its log?";
}

[[noreturn]] static void fail_going_back(struct play *p, const struct op *earlier, const struct op *read)
{
	uint64_t kill = blamed_crash(p, lane_bit(read->node), earlier->return_seq, read->return_seq);
	uint64_t arrival = old_arrival(p, earlier, read, earlier->return_seq);
	struct finding f = { .rule = "monotonic reads: a node never goes back to an older value",
		.expected = play_text(p, "%s or a newer value for key %s", play_quote(p, json_member(earlier->answer, "value")),
			play_quote(p, json_member(read->request, "key"))), .kind = FINDING_SAFETY,
		.seen = play_text(p, "%s; %s, %s", repl_say_read(p, earlier), kill ? "after a restart" : "later",
			repl_say_read(p, read)),
		.hint = why_going_back(p, kill && !arrival, arrival), .evidence = { kill },
		.lesson_rule = kill ? RULE_DURABILITY : RULE_NO_GOING_BACK,
		.subject = subject_in_request(p, read, "key"),
		.claims = { claim_result(p, earlier, "value"), CLAIM(kill, "crashed"), claim_wrong_result(p, read, "value") } };
	for (; arrival; arrival = old_arrival(p, earlier, read, arrival))
		finding_add_claim(&f, (struct finding_claim)CLAIM(arrival, "got the old value again"));
	play_fail_ops(p, OPS(earlier, read), f);
}

void need_no_going_back(struct play *p)
{
	const struct history *h = play_history(p);
	const struct op **source = (const struct op **)arena_zero(play_arena(p), (history_count(h) + 1) * sizeof *source);
	for (size_t i = 0; i < history_count(h); i++) {
		const struct op *read = history_at(h, i);
		if (!is_local_read(read) || session_read_is_ambiguous(p, read))
			continue;
		source[i] = source_of(h, read);
		if (!source[i] && field_value(read->answer, "value").s)
			continue; /* need_sessions reports a value that no client wrote */
		for (size_t k = i; k-- > 0;) {
			const struct op *earlier = history_at(h, k);
			if (earlier->node == read->node && earlier->return_seq < read->call_seq && is_older(source[i], source[k]) &&
				same_key(earlier, read))
				fail_going_back(p, earlier, read);
		}
	}
}

/* --- mode sync --- */

void need_refused_by_follower(struct play *p, const struct op *op)
{
	if (op->status != OP_FAILED || op->code != NOT_THE_LEADER)
		FAIL_OPS(p, OPS(op), .rule = "only the leader serves requests in mode sync", .kind = FINDING_SAFETY,
			.expected = play_text(p, "error 11 in answer to %s, because %s has never been the leader", op->f,
				play_node_name(p, op->node)),
			.seen = say_answer(p, op),
			.hint = "does a node check that it is the leader before it handles a read or a write?"
				IF_RESTART(" Which role does it take after a restart?"),
			.lesson_rule = RULE_FOLLOWERS_REFUSE);
}

static bool may_have_led(const struct history *h, const struct op *request)
{
	FOR_HISTORY_OPS(op, h)
		if (op->node == request->node && op_is(op, "failover") && op->call_seq < request->return_seq)
			return true;
	return request->node == 0;
}

void need_followers_refuse(struct play *p)
{
	const struct history *h = play_history(p);
	FOR_OPS(op, p, NULL)
		if ((succeeded(op, "read") || succeeded(op, "write")) && !may_have_led(h, op))
			need_refused_by_follower(p, op);
}

const char *say_acknowledged(struct play *p, const struct op *op)
{
	return play_text(p, "%s acknowledged the %s at %s", play_node_name(p, op->node), op->f, say_time(p, op->return_ns));
}

static int64_t epoch_of(struct play *p, const struct op *failover)
{
	return json_get_int(play_json(p, failover->request), "epoch", 0);
}

static void need_newest_epoch(struct play *p, const struct op *failover)
{
	for (size_t i = 0; history_at(play_history(p), i) != failover; i++) {
		const struct op *op = history_at(play_history(p), i);
		if (succeeded(op, "failover") && op->return_seq < failover->call_seq && epoch_of(p, op) > epoch_of(p, failover))
			FAIL_OPS(p, OPS(op, failover), .rule = "fencing: an old epoch never replaces a newer one",
				.kind = FINDING_SAFETY, .expected = play_text(p,
					"an error or no reply to the failover with epoch %lld, because %s already led epoch %lld",
					(long long)epoch_of(p, failover), play_node_name(p, op->node), (long long)epoch_of(p, op)),
				.seen = say_acknowledged(p, failover),
				.hint = "how did the others answer this node's old epoch, and which answers did it count? Does every "
					"node compare a request's epoch with the highest that it has seen"
					IF_CRASH(", and keep that on disk") "? Does this node count a rejection toward its majority?",
				.lesson_rule = RULE_OLD_EPOCHS, .subject = subject_in_request(p, failover, "epoch"),
				.claims = { CLAIM(op->return_seq, play_text(p, "began epoch %lld", (long long)epoch_of(p, op))),
					CLAIM_WRONG(failover->return_seq, "began this older epoch") });
	}
}

void need_fenced_failovers(struct play *p)
{
	int least = (play_nodes(p) + 1) / 2;
	FOR_OPS(op, p, NULL) {
		if (!succeeded(op, "failover"))
			continue;
		need_newest_epoch(p, op);
		lane_set fenced = possible_copies(p, op);
		if (lane_set_count(fenced) < least)
			FAIL_OPS(p, OPS(op), .rule = "fencing: a new leader first fences a majority", .kind = FINDING_SAFETY,
				.expected = play_text(p, "failover_ok only after a majority of the %d nodes has accepted epoch %lld",
					play_nodes(p), (long long)epoch_of(p, op)),
				.seen = play_text(p, "%s, when only %s could have confirmed the epoch", say_acknowledged(p, op),
					say_nodes(p, fenced)),
				.hint = "which replies does the new leader count? Each node counts once, and only in this failover."
					IF_DELAY(" Did it count a duplicate, or a delayed reply from an earlier epoch?"),
				.lesson_rule = RULE_FENCING, .subject = subject_in_request(p, op, "epoch"),
					.claims = { CLAIM_WRONG(op->return_seq,
					play_text(p, "began it with %d of %d nodes", lane_set_count(fenced), play_nodes(p))) });
	}
}
