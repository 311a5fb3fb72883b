#include "link_faults.h"

#include "judge/play/faults/storm_clock.h"
#include "judge/play/faults/swarm.h"

struct link_faults {
	struct rng rng;
	int server;
	int64_t lease_ms, end_ns;
};

struct link_cut {
	struct fault fault;
	int64_t ms;
};

static void end_cut(struct play *p, void *arg)
{
	struct link_cut *c = arg;
	c->fault.kind = FAULT_UNCUT;
	play_fault(p, c->fault);
}

static void begin_cut(struct play *p, void *arg)
{
	struct link_cut *c = arg;
	play_fault(p, c->fault);
	storm_at(p, c->ms, end_cut, c);
}

static void schedule_cut(struct play *p, int from, int to, int64_t after_ms, int64_t ms)
{
	struct link_cut *c = arena_alloc(play_arena(p), sizeof *c);
	*c = (struct link_cut){ { .kind = FAULT_CUT, .from = lane_bit(from), .to = lane_bit(to) }, ms };
	storm_at(p, after_ms, begin_cut, c);
}

static void delay(struct play *p, int from, int to, int64_t ms)
{
	play_fault(p, (struct fault){ .kind = FAULT_LATE, .from = lane_bit(from), .to = lane_bit(to),
		.mean_ns = ms * NS_PER_MS, .shuffled = true });
}

static void disturb(struct play *p, void *arg)
{
	struct link_faults *f = arg;
	int64_t left_ms = (f->end_ns - storm_now(p)) / NS_PER_MS;
	if (left_ms <= 0)
		return;
	int node = f->server;
	while (node == f->server)
		node = (int)rng_below(&f->rng, (uint64_t)play_nodes(p));
	const int ends[] = { node, f->server };
	uint64_t way = rng_below(&f->rng, 2), kind = rng_below(&f->rng, 3);
	int64_t ms = (int64_t)log_uniform(&f->rng, 300, 2 * (double)f->lease_ms);
	if (kind == 0) {
		schedule_cut(p, ends[way], ends[!way], 0, ms);
	} else if (kind == 1) {
		delay(p, ends[way], ends[!way], ms);
	} else { /* the last keep-alives that the server gets are acknowledged late */
		delay(p, f->server, node, ms);
		schedule_cut(p, node, f->server, rng_between(&f->rng, 0, (ms < left_ms ? ms : left_ms) / 2), 2 * f->lease_ms);
	}
	storm_at(p, rng_between(&f->rng, 100, 1000), disturb, f);
}

void link_faults_start(struct play *p, int server, int64_t lease_ms)
{
	struct link_faults *f = arena_alloc(play_arena(p), sizeof *f);
	*f = (struct link_faults){ .server = server, .lease_ms = lease_ms,
		.end_ns = storm_now(p) + play_test(p)->day.ms * NS_PER_MS };
	rng_seed(&f->rng, rng_next(play_rng(p)));
	storm_at(p, 1, disturb, f);
}
