#include "needs.h"

#include "judge/play/faults/machine_faults.h"
#include "vtime/vtime.h"
#include "kit.h"
#include "play.h"

unsigned needs_missing_on(const struct fabric_ops *fabric)
{
	unsigned missing = 0;
	if (!fabric->deterministic)
		missing |= EXACT_TIME | EXACT_STEPS | NEEDS_TRACING;
	else if (vtime_check(&(struct err){ "" }) != 0)
		missing |= NEEDS_TRACING;
	if (!(fabric->can & FAULT_BIT(FAULT_HOLD)))
		missing |= EXACT_ORDER;
	if (fabric->in_containers)
		missing |= NEEDS_DATA_FOLDERS;
	return missing;
}

unsigned needs_of_test(const struct test *t)
{
	return t->needs | (test_has_disk_faults(t) ? NEEDS_DISK_MODEL : 0);
}

static const char *why_unsupported(const struct play *p, unsigned needs)
{
	unsigned missing = needs ? needs & needs_missing_on(p->ops) : 0;
	if ((missing & (EXACT_TIME | EXACT_STEPS | NEEDS_TRACING)) && !play_time_is_exact(p))
		return "this fabric runs in real time";
	if (missing & NEEDS_TRACING)
		return "this machine does not allow ptrace with seccomp filters";
	if ((needs & EXACT_STEPS) && !play_steps_are_exact(p))
		return "the node does not run in lockstep";
	if (missing & EXACT_ORDER)
		return "dlab does not deliver the messages on this fabric";
	if (missing & NEEDS_DATA_FOLDERS)
		return "the data folders are inside the containers";
	if ((needs & NEEDS_DISK_MODEL) && !p->cluster.has_disks)
		return "the test has no simulated disk";
	return NULL;
}

bool play_supports(struct play *p, unsigned needs, const char *what)
{
	const char *why = why_unsupported(p, needs);
	if (why)
		play_skip(p, what, why);
	return !why;
}

double play_timed_limit(struct play *p, double value, double limit, const char *what)
{
	return limit <= 0 || value <= limit || play_supports(p, EXACT_TIME, what) ? limit : 0;
}

void needs_check_test(struct play *p)
{
	unsigned needs = needs_of_test(p->test);
	const char *why = why_unsupported(p, needs);
	if (why && (needs & NEEDS_DISK_MODEL))
		play_cannot_run(p, play_text(p, "disk faults need the simulator's disk model, but %s", why));
	if (why)
		play_cannot_run(p, why);
	if (p->test->rough_clock && p->ops->in_containers)
		play_skip(p, "a coarse clock that repeats after a restart", "containers use the machine's clock");
}

void needs_check_phases(struct play *p)
{
	if (json_get(p->result->phase_log, "phases") || history_count(p->history) > 0)
		return;
	for (const struct test_phase *phase = p->test->phases; phase && phase->id; phase++)
		if (phase->needs & needs_missing_on(p->ops))
			play_cannot_run(p, why_unsupported(p, phase->needs));
}

void needs_log_fault_tools(struct play *p)
{
	if (!p->ops->print_tools)
		return;
	struct buf tools = BUF_EMPTY;
	p->ops->print_tools(&tools, p->fabric);
	if (!p->result->phase_log)
		p->result->phase_log = json_object();
	json_object_set_new(p->result->phase_log, "fault_tools", json_string(buf_cstr(&tools)));
	buf_done(&tools);
}
