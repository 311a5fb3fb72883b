/* causal.c - a multi-leader key-value store with causal+ consistency, after COPS (Lloyd et al., 2011).
 *
 * Each node stands for one data centre. The messages between nodes and the clients' contexts are the learner's own, so
 * the checks use only what clients see (causal_rules.h). */
#include "carried.h"
#include "day.h"
#include "field.h"
#include "hint_conditions.h"
#include "kit.h"
#include "causal_rules.h"
#include "live_check.h"
#include "live_setup.h"
#include "op_claims.h"
#include "parts/boundary_crashes.h"
#include "parts/edge_values.h"
#include "parts/pictures.h"
#include "parts/state_reads.h"
#include "parts/torn_save.h"
#include "phase.h"
#include "query.h"
#include "scene.h"
#include "sessions.h"
#include "suspects.h"
#include "swarm.h"

enum {
	KEYS = 4,
	REPLY_MS = 5000,
	VISIBLE_MS = 3000, /* until a write that nothing holds back is visible on another node */
	WATCH_MS = 1000,   /* two resend periods */
	POLL_MS = 100,
	CONTEXT_BYTES = 400,
};
enum request { WRITE, READ, REQUESTS };

struct clients {
	int64_t writes, keys; /* how many were used so far */
	struct slice context[CLIENTS_MAX];
	int node[CLIENTS_MAX];            /* 1 + the node that a roaming client uses; 0: none yet */
	int reads_in_a_row[CLIENTS_MAX];
	const struct op *interrupted;     /* the write during which n1 may have crashed */
};

static const struct part leaders, conflict;

static struct clients *clients_of(struct play *p)
{
	return PLAY_STATE(p, struct clients);
}

static void check_safety(struct play *p)
{
	const struct part *part = play_test(p)->part;
	need_causal_reads(p, part == &leaders || part == &conflict ? WITHIN_KEY : ACROSS_KEYS);
}

/* --- requests --- */

/* Sets op->key and op->value. Values are distinct, except in repeat_value_before_comment. The first is 0 only in a
 * storm or on one node. */
static const char *request_body(struct play *p, struct op *op, enum request type, int64_t key_index)
{
	struct clients *c = clients_of(p);
	struct slice context = c->context[op->client];
	const char *rest = context.s ? play_text(p, ",\"context\":%.*s", SLICE_ARG(context)) : "";
	int64_t key = op->key = edge_key(p, key_index);
	c->keys = key_index < c->keys ? c->keys : key_index + 1;
	if (type == READ)
		return play_text(p, "{\"type\":\"read\",\"key\":%lld%s}", (long long)key, rest);
	op->value = c->writes++ || play_nodes(p) == 1 || play_test(p)->storms ? edge_value(p, c->writes - 1) : 101;
	return play_text(p, "{\"type\":\"write\",\"key\":%lld,\"value\":%lld%s}", (long long)key,
		(long long)op->value, rest);
}

static void keep_context(struct play *p, const struct op *op)
{
	struct slice context = op->status == OP_OK ? field_value(op->answer, "context") : SLICE_NONE;
	if (context.s && op->client != 0)
		clients_of(p)->context[op->client] = context;
}

/* Each key has one writer, so there are no conflicts. */
static void next_own_key(struct play *p, struct op *op, struct rng *rng, struct buf *body, void *)
{
	enum request type = (enum request)rng_below(rng, REQUESTS);
	int64_t any = (int64_t)rng_below(rng, (uint64_t)play_test(p)->day.clients);
	buf_str(body, request_body(p, op, type, type == WRITE ? op->client - 1 : any));
}

/* A client writes at least once in four requests, which lets its context shrink. */
static void next_any_key(struct play *p, struct op *op, struct rng *rng, struct buf *body, void *)
{
	int *reads = &clients_of(p)->reads_in_a_row[op->client];
	enum request type = rng_below(rng, 4) == 0 || *reads == 3 ? WRITE : READ;
	*reads = type == READ ? *reads + 1 : 0;
	buf_str(body, request_body(p, op, type, (int64_t)rng_below(rng, KEYS)));
}

/* Odd clients move to a random node before every second request, on average. Even clients stay, and watch them.
 * Client 1 writes at least once in four requests. */
static void next_roaming(struct play *p, struct op *op, struct rng *rng, struct buf *body, void *)
{
	static const unsigned weights[REQUESTS] = { [WRITE] = 2, [READ] = 3 };
	int *node = &clients_of(p)->node[op->client];
	enum request type = (enum request)swarm_operation(p, rng, weights, REQUESTS);
	int64_t key = (int64_t)rng_below(rng, (uint64_t)swarm_range(p, "keys", 1, KEYS, 6));
	int any = swarm_target(p, (int)rng_below(rng, (uint64_t)play_nodes(p)));
	int *reads = &clients_of(p)->reads_in_a_row[op->client];
	type = op->client == 1 && *reads == 3 ? WRITE : type;
	*reads = type == READ ? *reads + 1 : 0;
	if (rng_below(rng, 2) && op->client % 2 && !swarm_option(p, "sticky clients"))
		*node = 1 + any;
	op->node = *node ? *node - 1 : (op->client - 1) % play_nodes(p);
	buf_str(body, request_body(p, op, type, key));
}

/* --- liveness --- */

static struct op *send_request(struct play *p, int client, int node, enum request type, int64_t key)
{
	struct op fields = { .client = client };
	struct op *op = play_send_body(p, client, node, slice_of(request_body(p, &fields, type, key)), REPLY_MS);
	op->key = fields.key;
	op->value = fields.value;
	return op;
}

static bool has_moved(struct play *p, const struct op *request)
{
	FOR_OPS(op, p, NULL)
		if (request->client != 0 && op->client == request->client && op->node != request->node)
			return true;
	return false;
}

/* Waits for a request that must succeed. Safety is checked first, because a violation is often the cause. */
static struct op *demand(struct play *p, struct op *op, const char *hint)
{
	play_wait(p, op);
	need_keys(p, op);
	keep_context(p, op);
	if (op->status == OP_OK)
		return op;
	check_safety(p);
	FAIL_OPS(p, OPS(op), .kind = FINDING_LIVENESS, .rule = play_text(p, "a node answers %s", op->f),
		.expected = play_text(p, "%s_ok within 5 s, because the node has or can get all that this client has seen",
			op->f),
		.seen = say_answer(p, op), .hint = hint,
		.lesson_rule = has_moved(p, op) ? RULE_STICKY_AVAILABILITY : RULE_AVAILABILITY);
}

/* A request of a client that has used no other node. */
static struct op *ask(struct play *p, int client, int node, enum request type, int64_t key)
{
	return demand(p, send_request(p, client, node, type, key), "can the node answer from its own state alone, even "
		"during a partition?" IF_RESTART(" After a restart, does it still have every write that it had served?"));
}

static bool same_value(struct slice a, struct slice b)
{
	return fields_same(a, b, "value");
}

static const char *say_read(struct play *p, const struct op *read)
{
	struct slice value = field_value(read->answer, "value");
	return play_text(p, "%s returned %s at %s", play_node_name(p, read->node), value.s ? play_quote(p, value) : "null",
		say_time(p, read->return_ns));
}

/* The first read of the key that differs from n1's, or NULL. */
static const struct op *find_divergence(struct play *p, int64_t key, struct op **at_first)
{
	*at_first = ask(p, 0, 0, READ, key);
	for (int node = 1; node < play_nodes(p); node++) {
		const struct op *read = ask(p, 0, node, READ, key);
		if (!same_value(read->answer, (*at_first)->answer))
			return read;
	}
	return NULL;
}

/* A hint about an acknowledged write that no message has carried to the node; NULL if there is none. */
static const char *why_undelivered(struct play *p, int node)
{
	for (size_t i = history_count(play_history(p)); i-- > 0;) {
		const struct op *write = history_at(play_history(p), i);
		if (write->status != OP_OK || !op_is(write, "write") || write->node == node ||
			next_carrier(p, EVENT_RECV, write->call_seq, write->value, lane_bit(node)))
			continue;
		uint64_t restart = last_event(p, EVENT_START, write->node, write->node, trace_count(play_trace(p)));
		return play_text(p, "no message with the text %lld has reached %s (%s). Does %s resend each of its writes "
			"until every node has acknowledged it%s?", (long long)write->value, play_node_name(p, node),
			hint_cite(p, write->call_seq), play_node_name(p, write->node),
			restart > write->call_seq ? ", even after a restart" : "");
	}
	return NULL;
}

static const char *why_diverged(struct play *p, int a, int b)
{
	if (play_test(p)->part == &leaders)
		return "what became of this write at the node that lacks it? Does a node resend each of its writes until every "
			"other node has saved it" IF_CRASH(", even after a restart") "?"
			IF_DELAY(" Can an old write that arrives late replace a newer one?");
	if (play_test(p)->part == &conflict)
		return "do all nodes pick the same winner, in whatever order the writes arrive? Compare versions, and break a "
			"tie by the node's name";
	const char *undelivered = why_undelivered(p, a);
	if (undelivered || (undelivered = why_undelivered(p, b)))
		return play_text(p, "%s Other writes can depend on one that has been overwritten", undelivered);
	return "is a write still held back? Check the held writes again whenever one becomes visible. If none is held, "
		"compare the versions of these two values" IF_CRASH(". Was a held write lost in a restart?");
}

static void need_convergence(struct play *p)
{
	int64_t deadline_ms = play_elapsed_ms(p) + VISIBLE_MS + swarm_recovery_ms(p);
	for (int64_t key = 0; key < clients_of(p)->keys; key++) {
		struct op *at_first;
		const struct op *read;
		bool late = play_elapsed_ms(p) >= deadline_ms;
		for (; (read = find_divergence(p, key, &at_first)) && !late; late = play_elapsed_ms(p) >= deadline_ms)
			play_for(p, 2 * POLL_MS);
		at_first->final = !read;
		if (!read)
			continue;
		check_safety(p);
		uint64_t crash = blamed_crash(p, ANY_LANE, 1, read->call_seq);
		FAIL_OPS(p, OPS(at_first, read), .kind = FINDING_LIVENESS,
			.rule = "convergence: all nodes reach the same values",
			.expected = play_text(p, "the same value for key %lld on every node, 3 s after the last write and fault",
				(long long)read->key),
			.seen = play_text(p, "%s, but %s", say_read(p, at_first), say_read(p, read)),
			.hint = why_diverged(p, at_first->node, read->node),
			.property = crash ? "convergence after a crash" : "convergence",
			.subject = subject_in_request(p, read, "key"),
			.claims = { CLAIM(crash, "crashed"), claim_result(p, at_first, "value"),
				claim_wrong_result(p, read, "value") });
	}
}

/* A malformed write has the key 1, or none, which a node may take for 0. */
static void need_validation(struct play *p)
{
	static const char *const reads[] = { "{\"type\":\"read\",\"key\":0}", "{\"type\":\"read\",\"key\":1}", NULL };
	const struct state_reads *before = read_state(p, lane_bit(0), reads);
	need_odd_refused(p);
	need_state_unchanged(p, before);
}

static void judge(struct play *p)
{
	if (day_is_whole(p))
		need_convergence(p);
	check_safety(p);
	need_validation(p);
}

/* Counts a client's contexts until four of its requests in a row have included no successful write. */
static void need_small_contexts(struct play *p)
{
	int others_in_a_row[CLIENTS_MAX] = { 0 };
	size_t most = 0;
	FOR_OPS(op, p, NULL) {
		if (!op_counts(op) || others_in_a_row[op->client] > 3)
			continue;
		size_t bytes = json_member(op->request, "context").n;
		most = bytes > most ? bytes : most;
		bool wrote = op->status == OP_OK && op_is(op, "write");
		others_in_a_row[op->client] = wrote ? 0 : others_in_a_row[op->client] + 1;
	}
	need_at_most(p, "largest context", (double)most, CONTEXT_BYTES, "bytes",
		"a write depends on everything in its context. Which of those entries does the client still need afterwards?");
}

static void judge_context_size(struct play *p)
{
	judge(p);
	need_small_contexts(p);
}

static void resume_session(struct play *p, int client, int node)
{
	struct op *read = send_request(p, client, node, READ, 0);
	play_wait(p, read);
	const char *undelivered = read->status == OP_OK ? NULL : why_undelivered(p, node);
	demand(p, read, undelivered ? undelivered : "the nodes return equal values. Which version in the context is this "
		"node waiting for?" IF_RESTART(" After a restart, does it still know every version that was visible, even one "
		"that was overwritten?"));
}

/* Once the nodes have converged, each must accept every context, however old it is. The clients' last writes show that
 * every node still replicates, and that its versions still increase. */
static void resume_sessions(struct play *p)
{
	if (play_test(p)->day.clients <= 0)
		return;
	need_convergence(p);
	check_safety(p);
	for (size_t i = 0; i < history_count(play_history(p)); i++)
		history_at(play_history(p), i)->final = false; /* a write that timed out may still be waiting for its context */
	for (int client = 1; client <= play_test(p)->day.clients; client++)
		for (int node = 0; node < play_nodes(p); node++)
			resume_session(p, client, node);
	for (int node = 0; node < play_nodes(p); node++)
		ask(p, 1 + node % play_test(p)->day.clients, node, WRITE, node % clients_of(p)->keys);
}

static void owe_replies_during_faults(struct play *p)
{
	day_set_reply_limit(p, REPLY_MS);
}

/* --- scripts, in which client 1 uses n1, and so on --- */

static void write_own_keys(struct play *p, lane_set at, int64_t n)
{
	for (; at; at &= at - 1)
		for (int64_t i = 0; i < n; i++)
			ask(p, lane_first(at) + 1, lane_first(at), WRITE, lane_first(at));
}

static void write_same_key(struct play *p, lane_set at, int64_t n)
{
	for (; at; at &= at - 1)
		for (int64_t i = 0; i < n; i++)
			ask(p, lane_first(at) + 1, lane_first(at), WRITE, 0);
}

static void read_all_keys(struct play *p, lane_set at, int64_t)
{
	for (; at; at &= at - 1)
		for (int64_t key = 0; key < clients_of(p)->keys; key++)
			ask(p, lane_first(at) + 1, lane_first(at), READ, key);
}

static void converge(struct play *p, lane_set, int64_t)
{
	need_convergence(p);
}

/* An isolated node writes n keys and restarts. It gets the usual time for each 100 of them. */
static void clear_backlog(struct play *p, lane_set at, int64_t n)
{
	check_safety(p);
	scene_alone(p, at);
	for (int64_t i = 0; i < n; i++)
		ask(p, lane_first(at) + 1, lane_first(at), WRITE, KEYS + i);
	scene_restart(p, at);
	play_heal(p);
	play_for(p, n / 100 * VISIBLE_MS);
	need_convergence(p);
}

/* n times, this node crashes while it saves a write from n1. */
static void tear_saves(struct play *p, lane_set at, int64_t n)
{
	for (int64_t i = 0; i < n; i++) {
		write_own_keys(p, lane_bit(0), 1);
		crash_between_saves(p, lane_first(at), 1);
		play_heal(p);
		need_convergence(p);
	}
}

static const struct op *begin_write(struct play *p, int64_t)
{
	return clients_of(p)->interrupted = send_request(p, 1, 0, WRITE, 0);
}

static void read_own_key(struct play *p, int64_t)
{
	struct clients *c = clients_of(p);
	if (c->interrupted)
		keep_context(p, c->interrupted);
	c->interrupted = NULL;
	ask(p, 1, 0, READ, 0);
}

static void write_again(struct play *p, int64_t)
{
	write_own_keys(p, lane_bit(0), 1);
}

static void crash_in_first_write(struct play *p)
{
	sweep_crashes(p, &(struct crash_sweep){ .begin = begin_write, .verify = read_own_key, .write = write_again });
	need_convergence(p);
}

static void play_script(struct play *p)
{
	static const struct scene_word words[] = {
		{ .name = "write", .act = write_own_keys }, { .name = "clash", .act = write_same_key },
		{ .name = "read", .act = read_all_keys }, { .name = "converge", .act = converge },
		{ .name = "backlog", .act = clear_backlog }, { .name = "tear", .act = tear_saves }, { 0 },
	};
	play_phases(p, words);
	check_safety(p);
}

/* --- dependencies: n3 hears of an effect from n2, but is partitioned from n1, which has the cause --- */

enum { N1, N2, N3 };
enum { PHOTO, ALBUM, COMMENT };
enum { ALICE = 1, BOB, CAROL, DAVE, ERIN };

/* The first arrival at the node of a message with the written value; 0: none. */
static uint64_t arrival_of(struct play *p, const struct op *write, int node)
{
	const struct event *e = next_carrying(p, EVENT_RECV, write->value, write->call_seq, trace_count(play_trace(p)),
		scene_all(p), lane_bit(node));
	return e ? e->seq : 0;
}

/* The client reads until it sees the write. */
static void await_write_until(struct play *p, int client, int node, const struct op *write, int64_t deadline_ms,
	const char *hint)
{
	const struct op *read;
	for (bool late = play_elapsed_ms(p) >= deadline_ms;; late = play_elapsed_ms(p) >= deadline_ms) {
		read = ask(p, client, node, READ, write->key);
		if (same_value(read->answer, write->request))
			return;
		if (late)
			break;
		play_for(p, POLL_MS);
	}
	check_safety(p);
	FAIL_OPS(p, OPS(write, read), .kind = FINDING_LIVENESS,
		.rule = "visibility: a write waits only for its dependencies",
		.expected = play_text(p, "%s shows key %lld = %lld within 3 s: it can reach %s, and lacks none of that write's "
			"dependencies", play_node_name(p, node), (long long)write->key, (long long)write->value,
			play_node_name(p, write->node)),
		.seen = say_read(p, read), .hint = hint,
		.lesson_rule = RULE_NO_NEEDLESS_WAITING, .subject = subject_in_request(p, write, "value"),
		.claims = { CLAIM(write->return_seq, "acknowledged it"), CLAIM(arrival_of(p, write, node), "received it"),
			claim_wrong_result(p, read, "value") });
}

static void await_write(struct play *p, int client, int node, const struct op *write, const char *hint)
{
	await_write_until(p, client, node, write, play_elapsed_ms(p) + VISIBLE_MS, hint);
}

#define UNDELIVERED "what became of this write at this node: did it arrive, and which dependency is it held back " \
	"for?"

/* Alice uploads a photo at n1. Bob sees it at n2, and adds it to an album. */
static const struct op *add_photo_to_album(struct play *p)
{
	await_write(p, BOB, N2, ask(p, ALICE, N1, WRITE, PHOTO), UNDELIVERED);
	return ask(p, BOB, N2, WRITE, ALBUM);
}

/* Carol reads the effects before their causes, at n3. */
static void watch(struct play *p)
{
	for (int64_t ms = 0; ms <= WATCH_MS; ms += 2 * POLL_MS) {
		play_for(p, ms ? 2 * POLL_MS : 0);
		for (int64_t key = COMMENT; key >= PHOTO; key--)
			ask(p, CAROL, N3, READ, key);
	}
}

static void separate_n1_from_n3(struct play *p)
{
	scene_star(p, N2, lane_bit(N1) | lane_bit(N3));
}

static void heal_and_judge(struct play *p)
{
	play_heal(p);
	judge(p);
}

static void play_and_heal(struct play *p)
{
	play_phases(p, NULL);
	heal_and_judge(p);
}

/* Bob reads many other keys before and after the photo, and one that has no value. None of them may displace the photo
 * from his context. */
static void browse_before_album(struct play *p)
{
	enum { FIRST = COMMENT + 1, OTHERS = 140 };
	const struct op *last = NULL;
	for (int64_t key = FIRST; key < FIRST + OTHERS; key++)
		last = ask(p, DAVE, N2, WRITE, key);
	await_write(p, ERIN, N3, last, UNDELIVERED);
	separate_n1_from_n3(p);
	const struct op *photo = ask(p, ALICE, N1, WRITE, PHOTO);
	for (int64_t key = FIRST; key <= FIRST + OTHERS; key++) {
		if (key == FIRST + OTHERS / 2)
			await_write(p, BOB, N2, photo, UNDELIVERED);
		ask(p, BOB, N2, READ, key);
	}
	ask(p, BOB, N2, WRITE, ALBUM);
	watch(p);
}

/* n3 still holds Bob's album back. He writes the value that another key already has, and then a comment. The checker
 * attributes a read of that value to its first write, so no session may depend on that one. */
static void repeat_value_before_comment(struct play *p)
{
	enum { STRANGER = ERIN + 1 };
	ask(p, STRANGER, N2, WRITE, clients_of(p)->keys);
	clients_of(p)->writes--; /* the next write gets the same value */
	ask(p, BOB, N2, WRITE, clients_of(p)->keys - 1);
	ask(p, BOB, N2, WRITE, COMMENT);
	watch(p);
}

/* In the second round, n3 has an older photo, and Bob's comment depends on the new one only through his own write. */
static void play_album(struct play *p)
{
	for (int round = 0; round < 2; round++) {
		separate_n1_from_n3(p);
		add_photo_to_album(p);
		if (round == 1)
			ask(p, BOB, N2, WRITE, COMMENT);
		watch(p);
		play_heal(p);
		need_convergence(p);
	}
	check_safety(p);
}

/* n3 has a higher version of the album, which says nothing about the photo that Bob's version depends on. */
static void play_overwritten(struct play *p)
{
	scene_alone(p, lane_bit(N3));
	await_write(p, DAVE, N2, add_photo_to_album(p), UNDELIVERED);
	ask(p, DAVE, N2, WRITE, COMMENT);
	for (int i = 0; i < 8; i++)
		ask(p, ERIN, N3, WRITE, ALBUM);
	separate_n1_from_n3(p);
	watch(p);
	heal_and_judge(p);
}

/* Dave's write is lost, and n2 must resend it although Erin keeps writing. */
static void resend_while_busy(struct play *p)
{
	enum { OTHER = COMMENT + 1, EVERY_MS = 50 };
	scene_alone(p, scene_all(p));
	const struct op *comment = ask(p, DAVE, N2, WRITE, COMMENT);
	play_for(p, POLL_MS);
	scene_alone(p, lane_bit(N1));
	int64_t deadline_ms = play_elapsed_ms(p) + VISIBLE_MS;
	while (play_elapsed_ms(p) < deadline_ms && !same_value(ask(p, CAROL, N3, READ, COMMENT)->answer,
		comment->request)) {
		ask(p, ERIN, N2, WRITE, OTHER);
		play_for(p, EVERY_MS);
	}
	uint64_t arrival = arrival_of(p, comment, N3);
	await_write_until(p, CAROL, N3, comment, deadline_ms, arrival ?
		hint_diagnosis(p, arrival, 0, "a resent copy of the write did arrive. Does n3 hold it back for a dependency, "
			"or take it for a write that it already has?") :
		"the first copy of this write was lost, and other writes kept arriving. Does each of them restart the timer "
		"for resending? A timer replaces an earlier one of the same name");
}

static void play_independent(struct play *p)
{
	separate_n1_from_n3(p);
	add_photo_to_album(p);
	await_write(p, CAROL, N3, ask(p, DAVE, N2, WRITE, COMMENT),
		"this client had read nothing. Does its write depend on everything that its node had seen, or queue behind "
		"another write that is held back?");
}

/* n2 must resend Dave's write behind many that n3 holds back, and while n1 is unreachable. */
static void resend_after_restart(struct play *p)
{
	enum { BACKLOG = 30 };
	scene_alone(p, scene_all(p));
	for (int i = 0; i < BACKLOG; i++)
		ask(p, BOB, N2, WRITE, ALBUM);
	const struct op *comment = ask(p, DAVE, N2, WRITE, COMMENT);
	scene_kill(p, lane_bit(N2));
	play_for(p, POLL_MS); /* what n2 has sent so far is lost */
	scene_start(p, lane_bit(N2));
	scene_alone(p, lane_bit(N1));
	await_write(p, CAROL, N3, comment, "this client had seen only its own writes. Does a write that is sent again keep "
		"its own dependencies? Does resending wait for an unreachable node, or for writes that are held back?");
}

static void restart_n3(struct play *p)
{
	watch(p);
	scene_restart(p, lane_bit(N3));
	watch(p);
	check_safety(p);
}

static void hold_one_write(struct play *p)
{
	separate_n1_from_n3(p);
	add_photo_to_album(p);
	restart_n3(p);
}

static void hold_chain(struct play *p)
{
	enum { CHAIN = 140 };
	for (int i = 0; i < CHAIN; i++)
		ask(p, BOB, N2, WRITE, COMMENT);
	restart_n3(p);
}

#define NOT_WOKEN "a request must be answered once its context is visible on this node. What wakes it up?"

/* A client reads a write at its node, and sends its next request to n3. Every fourth one is a write. */
static struct op *follow_to_n3(struct play *p, int client, const struct op *write)
{
	ask(p, client, write->node, READ, write->key);
	return client / 2 % 4 ? send_request(p, client, N3, READ, write->key) : send_request(p, client, N3, WRITE, COMMENT);
}

/* Many requests wait at n3, alternately for a write of n1 and of n2. The write of n2 arrives seconds before the other.
 * If n3 shows that one too late, the requests that wait for it may time out, but get no error. */
static void wait_for_two_origins(struct play *p)
{
	enum { FIRST = ERIN + 1, WAITING = 66, HEAL_MS = 3500, PROBE_MS = 4500 };
	struct op *ops[WAITING];
	scene_alone(p, scene_all(p));
	const struct op *writes[] = { ask(p, DAVE, N1, WRITE, PHOTO), ask(p, ERIN, N2, WRITE, ALBUM) };
	int64_t began_ms = play_elapsed_ms(p);
	for (int i = 0; i < WAITING; i++)
		ops[i] = follow_to_n3(p, FIRST + i, writes[i == WAITING - 1 ? 0 : i % 2]);
	scene_alone(p, lane_bit(N1));
	for (int i = 1; i < WAITING - 1; i += 2)
		demand(p, ops[i], "the write in this context can reach the node, while other requests wait for an unreachable "
			"one. Does the node keep every waiting request, and check each of them whenever writes become visible?");
	if (play_elapsed_ms(p) < began_ms + HEAL_MS)
		play_for(p, began_ms + HEAL_MS - play_elapsed_ms(p));
	play_heal(p);
	play_for(p, PROBE_MS - HEAL_MS);
	bool in_time = same_value(ask(p, 0, N3, READ, PHOTO)->answer, writes[0]->request) &&
		play_elapsed_ms(p) < began_ms + REPLY_MS - POLL_MS;
	for (int i = 0; i < WAITING; i++) {
		play_wait(p, ops[i]);
		if (in_time || ops[i]->answer.n)
			demand(p, ops[i], "this request waited 3.5 s for its context. Does the node keep it that long, and check "
				"it whenever writes become visible?");
	}
	judge(p);
}

/* Alice and Bob move to n3. No other request arrives while theirs wait, so only replication can release them. */
static void play_move(struct play *p)
{
	separate_n1_from_n3(p);
	add_photo_to_album(p);
	struct op *read = send_request(p, ALICE, N3, READ, PHOTO), *write = send_request(p, BOB, N3, WRITE, COMMENT);
	watch(p);
	play_heal(p);
	demand(p, read, NOT_WOKEN);
	demand(p, write, NOT_WOKEN);
	judge(p);
}

/* Bob's context need not name the cause, since his own write stands for it. Both keys are new. */
static void read_cause_after_move(struct play *p)
{
	enum { CAUSE = COMMENT + 1, EFFECT };
	separate_n1_from_n3(p);
	await_write(p, BOB, N2, ask(p, ALICE, N1, WRITE, CAUSE), UNDELIVERED);
	ask(p, BOB, N2, WRITE, EFFECT);
	struct op *read = send_request(p, BOB, N3, READ, CAUSE);
	play_for(p, WATCH_MS);
	play_heal(p);
	demand(p, read, NOT_WOKEN);
	judge(p);
}

/* --- tables --- */

static const struct call calls[] = {
	{ "write {key:int value:int context?:any}", "write_ok {context?:any}", "sets a key. Every node accepts it", NULL,
		CALL_WRITES },
	{ "read {key:int context?:any}", "read_ok {value?:any context?:any}",
		"returns the key's value, or null if it has none", NULL, CALL_READS },
	{ 0 },
};

static const char *why_no_roaming_reply(struct play *, const struct op *op)
{
	return json_member(op->request, "context").s ? NOT_WOKEN : NULL;
}

static const char *why_no_sticky_reply(struct play *, const struct op *)
{
	return "this client has used no other node. Can the node answer from its own state alone?"
		IF_RESTART(" After a restart, does it still know every version that was visible, "
			"even one that was overwritten?");
}

#define CLIENTS(generator) .next = (generator), .each = keep_context, .settle_ms = 1
static const struct part
	leaders = { .id = "leaders", .title = "multi-leader replication", CLIENTS(next_own_key), .judge = judge },
	conflict = { .id = "conflict", .title = "last writer wins", CLIENTS(next_any_key), .judge = judge },
	deps = { .id = "deps", .title = "explicit dependencies", CLIENTS(next_any_key), .judge = judge_context_size },
	roam = { .id = "roam", .title = "clients that move", CLIENTS(next_roaming), .judge = judge_context_size,
		.unanswered = why_no_roaming_reply },
	sticky = { .id = "deps", .title = "explicit dependencies", CLIENTS(next_any_key), .judge = judge_context_size,
		.begin = owe_replies_during_faults, .unanswered = why_no_sticky_reply };

#define BAD_NETWORK "loss nodes > nodes 30%; duplicate nodes > nodes 30%; reorder nodes > nodes 50%"

static const struct test_phase storm_phases[] = {
	{ "faults", "clients read and write under random faults", .play = day_play },
	{ "resume", "each client takes its context to every node", .play = resume_sessions, .slot = BEFORE_JUDGE },
	{ 0 },
};

#define STORM_DAY .clients = 6, .rate = 60, .ms = 1500, .count = 250, .weather = "storm for 1500ms"
#define STORM_CLUSTER .nodes = 3, .clocks = { .skew_ms = 5000 }, .swarm.min_nodes = 2, .swarm.max_nodes = 4, \
	.swarm.no_backoff = true, .phases = storm_phases

static const struct test variants[] = {
	{ .id = "sticky", .title = "clients stay, and every request needs a reply",
		.part = &sticky, STORM_CLUSTER, .day = { STORM_DAY, .node = OWN_NODE, .answered = 100 } },
	{ .id = "roaming", .title = "clients may move between nodes", .part = &roam, STORM_CLUSTER, .day = { STORM_DAY } },
	{ 0 },
};

static const struct test tests[] = {
	{ .id = "leaders-one", .title = "one node stores values", .points = 4, .nodes = 1, .part = &leaders,
		.day = { .clients = 4, .count = 40, .answered = 100 } },
	{ .id = "leaders-copy", .title = "every node takes writes, on a bad network", .points = 8, .nodes = 3,
		.part = &leaders, .needs = NEEDS_BITE, .day = { .clients = 6, .node = OWN_NODE, .rate = 300, .count = 200,
		.answered = 100, .linger_ms = 100, .weather = BAD_NETWORK } },
	{ .id = "leaders-partition", .title = "no request waits for another node", .points = 6, .nodes = 3,
		.part = &leaders, .play = play_script, .phases = PHASES(
		{ "isolated", "every node is isolated, and accepts 30 writes",
			.script = "write all 2; converge; alone all; write all 30; read all; for 2000; heal; converge" },
		{ "backlog", "one isolated node accepts 100 writes",
			.script = "alone all; write n2 100; for 10000; heal; converge" },
		{ "long-outage", "a partition lasts over a minute",
			.script = "alone all; write all 1; outlast 0; heal; converge" }) },
	{ .id = "leaders-restart", .title = "nodes restart before they have replicated", .points = 7, .nodes = 3,
		.part = &leaders, .needs = MAY_MISS, .play = play_script, .phases = PHASES(
		{ "first-save", "n1 crashes in its first write, and writes again", .play = crash_in_first_write,
			.needs = EXACT_STEPS | NEEDS_WRITE_CRASH },
		{ "all", "all nodes restart twice while they are isolated",
			.script = "write all 3; converge; read all; alone all; restart all; read all; write all 2; restart "
				"all; read all; for 1000; heal; converge" },
		{ "one", "a node misses writes while it is down",
			.script = "kill n2; write n1 2; start n2; write n2 1; converge" },
		{ "torn-saves", "a node crashes between two saves of a replicated write", .script = "tear n2 2",
			.needs = EXACT_STEPS },
		{ "backlog", "a node restarts with 280 writes, and has 9 s to send them", .script = "backlog n3 280",
			.needs = EXACT_TIME }) },
	{ .id = "conflict-concurrent", .title = "partitioned nodes write the same key", .points = 10, .nodes = 3,
		.part = &conflict, .needs = MAY_MISS, .play = play_script, .phases = PHASES(
		{ "concurrent", "isolated nodes write the same key",
			.script = "2 x (alone all; clash all 1; heal; converge)" },
		{ "overwrite", "a client overwrites a value from another node",
			.script = "a = 1 of all; clash a 6; converge; read all; b = 1 of all-a; clash b 1; converge" }) },
	{ .id = "conflict-clocks", .title = "wall clocks disagree and jump", .points = 10, .nodes = 3, .part = &conflict,
		.clocks = { .skew_ms = 5000 },
		.day = { .clients = 6, .node = OWN_NODE, .rate = 150, .count = 250, .answered = 100,
		.weather = "latency nodes > nodes 20ms" } },
	{ .id = "deps-album", .title = "an effect arrives before its cause", .points = 10, .nodes = 3, .part = &deps,
		.needs = MAY_MISS, .play = play_and_heal, .phases = PHASES(
		{ "album", "n3 gets an album, but not the photo in it", .play = play_album },
		{ "long-context", "the writer has also read 140 other keys", .play = browse_before_album },
		{ "equal-value", "a client writes a value that its key already has", .play = repeat_value_before_comment }) },
	{ .id = "deps-overwritten", .title = "a dependency loses a conflict", .points = 6, .nodes = 3, .part = &deps,
		.needs = MAY_MISS, .play = play_overwritten },
	{ .id = "deps-independent", .title = "an unrelated write is not held back", .points = 6, .nodes = 3, .part = &deps,
		.needs = MAY_MISS, .play = play_and_heal, .phases = PHASES(
		{ "pass", "an unrelated write follows one that is held back", .play = play_independent },
		{ "restart", "it is resent after a restart, behind 30 held writes", .play = resend_after_restart },
		{ "busy", "a write is lost while other writes keep arriving", .play = resend_while_busy }) },
	{ .id = "deps-restart", .title = "a node restarts while it holds a write", .points = 5, .nodes = 3, .part = &deps,
		.needs = MAY_MISS, .play = play_and_heal, .phases = PHASES(
		{ "one", "n3 restarts while it holds a write", .play = hold_one_write },
		{ "chain", "n3 restarts while it holds 140 more", .play = hold_chain }) },
	{ .id = "deps-nearest", .title = "contexts stay small in long sessions", .points = 6, .nodes = 3, .part = &deps,
		.day = { .clients = 3, .node = OWN_NODE, .rate = 400, .count = 450, .answered = 100,
		.weather = "latency nodes > nodes 10ms; latency n1 > n3 80ms; reorder nodes > nodes 30%" } },
	{ .id = "roam-partition", .title = "clients move to a node that lacks their writes", .points = 4, .nodes = 3,
		.part = &roam, .needs = MAY_MISS, .phases = PHASES(
		{ "move", "two clients wait at n3 until a partition heals", .play = play_move },
		{ "two-origins", "66 requests wait for two writes, 3.5 s apart", .play = wait_for_two_origins },
		{ "other-key", "a client moves, and reads the cause of its last write", .play = read_cause_after_move }) },
	{ .id = "roam-lag", .title = "clients move between lagging nodes", .points = 6, .nodes = 3, .part = &roam,
		.day = { .clients = 8, .rate = 300, .count = 400, .answered = 100,
		.weather = "latency nodes > nodes 10ms; latency n1 > n3 150ms; 300ms cut n2 > n1 for 400ms" } },
	{ .id = "roam-garbage", .title = "malformed requests are harmless", .points = 4, .nodes = 3, .part = &roam,
		.day = { .garbage = true, .answered = 100 } },
	{ STORMS, .points = 8, .part = &roam, STORM_CLUSTER, .day = { STORM_DAY }, .swarm.variants = variants },
	{ 0 },
};

const struct lab lab_causal = {
	.id = "causal", .title = "multi-leader replication and causal consistency", .stage = 3, .kind = LAB_LINES,
	.live_setup = LIVE_SETUP(.bench.max_requests = 399, LIVE_WORKLOADS(
		{ "leaders", .next = next_own_key, .each = keep_context, .day.node = OWN_NODE },
		{ "roam", .next = next_roaming, .each = keep_context, .day.node = OWN_NODE },
		{ .next = next_any_key, .each = keep_context, .day.node = OWN_NODE })),
	.tests = tests, .calls = calls,
	.picture = &kv_replicas_picture,
	.live = LIVE_CHECKS({ "validity, causal consistency", .request = causal_live_request, .ended = sessions_live_ended,
		.key = "key",
		.judge = check_safety }),
	.rules = LESSON_RULES(
		RULE(RULE_VALIDITY, "validity"),
		RULE(RULE_VALIDITY, "definite failure"),
		RULE(RULE_SESSION_ORDER, "read-your-writes"),
		RULE(RULE_SESSION_ORDER, "monotonic reads"),
		RULE(RULE_AVAILABILITY, "availability"),
		RULE_IN("roam", RULE_STICKY_AVAILABILITY, "availability"),
		RULE(RULE_CONVERGENCE, "convergence"),
		RULE_IN("conflict", RULE_CONVERGENT_CONFLICTS, "convergence"),
		RULE(RULE_CONVERGENCE, "convergence after a crash"),
		RULE_IN("leaders-restart", RULE_DURABILITY, "convergence after a crash"),
		RULE_IN("deps-restart", RULE_HELD_WRITES, "convergence after a crash"),
		RULE(RULE_NO_SHARED_STATE, "no shared state"),
		RULE(RULE_SMALL_CONTEXTS, "largest context"),
		RULE(RULE_MALFORMED, "input validation")),
};
