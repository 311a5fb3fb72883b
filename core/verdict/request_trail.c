/* request_trail.c - the messages that an unanswered request caused, and where they ended or began to loop.
 *
 * In lockstep, every message is sent by the handler of one input, so the trace has the request's tree of consequences.
 * A timer has no known cause. A message from a timer joins the tree if it retransmits a request that is there. */
#include "body_text.h"
#include "inquiry.h"

enum { HOPS_MAX = 32, HOPS_SHOWN = 7, LOOP_MIN = 4, WAITED_MS = 100, COLUMNS = 80 };

/* The request's messages of one type on one link. */
struct hop {
	const struct event *first, *last, *last_arrival, *last_loss;
	unsigned sent, arrived, lost, retries;
	bool continues; /* a handler of one of them sent something */
};

struct trail {
	struct inquiry *q;
	uint32_t *depth; /* by seq: the number of messages from the request to this event, plus 1; 0: unrelated */
	const struct event *deepest;
	struct hop hop[HOPS_MAX];
	size_t n;
};

/* The latest cited request without a successful reply. */
static const struct op *failed_request(const struct inquiry *q)
{
	const struct op *found = NULL;
	for (size_t i = 0; i < history_count(q->run->history); i++) {
		const struct op *op = history_at(q->run->history, i);
		if (op->status == OP_SKIPPED || !op->call_seq || op->call_seq > q->until)
			continue;
		if (inquiry_is_evidence(q, op->call_seq) || inquiry_is_evidence(q, op->return_seq))
			found = op->status != OP_OK ? op : found && !found->answer.n ? found : NULL;
	}
	return found;
}

static bool is_same_hop(const struct event *a, const struct event *b)
{
	return a->src == b->src && a->dst == b->dst && a->type == b->type;
}

static struct hop *hop_of(struct trail *t, const struct event *e)
{
	for (size_t i = 0; i < t->n; i++)
		if (is_same_hop(t->hop[i].first, e))
			return &t->hop[i];
	return NULL;
}

static void count_message(struct trail *t, const struct event *e)
{
	struct hop *h = hop_of(t, e);
	if (!h && t->n == HOPS_MAX)
		return;
	if (!h) {
		h = &t->hop[t->n++];
		*h = (struct hop){ .first = e };
	}
	const struct event *end = inquiry_fate(t->q, e);
	h->sent++;
	h->last = e;
	if (end && end->kind == EVENT_RECV) {
		h->arrived++;
		h->last_arrival = end;
	} else if (end) {
		h->lost++;
		h->last_loss = end;
	}
}

static void extend(struct trail *t, const struct event *e)
{
	const struct event *cause = inquiry_cause(t->q, e);
	if (!cause || !e->msg)
		return;
	uint32_t depth = t->depth[cause->seq];
	struct hop *same = e->kind == EVENT_SEND && cause->kind == EVENT_TIMER ? hop_of(t, e) : NULL;
	if (same && trace_is_request(t->q->trace, e) &&
		trace_exchange(t->q->trace, e) == trace_exchange(t->q->trace, same->last) &&
		body_hash(e->text) == body_hash(same->last->text)) {
		same->retries++;
		depth = 1;
	}
	if (!depth)
		return;
	struct hop *before = cause->kind == EVENT_RECV ? hop_of(t, cause) : NULL;
	if (before)
		before->continues = true;
	t->depth[e->seq] = depth + (e->kind == EVENT_SEND);
	if (e->kind != EVENT_SEND)
		return;
	count_message(t, e);
	if (!t->deepest || t->depth[e->seq] > t->depth[t->deepest->seq])
		t->deepest = e;
}

static bool tell_loop(struct trail *t)
{
	const struct event *first = NULL;
	lane_set nodes = 0, passed = 0;
	unsigned times = 0;
	uint64_t round = 0, first_round = 0; /* hashes of the messages between two of the repeated one */
	for (const struct event *e = t->deepest; e && t->depth[e->seq]; e = inquiry_cause(t->q, e)) {
		passed |= lane_is_client(t->q->lanes, e->src) ? 0 : lane_bit(e->src);
		if (e->kind != EVENT_SEND)
			continue;
		if (!is_same_hop(e, t->deepest) || body_hash(e->text) != body_hash(t->deepest->text)) {
			round += body_hash(e->text);
			continue;
		}
		if (times > 1 && round != first_round) /* equal replies to different requests are progress */
			break;
		first_round = round;
		round = 0;
		first = e;
		nodes = passed;
		times++;
	}
	if (times < LOOP_MIN)
		return false;
	struct buf names = BUF_EMPTY;
	lane_set_print(&names, t->q->lanes, nodes);
	inquiry_fact(t->q, "request", "a loop through %s: %s sent the same %s %u times, each as a result of the one before "
		"(events %llu to %llu)", inquiry_take(t->q, &names), inquiry_name(t->q, first->src), inquiry_type(t->q, first),
		times, (unsigned long long)first->seq, (unsigned long long)t->deepest->seq);
	inquiry_conclude(t->q, "request", PRIORITY_CONCLUSION, "%s",
		json_get_string(json_array_get(t->q->facts, json_array_size(t->q->facts) - 1), "text", ""));
	inquiry_nominate(t->q, first, RANK_TRAIL);
	return true;
}

static void tell_hop(struct inquiry *q, const struct hop *h)
{
	struct buf b = BUF_EMPTY;
	const char *to = inquiry_name(q, h->first->dst);
	if (h->sent > 1)
		buf_printf(&b, "sent %u times until %s", h->sent, inquiry_time(q, h->last));
	else
		buf_printf(&b, "sent at %s", inquiry_time(q, h->first));
	if (h->retries)
		buf_printf(&b, " (%u of them retransmitted)", h->retries);
	if (h->lost)
		buf_printf(&b, "; %u lost", h->lost);
	if (h->lost && h->last_loss->why != DROP_LOSS)
		buf_printf(&b, " (the last: %s)", h->last_loss->why == DROP_CUT ? "partition" : drop_text(h->last_loss->why));
	if (h->sent > h->arrived + h->lost)
		buf_printf(&b, "; %u still in flight", h->sent - h->arrived - h->lost);
	if (h->arrived)
		buf_printf(&b, "; %u arrived", h->arrived);
	if (h->arrived && !h->continues)
		buf_printf(&b, ", and %s sent nothing before its next input", to);
	inquiry_fact(q, "request", "- %s -> %s %s: %s", inquiry_name(q, h->first->src), to, inquiry_type(q, h->first),
		inquiry_take(q, &b));
	inquiry_nominate(q, h->first, h->continues ? RANK_CAUSE : RANK_TRAIL);
}

/* The beginning and the ends of the trail say more than its middle. */
static void tell_hops(struct trail *t)
{
	for (size_t i = 0; i < t->n; i++)
		if (t->n <= HOPS_SHOWN || i < 2 || t->n - i <= HOPS_SHOWN - 3)
			tell_hop(t->q, &t->hop[i]);
		else if (i == 2)
			inquiry_fact(t->q, "request", "- ...");
}

static bool is_last_on_link(const struct inquiry *q, const struct event *sent)
{
	for (uint64_t seq = sent->seq + 1; seq <= trace_count(q->trace); seq++)
		if (trace_at(q->trace, seq)->kind == EVENT_SEND && is_same_hop(trace_at(q->trace, seq), sent))
			return false;
	return true;
}

/* Where the request's consequences end: at its latest message. A timer may still act on the request later, so a
 * diagnosis is preferred, and a message that is followed by another of its type is no certain end. */
static void conclude(struct trail *t, const struct event *call, bool has_waited)
{
	struct inquiry *q = t->q;
	const struct hop *h = NULL;
	for (size_t i = 0; i < t->n; i++)
		h = !h || t->hop[i].last->seq > h->last->seq ? &t->hop[i] : h;
	if (!q->run->has_causes || q->lanes->nodes == 1 || !has_waited)
		return;
	if (!h) {
		inquiry_conclude(q, "request", PRIORITY_STATE, "%s's handler of %s sent nothing to another node",
			inquiry_name(q, call->dst), inquiry_type(q, call));
		return;
	}
	if (json_array_size(q->run->diagnosed))
		return;
	const struct event *end = inquiry_fate(q, h->last);
	if (!is_last_on_link(q, h->last)) {
		if (end && end->kind == EVENT_RECV && !h->continues && !trace_request(q->trace, end))
			inquiry_conclude(q, "request", PRIORITY_STATE + PRIORITY_STEP, "%s received %s from %s at %s, and sent "
				"nothing in that step", inquiry_name(q, end->dst), inquiry_type(q, end), inquiry_name(q, end->src),
				inquiry_time(q, end));
		return;
	}
	const char *fate = !end ? "was still in flight" : end->kind == EVENT_DROP ? "was lost" : "arrived";
	const char *times = h->sent > 1 ? arena_printf(&q->arena, ", the last of %u", h->sent) : "";
	inquiry_conclude(q, "request", PRIORITY_CONCLUSION, "the last message traced to this %s is %s from %s to %s at "
		"%s%s. It %s", inquiry_type(q, call), inquiry_type(q, h->last), inquiry_name(q, h->last->src),
		inquiry_name(q, h->last->dst), inquiry_time(q, h->last), times, fate);
	inquiry_nominate(q, h->last, RANK_TRIGGER);
}

bool explain_request(struct inquiry *q)
{
	const struct op *op = failed_request(q);
	const struct event *call = op ? trace_at(q->trace, op->call_seq) : NULL;
	if (!call || call->kind != EVENT_CALL)
		return false;
	struct trail t = { .q = q, .depth = arena_zero(&q->arena, (trace_count(q->trace) + 1) * sizeof *t.depth) };
	for (uint64_t seq = 1; seq <= q->until; seq++) { /* a client may send one request to every node */
		const struct event *e = trace_at(q->trace, seq);
		if (e->kind == EVENT_CALL && e->src == call->src && (e == call ||
			(trace_is_request(q->trace, e) && trace_request_id(q->trace, e) == trace_request_id(q->trace, call))))
			t.depth[seq] = 1;
		else
			extend(&t, e);
	}
	const char *effect = q->run->has_causes ? "It caused:" : "These messages followed it, and may have other causes:";
	inquiry_fact(q, "request", "%s received `%s` at %s. %s", inquiry_name(q, call->dst),
		inquiry_abridge(q, op->request, COLUMNS), inquiry_time(q, call),
		t.n ? effect : "Before its next input, it sent nothing to another node");
	inquiry_nominate(q, call, RANK_TRIGGER);
	tell_hops(&t);
	if (tell_loop(&t))
		return true;
	if (q->t_ns - call->t_ns >= WAITED_MS * NS_PER_MS || op->return_seq)
		conclude(&t, call, op->return_ns > call->t_ns);
	if (op->return_ns > call->t_ns && (t.n || !q->claims_n))
		traffic_table(q, call->t_ns);
	return t.n || !op->answer.n; /* an immediate refusal may be about a value */
}
