/* queue_session.c - one client draws subscriptions, patterns, options and messages, and the model checks each reply. */
#include "phase.h"
#include "queue.h"
#include "stored_data.h"

enum { SUBJECTS = 4 };

#define PICK(s, list) (list)[rng_below(play_rng((s)->model.p), ARRAY_LEN(list))]
#define LONG "0123456789012345678901234567890123456789012345678901234567890123456789"

struct session {
	struct model model;
	enum queue_feature features; /* this one and those before it */
	const char *subject[SUBJECTS];
	int published;
};

static bool one_in(struct session *s, uint64_t n)
{
	return rng_below(play_rng(s->model.p), n) == 0;
}

/* --- subjects and options --- */

static const char *draw_token(struct session *s)
{
	static const char *const tokens[] = { "a", "a", "ab", "b", "A", "a-b", "a" LONG, "a" LONG "b", "*a" };
	return tokens[rng_below(play_rng(s->model.p), ARRAY_LEN(tokens) - (s->features < QUEUE_WILDCARDS))];
}

/* Most subjects extend an earlier one, so that patterns nearly match them. */
static void draw_subjects(struct session *s)
{
	struct play *p = s->model.p;
	for (size_t i = 0; i < SUBJECTS; i++) {
		const char *token = draw_token(s);
		const char *prefix = i == 0 || one_in(s, 4) ? NULL : s->subject[rng_below(play_rng(p), i)];
		s->subject[i] = prefix ? play_text(p, one_in(s, 5) ? "%s%s" : "%s.%s", prefix, token) : token;
		if (i == 0 && one_in(s, 8))
			s->subject[i] = play_text(p, "a.b.c.d.e.f.g.h.i.%s", token);
	}
}

static const char *draw_pattern(struct session *s)
{
	struct play *p = s->model.p;
	const char *subject = PICK(s, s->subject), *pattern = "";
	if (s->features < QUEUE_WILDCARDS || one_in(s, 4))
		return subject;
	for (const char *dot = ""; *subject; dot = ".") {
		int n = (int)strcspn(subject, ".");
		if (one_in(s, 4))
			return play_text(p, "%s%s>", pattern, dot);
		pattern = one_in(s, 3) ? play_text(p, "%s%s*", pattern, dot) :
			play_text(p, "%s%s%.*s", pattern, dot, n, subject);
		subject += n + (subject[n] == '.');
	}
	return one_in(s, 4) ? play_text(p, one_in(s, 2) ? "%s.>" : "%s.*", pattern) : pattern;
}

/* A crash may lose the dead letters of a subscription that is not durable, so the model could not follow those. */
static struct queue_subscription draw_subscription(struct session *s)
{
	static const int ack_ms[] = { 0, 300, 700, 1500 }, limits[] = { 0, 1, 2, 3 };
	struct queue_subscription q = { .subject = draw_pattern(s) };
	q.durable = s->features >= QUEUE_DURABILITY && !one_in(s, 4);
	if (s->features >= QUEUE_ACKS) {
		q.ack_ms = PICK(s, ack_ms);
		q.prefetch = PICK(s, limits);
	}
	if (s->features >= QUEUE_DEAD_LETTERS)
		q.max_deliveries = PICK(s, limits);
	if (s->features >= QUEUE_DEAD_LETTERS && (q.durable || s->features < QUEUE_DURABILITY) && !one_in(s, 4))
		q.dead_letter = PICK(s, s->subject);
	return q;
}

static const char *draw_value(struct session *s)
{
	static const char *const values[] = { "0", "0", "-1", "false", "null", "\"\"", "[]", "{}", "1.5", "99999999999999",
		"\"7\"", "\"caf\\u00e9 \\\"%s\\\" \\\\\\n\"", "{\"id\":1,\"msg\":[null,{\"type\":\"ack\"}]}",
		("\"" LONG LONG LONG LONG "\"") };
	return one_in(s, 3) ? PICK(s, values) : play_text(s->model.p, "%d", ++s->published);
}

/* --- requests --- */

static void receive(struct session *s, struct model_subscription *from)
{
	static const char *const consumers[] = { "w1", "w1", "w10", "W1", "" };
	model_receive(&s->model, from, PICK(s, consumers));
}

/* Usually a message in flight; otherwise one that is ready again or gone. */
static struct model_message *draw_delivered(struct session *s, const struct model_subscription *in)
{
	struct model_message *drawn = NULL;
	bool any = one_in(s, 3);
	uint64_t seen = 0;
	for (size_t i = 0; i < in->messages; i++)
		if (in->message[i].deliveries && (any || in->message[i].state == MESSAGE_IN_FLIGHT) && one_in(s, ++seen))
			drawn = &in->message[i];
	return drawn;
}

/* A broker may look at a subscription's deadlines only when a consumer asks it. Its dead letters are due after that. */
static void flush_dead_letters(struct session *s)
{
	s->model.dead_letters_may_lag = true;
	for (size_t i = 0; i < MODEL_SUBSCRIPTIONS; i++) {
		struct model_subscription *from = &s->model.subscription[i];
		if (from->is.ack_ms && from->is.max_deliveries)
			receive(s, from);
	}
	s->model.dead_letters_may_lag = false;
}

static void pass_deadlines(struct session *s)
{
	while (!s->model.undecided && model_pass_deadlines(&s->model))
		flush_dead_letters(s);
}

static void crash(struct session *s, bool torn)
{
	model_crash(&s->model, torn);
	if (one_in(s, 4))
		model_crash(&s->model, false);
	flush_dead_letters(s);
}

/* A crash may undo a nack, so its reply promises nothing, and the crash can come between two of its saves. */
static void answer(struct session *s, struct model_subscription *in, enum queue_kind kind)
{
	struct model_message *c = in->is.ack_ms ? draw_delivered(s, in) : NULL;
	if (!c && in->is.subject)
		return;
	bool moves = c && kind == QUEUE_NACK && c->state == MESSAGE_IN_FLIGHT && in->is.dead_letter &&
		c->deliveries == in->is.max_deliveries;
	model_answer(&s->model, in, c, kind);
	if (moves && s->features >= QUEUE_DURABILITY && one_in(s, 2))
		crash(s, play_steps_are_exact(s->model.p));
}

static void step(struct session *s)
{
	struct model *m = &s->model;
	struct model_subscription *in = &PICK(s, m->subscription);
	uint64_t draw = rng_below(play_rng(m->p), 40);
	if (draw < 2 || (!in->is.subject && draw % 2)) {
		model_subscribe(m, in, draw_subscription(s));
	} else if (draw < 12) {
		const char *subject = PICK(s, s->subject);
		model_publish(m, subject, draw_value(s));
	} else if (draw < 26 || s->features < QUEUE_ACKS) {
		receive(s, in);
	} else if (draw < 35) {
		answer(s, in, draw < 29 ? QUEUE_ACK : QUEUE_NACK);
	} else if (draw < 38 || s->features < QUEUE_DURABILITY) {
		play_for(m->p, rng_between(play_rng(m->p), 1, 400));
	} else if (draw == 38) {
		model_unsubscribe(m, in);
	} else {
		crash(s, false);
	}
}

static void drain(struct session *s, struct model_subscription *from)
{
	for (;;) {
		pass_deadlines(s);
		struct model_message *c = model_receive(&s->model, from, "w9");
		if (!c)
			return;
		if (from->is.ack_ms)
			model_answer(&s->model, from, c, QUEUE_ACK);
	}
}

enum queue_feature queue_features(const struct play *p)
{
	static const char *const parts[] = { "once", "ack", "dead", "subject", "durable" };
	enum queue_feature features = QUEUE_ONCE;
	while (features < QUEUE_DURABILITY && strcmp(parts[features], play_test(p)->part->id) != 0)
		features++;
	return features;
}

void queue_play_session(struct play *p, int requests)
{
	static const char *const names[MODEL_SUBSCRIPTIONS] = { "q1", "q10", "Q1", "q" };
	struct session s = { .model.p = p, .features = queue_features(p) };
	for (size_t i = 0; i < MODEL_SUBSCRIPTIONS; i++)
		s.model.subscription[i].is.name = names[i];
	if (s.features == QUEUE_DURABILITY && play_supports(p, EXACT_STEPS, "a crash between two saves"))
		play_watch_saves(p, lane_bit(0));
	if (s.features > QUEUE_ONCE && !play_supports(p, EXACT_TIME, "random subscriptions with options or wildcards"))
		s.features = QUEUE_ONCE; /* in real time, the waits for deadlines would take too long */
	draw_subjects(&s);
	play_note(p, "one client sends random requests to new subscriptions");
	for (; requests > 0 && !s.model.undecided; requests--) {
		step(&s);
		pass_deadlines(&s);
	}
	for (size_t i = 0; i < MODEL_SUBSCRIPTIONS; i++)
		drain(&s, &s.model.subscription[i]);
	/* A wildcard subscription would keep a copy of every later message, and so hide a counter that is not saved. */
	for (size_t i = 0; i < MODEL_SUBSCRIPTIONS && s.features == QUEUE_DURABILITY; i++)
		model_unsubscribe(&s.model, &s.model.subscription[i]);
}
