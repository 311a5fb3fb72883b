/* lie.h - what traitors do to the messages of their nodes, as data: a lab's tables, like its faults.
 *
 * A traitor stands between a node and the network. The process behind it is the learner's own and does its best; what
 * it sends is altered on its way out, and signed again with that node's key. So a traitor can say whatever it wants,
 * and can speak for nobody else.
 *
 * Each message goes through the table from the top. The first lie that fits sends its version in the message's place;
 * one with `besides` sends it as well, and the message goes on to the next. What no lie fits is sent as it is. */
#ifndef DLAB_LIE_H
#define DLAB_LIE_H

#include "lanes.h"

struct lie {
	const char *of;   /* the type of the messages, to nodes and clients; "*": any. NULL ends the table */
	const char *with; /* only those that have this member: "\"view\":0"; NULL: all */
	lane_set to;      /* only to these nodes; 0: to everybody */
	const char *set;  /* members that it gets, in the place of its own: "\"by\":\"n3\"". A key may be a path into
	                   * nested objects: "votes.n2", or "votes.*.by" for that member of each vote */
	const char *swap; /* key of a whole number: 1 and 2 change places, 3 and 4, and so on */
	bool withhold;    /* nothing is sent */
	bool besides;     /* the message itself goes on, too */
	int64_t late_ms;  /* so much later; clients hear it at once */
};

/* Every second node: n2, n4, n6. Who tells these one thing and the others another divides them. */
#define LIE_TO_HALF UINT64_C(0xaaaaaaaaaaaaaaa)

struct byzantine_format;

/* Who lies in a test, and how. */
struct treason {
	const struct lie *const *ways; /* tables, ended by NULL; NULL: nobody lies */
	lane_set who;      /* these nodes; 0: the seed decides, */
	int traitors;      /* and takes so many: from seed to seed all ways and all sets of nodes have their turn */
	const char *signs; /* keys whose values are signed, "type view number": see core/fabric/traitor.h */
	/* Instead of `ways`, in a variant of `storm`: behaviour drawn from the seed (core/judge/search/byzantine.h). */
	const struct byzantine_format *twins, *mutations;
	bool is_usual; /* in a live run, `lie n1` uses this test's table */
};

#endif
