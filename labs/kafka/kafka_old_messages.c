/* kafka_old_messages.c - messages between brokers that arrive again after the logs have changed. Only `storm` repeats
 * messages (rule 36), so these are phases of its runs with three brokers.
 *
 * The grader does not know which message is a fetch or its reply, so it repeats all that a link carried at the time.
 * The steps demand nothing, because a design may take other turns. */
#include "kafka.h"
#include "message_fault.h"
#include "parts/late_requests.h"
#include "query.h"

enum { BROKERS = 3, FETCH_MS = 300, LOOK_MS = 100, REPEATED_MOST = 64 };

/* What one broker sent to another between two places in the trace. */
struct old_traffic {
	int from, to;
	uint64_t since, until;
};

static void redeliver(struct play *p, struct old_traffic old)
{
	int count = 0;
	FOR_EVENTS(e, p, old.since, EVENT_SEND, NULL) {
		if (e->seq > old.until || count == REPEATED_MOST)
			break;
		if (e->src == old.from && e->dst == old.to && message_fault_can_name(play_trace(p), e)) {
			play_fault(p, message_fault(play_trace(p), e, FAULT_REDELIVER));
			count++;
		}
	}
	play_for(p, LOOK_MS);
}

/* If a committed message is gone, this one takes its offset. */
static void recover(struct play *p, int leader, int64_t began_ms)
{
	calm_after(p, began_ms);
	need_recovery(p);
	offer_message(p, leader, KAFKA_ATTEMPT_MS);
}

/* An isolated leader returns, and is told to truncate one entry. It hears that again when a committed entry has taken
 * that place. It cannot fetch the entry a second time, and takes over. */
void repeat_old_replies(struct play *p)
{
	const int deposed = isr_await_all(p).leader, leader = (deposed + 1) % BROKERS, third = (deposed + 2) % BROKERS;
	int64_t began_ms = play_elapsed_ms(p);
	late_requests_hold(p, deposed, "lin-kv", "cas");
	late_requests_hold(p, third, "lin-kv", "cas");
	play_cut_off(p, lane_bit(deposed));
	offer_message(p, deposed, 1);
	await_takeover(p, leader);
	struct old_traffic replies = { .from = leader, .to = deposed, .since = trace_count(play_trace(p)) };
	calm_after(p, began_ms);
	isr_await_all(p);
	replies.until = trace_count(play_trace(p));
	offer_message(p, leader, KAFKA_ATTEMPT_MS);
	began_ms = play_elapsed_ms(p);
	late_requests_hold(p, third, "lin-kv", "cas");
	play_kill(p, leader);
	redeliver(p, replies);
	await_takeover(p, deposed);
	recover(p, deposed, began_ms);
}

/* The leader cannot hear of anything newer. Once the third broker has left the ISR, it waits only for this follower. */
static void poll_after_old_fetches(struct play *p, struct old_traffic fetches, int third, const struct op *committed)
{
	for (int ms = 0; ms < KAFKA_RECOVERY_MS && is_in_isr(p, third); ms += LOOK_MS)
		redeliver(p, fetches);
	redeliver(p, fetches);
	poll_from(p, fetches.to, committed);
}

/* A follower fetches an entry, and truncates it under the next leader. The first leader still has that entry when it
 * leads again, and gets the old fetches. Then the follower takes over. Most designs remove a replaced leader from the
 * ISR, which ends this early. */
void repeat_old_fetches(struct play *p)
{
	const int leader = isr_await_all(p).leader, follower = (leader + 1) % BROKERS, third = (leader + 2) % BROKERS;
	const int64_t began_ms = play_elapsed_ms(p);
	const struct op *committed = offer_message(p, leader, KAFKA_ATTEMPT_MS);
	struct late_requests of_leader = late_requests_hold(p, leader, "lin-kv", "cas");
	struct late_requests of_follower = late_requests_hold(p, follower, "lin-kv", "cas");
	struct old_traffic fetches = { .from = follower, .to = leader, .since = trace_count(play_trace(p)) };
	play_cut_off(p, lane_bit(third));
	offer_message(p, leader, FETCH_MS);
	fetches.until = trace_count(play_trace(p));
	play_cut_off(p, lane_bit(leader));
	if (committed->status == OP_OK && await_takeover(p, third) && is_in_isr(p, leader)) {
		late_requests_hold(p, third, "lin-kv", "cas");
		play_for(p, FETCH_MS);
		play_kill(p, third);
		play_kill(p, follower);
		play_cut_off(p, lane_bit(third));
		late_requests_release(p, of_leader);
		await_takeover(p, leader);
		poll_after_old_fetches(p, fetches, third, committed);
		play_kill(p, leader);
		play_start(p, follower);
		late_requests_release(p, of_follower);
		await_takeover(p, follower);
	}
	recover(p, follower, began_ms);
}
