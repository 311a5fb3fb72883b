#include "real_budget.h"

#include "judge/lab/phase.h"
#include "process/proc_tree.h"
#include "play.h"

bool play_out_of_real_time(struct play *p, int64_t end_ns, const char *what, const char *why)
{
	if (clock_ns() <= end_ns)
		return false;
	if (!p->result->unseeded_seq)
		p->result->unseeded_seq = trace_count(p->trace) + 1;
	play_skip(p, what, why);
	return true;
}

int64_t play_excuse_start(struct play *p, int node, int64_t since_ns)
{
	pid_t pid = p->ops->pid ? p->ops->pid(p->fabric, node) : 0;
	if (pid <= 0)
		return 0;
	struct proc_times times = proc_tree_times(pid);
	/* The process is a reused one, or its threads waited for each other. */
	if (times.cpu_ns + times.waited_ns > clock_ns() - since_ns)
		return 0;
	p->real_began_ns += times.waited_ns;
	return times.waited_ns;
}
