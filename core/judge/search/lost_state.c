/* lost_state.c - when a node may have lost state, isolates the nodes that could restore it.
 *
 * A follower that drops acknowledged entries usually gets them again from its leader, and no client notices. So the
 * leader and the followers that heard from it last are cut off, as many as leave a majority, until the others have had
 * time to elect a leader. That follows each report of a shorter log, and every second restart. */
#include "trace/canon.h"
#include "strategy.h"

enum { STREAM_LOST_STATE = 75, ISOLATIONS_MOST = 3, ISOLATION_MS = 700 };

struct lost_state {
	const struct search *search;
	struct rng rng;
	int64_t last_index[NODES_MAX]; /* as last reported */
	uint64_t updated[NODES_MAX];   /* the last message that each has received from the leader */
	int suspect, isolations_left;
	lane_set holders;
	bool is_active, has_ended;
};

static void set_links(struct play *p, const struct lost_state *s, uint8_t kind)
{
	lane_set rest = lanes_all_nodes(play_lanes(p)) & ~s->holders;
	s->search->inject(p, &(struct fault){ .kind = kind, .from = s->holders, .to = rest }, kind == FAULT_CUT);
	s->search->inject(p, &(struct fault){ .kind = kind, .from = rest, .to = s->holders }, kind == FAULT_CUT);
}

static void reconnect(struct play *p, void *state)
{
	struct lost_state *s = state;
	if (s->has_ended)
		return;
	set_links(p, s, FAULT_UNCUT);
	s->is_active = false;
}

/* The leader, or else the node that it has updated last. */
static int next_holder(struct play *p, const struct lost_state *s)
{
	int leader = s->search->role(p), best = -1;
	for (int i = 0; i < play_nodes(p); i++) {
		if (i == s->suspect || (s->holders & lane_bit(i)))
			continue;
		if (i == leader)
			return i;
		best = best < 0 || s->updated[i] > s->updated[best] ? i : best;
	}
	assert(best >= 0); /* the holders are a minority */
	return best;
}

static void isolate_holders(struct play *p, void *state)
{
	struct lost_state *s = state;
	if (s->search->is_over(p))
		return;
	for (s->holders = 0; lane_set_count(s->holders) < (play_nodes(p) - 1) / 2;)
		s->holders |= lane_bit(next_holder(p, s));
	set_links(p, s, FAULT_CUT);
	play_at(p, ISOLATION_MS, reconnect, s);
}

static bool has_shorter_log(struct lost_state *s, const struct event *report)
{
	int64_t before = s->last_index[report->src], index;
	if (!slice_int(json_member(report->text, "last_index"), &index))
		return false;
	s->last_index[report->src] = index;
	return index < before;
}

static void see(struct play *p, void *state, const struct event *e)
{
	struct lost_state *s = state;
	if (e->kind == EVENT_RECV && lane_is_node(play_lanes(p), e->dst) && e->src == s->search->role(p))
		s->updated[e->dst] = e->seq;
	bool is_suspect = e->kind == EVENT_STATE ? has_shorter_log(s, e) : e->kind == EVENT_START && rng_below(&s->rng, 2);
	if (!is_suspect || s->is_active || s->isolations_left == 0)
		return;
	s->is_active = true;
	s->isolations_left--;
	s->suspect = e->src;
	play_at(p, 0, isolate_holders, s);
}

static void *begin(struct play *p, const struct search *search)
{
	if (play_nodes(p) < 3 || (play_test(p)->swarm.without & SWARM_PARTITION))
		return NULL;
	struct lost_state *s = arena_zero(play_arena(p), sizeof *s);
	rng_seed(&s->rng, rng_derive(play_seed(p), STREAM_LOST_STATE));
	s->search = search;
	s->isolations_left = ISOLATIONS_MOST;
	return s;
}

static void end(struct play *, void *state)
{
	((struct lost_state *)state)->has_ended = true;
}

const struct strategy strategy_lost_state = { .does = "isolates nodes that could repair another", .one_in = 4,
	.begin = begin, .see = see, .end = end };
