/* topology.c - the neighbours that Maelstrom suggests to broadcast nodes. */
#include "base/buf_take.h"
#include "maelstrom.h"

const char *const maelstrom_topologies[] = { "grid", "line", "total", "tree", "tree2", "tree3", "tree4", NULL };

/* For low < high. */
static bool are_neighbours(const char *topology, int nodes, int low, int high)
{
	if (strcmp(topology, "total") == 0)
		return true;
	if (strcmp(topology, "line") == 0)
		return high == low + 1;
	if (strncmp(topology, "tree", 4) == 0)
		return (high - 1) / (topology[4] ? topology[4] - '0' : 2) == low;
	int side = 1;
	while (side * side < nodes)
		side++;
	return high == low + side || (high == low + 1 && high % side != 0);
}

struct slice topology_request(struct play *p, const char *topology)
{
	struct buf b = BUF_EMPTY;
	int nodes = play_nodes(p);
	buf_str(&b, "{\"type\":\"topology\",\"topology\":{");
	for (int i = 0; i < nodes; i++) {
		const char *comma = "";
		buf_printf(&b, "%s\"%s\":[", i ? "," : "", play_node_name(p, i));
		for (int k = 0; k < nodes; k++)
			if (k != i && are_neighbours(topology, nodes, i < k ? i : k, i < k ? k : i)) {
				buf_printf(&b, "%s\"%s\"", comma, play_node_name(p, k));
				comma = ",";
			}
		buf_char(&b, ']');
	}
	buf_str(&b, "}}");
	return buf_take(play_arena(p), &b);
}
