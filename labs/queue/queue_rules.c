/* queue_rules.c - checks each reply to `receive` against what the broker certainly knew, and what it possibly knew.
 *
 * A request takes effect at some time between its call and its reply. One without a reply may take effect at any time
 * after its call, or never. A broker that restarts may release the messages in flight, or keep their deadlines, or set
 * new ones. */
#include "array.h"
#include "field.h"
#include "loops.h"
#include "op_facts.h"
#include "query.h"
#include "queue.h"
#include "suspects.h"

enum { SLACK_MS = 200, REAL_TIME_SLACK_MS = 1000, CLOCK_ERROR_MS = 20 };

/* What had happened to one message in one subscription when a `receive` ran. */
struct copy {
	const struct op *publish;
	int certain_deliveries, possible_deliveries; /* those with a reply */
	const struct op *last_delivery;
	const struct op *in_flight;                  /* a delivery whose deadline had certainly not passed */
	bool may_be_in_flight, may_be_acked;
	const struct op *ack, *timely_ack;           /* certain; and certainly before the deadline */
};

/* One subscription, as one `receive` found it. */
struct view {
	const struct queue_subscription *subscription;
	const struct op *receive;
	struct copy *copy;                        /* by value */
	const struct op *subscribe, *subscribed;  /* the first attempt, and the first certain success */
	const struct op *unsubscribed;
	bool may_be_unsubscribed;
	int unanswered;                           /* receives that may have taken any message */
	bool unanswered_in_flight;
	int certainly_held, possibly_held;        /* by the receive's consumer */
	bool others_hold;
};

struct rules {
	struct play *p;
	const struct op **op; /* those that may have taken effect, and all answered receives */
	size_t n, values;
	const struct event **outage; /* kills, and the ends of restarts and pauses */
	size_t outages;
};

int64_t queue_slack_ms(const struct play *p)
{
	return play_time_is_exact(p) ? SLACK_MS : REAL_TIME_SLACK_MS;
}

static const struct queue_request *request_of(const struct op *op) { return op->data; }

bool queue_matches(const char *pattern, const char *subject)
{
	size_t want = strcspn(pattern, "."), have = strcspn(subject, ".");
	if (*pattern == '>')
		return true;
	if ((*pattern != '*' || want != 1) && (want != have || strncmp(pattern, subject, want) != 0))
		return false;
	return pattern[want] && subject[have] ? queue_matches(pattern + want + 1, subject + have + 1) :
		!pattern[want] && !subject[have];
}

/* --- time --- */

static uint64_t crash_between(const struct rules *r, uint64_t from, uint64_t to)
{
	for (size_t i = 0; i < r->outages; i++)
		if (r->outage[i]->kind == EVENT_KILL && r->outage[i]->seq > from && r->outage[i]->seq < to)
			return r->outage[i]->seq;
	return 0;
}

/* Whether a deadline that was set by `set_ns` had certainly passed. */
static bool has_expired(const struct rules *r, const struct view *v, int64_t set_ns)
{
	for (size_t i = 0; i < r->outages && r->outage[i]->seq < v->receive->return_seq; i++)
		set_ns = r->outage[i]->t_ns > set_ns ? r->outage[i]->t_ns : set_ns;
	return set_ns < v->receive->call_ns - (v->subscription->ack_ms + queue_slack_ms(r->p)) * NS_PER_MS;
}

/* The broker has handled a request without a reply, if at all, by about the time it answers a later one. */
static int64_t handled_by_ns(const struct rules *r, size_t i)
{
	while (i < r->n && r->op[i]->status != OP_OK)
		i++;
	return i < r->n ? r->op[i]->return_ns : INT64_MAX;
}

/* Whether nothing but an ack can have ended a delivery's time in flight while these two operations ran. */
static bool is_undisturbed(const struct rules *r, const struct op *delivery, const struct op *other)
{
	const struct queue_request *d = request_of(delivery);
	const struct op *first = delivery->call_seq < other->call_seq ? delivery : other;
	if (other->return_ns - first->call_ns >= (d->subscription->ack_ms - CLOCK_ERROR_MS) * NS_PER_MS ||
		crash_between(r, first->call_seq, other->return_seq))
		return false;
	for (size_t i = 0; i < r->n && r->op[i]->call_seq < other->return_seq; i++) {
		const struct queue_request *q = request_of(r->op[i]);
		if (q->kind == QUEUE_NACK && q->subscription == d->subscription && q->value == d->value &&
			!op_succeeded_before(r->op[i], first))
			return false;
	}
	return true;
}

/* A broker need not save a nack, so a crash can undo it. */
static bool was_answered(const struct rules *r, const struct op *delivery, const struct op *before)
{
	if (crash_between(r, delivery->call_seq, before->return_seq))
		return false;
	for (size_t i = 0; i < r->n && r->op[i]->call_seq < before->call_seq; i++)
		if (request_of(r->op[i])->delivery == delivery && op_succeeded_before(r->op[i], before))
			return true;
	return false;
}

/* --- a subscription at the time of a receive --- */

static struct copy *copy_of(const struct rules *r, const struct view *v, int64_t value)
{
	bool known = value >= QUEUE_FIRST_VALUE && value < QUEUE_FIRST_VALUE + (int64_t)r->values;
	return known ? &v->copy[value - QUEUE_FIRST_VALUE] : NULL;
}

static void add_delivery(const struct rules *r, struct view *v, const struct op *op, struct copy *c)
{
	bool own = request_of(op)->consumer == request_of(v->receive)->consumer;
	bool earlier = op->return_seq < v->receive->return_seq;
	c->possible_deliveries++;
	c->certain_deliveries += earlier;
	c->last_delivery = earlier ? op : c->last_delivery;
	if (!v->subscription->ack_ms || has_expired(r, v, op->return_ns) || was_answered(r, op, v->receive))
		return;
	c->may_be_in_flight = true;
	v->possibly_held += own;
	v->others_hold |= !own;
	if (earlier && is_undisturbed(r, op, v->receive))
		c->in_flight = op;
}

static void add_op(const struct rules *r, struct view *v, size_t i)
{
	const struct op *op = r->op[i];
	const struct queue_request *q = request_of(op);
	struct copy *c = copy_of(r, v, q->value);
	bool certain = op_succeeded_before(op, v->receive);
	if (q->kind == QUEUE_SUBSCRIBE) {
		v->subscribe = v->subscribe ? v->subscribe : op;
		v->subscribed = v->subscribed || !certain ? v->subscribed : op;
	} else if (q->kind == QUEUE_UNSUBSCRIBE) {
		v->may_be_unsubscribed = true;
		v->unsubscribed = certain ? op : v->unsubscribed;
	} else if (q->kind == QUEUE_ACK && c) {
		c->may_be_acked = true;
		c->ack = certain ? op : c->ack;
		c->timely_ack = op->status == OP_OK && is_undisturbed(r, q->delivery, op) ? op : c->timely_ack;
	} else if (q->kind == QUEUE_RECEIVE && op->status == OP_OK && c) {
		add_delivery(r, v, op, c);
	} else if (q->kind == QUEUE_RECEIVE && op->status != OP_OK && op->status != OP_FAILED) {
		v->unanswered++;
		v->unanswered_in_flight |= v->subscription->ack_ms && !has_expired(r, v, handled_by_ns(r, i));
	}
}

static struct view look(const struct rules *r, const struct op *receive, const struct queue_subscription *s,
	struct copy *room)
{
	struct view v = { .subscription = s, .receive = receive, .copy = memset(room, 0, r->values * sizeof *room) };
	for (size_t i = 0; i < r->n && r->op[i]->call_seq < receive->return_seq; i++) {
		const struct queue_request *q = request_of(r->op[i]);
		if (q->kind == QUEUE_PUBLISH)
			room[q->value - QUEUE_FIRST_VALUE].publish = r->op[i];
		else if (q->subscription == s && r->op[i] != receive)
			add_op(r, &v, i);
	}
	for (const struct copy *c = room; c < room + r->values; c++)
		v.certainly_held += c->in_flight && !c->may_be_acked && op_succeeded_before(c->in_flight, receive) &&
			request_of(c->in_flight)->consumer == request_of(receive)->consumer;
	return v;
}

static bool certainly_exists(const struct rules *r, const struct view *v)
{
	return v->subscribed && !v->may_be_unsubscribed &&
		(v->subscription->durable || !crash_between(r, v->subscribe->call_seq, v->receive->return_seq));
}

static bool was_routed(const struct view *v, const struct copy *c)
{
	return c->publish && v->subscribed && op_succeeded_before(c->publish, v->receive) &&
		op_succeeded_before(v->subscribed, c->publish) &&
		queue_matches(v->subscription->subject, request_of(c->publish)->subject);
}

/* --- the rules --- */

static const char *say_receive(struct play *p, const struct op *op)
{
	const struct queue_request *q = request_of(op);
	return play_text(p, "consumer w%d of \"%s\" received %s at %s", q->consumer, q->subscription->name,
		q->value == QUEUE_NOTHING ? "nothing" : play_text(p, "%lld", (long long)q->value), say_time(p, op->return_ns));
}

/* Many requests and crashes can share one instant, so the sentence says which request the crashes follow. */
static const char *say_crashes(const struct rules *r, const struct op *cause, const struct op *receive,
	struct finding *f)
{
	uint64_t first = crash_between(r, cause->call_seq, receive->return_seq), last = first;
	size_t count = 1;
	for (uint64_t next; (next = crash_between(r, last, receive->return_seq)); count++)
		last = next;
	finding_add_evidence(f, first);
	finding_add_evidence(f, last);
	return play_text(r->p, "; between the %s request at %s and that reply, n1 crashed %s at %s", cause->f,
		say_time(r->p, cause->call_ns), count > 1 ? play_text(r->p, "%zu times, most recently", count) : "once,",
		say_time(r->p, trace_at(play_trace(r->p), last)->t_ns));
}

/* `if_crashed` is the hint if the broker crashed after `cause`. */
[[noreturn]]
static void report(const struct rules *r, const struct op *cause, const struct op *receive, struct finding f,
	const char *if_crashed)
{
	bool crashed = if_crashed && if_blamed(r->p, crash_between(r, cause->call_seq, receive->return_seq));
	const char *crashes = crashed ? say_crashes(r, cause, receive, &f) : "";
	f.seen = play_text(r->p, "%s%s", f.seen ? f.seen : say_receive(r->p, receive), crashes);
	f.hint = crashed ? if_crashed : f.hint;
	int64_t value = request_of(cause)->value == QUEUE_NOTHING ? request_of(receive)->value : request_of(cause)->value;
	if (!f.subject.kind && value != QUEUE_NOTHING)
		f.subject = (struct finding_subject)SUBJECT("message", play_text(r->p, "%lld", (long long)value),
			request_of(cause)->kind == QUEUE_PUBLISH ? cause->call_seq : 0);
	if (crashed) {
		f.lesson_rule = queue_rule_after_crash(f.lesson_rule);
		finding_add_claim(&f,
			(struct finding_claim)CLAIM(crash_between(r, cause->call_seq, receive->return_seq), "crashed"));
	}
	if (cause != receive)
		finding_add_claim(&f, queue_claim(r->p, cause, false));
	finding_add_claim(&f, queue_claim(r->p, receive, true));
	(play_fail_ops)(r->p, OPS(cause, receive), f);
}
#define report(r, ...) (CHECK_HERE((r)->p), report((r), __VA_ARGS__))

static void check_existence(const struct rules *r, const struct view *v)
{
	const struct op *op = v->receive;
	const char *name = v->subscription->name, *seen = say_answer(r->p, op);
	bool lapsed = v->subscribed && !v->subscription->durable &&
		crash_between(r, v->subscribed->return_seq, op->call_seq);
	if (op->status == OP_FAILED && op->code == ERROR_NO_KEY && certainly_exists(r, v))
		report(r, v->subscribed, op, (struct finding){ .rule = "a subscription lasts until it is removed", .seen = seen,
			.kind = FINDING_SAFETY, .expected = play_text(r->p, "receive_ok, because \"%s\" exists", name),
			.hint = "does an empty subscription get an empty receive_ok? Does unsubscribe remove only its own?",
			.lesson_rule = RULE_UNKNOWN_SUBSCRIPTIONS, .subject = SUBJECT("subscription", name, 0) },
			"is a durable subscription saved before subscribe_ok, and loaded in init?");
	if (op->status == OP_OK && (!v->subscribe || v->unsubscribed || lapsed))
		report(r, v->unsubscribed ? v->unsubscribed : lapsed ? v->subscribed : op, op, (struct finding){
			.rule = "an unknown subscription is refused", .kind = FINDING_OTHER, .seen = seen,
			.expected = play_text(r->p, "error 20, because \"%s\" %s", name, v->unsubscribed ? "was removed" :
				lapsed ? "was not durable" : "was never created"),
			.hint = "does receive check that the subscription exists?",
			.lesson_rule = v->unsubscribed ? RULE_UNSUBSCRIBING : RULE_UNKNOWN_SUBSCRIPTIONS,
			.subject = SUBJECT("subscription", name, 0) },
			"is unsubscribe saved before its reply? Are only durable subscriptions loaded after a restart?");
}

static void check_routing(const struct rules *r, const struct view *v, const struct copy *c)
{
	const char *subject = request_of(c->publish)->subject;
	if (!queue_matches(v->subscription->subject, subject))
		report(r, c->publish, v->receive, (struct finding){ .rule = "a subscription gets only matching subjects",
			.kind = FINDING_SAFETY, .expected = play_text(r->p, "no message on \"%s\" for the pattern \"%s\"", subject,
				v->subscription->subject),
			.hint = "do you compare whole tokens? * stands for exactly one, and > for one or more",
			.lesson_rule = queue_routing_rule(v->subscription->subject) }, NULL);
	if (op_succeeded_before(c->publish, v->subscribe))
		report(r, c->publish, v->receive, (struct finding){ .rule = "a subscription starts empty",
			.kind = FINDING_SAFETY, .expected = "only messages published after the subscription was created",
			.hint = "is a message routed when it is published, to the subscriptions that exist then?",
			.lesson_rule = RULE_ROUTING }, NULL);
}

static void check_dead_letter(const struct rules *r, const struct view *source, const struct copy *c)
{
	const struct queue_subscription *s = source->subscription;
	if (c->timely_ack)
		report(r, c->timely_ack, source->receive, (struct finding){ .rule = "an acknowledged message is no dead letter",
			.kind = FINDING_SAFETY,
			.expected = play_text(r->p, "no dead letter, because it was acknowledged in time in \"%s\"", s->name),
			.hint = "does the last delivery get its full time, before the message is moved?",
			.lesson_rule = RULE_NO_EARLY_DEAD_LETTERS }, NULL);
	if (c->possible_deliveries + source->unanswered < s->max_deliveries)
		report(r, c->publish, source->receive, (struct finding){ .rule = "a dead letter has used all its deliveries",
			.kind = FINDING_SAFETY,
			.expected = play_text(r->p, "%d deliveries in \"%s\" first, but it had %d", s->max_deliveries, s->name,
				c->possible_deliveries), .hint = "do you count deliveries, starting from 0, for each message?",
			.lesson_rule = RULE_NO_EARLY_DEAD_LETTERS }, NULL);
}

/* Names every delivery of the message up to this receive. */
[[noreturn]] static void fail_limit(const struct rules *r, const struct view *v, const struct copy *c)
{
	struct finding f = { .rule = "the delivery limit", .lesson_rule = RULE_DELIVERY_LIMIT, .seen = "",
		.expected = play_text(r->p, "at most %d deliveries of a message", v->subscription->max_deliveries),
		.kind = FINDING_SAFETY, .hint = "do you check the count both after a nack and after a timeout?" };
	for (size_t i = 0; i < r->n; i++) {
		const struct op *op = r->op[i];
		const struct queue_request *q = request_of(op);
		if (q->kind != QUEUE_RECEIVE || q->subscription != v->subscription || op->status != OP_OK ||
			q->value != request_of(v->receive)->value || op->return_seq >= v->receive->return_seq)
			continue;
		f.seen = play_text(r->p, "%s%s; ", f.seen, say_receive(r->p, op));
		finding_add_claim(&f, queue_claim(r->p, op, false));
	}
	f.seen = play_text(r->p, "%s%s", f.seen, say_receive(r->p, v->receive));
	report(r, c->publish, v->receive, f,
		"is the delivery count saved before each delivery, and checked after a restart?");
}

static void check_redelivery(const struct rules *r, const struct view *v, const struct copy *c)
{
	const struct queue_subscription *s = v->subscription;
	struct play *p = r->p;
	if (!c->last_delivery)
		return;
	const char *seen = play_text(p, "%s; %s", say_receive(p, c->last_delivery), say_receive(p, v->receive));
	if (!s->ack_ms)
		report(r, c->last_delivery, v->receive, (struct finding){ .rule = "at-most-once delivery", .seen = seen,
			.kind = FINDING_SAFETY, .expected = "one delivery of each message in a subscription without ack_ms",
			.hint = "does receive remove the message, for all consumers of this subscription?",
			.lesson_rule = RULE_AT_MOST_ONCE },
			"is the removal saved before the message is delivered?");
	if (c->ack)
		report(r, c->ack, v->receive, (struct finding){ .rule = "no delivery after an ack", .seen = seen,
			.kind = FINDING_SAFETY,
			.expected = play_text(p, "no delivery after the ack at %s", say_time(p, c->ack->return_ns)),
			.hint = "does an ack remove the message, even if its deadline has passed?",
			.lesson_rule = RULE_FINAL_ACKS },
			"is the removal saved before ack_ok?");
	if (c->in_flight)
		report(r, c->in_flight, v->receive, (struct finding){ .rule = "one consumer at a time", .seen = seen,
			.kind = FINDING_SAFETY, .expected = play_text(p, "no redelivery for %d ms without a nack", s->ack_ms),
			.hint = "does each delivery set a new deadline, and can a timer of an earlier delivery still fire?",
			.lesson_rule = RULE_ONE_CONSUMER },
			NULL);
	if (s->max_deliveries && c->certain_deliveries >= s->max_deliveries)
		fail_limit(r, v, c);
}

[[noreturn]] static void fail_prefetch(const struct rules *r, const struct view *v)
{
	int consumer = request_of(v->receive)->consumer;
	struct finding f = { .rule = "the prefetch limit", .kind = FINDING_SAFETY, .lesson_rule = RULE_PREFETCH,
		.expected = play_text(r->p, "nothing, because it had %d unacknowledged messages", v->certainly_held),
		.hint = "do you count the consumer's messages in flight before you deliver another?",
		.subject = SUBJECT("consumer", play_text(r->p, "w%d", consumer), 0) };
	for (const struct copy *c = v->copy; c < v->copy + r->values; c++)
		if (c->in_flight && !c->may_be_acked && request_of(c->in_flight)->consumer == consumer)
			finding_add_claim(&f, queue_claim(r->p, c->in_flight, false));
	report(r, v->receive, v->receive, f, NULL);
}

static void check_delivery(const struct rules *r, const struct view *v, const struct view *source)
{
	const struct queue_request *q = request_of(v->receive);
	const struct copy *c = copy_of(r, v, q->value);
	if (!c || !c->publish)
		report(r, v->receive, v->receive, (struct finding){ .rule = "no phantom messages",
			.kind = FINDING_SAFETY, .expected = "a message that was published, or a reply without id and msg",
			.seen = say_answer(r->p, v->receive),
			.hint = "does receive return the published msg unchanged, and leave out both fields if there is none?",
			.lesson_rule = RULE_INTEGRITY, .subject = SUBJECT("subscription", v->subscription->name, 0) },
			NULL);
	if (source)
		check_dead_letter(r, source, &source->copy[c - v->copy]);
	else
		check_routing(r, v, c);
	check_redelivery(r, v, c);
	if (v->subscription->prefetch && v->certainly_held >= v->subscription->prefetch)
		fail_prefetch(r, v);
	for (size_t i = 0; i < r->n && r->op[i] != v->receive && q->subscription->ack_ms; i++) {
		const struct queue_request *old = request_of(r->op[i]);
		if (old->kind == QUEUE_RECEIVE && old->subscription == q->subscription && old->value != QUEUE_NOTHING &&
			old->id == q->id && old->value != q->value)
			report(r, r->op[i], v->receive, (struct finding){ .rule = "message IDs are unique",
				.kind = FINDING_SAFETY,
				.expected = play_text(r->p, "a new id, because %lld had id %lld", (long long)old->value,
					(long long)q->id),
				.hint = "a late ack would remove the wrong message. Does the id come from a counter?",
				.lesson_rule = RULE_UNIQUE_IDS, .subject = SUBJECT("id", play_text(r->p, "%lld", (long long)q->id),
					0) },
				"a late ack would remove the wrong message. Is the ID counter saved?");
	}
}

static bool is_dead(const struct rules *r, const struct view *source, const struct copy *c)
{
	return certainly_exists(r, source) && c->certain_deliveries >= source->subscription->max_deliveries &&
		!c->may_be_in_flight && !c->may_be_acked && c->last_delivery->return_seq < source->receive->call_seq;
}

static bool is_ready(const struct view *v, const struct copy *c)
{
	const struct queue_subscription *s = v->subscription;
	if (!s->ack_ms)
		return c->possible_deliveries == 0;
	return !c->may_be_acked && !c->may_be_in_flight &&
		(!s->max_deliveries || c->possible_deliveries + v->unanswered < s->max_deliveries);
}

static bool is_delivered_later(const struct rules *r, const struct view *v, int64_t value)
{
	for (size_t i = 0; i < r->n; i++) {
		const struct queue_request *q = request_of(r->op[i]);
		if (q->kind == QUEUE_RECEIVE && q->subscription == v->subscription && q->value == value &&
			op_succeeded_before(v->receive, r->op[i]))
			return true;
	}
	return false;
}

/* The reply to a repeated subscribe while the message was waiting; 0 if there is none. */
static uint64_t repeated_subscribe(struct play *p, const struct view *v, const struct op *publish)
{
	FOR_OPS(op, p, "subscribe")
		if (op->return_seq > publish->call_seq && op->return_seq < v->receive->return_seq &&
			field_is(op->request, "name", v->subscription->name))
			return op->return_seq;
	return 0;
}

[[noreturn]] static void fail_missing(const struct rules *r, const struct view *v, const struct copy *c, bool dead)
{
	struct play *p = r->p;
	const struct queue_request *q = request_of(c->publish);
	const bool late = is_delivered_later(r, v, q->value), got = request_of(v->receive)->value != QUEUE_NOTHING;
	struct finding f = { .rule = late ? "a ready message is delivered" : "no lost messages",
		.kind = late ? FINDING_LIVENESS : FINDING_SAFETY,
		.expected = play_text(p, "%lld, published on \"%s\" at %s, for the pattern \"%s\"", (long long)q->value,
			q->subject, say_time(p, c->publish->return_ns), v->subscription->subject),
		.hint = "is the message copied to every subscription whose pattern matches, and kept until it is delivered "
			"there?", .lesson_rule = RULE_NO_LOST_MESSAGES };
	uint64_t repeated = late ? 0 : repeated_subscribe(p, v, c->publish);
	if (repeated) {
		f.hint = play_text(p, "does a repeated subscribe keep the backlog? If so: %s", f.hint);
		finding_add_claim(&f, (struct finding_claim)CLAIM(repeated, "took a second subscribe"));
	}
	if (dead) {
		f.expected = play_text(p, "the dead letter %lld, whose last delivery has failed", (long long)q->value);
		f.lesson_rule = RULE_DEAD_LETTERS;
		f.hint = "after the last nack or timeout, is the message published on the dead_letter subject?";
	} else if (c->last_delivery) {
		f.rule = "at-least-once delivery";
		f.lesson_rule = RULE_AT_LEAST_ONCE;
		finding_add_claim(&f, queue_claim(p, c->last_delivery, false));
		f.expected = play_text(p, "%lld again: %s, and did not acknowledge it", (long long)q->value,
			say_receive(p, c->last_delivery));
		f.hint = late ? "does the message become ready as soon as a nack arrives or its deadline passes?" :
			"is a message deleted on delivery, or by an ack with another id? It must become ready again after a nack "
			"or its deadline";
	} else if (late && got) {
		f.rule = "first deliveries are in FIFO order";
		f.lesson_rule = RULE_FIFO;
		f.kind = FINDING_SAFETY;
		f.hint = "does receive take the oldest ready message?";
	} else if (late) {
		f.lesson_rule = v->subscription->prefetch ? RULE_PREFETCH : RULE_NO_LOST_MESSAGES;
		f.hint = "what kept it back? A message in flight must not block those behind it, and an ack, a nack or a "
			"timeout frees a consumer for the next one";
	}
	if (late && !got && v->others_hold && v->subscription->prefetch) {
		f.hint = play_text(p, "does another consumer's work block this one? The prefetch limit is for each consumer. "
			"If not: %s", f.hint);
		if (!dead && !c->last_delivery && strcmp(play_test(p)->part->id, "subject") == 0)
			f.lesson_rule = RULE_NO_BLOCKING;
	}
	report(r, c->publish, v->receive, f, late ? "do messages that were in flight become ready after a restart?" :
		c->last_delivery ? "is a message saved before publish_ok, and kept on disk until it is acknowledged? Does it "
		"become ready after a restart?" : "is a message saved before publish_ok, and loaded after a restart?");
}

/* An empty reply means that nothing was ready, and a first delivery that nothing older was waiting for one. */
static void check_omissions(const struct rules *r, const struct view *v, const struct view *source)
{
	const struct queue_subscription *s = v->subscription;
	const struct copy *got = copy_of(r, v, request_of(v->receive)->value);
	int excused = s->ack_ms && !got ? 0 : v->unanswered;
	if (!certainly_exists(r, v) || v->unanswered_in_flight || (got && (source || got->possible_deliveries)) ||
		(!got && s->prefetch && v->possibly_held >= s->prefetch))
		return;
	for (const struct copy *c = v->copy; c < v->copy + r->values; c++) {
		bool arrived = source ? c->publish && op_succeeded_before(v->subscribed, c->publish) &&
			is_dead(r, source, &source->copy[c - v->copy]) : was_routed(v, c);
		if (!arrived || !is_ready(v, c) || (got && (c->possible_deliveries ||
				!op_succeeded_before(c->publish, got->publish))))
			continue;
		if (excused-- == 0)
			fail_missing(r, v, c, source != NULL);
	}
}

/* --- the history --- */

static bool has_arrived(struct play *p, const struct op *op)
{
	const struct trace *t = play_trace(p);
	bool queued = !op->answer.n && op->call_seq <= trace_count(t) && trace_at(t, op->call_seq)->kind == EVENT_SEND;
	const struct event *end = queued ? message_end(p, op->call_seq) : NULL;
	return !end || end->kind != EVENT_DROP;
}

static struct rules collect(struct play *p, size_t values)
{
	const struct history *h = play_history(p);
	struct rules r = { .p = p, .values = values,
		.op = arena_alloc(play_arena(p), (history_count(h) + 1) * sizeof *r.op) };
	size_t cap = 0;
	FOR_OPS(op, p, NULL)
		if (op->data && op_counts(op) && has_arrived(p, op) &&
			(op->status != OP_FAILED || request_of(op)->kind == QUEUE_RECEIVE))
			r.op[r.n++] = op;
	FOR_TRACE(e, play_trace(p), 1) {
		if (e->kind != EVENT_KILL && e->kind != EVENT_READY && e->kind != EVENT_RESUME)
			continue;
		ARENA_APPEND(play_arena(p), r.outage, r.outages, cap, e);
	}
	return r;
}

/* The subscription whose dead letters `s` collects, or NULL. */
static const struct queue_subscription *find_source(const struct rules *r, const struct queue_subscription *s)
{
	for (size_t i = 0; i < r->n; i++) {
		const struct queue_subscription *other = request_of(r->op[i])->subscription;
		if (other && other->dead_letter && strcmp(other->dead_letter, s->subject) == 0)
			return other;
	}
	return NULL;
}

/* Error 20 says that the subscription is unknown. It is no answer to an ack or nack that merely comes late. */
static void check_refused_acks(const struct rules *r, struct copy *room)
{
	FOR_OPS(op, r->p, NULL) {
		const struct queue_request *q = request_of(op);
		if (!q || !q->delivery || op->status != OP_FAILED || op->code != ERROR_NO_KEY)
			continue;
		const struct view v = look(r, op, q->subscription, room);
		if (certainly_exists(r, &v))
			report(r, q->delivery, op, (struct finding){ .rule = "error 20 is only for an unknown subscription",
				.kind = FINDING_SAFETY,
				.expected = play_text(r->p, "%s_ok, because \"%s\" exists", op->f, q->subscription->name),
				.seen = play_text(r->p, "%s; then %s", say_receive(r->p, q->delivery), say_answer(r->p, op)),
				.hint = q->kind == QUEUE_ACK ?
					"does an ack succeed even if it comes late, or the message is gone? "
					"It removes a ready message too" :
					"does a nack succeed, and change nothing, if the message is no longer in flight?",
				.lesson_rule = RULE_FINAL_ACKS },
				"is a durable subscription loaded in init? "
				"Does the request succeed even if its message is not in flight?");
	}
}

size_t need_queue_rules(struct play *p, size_t values)
{
	const struct rules r = collect(p, values);
	struct copy *room = arena_alloc(play_arena(p), (2 * values + 1) * sizeof *room);
	size_t deliveries = 0;
	for (size_t i = 0; i < r.n; i++) {
		const struct queue_request *q = request_of(r.op[i]);
		if (q->kind != QUEUE_RECEIVE || (r.op[i]->status != OP_OK && r.op[i]->status != OP_FAILED))
			continue;
		assert(q->subscription);
		const struct queue_subscription *from = find_source(&r, q->subscription);
		struct view v = look(&r, r.op[i], q->subscription, room), source;
		if (from)
			source = look(&r, r.op[i], from, room + values);
		check_existence(&r, &v);
		if (q->value != QUEUE_NOTHING)
			check_delivery(&r, &v, from ? &source : NULL);
		if (r.op[i]->status == OP_OK)
			check_omissions(&r, &v, from ? &source : NULL);
		deliveries += q->value != QUEUE_NOTHING;
	}
	check_refused_acks(&r, room);
	return deliveries;
}
