/* sim_write_crash.c - the fault WRITECRASH: a node is killed inside a step, right after one of its file writes.
 *
 * Writes are counted between two system calls. A node in virtual time stops at those anyway. A node in lockstep is
 * traced only while the fault is set. Where that fails, it is killed at the end of the step that wrote. */
#include "fabric_sim.h"

#include <stdlib.h>
#include <sys/ioctl.h>

#include "call_stepper.h"
#include "write_counter.h"

/* A step that prints more than this is not traced to its end. */
enum { OUTPUT_MAX = 1 << 20 };

struct write_crash {
	struct write_counter *counter; /* owned; NULL until the node's next step */
	uint32_t writes_left;
	bool mute;
};

void write_crash_cancel(struct fabric *f, int node)
{
	if (f->write_crash[node])
		write_counter_free(f->write_crash[node]->counter);
	free(f->write_crash[node]);
	f->write_crash[node] = NULL;
}

void write_crash_set(struct fabric *f, const struct fault *fault)
{
	for (int i = 0; i < f->cluster.lanes->nodes; i++) {
		if (!(fault->from & lane_bit(i)))
			continue;
		write_crash_cancel(f, i);
		if (!fault->number)
			continue;
		f->write_crash[i] = xmalloc(sizeof *f->write_crash[i]);
		*f->write_crash[i] = (struct write_crash){ .writes_left = fault->number, .mute = fault->mute };
	}
}

/* NULL unless the writes that the node is about to make count. Those of its start do not. */
static struct write_crash *begin_counting(struct fabric *f, int node)
{
	struct write_crash *w = f->write_crash[node];
	if (!w || (f->router.node[node].phase == NODE_INIT && f->cluster.kind == CLUSTER_LINES))
		return NULL;
	if (!w->counter) {
		char *folder = node_data_dir(&f->cluster, node);
		w->counter = write_counter_new(folder);
		free(folder);
	}
	if (w->counter) {
		write_counter_skip(w->counter);
		return w;
	}
	router_say(&f->router, f->now, EVENT_NOTE, node, NOTE_PLAIN, SLICE("will not crash: its files cannot be watched"));
	write_crash_cancel(f, node);
	return NULL;
}

static bool is_due(struct write_crash *w, bool step_is_over)
{
	uint32_t writes = w->writes_left ? write_counter_take(w->counter, step_is_over) : 0;
	w->writes_left -= writes < w->writes_left ? writes : w->writes_left;
	return w->writes_left == 0;
}

static void crash(struct fabric *f, int node)
{
	char *note = xasprintf("crashed right after a write to `%s`", write_counter_last(f->write_crash[node]->counter));
	write_crash_cancel(f, node);
	if (f->slow)
		slow_abort_step(f, node, true);
	router_say(&f->router, f->now, EVENT_KILL, node, FAULT_WRITECRASH, SLICE_NONE);
	sim_end_node(f, node, EXIT_KILLED);
	router_say(&f->router, f->now, EVENT_NOTE, node, NOTE_PLAIN, slice_of(note));
	free(note);
}

/* --- in lockstep --- */

/* Reads what the node has printed, and leaves it in the buffer. True if the last line is "done". */
static bool has_said_done(struct child *c)
{
	const struct line_buf *b = &c->out_buf;
	int waiting = 0;
	while (b->n - b->at <= OUTPUT_MAX && ioctl(c->out, FIONREAD, &waiting) == 0 && waiting > 0)
		child_fill_out(c);
	child_soak_err(c, LOG_KEPT);
	if (b->n == b->at || b->s[b->n - 1] != '\n')
		return false;
	const char *before = memrchr(b->s + b->at, '\n', b->n - b->at - 1), *line = before ? before + 1 : b->s + b->at;
	size_t n = (size_t)(b->s + b->n - line);
	return memmem(line, n, "\"done\"", strlen("\"done\"")) && memmem(line, n, "\"dlab\"", strlen("\"dlab\""));
}

static bool run_traced(struct fabric *f, int node, struct write_crash *w, struct call_stepper *s)
{
	struct child *c = &f->child[node];
	int64_t deadline = clock_ns() + f->cluster.step_limit_ns;
	bool due = false, done = false;
	while (!due && !done && c->out_buf.n - c->out_buf.at <= OUTPUT_MAX && clock_ns() < deadline) {
		if (!call_stepper_next(s))
			break;
		done = has_said_done(c);
		due = is_due(w, done);
	}
	return due;
}

bool write_crash_step(struct fabric *f, int node, struct slice line)
{
	struct write_crash *w = begin_counting(f, node);
	struct child *c = &f->child[node];
	struct call_stepper stepper;
	if (!w)
		return false;
	bool traced = call_stepper_begin(&stepper, c->pid, node_user(&f->cluster, node));
	bool given = child_write(c, line.s, line.n) == 0;
	bool due = traced && given && run_traced(f, node, w, &stepper);
	call_stepper_end(&stepper, due);
	if (!given)
		return false; /* the usual step reports why */
	if (!due)
		sim_read_step(f, node);
	else if (!w->mute)
		sim_take_lines(f, node);
	if (c->pid && is_due(w, true))
		crash(f, node);
	return true;
}

/* --- in virtual time --- */

static bool is_due_before_call(void *w)
{
	return is_due(w, false);
}

void write_crash_before_run(struct fabric *f, int node)
{
	struct write_crash *w = begin_counting(f, node);
	vtime_halt_when(f->own[node].vtime, w ? is_due_before_call : NULL, w);
	f->counts_writes = w != NULL;
}

void write_crash_after_run(struct fabric *f, int node, enum vtime_state state)
{
	if (f->counts_writes && f->own[node].vtime && is_due(f->write_crash[node], own_step_is_over(f, node, state)))
		crash(f, node);
}
