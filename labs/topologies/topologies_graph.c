#include "topologies.h"

#include "scene.h"

const char *overlay_name(enum overlay overlay)
{
	static const char *const names[OVERLAY_COUNT] = { "mesh", "ring", "tree", "gossip" };
	return names[overlay];
}

static bool are_linked(enum overlay overlay, int nodes, int low, int high)
{
	if (overlay == OVERLAY_RING)
		return high - low == 1 || high - low == nodes - 1;
	return overlay != OVERLAY_TREE || (high - 1) / 2 == low;
}

lane_set overlay_neighbours(enum overlay overlay, int nodes, int node)
{
	lane_set found = 0;
	for (int other = 0; other < nodes; other++)
		if (other != node && are_linked(overlay, nodes, other < node ? other : node, other < node ? node : other))
			found |= lane_bit(other);
	return found;
}

lane_set overlay_bypasses(enum overlay overlay, int nodes, int node, lane_set crashed)
{
	lane_set found = overlay_neighbours(overlay, nodes, node);
	while (found & crashed) {
		int next = lane_first(found & crashed);
		crashed &= ~lane_bit(next);
		found |= overlay_neighbours(overlay, nodes, next);
	}
	return found;
}

void overlay_hops(const lane_set *links, int nodes, int origin, int *hops)
{
	lane_set frontier = lane_bit(origin), visited = 0;
	for (int node = 0; node < nodes; node++)
		hops[node] = -1;
	for (int depth = 0; frontier; depth++) {
		lane_set next = 0;
		visited |= frontier;
		for (; frontier; frontier &= frontier - 1) {
			hops[lane_first(frontier)] = depth;
			next |= links[lane_first(frontier)];
		}
		frontier = next & ~visited;
	}
}

int overlay_distance(enum overlay overlay, int nodes, int from, int to)
{
	lane_set links[NODES_MAX] = { 0 };
	int hops[NODES_MAX];
	for (int node = 0; node < nodes; node++)
		links[node] = overlay_neighbours(overlay, nodes, node);
	overlay_hops(links, nodes, from, hops);
	return hops[to];
}
