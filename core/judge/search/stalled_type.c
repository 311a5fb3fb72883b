/* stalled_type.c - during the long outage, no message of one type reaches a node.
 *
 * Holding one message does not outlast a retry. This stops one phase of a protocol for seconds while the phases before
 * it work, so the code that gives up on that phase runs. */
#include "strategy.h"
#include "strategy_parts.h"

enum { STREAM_STALLED = 72, OUTAGE_LEAST_MS = 200 };

struct stalled_type {
	const struct search *search;
	uint64_t salt, best_rank; /* the type with the highest rank is drawn */
	struct fault late;
	int64_t until_ns;
	bool has_begun;
};

/* The outage may end early. */
static void end_stall(struct play *p, void *state)
{
	struct stalled_type *s = state;
	s->late.mean_ns = 0;
	if (play_now(p) < s->until_ns)
		s->search->inject(p, &s->late, false);
}

static void begin_stall(struct play *p, void *state)
{
	struct stalled_type *s = state;
	s->late.mean_ns = s->search->outage_left_ms(p) * NS_PER_MS;
	s->until_ns = play_now(p) + s->late.mean_ns;
	if (s->late.mean_ns > 0 && !s->search->is_over(p) && search_try(p, s->search, &s->late))
		s->search->at(p, 0, end_stall, s);
}

static void see(struct play *p, void *state, const struct event *e)
{
	struct stalled_type *s = state;
	if (s->has_begun)
		return;
	uint64_t rank = model_covers_message(p, e) ? rng_derive(s->salt, e->type) : 0;
	if (rank > s->best_rank && fault_set_type(&s->late, trace_type_name(play_trace(p), e->type)))
		s->best_rank = rank;
	if (s->best_rank && s->search->outage_left_ms(p) >= OUTAGE_LEAST_MS) {
		s->has_begun = true;
		play_at(p, 0, begin_stall, s);
	}
}

static void *begin(struct play *p, const struct search *search)
{
	uint64_t seed = rng_derive(play_seed(p), STREAM_STALLED);
	if (!model_allows_holding(p) || play_lab(p)->kind != LAB_LINES)
		return NULL;
	struct stalled_type *s = arena_zero(play_arena(p), sizeof *s);
	lane_set nodes = lanes_all_nodes(play_lanes(p)), services = (lane_bit(SERVICES) - 1) << play_nodes(p);
	*s = (struct stalled_type){ .search = search, .salt = seed,
		.late = { .kind = FAULT_LATE, .from = nodes | services, .to = nodes } };
	return s;
}

const struct strategy strategy_stalled_type = { .does = "holds one type of message for long", .one_in = 2,
	.begin = begin, .see = see };
