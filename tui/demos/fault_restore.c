#include "fault_restore.h"

#include "run_command.h"

/* The run before the branch. */
struct origin {
	struct moment moment;
	struct buf link_faults; /* the lasting ones since the last heal, as lines */
};

static void see_event(void *ctx, const struct lanes *lanes, const struct event *e)
{
	struct origin *o = ctx;
	moment_apply(&o->moment, lanes, e);
	if (e->kind == EVENT_FAULT && e->arg == FAULT_HEAL)
		o->link_faults.n = 0;
	else if (e->kind == EVENT_FAULT && fault_is_of_links((int)e->arg) && e->arg != FAULT_LATE &&
	         !fault_is_of_one_message((int)e->arg))
		buf_printf(&o->link_faults, "%.*s\n", SLICE_ARG(e->text));
}

static enum life life_after(enum life life, int fault_kind)
{
	switch (fault_kind) {
	case FAULT_KILL: return LIFE_DOWN;
	case FAULT_START: return life == LIFE_DOWN ? LIFE_UP : life;
	case FAULT_PAUSE: return life == LIFE_DOWN ? life : LIFE_PAUSED;
	case FAULT_RESUME: return life == LIFE_DOWN ? life : LIFE_UP;
	default: return life;
	}
}

/* Reads the commands, because the trace may not have the latest yet. True if one of them changed the network. */
static bool apply_branch(struct moment *m, const struct lanes *lanes, const struct branch *b)
{
	bool network = false;
	for (size_t i = 0; i < b->n; i++) {
		struct fault f[RUN_FAULTS_MAX];
		struct err not_a_fault;
		if (run_fault_parse(lanes, slice_of(b->action[i].line), f, &not_a_fault) <= 0)
			continue;
		network |= fault_is_of_links(f->kind);
		for (int n = 0; n < lanes->nodes; n++)
			if (f->from & lane_bit(n))
				m->node[n].life = (uint8_t)life_after(m->node[n].life, f->kind);
	}
	return network;
}

static void restore_node(struct buf *lines, const char *name, enum life now, enum life wanted)
{
	if (now == wanted)
		return;
	if (now == LIFE_DOWN)
		buf_printf(lines, "start %s\n", name);
	if (wanted != LIFE_UP)
		buf_printf(lines, "%s %s\n", wanted == LIFE_DOWN ? "kill" : "pause", name);
	else if (now == LIFE_PAUSED)
		buf_printf(lines, "resume %s\n", name);
}

void fault_restore(struct buf *lines, struct source *s, const struct branch *b)
{
	const struct lanes *lanes = source_lanes(s);
	struct origin origin = { .link_faults = BUF_EMPTY };
	source_each(s, (struct event_selection){ 1, b->action[0].place.seq, MOMENT_KINDS }, see_event, &origin);
	struct moment now = origin.moment;
	if (apply_branch(&now, lanes, b))
		buf_printf(lines, "heal\n%s", buf_cstr(&origin.link_faults));
	for (int n = 0; n < lanes->nodes; n++)
		restore_node(lines, lane_name(lanes, n), now.node[n].life, origin.moment.node[n].life);
	buf_done(&origin.link_faults);
}
