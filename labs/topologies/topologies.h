/* topologies.h - what the files of the topologies lab share. */
#ifndef DLAB_TOPOLOGIES_H
#define DLAB_TOPOLOGIES_H

#include "claims.h"
#include "kit.h"

/* --- topologies_graph.c: the overlays of the lab topologies, as graphs over the node indices --- */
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

/* --- topologies_rules.c: the checker of the lab topologies. It reads paths, hops and links from the `packet` messages
 * in the trace, and believes nothing that a node reports.
 *
 * Fault model: nodes crash and restart; links are reliable and fast. Delivery is demanded only if no node crashes or
 * starts while the value travels. In real time a timeout can be false, and a correct node then bypasses a live
 * neighbour, so only delivery and termination are checked there. */

/* The numbers of the lesson's rules. */
enum {
	RULE_REPLIES = 2, RULE_DELIVERY = 3, RULE_TERMINATION = 4, RULE_SHORTEST_ROUTES = 5, RULE_BROADCAST_COST = 6,
	RULE_RING_LINKS = 9, RULE_RING_REPAIR = 11, RULE_TREE_LINKS = 12, RULE_TREE_REPAIR = 13, RULE_PARTIAL_VIEW = 14,
	RULE_CERTAIN_DELIVERY = 16, RULE_JOINING = 18, RULE_LEARNED_NAMES = 19, RULE_FAN_OUT = 20,
	RULE_DELIVERY_DESPITE_LOSS = 21,
};

enum { TO_EVERY_NODE = -1, FIRST_TRACKED_VALUE = 1000000 };

lane_set topologies_live(struct play *);
/* Asks `origin` to route a new value to a node, or to broadcast it. Waits only for the reply. */
void topologies_send(struct play *, enum overlay, int origin, int to);
/* One node sends so many values at once: broadcasts, and also routes if a node is down. Then checks their delivery. */
void topologies_burst(struct play *, enum overlay, int count);
/* Waits until the values sent since the last call have arrived and no more packets follow, and checks their paths. */
void topologies_need_delivery(struct play *);
/* On sim, waits for packets that follow a long timeout, and fails if they never stop. */
void topologies_need_end(struct play *);
/* Reports the hops, links and packets of the broadcasts so far, all on one overlay. most_hops 0: no bound. */
void topologies_measure(struct play *, double most_hops);
/* The lab's `watch`: records each packet, and checks its link. */
void topologies_watch(struct play *, const struct event *);

/* --- topologies_joins.c: the optional part of the lab topologies: nodes join an overlay while messages are lost --- */
extern const struct test topologies_join_tests[];

#endif
