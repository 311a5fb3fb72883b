/* raft-kv.c - a key-value store on top of Raft: `read`, `write` and `cas` to any node, linearizable whatever happens to
 * the network and the nodes, each operation once although clients ask again, and no stale read from a leader that is
 * none any more.
 *
 * What clients do, and whether their answers fit together, is the kit's (kv.h). The scripts here hurt the cluster where
 * it hurts most. For that they want to know the leader; they take it from the nodes' `state` reports if there are any,
 * and guess otherwise, so that a node without reports can be judged too. What is reported is held against the rules of
 * parts/raft.h.
 *
 * What is no rule: who answers a client that asked a follower (the follower itself, by asking the leader, or nobody,
 * with error 11), how a read is made linearizable (the log, ReadIndex, a lease that is short enough), and what the
 * nodes say to one another. */
#include "calls.h"
#include "carried.h"
#include "field.h"
#include "kit.h"
#include "kv.h"
#include "kv_findings.h"
#include "kv_live.h"
#include "kv_retries.h"
#include "kv_compaction.h"
#include "kv_leader_faults.h"
#include "kv_shortcuts.h"
#include "kv_workload.h"
#include "lab_page.h"
#include "op_facts.h"
#include "parts/boundary_crashes.h"
#include "parts/pace.h"
#include "parts/pictures.h"
#include "parts/raft.h"
#include "parts/raft_candidates.h"
#include "phase.h"
#include "query.h"
#include "raft_kv_crowd.h"
#include "situation.h"
#include "suspects.h"
#include "swarm.h"
#include "wording.h"

enum {
	SETTLE_MS = 3000,        /* so long a script waits for a leader */
	ELECTION_MS = 400,       /* as a rule enough for a new leader */
	SNAPSHOT_ENTRIES = 20,   /* also in the tests' config */
	LIMIT_MS = 5 * LAB_LIMIT_MS,
	STORAGE_SLACK = 4096,
	REJECTED_KEY = 251, SWEPT_KEY = 252,
	PLAIN_KEY = 200          /* no client of kv.h uses it, or a tenth of it */
};

enum {
	RULE_PROGRESS = 3, RULE_VALIDATION = 4, RULE_REPORTS = 7, RULE_NO_SESSION = 16, RULE_BOUNDED = 17,
	RULE_SNAPSHOTS = 18, RULE_CATCHING_UP = 19
};

/* The most that a data folder held, and whose it was, when there had been so many operations. */
struct weight { int64_t bytes; int node; size_t ops; };

struct world {
	struct raft raft;
	struct weight early, late;
	bool has_zero; /* PLAIN_KEY has the value 0 */
	struct kv_op *refused[2]; /* a cas that got error 20, and one that got error 22 */
	const struct op *unrepeatable; /* from kv_send_unrepeatable */
	int64_t refusal_keys;     /* how many keys these have used */
};

static void watch(struct play *p, const struct event *e)
{
	struct world *w = play_data(p);
	if (w)
		raft_watch(&w->raft, p, e);
}

/* --- who leads --- */

static int leader_now(struct play *p)
{
	const struct world *w = play_data(p);
	return raft_leader(&w->raft, p);
}

static bool there_is_a_leader(struct play *p, void *arg)
{
	(void)arg;
	return leader_now(p) >= 0;
}

static bool has_reports(struct play *p)
{
	const struct world *w = play_data(p);
	bool reports = false;
	for (int i = 0; i < play_nodes(p); i++)
		reports |= w->raft.node[i].state_seq != 0;
	return reports;
}

/* When nobody says who it is, the node that answered last, which mostly is it; or else a node by chance. */
static lane_set leader(struct play *p)
{
	const struct op *answered = kv_of(p)->answered;
	int guess = (int)rng_below(play_rng(p), (uint64_t)play_nodes(p));
	if (answered && play_is_up(p, answered->node))
		guess = answered->node;
	if (has_reports(p))
		play_until(p, there_is_a_leader, NULL, pace_election_ms(p, SETTLE_MS));
	return lane_bit(leader_now(p) >= 0 ? leader_now(p) : guess);
}

/* A design without a leader has no heartbeats to wait for. */
static void await_heartbeats(struct play *p, lane_set node, int64_t ms)
{
	if (has_reports(p))
		pace_await_heartbeats(p, node, ms);
	else
		play_for(p, ms);
}

/* Followers that have received append_entries since that place, and accepted none. */
static lane_set stuck_followers(struct play *p, uint64_t since)
{
	lane_set stuck = 0;
	FOR_EVENTS(e, p, since, EVENT_RECV, "append_entries")
		stuck |= lane_bit(e->dst);
	FOR_EVENTS(e, p, since, EVENT_SEND, "append_entries_ok")
		stuck &= field_is_true(e->text, "success") ? ~lane_bit(e->src) : ~(lane_set)0;
	return stuck;
}

static const char *why_stalled(struct play *p, const struct kv_op *o)
{
	if (!play_test(p)->config || leader_now(p) < 0)
		return NULL;
	lane_set stuck = stuck_followers(p, kv_call(o));
	if (stuck)
		return play_text(p, "since this request, %s got append_entries and acknowledged none. Compare prev_log_index "
			"with the end of that follower's snapshot", play_node_name(p, lane_first(stuck)));
	return "does the leader commit and apply the request, and does the reply go to the right client?";
}

static const char *tell(struct play *p, int node)
{
	const struct world *w = play_data(p);
	return raft_story(p, &w->raft, node);
}

static const struct raft_leader *later(const struct raft_leader *a, const struct raft_leader *b)
{
	return !a || b->term > a->term ? b : a;
}

/* The last leader before the answer, and the last time that the node which gave it became leader; NULL: never. */
struct leaders { const struct raft_leader *last, *own; };

static struct leaders leaders_before(struct play *p, const struct op *answer)
{
	const struct world *w = play_data(p);
	struct leaders of = { NULL, NULL };
	for (const struct raft_leader *l = w->raft.leader; l; l = l->next) {
		if (l->seq >= answer->return_seq)
			continue;
		of.last = later(of.last, l);
		of.own = l->node == answer->node ? later(of.own, l) : of.own;
	}
	return of;
}

static const char *why_lost(struct play *p, const struct op *write)
{
	const struct leaders of = leaders_before(p, write);
	const char *name = play_node_name(p, write->node);
	if (!of.own || of.last->term == of.own->term)
		return NULL;
	return hint_diagnosis(p, of.last->seq, write->return_seq, play_text(p,
		"%s was leader of term %lld, but %s had won term %lld by the time %s sent write_ok. Does it "
		"check that the applied entry is the one this client submitted?", name, (long long)of.own->term,
		play_node_name(p, of.last->node), (long long)of.last->term, name));
}

static bool led_alone(struct play *p, const struct op *answer, uint64_t since)
{
	const struct leaders of = leaders_before(p, answer);
	return of.own && of.own == of.last && of.own->seq < since;
}

/* It asked nobody, and waited for nothing. */
static bool answered_alone(struct play *p, const struct op *answer)
{
	return trace_at(play_trace(p), answer->return_seq)->cause == answer->call_seq;
}

/* An old leader answered by itself. What may have made it believe in a lease just before; "": nothing. */
static const char *lease_hint(struct play *p, const struct op *answer)
{
	const struct trace *t = play_trace(p);
	const int64_t lease_ns = ELECTION_MS * NS_PER_MS;
	for (uint64_t seq = answer->call_seq; seq > 0 && trace_at(t, seq)->t_ns > answer->call_ns - lease_ns; seq--) {
		const struct event *e = trace_at(t, seq);
		const struct event *sent = e->kind == EVENT_RECV && e->dst == answer->node ? trace_message(t, e->msg) : NULL;
		if (sent && e->t_ns - sent->t_ns > lease_ns)
			return play_text(p, " If you use a lease: a message received at %s was sent at %s. Measure the lease from "
				"when the heartbeat was sent",
				say_time(p, e->t_ns), say_time(p, sent->t_ns));
		if (e->kind == EVENT_START && e->src != answer->node)
			return play_text(p, " If you use a lease: %s restarted at %s. After a restart, a node must withhold its "
				"vote until any lease has expired", play_node_name(p, e->src), say_time(p, e->t_ns));
	}
	return "";
}

/* The reply followed a message from another node that was sent before the request. "": it did not. */
static const char *earlier_round_hint(struct play *p, const struct op *answer)
{
	const struct trace *t = play_trace(p);
	uint64_t cause = trace_at(t, answer->return_seq)->cause;
	const struct event *e = cause ? trace_at(t, cause) : NULL;
	if (!e || e->kind != EVENT_RECV || !lane_is_node(play_lanes(p), e->src))
		return "";
	const struct event *sent = trace_message(t, e->msg);
	return !sent || sent->seq > answer->call_seq ? "" : play_text(p, " It replied on receiving a message that %s had sent "
		"at %s, before this request. Only a round that starts after a read arrives can confirm it. Does the read share "
		"the round or the log entry of an earlier request?", play_node_name(p, e->src), say_time(p, sent->t_ns));
}

/* The value came to the node of that answer before it was acknowledged, and that node has lived since. */
static bool had_got(struct play *p, const struct op *answer, const struct op *write)
{
	const struct world *w = play_data(p);
	int64_t value = report_number(write->request, field_value(write->request, "to").s ? "to" : "value");
	return value >= 0 && w->raft.node[answer->node].start_seq < write->call_seq &&
		next_carrying(p, EVENT_RECV, value, write->call_seq, write->return_seq, scene_all(p), lane_bit(answer->node));
}

/* The last install_snapshot that a node received between two places in the trace; or NULL. */
static const struct event *last_snapshot(struct play *p, int node, uint64_t after, uint64_t before)
{
	const struct trace *t = play_trace(p);
	while ((before = last_event(p, EVENT_RECV, LANE_NONE, node, before)) > after) {
		const struct event *e = trace_at(t, before);
		if (lane_is_node(play_lanes(p), e->src) && slice_is(trace_type_name(t, e->type), "install_snapshot"))
			return e;
	}
	return NULL;
}

/* Since the write, the node that answered got a snapshot from one that had got a snapshot itself. NULL: it did not. */
static const char *relayed_snapshot_hint(struct play *p, const struct op *answer, const struct op *write)
{
	const struct event *second = last_snapshot(p, answer->node, write->return_seq, answer->call_seq);
	const struct event *first = second ? last_snapshot(p, second->src, write->return_seq, second->seq) : NULL;
	return !first ? NULL : hint_diagnosis(p, first->seq, second->seq, play_text(p,
		"after that write, %s received install_snapshot at %s, and sent one to %s at %s. "
		"Does installing a snapshot replace the map, and also the snapshot that the node sends when it leads?",
		play_node_name(p, second->src), say_time(p, first->t_ns), play_node_name(p, answer->node),
		say_time(p, second->t_ns)));
}

/* The leader's last report before the reply, if it shows that its inherited entries were not committed yet; or 0.
 * A leader that reports only its election shows nothing. */
static uint64_t uncommitted_report(struct play *p, const struct raft_leader *l, const struct op *answer)
{
	const struct event *elected = trace_at(play_trace(p), l->seq), *last = elected;
	uint64_t handler = trace_at(play_trace(p), answer->return_seq)->cause;
	bool reports_progress = false;
	FOR_EVENTS(e, p, l->seq, EVENT_STATE, NULL) {
		if (e->src != l->node || report_number(e->text, "term") != l->term ||
			!slice_is(report_text(p, e->text, "role"), "leader"))
			continue;
		reports_progress = true;
		last = e->cause <= handler ? e : last;
	}
	int64_t commit = report_number(last->text, "commit");
	return reports_progress && commit >= 0 && commit < report_number(elected->text, "last_index") ? last->seq : 0;
}

/* lost: nobody has seen that write since. Then it may be in no log at all. */
static const char *why_old(struct play *p, const struct op *answer, const struct op *write, bool lost)
{
	const struct leaders of = leaders_before(p, answer);
	const struct raft_leader *last = of.last, *own = of.own;
	const char *name = play_node_name(p, answer->node);
	if (own && last->term > own->term)
		return hint_diagnosis(p, last->seq, answer->return_seq, play_text(p,
			"%s was leader of term %lld, but %s had already won term %lld. Does %s confirm its "
			"leadership with a majority before replying?%s",
			name, (long long)own->term, play_node_name(p, last->node), (long long)last->term, name,
			answered_alone(p, answer) ? lease_hint(p, answer) : earlier_round_hint(p, answer)));
	uint64_t report = own && own->seq > write->return_seq ? uncommitted_report(p, own, answer) : 0;
	if (report)
		return hint_diagnosis(p, report, answer->return_seq, play_text(p,
			"%s became leader after that write, and replied when its reported commit index, %lld, was still below the end "
			"of the log that it had inherited. Does a new leader commit an entry from its own term before serving reads?",
			name, (long long)report_number(trace_at(play_trace(p), report)->text, "commit")));
	if (own && own->seq > write->return_seq && (!lost || answered_alone(p, answer)))
		return hint_diagnosis(p, own->seq, answer->return_seq, play_text(p,
			"%s became leader at %s, after the write was acknowledged. Does a new leader commit an "
			"entry from its own term before serving reads?",
			name, say_time(p, trace_at(play_trace(p), own->seq)->t_ns)));
	if (own && own->seq > write->return_seq && had_got(p, answer, write))
		return play_text(p, "%s received that write as a follower. Do followers apply committed entries to their map? "
			"If so, check whether a majority stored the entry", name);
	return relayed_snapshot_hint(p, answer, write);
}

/* The node that replied has installed a snapshot, or restarted with a compacted log, since the first request. */
static int narrower_rule(struct play *p, const char *property, uint64_t since, const struct event *wrong)
{
	bool is_about_state = strcmp(property, PROPERTY_LINEARIZABILITY) == 0 ||
		strcmp(property, PROPERTY_EXACTLY_ONCE) == 0 || strcmp(property, PROPERTY_SAME_REPLY) == 0;
	if (strcmp(property, PROPERTY_PROGRESS) == 0)
		return play_test(p)->config && kv_of(p)->n > SNAPSHOT_ENTRIES && leader_now(p) >= 0 &&
			stuck_followers(p, since) ? RULE_CATCHING_UP : 0;
	const struct event *snapshot = last_snapshot(p, wrong->src, since, wrong->seq);
	if (strcmp(property, PROPERTY_FRESH_READS) == 0 && snapshot &&
		last_snapshot(p, snapshot->src, since, snapshot->seq))
		return kv_is_deposed(p, wrong, "append_entries", "term") ? 0 : RULE_SNAPSHOTS;
	if (!is_about_state || !play_test(p)->config)
		return 0;
	bool has_restarted = blamed_restart(p, wrong->src, since, wrong->seq);
	bool has_compacted = kv_of(p)->n > SNAPSHOT_ENTRIES && play_test(p)->part;
	return snapshot || (has_restarted && has_compacted) ? RULE_SNAPSHOTS : 0;
}

/* Leaders are killed until that node leads, which has it all from a snapshot. */
static void replace_leader(struct play *p, lane_set wanted, int64_t times)
{
	for (lane_set old; times > 0 && (old = leader(p)) != wanted; times--) {
		scene_kill(p, old);
		play_for(p, ELECTION_MS);
		leader(p);
		scene_start(p, old);
	}
	play_sometimes(p, times > 0 || leader_now(p) == lane_first(wanted), "the node that fell behind becomes the leader");
}

/* --- bad days --- */

static void bad_days(struct play *p, unsigned kinds, int64_t every_ms, int64_t hold_ms, int64_t ms)
{
	play_nemesis(p, &(struct nemesis){ .kinds = kinds | NEMESIS_HALVES | NEMESIS_ISOLATE | NEMESIS_BRIDGE | NEMESIS_RING |
		NEMESIS_ONE_WAY | NEMESIS_ISOLATE_ROLE, .role = leader_now, .every_ms = every_ms, .hold_ms = hold_ms,
		.duration_ms = ms });
}

static void cut_often(struct play *p, lane_set set, int64_t ms) { (void)set, bad_days(p, 0, 600, 1500, ms); }

static void hurt_all(struct play *p, lane_set set, int64_t ms)
{
	(void)set;
	bad_days(p, NEMESIS_KILL | NEMESIS_PAUSE | NEMESIS_LOSS | NEMESIS_LATENCY | NEMESIS_SWIZZLE | NEMESIS_KILL_ROLE, 400,
		1200, ms);
}

static void slow(struct play *p, lane_set senders, int64_t ms)
{
	play_latency(p, senders, scene_all(p), pace_election_ms(p, ms), 0, DIST_CONSTANT);
}

static void garbage(struct play *p, lane_set set, int64_t n)
{
	static const char *const between_nodes[] = {
		"{\"type\":\"request_vote\"}", "{\"type\":\"request_vote\",\"term\":\"7\"}",
		"{\"type\":\"append_entries\",\"term\":null}",
		"{\"type\":\"append_entries_ok\"," TO_NOTHING "}", "{\"type\":\"install_snapshot\"}",
		"{\"type\":\"write\",\"key\":11,\"value\":2,\"session\":\"g2\",\"seq\":-1}",
	};
	(void)set, (void)n;
	for (size_t i = 0; i < ARRAY_LEN(between_nodes); i++)
		for (int node = 0; node < play_nodes(p); node++)
			play_throw(p, node, slice_of(between_nodes[i]));
	scene_garbage(p);
}

/* --- requests that come again --- */

/* Two requests of one operation have the same answer, as far as they have any. */
static void need_same(struct play *p, const struct kv_op *o, const struct op *first, const struct op *again,
	const char *hint)
{
	static const struct wording two_answers = { "Exactly-once semantics: an operation takes effect once",
		"Raft (extended version), section 8; Ongaro's thesis, section 6.3",
		"the same reply to both copies of {x} (session s{0}, seq {1})",
		"{b} replied {y}, then {d} replied {z}", NULL, .kind = FINDING_SAFETY,
		.property = PROPERTY_SAME_REPLY };
	if (op_has_kv_result(first) && op_has_kv_result(again) &&
			(first->status != again->status || first->code != again->code))
		FAIL_AS(p, &two_answers, .at = { first->call_seq, first->return_seq, again->call_seq, again->return_seq },
			.n = { o->session, o->seq }, .hint = hint,
			.text = { kv_name(p, o), play_quote(p, first->answer), play_quote(p, again->answer) },
			.property = PROPERTY_SAME_REPLY,
			.lesson_rule = kv_narrower_rule(p, PROPERTY_SAME_REPLY, first->call_seq, again->return_seq),
			.subject = kv_subject(p, first), .claims = { kv_claim(p, first), kv_wrong_claim(p, again) });
}

/* A client without patience: its second request comes while the first one is on its way into the log. */
static void ask_twice(struct play *p, lane_set set, int64_t n)
{
	struct kv_client *c = kv_client_new(p, kv_of(p), scene_all(p));
	const struct kv_op *written = kv_need(p, c, kv_write(p, c, 0));
	struct kv_op *o = kv_cas(p, c, 0, written->value);
	(void)set, (void)n;
	const struct op *first = kv_try(p, o, written->answered->node), *again = kv_try(p, o, written->answered->node);
	play_wait(p, first);
	play_wait(p, again);
	need_same(p, o, first, again, "does {b} check for duplicates when it applies an entry? A retry can arrive while "
		"the original is in the log but not yet applied");
	kv_need(p, c, o);
}

/* A compare-and-set is refused. Then the value is the one that it wanted, and the same request comes again. */
static void refuse_again(struct play *p, lane_set set, int64_t n)
{
	struct kv_client *a = kv_client_new(p, kv_of(p), scene_all(p)), *b = kv_client_new(p, kv_of(p), scene_all(p));
	struct kv_op *written = kv_write(p, a, 0), *o = kv_cas(p, b, 0, written->value);
	(void)set, (void)n;
	const struct op *first = kv_need(p, b, o)->answered;
	kv_need(p, a, written);
	const struct op *again = kv_try(p, o, written->answered->node);
	play_wait(p, again);
	need_same(p, o, first, again,
		"does {b} store error replies in the session table too? A retry must get the original result");
}

/* A client that was refused does something else, in the same session: no node ever hears of one seq. */
static void go_on(struct play *p, lane_set set, int64_t n)
{
	struct kv_client *c = kv_client_new(p, kv_of(p), scene_all(p));
	int asked = kv_need(p, c, kv_write(p, c, 0))->answered->node, other = (asked + 1) % play_nodes(p);
	struct kv_op *o = kv_write(p, c, 0);
	(void)set, (void)n;
	play_wait(p, kv_try(p, o, other));
	kv_take(p, o);
	kv_let_go(c, o);
	kv_need(p, c, kv_write(p, c, 0));
}

static int serving_node(struct play *p)
{
	struct kv_client *c = kv_client_new(p, kv_of(p), scene_here(p));
	return kv_need(p, c, kv_write(p, c, 1))->answered->node;
}

/* On a new key, one cas gets error 20 and another error 22. Afterwards the key has the value that both expected. */
static void collect_refusals(struct play *p, lane_set set, int64_t n)
{
	struct world *w = play_data(p);
	int64_t key = KV_KEYS + w->refusal_keys++;
	struct kv_client *last_writer = kv_client_new(p, kv_of(p), scene_here(p));
	struct kv_client *writer = kv_client_new(p, kv_of(p), scene_here(p));
	struct kv_op *expected = kv_write(p, last_writer, key);
	(void)set, (void)n;
	for (size_t i = 0; i < ARRAY_LEN(w->refused); i++) {
		struct kv_client *c = kv_client_new(p, kv_of(p), scene_here(p));
		kv_need(p, c, w->refused[i] = kv_cas(p, c, key, expected->value));
		kv_need(p, writer, kv_write(p, writer, key));
	}
	expected->give_up_ns = play_now(p) + KV_GIVE_UP_MS * NS_PER_MS;
	kv_need(p, last_writer, expected);
}

static void retry_refusals(struct play *p, lane_set set, int64_t n)
{
	const struct world *w = play_data(p);
	int node = serving_node(p);
	(void)set, (void)n;
	for (size_t i = 0; i < ARRAY_LEN(w->refused); i++) {
		const struct op *again = kv_try(p, w->refused[i], node);
		play_wait(p, again);
		need_same(p, w->refused[i], w->refused[i]->answered, again,
			"does a snapshot keep each session's whole reply, including the code of an error?");
	}
}

/* --- requests without a session --- */

static void plain_requests(struct play *p, lane_set set, int64_t n)
{
	struct world *w = play_data(p);
	(void)set, (void)n;
	w->has_zero = kv_try_plain_requests(p, serving_node(p), PLAIN_KEY);
	kv_try_plain_requests(p, serving_node(p), PLAIN_KEY / 10); /* as a string, it is a prefix of the first key */
}

static void still_zero(struct play *p, lane_set set, int64_t n)
{
	const struct world *w = play_data(p);
	(void)set, (void)n;
	if (w->has_zero)
		kv_need_still_zero(p, serving_node(p), PLAIN_KEY);
}

static bool is_malformed(const struct op *o)
{
	return o->status == OP_FAILED && o->code == ERROR_MALFORMED;
}

/* One node after another, as a follower need not look at a request. Returns the last try. */
static const struct op *ask_around(struct play *p, int node, const char *body)
{
	for (int64_t until = play_now(p) + KV_GIVE_UP_MS * NS_PER_MS;; node = (node + 1) % play_nodes(p)) {
		const struct op *o = play_send_body(p, -1, node, slice_of(body), KV_TRY_MS);
		play_wait(p, o);
		if (op_has_kv_result(o) || is_malformed(o) || play_now(p) >= until)
			return o;
		play_for(p, KV_PAUSE_MS);
	}
}

/* Only requests that got error 12 have named this key. */
static void need_no_effect(struct play *p, const struct op *rejected, int key, int rule)
{
	const struct op *read = ask_around(p, rejected->node,
		play_text(p, "{\"type\":\"read\",\"key\":%d,\"session\":\"r%d\",\"seq\":1}", key, key));
	if (read->status == OP_OK)
		FAIL_OPS(p, OPS(rejected, read), .rule = "Input validation: a rejected request has no effect",
			.kind = FINDING_SAFETY, .expected = play_text(p, "error 20, since every write of key %d got error 12", key),
			.seen = play_text(p, "%s found a value for that key", play_node_name(p, read->node)),
			.hint = "does the handler return after the error, before it logs or executes the request?",
			.lesson_rule = rule, .subject = kv_subject(p, read),
			.claims = { CLAIM(rejected->return_seq, "rejected the write"), kv_wrong_claim(p, read) });
}

static void mistyped_seq(struct play *p, lane_set set, int64_t n)
{
	(void)set, (void)n;
	const struct op *op = ask_around(p, serving_node(p), play_text(p,
		"{\"type\":\"write\",\"key\":%d,\"value\":1,\"session\":\"g1\",\"seq\":\"one\"}", REJECTED_KEY));
	if (!is_malformed(op))
		FAIL_OPS(p, OPS(op), .rule = "Input validation: a seq is an integer", .seen = say_answer(p, op),
			.kind = FINDING_OTHER, .expected = play_text(p, "error 12 for %s", play_quote(p, op->request)),
			.hint = "does the node check the types of session and seq before it logs a request?",
			.lesson_rule = RULE_NO_SESSION, .subject = kv_subject(p, op), .claims = { kv_wrong_claim(p, op) });
	need_no_effect(p, op, REJECTED_KEY, RULE_NO_SESSION);
}

/* --- shortcuts --- */

static void ask_deposed(struct play *p, lane_set a, int64_t n)
{
	(void)n;
	kv_ask_deposed_leader(p, scene_all(p), lane_first(a));
}

static void replace_plain(struct play *p, lane_set a, int64_t n)
{
	(void)n;
	kv_replace_plain_writes(p, scene_all(p), lane_first(a));
}

static void retry_unchanged(struct play *p, lane_set set, int64_t n) { (void)n, kv_retry_unchanged(p, set); }

static void send_unrepeatable(struct play *p, lane_set set, int64_t n)
{
	struct world *w = play_data(p);
	(void)n;
	w->unrepeatable = kv_send_unrepeatable(p, set);
}

static void applied_once(struct play *p, lane_set set, int64_t n)
{
	const struct world *w = play_data(p);
	(void)n;
	kv_need_applied_once(p, set, w->unrepeatable);
}

/* --- crashes right after an acknowledgement --- */

/* Only the leader and one follower have the write. One of the two restarts, and must form a majority without the
 * other. */
static void crash_holder(struct play *p, lane_set set, int64_t crashes_leader)
{
	struct world *w = play_data(p);
	lane_set a = leader(p), behind = lane_bit(play_one(p, scene_all(p) & ~a));
	lane_set victim = crashes_leader ? a : scene_all(p) & ~a & ~behind;
	bool can_tear = raft_can_tear(p);
	(void)set;
	scene_alone(p, behind);
	struct kv_client *c = kv_client_new(p, kv_of(p), scene_here(p));
	int node = kv_need(p, c, kv_write(p, c, 0))->answered->node;
	if (can_tear && victim == lane_bit(node) && leader_now(p) == node) { /* it may be saving a snapshot */
		raft_tear(&w->raft, p, node);
	} else {
		scene_alone(p, scene_all(p));
		scene_kill(p, victim);
		scene_start(p, victim);
	}
	scene_alone(p, scene_all(p) & ~victim & ~behind);
	c->nodes = scene_here(p);
	kv_need(p, c, kv_read(p, c, 0));
	play_heal(p);
	play_for(p, ELECTION_MS);
}

static void write_unanswered(struct play *p, int node)
{
	struct kv_client *c = kv_client_new(p, kv_of(p), lane_bit(node));
	struct kv_op *write = kv_write(p, c, 0);
	kv_try(p, write, node);
	kv_let_go(c, write);
}

static void meet_three_candidates(struct play *p, lane_set set, int64_t n)
{
	struct world *w = play_data(p);
	(void)set;
	(void)n;
	if (has_reports(p))
		raft_meet_three_candidates(&w->raft, p, lane_first(leader(p)), write_unanswered);
}

/* --- a leader that is one no more, and does not know it --- */

/* Its clients wait for what is in its log alone. The others put something else there, and then it hears of them. */
static void replace_waiting(struct play *p, lane_set a, int64_t n)
{
	struct kv_client *other = kv_client_new(p, kv_of(p), scene_all(p) & ~a), *client[KV_KEYS] = { NULL };
	struct kv_op *o[KV_KEYS];
	(void)n;
	scene_alone(p, a);
	for (int key = 1; key < KV_KEYS; key++) {
		client[key] = kv_client_new(p, kv_of(p), a);
		kv_try(p, o[key] = kv_write(p, client[key], key), lane_first(a));
	}
	for (int i = 0; i < KV_KEYS; i++)
		kv_need(p, other, kv_write(p, other, 0));
	play_sometimes(p, o[1]->tries[0]->status == OP_PENDING, "a deposed leader rejoins while a client still waits for it");
	play_calm(p);
	for (int key = 1; key < KV_KEYS; key++) {
		play_wait(p, o[key]->tries[0]);
		kv_take(p, o[key]);
		kv_let_go(client[key], o[key]);
	}
}

/* It asks the others, and their answers take a second. Meanwhile they have another leader, and a new value. When it
 * hears what they have said, that is long past. */
static void hear_late(struct play *p, lane_set a, int64_t ms)
{
	enum { READS = 20, EVERY_MS = 5, HEARTBEAT_MS = 60 };
	lane_set others = scene_all(p) & ~a;
	struct kv_client *writer = kv_client_new(p, kv_of(p), others), *reader[READS + 1];
	struct kv_op *o[READS + 1];
	for (int i = 0; i <= READS; i++)
		reader[i] = kv_client_new(p, kv_of(p), a);
	ms = pace_election_ms(p, ms);
	int64_t asked_ns = play_now(p), heard_ns = asked_ns + ms * NS_PER_MS;
	play_latency(p, others, a, ms, 0, DIST_CONSTANT);
	kv_try(p, o[READS] = kv_read(p, reader[READS], 0), lane_first(a));
	await_heartbeats(p, a, HEARTBEAT_MS);
	int64_t gap_ms = EVERY_MS * (play_now(p) - asked_ns) / NS_PER_MS / HEARTBEAT_MS; /* the reads span all replies */
	play_heal(p);
	scene_alone(p, a);
	kv_need(p, writer, kv_write(p, writer, 0));
	kv_need(p, writer, kv_read(p, writer, 0));
	play_sometimes(p, play_now(p) < heard_ns, "a deposed leader gets old replies after its successor has committed");
	play_for(p, (heard_ns - play_now(p)) / NS_PER_MS - EVERY_MS);
	play_heal(p);
	play_latency(p, others, a, ms, 0, DIST_CONSTANT); /* or it hears of the new term before the old answers */
	for (int i = 0; i < READS; i++, play_for(p, gap_ms))
		kv_try(p, o[i] = kv_read(p, reader[i], 0), lane_first(a));
	play_heal(p);
	for (int i = 0; i <= READS; i++) {
		play_wait(p, o[i]->tries[0]);
		kv_take(p, o[i]);
		kv_let_go(reader[i], o[i]);
	}
}

/* Writes that no client waits for. They make the node's log longer than the next leader's. */
static void fill_log(struct play *p, lane_set node, int64_t n)
{
	for (int i = 0; i < n; i++)
		play_send_body(p, -1, lane_first(node), slice_of(play_text(p,
			"{\"type\":\"write\",\"key\":%d,\"value\":%d,\"session\":\"f%d\",\"seq\":1}", PLAIN_KEY, i, i)), KV_TRY_MS);
}

static bool has_leader(struct play *p, void *set)
{
	return leader_now(p) >= 0 && (*(const lane_set *)set & lane_bit(leader_now(p)));
}

/* All links go down as soon as one of these nodes wins, so that its voters learn its term but get none of its
 * entries. */
static void isolate_winner(struct play *p, lane_set set, int64_t limit_ms)
{
	play_until(p, has_leader, &set, pace_election_ms(p, limit_ms));
	scene_alone(p, scene_all(p));
}

/* The node is the only one that can win an election, but it does not have to. */
static void await_reelection(struct play *p, lane_set set, int64_t limit_ms)
{
	bool leads = play_until(p, has_leader, &set, pace_election_ms(p, limit_ms));
	play_sometimes(p, leads || !has_reports(p), "the only node that can win an election is elected");
}

/* A stale read after late acknowledgements needs three faults in a row, which random schedules rarely produce. So a
 * quarter of the seeds spend half of their time on that sequence, with the logs and terms that the storm has left. */
static bool has_late_replies(struct play *p)
{
	return swarm_option(p, "late answers") && swarm_option(p, "short storm");
}

static void storm(struct play *p, lane_set set, int64_t ms)
{
	(void)set;
	kv_storm(p, has_late_replies(p) ? ms / 2 : ms, leader_now);
}

static void deliver_late_replies(struct play *p)
{
	struct kv_client *writer = kv_client_new(p, kv_of(p), scene_all(p));
	kv_need(p, writer, kv_write(p, writer, 0));
	int64_t delay_ms = rng_between(play_rng(p), 600, 1000);
	hear_late(p, leader(p), delay_ms);
}

static bool has_final_crash(struct play *p)
{
	return !has_late_replies(p) && play_nodes(p) == 3 && swarm_option(p, "crash after a write");
}

/* Among the seeds that end in neither of these ways. */
static bool has_other_ending(struct play *p, bool pauses)
{
	return !has_late_replies(p) && !has_final_crash(p) && play_nodes(p) >= 3 && swarm_option(p, "other ending") &&
		swarm_option(p, "paused leader") == pauses;
}

static bool has_paused_leader(struct play *p) { return has_other_ending(p, true); }
static bool has_pivot(struct play *p) { return has_other_ending(p, false); }

static void crash_after_write(struct play *p)
{
	crash_holder(p, 0, swarm_option(p, "of the leader"));
}

/* --- followers and snapshots --- */

static void tear_compaction(struct play *p, lane_set node, int64_t most)
{
	struct world *w = play_data(p);
	kv_tear_compaction(&w->raft, p, node, most);
}

enum { SWEPT_NODE = 0 };

static void compact_log(struct play *p, int64_t round)
{
	(void)round;
	kv_write_until_replica_compacts(p, kv_client_new(p, kv_of(p), scene_here(p)), SWEPT_NODE, 2 * SNAPSHOT_ENTRIES);
}

static const struct op *begin_write(struct play *p, int64_t round)
{
	return play_send_body(p, -1, lane_first(leader(p)), slice_of(play_text(p,
		"{\"type\":\"write\",\"key\":%d,\"value\":1,\"session\":\"w%lld\",\"seq\":1}", SWEPT_KEY,
		(long long)round)), ELECTION_MS);
}

/* The restarted node is part of the only majority. */
static void write_through_swept(struct play *p, int64_t round)
{
	scene_alone(p, lane_bit(1 + (int)(round % 2)));
	struct kv_client *c = kv_client_new(p, kv_of(p), scene_here(p));
	kv_need(p, c, kv_read(p, c, 0));
	kv_need(p, c, kv_write(p, c, 0));
	play_heal(p);
}

static void crash_after_snapshot(struct play *p)
{
	sweep_crashes(p, &(struct crash_sweep){ .node = SWEPT_NODE, .reach = compact_log, .begin = begin_write,
		.write = write_through_swept });
}

/* A follower misses dozens of keys and sessions, and stays cut off for a minute. It catches up, and then leads.
 * Afterwards all nodes restart. */
static void crowd(struct play *p, lane_set set, int64_t n)
{
	(void)set, (void)n;
	lane_set behind = lane_bit(play_one(p, scene_all(p) & ~leader(p)));
	scene_alone(p, behind);
	crowd_fill(p);
	play_for(p, CROWD_OUTAGE_MS);
	serving_node(p);
	play_heal(p);
	play_for(p, 2 * ELECTION_MS);
	replace_leader(p, behind, 8);
	crowd_check(p);
	scene_kill(p, scene_all(p));
	scene_start(p, scene_all(p));
	crowd_check(p);
}

/* --- the log does not grow for ever --- */

static void weigh(struct play *p, lane_set set, int64_t n)
{
	struct world *w = play_data(p);
	(void)set, (void)n;
	w->late.ops = kv_of(p)->n;
	for (int node = 0; node < play_nodes(p); node++)
		if (play_storage_bytes(p, node) > w->late.bytes)
			w->late = (struct weight){ play_storage_bytes(p, node), node, kv_of(p)->n };
}

static void weigh_anew(struct play *p, lane_set set, int64_t n)
{
	struct world *w = play_data(p);
	(void)set, (void)n;
	w->early = w->late;
	w->late.bytes = 0;
}

static void need_bounded(struct play *p, lane_set set, int64_t n)
{
	static const struct wording grows = { "Log compaction: disk usage stays bounded", PAPER "7",
		"with snapshot_entries {0}, at most {3} bytes per data folder after {1} operations (1.5 times the size after "
			"{2} operations, plus 4096)", "{x} stores {4} bytes. After {2} operations, the largest folder held {5}",
		"does {x} delete applied entries from disk when it takes a snapshot?", .kind = FINDING_OTHER,
		.lesson_rule = RULE_BOUNDED, .subject = SUBJECT("node", "{x}", 0) };
	const struct world *w = play_data(p);
	const struct weight *a = &w->early, *b = &w->late;
	int64_t bound = a->bytes + a->bytes / 2 + STORAGE_SLACK;
	(void)set, (void)n;
	if (!a->bytes || !b->bytes) {
		play_skip(p, "the limit on disk usage", "the data folders are empty or cannot be measured");
		return;
	}
	play_measure(p, "data folder", (double)b->bytes, "bytes", play_text(p, "<= %lld", (long long)bound));
	if (b->bytes > bound)
		FAIL_AS(p, &grows, .n = { SNAPSHOT_ENTRIES, (int64_t)b->ops, (int64_t)a->ops, bound, b->bytes, a->bytes },
			.text = { play_node_name(p, b->node) }, .nodes = lane_bit(b->node),
			.claims = { CLAIM_NEVER(b->node, play_text(p, "stores %lld bytes", (long long)b->bytes)) });
}

/* --- the first test: what may go into a log. It needs no log yet --- */

static void play_check(struct play *p)
{
	static const struct wording
		taken = { "Input validation: incomplete requests are rejected", SOURCE_GUIDE ", part 1",
			"error 12 for {x}, which has no \"{z}\"", "{y}",
			"does {a} check that \"{z}\" is present before it processes the request?", .kind = FINDING_OTHER,
			.lesson_rule = RULE_VALIDATION },
		refused = { "Input validation: valid requests are executed", SOURCE_GUIDE ", part 1", "a result for {x}",
			"{y}",
			"why does {a} reject this request? Each request type requires different fields, and 0 is a valid key or "
			"value", .kind = FINDING_OTHER,
			.lesson_rule = RULE_VALIDATION };
	static const struct { const char *keys, *lacks; } asks[] = {
		{ "\"type\":\"cas\",\"key\":1,\"from\":1", "to" }, { "\"type\":\"cas\",\"key\":1,\"to\":2", "from" },
		{ "\"type\":\"cas\",\"from\":1,\"to\":2", "key" }, { "\"type\":\"read\"", "key" },
		{ "\"type\":\"write\",\"key\":1", "value" }, { "\"type\":\"write\",\"value\":1", "key" },
		{ "\"type\":\"write\",\"key\":0,\"value\":1", NULL }, { "\"type\":\"read\",\"key\":0", NULL },
		{ "\"type\":\"cas\",\"key\":0,\"from\":1,\"to\":2", NULL },
	};
	const struct op *o = NULL, *rejected_write = NULL;
	for (size_t i = 0; i < ARRAY_LEN(asks); i++) {
		o = ask_around(p, o ? o->node : 0, play_text(p, "{%s,\"session\":\"s%zu\",\"seq\":1}", asks[i].keys, i + 1));
		if (asks[i].lacks ? !is_malformed(o) : !op_has_kv_result(o))
			FAIL_AS(p, asks[i].lacks ? &taken : &refused, .at = { o->call_seq, o->return_seq },
				.text = { play_quote(p, o->request), say_answer(p, o), asks[i].lacks },
				.hint = asks[i].lacks || is_malformed(o) ? NULL : "the client tried every node for 10 s. If a leader "
					"is committing entries, does it store the waiting client under the index that it later applies?",
				.lesson_rule = asks[i].lacks || is_malformed(o) ? RULE_VALIDATION : RULE_PROGRESS,
				.subject = kv_subject(p, o), .claims = { kv_wrong_claim(p, o) });
		rejected_write = asks[i].lacks && strcmp(asks[i].lacks, "value") == 0 ? o : rejected_write;
	}
	need_no_effect(p, rejected_write, 1, RULE_VALIDATION);
}

/* --- the tests --- */

static const struct scene_word words[] = {
	{ .name = "leader", .set = leader }, { .name = "replace-leader", .act = replace_leader, .n = 4 },
	{ .name = "cut-often", .act = cut_often }, { .name = "hurt-all", .act = hurt_all }, { .name = "slow", .act = slow },
	{ .name = "ask-twice", .act = ask_twice }, { .name = "refuse-again", .act = refuse_again },
	{ .name = "refusals", .act = collect_refusals }, { .name = "retry-refusals", .act = retry_refusals },
	{ .name = "go-on", .act = go_on }, { .name = "replace-waiting", .act = replace_waiting },
	{ .name = "hear-late", .act = hear_late }, { .name = "storm", .act = storm }, { .name = "garbage", .act = garbage },
	{ .name = "weigh", .act = weigh }, { .name = "weigh-anew", .act = weigh_anew },
	{ .name = "plain", .act = plain_requests }, { .name = "still-zero", .act = still_zero },
	{ .name = "mistyped-seq", .act = mistyped_seq }, { .name = "crash-leader", .act = crash_holder, .n = 1 },
	{ .name = "crash-follower", .act = crash_holder }, { .name = "fill-log", .act = fill_log },
	{ .name = "reelected", .act = await_reelection, .n = SETTLE_MS },
	{ .name = "isolate-winner", .act = isolate_winner, .n = SETTLE_MS },
	{ .name = "crowd", .act = crowd }, { .name = "three-candidates", .act = meet_three_candidates },
	{ .name = "until-compacted", .act = kv_until_compacted, .n = 2 * SNAPSHOT_ENTRIES },
	{ .name = "tear-compaction", .act = tear_compaction, .n = 2 * SNAPSHOT_ENTRIES },
	{ .name = "ask-deposed", .act = ask_deposed }, { .name = "retry-unchanged", .act = retry_unchanged },
	{ .name = "unrepeatable", .act = send_unrepeatable }, { .name = "applied-once", .act = applied_once },
	{ .name = "replace-plain", .act = replace_plain }, { .name = "bounded", .act = need_bounded },
	{ .name = "timeouts", .act = pace_await_timeouts }, { .name = "heartbeats", .act = await_heartbeats },
	{ .more = kv_leader_fault_words },
};

static void begin(struct play *p)
{
	struct world *w = arena_zero(play_arena(p), sizeof *w);
	raft_begin(&w->raft, p, RAFT_ANY, scene_all(p));
	struct kv *kv = kv_new(p);
	kv->tell = tell;
	kv->why_old = why_old;
	kv->why_stalled = why_stalled;
	kv->why_lost = why_lost;
	kv->led_alone = led_alone;
	kv->narrower_rule = narrower_rule;
	kv->restarted = play_test(p)->config ? "If it loaded a snapshot, were the map and sessions captured together, and "
		"did the keys keep their types? " : NULL;
	play_set_data(p, w);
}

static void play_script(struct play *p)
{
	begin(p);
	struct world *w = play_data(p);
	play_phases(p, words);
	kv_end(p);
	raft_await_reports(p);
	raft_end(&w->raft, p);
	kv_judge(p);
}

/* For the tests from part 3 on. */
static void play_with_sessions(struct play *p)
{
	play_script(p);
	kv_need_same_results(p);
	kv_need_definite_errors(p);
}

static const struct call calls[] = {
	{ "read {key:any session?:text seq?:int}", "read_ok {value:any}", "returns the value of a key", "20: no such key",
		CALL_READS },
	{ "write {key:any value:any session?:text seq?:int}", "write_ok {}", "sets the value of a key", NULL,
		CALL_WRITES | CALL_FIRST },
	{ "cas {key:any from:any to:any session?:text seq?:int}", "cas_ok {}", "sets the value to `to` if it equals `from`",
		"20: no such key; 22: the value differs from `from`", CALL_WRITES, .example = "from=$value to=+" },
	{ 0 },
};

static const struct part
	map = { .id = "map", .title = "a replicated state machine" },
	reads = { .id = "read", .title = "linearizable reads" },
	once = { .id = "once", .title = "exactly-once semantics" },
	snap = { .id = "snap", .title = "snapshots with sessions" };

#define PART(name) .play = play_script, .part = &name, .limit_ms = LIMIT_MS
#define WITH_SESSIONS(name) .play = play_with_sessions, .part = &name, .limit_ms = LIMIT_MS
#define FOLD "{\"snapshot_entries\":20}"

static const struct test tests[] = {
	{ .id = "map-check", .title = "incomplete requests are rejected", .points = 1, .nodes = 3,
		.play = play_check, .part = &map },
	{ .id = "map-basic", .title = "three nodes replicate one map", .points = 8, .nodes = 3, PART(map), .phases = PHASES(
		{ "operations", "every operation and error case is tried at each node", .script = "one-by-one" },
		{ "concurrent", "five clients send 60 operations", .script = "clients 5; load 60" },
		{ "no-session", "requests without a session use 0, negative and equal values", .script = "plain" }) },
	{ .id = "map-five", .title = "ten concurrent clients, five nodes", .points = 4, .nodes = 5, PART(map),
		.script = "clients 10; load 200" },
	{ .id = "map-lossy", .title = "loss, duplication and reordering", .points = 8, .nodes = 5, PART(map),
		.needs = NEEDS_BITE,
		.script = "lossy 10; clients 6; rate 25; run 6000; wait" },
	{ .id = "map-garbage", .title = "malformed messages are harmless", .points = 3, .nodes = 3, PART(map),
		.script = "3 x (load 20; garbage); load 20" },

	{ .id = "read-leader-cut", .title = "old and new leaders give no stale results", .points = 12, .nodes = 3,
		PART(reads), .needs = NEEDS_BITE, .phases = PHASES(
		{ "isolated", "clients keep using an isolated leader",
			.script = "clients 3; load 20; 2 x (a = leader; alone a; ask a; rate 15; run here 3000; "
				"loyal a 3000; wait; heal; again; rate 0; load 10)" },
		{ "new-leader", "a leader crashes after a write, and its successor is read",
			.script = "write; a = leader; b = 1 of all-a; alone b; write; kill a; heal; a = leader; loyal a 200; "
				"heal; start all" },
		{ "overwritten", "a leader's entries are overwritten while clients wait",
			.script = "a = leader; replace-waiting a" },
		{ "late-replies", "a deposed leader receives replies from before the election",
			.script = "a = leader; hear-late a 900; read" },
		{ "longest-log", "a deposed leader is the only node that can win",
			.script = "a = leader; b = 1 of all-a; alone all; ask a; for 1000; hear; split ab; read" },
		{ "older-term", "the only node that can win is in an older term",
			.script = "heal; write; for 300; a = leader; alone a; ask a; isolate-winner all-a; c = leader; "
				"for 1000; hear; split all-c; read" },
		{ "no-change", "an isolated leader gets requests that would change nothing",
			.script = "heal; write; for 300; a = leader; ask-deposed a" },
		{ "no-session", "writes without a session are overwritten by others",
			.script = "write; for 300; a = leader; replace-plain a" },
		{ "late-votes", "votes arrive after the candidate's next election began",
			.script = "write; for 300; a = leader; b = 1 of all-a; c = all-ab; pause c; slow c 400; star b c; "
				"timeouts 1000; resume c; timeouts 1500; heal; read" },
		{ "paused", "a paused leader gets reads before its overdue timers", .needs = EXACT_TIME,
			.script = "2 x (for 300; write; pause-leader leader)" },
		{ "old-round", "a replaced leader's last round was acknowledged", .needs = EXACT_TIME,
			.script = KV_OLD_ROUNDS("leader") }) },
	{ .id = "read-partition", .title = "many kinds of network partition", .points = 10, .nodes = 5, PART(reads),
		.needs = NEEDS_BITE,
		.script = "clients 6; rate 20; cut-often 9000; run 9000; wait" },
	{ .id = "read-progress", .title = "only the majority makes progress", .points = 8, .kind = TEST_LIVENESS,
		.nodes = 5, PART(reads), .needs = NEEDS_BITE, .phases = PHASES(
		{ "minority", "the leader and a follower are cut off from three nodes",
			.script = "clients 3; load 10; a = leader; b = 1 of all-a; split all-ab; rate 15; run here 3000; "
				"for 10; minority ab 3000; wait; heal; again 1" },
		{ "old-acks", "a re-elected leader gets replies from its earlier term",
			.script = "write; for 300; a = leader; b = 1 of all-a; c = all-ab; split c; fill-log a 12; for 50; "
				"hold b; heartbeats a 110; pause b; write; alone b; write; for 300; e = leader; star a c-e; "
				"reelected a; d = 1 of c-e; star a bd; release b; for 10; star a d; minority a 1; heal; resume b; "
				"again" }) },
	{ .id = "read-crash", .title = "nodes crash and restart", .points = 10, .nodes = 3, PART(reads), .phases = PHASES(
		{ "restarts", "the leader, a follower and then all nodes restart",
			.script = "clients 6; rate 20; 2 x (run 2500; for 400; a = leader; kill a; for 600; start a; "
				"for 300; a = leader; b = 1 of all-a; kill b; for 400; start b; for 400; kill all; heal; "
				"start all; wait)" },
		{ "lease", "a follower acknowledges, restarts and is asked to vote",
			.script = "write; for 120; a = leader; b = 1 of all-a; c = all-ab; alone c; hold c; timeouts 650; read; "
				"alone a; restart b; release c; for 20; write; loyal a 1" },
		{ "last-write", "one of the two nodes with a new write restarts",
			.script = "heal; read; 2 x (crash-leader; crash-follower)" },
		{ "overlap", "the one node that two majorities share has a fault", .needs = NEEDS_WRITE_CRASH,
			.script = KV_PIVOTS }) },

	{ .id = "once", .title = "a retried operation runs once", .points = 12, .nodes = 3, WITH_SESSIONS(once),
		.needs = NEEDS_BITE, .phases = PHASES(
		{ "lost-reply", "a write and a cas are retried after lost replies",
			.script = "write; a = leader; lose a; read; write; again; read; heal; read; write; a = leader; "
				"lose-cas a; read; write; again; read; heal; read" },
		{ "follower", "the first attempt goes to a follower",
			.script = "write; a = leader; a = 1 of all-a; lose a; read; write; again; read; heal; read" },
		{ "restart", "all nodes restart before the retry",
			.script = "write; a = leader; lose-cas a; read; write; kill all; heal; start all; again; read; heal; "
				"read" },
		{ "early", "a duplicate arrives before the original commits", .script = "ask-twice" },
		{ "failed-cas", "a failed cas is retried when it would succeed", .script = "refuse-again" },
		{ "no-retry", "the client of a deposed leader does not retry",
			.script = "a = leader; lose a; read; heal; hear; read" },
		{ "late", "a duplicate arrives after newer operations", .script = "late all; read" },
		{ "gap", "clients of followers give up, which leaves a gap in seq",
			.script = "a = leader; b = 1 of all-a; lose b; read; heal; hear; read; go-on" },
		{ "no-session", "requests have no session, or a seq of the wrong type", .script = "plain; mistyped-seq" },
		{ "no-change", "updates that changed nothing are retried", .script = "retry-unchanged all" },
		{ "new-leader", "a former follower gets the retries",
			.script = "remember; write; for 300; a = leader; kill a; read; repeat; read; start a" }) },

	{ .id = "snap-bounded", .title = "logs are compacted, and followers keep up", .points = 8, .kind = TEST_EFFICIENCY,
		.nodes = 3, WITH_SESSIONS(snap), .needs = NEEDS_BITE, .config = FOLD,
		.phases = PHASES(
		{ "size", "the data folders are measured without faults",
			.script = "2 x (load 25); 4 x (load 25; weigh); weigh-anew; load 75; 4 x (load 25; weigh); bounded; "
				"weigh-anew" },
		{ "catch-up", "data folders are measured after a catch-up and a restart",
			.script = "a = leader; b = 1 of all-a; alone b; load here 100; heal; rate 20; load 20; rate 0; "
				"a = leader; kill a-b; load 25; start all; 4 x (load 25; weigh); restart all; load 25; weigh; "
				"bounded" },
		/* b misses the commit that makes a compact. If its next message has entries, it compacts eight entries after a
		 * from then on. The three delays try for that. */
		{ "resent", "a follower compacts entries that the leader sends again",
			.script = "2 x (a = leader; b = 1 of all-a; alone all-ab; until-compacted a; alone b; 8 x (write); "
				"for 0; heal; for 200; alone all-ab; until-compacted a; alone b; 8 x (write); for 50; heal; "
				"for 200; alone all-ab; until-compacted a; alone b; 8 x (write); for 100; heal; for 200; "
				"until-compacted a; for 100; mute b; 12 x (write); for 300; alone all-ab; write; heal; for 300)" }) },
	{ .id = "snap-sessions", .title = "sessions survive in snapshots", .points = 6, .nodes = 3, WITH_SESSIONS(snap),
		.needs = NEEDS_BITE, .config = FOLD, .phases = PHASES(
		{ "restart", "all nodes restart from their snapshots",
			.script = "plain; keys 3; remember; refusals; write; load 60; write; kill all; heal; start all; "
				"read; repeat; retry-refusals; read; still-zero" },
		{ "install", "a follower installs a snapshot, leads and restarts",
			.script = "a = leader; b = 1 of all-a; alone b; remember; refusals; write; load here 60; write; "
				"unrepeatable all; heal; rate 20; load 20; replace-leader b; read; repeat; retry-refusals; read; "
				"still-zero; applied-once all; restart all; read; repeat; retry-refusals; read" },
		{ "crowd", "a follower misses 70 keys and sessions, for a minute", .needs = EXACT_TIME, .script = "crowd" },
		{ "waiting-client", "a snapshot covers the entry of a deposed leader's client",
			.script = "rate 0; write; a = leader; lose a; read; hear; load here 45; heal; for 500; read" },
		{ "known-sessions", "a snapshot updates sessions that the follower knows",
			.script = "remember; for 300; a = leader; b = 1 of all-a; alone b; remember-next; write; "
				"load here 45; alone all-ab; write; kill a; heal; read; repeat; read; start a" },
		{ "torn-write", "a leader crashes after the first file write of a compaction", .needs = EXACT_TIME,
			.script = "for 500; a = leader; b = 1 of all-a; kill b; until-compacted a; remember; "
				"tear-compaction a; kill all-ab; start b; write; repeat; read" },
		{ "overlap", "the one node that two majorities share has a fault", .needs = NEEDS_WRITE_CRASH,
			.script = "start all; remember; " KV_PIVOTS "; repeat; read" },
		{ "next-entry", "a node crashes while it saves the entry after a snapshot", .needs = NEEDS_WRITE_CRASH,
			.play = crash_after_snapshot }) },

	{ .id = "everything", .title = "all faults combined, five nodes", .points = 6, .nodes = 5,
		.play = play_with_sessions, .config = FOLD, .limit_ms = LIMIT_MS, .phases = PHASES(
		{ "faults", "partitions, crashes, pauses, loss and delay for 12 s",
			.script = "clients 6; rate 20; hurt-all 12000; run 12000; wait; heal" },
		{ "overwritten", "an entry is overwritten on its leader, but commits later",
			.script = "write; for 300; a = leader; b = 1 of all-a; split ab; ask a; for 50; "
				"isolate-winner all-ab; c = leader; star c a; for 400; star b all-abc; timeouts 1000; "
				"split all-ac; read; hear; heal" },
		{ "relayed", "a node installs a snapshot, leads and passes it on",
			.script = "rate 0; write; for 300; a = leader; b = 2 of all-a; c = 1 of b; d = b-c; alone b; "
				"load here 60; until-compacted a; alone d; for 500; star c all-ab; reelected c; star c all-a; "
				"for 500; star d all-ab; reelected d; for 100; heal; for 300" },
		{ "votes", "a node restarts between the requests of three candidates", .needs = EXACT_TIME,
			.script = "write; for 300; three-candidates; write" }) },
	{ STORMS, .points = 4, .nodes = 3, .play = play_with_sessions, .config = "{\"snapshot_entries\":10}",
		.swarm.max_nodes = 5, .phases = PHASES(
		{ "faults", "clients time out, switch nodes and resend completed requests", .script = "storm 1500" },
		{ "last-write", "one of the two nodes with a new write restarts", .when = has_final_crash,
			.play = crash_after_write },
		{ "late-replies", "a deposed leader gets old replies while it serves reads", .when = has_late_replies,
			.play = deliver_late_replies },
		{ "paused", "a paused leader gets reads before its overdue timers", .needs = EXACT_TIME,
			.when = has_paused_leader, .script = "write; pause-leader leader" },
		{ "overlap", "the one node that two majorities share has a fault",
			.needs = NEEDS_WRITE_CRASH, .when = has_pivot,
			.script = "write; pivot leader" }) },
	{ 0 },
};

/* While B is isolated, only A and C get the writes, so each of them in turn must bring those back from its disk. */
static const struct target_script target_scripts[] = {
	{ "the leader is isolated, and crashes", "isolate A; write A; kill A" },
	{ "all nodes crash, and clients resend acknowledged writes", "kill *; start *; read-back; repeat" },
	{ "a majority crashes, and its leader returns", "isolate B; write AC; write AC; kill A,C; heal; start A" },
	{ "a majority crashes, and its follower returns", "isolate B; write AC; write AC; kill A,C; heal; start C" },
	{ "a majority crashes after the last batch, and its leader returns",
		"isolate B; for 10; load off; for 100; kill A,C; heal; start A" },
	{ "a majority crashes after the last batch, and its follower returns",
		"isolate B; for 10; load off; for 100; kill A,C; heal; start C" },
	{ "a replaced leader gets a read", "read B; isolate A; write BC; read A; kill A" },
	{ "a write is read before it can commit", "isolate A; post A; read A; kill A" },
	{ "the leader is paused until it is replaced", "pause A; write BC; read A; resume A; for 200" },
	{ "a leader misses the replies, and returns after its entries have committed",
		"latency B,C > A 60ms; for 55; post A; for 55; isolate A; read BC; heal; for 200" },
	{ "a leader cannot send, returns two terms later with conflicting entries, and leads again",
		"cut A > B,C; for 50; isolate A; write BC; for 900; kill B,C; start B,C; heal; for 500; "
		"isolate B; read AC; for 100; kill C" },
	{ 0 },
};

const struct lab lab_raft_kv = {
	.id = "raft-kv", .title = "a key-value store on Raft", .stage = 4, .kind = LAB_LINES, .tests = tests, .calls = calls,
	.live_setup = LIVE_SETUP(.bench.test = "once",
		.bench.target = { .requests_per_second = 1300, .test = "once", .nodes = 3, .clients = 64, .reads_percent = 0,
			.faults = { "write", "read", .copies = 2, .has_sessions = true,
				.network = "loss * > * 10%; duplicate * > * 10%; reorder * > * 10%; latency * > * 5ms 5ms",
				.scripts = target_scripts } },
		LIVE_WORKLOADS(
		{ "map read", KV_BENCH_WORKLOAD(kv_retry_refused) },
		{ "map read", KV_WORKLOAD(kv_retry_refused) },
		{ KV_BENCH_WORKLOAD(kv_retry) },
		{ KV_WORKLOAD(kv_retry) }),
		.shown = { .demo = "stale-read-right", .settings = "local_reads=off" }),
	.watch = watch,
	.picture = &raft_kv_picture,
	.page = LAB_PAGE(
		{ "read", .label = "Read" },
		{ "write", .label = "Write" },
		{ "cas", .label = "Compare and set" }),
	.live = LIVE_CHECKS({ "linearizability, exactly-once semantics, Raft's safety rules", KV_LIVE_HANDLERS,
		.with_old_data = "linearizability",
		.restart_part = "read", .begin = begin, .watch = watch, .broken_assumption = kv_live_lease_or_duplicate }),
	.rules = LESSON_RULES(
		RULE(1, PROPERTY_LINEARIZABILITY), RULE(2, PROPERTY_ERROR_CODES), RULE(3, PROPERTY_PROGRESS),
		RAFT_SAFETY_RULES(RULE_REPORTS), RULE(9, PROPERTY_FRESH_READS), RULE(10, PROPERTY_MAJORITY_WRITES),
		RULE(10, "commit rule"), RULE(11, PROPERTY_DURABLE_WRITES), RULE(11, "persistent log"),
		RULE(13, PROPERTY_EXACTLY_ONCE), RULE(14, PROPERTY_SAME_REPLY), RULE(15, PROPERTY_DEFINITE_ERRORS),
		RULE(16, PROPERTY_NO_SESSION),
		RULE(3, "availability"), RULE(4, "input validation"), RULE_IN("map-garbage", 5, "input validation"),
		RULE(6, "no shared state")),
};
