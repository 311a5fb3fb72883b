/* unique-ids.c - every node answers `generate {}` with `generate_ok {id}`, and no id is ever given twice: not by two
 * nodes, not at one instant, not while the network is cut, not after a crash. An id is any JSON value but null. */
#include "claims.h"
#include "kernel_clock.h"
#include "kit.h"
#include "live_check.h"
#include "live_setup.h"
#include "parts/boundary_crashes.h"
#include "parts/liveness.h"
#include "parts/pictures.h"
#include "phase.h"
#include "query.h"
#include "real_budget.h"
#include "stored_data.h"

/* The lesson's rules. */
enum {
	RULE_UNIQUENESS = 1, RULE_AVAILABILITY = 2, RULE_MALFORMED = 3, RULE_RESTARTS = 5, RULE_ANY_CLOCK = 7,
};

#define GENERATE "{\"type\":\"generate\"}"

static void next(struct play *p, struct op *op, struct rng *rng, struct buf *body, void *arg)
{
	(void)p, (void)op, (void)rng, (void)arg;
	buf_str(body, GENERATE);
}

static void judge(struct play *p)
{
	need_distinct(p, &(struct distinct){ .request = "generate", .key = "id" });
}

/* A request whose one missing key is its msg_id. */
static void throw_one(struct play *p, void *arg)
{
	(void)arg;
	play_throw(p, 0, SLICE(GENERATE));
}

static void begin(struct play *p)
{
	if (play_test(p)->day.garbage)
		play_at(p, 100, throw_one, NULL);
}

enum { REPLY_MS = 5000, IDS_PER_MS = 10 };

static bool saves_often(struct play *p)
{
	enum { IDS = 20, SAVES = 2 };
	int saves = 0;
	for (int i = 0; i < IDS; i++) {
		uint64_t before = play_stored_hash(p, 0);
		need_served(p, 0, GENERATE, REPLY_MS);
		saves += play_stored_hash(p, 0) != before;
	}
	return saves >= SAVES;
}

/* An ID that packs its parts into fixed fields repeats when one of them overflows. So n1 issues more IDs in one
 * incarnation than 16 bits can count, or as many as fit into half of the test's virtual time. Without lockstep,
 * that can take minutes of real time. */
static void overflow_sequence(struct play *p)
{
	enum { IDS = 66000, REAL_MS = 30000 };
	int64_t end_ms = play_elapsed_ms(p) + LAB_LIMIT_MS / 2, real_end_ns = clock_ns() + REAL_MS * NS_PER_MS;
	for (int i = 0; i < IDS && play_elapsed_ms(p) < end_ms; i++) {
		if (!play_steps_are_exact(p) && play_out_of_real_time(p, real_end_ns, "uniqueness among 66,000 IDs (rule 1)",
			"so many IDs of this node would take too long"))
			return;
		need_served(p, 0, GENERATE, REPLY_MS);
		if (i % IDS_PER_MS == 0)
			play_for(p, 1);
	}
}

static void restart_and_generate(struct play *p, int ids)
{
	play_kill(p, 0);
	play_for(p, 1);
	play_start(p, 0);
	for (int i = 0; i < ids; i++) {
		need_served(p, 0, GENERATE, REPLY_MS);
		if (i % IDS_PER_MS == 0)
			play_for(p, 1);
	}
}

/* A node that reserves blocks of IDs crashes after the last ID of a block, and after the first of the next. */
static void restart_at_block_ends(struct play *p)
{
	static const int blocks[] = { 10, 16, 32, 50, 64, 100, 128, 256, 500, 512, 1000, 1024 };
	for (size_t i = 0; i < ARRAY_LEN(blocks); i++) {
		restart_and_generate(p, blocks[i]);
		restart_and_generate(p, blocks[i] + 1);
	}
}

/* So many IDs would take minutes with a write to disk for each. */
static bool can_issue_many(struct play *p)
{
	struct saving { bool is_measured, is_frequent; } *saving = PLAY_STATE(p, struct saving);
	if (!saving->is_measured)
		*saving = (struct saving){ true, saves_often(p) };
	if (saving->is_frequent)
		play_skip(p, NULL, "the node writes to disk too often to issue so many IDs");
	return !saving->is_frequent;
}

static void play_block_ends(struct play *p)
{
	if (!can_issue_many(p))
		return;
	restart_at_block_ends(p);
	judge(p);
}

static void play_many_ids(struct play *p)
{
	if (!can_issue_many(p))
		return;
	overflow_sequence(p);
	restart_and_generate(p, 2); /* whatever the overflow has changed must be on disk */
	judge(p);
}

static bool is_below(struct slice a, struct slice b)
{
	return a.n != b.n ? a.n < b.n : memcmp(a.s, b.s, a.n) < 0;
}

/* The latest IDs are too short for many random bits, and they do not grow as a counter does. */
static bool look_short_and_random(struct play *p)
{
	enum { SAMPLE = 200, SHORT_BYTES = 15 /* "n1-" and a number of 32 bits, in quotes */ };
	const struct history *h = play_history(p);
	struct slice previous = SLICE("");
	int descents = 0;
	for (size_t i = history_count(h) > SAMPLE ? history_count(h) - SAMPLE : 0; i < history_count(h); i++) {
		struct slice id = json_member(history_at(h, i)->answer, "id");
		if (!id.n || id.n > SHORT_BYTES)
			return false;
		descents += is_below(id, previous);
		previous = id;
	}
	return descents > SAMPLE / 4;
}

/* Random IDs of 32 bits survive the earlier phases in every second run, but hardly ever these rounds. */
static void play_random_ids(struct play *p)
{
	enum { ROUNDS = 3 };
	for (int round = 0; round < ROUNDS && look_short_and_random(p) && can_issue_many(p); round++) {
		overflow_sequence(p);
		judge(p);
	}
}

/* An incarnation number of 8 bits wraps around. A node that starts slowly would exceed the limits of a run. */
static void play_many_restarts(struct play *p)
{
	enum { INCARNATIONS = 260, REAL_SLACK_MS = 2000, REAL_MS_EACH = 80, VIRTUAL_MS = 60000 };
	const char *what = "uniqueness over 260 incarnations (rule 5)";
	const char *why = "so many restarts of this node would take too long";
	int64_t real_end_ns = clock_ns() + REAL_SLACK_MS * NS_PER_MS;
	int64_t end_ms = play_elapsed_ms(p) + VIRTUAL_MS;
	int incarnations = 0;
	FOR_EVENTS(e, p, 0, EVENT_START, NULL)
		incarnations += e->src == 0;
	for (; incarnations < INCARNATIONS && play_elapsed_ms(p) < end_ms; incarnations++) {
		if (play_out_of_real_time(p, real_end_ns, what, why))
			break;
		int64_t began_ns = clock_ns();
		restart_and_generate(p, 1);
		real_end_ns += REAL_MS_EACH * NS_PER_MS + play_excuse_start(p, 0, began_ns);
	}
	if (incarnations < INCARNATIONS)
		play_skip(p, what, why);
	judge(p);
}

static void crash(struct play *p, int64_t round)
{
	(void)round;
	play_kill(p, 0);
	play_for(p, 1);
}

static void restart(struct play *p, int64_t round)
{
	crash(p, round);
	play_start(p, 0);
}

static const struct op *start_and_request(struct play *p, int64_t round)
{
	(void)round;
	play_start(p, 0);
	return play_send(p, 0, GENERATE);
}

static void generate(struct play *p, int64_t round)
{
	(void)round;
	need_served(p, 0, GENERATE, REPLY_MS);
	play_for(p, 1);
}

/* Most nodes save when they start, or for their first ID. */
static void play_interrupted_saves(struct play *p)
{
	struct crash_sweep sweep = { .node = 0, .reach = restart, .begin = start_and_request, .verify = generate,
		.write = generate };
	int rounds = sweep_crashes(p, &sweep);
	sweep.reach = crash;
	crash_after_truncation(p, &sweep, rounds);
	judge(p);
}

static void play_kernel_clock(struct play *p)
{
	need_more_than_real_time(p, RULE_ANY_CLOCK);
}

/* Two lives within one instant: also the time that a node gets from the SDK, which never goes back, is the same. */
static void live_twice_at_once(struct play *p)
{
	enum { TIMES = 3 };
	for (int i = 0; i < TIMES; i++) {
		play_wait(p, play_send(p, 0, GENERATE));
		play_kill(p, 0);
		play_start(p, 0);
	}
}

static const struct call calls[] = {
	{ "generate {}", "generate_ok {id:any}", "returns an ID that is unique across all nodes and restarts", NULL,
		CALL_WRITES },
	{ 0 },
};

static const struct part apart = {
	.id = "apart", .title = "uniqueness without coordination", .begin = begin, .next = next, .judge = judge,
};
static const struct part lives = { .id = "lives", .title = "uniqueness across restarts", .next = next, .judge = judge },
	clock = { .id = "clock", .title = "unreliable clocks", .begin = wait_for_running_nodes, .next = next,
		.judge = judge };

#define CUTS "500ms cut halves for 3s; 4s cut ring for 3s; 7500ms cut everything"
/* One alone, one twice without an id in between, and all at once. */
#define KILLS "500ms kill n1 for 50ms; 1s kill n2 for 100ms; 1500ms kill n3 for 50ms; 1551ms kill n3 for 50ms; " \
	"2s kill n1,n2,n3 for 100ms; 2500ms kill n? for 50ms"

/* n1 gives more than a thousand ids in its first life, and then it has more than ten lives: who adds life and count, or
 * writes them side by side without a mark between them, gives some ids again. */
#define AGAIN(ids) "kill n1 for 10ms after " #ids " generate_ok;"
#define MANY_KILLS "500ms kill n2 for 100ms; 1s kill n3 for 50ms; 1051ms kill n3 for 50ms; " \
	"2500ms kill n1,n2,n3 for 100ms;" \
	AGAIN(1100) AGAIN(1110) AGAIN(1120) AGAIN(1130) AGAIN(1140) AGAIN(1150) AGAIN(1160) AGAIN(1170) AGAIN(1180) AGAIN(1190)

#define LIVES(in, each_second, kills) .nodes = 3, .part = &in, \
	.day = { .clients = 50, .node = ANY_NODE, .rate = each_second, .ms = 3000, .answered = 100, .weather = kills }

#define STORM_ROW .nodes = 3, .part = &clock, .rough_clock = true, \
	.day = { .clients = 12, .node = ANY_NODE, .rate = 300, .ms = 1500, .answered = 100, .weather = "storm for 1500ms" }
/* The wall clock also jumps back within an incarnation. */
static const struct test variants[] = {
	{ .id = "clock-jumps", .title = "the SDK's wall clock also jumps",
		STORM_ROW, .clocks = { .skew_ms = 100 }, .swarm = { .min_nodes = 1, .max_nodes = 5 } },
	{ 0 },
};

static const struct test tests[] = {
	/* A counter of 12 bits, as Snowflake has it, begins again within this one life. */
	{ .id = "one-node", .title = "one node, 100 simultaneous requests", .points = 15, .nodes = 1, .part = &apart,
		.rough_clock = true, .day = { .at_once = 100, .clients = 12, .rate = 2000, .count = 4100, .answered = 100 } },
	{ .id = "three-nodes", .title = "three nodes generate 3,000 IDs", .points = 20, .nodes = 3, .part = &apart,
		.day = { .at_once = 99, .clients = 12, .node = ANY_NODE, .rate = 1500, .count = 3000, .answered = 100 } },
	{ .id = "partition", .title = "nodes stay available during partitions", .points = 20, .nodes = 3, .part = &apart,
		.needs = MAY_MISS,
		.day = { .clients = 12, .node = ANY_NODE, .rate = 150, .ms = 11000, .answered = 100, .weather = CUTS } },
	{ .id = "restart", .title = "nodes crash and restart", .points = 20, LIVES(lives, 2000, MANY_KILLS),
		.limit_ms = 600000,
		.phases = PHASES(
			{ "crashes", "nodes restart separately and together, n1 over ten times", .play = day_play },
			{ "mid-save", "n1 crashes in the middle of a save",
				.play = play_interrupted_saves, .needs = NEEDS_WRITE_CRASH },
			{ "round-numbers", "n1 restarts after round numbers of IDs, such as 100",
				.play = play_block_ends, .needs = EXACT_TIME },
			{ "many-ids", "n1 issues 66,000 IDs, and restarts", .play = play_many_ids, .needs = EXACT_TIME },
			{ "random", "n1 issues 198,000 more, if they look random",
				.play = play_random_ids, .needs = EXACT_TIME },
			{ "many-restarts", "n1 restarts until it has had 260 incarnations",
				.play = play_many_restarts, .needs = EXACT_TIME }) },
	/* Who takes a life's number from the clock passes above, and fails here. */
	{ .id = "clock-back", .title = "the clock jumps back at each restart", .points = 10, LIVES(clock, 300, KILLS),
		.rough_clock = true,
		.phases = PHASES(
			{ "instant", "n1 restarts three times without delay", .play = live_twice_at_once, .slot = AFTER_BEGIN },
			{ "crashes", "nodes restart separately and together", .play = day_play },
			{ "real-time", "IDs must differ in more than the machine's time",
				.play = play_kernel_clock, .needs = EXACT_TIME }) },
	{ .id = "garbage", .title = "survives malformed messages", .points = 10, .nodes = 1, .part = &apart,
		.day = { .garbage = true, .answered = 100 } },
	{ STORMS, .points = 5, STORM_ROW, .swarm = { .min_nodes = 1, .max_nodes = 5, .variants = variants } },
	{ 0 },
};

const struct lab lab_unique_ids = {
	.id = "unique-ids", .title = "unique IDs without coordination", .stage = 2, .kind = LAB_LINES, .tests = tests,
	.live_setup = LIVE_SETUP(LIVE_WORKLOADS({ .next = next, .day.node = OWN_NODE })),
	.calls = calls,
	.picture = &ids_picture,
	.live = LIVE_CHECKS({ "uniqueness", .restart_part = "lives", .judge = judge,
		.with_old_data = "uniqueness within this run" }),
	.rules = LESSON_RULES(
		RULE(RULE_UNIQUENESS, "uniqueness"),
		RULE(RULE_UNIQUENESS, "reply format"),
		RULE(RULE_AVAILABILITY, "availability"),
		RULE(RULE_MALFORMED, "input validation"),
		RULE(RULE_RESTARTS, "uniqueness across restarts"),
		RULE_IN("clock-back", RULE_ANY_CLOCK, "uniqueness across restarts")),
};
