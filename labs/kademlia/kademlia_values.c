/* kademlia_values.c - checks where values are stored, and that they can be read. */
#include "kademlia_overlay.h"
#include "scene.h"
#include "suspects.h"
#include "validation.h"

enum { NO_SUCH_KEY = 20, VALUES = 1000000 };

int64_t kad_value_of(const struct play *p, int key)
{
	int64_t value = (int64_t)(rng_derive(play_seed(p), (uint64_t)key) % VALUES);
	const int64_t shapes[] = { 0, -1, value, -value, 0, value << 24, value, value };
	return shapes[key % 8];
}

static int key_of(struct play *p, const struct op *op)
{
	return (int)json_get_int(play_json(p, op->request), "key", -1);
}

/* The first put of the key, whatever its outcome; NULL if there is none. */
static const struct op *first_put(struct play *p, int key)
{
	FOR_OPS(op, p, NULL)
		if (op_counts(op) && op_is(op, "put") && key_of(p, op) == key)
			return op;
	return NULL;
}

struct finding_subject kad_key_subject(struct play *p, int key)
{
	const struct op *put = first_put(p, key);
	return (struct finding_subject)SUBJECT("key", play_text(p, "%d", key), put ? put->call_seq : 0);
}

int kad_key_index(const struct overlay *o, int64_t key)
{
	for (int i = 0; i < o->keys_n; i++)
		if (o->key[i] == key)
			return i;
	return -1;
}

[[noreturn]] void (kad_fail_get)(struct play *p, const struct op *op, bool was_put, int64_t value)
{
	int key = key_of(p, op);
	(play_fail_ops)(p, OPS(op), (struct finding){ .rule = "validity: get returns the value that was put",
		.kind = FINDING_SAFETY, .expected = was_put ? play_text(p, "the value %lld for key %d", (long long)value, key) :
			play_text(p, "error %d, because no client has put key %d", NO_SUCH_KEY, key),
		.seen = say_answer(p, op), .hint = "which node supplied this value, and under which key had it stored it? "
			"A value can be negative, or need more than 32 bits",
		.lesson_rule = RULE_VALIDITY, .subject = kad_key_subject(p, key),
		.claims = { CLAIM_WRONG(op->return_seq, play_text(p, "returned %s",
		play_quote(p, json_member(op->answer, "value")))) } });
}

void kad_check_access(struct play *p, const struct op *op)
{
	struct overlay *o = kad_overlay(p);
	if (op->status != OP_OK)
		return;
	int key = key_of(p, op);
	if (op_is(op, "put")) {
		if (kad_key_index(o, key) < 0 && o->keys_n < KAD_MAX_KEYS)
			o->key[o->keys_n++] = key;
		return;
	}
	bool was_put = kad_key_index(o, key) >= 0 || first_put(p, key);
	if (!was_put || json_get_int(play_json(p, op->answer), "value", INT64_MIN) != kad_value_of(p, key))
		kad_fail_get(p, op, was_put, kad_value_of(p, key));
}

void kad_find_holders(struct play *p, lane_set holders[KAD_MAX_KEYS])
{
	const struct overlay *o = kad_overlay(p);
	memset(holders, 0, KAD_MAX_KEYS * sizeof *holders);
	for (lane_set nodes = o->members; nodes; nodes &= nodes - 1) {
		const struct op *op = kad_ask(p, lane_first(nodes), "{\"type\":\"inspect\"}");
		kad_check_table(p, op);
		kad_overlay(p)->inspected[op->node] = op->return_seq;
		const json_t *keys = json_get(play_json(p, op->answer), "keys");
		for (size_t i = 0; i < json_array_size(keys); i++) {
			int64_t key = -1;
			json_whole(json_array_get(keys, i), &key);
			if (kad_key_index(o, key) >= 0)
				holders[kad_key_index(o, key)] |= lane_bit(op->node);
		}
	}
	for (int i = 0; i < o->keys_n; i++) {
		if (holders[i])
			continue;
		const struct op *put = first_put(p, o->key[i]);
		uint64_t crash = blamed_crash(p, ANY_LANE, put->call_seq, UINT64_MAX);
		FAIL_OPS(p, OPS(put), .rule = "durability: an acknowledged value survives churn", .kind = FINDING_SAFETY,
			.source = "Kademlia, section 2.5",
			.expected = play_text(p, "a live node stores key %d, which was put at %s", o->key[i],
				say_time(p, put->call_ns)),
			.seen = play_text(p, "no live node lists it in inspect_ok%s%s", crash ? "; the last crash: " : "",
				crash ? say_event(p, crash) : ""),
			.hint = crash ? "after a holder crashes, which node restores the k copies? Every holder "
				"must republish its keys to the nodes that are closest now" : o->bulk_keys ? play_text(p, "%d keys "
				"have the same few holders. Is there a limit on the keys that a node stores or lists?", o->bulk_keys) :
				"does put store the value before it replies, and does inspect list `keys`? "
				"Does anything remove a stored key?",
			.evidence = { crash },
			.lesson_rule = RULE_DURABILITY,
			.subject = kad_key_subject(p, o->key[i]),
			.claims = { CLAIM_WRONG(put->return_seq, "acknowledged it"),
				CLAIM(crash, "crashed") });
	}
}

const struct op *kad_put(struct play *p, int node, int key)
{
	const struct op *op = kad_ask(p, node,
		play_text(p, "{\"type\":\"put\",\"key\":%d,\"value\":%lld}", key, (long long)kad_value_of(p, key)));
	kad_check_access(p, op);
	return op;
}

static int unused_key(struct play *p)
{
	int key;
	do
		key = kad_draw_key(p, play_rng(p));
	while (first_put(p, key));
	return key;
}

/* A node may keep a copy of what it has put, and a few more may cache it. */
static void need_copies(struct play *p, const struct op *put, lane_set holders)
{
	int copies = lane_set_count(holders), members = lane_set_count(kad_overlay(p)->members);
	int least = members < KAD_K ? members : KAD_K;
	if (copies < least || copies > 2 * KAD_K)
		FAIL_OPS(p, OPS(put), .rule = "replication: a value is stored at k nodes", .source = "Kademlia, section 2.3",
			.expected = play_text(p, "%d to %d nodes store key %d when put_ok is sent", least, 2 * KAD_K,
				key_of(p, put)), .kind = FINDING_OTHER,
			.seen = play_text(p, "it is stored at %s", say_nodes(p, holders)),
			.hint = copies > least ? "does put send store only to the k nodes that its lookup returns?" :
				"does put send store to all k nodes that its lookup returns, and wait for their replies?",
			.lesson_rule = RULE_REPLICATION, .subject = kad_key_subject(p, key_of(p, put)),
			.claims = { CLAIM_WRONG(put->return_seq, kad_say_copies(p, holders)) });
	int skipped = kad_skipped_candidate(p, put, holders);
	if (skipped >= 0)
		FAIL_OPS(p, OPS(put), .rule = "placement: a value is stored at the nodes closest to its key",
			.expected = play_text(p, "key %d is stored at %s, one of the %d closest live nodes that the lookup found",
				key_of(p, put), kad_say_node(p, skipped), KAD_K), .kind = FINDING_OTHER,
			.seen = play_text(p, "it is stored at %s", say_nodes(p, holders)),
			.hint = skipped == put->node ? "does put count this node among the k closest, and store at all of them?" :
				"does put wait until the k closest candidates have replied, and store at all of them?",
			.lesson_rule = RULE_PLACEMENT, .subject = kad_key_subject(p, key_of(p, put)),
			.claims = { CLAIM_WRONG(put->return_seq, play_text(p, "did not store it at %s",
			play_node_name(p, skipped))) });
}

/* Fails if no message that could be a store had arrived by the reply, and one was on its way. */
static void need_stores_awaited(struct play *p, const struct op *put)
{
	const struct event *pending = NULL;
	lane_set reached = lane_bit(put->node);
	FOR_EVENTS(e, p, put->call_seq, EVENT_SEND, NULL) {
		const struct event *end = message_end(p, e->seq);
		if (e->seq > put->return_seq || trace_request(play_trace(p), e) || event_is(p, e, "find_node") ||
			event_is(p, e, "ping") || !lane_is_node(play_lanes(p), e->dst) || !play_is_up(p, e->dst))
			continue;
		if (end && end->seq < put->return_seq)
			reached |= lane_bit(e->dst);
		else if (e->src == put->node)
			pending = e;
	}
	if (!pending || lane_set_count(reached) > 1 ||
		!play_supports(p, EXACT_TIME, "the check that a put waits for its stores"))
		return;
	FAIL_OPS(p, OPS(put), .rule = "replication: a value is stored at k nodes", .source = "Kademlia, section 2.3",
		.kind = FINDING_OTHER, .expected = play_text(p, "other nodes store key %d when put_ok is sent", key_of(p, put)),
		.seen = play_text(p, "%s replied before any of its stores had arrived; %s", play_node_name(p, put->node),
			say_event(p, pending->seq)),
		.hint = "does put send store to all k nodes that its lookup returns, and wait for their replies?",
		.lesson_rule = RULE_REPLICATION, .subject = kad_key_subject(p, key_of(p, put)),
		.claims = { CLAIM(pending->seq, "sent it to a holder"), CLAIM_WRONG(put->return_seq, "did not wait") });
}

void kad_need_puts(struct play *p, int count)
{
	const struct overlay *o = kad_overlay(p);
	lane_set holders[KAD_MAX_KEYS];
	int misplaced = 0;
	for (int i = 0; i < count; i++) {
		int key = unused_key(p), node = play_one(p, o->members), closest = kad_closest(p, o->members, key);
		const struct op *op = kad_put(p, node, key);
		need_stores_awaited(p, op);
		kad_find_holders(p, holders);
		lane_set copies = holders[kad_key_index(o, key)];
		need_copies(p, op, copies);
		if (!(copies & lane_bit(closest)) && ++misplaced > 1 + count / 4)
			FAIL_OPS(p, OPS(op), .rule = "placement: a value is stored at the nodes closest to its key",
				.expected = play_text(p, "key %d is stored at %s, the closest node", key, kad_say_node(p, closest)),
				.seen = play_text(p, "it is stored at %s; %d of %d keys were misplaced", say_nodes(p, copies),
					misplaced, i + 1), .kind = FINDING_OTHER,
				.hint = "does put run a lookup for the key, or only use this node's own contacts?",
				.lesson_rule = RULE_PLACEMENT, .subject = kad_key_subject(p, key),
				.claims = { CLAIM_WRONG(op->return_seq, play_text(p, "did not store it at %s",
				play_node_name(p, closest))) });
	}
}

static void need_second_put(struct play *p, int i, int node)
{
	const struct overlay *o = kad_overlay(p);
	lane_set after[KAD_MAX_KEYS];
	const struct op *first = first_put(p, o->key[i]), *op = kad_put(p, node, o->key[i]);
	kad_find_holders(p, after);
	if (lane_set_count(after[i]) < KAD_K && lane_set_count(o->members) >= KAD_K)
		FAIL_OPS(p, OPS(first, op), .rule = "replication: a value is stored at k nodes", .kind = FINDING_OTHER,
			.source = "Kademlia, section 2.3",
			.expected = play_text(p, "%d live nodes store key %d when put_ok is sent", KAD_K, o->key[i]),
			.seen = play_text(p, "%s, and the key is stored only at %s", say_answer(p, op), say_nodes(p, after[i])),
			.hint = "this is the key's second put, and some of its holders have crashed. Does a put run a new lookup "
				"and store at all k nodes, even if this node has put the key before, or it or another holds it?",
			.lesson_rule = RULE_REPLICATION, .subject = kad_key_subject(p, o->key[i]),
			.claims = { CLAIM(first->return_seq, "acknowledged its put"),
				CLAIM_WRONG(op->return_seq, kad_say_copies(p, after[i])) });
}

void kad_need_second_put(struct play *p)
{
	const struct overlay *o = kad_overlay(p);
	lane_set holders[KAD_MAX_KEYS];
	kad_find_holders(p, holders);
	need_second_put(p, 0, play_one(p, holders[0]));
	for (int i = 1; i < o->keys_n; i++) {
		int publisher = first_put(p, o->key[i])->node;
		if (lane_set_count(holders[i]) < KAD_K && (o->members & lane_bit(publisher))) {
			need_second_put(p, i, publisher);
			return;
		}
	}
}

/* The key is the farthest from the first one, so its lookups do not meet the holders that crashed earlier. */
void kad_need_quick_second_put(struct play *p)
{
	const struct overlay *o = kad_overlay(p);
	lane_set holders[KAD_MAX_KEYS];
	int key = o->key[0] ^ (KAD_IDS - 1), node = play_one(p, o->members);
	kad_put(p, node, key);
	kad_find_holders(p, holders);
	int i = kad_key_index(o, key);
	lane_set others = i < 0 ? 0 : holders[i] & ~lane_bit(node);
	if (!others || lane_set_count(o->members) <= 2 * KAD_K) {
		play_skip(p, NULL, "the cluster is too small");
		return;
	}
	kad_crash(p, kad_closest(p, others, key));
	need_second_put(p, i, node);
}

static const struct op *get(struct play *p, int node, int key)
{
	const struct op *op = play_ask(p, node, "{\"type\":\"get\",\"key\":%d}", key);
	if (op->status != OP_FAILED || op->code != NO_SUCH_KEY)
		play_need_answer(p, op);
	need_keys(p, op);
	kad_check_access(p, op);
	return op;
}

/* The nodes in `last` are asked last, because their get is easier. */
static void need_get(struct play *p, int key, lane_set holders, lane_set last, const char *remark)
{
	lane_set untried = kad_overlay(p)->members, tried = 0;
	const struct op *op = NULL;
	do {
		op = get(p, play_one(p, untried & ~last ? untried & ~last : untried), key);
		if (op->status == OP_OK)
			return;
		untried &= ~lane_bit(op->node);
		tried |= lane_bit(op->node);
	} while (untried && lane_set_count(tried) < KAD_GET_ATTEMPTS);
	FAIL_OPS(p, OPS(op), .rule = "get finds a stored value", .kind = FINDING_LIVENESS,
		.expected = play_text(p, "the value %lld for key %d, which is stored at %s",
			(long long)kad_value_of(p, key), key,
			say_nodes(p, holders)),
		.seen = play_text(p, "%s all replied with error %d", say_nodes(p, tried), NO_SUCH_KEY),
		.hint = play_text(p, "%sdoes get continue until it has the value, or the k closest live nodes have all replied "
			"without it?%s", remark, kad_value_of(p, key) == 0 ? " 0 is a value too" :
			kad_value_of(p, key) < 0 ? " A value can be negative" : ""),
		.lesson_rule = RULE_RETRIEVAL, .subject = kad_key_subject(p, key),
		.claims = { CLAIM(holders ? kad_overlay(p)->inspected[lane_first(holders)] : 0, "holds it"),
			CLAIM_WRONG(op->return_seq, "did not find it") });
}

static void get_everywhere(struct play *p, int key)
{
	for (lane_set nodes = kad_overlay(p)->members; nodes; nodes &= nodes - 1)
		get(p, lane_first(nodes), key);
}

void kad_get_everywhere(struct play *p)
{
	get_everywhere(p, kad_overlay(p)->key[0]);
}

static void need_not_stored(struct play *p, int key, const struct op *put)
{
	for (lane_set nodes = kad_overlay(p)->members; nodes; nodes &= nodes - 1) {
		const struct op *op = kad_ask(p, lane_first(nodes), "{\"type\":\"inspect\"}");
		const json_t *keys = json_get(play_json(p, op->answer), "keys");
		for (size_t i = 0; i < json_array_size(keys); i++) {
			int64_t listed = -1;
			json_whole(json_array_get(keys, i), &listed);
			if (listed == key)
				FAIL_OPS(p, OPS(put, op), .rule = "input validation: a rejected request has no effect",
					.expected = play_text(p, "no node stores key %d, whose only put got error 12", key),
					.seen = play_text(p, "%s lists it in inspect_ok", play_node_name(p, op->node)),
					.kind = FINDING_SAFETY, .hint = "does the put handler return after it has replied with the error?",
					.lesson_rule = RULE_MALFORMED, .subject = kad_key_subject(p, key),
					.claims = { CLAIM(put->return_seq, "rejected its put"), CLAIM_WRONG(op->return_seq, "stores it") });
		}
	}
}

/* The last lookup makes n1 send its ID, which kad_watch checks. */
void kad_need_rejections_harmless(struct play *p)
{
	enum { SETTLE_MS = 500 };
	if (!day_is_whole(p))
		return;
	int key = unused_key(p), id = kad_overlay(p)->id[0];
	need_rejected(p, 0, (const char *const[]){ play_text(p, "{\"type\":\"join\",\"id\":%d,\"via\":7}", id ^ 1),
		play_text(p, "{\"type\":\"put\",\"key\":%d,\"value\":\"five\"}", key), NULL });
	const struct op *put = history_at(play_history(p), history_count(play_history(p)) - 1);
	play_for(p, SETTLE_MS);
	need_not_stored(p, key, put);
	kad_ask(p, 1, play_text(p, "{\"type\":\"lookup\",\"target\":%d}", id));
}

void kad_need_get_after_miss(struct play *p)
{
	const struct overlay *o = kad_overlay(p);
	lane_set holders[KAD_MAX_KEYS];
	int key = unused_key(p);
	get_everywhere(p, key);
	kad_put(p, play_one(p, o->members), key);
	kad_find_holders(p, holders);
	lane_set copies = holders[kad_key_index(o, key)];
	need_get(p, key, copies, copies, "these nodes were also asked for the key before its put. Does a node remember "
		"that a key was missing? Otherwise: ");
}

void kad_need_distant_get(struct play *p, int key)
{
	const struct overlay *o = kad_overlay(p);
	lane_set holders[KAD_MAX_KEYS];
	kad_put(p, kad_closest(p, o->members, key), key);
	kad_find_holders(p, holders);
	lane_set copies = holders[kad_key_index(o, key)], near = copies;
	for (lane_set nodes = o->members; nodes; nodes &= nodes - 1)
		if (o->table[lane_first(nodes)].kept & copies)
			near |= lane_bit(lane_first(nodes));
	need_get(p, key, copies, near, lane_set_count(o->members & ~near) < KAD_GET_ATTEMPTS ? "" :
		"these nodes have no holder among their contacts. Does a reply to find_value name closer nodes? Otherwise: ");
}

bool kad_is_found_through(struct play *p, int key, lane_set readers)
{
	for (; readers; readers &= readers - 1)
		if (get(p, lane_first(readers), key)->status == OP_OK)
			return true;
	return false;
}

void kad_need_gets(struct play *p)
{
	const struct overlay *o = kad_overlay(p);
	lane_set holders[KAD_MAX_KEYS];
	kad_find_holders(p, holders);
	for (int i = 0; i < o->keys_n; i++)
		need_get(p, o->key[i], holders[i], holders[i], "");
	int node = play_one(p, o->members);
	get(p, node, unused_key(p));
}
