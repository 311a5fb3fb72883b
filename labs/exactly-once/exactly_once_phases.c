#include "exactly_once_phases.h"

#include "parts/phases.h"
#include "situation.h"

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

static bool has_retried(struct play *p, void *since)
{
	return message_since(p, *(const uint64_t *)since, EVENT_SEND, NULL, lane_bit(FRONT), lane_bit(SERVER)) != NULL;
}

/* Returns right after a retry, when the next one is furthest away. */
static void await_backoff(struct play *p)
{
	enum { BACKOFF_MS = 2000, RETRY_MS = 2000 };
	play_for(p, BACKOFF_MS);
	uint64_t since = trace_count(play_trace(p));
	play_until(p, has_retried, &since, RETRY_MS);
}

/* Returns whether the first add was still pending after all the others. */
static bool try_overtaking(struct play *p, int from, int to, bool after_backoff)
{
	enum { LOSS_MS = 15, WAVE = 30, WAVES = 9, MOST_MS = 5000 };
	size_t first = next_place(p);
	int64_t end_ms = play_elapsed_ms(p) + MOST_MS;
	play_cut_one_way(p, lane_bit(from), lane_bit(to));
	send_adds(p, FRONT, 1);
	if (after_backoff)
		await_backoff(p);
	play_for(p, LOSS_MS);
	play_heal(p);
	int waves = 0;
	for (; waves < WAVES && play_elapsed_ms(p) < end_ms; waves++)
		need_adds(p, FRONT, WAVE);
	bool is_overtaken = waves == WAVES && history_at(play_history(p), first)->status != OP_OK;
	need_replies_since(p, first);
	return is_overtaken;
}

/* A short first timeout leaves too little time for the other adds, so a second attempt lets the front end back off. */
void overtake_one_add(struct play *p, int from, int to)
{
	bool is_overtaken = try_overtaking(p, from, to, false) || try_overtaking(p, from, to, true);
	play_sometimes(p, is_overtaken, from == SERVER ? "270 adds overtake an add whose reply was lost" :
		"270 adds overtake an add whose request was lost");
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
