/* shares.c - who keeps which key, how evenly, and how much has moved. */
#include "shares.h"

#include <stdlib.h>

#include "base/compare.h"
#include "base/sorted_search.h"
#include "judge/lab/query.h"
#include "judge/play/diagnosis/op_claims.h"
#include "judge/play/diagnosis/suspects.h"
#include "judge/play/scene.h"
#include "trace/field.h"
#include "carried.h"
#include "inject.h"

enum {
	PROBED = 12,    /* keys of each node that are asked for while it is alone */
	PROBE_MS = 2000
};

/* --- looking --- */

static int by_key(const void *a, const void *b)
{
	const struct share *x = a, *y = b;
	int order = strcmp(x->key, y->key);
	return order ? order : x->node - y->node;
}

static void add_list(struct play *p, struct shares *s, int node, const json_t *list, size_t *cap)
{
	for (size_t i = 0; i < json_array_size(list); i++) {
		const char *key = json_string_value(json_array_get(list, i));
		s->item = arena_room(play_arena(p), s->item, s->n, cap, sizeof *s->item);
		s->item[s->n++] = (struct share){ arena_printf(play_arena(p), "%s", key ? key : "(not a string)"), node };
		s->kept[node]++;
	}
}

const struct shares *shares_read(struct play *p, const struct op *const *answered, const char *list)
{
	struct shares *s = arena_zero(play_arena(p), sizeof *s);
	size_t cap = 0;
	for (int i = 0; i < play_nodes(p); i++) {
		s->list[i] = answered[i];
		add_list(p, s, i, json_get(play_answer(p, answered[i]), list), &cap);
	}
	if (s->n)
		qsort(s->item, s->n, sizeof *s->item, by_key);
	return s;
}

const struct shares *shares_look(struct play *p, const char *ask, const char *list)
{
	const struct op *op[NODES_MAX];
	for (int i = 0; i < play_nodes(p); i++)
		op[i] = play_send(p, i, "{\"type\":\"%s\"}", ask);
	for (int i = 0; i < play_nodes(p); i++) {
		play_wait(p, op[i]);
		need_answer(p, op[i]);
		need_keys(p, op[i]);
	}
	return shares_read(p, op, list);
}

/* The first one with that key; n: there is none. */
static size_t find(const struct shares *s, const char *key)
{
	size_t i = COUNT_BELOW(s->item, s->n, key, key);
	return i < s->n && strcmp(s->item[i].key, key) == 0 ? i : s->n;
}

int shares_keeper(const struct shares *s, const char *key)
{
	size_t i = find(s, key);
	return i < s->n ? s->item[i].node : -1;
}

bool message_names_key(struct play *p, const struct event *e, const char *key)
{
	struct buf quoted = BUF_EMPTY;
	buf_json_string(&quoted, slice_of(key));
	bool names_it = text_holds_value(trace_body(play_trace(p), e), buf_as_slice(&quoted));
	buf_done(&quoted);
	return names_it;
}

/* --- each key has one keeper --- */

/* The last acknowledged request that gave this key a value; or NULL. */
static const struct op *last_write(struct play *p, const char *key)
{
	const struct op *last = NULL;
	FOR_OPS(op, p, NULL) {
		const json_t *request = op->status == OP_OK ? play_json(p, op->request) : NULL;
		if (json_get(request, "value") && strcmp(json_get_string(request, "key", ""), key) == 0)
			last = op;
	}
	return last;
}

/* The last arrival of the write's key with its value from another node; or 0. A reply to a request for that key only
 * relays the value. */
static uint64_t last_arrival(struct play *p, const struct op *write, const char *key, lane_set at)
{
	const struct trace *t = play_trace(p);
	for (uint64_t seq = trace_count(t); write && seq > write->call_seq; seq--) {
		const struct event *e = trace_at(t, seq);
		if (e->kind == EVENT_RECV && (at & lane_bit(e->dst)) && lane_is_node(play_lanes(p), e->src) &&
			message_names_key(p, e, key) && text_holds_value(trace_body(t, e), field_value(write->request, "value")) &&
			!(trace_request(t, e) && message_names_key(p, trace_request(t, e), key)))
			return seq;
	}
	return 0;
}

/* The last join or leave that was sent after the write, and acknowledged; or NULL. */
static const struct op *change_after(struct play *p, const struct op *write)
{
	const struct op *change = NULL;
	FOR_OPS(op, p, NULL)
		if (write && op->status == OP_OK && op->call_seq > write->return_seq &&
			(op_is(op, "join") || op_is(op, "leave")))
			change = op;
	return change;
}

static _Noreturn void fail_missing(struct play *p, const struct shares *s, const char *const *keys, size_t n,
	const char *first)
{
	size_t missing = 0;
	for (size_t i = 0; i < n; i++)
		missing += shares_keeper(s, keys[i]) < 0;
	const struct op *write = last_write(p, first), *change = change_after(p, write);
	uint64_t arrival = last_arrival(p, write, first, scene_all(p));
	int holder = arrival ? trace_at(play_trace(p), arrival)->dst : write ? write->node : 0;
	uint64_t crash = blamed_crash(p, lane_bit(holder), write ? write->call_seq : 1, s->list[holder]->return_seq);
	const char *property = change ? PROPERTY_COMPLETED_CHANGES : PROPERTY_SINGLE_OWNERSHIP;
	FAIL_OPS(p, OPS(write ? write : s->list[holder], s->list[holder]),
		.rule = "single ownership: each key is stored on exactly one node", .kind = FINDING_SAFETY,
		.expected = play_text(p, "each of the %zu keys is listed by one node", n),
		.seen = play_text(p, "no node lists %zu of them, for example %s%s", missing, first,
			write ? play_text(p, ", whose %s was acknowledged at %s", write->f, say_time(p, write->return_ns)) : ""),
		.hint = "trace this key. Which node stored it last, and did its transfer to the new owner complete?"
			IF_CRASH(" Was it saved no later than the record of that transfer?"),
		.nodes = lanes_all_nodes(play_lanes(p)),
		.property = crash ? PROPERTY_CRASH_SAFETY : property,
		.subject = SUBJECT("key", first, write ? write->call_seq : 0),
		.claims = { claim_write(p, write, "value"), CLAIM(arrival, "last received the key"),
			CLAIM(crash, "crashed"), CLAIM(change ? change->return_seq : 0, "acknowledged a change"),
			CLAIM_LACKS(s->list[holder]->return_seq, "does not list it") });
}

static _Noreturn void fail_twice(struct play *p, const struct shares *s, const struct share *a, const struct share *b)
{
	size_t twice = 0;
	for (size_t i = 1; i < s->n; i++)
		twice += strcmp(s->item[i - 1].key, s->item[i].key) == 0;
	const struct op *write = last_write(p, a->key);
	lane_set both = lane_bit(a->node) | lane_bit(b->node);
	uint64_t arrival = last_arrival(p, write, a->key, both);
	uint64_t crash = arrival ? blamed_crash(p, both, write ? write->call_seq : 1, s->list[b->node]->return_seq) : 0;
	FAIL_OPS(p, OPS(s->list[a->node], s->list[b->node]),
		.rule = "single ownership: each key is stored on exactly one node", .kind = FINDING_SAFETY,
		.expected = "no key is listed twice",
		.seen = play_text(p, "there %s; for example, %s is on both %s and %s",
			twice == 1 ? "is 1 extra copy" : play_text(p, "are %zu extra copies", twice),
			a->key, play_node_name(p, a->node), play_node_name(p, b->node)),
		.hint = "which of the two nodes owns this key? Check why the other one stored it or never deleted it",
		.property = crash ? PROPERTY_CRASH_SAFETY : PROPERTY_SINGLE_OWNERSHIP,
		.subject = SUBJECT("key", a->key, write ? write->call_seq : 0),
		.claims = { CLAIM(arrival, "received the key"), CLAIM(crash, "crashed"),
			CLAIM_WRONG(s->list[a->node]->return_seq, "lists it"),
			CLAIM_WRONG(s->list[b->node]->return_seq, "lists it") });
}

/* The last acknowledged request that removed this node; or NULL. */
static const struct op *leave_of(struct play *p, int node)
{
	const struct op *leave = NULL;
	struct slice name = slice_of(play_text(p, "\"%s\"", play_node_name(p, node)));
	FOR_OPS(op, p, "leave")
		if (op->status == OP_OK && text_holds_value(op->request, name))
			leave = op;
	return leave;
}

static const char *hint_for_outsider(struct play *p, const struct shares *s, const struct share *a,
	const struct op *leave)
{
	const char *name = play_node_name(p, a->node);
	if (!leave)
		return play_text(p, "%s has not joined yet. Check how you handle `spare`", name);
	const struct op *write = last_write(p, a->key);
	uint64_t end = s->list[a->node]->return_seq, crash = blamed_crash(p, lane_bit(a->node), leave->call_seq, end);
	if (write && write->call_seq > leave->return_seq)
		return hint_diagnosis(p, leave->return_seq, write->call_seq, play_text(p, "this key was written after %s had "
			"left. Does every node compute owners from the current member list alone?", name));
	if (leave->node != a->node && last_event(p, EVENT_RECV, LANE_NONE, a->node, end) < leave->call_seq)
		return hint_diagnosis(p, leave->call_seq, leave->return_seq, play_text(p, "no message has reached %s since the "
			"leave began. Is the leaving node told, and does the leave wait for its keys?", name));
	return hint_diagnosis(p, leave->call_seq, leave->return_seq, play_text(p, "%s kept this key through its leave. Does "
		"it compute owners from the new member list alone, and does the leave wait for its keys?%s", name,
		crash ? " It has also restarted: had it saved the change?" : ""));
}

static _Noreturn void fail_outsider(struct play *p, const struct shares *s, const struct share *a)
{
	const struct op *leave = leave_of(p, a->node);
	const char *name = play_node_name(p, a->node);
	FAIL_OPS(p, OPS(s->list[a->node]), .rule = "membership: only members store keys", .kind = FINDING_SAFETY,
		.expected = play_text(p, "no keys on %s, which is not a member", play_node_name(p, a->node)),
		.seen = play_text(p, "%s stores %zu key%s, including %s%s", name, s->kept[a->node],
			s->kept[a->node] == 1 ? "" : "s", a->key,
			leave ? play_text(p, ", although its leave was acknowledged at %s", say_time(p, leave->return_ns)) : ""),
		.hint = hint_for_outsider(p, s, a, leave),
		.property = PROPERTY_SINGLE_OWNERSHIP, .subject = SUBJECT("key", a->key, 0),
		.claims = { CLAIM(leave ? leave->return_seq : 0, play_text(p, "said that %s has left", name)),
			CLAIM_WRONG(s->list[a->node]->return_seq, "lists it as a non-member") });
}

static _Noreturn void fail_stranger(struct play *p, const struct shares *s, const struct share *a)
{
	bool malformed = suspect_malformed(p, ANY_LANE, 1, s->list[a->node]->return_seq);
	FAIL_OPS(p, OPS(s->list[a->node]), .rule = "integrity: a node stores only keys that clients wrote",
		.kind = FINDING_SAFETY, .expected = "only keys from valid put requests",
		.seen = play_text(p, "%s lists %s, which no client wrote", play_node_name(p, a->node), a->key),
		.hint = play_text(p, "can internal data%s end up in this node's key list?",
			malformed ? " or a malformed request" : ""),
		.property = malformed ? "input validation" : PROPERTY_SINGLE_OWNERSHIP,
		.subject = SUBJECT("key", *a->key ? play_quote(p, slice_of(a->key)) : "\"\"", 0),
		.claims = { CLAIM_WRONG(s->list[a->node]->return_seq, "lists it") });
}

void need_shares(struct play *p, const struct shares *s, const char *const *keys, size_t n, lane_set members)
{
	const char **sorted = arena_alloc(play_arena(p), (n + 1) * sizeof *sorted);
	for (size_t i = 0; i < n; i++)
		sorted[i] = keys[i];
	qsort(sorted, n, sizeof *sorted, compare_string);
	for (size_t i = 0; i < n; i++)
		if (find(s, sorted[i]) == s->n)
			fail_missing(p, s, sorted, n, sorted[i]);
	for (size_t i = 1; i < s->n; i++)
		if (strcmp(s->item[i - 1].key, s->item[i].key) == 0)
			fail_twice(p, s, &s->item[i - 1], &s->item[i]);
	for (size_t i = 0; i < s->n; i++) {
		if (!(members & lane_bit(s->item[i].node)))
			fail_outsider(p, s, &s->item[i]);
		if (!bsearch(&s->item[i].key, sorted, n, sizeof *sorted, compare_string))
			fail_stranger(p, s, &s->item[i]);
	}
}

/* --- how evenly --- */

static const char *say_shares(struct play *p, const struct shares *s, lane_set members)
{
	const char *text = "";
	int shown = 0;
	for (int i = 0; i < play_nodes(p); i++)
		if ((members & lane_bit(i)) && shown++ < 8)
			text = play_text(p, "%s%s%s has %zu", text, *text ? ", " : "", play_node_name(p, i), s->kept[i]);
	return shown > 8 ? play_text(p, "%s, ...", text) : text;
}

void need_balance(struct play *p, const struct shares *s, lane_set members, double most)
{
	int largest = lane_first(members);
	for (int i = 0; i < play_nodes(p); i++)
		if ((members & lane_bit(i)) && s->kept[i] > s->kept[largest])
			largest = i;
	double ratio = s->n ? (double)s->kept[largest] * (double)lane_set_count(members) / (double)s->n : 1;
	play_measure(p, "largest share as a multiple of the mean", ratio, "", most > 0 ? play_text(p, "<= %.4g", most) : NULL);
	if (most <= 0 || ratio <= most)
		return;
	double mean = (double)s->n / (double)lane_set_count(members);
	struct finding f = { .rule = "load balance: keys are spread evenly across the nodes", .kind = FINDING_COST,
		.expected = play_text(p, "no node has more than %.4g times the mean of %.0f keys", most, mean),
		.seen = play_text(p, "the fullest node has %.2f times the mean: %s", ratio, say_shares(p, s, members)),
		.hint = "what determines each node's share of the keys? Check the hash function, the virtual nodes or the "
			"range splits",
		.property = "load balance",
		.subject = { "number of", "keys", .limit = (int64_t)(most * mean) } };
	for (int i = 0; i < play_nodes(p); i++)
		if (members & lane_bit(i))
			finding_add_claim(&f, (struct finding_claim){ .seq = s->list[i]->return_seq,
				.says = play_text(p, "has %zu keys", s->kept[i]),
				.is_wrong = i == largest || (double)s->kept[i] > most * mean });
	play_fail_ops(p, OPS(s->list[largest]), f);
}

/* --- how much has moved --- */

void need_few_moves(struct play *p, const struct shares *before, const struct shares *after, double most)
{
	size_t moved = 0, n = 0, idle = 0;
	const struct share *odd = NULL, *example = NULL;
	for (size_t i = 0; i < before->n; i++) {
		int old = before->item[i].node, now = shares_keeper(after, before->item[i].key);
		n += now >= 0;
		moved += now >= 0 && now != old;
		/* between two nodes that both kept some before, and still do */
		bool needless = now >= 0 && now != old && before->kept[now] && after->kept[old];
		idle += needless;
		odd = needless && !odd ? &before->item[i] : odd;
		if (now >= 0 && now != old && (!example || odd == &before->item[i]))
			example = &before->item[i];
	}
	double percent = n ? 100 * (double)moved / (double)n : 0;
	play_measure(p, "keys that moved", percent, "%", most > 0 ? play_text(p, "<= %.4g %%", most) : NULL);
	if (most <= 0 || percent <= most || !example)
		return;
	const struct op *old_list = before->list[example->node];
	const struct op *new_list = after->list[shares_keeper(after, example->key)];
	const char *detail = odd ?
		play_text(p, ", and %zu keys moved needlessly between nodes that neither joined nor left. For example, %s moved "
		"from %s to %s", idle, odd->key, play_node_name(p, odd->node),
		play_node_name(p, shares_keeper(after, odd->key))) : "";
	FAIL_OPS(p, OPS(old_list, new_list), .rule = "minimal rebalancing: a membership change moves few keys",
		.kind = FINDING_COST,
		.expected = play_text(p, "at most %.1f %% of the keys move", most),
		.seen = play_text(p, "%.1f %% moved%s", percent, detail),
		.hint = "compute the owner of one key before and after the change. Does it depend on the number of nodes, or on "
			"their positions in a list?",
		.nodes = lanes_all_nodes(play_lanes(p)),
		.property = "minimal movement", .subject = SUBJECT("key", example->key, 0),
		.claims = { CLAIM(old_list->return_seq, "had it before the change"),
			CLAIM_WRONG(new_list->return_seq, "has it afterwards") });
}

/* --- a list is a claim --- */

static struct op *probe(struct play *p, int node, const char *body)
{
	return play_send_body(p, -1, node, slice_of(body), PROBE_MS);
}

static void need_own(struct play *p, const struct shares *s, const struct share *a, const struct op *op)
{
	if (op->status == OP_OK)
		return;
	FAIL_OPS(p, OPS(s->list[a->node], op), .rule = "ownership: a node serves its own keys without contacting other nodes",
		.kind = FINDING_OTHER, .expected = play_text(p, "%s lists %s, so it can return the value while isolated",
			play_node_name(p, a->node), a->key),
		.seen = say_answer(p, op), .hint = "does this node store the value locally, or fetch it from somewhere else?",
		.property = "no copies", .subject = SUBJECT("key", a->key, 0),
		.claims = { CLAIM(s->list[a->node]->return_seq, "lists it"), claim_wrong_result(p, op, "value") });
}

static void need_foreign(struct play *p, const struct shares *s, const struct share *a, const struct op *op)
{
	if (op->status != OP_OK)
		return;
	FAIL_OPS(p, OPS(s->list[a->node], op), .rule = "single ownership: only the owner of a key serves its value",
		.expected = play_text(p, "%s owns %s, so %s cannot return the value while isolated", play_node_name(p, a->node),
			a->key, play_node_name(p, op->node)), .kind = FINDING_SAFETY,
		.seen = say_answer(p, op), .hint = "does this node cache or keep copies of values that it does not own?",
		.property = "no copies", .subject = SUBJECT("key", a->key, 0),
		.claims = { CLAIM(s->list[a->node]->return_seq, "lists it"),
			CLAIM_WRONG(op->return_seq, "served it while isolated") });
}

void need_proof(struct play *p, const struct shares *s, const char *(*ask)(struct play *, const char *key))
{
	size_t step = s->n / (size_t)(PROBED * play_nodes(p)) + 1, n = 0;
	struct op **own = arena_alloc(play_arena(p), (s->n + 1) * sizeof *own), **other = arena_alloc(play_arena(p),
		(s->n + 1) * sizeof *other);
	play_note(p, "isolating every node to check which keys it can serve");
	uint64_t before = trace_count(play_trace(p));
	play_probe_alone(p);
	if (play_is_partial(p) && trace_count(play_trace(p)) == before)
		return; /* shrink has left the partition out, so the probes would prove nothing */
	for (size_t i = 0; i < s->n; i += step, n++) {
		const char *body = ask(p, s->item[i].key);
		int next = (s->item[i].node + 1 + (int)(n % (size_t)(play_nodes(p) - 1))) % play_nodes(p);
		own[n] = probe(p, s->item[i].node, body);
		other[n] = probe(p, next, body);
		play_wait(p, own[n]);
		need_own(p, s, &s->item[i], own[n]);
		if (n % 16 == 15 || i + step >= s->n) /* a node that asks others waits until its time is up */
			for (size_t k = n - n % 16; k <= n; k++)
				play_wait(p, other[k]);
	}
	for (size_t k = 0; k < n; k++)
		need_foreign(p, s, &s->item[k * step], other[k]);
	play_heal(p);
	play_measure(p, "keys checked on isolated nodes", (double)n, "", NULL);
}
