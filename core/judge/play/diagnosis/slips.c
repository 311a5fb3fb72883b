#include "slips.h"

#include "base/compare.h"
#include "fabric/sleep_watch.h"
#include "judge/play/kit.h"
#include "trace/field.h"
#include "trace/loops.h"
#include "verdict/body_text.h"
#include "verdict/log_text.h"

enum { SHORT_WAIT_MS = 5, UNHANDLED_MAX = 64 };

const struct event *slip_handler(const struct slip_search *s, const struct event *e)
{
	return e && e->cause ? trace_at(s->trace, e->cause) : NULL;
}

static bool has_node(const struct slip_search *s, int lane)
{
	return lane_is_node(&s->p->lanes, lane) && (s->nodes & lane_bit(lane));
}

bool slip_is_own_send(const struct slip_search *s, const struct event *e)
{
	return e->kind == EVENT_SEND && has_node(s, e->src) && !lane_is_client(&s->p->lanes, e->dst);
}

const char *slip_type(const struct slip_search *s, const struct event *e)
{
	return play_quote(s->p, trace_type_name(s->trace, e->type));
}

static const char *name_of(const struct slip_search *s, int lane)
{
	return lane_name(&s->p->lanes, lane);
}

/* --- what the SDK reported --- */

/* It takes time to notice a deadlock, so its report may follow the failure, and belongs to no handler. */
const char *slip_sdk_warning(struct slip_search *s)
{
	int64_t until_ns = s->p->result->kind == FINDING_SAFETY ? s->t_ns : INT64_MAX;
	struct slice text;
	FOR_TRACE(e, s->trace, 1) {
		if (e->t_ns > until_ns || !log_report(e, LOG_WARNING, &text) || (play_traitors(s->p) & lane_bit(e->src)))
			continue;
		bool is_late = play_time_is_exact(s->p) && e->cause && slip_handler(s, e)->t_ns < e->t_ns;
		s->found.events[0] = is_late && !log_handler(s->trace, e->cause) ? e->seq : log_handler(s->trace, e->cause);
		return play_text(s->p, "%.*s", SLICE_ARG(text));
	}
	return NULL;
}

/* Python says these only in the log. */
const char *slip_runtime_warning(struct slip_search *s)
{
	static const char *const signs[] = { "SyntaxWarning: \"is", "' was never awaited" };
	struct slice rest;
	for (uint64_t seq = 1; seq <= s->until; seq++)
		for (size_t i = 0; i < ARRAY_LEN(signs); i++) {
			const struct event *e = trace_at(s->trace, seq);
			if (!log_report(e, signs[i], &rest))
				continue;
			const char *slash = memrchr(e->text.s, '/', (size_t)(rest.s - e->text.s));
			const char *start = slash ? slash + 1 : e->text.s;
			s->found.events[0] = log_handler(s->trace, e->cause);
			return play_text(s->p, "Python warned: %.*s", (int)(rest.s + rest.n - start), start);
		}
	return NULL;
}

/* The arrival that the event reports as unhandled; or NULL. Older SDK copies only reply with error 10. */
static const struct event *unhandled_arrival(const struct slip_search *s, const struct event *e)
{
	struct slice rest;
	bool is_refusal = e->kind == EVENT_SEND && slice_is(trace_type_name(s->trace, e->type), "error") &&
		field_int_or(e->text, "code", 0) == ERROR_NOT_SUPPORTED && trace_request(s->trace, e) &&
		memmem(e->text.s, e->text.n, "no handler", strlen("no handler"));
	if (is_refusal)
		return trace_request(s->trace, e);
	if (!log_report(e, LOG_NO_HANDLER, &rest))
		return NULL;
	for (uint64_t seq = e->seq; seq > 0; seq--) { /* in real time, other inputs may have arrived since */
		const struct event *in = trace_at(s->trace, seq);
		if (in->kind == EVENT_RECV && in->dst == e->src &&
			slice_is(rest, play_text(s->p, "\"%s\" from %s", slip_type(s, in), name_of(s, in->src))))
			return in;
		if (e->seq - seq > UNHANDLED_MAX * UNHANDLED_MAX)
			break;
	}
	return NULL;
}

/* The message that `sent` acknowledges or answers, by its type and its handler; or NULL. */
static const struct event *answered_by(const struct slip_search *s, const struct event *sent)
{
	static const char *const endings[] = { "ok", "ack", "acked", "reply", "response" };
	const struct event *input = slip_handler(s, sent);
	if (!input || input->kind != EVENT_RECV || input->src != sent->dst)
		return NULL;
	for (size_t i = 0; i < ARRAY_LEN(endings); i++)
		if (slice_ends_with(trace_type_name(s->trace, sent->type), endings[i]))
			return trace_message(s->trace, input->msg);
	return NULL;
}

bool slip_is_copy(const struct event *e, const struct event *sent)
{
	return e->kind == EVENT_SEND && e->src == sent->src && e->type == sent->type &&
		body_hash(e->text) == body_hash(sent->text);
}

bool slip_is_repeated(const struct slip_search *s, const struct event *sent, uint64_t from)
{
	for (uint64_t seq = from + 1; seq <= s->until; seq++) {
		const struct event *e = trace_at(s->trace, seq), *input = slip_handler(s, e);
		if (e->dst == sent->dst && slip_is_copy(e, sent) && input && input->kind == EVENT_TIMER)
			return true;
	}
	return false;
}

/* The failure is an unanswered request, but its node served another of that type between this event and that one. */
static bool has_served_since(const struct slip_search *s, const struct event *e)
{
	const struct event *call = NULL;
	for (size_t i = 0; i < FINDING_CLAIMS_MAX; i++)
		call = s->p->failure->data.claims[i].is_wrong ? slip_cited(s, i) : call;
	for (uint64_t seq = e->seq; call && call->kind == EVENT_CALL && seq < call->seq; seq++) {
		const struct event *reply = trace_at(s->trace, seq), *request = trace_request(s->trace, reply);
		if (reply->kind == EVENT_REPLY && reply->src == call->dst && request && request->type == call->type &&
			!slice_is(trace_type_name(s->trace, reply->type), "error"))
			return true;
	}
	return false;
}

/* A node may ignore a bare acknowledgement on purpose. That matters only if it then retries too much. */
static const char *say_unhandled(struct slip_search *s, const struct event *e)
{
	const struct event *sent = trace_message(s->trace, e->msg);
	lane_set honest = lanes_all_nodes(&s->p->lanes) & ~play_traitors(s->p);
	if (!sent || !lane_is_node(&s->p->lanes, e->src) || !(honest & lane_bit(e->src)) ||
		!(has_node(s, e->src) || has_node(s, e->dst)) || slice_is(trace_type_name(s->trace, e->type), "error"))
		return NULL;
	if (has_served_since(s, e))
		return NULL;
	const struct event *asked = answered_by(s, sent);
	const char *fact = play_text(s->p, "%s has no handler for \"%s\", which %s sent it", name_of(s, e->dst),
		slip_type(s, e), name_of(s, e->src));
	if (asked && trace_is_request(s->trace, asked))
		return play_text(s->p, "%s without in_reply_to. An RPC's callback gets only what is sent with reply", fact);
	if (asked && !body_fields(sent->text) &&
		!(s->p->result->kind == FINDING_COST && slip_is_repeated(s, asked, e->seq)))
		return NULL;
	return play_text(s->p, "%s. Register one before the node runs, with exactly that type", fact);
}

const char *slip_no_handler(struct slip_search *s)
{
	for (uint64_t seq = 1, tried = 0; seq <= trace_count(s->trace) && tried < UNHANDLED_MAX; seq++) {
		const struct event *e = trace_at(s->trace, seq);
		struct slice rest;
		const struct event *arrival = e->t_ns <= s->t_ns ? unhandled_arrival(s, e) : NULL;
		const char *text = arrival && arrival->seq <= s->until ? say_unhandled(s, arrival) : NULL;
		tried += arrival || log_report(e, LOG_NO_HANDLER, &rest);
		if (text) {
			s->found.events[0] = arrival->seq;
			return text;
		}
	}
	return NULL;
}

/* --- replies --- */

const struct event *slip_cited(const struct slip_search *s, size_t i)
{
	const struct finding_data *data = &s->p->failure->data;
	uint64_t seq = i < FINDING_CLAIMS_MAX ? data->claims[i].seq :
		i < SLIP_CITED_MAX - 1 ? s->p->result->evidence[i - FINDING_CLAIMS_MAX] : data->subject.origin;
	return seq >= 1 && seq <= s->until ? trace_at(s->trace, seq) : NULL;
}

bool slip_is_cited(const struct slip_search *s, const struct event *call)
{
	for (size_t i = 0; i < SLIP_CITED_MAX; i++) {
		const struct event *e = slip_cited(s, i);
		e = e && e->kind == EVENT_RECV ? trace_message(s->trace, e->msg) : e;
		if (e && (e == call || e->cause == call->seq || e == trace_reply(s->trace, call)))
			return true;
	}
	return false;
}

/* The latest request of the node that had no reply when the timer fired. */
static const struct event *timed_out_request(const struct slip_search *s, const struct event *timer, uint64_t since)
{
	for (uint64_t seq = timer->seq; seq > since; seq--) {
		const struct event *e = trace_at(s->trace, seq);
		if (e->kind == EVENT_SEND && e->src == timer->src && trace_is_request(s->trace, e))
			return e;
	}
	return NULL;
}

const char *slip_reply_from_timeout(struct slip_search *s)
{
	for (size_t i = 0; i < SLIP_CITED_MAX; i++) {
		const struct event *e = slip_cited(s, i);
		e = e && e->kind == EVENT_CALL ? trace_reply(s->trace, e) : e;
		const struct event *timer = e && e->kind == EVENT_REPLY && e->seq <= s->until ? slip_handler(s, e) : NULL;
		const struct event *call = timer ? trace_request(s->trace, e) : NULL;
		if (!call || timer->kind != EVENT_TIMER || !slice_is(timer->text, RPC_TIMER))
			continue;
		const struct event *request = timed_out_request(s, timer, call->seq);
		if (!request)
			continue;
		s->found.events[0] = e->seq;
		if (e->t_ns - call->t_ns <= SHORT_WAIT_MS * NS_PER_MS)
			return play_text(s->p, "%s gave up on its %s after only %lld ms, and then replied. Timeouts are in "
				"milliseconds, not seconds", name_of(s, e->src), slip_type(s, request),
				(long long)((e->t_ns - call->t_ns + NS_PER_MS - 1) / NS_PER_MS));
		if (!slice_is(trace_type_name(s->trace, e->type), "error")) {
			s->found.question = "Does it check the type?";
			return play_text(s->p, "%s sent %s when an RPC timed out. The callback also runs then, with an error as "
				"its message", name_of(s, e->src), slip_type(s, e));
		}
	}
	return NULL;
}

/* The callback's message has hidden the client's request, so the reply answers that message. */
const char *slip_misdirected_reply(struct slip_search *s)
{
	for (size_t i = 0; i < SLIP_CITED_MAX; i++) {
		const struct event *call = slip_cited(s, i);
		if (!call || call->kind != EVENT_CALL || trace_reply(s->trace, call))
			continue;
		const char *type = play_text(s->p, "%s_ok", slip_type(s, call));
		FOR_TRACE(e, s->trace, call->seq) {
			const struct event *input = e->kind == EVENT_SEND && e->src == call->dst ? slip_handler(s, e) : NULL;
			if (!input || trace_request(s->trace, e) || lane_is_client(&s->p->lanes, e->dst))
				continue;
			bool is_timeout = input->kind == EVENT_TIMER && slice_is(input->text, RPC_TIMER);
			bool is_answer = input->kind == EVENT_RECV && input->src == e->dst && trace_request(s->trace, input);
			struct slice sent = trace_type_name(s->trace, e->type);
			if (!(is_timeout || is_answer) || !(slice_is(sent, type) || slice_is(sent, "error")))
				continue;
			s->found.events[0] = e->seq <= s->until ? e->seq : 0;
			s->found.question = play_text(s->p, "Does the RPC's callback reply to %s instead of the client's request?",
				is_timeout ? "the timeout's message" : "its own message");
			return play_text(s->p, "%s sent %s to %s, not to the client", name_of(s, e->src), slip_type(s, e),
				name_of(s, e->dst));
		}
	}
	return NULL;
}

/* --- sleeping --- */

static const char *say_sleep(struct play *p, uint64_t *handler)
{
	const struct sleeping_handler *sleeper = p->ops == &fabric_sim ? sim_sleeping_handler(p->fabric) : NULL;
	if (!sleeper || (p->result->timed_out && p->result->verdict == VERDICT_FAIL)) /* the verdict on a hang says it */
		return NULL;
	for (uint64_t seq = 1; seq <= trace_count(p->trace); seq++) {
		const struct event *e = trace_at(p->trace, seq), *input = &sleeper->input;
		if (e->kind == input->kind && e->t_ns == input->t_ns && e->dst == input->dst && e->msg == input->msg &&
			slice_eq(e->text, input->text)) {
			*handler = seq;
			return play_text(p, "%s slept or blocked in its handler for %s. That takes real time, but no simulated "
				"time, so nothing happens meanwhile. Wait with a timer", play_node_name(p, e->dst),
				e->kind == EVENT_TIMER && slice_is(e->text, RPC_TIMER) ? "an RPC's timeout" : handler_name(p, e));
		}
	}
	return NULL;
}

void slip_warn_of_sleep(struct play *p)
{
	const char *text = say_sleep(p, &(uint64_t){ 0 });
	if (text)
		result_warn(p->result, WARNING_SLEPT, LANE_NONE, "%s", text);
}

const char *slip_sleep(struct slip_search *s)
{
	return say_sleep(s->p, s->found.events);
}
