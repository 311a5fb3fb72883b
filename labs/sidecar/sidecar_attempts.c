#include "loops.h"
#include "sidecar.h"

/* --- configurations --- */

static const struct config *config_at(const struct attempts *as, uint64_t seq)
{
	const struct config *newest = NULL;
	for (const struct config *c = as->latest; c; c = c->earlier)
		if (c->op->call_seq && c->op->call_seq < seq && (!newest || c->epoch >= newest->epoch))
			newest = c;
	return newest;
}

lane_set listed_in(const struct config *c)
{
	lane_set hosts = 0;
	for (int host = 1; c && host <= HOSTS; host++)
		hosts |= c->weights[host] ? lane_bit(host) : 0;
	return hosts;
}

lane_set always_listed(const struct attempts *as, uint64_t from, uint64_t to)
{
	lane_set hosts = listed_in(config_at(as, from));
	for (const struct config *c = as->latest; c; c = c->earlier)
		if (c->op->call_seq >= from && c->op->call_seq < to)
			hosts &= listed_in(config_at(as, c->op->call_seq + 1));
	return hosts;
}

lane_set ever_listed(const struct attempts *as, uint64_t from, uint64_t to)
{
	lane_set hosts = listed_in(config_at(as, from));
	for (const struct config *c = as->latest; c; c = c->earlier)
		if (c->op->call_seq >= from && c->op->call_seq < to)
			hosts |= listed_in(config_at(as, c->op->call_seq + 1));
	return hosts;
}

/* --- outcomes --- */

bool is_answered_in_time(const struct attempt *a)
{
	return a->reply && a->reply->t_ns < a->sent->t_ns + MS(EARLIEST_TIMEOUT_MS);
}

int64_t earliest_end_ns(const struct attempt *a)
{
	return is_answered_in_time(a) ? a->reply->t_ns : a->sent->t_ns + MS(EARLIEST_TIMEOUT_MS);
}

int64_t latest_end_ns(const struct attempt *a)
{
	return is_answered_in_time(a) ? a->reply->t_ns : a->next ? a->next->t_ns : INT64_MAX / 2;
}

static bool has_succeeded(const struct attempt *a)
{
	return a->got_work_ok && is_answered_in_time(a);
}

/* --- ejections --- */

/* The host stays suspect until the next success, because a cap may postpone its ejection. */
static int64_t suspect_until_ns(const struct attempts *as, const struct attempt *failure)
{
	int64_t reset_ns = 0, cleared_ns = INT64_MAX / 2;
	int failures = 0;
	for (const struct attempt *a = as->all; a < as->all + as->n; a++) {
		if (a->host != failure->host || !has_succeeded(a))
			continue;
		int64_t t_ns = a->reply->t_ns;
		bool is_reset = t_ns > reset_ns && t_ns < earliest_end_ns(failure);
		bool clears = t_ns < cleared_ns && t_ns > latest_end_ns(failure);
		if ((is_reset || clears) && (always_listed(as, a->sent->seq, a->reply->seq) & lane_bit(a->host)))
			*(is_reset ? &reset_ns : &cleared_ns) = t_ns;
	}
	for (const struct attempt *a = as->all; a < as->all + as->n; a++)
		failures += a->host == failure->host && !has_succeeded(a) && latest_end_ns(a) >= reset_ns &&
			earliest_end_ns(a) <= latest_end_ns(failure);
	return failures >= EJECT_AFTER ? cleared_ns + MS(EJECT_MS + MARGIN_MS) : 0;
}

lane_set possibly_ejected(const struct attempts *as, int64_t from_ns, int64_t to_ns)
{
	lane_set hosts = 0;
	for (const struct attempt *a = as->all; a < as->all + as->n && a->sent->t_ns <= to_ns; a++)
		if (a->suspect_until_ns > from_ns && earliest_end_ns(a) <= to_ns)
			hosts |= lane_bit(a->host);
	return hosts;
}

/* --- reading the trace --- */

static void add_attempt(struct attempts *as, const struct op *op, const struct event *e)
{
	struct attempt *first = NULL;
	for (size_t i = 0; proxied(op)->first_sent != e->seq && i < as->n; i++)
		first = as->all[i].op == op ? &as->all[i] : first;
	if (first)
		first->next = e;
	const struct config *config = config_at(as, e->seq);
	int64_t chosen_ns = first ? earliest_end_ns(first) : op->call_ns;
	as->all[as->n++] = (struct attempt){ .op = op, .first = first, .sent = e,
		.config = first || config == config_at(as, op->call_seq) ? config : NULL,
		.chosen_ns = chosen_ns < e->t_ns ? chosen_ns : e->t_ns,
		.next = op->return_seq ? trace_at(play_trace(as->p), op->return_seq) : NULL,
		.host = e->dst };
}

/* An attempt without a msg_id is answered by its call's id. */
static void add_reply(struct attempts *as, const struct event *e, bool is_work_ok)
{
	const struct trace *t = play_trace(as->p);
	const struct proxied_call *named = trace_request(t, e) ? NULL : proxy_call_in(as->p, trace_body(t, e));
	for (struct attempt *a = as->all + as->n; a-- > as->all;) {
		if (a->host != e->src || a->reply || (named != proxied(a->op) && !trace_answers(t, e, a->sent)))
			continue;
		a->reply = e;
		a->got_work_ok = is_work_ok;
		return;
	}
}

void attempts_read(struct attempts *as, struct play *p, const struct config *latest)
{
	const struct trace *t = play_trace(p);
	*as = (struct attempts){ .p = p, .latest = latest };
	as->all = arena_zero(play_arena(p), ((size_t)attempts_since(p, 0, ANY_NODE) + 1) * sizeof *as->all);
	FOR_TRACE(e, t, 1) {
		struct slice type = trace_type_name(t, e->type);
		bool is_work = e->kind == EVENT_SEND && e->src == PROXY && lane_is_node(play_lanes(p), e->dst) &&
			slice_is(type, "work");
		const struct proxied_call *call = is_work ? proxy_call_in(p, e->text) : NULL;
		if (call)
			add_attempt(as, call->op, e);
		else if (e->kind == EVENT_RECV && e->dst == PROXY && (slice_is(type, "work_ok") || slice_is(type, "error")))
			add_reply(as, e, slice_is(type, "work_ok"));
	}
	for (struct attempt *a = as->all; a < as->all + as->n; a++)
		a->suspect_until_ns = has_succeeded(a) ? 0 : suspect_until_ns(as, a);
}
