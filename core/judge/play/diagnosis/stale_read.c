/* stale_read.c - a wrong reply or write that was computed from an old value of a key-value service. */
#include "slips.h"

#include "judge/lab/query.h"
#include "judge/play/kit.h"
#include "trace/field.h"
#include "hint_conditions.h"
#include "stale_read.h"

enum { READS_MAX = 64, KEY_DOES_NOT_EXIST = 20 };

static bool has_type(const struct trace *t, const struct event *e, const char *type)
{
	return slice_is(trace_type_name(t, e->type), type);
}

/* A cas from a value to itself may succeed on an old state, so it neither changes nor confirms anything. */
static bool is_no_op(const struct trace *t, const struct event *request)
{
	struct slice from = field_value(request->text, "from"), to = field_value(request->text, "to");
	return has_type(t, request, "cas") && from.s && to.s && json_same(from, to);
}

/* The last acknowledged change to the key that a request reads, before its reply; or NULL. */
static const struct event *last_change(const struct trace *t, const struct event *read, const struct event *reply)
{
	for (uint64_t seq = reply->seq - 1; seq > 0; seq--) {
		const struct event *e = trace_at(t, seq);
		bool is_change = e->kind == EVENT_SEND && e->src == reply->src &&
			(has_type(t, e, "write_ok") || has_type(t, e, "cas_ok"));
		const struct event *write = is_change ? trace_request(t, e) : NULL;
		if (write && !is_no_op(t, write) && fields_same(write->text, read->text, "key"))
			return write;
	}
	return NULL;
}

static struct slice value_written(const struct trace *t, const struct event *write)
{
	return field_value(write->text, has_type(t, write, "cas") ? "to" : "value");
}

/* NULL unless the service's reply to this read lacks the value that was written last. */
static const char *describe(struct slip_search *s, const struct event *read, const struct event *arrival)
{
	struct play *p = s->p;
	const struct event *reply = trace_message(p->trace, arrival->msg), *write = last_change(p->trace, read, reply);
	if (!write)
		return NULL;
	struct slice newest = value_written(p->trace, write);
	struct slice got = field_value(reply->text, "value");
	bool is_missing = field_int_or(reply->text, "code", 0) == KEY_DOES_NOT_EXIST;
	if (!newest.s || (!is_missing && (!got.s || json_same(got, newest))))
		return NULL;
	s->found.events[0] = write->seq;
	s->found.events[1] = arrival->seq;
	return play_text(p, "seq-kv gave %s a stale value of key %s: %s, after %s had written %s. It may do so, because it "
		"is only sequentially consistent",
		play_node_name(p, arrival->dst), play_quote(p, field_value(read->text, "key")),
		is_missing ? "none" : play_quote(p, got), play_node_name(p, write->src), play_quote(p, newest));
}

const char *hint_for_lost_update(struct play *p, uint64_t until)
{
	const struct trace *t = p->trace;
	FOR_EVENTS(done, p, 0, EVENT_SEND, "write_ok") {
		const struct event *write = trace_request(t, done);
		if (done->seq > until || lane_is_node(&p->lanes, done->src) || !write || !write->cause)
			continue;
		const struct event *input = trace_at(t, write->cause), *read = trace_request(t, input);
		if (!read || read->dst != write->dst || !has_type(t, read, "read") ||
			!fields_same(read->text, write->text, "key"))
			continue;
		const struct event *lost = last_change(t, write, done);
		struct slice got = field_value(trace_body(t, input), "value");
		if (!lost || (got.s && json_same(got, value_written(t, lost))))
			continue;
		return hint_diagnosis(p, lost->seq, write->seq, play_text(p, "lost update: %s read %s from key %s, and its "
			"write then replaced the %s that %s had stored. Does it update the key with cas, and read again if that "
			"fails?", play_node_name(p, write->src), got.s ? play_quote(p, got) : "nothing",
			play_quote(p, field_value(write->text, "key")), play_quote(p, value_written(t, lost)),
			play_node_name(p, lost->src)));
	}
	return nullptr;
}

static bool was_read_again(const struct event *read, const struct event *const *later, size_t n)
{
	for (size_t i = 0; i < n; i++)
		if (fields_same(read->text, later[i]->text, "key"))
			return true;
	return false;
}

/* The event of the last wrong claim, or else the last evidence; or NULL. */
static const struct event *wrong_event(const struct play *p)
{
	const struct finding_claim *claims = p->failure->data.claims;
	uint64_t claimed = 0, last = 0;
	for (size_t i = 0; i < FINDING_CLAIMS_MAX; i++)
		claimed = claims[i].is_wrong && claims[i].seq > claimed ? claims[i].seq : claimed;
	for (size_t i = 0; i < EVIDENCE_MAX; i++)
		last = p->result->evidence[i] > last ? p->result->evidence[i] : last;
	last = claimed ? claimed : last;
	return last - 1 < trace_count(p->trace) ? trace_at(p->trace, last) : NULL;
}

/* Only the node's last read of each key while it served the request counts. */
const char *advise_stale_read(struct slip_search *s)
{
	struct play *p = s->p;
	const struct event *wrong = wrong_event(p), *later[READS_MAX];
	const struct event *call = wrong && wrong->kind == EVENT_REPLY ? trace_request(p->trace, wrong) : NULL;
	size_t n = 0;
	if (!call)
		return NULL;
	for (uint64_t seq = wrong->seq; seq > call->seq && n < READS_MAX; seq--) {
		const struct event *e = trace_at(p->trace, seq);
		bool is_reply = e->kind == EVENT_RECV && e->dst == wrong->src &&
			e->src == lane_service(&p->lanes, SERVICE_SEQ_KV);
		const struct event *read = is_reply ? trace_request(p->trace, e) : NULL;
		if (!read || is_no_op(p->trace, read) || was_read_again(read, later, n))
			continue;
		later[n++] = read;
		const char *hint = has_type(p->trace, read, "read") ? describe(s, read, e) : NULL;
		if (hint)
			return hint;
	}
	return NULL;
}
