/* cache.c - a look-aside cache in front of a slow store, after Scaling Memcache at Facebook (Nishtala et al., 2013).
 *
 * n1 and n2 are web servers, the last node is the gutter, and the others are cache servers. The store is lin-kv behind
 * slow links. The messages between nodes are the learner's own, so the checks use what clients and the store see. */
#include <stdlib.h>

#include "costs.h"
#include "field.h"
#include "kit.h"
#include "cache_rules.h"
#include "live_setup.h"
#include "model_bounds.h"
#include "op_claims.h"
#include "parts/edge_values.h"
#include "parts/elective_pictures.h"
#include "phase.h"
#include "query.h"
#include "scene.h"
#include "swarm.h"
#include "validation.h"

enum {
	KEYS = 4,
	STORE_MS = 50,     /* one way */
	STALE_MS = 2000,   /* the bound on staleness while cache servers may be unreachable */
	HOLD_MS = 3000,    /* a limit on held messages; the tests release them sooner */
	GAP_MS = 10,       /* lets a fill that nobody waits for arrive */
	HERD = 20,
	BURST = 70,        /* more concurrent requests than a small table holds */
};
enum { N1, N2 };
enum request { GET, PUT, REQUESTS };

/* How many reads the store executed before a period, and during it. */
struct reads {
	size_t before, count;
};

struct state {
	int64_t puts, keys; /* how many were used so far */
	int64_t stale_ms;
	struct reads outage_reads; /* the most while one cache server was down */
	const struct op *gave_up; /* it failed while the store's reply was held */
};

static struct state *state_of(struct play *p)
{
	return PLAY_STATE(p, struct state);
}

static void check_safety(struct play *p)
{
	need_fresh_gets(p, state_of(p)->stale_ms);
}

/* --- the cluster --- */

static lane_set store(struct play *p)
{
	return lane_bit(store_lane(p));
}

/* Without the gutter. */
static lane_set cache_servers(struct play *p)
{
	return scene_all(p) & ~lane_bit(N1) & ~lane_bit(N2) & ~lane_bit(play_nodes(p) - 1);
}

static void set_store_latency(struct play *p, int64_t ms, enum fault_dist dist)
{
	play_latency(p, scene_all(p), store(p), ms, 0, dist);
	play_latency(p, store(p), scene_all(p), ms, 0, dist);
}

static void begin(struct play *p)
{
	set_store_latency(p, STORE_MS, DIST_CONSTANT);
}

static void begin_with_jitter(struct play *p)
{
	set_store_latency(p, STORE_MS / 2, DIST_EXPONENTIAL);
}

/* The faults of part 2. No round trip takes as long as the shortest timeout that the lesson suggests. */
static void begin_with_slow_links(struct play *p)
{
	play_latency(p, scene_all(p), scene_all(p), 15, 15, DIST_UNIFORM);
	play_latency(p, scene_all(p), store(p), STORE_MS, STORE_MS, DIST_UNIFORM);
	play_latency(p, store(p), scene_all(p), STORE_MS, STORE_MS, DIST_UNIFORM);
}

static void begin_with_outages(struct play *p)
{
	state_of(p)->stale_ms = STALE_MS;
	begin(p);
}

/* Holds the messages on these links for so long; 0 releases them. */
static void hold(struct play *p, lane_set from, lane_set to, int64_t ms)
{
	play_fault(p, (struct fault){ .kind = FAULT_LATE, .from = from, .to = to, .mean_ns = ms * NS_PER_MS });
}

/* --- requests --- */

/* Sets op->key and op->value. Values are distinct. No key is negative, because the lesson suggests `key % count`, which
 * would then be negative in most languages. */
static const char *request_body(struct play *p, struct op *op, enum request type, int64_t key_index)
{
	struct state *s = state_of(p);
	int64_t key = op->key = llabs(edge_key(p, key_index));
	s->keys = key_index < s->keys ? s->keys : key_index + 1;
	if (type == GET)
		return play_text(p, "{\"type\":\"get\",\"key\":%lld}", (long long)key);
	op->value = edge_value(p, s->puts++);
	return play_text(p, "{\"type\":\"put\",\"key\":%lld,\"value\":%lld}", (long long)key, (long long)op->value);
}

static struct op *send_request(struct play *p, int node, enum request type, int64_t key)
{
	struct op fields = { 0 };
	struct op *op = play_send(p, node, "%s", request_body(p, &fields, type, key));
	op->key = fields.key;
	op->value = fields.value;
	return op;
}

/* Waits for a request that must succeed. Safety is checked first, because a violation is often the cause. */
static void demand(struct play *p, const struct op *op)
{
	play_wait(p, op);
	need_keys(p, op);
	if (op->status == OP_OK)
		return;
	check_safety(p);
	if (play_test(p)->part->unanswered)
		FAIL_OPS(p, OPS(op), .kind = FINDING_LIVENESS, .rule = play_text(p, "a node answers %s", op->f),
			.expected = play_text(p, "%s_ok within 5 s, because this web server can reach the store", op->f),
			.seen = say_answer(p, op), .hint = play_test(p)->part->unanswered(p, op),
			.property = "availability");
	need_answer(p, op);
}

static void ask(struct play *p, int node, enum request type, int64_t key)
{
	demand(p, send_request(p, node, type, key));
}

static void next_request(struct play *p, struct op *op, struct rng *rng, struct buf *body, void *)
{
	static const unsigned weights[REQUESTS] = { [GET] = 4, [PUT] = 1 };
	enum request type = (enum request)swarm_operation(p, rng, weights, REQUESTS);
	op->node = (int)rng_below(rng, WEB_SERVERS);
	buf_str(body, request_body(p, op, type, (int64_t)rng_below(rng, (uint64_t)swarm_range(p, "keys", 1, 2, KEYS))));
}

static void next_get(struct play *p, struct op *op, struct rng *rng, struct buf *body, void *)
{
	op->node = (int)rng_below(rng, WEB_SERVERS);
	buf_str(body, request_body(p, op, GET, (int64_t)rng_below(rng, KEYS)));
}

/* So many gets of one key at once, at the web servers from `first` on. */
static void get_concurrently(struct play *p, int first, int64_t key, int n)
{
	const struct op *gets[BURST];
	for (int i = 0; i < n; i++)
		gets[i] = send_request(p, first + i % (WEB_SERVERS - first), GET, key);
	for (int i = 0; i < n; i++)
		demand(p, gets[i]);
}

/* One key after another would take too long while each get waits for a timeout. */
static void get_all_keys(struct play *p)
{
	const struct op *gets[WEB_SERVERS * KEYS];
	int n = WEB_SERVERS * (int)state_of(p)->keys;
	assert(state_of(p)->keys <= KEYS);
	for (int i = 0; i < n; i++)
		gets[i] = send_request(p, i % WEB_SERVERS, GET, i / WEB_SERVERS);
	for (int i = 0; i < n; i++)
		demand(p, gets[i]);
}

static void put_all_keys(struct play *p)
{
	const struct op *puts[KEYS];
	for (int key = 0; key < KEYS; key++)
		puts[key] = send_request(p, key / 2, PUT, key);
	for (int key = 0; key < KEYS; key++)
		demand(p, puts[key]);
}

static struct reads reads_since(struct play *p, size_t before)
{
	return (struct reads){ before, store_reads(p) - before };
}

static struct reads busier(struct reads a, struct reads b)
{
	return b.count > a.count ? b : a;
}

static void need_store_reads(struct play *p, struct reads reads, int most, const char *during, const char *hint)
{
	check_safety(p);
	play_measure(p, "store reads", (double)reads.count, "", play_text(p, "<= %d", most));
	if (reads.count > (size_t)most)
		FAIL(p, .kind = FINDING_COST, .rule = "load: the cache shields the store",
			.expected = play_text(p, "at most %d reads of lin-kv for %s", most, during),
			.seen = play_text(p, "the nodes read lin-kv %zu times", reads.count), .hint = hint,
			.nodes = lane_bit(N1) | lane_bit(N2), .property = "store reads",
			.claims = { CLAIM_EXCESS(store_read_after(p, reads.before + (size_t)most)) });
}

static void play_and_check(struct play *p)
{
	play_phases(p, NULL);
	check_safety(p);
}

/* --- cache-aside, with one request at a time --- */

static void play_store(struct play *p)
{
	begin(p);
	for (int key = 0; key < KEYS - 1; key++)
		ask(p, key % WEB_SERVERS, PUT, key);
	for (int key = 0; key < KEYS; key++)
		ask(p, (key + 1) % WEB_SERVERS, GET, key);
	check_safety(p);
}

static void get_repeatedly(struct play *p, const char *hint)
{
	enum { GETS = 10 };
	size_t before = store_reads(p);
	int uncached = 0;
	for (int64_t key = 0; key < KEYS; key++) {
		size_t before_key = store_reads(p);
		for (int i = 0; i < GETS; i++) {
			ask(p, i % WEB_SERVERS, GET, key);
			play_for(p, GAP_MS);
		}
		uncached += store_reads(p) - before_key > WEB_SERVERS;
	}
	if (uncached == 1)
		hint = "the gets of one key kept reading the store, and the others did not. Does a value such as 0 count as "
			"a miss?";
	need_store_reads(p, reads_since(p, before), 2 * KEYS, play_text(p, "%d gets of %d keys", GETS * KEYS, KEYS), hint);
}

static void play_hit(struct play *p)
{
	begin(p);
	for (int64_t key = 0; key < KEYS; key++)
		ask(p, N1, PUT, key);
	get_repeatedly(p, "does a web server fill the cache after a miss? Does the next get ask the same cache server?");
}

static void play_missing(struct play *p)
{
	begin(p);
	get_repeatedly(p, "these keys have no value. Can your cache tell a cached null from a miss?");
}

/* Requests for BURST keys from `first` on arrive at one web server together. */
static void ask_burst(struct play *p, int node, enum request type, int64_t first)
{
	const struct op *ops[BURST];
	for (int i = 0; i < BURST; i++)
		ops[i] = send_request(p, node, type, first + i);
	for (int i = 0; i < BURST; i++)
		demand(p, ops[i]);
	play_for(p, GAP_MS);
}

/* Hundreds of keys are cached together, read again, and invalidated. */
static void use_many_keys(struct play *p)
{
	static const enum request steps[] = { PUT, GET, GET, PUT, GET };
	int64_t bursts = play_supports(p, EXACT_TIME, "three of the four bursts of keys") ? 4 : 1;
	for (size_t step = 0; step < ARRAY_LEN(steps); step++)
		for (int64_t i = 0; i < bursts; i++)
			ask_burst(p, (int)step % WEB_SERVERS, steps[step], KEYS + i * BURST);
	check_safety(p);
}

static void play_invalidate(struct play *p)
{
	begin(p);
	for (int i = 0; i < 2 * KEYS; i++) {
		int writer = i / KEYS;
		ask(p, N1, GET, i % KEYS);
		ask(p, writer, PUT, i % KEYS);
		ask(p, WEB_SERVERS - 1 - writer, GET, i % KEYS);
	}
	check_safety(p);
}

/* n1 gets the same put twice, and n2 overwrites the key in between. check_safety cannot tell those two puts apart. */
static void restore_value(struct play *p)
{
	int64_t first = state_of(p)->puts;
	ask(p, N1, PUT, 0);
	ask(p, N2, PUT, 0);
	ask(p, N2, GET, 0);
	play_for(p, STORE_MS); /* the fill must not race with the next put: leases come in part 2 */
	state_of(p)->puts = first;
	const struct op *again = send_request(p, N1, PUT, 0);
	demand(p, again);
	const struct op *get = send_request(p, N2, GET, 0);
	demand(p, get);
	if (json_get_int(play_answer(p, get), "value", again->value - 1) != again->value)
		FAIL_OPS(p, OPS(again, get), .kind = FINDING_SAFETY, .rule = "freshness: a get reflects every acknowledged put",
			.expected = play_text(p, "%lld, the value of the last put", (long long)again->value),
			.seen = cache_say_get(p, get),
			.hint = "this web server had put the same value before, and the other one had replaced it. Does every put "
				"write to the store and invalidate the key?",
			.lesson_rule = RULE_FRESHNESS, .subject = subject_in_request(p, get, "key"),
			.claims = { claim_write(p, again, "value"), claim_wrong_result(p, get, "value") });
}

/* --- races --- */

/* The store executes a request of n1, and its reply is held. */
static const struct op *begin_slow_request(struct play *p, enum request type, int64_t key)
{
	hold(p, store(p), lane_bit(N1), HOLD_MS);
	const struct op *op = send_request(p, N1, type, key);
	play_for(p, STORE_MS + GAP_MS);
	return op;
}

static void finish_slow_request(struct play *p, const struct op *op)
{
	if (op->status != OP_OK && op->answer.s)
		state_of(p)->gave_up = op;
	hold(p, store(p), lane_bit(N1), 0);
	demand(p, op);
	play_for(p, GAP_MS);
}

/* After a put, n2 misses too. n1's stale fill arrives while n2 still waits for the store. */
static void overtake_with_second_miss(struct play *p, const struct op *slow)
{
	ask(p, N2, PUT, slow->key);
	hold(p, store(p), lane_bit(N2), HOLD_MS);
	const struct op *second = send_request(p, N2, GET, slow->key);
	play_for(p, GAP_MS);
	finish_slow_request(p, slow);
	const struct op *third = send_request(p, N1, GET, slow->key);
	play_for(p, GAP_MS);
	hold(p, store(p), lane_bit(N2), 0);
	demand(p, second);
	demand(p, third);
}

/* The slow get's lease may have expired when the put invalidates the key. That get may fail. */
static void overtake_old_lease(struct play *p, int64_t key, int64_t age_ms)
{
	const struct op *slow = begin_slow_request(p, GET, key);
	play_for(p, age_ms);
	ask(p, N2, PUT, key);
	hold(p, store(p), lane_bit(N1), 0);
	play_wait(p, slow);
	play_for(p, GAP_MS);
	ask(p, N2, GET, key);
}

static void play_stale_fill(struct play *p)
{
	begin(p);
	ask(p, N2, PUT, 0);
	const struct op *slow = begin_slow_request(p, GET, 0);
	ask(p, N2, PUT, 0);
	finish_slow_request(p, slow);
	ask(p, N2, GET, 0);
}

static void miss_twice(struct play *p)
{
	overtake_with_second_miss(p, begin_slow_request(p, GET, 1));
}

/* A get that comes after the put must not share the store read that began before it. */
static void get_after_put(struct play *p)
{
	const struct op *slow = begin_slow_request(p, GET, 2);
	ask(p, N2, PUT, 2);
	const struct op *later = send_request(p, N1, GET, 2);
	play_for(p, GAP_MS);
	finish_slow_request(p, slow);
	demand(p, later);
	check_safety(p);
}

static void overtake_old_leases(struct play *p)
{
	overtake_old_lease(p, 3, 600);
	overtake_old_lease(p, 4, 1100);
	check_safety(p);
}

/* The acknowledgement of a put's invalidation is slow. Meanwhile a get caches that put's value, and a second put at the
 * same web server replaces it in the store. */
static void put_during_invalidation(struct play *p)
{
	enum { ACK_MS = 200 }; /* below the shortest timeout that the lesson suggests */
	const int64_t key = 3;
	play_heal(p);
	begin(p);
	play_latency(p, cache_servers(p), lane_bit(N1), ACK_MS, 0, DIST_CONSTANT);
	const struct op *first = send_request(p, N1, PUT, key);
	play_for(p, 2 * STORE_MS + GAP_MS);
	const struct op *get = send_request(p, N2, GET, key);
	play_for(p, GAP_MS);
	ask(p, N1, PUT, key);
	demand(p, first);
	demand(p, get);
	ask(p, N2, GET, key);
}

static void play_order(struct play *p)
{
	begin(p);
	/* A get runs from start to end before the put reaches the store. */
	hold(p, lane_bit(N1), store(p), HOLD_MS);
	const struct op *put = send_request(p, N1, PUT, 0);
	play_for(p, GAP_MS);
	const struct op *get = send_request(p, N2, GET, 0);
	play_for(p, 3 * STORE_MS);
	hold(p, lane_bit(N1), store(p), 0);
	demand(p, get);
	demand(p, put);
	ask(p, N2, GET, 0);
}

/* The put that the store executes first finishes last. */
static void overlap_puts(struct play *p)
{
	const struct op *put = begin_slow_request(p, PUT, 1);
	const struct op *second = send_request(p, N2, PUT, 1);
	play_for(p, 3 * STORE_MS);
	finish_slow_request(p, put);
	demand(p, second);
	ask(p, N2, GET, 1);
}

/* The invalidation is slower than the client's next get. */
static void invalidate_slowly(struct play *p)
{
	ask(p, N2, GET, 2);
	play_latency(p, lane_bit(N1), scene_all(p) & ~lane_bit(N1), 30, 0, DIST_CONSTANT);
	ask(p, N1, PUT, 2);
	ask(p, N2, GET, 2);
	check_safety(p);
}

/* --- stampedes --- */

/* Pairs of gets keep missing on new keys. One of each pair waits, and the later ones must not postpone its retry. */
static void miss_continuously(struct play *p)
{
	enum { EVERY_MS = 35, PAIRS = 5000 / EVERY_MS + 2 };
	const struct op *gets[2 * PAIRS];
	play_latency(p, scene_all(p), scene_all(p), 1, 0, DIST_CONSTANT);
	for (int i = 0, oldest = 0; i < 2 * PAIRS; i++) {
		while (oldest < i && play_free_clients(p) <= 2)
			demand(p, gets[oldest++]);
		gets[i] = send_request(p, N1, GET, KEYS + i / 2);
		play_for(p, i % 2 ? EVERY_MS : 0);
	}
	for (int i = 0; i < 2 * PAIRS; i++)
		demand(p, gets[i]);
}

/* A put invalidates the lease of a get. That get's fill arrives while one of a herd holds the next lease. */
static void stampede_after_rejected_fill(struct play *p)
{
	const int64_t key = 2;
	size_t before = store_reads(p);
	const struct op *put = send_request(p, N2, PUT, key);
	play_for(p, STORE_MS - GAP_MS);
	const struct op *early = send_request(p, N1, GET, key);
	demand(p, put);
	get_concurrently(p, N1, key, HERD);
	demand(p, early);
	size_t reads = store_reads(p) - before;
	check_safety(p);
	if (reads > 2 * WEB_SERVERS)
		FAIL_OPS(p, OPS(put, early), .kind = FINDING_COST, .rule = "load: the cache shields the store",
			.expected = play_text(p, "at most %d reads of lin-kv: %d for a get during a put, and %d for %d concurrent "
				"gets after it", 2 * WEB_SERVERS, WEB_SERVERS, WEB_SERVERS, HERD),
			.seen = play_text(p, "the nodes read lin-kv %zu times", reads),
			.hint = "the first get was timed to miss just before the put's invalidation. Does a rejected fill "
				"leave the current lease in place?",
			.lesson_rule = RULE_NO_STAMPEDE, .subject = subject_in_request(p, put, "key"),
			.claims = { CLAIM(put->return_seq, "acknowledged a put"),
				CLAIM_EXCESS(store_read_after(p, before + 2 * WEB_SERVERS)) });
}

/* The key is new, then invalidated twice, and finally old enough to have expired. */
static void play_stampede(struct play *p)
{
	enum { PUTS = 2 };
	struct reads most = { 0 };
	begin(p);
	for (int round = 0; round <= PUTS + 1; round++) {
		size_t before = store_reads(p);
		get_concurrently(p, N1, 0, HERD);
		play_for(p, 2 * STORE_MS);
		most = busier(most, reads_since(p, before));
		if (round < PUTS)
			ask(p, round % WEB_SERVERS, PUT, 0);
		else if (round == PUTS)
			play_for(p, STALE_MS);
	}
	need_store_reads(p, most, WEB_SERVERS, play_text(p, "%d concurrent gets of one key", HERD),
		"does every miss reach the store? While one web server holds the key's lease, the others should wait and ask "
		"again. That also applies to a key that was invalidated or has expired");
}

static void stampede_at_one_server(struct play *p)
{
	ask(p, N1, PUT, 1);
	get_concurrently(p, N2, 1, BURST);
}

static void play_holder_crash(struct play *p)
{
	begin(p);
	ask(p, N2, PUT, 0);
	begin_slow_request(p, GET, 0);
	scene_kill(p, lane_bit(N1));
	size_t before = store_reads(p);
	get_concurrently(p, N2, 0, HERD);
	need_store_reads(p, reads_since(p, before), WEB_SERVERS,
		play_text(p, "%d concurrent gets of a key whose lease holder has crashed", HERD),
		"when the lease expires, does exactly one of the waiting gets receive a new one? "
		"The others should keep waiting");
}

/* --- outages --- */

/* After all cache servers and the gutter have restarted, only the store has the values. */
static void need_cold_start(struct play *p)
{
	lane_set caches = scene_all(p) & ~lane_bit(N1) & ~lane_bit(N2);
	ask(p, N1, GET, 0);
	play_for(p, GAP_MS);
	scene_kill(p, caches);
	size_t before = store_reads(p);
	scene_start(p, caches);
	const struct op *get = send_request(p, N1, GET, 0);
	demand(p, get);
	if (store_reads(p) == before && !play_is_partial(p))
		FAIL_OPS(p, OPS(get), .rule = "cache-aside: values are kept only in the memory of cache servers",
			.expected = "a read of lin-kv, because every cache server and the gutter had just restarted",
			.seen = play_text(p, "n1 answered the get at %s without one", say_time(p, get->return_ns)),
			.kind = FINDING_OTHER, .hint = last_event(p, EVENT_RECV, LANE_NONE, N1, get->return_seq) > get->call_seq ?
				"n1 heard from another node during this get. Does a cache server save its entries?" :
				"n1 heard from no other node during this get. Does the web server keep a copy?",
			.lesson_rule = RULE_MEMORY_ONLY, .subject = subject_in_request(p, get, "key"),
			.claims = { CLAIM_WRONG(get->return_seq, "replied without the store") });
}

static void crash_in_turn(struct play *p)
{
	enum { OUTAGE_MS = 1000 };
	struct reads most = { 0 };
	begin_with_outages(p);
	for (int64_t key = 0; key < KEYS; key++)
		ask(p, N1, PUT, key);
	for (lane_set rest = cache_servers(p); rest; rest &= rest - 1) {
		size_t before = store_reads(p);
		scene_kill(p, lane_bit(lane_first(rest)));
		play_workload(p, &(struct workload){ .clients = 2 * HERD, .duration_ms = OUTAGE_MS, .rate = 400,
			.next = next_get });
		most = busier(most, reads_since(p, before));
		scene_start(p, lane_bit(lane_first(rest)));
	}
	FOR_OPS(op, p, NULL)
		if (op_is_request(op))
			demand(p, op);
	state_of(p)->outage_reads = most;
}

static void crash_all_caches(struct play *p)
{
	scene_kill(p, lane_bit(play_nodes(p) - 1));
	put_all_keys(p);
	get_all_keys(p);
	scene_kill(p, cache_servers(p));
	get_all_keys(p);
	put_all_keys(p);
}

static void play_gutter(struct play *p)
{
	play_phases(p, NULL);
	need_store_reads(p, state_of(p)->outage_reads, 3 * WEB_SERVERS * KEYS,
		play_text(p, "a second of gets of %d keys while a cache server is down", KEYS),
		"where does a get go when its cache server does not answer? The gutter should cache those keys, with leases");
}

/* n2's invalidations miss the entries that n1 reads, and n1's miss those that n2 has put into the gutter. The stale
 * entries are nulls in the first round, and values in the second. */
static void play_partition_from_cache(struct play *p)
{
	begin_with_outages(p);
	state_of(p)->keys = KEYS;
	play_cut_one_way(p, lane_bit(N2), cache_servers(p));
	get_all_keys(p);
	for (int round = 0; round < 2; round++) {
		put_all_keys(p);
		for (int64_t until_ms = play_elapsed_ms(p) + STALE_MS; play_elapsed_ms(p) <= until_ms; play_for(p, GAP_MS))
			get_all_keys(p);
		get_all_keys(p);
	}
	check_safety(p);
}

/* The stale value reaches the cache so late that a TTL counted from the fill would exceed the bound. With
 * `renewed`, a second get has taken over the expired lease by then, and its read of the store is held. */
static void fill_late(struct play *p, int64_t key, bool renewed)
{
	enum { DELAY_MS = 1200 };
	const struct op *slow = begin_slow_request(p, GET, key);
	ask(p, N2, PUT, key);
	play_for(p, DELAY_MS);
	if (renewed)
		hold(p, lane_bit(N1), store(p), STALE_MS - DELAY_MS + STORE_MS);
	const struct op *second = renewed ? send_request(p, N1, GET, key) : slow;
	play_for(p, GAP_MS);
	finish_slow_request(p, slow);
	play_for(p, STALE_MS - DELAY_MS);
	ask(p, N1, GET, key);
	demand(p, second);
}

/* n1 cannot reach the store. Its requests may fail, but a timeout is neither a missing key nor a stored value. */
static void lose_store(struct play *p)
{
	const int64_t key = 2;
	play_heal(p);
	begin(p);
	ask(p, N2, PUT, key);
	play_for(p, STALE_MS);
	play_cut_one_way(p, lane_bit(N1), store(p));
	const struct op *get = send_request(p, N1, GET, key), *put = send_request(p, N1, PUT, key + 1);
	play_wait(p, get);
	play_wait(p, put);
	play_for(p, GAP_MS);
	ask(p, N2, GET, key);
	check_safety(p);
}

/* n1 cannot reach these servers, and the store's reply to its get is held. A get that is sent more than the bound
 * after a put must not share that read. */
static void overtake_bypassing_get(struct play *p, lane_set unreachable, int64_t key)
{
	play_heal(p);
	begin(p);
	ask(p, N2, PUT, key);
	play_cut_one_way(p, lane_bit(N1), unreachable);
	const struct op *first = send_request(p, N1, GET, key);
	while (first->status == OP_PENDING &&
		last_event(p, EVENT_SEND, N1, store_lane(p), trace_count(play_trace(p)) + 1) < first->call_seq)
		play_for(p, GAP_MS);
	hold(p, store(p), lane_bit(N1), HOLD_MS);
	play_for(p, GAP_MS);
	ask(p, N2, PUT, key);
	play_for(p, STALE_MS);
	play_wait(p, send_request(p, N1, GET, key));
	play_wait(p, first);
	check_safety(p);
}

/* The store's replies take nearly as long as the lesson allows, while gets wait for one another's leases. */
static void wait_for_slow_store(struct play *p)
{
	enum { GETS = 8 };
	const int64_t key = 6;
	const struct op *ops[GETS + 1];
	play_heal(p);
	begin(p);
	hold(p, store(p), scene_all(p), HOLD_MS - 2 * STORE_MS);
	for (int i = 0; i <= GETS; i++)
		ops[i] = send_request(p, i % WEB_SERVERS, i < GETS ? GET : PUT, key + i / GETS);
	for (int i = 0; i <= GETS; i++) {
		play_wait(p, ops[i]);
		state_of(p)->gave_up = ops[i];
		demand(p, ops[i]);
	}
	check_safety(p);
}

static void play_late_fill(struct play *p)
{
	begin_with_outages(p);
	play_cut_one_way(p, lane_bit(N2), cache_servers(p));
	fill_late(p, 0, false);
	fill_late(p, 1, true);
}

static void overtake_bypassing_gets(struct play *p)
{
	overtake_bypassing_get(p, cache_servers(p), 4);
	overtake_bypassing_get(p, cache_servers(p) | lane_bit(play_nodes(p) - 1), 5);
}

/* The cache servers are up whenever a web server needs them, so no get may be stale. */
static void play_restart(struct play *p)
{
	begin(p);
	const struct op *slow = begin_slow_request(p, GET, 0);
	scene_restart(p, cache_servers(p));
	overtake_with_second_miss(p, slow);
	check_safety(p);
}

/* The quiet phase has outlasted every stale entry. */
static void judge(struct play *p)
{
	static const char *const malformed[] = { "{\"type\":\"put\",\"key\":0}",
		"{\"type\":\"put\",\"key\":1,\"value\":\"x\"}", NULL };
	if (day_is_whole(p)) {
		get_all_keys(p);
		for (int node = 0; node < WEB_SERVERS; node++)
			ask(p, node, PUT, 0);
	}
	check_safety(p);
	need_odd_refused(p);
	if (!play_test(p)->day.garbage)
		return;
	need_rejected(p, N2, malformed);
	play_for(p, 2 * STORE_MS);
	need_only_valid_writes(p);
}

/* --- tables --- */

static const struct call calls[] = {
	{ "put {key:int value:int}", "put_ok {}", "sets a key in the store", NULL, CALL_WRITES, .to = "n1-n2" },
	{ "get {key:int}", "get_ok {value?:any}", "returns the key's value, or null if it has none", NULL, CALL_READS,
		.to = "n1-n2" },
	{ 0 },
};

static const char *why_no_herd_reply(struct play *, const struct op *)
{
	return "what is this get waiting for? Does every waiting get ask again? A timer replaces an earlier one of the "
		"same name. Does a lease expire if its holder never fills the entry?";
}

static const char *why_no_outage_reply(struct play *p, const struct op *op)
{
	if (op == state_of(p)->gave_up)
		return "this test delays the store's reply. What ended this get? Does the web server wait 4 s for it? The "
			"SDK's default timeout is shorter. Does a get that was told to wait keep asking until then?";
	return play_text(p, "what does the web server do when a cache server does not answer? A get can use the gutter or "
		"the store, and a put needs only the store. %s", op->code < 0 ?
		"Is a get waiting for a lease that never expires?" : "Does it still avoid the store after an earlier timeout?");
}

static const struct part
	aside = { .id = "aside", .title = "cache-aside" },
	race = { .id = "race", .title = "races and leases", .begin = begin_with_jitter, .next = next_request,
		.settle_ms = 1,
		.judge = judge },
	slow_links = { .id = "race", .title = "races and leases", .begin = begin_with_slow_links, .next = next_request,
		.settle_ms = 1, .unanswered = why_no_herd_reply, .judge = judge },
	herd = { .id = "herd", .title = "stampedes", .unanswered = why_no_herd_reply },
	outage = { .id = "outage", .title = "losing a cache server", .begin = begin_with_outages, .next = next_request,
		.settle_ms = STALE_MS + GAP_MS, .unanswered = why_no_outage_reply, .judge = judge };

#define IN(group) .part = &(group), .nodes = 5

#define STORM_BOUNDS .min_nodes = 4, .max_nodes = 5, .no_backoff = true

static const struct test variants[] = {
	{ .id = "slow-links", .title = "links are only slow, so every get must be fresh",
		IN(slow_links), .day = { .clients = 8, .rate = 100, .count = 100, .answered = 100 },
		.swarm = { STORM_BOUNDS, .without = SWARM_ALL } },
	/* Long enough for entries to become stale, with clients that wait for a web server's timeouts. */
	{ .id = "long", .title = "the faults last 5 s, so that entries become stale",
		IN(outage), .day = { .clients = 16, .rate = 25, .ms = 5000, .count = 150, .answer_ms = 5000,
		.weather = "storm for 5s" }, .swarm = { STORM_BOUNDS, .longest_ms = 5000 } },
	{ 0 },
};

static const struct test tests[] = {
	{ .id = "aside-store", .title = "values go to the store", .points = 6, IN(aside), .play = play_store },
	{ .id = "aside-hit", .title = "repeated gets hit the cache", .points = 8, IN(aside), .play = play_hit },
	{ .id = "aside-missing", .title = "a missing key is cached too", .points = 4, IN(aside), .play = play_missing },
	{ .id = "aside-invalidate", .title = "a put invalidates the cached value", .points = 8, IN(aside),
		.phases = PHASES(
		{ "invalidate", "a get follows a put, on either web server", .play = play_invalidate },
		{ "many-keys", "requests for 280 keys arrive 70 at a time", .play = use_many_keys },
		{ "equal-value", "a key gets an earlier value again", .play = restore_value }) },
	{ .id = "race-order", .title = "the steps of a put overlap other requests", .points = 8, IN(race),
		.play = play_and_check, .phases = PHASES(
		{ "get", "a get runs before a put reaches the store", .play = play_order },
		{ "puts", "the put that the store executes first finishes last", .play = overlap_puts },
		{ "slow-invalidation", "an invalidation is slower than the next get", .play = invalidate_slowly },
		{ "second-put", "a put arrives before an invalidation is acknowledged", .play = put_during_invalidation }) },
	{ .id = "race-fill", .title = "a slow get is overtaken by a put", .points = 12, IN(race), .phases = PHASES(
		{ "overtake", "a put overtakes a get that has read the store", .play = play_stale_fill },
		{ "second-miss", "the stale fill arrives while another get has a lease", .play = miss_twice },
		{ "later-get", "a later get reaches the web server that still waits", .play = get_after_put },
		{ "old-lease", "the slow get has waited 600 ms, and then 1.1 s", .play = overtake_old_leases }) },
	{ .id = "race-random", .title = "eight clients share two keys", .points = 6, IN(race),
		.day = { .clients = 8, .rate = 200, .count = 200, .answered = 100 } },
	{ .id = "herd-miss", .title = "twenty clients miss at once", .points = 10, IN(herd), .play = play_and_check,
		.phases = PHASES(
		{ "herd", "20 gets arrive at first, after puts and after 2 idle seconds", .play = play_stampede },
		{ "burst", "70 gets arrive at one web server", .play = stampede_at_one_server },
		{ "rejected-fill", "20 gets arrive just before a rejected fill", .play = stampede_after_rejected_fill },
		{ "stream", "pairs of gets miss on new keys for 5 s", .play = miss_continuously }) },
	{ .id = "herd-holder", .title = "the lease holder crashes", .points = 7, IN(herd), .play = play_holder_crash },
	{ .id = "outage-gutter", .title = "a cache server crashes under load", .points = 8, IN(outage), .play = play_gutter,
		.phases = PHASES(
		{ "crash", "each cache server in turn is down for a second", .play = crash_in_turn },
		{ "cold-start", "all caches restart, and a get must reach the store", .play = need_cold_start },
		{ "no-cache", "the gutter is down, and then all cache servers too", .play = crash_all_caches }) },
	{ .id = "outage-partition", .title = "invalidations cannot reach the cache", .points = 6, IN(outage),
		.needs = MAY_MISS, .play = play_partition_from_cache },
	{ .id = "outage-late", .title = "a late fill follows a lost invalidation", .points = 2, IN(outage),
		.needs = MAY_MISS, .phases = PHASES(
		{ "late-fill", "an invalidation is lost, and a stale fill is 1.2 s late", .play = play_late_fill },
		{ "no-store", "n1 cannot reach the store", .play = lose_store },
		{ "bypass", "a put overtakes a get that cannot reach its cache server", .play = overtake_bypassing_gets },
		{ "slow-store", "the store takes almost 3 s to reply", .play = wait_for_slow_store }) },
	{ .id = "outage-restart", .title = "a lease outlives its cache server", .points = 3, IN(outage),
		.play = play_restart },
	{ .id = "outage-garbage", .title = "malformed requests are harmless", .points = 4, IN(outage),
		.day = { .garbage = true, .answered = 100 } },
	{ STORMS, .points = 8, IN(outage),
		.day = { .clients = 6, .rate = 50, .ms = 1500, .count = 200, .weather = "storm for 1500ms" },
		.swarm = { STORM_BOUNDS, .variants = variants } },
	{ 0 },
};

/* --- live runs --- */

static bool has_all_roles(struct play *p)
{
	return play_nodes(p) >= WEB_SERVERS + 2;
}

/* Clients use only the web servers, so another node's reply promises nothing. */
static void read_live_request(struct play *, struct op *op)
{
	op->key = field_int_or(op->request, "key", 0);
	op->value = field_int_or(op->request, "value", 0);
	if (op->node >= WEB_SERVERS || op->key < 0)
		op->status = OP_MAYBE;
}

/* A web server may have given up on an invalidation. */
static bool may_have_had_outage(struct play *p)
{
	enum { SLOW_LINK_MS = 30 };
	FOR_EVENTS(e, p, 0, EVENT_FAULT, NULL)
		if (e->arg != FAULT_LATENCY && e->arg != FAULT_LATE && e->arg != FAULT_HEAL)
			return true;
	return !play_time_is_exact(p) || event_after(p, 0, EVENT_KILL, NULL) || event_after(p, 0, EVENT_PAUSE, NULL) ||
		live_slow_message(p, SLOW_LINK_MS);
}

static void judge_live(struct play *p)
{
	need_fresh_gets(p, may_have_had_outage(p) ? STALE_MS : 0);
}

const struct lab lab_cache = {
	.id = "cache", .title = "cache-aside, leases and stampedes", .stage = 3, .kind = LAB_LINES,
	.correct_patterns = "reply from timeout",
	.live_setup = LIVE_SETUP(.min_nodes = 5, LIVE_WORKLOADS({ .min_nodes = WEB_SERVERS, .next = next_request }),
		LIVE_EXAMPLES({ "n1-n2 put; n1-n2 get; n1-n2 get" })),
	.tests = tests, .calls = calls,
	.picture = &cache_picture,
	.live = LIVE_CHECKS({ "durability, validity, freshness or bounded staleness", .restart_part = "outage",
		.applies = has_all_roles, .ended = read_live_request, .judge = judge_live, .key = "key",
		.assumes = ASSUMES_TIMERS | ASSUMES_CLOCKS }),
	.rules = LESSON_RULES(
		RULE(RULE_FRESHNESS, "freshness"),
		RULE_IN("race", RULE_OVERLAPPING_PUTS, "freshness"),
		RULE_IN("race-fill", RULE_NO_STALE_FILLS, "freshness"),
		RULE_IN("outage-restart", RULE_RESTARTS, "freshness"),
		RULE(RULE_NO_STALE_FILLS, "no stale fills"),
		RULE_IN("outage-restart", RULE_RESTARTS, "no stale fills"),
		RULE(RULE_CACHING, "store reads"),
		RULE_IN("aside-missing", RULE_NEGATIVE_CACHING, "store reads"),
		RULE_IN("herd-miss", RULE_NO_STAMPEDE, "store reads"),
		RULE_IN("herd-holder", RULE_LEASE_EXPIRY, "store reads"),
		RULE_IN("outage-gutter", RULE_GUTTER, "store reads"),
		RULE(RULE_REPLIES, "availability"),
		RULE_IN("herd-holder", RULE_LEASE_EXPIRY, "availability"),
		RULE_IN("outage-gutter", RULE_AVAILABILITY, "availability"),
		RULE_IN("outage-partition", RULE_AVAILABILITY, "availability"),
		RULE_IN("storm", RULE_RECOVERY, "availability"),
		RULE_IN("storm/slow-links", RULE_REPLIES, "availability"),
		RULE(RULE_MALFORMED, "input validation")),
};
