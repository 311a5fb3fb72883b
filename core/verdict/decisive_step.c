/* decisive_step.c - chooses the accused node's steps about the subject, between its last right output and its first
 * wrong one, and among them the step in which the failure most likely began.
 *
 * A wrong vote or report is itself that step. A wrong reply to a read only shows earlier damage, so the search follows
 * the expected value, and the one that replaced it, to the input at which the node's outputs changed. The choice only
 * decides which events are shown, and the verdict states nothing about it. */
#include "body_text.h"
#include "field.h"
#include "inquiry.h"
#include "node_steps.h"

enum {
	STEPS_COMPARED = 1000, STEPS_SHOWN = 8, SAME_KIND_SHOWN = 2, RELAYS_MAX = 4, RARE_ONE_IN = 10,
	OVERTAKING_EVENTS = 200, RECENT_MS = 1000
};

/* The events of a node, or of all with LANE_NONE, that lie strictly between two others. */
struct window {
	int node;
	uint64_t after, before;
};

static bool is_input_in(const struct inquiry *q, struct window w, const struct event *e)
{
	int node = step_receiver(q->lanes, e);
	return node != LANE_NONE && (w.node == LANE_NONE || w.node == node);
}

static const struct event *first_input_with(const struct inquiry *q, struct window w, struct slice value,
	struct slice absent)
{
	for (uint64_t seq = w.after + 1; value.n && seq < w.before; seq++) {
		const struct event *e = trace_at(q->trace, seq);
		if (e->msg && is_input_in(q, w, e) && subject_carries(q, e, value) && !subject_carries(q, e, absent))
			return e;
	}
	return NULL;
}

static const struct event *crash_in(const struct inquiry *q, struct window w)
{
	const struct event *crash = inquiry_last(q, EVENT_KILL, w.node, w.before - 1);
	return crash && crash->seq > w.after && !q->run->needs_no_crash ? crash : NULL;
}

/* The input is late, a duplicate, or was sent before one of its type that has already arrived. It may be NULL. */
static bool is_stale_input(const struct inquiry *q, const struct event *e)
{
	if (!e || e->kind != EVENT_RECV)
		return false;
	for (uint64_t seq = e->seq - 1; seq && seq + OVERTAKING_EVENTS > e->seq; seq--) {
		const struct event *other = trace_at(q->trace, seq);
		if (other->kind == EVENT_RECV && other->src == e->src && other->dst == e->dst && other->type == e->type &&
			other->msg > e->msg)
			return true;
	}
	return inquiry_is_unusual_arrival(q, e);
}

/* --- the steps of a window --- */

struct scored_step {
	const struct event *input;
	uint64_t kind, content; /* hashes of the types of its input and outputs, and of its input's fields */
	int score;              /* 0: it is not to be shown */
};

/* Another read changes nothing, and neither does a timer of the SDK that found nothing to do. */
static struct scored_step read_step(const struct inquiry *q, struct window w, const struct event *input)
{
	const struct event *read = inquiry_request(q, q->first_wrong);
	bool is_inside = input->seq > w.after, concerns = is_inside && subject_concerns(q, input);
	uint64_t outputs = 0, name = input->type;
	for (size_t i = 0; !input->msg && i < input->text.n; i++) /* without a timer's number */
		name = input->text.s[i] >= 'A' ? hash_bytes(name, &input->text.s[i], 1) : name;
	for (const struct event *e = input; (e = inquiry_next_output(q, input, e));) {
		outputs |= slice_is(e->text, SDK_RPC_TIMER) ? 0 : (uint64_t)1 << (e->type * 7U + e->kind) % 64;
		concerns = concerns || (is_inside && subject_concerns(q, e));
	}
	bool is_idle = (!outputs && slice_is(input->text, SDK_RPC_TIMER)) || inquiry_is_startup(q, input) ||
		(read && input->kind == EVENT_CALL && input->type == read->type);
	return (struct scored_step){ input, hash_bytes(name, &outputs, sizeof outputs),
		input->msg ? body_hash(trace_body(q->trace, input)) : 0, concerns && !is_idle };
}

/* A step counts for more if it is new, of a rare kind, brings data, above all from a peer, or is stale. */
static void score_step(const struct inquiry *q, struct scored_step *latest_first, size_t n, size_t at)
{
	struct scored_step *s = &latest_first[at];
	size_t same_kind = 0;
	bool is_new = true, has_data = s->input->msg && body_fields(trace_body(q->trace, s->input));
	for (size_t i = 0; i < n; i++) {
		same_kind += latest_first[i].kind == s->kind;
		is_new &= i <= at || latest_first[i].kind != s->kind || latest_first[i].content != s->content;
	}
	s->score += 2 * is_new + 2 * (same_kind * RARE_ONE_IN <= n) + has_data;
	if (has_data && s->input->kind == EVENT_RECV && !inquiry_request(q, s->input))
		s->score++;
	if (has_data && is_stale_input(q, s->input))
		s->score += 3;
}

/* Nominates the best steps of each kind, and returns the very best; or NULL. Of equal steps, the later one wins. */
static const struct event *nominate_steps(struct inquiry *q, struct window w)
{
	struct scored_step *steps = arena_zero(&q->arena, STEPS_COMPARED * sizeof *steps), *shown[STEPS_SHOWN];
	size_t n = 0, shown_n = 0;
	int highest = 0;
	for (uint64_t seq = w.before - 1; seq && n < STEPS_COMPARED; seq--)
		if (is_input_in(q, w, trace_at(q->trace, seq)))
			steps[n++] = read_step(q, w, trace_at(q->trace, seq));
	for (size_t i = 0; i < n; i++) {
		if (steps[i].score)
			score_step(q, steps, n, i);
		highest = steps[i].score > highest ? steps[i].score : highest;
	}
	for (int score = highest; score > 0; score--)
		for (size_t i = 0; i < n && shown_n < STEPS_SHOWN; i++) {
			int same_kind = 0;
			for (size_t k = 0; k < shown_n; k++)
				same_kind += shown[k]->kind == steps[i].kind;
			if (steps[i].score == score && same_kind < SAME_KIND_SHOWN) {
				shown[shown_n++] = &steps[i];
				inquiry_nominate(q, steps[i].input, RANK_STEP);
			}
		}
	return shown_n ? shown[0]->input : NULL;
}

/* A node may be asked the same many times. This is from its last different reply to the first one like `wrong`. */
static struct window window_of_reply(const struct inquiry *q, const struct event *wrong)
{
	const struct event *request = inquiry_request(q, wrong);
	struct window w = { wrong->src, 0, wrong->cause ? wrong->cause : wrong->seq };
	for (uint64_t seq = wrong->seq - 1; request && seq && !w.after; seq--) {
		const struct event *e = trace_at(q->trace, seq);
		const struct event *asked = step_writer(q->lanes, e) == w.node ? inquiry_request(q, e) : NULL;
		if (!asked || asked->type != request->type || body_hash(asked->text) != body_hash(request->text))
			continue;
		if (body_hash(e->text) != body_hash(wrong->text) || (q->first != q->origin && e == q->last_right))
			w.after = seq;
		else if (!q->last_right || seq > q->last_right->seq)
			w.before = seq;
	}
	return w;
}

/* --- a wrong result --- */

/* The node's last output with the expected value, unless it only echoed a peer's message. */
static const struct event *last_right_output(const struct inquiry *q, struct window w)
{
	for (uint64_t seq = w.before - 1; seq > w.after; seq--) {
		const struct event *e = trace_at(q->trace, seq), *input = inquiry_cause(q, e);
		if (step_writer(q->lanes, e) != w.node || !input || !subject_carries(q, e, q->expected))
			continue;
		if (input->kind != EVENT_RECV || !subject_carries(q, input, q->expected))
			return e;
	}
	return NULL;
}

static uint64_t first_wrong_output(const struct inquiry *q, struct window w)
{
	for (uint64_t seq = w.after + 1; seq < w.before; seq++) {
		const struct event *e = trace_at(q->trace, seq);
		if (step_writer(q->lanes, e) == w.node && subject_carries(q, e, q->returned) &&
			!subject_carries(q, e, q->expected))
			return seq;
	}
	return w.before;
}

/* The node got the expected value. It lost it in a crash, let another message replace it, or never kept it. */
static const struct event *where_value_was_lost(struct inquiry *q, struct window w, const struct event *arrival)
{
	bool knew_other = first_input_with(q, (struct window){ w.node, 0, arrival->seq }, q->returned, SLICE(""));
	w.after = arrival->seq;
	const struct event *held = last_right_output(q, w);
	if (arrival == inquiry_request(q, q->last_right))
		arrival = q->last_right;
	w.after = held ? held->seq : w.after;
	w.before = first_wrong_output(q, w);
	if (crash_in(q, w))
		return arrival;
	const struct event *best = nominate_steps(q, w), *other = first_input_with(q, w, q->returned, q->expected);
	bool is_replaced = other && (held || !knew_other || arrival->kind != EVENT_RECV || is_stale_input(q, other));
	if (!other && held && !subject_carries(q, best, q->expected))
		other = best;
	q->runner_up = is_replaced ? arrival : other;
	return is_replaced ? other : arrival;
}

/* The value never reached the node: its last loss on the way there, or else its last step to a new node. */
static const struct event *where_value_stopped(const struct inquiry *q, struct window w)
{
	const struct event *lost = NULL, *furthest = NULL;
	lane_set reached = 0;
	for (uint64_t seq = w.after + 1; seq < w.before; seq++) {
		const struct event *e = trace_at(q->trace, seq);
		if (!e->msg || e->kind == EVENT_SEND || !inquiry_has(q, ~reached, e->dst) ||
			!subject_carries(q, e, q->expected))
			continue;
		lost = e->kind == EVENT_DROP && e->dst == w.node ? e : lost;
		furthest = e->kind == EVENT_DROP ? furthest : e;
		reached |= e->kind == EVENT_DROP ? 0 : lane_bit(e->dst);
	}
	return lost ? lost : furthest;
}

/* The message from which the node took its wrong result, if no better one had come for that request; or NULL. */
static const struct event *relayed_from(const struct inquiry *q, const struct event *wrong)
{
	const struct event *input = inquiry_cause(q, wrong), *request = inquiry_request(q, wrong);
	if (!input || !request || input->kind != EVENT_RECV || input->msg == request->msg ||
		!lane_is_node(q->lanes, input->src) ||
		first_input_with(q, (struct window){ wrong->src, request->seq, wrong->seq }, q->expected, SLICE("")))
		return NULL;
	return input->type == wrong->type || subject_carries(q, input, q->returned) ? inquiry_cause(q, input) : NULL;
}

/* The subject is an earlier operation that no single value stands for, such as a transfer. Any node may have erred. */
static const struct event *where_operation_failed(struct inquiry *q, const struct event *wrong)
{
	const struct event *best = nominate_steps(q, (struct window){ LANE_NONE, q->origin->seq, wrong->seq });
	const struct event *reply = trace_reply(q->trace, q->origin);
	if (!reply || reply->seq > wrong->seq)
		reply = q->origin;
	q->runner_up = is_stale_input(q, best) ? reply : best;
	return is_stale_input(q, best) ? best : q->response ? q->response : reply;
}

/* The check's last right operation, if it was an update at the node that then returned the wrong result; or NULL. */
static const struct event *last_update(const struct inquiry *q, const struct event *read)
{
	const struct event *update = inquiry_request(q, q->last_right);
	update = update ? update : q->last_right;
	return update && read && update->dst == read->dst && update->type != read->type ? q->last_right : NULL;
}

static const struct event *cause_of_result(struct inquiry *q, const struct event *wrong)
{
	if (subject_is_operation(q))
		return where_operation_failed(q, wrong);
	for (int i = 0; i < RELAYS_MAX && relayed_from(q, wrong); i++)
		wrong = relayed_from(q, wrong);
	const struct event *request = inquiry_request(q, wrong), *input = inquiry_cause(q, wrong);
	bool is_local = !request || !input || input->msg == request->msg;
	bool is_subject = q->origin && slice_eq(q->expected, q->name);
	struct window all = { wrong->src, is_subject ? q->origin->seq - 1 : 0, wrong->seq };
	if (!is_local && first_input_with(q, (struct window){ all.node, request->seq, all.before }, q->expected, SLICE("")))
		return wrong;
	const struct event *arrival = first_input_with(q, all, q->expected, SLICE(""));
	if (arrival)
		return where_value_was_lost(q, all, arrival);
	if (q->expected.n && q->run->is_safety) /* the read asked too few nodes, or else the write did */
		return wrong->kind == EVENT_REPLY || !q->last_right ? wrong : q->last_right;
	if (q->expected.n)
		return where_value_stopped(q, all);
	struct window w = window_of_reply(q, wrong);
	w.after = q->last_right && q->last_right->seq > w.after ? q->last_right->seq : w.after;
	const struct event *best = nominate_steps(q, w), *carrier = first_input_with(q, w, q->returned, SLICE(""));
	if (is_local && q->returned.n && !carrier && last_update(q, request)) /* the value never left the node */
		return q->last_right;
	if (!is_local || !best || (best->kind == EVENT_CALL && request && body_fields(request->text)))
		return wrong;
	q->runner_up = best;
	return carrier && !is_stale_input(q, best) ? carrier : best;
}

/* It returns what the node has stored, and is neither a mere acknowledgement nor computed from its request. */
static bool is_result(const struct inquiry *q, const struct event *e)
{
	const struct event *request = inquiry_request(q, e);
	const char *property = q->run->finding ? q->run->finding->property : NULL;
	if (!request || !body_fields(e->text) || (property && strcmp(property, PROPERTY_PROTOCOL) == 0))
		return false;
	if (field_is(e->text, "type", "error") || (request == q->origin && body_fields(request->text)))
		return q->expected.n && q->last_right;
	return e->kind == EVENT_REPLY || !body_fields(request->text);
}

/* --- any failure --- */

/* If the answer to a message was lost, the exchange continues when that message arrives again. */
static const struct event *after_lost_answer(const struct inquiry *q, const struct event *arrival)
{
	const struct event *answer = inquiry_first_sent(q, arrival), *end = answer ? inquiry_fate(q, answer) : NULL;
	if (!end || end->kind != EVENT_DROP || end->dst != arrival->src)
		return arrival;
	for (uint64_t seq = end->seq; seq <= q->until; seq++) {
		const struct event *e = trace_at(q->trace, seq);
		if (e->kind == EVENT_RECV && e->src == arrival->src && e->dst == arrival->dst && e->type == arrival->type)
			return e;
	}
	return arrival;
}

/* The last message that a request led to; one that came back to its node, if there is any. */
static const struct event *end_of_chain(struct inquiry *q, const struct event *request)
{
	const struct event *last = request, *last_back = NULL;
	bool *follows = arena_zero(&q->arena, trace_count(q->trace) + 1);
	follows[request->seq] = true;
	for (uint64_t seq = request->seq + 1; seq <= q->until; seq++) {
		const struct event *e = trace_at(q->trace, seq), *cause = inquiry_cause(q, e);
		follows[seq] = cause && follows[cause->seq];
		if (!follows[seq] || step_receiver(q->lanes, e) == LANE_NONE)
			continue;
		last = e;
		last_back = e->dst == request->dst ? e : last_back;
	}
	q->runner_up = last;
	return last_back ? last_back : after_lost_answer(q, last);
}

/* The node had to act while the request was waiting, so its steps in that time matter more than earlier ones. */
static const struct event *cause_of_waiting(struct inquiry *q, const struct event *request)
{
	const struct event *best = nominate_steps(q, (struct window){ request->dst, request->seq, q->until + 1 });
	const struct event *end = end_of_chain(q, request);
	bool is_later_message = best && best->kind == EVENT_RECV && best->seq > end->seq;
	if (request == q->first_wrong && q->runner_up == end && is_later_message)
		q->runner_up = best;
	return end;
}

/* What a timer sends to a peer depends on that peer's last answer. Returns its arrival, or NULL. */
static const struct event *last_answer_from(const struct inquiry *q, struct window w, int peer)
{
	for (uint64_t seq = w.before - 1; seq > w.after; seq--) {
		const struct event *e = trace_at(q->trace, seq);
		if (is_input_in(q, w, e) && e->src == peer && inquiry_request(q, e))
			return e;
	}
	return NULL;
}

/* If a message has arrived and there is still no progress, its sender has done its part. So has a node that answers. */
static const struct event *where_exchange_ended(const struct inquiry *q, const struct event *sent)
{
	const struct event *arrival = inquiry_fate(q, sent), *answer = inquiry_first_sent(q, arrival);
	const struct event *back = answer && answer->dst == sent->src ? inquiry_fate(q, answer) : NULL;
	if (back && back->kind == EVENT_RECV && !inquiry_request(q, sent) && inquiry_step(q, back))
		return back;
	return arrival && arrival->kind == EVENT_RECV && inquiry_step(q, arrival) ? arrival : sent;
}

static const struct event *diagnosed_event(struct inquiry *q)
{
	for (size_t i = json_array_size(q->run->diagnosed); i-- > 0;) {
		uint64_t seq = (uint64_t)json_integer_value(json_array_get(q->run->diagnosed, i));
		const struct event *e = seq - 1 < q->until ? trace_at(q->trace, seq) : NULL;
		if (!e || !inquiry_step(q, e) || (e->msg && q->claims_n > 1 && !subject_concerns(q, e)))
			continue;
		bool is_stall = !q->run->is_safety && !q->run->is_cost && !inquiry_is_wrong(q, e);
		bool is_last = i + 1 == json_array_size(q->run->diagnosed);
		return is_stall && is_last && e->kind == EVENT_SEND ? where_exchange_ended(q, e) : e;
	}
	return NULL;
}

/* The check's last claim about a step in the window; or NULL. */
static const struct event *last_claim_in(const struct inquiry *q, struct window w)
{
	for (size_t i = q->claims_n; i-- > 0;) {
		uint64_t seq = q->claims[i].seq;
		if (q->claims[i].node == w.node && seq && seq < w.before && inquiry_step(q, trace_at(q->trace, seq)))
			return trace_at(q->trace, seq);
	}
	return NULL;
}

/* What a node has forgotten was either not saved, or not loaded in its first step after the crash. */
static void nominate_recovery(struct inquiry *q, const struct event *crash)
{
	for (uint64_t seq = crash->seq; seq <= q->until && !q->recovery; seq++)
		q->recovery = step_receiver(q->lanes, trace_at(q->trace, seq)) == crash->src ? trace_at(q->trace, seq) : NULL;
	inquiry_nominate(q, crash, RANK_EVIDENCE);
	inquiry_nominate(q, q->recovery, RANK_TRIGGER);
}

/* If the diagnosis blames a crash before this event, the damage is in what the node had saved until then. */
static const struct event *before_cited_crash(const struct inquiry *q, const struct event *e)
{
	const struct event *crash = crash_in(q, (struct window){ event_lane(e), 0, e->seq }), *own = NULL;
	if (crash && inquiry_is_diagnosed(q, crash))
		own = last_claim_in(q, (struct window){ crash->src, 0, crash->seq });
	return own ? own : e;
}

static bool is_recent(const struct event *e, const struct event *wrong)
{
	return wrong->t_ns - e->t_ns < RECENT_MS * NS_PER_MS;
}

static const struct event *cause_of_output(struct inquiry *q, const struct event *wrong, const struct event *step)
{
	struct window w = { step->dst, 0, step->seq };
	const struct event *own = last_claim_in(q, w), *request = inquiry_request(q, wrong);
	w.after = own ? own->seq : 0;
	const struct event *crash = crash_in(q, w), *found = is_result(q, wrong) ? cause_of_result(q, wrong) : NULL;
	if (crash && (own || found || is_recent(crash, wrong)))
		nominate_recovery(q, crash);
	for (size_t i = 0; found && i < q->claims_n && q->claims[i].seq - 1 < step->seq - 1; i++) /* the check knows best */
		if (q->claims[i].seq > found->seq && trace_at(q->trace, q->claims[i].seq)->kind == EVENT_RECV)
			found = trace_at(q->trace, q->claims[i].seq);
	if (found && (q->expected.n || !own || subject_is_operation(q) || (own->kind != EVENT_RECV && !crash)))
		return found;
	if (wrong->kind == EVENT_CALL || (request && step->kind == EVENT_TIMER && !q->run->is_safety))
		return cause_of_waiting(q, request ? request : wrong);
	const struct event *best = nominate_steps(q, w);
	if (own && !crash && step->kind == EVENT_TIMER && wrong->kind == EVENT_SEND && last_answer_from(q, w, wrong->dst))
		return last_answer_from(q, w, wrong->dst);
	if (is_stale_input(q, best) && is_recent(best, wrong))
		q->runner_up = best;
	inquiry_nominate(q, own && best && best->kind != EVENT_CALL ? best : NULL, RANK_TRIGGER);
	return own && (crash || (own->kind == EVENT_RECV && step->kind != EVENT_RECV)) ? own : wrong;
}

/* The rule was broken by something that did not happen. */
static const struct event *cause_of_silence(struct inquiry *q)
{
	lane_set nodes = q->silent ? q->silent : q->suspects;
	struct window w = { LANE_NONE, 0, q->until + 1 };
	for (int node = q->lanes->nodes; node-- > 0 && (q->silent || lane_set_count(nodes) == 1);)
		w.node = inquiry_has(q, nodes, node) ? node : w.node;
	const struct event *own = last_claim_in(q, w);
	w.after = q->silent && q->first ? q->first->seq : 0;
	q->runner_up = nominate_steps(q, w);
	return own ? own : q->runner_up;
}

/* A step is shown by the event that the check cites in it, or else by its input. A timer is shown by what it sent. */
static const struct event *shown_for(const struct inquiry *q, const struct event *e)
{
	if (!e || step_receiver(q->lanes, e) == LANE_NONE || q->rank[e->seq] == RANK_CLAIM)
		return e;
	for (const struct event *output = e; e->kind != EVENT_RECV && (output = inquiry_next_output(q, e, output));)
		if (q->rank[output->seq] >= RANK_EVIDENCE)
			return output;
	return e->kind == EVENT_TIMER && inquiry_first_sent(q, e) ? inquiry_first_sent(q, e) : e;
}

/* A diagnosis may cite only a symptom: the wrong output itself, or a message to a node that it could not reach. */
static bool is_symptom(const struct inquiry *q, const struct event *e)
{
	const struct event *end = inquiry_fate(q, e);
	bool is_unreachable = end && end->kind == EVENT_DROP && (end->why == DROP_CUT || end->why == DROP_DEAD);
	return !q->run->is_safety && !q->run->is_cost && (e == q->first_wrong || is_unreachable);
}

void nominate_decisive_step(struct inquiry *q)
{
	const struct event *wrong = q->first_wrong, *step = wrong ? inquiry_step(q, wrong) : NULL, *found = wrong;
	bool is_evident = q->run->is_cost || (step && (wrong->kind == EVENT_EXIT || wrong->kind == EVENT_BAD));
	if (!is_evident)
		found = step ? cause_of_output(q, wrong, step) : cause_of_silence(q);
	const struct event *diagnosed = is_evident && step && !q->run->is_cost ? NULL : diagnosed_event(q);
	if (diagnosed && step && found && found->kind == EVENT_RECV && is_symptom(q, diagnosed))
		diagnosed = NULL;
	if (diagnosed && found && inquiry_step(q, diagnosed) != inquiry_step(q, found))
		q->runner_up = found;
	q->decisive = shown_for(q, diagnosed ? before_cited_crash(q, diagnosed) : found);
	q->runner_up = shown_for(q, q->runner_up);
	inquiry_nominate(q, q->decisive, RANK_EVIDENCE);
	inquiry_nominate(q, q->runner_up, RANK_TRIGGER);
}
