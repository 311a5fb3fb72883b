/* send_limit.c - stops nodes that flood the network. */
#include "kit.h"
#include "play.h"

enum { SENDS_A_SECOND = 5000 };

/* The last message of this second that a timer led to, if most of them are such; NULL: answers lead to them. */
static const struct event *sent_by_timer(struct play *p, const struct event *e)
{
	const struct event *last = NULL;
	int timers = 0;
	for (uint64_t s = e->seq; s > 0; s--) {
		const struct event *at = trace_at(p->trace, s), *cause = at->cause ? trace_at(p->trace, at->cause) : NULL;
		if (at->t_ns / NS_PER_S < e->t_ns / NS_PER_S)
			break;
		if (at->kind == EVENT_SEND && at->src == e->src && cause && cause->kind == EVENT_TIMER) {
			last = last ? last : at;
			timers++;
		}
	}
	return 2 * timers > SENDS_A_SECOND ? last : NULL;
}

/* Far more than any machine could send. On sim time passes only between messages, so nodes that ask in circles would
 * keep the test from ever ending. */
void send_limit_count(struct play *p, const struct event *e)
{
	struct play_node *n = &p->node[e->src];
	int64_t second = e->t_ns / NS_PER_S;
	n->sends = second == n->second ? n->sends + 1 : 1;
	n->second = second;
	unsigned most = p->test->large_messages ? LINES_PER_STEP : SENDS_A_SECOND;
	if (n->sends <= most)
		return;
	uint64_t cause = e->seq;
	while (--cause > 0 && (trace_at(p->trace, cause)->kind != EVENT_RECV || trace_at(p->trace, cause)->dst != e->src))
		;
	const struct event *again = sent_by_timer(p, e);
	const char *name = lane_name(&p->lanes, e->src), *to = lane_name(&p->lanes, again ? again->dst : e->dst);
	FAIL(p, .rule = "nodes do not flood the network",
		.expected = play_text(p, "a node sends fewer than %u messages per second", most),
		.seen = play_text(p, "%s reached that limit within %.3f s and is still sending",
			name, (double)(e->t_ns % NS_PER_S) / 1e9),
		.hint = again ? play_text(p, "timers triggered most of these messages, the last one to %s. How long is a round "
			"trip, and how long does %s wait before it retransmits?", to, name) :
			play_text(p, "%s gets a reply from %s and immediately repeats the same request. What should change in the next "
				"attempt? Retry immediately only after making progress", name, to),
		.nodes = lane_bit(e->src), .evidence = { again ? again->cause : cause, again ? again->seq : e->seq });
}
