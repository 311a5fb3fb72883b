#include "txn.h"

#include "claims.h"
#include "kit.h"
#include "phase.h"
#include "query.h"
#include "scene.h"
#include "txn_workload.h"

enum { BACKLOG = 270, KEYS_PER_TXN = 50, CONVERGE_MS = 3000, OUTAGE_MS = 60000, MS_PER_COMMIT = 200 };

/* The commits of one phase. Their keys are consecutive, and each is written once. */
struct commits {
	int64_t first_key;
	size_t keys;
	const struct op *writer[BACKLOG + KEYS_PER_TXN];
};

static void commit_new_keys(struct play *p, struct commits *c, int node, size_t n)
{
	struct txn_micro writes[KEYS_PER_TXN] = { 0 };
	for (size_t i = 0; i < n; i++)
		writes[i] = (struct txn_micro){ .f = TXN_APPEND, .key = txn_reserve_key(p), .value = 1 };
	const struct op *op = txn_send(p, node, writes, n);
	play_wait(p, op);
	need_answer(p, op);
	c->first_key = c->keys ? c->first_key : writes[0].key;
	for (size_t i = 0; i < n; i++)
		c->writer[c->keys++] = op;
}

/* The index of the first committed key that the node lacks, and the read that shows it; or c->keys. */
static size_t first_missing(struct play *p, const struct commits *c, int node, const struct op **read)
{
	for (size_t first = 0; first < c->keys; first += KEYS_PER_TXN) {
		size_t n = c->keys - first < KEYS_PER_TXN ? c->keys - first : KEYS_PER_TXN;
		*read = txn_read_keys(p, node, c->first_key + (int64_t)first, n);
		need_answer(p, *read);
		for (size_t i = 0; i < n; i++)
			if (c->writer[first + i]->status == OP_OK && !txn_of(p, *read)->micro[i].list_n)
				return first + i;
	}
	return c->keys;
}

static void heal_and_converge(struct play *p, const struct commits *c, int64_t limit_ms, const char *hint)
{
	const struct op *read = NULL;
	int64_t waited_ms = CONVERGE_MS / 3;
	play_heal(p);
	play_for(p, waited_ms);
	for (int node = 0; node < play_nodes(p); node++)
		for (size_t i; (i = first_missing(p, c, node, &read)) < c->keys; waited_ms *= 2) {
			if (waited_ms >= limit_ms)
				FAIL_OPS(p, OPS(c->writer[i], read), .rule = "replication: every committed write reaches every node",
					.kind = FINDING_LIVENESS, .hint = hint,
					.expected = play_text(p, "every node has all %zu keys that were written during the partition",
						c->keys),
					.seen = play_text(p,
						"%lld s after it ended, %s has the first %zu, but not key %lld, which %s wrote at %s",
						(long long)(waited_ms / 1000), play_node_name(p, node), i,
						(long long)c->first_key + (long long)i,
						play_node_name(p, c->writer[i]->node), say_time(p, c->writer[i]->return_ns)),
					.property = "convergence", .subject = SUBJECT("key",
						play_text(p, "%lld", (long long)c->first_key + (long long)i), c->writer[i]->call_seq),
					.claims = { CLAIM(c->writer[i]->return_seq, "committed a write"),
						CLAIM_WRONG(read->return_seq, "returned no value") });
			play_for(p, waited_ms);
		}
}

void replicate_backlog(struct play *p)
{
	struct commits c = { 0 };
	int node = play_one(p, scene_all(p));
	scene_alone(p, lane_bit(node));
	for (int i = 0; i < BACKLOG; i++)
		commit_new_keys(p, &c, node, 1);
	commit_new_keys(p, &c, node, KEYS_PER_TXN);
	play_for(p, MS_PER_COMMIT);
	heal_and_converge(p, &c, CONVERGE_MS + BACKLOG * MS_PER_COMMIT,
		"is each commit kept and resent until that node has acknowledged it, however many are waiting? Does an "
		"acknowledgement cover only what was sent?");
}

void outlast_partition(struct play *p)
{
	struct commits c = { 0 };
	scene_alone(p, scene_all(p));
	for (int i = 0; i < 2 * play_nodes(p); i++)
		commit_new_keys(p, &c, i % play_nodes(p), 1);
	play_for(p, OUTAGE_MS);
	heal_and_converge(p, &c, CONVERGE_MS + 2 * OUTAGE_MS,
		"the partition lasted a minute, and no write followed it. Is each commit resent until that node has "
		"acknowledged it, without a limit?");
}

/* --- the coordinated levels. need_isolation checks the results --- */

/* It runs alone, so it does not count towards the share of commits. */
static const struct op *append(struct play *p, int node, int64_t key, int64_t value)
{
	struct op *op = txn_send(p, node, &(struct txn_micro){ .f = TXN_APPEND, .key = key, .value = value }, 1);
	op->final = true;
	return op;
}

/* A read may be refused or time out while the node catches up, so it is repeated. */
static void read_everywhere(struct play *p, int64_t key)
{
	enum { ATTEMPTS = 5 };
	for (int node = play_nodes(p); node-- > 0;)
		for (int attempt = 0; attempt < ATTEMPTS; attempt++)
			if (txn_read_keys(p, node, key, 1)->status == OP_OK)
				break;
	need_isolation(p);
}

void catch_up_from_afar(struct play *p)
{
	int64_t key = txn_reserve_key(p), last_key = txn_reserve_key(p);
	for (int value = 1; value <= BACKLOG; value++) {
		const struct op *op = append(p, 0, value < BACKLOG ? key : last_key, value);
		play_wait(p, op);
		if (!op->answer.n)
			need_answer(p, op);
	}
	read_everywhere(p, last_key);
	read_everywhere(p, key);
}

void lose_service_replies(struct play *p)
{
	enum { LINK_MS = 10, STEPS = 3, LOSS_MS = 4000 }; /* shorter than the client waits */
	lane_set service = lane_bit(lane_service(play_lanes(p), SERVICE_LIN_KV)), all = scene_all(p) | service;
	for (int step = 0; step < STEPS; step++) {
		int64_t key = txn_reserve_key(p);
		read_everywhere(p, key);
		play_latency(p, all, all, LINK_MS, 0, DIST_CONSTANT);
		append(p, 0, key, 1);
		play_for(p, 2 * step * LINK_MS + LINK_MS / 2);
		play_fault(p, (struct fault){ .kind = FAULT_LOSS, .from = service, .to = lane_bit(0), .p_million = 1000000 });
		play_for(p, LOSS_MS);
		play_heal(p);
		play_for(p, CONVERGE_MS + 2 * LOSS_MS);
		read_everywhere(p, key);
	}
}

void delay_service_writes(struct play *p)
{
	enum { DELAY_MS = 4000 }; /* shorter than the client waits */
	lane_set service = lane_bit(lane_service(play_lanes(p), SERVICE_LIN_KV));
	int64_t key = txn_reserve_key(p);
	uint64_t since = trace_count(play_trace(p));
	play_fault(p, (struct fault){ .kind = FAULT_LATE, .from = scene_all(p), .to = service, .type = "cas",
		.mean_ns = DELAY_MS * NS_PER_MS });
	append(p, 0, key, 1);
	play_for(p, DELAY_MS);
	if (!event_after(p, since, EVENT_SEND, "cas"))
		play_skip(p, NULL, "the nodes sent no cas to lin-kv");
	play_heal(p);
	play_for(p, CONVERGE_MS + 2 * DELAY_MS);
	read_everywhere(p, key);
}
