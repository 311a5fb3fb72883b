/* lock.c - a lock service in the style of Chubby and ZooKeeper. n1 is a durable server, and the other nodes take locks
 * through sessions. Learners design the messages between nodes; the grader compares the server's znodes with the locks
 * that the nodes report (lock_safety.c). */
#include "costs.h"
#include "live_setup.h"
#include "lock.h"
#include "model_bounds.h"
#include "parts/link_faults.h"
#include "scene.h"
#include "situation.h"
#include "stored_data.h"
#include "swarm.h"
#include "weather.h"

static const struct call calls[] = {
	{ "enqueue {lock:text}", "enqueue_ok {token:int}",
		"creates this node's znode in the lock's queue, unless it has one. Not sent to n1", NULL, CALL_WRITES,
		.to = "n2-" },
	{ "release {lock:text}", "release_ok {}", "deletes this node's znode for the lock, if any. Not sent to n1", NULL,
		CALL_WRITES, .to = "n2-" },
	{ "znodes {}", "znodes_ok {znodes:[any]}", "lists every znode with its lock, token and owner. Sent to n1", NULL,
		CALL_READS, .to = "n1" },
	{ "held {}", "held_ok {tokens:{int}}", "returns the token of each lock that this node holds now. Not sent to n1",
		NULL, CALL_READS, .to = "n2-" },
	{ "write {lock:text token:int}", "write_ok {}", "writes to the resource that the lock protects. Sent to n1",
		"22: stale token", CALL_WRITES | CALL_FIRST, .to = "n1", .example = "token=$token" },
	{ 0 },
};

enum { N1 = LOCK_SERVER, N2, N3, N4, N5, A = 0, B = 1, AB = 2, LEASE_MS = LOCK_LEASE_MS, MONITOR_MS = 20 };

static const char NOT_CREATED[] = "does the node reply only after the server has created the znode?",
	NOT_FIRST[] = "how does a node learn that its znode is first, and how that its predecessor is gone?",
	NOT_EXPIRED[] = "does the server expire a silent session, and delete all of its znodes?",
	NOT_RENEWED[] = "its owner is alive and connected. Does it send keep-alives, and does each one restart the "
		"server's timer?";

static void isolate(struct play *p, int node)
{
	play_cut_off(p, lane_bit(node));
}

static struct znode take(struct play *p, int node, int lock)
{
	struct znode z = lock_enqueue(p, node, lock);
	need_lock_held(p, &z, RULE_PROGRESS, NOT_FIRST);
	return z;
}

static void play_and_check(struct play *p)
{
	play_phases(p, NULL);
	need_lock_safety(p);
}

/* --- znodes and sessions --- */

static struct znode create(struct play *p, int node, int lock)
{
	struct znode z = lock_enqueue(p, node, lock);
	need_znode(p, &z, RULE_ENQUEUE, NOT_CREATED);
	return z;
}

static void release(struct play *p, const struct znode *z)
{
	lock_release(p, z);
	need_znode_deleted(p, z, 0, RULE_RELEASE, "does the node reply only after the server has deleted the znode?");
}

static void need_znode_count(struct play *p, size_t count, int rule, const char *hint)
{
	const struct op *list = lock_list(p);
	if (lock_znodes(p, list).n != count)
		lock_fail_liveness(p, (struct finding){ .rule = "a node has one znode for each lock that it wants",
			.expected = play_text(p, "%zu znodes", count), .seen = say_answer(p, list), .hint = hint,
			.kind = FINDING_OTHER, .nodes = lane_bit(N1), .evidence = { list->return_seq },
			.lesson_rule = rule, .subject = SUBJECT("request", "znodes", list->call_seq),
			.claims = { CLAIM_WRONG(list->return_seq, play_text(p, "lists %zu znodes", lock_znodes(p, list).n)) } });
}

/* Each node gets several requests before it can have answered the first. */
static void create_concurrently(struct play *p)
{
	struct op *ops[] = { lock_send(p, "enqueue", N3, A), lock_send(p, "enqueue", N3, AB),
		lock_send(p, "enqueue", N3, A), lock_send(p, "release", N2, B), lock_send(p, "enqueue", N2, AB) };
	struct znode z[ARRAY_LEN(ops)];
	for (size_t i = 0; i < ARRAY_LEN(ops); i++)
		z[i] = lock_await(p, ops[i]);
	for (size_t i = 0; i < ARRAY_LEN(ops); i++)
		if (z[i].token != NO_TOKEN)
			need_znode(p, &z[i], RULE_ENQUEUE,
				"the node had several requests open. Does it match each reply to its own request?");
	need_znode_count(p, 4, RULE_ONE_ZNODE, "n3 got two enqueues for lock a at once, and n2 a release and an enqueue. "
		"Is each executed, and does the server return a znode that already exists?");
	release(p, &z[0]);
	need_znode(p, &z[1], RULE_RELEASE,
		"n3 released lock a. Does a release delete only the znode of exactly that lock?");
}

static void create_and_delete(struct play *p)
{
	struct znode first = create(p, N2, A), other = create(p, N2, B), second = create(p, N3, A);
	create(p, N2, A);
	need_znode_count(p, 3, RULE_ONE_ZNODE,
		"n2 enqueued twice for lock a. Does the server return the znode that already exists?");
	release(p, &second);
	lock_release(p, &second);
	need_znode(p, &first, RULE_RELEASE, "n3 released lock a twice. Does a release delete only the caller's znode?");
	second = create(p, N3, A);
	release(p, &first);
	need_znode(p, &other, RULE_RELEASE, "n2 released lock a. Does a release delete only the znode of that lock?");
	release(p, &second);
	create(p, N2, A);
}

static void stay_idle(struct play *p)
{
	struct znode first = create(p, N2, A), second = create(p, N3, A);
	play_for(p, 4 * LEASE_MS);
	need_znode(p, &first, RULE_LIVE_SESSIONS, NOT_RENEWED);
	need_znode(p, &second, RULE_LIVE_SESSIONS, NOT_RENEWED);
	need_lock_safety(p);
}

static void lose_sessions(struct play *p)
{
	struct znode a = create(p, N2, A), b = create(p, N2, B), cut = create(p, N3, A), alive = create(p, N4, A);
	play_kill(p, N2);
	isolate(p, N3);
	need_znode_deleted(p, &a, LOCK_PROGRESS_MS, RULE_EXPIRY, NOT_EXPIRED);
	need_znode_deleted(p, &b, LEASE_MS, RULE_EXPIRY, NOT_EXPIRED);
	need_znode_deleted(p, &cut, LOCK_PROGRESS_MS, RULE_EXPIRY, NOT_EXPIRED);
	need_znode(p, &alive, RULE_LIVE_SESSIONS, NOT_RENEWED);
}

static void open_new_sessions(struct play *p)
{
	play_calm(p);
	play_for(p, LOCK_PROGRESS_MS);
	struct znode again[N3 + 1];
	for (int node = N2; node <= N3; node++) {
		again[node] = lock_enqueue(p, node, A);
		need_znode(p, &again[node], RULE_NEW_SESSIONS,
			"its old session expired. Does the node find that out, forget its znodes and open a new one?");
	}
	play_for(p, 2 * LEASE_MS);
	for (int node = N2; node <= N3; node++)
		need_znode(p, &again[node], RULE_LIVE_SESSIONS,
			"this is the node's second session. Does it send keep-alives for that one too?");
	need_lock_safety(p);
}

/* Waits until the old session must have expired. Returns a hint if its znode took the new one with it. */
static const char *await_old_expiry(struct play *p, const struct znode *old, const struct znode *z)
{
	const char *hint = NULL;
	bool had_old = true;
	for (int ms = 0; ms < LOCK_PROGRESS_MS; ms += 5 * MONITOR_MS) {
		play_for(p, 5 * MONITOR_MS);
		const struct op *list = had_old ? lock_list(p) : NULL;
		if (!list || lock_find(lock_znodes(p, list), old->lock, old->token))
			continue;
		had_old = false;
		if (!lock_find(lock_znodes(p, list), z->lock, z->token))
			hint = hint_diagnosis(p, list->return_seq, 0, play_text(p, "it disappeared together with token %lld of its "
				"owner's previous session. When a session expires, does the server delete the znodes of that session, "
				"or all that have its node's name?", (long long)old->token));
	}
	return hint;
}

/* The server still has the old session. It may give the new one its own znode, or move the old znode to it. */
static void restart_within_lease(struct play *p)
{
	struct znode old = create(p, N4, B);
	play_kill(p, N4);
	play_start(p, N4);
	struct znode z = lock_enqueue(p, N4, B);
	const char *hint = await_old_expiry(p, &old, &z);
	need_znode(p, &z, z.token != old.token ? RULE_LIVE_SESSIONS : RULE_NEW_SESSIONS,
		z.token != old.token ? (hint ? hint : NOT_RENEWED) :
		"its owner restarted, enqueued again, and got the token of its previous session. Does the server look for an "
		"existing znode by session, or only by the node's name?");
	if (z.token != old.token)
		need_znode_deleted(p, &old, LEASE_MS, RULE_EXPIRY,
			"its owner crashed, and restarted immediately. Do the keep-alives of the "
			"new session renew the old one too?");
	need_lock_safety(p);
}

/* --- watches --- */

static void take_turns(struct play *p)
{
	lock_monitor(p, 5 * MONITOR_MS);
	create(p, N3, AB);
	struct znode first = take(p, N4, A), leaves = create(p, N2, A), third = create(p, N5, A), last = create(p, N3, A);
	struct znode other = take(p, N2, B), second_lock = create(p, N5, B), behind = create(p, N4, B);
	play_for(p, 200);
	release(p, &leaves);
	play_for(p, 300);
	release(p, &first);
	need_lock_held(p, &third, RULE_PROGRESS,
		"its predecessor left the queue while it waited. Does it then watch the next one ahead?");
	play_kill(p, N5);
	need_znode_deleted(p, &third, LOCK_PROGRESS_MS, RULE_EXPIRY, NOT_EXPIRED);
	need_lock_held(p, &last, RULE_PROGRESS, "the holder's session expired. Does that deletion trigger watches too?");
	need_lock_held(p, &other, RULE_PROGRESS, "does an event for one lock change the state of another?");
	need_znode_deleted(p, &second_lock, LEASE_MS, RULE_EXPIRY, NOT_EXPIRED);
	release(p, &other);
	need_lock_held(p, &behind, RULE_PROGRESS,
		"its predecessor expired while it waited. Does it then watch the next one ahead?");
	need_lock_safety(p);
}

/* Whether the request led to the event through messages alone. */
static bool is_caused_by(const struct trace *t, uint64_t seq, uint64_t request)
{
	while (seq > request && trace_at(t, seq)->kind != EVENT_TIMER)
		seq = trace_at(t, seq)->cause;
	return seq == request;
}

static void need_no_herd(struct play *p, uint64_t request, lane_set concerned)
{
	const struct trace *t = play_trace(p);
	if (!play_supports(p, EXACT_STEPS, "the check for a herd effect"))
		return;
	for (uint64_t s = request; s <= trace_count(t); s++) {
		const struct event *e = trace_at(t, s);
		if (e->kind == EVENT_SEND && lane_is_node(play_lanes(p), e->dst) && !(concerned & lane_bit(e->dst)) &&
			is_caused_by(t, s, request))
			FAIL(p, .rule = "a release wakes only the next waiter", .source = "Hunt et al., ZooKeeper, section 2.4",
				.kind = FINDING_OTHER, .expected = "messages only between the server, the old holder and the new one",
				.seen = play_text(p, "%s, although %s must keep waiting", say_event(p, s), play_node_name(p, e->dst)),
				.hint = "this is the herd effect. Which znode does each waiter watch?", .nodes = lane_bit(e->dst),
				.evidence = { request, s },
				.lesson_rule = RULE_NO_HERD, .subject = SUBJECT("request", "release", request),
				.claims = { CLAIM(request, "got the release"),
					CLAIM_WRONG(s, play_text(p, "sent to %s", play_node_name(p, e->dst))) });
	}
}

static void need_handover(struct play *p, const struct znode *holder, const struct znode *next, const char *hint)
{
	enum { HANDOVER_MS = 50 };
	struct op *request = lock_send(p, "release", holder->owner, holder->lock);
	lock_await(p, request);
	play_for(p, HANDOVER_MS);
	if (!lock_is_held(p, next) && play_supports(p, EXACT_TIME, "the time limit on a handover"))
		lock_fail_liveness(p, (struct finding){ .rule = "a watch hands the lock over promptly", .kind = FINDING_OTHER,
			.expected = play_text(p, "the next waiter holds the lock %d ms after a release", HANDOVER_MS),
			.seen = play_text(p, "%s does not hold it yet", play_node_name(p, next->owner)), .hint = hint,
			.nodes = lane_bit(next->owner), .evidence = { request->call_seq },
			.lesson_rule = RULE_HANDOVER, .subject = lock_subject(p, next),
			.claims = { CLAIM(request->return_seq, "released the lock"),
				CLAIM_NEVER(next->owner, "does not hold it yet") } });
	need_lock_held(p, next, RULE_PROGRESS, NOT_FIRST);
	need_no_herd(p, request->call_seq, lane_bit(N1) | lane_bit(holder->owner) | lane_bit(next->owner));
}

/* The next waiter has only just arrived, or its predecessor has just left: no periodic check has set its watch yet. */
static void hand_over_to_newcomers(struct play *p)
{
	struct znode holder = PLAY_STATE(p, struct lock_run)->znode;
	for (int round = 0; round < 6; round++) {
		int other = N2 + round % 2;
		struct znode leaves = round < 2 ? (struct znode){ .token = NO_TOKEN } : create(p, N4, A);
		struct znode next = create(p, other, A);
		if (leaves.token != NO_TOKEN) {
			play_for(p, MONITOR_MS); /* the waiter sets its watch */
			release(p, &leaves);
		}
		play_for(p, MONITOR_MS);
		need_handover(p, &holder, &next, "does a waiter set its watch immediately after it has created its znode, and "
			"again after each event?");
		holder = next;
	}
}

static void hand_over(struct play *p)
{
	enum { WAITERS = 4, MESSAGES_PER_S = 20 };
	struct znode queue[WAITERS];
	for (int i = 0; i < WAITERS; i++)
		queue[i] = create(p, N2 + i, A);
	need_lock_held(p, &queue[0], RULE_PROGRESS, NOT_FIRST);
	play_for(p, 200);
	play_cost_begins(p);
	int64_t idle_ns = play_now(p);
	play_for(p, 1000);
	struct counted_messages idle = { idle_ns, .from = EVERY_SENDER };
	need_within_limit(p, first_message_beyond(p, idle, WAITERS * MESSAGES_PER_S),
		"messages per second for an idle node",
		(double)measure_traffic(p, idle_ns, idle_ns + NS_PER_S).server_messages / WAITERS, MESSAGES_PER_S, "",
		"a waiter needs only keep-alives. Does it poll the server instead of setting a watch?");
	for (int i = 1; i < WAITERS; i++)
		need_handover(p, &queue[i - 1], &queue[i],
			"does the server send an event when the watched znode is deleted, or does the waiter find out later?");
	PLAY_STATE(p, struct lock_run)->znode = queue[WAITERS - 1];
}

static void monitor(struct play *p)
{
	lock_monitor(p, 4 * MONITOR_MS);
}

static void begin_storm(struct play *p)
{
	monitor(p);
	if (swarm_option(p, "long link faults"))
		link_faults_start(p, N1, LEASE_MS);
}

/* A release arrives while the enqueue is open. The node may execute them in either order. */
static void release_early(struct play *p, int node)
{
	struct op *enqueue = lock_send(p, "enqueue", node, A), *release = lock_send(p, "release", node, A);
	struct znode z = lock_await(p, enqueue);
	lock_await(p, release);
	play_for(p, MONITOR_MS);
	lock_list(p);
	lock_is_held(p, &z);
	need_lock_safety(p);
	z = lock_enqueue(p, node, A);
	need_lock_held(p, &z, RULE_PROGRESS,
		"just before, a release arrived while an enqueue was open. Can the reply to an enqueue make "
		"the node record a znode that the release then deletes? Does it still have that old token?");
	lock_release(p, &z);
}

/* The first delete is lost, and the application asks again. Whichever release is acknowledged, the znode is gone. */
static void release_twice(struct play *p)
{
	const int node = N4;
	struct znode z = take(p, node, A);
	play_cut_one_way(p, lane_bit(node), lane_bit(N1));
	struct op *first = lock_send(p, "release", node, A);
	play_for(p, MONITOR_MS);
	struct op *second = lock_send(p, "release", node, A);
	play_for(p, MONITOR_MS);
	if (first->status == OP_OK || second->status == OP_OK)
		need_znode_deleted(p, &z, 0, RULE_RELEASE,
			"the node got two releases while it could not reach the server. Does it reply "
			"immediately if it knows of no znode? The delete of an earlier release may still be in flight");
	play_heal(p);
	lock_await(p, first);
	lock_await(p, second);
}

/* The partition is too short to end the waiter's session. */
static void lose_event(struct play *p)
{
	struct znode holder = take(p, N2, A), waiter = create(p, N3, A);
	play_for(p, 100);
	play_cut_one_way(p, lane_bit(N1), lane_bit(N3));
	lock_release(p, &holder);
	play_for(p, 150);
	play_heal(p);
	need_lock_held(p, &waiter, RULE_PROGRESS,
		"the watch event was lost. What makes the server resend it, or the waiter check again?");
	PLAY_STATE(p, struct lock_run)->znode = waiter;
}

static void lose_delete_reply(struct play *p)
{
	play_for(p, LEASE_MS);
	play_cut_one_way(p, lane_bit(N1), lane_bit(N3));
	struct op *request = lock_send(p, "release", N3, A);
	play_for(p, 50);
	lock_list(p);
	lock_is_held(p, &PLAY_STATE(p, struct lock_run)->znode);
	play_heal(p);
	lock_await(p, request);
}

static void release_early_repeatedly(struct play *p)
{
	for (int round = 0; round < 4; round++) /* the order of messages varies */
		release_early(p, N2);
}

/* --- leases --- */

/* The node is cut off with requests open, and its session expires. It need not answer them, but an enqueue_ok must
 * name a znode of its new session. */
static void expire_with_open_requests(struct play *p)
{
	const int node = N4;
	take(p, node, A);
	isolate(p, node);
	struct op *ops[] = { lock_send(p, "enqueue", node, B), lock_send(p, "enqueue", node, AB) };
	play_for(p, 2 * LEASE_MS);
	play_heal(p);
	for (size_t i = 0; i < ARRAY_LEN(ops); i++) {
		play_wait(p, ops[i]);
		if (ops[i]->status != OP_OK)
			continue;
		struct znode z = lock_await(p, ops[i]);
		need_znode(p, &z, RULE_NEW_SESSIONS,
			"the node acknowledged an enqueue that was open while its session expired. With which "
			"session and request number did it send it again, and did the server execute it?");
		need_lock_held(p, &z, RULE_PROGRESS,
			"its enqueue was open while the session expired. Does the node keep the new znode?");
	}
}

/* The holder's last keep-alives are acknowledged late, and then the server hears no more from it. */
static void delay_replies(struct play *p)
{
	static const int64_t delays_ms[] = { 300, 600 };
	lock_monitor(p, MONITOR_MS);
	for (size_t i = 0; i < ARRAY_LEN(delays_ms); i++) {
		int node = N2 + (int)i;
		struct znode holder = take(p, node, A), waiter = create(p, N4, A);
		play_latency(p, lane_bit(N1), lane_bit(node), delays_ms[i], 0, DIST_CONSTANT);
		play_for(p, 500);
		play_cut_one_way(p, lane_bit(node), lane_bit(N1));
		need_znode_deleted(p, &holder, LOCK_PROGRESS_MS, RULE_EXPIRY, NOT_EXPIRED);
		need_lock_held(p, &waiter, RULE_PROGRESS, NOT_FIRST);
		play_heal(p);
		play_for(p, 700); /* the old holder learns of the expiry, and opens a new session */
		lock_release(p, &waiter);
	}
}

static void set_clock(struct play *p, int node, int drift_percent, int64_t jump_ms)
{
	play_fault(p, (struct fault){ .kind = FAULT_DRIFT, .from = lane_bit(node), .drift_ppm = drift_percent * 10000 });
	play_fault(p, (struct fault){ .kind = FAULT_JUMP, .from = lane_bit(node), .offset_ns = jump_ms * NS_PER_MS });
}

/* The holder's clock is slow and the server's is fast, from before the cut until the session has expired. The clocks
 * also change at random, so this worst case is set again and again. */
static void expire_slow_holder(struct play *p, const struct znode *holder, void (*cut)(struct play *, int node))
{
	for (int step = 0; step < 18; step++) {
		if (step == 5)
			cut(p, holder->owner);
		set_clock(p, N1, +10, step == 8 ? +500 : 0);
		set_clock(p, holder->owner, -10, step == 8 ? -500 : 0);
		play_for(p, 100);
	}
	need_znode_deleted(p, holder, LOCK_PROGRESS_MS, RULE_EXPIRY, NOT_EXPIRED);
}

static void isolate_slow_holder(struct play *p)
{
	lock_monitor(p, play_time_is_exact(p) ? MONITOR_MS / 5 : MONITOR_MS); /* a margin may be only slightly too small */
	struct znode holder = take(p, N2, A), waiter = create(p, N3, A);
	expire_slow_holder(p, &holder, isolate);
	need_lock_held(p, &waiter, RULE_PROGRESS, NOT_FIRST);
	need_held_answered(p, N2);
	need_lock_safety(p);
	PLAY_STATE(p, struct lock_run)->znode = waiter;
}

static void mute(struct play *p, int node)
{
	play_cut_one_way(p, lane_bit(node), lane_bit(N1));
}

/* A server may hold back its reply to a keep-alive, as Chubby's does, and renew the session when it replies. If that
 * reply is lost, the extra time hides a missing margin. Here the holder learns of every renewal. */
static void mute_slow_holder(struct play *p)
{
	const struct znode *holder = &PLAY_STATE(p, struct lock_run)->znode;
	expire_slow_holder(p, holder, mute);
	need_held_answered(p, holder->owner);
	need_lock_safety(p);
}

/* --- fencing --- */

/* The grader plays the application: it checks the lock, and writes after the pause. */
static void pause_holder(struct play *p)
{
	struct znode other = take(p, N4, B), old = take(p, N2, A), next = create(p, N3, A);
	lock_write(p, &old);
	lock_write(p, &old);
	lock_write(p, &other);
	need_znode(p, &old, RULE_LIVE_SESSIONS, NOT_RENEWED);
	play_pause(p, N2);
	need_znode_deleted(p, &old, LOCK_PROGRESS_MS, RULE_EXPIRY, NOT_EXPIRED);
	need_lock_held(p, &next, RULE_PROGRESS, NOT_FIRST);
	lock_write(p, &next);
	play_resume(p, N2);
	lock_is_held(p, &old);
	lock_write(p, &old);
	lock_write(p, &old);
	lock_write(p, &next);
	lock_list(p);
	release(p, &next); /* the resource must remember the token of a lock that has no znodes */
	lock_write(p, &old);
	need_lock_safety(p);
	PLAY_STATE(p, struct lock_run)->znode = old;
}

static void restart_server(struct play *p)
{
	play_kill(p, N1);
	play_for(p, 200);
	play_start(p, N1);
}

/* A client restarts. Before its first message reaches the server, it gets copies of the first messages that the server
 * sent to its previous incarnation. Not every fabric can redeliver a message. */
static void replay_to_client(struct play *p)
{
	const int node = N4;
	enum { COPIES = 4 };
	static const char MISLED[] = "it restarted, and then got copies of replies to its previous incarnation. Can it "
		"tell the reply that opens its own session from an older one?";
	play_kill(p, node);
	play_cut_one_way(p, lane_bit(node), lane_bit(N1));
	uint64_t restart = trace_count(play_trace(p));
	play_start(p, node);
	for (uint32_t number = 1; number <= COPIES; number++)
		play_fault(p, (struct fault){ .kind = FAULT_REDELIVER, .from = lane_bit(N1), .to = lane_bit(node),
			.number = number });
	play_for(p, MONITOR_MS);
	play_sometimes(p, message_since(p, restart, EVENT_RECV, NULL, lane_bit(N1), lane_bit(node)),
		"a restarted client receives replies to its previous incarnation");
	play_heal(p);
	struct op *op = lock_send(p, "enqueue", node, B);
	play_wait(p, op);
	int64_t token = json_get_int(play_answer(p, op), "token", NO_TOKEN);
	const struct op *list = lock_list(p);
	if (!lock_find(lock_znodes(p, list), B, token))
		FAIL_OPS(p, OPS(op, list), .rule = "a restarted node can enqueue again", .kind = FINDING_LIVENESS,
			.expected = "enqueue_ok, with the token of a znode on the server",
			.seen = play_text(p, "%s, and %s", say_answer(p, op), say_answer(p, list)), .hint = MISLED,
			.lesson_rule = RULE_OLD_REPLIES,
			.subject = SUBJECT("request", "enqueue", op->call_seq),
			.claims = { CLAIM_WRONG(op->return_seq ? op->return_seq : op->call_seq,
				op->status == OP_OK ? "returned an unknown token" : "did not execute it"),
				 CLAIM(list->return_seq, "lists no such znode") });
	need_lock_safety(p);
}

/* The holder relies on its last lease, which only a full lease at the restarted server outlasts. Afterwards the queue
 * is empty, so that only a saved counter gives a greater token. */
static void restart_behind_partition(struct play *p)
{
	const struct znode *holder = &PLAY_STATE(p, struct lock_run)->znode;
	isolate(p, holder->owner);
	play_kill(p, N1);
	play_start(p, N1);
	need_znode_deleted(p, holder, LOCK_PROGRESS_MS, RULE_SURVIVING_LOCKS, NOT_EXPIRED);
	lock_is_held(p, holder);
	play_heal(p);
	restart_server(p);
	take(p, N4, A);
}

/* The server crashes right after it has opened a session, and the next one that it opens belongs to another node. */
static void restart_between_sessions(struct play *p)
{
	play_kill(p, N2);
	play_for(p, LEASE_MS + 500); /* no expiry makes the server save later */
	play_start(p, N2);
	play_for(p, MONITOR_MS);
	isolate(p, N2);
	play_kill(p, N1);
	play_start(p, N1);
	play_start(p, N3);
	play_for(p, MONITOR_MS);
	play_heal(p);
	play_for(p, LEASE_MS + 500);
	create(p, N2, A);
	create(p, N3, A);
	need_lock_safety(p);
}

/* Delivers the first few messages of each type again. */
static void redeliver_each_type(struct play *p, int from, int to)
{
	enum { COPIES = 10 };
	const struct trace *t = play_trace(p);
	uint32_t *sent = arena_zero(play_arena(p), TYPES_MAX * sizeof *sent);
	for (uint64_t seq = 1, end = trace_count(t); seq <= end; seq++) {
		const struct event *e = trace_at(t, seq);
		if (e->kind != EVENT_SEND || e->src != from || e->dst != to || ++sent[e->type] > COPIES)
			continue;
		struct fault f = { .kind = FAULT_REDELIVER, .from = lane_bit(from), .to = lane_bit(to),
			.number = sent[e->type] };
		if (fault_set_type(&f, trace_type_name(t, e->type)))
			play_fault(p, f);
	}
}

/* The request is lost, and copies of old replies arrive in place of its own. */
static struct znode ask_amid_old_replies(struct play *p, const char *type, int node, int lock)
{
	play_cut_one_way(p, lane_bit(node), lane_bit(N1));
	struct op *request = lock_send(p, type, node, lock);
	redeliver_each_type(p, N1, node);
	play_for(p, MONITOR_MS);
	lock_list(p);
	play_heal(p);
	return lock_await(p, request);
}

/* A holder in its second session and the restarted server get copies of each other's old messages. */
static void replay_old_session(struct play *p)
{
	const int node = N2;
	static const char MISLED[] = "its owner and the restarted server got late copies of old messages. Does each side "
		"ignore what belongs to an earlier session or request? Does the server save which requests it has executed?",
		MISMATCHED[] = "the request was lost, and a late reply to an earlier one arrived. Does the node "
		"check the session and the request number of each reply?";
	play_for(p, LEASE_MS);
	struct znode first = create(p, node, AB);
	release(p, &first);
	struct znode z = take(p, node, AB);
	restart_server(p);
	redeliver_each_type(p, N1, node);
	redeliver_each_type(p, node, N1);
	play_for(p, LEASE_MS + 500);
	need_znode(p, &z, RULE_LIVE_SESSIONS, MISLED);
	need_lock_held(p, &z, RULE_PROGRESS, MISLED);
	ask_amid_old_replies(p, "release", node, AB);
	need_znode_deleted(p, &z, 0, RULE_RELEASE, MISMATCHED);
	play_for(p, LEASE_MS / 2);
	z = ask_amid_old_replies(p, "enqueue", node, AB);
	need_znode(p, &z, RULE_ENQUEUE, MISMATCHED);
}

/* The server crashes after each kind of change. */
static void crash_server(struct play *p)
{
	static const char LOST[] =
		"the server restarted. Does it save its sessions and znodes, and restore them with a full lease?";
	play_watch_saves(p, lane_bit(N1)); /* for crash_between_saves */
	struct znode old = take(p, N2, A), holder = create(p, N3, A), waiter = create(p, N4, A);
	lock_monitor(p, 2 * MONITOR_MS);
	restart_server(p);
	need_znode(p, &waiter, RULE_SURVIVING_LOCKS, LOST);
	release(p, &old);
	need_lock_held(p, &holder, RULE_SURVIVING_LOCKS,
		"the server restarted. Are its watches restored, or set again by the waiters?");
	lock_write(p, &holder);
	restart_server(p);
	lock_write(p, &old);
	release(p, &waiter);
	restart_server(p);
	waiter = create(p, N2, A);
	play_kill(p, N3);
	restart_server(p);
	need_znode_deleted(p, &holder, LOCK_PROGRESS_MS, RULE_SURVIVING_LOCKS,
		"the server restarted. Does it start a timer for each restored session?");
	restart_server(p);
	need_lock_held(p, &waiter, RULE_SURVIVING_LOCKS, NOT_FIRST);
	play_for(p, LEASE_MS / 2);
	PLAY_STATE(p, struct lock_run)->znode = waiter;
}

static bool server_has_heard(struct play *p, void *request)
{
	const struct op *op = request;
	return message_since(p, op->call_seq, EVENT_RECV, NULL, lane_bit(op->node), lane_bit(N1));
}

/* The server crashes between two saves while it executes the request, so nothing that it sent then may arrive. The
 * request need not succeed. */
static struct op *interrupt_saves(struct play *p, const char *type, int node, int lock)
{
	play_for(p, LEASE_MS / 2); /* every session is renewed between two crashes */
	play_cut_one_way(p, lane_bit(N1), scene_all(p) & ~lane_bit(N1));
	struct op *op = lock_send(p, type, node, lock);
	play_until(p, server_has_heard, op, 5 * MONITOR_MS);
	play_for(p, 0);
	play_kill(p, N1);
	if (play_sometimes(p, server_has_heard(p, op), "the server crashes while it executes a request") &&
		!play_is_partial(p))
		play_tear(p, N1);
	play_for(p, MONITOR_MS);
	play_heal(p);
	play_start(p, N1);
	play_wait(p, op);
	return op;
}

static void crash_between_saves(struct play *p)
{
	static const char TORN[] = "the server crashed while it executed this request. Does it save the znodes, the "
		"counter and the session's request number in one write?";
	lock_monitor_stop(p); /* a poll could show a change that the crash takes back */
	play_watch_writes(p, lane_bit(N1));
	struct op *op = interrupt_saves(p, "enqueue", N3, B);
	struct znode z = op->status == OP_OK ? lock_await(p, op) : lock_enqueue(p, N3, B);
	need_znode(p, &z, RULE_ENQUEUE, TORN);
	create(p, N2, B);
	need_lock_safety(p);
	if (interrupt_saves(p, "release", N3, B)->status != OP_OK)
		lock_release(p, &z);
	need_znode_deleted(p, &z, 0, RULE_RELEASE, TORN);
	play_for(p, LEASE_MS / 2);
}

/* --- the tables --- */

/* need_odd_refused would send all of these to n1. */
static void need_malformed_rejected(struct play *p)
{
	static const struct { int node; const char *body; } requests[] = {
		{ N2, "{\"type\":\"enqueue\"}" }, { N2, "{\"type\":\"enqueue\",\"lock\":7}" },
		{ N2, "{\"type\":\"release\"}" }, { N2, "{\"type\":\"release\",\"lock\":7}" },
		{ N1, "{\"type\":\"write\",\"token\":1}" }, { N1, "{\"type\":\"write\",\"lock\":7,\"token\":1}" },
		{ N1, "{\"type\":\"write\",\"lock\":\"a\"}" }, { N1, "{\"type\":\"write\",\"lock\":\"a\",\"token\":\"one\"}" },
	};
	struct znode kept = create(p, N2, A);
	for (size_t i = 0; i < ARRAY_LEN(requests); i++) {
		const struct op *op = play_ask(p, requests[i].node, "%s", requests[i].body);
		if (op->status != OP_FAILED || op->code != ERROR_MALFORMED)
			FAIL_OPS(p, OPS(op), .rule = "a malformed request is rejected", .seen = say_answer(p, op),
				.expected = play_text(p, "error %d in answer to %s", ERROR_MALFORMED, requests[i].body),
				.hint = play_text(p, "does your %s handler validate the request's fields before it uses them?", op->f),
				.kind = FINDING_OTHER, .lesson_rule = RULE_VALIDATION);
	}
	play_for(p, 5 * MONITOR_MS);
	need_znode(p, &kept, RULE_VALIDATION,
		"n2 has rejected two malformed releases since. Does the handler return after it has replied with the error?");
}

static void list_and_check(struct play *p)
{
	lock_list(p);
	need_lock_safety(p);
	if (play_test(p)->day.garbage && day_is_whole(p))
		need_malformed_rejected(p);
}

static const struct part znode = { .id = "znode", .title = "sequential znodes", .next = lock_next, .settle_ms = 1,
		.judge = list_and_check },
	session = { .id = "session", .title = "sessions and ephemeral znodes" },
	watch = { .id = "watch", .title = "a fair lock with watches", .begin = monitor, .next = lock_next, .settle_ms = 1,
		.judge = lock_judge },
	lease = { .id = "lease", .title = "leases and clocks" },
	fence = { .id = "fence", .title = "fencing tokens and restarts", .begin = begin_storm,
		.next = lock_next_with_writes, .settle_ms = 1, .judge = lock_judge };

static bool ends_idle(struct play *p)
{
	return swarm_option(p, "idle at the end");
}

#define FAULTY_CLOCKS .clocks = { .skew_ms = 2000, .drift_percent = 10 }

static const struct test tests[] = {
	{ .id = "znode-queue", .title = "znodes are created and deleted", .points = 8, .part = &znode, .nodes = 3,
		.play = play_and_check, .phases = PHASES(
		{ "single", "nodes enqueue and release, one request at a time", .play = create_and_delete },
		{ "concurrent", "each node has several requests open", .play = create_concurrently }) },
	{ .id = "znode-garbage", .title = "malformed requests are harmless", .points = 4, .part = &znode, .nodes = 3,
		.day = { .clients = 1, .garbage = true, .answered = 100 } },
	{ .id = "session-expiry", .title = "a silent session expires", .points = 10, .part = &session, .nodes = 4,
		.kind = TEST_LIVENESS, .phases = PHASES(
		{ "expire", "one client crashes, and another is cut off", .play = lose_sessions },
		{ "return", "both clients return, and enqueue again", .play = open_new_sessions },
		{ "restart", "a client restarts, and enqueues before its old session ends", .play = restart_within_lease }) },
	{ .id = "session-idle", .title = "keep-alives preserve a session", .points = 5, .part = &session, .nodes = 3,
		.kind = TEST_LIVENESS, .play = stay_idle },
	{ .id = "watch-order", .title = "waiters get the lock in order", .points = 10, .part = &watch, .nodes = 5,
		.play = take_turns },
	{ .id = "watch-herd", .title = "a release wakes one waiter", .points = 8, .part = &watch, .nodes = 5,
		.kind = TEST_EFFICIENCY, .play = play_and_check, .phases = PHASES(
		{ "queue", "four nodes wait idly, and then release in turn", .play = hand_over },
		{ "newcomers", "the next waiter has only just got its place", .play = hand_over_to_newcomers }) },
	{ .id = "watch-loss", .title = "loss, duplication and reordering", .points = 10, .part = &watch, .nodes = 4,
		.needs = NEEDS_BITE, .day = { .clients = 3, .rate = 60, .ms = 3000, .answered = 80,
			.weather = "loss nodes > nodes 10%; duplicate nodes > nodes 50%; reorder nodes > nodes 50%" },
		.phases = PHASES(
		{ "lost-event", "a watch event is lost", .play = lose_event },
		{ "lost-reply", "the reply to a delete is lost", .play = lose_delete_reply },
		{ "early-release", "a release arrives while its enqueue is open", .play = release_early_repeatedly },
		{ "second-release", "a delete is lost, and the application releases again", .play = release_twice },
		{ "load", "10% of messages are lost, and half duplicated or reordered", .play = day_play }) },
	{ .id = "lease-delay", .title = "keep-alive replies arrive late", .points = 10, .part = &lease, .nodes = 4,
		.play = play_and_check, .phases = PHASES(
		{ "late-replies", "a holder's last keep-alives are acknowledged late", .play = delay_replies },
		{ "open-requests", "a session expires while two enqueues are open", .play = expire_with_open_requests,
			.needs = EXACT_TIME }) },
	{ .id = "lease-clocks", .title = "clocks drift and jump", .points = 10, .part = &lease, .nodes = 3, FAULTY_CLOCKS,
		.phases = PHASES(
		{ "isolated", "a holder with a slow clock is cut off", .play = isolate_slow_holder },
		{ "one-way", "the next one still receives, but its messages are lost", .play = mute_slow_holder }) },
	{ .id = "fence-pause", .title = "a paused holder writes too late", .points = 10, .part = &fence, .nodes = 4,
		.limit_ms = LAB_LIMIT_MS + 3 * LOCK_OUTAGE_MS, .phases = PHASES(
		{ "pause", "a paused holder writes after its successor", .play = pause_holder },
		{ "outage", "for 65 s, one node is cut off and two are idle", .play = lock_wait_long,
			.needs = EXACT_TIME }) },
	{ .id = "fence-restart", .title = "the server crashes and restarts", .points = 10, .part = &fence, .nodes = 4,
		.phases = PHASES(
		{ "each-change", "the server crashes after each kind of change", .play = crash_server },
		{ "partition", "the server restarts while the holder is cut off", .play = restart_behind_partition },
		{ "old-messages", "the messages of an earlier session arrive again", .play = replay_old_session,
			.needs = EXACT_TIME },
		{ "new-session", "the server crashes right after it opens a session", .play = restart_between_sessions },
		{ "client-restart", "a restarted client gets replies to its last incarnation", .play = replay_to_client,
			.needs = EXACT_TIME },
		{ "between-saves", "the server crashes between two saves of one request", .play = crash_between_saves,
			.needs = EXACT_STEPS },
		{ "many", "the server restarts while two nodes queue for 70 locks", .play = lock_use_many,
			.needs = EXACT_TIME },
		{ "mid-save", "the server crashes in the middle of a save", .play = lock_interrupt_saves,
			.needs = NEEDS_WRITE_CRASH }) },
	{ STORMS, .points = 5, .part = &fence, .nodes = 3, FAULTY_CLOCKS,
		.swarm = { .max_nodes = 5, .longest_ms = 4000 },
		.day = { .clients = 3, .rate = 40, .ms = 1500, .answer_ms = 1000, .weather = "storm for 1500ms" },
		.phases = PHASES(
		{ "faults", "three clients, under random faults", .play = day_play },
		{ "idle", "idle nodes keep their znodes after the faults", .play = lock_stay_idle, .slot = AFTER_JUDGE,
			.when = ends_idle, .needs = EXACT_TIME }) },
	{ 0 },
};

static const char *find_excess_drift(struct play *p)
{
	enum { DRIFT_PERCENT = 10 };
	return live_drifting_clock(p, scene_all(p), DRIFT_PERCENT);
}

/* The tests poll `held` beside their workload. */
static void next_or_poll(struct play *p, struct op *op, struct rng *rng, struct buf *body, void *arg)
{
	const struct part *part = play_test(p)->part;
	if (part != &znode && rng_below(rng, 2)) {
		op->node = (int)rng_between(rng, 1, play_nodes(p) - 1);
		buf_str(body, "{\"type\":\"held\"}");
	} else if (rng_below(rng, 8) == 0) {
		buf_str(body, "{\"type\":\"znodes\"}");
	} else {
		(part == &fence ? lock_next_with_writes : lock_next)(p, op, rng, body, arg);
	}
}

const struct lab lab_lock = {
	.id = "lock", .title = "a lock service with leases", .stage = 4, .kind = LAB_LINES, .tests = tests, .calls = calls,
	.live_setup = LIVE_SETUP(LIVE_WORKLOADS({ .min_nodes = 2, .next = next_or_poll }),
		LIVE_EXAMPLES({ "n2- enqueue; n2- release" })),
	.live = LIVE_CHECKS({ "mutual exclusion, increasing tokens, fencing", .restart_part = "fence",
		.request = lock_live_request, .ended = lock_live_ended, .judge = need_lock_safety,
		.assumes = ASSUMES_NO_MANUAL_TIMERS, .broken_assumption = find_excess_drift }),
	.rules = LESSON_RULES(RULE(5, "availability"), RULE_IN("watch-loss/load", 19, "availability"),
		RULE(6, "input validation"), RULE(18, "messages per second for an idle node")),
};
