#include "crash_point.h"

#include "play.h"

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
