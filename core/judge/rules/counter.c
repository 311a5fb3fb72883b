/* counter.c - the sums that a read may show, and the add that explains a wrong one. */
#include "counter.h"

#include <stdlib.h>

#include "judge/check/counter_sums.h"
#include "judge/lab/claims.h"
#include "judge/lab/live_check.h"
#include "judge/play/kit.h"
#include "trace/op_facts.h"

static const char *const rules[] = {
	[COUNTER_LOST] = "linearizability: a read includes every acknowledged add",
	[COUNTER_TWICE] = "exactly-once semantics: no add is applied twice",
	[COUNTER_REFUSED] = "definite failure: a rejected add has no effect",
	[COUNTER_BACK] = "monotonic reads: the counter never goes backwards",
};

#define PROPERTY_NO_LOST_ADD "no lost adds"
#define PROPERTY_EXACTLY_ONCE "exactly-once semantics"
#define PROPERTY_DEFINITE_FAILURE "definite failure"

static const char *const properties[] = {
	[COUNTER_LOST] = PROPERTY_NO_LOST_ADD, [COUNTER_TWICE] = PROPERTY_EXACTLY_ONCE,
	[COUNTER_REFUSED] = PROPERTY_DEFINITE_FAILURE,
};

static bool is_add(const struct counter *c, const struct op *op)
{
	return op->status != OP_SKIPPED && op->call_seq && op->value > 0 && strcmp(op->f, c->add) == 0;
}

/* --- the sums that a read may show --- */

struct sums {
	int64_t acked;      /* R1 */
	size_t acked_n;
	int64_t open;       /* the sum of R2's */
	size_t open_n;
	uint64_t *reach;    /* bit s: some of R2's add up to s; 0 <= s <= open */
};

enum share { SHARE_NONE, SHARE_ACKED, SHARE_OPEN, SHARE_REFUSED };

/* What an add is for a read. */
static enum share share_of(const struct counter *c, const struct op *add, const struct op *read)
{
	if (!is_add(c, add) || add->call_seq > read->return_seq)
		return SHARE_NONE;
	if (add->status == OP_FAILED)
		return SHARE_REFUSED;
	return add->status == OP_OK && add->return_seq < read->call_seq ? SHARE_ACKED : SHARE_OPEN;
}

/* How far a read is from what was acknowledged before it. No sum of adds is as large as what a node may write. */
static int64_t off_by(const struct op *read, const struct sums *s)
{
	const int64_t far = INT64_MAX / 4;
	return (read->result > far ? far : read->result < -far ? -far : read->result) - s->acked;
}

static bool reaches(const struct sums *s, int64_t sum)
{
	return sum >= 0 && sum <= s->open && (s->reach[sum / 64] >> (sum % 64) & 1);
}

static void need_few_sums(struct play *p, int64_t sums)
{
	if (play_is_live(p) && sums > INT32_MAX)
		play_unknown(p, "the adds with an unknown outcome are too large to try all their sums");
}

/* `refused`: as if adds with a definite error were open. */
static struct sums sums_for(struct play *p, const struct counter *c, const struct op *read, bool refused)
{
	const struct history *h = play_history(p);
	struct sums s = { 0 };
	for (size_t i = 0; i < history_count(h); i++) {
		const struct op *add = history_at(h, i);
		enum share share = share_of(c, add, read);
		share = share == SHARE_REFUSED && refused ? SHARE_OPEN : share;
		s.acked += share == SHARE_ACKED ? add->value : 0;
		s.acked_n += share == SHARE_ACKED;
		s.open += share == SHARE_OPEN ? add->value : 0;
		s.open_n += share == SHARE_OPEN;
	}
	need_few_sums(p, s.open);
	size_t words = (size_t)s.open / 64 + 1;
	s.reach = arena_zero(play_arena(p), words * sizeof *s.reach);
	s.reach[0] = 1;
	for (size_t i = 0; i < history_count(h); i++) {
		enum share share = share_of(c, history_at(h, i), read);
		if (share == SHARE_OPEN || (share == SHARE_REFUSED && refused))
			counter_sums_add(s.reach, words, (uint64_t)history_at(h, i)->value);
	}
	return s;
}

/* --- saying what is wrong --- */

static const char *count_text(struct play *p, size_t n)
{
	return n == 1 ? "the one add that was" : play_text(p, "the %zu adds that were", n);
}

static const char *sum_text(struct play *p, const struct sums *s)
{
	const char *acked = s->acked_n ? play_text(p, "%lld, the sum of %s acknowledged before the read", (long long)s->acked,
		count_text(p, s->acked_n)) : "0, because no add was acknowledged before the read";
	if (s->open_n == 0)
		return acked;
	if (s->open_n == 1)
		return play_text(p, "%s. One add of %lld, whose client had no result yet, may also be included", acked,
			(long long)s->open);
	return play_text(p, "%s. Any of the %zu adds whose clients had no result yet (%lld in total) may also be included",
		acked, s->open_n, (long long)s->open);
}

static const char *read_text(struct play *p, const struct op *read)
{
	return play_text(p, "%s returned %lld at %s", play_node_name(p, read->node), (long long)read->result,
		say_time(p, read->return_ns));
}

static const char *add_text(struct play *p, const struct op *add)
{
	return play_text(p, "the add of %lld (sent to %s at %s%s)", (long long)add->value, play_node_name(p, add->node),
		say_time(p, add->call_ns),
		add->status == OP_OK ? play_text(p, ", acknowledged at %s", say_time(p, add->return_ns)) : "");
}

struct guess {
	enum counter_wrong wrong;
	const struct op *add;
	struct counter_story story;
	bool has_rival; /* an add of another amount fits as well */
};

static int rule_of(struct play *p, const struct counter *c, enum counter_wrong wrong, const struct op *read,
	const struct op *other)
{
	return c->lesson_rule ? c->lesson_rule(p, wrong, read, other) : 0;
}

static struct finding_claim claim_of_add(const struct op *add)
{
	if (add->status == OP_OK || add->status == OP_FAILED)
		return (struct finding_claim)CLAIM(add->return_seq, add->status == OP_OK ? "acknowledged it" : "rejected it");
	return (struct finding_claim)CLAIM(add->call_seq, "was given it");
}

/* Marks the culprit in place of the read. An earlier claim about the same event gives way. */
static void blame(struct play *p, const struct counter *c, enum counter_wrong wrong, const struct op *read,
	const struct op *add, struct finding *f)
{
	struct finding_claim culprit = c->culprit ? c->culprit(p, wrong, read, add) : (struct finding_claim){ 0 };
	bool is_new = culprit.seq != 0;
	for (size_t i = 0; culprit.seq && i < FINDING_CLAIMS_MAX; i++) {
		if (f->claims[i].seq == read->return_seq)
			f->claims[i] = (struct finding_claim)CLAIM(read->return_seq,
				play_text(p, "returned %lld", (long long)read->result));
		if (f->claims[i].seq == culprit.seq) {
			f->claims[i] = culprit;
			is_new = false;
		}
	}
	if (is_new)
		finding_add_claim(f, culprit);
}

/* An add may be rejected long after a read has counted it. */
static int64_t violation_ns(enum counter_wrong wrong, const struct op *read, const struct op *add)
{
	return wrong == COUNTER_REFUSED && add->return_ns > read->return_ns ? add->return_ns : read->return_ns;
}

static void add_story(struct finding *f, const struct counter_story *story)
{
	memcpy(f->evidence, story->evidence, sizeof story->evidence);
	for (size_t i = 0; i < ARRAY_LEN(story->claims); i++)
		if (story->claims[i].seq)
			finding_add_claim(f, story->claims[i]);
}

/* A sum cannot tell two adds of the same amount apart. */
static bool has_twin(struct play *p, const struct counter *c, const struct op *read, const struct op *add)
{
	for (size_t i = 0; i < history_count(play_history(p)); i++) {
		const struct op *other = history_at(play_history(p), i);
		if (other != add && other->value == add->value && share_of(c, other, read) == share_of(c, add, read))
			return true;
	}
	return false;
}

static _Noreturn void fail_guess(struct play *p, const struct counter *c, const struct op *read, const struct sums *s,
	const struct guess *g)
{
	static const char *const as_if[] = { [COUNTER_LOST] = "were missing", [COUNTER_TWICE] = "had been applied twice",
		[COUNTER_REFUSED] = "had been applied despite its definite error" };
	static const char *const counted[] = { [COUNTER_LOST] = "left it out", [COUNTER_TWICE] = "counted it twice",
		[COUNTER_REFUSED] = "counted it" };
	bool is_known = !has_twin(p, c, read, g->add);
	const char *add = is_known ? add_text(p, g->add) :
		play_text(p, "one of the adds of %lld", (long long)g->add->value);
	struct finding f = { .rule = rules[g->wrong], .kind = FINDING_SAFETY, .expected = sum_text(p, s),
		.seen = play_text(p, "%s, as if %s %s%s%s", read_text(p, read), add, as_if[g->wrong],
			g->story.more ? ". " : "", g->story.more ? g->story.more : ""),
		.hint = c->hint(p, g->wrong, read, g->add), .t_ns = violation_ns(g->wrong, read, g->add),
		.property = properties[g->wrong], .lesson_rule = rule_of(p, c, g->wrong, read, g->add),
		.subject = SUBJECT("add of", play_text(p, "%lld", (long long)g->add->value), is_known ? g->add->call_seq : 0),
		.claims = { claim_of_add(g->add), CLAIM_WRONG(read->return_seq, counted[g->wrong]) } };
	if (is_known)
		add_story(&f, &g->story);
	else
		f.claims[0].seq = 0;
	blame(p, c, g->wrong, read, g->add, &f);
	(play_fail_ops)(p, (const struct op *const[]){ read, g->add }, is_known ? 2 : 1, f);
}
#define fail_guess(p, ...) fail_guess(CHECK_HERE(p), __VA_ARGS__)

/* Of the rejected adds that the read may have counted, the first that the trace follows to the counter; or NULL. */
static const struct op *rejected_example(struct play *p, const struct counter *c, const struct op *read)
{
	for (size_t i = 0; i < history_count(play_history(p)); i++) {
		const struct op *add = history_at(play_history(p), i);
		if (share_of(c, add, read) == SHARE_REFUSED && c->story(p, COUNTER_REFUSED, read, add).evidence[0])
			return add;
	}
	return NULL;
}

/* No single add explains the value. */
static _Noreturn void fail_several(struct play *p, const struct counter *c, const struct op *read, const struct sums *s)
{
	struct sums more = sums_for(p, c, read, true);
	int64_t off = off_by(read, s);
	enum counter_wrong wrong = COUNTER_TWICE;
	const char *how = ", which no combination of the adds produces";
	if (off < 0) {
		wrong = COUNTER_LOST;
		how = play_text(p, ", which is %lld too low", (long long)-off);
	} else if (more.open_n > s->open_n && reaches(&more, off)) {
		wrong = COUNTER_REFUSED;
		how = play_text(p, ", as if some of the %zu adds rejected with a definite error had been applied",
			more.open_n - s->open_n);
	} else if (off > s->open) {
		how = play_text(p, ", which is at least %lld too high", (long long)(off - s->open));
	}
	const char *rule = wrong == COUNTER_TWICE && off <= s->open ?
		"exactly-once semantics: no add is applied twice, left out or altered" : rules[wrong];
	struct finding f = { .rule = rule, .kind = FINDING_SAFETY, .expected = sum_text(p, s),
		.seen = play_text(p, "%s%s", read_text(p, read), how), .hint = c->hint(p, wrong, read, NULL),
		.lesson_rule = rule_of(p, c, wrong, read, NULL),
		.property = properties[wrong], .subject = SUBJECT("request", read->f, read->call_seq),
		.claims = { CLAIM_WRONG(read->return_seq, play_text(p, "returned %lld", (long long)read->result)) } };
	const struct op *rejected = wrong == COUNTER_REFUSED ? rejected_example(p, c, read) : NULL;
	if (rejected) {
		struct counter_story story = c->story(p, wrong, read, rejected);
		f.subject = (struct finding_subject)SUBJECT("add of", play_text(p, "%lld", (long long)rejected->value),
			rejected->call_seq);
		f.t_ns = violation_ns(wrong, read, rejected);
		finding_add_claim(&f, claim_of_add(rejected));
		add_story(&f, &story);
	}
	blame(p, c, wrong, read, rejected, &f);
	play_fail_ops(p, OPS(read), f);
}

/* An add fits when the value is right with that add counted once more, or once less. */
static void consider(struct play *p, const struct counter *c, const struct op *read, const struct sums *s,
	const struct op *add, enum counter_wrong wrong, struct guess *best)
{
	int64_t off = off_by(read, s), once = wrong == COUNTER_LOST ? -add->value : add->value;
	if (!reaches(s, off - once))
		return;
	struct guess g = { .wrong = wrong, .add = add, .story = c->story(p, wrong, read, add) };
	if (g.story.score > best->story.score)
		*best = g;
	else if (best->add && g.story.score == best->story.score && add->value != best->add->value)
		best->has_rival = true;
}

/* With many pending adds there are so many possible sums that some add fits the difference by coincidence. */
static bool may_fit_at_random(struct play *p, const struct counter *c, const struct op *read, const struct sums *s)
{
	int64_t sums = 0, range = s->open + 1;
	for (int64_t word = 0; word <= s->open / 64; word++)
		sums += __builtin_popcountll(s->reach[word]);
	for (size_t i = 0; i < history_count(play_history(p)); i++) {
		const struct op *add = history_at(play_history(p), i);
		if (share_of(c, add, read) == SHARE_ACKED && s->open + add->value > range)
			range = s->open + add->value;
	}
	return s->open_n > 2 && sums * (int64_t)s->acked_n > range / 4;
}

static _Noreturn void fail_value(struct play *p, const struct counter *c, const struct op *read, const struct sums *s)
{
	const struct history *h = play_history(p);
	struct guess best = { .add = NULL };
	for (size_t i = 0; i < history_count(h); i++) {
		const struct op *add = history_at(h, i);
		enum share share = share_of(c, add, read);
		if (share == SHARE_ACKED && c->predates && c->predates(p, read, add))
			fail_guess(p, c, read, s,
				&(struct guess){ .wrong = COUNTER_LOST, .add = add, .story = c->story(p, COUNTER_LOST, read, add) });
		if (share == SHARE_REFUSED)
			consider(p, c, read, s, add, COUNTER_REFUSED, &best);
		if (share == SHARE_ACKED || share == SHARE_OPEN)
			consider(p, c, read, s, add, COUNTER_TWICE, &best);
		if (share == SHARE_ACKED)
			consider(p, c, read, s, add, COUNTER_LOST, &best);
	}
	if (best.add && (best.story.score >= COUNTER_SCORE_SURE || (!best.has_rival && !may_fit_at_random(p, c, read, s))))
		fail_guess(p, c, read, s, &best);
	fail_several(p, c, read, s);
}

/* --- judging --- */

static void take_value(struct play *p, const struct counter *c, struct op *read)
{
	const json_t *value = json_get(play_answer(p, read), c->key);
	if (!json_whole(value, &read->result))
		FAIL_OPS(p, OPS(read), .rule = play_text(p, "reply format: %s_ok contains the counter value", c->read),
			.expected = play_text(p, "{\"type\":\"%s_ok\",\"%s\":N}, where N is an integer", c->read, c->key),
			.seen = say_answer(p, read), .hint = value ? "return a JSON integer, without quotes or a fractional part" :
				play_text(p, "put the value in the field \"%s\"", c->key), .kind = FINDING_OTHER,
			.property = "reply format");
}

/* What a read shows came there in messages. */
static void need_ways(struct play *p, const struct counter *c, const struct op *read)
{
	const struct history *h = play_history(p);
	for (size_t i = 0; i < history_count(h); i++)
		if (share_of(c, history_at(h, i), read) == SHARE_ACKED)
			need_way(p, history_at(h, i)->call_seq, read->return_seq, add_text(p, history_at(h, i)));
}

/* R4 */
static void need_no_less(struct play *p, const struct counter *c, struct op *const *reads, size_t n, const struct op *b)
{
	for (size_t k = 0; k < n; k++) {
		const struct op *a = reads[k];
		if (a->return_seq > b->call_seq || a->result <= b->result)
			continue;
		FAIL_OPS(p, OPS(a, b), .rule = rules[COUNTER_BACK], .kind = FINDING_SAFETY,
			.expected = play_text(p, "at least %lld, because %s", (long long)a->result, read_text(p, a)),
			.seen = play_text(p, "in a later read, %s", read_text(p, b)), .hint = c->hint(p, COUNTER_BACK, b, a),
			.lesson_rule = rule_of(p, c, COUNTER_BACK, b, a),
			.property = "monotonic reads", .subject = SUBJECT("request", b->f, b->call_seq),
			.claims = { CLAIM(a->return_seq, play_text(p, "returned %lld", (long long)a->result)),
				CLAIM_WRONG(b->return_seq, play_text(p, "returned %lld", (long long)b->result)) });
	}
}

size_t need_counter(struct play *p, const struct counter *c)
{
	const struct history *h = play_history(p);
	struct op **reads = arena_alloc(play_arena(p), (history_count(h) + 1) * sizeof *reads);
	size_t n = 0;
	for (size_t i = 0; i < history_count(h); i++)
		if (history_at(h, i)->status == OP_OK && strcmp(history_at(h, i)->f, c->read) == 0)
			reads[n++] = history_at(h, i);
	qsort(reads, n, sizeof *reads, compare_op_returns);
	for (size_t i = 0; i < n; i++)
		take_value(p, c, reads[i]);
	int64_t bits = 0; /* the sums of every read stay in the arena */
	for (size_t i = 0; i < n; i++) {
		struct sums s = sums_for(p, c, reads[i], false);
		bits += s.open;
		need_few_sums(p, bits);
		if (!reaches(&s, off_by(reads[i], &s)))
			fail_value(p, c, reads[i], &s);
		need_no_less(p, c, reads, n, reads[i]);
		need_ways(p, c, reads[i]);
	}
	return n;
}
