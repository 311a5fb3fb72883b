/* check_txn.c - what reads of lists tell about transactions.
 *
 * First each read is judged by itself and beside its own transaction. Then, key by key, the longest list that was read
 * gives the order of the appends; all other reads of the key must be beginnings of it. Failed appends and garbage were
 * reported by then and are left out of the order:
 *
 *      longest   [ a  b  c  d ]        a -ww-> b -ww-> c -ww-> d
 *      read 1    [ a  b ]              b -wr-> read 1 -rw-> c
 *      appended, and in no list: e     d -ww-> e, reader of the longest -rw-> e
 *
 * Edges join transactions. txn_cycle.c looks for cycles among them. */
#include "check_txn.h"

#include <stdlib.h>

#include "base/hash_table.h"
#include "txn_graph.h"

struct write {
	int64_t key, value;
	uint32_t txn, micro;
	uint32_t nth, of;  /* which of its transaction's appends to the key, and how many there are */
	uint32_t seen;     /* 1 + its place in the longest list; 0: it is not there */
	const struct read *last_read; /* the latest that showed it */
};

struct read {
	int64_t key;
	uint32_t txn, micro;
	const int64_t *list;
	size_t n;
	size_t outer;      /* without what its own transaction appended */
};

/* One key: its writes by value, its reads in their order. */
struct column {
	struct write *writes;
	struct read *reads;
	size_t writes_n, reads_n;
	const struct read *longest;
	bool broken;       /* reads contradict each other: no order is known */
	struct write **order; /* [order_n] done, as the longest list shows them */
	size_t order_n;
	size_t *before;    /* [longest->n + 1] how many of the order are among the first so many values */
};

struct work {
	struct arena arena; /* scratch */
	struct txn_graph *g;
	const struct txn *txns;
	uint32_t n;
	bool *done;        /* [n] it happened */
	struct column *columns;
	size_t columns_n;
};

/* --- writes and reads --- */

static int by_value(const void *a, const void *b)
{
	const struct write *x = a, *y = b;
	return x->value < y->value ? -1 : x->value > y->value;
}

/* How many of the first micro-operations append to the key. */
static uint32_t appends(const struct txn *t, size_t micros, int64_t key)
{
	uint32_t n = 0;
	for (size_t i = 0; i < micros; i++)
		n += t->micro[i].f == TXN_APPEND && t->micro[i].key == key;
	return n;
}

static bool counts(const struct txn *t, const struct txn_micro *m)
{
	return m->f == TXN_APPEND || t->status == TXN_OK;
}

/* A column for each key, with room for its writes and reads. */
static void columns_make(struct work *w, struct hash_table *keys)
{
	size_t cap = 0;
	for (const struct txn *t = w->txns; t < w->txns + w->n; t++)
		for (const struct txn_micro *m = t->micro; m < t->micro + t->micro_n; m++) {
			size_t key = pair_number(keys, m->key, 0);
			w->columns = arena_room(&w->arena, w->columns, w->columns_n, &cap, sizeof *w->columns);
			if (key == w->columns_n)
				w->columns[w->columns_n++] = (struct column){ .writes_n = 0 };
			*(m->f == TXN_APPEND ? &w->columns[key].writes_n : &w->columns[key].reads_n) += counts(t, m);
		}
	for (size_t i = 0; i < w->columns_n; i++) {
		struct column *c = &w->columns[i];
		*c = (struct column){ .writes = arena_alloc(&w->arena, c->writes_n * sizeof *c->writes),
			.reads = arena_alloc(&w->arena, c->reads_n * sizeof *c->reads) };
	}
}

static void collect(struct work *w)
{
	struct hash_table keys = { .arena = &w->arena };
	columns_make(w, &keys);
	for (uint32_t i = 0; i < w->n; i++) {
		const struct txn *t = &w->txns[i];
		assert(t->micro_n < TXN_NONE);
		for (uint32_t k = 0; k < t->micro_n; k++) {
			const struct txn_micro *m = &t->micro[k];
			struct column *c = &w->columns[pair_find(&keys, m->key, 0)];
			if (m->f == TXN_APPEND)
				c->writes[c->writes_n++] = (struct write){ .key = m->key, .value = m->value, .txn = i, .micro = k,
					.nth = appends(t, k, m->key), .of = appends(t, t->micro_n, m->key) };
			else if (counts(t, m))
				c->reads[c->reads_n++] = (struct read){ .key = m->key, .txn = i, .micro = k, .list = m->list, .n = m->list_n };
		}
	}
	for (size_t i = 0; i < w->columns_n; i++)
		qsort(w->columns[i].writes, w->columns[i].writes_n, sizeof(struct write), by_value);
}

static struct write *write_of(const struct column *c, int64_t value)
{
	struct write wanted = { .value = value };
	return bsearch(&wanted, c->writes, c->writes_n, sizeof wanted, by_value);
}

/* --- one read by itself, and beside its own transaction --- */

static struct txn_anomaly about_read(const struct read *r, int kind, int64_t value)
{
	return (struct txn_anomaly){ .kind = kind, .txn = r->txn, .micro = r->micro, .other = r->txn, .other_micro = r->micro,
		.key = r->key, .value = value };
}

static struct txn_anomaly about_both(const struct read *r, int kind, const struct write *other)
{
	struct txn_anomaly a = about_read(r, kind, other->value);
	a.other = other->txn;
	a.other_micro = other->micro;
	return a;
}

/* The list must end with what the transaction appended before, in that order; sets `outer`. */
static bool ends_with_own(const struct work *w, struct read *r)
{
	const struct txn *t = &w->txns[r->txn];
	size_t own = appends(t, r->micro, r->key), at = r->n;
	r->outer = r->n;
	if (own > r->n)
		return false;
	for (size_t i = r->micro; i-- > 0;)
		if (t->micro[i].f == TXN_APPEND && t->micro[i].key == r->key && r->list[--at] != t->micro[i].value)
			return false;
	r->outer = at;
	return true;
}

static bool same_outer(const struct read *a, const struct read *b)
{
	return a->outer == b->outer && (a->outer == 0 || memcmp(a->list, b->list, a->outer * sizeof *a->list) == 0);
}

/* Values that nobody appended, that occur twice, that a failed transaction appended, or that the reader appends only
 * later. What is seen has happened. */
static void judge_values(struct work *w, const struct column *c, const struct read *r)
{
	for (size_t i = 0; i < r->n; i++) {
		struct write *at = write_of(c, r->list[i]);
		if (!at) {
			txn_graph_report(w->g, about_read(r, TXN_GARBAGE, r->list[i]));
			continue;
		}
		if (at->last_read == r)
			txn_graph_report(w->g, about_read(r, TXN_DUPLICATE, at->value));
		at->last_read = r;
		if (w->txns[at->txn].status == TXN_FAILED)
			txn_graph_report(w->g, about_both(r, TXN_G1A, at));
		else
			w->done[at->txn] = true;
		if (at->txn == r->txn && at->micro > r->micro)
			txn_graph_report(w->g, about_both(r, TXN_FUTURE_READ, at));
		if (i + 1 == r->outer && at->txn != r->txn && at->nth + 1 < at->of)
			txn_graph_report(w->g, about_both(r, TXN_G1B, at));
	}
}

static void judge_reads(struct work *w, struct column *c)
{
	for (struct read *r = c->reads; r < c->reads + c->reads_n; r++) {
		if (!ends_with_own(w, r) || (r > c->reads && r[-1].txn == r->txn && !same_outer(r - 1, r)))
			txn_graph_report(w->g, about_read(r, TXN_INTERNAL, TXN_NOTHING));
		judge_values(w, c, r);
	}
}

/* --- the order of each key --- */

/* All reads of a key must be beginnings of the longest; the first of the longest ones counts. */
static void column_longest(struct work *w, struct column *c)
{
	for (size_t i = 0; i < c->reads_n; i++)
		if (!c->longest || c->reads[i].n > c->longest->n)
			c->longest = &c->reads[i];
	for (size_t i = 0; i < c->reads_n && !c->broken; i++) {
		const struct read *r = &c->reads[i];
		if (r->n == 0 || memcmp(r->list, c->longest->list, r->n * sizeof *r->list) == 0)
			continue;
		struct txn_anomaly a = about_read(r, TXN_INCOMPATIBLE, TXN_NOTHING);
		a.other = c->longest->txn;
		a.other_micro = c->longest->micro;
		txn_graph_report(w->g, a);
		c->broken = true;
	}
}

static void column_order(struct work *w, struct column *c)
{
	size_t n = c->longest ? c->longest->n : 0;
	c->order = arena_alloc(&w->arena, (n + 1) * sizeof(struct write *));
	c->before = arena_alloc(&w->arena, (n + 1) * sizeof *c->before);
	for (size_t i = 0; i < n; i++) {
		struct write *at = write_of(c, c->longest->list[i]);
		c->before[i] = c->order_n;
		if (!at || !w->done[at->txn] || at->seen)
			continue;
		at->seen = (uint32_t)i + 1;
		c->order[c->order_n++] = at;
	}
	c->before[n] = c->order_n;
}

/* What a transaction appended to a key must show in the order in which it did so, without holes. */
static void column_inner_order(struct work *w, struct column *c)
{
	for (size_t i = 0; i < c->order_n; i++) {
		const struct write *later = c->order[i];
		const struct txn *t = &w->txns[later->txn];
		for (size_t k = later->micro; k-- > 0 && later->nth > 0;) {
			if (t->micro[k].f != TXN_APPEND || t->micro[k].key != later->key)
				continue;
			const struct write *first = write_of(c, t->micro[k].value);
			if (first->seen == 0 || first->seen > later->seen) {
				txn_graph_report(w->g, about_both(c->longest, TXN_INTERNAL, later));
				return;
			}
			break;
		}
	}
}

/* A committed append on top of a failed one. */
static void column_dirty_update(struct work *w, const struct column *c)
{
	const struct write *failed = NULL;
	for (size_t i = 0; c->longest && i < c->longest->n; i++) {
		const struct write *at = write_of(c, c->longest->list[i]);
		if (at && w->txns[at->txn].status == TXN_FAILED)
			failed = at;
		if (!at || !failed || w->txns[at->txn].status != TXN_OK)
			continue;
		struct txn_anomaly a = about_both(c->longest, TXN_DIRTY_UPDATE, failed);
		a.updater = at->txn;
		a.next = at->value;
		txn_graph_report(w->g, a);
		return;
	}
}

/* Two transactions read the same list and both appended to it. No read needs to show their appends. */
static void column_lost_update(struct work *w, const struct column *c)
{
	if (!c->longest || c->broken)
		return;
	const struct read **updater = arena_zero(&w->arena, (c->longest->n + 1) * sizeof *updater); /* by length */
	for (const struct read *r = c->reads; r < c->reads + c->reads_n; r++) {
		const struct txn *t = &w->txns[r->txn];
		if ((r > c->reads && r[-1].txn == r->txn) || appends(t, r->micro, r->key) || !appends(t, t->micro_n, r->key))
			continue;
		if (updater[r->n]) {
			struct txn_anomaly a = about_read(updater[r->n], TXN_LOST_UPDATE, TXN_NOTHING);
			a.other = r->txn;
			a.other_micro = r->micro;
			txn_graph_report(w->g, a);
			return;
		}
		updater[r->n] = r;
	}
}

/* --- edges --- */

static void edge_add(struct work *w, uint32_t from, uint32_t to, int why, int64_t key, int64_t value, int64_t next)
{
	txn_graph_link(w->g, (struct txn_edge){ .from = from, .to = to, .why = why, .key = key, .value = value,
		.next = next });
}

static void edge_ww(struct work *w, const struct write *from, const struct write *to)
{
	txn_graph_link(w->g, (struct txn_edge){ .from = from->txn, .to = to->txn, .why = TXN_WW, .key = from->key,
		.value = from->value, .next = to->value, .is_unread = !to->seen });
}

/* Done, and in no list: it stands after all that is in the longest one. Returns their fan, or TXN_NONE. */
static uint32_t column_unseen(struct work *w, const struct column *c)
{
	uint32_t first = TXN_NONE;
	for (const struct write *at = c->writes; at < c->writes + c->writes_n; at++) {
		if (at->seen || !w->done[at->txn])
			continue;
		uint32_t fan = txn_graph_target(w->g, (struct txn_target){ .value = at->value, .txn = at->txn });
		first = fan < first ? fan : first;
		if (c->order_n > 0)
			edge_ww(w, c->order[c->order_n - 1], at);
	}
	txn_graph_close_fan(w->g);
	return first;
}

static void read_edges(struct work *w, const struct column *c, const struct read *r, uint32_t unseen)
{
	size_t at = c->before[r->outer];
	int64_t last = r->outer ? r->list[r->outer - 1] : TXN_NOTHING;
	if (at > 0)
		edge_add(w, c->order[at - 1]->txn, r->txn, TXN_WR, r->key, c->order[at - 1]->value, TXN_NOTHING);
	if (at < c->order_n)
		edge_add(w, r->txn, c->order[at]->txn, TXN_RW, r->key, last, c->order[at]->value);
	else
		edge_add(w, r->txn, unseen, TXN_RW, r->key, last, TXN_NOTHING);
}

/* Where reads contradict each other, the longest still shows the order of its own values. */
static void column_edges(struct work *w, const struct column *c)
{
	for (size_t i = 1; i < c->order_n; i++)
		edge_ww(w, c->order[i - 1], c->order[i]);
	if (c->broken)
		return;
	uint32_t unseen = column_unseen(w, c);
	for (size_t i = 0; i < c->reads_n; i++)
		read_edges(w, c, &c->reads[i], unseen);
}

/* The edges need to know every transaction that happened, which the reads of any key may show. */
static void columns_judge(struct work *w)
{
	for (size_t i = 0; i < w->columns_n; i++)
		judge_reads(w, &w->columns[i]);
	for (size_t i = 0; i < w->columns_n; i++) {
		struct column *c = &w->columns[i];
		column_longest(w, c);
		column_order(w, c);
		if (!c->broken)
			column_inner_order(w, c);
		column_dirty_update(w, c);
		column_lost_update(w, c);
		column_edges(w, c);
	}
}

void txn_infer_lists(struct txn_graph *g)
{
	struct work w = { .g = g, .txns = g->txns, .n = g->n, .done = g->done };
	arena_init(&w.arena);
	collect(&w);
	columns_judge(&w);
	arena_done(&w.arena);
}
