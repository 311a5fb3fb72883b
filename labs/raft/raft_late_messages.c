/* raft_late_messages.c - votes and entries that arrive when their receiver has moved on, however long that takes. */

#include "mit_course.h"
#include "parts/pace.h"
#include "raft_steps.h"
#include "redelivery.h"
#include "situation.h"

enum { REPLY_MS = 30, TIMEOUT_MS = 1000, ELECTIONS_MAX = 4 };

struct election {
	lane_set nodes;
	int candidate;
	int64_t term;
};

/* If so, the election becomes that later one. */
static bool has_next_election(struct play *p, void *arg)
{
	struct election *e = arg;
	for (lane_set rest = e->nodes; rest; rest &= rest - 1) {
		const struct raft_node *n = raft_node(p, lane_first(rest));
		if (n->role == RAFT_CANDIDATE && n->term > e->term) {
			e->candidate = lane_first(rest);
			e->term = n->term;
			return true;
		}
	}
	return false;
}

static bool has_timed_out(struct play *p, void *arg)
{
	const struct election *e = arg;
	return raft_node(p, e->candidate)->role != RAFT_CANDIDATE || raft_node(p, e->candidate)->term > e->term;
}

/* Returns the replies to the candidate's requests, once it has given up on them. */
static struct past_messages withhold_votes(struct play *p, struct election *e)
{
	lane_set candidate = lane_bit(e->candidate), voters = e->nodes & ~candidate;
	uint64_t since = trace_count(play_trace(p));
	play_cut_one_way(p, voters, candidate);
	play_for(p, REPLY_MS);
	const struct past_messages votes = past_messages(p, since, voters, candidate);
	for (; voters; voters &= voters - 1)
		play_pause(p, lane_first(voters)); /* or it might start the next election first */
	play_until(p, has_timed_out, e, pace_election_ms(p, TIMEOUT_MS));
	return votes;
}

/* A candidate with pre-vote needs the voters for its next election, and one of them may be quicker. */
static bool await_second_candidacy(struct play *p, struct election *e)
{
	int candidate = e->candidate;
	bool stands = has_next_election(p, e);
	play_heal(p);
	scene_alone(p, scene_all(p) & ~e->nodes);
	for (lane_set voters = e->nodes & ~lane_bit(candidate); voters; voters &= voters - 1)
		play_resume(p, lane_first(voters));
	return (stands || play_until(p, has_next_election, e, LEADER_MS)) && e->candidate == candidate;
}

/* False if no node stood twice in a row. */
static bool deliver_votes_late(struct play *p, struct election *e)
{
	if (!play_until(p, has_next_election, e, LEADER_MS))
		return false;
	for (int i = 0; i < ELECTIONS_MAX; i++) {
		const struct past_messages votes = withhold_votes(p, e);
		if (!await_second_candidacy(p, e) || votes.n == 0)
			continue;
		play_cut_one_way(p, lane_bit(e->candidate), e->nodes & ~lane_bit(e->candidate));
		redeliver_all(p, &votes);
		play_for(p, REPLY_MS);
		return true;
	}
	return false;
}

/* The shim for MIT's lab keeps only a third of the calls open for that long (sdk/mit/calls.go). */
void raft_deliver_old_votes(struct play *p)
{
	enum { MIT_ROUNDS = 12 };
	int leader = raft_need_leader(p);
	struct election e = { .nodes = scene_all(p) & ~lane_bit(leader), .term = raft_node(p, leader)->term };
	for (int rounds = mit_course_is_followed() ? MIT_ROUNDS : 1; rounds > 0; rounds--) {
		scene_alone(p, lane_bit(leader));
		if (!play_sometimes(p, deliver_votes_late(p, &e), "a candidate receives the votes of its previous election"))
			break;
	}
	play_heal(p);
}

/* Reordering alone misses a leader that has one message in flight, or sends entries only with its heartbeats. */
void raft_deliver_old_entries(struct play *p)
{
	int leader = raft_need_leader(p), follower = play_one(p, scene_all(p) & ~lane_bit(leader));
	int64_t term = raft_node(p, leader)->term;
	uint64_t since = trace_count(play_trace(p));
	scene_star(p, leader, lane_bit(follower));
	raft_need_commits(p, 1, 0);
	const struct past_messages old = past_messages(p, since, lane_bit(leader), lane_bit(follower));
	raft_need_commits(p, 1, 0);
	raft_need_commits(p, 1, 0);
	play_pause(p, leader);
	play_for(p, REPLY_MS);
	play_sometimes(p, old.n > 0 && raft_node(p, follower)->term == term,
		"a follower receives old entries after it has acknowledged newer ones");
	redeliver_all(p, &old);
	play_for(p, REPLY_MS);
	play_heal(p);
	raft_need_commits(p, 1, 0);
	play_resume(p, leader);
}
