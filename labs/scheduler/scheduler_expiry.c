/* Time passes in periods of 70 % of the expiry interval, and machines report only at the end of a period. So a machine
 * has clearly not expired after one period, and clearly has after two. */
#include "scheduler.h"

#include "kit.h"
#include "phase.h"

#define EXPIRY_MS 2000
#define CONFIG_OF(ms) "{\"expiry_ms\":" #ms "}"
#define CONFIG(ms) CONFIG_OF(ms)
enum { PERIOD_MS = EXPIRY_MS * 7 / 10, TOLERANCE_MS = EXPIRY_MS / 10 };
enum { M1 = 1, M2 = 2, M3 = 4, ALL_MACHINES = 7, MACHINES = 3 };

struct liveness {
	int64_t heard_ms[MACHINES]; /* a machine's last heartbeat, or the scheduler's last start */
};

static void expire_silent_machines(struct play *p, const struct liveness *l)
{
	struct yarn *y = yarn_of(p);
	for (int m = 0; m < MACHINES; m++) {
		int64_t silence_ms = play_elapsed_ms(p) - l->heard_ms[m];
		if (y->expired >> m & 1 || silence_ms < EXPIRY_MS - TOLERANCE_MS)
			continue;
		if (silence_ms < EXPIRY_MS + TOLERANCE_MS)
			play_too_slow(p, "the run is too slow to tell whether a machine has expired");
		play_note(p, "m%d has expired", m + 1);
		yarn_expire(y, m);
		y->suspect = play_text(p, "m%d expired. Are its running tasks pending again, and do only the tasks count that "
			"it had finished before?", m + 1);
	}
}

static void report(struct play *p, struct liveness *l, unsigned machines, unsigned finish_percent)
{
	for (int m = 0; m < MACHINES; m++) {
		if (!(machines >> m & 1))
			continue;
		expire_silent_machines(p, l);
		l->heard_ms[m] = play_elapsed_ms(p);
		yarn_heartbeat(p, m, finish_percent);
	}
}

static void period(struct play *p, struct liveness *l, unsigned machines, unsigned finish_percent)
{
	play_for(p, PERIOD_MS);
	report(p, l, machines, finish_percent);
}

static void restart(struct play *p, struct liveness *l, int64_t down_ms)
{
	play_kill(p, 0);
	if (play_is_up(p, 0)) /* shrink has left out the crash */
		return;
	play_for(p, down_ms);
	play_start(p, 0);
	for (int m = 0; m < MACHINES; m++)
		l->heard_ms[m] = play_elapsed_ms(p);
	yarn_of(p)->suspect = "the scheduler restarted. Does each machine get a whole interval from then, and does an "
		"expired one stay expired?";
}

/* m1 finishes two tasks, and then runs two more. No task is pending, and the other machines have room. */
static void begin(struct play *p, struct liveness *l)
{
	yarn_add_machines(p, 1, 2);
	yarn_add_machines(p, 2, 6);
	const struct yarn_queue *all = QUEUE("default", .guarantee = 14);
	yarn_of(p)->suspect = "does a machine keep its tasks until it has been silent for expiry_ms?";
	report(p, l, ALL_MACHINES, 0);
	JOB(.queue = all, .tasks = 7, .memory = 1);
	report(p, l, M1, 0);
	report(p, l, M1, 100);
	report(p, l, M2, 0);
}

static void play_expire(struct play *p)
{
	struct liveness l = { 0 };
	begin(p, &l);
	for (int i = 0; i < 3; i++)
		period(p, &l, M2 | M3, 0);
	period(p, &l, M3, 0);
	period(p, &l, M3, 0);
	period(p, &l, M3, 100);
}

static void play_return(struct play *p)
{
	struct liveness l = { 0 };
	begin(p, &l);
	period(p, &l, M2 | M3, 0);
	period(p, &l, M2 | M3, 0);
	yarn_client(p)->discards_next = true;
	report(p, &l, M1, 0);
	JOB(.queue = &yarn_of(p)->queues[0], .tasks = 2, .memory = 1);
	report(p, &l, M1, 0);
	/* m1 expires again, and finishes both tasks before it returns. They must run once more. */
	period(p, &l, M2 | M3, 0);
	play_for(p, PERIOD_MS);
	report(p, &l, ALL_MACHINES, 100);
	report(p, &l, ALL_MACHINES, 100);
}

static void play_restart(struct play *p)
{
	struct liveness l = { 0 };
	begin(p, &l);
	restart(p, &l, 2 * (int64_t)PERIOD_MS);
	report(p, &l, M2 | M3, 0);
	period(p, &l, M2 | M3, 0);
	period(p, &l, M2 | M3, 0);
	restart(p, &l, 0);
	report(p, &l, ALL_MACHINES, 0);
	report(p, &l, ALL_MACHINES, 100);
}

static void play_random(struct play *p)
{
	struct liveness l = { 0 };
	yarn_begin_random(p);
	yarn_client(p)->loss_percent = 20;
	report(p, &l, ALL_MACHINES, 0);
	for (int i = 0; i < 30; i++) {
		unsigned machines = (unsigned)yarn_between(p, 1, ALL_MACHINES);
		if (yarn_of(p)->job_count < RANDOM_JOBS && i % 3 == 0)
			yarn_submit_random(p);
		period(p, &l, machines, 30);
		report(p, &l, machines, 30);
		if (yarn_between(p, 1, 6) == 1)
			restart(p, &l, yarn_between(p, 0, 1) * (int64_t)EXPIRY_MS);
	}
}

static const struct part machines = { .id = "machines", .title = "machines that fail" };

#define EXPIRY(function) .part = &machines, .nodes = 1, .config = CONFIG(EXPIRY_MS), .play = (function)

const struct test scheduler_expiry_tests[] = {
	{ .id = "machines-expire", .title = "a silent machine's tasks run again", EXPIRY(play_expire) },
	{ .id = "machines-return", .title = "an expired machine returns", EXPIRY(play_return) },
	{ .id = "machines-restart", .title = "the scheduler restarts meanwhile", EXPIRY(play_restart) },
	{ .id = "machines-random", .title = "machines fail at random", EXPIRY(play_random) },
	{ 0 },
};
