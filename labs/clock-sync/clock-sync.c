/* clock-sync.c - clock synchronization with an error bound (Cristian, 1989), and hybrid logical clocks (Kulkarni et
 * al., 2014). clock_sync_rules.h has the properties.
 *
 * n1 is the time server. The other wall clocks are wrong by many seconds and can jump, and their rates drift. The tests
 * of hybrid logical clocks instead keep all wall clocks within HLC_SKEW_MS, and the clients carry the timestamps. */
#include "claims.h"
#include "clock_sync_rules.h"
#include "kit.h"
#include "live_setup.h"
#include "model_bounds.h"
#include "parts/boundary_crashes.h"
#include "parts/elective_pictures.h"
#include "phase.h"
#include "query.h"
#include "scene.h"
#include "stored_data.h"
#include "swarm.h"
#include "validation.h"
#include "weather.h"

enum {
	DRIFT_PPM = 50000,
	SKEW_MIN_MS = 10000, SKEW_MAX_MS = 60000,
	ACCURACY_MS = 150, WIDENING_PERCENT = 12, /* of the time for which the network has been degraded */
	RECOVERY_MS = 1500, WARM_UP_MS = 500, REAL_SYNC_MS = 5000,
	REAL_PHASE_MS = 1500, REAL_LONG_PHASE_MS = 1200, /* in real time, a longer phase is cut to the second */
	PROBE_MS = 25, PROBES_MAX = 80, STORM_PROBES_MAX = 4, EPISODES = 4, REAL_TICKS_MAX = 270,
	EPISODE_MS = 1400, /* after a longer outage, a clock that slews would need more than RECOVERY_MS */
};

#define UNSYNCHRONIZED "11: the node has no sample yet"
static const struct call calls[] = {
	{ "bounds {}", "bounds_ok {earliest:int latest:int}", "returns an interval that contains true time",
		UNSYNCHRONIZED, CALL_READS, .to = "n2-" },
	{ "read_time {}", "read_time_ok {time:int}", "returns an estimate that never decreases", UNSYNCHRONIZED,
		CALL_READS | CALL_NOT_POLLED, .to = "n2-" },
	{ "tick {}", "tick_ok {physical:int logical:int}", "returns the timestamp of a local or send event", NULL,
		CALL_WRITES },
	{ "observe {physical:int logical:int}", "observe_ok {physical:int logical:int}",
		"receives a timestamp, and returns that of the receive event", NULL, CALL_WRITES,
		.example = "physical=$physical" },
	{ 0 },
};

struct run {
	bool is_degraded;    /* the server is slow or unreachable */
	int64_t degraded_ms; /* since when */
	bool clocks_rest;
};

static struct run *run_of(struct play *p)
{
	return PLAY_STATE(p, struct run);
}

static const struct op *ask(struct play *p, int node, const char *body, struct clock_op details)
{
	struct op *op = play_send(p, node, "%s", body);
	op->data = memcpy(arena_alloc(play_arena(p), sizeof details), &details, sizeof details);
	play_wait(p, op);
	need_keys(p, op);
	if (op_is_owed(p, op))
		need_answer(p, op);
	clock_sync_read_reply(p, op);
	return op;
}

/* --- faults --- */

static lane_set followers(struct play *p)
{
	return scene_all(p) & ~lane_bit(TIME_SERVER);
}

static void set_skew(struct play *p, lane_set nodes, int64_t ms)
{
	play_fault(p, (struct fault){ .kind = FAULT_SKEW, .from = nodes, .offset_ns = ms * NS_PER_MS });
}

static void set_drift(struct play *p, lane_set nodes, int64_t ppm)
{
	play_fault(p, (struct fault){ .kind = FAULT_DRIFT, .from = nodes, .drift_ppm = (int32_t)ppm });
}

static void jump(struct play *p, lane_set nodes, int64_t)
{
	for (; nodes; nodes &= nodes - 1) {
		int64_t ms = rng_between(play_rng(p), SKEW_MIN_MS, SKEW_MAX_MS);
		set_skew(p, lane_bit(lane_first(nodes)), rng_below(play_rng(p), 2) ? ms : -ms);
	}
}

/* In real time, a node's first clock fault switches its monotonic clock from the machine's to dlab's, which may differ
 * a little. A restart keeps that step out of its samples. */
static void skew(struct play *p, lane_set nodes, int64_t n)
{
	jump(p, nodes, n);
	if (!play_time_is_exact(p)) {
		scene_kill(p, nodes);
		scene_start(p, nodes);
	}
}

static void fast(struct play *p, lane_set nodes, int64_t n) { (void)n; set_drift(p, nodes, DRIFT_PPM); }
static void slow(struct play *p, lane_set nodes, int64_t n) { (void)n; set_drift(p, nodes, -DRIFT_PPM); }
static void ahead(struct play *p, lane_set nodes, int64_t n) { (void)n; set_skew(p, nodes, HLC_SKEW_MS); }
static void behind(struct play *p, lane_set nodes, int64_t n) { (void)n; set_skew(p, nodes, -HLC_SKEW_MS); }

static void delay_requests(struct play *p, lane_set nodes, int64_t ms)
{
	play_latency(p, nodes, lane_bit(TIME_SERVER), ms, 0, DIST_CONSTANT);
}

static void delay_replies(struct play *p, lane_set nodes, int64_t ms)
{
	play_latency(p, lane_bit(TIME_SERVER), nodes, ms, 0, DIST_CONSTANT);
}

static void degraded(struct play *p, lane_set, int64_t)
{
	run_of(p)->is_degraded = true;
	run_of(p)->degraded_ms = play_elapsed_ms(p);
}

static void recovered(struct play *p, lane_set, int64_t)
{
	run_of(p)->is_degraded = false;
}

/* --- reading intervals --- */

static const struct op *probe(struct play *p, int node, const char *type)
{
	const struct run *r = run_of(p);
	int64_t widening_ms = r->is_degraded ? (play_elapsed_ms(p) - r->degraded_ms) * WIDENING_PERCENT / 100 : 0;
	return ask(p, node, play_text(p, "{\"type\":\"%s\"}", type),
		(struct clock_op){ .accuracy_ms = ACCURACY_MS + widening_ms });
}

static void probe_if_up(struct play *p, int node, const char *type)
{
	if (play_is_up(p, node))
		probe(p, node, type);
}

/* The server's replies enclose each round, because they are the only source of true time on proc and docker. */
static void probe_for(struct play *p, int64_t ms, const char *type)
{
	if (ms > REAL_PHASE_MS && !play_supports(p, EXACT_TIME, "the full length of a long outage"))
		ms = REAL_LONG_PHASE_MS;
	int64_t end_ms = play_elapsed_ms(p) + ms, step_ms = ms / (play_test(p)->storms ? STORM_PROBES_MAX : PROBES_MAX);
	do {
		play_for(p, step_ms > PROBE_MS ? step_ms : PROBE_MS);
		probe_if_up(p, TIME_SERVER, "bounds");
		for (int node = 0; node < play_nodes(p); node++)
			if (node != TIME_SERVER || strcmp(type, "bounds") != 0)
				probe_if_up(p, node, type);
		probe_if_up(p, TIME_SERVER, "bounds");
	} while (play_elapsed_ms(p) < end_ms);
}

static void watch(struct play *p, lane_set nodes, int64_t ms) { (void)nodes; probe_for(p, ms, "bounds"); }
static void read_times(struct play *p, lane_set nodes, int64_t ms) { (void)nodes; probe_for(p, ms, "read_time"); }

/* Reading the clock must not move it. */
static void read_in_burst(struct play *p, lane_set nodes, int64_t count)
{
	for (; nodes; nodes &= nodes - 1)
		for (int64_t i = 0; i < count; i++)
			probe_if_up(p, lane_first(nodes), "read_time");
}

static void need_synchronized(struct play *p, int64_t within_ms)
{
	int64_t end_ms = play_elapsed_ms(p) + (play_time_is_exact(p) ? within_ms : REAL_SYNC_MS);
	for (int node = 0; node < play_nodes(p); node++) {
		const struct op *op;
		while ((op = probe(p, node, "bounds"))->status != OP_OK && play_elapsed_ms(p) < end_ms)
			play_for(p, 100);
		if (op->status != OP_OK && !play_is_partial(p))
			FAIL_OPS(p, OPS(op), .rule = "a node synchronizes with the time server", .kind = FINDING_LIVENESS,
				.expected = "an interval, once n1 has been reachable for 1.5 s", .seen = say_answer(p, op),
				.hint = "does the node poll n1 every 200 ms from init on? Does n1 answer from its own wall clock?",
				.lesson_rule = RULE_SYNCHRONIZATION);
	}
}

static void synced(struct play *p, lane_set, int64_t)
{
	play_for(p, WARM_UP_MS);
	need_synchronized(p, RECOVERY_MS - WARM_UP_MS);
}

/* --- hybrid logical clocks --- */

/* A timestamp that some node has issued: the greatest, the last, or any. Its physical part is 0 if there is none. */
static struct hlc_timestamp pick_issued(struct play *p, struct rng *rng)
{
	struct hlc_timestamp picked = { 0 };
	uint64_t way = rng_below(rng, 3), any = rng_below(rng, history_count(play_history(p)) + 1);
	for (size_t i = 0; i < history_count(play_history(p)); i++) {
		const struct op *op = history_at(play_history(p), i);
		const struct clock_op *c = op->data;
		if (op->status == OP_OK && c && (way == 0 ? hlc_less(picked, c->issued) : way == 1 || i <= any))
			picked = c->issued;
	}
	return picked;
}

static const char *event_body(struct play *p, struct hlc_timestamp given)
{
	if (!given.physical)
		return "{\"type\":\"tick\"}";
	return play_text(p, "{\"type\":\"observe\",\"physical\":%lld,\"logical\":%lld}", (long long)given.physical,
		(long long)given.logical);
}

static void tick(struct play *p, lane_set nodes, int64_t count)
{
	if (count > REAL_TICKS_MAX && !play_supports(p, EXACT_TIME, "a burst of more than 270 events"))
		count = REAL_TICKS_MAX;
	while (count-- > 0)
		ask(p, play_one(p, nodes), "{\"type\":\"tick\"}", (struct clock_op){ 0 });
}

/* Random events, most of them within the same millisecond as the one before. */
static void exchange(struct play *p, lane_set nodes, int64_t count)
{
	struct rng *rng = play_rng(p);
	while (count-- > 0) {
		struct clock_op details = { 0 };
		if (rng_below(rng, 3))
			details.given = pick_issued(p, rng);
		ask(p, play_one(p, nodes), event_body(p, details.given), details);
		if (rng_below(rng, 6) == 0)
			play_for(p, rng_between(rng, 1, 20));
	}
}

/* The node crashes during a tick, after its first save if it makes several. That timestamp counts as never issued. */
static void crash_in_tick(struct play *p, lane_set nodes, int64_t)
{
	int node = lane_first(nodes);
	bool can_tear = play_supports(p, EXACT_TIME, "the crash between two saves") && play_watch_saves(p, nodes);
	tick(p, nodes, 5);
	play_for(p, 30); /* the next tick advances the physical part, and resets the counter */
	need_answer(p, play_ask(p, node, "{\"type\":\"tick\"}"));
	play_note(p, "%s crashes during this tick, so the client discards the reply", play_node_name(p, node));
	play_kill(p, node);
	if (can_tear && !play_is_up(p, node))
		play_tear(p, node);
}

static void tick_ahead(struct play *p, int64_t)
{
	ahead(p, lane_bit(0), 0);
	tick(p, lane_bit(0), 3);
	play_for(p, 2);
}

/* Its timestamp counts as never issued. The timeout is short, so that the wall clock stays behind the last one. */
static const struct op *begin_tick(struct play *p, int64_t)
{
	enum { TIMEOUT_MS = 30 };
	return play_send_body(p, -1, 0, SLICE("{\"type\":\"tick\"}"), TIMEOUT_MS);
}

static void tick_behind(struct play *p, int64_t)
{
	behind(p, lane_bit(0), 0);
	tick(p, lane_bit(0), 1);
}

static void crash_at_each_write(struct play *p)
{
	const struct crash_sweep sweep = { .node = 0, .reach = tick_ahead, .begin = begin_tick, .verify = tick_behind,
		.write = tick_behind };
	crash_after_truncation(p, &sweep, sweep_crashes(p, &sweep));
}

static const struct scene_word words[] = {
	{ .name = "followers", .set = followers }, { .name = "skew", .act = skew }, { .name = "jump", .act = jump },
	{ .name = "fast", .act = fast }, { .name = "slow", .act = slow }, { .name = "ahead", .act = ahead },
	{ .name = "behind", .act = behind }, { .name = "requests", .act = delay_requests },
	{ .name = "replies", .act = delay_replies }, { .name = "degraded", .act = degraded },
	{ .name = "recovered", .act = recovered }, { .name = "synced", .act = synced },
	{ .name = "watch", .act = watch }, { .name = "read", .act = read_times },
	{ .name = "burst", .act = read_in_burst }, { .name = "tear", .act = crash_in_tick },
	{ .name = "tick", .act = tick, .n = 1 }, { .name = "exchange", .act = exchange }, { 0 },
};

static void play_script(struct play *p)
{
	play_phases(p, words);
	play_test(p)->part->judge(p);
}

/* --- random workloads --- */

static void next_reading(struct play *p, struct op *op, struct rng *rng, struct buf *body, void *)
{
	op->data = arena_zero(play_arena(p), sizeof(struct clock_op));
	buf_printf(body, "{\"type\":\"%s\"}", swarm_operation(p, rng, (const unsigned[]){ 2, 1 }, 2) ?
		"read_time" : "bounds");
}

static void next_event(struct play *p, struct op *op, struct rng *rng, struct buf *body, void *)
{
	struct clock_op *c = op->data = arena_zero(play_arena(p), sizeof *c);
	if (swarm_operation(p, rng, (const unsigned[]){ 1, 2 }, 2))
		c->given = pick_issued(p, rng);
	buf_str(body, event_body(p, c->given));
}

/* The test's own `.clocks` would disturb the time server too. */
static void disturb_clock(struct play *p, void *arg)
{
	struct rng *rng = play_rng(p);
	if (run_of(p)->clocks_rest)
		return;
	lane_set node = lane_bit(play_one(p, followers(p)));
	int64_t any_ppm = rng_between(rng, -DRIFT_PPM / 100, DRIFT_PPM / 100) * 100;
	if (rng_below(rng, 3) == 0)
		jump(p, node, 0);
	else
		set_drift(p, node, (int64_t[]){ -DRIFT_PPM, DRIFT_PPM, any_ppm }[rng_below(rng, 3)]);
	play_at(p, rng_between(rng, 20, 500), disturb_clock, arg);
}

static void begin_storm(struct play *p)
{
	if (!followers(p))
		return;
	skew(p, followers(p), 0);
	disturb_clock(p, NULL);
}

#define DEGRADED(begin, end) "degraded; " begin "; read %d; watch 100; " end "; read 1500; recovered; watch 50; read 50"

/* One fault, and the recovery from it. */
static const char *draw_episode(struct play *p, struct rng *rng)
{
	int ms = (int)log_uniform(rng, 50, play_time_is_exact(p) ? EPISODE_MS : 500);
	int delay_ms = (int)rng_between(rng, 40, 1300);
	switch (rng_below(rng, 6)) {
	case 0: return play_text(p, "a = 1 of followers; kill a; for %d; start a; synced; read 200", ms / 10);
	case 1: return play_text(p, DEGRADED("kill n1", "start n1"), ms);
	case 2: return play_text(p, DEGRADED("alone n1", "heal"), ms);
	case 3: return play_text(p, DEGRADED("requests followers %d", "heal"), delay_ms, ms);
	case 4: return play_text(p, DEGRADED("replies followers %d", "heal"), delay_ms, ms);
	default: return "jump followers; read 100; watch 100; read 500";
	}
}

/* Faults come one at a time, so the limits on width and error are known throughout. */
static void play_episodes(struct play *p)
{
	begin_storm(p);
	synced(p, 0, 0);
	for (int i = 0; i < EPISODES; i++)
		scene_play(p, draw_episode(p, play_rng(p)), words);
	clock_sync_need_bounds(p);
}

static void judge_storm(struct play *p)
{
	run_of(p)->clocks_rest = true;
	if (day_is_whole(p))
		need_synchronized(p, 0);
	clock_sync_need_bounds(p);
}

#define OBSERVE(physical, logical) "{\"type\":\"observe\",\"physical\":" #physical ",\"logical\":" #logical "}"

static void judge_hlc(struct play *p)
{
	clock_sync_need_hlc(p);
	need_odd_refused(p);
	if (!play_test(p)->day.garbage || !day_is_whole(p))
		return;
	need_rejected(p, 0, (const char *const[]){ OBSERVE(1.5, 0), OBSERVE(true, 0), OBSERVE(1, 0.5), OBSERVE(1, null),
		OBSERVE(4000000000000, "0"), NULL });
	tick(p, lane_bit(0), 1);
	clock_sync_need_hlc(p);
}

/* --- tests --- */

static const struct part offset = { .id = "offset", .title = "Cristian's algorithm", .judge = clock_sync_need_bounds },
	drift = { .id = "drift", .title = "drift and uncertainty", .judge = clock_sync_need_bounds },
	monotonic = { .id = "monotonic", .title = "a clock that never goes back", .judge = clock_sync_need_bounds },
	hlc = { .id = "hlc", .title = "hybrid logical clocks", .next = next_event, .each = clock_sync_read_reply,
		.settle_ms = 1, .judge = judge_hlc },
	storm = { .id = "storm", .title = "randomized faults", .begin = begin_storm, .next = next_reading,
		.each = clock_sync_read_reply, .settle_ms = RECOVERY_MS, .judge = judge_storm };

/* Messages take 10 to 30 ms. */
#define CLUSTER(in, n) .part = &(in), .nodes = (n), \
	.network = { .mean_ns = 20 * NS_PER_MS, .jitter_ns = 10 * NS_PER_MS, .dist = DIST_UNIFORM }
#define SCRIPT .play = play_script, .script
#define DRIFTING { "synchronize", "a fast and a slow clock synchronize", \
	.script = "skew followers; fast n2; slow n3; synced" }
#define STORM_DAY .day = { .node = ANY_NODE, .rate = 80, .ms = 1500, .answer_ms = 2000, .answered = 100, \
	.weather = "storm for 1500ms" }
#define SWARM .min_nodes = 2, .max_nodes = 4, .longest_ms = 10000, .no_backoff = true

static const struct test variants[] = {
	{ .id = "hlc", .title = "hybrid logical clocks, with skewed wall clocks",
		CLUSTER(hlc, 3), STORM_DAY, .clocks = { .skew_ms = HLC_SKEW_MS, .drift_percent = 4.7 }, .swarm = { SWARM } },
	{ .id = "one-at-a-time", .title = "single faults, with width and error checked throughout",
		CLUSTER(storm, 3), .play = play_episodes, .swarm = { SWARM } },
	{ 0 },
};

static const struct test tests[] = {
	{ .id = "offset-server", .title = "the time server reads its clock", .points = 5, CLUSTER(offset, 1),
		SCRIPT = "synced; watch 100" },
	{ .id = "offset-skew", .title = "wall clocks are wrong by seconds", .points = 10, CLUSTER(offset, 3),
		SCRIPT = "skew followers; synced; watch 1000" },
	{ .id = "offset-one-way", .title = "one direction is slower", .points = 10, CLUSTER(offset, 3),
		SCRIPT = "requests n2 2; replies n2 70; requests n3 70; replies n3 2; skew followers; kill followers; "
			"start followers; synced; watch 1000" },
	{ .id = "offset-jump", .title = "wall clocks jump, and a node restarts", .points = 5, CLUSTER(offset, 3),
		.play = play_script, .phases = PHASES(
			{ "jumps", "wall clocks keep jumping",
				.script = "skew followers; synced; 4 x (jump followers; watch 130)" },
			{ "restart", "n2 restarts while the server is unreachable",
				.script = "kill n2; alone n2; degraded; start n2; watch 300; heal; synced" }) },
	{ .id = "drift-partition", .title = "clocks drift without the server", .points = 15, CLUSTER(drift, 3),
		.play = play_script, .phases = PHASES(
			DRIFTING,
			{ "partition", "the server is unreachable for 20 s",
				.script = "alone n1; degraded; watch 20000; heal; watch 1500; recovered; watch 100" },
			{ "restart", "n2 restarts during a second such partition",
				.script = "alone n1; degraded; kill n2; start n2; watch 20000; heal; synced" }) },
	{ .id = "drift-filter", .title = "slow replies do not widen the interval", .points = 10, CLUSTER(drift, 3),
		.play = play_script, .phases = PHASES(
			DRIFTING,
			{ "slow", "round trips take 800 ms, for 8 s",
				.script = "degraded; requests n2 780; replies n3 780; watch 2000; watch 6000; heal; "
					"watch 1500; recovered; watch 100" }) },
	{ .id = "monotonic-resync", .title = "a fast clock is corrected", .points = 10, CLUSTER(monotonic, 3),
		.play = play_script, .phases = PHASES(
			DRIFTING,
			{ "short", "the server returns after 1.4 s",
				.script = "alone n1; degraded; read 1400; heal; read 1500; recovered; read 100" },
			{ "burst", "n2 is read 300 times in one instant", .script = "burst n2 300", .needs = EXACT_TIME },
			{ "long", "the server returns after 20 s",
				.script = "alone n1; degraded; read 20000; heal; read 1500" },
			{ "restart", "n2 is read after a restart, before it reaches the server",
				.script = "kill n2; alone n2; start n2; read 300; heal; synced" }) },
	{ .id = "hlc-local", .title = "timestamps grow when the clock does not", .points = 10, CLUSTER(hlc, 1),
		SCRIPT = "tick n1 3; ahead n1; tick n1 30; behind n1; 30 x (tick n1; for 25)" },
	{ .id = "hlc-causal", .title = "a receive is later than its send", .points = 10, CLUSTER(hlc, 3),
		.play = play_script, .phases = PHASES(
			{ "exchange", "three nodes with skewed clocks exchange timestamps",
				.script = "5 x (a = 1 of all; ahead a; behind all-a; exchange all 50; for 150); behind all; "
					"exchange all 30; for 500; exchange all 30" },
			{ "large-counter", "they exchange timestamps with a counter above 1,000",
				.script = "ahead n1; tick n1; behind all; tick n1 1100; exchange all 20" }) },
	{ .id = "hlc-garbage", .title = "malformed requests get error 12", .points = 5, CLUSTER(hlc, 2),
		.day = { .node = ANY_NODE, .garbage = true, .answered = 100 } },
	{ .id = "hlc-restart", .title = "timestamps grow across restarts", .points = 5, CLUSTER(hlc, 2),
		.play = play_script, .phases = PHASES(
			{ "after-tick", "n1 restarts after its wall clock has jumped back",
				.script = "ahead n1; tick n1 3; behind all; kill n1; start n1; tick n1" },
			{ "after-observe", "n2 restarts after it has received later timestamps",
				.script = "ahead n1; tick n1; exchange n2 12; kill n2; start n2; tick n2; "
					"6 x (for 30; ahead n1; tick n1; exchange n2 3; 2 x (kill n2; start n2); tick n2)" },
			{ "large-counter", "n1 restarts after a burst of 270 events",
				.script = "ahead n1; tick n1; behind all; tick n1 270; kill n1; start n1; exchange n1 3" },
			{ "between-saves", "n1 crashes in the middle of saving a timestamp", .needs = EXACT_STEPS,
				.script = "for 30; ahead n1; tear n1; behind n1; start n1; tick n1" },
			{ "each-write", "n1 crashes after each change to its files", .play = crash_at_each_write,
				.needs = NEEDS_WRITE_CRASH }) },
	{ STORMS, .points = 5, CLUSTER(storm, 3), STORM_DAY, .swarm = { SWARM, .variants = variants } },
	{ 0 },
};

static const char *find_wrong_clock(struct play *p)
{
	const char *why = live_skewed_clock(p, lane_bit(TIME_SERVER), 0);
	why = why ? why : live_drifting_clock(p, lane_bit(TIME_SERVER), 0);
	return why ? why : live_drifting_clock(p, followers(p), DRIFT_PPM / PPM_PER_PERCENT);
}

static const char *find_unbounded_skew(struct play *p)
{
	const char *why = live_skewed_clock(p, scene_all(p), HLC_SKEW_MS);
	why = why ? why : live_drifting_clock(p, scene_all(p), 0);
	return why ? why : clock_sync_find_future_timestamp(p);
}

const struct lab lab_clock_sync = {
	.id = "clock-sync", .title = "clock synchronization and hybrid logical clocks", .stage = 2, .kind = LAB_LINES,
	.live_setup = LIVE_SETUP(
		.bench.why_declined = "its clients only read a clock, and what matters is how accurate that is",
		LIVE_WORKLOADS(
		{ "hlc", .next = next_event, .each = clock_sync_read_reply, .day.node = OWN_NODE },
		{ .next = next_reading, .day.node = OWN_NODE })),
	.tests = tests, .calls = calls,
	.picture = &clock_sync_picture,
	.live = LIVE_CHECKS(
		{ "containment of true time, monotonic readings", "bounds read_time", .request = clock_sync_live_request,
			.each = clock_sync_live_each, .assumes = FAULT_BIT(FAULT_FIRE),
			.broken_assumption = find_wrong_clock },
		{ "causality of hybrid timestamps", "tick observe", .request = clock_sync_live_request,
			.each = clock_sync_live_each, .assumes = FAULT_BIT(FAULT_FIRE),
			.broken_assumption = find_unbounded_skew }),
	.rules = LESSON_RULES(
		RULE(RULE_LOCAL_REPLIES, "availability"),
		RULE(RULE_PRECISION, "precision"),
		RULE_IN("drift-filter/slow", RULE_FILTERING, "precision"),
		RULE(RULE_MALFORMED, "input validation")),
};
