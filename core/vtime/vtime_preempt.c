/* vtime_preempt.c - time slices for threads that only read the clock.
 *
 * Threads switch at system calls, and a clock read is not one. A thread that spins on a flag and reads the clock in
 * each iteration, as Erlang's schedulers do, would keep running until the next timeout, and starve the thread that it
 * waits for. The spin detector cannot find such a loop, because its registers change. So a thread that makes no other
 * call for a slice of virtual time is preempted. It resumes one slice later, or as soon as no other thread can run, so
 * preemption never advances the clock. */
#include "vtime_in.h"

#ifdef VTIME_HERE

enum {
	SLICE_NS = 5000000,
	DOUBLINGS_MAX = 8, /* of the slice, while no other thread runs; this keeps a long busy wait cheap */
};

void preempt_begin_turn(struct vtime *v, struct thread *t)
{
	struct preemption *p = &t->preemption;
	bool ran_alone = p->handed_over == v->handed_over;
	if (!ran_alone)
		p->doublings = 0;
	t->of->image->page->reads = p->is_busy_waiting ? p->reads : 0;
	v->slice_end = v->now + ((int64_t)SLICE_NS << p->doublings);
	if (p->is_busy_waiting && v->stop_at < v->slice_end) /* a loop around rdtsc has no other way to stop there */
		v->slice_end = v->stop_at;
}

void preempt_note_call(struct vtime *v, struct thread *t)
{
	t->preemption = (struct preemption){ 0 };
	v->slice_end = v->now + SLICE_NS;
}

bool preempt_if_due(struct vtime *v, struct thread *t)
{
	struct preemption *p = &t->preemption;
	if (v->now < v->slice_end || t->signal)
		return false;
	p->is_busy_waiting = p->is_preempted = true;
	p->reads = t->of->image->page->reads;
	p->handed_over = v->handed_over;
	p->doublings += p->doublings < DOUBLINGS_MAX;
	t->state = SPIN;
	t->deadline = v->now + SLICE_NS;
	return true;
}

bool preempt_resume(struct vtime *v)
{
	bool any = false;
	for (size_t i = 0; i < v->threads; i++) {
		struct thread *t = v->thread[i];
		if (t->state == SPIN && t->preemption.is_preempted) {
			thread_ready(v, t);
			any = true;
		}
	}
	return any;
}

#endif
