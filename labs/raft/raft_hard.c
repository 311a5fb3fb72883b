/* raft_hard.c - steps that a single test of raft needs: what a Raft costs, and days on which it is hard to be right. */
#include "costs.h"
#include "hint_conditions.h"
#include "kit.h"
#include "parts/pace.h"
#include "raft_steps.h"
#include "situation.h"
#include "stored_data.h"
#include "weather.h"
#include "wording.h"

static double seconds_since(const struct play *p, int64_t from_ns)
{
	return (double)(play_now(p) - from_ns) / (double)NS_PER_S;
}

/* --- what it costs: messages, bytes, storage --- */

enum {
	IDLE_PER_S = 60,        /* messages a second and follower, requests and answers */
	PER_COMMAND = 10,       /* messages of three nodes for one command, beside those */
	HEARTBEAT_BYTES = 400,
	STORAGE_MAX = 16000, BATCH = 25, BATCHES = 20, COMMAND_PAD = 80
};

static const struct wording
	noisy = { "Efficiency: an idle cluster sends few messages", PAPER "5.6",
		"at most {0} messages per second between the leader and each follower while the cluster is idle",
		"{1} messages per second for each follower",
		"check the heartbeat interval. Does the leader send anything else while it has no new entries?",
		.kind = FINDING_OTHER, .lesson_rule = RULE_FEW_MESSAGES },
	many_messages = { "Efficiency: a command takes few messages", PAPER "5.3",
		"at most {3} messages: {0} for each of {1} commands, plus {2} per second per follower for heartbeats",
		"{4} messages in {x} s",
		"does every reply trigger another append_entries, even when there are no new entries?", .kind = FINDING_OTHER,
		.lesson_rule = RULE_FEW_MESSAGES },
	sent_again = {
	"Efficiency: each follower receives an entry about once", PAPER "5.3",
		"at most {0} kB of traffic between nodes for {x}",
		"{1} kB in {y} s",
		"when commands arrive while an append_entries is in flight, does the leader resend the entries in that "
		"message?"
		IF_DELAY(" With several batches in flight, reordering causes rejections: how much is resent after one?"),
		.kind = FINDING_OTHER, .lesson_rule = RULE_FEW_BYTES },
	large_folder = { "Log compaction: disk usage stays bounded", PAPER "7",
		"at most {0} bytes in each data folder, because a node takes a snapshot once its log holds more than 20 "
			"applied entries (snapshot_entries)",
		"{x} stores {1} bytes after {2} commands of about 90 bytes each",
		"does {x} delete applied entries from disk? Every node must compact its own log, including followers",
		.kind = FINDING_OTHER, .lesson_rule = RULE_COMPACTION, .subject = SUBJECT("node", "{x}", 0) };

static int followers(const struct play *p)
{
	return play_nodes(p) - 1;
}

static struct counted_messages sent_since(int64_t from_ns)
{
	return (struct counted_messages){ .since_ns = from_ns };
}

static void need_quiet(struct play *p)
{
	int64_t from = play_now(p);
	play_cost_begins(p);
	play_for(p, 2000);
	double each = (double)measure_traffic(p, from, play_now(p)).server_messages / 2 / followers(p);
	play_measure(p, "idle messages per second per follower", each, "", play_text(p, "<= %d", IDLE_PER_S));
	if (each > IDLE_PER_S)
		FAIL_AS(p, &noisy, .n = { IDLE_PER_S, (int64_t)each }, .nodes = scene_all(p),
			.claims = { CLAIM_EXCESS(first_message_beyond(p, sent_since(from), 2 * IDLE_PER_S * followers(p))) });
}

void raft_cost(struct play *p, lane_set set, int64_t commands)
{
	(void)set;
	need_quiet(p);
	int64_t from = play_now(p);
	play_cost_begins(p);
	for (int i = 0; i < commands; i++)
		raft_need_commits(p, 1, 0);
	double took = seconds_since(p, from), n = (double)commands;
	double sent = (double)measure_traffic(p, from, play_now(p)).server_messages;
	double budget = n * PER_COMMAND + IDLE_PER_S * followers(p) * took;
	play_measure(p, "messages per command", sent / n, "", play_text(p, "<= %.1f", budget / n));
	if (sent > budget)
		FAIL_AS(p, &many_messages, .n = { PER_COMMAND, commands, IDLE_PER_S, (int64_t)budget, (int64_t)sent },
			.text = { play_text(p, "%.2f", took) }, .nodes = scene_all(p),
			.claims = { CLAIM_EXCESS(first_message_beyond(p, sent_since(from), budget)) });
}

static void need_bytes_since(struct play *p, const char *what, int64_t from, double payload)
{
	double took = seconds_since(p, from), sent = (double)measure_traffic(p, from, play_now(p)).server_bytes / 1000;
	double budget = followers(p) * (payload + IDLE_PER_S * HEARTBEAT_BYTES * took) / 1000;
	play_measure(p, what, sent, "kB", play_text(p, "<= %.0f kB", budget));
	if (sent > budget)
		FAIL_AS(p, &sent_again, .n = { (int64_t)budget, (int64_t)sent }, .text = { what, play_text(p, "%.2f", took) },
			.nodes = scene_all(p), .claims = { CLAIM_EXCESS(first_bytes_beyond(p, sent_since(from), 1000 * budget)) });
}

/* 5,000 bytes at a time, then many small ones at once. */
void raft_bytes(struct play *p, lane_set set, int64_t n)
{
	enum { LARGE = 8, LARGE_BYTES = 5000, SMALL = 100, SMALL_BYTES = 500, BURSTS = 2 };
	int64_t from = play_now(p);
	play_cost_begins(p);
	(void)set, (void)n;
	for (int i = 0; i < LARGE; i++)
		raft_need_commits(p, 1, LARGE_BYTES);
	need_bytes_since(p, "8 commands of 5,000 bytes", from, 1.5 * LARGE * LARGE_BYTES);
	from = play_now(p);
	play_cost_begins(p);
	for (int i = 0; i < BURSTS; i++)
		raft_need_commits(p, SMALL, 0);
	need_bytes_since(p, "200 small commands in bursts of 100", from, SMALL * BURSTS * SMALL_BYTES);
}

void raft_storage(struct play *p, lane_set set, int64_t n)
{
	int64_t most = 0;
	(void)set, (void)n;
	for (int i = 1; i <= BATCHES; i++) {
		int worst = 0;
		most = 0;
		raft_need_commits(p, BATCH, COMMAND_PAD);
		raft_need_applied(p, COMMIT_MS);
		for (int node = 0; node < play_nodes(p); node++) {
			int64_t bytes = play_storage_bytes(p, node);
			worst = bytes > most ? node : worst;
			most = bytes > most ? bytes : most;
		}
		if (most > STORAGE_MAX)
			FAIL_AS(p, &large_folder, .n = { STORAGE_MAX, most, i * BATCH }, .text = { play_node_name(p, worst) },
				.nodes = lane_bit(worst),
				.claims = { CLAIM_NEVER(worst, play_text(p, "stores %lld bytes", (long long)most)) });
	}
	if (storage_is_measured(p, play_storage_bytes(p, 0)))
		play_measure(p, "largest data folder", (double)most / 1000, "kB",
			play_text(p, "<= %.0f kB", STORAGE_MAX / 1000.0));
}

/* --- messages that come late, and a log that is wrong for long --- */

/* Messages of the leader to one follower overtake one another, until the last command is committed. */
void raft_burst(struct play *p, lane_set near, int64_t n)
{
	enum { GAP_MS = 4, LATE_MS = 15 };
	int leader = raft_need_leader(p);
	struct op *op = NULL;
	play_latency(p, lane_bit(leader), near, LATE_MS, 0, DIST_EXPONENTIAL);
	for (int i = 0; i < n; i++) {
		op = raft_send(p, leader, 2000);
		play_for(p, GAP_MS);
	}
	play_until(p, raft_op_has_ended, op, 1500);
}

enum { UNCOMMITTED = 50, LINK_MS = 40, BACKUP_MS = 2500 };

static const struct wording slow_backup = {
	"Efficiency: log repair takes few round trips", PAPER "5.3, last paragraphs",
	"{a} replaces its {0} uncommitted entries and applies entry {1} within {x} s, at {2} ms per message",
	"after {y} s it had applied only up to entry {3}",
	"count the round trips. How far does the leader lower next_index after each rejection by {a}, and how many entries "
	"does it send per message?", .kind = FINDING_OTHER,
	.lesson_rule = RULE_FAST_REPAIR, .subject = SUBJECT("log index", "{1}", 0) };

struct catching_up { int node; int64_t index; size_t leaders; };

static bool has_caught_up(struct play *p, void *arg)
{
	const struct catching_up *c = arg;
	return raft_applied(p, c->node)->index >= c->index;
}

static bool has_or_elected(struct play *p, void *arg)
{
	const struct catching_up *c = arg;
	return has_caught_up(p, arg) || raft_world(p)->raft.leaders != c->leaders;
}

/* A node comes back with entries that no majority got. Its time is counted from the last election; a new leader gets a
 * command, as it may know what is committed only by that (5.4.2). */
void raft_backup(struct play *p, lane_set set, int64_t unused)
{
	const struct raft *r = &raft_world(p)->raft;
	struct catching_up c = { .node = lane_first(set), .index = raft_world(p)->index };
	int64_t since_ns;
	(void)unused;
	play_latency(p, scene_all(p), scene_all(p), LINK_MS, 0, DIST_CONSTANT);
	do {
		since_ns = play_now(p);
		if (c.leaders)
			raft_send(p, raft_leader(r, p), 5000);
		c.leaders = r->leaders;
	} while (play_until(p, has_or_elected, &c, BACKUP_MS) && !has_caught_up(p, &c));
	const char *limit = play_text(p, "%.1f", BACKUP_MS / 1000.0), *took = play_text(p, "%.1f", seconds_since(p, since_ns));
	if (has_caught_up(p, &c))
		play_measure(p, "time to catch up", seconds_since(p, since_ns), "s", play_text(p, "<= %s s", limit));
	else
		play_measure(p, "entries applied when the time was up", (double)raft_applied(p, c.node)->index, "",
			play_text(p, ">= %lld", (long long)c.index));
	if (!has_caught_up(p, &c) && (scene_here(p) & lane_bit(c.node)) &&
		play_supports(p, EXACT_TIME, "the time limit for the repair"))
		FAIL_AS(p, &slow_backup, .at = { raft_node(p, c.node)->state_seq }, .text = { limit, took },
			.n = { UNCOMMITTED, c.index, LINK_MS, raft_applied(p, c.node)->index },
			.claims = { CLAIM(r->log.entry[c.index <= r->log.entries ? c.index : 0].seq, "applied it"),
				CLAIM_NEVER(c.node,
				play_text(p, "applied only up to %lld", (long long)raft_applied(p, c.node)->index)) });
}

/* --- a vote that is forgotten --- */

enum { SLOW_MS = 1000, VOTE_MS = 4000 };

struct voting { int rival, leader, voter; bool own; };

/* A node that has voted in a term that the rival has not left behind: for another, or, when that is asked for, for
 * itself. */
static bool somebody_voted(struct play *p, void *arg)
{
	struct voting *v = arg;
	for (int i = 0; i < play_nodes(p); i++) {
		const struct raft_node *n = raft_node(p, i);
		bool voted = v->own ? n->role == RAFT_CANDIDATE : n->vote >= 0 && n->vote != i && n->vote != v->leader;
		if (i == v->rival || i == v->leader || !voted || n->vote == v->rival)
			continue;
		v->voter = i;
		return raft_node(p, v->rival)->term <= n->term;
	}
	return false;
}

static bool rival_asks(struct play *p, void *arg)
{
	const struct voting *v = arg;
	return raft_node(p, v->rival)->term >= raft_node(p, v->voter)->term;
}

/* Leader and rival hear nobody, the others all but the leader, or nobody where each is to vote for itself. When there
 * is a voter, it hears the rival, and nobody else hears anybody. */
static void leave_voting(struct play *p, const struct voting *v)
{
	struct partition part = { { 0 } };
	for (int i = 0; i < play_nodes(p); i++)
		part.drop[i] = v->own || v->voter >= 0 || i == v->leader || i == v->rival ? scene_all(p) & ~lane_bit(i) :
			lane_bit(v->leader);
	if (v->voter >= 0)
		part.drop[v->voter] &= ~lane_bit(v->rival);
	scene_cut(p, &part, 0);
}

static void note_second_request(struct play *p, const struct voting *v, bool same_term, uint64_t restart)
{
	play_sometimes(p, same_term && message_since(p, restart, EVENT_RECV, NULL, lane_bit(v->rival), lane_bit(v->voter)),
		v->own ? "a restarted candidate is asked for its vote in the same term" :
		"a restarted voter is asked for a second vote in the same term");
}

/* The rival stands in the same terms as the others, and what it says takes a second. A node votes for another one, or
 * for itself, and is killed at once; it is up again when the rival's request for the same term arrives. */
void raft_forgotten_vote(struct play *p, lane_set set, int64_t own)
{
	struct voting v = { .leader = raft_need_leader(p), .voter = -1, .own = own };
	(void)set;
	play_watch_saves(p, scene_all(p)); /* raft_torn_vote can separate two saves only if it has seen them before */
	v.rival = play_one(p, scene_all(p) & ~lane_bit(v.leader));
	leave_voting(p, &v);
	play_latency(p, lane_bit(v.rival), scene_all(p), SLOW_MS, 0, DIST_CONSTANT);
	bool voted = play_until(p, somebody_voted, &v, VOTE_MS);
	if (!own)
		play_sometimes(p, voted, "a node crashes right after it votes for another one");
	if (!voted)
		return;
	leave_voting(p, &v);
	scene_kill(p, lane_bit(v.voter));
	play_until(p, rival_asks, &v, 2000);
	bool same_term = raft_node(p, v.rival)->term == raft_node(p, v.voter)->term;
	uint64_t asked = raft_node(p, v.rival)->term_seq;
	int64_t arrives_ns = asked ? trace_at(play_trace(p), asked)->t_ns + SLOW_MS * NS_PER_MS : 0;
	int64_t left_ms = (arrives_ns - play_now(p)) / NS_PER_MS - 10;
	play_for(p, left_ms > 0 ? left_ms : 0);
	uint64_t restart = trace_count(play_trace(p));
	scene_start(p, lane_bit(v.voter));
	play_for(p, 300);
	note_second_request(p, &v, same_term, restart);
}

/* With pre-vote, the rival above hears no node and never becomes a candidate. So here it is the first node that does
 * become one, and its requests are held from that moment on. */
struct held_election { struct voting v; int64_t term; };

static bool rival_stands(struct play *p, void *arg)
{
	struct held_election *h = arg;
	for (int i = 0; i < play_nodes(p); i++)
		if (i != h->v.leader && raft_node(p, i)->role == RAFT_CANDIDATE && raft_node(p, i)->term > h->term) {
			h->v.rival = i;
			h->term = raft_node(p, i)->term;
			return true;
		}
	return false;
}

static bool votes_against_rival(struct play *p, void *arg)
{
	struct held_election *h = arg;
	for (int i = 0; i < play_nodes(p); i++) {
		const struct raft_node *n = raft_node(p, i);
		if (n->term == h->term && n->vote >= 0 && n->vote != h->v.rival && (n->vote == i) == h->v.own) {
			h->v.voter = i;
			return true;
		}
	}
	return false;
}

static void hold_messages_of(struct play *p, int node, int64_t ms)
{
	play_fault(p, (struct fault){ .kind = FAULT_LATE, .from = lane_bit(node), .to = scene_all(p),
		.mean_ns = ms * NS_PER_MS });
}

void raft_held_vote(struct play *p, lane_set set, int64_t own)
{
	struct held_election h = { .v = { .leader = raft_need_leader(p), .voter = -1, .own = own } };
	(void)set;
	h.term = raft_node(p, h.v.leader)->term;
	scene_alone(p, lane_bit(h.v.leader));
	if (!play_until(p, rival_stands, &h, VOTE_MS))
		return;
	hold_messages_of(p, h.v.rival, 2 * VOTE_MS);
	scene_alone(p, lane_bit(h.v.leader) | lane_bit(h.v.rival));
	if (!play_until(p, votes_against_rival, &h, VOTE_MS))
		return;
	leave_voting(p, &h.v);
	scene_kill(p, lane_bit(h.v.voter));
	uint64_t restart = trace_count(play_trace(p));
	scene_start(p, lane_bit(h.v.voter));
	hold_messages_of(p, h.v.rival, 0);
	play_for(p, 50);
	note_second_request(p, &h.v, true, restart);
}

/* --- a death between term and vote --- */

bool raft_is_unsaid(struct play *p, const struct event *e)
{
	struct raft_world *w = raft_world(p);
	if (e->kind == EVENT_STATE && (w->doomed & lane_bit(e->src)) &&
		slice_is(report_text(p, e->text, "role"), "candidate") &&
		report_number(e->text, "term") > raft_node(p, e->src)->term) {
		w->dying = lane_bit(e->src);
		w->doomed = 0;
	}
	return w->dying && (e->kind == EVENT_STATE || e->kind == EVENT_SEND) && e->src == lane_first(w->dying);
}

static bool somebody_dies(struct play *p, void *arg)
{
	(void)arg;
	return raft_world(p)->dying != 0;
}

/* The leader is cut off. The first one that stands dies when it has written one file, and nobody has heard of its new
 * term. It may come back in either term, but not with a new vote in the old one. */
void raft_torn_vote(struct play *p, lane_set set, int64_t lost_ms)
{
	struct raft_world *w = raft_world(p);
	set = scene_all(p) & ~lane_bit(raft_need_leader(p));
	play_watch_saves(p, set);
	scene_alone(p, scene_all(p) & ~set);
	w->doomed = play_is_partial(p) ? 0 : set;
	if (!play_sometimes(p, play_until(p, somebody_dies, NULL, VOTE_MS), "a node crashes as it becomes a candidate")) {
		w->doomed = 0;
		return;
	}
	int node = lane_first(w->dying);
	scene_alone(p, scene_all(p));
	play_kill(p, node);
	if (play_is_partial(p))
		play_unknown(p, "with a fault omitted, a node whose reports were ignored can still reach the others");
	if (play_tear(p, node))
		w->raft.node[node].torn_seq = trace_count(play_trace(p));
	play_for(p, lost_ms);
	w->dying = 0;
	play_start(p, node);
}

/* --- Figure 8 --- */

enum { STEER_MS = 60000 }; /* until chance has made the one node leader that can win */

struct awaited { int node; int64_t term; };

static bool leads_anew(struct play *p, void *arg)
{
	const struct awaited *a = arg;
	const struct raft_node *n = raft_node(p, a->node);
	return n->state_seq && n->role == RAFT_LEADER && n->term > a->term;
}

/* A partition may follow. On docker it takes some milliseconds, so the winner's first entries must take longer. */
static bool await_election(struct play *p, struct awaited *a, int64_t limit_ms)
{
	enum { DELAY_MS = 20 };
	if (!play_order_is_exact(p))
		play_latency(p, lane_bit(a->node), scene_all(p), DELAY_MS, 0, DIST_CONSTANT);
	return play_until(p, leads_anew, a, limit_ms);
}

static bool elect(struct play *p, int hub, lane_set spokes, int64_t limit_ms)
{
	scene_star(p, hub, spokes);
	const struct raft_node *n = raft_node(p, hub);
	struct awaited a = { hub, n->role == RAFT_LEADER && play_is_up(p, hub) ? n->term : -1 };
	return await_election(p, &a, limit_ms);
}

void raft_wins(struct play *p, lane_set set, int64_t n)
{
	struct awaited a = { lane_first(set), raft_node(p, lane_first(set))->term };
	(void)n;
	play_sometimes(p, await_election(p, &a, STEER_MS), "the only node that can reach a majority is elected");
	scene_alone(p, scene_all(p));
}

/* (a) to (e) of Figure 8, as far as elections go that way. s1 leads, s2 has its entries, s5 has another one. With
 * commands of more than 30,000 bytes, one message cannot bring both entries, and what s1 adds in its next term. */
void raft_figure_8(struct play *p, lane_set set, int64_t pad)
{
	int s1 = raft_need_leader(p), s2 = play_one(p, scene_all(p) & ~lane_bit(s1));
	int s5 = play_one(p, scene_all(p) & ~lane_bit(s1) & ~lane_bit(s2));
	lane_set rest = scene_all(p) & ~(lane_bit(s1) | lane_bit(s2) | lane_bit(s5));
	int s3 = play_one(p, rest);
	const char *situation = play_text(p, "a leader is re-elected with %s entries of its earlier term, as in Figure 8 (c)",
		pad ? "large" : "small");
	(void)set;
	play_sometimes(p, false, situation);
	play_note(p,
		"Figure 8 (a): leader %s replicates an entry only to %s", play_node_name(p, s1), play_node_name(p, s2));
	scene_star(p, s1, lane_bit(s2));
	for (int i = 0; i < 2; i++)
		play_send_body(p, -1, s1, raft_propose_body(p, (int)pad), 1000);
	play_for(p, 300);
	scene_kill(p, lane_bit(s1));
	play_note(p, "Figure 8 (b): %s is elected without that entry and appends one that it cannot replicate",
		play_node_name(p, s5));
	if (!elect(p, s5, rest, STEER_MS))
		return;
	scene_alone(p, scene_all(p));
	raft_send(p, s5, 1000);
	play_for(p, 100);
	scene_kill(p, lane_bit(s5));
	scene_start(p, lane_bit(s1));
	play_note(p, "Figure 8 (c): %s is re-elected and replicates its old entry to %s", play_node_name(p, s1),
		play_node_name(p, s3));
	if (!play_sometimes(p, elect(p, s1, lane_bit(s2) | lane_bit(s3), STEER_MS), situation))
		return;
	int64_t entries = raft_world(p)->raft.log.entries;
	play_until(p, raft_has_more_entries, &entries, pace_election_ms(p, 500));
	scene_alone(p, scene_all(p));
	scene_kill(p, lane_bit(s1));
	scene_start(p, lane_bit(s5));
	play_note(p, "Figure 8 (d): %s can be re-elected unless a majority holds an entry from a later term",
		play_node_name(p, s5));
	if (elect(p, s5, rest | lane_bit(s2), pace_election_ms(p, 4000)))
		play_wait(p, raft_send(p, s5, 2000));
}

/* Every node that says that it leads gets a command; then perhaps the leader is cut off or killed. Three are left. */
void raft_figure_8_random(struct play *p, lane_set away, int64_t rounds)
{
	struct rng *rng = play_rng(p);
	while (rounds-- > 0) {
		for (int i = 0; i < play_nodes(p); i++)
			if (play_is_up(p, i) && raft_node(p, i)->role == RAFT_LEADER)
				raft_send(p, i, 300);
		bool is_long = rng_below(rng, 10) < 2;
		play_for(p, pace_election_ms(p, is_long ? 150 + (int64_t)rng_below(rng, 150) : (int64_t)rng_below(rng, 30)));
		int leader = raft_leader_of(p, scene_here(p));
		if (leader >= 0 && rng_below(rng, 2)) {
			if (rng_below(rng, 4) == 0)
				scene_kill(p, lane_bit(leader));
			else
				scene_alone(p, away |= lane_bit(leader));
		}
		if (lane_set_count(scene_here(p)) >= 3)
			continue;
		int back = play_one(p, scene_all(p) & ~scene_here(p));
		scene_start(p, lane_bit(back));
		scene_alone(p, away &= ~lane_bit(back));
	}
}

/* --- churn --- */

static int leader_now(struct play *p)
{
	return raft_leader(&raft_world(p)->raft, p);
}

/* Two of three proposals go to whom the judge thinks the leader. */
static void next_proposal(struct play *p, struct op *op, struct rng *rng, struct buf *body, void *arg)
{
	int leader = leader_now(p), node = (int)rng_below(rng, (uint64_t)play_nodes(p));
	(void)arg;
	op->node = rng_below(rng, 3) && leader >= 0 ? leader : node;
	buf_slice(body, raft_propose_body(p, 0));
}

void raft_churn(struct play *p, lane_set set, int64_t ms)
{
	int64_t second_ms = pace_election_ms(p, 1000);
	(void)set;
	ms = pace_election_ms(p, ms);
	play_nemesis(p, &(struct nemesis){ .kinds = NEMESIS_KILL_ROLE | NEMESIS_ISOLATE_ROLE | NEMESIS_KILL | NEMESIS_HALVES |
		NEMESIS_SWIZZLE, .every_ms = 2 * second_ms / 5, .hold_ms = second_ms / 2, .duration_ms = ms,
		.role = leader_now });
	play_workload(p, &(struct workload){ .clients = 5, .rate = 30 * 1000.0 / (double)second_ms, .duration_ms = ms,
		.timeout_ms = 3 * second_ms / 2, .next = next_proposal });
}

/* --- odd messages --- */

/* Requests that no sane client sends, and answers that nobody asked for. */
static const char *const garbage[] = {
	"{}", "{\"type\":42}", "{\"type\":null}", "{\"type\":\"\",\"in_reply_to\":\"x\"}",
	"{\"type\":\"propse\",\"command\":\"x\"}",
	"{\"type\":\"propose\"}", "{\"type\":\"propose\",\"command\":7}", "{\"type\":\"propose\",\"command\":[1]}",
	"{\"type\":\"reconfigure\"}", "{\"type\":\"reconfigure\",\"add\":7}", "{\"type\":\"reconfigure\",\"remove\":\"n99\"}",
	"{\"type\":\"request_vote\"}", "{\"type\":\"request_vote\",\"term\":\"7\",\"candidate_id\":3}",
	"{\"type\":\"append_entries\"}", "{\"type\":\"append_entries\",\"term\":null,\"entries\":5}",
	"{\"type\":\"append_entries\",\"term\":\"x\",\"entries\":[{}],\"leader_commit\":\"y\"}",
	"{\"type\":\"install_snapshot\"}", "{\"type\":\"install_snapshot\",\"term\":[],\"last_included_index\":null}",
	"{\"type\":\"request_vote_ok\"," TO_NOTHING ",\"vote_granted\":\"yes\"}",
	"{\"type\":\"append_entries_ok\"," TO_NOTHING ",\"success\":1}",
	"{\"type\":\"install_snapshot_ok\",\"in_reply_to\":-1}",
	"{\"type\":\"error\"," TO_NOTHING ",\"code\":99}", "{\"type\":\"propose_ok\"," TO_NOTHING ",\"index\":1}",
	"{\"type\":\"request_vote\",\"term\":1000,\"candidate_id\":3,\"last_log_index\":\"x\"}",
	"{\"type\":\"append_entries\",\"term\":2000,\"prev_log_index\":\"x\",\"entries\":5}",
};

/* The leader is asked, because a follower may refuse a request without looking at it. */
static void need_propose_rejected(struct play *p)
{
	static const struct wording accepted = { "Input validation: a propose without a command is rejected",
		SOURCE_GUIDE ", Tests", "error 12 in reply to {x}", "{y}",
		"does your propose handler check that the command is a string, and reply with the error?",
		.kind = FINDING_OTHER, .lesson_rule = RULE_MALFORMED, .subject = SUBJECT("request", "propose", 'a') };
	const struct op *op = play_ask(p, raft_need_leader(p), "{\"type\":\"propose\"}");
	bool deposed = op->code == ERROR_UNAVAILABLE && !play_time_is_exact(p);
	if (op->status != OP_FAILED || (op->code != ERROR_MALFORMED && !deposed))
		FAIL_AS(p, &accepted, .at = { op->call_seq, op->return_seq },
			.text = { play_quote(p, op->request), say_answer(p, op) },
			.claims = { CLAIM_WRONG(op->return_seq ? op->return_seq : op->call_seq, "gave no error 12") });
}

void raft_garbage(struct play *p, lane_set set, int64_t gap_ms)
{
	static const struct wording changed = { "Input validation: malformed messages change no state",
		SOURCE_GUIDE ", Tests",
		"the term is still {0}, and the next command gets index {1}",
		"the term is {2}, and the next command got index {3}",
		"did a malformed message cause the change, or an election timeout? Validate the sender and every field "
		"before changing any state", .kind = FINDING_OTHER,
		.lesson_rule = RULE_MALFORMED };
	const struct raft_world *w = raft_world(p);
	int64_t term = w->raft.top_term, next = w->index + 1;
	/* The cluster was idle before the last command. A leader that appended no-ops then may go on with that. */
	bool appends_no_ops = w->index > 1 && w->index <= w->raft.log.entries && !w->raft.log.entry[w->index - 1].command.s;
	(void)set;
	for (size_t i = 0; i < ARRAY_LEN(garbage); i++) {
		for (int node = 0; node < play_nodes(p); node++)
			play_throw(p, node, slice_of(garbage[i]));
		play_for(p, gap_ms);
	}
	need_propose_rejected(p);
	raft_need_commits(p, 1, 0);
	if (appends_no_ops)
		play_skip(p, "the check that the log is unchanged", "the leader appends no-op entries while it is idle");
	if ((w->raft.top_term != term || (w->index != next && !appends_no_ops)) &&
		play_supports(p, EXACT_TIME, "the check that the term and the log are unchanged"))
		FAIL_AS(p, &changed, .n = { term, next, w->raft.top_term, w->index }, .nodes = scene_all(p),
			.hint = w->raft.top_term >= 1000 ? "a client's malformed message had such a term. Does the node check the "
				"sender before it adopts a term?" : w->raft.top_term == term ? "which malformed request was appended? "
				"Does its handler return after it has replied with error 12?" : NULL);
}
