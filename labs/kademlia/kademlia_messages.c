/* kademlia_messages.c - checks every find_node exchange, and what routing tables must hold because of earlier ones.
 *
 * A live node always replies in time, so a table never loses a contact that has never crashed. Each `inspect` therefore
 * gives a lower bound on that table for the rest of the node's incarnation. */
#include "canon.h"
#include "kademlia_overlay.h"
#include "scene.h"
#include "suspects.h"

enum { LEARN_MS = 500 };

static bool is_id_of(struct play *p, struct slice value, int node)
{
	int64_t id;
	return slice_int(value, &id) && id == kad_overlay(p)->id[node];
}

/* --- replies to find_node --- */

/* The reply is wrong about `node`, in the way that the claim says. */
[[noreturn]]
static void fail_reply(struct play *p, const struct event *reply, int lesson_rule, int node, const char *says,
	const char *rule, const char *expected, const char *hint)
{
	(play_fail)(p, &(struct finding){
		.rule = rule, .kind = FINDING_OTHER, .source = "Kademlia, section 2.3", .expected = expected, .hint = hint,
		.seen = play_text(p, "%s: %s", say_event(p, reply->seq), play_quote(p, reply->text)),
		.nodes = lane_bit(reply->src), .t_ns = reply->t_ns, .evidence = { reply->cause, reply->seq },
		.lesson_rule = lesson_rule, .subject = kad_node_subject(p, node),
		.claims = { CLAIM_WRONG(reply->seq, says) } });
}
#define fail_reply(p, ...) fail_reply(CHECK_HERE(p), __VA_ARGS__)

static lane_set read_contacts(struct play *p, const struct event *reply)
{
	struct slice contacts = json_member(reply->text, "contacts"), key, value;
	lane_set named = 0;
	for (size_t at = 0; contacts.n && *contacts.s == '{' && json_member_next(contacts, &at, &key, &value);) {
		char room[32];
		int node = lane_find(play_lanes(p), json_key(key, room, sizeof room));
		if (!lane_is_node(play_lanes(p), node) || !is_id_of(p, value, node))
			fail_reply(p, reply, RULE_CLOSEST_CONTACTS, reply->src, "listed a wrong contact",
				"find_node_ok lists nodes with their IDs",
				"each contact has the ID from its join request",
				"where did this entry come from? Is each contact stored with the `id` that it sent itself?");
		named |= lane_bit(node);
	}
	return named;
}

/* The target of the request that the node was handling; -1 if the reply is not to that one. */
static int target_of(struct play *p, const struct event *reply)
{
	const struct event *cause = reply->cause ? trace_at(play_trace(p), reply->cause) : NULL;
	const struct event *query = cause && cause->kind == EVENT_RECV ? trace_message(play_trace(p), cause->msg) : NULL;
	int64_t target;
	if (!query || !trace_answers(play_trace(p), reply, query) ||
		!have_int_field(p, query, "target", &target, "the check that a reply has the closest contacts"))
		return -1;
	return target >= 0 && target < KAD_IDS ? (int)target : -1;
}

/* The latest ping since the node's last `inspect` that it has sent to a node that was down; otherwise 0. */
static uint64_t failed_ping(struct play *p, int node)
{
	const struct trace *t = play_trace(p);
	for (uint64_t seq = trace_count(t); seq > kad_overlay(p)->table[node].inspect->call_seq; seq--) {
		const struct event *e = trace_at(t, seq);
		const struct event *end = e->kind == EVENT_SEND && e->src == node && event_is(p, e, "ping") ?
			message_end(p, seq) : NULL;
		if (end && end->kind == EVENT_DROP)
			return seq;
	}
	return 0;
}

static const char *omission_hint(struct play *p, int node, int omitted)
{
	static const char usual[] = "does the reply take k contacts from all buckets, "
		"by their XOR distance from the target?";
	uint64_t ping = failed_ping(p, node);
	if (!ping)
		return play_text(p, "%s Can a live contact drop out of the table?", usual);
	return play_text(p, "%s, and got no reply. Has that timeout evicted the live %s? It may remove only the "
		"pinged node, even if the bucket has changed meanwhile. Otherwise: %s", say_event(p, ping),
		play_node_name(p, omitted), usual);
}

static void need_closest_contacts(struct play *p, const struct event *reply, lane_set named)
{
	const struct overlay *o = kad_overlay(p);
	lane_set omitted = o->table[reply->src].kept & ~o->crashed & ~named & ~lane_bit(reply->dst);
	const struct event *query = omitted ? trace_request(play_trace(p), reply) : NULL;
	if (query && !play_steps_are_exact(p) && query->seq < o->table[reply->src].inspect->return_seq)
		return; /* a thread may have built this reply before the table had that contact */
	int target = omitted ? target_of(p, reply) : -1;
	if (target < 0)
		return;
	int node = kad_closest(p, omitted, target);
	/* The node that asks may be left out after the k closest have been chosen. */
	if (kad_count_closer(p, named | lane_bit(reply->dst), node, target) < KAD_K &&
		play_supports(p, EXACT_TIME, "the check that a reply has the closest contacts"))
		fail_reply(p, reply, RULE_CLOSEST_CONTACTS, node, "left it out", "find_node_ok lists the k closest contacts",
			play_text(p, "the reply for target %d includes %s, at distance %d. It has never crashed, and was in the "
				"table of %s at %s", target, kad_say_node(p, node), o->id[node] ^ target, play_node_name(p, reply->src),
				say_time(p, o->table[reply->src].inspect->return_ns)),
			omission_hint(p, reply->src, node));
}

static void check_reply(struct play *p, const struct event *reply)
{
	lane_set named = read_contacts(p, reply);
	bool is_restarted = kad_overlay(p)->crashed & ~kad_overlay(p)->members & lane_bit(reply->src);
	if (!is_id_of(p, json_member(reply->text, "id"), reply->src) &&
		suspect_malformed(p, lane_bit(reply->src), 1, reply->seq))
		fail_reply(p, reply, RULE_MALFORMED, reply->src, "replied with another ID",
			"input validation: a rejected request has no effect",
			play_text(p, "the `id` of %s", kad_say_node(p, reply->src)),
			"this node has received malformed requests. Does `join` check all fields before it stores the ID?");
	if (!is_id_of(p, json_member(reply->text, "id"), reply->src))
		fail_reply(p, reply, is_restarted ? RULE_NO_SERVICE_WITHOUT_ID : RULE_CLOSEST_CONTACTS, reply->src,
			"replied without its ID", "find_node_ok carries its sender's ID",
			play_text(p, "the `id` of %s", kad_say_node(p, reply->src)),
			"the receiver records this `id`. Is it the node's own? What does the node reply before it has an ID?");
	/* This only wastes an entry, so it should not cost every test. */
	if ((named & lane_bit(reply->dst)) && kad_overlay(p)->forbids_naming_asker)
		fail_reply(p, reply, RULE_CLOSEST_CONTACTS, reply->dst, "listed the node that asked",
			"find_node_ok leaves out the node that asks",
			play_text(p, "contacts other than %s", play_node_name(p, reply->dst)),
			"the node that asks would take the place of a useful contact. "
			"Do you remove it before you take the first k?");
	if (strcmp(play_test(p)->part->id, "table") != 0) /* that part's own checks explain a lost contact better */
		need_closest_contacts(p, reply, named);
}

/* --- what a node has learned --- */

void kad_note_heard(struct play *p, int node, int from, uint64_t seq)
{
	uint64_t *heard = &kad_overlay(p)->table[node].heard[from];
	*heard = *heard ? *heard : seq;
}

/* Other types of message have the learner's own format, and could name any node. */
static void on_arrival(struct play *p, const struct event *e)
{
	struct overlay *o = kad_overlay(p);
	const struct event *sent = trace_message(play_trace(p), e->msg);
	bool is_query = event_is(p, sent, "find_node");
	if (is_query && (o->ever_joined & lane_bit(e->dst)) && e->src != e->dst)
		kad_note_heard(p, e->dst, e->src, e->seq);
	if (!(o->members & lane_bit(e->dst)))
		o->table[e->dst].named |= lane_bit(e->src) |
			(event_is(p, sent, "find_node_ok") ? read_contacts(p, sent) :
				is_query || message_is_empty(p, sent) ? 0 : scene_all(p));
}

/* After its join, a node may have learned of any node that has joined. */
static void need_introduction(struct play *p, const struct event *e)
{
	const struct overlay *o = kad_overlay(p);
	lane_set known = (o->members | o->crashed) & lane_bit(e->src) ? o->ever_joined : o->table[e->src].named;
	if (e->src != e->dst && !(known & lane_bit(e->dst)))
		FAIL(p, .rule = "overlay routing: a node contacts only nodes that it has learned of", .kind = FINDING_OTHER,
			.expected = play_text(p, "%s sends only to its `via` and to nodes that a message has named",
				play_node_name(p, e->src)),
			.seen = say_event(p, e->seq), .nodes = lane_bit(e->src), .evidence = { e->seq },
			.hint = "does the node take names from node_ids? A real network has no such list",
			.lesson_rule = RULE_OVERLAY_ROUTING, .subject = kad_node_subject(p, e->dst),
			.claims = { CLAIM_WRONG(e->seq, "contacted an unknown node") });
}

void kad_watch(struct play *p, const struct event *e)
{
	struct overlay *o = play_data(p);
	if (!o || !lane_is_node(play_lanes(p), e->src) || !lane_is_node(play_lanes(p), e->dst))
		return;
	if (e->kind == EVENT_KILL) {
		o->crashed |= lane_bit(e->src);
		o->table[e->src].kept = 0;
		o->changed = e->seq;
	} else if (e->kind == EVENT_RECV) {
		on_arrival(p, e);
	} else if (e->kind == EVENT_SEND) {
		need_introduction(p, e);
		if (event_is(p, e, "find_node_ok"))
			check_reply(p, e);
	}
}

/* Until a node crashes, no bucket shrinks. One that has room now therefore had room when the sender was heard. */
static void need_senders(struct play *p, const struct op *inspect, lane_set contacts)
{
	const struct overlay *o = kad_overlay(p);
	int self = o->id[inspect->node], size[KAD_BITS] = { 0 };
	for (lane_set left = contacts; left; left &= left - 1)
		size[kad_bucket_of(o->id[lane_first(left)] ^ self)]++;
	for (int node = 0; node < play_nodes(p) && !o->crashed; node++) {
		uint64_t heard = o->table[inspect->node].heard[node];
		if (heard && !(contacts & lane_bit(node)) && size[kad_bucket_of(o->id[node] ^ self)] < KAD_K &&
			trace_at(play_trace(p), heard)->t_ns + LEARN_MS * NS_PER_MS < inspect->call_ns &&
			play_supports(p, EXACT_TIME, "the check that a sender becomes a contact"))
			FAIL_OPS(p, OPS(inspect), .rule = "k-buckets: a sender is added if its bucket has room",
				.kind = FINDING_OTHER, .source = "Kademlia, section 2.2",
				.expected = play_text(p, "%s is in bucket %d of %s, since %s", kad_say_node(p, node),
					kad_bucket_of(o->id[node] ^ self), kad_say_node(p, inspect->node), say_event(p, heard)),
				.seen = play_text(p,
					"%s did not list %s at %s, although that bucket had room: it held %d of %d contacts",
					play_node_name(p, inspect->node), play_node_name(p, node), say_time(p, inspect->return_ns),
					size[kad_bucket_of(o->id[node] ^ self)], KAD_K), .evidence = { heard },
				.hint = "what did the node do with this contact when it heard from it? Does every request and every "
					"reply add its sender, even one with the ID 0? Is the bucket chosen by the highest bit of the XOR "
					"distance, and does it hold k contacts?",
				.lesson_rule = RULE_FIRST_CONTACTS, .subject = kad_node_subject(p, node),
				.claims = { CLAIM(heard, "heard from it"), CLAIM_LACKS(inspect->return_seq, "does not list it") });
	}
}

void kad_track_table(struct play *p, const struct op *inspect, lane_set contacts)
{
	struct overlay *o = kad_overlay(p);
	struct table *t = &o->table[inspect->node];
	if (last_event(p, EVENT_KILL, inspect->node, LANE_NONE, trace_count(play_trace(p)) + 1) > inspect->call_seq)
		return;
	lane_set lost = t->inspect && t->inspect->return_seq < inspect->call_seq ? t->kept & ~o->crashed & ~contacts : 0;
	if (lost && play_supports(p, EXACT_TIME, "the check that live contacts stay"))
		FAIL_OPS(p, OPS(t->inspect, inspect), .rule = "k-buckets: a node keeps its live contacts",
			.kind = FINDING_OTHER, .source = "Kademlia, section 2.2",
			.expected = play_text(p, "%s still knows %s, which has never crashed", play_node_name(p, inspect->node),
				kad_say_node(p, lane_first(lost))),
			.seen = play_text(p, "%s listed %s at %s, but no longer at %s", play_node_name(p, inspect->node),
				play_node_name(p, lane_first(lost)), say_time(p, t->inspect->return_ns),
				say_time(p, inspect->return_ns)),
			.hint = "what removed this contact? A full bucket must ping its oldest contact, and keep that one if it "
				"replies. After a timeout, remove only the node that did not reply",
			.lesson_rule = RULE_OLD_CONTACTS_STAY, .subject = kad_node_subject(p, lane_first(lost)),
			.claims = { CLAIM(t->inspect->return_seq, "listed it"),
				CLAIM_LACKS(inspect->return_seq, "no longer lists it") });
	need_senders(p, inspect, contacts);
	t->kept = contacts & o->members;
	t->inspect = inspect;
}
