#include "follow_up.h"

#include "judge/play/play.h"
#include "storm_clock.h"
#include "swarm.h"

enum {
	STREAM_FOLLOW_UP = 43,
	AMBUSHES_MOST = 5,   /* in a run: each restart costs real time */
	AMBUSH_WAIT_MS = 150,
	HOLD_MOST_MS = 400,
	BURSTS_MOST = 6, BURST_REQUESTS = 4,
	TYPES_COUNTED = 64,
	RARE_SHARE = 20,     /* a type is rare if it makes up at most 1 in this many messages */
	ANY = -1,
};

enum harm_kind { HARM_CRASH, HARM_ISOLATE, HARM_MUTE, HARM_PAUSE, HARM_DELAY };

struct harm {
	enum harm_kind kind;
	int node;
	bool loses_reply; /* the node's last message must not arrive */
};

struct ambush {
	bool armed;
	bool awaits_reaction; /* its victim is the first node other than `node` to send a rare type */
	bool awaits_reply;    /* only replies to other nodes count, so its victim has just acted on a request */
	int node;             /* or ANY */
	int64_t messages;     /* the victim sends or receives this many more */
};

struct follow_up {
	struct rng rng;
	lane_set may_crash, may_pause;
	int64_t end_ns;       /* on the storm clock */
	bool over, outage_due;
	struct ambush ambush;
	int ambushes_left, bursts_left;
	int target, target_requests;
	uint32_t sent[TYPES_COUNTED], sent_total;
};

static bool is_over(const struct play *p)
{
	return p->follow_up->over || storm_now(p) >= p->follow_up->end_ns;
}

static bool one_in(struct follow_up *f, uint64_t n)
{
	return rng_below(&f->rng, n) == 0;
}

static int any_node(const struct play *p, struct follow_up *f)
{
	return (int)rng_below(&f->rng, (uint64_t)p->lanes.nodes);
}

/* --- reactions --- */

static void arm(struct follow_up *f, struct ambush ambush)
{
	if (f->ambushes_left == 0)
		return;
	f->ambush = ambush;
	f->ambush.armed = true;
}

static void node_failed(struct follow_up *f, int node)
{
	if (one_in(f, 3))
		arm(f, (struct ambush){ .awaits_reaction = true, .node = node, .messages = rng_between(&f->rng, 1, 4) });
}

static void node_recovered(struct play *p, struct follow_up *f, int node)
{
	if (one_in(f, 2) && f->bursts_left > 0) {
		f->bursts_left--;
		f->target = node;
		f->target_requests = BURST_REQUESTS;
		play_workload_wake(p, BURST_REQUESTS);
	}
	if (one_in(f, 3))
		arm(f, (struct ambush){ .node = node, .messages = rng_between(&f->rng, 1, 8) });
}

int swarm_target(struct play *p, int usual)
{
	struct follow_up *f = p->follow_up;
	if (!f || f->over || f->target_requests == 0 || !p->node[f->target].up)
		return usual;
	f->target_requests--;
	return f->target;
}

/* --- one fault on one node --- */

static void strike(struct play *p, struct fault fault, bool shrinkable)
{
	p->nemesis_acts = true;
	play_strike(p, &fault, shrinkable);
	p->nemesis_acts = false;
}

/* Injects the harm, or undoes it. */
static void set_harm(struct play *p, const struct harm *h, bool on)
{
	lane_set node = lane_bit(h->node), others = lanes_all_nodes(&p->lanes) & ~node;
	uint8_t cut = on ? FAULT_CUT : FAULT_UNCUT;
	switch (h->kind) {
	case HARM_CRASH: strike(p, (struct fault){ .kind = on ? FAULT_KILL : FAULT_START, .from = node }, on); break;
	case HARM_PAUSE:
		if (p->node[h->node].paused != on)
			strike(p, (struct fault){ .kind = on ? FAULT_PAUSE : FAULT_RESUME, .from = node }, on);
		break;
	case HARM_ISOLATE:
		strike(p, (struct fault){ .kind = cut, .from = others, .to = node }, on);
		strike(p, (struct fault){ .kind = cut, .from = node, .to = others }, on);
		break;
	case HARM_MUTE: strike(p, (struct fault){ .kind = cut, .from = node, .to = others }, on); break;
	case HARM_DELAY:
		strike(p, (struct fault){ .kind = FAULT_LATE, .from = node, .to = others,
			.mean_ns = on ? (p->swarm->outage_ms + 2 * HOLD_MOST_MS) * NS_PER_MS : 0 }, on);
		break;
	}
}

static void undo_harm(struct play *p, void *arg)
{
	const struct harm *h = arg;
	if (p->follow_up->over)
		return;
	set_harm(p, h, false);
	if (h->kind != HARM_CRASH && h->kind != HARM_PAUSE) /* those two are seen as events */
		node_recovered(p, p->follow_up, h->node);
}

/* False if this seed's fault kinds allow nothing for the node. */
static bool draw_harm(const struct play *p, struct follow_up *f, struct harm *h)
{
	enum harm_kind kinds[8];
	uint64_t n = 0;
	for (int weight = 0; weight < 3 && (f->may_crash & lane_bit(h->node)) && !h->loses_reply; weight++)
		kinds[n++] = HARM_CRASH;
	if ((f->may_pause & lane_bit(h->node)) && !h->loses_reply)
		kinds[n++] = HARM_PAUSE;
	if (p->swarm->faults & SWARM_PARTITION) {
		kinds[n++] = HARM_ISOLATE;
		kinds[n++] = HARM_MUTE;
	}
	if (p->swarm->faults & SWARM_DELAY)
		kinds[n++] = HARM_DELAY;
	if (n > 0)
		h->kind = kinds[rng_below(&f->rng, n)];
	return n > 0;
}

static void do_harm(struct play *p, void *arg)
{
	struct follow_up *f = p->follow_up;
	struct harm *h = arg;
	if (is_over(p) || !p->node[h->node].up || !draw_harm(p, f, h))
		return;
	set_harm(p, h, true);
	if (h->kind != HARM_CRASH && h->kind != HARM_PAUSE)
		node_failed(f, h->node);
	int64_t hold_ms = 0;
	if (f->outage_due) {
		f->outage_due = false;
		storm_freeze(p, p->swarm->outage_ms);
	} else {
		hold_ms = (int64_t)log_uniform(&f->rng, 1, HOLD_MOST_MS);
	}
	if (hold_ms && one_in(f, 2)) /* during the outage, this one does not wait for its end */
		play_at(p, hold_ms, undo_harm, h);
	else
		storm_at(p, hold_ms, undo_harm, h);
}

/* Not from inside an event: the node first finishes its step. */
static void harm_soon(struct play *p, int node, bool loses_reply)
{
	struct harm *h = arena_zero(&p->arena, sizeof *h);
	*h = (struct harm){ .node = node, .loses_reply = loses_reply };
	play_at(p, 0, do_harm, h);
}

/* --- triggers --- */

static bool count_and_is_rare(struct follow_up *f, uint16_t type)
{
	return RARE_SHARE * f->sent[type % TYPES_COUNTED]++ <= f->sent_total++;
}

static bool is_reply(const struct play *p, const struct event *e)
{
	const struct event *input = e->kind == EVENT_SEND && e->cause ? trace_at(p->trace, e->cause) : NULL;
	return input && input->kind == EVENT_RECV && input->src == e->dst;
}

static void see_message(struct play *p, struct follow_up *f, const struct event *e, int node, bool rare)
{
	struct ambush *a = &f->ambush;
	if (!a->armed || (a->awaits_reply && !is_reply(p, e)))
		return;
	if (a->awaits_reaction && rare && node != a->node) {
		a->awaits_reaction = false;
		a->node = node;
	}
	if (a->awaits_reaction || (a->node != ANY && a->node != node) || --a->messages > 0)
		return;
	a->armed = false;
	f->ambushes_left -= f->ambushes_left > 0;
	harm_soon(p, node, a->awaits_reply);
}

void follow_up_see(struct play *p, const struct event *e)
{
	struct follow_up *f = p->follow_up;
	if (!f || is_over(p))
		return;
	switch (e->kind) {
	case EVENT_SEND:
		if (lane_is_node(&p->lanes, e->src))
			see_message(p, f, e, e->src, count_and_is_rare(f, e->type));
		break;
	case EVENT_RECV:
	case EVENT_CALL:
		if (lane_is_node(&p->lanes, e->dst))
			see_message(p, f, e, e->dst, false);
		break;
	case EVENT_KILL:
	case EVENT_PAUSE: node_failed(f, e->src); break;
	case EVENT_READY:
	case EVENT_RESUME: node_recovered(p, f, e->src); break;
	case EVENT_FAULT:
		if (e->arg == FAULT_HEAL)
			node_recovered(p, f, any_node(p, f));
		break;
	default: break;
	}
}

static void ambush_anybody(struct play *p, void *arg)
{
	struct follow_up *f = arg;
	if (is_over(p))
		return;
	if (!f->ambush.armed)
		arm(f, (struct ambush){ .node = ANY, .messages = rng_between(&f->rng, 1, 16) });
	storm_at(p, rng_between(&f->rng, AMBUSH_WAIT_MS, 4 * AMBUSH_WAIT_MS), ambush_anybody, f);
}

/* No message has triggered the outage. */
static void force_outage(struct play *p, void *arg)
{
	struct follow_up *f = arg;
	if (f->outage_due)
		harm_soon(p, any_node(p, f), false);
}

static void await_outage(struct play *p, void *arg)
{
	struct follow_up *f = arg;
	f->outage_due = true;
	if (swarm_option(p, "outage before a reply"))
		f->ambush = (struct ambush){ .armed = true, .awaits_reply = true, .node = ANY,
			.messages = rng_between(&f->rng, 1, 4) };
	else if (!f->ambush.armed || one_in(f, 2))
		f->ambush = (struct ambush){ .armed = true, .node = ANY, .messages = rng_between(&f->rng, 1, 16) };
	play_at(p, AMBUSH_WAIT_MS, force_outage, f);
}

void follow_up_begin(struct play *p, int64_t ms, lane_set may_crash, lane_set may_pause)
{
	struct follow_up *f = p->follow_up = arena_zero(&p->arena, sizeof *f);
	rng_seed(&f->rng, rng_derive(p->spec->seed, STREAM_FOLLOW_UP));
	f->may_crash = may_crash;
	f->may_pause = may_pause;
	f->end_ns = storm_now(p) + ms * NS_PER_MS;
	f->ambushes_left = (int)rng_between(&f->rng, 0, AMBUSHES_MOST);
	f->bursts_left = BURSTS_MOST;
	if (one_in(f, 2))
		storm_at(p, rng_between(&f->rng, 0, ms / 3), ambush_anybody, f);
	play_at(p, rng_between(&f->rng, ms / 5, 3 * ms / 4), await_outage, f);
}

void follow_up_end(struct play *p)
{
	if (p->follow_up)
		p->follow_up->over = true;
}
