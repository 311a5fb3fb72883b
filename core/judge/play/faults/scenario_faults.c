#include "scenario_faults.h"

#include "base/buf_take.h"
#include "judge/lab/scenario_limits.h"
#include "judge/play/play.h"
#include "scenario/run_command.h"
#include "scenario/scenario_variables.h"
#include "trace/canon.h"
#include "trace/lab_terms.h"
#include "crash_point.h"
#include "play_roles.h"

enum { POLL_MS = 5 };

struct schedule {
	const struct scenario *scenario;
	size_t next;         /* action */
	int64_t give_up_ns;  /* of the wait for a leader; 0: none is in progress */
	struct variables variables;
	uint64_t seen;       /* events */
	bool leads[NODES_MAX];
	int64_t term[NODES_MAX];
	struct moment *now;  /* for play_roles */
	bool over;
};

/* The running node that reports to lead in the highest term; -1: none. */
static int current_leader(struct play *p, struct schedule *s)
{
	int best = -1;
	while (s->seen < trace_count(p->trace)) {
		const struct event *e = trace_at(p->trace, ++s->seen);
		if (!lane_is_node(&p->lanes, e->src))
			continue;
		s->leads[e->src] &= e->kind != EVENT_START;
		if (e->kind == EVENT_STATE && json_valid(e->text, NULL)) {
			s->leads[e->src] = state_leads(e->text);
			slice_int(json_member(e->text, "term"), &s->term[e->src]);
		}
	}
	for (int n = 0; n < p->lanes.nodes; n++)
		if (p->node[n].up && s->leads[n] && (best < 0 || s->term[n] > s->term[best]))
			best = n;
	return best;
}

/* True when the wait is over. If no leader appears, the variables get the first node that fits. */
static bool await_leader(struct play *p, struct schedule *s, bool new_one)
{
	lane_set old = new_one ? variable_get(&s->variables, 'A') : 0;
	int leader = current_leader(p, s);
	if (!s->give_up_ns)
		s->give_up_ns = play_now(p) + SCENARIO_LEADER_WAIT_MS * NS_PER_MS;
	if (leader < 0 || (old & lane_bit(leader))) {
		if (play_now(p) < s->give_up_ns)
			return false;
		leader = old == lane_bit(0);
		play_note(p, "no %sleader was reported; the scenario continues with %s", new_one ? "new " : "",
			play_node_name(p, leader));
	}
	(new_one ? variables_bind_new_leader : variables_bind_leader)(&s->variables, &p->lanes, leader);
	s->give_up_ns = 0;
	return true;
}

/* If no node has the role that the line names, the first node that fits takes its place, as with `wait leader`. */
static int read_faults(struct play *p, struct schedule *s, struct slice line, struct fault *out, struct err *e)
{
	struct roles assumed = roles_before_run(&s->scenario->lanes, p->lab->id);
	if (fault_command_has_role(&assumed, line)) {
		struct roles roles = play_roles(p, assumed.lanes, &s->now);
		int n = fault_command_parse(&roles, line, out, e);
		if (n > 0)
			return n;
		play_note(p, "`%.*s` fits no node now; the scenario continues as if %s led", SLICE_ARG(line),
			play_node_name(p, 0));
	}
	return fault_command_parse(&assumed, line, out, e);
}

/* Returns how many milliseconds to wait before the next action. Shrinking never omits a repair. */
static int64_t inject(struct play *p, struct schedule *s, const struct scenario_action *a)
{
	struct buf text = BUF_EMPTY;
	struct fault f[RUN_FAULTS_MAX];
	struct err e = { "" };
	variables_expand(&text, &s->variables, &s->scenario->lanes, a->text);
	struct slice line = buf_take(&p->arena, &text);
	int n = read_faults(p, s, line, f, &e);
	if (n < 0)
		play_unknown(p, play_text(p, "line %d of the scenario: %s", a->line, e.text));
	int kind = f[0].kind;
	if (kind == FAULT_HEAL)
		play_heal(p);
	for (int i = 0; i < n && kind != FAULT_HEAL; i++)
		play_strike(p, &f[i], !fault_has(kind, FAULT_REPAIR));
	return fault_is_of_links(kind) ? 0 : SCENARIO_NODE_FAULT_MS;
}

static void advance(struct play *p, void *schedule)
{
	struct schedule *s = schedule;
	int64_t wait_ns = 0;
	while (!s->over && !wait_ns && s->next < s->scenario->actions_n) {
		const struct scenario_action *a = &s->scenario->actions[s->next];
		if (a->kind == ACTION_WAIT && !await_leader(p, s, a->condition.kind == CONDITION_NEW_LEADER)) {
			wait_ns = POLL_MS * NS_PER_MS;
			break;
		}
		wait_ns = a->kind == ACTION_FAULT ? inject(p, s, a) * NS_PER_MS : a->ns;
		s->next++;
	}
	if (wait_ns)
		play_agenda_add(p, play_now(p) + wait_ns, advance, s);
}

static void repair_all(struct play *p, void *schedule)
{
	((struct schedule *)schedule)->over = true;
	play_note(p, "end of the scenario: all faults are healed");
	play_heal(p);
	play_release_held(p);
	play_cancel_write_crashes(p);
	for (int i = 0; i < p->lanes.nodes; i++)
		if (!p->node[i].up || p->node[i].paused)
			play_strike(p, &(struct fault){ .kind = p->node[i].up ? FAULT_RESUME : FAULT_START, .from = lane_bit(i) },
				false);
}

void scenario_faults_start(struct play *p, const struct scenario *scenario, int64_t duration_ms)
{
	struct schedule *s = arena_zero(&p->arena, sizeof *s);
	s->scenario = scenario;
	play_at(p, duration_ms, repair_all, s);
	advance(p, s);
}
