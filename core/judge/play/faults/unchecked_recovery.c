#include "unchecked_recovery.h"

#include "judge/lab/registry.h"
#include "judge/play/kit.h"
#include "judge/play/play.h"
#include "judge/play/warning.h"
#include "trace/loops.h"
#include "weather.h"

static bool is_link_repair(const struct play *p, const struct event *e)
{
	struct fault faults[2];
	return e->kind == EVENT_FAULT && fault_parse(&p->lanes, e->text, faults, &(struct err){ "" }) > 0 &&
		(fault_has(faults[0].kind, FAULT_REPAIR) || fault_restores(&faults[0], &p->cluster.network));
}

/* The last repair, or NULL. A workload with faults "at every step" ends with a repair, so it gets the first. */
static const struct event *find_repair(const struct play *p, uint64_t until)
{
	bool wants_first = strstr(p->test->day.weather, " every step") != NULL;
	bool has_crashed = false;
	const struct event *repair = NULL;
	for (uint64_t seq = 1; seq <= until && !(repair && wants_first); seq++) {
		const struct event *e = trace_at(p->trace, seq);
		has_crashed |= e->kind == EVENT_KILL;
		if ((e->kind == EVENT_START && has_crashed) || e->kind == EVENT_RESUME || is_link_repair(p, e))
			repair = e;
	}
	return repair;
}

static bool has_result_after(const struct play *p, uint64_t seq)
{
	FOR_HISTORY_OPS(op, p->history) {
		bool has_result = op->status == OP_OK || (op->status == OP_FAILED && op->code != ERROR_UNAVAILABLE);
		if (has_result && op->return_seq > seq)
			return true;
	}
	return false;
}

void warn_of_unchecked_recovery(struct play *p, uint64_t workload_end)
{
	if (!p->test->day.weather || p->test->storms || !registry_folder(p->lab->id))
		return;
	const struct event *repair = find_repair(p, workload_end);
	if (!repair && strstr(p->test->day.weather, " for ") && !weather_missed(p)) /* the fault outlasted the workload */
		repair = find_repair(p, trace_count(p->trace));
	if (repair && !has_result_after(p, repair->seq))
		play_warn(p, play_text(p, "no request was answered after the fault ended at %s, so the test has not checked "
			"the recovery. In lab.txt, give it a shorter `timeout:` or a longer `duration:`",
			say_time(p, repair->t_ns)));
}
