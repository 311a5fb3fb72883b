#include "cluster_client.h"

#include <stdio.h>
#include <stdlib.h>
#include <time.h>

enum { ELECTION_RETRY_MS = 100, SILENCE_MS = 1000 };
_Static_assert((int)PENDING_CALLS_MAX < (int)LIVE_PENDING_MAX, "a request must still be possible at the prompt");

enum call_state { CALL_FREE, CALL_SENT, CALL_RETURNED, CALL_DELAYED };
enum call_kind { CALL_PLAIN, CALL_THROUGH, CALL_REFRESH };

struct outside_call {
	enum call_state state;
	json_t *body;              /* owned */
	struct request_route route;
	bool follows_redirect;     /* although the route has one node */
	bool is_refresh;
	int node, client;          /* of the last request */
	int64_t retry_ns;          /* when it goes to a further node, if nothing else happens */
	int64_t deadline_ns;
	bool is_long;              /* a job on an input text, whose timeout may be minutes */
	struct call_result result; /* of the last request */
	struct buf reply;
	call_ended *ended;
	void *ctx;
	int64_t session, seq;      /* kept for the next call in this slot; session 0: none */
};

struct cluster_client {
	const struct served_requests *requests;
	struct play *play;
	struct outside_call calls[PENDING_CALLS_MAX];
	int pending;
	int preferred;             /* the node that has last accepted a request */
	int64_t sessions;
	uint64_t scanned;          /* the last event that was examined for a message that is too long */
	unsigned run_id;           /* nodes remember the sessions of a run that was forked, or whose data was kept */
};

void call_error_print(struct buf *out, int code, const char *text)
{
	buf_printf(out, "{\"type\":\"error\",\"code\":%d,\"text\":", code);
	buf_json_string(out, slice_of(text));
	buf_char(out, '}');
}

bool call_was_executed(const struct call_result *result)
{
	return result->status == OP_OK || (result->status == OP_FAILED && result->code >= ERROR_NO_KEY);
}

/* --- one request --- */

static void PRINTF_LIKE(3, 4) set_own_error(struct outside_call *call, int code, const char *fmt, ...)
{
	struct buf text = BUF_EMPTY;
	va_list ap;
	va_start(ap, fmt);
	buf_vprintf(&text, fmt, ap);
	va_end(ap);
	call->reply.n = 0;
	call_error_print(&call->reply, code, buf_cstr(&text));
	buf_done(&text);
	call->result.status = proto_error_definite(code) ? OP_FAILED : OP_MAYBE;
	call->result.code = code;
	call->result.reply = buf_as_slice(&call->reply);
}

/* The run is in the middle of an event, so the next request must wait for cluster_client_step. */
static void on_request_ended(struct play *p, struct op *op, void *arg)
{
	struct outside_call *call = arg;
	p->client[op->client].ended = NULL;
	if (call->route.may_repeat)
		call->route.waiting &= ~lane_bit(op->node);
	if (call->state == CALL_RETURNED && call_was_executed(&call->result)) /* another node was faster */
		return;
	call->state = CALL_RETURNED;
	call->node = op->node;
	call->client = op->client;
	call->reply.n = 0;
	buf_slice(&call->reply, op->answer);
	call->result = (struct call_result){ .status = op->status, .code = op->code, .reply = buf_as_slice(&call->reply),
		.node = op->alike ? NULL : play_node_name(p, op->node),
		.call_seq = op->call_seq, .return_seq = op->return_seq };
	if (!op->answer.n)
		set_own_error(call, ERROR_TIMEOUT, "no reply from %s within %lld s%s",
			op->alike ? "enough nodes" : call->result.node, (long long)op->timeout_ms / 1000,
			call->route.may_repeat ? "" : ", so the request may or may not take effect");
}

/* The requests stay pending in the run, whose checks still see their replies. */
static void abandon_requests(struct cluster_client *c, struct outside_call *call)
{
	for (int client = 0; client < CLIENTS_MAX; client++)
		if (c->play->client[client].ended == on_request_ended && c->play->client[client].arg == call)
			c->play->client[client].ended = NULL;
	call->route.waiting = 0;
	call->session = 0;
}

static void finish_call(struct cluster_client *c, struct outside_call *call)
{
	if (call->route.waiting)
		abandon_requests(c, call);
	if (!call_was_executed(&call->result)) /* a session's next request must wait for the result of this one */
		call->session = 0;
	call->ended(call->ctx, &call->result);
	json_decref(call->body);
	buf_done(&call->reply);
	call->body = NULL;
	call->state = CALL_FREE;
	c->pending--;
}

static void send_call(struct cluster_client *c, struct outside_call *call, int node)
{
	struct err why = { "not sent: no node serves it" };
	const struct op *op = node == LANE_NONE ? NULL :
		live_send_outside(c->play, node, call->body, call->is_refresh, &why);
	call->state = CALL_SENT;
	call->retry_ns = call->route.may_repeat ? play_now(c->play) + SILENCE_MS * NS_PER_MS : INT64_MAX;
	if (!op && call->route.waiting) /* one of those may still reply */
		return;
	if (!op) {
		set_own_error(call, ERROR_UNAVAILABLE, "%s", why.text);
		finish_call(c, call);
		return;
	}
	if (call->route.may_repeat)
		call->route.waiting |= lane_bit(node);
	call->is_long = op->timeout_ms > RUN_REQUEST_MS;
	call->node = node;
	call->client = op->client;
	c->play->client[op->client].ended = on_request_ended;
	c->play->client[op->client].arg = call;
}

/* --- a whole call --- */

/* False if there is none to follow. */
static bool follow_redirect(struct cluster_client *c, struct outside_call *call)
{
	if (!call->follows_redirect || call->result.status != OP_FAILED)
		return false;
	int leader = request_named_leader(c->play, call->result.reply);
	if (leader == LANE_NONE || leader == call->node)
		return false;
	call->follows_redirect = false;
	send_call(c, call, leader);
	return true;
}

/* Another node might do better. */
static bool is_refused(const struct outside_call *call)
{
	const struct call_result *result = &call->result;
	if (result->status == OP_MAYBE)
		return call->route.may_repeat;
	return result->status == OP_FAILED && (result->code == ERROR_UNAVAILABLE || result->code == call->route.not_leader);
}

static void follow_up_call(struct cluster_client *c, struct outside_call *call)
{
	const struct call_result *result = &call->result;
	int64_t now = play_now(c->play);
	bool is_routed = call->route.target == ANY_NODE;
	if (is_routed && (result->status == OP_MAYBE || !is_refused(call)))
		c->preferred = call->node + (result->status == OP_MAYBE);
	if (!is_routed || !is_refused(call) || now >= call->deadline_ns) {
		finish_call(c, call);
		return;
	}
	int next = request_route_next(&call->route, c->play, call->node, result->reply);
	if (next == LANE_NONE && call->route.has_leader) {
		call->state = CALL_DELAYED;
		call->retry_ns = now + ELECTION_RETRY_MS * NS_PER_MS;
	} else if (next != LANE_NONE || call->route.waiting) {
		send_call(c, call, next);
	} else {
		finish_call(c, call);
	}
}

/* The silent node keeps its request, because it may only be slow. The first result counts. */
static void ask_further_node(struct cluster_client *c, struct outside_call *call)
{
	int next = request_route_next(&call->route, c->play, call->node, SLICE("{}"));
	if (next == LANE_NONE && call->route.has_leader)
		next = request_route_first(&call->route, c->play, call->node);
	send_call(c, call, next);
}

/* --- jobs that cannot finish --- */

/* A node whose message was dropped for its size since the last call; or LANE_NONE. */
static int next_oversized_sender(struct cluster_client *c)
{
	int sender = LANE_NONE;
	while (c->scanned < trace_count(c->play->trace)) {
		const struct event *e = trace_at(c->play->trace, ++c->scanned);
		if (e->kind == EVENT_BAD && e->why == BAD_TOO_LONG)
			sender = e->src;
	}
	return sender;
}

/* Any other request soon times out by itself. */
static void end_hopeless_job(struct cluster_client *c, struct outside_call *call, int oversized_sender)
{
	bool has_crashed = call->node >= 0 && !play_is_up(c->play, call->node);
	if (oversized_sender == LANE_NONE && !has_crashed)
		return;
	abandon_requests(c, call);
	call->result = (struct call_result){ .node = call->node >= 0 ? play_node_name(c->play, call->node) : NULL };
	if (has_crashed)
		set_own_error(call, ERROR_CRASH, "%s crashed before it replied", call->result.node);
	else
		set_own_error(call, ERROR_TIMEOUT, "%s sent a message above the limit of %s, which dlab dropped. Start the "
			"cluster with more workers (-n), or ask for fewer pages", play_node_name(c->play, oversized_sender),
			c->play->ops->in_containers ? "60,000 bytes" : "1 MB (8 MB to a client)");
	finish_call(c, call);
}

/* --- all calls --- */

static void step_call(struct cluster_client *c, struct outside_call *call, int oversized_sender)
{
	int64_t now = play_now(c->play);
	if (call->state == CALL_RETURNED && !follow_redirect(c, call))
		follow_up_call(c, call);
	else if (call->state == CALL_DELAYED && now >= call->retry_ns)
		send_call(c, call, request_route_first(&call->route, c->play, c->preferred));
	else if (call->state == CALL_SENT && call->is_long)
		end_hopeless_job(c, call, oversized_sender);
	else if (call->state == CALL_SENT && now >= call->retry_ns && now < call->deadline_ns)
		ask_further_node(c, call);
}

void cluster_client_step(struct cluster_client *c)
{
	int oversized_sender = next_oversized_sender(c);
	for (struct outside_call *call = c->calls; c->pending && call < c->calls + PENDING_CALLS_MAX; call++)
		step_call(c, call, oversized_sender);
}

static void add_session(struct cluster_client *c, struct outside_call *call)
{
	const struct call *declared = served_call(c->requests, json_text(call->body, "type"));
	if (!served_has_session(declared) || json_get(call->body, "session") || json_get(call->body, "seq"))
		return;
	if (!call->session) {
		call->session = ++c->sessions;
		call->seq = 0;
	}
	json_object_set_new(call->body, "session", json_sprintf("h%08x-%lld", c->run_id, (long long)call->session));
	json_object_set_new(call->body, "seq", json_integer(++call->seq));
}

static void begin_call(struct cluster_client *c, int node, json_t *body, call_ended *ended, void *ctx,
	enum call_kind kind)
{
	bool follows = kind != CALL_PLAIN && node >= 0;
	struct outside_call excess = { .state = CALL_FREE }, *call = c->pending < PENDING_CALLS_MAX ? c->calls : &excess;
	while (call->state != CALL_FREE)
		call++;
	*call = (struct outside_call){ .state = CALL_RETURNED, .body = body, .ended = ended, .ctx = ctx,
		.route = request_route_of(c->requests, body, node, follows), .session = call->session, .seq = call->seq,
		.deadline_ns = play_now(c->play) + RUN_REQUEST_MS * NS_PER_MS, .follows_redirect = follows,
		.is_refresh = kind == CALL_REFRESH };
	c->pending++;
	if (call == &excess) {
		set_own_error(call, ERROR_UNAVAILABLE, "not sent: too many pending requests (limit %d)", PENDING_CALLS_MAX);
		finish_call(c, call);
		return;
	}
	add_session(c, call);
	send_call(c, call, request_route_first(&call->route, c->play, c->preferred));
}

void cluster_client_call(struct cluster_client *c, int node, json_t *body, call_ended *ended, void *ctx)
{
	begin_call(c, node, body, ended, ctx, CALL_PLAIN);
}

void cluster_client_call_through(struct cluster_client *c, int node, json_t *body, call_ended *ended, void *ctx)
{
	begin_call(c, node, body, ended, ctx, CALL_THROUGH);
}

void cluster_client_refresh(struct cluster_client *c, int node, json_t *body, call_ended *ended, void *ctx)
{
	begin_call(c, node, body, ended, ctx, CALL_REFRESH);
}

call_ended *cluster_client_callback(const struct cluster_client *c, int client)
{
	for (const struct outside_call *call = c->calls; call < c->calls + PENDING_CALLS_MAX; call++)
		if (call->client == client && (call->state == CALL_SENT || call->state == CALL_RETURNED))
			return call->ended;
	return NULL;
}

int cluster_client_pending(const struct cluster_client *c)
{
	return c->pending;
}

struct cluster_client *cluster_client_new(const struct served_requests *requests)
{
	struct cluster_client *c = xcalloc(1, sizeof *c);
	c->requests = requests;
	c->play = requests->play;
	c->run_id = (unsigned)rng_derive((uint64_t)time(NULL), (uint64_t)clock_ns());
	return c;
}

void cluster_client_free(struct cluster_client *c)
{
	for (struct outside_call *call = c->calls; call < c->calls + PENDING_CALLS_MAX; call++) {
		call->result.node = NULL;
		call->route.waiting = 0; /* the run may be gone */
		if (call->state == CALL_SENT)
			set_own_error(call, ERROR_TIMEOUT, "the run has ended, and the request may or may not have taken effect");
		if (call->state != CALL_FREE)
			finish_call(c, call);
	}
	free(c);
}
