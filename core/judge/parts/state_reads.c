#include "state_reads.h"

#include <stdlib.h>

#include "judge/lab/calls.h"
#include "judge/lab/claims.h"
#include "judge/lab/phase.h"
#include "judge/lab/query.h"
#include "judge/play/day.h"
#include "judge/play/kit.h"

struct state_reads {
	size_t count;
	const struct op **reads;
};

const struct state_reads *read_state(struct play *p, lane_set nodes, const char *const *requests)
{
	if (!play_test(p)->day.garbage || !day_is_whole(p))
		return NULL;
	size_t kinds = 0;
	while (requests[kinds])
		kinds++;
	struct state_reads *state = arena_zero(play_arena(p), sizeof *state);
	state->reads = arena_zero(play_arena(p), kinds * (size_t)play_nodes(p) * sizeof(const struct op *));
	for (int node = 0; node < play_nodes(p); node++)
		for (size_t i = 0; (nodes & lane_bit(node)) && i < kinds; i++)
			state->reads[state->count++] = play_ask(p, node, "%s", requests[i]);
	return state;
}

static size_t occurrences(const json_t *list, const json_t *item)
{
	size_t count = 0;
	for (size_t i = 0; i < json_array_size(list); i++)
		count += json_equal(json_array_get(list, i), item) != 0;
	return count;
}

static const char *quote_value(struct play *p, const json_t *value)
{
	char *text = value ? json_dumps(value, JSON_COMPACT | JSON_ENCODE_ANY) : NULL;
	const char *quoted = text ? play_quote(p, slice_of(text)) : "nothing";
	free(text);
	return quoted;
}

/* An item that `list` has more often than `other`; or NULL. */
static const json_t *surplus_item(const json_t *list, const json_t *other)
{
	for (size_t i = 0; i < json_array_size(list); i++)
		if (occurrences(list, json_array_get(list, i)) > occurrences(other, json_array_get(list, i)))
			return json_array_get(list, i);
	return NULL;
}

/* As in "5 instead of 3". NULL if the values are the same. */
static const char *describe_change(struct play *p, const json_t *old, const json_t *new)
{
	if (json_is_array(old) && json_is_array(new)) {
		const json_t *removed = surplus_item(old, new);
		new = surplus_item(new, old);
		old = removed;
	}
	if (old == new || json_equal(old, new))
		return NULL;
	return play_text(p, "%s instead of %s", quote_value(p, new), quote_value(p, old));
}

static const char *describe_status(struct play *p, const struct op *op)
{
	return op->status == OP_OK ? "a result" : play_text(p, "error %d", (int)op->code);
}

static const char *describe_difference(struct play *p, const struct op *before, const struct op *after)
{
	if (before->status != after->status || (before->status == OP_FAILED && before->code != after->code))
		return play_text(p, "%s instead of %s", describe_status(p, after), describe_status(p, before));
	const struct call *call = before->status == OP_OK ? call_asked(play_lab(p), slice_of(before->f)) : NULL;
	if (!call)
		return NULL;
	const json_t *old = play_json(p, before->answer), *new = play_json(p, after->answer);
	struct call_key key;
	for (const char *at = call->answer; call_key_next(&at, &key);) {
		const char *name = play_text(p, "%.*s", SLICE_ARG(key.name));
		if (strstr(call->ask, play_text(p, " %s?:any", name)))
			continue; /* a session token, which may change with every reply */
		const char *change = describe_change(p, json_get(old, name), json_get(new, name));
		if (change)
			return play_text(p, "%s in `%s`", change, name);
	}
	return NULL;
}

/* A message to a node or service at the instant of the reply; or NULL. */
static const struct event *sent_with_reply(struct play *p, const struct op *op)
{
	FOR_EVENTS(e, p, op->call_seq, EVENT_SEND, NULL) {
		if (e->t_ns > op->return_ns)
			break;
		if (e->t_ns == op->return_ns && e->src == op->node && !lane_is_client(play_lanes(p), e->dst))
			return e;
	}
	return NULL;
}

/* The only rejected request between two reads, or the only one on which its node also sent a message; or NULL. */
static const struct op *suspect_rejection(struct play *p, const struct op *before, const struct op *after)
{
	const struct op *last = NULL, *acted = NULL;
	size_t count = 0, acts = 0;
	FOR_OPS(op, p, NULL) {
		if (op->call_seq <= before->call_seq || op->call_seq >= after->call_seq || op->code != ERROR_MALFORMED)
			continue;
		last = op;
		count++;
		if (sent_with_reply(p, op))
			acted = acts++ ? NULL : op;
	}
	return count == 1 ? last : acted;
}

static bool has_result(const struct op *op)
{
	return op->status == OP_OK || op->status == OP_FAILED;
}

static bool is_unavailable(const struct op *op)
{
	return op->status == OP_FAILED && op->code == ERROR_UNAVAILABLE;
}

void need_same_state(struct play *p, const struct op *before, const struct op *after)
{
	if (is_unavailable(before) || is_unavailable(after)) {
		play_skip(p, "a node's state after the rejected requests", "a read got error 11");
		return;
	}
	if (!has_result(before) || !has_result(after)) {
		need_answer(p, has_result(before) ? after : before);
		return;
	}
	const char *difference = describe_difference(p, before, after);
	if (!difference)
		return;
	const struct op *rejected = suspect_rejection(p, before, after);
	const struct event *sent = rejected ? sent_with_reply(p, rejected) : NULL;
	FAIL_OPS(p, OPS(before, after), .rule = "input validation: a rejected request has no effect",
		.expected = play_text(p, "the same reply to %s as at %s, since only malformed requests came in between",
			after->f, say_time(p, before->return_ns)), .kind = FINDING_SAFETY,
		.seen = play_text(p, "%s returned %s", play_node_name(p, after->node), difference),
		.hint = "does each handler check the request before it changes anything, and return after the error?",
		.property = "input validation", .subject = SUBJECT("request", after->f, before->call_seq),
		.claims = { CLAIM(before->return_seq, "returned the old state"),
			CLAIM(rejected ? rejected->return_seq : 0, "rejected a request"),
			CLAIM(sent ? sent->seq : 0, "also sent this"),
			CLAIM_WRONG(after->return_seq, "returned a changed state") });
}

void need_state_unchanged(struct play *p, const struct state_reads *before)
{
	if (!before)
		return;
	play_for(p, day_settle_ms(p));
	for (size_t i = 0; i < before->count; i++) {
		const struct op *first = before->reads[i];
		need_same_state(p, first, play_ask(p, first->node, "%.*s", SLICE_ARG(first->request)));
	}
}
