/* tracing.c - distributed tracing with W3C Trace Context: propagation, spans, retries, sampling, the critical path.
 *
 * Messages may be lost, duplicated and delayed. Nodes do not crash. A call gives up after three attempts, so the work
 * ends even while the faults last, and the spans are collected under them. */
#include "tracing.h"
#include "live_setup.h"
#include "parts/elective_pictures.h"
#include "phase.h"
#include "scene.h"
#include "storm.h"
#include "swarm.h"

enum { GAP_MS = 7, SETTLE_MS = 10000, SKEW_MS = 5000, RATIO_REQUESTS = 80, RATIO_MIN = 3, RATIO_MAX = 45 };
enum { MADE_UP_TRACES = 12, MANY_DRAWS_EVERY = 15 };

enum depth_of_check { CHECK_CONTEXT, CHECK_SPANS, CHECK_RETRIES }; /* each includes those before it */

/* --- requests --- */

static const char *hex(struct play *p, int words)
{
	const char *text = "";
	while (words-- > 0)
		text = play_text(p, "%s%08x", text, (unsigned)(rng_next(play_rng(p)) >> 32) | 0xa0u);
	return text;
}

static const char *traceparent(struct play *p, const char *version, const char *flags)
{
	const char *trace_id = hex(p, 4);
	return play_text(p, "%s-%s-%s-%s", version, trace_id, hex(p, 2), flags);
}

/* Requests overlap. `flags` NULL: they carry no context. */
static void send_some(struct play *p, int count, int depth, const char *flags)
{
	for (int i = 0; i < count; i++) {
		const char *header = flags ? traceparent(p, "00", flags) : NULL;
		tracing_send(p, depth, header, flags && i % 2 == 0 ? play_text(p, "shop=%s,lb=7", hex(p, 1)) : NULL);
		play_for(p, GAP_MS);
	}
}

/* A valid header with one change, which mostly makes it invalid. */
static const char *mutated_traceparent(struct play *p)
{
	static const char replacements[] = "gAF-_x+0";
	struct rng *rng = play_rng(p);
	const char *valid = traceparent(p, rng_below(rng, 2) ? "00" : "0f", "01");
	int at = (int)rng_below(rng, strlen(valid));
	char other = replacements[rng_below(rng, strlen(replacements))];
	switch (rng_below(rng, 4)) {
	case 0: return play_text(p, "%.*s%s", at, valid, valid + at + 1);
	case 1: return play_text(p, "%.*s%c%s", at, valid, other, valid + at);
	default: return play_text(p, "%.*s%c%s", at, valid, other, valid + at + 1);
	}
}

/* --- checks --- */

static void need_configured_sampling(struct play *p, const struct request *r)
{
	int64_t percent = json_get_int(play_json(p, slice_of(play_test(p)->config)), "sample_percent", 100);
	if (!r->continues && percent == (r->context.sampled ? 0 : 100))
		FAIL_OPS(p, OPS(r->op), .rule = "Sampling rate: new traces are sampled as configured", .kind = FINDING_OTHER,
			.expected = play_text(p, "the flags 0%d in a new trace, since sample_percent is %lld", !r->context.sampled,
				(long long)percent),
			.seen = play_text(p, "%s with the sampled flag %d", say_event(p, r->first->sent->seq), r->context.sampled),
			.hint = "which flags does the node choose when it starts a trace? Check its comparison with 0 and 100",
			.lesson_rule = RULE_SAMPLING_RATE, .subject = SUBJECT("trace", r->context.trace_id, r->op->call_seq),
			.claims = { CLAIM_WRONG(r->first->sent->seq, r->context.sampled ? "sampled it" : "did not sample it") });
}

static bool is_complete(struct play *p, enum depth_of_check check, bool final)
{
	const struct tracing *t = play_data(p);
	bool complete = need_propagation(p, final);
	for (struct request *r = t->requests; r && complete && check >= CHECK_SPANS; r = r->next)
		complete = need_span_tree(p, r, final);
	return complete;
}

/* Jobs whose caller has given up may still run after the client has its reply. */
static void audit(struct play *p, enum depth_of_check check)
{
	const struct tracing *t = play_data(p);
	tracing_wait(p);
	int64_t deadline_ms = play_elapsed_ms(p) + SETTLE_MS;
	for (int64_t pause_ms = 100; !is_complete(p, check, play_elapsed_ms(p) >= deadline_ms); pause_ms *= 2)
		play_for(p, pause_ms);
	need_propagation(p, false); /* a duplicate may have arrived while the spans were collected */
	for (const struct request *r = t->requests; r; r = r->next) {
		need_step_order(p, r);
		need_delays(p, r);
		need_configured_sampling(p, r);
		if (check >= CHECK_SPANS)
			need_span_times(p, r);
	}
	if (check >= CHECK_RETRIES)
		need_retry_policy(p);
	for (const struct request *r = t->requests; r; r = r->next)
		need_executions(p, r);
}

static int check_paths(struct play *p, int64_t skew_ms)
{
	const struct tracing *t = play_data(p);
	int checked = 0;
	for (const struct request *r = t->requests; r; r = r->next)
		checked += need_critical_path(p, r, skew_ms);
	return checked;
}

/* --- part 1: context --- */

static void send_trees(struct play *p)
{
	tracing_begin(p);
	send_some(p, 3, 2, "01");
	send_some(p, 3, 2, NULL);
}

static void play_propagate(struct play *p)
{
	send_trees(p);
	audit(p, CHECK_CONTEXT);
}

/* Their IDs are valid, but nearly all zeros, and share one half with each other. */
static void send_similar_traces(struct play *p)
{
	tracing_send(p, 1, "00-00000000000000000000000000000001-0000000000000001-01", "shop=a");
	tracing_send(p, 1, "00-00000000000000000000000000000002-0000000000000001-01", NULL);
	tracing_send(p, 1, "00-10000000000000000000000000000001-f000000000000000-01", "shop=b");
	tracing_send(p, 1, "00-10000000000000000000000000000000-ffffffffffffffff-01", NULL);
}

/* Concurrent requests continue one trace, each with its own tracestate. They outnumber the nodes, so two meet. */
static void send_one_trace(struct play *p)
{
	const char *trace_id = hex(p, 4), *d = hex(p, 30), *c = hex(p, 30), *a = hex(p, 30);
	const char *states[] = { "shop=first", NULL, "shop=third", play_text(p, "a=%s,b=\"x\\y\",c=%s,d=%s", a, c, d) };
	for (size_t i = 0; i < ARRAY_LEN(states); i++)
		tracing_send(p, 1, play_text(p, "00-%s-%s-01", trace_id, hex(p, 2)), states[i]);
}

static void play_headers(struct play *p)
{
	static const char *const odd[] = {
		"00-00000000000000000000000000000000-51c3e07b9a2d4f68-01",
		"00-7d1e5a90c4b3428f9e60a1b2c3d4e5f1-0000000000000000-01",
		"00-7D1E5A90C4B3428F9E60A1B2C3D4E5F2-51c3e07b9a2d4f68-01",
		"ff-7d1e5a90c4b3428f9e60a1b2c3d4e5f3-51c3e07b9a2d4f68-01",
		"00-7d1e5a90c4b3428f9e60a1b2c3d4e5f4-51c3e07b9a2d4f68-01-more",
		"00-7d1e5a90c4b3428f9e60a1b2c3d4e5f5-51c3e07b9a2d4f6-01",
		"00-7d1e5a90c4b3428f9e60a1b2c3d4e5f6-51c3e07b9a2d4f68-0x",
		"00-7d1e5a90c4b3428f9e60a1b2c3d4e5f7_51c3e07b9a2d4f68-01",
		"02-7d1e5a90c4b3428f9e60a1b2c3d4e5f8-51c3e07b9a2d4f68-01more",
		"00-7d1e5a90c4b3428f9e60a1b2c3d4e5f9-51C3E07B9A2D4F68-01",
		"00-7d1e5a90c4b3428f9e60a1b2c3d4e5fa-51c3e07b9a2d4f68-0B",
		"0F-7d1e5a90c4b3428f9e60a1b2c3d4e5fb-51c3e07b9a2d4f68-01",
		"0x-7d1e5a90c4b3428f9e60a1b2c3d4e5fc-51c3e07b9a2d4f68-01",
		"00-7d1e5a90c4b3428f9e60a1b2c3d4e5fd-51c3e07b9a2d4f68-1",
		"00-7d1e5a90c4b3428f9e60a1b2c3d4e5fe-51c3e07b9a2d4f68-011",
		"00-7d1e5a90c4b3428f9e60a1b2c3d4e5ff-51c3e07b9a2d4f68-01-",
		"00-7d1e5a90c4b3428f9e60a1b2c3d4e600-51c3e07b9a2d4f68",
		"01-00000000000000000000000000000000-51c3e07b9a2d4f68-01-more",
		"",
	};
	tracing_begin(p);
	for (size_t i = 0; i < ARRAY_LEN(odd); i++)
		tracing_send(p, 1, odd[i], "shop=stale");
	tracing_send(p, 1, NULL, "shop=stale");
	tracing_send(p, 1, traceparent(p, "01", "01"), "shop=1");
	tracing_send(p, 1, traceparent(p, "cc", "01-more"), "shop=2");
	tracing_wait(p);
}

static void send_unusual_headers(struct play *p)
{
	const char *d = hex(p, 30), *a = hex(p, 30);
	tracing_send(p, 1, traceparent(p, "fe", "01-more-and-More"), play_text(p, "a=%s, b@c=X y;z,d=%s", a, d));
	send_similar_traces(p);
	send_one_trace(p);
	audit(p, CHECK_CONTEXT);
}

/* --- parts 2 and 3: spans and retries --- */

static void play_spans(struct play *p)
{
	send_trees(p);
	send_similar_traces(p);
	audit(p, CHECK_SPANS);
}

static void send_large_job(struct play *p)
{
	tracing_send_large(p, traceparent(p, "00", "01"));
	audit(p, CHECK_SPANS);
}

static void lose_attempts(struct play *p, int attempts, int depth)
{
	play_loss(p, 100);
	send_some(p, 2, depth, "01");
	send_some(p, 2, depth, NULL);
	play_for(p, 200 + (attempts - 1) * ATTEMPT_MS);
	play_heal(p);
	audit(p, CHECK_RETRIES);
}

static void play_lost(struct play *p)
{
	tracing_begin(p);
	lose_attempts(p, 1, 2);
}

static void lose_two_attempts(struct play *p)
{
	lose_attempts(p, 2, 1);
}

/* The messages of one node take longer than the timeout, so jobs run more than once. */
static void play_slow(struct play *p)
{
	lane_set slow = play_some(p, scene_all(p), 1);
	tracing_begin(p);
	play_latency(p, slow, scene_all(p), 600, 10, DIST_UNIFORM);
	send_some(p, 6, 1, "01");
	play_for(p, 1200);
	play_heal(p);
	audit(p, CHECK_RETRIES);
}

/* --- part 4: sampling --- */

static void play_inherit(struct play *p)
{
	static const char *const flags[] = { "01", "00", "03", "02", "0b", "fe" };
	tracing_begin(p);
	for (size_t i = 0; i < ARRAY_LEN(flags); i++)
		send_some(p, 2, 2, flags[i]);
	audit(p, CHECK_SPANS);
}

static void start_traces(struct play *p)
{
	send_some(p, 4, 1, NULL);
	audit(p, CHECK_SPANS);
}

/* At 0 %, a node that draws again for an unsampled trace would get the same decision. */
static void continue_unsampled_traces(struct play *p)
{
	send_some(p, 4, 2, "00");
	send_some(p, 4, 2, "fe");
	audit(p, CHECK_SPANS);
}

/* A fair draw of 25 % leaves the bounds in less than one run in ten million. */
static void play_ratio(struct play *p)
{
	const struct tracing *t = tracing_begin(p);
	int sampled = 0;
	for (int sent = 0; sent < RATIO_REQUESTS; sent += 20) {
		send_some(p, 20, 1, NULL);
		tracing_wait(p);
	}
	audit(p, CHECK_SPANS);
	for (const struct request *r = t->requests; r; r = r->next)
		sampled += r->context.sampled;
	play_measure(p, "sampled traces", 100.0 * sampled / RATIO_REQUESTS, "%", NULL);
	if (sampled < RATIO_MIN || sampled > RATIO_MAX)
		FAIL(p, .rule = "Sampling rate: new traces are sampled as configured", .source = SOURCE_GUIDE ", part 4",
			.kind = FINDING_OTHER, .expected = play_text(p, "about 25%% of %d new traces are sampled", RATIO_REQUESTS),
			.seen = play_text(p, "%d were sampled", sampled),
			.hint = "does the root of a new trace use sample_percent from the config?",
			.lesson_rule = RULE_SAMPLING_RATE);
}

/* --- part 5: the critical path --- */

/* In these phases, the phase's number is the clock skew in ms. The test with skew also has deeper traces. */
static void check_recorded_paths(struct play *p)
{
	int depth = play_phase_number(p) ? 2 : 1;
	struct tracing *t = tracing_begin(p);
	send_some(p, 6, depth, "01");
	send_some(p, 6, depth, NULL);
	audit(p, CHECK_SPANS);
	t->paths_checked = check_paths(p, play_phase_number(p));
}

static void check_generated_paths(struct play *p)
{
	const struct tracing *t = play_data(p);
	int64_t skew_ms = play_phase_number(p);
	for (int i = 0; i < MADE_UP_TRACES; i++)
		need_made_up_path(p, skew_ms ? (int)rng_between(play_rng(p), 2, 5) : 1, skew_ms);
	need_long_path(p, skew_ms);
	play_measure(p, "critical paths checked", t->paths_checked + MADE_UP_TRACES + 1, "", NULL);
}

/* --- the randomized test --- */

static void disturb(struct play *p)
{
	struct rng *rng = play_rng(p);
	lane_set one = play_some(p, scene_all(p), 1);
	int64_t ms = (int64_t)log_uniform(rng, 10, 800);
	switch (rng_below(rng, 5)) {
	case 0: play_loss(p, (uint32_t)rng_between(rng, 2, 30)); break;
	case 1: play_duplicate(p, (uint32_t)rng_between(rng, 2, 20)); break;
	case 2: play_cut_off(p, one); break;
	case 3: play_cut_one_way(p, one, scene_all(p) & ~one); break;
	default: play_latency(p, one, scene_all(p), ms, ms / 2, DIST_UNIFORM);
	}
}

static void play_storm(struct play *p)
{
	static const char *const flags[] = { "01", "01", "01", "00", NULL, NULL, "10", "0d" };
	tracing_begin(p);
	tracing_send(p, 1, mutated_traceparent(p), "shop=1");
	if (play_seed(p) % MANY_DRAWS_EVERY == 0) /* a rate that is wrong by one percent shows only in many traces */
		send_some(p, 20, 1, NULL);
	for (int round = 0; round < 3; round++) {
		const char *flag = flags[rng_below(play_rng(p), ARRAY_LEN(flags))];
		send_some(p, 2, (int)rng_between(play_rng(p), 1, 2), flag);
		play_for(p, rng_between(play_rng(p), 0, 400));
		if (rng_below(play_rng(p), 2))
			play_heal(p);
		disturb(p);
	}
	audit(p, CHECK_RETRIES);
	check_paths(p, SKEW_MS);
	need_made_up_path(p, 3, SKEW_MS);
}

static void play_explored(struct play *p)
{
	enum { ROUND_MS = 200 };
	static const char *const flags[] = { "01", NULL, "00", "01" };
	tracing_begin(p);
	storm_begin(p, GALE, (1 + (int64_t)ARRAY_LEN(flags)) * ROUND_MS, NULL);
	for (size_t round = 0; round < ARRAY_LEN(flags); round++) {
		play_for(p, ROUND_MS);
		send_some(p, 1, 2, flags[round]);
	}
	play_for(p, ROUND_MS);
	play_calm(p);
	audit(p, CHECK_RETRIES);
	check_paths(p, SKEW_MS);
}

static const struct call calls[] = {
	{ "work {job:text delay_ms:int steps:[any] traceparent?:text}", "work_ok {trace_id:text}",
		"waits for `delay_ms`, makes the calls in `steps`, and returns the ID of the trace", NULL, CALL_WRITES },
	{ "spans {trace_id:text}", "spans_ok {spans:[any]}", "returns this node's finished spans of a trace", NULL,
		CALL_READS, .example = "trace_id=$trace_id" },
	{ "critical_path {spans:[any]}", "critical_path_ok {jobs:[text]}",
		"returns the jobs on the critical path of the given trace", NULL, CALL_READS | CALL_NOT_POLLED },
	{ 0 },
};

static const struct part
	context = { .id = "context", .title = "propagating the trace context", .judge = need_odd_refused },
	span = { .id = "span", .title = "recording spans" },
	retry = { .id = "retry", .title = "timeouts and retries" },
	sample = { .id = "sample", .title = "one sampling decision per trace" },
	path = { .id = "path", .title = "the critical path" };

static const char *const leaf_job[] = { "{\"type\":\"work\",\"job\":\"ping\",\"delay_ms\":1,\"steps\":[]}", NULL };

#define CLUSTER(percent) .nodes = 3, .config = "{\"sample_percent\":" #percent "}", \
	.network = { .mean_ns = 8 * NS_PER_MS, .jitter_ns = 4 * NS_PER_MS, .dist = DIST_UNIFORM }
#define IN(in, percent) .part = &(in), CLUSTER(percent), .needs = MAY_MISS
#define PLAY(in, percent, fn) IN(in, percent), .play = (fn)

static const struct test explored[] = {
	{ CLUSTER(50), .play = play_explored, .swarm.without = SWARM_PAUSE | SWARM_CRASH }, { 0 },
};

#define STORM_AT(percent) CLUSTER(percent), .play = play_storm, \
	.swarm = { .min_nodes = 2, .max_nodes = 4, .without = SWARM_PAUSE | SWARM_CRASH }

static const struct test variants[] = {
	{ .id = "never", .title = "no new trace is sampled", STORM_AT(0) },
	{ .id = "always", .title = "every new trace is sampled", STORM_AT(100) },
	{ 0 },
};

static const struct test tests[] = {
	{ .id = "context-propagate", .title = "concurrent requests keep their traces", .points = 12,
		PLAY(context, 100, play_propagate) },
	{ .id = "context-headers", .title = "invalid and unusual trace contexts", .points = 8,
		IN(context, 100),
		.phases = PHASES(
			{ "invalid", "contexts are invalid, or of a higher version", .play = play_headers },
			{ "unusual", "valid contexts are unusual, or continue the same trace", .play = send_unusual_headers }) },
	{ .id = "context-garbage", .title = "malformed requests are harmless", .points = 2, .part = &context, CLUSTER(100),
		.day = { .clients = 1, .asks = leaf_job, .garbage = true, .answered = 100 } },

	{ .id = "span-tree", .title = "the spans match the calls", .points = 16, IN(span, 100),
		.phases = PHASES(
			{ "trees", "ten concurrent call trees, some with similar IDs", .play = play_spans },
			{ "large", "one job has many steps and calls", .play = send_large_job },
			{ "kept", "a span is collected after 1,088 more traces and 65 s",
				.play = need_spans_kept, .needs = EXACT_TIME }) },

	{ .id = "retry-lost", .title = "the first attempts are lost", .points = 10, IN(retry, 100),
		.phases = PHASES(
			{ "first", "the first attempt of each call is lost", .play = play_lost },
			{ "second", "the first two attempts are lost", .play = lose_two_attempts }) },
	{ .id = "retry-slow", .title = "replies arrive after the timeout", .points = 8, PLAY(retry, 100, play_slow) },

	{ .id = "sample-inherit", .title = "nodes follow the caller's decision", .points = 10,
		IN(sample, 0),
		.phases = PHASES(
			{ "flags", "callers send various flags to nodes that sample 0%", .play = play_inherit },
			{ "new", "requests carry no context", .play = start_traces }) },
	{ .id = "sample-ratio", .title = "a quarter of the new traces are sampled", .points = 8,
		IN(sample, 25),
		.phases = PHASES(
			{ "new", "80 requests carry no context", .play = play_ratio },
			{ "unsampled", "callers have decided not to sample", .play = continue_unsampled_traces }) },

	{ .id = "path-steps", .title = "sequential and concurrent calls", .points = 8, IN(path, 100),
		.phases = PHASES(
			{ "recorded", "traces that the nodes have recorded", .play = check_recorded_paths },
			{ "generated", "traces from the grader, one of them long", .play = check_generated_paths }) },
	{ .id = "path-skew", .title = "nested calls, and clocks that differ", .points = 8, IN(path, 100),
		.phases = PHASES(
			{ "recorded", "traces that the nodes have recorded, with clock skew",
				.play = check_recorded_paths, .n = SKEW_MS },
			{ "generated", "traces from the grader, up to five levels deep",
				.play = check_generated_paths, .n = SKEW_MS }) },

	{ STORMS, .points = 10, CLUSTER(50), .play = play_storm,
		.swarm = { .min_nodes = 2, .max_nodes = 4, .without = SWARM_PAUSE | SWARM_CRASH, .variants = variants,
			.explored = explored } },
	{ 0 },
};

static const char *const job_with_one_call[] = {
	"{\"type\":\"work\",\"job\":\"checkout\",\"delay_ms\":0,"
		"\"steps\":[[{\"node\":\"n2\",\"job\":\"stock\",\"delay_ms\":0,\"steps\":[]}]]}",
	NULL,
};

const struct lab lab_tracing = {
	.id = "tracing", .title = "distributed tracing", .stage = 7, .kind = LAB_LINES,
	.tests = tests, .calls = calls,
	.correct_patterns = "reply from timeout",
	.live_setup = LIVE_SETUP(LIVE_WORKLOADS({ .is_for_bench = true, .min_nodes = 2, .day.asks = job_with_one_call }),
		LIVE_EXAMPLES({ "n1 work" })),
	.picture = &tracing_picture, .rules = LESSON_RULES(RULE(4, "availability"), RULE(8, "input validation"))
};
