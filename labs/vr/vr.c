/* vr.c - a key-value store on Viewstamped Replication: normal operation, view change and recovery without a stored log.
 *
 * vr_rules.c checks the protocol's rules on every message, so the tests only have to create the situations in
 * which a rule matters. The store has the interface of raft-kv, and the same clients and checker (kv.h).
 *
 * A crash erases a replica's state, so no test has more than a minority down or recovering. */
#include "calls.h"
#include "kit.h"
#include "kv_findings.h"
#include "kv_leader_faults.h"
#include "kv_live.h"
#include "kv_retries.h"
#include "kv_checks.h"
#include "kv_crowd.h"
#include "kv_shortcuts.h"
#include "kv_store_words.h"
#include "kv_workload.h"
#include "parts/pictures.h"
#include "phase.h"
#include "query.h"
#include "situation.h"
#include "stored_data.h"
#include "storm_clock.h"
#include "swarm.h"
#include "vr.h"
#include "wording.h"

enum { RECOVER_MS = 5000, DISK_BYTES = 256, STORM_MS = 2000, OUTAGE_MS = 10000 };

static const struct call calls[] = {
	{ "read {key:any session:text seq:int}", "read_ok {value:any}", "returns the value of a key", "20: no such key",
		CALL_READS },
	{ "write {key:any value:any session:text seq:int}", "write_ok {}", "sets the value of a key", NULL,
		CALL_WRITES | CALL_FIRST },
	{ "cas {key:any from:any to:any session:text seq:int}", "cas_ok {}", "sets the value to `to` if it equals `from`",
		"20: no such key; 22: the value differs from `from`", CALL_WRITES, .example = "from=$value to=+" },
	{ 0 },
};

struct state {
	struct vr vr;
	const char *crash_after; /* the next replica that sends this type crashes; or NULL */
	int64_t storm_end_ns;
	bool has_excess_crash;   /* in a live run: one that the fault model does not allow */
	bool has_unsafe_restart; /* after such a crash; until then, no replica has forgotten anything */
};

static struct state *state_of(struct play *p)
{
	return PLAY_STATE(p, struct state);
}

static struct vr *vr_of(struct play *p)
{
	return &state_of(p)->vr;
}

static int current_primary(struct play *p)
{
	int node = vr_primary(p, vr_of(p)->view);
	return vr_of(p)->failed & lane_bit(node) ? -1 : node;
}

static lane_set primary(struct play *p)
{
	return lane_bit(vr_primary(p, vr_of(p)->view));
}

static lane_set next_primary(struct play *p)
{
	return lane_bit(vr_primary(p, vr_of(p)->view + 1));
}

static int64_t highest_view(struct play *p)
{
	int64_t view = 0;
	for (int i = 0; i < play_nodes(p); i++)
		view = vr_of(p)->reached[i] > view ? vr_of(p)->reached[i] : view;
	return view;
}

/* --- words for verdicts --- */

static const char *describe(struct play *p, int node)
{
	const char *name = play_node_name(p, node);
	if (vr_of(p)->failed & lane_bit(node))
		return play_text(p, "%s is %s", name, play_is_up(p, node) ? "recovering" : "down");
	return play_text(p, "%s has reached view %lld", name, (long long)vr_of(p)->reached[node]);
}

static const char *why_stale(struct play *p, const struct op *answer, const struct op *, bool)
{
	const char *name = play_node_name(p, answer->node);
	if (kv_is_deposed(p, trace_at(play_trace(p), answer->return_seq), "prepare", "view"))
		return play_text(p, "%s did not know that a later view had begun. Does it send reads through the log?", name);
	return play_text(p, "does %s send reads through the log, and execute only committed operations, in order?", name);
}

static const char *why_twice(struct play *p, const struct kv_op *)
{
	return play_text(p, "is the request in the log twice? Before the primary appends one, it must look in the client "
		"table, and in the uncommitted end of its log%s", highest_view(p) == 0 ? "" :
		", including what it has inherited in a view change. Does a backup update that table?");
}

static const char *why_no_primary(struct play *p)
{
	int64_t view = highest_view(p);
	int node = vr_primary(p, view);
	const char *name = play_node_name(p, node);
	bool is_absent = (vr_of(p)->failed & lane_bit(node)) || !(scene_here(p) & lane_bit(node));
	if (view == vr_of(p)->view)
		return !is_absent ? NULL : play_text(p, "%s, the primary of view %lld, is unavailable. Does a backup start a "
			"view change when it hears nothing from the primary, even if it has heard nothing since `init`? Can "
			"another message restart its timeout, such as a request, a recovery or one from a lower view?", name,
			(long long)view);
	if (is_absent)
		return play_text(p, "view %lld cannot start, because its primary, %s, is unavailable too. Does a view change "
			"that does not finish time out, and move on to the next view? "
			"Does a repeated message restart that timeout?", (long long)view, name);
	return play_text(p, "view %lld has not started. Do the replicas resend their messages, and does %s receive "
		"do_view_change from a majority, including itself?", (long long)view, name);
}

static const char *why_stalled(struct play *p, const struct kv_op *o)
{
	for (size_t i = 0; i < o->tries_n; i++)
		if (o->tries[i]->status == OP_OK)
			return "a retry got no result. Does the primary answer an executed request from its client table?";
	const char *why = why_no_primary(p);
	return why ? why : "follow one request. Does it reach the primary, and is it prepared, and is a majority enough to "
		"commit it?";
}

static const char *why_slow(struct play *, uint64_t, uint64_t)
{
	return "how long does a backup wait for the primary, and how many views does the change take? A timeout of 300 ms "
		"is enough";
}

/* --- steps of the scripts --- */

static void lossy(struct play *p, lane_set, int64_t percent)
{
	play_loss(p, (uint32_t)percent);
	play_reorder(p, (uint32_t)percent);
}

static void duplicate(struct play *p, lane_set, int64_t percent)
{
	play_duplicate(p, (uint32_t)percent);
}

/* Several clients write at this node, and do not wait for the result. */
static void burst(struct play *p, lane_set node, int64_t writes)
{
	for (int64_t i = 0; i < writes; i++) {
		struct kv_client *c = kv_client_new(p, kv_of(p), node);
		struct kv_op *o = kv_write(p, c, 1);
		kv_try(p, o, lane_first(node));
		kv_let_go(c, o);
	}
}

static void idle(struct play *p, lane_set, int64_t ms)
{
	int64_t before = highest_view(p);
	uint64_t since = trace_count(play_trace(p));
	play_for(p, ms);
	const struct event *change = message_since(p, since, EVENT_SEND, "start_view_change", scene_all(p), scene_all(p));
	if (highest_view(p) > before && play_supports(p, EXACT_TIME, "the check that the view stays the same"))
		FAIL(p, .rule = "Stability: a healthy primary is not replaced", .source = VR_PAPER "4.1", .kind = FINDING_COST,
			.expected = "no view change while the cluster is idle and nothing fails",
			.seen = play_text(p, "the view rose from %lld to %lld", (long long)before, (long long)highest_view(p)),
			.hint = "does an idle primary send commit as a heartbeat, and does each one reset the backup's timeout?",
			.lesson_rule = RULE_STABILITY, .subject = SUBJECT("view", play_text(p, "%lld", (long long)before), 0),
			.claims = { { .seq = change ? change->seq : 0, .node = lane_first(primary(p)),
				.says = "left it for a later view",
				.is_wrong = true } });
}

/* Every copy of one message of the only operation is lost, so no later operation reveals the gap. The loss ends before
 * a backup could suspect the primary. */
static void lose_every_copy(struct play *p, const char *type, bool from_primary)
{
	enum { STEP_MS = 20, STEPS = 10 };
	struct kv_client *c = kv_client_new(p, kv_of(p), scene_here(p));
	kv_need(p, c, kv_write(p, c, 0));
	lane_set from = from_primary ? primary(p) : scene_all(p) & ~primary(p), to = scene_all(p) & ~from;
	uint64_t since = trace_count(play_trace(p));
	struct kv_op *o = kv_write(p, c, 0);
	play_cut_one_way(p, from, to);
	kv_try(p, o, lane_first(primary(p)));
	for (int i = 0; i < STEPS && !message_since(p, since, EVENT_SEND, type, from, to); i++)
		play_for(p, STEP_MS);
	play_for(p, STEP_MS);
	play_sometimes(p, message_since(p, since, EVENT_SEND, type, from, to),
		play_text(p, "every %s of the only operation is lost", type));
	play_heal(p);
	kv_need(p, c, o);
}

static void lose_last_messages(struct play *p)
{
	play_heal(p);
	lose_every_copy(p, "prepare", true);
	lose_every_copy(p, "prepare_ok", false);
}

/* The old primary hears one heartbeat of the new view, but its state transfer never arrives. Then the new primary
 * fails, so that the old one must report its log. */
static void interrupt_transfer(struct play *p, lane_set old, int64_t)
{
	lane_set current = primary(p) & ~old;
	uint64_t since = trace_count(play_trace(p));
	play_heal(p);
	play_cut_one_way(p, old, scene_all(p) & ~old);
	play_for(p, 150);
	play_sometimes(p, message_since(p, since, EVENT_RECV, NULL, current, old),
		"the old primary hears from the new one, but cannot fetch its log");
	scene_alone(p, current);
}

enum { DISCARDED_WRITES = 12, HOLD_MS = 60000, ROUND_TRIP_MS = 50 };

static void hold_acks(struct play *p, lane_set from, lane_set to, int64_t ms)
{
	play_fault(p, (struct fault){ .kind = FAULT_LATE, .from = from, .to = to, .mean_ns = ms * NS_PER_MS,
		.type = "prepare_ok" });
}

static void prepare_at_one_backup(struct play *p, lane_set old, lane_set backup, int64_t writes)
{
	scene_star(p, lane_first(old), backup);
	burst(p, old, writes);
	play_for(p, ROUND_TRIP_MS);
}

/* A view starts without these two replicas. Then each primary is isolated, until the old one leads again. */
static bool lead_again(struct play *p, lane_set old, lane_set backup)
{
	struct kv_client *c = kv_client_new(p, kv_of(p), scene_all(p));
	int64_t view = vr_of(p)->view;
	lane_set absent = old | backup;
	for (int i = 0; i < 2 * play_nodes(p) && absent != old; i++, absent = primary(p)) {
		scene_alone(p, absent);
		c->nodes = scene_here(p);
		kv_need(p, c, kv_write(p, c, 2));
	}
	return primary(p) == old && vr_of(p)->view > view;
}

/* One backup acknowledges a burst of operations that the next view discards. These prepare_ok are held until the same
 * primary leads again, and has a new operation that only one other backup has received. */
static void deliver_old_acks(struct play *p, lane_set old, int64_t)
{
	lane_set slow = play_some(p, scene_all(p) & ~old & ~next_primary(p), 1);
	lane_set prompt = play_some(p, scene_all(p) & ~old & ~slow, 1);
	hold_acks(p, slow, old, HOLD_MS);
	prepare_at_one_backup(p, old, slow, DISCARDED_WRITES);
	bool leads_again = lead_again(p, old, slow);
	uint64_t since = trace_count(play_trace(p));
	scene_star(p, lane_first(old), prompt | slow);
	play_cut_one_way(p, old, slow);
	burst(p, old, 1);
	hold_acks(p, slow, old, 0);
	play_for(p, ROUND_TRIP_MS);
	play_sometimes(p, leads_again && message_since(p, since, EVENT_RECV, "prepare_ok", slow, old),
		"a primary receives prepare_ok from an earlier view");
	play_calm(p);
}

/* The same, but the acknowledgements arrive in their own view. That backup's later ones are held, because they might
 * overwrite the op-number that the primary has kept. */
static void outlive_acks(struct play *p, lane_set old, int64_t)
{
	lane_set early = play_some(p, scene_all(p) & ~old & ~next_primary(p), 1);
	lane_set prompt = play_some(p, scene_all(p) & ~old & ~early, 1);
	uint64_t since = trace_count(play_trace(p));
	prepare_at_one_backup(p, old, early, DISCARDED_WRITES);
	bool has_acks = message_since(p, since, EVENT_RECV, "prepare_ok", early, old);
	hold_acks(p, early, old, HOLD_MS);
	play_sometimes(p, lead_again(p, old, early) && has_acks,
		"a primary leads again, after a backup acknowledged operations that were discarded");
	prepare_at_one_backup(p, old, prompt, 1);
	play_calm(p);
}

/* The next primary misses two clients' writes to one key, and so executes both when it takes over. A third write tells
 * the other backup that they are committed. */
static void commit_together(struct play *p, lane_set old, int64_t)
{
	enum { KEY = 4, WRITES = 3 };
	scene_alone(p, next_primary(p));
	for (int i = 0; i < WRITES; i++) {
		struct kv_client *c = kv_client_new(p, kv_of(p), scene_here(p));
		kv_need(p, c, kv_write(p, c, i < WRITES - 1 ? KEY : KEY + 1));
	}
	scene_alone(p, old);
	kv_need_read(p, KEY);
	play_heal(p);
}

static bool has_started_view(struct play *p, void *after)
{
	return vr_of(p)->view > *(const int64_t *)after;
}

/* A cas reaches the backups, but the primary is cut off before it commits. The retry reaches the next primary when that
 * has inherited the cas, and no backup has acknowledged it in the new view. */
static void retry_inherited_request(struct play *p, lane_set old, int64_t)
{
	enum { KEY = 3, PREPARE_MS = 50 };
	static const struct wording refused = { "Exactly-once semantics: an operation takes effect once", VR_PAPER "4.1",
		"cas_ok for every copy of {x}, since the value was {0} and no other client has changed it",
		"{a} received it at {@a}, and was cut off before it could commit. After a retry in the next view, {y}", NULL,
		.kind = FINDING_SAFETY, .lesson_rule = RULE_EXACTLY_ONCE };
	struct kv_client *c = kv_client_new(p, kv_of(p), scene_all(p));
	int64_t value = kv_need(p, c, kv_write(p, c, KEY))->value, view = vr_of(p)->view;
	struct kv_op *o = kv_cas(p, c, KEY, value);
	play_fault(p, (struct fault){ .kind = FAULT_LATE, .from = scene_all(p), .to = scene_all(p),
		.mean_ns = OUTAGE_MS * NS_PER_MS, .type = "prepare_ok" });
	const struct op *first = kv_try(p, o, lane_first(old));
	play_for(p, PREPARE_MS);
	scene_alone(p, old);
	bool has_started = play_until(p, has_started_view, &view, KV_FAILOVER_MS);
	play_sometimes(p, has_started && first->status != OP_OK, "a retry reaches a new primary that has not committed it");
	o->perhaps = true;
	o->give_up_ns = play_now(p) + KV_GIVE_UP_MS * NS_PER_MS;
	kv_try(p, o, lane_first(primary(p)));
	play_for(p, PREPARE_MS);
	play_heal(p);
	const struct op *answer = kv_need(p, c, o)->answered, *again = answer;
	if (answer->code != ERROR_PRECONDITION)
		play_wait(p, again = kv_try(p, o, answer->node));
	if (again->code == ERROR_PRECONDITION)
		FAIL_AS(p, &refused, .at = { first->call_seq, again->return_seq }, .n = { value }, .hint = why_twice(p, o),
			.text = { kv_name(p, o), say_answer(p, again) },
			.subject = kv_subject(p, first),
			.claims = { CLAIM(first->call_seq, "got the first copy"), kv_wrong_claim(p, again) });
}

static const char *why_not_recovered(struct play *p, int node)
{
	uint64_t start = last_event(p, EVENT_START, node, LANE_NONE, trace_count(play_trace(p)));
	FOR_EVENTS(e, p, start, EVENT_SEND, "recovery")
		if (e->src == node && play_now(p) - e->t_ns < NS_PER_S)
			return play_text(p, "%s still sends recovery. Which response is it waiting for? A replica's later response "
				"must replace its earlier one", play_node_name(p, node));
	return play_text(p, "%s has sent no recovery in the last second. It must resend recovery until it has enough "
		"responses, and then become a normal backup. Where did it stop?", play_node_name(p, node));
}

/* Writes until the restarted replica takes part again. */
static void await_recovery(struct play *p, lane_set node, int64_t)
{
	static const struct wording stuck = { "Liveness: a restarted replica recovers", VR_PAPER "4.3",
		"{x} acknowledges operations again within {0} s", "{x} has sent no prepare_ok since its restart. {y}", NULL,
		.kind = FINDING_LIVENESS, .lesson_rule = RULE_RECOVERY_TIME };
	struct kv_client *c = kv_client_new(p, kv_of(p), scene_all(p));
	int64_t limit_ms = RECOVER_MS + swarm_recovery_ms(p), deadline_ns = play_now(p) + limit_ms * NS_PER_MS;
	for (; (node &= vr_of(p)->idle) != 0; play_for(p, limit_ms / 50)) {
		if (play_now(p) > deadline_ns)
			FAIL_AS(p, &stuck, .n = { limit_ms / 1000 }, .text = { say_nodes(p, node), kv_tell_nodes(p) },
				.nodes = node, .hint = why_not_recovered(p, lane_first(node)),
				.subject = SUBJECT("node", play_node_name(p, lane_first(node)), 0),
				.claims = { CLAIM(last_event(p, EVENT_START, lane_first(node), LANE_NONE, trace_count(play_trace(p))),
					"restarted"),
					 CLAIM_NEVER(lane_first(node), "then acknowledged nothing") });
		kv_need(p, c, kv_write(p, c, KV_KEYS));
	}
}

static bool has_recovered(struct play *p, void *)
{
	return !vr_of(p)->failed;
}

static void need_small_disk(struct play *p, lane_set, int64_t)
{
	int64_t most = -1;
	for (int node = 0; node < play_nodes(p); node++)
		most = play_storage_bytes(p, node) > most ? play_storage_bytes(p, node) : most;
	if (storage_is_measured(p, most))
		need_at_most(p, "data on a replica's disk", (double)most, DISK_BYTES, "bytes",
			"VR keeps its log in memory, and recovers it from the other replicas. Save only that the node has run");
}

static void hold_responses(struct play *p, lane_set node, int64_t ms)
{
	play_fault(p, (struct fault){ .kind = FAULT_LATE, .from = scene_all(p) & ~node, .to = node,
		.mean_ns = ms * NS_PER_MS, .type = "recovery_response" });
}

/* The replica crashes again while it recovers. Only the responses to its first attempt reach the second one. */
static void replay_responses(struct play *p, lane_set node, int64_t)
{
	scene_kill(p, node);
	hold_responses(p, node, RECOVER_MS);
	uint64_t first = trace_count(play_trace(p));
	scene_start(p, node);
	for (int i = 0; i == 0 || (i < 20 && !message_since(p, first, EVENT_SEND, "recovery_response", ~node, node)); i++)
		play_for(p, 50); /* it may ask only when a timer fires */
	scene_kill(p, node);
	play_cut_one_way(p, node, scene_all(p) & ~node);
	uint64_t restart = trace_count(play_trace(p));
	scene_start(p, node);
	hold_responses(p, node, 0);
	play_for(p, 50);
	play_sometimes(p, message_since(p, restart, EVENT_RECV, "recovery_response", ~node, node),
		"a recovering replica receives responses to its previous attempt");
}

/* The primary is deposed without knowing it. A backup restarts, and reaches first only that primary, and then all
 * replicas but the new one. */
static void meet_deposed_primary(struct play *p, lane_set old, int64_t)
{
	lane_set rest = scene_all(p) & ~old, backup = play_some(p, rest & ~primary(p), 1);
	scene_kill(p, backup);
	play_cut_off(p, old | backup);
	uint64_t restart = trace_count(play_trace(p));
	scene_start(p, backup);
	burst(p, old, 1);
	play_for(p, 250);
	play_cut_off(p, old);
	play_fault(p, (struct fault){ .kind = FAULT_UNCUT, .from = old, .to = backup });
	play_fault(p, (struct fault){ .kind = FAULT_UNCUT, .from = backup, .to = old });
	play_cut_one_way(p, primary(p), backup);
	play_for(p, 400);
	play_sometimes(p, message_since(p, restart, EVENT_RECV, "recovery_response", old, backup),
		"a deposed primary responds to a recovering replica");
	play_heal(p);
	await_recovery(p, backup, 0);
}

/* A long log goes through a state transfer, a recovery and a view change. The recovered replica then leads. */
static void transfer_long_log(struct play *p, lane_set, int64_t)
{
	scene_alone(p, play_some(p, scene_all(p) & ~primary(p) & ~next_primary(p), 1));
	struct kv_crowd *crowd = kv_crowd_write(p);
	play_heal(p);
	play_for(p, RECOVER_MS);
	lane_set restarted = next_primary(p);
	scene_kill(p, restarted);
	scene_start(p, restarted);
	await_recovery(p, restarted, 0);
	scene_alone(p, primary(p) & ~restarted);
	kv_crowd_check(p, crowd, lane_first(restarted));
}

/* For a minute no replica reaches another, while one recovers and the others try to change the view. They get twice as
 * long to resume, because they may have backed off. */
static void isolate_for_long(struct play *p, lane_set node, int64_t)
{
	enum { ISOLATION_MS = 65000 };
	scene_kill(p, node);
	scene_alone(p, scene_all(p));
	scene_start(p, node);
	play_for(p, ISOLATION_MS);
	play_heal(p);
	struct kv_client *c = kv_client_new(p, kv_of(p), scene_all(p));
	struct kv_op *o = kv_write(p, c, 0);
	o->give_up_ns += 2 * ISOLATION_MS * NS_PER_MS;
	kv_need(p, c, o);
	play_until(p, has_recovered, NULL, 2 * ISOLATION_MS);
	await_recovery(p, node, 0);
}

/* --- the storm: its own crashes would ignore the fault model, so the lab injects them --- */

static void restart_node(struct play *p, void *node)
{
	if (!play_is_up(p, *(const int *)node))
		play_fault(p, (struct fault){ .kind = FAULT_START, .from = lane_bit(*(const int *)node) });
}

static bool may_crash(struct play *p, int node)
{
	return play_is_up(p, node) && vr_may_crash(vr_of(p), p, node);
}

static void crash_node(struct play *p, void *arg)
{
	int node = *(const int *)arg;
	int64_t down_ms = (int64_t)log_uniform(play_rng(p), 1, 500);
	if (storm_now(p) >= state_of(p)->storm_end_ns || !may_crash(p, node))
		return;
	play_fault(p, (struct fault){ .kind = FAULT_KILL, .from = lane_bit(node) });
	vr_of(p)->failed |= lane_bit(node);
	storm_at(p, down_ms, restart_node, arg);
}

static void crash_next(struct play *p, int node)
{
	int *arg = arena_alloc(play_arena(p), sizeof *arg);
	*arg = node;
	play_at(p, 0, crash_node, arg);
}

/* Half of the crashes wait until a replica has sent a message that the others rely on. */
static void plan_crash(struct play *p, void *unused)
{
	static const char *const types[] = { "prepare", "prepare_ok", "do_view_change", "start_view", "recovery" };
	struct rng *rng = play_rng(p);
	if (storm_now(p) >= state_of(p)->storm_end_ns)
		return;
	if (rng_below(rng, 2))
		state_of(p)->crash_after = types[rng_below(rng, ARRAY_LEN(types))];
	else
		crash_next(p, rng_below(rng, 3) ? play_one(p, scene_all(p)) : vr_primary(p, highest_view(p)));
	storm_at(p, rng_between(rng, 20, 500), plan_crash, unused);
}

static void watch(struct play *p, const struct event *e)
{
	struct state *s = state_of(p);
	vr_watch(&s->vr, p, e);
	if (s->crash_after && e->kind == EVENT_SEND && event_is(p, e, s->crash_after)) {
		s->crash_after = NULL;
		crash_next(p, e->src);
	}
}

static void storm(struct play *p, lane_set, int64_t)
{
	state_of(p)->storm_end_ns = storm_now(p) + STORM_MS * NS_PER_MS;
	if (swarm_option(p, "crashes")) {
		play_note(p, "replicas crash in this seed, but at most a minority is down or recovering");
		play_at(p, rng_between(play_rng(p), 50, 500), plan_crash, NULL);
	}
	kv_storm(p, STORM_MS, current_primary);
	state_of(p)->storm_end_ns = 0;
	await_recovery(p, scene_all(p), 0);
}

static void need_successor(struct play *p)
{
	kv_need_successor(p, scene_all(p), current_primary);
}

static const struct scene_word words[] = {
	{ .name = "primary", .set = primary }, { .name = "next", .set = next_primary },
	{ .name = "lossy", .act = lossy }, { .name = "duplicate", .act = duplicate },
	{ .name = "burst", .act = burst }, { .name = "idle", .act = idle }, { .name = "recovered", .act = await_recovery },
	{ .name = "disk", .act = need_small_disk }, { .name = "replay", .act = replay_responses },
	{ .name = "deposed", .act = meet_deposed_primary }, { .name = "interrupt", .act = interrupt_transfer },
	{ .name = "old-acks", .act = deliver_old_acks }, { .name = "storm", .act = storm },
	{ .name = "crowd", .act = transfer_long_log }, { .name = "outage", .act = isolate_for_long },
	{ .name = "inherit", .act = retry_inherited_request }, { .name = "kept-acks", .act = outlive_acks },
	{ .name = "together", .act = commit_together }, { .more = kv_store_words },
};

static void begin_store(struct play *p)
{
	struct kv *kv = kv_new(p);
	kv->leader = primary;
	kv->why_slow = why_slow;
	kv->tell = describe;
	kv->why_old = why_stale;
	kv->why_twice = why_twice;
	kv->why_stalled = why_stalled;
	kv->sources = (struct kv_sources){ .progress = VR_PAPER "4", .durability = VR_PAPER "4.2",
		.exactly_once = VR_PAPER "4.1", .fresh_reads = VR_PAPER "4.1" };
}

/* The quiet phase restarts every node, so a script that needs no recovery and leaves a node down has none. */
static void play_store(struct play *p)
{
	begin_store(p);
	play_phases(p, words);
	for (int node = 0; node < play_nodes(p); node++)
		if (!play_is_up(p, node))
			return;
	kv_end(p);
}

static void check(struct play *p)
{
	vr_finish(vr_of(p), p);
	kv_need_same_results(p);
	kv_judge(p);
	kv_need_definite_errors(p);
}

static const struct part
	normal = { .id = "normal", .title = "normal operation" },
	view = { .id = "view", .title = "view changes" },
	recovery = { .id = "recovery", .title = "recovery without a disk" };

#define STORE .play = play_store, .check = check
/* For the tests that come before the lesson handles gaps. */
#define IN_ORDER .network = { .mean_ns = NS_PER_MS, .dist = DIST_EXPONENTIAL, .in_order = true }
#define RANDOM_FAULTS STORE, .phases = storm_phases, .swarm.without = SWARM_CRASH, .swarm.longest_ms = OUTAGE_MS, \
	.swarm.may_crash = may_crash

static const struct test_phase storm_phases[] = {
	{ "faults", "clients use the store, and restarted replicas recover", .script = "storm" },
	{ "successor", "a bare majority serves without the primary", .play = need_successor,
		.when = kv_has_successor_phase },
	{ "disk", "the data folders are measured", .script = "disk" },
	{ 0 },
};

static const struct test five_replicas[] = {
	{ .id = "five", .title = "the group has five replicas", .nodes = 5, RANDOM_FAULTS }, { 0 },
};

static const struct test tests[] = {
	{ .id = "normal-single", .title = "one replica executes each request once", .points = 4, .nodes = 1,
		.part = &normal, STORE, .phases = PHASES(
		{ "operations", "every operation and error case is tried", .script = "one-by-one" },
		{ "duplicates", "completed requests arrive again",
			.script = "remember; write; repeat; read; late all; read" },
		{ "values", "values are 0, negative or large, and a failed cas is retried", .script = "edges" }) },
	{ .id = "normal-basic", .title = "a primary and two backups", .points = 10, .nodes = 3, .part = &normal, IN_ORDER,
		STORE, .phases = PHASES(
		{ "operations", "every operation and error case is tried at each replica", .script = "one-by-one" },
		{ "values", "values are 0, negative or large, and a failed cas is retried", .script = "edges" },
		{ "concurrent", "five clients send 40 operations", .script = "clients 5; load 40" }) },
	{ .id = "normal-quorum", .title = "a commit needs three of five replicas", .points = 8, .nodes = 5, .part = &normal,
		IN_ORDER, STORE, .phases = PHASES(
		{ "three", "two backups crash",
			.script = "write; a = primary; b = 2 of all-a; kill b; duplicate 100; write" },
		{ "two", "a third is paused during a write",
			.script = "c = 1 of all-ab; pause c; ask a; for 1200; resume c; again; read" }) },
	{ .id = "normal-catch-up", .title = "a backup has missed operations", .points = 8, .nodes = 3, .part = &normal,
		STORE, .phases = PHASES(
		{ "gap", "a backup misses three writes, and the other one crashes",
			.script = "write; a = primary; b = 1 of all-a; alone b; 3 x (write); kill all-ab; heal; write; read" },
		{ "lossy", "10% of messages are lost or delayed", .script = "lossy 10; load ab 20" },
		{ "last-message", "the only client's prepare is lost, and then a prepare_ok", .play = lose_last_messages }) },
	{ .id = "normal-garbage", .title = "malformed requests are harmless", .points = 3, .nodes = 3, .part = &normal,
		.day.garbage = true, STORE, .script = "load 10; malformed; load 10" },

	{ .id = "view-crash", .title = "the primary crashes", .points = 9, .nodes = 3, .kind = TEST_LIVENESS, .part = &view,
		STORE, .script = "remember; write; failover primary; repeat; read" },
	{ .id = "view-stable", .title = "a healthy primary stays", .points = 4, .nodes = 3, .kind = TEST_EFFICIENCY,
		.part = &view, STORE, .phases = PHASES(
		{ "first-view", "30 writes are followed by two idle seconds",
			.script = "write; commits primary; idle 2000" },
		{ "later-view", "a view change is followed by two idle seconds",
			.script = "a = primary; alone a; write; heal; for 2000; idle 2000" }) },
	{ .id = "view-next", .title = "the next primary is down too", .points = 7, .nodes = 5, .part = &view,
		STORE, .script = "a = primary; b = next; duplicate 100; kill ab; write; read" },
	{ .id = "view-logs", .title = "the replicas have different logs", .points = 10, .nodes = 3, .part = &view, STORE,
		.phases = PHASES(
		{ "behind", "the new primary has missed writes",
			.script = "write; a = primary; alone next; write; write; alone a; read; heal; for 300; write" },
		{ "longest", "the longest log is out of date",
			.script = "a = primary; alone a; burst a 6; write; alone primary; read; heal; for 500" },
		{ "inherited", "a retry reaches a primary that has inherited the request", .script = "inherit primary" },
		{ "comeback", "a primary whose writes were discarded leads again", .needs = EXACT_TIME,
			.script = "comeback" },
		{ "together", "a new primary executes two writes to one key together",
			.script = "write; together primary" }) },
	{ .id = "view-transfer", .title = "a state transfer is interrupted", .points = 4, .nodes = 3, .part = &view,
		STORE, .script = "write; a = primary; write; lose a; read; interrupt a; read" },
	{ .id = "view-partition", .title = "an isolated primary, and lost messages", .points = 6, .nodes = 5, .part = &view,
		STORE, .phases = PHASES(
		{ "isolated", "clients read from an idle, isolated primary",
			.script = "write; a = primary; alone a; write; loyal a 1; heal; for 300" },
		{ "pending", "a primary is isolated with a write, which is retried",
			.script = "write; a = primary; lose a; read; write; loyal a 1; again; read; heal" },
		{ "late", "a duplicate arrives after newer operations", .script = "late all; read; for 300" },
		{ "old-acks", "a primary gets prepare_ok from its previous view", .script = "old-acks primary" },
		{ "lossy", "10% of messages are lost, duplicated or delayed",
			.script = "lossy 10; duplicate 10; clients 4; load 30; heal" },
		{ "no-change", "replaced primaries get updates that would change nothing", .needs = EXACT_TIME,
			.script = "shortcuts" },
		{ "paused", "a paused primary gets reads before its overdue timers", .needs = EXACT_TIME,
			.script = "for 300; write; pause-leader primary" },
		{ "no-retry", "the client of a replaced primary does not retry",
			.script = "heal; for 300; write; a = primary; lose a; read; for 100; heal; hear; for 300; read" },
		{ "old-round", "a replaced primary's last round was acknowledged", .needs = EXACT_TIME,
			.script = KV_OLD_ROUNDS("primary") },
		{ "kept-acks", "a primary leads again, with a shorter log than before",
			.script = "heal; for 500; write; kept-acks primary; read" }) },

	{ .id = "recovery-rolling", .title = "every replica restarts in turn", .points = 8, .nodes = 3, .part = &recovery,
		.limit_ms = 600000, STORE, .phases = PHASES(
		{ "rolling", "three primaries restart in turn",
			.script = "remember; load 10; 3 x (write; a = primary; restart a; recovered a; read); repeat; disk" },
		{ "outage", "a backup restarts while all replicas are isolated for 65 s", .needs = EXACT_TIME,
			.script = "a = primary; b = 1 of all-a; outage b; read" }) },
	{ .id = "recovery-silent", .title = "a replica votes only after full recovery", .points = 7, .nodes = 3,
		.part = &recovery, STORE, .phases = PHASES(
		{ "no-quorum", "a recovering replica reaches only a backup that is behind",
			.script = "write; a = primary; b = next; c = all-ab; alone b; write; kill c; alone a; start c; "
				"for 1500; heal; recovered c; read" },
		{ "long-log", "132 sessions pass a transfer, a recovery and a view change", .needs = EXACT_TIME,
			.script = "crowd" }) },
	{ .id = "recovery-stale", .title = "old responses and a deposed primary", .points = 6, .nodes = 5,
		.part = &recovery, STORE, .phases = PHASES(
		{ "old-responses", "a replica gets the responses to its earlier recovery",
			.script = "write; a = primary; b = 1 of all-a; replay b; write; heal; recovered b" },
		{ "deposed", "a recovering replica meets a deposed primary",
			.script = "a = primary; alone a; write; deposed a; read" }) },

	{ STORMS, .points = 6, .nodes = 3, RANDOM_FAULTS, .swarm.variants = five_replicas },
	{ 0 },
};

static void watch_live(struct play *p, const struct event *e)
{
	struct state *s = state_of(p);
	s->has_excess_crash |= e->kind == EVENT_KILL && !vr_may_crash(&s->vr, p, e->src);
	s->has_unsafe_restart |= e->kind == EVENT_START && s->has_excess_crash;
	vr_watch(&s->vr, p, e);
}

static const char *why_quorums_may_fail(struct play *p)
{
	if (play_nodes(p) % 2 == 0)
		return "the lesson assumes 2f + 1 replicas: in an even group, two quorums of f + 1 need not overlap";
	if (state_of(p)->has_unsafe_restart)
		return "the lesson assumes that at most a minority is down or recovering, and that a replica crashes only in a "
			"view that a majority has reached";
	return kv_live_duplicated_update(p);
}

const struct lab lab_vr = {
	.id = "vr", .title = "Viewstamped Replication", .stage = 4, .kind = LAB_LINES, .tests = tests, .calls = calls,
	.live_setup = LIVE_SETUP(.bench = { .nodes = "3", .max_requests = 200 }, LIVE_WORKLOADS(
		{ KV_BENCH_WORKLOAD(kv_retry) },
		{ KV_WORKLOAD(kv_retry) })),
	.watch = watch, .watches_startup = true,
	.picture = &kv_history_picture,
	.live = LIVE_CHECKS({ "log matching, the rules of commits, view changes and recovery, linearizability",
		KV_LIVE_HANDLERS, .restart_part = "recovery", .begin = begin_store, .watch = watch_live,
		.tolerates = FAULT_BIT(FAULT_KILL), .broken_assumption = why_quorums_may_fail }),
	.rules = LESSON_RULES(
		RULE(1, PROPERTY_LINEARIZABILITY), RULE(1, PROPERTY_ERROR_CODES), RULE(1, "no shared state"),
		RULE(1, PROPERTY_FRESH_READS), RULE(1, PROPERTY_DURABLE_WRITES), RULE(10, PROPERTY_MAJORITY_WRITES),
		RULE(2, PROPERTY_EXACTLY_ONCE), RULE(3, PROPERTY_SAME_REPLY), RULE(4, PROPERTY_DEFINITE_ERRORS),
		RULE(5, PROPERTY_PROGRESS), RULE(5, "availability"), RULE_IN("view-next", 19, PROPERTY_PROGRESS),
		RULE(11, "input validation"), RULE(18, "failover time"), RULE(22, "data on a replica's disk")),
};
