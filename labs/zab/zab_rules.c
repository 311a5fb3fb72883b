/* zab_rules.c - each message is first recorded as evidence, and then checked against the evidence so far. */
#include "zab.h"

#include "calls.h"
#include "canon.h"
#include "claims.h"
#include "field.h"
#include "kit.h"
#include "kv.h"
#include "phase.h"
#include "query.h"
#include "suspects.h"
#include "wording.h"

#define DISCOVERY ZAB_PAPER "phase 1 (discovery)"
#define SYNCHRONIZATION ZAB_PAPER "phase 2 (synchronization)"
#define BROADCAST ZAB_PAPER "phase 3 (broadcast)"
#define NOT_SAVED "does {a} save both epochs and its history before it sends a message, and load them at startup? " \
	"Can a delayed new_leader shorten its history?"

static const struct wording
	malformed = { "Message format: Zab messages have the required fields", SOURCE_GUIDE,
		"{x}", "{a} sent {y}: {z}", "the grader reads this message. Compare its fields with the table in the guide",
		.kind = FINDING_OTHER, .lesson_rule = RULE_FORMAT, .subject = SUBJECT("node", "{a}", 0),
		.claims = { CLAIM_WRONG('a', "sent a malformed message") } },
	observer_votes = { "Quorum: observers neither vote nor lead", "ZooKeeper's documentation, Observers",
		"only the voters ({x}) take part in elections and discovery", "{a} is an observer, and sent {y} at {@a}",
		"does {a} look for its own name in the config's \"observers\"?", .kind = FINDING_SAFETY,
		.lesson_rule = RULE_OBSERVERS_NEVER_LEAD, .subject = SUBJECT("node", "{a}", 0),
		.claims = { CLAIM_WRONG('a', "acted as a voter") } },
	stale_vote = { "Safety: a node votes for a history at least as recent as its own", SOURCE_GUIDE ", parts 1 and 4",
		"a vote for {x} or later, which {a} held at {@a}", "{a} voted for {y} at {@b}{z}",
		"does {a} compare votes by current epoch first, then by last zxid, and only then by node?",
		.kind = FINDING_SAFETY, .lesson_rule = RULE_RECENT_VOTES, .subject = SUBJECT("zxid", "{1}", 0),
		.claims = { CLAIM('a', "held it in epoch {0}"), CLAIM('c', "restarted"),
			CLAIM_WRONG('b', "voted for {3} in epoch {2}") } },
	hidden_history = { "Safety: a promise reports all that the follower has acknowledged", DISCOVERY,
		"ack_epoch reports {x} or later, which {a} held at {@a}", "{a} reported {y} at {@b}{z}",
		"does {a} set its current epoch on new_leader?"
		IF_RETRY(" Can a delayed new_leader remove proposals of its own epoch?"), .kind = FINDING_SAFETY,
		.lesson_rule = RULE_RECENT_VOTES, .subject = SUBJECT("zxid", "{1}", 0),
		.claims = { CLAIM('a', "held it in epoch {0}"), CLAIM('c', "restarted"),
			CLAIM_WRONG('b', "reported {3} in epoch {2}") } },
	false_epoch = { "Safety: the current epoch changes only in synchronization", SYNCHRONIZATION,
		"{x} claims current epoch {0} only after it has received that epoch's new_leader", "{a} sent {y} at {@a}",
		"does {x} keep two epochs? new_epoch raises the accepted epoch, and new_leader raises the current epoch",
		.kind = FINDING_SAFETY, .lesson_rule = RULE_CURRENT_EPOCH, .subject = SUBJECT("epoch", "{0}", 0),
		.claims = { CLAIM_WRONG('a', "calls it current") } },
	mixed_history = { "Safety: the current epoch names the history that a node has", SYNCHRONIZATION,
		"with current epoch {0}, a last zxid of {x}, where that epoch began, or of that epoch", "{a} sent {y} at {@a}",
		"does {z} set its current epoch only together with that epoch's history?"
		IF_CRASH(" A crash can come between two saves, so use one, or save the history first"), .kind = FINDING_SAFETY,
		.lesson_rule = RULE_CURRENT_EPOCH, .subject = SUBJECT("epoch", "{0}", 0),
		.claims = { CLAIM('b', "began it"), CLAIM_WRONG('a', "claims it with another log") } },
	resumed_epoch = { "Safety: a restarted leader begins a new epoch", DISCOVERY,
		"{a} no longer leads epoch {0} after its restart at {@a}", "it sent {x} at {@b}",
		"is {a} looking after a restart? Does it pick an epoch above its own accepted one, and save that first?",
		.kind = FINDING_SAFETY, .lesson_rule = RULE_DURABILITY, .subject = SUBJECT("epoch", "{0}", 0),
		.claims = { CLAIM('a', "restarted"), CLAIM_WRONG('b', "still leads it") } },
	broken_promise = { "Safety: a node takes no part in an epoch below its promise", DISCOVERY,
		"{a} ignores epoch {0}, because it promised epoch {1} at {@a}", "{a} sent {x} at {@b}{y}",
		"does every handler of {a} compare the message's epoch with the accepted epoch?", .kind = FINDING_SAFETY,
		.lesson_rule = RULE_KEPT_PROMISES, .subject = SUBJECT("epoch", "{0}", 0),
		.claims = { CLAIM('a', "promised epoch {1}"), CLAIM_WRONG('b', "took part in it") } },
	two_promises = { "Uniqueness: a node promises an epoch to only one leader", DISCOVERY,
		"{a} supports no other leader in epoch {0}, which it promised to {x} at {@a}", "{a} sent {y} at {@b}{z}",
		"does {a} require a new epoch to be strictly greater than its accepted epoch?", .kind = FINDING_SAFETY,
		.lesson_rule = RULE_ONE_PROMISE, .subject = SUBJECT("epoch", "{0}", 0),
		.claims = { CLAIM('a', "promised it to {x}"), CLAIM_WRONG('b', "promised it to {w}") } },
	two_leaders = { "Uniqueness: an epoch has one leader", DISCOVERY,
		"only {a}, which sent new_leader for epoch {0} at {@a}, leads that epoch", "{b} sent {x} at {@b}",
		"does {b} take the epoch of its zxids from its own discovery? Does it wait for a quorum of ack_epoch?",
		.kind = FINDING_SAFETY, .lesson_rule = RULE_DISCOVERY_QUORUM, .subject = SUBJECT("epoch", "{0}", 0),
		.claims = { CLAIM('a', "leads it"), CLAIM_WRONG('b', "leads it too") } },
	no_promises = { "Quorum: a leader synchronizes only after a quorum has promised", DISCOVERY,
		"ack_epoch for epoch {0} from {1} of the voters ({x}), counting the leader, before any new_leader",
		"{a} sent new_leader at {@a}, with promises from only {y}",
		"how does {a} count ack_epoch? Count each voter once, only for this epoch, and no observers",
		.kind = FINDING_SAFETY, .lesson_rule = RULE_DISCOVERY_QUORUM, .subject = SUBJECT("epoch", "{0}", 0),
		.claims = { CLAIM_WRONG('a', "sent new_leader") } },
	stale_history = { "Leader completeness: an epoch begins with the most recent history of a quorum", DISCOVERY,
		"{b} gives up or adopts the history of {a}, which reported {x} at {@a}",
		"{b} began epoch {0} at {@b} with an older history, which ends at {y}",
		"does {b} compare each ack_epoch with its own history, by current epoch and then by last zxid?",
		.kind = FINDING_SAFETY, .lesson_rule = RULE_LEADER_COMPLETENESS, .subject = SUBJECT("epoch", "{0}", 0),
		.claims = { CLAIM('a', "reported a newer history"), CLAIM_WRONG('b', "began it with its own") } },
	wrong_history = { "Log matching: new_leader carries the leader's history", SYNCHRONIZATION,
		"\"after\" is in the leader's history, and \"txns\" continues it without a gap",
		"{a} sent new_leader at {@a}, {x}",
		"is \"after\" the last zxid that both nodes have? The follower's last zxid may be one that it must truncate",
		.kind = FINDING_SAFETY, .lesson_rule = RULE_HISTORY_TRANSFER, .subject = SUBJECT("epoch", "{0}", 0),
		.claims = { CLAIM('b', "began it"), CLAIM_WRONG('a', "sent another history") } },
	early_proposal = { "Primary integrity: a leader proposes only after a quorum has synchronized", SYNCHRONIZATION,
		"ack_leader for epoch {0} from {1} of the voters ({x}), counting the leader, before any proposal",
		"{a} proposed {y} at {@a}, {z}",
		"does {a} wait for a quorum of ack_leader before it serves clients? Count only those of this epoch. Observers "
		"do not count", .kind = FINDING_SAFETY,
		.lesson_rule = RULE_PRIMARY_INTEGRITY, .subject = SUBJECT("epoch", "{0}", 0),
		.claims = { CLAIM('b', "sent new_leader"), CLAIM_WRONG('a', "proposed without a quorum") } },
	skipped_zxid = { "Local primary order: a leader numbers its proposals consecutively", BROADCAST,
		"the next proposal has zxid {x}", "{a} proposed {y} at {@a}",
		"does the counter of {a} begin at 1 in each epoch, and grow by 1 with each proposal?", .kind = FINDING_SAFETY,
		.lesson_rule = RULE_CONSECUTIVE, .subject = SUBJECT("zxid", "{0}", 0),
		.claims = { CLAIM_WRONG('a', "proposed it out of turn") } },
	two_values = { "Uniqueness: a zxid identifies one transaction", BROADCAST,
		"zxid {x} always carries {y}, as at {@a}", "{b} sent it with {z} at {@b}",
		"does {b} begin a new epoch whenever it becomes the leader?", .kind = FINDING_SAFETY,
		.lesson_rule = RULE_CONSECUTIVE, .subject = SUBJECT("zxid", "{0}", 0),
		.claims = { CLAIM('a', "sent it"), CLAIM_WRONG('b', "sent another value") } },
	not_synchronized = { "Log matching: a follower acknowledges only its leader's history", SYNCHRONIZATION,
		"{a} acknowledges in epoch {0} only after new_leader, and only the history that this leader has sent",
		"{a} sent {x} at {@a}, but {y}",
		"does {a} wait for new_leader, and then truncate everything beyond \"after\" before it appends \"txns\"?",
		.kind = FINDING_SAFETY, .lesson_rule = RULE_CURRENT_EPOCH, .subject = SUBJECT("epoch", "{0}", 0),
		.claims = { CLAIM('b', "began it"), CLAIM_WRONG('a', "acknowledged zxid {1}") } },
	ack_past_gap = { "Local primary order: a follower accepts proposals in zxid order", BROADCAST,
		"{a} acknowledges {x} only when it has all earlier proposals", "{a} did so at {@a}, but had not received {y}",
		"does {a} check that a proposal is the next one after its last zxid? An ack covers all earlier zxids",
		.kind = FINDING_SAFETY, .lesson_rule = RULE_NO_GAPS, .subject = SUBJECT("zxid", "{0}", 0),
		.claims = { CLAIM('b', "proposed it"), CLAIM_WRONG('a', "acknowledged without it") } },
	not_committed = { "Commit rule: only committed transactions are delivered", BROADCAST,
		"acknowledgements of {x} from {0} of the voters ({y}), counting the leader, before it is delivered",
		"{a} delivered it at {@a}, but {z}",
		"does the leader wait for a quorum, counting each voter once and no observers?", .kind = FINDING_SAFETY,
		.lesson_rule = RULE_COMMIT, .subject = SUBJECT("zxid", "{1}", 0),
		.claims = { CLAIM('b', "proposed it"), CLAIM_WRONG('a', "delivered it") } },
	out_of_order = { "Primary order: a transaction is delivered directly after its predecessor", BROADCAST,
		"{a} delivers {x} directly after {y}, on which its primary based it", "{a} delivered it at {@a}, after {z}",
		"does {a} deliver its history in order, each transaction once, and leave no gap when it appends?",
		.kind = FINDING_SAFETY, .lesson_rule = RULE_PRIMARY_ORDER, .subject = SUBJECT("zxid", "{0}", 0),
		.claims = { CLAIM('b', "delivered {1}"), CLAIM_WRONG('a', "delivered it next") } },
	diverged = { "Agreement: all nodes deliver the same history", SYNCHRONIZATION,
		"every delivered transaction is in one history with {x}, which {a} delivered at {@a}",
		"{b} delivered {y} at {@b}, and no history contains both",
		"did a leader begin its epoch without a committed transaction?"
		IF_CRASH(" Check what each node saves, and when"), .kind = FINDING_SAFETY,
		.lesson_rule = RULE_PRIMARY_ORDER, .subject = SUBJECT("zxid", "{0}", 0),
		.claims = { CLAIM('a', "delivered {1}"), CLAIM_WRONG('b', "delivered it") } },
	early_reply = { "Commit rule: clients see only committed transactions", BROADCAST,
		"a proposal that contains {x} is committed before the reply", "{a} replied {y} at {@a}, but {z}",
		"does {a} broadcast the change with propose, and reply only when it delivers that transaction? Can a reply "
		"show speculative state: in a local read, for a retry, or from an earlier epoch?", .kind = FINDING_SAFETY,
		.lesson_rule = RULE_COMMIT, .subject = SUBJECT("value", "{x}", 0),
		.claims = { CLAIM('b', "proposed it"), CLAIM_WRONG('a', "told a client") } };

/* What one node did in one epoch. */
struct member {
	const struct event *promise; /* its first ack_epoch */
	struct zab_position reported;
	bool promise_arrived, promise_checked;
	bool candidate;              /* it sent new_epoch */
	bool got_history;            /* new_leader reached it */
	bool acked, ack_arrived;
	int64_t acked_zxid;
};

struct zab_epoch {
	struct zab_epoch *next;
	int64_t number;
	const struct event *first; /* its first new_leader; NULL: it has no leader yet */
	int64_t base;              /* the last zxid of its initial history */
	int64_t proposed;          /* the highest zxid among the messages checked so far */
	struct member *member;     /* by node */
};

struct zab_txn {
	struct zab_txn *next;
	int64_t zxid;
	struct slice value;
	uint64_t seq;       /* where it first appeared */
	lane_set receivers;
};

/* --- reading messages --- */

enum kind { VOTE, NEW_EPOCH, ACK_EPOCH, NEW_LEADER, ACK_LEADER, PROPOSE, ACK, APPLY, OTHER };

static const char *const formats[OTHER] = {
	[VOTE] = "vote {leader:text epoch:int zxid:int}", [NEW_EPOCH] = "new_epoch {epoch:int}",
	[ACK_EPOCH] = "ack_epoch {epoch:int current_epoch:int zxid:int}",
	[NEW_LEADER] = "new_leader {epoch:int after:int txns:[any]}", [ACK_LEADER] = "ack_leader {epoch:int zxid:int}",
	[PROPOSE] = "propose {zxid:int value:any}", [ACK] = "ack {epoch:int zxid:int}", [APPLY] = "apply {zxid:int}",
};

struct entry {
	int64_t zxid;
	struct slice value;
};

struct message {
	const struct event *e;
	enum kind kind;
	int64_t epoch, zxid;   /* new_leader: the zxid is "after" */
	int64_t current_epoch; /* ack_epoch */
	int candidate;         /* vote */
	struct entry *entries; /* new_leader, propose */
	size_t entries_n;
};

static int64_t epoch_of(int64_t zxid)
{
	return zxid / ZAB_EPOCH;
}

static bool is_node(const struct play *p, int lane)
{
	return lane_is_node(play_lanes(p), lane);
}

[[noreturn]] static void fail_format(struct play *p, const struct message *m, const char *problem)
{
	(play_fail_as)(p, &malformed, &(struct facts){
		.at = { m->e->seq }, .text = { formats[m->kind], play_quote(p, m->e->text), problem } });
}
#define fail_format(p, ...) fail_format(CHECK_HERE(p), __VA_ARGS__)

static int64_t read_number(struct play *p, const struct message *m, struct slice object, const char *key, int64_t least)
{
	int64_t n = field_int_or(object, key, -1);
	if (n < least || n > INT64_MAX / 2)
		fail_format(p, m, play_text(p, "\"%s\" must be an integer, at least %lld", key, (long long)least));
	return n;
}

static int64_t read_zxid(struct play *p, const struct message *m, struct slice object, const char *key, bool may_be_0)
{
	int64_t zxid = read_number(p, m, object, key, 0);
	if ((zxid || !may_be_0) && (zxid < ZAB_EPOCH || zxid % ZAB_EPOCH == 0))
		fail_format(p, m, "a zxid is epoch * 1000000 + counter, and both begin at 1");
	return zxid;
}

static void read_entry(struct play *p, struct message *m, struct slice object, size_t *cap)
{
	if (object.s[0] != '{')
		fail_format(p, m, "a transaction needs a \"zxid\" and a \"value\"");
	m->entries = arena_room(play_arena(p), m->entries, m->entries_n, cap, sizeof *m->entries);
	struct slice value = field_value(object, "value"); /* a transaction that changes nothing may have null */
	m->entries[m->entries_n++] = (struct entry){ read_zxid(p, m, object, "zxid", false), value.s ? value :
		SLICE("null") };
}

static void read_entries(struct play *p, struct message *m)
{
	struct slice list = json_member(m->e->text, "txns"), item;
	if (!list.s || (list.s[0] != '[' && !slice_is(list, "null")))
		fail_format(p, m, "\"txns\" must be a list, even if it is empty");
	for (size_t pos = 0, cap = 0; list.s[0] == '[' && json_item_next(list, &pos, &item);)
		read_entry(p, m, item, &cap);
}

static int read_candidate(struct play *p, const struct message *m)
{
	struct slice name = SLICE_NONE;
	int lane = field_string(play_arena(p), m->e->text, "leader", &name) == FIELD_READ ? lane_find(play_lanes(p), name) :
		-1;
	if (!is_node(p, lane))
		fail_format(p, m, "\"leader\" must be the name of a node");
	return lane;
}

static enum kind kind_of(struct play *p, const struct event *e)
{
	enum kind kind = VOTE;
	if (e->kind == EVENT_APPLY)
		return APPLY;
	if (e->kind != EVENT_SEND || !is_node(p, e->src) || !is_node(p, e->dst))
		return OTHER;
	while (kind < APPLY && !slice_eq(call_name(formats[kind]), trace_type_name(play_trace(p), e->type)))
		kind++;
	return kind < APPLY ? kind : OTHER;
}

static struct message read_message(struct play *p, const struct event *e)
{
	struct message m = { .e = e, .kind = kind_of(p, e) };
	bool is_txn = m.kind == PROPOSE || m.kind == APPLY;
	if (m.kind == OTHER)
		return m;
	if (m.kind != NEW_EPOCH)
		m.zxid = read_zxid(p, &m, e->text, m.kind == NEW_LEADER ? "after" : "zxid", !is_txn);
	m.epoch = is_txn ? epoch_of(m.zxid) : read_number(p, &m, e->text, "epoch", m.kind != VOTE);
	if (m.kind == VOTE)
		m.candidate = read_candidate(p, &m);
	if (m.kind == ACK_EPOCH)
		m.current_epoch = read_number(p, &m, e->text, "current_epoch", 0);
	if (m.kind == NEW_LEADER)
		read_entries(p, &m);
	if (m.kind == PROPOSE)
		read_entry(p, &m, e->text, &(size_t){ 0 });
	return m;
}

/* --- looking up evidence --- */

static int quorum(const struct zab *z)
{
	return lane_set_count(z->voters) / 2 + 1;
}

static bool is_quorum(const struct zab *z, lane_set nodes)
{
	return lane_set_count(nodes & z->voters) >= quorum(z);
}

static bool is_before(struct zab_position a, struct zab_position b)
{
	return a.epoch < b.epoch || (a.epoch == b.epoch && a.zxid < b.zxid);
}

/* Creates it if it is new. */
static struct zab_epoch *epoch_at(struct play *p, int64_t number)
{
	struct zab *z = zab_of(p);
	struct zab_epoch *epoch = z->epochs;
	while (epoch && epoch->number != number)
		epoch = epoch->next;
	if (epoch)
		return epoch;
	epoch = arena_alloc(play_arena(p), sizeof *epoch);
	*epoch = (struct zab_epoch){ .next = z->epochs, .number = number,
		.member = arena_zero(play_arena(p), (size_t)play_nodes(p) * sizeof *epoch->member) };
	return z->epochs = epoch;
}

static struct zab_txn *find_txn(const struct zab *z, int64_t zxid)
{
	struct zab_txn *txn = z->txns[zxid % ZAB_BUCKETS];
	while (txn && txn->zxid != zxid)
		txn = txn->next;
	return txn;
}

static int64_t predecessor(struct play *p, int64_t zxid)
{
	return zxid % ZAB_EPOCH > 1 ? zxid - 1 : epoch_at(p, epoch_of(zxid))->base;
}

/* Whether the history that ends at `last` contains a zxid. */
static bool contains(struct play *p, int64_t last, int64_t zxid)
{
	while (epoch_of(last) > epoch_of(zxid))
		last = epoch_at(p, epoch_of(last))->base;
	return epoch_of(last) == epoch_of(zxid) && zxid <= last;
}

/* The nodes that have acknowledged an epoch's history up to a zxid, and its leader. */
static lane_set holders(struct play *p, const struct zab_epoch *epoch, int64_t zxid)
{
	lane_set nodes = epoch->first ? lane_bit(epoch->first->src) : 0;
	for (int i = 0; i < play_nodes(p); i++)
		if (epoch->member[i].acked && epoch->member[i].acked_zxid >= zxid)
			nodes |= lane_bit(i);
	return nodes;
}

/* A quorum has acknowledged it: as a proposal, or in the initial history of a later epoch. */
static bool is_committed(struct play *p, int64_t zxid)
{
	struct zab *z = zab_of(p);
	if (!find_txn(z, zxid))
		return false;
	for (const struct zab_epoch *epoch = z->epochs; epoch; epoch = epoch->next)
		if ((epoch->number == epoch_of(zxid) || contains(p, epoch->base, zxid)) &&
			is_quorum(z, holders(p, epoch, zxid)))
			return true;
	return false;
}

/* The nodes whose ack_epoch has reached a leader. */
static lane_set promisers(struct play *p, const struct zab_epoch *epoch, int leader)
{
	lane_set nodes = lane_bit(leader);
	for (int i = 0; i < play_nodes(p); i++)
		if (epoch->member[i].promise_arrived && epoch->member[i].promise->dst == leader)
			nodes |= lane_bit(i);
	return nodes & zab_of(p)->voters;
}

/* --- recording evidence --- */

/* The last zxid from before its epoch that a new_leader names; -1: it names none. */
static int64_t base_of(const struct message *m)
{
	int64_t base = epoch_of(m->zxid) < m->epoch ? m->zxid : -1;
	for (size_t i = 0; i < m->entries_n; i++)
		base = epoch_of(m->entries[i].zxid) < m->epoch ? m->entries[i].zxid : base;
	return base;
}

static void record_txns(struct zab *z, struct play *p, const struct message *m)
{
	for (size_t i = 0; i < m->entries_n; i++) {
		if (find_txn(z, m->entries[i].zxid))
			continue;
		struct zab_txn **bucket = &z->txns[m->entries[i].zxid % ZAB_BUCKETS];
		struct zab_txn *txn = arena_alloc(play_arena(p), sizeof *txn);
		*txn = (struct zab_txn){ *bucket, m->entries[i].zxid, m->entries[i].value, m->e->seq, 0 };
		*bucket = txn;
	}
}

static void record_sent(struct zab *z, struct play *p, const struct message *m)
{
	struct zab_epoch *epoch = epoch_at(p, m->epoch);
	struct member *sender = &epoch->member[m->e->src];
	record_txns(z, p, m);
	sender->candidate |= m->kind == NEW_EPOCH;
	if (m->kind == NEW_EPOCH)
		z->new_epoch = m->e;
	if (m->kind == APPLY)
		z->reported[m->e->src] = m->zxid;
	if (m->kind == ACK_EPOCH && !sender->promise) {
		sender->promise = m->e;
		sender->reported = (struct zab_position){ m->current_epoch, m->zxid };
	}
	if (m->kind == NEW_LEADER && !epoch->first) {
		epoch->first = m->e;
		epoch->base = base_of(m) < 0 ? 0 : base_of(m);
	}
	if (m->kind == ACK || m->kind == ACK_LEADER) {
		sender->acked = true;
		sender->acked_zxid = m->zxid > sender->acked_zxid ? m->zxid : sender->acked_zxid;
	}
	if (epoch->first && m->epoch > z->discovered) {
		z->discovered = m->epoch;
		z->discoverer = epoch->first->src;
	}
	if (epoch->first && m->epoch > z->established && is_quorum(z, holders(p, epoch, 0))) {
		z->established = m->epoch;
		z->leader = epoch->first->src;
		z->leader_restarted = false;
	}
}

static void record_arrival(struct zab *z, struct play *p, const struct message *m)
{
	struct member *member = epoch_at(p, m->epoch)->member;
	member[m->e->src].promise_arrived |= m->kind == ACK_EPOCH;
	member[m->e->src].ack_arrived |= m->kind == ACK || m->kind == ACK_LEADER;
	member[m->e->dst].got_history |= m->kind == NEW_LEADER;
	for (size_t i = 0; i < m->entries_n; i++)
		find_txn(z, m->entries[i].zxid)->receivers |= lane_bit(m->e->dst);
}

/* --- words --- */

const char *zab_say_zxid(struct play *p, int64_t zxid)
{
	if (!zxid)
		return "0 (the empty history)";
	return play_text(p, "%lld (%lld:%lld)", (long long)zxid, (long long)epoch_of(zxid), (long long)(zxid % ZAB_EPOCH));
}

static const char *say_position(struct play *p, struct zab_position at)
{
	return play_text(p, "current epoch %lld with last zxid %lld", (long long)at.epoch, (long long)at.zxid);
}

/* ", after restarting at 0.120 s", if the sender has restarted since an earlier event. Otherwise "". */
static const char *say_restart(struct play *p, const struct message *m, uint64_t since)
{
	uint64_t started = if_blamed(p, zab_of(p)->node[m->e->src].started_at);
	if (!started || started < since)
		return "";
	return play_text(p, ", after restarting at %s", say_time(p, trace_at(play_trace(p), started)->t_ns));
}

static const char *say_holders(struct play *p, int64_t zxid)
{
	if (!find_txn(zab_of(p), zxid))
		return "no leader had proposed it";
	lane_set nodes = holders(p, epoch_at(p, epoch_of(zxid)), zxid), observers = nodes & ~zab_of(p)->voters;
	return play_text(p, "among the voters only %s had it%s", say_nodes(p, nodes & ~observers),
		observers ? play_text(p, ". The acknowledgement of an observer (%s) does not count", say_nodes(p, observers)) :
		"");
}

/* The observers' acknowledgements may be what made it look committed. */
static int commit_rule(struct play *p, int64_t zxid)
{
	lane_set nodes = holders(p, epoch_at(p, epoch_of(zxid)), zxid);
	return lane_set_count(nodes) >= quorum(zab_of(p)) ? RULE_ONLY_VOTERS : RULE_COMMIT;
}

/* --- election and discovery --- */

static void check_is_voter(struct zab *z, struct play *p, const struct message *m)
{
	if (!(z->voters & lane_bit(m->e->src)))
		FAIL_AS(p, &observer_votes, .at = { m->e->seq },
			.text = { say_nodes(p, z->voters), play_quote(p, m->e->text) });
}

/* In real time, a crash between two saves can leave a newer history with an older epoch. */
static void check_history_fits(struct play *p, const struct message *m, int node, struct zab_position at)
{
	const struct zab_epoch *epoch = epoch_at(p, at.epoch);
	if (epoch->first && epoch_of(at.zxid) < at.epoch && at.zxid != epoch->base &&
		play_supports(p, EXACT_STEPS, "the check that a history matches its epoch"))
		FAIL_AS(p, &mixed_history, .at = { m->e->seq, epoch->first->seq }, .n = { at.epoch },
			.text = { zab_say_zxid(p, epoch->base), play_quote(p, m->e->text), play_node_name(p, node) });
}

/* The sender claims a position for a node: its candidate, or itself. */
static void check_position(struct zab *z, struct play *p, const struct message *m, int node, struct zab_position at)
{
	const struct zab_node *sender = &z->node[m->e->src];
	const struct member *member = &epoch_at(p, at.epoch)->member[node];
	if (at.epoch && !member->got_history && !member->candidate)
		FAIL_AS(p, &false_epoch, .at = { m->e->seq }, .n = { at.epoch },
			.text = { play_node_name(p, node), play_quote(p, m->e->text) });
	if (!is_before(at, sender->saved)) {
		check_history_fits(p, m, node, at);
		return;
	}
	const char *restart = say_restart(p, m, sender->saved_at);
	int rule = RULE_RECENT_VOTES;
	if (*restart && node == m->e->src)
		rule = at.zxid < sender->saved.zxid ? RULE_DURABLE_HISTORY : RULE_DURABILITY;
	FAIL_AS(p, m->kind == VOTE ? &stale_vote : &hidden_history,
		.at = { sender->saved_at, m->e->seq, *restart ? sender->started_at : 0 },
		.n = { sender->saved.epoch, sender->saved.zxid, at.epoch, at.zxid }, .lesson_rule = rule,
		.text = { say_position(p, sender->saved), say_position(p, at), restart },
		.hint = *restart && node == m->e->src ? NOT_SAVED : NULL);
}

static void check_keeps_promise(struct zab *z, struct play *p, const struct message *m, int leader)
{
	struct zab_node *node = &z->node[m->e->src];
	if (m->epoch < node->promised) {
		const char *restart = say_restart(p, m, node->promised_at);
		FAIL_AS(p, &broken_promise, .at = { node->promised_at, m->e->seq }, .n = { m->epoch, node->promised },
			.text = { play_quote(p, m->e->text), restart }, .hint = *restart ? NOT_SAVED : NULL,
			.lesson_rule = *restart ? RULE_DURABILITY : RULE_KEPT_PROMISES,
			.claims = { CLAIM(*restart ? node->started_at : 0, "restarted") });
	}
	if (m->epoch > node->promised) {
		node->promised = m->epoch;
		node->promised_to = leader;
		node->promised_at = m->e->seq;
	}
}

static void check_one_promise(struct zab *z, struct play *p, const struct message *m, int leader)
{
	const struct zab_node *node = &z->node[m->e->src];
	if (m->epoch != node->promised || leader == node->promised_to)
		return;
	const char *restart = say_restart(p, m, node->promised_at);
	FAIL_AS(p, &two_promises, .at = { node->promised_at, m->e->seq }, .n = { m->epoch },
		.text = { play_node_name(p, node->promised_to), play_quote(p, m->e->text), restart,
			play_node_name(p, leader) },
		.hint = *restart ? "does {a} save its accepted epoch before it sends a message, and load it at startup? It may "
			"repeat that epoch's promise only if it still knows to whom it gave its promise" : NULL,
		.lesson_rule = *restart ? RULE_DURABILITY : RULE_ONE_PROMISE,
		.claims = { CLAIM(*restart ? node->started_at : 0, "restarted") });
}

/* Repeating a promise is harmless, and so is a promise to a leader that has finished discovery without it. */
static void check_ack_epoch(struct zab *z, struct play *p, const struct message *m)
{
	const struct zab_epoch *epoch = epoch_at(p, m->epoch);
	struct member *member = &epoch->member[m->e->src];
	if (!(z->voters & lane_bit(m->e->src)) || (member->promise_checked && member->promise->dst == m->e->dst))
		return;
	member->promise_checked = true;
	if (!epoch->first || epoch->first->src != m->e->dst)
		check_one_promise(z, p, m, m->e->dst);
	check_keeps_promise(z, p, m, m->e->dst);
	check_position(z, p, m, m->e->src, (struct zab_position){ m->current_epoch, m->zxid });
}

/* The latest position that an initial history can have had. A node may also have adopted an epoch of its own, and
 * crashed before it sent new_leader. */
static struct zab_position best_position(struct zab *z, struct play *p, const struct zab_epoch *epoch)
{
	struct zab_position best = { epoch_of(epoch->base), epoch->base };
	for (const struct zab_epoch *old = z->epochs; old; old = old->next) {
		bool fits = old->first ? old->base == epoch->base : is_quorum(z, promisers(p, old, epoch->first->src));
		if (fits && old->number > best.epoch && old->number < epoch->number)
			best.epoch = old->number;
	}
	return best;
}

/* The claims are the last ack_epoch that the leader has received from each node, whatever its epoch. */
[[noreturn]] static void fail_discovery(struct zab *z, struct play *p, const struct message *m, lane_set promised)
{
	const struct trace *t = play_trace(p);
	struct facts f = { .at = { m->e->seq }, .n = { m->epoch, quorum(z) },
		.text = { say_nodes(p, z->voters), say_nodes(p, promised) } };
	for (int i = 0, n = 0; i < play_nodes(p) && n < FINDING_CLAIMS_MAX; i++) {
		uint64_t seq = m->e->seq;
		do
			seq = last_event(p, EVENT_RECV, i, m->e->src, seq);
		while (seq && !event_is(p, trace_at(t, seq), "ack_epoch"));
		const struct event *ack = seq ? trace_message(t, trace_at(t, seq)->msg) : NULL;
		if (ack)
			f.claims[n++] = (struct finding_claim)CLAIM(ack->seq, play_text(p, "promised epoch %lld",
				(long long)field_int_or(ack->text, "epoch", 0)));
	}
	play_fail_as(p, &no_promises, &f);
}

/* The leader may rely on any quorum of the promises that it has received. */
static void check_discovery(struct zab *z, struct play *p, const struct message *m, const struct zab_epoch *epoch)
{
	lane_set promised = promisers(p, epoch, m->e->src), allowing = promised;
	struct zab_position best = best_position(z, p, epoch);
	const struct member *ahead = NULL;
	check_one_promise(z, p, m, m->e->src);
	check_keeps_promise(z, p, m, m->e->src);
	if (!is_quorum(z, promised))
		fail_discovery(z, p, m, promised);
	for (int i = 0; i < play_nodes(p); i++)
		if (i != m->e->src && (promised & lane_bit(i)) && is_before(best, epoch->member[i].reported)) {
			allowing &= ~lane_bit(i);
			ahead = &epoch->member[i];
		}
	if (ahead && !is_quorum(z, allowing))
		FAIL_AS(p, &stale_history, .at = { ahead->promise->seq, m->e->seq }, .n = { m->epoch },
			.text = { say_position(p, ahead->reported), zab_say_zxid(p, epoch->base) });
}

/* --- synchronization and broadcast --- */

static void check_is_leader(struct play *p, const struct message *m, const struct zab_epoch *epoch)
{
	if (epoch->first && epoch->first->src != m->e->src)
		FAIL_AS(p, &two_leaders, .at = { epoch->first->seq, m->e->seq }, .n = { m->epoch },
			.text = { play_quote(p, m->e->text) });
	uint64_t started = zab_of(p)->node[m->e->src].started_at;
	if (epoch->first && epoch->first->seq < started)
		FAIL_AS(p, &resumed_epoch, .at = { started, m->e->seq }, .n = { m->epoch },
			.text = { play_quote(p, m->e->text) });
}

static void raise_saved(struct zab *z, const struct message *m, int64_t zxid)
{
	struct zab_node *node = &z->node[m->e->src];
	if (is_before(node->saved, (struct zab_position){ m->epoch, zxid })) {
		node->saved = (struct zab_position){ m->epoch, zxid };
		node->saved_at = m->e->seq;
	}
}

static void check_new_proposal(struct zab *z, struct play *p, const struct message *m, int64_t zxid)
{
	struct zab_epoch *epoch = epoch_at(p, m->epoch);
	int64_t next = (epoch->proposed ? epoch->proposed : m->epoch * ZAB_EPOCH) + 1;
	lane_set synchronized = lane_bit(m->e->src);
	for (int i = 0; i < play_nodes(p); i++)
		synchronized |= epoch->member[i].ack_arrived ? lane_bit(i) : 0;
	if (!epoch->first || !is_quorum(z, synchronized))
		play_fail_as(p, &early_proposal, &(struct facts){ .at = { m->e->seq, epoch->first ? epoch->first->seq : 0 },
			.n = { m->epoch, quorum(z) },
			.text = { say_nodes(p, z->voters), zab_say_zxid(p, zxid), !epoch->first ? "before it had sent new_leader" :
				play_text(p, "when it knew only %s to be synchronized", say_nodes(p, synchronized & z->voters)) } });
	if (zxid != next)
		FAIL_AS(p, &skipped_zxid, .at = { m->e->seq }, .text = { zab_say_zxid(p, next), zab_say_zxid(p, zxid) },
			.n = { zxid });
	check_keeps_promise(z, p, m, m->e->src);
	raise_saved(z, m, zxid);
	epoch->proposed = zxid;
}

static void check_txns(struct zab *z, struct play *p, const struct message *m)
{
	for (const struct entry *entry = m->entries; entry && entry < m->entries + m->entries_n; entry++) {
		const struct zab_txn *txn = find_txn(z, entry->zxid);
		if (!slice_eq(txn->value, entry->value) && !json_same(txn->value, entry->value))
			FAIL_AS(p, &two_values, .at = { txn->seq, m->e->seq },
				.text = { zab_say_zxid(p, txn->zxid), play_quote(p, txn->value), play_quote(p, entry->value) },
				.n = { txn->zxid });
		if (epoch_of(entry->zxid) == m->epoch && entry->zxid > epoch_at(p, m->epoch)->proposed)
			check_new_proposal(z, p, m, entry->zxid);
	}
}

static void check_new_leader(struct zab *z, struct play *p, const struct message *m)
{
	const struct zab_epoch *epoch = epoch_at(p, m->epoch);
	int64_t last = m->zxid;
	if (epoch->first == m->e)
		check_discovery(z, p, m, epoch);
	check_is_leader(p, m, epoch);
	raise_saved(z, m, epoch->base);
	for (size_t i = 0; i < m->entries_n; last = m->entries[i++].zxid)
		if (predecessor(p, m->entries[i].zxid) != last)
			FAIL_AS(p, &wrong_history, .at = { m->e->seq }, .n = { m->epoch },
				.text = { play_text(p, "in which %s follows %s, not %s",
				zab_say_zxid(p, m->entries[i].zxid), zab_say_zxid(p, last),
				zab_say_zxid(p, predecessor(p, m->entries[i].zxid))) });
	check_txns(z, p, m);
	if (last != epoch->base && !(epoch_of(last) == m->epoch && last <= epoch->proposed))
		FAIL_AS(p, &wrong_history, .at = { m->e->seq, epoch->first->seq }, .n = { m->epoch },
			.text = { play_text(p,
			"which ends at %s. But it began this epoch with a history that ends at %s", zab_say_zxid(p, last),
			zab_say_zxid(p, epoch->base)) });
}

/* An acknowledgement covers the whole history up to its zxid. Repeating one is harmless. */
static void check_ack(struct zab *z, struct play *p, const struct message *m)
{
	const struct zab_epoch *epoch = epoch_at(p, m->epoch);
	struct zab_position saved = z->node[m->e->src].saved;
	if (!(z->voters & lane_bit(m->e->src)) || (epoch->first && epoch->first->src == m->e->src) ||
		(saved.epoch == m->epoch && m->zxid <= saved.zxid))
		return;
	check_keeps_promise(z, p, m, m->e->dst);
	if (!epoch->first || !epoch->member[m->e->src].got_history)
		FAIL_AS(p, &not_synchronized, .at = { m->e->seq }, .n = { m->epoch, m->zxid },
			.lesson_rule = m->kind == ACK ? RULE_NO_GAPS : RULE_CURRENT_EPOCH,
			.text = { play_quote(p, m->e->text), "it had received no new_leader for that epoch" });
	if (m->zxid != epoch->base && epoch_of(m->zxid) != m->epoch)
		FAIL_AS(p, &not_synchronized, .at = { m->e->seq, epoch->first->seq }, .n = { m->epoch, m->zxid },
			.lesson_rule = RULE_TRUNCATION,
			.text = { play_quote(p, m->e->text),
				play_text(p, "the leader's initial history ends at %s", zab_say_zxid(p, epoch->base)) });
	for (int64_t zxid = m->zxid; epoch_of(zxid) == m->epoch && zxid % ZAB_EPOCH && zxid > saved.zxid; zxid--) {
		const struct zab_txn *txn = find_txn(z, zxid);
		if (!txn || !(txn->receivers & lane_bit(m->e->src)))
			FAIL_AS(p, &ack_past_gap, .at = { m->e->seq, txn ? txn->seq : 0 },
				.text = { zab_say_zxid(p, m->zxid), zab_say_zxid(p, zxid) },
				.n = { zxid });
	}
	raise_saved(z, m, m->zxid);
}

/* --- delivery --- */

/* A node may always rebuild its state from the first transaction. After a restart it may resume from a saved state. */
static void check_delivery_order(struct zab *z, struct play *p, const struct message *m)
{
	struct zab_node *node = &z->node[m->e->src];
	int64_t before = predecessor(p, m->zxid);
	bool may_resume = node->delivered_at && node->started_at > node->delivered_at;
	if (before && before != node->delivered && !may_resume)
		FAIL_AS(p, &out_of_order, .at = { m->e->seq, node->delivered_at },
			.text = { zab_say_zxid(p, m->zxid), zab_say_zxid(p, before), zab_say_zxid(p, node->delivered) },
			.n = { m->zxid, node->delivered });
	node->delivered = m->zxid;
	node->delivered_at = m->e->seq;
}

static void check_delivery(struct zab *z, struct play *p, const struct message *m)
{
	bool superseded = m->epoch < z->established && !contains(p, epoch_at(p, z->established)->base, m->zxid);
	const struct zab_txn *txn = find_txn(z, m->zxid);
	if (!is_committed(p, m->zxid))
		FAIL_AS(p, &not_committed, .at = { m->e->seq, txn ? txn->seq : 0 }, .n = { quorum(z), m->zxid },
			.lesson_rule = superseded ? RULE_TRUNCATION : commit_rule(p, m->zxid),
			.text = { zab_say_zxid(p, m->zxid), say_nodes(p, z->voters), say_holders(p, m->zxid) },
			.hint = superseded ? "a later epoch began without this transaction. Why did {a} deliver it? Does {a} "
				"truncate its history when it synchronizes? Does it deliver on a commit or ping only if that is from "
				"its current epoch?" : NULL);
	if (!contains(p, z->delivered, m->zxid) && !contains(p, m->zxid, z->delivered))
		FAIL_AS(p, &diverged, .at = { z->delivered_at, m->e->seq },
			.text = { zab_say_zxid(p, z->delivered), zab_say_zxid(p, m->zxid) },
			.n = { m->zxid, z->delivered });
	check_delivery_order(z, p, m);
	if (m->zxid > z->delivered) {
		z->delivered = m->zxid;
		z->delivered_at = m->e->seq;
	}
}

static void check_value_is_committed(struct zab *z, struct play *p, const struct event *reply, struct slice value)
{
	const struct zab_txn *found = NULL;
	for (size_t i = 0; i < ZAB_BUCKETS; i++) /* the recent transactions first, because the history may be long */
		if (z->txns[i] && kv_mentions(z->txns[i]->value, value) && is_committed(p, z->txns[i]->zxid))
			return;
	for (size_t i = 0; i < ZAB_BUCKETS; i++)
		for (const struct zab_txn *txn = z->txns[i]; txn; txn = txn->next) {
			if (!kv_mentions(txn->value, value))
				continue;
			if (is_committed(p, txn->zxid))
				return;
			found = txn;
		}
	int rule = found ? commit_rule(p, found->zxid) : RULE_COMMIT;
	FAIL_AS(p, &early_reply, .at = { reply->seq, found ? found->seq : 0 }, .text = { play_quote(p, value),
		play_quote(p, reply->text), found ? say_holders(p, found->zxid) : "no propose message contained that value" },
		.lesson_rule = event_is(p, reply, "local_read_ok") ? RULE_LOCAL_READS : rule);
}

static void check_client_message(struct zab *z, struct play *p, const struct event *e)
{
	kv_note_request(z->request, p, e);
	struct slice request = kv_latest_request(z->request, p, e);
	if (!request.s)
		return;
	struct slice value = event_is(p, e, "local_read_ok") ? field_value(e->text, "value") :
		kv_acknowledged_value(p, request, e);
	int64_t number;
	if (value.s && slice_int(value, &number) && number >= 0)
		check_value_is_committed(z, p, e, slice_of(play_text(p, "%lld", (long long)number)));
}

/* --- the run --- */

static void check_message(struct zab *z, struct play *p, const struct message *m)
{
	if (m->kind == VOTE || m->kind == NEW_EPOCH || m->kind == NEW_LEADER)
		check_is_voter(z, p, m);
	if (m->kind == VOTE)
		check_position(z, p, m, m->candidate, (struct zab_position){ m->epoch, m->zxid });
	if (m->kind == ACK_EPOCH)
		check_ack_epoch(z, p, m);
	if (m->kind == NEW_LEADER)
		check_new_leader(z, p, m);
	if (m->kind == PROPOSE) {
		check_is_leader(p, m, epoch_at(p, m->epoch));
		check_txns(z, p, m);
	}
	if (m->kind == ACK || m->kind == ACK_LEADER)
		check_ack(z, p, m);
	if (m->kind == APPLY)
		check_delivery(z, p, m);
	if (m->e->kind == EVENT_CALL || m->e->kind == EVENT_SEND || m->e->kind == EVENT_REPLY)
		check_client_message(z, p, m->e);
}

struct zab *zab_of(struct play *p)
{
	struct zab *z = play_data(p);
	if (z)
		return z;
	z = arena_zero(play_arena(p), sizeof *z);
	play_set_data(p, z);
	const char *config = play_test(p)->config;
	const json_t *observers = config ? json_get(play_json(p, slice_of(config)), "observers") : NULL;
	z->voters = scene_all(p);
	for (size_t i = 0; i < json_array_size(observers); i++) {
		int lane = lane_find(play_lanes(p), slice_of(json_string_value(json_array_get(observers, i))));
		z->voters &= is_node(p, lane) ? ~lane_bit(lane) : z->voters;
	}
	return z;
}

/* A single voter sends no messages, so there is no evidence to check it against. */
static bool has_peers(const struct zab *z)
{
	return quorum(z) > 1;
}

void zab_watch(struct play *p, const struct event *e)
{
	struct zab *z = zab_of(p);
	bool arrival = e->kind == EVENT_RECV;
	if (e->kind == EVENT_START && is_node(p, e->src)) {
		z->reported[e->src] = 0;
		z->leader_restarted |= e->src == z->leader;
		z->node[e->src].started_at = e->seq;
	}
	struct message m = read_message(p, arrival ? trace_message(play_trace(p), e->msg) : e);
	if (m.kind != OTHER && !arrival)
		record_sent(z, p, &m);
	if (m.kind != OTHER && arrival)
		record_arrival(z, p, &m);
	if (!arrival && has_peers(z))
		check_message(z, p, &m);
}

void zab_finish(struct play *p)
{
	struct zab *z = zab_of(p);
	play_measure(p, "last established epoch", (double)z->established, "", NULL);
}
