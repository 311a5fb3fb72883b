#include "maelstrom_store.h"

#include <stdlib.h>

#include "judge/check/counter_sums.h"
#include "judge/rules/set_workload.h"
#include "judge/rules/txn_verdict.h"
#include "trace/canon.h"
#include "trace/loops.h"

enum { DUPLICATES_SHOWN = 48, WORST_STALE_SHOWN = 8 }; /* as in Jepsen */

static const struct history *history_of(const struct maelstrom_outcome *o)
{
	return o->run->history;
}

/* Room for one item per operation. */
static void *scratch(const struct maelstrom_outcome *o, size_t size)
{
	return arena_alloc(&o->run->arena, (history_count(history_of(o)) + 1) * size);
}

static bool is_sent(const struct op *op, const char *type)
{
	return op->call_seq && strcmp(op->f, type) == 0;
}

/* --- unique-ids --- */

struct id {
	struct slice text, canonical;
};

static int by_canonical(const void *a, const void *b)
{
	return strcmp(((const struct id *)a)->canonical.s, ((const struct id *)b)->canonical.s);
}

static struct id id_of(struct arena *arena, const struct op *op)
{
	struct slice text = json_member(op->answer, "id");
	struct buf canonical = BUF_EMPTY;
	json_canon(&canonical, text.s ? text : SLICE("null"));
	struct id id = { text, arena_copy(arena, buf_as_slice(&canonical)) };
	buf_done(&canonical);
	return id;
}

static void add_duplicates(struct edn_map *m, struct id *ids, size_t n)
{
	struct buf shown = BUF_EMPTY;
	size_t duplicated = 0;
	qsort(ids, n, sizeof *ids, by_canonical);
	for (size_t i = 0, times; i < n; i += times) {
		for (times = 1; i + times < n && by_canonical(&ids[i], &ids[i + times]) == 0;)
			times++;
		if (times == 1 || duplicated++ >= DUPLICATES_SHOWN)
			continue;
		buf_str(&shown, shown.n ? ", " : "");
		edn_add_json(&shown, ids[i].text);
		buf_printf(&shown, " %zu", times);
	}
	edn_map_count(m, "duplicated-count", duplicated);
	buf_printf(edn_map_key(m, "duplicated"), "{%s}", buf_cstr(&shown));
	buf_done(&shown);
}

static void add_unique_ids(struct edn_map *m, const struct maelstrom_outcome *o)
{
	struct id *ids = scratch(o, sizeof *ids);
	size_t attempted = 0, n = 0;
	FOR_HISTORY_OPS(op, history_of(o)) {
		attempted += is_sent(op, "generate");
		if (is_sent(op, "generate") && op->status == OP_OK)
			ids[n++] = id_of(&o->run->arena, op);
	}
	edn_map_count(m, "attempted-count", attempted);
	edn_map_count(m, "acknowledged-count", n);
	add_duplicates(m, ids, n);
}

/* --- broadcast and g-set --- */

static void add_elements(struct edn_map *m, const char *name, const struct set_report *r, int fate, bool only_stale)
{
	struct buf list = BUF_EMPTY;
	size_t n = 0;
	for (const struct set_value *v = r->values; v < r->values + r->n; v++)
		if (v->fate == fate && (!only_stale || v->stable_ns >= NS_PER_MS))
			buf_printf(&list, "%s%lld", n++ ? " " : "", (long long)v->value);
	char *count = xasprintf("%s-count", name);
	edn_map_count(m, count, n);
	buf_printf(edn_map_key(m, name), "(%s)", buf_cstr(&list));
	free(count);
	buf_done(&list);
}

static int by_latency_falling(const void *a, const void *b)
{
	const struct set_value *x = a, *y = b;
	if (x->stable_ns != y->stable_ns)
		return x->stable_ns < y->stable_ns ? 1 : -1;
	return (x->value > y->value) - (x->value < y->value);
}

/* Reorders the values. */
static void add_worst_stale(struct edn_map *m, const struct set_report *r)
{
	struct buf *b = edn_map_key(m, "worst-stale");
	size_t shown = 0;
	qsort(r->values, r->n, sizeof *r->values, by_latency_falling);
	buf_char(b, '(');
	for (const struct set_value *v = r->values; v < r->values + r->n && shown < WORST_STALE_SHOWN; v++)
		if (v->fate == SET_STABLE && v->stable_ns >= NS_PER_MS)
			buf_printf(b, "%s{:element %lld, :outcome :stable, :stable-latency %lld}", shown++ ? " " : "",
				(long long)v->value, (long long)(v->stable_ns / NS_PER_MS));
	buf_char(b, ')');
}

static void add_stable_latencies(struct edn_map *m, const struct maelstrom_outcome *o, const struct set_report *r)
{
	static const double quantiles[] = { 0, 0.5, 0.95, 0.99, 1 };
	int64_t *latency_ms = scratch(o, sizeof *latency_ms);
	size_t n = 0;
	for (const struct set_value *v = r->values; v < r->values + r->n; v++)
		if (v->fate == SET_STABLE)
			latency_ms[n++] = v->stable_ns / NS_PER_MS;
	if (n == 0)
		return;
	struct buf *b = edn_map_key(m, "stable-latencies");
	for (size_t i = 0; i < ARRAY_LEN(quantiles); i++)
		buf_printf(b, "%s%g %lld", i ? ", " : "{", quantiles[i],
			(long long)measure_quantile(latency_ms, n, quantiles[i]));
	buf_char(b, '}');
}

static void add_set(struct edn_map *m, const struct maelstrom_outcome *o, const struct replicas *fields)
{
	struct set_report r = set_full_check(&o->run->arena, history_of(o), fields).report;
	edn_map_count(m, "attempt-count", r.n);
	edn_map_count(m, "stable-count", r.stable);
	add_stable_latencies(m, o, &r);
	add_elements(m, "lost", &r, SET_LOST, false);
	add_elements(m, "never-read", &r, SET_NEVER_READ, false);
	add_elements(m, "stale", &r, SET_STABLE, true);
	add_worst_stale(m, &r);
}

/* --- counters --- */

static struct counter_sums final_sums(const struct maelstrom_outcome *o)
{
	struct counter_delta *deltas = scratch(o, sizeof *deltas);
	size_t n = 0;
	FOR_HISTORY_OPS(op, history_of(o))
		if (is_sent(op, "add") && op->status != OP_FAILED)
			deltas[n++] = (struct counter_delta){ op->value, op->status == OP_OK };
	return counter_sums_of(&o->run->arena, deltas, n);
}

static void add_acceptable(struct edn_map *m, const struct counter_sums *sums)
{
	struct buf *b = edn_map_key(m, "acceptable");
	buf_char(b, '(');
	for (int64_t sum = sums->least; sum <= sums->most; sum++) {
		if (!counter_sums_contain(sums, sum))
			continue;
		if (!counter_sums_contain(sums, sum - 1))
			buf_printf(b, "%s[%lld", sum > sums->least ? " " : "", (long long)sum);
		if (!counter_sums_contain(sums, sum + 1))
			buf_printf(b, " %lld]", (long long)sum);
	}
	buf_char(b, ')');
}

static void add_counter(struct edn_map *m, const struct maelstrom_outcome *o)
{
	struct buf *b = edn_map_key(m, "final-reads");
	size_t n = 0;
	buf_char(b, '(');
	FOR_HISTORY_OPS(op, history_of(o)) {
		if (op->final && op->status == OP_OK) {
			buf_str(b, n++ ? " " : "");
			edn_add_json(b, json_member(op->answer, "value"));
		}
	}
	buf_char(b, ')');
	struct counter_sums sums = final_sums(o);
	add_acceptable(m, &sums);
}

/* --- lin-kv --- */

/* The key of the operations that the verdict cites. */
static struct slice failed_key(const struct maelstrom_outcome *o)
{
	FOR_HISTORY_OPS(op, history_of(o))
		for (const uint64_t *seq = o->result->evidence; seq < o->result->evidence + EVIDENCE_MAX && *seq; seq++)
			if (op->call_seq == *seq || op->return_seq == *seq)
				return json_member(op->request, "key");
	return SLICE("");
}

/* --- transactions --- */

static void add_anomaly_types(struct edn_map *m, const struct result *r)
{
	size_t prefix = strlen(TXN_SOURCE_ELLE);
	bool found = strncmp(r->source, TXN_SOURCE_ELLE, prefix) == 0;
	buf_printf(edn_map_key(m, "anomaly-types"), "(%s%s)", found ? ":" : "", found ? r->source + prefix : "");
}

void maelstrom_figures_add(struct edn_map *m, const struct maelstrom_outcome *o, bool violated)
{
	const char *name = o->options->workload->name;
	if (strcmp(name, "unique-ids") == 0) {
		add_unique_ids(m, o);
	} else if (strcmp(name, "broadcast") == 0) {
		add_set(m, o, &broadcast_set_fields);
	} else if (strcmp(name, "g-set") == 0) {
		add_set(m, o, &g_set_fields);
	} else if (strstr(name, "-counter")) {
		add_counter(m, o);
	} else if (strstr(name, "txn-")) {
		add_anomaly_types(m, o->result);
	} else if (strcmp(name, "lin-kv") == 0) {
		struct slice key = violated ? failed_key(o) : SLICE("");
		buf_printf(edn_map_key(m, "failures"), "[%.*s]", SLICE_ARG(key));
	}
}
