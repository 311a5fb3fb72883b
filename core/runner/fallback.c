#include "fallback.h"

#include <stdio.h>

#include "vtime/vtime.h"
#include "jobs.h"

struct probe {
	struct run_spec spec;
	bool needs_vtime;
};

static void stop_after_init(struct play *p)
{
	play_for(p, 0); /* handles the exit of the last node to answer init */
}

static void make_probe(const void *ctx, size_t, struct job *j)
{
	j->spec = ((const struct probe *)ctx)->spec;
}

static bool probe_ended(void *ctx, size_t, struct job *j)
{
	((struct probe *)ctx)->needs_vtime = j->result.needs_vtime;
	return false;
}

bool lacks_virtual_time(const struct run_spec *spec, struct err *why)
{
	if (spec->fabric != &fabric_sim || vtime_check(why) == 0)
		return false;
	if (spec->lab->kind == LAB_SOCKETS)
		return true;
	const struct lab lab = { .id = spec->lab->id, .kind = LAB_LINES, .pages = spec->lab->pages };
	const struct test test = { .id = "probe", .nodes = spec->test->nodes, .config = spec->test->config,
		.play = stop_after_init };
	struct probe probe = { .spec = *spec };
	probe.spec.lab = &lab;
	probe.spec.test = &test;
	const struct job_list one = { .n = 1, .ctx = &probe, .make = make_probe, .ended = probe_ended };
	struct err ignored; /* the real run meets and reports the same error */
	return jobs_run(&one, 1, &ignored) == 0 && probe.needs_vtime;
}

char *announce_fallback(const struct err *why)
{
	char *notice = xasprintf("This node needs virtual time, which is unavailable here (%s). It runs on proc instead, "
		"in real time: runs take longer, and a seed does not reproduce them.", why->text);
	fprintf(stderr, "Notice: %s\n", notice);
	return notice;
}
