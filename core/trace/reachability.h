/* reachability.h - which nodes can reach each other at a moment of a run, and the words that all displays use for it.
 *
 * A link is blocked if it is cut or loses every message. Two nodes are on different sides only if no message can get
 * from either to the other, even through other nodes. One-way cuts and partial partitions lie within a side. */
#ifndef DLAB_REACHABILITY_H
#define DLAB_REACHABILITY_H

#include "moment.h"

enum link_state { LINK_OPEN, LINK_ONE_WAY, LINK_CLOSED };

bool link_is_blocked(const struct moment *, int from, int to);
enum link_state link_between(const struct moment *, int a, int b);

/* Numbers the sides, lists the nodes side by side in `order`, and returns the number of sides. A node that is down
 * relays nothing, and joins the first side to which it has a link. */
int reachability_sides(const struct moment *, int nodes, int side[NODES_MAX], int order[NODES_MAX]);
lane_set reachability_members(const int side[NODES_MAX], int nodes, int which);
/* The most votes that one of `members` could collect: its own, and those of the members that it reaches in both
 * directions. Nodes that are down or paused do not count. */
int reachability_votes(const struct moment *, lane_set members);

/* Appends those votes: "3 of 5", and with `quorum`, ": a majority" or ": no majority". */
void reachability_print_votes(struct buf *, const struct moment *, int nodes, lane_set members, bool quorum);
/* Appends why they are fewer than the members, such as " (1 down, 1 paused)", or nothing. */
void reachability_print_absent(struct buf *, const struct moment *, lane_set members);
/* Appends "isolated" or "cut off with n3" for a node outside the largest side, and otherwise nothing. */
void reachability_print_cut_off(struct buf *, const struct lanes *, const int side[NODES_MAX], int node);
/* Appends "n1 n3 n5-n12". */
void reachability_print_names(struct buf *, const struct lanes *, lane_set);
#define PARTITION_LABEL "partition "
/* Appends the blocked links among the first `count` lanes, or nothing:
 * "partition n1 | n2 n3 n4, partial partition n2 | n3, one-way cut n4 > n2 n3". */
void reachability_print_cuts(struct buf *, const struct moment *, const struct lanes *, int count);

/* For the wall between two sides. */
static inline const char *reachability_wall_name(const struct moment *m)
{
	return m->is_probe ? "ISOLATED" : "PARTITION";
}

#endif
