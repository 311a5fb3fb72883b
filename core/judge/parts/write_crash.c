#include "write_crash.h"

#include "judge/lab/phase.h"
#include "judge/play/faults/crash_point.h"
#include "judge/play/play.h"

bool write_crash_is_supported(struct play *p)
{
	return play_supports(p, NEEDS_WRITE_CRASH, "crashes after a file write");
}

bool write_crash_arm(struct play *p, int node, int nth)
{
	bool supported = write_crash_is_supported(p);
	if (supported)
		play_fault(p, (struct fault){ .kind = FAULT_WRITECRASH, .from = lane_bit(node), .number = (uint32_t)nth,
			.mute = play_steps_are_exact(p) });
	return supported;
}

static bool is_down(struct play *p, void *node)
{
	return !play_is_up(p, *(const int *)node);
}

void write_crash_await(struct play *p, int node, int64_t limit_ms)
{
	play_until(p, is_down, &node, limit_ms);
}

bool write_crash_disarm(struct play *p, int node)
{
	play_cancel_write_crashes(p);
	play_for(p, 0);
	return !play_is_up(p, node);
}
