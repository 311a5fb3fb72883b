#include "message_mutator.h"

#include "base/array.h"
#include "trace/field.h"

enum { FIRST_KIND = ALTERED_NUMBER, KINDS = ALTERED_COUNT - FIRST_KIND, ENVELOPE_BYTES = 200 };

enum sending { INSTEAD, BEFORE, AFTER, WITHHOLD };

/* What happens to the messages of one sender, round and type. */
struct decision {
	uint64_t key;
	lane_set receivers; /* 0: nothing */
	enum sending sending;
	bool has_begun;
	/* The last message and its mutation, so that all receivers of a broadcast get the same. In the run's arena. */
	struct slice original, mutated, what;
	enum alteration kind;
};

struct message_mutator {
	struct play *play;
	const struct byzantine_format *format;
	const struct traitors *keys;
	fault_filter is_left_out;
	uint64_t seed;
	unsigned kinds;   /* a bit for each enum alteration of this run */
	unsigned percent; /* of the decisions that change something */
	struct knowledge known; /* Byzantine nodes share what they know */
	uint64_t read;          /* the last event in `known` */
	struct decision *decisions;
	size_t n, cap;
};

struct message_mutator *message_mutator_new(struct play *p, const struct byzantine_format *format,
	const struct traitors *keys, uint64_t seed, fault_filter is_left_out)
{
	static const unsigned percents[] = { 15, 40, 70, 100 };
	struct message_mutator *m = arena_alloc(play_arena(p), sizeof *m);
	struct rng rng;
	rng_seed(&rng, seed);
	*m = (struct message_mutator){ .play = p, .format = format, .keys = keys, .is_left_out = is_left_out,
		.seed = seed };
	m->kinds = (unsigned)rng_between(&rng, 1, (1 << KINDS) - 1) << FIRST_KIND;
	m->percent = percents[rng_below(&rng, ARRAY_LEN(percents))];
	return m;
}

/* --- what the Byzantine nodes have seen --- */

static void learn_value(struct message_mutator *m, struct slice value)
{
	struct knowledge *k = &m->known;
	for (size_t i = k->values_n; i-- > 0;)
		if (slice_is(value, k->values[i]))
			return;
	ARENA_APPEND(play_arena(m->play), k->values, k->values_n, k->values_cap, arena_copy(play_arena(m->play), value).s);
}

/* It is or contains a signed message or a certificate. */
static bool has_signatures(struct slice value)
{
	struct slice key, inner;
	if (value.s[0] == '{' && (message_has_signature(value) || field_value(value, "sigs").s))
		return true;
	for (size_t pos = 0; value.s[0] == '{' && json_member_next(value, &pos, &key, &inner);)
		if (has_signatures(inner))
			return true;
	for (size_t pos = 0; value.s[0] == '[' && json_item_next(value, &pos, &inner);)
		if (has_signatures(inner))
			return true;
	return false;
}

static void learn_message(struct message_mutator *m, struct slice body)
{
	struct knowledge *k = &m->known;
	if (k->messages_n && slice_eq(k->messages[k->messages_n - 1], body))
		return;
	ARENA_APPEND(play_arena(m->play), k->messages, k->messages_n, k->messages_cap, body);
	if (body.n && !message_has_signature(body) && has_signatures(body))
		ARENA_APPEND(play_arena(m->play), k->batches, k->batches_n, k->batches_cap, body);
	struct slice value;
	if (field_string(play_arena(m->play), body, m->format->value, &value) == FIELD_READ && value.n)
		learn_value(m, value);
}

static void learn(struct message_mutator *m, const struct event *e)
{
	const struct lanes *l = play_lanes(m->play);
	int at = event_lane(e);
	if (!lane_is_node(l, at) || !(play_traitors(m->play) & lane_bit(at)) || event_is_lie(e))
		return;
	if ((e->kind == EVENT_SEND || e->kind == EVENT_RECV) && lane_is_node(l, e->src) && lane_is_node(l, e->dst))
		learn_message(m, trace_body(play_trace(m->play), e));
	const char *value = e->kind == EVENT_CALL && m->format->request_value ? m->format->request_value(m->play, e) : NULL;
	if (value)
		learn_value(m, slice_of(value));
}

/* --- decisions --- */

static struct decision draw_decision(const struct message_mutator *m, uint64_t key)
{
	static const enum sending sendings[] = { INSTEAD, INSTEAD, INSTEAD, INSTEAD, BEFORE, BEFORE, AFTER, WITHHOLD };
	struct decision d = { .key = key };
	struct rng rng;
	rng_seed(&rng, key);
	if (rng_below(&rng, 100) < m->percent)
		d.receivers = rng_below(&rng, 2) ? ~(lane_set)0 : rng_next(&rng);
	d.sending = sendings[rng_below(&rng, ARRAY_LEN(sendings))];
	return d;
}

static struct decision *decision_for(struct message_mutator *m, uint64_t key)
{
	for (size_t i = m->n; i-- > 0;)
		if (m->decisions[i].key == key)
			return &m->decisions[i];
	m->decisions = arena_room(play_arena(m->play), m->decisions, m->n, &m->cap, sizeof *m->decisions);
	m->decisions[m->n] = draw_decision(m, key);
	return &m->decisions[m->n++];
}

static bool try_kind(struct message_mutator *m, struct decision *d, struct mutation *mutation, enum alteration kind)
{
	struct buf body = BUF_EMPTY, what = BUF_EMPTY;
	bool done = (m->kinds >> kind & 1) && mutate(mutation, kind, d->original, &body, &what) &&
		body.n + ENVELOPE_BYTES <= LINE_MAX_BYTES;
	if (done) {
		d->kind = kind;
		d->mutated = arena_copy(play_arena(m->play), buf_as_slice(&body));
		d->what = arena_copy(play_arena(m->play), buf_as_slice(&what));
	}
	buf_done(&body);
	buf_done(&what);
	return done;
}

/* Few messages have a certificate or a batch inside, so the kinds that need one often get the first try. */
static void prepare_mutation(struct message_mutator *m, struct decision *d, int src, struct slice body)
{
	while (m->read < trace_count(play_trace(m->play)))
		learn(m, trace_at(play_trace(m->play), ++m->read));
	struct mutation mutation = { .format = m->format, .keys = m->keys, .lanes = play_lanes(m->play), .known = &m->known,
		.node = src };
	rng_seed(&mutation.rng, rng_derive(d->key, 1));
	d->original = arena_copy(play_arena(m->play), body);
	d->mutated = SLICE_NONE;
	if (rng_below(&mutation.rng, 3) &&
		try_kind(m, d, &mutation, rng_below(&mutation.rng, 2) ? ALTERED_CONTENTS : ALTERED_CERTIFICATE))
		return;
	uint64_t first = rng_below(&mutation.rng, KINDS);
	for (uint64_t i = 0; i < KINDS; i++)
		if (try_kind(m, d, &mutation, (enum alteration)(FIRST_KIND + (first + i) % KINDS)))
			return;
}

static struct slice describe(const struct message_mutator *m, const struct decision *d, int src, int dst,
	struct slice type)
{
	struct play *p = m->play;
	const char *from = play_node_name(p, src), *to = play_node_name(p, dst), *name = play_quote(p, type);
	if (d->sending == WITHHOLD)
		return slice_of(play_text(p, "%s withholds its %s from %s", from, name, to));
	return slice_of(play_text(p, "%s alters %s %s to %s: %s", from,
		d->sending == INSTEAD ? "its" : "a copy of its", name, to, d->what.s));
}

int message_mutator_apply(struct message_mutator *m, int src, struct round round, struct slice type,
	struct delivery out[2])
{
	struct decision *d = decision_for(m, round_key(rng_derive(m->seed, (uint64_t)src), round, type));
	struct delivery original = out[0], changed = out[0];
	if (!(d->receivers & lane_bit(original.dst)))
		return 1;
	if (d->sending != WITHHOLD && !slice_eq(d->original, original.body))
		prepare_mutation(m, d, src, original.body);
	if (d->sending != WITHHOLD && !d->mutated.s)
		return 1;
	if (!d->has_begun && m->is_left_out(m->play)) {
		d->receivers = 0;
		return 1;
	}
	changed.note = describe(m, d, src, original.dst, type);
	changed.note_arg = d->has_begun ? NOTE_BYZANTINE_AGAIN : NOTE_BYZANTINE_FAULT;
	d->has_begun = true;
	if (d->sending == WITHHOLD) {
		changed.fate = DELIVERY_WITHHELD;
	} else {
		changed.body = d->mutated;
		changed.alteration = (uint8_t)d->kind;
	}
	out[0] = d->sending == AFTER ? original : changed;
	out[1] = d->sending == AFTER ? changed : original;
	return d->sending == BEFORE || d->sending == AFTER ? 2 : 1;
}
