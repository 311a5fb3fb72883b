#include "op_claims.h"

#include "trace/field.h"
#include "verdict/body_text.h"
#include "late_replies.h"

enum { VALUE_MAX = 20 }; /* bytes of a value that fit into a claim */

const char *say_number(struct play *p, int64_t number)
{
	return play_text(p, "%lld", (long long)number);
}

static const char *say_field(struct play *p, struct slice body, const char *key)
{
	struct slice value = field_value(body, key);
	const json_t *document = json_get(play_json(p, body), key);
	if (!value.s)
		return "null";
	if (json_is_integer(document))
		return say_number(p, json_integer_value(document));
	if (value.n <= VALUE_MAX)
		return play_quote(p, value);
	if (json_is_array(document))
		return play_text(p, "%zu item%s", json_array_size(document), json_array_size(document) == 1 ? "" : "s");
	return play_text(p, "%zu bytes", value.n);
}

struct finding_subject subject_in_request(struct play *p, const struct op *op, const char *key)
{
	struct slice value = field_value(op->request, key);
	return (struct finding_subject)SUBJECT(key, value.s ? subject_name(p, value) : "null", op->call_seq);
}

struct finding_claim claim_write(struct play *p, const struct op *write, const char *key)
{
	if (!write)
		return (struct finding_claim)CLAIM(0, "");
	const char *value = say_field(p, write->request, key);
	if (write->status != OP_OK && write->status != OP_FAILED)
		return (struct finding_claim)CLAIM(write->call_seq, play_text(p, "was asked to write %s", value));
	const char *verb = write->status == OP_OK ? "acknowledged" : "rejected";
	return (struct finding_claim)CLAIM(write->return_seq, play_text(p, "%s %s", verb, value));
}

struct finding_claim claim_result(struct play *p, const struct op *op, const char *key)
{
	if (!op)
		return (struct finding_claim)CLAIM(0, "");
	if (!op->return_seq)
		return (struct finding_claim)CLAIM(op->call_seq, late_reply_to(p, op) ? "replied too late" : "did not reply");
	if (op->status != OP_OK && !field_is(op->answer, "type", "error"))
		return (struct finding_claim)CLAIM(op->return_seq, "replied with another type");
	if (op->status != OP_OK)
		return (struct finding_claim)CLAIM(op->return_seq, play_text(p, "replied with error %d", op->code));
	return (struct finding_claim)CLAIM(op->return_seq, play_text(p, "returned %s", say_field(p, op->answer, key)));
}

struct finding_claim claim_wrong_result(struct play *p, const struct op *op, const char *key)
{
	struct finding_claim claim = claim_result(p, op, key);
	claim.is_wrong = true;
	claim.seq = op && op->status == OP_OK ? serving_event(p, op) : claim.seq;
	return claim;
}

static bool is_or_wraps(struct slice message, struct slice body)
{
	struct slice key, value;
	for (size_t pos = 0; json_member_next(message, &pos, &key, &value);)
		if (body_is_object(value) && body_hash(value) == body_hash(body))
			return true;
	return body_hash(message) == body_hash(body);
}

/* A node that asks several others at once decides itself what to reply. */
static bool is_sent_to_several(struct play *p, const struct event *sent, uint64_t since, uint64_t until)
{
	for (uint64_t seq = since; seq < until; seq++) {
		const struct event *e = trace_at(p->trace, seq);
		if (e->kind == EVENT_SEND && e->src == sent->src && e->cause == sent->cause && e->type == sent->type &&
			e->dst != sent->dst)
			return true;
	}
	return false;
}

uint64_t serving_event(struct play *p, const struct op *op)
{
	if (!op->return_seq)
		return op->call_seq;
	const struct event *reply = trace_at(p->trace, op->return_seq);
	while (reply->cause > op->call_seq && trace_at(p->trace, reply->cause)->kind == EVENT_RECV) {
		const struct event *answer = trace_message(p->trace, trace_at(p->trace, reply->cause)->msg);
		const struct event *asked = answer ? trace_request(p->trace, answer) : NULL;
		if (!asked || asked->seq < op->call_seq || !lane_is_node(&p->lanes, answer->src) ||
			!is_or_wraps(answer->text, op->answer) || is_sent_to_several(p, asked, op->call_seq, reply->seq))
			break;
		reply = answer;
	}
	return reply->seq;
}
