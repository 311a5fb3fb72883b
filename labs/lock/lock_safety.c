#include "field.h"
#include "live_check.h"
#include "lock.h"
#include "loops.h"
#include "sort_order.h"
#include "suspects.h"

#include <stdlib.h>

/* Some names are prefixes of others. */
#define TEN(name) name "0", name "1", name "2", name "3", name "4", name "5", name "6", name "7", name "8", name "9"
const char *const LOCK_NAMES[LOCKS] = { "a", "b", "ab", TEN("job-"), TEN("job-1"), TEN("job-2"), TEN("job-3"),
	TEN("job-4"), TEN("job-5"), TEN("nightly-backup-of-db-") };

/* What the replies have shown of one token. */
struct record {
	struct znode znode;
	const struct op *seen;    /* the first reply that had it */
	const struct op *listed;  /* the first and the last `znodes` that had it; or NULL */
	const struct op *last_listed;
	const struct op *deleted; /* the first later `znodes` that lacked it; or NULL */
	const struct op *held;    /* the first `held` that had it; or NULL */
	const struct op *written; /* the first accepted write with it; or NULL */
	const struct op *refused; /* the first refused one; or NULL */
	const struct op *released; /* the first acknowledged release that was requested after `seen`; or NULL */
};

struct checker {
	struct play *play;
	struct record *records; /* in the run's arena */
	size_t n, cap;
	const struct op *enqueued[NODES_MAX][LOCKS]; /* the first such request */
};

#define EACH_RECORD(c, r) for (struct record *(r) = (c)->records; (r) && (r) < (c)->records + (c)->n; (r)++)

static bool precedes(const struct op *a, const struct op *b)
{
	return a && a->return_seq < b->call_seq;
}

/* --- replies --- */

DEFINE_ORDER(by_token, struct znode, .token, .lock)

/* A live run has the names that its requests have used, and NULL after them. */
static const char *name_of(struct play *p, int lock)
{
	return play_is_live(p) ? live_text_at(p, lock) : LOCK_NAMES[lock];
}

static int lock_named(struct play *p, const char *name)
{
	for (int lock = 0; lock < LOCKS && name_of(p, lock); lock++)
		if (strcmp(name, name_of(p, lock)) == 0)
			return lock;
	return -1;
}

struct znode_list lock_znodes(struct play *p, const struct op *op)
{
	const json_t *all = json_get(play_answer(p, op), "znodes");
	struct znode_list list = { .n = json_array_size(all) };
	list.at = arena_zero(play_arena(p), (list.n + 1) * sizeof *list.at);
	for (size_t i = 0; i < list.n; i++) {
		const json_t *entry = json_array_get(all, i);
		struct znode *z = &list.at[i];
		z->lock = lock_named(p, json_get_string(entry, "lock", ""));
		z->owner = lane_find(play_lanes(p), slice_of(json_get_string(entry, "owner", "")));
		z->token = json_get_int(entry, "token", NO_TOKEN);
		if (z->lock < 0 || z->token < 0 || !lane_is_node(play_lanes(p), z->owner))
			FAIL_OPS(p, OPS(op), .rule = "znodes_ok has the required fields", .kind = FINDING_OTHER,
				.expected = "entries such as {\"lock\":\"a\",\"token\":7,\"owner\":\"n2\"}, "
					"for locks that clients named", .seen = say_answer(p, op),
				.hint = "does each entry have a lock, a token of 0 or more and an owner?"
					IF_MALFORMED(" Did a malformed request create one?"),
				.lesson_rule = play_test(p)->day.garbage && z->lock < 0 ? RULE_VALIDATION : RULE_ENQUEUE);
	}
	qsort(list.at, list.n, sizeof *list.at, by_token);
	return list;
}

const struct znode *lock_find(struct znode_list list, int lock, int64_t token)
{
	for (size_t i = 0; i < list.n; i++)
		if (list.at[i].lock == lock && list.at[i].token == token)
			return &list.at[i];
	return NULL;
}

int64_t lock_held_token(struct play *p, const struct op *op, int lock)
{
	return json_get_int(json_get(play_answer(p, op), "tokens"), name_of(p, lock), NO_TOKEN);
}

/* --- tokens --- */

struct finding_subject lock_subject(struct play *p, const struct znode *z)
{
	return (struct finding_subject)SUBJECT("token", play_text(p, "%lld", (long long)z->token), 0);
}

static const char *say_sighting(struct play *p, const struct znode *z, const struct op *op)
{
	const char *verb = op_is(op, "held") ? "holds" : op_is(op, "znodes") ? "lists" : "returned";
	if (z->owner == op->node)
		return play_text(p, "%s token %lld", verb, (long long)z->token);
	return play_text(p, "%s %s's token %lld", verb, play_node_name(p, z->owner), (long long)z->token);
}

static const char *say_znode(struct play *p, const struct znode *z)
{
	return play_text(p, "%s's token %lld for lock %s", play_node_name(p, z->owner), (long long)z->token,
		name_of(p, z->lock));
}

[[noreturn]] static void fail_token(struct checker *c, const struct record *old, const struct znode *z,
	const struct op *op)
{
	struct play *p = c->play;
	uint64_t kill = blamed_crash(p, lane_bit(LOCK_SERVER), 1, op->return_seq);
	bool restarted = kill > old->seen->call_seq;
	(play_fail_ops)(p, OPS(old->seen, op), (struct finding){ .rule = "fencing tokens increase", .kind = FINDING_SAFETY,
		.expected = "each new znode has a greater token than every earlier znode of its lock",
		.seen = play_text(p, "%s appeared at %s, but %s already existed at %s", say_znode(p, z),
			say_time(p, op->return_ns), say_znode(p, &old->znode), say_time(p, old->seen->return_ns)),
		.hint = restarted ? "the server restarted in between. Does it save its counter, and every change, before it "
			"replies?" :
			kill && old->znode.token == z->token && old->znode.owner != z->owner ? "two nodes were given one znode, "
			"and the server restarted earlier. Does it save a new session before it replies, "
			"so that its ID is never reused?" :
			"where does the next token come from? A token must not be reused, even after its znode is deleted",
		.evidence = { restarted ? kill : 0 },
		.lesson_rule = restarted ? RULE_DURABILITY : RULE_INCREASING_TOKENS, .subject = lock_subject(p, z),
		.claims = { CLAIM(old->seen->return_seq, say_sighting(p, &old->znode, old->seen)),
			CLAIM(restarted ? kill : 0, "crashed"), CLAIM_WRONG(op->return_seq, say_sighting(p, z, op)) } });
}
#define fail_token(c, ...) (CHECK_HERE((c)->play), fail_token((c), __VA_ARGS__))

/* The server may still list the znode, if it belongs to a session that its owner has abandoned. The owner may not. */
static void need_not_released(struct checker *c, const struct record *r, const struct op *op)
{
	struct play *p = c->play;
	int rule = r->deleted ? RULE_INCREASING_TOKENS : RULE_RELEASE;
	if (r->released && precedes(r->released, op))
		FAIL_OPS(p, OPS(r->released, op), .rule = "a released znode is gone", .kind = FINDING_SAFETY,
			.expected = "after release_ok, the node never reports that token again",
			.seen = play_text(p, "%s was released at %s, but then %s", say_znode(p, &r->znode),
				say_time(p, r->released->return_ns), say_answer(p, op)),
			.hint = op_is(op, "held") ?
			"does the node stop holding a lock before it sends the delete, and forget its znode?"
					IF_RETRY(" Can a late event make it hold the lock again?") :
				"where does the next token come from? A token must not be reused, even after its znode is deleted. Did "
				"the server delete the znode, and did the node forget it?"
					IF_RETRY(" Can a late reply to an earlier request or session be taken for a current one?"),
			.lesson_rule = op_is(op, "held") ? RULE_NEEDS_ZNODE : rule, .subject = lock_subject(p, &r->znode),
			.claims = { CLAIM(r->released->return_seq, "released it"),
				CLAIM_WRONG(op->return_seq, say_sighting(p, &r->znode, op)) });
}

static struct record *record_sighting(struct checker *c, const struct znode *z, const struct op *op)
{
	struct play *p = c->play;
	EACH_RECORD(c, r)
		if (r->znode.lock == z->lock && r->znode.token == z->token) {
			if (r->znode.owner != z->owner)
				fail_token(c, r, z, op);
			return r;
		}
	const struct op *asked = c->enqueued[z->owner][z->lock];
	if (!asked || asked->call_seq > op->return_seq)
		FAIL_OPS(p, OPS(op), .rule = "every znode was requested", .kind = FINDING_SAFETY,
			.expected = "a znode only after an enqueue at its owner",
			.seen = play_text(p, "%s appeared at %s without one", say_znode(p, z), say_time(p, op->return_ns)),
			.hint = "the owner is the node that received the enqueue. Are the lock and the owner of this znode right?",
			.lesson_rule = RULE_ENQUEUE, .subject = lock_subject(p, z),
			.claims = { CLAIM_WRONG(op->return_seq, say_sighting(p, z, op)) });
	c->records = arena_room(play_arena(p), c->records, c->n, &c->cap, sizeof *c->records);
	c->records[c->n] = (struct record){ .znode = *z, .seen = op };
	return &c->records[c->n++];
}

/* --- znodes --- */

/* The znode existed before the claim, because its token is smaller, and it still exists after it. */
static void need_no_later_holder(struct checker *c, const struct record *first, const struct op *op)
{
	struct play *p = c->play;
	EACH_RECORD(c, r)
		if (r->znode.lock == first->znode.lock && r->znode.token > first->znode.token && precedes(r->held, op))
			FAIL_OPS(p, OPS(r->held, op), .rule = "only the first znode holds the lock", .kind = FINDING_SAFETY,
				.expected = "a node holds a lock only when no znode with a smaller token exists",
				.seen = play_text(p, "%s was reported as held at %s, but %s was still ahead of it at %s",
					say_znode(p, &r->znode), say_time(p, r->held->return_ns), say_znode(p, &first->znode),
					say_time(p, op->return_ns)),
				.hint = "what made this node conclude that it is first? "
					"A deleted predecessor may have been only a waiter",
				.lesson_rule = RULE_MUTUAL_EXCLUSION, .subject = lock_subject(p, &r->znode),
				.claims = { CLAIM_WRONG(r->held->return_seq, "holds it"),
					CLAIM(op->return_seq, say_sighting(p, &first->znode, op)) });
}

/* Whether an enqueue at the owner can have created a second znode with this token. */
static bool may_be_recreated(struct checker *c, const struct record *r, const struct op *listing)
{
	const struct history *h = play_history(c->play);
	FOR_HISTORY_OPS(op, h)
		if (op->node == r->znode.owner && op_is(op, "enqueue") && op->key == r->znode.lock &&
			op->call_seq > r->seen->call_seq && op->call_seq < listing->return_seq)
			return true;
	return false;
}

[[noreturn]] static void fail_returned(struct checker *c, const struct record *r, const struct op *op)
{
	struct play *p = c->play;
	uint64_t kill = blamed_crash(p, lane_bit(LOCK_SERVER), r->deleted->call_seq, op->return_seq);
	FAIL_OPS(p, OPS(r->deleted, op), .rule = "a deleted znode never returns", .kind = FINDING_SAFETY,
		.expected = "once n1 has stopped listing a znode, it never lists it again",
		.seen = play_text(p, "%s was gone at %s, but n1 listed it at %s, without a new enqueue",
			say_znode(p, &r->znode),
			say_time(p, r->deleted->return_ns), say_time(p, op->return_ns)),
		.hint = !kill ? "what did n1 receive in between? Can a late copy of a create be executed again?" :
			r->released ? "the znode was released, and then the server restarted. Does it save every change before it "
				"replies, including a deletion?" :
			"no release of this znode was acknowledged, so its session may have expired. Then the server restarted. "
				"Does it save every change, including a deletion that a timer causes?",
		.evidence = { kill },
		.lesson_rule = kill ? RULE_DURABILITY : RULE_INCREASING_TOKENS, .subject = lock_subject(p, &r->znode),
		.claims = { CLAIM(r->deleted->return_seq, "no longer has it"), CLAIM(kill, "crashed"),
			CLAIM_WRONG(op->return_seq, "lists it again") });
}

static void check_listed(struct checker *c, const struct znode *z, const struct op *op)
{
	struct record *r = record_sighting(c, z, op);
	if (precedes(r->deleted, op) && !may_be_recreated(c, r, op))
		fail_returned(c, r, op);
	if (precedes(r->deleted, op) || r->last_listed == op)
		fail_token(c, r, z, op);
	EACH_RECORD(c, old)
		if (!r->listed && old->znode.lock == z->lock && old->znode.token > z->token && precedes(old->listed, op))
			fail_token(c, old, z, op);
	need_no_later_holder(c, r, op);
	r->listed = r->listed ? r->listed : op;
	r->last_listed = op;
}

static void check_znodes(struct checker *c, const struct op *op)
{
	struct play *p = c->play;
	struct znode_list list = lock_znodes(p, op);
	for (size_t i = 0; i < list.n; i++)
		check_listed(c, &list.at[i], op);
	EACH_RECORD(c, r) {
		if (r->last_listed != op && !r->deleted && precedes(r->seen, op))
			r->deleted = op;
		if (r->last_listed == op && precedes(r->refused, op))
			FAIL_OPS(p, OPS(r->refused, op), .rule = "the holder's writes are accepted", .kind = FINDING_OTHER,
				.expected = "write_ok for the token that holds the lock",
				.seen = play_text(p, "%s, although %s was still first", say_answer(p, r->refused),
					say_znode(p, &r->znode)),
				.hint = "a holder may write several times with one token. "
					"Is the highest token kept separately for each lock?",
				.lesson_rule = RULE_HOLDER_WRITES, .subject = lock_subject(p, &r->znode),
				.claims = { CLAIM_WRONG(r->refused->return_seq, "refused its write"),
					CLAIM(op->return_seq, "still lists it") });
	}
}

/* --- held --- */

/* The owner's last release of this lock that was requested before the znode was found missing; or NULL. */
static const struct op *last_release(struct checker *c, const struct record *r)
{
	const struct history *h = play_history(c->play);
	const struct op *last = NULL;
	FOR_HISTORY_OPS(op, h)
		if (op->node == r->znode.owner && op_is(op, "release") && op->key == r->znode.lock &&
			op->call_seq < r->deleted->return_seq && op->call_seq > (last ? last->call_seq : 0))
			last = op;
	return last;
}

/* The last message from one node that another received before a place in the trace. */
static const char *say_last_message(struct play *p, int from, int to, uint64_t before)
{
	uint64_t seq = last_event(p, EVENT_RECV, from, to, before);
	return seq ? hint_cite(p, seq) :
		play_text(p, "%s received nothing from %s", play_node_name(p, to), play_node_name(p, from));
}

/* The server has run for a whole lease, on its fastest clock. */
static bool may_have_expired(struct play *p, const struct record *r)
{
	const int64_t shortest_lease_ns = 900 * NS_PER_MS;
	uint64_t start = last_event(p, EVENT_START, LOCK_SERVER, LANE_NONE, r->deleted->return_seq);
	return r->deleted->return_ns - (start ? trace_at(play_trace(p), start)->t_ns : 0) >= shortest_lease_ns;
}

/* The causes of a deletion that no release asked for. */
static const char *server_hint(struct play *p, const struct record *r, const struct op *claim)
{
	int owner = r->znode.owner;
	if (last_event(p, EVENT_KILL, LOCK_SERVER, LANE_NONE, r->deleted->call_seq) > r->seen->call_seq)
		return "the server restarted. Did it restore every znode, and give every session a full lease?";
	if (!may_have_expired(p, r))
		return "the server had run for less than a lease. Which message or timer made it delete the znode?";
	return play_text(p, "the session may have expired at the server. The last messages: %s; %s. Does the node count "
		"its lease from when it sent the keep-alive, and extend it only for messages that renew it at the server? Does "
		"it forget the znodes of an expired session?%s",
		say_last_message(p, owner, LOCK_SERVER, r->deleted->return_seq),
		say_last_message(p, LOCK_SERVER, owner, claim->return_seq), play_test(p)->clocks.drift_percent > 0 ?
			" Does its lease allow for clock drift, and do both sides use the monotonic clock?" : "");
}

static const char *stale_claim_hint(struct checker *c, const struct record *r, const struct op *claim)
{
	struct play *p = c->play;
	const struct op *release = last_release(c, r);
	if (!release || (release->status == OP_OK && release->return_seq < r->seen->return_seq))
		return server_hint(p, r, claim);
	const char *hint = play_text(p, "%s. Does it stop holding the lock before it sends the delete?%s",
		hint_cite(p, release->call_seq), release->call_seq > r->seen->return_seq ? "" : " The znode first appeared "
			"after that request. Can the reply to an enqueue make the node record a znode that the release "
			"then deletes?");
	if ((release->status == OP_OK && precedes(release, claim)) || !may_have_expired(p, r))
		return hint;
	return play_text(p, "check whether n1 deleted the znode for a release. If so: %s If not: %s", hint,
		server_hint(p, r, claim));
}

/* The rule for a node that holds a lock after its znode was deleted. */
static int stale_claim_rule(struct checker *c, const struct record *r)
{
	const struct op *release = last_release(c, r);
	bool may_be_released = release && !(release->status == OP_OK && release->return_seq < r->seen->return_seq);
	if (may_be_released)
		return RULE_NEEDS_ZNODE;
	return play_test(c->play)->clocks.drift_percent > 0 && may_have_expired(c->play, r) ? RULE_CLOCK_TOLERANCE :
		RULE_SAFE_LEASES;
}

static void check_claim(struct checker *c, const struct znode *z, const struct op *op)
{
	struct play *p = c->play;
	struct record *r = record_sighting(c, z, op);
	EACH_RECORD(c, next)
		if (next->znode.lock == z->lock && next->znode.token > z->token && precedes(next->held, op))
			FAIL_OPS(p, OPS(next->held, op), .rule = "mutual exclusion", .kind = FINDING_SAFETY,
				.expected = "one holder of a lock at a time",
				.seen = play_text(p, "%s was reported as held at %s, and %s still at %s", say_znode(p, &next->znode),
					say_time(p, next->held->return_ns), say_znode(p, z), say_time(p, op->return_ns)),
				.hint = r->deleted ? stale_claim_hint(c, r, op) :
					"what made the later node conclude that it is first? "
					"A deleted predecessor may have been only a waiter",
				.lesson_rule = r->deleted ? stale_claim_rule(c, r) : RULE_MUTUAL_EXCLUSION,
				.subject = SUBJECT("lock", name_of(p, z->lock), 0),
				.claims = { CLAIM(r->deleted ? r->deleted->return_seq : 0,
					play_text(p, "has deleted token %lld", (long long)z->token)),
					 { .seq = next->held->return_seq, .says = say_sighting(p, &next->znode, next->held),
					.is_wrong = !r->deleted }, 
					{ .seq = op->return_seq, .says = say_sighting(p, z, op), .is_wrong = r->deleted != NULL } });
	need_not_released(c, r, op);
	if (precedes(r->deleted, op))
		FAIL_OPS(p, OPS(r->deleted, op), .rule = "a lock is held only while its znode exists", .kind = FINDING_SAFETY,
			.source = "Burrows, The Chubby lock service, section 2.8",
			.expected = "a node stops holding a lock before the server deletes its znode",
			.seen = play_text(p, "%s was gone from the server at %s, but was still reported as held at %s",
				say_znode(p, z),
				say_time(p, r->deleted->return_ns), say_time(p, op->return_ns)),
			.hint = stale_claim_hint(c, r, op),
			.lesson_rule = stale_claim_rule(c, r), .subject = lock_subject(p, z),
			.claims = { CLAIM(r->deleted->return_seq, "no longer has it"),
				CLAIM_WRONG(op->return_seq, "still holds it") });
	r->held = r->held ? r->held : op;
}

static void check_held(struct checker *c, const struct op *op)
{
	struct play *p = c->play;
	const json_t *tokens = json_get(play_answer(p, op), "tokens");
	size_t left = json_object_size(tokens);
	for (int lock = 0; lock < LOCKS && name_of(p, lock) && left > 0; lock++) {
		struct znode z = { .lock = lock, .owner = op->node, .token = json_get_int(tokens, name_of(p, lock), NO_TOKEN) };
		if (z.token == NO_TOKEN)
			continue;
		check_claim(c, &z, op);
		left--;
	}
}

/* --- enqueue and release --- */

static void check_enqueue(struct checker *c, const struct op *op)
{
	const struct znode z = { .lock = (int)op->key, .owner = op->node,
		.token = json_get_int(play_answer(c->play, op), "token", NO_TOKEN) };
	need_not_released(c, record_sighting(c, &z, op), op);
}

static void record_release(struct checker *c, const struct op *op)
{
	EACH_RECORD(c, r)
		if (!r->released && r->znode.owner == op->node && r->znode.lock == op->key && precedes(r->seen, op))
			r->released = op;
}

/* --- writes --- */

static void check_write(struct checker *c, const struct op *op)
{
	struct play *p = c->play;
	EACH_RECORD(c, r) {
		if (r->znode.lock != op->key)
			continue;
		if (op->status == OP_OK && r->znode.token > op->value && precedes(r->written, op)) {
			uint64_t kill = blamed_crash(p, lane_bit(LOCK_SERVER), r->written->call_seq, op->call_seq);
			FAIL_OPS(p, OPS(r->written, op), .rule = "a stale token is fenced off", .kind = FINDING_SAFETY,
				.source = "Burrows, The Chubby lock service, section 2.4",
				.expected = "error 22 for a token below one that has already written",
				.seen = play_text(p, "a write with token %lld was accepted at %s, after one with %s at %s",
					(long long)op->value, say_time(p, op->return_ns), say_znode(p, &r->znode),
					say_time(p, r->written->return_ns)),
				.hint = kill ? "the server restarted in between. Does it save the highest token before it "
					"replies, and restore it? Can anything else lower or remove that of a lock?" :
					"what does the store remember of earlier writes, and what does it compare the token with?",
				.lesson_rule = kill ? RULE_DURABILITY : RULE_FENCING,
				.subject = SUBJECT("lock", name_of(p, r->znode.lock), 0),
				.claims = { CLAIM(r->written->return_seq,
					play_text(p, "accepted token %lld", (long long)r->znode.token)),
					CLAIM(kill, "crashed"),
					CLAIM_WRONG(op->return_seq, play_text(p, "accepted token %lld", (long long)op->value)) });
		}
		const struct op **first = op->status == OP_OK ? &r->written : &r->refused;
		if (r->znode.token == op->value && !*first)
			*first = op;
	}
}

/* --- the history --- */

DEFINE_ORDER(by_reply, const struct op *, ->return_seq)

static void check_reply(struct checker *c, const struct op *op)
{
	need_keys(c->play, op);
	if (op_is(op, "znodes"))
		check_znodes(c, op);
	else if (op_is(op, "held"))
		check_held(c, op);
	else if (op_is(op, "write"))
		check_write(c, op);
	else if (op_is(op, "enqueue"))
		check_enqueue(c, op);
	else if (op_is(op, "release"))
		record_release(c, op);
}

void need_lock_safety(struct play *p)
{
	const struct history *h = play_history(p);
	const struct op **replied = arena_alloc(play_arena(p), (history_count(h) + 1) * sizeof(struct op *));
	struct checker c = { .play = p };
	size_t n = 0;
	FOR_HISTORY_OPS(op, h) {
		if (op_is(op, "enqueue") && !c.enqueued[op->node][op->key])
			c.enqueued[op->node][op->key] = op;
		if (op->status == OP_OK || (op->status == OP_FAILED && op->code == 22 && op_is(op, "write")))
			replied[n++] = op;
	}
	qsort(replied, n, sizeof(struct op *), by_reply);
	for (size_t i = 0; i < n; i++)
		check_reply(&c, replied[i]);
}

/* --- live runs --- */

void lock_live_request(struct play *p, struct op *op)
{
	const char *name = json_get_string(play_json(p, op->request), "lock", NULL);
	op->key = name ? live_index_of(p, name) : 0;
	op->value = field_int_or(op->request, "token", NO_TOKEN);
	if (op->key >= LOCKS)
		live_exclude(p, op, play_text(p, "the checker can follow only %d locks", LOCKS));
}

/* A refused write proves nothing, because an earlier one may have had a token that no node holds. */
void lock_live_ended(struct play *, struct op *op)
{
	bool is_for_server = op_is(op, "znodes") || op_is(op, "write");
	if (is_for_server != (op->node == LOCK_SERVER) || op->status == OP_FAILED)
		op->status = OP_MAYBE;
}
