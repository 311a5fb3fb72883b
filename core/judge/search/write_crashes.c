/* write_crashes.c - crashes a node after one of the file writes that follow a message or a request, drawn by type,
 * and restarts it.
 *
 * No link is cut, so earlier messages reach the new incarnation. For a third of the crashes, the node first gets the
 * message undisturbed, and crashes over a late copy. */
#include "judge/lab/phase.h"
#include "trace/message_fault.h"
#include "strategy.h"
#include "strategy_parts.h"

enum {
	STREAM_WRITE_CRASHES = 76,
	CRASHES_MOST = 5, ATTEMPTS_MOST = 20, WRITES_MOST = 4,
	ARMED_LEAST_MS = 10, ARMED_DOUBLINGS = 6, /* the longer times reach the writes of timers too */
	COPY_MOST_MS = 50, DOWN_MOST_MS = 30,
};

struct write_crashes {
	const struct search *search;
	struct rng rng;
	struct type_sampler sampler;
	int crashes_left, attempts_left;
	bool has_ended;
	struct attempt *attempt; /* one at a time; or NULL */
};

struct attempt {
	struct write_crashes *owner;
	const struct event *send;
	bool is_copy, is_armed;
};

static void set_crash(struct play *p, const struct attempt *a, uint32_t nth)
{
	struct fault f = { .kind = FAULT_WRITECRASH, .from = lane_bit(a->send->dst), .number = nth,
		.mute = play_steps_are_exact(p) };
	a->owner->search->inject(p, &f, nth > 0);
}

static void finish(struct play *p, void *attempt)
{
	struct attempt *a = attempt;
	if (a->owner->has_ended || a->owner->attempt != a)
		return;
	a->owner->attempt = NULL;
	set_crash(p, a, 0);
}

static void restart(struct play *p, void *attempt)
{
	struct attempt *a = attempt;
	finish(p, a);
	if (!a->owner->has_ended)
		a->owner->search->inject(p, &(struct fault){ .kind = FAULT_START, .from = lane_bit(a->send->dst) }, false);
}

static void arm(struct play *p, void *attempt)
{
	struct attempt *a = attempt;
	struct write_crashes *s = a->owner;
	if (s->search->is_over(p) || !play_is_up(p, a->send->dst)) {
		s->attempt = NULL;
		return;
	}
	int64_t most = rng_between(&s->rng, 1, WRITES_MOST);
	set_crash(p, a, (uint32_t)rng_between(&s->rng, 1, most));
	a->is_armed = true;
	if (a->is_copy) {
		struct fault again = message_fault(play_trace(p), a->send, FAULT_REDELIVER);
		s->search->inject(p, &again, true);
	}
	play_at(p, (int64_t)ARMED_LEAST_MS << rng_below(&s->rng, ARMED_DOUBLINGS), finish, a);
}

static void begin_attempt(struct play *p, struct write_crashes *s, const struct event *send)
{
	struct attempt *a = s->attempt = arena_zero(play_arena(p), sizeof *a);
	*a = (struct attempt){ .owner = s, .send = send,
		.is_copy = send->kind == EVENT_SEND && model_allows_redelivery(p) && !rng_below(&s->rng, 3) };
	s->attempts_left--;
	play_at(p, a->is_copy ? rng_between(&s->rng, 1, COPY_MOST_MS) : 0, arm, a);
}

static void see(struct play *p, void *state, const struct event *e)
{
	struct write_crashes *s = state;
	struct attempt *a = s->attempt;
	if (a && a->is_armed && e->kind == EVENT_KILL && e->src == a->send->dst) {
		a->is_armed = false;
		s->crashes_left--;
		play_at(p, rng_between(&s->rng, 1, DOWN_MOST_MS), restart, a);
	}
	if (!a && s->crashes_left > 0 && s->attempts_left > 0 && (e->kind == EVENT_CALL || model_covers_message(p, e)) &&
		(s->search->may_crash & lane_bit(e->dst)) && type_sampler_picks(&s->sampler, &s->rng, e))
		begin_attempt(p, s, e);
}

static void *begin(struct play *p, const struct search *search)
{
	if (!search->may_crash || !search->has_single_faults || !play_time_is_exact(p) ||
		!play_supports(p, NEEDS_WRITE_CRASH, "crashes after a file write"))
		return NULL;
	struct write_crashes *s = arena_zero(play_arena(p), sizeof *s);
	rng_seed(&s->rng, rng_derive(play_seed(p), STREAM_WRITE_CRASHES));
	s->search = search;
	s->sampler.rest_ms = search->ms / 2;
	s->crashes_left = CRASHES_MOST;
	s->attempts_left = ATTEMPTS_MOST;
	return s;
}

static void end(struct play *p, void *state)
{
	struct write_crashes *s = state;
	if (s->attempt)
		finish(p, s->attempt);
	s->has_ended = true;
}

const struct strategy strategy_write_crashes = { .does = "crashes nodes after a file write", .one_in = 3,
	.begin = begin, .see = see, .end = end };
