#include "pbft_catch_up.h"

#include "parts/bft.h"
#include "pbft_votes.h"
#include "scene.h"

static void add_concurrently(struct play *p, int rounds)
{
	enum { CLIENTS = 4 };
	const struct op *adds[CLIENTS];
	for (int round = 0; round < rounds; round++) {
		for (int i = 0; i < CLIENTS; i++) {
			const char *body = play_text(p, "{\"type\":\"add\",\"amount\":%d}", round + i);
			adds[i] = play_send_body(p, 1 + i, ALL_NODES, slice_of(body), BFT_REPLY_MS);
		}
		for (int i = 0; i < CLIENTS; i++) {
			play_wait(p, adds[i]);
			if (adds[i]->status != OP_OK)
				pbft_judge_votes(p);
			need_answer(p, adds[i]);
		}
	}
}

/* n1 orders nothing in view 0, and lies about its state. n4 then requests view 1 after that has started, which is
 * when the lesson promises it a state transfer. */
void pbft_play_catch_up(struct play *p)
{
	enum { TRANSFER_MS = 1500 };
	play_cut_off(p, lane_bit(N4));
	add_concurrently(p, 8);
	play_for(p, TRANSFER_MS);
	play_heal(p);
	play_latency(p, lane_bit(N2) | lane_bit(N3), lane_bit(N4), 5, 0, DIST_CONSTANT);
	play_for(p, TRANSFER_MS);
	play_pause(p, N1);
	add_concurrently(p, 5);
	pbft_judge_votes(p);
}
