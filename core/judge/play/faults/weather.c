/* weather.c - reads the clauses of a schedule, and strikes when their time has come. */
#include "weather.h"

#include "judge/play/kit.h"
#include "judge/play/play.h"
#include "judge/play/scene.h"
#include "fault_clause.h"
#include "play_roles.h"
#include "stored_data.h"
#include "storm.h"

enum {
	MISSES = 12,       /* requests in a row that brought no new step: there is none */
	ALONE_MS = 300,    /* a node that was killed is back before its network: it has only what it remembers */
	WELL_MS = 1000,    /* after it was struck, a node has so long to clear up before the next request is followed */
	STILL_MS = 25,     /* so long the node had nothing to do before that request: what it does then is about it */
	HURRY_MS = 2000,   /* unless it never stands still */
	IDLE_MS = 10000,   /* so long nothing could be followed: the node does not recover, and the rules will say so */
	ROLE_POLL_MS = 5,  /* a fault on a role that no node has is tried again after this time */
	STEPS_MAX = 16,    /* of a node that goes another way each time */
	WALL_CLOCK_MS = 12000 /* so much real time is spent on it: on sim time costs nothing, and all steps have their turns */
};

enum { ALL_OF_IT = -1, NONE_OF_IT = -2 };

/* A step is known by all that the node received and sent since the request, by type. */
struct step {
	uint64_t path;
	int turns; /* taken so far */
};

/* BY_STEP: the request that is followed. */
struct pursuit {
	const struct event *request; /* borrowed from the trace; NULL: none */
	uint64_t path;
	int64_t step_ns;  /* of the last step: what happens at one instant is one */
	bool foreign;     /* that step began with a message that another request had led to */
	int sent, first;  /* in that step: messages to nodes, and where the first of them went */
	bool told;        /* in that step: a client or a service, to whom nothing is lost */
	int64_t well_ns;  /* none is followed before */
	int64_t acted_ns; /* the node's last step, followed or not */
	int misses;
	struct step step[STEPS_MAX];
	int steps;
	bool relapse;     /* it is struck once more when it clears up */
	int spared;       /* of what the node has just sent, this arrives: ALL_OF_IT, NONE_OF_IT, or to one node */
	bool torn;        /* and of the files that it has just written, the first is there */
};

struct clause {
	struct clause *next;
	struct fault_clause plan;
	struct fault *fault; /* in the arena; one of no nodes for a random partition */
	int faults;
	bool has_role;       /* `fault` follows the roles until it is injected */
	int wanted;          /* BY_COUNT: how many more */
	struct pursuit pursuit;
	bool active;         /* it has struck and is not undone */
	unsigned struck;     /* so often */
};

/* A node died between two files. */
struct torn {
	struct torn *next;
	int node;
	uint64_t seq; /* of the note that says so */
};

struct weather {
	struct clause *clauses;
	struct torn *torn; /* the last one first */
	struct moment *now; /* for play_roles */
	int chosen; /* n? */
	int64_t began_ns;
	bool over;
};

/* --- reading --- */

static _Noreturn void refuse(struct play *p, struct slice text, const char *why)
{
	play_unknown(p, play_text(p, "the lab's fault schedule \"%.*s\" is invalid: %s", SLICE_ARG(text), why));
}

static void fault_read(struct play *p, struct clause *c)
{
	struct fault f[RUN_FAULTS_MAX] = { { 0 } };
	struct err e = { "" };
	struct roles roles = roles_before_run(play_written_lanes(p), p->lab->id);
	if (c->plan.cut < 0)
		c->faults = fault_clause_faults(&c->plan, &roles, p->weather->chosen, f, &e);
	c->has_role = fault_clause_has_role(&c->plan, &roles);
	if (c->faults < 0)
		refuse(p, c->plan.text, e.text);
	size_t size = (size_t)(c->faults ? c->faults : 1) * sizeof *f;
	c->fault = memcpy(arena_alloc(&p->arena, size), f, size);
}

/* False if no node has the role now. A role does not change the number of faults. */
static bool follow_role(struct play *p, struct clause *c)
{
	struct fault f[RUN_FAULTS_MAX];
	struct err nobody;
	struct roles roles = play_roles(p, play_written_lanes(p), &p->weather->now);
	bool found = fault_clause_faults(&c->plan, &roles, p->weather->chosen, f, &nobody) == c->faults;
	if (found)
		memcpy(c->fault, f, (size_t)c->faults * sizeof *f);
	else
		c->fault[0].from = c->fault[0].to = 0;
	return found;
}

/* --- striking --- */

static void strike(struct play *p, void *arg);

/* That a cut of ours finds nothing under way is no fault of the node. */
static void set_links(struct play *p, int kind, lane_set from, lane_set to)
{
	bool asked = p->bites.asked_cut;
	play_strike(p, &(struct fault){ .kind = (uint8_t)kind, .from = from, .to = to }, kind == FAULT_CUT);
	p->bites.asked_cut = asked;
}

static void reconnect(struct play *p, void *arg)
{
	const struct clause *c = arg;
	if (p->weather->over || c->active)
		return;
	set_links(p, FAULT_UNCUT, c->fault[0].from, lanes_all_nodes(&p->lanes));
	set_links(p, FAULT_UNCUT, lanes_all_nodes(&p->lanes), c->fault[0].from);
}

static void undo(struct play *p, void *arg)
{
	struct clause *c = arg;
	if (p->weather->over)
		return;
	if (c->plan.cut >= 0)
		play_heal(p);
	if (c->plan.when == BY_STEP && c->fault[0].kind == FAULT_KILL) {
		set_links(p, FAULT_CUT, c->fault[0].from, lanes_all_nodes(&p->lanes));
		set_links(p, FAULT_CUT, lanes_all_nodes(&p->lanes), c->fault[0].from);
		play_at(p, ALONE_MS, reconnect, c);
	}
	for (int i = 0; i < c->faults; i++) {
		struct fault back = fault_undo(c->fault[i], &p->cluster.network);
		if (back.kind != FAULT_NONE)
			play_strike(p, &back, false);
	}
	c->active = false;
	c->pursuit.well_ns = play_now(p) + WELL_MS * NS_PER_MS;
	c->pursuit.relapse = c->pursuit.spared == NONE_OF_IT && !c->pursuit.relapse;
}

bool play_watch_writes(struct play *p, lane_set nodes)
{
	if (p->ops->watch_writes)
		p->ops->watch_writes(p->fabric, nodes);
	return p->ops->watch_writes != NULL;
}

bool play_tear(struct play *p, int node)
{
	struct buf what = BUF_EMPTY;
	enum note_type torn = p->ops->tear(p->fabric, node, &what);
	if (torn != NOTE_PLAIN)
		play_note_files(p, torn, node, play_text(p, "%s was killed after writing %s", play_node_name(p, node),
			buf_cstr(&what)));
	buf_done(&what);
	return torn != NOTE_PLAIN;
}

static void tear(struct play *p, struct pursuit *u, int node)
{
	if (play_tear(p, node)) {
		struct torn *t = arena_zero(&p->arena, sizeof *t);
		*t = (struct torn){ .next = p->weather->torn, .node = node, .seq = trace_count(p->trace) };
		p->weather->torn = t;
	}
	u->torn = false;
}

static void strike(struct play *p, void *arg)
{
	struct clause *c = arg;
	if (p->weather->over)
		return;
	if (c->has_role && !follow_role(p, c)) {
		play_at(p, ROLE_POLL_MS, strike, c);
		return;
	}
	if (c->plan.cut >= 0)
		play_cut(p, (enum cut_kind)c->plan.cut);
	/* it had not left the machine, and is lost with it */
	if (c->plan.when == BY_STEP && c->pursuit.spared != ALL_OF_IT)
		set_links(p, FAULT_CUT, c->fault[0].from,
			lanes_all_nodes(&p->lanes) & ~(c->pursuit.spared >= 0 ? lane_bit(c->pursuit.spared) : 0));
	for (int i = 0; i < c->faults; i++)
		play_strike(p, &c->fault[i], true);
	if (c->pursuit.torn)
		tear(p, &c->pursuit, lane_first(c->fault[0].from));
	c->struck++;
	if (c->plan.for_ms && c->fault[0].kind != FAULT_WRITECRASH)
		play_at(p, c->plan.for_ms, undo, c);
}

/* --- what happens --- */

/* Whose steps count: the node that it strikes. Of a link, the side that is fewer nodes. */
static lane_set whom(const struct clause *c)
{
	const struct fault *f = &c->fault[0];
	bool to = fault_is_of_links(f->kind) && lane_set_count(f->to) < lane_set_count(f->from);
	return to ? f->to : f->from;
}

/* A step of the node: it has received something from another node, or sent something. That it is there says nothing. */
static bool is_step_of(const struct play *p, const struct event *e, lane_set who)
{
	if (e->kind == EVENT_RECV)
		return (who & lane_bit(e->dst)) && !lane_is_client(&p->lanes, e->src);
	if (!lane_is_node(&p->lanes, e->src) || !(who & lane_bit(e->src)))
		return false;
	return e->kind == EVENT_SEND || (e->kind == EVENT_REPLY && !slice_is(trace_type_name(p->trace, e->type), "init_ok"));
}

static bool is_request(const struct play *p, const struct event *e)
{
	const struct op *op = (e->kind == EVENT_CALL || e->kind == EVENT_SEND) && lane_is_client(&p->lanes, e->src) ?
		p->client[e->src - lane_client(&p->lanes, 0)].op : NULL;
	return op && !op_is_poll(op);
}

/* The steps of two requests would be mixed up. */
static bool is_alone(const struct play *p)
{
	int waiting = 0;
	for (int i = 0; i < CLIENTS_MAX; i++)
		waiting += p->client[i].op && !op_is_poll(p->client[i].op);
	return waiting <= 1;
}

/* A client asks. The request that was followed until now has ended, or is not alone any more. */
static void follow(struct play *p, struct clause *c, const struct event *e, struct slice type)
{
	struct pursuit *u = &c->pursuit;
	int64_t now = play_now(p), well_ns = u->well_ns;
	bool alone = is_alone(p);
	if (now < u->acted_ns + STILL_MS * NS_PER_MS)
		well_ns += HURRY_MS * NS_PER_MS;
	u->misses += u->request && alone;
	u->request = alone && !c->active && now >= well_ns && slice_eq(type, c->plan.type) ? e : NULL;
	u->path = 0;
	u->step_ns = -1;
}

static struct step *step_find(struct pursuit *u)
{
	for (int i = 0; i < u->steps; i++)
		if (u->step[i].path == u->path)
			return &u->step[i];
	if (u->steps == STEPS_MAX)
		return NULL;
	u->step[u->steps] = (struct step){ .path = u->path };
	return &u->step[u->steps++];
}

/* It can die when it has written one file of several: nobody has heard of the others yet. */
static bool may_tear(struct play *p, const struct clause *c)
{
	return p->ops->tear && c->fault[0].kind == FAULT_KILL && !c->pursuit.told &&
		p->ops->wrote_several(p->fabric, lane_first(c->fault[0].from));
}

/* At the end of a step: has it had all its turns? Of what a node wrote when it died, all has left it, or nothing, or a
 * part. */
static void step_over(struct play *p, void *arg)
{
	struct clause *c = arg;
	struct pursuit *u = &c->pursuit;
	struct step *s = u->request ? step_find(u) : NULL;
	int turns = c->fault[0].kind != FAULT_KILL || u->sent == 0 ? 1 : u->sent == 1 ? 2 : 3;
	if (!s || s->turns > turns || (s->turns == turns && !may_tear(p, c)))
		return;
	u->torn = s->turns == turns;
	u->spared = u->torn ? NONE_OF_IT : (int[]){ ALL_OF_IT, NONE_OF_IT, u->first }[s->turns];
	s->turns++;
	u->request = NULL;
	u->misses = 0;
	c->active = true;
	strike(p, c);
}

static void take_step(struct play *p, struct clause *c, const struct event *e)
{
	struct pursuit *u = &c->pursuit;
	if (e->t_ns != u->step_ns) {
		u->step_ns = e->t_ns;
		u->foreign = e->kind == EVENT_RECV && !trace_before(p->trace, u->request, trace_message(p->trace, e->msg));
		u->sent = 0;
		u->told = false;
		u->path = u->foreign ? u->path : hash_bytes(u->path, "step", 4);
		if (!u->foreign)
			play_at(p, 0, step_over, c);
	}
	if (u->foreign)
		return;
	u->path = hash_bytes(u->path, &e->type, sizeof e->type);
	u->told |= e->kind == EVENT_REPLY || (e->kind == EVENT_SEND && !lane_is_node(&p->lanes, e->dst));
	if (e->kind == EVENT_SEND && u->sent++ == 0)
		u->first = e->dst;
}

static void take(struct play *p, struct clause *c, const struct event *e)
{
	struct slice type = trace_type_name(p->trace, e->type);
	if (c->has_role && c->wanted > 0 && (e->kind == EVENT_STATE || e->kind == EVENT_KILL))
		follow_role(p, c);
	if (c->plan.when == BY_STEP && is_request(p, e))
		follow(p, c, e, type);
	if (!is_step_of(p, e, whom(c)))
		return;
	if (c->plan.when == BY_STEP && c->pursuit.request)
		take_step(p, c, e);
	if (c->plan.when == BY_STEP && c->pursuit.relapse && !c->active && e->t_ns < c->pursuit.well_ns) {
		c->active = true;
		play_at(p, 0, strike, c);
	}
	c->pursuit.acted_ns = e->t_ns;
	if (c->plan.when == BY_COUNT && slice_eq(type, c->plan.type) && --c->wanted == 0) {
		c->active = true;
		play_at(p, 0, strike, c);
	}
}

static void restart(struct play *p, void *start)
{
	if (!p->weather->over)
		play_strike(p, start, false);
}

/* The time after "for" begins with the crash, not when it was set. */
static void after_write_crash(struct play *p, struct clause *c, int node)
{
	if (c->fault[0].kind != FAULT_WRITECRASH || !(c->fault[0].from & lane_bit(node)) || !c->struck || !c->plan.for_ms)
		return;
	struct fault *start = arena_alloc(&p->arena, sizeof *start);
	*start = (struct fault){ .kind = FAULT_START, .from = lane_bit(node) };
	c->fault[0].from &= ~lane_bit(node);
	play_at(p, c->plan.for_ms, restart, start);
}

static void happened(struct play *p, const struct event *e)
{
	for (struct clause *c = p->weather->over ? NULL : p->weather->clauses; c; c = c->next) {
		if (e->kind == EVENT_KILL && e->arg == FAULT_WRITECRASH)
			after_write_crash(p, c, e->src);
		if (c->plan.when != BY_CLOCK)
			take(p, c, e);
	}
}

/* --- beginning and end --- */

static void clause_begin(struct play *p, struct slice text)
{
	struct clause *c = arena_zero(&p->arena, sizeof *c), **last = &p->weather->clauses;
	struct err e = { "" };
	if (fault_clause_parse(&c->plan, text, &e) != 0)
		refuse(p, text, e.text);
	if (c->plan.storm >= 0) {
		storm_begin(p, (enum storm_kind)c->plan.storm, c->plan.for_ms, NULL);
		return;
	}
	c->wanted = c->plan.count;
	c->pursuit.well_ns = play_now(p);
	fault_read(p, c);
	while (*last)
		last = &(*last)->next;
	*last = c;
	if (c->plan.when == BY_STEP && c->fault[0].kind == FAULT_KILL)
		play_watch_writes(p, c->fault[0].from);
	if (c->has_role)
		follow_role(p, c);
	if (c->plan.when != BY_CLOCK)
		return;
	if (c->plan.at_ms)
		play_at(p, c->plan.at_ms, strike, c);
	else
		strike(p, c);
}

void weather_begin(struct play *p, const char *text)
{
	struct weather *w = arena_zero(&p->arena, sizeof *w);
	w->chosen = p->lanes.nodes > 1 ? 1 + (int)rng_below(&p->rng, (uint64_t)p->lanes.nodes - 1) : 0;
	w->began_ns = play_now(p);
	p->weather = w;
	p->happened = happened;
	for (struct slice rest = slice_of(text ? text : ""); rest.n;) {
		struct slice clause = fault_clause_take(&rest);
		if (clause.n)
			clause_begin(p, clause);
	}
}

void weather_end(struct play *p)
{
	p->weather->over = true;
}

bool weather_has_struck(const struct play *p)
{
	bool follows = false, all = true;
	for (const struct clause *c = p->weather ? p->weather->clauses : NULL; c; c = c->next) {
		follows |= c->plan.when == BY_STEP;
		all &= c->plan.when != BY_STEP || c->pursuit.misses >= MISSES ||
			(!c->active && play_now(p) > c->pursuit.well_ns + IDLE_MS * NS_PER_MS);
	}
	return follows && (all || (!play_time_is_exact(p) && play_now(p) > p->weather->began_ns + WALL_CLOCK_MS * NS_PER_MS));
}

uint64_t weather_torn(const struct play *p, int node, uint64_t from, uint64_t until)
{
	for (const struct torn *t = p->weather ? p->weather->torn : NULL; t; t = t->next)
		if (t->node == node && t->seq > from && t->seq < until)
			return t->seq;
	return 0;
}

const char *weather_missed(const struct play *p)
{
	const struct clause *missed = NULL;
	unsigned struck = 0;
	for (const struct clause *c = p->weather->clauses; c; c = c->next) {
		missed = missed || c->struck ? missed : c;
		struck += c->struck;
	}
	if (!missed || (struck && !play_time_is_exact(p)))
		return NULL;
	const char *why = missed->plan.when == BY_CLOCK ? "the workload finished first" : "that node was not involved";
	if (missed->has_role && !missed->fault[0].from)
		why = "no single node reported that role";
	return play_text((struct play *)(uintptr_t)p, "the fault \"%.*s\" was never triggered: %s",
		SLICE_ARG(missed->plan.text), why);
}
