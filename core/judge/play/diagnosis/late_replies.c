#include "late_replies.h"

#include <stdlib.h>

#include "kit.h"
#include "query.h"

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

static void collect(struct play *p, struct extra_replies *late, struct extra_replies *repeated)
{
	const bool *is_first = mark_first_replies(p);
	for (uint64_t seq = 1; seq <= trace_count(p->trace); seq++) {
		const struct event *e = trace_at(p->trace, seq);
		const struct op *op = e->kind == EVENT_REPLY && !is_first[seq] ? request_of(p, e) : NULL;
		if (op && !op->alike)
			note_reply(op->return_seq ? repeated : late, e, op);
	}
}

static const char *say_late(struct play *p, const struct extra_replies *r)
{
	return play_text(p, "answered %s at %s, after the client's deadline: %s sent it at %s and waited for %lld ms",
		r->op->f, say_time(p, r->first->t_ns), lane_name(&p->lanes, r->first->dst), say_time(p, r->op->call_ns),
		(long long)r->op->timeout_ms);
}

static const char *say_repeated(struct play *p, const struct extra_replies *r)
{
	return play_text(p, "answered %s again at %s: %s already had a reply to msg_id %lld from %s", r->op->f,
		say_time(p, r->first->t_ns), lane_name(&p->lanes, r->first->dst),
		(long long)trace_request_id(p->trace, r->first), say_time(p, r->op->return_ns));
}

static void add_notice(struct play *p, const struct extra_replies *r, const char *text, const char *plural)
{
	result_warn(p->result, WARNING_EXTRA_REPLY, r->first->src, "%s %s%s. This does not affect your score",
		play_node_name(p, r->first->src), text,
		r->count > 1 ? play_text(p, " (the first of %zu %s)", r->count, plural) : "");
}

void late_replies_explain(struct play *p)
{
	struct result *r = p->result;
	struct extra_replies late = { 0 }, repeated = { 0 };
	int at = result_find_warning(r, WARNING_EXTRA_REPLY);
	if (at >= 0)
		collect(p, &late, &repeated);
	if (!late.count && !repeated.count)
		return;
	free(r->notices[at].text);
	memmove(r->notices + at, r->notices + at + 1, (size_t)(--r->notices_n - at) * sizeof *r->notices);
	if (late.count)
		add_notice(p, &late, say_late(p, &late), "late replies");
	if (repeated.count)
		add_notice(p, &repeated, say_repeated(p, &repeated), "duplicate replies");
}
