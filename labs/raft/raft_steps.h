/* raft_steps.h - what the scripts of raft say (scene.h), and the same as functions.
 *
 *   leader            the leader of the company: the members that are up and in reach of one another
 *   members           who is one now
 *   one-leader        nobody else says that it leads
 *   yields SET        likewise, if any node replies to this old leader
 *   no-leader MS      nobody begins to lead, as nobody can win
 *   undisturbed MS    the leader stays the leader
 *   commit N          N commands at once, each with an answer
 *   propose SET       a command, without an answer
 *   applied           the company applies what was committed; caught-up: after somebody was away
 *   stuck MS          nothing is applied, as there is no majority
 *   refuses SET       a follower says that it does not lead
 *   before SET        remembers how far it is; snapshot SET: it falls behind again, unless it has got one since
 *   installs SET      waits a while for the moment at which it takes over another snapshot
 *   from-snapshot SET in this life they have taken one over
 *   passed-on SET     states the situation in which it has got the snapshot that its leader had installed
 *   wins SET          it is elected by whom it reaches, and then everybody is cut off: nobody hears its first words
 *   copies            half of the messages are doubled, and half of them come late
 *   add, remove SET   a change of the members
 *   begin-removal SET asks the leader to remove it; end-removal SET: that follower must complete the change
 *
 * All other words belong to a single test. What needs something fails the test when it does not come, and tells the
 * closest the run came. */
#ifndef DLAB_RAFT_STEPS_H
#define DLAB_RAFT_STEPS_H

#include "mark.h"
#include "parts/raft.h"
#include "phase.h"
#include "scene.h"

/* The lesson's rules that this lab's own checks cite. raft.c maps the properties of the shared checks. */
enum {
	RULE_ELECTION_SAFETY = 2, RULE_CANDIDACY = 6, RULE_ELECTION_LIVENESS = 7, RULE_ONE_LEADER = 8, RULE_STABILITY = 9,
	RULE_STATE_MACHINE_SAFETY = 11, RULE_COMMIT = 13, RULE_DEFINITE_ERRORS = 20, RULE_PROGRESS = 21,
	RULE_FAST_REPAIR = 22, RULE_FEW_MESSAGES = 23, RULE_FEW_BYTES = 24, RULE_MALFORMED = 25, RULE_COMPACTION = 30,
	RULE_SNAPSHOT_CONSISTENCY = 31, RULE_INSTALLATION = 33, RULE_SNAPSHOT_RESTART = 34, RULE_MAJORITIES = 35,
	RULE_COMPLETED_CHANGES = 36, RULE_ONE_CHANGE = 37, RULE_OWN_TERM_FIRST = 38, RULE_ONLY_MEMBERS = 39,
	RULE_UNKNOWN_SENDERS = 40, RULE_REMOVED_LEADERS = 41, RULE_REMOVED_NODES = 42, RULE_MALFORMED_CHANGES = 43
};

enum { LEADER_MS = 5000, COMMIT_MS = 5000, CAUGHT_UP_MS = 10000 };

/* play_data of the lab. */
struct raft_world {
	struct raft raft;
	lane_set members;  /* those who must agree in the end */
	unsigned commands; /* proposed so far */
	int64_t index;     /* of the last command that was committed */
	int64_t before;    /* what a node had applied before it was away */
	bool lossy;        /* the test's own network loses messages: the quiet phase turns that off */
	lane_set folded;   /* who was made to fold while a change of the members was not committed */
	lane_set leaving;  /* has appended its own removal from two members; then there is no quiet phase */
	struct { const struct op *op; int node; } removal; /* of begin-removal */
	lane_set witness;  /* the only node that is up and stores that removal, once it is committed */
	/* While a step depends on one rule: that rule, and the question for a failure of liveness. */
	struct { int rule; const char *hint; } at_stake;
	lane_set doomed;   /* the first of them that stands in a new term dies in that step */
	lane_set dying;    /* that one, until it is killed */
};

/* Plays the test's script, and then the quiet phase. */
void raft_play(struct play *);
/* The first test, which needs no leader yet. */
void raft_play_stand(struct play *);
struct raft_world *raft_world(struct play *);
const struct raft_node *raft_node(struct play *, int node);
const struct applied_node *raft_applied(struct play *, int node);
lane_set raft_company(struct play *);
/* The nodes of a list of names. */
lane_set raft_names(struct play *, const json_t *);
/* For play_until. `entries` is an int64_t. */
bool raft_has_more_entries(struct play *, void *entries);
bool raft_op_has_ended(struct play *, void *op);
/* "n1 is leader of term 3, ..., and has applied 7 of 9 entries; n2 ..." */
const char *raft_stories(struct play *, lane_set);

/* The leader of a set of nodes: none of them has a later term. -1: there is none now. */
int raft_leader_of(struct play *, lane_set);
int raft_need_leader(struct play *);
/* The body of a propose whose command nobody has used; `pad` bytes longer than it must be. */
struct slice raft_propose_body(struct play *, int pad);
struct op *raft_send(struct play *, int node, int64_t timeout_ms);
/* n at once; each is committed, or another one in its place. */
void raft_need_commits(struct play *, int n, int pad);
/* The whole company applies what was committed. */
void raft_need_applied(struct play *, int64_t limit_ms);

/* --- what only one test needs (the other files of this folder) --- */
void raft_burst(struct play *, lane_set, int64_t);
void raft_backlog(struct play *, lane_set, int64_t commands);
void raft_large_backlog(struct play *);
void raft_repeat_stale_heartbeats(struct play *);
void raft_backup(struct play *, lane_set, int64_t);
void raft_cost(struct play *, lane_set, int64_t);
void raft_bytes(struct play *, lane_set, int64_t);
void raft_storage(struct play *, lane_set, int64_t);
void raft_wins(struct play *, lane_set, int64_t);
void raft_forgotten_vote(struct play *, lane_set, int64_t);
void raft_held_vote(struct play *, lane_set, int64_t);
void raft_torn_vote(struct play *, lane_set, int64_t);
/* From `watch`: its node died before it could say that, so no rule is to see it. */
bool raft_is_unsaid(struct play *, const struct event *);
void raft_figure_8(struct play *, lane_set, int64_t);
void raft_figure_8_random(struct play *, lane_set, int64_t);
void raft_churn(struct play *, lane_set, int64_t);
void raft_storm(struct play *, lane_set, int64_t ms);
void raft_bare_majority(struct play *);
void raft_garbage(struct play *, lane_set, int64_t);
void raft_torn_snapshots(struct play *, lane_set, int64_t times);
void raft_torn_install(struct play *, lane_set, int64_t limit_ms);
void raft_crash_installations(struct play *);
void raft_crash_after_snapshot(struct play *);
void raft_crash_rejections(struct play *, lane_set, int64_t times);
void raft_crash_votes(struct play *);
void raft_restart_in_new_term(struct play *, lane_set, int64_t limit_ms);
void raft_vote_in_known_term(struct play *);
void raft_vote_before_snapshot(struct play *);
void raft_pivot(struct play *, lane_set, int64_t rounds);
void raft_old_messages(struct play *, lane_set, int64_t commands);
void raft_member_storm(struct play *, lane_set, int64_t ms);
void raft_interrupted_changes(struct play *, lane_set, int64_t ms);
void raft_delayed_change(struct play *, lane_set, int64_t);
void raft_malformed_change(struct play *, lane_set, int64_t);
/* At the end of every test (raft_configurations.c). */
void raft_need_configurations(struct play *);
void raft_add_all(struct play *, lane_set);
void raft_add(struct play *, lane_set, int64_t);
void raft_remove(struct play *, lane_set, int64_t);
void raft_outsiders(struct play *, lane_set, int64_t);
void raft_steps_down(struct play *, lane_set, int64_t);
void raft_early_change(struct play *, lane_set, int64_t);
void raft_lost_change(struct play *, lane_set, int64_t);
void raft_overwritten_after_restart(struct play *);
void raft_commit_with_uninformed(struct play *, lane_set, int64_t commands);
void raft_repeated_removal(struct play *, lane_set, int64_t);
void raft_pending_removal(struct play *, lane_set, int64_t ms);
void raft_begin_removal(struct play *, lane_set, int64_t);
void raft_end_removal(struct play *, lane_set, int64_t);
void raft_two_changes(struct play *, lane_set, int64_t);

/* --- raft_late_messages.c: phases for three nodes, in which an old message arrives at the worst moment --- */
/* A candidate gets the votes of one election as it begins the next. */
void raft_deliver_old_votes(struct play *);
/* A follower gets a copy of an earlier append_entries, and is then the only running node with the later entries. */
void raft_deliver_old_entries(struct play *);

/* --- raft_marks.c: the marks of the tests that take several steps of the lesson --- */
extern const struct test_mark raft_elect_marks[], raft_log_marks[], raft_snap_marks[];

#endif
