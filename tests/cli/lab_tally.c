/* lab_tally.c - a lab for the tests of replay, shrink and reruns: every node gets every number. */
#include <signal.h>
#include <stdlib.h>
#include <unistd.h>

#include "lab.h"
#include "phase.h"
#include "scene.h"

extern const struct lab lab_tally;

enum { CLIENTS = 3, WAIT_MS = 3000 };

static void next_add(struct play *p, struct op *op, struct rng *rng, struct buf *body, void *arg)
{
	(void)arg;
	op->node = (int)rng_below(rng, (uint64_t)play_nodes(p));
	op->value = op->ordinal;
	buf_printf(body, "{\"type\":\"add\",\"value\":%lld}", (long long)op->value);
}

static bool holds(const json_t *values, int64_t value)
{
	for (size_t i = 0; i < json_array_size(values); i++)
		if (json_integer_value(json_array_get(values, i)) == value)
			return true;
	return false;
}

static void need_all(struct play *p)
{
	const struct history *h = play_history(p);
	size_t adds = history_count(h);
	for (int node = 0; node < play_nodes(p); node++) {
		const struct op *read = play_ask(p, node, "{\"type\":\"read\"}");
		const json_t *values = json_get(play_need_answer(p, read), "values");
		for (size_t i = 0; i < adds; i++) {
			const struct op *op = history_at(h, i);
			if (op->status == OP_OK && op->shrinkable && !holds(values, op->value))
				FAIL(p, .rule = "every node has every number",
					.expected = play_text(p, "%lld at %s", (long long)op->value, play_node_name(p, node)),
					.seen = play_text(p, "%s has %zu numbers, and %lld is not among them", play_node_name(p, node),
						json_array_size(values), (long long)op->value),
					.nodes = lane_bit(node), .evidence = { op->call_seq, op->return_seq, read->return_seq });
		}
	}
}

static void play_adds(struct play *p, const struct workload *w)
{
	play_workload(p, w);
	play_calm(p);
	play_note(p, "quiet phase");
	play_for(p, WAIT_MS);
	need_all(p);
}

static void play_faults(struct play *p)
{
	play_nemesis(p, &(struct nemesis){ .kinds = NEMESIS_HALVES | NEMESIS_ISOLATE | NEMESIS_LOSS | NEMESIS_PAUSE,
		.every_ms = 1500, .hold_ms = 400, .duration_ms = 9000 });
	play_adds(p, &(struct workload){ .clients = CLIENTS, .duration_ms = 9000, .rate = 20, .next = next_add });
}

static void play_kills(struct play *p)
{
	play_nemesis(p, &(struct nemesis){ .kinds = NEMESIS_KILL | NEMESIS_SWIZZLE, .every_ms = 1000, .hold_ms = 300,
		.duration_ms = 6000 });
	play_adds(p, &(struct workload){ .clients = CLIENTS, .duration_ms = 6000, .rate = 20, .next = next_add });
}

static void play_calm_day(struct play *p)
{
	play_adds(p, &(struct workload){ .clients = CLIENTS, .count = 12, .next = next_add });
}

static void play_one_cut(struct play *p)
{
	play_cut_off(p, lane_bit(2));
	play_adds(p, &(struct workload){ .clients = 1, .count = 4, .rate = 200, .next = next_add });
}

/* The client tells each node itself: three requests, one operation. */
static void next_of_three(struct play *p, struct op *op, struct rng *rng, struct buf *body, void *arg)
{
	if (!op->before) {
		next_add(p, op, rng, body, arg);
		return;
	}
	op->node = (op->before->node + 1) % play_nodes(p);
	op->value = op->before->value;
	buf_printf(body, "{\"type\":\"add\",\"value\":%lld}", (long long)op->value);
}

static int64_t until_three(struct play *p, struct op *op, void *arg)
{
	(void)p;
	(void)arg;
	return op->before && op->before->before ? -1 : 20;
}

static void play_again(struct play *p)
{
	play_adds(p, &(struct workload){ .clients = CLIENTS, .count = 12, .next = next_of_three, .again = until_three });
}

/* The last crash comes when all requests have ended. */
static void play_crashes(struct play *p)
{
	play_nemesis(p, &(struct nemesis){ .kinds = NEMESIS_KILL, .every_ms = 30, .hold_ms = 10, .duration_ms = 100 });
	play_workload(p, &(struct workload){ .clients = CLIENTS, .duration_ms = 100, .rate = 400, .timeout_ms = 20,
		.next = next_add });
	play_kill(p, 0);
	play_calm(p);
	need_all(p);
}

static void play_clocks(struct play *p)
{
	play_adds(p, &(struct workload){ .clients = CLIENTS, .duration_ms = 5000, .rate = 40, .next = next_add });
}

static const struct part tally_part = { .id = "schedule", .next = next_add, .judge = need_all };

static const struct test tally_tests[] = {
	{ .id = "calm", .title = "without faults",
	  .points = 25, .nodes = 3, .limit_ms = 60000, .play = play_calm_day },
	{ .id = "cut", .title = "n3 is cut off for a while",
	  .points = 25, .nodes = 3, .limit_ms = 60000, .play = play_one_cut },
	{ .id = "faults", .title = "partitions, loss and pauses",
	  .points = 25, .nodes = 5, .limit_ms = 60000, .play = play_faults },
	{ .id = "kills", .title = "nodes are killed and cut off",
	  .points = 25, .nodes = 3, .limit_ms = 60000, .play = play_kills },
	{ .id = "again", .title = "an operation is three requests",
	  .nodes = 3, .limit_ms = 60000, .play = play_again },
	{ .id = "crash", .title = "the process crashes", .nodes = 1, .play = play_crashes },
	{ .id = "power", .title = "the power fails", .nodes = 1, .play = play_crashes, .disk = POWER_LOSS },
	{ .id = "flips", .title = "bits flip", .nodes = 1, .play = play_crashes, .disk = BIT_FLIPS },
	{ .id = "clocks", .title = "the clock jumps and drifts", .nodes = 1, .play = play_clocks,
	  .clocks = { .skew_ms = 300, .drift_percent = 20 } },
	{ .id = "schedule", .title = "clock and disk faults from a schedule", .nodes = 1, .part = &tally_part,
	  .day = { .ms = 300, .rate = 200, .answer_ms = 20,
		.weather = "20ms jump n1 -2s for 30ms; 40ms drift n1 +10% for 30ms; 100ms powerloss n1 drop for 20ms" } },
	{ 0 },
};

/* --- graders that break in a rerun (reruns.sh) --- */

enum defect { EMPTY_SET, EMPTY_CHOICE, NO_TARGET, NO_VICTIM, ABORT, CRASH, SPIN, EVERY_RERUN };

static void break_grader(struct play *p, enum defect defect)
{
	switch (defect) {
	case EMPTY_SET: play_kill(p, lane_first(0)); break;
	case EMPTY_CHOICE: play_kill(p, play_one(p, 0)); break;
	case NO_TARGET: play_ask(p, -1, "{\"type\":\"read\"}"); break;
	case NO_VICTIM: play_power_loss(p, -1); break;
	case CRASH: raise(SIGSEGV); break;
	case SPIN:
		while (play_is_partial(p))
			continue;
		break;
	default: abort();
	}
}

static void play_broken(struct play *p)
{
	static pid_t first_process;
	enum defect defect = (enum defect)play_phase_number(p);
	first_process = first_process ? first_process : getpid();
	scene_alone(p, lane_bit(2));
	if (defect == EVERY_RERUN ? getpid() != first_process : play_is_partial(p))
		break_grader(p, defect);
	play_adds(p, &(struct workload){ .clients = 1, .count = 4, .rate = 200, .next = next_add });
}

static const struct part broken_part = { .id = "broken" };

#define BROKEN(name, defect) { .id = "broken-" name, .title = "the grader breaks in a rerun", .nodes = 3, \
	.part = &broken_part, .phases = PHASES({ "cut", "n3 is cut off", .play = play_broken, .n = (defect) }) }

static const struct test broken_tests[] = {
	BROKEN("empty-set", EMPTY_SET), BROKEN("empty-choice", EMPTY_CHOICE), BROKEN("no-target", NO_TARGET),
	BROKEN("no-victim", NO_VICTIM), BROKEN("abort", ABORT), BROKEN("crash", CRASH), BROKEN("spin", SPIN),
	BROKEN("every-rerun", EVERY_RERUN), { 0 },
};

const struct lab lab_tally = {
	.id = "tally", .title = "every node gets every number", .stage = 9, .kind = LAB_LINES, .tests = tally_tests,
	.optional = broken_tests,
};
