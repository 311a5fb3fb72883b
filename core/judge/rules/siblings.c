/* siblings.c - several replicas hold one value, and everybody may write on his own.
 *
 * What is in conflict follows from who could know what (past.h). A write *has seen* another one when its node had shown
 * that value, or had confirmed it, before: then the other must go. A write *may have seen* another one when messages
 * can have brought word of it: only then may the other go. Between the two lies what nobody sees from outside. */
#include "base/hash_table.h"
#include "judge/lab/claims.h"
#include "judge/lab/live_check.h"
#include "judge/play/diagnosis/suspects.h"
#include "judge/play/kit.h"
#include "trace/canon.h"
#include "carried.h"
#include "ints.h"

struct siblings {
	const struct replicas *words;
	const struct op **write, **read; /* in the order of their calls; in the run's arena */
	size_t writes, reads;
	int64_t *value;                  /* of each write */
	uint64_t *acknowledged;          /* of each write: the place of its acknowledgement; 0: there is none */
	struct hash_table repeated;      /* values that a user has written more than once */
	int64_t **shown;                 /* what each read shows, */
	int *shown_n;                    /* and how many that are */
};

static int64_t value_of(const struct siblings *v, const struct op *write)
{
	int64_t value = 0;
	slice_int(json_member(write->request, v->words->value), &value);
	return value;
}

static void take_read(struct play *p, struct siblings *v, const struct op *op, int64_t *room)
{
	int n = ints_read(json_member(op->answer, v->words->list), room);
	n = n < 0 ? 0 : n;
	v->shown[v->reads] = arena_alloc(play_arena(p), ((size_t)n + 1) * sizeof *room);
	memcpy(v->shown[v->reads], room, (size_t)n * sizeof *room);
	v->shown_n[v->reads] = n;
	v->read[v->reads++] = op;
}

/* A node may acknowledge a write after its client has timed out. */
static uint64_t acknowledgement(struct play *p, const struct op *write)
{
	if (write->status == OP_OK)
		return write->return_seq;
	const struct trace *t = play_trace(p);
	const struct event *reply = trace_reply(t, trace_at(t, write->call_seq));
	return reply && !slice_is(trace_type_name(t, reply->type), "error") ? reply->seq : 0;
}

static void find_repeated(struct play *p, struct siblings *v)
{
	struct hash_table seen = v->repeated = (struct hash_table){ .arena = play_arena(p) };
	for (size_t i = 0; play_is_live(p) && i < v->writes; i++) {
		size_t known = seen.n;
		if (pair_number(&seen, v->value[i], 0) < known)
			pair_number(&v->repeated, v->value[i], 0);
	}
}

/* A read with this value does not tell which write its node has seen. */
static bool is_repeated(const struct siblings *v, int64_t value)
{
	return pair_find(&v->repeated, value, 0) != HASH_ABSENT;
}

static struct siblings take_all(struct play *p, const struct replicas *words)
{
	const struct history *h = play_history(p);
	struct arena *a = play_arena(p);
	size_t n = history_count(h) + 1;
	int64_t *room = arena_alloc(a, INTS_MAX * sizeof *room);
	struct siblings v = { .words = words, .write = arena_alloc(a, n * sizeof *v.write),
		.read = arena_alloc(a, n * sizeof *v.read), .shown = arena_alloc(a, n * sizeof *v.shown),
		.shown_n = arena_alloc(a, n * sizeof *v.shown_n) };
	for (size_t i = 0; i + 1 < n; i++) {
		const struct op *op = history_at(h, i);
		if (op->call_seq && op->status != OP_FAILED && strcmp(op->f, words->add) == 0)
			v.write[v.writes++] = op;
		else if (op->status == OP_OK && strcmp(op->f, words->read) == 0)
			take_read(p, &v, op, room);
	}
	v.acknowledged = arena_alloc(a, n * sizeof *v.acknowledged);
	v.value = arena_alloc(a, n * sizeof *v.value);
	for (size_t i = 0; i < v.writes; i++) {
		v.acknowledged[i] = acknowledgement(p, v.write[i]);
		v.value[i] = value_of(&v, v.write[i]);
	}
	find_repeated(p, &v);
	return v;
}

static bool shows(const struct siblings *v, size_t read, int64_t value)
{
	for (int i = 0; i < v->shown_n[read]; i++)
		if (v->shown[read][i] == value)
			return true;
	return false;
}

static const struct op *written(const struct siblings *v, int64_t value)
{
	for (size_t i = 0; i < v->writes; i++)
		if (v->value[i] == value)
			return v->write[i];
	return NULL;
}

static struct finding_subject subject_of(struct play *p, const struct siblings *v, const struct op *write)
{
	return (struct finding_subject)SUBJECT("value", play_text(p, "%lld", (long long)value_of(v, write)),
		write->call_seq);
}

/* "n2 was given 105 at 0.120 s" */
static const char *say_write(struct play *p, const struct siblings *v, const struct op *write)
{
	return play_text(p, "%s received a write of %lld at %s", play_node_name(p, write->node), (long long)value_of(v, write),
		say_time(p, write->call_ns));
}

/* "n2 shows [105,107] at 0.300 s" */
static const char *say_read(struct play *p, const struct siblings *v, size_t read)
{
	const struct op *op = v->read[read];
	return play_text(p, "%s returned %s at %s", play_node_name(p, op->node),
		play_quote(p, json_member(op->answer, v->words->list)), say_time(p, op->return_ns));
}

/* --- only what was written, and once --- */

static void need_written(struct play *p, const struct siblings *v, size_t read)
{
	const struct op *op = v->read[read];
	for (int i = 0; i < v->shown_n[read]; i++) {
		int64_t value = v->shown[read][i];
		const struct op *write = written(v, value);
		if (!write || write->call_seq > op->return_seq)
			FAIL_OPS(p, OPS(op), .rule = "integrity: a replica returns only values that clients wrote",
				.kind = FINDING_SAFETY, .expected = "only values from earlier write requests",
				.seen = play_text(p, "%s, but no client had written %lld", say_read(p, v, read), (long long)value),
				.hint = hint_for_invented(p, "where the replica stores a value", op),
				.property = "integrity", .subject = SUBJECT("value", play_text(p, "%lld", (long long)value), 0),
				.claims = { CLAIM_WRONG(op->return_seq, "invented it") });
		if (is_repeated(v, value))
			continue;
		need_way(p, write->call_seq, op->return_seq, play_text(p, "the value %lld", (long long)value));
		for (int k = 0; k < i; k++)
			if (v->shown[read][k] == value)
				FAIL_OPS(p, OPS(write, op), .rule = "no duplication: a replica returns each value once",
					.expected = play_text(p, "%lld appears once", (long long)value), .seen = say_read(p, v, read),
					.hint = "the same write can arrive many times. What does the replica do when two version vectors are equal?",
					.kind = FINDING_SAFETY, .property = "no duplication", .subject = subject_of(p, v, write),
					.claims = { CLAIM(write->call_seq, "was given it"), CLAIM_WRONG(op->return_seq, "returned it twice") });
	}
}

/* --- what a write has seen is gone --- */

/* The read by which a node had shown the value before a place; NULL: none. */
static const struct op *shown_before(const struct siblings *v, int node, int64_t value, uint64_t place)
{
	if (is_repeated(v, value))
		return NULL;
	for (size_t i = 0; i < v->reads; i++)
		if (v->read[i]->node == node && v->read[i]->return_seq < place && shows(v, i, value))
			return v->read[i];
	return NULL;
}

/* The proof that `write` had seen `old`: a read, or the old write itself, on the same node. NULL: there is none. */
static const struct op *has_seen(const struct siblings *v, const struct op *write, const struct op *old)
{
	if (old->node == write->node && old->status == OP_OK && old->return_seq < write->call_seq)
		return old;
	return shown_before(v, write->node, value_of(v, old), write->call_seq);
}

/* The last message that brought the write's value to the node of the read after a place; 0: none. A small value could
 * be a counter of the nodes. */
static uint64_t last_arrival(struct play *p, const struct siblings *v, const struct op *write, uint64_t since,
	const struct op *read)
{
	enum { SMALLEST_TRACEABLE = 100 };
	int64_t value = value_of(v, write);
	uint64_t last = 0;
	if (value > -SMALLEST_TRACEABLE && value < SMALLEST_TRACEABLE)
		return 0;
	for (const struct event *e; (e = next_carrying(p, EVENT_RECV, value, last ? last + 1 : since, read->return_seq,
		ANY_LANE, lane_bit(read->node)));)
		last = e->seq;
	return last;
}

/* Whether the replica had the chance to drop the old value in its write handler, or only on receiving a message. */
static const char *hint_for_survivor(struct play *p, const struct op *write, const struct op *read, uint64_t stale)
{
	const char *name = play_node_name(p, read->node);
	if (write->node != read->node)
		return play_text(p, "compare the version vectors of the two writes. Does the later one include all that %s had "
			"seen, and does %s discard the earlier one?", play_node_name(p, write->node), name);
	if (!stale)
		return "compare the version vectors of the two writes. Does the write handler discard the earlier one?";
	return hint_diagnosis(p, stale, 0, play_text(p, "%s received the old value after its write, so compare the version "
		"vectors of the two writes. Does the later one dominate, and does the replica discard the earlier one?", name));
}

static void need_replaced(struct play *p, const struct siblings *v, size_t read, const struct op *old)
{
	const struct op *op = v->read[read];
	for (size_t i = 0; i < v->writes; i++) {
		const struct op *write = v->write[i], *proof;
		bool own = write->node == op->node && write->status == OP_OK && write->return_seq < op->call_seq;
		bool is_shown = shows(v, read, v->value[i]) && !is_repeated(v, v->value[i]);
		if (write->call_seq <= old->call_seq || !(own || is_shown) || !(proof = has_seen(v, write, old)))
			continue;
		const char *seen = proof == old ? say_write(p, v, old) : play_text(p, "%s returned %lld at %s",
			play_node_name(p, proof->node), (long long)value_of(v, old), say_time(p, proof->return_ns));
		uint64_t stale = write->node == op->node ? last_arrival(p, v, old, write->call_seq, op) : 0;
		FAIL_OPS(p, OPS(proof, write, op), .rule = "causality: a write supersedes every value that its replica has seen",
			.expected = play_text(p, "%lld replaces %lld", (long long)value_of(v, write), (long long)value_of(v, old)),
			.seen = play_text(p, "%s; then %s; then %s", seen, say_write(p, v, write), say_read(p, v, read)),
			.kind = FINDING_SAFETY, .hint = hint_for_survivor(p, write, op, stale),
			.property = "a write supersedes", .subject = subject_of(p, v, old),
			.claims = { CLAIM(proof->return_seq, "had it"),
				CLAIM(write->call_seq, play_text(p, "then got a write of %lld", (long long)value_of(v, write))),
				CLAIM(stale, "received it again"), CLAIM_WRONG(op->return_seq, "still returns it") });
	}
}

/* --- and nothing else is --- */

/* Somebody who may have known of it wrote later, and that may be known here. A write that was never acknowledged may
 * have taken effect at any time after its request. */
static bool may_be_replaced(struct play *p, const struct siblings *v, size_t index, const struct op *read)
{
	const struct op *old = v->write[index];
	for (size_t k = 1; k < v->writes; k++) { /* mostly it is one of the next writes */
		size_t i = (index + k) % v->writes;
		const struct op *write = v->write[i];
		if ((!v->acknowledged[i] || was_known(p, old->call_seq, v->acknowledged[i], PAST_POSSIBLE)) &&
			was_known(p, write->call_seq, read->return_seq, PAST_POSSIBLE))
			return true;
	}
	return false;
}

/* Counts the writes of other nodes that the read shows. If there is exactly one, sets `only` to it. */
static int count_rivals(const struct siblings *v, size_t read, const struct op *old, const struct op **only)
{
	int n = 0;
	for (int i = 0; i < v->shown_n[read]; i++)
		if (written(v, v->shown[read][i])->node != old->node)
			*only = n++ ? NULL : written(v, v->shown[read][i]);
	return n;
}

/* In the end a replica has heard of all. Before that, of what it was given, and of what it has shown. */
static bool has_heard(const struct siblings *v, const struct op *read, const struct op *write)
{
	return read->final || (write->node == read->node && write->return_seq < read->call_seq) ||
		shown_before(v, read->node, value_of(v, write), read->call_seq);
}

static const char *hint_for_stopped(struct play *p, const struct op *write, const struct op *read)
{
	uint64_t crash = blamed_crash(p, lane_bit(write->node) | lane_bit(read->node), write->call_seq, read->return_seq);
	return play_text(p, "trace this write from replica to replica. Where does it stop%s?%s",
		suspect_loss(p, ANY_LANE, write->call_seq, read->return_seq) ? ", and is it retransmitted after a loss" : "",
		crash ? play_text(p, " Does it survive a restart? %s", say_event(p, crash)) : "");
}

/* The value was sent to the node of the read, but every such message was lost. Returns the last loss; else NULL. */
static const struct event *lost_on_the_way(struct play *p, int64_t value, const struct op *write, const struct op *read)
{
	const struct event *last = NULL, *e;
	lane_set to = lane_bit(read->node);
	if (write->node == read->node || next_carrying(p, EVENT_RECV, value, write->call_seq, read->return_seq, ANY_LANE, to))
		return NULL;
	while ((e = next_carrying(p, EVENT_DROP, value, last ? last->seq + 1 : write->call_seq, read->return_seq,
		ANY_LANE, to)))
		last = e;
	return last;
}

static void need_arrived(struct play *p, const struct siblings *v, size_t read, const struct op *write)
{
	const struct op *op = v->read[read];
	const struct event *drop = op->final ? lost_on_the_way(p, value_of(v, write), write, op) : NULL;
	if (!drop)
		return;
	const char *to = play_node_name(p, op->node);
	FAIL_OPS(p, OPS(write, op), .rule = "convergence: all replicas eventually return the same values",
		.kind = FINDING_LIVENESS,
		.expected = play_text(p, "%lld reaches %s, because no causally later write has replaced it",
			(long long)value_of(v, write), to),
		.seen = play_text(p, "%s; every message that carried it to %s was lost, the last one from %s at %s; then %s",
			say_write(p, v, write), to, play_node_name(p, drop->src), say_time(p, drop->t_ns), say_read(p, v, read)),
		.hint = hint_diagnosis(p, drop->seq, 0, "this write never arrived. Is it retransmitted after a loss, until the "
			"receiver has this very version? An acknowledgement of an older version can arrive late"),
		.evidence = { drop->seq },
		.property = "convergence", .subject = subject_of(p, v, write),
		.claims = { CLAIM(write->return_seq, "acknowledged it"),
			CLAIM(drop->seq, "sent it, but it was lost"),
			CLAIM_LACKS(op->return_seq, "lacks it") });
}

static void need_kept(struct play *p, const struct siblings *v, size_t read)
{
	for (size_t i = 0; i < v->writes; i++) {
		const struct op *old = v->write[i], *op = v->read[read];
		if (old->status != OP_OK || (old->call_seq > op->return_seq && !op->final) || shows(v, read, v->value[i]) ||
			may_be_replaced(p, v, i, op) || !has_heard(v, op, old))
			continue;
		need_arrived(p, v, read, old);
		bool came = was_known(p, old->call_seq, op->return_seq, PAST_POSSIBLE);
		const struct op *other = NULL;
		int rivals = came ? count_rivals(v, read, old, &other) : 0;
		const char *way = other ? play_text(p, "%s, and %s", say_write(p, v, old), say_write(p, v, other)) :
			say_write(p, v, old);
		const struct event *got = next_carrying(p, EVENT_RECV, value_of(v, old), old->call_seq, op->call_seq, ANY_LANE,
			old->node == op->node ? 0 : lane_bit(op->node));
		struct finding f = { .rule = came ? "no lost updates: only a causally later write replaces a value" :
				"convergence: all replicas eventually return the same values",
			.expected = play_text(p, "%lld is on %s%s, because no causally later write has replaced it",
				(long long)value_of(v, old), play_node_name(p, op->node), op->final ? " in the final read" : ""),
			.seen = play_text(p, "%s; then %s, without %lld", way, say_read(p, v, read), (long long)value_of(v, old)),
			.hint = !rivals ? hint_for_stopped(p, old, op) : play_text(p, "compare the version vectors of %s. Does your "
				"node detect concurrent writes and keep both?%s",
				other ? "these two writes" : "this write and the ones that the read returned",
				got || old->node == op->node ? "" : " Did both reach this replica?"),
			.kind = came ? FINDING_SAFETY : FINDING_LIVENESS,
			.property = came ? "no lost updates" : "convergence", .subject = subject_of(p, v, old),
			.claims = { CLAIM(old->return_seq, "acknowledged it"),
				CLAIM(other ? other->call_seq : 0, "got a concurrent write"), CLAIM(got ? got->seq : 0, "received it"),
				CLAIM_LACKS(op->return_seq, "lacks it") } };
		if (other)
			play_fail_ops(p, OPS(old, other, op), f);
		play_fail_ops(p, OPS(old, op), f);
	}
}

static void need_same(struct play *p, const struct siblings *v, size_t a, size_t b)
{
	for (int i = 0; i < v->shown_n[a]; i++)
		if (!shows(v, b, v->shown[a][i]))
			FAIL_OPS(p, OPS(written(v, v->shown[a][i]), v->read[a], v->read[b]),
				.rule = "convergence: all replicas eventually return the same values", .kind = FINDING_LIVENESS,
				.expected = play_text(p, "%s, as on %s", play_quote(p, json_member(v->read[a]->answer, v->words->list)),
					play_node_name(p, v->read[a]->node)), .seen = say_read(p, v, b),
				.hint = "did both replicas receive the same writes? If so, compare the version vectors stored on both",
				.property = "convergence", .subject = subject_of(p, v, written(v, v->shown[a][i])),
				.claims = { CLAIM(v->read[a]->return_seq, "returns it"),
					CLAIM_LACKS(v->read[b]->return_seq, "lacks it") });
}

void need_siblings(struct play *p, const struct replicas *words)
{
	struct siblings v = take_all(p, words);
	size_t conflicts = 0, last = SIZE_MAX;
	for (size_t i = 0; i < v.reads; i++) {
		if (live_is_judged(p, v.read[i]))
			continue;
		need_written(p, &v, i);
		for (int k = 0; k < v.shown_n[i]; k++)
			if (!is_repeated(&v, v.shown[i][k]))
				need_replaced(p, &v, i, written(&v, v.shown[i][k]));
		conflicts += v.shown_n[i] > 1;
	}
	for (size_t i = 0; i < v.reads; i++) {
		if (!live_is_judged(p, v.read[i]))
			need_kept(p, &v, i);
		if (!v.read[i]->final)
			continue;
		if (last != SIZE_MAX) {
			need_same(p, &v, last, i);
			need_same(p, &v, i, last);
		}
		last = i;
	}
	play_measure(p, "reads that returned siblings", (double)conflicts, "", NULL);
}
