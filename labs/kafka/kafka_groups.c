/* kafka_groups.c - the clients and the rules of consumer groups. In these operations, `key` is the group, and `value`
 * is the member (consume) or the generation (commit_group). A commit's `result` says how far its generation is ahead
 * of the one that the consumer was given. */
#include <stdckdint.h>

#include "buf_take.h"
#include "kafka.h"
#include "phase.h"
#include "query.h"
#include "swarm.h"
#include "validation.h"

enum { GROUPS = 2, KEYS_MAX = 64, ROUND_MS = 200, BUSY_ROUND_MS = 5, SLOW_COMMIT_MS = 300, SESSION_MS = 1000 };

static bool is_consume(const struct op *op) { return op->status == OP_OK && op_is(op, "consume"); }
static bool is_commit(const struct op *op) { return op_counts(op) && op_is(op, "commit_group"); }

struct membership {
	int64_t generation;
	uint64_t keys; /* a bit for each assigned key */
};

/* What a reply to `consume` says. It is read once, and kept in op->data. */
static const struct membership *membership(struct play *p, const struct op *consume)
{
	if (consume->data)
		return consume->data;
	const json_t *reply = play_answer(p, consume);
	struct membership *m = ((struct op *)(uintptr_t)consume)->data = arena_zero(play_arena(p), sizeof *m);
	m->generation = json_get_int(reply, "generation", 0);
	for (int key = 0; key < kafka_options(p)->keys; key++)
		m->keys |= json_get(json_get(reply, "msgs"), play_text(p, "%d", key)) ? UINT64_C(1) << key : 0;
	return m;
}

static int64_t generation_of(struct play *p, const struct op *consume) { return membership(p, consume)->generation; }
static uint64_t assigned(struct play *p, const struct op *consume) { return membership(p, consume)->keys; }

static struct finding_subject group_of(struct play *p, const struct op *op)
{
	return (struct finding_subject)SUBJECT("group", play_text(p, "g%lld", (long long)op->key), 0);
}

static const char *say_generation(struct play *p, const char *verb, int64_t generation)
{
	return play_text(p, "%s generation %lld", verb, (long long)generation);
}

/* "n2 gave generation 3 at 0.120 s" */
static const char *say_reply(struct play *p, const struct op *op, const char *verb, int64_t generation)
{
	return play_text(p, "%s %s at %s", play_node_name(p, op->node), say_generation(p, verb, generation),
		say_time(p, op->return_ns));
}

/* --- requests --- */

static void print_consume(struct play *p, struct buf *body, int64_t group, int64_t member)
{
	buf_printf(body, "{\"type\":\"consume\",\"group\":\"g%lld\",\"member\":\"m%lld\",\"keys\":[", (long long)group,
		(long long)member);
	for (int key = 0; key < kafka_options(p)->keys; key++)
		buf_printf(body, "%s\"%d\"", key ? "," : "", key);
	buf_str(body, "]}");
}

static void print_commit(struct play *p, struct buf *body, const struct op *consume, int64_t generation)
{
	buf_printf(body, "{\"type\":\"commit_group\",\"group\":\"g%lld\",\"generation\":%lld,\"offsets\":",
		(long long)consume->key, (long long)generation);
	kafka_print_last_offsets(body, kafka_messages(p, consume));
	buf_char(body, '}');
}

/* op->result: how long the consumer processes the messages before it commits; -1: it crashes first. */
void group_next(struct play *p, struct op *op, struct rng *rng, struct buf *body)
{
	static const int64_t processing_ms[] = { -1, 0, 0, SLOW_COMMIT_MS };
	if (op->before) {
		op->key = op->before->key;
		op->value = generation_of(p, op->before);
		print_commit(p, body, op->before, op->value);
		return;
	}
	op->key = rng_below(rng, 4) == 0 ? GROUPS - 1 : 0;
	op->value = op->client;
	op->result = processing_ms[rng_below(rng, ARRAY_LEN(processing_ms))];
	print_consume(p, body, op->key, op->value);
}

int64_t group_again(struct play *p, const struct op *op)
{
	return is_consume(op) && kafka_messages(p, op).n ? op->result : -1;
}

/* Sends the body to a running broker, and frees it. */
static struct op *begin_request(struct play *p, struct buf *body, int64_t group, int64_t value)
{
	int node = (int)rng_below(play_rng(p), (uint64_t)play_nodes(p));
	for (int i = 0; i < play_nodes(p) && !play_is_up(p, node); i++)
		node = (node + 1) % play_nodes(p);
	struct slice text = buf_take(play_arena(p), body);
	struct op *op = play_send_body(p, -1, node, text, KAFKA_ATTEMPT_MS);
	op->key = group;
	op->value = value;
	return op;
}

/* The same, and it waits for the reply. */
static struct op *ask(struct play *p, struct buf *body, int64_t group, int64_t value)
{
	struct op *op = begin_request(p, body, group, value);
	play_wait(p, op);
	need_keys(p, op);
	return op;
}

static const struct op *commit(struct play *p, const struct op *consume)
{
	struct buf body = BUF_EMPTY;
	if (!is_consume(consume) || kafka_messages(p, consume).n == 0)
		return NULL;
	print_commit(p, &body, consume, generation_of(p, consume));
	return ask(p, &body, consume->key, generation_of(p, consume));
}

void group_commit(struct play *p, const struct op *consume)
{
	commit(p, consume);
}

void group_commit_ahead(struct play *p, const struct op *consume, int64_t generations)
{
	struct buf body = BUF_EMPTY;
	int64_t generation;
	if (!is_consume(consume) || ckd_add(&generation, generation_of(p, consume), generations))
		return;
	print_commit(p, &body, consume, generation);
	ask(p, &body, consume->key, generation)->result = generations;
}

void need_unknown_group_fenced(struct play *p)
{
	struct buf body = BUF_EMPTY;
	buf_str(&body, "{\"type\":\"commit_group\",\"group\":\"unknown\",\"generation\":9000001,\"offsets\":{\"0\":0}}");
	const struct op *op = ask(p, &body, -1, 0);
	if (op->status == OP_OK)
		FAIL_OPS(p, OPS(op), .rule = "fencing: only the current generation can commit", .kind = FINDING_SAFETY,
			.expected = "an error, because no member has ever joined this group", .seen = say_answer(p, op),
			.hint = "what does commit_group do if it does not find the group?",
			.lesson_rule = RULE_FENCING, .subject = SUBJECT("group", "unknown", op->call_seq),
			.claims = { CLAIM_WRONG(op->return_seq, "accepted its commit") });
}

const struct op *group_consume(struct play *p, int group, int member)
{
	struct buf body = BUF_EMPTY;
	print_consume(p, &body, group, member);
	return ask(p, &body, group, member);
}

/* --- safety --- */

static void check_consumes(struct play *p, const struct op *a, const struct op *b)
{
	int64_t first = generation_of(p, a), second = generation_of(p, b);
	if (a->return_seq < b->call_seq && second < first)
		FAIL_OPS(p, OPS(a, b), .rule = "a group's generation never decreases", .kind = FINDING_SAFETY,
			.expected = play_text(p, "generation %lld or later", (long long)first),
			.seen = say_reply(p, b, "gave", second),
			.hint = "where does this broker get the group's state from? Is the group's state replicated like the "
				"messages, and kept when its last member leaves? Do all brokers apply the same entries, each once?",
			.lesson_rule = RULE_GENERATIONS, .subject = group_of(p, a),
			.claims = { CLAIM(a->return_seq, say_generation(p, "gave", first)),
				CLAIM_WRONG(b->return_seq, say_generation(p, "gave", second)) });
	uint64_t shared = first == second && a->value != b->value ? assigned(p, a) & assigned(p, b) : 0;
	if (shared)
		FAIL_OPS(p, OPS(a, b), .rule = "exclusive assignment", .kind = FINDING_SAFETY,
			.expected = "one member for each key in each generation",
			.seen = play_text(p, "in generation %lld of g%lld, key %d was assigned to both m%lld and m%lld",
				(long long)first, (long long)a->key, __builtin_ctzll(shared), (long long)a->value, (long long)b->value),
			.hint = "does the generation increase whenever a member joins or leaves? Within one, does each member keep "
				"its own place in the group?",
			.lesson_rule = RULE_EXCLUSIVE_ASSIGNMENT,
			.subject = SUBJECT("key", play_text(p, "%d", __builtin_ctzll(shared)), 0),
			.claims = { CLAIM(a->return_seq, play_text(p, "assigned it to m%lld", (long long)a->value)),
				CLAIM_WRONG(b->return_seq, play_text(p, "assigned it to m%lld", (long long)b->value)) });
}

static void check_fencing(struct play *p, const struct op *commit, const struct op *consume)
{
	int64_t generation = generation_of(p, consume);
	if (commit->status == OP_OK && consume->return_seq < commit->call_seq && generation > commit->value)
		FAIL_OPS(p, OPS(consume, commit), .rule = "fencing: a stale generation cannot commit", .kind = FINDING_SAFETY,
			.expected = play_text(p, "error 22 for generation %lld, because %lld had begun", (long long)commit->value,
				(long long)generation), .seen = say_reply(p, commit, "accepted a commit of", commit->value),
			.hint = "does commit_group compare the request's generation with the group's?",
			.lesson_rule = RULE_FENCING, .subject = group_of(p, consume),
			.claims = { CLAIM(consume->return_seq, say_generation(p, "gave", generation)),
				CLAIM_WRONG(commit->return_seq, say_generation(p, "accepted", commit->value)) });
	if (commit->status == OP_OK && commit->return_seq < consume->call_seq && generation < commit->value)
		FAIL_OPS(p, OPS(commit, consume), .rule = "fencing: only the current generation can commit",
			.kind = FINDING_SAFETY,
			.expected = play_text(p, "error 22 for generation %lld, because the group was still in generation %lld "
				"afterwards", (long long)commit->value, (long long)generation),
			.seen = say_reply(p, commit, "accepted a commit of", commit->value),
			.hint = "does commit_group refuse every other generation, or only lower ones?",
			.lesson_rule = RULE_FENCING, .subject = group_of(p, consume),
			.claims = { CLAIM(consume->return_seq, say_generation(p, "gave", generation)),
				CLAIM_WRONG(commit->return_seq, say_generation(p, "accepted", commit->value)) });
	if (commit->status == OP_FAILED && commit->code == ERROR_PRECONDITION && commit->return_seq < consume->call_seq &&
		generation <= commit->value && !commit->result)
		FAIL_OPS(p, OPS(commit, consume), .rule = "the current generation can commit", .kind = FINDING_OTHER,
			.expected = play_text(p, "commit_group_ok, because generation %lld was still current afterwards",
				(long long)commit->value), .seen = say_reply(p, commit, "refused a commit of", commit->value),
			.hint = "did the broker that refused know the group's current generation?",
			.lesson_rule = RULE_FENCING, .subject = group_of(p, consume),
			.claims = { CLAIM(consume->return_seq, say_generation(p, "gave", generation)),
				CLAIM_WRONG(commit->return_seq, say_generation(p, "refused", commit->value)) });
}

/* A key's highest offset that was certainly committed before a `consume`, and possibly before its end. */
struct committed {
	int64_t certainly, possibly;
	const struct op *by;
};

static struct committed committed_before(struct play *p, const struct op *consume, int64_t key)
{
	const struct history *h = play_history(p);
	struct committed c = { KAFKA_NONE, KAFKA_NONE, NULL };
	for (size_t i = 0; i < history_count(h) && history_at(h, i)->call_seq < consume->return_seq; i++) {
		const struct op *op = history_at(h, i);
		if (!is_commit(op) || op->key != consume->key || op->status == OP_FAILED)
			continue;
		const struct kafka_entries *offsets = op->data;
		for (const struct kafka_entry *e = offsets->at; e < offsets->at + offsets->n; e++) {
			if (e->key == key && e->offset > c.possibly)
				c.possibly = e->offset;
			if (e->key == key && e->offset > c.certainly && op->status == OP_OK && op->return_seq < consume->call_seq)
				c = (struct committed){ e->offset, c.possibly, op };
		}
	}
	return c;
}

/* The group's last acknowledged commit after `highest` that had a lower offset for the key; or NULL. */
static const struct op *lower_commit(struct play *p, const struct op *consume, int64_t key, struct committed highest)
{
	const struct op *last = NULL;
	FOR_OPS(op, p, "commit_group") {
		const struct kafka_entries *offsets = op->data;
		if (op->status != OP_OK || op->key != consume->key || op->return_seq < highest.by->return_seq ||
			op->call_seq > consume->return_seq)
			continue;
		for (size_t i = 0; i < offsets->n; i++)
			if (offsets->at[i].key == key && offsets->at[i].offset < highest.certainly)
				last = op;
	}
	return last;
}

static const char *why_redelivered(struct play *p, const struct op *consume, struct kafka_entry first,
	struct committed highest)
{
	const struct op *lower = lower_commit(p, consume, first.key, highest);
	if (lower)
		return hint_diagnosis(p, lower->return_seq, 0, "a lower offset was committed later. Does the group keep the "
			"higher of the two?");
	if (first.offset == highest.certainly)
		return "a committed offset is that of the last processed message. Does consume start after it?";
	return "what became of this commit at the broker that answered? Does the group keep its offsets, even without "
		"members" IF_CRASH(", and through a crash") "? Does every broker that answers know of each acknowledged "
		"commit?";
}

static void check_start(struct play *p, const struct op *consume, struct kafka_entry first, const struct kafka_op *ops,
	size_t n)
{
	struct committed c = committed_before(p, consume, first.key);
	const char *seen = play_text(p, "%s gave m%lld of g%lld messages from offset %lld of key %lld at %s",
		play_node_name(p, consume->node), (long long)consume->value, (long long)consume->key, (long long)first.offset,
		(long long)first.key, say_time(p, consume->return_ns));
	if (c.by && first.offset <= c.certainly)
		FAIL_OPS(p, OPS(c.by, consume), .rule = "committed messages are not delivered again", .kind = FINDING_SAFETY,
			.expected = play_text(p, "a start after the committed offset %lld", (long long)c.certainly), .seen = seen,
			.hint = why_redelivered(p, consume, first, c),
			.lesson_rule = RULE_AT_LEAST_ONCE,
			.subject = SUBJECT("key", play_text(p, "%lld", (long long)first.key), 0),
			.claims = { CLAIM(c.by->return_seq, play_text(p, "committed offset %lld", (long long)c.certainly)),
				CLAIM_WRONG(consume->return_seq, play_text(p, "delivered offset %lld", (long long)first.offset)) });
	for (const struct kafka_op *op = ops; op < ops + n; op++) {
		const struct kafka_entry *e = op->f == KAFKA_SEND && op->got.n ? op->got.at : NULL;
		if (e && e->key == first.key && e->offset > c.possibly && e->offset < first.offset)
			FAIL_OPS(p, OPS(history_at(play_history(p), op->index), consume), .kind = FINDING_SAFETY,
				.rule = "at-least-once processing", .seen = seen,
				.expected = play_text(p, "offset %lld, which no member of this group has committed",
					(long long)e->offset),
				.hint = "what has moved the group's position? Only a successful commit_group of this same group may: "
					"not a consume, a refused commit, a commit_offsets or another group",
				.lesson_rule = RULE_AT_LEAST_ONCE,
				.subject = SUBJECT("message", play_text(p, "%lld", (long long)e->value), op->call),
				.claims = { CLAIM(op->ret, play_text(p, "put it at offset %lld", (long long)e->offset)),
					CLAIM_LACKS(consume->return_seq, play_text(p, "began at offset %lld", (long long)first.offset)) });
	}
}

void need_group_rules(struct play *p)
{
	const struct history *h = play_history(p);
	struct kafka_op *ops;
	size_t n = kafka_history(p, &ops), consumes = 0;
	const struct op **consume = arena_alloc(play_arena(p), (history_count(h) + 1) * sizeof *consume);
	FOR_OPS(op, p, NULL)
		if (is_consume(op))
			consume[consumes++] = op;
	for (size_t i = 0; i < history_count(h); i++) {
		struct op *op = history_at(h, i);
		if (is_commit(op) && !op->data) {
			struct kafka_entries *offsets = op->data = arena_alloc(play_arena(p), sizeof *offsets);
			*offsets = kafka_offsets(p, json_get(play_json(p, op->request), "offsets"));
		}
		for (size_t k = 0; k < consumes; k++)
			if (consume[k]->key == op->key && is_commit(op))
				check_fencing(p, op, consume[k]);
			else if (consume[k]->key == op->key && is_consume(op))
				check_consumes(p, op, consume[k]);
	}
	for (size_t k = 0; k < consumes; k++) {
		struct kafka_entries got = kafka_messages(p, consume[k]);
		for (size_t i = 0; i < got.n; i++)
			if (i == 0 || got.at[i].key != got.at[i - 1].key)
				check_start(p, consume[k], got.at[i], ops, n);
	}
}

void need_no_partial_commit(struct play *p, int group)
{
	const struct op *before = group_consume(p, group, 1);
	if (!is_consume(before) || kafka_messages(p, before).n == 0) {
		play_skip(p, NULL, "a new member's first consume returned no message");
		return;
	}
	struct kafka_entry first = kafka_messages(p, before).at[0];
	const char *request = play_text(p, "{\"type\":\"commit_group\",\"group\":\"g%d\",\"generation\":%lld,"
		"\"offsets\":{\"%lld\":%lld,\"other\":\"one\"}}", group, (long long)generation_of(p, before),
		(long long)first.key, (long long)first.offset);
	need_rejected(p, before->node, (const char *const[]){ request, NULL });
	const struct op *rejected = history_at(play_history(p), history_count(play_history(p)) - 1);
	const struct op *after = group_consume(p, group, 1);
	if (!is_consume(after))
		return;
	struct kafka_entries got = kafka_messages(p, after);
	size_t i = 0;
	while (i < got.n && got.at[i].key != first.key)
		i++;
	if (i < got.n && got.at[i].offset > first.offset)
		FAIL_OPS(p, OPS(before, after), .rule = "input validation: a rejected request changes nothing",
			.kind = FINDING_SAFETY,
			.expected = play_text(p, "key %lld starts at offset %lld again, because the only commit_group "
				"of g%d got error 12", (long long)first.key, (long long)first.offset, group),
			.seen = say_answer(p, after),
			.hint = "what has moved the group's position? Does commit_group check all offsets before it stores the "
				"first? Does consume itself move the group's position?",
			.lesson_rule = RULE_VALIDATION, .subject = SUBJECT("key", play_text(p, "%lld", (long long)first.key), 0),
			.claims = { CLAIM(before->return_seq, play_text(p, "began at offset %lld", (long long)first.offset)),
				CLAIM(rejected->return_seq, "rejected the commit"),
				CLAIM_WRONG(after->return_seq, play_text(p, "began at offset %lld", (long long)got.at[i].offset)) });
}

void need_lower_commit_ignored(struct play *p, int group)
{
	const struct op *consume = group_consume(p, group, 1);
	struct kafka_entries got = kafka_messages(p, consume);
	size_t i = 0;
	while (i + 1 < got.n && got.at[i].key != got.at[i + 1].key)
		i++;
	if (i + 1 >= got.n) {
		play_skip(p, NULL, "a new member's first consume returned at most one message per key");
		return;
	}
	struct buf body = BUF_EMPTY;
	commit(p, consume);
	buf_printf(&body, "{\"type\":\"commit_group\",\"group\":\"g%d\",\"generation\":%lld,\"offsets\":{\"%lld\":%lld}}",
		group, (long long)generation_of(p, consume), (long long)got.at[i].key, (long long)got.at[i].offset);
	ask(p, &body, group, generation_of(p, consume));
	group_consume(p, group, 1);
	need_group_rules(p);
}

/* --- liveness --- */

/* The session cannot have ended if the reply came within 1 s of the member's previous request. */
static bool is_in_time(const struct op *previous, const struct op *op)
{
	return is_consume(previous) && is_consume(op) && op->return_ns - previous->call_ns < SESSION_MS * NS_PER_MS;
}

void need_stable_group(struct play *p, int group)
{
	enum { ROUNDS = 3, PAUSE_MS = 700, LAST_REPLY_MS = 980 };
	const struct op *last[] = { group_consume(p, group, 1), group_consume(p, group, 2) };
	for (int round = 0; round < ROUNDS && play_supports(p, EXACT_TIME, NULL); round++) {
		const struct op *before[] = { last[0], last[1] };
		/* The last round comes as late as the brokers' latency allows. */
		int64_t busy_ns = play_now(p) - before[0]->call_ns + before[1]->call_ns - before[0]->call_ns;
		int64_t longest_ms = LAST_REPLY_MS - busy_ns / NS_PER_MS;
		play_for(p, round == ROUNDS - 1 && longest_ms > PAUSE_MS ? longest_ms : PAUSE_MS);
		for (int i = 0; i < 2; i++)
			last[i] = group_consume(p, group, 1 + i);
		if (is_in_time(before[0], last[0]) && is_in_time(before[1], last[1]) && is_in_time(last[0], last[1]) &&
			assigned(p, before[1]) && generation_of(p, last[1]) != generation_of(p, before[1]))
			FAIL_OPS(p, OPS(before[1], last[1]), .rule = "a member stays for 1 s after each consume",
				.expected = play_text(p, "generation %lld, because both members called again within 1 s",
					(long long)generation_of(p, before[1])), .kind = FINDING_OTHER,
				.seen = say_reply(p, last[1], "gave", generation_of(p, last[1])),
				.hint = "what changed the group's generation? Does every consume renew the member's session, for a "
					"whole second? Does the generation change only with the members?",
				.lesson_rule = RULE_REBALANCING, .subject = group_of(p, last[1]),
				.claims = { CLAIM(before[1]->return_seq, say_generation(p, "gave", generation_of(p, before[1]))),
					CLAIM_WRONG(last[1]->return_seq, say_generation(p, "gave", generation_of(p, last[1]))) });
	}
}

/* All members call at the same time, so that no session ends during a round. Returns the reply of a member that is not
 * in a balanced group with the others, or NULL. */
static const struct op *find_unsettled(struct play *p, int group, int members)
{
	struct op **ops = arena_alloc(play_arena(p), (size_t)members * sizeof(struct op *));
	uint64_t covered = 0;
	for (int i = 0; i < members; i++) {
		struct buf body = BUF_EMPTY;
		print_consume(p, &body, group, 1 + i);
		ops[i] = begin_request(p, &body, group, 1 + i);
	}
	for (int i = 0; i < members; i++) {
		play_wait(p, ops[i]);
		need_keys(p, ops[i]);
	}
	for (int i = 0; i < members; i++) {
		if (!is_consume(ops[i]) || generation_of(p, ops[i]) != generation_of(p, ops[0]) ||
			__builtin_popcountll(assigned(p, ops[i])) > 1)
			return ops[i];
		covered |= assigned(p, ops[i]);
	}
	return __builtin_popcountll(covered) < kafka_options(p)->keys ? ops[0] : NULL;
}

void need_large_group(struct play *p, int group)
{
	enum { MEMBERS = 34 };
	int64_t deadline_ns = play_now(p) + KAFKA_RECOVERY_MS * NS_PER_MS;
	for (;; play_for(p, ROUND_MS)) {
		int64_t began_ns = play_now(p);
		const struct op *op = find_unsettled(p, group, MEMBERS);
		bool sessions_may_end = 2 * (play_now(p) - began_ns) + ROUND_MS * NS_PER_MS >= SESSION_MS * NS_PER_MS;
		if (op && sessions_may_end)
			play_skip(p, NULL, "the brokers reply too slowly to keep that many sessions alive");
		if (!op || sessions_may_end)
			return;
		if (play_now(p) <= deadline_ns)
			continue;
		need_group_rules(p);
		FAIL_OPS(p, OPS(op), .rule = "a group divides its keys among its members", .kind = FINDING_LIVENESS,
			.expected = play_text(p, "within 5 s, the %d members of g%d are in one generation, and each key has a "
				"member of its own", MEMBERS, group),
				.seen = play_text(p, "they are not; for example, %s", say_answer(p, op)),
			.hint = "can a group have any number of members, even more than keys? Are their names compared whole?",
			.lesson_rule = RULE_REBALANCING,
			.subject = group_of(p, op),
			.claims = { CLAIM_WRONG(op->return_seq ? op->return_seq : op->call_seq,
				"has not finished the rebalance") });
	}
}

struct round {
	const char *problem, *hint; /* NULL: the group is stable, balanced and has nothing left to read */
	const struct op *op;
	const char *says;           /* the claim about its reply */
	bool committed;
	const struct op *unread;    /* the send of a message that the group does not receive; or NULL */
};

static void note_problem(struct round *r, const struct op *op, const char *says, const char *problem, const char *hint)
{
	if (!r->problem)
		*r = (struct round){ problem, hint, op, says, r->committed, NULL };
}

/* An acknowledged message in one of these keys that lies beyond everything the group may have committed, or NULL. */
static const struct kafka_op *find_unread(struct play *p, const struct op *consume, uint64_t keys)
{
	struct kafka_op *ops;
	int64_t committed[KEYS_MAX];
	need_group_rules(p);
	for (int key = 0; key < kafka_options(p)->keys; key++)
		committed[key] = committed_before(p, consume, key).possibly;
	for (size_t n = kafka_history(p, &ops); n-- > 0;) {
		const struct kafka_entry *e = ops[n].f == KAFKA_SEND && ops[n].got.n ? ops[n].got.at : NULL;
		if (e && (keys >> e->key & 1) && e->offset > committed[e->key])
			return &ops[n];
	}
	return NULL;
}

static struct round play_round(struct play *p, int group, int first_member, int members)
{
	static const char sessions[] = "are silent members removed after 1 s, and the keys divided among all the others?";
	const int keys = kafka_options(p)->keys;
	const struct op *first = NULL, *op = NULL;
	struct round r = { 0 };
	uint64_t covered = 0;
	assert(members > 0);
	for (int i = 0; i < members; i++) {
		op = group_consume(p, group, first_member + i);
		const struct op *committed = commit(p, op);
		r.committed |= committed && committed->status == OP_OK;
		if (!is_consume(op)) {
			note_problem(&r, op, "did not serve consume", say_answer(p, op),
				"does every broker handle consume, or pass it on to the leader?");
			return r;
		}
		first = first ? first : op;
		int share = __builtin_popcountll(assigned(p, op));
		covered |= assigned(p, op);
		if (generation_of(p, op) != generation_of(p, first))
			note_problem(&r, op, "changed the generation",
				play_text(p, "consecutive replies have the generations %lld and %lld",
				(long long)generation_of(p, first), (long long)generation_of(p, op)),
				"does the generation change only when a member joins or leaves?");
		else if (share < keys / members || share > (keys + members - 1) / members)
			note_problem(&r, op, "gave an uneven share", play_text(p, "m%d has %d of %d keys", first_member + i, share,
				keys), sessions);
		else if (committed)
			note_problem(&r, committed, "was still delivering messages", say_answer(p, committed),
				"does commit_group store the offsets?");
	}
	if (__builtin_popcountll(covered) < keys)
		note_problem(&r, op, "left a key unassigned", play_text(p, "no live member has key %d",
			__builtin_ctzll(~covered)), sessions);
	const struct kafka_op *unread = r.problem ? NULL : find_unread(p, op, covered);
	if (!unread)
		return r;
	const struct kafka_entry *e = unread->got.at;
	note_problem(&r, op, "did not deliver it",
		play_text(p, "consume returns nothing, but the group has not committed %lld, at offset %lld "
		"of key %lld", (long long)e->value, (long long)e->offset, (long long)e->key), "what moved the group past this "
			"message? Is an offset committed before the message is processed? Only commit_group may move the group's "
			"position");
	r.unread = history_at(play_history(p), unread->index);
	return r;
}

/* A message that polls do not return either is not the group's fault. The polls need every broker. */
static void need_pollable(struct play *p)
{
	for (int node = 0; node < play_nodes(p); node++)
		if (!play_is_up(p, node))
			return;
	kafka_judge(p);
}

void need_group_drained(struct play *p, int group, int first_member, int members)
{
	const int64_t limit_ns = (KAFKA_RECOVERY_MS + swarm_recovery_ms(p)) * NS_PER_MS;
	int64_t deadline_ns = play_now(p) + limit_ns;
	size_t useful = history_count(play_history(p)); /* each useful round commits a message, so there are no more */
	for (;;) {
		struct round r = play_round(p, group, first_member, members);
		if (!r.problem)
			return;
		if (r.committed && useful > 0) {
			useful--;
			deadline_ns = play_now(p) + limit_ns;
		}
		if (play_now(p) > deadline_ns) {
			need_group_rules(p);
			if (r.unread)
				need_pollable(p);
			FAIL_OPS(p, OPS(r.unread ? r.unread : r.op, r.op), .rule = "a group processes every message",
				.kind = FINDING_LIVENESS,
				.expected = play_text(p, "within 5 s, the keys of g%d are shared evenly by its %d live member%s, "
					"and read to their ends", group, members, members == 1 ? "" : "s"),
				.seen = r.problem, .hint = r.hint,
				.lesson_rule = r.unread ? RULE_AT_LEAST_ONCE : RULE_REBALANCING, .subject = group_of(p, r.op),
				.claims = { CLAIM(r.unread ? r.unread->return_seq : 0, "acknowledged a message"),
					CLAIM_WRONG(r.op->return_seq ? r.op->return_seq : r.op->call_seq, r.says) });
		}
		play_for(p, r.committed ? BUSY_ROUND_MS : ROUND_MS);
	}
}
