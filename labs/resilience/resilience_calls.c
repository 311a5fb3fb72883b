/* resilience_calls.c - see resilience.h. */
#include "array.h"
#include "query.h"
#include "resilience.h"

/* --- reading the trace --- */

static void read_calls(struct gateway *g)
{
	struct play *p = g->p;
	g->calls = arena_zero(play_arena(p), (proxy_mark(p) + 1) * sizeof *g->calls);
	for (size_t i = 0; i < proxy_mark(p); i++) {
		const struct op *op = history_at(play_history(p), i);
		if (proxied(op) && op->call_seq)
			g->calls[g->calls_n++] = (struct gateway_call){ .op = op,
				.tenant = json_get_string(play_json(p, op->request), "tenant", NULL) };
	}
}

static struct gateway_call *call_named_in(struct gateway *g, const struct event *e)
{
	const struct proxied_call *named = proxy_call_in(g->p, trace_body(play_trace(g->p), e));
	for (size_t i = 0; named && i < g->calls_n; i++)
		if (g->calls[i].op == named->op)
			return &g->calls[i];
	return NULL;
}

static const struct gateway_call *call_refused_by(const struct gateway *g, const struct event *reply)
{
	for (const struct gateway_call *call = g->calls; call < g->calls + g->calls_n; call++)
		if (call->op->return_seq == reply->seq)
			return !call->attempts && call->op->code == ERROR_REFUSED ? call : NULL;
	return NULL;
}

static void add_event(struct gateway *g, struct gateway_event event)
{
	ARENA_APPEND(play_arena(g->p), g->events, g->events_n, g->events_cap, event);
}

static void add_attempt(struct gateway *g, struct gateway_call *call, const struct event *e)
{
	for (size_t i = 0; i < g->attempts_n; i++)
		if (g->attempts[i].sent == call->last && e->t_ns < g->attempts[i].ended_ns)
			g->attempts[i].ended_ns = e->t_ns;
	int64_t ended_ns = e->t_ns + MS(ATTEMPT_MS + TOLERANCE_MS);
	/* An attempt may outlive a call that is answered at its deadline. */
	if (call->op->return_ns < ended_ns && call->op->return_ns < deadline_of(call) - MS(SHORT_TIMEOUT_MS))
		ended_ns = call->op->return_ns;
	ARENA_APPEND(play_arena(g->p), g->attempts, g->attempts_n, g->attempts_cap, (struct attempt){ call, e, ended_ns });
	call->first = call->attempts++ ? call->first : e;
	call->last = e;
	add_event(g, (struct gateway_event){ GATEWAY_ATTEMPT, e, call });
}

static bool read_event(struct gateway *g, const struct event *e)
{
	if (e->kind == EVENT_SEND && e->src == PROXY && event_is(g->p, e, "work")) {
		struct gateway_call *call = call_named_in(g, e);
		if (!call)
			return false;
		add_attempt(g, call, e);
	} else if (e->kind == EVENT_RECV && e->dst == PROXY && event_is(g->p, e, "work_ok")) {
		struct gateway_call *call = call_named_in(g, e);
		if (!call)
			return !lane_is_node(play_lanes(g->p), e->src);
		call->got_work_ok = true;
		add_event(g, (struct gateway_event){ GATEWAY_WORK_OK, e, call });
	} else if (e->kind == EVENT_REPLY && e->src == PROXY && call_refused_by(g, e)) {
		add_event(g, (struct gateway_event){ GATEWAY_REFUSAL, e, call_refused_by(g, e) });
	}
	return e->src != PROXY || (e->kind != EVENT_KILL && e->kind != EVENT_PAUSE);
}

bool gateway_read(struct gateway *g, struct play *p)
{
	*g = (struct gateway){ .p = p };
	read_calls(g);
	for (uint64_t seq = 1; seq <= trace_count(play_trace(p)); seq++)
		if (!read_event(g, trace_at(play_trace(p), seq)))
			return false;
	return true;
}

/* --- what a correct gateway may have concluded --- */

/* Supposes that each earlier call of the tenant took a token, and keeps one token in reserve for rounding. */
static bool may_lack_token(const struct gateway *g, const struct gateway_call *call)
{
	int64_t taken = 0;
	for (const struct gateway_call *other = g->calls + g->calls_n; call->tenant && other-- > g->calls;) {
		if (!other->tenant || strcmp(other->tenant, call->tenant) != 0 || other->op->call_ns > call->op->call_ns)
			continue;
		if (++taken >= TENANT_BURST + (call->op->call_ns - other->op->call_ns) * TENANT_RATE / NS_PER_S)
			return true;
	}
	return false;
}

static bool may_lack_slot(const struct gateway *g, const struct gateway_call *call)
{
	int taken = 0;
	for (const struct gateway_call *other = g->calls; other < g->calls + g->calls_n; other++)
		taken += other->attempts && backend_of(other) == backend_of(call) &&
			other->op->call_ns <= call->op->return_ns && other->op->return_ns >= call->op->call_ns;
	return taken >= SLOTS;
}

bool may_be_limited(const struct gateway *g, const struct gateway_call *call)
{
	return call->op->value < SHORT_TIMEOUT_MS || may_lack_token(g, call) || may_lack_slot(g, call);
}

/* After a retry, the work_ok may have been that of either attempt. */
bool has_succeeded(const struct attempt *a)
{
	const struct op *op = a->call->op;
	return op->status == OP_OK && a->call->attempts == 1 &&
		op->return_ns - a->sent->t_ns < MS(ATTEMPT_MS - TOLERANCE_MS);
}

int possible_failures(const struct gateway *g, int backend, int64_t since_ns, int64_t until_ns)
{
	int n = 0;
	for (const struct attempt *a = g->attempts; a < g->attempts + g->attempts_n && a->sent->t_ns <= until_ns; a++)
		n += backend_of(a->call) == backend && !has_succeeded(a) &&
			a->sent->t_ns + MS(ATTEMPT_MS + TOLERANCE_MS) >= since_ns;
	return n;
}
