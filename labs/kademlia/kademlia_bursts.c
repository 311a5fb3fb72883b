/* kademlia_bursts.c - many requests at one node at once, and many keys on the same few nodes. */
#include "kademlia_overlay.h"
#include "scene.h"

enum { WAVE = 40, GETS_PER_WAVE = 8, REQUEST_MS = 5000, LATE_REPLIES_MS = 500 };

/* A node may serve one request at a time, so each gets the time of all. */
static const struct op *send_request(struct play *p, int node, const char *body)
{
	return play_send_body(p, -1, node, slice_of(body), (int64_t)WAVE * REQUEST_MS / 10);
}

static void need_reply(struct play *p, const struct op *op, int concurrent)
{
	play_wait(p, op);
	if (op->status == OP_FAILED && op->code == ERROR_NO_KEY && op_is(op, "get"))
		return;
	if (op->status != OP_OK)
		FAIL_OPS(p, OPS(op), .rule = "every request gets its result", .kind = FINDING_LIVENESS,
			.expected = play_text(p, "a result for each of %d concurrent requests", concurrent),
			.seen = say_answer(p, op),
			.hint = "what became of this request among the concurrent ones? Does each request have its own state? Is "
				"there a limit on the lookups or calls in progress, or on the keys that a node stores?",
				.lesson_rule = RULE_REPLIES);
	need_keys(p, op);
}

void kad_need_concurrent_lookups(struct play *p, int count)
{
	const struct op *ops[WAVE];
	int node = play_one(p, kad_overlay(p)->members), first = (int)rng_below(play_rng(p), KAD_IDS);
	assert(count <= WAVE);
	for (int round = 0; round < 2; round++) {
		play_for(p, LATE_REPLIES_MS);
		for (int i = 0; i < count; i++)
			ops[i] = send_request(p, node,
				play_text(p, "{\"type\":\"lookup\",\"target\":%d}", (first + i * (KAD_IDS / count)) % KAD_IDS));
		for (int i = 0; i < count; i++) {
			need_reply(p, ops[i], count);
			kad_check_lookup(p, ops[i]);
		}
	}
}

/* Puts the new keys at these distances from the first key. */
static void put_wave(struct play *p, int node, int from, int to)
{
	const struct overlay *o = kad_overlay(p);
	const struct op *ops[WAVE + GETS_PER_WAVE];
	int count = 0;
	for (int distance = from; distance < to; distance++) {
		int key = o->key[0] ^ distance;
		ops[count++] = send_request(p, node,
			play_text(p, "{\"type\":\"put\",\"key\":%d,\"value\":%lld}", key, (long long)kad_value_of(p, key)));
	}
	for (int i = 0; i < GETS_PER_WAVE; i++)
		ops[count++] = send_request(p, node,
			play_text(p, "{\"type\":\"get\",\"key\":%d}", o->key[rng_below(play_rng(p), (uint64_t)o->keys_n)]));
	for (int i = 0; i < count; i++) {
		need_reply(p, ops[i], count);
		kad_check_access(p, ops[i]);
	}
	play_for(p, LATE_REPLIES_MS); /* also keeps the node well below the limit on messages per second */
}

void kad_need_bulk_puts(struct play *p, int count)
{
	struct overlay *o = kad_overlay(p);
	lane_set holders[KAD_MAX_KEYS];
	int node = play_one(p, o->members), first = o->keys_n;
	if (lane_set_count(o->members) < KAD_K) {
		play_skip(p, NULL, "the cluster is too small");
		return;
	}
	o->bulk_keys = count;
	for (int done = 0; done < count; done += WAVE)
		put_wave(p, node, 1 + done, 1 + (done + WAVE < count ? done + WAVE : count));
	kad_find_holders(p, holders);
	for (int i = first; i < o->keys_n; i++)
		if (lane_set_count(holders[i]) < KAD_K)
			FAIL(p, .rule = "replication: a value is stored at k nodes", .source = "Kademlia, section 2.3",
				.expected = play_text(p, "%d nodes store key %d, one of %d that %s has put", KAD_K, o->key[i], count,
					play_node_name(p, node)), .kind = FINDING_OTHER,
				.seen = play_text(p, "it is stored only at %s", say_nodes(p, holders[i])), .nodes = lane_bit(node),
				.hint = "the puts ran concurrently. Does each have its own state? Is there a limit on the calls in "
					"progress, or on the keys that a node stores?",
				.lesson_rule = RULE_REPLICATION, .subject = kad_key_subject(p, o->key[i]),
				.claims = { CLAIM_NEVER(node, kad_say_copies(p, holders[i])) });
}
