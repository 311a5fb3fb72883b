/* kademlia.c - a distributed hash table (Maymounkov and Mazieres, 2002). Nodes crash and join; links are reliable.
 * The grader assigns the IDs, so a node can learn another's only from messages. */
#include "canon.h"
#include "field.h"
#include "kademlia_overlay.h"
#include "live_setup.h"
#include "mark.h"
#include "parts/pictures.h"
#include "phase.h"
#include "query.h"
#include "scene.h"
#include "situation.h"
#include "storm.h"
#include "swarm.h"
#include "warning.h"

enum { REPAIR_MS = 8000, POLL_MS = 500, PROBE_MS = 1000, CHURN_MS = 700, FEWEST_MEMBERS = 6 };
enum { BULK_REPAIR_MS = 300 }; /* more for each of many keys, since a node may republish one at a time */

static const struct call calls[] = {
	{ "join {id:int via?:text}", "join_ok {}",
		"takes this ID and joins through the node `via`. The first node gets no `via`", NULL,
		CALL_WRITES | CALL_PRIVATE | CALL_ONCE, .to = "n2-", .example = "id=+ via=n1" },
	{ "inspect {}", "inspect_ok {contacts:{int} keys?:[int]}",
		"returns the name and ID of each contact, and the keys that this node stores", NULL, CALL_READS },
	{ "lookup {target:int}", "lookup_ok {nodes:[text]}",
		"returns the k live nodes closest to `target`, closest first", NULL, CALL_READS | CALL_NOT_POLLED },
	{ "put {key:int value:int}", "put_ok {}", "stores the value at the k nodes closest to `key`", NULL, CALL_WRITES },
	{ "get {key:int}", "get_ok {value:int}", "finds the value", "20: key does not exist", CALL_READS | CALL_FIRST },
	{ 0 },
};

/* --- membership --- */

static void join_via(struct play *p, int node, lane_set via)
{
	struct overlay *o = kad_overlay(p);
	via = via ? play_some(p, via, 1) : 0;
	const char *field = via ? play_text(p, ",\"via\":\"%s\"", play_node_name(p, lane_first(via))) : "";
	play_start(p, node);
	o->table[node].named |= via;
	o->changed = UINT64_MAX;
	o->ever_joined |= lane_bit(node);
	kad_ask(p, node, play_text(p, "{\"type\":\"join\",\"id\":%d%s}", o->id[node], field));
	o->members |= lane_bit(node);
	o->changed = trace_count(play_trace(p));
}

/* The first `count` nodes of the set that are not members join, each through a random member. */
static void join(struct play *p, lane_set nodes, int64_t count)
{
	for (nodes &= ~kad_overlay(p)->members; nodes && count > 0; nodes &= nodes - 1, count--)
		join_via(p, lane_first(nodes), kad_overlay(p)->members);
}

static void crash_some(struct play *p, lane_set, int64_t count)
{
	while (count-- > 0)
		kad_crash(p, play_one(p, kad_overlay(p)->members));
}

/* A node may restart some time before its `join`, while other tables still list it. It may serve them only if it has
 * saved its ID, which kad_watch checks. */
static void join_one(struct play *p)
{
	enum { WITHOUT_ID_MS = 300 };
	const struct overlay *o = kad_overlay(p);
	int node = play_one(p, scene_all(p) & ~o->members);
	if (!play_is_up(p, node) && swarm_option(p, "a restart long before the join")) {
		play_start(p, node);
		play_for(p, WITHOUT_ID_MS);
	}
	join_via(p, node, o->members);
}

/* --- routing tables --- */

static lane_set contacts_of(struct play *p, int node, const struct op **op)
{
	*op = kad_ask(p, node, "{\"type\":\"inspect\"}");
	return kad_check_table(p, *op);
}

static void need_contacts(struct play *p, int lesson_rule, int node, lane_set required, const char *why,
	const char *hint)
{
	const struct op *op;
	lane_set missing = required & ~contacts_of(p, node, &op);
	if (missing)
		FAIL_OPS(p, OPS(op), .rule = "k-buckets: a node keeps its live contacts", .source = "Kademlia, section 2.2",
			.expected = play_text(p, "%s knows %s, %s", play_node_name(p, node), say_nodes(p, required), why),
			.seen = play_text(p, "the table of %s lacked %s at %s", play_node_name(p, node), say_nodes(p, missing),
				say_time(p, op->return_ns)), .kind = FINDING_OTHER, .hint = hint,
			.lesson_rule = lesson_rule, .subject = kad_node_subject(p, lane_first(missing)),
			.claims = { CLAIM_LACKS(op->return_seq, "does not list it") });
}

/* Returns the number of all contacts. */
static int inspect_members(struct play *p)
{
	const struct op *op;
	int total = 0;
	for (lane_set nodes = kad_overlay(p)->members; nodes; nodes &= nodes - 1)
		total += lane_set_count(contacts_of(p, lane_first(nodes), &op));
	return total;
}

static void check_tables(struct play *p, lane_set, int64_t)
{
	play_measure(p, "average contacts per node",
		(double)inspect_members(p) / lane_set_count(kad_overlay(p)->members), "", NULL);
}

/* n1 and k more nodes, which all fit into its table. */
static void play_first_contacts(struct play *p)
{
	static const char hint[] = "does every message between nodes carry `id`, and does its receiver add the sender?";
	join_via(p, 0, 0);
	for (int node = 1; node <= KAD_K; node++) {
		join_via(p, node, lane_bit(0));
		need_contacts(p, RULE_FIRST_CONTACTS, node, lane_bit(0), "through which it joined", hint);
	}
	need_contacts(p, RULE_FIRST_CONTACTS, 0, kad_overlay(p)->members & ~lane_bit(0), "which joined through it", hint);
}

/* A lookup may evict a crashed contact with no newcomer at hand. Otherwise the one full bucket must stay full. */
static void need_full_bucket(struct play *p, int newcomer)
{
	const struct trace *t = play_trace(p);
	const struct op *op;
	if (lane_set_count(contacts_of(p, 0, &op)) >= KAD_K ||
		!play_supports(p, EXACT_TIME, "the check that a bucket stays full"))
		return;
	FOR_EVENTS(e, p, 0, EVENT_SEND, NULL)
		if (e->src == 0 && slice_is(trace_type_name(t, e->type), "find_node"))
			return;
	FAIL_OPS(p, OPS(op), .rule = "k-buckets: a new contact replaces a crashed one", .source = "Kademlia, section 2.2",
		.kind = FINDING_LIVENESS, .seen = say_answer(p, op),
		.expected = play_text(p, "%d contacts, with %s in place of the evicted one", KAD_K,
			play_node_name(p, newcomer)),
		.hint = "when the ping times out, is the node that caused it added to the bucket?",
		.lesson_rule = RULE_EVICTION, .subject = kad_node_subject(p, newcomer),
		.claims = { CLAIM_WRONG(op->return_seq, "left a place free") });
}

/* The next nodes join through n1, whose first k contacts must stay while they are alive. */
static void crowd_bucket(struct play *p, int count)
{
	const struct overlay *o = kad_overlay(p);
	for (; count > 0 && o->ever_joined != scene_all(p); count--) {
		int node = lane_first(scene_all(p) & ~o->ever_joined);
		join_via(p, node, lane_bit(0));
		play_for(p, PROBE_MS);
		need_contacts(p, RULE_OLD_CONTACTS_STAY, 0, o->members & (lane_bit(KAD_K + 1) - 2),
			"which came first and are still alive",
			"what happens when a bucket is full? Ping its least recently seen contact, "
			"and keep that one if it replies");
		need_full_bucket(p, node);
	}
}

/* Says which requests n1 has sent since the victim crashed. `usual` is the hint unless they suggest another. */
static const char *eviction_hint(struct play *p, int victim, const char *usual)
{
	const struct trace *t = play_trace(p);
	uint64_t crash = last_event(p, EVENT_KILL, victim, LANE_NONE, trace_count(t) + 1), earlier = 0;
	lane_set asked = 0;
	for (uint64_t seq = 1; crash && seq <= trace_count(t); seq++) {
		const struct event *e = trace_at(t, seq);
		if (e->kind != EVENT_SEND || e->src != 0 || !lane_is_node(play_lanes(p), e->dst) ||
			trace_request(t, e))
			continue;
		if (seq > crash)
			asked |= lane_bit(e->dst);
		else if (event_is(p, e, "ping"))
			earlier = seq;
	}
	if (asked)
		return play_text(p, "%s Since %s crashed, n1 has sent requests to %s", usual, play_node_name(p, victim),
			say_nodes(p, asked));
	if (!earlier)
		return "n1 has sent no request since the crash. Does a newcomer to a full bucket cause a ping?";
	const struct event *end = message_end(p, earlier);
	return play_text(p, "%s n1 has sent no ping for the last %d newcomers. Its last one: %s",
		end && end->kind == EVENT_DROP ? usual :
		"does a bucket ping again after a ping has been answered? Which state does that reply leave behind?", KAD_K,
		say_event(p, earlier));
}

/* One claim for each contact that n1 has pinged since the victim crashed, and one if the victim is not among them. */
static void claim_pings(struct play *p, int victim, uint64_t crash, struct finding *f)
{
	int pings[NODES_MAX] = { 0 }, total = 0;
	uint64_t last[NODES_MAX] = { 0 };
	FOR_EVENTS(e, p, crash, EVENT_SEND, "ping")
		if (e->src == 0 && lane_is_node(play_lanes(p), e->dst)) {
			pings[e->dst]++;
			last[e->dst] = e->seq;
			total++;
		}
	for (int node = 0; node < play_nodes(p); node++)
		if (pings[node])
			finding_add_claim(f, (struct finding_claim)CLAIM(last[node], play_text(p, "pinged %s%s",
				play_node_name(p, node), pings[node] > 1 ? play_text(p, " %d times", pings[node]) : "")));
	if (total && !pings[victim])
		finding_add_claim(f, (struct finding_claim)CLAIM_NEVER(0, "has not pinged it since"));
}

/* Each of k newcomers causes a probe, so one of the probes must reach the crashed contact. */
static void need_eviction(struct play *p, int victim, const char *hint)
{
	const struct overlay *o = kad_overlay(p);
	const struct op *op;
	if (lane_set_count(scene_all(p) & ~o->ever_joined) < KAD_K) {
		play_skip(p, NULL, "the cluster is too small");
		return;
	}
	kad_crash(p, victim);
	crowd_bucket(p, KAD_K);
	lane_set contacts = contacts_of(p, 0, &op);
	if (!play_is_partial(p) && lane_set_count(contacts & o->members) < KAD_K) {
		uint64_t crash = last_event(p, EVENT_KILL, victim, LANE_NONE, op->call_seq);
		struct finding f = { .rule = "k-buckets: a new contact replaces a crashed one",
			.source = "Kademlia, section 2.2", .kind = FINDING_LIVENESS,
			.expected = play_text(p, "one of the %d nodes that joined after %s crashed takes its place", KAD_K,
				play_node_name(p, victim)),
			.seen = say_answer(p, op), .hint = eviction_hint(p, victim, hint),
			.lesson_rule = RULE_EVICTION, .subject = kad_node_subject(p, victim),
			.claims = { CLAIM(crash, "crashed"), CLAIM_WRONG(op->return_seq, "has not replaced it") } };
		claim_pings(p, victim, crash, &f);
		play_fail_ops(p, OPS(op), f);
	}
}

/* All nodes but n1 fall into its farthest bucket. k of them fill it, and two more find it full. */
static void play_full_bucket(struct play *p)
{
	struct overlay *o = kad_overlay(p);
	for (int node = 1; node < play_nodes(p); node++)
		o->id[node] = KAD_IDS / 2 + (o->id[node] & (KAD_IDS / 2 - 16)) + node;
	play_first_contacts(p);
	crowd_bucket(p, 2);
}

static void evict_newest(struct play *p)
{
	need_eviction(p, KAD_K, "which contact does a full bucket ping? One that replies must move to the tail, so that "
		"the next is pinged next time. One that times out must make room.");
}

static void evict_oldest(struct play *p)
{
	need_eviction(p, 1, "the bucket's first eviction worked. Does it still ping its oldest contact after a ping has "
		"timed out? Which state does that timeout leave behind?");
}

/* --- lookups and values --- */

static void lookups(struct play *p, lane_set, int64_t count)
{
	inspect_members(p);
	kad_need_lookups(p, (int)count);
	inspect_members(p);
}

/* Nodes join one by one, and each looks up a key while there are fewer than k. */
static void start_small(struct play *p, lane_set, int64_t)
{
	for (int node = 0; node < KAD_K - 1; node++) {
		join(p, scene_all(p), 1);
		kad_check_lookup(p, kad_ask(p, node,
			play_text(p, "{\"type\":\"lookup\",\"target\":%d}", kad_draw_key(p, play_rng(p)))));
	}
}

static void put_keys(struct play *p, lane_set, int64_t count)
{
	kad_need_puts(p, (int)count);
}

static void put_again(struct play *p, lane_set, int64_t)
{
	kad_need_second_put(p);
}

static void get_after_miss(struct play *p, lane_set, int64_t)
{
	kad_need_get_after_miss(p);
}

static void put_bulk(struct play *p, lane_set, int64_t count)
{
	kad_need_bulk_puts(p, (int)count);
}

static void concurrent_lookups(struct play *p, lane_set, int64_t count)
{
	kad_need_concurrent_lookups(p, (int)count);
}

/* Neither values nor live contacts may expire. */
static void idle(struct play *p, lane_set, int64_t ms)
{
	if (play_supports(p, EXACT_TIME, "a long wait without requests"))
		play_for(p, ms);
}

static void get_keys(struct play *p, lane_set, int64_t)
{
	kad_need_gets(p);
}

/* Crashes the closest holders of the first key. */
static void crash_holders(struct play *p, lane_set, int64_t count)
{
	const struct overlay *o = kad_overlay(p);
	lane_set holders[KAD_MAX_KEYS];
	kad_find_holders(p, holders);
	while (count-- > 0 && (holders[0] & o->members))
		kad_crash(p, kad_closest(p, holders[0] & o->members, o->key[0]));
}

/* Waits until every key has k copies again. With `busy`, clients keep reading the first key. */
static void await_repair(struct play *p, lane_set, int64_t busy)
{
	lane_set holders[KAD_MAX_KEYS] = { 0 };
	const struct overlay *o = kad_overlay(p);
	int weak = 0, limit_ms = REPAIR_MS + o->bulk_keys * BULK_REPAIR_MS;
	for (int waited_ms = 0; waited_ms < limit_ms; waited_ms += POLL_MS) {
		if (busy && play_supports(p, EXACT_TIME, "reads during a repair"))
			kad_get_everywhere(p);
		play_for(p, POLL_MS);
		kad_find_holders(p, holders);
		for (weak = 0; weak < o->keys_n && lane_set_count(holders[weak]) >= KAD_K;)
			weak++;
		if (weak == o->keys_n)
			return;
	}
	if (play_supports(p, EXACT_TIME, "the time limit on restoring k copies"))
		FAIL(p, .rule = "durability: republishing restores k copies", .source = "Kademlia, section 2.5",
			.kind = FINDING_LIVENESS, .nodes = holders[weak],
			.expected = play_text(p, "%d live nodes store key %d within %d s of the last crash or join",
				KAD_K, o->key[weak],
				limit_ms / 1000),
			.seen = play_text(p, "it is stored only at %s", say_nodes(p, holders[weak])),
			.hint = play_text(p, "does each holder republish each of its keys in every period, to the nodes that are "
				"closest now? %s", o->bulk_keys ? play_text(p, "It has about %d keys. Is there a limit on one round? "
				"Does a store of one key delay the others?", o->bulk_keys) :
				busy ? "Clients kept reading. Does a request restart the timer, or a read count as a store?" :
				"If it skips a key that another node has stored there, does it do so for one period only?"),
			.evidence = { last_event(p, EVENT_KILL, LANE_NONE, LANE_NONE, trace_count(play_trace(p)) + 1) },
			.lesson_rule = RULE_DURABILITY, .subject = kad_key_subject(p, o->key[weak]),
			.claims = { CLAIM(last_event(p, EVENT_KILL, LANE_NONE, LANE_NONE, trace_count(play_trace(p)) + 1),
			"crashed"),
				CLAIM_WRONG(o->inspected[lane_first(holders[weak])], play_text(p, "holds 1 of %d copies",
				lane_set_count(holders[weak]))) });
}

/* The remaining nodes join with the free IDs closest to the key. */
static void join_next_to(struct play *p, int key)
{
	struct overlay *o = kad_overlay(p);
	int distance = 0;
	for (lane_set nodes = scene_all(p) & ~o->members; nodes; nodes &= nodes - 1) {
		int node = lane_first(nodes);
		do
			o->id[node] = key ^ distance++;
		while (o->id[kad_closest(p, o->members, o->id[node])] == o->id[node]);
		join_via(p, node, o->members);
	}
}

/* The key is in the half of the ID space that has more members. The other half's buckets are then too full to take
 * the newcomers that hold it, so a get from there needs a second hop. */
static void get_from_afar(struct play *p, lane_set nodes, int64_t)
{
	const struct overlay *o = kad_overlay(p);
	int key = (int)rng_below(play_rng(p), KAD_IDS), in_its_half = 0;
	for (nodes = o->members; nodes; nodes &= nodes - 1)
		in_its_half += (o->id[lane_first(nodes)] ^ key) < KAD_IDS / 2;
	if (2 * in_its_half < lane_set_count(o->members))
		key ^= KAD_IDS / 2;
	join_next_to(p, key);
	kad_need_distant_get(p, key);
}

/* The first of the nodes that join next to the first key must get it. */
static void join_near_key(struct play *p, lane_set, int64_t)
{
	const struct overlay *o = kad_overlay(p);
	lane_set holders[KAD_MAX_KEYS] = { 0 };
	int first = lane_first(scene_all(p) & ~o->members);
	join_next_to(p, o->key[0]);
	for (int waited_ms = 0; !(holders[0] & lane_bit(first)); waited_ms += POLL_MS) {
		if (waited_ms >= REPAIR_MS)
			FAIL(p, .rule = "placement: a value moves to closer nodes that join", .source = "Kademlia, section 2.5",
				.kind = FINDING_LIVENESS, .nodes = lane_bit(first),
				.expected = play_text(p, "key %d reaches %s within 8 s", o->key[0], kad_say_node(p, first)),
				.seen = play_text(p, "it is stored only at %s", say_nodes(p, holders[0])),
				.hint = "does each holder republish its keys, with a new lookup every time?",
				.lesson_rule = RULE_HANDOVER, .subject = kad_key_subject(p, o->key[0]),
				.claims = { CLAIM(o->inspected[lane_first(holders[0])], "holds it"),
					CLAIM_LACKS(o->inspected[first], "is closest, and lacks it") });
		play_for(p, POLL_MS);
		kad_find_holders(p, holders);
	}
}

static void play_script(struct play *p)
{
	static const struct scene_word words[] = {
		{ .name = "join", .act = join, .n = NODES_MAX }, { .name = "crash", .act = crash_some },
		{ .name = "tables", .act = check_tables }, { .name = "lookups", .act = lookups },
		{ .name = "put", .act = put_keys }, { .name = "get", .act = get_keys },
		{ .name = "crash_holders", .act = crash_holders }, { .name = "repair", .act = await_repair },
		{ .name = "join_near_key", .act = join_near_key }, { .name = "start_small", .act = start_small },
		{ .name = "get_from_afar", .act = get_from_afar },
		{ .name = "put_again", .act = put_again }, { .name = "put_bulk", .act = put_bulk },
		{ .name = "idle", .act = idle },
		{ .name = "concurrent_lookups", .act = concurrent_lookups },
		{ .name = "get_after_miss", .act = get_after_miss }, { .name = "busy_repair", .act = await_repair, .n = 1 },
		{ 0 },
	};
	play_phases(p, words);
}

static void play_with_strict_replies(struct play *p)
{
	kad_overlay(p)->forbids_naming_asker = true;
	play_script(p);
}

/* --- random workloads --- */

/* The next member after the one that a failed get has asked. */
static void repeat_get(struct play *p, struct op *op, struct buf *body)
{
	op->node = op->before->node;
	do
		op->node = (op->node + 1) % play_nodes(p);
	while (!(kad_overlay(p)->members & lane_bit(op->node)));
	op->key = op->before->key;
	op->extra = op->before->extra - 1;
	buf_printf(body, "{\"type\":\"get\",\"key\":%d}", (int)op->key);
}

/* A get of a stored key has its remaining attempts in `extra`. */
static int64_t retry_get(struct play *p, struct op *op, void *)
{
	if (!op->extra || op->status != OP_FAILED || op->code != ERROR_NO_KEY ||
		!play_supports(p, EXACT_TIME, "the check that gets succeed during churn"))
		return -1;
	if (op->extra == 1)
		FAIL_OPS(p, OPS(op->before->before, op->before, op), .rule = "get finds a stored value",
			.kind = FINDING_LIVENESS,
			.expected = play_text(p, "the value of key %d, whose put was acknowledged earlier", (int)op->key),
			.seen = play_text(p, "three nodes in turn replied with error 20; %s", say_answer(p, op)),
			.hint = "does get continue past a node that times out or lacks the value, until the k closest live nodes "
				"have all replied? 0 and -1 are values too",
			.lesson_rule = RULE_RETRIEVAL, .subject = kad_key_subject(p, (int)op->key));
	return 0;
}

/* A narrow range of keys puts all values on the same few nodes. */
static void next_request(struct play *p, struct op *op, struct rng *rng, struct buf *body, void *)
{
	enum { GET, PUT, LOOKUP, INSPECT, OPERATIONS };
	const struct overlay *o = kad_overlay(p);
	if (op->before) {
		repeat_get(p, op, body);
		return;
	}
	int operation = swarm_operation(p, rng, (const unsigned[]){ 4, 1, 3, 1 }, OPERATIONS);
	int key = (int)rng_below(rng, (uint64_t)swarm_range(p, "keys", 8, KAD_IDS, KAD_IDS));
	uint64_t choice = rng_next(rng);
	op->node = kad_closest(p, o->members, (int)rng_below(rng, KAD_IDS));
	if (operation == GET && o->keys_n && choice % 4) {
		op->key = key = o->key[choice / 4 % (unsigned)o->keys_n];
		op->extra = KAD_GET_ATTEMPTS;
	}
	if (operation == GET)
		buf_printf(body, "{\"type\":\"get\",\"key\":%d}", key);
	else if (operation == PUT)
		buf_printf(body, "{\"type\":\"put\",\"key\":%d,\"value\":%lld}", key, (long long)kad_value_of(p, key));
	else if (operation == LOOKUP)
		buf_printf(body, "{\"type\":\"lookup\",\"target\":%d}", key);
	else
		buf_str(body, "{\"type\":\"inspect\"}");
}

static void check_reply(struct play *p, const struct op *op)
{
	if (op->status != OP_OK)
		return;
	need_keys(p, op);
	if (op_is(op, "lookup"))
		kad_check_lookup(p, op);
	else if (op_is(op, "inspect"))
		kad_check_table(p, op);
	else
		kad_check_access(p, op);
}

static void on_request_done(struct play *p, struct op *op, void *)
{
	check_reply(p, op);
}

static void begin_garbage(struct play *p)
{
	join(p, scene_all(p), NODES_MAX);
}

static void judge_garbage(struct play *p)
{
	need_odd_refused(p);
	kad_need_rejections_harmless(p);
	kad_need_gets(p);
	check_tables(p, 0, 0);
}

/* While clients send requests, up to k/2 nodes crash and others join, with empty memory. Gets must succeed only in the
 * first round: over several, k nodes can join closer to a key before it is republished. */
static void churn(struct play *p, bool is_first)
{
	const struct overlay *o = kad_overlay(p);
	struct rng *rng = play_rng(p);
	play_workload_start(p, &(struct workload){ .clients = play_test(p)->day.clients, .rate = play_test(p)->day.rate,
		.duration_ms = CHURN_MS, .next = next_request, .again = is_first ? retry_get : NULL, .done = on_request_done });
	for (int i = 0; i < KAD_K / 2; i++) {
		play_for(p, rng_between(rng, 0, CHURN_MS / 3));
		if (lane_set_count(o->members) > FEWEST_MEMBERS)
			kad_crash(p, rng_below(rng, 2) ? kad_closest(p, o->members, o->key[0]) : play_one(p, o->members));
		play_for(p, rng_between(rng, 0, CHURN_MS / 7));
		if (o->members != scene_all(p) && rng_below(rng, 2))
			join_one(p);
	}
	play_workload_wait(p);
	need_answers(p, 100);
}

/* The general storm would leave Kademlia's fault model: it crashes any number of nodes at once, and its partitions
 * split the overlay for good. */
static void play_storm(struct play *p)
{
	if (swarm_option(p, "duplicates"))
		play_duplicate(p, 10);
	join(p, scene_all(p), play_nodes(p) - 1);
	kad_need_puts(p, 1);
	for (int64_t round = 0, rounds = rng_between(play_rng(p), 2, 3); round < rounds; round++) {
		churn(p, round == 0);
		await_repair(p, 0, 0);
	}
	kad_need_gets(p);
}

enum { READERS = KAD_GET_ATTEMPTS, SCRIPT_EVERY = 10 };

/* The readers are alone in the lower half of the ID space. The first k nodes of the upper half fill their bucket for
 * it, and crash two at a time. Unless a refresh has replaced those, no reader can reach the holders. Each wait is long
 * enough to refresh every bucket in turn. */
static void replace_far_contacts(struct play *p)
{
	struct overlay *o = kad_overlay(p);
	int key = KAD_IDS - 1 - (int)rng_below(play_rng(p), KAD_IDS / 4);
	for (int node = 0; node < READERS + KAD_K; node++)
		o->id[node] = (node < READERS ? 0 : KAD_IDS / 2) + (o->id[node] & (KAD_IDS / 4 - 16)) + node;
	join(p, scene_all(p), READERS + KAD_K);
	join_next_to(p, key);
	kad_put(p, 0, key);
	play_for(p, PROBE_MS); /* a ping in flight would let a holder take a crashed contact's place */
	for (int node = READERS; node < READERS + KAD_K; node += 2) {
		kad_crash(p, node);
		kad_crash(p, node + 1);
		play_for(p, LONG_OUTAGE_MS);
	}
	lane_set readers = (lane_bit(READERS) - 1) & o->members;
	if (!kad_is_found_through(p, key, readers) && !play_is_partial(p))
		play_warn(p, play_text(p, "%s did not find a stored value after their first contacts had crashed. "
			"Does every node refresh a bucket in each period?", say_nodes(p, readers)));
}

static bool has_turnover(struct play *p)
{
	return play_nodes(p) >= READERS + 2 * KAD_K && play_seed(p) % SCRIPT_EVERY == 0;
}

/* The only holder has joined without a `via`, and got the value from a client. No other node can republish it. */
static void outgrow_first_node(struct play *p)
{
	join(p, scene_all(p), 1);
	kad_need_puts(p, 1);
	join(p, scene_all(p), KAD_K);
	await_repair(p, 0, 0);
	kad_need_gets(p);
}

static bool has_lone_holder(struct play *p)
{
	return play_seed(p) % (5 * (uint64_t)SCRIPT_EVERY) == 5;
}

static bool has_no_members(struct play *p)
{
	return !play_data(p);
}

static bool may_crash(struct play *p, int node)
{
	lane_set members = kad_overlay(p)->members;
	return (members & lane_bit(node)) && lane_set_count(members) > FEWEST_MEMBERS;
}

/* The overlay has room for as many crashes as one round of churn. */
static void play_explored(struct play *p)
{
	join(p, scene_all(p), FEWEST_MEMBERS + KAD_K / 2);
	kad_need_puts(p, 1);
	storm_begin(p, STORM, CHURN_MS, NULL);
	play_workload_start(p, &(struct workload){ .clients = 2, .rate = 10, .duration_ms = CHURN_MS, .next = next_request,
		.done = on_request_done });
	play_for(p, CHURN_MS);
	storm_end(p);
	play_workload_wait(p);
	need_answers(p, 100);
	await_repair(p, 0, 0);
	kad_need_gets(p);
}

/* --- tests --- */

static const struct part table = { .id = "table", .title = "k-buckets" },
	lookup = { .id = "lookup", .title = "iterative lookup" },
	store = { .id = "store", .title = "storing values", .begin = begin_garbage, .next = next_request,
		.each = check_reply,
		.judge = judge_garbage },
	republish = { .id = "churn", .title = "republishing under churn" };

#define CLUSTER(in, n, period_ms) .part = &(in), .nodes = (n), .config = "{\"period_ms\":" #period_ms "}", \
	.network = { .mean_ns = 5 * NS_PER_MS, .jitter_ns = 4 * NS_PER_MS, .dist = DIST_UNIFORM }, .limit_ms = 600000
#define STATIC(in, n) CLUSTER(in, n, 3600000)
#define CHURN(n) CLUSTER(republish, n, 2000)

static const struct test explored[] = {
	{ .id = "crashes", .title = "up to two nodes crash during requests", CHURN(9), .play = play_explored,
		.swarm = { .without = SWARM_ALL & ~SWARM_CRASH, .may_crash = may_crash, .crash = kad_crash } },
	{ 0 },
};

static const struct test tests[] = {
	{ .id = "table-join", .title = "nodes learn their first contacts", .points = 5, STATIC(table, 1 + KAD_K),
		.marks = MARKS({ "answered", "a join waits for another node's reply", .step = "Ask the first node",
			.during = "join", .senders = 2, .rules = { 1, 7 } }),
		.play = play_first_contacts },
	{ .id = "table-full", .title = "a full bucket prefers old contacts", .points = 10, STATIC(table, 3 + 3 * KAD_K),
		.phases = PHASES(
		{ "full", "four nodes fill a bucket of n1, and two more arrive", .play = play_full_bucket },
		{ "evict", "the newest contact crashes, and four nodes arrive", .play = evict_newest },
		{ "evict-again", "the oldest contact crashes, and four more arrive", .play = evict_oldest }) },
	{ .id = "lookup-16", .title = "lookups among 16 nodes", .points = 15, STATIC(lookup, 16),
		.marks = MARKS({ "found", "a lookup returns nodes", .step = "Look up", .sent = "lookup_ok",
			.with = "nodes", .rules = { 9, 11 } }),
		.play = play_with_strict_replies, .phases = PHASES(
		{ "small", "lookups among one to three nodes", .script = "start_small" },
		{ "sixteen", "60 lookups among 16 nodes", .script = "join all; lookups 60; tables" }) },
	{ .id = "lookup-crash", .title = "lookups pass crashed contacts", .points = 10, STATIC(lookup, 16),
		.play = play_script, .phases = PHASES(
		{ "crash", "60 lookups after three of 16 nodes have crashed", .script = "join all; crash 3; lookups 60" },
		{ "concurrent", "one node runs 20 lookups concurrently, twice", .script = "concurrent_lookups 20" }) },
	{ .id = "lookup-64", .title = "O(log n) hops and contacts", .points = 15, STATIC(lookup, 64),
		.play = play_script, .script = "join all; lookups 100; tables" },
	{ .id = "store-get", .title = "values are stored at k nodes", .points = 10, STATIC(store, 16),
		.marks = MARKS({ "stored", "several nodes list a stored key", .step = "Store", .sent = "inspect_ok",
			.with = "keys", .senders = 2, .rules = { 15, 16 } }),
		.play = play_script, .phases = PHASES(
		{ "far", "a value is read through nodes that know none of its holders",
			.script = "join all 12; get_from_afar" },
		{ "put", "twelve values are put, and read two minutes later",
			.script = "join all; put 12; idle 130000; get" },
		{ "miss", "a key is read before and after its put", .script = "get_after_miss" },
		{ "crash", "two holders crash, and the values are read again", .script = "crash_holders 2; get" },
		{ "put-again", "two values are put again, and eight new ones", .script = "put_again; put 8" },
		{ "bulk", "270 neighbouring keys are put, 40 at a time", .script = "put_bulk 270", .needs = EXACT_TIME },
		{ "read-back", "the stored values are read once more", .script = "get" },
		{ "quick-put", "a put is repeated right after a holder crashes", .play = kad_need_quick_second_put }) },
	{ .id = "store-garbage", .title = "malformed requests are harmless", .points = 5, STATIC(store, 5),
		.day = { .clients = 2, .node = ANY_NODE, .garbage = true, .answered = 100 } },
	{ .id = "churn-crash", .title = "a value outlives its first holders", .points = 15, CHURN(12),
		.play = play_script, .phases = PHASES(
		{ "crash", "two holders of a key crash", .script = "join all; put 3; crash_holders 2; repair" },
		{ "busy", "two more crash, while clients keep reading", .script = "crash_holders 2; busy_repair" },
		{ "idle", "two more crash after a quiet minute", .script = "idle 65000; crash_holders 2; repair; get" }) },
	{ .id = "churn-join", .title = "a value moves to closer nodes", .points = 5, CHURN(12),
		.play = play_script, .phases = PHASES(
		{ "grow", "a value is put among two nodes, and six more join",
			.script = "join all 2; put 1; get; join all 6; repair" },
		{ "closer", "four nodes join next to its key", .script = "join_near_key; get" },
		{ "bulk", "the new nodes get 70 more keys", .script = "put_bulk 70", .needs = EXACT_TIME },
		{ "crash", "two holders crash", .script = "crash_holders 2; repair" }) },
	{ STORMS, .points = 10, CHURN(10), .day = { .clients = 6, .rate = 30 },
		.swarm = { .min_nodes = 8, .max_nodes = 14, .without = SWARM_ALL & ~SWARM_CRASH, .explored = explored },
		.phases = PHASES(
		{ "turnover", "all contacts of a bucket crash, over two minutes", .play = replace_far_contacts,
			.when = has_turnover, .needs = EXACT_TIME },
		{ "first-node", "a value is put at a lone node, and four more join", .play = outgrow_first_node,
			.when = has_lone_holder },
		{ "churn", "nodes crash and join during requests", .play = play_storm, .when = has_no_members }) },
	{ 0 },
};

/* A join may come from the user or from the load. */
static void follow_members(struct play *p, const struct event *e)
{
	struct overlay *o = kad_overlay(p);
	if (e->kind == EVENT_CALL && event_is(p, e, "join"))
		o->id[e->dst] = (int)(field_int_or(e->text, "id", 0) & (KAD_IDS - 1));
	else if (e->kind == EVENT_REPLY && event_is(p, e, "join_ok"))
		o->members |= lane_bit(e->src);
	else if (e->kind == EVENT_KILL)
		o->members &= ~lane_bit(e->src);
}

static void remember_key(struct play *p, const struct op *op)
{
	struct overlay *o = kad_overlay(p);
	if (op->status == OP_OK && op_is(op, "put") && o->keys_n < KAD_MAX_KEYS)
		o->key[o->keys_n++] = (int)field_int_or(op->request, "key", 0);
}

/* The first client lets new and restarted nodes join, one at a time. */
static void next_or_join(struct play *p, struct op *op, struct rng *rng, struct buf *body, void *arg)
{
	const struct overlay *o = kad_overlay(p);
	for (int node = 0; node < play_nodes(p) && op->client == 1; node++) {
		if (!play_is_up(p, node) || (o->members & lane_bit(node)))
			continue;
		op->node = node;
		buf_printf(body, "{\"type\":\"join\",\"id\":%d", o->id[node]);
		if (o->members)
			buf_printf(body, ",\"via\":\"%s\"", play_node_name(p, lane_first(o->members)));
		buf_char(body, '}');
		return;
	}
	if (o->members)
		next_request(p, op, rng, body, arg);
}

const struct lab lab_kademlia = {
	.id = "kademlia", .title = "a distributed hash table", .stage = 9, .kind = LAB_LINES, .tests = tests,
	.correct_patterns = "reply from timeout",
	.live_setup = LIVE_SETUP(LIVE_WORKLOADS(
		{ .next = next_or_join, .each = remember_key, .watch = follow_members,
			.day = { .clients = 4, .rate = 20, .answer_ms = 5000 } }),
		.shown = { .node = "solutions/demos/kademlia_tables.py", .setup = 8 },
		LIVE_EXAMPLES({ "any put; any get" })),
	.calls = calls,
	.watch = kad_watch, .live = kad_live_checks,
	.picture = &kademlia_picture,
	.rules = LESSON_RULES(RULE(1, "availability"), RULE(14, "average hops per lookup"),
	RULE(14, "average queries per lookup"), RULE(19, "input validation"))
};
