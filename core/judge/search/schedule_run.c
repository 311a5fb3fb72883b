#include "schedule_run.h"

#include <stdlib.h>

#include "base/sort_order.h"
#include "trace/message_fault.h"
#include "strategy_parts.h"

enum { QUICK_MS = 2 }; /* until a `restart`, and until a duplicate that may not be late */

struct candidate {
	const char *fault; /* in the run's arena */
	uint64_t prefix;
	uint32_t rank;
	size_t order;
};

/* A fault of the schedule whose point has come. */
struct injection {
	struct schedule_run *run;
	enum schedule_fault_kind kind;
	struct fault fault;
	int node;    /* that crashes */
	bool is_due; /* a duplicate that has not been delivered yet */
};

struct schedule_run {
	struct fault_schedule schedule;
	bool lists_next, is_over;
	const struct search *search; /* NULL: the workload has not let faults begin */
	struct fault_points *points;
	int64_t end_ns;
	struct injection injection[SCHEDULE_FAULTS_MAX]; /* by fault; `run` is NULL until its point has come */
	int reached;
	uint64_t hashed, hash; /* the fingerprint, and how many events it covers */
	uint64_t prefix;
	struct candidate *next; /* in the run's arena */
	size_t next_n, next_cap;
};

struct schedule_run *schedule_run_new(struct arena *a, const struct fault_schedule *schedule, bool lists_next)
{
	struct schedule_run *r = arena_zero(a, sizeof *r);
	r->schedule = *schedule;
	r->lists_next = lists_next;
	return r;
}

/* Logs are left out, because they often show the real time. So are the bodies if the test's clock starts at it. */
static uint64_t fingerprint(struct schedule_run *r, const struct play *p, uint64_t until)
{
	while (r->hashed < until) {
		const struct event *e = trace_at(play_trace(p), ++r->hashed);
		const int64_t head[] = { e->t_ns, e->kind, e->src, e->dst, e->type };
		if (!e->msg && e->kind != EVENT_TIMER)
			continue;
		r->hash = hash_bytes(r->hash, head, sizeof head);
		if (e->text.n && !play_test(p)->rough_clock)
			r->hash = hash_bytes(r->hash, e->text.s, e->text.n);
	}
	return r->hash;
}

/* --- the fault model --- */

static bool may_crash(const struct schedule_run *r, struct play *p, int node)
{
	bool (*lab_allows)(struct play *, int) = play_test(p)->swarm.may_crash;
	return lab_allows ? lab_allows(p, node) : (r->search->may_crash & lane_bit(node)) != 0;
}

static bool is_allowed(const struct schedule_run *r, struct play *p, const struct fault_point *point,
	enum schedule_fault_kind kind)
{
	unsigned faults = r->search->faults;
	if ((point->node != LANE_NONE) != (kind >= SCHEDULE_CRASH))
		return false;
	switch (kind) {
	case SCHEDULE_LOSE: return faults & SWARM_LOSS;
	case SCHEDULE_HOLD: return (faults & SWARM_DELAY) && model_covers_message(p, point->event);
	case SCHEDULE_REPEAT:
		return (faults & SWARM_DUPLICATE) && !play_test(p)->network.in_order && model_covers_message(p, point->event);
	case SCHEDULE_CRASH: return may_crash(r, p, point->node);
	default: return !play_test(p)->swarm.crash && may_crash(r, p, point->node);
	}
}

static int64_t duration_ms(const struct schedule_run *r, const struct play *p, enum schedule_fault_kind kind)
{
	int64_t ms = FAULT_ROUNDS * r->search->ms / WORKLOAD_ROUNDS, longest_ms = play_test(p)->swarm.longest_ms;
	int64_t left_ms = 1 + (r->end_ns - play_now(p)) / NS_PER_MS;
	if (kind == SCHEDULE_RESTART || (kind == SCHEDULE_REPEAT && !model_allows_redelivery(p)))
		ms = QUICK_MS;
	if (longest_ms && longest_ms < ms)
		ms = longest_ms;
	return ms < left_ms ? ms : left_ms;
}

/* --- injecting --- */

static void restart(struct play *p, void *arg)
{
	const struct injection *x = arg;
	if (!x->run->is_over)
		x->run->search->inject(p, &(struct fault){ .kind = FAULT_START, .from = x->fault.from }, false);
}

static void redeliver(struct play *p, void *arg)
{
	struct injection *x = arg;
	if (x->is_due)
		x->run->search->inject(p, &x->fault, true);
	x->is_due = false;
}

static void inject(struct play *p, void *arg)
{
	struct injection *x = arg;
	bool is_crash = x->fault.kind == FAULT_KILL;
	if (x->run->is_over || (is_crash && !may_crash(x->run, p, x->node)))
		return;
	if (is_crash && play_test(p)->swarm.crash) {
		play_test(p)->swarm.crash(p, x->node);
		return;
	}
	x->run->search->inject(p, &x->fault, true);
	if (is_crash)
		play_at(p, duration_ms(x->run, p, x->kind), restart, x);
}

/* Where messages may not be reordered, the whole link waits. */
static struct fault hold(const struct schedule_run *r, const struct play *p, const struct event *send)
{
	struct fault f = { .kind = FAULT_LATE, .from = lane_bit(send->src), .to = lane_bit(send->dst) };
	if (model_allows_holding(p))
		f = message_fault(play_trace(p), send, FAULT_HOLD);
	f.mean_ns = duration_ms(r, p, SCHEDULE_HOLD) * NS_PER_MS;
	return f;
}

static struct fault fault_at(const struct schedule_run *r, const struct play *p, const struct fault_point *point,
	enum schedule_fault_kind kind)
{
	switch (kind) {
	case SCHEDULE_LOSE: return message_fault(play_trace(p), point->event, FAULT_LOSE);
	case SCHEDULE_HOLD: return hold(r, p, point->event);
	case SCHEDULE_REPEAT: return message_fault(play_trace(p), point->event, FAULT_REDELIVER);
	default:
		assert(point->node >= 0);
		return (struct fault){ .kind = FAULT_KILL, .from = lane_bit(point->node) };
	}
}

static void inject_matching(struct schedule_run *r, struct play *p, const struct fault_point *point)
{
	for (int i = 0; i < r->schedule.faults; i++) {
		const struct schedule_fault *f = &r->schedule.fault[i];
		if (strcmp(f->point, point->name) != 0 || !is_allowed(r, p, point, f->kind))
			continue;
		struct injection *x = &r->injection[i];
		*x = (struct injection){ .run = r, .kind = f->kind, .fault = fault_at(r, p, point, f->kind),
			.node = point->node, .is_due = f->kind == SCHEDULE_REPEAT };
		play_at(p, x->is_due ? duration_ms(r, p, f->kind) : 0, x->is_due ? redeliver : inject, x);
		r->reached++;
		r->prefix = fingerprint(r, p, point->event->seq);
		fault_points_reset_ranks(r->points);
	}
}

/* --- the strategy --- */

static void list_faults(struct schedule_run *r, struct play *p, const struct fault_point *point)
{
	for (enum schedule_fault_kind kind = 0; kind < SCHEDULE_KINDS; kind++) {
		if (!is_allowed(r, p, point, kind))
			continue;
		r->next = arena_room(play_arena(p), r->next, r->next_n, &r->next_cap, sizeof *r->next);
		r->next[r->next_n] = (struct candidate){ .fault = play_text(p, "%s:%s", schedule_kind_name(kind), point->name),
			.prefix = fingerprint(r, p, point->event->seq), .rank = point->rank, .order = r->next_n };
		r->next_n++;
	}
}

/* If a test has several periods of faults, only the first is explored. */
static void *begin(struct play *p, const struct search *search)
{
	struct schedule_run *r = search->schedule;
	if (!r || r->search || search->ms <= 0)
		return NULL;
	r->search = search;
	r->end_ns = play_now(p) + search->ms * NS_PER_MS;
	r->points = fault_points_new(play_arena(p), play_trace(p), play_now(p), search->ms * NS_PER_MS / WORKLOAD_ROUNDS);
	return r;
}

static void see(struct play *p, void *state, const struct event *e)
{
	struct schedule_run *r = state;
	struct fault_point points[2];
	int n = e->t_ns < r->end_ns ? fault_points_see(r->points, e, points) : 0;
	for (int i = 0; i < n; i++)
		if (r->reached < r->schedule.faults)
			inject_matching(r, p, &points[i]);
		else if (r->lists_next)
			list_faults(r, p, &points[i]);
}

static void end(struct play *p, void *state)
{
	struct schedule_run *r = state;
	r->is_over = true;
	for (int i = 0; i < r->schedule.faults; i++)
		redeliver(p, &r->injection[i]);
}

const struct strategy schedule_strategy = { .follows_schedule = true, .begin = begin, .see = see, .end = end };

/* --- the report --- */

DEFINE_ORDER(compare_candidates, struct candidate, .rank, .order)

static const char *first_missed(const struct schedule_run *r, struct play *p)
{
	for (int i = 0; i < r->schedule.faults; i++)
		if (!r->injection[i].run)
			return play_text(p, "%s:%s", schedule_kind_name(r->schedule.fault[i].kind), r->schedule.fault[i].point);
	return NULL;
}

json_t *schedule_run_report(struct schedule_run *r, struct play *p)
{
	json_t *next = json_array();
	if (r->next_n)
		qsort(r->next, r->next_n, sizeof *r->next, compare_candidates);
	for (size_t i = 0; i < r->next_n; i++)
		json_array_append_new(next, json_pack("[s, I]", r->next[i].fault, (json_int_t)(r->next[i].prefix >> 1)));
	uint64_t whole = fingerprint(r, p, trace_count(play_trace(p)));
	return json_pack("{s:s*, s:I, s:I, s:o}", "missed", first_missed(r, p),
		"prefix", (json_int_t)(r->prefix >> 1), "whole", (json_int_t)(whole >> 1), "next", next);
}
