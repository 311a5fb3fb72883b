/* txn_serial_order.c - strict serializability of registers is linearizability of the whole store.
 *
 * The state has a word for each key, which holds the number of its current version. A long history has many keys, but
 * uses few at a time, so a key takes over the word of one that is no longer used. An operation's list has two numbers
 * for each step: its word and its version. */
#include "check_txn.h"

#include <stdlib.h>

#include "base/array.h"
#include "base/hash_table.h"
#include "base/sort_order.h"

enum { NEVER_WRITTEN = -1 };
/* The search is exponential in the concurrency. A brief one has a linear budget beyond these sizes. */
enum { FULL_OPS_MAX = 2000, FULL_CONCURRENCY_MAX = 24 };
enum { SHORT_BYTES = 48 << 20, SHORT_BYTES_PER_OP = 512, SHORT_WORK = 1 << 24, SHORT_WORK_PER_OP = 500 };
constexpr int64_t UNREAD = INT64_MIN + 1; /* stands for every value that no transaction read */

struct store {
	struct hash_table versions; /* key and value; the first `read` of them were read */
	size_t read;
	uint64_t *first_read;       /* by version: when the first transaction that read it completed */
	struct hash_table bodies;   /* numbers sequences of writes, as pairs of a shorter sequence and a version */
	int64_t initial;
};

struct step_context {
	const struct store *store;
	const struct txn *txn;
};

static bool store_step(struct lin_state now, const struct lin_op *op, int64_t *next, size_t *next_n)
{
	const struct step_context *c = op->context;
	memcpy(next, now.w, now.n * sizeof *next);
	*next_n = now.n;
	for (size_t i = 0; i < c->txn->micro_n; i++) {
		const struct txn_micro *m = &c->txn->micro[i];
		int64_t *word = &next[op->list[2 * i]], version = op->list[2 * i + 1];
		if (m->f != TXN_READ) {
			*word = version;
		} else if (c->txn->status == TXN_OK && *word != version) {
			bool written = *word != NEVER_WRITTEN &&
				hash_table_integers(&c->store->versions, (size_t)*word)[0] == m->key;
			if (written || m->value != c->store->initial)
				return false;
		}
	}
	return true;
}

static bool is_read_only(const struct lin_op *op)
{
	return op->f == LIN_READ;
}

static void index_reads(struct store *s, const struct txn *txns, size_t n)
{
	size_t cap = 0;
	for (const struct txn *t = txns; t < txns + n; t++)
		for (size_t k = 0; k < t->micro_n && t->status == TXN_OK; k++) {
			if (t->micro[k].f != TXN_READ)
				continue;
			size_t version = pair_number(&s->versions, t->micro[k].key, t->micro[k].value);
			if (version == s->read)
				ARENA_APPEND(s->versions.arena, s->first_read, s->read, cap, t->ret);
			if (t->ret < s->first_read[version])
				s->first_read[version] = t->ret;
		}
}

/* Returns the time when one of its writes had first been read, or LIN_MAYBE. */
static uint64_t translate(struct arena *a, struct store *s, const struct txn *t, struct lin_op *op)
{
	struct step_context *c = arena_alloc(a, sizeof *c);
	int64_t *list = arena_zero(a, 2 * t->micro_n * sizeof *list);
	uint64_t seen = LIN_MAYBE;
	*c = (struct step_context){ s, t };
	*op = (struct lin_op){ .call = t->call, .ret = t->status == TXN_OK ? t->ret : LIN_MAYBE, .f = LIN_READ,
		.value = -1, .list = list, .list_n = 2 * t->micro_n, .index = t->index, .context = c };
	for (size_t k = 0; k < t->micro_n; k++) {
		const struct txn_micro *m = &t->micro[k];
		uint32_t version = pair_find(&s->versions, m->key, m->value);
		list[2 * k + 1] = version < s->read ? version : pair_number(&s->versions, m->key, UNREAD);
		if (m->f == TXN_READ)
			continue;
		op->f = LIN_WRITE;
		if (t->status == TXN_MAYBE) /* the search tries only one order of those with equal values */
			op->value = pair_number(&s->bodies, op->value, list[2 * k + 1]);
		if (version < s->read && s->first_read[version] < seen)
			seen = s->first_read[version];
	}
	return seen;
}

/* --- words --- */

struct span {
	uint64_t from, to;
	size_t id;
};

DEFINE_ORDER(by_start, struct span, .from, .id)

/* Sets lane[id] so that spans that overlap are in different lanes. Returns the number of lanes. */
static size_t assign_lanes(struct arena *a, struct span *spans, size_t n, int64_t *lane)
{
	uint64_t *ends = arena_alloc(a, n * sizeof *ends);
	size_t lanes = 0;
	qsort(spans, n, sizeof *spans, by_start);
	for (const struct span *s = spans; s < spans + n; s++) {
		size_t i = 0;
		while (i < lanes && ends[i] >= s->from)
			i++;
		lanes += i == lanes;
		ends[i] = s->to;
		lane[s->id] = (int64_t)i;
	}
	return lanes;
}

/* Minimizing a counterexample lets operations happen late, so the keys of a short history share no word. */
static size_t assign_words(struct arena *a, struct lin_op *ops, size_t n)
{
	struct hash_table keys = { .arena = a };
	struct span *spans = NULL;
	size_t cap = 0;
	for (const struct lin_op *op = ops; op < ops + n; op++) {
		const struct txn *t = ((const struct step_context *)op->context)->txn;
		for (size_t k = 0; k < t->micro_n; k++) {
			size_t known = keys.n, key = pair_number(&keys, t->micro[k].key, 0);
			spans = arena_room(a, spans, known, &cap, sizeof *spans);
			if (key == known)
				spans[key] = (struct span){ op->call, n > MINIMIZED_MAX ? op->ret : LIN_MAYBE, key };
			spans[key].from = op->call < spans[key].from ? op->call : spans[key].from;
			spans[key].to = op->ret > spans[key].to ? op->ret : spans[key].to;
		}
	}
	int64_t *word = arena_alloc(a, keys.n * sizeof *word);
	size_t words = spans ? assign_lanes(a, spans, keys.n, word) : 0;
	for (struct lin_op *op = ops; op < ops + n; op++) {
		const struct txn *t = ((const struct step_context *)op->context)->txn;
		int64_t *list = memcpy(arena_alloc(a, op->list_n * sizeof *list), op->list, op->list_n * sizeof *list);
		for (size_t k = 0; k < t->micro_n; k++)
			list[2 * k] = word[pair_find(&keys, t->micro[k].key, 0)];
		op->list = list;
	}
	return words;
}

static bool is_large(struct arena *a, const struct lin_op *ops, size_t n)
{
	if (n <= MINIMIZED_MAX || n > FULL_OPS_MAX)
		return n > FULL_OPS_MAX;
	struct span *spans = arena_alloc(a, n * sizeof *spans);
	for (size_t i = 0; i < n; i++)
		spans[i] = (struct span){ ops[i].call, ops[i].ret, i };
	return assign_lanes(a, spans, n, arena_alloc(a, n * sizeof(int64_t))) > FULL_CONCURRENCY_MAX;
}

/* --- the search --- */

struct consistency_report txn_serial_order(struct arena *a, const struct txn *txns, size_t n, struct serial_search how)
{
	struct store store = { .versions.arena = a, .bodies.arena = a, .initial = how.initial };
	struct lin_op *ops = arena_alloc(a, n * sizeof *ops);
	size_t ops_n = 0;
	index_reads(&store, txns, n);
	for (const struct txn *t = txns; t < txns + n; t++) {
		uint64_t seen = translate(a, &store, t, &ops[ops_n]);
		/* An unknown outcome matters only if a read shows it. A unique value then bounds when it took effect. */
		if (t->status == TXN_MAYBE && how.unique && n > MINIMIZED_MAX && seen > t->call)
			ops[ops_n].ret = seen;
		ops_n += t->status == TXN_OK || (t->status == TXN_MAYBE && seen != LIN_MAYBE);
	}
	size_t words = assign_words(a, ops, ops_n);
	int64_t *start = arena_alloc(a, words * sizeof *start);
	for (size_t i = 0; i < words; i++)
		start[i] = NEVER_WRITTEN;
	struct lin_model model = { .name = "store", .start = { start, words }, .step = store_step, .pure = is_read_only };
	if (how.brief && is_large(a, ops, ops_n)) {
		struct lin_options brief = { .bytes = SHORT_BYTES + SHORT_BYTES_PER_OP * ops_n, .verdict_only = true,
			.work = SHORT_WORK + SHORT_WORK_PER_OP * (uint64_t)ops_n };
		int verdict = lin_check(a, &model, ops, ops_n, &brief).verdict;
		if (verdict != LIN_FAIL)
			return consistency_verdict(a, verdict, "undecided: name it with -c for a longer search", NULL, NULL);
	}
	return consistency_linearizable(a, &(struct consistency_case){ &model, ops, ops_n, false });
}
