#include "exactly_once_phases.h"

#include "parts/phases.h"

enum { SERVER = 0, FRONT = 1, OTHER_FRONT = 2, ANSWER_MS = 20000, FIRST_DELTA = 50000 /* above the workload's */ };

static size_t next_place(struct play *p)
{
	return history_count(play_history(p));
}

static void send_adds(struct play *p, int node, int count)
{
	for (int i = 0; i < count; i++) {
		int64_t delta = FIRST_DELTA + (int64_t)next_place(p);
		const char *body = play_text(p, "{\"type\":\"add\",\"delta\":%lld}", (long long)delta);
		play_send_body(p, -1, node, slice_of(body), ANSWER_MS)->value = delta;
	}
}

static void need_adds(struct play *p, int node, int count)
{
	size_t first = next_place(p);
	send_adds(p, node, count);
	need_replies_since(p, first);
}

void overtake_one_add(struct play *p, int from, int to)
{
	enum { LOSS_MS = 15, WAVE = 30, WAVES = 9, MOST_MS = 5000 };
	size_t first = next_place(p);
	int64_t end_ms = play_elapsed_ms(p) + MOST_MS;
	play_cut_one_way(p, lane_bit(from), lane_bit(to));
	send_adds(p, FRONT, 1);
	play_for(p, LOSS_MS);
	play_heal(p);
	for (int i = 0; i < WAVES && play_elapsed_ms(p) < end_ms; i++)
		need_adds(p, FRONT, WAVE);
	need_replies_since(p, first);
}

void restart_with_many_pending(struct play *p)
{
	enum { ADDS = 70, LOSS_MS = 500 };
	size_t first = next_place(p);
	play_cut_one_way(p, lane_bit(SERVER), lane_bit(FRONT));
	send_adds(p, FRONT, ADDS);
	play_for(p, LOSS_MS);
	play_kill(p, SERVER);
	play_start(p, SERVER);
	play_heal(p);
	need_replies_since(p, first);
}

void add_in_many_incarnations(struct play *p)
{
	enum { INCARNATIONS = 12, ADDS = 12, DOWN_MS = 100 };
	for (int i = 0; i < INCARNATIONS; i++) {
		need_adds(p, FRONT, ADDS);
		play_kill(p, FRONT);
		play_for(p, DOWN_MS);
		play_start(p, FRONT);
	}
}

/* Adds on another front end give n1 occasions to expire keys. */
void delay_last_retries(struct play *p)
{
	enum { ADDS = 8, ARRIVAL_MS = 50, DELAY_MS = 2900, CUT_MS = 24000, PAUSE_MS = 500, RECOVERY_MS = 40000 };
	int64_t end_ms = play_elapsed_ms(p) + CUT_MS;
	play_cut_one_way(p, lane_bit(SERVER), lane_bit(FRONT));
	send_adds(p, FRONT, ADDS);
	play_for(p, ARRIVAL_MS);
	play_latency(p, lane_bit(FRONT), lane_bit(SERVER), DELAY_MS, 0, DIST_CONSTANT);
	while (play_elapsed_ms(p) < end_ms) {
		need_adds(p, OTHER_FRONT, 1);
		play_for(p, PAUSE_MS);
	}
	play_heal(p);
	play_for(p, RECOVERY_MS);
}

void add_slowly(struct play *p)
{
	enum { ADDS = 70, PAUSE_MS = 1100 };
	for (int i = 0; i < ADDS; i++) {
		play_for(p, PAUSE_MS);
		need_adds(p, FRONT, 1);
	}
}
