/* queue_claims.c - the claims and rules of a finding, for both checkers of the broker. */
#include "field.h"
#include "query.h"
#include "queue.h"

static const char *say_delivery(struct play *p, const struct op *op)
{
	struct slice consumer = SLICE(""), message = json_member(op->answer, "msg");
	field_string(play_arena(p), op->request, "consumer", &consumer);
	const char *to = consumer.n ? consumer.s : "\"\"";
	if (!field_value(op->answer, "id").s && !field_value(op->answer, "msg").s)
		return play_text(p, "gave %s nothing", to);
	return play_text(p, "gave %s %s", to, message.s ? play_quote(p, message) : "null");
}

static const char *say_reply(struct play *p, const struct op *op)
{
	if (!op->answer.n)
		return play_text(p, "was sent %s", op->f);
	if (op->status != OP_OK)
		return play_text(p, "refused %s: error %d", op->f, op->code);
	if (op_is(op, "receive"))
		return say_delivery(p, op);
	if (op_is(op, "publish"))
		return play_text(p, "accepted %s", play_quote(p, json_member(op->request, "msg")));
	return play_text(p, "took the %s", op->f);
}

struct finding_claim queue_claim(struct play *p, const struct op *op, bool is_wrong)
{
	bool is_queued = !op->answer.n && trace_at(play_trace(p), op->call_seq)->kind == EVENT_SEND;
	return (struct finding_claim){ .seq = op->answer.n ? op->return_seq : op->call_seq, .is_wrong = is_wrong,
		.says = is_queued ? play_text(p, "sent %s", op->f) : say_reply(p, op) };
}

int queue_rule_after_crash(int rule)
{
	switch (rule) {
	case RULE_NO_LOST_MESSAGES:
	case RULE_FIFO:
	case RULE_UNKNOWN_SUBSCRIPTIONS: return RULE_DURABLE_SUBSCRIPTIONS;
	case RULE_AT_MOST_ONCE:
	case RULE_FINAL_ACKS:
	case RULE_UNIQUE_IDS:
	case RULE_DELIVERY_LIMIT:
	case RULE_DEAD_LETTERS: return RULE_DURABLE_PROGRESS;
	case RULE_AT_LEAST_ONCE: return RULE_IN_FLIGHT;
	default: return rule;
	}
}

int queue_routing_rule(const char *pattern)
{
	return strpbrk(pattern, "*>") ? RULE_WILDCARDS : RULE_ROUTING;
}
