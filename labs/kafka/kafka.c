/* kafka.c - a replicated log. The first part is Maelstrom's `kafka` workload and accepts any design. The others check
 * Kafka's own: in-sync replicas (kafka_isr.c), idempotent producers, consumer groups (kafka_groups.c). */
#include "buf_take.h"
#include "day.h"
#include "kafka.h"
#include "live_setup.h"
#include "mark.h"
#include "parts/boundary_crashes.h"
#include "parts/late_requests.h"
#include "parts/pictures.h"
#include "parts/serving.h"
#include "phase.h"
#include "query.h"
#include "scene.h"
#include "situation.h"
#include "stored_data.h"
#include "swarm.h"
#include "validation.h"
#include "weather.h"

static const struct call calls[] = {
	{ "send {key:text msg:any producer?:text seq?:int}", "send_ok {offset:int}", "appends a message to a key's log",
		NULL, CALL_WRITES },
	{ "poll {offsets:{int}}", "poll_ok {msgs:{[[any]]}}",
		"returns [offset, message] pairs for each key, starting at the given offset", NULL, CALL_READS },
	{ "commit_offsets {offsets:{int}}", "commit_offsets_ok {}", "records the last processed offset of each key", NULL,
		CALL_WRITES, .example = "offsets={\"k\":0}" },
	{ "list_committed_offsets {keys:[text]}", "list_committed_offsets_ok {offsets:{int}}",
		"returns the committed offsets of those keys that have one", NULL, CALL_READS, .example = "keys=[\"k\"]" },
	{ "consume {group:text member:text keys:[text]}", "consume_ok {generation:int msgs:{[[any]]}}",
		"joins a group, and returns the uncommitted messages of the member's keys", NULL, CALL_WRITES,
		.example = "keys=[\"k\"]" },
	{ "commit_group {group:text generation:int offsets:{int}}", "commit_group_ok {}",
		"records the last offsets that the group has processed", "22: the generation is not the current one",
		CALL_WRITES, .example = "generation=$generation" },
	{ 0 },
};

static bool in_part(const struct play *p, const char *id)
{
	return strcmp(play_test(p)->part->id, id) == 0;
}

/* --- part 1: Maelstrom's workload --- */

/* Like Maelstrom, it demands that each type of request succeeds at least once. So must some request at each broker. */
static void judge_log(struct play *p)
{
	for (const struct call *c = calls; c->ask; c++) {
		const struct op *failed = NULL;
		bool succeeded = false;
		FOR_OPS(op, p, NULL) {
			if (!op_counts(op) || strncmp(c->ask, op->f, strlen(op->f)) != 0)
				continue;
			succeeded |= op->status == OP_OK;
			failed = failed ? failed : op;
		}
		if (failed && !succeeded)
			play_need_answer(p, failed);
	}
	need_consistent_logs(p);
	need_every_node_serves(p, scene_all(p));
	kafka_judge(p);
}

/* --- the clients of the other parts --- */

enum { RETRIES = 3 };

struct clients {
	int64_t seq[CLIENTS_MAX];
	bool stop;
	int leader; /* as the previous phase left it */
};

static struct clients *clients_of(struct play *p)
{
	return kafka_options(p)->data;
}

static void begin(struct play *p)
{
	static const char divergent[] = "compare the brokers' logs at this offset. Do they all apply the same entries?";
	struct kafka_options options = { .keys = (int)swarm_range(p, "keys", 1, 4, 7), .writes_per_key = -1,
		.first_value = KAFKA_FIRST_VALUE, .strict = true, .data = arena_zero(play_arena(p), sizeof(struct clients)) };
	if (!in_part(p, "isr"))
		options.explain = explain_log_anomaly;
	if (!in_part(p, "isr"))
		options.hint[KAFKA_INCONSISTENT_OFFSETS] = options.hint[KAFKA_LOST_WRITE] =
			options.hint[KAFKA_UNSEEN] = divergent;
	if (!in_part(p, "isr"))
		options.hint[KAFKA_PHANTOM] = "where did this message come from? Is each message stored unchanged, under its "
			"own key? Can a truncation remove entries that the broker has already applied"
			IF_DELAY(", for example after a late or repeated reply to a fetch") "?";
	if (!in_part(p, "isr"))
		options.hint[KAFKA_LOST_COMMIT] = "what did the broker that answered do with that commit? Can a lower commit "
			"overwrite a higher one? Does the broker that answered know of every acknowledged commit? A follower may "
			"not, and neither may a leader that has been replaced";
	options.hint[KAFKA_DUPLICATE] = "can a forwarded request or a fetch reply be applied twice?";
	kafka_begin(p, &options);
	isr_await_leader(p);
	if (test_is_swarm(play_test(p)))
		day_set_quiet_phase(p, isr_settle);
	else
		isr_await_all(p);
}

static void print_send(struct buf *body, const struct op *op, int producer_id)
{
	buf_printf(body, "{\"type\":\"send\",\"key\":\"%lld\",\"msg\":%lld", (long long)op->key, (long long)op->value);
	if (op->result)
		buf_printf(body, ",\"producer\":\"p%d\",\"seq\":%lld", producer_id, (long long)op->result);
	buf_char(body, '}');
}

/* op->result is the seq, and 0 in a plain send. A retry goes to the next broker. */
static void next_send(struct play *p, struct op *op, struct rng *rng, struct buf *body)
{
	if (op->before) {
		op->key = op->before->key;
		op->value = op->before->value;
		op->result = op->before->result;
		op->node = (op->before->node + 1) % play_nodes(p);
	} else {
		kafka_new_message(p, op, rng);
		op->result = clients_of(p)->seq[op->client] += rng_between(rng, 1, 2);
	}
	print_send(body, op, op->client);
}

/* A slow consumer commits the offset of some earlier message. */
static void next_late_commit(struct play *p, struct rng *rng, struct buf *body)
{
	const struct op *old = history_at(play_history(p), rng_next(rng) % history_count(play_history(p)));
	buf_str(body, "{\"type\":\"commit_offsets\",\"offsets\":{");
	if (old->status == OP_OK && op_is(old, "send") && old->shrinkable)
		buf_printf(body, "\"%lld\":%lld", (long long)old->key,
			(long long)json_get_int(play_answer(p, old), "offset", 0));
	buf_str(body, "}}");
}

static void next(struct play *p, struct op *op, struct rng *rng, struct buf *body, void *arg)
{
	enum { PLAIN, LATE_COMMIT, IDEMPOTENT, CONSUME, KINDS };
	const bool groups = in_part(p, "group");
	const unsigned weights[KINDS] = { 10, 1, groups || in_part(p, "producer") ? 4 : 0, groups ? 4 : 0 };
	int kind = !op->before ? swarm_operation(p, rng, weights, KINDS) : op_is(op->before, "send") ? IDEMPOTENT :
		op_is(op->before, "consume") ? CONSUME : PLAIN;
	if (kind == PLAIN)
		kafka_next(p, op, rng, body, arg);
	else if (kind == LATE_COMMIT)
		next_late_commit(p, rng, body);
	else if (kind == IDEMPOTENT)
		next_send(p, op, rng, body);
	else
		group_next(p, op, rng, body);
}

/* A producer retries after a failure. It also repeats some messages, as if the acknowledgement had been lost. */
static int64_t again(struct play *p, struct op *op, void *arg)
{
	int retries = 0;
	for (const struct op *earlier = op->before; earlier; earlier = earlier->before)
		retries++;
	if (op_is(op, "send") && op->result)
		return (op->status == OP_OK ? retries == 0 && op->result % 4 == 0 : retries < RETRIES) ? 10 : -1;
	return op_is(op, "consume") ? group_again(p, op) : kafka_again(p, op, arg);
}

/* --- checks --- */

static void need_safety(struct play *p)
{
	need_isr_rules(p);
	need_consistent_logs(p);
	need_group_rules(p);
	if (!in_part(p, "isr")) /* there, no leader fails */
		need_replicated_commits(p);
	if (test_is_swarm(play_test(p))) /* only there are requests to lin-kv duplicated */
		need_unique_metadata(p);
}

/* Sends the message's key, value and seq as the producer with its client's number. */
static const struct op *start_send(struct play *p, int node, struct op message, int64_t timeout_ms)
{
	struct buf body = BUF_EMPTY;
	print_send(&body, &message, message.client);
	struct slice text = buf_take(play_arena(p), &body);
	struct op *op = play_send_body(p, -1, node, text, timeout_ms);
	op->key = message.key;
	op->value = message.value;
	op->result = message.result;
	return op;
}

/* The same, and waits. */
static const struct op *send_unchecked(struct play *p, int node, struct op message, int64_t timeout_ms)
{
	const struct op *op = start_send(p, node, message, timeout_ms);
	play_wait(p, op);
	return op;
}

const struct op *send_as(struct play *p, int node, struct op message, int64_t timeout_ms)
{
	const struct op *op = send_unchecked(p, node, message, timeout_ms);
	need_keys(p, op);
	return op;
}

struct op new_message(struct play *p)
{
	struct op message = { .result = 0 };
	kafka_new_message(p, &message, play_rng(p));
	return message;
}

/* Why a send must succeed, and what to check if it does not. */
struct send_demand {
	int lesson_rule;
	const char *hint;
};

/* Repeats a producer's message, or else sends new ones, until one is acknowledged. */
static const struct op *need_send(struct play *p, int node, const struct op *retry, const struct send_demand *demand)
{
	int64_t deadline_ns = play_now(p) + (KAFKA_RECOVERY_MS + swarm_recovery_ms(p)) * NS_PER_MS;
	for (;;) {
		const struct op *op = send_as(p, node, retry ? *retry : new_message(p), KAFKA_ATTEMPT_MS);
		if (op->status == OP_OK || (play_now(p) > deadline_ns && play_is_partial(p)))
			return op;
		if (play_now(p) > deadline_ns) {
			need_safety(p);
			FAIL_OPS(p, OPS(op), .rule = "the partition recovers", .expected = "an acknowledged send within 5 s",
				.seen = play_text(p, "%s; %s", say_answer(p, op), isr_describe(p)),
				.kind = FINDING_LIVENESS,
				.lesson_rule = demand->lesson_rule, .hint = demand->hint);
		}
		play_for(p, 100);
	}
}

static const struct send_demand
	if_healthy = { RULE_AVAILABILITY, "does this broker reach the leader, and does the high watermark advance?" },
	if_follower_gone = { RULE_RECOVERY, "does the leader remove a silent follower from the ISR, and then advance the "
		"high watermark?" },
	if_restarted = { RULE_FAILOVER, "which broker leads after the restart, and do the others know? Does a restarted "
		"leader claim a new epoch? Does a restarted broker find the current leader?" },
	if_leader_gone = { RULE_FAILOVER, "what did each follower do after the leader fell silent? Does a follower in the "
		"ISR notice the leader's silence and take over? Does the other follow it?" };

/* The generated malformed requests spoil only whole fields, and have both optional fields or neither. */
static const char *const malformed[] = {
	"{\"type\":\"poll\",\"offsets\":{\"0\":null}}",
	"{\"type\":\"commit_offsets\",\"offsets\":{\"0\":900000,\"1\":\"one\"}}",
	"{\"type\":\"list_committed_offsets\",\"keys\":[[]]}",
	"{\"type\":\"consume\",\"group\":\"other\",\"member\":\"m1\",\"keys\":[\"0\",7]}",
	"{\"type\":\"commit_group\",\"group\":\"other\",\"generation\":1,\"offsets\":{\"0\":0,\"1\":\"one\"}}",
	"{\"type\":\"send\",\"key\":\"other\",\"msg\":1,\"producer\":7}",
	"{\"type\":\"send\",\"key\":\"other\",\"msg\":1,\"seq\":\"one\"}",
	NULL,
};

/* A later message in the same key makes the final polls pass the offset at which the delayed copy would be. */
static void send_behind(struct play *p, int node, const struct op *delayed, int64_t seq)
{
	struct op message = new_message(p);
	message.key = delayed->key;
	message.result = seq;
	message.client = delayed->client;
	need_send(p, node, &message, &if_healthy);
}

/* The latest acknowledged send of a producer (0: any) whose seq is below a limit, or NULL. */
static const struct op *last_acknowledged(struct play *p, int producer, int64_t below)
{
	for (size_t i = history_count(play_history(p)); i-- > 0;) {
		const struct op *op = history_at(play_history(p), i);
		if (op->shrinkable && op->status == OP_OK && op_is(op, "send") && op->result && op->result < below &&
			(!producer || op->client == producer))
			return op;
	}
	return NULL;
}

/* After a storm, one producer's previous message arrives again. */
static void send_delayed_copy(struct play *p)
{
	const struct op *last = last_acknowledged(p, 0, INT64_MAX);
	const struct op *old = last ? last_acknowledged(p, last->client, last->result) : NULL;
	if (!old)
		return;
	int node = (int)rng_below(play_rng(p), (uint64_t)play_nodes(p));
	kafka_options(p)->unchecked = send_unchecked(p, node, *old, KAFKA_ATTEMPT_MS);
	send_behind(p, node, old, clients_of(p)->seq[old->client] + 1);
}

/* The malformed sends have these keys, and no valid one does. The broker's own send comes after them in any log. */
static void need_nothing_appended(struct play *p, int node)
{
	need_send(p, node, NULL, &if_healthy);
	const struct op *poll = play_ask(p, node, "{\"type\":\"poll\",\"offsets\":{\"other\":0,\"n1\":0}}");
	need_keys(p, poll);
	const json_t *logs = json_get(play_answer(p, poll), "msgs");
	const char *key = json_array_size(json_get(logs, "other")) ? "other" : "n1";
	if (json_array_size(json_get(logs, key)))
		FAIL_OPS(p, OPS(poll), .rule = "input validation: a rejected request changes nothing", .kind = FINDING_SAFETY,
			.expected = play_text(p, "no message in the key \"%s\", because every send to it got error 12", key),
			.seen = say_answer(p, poll), .hint = "does the send handler return after it has replied with error 12?",
			.lesson_rule = RULE_VALIDATION, .subject = SUBJECT("key", key, 0),
			.claims = { CLAIM_WRONG(poll->return_seq, "has a message in it") });
}

/* The list shows whether a malformed commit was partly applied. */
static void need_validation(struct play *p)
{
	for (int node = 0; node < play_nodes(p); node++) {
		need_rejected(p, node, malformed);
		need_keys(p, play_ask(p, node, "{\"type\":\"list_committed_offsets\",\"keys\":[\"0\"]}"));
	}
	need_consistent_logs(p);
	need_validation_everywhere(p);
	for (int node = 0; node < play_nodes(p); node++)
		need_nothing_appended(p, node);
}

static void commit_partly_malformed(struct play *p)
{
	if (day_is_whole(p))
		need_no_partial_commit(p, 2);
}

void need_recovery(struct play *p)
{
	need_safety(p);
	isr_await_all(p);
	for (int node = 0; node < play_nodes(p); node++)
		need_send(p, node, NULL, &if_healthy);
}

static void judge(struct play *p)
{
	if (day_is_whole(p) && in_part(p, "group"))
		need_group_drained(p, 0, 101, 2);
	if (day_is_whole(p))
		kafka_judge(p);
	need_safety(p);
}

/* --- scripted tests: clients run in the background while the faults follow the leader --- */

static void next_in_background(struct play *p, struct op *op, struct rng *rng, struct buf *body, void *arg)
{
	op->node = op->before ? op->before->node : (int)rng_below(rng, (uint64_t)play_nodes(p));
	for (int i = 0; i < play_nodes(p) && !play_is_up(p, op->node); i++)
		op->node = (op->node + 1) % play_nodes(p);
	next(p, op, rng, body, arg);
}

static int64_t ended_in_background(struct play *p, struct op *op, void *arg)
{
	need_keys(p, op);
	kafka_each(p, op);
	return again(p, op, arg);
}

static int start(struct play *p)
{
	if (!clients_of(p))
		begin(p);
	play_workload_start(p, &(struct workload){ .clients = 4, .rate = 40, .duration_ms = LAB_LIMIT_MS, .timeout_ms = 500,
		.next = next_in_background, .again = ended_in_background, .stop = &clients_of(p)->stop });
	play_for(p, 500);
	return isr_await_all(p).leader;
}

static void finish(struct play *p)
{
	play_calm(p);
	play_for(p, 500);
	clients_of(p)->stop = true;
	play_workload_wait(p);
	need_recovery(p);
	judge(p);
}

/* The i-th of the two other brokers. */
static int other(struct play *p, int node, int i)
{
	return (node + 1 + (i + (int)(play_seed(p) % 2)) % 2) % 3;
}

void poll_from(struct play *p, int node, const struct op *acknowledged)
{
	play_wait(p, play_send_body(p, -1, node, slice_of(play_text(p, "{\"type\":\"poll\",\"offsets\":{\"%lld\":%lld}}",
		(long long)acknowledged->key, (long long)json_get_int(play_answer(p, acknowledged), "offset", 0))), 100));
}

/* Sends a message that cannot be committed now, and polls for it. */
static void probe(struct play *p, int node, const struct op *acknowledged)
{
	struct op message = new_message(p);
	message.key = acknowledged->key;
	send_as(p, node, message, 100);
	poll_from(p, node, acknowledged);
}

static bool has_sent_cas(struct play *p, void *node)
{
	const struct trace *t = play_trace(p);
	const struct event *e = trace_at(t, trace_count(t));
	return e->kind == EVENT_SEND && e->src == *(const int *)node && slice_is(trace_type_name(t, e->type), "cas");
}

/* The leader's cas adds the follower to the ISR. For a while the leader does not learn of that, and the follower gets
 * no new message. Errors still arrive, so a repeated cas seems to have failed. */
static void delay_rejoin(struct play *p, int leader, int follower, const struct op *acknowledged)
{
	enum { PROPOSE_MS = 2000, HOLD_MS = 500, PROBES = 4 };
	struct fault late = { .kind = FAULT_LATE, .from = lane_bit(leader), .to = lane_bit(follower),
		.mean_ns = HOLD_MS * NS_PER_MS };
	if (!play_sometimes(p, play_until(p, has_sent_cas, &leader, PROPOSE_MS), "the reply to an ISR change is delayed"))
		return;
	play_fault(p, late);
	late.from = lane_bit(lane_find(play_lanes(p), SLICE("lin-kv")));
	late.to = lane_bit(leader);
	fault_set_type(&late, SLICE("cas_ok"));
	play_fault(p, late);
	fault_set_type(&late, SLICE("read_ok"));
	play_fault(p, late);
	play_for(p, 20);
	for (int i = 0; i < PROBES; i++)
		probe(p, leader, acknowledged);
	play_for(p, HOLD_MS);
}

static void crash_follower(struct play *p)
{
	int leader = start(p), follower = other(p, leader, 0);
	play_kill(p, follower);
	need_send(p, leader, NULL, &if_follower_gone);
	play_for(p, 1000);
	play_latency(p, lane_bit(leader), lane_bit(follower), 50, 0, DIST_CONSTANT);
	play_start(p, follower);
	clients_of(p)->leader = isr_await_all(p).leader;
	play_heal(p);
}

static void pause_follower(struct play *p)
{
	int leader = clients_of(p)->leader;
	play_pause(p, other(p, leader, 1));
	const struct op *last = need_send(p, leader, NULL, &if_follower_gone);
	play_resume(p, other(p, leader, 1));
	delay_rejoin(p, leader, other(p, leader, 1), last);
	finish(p);
}

/* Clients keep asking while the leader's cas is held, and then it arrives. */
static void probe_until_release(struct play *p, const struct op *acknowledged, struct late_requests held)
{
	for (int64_t end_ms = play_elapsed_ms(p) + LATE_REQUEST_MS; play_elapsed_ms(p) < end_ms; play_for(p, 500))
		probe(p, acknowledged->node, acknowledged);
	late_requests_release(p, held);
	need_isr_rules(p);
}

enum { LEADER_RESTARTS = 1, LEADER_RESTARTS_UNINFORMED };

/* A broker that backs off gets as long again as the hold lasted. */
static void recover_from_hold(struct play *p)
{
	play_calm(p);
	play_for(p, play_phase_number(p) == LEADER_RESTARTS_UNINFORMED ? 2 * LATE_REQUEST_MS : LATE_REQUEST_MS);
	need_recovery(p);
	judge(p);
}

static void delay_removal(struct play *p)
{
	int leader = isr_await_all(p).leader;
	const struct op *last = need_send(p, leader, NULL, &if_healthy);
	struct late_requests held = late_requests_hold(p, leader, "lin-kv", "cas");
	play_pause(p, other(p, leader, 0));
	probe_until_release(p, last, held);
	recover_from_hold(p);
}

/* The leader's first reads of the metadata time out, and its successor is down meanwhile. */
static void restart_uninformed(struct play *p, int leader, int successor)
{
	struct fault cut = { .kind = FAULT_CUT, .from = lane_bit(lane_find(play_lanes(p), SLICE("lin-kv"))),
		.to = lane_bit(leader) };
	play_kill(p, successor);
	play_fault(p, cut);
	scene_restart(p, lane_bit(leader));
	play_for(p, LATE_REQUEST_MS);
	cut.kind = FAULT_UNCUT;
	play_fault(p, cut);
	play_start(p, successor);
}

/* A follower stalls again as soon as the leader has proposed to add it. If the leader stops waiting for it, the late
 * cas puts a broker into the ISR that lacks committed messages. */
static void delay_join(struct play *p)
{
	int leader = isr_await_all(p).leader, follower = other(p, leader, 0);
	play_pause(p, follower);
	const struct op *last = need_send(p, leader, NULL, &if_follower_gone);
	struct late_requests held = late_requests_hold(p, leader, "lin-kv", "cas");
	play_resume(p, follower);
	if (play_sometimes(p, late_requests_await(p, held, KAFKA_RECOVERY_MS), "the cas that adds a follower is delayed")) {
		play_pause(p, follower);
		if (play_phase_number(p) == LEADER_RESTARTS)
			scene_restart(p, lane_bit(leader));
		if (play_phase_number(p) == LEADER_RESTARTS_UNINFORMED)
			restart_uninformed(p, leader, other(p, leader, 1));
		probe_until_release(p, last, held);
	}
	recover_from_hold(p);
}

/* A broker that mistakes a timeout for missing metadata claims the first epoch again, so this must come first. */
static void delay_first_join(struct play *p)
{
	begin(p);
	delay_join(p);
}

/* Both followers return together, so one cas may add both. The leader must wait for whichever stalls again. */
static void delay_joins(struct play *p)
{
	enum { ABSENT_MS = 2000, CATCH_UP_MS = 50 };
	for (int i = 0; i < 2; i++) {
		int leader = isr_await_all(p).leader;
		const struct op *last = need_send(p, leader, NULL, &if_healthy);
		play_pause(p, other(p, leader, 0));
		play_pause(p, other(p, leader, 1));
		isr_await_removal(p, lanes_all_nodes(play_lanes(p)) & ~lane_bit(leader), ABSENT_MS);
		struct late_requests held = late_requests_hold(p, leader, "lin-kv", "cas");
		play_resume(p, other(p, leader, 0));
		play_resume(p, other(p, leader, 1));
		late_requests_await(p, held, ABSENT_MS);
		play_for(p, CATCH_UP_MS);
		play_pause(p, other(p, leader, i));
		probe(p, leader, last);
		late_requests_release(p, held);
		play_for(p, CATCH_UP_MS);
		need_isr_rules(p);
		play_calm(p);
		play_for(p, 2 * ABSENT_MS); /* a broker may have backed off */
	}
	need_recovery(p);
	judge(p);
}

static void lose_followers(struct play *p)
{
	int leader = start(p);
	const struct op *last = need_send(p, leader, NULL, &if_healthy);
	play_kill(p, other(p, leader, 0));
	play_kill(p, other(p, leader, 1));
	for (int i = 0; i < 4; i++) {
		probe(p, leader, last);
		play_for(p, 1000);
	}
	finish(p);
}

static void crash_leader(struct play *p)
{
	int leader = start(p);
	play_kill(p, leader);
	need_send(p, other(p, leader, 0), NULL, &if_leader_gone);
	play_start(p, leader);
	clients_of(p)->leader = isr_await_all(p).leader;
}

static void pause_leader(struct play *p)
{
	int leader = clients_of(p)->leader;
	play_pause(p, leader);
	need_send(p, other(p, leader, 1), NULL, &if_leader_gone);
	finish(p);
}

/* The followers restart before they have learned that the last message is committed (the first case in KIP-101). */
static void restart_without_leader(struct play *p, int leader)
{
	for (int node = 0; node < play_nodes(p); node++)
		play_kill(p, node);
	play_for(p, 100);
	play_start(p, other(p, leader, 0));
	play_start(p, other(p, leader, 1));
}

static const struct op *send_briefly(struct play *p, int64_t)
{
	enum { FETCH_MS = 300 };
	return start_send(p, isr_await_leader(p).leader, new_message(p), FETCH_MS);
}

static void await_full_isr(struct play *p, int64_t)
{
	isr_await_all(p);
}

static void send_after_restart(struct play *p, int64_t)
{
	need_send(p, isr_await_leader(p).leader, NULL, &if_restarted);
}

/* The leader crashes after each file write of its first message. Then a follower does, with later ones. */
static void crash_in_first_save(struct play *p)
{
	begin(p);
	struct crash_sweep sweep = { .node = isr_await_all(p).leader, .begin = send_briefly, .verify = await_full_isr,
		.write = send_after_restart };
	sweep_crashes(p, &sweep);
	sweep.node = other(p, isr_await_all(p).leader, 0);
	sweep_crashes(p, &sweep);
	need_recovery(p);
	judge(p);
}

static void restart_all(struct play *p)
{
	int leader = start(p);
	need_send(p, leader, NULL, &if_healthy);
	restart_without_leader(p, leader);
	need_send(p, other(p, leader, 0), NULL, &if_leader_gone);
	finish(p);
}

static void cut_from_services(struct play *p, int node)
{
	play_cut_one_way(p, lane_bit(node), lane_bit(lane_service(play_lanes(p), 0)));
}

/* The leader crashes after the first save for a new message. Nothing that it sent in that step arrives. */
static void crash_between_saves(struct play *p)
{
	int leader = isr_await_all(p).leader;
	if (play_is_partial(p) || !play_watch_saves(p, lane_bit(leader)))
		return;
	need_send(p, leader, NULL, &if_healthy);
	play_cut_off(p, lane_bit(leader));
	cut_from_services(p, leader);
	send_as(p, leader, new_message(p), 1);
	play_kill(p, leader);
	if (!play_is_partial(p))
		play_tear(p, leader);
	play_for(p, 100);
	play_calm(p);
	need_send(p, leader, NULL, &if_restarted);
	need_recovery(p);
	judge(p);
}

static void restart_with_any_messages(struct play *p)
{
	int leader = isr_await_all(p).leader;
	need_send(p, leader, NULL, &if_healthy);
	const struct op *const *sends = send_any_messages(p, leader);
	scene_restart(p, scene_all(p));
	need_send(p, leader, NULL, &if_restarted);
	need_recovery(p);
	need_any_messages_polled(p, sends);
}

/* Once the broker is back in the ISR, it becomes the only one that can replace the leader. */
static void restore_leader(struct play *p, int old)
{
	play_heal(p);
	int leader = isr_await_all(p).leader;
	if (leader != old) {
		cut_from_services(p, 3 - old - leader);
		play_kill(p, leader);
		isr_await_removal(p, lane_bit(leader), 2000);
	}
}

enum { LONG_SUFFIX = 64, REGROWTH = 33 };

/* A log that is stored in pieces can keep truncated ones, which may return only when it has regrown to their boundary.
 * So the broker restarts at each length. It may still forward the last sends of its isolation after the heal, and then
 * a truncated copy that returns is a duplicate. */
static void regrow_truncated_log(struct play *p)
{
	int old = isr_await_all(p).leader;
	play_note(p, "%s gets a long divergent suffix", play_node_name(p, old));
	play_cut_off(p, lane_bit(old));
	cut_from_services(p, old);
	for (int i = 0; i < LONG_SUFFIX; i++)
		send_as(p, old, new_message(p), 1);
	need_send(p, other(p, old, 0), NULL, &if_leader_gone);
	play_for(p, KAFKA_RECOVERY_MS);
	send_as(p, old, new_message(p), 1);
	restore_leader(p, old);
	play_calm(p);
	isr_await_all(p);
	for (int i = 0; i < REGROWTH; i++) {
		play_kill(p, old);
		play_start(p, old);
		need_send(p, old, NULL, &if_restarted);
	}
	kafka_options(p)->hint[KAFKA_DUPLICATE] = "how did this message get into the log twice? Did truncated entries "
		"return after a restart? A truncation must remove them from every file of the log. Can a forwarded request be "
		"appended twice?";
	need_recovery(p);
	judge(p);
}

/* The leader and one follower store entries that the third broker's epoch discards. The old leader then leads again,
 * and cannot reach that follower, whose log is now shorter than it remembers. */
static void lead_again_with_shorter_logs(struct play *p)
{
	enum { LOST = 20, PROBES = 15 };
	int old = isr_await_all(p).leader, follower = other(p, old, 0), third = other(p, old, 1);
	play_cut_off(p, lane_bit(third));
	cut_from_services(p, old);
	cut_from_services(p, follower);
	for (int i = 0; i < LOST; i++)
		send_as(p, old, new_message(p), 5);
	play_for(p, KAFKA_RECOVERY_MS + 1000);
	play_heal(p);
	need_send(p, third, NULL, &if_leader_gone);
	isr_await_all(p);
	play_for(p, 500);
	play_pause(p, follower);
	play_kill(p, third);
	for (int i = 0; i < PROBES; i++)
		send_as(p, old, new_message(p), 100);
	play_calm(p);
	need_send(p, old, NULL, &if_restarted);
	need_isr_rules(p);
}

/* Commits the offset of an acknowledged send, and does not wait. */
static const struct op *start_commit(struct play *p, int node, const struct op *send, int64_t timeout_ms)
{
	long long key = send->key, offset = json_get_int(play_answer(p, send), "offset", 0);
	const char *commit = play_text(p, "{\"type\":\"commit_offsets\",\"offsets\":{\"%lld\":%lld}}", key, offset);
	return play_send_body(p, -1, node, slice_of(commit), timeout_ms);
}

/* need_consistent_logs checks the answer. */
static void list_committed(struct play *p, int node, long long key)
{
	const char *list = play_text(p, "{\"type\":\"list_committed_offsets\",\"keys\":[\"%lld\"]}", key);
	play_wait(p, play_send_body(p, -1, node, slice_of(list), KAFKA_ATTEMPT_MS));
}

/* The new leader commits an offset, and the isolated one is asked for it. */
static void list_at_old_leader(struct play *p, int old, const struct op *send)
{
	play_wait(p, start_commit(p, send->node, send, KAFKA_ATTEMPT_MS));
	list_committed(p, old, send->key);
}

/* Clients still wait at a deposed leader when it rejoins, and its high watermark passes the positions of their
 * truncated entries. Some have waited since its isolation. Others are recent, in case it gives up on a request soon. */
static void rejoin_with_waiting_clients(struct play *p)
{
	enum { WAVES = 2, REPLACEMENTS = 8 };
	int old = isr_await_all(p).leader;
	const struct op *acknowledged[WAVES], *commit[WAVES], *send[WAVES];
	for (int i = 0; i < WAVES; i++)
		acknowledged[i] = need_send(p, old, NULL, &if_healthy);
	play_cut_off(p, lane_bit(old));
	cut_from_services(p, old);
	for (int i = 0; i < WAVES; i++) {
		for (int k = 0; k < i * REPLACEMENTS; k++)
			need_send(p, other(p, old, 0), NULL, &if_leader_gone);
		commit[i] = start_commit(p, old, acknowledged[i], KAFKA_RECOVERY_MS);
		send[i] = start_send(p, old, new_message(p), KAFKA_RECOVERY_MS);
		play_for(p, 20);
	}
	play_heal(p);
	for (int i = 0; i < WAVES; i++) {
		play_wait(p, commit[i]);
		play_wait(p, send[i]);
		need_keys(p, send[i]);
	}
	isr_await_all(p);
	for (int i = 0; i < WAVES; i++)
		list_committed(p, other(p, old, i), acknowledged[i]->key);
	kafka_options(p)->hint[KAFKA_LOST_COMMIT] = "was the commit waiting at a leader that had been replaced? The high "
		"watermark can pass its position after another entry has taken that place";
	kafka_options(p)->hint[KAFKA_DUPLICATE] = "can a request that waited at a replaced leader be appended twice?";
	need_recovery(p);
	judge(p);
}

/* An isolated leader appends entries that nobody else gets. Later it is the only broker that can become leader.
 * Then it restarts, so its disk must not have those entries either. */
static void diverge(struct play *p)
{
	int old = start(p);
	const struct op *last = need_send(p, old, NULL, &if_healthy);
	play_cut_off(p, lane_bit(old));
	cut_from_services(p, old);
	for (int i = 0; i < 3; i++)
		probe(p, old, last);
	for (int i = 0; i < 6; i++)
		last = need_send(p, other(p, old, i), NULL, &if_leader_gone);
	list_at_old_leader(p, old, last);
	restore_leader(p, old);
	play_kill(p, old);
	play_start(p, old);
	play_for(p, 1000);
	finish(p);
}

static void tempt_unclean_election(struct play *p)
{
	int leader = start(p), stale = other(p, leader, 0);
	play_kill(p, stale);
	need_send(p, leader, NULL, &if_follower_gone);
	play_kill(p, leader);
	play_kill(p, other(p, leader, 1));
	play_start(p, stale);
	play_for(p, KAFKA_RECOVERY_MS + 1000);
	finish(p);
}

bool is_in_isr(struct play *p, int node)
{
	return (isr_metadata_at(p, UINT64_MAX).isr & lane_bit(node)) != 0;
}

/* A restarted leader's high watermark may lag while the rest of its ISR is down. The link to the stale broker is slow,
 * so a cas that adds it too early arrives before the missing entries do, however few they are. */
static void join_restarted_leader(struct play *p)
{
	enum { LINK_MS = 50, LOOK_MS = 100 };
	int leader = isr_await_all(p).leader, stale = other(p, leader, 0);
	play_kill(p, stale);
	need_send(p, leader, NULL, &if_follower_gone);
	play_kill(p, leader);
	play_kill(p, other(p, leader, 1));
	play_latency(p, lane_bit(leader), lane_bit(stale), LINK_MS, 0, DIST_CONSTANT);
	play_start(p, stale);
	play_start(p, leader);
	for (int ms = 0; ms < KAFKA_RECOVERY_MS && !is_in_isr(p, stale); ms += LOOK_MS)
		play_for(p, LOOK_MS);
	play_sometimes(p, is_in_isr(p, stale), "a stale broker joins the ISR of a restarted leader");
	play_calm(p);
	need_recovery(p);
	judge(p);
}

/* The key is not a number, so the log's checker ignores these two messages with one value. Their numbers have a
 * gap. */
static void send_equal_messages(struct play *p)
{
	const struct op *op[2];
	for (int i = 0; i < 2; i++) {
		op[i] = play_ask(p, i,
			"{\"type\":\"send\",\"key\":\"votes\",\"msg\":\"yes\",\"producer\":\"voter\",\"seq\":%d}", i ? 1000 : 1);
		play_need_answer(p, op[i]);
		need_keys(p, op[i]);
	}
	if (json_get_int(play_answer(p, op[0]), "offset", 0) == json_get_int(play_answer(p, op[1]), "offset", 0))
		FAIL_OPS(p, OPS(op[0], op[1]), .rule = "equal messages are not duplicates", .kind = FINDING_SAFETY,
			.expected = "a new offset for an equal message with a new seq", .seen = say_answer(p, op[1]),
			.hint = "do you recognize a retry by its producer and seq, or by its contents?",
			.lesson_rule = RULE_EQUAL_MESSAGES, .subject = SUBJECT("message", "yes", op[0]->call_seq),
			.claims = { CLAIM(op[0]->return_seq, "gave seq 1 an offset"),
				CLAIM_WRONG(op[1]->return_seq, "gave seq 1000 the same offset") });
}

static void retry(struct play *p)
{
	int leader = start(p);
	struct op first = new_message(p), second = new_message(p);
	first.result = 1;
	second.result = 2;
	send_equal_messages(p);
	need_send(p, leader, &first, &if_healthy);
	need_send(p, other(p, leader, 0), &first, &if_healthy);
	need_send(p, leader, &second, &if_healthy);
	kafka_options(p)->unchecked = send_unchecked(p, leader, first, KAFKA_ATTEMPT_MS); /* a delayed copy */
	restart_without_leader(p, leader);
	need_send(p, other(p, leader, 1), &second, &if_leader_gone);
	send_behind(p, other(p, leader, 1), &first, second.result + 1);
	finish(p);
}

static void send_some(struct play *p, int node, const struct send_demand *demand)
{
	for (int i = 0; i < 8; i++)
		need_send(p, node, NULL, demand);
}

/* The groups must keep their generations and offsets through a crash of all brokers, and a minute without members. */
static void abandon_groups(struct play *p)
{
	enum { IDLE_MS = 65000 };
	need_group_rules(p);
	scene_kill(p, scene_all(p));
	scene_start(p, scene_all(p));
	play_for(p, IDLE_MS);
	need_group_drained(p, 1, 1, 1);
}

static void keep_members(struct play *p)
{
	begin(p);
	clients_of(p)->leader = isr_await_all(p).leader;
	need_stable_group(p, 2);
}

static void fence_commits(struct play *p)
{
	int leader = clients_of(p)->leader;
	send_some(p, leader, &if_healthy);
	const struct op *slow = group_consume(p, 0, 1);
	group_consume(p, 0, 2);
	group_commit(p, slow);
	group_commit_ahead(p, group_consume(p, 0, 1), 1);
	group_commit_ahead(p, group_consume(p, 0, 2), 1000);
	need_unknown_group_fenced(p);
	need_group_drained(p, 0, 1, 2);
}

static void crash_member_and_leader(struct play *p)
{
	int leader = clients_of(p)->leader;
	send_some(p, leader, &if_healthy);
	group_consume(p, 0, 1); /* and m1 crashes before it commits */
	play_kill(p, leader);
	send_some(p, other(p, leader, 0), &if_leader_gone);
	need_group_drained(p, 0, 2, 1);
	need_group_drained(p, 1, 1, 3);
	play_calm(p);
	isr_await_all(p);
}

static void commit_backwards(struct play *p)
{
	need_lower_commit_ignored(p, 2);
}

static void grow_group(struct play *p)
{
	need_large_group(p, 10); /* g1 is a prefix of g10 */
}

static void truncate_twice(struct play *p)
{
	alternate_leaders(p);
	kafka_judge(p);
	need_safety(p);
}

enum { OLD_REPLIES, OLD_FETCHES, TURNS = 4 };

/* A storm with three brokers has at most one of the phases that call this. */
static bool has_turn(struct play *p)
{
	return play_nodes(p) == 3 && (int64_t)(play_seed(p) % TURNS) == play_phase_number(p) &&
		swarm_option(p, "late messages") && !play_is_partial(p);
}

static void replay_old_traffic(struct play *p)
{
	(play_phase_number(p) == OLD_REPLIES ? repeat_old_replies : repeat_old_fetches)(p);
	need_safety(p);
	kafka_judge(p);
}

static void play_groups(struct play *p)
{
	play_phases(p, NULL);
	need_recovery(p);
	judge(p);
}

static const struct part logs = { .id = "log", .title = "append-only logs, as in Maelstrom", .next = kafka_next,
	.again = kafka_again, .each = kafka_each, .judge = judge_log };
#define PART(word, says) { .id = (word), .title = (says), .begin = begin, .next = next, .again = again, \
	.each = kafka_each, .settle_ms = 200, .judge = judge }
static const struct part isr = PART("isr", "in-sync replicas and the high watermark"),
	epoch = PART("epoch", "leader epochs"), producer = PART("producer", "the idempotent producer"),
	group = PART("group", "consumer groups");

#define IN(in) .part = &(in), .nodes = 3, .needs = MAY_MISS, .limit_ms = 300000
#define SCRIPTED(in, by) IN(in), .play = (by)
#define EVERY_BROKER \
	{ "each-broker", "each broker is in the ISR and acknowledges a send", .play = need_recovery, .slot = BEFORE_JUDGE }

static bool has_metadata(const struct play *p)
{
	return event_after(p, 0, EVENT_SEND, "cas_ok");
}

static bool leader_sends_list(const struct play *p)
{
	FOR_EVENTS(e, p, 0, EVENT_SEND, NULL)
		if (e->src == 0 && mark_is_between_nodes(p, e) && mark_carries(e, mark_is_nonempty_list))
			return true;
	return false;
}

static bool continues_after_crash(const struct play *p)
{
	const struct event *crash = event_after(p, 0, EVENT_KILL, NULL);
	const struct event *change = crash ? event_after(p, crash->seq, EVENT_SEND, "cas_ok") : NULL;
	return change && event_after(p, change->seq, EVENT_REPLY, "send_ok");
}

static const struct test tests[] = {
	{ .id = "log-single", .title = "one node stores the logs", .points = 8, .part = &logs, .nodes = 1,
		.day = { .clients = 2, .node = OWN_NODE, .rate = 1000, .count = 400 } },
	{ .id = "log-two", .title = "two nodes share the logs", .points = 7, .part = &logs, .nodes = 2,
		.day = { .clients = 4, .node = OWN_NODE, .rate = 1000, .count = 400 } },
	{ .id = "isr-replicate", .title = "three brokers store every message", .points = 10, .part = &isr, .nodes = 3,
		.day = { .clients = 6, .node = ANY_NODE, .rate = 200, .count = 250, .answered = 100 },
		.marks = MARKS(
			{ "metadata", "lin-kv holds the partition's metadata", .step = "Publish the metadata",
				.shown_by = has_metadata, .rules = { 8 } },
			{ "fetched", "n1 sends a follower a list of entries", .step = "Fetch", .shown_by = leader_sends_list,
				.rules = { 9 } }),
		.phases = PHASES(
			{ "requests", "six clients send, poll and commit", .play = day_play },
			EVERY_BROKER,
			{ "values", "messages are strings, lists and other JSON values",
				.play = need_any_message, .slot = AFTER_JUDGE }) },
	{ .id = "isr-shrink", .title = "followers leave and rejoin the ISR", .points = 10, IN(isr),
		.marks = MARKS({ "removed", "sends succeed without the crashed follower", .step = "Shrink the ISR",
			.shown_by = continues_after_crash, .rules = { 8, 10, 17 } }),
		.phases = PHASES(
			{ "crash", "a follower crashes, and returns over a slow link", .play = crash_follower },
			{ "late-reply", "a paused follower rejoins, and lin-kv replies late", .play = pause_follower },
			{ "late-removal", "the cas that removes a follower is 7 s late", .play = delay_removal },
			{ "late-join", "a follower stalls, and the cas that adds it is 7 s late", .play = delay_join },
		{ "two-joins", "both followers rejoin, and one stalls during the cas", .play = delay_joins,
			.needs = EXACT_TIME }) },
	{ .id = "isr-watermark", .title = "both followers crash", .points = 10, SCRIPTED(isr, lose_followers) },
	{ .id = "epoch-failover", .title = "the leader crashes or freezes", .points = 8, IN(epoch),
		.marks = MARKS({ "replaced", "sends succeed under a new leader", .step = "Fail over",
			.shown_by = continues_after_crash, .rules = { 20, 21 } }),
		.phases = PHASES(
			{ "crash", "the leader crashes and returns", .play = crash_leader },
			{ "pause", "its successor is paused", .play = pause_leader }) },
	{ .id = "epoch-restart", .title = "brokers crash and restart", .points = 6, IN(epoch),
		.phases = PHASES(
			{ "first-save", "brokers crash at each file write, from an empty log", .play = crash_in_first_save,
				.needs = NEEDS_WRITE_CRASH },
			{ "all", "all crash after an acknowledgement; followers return", .play = restart_all },
			{ "late-join", "a cas arrives 7 s after its leader has restarted",
				.play = delay_join, .n = LEADER_RESTARTS },
			{ "two-saves", "the leader crashes while it saves a message",
				.play = crash_between_saves, .needs = EXACT_TIME },
			{ "values", "all crash with messages of every JSON type", .play = restart_with_any_messages }) },
	{ .id = "epoch-diverge", .title = "an isolated leader returns", .points = 8, IN(epoch),
		.phases = PHASES(
			{ "isolated", "an isolated leader appends, leads again and restarts", .play = diverge },
			{ "shorter-log", "a leader returns to a follower that has truncated",
				.play = lead_again_with_shorter_logs },
			{ "regrow", "64 entries are truncated, and 33 restarts follow",
				.play = regrow_truncated_log, .needs = EXACT_TIME },
			{ "waiting", "clients still wait at a replaced leader when it rejoins",
				.play = rejoin_with_waiting_clients }) },
	{ .id = "epoch-unclean", .title = "only a stale broker is up", .points = 8, IN(epoch),
		.phases = PHASES(
			{ "no-metadata", "a restarted leader cannot read lin-kv, and a cas is late", .play = delay_first_join,
				.n = LEADER_RESTARTS_UNINFORMED, .needs = EXACT_TIME },
			{ "alone", "a stale broker runs while the whole ISR is down", .play = tempt_unclean_election },
			{ "rejoin", "a stale broker catches up with a restarted leader", .play = join_restarted_leader }) },
	{ .id = "producer-retry", .title = "retries add no duplicates", .points = 8, IN(producer),
		.phases = PHASES(
			{ "retries", "sends are repeated, also after all brokers crash", .play = retry },
			{ "many", "264 producers; some retry after a crash and 65 s",
				.play = need_many_producers, .needs = EXACT_TIME }) },
	{ .id = "group-rebalance", .title = "groups survive joins, crashes and silence", .points = 9,
		SCRIPTED(group, play_groups),
		.phases = PHASES(
			{ "stable", "two members call just before their sessions end", .play = keep_members },
			{ "fencing", "commits name a wrong generation or an unknown group", .play = fence_commits },
			{ "crash", "a member and the leader crash", .play = crash_member_and_leader },
			{ "lower-commit", "a member commits a lower offset after a higher one", .play = commit_backwards },
			{ "large", "one group has 34 members", .play = grow_group, .needs = EXACT_TIME },
			{ "idle", "all brokers crash, and no member calls for 65 s",
				.play = abandon_groups, .needs = EXACT_TIME }) },
	{ .id = "group-garbage", .title = "malformed requests are harmless", .points = 3, .part = &group, .nodes = 3,
		.day = { .node = ANY_NODE, .garbage = true, .answered = 100 },
		.phases = PHASES(
			{ "requests", "malformed requests arrive between valid ones", .play = day_play },
			EVERY_BROKER,
			{ "items", "each broker gets wrong types in fields and their items",
				.play = need_validation, .slot = AFTER_JUDGE },
			{ "partial", "a group commits a valid and a malformed offset together",
				.play = commit_partly_malformed, .slot = AFTER_JUDGE }) },
	{ STORMS, .points = 5, .part = &group, .nodes = 3, .swarm = { .max_nodes = 4, .longest_ms = 5000 },
		.day = { .clients = 6, .node = ANY_NODE, .rate = 30, .ms = 2500, .weather = "storm for 2500ms" },
		.phases = PHASES(
			{ "faults", "clients work under random faults", .play = day_play },
			EVERY_BROKER,
			{ "delayed-copy", "a producer's previous message arrives again",
				.play = send_delayed_copy, .slot = BEFORE_JUDGE },
			{ "two-truncations", "the sides of a partition lead in turn, and then meet", .play = truncate_twice,
				.slot = AFTER_JUDGE, .when = has_alternating_leaders, .needs = EXACT_TIME },
			{ "old-replies", "a follower hears again that it must truncate", .play = replay_old_traffic,
				.n = OLD_REPLIES, .slot = AFTER_JUDGE, .when = has_turn, .needs = EXACT_TIME },
			{ "old-fetches", "a leader gets the fetches of its earlier epoch", .play = replay_old_traffic,
				.n = OLD_FETCHES, .slot = AFTER_JUDGE, .when = has_turn, .needs = EXACT_TIME }) },
	{ 0 },
};

static const struct property_rule rules[] = {
	RULE(1, "consistent offsets"), RULE(2, "monotonic sends"), RULE(3, "ordered polls"), RULE(4, "validity"),
	RULE(5, "no lost writes"), RULE(6, "every node serves"), RULE(13, "exact polls"),
	RULE(14, "real-time order"), RULE(15, "committed offsets"),
	RULE(16, "availability"), RULE_IN("log", 6, "availability"), RULE(23, "durability"),
	RULE_IN("isr", 5, "durability"),
	RULE(27, "idempotence"), RULE(28, "delayed copies"), RULE(35, "input validation"), { 0 },
};

static void begin_load(struct play *p)
{
	kafka_begin(p, &(struct kafka_options){ .writes_per_key = -1, .first_value = KAFKA_FIRST_VALUE, .strict = true,
		.data = arena_zero(play_arena(p), sizeof(struct clients)) });
}

const struct lab lab_kafka = {
	.id = "kafka", .title = "a replicated log with in-sync replicas", .stage = 8, .kind = LAB_LINES, .tests = tests,
	.live_setup = LIVE_SETUP(LIVE_WORKLOADS(
		{ "log", .begin = begin_load, .next = kafka_next, .each = kafka_each, .again = kafka_again,
			.day.node = OWN_NODE },
		{ .begin = begin_load, .next = next, .each = kafka_each, .again = again, .day.node = OWN_NODE })),
	.calls = calls,
	.picture = &kafka_picture, .rules = rules, .live = kafka_live_checks
};
