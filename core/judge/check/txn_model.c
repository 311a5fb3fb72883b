/* txn_model.c - which anomalies each consistency model forbids (Adya 1999; Kingsbury and Alvaro 2020). */
#include "txn_model.h"

enum {
	LOST_UPDATE = TXN_KIND(TXN_LOST_UPDATE), INTERNAL = TXN_KIND(TXN_INTERNAL),
	UNCOMMITTED = TXN_KIND(TXN_G0) | TXN_KIND(TXN_CYCLIC_VERSIONS) | TXN_KIND(TXN_DUPLICATE) | TXN_KIND(TXN_GARBAGE),
	COMMITTED = UNCOMMITTED | TXN_KIND(TXN_G1A) | TXN_KIND(TXN_DIRTY_UPDATE) | TXN_KIND(TXN_INCOMPATIBLE) |
		TXN_KIND(TXN_G1B) | TXN_KIND(TXN_G1C) | TXN_KIND(TXN_FUTURE_READ),
	CONSISTENT_VIEW = COMMITTED | LOST_UPDATE | TXN_KIND(TXN_G_SINGLE),
	SNAPSHOT = CONSISTENT_VIEW | INTERNAL | TXN_KIND(TXN_NONADJACENT),
	SERIALIZABLE = SNAPSHOT | TXN_KIND(TXN_G2)
};

const struct txn_model txn_models[] = {
	{ "read-uncommitted", "PL-1", UNCOMMITTED, TXN_ANY_ORDER },
	{ "read-committed", "PL-2", COMMITTED, TXN_ANY_ORDER },
	{ "monotonic-atomic-view", "", COMMITTED, TXN_ANY_ORDER },
	{ "monotonic-view", "PL-2L", COMMITTED, TXN_ANY_ORDER },
	{ "monotonic-snapshot-read", "PL-MSR", COMMITTED, TXN_ANY_ORDER },
	{ "cursor-stability", "PL-CS", COMMITTED | LOST_UPDATE, TXN_ANY_ORDER },
	{ "read-atomic", "", COMMITTED | INTERNAL, TXN_ANY_ORDER },
	{ "causal-cerone", "", COMMITTED | INTERNAL, TXN_ANY_ORDER },
	{ "prefix", "", COMMITTED | INTERNAL, TXN_ANY_ORDER },
	{ "ROLA", "update-atomic", COMMITTED | INTERNAL | LOST_UPDATE, TXN_ANY_ORDER },
	{ "parallel-snapshot-isolation", "", COMMITTED | INTERNAL | LOST_UPDATE, TXN_ANY_ORDER },
	{ "consistent-view", "PL-2+", CONSISTENT_VIEW, TXN_ANY_ORDER },
	{ "forward-consistent-view", "PL-FCV", CONSISTENT_VIEW, TXN_ANY_ORDER },
	{ "update-serializable", "PL-3U", CONSISTENT_VIEW, TXN_ANY_ORDER },
	{ "repeatable-read", "PL-2.99", SERIALIZABLE & ~INTERNAL, TXN_ANY_ORDER },
	{ "snapshot-isolation", "PL-SI", SNAPSHOT, TXN_ANY_ORDER },
	{ "serializable", "PL-3 conflict-serializable", SERIALIZABLE, TXN_ANY_ORDER },
	{ "strong-session-read-uncommitted", "strong-session-PL-1", UNCOMMITTED, TXN_CLIENTS },
	{ "strong-session-read-committed", "strong-session-PL-2", COMMITTED, TXN_CLIENTS },
	{ "strong-session-snapshot-isolation", "", SNAPSHOT, TXN_CLIENTS },
	{ "strong-session-serializable", "", SERIALIZABLE, TXN_CLIENTS },
	{ "strong-read-uncommitted", "strong-PL-1", UNCOMMITTED, TXN_REAL_TIME },
	{ "strong-read-committed", "strong-PL-2", COMMITTED, TXN_REAL_TIME },
	{ "strong-snapshot-isolation", "", SNAPSHOT, TXN_REAL_TIME },
	{ "strong-serializable", "", SERIALIZABLE, TXN_REAL_TIME },
	{ "strict-serializable", "PL-SS", SERIALIZABLE, TXN_REAL_TIME },
	{ 0 }
};

const struct txn_refusal txn_refusals[] = {
	{ "view-serializable 1SR", "dependency cycles do not decide it; use serializable" },
	{ "session-serializable", "dependency cycles do not decide it; use strong-session-serializable" },
	{ "linearizable", "it describes single operations; for transactions, use strict-serializable" },
	{ "sequential", "it describes single operations; for transactions, use strong-session-serializable" },
	{ "causal PRAM writes-follow-reads monotonic-reads monotonic-writes read-your-writes",
		"it describes single operations; for transactions, use a strong-session model or strict-serializable" },
	{ 0 }
};

/* --- names --- */

static const char separators[] = ", ";

static struct slice next_name(const char **list)
{
	*list += strspn(*list, separators);
	struct slice name = { *list, strcspn(*list, separators) };
	*list += name.n + strspn(*list + name.n, separators);
	return name;
}

static bool is_listed(const char *list, struct slice name)
{
	while (*list)
		if (slice_eq(next_name(&list), name))
			return true;
	return false;
}

static void refuse(struct slice name, struct err *e)
{
	for (const struct txn_refusal *r = txn_refusals; r->names; r++)
		if (is_listed(r->names, name)) {
			err_set(e, "the consistency model '%.*s' cannot be checked: %s", SLICE_ARG(name), r->reason);
			return;
		}
	struct buf known = BUF_EMPTY;
	for (const struct txn_model *m = txn_models; m->name; m++)
		buf_printf(&known, "%s%s", known.n ? ", " : "", m->name);
	err_set(e, "unknown consistency model '%.*s'; the models are %s", SLICE_ARG(name), known.s);
	buf_done(&known);
}

const struct txn_model *txn_model_find(struct slice name, struct err *e)
{
	for (const struct txn_model *m = txn_models; m->name; m++)
		if (slice_is(name, m->name) || is_listed(m->aliases, name))
			return m;
	refuse(name, e);
	return NULL;
}

const struct txn_model *txn_model_next(const char **list)
{
	struct err ignored;
	return txn_model_find(next_name(list), &ignored);
}

int txn_models_validate(const char *list, struct err *e)
{
	do {
		if (!txn_model_find(next_name(&list), e))
			return -1;
	} while (*list);
	return 0;
}

const char *txn_kind_name(int kind)
{
	static const char *const names[TXN_KINDS] = {
		[TXN_INTERNAL] = "internal", [TXN_DUPLICATE] = "duplicate-elements", [TXN_INCOMPATIBLE] = "incompatible-order",
		[TXN_GARBAGE] = "garbage-read", [TXN_G1A] = "G1a", [TXN_DIRTY_UPDATE] = "dirty-update", [TXN_G1B] = "G1b",
		[TXN_FUTURE_READ] = "future-read", [TXN_LOST_UPDATE] = "lost-update", [TXN_CYCLIC_VERSIONS] = "cyclic-versions",
		[TXN_G0] = "G0", [TXN_G1C] = "G1c", [TXN_G_SINGLE] = "G-single", [TXN_NONADJACENT] = "G-nonadjacent",
		[TXN_G2] = "G2",
	};
	assert(kind >= 0 && kind < TXN_KINDS);
	return names[kind];
}

const char *txn_anomaly_name(struct arena *a, const struct txn_anomaly *x)
{
	static const char *const suffixes[] = { "", [TXN_CLIENTS] = "-process", [TXN_REAL_TIME] = "-realtime" };
	return arena_printf(a, "%s%s", txn_kind_name(x->kind), x->kind == TXN_CYCLIC_VERSIONS ? "" : suffixes[x->order]);
}

const char *txn_model_summary(struct arena *a, const struct txn_model *m)
{
	static const char *const orders[] = { "", [TXN_CLIENTS] = ", given each client's order",
		[TXN_REAL_TIME] = ", given real-time order" };
	const char *names[4] = { m->forbids == UNCOMMITTED ? "G0" : "G1" }, *text = "no";
	size_t n = 1;
	if (m->forbids & INTERNAL)
		names[n++] = txn_kind_name(TXN_INTERNAL);
	if (m->forbids & LOST_UPDATE)
		names[n++] = txn_kind_name(TXN_LOST_UPDATE);
	if (txn_model_widest_cycle(m) > TXN_G1C)
		names[n++] = txn_kind_name(txn_model_widest_cycle(m));
	for (size_t i = 0; i < n; i++)
		text = arena_printf(a, "%s%s%s", text, i == 0 ? " " : i + 1 < n ? ", " : " or ", names[i]);
	return arena_printf(a, "%s%s", text, orders[m->order]);
}

int txn_model_widest_cycle(const struct txn_model *m)
{
	int kind = TXN_G2;
	while (!(m->forbids & TXN_KIND(kind)))
		kind--;
	return kind;
}
