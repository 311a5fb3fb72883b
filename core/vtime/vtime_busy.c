/* vtime_busy.c - names a node that never waits.
 *
 * Computing takes no virtual time. A loop that makes a system call now and then, as a garbage collector does, is
 * neither a spin nor a long computation, and advances the clock by microseconds. This file only observes it. */
#include "vtime_in.h"

#ifdef VTIME_HERE

#include <time.h>

#include "base/subprocess.h"
#include "early_warning.h"

enum { LOOK_EVERY_MS = 1000, SLOWER_THAN_REAL = 4 };

static int64_t processor_ns(const struct vtime *v)
{
	int64_t ns = 0;
	for (size_t i = 0; i < v->processes; i++)
		if (v->process[i]->threads > 0)
			ns += subprocess_cpu_ns(v->process[i]->pid);
	return ns;
}

void busy_note_turn(struct vtime *v)
{
	struct busy_stretch *b = &v->stretch;
	if (!v->has_replied || !v->name || v->net) /* a runtime or a server may compute for seconds while it starts */
		return;
	int64_t real_ns = clock_ns();
	if (!b->looked_ns)
		b->looked_ns = real_ns;
	if (real_ns - b->looked_ns < LOOK_EVERY_MS * NS_PER_MS)
		return;
	if (!b->cpu_ns)
		*b = (struct busy_stretch){ .cpu_ns = processor_ns(v), .now = v->now };
	b->looked_ns = real_ns;
	int64_t used_ns = processor_ns(v) - b->cpu_ns, passed_ns = v->now - b->now;
	if (used_ns > HOG_S * NS_PER_S && used_ns > SLOWER_THAN_REAL * passed_ns)
		early_warning("%s has computed for over %d s without waiting, so virtual time is stuck near %.3f s. Does a "
			"loop retry without a pause? --fabric proc uses real time", v->name, HOG_S,
			(double)vtime_now(v) / (double)NS_PER_S);
}

#endif
