/* sim_slow.c - the fault SLOW: nodes with a finite speed. fault.h states the model.
 *
 * A step's cost depends on what it sends, so the node runs when the step begins. Its lines are kept, and the router
 * gets them when the step's time has passed. Meanwhile the router queues the node's inputs (input_queue.c).
 *
 *   IDLE --input--> RUNNING --all is written--> PAYING --its time has passed--> IDLE, or NEXT --input--> RUNNING
 *
 * A node in virtual time also begins a step when one of its threads wakes. It has written all when all of its threads
 * wait, and it does not run while it pays. Threads that were due meanwhile run in the step of the next message. */
#include "fabric_sim.h"

#include <stdlib.h>

#include "process/folder_changes.h"

/* A node in virtual time whose threads never all wait is charged after this time. A simulated disk makes saves slow. */
enum { RUNNING_MAX_NS = 1000000, RUNNING_WITH_DISKS_MAX_NS = 10000000 };

enum step_phase { STEP_IDLE, STEP_RUNNING, STEP_PAYING, STEP_NEXT };

struct charge {
	int64_t ns;
	uint16_t type;
	uint8_t kind; /* enum work_kind */
};

struct slow_node {
	int64_t cost_ns; /* 0: it is not slow, though it may still have a queue */
	enum step_phase phase;
	int64_t began_ns;
	int64_t due_ns;     /* of the end of the phase */
	struct buf lines;   /* that the step has written, each with its newline */
	struct buf charges; /* of the step, as struct charge */
};

struct slow_nodes {
	struct folder_changes *saves; /* owned */
	struct slow_node node[NODES_MAX];
};

static void set_phase(struct fabric *f, int node, enum step_phase phase, int64_t due_ns)
{
	f->slow->node[node].phase = phase;
	f->slow->node[node].due_ns = due_ns;
	f->router.node[node].is_busy = phase != STEP_IDLE;
}

/* --- the fault --- */

static int watch_saves(struct fabric *f, int node, struct err *e)
{
	char *folder = node_data_dir(&f->cluster, node);
	int rc = folder_changes_watch(f->slow->saves, node, folder, e);
	free(folder);
	return rc;
}

static int slow_open(struct fabric *f, struct err *e)
{
	struct folder_changes *saves = folder_changes_open(f->cluster.lanes->nodes, e);
	if (!saves)
		return -1;
	f->slow = xcalloc(1, sizeof *f->slow);
	f->slow->saves = saves;
	return 0;
}

int slow_set(struct fabric *f, const struct fault *fault, struct err *e)
{
	if (!f->slow && !fault->mean_ns)
		return 0;
	if (!f->slow && slow_open(f, e) != 0)
		return err_wrap(e, "\"slow\" needs to see when a node saves");
	for (int node = 0; node < f->cluster.lanes->nodes; node++) {
		struct slow_node *s = &f->slow->node[node];
		if (!(fault->from & lane_bit(node)))
			continue;
		if (fault->mean_ns && f->child[node].pid && watch_saves(f, node, e) != 0)
			return err_wrap(e, "\"slow\" needs to see when a node saves");
		if (fault->mean_ns < s->cost_ns && s->phase != STEP_IDLE) {
			s->charges.n = 0;
			s->due_ns = f->now;
		}
		s->cost_ns = fault->mean_ns;
	}
	return 0;
}

int64_t slow_cost_ns(const struct fabric *f, int node)
{
	return f->slow ? f->slow->node[node].cost_ns : 0;
}

void slow_node_started(struct fabric *f, int node)
{
	struct err e;
	if (slow_cost_ns(f, node) && watch_saves(f, node, &e) != 0)
		router_lint(&f->router, f->now, node, WARNING_OTHER,
			arena_printf(f->cluster.arena, "will not pay for its syncs: %s", e.text));
}

void slow_close(struct fabric *f)
{
	if (!f->slow)
		return;
	for (int node = 0; node < f->cluster.lanes->nodes; node++) {
		buf_done(&f->slow->node[node].lines);
		buf_done(&f->slow->node[node].charges);
	}
	folder_changes_close(f->slow->saves);
	free(f->slow);
}

/* --- while the node runs --- */

/* Messages of one type in a row, such as a broadcast, share a charge. */
static void charge(struct slow_node *s, enum work_kind kind, uint16_t type, int64_t ns)
{
	struct charge *last = s->charges.n ? (struct charge *)(void *)(s->charges.s + s->charges.n) - 1 : NULL;
	if (last && last->kind == kind && last->type == type)
		last->ns += ns;
	else if (ns)
		buf_add(&s->charges, &(struct charge){ ns, type, (uint8_t)kind }, sizeof(struct charge));
}

void slow_begin_step(struct fabric *f, int node, const struct link_item *input)
{
	struct slow_node *s = &f->slow->node[node];
	bool is_slow = s->cost_ns && f->router.node[node].phase == NODE_READY;
	if (s->phase != STEP_NEXT && (s->phase != STEP_IDLE || !is_slow))
		return;
	assert(s->phase == STEP_NEXT || input_queue_is_empty(&f->router.node[node].inputs));
	set_phase(f, node, STEP_RUNNING, f->now + (f->cluster.has_disks ? RUNNING_WITH_DISKS_MAX_NS : RUNNING_MAX_NS));
	s->began_ns = f->now;
	folder_changes_forget(f->slow->saves, node, f->now); /* what its start or a fault has written is free */
	if (input && input->kind == ITEM_MESSAGE && input->src != node)
		charge(s, WORK_RECEIVE, input->type, message_cost_ns(s->cost_ns, input->body));
}

bool slow_take_line(struct fabric *f, int node, struct slice line)
{
	const struct cluster *c = &f->cluster;
	struct slow_node *s = &f->slow->node[node];
	struct envelope e;
	size_t at;
	if (s->phase == STEP_IDLE || envelope_read_within(&e, line, cluster_line_max(c), &at) >= 0)
		return router_line(&f->router, f->now, node, line);
	int dst = lane_find(c->lanes, e.dest);
	if (dst == LANE_UNKNOWN || (dst == LANE_DLAB && slice_is(e.type, "done")))
		return router_line(&f->router, f->now, node, line);
	if (dst != LANE_DLAB && dst != node)
		charge(s, WORK_SEND, e.type.s ? c->type_of(c->type_ctx, e.type) : 0, message_cost_ns(s->cost_ns, e.body));
	buf_slice(&s->lines, line);
	buf_char(&s->lines, '\n');
	return false;
}

/* --- the end of a step --- */

static bool is_for_dlab(const struct fabric *f, struct slice line)
{
	struct envelope e;
	size_t at;
	envelope_read_within(&e, line, cluster_line_max(&f->cluster), &at);
	return lane_find(f->cluster.lanes, e.dest) == LANE_DLAB;
}

static void release_lines(struct fabric *f, int node, bool with_messages)
{
	struct buf *lines = &f->slow->node[node].lines;
	for (size_t at = 0; at < lines->n;) {
		const char *end = memchr(lines->s + at, '\n', lines->n - at);
		struct slice line = { lines->s + at, (size_t)(end - lines->s) - at };
		if (with_messages || is_for_dlab(f, line))
			router_line(&f->router, f->now, node, line);
		at += line.n + 1;
	}
	lines->n = 0;
}

static void end_step(struct fabric *f, int node)
{
	assert(f->slow->node[node].due_ns <= f->now); /* nothing leaves before the step's work is paid for */
	release_lines(f, node, true);
	set_phase(f, node, input_queue_is_empty(&f->router.node[node].inputs) ? STEP_IDLE : STEP_NEXT, f->now);
}

/* Returns their sum. */
static int64_t record_charges(struct fabric *f, int node)
{
	struct buf *charges = &f->slow->node[node].charges;
	int64_t total_ns = 0;
	for (size_t at = 0; at < charges->n; at += sizeof(struct charge)) {
		const struct charge *c = (const void *)(charges->s + at);
		*router_push(&f->router) = (struct event){ .t_ns = f->now, .kind = EVENT_COST, .why = c->kind, .arg = c->ns,
			.type = c->type, .src = (int16_t)node, .dst = (int16_t)node };
		total_ns += c->ns;
	}
	charges->n = 0;
	return total_ns;
}

void slow_charge_step(struct fabric *f, int node)
{
	struct slow_node *s = &f->slow->node[node];
	if (s->phase != STEP_RUNNING)
		return;
	if (folder_changes_take(f->slow->saves, node))
		charge(s, WORK_SYNC, 0, SLOW_COSTS_PER_SYNC * s->cost_ns);
	set_phase(f, node, STEP_PAYING, s->began_ns + record_charges(f, node));
	if (s->due_ns <= f->now)
		end_step(f, node);
}

/* The reports stay even in a crash, because the node has acted on its input, and may have saved the result. */
void slow_abort_step(struct fabric *f, int node, bool crashes)
{
	release_lines(f, node, !crashes);
	f->slow->node[node].charges.n = 0;
	set_phase(f, node, STEP_IDLE, f->now);
}

/* --- in the simulator's loop --- */

bool slow_blocks(const struct fabric *f, int node)
{
	enum step_phase phase = f->slow->node[node].phase;
	return phase == STEP_PAYING || phase == STEP_NEXT;
}

int64_t slow_due(const struct fabric *f, int *node)
{
	int64_t due_ns = INT64_MAX;
	for (int i = 0; i < f->cluster.lanes->nodes; i++) {
		const struct slow_node *s = &f->slow->node[i];
		if (s->phase != STEP_IDLE && s->due_ns < due_ns && !f->router.node[i].paused) {
			due_ns = s->due_ns;
			*node = i;
		}
	}
	return due_ns;
}

bool slow_advance(struct fabric *f, int node, struct link_item *input, struct slice *line)
{
	enum step_phase phase = f->slow->node[node].phase;
	assert(phase != STEP_IDLE && f->slow->node[node].due_ns <= f->now);
	if (phase == STEP_RUNNING)
		slow_charge_step(f, node);
	else if (phase == STEP_PAYING)
		end_step(f, node);
	else
		*line = router_dequeue(&f->router, f->now, node, input);
	return phase == STEP_NEXT;
}
