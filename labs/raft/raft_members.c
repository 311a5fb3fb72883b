/* raft_members.c - changes of the members, one server at a time (Ongaro's thesis, chapter 4). */
#include "kit.h"
#include "parts/raft_suspects.h"
#include "raft_steps.h"
#include "situation.h"
#include "swarm.h"
#include "wording.h"

enum { CHANGE_MS = 10000, RETRY_MS = 500 };

static const struct wording
	odd_members = { "Reply format: reconfigure_ok lists the new members", SOURCE_GUIDE ", part 5",
		"\"members\" lists {x}", "{b} replied {y}",
		"does {b} build its reply from the configuration that it has just committed?", .kind = FINDING_OTHER,
		.lesson_rule = RULE_COMPLETED_CHANGES, .subject = SUBJECT("request", "reconfigure", 'a'),
		.claims = { CLAIM_WRONG('b', "listed other members") } },
	unchanged = { "Liveness: a membership change commits", THESIS,
		"reconfigure_ok within {0} s, since all members are up and connected", "{x}. Final state: {y}",
		"does the leader use the new configuration as soon as it appends it, and does it initialize next_index for a "
		"new member?", .kind = FINDING_LIVENESS,
		.lesson_rule = RULE_COMPLETED_CHANGES, .subject = SUBJECT("request", "reconfigure", 'a'),
		.claims = { CLAIM_WRONG('a', "did not complete it"), CLAIM('b', "refused it") } },
	impatient = { "Membership: only members start elections", THESIS,
		"{a} stays a follower until it is added, since \"members\" in the config does not list it",
		"it became a candidate in term {0}",
		"when its election timer fires, does {a} check that it is a member?", .kind = FINDING_OTHER,
		.lesson_rule = RULE_ONLY_MEMBERS, .subject = SUBJECT("node", "{a}", 0),
		.claims = { CLAIM_WRONG('a', "sought votes as a non-member") } },
	stays = { "Membership: a removed leader steps down", "Ongaro's thesis (2014), section 4.2.2",
		"{a} steps down once its own removal is committed",
		"it still reports being leader of term {1}, {0} s after reconfigure_ok",
		"check what {a} does after it commits the entry that removes it", .kind = FINDING_OTHER,
		.lesson_rule = RULE_REMOVED_LEADERS, .subject = SUBJECT("term", "{1}", 0),
		.claims = { CLAIM_WRONG('a', "still leads it") } },
	second_change = { "Membership: one change at a time", THESIS,
		"error 11, because the first change is still uncommitted. Two concurrent changes could produce majorities that "
		"do not overlap",
		"{b} received {x} and replied {y}",
		"before accepting a change, does {b} check that the previous one is committed?", .kind = FINDING_SAFETY,
		.lesson_rule = RULE_ONE_CHANGE, .subject = SUBJECT("request", "reconfigure", 'a'),
		.claims = { CLAIM_WRONG('b', "accepted a second change") } },
	early_change = { "Membership: a new leader commits in its own term before any change", THESIS
		"; the author's note to raft-dev of 10 July 2015",
		"error 11. The new leader {b} reaches only one of three peers, so it had committed nothing in its term when "
			"it was asked. An earlier leader's change may still be pending",
		"{b} received {x} and replied {y}",
		"before accepting a change, does {b} check that the entry at its commit index is from the current term?",
		.kind = FINDING_SAFETY, .lesson_rule = RULE_OWN_TERM_FIRST, .subject = SUBJECT("request", "reconfigure", 'a'),
		.claims = { CLAIM_WRONG('b', "accepted it too early") } },
	few_members = { "Quorum: a minority commits nothing", THESIS,
		"no reconfigure_ok, since the leader and the one peer it reaches are only two of four members",
		"{b} received {x} and replied {y}",
		"which configuration does {b} use to count a majority while the change is uncommitted?", .kind = FINDING_SAFETY,
		.lesson_rule = RULE_MAJORITIES, .subject = SUBJECT("request", "reconfigure", 'a'),
		.claims = { CLAIM_WRONG('b', "acknowledged it") } };

bool raft_op_has_ended(struct play *p, void *op)
{
	(void)p;
	return ((const struct op *)op)->status != OP_PENDING;
}

static struct op *send_change(struct play *p, int leader, const char *what, int node, int64_t timeout_ms)
{
	return play_send_body(p, -1, leader, slice_of(play_text(p, "{\"type\":\"reconfigure\",\"%s\":\"%s\"}", what,
		play_node_name(p, node))), timeout_ms);
}

static void need_reply(struct play *p, const struct op *op, int rule, const char *because)
{
	static const struct wording silent = { "Error codes: a change that is not allowed gets error 11",
		SOURCE_GUIDE ", part 5", "error 11, because {x}", "{a} received {y}, and {z}",
		"does {a} reply with error 11 when it refuses a change? Has it accepted this one?", .kind = FINDING_OTHER,
		.lesson_rule = RULE_COMPLETED_CHANGES, .subject = SUBJECT("request", "reconfigure", 'a'),
		.claims = { CLAIM_WRONG('a', "did not refuse it") } };
	if (op->status == OP_OK || (op->answer.n && op->code == ERROR_UNAVAILABLE) || play_is_partial(p) ||
		!play_supports(p, EXACT_TIME, "the check that a refusal is sent"))
		return;
	const char *reply = op->answer.n ? play_text(p, "replied with error %lld", (long long)op->code) :
		"did not reply in time";
	FAIL_AS(p, &silent, .at = { op->call_seq, op->return_seq }, .text = { because, play_quote(p, op->request), reply },
		.lesson_rule = rule);
}

/* For a node that still refuses a change; otherwise NULL. */
static const char *refusal_hint(struct play *p, const struct op *op)
{
	if (op->status != OP_FAILED || op->code != ERROR_UNAVAILABLE || raft_node(p, op->node)->role != RAFT_LEADER)
		return NULL;
	return play_text(p, "%s leads, and still refuses. Which of its conditions for error 11 holds, and is the state behind "
		"it up to date?%s", play_node_name(p, op->node),
		raft_snapshot_hint(p, op->node, op->return_seq, "both the latest and the committed configuration"));
}

/* Asks the leader until it is done. It may refuse as long as it has committed nothing in its own term. */
static void need_change(struct play *p, const char *what, int node, lane_set after)
{
	struct raft_world *w = raft_world(p);
	int64_t until = play_now(p) + CHANGE_MS * NS_PER_MS;
	struct op *op = NULL;
	while (!op || op->status != OP_OK) {
		op = send_change(p, raft_need_leader(p), what, node, CHANGE_MS);
		play_until(p, raft_op_has_ended, op, CHANGE_MS);
		if (op->status == OP_FAILED && op->code == ERROR_NOT_SUPPORTED)
			play_need_answer(p, op);
		if (op->status == OP_PENDING || (op->status != OP_OK && play_now(p) > until))
			FAIL_AS(p, &unchanged, .at = { op->call_seq, op->return_seq }, .n = { CHANGE_MS / 1000 }, .nodes = w->members,
				.text = { say_answer(p, op), raft_stories(p, w->members | lane_bit(op->node)) },
				.hint = refusal_hint(p, op));
		if (op->status == OP_OK)
			break;
		play_for(p, 50);
		raft_need_commits(p, 1, 0);
	}
	if (raft_names(p, json_get(play_answer(p, op), "members")) != after)
		FAIL_AS(p, &odd_members, .at = { op->call_seq, op->return_seq },
			.text = { say_nodes(p, after), play_quote(p, op->answer) });
	w->members = after;
}

void raft_add(struct play *p, lane_set set, int64_t n)
{
	(void)n;
	need_change(p, "add", lane_first(set), raft_world(p)->members | set);
}

/* After a storm, any of these may be members already. Until all are, the leader may be any node. */
void raft_add_all(struct play *p, lane_set nodes)
{
	int64_t until = play_now(p) + (CHANGE_MS + swarm_recovery_ms(p)) * NS_PER_MS;
	while (nodes) {
		int leader = raft_leader(&raft_world(p)->raft, p);
		const struct op *op = send_change(p, leader >= 0 ? leader : 0, "add", lane_first(nodes), RETRY_MS);
		play_wait(p, op);
		if (op->status == OP_OK)
			nodes &= nodes - 1;
		else if (op->code == ERROR_NOT_SUPPORTED)
			play_need_answer(p, op);
		else if (play_now(p) > until)
			FAIL_AS(p, &unchanged, .at = { op->call_seq, op->return_seq }, .n = { CHANGE_MS / 1000 },
				.text = { say_answer(p, op), raft_stories(p, scene_all(p)) }, .hint = refusal_hint(p, op));
		else if (leader >= 0) /* a leader without a no-op entry needs a command before it accepts a change */
			play_wait(p, play_send_body(p, -1, leader, raft_propose_body(p, 0), RETRY_MS));
		play_for(p, 50);
	}
	raft_world(p)->members = scene_all(p);
}

void raft_remove(struct play *p, lane_set set, int64_t n)
{
	(void)n;
	need_change(p, "remove", lane_first(set), raft_world(p)->members & ~set);
}

/* The leader is asked, because a follower may refuse a request without looking at it. So may a leader that has not
 * committed an entry yet. */
void raft_malformed_change(struct play *p, lane_set set, int64_t n)
{
	static const struct wording accepted = { "Input validation: a reconfigure that names no node is rejected",
		SOURCE_GUIDE ", part 5", "error 12 in reply to {x}", "{y}",
		"does your reconfigure handler check that add or remove is the name of a node, and reply with the error?",
		.kind = FINDING_OTHER,
		.lesson_rule = RULE_MALFORMED_CHANGES, .subject = SUBJECT("request", "reconfigure", 'a') };
	static const char *const requests[] = { "{\"type\":\"reconfigure\"}", "{\"type\":\"reconfigure\",\"add\":7}",
		"{\"type\":\"reconfigure\",\"add\":\"n99\"}" };
	(void)set, (void)n;
	for (size_t i = 0; i < ARRAY_LEN(requests); i++) {
		const struct op *op = play_ask(p, raft_need_leader(p), "%s", requests[i]);
		if (op->code == ERROR_NOT_SUPPORTED)
			play_need_answer(p, op);
		bool may_refuse = !play_time_is_exact(p) || i + 1 == ARRAY_LEN(requests); /* n99 can never catch up */
		if (op->code != ERROR_MALFORMED && (op->code != ERROR_UNAVAILABLE || !may_refuse))
			FAIL_AS(p, &accepted, .at = { op->call_seq, op->return_seq }, .text = { requests[i], say_answer(p, op) },
				.claims = { CLAIM_WRONG(op->return_seq ? op->return_seq : op->call_seq, "gave no error 12") });
	}
	int leader = raft_need_leader(p), follower = (leader + 1) % play_nodes(p);
	const struct op *op = send_change(p, follower, "add", leader, CHANGE_MS);
	play_wait(p, op);
	need_reply(p, op, RULE_COMPLETED_CHANGES,
		"the node is a follower; or reconfigure_ok, if it forwards the request");
}

/* Nodes that are no members yet wait: they do not stand for election. */
void raft_outsiders(struct play *p, lane_set set, int64_t n)
{
	(void)set, (void)n;
	for (lane_set rest = scene_all(p) & ~raft_world(p)->members; rest; rest &= rest - 1) {
		const struct raft_node *node = raft_node(p, lane_first(rest));
		if (node->candidacies)
			FAIL_AS(p, &impatient, .at = { node->state_seq }, .n = { node->first_candidate });
	}
}

static bool leads_no_more(struct play *p, void *node)
{
	return raft_node(p, *(int *)node)->role != RAFT_LEADER;
}

/* Who was removed; perhaps another one led by then, and removed it. */
void raft_steps_down(struct play *p, lane_set removed, int64_t limit_ms)
{
	int node = lane_first(removed);
	if (!play_until(p, leads_no_more, &node, limit_ms))
		FAIL_AS(p, &stays, .at = { raft_node(p, node)->state_seq }, .n = { limit_ms / 1000, raft_node(p, node)->term });
}

/* The one that leads, and reaches too few, is to remove the other one. */
void raft_early_change(struct play *p, lane_set set, int64_t timeout_ms)
{
	enum { SETTLE_MS = 20 };
	if (!play_time_is_exact(p)) { /* the leader may commit before the partition is in force */
		play_for(p, 1); /* on docker, this lasts until then */
		play_for(p, SETTLE_MS);
	}
	lane_set here = set & scene_here(p), away = set & ~here;
	const struct applied *log = &raft_world(p)->raft.log;
	/* A node with threads may have reported its election so late that the partition came after its first commit. */
	bool is_early = here && away &&
		(play_steps_are_exact(p) || log->entry[log->entries].term < raft_node(p, lane_first(here))->term);
	play_sometimes(p, is_early && raft_node(p, lane_first(here))->role == RAFT_LEADER,
		"a new leader is asked for a change before it has committed an entry");
	if (!is_early || play_is_partial(p))
		return;
	bool leads = raft_node(p, lane_first(here))->role == RAFT_LEADER;
	struct op *op = send_change(p, lane_first(here), "remove", lane_first(away), timeout_ms);
	play_until(p, raft_op_has_ended, op, timeout_ms);
	if (op->status == OP_OK)
		FAIL_AS(p, &early_change, .at = { op->call_seq, op->return_seq },
			.text = { play_quote(p, op->request), play_quote(p, op->answer) });
	if (leads)
		need_reply(p, op, RULE_OWN_TERM_FIRST, "the leader has not committed an entry in its own term");
}

/* A leader that reaches none of the old members but itself wants to add two. */
void raft_two_changes(struct play *p, lane_set set, int64_t n)
{
	int leader = lane_first(set);
	(void)n;
	if (play_is_partial(p))
		return; /* with the others in reach, both changes may be committed, one after the other */
	const struct op *first = send_change(p, leader, "add", 3, 30000);
	play_for(p, 200);
	bool is_busy = first->status == OP_PENDING && raft_node(p, leader)->role == RAFT_LEADER;
	const struct op *second = send_change(p, leader, "add", 4, 30000);
	play_for(p, 600);
	const struct op *done = second->status == OP_OK ? second : first;
	if (done->status == OP_OK)
		FAIL_AS(p, done == second ? &second_change : &few_members, .at = { done->call_seq, done->return_seq },
			.text = { play_quote(p, done->request), play_quote(p, done->answer) });
	if (is_busy)
		need_reply(p, second, RULE_ONE_CHANGE, "the previous change is not committed");
}

/* An isolated leader is asked twice to remove a node. The second request would change nothing in its log. */
void raft_repeated_removal(struct play *p, lane_set node, int64_t n)
{
	static const struct wording uncommitted = { "Correct replies: reconfigure_ok follows the commit", THESIS,
		"no reconfigure_ok, since the leader reaches no other member", "{b} received {x} twice, and replied {y}",
		"does {b} check that no change is pending before it acknowledges a request that changes nothing? A change that is "
		"only in the log may still be overwritten", .kind = FINDING_SAFETY,
		.lesson_rule = RULE_COMPLETED_CHANGES, .subject = SUBJECT("request", "reconfigure", 'a'),
		.claims = { CLAIM_WRONG('b', "acknowledged it alone") } };
	int leader = raft_need_leader(p);
	(void)n;
	scene_alone(p, scene_all(p));
	const struct op *op = NULL;
	for (int i = 0; i < 2 && !play_is_partial(p); i++) {
		op = send_change(p, leader, "remove", lane_first(node), CHANGE_MS);
		play_for(p, 30);
	}
	if (op && op->status == OP_OK)
		FAIL_AS(p, &uncommitted, .at = { op->call_seq, op->return_seq },
			.text = { play_quote(p, op->request), play_quote(p, op->answer) });
	play_heal(p);
}

/* The leader of two members appends its own removal, and restarts before the other has it. The other needs its vote and
 * has the shorter log, so only the removed node can win. The test ends there: it demands nothing of a single member. */
void raft_pending_removal(struct play *p, lane_set set, int64_t ms)
{
	int leader = raft_need_leader(p);
	(void)set;
	scene_alone(p, scene_all(p));
	if (play_is_partial(p))
		return;
	send_change(p, leader, "remove", leader, CHANGE_MS);
	play_for(p, ms);
	scene_restart(p, lane_bit(leader));
	if (play_is_partial(p))
		play_unknown(p, "with a fault omitted, the members are not known");
	raft_world(p)->leaving = lane_bit(leader);
	play_heal(p);
	raft_need_leader(p);
}

void raft_begin_removal(struct play *p, lane_set node, int64_t n)
{
	struct raft_world *w = raft_world(p);
	(void)n;
	w->removal.node = lane_first(node);
	w->removal.op = send_change(p, raft_need_leader(p), "remove", w->removal.node, CHANGE_MS);
}

/* Of four members, only the leader and the witness can have the removal. If it was acknowledged, they were a majority,
 * so these nodes use a configuration as soon as it is in the log. The leader then crashes, and the witness must win
 * with two votes. A design that commits under the old majority, as etcd does, only has to finish the change. */
void raft_end_removal(struct play *p, lane_set witness, int64_t n)
{
	struct raft_world *w = raft_world(p);
	lane_set removed = lane_bit(w->removal.node);
	(void)n;
	if (!play_sometimes(p, w->removal.op->status == OP_OK, "a removal commits with two of the four previous members")) {
		play_heal(p);
		raft_remove(p, removed, 0);
		return;
	}
	w->members &= ~removed;
	play_kill(p, w->removal.op->node);
	play_heal(p);
	w->witness = witness;
	raft_need_commits(p, 1, 0);
	w->witness = 0;
}

/* A leader that nobody hears wants to add n4. */
void raft_lost_change(struct play *p, lane_set leader, int64_t ms)
{
	if (play_is_partial(p))
		return;
	send_change(p, lane_first(leader), "add", 3, 30000);
	raft_world(p)->folded = leader;
	play_for(p, ms);
}

/* The leader of three restarts with its own removal uncommitted, and that entry is overwritten. It must then win with
 * two votes. An addition would not do, because a leader may wait for the new member before it appends the entry. */
void raft_overwritten_after_restart(struct play *p)
{
	enum { APPEND_MS = 20 };
	struct raft_world *w = raft_world(p);
	int node = raft_need_leader(p);
	scene_alone(p, lane_bit(node));
	if (play_is_partial(p))
		return;
	send_change(p, node, "remove", node, RETRY_MS);
	play_for(p, APPEND_MS);
	scene_restart(p, lane_bit(node));
	raft_need_commits(p, 1, 0);
	play_heal(p);
	raft_need_applied(p, CAUGHT_UP_MS);
	int behind = play_one(p, w->members & ~lane_bit(node) & ~lane_bit(raft_need_leader(p)));
	scene_alone(p, lane_bit(behind));
	w->at_stake.rule = RULE_MAJORITIES;
	w->at_stake.hint = play_text(p, "%s restarted with its own uncommitted removal in its log, and that entry was "
		"overwritten. Does it undo a change that it has loaded from disk?", play_node_name(p, node));
	raft_need_commits(p, 1, 0);
	scene_star(p, node, lane_bit(behind));
	raft_need_commits(p, 1, 0);
	w->at_stake.rule = 0;
	w->at_stake.hint = NULL;
}

/* The node has missed the addition of all others that are up, and they need it for a majority. */
void raft_commit_with_uninformed(struct play *p, lane_set node, int64_t commands)
{
	struct raft_world *w = raft_world(p);
	w->at_stake.rule = RULE_UNKNOWN_SENDERS;
	w->at_stake.hint = play_text(p, "%s was cut off while %s were added. Does it vote for, and follow, nodes that are "
		"not in its own configuration?", say_nodes(p, node), say_nodes(p, raft_company(p) & ~node));
	raft_need_commits(p, (int)commands, 0);
	w->at_stake.rule = 0;
	w->at_stake.hint = NULL;
}

/* A leader that lets n4 catch up first must not accept a removal meanwhile. It then reaches only n4, and both crash for
 * good, so that neither change can commit. */
void raft_delayed_change(struct play *p, lane_set set, int64_t n)
{
	enum { NEWCOMER = 3 };
	struct raft_world *w = raft_world(p);
	int leader = raft_need_leader(p);
	(void)set, (void)n;
	scene_alone(p, scene_all(p));
	scene_start(p, lane_bit(NEWCOMER));
	if (play_is_partial(p))
		return;
	send_change(p, leader, "add", NEWCOMER, 30000);
	send_change(p, leader, "remove", lane_first(w->members & ~lane_bit(leader)), 30000);
	play_for(p, 20);
	scene_star(p, leader, lane_bit(NEWCOMER));
	play_for(p, 400);
	scene_kill(p, lane_bit(leader) | lane_bit(NEWCOMER));
	if (play_is_partial(p))
		play_unknown(p, "with a fault omitted, the members are not known");
	w->members &= ~lane_bit(leader);
}
