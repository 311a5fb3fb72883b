#include "branch.h"

#include "scenario/run_command.h"

/* The run before the branch. */
struct origin {
	struct moment moment;
	struct buf link_faults; /* the lasting ones since the last heal, as lines */
	struct buf lie;         /* the last such command */
};

static bool is_lie(struct slice line)
{
	return slice_is(line_take_word(&line), "lie");
}

static void see_event(void *ctx, const struct lanes *lanes, const struct event *e)
{
	struct origin *o = ctx;
	moment_apply(&o->moment, lanes, e);
	if (is_lie(run_command_of(e))) {
		o->lie.n = 0;
		buf_slice(&o->lie, run_command_of(e));
	}
	if (e->kind == EVENT_FAULT && e->arg == FAULT_HEAL)
		o->link_faults.n = 0;
	else if (e->kind == EVENT_FAULT && fault_has((int)e->arg, FAULT_LASTS) && !fault_is_of_every_message((int)e->arg))
		buf_printf(&o->link_faults, "%.*s\n", SLICE_ARG(e->text));
}

/* A release can end these too, so they come from the moment. */
static void add_every_message_faults(struct origin *o, const struct lanes *lanes)
{
	for (const struct fault *f = o->moment.setting; f < o->moment.setting + o->moment.settings; f++)
		if (fault_is_of_every_message(f->kind)) {
			fault_print(&o->link_faults, lanes, f);
			buf_char(&o->link_faults, '\n');
		}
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

static void see_life(void *moment, const struct lanes *lanes, const struct event *e)
{
	moment_apply(moment, lanes, e);
}

/* Heal ends no lie, no load and no hold without a time. */
static void end_lasting_faults(struct buf *lines, const struct lanes *lanes, const struct branch *b,
	struct origin *origin)
{
	for (size_t i = 0; i < b->n; i++) {
		struct fault f[RUN_FAULTS_MAX];
		struct err not_a_fault;
		struct slice line = slice_of(b->action[i].line);
		if (run_is_load_on(line))
			buf_str(lines, "load off\n");
		if (is_lie(line))
			buf_printf(lines, "%s\n", origin->lie.n ? buf_cstr(&origin->lie) : "lie off");
		for (int n = run_fault_parse(lanes, line, f, &not_a_fault); n-- > 0;) {
			if (f[n].kind != FAULT_HOLD || f[n].mean_ns > 0)
				continue;
			f[n].kind = FAULT_RELEASE;
			fault_print(lines, lanes, &f[n]);
			buf_char(lines, '\n');
		}
	}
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
	uint64_t left = b->action[0].place.seq, note = UINT64_C(1) << EVENT_NOTE;
	source_each(s, (struct event_selection){ 1, left, MOMENT_KINDS | note }, see_event, &origin);
	struct moment now = origin.moment; /* a node may also have crashed by itself, on a request */
	source_each(s, (struct event_selection){ left + 1, source_count(s), MOMENT_KINDS }, see_life, &now);
	end_lasting_faults(lines, lanes, b, &origin);
	add_every_message_faults(&origin, lanes);
	if (apply_branch(&now, lanes, b))
		buf_printf(lines, "heal\n%s", buf_cstr(&origin.link_faults));
	for (int n = 0; n < lanes->nodes; n++)
		restore_node(lines, lane_name(lanes, n), now.node[n].life, origin.moment.node[n].life);
	buf_done(&origin.link_faults);
	buf_done(&origin.lie);
}
