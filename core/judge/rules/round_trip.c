/* round_trip.c - see round_trip.h. */
#include "round_trip.h"

bool may_have_consulted(struct play *p, const struct op *op, int node)
{
	if (op->node == node)
		return true;
	uint64_t latest = known_until(p, node, op->return_seq, PAST_POSSIBLE);
	return latest && was_known(p, op->call_seq, latest, PAST_POSSIBLE);
}
