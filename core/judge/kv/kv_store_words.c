#include "kv_store_words.h"

#include "judge/rules/validation.h"
#include "kv_benchmark.h"
#include "kv_checks.h"
#include "kv_findings.h"
#include "kv_leader_faults.h"
#include "kv_leaders.h"

static void benchmark_commits(struct play *p, lane_set leader, int64_t)
{
	kv_benchmark_commits(p, lane_first(leader));
}

static void benchmark_failover(struct play *p, lane_set leader, int64_t limit_ms)
{
	kv_benchmark_failover(p, lane_first(leader), limit_ms, kv_of(p)->why_slow);
}

/* These writes would create their key if a node went on after the error. No other request uses it. */
static void need_rejections_harmless(struct play *p)
{
	enum { KEY = KV_KEYS_MAX - 2, EFFECT_MS = 200 };
	const char *const writes[] = {
		play_text(p, "{\"type\":\"write\",\"key\":%d,\"session\":\"g1\",\"seq\":1}", KEY),
		play_text(p, "{\"type\":\"write\",\"key\":%d,\"value\":7,\"session\":8,\"seq\":1}", KEY),
		play_text(p, "{\"type\":\"write\",\"key\":%d,\"value\":7,\"session\":\"g2\",\"seq\":\"one\"}", KEY), NULL };
	for (int node = 0; node < play_nodes(p); node++)
		need_rejected(p, node, writes);
	play_for(p, EFFECT_MS);
	const struct kv_op *read = kv_need_read(p, KEY);
	if (read->result != LIN_NIL)
		FAIL_OPS(p, OPS(read->answered), .rule = "Input validation: a rejected request has no effect",
			.kind = FINDING_SAFETY, .expected = play_text(p, "error 20, since every write of key %d got error 12", KEY),
			.seen = play_text(p, "%s found a value for it", play_node_name(p, read->answered->node)),
			.hint = "does the handler return after the error, before it logs or forwards the request?",
			.property = "input validation", .subject = kv_subject(p, read->answered),
			.claims = { kv_wrong_claim(p, read->answered) });
}

static void send_malformed(struct play *p, lane_set, int64_t)
{
	scene_garbage(p);
	need_validation_everywhere(p);
	need_rejections_harmless(p);
}

static void need_no_local_results(struct play *p, lane_set, int64_t)
{
	const struct kv *kv = kv_of(p);
	kv_need_no_local_results(p, kv->leader, kv->isolate ? kv->isolate : scene_alone);
}

static void lead_again(struct play *p, lane_set, int64_t)
{
	kv_lead_again(p, kv_of(p)->leader);
}

const struct scene_word kv_store_words[] = {
	{ .name = "commits", .act = benchmark_commits },
	{ .name = "failover", .act = benchmark_failover, .n = KV_FAILOVER_MS },
	{ .name = "malformed", .act = send_malformed }, { .name = "edges", .act = kv_edge_cases },
	{ .name = "shortcuts", .act = need_no_local_results }, { .name = "comeback", .act = lead_again },
	{ .more = kv_leader_fault_words },
};
