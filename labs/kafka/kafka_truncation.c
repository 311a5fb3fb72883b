/* kafka_truncation.c - a follower whose log needs two truncations (KIP-279). It takes four brokers, so only `storm`
 * can play it.
 *
 * A partition separates brokers A and B from C and D, and the two sides lead in turn:
 *
 *     A, B    x in epoch 0, y in epoch 2
 *     C, D    a in epoch 1, b in epoch 3
 *
 * Every cas is held, except the one that begins the next epoch. No leader can then remove its successor from the ISR.
 * After the heal, the first truncation removes only y. The steps demand nothing, because a design may take other
 * turns. */
#include "kafka.h"
#include "parts/late_requests.h"
#include "phase.h"
#include "scene.h"
#include "swarm.h"

enum { BROKERS = 4, EVERY_SEEDS = 2, FETCH_MS = 300, LOOK_MS = 100 };

bool has_alternating_leaders(struct play *p)
{
	return play_nodes(p) == BROKERS && play_seed(p) % EVERY_SEEDS == 0 && swarm_option(p, "alternating leaders") &&
		!play_is_partial(p);
}

const struct op *offer_message(struct play *p, int broker, int64_t timeout_ms)
{
	struct op message = new_message(p);
	message.key = 0;
	return send_as(p, broker, message, timeout_ms);
}

bool await_takeover(struct play *p, int broker)
{
	for (int waited_ms = 0; waited_ms < KAFKA_RECOVERY_MS; waited_ms += LOOK_MS) {
		if (isr_metadata_at(p, UINT64_MAX).leader == broker)
			return true;
		play_for(p, LOOK_MS);
	}
	return false;
}

void calm_after(struct play *p, int64_t began_ms)
{
	play_calm(p);
	play_for(p, play_elapsed_ms(p) - began_ms);
}

void alternate_leaders(struct play *p)
{
	enum { A, B, C, D };
	const int first = isr_await_all(p).leader, successors[] = { C, B, D };
	const int64_t began_ms = play_elapsed_ms(p);
	struct late_requests held[BROKERS];
	for (int i = 0; i < BROKERS; i++)
		held[i] = late_requests_hold(p, (first + i) % BROKERS, "lin-kv", "cas");
	play_cut_off(p, lane_bit((first + A) % BROKERS) | lane_bit((first + B) % BROKERS));
	int leader = first;
	for (size_t turn = 0; turn < ARRAY_LEN(successors); turn++) {
		offer_message(p, leader, FETCH_MS);
		leader = (first + successors[turn]) % BROKERS;
		late_requests_release(p, held[successors[turn]]);
		if (!await_takeover(p, leader))
			break;
		if (successors[turn] != D)
			late_requests_hold(p, leader, "lin-kv", "cas");
	}
	offer_message(p, leader, KAFKA_RECOVERY_MS);
	calm_after(p, began_ms);
	need_recovery(p);
}
