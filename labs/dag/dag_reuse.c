/* dag_reuse.c - works out which pages a job may read, from the cached RDDs and shuffle outputs of earlier jobs. */
#include "dag.h"

struct reuse {
	bool marked[RDDS_MAX + 1], cached[RDDS_MAX + 1];
	bool may_be_cached[RDDS_MAX + 1]; /* some correct nodes have computed it since its mark */
	bool has_outputs[RDDS_MAX + 1];   /* by parent */
	bool shuffled[RDDS_MAX + 1][2];   /* by child and side, because a node may keep a shuffle for each dependency */
};

struct reuse *reuse_new(struct play *p)
{
	return arena_zero(play_arena(p), sizeof(struct reuse));
}

void reuse_mark(struct reuse *known, const struct rdd *r)
{
	known->marked[r->id] = true;
}

/* Marks the sources that the job reaches without passing a cached RDD or a finished shuffle. */
static void find_sources(const struct reuse *known, const struct rdd *r, bool *needed)
{
	if (known->cached[r->id] || needed[r->id])
		return;
	needed[r->id] = true;
	for (size_t i = 0; i < ARRAY_LEN(r->parents) && r->parents[i]; i++)
		if (!known->shuffled[r->id][i])
			find_sources(known, r->parents[i], needed);
}

/* Notes what every correct node has computed for the job. */
static void note_computed(struct reuse *known, const struct rdd *r)
{
	known->cached[r->id] = known->marked[r->id];
	if (known->may_be_cached[r->id]) /* then the job need not have reached its parents */
		return;
	known->may_be_cached[r->id] = known->marked[r->id];
	for (size_t i = 0; i < ARRAY_LEN(r->parents) && r->parents[i]; i++) {
		const struct rdd *parent = r->parents[i];
		bool is_wide = rdd_is_wide(r, parent);
		if (!is_wide || !known->has_outputs[parent->id])
			note_computed(known, parent);
		known->has_outputs[parent->id] |= is_wide;
		known->shuffled[r->id][i] = is_wide;
	}
}

static bool is_needed(struct play *p, const bool *needed, int64_t page)
{
	for (const struct rdd *r = rdd_by_id(p, 1); r; r = rdd_by_id(p, r->id + 1))
		if (r->op == RDD_READ && page >= r->param && page < r->param + PARTITIONS)
			return needed[r->id];
	return true;
}

static int rule_for(struct play *p, const bool *needed_without_cache, const struct event *read, lane_set crashed)
{
	if (crashed)
		return RULE_MINIMAL_RECOVERY;
	return is_needed(p, needed_without_cache, page_of(p, read)) ? RULE_CACHING : RULE_SHUFFLE_REUSE;
}

void need_reuse(struct play *p, struct reuse *known, const struct op *job, const struct rdd *r, lane_set crashed)
{
	bool needed[RDDS_MAX + 1] = { false };
	bool needed_without_cache[RDDS_MAX + 1] = { false };
	struct reuse shuffles = *known;
	memset(shuffles.cached, 0, sizeof shuffles.cached);
	find_sources(&shuffles, r, needed_without_cache);
	find_sources(known, r, needed);
	note_computed(known, r);
	for (int id = 1; id <= RDDS_MAX; id++)
		known->may_be_cached[id] |= needed[id] && known->marked[id];
	for (const struct event *e = first_read(p, job->call_seq, ANY_READER); e; e = first_read(p, e->seq + 1, ANY_READER))
		if (!is_needed(p, needed, page_of(p, e)))
			need_no_reread(p, job, e, crashed, rule_for(p, needed_without_cache, e, crashed), crashed ?
				"Lineage recovery: only lost partitions are recomputed" :
				"Reuse: a job starts from cached partitions and existing shuffle outputs",
				play_text(p, "the job for %s can get that page's data from a cached RDD or an earlier shuffle. %s",
					say_rdd(p, r), crashed ? "Does n1 forget only what was on the failed executor?" :
					"Is every marked RDD cached when it is next computed? Do marks and outputs survive a repeated "
					"define or cache?"));
}
