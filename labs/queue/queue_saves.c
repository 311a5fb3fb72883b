/* queue_saves.c - crashes the broker at each step of saving a published message. */
#include "parts/boundary_crashes.h"
#include "query.h"
#include "queue.h"
#include "stored_data.h"

enum { TIMEOUT_MS = 1000, RECEIVES_MAX = 3, FIRST_VALUE = 900000 };

static const struct op *begin_publish(struct play *p, int64_t)
{
	int64_t value = FIRST_VALUE + (int64_t)history_count(play_history(p));
	const char *body = play_text(p, "{\"type\":\"publish\",\"subject\":\"saves\",\"msg\":%lld}", (long long)value);
	struct op *op = play_send_body(p, -1, 0, slice_of(body), TIMEOUT_MS);
	op->value = value;
	return op;
}

static void publish(struct play *p, int64_t round)
{
	const struct op *op = begin_publish(p, round);
	play_wait(p, op);
	play_need_answer(p, op);
}

static bool was_delivered(struct play *p, const struct op *published)
{
	FOR_OPS(op, p, "receive")
		if (op->call_seq > published->call_seq && op->status == OP_OK &&
			json_get_int(play_answer(p, op), "msg", 0) == published->value)
			return true;
	return false;
}

static void need_published_messages(struct play *p, int64_t)
{
	const struct op *last = NULL;
	for (int i = 0; i < RECEIVES_MAX; i++)
		last = play_ask(p, 0, "{\"type\":\"receive\",\"name\":\"saves\",\"consumer\":\"w1\"}");
	FOR_OPS(op, p, "publish") {
		if (op->data || op->value < FIRST_VALUE || op->status != OP_OK || was_delivered(p, op))
			continue;
		const char *hint = hint_for_interrupted_save(p, 0, op->return_seq, last->call_seq);
		FAIL_OPS(p, OPS(op, last), .rule = "no lost messages", .kind = FINDING_SAFETY, .seen = say_answer(p, last),
			.expected = play_text(p, "the message %lld, which was confirmed before the restart", (long long)op->value),
			.hint = hint ? hint : "this message was published after a recovery. Does the broker still save each one?",
			.lesson_rule = RULE_DURABLE_SUBSCRIPTIONS,
			.subject = SUBJECT("message", play_text(p, "%lld", (long long)op->value), op->call_seq),
			.claims = { queue_claim(p, op, false), queue_claim(p, last, true) });
	}
}

void queue_play_interrupted_saves(struct play *p)
{
	const struct crash_sweep sweep = { .node = 0, .reach = publish, .begin = begin_publish,
		.verify = need_published_messages, .write = publish };
	play_need_answer(p, play_ask(p, 0,
		"{\"type\":\"subscribe\",\"name\":\"saves\",\"subject\":\"saves\",\"options\":{\"durable\":true}}"));
	crash_after_truncation(p, &sweep, sweep_crashes(p, &sweep));
}
