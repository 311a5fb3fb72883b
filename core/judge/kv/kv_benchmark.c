#include "kv_benchmark.h"

#include "judge/lab/phase.h"
#include "judge/play/kit.h"
#include "trace/field.h"

enum { RETRY_MS = 20 };

static void set_latency(struct play *p)
{
	play_latency(p, scene_all(p), scene_all(p), KV_BENCHMARK_DELAY_MS, 0, DIST_CONSTANT);
}

static uint64_t messages_since(struct play *p, uint64_t seq)
{
	uint64_t n = 0;
	while (++seq <= trace_count(play_trace(p))) {
		const struct event *e = trace_at(play_trace(p), seq);
		n += e->kind == EVENT_SEND && lane_is_node(play_lanes(p), e->src) && lane_is_node(play_lanes(p), e->dst) &&
			e->src != e->dst;
	}
	return n;
}

static int64_t timed_write_ns(struct play *p, struct kv_client *c, int node)
{
	struct kv_op *o = kv_write(p, c, 0);
	kv_try(p, o, node);
	return kv_need(p, c, o)->answered->return_ns - kv_call_ns(o);
}

void kv_benchmark_commits(struct play *p, int leader)
{
	struct kv_client *c = kv_client_new(p, kv_of(p), scene_all(p));
	int64_t latency_ns[KV_BENCHMARK_WRITES];
	set_latency(p);
	timed_write_ns(p, c, leader); /* so that the measurement begins and ends at the same point of a commit */
	uint64_t begin = trace_count(play_trace(p));
	for (size_t i = 0; i < KV_BENCHMARK_WRITES; i++)
		latency_ns[i] = timed_write_ns(p, c, leader);
	play_measure(p, "messages per commit", (double)messages_since(p, begin) / KV_BENCHMARK_WRITES, "", NULL);
	play_measure(p, "commit latency", (double)measure_quantile(latency_ns, KV_BENCHMARK_WRITES, 0.5) / NS_PER_MS, "ms",
		NULL);
}

static const struct op *first_acknowledged(const struct kv_op *o)
{
	const struct op *first = NULL;
	for (size_t i = 0; i < o->tries_n; i++)
		if (o->tries[i]->status == OP_OK && (!first || o->tries[i]->return_ns < first->return_ns))
			first = o->tries[i];
	return first;
}

void kv_benchmark_failover(struct play *p, int leader, int64_t most_ms,
	const char *(*why_slow)(struct play *, uint64_t crash, uint64_t end))
{
	struct kv_client *c = kv_client_new(p, kv_of(p), scene_all(p) & ~lane_bit(leader));
	set_latency(p);
	play_kill(p, leader);
	int64_t killed_ns = play_now(p);
	struct kv_op *o = kv_write(p, c, 0);
	for (int turn = 0; !first_acknowledged(o) && play_now(p) < o->give_up_ns; turn++) {
		kv_try(p, o, (leader + 1 + turn % (play_nodes(p) - 1)) % play_nodes(p));
		play_for(p, RETRY_MS);
	}
	const struct op *first = first_acknowledged(o);
	if (first) { /* an operation ends with the reply to its last request */
		o->give_up_ns = play_now(p) + KV_GIVE_UP_MS * NS_PER_MS;
		kv_try(p, o, first->node);
	}
	const struct op *last = kv_need(p, c, o)->answered;
	uint64_t end = (first ? first : last)->return_seq, crash = last_event(p, EVENT_KILL, leader, LANE_NONE, end);
	double ms = (double)((first ? first : last)->return_ns - killed_ns) / NS_PER_MS;
	need_at_most(p, "failover time", ms, play_timed_limit(p, ms, (double)most_ms, "the limit on the failover time"),
		"ms", crash ? why_slow(p, crash, end) : NULL);
}

/* --- the whole benchmark --- */

static int reported_leader(struct play *p)
{
	for (uint64_t seq = trace_count(play_trace(p)); seq > 0; seq--) {
		const struct event *e = trace_at(play_trace(p), seq);
		if (e->kind == EVENT_STATE && field_is(e->text, "role", "leader"))
			return e->src;
	}
	play_unknown(p, "no node has reported the role \"leader\"");
}

static const char *no_hint(struct play *, uint64_t, uint64_t)
{
	return NULL;
}

static void play_benchmark(struct play *p)
{
	enum { SETTLE_MS = 500, IDLE_S = 2 };
	struct kv_client *c = kv_client_new(p, kv_new(p), scene_all(p));
	kv_need(p, c, kv_write(p, c, 0));
	play_for(p, SETTLE_MS);
	uint64_t begin = trace_count(play_trace(p));
	play_for(p, IDLE_S * 1000);
	play_measure(p, "idle messages", (double)messages_since(p, begin) / IDLE_S, "/s", NULL);
	kv_benchmark_commits(p, reported_leader(p));
	kv_benchmark_failover(p, reported_leader(p), 0, no_hint);
}

const struct test kv_benchmark_test = {
	.id = "benchmark", .title = "sequential writes, and a leader crash", .kind = TEST_EFFICIENCY, .nodes = 3,
	.network = { .mean_ns = KV_BENCHMARK_DELAY_MS * NS_PER_MS, .dist = DIST_CONSTANT },
	.play = play_benchmark, .check = kv_judge,
};
