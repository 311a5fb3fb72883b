/* sight.h - who could hear of whom, and since when: for each two nodes, at every place of a run.
 *
 * Nodes hear of one another also by way of others: all that are connected are one company. Where a cut leaves
 * somebody with half of its company or less within reach, nobody can say what is to be expected of whom: UNSURE.
 * Nodes may also join and leave by their own word. What was so before the last node was ready has always been so. */
#ifndef DLAB_SIGHT_H
#define DLAB_SIGHT_H

#include "judge/lab/lab.h"

enum sight_kind { SIGHT_UNSURE, SIGHT_HERE, SIGHT_GONE };

/* What one node can know of another. */
struct sight {
	uint8_t kind;
	bool firm;        /* HERE for long enough, and not away for too long since: it must be known to live */
	int64_t since_ns; /* of this kind; far below 0: always */
	int64_t away_ns;  /* when it was HERE last */
};

/* BETWEEN: it was asked to join or to leave, and has not answered. */
enum standing { STANDING_MEMBER, STANDING_OUTSIDE, STANDING_BETWEEN };

struct sights;
/* `firm` begins after back_ms, and ends with an absence of more than silent_ms. In the run's arena. */
struct sights *sights_new(struct play *, lane_set members, int64_t back_ms, int64_t silent_ms);
/* The next event, in order. */
void sights_take(struct sights *, const struct event *);
/* By an answer or a request at that place, a node joins or leaves. */
void sights_stand(struct sights *, int node, enum standing, uint64_t seq);
enum standing sights_standing(const struct sights *, int node);
const struct sight *sights_of(const struct sights *, int who, int whom);
/* How a node went or came back last: the place of its kill, its answer to a request, a cut; 0: it was always there. */
uint64_t sights_turn(const struct sights *, int node);
/* Within back_ms before t_ns, a partition healed whose other side had reason to declare this node dead.
 * Gossip can carry that claim to any node before the refutation arrives. */
bool sights_may_be_reported_dead(const struct sights *, int node, int64_t t_ns);
bool sights_are_cut(const struct sights *, int a, int b);

#endif
