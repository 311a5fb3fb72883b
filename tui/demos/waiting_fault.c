#include "branch.h"

#include "scenario/run_command.h"
#include "trace/message_fault.h"

/* A late also holds what was already in flight. In real time, that is delivered a little after the fault has ended. */
enum { DELIVERY_MS = 100 };

void waiting_fault_init(struct waiting_fault *w, const struct lanes *lanes, const char *line, uint64_t seq)
{
	struct fault f[RUN_FAULTS_MAX];
	struct err not_a_fault;
	int n = run_fault_parse(lanes, slice_of(line), f, &not_a_fault);
	*w = (struct waiting_fault){ .searched = seq, .injected_ns = -1 };
	if (n < 1 || n > (int)ARRAY_LEN(w->fault) || f->number)
		return;
	if (f->kind != FAULT_LOSE && f->kind != FAULT_HOLD && !(f->kind == FAULT_LATE && f->mean_ns > 0))
		return;
	memcpy(w->fault, f, (size_t)n * sizeof *f);
	w->faults = n;
	w->outcome = OUTCOME_WAITING;
}

static bool is_hit(const struct waiting_fault *w, struct source *s, const struct event *e)
{
	const struct lanes *lanes = source_lanes(s);
	if (e->kind != EVENT_SEND && !(e->kind == EVENT_RECV && w->fault->kind == FAULT_LATE))
		return false;
	if (e->src < 0 || e->dst < 0 || e->src == e->dst || lane_is_client(lanes, e->src) || lane_is_client(lanes, e->dst))
		return false;
	for (const struct fault *f = w->fault; f < w->fault + w->faults; f++)
		if ((f->from & lane_bit(e->src)) && (f->to & lane_bit(e->dst)) &&
		    (!*f->type || slice_is(source_type(s, e->type), f->type)))
			return true;
	return false;
}

static bool is_cancelled(const struct waiting_fault *w, struct source *s, const struct event *e)
{
	struct fault repair[2];
	return event_faults(source_lanes(s), e, repair) && fault_cancels(repair, w->fault);
}

static bool has_expired(const struct waiting_fault *w, int64_t t_ns)
{
	return w->fault->kind == FAULT_LATE && w->injected_ns >= 0 &&
		t_ns > w->injected_ns + w->fault->mean_ns + DELIVERY_MS * NS_PER_MS;
}

static bool decide(struct waiting_fault *w, enum fault_outcome outcome, int64_t t_ns)
{
	w->outcome = outcome;
	w->decided_ns = t_ns;
	return true;
}

bool waiting_fault_follow(struct waiting_fault *w, struct source *s, uint64_t seq, int64_t now_ns)
{
	if (w->outcome != OUTCOME_WAITING)
		return false;
	for (const struct event *e; w->searched < seq && (e = source_at(s, w->searched + 1));) {
		w->searched++;
		if (w->injected_ns < 0)
			w->injected_ns = e->kind == EVENT_FAULT && e->arg == w->fault->kind ? e->t_ns : -1;
		else if (has_expired(w, e->t_ns) || is_cancelled(w, s, e))
			return decide(w, OUTCOME_MISSED, e->t_ns);
		else if (is_hit(w, s, e))
			return decide(w, OUTCOME_HIT, e->t_ns);
	}
	return has_expired(w, now_ns) && decide(w, OUTCOME_MISSED, now_ns);
}

void waiting_fault_rewind(struct waiting_fault *w, uint64_t seq)
{
	if (w->outcome == OUTCOME_NOT_FOLLOWED || w->searched <= seq)
		return;
	w->searched = seq;
	w->outcome = OUTCOME_WAITING;
}

const char *waiting_fault_mark(const struct waiting_fault *w, int64_t t_ns)
{
	if (w->outcome == OUTCOME_NOT_FOLLOWED)
		return "";
	if (w->outcome == OUTCOME_WAITING || t_ns < w->decided_ns)
		return " (waiting)";
	return w->outcome == OUTCOME_MISSED ? " (hit nothing)" : "";
}
