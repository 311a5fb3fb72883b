/* shard_kv_admin.c - the operators of shard-kv: clients that send changes and queries to the controller, and retry. */
#include "shard_kv.h"

#include "storm_clock.h"
#include "swarm.h"
#include "wording.h"

enum {
	TRY_MS = 300,
	FIRST_CLIENT = 15,  /* after those of the key-value workload */
	SHUFFLE_MOST = 100  /* operations */
};

static const char *body_of(struct play *p, const struct admin_op *o, int client)
{
	if (o->kind == ADMIN_QUERY)
		return o->asked == LATEST ? "{\"type\":\"query\"}" :
			play_text(p, "{\"type\":\"query\",\"number\":%lld}", (long long)o->asked);
	const char *what = o->kind == ADMIN_MOVE ? play_text(p, "\"move\",\"shard\":%d", o->shard) :
		o->kind == ADMIN_JOIN ? "\"join\"" : "\"leave\"";
	return play_text(p, "{\"type\":%s,\"group\":%d,\"session\":\"a%d\",\"seq\":%lld}", what, o->group, client,
		(long long)shard_world(p)->changes);
}

/* The time limit of an operation begins when the faults around it end. */
static struct admin_op *begin(struct play *p, struct admin_op plan, int client)
{
	struct shard_world *w = shard_world(p);
	struct admin_op *o = arena_alloc(play_arena(p), sizeof *o);
	*o = plan;
	w->changes += o->kind != ADMIN_QUERY;
	assert(w->changes < CONFIGS_MAX);
	o->body = slice_of(body_of(p, o, client));
	o->next = w->admin_node;
	o->deadline_ns = (storm_now(p) > w->shuffle_end_ns ? storm_now(p) : w->shuffle_end_ns) + KV_GIVE_UP_MS * NS_PER_MS;
	return o;
}

static bool is_result(const struct admin_op *o, const struct op *request)
{
	int refusal = o->kind == ADMIN_QUERY ? ERROR_NO_KEY : ERROR_PRECONDITION;
	return request->status == OP_OK || (request->status == OP_FAILED && request->code == refusal);
}

static const char *controller_story(struct play *p, int node)
{
	return raft_story(p, shard_world(p)->raft[0], node);
}

[[noreturn]] static void fail_stalled(struct play *p, const struct admin_op *o, const struct op *last)
{
	FAIL_OPS(p, OPS(o->first, last), .rule = "liveness: the controller answers", .kind = FINDING_LIVENESS,
		.expected = play_text(p, "a result for %s within %d s, since a majority of the controller is connected",
			play_quote(p, o->body), KV_GIVE_UP_MS / 1000),
		.seen = play_text(p, "on the last attempt, %s. Final state: %s", say_answer(p, last),
			say_states(p, lane_bit(0) | lane_bit(1) | lane_bit(2), controller_story)),
		.hint = "does the controller's Raft count only its own three nodes, and does its leader reply when it applies "
			"the entry?",
		.lesson_rule = RULE_CONTROLLER_PROGRESS);
}

/* Looks at a request that has ended. Returns the pause before the next attempt in ms, or -1 if there is a result. */
static int64_t take(struct play *p, struct admin_op *o, const struct op *request)
{
	o->first = o->first ? o->first : request;
	if (request->status == OP_FAILED && (request->code == ERROR_NOT_SUPPORTED || request->code == ERROR_MALFORMED))
		play_need_answer(p, request);
	if (is_result(o, request)) {
		shard_world(p)->admin_node = request->node;
		o->reply = request;
		return -1;
	}
	if (storm_now(p) > o->deadline_ns)
		fail_stalled(p, o, request);
	const char *name = request->answer.n ? json_get_string(play_json(p, request->answer), "leader", "") : "";
	int leader = lane_find(play_lanes(p), slice_of(name));
	bool named = leader >= 0 && leader < GROUP_SIZE && leader != request->node, at_once = named && !o->redirected;
	o->redirected = named;
	o->next = named ? leader : (request->node + 1) % GROUP_SIZE;
	return at_once || !request->answer.n ? 0 : KV_PAUSE_MS;
}

/* --- one at a time --- */

static void finish(struct play *p, struct admin_op *o)
{
	for (int64_t pause_ms = 0; pause_ms >= 0;) {
		play_for(p, pause_ms);
		const struct op *request = play_send_body(p, -1, o->next, o->body, TRY_MS);
		play_wait(p, request);
		pause_ms = take(p, o, request);
	}
}

const struct admin_op *admin_ask_at(struct play *p, int node, struct admin_op plan)
{
	struct admin_op *o = begin(p, plan, 0);
	o->next = node;
	finish(p, o);
	configs_take(p, o);
	configs_judge(p, false);
	return o;
}

const struct admin_op *admin_query(struct play *p, int64_t number)
{
	return admin_ask_at(p, play_one(p, group_nodes(0)), (struct admin_op){ .kind = ADMIN_QUERY, .asked = number });
}

const struct admin_op *admin_change(struct play *p, enum admin_kind kind, int group, int shard)
{
	return admin_change_by(p, 0, kind, group, shard);
}

const struct admin_op *admin_change_by(struct play *p, int client, enum admin_kind kind, int group, int shard)
{
	struct admin_op *o = begin(p, (struct admin_op){ .kind = kind, .group = group, .shard = shard }, client);
	finish(p, o);
	configs_take(p, o);
	admin_query(p, o->number >= 0 ? o->number : LATEST);
	return o;
}

void admin_repeat(struct play *p, const struct admin_op *done)
{
	static const struct wording differs = { "exactly-once semantics: a change takes effect once",
		"Raft (extended version), section 8", "the same reply to both copies of {x}",
		"{b} replied {y}, and later {d} replied {z}",
		"does the controller's state machine have a session table, which also stores errors, "
		"and is it in the snapshots?", .kind = FINDING_SAFETY,
		.lesson_rule = RULE_ONE_EFFECT };
	struct admin_op again = *done;
	again.first = again.reply = NULL;
	again.deadline_ns = storm_now(p) + KV_GIVE_UP_MS * NS_PER_MS;
	play_note(p, "the operator retries its last change, with the same session and seq");
	finish(p, &again);
	const struct op *a = done->reply, *b = again.reply;
	if (json_get_int(play_answer(p, b), "number", -1) != done->number)
		FAIL_AS(p, &differs, .at = { a->call_seq, a->return_seq, b->call_seq, b->return_seq },
			.text = { play_quote(p, done->body), play_quote(p, a->answer), play_quote(p, b->answer) },
			.lesson_rule = config_rule(p, RULE_ONE_EFFECT, a, b), .subject = SUBJECT("request", a->f, a->call_seq),
			.claims = { config_claim(p, a, false), config_claim(p, b, true) });
}

void admin_audit(struct play *p, bool again)
{
	const struct shard_world *w = shard_world(p);
	for (int64_t number = admin_query(p, LATEST)->number - 1; number >= 0; number--)
		if (again || (number > 0 && !w->config[number].reply))
			admin_query(p, number);
	configs_judge(p, true);
}

/* --- a workload --- */

/* The first group from `start` on whose bit is set, or `start` if there is none. */
static int group_from(const struct shard_world *w, unsigned groups, int start)
{
	for (int i = 0; i < w->groups - 1; i++) {
		int group = 1 + (start - 1 + i) % (w->groups - 1);
		if (groups >> group & 1)
			return group;
	}
	return start;
}

/* Mostly a change that the latest known configuration allows. The number of draws is fixed, for shrinking. */
static struct admin_op draw(struct play *p, struct rng *rng)
{
	static const unsigned weights[] = { [ADMIN_MOVE] = 8, [ADMIN_JOIN] = 1, [ADMIN_LEAVE] = 1, [ADMIN_QUERY] = 1 };
	const struct shard_world *w = shard_world(p);
	unsigned joined = w->config[w->latest].groups;
	struct admin_op o = { .kind = (enum admin_kind)swarm_operation(p, rng, weights, ARRAY_LEN(weights)),
		.asked = LATEST };
	o.shard = (int)rng_below(rng, (uint64_t)w->shuffled_shards);
	int start = (int)rng_between(rng, 1, w->groups - 1);
	if (!(joined & (joined - 1)))
		o.kind = ADMIN_JOIN;
	unsigned others = joined & ~(1u << owner_now(w, o.shard));
	o.group = group_from(w, o.kind == ADMIN_JOIN ? ~joined : o.kind == ADMIN_MOVE ? others : joined, start);
	return o;
}

/* An operation of the workload is a change, followed by a query for the configuration that it created. */
static void shuffle_next(struct play *p, struct op *request, struct rng *rng, struct buf *body, void *)
{
	struct admin_op *o = request->before ? request->before->data : NULL;
	if (!o) {
		struct admin_op plan = draw(p, rng);
		if (request->status == OP_SKIPPED)
			return;
		o = begin(p, plan, request->client);
	} else if (o->reply) {
		o = begin(p, (struct admin_op){ .kind = ADMIN_QUERY, .asked = o->number }, request->client);
	}
	request->data = o;
	request->node = o->next;
	buf_slice(body, o->body);
}

static int64_t shuffle_again(struct play *p, struct op *request, void *)
{
	struct admin_op *o = request->data;
	int64_t pause_ms = take(p, o, request);
	if (pause_ms >= 0)
		return pause_ms;
	configs_take(p, o);
	return o->kind != ADMIN_QUERY && o->number >= 0 ? 0 : -1;
}

void admin_shuffle(struct play *p, int clients, double rate, int64_t ms, int shards)
{
	struct shard_world *w = shard_world(p);
	w->shuffle_end_ns = storm_now(p) + ms * NS_PER_MS;
	w->shuffled_shards = shards;
	play_workload_start(p, &(struct workload){ .clients = clients, .first_client = FIRST_CLIENT, .rate = rate,
		.duration_ms = ms, .count = SHUFFLE_MOST, .timeout_ms = TRY_MS, .next = shuffle_next, .again = shuffle_again });
}
