#include "live_command.h"

#include "base/buf_take.h"
#include "base/text.h"
#include "fabric/fault_support.h"
#include "fabric/server_node.h"
#include "scenario/run_command.h"
#include "scenario/socket_reply.h"
#include "trace/call_origin.h"
#include "trace/event_types.h"
#include "trace/message_fault.h"
#include "full_trace.h"
#include "initial_state.h"
#include "live_lie.h"
#include "test_fork.h"

enum { WHOLE_REPLY_BYTES = 2 * LINE_MAX_BYTES };

static const struct event *event_at(void *trace, uint64_t seq)
{
	return trace_at(trace, seq);
}

struct run_state live_state(struct live_commands *c)
{
	struct play *p = c->play;
	for (uint64_t seq = c->now.seq + 1; seq <= trace_count(p->trace); seq++)
		moment_apply(&c->now, &p->lanes, trace_at(p->trace, seq));
	c->now.t_ns = play_now(p);
	return (struct run_state){ .lanes = &p->lanes, .now = &c->now, .fabric = p->ops->name,
		.lab = run_state_lab(p->lab->id, p->spec->options), .sockets = p->lab->kind == LAB_SOCKETS,
		.servers = is_server_node(p->cluster.argv), .disks = p->cluster.has_disks, .event = event_at, .ctx = p->trace,
		.options = p->spec->options ? p->spec->options : p->test->config };
}

/* --- requests --- */

/* A test's checkers know only the test's own requests, so those of a fork's user have a history of their own. */
struct op *live_request(struct play *p, int client, int node, struct slice body, int64_t timeout_ms)
{
	struct history *of_run = p->history;
	p->history = p->fork_history ? p->fork_history : of_run;
	live_input_complete(p, &body, &timeout_ms);
	struct op *op = play_send_body(p, client, node, body, timeout_ms);
	p->history = of_run;
	op_set_origin(op, ORIGIN_WORKLOAD);
	return op;
}

/* A test that is still running takes the first clients, and the last ones for its polls. -1 if none is free. */
static int free_client(const struct play *p)
{
	bool has_test = p->fork && !p->spec->fork_stops_test;
	int clients = has_test ? FIRST_POLLER : LIVE_PENDING_MAX;
	for (int i = 0; i < clients; i++) {
		int client = has_test ? clients - 1 - i : i;
		if (!p->client[client].op && !p->client[client].reserved)
			return client;
	}
	return -1;
}

static bool has_receiver(const struct play *p, int node)
{
	for (int i = 0; i < play_nodes(p); i++)
		if ((node == i || node == ALL_NODES) && play_is_up(p, i))
			return true;
	return false;
}

/* The labs' f + 1 is only a third of 3 or 6 nodes. */
static int matching_replies_needed(const struct play *p, int node)
{
	return node == ALL_NODES ? play_nodes(p) / 3 + 1 : 0;
}

static struct op *send_unrecorded(struct play *p, int client, int node, struct slice body)
{
	struct op *op = full_trace_new_op(p, client);
	int64_t timeout_ms = RUN_REQUEST_MS;
	op->node = node == ALL_NODES ? 0 : node;
	op->alike = matching_replies_needed(p, node);
	live_input_complete(p, &body, &timeout_ms);
	play_call(p, op, client, body, timeout_ms);
	op->call_seq = 0;
	return op;
}

static struct op *send_from(struct play *p, int client, int node, struct slice body)
{
	struct op *op = live_request(p, client, node, body, RUN_REQUEST_MS);
	op->alike = matching_replies_needed(p, node);
	return op;
}

static struct slice print_body(struct play *p, const json_t *body)
{
	p->body.n = 0;
	json_print(&p->body, body);
	return arena_copy(p->cluster.arena, buf_as_slice(&p->body));
}

static void send_request(struct play *p, int node, const json_t *body, struct live_effect *effect)
{
	int client = free_client(p);
	if (!has_receiver(p, node)) {
		const char *name = play_node_name(p, node);
		effect->remark = node == ALL_NODES ? "all nodes are down; `start all` starts them" :
			play_text(p, "%s is down; `start %s` starts it", name, name);
		return;
	}
	if (client < 0) { /* into the trace, so that a demo shows it too */
		const char *warning = play_text(p, "not sent: too many pending requests (limit %d)", LIVE_PENDING_MAX);
		play_record(p, &(struct event){ .kind = EVENT_LINT, .src = LANE_NONE, .dst = LANE_NONE,
			.text = slice_of(warning) });
		return;
	}
	effect->op = send_from(p, client, node, print_body(p, body));
}

/* The line has only printable characters, so that a scenario file can hold it. */
static void record_send(struct play *p, int node, struct slice body, enum note_type type)
{
	struct buf line = BUF_EMPTY;
	buf_printf(&line, RUN_COMMAND_MARK "send %s ", node == ALL_NODES ? "all" : play_node_name(p, node));
	text_add_json(&line, body);
	struct slice text = buf_take(&p->arena, &line);
	play_record(p, &(struct event){ .kind = EVENT_NOTE, .arg = type, .src = LANE_NONE, .dst = LANE_NONE,
		.text = text });
}

const struct op *live_send_outside(struct play *p, int node, const json_t *body, bool is_refresh, struct err *e)
{
	int client = free_client(p);
	if (!has_receiver(p, node)) {
		err_set(e, "not sent: %s is down", node == ALL_NODES ? "every node" : play_node_name(p, node));
		return NULL;
	}
	if (client < 0) {
		err_set(e, "not sent: too many pending requests");
		return NULL;
	}
	struct slice text = print_body(p, body);
	if (p->full_trace)
		return send_unrecorded(p, client, node, text);
	test_fork_change(p);
	record_send(p, node, text, is_refresh ? NOTE_REFRESH : NOTE_PLAIN);
	struct op *op = send_from(p, client, node, text);
	if (is_refresh)
		op_set_origin(op, ORIGIN_REFRESH);
	return op;
}

void live_repeat_refresh(struct play *p, struct slice line)
{
	struct err ignored;
	line_take_word(&line);
	struct slice target = line_take_word(&line);
	int node = slice_is(target, "all") ? ALL_NODES : lane_find(&p->lanes, target);
	json_t *body = run_request_parse(line, "", &ignored);
	if (body && (node == ALL_NODES || lane_is_node(&p->lanes, node)))
		live_send_outside(p, node, body, true, &ignored);
	json_decref(body);
}

static int request(struct play *p, int node, struct slice line, struct live_effect *effect, struct err *e)
{
	json_t *body = play_keep_json(p, run_request_parse(line, play_node_name(p, node), e));
	if (!body)
		return -1;
	json_object_del(body, "msg_id");
	send_request(p, node, body, effect);
	return 0;
}

/* To a server of raw sockets: a line, on a connection of its own. */
static int request_raw(struct play *p, int node, struct slice line, struct live_effect *effect, struct err *e)
{
	if (node == ALL_NODES)
		return err_set(e, "with --sockets, send to one node at a time, as in `n1 hello`");
	struct sock *client = play_sock_connect(p, node);
	if (sock_state(client) == SOCK_OPEN)
		play_sock_send(p, client, slice_of(play_text(p, "%.*s\n", SLICE_ARG(line))));
	if (sock_state(client) == SOCK_OPEN && effect->waits)
		play_sock_recv_line(p, client, RUN_REQUEST_MS);
	struct slice got = effect->socket_reply = arena_copy(&p->arena, sock_got(client));
	if (got.n > SOCK_QUOTE_MAX) { /* its row has cut it */
		effect->remark = play_text(p, "%.*s", got.n < WHOLE_REPLY_BYTES ? (int)got.n : WHOLE_REPLY_BYTES, got.s);
		play_sock_note(p, node, SOCKET_WHOLE_REPLY "%s", effect->remark);
	}
	play_sock_close(p, client);
	return 0;
}

/* --- faults --- */

/* A message is lost on arrival. One that is already in flight arrives now, so that it is no longer listed. */
static void expedite_loss(struct play *p, struct fault f, uint64_t fault_seq)
{
	const struct event *e = trace_at(p->trace, fault_seq);
	f.kind = FAULT_DELIVER;
	if (!message_fault_is_pending(p->trace, e) || !message_fault_target(p->trace, e))
		return;
	if (p->ops->fault(p->fabric, &f, &p->err) != 0)
		play_stop_world(p);
	play_pump(p, play_now(p));
}

/* A restart fails if the program is gone, and a reset on proc if dlab may not take the node's sockets. Neither harms
 * the run, so both are tried here, where an error is not fatal. */
static int try_fault(struct play *p, const struct fault *f, struct err *e)
{
	if (fault_check_supported(p->ops, &p->cluster, f, e) != 0)
		return -1;
	bool may_fail = f->kind == FAULT_START || (f->kind == FAULT_RESET && p->ops == &fabric_proc);
	return may_fail ? p->ops->fault(p->fabric, f, e) : 0;
}

/* Faults are recorded and never left out, and a node may be down as long as one likes. */
static int inject(struct play *p, struct slice line, struct err *e)
{
	struct fault f[RUN_FAULTS_MAX];
	int n = run_fault_parse(&p->lanes, line, f, e);
	if (n > 0 && try_fault(p, &f[0], e) != 0)
		n = -1;
	uint64_t first_seq = trace_count(p->trace) + 1;
	for (int i = 0; i < n && f->kind != FAULT_START; i++) /* the fabric has recorded a start */
		play_fault_quietly(p, &f[i]);
	play_pump(p, play_now(p) + (p->ops->defer_fault != NULL)); /* a deferred fault holds once time passes */
	if (n > 0 && f->kind == FAULT_LOSE && f->number && p->ops->deterministic)
		expedite_loss(p, *f, first_seq);
	return n < 0 ? -1 : 0;
}

static void record(struct play *p, struct slice line)
{
	if (!p->ops->deterministic)
		play_pump(p, play_now(p)); /* a demo takes a request for that of the command before it */
	play_record(p, &(struct event){ .kind = EVENT_NOTE, .src = LANE_NONE, .dst = LANE_NONE,
		.text = slice_of(arena_printf(&p->arena, RUN_COMMAND_MARK "%.*s", SLICE_ARG(line))) });
}

int live_execute(struct live_commands *c, struct slice line, struct live_effect *effect, struct err *e)
{
	struct play *p = c->play;
	struct slice rest = line, word = line_take_word(&rest);
	*effect = (struct live_effect){ .waits = !run_is_send(word) };
	if (!effect->waits)
		word = line_take_word(&rest);
	bool all = slice_is(word, "all");
	int lane = all ? ALL_NODES : lane_find(&p->lanes, word);
	test_fork_change(p);
	record(p, line);
	if (all || lane_is_node(&p->lanes, lane))
		return (p->lab->kind == LAB_SOCKETS ? request_raw : request)(p, lane, rest, effect, e);
	struct run_state state = live_state(c);
	if (slice_is(word, "lie"))
		return lie_begin(p, state.lab, rest, e);
	if (!slice_is(word, "load"))
		return inject(p, line, e);
	return live_load_set(&c->load, p, &state, rest, e);
}

void live_await(struct play *p, const struct live_effect *effect)
{
	if (!effect->op || !effect->waits)
		return;
	play_wait(p, effect->op);
	if (effect->op->alike)
		play_pump(p, play_now(p)); /* as in a live run, the other nodes get the request too */
}

void live_go(struct play *p, int64_t ns)
{
	for (int64_t until_ns = play_now(p) + ns; play_now(p) < until_ns;)
		play_pump_one(p, until_ns);
}
