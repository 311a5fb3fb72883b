#include "torn_save.h"

#include "judge/lab/query.h"
#include "judge/play/faults/stored_data.h"
#include "judge/play/faults/weather.h"
#include "judge/play/scene.h"
#include "judge/play/situation.h"

enum { WAIT_MS = 1000, DOWN_MS = 300 };

struct saves {
	int node, left;
	uint64_t hash;
};

static bool has_saved(struct play *p, void *arg)
{
	struct saves *s = arg;
	const struct event *e = trace_at(play_trace(p), trace_count(play_trace(p)));
	if (e->kind == EVENT_SEND && e->src == s->node) {
		uint64_t hash = play_stored_hash(p, s->node);
		s->left -= hash != s->hash;
		s->hash = hash;
	}
	return s->left <= 0;
}

/* A reply to a client cannot be taken back, so neither can the saves before it. */
static bool has_just_replied(struct play *p, int node)
{
	FOR_EVENTS(e, p, 0, EVENT_REPLY, NULL)
		if (e->src == node && e->t_ns == play_now(p))
			return true;
	return false;
}

bool crash_between_saves(struct play *p, int node, int nth)
{
	lane_set victim = lane_bit(node);
	play_watch_saves(p, victim);
	struct saves saves = { node, nth, play_stored_hash(p, node) };
	if (!play_sometimes(p, play_until(p, has_saved, &saves, WAIT_MS), "a node crashes while it saves"))
		return false;
	play_cut_one_way(p, victim, scene_all(p) & ~victim);
	play_kill(p, node);
	if (!play_is_partial(p) && !has_just_replied(p, node))
		play_tear(p, node);
	play_for(p, DOWN_MS);
	scene_start(p, victim);
	return true;
}
