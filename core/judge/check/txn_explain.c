/* txn_explain.c - the text for each anomaly and each kind of dependency. */
#include "check_txn.h"

#include "base/buf_take.h"
#include "txn_model.h"

static const char *const meanings[TXN_KINDS] = {
	[TXN_INTERNAL] = "a read contradicts the order within a transaction",
	[TXN_DUPLICATE] = "an append was applied twice",
	[TXN_INCOMPATIBLE] = "two reads disagree on the order of appends",
	[TXN_GARBAGE] = "a value that was never written",
	[TXN_G1A] = "aborted read",
	[TXN_DIRTY_UPDATE] = "a committed write builds on an aborted one, a form of G1a",
	[TXN_G1B] = "intermediate read",
	[TXN_FUTURE_READ] = "a transaction reads its own later write, a form of G1c",
	[TXN_LOST_UPDATE] = "two transactions update the same version",
	[TXN_CYCLIC_VERSIONS] = "the versions of a key have no order",
	[TXN_G0] = "write cycle",
	[TXN_G1C] = "circular information flow",
	[TXN_G_SINGLE] = "a cycle with one anti-dependency",
	[TXN_NONADJACENT] = "a cycle with no two anti-dependencies in a row",
	[TXN_G2] = "a cycle with several anti-dependencies, as in write skew",
};

static void explain_edge(struct buf *b, const struct history_file *h, const struct txn_edge *e, size_t from, size_t to)
{
	const char *key = history_file_show(h, e->key), *value = history_file_show(h, e->value);
	const char *next = history_file_show(h, e->next);
	buf_printf(b, "T%zu before T%zu: ", from, to);
	if (e->is_unread)
		buf_printf(b, "a read of key %s has T%zu's %s but lacks T%zu's %s (ww)\n", key, from, value, to, next);
	else if (e->why == TXN_WW)
		buf_printf(b, "in key %s, T%zu's %s precedes T%zu's %s (ww)\n", key, from, value, to, next);
	else if (e->why == TXN_WR)
		buf_printf(b, "T%zu read T%zu's %s from key %s (wr)\n", to, from, value, key);
	else if (e->why == TXN_RW)
		buf_printf(b, "T%zu read key %s and missed T%zu's %s (rw)\n", from, key, to, next);
	else if (e->why == TXN_BY_CLIENT)
		buf_printf(b, "the same client ran T%zu and then T%zu\n", from, to);
	else
		buf_printf(b, "T%zu completed before T%zu began\n", from, to);
}

/* Its number in the evidence, to which it is added if necessary. */
static size_t number_of(struct arena *a, struct consistency_report *r, size_t txn)
{
	for (size_t i = 0; i < r->n; i++)
		if (r->op[i] == txn)
			return i + 1;
	consistency_cite(a, r, txn);
	return r->n;
}

static void explain_key_order(struct buf *b, const struct history_file *h, const struct txn_edge *e, size_t before,
	size_t after)
{
	const char *value = history_file_show(h, e->value), *next = history_file_show(h, e->next);
	bool by_client = e->key_order == TXN_CLIENTS;
	buf_printf(b, "  %s is older than %s: T%zu (with %s) %s T%zu (with %s)%s\n", value, next, before, value,
		by_client ? "precedes" : "completed before", after, next, by_client ? " on the same client" : " began");
}

static void explain_cycle(struct arena *a, struct buf *b, const struct history_file *h, const struct txn_anomaly *x,
	struct consistency_report *r)
{
	static const char *const kinds[] = { [TXN_WW] = "ww", [TXN_WR] = "wr", [TXN_RW] = "rw", [TXN_BY_CLIENT] = "process",
		[TXN_BY_TIME] = "realtime" };
	r->edge = arena_alloc(a, x->edges_n * sizeof *r->edge);
	for (size_t i = 0; i < x->edges_n; i++)
		consistency_cite(a, r, x->edges[i].from);
	for (size_t i = 0; i < x->edges_n; i++) {
		const struct txn_edge *e = &x->edges[i];
		size_t start = b->n;
		explain_edge(b, h, e, i + 1, (i + 1) % x->edges_n + 1);
		r->edge[r->edges++] = (struct consistency_edge){ kinds[e->why],
			arena_copy(a, (struct slice){ b->s + start, b->n - start - 1 }).s };
		if (e->key_order != TXN_ANY_ORDER) {
			size_t before = number_of(a, r, e->before);
			explain_key_order(b, h, e, before, number_of(a, r, e->after));
		}
	}
}

static void explain_read(struct arena *a, struct buf *b, const struct history_file *h, const struct txn_anomaly *x,
	struct consistency_report *r)
{
	number_of(a, r, x->txn);
	number_of(a, r, x->other);
	const char *key = history_file_show(h, x->key), *value = history_file_show(h, x->value);
	switch (x->kind) {
	case TXN_INTERNAL:
		if (x->value == TXN_NOTHING)
			buf_printf(b, "step %zu of T1, a read of key %s, contradicts T1's other steps\n", x->micro + 1, key);
		else
			buf_printf(b, "in key %s, %s does not follow its transaction's earlier appends\n", key, value);
		break;
	case TXN_DUPLICATE: buf_printf(b, "key %s contains %s more than once\n", key, value); break;
	case TXN_INCOMPATIBLE: buf_printf(b, "neither read of key %s is a prefix of the other\n", key); break;
	case TXN_GARBAGE: buf_printf(b, "no transaction wrote %s to key %s\n", value, key); break;
	case TXN_G1A: buf_printf(b, "T1 read T2's %s from key %s, but T2 failed\n", value, key); break;
	case TXN_DIRTY_UPDATE:
		buf_printf(b, "T1 read key %s, in which T%zu's %s follows T2's %s, but T2 failed\n", key,
			number_of(a, r, x->updater), history_file_show(h, x->next), value);
		break;
	case TXN_FUTURE_READ:
		buf_printf(b, "step %zu of T1 read %s from key %s, before T1 wrote it\n", x->micro + 1, value, key);
		break;
	case TXN_G1B: buf_printf(b, "T1 read %s, which is not T2's final write to key %s\n", value, key); break;
	default: buf_printf(b, "lost update: both read the same version of key %s and overwrote it\n", key);
	}
}

struct consistency_report txn_explain(struct arena *a, const struct history_file *h, const struct txn_anomaly *x)
{
	struct consistency_report r = { .verdict = LIN_FAIL };
	struct buf detail = BUF_EMPTY;
	r.anomaly = txn_anomaly_name(a, x);
	r.says = arena_printf(a, "%s (%s):", r.anomaly, meanings[x->kind]);
	if (x->edges_n)
		explain_cycle(a, &detail, h, x, &r);
	else
		explain_read(a, &detail, h, x, &r);
	r.detail = buf_take(a, &detail).s;
	return r;
}
