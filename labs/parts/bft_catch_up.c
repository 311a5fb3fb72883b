#include "bft_catch_up.h"

#include "inject.h"
#include "situation.h"
#include "voices.h"

static const struct wording no_reply = { "Liveness: every correct replica executes each request",
	"the lab's guide, part 4", "a reply from n3 to request {x}, which was decided at n4 while n3 was cut off",
	"none within 30 s after the partition had healed at {@a}. n1 and n2 were silent, so only n4 could help", NULL };

/* --- a long absence --- */

static void next_request(struct play *p, struct op *op, struct rng *rng, struct buf *body, void *arg)
{
	ledger_next(p, op, rng, body, arg);
	op->node = ALL_NODES;
	op->alike = voices_needed(p);
}

void bft_play_backlog(struct play *p)
{
	enum { ONE_IN = 5, CLIENTS = 20, REQUESTS = 270, LEAST_MS = 70000 };
	if (!play_time_is_exact(p) || play_seed(p) % ONE_IN != 1) {
		day_play(p);
		return;
	}
	play_note(p, "n4 misses %d requests", REQUESTS);
	play_cut_off(p, lane_bit(N4));
	play_workload(p, &(struct workload){ .clients = CLIENTS, .count = REQUESTS, .timeout_ms = BFT_REPLY_MS,
		.next = next_request });
	const struct op *read = play_send_body(p, -1, ALL_NODES, SLICE("{\"type\":\"read\"}"), LEAST_MS);
	play_wait(p, read);
	need_answer(p, read);
	if (play_elapsed_ms(p) < LEAST_MS)
		play_for(p, LEAST_MS - play_elapsed_ms(p));
	play_heal(p);
	ledger_need_all_replies(p, 2 * play_elapsed_ms(p), "n4 was cut off for more than a minute, and missed 270 requests. "
		"Does it keep them all, and keep asking until it has caught up? Can the others still supply the oldest decisions, "
		"and each further batch?");
	play_test(p)->part->judge(p);
}

/* --- a single helper --- */

struct bft_script bft_script_without_n3(struct play *p)
{
	play_note(p, "the grader plays n1 and n2, and n3 is cut off. Messages reach n4 from c0, and `by` names the author");
	play_replace(p, lane_bit(N1) | lane_bit(N2));
	play_cut_off(p, lane_bit(N3));
	return bft_script_with_requests(p, ALL_NODES);
}

struct awaited {
	uint64_t read;
	const char *value; /* of the request that n3 must answer; NULL: n3 must hear from n4 */
};

static bool has_occurred(struct play *p, void *arg)
{
	struct awaited *a = arg;
	while (a->read < trace_count(play_trace(p))) {
		const struct event *e = trace_at(play_trace(p), ++a->read);
		const char *answered = e->src == N3 ? bft_answered_value(p, e) : NULL;
		if (a->value ? answered && strcmp(answered, a->value) == 0 : e->kind == EVENT_RECV && e->src == N4 && e->dst == N3)
			return true;
	}
	return false;
}

void bft_need_n3_reply(struct bft_script *s, const char *value, const char *hint)
{
	enum { CONTACT_MS = 5000, INTERRUPTION_MS = 2000 };
	struct play *p = s->play;
	play_heal(p);
	play_until(p, has_occurred, &(struct awaited){ trace_count(play_trace(p)), NULL }, CONTACT_MS);
	play_cut_off(p, lane_bit(N3));
	play_for(p, INTERRUPTION_MS);
	play_heal(p);
	uint64_t healed = trace_count(play_trace(p));
	if (!play_until(p, has_occurred, &(struct awaited){ 0, value }, 2 * BFT_REPLY_MS))
		FAIL_AS(p, &no_reply, .text = { value }, .nodes = lane_bit(N3), .hint = hint, .at = { healed,
			last_event(p, EVENT_SEND, N4, N3, trace_count(play_trace(p))) });
	ledger_judge(p);
}
