/* fabric_sim.c - real node processes in virtual time, one at a time: same seed, same trace.
 *
 * The clock jumps to the next due item (link.c). A line goes to one node, and the fabric reads what that node
 * writes until it says done; only then is the next item looked at. So the order of everything follows from the
 * heap alone. Reading blocks, on one core, because a sleeping reader is what makes a round trip cheap; an
 * interval timer interrupts the read from time to time to look whether the node is stuck.
 *
 *   idle --line--> stepping --done--> idle        stepping --end of file, flood, time--> down
 *
 * A program that knows nothing of this answers init and never says done: sim_own.c. */

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <poll.h>
#include <sched.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/ioctl.h>
#include <unistd.h>

#include "base/costly_asserts.h"
#include "process/child.h"
#include "process/guard.h"
#include "process/profile.h"
#include "fabric_sim.h"
#include "launcher.h"
#include "move_texts.h"
#include "server_node.h"
#include "stack_probe.h"

enum { EXIT_WAIT_MS = 1000, QUIET_CHECK = 64, SETTLE_MS = 50, DRAIN_ROUNDS = 4, LOG_SIGNALS_PER_STEP = 4 };

/* A node rarely logs, and a system call after each step that finds nothing costs as much as all our own
 * work on the step. So the kernel tells of a write to stderr by SIGIO. That is exact: the signal is pending
 * before the node's write returns, and is handled before a read of ours returns what the node wrote later.
 * Only a variable of the file can be seen from a handler of signals. */
static volatile sig_atomic_t log_signals;

static void on_log(int sig)
{
	(void)sig;
	log_signals = (sig_atomic_t)((unsigned)log_signals + 1);
}

static void log_signals_start(struct fabric *f)
{
	struct sigaction act = { .sa_handler = on_log, .sa_flags = SA_RESTART };
	sigaction(SIGIO, &act, &f->old_io);
	f->log_signals = log_signals;
}

/* When no process writes any more. */
static void log_signals_stop(struct fabric *f)
{
	struct sigaction ignore = { .sa_handler = SIG_IGN }; /* drops one that is still pending */
	sigaction(SIGIO, &ignore, NULL);
	sigaction(SIGIO, &f->old_io, NULL);
}

/* Of a node that was just started: what it has written already is not told of. To this thread: another one of this
 * process would handle the signal at some later time. */
static void log_signals_of(struct fabric *f, int node)
{
	int fd = f->child[node].err;
#ifdef F_OWNER_TID
	struct f_owner_ex owner = { F_OWNER_TID, gettid() };
	bool told = fcntl(fd, F_SETOWN_EX, &owner) == 0;
#else
	bool told = fcntl(fd, F_SETOWN, getpid()) == 0;
#endif
	told = told && fcntl(fd, F_SETFL, fcntl(fd, F_GETFL) | O_ASYNC) == 0;
	f->may_log |= lane_bit(node);
	f->untold = told ? f->untold & ~lane_bit(node) : f->untold | lane_bit(node);
}

/* For a node that logs in pieces: each signal costs two task switches, far more than a read after each step. */
static void log_signals_drop(struct fabric *f, int node)
{
	fcntl(f->child[node].err, F_SETFL, O_NONBLOCK);
	f->untold |= lane_bit(node);
}

static void pin(struct fabric *f)
{
	if (f->cluster.core < 0 || sched_getaffinity(0, sizeof f->old_cpus, &f->old_cpus) != 0)
		return;
	cpu_set_t one;
	CPU_ZERO(&one);
	CPU_SET((size_t)f->cluster.core, &one);
	f->pinned = sched_setaffinity(0, sizeof one, &one) == 0;
}

static struct fabric *sim_open(const struct cluster *c, struct err *e)
{
	struct fabric *f = xcalloc(1, sizeof *f);
	f->cluster = *c;
	f->ran_last = -1;
	f->manner = c->has_disks ? MANNER_OWN_TIME : c->manner ? *c->manner : MANNER_UNKNOWN;
	if (c->probe && c->probe->hang.limit_ns && !c->has_disks) /* finding out would take the whole init limit */
		f->manner = MANNER_LOCKSTEP;
	if ((c->kind == CLUSTER_SOCKETS || is_server_node(c->argv)) && sim_net_open(f, e) != 0) {
		free(f);
		return NULL;
	}
	router_init(&f->router, &f->cluster, true, false);
	pin(f);
	ticks_start(&f->ticks);
	log_signals_start(f);
	return f;
}

void sim_set_init_pending(struct fabric *f, int node, bool pending)
{
	f->inits += pending - f->init_pending[node];
	f->init_pending[node] = pending;
}

/* --- the end of a node --- */

/* Only at the end of a step: else the order of log and messages in the trace would follow from real time. */
void sim_take_log(struct fabric *f, int node, bool last)
{
	struct child *c = &f->child[node];
	struct slice line;
	size_t came = 1;
	int rounds = last ? DRAIN_ROUNDS : 1; /* somebody that left the node's group may write for ever */
	while (rounds-- > 0 && came > 0)
		came = child_soak_err(c, LOG_KEPT);
	if (came == 0)
		f->may_log &= ~lane_bit(node);
	while (line_next(&c->err_buf, LOG_LINE_MAX, last, &line) != LINE_NONE)
		router_log(&f->router, f->now, node, line);
}

static bool may_have_log(struct fabric *f, int node)
{
	if (f->log_signals != log_signals) { /* whose it was is not told */
		f->log_signals = log_signals;
		f->may_log = ~(lane_set)0;
	}
	const struct line_buf *b = &f->child[node].err_buf; /* read while the node was in its step */
	return ((f->may_log | f->untold) & lane_bit(node)) || b->at < b->n;
}

static void down(struct fabric *f, int node, int64_t status, enum exit_reason why, struct slice text)
{
	struct child *c = &f->child[node];
	f->ran_last = -1; /* a kill waits for the process */
	if (f->slow)
		slow_abort_step(f, node, false);
	own_end(f, node);
	child_kill(c);
	sim_take_log(f, node, true);
	child_done(c);
	sim_set_init_pending(f, node, false);
	router_exit(&f->router, f->now, node, status, why, text);
}

/* End of file on stdout, or nobody reads stdin: the process has ended, is about to, or has closed a pipe. */
void sim_ended(struct fabric *f, int node, const char *closed)
{
	struct child *c = &f->child[node];
	int64_t limit = clock_ns() + EXIT_WAIT_MS * NS_PER_MS;
	while (!child_reap(c) && clock_ns() < limit)
		usleep(200); /* an exit in progress: no event tells of it but the reaping itself */
	struct buf text = BUF_EMPTY;
	int64_t status = 0;
	if (!c->reaped) {
		buf_printf(&text, "closed its %s and was terminated", closed);
	} else {
		child_print_status(&text, c->status);
		status = WIFSIGNALED(c->status) ? 1000 + WTERMSIG(c->status) : WEXITSTATUS(c->status);
	}
	down(f, node, status, EXIT_OTHER, buf_as_slice(&text));
	buf_done(&text);
}

void sim_end_node(struct fabric *f, int node, enum exit_reason why)
{
	struct slice line = line_unfinished(&f->child[node].out_buf);
	if (line.n && (why == EXIT_NO_INIT || why == EXIT_NO_VIRTUAL_INIT || why == EXIT_NO_DONE || why == EXIT_NO_LOCKSTEP))
		router_bad(&f->router, f->now, node, BAD_NO_NEWLINE, line);
	down(f, node, 1000 + SIGKILL, why, SLICE_NONE);
}

/* --- one step of one node --- */

/* What happened while a step was read. */
struct step {
	int64_t lines, bytes;
	int64_t deadline; /* real time, ns */
	int64_t limit_ns;
	struct proc_times before; /* the node's, when the deadline was set */
	bool starved;     /* a busy machine did not let the node run */
	bool done;
	bool loud;        /* it writes to stderr so much that both pipes must be watched */
};

/* Takes the complete lines out of the buffer. True when the step is over. */
static bool take_lines(struct fabric *f, int node, struct step *s, bool eof)
{
	struct child *c = &f->child[node];
	struct slice line;
	enum line_kind kind;
	while ((kind = line_next(&c->out_buf, cluster_line_max(&f->cluster), eof, &line)) != LINE_NONE) {
		if (kind == LINE_TOO_LONG)
			router_bad(&f->router, f->now, node, BAD_TOO_LONG, line);
		else if (kind == LINE_LAST)
			router_bad(&f->router, f->now, node, BAD_NO_NEWLINE, line);
		else if (f->slow ? slow_take_line(f, node, line) : router_line(&f->router, f->now, node, line))
			s->done = true;
		if (s->done)
			return true;
		if (++s->lines > LINES_PER_STEP || f->router.node[node].bad > BAD_LINES_MAX) {
			router_bad(&f->router, f->now, node, BAD_FLOOD, line);
			sim_end_node(f, node, EXIT_OUTPUT_LIMIT);
			return true;
		}
	}
	return false;
}

enum slow_start sim_slow_start(const struct fabric *f, int node, int64_t elapsed_ns, int64_t limit_ns)
{
	pid_t pids[NODES_MAX];
	for (int i = 0; i < f->cluster.lanes->nodes; i++)
		pids[i] = f->child[i].pid;
	return slow_start_check(pids, f->cluster.lanes->nodes, node, elapsed_ns, limit_ns);
}

static void stuck(struct fabric *f, int node, const struct step *s)
{
	struct route_node *n = &f->router.node[node];
	enum exit_reason why = EXIT_NO_DONE;
	if (child_stopped(&f->child[node]))
		why = EXIT_SUSPENDED;
	else if (s->starved)
		why = EXIT_STARVED;
	else if (n->phase == NODE_INIT && !n->asked_service)
		why = EXIT_NO_INIT;
	else if (f->init_pending[node])
		why = EXIT_NO_LOCKSTEP;
	f->hung = true;
	if (f->cluster.probe)
		stack_probe_interrupt(&f->router, f->now, node, &f->child[node]);
	sim_end_node(f, node, why);
}

static bool too_late(struct fabric *f, int node, struct step *s)
{
	int64_t now = clock_ns();
	bool silent_after_init = f->init_pending[node] && f->router.node[node].phase == NODE_READY;
	if (silent_after_init && s->deadline > now + NO_DONE_NS)
		s->deadline = now + NO_DONE_NS;
	if (now <= s->deadline || silent_after_init)
		return now > s->deadline;
	int64_t elapsed_ns = now - s->deadline + s->limit_ns;
	enum slow_start start = f->init_pending[node] ? sim_slow_start(f, node, elapsed_ns, s->limit_ns) :
		slow_handler_check(f->child[node].pid, s->before, elapsed_ns, s->limit_ns);
	s->starved = start == SLOW_START_STARVED;
	return start != SLOW_START_WAIT;
}

bool sim_hoards(struct fabric *f, int node)
{
	char why[HOARD_TEXT_MAX];
	bool much = node_hoards(&f->cluster, &f->child[node], node, why);
	if (much)
		down(f, node, 1000 + SIGKILL, EXIT_RESOURCE_LIMIT, slice_of(why));
	return much;
}

/* The process has ended or has closed its stdin, but no end of file may come, as when a child of its own holds its
 * stdout: what it said before is read, and no more. */
static void read_rest(struct fabric *f, int node, struct step *s)
{
	struct child *c = &f->child[node];
	enum child_read how = CHILD_MORE;
	fcntl(c->out, F_SETFL, O_NONBLOCK);
	while (how == CHILD_MORE && s->bytes < BYTES_PER_STEP) {
		uint64_t before = c->out_bytes;
		how = child_fill_out(c);
		s->bytes += (int64_t)(c->out_bytes - before);
		if (take_lines(f, node, s, how != CHILD_MORE))
			break;
	}
	if (c->pid)
		sim_ended(f, node, "stdin");
}

/* What a read that waits is interrupted for. True when the step is over. */
static bool look_up(struct fabric *f, int node, struct step *s)
{
	struct child *c = &f->child[node];
	s->loud = child_soak_err(c, LOG_KEPT) > 0; /* a node that blocks on a full stderr goes on */
	const struct event_queue *told = &f->router.queue; /* it begins with the step's input */
	if (!s->loud && !f->init_pending[node] && told->n)
		sleep_watch_sample(&f->sleeper, c, &told->ring[told->head]);
	if (child_reap(c) || child_reads_no_more(c)) /* an exit closes the pipes before it can be reaped */
		read_rest(f, node, s);
	else if (too_late(f, node, s))
		stuck(f, node, s);
	else
		return sim_hoards(f, node);
	return true;
}

/* A read of stdout that waits; when stderr is full again and again, one that empties both. */
static enum child_read read_more(struct fabric *f, int node, const struct step *s)
{
	struct child *c = &f->child[node];
	struct pollfd fds[] = { { .fd = c->out, .events = POLLIN }, { .fd = c->err, .events = POLLIN } };
	if (s->loud && (poll(fds, ARRAY_LEN(fds), TICK_US / 1000) < 0 || !fds[0].revents))
		return CHILD_AGAIN;
	return child_fill_out(c);
}

void sim_take_lines(struct fabric *f, int node)
{
	take_lines(f, node, &(struct step){ 0 }, false);
}

void sim_read_step(struct fabric *f, int node)
{
	struct child *c = &f->child[node];
	int64_t limit = f->init_pending[node] ? f->cluster.init_limit_ns : f->cluster.step_limit_ns;
	struct step s = { 0 };
	if (f->cluster.probe)
		limit = stack_probe_step_limit(f->cluster.probe, f->now, node, limit);
	uint64_t before = c->out_bytes;
	for (;;) {
		if (take_lines(f, node, &s, false))
			break;
		enum child_read how = read_more(f, node, &s);
		if (how == CHILD_EOF) {
			if (!take_lines(f, node, &s, true))
				sim_ended(f, node, "stdout");
			break;
		}
		if (c->out_bytes - before > BYTES_PER_STEP) {
			router_bad(&f->router, f->now, node, BAD_FLOOD, SLICE(""));
			sim_end_node(f, node, EXIT_OUTPUT_LIMIT);
			break;
		}
		if (how == CHILD_MORE)
			continue;
		if (!s.deadline) { /* counted from the first tick on: most steps need no clock */
			s.limit_ns = limit;
			s.before = proc_tree_times(c->pid);
			s.deadline = clock_ns() + limit - f->start_waited_ns;
		}
		if (look_up(f, node, &s))
			break;
	}
	f->ran_last = node;
	f->start_waited_ns = 0;
	bool first = f->init_pending[node]; /* it may have done much before it answered */
	sim_set_init_pending(f, node, false);
	if (!first && (unsigned)log_signals - (unsigned)f->log_signals > LOG_SIGNALS_PER_STEP && c->pid)
		log_signals_drop(f, node);
	if (c->pid && may_have_log(f, node))
		sim_take_log(f, node, false);
	const struct route_node *n = &f->router.node[node];
	if (c->pid && s.done && n->phase == NODE_INIT && !n->asked_service)
		sim_end_node(f, node, EXIT_EARLY_DONE);
	if (c->pid && (first || ++f->steps % HOARD_CHECK == 0))
		sim_hoards(f, node);
}

/* Whether the pipe may hold something that was written since the node's last done was read. All share one core: while
 * this process only computes, no other can write.
 * Asking costs as much as a fifth of what the harness does in a step. */
static bool may_have_written(const struct fabric *f, int node)
{
	if (f->pinned && f->cluster.prompt && f->ran_last == node)
		return false;
	int waiting = 0;
	return ioctl(f->child[node].out, FIONREAD, &waiting) == 0 && waiting > 0;
}

/* A node that wrote since its last done runs something of its own. */
static bool wrote_after_done(struct fabric *f, int node)
{
	struct child *c = &f->child[node];
	if (may_have_written(f, node))
		child_fill_out(c);
	struct slice line = { c->out_buf.s + c->out_buf.at, c->out_buf.n - c->out_buf.at };
	const char *end = line.n ? memchr(line.s, '\n', line.n) : NULL;
	if (end)
		line.n = (size_t)(end - line.s);
	if (line.n == 0)
		return false; /* end of file: the next read says so */
	router_bad(&f->router, f->now, node, BAD_AFTER_DONE, line);
	sim_end_node(f, node, EXIT_AFTER_DONE);
	return true;
}

void sim_begin_step(struct fabric *f, int node)
{
	bool is_starting = f->own[node].vtime && f->router.node[node].phase == NODE_INIT;
	f->step_sent_ns[node] = 0;
	if (!f->writes[node])
		return;
	if (is_starting || f->write_crash[node]) /* a placeholder would make one save count as two writes */
		writes_start(f->writes[node]);
	else
		writes_step(f->writes[node]);
}

static void step(struct fabric *f, int node, const struct link_item *input, struct slice line)
{
	struct child *c = &f->child[node];
	assert(f->router.node[node].phase != NODE_DOWN && !f->router.node[node].paused);
	if (!f->own[node].vtime && wrote_after_done(f, node))
		return;
	sim_begin_step(f, node);
	if (f->slow)
		slow_begin_step(f, node, input);
	if (f->own[node].vtime) {
		own_wake(f, node, line);
		return;
	}
	if (f->write_crash[node] && write_crash_step(f, node, line))
		return;
	if (child_write(c, line.s, line.n) != 0) {
		if (errno == EPIPE)
			sim_ended(f, node, "stdin");
		else
			sim_end_node(f, node, EXIT_NOT_READING);
		return;
	}
	sim_read_step(f, node);
}

/* --- the door --- */

static int sim_start(struct fabric *f, int node, struct err *e)
{
	f->ran_last = -1;
	if (f->writes[node])
		writes_start(f->writes[node]);
	bool own = f->manner == MANNER_OWN_TIME;
	if (own ? own_start(f, node, e) : node_start(&f->router, f->now, node, NULL, &f->child[node], e))
		return -1;
	if (f->slow)
		slow_node_started(f, node);
	if (!own)
		log_signals_of(f, node);
	struct slice line = router_start(&f->router, f->now, node);
	if (own) {
		own_wake(f, node, line);
		return 0;
	}
	sim_set_init_pending(f, node, true);
	child_write(&f->child[node], line.s, line.n); /* a node that is gone already is noticed by the read */
	return 0;
}

static uint64_t sim_post(struct fabric *f, const struct parcel *parcel, struct err *e)
{
	(void)e;
	return router_post(&f->router, f->now, parcel);
}

static void offer_for_reuse(struct fabric *f, int node)
{
	if (!f->own[node].vtime && !f->init_pending[node])
		launcher_offer(f->cluster.launcher, &f->child[node], false);
}

static void kill_nodes(struct fabric *f, lane_set nodes)
{
	for (int i = 0; i < f->cluster.lanes->nodes; i++)
		if ((nodes & lane_bit(i)) && f->child[i].pid) {
			if (f->slow)
				slow_abort_step(f, i, true);
			router_say(&f->router, f->now, EVENT_KILL, i, 0, SLICE_NONE);
			offer_for_reuse(f, i);
			sim_end_node(f, i, EXIT_KILLED);
		}
}

/* An SDK ignores a timer that is early by its own clock, so the node's monotonic clock skips to the deadline. */
static void fire_timer(struct fabric *f, int node, const char *word)
{
	struct node_clock *c = &f->router.node[node].clock;
	int64_t left_ns = link_fire(f->router.link, f->now, node, word);
	if (left_ns < 0)
		router_say(&f->router, f->now, EVENT_NOTE, LANE_NONE, 0, SLICE("nothing to fire: no such timer is set"));
	if (left_ns <= 0 || f->own[node].vtime)
		return;
	int64_t skipped_ns = drift_local_span(c->local.drift_ppm, left_ns) + NS_PER_US; /* for rounding */
	c->local.ahead_ns += skipped_ns;
	c->local.step_ns -= skipped_ns;
	c->is_faulty = true;
}

static void drive_nodes(struct fabric *f, const struct fault *fault)
{
	for (int i = 0; i < f->cluster.lanes->nodes; i++)
		if ((fault->from & lane_bit(i)) && fault->kind == FAULT_MANUAL)
			link_set_manual(f->router.link, f->now, i, fault->number > 0);
		else if (fault->from & lane_bit(i))
			fire_timer(f, i, fault->type);
}

static int sim_fault(struct fabric *f, const struct fault *fault, struct err *e)
{
	int rc = 0;
	switch (fault->kind) {
	case FAULT_KILL:
		for (int i = 0; fault->silent && i < f->cluster.lanes->nodes; i++)
			if (fault->from & lane_bit(i))
				sim_net_power_off(f, i);
		PROFILED(PROFILE_STARTS, kill_nodes(f, fault->from));
		return 0;
	case FAULT_START:
		for (int i = 0; i < f->cluster.lanes->nodes && rc == 0; i++)
			if ((fault->from & lane_bit(i)) && !f->child[i].pid)
				rc = sim_start(f, i, e);
		return rc;
	case FAULT_PAUSE:
	case FAULT_RESUME:
		for (int i = 0; i < f->cluster.lanes->nodes; i++)
			if (fault->from & lane_bit(i)) {
				router_pause(&f->router, f->now, i, fault->kind == FAULT_PAUSE);
				if (f->own[i].wake < f->now)
					f->own[i].wake = f->now; /* what it slept through comes now */
			}
		return 0;
	case FAULT_SKEW:
	case FAULT_JUMP:
	case FAULT_DRIFT:
		sim_clock_fault(f, fault);
		return 0;
	case FAULT_FIRE:
	case FAULT_MANUAL:
		drive_nodes(f, fault);
		return 0;
	case FAULT_WRITECRASH:
		write_crash_set(f, fault);
		return 0;
	case FAULT_SLOW:
		return fabric_check_fault(&fabric_sim, &f->cluster, fault->kind, e) != 0 ? -1 : slow_set(f, fault, e);
	case FAULT_POWERLOSS:
	case FAULT_CORRUPT:
		return sim_disk_fault(f, fault, e);
	default:
		if (fabric_check_fault(&fabric_sim, &f->cluster, fault->kind, e) != 0)
			return -1;
		if (fault->kind == FAULT_RESET)
			sim_net_reset(f, fault);
		else
			router_link_fault(&f->router, f->now, fault);
		return 0;
	}
}

/* Reads the answers to init of all that were started, in the order of the nodes. */
static void collect_inits(struct fabric *f)
{
	if (f->inits > 0 && f->manner == MANNER_UNKNOWN)
		PROFILED(PROFILE_STARTS, own_find_manner(f));
	/* Report a node that hung before waiting for the others: they run the same program. */
	f->hung = f->hung && f->router.queue.n > 0;
	for (int i = 0; f->inits > 0 && !f->hung && i < f->cluster.lanes->nodes; i++)
		if (f->init_pending[i])
			PROFILED(PROFILE_STARTS, sim_read_step(f, i));
}

static bool has_spoken(const struct child *c)
{
	return c->out_buf.at < c->out_buf.n;
}

/* What was read already is seen every time; asking the pipes costs a system call for each. */
static bool anyone_speaks_unasked(struct fabric *f, bool ask)
{
	bool any = false;
	for (int i = 0; i < f->cluster.lanes->nodes; i++)
		if (f->child[i].pid && !f->own[i].vtime && (ask || has_spoken(&f->child[i])) && wrote_after_done(f, i))
			any = true;
	return any;
}

/* Until its first init_ok, a server may work for minutes without an event. */
static bool is_starting_servers(const struct fabric *f)
{
	for (int i = 0; f->net && f->cluster.kind == CLUSTER_LINES && i < f->cluster.lanes->nodes; i++)
		if (f->router.node[i].phase == NODE_INIT && f->router.node[i].init_sent_ns == 0)
			return true;
	return false;
}

/* Handles the next item of the links. True if a node must now be given that input and its line. */
static bool take_due_input(struct fabric *f, int *node, struct link_item *item, struct slice *line)
{
	if (!link_pop(f->router.link, f->now, item))
		return false;
	if (!f->net || lane_is_client(f->cluster.lanes, item->src))
		return router_deliver(&f->router, f->now, item, node, line);
	sim_net_arrive(f, item);
	return false;
}

/* The fabric and its router agree about every node and message. */
static void assert_consistent(const struct fabric *f)
{
	int inits = 0;
	for (int i = 0; i < f->cluster.lanes->nodes; i++) {
		assert(f->child[i].pid || (f->router.node[i].phase == NODE_DOWN && !f->init_pending[i]));
		inits += f->init_pending[i];
	}
	assert(inits == f->inits);
	assert_no_message_vanished(&f->router);
}

/* While servers start, it returns 0 after each turn, before until_ns, so that the caller can check its limit of real
 * time. That changes no schedule: the next call goes on at the same point. */
static int sim_next(struct fabric *f, int64_t until_ns, struct event *event, struct err *e)
{
	assert(until_ns >= f->now);
	if (*f->failure.text)
		return err_set(e, "%s, so this run has no verdict", f->failure.text);
	for (;;) {
		collect_inits(f);
		if (f->net)
			sim_net_move(f);
		if (router_next_in_order(&f->router, f->now, event))
			return 1;
		int64_t due = link_due(f->router.link);
		if (f->net && net_due(f->net) < due)
			due = net_due(f->net);
		int node;
		int64_t slow_ns = f->slow ? slow_due(f, &node) : INT64_MAX;
		bool is_slow_next = slow_ns < due; /* what arrives as a step ends is queued first */
		if (is_slow_next)
			due = slow_ns;
		if (own_run_first(f, due, until_ns)) {
			if (f->now < until_ns && is_starting_servers(f))
				return 0;
			continue;
		}
		if (due > until_ns) {
			if (anyone_speaks_unasked(f, ++f->quiet % QUIET_CHECK == 0))
				continue;
			if (COSTLY_ASSERTS)
				assert_consistent(f);
			assert(f->now <= until_ns);
			f->now = until_ns;
			return 0;
		}
		if (due > f->now)
			f->now = due;
		struct link_item item;
		struct slice line;
		if (!(is_slow_next ? slow_advance(f, node, &item, &line) : take_due_input(f, &node, &item, &line)))
			continue;
		step(f, node, &item, line);
		if (f->slow && !f->own[node].vtime)
			slow_charge_step(f, node);
	}
}

/* Virtual time passes a request's time limit at once; a thread of a node needs real time to show itself. */
static void sim_settle(struct fabric *f)
{
	struct pollfd fds[NODES_MAX];
	nfds_t n = 0;
	for (int i = 0; i < f->cluster.lanes->nodes; i++)
		if (f->child[i].pid && !f->own[i].vtime)
			fds[n++] = (struct pollfd){ .fd = f->child[i].out, .events = POLLIN };
	int64_t limit = clock_ns() + SETTLE_MS * NS_PER_MS;
	f->ran_last = -1;
	for (int64_t left; n > 0 && (left = limit - clock_ns()) > 0;) /* our own ticks interrupt it */
		if (poll(fds, n, (int)(left / NS_PER_MS) + 1) > 0)
			break;
	anyone_speaks_unasked(f, true);
}

/* --- a death between two files --- */

static void sim_watch_writes(struct fabric *f, lane_set nodes)
{
	if (f->cluster.has_disks) /* taking a file back would bypass the disk model */
		return;
	for (int i = 0; i < f->cluster.lanes->nodes; i++)
		if ((nodes & lane_bit(i)) && !f->writes[i]) {
			char *folder = node_data_dir(&f->cluster, i);
			f->writes[i] = writes_watch(folder);
			free(folder);
		}
}

/* A message that left at an earlier instant may have arrived, so the writes before it must stay. That
 * may be true of any slow node. */
static bool sim_wrote_several(struct fabric *f, int node)
{
	bool has_sent = f->step_sent_ns[node] && f->step_sent_ns[node] < f->now;
	return f->writes[node] && !has_sent && !f->slow && writes_several(f->writes[node]);
}

static enum note_type sim_tear(struct fabric *f, int node, struct buf *what)
{
	if (f->child[node].pid || !sim_wrote_several(f, node))
		return NOTE_PLAIN;
	return writes_tear(f->writes[node], what, &f->failure) ? NOTE_TORN_SAVES : NOTE_TORN_FILES;
}

static struct slice sim_unfinished_line(struct fabric *f, int node)
{
	const struct own *own = &f->own[node];
	bool idle = own->vtime && own->wake > f->now && own->wake > vtime_now(own->vtime);
	return idle ? line_unfinished(&f->child[node].out_buf) : SLICE_NONE;
}

/* No node runs meanwhile, so its log is complete once the pipe is empty. */
static bool sim_last_log(struct fabric *f, struct event *event)
{
	if (router_last_log(&f->router, f->now, event))
		return true;
	for (int i = 0; i < f->cluster.lanes->nodes && !f->logs_drained; i++)
		if (f->child[i].pid)
			sim_take_log(f, i, true);
	f->logs_drained = true;
	return router_last_log(&f->router, f->now, event);
}

static void sim_set_traitors(struct fabric *f, const struct traitors *t)
{
	f->cluster.traitors = *t;
}

static pid_t sim_pid(const struct fabric *f, int node)
{
	return f->child[node].pid;
}

/* A node in lockstep does nothing but for a line. */
static void sim_signal(struct fabric *f, int node, int signal_number)
{
	if (!f->own[node].vtime)
		return;
	vtime_signal(f->own[node].vtime, signal_number);
	own_stir(f, node);
}

static int64_t sim_now(const struct fabric *f)
{
	return f->now;
}

static void sim_close(struct fabric *f)
{
	if (!f)
		return;
	assert_consistent(f);
	ticks_stop(&f->ticks);
	for (int i = 0; i < f->cluster.lanes->nodes; i++)
		if (f->child[i].pid) {
			offer_for_reuse(f, i);
			own_end(f, i);
			child_kill(&f->child[i]);
			child_done(&f->child[i]);
		}
	for (int i = 0; i < f->cluster.lanes->nodes; i++) {
		writes_free(f->writes[i]);
		write_crash_cancel(f, i);
		disk_free(f->disk[i]);
	}
	slow_close(f);
	sim_net_close(f);
	file_times_done(&f->files);
	guard_sweep_descendants(f->cluster.marker, f->cluster.guard);
	log_signals_stop(f);
	if (f->pinned)
		sched_setaffinity(0, sizeof f->old_cpus, &f->old_cpus);
	router_done(&f->router);
	free(f);
}

static void sim_move_texts(struct fabric *f, struct arena *arena)
{
	f->cluster.arena = arena;
	router_move_texts(&f->router);
}

const struct fabric_ops fabric_sim = {
	.name = "sim",
	.open = sim_open,
	.start = sim_start,
	.post = sim_post,
	.fault = sim_fault,
	.next = sim_next,
	.settle = sim_settle,
	.watch_writes = sim_watch_writes,
	.wrote_several = sim_wrote_several,
	.tear = sim_tear,
	.unfinished_line = sim_unfinished_line,
	.last_log = sim_last_log,
	.pid = sim_pid,
	.set_traitors = sim_set_traitors,
	.signal = sim_signal,
	.move_texts = sim_move_texts,
	.dial = sim_net_dial,
	.list_ports = sim_net_list_ports,
	.now = sim_now,
	.close = sim_close,
	.can = FAULT_BITS_COMMON | FAULT_BITS_ONE_MESSAGE | FAULT_BITS_DISK | FAULT_BIT(FAULT_WRITECRASH) |
		FAULT_BIT(FAULT_RESET) | FAULT_BIT(FAULT_FIRE) | FAULT_BIT(FAULT_MANUAL) | FAULT_BIT(FAULT_SLOW),
	.deterministic = true,
};
