/* kademlia_lookup.c - checks lookups against their find_node messages and against the true membership. */
#include <math.h>

#include "costs.h"
#include "kademlia_overlay.h"
#include "scene.h"

enum { ACCURATE_PERCENT = 75, QUERIES_PER_BIT = 3, TIMEOUT_MS = 250 /* with a margin */ };

/* What the initiator did and learned during one lookup. */
struct transcript {
	int target, queries, hops;
	lane_set asked, replied;
	uint64_t asked_at[NODES_MAX]; /* the latest query to the node */
	uint64_t replied_at[NODES_MAX]; /* the arrival of the node's reply */
	uint64_t told_at[NODES_MAX]; /* the arrival of the first reply that named the node; 0: none did */
	int depth[NODES_MAX];        /* 1 for a contact of the initiator, 2 for a contact of those, and so on */
};

/* Whether the event is one of this lookup's queries. The node may be running other lookups as well. */
static bool is_query(struct play *p, const struct op *op, const struct event *e, int target)
{
	return e->kind == EVENT_SEND && e->src == op->node && lane_is_node(play_lanes(p), e->dst) &&
		event_is(p, e, "find_node") && field_int_or(e->text, "target", -1) == target;
}

static bool answers_query(struct play *p, const struct op *op, const struct event *reply, int target)
{
	bool is_linked = trace_request(play_trace(p), reply) != NULL; /* otherwise it answers a query without a msg_id */
	for (uint64_t seq = reply->seq; seq > op->call_seq; seq--) {
		const struct event *e = trace_at(play_trace(p), seq);
		if (e->dst == reply->src && is_query(p, op, e, target) &&
			(is_linked ? trace_answers(play_trace(p), reply, e) : !trace_is_request(play_trace(p), e)))
			return true;
	}
	return false;
}

static void read_reply(struct play *p, struct transcript *t, const struct event *reply, uint64_t arrival)
{
	json_t *contacts = json_get(play_json(p, reply->text), "contacts");
	if (!json_is_object(contacts) || json_object_size(contacts) > KAD_K)
		FAIL(p, .rule = "find_node_ok lists at most k contacts", .source = "Kademlia, section 2.3",
			.expected = play_text(p, "\"contacts\": an object with up to %d names and their IDs", KAD_K),
			.kind = FINDING_OTHER, .seen = play_text(p, "%s: %s", say_event(p, reply->seq), play_quote(p, reply->text)),
			.hint = "sort your contacts by their distance from the target, and return the first k",
			.nodes = lane_bit(reply->src), .evidence = { reply->seq },
			.lesson_rule = RULE_CLOSEST_CONTACTS,
			.subject = SUBJECT("target", play_text(p, "%d", t->target), 0),
			.claims = { CLAIM_WRONG(reply->seq, "sent malformed contacts") });
	if (t->replied & lane_bit(reply->src)) /* `rpc` drops the reply to a duplicated query, which may name other nodes */
		return;
	t->replied |= lane_bit(reply->src);
	t->replied_at[reply->src] = arrival;
	for (void *at = json_object_iter(contacts); at; at = json_object_iter_next(contacts, at)) {
		int node = lane_find(play_lanes(p), slice_of(json_object_iter_key(at)));
		if (!lane_is_node(play_lanes(p), node) || t->told_at[node])
			continue;
		t->told_at[node] = arrival;
		if (!t->depth[node])
			t->depth[node] = t->depth[reply->src] + 1;
	}
}

/* Reads the events from the request up to `end`. */
static struct transcript read_transcript(struct play *p, const struct op *op, uint64_t end)
{
	const char *field = op_is(op, "put") ? "key" : "target";
	struct transcript t = { .target = (int)json_get_int(play_json(p, op->request), field, 0) };
	for (uint64_t seq = op->call_seq; seq < end; seq++) {
		const struct event *e = trace_at(play_trace(p), seq);
		const struct event *reply = e->kind == EVENT_RECV && e->dst == op->node ?
			trace_message(play_trace(p), e->msg) : NULL;
		if (is_query(p, op, e, t.target)) {
			t.queries++;
			t.asked |= lane_bit(e->dst);
			t.asked_at[e->dst] = seq;
			t.depth[e->dst] += !t.depth[e->dst];
			t.hops = t.depth[e->dst] > t.hops ? t.depth[e->dst] : t.hops;
		} else if (reply && event_is(p, reply, "find_node_ok") && answers_query(p, op, reply, t.target)) {
			read_reply(p, &t, reply, seq);
		}
	}
	return t;
}

lane_set kad_read_result(struct play *p, const struct op *op, int target, int *farthest)
{
	const struct overlay *o = kad_overlay(p);
	const json_t *names = json_get(play_json(p, op->answer), "nodes");
	size_t n = json_array_size(names);
	lane_set result = 0;
	*farthest = -1;
	for (size_t i = 0; i < n; i++) {
		int node = lane_find(play_lanes(p), slice_of(json_string_value(json_array_get(names, i))));
		if (!lane_is_node(play_lanes(p), node) || !(o->ever_joined & lane_bit(node)))
			break;
		if ((o->id[node] ^ target) <= *farthest)
			FAIL_OPS(p, OPS(op), .rule = "XOR metric: a lookup lists the closest node first", .kind = FINDING_OTHER,
				.source = "Kademlia, section 2.1",
				.expected = play_text(p, "distinct nodes in order of their XOR distance from %d", target),
				.seen = play_text(p, "%s; %s is at distance %d, but follows a node at distance %d", say_answer(p, op),
					kad_say_node(p, node), o->id[node] ^ target, *farthest),
				.hint = "do you sort by `id ^ target`? The distance is not the difference, "
					"and not the distance from this node",
				.lesson_rule = RULE_SORTED_RESULT, .subject = kad_node_subject(p, node),
				.claims = { CLAIM_WRONG(op->return_seq, "listed it out of order") });
		*farthest = o->id[node] ^ target;
		result |= lane_bit(node);
	}
	if (n == 0 || n > KAD_K || (size_t)lane_set_count(result) != n)
		FAIL_OPS(p, OPS(op), .rule = "a lookup returns up to k nodes", .kind = FINDING_OTHER,
			.expected = play_text(p, "the names of 1 to %d nodes that have joined", KAD_K), .seen = say_answer(p, op),
			.hint = "return names, not IDs. The node that runs the lookup is a candidate too",
			.lesson_rule = RULE_SORTED_RESULT);
	return result;
}

static void need_replies(struct play *p, const struct op *op, const struct transcript *t, lane_set result)
{
	lane_set silent = result & ~t->replied & ~lane_bit(op->node);
	if (!silent)
		return;
	int node = lane_first(silent);
	FAIL_OPS(p, OPS(op), .rule = "Live result: every returned node has replied", .source = "Kademlia, section 2.3",
		.kind = FINDING_OTHER, .expected = play_text(p,
			"%s sends find_node with target %d to each node that it returns, and gets find_node_ok",
			play_node_name(p, op->node), t->target),
		.seen = play_text(p, "%s, but %s %s", say_answer(p, op), play_node_name(p, node),
			t->asked & lane_bit(node) ? "had not replied" : "got no such query from it"),
		.hint = play_is_up(p, node) && (kad_overlay(p)->crashed & t->asked & lane_bit(node)) ?
			"this node has restarted. Is an error or a timeout from it taken for a reply? Otherwise, does the lookup "
			"go on until the k closest candidates have all replied?" : play_is_up(p, node) ?
			"when does your lookup end? It must go on until the k closest candidates have all replied" :
			"this node has crashed. Does a candidate that times out leave the result, "
			"even if later replies name it again?",
		.lesson_rule = RULE_LIVE_RESULT, .subject = kad_node_subject(p, node),
		.claims = { CLAIM(t->told_at[node], "was told of it"), CLAIM(t->asked_at[node], "queried it"),
			CLAIM_WRONG(op->return_seq, "returned it without its reply") });
}

/* False if a node crashed or joined meanwhile, or another lookup of this target may be mixed into the transcript. */
static bool is_undisturbed(struct play *p, const struct op *op, const struct transcript *t)
{
	if (kad_overlay(p)->changed > op->call_seq)
		return false;
	if (!play_test(p)->storms)
		return true;
	for (uint64_t seq = op->call_seq; seq > 0; seq--) {
		const struct event *e = trace_at(play_trace(p), seq);
		if (e->t_ns < op->call_ns - TIMEOUT_MS * NS_PER_MS)
			break;
		if (is_query(p, op, e, t->target))
			return false;
	}
	return t->queries == lane_set_count(t->asked);
}

/* A node may remember a timeout (Kademlia, section 4.1), and so pass over one that has crashed and returned. That holds
 * even if it has replied, since a request to its earlier incarnation can time out during this lookup. */
static lane_set live_candidates(struct play *p, const struct op *op, const struct transcript *t)
{
	const struct overlay *o = kad_overlay(p);
	lane_set known = lane_bit(op->node);
	for (int node = 0; node < play_nodes(p); node++) /* a node with threads may not have read the latest reply yet */
		if (t->told_at[node] && (play_steps_are_exact(p) ||
			trace_at(play_trace(p), t->told_at[node])->t_ns + NS_PER_MS < op->return_ns))
			known |= lane_bit(node);
	return known & o->members & (~o->crashed | lane_bit(op->node));
}

/* The first message that could be a store. The lookup may have ended there, and need not heed later replies. */
static uint64_t first_store(struct play *p, const struct op *put)
{
	for (uint64_t seq = put->call_seq; seq < put->return_seq; seq++) {
		const struct event *e = trace_at(play_trace(p), seq);
		if (e->kind == EVENT_SEND && e->src == put->node && !event_is(p, e, "find_node") && !event_is(p, e, "ping") &&
			!message_is_empty(p, e))
			return seq;
	}
	return put->return_seq;
}

int kad_skipped_candidate(struct play *p, const struct op *put, lane_set holders)
{
	const struct overlay *o = kad_overlay(p);
	struct transcript t = read_transcript(p, put, first_store(p, put));
	lane_set skipped = (live_candidates(p, put, &t) | (t.replied & o->members & ~o->crashed)) & ~holders;
	if (!skipped || !is_undisturbed(p, put, &t))
		return -1;
	int node = kad_closest(p, skipped, t.target);
	if (kad_count_closer(p, holders, node, t.target) >= KAD_K)
		return -1;
	return play_supports(p, EXACT_STEPS, "the check that a put uses its closest candidates (rule 16)") ? node : -1;
}

/* The node's place by distance among all that the lookup knew of, dead or alive. The closest has rank 1. */
static int rank_of(struct play *p, const struct op *op, const struct transcript *t, int node)
{
	lane_set known = t->asked | lane_bit(op->node);
	for (int other = 0; other < play_nodes(p); other++)
		known |= t->told_at[other] ? lane_bit(other) : 0;
	return 1 + kad_count_closer(p, known, node, t->target);
}

static const char *say_omission(struct play *p, const struct op *op, const struct transcript *t, int node)
{
	if (node == op->node)
		return play_text(p, "although it is itself candidate %d by distance", rank_of(p, op, t, node));
	const char *fate = !t->asked_at[node] ? "never queried" : t->replied_at[node] ? "had a reply from" :
		"did not wait for";
	return play_text(p, "and %s %s, its candidate %d by distance, which %s had named", fate, play_node_name(p, node),
		rank_of(p, op, t, node), play_node_name(p, trace_at(play_trace(p), t->told_at[node])->src));
}

static const char *why_omitted(struct play *p, const struct op *op, const struct transcript *t, int node)
{
	lane_set dead = t->asked & ~t->replied & kad_overlay(p)->crashed;
	if (node == op->node)
		return "is the node that runs the lookup a candidate too?";
	if (t->replied_at[node])
		return "what did the lookup do with this node's reply? Does a candidate that has replied stay in the result? "
			"Does each lookup have its own state?";
	if (dead)
		return play_text(p, "%s had crashed, and did not reply. Does the lookup continue with the next candidate after "
			"a timeout?%s", say_nodes(p, dead), rank_of(p, op, t, node) > KAD_K ?
			" Does it keep the candidates beyond the k closest for that?" : "");
	return t->asked_at[node] ? "does the lookup go on until the k closest candidates have all replied?" :
		"why did the lookup not query this contact? Does every contact in a reply become a candidate? Does the lookup "
		"go on until the k closest candidates have all replied?";
}

static void need_no_closer_candidate(struct play *p, const struct op *op, const struct transcript *t, lane_set result,
	int farthest)
{
	const struct overlay *o = kad_overlay(p);
	lane_set omitted = live_candidates(p, op, t) & ~result;
	int node = omitted ? kad_closest(p, omitted, t->target) : -1;
	if (node < 0 || (lane_set_count(result) == KAD_K && (o->id[node] ^ t->target) > farthest) ||
		!play_supports(p, EXACT_TIME, "the check for closer candidates"))
		return;
	FAIL_OPS(p, OPS(op), .rule = "iterative lookup: it returns the k closest live candidates", .kind = FINDING_OTHER,
		.source = "Kademlia, section 2.3",
		.expected = play_text(p, "the result for target %d includes %s, which is alive", t->target,
			kad_say_node(p, node)),
		.seen = play_text(p, "%s, %s", say_answer(p, op), say_omission(p, op, t, node)),
		.hint = why_omitted(p, op, t, node),
		.evidence = { node == op->node ? 0 : t->told_at[node] },
		.lesson_rule = RULE_CLOSEST_CANDIDATES, .subject = kad_node_subject(p, node),
		.claims = { CLAIM(node == op->node ? 0 : t->told_at[node], "was told of it"),
			CLAIM(t->asked_at[node], "queried it"), CLAIM(t->replied_at[node], "got its reply"),
			CLAIM_LACKS(op->return_seq, "left it out") });
}

struct lookup_summary kad_check_lookup(struct play *p, const struct op *op)
{
	struct transcript t = read_transcript(p, op, op->return_seq);
	int farthest;
	lane_set result = kad_read_result(p, op, t.target, &farthest);
	if (is_undisturbed(p, op, &t))
		need_no_closer_candidate(p, op, &t, result, farthest);
	need_replies(p, op, &t, result);
	for (lane_set heard = result & t.replied & ~lane_bit(op->node); heard; heard &= heard - 1)
		kad_note_heard(p, op->node, lane_first(heard), t.replied_at[lane_first(heard)]);
	return (struct lookup_summary){ kad_closest(p, result, t.target), t.queries, t.hops };
}

void kad_need_lookups(struct play *p, int count)
{
	const struct overlay *o = kad_overlay(p);
	const struct op *miss = NULL;
	int accurate = 0, queries = 0, hops = 0, missed_node = 0;
	double bits = ceil(log2(play_nodes(p)));
	uint64_t excess_hops = 0, excess_queries = 0; /* the lookups that used up the budgets of all */
	for (int i = 0; i < count; i++) {
		int target = kad_draw_key(p, play_rng(p)), closest = kad_closest(p, o->members, target);
		int node = play_one(p, o->members);
		const struct op *op = kad_ask(p, node, play_text(p, "{\"type\":\"lookup\",\"target\":%d}", target));
		struct lookup_summary s = kad_check_lookup(p, op);
		accurate += s.first == closest;
		queries += s.queries;
		hops += s.hops;
		if (!excess_hops && hops > bits * count)
			excess_hops = op->return_seq;
		if (!excess_queries && queries > QUERIES_PER_BIT * bits * count)
			excess_queries = op->return_seq;
		if (s.first != closest && !miss) {
			miss = op;
			missed_node = closest;
		}
	}
	play_measure(p, "lookups that found the closest node", 100.0 * accurate / count, "%",
		play_text(p, ">= %d %%", ACCURATE_PERCENT));
	if (miss && 100 * accurate < ACCURATE_PERCENT * count)
		FAIL_OPS(p, OPS(miss), .rule = "lookups find the closest node", .kind = FINDING_LIVENESS,
			.expected = play_text(p, "at least %d%% of lookups return the closest live node", ACCURATE_PERCENT),
			.seen = play_text(p, "%d of %d did. For example, %s, and missed %s", accurate, count, say_answer(p, miss),
				kad_say_node(p, missed_node)),
			.hint = "which nodes have the missed node in their tables? A node that joins must look up its own ID, and "
				"then refresh its farther buckets",
			.lesson_rule = RULE_ACCURACY, .subject = kad_node_subject(p, missed_node),
			.claims = { CLAIM_LACKS(miss->return_seq, "missed it") });
	need_within_limit(p, excess_hops, "average hops per lookup", (double)hops / count, bits, "",
		"does find_node return the contacts closest to the target, and does a joining node fill its far buckets?");
	need_within_limit(p, excess_queries, "average queries per lookup", (double)queries / count,
		QUERIES_PER_BIT * bits, "",
		"does the lookup query only candidates among the k closest, and each of them only once?");
}
