/* dag_checks.c - checks results and stage plans, and finds repeated work. Every recomputation that goes back to the
 * input shows in the trace as a request for a page, so no message between nodes has to be prescribed. */
#include "dag.h"

#include <stdlib.h>

#include "canon.h"
#include "field.h"
#include "loops.h"
#include "phase.h"
#include "query.h"
#include "suspects.h"

enum { FETCH_MS = 300 }; /* the lesson's timeout for a fetch */

const char *note_on_ids(struct play *p)
{
	return rdd_by_name(p, 0) ? " (This run's RDD IDs are in no order, and include 0 and one beyond 32 bits.)" : "";
}

/* --- results --- */

static const char *say_values(struct play *p, const struct pair *pairs, size_t count, int64_t key)
{
	enum { SHOWN = 8 };
	const char *values = "";
	size_t n = 0;
	for (size_t i = 0; i < count; i++)
		if (pairs[i].key == key && n++ < SHOWN)
			values = play_text(p, "%s%s%lld", values, n > 1 ? ", " : "", (long long)pairs[i].value);
	return play_text(p, "%zu pair%s with key %lld%s%s%s", n, n == 1 ? "" : "s", (long long)key, n ? ": " : "", values,
		n > SHOWN ? ", ..." : "");
}

static bool needs_shuffle(const struct rdd *r)
{
	return r && (r->op >= RDD_REDUCE || needs_shuffle(r->parents[0]));
}

static bool is_cached(struct play *p, const struct rdd *r)
{
	FOR_OPS(op, p, NULL)
		if (op->status == OP_OK && op_is(op, "cache") && rdd_requested(p, op) == r)
			return true;
	return false;
}

/* An RDD in the lineage that is cached and needs a shuffle; NULL if there is none. */
static const struct rdd *cached_after_shuffle(struct play *p, const struct rdd *r)
{
	if (!needs_shuffle(r))
		return NULL;
	const struct rdd *found = is_cached(p, r) ? r : cached_after_shuffle(p, r->parents[0]);
	return found ? found : cached_after_shuffle(p, r->parents[1]);
}

static const char *ask_about_cache(struct play *p, const struct rdd *r)
{
	const struct rdd *cached = cached_after_shuffle(p, r);
	return !cached ? "" : play_text(p, " %s is cached: can a failed task store a partition that it computed from part "
		"of its input?", say_rdd(p, cached));
}

/* "" unless an earlier job has collected a cached RDD, and this one has read no page since the crash. */
static const char *ask_about_skipped_stages(struct play *p, const struct op *job, const struct rdd *r, uint64_t crash)
{
	const struct rdd *cached = cached_after_shuffle(p, r);
	const struct event *read = first_read(p, job->call_seq > crash ? job->call_seq : crash, ANY_READER);
	if (!cached || (read && read->seq < job->return_seq))
		return "";
	FOR_OPS(op, p, NULL)
		if (op->status == OP_OK && op->return_seq < job->call_seq && op_is(op, "collect") &&
			rdd_requested(p, op) == cached)
			return play_text(p, "%s is cached and was collected at %s, and this job read no page after the crash. Does "
				"n1 skip its parent stages, although a crash can lose cached partitions? If not, ", say_rdd(p, cached),
				say_time(p, op->return_ns));
	return "";
}

/* A join in the lineage that reads a shuffle output; NULL if there is none. */
static const struct rdd *wide_join(const struct rdd *r)
{
	if (!r || (r->op == RDD_JOIN && (rdd_is_wide(r, r->parents[0]) || rdd_is_wide(r, r->parents[1]))))
		return r;
	const struct rdd *found = wide_join(r->parents[0]);
	return found ? found : wide_join(r->parents[1]);
}

static bool has_large_param(const struct rdd *r)
{
	return r && (r->param > INT32_MAX || has_large_param(r->parents[0]));
}

static bool includes(const struct rdd *r, enum rdd_op op)
{
	return r && (r->op == op || includes(r->parents[0], op) || includes(r->parents[1], op));
}

/* `count` is the number of pairs that n1 returned. */
static const char *why_wrong(struct play *p, const struct op *op, const struct rdd *r, size_t count)
{
	if (has_large_param(r))
		return "this job's params, keys and values need more than 32 bits. Does every variable and message hold them?";
	if (!needs_shuffle(r) && count == r->count)
		return "the number of pairs is right. Check each operation against the lesson's table";
	if (!needs_shuffle(r))
		return play_text(p, "n1 returned %zu pairs instead of %zu. Which partitions do they come from? Does it wait "
			"for all 6 partitions, and take each once?%s",
			count, r->count, includes(r, RDD_FILTER) ? " Does the filter keep the right pairs?" : "");
	uint64_t crash = blamed_crash(p, ANY_LANE, 1, op->return_seq);
	uint64_t timeout = suspect_timeout(p, ~lane_bit(DRIVER), FETCH_MS, op->return_seq);
	if (crash && count > r->count)
		return play_text(p, "there are too many pairs. Does a repeated task count once? %s.", hint_cite(p, crash));
	if (crash)
		return play_text(p, "which inputs did the task of this key read? Also, %sdoes a lost shuffle output fail the "
			"task, or does it look like an empty bucket? %s.%s",
			ask_about_skipped_stages(p, op, r, crash), hint_cite(p, crash), ask_about_cache(p, r));
	if (timeout)
		return play_text(p, "%s, and it did not arrive within %d ms. Does a task stop when one "
			"of its fetches fails?%s", hint_cite(p, timeout), FETCH_MS, ask_about_cache(p, r));
	const char *map = includes(r, RDD_MAP) ? " A map changes the keys, so its result needs a new shuffle." : "";
	if (count < r->count && wide_join(r))
		return play_text(p, "pairs are missing, and the job includes %s. Was a task sent before the map tasks of both "
			"sides had finished?%s", say_rdd(p, wide_join(r)), map);
	return play_text(p, "do all pairs of a key meet in one partition?%s%s", map,
		wide_join(r) ? " Does a task keep the two sides of a join apart?" : "");
}

static struct pair *read_pairs(struct play *p, const struct op *op, size_t *count)
{
	const json_t *list = json_get(play_answer(p, op), "pairs");
	*count = json_array_size(list);
	struct pair *pairs = arena_zero(play_arena(p), (*count + 1) * sizeof *pairs);
	for (size_t i = 0; i < *count; i++) {
		const json_t *pair = json_array_get(list, i);
		if (json_array_size(pair) != 2 || !json_whole(json_array_get(pair, 0), &pairs[i].key) ||
			!json_whole(json_array_get(pair, 1), &pairs[i].value))
			FAIL_OPS(p, OPS(op), .rule = "Reply format: a pair is [key, value]", .kind = FINDING_OTHER,
				.expected = "two integers in each pair",
				.seen = say_answer(p, op), .hint = "are the partitions concatenated into one list of pairs?",
				.lesson_rule = RULE_CORRECT_OUTPUT);
	}
	qsort(pairs, *count, sizeof *pairs, pair_compare);
	return pairs;
}

static void need_pairs(struct play *p, const struct op *op, const struct rdd *r)
{
	size_t count, i = 0;
	const struct pair *seen = read_pairs(p, op, &count);
	while (i < count && i < r->count && pair_compare(&seen[i], &r->pairs[i]) == 0)
		i++;
	if (i == count && i == r->count)
		return;
	int64_t key = i == count || (i < r->count && r->pairs[i].key < seen[i].key) ? r->pairs[i].key : seen[i].key;
	const char *lost = ask_about_lost_pages(p, op, r, seen, count);
	FAIL_OPS(p, OPS(op), .rule = "Correct output: the result matches a sequential run", .kind = FINDING_SAFETY,
		.expected = play_text(p, "%s has %s", say_rdd(p, r), say_values(p, r->pairs, r->count, key)),
		.seen = play_text(p, "n1 returned %s", say_values(p, seen, count, key)),
		.hint = play_text(p, "%s%s%s", lost ? lost : "", why_wrong(p, op, r, count), note_on_ids(p)),
		.lesson_rule = if_blamed(p, suspect_any_fault(p, 1, op->return_seq)) ? RULE_CORRECT_RECOVERY :
			RULE_CORRECT_OUTPUT,
		.subject = SUBJECT("key", play_text(p, "%lld", (long long)key), op->call_seq),
		.claims = { CLAIM(blamed_crash(p, ANY_LANE, 1, op->return_seq), "crashed"),
			CLAIM_WRONG(op->return_seq, count < r->count ? play_text(p, "left out %zu of %zu pairs", r->count - count,
				r->count) : "returned wrong pairs") });
}

/* --- stages --- */

/* Marks the RDDs of the stage that ends in r, and the last RDDs of its parent stages. */
static void mark_stage(const struct rdd *r, bool *members, bool *ends)
{
	if (members[r->id])
		return;
	members[r->id] = true;
	for (size_t i = 0; i < ARRAY_LEN(r->parents) && r->parents[i]; i++)
		if (rdd_is_wide(r, r->parents[i]))
			ends[r->parents[i]->id] = true;
		else
			mark_stage(r->parents[i], members, ends);
}

static bool lists_stage(struct play *p, const json_t *stages, const bool *members)
{
	for (size_t s = 0; s < json_array_size(stages); s++) {
		bool listed[RDDS_MAX + 1] = { false };
		const json_t *stage = json_array_get(stages, s);
		for (size_t i = 0; i < json_array_size(stage); i++) {
			int64_t name;
			const struct rdd *r = json_whole(json_array_get(stage, i), &name) ? rdd_by_name(p, name) : NULL;
			listed[r ? r->id : 0] = true;
		}
		if (memcmp(listed, members, sizeof listed) == 0)
			return true;
	}
	return false;
}

static const char *say_stage(struct play *p, const bool *members)
{
	const char *text = "";
	for (int id = 1; id <= RDDS_MAX; id++)
		if (members[id])
			text = play_text(p, "%s%s%s", text, *text ? ", " : "", say_rdd(p, rdd_by_id(p, id)));
	return text;
}

static void need_stages(struct play *p, const struct op *op, const struct rdd *r)
{
	static const char rule[] = "Stage boundaries: a stage ends exactly at a wide dependency";
	const json_t *stages = json_get(play_answer(p, op), "stages");
	bool ends[RDDS_MAX + 1] = { false };
	size_t count = 0;
	ends[r->id] = true;
	for (int id = r->id; id > 0; id--) { /* a parent has a smaller ID than its child */
		bool members[RDDS_MAX + 1] = { false };
		if (!ends[id])
			continue;
		count++;
		mark_stage(rdd_by_id(p, id), members, ends);
		if (!lists_stage(p, stages, members))
			FAIL_OPS(p, OPS(op), .rule = rule, .kind = FINDING_OTHER, .seen = say_answer(p, op),
				.expected = play_text(p, "a stage with exactly these RDDs: %s", say_stage(p, members)),
				.hint = play_text(p, "is the parent of each reduce or join already partitioned by key? Only if it is "
					"not, the dependency is wide. map_values and filter keep the partitioning, and map loses it%s",
					note_on_ids(p)),
				.lesson_rule = RULE_STAGE_BOUNDARIES, .subject = rdd_subject(p, rdd_by_id(p, id), op),
				.claims = { CLAIM_WRONG(op->return_seq, "did not list its stage") });
	}
	if (json_array_size(stages) != count)
		FAIL_OPS(p, OPS(op), .rule = rule, .kind = FINDING_OTHER, .seen = say_answer(p, op),
			.expected = play_text(p, "only %zu stage%s", count, count == 1 ? "" : "s"),
			.hint = "is a stage listed once even if two others need it? List only what this RDD depends on",
			.lesson_rule = RULE_STAGE_BOUNDARIES, .subject = rdd_subject(p, r, op),
			.claims = { CLAIM_WRONG(op->return_seq, play_text(p, "gave it %zu stages", json_array_size(stages))) });
}

void need_correct_reply(struct play *p, const struct op *op)
{
	if (op->status != OP_OK)
		return;
	const struct rdd *r = rdd_requested(p, op);
	need_keys(p, op);
	if (r && op_is(op, "collect"))
		need_pairs(p, op, r);
	if (r && op_is(op, "stages"))
		need_stages(p, op, r);
}

/* --- pages --- */

int64_t page_of(struct play *p, const struct event *e)
{
	if (e->kind != EVENT_SEND || !lane_is_service(play_lanes(p), e->dst))
		return -1;
	static const char prefix[] = "page-";
	char room[32];
	struct slice key = field_value(e->text, "key");
	if (!key.n || key.s[0] != '"')
		return -1;
	key = json_key((struct slice){ key.s + 1, key.n - 2 }, room, sizeof room);
	size_t n = strlen(prefix);
	int64_t page;
	return key.n > n && memcmp(key.s, prefix, n) == 0 && slice_int((struct slice){ key.s + n, key.n - n }, &page) ?
		page : -1;
}

const struct event *first_read(struct play *p, uint64_t from, lane_set readers)
{
	FOR_TRACE(e, play_trace(p), from)
		if (e->kind == EVENT_SEND && (readers & lane_bit(e->src)) && page_of(p, e) >= 0)
			return e;
	return NULL;
}

/* The earlier request that makes this one redundant; NULL if there is none. */
static const struct event *redundant_with(struct play *p, const struct event *read, lane_set crashed)
{
	const struct event *earlier = NULL;
	bool was_lost = false;
	for (const struct event *e = first_read(p, 1, ANY_READER); e->seq < read->seq;
		e = first_read(p, e->seq + 1, ANY_READER))
		if (page_of(p, e) == page_of(p, read)) {
			earlier = e;
			was_lost |= (crashed & lane_bit(e->src)) != 0;
		}
	return was_lost ? NULL : earlier;
}

void need_no_reread(struct play *p, const struct op *job, const struct event *read, lane_set crashed, int lesson_rule,
	const char *rule,
	const char *hint)
{
	const struct event *earlier = play_is_partial(p) ? NULL : redundant_with(p, read, crashed);
	if (earlier && play_supports(p, EXACT_TIME, "the check for pages that are read again"))
		FAIL_OPS(p, OPS(job), .rule = rule, .hint = hint, .kind = FINDING_COST,
			.expected = play_text(p, "no new request for page %lld, because %s read it at %s and has not crashed",
				(long long)page_of(p, read), play_node_name(p, earlier->src), say_time(p, earlier->t_ns)),
			.seen = play_text(p, "%s read it again at %s", play_node_name(p, read->src), say_time(p, read->t_ns)),
			.evidence = { earlier->seq, read->seq },
			.lesson_rule = lesson_rule,
			.subject = SUBJECT("page", play_text(p, "%lld", (long long)page_of(p, read)), 0),
			.claims = { CLAIM(earlier->seq, "read it"), CLAIM_WRONG(read->seq, "read it again") });
}

void need_no_rereads(struct play *p, const struct op *job, lane_set crashed, int lesson_rule, const char *rule,
	const char *hint)
{
	for (const struct event *e = first_read(p, job->call_seq, ANY_READER); e; e = first_read(p, e->seq + 1, ANY_READER))
		need_no_reread(p, job, e, crashed, lesson_rule, rule, hint);
}
