#include "zab.h"

#include "claims.h"
#include "kit.h"
#include "kv.h"
#include "kv_store_words.h"
#include "phase.h"
#include "situation.h"
#include "stored_data.h"
#include "swarm.h"
#include "weather.h"
#include "wording.h"

/* --- election --- */

/* The leader that a node names; -1: it is looking. */
static int named_leader(struct play *p, int node)
{
	static const struct wording unknown = { "Reply format: get_leader_ok names a node", SOURCE_GUIDE ", part 1",
		"the name of a node in \"leader\", or error 11", "{x}",
		"does {a} reply with its leader's name, such as \"n3\"?", .kind = FINDING_OTHER,
		.lesson_rule = RULE_ELECTION, .subject = SUBJECT("request", "get_leader", 'a'),
		.claims = { CLAIM_WRONG('b', "named no node") } };
	const struct op *op = play_ask(p, node, "{\"type\":\"get_leader\"}");
	if (op->answer.n && op->code == ERROR_UNAVAILABLE)
		return -1;
	int leader = lane_find(play_lanes(p), slice_of(json_get_string(play_need_answer(p, op), "leader", "")));
	if (!lane_is_node(play_lanes(p), leader))
		FAIL_AS(p, &unknown, .at = { op->call_seq, op->return_seq }, .text = { say_answer(p, op) });
	return leader;
}

/* Right after named_leader. */
static struct finding_claim claim_leader(struct play *p, int node, int leader)
{
	const struct history *h = play_history(p);
	const struct op *op = history_at(h, history_count(h) - 1);
	return (struct finding_claim){ .seq = op->node == node ? op->return_seq : 0, .node = node,
		.says = leader < 0 ? "is looking" : play_text(p, "names %s", play_node_name(p, leader)) };
}

/* NULL if the leaders that the connected nodes name suggest no particular cause. */
static const char *why_undecided(lane_set named, lane_set connected, lane_set looking)
{
	if (named & ~connected)
		return "a node names a leader that it cannot reach. Does it look again when its leader is silent?";
	if (lane_set_count(named) == 1 && !(named & looking))
		return "the others have a leader. Does a node that is looking join a leader that is already elected?";
	return NULL;
}

lane_set zab_elected(struct play *p)
{
	static const struct wording undecided = { "Liveness: a connected quorum elects one leader",
		SOURCE_GUIDE ", part 1",
		"within {0} s, {x} all name the same one of them, and a node without a quorum names no leader", "{y}",
		"follow the vote messages. Does a node adopt a better vote, and resend its own?", .kind = FINDING_LIVENESS,
		.lesson_rule = RULE_ELECTION };
	lane_set connected = scene_here(p) & zab_of(p)->voters;
	int64_t limit_ms = SETTLE_MS + swarm_recovery_ms(p);
	for (int64_t deadline = play_now(p) + limit_ms * NS_PER_MS;; play_for(p, POLL_MS)) {
		lane_set named = 0, looking = 0, without_quorum = 0;
		const char *seen = "";
		struct facts f = { .n = { limit_ms / 1000 }, .nodes = connected, .subject =
			SUBJECT("request", "get_leader", 0) };
		size_t claims = 0;
		for (int i = 0; i < play_nodes(p); i++) {
			if (!play_is_up(p, i) || !(zab_of(p)->voters & lane_bit(i)))
				continue;
			int leader = named_leader(p, i);
			looking |= leader < 0 ? connected & lane_bit(i) : 0;
			named |= leader >= 0 && (connected & lane_bit(i)) ? lane_bit(leader) : 0;
			without_quorum |= leader >= 0 ? ~connected & lane_bit(i) : 0;
			seen = play_text(p, "%s%s%s %s%s", seen, *seen ? ", " : "", play_node_name(p, i),
				leader < 0 ? "is looking" : "names ", leader < 0 ? "" : play_node_name(p, leader));
			if (claims < FINDING_CLAIMS_MAX)
				f.claims[claims++] = claim_leader(p, i, leader);
		}
		bool agreed = !looking && lane_set_count(named) == 1 && (named & connected);
		if (agreed && !without_quorum)
			return named;
		if (play_now(p) < deadline)
			continue;
		for (size_t i = 0; i < claims; i++)
			f.claims[i].is_wrong = (agreed ? without_quorum : looking ? looking :
				connected) & lane_bit(f.claims[i].node);
		f.text[0] = say_nodes(p, connected);
		f.text[1] = seen;
		f.lesson_rule = agreed ? RULE_NO_QUORUM : RULE_ELECTION;
		f.hint = agreed ? "does a node wait for votes from a quorum? Does a leader step down when it no longer "
			"hears from one?" : why_undecided(named, connected, looking);
		play_fail_as(p, &undecided, &f);
	}
}

static void need_votes(struct play *p, lane_set, int64_t)
{
	need_sent(p, "vote");
}

/* --- epochs --- */

int zab_current_leader(struct play *p)
{
	const struct zab *z = zab_of(p);
	return z->established && !z->leader_restarted && play_is_up(p, z->leader) ? z->leader : -1;
}

const char *zab_say_progress(struct play *p)
{
	const struct zab *z = zab_of(p);
	if (z->discovered > z->established)
		return play_text(p, "%s sent new_leader for epoch %lld, but no quorum sent ack_leader",
			play_node_name(p, z->discoverer), (long long)z->discovered);
	if (!z->established)
		return "no node has sent new_leader";
	return play_text(p, "no node has sent new_leader since %s established epoch %lld", play_node_name(p, z->leader),
		(long long)z->established);
}

/* The latest new_epoch went unanswered, and its receiver had promised that epoch or a later one to another node. */
static const char *low_epoch_hint(struct play *p)
{
	const struct event *e = zab_of(p)->new_epoch;
	if (!e || !lane_is_node(play_lanes(p), e->dst) ||
		message_since(p, e->seq, EVENT_SEND, "ack_epoch", lane_bit(e->dst), lane_bit(e->src)))
		return NULL;
	const struct zab_node *receiver = &zab_of(p)->node[e->dst];
	if (receiver->promised_to == e->src || json_get_int(play_json(p, e->text), "epoch", 0) > receiver->promised)
		return NULL;
	return hint_diagnosis(p, e->seq, receiver->promised_at, play_text(p, "%s has already promised epoch %lld. Is the "
		"new epoch above every accepted epoch of the quorum?", play_node_name(p, e->dst),
		(long long)receiver->promised));
}

static void wait_for_epoch(struct play *p, play_cond reached, int64_t after)
{
	static const struct wording stuck = { "Liveness: a connected quorum establishes an epoch",
		ZAB_PAPER "phases 1 and 2",
		"within {0} s, one of {x} completes discovery and synchronization, without any client request", "{y}",
		"follow one attempt through follower_info, new_epoch, ack_epoch, new_leader and ack_leader."
		IF_RETRY(" Does a stalled attempt end in a new election?"), .kind = FINDING_LIVENESS,
		.lesson_rule = RULE_ESTABLISHING };
	if (play_until(p, reached, &after, SETTLE_MS))
		return;
	if (play_is_partial(p))
		play_unknown(p, "no epoch began, but a fault that the script relies on was left out");
	FAIL_AS(p, &stuck, .n = { SETTLE_MS / 1000 }, .text = { say_nodes(p, scene_here(p)), zab_say_progress(p) },
		.nodes = scene_here(p), .hint = low_epoch_hint(p));
}

static bool is_synchronizing(struct play *p, void *)
{
	return zab_of(p)->discovered > zab_of(p)->established;
}

static bool is_established(struct play *p, void *after)
{
	const struct zab *z = zab_of(p);
	return z->established > *(const int64_t *)after && !z->leader_restarted && (scene_here(p) & lane_bit(z->leader));
}

/* After stall_sync, waits for a node that has completed discovery in a new epoch. */
static lane_set discoverer(struct play *p)
{
	wait_for_epoch(p, is_synchronizing, 0);
	return lane_bit(zab_of(p)->discoverer);
}

lane_set zab_await_leader(struct play *p)
{
	wait_for_epoch(p, is_established, 0);
	return lane_bit(zab_of(p)->leader);
}

static void restart_all(struct play *p, lane_set, int64_t)
{
	scene_kill(p, scene_all(p));
	int64_t before = zab_of(p)->established;
	scene_start(p, scene_all(p));
	wait_for_epoch(p, is_established, before);
}

/* Messages of this type wait until the next heal. */
static void delay_all(struct play *p, const char *type)
{
	struct fault late = { .kind = FAULT_LATE, .from = scene_all(p), .to = scene_all(p),
		.mean_ns = 2 * SETTLE_MS * NS_PER_MS };
	snprintf(late.type, sizeof late.type, "%s", type);
	play_fault(p, late);
}

/* Discovery can finish, but synchronization cannot. */
static void stall_sync(struct play *p, lane_set, int64_t)
{
	delay_all(p, "new_leader");
}

static bool has_sent_new_epoch(struct play *p, void *since)
{
	return zab_of(p)->new_epoch && zab_of(p)->new_epoch->seq > (uint64_t)*(const int64_t *)since;
}

/* Another candidate has since proposed the same epoch to the same node. */
static bool is_proposed_again(struct play *p, const struct event *first)
{
	int64_t epoch = json_get_int(play_json(p, first->text), "epoch", -1);
	const struct event *e = first;
	while ((e = message_since(p, e->seq, EVENT_SEND, "new_epoch", ~lane_bit(first->src), lane_bit(first->dst))))
		if (json_get_int(play_json(p, e->text), "epoch", 0) == epoch)
			return true;
	return false;
}

/* A candidate crashes when only one node has promised its epoch. That node is slow, so the next candidate picks the
 * same epoch, and asks it while the other promises are still in flight. If there is a `latecomer`, it starts only after
 * the crash, and the node that has promised restarts with it. Returns whether the epoch was proposed again. */
static bool contest_epoch(struct play *p, lane_set latecomer)
{
	enum { DELAY_MS = 5, NEXT_CANDIDATE_MS = 1000 };
	int64_t since = (int64_t)trace_count(play_trace(p));
	play_latency(p, scene_all(p), scene_all(p), DELAY_MS, 0, DIST_CONSTANT);
	delay_all(p, "ack_epoch");
	scene_start(p, scene_all(p) & ~latecomer);
	wait_for_epoch(p, has_sent_new_epoch, since);
	const struct event *first = zab_of(p)->new_epoch;
	lane_set candidate = lane_bit(first->src), promiser = lane_bit(first->dst);
	play_cut_one_way(p, candidate, scene_all(p) & ~candidate & ~promiser);
	play_for(p, 2 * DELAY_MS);
	scene_kill(p, candidate);
	play_latency(p, promiser, scene_all(p), 6 * DELAY_MS, 0, DIST_CONSTANT);
	if (latecomer) {
		scene_kill(p, promiser & ~latecomer);
		scene_start(p, promiser | latecomer);
	}
	play_for(p, NEXT_CANDIDATE_MS);
	bool is_contested = is_proposed_again(p, first);
	play_heal(p);
	return is_contested;
}

static void repeat_epoch(struct play *p, lane_set, int64_t)
{
	scene_kill(p, scene_all(p));
	play_sometimes(p, contest_epoch(p, 0), "two candidates propose the same epoch to one node");
}

/* The same across a restart of the node that has promised. The second candidate is n1, which an index of 0 can be
 * mistaken for. It otherwise loses every tie, so it first becomes the only follower in the latest epoch. */
static void repeat_epoch_after_restart(struct play *p, lane_set, int64_t)
{
	enum { SYNC_MS = 150 };
	lane_set first = lane_bit(0);
	scene_kill(p, scene_all(p));
	play_fault(p, (struct fault){ .kind = FAULT_LATE, .from = scene_all(p), .to = scene_all(p) & ~first,
		.mean_ns = 2 * SETTLE_MS * NS_PER_MS, .type = "new_leader" });
	scene_start(p, scene_all(p));
	discoverer(p);
	play_for(p, SYNC_MS);
	scene_kill(p, scene_all(p));
	play_heal(p);
	play_for(p, POLL_MS);
	contest_epoch(p, first);
}

/* In real time, a busy machine can make a correct node time out. */
static void need_stable(struct play *p, lane_set, int64_t)
{
	enum { IDLE_MS = 1500 };
	static const struct wording unstable = { "Liveness: a connected leader stays in office", SOURCE_GUIDE ", part 1",
		"no new epoch while no node fails and no message is lost", "{a} proposed another epoch at {@a}",
		"do the followers answer each ping, and does the leader extend its deadline when a quorum has answered?",
		.kind = FINDING_LIVENESS, .lesson_rule = RULE_STABILITY, .subject = SUBJECT("node", "{a}", 0),
		.claims = { CLAIM_WRONG('a', "proposed a new epoch") } };
	static const struct wording voting = { "Liveness: a node votes only while it is looking", SOURCE_GUIDE ", part 1",
		"no vote while the leader is connected and nothing fails", "{a} sent one at {@a}",
		"does {a} stop resending its vote once it follows or leads? Does the leader ping every node?",
		.kind = FINDING_LIVENESS, .lesson_rule = RULE_VOTES_WHILE_LOOKING, .subject = SUBJECT("node", "{a}", 0),
		.claims = { CLAIM_WRONG('a', "voted again") } };
	play_for(p, IDLE_MS);
	int64_t since = (int64_t)trace_count(play_trace(p));
	if (play_until(p, has_sent_new_epoch, &since, IDLE_MS))
		FAIL_AS(p, &unstable, .at = { zab_of(p)->new_epoch->seq });
	const struct event *vote = message_since(p, (uint64_t)since, EVENT_SEND, "vote", scene_all(p), scene_all(p));
	if (vote)
		FAIL_AS(p, &voting, .at = { vote->seq });
}

struct vote_watch {
	lane_set senders;
	uint64_t since;
	const struct event *vote;
};

static bool has_voted(struct play *p, void *arg)
{
	struct vote_watch *w = arg;
	w->vote = message_since(p, w->since, EVENT_SEND, "vote", w->senders, scene_all(p));
	w->since = trace_count(play_trace(p));
	return w->vote != NULL;
}

/* The nodes that are down restart, and vote. Another node may vote too, but only if it starts looking. */
static void need_no_answering_vote(struct play *p, lane_set, int64_t)
{
	enum { VOTING_MS = 300 };
	static const struct wording answering = { "Election: a node votes only while it is looking",
		SOURCE_GUIDE ", part 1", "no vote from a node that follows or leads",
		"{a} sent a vote at {@a}, while it named {x} as its leader",
		"does {a} ignore votes while it has a leader? In this lab, a returning node learns the leader from its pings",
		.kind = FINDING_OTHER, .lesson_rule = RULE_VOTES_WHILE_LOOKING, .subject = SUBJECT("node", "{a}", 0),
		.claims = { CLAIM_WRONG('a', "voted"), CLAIM('b', "names {x}") } };
	struct vote_watch w = { scene_here(p), trace_count(play_trace(p)), NULL };
	scene_start(p, scene_all(p));
	if (!play_until(p, has_voted, &w, VOTING_MS) || !w.vote)
		return;
	int node = w.vote->src, leader = named_leader(p, node);
	if (leader >= 0 && play_now(p) == w.vote->t_ns)
		FAIL_AS(p, &answering, .at = { w.vote->seq, claim_leader(p, node, leader).seq },
			.text = { play_node_name(p, leader) });
}

static bool has_proposed_epoch(struct play *p, void *epoch)
{
	const struct event *e = zab_of(p)->new_epoch;
	return e && json_get_int(play_json(p, e->text), "epoch", 0) >= *(const int64_t *)epoch;
}

/* A time of 0 ends the delay for these senders. */
static void delay_new_epoch(struct play *p, lane_set senders, int64_t ms)
{
	for (; senders; senders &= senders - 1)
		play_fault(p, (struct fault){ .kind = FAULT_LATE, .from = lane_bit(lane_first(senders)), .to = scene_all(p),
			.mean_ns = ms * NS_PER_MS, .type = "new_epoch" });
}

/* While one node is down, a candidate accepts two epochs of which no other node hears. The others establish a lower
 * one, and their leader is the node that the candidate's new_epoch then reaches. The candidate returns, and can never
 * join that epoch. */
static void outbid_leader(struct play *p, lane_set absent, int64_t)
{
	lane_set rest = scene_all(p) & ~absent;
	int64_t epoch = zab_of(p)->established + 2;
	scene_kill(p, rest);
	delay_new_epoch(p, rest, 2 * SETTLE_MS);
	scene_start(p, rest);
	bool proposed = play_until(p, has_proposed_epoch, &epoch, SETTLE_MS);
	lane_set candidate = proposed ? lane_bit(zab_of(p)->new_epoch->src) : 0, others = scene_all(p) & ~candidate;
	int64_t before = zab_of(p)->established;
	scene_kill(p, rest);
	delay_new_epoch(p, rest & others, 0);
	play_for(p, POLL_MS);
	scene_start(p, others);
	wait_for_epoch(p, is_established, before);
	play_sometimes(p, proposed && zab_of(p)->established < epoch,
		"a node has accepted a higher epoch than the leader's");
	play_heal(p);
	play_for(p, POLL_MS / 2);
	struct kv_client *c = kv_client_new(p, kv_of(p), others);
	kv_need(p, c, kv_write(p, c, 1));
	scene_start(p, candidate);
}

/* The old leader has a proposal of its own, and wins an election that the node with the latest epoch misses. That node
 * then follows it because of an old ping, and is the only one whose promise arrives. */
static void elect_outdated_leader(struct play *p, lane_set old, int64_t)
{
	enum { PING_MS = 200, TIMEOUT_MS = 1500 };
	struct fault ping = { .kind = FAULT_HOLD, .from = old };
	struct kv_client *c = kv_client_new(p, kv_of(p), old);
	play_for(p, PING_MS);
	for (lane_set rest = scene_all(p) & ~old; rest; rest &= rest - 1) {
		ping.to = lane_bit(lane_first(rest));
		play_fault(p, ping);
	}
	play_for(p, PING_MS);
	scene_alone(p, old);
	struct kv_op *o = kv_write(p, c, 1);
	kv_try(p, o, lane_first(old));
	kv_let_go(c, o);
	delay_all(p, "new_leader");
	lane_set recent = discoverer(p) & ~old;
	scene_alone(p, scene_all(p));
	play_for(p, TIMEOUT_MS);
	uint64_t since = trace_count(play_trace(p));
	int64_t last = (int64_t)since;
	scene_alone(p, recent);
	play_until(p, has_sent_new_epoch, &last, SETTLE_MS);
	scene_alone(p, scene_all(p) & ~old & ~recent);
	if (recent) /* shrink may have left out the partition */
		play_fault(p, (struct fault){ .kind = FAULT_RELEASE, .from = old, .to = recent });
	play_for(p, PING_MS);
	play_sometimes(p, message_since(p, since, EVENT_RECV, "ack_epoch", recent, old),
		"a promise reports a more recent history than the candidate's");
	play_calm(p);
}

static bool has_received_history(struct play *p, void *node)
{
	const struct event *e = trace_at(play_trace(p), trace_count(play_trace(p)));
	return e->kind == EVENT_RECV && e->dst == *(const int *)node &&
		slice_is(trace_type_name(play_trace(p), e->type), "new_leader");
}

/* A follower that has missed a write crashes between its saves for new_leader. Its reply is lost with
 * it, and so does not bind it. It has nothing to truncate, so saving the history first is safe. */
static void tear_synchronization(struct play *p, lane_set follower, int64_t)
{
	int node = lane_first(follower);
	struct zab_node before = zab_of(p)->node[node];
	bool can_tear = play_supports(p, EXACT_STEPS, "a crash between two saves") && play_watch_saves(p, follower);
	scene_start(p, follower);
	if (!can_tear || !play_until(p, has_received_history, &node, SETTLE_MS))
		return;
	play_for(p, 0);
	scene_alone(p, follower);
	scene_kill(p, follower);
	if (!play_is_partial(p) && play_tear(p, node))
		zab_of(p)->node[node] = before;
	play_for(p, POLL_MS);
	scene_start(p, follower);
	play_for(p, POLL_MS);
	play_heal(p);
}

const struct scene_word zab_epoch_words[] = {
	{ .name = "elected", .set = zab_elected }, { .name = "voted", .act = need_votes },
	{ .name = "discoverer", .set = discoverer }, { .name = "leader", .set = zab_await_leader },
	{ .name = "reboot", .act = restart_all }, { .name = "stall", .act = stall_sync },
	{ .name = "duel", .act = repeat_epoch }, { .name = "stable", .act = need_stable },
	{ .name = "outbid", .act = outbid_leader }, { .name = "outdated", .act = elect_outdated_leader },
	{ .name = "tear", .act = tear_synchronization }, { .name = "rematch", .act = repeat_epoch_after_restart },
	{ .name = "rejoin", .act = need_no_answering_vote }, { .more = kv_store_words },
};
