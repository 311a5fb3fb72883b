#include "queue.h"

#include "array.h"
#include "canon.h"
#include "query.h"
#include "suspects.h"
#include "weather.h"

enum { CLOCK_ERROR_MS = 20, REQUEST_MS = 50 };

#define EACH_SUBSCRIPTION(s, m) \
	for (struct model_subscription *(s) = (m)->subscription; (s) < (m)->subscription + MODEL_SUBSCRIPTIONS; (s)++)
#define EACH_MESSAGE(c, s) \
	for (struct model_message *(c) = (s)->message; (c) && (c) < (s)->message + (s)->messages; (c)++)

/* --- the state --- */

static void route(struct model *m, const char *subject, struct model_message message)
{
	EACH_SUBSCRIPTION(s, m)
		if (s->is.subject && !s->is.durable && queue_matches(s->is.subject, subject))
			message.transient = s->is.name;
	EACH_SUBSCRIPTION(s, m) {
		if (!s->is.subject || !queue_matches(s->is.subject, subject))
			continue;
		ARENA_APPEND(play_arena(m->p), s->message, s->messages, s->cap, message);
	}
}

/* This may move the messages of any subscription. */
static void release(struct model *m, const struct model_subscription *s, struct model_message *c, bool by_crash)
{
	c->state = s->is.max_deliveries && c->deliveries >= s->is.max_deliveries ? MESSAGE_GONE : MESSAGE_READY;
	if (c->state == MESSAGE_GONE && s->is.dead_letter)
		route(m, s->is.dead_letter, (struct model_message){ .value = c->value, .origin = c->last,
			.is_dead_letter = true, .moved_by_crash = by_crash });
}

static void forget(struct model_subscription *s)
{
	*s = (struct model_subscription){ .is.name = s->is.name, .changed = s->changed };
}

/* A message in flight whose deadline may be before that time; NULL if there is none. */
static struct model_message *find_due(struct model *m, int64_t by_ns, struct model_subscription **owner)
{
	EACH_SUBSCRIPTION(s, m)
		EACH_MESSAGE(c, s)
			if (c->state == MESSAGE_IN_FLIGHT && c->deadline_ns - CLOCK_ERROR_MS * NS_PER_MS <= by_ns) {
				*owner = s;
				return c;
			}
	return NULL;
}

bool model_pass_deadlines(struct model *m)
{
	struct model_subscription *s;
	bool passed = false;
	for (struct model_message *c; (c = find_due(m, play_now(m->p) + REQUEST_MS * NS_PER_MS, &s)); passed = true) {
		int64_t left_ms = (c->last->return_ns - play_now(m->p)) / NS_PER_MS + s->is.ack_ms + queue_slack_ms(m->p) + 2;
		play_for(m->p, left_ms > 0 ? left_ms : 0);
		release(m, s, c, false);
	}
	return passed;
}

/* A crash may undo a nack and renew a deadline, so the wait does not depend on what is in flight. */
void model_crash(struct model *m, bool torn)
{
	int longest_ms = 0;
	play_kill(m->p, 0);
	if (play_is_up(m->p, 0)) /* shrink has left out the crash */
		return;
	if (torn)
		play_tear(m->p, 0);
	play_start(m->p, 0);
	EACH_SUBSCRIPTION(s, m) {
		if (!s->is.durable)
			forget(s);
		longest_ms = s->is.ack_ms > longest_ms ? s->is.ack_ms : longest_ms;
	}
	play_for(m->p, longest_ms ? longest_ms + queue_slack_ms(m->p) + 2 : 0);
	struct model_subscription *s;
	for (struct model_message *c; (c = find_due(m, INT64_MAX, &s));)
		release(m, s, c, true);
}

/* --- verdicts --- */

static const char *say_request(struct play *p, const struct op *op)
{
	return play_text(p, "%s at %s", play_quote(p, op->request), say_time(p, op->call_ns));
}

static const char *say_subscription(struct play *p, const struct model_subscription *s)
{
	struct buf b = BUF_EMPTY;
	queue_print_subscribe(&b, &s->is);
	const char *text = play_text(p, "\"%s\" has %s", s->is.name, buf_cstr(&b) + strlen(","));
	buf_done(&b);
	return text;
}

/* The first crash after that place in the trace; otherwise 0. */
static uint64_t next_crash(struct play *p, uint64_t seq)
{
	const struct trace *t = play_trace(p);
	while (++seq <= trace_count(t))
		if (trace_at(t, seq)->kind == EVENT_KILL)
			return seq;
	return 0;
}

/* `cause` is the request that made the reply wrong; or NULL. A finding with evidence already names its crash. */
[[noreturn]] static void fail(struct model *m, const struct model_subscription *s, const struct op *cause,
	const struct op *op, struct finding f)
{
	struct play *p = m->p;
	cause = cause ? cause : s->changed ? s->changed : op;
	if (!f.subject.kind)
		f.subject = (struct finding_subject)SUBJECT("subscription", s->is.name, 0);
	uint64_t first_crash = if_blamed(p, next_crash(p, cause->call_seq));
	if (first_crash && first_crash < op->return_seq) {
		f.lesson_rule = queue_rule_after_crash(f.lesson_rule);
		finding_add_claim(&f, (struct finding_claim)CLAIM(first_crash, "crashed"));
	}
	if (cause != op)
		finding_add_claim(&f, queue_claim(p, cause, false));
	if (s->repeated && s->repeated != cause)
		finding_add_claim(&f, (struct finding_claim)CLAIM(s->repeated->return_seq, "took a second subscribe"));
	finding_add_claim(&f, queue_claim(p, op, true));
	uint64_t crash = blamed_crash(p, lane_bit(0), 1, op->return_seq);
	f.seen = play_text(p, "%s%s%s", say_answer(p, op), s->is.subject ? "; " : "",
		s->is.subject ? say_subscription(p, s) : "");
	if (m->remark)
		f.hint = play_text(p, "%s %s", m->remark, f.hint);
	if (s->repeated)
		f.hint = play_text(p,
			"%s Does the later subscribe at %s leave the subject, the options and the queue unchanged?",
			f.hint, say_time(p, s->repeated->call_ns));
	if (s->changed && crash > s->changed->call_seq && !f.evidence[0]) {
		crash = crash > cause->call_seq ? next_crash(p, cause->call_seq) : crash;
		f.hint = play_text(p,
			"%s The broker crashed at %s: is all that it had confirmed saved in one step, and loaded?",
			f.hint, say_time(p, trace_at(play_trace(p), crash)->t_ns));
		finding_add_evidence(&f, crash);
	}
	(play_fail_ops)(p, OPS(cause, op), f);
}
#define fail(m, ...) (CHECK_HERE((m)->p), fail((m), __VA_ARGS__))

static void check_existence(struct model *m, const struct model_subscription *s, const struct op *op)
{
	bool refused = op->status == OP_FAILED && op->code == ERROR_NO_KEY;
	if (!s->is.subject && !refused)
		fail(m, s, NULL, op, (struct finding){ .rule = "an unknown subscription is refused", .kind = FINDING_OTHER,
			.expected = play_text(m->p, "error 20 for %s, because \"%s\" %s", op->f, s->is.name,
				!s->changed ? "was never created" : strcmp(s->changed->f, "subscribe") ? "was removed" :
				"was not durable"),
			.hint = play_text(m->p, "does %s check that a subscription with exactly this name exists?", op->f),
			.lesson_rule = s->changed && op_is(s->changed,
				"unsubscribe") ? RULE_UNSUBSCRIBING : RULE_UNKNOWN_SUBSCRIPTIONS });
	if (s->is.subject && refused)
		fail(m, s, NULL, op, (struct finding){ .rule = "a subscription lasts until it is removed",
			.kind = FINDING_SAFETY, .expected = play_text(m->p, "%s_ok, because \"%s\" exists", op->f, s->is.name),
			.hint = "is error 20 only for an unknown name? Does unsubscribe remove only its own subscription?",
			.lesson_rule = op_is(op, "receive") ? RULE_UNKNOWN_SUBSCRIPTIONS : RULE_FINAL_ACKS });
}

/* --- requests --- */

/* `s` is the subscription that the request needs, or NULL. Returns NULL if there is nothing more to check. */
static const struct op *ask(struct model *m, const struct model_subscription *s, const char *body)
{
	struct model_subscription *owner;
	if (m->undecided)
		return NULL;
	const struct op *op = play_ask(m->p, 0, "%s", body);
	if (s && (op->status == OP_OK || op->code == ERROR_NO_KEY))
		check_existence(m, s, op);
	if (s && !s->is.subject && op->code == ERROR_NO_KEY)
		return NULL;
	play_need_answer(m->p, op);
	need_keys(m->p, op);
	m->undecided = find_due(m, op->return_ns, &owner) != NULL;
	return m->undecided ? NULL : op;
}

void model_subscribe(struct model *m, struct model_subscription *s, struct queue_subscription wanted)
{
	struct buf fields = BUF_EMPTY;
	wanted.name = s->is.name;
	queue_print_subscribe(&fields, &wanted);
	const char *body = play_text(m->p, "{\"type\":\"subscribe\",\"name\":\"%s\"%s}", wanted.name, buf_cstr(&fields));
	buf_done(&fields);
	const struct op *op = ask(m, NULL, body);
	if (s->is.subject)
		s->repeated = op;
	else
		*s = (struct model_subscription){ .is = wanted, .changed = op, .reuses_name = s->changed != NULL };
}

void model_unsubscribe(struct model *m, struct model_subscription *s)
{
	s->changed = ask(m, NULL, play_text(m->p, "{\"type\":\"unsubscribe\",\"name\":\"%s\"}", s->is.name));
	forget(s);
}

void model_publish(struct model *m, const char *subject, const char *value)
{
	const char *body = play_text(m->p, "{\"type\":\"publish\",\"subject\":\"%s\",\"msg\":%s}", subject, value);
	route(m, subject, (struct model_message){ .value = value, .origin = ask(m, NULL, body) });
}

void model_answer(struct model *m, struct model_subscription *s, struct model_message *c, enum queue_kind kind)
{
	const struct op *op = ask(m, s, play_text(m->p, "{\"type\":\"%s\",\"name\":\"%s\",\"id\":%lld}",
		kind == QUEUE_ACK ? "ack" : "nack", s->is.name, (long long)(c ? c->id : 1)));
	if (!op || !c || c->state == MESSAGE_GONE || (kind == QUEUE_NACK && c->state != MESSAGE_IN_FLIGHT))
		return;
	c->last = op;
	if (kind == QUEUE_ACK)
		c->state = MESSAGE_GONE;
	else
		release(m, s, c, false);
}

/* --- receive --- */

static bool has_credit(const struct model_subscription *s, const char *consumer)
{
	int held = 0;
	EACH_MESSAGE(c, s)
		held += c->state == MESSAGE_IN_FLIGHT && strcmp(c->consumer, consumer) == 0;
	return !s->is.prefetch || held < s->is.prefetch;
}

static struct finding_subject subject_of(struct play *p, const struct model_message *c)
{
	return (struct finding_subject)SUBJECT("message", play_quote(p, slice_of(c->value)),
		c->origin && !c->is_dead_letter ? c->origin->call_seq : 0);
}

static const char *say_message(struct play *p, const struct model_message *c)
{
	const char *value = play_quote(p, slice_of(c->value));
	if (c->last)
		return play_text(p, "%s, whose last request was %s", value, say_request(p, c->last));
	return play_text(p, c->is_dead_letter ? "the dead letter %s, which follows from %s" : "%s, from %s", value,
		say_request(p, c->origin));
}

static const char *missing_hint(struct play *p, const struct model_message *c, const struct op *op)
{
	static const char prefetch[] = "Does the prefetch limit count only this consumer's messages in flight?";
	if (c->last && op_is(c->last, "receive") && op->call_ns > c->deadline_ns)
		return play_text(p, "its deadline had passed %lld ms earlier.%s Does a message become ready after a nack or "
			"its deadline, until it has had all its deliveries? %s",
			(long long)((op->call_ns - c->deadline_ns) / NS_PER_MS),
			c->overtakes ? " An earlier delivery had a later deadline: is the timer always set for the earliest?" : "",
			prefetch);
	if (c->last)
		return play_text(p, "does a message become ready after a nack or its deadline, until it has had all its "
			"deliveries? %s", prefetch);
	if (c->moved_by_crash)
		return "its last delivery was in flight when the broker crashed. Does recovery publish it as a dead letter, "
			"and only after all subscriptions are loaded?";
	if (c->is_dead_letter)
		return "is a dead letter published like any message, to every pattern that matches?";
	return play_text(p, "is the message copied to every subscription whose pattern matches, whatever its value? %s",
		prefetch);
}

/* `c` should have been delivered. If it has waited since before a crash, that crash is the first suspect. */
[[noreturn]] static void fail_undelivered(struct model *m, const struct model_subscription *s, const struct op *op,
	const struct model_message *c, struct finding f)
{
	struct play *p = m->p;
	uint64_t crash = c->last || c->is_dead_letter ? 0 : next_crash(p, c->origin->return_seq);
	if (crash) {
		f.rule = "a confirmed message survives a crash, in its place in the queue";
		const char *also = c->transient ? play_text(p, " It also matched \"%s\", which is not durable.", c->transient) :
			"";
		f.hint = play_text(p, "what became of this message? The broker confirmed it, and crashed at %s.%s Is this "
			"message saved before publish_ok, and loaded in order? If it is: %s",
			say_time(p, trace_at(play_trace(p), crash)->t_ns), also, f.hint);
		finding_add_evidence(&f, crash);
	}
	f.subject = subject_of(p, c);
	(fail)(m, s, c->last ? c->last : c->origin, op, f);
}
#define fail_undelivered(m, ...) (CHECK_HERE((m)->p), fail_undelivered((m), __VA_ARGS__))

static int rule_of_ready(const struct model_subscription *s, const struct model_message *c)
{
	if (c->last)
		return RULE_AT_LEAST_ONCE;
	if (c->is_dead_letter)
		return RULE_DEAD_LETTERS;
	return s->is.prefetch ? RULE_PREFETCH : RULE_NO_LOST_MESSAGES;
}

static void check_nothing_ready(struct model *m, const struct model_subscription *s, const struct op *op)
{
	EACH_MESSAGE(c, s)
		if (c->state == MESSAGE_READY && !(m->dead_letters_may_lag && c->is_dead_letter && !c->deliveries))
			fail_undelivered(m, s, op, c, (struct finding){ .rule = "a ready message is delivered",
				.kind = FINDING_LIVENESS, .expected = play_text(m->p, "a message, such as %s", say_message(m->p, c)),
				.hint = missing_hint(m->p, c, op), .lesson_rule = rule_of_ready(s, c) });
}

/* A message that may have its first delivery now. Dead letters have no order, because deadlines are inexact. */
static struct model_message *find_first_delivery(const struct model_subscription *s, struct slice value)
{
	struct model_message *dead = NULL;
	bool is_oldest = true;
	EACH_MESSAGE(c, s) {
		if (c->deliveries)
			continue;
		bool same = json_same(value, slice_of(c->value));
		if (same && is_oldest && !c->is_dead_letter)
			return c;
		dead = !dead && same && c->is_dead_letter ? c : dead;
		is_oldest &= c->is_dead_letter;
	}
	return dead;
}

[[noreturn]] static void fail_redelivery(struct model *m, const struct model_subscription *s, const struct op *op,
	const struct model_message *c)
{
	struct finding f = { .rule = "the delivery limit", .kind = FINDING_SAFETY,
		.expected = play_text(m->p, "no further delivery of %s", say_message(m->p, c)),
		.hint = "do you check the count both after a nack and after a timeout?",
		.lesson_rule = RULE_DELIVERY_LIMIT, .subject = subject_of(m->p, c) };
	if (!s->is.ack_ms) {
		f.rule = "at-most-once delivery";
		f.lesson_rule = RULE_AT_MOST_ONCE;
		f.hint = "how did this message get into this subscription? Does receive remove the message? Does a "
			"subscription get only the subjects that its pattern matches?";
	} else if (c->state == MESSAGE_IN_FLIGHT) {
		f.rule = "one consumer at a time";
		f.lesson_rule = RULE_ONE_CONSUMER;
		f.hint = "does each delivery set a new deadline, from this subscription's ack_ms? Is each id used only once?";
	} else if (op_is(c->last, "ack")) {
		f.rule = "no delivery after an ack";
		f.lesson_rule = RULE_FINAL_ACKS;
		f.hint = play_text(m->p, "does an ack remove the message%s? Does each message have its own id?",
			c->last->call_ns > c->deadline_ns ? ", even if its deadline has passed" : "");
	}
	fail(m, s, c->last, op, f);
}

[[noreturn]] static void fail_unexpected(struct model *m, const struct model_subscription *s, const struct op *op,
	struct slice value)
{
	EACH_MESSAGE(c, s)
		if (!c->deliveries && !c->is_dead_letter)
			fail_undelivered(m, s, op, c, (struct finding){ .rule = "first deliveries are in FIFO order",
				.kind = FINDING_SAFETY, .expected = play_text(m->p, "the next new message, %s", say_message(m->p, c)),
				.hint = "why did receive choose this message? Does receive take the oldest message, unchanged? Does a "
					"subscription get exactly the subjects that its pattern matches, with tokens compared whole?",
					.lesson_rule = RULE_FIFO });
	fail(m, s, NULL, op, (struct finding){ .rule = "no phantom messages", .kind = FINDING_SAFETY,
		.expected = play_text(m->p, "no delivery of %s, which is not waiting in this subscription",
			play_quote(m->p, value)),
		.hint = play_text(m->p, "how did this message get into this subscription? Does a new subscription start empty, "
			"and get only the subjects that its pattern matches, with tokens compared whole? Is each message routed "
			"and delivered once, unchanged?%s",
			s->reuses_name ?
			" An earlier subscription had this name, and was removed or not durable. Has it survived?" : ""),
		.lesson_rule = queue_routing_rule(s->is.subject), .subject = SUBJECT("message", play_quote(m->p, value), 0) });
}

/* The lesson does not say that a redelivery has the same id. */
static struct model_message *identify(struct model *m, const struct model_subscription *s, const struct op *op,
	int64_t id)
{
	struct slice value = json_member(op->answer, "msg").s ? json_member(op->answer, "msg") : SLICE("null");
	struct model_message *first = find_first_delivery(s, value), *again = NULL;
	EACH_MESSAGE(c, s) {
		bool same = c->deliveries && json_same(value, slice_of(c->value));
		again = same && c->state == MESSAGE_READY ? c : again;
		if (!c->deliveries || c->id != id || (!s->is.ack_ms && (first || !same)))
			continue;
		if (!same || (first && c->state != MESSAGE_READY))
			fail(m, s, c->last, op, (struct finding){ .rule = "message IDs are unique", .kind = FINDING_SAFETY,
				.expected = play_text(m->p, "a new id, because %lld belongs to %s", (long long)id,
					say_message(m->p, c)),
				.hint = play_text(m->p, "a late ack would remove the wrong message. Does every message, even a dead "
					"letter, get a new id?%s", same ? play_text(m->p, " The values are equal, so this may instead be "
					"delivery %d of the old message. Is its count exact, and is it removed in time?",
					c->deliveries + 1) : ""),
				.lesson_rule = RULE_UNIQUE_IDS, .subject = SUBJECT("id", play_text(m->p, "%lld", (long long)id), 0) });
		if (c->state != MESSAGE_READY)
			fail_redelivery(m, s, op, c);
		m->keeps_ids = true;
		return c;
	}
	if (!first && !again)
		fail_unexpected(m, s, op, value);
	m->undecided = again && !m->keeps_ids && first;
	return first ? first : again;
}

struct model_message *model_receive(struct model *m, struct model_subscription *s, const char *consumer)
{
	const struct op *op = ask(m, s,
		play_text(m->p, "{\"type\":\"receive\",\"name\":\"%s\",\"consumer\":\"%s\"}", s->is.name, consumer));
	int64_t id;
	if (!op)
		return NULL;
	if (!json_whole(json_get(play_answer(m->p, op), "id"), &id)) {
		if (has_credit(s, consumer))
			check_nothing_ready(m, s, op);
		return NULL;
	}
	if (!has_credit(s, consumer))
		fail(m, s, NULL, op, (struct finding){ .rule = "the prefetch limit", .kind = FINDING_SAFETY,
			.expected = play_text(m->p, "nothing, because \"%s\" had %d unacknowledged messages", consumer,
				s->is.prefetch),
			.hint = "do you count the consumer's messages in flight before you deliver another?",
			.lesson_rule = RULE_PREFETCH, .subject = SUBJECT("consumer", play_text(m->p, "\"%s\"", consumer), 0) });
	struct model_message *c = identify(m, s, op, id);
	c->state = s->is.ack_ms ? MESSAGE_IN_FLIGHT : MESSAGE_GONE;
	c->deliveries++;
	c->last = op;
	c->consumer = consumer;
	c->id = id;
	c->deadline_ns = op->call_ns + s->is.ack_ms * NS_PER_MS;
	c->overtakes = c->deadline_ns < m->latest_deadline_ns;
	if (!c->overtakes)
		m->latest_deadline_ns = c->deadline_ns;
	return c;
}
