#include "pace.h"

#include "judge/lab/query.h"

enum {
	TYPICAL_ELECTION_MS = 200, LONGEST_USUAL_ELECTION_MS = 300, LONGEST_ELECTION_MS = 2500,
	USUAL_HEARTBEAT_MS = 50, LONGEST_HEARTBEAT_MS = 1000,
	ROUND_MS = 10 /* for a node's messages and their replies */
};

static bool is_peer_message(struct play *p, const struct event *e)
{
	return e->kind == EVENT_SEND && lane_is_node(play_lanes(p), e->src) && lane_is_node(play_lanes(p), e->dst);
}

/* From the start until the first message, apart from greetings; 0 if there is none yet. */
static int64_t first_timeout_ms(struct play *p)
{
	const struct event *ready = event_after(p, 0, EVENT_READY, NULL);
	FOR_EVENTS(e, p, 0, EVENT_SEND, NULL)
		if (ready && is_peer_message(p, e) && e->t_ns > ready->t_ns + USUAL_HEARTBEAT_MS * NS_PER_MS)
			return (e->t_ns - ready->t_ns) / NS_PER_MS;
	return 0;
}

int64_t pace_election_ms(struct play *p, int64_t usual_ms)
{
	int64_t timeout_ms = play_test(p)->storms || !play_time_is_exact(p) ? 0 : first_timeout_ms(p);
	if (timeout_ms <= LONGEST_USUAL_ELECTION_MS)
		return usual_ms;
	return usual_ms * (timeout_ms < LONGEST_ELECTION_MS ? timeout_ms : LONGEST_ELECTION_MS) / TYPICAL_ELECTION_MS;
}

void pace_await_timeouts(struct play *p, lane_set, int64_t usual_ms)
{
	play_for(p, pace_election_ms(p, usual_ms));
}

struct heartbeats {
	lane_set leader;
	int missing;
	uint64_t read_seq;
	int64_t input_ns, next_round_ns;
};

/* A heartbeat is a message that no request or reply has prompted. */
static bool has_sent_heartbeats(struct play *p, void *arg)
{
	struct heartbeats *h = arg;
	while (h->read_seq < trace_count(play_trace(p))) {
		const struct event *e = trace_at(play_trace(p), ++h->read_seq);
		bool is_input = e->kind == EVENT_RECV || e->kind == EVENT_CALL;
		if (is_input && lane_is_node(play_lanes(p), e->dst) && (h->leader & lane_bit(e->dst)))
			h->input_ns = e->t_ns;
		bool is_unprompted = is_peer_message(p, e) && (h->leader & lane_bit(e->src)) && e->t_ns > h->input_ns;
		if (is_unprompted && e->t_ns >= h->next_round_ns) {
			h->missing--;
			h->next_round_ns = e->t_ns + ROUND_MS * NS_PER_MS;
		}
	}
	return h->missing <= 0;
}

void pace_await_heartbeats(struct play *p, lane_set leader, int64_t usual_ms)
{
	struct heartbeats h = { .leader = leader, .missing = usual_ms < 2 * USUAL_HEARTBEAT_MS ? 1 : 2,
		.read_seq = trace_count(play_trace(p)), .input_ns = play_now(p) };
	play_for(p, usual_ms);
	if (play_test(p)->storms || !play_time_is_exact(p) || has_sent_heartbeats(p, &h))
		return;
	if (play_until(p, has_sent_heartbeats, &h, h.missing * LONGEST_HEARTBEAT_MS))
		play_for(p, ROUND_MS);
}
