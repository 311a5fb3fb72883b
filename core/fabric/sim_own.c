/* sim_own.c - programs on sim that know nothing of lockstep: they never say done, and have threads, sleeps and a
 * clock of their own.
 *
 * That is found out once, at the first start; all nodes are then started anew, in virtual time of their own
 * (vtime.h). Such a node takes part by its clock: it runs until somebody else is due, and every line that it
 * writes has the time at which it wrote it. Its step begins when it wakes or gets an input, and ends when all of its
 * threads wait. It may still owe a reply or a report then, since a thread can sleep. */
#include "vtime/disk.h"
#include "fabric_sim.h"

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>

#include "process/guard.h"
#include "process/proc_tree.h"
#include "server_node.h"

/* What it writes to a socket leaves when its turn is over: so that is short. */
enum { LEAST_TURN_NS = 1000, SOCKETS_TURN_NS = 100000 };
/* On a network at least this slow, a node may run ahead of the others: see run_ahead. */
enum { SLOW_NETWORK_NS = 50000000, RUN_AHEAD_NS = 200000 };
/* So many ticks in which it only sleeps say the same. */
enum { ASLEEP_TICKS = 2, ANSWER_BYTES = 1 << 20 /* of an answer to init, and all that is written with it */ };

/* By what it does after its answer to init: it says done, or waits for the next line. UNKNOWN: neither, so
 * something is wrong, and whoever reads its answer finds out what. A command's first start has cold caches, so it gets
 * the limit twice. */
static enum manner manner_of(struct fabric *f, int node)
{
	struct child *c = &f->child[node];
	int64_t limit_ns = f->cluster.init_limit_ns, counts_from = clock_ns() + limit_ns, answered = 0;
	for (int asleep = 0;;) {
		struct line_buf *b = &c->out_buf;
		if (b->n > b->at && memmem(b->s + b->at, b->n - b->at, "\"done\"", 6))
			return MANNER_LOCKSTEP;
		enum child_read how = child_fill_out(c);
		if (b->n - b->at > ANSWER_BYTES)
			return MANNER_UNKNOWN; /* and more than is allowed */
		if (how == CHILD_MORE)
			continue;
		int64_t now = clock_ns();
		child_soak_err(c, LOG_KEPT);
		if (how == CHILD_EOF || child_reap(c))
			return MANNER_UNKNOWN;
		bool has_line = b->n > b->at && (b->s[b->n - 1] == '}' || memchr(b->s + b->at, '\n', b->n - b->at));
		if (!has_line && sim_hoards(f, node))
			return MANNER_UNKNOWN;
		if (!has_line && sim_slow_start(f, node, now - counts_from, limit_ns) != SLOW_START_WAIT) {
			f->start_waited_ns = now - counts_from;
			return MANNER_UNKNOWN;
		}
		if (!has_line)
			continue;
		answered = answered ? answered : now;
		asleep = proc_tree_sleeps(c->pid) ? asleep + 1 : 0;
		if (asleep == ASLEEP_TICKS || now > answered + NO_DONE_NS)
			return MANNER_OWN_TIME;
	}
}

int own_start(struct fabric *f, int node, struct err *e)
{
	struct child *c = &f->child[node];
	struct node_door door = sim_net_door(f, node);
	f->own[node] = (struct own){ .wake = f->now };
	sim_net_power_on(f, node);
	struct node_storage storage = { &f->files, sim_disk(f, node) };
	if (node_start_in_vtime(&f->router, f->now, node, &door, &storage, c, &f->own[node].vtime, e) != 0)
		return -1;
	fcntl(c->out, F_SETFL, fcntl(c->out, F_GETFL) | O_NONBLOCK);
	f->router.node[node].keeps_time = true;
	return 0;
}

void own_stir(struct fabric *f, int node)
{
	int64_t its_now = vtime_now(f->own[node].vtime);
	vtime_wrote(f->own[node].vtime, f->child[node].in);
	f->own[node].wake = its_now > f->now ? its_now : f->now;
}

static void run(struct fabric *f, int node, int64_t horizon, int64_t until_ns);

/* Held messages arrive at one instant, and can fill the pipe before the node has had a turn. It then runs ahead. */
void own_wake(struct fabric *f, int node, struct slice line)
{
	enum { CATCH_UP_NS = 100000000 };
	struct own *own = &f->own[node];
	struct buf copy = BUF_EMPTY;
	while (own->vtime && child_write(&f->child[node], line.s, line.n) != 0 && errno != EPIPE) {
		if (!copy.n) { /* the router reuses the line's buffer */
			buf_slice(&copy, line);
			line = buf_as_slice(&copy);
			own->is_in_step = true;
		}
		if (own->is_in_step && vtime_now(own->vtime) < f->now + CATCH_UP_NS)
			run(f, node, (vtime_now(own->vtime) > f->now ? vtime_now(own->vtime) : f->now) + NS_PER_MS, f->now);
		else
			sim_end_node(f, node, EXIT_NOT_READING);
	}
	buf_done(&copy);
	if (own->vtime)
		own_stir(f, node);
}

/* As if it had been started so. What its first life has done to its folder is undone, and its init said again. */
static void restart(struct fabric *f, int node)
{
	struct err e = { "" };
	struct route_node *n = &f->router.node[node];
	struct buf line = BUF_EMPTY;
	char *folder = node_data_dir(&f->cluster, node);
	child_kill(&f->child[node]);
	child_done(&f->child[node]);
	if (!f->cluster.earlier_runs) /* with saved data, this is one more crash */
		folder_empty(folder);
	free(folder);
	sim_set_init_pending(f, node, false);
	n->incarnation--; /* its chance is that of its first life */
	int rc = own_start(f, node, &e);
	n->incarnation++;
	if (rc != 0) {
		router_exit(&f->router, f->now, node, 1000 + SIGKILL, EXIT_OTHER, slice_of(e.text));
		return;
	}
	buf_slice(&line, buf_as_slice(&n->last_line));
	buf_char(&line, '\n');
	own_wake(f, node, buf_as_slice(&line));
	buf_done(&line);
}

/* Once in a run, before anything of the nodes' is in the trace. */
void own_find_manner(struct fabric *f)
{
	struct err e;
	int first = 0;
	while (!f->init_pending[first])
		first++;
	f->manner = vtime_check(&e) == 0 ? manner_of(f, first) : MANNER_LOCKSTEP;
	if (f->cluster.manner)
		*f->cluster.manner = f->manner;
	if (f->manner == MANNER_UNKNOWN)
		f->manner = MANNER_LOCKSTEP;
	for (int i = 0; f->manner == MANNER_OWN_TIME && i < f->cluster.lanes->nodes; i++)
		if (f->init_pending[i])
			restart(f, i);
}

/* What a server wrote before it was first ready is its installation, which no power loss may undo. */
static void take_message(struct fabric *f, int node, struct slice line)
{
	const struct route_node *n = &f->router.node[node];
	bool was_installing = n->phase == NODE_INIT && n->incarnation == 1;
	uint64_t messages = f->router.messages;
	if (f->slow)
		slow_take_line(f, node, line);
	else
		router_line(&f->router, f->now, node, line);
	if (f->router.messages != messages && !f->step_sent_ns[node])
		f->step_sent_ns[node] = f->now;
	if (was_installing && n->phase != NODE_INIT && f->disk[node] && is_server_node(f->cluster.argv))
		disk_sync_all(f->disk[node]);
}

static void take_lines(struct fabric *f, int node)
{
	struct own *own = &f->own[node];
	struct child *c = &f->child[node];
	struct slice line;
	enum line_kind kind;
	if (own->second != f->now / NS_PER_S)
		own->lines = 0;
	own->second = f->now / NS_PER_S;
	while ((kind = line_next(&c->out_buf, cluster_line_max(&f->cluster), false, &line)) != LINE_NONE) {
		if (f->cluster.kind == CLUSTER_SOCKETS) {
			router_log(&f->router, f->now, node, line);
			continue;
		}
		if (kind == LINE_TOO_LONG)
			router_bad(&f->router, f->now, node, BAD_TOO_LONG, line);
		else
			take_message(f, node, line);
		if (++own->lines > LINES_PER_STEP || f->router.node[node].bad > BAD_LINES_MAX) {
			router_bad(&f->router, f->now, node, BAD_FLOOD, line);
			sim_end_node(f, node, EXIT_OUTPUT_LIMIT);
			return;
		}
	}
}

/* It stands still, so a short read has emptied the pipe. */
static void hear(struct fabric *f, int node)
{
	struct child *c = &f->child[node];
	uint64_t before;
	do {
		before = c->out_bytes;
		child_fill_out(c);
		take_lines(f, node);
	} while (c->pid && c->out_bytes - before >= PIPE_BUF);
}

static void tell_doubt(struct fabric *f, int node)
{
	const char *doubt = vtime_doubt(f->own[node].vtime);
	if (!doubt || f->own[node].doubted)
		return;
	char text[300];
	f->own[node].doubted = true;
	snprintf(text, sizeof text, "%s, so this run may not be reproducible; --fabric %s uses real time", doubt,
		is_server_node(f->cluster.argv) ? "docker" : "proc");
	router_lint(&f->router, f->now, node, WARNING_VIRTUAL_TIME, text);
}

static void has_ended(struct fabric *f, int node)
{
	struct child *c = &f->child[node];
	struct slice line;
	hear(f, node);
	if (!c->pid)
		return;
	bool unfinished = line_next(&c->out_buf, cluster_line_max(&f->cluster), true, &line) == LINE_LAST;
	if (unfinished && f->cluster.kind == CLUSTER_SOCKETS)
		router_log(&f->router, f->now, node, line);
	else if (unfinished)
		router_bad(&f->router, f->now, node, BAD_NO_NEWLINE, line);
	c->status = vtime_status(f->own[node].vtime);
	c->reaped = true;
	sim_ended(f, node, "stdout");
}

/* Until when it must have answered init. How long a server may take to listen is the judge's matter. */
static int64_t init_limit(const struct fabric *f, int node)
{
	const struct route_node *n = &f->router.node[node];
	bool must_answer = n->phase == NODE_INIT && f->cluster.kind == CLUSTER_LINES;
	return must_answer ? n->init_sent_ns + f->cluster.init_limit_ns : INT64_MAX;
}

/* Such a start may take its whole limit in real time. It runs ahead, so that only one node has to prove that.
 * Servers cannot, because they may need each other to start. */
static bool starts_in_real_time(const struct fabric *f, int node)
{
	return !f->net && f->own[node].doubted && init_limit(f, node) != INT64_MAX;
}

/* Nodes whose tickers fire together would otherwise take turns every microsecond, with a ptrace stop at each clock
 * read. Running ahead delays a node's input by at most RUN_AHEAD_NS. Its output is held until the others catch up. */
static enum vtime_state run_ahead(struct fabric *f, int node, int64_t horizon)
{
	struct own *own = &f->own[node];
	if (own->holds_output) {
		own->holds_output = false;
		return VTIME_SPOKE;
	}
	bool is_slow = !f->net && f->cluster.network.mean_ns >= SLOW_NETWORK_NS;
	int64_t limit = is_slow && horizon < f->now + RUN_AHEAD_NS ? f->now + RUN_AHEAD_NS : horizon;
	if (starts_in_real_time(f, node) && limit < init_limit(f, node))
		limit = init_limit(f, node);
	enum vtime_state state = vtime_run(own->vtime, f->now, limit);
	own->holds_output = limit > horizon && state == VTIME_SPOKE && vtime_said(own->vtime) > horizon;
	return state;
}

bool own_step_is_over(const struct fabric *f, int node, enum vtime_state state)
{
	const struct vtime *v = f->own[node].vtime;
	bool may_sync = f->cluster.has_disks && vtime_next(v) - vtime_now(v) <= NS_PER_MS;
	return state == VTIME_QUIET && !may_sync;
}

/* Until somebody else is due. What it writes has the time of its clock, which may be a little ahead. */
static void run(struct fabric *f, int node, int64_t horizon, int64_t until_ns)
{
	struct own *own = &f->own[node];
	/* Busy servers always get a whole turn, as if they shared a processor: switching costs more than their calls. */
	if (f->net && (f->cluster.kind == CLUSTER_LINES || horizon > f->now + SOCKETS_TURN_NS))
		horizon = f->now + SOCKETS_TURN_NS;
	if (horizon < f->now + LEAST_TURN_NS)
		horizon = f->now + LEAST_TURN_NS;
	if (!own->is_in_step)
		sim_begin_step(f, node);
	if (f->slow)
		slow_begin_step(f, node, NULL);
	write_crash_before_run(f, node);
	enum vtime_state state = run_ahead(f, node, horizon);
	own->is_in_step = state != VTIME_QUIET;
	if (own->holds_output) {
		own->wake = vtime_said(own->vtime);
		return;
	}
	int64_t at = state == VTIME_SPOKE ? vtime_said(own->vtime) : f->net ? vtime_now(own->vtime) : f->now;
	f->now = at < f->now ? f->now : at > until_ns ? until_ns : at;
	own->wake = state == VTIME_SPOKE ? f->now : state == VTIME_BUSY ? vtime_now(own->vtime) : vtime_next(own->vtime);
	f->ran_last = -1;
	tell_doubt(f, node);
	if (vtime_take_slow_log(own->vtime))
		router_say(&f->router, f->now, EVENT_LINT, node, 0, SLICE("writes its log in small pieces, which is slow on sim; "
			"give stderr a line buffer (in Haskell: hSetBuffering stderr LineBuffering)"));
	if (state == VTIME_ENDED)
		has_ended(f, node);
	else if (state == VTIME_SPOKE && vtime_logged(own->vtime))
		sim_take_log(f, node, false);
	else if (state == VTIME_SPOKE)
		hear(f, node);
	else if (starts_in_real_time(f, node) && own->wake >= init_limit(f, node))
		sim_end_node(f, node, EXIT_NO_VIRTUAL_INIT);
	else if (f->now >= init_limit(f, node))
		sim_end_node(f, node, EXIT_NO_INIT);
	write_crash_after_run(f, node, state);
	if (f->slow && own->vtime && own_step_is_over(f, node, state))
		slow_charge_step(f, node);
	if (own->vtime && ++f->steps % HOARD_CHECK == 0)
		sim_hoards(f, node);
}

static int64_t due_at(const struct fabric *f, int node)
{
	if (!f->own[node].vtime || f->router.node[node].paused || (f->slow && slow_blocks(f, node)))
		return INT64_MAX;
	int64_t limit = init_limit(f, node);
	return f->own[node].wake < limit ? f->own[node].wake : limit;
}

/* Lets the node run that is due first, before `due`. False: there is none. */
bool own_run_first(struct fabric *f, int64_t due, int64_t until_ns)
{
	int first = -1;
	int64_t at = due, then = due;
	for (int i = 0; f->manner == MANNER_OWN_TIME && i < f->cluster.lanes->nodes; i++) {
		int64_t t = due_at(f, i);
		if (t < at) {
			then = at;
			at = t;
			first = i;
		} else if (t < then) {
			then = t;
		}
	}
	if (first < 0 || at > until_ns)
		return false;
	f->now = at > f->now ? at : f->now;
	run(f, first, then > until_ns ? until_ns + 1 : then, until_ns);
	return true;
}

/* It reaps its processes itself. */
void own_end(struct fabric *f, int node)
{
	struct own *own = &f->own[node];
	struct child *c = &f->child[node];
	if (!own->vtime)
		return;
	bool ended = c->reaped;
	vtime_end(own->vtime);
	*own = (struct own){ .wake = INT64_MAX };
	c->status = ended ? c->status : SIGKILL;
	c->reaped = true;
}
