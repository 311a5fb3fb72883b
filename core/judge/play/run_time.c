#include "machine_trouble.h"

#include <unistd.h>

enum { FIRST_SAMPLE_MS = 1000, SAMPLE_EVERY_MS = 250 };

struct process_sample {
	pid_t pid;
	struct proc_times times;
};

static _Thread_local struct {
	int64_t due_ns, sampled_ns;
	struct process_sample dlab, node[NODES_MAX];
	struct run_time total;
} meter;

static int64_t at_least(int64_t least, int64_t value)
{
	return value > least ? value : least;
}

/* Adds what the process has used since its last sample. A thread that ends takes its times with it. */
static void add_process(struct run_time *used, struct process_sample *last, pid_t pid, struct proc_times now)
{
	struct proc_times before = last->pid == pid ? last->times : (struct proc_times){ 0 };
	int64_t waited_ns = at_least(0, now.waited_ns - before.waited_ns);
	used->cpu_ns += at_least(0, now.cpu_ns - before.cpu_ns);
	used->delay_ns += waited_ns;
	used->longest_wait_ns = at_least(used->longest_wait_ns, waited_ns);
	*last = (struct process_sample){ pid, now };
}

static struct run_time measure_interval(const struct play *p, int64_t interval_ns)
{
	struct run_time used = { 0 };
	bool restarted = false;
	add_process(&used, &meter.dlab, getpid(), proc_own_times());
	for (int i = 0; i < p->lanes.nodes; i++) {
		pid_t pid = p->ops->pid ? p->ops->pid(p->fabric, i) : 0;
		restarted |= pid != meter.node[i].pid;
		add_process(&used, &meter.node[i], pid, pid > 0 ? proc_tree_times(pid) : (struct proc_times){ 0 });
	}
	/* The waits of a node that has ended are lost. If the others mostly waited, it probably did too. */
	bool lost_waits = restarted && used.delay_ns > 2 * used.cpu_ns;
	int64_t not_running_ns = at_least(0, interval_ns - used.cpu_ns);
	if (lost_waits || used.delay_ns > not_running_ns)
		used.delay_ns = not_running_ns;
	return used;
}

void run_time_begin(void)
{
	meter.due_ns = clock_ns() + FIRST_SAMPLE_MS * NS_PER_MS;
	meter.sampled_ns = 0;
	meter.total = (struct run_time){ 0 };
}

struct run_time run_time_sample(const struct play *p)
{
	int64_t now_ns = clock_ns();
	if (now_ns < meter.due_ns)
		return meter.total;
	struct run_time used = measure_interval(p, now_ns - meter.sampled_ns);
	if (meter.sampled_ns) { /* a reused process has times from earlier runs, so the first sample is only the start */
		meter.total.cpu_ns += used.cpu_ns;
		meter.total.delay_ns += used.delay_ns;
		meter.total.longest_wait_ns += used.longest_wait_ns;
	}
	meter.sampled_ns = now_ns;
	meter.due_ns = now_ns + SAMPLE_EVERY_MS * NS_PER_MS;
	return meter.total;
}
