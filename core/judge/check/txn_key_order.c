/* txn_key_order.c - orders a register's versions by client order or real time (Elle's sequential-keys? and
 * linearizable-keys?): if one transaction precedes another, the second starts from the version that the first ended
 * with, or from a later one. */
#include <stdlib.h>

#include "base/sort_order.h"
#include "base/sorted_search.h"
#include "txn_graph.h"

/* The installed version that the transaction read first, or else wrote; NULL unless `micro` is its first access. */
static struct txn_version *first_version(struct txn_versions *x, const struct txn *t, size_t micro)
{
	const struct txn_micro *m = &t->micro[micro];
	if (txn_last_access(t, micro, m->key, false))
		return NULL;
	if (m->f != TXN_READ || t->status != TXN_OK)
		m = txn_last_access(t, t->micro_n, m->key, true);
	struct txn_version *v = m ? txn_version_of(x, m) : NULL;
	return v && txn_version_installed(x, v) ? v : NULL;
}

/* --- by client --- */

struct sighting {
	const struct txn_version *version;
	uint32_t txn;
};

struct succession {
	struct txn_target target;
	const struct succession *next;
};

struct sessions {
	struct hash_table index;         /* of client and key */
	struct sighting *latest;
	size_t cap;
	const struct succession **after; /* by version */
};

static struct sighting *latest_of(struct sessions *s, int client, int64_t key)
{
	size_t known = s->index.n, i = pair_number(&s->index, client, key);
	if (i == known) {
		s->latest = arena_room(s->index.arena, s->latest, known, &s->cap, sizeof *s->latest);
		s->latest[i].version = NULL;
	}
	return &s->latest[i];
}

static void follow_client(struct txn_versions *x, struct sessions *s, uint32_t txn, size_t micro)
{
	const struct txn *t = &x->graph->txns[txn];
	const struct txn_micro *m = &t->micro[micro], *write = txn_last_access(t, t->micro_n, m->key, true);
	const struct txn_version *first = first_version(x, t, micro);
	if (txn_last_access(t, micro, m->key, false))
		return;
	struct sighting *latest = latest_of(s, t->client, m->key);
	if (first && latest->version && latest->version != first) {
		const struct succession **list = &s->after[latest->version - x->all];
		struct succession *step = arena_alloc(&x->arena, sizeof *step);
		*step = (struct succession){ { first->value, first->txn, latest->txn, txn, false }, *list };
		*list = step;
	}
	if (t->status == TXN_OK && (write || first))
		*latest = (struct sighting){ write ? txn_version_of(x, write) : first, txn };
}

static void order_by_client(struct txn_versions *x)
{
	struct txn_graph *g = x->graph;
	struct sessions s = { .index.arena = &x->arena, .after = arena_zero(&x->arena, x->index.n * sizeof *s.after) };
	for (uint32_t i = 0; i < g->n; i++)
		for (size_t k = 0; k < g->txns[i].micro_n && g->done[i]; k++)
			follow_client(x, &s, i, k);
	for (size_t i = 0; i < x->index.n; i++) {
		x->all[i].later[0] = s.after[i] ? g->n + g->targets_n : TXN_NONE;
		for (const struct succession *step = s.after[i]; step; step = step->next)
			txn_graph_target(g, step->target);
		txn_graph_close_fan(g);
	}
}

/* --- by real time: a version precedes those that were last begun after it was first done --- */

struct zone {
	struct txn_version *version;
	uint64_t first_done, last_begun;
};

static void note_access(const struct txn *txns, struct txn_version *v, uint32_t txn)
{
	if (txns[txn].status == TXN_OK && (v->first_done == TXN_NONE || txns[txn].ret < txns[v->first_done].ret))
		v->first_done = txn;
	if (v->last_begun == TXN_NONE || txns[txn].call > txns[v->last_begun].call)
		v->last_begun = txn;
}

DEFINE_ORDER(by_last_begun, struct zone, .last_begun, .version)

static size_t first_begun_after(const struct zone *zones, size_t n, uint64_t time)
{
	return COUNT_UP_TO(zones, n, last_begun, time);
}

static uint32_t add_fan(struct txn_graph *g, const struct zone *zones, size_t n)
{
	uint32_t fan = g->n + g->targets_n;
	for (size_t i = 0; i < n; i++) {
		const struct txn_version *v = zones[i].version;
		txn_graph_target(g, (struct txn_target){ v->value, v->txn, TXN_NONE, v->last_begun, false });
	}
	txn_graph_close_fan(g);
	return fan;
}

/* The versions after one are a suffix of the sorted zones, less that version itself. Those before this gap get a fan of
 * their own. Such fans overlap only if the versions have a cycle, and one cycle is enough. */
static void order_key(struct txn_graph *g, struct zone *zones, size_t n)
{
	qsort(zones, n, sizeof *zones, by_last_begun);
	uint32_t all = add_fan(g, zones, n);
	bool cyclic = false;
	for (size_t i = 0; i < n; i++) {
		size_t from = first_begun_after(zones, n, zones[i].first_done), rest = from > i ? from : i + 1;
		if (rest < n)
			zones[i].version->later[0] = all + (uint32_t)rest;
		if (from >= i || cyclic)
			continue;
		zones[i].version->later[1] = add_fan(g, zones + from, i - from);
		for (size_t k = from; k < i; k++)
			cyclic |= zones[k].first_done < zones[i].last_begun;
	}
}

static size_t zones_of_key(struct txn_versions *x, const struct txn_version *initial, struct zone *zones)
{
	const struct txn *txns = x->graph->txns;
	size_t n = 0;
	for (struct txn_version *v = initial->next_of_key; v; v = v->next_of_key) {
		if (!txn_version_installed(x, v))
			continue;
		note_access(txns, v, v->txn);
		uint64_t first_done = v->first_done == TXN_NONE ? UINT64_MAX : txns[v->first_done].ret;
		zones[n++] = (struct zone){ v, first_done, txns[v->last_begun].call };
	}
	return n;
}

static void order_by_time(struct txn_versions *x)
{
	struct txn_graph *g = x->graph;
	struct zone *zones = arena_alloc(&x->arena, x->index.n * sizeof *zones);
	for (uint32_t i = 0; i < g->n; i++)
		for (size_t k = 0; k < g->txns[i].micro_n && g->done[i]; k++) {
			struct txn_version *v = first_version(x, &g->txns[i], k);
			if (v)
				note_access(g->txns, v, i);
		}
	for (const struct txn_version *v = x->all; v < x->all + x->index.n; v++)
		if (v->value == TXN_NOTHING)
			order_key(g, zones, zones_of_key(x, v, zones));
}

void txn_order_versions(struct txn_versions *x, int order)
{
	if (order == TXN_CLIENTS)
		order_by_client(x);
	if (order == TXN_REAL_TIME)
		order_by_time(x);
}
