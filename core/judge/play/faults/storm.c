#include "storm.h"

#include "fabric/server_node.h"
#include "judge/lab/phase.h"
#include "judge/play/play.h"
#include "judge/search/strategy.h"
#include "trace/canon.h"
#include "trace/lab_terms.h"
#include "follow_up.h"
#include "storm_clock.h"
#include "swarm.h"

enum {
	WARM_UP_MS = 100,           /* an election takes as long, and has its own days */
	EVERY_MS = 30, RARELY_MS = 400,
	REPORTS_MS = 1000,          /* so long at most something waits for a node's reports */
	TYPES_KNOWN = 32,
	LOOK_MS = 3,                /* so often a walk looks who leads */
	LED_MS = 700,
	DARK_MS = 50,
	SERVER_GAP_MS = 1500, SERVER_FAULT_MS = 3500
};

struct storm {
	struct rng rng;
	enum storm_kind kind;
	unsigned faults;            /* enum swarm_fault */
	double pace;
	int (*role)(struct play *);
	int leader;                 /* as reported up to the event `reports_read`; -1: nobody */
	uint64_t reports_read;
	int64_t end_ns;
	bool over;
	void (*listens)(struct play *, const struct event *); /* who did before */
	uint16_t type[TYPES_KNOWN]; /* that nodes have said to one another */
	unsigned types;
	int64_t top;                /* the greatest index that anybody has applied */
	int64_t trap_ms;            /* who applies the next one is away for so long; 0: nobody is */
	bool trap_kills;
	lane_set group;             /* of a walk: who is together */
	int led;                    /* ... by whom; -1: by nobody yet */
	int64_t patience_ns;
};

/* What goes wrong for a node, and is undone. */
struct harm { int node; uint8_t kind; };

static lane_set others(const struct play *p, int node)
{
	return lanes_all_nodes(&p->lanes) & ~lane_bit(node);
}

/* Who may die. */
static lane_set mortals(const struct play *p)
{
	lane_set all = lanes_all_nodes(&p->lanes);
	if (!(p->storm->faults & SWARM_CRASH))
		return 0;
	return (lane_set[STORM_KINDS]){ [STORM] = all, [SQUALL] = all & ~lane_bit(0) }[p->storm->kind];
}

static int64_t paced_ms(const struct storm *s, int64_t ms)
{
	return 1 + (int64_t)(s->pace * (double)ms);
}

static void hit(struct play *p, const struct fault *f)
{
	p->nemesis_acts = true;
	play_strike(p, f, true);
	p->nemesis_acts = false;
}

static bool is_over(const struct play *p)
{
	return p->storm->over || storm_now(p) >= p->storm->end_ns;
}

/* --- who applies something new is away for a while --- */

static void set_links(struct play *p, int kind, int node, bool shrinkable)
{
	struct fault f = { .kind = (uint8_t)kind, .from = lane_bit(node), .to = others(p, node) };
	for (int way = 0; way < 2; way++) {
		if (shrinkable)
			hit(p, &f);
		else
			play_strike(p, &f, false);
		f = (struct fault){ .kind = (uint8_t)kind, .from = f.to, .to = f.from };
	}
}

static void undo(struct play *p, void *arg)
{
	const struct harm *h = arg;
	if (p->storm->over)
		return;
	if (h->kind == FAULT_KILL)
		play_strike(p, &(struct fault){ .kind = FAULT_START, .from = lane_bit(h->node) }, false);
	else
		set_links(p, FAULT_UNCUT, h->node, false);
}

/* What only the first one knows to be decided must survive without it. */
static void spring_trap(struct play *p, void *arg)
{
	struct harm *h = arg;
	if (is_over(p) || !p->node[h->node].up)
		return;
	if (h->kind == FAULT_KILL)
		hit(p, &(struct fault){ .kind = FAULT_KILL, .from = lane_bit(h->node) });
	else
		set_links(p, FAULT_CUT, h->node, true);
	storm_at(p, p->storm->trap_ms, undo, h);
	p->storm->trap_ms = 0;
}

static void see_apply(struct play *p, const struct event *e)
{
	struct storm *s = p->storm;
	int64_t index;
	if (!slice_int(json_member(e->text, "index"), &index) || index <= s->top)
		return;
	s->top = index;
	if (s->trap_ms == 0)
		return;
	bool may_cut = s->faults & SWARM_PARTITION, kills = (s->trap_kills || !may_cut) && (mortals(p) & lane_bit(e->src));
	if (!kills && !may_cut)
		return;
	struct harm *h = arena_zero(&p->arena, sizeof *h);
	*h = (struct harm){ e->src, kills ? FAULT_KILL : FAULT_CUT };
	play_at(p, 0, spring_trap, h);
}

static void see_type(struct storm *s, uint16_t type)
{
	for (unsigned i = 0; i < s->types; i++)
		if (s->type[i] == type)
			return;
	if (s->types < TYPES_KNOWN)
		s->type[s->types++] = type;
}

static void happened(struct play *p, const struct event *e)
{
	struct storm *s = p->storm;
	if (s->listens)
		s->listens(p, e);
	if (s->over)
		return;
	follow_up_see(p, e);
	search_see(p, e);
	if (e->kind == EVENT_APPLY)
		see_apply(p, e);
	else if (e->kind == EVENT_SEND && lane_is_node(&p->lanes, e->src) && lane_is_node(&p->lanes, e->dst))
		see_type(s, e->type);
}

/* --- what comes late --- */

/* One in two times it is who has the role. */
static int choose(struct play *p)
{
	struct storm *s = p->storm;
	int node = (int)rng_below(&s->rng, (uint64_t)p->lanes.nodes), role = s->role(p);
	return rng_below(&s->rng, 2) && role >= 0 ? role : node;
}

/* Heartbeats are many, votes are few: so a type is drawn, not a message. */
static void choose_type(struct play *p, struct fault *f)
{
	struct storm *s = p->storm;
	uint64_t draw = rng_below(&s->rng, 3 * TYPES_KNOWN);
	struct slice name = draw < TYPES_KNOWN && s->types ? trace_type_name(p->trace, s->type[draw % s->types]) : SLICE("");
	if (name.n < sizeof f->type && !memchr(name.s, ' ', name.n) && (name.n == 0 || name.s[0] > '9'))
		memcpy(f->type, name.s, name.n);
}

static void be_late(struct play *p, void *arg)
{
	enum { IN, OUT, BOTH, WAYS };
	struct storm *s = p->storm;
	(void)arg;
	if (is_over(p))
		return;
	int node = choose(p), way = (int)rng_below(&s->rng, WAYS);
	int64_t ms = paced_ms(s, 32 << rng_below(&s->rng, 5));
	struct fault f = { .kind = FAULT_LATE, .from = others(p, node), .to = lane_bit(node), .reporter = (int16_t)node,
		.reports = (uint16_t)rng_below(&s->rng, 4), .shuffled = rng_below(&s->rng, 4) == 0 };
	f.mean_ns = (f.reports ? REPORTS_MS : ms + (int64_t)rng_below(&s->rng, (uint64_t)ms)) * NS_PER_MS;
	if (p->test->swarm.without & SWARM_REORDER) /* one type that waits is overtaken by the others */
		f.shuffled = false;
	else
		choose_type(p, &f);
	if (way != OUT && (s->faults & SWARM_DELAY))
		hit(p, &f);
	f.to = f.from;
	f.from = lane_bit(node);
	if (way != IN && (s->faults & SWARM_DELAY))
		hit(p, &f);
	if (rng_below(&s->rng, 3) == 0) {
		s->trap_kills = rng_below(&s->rng, 2);
		s->trap_ms = rng_between(&s->rng, 100, 900);
	}
	storm_at(p, rng_between(&s->rng, EVERY_MS, RARELY_MS), be_late, NULL);
}

/* --- a walk: who reaches whom changes as soon as somebody leads --- */

static void walk(struct play *p, void *arg);

static void walk_wait(struct play *p, void *arg)
{
	struct storm *s = p->storm;
	int role = s->role(p);
	bool led = role >= 0 && role != s->led && (s->group & lane_bit(role));
	(void)arg;
	if (!led && storm_now(p) < s->patience_ns) {
		storm_at(p, LOOK_MS, walk_wait, NULL);
		return;
	}
	s->led = role;
	storm_at(p, rng_between(&s->rng, 1, 1 << rng_below(&s->rng, 7)), walk, NULL);
}

static void walk(struct play *p, void *arg)
{
	struct storm *s = p->storm;
	int nodes = p->lanes.nodes, size = 2 + (int)rng_below(&s->rng, (uint64_t)(nodes > 1 ? nodes - 1 : 1));
	struct partition part = { { 0 } };
	(void)arg;
	if (is_over(p))
		return;
	s->group = s->led >= 0 && rng_below(&s->rng, 2) ? lane_bit(s->led) : 0;
	while (lane_set_count(s->group) < size && lane_set_count(s->group) < nodes)
		s->group |= lane_bit((int)rng_below(&s->rng, (uint64_t)nodes));
	for (int i = 0; i < nodes; i++)
		part.drop[i] = s->group & lane_bit(i) ? others(p, i) & ~s->group : others(p, i);
	p->nemesis_acts = true;
	play_partition(p, &part);
	p->nemesis_acts = false;
	int64_t patience_ms = rng_between(&s->rng, 5, 80);
	s->patience_ns = storm_now(p) + (2 * size > nodes ? LED_MS : patience_ms) * NS_PER_MS;
	storm_at(p, LOOK_MS, walk_wait, NULL);
}

/* --- the power fails --- */

static void light_up(struct play *p, void *arg)
{
	(void)arg;
	if (!p->storm->over)
		play_strike(p, &(struct fault){ .kind = FAULT_START, .from = lanes_all_nodes(&p->lanes) }, false);
}

static void go_dark(struct play *p, void *arg)
{
	(void)arg;
	if (is_over(p))
		return;
	hit(p, &(struct fault){ .kind = FAULT_KILL, .from = mortals(p) });
	storm_at(p, DARK_MS, light_up, NULL);
}

/* --- begin and end --- */

static void bad_network(struct play *p, struct storm *s)
{
	static const uint32_t percent[] = { 3, 10, 10, 30 };
	p->nemesis_acts = true;
	if (s->faults & SWARM_LOSS)
		play_loss(p, percent[rng_below(&s->rng, ARRAY_LEN(percent))]);
	if (s->faults & SWARM_DUPLICATE)
		play_duplicate(p, percent[rng_below(&s->rng, ARRAY_LEN(percent))]);
	if (s->faults & SWARM_REORDER)
		play_reorder(p, 30);
	p->nemesis_acts = false;
}

static void start_nemesis(struct play *p, struct storm *s, int64_t ms, lane_set spare)
{
	unsigned kinds = (s->faults & SWARM_PARTITION ? NEMESIS_ISOLATE_ROLE | NEMESIS_HALVES | NEMESIS_ONE_WAY : 0u) |
		(s->faults & SWARM_PAUSE ? NEMESIS_PAUSE : 0u) | (s->faults & SWARM_DELAY ? NEMESIS_LATENCY : 0u) |
		(mortals(p) ? NEMESIS_KILL_ROLE | NEMESIS_KILL : 0u);
	if (kinds)
		play_nemesis(p, &(struct nemesis){ .every_ms = 150, .hold_ms = paced_ms(s, 250), .duration_ms = ms, .role = s->role,
			.kinds = kinds, .spare = spare });
}

/* The node that last reported the role of leader or primary, or -1. */
static int reported_leader(struct play *p)
{
	struct storm *s = p->storm;
	while (s->reports_read < trace_count(p->trace)) {
		const struct event *e = trace_at(p->trace, ++s->reports_read);
		if (e->kind == EVENT_STATE && state_leads(e->text))
			s->leader = e->src;
	}
	return s->leader;
}

/* Real servers take seconds to notice a fault, and their packets say nothing about the protocol. So they get one long
 * fault at a time. TCP hides duplication and reordering, and on docker the kernel may be unable to delay packets. */
static void start_server_faults(struct play *p, struct storm *s, int64_t ms, lane_set spare)
{
	s->faults = SWARM_ALL & ~p->test->swarm.without;
	unsigned kinds = (s->faults & SWARM_PARTITION ? NEMESIS_ISOLATE_ROLE | NEMESIS_HALVES | NEMESIS_BRIDGE : 0u) |
		(s->faults & SWARM_PAUSE ? NEMESIS_PAUSE : 0u) | (s->faults & SWARM_LOSS ? NEMESIS_LOSS : 0u) |
		((s->faults & SWARM_DELAY) && play_time_is_exact(p) ? NEMESIS_LATENCY : 0u) |
		(mortals(p) ? NEMESIS_KILL_ROLE | NEMESIS_KILL : 0u);
	if (!kinds)
		play_cannot_run(p, "the storm excludes every fault that this fabric can inject into servers");
	play_nemesis(p, &(struct nemesis){ .every_ms = SERVER_GAP_MS, .hold_ms = SERVER_FAULT_MS, .duration_ms = ms,
		.role = reported_leader, .kinds = kinds, .spare = spare });
}

/* Under all faults at once, a cluster completes few requests, and hides the bugs that need progress before a fault. */
static bool draws_calm(const struct play *p)
{
	return p->swarm && p->lab->kind == LAB_LINES && p->lanes.nodes > 1 && play_order_is_exact(p) &&
		(p->storm->faults & SWARM_PARTITION) && swarm_pick(p, "calm", 3) == 0;
}

void storm_begin(struct play *p, enum storm_kind kind, int64_t ms, int (*role)(struct play *))
{
	enum { KILLS, WALKS, LATE_ONLY, CHARACTERS };
	struct storm *s = p->storm = arena_zero(&p->arena, sizeof *s);
	lane_set spare = kind == SQUALL ? lane_bit(0) : 0;
	storm_clock_begin(p);
	rng_seed(&s->rng, rng_derive(p->spec->seed, 41));
	s->kind = kind;
	s->faults = p->swarm ? p->swarm->faults : SWARM_ALL & ~p->test->swarm.without;
	s->pace = p->swarm ? p->swarm->pace : 1;
	s->role = role ? role : reported_leader;
	s->leader = s->led = -1;
	s->end_ns = storm_now(p) + ms * NS_PER_MS;
	s->listens = p->happened;
	p->happened = happened;
	p->settled = true; /* that a node speaks by itself is found by the other tests; it takes real time */
	if (p->spec->schedule) { /* `dlab explore` has chosen the faults */
		search_begin(p, ms, mortals(p), s->role);
		return;
	}
	if (is_server_node(p->spec->argv)) {
		start_server_faults(p, s, ms, spare);
		return;
	}
	bool is_calm = draws_calm(p);
	if (is_calm)
		p->swarm->faults = s->faults &= ~(unsigned)(SWARM_LOSS | SWARM_DUPLICATE | SWARM_REORDER);
	if (p->swarm) {
		p->swarm->faults &= mortals(p) ? SWARM_ALL : ~(unsigned)SWARM_CRASH;
		swarm_note(p);
		follow_up_begin(p, ms, mortals(p), s->faults & SWARM_PAUSE ? lanes_all_nodes(&p->lanes) & ~spare : 0);
		search_begin(p, ms, mortals(p), s->role);
	}
	if (is_calm) {
		storm_add_strategy(p, &strategy_interrupted_requests);
		return;
	}
	bad_network(p, s);
	int character = p->swarm ? swarm_pick(p, "character", CHARACTERS) : (int)rng_below(&s->rng, CHARACTERS);
	if (character == WALKS && (s->faults & SWARM_PARTITION))
		storm_at(p, 3 * WARM_UP_MS, walk, NULL);
	else if (character != LATE_ONLY || !(s->faults & SWARM_DELAY))
		start_nemesis(p, s, ms, spare);
	storm_at(p, WARM_UP_MS, be_late, NULL);
	int64_t blackout_ms = rng_between(&s->rng, ms / 3, ms);
	if (rng_below(&s->rng, 3) == 0 && mortals(p))
		storm_at(p, blackout_ms, go_dark, NULL);
}

int64_t storm_patience_ms(struct rng *rng)
{
	static const int64_t patience_ms[] = { 40, 100, 250, 1000 };
	return patience_ms[rng_below(rng, ARRAY_LEN(patience_ms))];
}

void storm_end(struct play *p)
{
	if (p->storm)
		p->storm->over = true;
	follow_up_end(p);
	search_end(p);
	storm_clock_end(p);
}
