/* check_kafka.c - reconstructs each log from all offsets that clients saw, then compares every operation with it. */
#include "check_kafka.h"

#include <stdlib.h>

#include "base/hash_table.h"
#include "base/sort_order.h"

/* An offset that is known to hold a message, and the first operation that showed it. */
struct record {
	struct kafka_entry entry;
	const struct kafka_op *op;
};

struct message {
	const struct kafka_op *sent; /* the first attempt */
	const struct kafka_op *acknowledged, *polled;
	bool may_exist;              /* some attempt did not fail */
	struct record record;
};

/* What one client last saw of one key. It counts only while `assignment` is the client's current one. */
struct position {
	struct record sent, polled;
	size_t assignment;
};

struct checker {
	struct arena *arena;
	const struct kafka_op *op;
	size_t n, entries;
	bool strict;
	struct hash_table message_index, position_index;
	struct message *message;
	struct position *position;
	struct record *record; /* sorted by key and offset */
	size_t records;
	struct kafka_report report;
};

/* Keeps the anomaly that comes first in the enum. */
static void found(struct checker *c, enum kafka_anomaly anomaly, struct record a, struct record b)
{
	if (c->report.anomaly == KAFKA_VALID || anomaly < c->report.anomaly)
		c->report = (struct kafka_report){ anomaly, a.op, b.op, a.entry, b.entry };
}

static struct message *message_of(struct checker *c, struct kafka_entry e)
{
	return &c->message[pair_number(&c->message_index, e.key, e.value)];
}

static const struct kafka_entry *find_key(struct kafka_entries list, int64_t key)
{
	for (size_t i = 0; i < list.n; i++)
		if (list.at[i].key == key)
			return &list.at[i];
	return NULL;
}

/* --- the logs --- */

DEFINE_ORDER(compare_records, struct record, .entry.key, .entry.offset)

static void add_send(struct checker *c, const struct kafka_op *op)
{
	struct message *m = message_of(c, *op->asked.at);
	m->sent = m->sent ? m->sent : op;
	m->may_exist |= op->outcome != OUTCOME_FAIL;
	if (op->outcome == OUTCOME_OK && !m->acknowledged)
		m->acknowledged = op;
}

static void add_record(struct checker *c, struct hash_table *offsets, struct record r)
{
	struct message *m = message_of(c, r.entry);
	uint32_t i = pair_number(offsets, r.entry.key, r.entry.offset);
	if (i == c->records)
		c->record[c->records++] = r;
	if (!m->record.op)
		m->record = r;
	if (r.op->f == KAFKA_POLL && !m->polled)
		m->polled = r.op;
	if (!m->sent || m->sent->call > r.op->ret)
		found(c, KAFKA_PHANTOM, r, (struct record){ .op = NULL });
	else if (!m->may_exist)
		found(c, KAFKA_ABORTED_READ, r, (struct record){ r.entry, m->sent });
	else if (c->record[i].entry.value != r.entry.value)
		found(c, KAFKA_INCONSISTENT_OFFSETS, r, c->record[i]);
	else if (m->record.entry.offset != r.entry.offset)
		found(c, KAFKA_DUPLICATE, r, m->record);
}

static void build_logs(struct checker *c)
{
	struct hash_table offsets = { .arena = c->arena };
	for (const struct kafka_op *op = c->op; op < c->op + c->n; op++)
		if (op->f == KAFKA_SEND)
			add_send(c, op);
	for (const struct kafka_op *op = c->op; op < c->op + c->n; op++)
		for (size_t i = 0; (op->f == KAFKA_SEND || op->f == KAFKA_POLL) && i < op->got.n; i++)
			add_record(c, &offsets, (struct record){ op->got.at[i], op });
	qsort(c->record, c->records, sizeof *c->record, compare_records);
}

/* The first record at or after that key and offset, or the end of the array. */
static const struct record *seek(const struct checker *c, struct kafka_entry from)
{
	size_t low = 0, high = c->records;
	while (low < high) {
		size_t middle = low + (high - low) / 2;
		if (compare_records(&c->record[middle], &(struct record){ .entry = from }) < 0)
			low = middle + 1;
		else
			high = middle;
	}
	return &c->record[low];
}

static void check_lost_writes(struct checker *c)
{
	struct record later = { .op = NULL }; /* a polled message further on in the same log */
	for (size_t i = c->records; i-- > 0;) {
		const struct record *r = &c->record[i];
		const struct message *m = message_of(c, r->entry);
		if (later.op && later.entry.key != r->entry.key)
			later.op = NULL;
		if (m->polled)
			later = (struct record){ r->entry, m->polled };
		else
			found(c, later.op ? KAFKA_LOST_WRITE : KAFKA_UNSEEN, *r, later);
	}
}

static void check_real_time_order(struct checker *c)
{
	struct record newest = { .op = NULL }; /* of the earlier messages in this log, the one that was sent last */
	for (const struct record *r = c->record; r < c->record + c->records; r++) {
		const struct message *m = message_of(c, r->entry);
		if (newest.op && newest.entry.key != r->entry.key)
			newest.op = NULL;
		if (newest.op && m->acknowledged && m->acknowledged->ret < newest.op->call)
			found(c, KAFKA_NONMONOTONIC_SEND, newest, (struct record){ r->entry, m->acknowledged });
		if (!newest.op || m->sent->call > newest.op->call)
			newest = (struct record){ r->entry, m->sent };
	}
}

/* --- each client's view --- */

static struct position *position_of(struct checker *c, const struct kafka_op *op, int64_t key, size_t assignment)
{
	struct position *at = &c->position[pair_number(&c->position_index, op->process, key)];
	if (at->assignment != assignment || op->process == KAFKA_NONE)
		*at = (struct position){ .assignment = assignment };
	return at;
}

static void check_send(struct checker *c, const struct kafka_op *op, size_t assignment)
{
	struct record r = { *op->got.at, op };
	struct position *at = position_of(c, op, r.entry.key, assignment);
	if (at->sent.op && r.entry.offset < at->sent.entry.offset)
		found(c, KAFKA_NONMONOTONIC_SEND, r, at->sent);
	at->sent = r;
}

/* The polled record `r` must be the first one at or after `from`, or the first one after it if `after` is set. */
static void check_next(struct checker *c, struct record r, struct record from, bool after)
{
	if (r.entry.offset < from.entry.offset || (after && r.entry.offset == from.entry.offset)) {
		found(c, KAFKA_NONMONOTONIC_POLL, r, from);
		return;
	}
	const struct record *next = seek(c, from.entry) + after;
	assert(next < c->record + c->records && next->entry.key == r.entry.key); /* at the latest, `r` itself */
	if (next->entry.offset != r.entry.offset)
		found(c, KAFKA_POLL_SKIP, r, *next);
}

static void check_poll(struct checker *c, const struct kafka_op *op, size_t assignment)
{
	for (size_t i = 0; i < op->got.n; i++) {
		struct record r = { op->got.at[i], op };
		if (i > 0 && op->got.at[i - 1].key == r.entry.key) {
			check_next(c, r, (struct record){ op->got.at[i - 1], op }, true);
		} else {
			const struct kafka_entry *from = c->strict ? find_key(op->asked, r.entry.key) : NULL;
			struct record last = position_of(c, op, r.entry.key, assignment)->polled;
			if (from)
				check_next(c, r, (struct record){ .entry = *from }, false);
			else if (last.op)
				check_next(c, r, last, true);
		}
		position_of(c, op, r.entry.key, assignment)->polled = r;
	}
}

static void check_clients(struct checker *c)
{
	struct hash_table processes = { .arena = c->arena };
	size_t *assignments = arena_zero(c->arena, (c->n + 1) * sizeof *assignments);
	for (const struct kafka_op *op = c->op; op < c->op + c->n; op++) {
		size_t *assignment = &assignments[pair_number(&processes, op->process, 0)];
		if (op->f == KAFKA_SEND && op->outcome == OUTCOME_OK) {
			check_send(c, op, *assignment);
		} else if (op->f == KAFKA_POLL) {
			check_poll(c, op, *assignment);
		} else if ((op->f == KAFKA_ASSIGN || op->f == KAFKA_LIST) && op->outcome != OUTCOME_FAIL) {
			for (size_t i = 0; i < op->asked.n; i++)
				position_of(c, op, op->asked.at[i].key, *assignment)->assignment++;
			++*assignment;
		}
	}
}

/* --- committed offsets --- */

static void check_listed(struct checker *c, const struct kafka_op *list, int64_t key)
{
	const struct kafka_entry *listed = find_key(list->got, key);
	struct record r = { { key, listed ? listed->offset : KAFKA_NONE, KAFKA_NONE }, list };
	bool was_committed = !listed;
	for (const struct kafka_op *op = c->op; op < c->op + c->n && op->call < list->ret; op++) {
		const struct kafka_entry *e = op->f == KAFKA_COMMIT ? find_key(op->asked, key) : NULL;
		if (!e || op->outcome == OUTCOME_FAIL)
			continue;
		was_committed |= e->offset == r.entry.offset;
		if (op->outcome == OUTCOME_OK && op->ret < list->call && e->offset > r.entry.offset)
			found(c, KAFKA_LOST_COMMIT, r, (struct record){ *e, op });
	}
	if (!was_committed)
		found(c, KAFKA_PHANTOM_COMMIT, r, (struct record){ .op = NULL });
}

static void check_commits(struct checker *c)
{
	for (const struct kafka_op *op = c->op; op < c->op + c->n; op++)
		for (size_t i = 0; op->f == KAFKA_LIST && op->outcome == OUTCOME_OK && i < op->asked.n; i++)
			check_listed(c, op, op->asked.at[i].key);
}

struct kafka_report kafka_check(struct arena *a, const struct kafka_op *op, size_t n, bool strict)
{
	struct checker c = { .arena = a, .op = op, .n = n, .entries = 1, .strict = strict,
		.message_index = { .arena = a }, .position_index = { .arena = a } };
	for (size_t i = 0; i < n; i++)
		c.entries += op[i].asked.n + op[i].got.n;
	c.message = arena_zero(a, c.entries * sizeof *c.message);
	c.position = arena_zero(a, c.entries * sizeof *c.position);
	c.record = arena_zero(a, c.entries * sizeof *c.record);
	build_logs(&c);
	if (c.report.anomaly != KAFKA_VALID) /* the other checks need one message for each offset */
		return c.report;
	check_clients(&c);
	check_lost_writes(&c);
	if (strict) {
		check_real_time_order(&c);
		check_commits(&c);
	}
	return c.report;
}

/* --- explanations --- */

const char *kafka_anomaly_name(enum kafka_anomaly anomaly)
{
	static const char *const names[KAFKA_ANOMALIES] = {
		"valid", "phantom", "aborted-read", "inconsistent-offsets", "duplicate", "nonmonotonic-send",
		"nonmonotonic-poll", "poll-skip", "lost-write", "phantom-commit", "lost-commit", "unseen",
	};
	return names[anomaly];
}

static const char *explain_in_key(struct arena *a, const struct kafka_report *r, const char *value, const char *other)
{
	long long at = r->entry.offset, other_at = r->other_entry.offset;
	switch (r->anomaly) {
	case KAFKA_PHANTOM:
		return arena_printf(a, "a poll returned %s at offset %lld, but no client had sent it", value, at);
	case KAFKA_ABORTED_READ:
		return arena_printf(a, "a poll returned %s, although its send failed with a definite error", value);
	case KAFKA_INCONSISTENT_OFFSETS:
		return arena_printf(a, "offset %lld holds both %s and %s", at, other, value);
	case KAFKA_DUPLICATE:
		return arena_printf(a, "message %s is at both offset %lld and offset %lld", value, other_at, at);
	case KAFKA_NONMONOTONIC_SEND:
		return arena_printf(a, "%s was sent after %s was acknowledged, but got a lower offset (%lld, against %lld)",
			value, other, at, other_at);
	case KAFKA_NONMONOTONIC_POLL:
		return arena_printf(a, "a poll returned offset %lld %s offset %lld", at,
			r->other ? "after the client had received" : "when asked to start at", other_at);
	case KAFKA_POLL_SKIP:
		return arena_printf(a, "a poll jumped to offset %lld and skipped message %s at offset %lld", at, other,
			other_at);
	case KAFKA_LOST_WRITE:
		return arena_printf(a, "%s was acknowledged at offset %lld, and no poll returned it, although one returned "
			"offset %lld", value, at, other_at);
	case KAFKA_PHANTOM_COMMIT:
		return arena_printf(a, "offset %lld was listed as committed, but no client had committed it", at);
	case KAFKA_LOST_COMMIT:
		return arena_printf(a, "offset %lld was committed, but %s was listed afterwards", other_at,
			r->entry.offset == KAFKA_NONE ? "none" : arena_printf(a, "%lld", at));
	default:
		return arena_printf(a, "%s was acknowledged at offset %lld, but no poll returned it", value, at);
	}
}

const char *kafka_explain(struct arena *a, const struct kafka_report *r, const char *(*show)(const void *, int64_t),
	const void *ctx)
{
	return arena_printf(a, "in key %s, %s", show(ctx, r->entry.key),
		explain_in_key(a, r, show(ctx, r->entry.value), show(ctx, r->other_entry.value)));
}
