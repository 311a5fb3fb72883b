/* vtime_polling.c - deschedules threads that poll instead of blocking.
 *
 * Virtual time jumps ahead only while every thread is blocked. A polling loop never blocks, so time would advance by a
 * microsecond per ptrace stop, and several polling nodes would take turns at that pace. Once a program has been busy
 * for a long stretch, a thread that polls repeatedly without doing any I/O is paused, as if the kernel had preempted
 * it. Pauses grow while nothing happens, and I/O ends them immediately. Every decision is based on counts of system
 * calls and clock reads, so runs stay deterministic. */
#include "vtime_in.h"

#ifdef VTIME_HERE

enum {
	/* Polling is measured in clock reads. A system call counts as several. */
	CALL_WEIGHT = 64,
	BUSY_THRESHOLD = 16384, /* since the program was last idle */
	POLLS_PER_PAUSE = 256,

	BLOCKS_NS = 50000, /* a shorter timeout is a poll */
	PAUSE_MIN_NS = 100000,
	PAUSE_MAX_NS = 5000000,
	PAUSE_DIVISOR = 8, /* a pause is this fraction of the time since the last I/O */
};

bool polling_suspected(const struct vtime *v)
{
	return v->busy > BUSY_THRESHOLD;
}

void polling_note_poll(struct vtime *v, struct thread *t)
{
	t->polls += polling_suspected(v) ? CALL_WEIGHT : 0;
	v->busy += CALL_WEIGHT;
}

/* A program that runs alone reads the clock without stopping, which is already fast. */
static bool counts_clock_reads(const struct vtime *v)
{
	return v->is_heard && v->horizon != VTIME_NEVER;
}

void polling_note_clock(struct vtime *v, struct thread *t, int64_t reads)
{
	if (!counts_clock_reads(v) || reads <= 0)
		return;
	reads = reads < BUSY_THRESHOLD ? reads : BUSY_THRESHOLD;
	t->polls += polling_suspected(v) ? reads : 0;
	v->busy += reads;
}

void polling_note_clock_call(struct vtime *v, struct thread *t)
{
	polling_note_clock(v, t, 1);
	v->busy += counts_clock_reads(v) ? CALL_WEIGHT : 0;
}

int64_t polling_clock_limit(const struct vtime *v)
{
	if (!counts_clock_reads(v) || !polling_suspected(v))
		return v->stop_at;
	return v->now + POLLS_PER_PAUSE * read_cost(0);
}

void polling_note_io(struct vtime *v)
{
	v->last_io = v->now;
	for (size_t i = 0; polling_suspected(v) && i < v->threads; i++) {
		struct thread *t = v->thread[i];
		t->polls = 0;
		if (t->state == SPIN)
			thread_ready(v, t);
	}
}

void polling_note_call(struct vtime *v, struct thread *t, const struct system_call *c, enum fate fate, bool was_poll)
{
	/* A poller that releases a contended lock would otherwise take it again before the waiter runs. */
	v->gives_way |= v->is_heard && polling_suspected(v) && c->begin == begin_futex;
	if (fate == WAITS && t->deadline < v->now + BLOCKS_NS)
		polling_note_poll(v, t);
	else if (fate == WAITS)
		t->polls = 0;
	else if (!was_poll && (c->begin == begin_read || c->begin == begin_write || c->begin == begin_socket))
		polling_note_io(v);
}

void polling_note_idle(struct vtime *v, int64_t until)
{
	if (until < v->now + BLOCKS_NS)
		return;
	for (size_t i = 0; i < v->threads; i++)
		if (v->thread[i]->state == SPIN)
			return;
	v->busy = 0;
	v->stretch = (struct busy_stretch){ 0 };
}

void polling_pause(struct vtime *v, struct thread *t)
{
	int64_t pause = (v->now - v->last_io) / PAUSE_DIVISOR;
	t->deadline = v->now + (pause < PAUSE_MIN_NS ? PAUSE_MIN_NS : pause > PAUSE_MAX_NS ? PAUSE_MAX_NS : pause);
	t->state = SPIN;
	t->polls = 0;
	v->busy = BUSY_THRESHOLD + 1;
}

bool polling_should_pause(const struct vtime *v, const struct thread *t)
{
	return t->polls >= POLLS_PER_PAUSE && polling_suspected(v);
}

enum fate call_polls(struct vtime *v, struct thread *t)
{
	if (!polling_suspected(v)) { /* learning the result costs a second stop */
		v->busy += CALL_WEIGHT;
		return call_goes(v, t);
	}
	long result = gate_call(v, t, t->nr, t->arg);
	if (result == -EAGAIN)
		idle_pass(v, t);
	return call_over(v, t, result);
}

#endif
