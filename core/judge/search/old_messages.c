/* old_messages.c - delivers old messages again at a transition of their receiver (transitions.c).
 *
 * A node that checks no term, view or nonce takes them for current ones. There are two ways:
 *   - messages of a few types that were sent to the node are delivered again immediately;
 *   - when the node next sends a request, it gets the replies to an earlier request of that type, and its requests to
 *     other nodes are held, so that the old replies are all it has.
 * Each time, one message comes from every sender of that type, so old votes can form a quorum. A message that was
 * duplicated before is left alone. */
#include "trace/message_fault.h"
#include "strategy.h"
#include "strategy_parts.h"

enum {
	STREAM_OLD = 71,
	REDELIVERIES_MOST = 40, SENDERS_MOST = 4, TYPES_AT_ONCE = 3,
	REQUESTS_WATCHED = 12, /* after a transition */
	HOLD_LEAST_MS = 10, HOLD_MOST_MS = 300,
};

struct watched_node {
	struct old_messages *owner;
	int node;
	uint64_t transition;         /* its seq: older messages are redelivered */
	int requests_left;           /* 0: its requests are not watched */
	const struct event *request; /* one that waits for replay_replies; or NULL */
};

struct old_messages {
	const struct search *search;
	struct rng rng;
	struct transitions *transitions;
	struct watched_node *node;
	uint64_t first_seq; /* of the storm: nothing from before it is touched */
	int redeliveries_left;
};

/* Which old messages of a node are wanted. */
struct filter {
	const struct watched_node *to;
	const struct event *request; /* only replies to its type; or NULL */
};

/* The message that the sender was handling when it sent this one; NULL: none. */
static const struct event *provoked_by(const struct trace *t, const struct event *send)
{
	const struct event *cause = send->cause ? trace_at(t, send->cause) : NULL;
	return cause && cause->kind == EVENT_RECV ? cause : NULL;
}

/* A message that met a partition or a crashed node is wanted too: its receiver has never acted on it. */
static bool is_arrival(const struct event *e)
{
	if (e->kind == EVENT_RECV)
		return !event_is_duplicate(e);
	return e->kind == EVENT_DROP && (e->why == DROP_CUT || e->why == DROP_DEAD);
}

/* The SEND, if the event is the arrival of a wanted message. */
static const struct event *wanted_send(struct play *p, const struct filter *f, const struct event *e)
{
	const struct trace *t = play_trace(p);
	const struct event *send = e->dst == f->to->node && is_arrival(e) ? trace_message(t, e->msg) : NULL;
	if (!send || send->seq < f->to->owner->first_seq || !model_covers_message(p, send) ||
		play_now(p) - send->t_ns > model_longest_delay_ms(p) * NS_PER_MS)
		return NULL;
	const struct event *request = f->request ? provoked_by(t, send) : NULL;
	return !f->request || (request && request->src == f->to->node && request->type == f->request->type) ? send : NULL;
}

/* Draws a type, each with the same probability, and then one of its messages: the latest in half of the draws. */
static const struct event *draw_message(struct play *p, const struct filter *f)
{
	struct old_messages *s = f->to->owner;
	uint64_t salt = rng_next(&s->rng), best_rank = 0, count = 0;
	bool latest = rng_below(&s->rng, 2);
	const struct event *drawn = NULL;
	for (uint64_t seq = s->first_seq; seq < f->to->transition; seq++) {
		const struct event *send = wanted_send(p, f, trace_at(play_trace(p), seq));
		uint64_t rank = send ? rng_derive(salt, send->type) : 0;
		if (!send || rank < best_rank)
			continue;
		count = rank > best_rank ? 1 : count + 1;
		best_rank = rank;
		if (latest || rng_derive(salt, trace_seq_without_prints(play_trace(p), seq)) % count == 0)
			drawn = send;
	}
	return drawn;
}

static uint64_t distance(struct play *p, const struct event *a, const struct event *b)
{
	uint64_t x = trace_seq_without_prints(play_trace(p), a->seq), y = trace_seq_without_prints(play_trace(p), b->seq);
	return x > y ? x - y : y - x;
}

/* For each sender, its message of the drawn one's type that is nearest to it. */
static void find_round(struct play *p, const struct filter *f, const struct event *drawn,
	const struct event **by_sender)
{
	for (uint64_t seq = f->to->owner->first_seq; seq < f->to->transition; seq++) {
		const struct event *send = wanted_send(p, f, trace_at(play_trace(p), seq));
		if (send && send->type == drawn->type &&
			(!by_sender[send->src] || distance(p, send, drawn) < distance(p, by_sender[send->src], drawn)))
			by_sender[send->src] = send;
	}
}

static bool has_arrived_twice(const struct trace *t, const struct event *send)
{
	int arrivals = 0;
	for (uint64_t seq = send->seq + 1; seq <= trace_count(t); seq++)
		arrivals += trace_at(t, seq)->msg == send->msg;
	return arrivals > 1;
}

/* False if the filter lets no message pass. */
static bool redeliver_round(struct play *p, const struct filter *f)
{
	struct old_messages *s = f->to->owner;
	const struct event *by_sender[NODES_MAX + SERVICES] = { NULL }, *drawn = draw_message(p, f);
	if (!drawn)
		return false;
	find_round(p, f, drawn, by_sender);
	int senders = play_nodes(p) + SERVICES;
	for (int i = 0, done = 0; i < senders && done < SENDERS_MOST && s->redeliveries_left > 0; i++) {
		const struct event *send = by_sender[(drawn->src + i) % senders];
		if (!send || has_arrived_twice(play_trace(p), send))
			continue;
		struct fault again = message_fault(play_trace(p), send, FAULT_REDELIVER);
		s->search->inject(p, &again, true);
		s->redeliveries_left--;
		done++;
	}
	return true;
}

static void redeliver_some(struct play *p, void *node)
{
	struct watched_node *n = node;
	if (!n->owner->search->is_over(p))
		redeliver_round(p, &(struct filter){ .to = n });
}

static void replay_replies(struct play *p, void *node)
{
	struct watched_node *n = node;
	struct old_messages *s = n->owner;
	const struct event *request = n->request;
	n->request = NULL;
	if (s->search->is_over(p) || !redeliver_round(p, &(struct filter){ .to = n, .request = request }))
		return;
	n->requests_left = 0;
	struct fault late = { .kind = FAULT_LATE, .from = lane_bit(n->node), .to = lanes_all_nodes(play_lanes(p)),
		.mean_ns = rng_between(&s->rng, HOLD_LEAST_MS, HOLD_MOST_MS) * NS_PER_MS };
	if (lane_is_node(play_lanes(p), request->dst) &&
		fault_set_type(&late, trace_type_name(play_trace(p), request->type)))
		s->search->inject(p, &late, true);
}

static void see(struct play *p, void *state, const struct event *e)
{
	struct old_messages *s = state;
	if (s->redeliveries_left <= 0 || !lane_is_node(play_lanes(p), e->src))
		return;
	struct watched_node *n = &s->node[e->src];
	if (transition_is_chosen(transitions_see(s->transitions, e), &s->rng) && n->requests_left == 0) {
		n->transition = e->seq;
		if (rng_below(&s->rng, 2))
			n->requests_left = REQUESTS_WATCHED;
		else
			for (int64_t i = rng_between(&s->rng, 1, TYPES_AT_ONCE); i > 0; i--)
				play_at(p, 0, redeliver_some, n);
	}
	if (e->kind == EVENT_SEND && e->dst != e->src && n->requests_left > 0 && !n->request) {
		n->requests_left--;
		n->request = e;
		play_at(p, 0, replay_replies, n);
	}
}

static void *begin(struct play *p, const struct search *search)
{
	struct old_messages *s = arena_zero(play_arena(p), sizeof *s);
	rng_seed(&s->rng, rng_derive(play_seed(p), STREAM_OLD));
	if (!search->has_single_faults || !model_allows_redelivery(p))
		return NULL;
	s->search = search;
	s->transitions = transitions_new(p);
	s->first_seq = trace_count(play_trace(p));
	s->redeliveries_left = REDELIVERIES_MOST;
	s->node = arena_zero(play_arena(p), (size_t)play_nodes(p) * sizeof *s->node);
	for (int i = 0; i < play_nodes(p); i++)
		s->node[i] = (struct watched_node){ .owner = s, .node = i };
	return s;
}

const struct strategy strategy_old_messages = { .does = "delivers old messages again", .one_in = 2,
	.begin = begin, .see = see };
