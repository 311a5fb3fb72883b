/* words.c - sentences about events and operations, and findings that are made of them. */
#include "judge/lab/claims.h"
#include "judge/play/kit.h"
#include "judge/play/scene.h"
#include "trace/field.h"
#include "trace/op_facts.h"
#include "vtime/time_units.h"
#include "late_replies.h"
#include "suspects.h"

enum { JUST_MS = 100 };

/* --- findings about operations --- */

static size_t evidence_count(const struct finding *f)
{
	size_t n = 0;
	while (n < ARRAY_LEN(f->evidence) && f->evidence[n])
		n++;
	return n;
}

void finding_add_evidence(struct finding *f, uint64_t seq)
{
	size_t n = evidence_count(f);
	for (size_t i = 0; i < n; i++)
		if (f->evidence[i] == seq)
			return;
	if (!seq)
		return;
	if (n == ARRAY_LEN(f->evidence))
		memmove(f->evidence, f->evidence + 1, --n * sizeof *f->evidence);
	for (; n > 0 && f->evidence[n - 1] > seq; n--)
		f->evidence[n] = f->evidence[n - 1];
	f->evidence[n] = seq;
}

static void add_if_room(struct finding *f, uint64_t seq)
{
	if (evidence_count(f) < ARRAY_LEN(f->evidence))
		finding_add_evidence(f, seq);
}

/* In order of importance: the operation that ended last, the finding's own events, the replies, the requests. */
static void gather_evidence(struct finding *f, const struct op *const *ops, size_t n)
{
	const struct finding own = *f;
	const struct op *last = NULL;
	memset(f->evidence, 0, sizeof f->evidence);
	for (size_t i = 0; i < n; i++)
		last = !last || op_last_seq(ops[i]) > op_last_seq(last) ? ops[i] : last;
	add_if_room(f, last ? last->call_seq : 0);
	add_if_room(f, last ? last->return_seq : 0);
	for (size_t i = 0; i < evidence_count(&own); i++)
		add_if_room(f, own.evidence[i]);
	for (size_t i = 0; i < n; i++)
		add_if_room(f, op_last_seq(ops[i]));
	for (size_t i = 0; i < n; i++)
		add_if_room(f, ops[i]->call_seq);
}

static struct finding_claim claim_of_op(struct play *p, const struct op *op, bool is_wrong)
{
	if (!op->return_seq)
		return (struct finding_claim){ .seq = op->call_seq, .node = LANE_NONE, .is_wrong = is_wrong,
			.says = play_text(p, "did not answer %s%s", op->f, late_reply_to(p, op) ? " in time" : "") };
	const char *says = !field_is(op->answer, "type", "error") ? play_text(p, "answered %s", op->f) :
		play_text(p, "answered %s with error %d", op->f, op->code);
	return (struct finding_claim){ .seq = op->return_seq, .says = says, .node = LANE_NONE, .is_wrong = is_wrong };
}

/* If a converted check gives no claims, they are the outcomes of its operations. The last to end breaks the rule. */
static void claim_ops(struct play *p, struct finding *f, const struct op *const *ops, size_t n)
{
	bool has_claims = false;
	for (size_t i = 0; i < FINDING_CLAIMS_MAX; i++)
		has_claims |= f->claims[i].says != NULL;
	if (!n || has_claims || (!f->lesson_rule && !f->property))
		return;
	const struct op *last = ops[0];
	for (size_t i = 1; i < n; i++)
		last = op_last_seq(ops[i]) > op_last_seq(last) ? ops[i] : last;
	for (size_t i = 0; i < n; i++)
		if (ops[i] != last)
			finding_add_claim(f, claim_of_op(p, ops[i], false));
	finding_add_claim(f, claim_of_op(p, last, true));
	if (!f->subject.kind)
		f->subject = (struct finding_subject)SUBJECT("request", last->f, last->call_seq);
}

_Noreturn void (play_fail_ops)(struct play *p, const struct op *const *ops, size_t n, struct finding f)
{
	const struct trace *t = play_trace(p);
	bool has_reply = false;
	for (size_t i = 0; i < evidence_count(&f); i++) {
		const struct event *e = trace_at(t, f.evidence[i]);
		f.nodes |= e->kind == EVENT_KILL ? lane_bit(e->src) : 0;
	}
	for (size_t i = 0; i < n; i++) {
		f.nodes |= lane_bit(ops[i]->node);
		has_reply |= ops[i]->return_seq != 0;
	}
	gather_evidence(&f, ops, n);
	claim_ops(p, &f, ops, n);
	uint64_t latest = has_reply ? f.evidence[evidence_count(&f) - 1] : 0;
	if (!f.t_ns && latest && latest <= trace_count(t))
		f.t_ns = trace_at(t, latest)->t_ns ? trace_at(t, latest)->t_ns : 1; /* 0 would mean now */
	(play_fail)(p, &f);
}

/* --- sentences --- */

const char *say_time(struct play *p, int64_t t_ns)
{
	return play_text(p, "%.3f s", ns_to_seconds(t_ns));
}

const char *say_duration_ms(struct play *p, int64_t ms)
{
	return ms < 1000 ? play_text(p, "%lld ms", (long long)ms) : play_text(p, "%.10g s", (double)ms / 1000);
}

static const char *event_sentence(struct play *p, uint64_t seq)
{
	const struct trace *t = play_trace(p);
	const struct event *e = trace_at(t, seq);
	const char *type = e->type ? trace_type_name(t, e->type).s : "a message", *at = say_time(p, e->t_ns);
	const char *src = lane_name(play_lanes(p), e->src), *dst = lane_name(play_lanes(p), e->dst);
	switch (e->kind) {
	case EVENT_SEND: return play_text(p, "%s sent %s to %s at %s", src, type, dst, at);
	case EVENT_RECV: return play_text(p, "%s received %s from %s at %s", dst, type, src, at);
	case EVENT_CALL: return play_text(p, "%s received the %s request at %s", dst, type, at);
	case EVENT_REPLY: return play_text(p, "%s answered %s at %s", src, type, at);
	case EVENT_DROP: return play_text(p, "the %s message from %s to %s was lost at %s", type, src, dst, at);
	case EVENT_START: return play_text(p, "%s was started at %s", src, at);
	case EVENT_KILL: return play_text(p, "%s was killed at %s", src, at);
	case EVENT_EXIT: return play_text(p, "%s exited at %s", src, at);
	case EVENT_PAUSE: return play_text(p, "%s was paused at %s", src, at);
	case EVENT_RESUME: return play_text(p, "%s resumed at %s", src, at);
	case EVENT_TIMER: return play_text(p, "a timer of %s fired at %s", src, at);
	case EVENT_FAULT: return play_text(p, "a fault was injected at %s", at);
	default: return play_text(p, "%s reported its state at %s", src, at);
	}
}

const char *say_event(struct play *p, uint64_t seq)
{
	return citation_add(p, seq, event_sentence(p, seq));
}

static const char *answer_sentence(struct play *p, const struct op *op)
{
	const char *name = play_node_name(p, op->node);
	if (op->answer.n)
		return play_text(p, "%s answered %s at %s", name, play_quote(p, op->answer), say_time(p, op->return_ns));
	return play_text(p, "%s did not answer the %s request sent at %s%s", name, op->f, say_time(p, op->call_ns),
		late_reply_to(p, op) ? " in time" : "");
}

const char *say_answer(struct play *p, const struct op *op)
{
	return citation_add(p, op_last_seq(op), answer_sentence(p, op));
}

const struct event *message_end(struct play *p, uint64_t sent)
{
	const struct trace *t = play_trace(p);
	for (uint64_t seq = sent + 1; seq <= trace_count(t); seq++) {
		const struct event *e = trace_at(t, seq);
		if (e->msg == trace_at(t, sent)->msg && (e->kind == EVENT_RECV || e->kind == EVENT_DROP))
			return e;
	}
	return NULL;
}

static bool is_act(const struct event *e, int node)
{
	return event_lane(e) == node && (e->kind == EVENT_SEND || e->kind == EVENT_RECV || e->kind == EVENT_REPLY);
}

/* What a node did last before a place, at one instant: ": it had just received ack from n3 and sent note to n2 (lost),
 * done to c1". */
static void say_last_step(struct play *p, struct buf *b, int node, uint64_t before)
{
	const struct trace *t = play_trace(p);
	uint64_t last = before, first;
	while (last > 1 && !is_act(trace_at(t, last), node))
		last--;
	for (first = last; first > 1 && trace_at(t, first - 1)->t_ns == trace_at(t, last)->t_ns;)
		first--;
	const char *verb = NULL, *opening = ": it had just ";
	if (trace_at(t, before)->t_ns - trace_at(t, last)->t_ns > JUST_MS * NS_PER_MS)
		opening = play_text(p, ": before that, at %s, it had ", say_time(p, trace_at(t, last)->t_ns));
	for (uint64_t seq = first; seq <= last; seq++) {
		const struct event *e = trace_at(t, seq), *end = e->kind == EVENT_SEND ? message_end(p, seq) : NULL;
		bool in = e->kind == EVENT_RECV;
		const char *now = in ? "received " : "sent ", *joint = !verb ? opening : now == verb ? ", " : " and ";
		if (!is_act(e, node))
			continue;
		buf_printf(b, "%s%s%s %s %s%s", joint, now == verb ? "" : now, trace_type_name(t, e->type).s, in ? "from" : "to",
			lane_name(play_lanes(p), in ? e->src : e->dst), end && end->kind == EVENT_DROP ? " (lost)" : "");
		verb = now;
	}
}

/* When a node that was killed came back and was killed at once again; 0: it was not. */
static uint64_t killed_again(struct play *p, uint64_t kill, uint64_t until)
{
	const struct trace *t = play_trace(p);
	int node = trace_at(t, kill)->src;
	for (uint64_t seq = kill + 1, start = 0; seq <= until; seq++) {
		const struct event *e = trace_at(t, seq);
		if (e->src == node && e->kind == EVENT_START)
			start = seq;
		if (e->src == node && e->kind == EVENT_KILL)
			return start && e->t_ns - trace_at(t, start)->t_ns < NS_PER_S ? seq : 0;
	}
	return 0;
}

const char *say_crash(struct play *p, uint64_t from, uint64_t until, uint64_t *kill)
{
	const struct trace *t = play_trace(p);
	while (from <= until && trace_at(t, from)->kind != EVENT_KILL)
		from++;
	if (from > until || !if_blamed(p, from))
		return "";
	struct buf b = BUF_EMPTY;
	uint64_t again = killed_again(p, from, until);
	*kill = from;
	buf_printf(&b, "; %s", say_event(p, from));
	say_last_step(p, &b, trace_at(t, from)->src, from);
	if (again)
		buf_printf(&b, ". It restarted and was killed again at %s", say_time(p, trace_at(t, again)->t_ns));
	lane_set others = 0;
	for (uint64_t seq = from; seq <= until; seq++)
		others |= trace_at(t, seq)->kind == EVENT_KILL ? lane_bit(trace_at(t, seq)->src) : 0;
	others &= ~lane_bit(trace_at(t, from)->src);
	if (others)
		buf_printf(&b, ". %s crashed too", say_nodes(p, others));
	const char *text = play_text(p, "%s", buf_cstr(&b));
	buf_done(&b);
	return text;
}

uint64_t last_event(struct play *p, int kind, int src, int dst, uint64_t before)
{
	while (before > 1) {
		const struct event *e = trace_at(play_trace(p), --before);
		if (e->kind == kind && (e->src == src || src == LANE_NONE) && (e->dst == dst || dst == LANE_NONE))
			return before;
	}
	return 0;
}
