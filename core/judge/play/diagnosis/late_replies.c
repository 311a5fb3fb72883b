#include "late_replies.h"

#include <stdlib.h>

#include "judge/lab/claims.h"
#include "judge/lab/finding_kind.h"
#include "judge/lab/query.h"
#include "judge/play/kit.h"
#include "trace/byzantine_mark.h"
#include "trace/loops.h"
#include "hint_conditions.h"

/* --- in a verdict --- */

const struct event *late_reply_to(const struct play *p, const struct op *op)
{
	if (!op || op->return_seq || !op->call_seq || op->call_seq > trace_count(p->trace) || op->alike)
		return NULL;
	const struct event *reply = trace_reply(p->trace, trace_at(p->trace, op->call_seq));
	return reply && reply->kind == EVENT_REPLY ? reply : NULL;
}

static const struct op *op_called_at(struct play *p, uint64_t seq)
{
	FOR_OPS(op, p, NULL)
		if (op->call_seq == seq)
			return op;
	return NULL;
}

/* The request of a wrong claim, or else one that `seen` describes. */
static const struct op *accused_request(struct play *p, const struct finding *f)
{
	struct finding described = { 0 };
	for (const struct finding_claim *c = f->claims; c < f->claims + FINDING_CLAIMS_MAX; c++)
		if (c->is_wrong && late_reply_to(p, op_called_at(p, c->seq)))
			return op_called_at(p, c->seq);
	citations_add_to(p, f->seen, &described);
	for (size_t i = 0; i < ARRAY_LEN(described.evidence); i++)
		if (late_reply_to(p, op_called_at(p, described.evidence[i])))
			return op_called_at(p, described.evidence[i]);
	return NULL;
}

static bool is_claimed(const struct finding *f, uint64_t seq)
{
	for (size_t i = 0; i < FINDING_CLAIMS_MAX; i++)
		if (f->claims[i].seq == seq)
			return true;
	return false;
}

/* A request that is claimed without its reply would look unfinished at the failure. */
static void claim_earlier_replies(struct play *p, struct finding *f)
{
	for (const struct finding_claim *c = f->claims; c < f->claims + FINDING_CLAIMS_MAX; c++) {
		const struct event *reply = c->says && !c->is_wrong ? late_reply_to(p, op_called_at(p, c->seq)) : nullptr;
		if (reply && (!f->t_ns || reply->t_ns < f->t_ns) && !is_claimed(f, reply->seq))
			finding_add_claim(f, (struct finding_claim)CLAIM(reply->seq,
				play_text(p, "replied %s late", play_quote(p, trace_type_name(p->trace, reply->type)))));
	}
}

void late_reply_add_to(struct play *p, struct finding *f)
{
	const struct op *op = finding_kind_of(f) == FINDING_SAFETY || !f->seen ? NULL : accused_request(p, f);
	const struct event *reply = late_reply_to(p, op);
	if (!reply) {
		claim_earlier_replies(p, f);
		return;
	}
	int64_t late_ns = reply->t_ns - op->call_ns - op->timeout_ms * NS_PER_MS;
	f->seen = play_text(p, "%s; the reply came at %s, %s", f->seen, say_time(p, reply->t_ns), late_ns >= NS_PER_MS ?
		play_text(p, "%s after the client's deadline", say_time(p, late_ns)) : "when the client had given up");
	const char *says = play_text(p, "replied after %s", say_time(p, reply->t_ns - op->call_ns));
	bool is_wrong = false;
	for (struct finding_claim *c = f->claims; c < f->claims + FINDING_CLAIMS_MAX; c++)
		if (c->seq == op->call_seq) {
			is_wrong |= c->is_wrong;
			*c = (struct finding_claim)CLAIM(op->call_seq, "was asked");
		}
	finding_add_claim(f, (struct finding_claim){ .seq = reply->seq, .says = says, .is_wrong = is_wrong });
	finding_add_evidence(f, reply->seq);
	p->late_reply = reply;
}

/* --- in warnings --- */

struct extra_replies {
	const struct event *first;
	const struct op *op; /* the request that `first` answers */
	size_t count;
};

/* NULL if the reply answers no operation, such as init. */
static const struct op *request_of(const struct play *p, const struct event *reply)
{
	const struct event *request = trace_request(p->trace, reply);
	for (size_t i = history_count(p->history); request && i-- > 0;) {
		const struct op *op = history_at(p->history, i);
		if (op->call_seq && op->call_seq < reply->seq &&
			(op->call_seq == request->seq || trace_answers(p->trace, reply, trace_at(p->trace, op->call_seq))))
			return op;
	}
	return NULL;
}

static void note_reply(struct extra_replies *all, const struct event *reply, const struct op *op)
{
	if (all->count++ == 0) {
		all->first = reply;
		all->op = op;
	}
}

static bool *mark_first_replies(struct play *p)
{
	bool *is_first = arena_zero(&p->arena, trace_count(p->trace) + 1);
	FOR_OPS(op, p, NULL)
		is_first[op->return_seq] = true;
	return is_first;
}

/* The request was delivered more often than it had been answered before this reply. */
static bool answers_another_copy(const struct play *p, const struct op *op, const struct event *reply)
{
	int64_t id = trace_request_id(p->trace, reply), unanswered = 0;
	for (const struct event *e = trace_at(p->trace, op->call_seq); e != reply; e = trace_at(p->trace, e->seq + 1)) {
		if ((e->kind == EVENT_CALL || e->kind == EVENT_RECV) && e->src == reply->dst)
			unanswered += trace_request_id(p->trace, e) == id;
		else if (e->kind == EVENT_REPLY && e->dst == reply->dst)
			unanswered -= e->arg == id;
	}
	return unanswered > 0;
}

/* Returns true if any reply was neither late nor repeated, because it answers a copy of its request. */
static bool collect(struct play *p, struct extra_replies *late, struct extra_replies *repeated)
{
	const bool *is_first = mark_first_replies(p);
	bool has_copies = false;
	FOR_TRACE(e, p->trace, 1) {
		const struct op *op = e->kind == EVENT_REPLY && !is_first[e->seq] ? request_of(p, e) : NULL;
		if (!op || op->alike || event_mark(e))
			continue;
		if (op->return_seq && answers_another_copy(p, op, e))
			has_copies = true;
		else
			note_reply(op->return_seq ? repeated : late, e, op);
	}
	return has_copies;
}

static const char *say_late(struct play *p, const struct extra_replies *r)
{
	return play_text(p, "answered %s at %s, after the client's deadline: %s sent it at %s and waited for %s",
		r->op->f, say_time(p, r->first->t_ns), lane_name(&p->lanes, r->first->dst), say_time(p, r->op->call_ns),
		say_duration_ms(p, r->op->timeout_ms));
}

#define ALREADY_ANSWERED "already had a reply"

bool warning_is_about_second_reply(const struct warning *w)
{
	return strstr(w->text, ALREADY_ANSWERED);
}

static const char *say_repeated(struct play *p, const struct extra_replies *r)
{
	return play_text(p, "answered %s again at %s: %s " ALREADY_ANSWERED " to msg_id %lld from %s", r->op->f,
		say_time(p, r->first->t_ns), lane_name(&p->lanes, r->first->dst),
		(long long)trace_request_id(p->trace, r->first), say_time(p, r->op->return_ns));
}

static void add_notice(struct play *p, const struct extra_replies *r, const char *text, const char *plural)
{
	result_warn(p->result, WARNING_EXTRA_REPLY, r->first->src, "%s %s%s%s",
		play_node_name(p, r->first->src), text,
		r->count > 1 ? play_text(p, " (the first of %zu %s)", r->count, plural) : "",
		p->result->verdict == VERDICT_PASS ? ". This does not affect your score" : "");
}

void late_replies_explain(struct play *p)
{
	struct result *r = p->result;
	struct extra_replies late = { 0 }, repeated = { 0 };
	int at = result_find_warning(r, WARNING_EXTRA_REPLY);
	bool has_copies = (at >= 0 || r->verdict == VERDICT_FAIL) && collect(p, &late, &repeated);
	if (at < 0) {
		late.count = 0;
	} else if (late.count || repeated.count || has_copies) {
		free(r->notices[at].text);
		memmove(r->notices + at, r->notices + at + 1, (size_t)(--r->notices_n - at) * sizeof *r->notices);
	}
	if (p->late_reply && late.count > 1) /* the verdict describes one */
		result_warn(r, WARNING_EXTRA_REPLY, LANE_NONE, "%zu replies came after the client's deadline", late.count);
	else if (!p->late_reply && late.count)
		add_notice(p, &late, say_late(p, &late), "late replies");
	if (repeated.count)
		add_notice(p, &repeated, say_repeated(p, &repeated), "duplicate replies");
}
