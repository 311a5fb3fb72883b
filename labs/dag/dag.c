/* dag.c - a dataflow engine in the style of Apache Spark: lazy RDDs, stages, shuffles, caching and recovery by lineage.
 *
 * The driver, n1, stays up. Executors may crash, and messages may be lost, duplicated and reordered. The grader builds
 * lineage graphs (dag_graph.c), and checks the results and the pages that were read (dag_checks.c). */
#include "dag.h"
#include "eventual_reply.h"
#include "live_check.h"
#include "live_setup.h"
#include "parts/elective_pictures.h"
#include "phase.h"
#include "query.h"
#include "scene.h"
#include "suspects.h"
#include "swarm.h"
#include "validation.h"

enum { HOP_MS = 40, LONG_CHAIN = 12, STORM_RDDS = 10 };

static const struct call calls[] = {
	{ "define {rdd:int op:text parents:[int] param:int}", "define_ok {}", "adds an RDD to the lineage graph", NULL,
		CALL_WRITES, .to = "n1", .example = "rdd=+" },
	{ "collect {rdd:int}", "collect_ok {pairs:[[int]]}", "computes the RDD, and returns its pairs in any order", NULL,
		CALL_WRITES, .to = "n1" },
	{ "stages {rdd:int}", "stages_ok {stages:[[int]]}", "lists the RDDs in each stage of this RDD's job", NULL,
		CALL_READS, .to = "n1" },
	{ "cache {rdd:int}", "cache_ok {}", "marks the RDD to be kept in memory when it is next computed", NULL,
		CALL_WRITES, .to = "n1" },
	{ 0 },
};

static lane_set executors(struct play *p)
{
	return scene_all(p) & ~lane_bit(DRIVER);
}

static const struct op *start_within(struct play *p, const char *type, const struct rdd *r, int64_t ms)
{
	return play_send_body(p, -1, DRIVER, slice_of(play_text(p, "{\"type\":\"%s\",\"rdd\":%lld}", type, r->name)), ms);
}

static const struct op *start(struct play *p, const char *type, const struct rdd *r)
{
	return start_within(p, type, r, JOB_MS);
}

static void need_idle_driver(struct play *p, uint64_t from)
{
	const struct event *e = first_read(p, from, lane_bit(DRIVER));
	if (e)
		FAIL(p, .rule = "Distribution: the executors read the input", .expected = "n1 reads no page",
			.seen = say_event(p, e->seq), .hint = "does n1 send each partition's task to an executor?",
			.kind = FINDING_OTHER, .evidence = { e->seq },
			.lesson_rule = RULE_DISTRIBUTION,
			.subject = SUBJECT("page", play_text(p, "%lld", (long long)page_of(p, e)), 0),
			.claims = { CLAIM_WRONG(e->seq, "read it itself") });
}

/* A map or filter with the param 1 leaves one key, or none. */
static bool has_empty_data(const struct rdd *r)
{
	return r && ((r->param == 1 && (r->op == RDD_MAP || r->op == RDD_FILTER)) || has_empty_data(r->parents[0]));
}

static const struct op *finish(struct play *p, const struct op *op)
{
	play_wait(p, op);
	bool is_silent = op->status != OP_OK && !op->answer.n;
	const char *silence = is_silent ? play_text(p, "n1 did not answer %s", play_quote(p, op->request)) : NULL;
	uint64_t crash = is_silent ? blamed_crash(p, ANY_LANE, 1, UINT64_MAX) : 0;
	if (crash)
		FAIL_OPS(p, OPS(op), .rule = "Liveness: a job survives the crash of an executor", .kind = FINDING_LIVENESS,
			.expected = "a reply within 20 s", .seen = silence,
			.hint = play_text(p, "which task is this job waiting for? Does n1 forget a shuffle output that could not "
				"be fetched, and run its map task again? Does a task that times out move to another executor?%s",
				note_on_ids(p)),
			.lesson_rule = RULE_LIVENESS, .subject = SUBJECT("request", op->f, op->call_seq),
			.claims = { CLAIM(crash, "crashed"), CLAIM_WRONG(op->call_seq, "never answered it") });
	if (is_silent && has_empty_data(rdd_requested(p, op)) && op_is(op, "collect"))
		FAIL_OPS(p, OPS(op), .rule = "Termination: every job finishes", .kind = FINDING_LIVENESS,
			.expected = "a reply within 20 s", .seen = silence,
			.hint = "this job has empty partitions or buckets. Can your nodes tell an empty one from a missing one?",
			.lesson_rule = RULE_TERMINATION);
	need_answer(p, op);
	need_correct_reply(p, op);
	need_idle_driver(p, op->call_seq);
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
			.seen = say_event(p, e->seq), .hint = "does n1 only record what it is told?", .evidence = { e->seq },
			.lesson_rule = RULE_LAZY, .subject = SUBJECT("page", play_text(p, "%lld", (long long)page_of(p, e)), 0),
			.kind = FINDING_OTHER, .claims = { CLAIM_WRONG(e->seq, "read it without a job") });
}

static void need_distributed(struct play *p)
{
	need_spread(p, 50, "pages read");
}

/* The second job begins when the first has run for a while. */
static void collect_both(struct play *p, const struct rdd *a, const struct rdd *b, int64_t gap_ms)
{
	const struct op *first = start(p, "collect", a);
	play_for(p, gap_ms);
	const struct op *second = start(p, "collect", b);
	finish(p, first);
	finish(p, second);
}

static void need_unknown_rejected(struct play *p, const char *type)
{
	const struct op *op = play_ask(p, DRIVER, "{\"type\":\"%s\",\"rdd\":900}", type);
	if (op->status != OP_FAILED || op->code != ERROR_MALFORMED)
		FAIL_OPS(p, OPS(op), .rule = "input validation: a malformed request is rejected", .seen = say_answer(p, op),
			.expected = play_text(p, "error 12 in reply to `%s`, because there is no RDD 900", type),
			.kind = FINDING_OTHER, .hint = play_text(p, "does your %s handler check that the RDD exists?", type),
			.lesson_rule = RULE_MALFORMED,
			.subject = SUBJECT("RDD", "900", op->call_seq),
			.claims = { CLAIM_WRONG(op->return_seq ? op->return_seq : op->call_seq, play_text(p, "did not reject %s",
			type)) });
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
	collect(p, rdd_derive_with(p, RDD_FILTER, mapped, 1)); /* it is empty */
	collect(p, rdd_derive_with(p, RDD_MAP, pages, 1));     /* it has each pair six times */
}

static void collect_concurrently(struct play *p)
{
	const struct rdd *mapped = rdd_by_id(p, 2); /* from play_collect */
	collect_both(p, mapped, mapped_pages(p), 0);
	collect_both(p, mapped, mapped, 7);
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
	double long_ms = duration_ms(collect(p, r)), added_ms = long_ms > short_ms ? long_ms - short_ms : 0;
	need_at_most(p, "time added by 12 narrow operations", added_ms,
		play_timed_limit(p, added_ms, 10 * HOP_MS, "the limit on a job's duration"), "ms",
		"does one task run the whole chain for its partition?");
}

static void begin_garbage(struct play *p)
{
	mapped_pages(p);
}

static void define_again(struct play *p, struct op *, struct rng *rng, struct buf *body, void *)
{
	buf_str(body, rdd_definition(p, rdd_by_id(p, rng_between(rng, 1, 2))));
}

#define DEFINE(op, parents, param) \
	"{\"type\":\"define\",\"rdd\":900,\"op\":\"" op "\",\"parents\":[" parents "],\"param\":" param "}"

static void define_invalid(struct play *p)
{
	need_rejected(p, DRIVER, (const char *const[]){ DEFINE("sort", "1", "1"), DEFINE("map", "899", "1"),
		DEFINE("map", "", "1"), DEFINE("map", "1,2", "1"), DEFINE("filter", "1", "0"), DEFINE("map", "900", "1"),
		DEFINE("join", "1", "1"), DEFINE("join", "1,899", "1"), DEFINE("read", "1", "1"), DEFINE("read", "", "0"),
		DEFINE("map_values", "1", "-1"), DEFINE("map", "\"1\"", "1"), DEFINE("map", "[1]", "1"),
		DEFINE("sort", "", "1"), DEFINE("join", "1,2,1", "1"),
		"{\"type\":\"define\",\"rdd\":900,\"parents\":[],\"param\":1}",
		"{\"type\":\"define\",\"rdd\":900,\"op\":\"read\",\"parents\":0,\"param\":1}",
		"{\"type\":\"define\",\"rdd\":\"one\",\"op\":\"read\",\"parents\":[],\"param\":1}",
		"{\"type\":\"collect\",\"rdd\":900}", NULL });
	collect(p, rdd_by_id(p, 2));
}

/* --- parts 2 and 3: stages and shuffles --- */

static void play_plan(struct play *p)
{
	const struct rdd *sums = reduced_pages(p);
	const struct rdd *mapped = rdd_derive(p, RDD_MAP_VALUES, sums);
	const struct rdd *joined = rdd_join(p, rdd_derive(p, RDD_FILTER, sums), mapped);
	rdd_derive(p, RDD_REDUCE, rdd_join(p, rdd_derive(p, RDD_MAP, sums), joined));
	for (int graph = 0; graph < 4; graph++)
		rdd_random_graph(p, 12);
	for (int id = 1; rdd_by_id(p, id); id++)
		finish(p, start(p, "stages", rdd_by_id(p, id)));
	need_lazy(p);
}

static void plan_unknown(struct play *p)
{
	need_unknown_rejected(p, "stages");
}

static void need_direct_shuffle(struct play *p)
{
	FOR_EVENTS(e, p, 0, EVENT_SEND, NULL)
		if (lane_is_node(play_lanes(p), e->src) && lane_is_node(play_lanes(p), e->dst) &&
			e->src != DRIVER && e->dst != DRIVER && e->src != e->dst)
			return;
	FAIL(p, .rule = "Distribution: a shuffle bypasses the driver", .kind = FINDING_OTHER,
		.expected = "executors fetch buckets from each other",
		.seen = "no executor sent a message to another",
		.hint = "does a map task keep its buckets, or send them to n1?", .lesson_rule = RULE_DIRECT_SHUFFLE);
}

static void play_reduce(struct play *p)
{
	static const char rule[] = "Shuffle: each map task runs once";
	static const char hint[] = "does a reduce task fetch its buckets, or compute the parent's partitions itself? Does "
		"n1 start a task that is already running?";
	need_no_rereads(p, collect(p, reduced_pages(p)), 0, RULE_NO_REPEATED_WORK, rule, hint);
	need_no_rereads(p, collect(p, rdd_derive(p, RDD_REDUCE, rdd_derive(p, RDD_MAP, reduced_pages(p)))), 0,
		RULE_NO_REPEATED_WORK, rule, hint);
	need_no_rereads(p, collect(p, rdd_derive(p, RDD_REDUCE, reduced_pages(p))), 0, RULE_NO_REPEATED_WORK, rule, hint);
	for (enum rdd_op op = RDD_MAP; op <= RDD_FILTER; op++) /* a map leaves empty buckets, and a filter empty outputs */
		need_no_rereads(p, collect(p, rdd_derive(p, RDD_REDUCE, rdd_derive_with(p, op, rdd_read(p), 1))), 0,
			RULE_NO_REPEATED_WORK, rule, hint);
	const struct rdd *mapped = mapped_pages(p);
	collect_both(p, rdd_derive(p, RDD_REDUCE, mapped), mapped, 0);
	need_distributed(p);
	need_direct_shuffle(p);
}

/* Two `read` RDDs may have pages in common, in the same partition or in another. */
static void collect_shared_pages(struct play *p)
{
	const struct rdd *pages = rdd_read(p), *sums = rdd_derive(p, RDD_REDUCE, pages);
	for (int shift = 0; shift < 2; shift++)
		collect(p, rdd_join(p, sums, rdd_read_from(p, pages->param + shift)));
}

static void collect_large_numbers(struct play *p)
{
	const struct rdd *large = rdd_derive_with(p, RDD_MAP_VALUES, rdd_read(p), 5000000000);
	const struct rdd *sums = rdd_derive(p, RDD_REDUCE, rdd_derive_with(p, RDD_MAP, large, 7000000000));
	collect(p, rdd_join(p, sums, sums));
}

/* One stage has 20 RDDs, and nine more stages follow it. */
static void collect_long_lineage(struct play *p)
{
	enum { NARROW = 18, SHUFFLES = 9 };
	const struct rdd *r = rdd_read(p);
	for (int i = 0; i < NARROW; i++)
		r = rdd_derive(p, i % 2 ? RDD_MAP : RDD_MAP_VALUES, r);
	for (int i = 0; i < SHUFFLES; i++)
		r = rdd_derive(p, RDD_REDUCE, rdd_derive_with(p, RDD_MAP, r, 1000 - i));
	collect(p, r);
	finish(p, start(p, "stages", r));
}

/* Several of the jobs are for the same RDD. Each gets time for those ahead of it. */
static void collect_many(struct play *p)
{
	enum { JOBS = 20, EXTRA_MS = 1000 };
	const struct rdd *a = rdd_by_id(p, 3) /* the sums of play_join */, *b = reduced_pages(p);
	const struct op *jobs[JOBS];
	for (int i = 0; i < JOBS; i++)
		jobs[i] = start_within(p, "collect", i % 3 ? a : b, JOB_MS + JOBS * EXTRA_MS);
	for (int i = 0; i < JOBS; i++) {
		play_wait(p, jobs[i]);
		if (jobs[i]->status != OP_OK && !jobs[i]->answer.n)
			FAIL_OPS(p, OPS(jobs[i]), .rule = "Termination: every job finishes", .kind = FINDING_LIVENESS,
				.expected = play_text(p, "a reply to each of %d concurrent jobs", JOBS), .seen = say_answer(p, jobs[i]),
				.hint = "is there room for any number of jobs and tasks, also for several jobs on the same RDD?",
				.lesson_rule = RULE_TERMINATION);
		finish(p, jobs[i]);
	}
}

static void play_join(struct play *p)
{
	const struct rdd *sums = reduced_pages(p), *mapped = mapped_pages(p);
	collect(p, rdd_join(p, mapped, rdd_derive(p, RDD_FILTER, rdd_read(p))));
	collect(p, rdd_join(p, sums, mapped));
	collect(p, rdd_join(p, mapped, sums));
	const struct rdd *few = rdd_derive_with(p, RDD_FILTER, rdd_derive_with(p, RDD_MAP, rdd_read(p), 1000), 2);
	collect(p, rdd_join(p, few, few));
	collect(p, rdd_join(p, sums, sums));
	collect(p, rdd_join(p, sums, rdd_derive(p, RDD_MAP_VALUES, sums)));
}

static void collect_random_graph(struct play *p)
{
	int last = rdd_random_graph(p, STORM_RDDS) + STORM_RDDS - 1;
	const struct op *jobs[3];
	for (int i = 0; i < 3; i++)
		jobs[i] = start(p, "collect", rdd_by_id(p, last - i));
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

static void need_recomputed(struct play *p, const struct rdd *r)
{
	const struct op *again = collect_child(p, r);
	int reads = 0;
	for (const struct event *e = first_read(p, again->call_seq, ANY_READER); e;
		e = first_read(p, e->seq + 1, ANY_READER))
		reads++;
	if (reads < PARTITIONS)
		FAIL_OPS(p, OPS(again), .rule = "Caching: only marked RDDs stay in memory", .kind = FINDING_OTHER,
			.seen = play_text(p, "the job read %d of its %d pages", reads, PARTITIONS),
			.expected = play_text(p, "the uncached %s is computed again", say_rdd(p, r)),
			.hint = "does an executor keep every partition, or its pages?",
			.lesson_rule = RULE_SCARCE_MEMORY, .subject = rdd_subject(p, r, again),
			.claims = { CLAIM_WRONG(again->return_seq, play_text(p, "used it with %d page reads", reads)) });
}

/* A mark also counts on a `read`, on the collected RDD, on the last RDD of a map stage, and after a first job. */
static void need_marks_anywhere(struct play *p)
{
	struct reuse *known = reuse_new(p);
	for (int i = 0; i < 4; i++) {
		const struct rdd *r = i == 0 ? rdd_read(p) : mapped_pages(p);
		if (i == 1)
			need_reuse(p, known, collect(p, r), r, 0);
		finish(p, start(p, "cache", r));
		reuse_mark(known, r);
		const struct rdd *first = i == 2 ? rdd_derive(p, RDD_REDUCE, r) : r, *second = rdd_derive(p, RDD_MAP, r);
		need_reuse(p, known, collect(p, first), first, 0);
		if (i == 3) {
			finish(p, start(p, "cache", r));
			need_answer(p, play_ask(p, DRIVER, "%s", rdd_definition(p, r)));
		}
		need_reuse(p, known, collect(p, second), second, 0);
	}
}

static void need_empty_partitions_cached(struct play *p)
{
	const struct rdd *empty = rdd_derive_with(p, RDD_FILTER, rdd_read(p), 1);
	finish(p, start(p, "cache", empty));
	collect(p, empty);
	need_no_rereads(p, collect_child(p, empty), 0, RULE_CACHING, "Caching: a cached partition is computed once",
		"this cached RDD has no pairs. Can your nodes tell an empty partition from one that is not cached?");
}

/* It restarts immediately, or stays down. */
static lane_set crash_an_executor(struct play *p)
{
	int victim = play_one(p, executors(p));
	play_kill(p, victim);
	if (rng_below(play_rng(p), 2))
		play_start(p, victim);
	return lane_bit(victim);
}

/* Jobs, marks and repeated definitions on a random graph. `crashes` puts a crash before the last jobs. */
static void reuse_random_graph(struct play *p, bool crashes)
{
	enum { STEPS = 14, CRASH_STEP = 9 };
	struct reuse *known = reuse_new(p);
	int first = rdd_random_graph(p, STORM_RDDS);
	lane_set crashed = 0;
	for (int step = 0; step < STEPS; step++) {
		const struct rdd *r = rdd_by_id(p, first + rng_between(play_rng(p), 0, STORM_RDDS - 1));
		uint64_t kind = rng_below(play_rng(p), 6);
		if (crashes && step == CRASH_STEP)
			crashed = crash_an_executor(p);
		if (kind == 0) {
			finish(p, start(p, "cache", r));
			reuse_mark(known, r);
		} else if (kind == 1) {
			need_answer(p, play_ask(p, DRIVER, "%s", rdd_definition(p, r)));
		} else {
			need_reuse(p, known, collect(p, r), r, crashed);
		}
	}
}

static void play_cache(struct play *p)
{
	const struct rdd *cached = cached_pages(p), *plain = mapped_pages(p);
	need_lazy(p);
	collect_child(p, cached);
	collect_child(p, plain);
	need_recomputed(p, plain);
	need_recomputed(p, cached->parents[0]);
	for (int i = 0; i < 3; i++)
		need_no_rereads(p, collect(p, rdd_derive(p, i ? RDD_FILTER : RDD_REDUCE, cached)), 0,
			RULE_CACHING, "Caching: a cached partition is computed once",
			"does the task go to the executor that has the cached partition, and does that look in its cache first?");
}

static void cache_unknown(struct play *p)
{
	need_unknown_rejected(p, "cache");
}

static void play_skipped_stages(struct play *p)
{
	static const char rule[] = "Shuffle reuse: a stage whose outputs exist is skipped";
	static const char hint[] = "does n1 remember the shuffle outputs after a job, and do the executors keep them?";
	const struct rdd *sums = reduced_pages(p);
	collect(p, sums);
	need_no_rereads(p, collect_child(p, sums), 0, RULE_SHUFFLE_REUSE, rule, hint);
	need_no_rereads(p, collect(p, rdd_join(p, sums, mapped_pages(p))), 0, RULE_SHUFFLE_REUSE, rule, hint);
	need_answer(p, play_ask(p, DRIVER, "%s", rdd_definition(p, sums->parents[0])));
	need_no_rereads(p, collect_child(p, sums), 0, RULE_IDEMPOTENCE, rule,
		"do the shuffle outputs of an RDD survive a repeated define?");
}

static void reuse_random_graphs(struct play *p)
{
	for (int graph = 0; graph < 6; graph++)
		reuse_random_graph(p, false);
}

/* --- part 5: recovery --- */

/* All executors are down for a minute, and no request follows their return. n1 may have backed off meanwhile. */
static void collect_through_outage(struct play *p)
{
	enum { OUTAGE_MS = 65000 };
	const struct op *job = start_within(p, "collect", reduced_pages(p), 3 * OUTAGE_MS + JOB_MS);
	play_for(p, rng_between(play_rng(p), 0, HOP_MS));
	for (int node = 1; node < play_nodes(p); node++)
		if (play_is_up(p, node))
			play_kill(p, node);
	play_for(p, OUTAGE_MS);
	play_calm(p);
	play_wait(p, job);
	if (job->status != OP_OK)
		FAIL_OPS(p, OPS(job), .rule = "Liveness: a job that runs during the faults finishes after them",
			.kind = FINDING_LIVENESS, .expected = "the result, once the executors are back after 65 s",
			.seen = say_answer(p, job),
			.hint = "when did n1 last send a task? Does it keep trying, however long and often a task has failed?",
			.lesson_rule = RULE_LIVENESS);
	finish(p, job);
}

static void play_jobs_in_turn(struct play *p)
{
	reuse_random_graph(p, true);
}

static bool has_outage(struct play *p)
{
	return swarm_option(p, "all executors crash");
}

static void need_minimal_recovery(struct play *p, const struct rdd *r, lane_set crashed)
{
	need_no_rereads(p, collect_child(p, r), crashed, RULE_MINIMAL_RECOVERY,
		"Lineage recovery: only lost partitions are recomputed",
		"does n1 forget only what was on the failed executor? Do the other partitions stay where they are?");
}

static void play_lost_cache(struct play *p)
{
	const struct rdd *cached = cached_pages(p);
	collect_child(p, cached);
	int victim = play_one(p, executors(p));
	play_kill(p, victim);
	need_minimal_recovery(p, cached, lane_bit(victim));
	need_no_rereads(p, collect_child(p, cached), 0, RULE_CACHING_AGAIN,
		"Caching: a recovered partition is cached again",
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
	need_no_rereads(p, collect_child(p, joined), 0, RULE_SHUFFLE_REUSE, "Shuffle reuse: a recomputed output is kept",
		"does n1 record where the repeated map task has left its output?");
}

/* The crashes are spread over the measured duration of a job with three stages. */
static void play_crash_in_job(struct play *p)
{
	const int rounds = play_supports(p, EXACT_TIME, "nine of the ten crash points") ? 10 : 1;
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

static void next_request(struct play *p, struct op *, struct rng *rng, struct buf *body, void *)
{
	enum { COLLECT, CACHE, STAGES, DEFINE_AGAIN, KINDS };
	static const char *const types[] = { "collect", "cache", "stages" };
	int kind = swarm_operation(p, rng, (const unsigned[]){ 8, 2, 1, 1 }, KINDS);
	const struct rdd *r = rdd_by_id(p, rng_between(rng, 1, STORM_RDDS));
	if (kind == DEFINE_AGAIN)
		buf_str(body, rdd_definition(p, r));
	else
		buf_printf(body, "{\"type\":\"%s\",\"rdd\":%lld}", types[kind], r->name);
}

/* n1 is never down, so it owes a reply to each request, even if the client has given up. */
static void need_eventual_reply(struct play *p, const struct op *op, int64_t deadline_ns)
{
	const struct op *done = op_with_late_reply(p, op);
	for (; done->status != OP_OK && !done->answer.n && play_now(p) < deadline_ns; done = op_with_late_reply(p, op))
		play_for(p, 500);
	if (done->status != OP_OK && !done->answer.n)
		FAIL_OPS(p, OPS(op), .rule = "Liveness: a job that runs during the faults finishes after them",
			.kind = FINDING_LIVENESS, .expected = "a reply within 20 s after the faults end",
			.seen = play_text(p, "no reply to %s by %s", play_quote(p, op->request), say_time(p, play_now(p))),
			.hint = "which task of this job was the last to be sent, and what became of it? Does every task have a "
				"timeout, and does n1 keep trying?", .lesson_rule = RULE_LIVENESS);
	need_correct_reply(p, done);
}

static void judge_storm(struct play *p)
{
	size_t requests = history_count(play_history(p));
	for (size_t i = 0; i < requests; i++)
		need_correct_reply(p, op_with_late_reply(p, history_at(play_history(p), i)));
	need_idle_driver(p, 1);
	if (!day_is_whole(p))
		return;
	play_for(p, play_time_is_exact(p) ? swarm_recovery_ms(p) : 0);
	int64_t deadline_ns = play_now(p) + JOB_MS * NS_PER_MS;
	for (size_t i = 0; i < requests; i++)
		if (op_counts(history_at(play_history(p), i)) && history_at(play_history(p), i)->status != OP_OK)
			need_eventual_reply(p, history_at(play_history(p), i), deadline_ns);
}

/* Whatever the faults have left behind, every RDD can be computed, also without one of the executors. */
static void collect_after_storm(struct play *p)
{
	collect(p, rdd_by_id(p, STORM_RDDS));
	if (play_nodes(p) > 2 && swarm_option(p, "an executor stays down"))
		play_kill(p, play_one(p, executors(p)));
	collect(p,
		rdd_by_id(p, STORM_RDDS - (swarm_option(p, "any RDD") ? rng_between(play_rng(p), 0, STORM_RDDS - 1) : 1)));
}

static const struct part
	narrow = { .id = "narrow", .title = "lazy, partitioned datasets", .begin = begin_garbage, .next = define_again,
		.settle_ms = 50, .judge = need_odd_refused },
	stages = { .id = "stages", .title = "narrow and wide dependencies" },
	shuffle = { .id = "shuffle", .title = "reduce and join" },
	cache = { .id = "cache", .title = "reuse between jobs" },
	lineage = { .id = "lineage", .title = "recovery by recomputation", .begin = begin_storm, .next = next_request,
		.settle_ms = 100, .judge = judge_storm };

#define LINKS(ms) .network = { .mean_ns = (ms) * NS_PER_MS, .dist = DIST_CONSTANT }
#define IN(in, n) .part = &(in), .nodes = (n), .limit_ms = 600000
#define PLAY(in, n, fn) IN(in, n), .play = (fn)

static const struct test_phase storm_phases[] = {
	{ "faults", "jobs run under random faults", .play = day_play },
	{ "last-jobs", "two more jobs; an executor may stay down", .play = collect_after_storm, .slot = AFTER_JUDGE },
	{ 0 },
};

#define STORM_DAY .part = &lineage, .phases = storm_phases, \
	.day = { .clients = 3, .rate = 8, .ms = 1500, .answer_ms = 3000, .weather = "squall for 1500ms" }

static const struct test variants[] = {
	/* No message is lost or delayed, so a repeated read is never the result of a false timeout. */
	{ .id = "crashes", .title = "executors crash, and the network is reliable", IN(lineage, 4), LINKS(5),
		.phases = PHASES(
			{ "reuse", "one crash between jobs; only lost pages are read again", .play = play_jobs_in_turn },
			{ "outage", "all executors are down for 65 s", .play = collect_through_outage, .when = has_outage,
				.needs = EXACT_TIME }),
		.swarm = { .min_nodes = 3, .max_nodes = 5, .without = SWARM_ALL & ~SWARM_CRASH } },
	/* With slow links, more faults fall inside a job. */
	{ .id = "slow-links", .title = "messages take 25 ms", STORM_DAY, .nodes = 4, LINKS(25),
		.swarm = { .min_nodes = 2, .max_nodes = 5, .longest_ms = 3000 } },
	{ 0 },
};

static const struct test tests[] = {
	{ .id = "narrow-collect", .title = "read, map and filter on three executors", .points = 10, LINKS(5),
		IN(narrow, 4),
		.phases = PHASES(
			{ "operations", "one job for each operation, and an empty result", .play = play_collect },
			{ "overlap", "two jobs overlap, also on the same RDD", .play = collect_concurrently }) },
	{ .id = "narrow-pipeline", .title = "one task runs a long chain", .points = 7, LINKS(HOP_MS),
		PLAY(narrow, 3, play_pipeline) },
	{ .id = "narrow-garbage", .title = "malformed requests are harmless", .points = 3, .part = &narrow, .nodes = 2,
		.day = { .clients = 1, .garbage = true, .answered = 100 },
		.phases = PHASES(
			{ "types", "fields are missing or have the wrong type", .play = day_play },
			{ "definitions", "operations, parents and params are invalid",
				.play = define_invalid, .slot = AFTER_JUDGE }) },

	{ .id = "stages-plan", .title = "random graphs are cut into stages", .points = 12, IN(stages, 2),
		.phases = PHASES(
			{ "graphs", "the stages of every RDD in five graphs", .play = play_plan },
			{ "unknown", "the RDD does not exist", .play = plan_unknown }) },

	{ .id = "shuffle-reduce", .title = "sums by key, in up to three stages", .points = 12, LINKS(5),
		PLAY(shuffle, 4, play_reduce) },
	{ .id = "shuffle-join", .title = "joins, and concurrent jobs", .points = 12, IN(shuffle, 4),
		.phases = PHASES(
			{ "sides", "joins with wide, narrow and equal sides", .play = play_join },
			{ "random", "three concurrent jobs on a random graph", .play = collect_random_graph },
			{ "numbers", "keys and values exceed 32 bits", .play = collect_large_numbers },
			{ "shared-pages", "two RDDs read the same pages", .play = collect_shared_pages },
			{ "long", "a job has ten stages", .play = collect_long_lineage, .needs = EXACT_TIME },
			{ "burst", "20 jobs arrive together", .play = collect_many, .needs = EXACT_TIME }) },

	{ .id = "cache-reuse", .title = "a cached RDD is computed once", .points = 9, IN(cache, 5),
		.phases = PHASES(
			{ "marked", "jobs use a marked and an unmarked RDD", .play = play_cache },
			{ "anywhere", "marks come late, twice, or anywhere in a stage", .play = need_marks_anywhere },
			{ "empty", "the cached RDD is empty", .play = need_empty_partitions_cached },
			{ "unknown", "the RDD does not exist", .play = cache_unknown }) },
	{ .id = "cache-shuffle", .title = "later jobs skip finished stages", .points = 6,
		IN(cache, 4),
		.phases = PHASES(
			{ "outputs", "three later jobs use the same shuffle", .play = play_skipped_stages },
			{ "random", "jobs, marks and repeated definitions on random graphs", .play = reuse_random_graphs }) },

	{ .id = "lineage-cache", .title = "cached partitions are lost", .points = 6, PLAY(lineage, 4, play_lost_cache) },
	{ .id = "lineage-shuffle", .title = "shuffle outputs are lost", .points = 9, LINKS(5),
		PLAY(lineage, 4, play_lost_shuffle) },
	{ .id = "lineage-crash", .title = "an executor crashes during a job", .points = 6, LINKS(5),
		PLAY(lineage, 4, play_crash_in_job) },

	{ STORMS, .points = 8, STORM_DAY, .nodes = 4,
		.swarm = { .min_nodes = 2, .max_nodes = 4, .longest_ms = 3000, .variants = variants } },
	{ 0 },
};

/* The tests build their graph in a script. Defining an RDD again changes nothing, so the load can repeat this list. */
static const char *const word_count[] = {
	"{\"type\":\"define\",\"rdd\":101,\"op\":\"read\",\"parents\":[],\"param\":1}",
	"{\"type\":\"define\",\"rdd\":102,\"op\":\"map\",\"parents\":[101],\"param\":9}",
	"{\"type\":\"collect\",\"rdd\":102}",
	"{\"type\":\"define\",\"rdd\":103,\"op\":\"reduce\",\"parents\":[102],\"param\":1}",
	"{\"type\":\"stages\",\"rdd\":103}",
	"{\"type\":\"collect\",\"rdd\":103}",
	NULL,
};

const struct lab lab_dag = {
	.id = "dag", .title = "dataflow jobs with recovery by lineage", .stage = 6, .kind = LAB_LINES, .tests = tests,
	.live_setup = LIVE_SETUP(
		.bench.why_declined = "its work is the tasks' computation, for which the model does not charge",
		LIVE_WORKLOADS(
		{ .day = { .clients = 1, .rate = 10, .answer_ms = 5000, .asks = word_count } }),
		.shown = { .setup = 3 },
		LIVE_EXAMPLES({ "n1 collect" })),
	.calls = calls, .pages = true,
	.picture = &dag_picture,
	.live = LIVE_CHECKS({ "correct output, stage boundaries", .restart_part = "lineage", .ended = rdd_live_ended,
		.each = need_correct_reply }),
	.rules = LESSON_RULES(RULE(2, "availability"), RULE_IN("lineage", 17, "availability"), RULE(4, "load balancing"),
	RULE(4, "parallelism"), RULE(5, "time added by 12 narrow operations"), RULE(7, "input validation"))
};
