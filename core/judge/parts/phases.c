#include "phases.h"

#include "verdict/log_text.h"

static bool trace_has_reached(struct play *p, void *seq)
{
	return trace_count_without_prints(play_trace(p)) >= *(const uint64_t *)seq;
}

void play_for_at_most(struct play *p, int64_t ms, uint64_t events)
{
	uint64_t last_seq = trace_count_without_prints(play_trace(p)) + events;
	play_until(p, trace_has_reached, &last_seq, ms);
}

void need_replies_since(struct play *p, size_t first)
{
	size_t end = history_count(play_history(p));
	for (size_t i = first; i < end; i++) {
		play_wait(p, history_at(play_history(p), i));
		need_answer(p, history_at(play_history(p), i));
	}
}
