#include "kafka_repeats.h"

#include "base/hash_table.h"
#include "judge/lab/live_check.h"
#include "trace/field.h"

/* A send with its retries. */
struct sent_message {
	int64_t value;             /* its own */
	struct kafka_op *first;
	bool may_exist, is_acknowledged;
	struct sent_message *next; /* with the same key and typed value */
};

/* The messages of one key that have one typed value. */
struct same_value {
	struct sent_message *first, *last;
	struct sent_message *unplaced; /* the next one that may be at an offset which no acknowledgement has named */
	size_t count;
};

struct repeats {
	struct play *play;
	struct hash_table values, senders, offsets;
	struct same_value *value;        /* by key and typed value */
	struct sent_message *of_sender;  /* by that number, and the producer with its seq */
	const struct sent_message **at;  /* by that number, and an offset */
	size_t at_cap;
};

static struct kafka_entry *entries_of(struct kafka_entries list)
{
	return (struct kafka_entry *)(uintptr_t)list.at; /* kafka_history has made them for this call */
}

static int64_t sender_of(struct play *p, const struct kafka_op *send)
{
	struct slice request = history_at(play_history(p), send->index)->request;
	struct slice producer = field_value(request, "producer"), seq = field_value(request, "seq");
	if (!producer.s || !seq.s)
		return (int64_t)send->index;
	return live_name_number(p, play_text(p, "%.*s %.*s", SLICE_ARG(producer), SLICE_ARG(seq)));
}

/* The place for the message with that value at that offset, which is NULL at first. */
static const struct sent_message **message_at(struct repeats *r, uint32_t value, int64_t offset)
{
	size_t known = r->offsets.n, i = pair_number(&r->offsets, value, offset);
	if (i == known) {
		r->at = (const struct sent_message **)arena_room(play_arena(r->play), (void *)r->at, known, &r->at_cap,
			sizeof(struct sent_message *));
		r->at[i] = NULL;
	}
	return &r->at[i];
}

static void add_message(struct repeats *r, struct same_value *same, struct sent_message *m, struct kafka_op *send)
{
	struct play *p = r->play;
	m->first = send;
	m->value = send->asked.at->value;
	if (same->count++) {
		m->value = live_name_number(p, play_text(p, "%s (copy %zu)", live_say(p, m->value), same->count));
		same->last->next = m;
	} else {
		same->first = same->unplaced = m;
	}
	same->last = m;
}

static void take_send(struct repeats *r, struct kafka_op *send)
{
	struct kafka_entry *e = entries_of(send->asked);
	uint32_t value = pair_number(&r->values, e->key, e->value);
	struct sent_message *m = &r->of_sender[pair_number(&r->senders, value, sender_of(r->play, send))];
	if (!m->first)
		add_message(r, &r->value[value], m, send);
	m->may_exist |= send->outcome != OUTCOME_FAIL;
	m->is_acknowledged |= send->outcome == OUTCOME_OK;
	if (send->outcome == OUTCOME_OK && !*message_at(r, value, e->offset)) /* a poll may precede a later send */
		*message_at(r, value, e->offset) = m;
	e->value = m->value;
}

static bool is_uncertain(const struct sent_message *m)
{
	return m->may_exist && !m->is_acknowledged;
}

/* It is unknown which of the uncertain sends is at which offset, so they all count as sent when the first one was. */
static void backdate_uncertain_sends(const struct same_value *same)
{
	const struct sent_message *earliest = NULL;
	for (const struct sent_message *m = same->first; m; m = m->next)
		if (is_uncertain(m)) {
			earliest = earliest ? earliest : m;
			m->first->call = earliest->first->call;
		}
}

/* If none is left, the result is one that the checker will find twice, or will find although it was refused. */
static const struct sent_message *take_unplaced(struct same_value *same)
{
	while (same->unplaced && !is_uncertain(same->unplaced))
		same->unplaced = same->unplaced->next;
	const struct sent_message *m = same->unplaced;
	if (m) {
		same->unplaced = m->next;
		return m;
	}
	for (m = same->first; m->next && !m->may_exist;)
		m = m->next;
	return m;
}

static void take_polled(struct repeats *r, struct kafka_entry *e)
{
	uint32_t value = pair_find(&r->values, e->key, e->value);
	if (value == HASH_ABSENT || r->value[value].count == 1)
		return;
	const struct sent_message **m = message_at(r, value, e->offset);
	if (!*m)
		*m = take_unplaced(&r->value[value]);
	e->value = (*m)->value;
}

void kafka_separate_repeats(struct play *p, struct kafka_op *ops, size_t n)
{
	struct arena *a = play_arena(p);
	struct repeats r = { .play = p, .values.arena = a, .senders.arena = a, .offsets.arena = a,
		.value = arena_zero(a, (n + 1) * sizeof *r.value), .of_sender = arena_zero(a, (n + 1) * sizeof *r.of_sender) };
	for (size_t i = 0; i < n; i++)
		if (ops[i].f == KAFKA_SEND)
			take_send(&r, &ops[i]);
	for (size_t i = 0; i < r.values.n; i++)
		backdate_uncertain_sends(&r.value[i]);
	for (size_t i = 0; i < n; i++)
		for (size_t k = 0; ops[i].f == KAFKA_POLL && k < ops[i].got.n; k++)
			take_polled(&r, &entries_of(ops[i].got)[k]);
}
