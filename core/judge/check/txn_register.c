/* txn_register.c - dependencies between transactions that read and write registers (Elle's rw-register).
 *
 * A register, unlike a list, does not reveal the order of its versions. Three rules recover part of it: the initial
 * version precedes all others, a version that a transaction read precedes the one that it then wrote, and the version
 * in a final read follows all others. txn_key_order.c adds a fourth. */
#include "txn_graph.h"

static int64_t value_of(const struct txn_micro *m)
{
	if (m->f != TXN_READ)
		return m->value;
	return m->list_n ? m->list[0] : TXN_NOTHING;
}

static struct txn_version *version_of(struct txn_versions *x, int64_t key, int64_t value)
{
	size_t known = x->index.n, i = pair_number(&x->index, key, value);
	if (i == known)
		x->all[i] = (struct txn_version){ .key = key, .value = value, .later = { TXN_NONE, TXN_NONE },
			.first_done = TXN_NONE, .last_begun = TXN_NONE };
	return &x->all[i];
}

struct txn_version *txn_version_of(struct txn_versions *x, const struct txn_micro *m)
{
	return version_of(x, m->key, value_of(m));
}

const struct txn_micro *txn_last_access(const struct txn *t, size_t n, int64_t key, bool write)
{
	while (n-- > 0)
		if (t->micro[n].key == key && (!write || t->micro[n].f != TXN_READ))
			return &t->micro[n];
	return NULL;
}

bool txn_version_installed(const struct txn_versions *x, const struct txn_version *v)
{
	return v->written && !v->intermediate && x->graph->done[v->txn];
}

static void add_edge(struct txn_versions *x, uint32_t from, uint32_t to, int why, const struct txn_version *v,
	int64_t next)
{
	txn_graph_link(x->graph, (struct txn_edge){ .from = from, .to = to, .why = why, .key = v->key, .value = v->value,
		.next = next });
}

static void add_anomaly(struct txn_versions *x, int kind, uint32_t txn, size_t micro, uint32_t other)
{
	const struct txn_micro *m = &x->graph->txns[txn].micro[micro];
	txn_graph_report(x->graph, (struct txn_anomaly){ .kind = kind, .txn = txn, .micro = micro, .other = other,
		.key = m->key, .value = kind == TXN_INTERNAL ? TXN_NOTHING : value_of(m) });
}

static void index_writes(struct txn_versions *x, uint32_t txn)
{
	const struct txn *t = &x->graph->txns[txn];
	for (const struct txn_micro *m = t->micro; m < t->micro + t->micro_n; m++) {
		if (m->f == TXN_READ)
			continue;
		struct txn_version *v = txn_version_of(x, m), *initial = version_of(x, m->key, TXN_NOTHING);
		v->txn = txn;
		v->written = true;
		v->intermediate = txn_last_access(t, t->micro_n, m->key, true) != m;
		if (!v->intermediate && t->status != TXN_FAILED) {
			v->next_of_key = initial->next_of_key;
			initial->next_of_key = v;
		}
	}
}

static bool writes_later(const struct txn *t, size_t micro, const struct txn_version *v)
{
	for (const struct txn_micro *m = t->micro + micro; m < t->micro + t->micro_n; m++)
		if (m->f != TXN_READ && m->key == v->key && m->value == v->value)
			return true;
	return false;
}

static void check_source(struct txn_versions *x, uint32_t txn, size_t micro, const struct txn_version *v)
{
	if (!v->written) {
		add_anomaly(x, TXN_GARBAGE, txn, micro, txn);
	} else if (x->graph->txns[v->txn].status == TXN_FAILED) {
		add_anomaly(x, TXN_G1A, txn, micro, v->txn);
	} else if (v->txn != txn) {
		if (v->intermediate)
			add_anomaly(x, TXN_G1B, txn, micro, v->txn);
		x->graph->done[v->txn] = true;
		add_edge(x, v->txn, txn, TXN_WR, v, TXN_NOTHING);
	} else if (writes_later(&x->graph->txns[txn], micro, v)) {
		add_anomaly(x, TXN_FUTURE_READ, txn, micro, txn);
	}
}

static void check_read(struct txn_versions *x, uint32_t txn, size_t micro)
{
	const struct txn *t = &x->graph->txns[txn];
	struct txn_version *v = txn_version_of(x, &t->micro[micro]);
	const struct txn_micro *before = txn_last_access(t, micro, v->key, false);
	const struct txn_micro *write = txn_last_access(t, t->micro_n, v->key, true);
	if (before && value_of(before) != v->value)
		add_anomaly(x, TXN_INTERNAL, txn, micro, txn);
	if (v->value != TXN_NOTHING)
		check_source(x, txn, micro, v);
	if (before || !write)
		return;
	if (v->successor)
		add_anomaly(x, TXN_LOST_UPDATE, txn, micro, v->successor->txn);
	else
		v->successor = txn_version_of(x, write);
}

static void follow_initial_version(struct txn_versions *x, struct txn_version *initial)
{
	for (const struct txn_version *v = initial->next_of_key; v; v = v->next_of_key) {
		if (!x->graph->done[v->txn])
			continue;
		uint32_t fan = txn_graph_target(x->graph, (struct txn_target){ .value = v->value, .txn = v->txn });
		initial->later[0] = fan < initial->later[0] ? fan : initial->later[0];
	}
	txn_graph_close_fan(x->graph);
}

static void link_later_writers(struct txn_versions *x, uint32_t from, int why, const struct txn_version *v, int order)
{
	for (size_t i = 0; i < ARRAY_LEN(v->later); i++)
		txn_graph_link(x->graph, (struct txn_edge){ .from = from, .to = v->later[i], .why = why, .key = v->key,
			.value = v->value, .key_order = v->value == TXN_NOTHING ? TXN_ANY_ORDER : order, .before = v->first_done });
}

static void add_final_order(struct txn_versions *x, const struct txn_version *last)
{
	for (const struct txn_version *v = version_of(x, last->key, TXN_NOTHING)->next_of_key; v; v = v->next_of_key)
		if (x->graph->done[v->txn])
			add_edge(x, v->txn, last->txn, TXN_WW, v, last->value);
}

static void link_read(struct txn_versions *x, uint32_t txn, size_t micro, const struct txn_options *o)
{
	const struct txn *t = &x->graph->txns[txn];
	const struct txn_version *v = txn_version_of(x, &t->micro[micro]);
	const struct txn_micro *write = txn_last_access(t, t->micro_n, v->key, true);
	if (t->final && txn_version_installed(x, v))
		add_final_order(x, v);
	if (txn_last_access(t, micro, v->key, false))
		return;
	link_later_writers(x, txn, TXN_RW, v, o->key_order);
	if (v->successor)
		add_edge(x, txn, v->successor->txn, TXN_RW, v, v->successor->value);
	if (write && o->writes_follow_reads && txn_version_installed(x, v))
		add_edge(x, v->txn, txn, TXN_WW, v, write->value);
}

static bool is_committed_read(const struct txn *t, size_t micro)
{
	return t->status == TXN_OK && t->micro[micro].f == TXN_READ;
}

void txn_infer_registers(struct txn_graph *g, const struct txn_options *o)
{
	struct txn_versions x = { .graph = g, .index.arena = &x.arena };
	size_t micros = 0;
	for (uint32_t i = 0; i < g->n; i++)
		micros += g->txns[i].micro_n;
	arena_init(&x.arena);
	x.all = arena_alloc(&x.arena, 2 * micros * sizeof *x.all);
	for (uint32_t i = g->n; i-- > 0;)
		index_writes(&x, i);
	for (uint32_t i = 0; i < g->n; i++)
		for (size_t k = 0; k < g->txns[i].micro_n; k++)
			if (is_committed_read(&g->txns[i], k))
				check_read(&x, i, k);
	txn_order_versions(&x, o->key_order);
	for (struct txn_version *v = x.all; v < x.all + x.index.n; v++)
		if (v->value == TXN_NOTHING)
			follow_initial_version(&x, v);
		else if (txn_version_installed(&x, v))
			link_later_writers(&x, v->txn, TXN_WW, v, o->key_order);
	for (uint32_t i = 0; i < g->n; i++)
		for (size_t k = 0; k < g->txns[i].micro_n; k++)
			if (is_committed_read(&g->txns[i], k))
				link_read(&x, i, k, o);
	arena_done(&x.arena);
}
