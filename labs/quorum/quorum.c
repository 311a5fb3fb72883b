/* quorum.c - every key lies on n nodes; r of them answer a get, w confirm a put (DeCandia and others: Dynamo, 2007).
 *
 * What a get must show is stated for each test (versions.h): all that was confirmed, where r + w > n; what the client
 * itself has written; or all in the end. */
#include "carried.h"
#include "copies.h"
#include "costs.h"
#include "field.h"
#include "inject.h"
#include "live_check.h"
#include "live_setup.h"
#include "mark.h"
#include "op_claims.h"
#include "parts/edge_values.h"
#include "parts/pictures.h"
#include "parts/torn_save.h"
#include "phase.h"
#include "query.h"
#include "quorum.h"
#include "scene.h"
#include "situation.h"
#include "swarm.h"
#include "versions.h"

enum { CLIENTS = 4, OWN_KEYS = 3 /* of each client */, FRESH = 10000 /* keys from here on are written once */ };

static const struct versions versions = { .put = "put", .value = "value", .remove = "delete", .get = "get",
	.list = "values", .own = "replica" };

/* What a client's next request is. */
enum act { GET, REPLACE, NEW, DELETE };

struct store {
	int64_t values, fresh; /* so many were given */
	int replicas;
	bool lacks_deletes;    /* quorum_lacks_deletes */
	bool puts_zero;        /* the next put has the value 0 */
	int64_t from_ns;
	int64_t next;          /* of the scripts: the key whose turn it is */
};

static struct store *store_of(struct play *p) { return play_data(p); }

static int64_t config_of(struct play *p, const char *key)
{
	return json_get_int(play_json(p, slice_of(play_test(p)->config)), key, 0);
}

static void begin(struct play *p)
{
	struct store *s = arena_zero(play_arena(p), sizeof *s);
	s->replicas = (int)config_of(p, "n");
	s->from_ns = play_now(p);
	play_set_data(p, s);
}

/* --- what clients ask --- */

/* The contents of a JSON string. Half of the storms have keys that are easily mangled, or taken for one another. */
static const char *key_name(struct play *p, int64_t key)
{
	static const char *const awkward[] = { "k0", "K0", "k0:1 \\\"\\u00e9\\\"" };
	if (key > 4 || !swarm_option(p, "awkward keys"))
		return play_text(p, "k%lld", (long long)key);
	return key < (int64_t)ARRAY_LEN(awkward) ? awkward[key] : play_text(p, "k%080lld", (long long)key);
}

static void write_get(struct play *p, struct op *op, struct buf *body, int64_t key)
{
	op->key = key;
	buf_printf(body, "{\"type\":\"get\",\"key\":\"%s\"}", key_name(p, key));
}

/* Takes the place of what the client has just read; without that, of nothing. */
static void write_put(struct play *p, struct op *op, struct buf *body, int64_t key, bool remove)
{
	json_t *context = op->before ? json_get(play_answer(p, op->before), "context") : NULL;
	op->key = key;
	buf_printf(body, "{\"type\":\"%s\",\"key\":\"%s\"", remove ? "delete" : "put", key_name(p, key));
	if (!remove) {
		int64_t n = store_of(p)->values++;
		op->value = swarm_option(p, "extreme values") ? edge_value(p, n) : 1000 + n;
		if (store_of(p)->puts_zero)
			op->value = 0;
		store_of(p)->puts_zero = false;
		buf_printf(body, ",\"value\":%lld", (long long)op->value);
	}
	if (context) {
		buf_str(body, ",\"context\":");
		json_print(body, context);
	}
	buf_char(body, '}');
}

static void ask(struct play *p, struct op *op, struct buf *body, int64_t key, enum act act)
{
	op->extra = act;
	if (op->before)
		write_put(p, op, body, op->before->key, op->before->extra == DELETE);
	else if (act == NEW)
		write_put(p, op, body, key, false);
	else
		write_get(p, op, body, key);
}

/* After some reads comes a write. */
static int64_t then_write(struct play *p, struct op *op, void *arg)
{
	enum { LONGEST_PAUSE_MS = 200 };
	(void)arg;
	bool writes = !op->before && (op->extra == REPLACE || op->extra == DELETE);
	if (!writes || op->status != OP_OK)
		return -1;
	uint64_t call = trace_seq_without_prints(play_trace(p), op->call_seq);
	uint64_t reply = trace_seq_without_prints(play_trace(p), op->return_seq);
	return call % 4 == 0 && swarm_option(p, "old contexts") ? (int64_t)(reply % LONGEST_PAUSE_MS) : 0;
}

/* Each key has one client that writes it, and all read it. */
static void next_own(struct play *p, struct op *op, struct rng *rng, struct buf *body, void *arg)
{
	struct store *s = store_of(p);
	int dice = (int)rng_below(rng, 10), nth = (int)rng_below(rng, OWN_KEYS);
	int who = 1 + (int)rng_below(rng, (uint64_t)play_test(p)->day.clients + 1);
	(void)arg;
	if (op->before)
		ask(p, op, body, 0, GET);
	else if (dice < 3)
		ask(p, op, body, op->client * OWN_KEYS + nth, REPLACE);
	else if (dice < 5)
		ask(p, op, body, FRESH + s->fresh++, NEW);
	else if (dice < 7 && s->fresh)
		ask(p, op, body, FRESH + s->fresh - 1, GET);
	else
		ask(p, op, body, who * OWN_KEYS + nth, GET);
}

/* All write the same few keys. Some do not look before: their value takes nobody's place. */
static void next_shared(struct play *p, struct op *op, struct rng *rng, struct buf *body, void *arg)
{
	int dice = (int)rng_below(rng, 10);
	int64_t key = (int64_t)rng_below(rng, (uint64_t)(play_test(p)->day.clients + 2) / 3);
	(void)arg;
	ask(p, op, body, key, dice < 5 ? REPLACE : dice < 6 ? NEW : GET);
}

static int64_t swarm_keys(struct play *p)
{
	return swarm_range(p, "keys", 1, 3, 30);
}

/* As next_shared, with deletes and a varying number of keys. A local read promises nothing before the end. */
static void next_swarm(struct play *p, struct op *op, struct rng *rng, struct buf *body, void *arg)
{
	enum { LOCAL = DELETE + 1, ACTS };
	static const unsigned weights[ACTS] = { [GET] = 8, [REPLACE] = 9, [NEW] = 2, [DELETE] = 2, [LOCAL] = 1 };
	int act = op->before ? GET : swarm_operation(p, rng, weights, ACTS);
	int64_t key = op->before ? 0 : (int64_t)rng_below(rng, (uint64_t)swarm_keys(p));
	(void)arg;
	if (op->before && play_test(p)->day.node == ANY_NODE && swarm_option(p, "contexts from other replicas"))
		op->node = op->before->node + 1;
	op->node %= store_of(p)->replicas; /* fallback nodes get no requests */
	if (act != LOCAL) {
		ask(p, op, body, key, (enum act)act);
		return;
	}
	op->key = key;
	buf_printf(body, "{\"type\":\"replica\",\"key\":\"%s\"}", key_name(p, key));
}

static void next_siblings(struct play *p, struct op *op, struct rng *rng, struct buf *body, void *arg)
{
	(play_test(p)->storms ? next_swarm : next_shared)(p, op, rng, body, arg);
}

/* --- days --- */

static enum sight promised(struct play *p)
{
	bool overlap = config_of(p, "r") + config_of(p, "w") > config_of(p, "n") && config_of(p, "n") >= play_nodes(p);
	return overlap ? SEES_ALL : play_test(p)->day.node == OWN_NODE ? SEES_OWN : SEES_IN_THE_END;
}

static void measure_answered(struct play *p, const char *what, const char *f)
{
	const struct history *h = play_history(p);
	size_t asked = 0, answered = 0;
	for (size_t i = 0; i < history_count(h); i++) {
		const struct op *op = history_at(h, i);
		bool counts = op_is_request(op) && op_is(op, f);
		asked += counts;
		answered += counts && op->status == OP_OK;
	}
	if (asked)
		play_measure(p, what, 100 * (double)answered / (double)asked, "%", NULL);
}

#define HINT_FALLBACK_TWICE \
	"does one fallback node count twice towards w? Each unavailable replica needs a different one"

/* A get has heard from r nodes, and a put from w, even if no read was stale in this run. */
static void need_quorums(struct play *p)
{
	int64_t r = config_of(p, "r"), w = config_of(p, "w");
	FOR_OPS(op, p, NULL) {
		bool is_put = op_is(op, "put");
		if (op->status != OP_OK || (!is_put && !op_is(op, "get")))
			continue;
		lane_set quorum = possible_copies(p, op);
		bool is_sloppy = is_put && play_nodes(p) > config_of(p, "n");
		if (lane_set_count(quorum) < (is_put ? w : r))
			FAIL_OPS(p, OPS(op), .kind = FINDING_SAFETY,
				.rule = is_put ? "write quorum: an acknowledged write is stored on w distinct nodes" :
					"read quorum: a get has responses from r distinct nodes",
				.expected = play_text(p, "%lld nodes respond before %s_ok", (long long)(is_put ? w : r), op->f),
				.seen = play_text(p, "%s, when only %s could have responded", say_answer(p, op), say_nodes(p, quorum)),
				.hint = is_sloppy ?
					"does the coordinator wait for w acknowledgements? If so, " HINT_FALLBACK_TWICE :
					"which responses does the coordinator count? Each node counts once, and neither a timeout nor a reply to "
					"another request counts",
				.lesson_rule = is_sloppy ? RULE_DISTINCT_NODES : RULE_QUORUM_INTERSECTION,
				.subject = subject_in_request(p, op, "key"), .claims = { CLAIM_WRONG(op->return_seq, play_text(p,
					"replied with %d of %lld nodes", lane_set_count(quorum), (long long)(is_put ? w : r))) });
	}
}

static void judge(struct play *p)
{
	struct versions supported = versions;
	if (store_of(p)->lacks_deletes)
		supported.remove = NULL;
	need_versions(p, &supported, promised(p));
	need_quorums(p);
	if (play_test(p)->day.garbage && day_is_whole(p))
		quorum_need_validation(p);
	measure_answered(p, "gets answered", "get");
	measure_answered(p, "puts answered", "put");
}

/* --- typed requests --- */

static int64_t setting_or(struct play *p, const char *name, int64_t otherwise)
{
	json_whole(live_setting(p, name), &otherwise);
	return otherwise;
}

static void take_request(struct play *p, struct op *op)
{
	const json_t *request = play_json(p, op->request);
	op->key = live_index_of(p, json_text(request, "key"));
	op->value = json_get_int(request, "value", 0);
	if (op->node >= setting_or(p, "n", play_nodes(p)))
		live_exclude(p, op, op_is(op, "put") || op_is(op, "delete") ? "a fallback node did not refuse a write" : NULL);
}

/* A write replaces what the get that returned its context has shown. */
static void take_context(struct play *p, struct op *op)
{
	struct slice context = field_value(op->request, "context");
	take_request(p, op);
	if (!context.s || slice_is(context, "{}") || op->status == OP_SKIPPED)
		return;
	for (size_t i = history_count(play_history(p)); i-- > 0 && !op->before;) {
		struct op *get = history_at(play_history(p), i);
		if (get->status == OP_OK && op_is(get, "get") && get->key == op->key &&
			fields_same(get->answer, op->request, "context"))
			op->before = get;
	}
	if (!op->before)
		live_exclude(p, op, "a write has a context that no get of its key has returned, so it may replace any value");
}

static void judge_values(struct play *p)
{
	need_versions(p, &versions, SEES_IN_THE_END);
}

static void judge_reads(struct play *p)
{
	struct versions configured = versions;
	configured.overwrites = json_is_true(live_setting(p, "overwrite"));
	if (configured.overwrites && live_has_old_data(p))
		live_doubt(p, "a value from an earlier run may have a higher version than this run's writes");
	need_versions(p, &configured, SEES_ALL);
	if (play_test(p)->config)
		need_quorums(p);
}

static const char *why_quorums_may_be_disjoint(struct play *p)
{
	int64_t n = setting_or(p, "n", play_nodes(p)), r = setting_or(p, "r", 0), w = setting_or(p, "w", 0);
	if (r < 1 || w < 1 || r > n || w > n || n > play_nodes(p))
		return "r and w are not both set to a number of replicas, as with `--set r=2 --set w=2`";
	if (r + w <= n)
		return play_text(p, "r + w = %lld is not greater than n = %lld", (long long)(r + w), (long long)n);
	if (n < play_nodes(p) && !json_is_false(live_setting(p, "sloppy")))
		return "with fallback nodes, a read quorum need not overlap a write quorum";
	return NULL;
}

/* --- words of the scripts --- */

struct load {
	enum act act;
	int64_t first, n; /* keys */
	int64_t each;     /* so many requests in a row for each of them */
	lane_set at;      /* the nodes that are asked; 0: the replicas that are up */
};

static lane_set replicas(struct play *p)
{
	return ((lane_set)1 << store_of(p)->replicas) - 1;
}

static lane_set replicas_up(struct play *p)
{
	lane_set up = 0;
	for (int i = 0; i < store_of(p)->replicas; i++)
		up |= play_is_up(p, i) ? lane_bit(i) : 0;
	return up;
}

/* One key after another. */
static void next_of_load(struct play *p, struct op *op, struct rng *rng, struct buf *body, void *arg)
{
	const struct load *load = arg;
	struct store *s = store_of(p);
	lane_set at = load->at ? load->at : replicas_up(p);
	int skip = (int)rng_below(rng, (uint64_t)lane_set_count(at));
	for (; skip > 0; skip--)
		at &= at - 1;
	op->node = op->before ? op->before->node : lane_first(at);
	ask(p, op, body, op->before ? 0 : load->first + s->next++ / load->each % load->n, load->act);
}

static void need_keys_of(struct play *p, struct op *op, void *arg)
{
	(void)arg;
	need_keys(p, op);
}

static void play_load(struct play *p, struct load load)
{
	store_of(p)->next = 0;
	play_workload(p, &(struct workload){ .clients = CLIENTS, .count = load.n * load.each, .next = next_of_load,
		.again = then_write, .done = need_keys_of, .timeout_ms = play_test(p)->day.answer_ms, .arg = &load });
	need_answers(p, 100);
}

static void put_new(struct play *p, lane_set at, int64_t n)
{
	play_load(p, (struct load){ NEW, FRESH + store_of(p)->fresh, n, 1, at });
	store_of(p)->fresh += n;
}

/* All clients at once write the same key, then the next one: the nodes that take it do not know of one another's. */
static void put_beside(struct play *p, lane_set at, int64_t n)
{
	play_load(p, (struct load){ NEW, FRESH, n, CLIENTS, at });
}

static void replace(struct play *p, lane_set at, int64_t n) { play_load(p, (struct load){ REPLACE, FRESH, n, 1, at }); }
static void get(struct play *p, lane_set at, int64_t n) { play_load(p, (struct load){ GET, FRESH, n, 1, at }); }
static void delete(struct play *p, lane_set at, int64_t n) { play_load(p, (struct load){ DELETE, FRESH, n, 1, at }); }

/* The keys that were written last. */
static void delete_newest(struct play *p, lane_set at, int64_t n)
{
	play_load(p, (struct load){ DELETE, FRESH + store_of(p)->fresh - n, n, 1, at });
}

static void put_beside_newest(struct play *p, lane_set at, int64_t n)
{
	play_load(p, (struct load){ NEW, FRESH + store_of(p)->fresh - n, n, 1, at });
}

static void get_newest(struct play *p, lane_set at, int64_t n)
{
	play_load(p, (struct load){ GET, FRESH + store_of(p)->fresh - n, n, 1, at });
}

/* n siblings of one key, which must all be read, and then replaced by one put. */
static void pile_up(struct play *p, lane_set at, int64_t n)
{
	play_load(p, (struct load){ NEW, FRESH, 1, n, at });
	replace(p, at, 1);
	get(p, at, 1);
}

/* More keys than a small table or batch holds. In real time, saving them would take too long. */
static void put_many(struct play *p, lane_set at, int64_t n)
{
	put_new(p, at, play_supports(p, EXACT_TIME, "the full size of a backlog") ? n : CLIENTS);
}

/* The usual time to hand off hints, in proportion to the keys of put_many. */
static void await_many(struct play *p, lane_set set, int64_t ms)
{
	enum { FACTOR = 6 };
	(void)set;
	play_for(p, play_time_is_exact(p) ? FACTOR * ms : ms);
}

/* The fallback nodes cannot reach these replicas, and so keep their hints. */
static void block_handoff(struct play *p, lane_set to, int64_t n)
{
	(void)n;
	play_cut_one_way(p, scene_all(p) & ~replicas(p), to);
}

/* r nodes know together all that was confirmed. */
static void need_known(struct play *p, lane_set at, int64_t n)
{
	get(p, at, n);
	need_versions(p, &versions, SEES_ALL);
}

const char *quorum_say_read(struct play *p, const struct op *read)
{
	return play_text(p, "%s returned %s at %s", play_node_name(p, read->node),
		play_quote(p, json_member(read->answer, "values")), say_time(p, read->return_ns));
}

struct op *quorum_read_replica(struct play *p, int node, int64_t key)
{
	struct op *op = play_send(p, node, "{\"type\":\"replica\",\"key\":\"%s\"}", key_name(p, key));
	op->key = key;
	play_wait(p, op);
	need_answer(p, op);
	need_keys(p, op);
	return op;
}

/* While everybody is alone each replica says what it has itself. */
static void need_equal_replicas(struct play *p, lane_set set, int64_t n)
{
	lane_set up = replicas_up(p);
	(void)set, (void)n;
	for (size_t i = 0; i < history_count(play_history(p)); i++)
		history_at(play_history(p), i)->final = false; /* later writes have outdated an earlier inspection */
	play_note(p, "isolating every node to inspect its local replica");
	play_probe_alone(p);
	for (int64_t key = FRESH; key < FRESH + store_of(p)->fresh; key++)
		for (lane_set rest = up; rest; rest &= rest - 1)
			quorum_read_replica(p, lane_first(rest), key)->final = true;
	play_heal(p);
	need_versions(p, &versions, SEES_IN_THE_END);
	need_equal(p, &versions);
	need_quorums(p);
}

/* Since the last time: what all nodes together have sent. */
static void weigh(struct play *p, lane_set set, int64_t most)
{
	int64_t from = store_of(p)->from_ns, now = store_of(p)->from_ns = play_now(p);
	(void)set;
	if (most)
		need_within_limit(p, first_bytes_beyond(p, (struct counted_messages){ .since_ns = from }, (double)most),
			"bytes sent to repair five differences", (double)measure_traffic(p, from, now).server_bytes,
			(double)most, "", "how much data do two replicas exchange about keys on which they already agree? How long "
			"is each hash, and how often do they compare?");
	play_cost_begins(p);
}

/* --- after random faults --- */

static struct op *send_once(struct play *p, int node, enum act act, int64_t key)
{
	struct op fields = { 0 };
	struct buf body = BUF_EMPTY;
	ask(p, &fields, &body, key, act);
	const char *text = play_text(p, "%s", buf_cstr(&body));
	buf_done(&body);
	struct op *op = play_send(p, node, "%s", text);
	op->key = fields.key;
	op->value = fields.value;
	return op;
}

static struct op *ask_once(struct play *p, int node, enum act act, int64_t key)
{
	struct op *op = send_once(p, node, act, key);
	play_wait(p, op);
	return op;
}

struct op *quorum_get(struct play *p, int node, int64_t key) { return ask_once(p, node, GET, key); }
struct op *quorum_put(struct play *p, int node, int64_t key) { return ask_once(p, node, NEW, key); }
struct op *quorum_send_put(struct play *p, int node, int64_t key) { return send_once(p, node, NEW, key); }

/* An instructor's scenario has the phases of `storm` too, and may come before the later parts of the lesson. */
static void recover(struct play *p)
{
	if (test_is_swarm(play_test(p)))
		quorum_recover(p, store_of(p)->replicas, swarm_keys(p));
	store_of(p)->lacks_deletes = quorum_lacks_deletes(p, FRESH);
}

static void judge_siblings(struct play *p)
{
	judge(p);
	if (test_is_swarm(play_test(p)))
		need_equal(p, &versions);
}

/* First n2 and then the coordinator n1 crash during a put. n3 lets some of these puts succeed. */
static void tear_saves(struct play *p)
{
	enum { ROUNDS = 4 };
	for (int round = 0; round < ROUNDS; round++) {
		int victim = round < ROUNDS / 2 ? 1 : 0;
		int64_t key = FRESH + store_of(p)->fresh++;
		const struct op *put = quorum_send_put(p, 0, key);
		crash_between_saves(p, victim, 1);
		play_heal(p);
		play_wait(p, put);
		quorum_put(p, victim, key);
		quorum_get(p, victim, key);
	}
}

/* --- a write quorum consists of distinct nodes --- */

enum { PUT_MS = 2000 };

/* How nodes talk is up to them, so any node that received any message during the put may have stored it. */
static void need_w_nodes(struct play *p, struct op *put, void *arg)
{
	(void)arg;
	need_keys(p, put);
	if (put->status != OP_OK)
		return;
	lane_set reached = lane_bit(put->node);
	for (uint64_t seq = put->call_seq; seq < put->return_seq; seq++) {
		const struct event *e = trace_at(play_trace(p), seq);
		if (e->kind == EVENT_RECV && lane_is_node(play_lanes(p), e->dst))
			reached |= lane_bit(e->dst);
	}
	if (lane_set_count(reached) < config_of(p, "w"))
		FAIL_OPS(p, OPS(put), .rule = "write quorum: an acknowledged write is stored on w distinct nodes",
			.expected = play_text(p, "%lld nodes store the value before put_ok", (long long)config_of(p, "w")),
			.seen = play_text(p, "%s, but only %s had received any message since the put began", say_answer(p, put),
				say_nodes(p, reached)), .kind = FINDING_SAFETY,
			.hint = HINT_FALLBACK_TWICE,
			.lesson_rule = RULE_DISTINCT_NODES, .subject = subject_in_request(p, put, "value"),
				.claims = { CLAIM_WRONG(put->return_seq,
				play_text(p, "acknowledged with %d nodes", lane_set_count(reached))) });
}

/* One put at a time, so that the messages of one cannot be mistaken for those of another. They must succeed only if
 * w nodes are up. */
static void put_counting_nodes(struct play *p, lane_set at, int64_t n)
{
	struct store *s = store_of(p);
	struct load load = { NEW, FRESH + s->fresh, n, 1, at };
	bool possible = lane_set_count(scene_here(p)) >= config_of(p, "w");
	s->next = 0;
	s->fresh += n;
	play_workload(p, &(struct workload){ .clients = 1, .count = n, .next = next_of_load, .done = need_w_nodes,
		.timeout_ms = possible ? 0 : PUT_MS, .arg = &load });
	if (possible)
		need_answers(p, 100);
}

/* --- a fallback node has hints for two replicas --- */

/* The replica returns while the others are down, and must catch up from the fallback nodes. */
static void need_handoff(struct play *p, lane_set replica)
{
	enum { HANDOFF_MS = 3000 };
	scene_start(p, replica);
	play_for(p, HANDOFF_MS);
	need_equal_replicas(p, 0, 0);
}

/* `a` goes down, and then `b`. Some keys get hints for `a` alone, and the others for both. */
static void miss_in_turn(struct play *p, lane_set a, lane_set b)
{
	lane_set last = replicas(p) & ~a & ~b;
	int64_t first_key = FRESH + store_of(p)->fresh;
	scene_kill(p, a);
	put_new(p, b, 1);
	put_new(p, last, 2);
	scene_kill(p, b);
	put_new(p, last, 1);
	play_load(p, (struct load){ NEW, first_key, 2, 1, last });
	scene_kill(p, last);
}

/* Nodes choose their own fallback nodes, so this tries every order in which two replicas go down and return. In half
 * of the rounds, the fallback nodes restart between the two handoffs. */
static void return_in_turn(struct play *p)
{
	enum { REPLICAS = 3, ROUNDS = 12, RECOVERY_MS = 3000 };
	for (int round = 0; round < ROUNDS; round++) {
		int node = round % REPLICAS, step = 1 + round / REPLICAS % 2;
		lane_set a = lane_bit(node), b = lane_bit((node + step) % REPLICAS);
		lane_set first = round < ROUNDS / 2 ? b : a;
		scene_start(p, scene_all(p));
		play_for(p, RECOVERY_MS);
		miss_in_turn(p, a, b);
		need_handoff(p, first);
		scene_kill(p, first);
		if (first == a)
			scene_restart(p, scene_all(p) & ~replicas(p));
		need_handoff(p, (a | b) & ~first);
	}
}

/* --- a hint comes while an older one is being given back --- */

enum { OFFER_MS = 2000, BACK_MS = 5000, LOOK_MS = 100 };

struct offers {
	lane_set to;
	int64_t value;
	uint64_t from; /* up to here the trace has been read */
};

static bool is_offered(struct play *p, void *arg)
{
	struct offers *o = arg;
	uint64_t at = next_carrier(p, EVENT_SEND, o->from, o->value, o->to);
	o->from = (at ? at : trace_count(play_trace(p))) + 1;
	return at && trace_at(play_trace(p), at)->src >= store_of(p)->replicas;
}

/* Waits until a stand-in has offered the value twice; returns the time between. Less than 0: none does so. */
static int64_t offer_period_ms(struct play *p, lane_set away, int64_t value)
{
	struct offers o = { away, value, trace_count(play_trace(p)) + 1 };
	if (!play_until(p, is_offered, &o, OFFER_MS))
		return -1;
	int64_t first = play_elapsed_ms(p);
	return play_until(p, is_offered, &o, OFFER_MS) ? play_elapsed_ms(p) - first : -1;
}

static const struct op *put_late(struct play *p, int64_t value)
{
	const struct op *op = play_ask(p, 0, "{\"type\":\"put\",\"key\":\"late\",\"value\":%lld}", (long long)value);
	need_answer(p, op);
	return op;
}

/* The fallback nodes that received the value. */
static lane_set fallbacks_of(struct play *p, const struct op *put)
{
	lane_set found = 0;
	for (int node = store_of(p)->replicas; node < play_lanes(p)->nodes; node++)
		if (next_carrier(p, EVENT_RECV, put->call_seq, json_get_int(play_json(p, put->request), "value", 0), lane_bit(node)))
			found |= lane_bit(node);
	return found;
}

static void need_both(struct play *p, int node, const struct op *first, const struct op *second)
{
	const struct op *own = NULL;
	for (int ms = 0; ms < BACK_MS; ms += LOOK_MS) {
		play_for(p, LOOK_MS);
		own = play_ask(p, node, "{\"type\":\"replica\",\"key\":\"late\"}");
		if (json_array_size(json_get(play_need_answer(p, own), "values")) >= 2)
			return;
	}
	const struct op *missing = text_holds_value(own->answer, field_value(first->request, "value")) ? second : first;
	FAIL_OPS(p, OPS(first, second, own), .rule = "hinted handoff: a fallback node delivers every write it acknowledged",
		.expected = play_text(p, "both values reach %s, which can receive messages only from the fallback nodes",
			play_node_name(p, node)), .kind = FINDING_OTHER,
		.seen = say_answer(p, own), .nodes = fallbacks_of(p, first) | fallbacks_of(p, second),
		.hint = "the second put was timed to arrive during the first one's handoff. When the replica acknowledges, "
			"does the fallback node delete more than it sent?",
		.lesson_rule = RULE_HANDOFF, .subject = subject_in_request(p, missing, "value"),
		.claims = { claim_write(p, missing, "value"), CLAIM_LACKS(own->return_seq, "lacks it") });
}

/* The first put shows how long a hint takes, and how often it is offered. So the second one reaches the stand-in 20 ms
 * after an offer, whose answer takes 60. These requests are not for need_versions: it must not run after them. */
static void overtake(struct play *p, lane_set away, int64_t value)
{
	lane_set others = replicas(p) & ~away;
	scene_alone(p, away);
	const struct op *first = put_late(p, value);
	int64_t period_ms = offer_period_ms(p, away, value);
	play_sometimes(p, period_ms >= 0, "a fallback node keeps offering a hint when a second write arrives");
	int64_t wait_ms = period_ms - (first->return_ns - first->call_ns) / NS_PER_MS;
	play_for(p, 20);
	play_heal(p);
	play_cut_one_way(p, others, away);
	play_latency(p, away, scene_all(p), 60, 0, DIST_CONSTANT);
	play_for(p, wait_ms > 0 ? wait_ms : 0);
	const struct op *second = put_late(p, value + 1);
	play_for(p, LOOK_MS);
	play_latency(p, away, scene_all(p), 1, 0, DIST_CONSTANT);
	need_both(p, lane_first(away), first, second);
}

/* Values must be distinct, so a test can do this only once. */
static void put_zero(struct play *p, lane_set at, int64_t unused)
{
	(void)unused;
	store_of(p)->puts_zero = true;
	put_new(p, at, 1);
}

static const struct scene_word words[] = {
	{ .name = "replicas", .set = replicas }, { .name = "new", .act = put_new }, { .name = "replace", .act = replace },
	{ .name = "get", .act = get }, { .name = "delete", .act = delete }, { .name = "beside", .act = put_beside },
	{ .name = "known", .act = need_known }, { .name = "equal", .act = need_equal_replicas },
	{ .name = "weigh", .act = weigh }, { .name = "overtake", .act = overtake, .n = 70001 },
	{ .name = "counted", .act = put_counting_nodes }, { .name = "delete-newest", .act = delete_newest },
	{ .name = "pile", .act = pile_up }, { .name = "many", .act = put_many },
	{ .name = "block-handoff", .act = block_handoff }, { .name = "await-many", .act = await_many },
	{ .name = "get-newest", .act = get_newest }, { .name = "beside-newest", .act = put_beside_newest },
	{ .name = "zero", .act = put_zero }, { 0 },
};

static void play_script(struct play *p)
{
	begin(p);
	play_phases(p, words);
}

static const struct call calls[] = {
	{ "get {key:text}", "get_ok {values:[int] context:any}", "returns the current values and a context for the next put",
		NULL, CALL_READS | CALL_FIRST },
	{ "put {key:text value:int context?:any}", "put_ok {}",
		"writes a value, replacing the versions that the context covers", NULL, CALL_WRITES | CALL_FIRST },
	{ "delete {key:text context?:any}", "delete_ok {}", "removes the versions that the context covers", NULL,
		CALL_WRITES },
	{ "replica {key:text}", "replica_ok {values:[int]}",
		"returns this node's local values without contacting other nodes", NULL, CALL_READS },
	{ 0 },
};

static const char *why_refused(struct play *p, const struct op *op)
{
	struct slice context = json_member(op->request, "context");
	if (op->code == ERROR_MALFORMED && context.s)
		return play_text(p, "the request has the context %s, which one of your own gets returned. Which check rejects "
			"it?", play_quote(p, context));
	if (op->code == ERROR_MALFORMED)
		return "this request is valid. Which check rejects it? A put need not have a context";
	return op->code == ERROR_UNAVAILABLE || op->code == ERROR_CRASH ?
		"compare the number of responses with r and w in the config. Does the coordinator count itself?" :
		NULL;
}

/* An error that comes after the client has given up cannot be checked. */
static void note_failed_puts(struct play *p)
{
	bool has_error = false, has_timeout = false;
	FOR_OPS(op, p, "put") {
		has_error |= op->status != OP_OK && op->answer.n;
		has_timeout |= !op->answer.n;
	}
	play_sometimes(p, has_error || !has_timeout, "a put without a quorum gets its error before the client gives up");
}

#define PART(word, says, ask, rules) { .id = word, .title = says, .begin = begin, .next = ask, \
	.again = then_write, .judge = rules, .unanswered = why_refused }
static const struct part enough = PART("enough", "read and write quorums", next_own, judge),
	siblings = PART("siblings", "concurrent writes", next_siblings, judge_siblings),
	cut = PART("cut", "availability during a partition", next_own, judge),
	handoff = { .id = "handoff", .title = "sloppy quorums and hinted handoff" }, repair = { .id = "repair",
		.title = "read repair and tombstones" },
	trees = { .id = "trees", .title = "anti-entropy with Merkle trees" };

#define NRW(a, b, c) .config = "{\"n\":" #a ",\"r\":" #b ",\"w\":" #c "}"
#define SLOW .network = { .mean_ns = 5 * NS_PER_MS, .dist = DIST_EXPONENTIAL }
#define DAY(in) .part = &in, .nodes = 3, SLOW
#define SCRIPT(in, n) .part = &in, .nodes = n, .play = play_script, .needs = MAY_MISS
#define CUT(n) .part = &cut, .nodes = n, SLOW, .points = 2
#define HALVES .clients = 20, .node = ANY_NODE, .rate = 100, .ms = 3000, .answer_ms = 2000, .weather = "cut halves"

/* A fallback node may get hints of one key for two replicas, of which it can reach only the second. */
#define TWO_OWNERS(first, second, third) "kill " first "; replace 6; block-handoff " first "; start " first "; " \
	"kill " second "; replace " third " 6; kill " first " " third "; heal; start " second "; for 3000; equal; " \
	"start " first " " third "; for 3000"

/* n3 misses a delete, and then the key is read. */
#define MISSED_DELETE(reader) "new 1; for 50; alone n3; delete-newest n1 1; for 50; heal; get-newest " reader " 1; " \
	"for 500; equal"

static const struct test_phase storm_phases[] = {
	{ "faults", "clients write and read under random faults", .play = day_play },
	{ "recovery", "the replicas are compared, and must serve again", .play = recover, .slot = BEFORE_JUDGE },
	{ 0 },
};

#define STORM_AT(where) .phases = storm_phases, \
	.day = { .clients = 8, .node = where, .rate = 100, .ms = 1500, .weather = "storm for 1500ms" }
#define STORM_DAY STORM_AT(ANY_NODE)
static const struct test variants[] = {
	{ .id = "write-all", .title = "r = 1 and w = 3", DAY(siblings), NRW(3, 1, 3), STORM_DAY },
	{ .id = "read-all", .title = "r = 3 and w = 1", DAY(siblings), NRW(3, 3, 1), STORM_DAY },
	{ .id = "no-overlap", .title = "r = w = 1", DAY(siblings), NRW(3, 1, 1), STORM_DAY },
	{ .id = "five", .title = "n = 5 and r = w = 3", .part = &siblings, .nodes = 5, SLOW, NRW(5, 3, 3), STORM_DAY },
	{ .id = "fallbacks", .title = "w = 3, with two fallback nodes", .part = &siblings, .nodes = 5, SLOW, NRW(3, 2, 3),
		STORM_AT(OWN_NODE) },
	{ 0 },
};

static const struct test tests[] = {
	{ .id = "enough-own", .title = "r = w = 1: a client reads its own writes", .points = 5, DAY(enough),
		NRW(3, 1, 1), .day = { .clients = 3, .node = OWN_NODE, .count = 200, .answered = 100 } },
	{ .id = "enough-two", .title = "r = w = 2: reads see acknowledged writes", .points = 10, DAY(enough), NRW(3, 2, 2),
		.marks = MARKS({ "stored", "a put waits for another replica", .step = "Write to a quorum",
			.during = "put", .senders = 2, .rules = { 4, 5 } }),
		.day = { .clients = CLIENTS, .node = ANY_NODE, .count = 300, .answered = 100 } },
	{ .id = "enough-garbage", .title = "survives malformed messages", .points = 5, DAY(enough), NRW(3, 2, 2),
		.day = { .node = ANY_NODE, .garbage = true, .answered = 100 } },
	{ .id = "siblings-two", .title = "two clients write one key concurrently", .points = 10, DAY(siblings), NRW(3, 2, 2),
		.day = { .clients = 2, .node = ANY_NODE, .count = 100, .answered = 100 }, .phases = PHASES(
		{ "concurrent", "two clients write, with and without a context", .play = day_play },
		{ "equal-value", "a value is put twice, and a context covers only the first",
			.play = quorum_need_repeated_value_kept }) },
	{ .id = "siblings-many", .title = "eight clients write three keys", .points = 10, DAY(siblings), NRW(3, 2, 2),
		.day = { .clients = 8, .node = ANY_NODE, .count = 300, .answered = 100 },
		.play = play_script, .phases = PHASES(
		{ "pile", "one key gets 70 siblings, which one put replaces", .script = "pile 70", .slot = AFTER_BEGIN },
		{ "load", "eight clients write three keys", .play = day_play }) },
	{ .id = "siblings-crash", .title = "siblings survive crashes", .points = 5, DAY(siblings), NRW(3, 2, 2),
		.day = { .clients = 8, .node = ANY_NODE, .rate = 100, .ms = 3000, .answer_ms = 1000, .answered = 50,
			.weather = "300ms kill n1 for 200ms; 1s kill n2 for 200ms; 1700ms kill n3 for 200ms; 2400ms kill n1 for 200ms" },
		.play = play_script, .phases = PHASES(
		{ "first-save", "a coordinator crashes in its first put, and puts again", .play = quorum_crash_in_first_put,
			.slot = AFTER_BEGIN, .needs = NEEDS_WRITE_CRASH },
		{ "quorum-crash", "both nodes that have acknowledged ten puts crash",
			.script = "kill n3; new n1 10; kill n1 n2; start n2 n3; get 10; start n1", .slot = AFTER_BEGIN },
		{ "load", "replicas crash in turn under load", .play = day_play },
		{ "torn-saves", "a replica or the coordinator crashes between two saves", .play = tear_saves,
			.slot = BEFORE_JUDGE, .needs = EXACT_TIME }) },
	{ .id = "handoff-down", .title = "writes succeed while a replica is down", .points = 10,
		SCRIPT(handoff, 5), NRW(3, 2, 3), .limit_ms = 240000, .phases = PHASES(
		{ "no-fallbacks", "both fallback nodes are down",
			.script = "new 18; kill n4 n5; new 2; start n4 n5; for 1000" },
		{ "outage", "n3 is down for over a minute (20 s in real time)",
			.script = "kill n3; replace 10; new 10; beside 5; outlast 20000; kill n1 n2; start n3; for 3000; "
				"equal" },
		{ "lost", "handoffs are lost, and then their acknowledgements wait",
			.script = "start n1 n2; kill n3; replace 10; new 5; kill n1 n2; alone n3; start n3; for 1000; heal; "
				"hold n3; for 1000; heal; for 3000; equal; start n1 n2" },
		{ "two-owners", "the same keys need hints for different replicas",
			.script = TWO_OWNERS("n2", "n1", "n3") "; " TWO_OWNERS("n1", "n3", "n2") "; " TWO_OWNERS("n2", "n3", "n1") },
		{ "backlog", "n3 misses 140 keys, and gets 18 s to catch up",
			.script = "kill n3; many 140; kill n1 n2; start n3; await-many 3000; equal; start n1 n2" },
		{ "zero", "n3 misses a put of 0",
			.script = "kill n3; zero n1; kill n1 n2; start n3; for 3000; equal; start n1 n2" },
		{ "newer-hint", "a new hint arrives during a handoff", .script = "overtake n3", .needs = EXACT_TIME },
		{ "under-load", "n2 returns while puts continue", .play = quorum_handoff_under_load, .needs = EXACT_TIME },
		{ "delete", "n3 misses a delete, once the node has deletes", .play = quorum_handoff_delete }) },
	{ .id = "handoff-alone", .title = "hints survive crashes of fallback nodes",
		.points = 5, SCRIPT(handoff, 5), NRW(3, 2, 3), .limit_ms = 360000, .phases = PHASES(
		{ "restart", "the only three nodes that have the values crash",
			.script = "kill n2 n3; new 20; kill n1 n4 n5; start n4 n5 n2 n3; for 3000; equal" },
		{ "two-owners", "two replicas with hints return at different times",
			.script = "start n1; kill n2 n3; new 5; kill n1; start n3; new 5; kill n3; start n1; for 3000; kill "
				"n1; start n2; for 3000; equal" },
		{ "one-survivor", "only one fallback node survives",
			.script = "start n1; kill n2; new 10; kill n1 n4; start n2 n3; for 3000; known 40" },
		{ "in-turn", "two replicas go down and return in every order", .play = return_in_turn, .needs = EXACT_TIME },
		{ "merged-hint", "fallback nodes restart after a second hint for a key",
			.script = "start all; for 3000; kill n3; new n1 2; beside-newest n1 2; kill n1 n2; restart n4 n5; "
				"start n3; for 3000; equal; start n2; kill n4", .needs = EXACT_TIME },
		/* This phase stays last, because its final put fails. */
		{ "distinct", "other pairs of replicas go down, and then a fallback node",
			.script = "start n4; kill n3; counted 4; start n3; kill n2; counted 4; b = replicas; a = 1 of all-b; "
				"kill a; counted 1" }) },
	{ .id = "repair-read", .title = "a read repairs stale replicas", .points = 5, SCRIPT(repair, 3), NRW(3, 2, 2),
		.phases = PHASES(
		/* Anti-entropy hides a missing repair in most rounds, but rarely in all. */
		{ "partitions", "n3 misses writes in 16 short partitions",
			.script = "new 2; 8 x (alone n3; replace n1 2; for 50; heal; get n1 2; for 500; equal; alone n3; "
				"replace n2 2; for 50; heal; get n3 2; for 500; equal)" },
		{ "crash", "n3 misses ten new keys while it is down",
			.script = "new 18; kill n3; new 10; start n3; get 30; for 500; equal" }) },
	{ .id = "repair-delete", .title = "deleted values do not reappear", .points = 10, SCRIPT(repair, 3), NRW(3, 2, 2),
		.phases = PHASES(
		{ "outage", "n3 misses deletes, and is down for over a minute",
			.script = "new 20; kill n3; delete 10; outlast 0; start n3; for 3000; get 20; for 500; equal" },
		{ "replica-crash", "only n3 has a delete, of values that it never had",
			.script = "3 x (kill n3; new n1 2; kill n2; start n3; delete-newest n1 2; kill n1 n3; start n2 n3; "
				"known 26; start n1)" },
		{ "coordinator-crash", "only the restarted coordinator has a delete",
			.script = "new 2; kill n2; delete-newest n1 2; kill n1 n3; start n1 n2; known 28" },
		{ "read-repair", "clients read keys whose deletes n3 has missed",
			.script = "start n3; get 28; 5 x (" MISSED_DELETE("n1") "; " MISSED_DELETE("n3") ")" }) },
	{ .id = "trees-heal", .title = "replicas converge after a partition", .points = 5, SCRIPT(trees, 3),
		NRW(3, 1, 1), .limit_ms = 240000, .phases = PHASES(
		{ "partition", "puts and deletes continue while n3 is isolated",
			.script = "new 30; for 100; alone n3; replace 20; new 20; delete 5; for 1500; heal; for 10000; equal" },
		{ "restart", "both sides change the same keys, and restart",
			.script = "alone n3; replace n3 8; delete n1 4; replace n2 2; new n3 5; restart all; heal; for 10000; "
				"equal" },
		{ "deletes", "only deletes differ, after a partition of over a minute",
			.script = "alone n1; delete-newest n1 3; outlast 0; heal; for 10000; equal" },
		{ "zero", "n3 misses a put of 0", .script = "alone n3; zero n1; for 1500; heal; for 10000; equal" },
		{ "equal-values", "n3 misses puts of one value to 24 keys", .play = quorum_repair_equal_values }) },
	{ .id = "trees-cost", .title = "anti-entropy sends little data", .points = 5, SCRIPT(trees, 3),
		.kind = TEST_EFFICIENCY, NRW(3, 2, 2),
		.script = "new 200; for 3000; kill n3; replace 5; start n3; weigh 0; for 10000; weigh 40000; equal" },
	{ STORMS, .points = 5, DAY(siblings), NRW(3, 2, 2), STORM_DAY, .swarm.variants = variants },
	{ .id = "cut-322", .title = "partition with n = 3, r = 2, w = 2", CUT(3), NRW(3, 2, 2), .day = { HALVES,
		.answered = 30 } },
	{ .id = "cut-313", .title = "partition with n = 3, r = 1, w = 3", CUT(3), NRW(3, 1, 3), .day = { HALVES,
		.answered = 20 }, .check = note_failed_puts },
	{ .id = "cut-331", .title = "partition with n = 3, r = 3, w = 1", CUT(3), NRW(3, 3, 1), .day = { HALVES,
		.answered = 3 } },
	{ .id = "cut-311", .title = "partition with n = 3, r = 1, w = 1", CUT(3), NRW(3, 1, 1), .day = { HALVES,
		.answered = 95 } },
	{ .id = "cut-533", .title = "partition with n = 5, r = 3, w = 3", CUT(5), NRW(5, 3, 3), .day = { HALVES,
		.answered = 30 } },
	{ 0 },
};

extern const struct lab_picture quorum_picture;

static void begin_load(struct play *p)
{
	begin(p);
	if (store_of(p)->replicas < 1 || store_of(p)->replicas > play_nodes(p))
		store_of(p)->replicas = play_nodes(p);
}

static void next_own_at_replica(struct play *p, struct op *op, struct rng *rng, struct buf *body, void *arg)
{
	op->node %= store_of(p)->replicas;
	next_own(p, op, rng, body, arg);
}

/* An update is a get, and then a put with its context. */
static void next_access(struct play *p, struct op *op, struct rng *rng, struct buf *body, void *arg)
{
	const struct load_access *access = arg;
	(void)rng;
	op->node %= store_of(p)->replicas;
	ask(p, op, body, access->key, access->is_read ? GET : REPLACE);
}

const struct lab lab_quorum = {
	.id = "quorum", .title = "leaderless replication", .stage = 3, .kind = LAB_LINES, .tests = tests,
	.live_setup = LIVE_SETUP(.size_setting = "n", LIVE_WORKLOADS(
		{ "enough", .begin = begin_load, .next = next_own_at_replica, .again = then_write, .day.node = OWN_NODE },
		{ .is_for_bench = true, .begin = begin_load, .next = next_access, .again = then_write, .keys = 100,
			.reads_percent = 50, .day.node = OWN_NODE },
		{ .begin = begin_load, .next = next_swarm, .again = then_write, .day.node = OWN_NODE }),
		.shown = { .settings = "r=2 w=2 sloppy=on overwrite=on" }),
	.calls = calls,
	.picture = &quorum_picture,
	.live = LIVE_CHECKS(
		{ "integrity", .request = take_request, .judge = judge_values, .key = "key" },
		{ "quorum intersection, no lost updates, overwriting, no resurrection", .restart_part = "siblings",
			.with_old_data = "quorum intersection, no lost updates", .key = "key",
			.request = take_context, .judge = judge_reads, .broken_assumption = why_quorums_may_be_disjoint }),
	.rules = LESSON_RULES(
		RULE(RULE_QUORUM_INTERSECTION, "quorum intersection"),
		RULE_IN("handoff", RULE_DISTINCT_NODES, "quorum intersection"),
		RULE(RULE_READ_YOUR_WRITES, "read-your-writes"),
		RULE(RULE_OVERWRITING, "overwriting"),
		RULE(RULE_INTEGRITY, "integrity"),
		RULE(RULE_INTEGRITY, "no shared state"),
		RULE(RULE_REPLIES, "availability"),
		RULE_IN("siblings-crash", RULE_PROGRESS, "availability"),
		RULE_IN("handoff", RULE_SLOPPY_QUORUM, "availability"),
		RULE_IN("cut", RULE_AVAILABILITY, "availability"),
		RULE(RULE_MALFORMED, "input validation"),
		RULE(RULE_NO_LOST_UPDATES, "no lost updates"),
		RULE(RULE_DURABILITY, "durability"),
		RULE(RULE_CONVERGENCE, PROPERTY_REPLICAS_CONVERGE),
		RULE_IN("handoff", RULE_HANDOFF, PROPERTY_REPLICAS_CONVERGE),
		RULE_IN("handoff-alone/restart", RULE_DURABLE_HINTS, PROPERTY_REPLICAS_CONVERGE),
		RULE_IN("handoff-alone/merged-hint", RULE_DURABLE_HINTS, PROPERTY_REPLICAS_CONVERGE),
		RULE_IN("repair", RULE_READ_REPAIR, PROPERTY_REPLICAS_CONVERGE),
		RULE(RULE_NO_RESURRECTION, "no resurrection"),
		RULE(RULE_REPAIR_COST, "bytes sent to repair five differences"),
		RULE(RULE_HONEST_ERRORS, "definite failure")),
};
