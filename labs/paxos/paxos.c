/* paxos.c - single-decree Paxos, and a key-value store on Multi-Paxos.
 *
 * paxos_rules.c checks the protocol's rules on every message, so the tests only have to create the situations
 * in which a rule matters. The store has the interface of raft-kv, and the same clients and checker (kv.h). */
#include "calls.h"
#include "costs.h"
#include "field.h"
#include "hint_conditions.h"
#include "kit.h"
#include "kv_benchmark.h"
#include "kv_findings.h"
#include "kv_live.h"
#include "kv_retries.h"
#include "kv_checks.h"
#include "kv_crowd.h"
#include "kv_leader_faults.h"
#include "kv_shortcuts.h"
#include "kv_store_words.h"
#include "kv_workload.h"
#include "parts/boundary_crashes.h"
#include "parts/pictures.h"
#include "paxos.h"
#include "phase.h"
#include "query.h"
#include "situation.h"
#include "storm.h"
#include "suspects.h"
#include "swarm.h"
#include "stored_data.h"
#include "weather.h"
#include "wording.h"

enum {
	DECIDE_MS = 10000, /* a proposer that can reach a majority replies within this time */
	REJECT_MS = 300,   /* an acceptor may reject a request by ignoring it */
	STORM_MS = 1500,
	LONG_VALUE_DIGITS = 300
};

static const struct call calls[] = {
	{ "propose {value:text}", "propose_ok {value:text}", "returns the value chosen in slot 0, which may be another "
		"client's", NULL, CALL_WRITES },
	{ "read {key:any session:text seq:int}", "read_ok {value:any}", "returns the value of a key", "20: no such key",
		CALL_READS },
	{ "write {key:any value:any session:text seq:int}", "write_ok {}", "sets the value of a key", NULL,
		CALL_WRITES | CALL_FIRST },
	{ "cas {key:any from:any to:any session:text seq:int}", "cas_ok {}", "sets the value to `to` if it equals `from`",
		"20: no such key; 22: the value differs from `from`", CALL_WRITES, .example = "from=$value to=+" },
	{ 0 },
};

struct state {
	struct paxos paxos;
	lane_set proposer;        /* the one that crashes in both phases */
	const struct op *waiting; /* a propose that outlasts the storm, or a phase; or NULL */
	int near, far;            /* the acceptors that hold the votes of ballots 300 and 200 */
};

static struct paxos *paxos_of(struct play *p)
{
	return &PLAY_STATE(p, struct state)->paxos;
}

static void watch(struct play *p, const struct event *e)
{
	paxos_watch(paxos_of(p), p, e);
}

/* Messages of this type from one set of nodes to another wait until the next heal. */
static void hold_messages(struct play *p, const char *type, lane_set from, lane_set to)
{
	struct fault late = { .kind = FAULT_LATE, .from = from, .to = to, .mean_ns = DECIDE_MS * NS_PER_MS };
	snprintf(late.type, sizeof late.type, "%s", type);
	play_fault(p, late);
}

static bool has_sent_accept(struct play *p, void *before)
{
	return paxos_of(p)->accepts > *(const uint64_t *)before;
}

static bool wait_for_accept(struct play *p, int64_t limit_ms)
{
	uint64_t before = paxos_of(p)->accepts;
	return play_until(p, has_sent_accept, &before, limit_ms);
}

/* --- the grader as a proposer --- */

/* Sends an accept for the decree, or a prepare if there is no value. */
static const struct op *send_to_acceptor(struct play *p, int node, int64_t ballot, const char *value,
	int64_t timeout_ms)
{
	const char *body = value ?
		play_text(p, "{\"type\":\"accept\",\"ballot\":%lld,\"slot\":0,\"value\":\"%s\"}", (long long)ballot, value) :
		play_text(p, "{\"type\":\"prepare\",\"ballot\":%lld,\"slot\":0}", (long long)ballot);
	return play_send_body(p, -1, node, slice_of(body), timeout_ms);
}

static const struct op *ask_acceptor(struct play *p, int node, int64_t ballot, const char *value, int64_t timeout_ms)
{
	const struct op *op = send_to_acceptor(p, node, ballot, value, timeout_ms);
	play_wait(p, op);
	return op;
}

/* A node that elects a leader on its own may have promised a higher ballot than the grader's. */
static void need_granted(struct play *p, int64_t ballot, const char *value)
{
	static const struct wording refused = { "Progress: an acceptor grants a ballot that is not below its promise",
		PAXOS_PAPER "2.2", "{x}_ok for ballot {0}, since {a} has seen no higher ballot",
		"{y}", "check the comparison with the promised ballot. An accept may have that same ballot, or a higher one",
		.kind = FINDING_OTHER, .lesson_rule = RULE_GRANTING, .subject = SUBJECT("ballot", "{0}", 'a'),
		.claims = { CLAIM_WRONG('b', "refused it") } };
	const struct op *op = ask_acceptor(p, 0, ballot, value, DECIDE_MS);
	if (op->status == OP_OK || paxos_of(p)->top_ballot > ballot)
		return;
	if (op->code != ERROR_PRECONDITION)
		play_need_answer(p, op);
	FAIL_AS(p, &refused, .at = { op->call_seq, op->return_seq }, .n = { ballot }, .text = { op->f,
		play_text(p, "%s rejected the %s", play_node_name(p, op->node), op->f) });
}

static void need_no_promise(struct play *p, int64_t ballot, int64_t promised)
{
	static const struct wording granted = { "Promise: an acceptor promises only increasing ballots",
		PAXOS_PAPER "2.2", "{a} rejects ballot {0}, because it has promised ballot {1}",
		"{x}", "does {a} remember the highest ballot that it has promised, and compare each prepare with it?",
		.kind = FINDING_SAFETY, .lesson_rule = RULE_INCREASING_PROMISES, .subject = SUBJECT("ballot", "{0}", 'a'),
		.claims = { CLAIM_WRONG('b', "promised it after {1}") } };
	const struct op *op = ask_acceptor(p, 0, ballot, NULL, REJECT_MS);
	if (op->status == OP_OK)
		FAIL_AS(p, &granted, .at = { op->call_seq, op->return_seq }, .n = { ballot, promised },
			.text = { play_text(p, "%s sent prepare_ok for it", play_node_name(p, op->node)) });
}

/* The rules in paxos_rules.c decide whether the acceptor may accept this. */
static void offer(struct play *p, int64_t ballot, const char *value)
{
	ask_acceptor(p, 0, ballot, value, REJECT_MS);
}

static void play_promise(struct play *p)
{
	need_granted(p, 2000, NULL);
	need_no_promise(p, 1000, 2000);
	need_granted(p, 10000, NULL);
	need_no_promise(p, 3000, 10000);
}

static void play_accept(struct play *p)
{
	need_granted(p, 2000, NULL);
	offer(p, 1000, "fig");
	need_granted(p, 2000, "apple");
	need_granted(p, 4000, NULL);
	offer(p, 3000, "pear");
	need_granted(p, 6000, "plum"); /* this acceptor missed the prepare */
	offer(p, 5000, "lime");
	need_granted(p, 7000, NULL);
	need_granted(p, 9000, "plum");
	ask_acceptor(p, 0, 8000, NULL, REJECT_MS);
	need_granted(p, 10000, "");
	need_granted(p, 11000, NULL);
}

static void play_acceptor_restart(struct play *p)
{
	need_granted(p, 2000, NULL);
	scene_restart(p, lane_bit(0));
	offer(p, 1000, "fig");
	need_granted(p, 4000, "apple");
	scene_restart(p, lane_bit(0));
	offer(p, 3000, "pear");
	need_granted(p, 5000, NULL);
	scene_restart(p, lane_bit(0)); /* the promise is now above the vote */
	offer(p, 4500, "lime");
	ask_acceptor(p, 0, 4600, NULL, REJECT_MS);
	need_granted(p, 5000, "apple"); /* only the vote's ballot changes */
	scene_restart(p, lane_bit(0));
	need_granted(p, 6000, NULL);
}

/* The reply counts as unsent, so the acceptor may report its old vote or the new one, but no mixture of them. */
static void tear_vote(struct play *p)
{
	play_watch_saves(p, lane_bit(0));
	need_granted(p, 7000, "plum");
	bool voted = ask_acceptor(p, 0, 8000, "pear", REJECT_MS)->status == OP_OK;
	scene_kill(p, lane_bit(0));
	if (voted && !play_is_partial(p) && play_tear(p, 0))
		paxos_retract_vote(paxos_of(p), 0, 8000);
	scene_start(p, lane_bit(0));
	need_granted(p, 9000, NULL);
}

/* n2 has had no request yet, so its first vote creates its files. Each request has a higher ballot than the last. */
enum { UNUSED_ACCEPTOR = 1 };

static int64_t next_ballot(struct play *p)
{
	return 10000 + 100 * (int64_t)history_count(play_history(p));
}

static const struct op *begin_vote(struct play *p, int64_t round)
{
	return send_to_acceptor(p, UNUSED_ACCEPTOR, next_ballot(p), round % 2 ? "fig" : "lime", REJECT_MS);
}

static void ask_for_report(struct play *p, int64_t)
{
	ask_acceptor(p, UNUSED_ACCEPTOR, next_ballot(p), NULL, REJECT_MS);
}

static void vote_again(struct play *p, int64_t)
{
	ask_acceptor(p, UNUSED_ACCEPTOR, next_ballot(p), "apple", REJECT_MS);
}

static void crash_in_first_vote(struct play *p)
{
	sweep_crashes(p, &(struct crash_sweep){ .node = UNUSED_ACCEPTOR, .begin = begin_vote, .verify = ask_for_report,
		.write = vote_again });
}

/* --- one decree --- */

/* In some storms, the first values are strings that look like no value. In others, all are long. */
static const char *propose_body(struct play *p, size_t n)
{
	static const char *const fruit[] = { "apple", "cherry", "grape", "lemon", "mango", "peach", "quince" };
	static const char *const awkward[] = { "", "null", "0", "\\\"" };
	if (n < ARRAY_LEN(awkward) && swarm_option(p, "awkward values"))
		return play_text(p, "{\"type\":\"propose\",\"value\":\"%s\"}",
			awkward[(n + play_seed(p)) % ARRAY_LEN(awkward)]);
	int digits = swarm_option(p, "long values") ? LONG_VALUE_DIGITS : 1;
	return play_text(p, "{\"type\":\"propose\",\"value\":\"%s-%0*zu\"}", fruit[n % ARRAY_LEN(fruit)], digits, n + 1);
}

static const struct op *propose(struct play *p, int node, int64_t timeout_ms)
{
	return play_send_body(p, -1, node, slice_of(propose_body(p, history_count(play_history(p)))), timeout_ms);
}

static void need_decision(struct play *p, const struct op *op)
{
	enum { MANY_PREPARES = 40 }; /* per node */
	static const struct wording undecided = { "Liveness: a proposer that reaches a majority learns a value",
		PAXOS_PAPER "2.4", "propose_ok from {a} within {0} s",
		"no reply. The nodes sent {1} prepare and {2} accept messages, and the highest ballot was {3}",
		"why does the last ballot of {a} lead to no reply? Does it " IF_LOSS("resend lost messages, ") "retry with a "
		"higher ballot after a rejection, and reply to every waiting client? Can other work restart or replace its "
		"timer?", .kind = FINDING_LIVENESS,
		.lesson_rule = RULE_TERMINATION, .subject = SUBJECT("request", "propose", 'a'),
		.claims = { CLAIM_WRONG('a', "never answered it") } };
	play_wait(p, op);
	const struct paxos *x = paxos_of(p);
	if (op->answer.n) {
		play_need_answer(p, op);
		need_keys(p, op);
		return;
	}
	bool livelock = x->prepares > MANY_PREPARES * (uint64_t)play_nodes(p) && x->accepts > (uint64_t)play_nodes(p) * 10;
	FAIL_AS(p, &undecided, .at = { op->call_seq },
		.n = { (play_now(p) - op->call_ns) / NS_PER_S, (int64_t)x->prepares, (int64_t)x->accepts, x->top_ballot },
		.hint = livelock ? "is this a livelock, in which proposers keep preempting each other? Does a rejected "
			"proposer back off for a random time that grows with each attempt?" : NULL,
		.lesson_rule = livelock ? RULE_NO_LIVELOCK : RULE_TERMINATION);
}

static void need_queued_decision(struct play *p, const struct op *answered, const struct op *op)
{
	static const struct wording forgotten = { "Liveness: a proposer answers every waiting client",
		SOURCE_GUIDE ", part 2", "propose_ok for the request that {a} received at {@a}",
		"no reply, although {b} answered another client at {@b}",
		"many clients were waiting at {a}. Does it keep every one of them until the value is chosen?",
		.kind = FINDING_LIVENESS, .lesson_rule = RULE_TERMINATION, .subject = SUBJECT("request", "propose", 'a'),
		.claims = { CLAIM_WRONG('a', "never answered it"), CLAIM('b', "answered another") } };
	play_wait(p, op);
	if (!op->answer.n)
		FAIL_AS(p, &forgotten, .at = { op->call_seq, answered->return_seq });
	need_decision(p, op);
}

static void propose_concurrently(struct play *p, lane_set nodes)
{
	const struct op *ops[NODES_MAX];
	size_t n = 0;
	for (; nodes; nodes &= nodes - 1)
		ops[n++] = propose(p, lane_first(nodes), DECIDE_MS + swarm_recovery_ms(p));
	for (size_t i = 0; i < n; i++)
		need_decision(p, ops[i]);
}

static void propose_in_turn(struct play *p)
{
	int first = play_one(p, scene_all(p));
	for (int i = 0; i < play_nodes(p); i++)
		need_decision(p, propose(p, (first + i) % play_nodes(p), DECIDE_MS));
}

static void play_one_proposer(struct play *p)
{
	int node = play_one(p, scene_all(p));
	const struct op *first = propose(p, node, DECIDE_MS), *second = propose(p, node, DECIDE_MS);
	need_decision(p, first);
	need_decision(p, second);
	propose_in_turn(p);
}

/* Acts as a proposer that completes phase 1, and crashes after its accept has reached one acceptor. */
static bool leave_proposal(struct play *p, int acceptor, lane_set others, int64_t ballot, const char *value)
{
	for (lane_set quorum = others | lane_bit(acceptor); quorum; quorum &= quorum - 1)
		if (ask_acceptor(p, lane_first(quorum), ballot, NULL, REJECT_MS)->status != OP_OK)
			return false;
	return ask_acceptor(p, acceptor, ballot, value, REJECT_MS)->status == OP_OK;
}

struct awaited_reply {
	uint64_t since;
	lane_set acceptor;
	const char *type;
};

static bool has_replied(struct play *p, void *arg)
{
	const struct awaited_reply *a = arg;
	return message_since(p, a->since, EVENT_SEND, a->type, a->acceptor, scene_all(p));
}

/* Overtakes a ballot while this acceptor's promise is in flight, so the proposer must adopt the same vote again. */
static void preempt(struct play *p, int acceptor, lane_set up)
{
	struct awaited_reply promise = { trace_count(play_trace(p)), lane_bit(acceptor), "prepare_ok" };
	if (!play_until(p, has_replied, &promise, DECIDE_MS) || paxos_of(p)->top_ballot > INT32_MAX)
		return;
	for (int64_t ballot = (paxos_of(p)->top_ballot / 100 + 1) * 100; up; up &= up - 1)
		send_to_acceptor(p, lane_first(up), ballot, NULL, REJECT_MS);
}

/* Three acceptors hold three values. The right one is neither the first nor the last to reach the proposer, and it
 * does not sort first or last. */
static void play_adopt(struct play *p)
{
	lane_set down = play_some(p, scene_all(p), 2), up = scene_all(p) & ~down;
	int proposer = play_one(p, up), near = play_one(p, up & ~lane_bit(proposer));
	int far = lane_first(up & ~lane_bit(proposer) & ~lane_bit(near));
	int accepted = leave_proposal(p, proposer, down, 100, "fig");
	accepted += leave_proposal(p, far, down, 200, "plum");
	accepted += leave_proposal(p, near, down, 300, "lime");
	play_sometimes(p, accepted == 3, "three acceptors have accepted three different values");
	scene_kill(p, down);
	play_latency(p, lane_bit(near), lane_bit(proposer), 10, 0, DIST_CONSTANT);
	play_latency(p, lane_bit(far), lane_bit(proposer), 20, 0, DIST_CONSTANT);
	hold_messages(p, "accept", lane_bit(proposer), up & ~lane_bit(proposer));
	struct state *s = PLAY_STATE(p, struct state);
	s->near = near;
	s->far = far;
	struct awaited_reply own_vote = { trace_count(play_trace(p)), lane_bit(proposer), "accept_ok" };
	s->waiting = propose(p, proposer, 2 * DECIDE_MS);
	preempt(p, near, up);
	if (!play_until(p, has_replied, &own_vote, DECIDE_MS))
		need_decision(p, s->waiting);
}

static bool promises_without_other_value(struct play *p, int node, int64_t ballot, const char *value)
{
	const struct op *op = ask_acceptor(p, node, ballot, NULL, REJECT_MS);
	const json_t *votes = op->status == OP_OK ? json_get(play_answer(p, op), "accepted") : NULL;
	for (size_t i = 0; i < json_array_size(votes); i++)
		if (strcmp(json_get_string(json_array_get(votes, i), "value", ""), value) != 0)
			return false;
	return op->status == OP_OK;
}

/* Acts as a proposer whose majority is `far` and the two that were down, so it adopts plum. Its accept reaches only
 * `voter`, and the promises of the other nodes do not reach it. */
static bool leave_later_vote(struct play *p, int voter, lane_set quorum)
{
	if (paxos_of(p)->top_ballot > INT32_MAX)
		return false;
	int64_t ballot = (paxos_of(p)->top_ballot / 100 + 1) * 100;
	bool may_propose = true;
	for (int node = 0; node < play_nodes(p); node++)
		if (!promises_without_other_value(p, node, ballot, "plum") && (quorum & lane_bit(node)))
			may_propose = false;
	return may_propose && ask_acceptor(p, voter, ballot, "plum", REJECT_MS)->status == OP_OK;
}

/* The proposer and `near` have voted for lime, and the proposer's other accepts are still held. The third promise for
 * its next ballot reports a later vote for plum. */
static void outnumber_latest_vote(struct play *p)
{
	const struct state *s = PLAY_STATE(p, struct state);
	lane_set proposer = lane_bit(s->waiting->node);
	lane_set down = scene_all(p) & ~proposer & ~lane_bit(s->near) & ~lane_bit(s->far);
	int voter = lane_first(down);
	play_cut_one_way(p, proposer, down);
	scene_start(p, down);
	play_sometimes(p, leave_later_vote(p, voter, down | lane_bit(s->far)),
		"two older votes for one value meet a later vote for another");
	scene_kill(p, down & ~lane_bit(voter));
	play_heal(p);
	play_latency(p, lane_bit(s->near), proposer, 10, 0, DIST_CONSTANT);
	play_latency(p, lane_bit(s->far), proposer, 20, 0, DIST_CONSTANT);
	need_decision(p, s->waiting);
	play_calm(p);
	propose_in_turn(p);
}

/* Exactly half of the acceptors reply, each of them twice: first in phase 1, and then in phase 2. Meanwhile, more
 * clients queue up at the proposer. */
static void play_quorum(struct play *p)
{
	enum { STALL_MS = 500, QUEUE = 40 };
	const struct op *queued[QUEUE];
	lane_set half = play_some(p, scene_all(p), play_nodes(p) / 2), others = scene_all(p) & ~half;
	play_duplicate(p, 100);
	play_cut_off(p, half);
	const struct op *op = propose(p, play_one(p, half), 2 * STALL_MS + DECIDE_MS);
	play_for(p, STALL_MS);
	play_heal(p);
	play_duplicate(p, 100);
	play_latency(p, half, others, 10, 0, DIST_CONSTANT);
	play_sometimes(p, wait_for_accept(p, DECIDE_MS / 2), "half of the acceptors are cut off in phase 2");
	play_cut_off(p, half);
	for (int i = 0; i < QUEUE; i++)
		queued[i] = propose(p, op->node, STALL_MS + DECIDE_MS);
	play_for(p, STALL_MS);
	play_heal(p);
	need_decision(p, op);
	for (int i = 0; i < QUEUE; i++)
		need_queued_decision(p, op, queued[i]);
	propose_in_turn(p);
}

/* With equal delays, proposers that retry immediately stay in step. */
static void play_duel(struct play *p)
{
	play_latency(p, scene_all(p), scene_all(p), 20, 0, DIST_CONSTANT);
	propose_concurrently(p, scene_all(p));
}

/* The proposer crashes in phase 1. The promises for that ballot reach it when it has just started another one. */
static void deliver_old_promises(struct play *p)
{
	lane_set proposer = PLAY_STATE(p, struct state)->proposer = play_some(p, scene_all(p), 1);
	uint64_t since = trace_count(play_trace(p));
	hold_messages(p, "prepare_ok", scene_all(p) & ~proposer, proposer);
	propose(p, lane_first(proposer), REJECT_MS);
	/* Its first ballot may be lower than one that the acceptors have promised. */
	play_until(p, has_replied, &(struct awaited_reply){ since, scene_all(p) & ~proposer, "prepare_ok" }, DECIDE_MS / 4);
	play_for(p, 30);
	play_sometimes(p, message_since(p, since, EVENT_SEND, "prepare_ok", ~proposer, proposer),
		"a proposer restarts while promises for it are in flight");
	scene_restart(p, proposer);
	play_cut_one_way(p, proposer, scene_all(p) & ~proposer);
	propose(p, lane_first(proposer), DECIDE_MS);
	play_for(p, 30);
	play_heal(p);
}

/* The proposer's next accept reaches only one other acceptor. False if it sends none. */
static bool narrow_accept(struct play *p, lane_set proposer, lane_set reached)
{
	bool sent = wait_for_accept(p, DECIDE_MS / 4);
	play_cut_one_way(p, proposer, scene_all(p) & ~proposer & ~reached);
	play_for(p, 25);
	return sent;
}

static bool has_sent_prepare(struct play *p, void *before)
{
	return paxos_of(p)->prepares > *(const uint64_t *)before;
}

/* Two ballots of one proposer each get the vote of one other acceptor, which together look like a majority of five.
 * The proposer then restarts, so that no value is chosen yet. */
static void split_votes_between_ballots(struct play *p)
{
	lane_set proposer = play_some(p, scene_all(p), 1), first = play_some(p, scene_all(p) & ~proposer, 1);
	lane_set second = play_some(p, scene_all(p) & ~proposer & ~first, 1);
	play_latency(p, scene_all(p), scene_all(p), 10, 0, DIST_CONSTANT);
	propose(p, lane_first(proposer), DECIDE_MS);
	bool goes_on = narrow_accept(p, proposer, first) && paxos_of(p)->top_ballot <= INT32_MAX;
	uint64_t prepares = paxos_of(p)->prepares;
	int64_t higher = goes_on ? (paxos_of(p)->top_ballot / 100 + 1) * 100 : 0;
	for (int node = 0; goes_on && node < play_nodes(p); node++)
		goes_on = ask_acceptor(p, node, higher, NULL, REJECT_MS)->status == OP_OK;
	if (goes_on)
		play_fault(p, (struct fault){ .kind = FAULT_UNCUT, .from = proposer, .to = scene_all(p) });
	play_sometimes(p, goes_on && play_until(p, has_sent_prepare, &prepares, DECIDE_MS / 2) &&
		narrow_accept(p, proposer, second), "a proposer gets one other vote in each of two ballots");
	scene_restart(p, proposer);
	play_for(p, 25); /* the partition drops the accepts that are still in flight */
	play_heal(p);
}

/* As deliver_old_promises, but in phase 2. An old vote and two new ones look like a majority of five. */
static void deliver_old_vote(struct play *p)
{
	lane_set proposer = PLAY_STATE(p, struct state)->proposer;
	lane_set first = play_some(p, scene_all(p) & ~proposer, 1);
	play_latency(p, scene_all(p), scene_all(p), 10, 0, DIST_CONSTANT);
	hold_messages(p, "accept_ok", first, proposer);
	uint64_t since = trace_count(play_trace(p));
	narrow_accept(p, proposer, first);
	bool voted = message_since(p, since, EVENT_SEND, "accept_ok", first, proposer);
	scene_restart(p, proposer);
	play_fault(p, (struct fault){ .kind = FAULT_UNCUT, .from = proposer, .to = scene_all(p) });
	propose(p, lane_first(proposer), DECIDE_MS);
	bool asked_again = narrow_accept(p, proposer, play_some(p, scene_all(p) & ~proposer & ~first, 1));
	play_sometimes(p, voted && asked_again, "a vote from before a proposer's restart reaches it in phase 2");
	play_heal(p);
	play_for(p, 5);
}

static void compete_with_loss(struct play *p)
{
	play_loss(p, 20);
	propose_concurrently(p, scene_all(p));
	play_heal(p);
}

static void next_proposal(struct play *p, struct op *op, struct rng *rng, struct buf *body, void *count)
{
	op->node = swarm_target(p, (int)rng_below(rng, (uint64_t)play_nodes(p)));
	buf_str(body, propose_body(p, (*(size_t *)count)++));
}

/* A proposer never gives up, so the only reply is propose_ok. */
static void check_proposal(struct play *p, struct op *op, void *)
{
	if (op->answer.n)
		need_decision(p, op);
}

/* In a storm, it is answered only once the faults have ended. */
static void propose_patiently(struct play *p, void *op)
{
	int node = play_one(p, scene_all(p));
	if (play_is_up(p, node))
		*(const struct op **)op = propose(p, node, 3 * DECIDE_MS + swarm_recovery_ms(p));
}

static void propose_during_storm(struct play *p)
{
	play_at(p, rng_between(play_rng(p), 1, STORM_MS / 2), propose_patiently, &PLAY_STATE(p, struct state)->waiting);
}

/* A new request could wake a proposer that has stalled, so the waiting one comes first. A node may forget a client
 * that has waited for long. */
static void finish_decree(struct play *p)
{
	const struct op *waiting = PLAY_STATE(p, struct state)->waiting;
	if (waiting && play_now(p) - waiting->call_ns < DECIDE_MS / 3 * NS_PER_MS &&
		!suspect_crash(p, lane_bit(waiting->node), waiting->call_seq, UINT64_MAX))
		need_decision(p, waiting);
	propose_concurrently(p, scene_all(p));
}

/* Long delays keep the decree open while the faults strike. */
static void play_decree_storm(struct play *p)
{
	play_latency(p, scene_all(p), scene_all(p), rng_between(play_rng(p), 5, 60), 0, DIST_EXPONENTIAL);
	storm_begin(p, STORM, STORM_MS, NULL);
	propose_during_storm(p);
	play_workload(p, &(struct workload){ .clients = 6, .rate = 40, .duration_ms = STORM_MS, .timeout_ms = 250,
		.next = next_proposal, .done = check_proposal, .arg = arena_zero(play_arena(p), sizeof(size_t)) });
	play_calm(p);
	play_note(p, "quiet phase: no more faults");
	finish_decree(p);
}

/* --- the log --- */

/* The leader needs no report: it is the proposer of the highest ballot that has reached phase 2. */
static int current_leader(struct play *p)
{
	const struct paxos *x = paxos_of(p);
	return x->leading_ballot && play_is_up(p, x->leader) ? x->leader : -1;
}

static lane_set leader(struct play *p)
{
	int node = current_leader(p);
	return node >= 0 ? lane_bit(node) : play_some(p, scene_all(p), 1);
}

/* Describes a node in a liveness verdict. */
static const char *describe(struct play *p, int node)
{
	const struct paxos *x = paxos_of(p);
	const char *name = play_node_name(p, node);
	int64_t gap = paxos_first_gap(x);
	if (node != current_leader(p))
		return play_text(p, "%s is %s", name, play_is_up(p, node) ? "up" : "down");
	return play_text(p, "%s leads in ballot %lld%s", name, (long long)x->leading_ballot,
		gap ? play_text(p, " and has not filled the gap at slot %lld", (long long)gap) : "");
}

/* The read returned a retried write that is in two chosen slots. */
static bool returns_second_copy(struct play *p, const struct event *reply)
{
	const struct kv *kv = kv_of(p);
	int64_t value = event_is(p, reply, "read_ok") ? field_int_or(reply->text, "value", LIN_NIL) : LIN_NIL;
	for (size_t i = 0; i < kv->n; i++)
		if (kv->ops[i]->f != LIN_READ && kv->ops[i]->value == value && kv->ops[i]->tries_n > 1)
			return paxos_is_chosen_twice(paxos_of(p), slice_of(play_text(p, "%lld", (long long)value)));
	return false;
}

static const char *why_stale(struct play *p, const struct op *answer, const struct op *, bool)
{
	const char *name = play_node_name(p, answer->node);
	const struct event *reply = trace_at(play_trace(p), answer->return_seq);
	if (returns_second_copy(p, reply))
		return play_text(p, "the old write was retried, and its value is in two chosen slots. Does %s check the "
			"session when it applies a slot? Does it send reads through the log?", name);
	if (kv_is_deposed(p, reply, "accept", "ballot"))
		return play_text(p, "%s did not know that a higher ballot had replaced it. Does it send reads through the log?",
			name);
	return play_text(p, "which values has this node applied, and in which order? Does %s apply the slots strictly in "
		"order, without skipping a gap? Does it apply only chosen values? A node's own vote for a slot may have "
		"lost", name);
}

static int narrower_rule(struct play *p, const char *property, uint64_t, const struct event *wrong)
{
	if (strcmp(property, PROPERTY_PROGRESS) == 0)
		return paxos_first_gap(paxos_of(p)) ? RULE_GAPS : 0;
	if (strcmp(property, PROPERTY_FRESH_READS) != 0 || kv_is_deposed(p, wrong, "accept", "ballot"))
		return 0;
	return returns_second_copy(p, wrong) ? RULE_EXACTLY_ONCE : RULE_LINEARIZABILITY;
}

static const char *why_stalled(struct play *p, const struct kv_op *o)
{
	for (size_t i = 0; i < o->tries_n; i++)
		if (o->tries[i]->status == OP_OK)
			return play_text(p, "%s, but a retry got no result. Does a node answer a command that it has already "
				"applied from the stored result?", say_answer(p, o->tries[i]));
	int absent = current_leader(p);
	if (absent >= 0 && !(scene_here(p) & lane_bit(absent)) &&
		!message_since(p, kv_call(o), EVENT_SEND, "prepare", scene_here(p), scene_all(p)))
		return play_text(p, "%s, the leader, is cut off, and no other node has sent prepare since this request. When "
			"does a node with a waiting client suspect the leader?", play_node_name(p, absent));
	uint64_t crash = paxos_leader_crash(p);
	if (!crash || (o->kv->answered && o->kv->answered->return_seq > crash))
		return NULL;
	return paxos_takeover_hint(p, crash, trace_count(play_trace(p)));
}

static void benchmark_commits(struct play *p, lane_set node, int64_t)
{
	uint64_t before = paxos_of(p)->prepares;
	struct counted_messages counted = { .since_ns = play_now(p), .type = "prepare" };
	kv_benchmark_commits(p, lane_first(node));
	need_few_messages(p, counted, "prepare messages per commit",
		(double)(paxos_of(p)->prepares - before) / KV_BENCHMARK_WRITES, 1,
		"does the leader run phase 1 once for all slots, and keep its ballot for later commands?");
}

/* The accepts for one write are lost, and those for the next one arrive. Neither client retries. */
static void make_gap(struct play *p, lane_set node, int64_t)
{
	enum { DELAY_MS = 2, BATCH_MS = 50 };
	for (int i = 0; i < 2; i++) {
		struct kv_client *c = kv_client_new(p, kv_of(p), node);
		struct kv_op *o = kv_write(p, c, 0);
		play_heal(p);
		play_latency(p, scene_all(p), scene_all(p), DELAY_MS, 0, DIST_CONSTANT);
		if (i == 0)
			play_cut_one_way(p, node, scene_all(p) & ~node);
		kv_try(p, o, lane_first(node));
		wait_for_accept(p, BATCH_MS);
		play_for(p, 4 * DELAY_MS);
		if (o->tries[0]->status != OP_PENDING)
			kv_take(p, o);
		kv_let_go(c, o);
	}
	play_sometimes(p, paxos_first_gap(paxos_of(p)) > 0, "the log has a gap before a chosen slot");
}

/* An isolated leader puts a write into a late slot. The others choose its retry in an earlier slot, and overwrite the
 * key. The next quorum includes the old leader, so it chooses the first copy too. Returns whether it did. */
static bool try_choosing_twice(struct play *p, lane_set old)
{
	enum { EARLIER_WRITES = 3, BATCH_MS = 50 };
	scene_alone(p, old);
	for (int i = 0; i < EARLIER_WRITES; i++) {
		struct kv_client *c = kv_client_new(p, kv_of(p), old);
		struct kv_op *o = kv_write(p, c, 1);
		kv_try(p, o, lane_first(old));
		kv_let_go(c, o);
		play_for(p, BATCH_MS);
	}
	struct kv_client *c = kv_client_new(p, kv_of(p), scene_all(p) & ~old);
	struct kv_op *o = kv_write(p, c, 0);
	kv_try(p, o, lane_first(old));
	kv_need(p, c, o);
	kv_need(p, c, kv_write(p, c, 0));
	lane_set successor = leader(p) & ~old;
	scene_alone(p, successor | play_some(p, scene_all(p) & ~old & ~successor, 1));
	kv_need_read(p, 0);
	kv_need_read(p, 0); /* the first may have had a slot before that copy */
	play_heal(p);
	return paxos_is_chosen_twice(paxos_of(p), slice_of(play_text(p, "%lld", (long long)o->value)));
}

/* Competing ballots can take the first copy's slot. A write settles who leads before the next attempt. */
static void choose_twice(struct play *p, lane_set old, int64_t)
{
	enum { ATTEMPTS = 3 };
	struct kv_client *c = kv_client_new(p, kv_of(p), scene_all(p));
	for (int i = 1; !try_choosing_twice(p, old) && i < ATTEMPTS && play_time_is_exact(p); i++, old = leader(p))
		kv_need(p, c, kv_write(p, c, 0));
}

static void read_first_at(struct play *p, lane_set node, int64_t key)
{
	struct kv_client *c = kv_client_new(p, kv_of(p), scene_here(p));
	struct kv_op *o = kv_read(p, c, key);
	kv_try(p, o, lane_first(node));
	kv_need(p, c, o);
}

/* An isolated leader votes for a value that loses its slot. It later learns the winner, and leads again. A restarted
 * node then learns the log from it, and serves a read of the winner's key. */
static void outvote(struct play *p, lane_set old, int64_t)
{
	enum { KEY = 2 };
	struct kv_client *c = kv_client_new(p, kv_of(p), old);
	struct kv_op *o = kv_write(p, c, 1);
	scene_alone(p, old);
	kv_try(p, o, lane_first(old));
	kv_let_go(c, o);
	c->nodes = scene_all(p) & ~old;
	kv_need(p, c, kv_write(p, c, KEY));
	play_heal(p);
	read_first_at(p, old, KEY);
	lane_set successor = leader(p) & ~old ? leader(p) & ~old : play_some(p, scene_all(p) & ~old, 1);
	scene_kill(p, successor);
	read_first_at(p, old, KEY);
	scene_start(p, successor);
	lane_set third = scene_all(p) & ~old & ~successor;
	scene_restart(p, third);
	read_first_at(p, third, KEY);
}

/* One node misses a long run of slots, and is then needed for a majority. After a restart of all nodes, the promises
 * must report the whole log. Each step takes many messages, so pauses keep them below the limit for one second. */
static void build_long_log(struct play *p, lane_set old, int64_t)
{
	enum { PAUSE_MS = 1000 };
	int lagging = play_one(p, scene_all(p) & ~old);
	scene_alone(p, lane_bit(lagging));
	struct kv_crowd *crowd = kv_crowd_write(p);
	play_for(p, PAUSE_MS);
	scene_alone(p, leader(p) & ~lane_bit(lagging));
	kv_crowd_check(p, crowd, lagging);
	play_for(p, PAUSE_MS);
	play_heal(p);
	play_for(p, PAUSE_MS);
	scene_restart(p, scene_all(p));
	struct kv_client *c = kv_client_new(p, kv_of(p), scene_all(p));
	struct kv_op *o = kv_read(p, c, 0);
	o->give_up_ns += KV_CROWD_CATCH_UP_MS * NS_PER_MS;
	kv_need(p, c, o);
}

static void deliver_old_log_votes(struct play *p)
{
	paxos_deliver_old_votes(paxos_of(p), p, leader(p));
}

static void outlive_log_votes(struct play *p)
{
	paxos_outlive_votes(paxos_of(p), p, leader(p));
}

static bool has_decree(struct play *p)
{
	return swarm_option(p, "decree");
}

static void storm(struct play *p, lane_set, int64_t)
{
	if (has_decree(p))
		propose_during_storm(p);
	kv_storm(p, STORM_MS, current_leader);
}

static void need_successor(struct play *p)
{
	kv_need_successor(p, scene_all(p), current_leader);
}

static const struct scene_word words[] = {
	{ .name = "leader", .set = leader }, { .name = "commits", .act = benchmark_commits },
	{ .name = "gap", .act = make_gap }, { .name = "storm", .act = storm }, { .name = "twice", .act = choose_twice },
	{ .name = "outvote", .act = outvote }, { .name = "crowd", .act = build_long_log }, { .more = kv_store_words },
};

static void begin_store(struct play *p)
{
	struct kv *kv = kv_new(p);
	kv->leader = leader;
	kv->why_slow = paxos_takeover_hint;
	kv->tell = describe;
	kv->why_old = why_stale;
	kv->narrower_rule = narrower_rule;
	kv->why_stalled = why_stalled;
	kv->sources = (struct kv_sources){ .progress = PAXOS_PAPER "3", .durability = PAXOS_PAPER "3",
		.exactly_once = SOURCE_GUIDE ", part 5", .fresh_reads = SOURCE_GUIDE ", part 4" };
}

static void play_store(struct play *p)
{
	begin_store(p);
	play_phases(p, words);
	kv_end(p);
}

static void check(struct play *p)
{
	paxos_finish(paxos_of(p), p);
	if (!kv_of(p))
		return;
	kv_need_same_results(p);
	kv_judge(p);
	kv_need_definite_errors(p);
}

static const struct part
	acceptor = { .id = "acceptor", .title = "promises and votes" },
	decree = { .id = "decree", .title = "choosing one value" },
	duel = { .id = "duel", .title = "competing proposers" },
	multi = { .id = "log", .title = "Multi-Paxos" },
	failover = { .id = "failover", .title = "a new leader" };

#define PLAY(in, function) .part = &(in), .play = (function), .check = check
#define STORE(in) PLAY(in, play_store)

static const struct test decree_storm[] = {
	{ .id = "single-decree", .title = "six clients propose values for the single decree", .nodes = 3,
		.play = play_decree_storm, .check = check, .swarm.max_nodes = 5 },
	{ 0 },
};

static const struct test tests[] = {
	{ .id = "acceptor-promise", .title = "promises only increase", .points = 3, .nodes = 3,
		PLAY(acceptor, play_promise) },
	{ .id = "acceptor-accept", .title = "votes respect promises, and are reported", .points = 7, .nodes = 3,
		PLAY(acceptor, play_accept) },
	{ .id = "acceptor-restart", .title = "promises and votes survive a crash", .points = 7, .nodes = 3,
		.part = &acceptor, .check = check, .phases = PHASES(
		{ "replies", "n1 crashes after each promise and vote", .play = play_acceptor_restart },
		{ "torn-write", "n1 crashes after the first file write of a vote", .needs = EXACT_STEPS,
			.play = tear_vote },
		{ "first-vote", "n2 crashes after each file write of its first vote", .needs = NEEDS_WRITE_CRASH,
			.play = crash_in_first_vote }) },

	{ .id = "decree-one", .title = "all clients learn the same value", .points = 7, .nodes = 3,
		PLAY(decree, play_one_proposer) },
	{ .id = "decree-adopt", .title = "three earlier values, and a preempted ballot", .points = 10, .nodes = 5,
		.part = &decree, .check = check, .phases = PHASES(
		{ "three-values", "three acceptors report three different votes", .play = play_adopt },
		{ "outnumbered", "two older votes stand against the latest one", .play = outnumber_latest_vote }) },
	{ .id = "decree-quorum", .title = "two of four nodes are no majority", .points = 7, .nodes = 4,
		PLAY(decree, play_quorum) },

	{ .id = "duel-five", .title = "five concurrent proposers", .points = 7, .nodes = 5, PLAY(duel, play_duel) },
	{ .id = "duel-crash", .title = "a proposer crashes in each phase", .points = 7, .nodes = 5, .part = &duel,
		.check = check, .phases = PHASES(
		{ "two-ballots", "a proposer gets too few votes in each of two ballots", .play = split_votes_between_ballots },
		{ "old-promises", "a proposer restarts in phase 1, and gets its old promises",
			.play = deliver_old_promises },
		{ "old-vote", "it restarts in phase 2, and gets an old vote", .play = deliver_old_vote },
		{ "lossy", "five proposers compete while 20% of messages are lost", .play = compete_with_loss },
		{ "restart", "all nodes restart, and each gets a proposal",
			.script = "restart all", .play = propose_in_turn }) },

	{ .id = "log-basic", .title = "three nodes replicate a key-value store", .points = 8, .nodes = 3, STORE(multi),
		.phases = PHASES(
		{ "operations", "every operation and error case is tried at each node", .script = "one-by-one" },
		{ "concurrent", "five clients send 40 operations", .script = "clients 5; load 40" }) },
	{ .id = "log-cost", .title = "a stable leader skips phase 1", .points = 6, .nodes = 3, .kind = TEST_EFFICIENCY,
		STORE(multi), .script = "write; commits leader" },
	{ .id = "log-garbage", .title = "malformed requests are harmless", .points = 3, .nodes = 3, .day.garbage = true,
		STORE(multi), .script = "load 10; malformed; load 10" },

	{ .id = "failover-time", .title = "the leader crashes", .points = 6, .nodes = 3, .kind = TEST_LIVENESS,
		STORE(failover), .script = "write; failover leader; read" },
	{ .id = "failover-gaps", .title = "leaders recover an incomplete log", .points = 8, .nodes = 3, STORE(failover),
		.phases = PHASES(
		{ "crash", "the leader leaves a gap, and crashes",
			.script = "write; a = leader; gap a; kill a; read; start a; write" },
		{ "survivor", "the leader leaves a gap, and survives", .script = "a = leader; gap a; for 500; read" },
		{ "restart", "all nodes restart, and clients retry completed requests",
			.script = "remember; restart all; read; write; repeat" },
		{ "decree", "each node gets a propose, beside the log", .play = propose_in_turn },
		{ "outvoted", "a leader whose vote has lost leads again", .script = "write; outvote leader" },
		{ "comeback", "a replaced leader leads again, and a lost write is retried", .needs = EXACT_TIME,
			.script = "comeback" },
		{ "long-log", "a node misses 132 sessions, and all nodes restart", .needs = EXACT_TIME,
			.script = "write; crowd leader" },
		{ "overlap", "the one node that two majorities share has a fault", .needs = NEEDS_WRITE_CRASH,
			.script = KV_PIVOTS }) },
	{ .id = "failover-partition", .title = "partitions, retries and lost messages", .points = 8, .nodes = 5,
		STORE(failover), .phases = PHASES(
		{ "isolated", "clients read from an idle, isolated leader",
			.script = "write; a = leader; alone a; write; loyal a 1; heal" },
		{ "pending", "a leader is isolated with a write, which is retried",
			.script = "write; a = leader; lose a; read; write; loyal a 1; again; read; heal" },
		{ "duplicates", "completed requests arrive again", .script = "late all; read; remember; write; repeat; read" },
		{ "two-slots", "one write is chosen in two slots", .script = "twice leader" },
		{ "values", "values are 0, negative or large, and a failed cas is retried", .script = "edges" },
		{ "lossy", "10% of messages are lost, duplicated or delayed",
			.script = "lossy 10; clients 4; load 30; heal" },
		{ "no-change", "replaced leaders get updates that would change nothing", .needs = EXACT_TIME,
			.script = "shortcuts" },
		{ "old-votes", "a leader leads again, and gets votes of its earlier ballot",
			.script = "write", .play = deliver_old_log_votes },
		{ "paused", "a paused leader gets reads before its overdue timers", .needs = EXACT_TIME,
			.script = "heal; for 300; write; pause-leader leader" },
		{ "no-retry", "the client of a replaced leader does not retry",
			.script = "heal; for 300; write; a = leader; lose a; read; for 100; heal; hear; for 1200; read" },
		{ "old-round", "a replaced leader's last round was acknowledged", .needs = EXACT_TIME,
			.script = KV_OLD_ROUNDS("leader") },
		{ "kept-votes", "a leader proposes the same slots in two ballots",
			.script = "heal; for 300; write", .play = outlive_log_votes }) },

	{ STORMS, .points = 6, .nodes = 3, .play = play_store, .check = check, .swarm = { .max_nodes = 5,
		.variants = decree_storm }, .phases = PHASES(
		{ "faults", "clients use the store during random faults", .script = "storm" },
		{ "decree", "a decree that began during the faults must finish", .when = has_decree,
			.play = finish_decree },
		{ "successor", "a bare majority serves without the leader", .when = kv_has_successor_phase,
			.play = need_successor }) },
	{ 0 },
};

static void next_live_proposal(struct play *p, struct op *op, struct rng *rng, struct buf *body, void *)
{
	next_proposal(p, op, rng, body, &(size_t){ history_count(play_history(p)) });
}

const struct lab lab_paxos = {
	.id = "paxos", .title = "consensus with Paxos and Multi-Paxos", .stage = 4, .kind = LAB_LINES, .tests = tests,
	.live_setup = LIVE_SETUP(.bench = { .nodes = "3", .max_requests = 200 }, LIVE_WORKLOADS(
		{ "acceptor decree duel", .next = next_live_proposal },
		{ KV_BENCH_WORKLOAD(kv_retry) },
		{ KV_WORKLOAD(kv_retry) }),
		LIVE_EXAMPLES({ "any write" })),
	.calls = calls, .watch = watch, .watches_startup = true,
	.picture = &kv_replicas_picture,
	.live = LIVE_CHECKS({ "agreement, the rules of acceptors and proposers, linearizability", KV_LIVE_HANDLERS,
		.restart_part = "acceptor", .begin = begin_store, .watch = watch,
		.broken_assumption = kv_live_duplicated_update }),
	.rules = LESSON_RULES(
		RULE(20, PROPERTY_LINEARIZABILITY), RULE(20, PROPERTY_ERROR_CODES), RULE(20, "no shared state"),
		RULE(29, PROPERTY_FRESH_READS), RULE(30, PROPERTY_DURABLE_WRITES), RULE(22, PROPERTY_MAJORITY_WRITES),
		RULE(31, PROPERTY_EXACTLY_ONCE), RULE(32, PROPERTY_SAME_REPLY), RULE(23, PROPERTY_DEFINITE_ERRORS),
		RULE(24, PROPERTY_PROGRESS), RULE(25, "prepare messages per commit"), RULE(26, "input validation"),
		RULE(27, "failover time"), RULE(24, "availability"), RULE_IN("acceptor", 4, "availability"),
		RULE_IN("decree", 15, "availability"), RULE_IN("duel", 15, "availability"),
		RULE_IN("storm", 15, "availability")),
};
