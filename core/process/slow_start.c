#include "slow_start.h"

enum slow_start slow_start_decide(struct start_times t)
{
	if (t.elapsed_ns <= t.limit_ns)
		return SLOW_START_WAIT;
	if (t.elapsed_ns - t.waited_ns > t.limit_ns || t.cpu_ns > t.limit_ns / 2)
		return SLOW_START_OVERDUE;
	if (t.elapsed_ns <= t.limit_ns + SLOW_START_EXTRA_S * NS_PER_S)
		return SLOW_START_WAIT;
	/* Many nodes that all spin keep each other waiting. */
	return t.cluster_cpu_ns > t.elapsed_ns / 2 ? SLOW_START_OVERDUE : SLOW_START_STARVED;
}

enum slow_start slow_start_check(const pid_t *cluster, int n, int node, int64_t elapsed_ns, int64_t limit_ns)
{
	struct start_times t = { .elapsed_ns = elapsed_ns, .limit_ns = limit_ns };
	bool is_last_check = elapsed_ns > limit_ns + SLOW_START_EXTRA_S * NS_PER_S;
	for (int i = 0; i < n && elapsed_ns > limit_ns; i++) {
		if (cluster[i] <= 0 || (i != node && !is_last_check))
			continue;
		struct proc_times times = proc_tree_times(cluster[i]);
		t.cluster_cpu_ns += times.cpu_ns;
		if (i == node) {
			t.cpu_ns = times.cpu_ns;
			t.waited_ns = times.waited_ns;
		}
	}
	return slow_start_decide(t);
}

enum slow_start slow_handler_check(pid_t pid, struct proc_times before, int64_t elapsed_ns, int64_t limit_ns)
{
	struct proc_times now = proc_tree_times(pid);
	return slow_start_decide((struct start_times){ .elapsed_ns = elapsed_ns, .limit_ns = limit_ns,
		.waited_ns = now.waited_ns - before.waited_ns, .cpu_ns = now.cpu_ns - before.cpu_ns });
}
