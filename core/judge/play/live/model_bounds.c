#include "model_bounds.h"

#include <stdlib.h>

#include "judge/play/kit.h"
#include "judge/play/scene.h"

/* Labs implement `broken_assumption`, whose only argument is the play. */
static _Thread_local const struct finding *violation;

const struct finding *live_violation(void)
{
	return violation;
}

void live_violation_set(const struct finding *f)
{
	violation = f;
}

/* Only a wrong reply is sure to complete its violation. Another finding may rest on events that it does not cite. */
const struct event *live_violation_end(struct play *p)
{
	const struct trace *t = play_trace(p);
	uint64_t last = 0;
	for (size_t i = 0; violation && i < ARRAY_LEN(violation->evidence); i++)
		last = violation->evidence[i] > last ? violation->evidence[i] : last;
	for (size_t i = 0; violation && i < ARRAY_LEN(violation->claims); i++)
		last = violation->claims[i].seq > last ? violation->claims[i].seq : last;
	bool is_reply = last && last <= trace_count(t) && trace_at(t, last)->kind == EVENT_REPLY;
	return trace_at(t, is_reply ? last : trace_count(t));
}

/* --- messages and requests --- */

bool live_has_peers(struct play *p)
{
	return play_nodes(p) > 1;
}

static bool is_between_nodes(const struct play *p, const struct event *e)
{
	return lane_is_node(play_lanes(p), e->src) && lane_is_node(play_lanes(p), e->dst);
}

const char *live_slow_message(struct play *p, int64_t limit_ms)
{
	FOR_EVENTS_TO_VIOLATION(sent, p, 0, EVENT_SEND) {
		if (!is_between_nodes(p, sent) || (play_traitors(p) & lane_bit(sent->src)))
			continue;
		const struct event *end = message_end(p, sent->seq);
		if (!end || end->seq > live_violation_end(p)->seq)
			end = live_violation_end(p);
		if (end->t_ns - sent->t_ns > limit_ms * NS_PER_MS)
			return play_text(p, "the lesson assumes that a message takes at most %lld ms", (long long)limit_ms);
	}
	return NULL;
}

/* The damage is done when the later message arrives, even if this one is still in flight. */
static bool was_overtaken(struct play *p, const struct event *sent, uint64_t end)
{
	for (uint64_t seq = sent->seq + 1; seq <= end; seq++) {
		const struct event *e = trace_at(play_trace(p), seq);
		if (e->msg == sent->msg && (e->kind == EVENT_RECV || e->kind == EVENT_DROP))
			return false;
		if (e->kind == EVENT_RECV && e->src == sent->src && e->dst == sent->dst && e->msg > sent->msg)
			return true;
	}
	return false;
}

const char *live_overtaken_message(struct play *p)
{
	FOR_EVENTS_TO_VIOLATION(sent, p, 0, EVENT_SEND)
		if (is_between_nodes(p, sent) && was_overtaken(p, sent, live_violation_end(p)->seq))
			return "the lesson assumes that each link delivers its messages in order";
	return NULL;
}

const char *live_bypassed_coordinator(struct play *p, const char *type)
{
	FOR_OPS(op, p, type)
		if (op->node != 0 && op->status != OP_FAILED && op->call_seq <= live_violation_end(p)->seq)
			return play_text(p, "the lesson sends `%s` only to n1, but %s got one", op->f, play_node_name(p, op->node));
	return NULL;
}

/* --- clocks and timers --- */

const char *live_skewed_clock(struct play *p, lane_set nodes, int64_t limit_ms)
{
	int64_t offset_ns[NODES_MAX] = { 0 };
	struct fault f[2];
	FOR_EVENTS_TO_VIOLATION(e, p, 0, EVENT_FAULT) {
		if ((e->arg != FAULT_SKEW && e->arg != FAULT_JUMP) || !event_faults(play_lanes(p), e, f))
			continue;
		for (int node = 0; node < play_nodes(p); node++) {
			if (!(f->from & nodes & lane_bit(node)))
				continue;
			offset_ns[node] = f->offset_ns + (f->kind == FAULT_JUMP ? offset_ns[node] : 0);
			if (llabs(offset_ns[node]) > limit_ms * NS_PER_MS)
				return play_text(p, "the lesson assumes that the clock of %s is %s", play_node_name(p, node),
					limit_ms ? play_text(p, "within %lld ms of true time", (long long)limit_ms) : "right");
		}
	}
	return NULL;
}

const char *live_drifting_clock(struct play *p, lane_set nodes, int limit_percent)
{
	struct fault f[2];
	FOR_EVENTS_TO_VIOLATION(e, p, 0, EVENT_FAULT)
		if (e->arg == FAULT_DRIFT && event_faults(play_lanes(p), e, f) && (f->from & nodes) &&
			abs(f->drift_ppm) > limit_percent * PPM_PER_PERCENT)
			return play_text(p, "the lesson assumes that the clock of %s %s",
				play_node_name(p, lane_first(f->from & nodes)),
				limit_percent ? play_text(p, "drifts by at most %d%%", limit_percent) : "does not drift");
	return NULL;
}

/* A paused node gets its timer later, but its clock has already skipped. */
static bool has_fired(struct play *p, const struct event *fault, int node)
{
	FOR_EVENTS(e, p, fault->seq, EVENT_TIMER, NULL) {
		if (e->t_ns > fault->t_ns)
			break;
		if (e->src == node)
			return true;
	}
	return last_event(p, EVENT_PAUSE, node, LANE_NONE, fault->seq) >
		last_event(p, EVENT_RESUME, node, LANE_NONE, fault->seq);
}

const char *live_early_timer(struct play *p, lane_set nodes)
{
	struct fault f[2];
	FOR_EVENTS_TO_VIOLATION(e, p, 0, EVENT_FAULT) {
		if (e->arg != FAULT_FIRE || !event_faults(play_lanes(p), e, f))
			continue;
		for (lane_set rest = f->from & nodes; rest; rest &= rest - 1)
			if (has_fired(p, e, lane_first(rest)))
				return play_text(p, "the lesson assumes that timers keep time, but one of %s was fired by hand at %s",
					play_node_name(p, lane_first(rest)), say_time(p, e->t_ns));
	}
	return NULL;
}

static lane_set manual_nodes_after(struct play *p, const struct event *e, lane_set before)
{
	struct fault f[2];
	if (e->arg != FAULT_MANUAL || !event_faults(play_lanes(p), e, f))
		return before;
	return f->number ? before | f->from : before & ~f->from;
}

static bool ends_timer(const struct event *e, const struct event *armed)
{
	bool is_same = (e->kind == EVENT_ARM || e->kind == EVENT_TIMER) && slice_eq(e->text, armed->text);
	return e->src == armed->src && (is_same || e->kind == EVENT_EXIT);
}

/* How long a timer stayed pending after its deadline because of manual mode, rather than a pause or a slow clock. */
static int64_t lateness_ns(struct play *p, const struct event *armed, lane_set manual, uint64_t end)
{
	const struct event *e = armed;
	int64_t stopped_ns = 0;
	while (e->seq < end && (e == armed || !ends_timer(e, armed))) {
		const struct event *next = trace_at(play_trace(p), e->seq + 1);
		stopped_ns += manual & lane_bit(armed->src) ? next->t_ns - e->t_ns : 0;
		manual = manual_nodes_after(p, next, manual);
		e = next;
	}
	int64_t overdue_ns = e->t_ns - armed->t_ns - armed->arg * NS_PER_MS;
	return overdue_ns < stopped_ns ? overdue_ns : stopped_ns;
}

const char *live_late_timer(struct play *p, int64_t limit_ms)
{
	lane_set manual = 0;
	for (uint64_t seq = 1, end = live_violation_end(p)->seq; seq <= end; seq++) {
		const struct event *e = trace_at(play_trace(p), seq);
		manual = manual_nodes_after(p, e, manual);
		int64_t late_ms = e->kind == EVENT_ARM && e->arg >= 0 ? lateness_ns(p, e, manual, end) / NS_PER_MS : 0;
		if (late_ms > limit_ms)
			return play_text(p, "the lesson assumes that timers keep time, but manual mode made one of %s %lld ms late",
				play_node_name(p, e->src), (long long)late_ms);
	}
	return NULL;
}

const char *live_wrong_time(struct play *p, lane_set nodes)
{
	const char *why = live_skewed_clock(p, nodes, 0);
	why = why ? why : live_drifting_clock(p, nodes, 0);
	return why ? why : live_early_timer(p, nodes);
}

/* A lease is shorter than an election timeout, which is either a timer of its own or the usual one. */
static int64_t longest_lease_ns(struct play *p)
{
	enum { USUAL_TIMEOUT_MS = 300 };
	int64_t ms = USUAL_TIMEOUT_MS;
	FOR_EVENTS_TO_VIOLATION(e, p, 0, EVENT_ARM)
		if (e->arg > ms && !slice_is(e->text, SDK_RPC_TIMER))
			ms = e->arg;
	return ms * NS_PER_MS;
}

/* A lease needs a recent message. A node whose own clock is wrong may think that any message is recent. */
static bool may_be_leased_read(struct play *p, uint64_t seq)
{
	const struct event *reply = seq ? trace_at(play_trace(p), seq) : NULL;
	const struct event *request = reply && reply->kind == EVENT_REPLY ? trace_request(play_trace(p), reply) : NULL;
	if (!request || !event_is(p, request, "read"))
		return false;
	if (live_skewed_clock(p, lane_bit(reply->src), 0) || live_drifting_clock(p, lane_bit(reply->src), 0))
		return true;
	uint64_t heard = last_event(p, EVENT_RECV, LANE_NONE, reply->src, seq);
	return heard && request->t_ns - trace_at(play_trace(p), heard)->t_ns < longest_lease_ns(p);
}

const char *live_unsafe_lease(struct play *p)
{
	const char *why = live_wrong_time(p, scene_all(p));
	for (size_t i = 0; why && violation && i < ARRAY_LEN(violation->evidence); i++)
		if (may_be_leased_read(p, violation->evidence[i]))
			return play_text(p, "it may serve reads under a lease, and %s", why);
	return NULL;
}

/* --- Byzantine nodes --- */

const char *live_too_many_liars(struct play *p)
{
	int nodes = play_nodes(p), liars = lane_set_count(play_traitors(p));
	int tolerated = (nodes - 1) / 3, quorum = 2 * tolerated + 1;
	if (liars > tolerated)
		return play_text(p, "%d of the %d nodes lied, but the protocol tolerates only %d (n > 3f)", liars, nodes,
			tolerated);
	if (2 * quorum - nodes <= liars)
		return play_text(p, "the lesson assumes 3f + 1 replicas, such as 4 or 7: among %d, two quorums of %d need not "
			"share a correct one", nodes, quorum);
	return NULL;
}
