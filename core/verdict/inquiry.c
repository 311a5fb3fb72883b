#include "inquiry.h"

#include "base/buf_take.h"
#include "base/text.h"
#include "trace/node_steps.h"
#include "body_text.h"

enum { TYPE_COLUMNS = 28, STEP_EVENTS_MAX = 200, LATE_MS = 40 /* beyond the usual latency */ };

static void index_fates(struct inquiry *q)
{
	for (uint64_t seq = 1; seq <= q->until; seq++) {
		const struct event *e = trace_at(q->trace, seq);
		bool is_end = e->kind == EVENT_RECV || (e->kind == EVENT_DROP && e->why != DROP_END);
		const struct event *sent = is_end ? trace_message(q->trace, e->msg) : NULL;
		const struct event *earlier = sent ? inquiry_fate(q, sent) : NULL;
		if (sent && (!earlier || earlier->kind == EVENT_DROP))
			q->fate[sent->seq] = (uint32_t)seq;
	}
}

static const struct event *event_or_null(const struct inquiry *q, uint64_t seq)
{
	return seq - 1 < q->until ? trace_at(q->trace, seq) : NULL;
}

static void cite(struct inquiry *q, uint64_t seq, enum rank rank)
{
	const struct event *e = event_or_null(q, seq);
	inquiry_nominate(q, e, rank);
	if (e && (!q->first || seq < q->first->seq))
		q->first = e;
	if (e && (!q->symptom || seq > q->symptom->seq))
		q->symptom = e;
}

static lane_set node_bit(const struct inquiry *q, int lane)
{
	return lane_is_node(q->lanes, lane) ? lane_bit(lane) : 0;
}

static void read_finding(struct inquiry *q)
{
	const struct finding_data *finding = q->run->finding;
	q->claims = finding ? finding->claims : NULL;
	q->claims_n = finding ? finding_claim_count(finding) : 0;
	q->origin = finding && finding->subject.kind ? event_or_null(q, finding->subject.origin) : NULL;
	q->first = q->origin;
	for (size_t i = 0; i < q->run->evidence_n; i++)
		cite(q, q->run->evidence[i], RANK_EVIDENCE);
	for (size_t i = 0; i < q->claims_n; i++) {
		const struct finding_claim *c = &q->claims[i];
		assert(c->node >= 0 && c->seq <= trace_count(q->trace));
		assert(i == 0 || c[-1].seq - 1 <= c->seq - 1); /* in order, and those without an event last */
		cite(q, c->seq, RANK_CLAIM);
		q->involved |= node_bit(q, c->node);
		q->suspects |= c->is_wrong ? node_bit(q, c->node) : 0;
		q->silent |= c->is_wrong && !c->seq ? node_bit(q, c->node) : 0;
		q->culprit = c->is_wrong && c->seq ? event_or_null(q, c->seq) : q->culprit;
	}
	q->culprit = q->culprit ? q->culprit : q->symptom;
}

static void accuse(struct inquiry *q)
{
	q->accused = q->run->nodes & lanes_all_nodes(q->lanes);
	for (size_t i = 0; i < q->run->evidence_n && !q->run->nodes; i++)
		if (event_or_null(q, q->run->evidence[i]))
			q->accused |= node_bit(q, event_lane(event_or_null(q, q->run->evidence[i])));
	if (!q->suspects && q->symptom && lane_set_count(q->accused) > 2)
		q->suspects = node_bit(q, event_lane(q->symptom));
	q->suspects = q->suspects ? q->suspects : q->accused;
	q->accused |= q->suspects;
}

/* A node that only passed on a wrong reply got it from another. */
static void accuse_informant(struct inquiry *q)
{
	const struct event *reply = q->culprit;
	const struct event *input = reply && reply->kind == EVENT_REPLY ? inquiry_cause(q, reply) : NULL;
	lane_set informant = input && input->kind == EVENT_RECV ? node_bit(q, input->src) : 0;
	q->accused |= informant;
	q->suspects |= informant;
}

static int64_t failure_ns(const struct inquiry *q)
{
	int64_t t_ns = q->run->t_ns, end_ns = q->until ? trace_at(q->trace, q->until)->t_ns : 0;
	for (size_t i = 0; !q->run->is_safety && i < history_count(q->run->history); i++) {
		const struct op *op = history_at(q->run->history, i);
		if (op->return_seq || op->call_ns != q->run->t_ns || !inquiry_is_evidence(q, op->call_seq))
			continue;
		bool gave_up = op->timeout_ms > 0 && op->timeout_ms < (end_ns - op->call_ns) / NS_PER_MS;
		t_ns = gave_up ? op->call_ns + op->timeout_ms * NS_PER_MS : end_ns;
	}
	for (size_t i = 0; i < json_array_size(q->run->diagnosed); i++) { /* a stall may show only later */
		int64_t later_ns = inquiry_listed(q, q->run->diagnosed, i)->t_ns;
		t_ns = later_ns > t_ns ? later_ns : t_ns;
	}
	return t_ns;
}

/* In virtual time, many further requests can share the instant of a wrong reply. */
static void find_end(struct inquiry *q)
{
	while (q->until && trace_at(q->trace, q->until)->t_ns > q->t_ns && !inquiry_is_evidence(q, q->until))
		q->until--;
	for (uint64_t seq = q->until, end = seq; seq && trace_at(q->trace, seq)->t_ns == q->t_ns; seq--) {
		if (inquiry_is_evidence(q, seq)) {
			q->until = end;
			return;
		}
		end = trace_at(q->trace, seq)->kind == EVENT_CALL ? seq - 1 : end;
	}
}

void inquiry_init(struct inquiry *q, const struct failed_run *run)
{
	uint64_t count = trace_count(run->trace);
	*q = (struct inquiry){ .run = run, .trace = run->trace, .lanes = trace_lanes(run->trace), .until = count,
		.facts = json_array(), .conclusions = json_array() };
	arena_init(&q->arena);
	q->rank = arena_zero(&q->arena, count + 1);
	q->depth = arena_zero(&q->arena, count + 1);
	q->fate = arena_zero(&q->arena, (count + 1) * sizeof *q->fate);
	q->t_ns = failure_ns(q);
	find_end(q);
	read_finding(q);
	accuse(q);
	accuse_informant(q);
	index_fates(q);
	subject_identify(q);
	assert(!(q->silent & ~q->suspects) && !(q->suspects & ~q->accused) && !(q->accused & ~lanes_all_nodes(q->lanes)));
	assert(q->symptom ? q->first->seq <= q->culprit->seq && q->culprit->seq <= q->symptom->seq : !q->culprit);
	assert(!q->alias.n || q->origin);
}

void inquiry_done(struct inquiry *q)
{
	json_decref(q->facts);
	json_decref(q->conclusions);
	arena_done(&q->arena);
}

static json_t *statement(struct inquiry *q, const char *about, const char *text)
{
	struct buf b = BUF_EMPTY;
	text_add(&b, slice_of(text), SIZE_MAX, false);
	return json_pack("{s:s, s:s}", "about", about, "text", inquiry_take(q, &b));
}

void inquiry_fact(struct inquiry *q, const char *about, const char *fmt, ...)
{
	va_list ap;
	va_start(ap, fmt);
	json_array_append_new(q->facts, statement(q, about, arena_vprintf(&q->arena, fmt, ap)));
	va_end(ap);
}

void inquiry_conclude(struct inquiry *q, const char *about, int priority, const char *fmt, ...)
{
	va_list ap;
	va_start(ap, fmt);
	json_t *conclusion = statement(q, about, arena_vprintf(&q->arena, fmt, ap));
	va_end(ap);
	json_object_set_new(conclusion, "priority", json_integer(priority));
	json_array_append_new(q->conclusions, conclusion);
}

void inquiry_nominate(struct inquiry *q, const struct event *e, enum rank rank)
{
	assert(!e || e == trace_at(q->trace, e->seq));
	if (e && e->seq <= q->until && q->rank[e->seq] < rank)
		q->rank[e->seq] = (uint8_t)rank;
}

bool inquiry_is_evidence(const struct inquiry *q, uint64_t seq)
{
	for (size_t i = 0; seq && i < q->run->evidence_n; i++)
		if (q->run->evidence[i] == seq)
			return true;
	for (size_t i = 0; seq && q->run->finding && i < FINDING_CLAIMS_MAX; i++)
		if (q->run->finding->claims[i].seq == seq)
			return true;
	return false;
}

const struct event *inquiry_listed(const struct inquiry *q, const json_t *seqs, size_t i)
{
	uint64_t seq = (uint64_t)json_integer_value(json_array_get(seqs, i));
	assert(seq <= trace_count(q->trace));
	return seq ? trace_at(q->trace, seq) : nullptr;
}

bool inquiry_is_diagnosed(const struct inquiry *q, const struct event *e)
{
	for (size_t i = 0; i < json_array_size(q->run->diagnosed); i++)
		if (inquiry_listed(q, q->run->diagnosed, i) == e)
			return true;
	return false;
}

bool inquiry_is_wrong(const struct inquiry *q, const struct event *e)
{
	for (size_t i = 0; i < q->claims_n; i++)
		if (q->claims[i].seq == e->seq && q->claims[i].is_wrong)
			return true;
	return false;
}

bool inquiry_is_over_budget(const struct inquiry *q)
{
	return q->claims_n && !q->run->finding->subject.kind && !q->run->is_safety && q->culprit &&
		q->culprit->kind == EVENT_SEND;
}

bool inquiry_has(const struct inquiry *q, lane_set nodes, int lane)
{
	return nodes & node_bit(q, lane);
}

/* For other kinds, the trace's `cause` is only the previous input of that node or client. */
const struct event *inquiry_cause(const struct inquiry *q, const struct event *e)
{
	if (e->kind == EVENT_RECV || e->kind == EVENT_DROP)
		return trace_message(q->trace, e->msg);
	if (q->run->is_opaque) { /* a server's last packet says nothing about what it does next */
		const struct op *op = e->kind == EVENT_REPLY ? inquiry_op_of(q, e) : NULL;
		return op && op->call_seq ? trace_at(q->trace, op->call_seq) : NULL;
	}
	bool is_output = e->kind == EVENT_SEND || e->kind == EVENT_REPLY || event_is_report(e->kind) ||
		e->kind == EVENT_LOG || e->kind == EVENT_BAD || e->kind == EVENT_EXIT;
	bool is_known = is_output && e->cause && e->cause < e->seq && !lane_is_client(q->lanes, e->src);
	return is_known ? trace_at(q->trace, e->cause) : NULL;
}

const struct event *inquiry_step(const struct inquiry *q, const struct event *e)
{
	return step_receiver(q->lanes, e) != LANE_NONE ? e : event_or_null(q, step_behind(q->trace, e->seq, e->src));
}

const struct event *inquiry_next_output(const struct inquiry *q, const struct event *input, const struct event *after)
{
	assert(input->seq <= after->seq);
	for (uint64_t seq = after->seq + 1; seq <= q->until && seq < input->seq + STEP_EVENTS_MAX; seq++) {
		const struct event *e = trace_at(q->trace, seq);
		if (step_receiver(q->lanes, e) == input->dst)
			break;
		if (step_writer(q->lanes, e) == input->dst || (e->kind == EVENT_LOG && e->src == input->dst))
			return e;
	}
	return NULL;
}

const struct event *inquiry_first_sent(const struct inquiry *q, const struct event *input)
{
	const struct event *e = input && input->kind != EVENT_DROP ? inquiry_next_output(q, input, input) : NULL;
	while (e && e->kind != EVENT_SEND)
		e = inquiry_next_output(q, input, e);
	return e;
}

bool inquiry_is_startup(const struct inquiry *q, const struct event *e)
{
	struct slice type = e->msg ? trace_type_name(q->trace, e->type) : SLICE("");
	return e->kind == EVENT_START || slice_is(type, "init") || slice_is(type, "init_ok");
}

const struct event *inquiry_request(const struct inquiry *q, const struct event *e)
{
	const struct event *request = e && e->msg ? trace_request(q->trace, e) : NULL;
	return request && !inquiry_is_startup(q, request) ? request : NULL;
}

bool inquiry_is_unusual_arrival(const struct inquiry *q, const struct event *e)
{
	const struct event *sent = e->kind == EVENT_RECV ? inquiry_cause(q, e) : NULL;
	return sent && (inquiry_fate(q, sent) != e || inquiry_is_late(q, sent, e));
}

const struct event *inquiry_fate(const struct inquiry *q, const struct event *sent)
{
	return q->fate[sent->seq] ? trace_at(q->trace, q->fate[sent->seq]) : NULL;
}

bool inquiry_is_late(const struct inquiry *q, const struct event *sent, const struct event *arrival)
{
	assert(sent->msg == arrival->msg);
	return arrival->t_ns - sent->t_ns > LATE_MS * NS_PER_MS + 2 * q->run->network->mean_ns;
}

const struct event *inquiry_last_retry(const struct inquiry *q, const struct event *sent)
{
	uint32_t exchange = trace_is_request(q->trace, sent) ? trace_exchange(q->trace, sent) : 0;
	for (uint64_t seq = trace_count(q->trace); exchange && seq > sent->seq; seq--) {
		const struct event *e = trace_at(q->trace, seq);
		if (e->kind == EVENT_SEND && e->src == sent->src && e->dst == sent->dst && e->type == sent->type &&
			trace_exchange(q->trace, e) == exchange && body_hash(e->text) == body_hash(sent->text)) {
			const struct event *start = inquiry_last(q, EVENT_START, sent->src, seq);
			if (!start || start->seq < sent->seq) /* a restart may reuse the ids */
				return e;
		}
	}
	return sent;
}

const struct op *inquiry_op_of(const struct inquiry *q, const struct event *e)
{
	for (size_t i = history_count(q->run->history); i-- > 0;) {
		const struct op *op = history_at(q->run->history, i);
		if (op->call_seq == e->seq || op->return_seq == e->seq)
			return op;
	}
	return NULL;
}

const struct event *inquiry_last(const struct inquiry *q, int kind, int node, uint64_t until)
{
	assert(until <= trace_count(q->trace));
	for (; until; until--) {
		const struct event *e = trace_at(q->trace, until);
		if (e->kind == kind && event_lane(e) == node)
			return e;
	}
	return NULL;
}

const char *inquiry_name(const struct inquiry *q, int lane)
{
	return lane_name(q->lanes, lane);
}

const char *inquiry_time(struct inquiry *q, const struct event *e)
{
	return arena_printf(&q->arena, "%.3f s", (double)e->t_ns / (double)NS_PER_S);
}

const char *inquiry_type(struct inquiry *q, const struct event *e)
{
	struct buf b = BUF_EMPTY;
	text_add(&b, e->type ? trace_type_name(q->trace, e->type) : SLICE("(no type)"), TYPE_COLUMNS, false);
	return inquiry_take(q, &b);
}

const char *inquiry_abridge(struct inquiry *q, struct slice text, size_t columns)
{
	struct buf b = BUF_EMPTY;
	body_abridge(&b, text, q->focus, columns);
	return inquiry_take(q, &b);
}

const char *inquiry_take(struct inquiry *q, struct buf *b)
{
	return buf_take(&q->arena, b).s;
}
