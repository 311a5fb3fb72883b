#include "strategy_parts.h"

#include "trace/canon.h"
#include "trace/field.h"

enum {
	TYPE_SLOTS = 64,
	LONG_TIME_SENDS = 20, /* counted in the node's other messages, so it fits any pace */
};

struct node_activity {
	struct slice role, term; /* as last reported */
	uint32_t sends;
	uint32_t last_send[TYPE_SLOTS];
};

struct transitions {
	const struct lanes *lanes;
	struct node_activity *node;
};

struct transitions *transitions_new(struct play *p)
{
	struct transitions *t = arena_zero(play_arena(p), sizeof *t);
	t->lanes = play_lanes(p);
	t->node = arena_zero(play_arena(p), (size_t)play_nodes(p) * sizeof *t->node);
	return t;
}

static bool has_changed(struct slice *known, struct slice reported)
{
	bool changed = known->n && reported.n && !json_same(*known, reported);
	if (reported.n)
		*known = reported;
	return changed;
}

static enum transition see_report(struct node_activity *n, struct slice body)
{
	bool new_role = has_changed(&n->role, field_value(body, "role"));
	bool new_term = has_changed(&n->term, field_value(body, "term"));
	return new_role || new_term ? TRANSITION_ROLE : TRANSITION_NONE;
}

static enum transition see_send(struct node_activity *n, uint16_t type)
{
	uint32_t *last = &n->last_send[type % TYPE_SLOTS], since = ++n->sends - *last;
	*last = n->sends;
	return since > LONG_TIME_SENDS ? TRANSITION_NEW_TYPE : TRANSITION_NONE;
}

enum transition transitions_see(struct transitions *t, const struct event *e)
{
	if (!lane_is_node(t->lanes, e->src))
		return TRANSITION_NONE;
	switch (e->kind) {
	case EVENT_START: return TRANSITION_RESTART;
	case EVENT_STATE: return see_report(&t->node[e->src], e->text);
	case EVENT_SEND: return see_send(&t->node[e->src], e->type);
	default: return TRANSITION_NONE;
	}
}

bool transition_is_chosen(enum transition kind, struct rng *rng)
{
	static const uint64_t percent[] = { [TRANSITION_RESTART] = 75, [TRANSITION_ROLE] = 40, [TRANSITION_NEW_TYPE] = 25 };
	return kind != TRANSITION_NONE && rng_below(rng, 100) < percent[kind];
}
