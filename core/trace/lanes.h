/* lanes.h - who can send or receive: a lane is a small number that stands for a name.
 *
 *   0 .. nodes-1            nodes       "n1", "n2", ... (or "n0", ... in Maelstrom's manner, or names of their own)
 *   nodes .. nodes+3        services    "lin-kv", "seq-kv", "lww-kv", "lin-tso"
 *   nodes+4 .. count-1      clients     "c0", "c1", ... ("c0" is the harness's own: it says init)
 *
 * Sets of nodes and services are 128-bit masks of lanes, so there are at most 124 nodes. */
#ifndef DLAB_LANES_H
#define DLAB_LANES_H

#include "base/base.h"

enum {
	NODES_MAX = 124, SERVICES = 4,
	CLIENTS_MAX = 72 + NODES_MAX, /* beside those who ask there may be one for each node, which polls it (day.c) */
	LANES_MAX = NODES_MAX + SERVICES + CLIENTS_MAX,
	LANE_NAME_MAX = 63 /* as for a host name */
};
enum service { SERVICE_LIN_KV, SERVICE_SEQ_KV, SERVICE_LWW_KV, SERVICE_LIN_TSO, SERVICE_ETCD = SERVICE_LIN_TSO };
enum { LANE_NONE = -1, LANE_DLAB = -2, LANE_UNKNOWN = -3 };

/* Bit i: lane i; only nodes and services. No more aligned than other numbers: arenas give such memory. */
__extension__ typedef unsigned __int128 lane_set __attribute__((aligned(8)));

struct lanes {
	int nodes;
	int first; /* the number in the first node's name: 0 or 1 */
	bool has_own_names; /* lanes_name_nodes has replaced "n1", "n2", ... */
	char name[LANES_MAX][LANE_NAME_MAX + 1];
	uint8_t name_n[LANES_MAX];
};

void lanes_init(struct lanes *, int nodes, int first);
/* The service "etcd" replaces "lin-tso", so the lane numbers in run files are the same with and without it. */
void lanes_use_etcd(struct lanes *);
/* Names the nodes from a list such as "db,web-1,web-2". False unless it has one name for each node, made of letters,
 * digits, dots, hyphens and underscores. */
bool lanes_name_nodes(struct lanes *, struct slice names);
/* The length of the longest node name. */
int lanes_name_width(const struct lanes *);
/* For a message: "n1 to n3", or all names if the nodes have their own. */
struct node_list {
	char s[sizeof(struct err)];
};
struct node_list lanes_node_list(const struct lanes *);
void lanes_print_nodes(struct buf *, const struct lanes *);
static inline int lane_service(const struct lanes *l, int service) { return l->nodes + service; }
static inline int lane_client(const struct lanes *l, int client) { return l->nodes + SERVICES + client; }
static inline int lanes_count(const struct lanes *l) { return l->nodes + SERVICES + CLIENTS_MAX; }
static inline bool lane_is_node(const struct lanes *l, int lane) { return lane >= 0 && lane < l->nodes; }
static inline bool lane_is_service(const struct lanes *l, int lane)
{
	return lane >= l->nodes && lane < l->nodes + SERVICES;
}
static inline bool lane_is_client(const struct lanes *l, int lane) { return lane >= l->nodes + SERVICES; }
static inline lane_set lane_bit(int lane) { return (lane_set)1 << lane; }
/* Empty for any other lane. */
static inline lane_set lanes_service_bit(const struct lanes *l, int lane)
{
	return lane_is_service(l, lane) ? lane_bit(lane) : 0;
}
static inline int lane_set_count(lane_set s) 
{
	return __builtin_popcountll((uint64_t)s) + __builtin_popcountll((uint64_t)(s >> 64));
}
/* All nodes, without the services. */
lane_set lanes_all_nodes(const struct lanes *);

/* The lane of a name; LANE_DLAB for "dlab", LANE_UNKNOWN for a name that nobody has. */
int lane_find(const struct lanes *, struct slice name);
/* Static for the life of the lanes; "?" for a lane that is not one. */
const char *lane_name(const struct lanes *, int lane);
/* "n1, n3" */
void lane_set_print(struct buf *, const struct lanes *, lane_set);

#endif
