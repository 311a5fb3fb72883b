#include "boundary_crashes.h"

#include "judge/lab/phase.h"
#include "judge/lab/query.h"
#include "judge/play/faults/crash_point.h"
#include "judge/play/faults/stored_data.h"
#include "judge/play/kit.h"
#include "judge/play/scene.h"
#include "truncation_watch.h"
#include "write_crash.h"

enum { WRITES_MOST = 8, LATE_WRITES_MS = 20, REQUEST_MOST_MS = 60000 };

void crash_with_damage(struct play *p, int node, enum crash_damage damage)
{
	if (damage == DAMAGE_NONE)
		play_kill(p, node);
	else
		play_fault(p, (struct fault){ .kind = FAULT_POWERLOSS, .from = lane_bit(node),
			.loss = damage == DAMAGE_DROP ? DISK_LOSS_DROP : DISK_LOSS_TEAR });
	play_for(p, 0);
}

static void recover(struct play *p, const struct crash_sweep *s, const struct op *op, int round)
{
	play_wait(p, op);
	play_start(p, s->node);
	if (s->verify)
		s->verify(p, round);
	if (!s->write)
		return;
	s->write(p, round);
	scene_restart(p, lane_bit(s->node));
	if (s->verify)
		s->verify(p, round);
}

/* False if the reply came before that sync. */
static bool crash_in_sync(struct play *p, const struct crash_sweep *s, int round, int point, enum crash_damage damage)
{
	if (s->reach)
		s->reach(p, round);
	const struct op *op = s->begin(p, round);
	bool is_open = play_to_crash_point(p, op, point);
	if (!is_open) {
		need_answer(p, op);
		need_keys(p, op);
	}
	play_note(p, "crash %s %s", is_open ? play_text(p, "at point %d of", point) : "after the reply to", op->f);
	crash_with_damage(p, s->node, damage);
	recover(p, s, op, round);
	return is_open;
}

/* Keeping the writes of one crash point is the same as dropping those of the next. */
static int sweep_syncs(struct play *p, const struct crash_sweep *s)
{
	int rounds = 0;
	bool is_open = true;
	for (int point = 1; is_open; point++) {
		is_open = crash_in_sync(p, s, rounds++, point, DAMAGE_DROP);
		is_open |= crash_in_sync(p, s, rounds++, point, DAMAGE_TEAR);
	}
	return rounds;
}

struct attempt {
	int node;
	const struct op *op;
};

static bool has_crashed_or_ended(struct play *p, void *arg)
{
	const struct attempt *a = arg;
	return !play_is_up(p, a->node) || a->op->status != OP_PENDING;
}

/* False if the request needed fewer writes. */
static bool crash_after_write(struct play *p, const struct crash_sweep *s, int round)
{
	if (s->reach)
		s->reach(p, round);
	write_crash_arm(p, s->node, round + 1);
	struct attempt a = { s->node, s->begin(p, round) };
	play_until(p, has_crashed_or_ended, &a, REQUEST_MOST_MS);
	write_crash_await(p, s->node, LATE_WRITES_MS);
	bool has_crashed = write_crash_disarm(p, s->node);
	if (!has_crashed)
		play_kill(p, s->node);
	recover(p, s, a.op, round);
	return has_crashed;
}

static int sweep_writes(struct play *p, const struct crash_sweep *s)
{
	int rounds = 0;
	for (bool has_more = write_crash_is_supported(p); has_more && rounds < WRITES_MOST; rounds++)
		has_more = crash_after_write(p, s, rounds);
	return rounds;
}

int sweep_crashes(struct play *p, const struct crash_sweep *s)
{
	return play_test(p)->disk ? sweep_syncs(p, s) : sweep_writes(p, s);
}

void crash_after_truncation(struct play *p, const struct crash_sweep *s, int round)
{
	if (s->reach)
		s->reach(p, round);
	uint64_t before = trace_count(play_trace(p));
	if (!truncation_watch_begin(p, s->node))
		play_skip(p, "a crash inside the rewriting of a file", "dlab cannot watch the node's files");
	const struct op *op = s->begin(p, round);
	play_wait(p, op);
	/* A message to another node could not be taken back. */
	bool has_sent = last_event(p, EVENT_SEND, s->node, LANE_NONE, trace_count(play_trace(p)) + 1) > before;
	const char *file = has_sent ? NULL : truncation_watch_find();
	if (file)
		play_kill(p, s->node);
	if (file && !play_is_up(p, s->node) && truncation_watch_empty_file()) {
		((struct op *)(uintptr_t)op)->status = OP_MAYBE;
		play_note_truncation(p, s->node, file);
	}
	truncation_watch_end();
	if (file)
		recover(p, s, op, round);
}
