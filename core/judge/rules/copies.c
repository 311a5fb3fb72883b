#include "copies.h"

#include "judge/play/past.h"

lane_set possible_copies(struct play *p, const struct op *op)
{
	lane_set copies = 0;
	for (int node = 0; node < play_nodes(p); node++) {
		uint64_t heard = known_until(p, node, op->return_seq, PAST_POSSIBLE);
		if (heard >= op->call_seq && was_known(p, op->call_seq, heard, PAST_POSSIBLE))
			copies |= lane_bit(node);
	}
	return copies;
}
