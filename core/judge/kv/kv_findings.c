#include "kv_findings.h"

#include "judge/lab/query.h"
#include "judge/play/diagnosis/late_replies.h"
#include "judge/play/diagnosis/op_claims.h"
#include "judge/play/kit.h"
#include "trace/field.h"

int kv_narrower_rule(struct play *p, const char *property, uint64_t since, uint64_t wrong)
{
	const struct kv *kv = kv_of(p);
	if (!kv || !kv->narrower_rule || !wrong)
		return 0;
	return kv->narrower_rule(p, property, since, trace_at(play_trace(p), wrong));
}

bool kv_is_deposed(struct play *p, const struct event *reply, const char *type, const char *key)
{
	const struct trace *t = play_trace(p);
	int64_t own = -1, known = -1, highest = -1;
	for (uint64_t seq = 1; seq < reply->seq; seq++) {
		const struct event *e = trace_at(t, seq);
		if (!lane_is_node(play_lanes(p), e->src) || !event_is(p, e, type))
			continue;
		int64_t number = field_int_or(trace_body(t, e), key, -1);
		highest = number > highest ? number : highest;
		if (e->kind == EVENT_SEND && e->src == reply->src && number > own)
			own = number;
		if (e->kind == EVENT_RECV && e->dst == reply->src && number > known)
			known = number;
	}
	return own >= 0 && own < highest && known <= own;
}

struct finding_subject kv_subject(struct play *p, const struct op *op)
{
	struct slice key = field_value(op->request, "key");
	if (!key.s)
		return (struct finding_subject)SUBJECT("request", op->f, op->call_seq);
	return (struct finding_subject)SUBJECT("key", play_quote(p, key), op->call_seq);
}

static const char *say_field(struct play *p, struct slice body, const char *key)
{
	int64_t number;
	if (field_int(body, key, &number) == FIELD_READ)
		return play_text(p, "%lld", (long long)number);
	return field_value(body, key).s ? play_quote(p, field_value(body, key)) : "nothing";
}

const char *kv_say_reply(struct play *p, const struct event *reply)
{
	const struct event *request = trace_request(play_trace(p), reply);
	if (event_is(p, reply, "error")) {
		if (field_int_or(reply->text, "code", -1) == ERROR_NO_KEY)
			return "found no such key";
		if (event_is(p, request, "cas") && field_int_or(reply->text, "code", -1) == ERROR_PRECONDITION)
			return play_text(p, "refused cas from %s", say_field(p, request->text, "from"));
		return play_text(p, "returned error %s", say_field(p, reply->text, "code"));
	}
	if (event_is(p, reply, "read_ok") || event_is(p, reply, "local_read_ok"))
		return play_text(p, "returned %s", say_field(p, reply->text, "value"));
	if (event_is(p, request, "write") && event_is(p, reply, "write_ok"))
		return play_text(p, "acknowledged %s", say_field(p, request->text, "value"));
	if (event_is(p, request, "cas") && event_is(p, reply, "cas_ok"))
		return play_text(p, "acknowledged cas %s to %s", say_field(p, request->text, "from"),
			say_field(p, request->text, "to"));
	return play_text(p, "replied %s", play_quote(p, trace_type_name(play_trace(p), reply->type)));
}

struct finding_claim kv_claim(struct play *p, const struct op *op)
{
	if (!op->return_seq || trace_at(play_trace(p), op->return_seq)->kind != EVENT_REPLY)
		return (struct finding_claim)CLAIM(op->call_seq,
			play_text(p, "did not answer %s%s", op->f, late_reply_to(p, op) ? " in time" : ""));
	uint64_t served = op->status == OP_OK ? serving_event(p, op) : op->return_seq;
	return (struct finding_claim)CLAIM(served, kv_say_reply(p, trace_at(play_trace(p), op->return_seq)));
}

struct finding_claim kv_wrong_claim(struct play *p, const struct op *op)
{
	struct finding_claim claim = kv_claim(p, op);
	claim.is_wrong = true;
	return claim;
}
