#include "crash_point.h"

#include "judge/lab/phase.h"
#include "judge/play/play.h"
#include "trace/loops.h"

enum { SYNC_NS = 500000, EVEN_POINTS = 32, DOUBLINGS_MAX = 16 };

static int64_t offset_ns(int point)
{
	int doublings = point - EVEN_POINTS < DOUBLINGS_MAX ? point - EVEN_POINTS : DOUBLINGS_MAX;
	int64_t syncs = doublings > 0 ? (int64_t)EVEN_POINTS << doublings : point;
	return syncs * SYNC_NS - SYNC_NS / 2;
}

bool play_to_crash_point(struct play *p, const struct op *op, int point)
{
	int64_t end_ns = play_now(p) + offset_ns(point);
	for (int64_t t = play_now(p) + offset_ns(1); t <= end_ns && op->status == OP_PENDING; t += SYNC_NS)
		play_pump(p, t);
	return op->status == OP_PENDING;
}

bool play_crash_after_write(struct play *p, int node, int nth)
{
	if (!play_supports(p, NEEDS_WRITE_CRASH, "crashes after a file write"))
		return false;
	struct fault crash = { .kind = FAULT_WRITECRASH, .from = lane_bit(node), .number = (uint32_t)nth };
	play_strike(p, &crash, nth > 0);
	return true;
}

void play_cancel_write_crashes(struct play *p)
{
	struct fault cancel = { .kind = FAULT_WRITECRASH }, f[2];
	FOR_TRACE(e, p->trace, 1) {
		if (e->arg == FAULT_WRITECRASH && e->kind == EVENT_KILL)
			cancel.from &= ~lane_bit(e->src);
		else if (e->arg == FAULT_WRITECRASH && event_faults(&p->lanes, e, f))
			cancel.from = f->number ? cancel.from | f->from : cancel.from & ~f->from;
	}
	play_strike(p, &cancel, false);
}
