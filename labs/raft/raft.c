/* raft.c - a replicated log by Raft (Ongaro and Ousterhout, extended version, 2014), members changed one at a time.
 *
 * The safety rules hold in every test and are judged online: parts/raft.h. A test is a script (scene.h) that says what
 * happens to the cluster, and what must come of it; its words stand in parts/raft_steps.c. */
#include "raft_steps.h"

static void watch(struct play *p, const struct event *e)
{
	struct raft_world *w = play_data(p);
	if (w && !raft_is_unsaid(p, e))
		raft_watch(&w->raft, p, e);
}

static const struct call calls[] = {
	{ "propose {command:text}", "propose_ok {index:int digest:int}",
		"commits and applies a command, then returns its log index and the resulting digest",
		"11: not the leader; 14: a different entry was committed at that index" },
	{ "reconfigure {add?:text remove?:text}", "reconfigure_ok {members:[text]}",
		"adds or removes one member, and replies once the change is committed",
		"11: not the leader, or no change is allowed yet" },
	{ 0 },
};

static const struct part
	elect = { .id = "elect", .title = "leader election" },
	logs = { .id = "log", .title = "log replication" },
	persist = { .id = "persist", .title = "persistence" },
	snap = { .id = "snap", .title = "log compaction" },
	member = { .id = "member", .title = "membership changes" };

#define PART(name) .play = raft_play, .part = &name, .limit_ms = LIMIT
#define ELECT PART(elect), .needs = ASKS_NOTHING
#define ELECT_BITE PART(elect), .needs = ASKS_NOTHING | NEEDS_BITE
#define LIMIT 600000
#define EVEN { .mean_ns = 10 * NS_PER_MS, .jitter_ns = 5 * NS_PER_MS, .dist = DIST_UNIFORM }
#define LOSSY { .mean_ns = NS_PER_MS, .dist = DIST_EXPONENTIAL, .loss_million = 100000, .dup_million = 100000, \
	.reorder_million = 200000 }
#define THREE "{\"members\":[\"n1\",\"n2\",\"n3\"]}"
#define THREE_FOLD "{\"members\":[\"n1\",\"n2\",\"n3\"],\"snapshot_entries\":5}"
#define THREE_FOLD_LATE "{\"members\":[\"n1\",\"n2\",\"n3\"],\"snapshot_entries\":20}"
#define FOLD(n) "{\"snapshot_entries\":" #n "}"

/* a leads, b follows. */
#define ROLES "a = leader; b = 1 of all-a; "
/* Two of the others and, mostly, the leader are cut off. */
#define THREE_AWAY "a = leader; b = 2 of all-a; alone ab; leader; heal; "
/* b misses two commands; the others die, and one of them goes on with b. */
#define MISSED(back) "commit; applied; " ROLES "c = 1 of all-ab; alone b; commit 2; for 100; kill all-b; heal; " \
	"start " back "; commit 2; start all; commit; caught-up; "
/* b is away until it needs a snapshot. */
#define BEHIND(away, back) "before b; " away " b; 3 x (commit 15); heal; " \
	back "caught-up; snapshot b; commit; caught-up; "
#define LEADER_TOO(away, back) "commit; caught-up; " ROLES BEHIND(away, back) "b = leader; " BEHIND(away, back)
/* An entry that only a and c have: another leader replaces it at a, and then c leads, and commits it. */
#define REPLACED "c = here-a; d = 1 of b; star d b-d; wins d; propose d; star d a; for 300; star c b-d; wins c; "
/* b are no majority, and were one before members were added. */
#define RESTART_TWO "kill all; alone all-b; start all; no-leader 1000; heal; "
/* An old leader hears of the new one's term by answers only. */
#define OLD_AND_NEW "a = leader; alone a; b = leader; c = 1 of all-ab; star c ab; one-leader; heal; "
/* A yes comes when the candidate's next election has begun. */
#define LATE_YES "a = leader; b = 1 of all-a; slow all-b 400; star b all-a; for 3000; heal; "
#define COPIES "copies; start b; 6 x (commit); "
/* A log that is wrong, and shorter than the leader's: its refusal names an index that the leader wants to commit. */
#define SHORT_AND_WRONG "caught-up; a = leader; alone a; 6 x (propose a); commit; b = leader; alone all; " \
	"8 x (propose b); for 110; split ab; commit; "
/* The replaced entries span several files or blocks of a log that is saved in parts. Then their node restarts. */
#define LONG_CONFLICT "a = leader; alone a; 36 x (propose a); 2 x (commit 20); heal; caught-up; kill a; start a; " \
	"commit; caught-up"
/* A snapshot comes to an old leader. It covers a command whose client waits, and ends amid entries that are wrong. The
 * election that follows makes a tell where its log ends. */
#define COVERED "a = leader; deaf a; propose a; for 60; alone a; 25 x (propose a); commit 15; applied; b = leader; " \
	"heal; installs a; alone b; commit; "
/* The answer to a snapshot comes when the leader has a newer one. */
#define OLD_ANSWER ROLES "kill b; commit 15; alone b; start b; for 10; heal; installs b; hold b; deaf b; " \
	"commit 15; release b; heal; caught-up; "
/* A follower, and then an old leader with a conflicting log, crash while they save the leader's snapshot. */
#define TORN_INSTALL ROLES "alone b; commit 15; heal; torn-install b; caught-up; a = leader; alone a; " \
	"25 x (propose a); commit 15; heal; torn-install a; commit; caught-up; kill a; start a; "
/* a gets the answers that have waited, and sends what is next. */
#define ROUND(of) "release " of "; hold " of "; for 15; "
/* Only a and b have the last command, which came to b with the news that makes it fold. */
#define BEHIND_OWN ROLES "alone all-ab; commit 5; commit; alone a; commit; heal; caught-up; "
/* Likewise, but b has it before a folds, and its answer waits: so a sends it a snapshot that ends before it. */
#define BEHIND_SENT ROLES "c = all-ab; hold b; hold c; 6 x (propose a); for 15; " ROUND("c") "deaf c; propose a; " \
	"for 5; " ROUND("b") "release c; for 70; deaf b; release b; for 10; alone a; commit; "
/* In one of four rounds, b learns of a commit late, and from then on compacts one entry after a. When its replies are
 * lost, it compacts an entry that a sends again. Then it is needed for a majority. */
#define AHEAD_OF_LEADER "commit; alone b; commit; heal; for 200; 3 x (commit); mute b; commit; for 200; alone c; " \
	"commit; heal; for 200"
/* Of b, one misses a command. Then a must lead with the vote of that one alone. */
#define TWO_OF_THREE "c = 1 of b; alone c; commit; split ac; commit; "
/* a folds while a change is in its log alone. That is replaced before the others fold: a keeps its own snapshot. */
#define FOLDS_CHANGE "heal; caught-up; a = leader; b = m-a; hold b; 22 x (propose a); for 15; " ROUND("b") \
	"deaf b; lost-change a; release b; for 10; split b; d = leader; alone all; propose d; for 50; split ad; for 200; " \
	"heal; commit; caught-up; "

static const struct test variants[] = {
	{ .nodes = 3, .play = raft_play, .limit_ms = LIMIT, .script = "storm 1500", .swarm.max_nodes = 5 },
	{ .nodes = 5, .play = raft_play, .limit_ms = LIMIT, .config = THREE_FOLD, .script = "storm 1500" },
	{ .nodes = 5, .play = raft_play, .limit_ms = LIMIT, .config = FOLD(5), .script = "member-storm 1500" },
	{ 0 },
};

static const struct test tests[] = {
	{ .id = "elect-stand", .title = "a follower starts an election", .points = 1, .kind = TEST_LIVENESS,
		.nodes = 3, .play = raft_play_stand, .part = &elect, .needs = ASKS_NOTHING },
	{ .id = "elect-one", .title = "one stable leader is elected", .points = 3, .kind = TEST_LIVENESS, .nodes = 3, ELECT,
		.script = "leader; undisturbed 2000" },
	{ .id = "elect-again", .title = "re-election after partitions", .points = 3, .kind = TEST_LIVENESS, .nodes = 3,
		ELECT_BITE,
		.script = "a = leader; alone a; leader; heal; one-leader; alone all; no-leader 2000; b = 1 of all; alone b; "
			"leader; heal; " OLD_AND_NEW LATE_YES "leader" },
	{ .id = "elect-many", .title = "ten partitions of seven nodes", .points = 2, .kind = TEST_LIVENESS,
		.nodes = 7, ELECT_BITE,
		.script = "3 x (2 x (" THREE_AWAY ") leader; b = 3 of all; alone b; leader; heal); " THREE_AWAY },
	{ .id = "elect-no-quorum", .title = "a minority elects no leader", .points = 2, .nodes = 5, ELECT_BITE,
		.script = "leader; for 300; a = leader; b = 2 of all-a; c = 1 of b; star c b-c; no-leader 3000; heal; leader" },
	{ .id = "elect-undisturbed", .title = "a healthy leader keeps its term", .points = 2, .kind = TEST_LIVENESS,
		.nodes = 5, ELECT, .network = EVEN,
		.script = "leader; undisturbed 8000" },
	{ .id = "elect-stale-leader", .title = "stale heartbeats are ignored", .points = 2, .kind = TEST_LIVENESS,
		.nodes = 5, ELECT_BITE,
		.script = "a = leader; one-leader; alone a; b = leader; heal; deaf a; for 200; alone b; deaf a; leader" },

	{ .id = "log-agree", .title =
		"every node applies every command", .points = 2, .kind = TEST_LIVENESS, .nodes = 3, PART(logs),
		.script = "8 x (commit); applied; " ROLES "refuses b" },
	{ .id = "log-follower", .title = "followers are disconnected", .points = 2, .nodes = 3, PART(logs),
		.needs = NEEDS_BITE,
		.script = "commit; " ROLES "alone b; commit; commit 3; applied; a = leader; alone all; propose a; stuck 1500" },
	{ .id = "log-leader", .title =
		"leaders are disconnected", .points = 3, .kind = TEST_LIVENESS, .nodes = 3, PART(logs),
		.needs = NEEDS_BITE,
		.script = "commit; 2 x (a = leader; alone a; commit 2; heal; commit; caught-up); alone all; propose all; "
			"stuck 1500" },
	{ .id = "log-rejoin-follower", .title = "a reconnected follower catches up", .points = 2,
		.kind = TEST_LIVENESS, .nodes = 3, PART(logs), .needs = NEEDS_BITE,
		.script = "commit; 2 x (" ROLES "alone b; commit 5; for 500; heal; caught-up; commit)" },
	{ .id = "log-behind", .title = "an outdated candidate cannot win", .points = 2, .nodes = 5, PART(logs),
		.needs = NEEDS_BITE,
		.script = "commit; " ROLES "alone b; commit 5; applied; a = leader; star b all-ab; for 1500; heal; commit; applied; "
			"a = leader; alone a; 8 x (propose a); commit 2; applied; b = leader; star a all-ab; for 1500" },
	{ .id = "log-no-quorum", .title = "a minority commits nothing", .points = 3, .nodes = 5,
		PART(logs), .needs = NEEDS_BITE,
		.script = "commit; applied; a = leader; b = 3 of all-a; alone b; 3 x (propose a); stuck 3000; " REPLACED
			"heal; commit 3" },
	{ .id = "log-concurrent", .title = "twenty concurrent commands", .points = 2, .kind = TEST_LIVENESS, .nodes = 3,
		PART(logs),
		.script = "3 x (commit 20)" },
	{ .id = "log-late", .title = "delayed messages undo nothing", .points = 3, .nodes = 3, PART(logs),
		.needs = NEEDS_BITE,
		.script = "4 x (commit; " ROLES "c = 1 of all-ab; alone c; burst b 8; pause a; for 100; heal; commit; resume a)" },
	{ .id = "log-rejoin", .title = "an old leader's entries are replaced", .points = 2, .nodes = 3, PART(logs),
		.needs = NEEDS_BITE,
		.script = "commit; applied; a = leader; alone a; 3 x (propose a); commit; b = leader; alone b; commit; heal; "
			"commit; " SHORT_AND_WRONG },
	{ .id = "log-again", .title = "a re-elected leader resets match_index", .points = 2, .nodes = 5, PART(logs),
		.needs = NEEDS_BITE,
		.script = "commit; applied; a = leader; b = 1 of all-a; c = all-ab; split c; 8 x (propose a); for 50; "
			"hold b; for 110; pause b; commit 2; alone b; commit; caught-up; e = leader; star a c-e; wins a; "
			"d = 1 of c-e; star a bd; 8 x (propose a); for 20; release b; stuck 1000; heal; resume b; commit; caught-up" },
	{ .id = "log-backup", .title = "fast repair of 50 conflicting entries", .points = 2, .kind = TEST_LIVENESS,
		.nodes = 5, PART(logs), .needs = NEEDS_BITE,
		.script = "commit; applied; a = leader; alone all-a; 50 x (propose a 800); for 1000; alone a; commit 50; "
			"b = leader; alone all; 50 x (propose b 800); for 1000; alone ab; commit 10; leader; alone b; backup a" },
	{ .id = "log-messages", .title = "message cost, busy and idle", .points = 1, .kind = TEST_EFFICIENCY, .nodes = 3,
		PART(logs),
		.script = "commit; for 500; cost 20" },
	{ .id = "log-bytes", .title = "each entry is sent about once", .points = 1, .kind = TEST_EFFICIENCY, .nodes = 3,
		PART(logs),
		.script = "commit; bytes" },

	{ .id = "persist-all", .title = "all nodes crash and restart", .points = 2, .nodes = 3, PART(persist),
		.script = "2 x (commit 3; applied; kill all; start all); commit; a = leader; kill a; commit; start a; commit; "
			"caught-up; backlog 1100" },
	{ .id = "persist-one-by-one", .title =
		"different majorities restart in turn", .points = 3, .nodes = 5, PART(persist),
		.script = "commit 3; a = leader; b = 2 of all-a; kill b; commit 3; kill all; c = 1 of all-b; start b; for 500; "
			"start c; commit 3; start all; commit; caught-up" },
	{ .id = "persist-partitioned", .title = "only a lagging follower stays up", .points = 3, .nodes = 3,
		PART(persist), .needs = NEEDS_BITE,
		.script = MISSED("a") MISSED("c") },
	{ .id = "persist-vote", .title = "a vote survives a crash", .points = 3, .nodes = 5, PART(persist),
		.needs = NEEDS_BITE,
		.script = "3 x (commit; applied; forgotten-vote; heal); 2 x (commit; applied; forgotten-vote 1; heal); "
			"commit; applied; held-vote; heal; commit; applied; held-vote 1; heal; commit; applied; torn-vote" },
	{ .id = "persist-replaced", .title = "log truncation survives a crash", .points = 2, .nodes = 5, PART(persist),
		.needs = NEEDS_BITE,
		.script = "commit; caught-up; a = leader; b = 1 of all-a; c = all-ab; alone c; 8 x (propose a); for 300; d = 1 of c; "
			"star d c-d; wins d; c = 1 of c-d; alone bc; commit 2; applied; kill a; start a; star b ac; for 1500; heal; "
			"commit; caught-up; " LONG_CONFLICT },
	{ .id = "persist-figure-8", .title = "Figure 8: entries from earlier terms", .points = 3, .nodes = 5,
		PART(persist), .needs = NEEDS_BITE,
		.script = "commit 2; caught-up; figure-8; heal; start all; commit 2; caught-up; figure-8 31000; heal; start all" },
	{ .id = "persist-figure-8-random", .title = "leaders crash on a lossy network", .points = 3, .nodes = 5,
		PART(persist), .needs = NEEDS_BITE, .network = LOSSY,
		.script = "commit; figure-8-random 60" },
	{ .id = "persist-lossy", .title = "restarts on a lossy network", .points = 2, .kind = TEST_LIVENESS,
		.nodes = 5, PART(persist), .network = LOSSY,
		.script = "2 x (commit 5); a = leader; kill a; commit 3; start a; 2 x (2 x (commit 5); a = 1 of all; kill a; "
			"commit 3; start a)" },
	{ .id = "persist-churn", .title = "crashes and partitions under load", .points = 2, .nodes = 5, PART(persist),
		.needs = NEEDS_BITE,
		.script = "commit; churn 6000" },
	{ .id = "persist-churn-lossy", .title = "crashes, partitions and loss under load", .points = 2, .nodes = 5,
		PART(persist), .needs = NEEDS_BITE, .network = LOSSY,
		.script = "commit; churn 6000" },

	{ .id = "snap-bounded", .title = "disk usage stays bounded", .points = 3, .kind = TEST_EFFICIENCY,
		.nodes = 3, PART(snap), .config = FOLD(20),
		.script = "storage; kill all; start all; commit; caught-up" },
	{ .id = "snap-install", .title =
		"a lagging follower gets a snapshot", .points = 3, .kind = TEST_LIVENESS, .nodes = 3,
		PART(snap), .needs = NEEDS_BITE, .config = FOLD(10),
		.script = LEADER_TOO("alone", "") COVERED },
	{ .id = "snap-install-lossy", .title = "snapshots on a lossy network", .points = 2, .nodes = 3, PART(snap),
		.needs = NEEDS_BITE, .network = LOSSY, .config = FOLD(10),
		.script = LEADER_TOO("alone", COPIES) ROLES BEHIND("alone", COPIES) },
	{ .id = "snap-install-crash", .title = "snapshots with crashes", .points = 2, .nodes = 3, PART(snap),
		.needs = MAY_MISS, .config = FOLD(10),
		.script = LEADER_TOO("kill", "start b; ") OLD_ANSWER TORN_INSTALL },
	{ .id = "snap-install-lossy-crash", .title = "snapshots with crashes and loss", .points = 2, .nodes = 3, PART(snap),
		.network = LOSSY, .config = FOLD(10),
		.script = LEADER_TOO("kill", COPIES) },
	{ .id = "snap-restart", .title = "all nodes restart from snapshots", .points = 3, .nodes = 3, PART(snap),
		.config = FOLD(10),
		.script = "2 x (3 x (commit 15); applied; kill all; start all; commit; caught-up; from-snapshot all)" },
	{ .id = "snap-restart-follower", .title = "a follower restarts from a snapshot", .points = 3, .nodes = 3,
		PART(snap), .needs = NEEDS_BITE, .config = FOLD(3),
		.script = "4 x (commit 3; applied; " ROLES "kill b; commit; start b; commit; caught-up; c = 1 of all-b; alone c; "
			"commit; heal); from-snapshot b; commit; caught-up; " BEHIND_OWN BEHIND_SENT
			"heal; " ROLES "c = all-ab; 8 x (" AHEAD_OF_LEADER "); torn-snapshots 8" },

	{ .id = "member-add", .title =
		"the cluster grows from three to five", .points = 2, .kind = TEST_LIVENESS, .nodes = 5,
		PART(member), .needs = NEEDS_BITE, .config = THREE_FOLD,
		.script = "m = members; commit 5; for 1000; outsiders; a = leader; c = 1 of m-a; alone c; add n4; commit; "
			"caught-up; add n4; add n5; commit; caught-up; b = m-c; kill all; alone all-b; start all; no-leader 1000; "
			"alone c; 2 x (commit 7); heal; caught-up; star c a; no-leader 1000; heal; commit; caught-up; "
			"b = 2 of m; alone b; for 200; commit 3; heal; commit 7; caught-up; " RESTART_TWO },
	{ .id = "member-unknown", .title = "a follower accepts an unknown leader", .points = 2,
		.kind = TEST_LIVENESS, .nodes = 5, PART(member), .needs = NEEDS_BITE, .config = THREE,
		.script = "m = members; commit 3; caught-up; a = leader; b = 1 of m-a; alone b; add n4; add n5; commit; caught-up; "
			"kill m-b; heal; commit 2; start all; commit; caught-up" },
	{ .id = "member-remove", .title = "a follower is removed", .points = 2, .kind = TEST_LIVENESS, .nodes = 4,
		PART(member), .needs = NEEDS_BITE,
		.script = "commit 3; applied; malformed-change; " ROLES "c = 1 of all-ab; star c all-ac; wins c; "
			"star c all-abc; early-change bc; heal; remove b; kill b; commit; remove b; a = leader; c = 1 of all-ab; "
			"alone c; for 200; commit 3; heal; caught-up; remove c; kill c; commit; applied; a = leader; "
			"alone all; propose a; stuck 500; heal; kill members; start members" },
	{ .id = "member-remove-leader", .title = "the leader is removed and steps down", .points = 2, .kind = TEST_LIVENESS,
		.nodes = 4, PART(member), .needs = MAY_MISS,
		.script = "commit 3; applied; a = leader; remove a; steps-down a 5000; alone a; for 700; kill a; heal; commit 3; "
			"b = leader; c = 1 of members-b; kill c; repeated-removal c; remove c" },
	{ .id = "member-one-at-a-time", .title = "a second change waits for the first", .points = 3, .nodes = 5,
		PART(member), .needs = NEEDS_BITE, .config = THREE_FOLD_LATE,
		.script = "m = members; commit 3; applied; a = leader; b = members-a; alone b; two-changes a; split b; commit 2; "
			"for 500; kill all-m; heal; commit; caught-up; " TWO_OF_THREE FOLDS_CHANGE TWO_OF_THREE
			"heal; commit; caught-up; delayed-change" },

	{ STORMS, .points = 3, .nodes = 3, .play = raft_play, .limit_ms = LIMIT, .config = FOLD(5),
		.script = "storm 1500", .swarm = { .max_nodes = 5, .variants = variants } },
	{ .id = "garbage", .title = "malformed messages are harmless", .points = 1, .nodes = 3, .play = raft_play,
		.limit_ms = LIMIT,
		.script = "commit; for 1000; commit; garbage 20" },
	{ 0 },
};

const struct lab lab_raft = {
	.id = "raft", .title = "consensus on a replicated log", .stage = 4, .kind = LAB_LINES, .tests = tests,
	.calls = calls, .watch = watch, .docker = true,
};
