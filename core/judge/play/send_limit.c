/* send_limit.c - stops nodes that flood the network.
 *
 * No contract has this limit. It only ends runs that would otherwise not end, so it grows with the load that the test
 * itself causes: every request may still be waiting for retransmission, and a backlog is answered all at once. */
#include "judge/lab/claims.h"
#include "judge/lab/query.h"
#include "judge/play/diagnosis/diagnosis.h"
#include "trace/loops.h"
#include "kit.h"
#include "play.h"

enum {
	SENDS_A_SECOND = 5000, RETRIES_A_SECOND = 20, HELD_MS = 250,
	EXTRA_A_SECOND_MAX = 195000, EXTRA_IN_RUN_MAX = 1300000,
	STEP = 1000 /* allowances are rounded to this, so that the trace is rarely read again */
};

struct load {
	uint64_t requests, dropped;
	uint64_t held; /* by a pause or a delay */
};

static bool was_held(const struct play *p, const struct event *arrival)
{
	const struct event *sent = trace_message(p->trace, arrival->msg);
	return sent && arrival->t_ns - sent->t_ns > HELD_MS * NS_PER_MS + p->cluster.network.mean_ns;
}

static struct load load_of(const struct play *p)
{
	struct load load = { 0 };
	bool paused[NODES_MAX] = { false };
	FOR_OPS(op, p, NULL)
		load.requests += op_counts(op);
	FOR_TRACE(e, p->trace, 1) {
		bool to_node = lane_is_node(&p->lanes, e->dst);
		if (to_node && (e->kind == EVENT_PAUSE || e->kind == EVENT_RESUME || e->kind == EVENT_EXIT))
			paused[e->dst] = e->kind == EVENT_PAUSE;
		load.held += (e->kind == EVENT_SEND && to_node && paused[e->dst]) || (e->kind == EVENT_RECV && was_held(p, e));
		load.dropped += e->kind == EVENT_DROP;
	}
	return load;
}

static uint64_t rounded(uint64_t messages, uint64_t most)
{
	return messages < most ? messages / STEP * STEP : most;
}

static uint64_t extra_a_second(const struct play *p)
{
	struct load load = load_of(p);
	return rounded((load.requests * RETRIES_A_SECOND + load.held) * (uint64_t)p->lanes.nodes, EXTRA_A_SECOND_MAX);
}

/* Flooding a request, with acknowledgements, takes two messages on every link. */
uint64_t send_limit_excused(struct play *p)
{
	struct load load = load_of(p);
	uint64_t nodes = (uint64_t)p->lanes.nodes;
	return rounded(load.dropped + 2 * (load.held + load.requests * nodes * nodes), EXTRA_IN_RUN_MAX);
}

/* The last message of this second that a timer led to, if most of them are such; NULL: answers lead to them. */
static const struct event *sent_by_timer(struct play *p, const struct event *e)
{
	const struct event *last = NULL;
	unsigned timers = 0;
	for (uint64_t s = e->seq; s > 0; s--) {
		const struct event *at = trace_at(p->trace, s), *cause = at->cause ? trace_at(p->trace, at->cause) : NULL;
		if (at->t_ns / NS_PER_S < e->t_ns / NS_PER_S)
			break;
		if (at->kind == EVENT_SEND && at->src == e->src && cause && cause->kind == EVENT_TIMER) {
			last = last ? last : at;
			timers++;
		}
	}
	return 2 * timers > p->node[e->src].sends ? last : NULL;
}

/* Far more than any machine could send. On sim time passes only between messages, so nodes that ask in circles would
 * keep the test from ever ending. A slow node pays with time for what it sends to others, so it needs no limit. */
void send_limit_count(struct play *p, const struct event *e)
{
	struct play_node *n = &p->node[e->src];
	int64_t second = e->t_ns / NS_PER_S;
	if (p->was_slow && e->src != e->dst && (p->slow & lane_bit(e->src)))
		return;
	n->sends = second == n->second ? n->sends + 1 : 1;
	n->second = second;
	unsigned most = p->test->large_messages ? LINES_PER_STEP : SENDS_A_SECOND;
	if (n->sends > most + n->extra_sends)
		n->extra_sends = extra_a_second(p);
	most += (unsigned)n->extra_sends;
	if (n->sends <= most)
		return;
	p->counted.since_ns = second * NS_PER_S;
	uint64_t cause = e->seq;
	while (--cause > 0 && (trace_at(p->trace, cause)->kind != EVENT_RECV || trace_at(p->trace, cause)->dst != e->src))
		;
	const struct event *again = sent_by_timer(p, e);
	const char *name = lane_name(&p->lanes, e->src), *to = lane_name(&p->lanes, again ? again->dst : e->dst);
	FAIL(p, .rule = RULE_NO_FLOOD, .kind = FINDING_OTHER,
		.expected = play_text(p, "a node sends fewer than %u messages per second under this load", most),
		.seen = play_text(p, "%s reached that limit within %.3f s and is still sending",
			name, (double)(e->t_ns % NS_PER_S) / 1e9),
		.hint = again ? play_text(p, "timers triggered most of these messages, the last one to %s. How long is a "
			"round trip, and how long does %s wait before it retransmits?", to, name) :
			play_text(p, "does %s forward a message that it has seen before, or repeat a request as soon as %s "
				"replies? Retry immediately only after making progress", name, to),
		.nodes = lane_bit(e->src), .evidence = { again ? again->cause : cause, again ? again->seq : e->seq },
		.property = PROPERTY_PROTOCOL, .subject = SUBJECT("node", name, 0),
		.claims = { CLAIM_WRONG(again ? again->seq : e->seq, "floods the network") });
}
