#include "liveness.h"

#include "judge/play/day.h"
#include "judge/play/faults/swarm.h"

enum { REPLY_MS = 5000 };

void wait_for_running_nodes(struct play *p)
{
	if (play_test(p)->storms)
		day_set_reply_limit(p, REPLY_MS);
}

struct op *need_served(struct play *p, int node, const char *body, int64_t ms)
{
	ms += swarm_recovery_ms(p);
	struct op *op = play_send_body(p, -1, node, slice_of(body), ms);
	int64_t usual_ms = day_reply_limit_ms(p, &(struct op){ .final = true });
	play_wait(p, op);
	op->final = true; /* with the limit, this makes a verdict name the time that the client waited */
	day_set_reply_limit(p, ms);
	need_answer(p, op);
	need_keys(p, op);
	day_set_reply_limit(p, usual_ms);
	op->final = false;
	return op;
}
