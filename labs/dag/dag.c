/* dag.c - a dataflow engine in the style of Apache Spark: lazy RDDs, stages, shuffles, caching and recovery by lineage.
 *
 * The driver, n1, stays up. Executors may crash, and messages may be lost, duplicated and reordered. The grader builds
 * lineage graphs (parts/dag_graph.c), and checks the results and the pages that were read (parts/dag_checks.c). */
#include "dag.h"
#include "scene.h"
#include "swarm.h"
#include "validation.h"

enum { HOP_MS = 40, LONG_CHAIN = 12, STORM_RDDS = 10 };

static const struct call calls[] = {
	{ "define {rdd:int op:text parents:[int] param:int}", "define_ok {}", "adds an RDD to the lineage graph", NULL },
	{ "collect {rdd:int}", "collect_ok {pairs:[[int]]}", "computes the RDD, and returns its pairs in any order", NULL },
	{ "stages {rdd:int}", "stages_ok {stages:[[int]]}", "lists the RDDs in each stage of this RDD's job", NULL },
	{ "cache {rdd:int}", "cache_ok {}", "marks the RDD to be kept in memory when it is next computed", NULL },
	{ 0 },
};

static lane_set executors(struct play *p)
{
	return scene_all(p) & ~lane_bit(DRIVER);
}

static const struct op *start(struct play *p, const char *type, const struct rdd *r)
{
	return play_send_body(p, -1, DRIVER, slice_of(play_text(p, "{\"type\":\"%s\",\"rdd\":%d}", type, r->id)), JOB_MS);
}

static const struct op *finish(struct play *p, const struct op *op)
{
	play_wait(p, op);
	bool is_silent = op->status != OP_OK && !op->answer.n;
	if (is_silent && last_event(p, EVENT_KILL, LANE_NONE, LANE_NONE, trace_count(play_trace(p))))
		FAIL_OPS(p, OPS(op), .rule = "Liveness: a job survives the crash of an executor", .kind = FINDING_LIVENESS,
			.expected = "a reply within 20 s", .seen = say_answer(p, op),
			.hint = "does n1 forget a shuffle output that could not be fetched, and run its map task again? Does a task "
				"that times out move to another executor?");
	need_answer(p, op);
	need_correct_reply(p, op);
	return op;
}

static const struct op *collect(struct play *p, const struct rdd *r)
{
	return finish(p, start(p, "collect", r));
}

/* A job for a new child, so that n1 cannot reply with an earlier result. */
static const struct op *collect_child(struct play *p, const struct rdd *r)
{
	return collect(p, rdd_derive(p, RDD_MAP_VALUES, r));
}

static const struct rdd *mapped_pages(struct play *p)
{
	return rdd_derive(p, RDD_MAP, rdd_read(p));
}

static const struct rdd *reduced_pages(struct play *p)
{
	return rdd_derive(p, RDD_REDUCE, mapped_pages(p));
}

static void need_lazy(struct play *p)
{
	play_for(p, 3 * HOP_MS);
	const struct event *e = first_read(p, 1, ANY_READER);
	if (e)
		FAIL(p, .rule = "Lazy evaluation: only collect starts a job", .expected = "no page is read before a collect",
			.seen = say_event(p, e->seq), .hint = "does n1 only record what it is told?", .evidence = { e->seq });
}

static void need_distributed(struct play *p)
{
	const struct event *e = first_read(p, 1, lane_bit(DRIVER));
	if (e)
		FAIL(p, .rule = "Distribution: the executors read the input", .expected = "n1 reads no page",
			.seen = say_event(p, e->seq), .hint = "does n1 send each partition's task to an executor?",
			.evidence = { e->seq });
	need_spread(p, 50, "pages read");
}

/* --- part 1: narrow dependencies --- */

static void play_collect(struct play *p)
{
	const struct rdd *pages = rdd_read(p), *mapped = rdd_derive(p, RDD_MAP, pages);
	need_lazy(p);
	collect(p, pages);
	collect(p, mapped);
	collect_child(p, pages);
	collect(p, rdd_derive(p, RDD_FILTER, pages));
	const struct rdd *other = mapped_pages(p);
	const struct op *first = start(p, "collect", mapped), *second = start(p, "collect", other);
	finish(p, first);
	finish(p, second);
	need_distributed(p);
}

static double duration_ms(const struct op *op)
{
	return (double)(op->return_ns - op->call_ns) / NS_PER_MS;
}

static void play_pipeline(struct play *p)
{
	double short_ms = duration_ms(collect(p, mapped_pages(p)));
	const struct rdd *r = mapped_pages(p);
	for (int i = 0; i < LONG_CHAIN; i++)
		r = rdd_derive(p, i == LONG_CHAIN / 2 ? RDD_FILTER : i % 2 ? RDD_MAP : RDD_MAP_VALUES, r);
	need_at_most(p, "time added by 12 narrow operations", duration_ms(collect(p, r)) - short_ms,
		play_time_is_exact(p) ? 10 * HOP_MS : 0, "ms", "does one task run the whole chain for its partition?");
}

static void begin_garbage(struct play *p)
{
	mapped_pages(p);
}

static void define_again(struct play *p, struct op *op, struct rng *rng, struct buf *body, void *arg)
{
	(void)op, (void)arg;
	buf_str(body, rdd_definition(p, rdd_by_id(p, rng_between(rng, 1, 2))));
}

#define DEFINE(op, parents, param) \
	"{\"type\":\"define\",\"rdd\":900,\"op\":\"" op "\",\"parents\":[" parents "],\"param\":" param "}"

static void judge_garbage(struct play *p)
{
	need_odd_refused(p);
	need_rejected(p, DRIVER, (const char *const[]){ DEFINE("sort", "1", "1"), DEFINE("map", "899", "1"),
		DEFINE("map", "", "1"), DEFINE("map", "1,2", "1"), DEFINE("filter", "1", "0"), DEFINE("map", "900", "1"),
		"{\"type\":\"define\",\"rdd\":\"one\",\"op\":\"read\",\"parents\":[],\"param\":1}",
		"{\"type\":\"collect\",\"rdd\":900}", NULL });
	if (day_is_whole(p))
		collect(p, rdd_by_id(p, 2));
}

/* --- parts 2 and 3: stages and shuffles --- */

static void play_plan(struct play *p)
{
	const struct rdd *sums = reduced_pages(p);
	const struct rdd *joined = rdd_join(p, rdd_derive(p, RDD_FILTER, sums), rdd_derive(p, RDD_MAP_VALUES, sums));
	rdd_derive(p, RDD_REDUCE, rdd_join(p, rdd_derive(p, RDD_MAP, sums), joined));
	for (int graph = 0; graph < 4; graph++)
		rdd_random_graph(p, 12);
	for (int id = 1; rdd_by_id(p, id); id++)
		finish(p, start(p, "stages", rdd_by_id(p, id)));
	need_lazy(p);
}

static void need_direct_shuffle(struct play *p)
{
	for (uint64_t seq = 1; seq <= trace_count(play_trace(p)); seq++) {
		const struct event *e = trace_at(play_trace(p), seq);
		if (e->kind == EVENT_SEND && lane_is_node(play_lanes(p), e->src) && lane_is_node(play_lanes(p), e->dst) &&
			e->src != DRIVER && e->dst != DRIVER && e->src != e->dst)
			return;
	}
	FAIL(p, .rule = "Distribution: a shuffle bypasses the driver", .expected = "executors fetch buckets from each other",
		.seen = "no executor sent a message to another", .hint = "does a map task keep its buckets, or send them to n1?");
}

static void play_reduce(struct play *p)
{
	need_no_rereads(p, collect(p, reduced_pages(p)), 0, "Shuffle: each map task runs once",
		"does a reduce task fetch its buckets, or compute the parent's partitions itself?");
	collect(p, rdd_derive(p, RDD_REDUCE, rdd_derive(p, RDD_MAP, reduced_pages(p))));
	collect(p, rdd_derive(p, RDD_REDUCE, reduced_pages(p)));
	need_distributed(p);
	need_direct_shuffle(p);
}

static void play_join(struct play *p)
{
	const struct rdd *sums = reduced_pages(p), *mapped = mapped_pages(p);
	collect(p, rdd_join(p, mapped, rdd_derive(p, RDD_FILTER, rdd_read(p))));
	collect(p, rdd_join(p, sums, mapped));
	collect(p, rdd_join(p, mapped, sums));
	const struct rdd *last = rdd_join(p, sums, rdd_derive(p, RDD_MAP_VALUES, sums));
	collect(p, last);
	rdd_random_graph(p, STORM_RDDS);
	const struct op *jobs[3];
	for (int i = 0; i < 3; i++)
		jobs[i] = start(p, "collect", rdd_by_id(p, last->id + STORM_RDDS - i));
	for (int i = 0; i < 3; i++)
		finish(p, jobs[i]);
}

/* --- part 4: caching --- */

static const struct rdd *cached_pages(struct play *p)
{
	const struct rdd *r = mapped_pages(p);
	finish(p, start(p, "cache", r));
	return r;
}

static void play_cache(struct play *p)
{
	const struct rdd *cached = cached_pages(p), *plain = mapped_pages(p);
	need_lazy(p);
	collect_child(p, cached);
	collect_child(p, plain);
	const struct op *again = collect_child(p, plain);
	if (!first_read(p, again->call_seq, ANY_READER))
		FAIL_OPS(p, OPS(again), .rule = "Caching: only marked RDDs stay in memory", .seen = "the job read no page",
			.expected = play_text(p, "the uncached %s is computed again", say_rdd(p, plain)),
			.hint = "does an executor keep every partition, or its pages?");
	for (int i = 0; i < 3; i++)
		need_no_rereads(p, collect(p, rdd_derive(p, i ? RDD_FILTER : RDD_REDUCE, cached)), 0,
			"Caching: a cached partition is computed once",
			"does the task go to the executor that has the cached partition, and does that look in its cache first?");
}

static void play_skipped_stages(struct play *p)
{
	static const char rule[] = "Shuffle reuse: a stage whose outputs exist is skipped";
	static const char hint[] = "does n1 remember the shuffle outputs after a job, and do the executors keep them?";
	const struct rdd *sums = reduced_pages(p);
	collect(p, sums);
	need_no_rereads(p, collect_child(p, sums), 0, rule, hint);
	need_no_rereads(p, collect(p, rdd_join(p, sums, mapped_pages(p))), 0, rule, hint);
}

/* --- part 5: recovery --- */

static void need_minimal_recovery(struct play *p, const struct rdd *r, lane_set crashed)
{
	need_no_rereads(p, collect_child(p, r), crashed, "Lineage recovery: only lost partitions are recomputed",
		"does n1 forget only what was on the failed executor? Do the other partitions stay where they are?");
}

static void play_lost_cache(struct play *p)
{
	const struct rdd *cached = cached_pages(p);
	collect_child(p, cached);
	int victim = play_one(p, executors(p));
	play_kill(p, victim);
	need_minimal_recovery(p, cached, lane_bit(victim));
	need_no_rereads(p, collect_child(p, cached), 0, "Caching: a recovered partition is cached again",
		"does the partition's next task go to the executor that recomputed it?");
}

/* One executor restarts between two jobs, so no task times out. Then another stays down. */
static void play_lost_shuffle(struct play *p)
{
	const struct rdd *sums = reduced_pages(p), *joined = rdd_join(p, sums, mapped_pages(p));
	collect(p, joined);
	int first = play_one(p, executors(p)), second = play_one(p, executors(p) & ~lane_bit(first));
	play_kill(p, first);
	play_start(p, first);
	need_minimal_recovery(p, joined, lane_bit(first));
	play_kill(p, second);
	need_minimal_recovery(p, joined, lane_bit(first) | lane_bit(second));
}

/* The crashes are spread over the measured duration of a job with three stages. */
static void play_crash_in_job(struct play *p)
{
	const int rounds = play_time_is_exact(p) ? 10 : 1;
	double job_ms = 0;
	for (int round = 0; round <= rounds; round++) {
		const struct op *job = start(p, "collect", rdd_derive(p, RDD_REDUCE, rdd_derive(p, RDD_MAP, reduced_pages(p))));
		if (round == 0) {
			job_ms = duration_ms(finish(p, job));
			continue;
		}
		int victim = play_one(p, executors(p));
		play_for(p, (int64_t)(job_ms * round / (rounds + 1)));
		play_kill(p, victim);
		if (round % 2)
			finish(p, job);
		play_start(p, victim);
		finish(p, job);
	}
}

static void begin_storm(struct play *p)
{
	rdd_random_graph(p, STORM_RDDS);
}

static void next_request(struct play *p, struct op *op, struct rng *rng, struct buf *body, void *arg)
{
	enum { COLLECT, CACHE, STAGES, DEFINE_AGAIN, KINDS };
	static const char *const types[] = { "collect", "cache", "stages" };
	int kind = swarm_operation(p, rng, (const unsigned[]){ 8, 2, 1, 1 }, KINDS);
	const struct rdd *r = rdd_by_id(p, rng_between(rng, 1, STORM_RDDS));
	(void)op, (void)arg;
	if (kind == DEFINE_AGAIN)
		buf_str(body, rdd_definition(p, r));
	else
		buf_printf(body, "{\"type\":\"%s\",\"rdd\":%d}", types[kind], r->id);
}

/* Whatever the faults have left behind, the latest RDDs can be computed. */
static void judge_storm(struct play *p)
{
	for (size_t i = 0; i < history_count(play_history(p)); i++)
		need_correct_reply(p, history_at(play_history(p), i));
	if (!day_is_whole(p))
		return;
	play_for(p, play_time_is_exact(p) ? swarm_recovery_ms(p) : 0);
	collect(p, rdd_by_id(p, STORM_RDDS));
	collect(p, rdd_by_id(p, STORM_RDDS - 1));
}

static const struct part
	narrow = { .id = "narrow", .title = "lazy, partitioned datasets", .begin = begin_garbage, .next = define_again,
		.settle_ms = 50, .judge = judge_garbage },
	stages = { .id = "stages", .title = "narrow and wide dependencies" },
	shuffle = { .id = "shuffle", .title = "reduce and join" },
	cache = { .id = "cache", .title = "reuse between jobs" },
	lineage = { .id = "lineage", .title = "recovery by recomputation", .begin = begin_storm, .next = next_request,
		.settle_ms = 100, .judge = judge_storm };

#define LINKS(ms) .network = { .mean_ns = (ms) * NS_PER_MS, .dist = DIST_CONSTANT }
#define PLAY(in, n, fn) .part = &(in), .nodes = (n), .limit_ms = 600000, .play = (fn)

static const struct test tests[] = {
	{ .id = "narrow-collect", .title = "read, map and filter on three executors", .points = 10, LINKS(5),
		PLAY(narrow, 4, play_collect) },
	{ .id = "narrow-pipeline", .title = "one task runs a long chain", .points = 7, LINKS(HOP_MS),
		PLAY(narrow, 3, play_pipeline) },
	{ .id = "narrow-garbage", .title = "malformed requests are harmless", .points = 3, .part = &narrow, .nodes = 2,
		.day = { .clients = 1, .garbage = true, .answered = 100 } },

	{ .id = "stages-plan", .title = "random graphs are cut into stages", .points = 12, PLAY(stages, 2, play_plan) },

	{ .id = "shuffle-reduce", .title = "sums by key, in up to three stages", .points = 12, LINKS(5),
		PLAY(shuffle, 4, play_reduce) },
	{ .id = "shuffle-join", .title = "joins, and concurrent jobs", .points = 12, PLAY(shuffle, 4, play_join) },

	{ .id = "cache-reuse", .title = "a cached RDD is computed once", .points = 9, PLAY(cache, 5, play_cache) },
	{ .id = "cache-shuffle", .title = "later jobs skip finished stages", .points = 6,
		PLAY(cache, 4, play_skipped_stages) },

	{ .id = "lineage-cache", .title = "cached partitions are lost", .points = 6, PLAY(lineage, 4, play_lost_cache) },
	{ .id = "lineage-shuffle", .title = "shuffle outputs are lost", .points = 9, LINKS(5),
		PLAY(lineage, 4, play_lost_shuffle) },
	{ .id = "lineage-crash", .title = "an executor crashes during a job", .points = 6, LINKS(5),
		PLAY(lineage, 4, play_crash_in_job) },

	{ STORMS, .points = 8, .part = &lineage, .nodes = 4,
		.swarm = { .min_nodes = 2, .max_nodes = 4, .longest_ms = 3000 },
		.day = { .clients = 3, .rate = 8, .ms = 1500, .answer_ms = 3000, .weather = "squall for 1500ms" } },
	{ 0 },
};

const struct lab lab_dag = {
	.id = "dag", .title = "dataflow jobs with recovery by lineage", .stage = 6, .kind = LAB_LINES, .tests = tests,
	.calls = calls, .docker = true, .pages = true,
};
