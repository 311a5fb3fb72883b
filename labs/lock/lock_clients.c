#include "lock.h"

#include "loops.h"
#include "pollers.h"
#include "scene.h"
#include "swarm.h"

enum { MONITOR_TIMEOUT_MS = 1000, RETRY_MS = 50 };

static const char LIST[] = "{\"type\":\"znodes\"}", HELD[] = "{\"type\":\"held\"}";

/* --- single requests --- */

/* Fails if the unserved request came while the node was waiting for the server's first message. */
static void need_early_request_kept(struct play *p, const struct op *op)
{
	uint64_t start = last_event(p, EVENT_START, op->node, op->node, op->call_seq);
	uint64_t asked = last_event(p, EVENT_SEND, op->node, LOCK_SERVER, op->call_seq);
	uint64_t end = trace_count(play_trace(p)) + 1;
	if (op->node == LOCK_SERVER || op->code == ERROR_NOT_SUPPORTED || asked < start ||
		last_event(p, EVENT_RECV, LOCK_SERVER, op->node, op->call_seq) > start ||
		(!op->answer.n && last_event(p, EVENT_RECV, LOCK_SERVER, op->node, end) < start))
		return;
	FAIL_OPS(p, OPS(op), .rule = "a node keeps a request until its session is open", .kind = FINDING_LIVENESS,
		.expected = play_text(p, "%s_ok within 5 s, although %s had not yet heard from n1", op->f,
			play_node_name(p, op->node)), .seen = say_answer(p, op), .evidence = { asked },
		.hint = "what does the node do with a request while it has no session? Does it send it once that is open?",
		.lesson_rule = RULE_EARLY_REQUESTS, .subject = SUBJECT("request", op->f, op->call_seq),
		.claims = { CLAIM(asked, "contacted the server"),
			CLAIM_WRONG(op->answer.n ? op->return_seq : op->call_seq, "did not execute it") });
}

static const struct op *finish(struct play *p, struct op *op, int lock, int64_t token)
{
	op->key = lock;
	op->value = token;
	play_wait(p, op);
	if (op->status != OP_OK && !(op->code == 22 && op_is(op, "write"))) {
		need_lock_safety(p);
		need_early_request_kept(p, op);
		if (op->answer.n || !last_event(p, EVENT_SEND, op->node, LANE_NONE, op->call_seq))
			play_need_answer(p, op);
		need_answer(p, op);
	}
	need_keys(p, op);
	return op;
}

struct op *lock_send_patiently(struct play *p, const char *type, int node, int lock, int64_t timeout_ms)
{
	const char *body = play_text(p, "{\"type\":\"%s\",\"lock\":\"%s\"}", type, LOCK_NAMES[lock]);
	struct op *op = timeout_ms ? play_send_body(p, -1, node, slice_of(body), timeout_ms) :
		play_send(p, node, "%s", body);
	op->key = lock;
	return op;
}

struct op *lock_send(struct play *p, const char *type, int node, int lock)
{
	return lock_send_patiently(p, type, node, lock, 0);
}

struct znode lock_await(struct play *p, struct op *op)
{
	int lock = (int)op->key;
	finish(p, op, lock, NO_TOKEN);
	return (struct znode){ .lock = lock, .owner = op->node,
		.token = op_is(op, "release") ? NO_TOKEN : json_get_int(play_answer(p, op), "token", NO_TOKEN) };
}

struct znode lock_enqueue(struct play *p, int node, int lock)
{
	return lock_await(p, lock_send(p, "enqueue", node, lock));
}

void lock_release(struct play *p, const struct znode *z)
{
	lock_await(p, lock_send(p, "release", z->owner, z->lock));
}

void lock_write(struct play *p, const struct znode *z)
{
	finish(p, play_send(p, LOCK_SERVER, "{\"type\":\"write\",\"lock\":\"%s\",\"token\":%lld}", LOCK_NAMES[z->lock],
		(long long)z->token), z->lock, z->token);
}

const struct op *lock_list(struct play *p)
{
	return finish(p, play_send(p, LOCK_SERVER, LIST), 0, NO_TOKEN);
}

bool lock_is_held(struct play *p, const struct znode *z)
{
	return lock_held_token(p, finish(p, play_send(p, z->owner, HELD), 0, NO_TOKEN), z->lock) == z->token;
}

/* --- the monitor --- */

struct monitor {
	int64_t period_ms;
	struct op *last[NODES_MAX];
	bool stopped;
};

static void need_local_answer(struct play *p, const struct op *op)
{
	if (op->status == OP_OK)
		return;
	need_lock_safety(p);
	FAIL_OPS(p, OPS(op), .rule = "held is answered from local state", .kind = FINDING_LIVENESS,
		.expected = "held_ok from a running node, even if it cannot reach the server", .seen = say_answer(p, op),
		.hint = "does the node wait for the server, or for a session, before it answers held? Without a valid lease, "
			"it reports no locks",
		.lesson_rule = RULE_LOCAL_ANSWERS);
}

void need_held_answered(struct play *p, int node)
{
	const struct op *op = play_ask(p, node, HELD);
	if (op->code == ERROR_NOT_SUPPORTED)
		play_need_answer(p, op);
	need_local_answer(p, op);
}

static void poll_all(struct play *p, void *arg)
{
	struct monitor *m = arg;
	if (m->stopped)
		return;
	for (int node = 0; node < play_nodes(p); node++) {
		const struct op *last = m->last[node];
		if (last && last->status == OP_FAILED && last->code == ERROR_NOT_SUPPORTED)
			play_need_answer(p, last);
		if (last && last->answer.n && node != LOCK_SERVER)
			need_local_answer(p, last);
		if (play_is_up(p, node) && !(last && last->status == OP_PENDING))
			m->last[node] = play_poll(p, node, node, slice_of(node == LOCK_SERVER ? LIST : HELD), MONITOR_TIMEOUT_MS);
	}
	play_at(p, m->period_ms, poll_all, m);
}

void lock_monitor(struct play *p, int64_t period_ms)
{
	struct monitor *m = arena_zero(play_arena(p), sizeof *m);
	m->period_ms = period_ms;
	PLAY_STATE(p, struct lock_run)->monitor = m;
	poll_all(p, m);
}

void lock_monitor_stop(struct play *p)
{
	struct monitor *m = PLAY_STATE(p, struct lock_run)->monitor;
	if (m)
		m->stopped = true;
}

/* --- liveness --- */

[[noreturn]] void (lock_fail_liveness)(struct play *p, struct finding f)
{
	need_lock_safety(p);
	if (play_is_partial(p) && !play_test(p)->day.weather)
		play_unknown(p, "a fault that this check depends on was left out");
	f.kind = FINDING_LIVENESS;
	(play_fail)(p, &f);
}

/* The enqueue_ok that returned the znode's token; or 0. */
static uint64_t enqueued_at(struct play *p, const struct znode *z)
{
	FOR_OPS(op, p, "enqueue")
		if (op->node == z->owner && op->key == z->lock &&
			json_get_int(play_answer(p, op), "token", NO_TOKEN) == z->token)
			return op->return_seq;
	return 0;
}

static const char *say_znode(struct play *p, const struct znode *z)
{
	return play_text(p, "%s's znode for lock %s (token %lld)", play_node_name(p, z->owner), LOCK_NAMES[z->lock],
		(long long)z->token);
}

void need_znodes(struct play *p, const struct znode *z, size_t n, int rule, const char *hint)
{
	const struct op *list = lock_list(p);
	const struct znode_list listed = lock_znodes(p, list);
	while (n > 0 && lock_find(listed, z->lock, z->token))
		z++, n--;
	if (n == 0)
		return;
	if (!play_time_is_exact(p) && play_elapsed_ms(p) > 500)
		play_too_slow(p,
			"a znode is missing, but in real time a busy machine can expire a session: run the test on sim");
	lock_fail_liveness(p, (struct finding){ .rule = "a znode lasts as long as its session", .kind = FINDING_OTHER,
		.expected = play_text(p, "%s exists", say_znode(p, z)), .hint = hint,
		.seen = play_text(p, "n1 listed %zu znodes at %s, but not that one", listed.n, say_time(p, list->return_ns)),
		.nodes = lane_bit(z->owner) | lane_bit(LOCK_SERVER), .evidence = { list->return_seq },
		.lesson_rule = rule, .subject = lock_subject(p, z),
		.claims = { CLAIM(enqueued_at(p, z), "returned it"), CLAIM_WRONG(list->return_seq, "does not list it") } });
}

void need_znode(struct play *p, const struct znode *z, int rule, const char *hint)
{
	need_znodes(p, z, 1, rule, hint);
}

static uint64_t released_at(struct play *p, const struct znode *z)
{
	uint64_t last = 0;
	FOR_OPS(op, p, "release")
		if (op->status == OP_OK && op->node == z->owner && op->key == z->lock && op->return_seq > last)
			last = op->return_seq;
	return last;
}

/* The owner is at fault if it acknowledged the release before anything that it sent for it had reached the server. */
static void claim_early_release(struct play *p, const struct znode *z, const struct op *list, struct finding *f)
{
	const struct trace *t = play_trace(p);
	uint64_t released = released_at(p, z), sent = 0;
	const struct event *request = released ? trace_request(t, trace_at(t, released)) : NULL;
	if (!request || z->owner == LOCK_SERVER)
		return;
	for (uint64_t seq = request->seq; seq < released; seq++) {
		const struct event *e = trace_at(t, seq);
		if (e->src != z->owner || e->dst != LOCK_SERVER)
			continue;
		if (e->kind == EVENT_RECV && trace_message(t, e->msg)->seq > request->seq)
			return;
		if (e->kind == EVENT_SEND && e->cause == request->seq)
			sent = seq;
	}
	f->claims[0] = (struct finding_claim)CLAIM_WRONG(released, "replied before n1 knew");
	f->claims[1] = (struct finding_claim)CLAIM(list->return_seq, "still lists it");
	if (sent)
		finding_add_claim(f, (struct finding_claim)CLAIM(sent,
			play_text(p, "sent %s to n1", trace_type_name(t, trace_at(t, sent)->type).s)));
	f->seen = play_text(p, "%s; %s had sent release_ok before its release reached n1", f->seen,
		play_node_name(p, z->owner));
}

void need_znode_deleted(struct play *p, const struct znode *z, int64_t ms, int rule, const char *hint)
{
	const int64_t deadline_ms = play_elapsed_ms(p) + ms;
	const struct op *list;
	while (lock_find(lock_znodes(p, list = lock_list(p)), z->lock, z->token)) {
		if (play_elapsed_ms(p) >= deadline_ms) {
			struct finding f = { .rule = "a znode is deleted on release or expiry", .kind = FINDING_OTHER,
				.expected = play_text(p, "%s is gone %s", say_znode(p, z),
					ms ? play_text(p, "within %s", say_duration_ms(p, ms)) : "after release_ok"),
				.seen = play_text(p, "n1 still listed it at %s", say_time(p, list->return_ns)),
				.hint = hint, .nodes = lane_bit(z->owner) | lane_bit(LOCK_SERVER),
				.evidence = { list->return_seq },
				.lesson_rule = rule, .subject = lock_subject(p, z),
				.claims = { CLAIM(ms ? 0 : released_at(p, z), "released it"),
					CLAIM_WRONG(list->return_seq, "still lists it") } };
			if (!ms)
				claim_early_release(p, z, list, &f);
			lock_fail_liveness(p, f);
		}
		play_for(p, RETRY_MS);
	}
}

/* The owner's last acknowledged enqueue or release for this lock; or NULL. */
static const struct op *last_change(struct play *p, const struct znode *z)
{
	const struct history *h = play_history(p);
	const struct op *last = NULL;
	FOR_HISTORY_OPS(op, h)
		if (op->status == OP_OK && op->node == z->owner && op->key == z->lock &&
			(op_is(op, "enqueue") || op_is(op, "release")) && (!last || op->return_seq > last->return_seq))
			last = op;
	return last;
}

[[noreturn]] static void fail_not_held(struct play *p, const struct znode *z, int64_t ms, int rule, const char *hint)
{
	const struct op *last = last_change(p, z);
	int64_t told = last ? json_get_int(play_answer(p, last), "token", z->token) : z->token;
	if (told != z->token)
		hint = play_text(p, "its last enqueue for this lock returned token %lld instead. Did the server execute that "
			"request, or take it for a duplicate? Did the node match the right reply to it? Otherwise: %s",
			(long long)told, hint);
	uint64_t denial = last_event(p, EVENT_REPLY, z->owner, LANE_NONE, trace_count(play_trace(p)) + 1);
	(lock_fail_liveness)(p, (struct finding){ .rule = "the first znode gets the lock", .kind = FINDING_OTHER,
		.expected = play_text(p, "its owner holds the lock within %s", say_duration_ms(p, ms)),
		.seen = play_text(p, "%s should be first, but %s does not report it as held%s", say_znode(p, z),
			play_node_name(p, z->owner), !last ? "" : play_text(p, ". Its last acknowledged request for this lock was "
				"the %s at %s", last->f, say_time(p, last->call_ns))),
		.hint = hint, .nodes = lane_bit(z->owner) | lane_bit(LOCK_SERVER),
		.evidence = { last ? last->call_seq : 0, last ? last->return_seq : 0, denial },
		.lesson_rule = rule, .subject = lock_subject(p, z),
		.claims = { CLAIM(enqueued_at(p, z), "returned it"), CLAIM_WRONG(denial, "does not hold it") } });
}
#define fail_not_held(p, ...) fail_not_held(CHECK_HERE(p), __VA_ARGS__)

void need_lock_held(struct play *p, const struct znode *z, int rule, const char *hint)
{
	const int64_t deadline_ms = play_elapsed_ms(p) + LOCK_PROGRESS_MS;
	while (!lock_is_held(p, z)) {
		if (play_elapsed_ms(p) >= deadline_ms) {
			need_znode(p, z, RULE_LIVE_SESSIONS,
				"its owner could reach the server all the time. Does it keep its session alive?");
			fail_not_held(p, z, LOCK_PROGRESS_MS, rule, hint);
		}
		play_for(p, RETRY_MS);
	}
}

/* Releases each znode once it holds its lock. Returns the owners of those that did; the others must expire. */
static lane_set drain(struct play *p)
{
	const int64_t bound_ms = LOCK_PROGRESS_MS + swarm_recovery_ms(p);
	struct znode first = { .token = NO_TOKEN };
	int64_t since_ms = 0;
	bool released = false;
	lane_set holders = 0;
	for (struct znode_list list; (list = lock_znodes(p, lock_list(p))).n > 0;) {
		if (list.at[0].token != first.token || list.at[0].lock != first.lock) {
			first = list.at[0];
			since_ms = play_elapsed_ms(p);
			released = false;
		}
		bool late = play_elapsed_ms(p) - since_ms >= bound_ms;
		if (released && late)
			need_znode_deleted(p, &first, 0, RULE_RELEASE,
				"does the node resend its delete until the server has replied?");
		if (!released && lock_is_held(p, &first)) {
			lock_release(p, &first);
			released = true;
			holders |= lane_bit(first.owner);
		} else if (!released && late) {
			fail_not_held(p, &first, bound_ms, RULE_NO_ORPHANS, "what does the owner know of this znode, and what is "
				"it waiting for? Does the owner know of this znode?"
				IF_RETRY(" A delayed or duplicated create can leave an orphan.") " If it knows, was its watch lost?"
				IF_CRASH(" If it restarted, does its old session expire?"));
		} else {
			play_for(p, released ? RETRY_MS : 2 * RETRY_MS);
		}
	}
	return holders;
}

/* A session that the faults have starved may expire just after its enqueue, so a node gets several attempts. */
static void need_every_node_served(struct play *p, int lock)
{
	enum { ATTEMPTS = 3 };
	const int64_t deadline_ms = play_elapsed_ms(p) + LOCK_PROGRESS_MS + swarm_recovery_ms(p);
	lane_set waiting = scene_all(p) & ~lane_bit(LOCK_SERVER);
	for (int attempt = 1;; attempt++) {
		for (int node = 1; node < play_nodes(p); node++)
			if (waiting & lane_bit(node))
				lock_enqueue(p, node, lock);
		if (!(waiting &= ~drain(p)))
			return;
		if (attempt >= ATTEMPTS && play_elapsed_ms(p) >= deadline_ms)
			lock_fail_liveness(p, (struct finding){ .rule = "a free lock can be taken", .kind = FINDING_OTHER,
				.expected = "each node gets the lock after all faults have healed",
				.seen = play_text(p, "%s acknowledged %d enqueues for lock %s, but never got the lock",
					say_nodes(p, waiting),
					attempt, LOCK_NAMES[lock]),
				.hint = "does a node open a new session, and forget its znodes, when the old session has expired?",
				.nodes = waiting,
				.lesson_rule = RULE_NO_ORPHANS, .subject = SUBJECT("lock", LOCK_NAMES[lock], 0),
				.claims = { CLAIM_NEVER(lane_first(waiting), "never got it") } });
		play_for(p, 4 * RETRY_MS);
	}
}

static void need_sessions_kept(struct play *p)
{
	struct znode queue[NODES_MAX] = { 0 };
	for (int node = 1; node < play_nodes(p); node++)
		queue[node] = lock_enqueue(p, node, 0);
	play_for(p, 2 * LOCK_LEASE_MS);
	for (int node = 1; node < play_nodes(p); node++)
		need_znode(p, &queue[node], RULE_LIVE_SESSIONS,
			"the faults had ended before this enqueue. Does the node still send keep-alives, "
			"for the session that owns this znode? Can the timer of an earlier session delete it?");
}

void lock_judge(struct play *p)
{
	lock_monitor_stop(p);
	need_lock_safety(p);
	if (!day_is_whole(p))
		return;
	drain(p);
	need_every_node_served(p, 0);
	need_lock_safety(p);
}

void lock_stay_idle(struct play *p)
{
	need_sessions_kept(p);
	need_lock_safety(p);
}

/* --- the workload --- */

/* A token that was reported as held: the latest, or the one so many holders before it. */
static int64_t earlier_token(struct play *p, int lock, uint64_t holders_back)
{
	const struct history *h = play_history(p);
	int64_t token = NO_TOKEN;
	for (size_t i = history_count(h), oldest = i > 400 ? i - 400 : 0; i-- > oldest;) {
		const struct op *op = history_at(h, i);
		if (op->status != OP_OK || !op_is(op, "held"))
			continue;
		int64_t held = lock_held_token(p, op, lock);
		if (held == NO_TOKEN || held == token)
			continue;
		token = held;
		if (holders_back-- == 0)
			break;
	}
	return token;
}

enum { ENQUEUE, RELEASE, WRITE, OPERATIONS };

static void next(struct play *p, struct op *op, struct rng *rng, struct buf *body, int operations)
{
	static const unsigned weights[OPERATIONS] = { [ENQUEUE] = 4, [RELEASE] = 3, [WRITE] = 3 };
	int kind = swarm_operation(p, rng, weights, operations);
	int lock = (int)rng_below(rng, (uint64_t)swarm_range(p, "locks", 1, 2, USUAL_LOCKS));
	uint64_t holders_back = rng_below(rng, 2);
	op->node = 1 + (int)rng_below(rng, (uint64_t)play_nodes(p) - 1);
	op->key = lock;
	op->value = kind == WRITE ? earlier_token(p, lock, holders_back) : NO_TOKEN;
	if (op->value == NO_TOKEN) {
		buf_printf(body, "{\"type\":\"%s\",\"lock\":\"%s\"}", kind == RELEASE ? "release" : "enqueue",
			LOCK_NAMES[lock]);
		return;
	}
	op->node = LOCK_SERVER;
	buf_printf(body, "{\"type\":\"write\",\"lock\":\"%s\",\"token\":%lld}", LOCK_NAMES[lock], (long long)op->value);
}

void lock_next(struct play *p, struct op *op, struct rng *rng, struct buf *body, void *)
{
	next(p, op, rng, body, WRITE);
}

void lock_next_with_writes(struct play *p, struct op *op, struct rng *rng, struct buf *body, void *)
{
	next(p, op, rng, body, OPERATIONS);
}
