/* raft_torn.c - crashes between the file writes of one handler: of a snapshot and its log, or of a vote. */
#include "field.h"
#include "parts/boundary_crashes.h"
#include "parts/pivot.h"
#include "parts/raft_candidates.h"
#include "parts/write_crash.h"
#include "raft_steps.h"
#include "redelivery.h"
#include "situation.h"

/* The leader crashes in a step in which it applies an entry. Some of these steps take a snapshot. Only one follower has
 * that entry, so the restarted leader's copy is needed while that follower is cut off. */
void raft_torn_snapshots(struct play *p, lane_set, int64_t times)
{
	struct raft *r = &raft_world(p)->raft;
	for (int round = 0; round < times && raft_can_tear(p); round++) {
		for (int i = 0; i <= round % 4; i++)
			raft_need_commits(p, 1, 0);
		int leader = raft_need_leader(p), behind = play_one(p, scene_all(p) & ~lane_bit(leader));
		int64_t entries = r->log.entries;
		scene_alone(p, lane_bit(behind));
		raft_send(p, leader, COMMIT_MS);
		if (play_until(p, raft_has_more_entries, &entries, COMMIT_MS) && r->node[leader].role == RAFT_LEADER) {
			raft_tear(r, p, leader);
			scene_alone(p, scene_all(p) & ~lane_bit(leader) & ~lane_bit(behind));
			raft_need_commits(p, 1, 0);
		}
		play_heal(p);
		raft_need_applied(p, CAUGHT_UP_MS);
	}
}

struct installer {
	int node;
	int64_t applied;
};

static bool has_installed(struct play *p, void *arg)
{
	const struct installer *i = arg;
	return raft_applied(p, i->node)->snapshot > i->applied;
}

/* The node crashes in the step in which it installs the leader's snapshot, unless it also learns a new term there. */
void raft_torn_install(struct play *p, lane_set set, int64_t limit_ms)
{
	struct installer i = { lane_first(set), raft_applied(p, lane_first(set))->index };
	if (!raft_can_tear(p) || !play_until(p, has_installed, &i, limit_ms))
		return;
	uint64_t handler = trace_at(play_trace(p), raft_applied(p, i.node)->seq)->cause;
	play_for(p, 0); /* the rest of the handler's reports */
	if (raft_node(p, i.node)->term_seq < handler)
		raft_tear(&raft_world(p)->raft, p, i.node);
}

/* --- a crash after each write in turn --- */

static bool has_installed_or_crashed(struct play *p, void *arg)
{
	return has_installed(p, arg) || !play_is_up(p, ((const struct installer *)arg)->node);
}

/* A deposed leader whose log reaches beyond the new leader's snapshot gets that snapshot. False if it has not crashed,
 * because it needs fewer writes. */
static bool crash_in_installation(struct play *p, int nth)
{
	enum { UNCOMMITTED = 16, COMMITTED = 12, INSTALL_MS = 1000 };
	int node = raft_need_leader(p);
	scene_alone(p, lane_bit(node));
	for (int i = 0; i < UNCOMMITTED; i++)
		raft_send(p, node, INSTALL_MS);
	raft_need_commits(p, COMMITTED, 0);
	struct installer i = { node, raft_applied(p, node)->index };
	write_crash_arm(p, node, nth);
	play_heal(p);
	play_until(p, has_installed_or_crashed, &i, INSTALL_MS);
	bool has_crashed = write_crash_disarm(p, node);
	play_start(p, node);
	raft_need_commits(p, 1, 0);
	raft_need_applied(p, CAUGHT_UP_MS);
	return has_crashed;
}

void raft_crash_installations(struct play *p)
{
	enum { WRITES_MOST = 6 };
	int nth = 1;
	while (nth <= WRITES_MOST && crash_in_installation(p, nth))
		nth++;
}

static void commit_everywhere(struct play *p, int64_t)
{
	raft_need_commits(p, 1, 0);
	raft_need_applied(p, CAUGHT_UP_MS);
}

enum { SWEPT_NODE = 0 };

static void install_snapshot(struct play *p, int64_t)
{
	enum { COMMITTED = 12 };
	scene_kill(p, lane_bit(SWEPT_NODE));
	raft_need_commits(p, COMMITTED, 0);
	scene_start(p, lane_bit(SWEPT_NODE));
	raft_need_applied(p, CAUGHT_UP_MS);
}

static const struct op *begin_proposal(struct play *p, int64_t)
{
	enum { PROPOSAL_MS = 300 };
	return raft_send(p, raft_need_leader(p), PROPOSAL_MS);
}

/* The reports of each restart show whether the snapshot and the entries after it have survived. */
void raft_crash_after_snapshot(struct play *p)
{
	sweep_crashes(p, &(struct crash_sweep){ .node = SWEPT_NODE, .reach = install_snapshot, .begin = begin_proposal,
		.write = commit_everywhere });
}

struct replier {
	int node;
	uint64_t since;
	const struct event *reply;
};

static bool has_replied(struct play *p, void *arg)
{
	struct replier *r = arg;
	r->reply = message_since(p, r->since, EVENT_SEND, "append_entries_ok", lane_bit(r->node), scene_all(p));
	r->since = trace_count(play_trace(p));
	return r->reply != NULL;
}

/* The node is down, with entries that conflict. It crashes after each rejection, so that its next report shows what
 * it has deleted before the leader can send that again. */
void raft_crash_rejections(struct play *p, lane_set set, int64_t times)
{
	enum { REPLY_MS = 1000 };
	struct replier r = { lane_first(set), trace_count(play_trace(p)), NULL };
	int crashes = 0;
	play_start(p, r.node);
	if (raft_world(p)->raft.proof.foreign || !raft_world(p)->raft.proof.spoken)
		return;
	while (crashes < times && play_until(p, has_replied, &r, REPLY_MS) && !field_is_true(r.reply->text, "success")) {
		scene_restart(p, set);
		crashes++;
	}
	play_sometimes(p, crashes > 0, "a follower crashes right after it rejects an append_entries");
}

/* --- a crash in a vote --- */

enum { STEP_MS = 2, REAL_STEP_MS = 50 };

static int voter_of(struct play *p, int leader)
{
	for (int i = 0; i < play_nodes(p); i++)
		if (i != leader && raft_node(p, i)->term == raft_node(p, leader)->term && raft_node(p, i)->vote == leader)
			return i;
	return -1;
}

/* Replaces the leader while it and its voter are down. The voter then gets an entry that only the successor has.
 * Returns that successor, with all nodes isolated and those two down; or -1. */
static int outdate_leader(struct play *p, int leader, int voter)
{
	enum { APPEND_MS = 30 };
	scene_kill(p, lane_bit(leader) | lane_bit(voter));
	raft_need_commits(p, 1, 0);
	scene_start(p, lane_bit(leader) | lane_bit(voter));
	raft_need_applied(p, CAUGHT_UP_MS);
	int successor = raft_need_leader(p);
	if (successor == leader || successor == voter)
		return -1;
	scene_star(p, successor, lane_bit(voter));
	raft_send(p, successor, APPEND_MS);
	play_for(p, APPEND_MS);
	scene_alone(p, scene_all(p));
	scene_kill(p, lane_bit(successor) | lane_bit(voter));
	return successor;
}

/* Two candidates stand in one term. The voter crashes as it votes for the one, and is then asked by the other, which
 * had its previous vote and has an outdated log. False if it needs fewer writes for a vote. */
static bool crash_in_vote(struct play *p, int nth)
{
	int old = raft_need_leader(p), voter = voter_of(p, old), successor = voter < 0 ? -1 : outdate_leader(p, old, voter);
	if (successor < 0)
		return true;
	lane_set candidates = lane_bit(old) | lane_bit(successor), helpers = scene_all(p) & ~candidates & ~lane_bit(voter);
	const struct raft_candidacy outdated = raft_stand_unheard(&raft_world(p)->raft, p, old, helpers, voter);
	play_start(p, successor);
	const struct raft_candidacy current = raft_stand_unheard(&raft_world(p)->raft, p, successor, helpers, voter);
	scene_star(p, voter, candidates);
	play_start(p, voter);
	write_crash_arm(p, voter, nth);
	redeliver_all(p, &current.requests);
	write_crash_await(p, voter, STEP_MS);
	bool has_crashed = write_crash_disarm(p, voter);
	play_sometimes(p, has_crashed && outdated.term == current.term,
		"a node crashes as it votes, and its previous candidate asks in the same term");
	play_start(p, voter);
	redeliver_all(p, &outdated.requests);
	play_for(p, STEP_MS);
	return has_crashed;
}

void raft_crash_votes(struct play *p)
{
	enum { WRITES_MOST = 4 };
	bool has_more_writes = true;
	for (int nth = 1; nth <= WRITES_MOST && has_more_writes; nth++) {
		play_calm(p);
		raft_need_commits(p, 1, 0);
		raft_need_applied(p, CAUGHT_UP_MS);
		has_more_writes = crash_in_vote(p, nth);
	}
}

/* --- a crash after a handler that changes only the term, or only the vote --- */

struct known_term {
	int node;
	int64_t term;
};

static bool has_new_term(struct play *p, void *arg)
{
	const struct known_term *k = arg;
	return raft_node(p, k->node)->term > k->term;
}

/* Restarts the node before a later save of its vote or log can include the new term. */
void raft_restart_in_new_term(struct play *p, lane_set set, int64_t limit_ms)
{
	if (!set)
		return;
	struct known_term k = { lane_first(set), raft_node(p, lane_first(set))->term };
	if (play_until(p, has_new_term, &k, limit_ms))
		scene_restart(p, set);
}

static void propose_unanswered(struct play *p, int leader)
{
	enum { PROPOSAL_MS = 100 };
	raft_send(p, leader, PROPOSAL_MS);
}

void raft_vote_in_known_term(struct play *p)
{
	play_calm(p);
	commit_everywhere(p, 0);
	raft_meet_three_candidates(&raft_world(p)->raft, p, raft_need_leader(p), propose_unanswered);
}

/* The voter is the one node that is down. The phase's number is 1 if its log has entries that it has not applied. */
void raft_vote_before_snapshot(struct play *p)
{
	lane_set voter = scene_all(p) & ~scene_here(p);
	int leader = raft_need_leader(p), rival = lane_first(scene_all(p) & ~voter & ~lane_bit(leader));
	play_sometimes(p, raft_meet_rival_after_snapshot(&raft_world(p)->raft, p, leader, rival, lane_first(voter)),
		play_text(p, "a voter %s saves a snapshot, restarts, and is asked again in that term",
			play_phase_number(p) ? "with unapplied entries" : "that lags"));
}

/* --- a crash of the only node that two majorities share --- */

static void commit_one(struct play *p)
{
	raft_need_commits(p, 1, 0);
}

static void begin_one(struct play *p, int node)
{
	raft_send(p, node, COMMIT_MS);
}

/* The kinds of fault take turns. A single round has a random one. */
void raft_pivot(struct play *p, lane_set, int64_t rounds)
{
	const struct pivot pivot = { .group = scene_all(p), .commit = commit_one, .begin = begin_one, .check = commit_one };
	for (uint64_t first = rng_below(play_rng(p), PIVOT_FAULTS), i = 0; i < (uint64_t)rounds; i++) {
		play_calm(p);
		raft_need_commits(p, 1, 0);
		raft_need_applied(p, CAUGHT_UP_MS);
		pivot_run(p, &pivot, raft_need_leader(p), (enum pivot_fault)((first + i) % PIVOT_FAULTS));
	}
}

/* That node restarts, and knows no commit index beyond its snapshot. It then gets the leader's oldest messages again,
 * which begin inside the snapshot. The later ones could repair its log. A second restart makes it report that log. */
void raft_old_messages(struct play *p, lane_set, int64_t commands)
{
	raft_need_applied(p, CAUGHT_UP_MS);
	int leader = raft_need_leader(p), node = play_one(p, scene_all(p) & ~lane_bit(leader));
	uint64_t since = trace_count(play_trace(p));
	int64_t first = raft_world(p)->index;
	scene_alone(p, scene_all(p) & ~lane_bit(leader) & ~lane_bit(node));
	while (commands-- > 0)
		commit_one(p);
	const struct past_messages old = past_messages(p, since, lane_bit(leader), lane_bit(node));
	play_pause(p, leader);
	scene_restart(p, lane_bit(node));
	for (int i = 0; 3 * i < old.n; i++)
		redeliver(p, old.send[i]);
	play_for(p, play_time_is_exact(p) ? STEP_MS : REAL_STEP_MS);
	play_sometimes(p, old.n > 0 && raft_applied(p, node)->snapshot > first,
		"a restarted follower gets entries that its snapshot covers");
	scene_alone(p, lane_bit(leader));
	scene_restart(p, lane_bit(node));
	play_resume(p, leader);
	commit_one(p);
	play_heal(p);
}
