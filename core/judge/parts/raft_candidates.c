#include "raft_candidates.h"

#include "judge/play/scene.h"
#include "judge/play/situation.h"
#include "pace.h"

static bool is_candidate(struct play *, void *node)
{
	return ((const struct raft_node *)node)->role == RAFT_CANDIDATE;
}

static struct raft_candidacy stand(struct raft *r, struct play *p, int node, lane_set helpers, int voter)
{
	enum { ALONE_MS = 700, HELPED_MS = 5000, STEP_MS = 2 };
	struct raft_node *n = &r->node[node];
	struct raft_candidacy c = { .term = -1 };
	if (!play_until(p, is_candidate, n, pace_election_ms(p, ALONE_MS))) {
		scene_star(p, node, helpers);
		scene_start(p, helpers);
		play_until(p, is_candidate, n, HELPED_MS);
		scene_alone(p, scene_all(p));
	}
	if (is_candidate(p, n)) {
		uint64_t handler = trace_at(play_trace(p), n->term_seq)->cause;
		play_for(p, STEP_MS);
		c.term = n->term;
		c.requests = past_messages(p, handler, lane_bit(node), lane_bit(voter));
	}
	return c;
}

struct raft_candidacy raft_stand_unheard(struct raft *r, struct play *p, int node, lane_set helpers, int voter)
{
	const struct raft_candidacy c = stand(r, p, node, helpers, voter);
	play_kill(p, node);
	return c;
}

/* Starts the node, and delivers the messages while their senders are down. */
static void deliver_to(struct play *p, int node, lane_set senders, const struct past_messages *messages)
{
	enum { REPLY_MS = 20 };
	scene_star(p, node, senders);
	play_start(p, node);
	redeliver_all(p, messages);
	play_for(p, REPLY_MS);
	scene_alone(p, scene_all(p));
}

/* The voter learns the term from a candidate whose log is outdated, so its vote changes nothing else.
 *
 * With pre-vote, the outdated candidate needs two helpers that also lack the last entry. So the second candidate gets
 * that entry only afterwards, in a delayed message. */
void raft_meet_three_candidates(struct raft *r, struct play *p, int leader, void (*propose)(struct play *, int node))
{
	enum { APPEND_MS = 110 };
	int voter = (leader + 1) % play_nodes(p), old = (leader + 2) % play_nodes(p), chosen = (leader + 3) % play_nodes(p);
	lane_set candidates = lane_bit(leader) | lane_bit(old) | lane_bit(chosen);
	lane_set spare = scene_all(p) & ~candidates & ~lane_bit(voter);
	scene_kill(p, lane_bit(old) | lane_bit(chosen) | spare);
	uint64_t proposed = trace_count(play_trace(p));
	propose(p, leader);
	pace_await_heartbeats(p, lane_bit(leader), APPEND_MS);
	const struct past_messages entry = past_messages(p, proposed, lane_bit(leader), lane_bit(chosen));
	scene_kill(p, lane_bit(leader) | lane_bit(voter));
	scene_alone(p, scene_all(p));

	play_start(p, old);
	const struct raft_candidacy outdated = raft_stand_unheard(r, p, old, spare | lane_bit(chosen), voter);
	deliver_to(p, chosen, lane_bit(leader), &entry);
	const struct raft_candidacy first = raft_stand_unheard(r, p, chosen, spare | lane_bit(voter), voter);
	play_start(p, leader);
	const struct raft_candidacy second = raft_stand_unheard(r, p, leader, spare | lane_bit(voter), voter);

	/* The situation does not require the vote, which a node with leases refuses so soon after a restart. */
	play_sometimes(p, outdated.term > r->node[voter].term && first.term == outdated.term && second.term == first.term,
		"a node restarts between the requests of three candidates in one term");
	deliver_to(p, voter, candidates, &outdated.requests);
	play_kill(p, voter);
	deliver_to(p, voter, candidates, &first.requests);
	play_kill(p, voter);
	deliver_to(p, voter, candidates, &second.requests);
	play_calm(p);
}

static bool is_leader(struct play *, void *node)
{
	return ((const struct raft_node *)node)->role == RAFT_LEADER;
}

struct follower_of { const struct applied_node *follower, *leader; };

static bool has_reached_snapshot(struct play *, void *arg)
{
	const struct follower_of *f = arg;
	return f->follower->index >= f->leader->snapshot;
}

/* The voter crashes before it gets an entry of the winner's term, which would make the rival's log outdated. The
 * winner's first messages are lost, because they may carry a no-op entry along with the commit index. */
bool raft_meet_rival_after_snapshot(struct raft *r, struct play *p, int winner, int rival, int voter)
{
	enum { VOTE_MS = 50, LOSS_MS = 5, SNAPSHOT_MS = 1000 };
	scene_kill(p, lane_bit(winner));
	scene_alone(p, scene_all(p));
	const struct raft_candidacy second = raft_stand_unheard(r, p, rival, lane_bit(voter), voter);
	scene_kill(p, lane_bit(voter));
	play_start(p, winner);
	const struct raft_candidacy first = stand(r, p, winner, lane_bit(voter), voter);

	scene_star(p, voter, lane_bit(winner));
	play_start(p, voter);
	struct follower_of f = { &r->log.node[voter], &r->log.node[winner] };
	bool was_behind = !has_reached_snapshot(p, &f);
	redeliver_all(p, &first.requests);
	play_until(p, is_leader, &r->node[winner], VOTE_MS);
	scene_alone(p, scene_all(p));
	play_for(p, LOSS_MS);
	scene_star(p, voter, lane_bit(winner));
	bool has_snapshot = play_until(p, has_reached_snapshot, &f, pace_election_ms(p, SNAPSHOT_MS));
	play_for(p, 0); /* the rest of that handler */
	bool has_voted = r->node[voter].vote == winner && r->node[voter].term == second.term;
	scene_kill(p, lane_bit(winner) | lane_bit(voter));
	deliver_to(p, voter, lane_bit(rival), &second.requests);
	play_calm(p);
	return was_behind && has_snapshot && has_voted;
}
