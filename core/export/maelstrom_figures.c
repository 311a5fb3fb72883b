#include "maelstrom_figures.h"

#include <stdlib.h>

#include "canon.h"
#include "counter_sums.h"
#include "edn_write.h"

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
	for (size_t i = 0; i < history_count(history_of(o)); i++) {
		const struct op *op = history_at(history_of(o), i);
		attempted += is_sent(op, "generate");
		if (is_sent(op, "generate") && op->status == OP_OK)
			ids[n++] = id_of(&o->run->arena, op);
	}
	edn_map_count(m, "attempted-count", attempted);
	edn_map_count(m, "acknowledged-count", n);
	add_duplicates(m, ids, n);
}

/* --- counters --- */

static struct counter_sums final_sums(const struct maelstrom_outcome *o)
{
	struct counter_delta *deltas = scratch(o, sizeof *deltas);
	size_t n = 0;
	for (size_t i = 0; i < history_count(history_of(o)); i++) {
		const struct op *op = history_at(history_of(o), i);
		if (is_sent(op, "add") && op->status != OP_FAILED)
			deltas[n++] = (struct counter_delta){ op->value, op->status == OP_OK };
	}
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
	for (size_t i = 0; i < history_count(history_of(o)); i++) {
		const struct op *op = history_at(history_of(o), i);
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
	for (size_t i = 0; i < history_count(history_of(o)); i++) {
		const struct op *op = history_at(history_of(o), i);
		for (const uint64_t *seq = o->result->evidence; seq < o->result->evidence + EVIDENCE_MAX && *seq; seq++)
			if (op->call_seq == *seq || op->return_seq == *seq)
				return json_member(op->request, "key");
	}
	return SLICE("");
}

void maelstrom_figures_add(struct edn_map *m, const struct maelstrom_outcome *o, bool violated)
{
	const char *name = o->options->workload->name;
	if (strcmp(name, "unique-ids") == 0) {
		add_unique_ids(m, o);
	} else if (strstr(name, "-counter")) {
		add_counter(m, o);
	} else if (strcmp(name, "lin-kv") == 0) {
		struct slice key = violated ? failed_key(o) : SLICE("");
		buf_printf(edn_map_key(m, "failures"), "[%.*s]", SLICE_ARG(key));
	}
}
