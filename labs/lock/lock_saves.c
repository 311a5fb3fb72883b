#include "lock.h"

#include "parts/boundary_crashes.h"
#include "stored_data.h"

enum { TIMEOUT_MS = 200, FIRST_TOKEN = 900000 };

static struct op *send_write(struct play *p, int64_t token)
{
	const char *body = play_text(p, "{\"type\":\"write\",\"lock\":\"saves\",\"token\":%lld}", (long long)token);
	struct op *op = play_send_body(p, -1, LOCK_SERVER, slice_of(body), TIMEOUT_MS);
	op->extra = token;
	return op;
}

static const struct op *begin_write(struct play *p, int64_t)
{
	return send_write(p, FIRST_TOKEN + (int64_t)history_count(play_history(p)));
}

static void write_higher_token(struct play *p, int64_t round)
{
	play_wait(p, begin_write(p, round));
}

/* A server may refuse tokens that it has never issued. Then no write has succeeded, and there is nothing to check. */
static void need_fence(struct play *p, int64_t)
{
	const struct op *highest = NULL;
	FOR_OPS(op, p, "write")
		if (op->status == OP_OK && op->extra >= FIRST_TOKEN)
			highest = op;
	if (!highest)
		return;
	const struct op *stale = send_write(p, highest->extra - 1);
	play_wait(p, stale);
	if (stale->status != OP_OK)
		return;
	const char *hint = hint_for_interrupted_save(p, LOCK_SERVER, highest->return_seq, stale->call_seq);
	FAIL_OPS(p, OPS(highest, stale), .rule = "fencing: a write with a stale token is rejected", .kind = FINDING_SAFETY,
		.expected = play_text(p, "error 22 for token %lld, because %lld wrote before the restart",
			(long long)stale->extra, (long long)highest->extra),
		.seen = say_answer(p, stale),
		.hint = hint ? hint : "the server restarted in between. Does it save the highest token before it replies?",
		.lesson_rule = RULE_DURABILITY, .subject = SUBJECT("lock", "saves", 0),
		.claims = { CLAIM(highest->return_seq, play_text(p, "accepted %lld", (long long)highest->extra)),
			CLAIM(last_event(p, EVENT_START, LOCK_SERVER, LANE_NONE, stale->call_seq), "restarted"),
			CLAIM_WRONG(stale->return_seq, play_text(p, "accepted %lld", (long long)stale->extra)) });
}

/* A server that raises the fence when it grants the lock has none for these tokens, even without a crash. */
static bool fences_unissued_tokens(struct play *p)
{
	const struct op *higher = send_write(p, FIRST_TOKEN + 1);
	play_wait(p, higher);
	const struct op *lower = send_write(p, FIRST_TOKEN);
	play_wait(p, lower);
	return higher->status != OP_OK || lower->status != OP_OK;
}

void lock_interrupt_saves(struct play *p)
{
	if (!fences_unissued_tokens(p)) {
		play_skip(p, NULL, "the server does not compare tokens that it has never issued");
		return;
	}
	const struct crash_sweep sweep = { .node = LOCK_SERVER, .reach = write_higher_token, .begin = begin_write,
		.verify = need_fence, .write = write_higher_token };
	crash_after_truncation(p, &sweep, sweep_crashes(p, &sweep));
}
