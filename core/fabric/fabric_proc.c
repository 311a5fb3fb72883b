/* fabric_proc.c - node processes on this machine, free-running, by the wall clock.
 *
 * One poll() waits for what nodes write and for the next due item of the links and timers. Messages cross the
 * links in user space (link.c), so cuts, loss and delay need no privilege. Kill is SIGKILL, pause is SIGSTOP, to
 * the node's whole process group. A node that does not read its stdin gets a backlog, up to a limit.
 */
#include "fabric.h"

#include <arpa/inet.h>
#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/socket.h>
#include <unistd.h>

#include "process/child.h"
#include "process/connections.h"
#include "process/guard.h"
#include "process/listening_ports.h"
#include "process/slow_start.h"
#include "fault_support.h"
#include "machine_delay.h"
#include "move_texts.h"
#include "node_start.h"
#include "server_node.h"

enum { BACKLOG_MAX = 16 << 20, CONNECT_EVERY_MS = 10, REAP_EVERY_MS = 100, EXIT_WAIT_MS = 1000, DRAIN_ROUNDS = 64 };

/* A line that is incomplete for less time than this may still be being written. */
enum { UNFINISHED_MS = 500 };

struct proc_node {
	struct child child;
	struct buf backlog; /* what it has not read yet */
	size_t backlog_at;
	bool out_eof;
	int64_t closed_at;   /* when it was seen to have closed stdout or stdin: it is about to end, or is ended; 0: not */
	enum exit_reason closed; /* which of them */
	bool stop_told;
	uint64_t bytes_seen; /* without a whole line since */
	int64_t line_began;  /* when the first byte of the current line was read */
	struct wait_meter waits;
	int port;
	int64_t connect_at;  /* CLUSTER_SOCKETS: when to try its port again; 0: it is ready */
};

struct fabric {
	struct cluster cluster;
	struct router router;
	struct proc_node node[NODES_MAX];
	int64_t began; /* machine's clock */
	int64_t now;
	int64_t reap_at; /* when to look for nodes that ended while a child of theirs holds their stdout */
	int wake_fd;       /* of wake_on */
	bool is_woken;
	bool logs_drained; /* at the end of the run */
	char *peers;   /* owned; CLUSTER_SOCKETS: "n1=127.0.0.1:4711,..." */
};

/* --- ports for raw sockets: asked of the kernel, never fixed --- */

static int free_port(void)
{
	int fd = socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
	if (fd < 0)
		return -1;
	struct sockaddr_in a = { .sin_family = AF_INET, .sin_addr.s_addr = htonl(INADDR_LOOPBACK) };
	socklen_t n = sizeof a;
	int port = -1;
	if (bind(fd, (struct sockaddr *)&a, sizeof a) == 0 && getsockname(fd, (struct sockaddr *)&a, &n) == 0)
		port = ntohs(a.sin_port);
	close(fd);
	return port;
}

static int choose_ports(struct fabric *f, struct err *e)
{
	int port[NODES_MAX];
	for (int i = 0; i < f->cluster.lanes->nodes; i++) {
		port[i] = f->node[i].port = free_port();
		if (port[i] < 0)
			return err_errno(e, "no free port on 127.0.0.1");
	}
	f->peers = node_peers(f->cluster.lanes, port);
	return 0;
}

static int proc_dial(struct fabric *f, int node, struct dialled *d)
{
	d->to = (struct sockaddr_in){ .sin_family = AF_INET, .sin_addr.s_addr = htonl(INADDR_LOOPBACK),
		.sin_port = htons((uint16_t)f->node[node].port) };
	return socket(AF_INET, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
}

static void proc_set_traitors(struct fabric *f, const struct traitors *t)
{
	f->cluster.traitors = *t;
}

static void proc_wake_on(struct fabric *f, int fd)
{
	f->wake_fd = fd;
}

static pid_t proc_pid(const struct fabric *f, int node)
{
	return f->node[node].child.pid;
}

static void proc_list_ports(struct fabric *f, int node, struct listening_ports *ports)
{
	if (proc_pid(f, node))
		listening_ports_of_process(ports, proc_pid(f, node));
}

static bool port_accepts(int port)
{
	int fd = socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
	if (fd < 0)
		return false;
	struct sockaddr_in a = { .sin_family = AF_INET, .sin_addr.s_addr = htonl(INADDR_LOOPBACK),
		.sin_port = htons((uint16_t)port) };
	bool ok = connect(fd, (struct sockaddr *)&a, sizeof a) == 0;
	close(fd);
	return ok;
}

static void try_port(struct fabric *f, int node)
{
	struct proc_node *n = &f->node[node];
	if (port_accepts(n->port)) {
		n->connect_at = 0;
		router_ready(&f->router, f->now, node);
	} else {
		n->connect_at = f->now + CONNECT_EVERY_MS * NS_PER_MS;
	}
}

/* --- open --- */

static int64_t real_now(const struct fabric *f)
{
	return clock_ns() - f->began;
}

static struct fabric *proc_open(const struct cluster *c, struct err *e)
{
	if (is_server_node(c->argv)) {
		err_set(e, "a lab's servers need --fabric sim or docker: on proc, they would use this machine's network");
		return NULL;
	}
	struct fabric *f = xcalloc(1, sizeof *f);
	f->cluster = *c;
	f->wake_fd = -1;
	router_init(&f->router, &f->cluster, false, true);
	machine_delay_reset();
	f->began = clock_ns();
	if (c->kind == CLUSTER_SOCKETS && choose_ports(f, e) != 0) {
		router_done(&f->router);
		free(f);
		return NULL;
	}
	if (c->kind == CLUSTER_SOCKETS && c->lanes->nodes > 1)
		router_say(&f->router, 0, EVENT_NOTE, LANE_NONE, NOTE_TRAFFIC_UNRECORDED,
			SLICE("the traffic between the nodes is not recorded on proc: use sim or docker"));
	return f;
}

/* --- reading --- */

static void take_logs(struct fabric *f, int node, bool last)
{
	struct child *c = &f->node[node].child;
	struct slice line;
	enum child_read how;
	int rounds = 0;
	do {
		how = child_fill_err(c);
		while (line_next(&c->err_buf, LOG_LINE_MAX, last && how != CHILD_MORE, &line) != LINE_NONE)
			router_log(&f->router, f->now, node, line);
	} while (how == CHILD_MORE && ++rounds < (last ? DRAIN_ROUNDS : 16)); /* somebody may write for ever */
	if (how == CHILD_EOF && c->err >= 0) {
		close(c->err);
		c->err = -1;
	}
}

static void end_child(struct fabric *f, int node, int64_t status, enum exit_reason why, struct slice text)
{
	struct proc_node *n = &f->node[node];
	child_kill(&n->child);
	take_logs(f, node, true);
	child_done(&n->child);
	buf_done(&n->backlog);
	n->backlog_at = 0;
	n->out_eof = n->stop_told = false;
	n->closed_at = n->connect_at = 0;
	n->bytes_seen = 0;
	router_exit(&f->router, f->now, node, status, why, text);
}

static void end_with_reason(struct fabric *f, int node, enum exit_reason why)
{
	end_child(f, node, 1000 + SIGKILL, why, SLICE_NONE);
}

static void take_lines(struct fabric *f, int node, bool eof)
{
	struct proc_node *n = &f->node[node];
	struct slice line;
	enum line_kind kind;
	while (n->child.pid && (kind = line_next(&n->child.out_buf, cluster_line_max(&f->cluster), eof, &line)) != LINE_NONE) {
		if (f->cluster.kind == CLUSTER_SOCKETS)
			router_log(&f->router, f->now, node, line);
		else if (kind == LINE_TOO_LONG)
			router_bad(&f->router, f->now, node, BAD_TOO_LONG, line);
		else if (kind == LINE_LAST)
			router_bad(&f->router, f->now, node, BAD_NO_NEWLINE, line);
		else
			router_line(&f->router, f->now, node, line);
		n->bytes_seen = 0;
		n->line_began = f->now;
		if (f->router.node[node].bad > BAD_LINES_MAX)
			end_with_reason(f, node, EXIT_OUTPUT_LIMIT);
	}
}

/* It may be on its way out; if it is not, look_after ends it. A server of raw sockets needs neither pipe. */
static void pipe_closed(struct fabric *f, int node, enum exit_reason which)
{
	struct proc_node *n = &f->node[node];
	if (n->closed_at || f->cluster.kind == CLUSTER_SOCKETS)
		return;
	n->closed_at = f->now;
	n->closed = which;
}

static void read_out(struct fabric *f, int node)
{
	struct proc_node *n = &f->node[node];
	uint64_t before = n->child.out_bytes;
	if (n->child.out_buf.at == n->child.out_buf.n)
		n->line_began = f->now;
	enum child_read how = child_fill_out(&n->child);
	n->bytes_seen += n->child.out_bytes - before;
	take_lines(f, node, how == CHILD_EOF);
	if (!n->child.pid)
		return;
	if (n->bytes_seen > BYTES_PER_STEP) {
		end_with_reason(f, node, EXIT_OUTPUT_LIMIT);
	} else if (how == CHILD_EOF) {
		n->out_eof = true;
		pipe_closed(f, node, EXIT_CLOSED_STDOUT);
	}
}

/* Its last output may have come after the last poll. */
static void reaped(struct fabric *f, int node)
{
	struct proc_node *n = &f->node[node];
	take_logs(f, node, false);
	for (int i = 0; i < DRAIN_ROUNDS && n->child.pid && !n->out_eof; i++)
		read_out(f, node);
	if (!n->child.pid)
		return;
	int status = n->child.status;
	struct buf text = BUF_EMPTY;
	child_print_status(&text, status);
	end_child(f, node, WIFSIGNALED(status) ? 1000 + WTERMSIG(status) : WEXITSTATUS(status), EXIT_OTHER,
		buf_as_slice(&text));
	buf_done(&text);
}

/* --- writing --- */

/* How much of it was taken. What cannot be written any more counts as taken. */
static size_t write_some(struct fabric *f, int node, const char *s, size_t n)
{
	ssize_t w = write(f->node[node].child.in, s, n);
	if (w >= 0)
		return (size_t)w;
	if (errno == EAGAIN || errno == EINTR)
		return 0;
	pipe_closed(f, node, EXIT_CLOSED_STDIN);
	return n;
}

static void flush_backlog(struct fabric *f, int node)
{
	struct proc_node *n = &f->node[node];
	n->backlog_at += write_some(f, node, n->backlog.s + n->backlog_at, n->backlog.n - n->backlog_at);
	if (n->backlog_at == n->backlog.n)
		n->backlog.n = n->backlog_at = 0;
}

static void write_line(struct fabric *f, int node, struct slice line)
{
	struct proc_node *n = &f->node[node];
	assert(n->child.pid && n->backlog_at <= n->backlog.n);
	if (n->backlog.n > n->backlog_at) {
		if (n->backlog.n - n->backlog_at > BACKLOG_MAX) {
			end_with_reason(f, node, EXIT_NOT_READING);
			return;
		}
		buf_slice(&n->backlog, line);
		return;
	}
	size_t taken = write_some(f, node, line.s, line.n);
	if (taken < line.n)
		buf_add(&n->backlog, line.s + taken, line.n - taken);
}

/* --- waiting --- */

static int64_t next_wake(const struct fabric *f, int64_t until_ns)
{
	int64_t wake = link_due(f->router.link);
	if (until_ns < wake)
		wake = until_ns;
	if (f->reap_at < wake)
		wake = f->reap_at;
	for (int i = 0; i < f->cluster.lanes->nodes; i++) {
		if (f->node[i].connect_at && f->node[i].connect_at < wake)
			wake = f->node[i].connect_at;
		/* it has closed a pipe and not ended yet: look again soon */
		if ((f->node[i].closed_at || f->node[i].out_eof) && f->now + 2 * NS_PER_MS < wake)
			wake = f->now + 2 * NS_PER_MS;
	}
	return wake;
}

static int fill_polls(const struct fabric *f, struct pollfd *fds, int *who)
{
	int n = 0;
	for (int i = 0; i < f->cluster.lanes->nodes; i++) {
		const struct proc_node *p = &f->node[i];
		if (!p->child.pid)
			continue;
		if (!p->out_eof) {
			who[n] = i;
			fds[n++] = (struct pollfd){ .fd = p->child.out, .events = POLLIN };
		}
		if (p->child.err >= 0) {
			who[n] = i;
			fds[n++] = (struct pollfd){ .fd = p->child.err, .events = POLLIN };
		}
		if (p->backlog.n > p->backlog_at) {
			who[n] = i;
			fds[n++] = (struct pollfd){ .fd = p->child.in, .events = POLLOUT };
		}
	}
	return n;
}

static void handle_poll(struct fabric *f, const struct pollfd *fd, int node)
{
	struct proc_node *n = &f->node[node];
	if (!fd->revents || !n->child.pid)
		return;
	if (fd->fd == n->child.out)
		read_out(f, node);
	else if (fd->fd == n->child.in)
		flush_backlog(f, node);
}

static int wait_nodes(struct fabric *f, int64_t wake, struct err *e)
{
	struct pollfd fds[3 * NODES_MAX + 1];
	int who[3 * NODES_MAX];
	int n = fill_polls(f, fds, who);
	fds[n] = (struct pollfd){ .fd = f->wake_fd, .events = POLLIN };
	int64_t left = wake - real_now(f);
	if (left < 0)
		left = 0;
	struct timespec ts = { left / NS_PER_S, left % NS_PER_S };
	int64_t due_ns = real_now(f) + left;
	int got = ppoll(fds, (nfds_t)n + 1, &ts, NULL);
	if (got < 0 && errno != EINTR)
		return err_errno(e, "cannot wait for the nodes");
	f->now = real_now(f);
	f->is_woken = fds[n].revents != 0;
	machine_delay_note(DELAY_PROCESSOR, f->now - due_ns);
	for (int i = 0; i < n && got > 0; i++) /* first, because an SDK sends a handler's messages when it has returned */
		if (fds[i].revents && f->node[who[i]].child.pid && fds[i].fd == f->node[who[i]].child.err)
			take_logs(f, who[i], false);
	for (int i = 0; i < n && got > 0; i++)
		handle_poll(f, &fds[i], who[i]);
	return 0;
}

/* A node that answers nothing because it stands still; the judge sees only the silence. */
static void tell_stop(struct fabric *f, int node)
{
	struct proc_node *n = &f->node[node];
	if (n->stop_told || f->router.node[node].paused || !child_stopped(&n->child))
		return;
	n->stop_told = true;
	router_say(&f->router, f->now, EVENT_LINT, node, 0, SLICE("is suspended (SIGSTOP, or a read from a terminal)"));
}

static struct slice proc_unfinished_line(struct fabric *f, int node)
{
	const struct proc_node *n = &f->node[node];
	return f->now - n->line_began > UNFINISHED_MS * NS_PER_MS ? line_unfinished(&n->child.out_buf) : SLICE_NONE;
}

static void check_silent(struct fabric *f, int node, int64_t elapsed_ns)
{
	pid_t pids[NODES_MAX];
	for (int i = 0; i < f->cluster.lanes->nodes; i++)
		pids[i] = f->node[i].child.pid;
	enum slow_start start = slow_start_check(pids, f->cluster.lanes->nodes, node, elapsed_ns, f->cluster.init_limit_ns);
	if (start == SLOW_START_STARVED)
		end_with_reason(f, node, EXIT_STARVED);
	if (start != SLOW_START_OVERDUE)
		return;
	struct slice line = proc_unfinished_line(f, node);
	if (line.n)
		router_bad(&f->router, f->now, node, BAD_NO_NEWLINE, line);
	bool stopped = child_stopped(&f->node[node].child);
	end_with_reason(f, node, stopped ? EXIT_SUSPENDED : EXIT_NO_INIT);
}

/* Now and then: what a node does wrong without a sign on the pipes that are waited for. */
static void look_at_node(struct fabric *f, int node)
{
	struct proc_node *n = &f->node[node];
	const struct route_node *r = &f->router.node[node];
	tell_stop(f, node);
	if (r->phase == NODE_READY || r->incarnation > 1) /* the test waits for the first start */
		wait_meter_sample(&n->waits, n->child.pid);
	if (child_reads_no_more(&n->child))
		pipe_closed(f, node, EXIT_CLOSED_STDIN);
	char why[HOARD_TEXT_MAX];
	if (node_hoards(&f->cluster, &n->child, node, why)) {
		end_child(f, node, 1000 + SIGKILL, EXIT_RESOURCE_LIMIT, slice_of(why));
	} else if (f->cluster.kind == CLUSTER_LINES && r->phase == NODE_INIT && !r->paused) {
		check_silent(f, node, f->now - r->init_sent_ns);
	}
}

static void look_after(struct fabric *f)
{
	bool all = f->now >= f->reap_at;
	if (all)
		f->reap_at = f->now + REAP_EVERY_MS * NS_PER_MS;
	for (int i = 0; i < f->cluster.lanes->nodes; i++) {
		struct proc_node *n = &f->node[i];
		if (n->child.pid && (n->closed_at || n->out_eof || all) && child_reap(&n->child))
			reaped(f, i);
		else if (n->child.pid && n->closed_at && f->now - n->closed_at > EXIT_WAIT_MS * NS_PER_MS)
			end_with_reason(f, i, n->closed);
		else if (n->child.pid && all)
			look_at_node(f, i);
		if (n->connect_at && n->connect_at <= f->now)
			try_port(f, i);
	}
}

static void deliver_due(struct fabric *f)
{
	struct link_item item;
	int node;
	struct slice line;
	while (link_pop(f->router.link, f->now, &item))
		if (router_deliver(&f->router, f->now, &item, &node, &line))
			write_line(f, node, line);
}

static int proc_next(struct fabric *f, int64_t until_ns, struct event *event, struct err *e)
{
	for (;;) {
		if (router_next_in_order(&f->router, f->now, event))
			return 1;
		int64_t now = real_now(f);
		if (now > f->now)
			f->now = now;
		deliver_due(f);
		look_after(f);
		if (router_next_in_order(&f->router, f->now, event))
			return 1;
		int64_t wake = next_wake(f, until_ns);
		if (wait_nodes(f, wake, e) != 0)
			return -1;
		if ((f->now >= until_ns || f->is_woken) && f->router.queue.n == 0 && link_due(f->router.link) > f->now)
			return 0;
	}
}

/* --- verbs --- */

static int proc_start(struct fabric *f, int node, struct err *e)
{
	struct proc_node *n = &f->node[node];
	struct node_door door = { .port = n->port, .peers = f->peers };
	if (node_start(&f->router, real_now(f), node, &door, &n->child, e) != 0)
		return -1;
	fcntl(n->child.out, F_SETFL, O_NONBLOCK);
	struct slice line = router_start(&f->router, f->now, node);
	if (f->cluster.kind == CLUSTER_SOCKETS)
		n->connect_at = f->now + 1;
	else
		write_line(f, node, line);
	return 0;
}

static uint64_t proc_post(struct fabric *f, const struct parcel *parcel, struct err *e)
{
	(void)e;
	return router_post(&f->router, f->now, parcel);
}

static void proc_signal(struct fabric *f, int node, int signal_number)
{
	if (f->node[node].child.pid)
		kill(f->node[node].child.pid, signal_number);
}

static void signal_group(struct fabric *f, int node, bool stop)
{
	if (!f->node[node].child.pid)
		return;
	kill(-f->node[node].child.pid, stop ? SIGSTOP : SIGCONT);
	router_pause(&f->router, f->now, node, stop);
}

static void kill_node(struct fabric *f, int node)
{
	if (!f->node[node].child.pid)
		return;
	take_lines(f, node, false); /* what it said before is said */
	if (!f->node[node].child.pid)
		return;
	router_say(&f->router, f->now, EVENT_KILL, node, 0, SLICE_NONE);
	end_with_reason(f, node, EXIT_KILLED);
}

static int reset_connections(struct fabric *f, const struct fault *fault, struct err *e)
{
	for (int a = 0; a < f->cluster.lanes->nodes; a++)
		for (int b = 0; b < f->cluster.lanes->nodes; b++) {
			pid_t from = fault->from & lane_bit(a) ? f->node[a].child.pid : 0;
			pid_t to = fault->to & lane_bit(b) ? f->node[b].child.pid : 0;
			if (from && to && a != b && connections_reset(from, to, e) != 0)
				return -1;
		}
	return 0;
}

static int proc_fault(struct fabric *f, const struct fault *fault, struct err *e)
{
	int rc = 0;
	if (fault_check_supported(&fabric_proc, &f->cluster, fault, e) != 0)
		return -1;
	if (fault_is_of_clocks(fault->kind)) {
		router_clock_fault(&f->router, f->now, fault);
		return 0;
	}
	if (fault->kind == FAULT_RESET)
		return reset_connections(f, fault, e);
	if (fault_is_of_links(fault->kind)) {
		router_link_fault(&f->router, f->now, fault);
		return 0;
	}
	for (int i = 0; i < f->cluster.lanes->nodes && rc == 0; i++) {
		if (!(fault->from & lane_bit(i)))
			continue;
		if (fault->kind == FAULT_KILL)
			kill_node(f, i);
		else if (fault->kind == FAULT_START && !f->node[i].child.pid)
			rc = proc_start(f, i, e);
		else if (fault->kind == FAULT_PAUSE || fault->kind == FAULT_RESUME)
			signal_group(f, i, fault->kind == FAULT_PAUSE);
	}
	return rc;
}

static int64_t proc_now(const struct fabric *f)
{
	return f->now;
}

static bool proc_last_log(struct fabric *f, struct event *event)
{
	for (int i = 0; i < f->cluster.lanes->nodes && !f->logs_drained; i++) {
		if (f->node[i].child.pid && f->cluster.kind == CLUSTER_SOCKETS && !f->node[i].out_eof)
			read_out(f, i);
		if (f->node[i].child.pid && f->node[i].child.err >= 0)
			take_logs(f, i, true);
	}
	f->logs_drained = true;
	return router_last_log(&f->router, f->now, event);
}

static void proc_close(struct fabric *f)
{
	if (!f)
		return;
	for (int i = 0; i < f->cluster.lanes->nodes; i++)
		if (f->node[i].child.pid) {
			child_kill(&f->node[i].child);
			child_done(&f->node[i].child);
			buf_done(&f->node[i].backlog);
		}
	assert_no_message_vanished(&f->router);
	guard_sweep(f->cluster.marker, f->cluster.guard, NULL, 0);
	router_done(&f->router);
	free(f->peers);
	free(f);
}

static void proc_move_texts(struct fabric *f, struct arena *arena)
{
	f->cluster.arena = arena;
	router_move_texts(&f->router);
}

const struct fabric_ops fabric_proc = {
	.name = "proc",
	.open = proc_open,
	.start = proc_start,
	.post = proc_post,
	.fault = proc_fault,
	.next = proc_next,
	.now = proc_now,
	.close = proc_close,
	.unfinished_line = proc_unfinished_line,
	.last_log = proc_last_log,
	.pid = proc_pid,
	.set_traitors = proc_set_traitors,
	.signal = proc_signal,
	.move_texts = proc_move_texts,
	.dial = proc_dial,
	.list_ports = proc_list_ports,
	.wake_on = proc_wake_on,
	.can = FAULT_BITS_COMMON | FAULT_BITS_ONE_MESSAGE | FAULT_BIT(FAULT_RESET),
};
