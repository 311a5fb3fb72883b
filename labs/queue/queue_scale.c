/* queue_scale.c - hundreds of messages in flight, consumers, deliveries and subscriptions, and a deadline of over a
 * minute. The lesson sets no limit on any of them. */
#include "queue.h"

enum { MANY = 300, MANY_DURABLE = 140 /* a broker may rewrite its whole file for each request */ };
enum { LONG_ACK_MS = 70000, SHORT_ACK_MS = 4000, LARGE_MESSAGE_BYTES = 5000 };

/* A node may name a timer after a subscription, and the name of a timer has at most 64 bytes. */
#define LONG_NAME "a-name-that-differs-only-at-its-end-"

static struct model_message *receive(struct model *m, struct model_subscription *from, const char *consumer)
{
	model_pass_deadlines(m);
	return model_receive(m, from, consumer);
}

static void drain(struct model *m, struct model_subscription *from)
{
	for (struct model_message *c; (c = receive(m, from, "last"));)
		if (from->is.ack_ms)
			model_answer(m, from, c, QUEUE_ACK);
}

static struct model_subscription *subscribe(struct model *m, size_t slot, struct queue_subscription wanted)
{
	m->subscription[slot].is.name = wanted.name;
	model_subscribe(m, &m->subscription[slot], wanted);
	return &m->subscription[slot];
}

static const char *large_message(struct play *p)
{
	return play_text(p, "\"%0*d\"", LARGE_MESSAGE_BYTES, 1);
}

/* One consumer takes all that its prefetch limit allows, and each further message goes to a new consumer. */
static void take_all(struct model *m, struct model_subscription *from)
{
	for (int i = 0; i <= from->is.prefetch; i++)
		receive(m, from, "greedy");
	for (size_t i = 0; i < from->messages && receive(m, from, play_text(m->p, "w%zu", i));)
		i++;
}

static void acknowledge_some(struct model *m, struct model_subscription *in)
{
	for (size_t i = 0; i < in->messages; i += 3) {
		model_pass_deadlines(m);
		if (in->message[i].deliveries)
			model_answer(m, in, &in->message[i], QUEUE_ACK);
	}
}

void queue_play_many_messages(struct play *p)
{
	bool durable = queue_features(p) >= QUEUE_DURABILITY, limited = queue_features(p) >= QUEUE_DEAD_LETTERS;
	int count = durable ? MANY_DURABLE : MANY, ack_ms = limited ? SHORT_ACK_MS : LONG_ACK_MS;
	struct model m = { .p = p, .remark = play_text(p, "This phase has %d messages and as many in flight, one of %d "
		"bytes. Is there a limit on a count, a size or a time?", count, LARGE_MESSAGE_BYTES) };
	play_note(p, "%d messages are in flight at once", count);
	struct model_subscription *work = subscribe(&m, 0, (struct queue_subscription){ .name = "bulk", .subject = "bulk",
		.ack_ms = ack_ms, .prefetch = count / 2, .max_deliveries = limited ? 2 : 0,
		.dead_letter = limited ? "bulk-dead" : NULL, .durable = durable });
	struct model_subscription *idle = subscribe(&m, 1, (struct queue_subscription){ .name = "bulk-idle",
		.subject = limited ? "bulk-dead" : "bulk", .durable = durable });
	for (int i = 1; i <= count; i++)
		model_publish(&m, "bulk", i == count ? large_message(p) : play_text(p, "%d", i));
	take_all(&m, work);
	acknowledge_some(&m, work);
	if (durable) {
		model_crash(&m, false);
	} else {
		play_for(p, ack_ms - SHORT_ACK_MS / 2);
		receive(&m, work, "early");
		play_for(p, SHORT_ACK_MS);
	}
	take_all(&m, work);
	if (limited)
		play_for(p, ack_ms);
	else
		for (size_t i = 0; i < work->messages && !m.undecided; i++)
			model_answer(&m, work, &work->message[i], QUEUE_ACK);
	drain(&m, work);
	if (durable)
		model_crash(&m, false);
	drain(&m, idle);
}

void queue_play_many_deliveries(struct play *p)
{
	struct model m = { .p = p, .remark = "Consumers have refused this message many times. Is the count exact, and is "
		"max_deliveries the only limit?" };
	play_note(p, "consumers refuse one message up to %d times", MANY);
	struct model_subscription *s = subscribe(&m, 0,
		(struct queue_subscription){ .name = "refused", .subject = "refused",
		.ack_ms = LONG_ACK_MS, .prefetch = 1,
		.max_deliveries = queue_features(p) >= QUEUE_DEAD_LETTERS ? MANY - 1 : 0 });
	model_publish(&m, "refused", "1");
	struct model_message *c;
	for (int i = 0; i < MANY && (c = receive(&m, s, "w1")); i++)
		model_answer(&m, s, c, QUEUE_NACK);
	drain(&m, s);
}

void queue_play_empty_dead_letters(struct play *p)
{
	static const char *const values[] = { "0", "false", "\"\"", "[]" };
	struct model m = { .p = p, .remark = "These messages are 0, false or empty. Does a dead letter keep any value?" };
	struct model_subscription *work = subscribe(&m, 0, (struct queue_subscription){ .name = "empty", .subject = "empty",
		.ack_ms = LONG_ACK_MS, .max_deliveries = 1, .dead_letter = "empty-dead" });
	struct model_subscription *dead = subscribe(&m, 1,
		(struct queue_subscription){ .name = "empty-dead", .subject = "empty-dead" });
	for (size_t i = 0; i < ARRAY_LEN(values); i++) {
		model_publish(&m, "empty", values[i]);
		struct model_message *c = receive(&m, work, "w1");
		if (c)
			model_answer(&m, work, c, QUEUE_NACK);
	}
	drain(&m, dead);
}

void queue_play_newest_acknowledged(struct play *p)
{
	enum { MESSAGES = 3 };
	struct model m = { .p = p, .remark = "The newest messages were acknowledged before the crash. Is the ID counter "
		"itself saved, or derived from the messages that remain?" };
	struct model_subscription *s = subscribe(&m, 0, (struct queue_subscription){ .name = "newest", .subject = "newest",
		.ack_ms = SHORT_ACK_MS, .durable = true });
	for (int i = 0; i < MESSAGES; i++) {
		model_publish(&m, "newest", play_text(p, "%d", i));
		struct model_message *c = receive(&m, s, "w1");
		if (c && i > 0)
			model_answer(&m, s, c, QUEUE_ACK);
	}
	model_crash(&m, false);
	model_publish(&m, "newest", play_text(p, "%d", MESSAGES));
	drain(&m, s);
}

/* One model has too few subscriptions, so these are checked here. */
void queue_play_many_subscriptions(struct play *p)
{
	bool durable = queue_features(p) >= QUEUE_DURABILITY;
	int count = durable ? MANY_DURABLE : MANY;
	play_note(p, "%d subscriptions get one message", count);
	for (int i = 0; i < count; i++)
		play_need_answer(p,
			play_ask(p, 0, "{\"type\":\"subscribe\",\"name\":\"" LONG_NAME "%d\",\"subject\":\"all\"%s}", i,
			durable ? ",\"options\":{\"durable\":true}" : ""));
	const struct op *publish = play_ask(p, 0, "{\"type\":\"publish\",\"subject\":\"all\",\"msg\":7}");
	play_need_answer(p, publish);
	if (durable) {
		play_kill(p, 0);
		play_start(p, 0);
	}
	for (int i = 0; i < count; i++) {
		const struct op *op = play_ask(p, 0,
			"{\"type\":\"receive\",\"name\":\"" LONG_NAME "%d\",\"consumer\":\"w1\"}", i);
		if (op->status != OP_OK || json_get_int(play_answer(p, op), "msg", 0) != 7)
			FAIL_OPS(p, OPS(publish, op), .rule = "no lost messages", .kind = FINDING_SAFETY, .seen = say_answer(p, op),
				.expected = play_text(p, "the message 7 in number %d of the %d subscriptions to \"all\"%s",
					i + 1, count,
					durable ? ", after a restart" : ""),
				.hint = "is there a limit on the number of subscriptions, or on the length of a name? These names "
					"differ only after 36 characters",
				.lesson_rule = durable ? RULE_DURABLE_SUBSCRIPTIONS : RULE_ROUTING,
				.subject = SUBJECT("message", "7", publish->call_seq),
				.claims = { queue_claim(p, publish, false), queue_claim(p, op, true) });
	}
}
