/* kafka_producers.c - more producers, keys and concurrent sends than a fixed-size table would hold. The keys are not
 * numbers, so the log's checker ignores them. Many of the names are prefixes of others. */
#include "kafka.h"
#include "scene.h"

enum { WAVE = 33, PRODUCERS = 8 * WAVE, IDLE_MS = 65000 };

/* Two producers share each key. */
static const char *key_of(struct play *p, int producer)
{
	return play_text(p, "sensor-%d", producer / 2);
}

/* The message is the producer's number. */
static const char *send_body(struct play *p, int producer, int64_t seq)
{
	return play_text(p, "{\"type\":\"send\",\"key\":\"%s\",\"msg\":%d,\"producer\":\"device-%d\",\"seq\":%lld}",
		key_of(p, producer), producer, producer, (long long)seq);
}

static const struct op *attempt(struct play *p, int node, const char *body)
{
	return play_send_body(p, -1, node % play_nodes(p), slice_of(body), KAFKA_ATTEMPT_MS);
}

/* Retries the attempt until it is acknowledged. */
static const struct op *finish(struct play *p, const struct op *op, const char *body)
{
	int64_t deadline_ns = play_now(p) + KAFKA_RECOVERY_MS * NS_PER_MS;
	for (play_wait(p, op); op->status != OP_OK; play_wait(p, op)) {
		if (play_now(p) > deadline_ns)
			FAIL_OPS(p, OPS(op), .rule = "without faults, a send succeeds", .kind = FINDING_LIVENESS,
				.expected = play_text(p, "send_ok for %s within 5 s", body),
				.seen = play_text(p, "%s; %s", say_answer(p, op), isr_describe(p)),
				.hint = "this phase has hundreds of producers and keys, and one seq beyond 32 bits. What did the "
					"broker do with this request? Does a table have a fixed size? Are names and numbers compared "
					"whole?", .lesson_rule = RULE_AVAILABILITY);
		play_for(p, 100);
		op = attempt(p, op->node + 1, body);
	}
	need_keys(p, op);
	return op;
}

static const struct op *send_and_wait(struct play *p, int producer, int64_t seq)
{
	const char *body = send_body(p, producer, seq);
	return finish(p, attempt(p, producer, body), body);
}

static int64_t offset_of(struct play *p, const struct op *send)
{
	return json_get_int(play_answer(p, send), "offset", 0);
}

static void need_same_offset(struct play *p, const struct op *first, int producer, const char *hint)
{
	const struct op *retry = send_and_wait(p, producer, 1);
	if (offset_of(p, retry) != offset_of(p, first))
		FAIL_OPS(p, OPS(first, retry), .rule = "no duplicates", .kind = FINDING_SAFETY,
			.expected = play_text(p, "the original offset %lld for a retry of the latest seq of device-%d",
				(long long)offset_of(p, first), producer), .seen = say_answer(p, retry), .hint = hint,
			.lesson_rule = RULE_IDEMPOTENCE,
			.subject = SUBJECT("producer", play_text(p, "device-%d", producer), first->call_seq),
			.claims = { CLAIM(first->return_seq, play_text(p, "put seq 1 at %lld", (long long)offset_of(p, first))),
				CLAIM_WRONG(retry->return_seq, play_text(p, "put seq 1 at %lld", (long long)offset_of(p, retry))) });
}

/* In its lower 32 bits, the new seq equals the old one. */
static void need_wide_seq(struct play *p, const struct op *first, int producer)
{
	const struct op *next = send_and_wait(p, producer, (INT64_C(1) << 32) + 1);
	if (offset_of(p, next) <= offset_of(p, first))
		FAIL_OPS(p, OPS(first, next), .rule = "monotonic offsets", .kind = FINDING_SAFETY,
			.expected = "a new offset for a higher seq", .seen = say_answer(p, next),
			.hint = "this seq exceeds 32 bits. Is it stored and compared whole?",
			.lesson_rule = RULE_REAL_TIME_ORDER);
}

void need_many_producers(struct play *p)
{
	const struct op *sends[PRODUCERS];
	play_note(p, "%d producers send a message each, %d at a time", PRODUCERS, WAVE);
	for (int first = 0; first < PRODUCERS; first += WAVE) {
		for (int i = first; i < first + WAVE; i++)
			sends[i] = attempt(p, first / WAVE, send_body(p, i, 1));
		for (int i = first; i < first + WAVE; i++)
			sends[i] = finish(p, sends[i], send_body(p, i, 1));
	}
	for (int i = 0; i < WAVE; i++)
		need_same_offset(p, sends[i], i, "hundreds of other producers have sent since. Does the table keep them all?");
	scene_kill(p, scene_all(p));
	scene_start(p, scene_all(p));
	play_for(p, IDLE_MS);
	need_wide_seq(p, sends[PRODUCERS - 1], PRODUCERS - 1);
	for (int i = 0; i < PRODUCERS; i += WAVE)
		need_same_offset(p, sends[i], i, "all brokers have restarted, and the producer was silent for a minute. Is the "
			"whole table rebuilt from the log? Do its entries expire?");
	for (int i = 0; i < PRODUCERS; i++)
		need_polled(p, i % play_nodes(p), sends[i], key_of(p, i), play_text(p, "%d", i), "this phase has hundreds of "
			"producers and keys, and then a restart. What became of this message? Are their names compared whole? Is "
			"the whole log loaded?");
}
