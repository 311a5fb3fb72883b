#include "spanner.h"

#include "claims.h"
#include "need_field.h"
#include "phase.h"
#include "query.h"
#include "wording.h"

#define PAPER "Peng and Dabek: Percolator (2010), section 2.2"

static const struct wording
	shared_start = { "Uniqueness: no two transactions have the same start_ts", SOURCE_GUIDE ", parts 2 and 4",
		"each transaction has its own start_ts, because shards identify it by that",
		"{a} sent prewrite with start_ts {0} at {@a}. At {@b}, {b} sent one that differs in sender, primary or value",
		"can two nodes, or two transactions on one node, get the same timestamp? Does every lock of a transaction name "
		"the same primary?", .property = "unique timestamps", .subject = SUBJECT("start timestamp", "{0}", 'a'),
		.kind = FINDING_SAFETY, .claims = { CLAIM('a', "prewrote with it"), CLAIM_WRONG('b', "used it for another") } },
	two_commits = { "Atomicity: all writes of a transaction have one commit timestamp", PAPER,
		"every commit of transaction {0} has the commit_ts {1}, like that of {a} at {@a}", "{b} sent {2} at {@b}",
		"does a repeated commit keep its commit_ts? Does a roll forward use the one that the primary returned?",
		.kind = FINDING_SAFETY, .lesson_rule = RULE_PROTOCOL, .subject = SUBJECT("transaction", "{0}", 0),
		.claims = { CLAIM('a', "committed it at {1}"), CLAIM_WRONG('b', "committed it at {2}") } },
	early_commit = { "Atomicity: a transaction commits only after all its keys are locked", PAPER,
		"{b} has the reply to the prewrite of key {1} before it commits transaction {0}",
		"it sent that prewrite at {@a}, and a commit at {@b} without a reply",
		"does the coordinator wait until every prewrite is granted? A duplicate reply must not count twice",
		.kind = FINDING_SAFETY, .lesson_rule = RULE_PROTOCOL, .subject = SUBJECT("transaction", "{0}", 0),
		.claims = { CLAIM('a', "prewrote key {1}"), CLAIM_WRONG('b', "committed without a reply") } },
	below_read = { "Snapshot isolation: no transaction commits below a snapshot that has read its key", PAPER,
		"a commit_ts above {0}, since {a} read key {1} at that timestamp before the prewrite of transaction "
		"{2} arrived", "{b} sent commit with commit_ts {3} at {@b}",
		"does every transaction ask the oracle for a new commit_ts after its last prewrite is granted, even with one "
		"key? The reply to a request that was sent earlier can be too low", .kind = FINDING_SAFETY,
		.lesson_rule = RULE_PROTOCOL, .subject = SUBJECT("key", "{1}", 0),
		.claims = { CLAIM('a', "read it at {0}"), CLAIM('c', "got its prewrite"),
			CLAIM_WRONG('b', "committed it at {3}") } },
	asks_oracle = { "No oracle: with TrueTime, timestamps come from the node's own clock", SOURCE_GUIDE ", part 4",
		"no request for a timestamp, since the config has epsilon_ms", "{a} sent one to {x} at {@a}",
		"does every timestamp, start_ts and commit_ts alike, come from {a}'s own clock?", .kind = FINDING_OTHER,
		.lesson_rule = RULE_NO_ORACLE, .subject = SUBJECT("message", "timestamp", 0),
		.claims = { CLAIM_WRONG('a', "asked {x} for one") } },
	early_secondary = { "Atomicity: the primary decides a transaction's outcome", PAPER,
		"{a} learns the outcome of transaction {0} from its primary, key {1}, before it sends {x} for key {2}",
		"it sent {x} at {@a}, without a reply to a commit or rollback of the primary",
		"does {a} wait for the primary's reply? Once the primary's commit is sent, a timeout says nothing about it",
		.kind = FINDING_SAFETY, .lesson_rule = RULE_COMMIT_POINT, .subject = SUBJECT("transaction", "{0}", 0),
		.claims = { CLAIM_WRONG('a', "sent {x} for key {2}") } };

/* Places in the trace are 0 until the event has happened. */
struct prewrite {
	struct prewrite *next;
	int64_t key;
	const struct event *sent;
	uint64_t arrived;
	const struct event *read; /* of this key before it arrived, with the highest ts; or NULL */
};

/* The read with the highest ts that has reached a key. */
struct latest_read {
	struct latest_read *next;
	int64_t key;
	const struct event *sent;
};

/* Only the reads at the oracle's timestamps. */
struct reads {
	struct latest_read *keys;
	int64_t issued; /* the highest timestamp that the oracle has sent to a node */
};

struct transaction {
	struct transaction *older;
	int64_t start_ts, primary, commit_ts;
	const struct event *first; /* its first prewrite, whose sender is the coordinator */
	struct prewrite *prewrites;
	uint64_t commit;           /* the first that was sent */
	uint64_t decided;          /* the first arrival of a commit or rollback at the primary */
};

/* 0 if the field is missing. */
static int64_t field(const struct event *sent, const char *name) { return field_int_or(sent->text, name, 0); }

static struct transaction *find_transaction(struct transaction *t, const struct event *sent)
{
	int64_t start_ts = field(sent, "start_ts");
	while (t && t->start_ts != start_ts)
		t = t->older;
	return t;
}

static struct prewrite *find_prewrite(const struct transaction *t, const struct event *sent)
{
	int64_t key = field(sent, "key");
	struct prewrite *w = t->prewrites;
	while (w && w->key != key)
		w = w->next;
	return w;
}

static bool knows(struct play *p, uint64_t arrival, const struct event *e)
{
	return arrival && was_known(p, arrival, e->seq, PAST_POSSIBLE);
}

static void on_prewrite(struct play *p, struct transaction *t, const struct event *e)
{
	struct prewrite *w = find_prewrite(t, e);
	if (e->src != t->first->src || field(e, "primary") != t->primary ||
		(w && !fields_same(e->text, w->sent->text, "value")))
		FAIL_AS(p, &shared_start, .at = { t->first->seq, e->seq }, .n = { t->start_ts });
	if (w)
		return;
	w = arena_alloc(play_arena(p), sizeof *w);
	*w = (struct prewrite){ .next = t->prewrites, .key = field(e, "key"), .sent = e };
	t->prewrites = w;
}

static void on_commit(struct play *p, struct transaction *t, const struct event *e)
{
	if (t->commit && field(e, "commit_ts") != t->commit_ts)
		FAIL_AS(p, &two_commits, .at = { t->commit, e->seq },
			.n = { t->start_ts, t->commit_ts, field(e, "commit_ts") },
			.lesson_rule = e->src == t->first->src ? RULE_PROTOCOL : RULE_ROLL_FORWARD);
	for (const struct prewrite *w = t->prewrites; w && !t->commit && e->src == t->first->src; w = w->next)
		if (!knows(p, w->arrived, e))
			FAIL_AS(p, &early_commit, .at = { w->sent->seq, e->seq }, .n = { t->start_ts, w->key });
	for (const struct prewrite *w = t->prewrites; w && !t->commit; w = w->next)
		if (w->read && field(w->read, "ts") > field(e, "commit_ts"))
			FAIL_AS(p, &below_read, .at = { w->read->seq, e->seq, w->arrived },
				.n = { field(w->read, "ts"), w->key, t->start_ts, field(e, "commit_ts") });
	t->commit = t->commit ? t->commit : e->seq;
	t->commit_ts = field(e, "commit_ts");
}

static int rule_of_early_secondary(const struct transaction *t, const struct event *e, const char *type)
{
	bool commits = strcmp(type, "commit") == 0;
	if (e->src == t->first->src)
		return commits ? RULE_COMMIT_POINT : RULE_UNKNOWN_OUTCOME;
	return commits ? RULE_ROLL_FORWARD : RULE_ROLL_BACK;
}

/* The sender may have learned the outcome by a request of its own design, as TiKV does with CheckTxnStatus. */
static bool has_asked_otherwise(struct play *p, const struct transaction *t, const struct event *e)
{
	static const char *const known[] = { "read", "prewrite", "commit", "rollback", "timestamp" };
	FOR_EVENTS(arrival, p, t->first->seq, EVENT_RECV, NULL) {
		if (arrival->seq > e->seq)
			break;
		const struct event *sent = trace_message(play_trace(p), arrival->msg);
		bool is_own = sent && arrival->src == e->src && arrival->dst == shard_of(p, t->primary) &&
			!trace_request(play_trace(p), sent);
		for (size_t i = 0; is_own && i < ARRAY_LEN(known); i++)
			is_own = !event_is(p, sent, known[i]);
		if (is_own && knows(p, arrival->seq, e))
			return true;
	}
	return false;
}

/* Until it has sent a commit, the coordinator may roll back its keys in any order. */
static void check_secondary(struct play *p, const struct transaction *t, const struct event *e, const char *type)
{
	int primary_shard = shard_of(p, t->primary);
	if (field(e, "key") == t->primary || e->src == primary_shard || (e->src == t->first->src && !t->commit))
		return;
	if (!knows(p, t->decided, e) && !has_asked_otherwise(p, t, e))
		FAIL_AS(p, &early_secondary, .at = { e->seq }, .n = { t->start_ts, t->primary, field(e, "key") },
			.text = { type }, .lesson_rule = rule_of_early_secondary(t, e, type));
}

static struct latest_read *latest_read_of(struct play *p, struct reads *reads, int64_t key)
{
	struct latest_read *r = reads->keys;
	while (r && r->key != key)
		r = r->next;
	if (r)
		return r;
	r = arena_alloc(play_arena(p), sizeof *r);
	*r = (struct latest_read){ .next = reads->keys, .key = key };
	return reads->keys = r;
}

/* Call for each arrival, before on_arrival. */
static void track_reads(struct play *p, struct reads *reads, struct transaction *all, const struct event *sent)
{
	struct slice type = trace_type_name(play_trace(p), sent->type);
	if (slice_is(type, "timestamp_ok") && field(sent, "ts") > reads->issued)
		reads->issued = field(sent, "ts");
	if (slice_is(type, "read") && field(sent, "ts") <= reads->issued) {
		struct latest_read *r = latest_read_of(p, reads, field(sent, "key"));
		r->sent = r->sent && field(r->sent, "ts") >= field(sent, "ts") ? r->sent : sent;
	}
	struct transaction *t = slice_is(type, "prewrite") ? find_transaction(all, sent) : NULL;
	struct prewrite *w = t ? find_prewrite(t, sent) : NULL;
	if (w && !w->arrived)
		w->read = latest_read_of(p, reads, w->key)->sent;
}

static void on_arrival(struct transaction *t, const struct event *sent, bool is_prewrite, uint64_t arrival)
{
	struct prewrite *w = is_prewrite ? find_prewrite(t, sent) : NULL;
	if (w && !w->arrived)
		w->arrived = arrival;
	if (!is_prewrite && !t->decided && field(sent, "key") == t->primary)
		t->decided = arrival;
}

static struct transaction *new_transaction(struct play *p, struct transaction *older, const struct event *e)
{
	struct transaction *t = arena_alloc(play_arena(p), sizeof *t);
	*t = (struct transaction){ .older = older, .start_ts = field(e, "start_ts"), .primary = field(e, "primary"),
		.first = e };
	return t;
}

/* Returns the list of transactions, which a first prewrite extends. */
static struct transaction *read_event(struct play *p, struct reads *reads, struct transaction *all,
	const struct event *e)
{
	const struct event *sent = e->kind == EVENT_RECV ? trace_message(play_trace(p), e->msg) : e;
	if (!sent || sent->kind != EVENT_SEND || !lane_is_node(play_lanes(p), e->src) ||
		!lane_is_node(play_lanes(p), e->dst))
		return all;
	if (e != sent)
		track_reads(p, reads, all, sent);
	struct slice type = trace_type_name(play_trace(p), sent->type);
	bool is_prewrite = slice_is(type, "prewrite"), is_commit = slice_is(type, "commit");
	int64_t start_ts;
	if ((!is_prewrite && !is_commit && !slice_is(type, "rollback")) ||
		!have_int_field(p, sent, "start_ts", &start_ts, "the order of a transaction's requests") || start_ts <= 0)
		return all;
	struct transaction *t = find_transaction(all, sent);
	if (!t && is_prewrite && e == sent)
		t = all = new_transaction(p, all, e);
	if (t && e != sent)
		on_arrival(t, sent, is_prewrite, e->seq);
	if (!t || e != sent)
		return all;
	if (is_prewrite)
		on_prewrite(p, t, e);
	if (is_commit)
		on_commit(p, t, e);
	if (!is_prewrite)
		check_secondary(p, t, e, type.s);
	return all;
}

static void need_no_oracle(struct play *p)
{
	if (!field_value(slice_of(play_test(p)->config), "epsilon_ms").s)
		return;
	FOR_EVENTS(e, p, 0, EVENT_SEND, "timestamp")
		if (lane_is_node(play_lanes(p), e->src) && lane_is_node(play_lanes(p), e->dst) && e->src != e->dst)
			FAIL_AS(p, &asks_oracle, .at = { e->seq }, .text = { play_node_name(p, e->dst) });
}

void need_protocol(struct play *p)
{
	struct transaction *all = NULL;
	struct reads reads = { 0 };
	need_no_oracle(p);
	for (uint64_t seq = 1; seq <= trace_count(play_trace(p)); seq++)
		all = read_event(p, &reads, all, trace_at(play_trace(p), seq));
}
