#include "play_roles.h"

#include "judge/play/play.h"

static const struct event *event_at(void *trace, uint64_t seq)
{
	return trace_at(trace, seq);
}

struct roles play_roles(struct play *p, const struct lanes *names, struct moment **now)
{
	struct moment *m = *now = *now ? *now : arena_zero(&p->arena, sizeof **now);
	while (m->seq < trace_count(p->trace))
		moment_apply(m, &p->lanes, trace_at(p->trace, m->seq + 1));
	struct roles roles = roles_before_run(names, p->lab->id);
	roles.now = m;
	roles.event = event_at;
	roles.ctx = p->trace;
	return roles;
}
