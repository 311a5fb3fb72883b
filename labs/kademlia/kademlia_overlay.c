/* kademlia_overlay.c - node IDs and routing tables. */
#include "kademlia_overlay.h"

#include "live_check.h"
#include "scene.h"

enum { LARGE_NETWORK = 14 };

static bool is_taken(const struct overlay *o, int count, int id)
{
	for (int i = 0; i < count; i++)
		if (o->id[i] == id)
			return true;
	return false;
}

/* n1 has the ID 0, which a careless node mistakes for "no ID". In a large network, n2 has the greatest ID, and n4
 * differs from n3 in the last bit. */
struct overlay *kad_overlay(struct play *p)
{
	struct overlay *o = play_data(p);
	if (o)
		return o;
	o = arena_zero(play_arena(p), sizeof *o);
	o->table = arena_zero(play_arena(p), (size_t)play_nodes(p) * sizeof *o->table);
	for (int i = 1; i < play_nodes(p); i++) {
		if (play_nodes(p) >= LARGE_NETWORK)
			o->id[i] = i == 1 ? KAD_IDS - 1 : i == 3 ? o->id[2] ^ 1 : 0;
		while (is_taken(o, i, o->id[i]))
			o->id[i] = (int)rng_below(play_rng(p), KAD_IDS);
	}
	play_set_data(p, o);
	return o;
}

int kad_closest(struct play *p, lane_set nodes, int target)
{
	const int *id = kad_overlay(p)->id;
	int best = lane_first(nodes);
	for (int node = best; node < play_nodes(p); node++)
		if ((nodes & lane_bit(node)) && (id[node] ^ target) < (id[best] ^ target))
			best = node;
	return best;
}

int kad_count_closer(struct play *p, lane_set nodes, int than, int target)
{
	const int *id = kad_overlay(p)->id;
	int closer = 0;
	for (; nodes; nodes &= nodes - 1)
		closer += (id[lane_first(nodes)] ^ target) < (id[than] ^ target);
	return closer;
}

int kad_draw_key(struct play *p, struct rng *rng)
{
	int key = (int)rng_below(rng, KAD_IDS);
	switch (rng_below(rng, 16)) {
	case 0: return 0;
	case 1: return KAD_IDS - 1;
	case 2: return kad_overlay(p)->id[key % play_nodes(p)];
	default: return key;
	}
}

const char *kad_say_node(struct play *p, int node)
{
	return play_text(p, "%s (ID %d)", play_node_name(p, node), kad_overlay(p)->id[node]);
}

struct finding_subject kad_node_subject(struct play *p, int node)
{
	return (struct finding_subject)SUBJECT("node", play_node_name(p, node), 0);
}

const char *kad_say_copies(struct play *p, lane_set holders)
{
	return play_text(p, "left %d cop%s", lane_set_count(holders), lane_set_count(holders) == 1 ? "y" : "ies");
}

const struct op *kad_ask(struct play *p, int node, const char *body)
{
	const struct op *op = play_ask(p, node, "%s", body);
	if (!op->answer.n)
		FAIL_OPS(p, OPS(op), .rule = play_text(p, "a node answers %s", op->f), .kind = FINDING_LIVENESS,
			.expected = "a reply within 5 s", .seen = say_answer(p, op),
			.hint = "what is this request still waiting for? A lookup must go on after a timeout, and end when the k "
				"closest live candidates have replied, even if there are fewer than k", .lesson_rule = RULE_REPLIES);
	play_need_answer(p, op);
	need_keys(p, op);
	return op;
}

int kad_bucket_of(int distance)
{
	int bucket = 0;
	while (distance >>= 1)
		bucket++;
	return bucket;
}

lane_set kad_check_table(struct play *p, const struct op *inspect)
{
	const struct overlay *o = kad_overlay(p);
	json_t *contacts = json_get(play_json(p, inspect->answer), "contacts");
	lane_set bucket[KAD_BITS] = { 0 }, all = 0;
	for (void *at = json_object_iter(contacts); at; at = json_object_iter_next(contacts, at)) {
		const char *name = json_object_iter_key(at);
		int node = lane_find(play_lanes(p), slice_of(name));
		if (!lane_is_node(play_lanes(p), node) || node == inspect->node || !(o->ever_joined & lane_bit(node)) ||
			json_get_int(contacts, name, -1) != o->id[node])
			FAIL_OPS(p, OPS(inspect), .rule = "a routing table holds other nodes with their IDs", .kind = FINDING_OTHER,
				.expected = "each contact is another node that has joined, with the ID from its join request",
				.seen = play_text(p, "%s lists %s with the ID %lld%s", play_node_name(p, inspect->node),
					play_quote(p, slice_of(name)), (long long)json_get_int(contacts, name, -1),
					node == inspect->node ? ", which is itself" :
					!lane_is_node(play_lanes(p), node) || !(o->ever_joined & lane_bit(node)) ?
					", but no such node has joined" : play_text(p, ", but it joined with %d", o->id[node])),
				.hint = "where did this entry come from? Add the sender of each message from another node, "
					"with its `id`",
				.lesson_rule = RULE_VALID_CONTACTS, .subject = SUBJECT("contact", play_quote(p, slice_of(name)), 0),
				.claims = { CLAIM_WRONG(inspect->return_seq, "listed it wrongly") });
		bucket[kad_bucket_of(o->id[node] ^ o->id[inspect->node])] |= lane_bit(node);
		all |= lane_bit(node);
	}
	for (int i = 0; i < KAD_BITS; i++)
		if (lane_set_count(bucket[i]) > KAD_K)
			FAIL_OPS(p, OPS(inspect), .rule = "k-buckets: at most k contacts for each range of distances",
				.kind = FINDING_OTHER, .source = "Kademlia, section 2.2",
				.expected = play_text(p, "at most %d contacts at an XOR distance from %d to %d (bucket %d)",
					KAD_K, 1 << i,
					(2 << i) - 1, i),
				.seen = play_text(p, "%s has %d there: %s", kad_say_node(p, inspect->node), lane_set_count(bucket[i]),
					say_nodes(p, bucket[i])),
				.hint = "what happens to a new contact when its bucket is full? Is the bucket chosen by the highest "
					"bit of the XOR distance?",
				.lesson_rule = RULE_BUCKET_SIZE, .subject = SUBJECT("bucket", play_text(p, "%d", i), 0),
				.claims = { CLAIM_WRONG(inspect->return_seq, play_text(p, "has %d contacts in it",
				lane_set_count(bucket[i]))) });
	if (!play_is_live(p)) /* that needs the lesson's bound on delays */
		kad_track_table(p, inspect, all);
	return all;
}

void kad_crash(struct play *p, int node)
{
	play_kill(p, node);
	if (!play_is_up(p, node) || !play_is_partial(p))
		kad_overlay(p)->members &= ~lane_bit(node);
}
