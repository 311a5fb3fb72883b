#include "sleep_watch.h"

#include <poll.h>

#include "process/proc_tree.h"
#include "fabric_sim.h"

enum { QUIET_MS = 3, SAMPLES_NEEDED = 2 };

static bool stays_quiet(const struct child *c)
{
	struct pollfd fds[] = { { .fd = c->out, .events = POLLIN }, { .fd = c->err, .events = POLLIN } };
	return poll(fds, ARRAY_LEN(fds), QUIET_MS) == 0;
}

/* A node that waits for a busy processor or a disk is not asleep. A runtime's threads also wait for each other, but
 * one of them then runs. */
static bool is_asleep(const struct child *c)
{
	if (!stays_quiet(c) || !proc_tree_sleeps(c->pid))
		return false;
	int64_t cpu_ns = proc_tree_times(c->pid).cpu_ns;
	return stays_quiet(c) && proc_tree_sleeps(c->pid) && proc_tree_times(c->pid).cpu_ns == cpu_ns;
}

void sleep_watch_sample(struct sleeping_handler *s, const struct child *c, const struct event *input)
{
	if (s->samples >= SAMPLES_NEEDED || !is_asleep(c))
		return;
	if (s->samples++ == 0)
		s->input = *input;
}

const struct sleeping_handler *sim_sleeping_handler(const struct fabric *f)
{
	return f->sleeper.samples >= SAMPLES_NEEDED ? &f->sleeper : NULL;
}
