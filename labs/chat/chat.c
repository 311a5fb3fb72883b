/* chat.c - a room on several nodes: everybody may speak on any of them, and everybody reads the same. How the nodes
 * bring that about is their own affair; n1 never dies, so that one of them may have a special part. */
#include <stdlib.h>

#include "canon.h"
#include "carried.h"
#include "claims.h"
#include "deliveries_live.h"
#include "kit.h"
#include "lab_page.h"
#include "live_check.h"
#include "live_setup.h"
#include "message_fault.h"
#include "parts/liveness.h"
#include "parts/phases.h"
#include "parts/state_reads.h"
#include "phase.h"
#include "query.h"
#include "suspects.h"
#include "swarm.h"
#include "validation.h"

/* The lesson's rules. */
enum {
	RULE_INTEGRITY = 1, RULE_NO_DUPLICATION = 2, RULE_RELIABLE_DELIVERY = 3, RULE_EQUAL_TEXTS = 4, RULE_APPEND_ONLY = 5,
	RULE_READ_YOUR_WRITES = 6, RULE_REPLIES = 7, RULE_NO_SHARED_STATE = 8, RULE_MALFORMED = 9, RULE_CAUSAL_ORDER = 11,
	RULE_TOTAL_ORDER = 12, RULE_CONCURRENT_POSTS = 13, RULE_CATCHING_UP = 14, RULE_PROGRESS = 15,
	RULE_POSTING_AFTER_RESTART = 16, RULE_RECOVERY = 17,
};

/* The number at the beginning of the last text that the node has shown; 0: it has shown none. */
static long last_seen(struct play *p, int node)
{
	const struct history *h = play_history(p);
	for (size_t i = history_count(h); i-- > 0;) {
		const struct op *op = history_at(h, i);
		if (op->node != node || op->status != OP_OK || !op_is(op, "read"))
			continue;
		const json_t *texts = json_get(play_answer(p, op), "texts");
		const char *last = json_string_value(json_array_get(texts, json_array_size(texts) - 1));
		return last ? strtol(last, NULL, 10) : 0;
	}
	return 0;
}

enum { SAYS_NOTHING = 6 }; /* the text of this request is empty: a text like any other */

#define SAY_YES_BODY "{\"type\":\"say\",\"text\":\"yes\"}"

enum { DISTINCT_REQUESTS = 50, YES_EVERY = 8 };

static size_t count_requests(struct play *p)
{
	const struct history *h = play_history(p);
	size_t requests = 0;
	for (size_t i = 0; i < history_count(h); i++)
		requests += op_counts(history_at(h, i));
	return requests;
}

/* Repeated texts cannot be traced through the run, so they begin only after most other bugs have had time to show.
 * From then on, some requests repeat "yes". If n2 has several clients, they all do, so that their requests overlap. */
static bool repeats_yes(struct play *p, int node)
{
	size_t requests = count_requests(p);
	bool crowded = node == 1 && play_test(p)->day.clients > play_nodes(p);
	return (int64_t)requests >= swarm_range(p, "distinct texts", 0, DISTINCT_REQUESTS, DISTINCT_REQUESTS) &&
		(crowded || requests % YES_EVERY == 0);
}

/* As they are written in JSON. */
static const char *const awkward_texts[] = {
	"said \\\"hi\\\" in C:\\\\new\\\\", "line\\nbreak\\r\\n\\ttab", "gr\xc3\xbc\xc3\x9f \xe4\xbd\xa0 \xf0\x9f\x90\x98",
	"100%s | n2-1-1, a:b; [c] {d}",
};
enum { AWKWARD_EVERY = 7, LONG_TEXT = 1500, LONGEST_TEXT = 9000 };

/* Which of those texts the client's request has; one more stands for the long text. SIZE_MAX: none. Polls are not
 * counted, because they would take some of the turns. */
static size_t awkward_turn(struct play *p)
{
	size_t requests = count_requests(p), turn = requests / AWKWARD_EVERY - 1;
	return requests % AWKWARD_EVERY == 0 && turn <= ARRAY_LEN(awkward_texts) ? turn : SIZE_MAX;
}

static void write_awkward(struct buf *body, size_t number, size_t turn, int long_text)
{
	buf_printf(body, "{\"type\":\"say\",\"text\":\"%zu ", number);
	if (turn < ARRAY_LEN(awkward_texts))
		buf_str(body, awkward_texts[turn]);
	else
		for (int i = 0; i < long_text; i++)
			buf_char(body, (char)('a' + i % 26));
	buf_str(body, "\"}");
}

/* People read, and answer what they have read last. Some just say "yes", also on one node at the same time. */
static void next(struct play *p, struct op *op, struct rng *rng, struct buf *body, void *arg)
{
	(void)arg;
	long seen = last_seen(p, op->node);
	size_t number = history_count(play_history(p));
	size_t awkward = !play_test(p)->storms || swarm_option(p, "awkward texts") ? awkward_turn(p) : SIZE_MAX;
	if (number == SAYS_NOTHING)
		buf_str(body, "{\"type\":\"say\",\"text\":\"\"}");
	else if (awkward != SIZE_MAX)
		write_awkward(body, number, awkward, play_test(p)->day.weather ? LONG_TEXT : LONGEST_TEXT);
	else if (repeats_yes(p, op->node))
		buf_str(body, SAY_YES_BODY);
	else if (rng_below(rng, 2))
		buf_str(body, "{\"type\":\"read\"}");
	else if (seen)
		buf_printf(body, "{\"type\":\"say\",\"text\":\"%zu answers %ld\"}", number, seen);
	else
		buf_printf(body, "{\"type\":\"say\",\"text\":\" %zu  asks \"}", number); /* as people type */
}

/* In an empty room people also say the same. */
enum { SAYS_YES = 12, SAY_YES = 3 };

static void next_in_room(struct play *p, struct op *op, struct rng *rng, struct buf *body, void *arg)
{
	size_t number = history_count(play_history(p));
	if (number >= SAYS_YES && number < SAYS_YES + SAY_YES)
		buf_str(body, SAY_YES_BODY);
	else
		next(p, op, rng, body, arg);
}

/* The final reads have the same length, and are long enough for every acknowledged post. */
static bool has_converged(struct play *p)
{
	size_t acknowledged = 0, shortest = SIZE_MAX, longest = 0;
	FOR_OPS(op, p, NULL) {
		acknowledged += op->status == OP_OK && op_is(op, "say");
		if (!op->final)
			continue;
		size_t length = json_array_size(json_get(play_answer(p, op), "texts"));
		shortest = length < shortest ? length : shortest;
		longest = length > longest ? length : longest;
	}
	return shortest >= longest && shortest >= acknowledged;
}

/* Replaces each final read with a new one. The old one stays in the history as an ordinary read. */
static void repeat_final_reads(struct play *p)
{
	size_t count = history_count(play_history(p));
	for (size_t i = 0; i < count; i++) {
		struct op *old = history_at(play_history(p), i);
		if (old->final) {
			old->final = false;
			play_send(p, old->node, "{\"type\":\"read\"}")->final = true;
		}
	}
	for (size_t i = count; i < history_count(play_history(p)); i++) {
		struct op *read = history_at(play_history(p), i);
		play_wait(p, read);
		need_answer(p, read);
		need_keys(p, read);
	}
}

/* The lesson fixes no retransmission period, so nodes that still differ after the quiet phase get more time. */
static void await_convergence(struct play *p, int64_t extra_ms)
{
	enum { FIRST_PAUSE_MS = 250, SIMULATED_MS = 30000, REAL_MS = 10000 };
	int64_t left_ms = extra_ms + (play_time_is_exact(p) ? SIMULATED_MS : REAL_MS);
	for (int64_t pause_ms = FIRST_PAUSE_MS; left_ms > 0 && !has_converged(p); left_ms -= pause_ms, pause_ms *= 2) {
		play_for(p, pause_ms < left_ms ? pause_ms : left_ms);
		repeat_final_reads(p);
	}
}

/* The first message of each type on each link arrives again, however many posts have followed it. */
static void redeliver_oldest(struct play *p)
{
	enum { TYPES = 64, MOST = 40 };
	const struct trace *t = play_trace(p);
	uint64_t seen[NODES_MAX][NODES_MAX] = { { 0 } }, end = trace_count(t);
	for (uint64_t seq = 1, left = MOST; seq <= end && left > 0; seq++) {
		const struct event *e = trace_at(t, seq);
		uint64_t type = UINT64_C(1) << e->type % TYPES;
		if (!message_fault_can_name(t, e) || !lane_is_node(play_lanes(p), e->src) || !lane_is_node(play_lanes(p), e->dst) ||
			(seen[e->src][e->dst] & type))
			continue;
		seen[e->src][e->dst] |= type;
		left--;
		play_fault(p, message_fault(t, e, FAULT_REDELIVER));
	}
}

/* Whatever the faults left behind, each node can post again. This follows the convergence of the earlier posts, because
 * a new message would help a node that cannot detect the loss of the last one. */
static void post_everywhere(struct play *p)
{
	enum { REPLY_MS = 30000, ARRIVAL_MS = 100 };
	for (int i = 0; i < play_nodes(p); i++)
		need_served(p, i, play_text(p, "{\"type\":\"say\",\"text\":\"%s is back\"}", play_node_name(p, i)), REPLY_MS);
	play_for(p, ARRIVAL_MS);
	repeat_final_reads(p);
	await_convergence(p, 0);
}

/* One node is isolated for a minute, with a post on each side. No client posts afterwards, so the nodes must still be
 * trying when the partition heals. */
static void isolate_for_long(struct play *p)
{
	enum { PARTITION_MS = 60000, MOST_EVENTS = 6000, TIMEOUT_MS = 5000 };
	int isolated = (int)rng_below(play_rng(p), (uint64_t)play_nodes(p));
	int64_t start_ms = play_elapsed_ms(p);
	play_cut_off(p, lane_bit(isolated));
	play_send(p, isolated, "{\"type\":\"say\",\"text\":\"is anyone there?\"}");
	play_send(p, isolated == 0, "{\"type\":\"say\",\"text\":\"someone is missing\"}");
	play_for(p, TIMEOUT_MS);
	play_for_at_most(p, PARTITION_MS - TIMEOUT_MS, MOST_EVENTS);
	play_heal(p);
	repeat_final_reads(p);
	await_convergence(p, 2 * (play_elapsed_ms(p) - start_ms));
}

/* The phases after a storm run only if the nodes have converged. Otherwise the test fails on that. */
static bool ends_with_long_partition(struct play *p)
{
	enum { EVERY = 6 };
	return play_seed(p) % EVERY == 0 && swarm_option(p, "long partition") && has_converged(p);
}

static bool ends_with_old_messages(struct play *p)
{
	return swarm_option(p, "oldest messages") && has_converged(p);
}

static void catch_up(struct play *p)
{
	await_convergence(p, 0);
}

static void post_after_storm(struct play *p)
{
	if (has_converged(p))
		post_everywhere(p);
}

static void judge(struct play *p, enum telling telling)
{
	if (!play_test(p)->storms && !play_is_live(p)) /* a storm has waited in its phases */
		catch_up(p);
	need_deliveries(p, &(struct deliveries){ .give = "say", .value = "text", .read = "read", .list = "texts",
		.telling = telling });
}

/* Somebody had said the same before. */
static bool is_said_again(struct play *p, const struct op *op)
{
	struct slice text = json_member(op->request, "text");
	size_t i = 0;
	while (history_at(play_history(p), i) != op &&
		!slice_eq(json_member(history_at(play_history(p), i)->request, "text"), text))
		i++;
	return history_at(play_history(p), i) != op;
}

static size_t times_shown(struct play *p, const struct op *read, const char *text)
{
	const json_t *texts = json_get(play_answer(p, read), "texts");
	size_t times = 0;
	for (size_t i = 0; i < json_array_size(texts); i++) {
		const char *shown = json_string_value(json_array_get(texts, i));
		times += shown && strcmp(shown, text) == 0;
	}
	return times;
}

static size_t times_said(struct play *p, const struct op *say)
{
	size_t times = 0;
	FOR_OPS(op, p, NULL)
		times += op_counts(op) && slice_eq(json_member(op->request, "text"), json_member(say->request, "text"));
	return times;
}

/* A node that has shown the text as often as it was said, if possible the one on which it was said; -1: none. */
static int who_shows(struct play *p, const struct op *say)
{
	const char *text = json_get_string(play_json(p, say->request), "text", "");
	size_t said = times_said(p, say);
	int node = -1;
	for (size_t i = 0; i < history_count(play_history(p)) && node != say->node; i++) {
		const struct op *read = history_at(play_history(p), i);
		if (read->call_seq > say->call_seq && read->status == OP_OK && op_is(read, "read") &&
			times_shown(p, read, text) >= said)
			node = read->node;
	}
	return node;
}

/* The last time that another node received the text from there; NULL: never. */
static const struct event *last_arrival(struct play *p, const struct op *say)
{
	return last_arrival_of(p, json_member(say->request, "text"), lane_bit(say->node), ANY_LANE, say->call_seq,
		trace_count(play_trace(p)));
}

/* A later post on the same node was acknowledged, and this text was posted only once. */
static bool is_overtaken(struct play *p, const struct op *say)
{
	FOR_OPS(op, p, NULL)
		if (op->node == say->node && op->call_seq > say->call_seq && op->status == OP_OK && op_is(op, "say"))
			return times_said(p, say) == 1;
	return false;
}

static const char *why_silent(struct play *p, const struct op *op)
{
	static const char what_for[] = "what is this message waiting for? Check that it is retransmitted after a loss, and "
		"that delivery does not depend on a node that may be down";
	const struct event *arrival = last_arrival(p, op);
	int shown_on = who_shows(p, op);
	if (op->code == ERROR_MALFORMED && op_is(op, "say"))
		return "this request is valid, so check your input validation. An empty string is a valid chat message";
	if (shown_on < 0 && arrival && is_overtaken(p, op))
		return hint_diagnosis(p, arrival->seq, 0,
			play_text(p, "%s received this message, most recently at %s, and later posts of %s were acknowledged. "
			"Is it mistaken for a duplicate of another post, or is its reply lost among those of the waiting clients?",
			play_node_name(p, arrival->dst), say_time(p, arrival->t_ns), play_node_name(p, op->node)));
	if (last_event(p, EVENT_KILL, op->node, LANE_NONE, op->call_seq))
		return "follow this message in `dlab replay`: is it lost, held back, or mistaken for a duplicate? This node "
			"restarted earlier. Does it reuse message IDs that the other nodes remember from before the crash?";
	if (shown_on == op->node)
		return "this node delivered the message but did not reply. Can it keep track of several waiting clients?";
	if (shown_on >= 0)
		return play_text(p, "%s delivered this message. How does %s detect a missing message and get it retransmitted?",
			play_node_name(p, shown_on), play_node_name(p, op->node));
	if (is_said_again(p, op))
		return "an earlier chat message had the same text. Do you detect duplicates by text instead of by ID? If not, "
			"follow this message in `dlab replay`: where was it lost or held back?";
	if (times_said(p, op) > 1) /* a later copy would be mistaken for this one */
		return what_for;
	if (!arrival && !play_test(p)->day.weather && op_is(op, "say"))
		return "the network lost nothing, yet no other node received this text verbatim. Does it share its ID with "
			"another message, or is it stuck in a queue?";
	if (arrival && !last_event(p, EVENT_KILL, LANE_NONE, LANE_NONE, trace_count(play_trace(p))))
		return hint_diagnosis(p, arrival->seq, 0,
			play_text(p, "%s received this message, most recently at %s, but no read returned it. Is it stuck in "
			"the hold-back queue, or mistaken for a duplicate?", play_node_name(p, arrival->dst),
			say_time(p, arrival->t_ns)));
	return what_for;
}

static void judge_room(struct play *p)
{
	judge(p, TOLD_ALL);
	const struct state_reads *before = read_state(p, lanes_all_nodes(play_lanes(p)),
		(const char *const[]){ "{\"type\":\"read\"}", NULL });
	need_odd_refused(p);
	need_rejected(p, play_nodes(p) - 1, (const char *const[]){ "{\"type\":\"say\"}", "{\"type\":\"say\",\"text\":7}",
		"{\"type\":\"say\",\"text\":null}", NULL });
	need_state_unchanged(p, before);
}

static void judge_causal(struct play *p) { judge(p, TOLD_CAUSES_FIRST); }
static void judge_total(struct play *p) { judge(p, TOLD_IN_ONE_ORDER); }

/* --- bursts and backlogs after the workload; they would be slow in real time --- */

enum { SAY_MS = 5000, DOWN_MS = 300, MS_PER_POST = 250 /* for a node that sends one post at a time */ };

static struct op *post(struct play *p, int node, int queued)
{
	const char *body = play_text(p, "{\"type\":\"say\",\"text\":\"%zu\"}", history_count(play_history(p)));
	return play_send_body(p, -1, node, slice_of(body), SAY_MS + queued * MS_PER_POST);
}

static void judge_again(struct play *p, int posts)
{
	repeat_final_reads(p);
	await_convergence(p, posts * MS_PER_POST);
	judge_total(p);
}

/* A second post with the same text is still in flight when the first is delivered. */
static void play_equal_posts(struct play *p)
{
	enum { NODE = 1, LATENCY_MS = 20 };
	size_t first = history_count(play_history(p));
	play_latency(p, lane_bit(NODE), lanes_all_nodes(play_lanes(p)), LATENCY_MS, 0, DIST_CONSTANT);
	play_send(p, NODE, "{\"type\":\"say\",\"text\":\"me too\"}");
	play_for(p, LATENCY_MS - 1);
	play_send(p, NODE, "{\"type\":\"say\",\"text\":\"me too\"}");
	need_replies_since(p, first);
	need_served(p, NODE, "{\"type\":\"read\"}", SAY_MS);
	play_heal(p);
	judge_again(p, 0);
}

/* The room is quiet for a long time. Then one node misses a post, and no later post reveals the gap. The time allowed
 * suffices for a node whose polls have backed off during the silence. */
static void play_post_after_silence(struct play *p)
{
	enum { QUIET_MS = 35000, MOST_EVENTS = 6000, LOSS_MS = 300, ALLOWANCE = 2 * QUIET_MS / MS_PER_POST };
	play_for_at_most(p, QUIET_MS, MOST_EVENTS);
	size_t first = history_count(play_history(p));
	play_cut_off(p, lane_bit(play_nodes(p) - 1));
	post(p, 0, ALLOWANCE);
	play_for(p, LOSS_MS);
	play_heal(p);
	need_replies_since(p, first);
	judge_again(p, ALLOWANCE);
}

/* The first post of an incarnation is lost, and many later ones overtake its retransmission. */
static void play_overtaken_post(struct play *p)
{
	enum { NODE = 1, POSTS = 70, LOSS_MS = 5 };
	size_t first = history_count(play_history(p));
	play_kill(p, NODE);
	play_for(p, DOWN_MS);
	play_start(p, NODE);
	play_cut_one_way(p, lane_bit(NODE), lane_bit(0));
	post(p, NODE, POSTS);
	play_for(p, LOSS_MS);
	play_heal(p);
	for (int i = 1; i < POSTS; i++)
		post(p, NODE, POSTS);
	need_replies_since(p, first);
	judge_again(p, POSTS);
}

static int count_posts(struct play *p)
{
	int posts = 0;
	FOR_OPS(op, p, NULL)
		posts += op_counts(op) && op_is(op, "say");
	return posts;
}

/* Several incarnations begin within one second. Each has time to fetch the history post by post. */
static void play_quick_restarts(struct play *p)
{
	enum { NODE = 1, RESTARTS = 3, BRIEFLY_MS = 100 };
	for (int i = 0; i < RESTARTS; i++) {
		size_t first = history_count(play_history(p));
		play_kill(p, NODE);
		play_for(p, BRIEFLY_MS);
		play_start(p, NODE);
		post(p, NODE, count_posts(p));
		need_replies_since(p, first);
	}
	judge_again(p, count_posts(p));
}

/* A follower misses a long history, which still fits into one message. */
static void play_long_history(struct play *p)
{
	enum { NODE = 1, POSTS = 280, WAVE = 20 };
	play_kill(p, play_nodes(p) - 1);
	for (int posts = count_posts(p); posts < POSTS; posts += WAVE) {
		size_t first = history_count(play_history(p));
		for (int i = 0; i < WAVE; i++)
			post(p, NODE, WAVE);
		need_replies_since(p, first);
	}
	play_for(p, DOWN_MS);
	play_start(p, play_nodes(p) - 1);
	judge_again(p, POSTS);
}

static void play_old_messages(struct play *p)
{
	redeliver_oldest(p);
	post_everywhere(p);
	judge_total(p);
}

static const struct call calls[] = {
	{ "say {text:text}", "say_ok {}", "posts a chat message; reply once this node has delivered it", NULL,
		CALL_WRITES },
	{ "read {}", "read_ok {texts:[text]}", "returns the messages delivered on this node, oldest first", NULL,
		CALL_READS },
	{ 0 },
};

#define PART(word, says, asks, rules) { .id = word, .title = says, .next = asks, .poll = "{\"type\":\"read\"}", \
	.last = "{\"type\":\"read\"}", .unanswered = why_silent, .judge = rules }
static const struct part room = PART("room", "reliable broadcast", next_in_room, judge_room),
	causal = PART("causal", "causal broadcast", next, judge_causal),
	total = PART("total", "total order broadcast", next, judge_total),
	/* without a poll: who is killed at each step of a request must have nothing else to do */
	crash = { .id = "crash", .title = "crash recovery", .next = next, .last = "{\"type\":\"read\"}",
		.unanswered = why_silent, .judge = judge_total };

#define PEOPLE(in, n, people) .nodes = n, .part = &in, .day.node = OWN_NODE, .day.clients = people, .day.answered = 100
#define ROOM(in, n) PEOPLE(in, n, n)
#define BAD "loss nodes > nodes 20%; duplicate nodes > nodes 20%; reorder nodes > nodes 30%"
#define FAR "latency n2 > n4 120ms; latency n3 > n5 120ms; latency n1 > n3 60ms"
static const struct test_phase storm_phases[] = {
	{ "faults", "clients post during random faults", .play = day_play },
	{ "catch-up", "the nodes converge", .play = catch_up, .slot = BEFORE_JUDGE },
	{ "long", "one node is isolated for a minute",
		.play = isolate_for_long, .slot = BEFORE_JUDGE, .when = ends_with_long_partition, .needs = EXACT_TIME },
	{ "old-messages", "the oldest messages arrive again",
		.play = redeliver_oldest, .slot = BEFORE_JUDGE, .when = ends_with_old_messages },
	{ "post-again", "each node gets one more post", .play = post_after_storm, .slot = BEFORE_JUDGE },
	{ 0 },
};
#define STORM_ROW(people, per_s) .nodes = 4, .part = &crash, .limit_ms = 600000, .phases = storm_phases, \
	.day = { .clients = (people), .node = OWN_NODE, .rate = (per_s), .ms = 1500, .weather = "squall for 1500ms" }
/* Several clients wait at each node when it crashes or loses messages. */
static const struct test variants[] = {
	{ .id = "ten-clients", .title = "several clients wait at each node",
		STORM_ROW(10, 60), .swarm = { .min_nodes = 3, .max_nodes = 5 } },
	{ .id = "four-clients", .title = "four clients post, as in the main runs",
		STORM_ROW(4, 60), .swarm = { .min_nodes = 3, .max_nodes = 5 } },
	{ 0 },
};

static const struct test tests[] = {
	{ .id = "room-three", .title = "three nodes deliver every message", .points = 10, ROOM(room, 3), .day.rate = 50,
		.day.count = 60 },
	{ .id = "room-loss", .title = "messages are lost, duplicated and reordered", .points = 15, ROOM(room, 5),
		.day.rate = 50, .day.count = 100, .day.weather = BAD },
	{ .id = "room-garbage", .title = "survives malformed messages", .points = 5, ROOM(room, 3), .day.garbage = true },
	{ .id = "causal-far", .title = "an answer arrives before its question", .points = 15, ROOM(causal, 5), .day.rate = 60,
		.day.count = 90, .day.weather = FAR },
	{ .id = "causal-loss", .title = "causal order despite message loss", .points = 10, ROOM(causal, 5), .day.rate = 60,
		.day.count = 90, .day.weather = BAD },
	{ .id = "total-busy", .title = "total order with concurrent senders", .points = 15, PEOPLE(total, 5, 10),
		.day.rate = 200, .day.count = 150, .day.weather = "latency n2 > nodes 20ms",
		.phases = PHASES(
			{ "busy", "two clients per node send 200 requests per second", .play = day_play },
			{ "equal-posts", "two posts with the same text overlap on one node", .play = play_equal_posts }) },
	{ .id = "total-loss", .title = "total order despite message loss", .points = 5, PEOPLE(total, 5, 10), .day.rate = 60,
		.limit_ms = 600000, .day.count = 90, .day.weather = BAD,
		.phases = PHASES(
			{ "loss", "messages are lost, duplicated and reordered", .play = day_play },
			{ "last-post", "after up to 35 s of silence, one node misses a post",
				.play = play_post_after_silence, .needs = EXACT_TIME }) },
	{ .id = "crash-back", .title = "a follower crashes repeatedly", .points = 10, ROOM(crash, 3),
		.limit_ms = 600000,
		.day.ms = 12000, .day.rate = 20, .day.weather = "kill n? for 300ms at every step of say",
		.phases = PHASES(
			{ "every-step", "a follower crashes at every step of a post", .play = day_play },
			{ "overtaken", "n2 restarts, and the first of its 70 posts is lost",
				.play = play_overtaken_post, .needs = EXACT_TIME },
			{ "quick", "n2 restarts three times in quick succession, and posts",
				.play = play_quick_restarts, .needs = EXACT_TIME }) },
	{ .id = "crash-gone", .title = "the chat continues while a follower is down", .points = 10,
		.limit_ms = 600000,
		ROOM(crash, 4), .day.ms = 16000, .day.rate = 10, .day.weather = "3s kill n? for 7s",
		.phases = PHASES(
			{ "down", "a follower is down for 7 s", .play = day_play },
			{ "long-history", "a follower stays down until there are about 280 posts",
				.play = play_long_history, .needs = EXACT_TIME },
			{ "old-messages", "the oldest messages arrive again", .play = play_old_messages }) },
	{ STORMS, .points = 5, STORM_ROW(4, 60), .swarm = { .min_nodes = 3, .max_nodes = 5, .variants = variants } },
	{ 0 },
};

const struct lab lab_chat = {
	.id = "chat", .title = "causal and total order broadcast", .stage = 2, .kind = LAB_LINES, .tests = tests,
	.live_setup = LIVE_SETUP(.bench.max_requests = 400, LIVE_WORKLOADS(
		{ .next = next, .day = { .node = OWN_NODE, .rate = GROWING_READS_RATE } }),
		.shown = { .node = "" }),
	.calls = calls,
	.live = LIVE_CHECKS(
		{ "integrity, no duplication, causal order", .restart_part = "crash", .ended = deliveries_live_ended,
			.judge = judge_causal },
		{ "total order", .restart_part = "crash", .ended = deliveries_live_ended, .judge = judge_total }),
	.page = LAB_PAGE(
		{ "say", .label = "Send", .appends_to = "read", .post = "text" },
		{ "read", .label = "Messages" }),
	.rules = LESSON_RULES(
		RULE(RULE_INTEGRITY, "integrity"),
		RULE_IN("room-garbage", RULE_MALFORMED, "integrity"),
		RULE(RULE_NO_DUPLICATION, "no duplication"),
		RULE(RULE_RELIABLE_DELIVERY, "reliable delivery"),
		RULE_AFTER_RESTART(RULE_CATCHING_UP, "reliable delivery"),
		RULE(RULE_EQUAL_TEXTS, "equal messages"),
		RULE(RULE_APPEND_ONLY, "append-only delivery"),
		RULE(RULE_READ_YOUR_WRITES, "read-your-writes"),
		RULE(RULE_REPLIES, "availability"),
		RULE_IN("total-busy", RULE_CONCURRENT_POSTS, "availability"),
		RULE_IN("crash-gone", RULE_PROGRESS, "availability"),
		RULE_IN("storm", RULE_RECOVERY, "availability"),
		RULE_AFTER_RESTART(RULE_POSTING_AFTER_RESTART, "availability"),
		RULE(RULE_NO_SHARED_STATE, "no shared state"),
		RULE(RULE_MALFORMED, "input validation"),
		RULE(RULE_CAUSAL_ORDER, "causal order"),
		RULE(RULE_TOTAL_ORDER, "total order"),
		RULE_AFTER_RESTART(RULE_CATCHING_UP, "total order")),
};
