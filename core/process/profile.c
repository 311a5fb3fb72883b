#include "profile.h"

#include <stdlib.h>
#include <time.h>

#include "child.h"

_Thread_local enum profile_part profile_current;

static _Thread_local struct totals {
	int64_t switched_ns, wall_ns[PROFILE_PARTS];
	int64_t cpu_ns; /* in steps and checkers */
} totals;

static int64_t thread_cpu_ns(void)
{
	struct timespec used = { 0 };
	clock_gettime(CLOCK_THREAD_CPUTIME_ID, &used);
	return (int64_t)used.tv_sec * NS_PER_S + used.tv_nsec;
}

/* Reading the processor time is a system call, which is too slow for the frequent switches between these two. */
static bool counts_cpu(enum profile_part part)
{
	return part == PROFILE_STEPS || part == PROFILE_CHECKERS;
}

enum profile_part profile_switch(enum profile_part next)
{
	enum profile_part previous = profile_current;
	int64_t now = clock_ns();
	totals.wall_ns[previous] += now - totals.switched_ns;
	totals.switched_ns = now;
	if (counts_cpu(previous) != counts_cpu(next))
		totals.cpu_ns += counts_cpu(next) ? -thread_cpu_ns() : thread_cpu_ns();
	profile_current = next;
	return previous;
}

void profile_begin(void)
{
	const char *setting = getenv("DLAB_PROFILE");
	totals = (struct totals){ 0 };
	profile_current = PROFILE_OFF;
	if (setting && strcmp(setting, "1") == 0)
		profile_switch(PROFILE_STEPS);
}

json_t *profile_end(void)
{
	if (profile_current == PROFILE_OFF)
		return NULL;
	profile_switch(PROFILE_OFF);
	json_int_t steps = totals.wall_ns[PROFILE_STEPS], checkers = totals.wall_ns[PROFILE_CHECKERS];
	json_int_t engine = totals.cpu_ns > checkers ? totals.cpu_ns - checkers : 0;
	return json_pack("{s:I, s:I, s:I, s:I}", "starts_ns", (json_int_t)totals.wall_ns[PROFILE_STARTS],
		"nodes_ns", steps > engine ? steps - engine : 0, "engine_ns", engine, "checkers_ns", checkers);
}
