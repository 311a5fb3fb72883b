#include "folder_lab.h"

#include "judge/play/kit.h"
#include "judge/play/play.h"
#include "judge/play/situation.h"
#include "trace/loops.h"
#include "trace/reachability.h"

struct partition_watch {
	int side[NODES_MAX];
	int sides;
	int64_t began_ns;
	lane_set unasked; /* the nodes of the isolated sides that have had no request */
	int stated;
};

/* All but the largest side. If sides are equal in size, each may be the one that was meant. */
static lane_set isolated_nodes(const struct partition_watch *w, int nodes)
{
	lane_set largest = 0;
	int most = 0;
	for (int i = 0; i < w->sides; i++) {
		lane_set members = reachability_members(w->side, nodes, i);
		int size = lane_set_count(members);
		if (size >= most)
			largest = size > most ? members : 0;
		most = size > most ? size : most;
	}
	return ~largest;
}

/* The steps of one fault pass through partitions that do not last. */
static void end_partition(struct play *p, struct partition_watch *w, int64_t now_ns)
{
	if (w->sides < 2 || now_ns - w->began_ns < NS_PER_MS)
		return;
	const char *which = w->stated++ ? play_text(p, " during partition %d", w->stated) : "";
	if (w->stated <= SITUATIONS_MAX)
		play_sometimes(p, !w->unasked, play_text(p, "a request reaches an isolated node%s", which));
}

static void note_fault(struct play *p, struct partition_watch *w, const struct moment *now)
{
	int side[NODES_MAX] = { 0 }, order[NODES_MAX], nodes = p->lanes.nodes;
	int sides = reachability_sides(now, nodes, side, order);
	if (memcmp(side, w->side, sizeof side) == 0)
		return;
	end_partition(p, w, now->t_ns);
	memcpy(w->side, side, sizeof side);
	w->sides = sides;
	w->began_ns = now->t_ns;
	w->unasked = isolated_nodes(w, nodes) & lanes_all_nodes(&p->lanes);
}

void isolated_requests_state(struct play *p)
{
	if (play_lab(p)->node_names && play_test(p)->day.node >= 0)
		return; /* an application with one entrance: no client ever asks its other nodes */
	struct moment *now = arena_zero(&p->arena, sizeof *now);
	struct partition_watch w = { 0 };
	FOR_TRACE(e, p->trace, 1) {
		moment_apply(now, &p->lanes, e);
		if (e->kind == EVENT_FAULT)
			note_fault(p, &w, now);
		if (e->kind != EVENT_CALL || !lane_is_node(&p->lanes, e->dst))
			continue;
		if (now->node[e->dst].life == LIFE_UP && now->node[e->dst].ready)
			w.unasked &= ~reachability_members(w.side, p->lanes.nodes, w.side[e->dst]);
	}
	end_partition(p, &w, play_now(p));
}
