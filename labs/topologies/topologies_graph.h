/* topologies_graph.h - the overlays of the lab topologies, as graphs over the node indices. */
#ifndef DLAB_TOPOLOGIES_GRAPH_H
#define DLAB_TOPOLOGIES_GRAPH_H

#include "lab.h"

enum overlay { OVERLAY_MESH, OVERLAY_RING, OVERLAY_TREE, OVERLAY_GOSSIP, OVERLAY_COUNT };

const char *overlay_name(enum overlay); /* static */
/* The nodes that `node` may send to. In the gossip overlay each node chooses, so that is any other node. */
lane_set overlay_neighbours(enum overlay, int nodes, int node);
/* The same, plus the nodes that it reaches by bypassing crashed ones. */
lane_set overlay_bypasses(enum overlay, int nodes, int node, lane_set crashed);
/* Breadth-first search, where links[i] has the nodes that i sends to. Sets hops[i] to -1 if there is no path. */
void overlay_hops(const lane_set *links, int nodes, int origin, int *hops);
/* The length of a shortest path when all nodes are up. */
int overlay_distance(enum overlay, int nodes, int from, int to);

#endif
