/* queue.c - a message broker on one node. The grader plays the publishers and the consumers, which may crash, refuse a
 * message or answer late. A test's script names its subscriptions. The rules are in queue_rules.c. */
#include "canon.h"
#include "day.h"
#include "live_setup.h"
#include "parts/elective_pictures.h"
#include "phase.h"
#include "query.h"
#include "queue.h"
#include "swarm.h"
#include "validation.h"

static const struct call calls[] = {
	{ "subscribe {name:text subject:text options?:{any}}", "subscribe_ok {}",
		"creates a subscription, unless one has that name", NULL, CALL_WRITES },
	{ "publish {subject:text msg:any}", "publish_ok {}", "adds the message to each matching subscription", NULL,
		CALL_WRITES },
	{ "receive {name:text consumer:text}", "receive_ok {id?:int msg?:any}",
		"delivers one message, or leaves out both fields", "20: no such subscription", CALL_WRITES },
	{ "ack {name:text id:int}", "ack_ok {}", "removes the message, if it is still there", "20: no such subscription",
		CALL_WRITES, .example = "id=$id" },
	{ "nack {name:text id:int}", "nack_ok {}", "ends the message's delivery, if it is in flight",
		"20: no such subscription", CALL_WRITES, .example = "id=$id" },
	{ "unsubscribe {name:text}", "unsubscribe_ok {}", "removes the subscription and its messages, if it exists", NULL,
		CALL_WRITES | CALL_PRIVATE, .example = "name=failed" },
	{ 0 },
};

enum { ACK_MS = 300, BACKLOG = 150, LONG_BACKLOG = 1100, SESSION_REQUESTS = 200, STORM_SESSION_REQUESTS = 100,
	REPLY_MS = 5000 };

static const struct queue_subscription catalogue[] = {
	{ .name = "jobs", .subject = "jobs" },
	{ .name = "audit", .subject = "jobs" },
	{ .name = "mail", .subject = "mail" },
	{ .name = "tasks", .subject = "jobs", .ack_ms = ACK_MS },
	{ .name = "workers", .subject = "jobs", .ack_ms = ACK_MS, .prefetch = 2 },
	{ .name = "slow", .subject = "jobs", .ack_ms = ACK_MS, .prefetch = 1 },
	{ .name = "fragile", .subject = "jobs", .ack_ms = ACK_MS / 2, .max_deliveries = 2, .dead_letter = "dead.fragile" },
	{ .name = "failed", .subject = "dead.fragile" },
	{ .name = "all-orders", .subject = "orders.>" },
	{ .name = "one-token", .subject = "orders.*" },
	{ .name = "europe", .subject = "*.eu.*", .ack_ms = ACK_MS },
	{ .name = "paid", .subject = "orders.*.paid" },
	{ .name = "bare", .subject = "orders" },
	{ .name = "metrics", .subject = "orders.*", .durable = true },
	{ .name = "billing", .subject = "orders.>", .ack_ms = ACK_MS, .prefetch = 2, .durable = true },
	{ .name = "shipping", .subject = "orders.new", .ack_ms = ACK_MS / 2, .max_deliveries = 2,
		.dead_letter = "dead.shipping", .durable = true },
	{ .name = "returns", .subject = "dead.shipping", .durable = true },
	{ .name = "nobody", .subject = "jobs" }, /* never created */
};

static const char *const plain_subjects[] = { "jobs", "jobs", "mail" };
static const char *const dotted_subjects[] = { "orders.new", "orders.eu.paid", "orders.new", "orders",
	"orders.us.paid", "logs.eu.error", "orders2.new", "orders.eu.paid.twice" };

/* --- clients --- */

struct clients {
	const struct queue_subscription *subscription[QUEUE_SUBSCRIPTIONS_MAX];
	const struct op *created[QUEUE_SUBSCRIPTIONS_MAX]; /* of those that the workload adds after the `fixed` ones */
	size_t subscriptions, fixed, values;
	const char *const *subjects;
	size_t subjects_n;
};

static const struct queue_subscription *named(struct slice name)
{
	const struct queue_subscription *s = catalogue;
	while (!slice_is(name, s->name))
		s++;
	return s;
}

static bool in_part(const struct play *p, const char *id)
{
	return strcmp(play_test(p)->part->id, id) == 0;
}

void queue_print_subscribe(struct buf *body, const struct queue_subscription *s)
{
	buf_printf(body, ",\"subject\":\"%s\"", s->subject);
	if (!s->ack_ms && !s->durable && !s->prefetch && !s->max_deliveries && !s->dead_letter)
		return;
	buf_printf(body, ",\"options\":{\"durable\":%s", s->durable ? "true" : "false");
	if (s->ack_ms)
		buf_printf(body, ",\"ack_ms\":%d", s->ack_ms);
	if (s->prefetch)
		buf_printf(body, ",\"prefetch\":%d", s->prefetch);
	if (s->max_deliveries)
		buf_printf(body, ",\"max_deliveries\":%d", s->max_deliveries);
	if (s->dead_letter)
		buf_printf(body, ",\"dead_letter\":\"%s\"", s->dead_letter);
	buf_char(body, '}');
}

/* Writes the request's body, and returns its record for op->data. */
static struct queue_request *print_request(struct play *p, struct queue_request q, struct buf *body)
{
	static const char *const types[] = { "publish", "receive", "subscribe", "unsubscribe", "ack", "nack" };
	struct clients *c = play_data(p);
	buf_printf(body, "{\"type\":\"%s\"", types[q.kind]);
	if (q.subscription)
		buf_printf(body, ",\"name\":\"%s\"", q.subscription->name);
	if (!q.delivery)
		q.value = q.kind == QUEUE_PUBLISH ? QUEUE_FIRST_VALUE + (int64_t)c->values++ : QUEUE_NOTHING;
	if (q.kind == QUEUE_PUBLISH)
		buf_printf(body, ",\"subject\":\"%s\",\"msg\":%lld", q.subject, (long long)q.value);
	else if (q.kind == QUEUE_RECEIVE)
		buf_printf(body, ",\"consumer\":\"w%d\"", q.consumer);
	else if (q.kind == QUEUE_SUBSCRIBE && q.subscription)
		queue_print_subscribe(body, q.subscription);
	else if (q.delivery)
		buf_printf(body, ",\"id\":%lld", (long long)q.id);
	buf_char(body, '}');
	return memcpy(arena_alloc(play_arena(p), sizeof q), &q, sizeof q);
}

static struct queue_request answer_to(const struct op *delivery, enum queue_kind kind)
{
	struct queue_request q = *(const struct queue_request *)delivery->data;
	q.kind = kind;
	q.delivery = delivery;
	return q;
}

/* Returns whether the reply delivered a message. A value that nobody published is recorded as 0. */
static bool read_delivery(struct play *p, const struct op *op)
{
	struct queue_request *q = op->data;
	const json_t *reply = q->kind == QUEUE_RECEIVE ? play_answer(p, op) : NULL;
	bool has_id = json_whole(json_get(reply, "id"), &q->id);
	if (!has_id && (!json_get(reply, "msg") || json_is_null(json_get(reply, "msg"))))
		return false;
	q->value = has_id ? json_get_int(reply, "msg", 0) : 0;
	q->value = q->value < 0 ? 0 : q->value;
	return true;
}

static const struct op *ask(struct play *p, struct queue_request q)
{
	struct buf body = BUF_EMPTY;
	struct queue_request *record = print_request(p, q, &body);
	struct op *op = play_send(p, 0, "%s", buf_cstr(&body));
	buf_done(&body);
	op->data = record;
	play_wait(p, op);
	if (q.kind == QUEUE_PUBLISH && op->status != OP_OK && in_part(p, "subject") && !play_test(p)->day.clients)
		FAIL_OPS(p, OPS(op), .rule = "a slow subscriber blocks nobody else", .expected = "publish_ok",
			.seen = say_answer(p, op), .kind = FINDING_LIVENESS,
			.hint = "does publish wait for a subscription with a long backlog? Each must grow on its own",
			.lesson_rule = RULE_BACKLOGS);
	if (op->status != OP_FAILED || op->code != ERROR_NO_KEY || !q.subscription || q.kind == QUEUE_SUBSCRIBE ||
		q.kind == QUEUE_UNSUBSCRIBE)
		play_need_answer(p, op);
	need_keys(p, op);
	read_delivery(p, op);
	return op;
}

static const struct op *receive(struct play *p, const struct queue_subscription *s, int consumer)
{
	return ask(p, (struct queue_request){ .kind = QUEUE_RECEIVE, .subscription = s, .consumer = consumer });
}

/* Answers a delivery if there was one, and says so. */
static bool settle(struct play *p, const struct op *delivery, enum queue_kind kind)
{
	const struct queue_request *q = delivery->data;
	if (q->value != QUEUE_NOTHING && q->subscription->ack_ms)
		ask(p, answer_to(delivery, kind));
	return q->value != QUEUE_NOTHING;
}

static void publish(struct play *p, const char *subject)
{
	ask(p, (struct queue_request){ .kind = QUEUE_PUBLISH, .subject = subject });
}

static void begin(struct play *p)
{
	struct clients *c = arena_zero(play_arena(p), sizeof *c);
	play_set_data(p, c);
	day_set_reply_limit(p, REPLY_MS);
	for (const char *at = play_test(p)->script; *at; at += strspn(at, " ")) {
		struct slice name = { at, strcspn(at, " ") };
		c->subscription[c->subscriptions++] = named(name);
		ask(p, (struct queue_request){ .kind = QUEUE_SUBSCRIBE, .subscription = named(name) });
		at += name.n;
	}
	c->fixed = c->subscriptions;
	bool dotted = strncmp(c->subscription[0]->subject, "orders", strlen("orders")) == 0;
	c->subjects = dotted ? dotted_subjects : plain_subjects;
	c->subjects_n = dotted ? ARRAY_LEN(dotted_subjects) : ARRAY_LEN(plain_subjects);
	c->subjects_n = (size_t)swarm_range(p, "subjects", 1, (int64_t)c->subjects_n, (int64_t)c->subjects_n);
}

/* --- the workload --- */

/* What a consumer does with a message, and after how long. */
static const struct reaction {
	enum queue_kind kind;
	int64_t after_ms; /* -1: it crashes */
} reactions[] = {
	{ QUEUE_ACK, 0 }, { QUEUE_ACK, 0 }, { QUEUE_ACK, 0 }, { QUEUE_ACK, 30 }, { QUEUE_ACK, ACK_MS + 50 },
	{ QUEUE_NACK, 0 }, { QUEUE_NACK, 30 }, { QUEUE_ACK, -1 }, { QUEUE_ACK, -1 },
};

/* A new subscription in the last part; otherwise one more consumer that joins an existing one. */
static const struct queue_subscription *next_subscription(struct play *p, const struct op *op, uint64_t draw)
{
	struct clients *c = play_data(p);
	if (!in_part(p, "durable") || c->subscriptions == QUEUE_SUBSCRIPTIONS_MAX || draw % 3 == 0)
		return c->subscription[draw / 3 % c->fixed];
	struct queue_subscription *s = arena_zero(play_arena(p), sizeof *s);
	*s = (struct queue_subscription){ .name = play_text(p, "extra%zu", c->subscriptions), .subject = "orders.>",
		.ack_ms = draw / 3 % 2 ? ACK_MS : 0, .durable = draw % 3 == 1 };
	c->created[c->subscriptions] = op;
	return c->subscription[c->subscriptions++] = s;
}

/* op->extra is the reaction. */
static void next(struct play *p, struct op *op, struct rng *rng, struct buf *body, void *)
{
	struct clients *c = play_data(p);
	const unsigned weights[] = { [QUEUE_PUBLISH] = 10, [QUEUE_RECEIVE] = 24, [QUEUE_SUBSCRIBE] = 2,
		[QUEUE_UNSUBSCRIBE] = in_part(p, "durable") };
	if (op->before) {
		op->data = print_request(p, answer_to(op->before, reactions[op->before->extra].kind), body);
		return;
	}
	struct queue_request q = { .kind = (enum queue_kind)swarm_operation(p, rng, weights, (int)ARRAY_LEN(weights)),
		.consumer = 1 + (int)rng_below(rng, 3) };
	uint64_t draw = rng_next(rng);
	size_t extras = c->subscriptions - c->fixed, extra = extras ? c->fixed + draw / 4 % extras : 0;
	op->extra = (int64_t)rng_below(rng, ARRAY_LEN(reactions));
	if (q.kind == QUEUE_UNSUBSCRIBE && (!extra || c->created[extra]->status != OP_OK))
		q.kind = QUEUE_RECEIVE;
	if (q.kind == QUEUE_PUBLISH)
		q.subject = c->subjects[draw % c->subjects_n];
	else if (q.kind == QUEUE_SUBSCRIBE)
		q.subscription = next_subscription(p, op, draw);
	else
		q.subscription = c->subscription[q.kind == QUEUE_UNSUBSCRIBE || (extra && draw % 4 == 0) ? extra :
			draw / 4 % c->fixed];
	op->data = print_request(p, q, body);
}

static int64_t again(struct play *p, struct op *op, void *)
{
	const struct queue_request *q = op->data;
	return read_delivery(p, op) && q->subscription->ack_ms ? reactions[op->extra].after_ms : -1;
}

static void wait_for_deadlines(struct play *p)
{
	play_for(p, ACK_MS + queue_slack_ms(p) + 10);
}

/* A deadline must pass even if an earlier one is cancelled and no request follows. The subscription is empty.
 * Returns the redelivery. */
static const struct op *outlast_earlier_deadline(struct play *p, const struct queue_subscription *s)
{
	publish(p, s->subject);
	publish(p, s->subject);
	const struct op *first = receive(p, s, 1);
	play_for(p, ACK_MS / 3);
	receive(p, s, 2);
	settle(p, first, QUEUE_ACK);
	wait_for_deadlines(p);
	return receive(p, s, 3);
}

/* The ack finds its message ready again. In the workload, another consumer has usually taken it by then. */
static void acknowledge_late(struct play *p)
{
	const struct clients *c = play_data(p);
	const struct op *delivery = outlast_earlier_deadline(p, c->subscription[0]);
	wait_for_deadlines(p);
	settle(p, delivery, QUEUE_ACK);
	receive(p, ((const struct queue_request *)delivery->data)->subscription, 1);
}

static const struct op *demand(struct play *p, const char *body)
{
	const struct op *op = play_ask(p, 0, "%s", body);
	play_need_answer(p, op);
	return op;
}

/* max_deliveries also works without dead_letter. The rules do not see this subscription. */
static void drop_without_dead_letter(struct play *p)
{
	static const char receive_tweet[] = "{\"type\":\"receive\",\"name\":\"tweets\",\"consumer\":\"w1\"}";
	demand(p, "{\"type\":\"subscribe\",\"name\":\"tweets\",\"subject\":\"tweets\","
		"\"options\":{\"ack_ms\":60000,\"max_deliveries\":1}}");
	demand(p, "{\"type\":\"publish\",\"subject\":\"tweets\",\"msg\":1}");
	const struct op *first = demand(p, receive_tweet);
	int64_t id;
	bool delivered = json_whole(json_get(play_answer(p, first), "id"), &id);
	if (delivered)
		demand(p, play_text(p, "{\"type\":\"nack\",\"name\":\"tweets\",\"id\":%lld}", (long long)id));
	const struct op *last = delivered ? demand(p, receive_tweet) : first;
	if (!delivered || json_whole(json_get(play_answer(p, last), "id"), &id))
		FAIL_OPS(p, OPS(last), .rule = "max_deliveries limits the deliveries of a message", .kind = FINDING_OTHER,
			.expected = "exactly one delivery from \"tweets\", whose max_deliveries is 1",
			.seen = play_text(p, "%s, %s", say_answer(p, last),
				delivered ? "after a nack" : "although a message was ready"),
			.hint = "this subscription has no dead_letter. Does the limit still apply?",
			.lesson_rule = RULE_DELIVERY_LIMIT, .subject = SUBJECT("message", "1", 0),
			.claims = { CLAIM(first != last ? first->return_seq : 0, "delivered it"),
				CLAIM_WRONG(last->return_seq, delivered ? "delivered it again" : "delivered nothing") });
}

/* When every deadline has passed, a new consumer empties each subscription. */
static void drain(struct play *p)
{
	const struct clients *c = play_data(p);
	publish(p, c->subjects[0]);
	wait_for_deadlines(p);
	play_note(p, "a new consumer empties every subscription");
	for (size_t i = 0; i < c->subscriptions; i++)
		for (size_t n = 0; n <= c->values && settle(p, receive(p, c->subscription[i], 9), QUEUE_ACK);)
			n++;
}

static void judge(struct play *p)
{
	const struct clients *c = play_data(p);
	play_measure(p, "deliveries checked", (double)need_queue_rules(p, c->values), "", NULL);
	need_odd_refused(p);
}

/* --- scripted tests --- */

/* Messages need not be distinct, or numbers. The rules do not see this subscription. */
static void deliver_any_values(struct play *p)
{
	static const char *const values[] = { "\"yes\"", "\"yes\"", "0", "false", "{\"a\":[1,\"\\n\"]}" };
	play_need_answer(p, play_ask(p, 0, "{\"type\":\"subscribe\",\"name\":\"votes\",\"subject\":\"votes\"}"));
	for (size_t i = 0; i < ARRAY_LEN(values); i++)
		play_need_answer(p, play_ask(p, 0, "{\"type\":\"publish\",\"subject\":\"votes\",\"msg\":%s}", values[i]));
	for (size_t i = 0; i < ARRAY_LEN(values); i++) {
		const struct op *op = play_ask(p, 0, "{\"type\":\"receive\",\"name\":\"votes\",\"consumer\":\"w1\"}");
		play_need_answer(p, op);
		struct slice got = json_member(op->answer, "msg");
		if (!got.s || !json_same(got, slice_of(values[i])))
			FAIL_OPS(p, OPS(op), .rule = "each message is delivered unchanged, in order", .kind = FINDING_SAFETY,
				.expected = play_text(p, "message %zu of \"votes\", which is %s", i + 1, values[i]),
				.seen = say_answer(p, op), .hint = "do you keep equal messages apart, and deliver 0 and false too?",
				.lesson_rule = RULE_INTEGRITY, .subject = SUBJECT("message", values[i], 0),
				.claims = { queue_claim(p, op, true) });
	}
}

/* `cause` must have left the subscription with this message at its head, or empty if `message` is NULL. */
static void need_unchanged_by(struct play *p, const struct op *cause, const char *name, const char *message,
	struct finding f)
{
	const struct op *op = play_ask(p, 0, "{\"type\":\"receive\",\"name\":\"%s\",\"consumer\":\"w1\"}", name);
	int64_t id;
	bool delivered = op->status == OP_OK && json_whole(json_get(play_answer(p, op), "id"), &id);
	struct slice got = json_member(op->answer, "msg");
	if (message ? delivered && got.s && json_same(got, slice_of(message)) : op->status == OP_OK && !delivered)
		return;
	f.expected = play_text(p, "%s from \"%s\", as without %s", message ? message : "nothing", name,
		play_quote(p, cause->request));
	f.seen = say_answer(p, op);
	f.subject = (struct finding_subject)SUBJECT("subscription", name, 0);
	f.claims[0] = queue_claim(p, cause, false);
	f.claims[1] = queue_claim(p, op, true);
	play_fail_ops(p, OPS(cause, op), f);
}

/* The rules do not see this subscription. */
static void subscribe_again(struct play *p)
{
	const struct finding f = { .rule = "a second subscribe changes nothing", .kind = FINDING_SAFETY,
		.hint = "does subscribe keep the subject and the queue of a subscription that exists?",
		.lesson_rule = RULE_SHARED_SUBSCRIPTIONS };
	demand(p, "{\"type\":\"subscribe\",\"name\":\"shared\",\"subject\":\"old\"}");
	demand(p, "{\"type\":\"publish\",\"subject\":\"old\",\"msg\":1}");
	const struct op *second = demand(p, "{\"type\":\"subscribe\",\"name\":\"shared\",\"subject\":\"new\"}");
	demand(p, "{\"type\":\"publish\",\"subject\":\"new\",\"msg\":2}");
	demand(p, "{\"type\":\"publish\",\"subject\":\"old\",\"msg\":3}");
	need_unchanged_by(p, second, "shared", "1", f);
	need_unchanged_by(p, second, "shared", "3", f);
}

static const struct op *demand_rejection(struct play *p, const char *body)
{
	need_rejected(p, 0, (const char *const[]){ body, NULL });
	return history_at(play_history(p), history_count(play_history(p)) - 1);
}

/* The workload's malformed requests name no subscription that exists, so their effect would not show. */
static void aim_malformed_requests(struct play *p)
{
	const struct finding f = { .rule = "input validation: a rejected request has no effect", .kind = FINDING_SAFETY,
		.hint = "does the handler return after it has replied with the error, and before it changes anything?",
		.lesson_rule = RULE_VALIDATION };
	demand(p, "{\"type\":\"subscribe\",\"name\":\"aimed\",\"subject\":\"aimed\"}");
	need_unchanged_by(p, demand_rejection(p, "{\"type\":\"publish\",\"subject\":\"aimed\"}"), "aimed", NULL, f);
	demand(p, "{\"type\":\"publish\",\"subject\":\"aimed\",\"msg\":1}");
	need_unchanged_by(p, demand_rejection(p, "{\"type\":\"receive\",\"name\":\"aimed\"}"), "aimed", "1", f);
	const struct op *rejected = demand_rejection(p, "{\"type\":\"subscribe\",\"name\":\"late\",\"subject\":7}");
	demand(p, "{\"type\":\"subscribe\",\"name\":\"late\",\"subject\":\"late\"}");
	demand(p, "{\"type\":\"publish\",\"subject\":\"late\",\"msg\":2}");
	need_unchanged_by(p, rejected, "late", "2", f);
}

static void first_in_first_out(struct play *p)
{
	begin(p);
	for (int round = 1; round <= 3; round++) {
		for (int i = 0; i < round; i++)
			publish(p, "jobs");
		for (int i = 0; i <= round; i++)
			receive(p, named(SLICE("jobs")), 1);
	}
	receive(p, named(SLICE("nobody")), 1);
	drain(p);
	judge(p);
}

/* The rules would take too long on so many messages, so they do not see this subscription. */
static void keep_long_backlog(struct play *p)
{
	demand(p, "{\"type\":\"subscribe\",\"name\":\"archive\",\"subject\":\"events\"}");
	for (int i = 1; i <= LONG_BACKLOG; i++)
		demand(p, play_text(p, "{\"type\":\"publish\",\"subject\":\"events\",\"msg\":%d}", i));
	for (int i = 1; i <= LONG_BACKLOG; i++) {
		const struct op *op = demand(p, "{\"type\":\"receive\",\"name\":\"archive\",\"consumer\":\"w1\"}");
		if (json_get_int(play_answer(p, op), "msg", 0) != i)
			FAIL_OPS(p, OPS(op), .rule = "each message is delivered unchanged, in order", .kind = FINDING_SAFETY,
				.seen = say_answer(p, op),
				.expected = play_text(p, "message %d of the %d that were published for \"archive\"", i, LONG_BACKLOG),
				.hint = "does a queue have a fixed capacity? A backlog must grow as far as it has to",
				.lesson_rule = RULE_BACKLOGS, .subject = SUBJECT("message", play_text(p, "%d", i), 0),
				.claims = { queue_claim(p, op, true) });
	}
}

/* One consumer of "slow" takes a message and stalls, while the backlog behind it grows. */
static void stall_one_subscriber(struct play *p)
{
	const struct queue_subscription *slow = named(SLICE("slow"));
	begin(p);
	for (int i = 0; i < BACKLOG; i++) {
		publish(p, "jobs");
		if (i % 50 == 0)
			receive(p, slow, 1);
		if (i % 50 == 1)
			settle(p, receive(p, slow, 2), QUEUE_ACK);
		settle(p, receive(p, named(SLICE("workers")), 1), QUEUE_ACK);
	}
	drain(p);
	judge(p);
}

/* Checks first, so that a failed run ends early and has few crashes to explain. */
static void crash(struct play *p)
{
	need_queue_rules(p, ((const struct clients *)play_data(p))->values);
	play_kill(p, 0);
	play_start(p, 0);
}

/* The broker crashes right after each reply that changed something. No consumer of "shipping" ever answers. */
static void crash_after_each_reply(struct play *p)
{
	begin(p);
	const struct clients *c = play_data(p);
	crash(p);
	for (int round = 0; round < 4; round++) {
		if (round % 3 == 0) {
			publish(p, "orders.new");
			crash(p);
		}
		for (size_t i = 0; i < c->fixed; i++) {
			const struct op *op = receive(p, c->subscription[i], 1);
			if (((const struct queue_request *)op->data)->value == QUEUE_NOTHING)
				continue;
			if (round == 1 && c->subscription[i]->prefetch)
				settle(p, op, QUEUE_ACK);
			crash(p);
		}
		wait_for_deadlines(p);
	}
	drain(p);
	judge(p);
}

static void change_subscriptions(struct play *p)
{
	static const struct queue_subscription late = { .name = "late", .subject = "orders.>", .durable = true };
	const struct queue_subscription *removed = named(SLICE("metrics"));
	begin(p);
	publish(p, "orders.new");
	ask(p, (struct queue_request){ .kind = QUEUE_SUBSCRIBE, .subscription = &late });
	publish(p, "orders.new");
	for (int i = 0; i < 2; i++) {
		ask(p, (struct queue_request){ .kind = QUEUE_UNSUBSCRIBE, .subscription = removed });
		receive(p, removed, 1);
	}
	crash(p);
	ask(p, (struct queue_request){ .kind = QUEUE_SUBSCRIBE, .subscription = &late });
	receive(p, &late, 1);
	drain(p);
	judge(p);
}

static void play_session(struct play *p)
{
	queue_play_session(p, SESSION_REQUESTS);
}

static void play_short_session(struct play *p)
{
	queue_play_session(p, STORM_SESSION_REQUESTS);
}

#define PART(word, says) { .id = (word), .title = (says), .begin = begin, .next = next, .again = again, \
	.settle_ms = 1, .judge = judge }
static const struct part once = PART("once", "at-most-once delivery"), ack = PART("ack", "at-least-once delivery"),
	dead = PART("dead", "dead letters"), subject = PART("subject", "subjects and independent subscribers"),
	durable = PART("durable", "durable subscriptions");

#define BROKER(in, subscriptions) .part = &(in), .nodes = 1, .script = (subscriptions), .limit_ms = 600000
#define BUSY .day = { .clients = 8, .rate = 150, .count = 300, .answered = 100 }
#define DURABLE "metrics billing shipping returns"
#define BROKER_FAULTS .swarm.without = (SWARM_ALL & ~(SWARM_PAUSE | SWARM_CRASH))
#define DRAIN { "drain", "a new consumer empties each subscription", .play = drain, .slot = BEFORE_JUDGE }
#define LATE_ACK { "late-ack", "deadlines pass in silence, and an ack follows", .play = acknowledge_late, \
	.slot = BEFORE_JUDGE }
#define RANDOM(at) { "random", "one client sends random requests to new subscriptions", .play = play_session, \
	.slot = (at) }

static const struct test variants[] = {
	{ .id = "one-client", .title = "one client sends random requests, between crashes", BROKER(durable, ""),
		BROKER_FAULTS, .play = play_short_session },
	{ 0 },
};

static const struct test tests[] = {
	{ .id = "once-fifo", .title = "one consumer gets each message, in order", .points = 10, BROKER(once, "jobs"),
		.phases = PHASES(
			{ "order", "one consumer reads, also from an unknown subscription", .play = first_in_first_out },
			RANDOM(IN_SEQUENCE),
			{ "values", "messages are equal, or of other JSON types", .play = deliver_any_values }) },
	{ .id = "once-group", .title = "consumers share a subscription", .points = 10, BROKER(once, "jobs audit mail"),
		.day = { .clients = 8, .count = 200, .answered = 100 },
		.phases = PHASES(
			{ "clients", "eight clients share three subscriptions", .play = day_play },
			DRAIN,
			{ "again", "a second subscribe names another subject", .play = subscribe_again, .slot = AFTER_JUDGE },
			RANDOM(AFTER_JUDGE),
			{ "many", "300 subscriptions get one message",
				.play = queue_play_many_subscriptions, .slot = AFTER_JUDGE, .needs = EXACT_TIME }) },
	{ .id = "ack-redeliver", .title = "consumers crash, refuse and answer late", .points = 14, BROKER(ack, "tasks"),
		BUSY,
		.phases = PHASES(
			{ "clients", "consumers acknowledge, refuse, answer late or crash", .play = day_play },
			DRAIN, LATE_ACK, RANDOM(AFTER_JUDGE),
			{ "refused", "one message is refused 300 times",
				.play = queue_play_many_deliveries, .slot = AFTER_JUDGE, .needs = EXACT_TIME }) },
	{ .id = "ack-prefetch", .title = "a consumer stays within its prefetch limit", .points = 8,
		BROKER(ack, "workers"), BUSY,
		.phases = PHASES(
			{ "clients", "unreliable consumers have a prefetch limit of two", .play = day_play },
			DRAIN, LATE_ACK, RANDOM(AFTER_JUDGE),
			{ "many", "300 messages, a limit of 150, and a deadline of 70 s",
				.play = queue_play_many_messages, .slot = AFTER_JUDGE, .needs = EXACT_TIME }) },
	{ .id = "dead-letter", .title = "a message fails in all its deliveries", .points = 12,
		BROKER(dead, "fragile failed"), BUSY,
		.phases = PHASES(
			{ "clients", "unreliable consumers get each message up to twice", .play = day_play },
			DRAIN,
			{ "dropped", "a subscription has a limit, but no dead letters",
				.play = drop_without_dead_letter, .slot = AFTER_JUDGE },
			RANDOM(AFTER_JUDGE),
			{ "refused", "one message has 299 deliveries",
				.play = queue_play_many_deliveries, .slot = AFTER_JUDGE, .needs = EXACT_TIME },
			{ "values", "dead letters are 0, false or empty",
				.play = queue_play_empty_dead_letters, .slot = AFTER_JUDGE, .needs = EXACT_TIME },
			{ "many", "hundreds of messages time out together",
				.play = queue_play_many_messages, .slot = AFTER_JUDGE, .needs = EXACT_TIME }) },
	{ .id = "subject-wildcards", .title = "patterns with * and >", .points = 10,
		BROKER(subject, "all-orders one-token europe paid bare"), BUSY,
		.phases = PHASES(
			{ "clients", "clients use five patterns and seven subjects", .play = day_play },
			DRAIN, RANDOM(AFTER_JUDGE)) },
	{ .id = "subject-slow", .title = "one subscriber stalls", .points = 8, BROKER(subject, "slow workers"),
		.phases = PHASES(
			{ "stalled", "one consumer stalls while 150 messages are published", .play = stall_one_subscriber },
			RANDOM(IN_SEQUENCE),
			{ "backlog", "a backlog grows to 1,100 messages", .play = keep_long_backlog, .needs = EXACT_TIME }) },
	{ .id = "durable-restart", .title = "the broker crashes after each reply", .points = 13, BROKER(durable, DURABLE),
		.phases = PHASES(
			{ "replies", "the broker crashes right after its replies", .play = crash_after_each_reply },
			RANDOM(IN_SEQUENCE),
			{ "many", "it crashes with 140 messages, many of them in flight",
				.play = queue_play_many_messages, .needs = EXACT_TIME },
			{ "ids", "it crashes after the newest messages are acknowledged",
				.play = queue_play_newest_acknowledged, .needs = EXACT_TIME }) },
	{ .id = "durable-changes", .title = "subscriptions come and go", .points = 6,
		BROKER(durable, "metrics billing all-orders"),
		.phases = PHASES(
			{ "changes", "subscriptions are added and removed before a crash", .play = change_subscriptions },
			RANDOM(IN_SEQUENCE),
			{ "many", "140 subscriptions get a message before a crash",
				.play = queue_play_many_subscriptions, .needs = EXACT_TIME },
			{ "mid-save", "the broker crashes in the middle of a save",
				.play = queue_play_interrupted_saves, .needs = NEEDS_WRITE_CRASH }) },
	{ .id = "durable-garbage", .title = "malformed requests are harmless", .points = 4, BROKER(durable, DURABLE),
		.day = { .garbage = true, .answered = 100 },
		.phases = PHASES(
			{ "requests", "malformed requests arrive between valid ones", .play = day_play },
			DRAIN,
			{ "aimed", "malformed requests name a subscription that exists",
				.play = aim_malformed_requests, .slot = AFTER_JUDGE }) },
	{ STORMS, .points = 5, BROKER(durable, DURABLE), BROKER_FAULTS, .swarm.variants = variants,
		.day = { .clients = 8, .rate = 80, .ms = 1500, .answered = 100, .weather = "storm for 1500ms" },
		.phases = PHASES(
			{ "faults", "eight clients work while the broker crashes or pauses", .play = day_play },
			DRAIN) },
	{ 0 },
};

static void begin_load(struct play *p)
{
	*PLAY_STATE(p, struct clients) = (struct clients){ .subscriptions = 1, .fixed = 1, .subjects = plain_subjects,
		.subjects_n = 1, .subscription = { named(slice_of(in_part(p, "once") ? "jobs" : "tasks")) } };
}

static void subscribe_or_next(struct play *p, struct op *op, struct rng *rng, struct buf *body, void *arg)
{
	const struct clients *c = play_data(p);
	struct queue_request subscribe = { .kind = QUEUE_SUBSCRIBE, .subscription = c->subscription[0] };
	if (history_count(play_history(p)) == 1)
		op->data = print_request(p, subscribe, body);
	else
		next(p, op, rng, body, arg);
}

const struct lab lab_queue = {
	.id = "queue", .title = "a message broker with acknowledgements", .stage = 2, .kind = LAB_LINES, .tests = tests,
	.live_setup = LIVE_SETUP(LIVE_WORKLOADS(
		{ .begin = begin_load, .next = subscribe_or_next, .again = again, .day.clients = 8 }),
		.shown = { .setup = 2 },
		LIVE_EXAMPLES({ "any publish; any receive; any ack id=$id" })),
	.calls = calls,
	.picture = &queue_picture,
	.rules = LESSON_RULES(RULE(8, "availability"), RULE(RULE_VALIDATION, "input validation")),
};
