#include "seal.h"

#include <linux/capability.h>
#include <stdbool.h>
#include <stdio.h>
#include <sys/prctl.h>

static bool is_traced(void)
{
	FILE *f = fopen("/proc/self/status", "re");
	char line[256];
	int tracer = 0;
	while (f && fgets(line, sizeof line, f))
		if (sscanf(line, "TracerPid: %d", &tracer) == 1)
			break;
	if (f)
		fclose(f);
	return tracer != 0;
}

void process_seal(void)
{
	if (is_traced())
		return;
	prctl(PR_SET_DUMPABLE, 0);
	/* That does not stop root's nodes: they are not to have the right to trace whom they please. Their own children
	 * they may trace without it. For others than root this does nothing, and nothing is needed. */
	prctl(PR_CAPBSET_DROP, CAP_SYS_PTRACE);
}
