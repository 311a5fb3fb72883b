/* kafka_verdict.c - reads a run's history for check_kafka.h, makes the final polls, and words the verdict. */
#include "base/array.h"
#include "base/buf_take.h"
#include "judge/lab/claims.h"
#include "judge/lab/live_check.h"
#include "judge/play/diagnosis/suspects.h"
#include "judge/play/faults/swarm.h"
#include "trace/canon.h"
#include "trace/field.h"
#include "trace/op_facts.h"
#include "kafka_clients.h"
#include "kafka_repeats.h"

enum {
	FINAL_MS = 10000, /* as in Maelstrom: how long the final polls wait for a missing message */
	FINAL_PAUSE_MS = 200,
	FINAL_RETRY_MS = 500, /* for the remaining logs, after that wait was in vain */
	FINAL_KEYS = 32   /* in one poll, so that the reply fits into a line */
};

/* --- reading requests and replies --- */

struct list {
	struct kafka_entry *at;
	size_t n, cap;
};

static void add(struct play *p, struct list *l, int64_t key, int64_t offset, int64_t value)
{
	ARENA_APPEND(play_arena(p), l->at, l->n, l->cap, (struct kafka_entry){ key, offset, value });
}

static struct kafka_entries entries(struct list l)
{
	return (struct kafka_entries){ l.at, l.n };
}

/* The keys and messages of a test are numbers, but typed ones may be any text. */
static bool read_key(struct play *p, const char *text, int64_t *key)
{
	if (!text || !play_is_live(p))
		return text && slice_int(slice_of(text), key);
	json_t *name = json_string(text);
	*key = live_number_of(p, name);
	json_decref(name);
	return true;
}

static int64_t message_of(struct play *p, const json_t *message)
{
	int64_t value;
	if (play_is_live(p))
		return live_value_of(p, message);
	return json_whole(message, &value) ? value : KAFKA_NONE;
}

struct kafka_entries kafka_offsets(struct play *p, const json_t *object)
{
	struct list l = { 0 };
	const char *name;
	json_t *value;
	int64_t key, offset;
	json_object_foreach((json_t *)(uintptr_t)object, name, value)
		if (read_key(p, name, &key) && json_whole(value, &offset))
			add(p, &l, key, offset, KAFKA_NONE);
	return entries(l);
}

static void add_message(struct play *p, const struct op *op, struct list *l, int64_t key, const json_t *pair)
{
	int64_t offset;
	if (json_array_size(pair) != 2 || !json_whole(json_array_get(pair, 0), &offset))
		FAIL_OPS(p, OPS(op), .rule = "a poll returns [offset, message] pairs", .kind = FINDING_OTHER,
			.expected = "a list such as [[0, 7], [1, 9]] for each key", .seen = say_answer(p, op),
			.hint = "is each message a list of two items, with its integer offset first?",
			.property = "reply format");
	add(p, l, key, offset, message_of(p, json_array_get(pair, 1)));
}

/* Keys that a poll did not ask for are ignored. */
struct kafka_entries kafka_messages(struct play *p, const struct op *op)
{
	struct list l = { 0 };
	struct slice asked = json_member(op->request, "offsets");
	const char *name;
	json_t *pairs, *logs = op->status == OP_OK ? json_get(play_answer(p, op), "msgs") : NULL;
	int64_t key;
	json_object_foreach(logs, name, pairs) {
		if (!read_key(p, name, &key) || (asked.s && !json_member(asked, name).s))
			continue;
		for (size_t i = 0; i < json_array_size(pairs); i++)
			add_message(p, op, &l, key, json_array_get(pairs, i));
	}
	return entries(l);
}

static bool read_send(struct play *p, const struct op *op, const json_t *request, struct kafka_op *out)
{
	struct kafka_entry *e = arena_zero(play_arena(p), sizeof *e);
	e->value = message_of(p, json_get(request, "msg"));
	if (!read_key(p, json_get_string(request, "key", NULL), &e->key) || e->value == KAFKA_NONE)
		return false;
	out->f = KAFKA_SEND;
	out->asked = (struct kafka_entries){ e, 1 };
	if (op->status == OP_OK) {
		e->offset = json_get_int(play_answer(p, op), "offset", 0);
		out->got = out->asked;
	}
	return true;
}

static void read_list(struct play *p, const struct op *op, const json_t *keys, struct kafka_op *out)
{
	struct list l = { 0 };
	int64_t key;
	for (size_t i = 0; i < json_array_size(keys); i++)
		if (read_key(p, json_string_value(json_array_get(keys, i)), &key))
			add(p, &l, key, KAFKA_NONE, KAFKA_NONE);
	out->f = KAFKA_LIST;
	out->asked = entries(l);
	if (op->status == OP_OK)
		out->got = kafka_offsets(p, json_get(play_answer(p, op), "offsets"));
}

static bool read_op(struct play *p, const struct op *op, struct kafka_op *out)
{
	const json_t *request = play_json(p, op->request);
	if (strcmp(op->f, "send") == 0)
		return read_send(p, op, request, out);
	if (strcmp(op->f, "list_committed_offsets") == 0) {
		read_list(p, op, json_get(request, "keys"), out);
		return true;
	}
	out->f = strcmp(op->f, "commit_offsets") == 0 ? KAFKA_COMMIT : KAFKA_POLL;
	out->asked = kafka_offsets(p, json_get(request, "offsets"));
	if (out->f == KAFKA_POLL)
		out->got = kafka_messages(p, op);
	return out->f == KAFKA_COMMIT || out->got.n;
}

size_t kafka_history(struct play *p, struct kafka_op **ops)
{
	const struct history *h = play_history(p);
	size_t n = 0;
	*ops = arena_alloc(play_arena(p), (history_count(h) + 1) * sizeof **ops);
	for (size_t i = 0; i < history_count(h); i++) {
		const struct op *op = history_at(h, i);
		(*ops)[n] = (struct kafka_op){ .process = op->extra ? op->extra : KAFKA_NONE, .call = op->call_seq,
			.ret = op->return_seq, .index = i,
			.outcome = op->status == OP_OK ? OUTCOME_OK : op->status == OP_FAILED ? OUTCOME_FAIL : OUTCOME_INFO };
		n += op_counts(op) && op != kafka_options(p)->unchecked && read_op(p, op, &(*ops)[n]);
	}
	if (play_is_live(p))
		kafka_separate_repeats(p, *ops, n);
	return n;
}

/* --- verdicts --- */

static const struct {
	const char *rule, *expected, *hint;
} verdicts[KAFKA_ANOMALIES] = {
	[KAFKA_PHANTOM] = { "no phantom messages", "a poll returns only messages that were sent to that key",
		"is each message stored unchanged, under its own key, and returned as [offset, message]?" },
	[KAFKA_ABORTED_READ] = { "no aborted reads", "a send that fails with a definite error is never polled",
		"can the message still be appended after this error? If so, reply with error 0 or 13, or not at all" },
	[KAFKA_INCONSISTENT_OFFSETS] = { "consistent offsets", "one message at each offset of a key",
		"which node assigned this offset each time? Can two nodes assign offsets in the same key?" },
	[KAFKA_DUPLICATE] = { "no duplicates", "one offset for each message",
		"was the message appended twice, or do send and poll number the offsets differently?" },
	[KAFKA_NONMONOTONIC_SEND] = { "monotonic offsets", "a later send gets a higher offset",
		"where does the next offset come from, and can that counter be stale?" },
	[KAFKA_NONMONOTONIC_POLL] = { "monotonic polls", "increasing offsets, starting at the requested one",
		"does poll start at the offset in the request, and return its messages in order?" },
	[KAFKA_POLL_SKIP] = { "polls skip no message", "consecutive messages, starting at the requested offset",
		"can a message become visible before an earlier one?" },
	[KAFKA_LOST_WRITE] = { "no lost writes", "polls return every acknowledged message",
		"can a later message take its place, or a poll pass over it?"
		IF_CRASH(" Was the message stored before it was acknowledged?") },
	[KAFKA_PHANTOM_COMMIT] = { "committed offsets come from commits", "an offset that a client committed, or none",
		"does only commit_offsets change a committed offset? Leave out a key that has none" },
	[KAFKA_LOST_COMMIT] = { "committed offsets never decrease", "the highest committed offset",
		"what did the node that answered do with that commit? Can a lower commit overwrite a higher one? Does the node "
		"that answered know of every acknowledged commit?" },
	[KAFKA_UNSEEN] = { "no lost writes", "the final polls return every acknowledged message",
		"where was the message stored when it was acknowledged, and how does a poll find it?" },
};

static const char *show(const void *play, int64_t value)
{
	return value == KAFKA_NONE ? "a value that is not an integer" : live_say((struct play *)(uintptr_t)play, value);
}

static const char *say_op(struct play *p, const struct op *op)
{
	return play_text(p, "%s on %s at %s", op->f, play_node_name(p, op->node),
		say_time(p, op->return_seq ? op->return_ns : op->call_ns));
}

/* A send of the message that names its producer. */
static bool is_idempotent_send(struct play *p, const struct op *op, const struct kafka_entry *message)
{
	return op && field_value(op->request, "producer").s &&
		message_of(p, json_get(play_json(p, op->request), "msg")) == message->value;
}

/* The copy that a lab has left unchecked is a delayed one. */
static const char *property_of_duplicate(struct play *p, const struct kafka_report *r)
{
	const char *property = "consistent offsets";
	size_t sends = 0;
	for (size_t i = 0; i < history_count(play_history(p)); i++)
		sends += is_idempotent_send(p, history_at(play_history(p), i), &r->entry);
	bool is_retry = r->op->f == KAFKA_SEND && r->other && r->other->f == KAFKA_SEND;
	if (sends > 1)
		property = !is_retry && is_idempotent_send(p, kafka_options(p)->unchecked, &r->entry) ? "delayed copies" :
			"idempotence";
	return property;
}

/* A node crashed after the acknowledgement of a message, and another message then had its offset. */
static bool is_replaced_after_crash(struct play *p, const struct kafka_report *r)
{
	return r->other && r->other->f == KAFKA_SEND && blamed_crash(p, ANY_LANE, r->other->ret, r->op->call);
}

/* The most specific property that the anomaly violates. */
static const char *property_of(struct play *p, const struct kafka_report *r)
{
	const char *property = "committed offsets";
	if (r->anomaly == KAFKA_PHANTOM || r->anomaly == KAFKA_ABORTED_READ)
		property = "validity";
	else if (r->anomaly == KAFKA_INCONSISTENT_OFFSETS)
		property = is_replaced_after_crash(p, r) ? "durability" : "consistent offsets";
	else if (r->anomaly == KAFKA_DUPLICATE)
		return property_of_duplicate(p, r);
	else if (r->anomaly == KAFKA_NONMONOTONIC_SEND && r->op->process != KAFKA_NONE && r->other &&
		r->op->process == r->other->process)
		property = "monotonic sends";
	else if (r->anomaly == KAFKA_NONMONOTONIC_SEND)
		property = "real-time order";
	else if (r->anomaly == KAFKA_NONMONOTONIC_POLL && !r->other)
		property = "exact polls";
	else if (r->anomaly == KAFKA_NONMONOTONIC_POLL || r->anomaly == KAFKA_POLL_SKIP)
		property = "ordered polls";
	else if (r->anomaly == KAFKA_LOST_WRITE || r->anomaly == KAFKA_UNSEEN)
		property = blamed_crash(p, ANY_LANE, r->op->ret, UINT64_MAX) ? "durability" : "no lost writes";
	return property;
}

/* What an operation says about one entry of a log. */
static const char *claim_of(struct play *p, const struct kafka_op *op, struct kafka_entry e)
{
	const char *message = e.value == KAFKA_NONE ? "a non-integer" : show(p, e.value);
	if (op->f == KAFKA_SEND)
		return op->outcome == OUTCOME_OK ? play_text(p, "put %s at offset %lld", message, (long long)e.offset) :
			play_text(p, "refused %s", message);
	if (op->f == KAFKA_POLL)
		return play_text(p, "has %s at offset %lld", message, (long long)e.offset);
	if (e.offset == KAFKA_NONE)
		return "listed no offset";
	return play_text(p, "%s offset %lld", op->f == KAFKA_COMMIT ? "committed" : "listed", (long long)e.offset);
}

static struct finding_subject subject_of(struct play *p, const struct kafka_report *r)
{
	if (r->anomaly == KAFKA_INCONSISTENT_OFFSETS)
		return (struct finding_subject)SUBJECT("offset", play_text(p, "%lld", (long long)r->entry.offset), 0);
	if (r->anomaly == KAFKA_DUPLICATE || r->anomaly == KAFKA_LOST_WRITE || r->anomaly == KAFKA_UNSEEN)
		return (struct finding_subject)SUBJECT("message", show(p, r->entry.value), 0);
	return (struct finding_subject)SUBJECT("key", subject_name(p, slice_of(show(p, r->entry.key))), 0);
}

/* For a missing message, `op` is its send, and `other` is the poll that passed it, if any. */
static void add_claims(struct play *p, const struct kafka_report *r, struct finding *f)
{
	uint64_t seq = op_last_seq(history_at(play_history(p), r->op->index));
	uint64_t other = r->other ? op_last_seq(history_at(play_history(p), r->other->index)) : 0;
	if (r->anomaly == KAFKA_UNSEEN) {
		finding_add_claim(f, (struct finding_claim)CLAIM_WRONG(seq, "acknowledged it"));
	} else if (r->anomaly == KAFKA_LOST_WRITE && other) {
		finding_add_claim(f, (struct finding_claim)CLAIM(seq, claim_of(p, r->op, r->entry)));
		finding_add_claim(f, (struct finding_claim)CLAIM_LACKS(other, "polled past it"));
	} else if (r->anomaly == KAFKA_POLL_SKIP) {
		finding_add_claim(f, (struct finding_claim)CLAIM(other, other ? claim_of(p, r->other, r->other_entry) : NULL));
		finding_add_claim(f, (struct finding_claim)CLAIM_WRONG(seq,
			play_text(p, "left out offset %lld", (long long)r->other_entry.offset)));
	} else {
		if (other)
			finding_add_claim(f, (struct finding_claim)CLAIM(other, claim_of(p, r->other, r->other_entry)));
		finding_add_claim(f, (struct finding_claim)CLAIM_WRONG(seq, claim_of(p, r->op, r->entry)));
	}
}

static bool starts_at(const struct kafka_op *poll, struct kafka_entry message)
{
	for (size_t i = 0; poll && i < poll->asked.n; i++)
		if (poll->asked.at[i].key == message.key && poll->asked.at[i].offset == message.offset)
			return true;
	return false;
}

/* Fewer messages were sent to the key than its offsets would number. */
static bool has_gaps(struct play *p, struct kafka_entry message, uint64_t until)
{
	struct kafka_op *ops;
	int64_t sends = 0;
	for (size_t n = kafka_history(p, &ops); n-- > 0;)
		sends += ops[n].f == KAFKA_SEND && ops[n].asked.at->key == message.key && ops[n].call < until;
	return sends <= message.offset;
}

/* `shown` had the skipped message. */
static const char *why_skipped(struct play *p, const struct kafka_report *r, const struct op *poll,
	const struct op *shown)
{
	if (!shown->return_seq || shown->return_seq > poll->call_seq)
		return verdicts[KAFKA_POLL_SKIP].hint;
	if (shown->node != poll->node)
		return play_text(p, "%s had that message before the poll began. Can the log that %s reads have a hole, and "
			"does its poll stop there?", play_node_name(p, shown->node), play_node_name(p, poll->node));
	if (has_gaps(p, r->entry, poll->return_seq))
		return "this node had the message before the poll began. The offsets of this key have gaps. Does poll search "
			"for the requested offset, or use it as an index into a list?";
	return "this node had the message before the poll began. Where does poll start, and can it leave a message out?";
}

static const char *hint_of(struct play *p, const struct kafka_report *r, const struct op *op, const struct op *other)
{
	bool is_skip = r->anomaly == KAFKA_POLL_SKIP;
	if ((is_skip && starts_at(r->op, r->other_entry)) ||
		(r->anomaly == KAFKA_LOST_WRITE && starts_at(r->other, r->entry)))
		return play_text(p, "the poll asked for exactly that offset. Does it include the requested offset itself? "
			"If so: %s", is_skip ? why_skipped(p, r, op, other) : verdicts[r->anomaly].hint);
	if (is_skip)
		return why_skipped(p, r, op, other);
	if (r->anomaly == KAFKA_INCONSISTENT_OFFSETS && play_nodes(p) == 1)
		return "does each send take a new offset, and do send and poll number the messages alike?";
	if (r->anomaly == KAFKA_LOST_COMMIT && r->entry.offset == KAFKA_NONE)
		return "does the node that answered know of every acknowledged commit?";
	if (r->anomaly == KAFKA_LOST_COMMIT && play_nodes(p) == 1)
		return "what did the node do with that commit? Can a lower commit overwrite a higher one?"
			IF_RESTART(" Is a commit saved before its reply?");
	return verdicts[r->anomaly].hint;
}

[[noreturn]] static void fail(struct play *p, const struct kafka_report *r)
{
	const struct op *op = history_at(play_history(p), r->op->index);
	const struct op *other = r->other ? history_at(play_history(p), r->other->index) : op;
	const char *hint = kafka_options(p)->hint[r->anomaly];
	struct finding f = { .rule = verdicts[r->anomaly].rule, .expected = verdicts[r->anomaly].expected,
		.seen = play_text(p, "%s (%s%s%s)", kafka_explain(play_arena(p), r, show, p),
			other != op ? say_op(p, other) : "", other != op ? "; " : "", say_op(p, op)),
		.hint = hint ? hint : hint_of(p, r, op, other),
		.kind = r->anomaly == KAFKA_UNSEEN ? FINDING_LIVENESS : FINDING_SAFETY,
		.property = property_of(p, r),
		.subject = subject_of(p, r) };
	add_claims(p, r, &f);
	if (kafka_options(p)->explain)
		kafka_options(p)->explain(p, r, &f);
	play_fail_ops(p, OPS(other, op), f);
}

/* Before the final polls, an unpolled message may still be returned, so it is not lost yet. Returns the number of
 * sends. */
static size_t check(struct play *p, bool final)
{
	struct kafka_op *ops;
	size_t n = kafka_history(p, &ops), sends = 0;
	struct kafka_report r = kafka_check(play_arena(p), ops, n, kafka_options(p)->strict);
	if (r.anomaly != KAFKA_VALID && (final || (r.anomaly != KAFKA_LOST_WRITE && r.anomaly != KAFKA_UNSEEN)))
		fail(p, &r);
	for (size_t i = 0; i < n; i++)
		sends += ops[i].f == KAFKA_SEND;
	return sends;
}

void need_consistent_logs(struct play *p)
{
	check(p, false);
}

/* --- the final polls --- */

/* The acknowledged send with the highest offset in each key. */
struct log_ends {
	const struct kafka_op **send;
	size_t n, messages;
};

static struct log_ends find_log_ends(struct play *p)
{
	struct kafka_op *ops;
	size_t n = kafka_history(p, &ops);
	struct log_ends ends = { .send = arena_zero(play_arena(p), (n + 1) * sizeof *ends.send) };
	for (const struct kafka_op *op = ops; op < ops + n; op++) {
		ends.messages += op->f == KAFKA_SEND;
		if (op->f != KAFKA_SEND || op->outcome != OUTCOME_OK)
			continue;
		size_t i = ends.n;
		while (i > 0 && ends.send[i - 1]->got.at->key != op->got.at->key)
			i--;
		if (i == 0)
			ends.send[ends.n++] = op;
		else if (op->got.at->offset > ends.send[i - 1]->got.at->offset)
			ends.send[i - 1] = op;
	}
	return ends;
}

/* Polls once, as the given process, and moves the positions. Returns whether any moved. */
static bool poll_once(struct play *p, int node, int64_t process, struct list from, struct kafka_entry *position,
	const struct op **last)
{
	struct buf offsets = BUF_EMPTY;
	kafka_print_last_offsets(&offsets, entries(from));
	struct slice text = buf_take(play_arena(p), &offsets);
	struct op *op = play_send(p, node, "{\"type\":\"poll\",\"offsets\":%s}", text.s);
	op->extra = process;
	op->final = true;
	play_wait(p, op);
	need_keys(p, op);
	*last = op;
	struct kafka_entries got = kafka_messages(p, op);
	bool moved = false;
	for (const struct kafka_entry *e = got.at; e < got.at + got.n; e++)
		for (size_t i = 0; i < from.n; i++)
			if (from.at[i].key == e->key && e->offset >= position[from.at[i].value].offset && e->offset < INT64_MAX) {
				position[from.at[i].value].offset = e->offset + 1;
				moved = true;
			}
	return moved;
}

/* The next FINAL_KEYS logs from `first` on that are not read to their ends. `value` is the index in `position`. */
static struct list unfinished_logs(struct play *p, struct log_ends ends, const struct kafka_entry *position,
	size_t first)
{
	struct list from = { 0 };
	for (size_t i = first; i < ends.n && from.n < FINAL_KEYS; i++)
		if (position[i].offset <= ends.send[i]->got.at->offset)
			add(p, &from, ends.send[i]->got.at->key, position[i].offset, (int64_t)i);
	return from;
}

/* A node has not returned this send's message in time, and this was the last poll for it. Both NULL: it has. */
struct unread {
	const struct kafka_op *send;
	const struct op *poll;
};

/* Polls a node from offset 0 to the end of every log. Logs that make no progress are given up, and the later ones are
 * still polled: a message is lost only if a poll has asked for it. The node has had its FINAL_MS by then. */
static struct unread read_to_end(struct play *p, int node, struct log_ends ends)
{
	struct kafka_entry *position = arena_zero(play_arena(p), (ends.n + 1) * sizeof *position);
	int64_t deadline_ns = play_now(p) + (FINAL_MS + swarm_recovery_ms(p)) * NS_PER_MS;
	struct unread unread = { NULL, NULL };
	const struct op *last = NULL;
	size_t first = 0, useful = 0;
	for (struct list from; (from = unfinished_logs(p, ends, position, first)).n;) {
		if (play_now(p) > deadline_ns) {
			if (!unread.send)
				unread = (struct unread){ ends.send[from.at->value], last };
			first = (size_t)from.at[from.n - 1].value + 1;
		} else if (!poll_once(p, node, -1 - node, from, position, &last) || useful++ >= ends.messages) {
			play_for(p, FINAL_PAUSE_MS);
			continue;
		}
		deadline_ns = play_now(p) + (unread.send ? FINAL_RETRY_MS : FINAL_MS) * NS_PER_MS;
	}
	return unread;
}

/* Returns what the first node that is behind has left unread. */
static struct unread poll_every_node(struct play *p)
{
	struct unread first = { NULL, NULL };
	struct log_ends ends = find_log_ends(p);
	play_note(p, "final polls: every log is read from its start");
	for (int node = 0; node < play_nodes(p); node++) {
		struct unread unread = read_to_end(p, node, ends);
		first = first.send ? first : unread;
	}
	return first;
}

void kafka_final_polls(struct play *p)
{
	need_consistent_logs(p);
	poll_every_node(p);
}

void need_complete_logs(struct play *p)
{
	play_measure(p, "messages checked", (double)check(p, true), "", NULL);
}

void kafka_judge(struct play *p)
{
	need_consistent_logs(p);
	if (!day_is_whole(p))
		return;
	struct unread unread = poll_every_node(p);
	const struct kafka_op *behind = unread.send;
	const struct op *stuck = unread.poll;
	if (stuck && stuck->status != OP_OK && kafka_options(p)->strict)
		need_answer(p, stuck);
	need_complete_logs(p);
	if (!stuck || !kafka_options(p)->strict)
		return;
	const struct op *send = history_at(play_history(p), behind->index);
	FAIL_OPS(p, OPS(send, stuck), .rule = "every node serves every message", .kind = FINDING_LIVENESS,
		.expected = play_text(p, "%s returns offset %lld of key %lld within %d s", play_node_name(p, stuck->node),
			(long long)behind->got.at->offset, (long long)behind->got.at->key, FINAL_MS / 1000),
		.seen = say_answer(p, stuck), .hint = "how does this node learn that the last message may be returned?",
		.property = "availability", .subject = SUBJECT("message", show(p, behind->got.at->value), send->call_seq),
		.claims = { CLAIM(send->return_seq, "acknowledged it"), CLAIM_LACKS(op_last_seq(stuck), "never returned it") });
}
