#include "machine_delay.h"

#include <ctype.h>
#include <poll.h>
#include <sched.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include "process/proc_tree.h"

enum { SPIN_SAMPLES = 100, SPIN_SAMPLE_MS = 20, STAT_LINE_MAX = 1024 };

static const struct {
	int64_t mild_ms, severe_ms;
	const char *before, *after; /* the text around the duration */
} delay_kinds[DELAY_KINDS] = {
	[DELAY_PROCESSOR] = { 20, 100, "the machine is busy, and the run waited", "for a processor" },
	[DELAY_FAULT] = { 300, 1000, "the Docker engine took", "to apply a fault" },
	[DELAY_START] = { 1000, 3000, "the Docker engine took", "to start a container" },
};

static struct {
	int64_t longest_ns[DELAY_KINDS];
	int64_t began_ns, dlab_cpu_ns, machine_cpu_ns; /* at the reset */
} measured;

/* --- processor time, from proc(5) --- */

/* Adds up `count` numbers of clock ticks, which follow the first `skip` words. */
static int64_t sum_ticks_ns(const char *text, int skip, int count)
{
	int64_t ticks = 0;
	for (int i = 0; text && i < skip + count; i++, text = strchr(text + 1, ' '))
		ticks += i < skip ? 0 : strtoll(text, NULL, 10);
	return ticks * (NS_PER_S / sysconf(_SC_CLK_TCK));
}

/* Includes its finished threads, and the children that it has waited for. */
static int64_t used_by_process_ns(pid_t pid)
{
	enum { WORDS_BEFORE_UTIME = 12, TIMES = 4 };
	char path[32], line[STAT_LINE_MAX];
	snprintf(path, sizeof path, "/proc/%ld/stat", (long)pid);
	FILE *f = fopen(path, "re");
	if (!f)
		return 0;
	line[fread(line, 1, sizeof line - 1, f)] = '\0';
	fclose(f);
	return sum_ticks_ns(strrchr(line, ')'), WORDS_BEFORE_UTIME, TIMES);
}

static int64_t used_by_node_ns(pid_t node)
{
	pid_t pids[PROC_TREE_MAX];
	int64_t ns = 0;
	for (size_t i = 0, n = node > 0 ? proc_tree_list(node, pids) : 0; i < n; i++)
		ns += used_by_process_ns(pids[i]);
	return ns;
}

/* A line is "cpuN user nice system idle iowait irq softirq steal". */
static int64_t used_by_machine_ns(void)
{
	char line[STAT_LINE_MAX];
	cpu_set_t allowed;
	int64_t ns = 0;
	FILE *f = sched_getaffinity(0, sizeof allowed, &allowed) == 0 ? fopen("/proc/stat", "re") : NULL;
	if (!f)
		return 0;
	while (fgets(line, sizeof line, f) && strncmp(line, "cpu", 3) == 0)
		if (isdigit((unsigned char)line[3]) && CPU_ISSET(strtoul(line + 3, NULL, 10), &allowed))
			ns += sum_ticks_ns(line, 1, 3) + sum_ticks_ns(line, 6, 3);
	fclose(f);
	return ns;
}

/* --- measuring --- */

void machine_delay_reset(void)
{
	memset(&measured, 0, sizeof measured);
	measured.began_ns = clock_ns();
	measured.dlab_cpu_ns = used_by_process_ns(getpid());
	measured.machine_cpu_ns = used_by_machine_ns();
}

void machine_delay_note(enum delay_kind kind, int64_t ns)
{
	if (ns > measured.longest_ns[kind])
		measured.longest_ns[kind] = ns;
}

void wait_meter_sample(struct wait_meter *m, pid_t pid)
{
	struct wait_meter now = { .pid = pid, .sampled_ns = clock_ns(), .waited_ns = proc_tree_times(pid).waited_ns };
	int64_t waited_ns = m->pid == pid ? now.waited_ns - m->waited_ns : 0;
	if (waited_ns > (now.sampled_ns - m->sampled_ns) / 2)
		now.streak_ns = m->streak_ns + waited_ns;
	machine_delay_note(DELAY_PROCESSOR, now.streak_ns ? now.streak_ns : waited_ns);
	*m = now;
}

/* --- deciding --- */

/* An engine can be slow on an idle machine, so the nodes answer for that only if they kept a processor busy. */
static bool is_self_inflicted(const struct delay_evidence *e, int kind)
{
	return e->own_cpu_ns >= e->other_cpu_ns && (kind == DELAY_PROCESSOR || e->own_cpu_ns > e->elapsed_ns / 2);
}

struct machine_delay machine_delay_decide(const struct delay_evidence *e)
{
	struct machine_delay worst = { .level = DELAY_USUAL };
	for (int kind = 0; kind < DELAY_KINDS; kind++) {
		int64_t ms = e->longest_ns[kind] / NS_PER_MS;
		enum delay_level level = ms < delay_kinds[kind].severe_ms ? DELAY_MILD : DELAY_SEVERE;
		if (ms < delay_kinds[kind].mild_ms || level < worst.level || is_self_inflicted(e, kind))
			continue;
		worst.level = level;
		snprintf(worst.text, sizeof worst.text, "%s %lld ms %s", delay_kinds[kind].before, (long long)ms,
			delay_kinds[kind].after);
	}
	return worst;
}

/* Once the clients have stopped, a node that was only short of processor time soon catches up and sleeps. */
static bool keeps_spinning(pid_t node)
{
	int64_t before_ns = used_by_node_ns(node);
	for (int i = 0; i < SPIN_SAMPLES; i++) {
		if (proc_tree_sleeps(node))
			return false;
		poll(NULL, 0, SPIN_SAMPLE_MS);
	}
	return used_by_node_ns(node) > before_ns; /* a paused node does not sleep either */
}

struct machine_delay machine_delay_worst(const pid_t *nodes, int n)
{
	struct delay_evidence e = { .elapsed_ns = clock_ns() - measured.began_ns,
		.own_cpu_ns = used_by_process_ns(getpid()) - measured.dlab_cpu_ns };
	memcpy(e.longest_ns, measured.longest_ns, sizeof e.longest_ns);
	for (int i = 0; i < n; i++)
		e.own_cpu_ns += used_by_node_ns(nodes[i]);
	e.other_cpu_ns = used_by_machine_ns() - measured.machine_cpu_ns - e.own_cpu_ns;
	struct machine_delay worst = machine_delay_decide(&e);
	/* In parallel tests, the other load may be further copies of a spinning node. */
	for (int i = 0; i < n && worst.level != DELAY_USUAL; i++)
		if (nodes[i] > 0 && keeps_spinning(nodes[i]))
			worst.level = DELAY_USUAL;
	return worst;
}
