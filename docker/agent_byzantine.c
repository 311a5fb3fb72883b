/* agent_byzantine.c - makes a node Byzantine by altering, repeating, delaying or withholding what it sends to peers.
 * Replies to clients travel through the harness, which alters them itself. */
#include "agent.h"

#include "docker/byzantine_rules.h"

void byzantine_configure(struct agent *a, struct slice encoded_rules)
{
	arena_init(&a->byzantine_arena);
	a->byzantine = byzantine_rules_decode(&a->byzantine_arena, encoded_rules);
}

void byzantine_send(struct agent *a, int dst, const struct envelope *original)
{
	struct arena arena;
	arena_init(&arena);
	struct twist variants[TRAITOR_SAYS_MAX];
	int count = traitor_says(&a->byzantine, &arena, &a->lanes, a->me, dst, original, variants);
	for (int i = 0; i < count; i++) {
		uint64_t k = ++a->sent; /* a withheld message is numbered too, because the trace has a SEND for it */
		if (!variants[i].withheld)
			net_send(a, dst, variants[i].body, k, variants[i].late_ns);
	}
	arena_done(&arena);
}
