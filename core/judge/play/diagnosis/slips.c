#include "slips.h"

#include "body_text.h"
#include "compare.h"
#include "diagnosis.h"
#include "explain.h"
#include "explanation.h"
#include "field.h"
#include "kit.h"
#include "log_text.h"
#include "node_exit.h"
#include "sleep_watch.h"

enum { SHORT_WAIT_MS = 5, LONG_WAIT_MS = 1000, UNHANDLED_MAX = 64 };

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

static const char *sdk_warning(struct slip_search *s)
{
	struct slice text;
	for (uint64_t seq = 1; seq <= trace_count(s->trace); seq++) {
		const struct event *e = trace_at(s->trace, seq);
		if (e->t_ns <= s->t_ns && log_report(e, LOG_WARNING, &text) && !(play_traitors(s->p) & lane_bit(e->src)))
			return play_text(s->p, "%.*s", SLICE_ARG(text));
	}
	return NULL;
}

/* Python says these only in the log. */
static const char *runtime_warning(struct slip_search *s)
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

static bool is_repeated_after(const struct slip_search *s, const struct event *sent, uint64_t from)
{
	uint64_t hash = body_hash(sent->text);
	for (uint64_t seq = from + 1; seq <= s->until; seq++) {
		const struct event *e = trace_at(s->trace, seq);
		if (e->kind == EVENT_SEND && e->src == sent->src && e->dst == sent->dst && e->type == sent->type &&
			body_hash(e->text) == hash)
			return true;
	}
	return false;
}

static bool has_data(const struct event *sent)
{
	struct slice key, value;
	for (size_t pos = 0; json_member_next(sent->text, &pos, &key, &value);)
		if (!slice_is(key, "type") && !field_is_message_id(key))
			return true;
	return false;
}

/* A node may ignore a bare acknowledgement on purpose. That matters only if it then sends too much. */
static const char *say_unhandled(struct slip_search *s, const struct event *e)
{
	const struct event *sent = trace_message(s->trace, e->msg);
	lane_set honest = lanes_all_nodes(&s->p->lanes) & ~play_traitors(s->p);
	if (!sent || !lane_is_node(&s->p->lanes, e->src) || !(honest & lane_bit(e->src)) ||
		!(has_node(s, e->src) || has_node(s, e->dst)) || slice_is(trace_type_name(s->trace, e->type), "error"))
		return NULL;
	const struct event *asked = answered_by(s, sent);
	const char *fact = play_text(s->p, "%s has no handler for \"%s\", which %s sent it", name_of(s, e->dst),
		slip_type(s, e), name_of(s, e->src));
	if (asked && trace_is_request(s->trace, asked))
		return play_text(s->p, "%s without in_reply_to. An RPC's callback gets only what is sent with reply", fact);
	if (asked && !has_data(sent) && !(s->p->result->kind == FINDING_COST && is_repeated_after(s, asked, e->seq)))
		return NULL;
	return play_text(s->p, "%s. Register one before the node runs, with exactly that type", fact);
}

static const char *no_handler(struct slip_search *s)
{
	for (uint64_t seq = 1, tried = 0; seq <= trace_count(s->trace) && tried < UNHANDLED_MAX; seq++) {
		const struct event *e = trace_at(s->trace, seq);
		struct slice rest;
		const struct event *arrival = e->t_ns <= s->t_ns ? unhandled_arrival(s, e) : NULL;
		const char *text = arrival && arrival->seq <= s->until ? say_unhandled(s, arrival) : NULL;
		tried += arrival || log_report(e, LOG_NO_HANDLER, &rest);
		if (text) {
			s->event = arrival->seq;
			return text;
		}
	}
	return NULL;
}

/* --- replies --- */

/* The events of the finding's subject, evidence and claims, by an index below CITED_MAX; or NULL. */
enum { CITED_MAX = 1 + EVIDENCE_MAX + FINDING_CLAIMS_MAX };

static const struct event *cited_event(const struct slip_search *s, size_t i)
{
	const struct finding_data *data = &s->p->failure->data;
	uint64_t seq = i < FINDING_CLAIMS_MAX ? data->claims[i].seq :
		i < CITED_MAX - 1 ? s->p->result->evidence[i - FINDING_CLAIMS_MAX] : data->subject.origin;
	return seq >= 1 && seq <= s->until ? trace_at(s->trace, seq) : NULL;
}

bool slip_is_cited(const struct slip_search *s, const struct event *call)
{
	for (size_t i = 0; i < CITED_MAX; i++) {
		const struct event *e = cited_event(s, i);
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

static const char *reply_from_timeout(struct slip_search *s)
{
	for (size_t i = 0; i < CITED_MAX; i++) {
		const struct event *e = cited_event(s, i);
		e = e && e->kind == EVENT_CALL ? trace_reply(s->trace, e) : e;
		const struct event *timer = e && e->kind == EVENT_REPLY && e->seq <= s->until ? slip_handler(s, e) : NULL;
		const struct event *call = timer ? trace_request(s->trace, e) : NULL;
		if (!call || timer->kind != EVENT_TIMER || !slice_is(timer->text, RPC_TIMER))
			continue;
		const struct event *request = timed_out_request(s, timer, call->seq);
		if (!request)
			continue;
		s->event = e->seq;
		if (e->t_ns - call->t_ns <= SHORT_WAIT_MS * NS_PER_MS)
			return play_text(s->p, "%s gave up on its %s after only %lld ms, and then replied. Timeouts are in "
				"milliseconds, not seconds", name_of(s, e->src), slip_type(s, request),
				(long long)((e->t_ns - call->t_ns + NS_PER_MS - 1) / NS_PER_MS));
		if (!slice_is(trace_type_name(s->trace, e->type), "error"))
			return play_text(s->p, "%s sent %s when an RPC timed out. The callback also runs then, with an error as "
				"its message. Does it check the type?", name_of(s, e->src), slip_type(s, e));
	}
	return NULL;
}

/* The callback's message has hidden the client's request, so the reply answers that message. */
static const char *misdirected_reply(struct slip_search *s)
{
	for (size_t i = 0; i < CITED_MAX; i++) {
		const struct event *call = cited_event(s, i);
		if (!call || call->kind != EVENT_CALL || trace_reply(s->trace, call))
			continue;
		const char *type = play_text(s->p, "%s_ok", slip_type(s, call));
		for (uint64_t seq = call->seq; seq <= trace_count(s->trace); seq++) {
			const struct event *e = trace_at(s->trace, seq);
			const struct event *input = e->kind == EVENT_SEND && e->src == call->dst ? slip_handler(s, e) : NULL;
			if (!input || trace_request(s->trace, e) || lane_is_client(&s->p->lanes, e->dst))
				continue;
			bool is_timeout = input->kind == EVENT_TIMER && slice_is(input->text, RPC_TIMER);
			bool is_answer = input->kind == EVENT_RECV && input->src == e->dst && trace_request(s->trace, input);
			struct slice sent = trace_type_name(s->trace, e->type);
			if (!(is_timeout || is_answer) || !(slice_is(sent, type) || slice_is(sent, "error")))
				continue;
			s->event = e->seq <= s->until ? e->seq : 0;
			return play_text(s->p, "%s sent %s to %s, not to the client. Does the RPC's callback reply to %s "
				"instead of the client's request?", name_of(s, e->src), slip_type(s, e), name_of(s, e->dst),
				is_timeout ? "the timeout's message" : "its own message");
		}
	}
	return NULL;
}

/* --- sleeping --- */

static const char *say_sleep(struct play *p)
{
	const struct sleeping_handler *sleeper = p->ops == &fabric_sim ? sim_sleeping_handler(p->fabric) : NULL;
	if (!sleeper || p->result->timed_out) /* the verdict on a hang says it */
		return NULL;
	for (uint64_t seq = 1; seq <= trace_count(p->trace); seq++) {
		const struct event *e = trace_at(p->trace, seq), *input = &sleeper->input;
		if (e->kind == input->kind && e->t_ns == input->t_ns && e->dst == input->dst && e->msg == input->msg &&
			slice_eq(e->text, input->text))
			return play_text(p, "%s " WARNING_SLEPT " in its handler for %s. That takes real time, but no simulated "
				"time, so nothing happens meanwhile. Wait with a timer", play_node_name(p, e->dst),
				e->kind == EVENT_TIMER && slice_is(e->text, RPC_TIMER) ? "an RPC's timeout" : handler_name(p, e));
	}
	return NULL;
}

void slip_warn_of_sleep(struct play *p)
{
	const char *text = say_sleep(p);
	if (text && p->result->notices_n < NOTICES_MAX)
		p->result->notices[p->result->notices_n++] = xstrdup(text);
}

static const char *sleeping_handler(struct slip_search *s)
{
	return say_sleep(s->p);
}

/* --- the table --- */

enum failure_class { OF_SAFETY = 1, OF_PROGRESS = 2, OF_COST = 4, OF_OTHER = 8, OF_ANY = 15 };

enum slip_condition {
	IN_LOCKSTEP = 1,      /* it relies on the handler that produced an event */
	WITH_PEERS = 2,       /* a lone node's timers have nothing to send */
	IF_UNDIAGNOSED = 4,   /* the check's own diagnosis says more */
	DESPITE_DROPPING = 8, /* it can be why dlab dropped a line or stopped a node */
};

/* The first row that finds something decides. */
static const struct slip_kind {
	const char *id;
	unsigned explains;   /* enum failure_class */
	unsigned conditions; /* enum slip_condition */
	const char *(*find)(struct slip_search *);
} kinds[] = {
	{ SLIP_OF_SDK, OF_ANY, 0, sdk_warning },
	{ "runtime warning", OF_ANY, 0, runtime_warning },
	{ SLIP_OF_DESTINATION, OF_ANY, DESPITE_DROPPING, slip_unknown_destination },
	{ "no handler", OF_ANY, 0, no_handler },
	{ "rejected message", OF_ANY, 0, slip_rejected_message },
	{ SLIP_OF_NARROWING, OF_ANY, 0, slip_narrowed_number },
	{ SLIP_OF_IDENTIFIER, OF_SAFETY, IN_LOCKSTEP | IF_UNDIAGNOSED, slip_shared_identifier },
	{ SLIP_OF_REPEATS, OF_ANY & ~OF_SAFETY, DESPITE_DROPPING, slip_growing_list },
	{ "misdirected reply", OF_PROGRESS, IN_LOCKSTEP, misdirected_reply },
	{ "short timeout", OF_PROGRESS | OF_COST, IN_LOCKSTEP, slip_short_timeout },
	{ "reply from timeout", OF_ANY, IN_LOCKSTEP, reply_from_timeout },
	{ "sleep", OF_PROGRESS | OF_COST, IN_LOCKSTEP, sleeping_handler },
	{ SLIP_OF_LOOP, OF_PROGRESS | OF_COST, IN_LOCKSTEP, slip_shared_loop_variable },
	{ "replaced timer", OF_PROGRESS, IN_LOCKSTEP | WITH_PEERS, slip_replaced_timer },
	{ "stopped timer", OF_PROGRESS, IN_LOCKSTEP | WITH_PEERS, slip_stopped_timer },
	{ SLIP_OF_IDLE_TIMER, OF_PROGRESS, IN_LOCKSTEP | WITH_PEERS, slip_idle_timer },
};

/* Many checks do not say that they are about liveness. Those that waited a long time for something are. */
static bool has_waited(const struct slip_search *s)
{
	const char *property = s->p->failure->data.property;
	if (property && (strcmp(property, "availability") == 0 || strcmp(property, PROPERTY_PROTOCOL) == 0))
		return strcmp(property, "availability") == 0;
	for (size_t i = 0; i < CITED_MAX; i++)
		if (cited_event(s, i) && s->t_ns - cited_event(s, i)->t_ns >= LONG_WAIT_MS * NS_PER_MS)
			return true;
	return false;
}

static enum failure_class class_of(const struct slip_search *s)
{
	if (strcmp(s->p->result->rule, RULE_NO_FLOOD) == 0)
		return OF_COST;
	switch (s->p->result->kind) {
	case FINDING_SAFETY: return OF_SAFETY;
	case FINDING_LIVENESS: return OF_PROGRESS;
	case FINDING_COST: return OF_COST;
	default: return has_waited(s) ? OF_PROGRESS : OF_OTHER;
	}
}

/* A crash, a hang or a line that dlab dropped has to be fixed first. */
static bool has_plainer_cause(struct play *p)
{
	for (int node = 0; node < p->lanes.nodes; node++)
		if ((p->node[node].exit_status >= 0 && !p->node[node].may_end) || dropped_a_message(p, node))
			return true;
	return false;
}

static lane_set nodes_of_finding(struct play *p)
{
	const struct finding_data *data = &p->failure->data;
	lane_set all = lanes_all_nodes(&p->lanes), nodes = p->failure->accused;
	for (size_t i = 0; i < finding_claim_count(data); i++)
		nodes |= lane_is_node(&p->lanes, data->claims[i].node) ? lane_bit(data->claims[i].node) : 0;
	return (nodes & all ? nodes & all : all) & ~play_traitors(p);
}

json_t *slip_find(struct play *p)
{
	if (!p->failure || p->lab->kind != LAB_LINES)
		return NULL;
	struct slip_search s = { .p = p, .trace = p->trace, .until = trace_count(p->trace), .t_ns = p->result->t_ns,
		.nodes = nodes_of_finding(p) };
	const struct event *origin = cited_event(&s, CITED_MAX - 1);
	s.first_node = origin && has_node(&s, event_lane(origin)) ? event_lane(origin) : 0;
	while (s.until > 0 && trace_at(p->trace, s.until)->t_ns > s.t_ns)
		s.until--;
	bool is_obscured = has_plainer_cause(p);
	unsigned met = DESPITE_DROPPING | (play_steps_are_exact(p) ? IN_LOCKSTEP : 0U) |
		(p->lanes.nodes > 1 ? WITH_PEERS : 0U) |
		(json_array_size(json_get(p->result->explanation, "hint_events")) ? 0U : IF_UNDIAGNOSED);
	for (const struct slip_kind *kind = kinds; kind < kinds + ARRAY_LEN(kinds); kind++) {
		if (!(kind->explains & class_of(&s)) || (kind->conditions & ~met) ||
			(is_obscured && !(kind->conditions & DESPITE_DROPPING)))
			continue;
		s.event = 0;
		const char *text = kind->find(&s);
		if (text)
			return explanation_slip(kind->id, slice_of(text), s.event);
	}
	return NULL;
}
