/* heartbeat.c - failure detection by heartbeats: a fixed timeout, an adaptive one, and the phi accrual detector.
 *
 * The test's config selects the detector. Clients keep asking every node whom it suspects, and heartbeat_rules.c
 * compares each reply with the heartbeats that had reached that node. */
#include "claims.h"
#include "heartbeat.h"
#include "kit.h"
#include "day.h"
#include "live_setup.h"
#include "parts/pictures.h"
#include "phase.h"
#include "query.h"
#include "scene.h"
#include "swarm.h"
#include "validation.h"

#define SUSPECTS "{\"type\":\"suspects\"}"
#define PHI "{\"type\":\"phi\"}"
#define THRESHOLD(value) "{\"type\":\"suspects\",\"threshold\":" #value "}"

enum { REPLY_MS = 5000 };

static void next_suspects(struct play *, struct op *, struct rng *, struct buf *body, void *)
{
	buf_str(body, SUSPECTS);
}

static void next_phi(struct play *, struct op *, struct rng *, struct buf *body, void *)
{
	buf_str(body, PHI);
}

static void print_suspects(const struct op *op, struct buf *body)
{
	if (op->key)
		buf_printf(body, "{\"type\":\"suspects\",\"threshold\":%lld}", (long long)op->key);
	else
		buf_str(body, SUSPECTS);
}

static void next_threshold(struct play *p, struct op *op, struct rng *rng, struct buf *body, void *)
{
	static const int64_t reported[] = { 1, 3, 0 };
	op->key = play_test(p)->storms ? rng_between(rng, 0, THRESHOLD_MAX) : reported[rng_below(rng, ARRAY_LEN(reported))];
	print_suspects(op, body);
}

static void next_either(struct play *p, struct op *op, struct rng *rng, struct buf *body, void *arg)
{
	static const unsigned weights[] = { 1, 1 };
	if (op->before) {
		op->key = op->before->extra;
		print_suspects(op, body);
		return;
	}
	op->extra = rng_below(rng, 3) ? rng_between(rng, 1, THRESHOLD_MAX) : 0;
	(swarm_operation(p, rng, weights, ARRAY_LEN(weights)) ? next_threshold : next_phi)(p, op, rng, body, arg);
}

/* Each `phi` is followed immediately by `suspects`, with the threshold in its `extra`. The replies must agree. */
static int64_t follow_phi(struct play *, struct op *op, void *)
{
	return op->status == OP_OK && op_is(op, "phi") ? 0 : -1;
}

/* A client gives up early only on a node that was down or paused. */
static void allow_slow_replies(struct play *p)
{
	day_set_reply_limit(p, REPLY_MS);
}

static void judge_validation(struct play *p)
{
	need_detector(p);
	need_odd_refused(p);
	need_rejected(p, 0, (const char *const[]){ THRESHOLD(0), THRESHOLD(9), THRESHOLD(-1), THRESHOLD(2.5),
		THRESHOLD(true), THRESHOLD("3"), THRESHOLD(4294967297), NULL });
}

/* --- a partition of over a minute, after which no node may have given up on a peer --- */

enum { LONG_PARTITION_MS = 67000, SPARSE_MS = 1030, DENSE_MS = 30, DENSE_PHASE_MS = 800 };

static void poll_nodes(struct play *p, int64_t every_ms, int64_t for_ms)
{
	for (; for_ms > 0; for_ms -= every_ms) {
		play_for(p, every_ms);
		for (int node = 0; node < play_nodes(p); node++) {
			if (!play_is_up(p, node))
				continue;
			const struct op *op = play_ask(p, node, "%s", play_test(p)->part->last);
			need_answer(p, op);
			need_keys(p, op);
		}
	}
}

/* The crash at the end shows what the nodes have learned. Only virtual time is cheap enough. */
static void play_long_partition(struct play *p)
{
	int node = play_one(p, scene_all(p));
	play_cut_off(p, lane_bit(node));
	poll_nodes(p, SPARSE_MS, LONG_PARTITION_MS);
	play_heal(p);
	poll_nodes(p, DENSE_MS, DENSE_PHASE_MS);
	play_kill(p, node);
	poll_nodes(p, DENSE_MS, DENSE_PHASE_MS);
	need_detector_again(p);
}

/* --- one node's heartbeats come in bursts. Then it crashes, and so does a node whose heartbeats were steady --- */

enum { STALL_MS = 400, CYCLE_MS = 600, STALLS = 5, LINKS_MS = STALLS * CYCLE_MS + 1700 };

struct links {
	lane_set bursty, steady;
	int stalls;
};

static void stall_or_crash(struct play *p, void *arg)
{
	struct links *l = arg;
	if (l->stalls++ == STALLS) {
		play_fault(p, (struct fault){ .kind = FAULT_KILL, .from = l->bursty | l->steady });
		return;
	}
	play_fault(p, (struct fault){ .kind = FAULT_LATE, .from = l->bursty, .to = scene_all(p),
		.mean_ns = STALL_MS * NS_PER_MS });
	play_at(p, CYCLE_MS, stall_or_crash, l);
}

static void begin_links(struct play *p)
{
	struct links *l = arena_zero(play_arena(p), sizeof *l);
	l->bursty = play_some(p, scene_all(p), 1);
	l->steady = play_some(p, scene_all(p) & ~l->bursty, 1);
	play_at(p, 50, stall_or_crash, l);
}

static const struct call calls[] = {
	{ "suspects {threshold?:int}", "suspects_ok {suspected:[text]}", "lists the peers that this node suspects now",
		NULL, CALL_READS },
	{ "phi {}", "phi_ok {phi:{any}}", "returns the current suspicion level of every peer, as a number", NULL,
		CALL_READS },
	{ 0 },
};

#define PART(name, says, asks) .id = (name), .title = (says), .next = (asks), .settle_ms = 1
static const struct part
	fixed = { PART("fixed", "a fixed timeout", next_suspects), .last = SUSPECTS, .judge = need_detector },
	adaptive = { PART("adaptive", "learning the timeout", next_suspects), .last = SUSPECTS, .judge = need_detector },
	accrual = { PART("phi", "the phi accrual detector", next_threshold), .last = PHI, .judge = judge_validation },
	tradeoff = { PART("tradeoff", "detection time against false positives", next_suspects), .last = SUSPECTS,
		.begin = begin_links, .judge = need_detector },
	storm = { PART("storm", "randomized faults", next_either), .again = follow_phi, .begin = allow_slow_replies,
		.last = SUSPECTS, .judge = need_detector },
	timeouts = { PART("storm", "randomized faults", next_suspects), .begin = allow_slow_replies, .last = SUSPECTS,
		.judge = need_detector };

#define FIXED(ms) .config = "{\"detector\":\"fixed\",\"timeout_ms\":" #ms "}"
#define ADAPTIVE .config = "{\"detector\":\"adaptive\"}"
#define ACCRUAL .config = "{\"detector\":\"phi\"}"

#define STEADY .network = { .mean_ns = 2 * NS_PER_MS, .jitter_ns = NS_PER_MS, .dist = DIST_UNIFORM }
#define RUN(in, n, per_s, duration, faults) .part = &(in), .nodes = (n), STEADY, \
	.day = { .node = ANY_NODE, .rate = (per_s), .ms = (duration), .answered = 100, .weather = (faults) }
#define LONG_PARTITION { "long-partition", "a node is cut off for 67 s, returns, and crashes", \
	.play = play_long_partition, .needs = EXACT_TIME, .slot = AFTER_JUDGE }
#define JITTER "latency n2 > nodes mean 150ms jitter 150ms uniform"

#define STORM(in) STORM_OF(in, 50, 3000, "storm for 2500ms")
#define STORM_OF(in, per_s, duration, faults) .part = &(in), .nodes = 3, \
	.day = { .node = ANY_NODE, .rate = (per_s), .ms = (duration), .answered = 100, .weather = (faults) }, \
	.swarm.min_nodes = 2, .swarm.max_nodes = 4, .swarm.longest_ms = 5000, .swarm.no_backoff = true
#define JUMPS .clocks.skew_ms = 5000
/* After a pause, the grader cannot know a node's intervals until its window has been replaced. */
#define LONG_STORM(in) STORM_OF(in, 30, 6000, "storm for 4500ms"), .swarm.without = SWARM_PAUSE
static const struct test variants[] = {
	{ .id = "fixed-short", .title = "a fixed timeout of 250 ms",
		STORM(timeouts), FIXED(250) },
	{ .id = "fixed-long", .title = "a fixed timeout of 1,200 ms, while wall clocks jump",
		STORM(timeouts), FIXED(1200), JUMPS },
	{ .id = "adaptive", .title = "the adaptive detector",
		STORM(timeouts), ADAPTIVE },
	{ .id = "adaptive-long", .title = "the adaptive detector for longer, while wall clocks jump",
		LONG_STORM(timeouts), ADAPTIVE, JUMPS },
	{ .id = "phi-long", .title = "the phi detector for longer, while wall clocks jump",
		LONG_STORM(storm), ACCRUAL, JUMPS },
	{ 0 },
};

static const struct test tests[] = {
	{ .id = "fixed-calm", .title = "three nodes, no failures", .points = 6, FIXED(300), RUN(fixed, 3, 60, 1000, NULL) },
	{ .id = "fixed-crash", .title = "two nodes crash", .points = 10, FIXED(300),
		RUN(fixed, 4, 120, 2500, "500ms kill n2; 700ms kill n3 for 300ms") },
	{ .id = "fixed-return", .title = "a partition heals, and a node restarts", .points = 10, FIXED(600),
		RUN(fixed, 3, 100, 3300, "300ms cut n1,n2 | n3 for 1s; 1800ms kill n2 for 1s"), .phases = PHASES(
		{ "return", "a partition and a crash last 1 s each", .play = day_play },
		LONG_PARTITION) },
	{ .id = "fixed-clock", .title = "wall clocks jump", .points = 4, FIXED(300),
		RUN(fixed, 3, 100, 2000, "350ms jump n1 +5s; 550ms jump n2 +5s; 750ms kill n3; 850ms jump n1 -60s") },

	{ .id = "adaptive-jitter", .title = "one node's heartbeats are irregular", .points = 12, ADAPTIVE,
		RUN(adaptive, 4, 150, 3800, JITTER "; 2500ms kill n2; 2500ms kill n3") },
	{ .id = "adaptive-window", .title = "an old delay is forgotten", .points = 8, ADAPTIVE,
		RUN(adaptive, 3, 100, 3900, "150ms late nodes > nodes 600ms; 3100ms kill n?") },
	{ .id = "adaptive-outage", .title = "a node crashes twice", .points = 8, ADAPTIVE,
		RUN(adaptive, 4, 200, 4200, "900ms kill n2 for 1300ms; 2700ms kill n2; 1s late n3 > nodes 880ms; 2700ms kill "
			"n3; 1s late n4 > nodes 1020ms; 2700ms kill n4"), .phases = PHASES(
		{ "outages", "nodes crash soon after a long interval", .play = day_play },
		LONG_PARTITION) },

	{ .id = "phi-level", .title = "suspicion grows with the silence", .points = 10, ACCRUAL,
		RUN(accrual, 4, 150, 3500, JITTER "; 2200ms kill n2; 2200ms kill n3"),
		.day.asks = (const char *const[]){ PHI, NULL }, .phases = PHASES(
		{ "level", "a steady node and a jittery one crash", .play = day_play },
		LONG_PARTITION) },
	{ .id = "phi-threshold", .title = "three thresholds on one detector", .points = 10, ACCRUAL,
		RUN(accrual, 3, 300, 4000, JITTER "; 2800ms kill n2") },
	{ .id = "phi-garbage", .title = "malformed requests are harmless", .points = 3, ACCRUAL, .part = &accrual,
		.nodes = 3, STEADY, .day = { .clients = 1, .garbage = true, .answered = 100 } },

	{ .id = "tradeoff-links", .title = "a steady link and a bursty one", .points = 9,
		.config = "{\"detector\":\"own\"}", RUN(tradeoff, 4, 200, LINKS_MS, NULL) },

	{ STORMS, .points = 10, ACCRUAL, STORM(storm), .swarm.variants = variants },
	{ 0 },
};

const struct lab lab_heartbeat = {
	.id = "heartbeat", .title = "timeouts and accrual failure detection", .stage = 5, .kind = LAB_LINES,
	.live_setup = LIVE_SETUP(
		.bench.why_declined = "its clients only ask for the suspects, and what matters is how soon a crash is detected",
		LIVE_WORKLOADS(
		{ "phi tradeoff", .next = next_either, .again = follow_phi, .day.node = OWN_NODE },
		{ .next = next_suspects, .day.node = OWN_NODE })),
	.tests = tests, .calls = calls,
	.picture = &membership_picture,
	.rules = LESSON_RULES(
		RULE(2, "availability"), RULE(2, "reply format"), RULE(18, "input validation")),
};
