#include "route.h"

#include <errno.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <time.h>

#include "base/array.h"
#include "trace/byzantine_mark.h"
#include "trace/show.h"
#include "verdict/log_text.h"
#include "vtime/vtime.h"
#include "interceptor.h"
#include "move_texts.h"
#include "stack_probe.h"

enum { BAD_TEXT_MAX = 300, LOG_KEPT_BYTES = 32 << 10 };

/* What the SDKs write after every line: every second line of a simulation, so it is worth knowing by heart. */
#define DONE_LINE "{\"dest\":\"dlab\",\"body\":{\"type\":\"done\"}}"

void router_init(struct router *r, const struct cluster *c, bool lockstep, bool live)
{
	*r = (struct router){ .cluster = c, .lockstep = lockstep, .live = live };
	r->link = link_new(c->lanes, &c->network, rng_derive(c->seed, 1));
}

void router_done(struct router *r)
{
	link_free(r->link);
	single_faults_done(&r->single);
	free(r->queue.ring);
	buf_done(&r->line);
	for (int i = 0; i < NODES_MAX; i++) {
		free(r->node[i].held.items);
		input_queue_done(&r->node[i].inputs);
		buf_done(&r->node[i].last_line);
		buf_done(&r->node[i].log_tail);
	}
}

void assert_no_message_vanished(const struct router *r)
{
	size_t n = link_pending_messages(r->link) + single_faults_held(&r->single);
	for (const struct route_node *node = r->node; node < r->node + r->cluster->lanes->nodes; node++) {
		assert(node->phase != NODE_DOWN || (node->held.n == 0 && input_queue_is_empty(&node->inputs)));
		assert(node->phase != NODE_READY || node->paused || node->held.n == 0);
		n += input_queue_messages(&node->inputs);
		for (size_t i = 0; i < node->held.n; i++)
			n += node->held.items[i].kind == ITEM_MESSAGE;
	}
	assert(r->in_flight == (int64_t)n);
}

/* --- the queue of events that next() will give --- */

struct event *router_push(struct router *r)
{
	struct event_queue *q = &r->queue;
	if (q->n == q->cap) {
		size_t cap = q->cap ? q->cap * 2 : 64;
		struct event *ring = xmalloc(cap * sizeof *ring);
		for (size_t i = 0; i < q->n; i++)
			ring[i] = q->ring[(q->head + i) & (q->cap - 1)];
		free(q->ring);
		*q = (struct event_queue){ .ring = ring, .head = 0, .n = q->n, .cap = cap };
	}
	return &q->ring[(q->head + q->n++) & (q->cap - 1)];
}

bool router_next(struct router *r, struct event *e)
{
	struct event_queue *q = &r->queue;
	if (q->n == 0)
		return false;
	*e = q->ring[q->head];
	q->head = (q->head + 1) & (q->cap - 1);
	q->n--;
	return true;
}

void router_say(struct router *r, int64_t now, int kind, int node, int64_t arg, struct slice text)
{
	*router_push(r) = (struct event){ .t_ns = now, .kind = (uint8_t)kind, .src = (int16_t)node, .dst = (int16_t)node,
		.arg = arg, .text = text.n ? arena_copy(r->cluster->arena, text) : text };
}

void router_bad(struct router *r, int64_t now, int node, enum bad why, struct slice text)
{
	struct route_node *n = &r->node[node];
	if (++n->bad > BAD_LINES_MAX)
		return;
	if (text.n > BAD_TEXT_MAX)
		text.n = BAD_TEXT_MAX;
	*router_push(r) = (struct event){ .t_ns = now, .kind = EVENT_BAD, .why = (uint8_t)why,
		.src = (int16_t)node, .dst = (int16_t)node, .text = arena_copy(r->cluster->arena, text) };
	if (why == BAD_TOO_LONG && r->cluster->large_replies)
		router_say(r, now, EVENT_NOTE, node, NOTE_PLAIN,
			SLICE("exceeded 1 MB to a node (8 MB to a client)"));
}

void router_lint(struct router *r, int64_t now, int node, enum warning_kind kind, const char *text)
{
	*router_push(r) = (struct event){ .t_ns = now, .kind = EVENT_LINT, .why = (uint8_t)kind, .src = (int16_t)node,
		.dst = (int16_t)node, .text = arena_copy(r->cluster->arena, slice_of(text)) };
}

static struct slice lane_slice(const struct router *r, int lane)
{
	const struct lanes *l = r->cluster->lanes;
	return (struct slice){ l->name[lane], l->name_n[lane] };
}

static uint16_t type_of(const struct router *r, struct slice type)
{
	return type.s ? r->cluster->type_of(r->cluster->type_ctx, type) : 0;
}

/* --- the log --- */

/* The end of a log is what explains a failure, so it is kept beyond the limit too. */
static void keep_in_tail(struct buf *tail, struct slice line)
{
	if (tail->n > 2 * LOG_KEPT_BYTES) {
		const char *end = tail->s + tail->n, *from = end - LOG_KEPT_BYTES;
		from = (const char *)memchr(from, '\n', LOG_KEPT_BYTES) + 1;
		tail->n = (size_t)(end - from);
		memmove(tail->s, from, tail->n);
	}
	buf_slice(tail, line);
	buf_char(tail, '\n');
}

static void release_tail(struct router *r, int64_t now, int node)
{
	struct buf *tail = &r->node[node].log_tail;
	for (size_t at = 0, n; at < tail->n; at += n + 1) {
		n = (size_t)((const char *)memchr(tail->s + at, '\n', tail->n - at) - (tail->s + at));
		router_say(r, now, EVENT_LOG, node, 0, (struct slice){ tail->s + at, n });
	}
	tail->n = 0;
}

static void log_line(struct router *r, int64_t now, int node, struct slice line)
{
	struct route_node *n = &r->node[node];
	if (line.n > LOG_LINE_MAX)
		line.n = LOG_LINE_MAX;
	if (n->logs <= LOG_LINES_MAX) {
		n->log_bytes += line.n + 1;
		n->logs = n->log_bytes > LOG_BYTES_MAX ? LOG_LINES_MAX + 1 : n->logs + 1;
		if (n->logs > LOG_LINES_MAX)
			router_lint(r, now, node, WARNING_LOG_LIMIT, "exceeded the log limit; the rest of its stderr is discarded");
	}
	if (n->logs > LOG_LINES_MAX)
		keep_in_tail(&n->log_tail, line);
	else
		router_say(r, now, EVENT_LOG, node, 0, line);
}

void router_log(struct router *r, int64_t now, int node, struct slice line)
{
	struct buf plain = BUF_EMPTY;
	if (line.n && memchr(line.s, '\033', line.n)) {
		log_add_without_colours(&plain, line);
		line = (struct slice){ buf_cstr(&plain), plain.n };
	}
	log_line(r, now, node, line);
	buf_done(&plain);
}

bool router_last_log(struct router *r, int64_t now, struct event *e)
{
	const struct event_queue *q = &r->queue;
	for (int i = 0; i < r->cluster->lanes->nodes; i++)
		release_tail(r, now, i);
	while (r->logs_taken < q->n) {
		*e = q->ring[(q->head + r->logs_taken++) & (q->cap - 1)];
		if (e->kind == EVENT_LOG || (e->kind == EVENT_BAD && e->why == BAD_NOT_JSON)) /* printed to stdout */
			return true;
	}
	return false;
}

/* --- start and end of a node --- */

static void add_node_ids(struct buf *b, const struct cluster *c)
{
	buf_str(b, "[");
	for (int i = 0; i < c->lanes->nodes - c->has_twin; i++)
		buf_printf(b, "%s\"%s\"", i ? "," : "", lane_name(c->lanes, i));
	buf_str(b, "]");
}

/* Each incarnation of each node has its own seed: with one seed for all, all would time out at once for ever. */
uint64_t router_next_seed(const struct router *r, int node)
{
	uint64_t purpose = 1000 + (uint64_t)node * 1000 + (uint64_t)r->node[node].incarnation + 1;
	return rng_derive(r->cluster->seed, purpose) >> 12; /* fits a double exactly: JavaScript reads it as one */
}

/* Maelstrom's, member for member: there are nodes that end at a key that they do not know. What a node may want to know
 * beyond that is in its environment. */
static struct slice init_body(struct router *r, int node)
{
	const struct cluster *c = r->cluster;
	struct buf b = BUF_EMPTY;
	buf_printf(&b, "{\"type\":\"init\",\"msg_id\":%d,\"node_id\":\"%s\",\"node_ids\":", INIT_MSG_ID,
		lane_name(c->lanes, node));
	add_node_ids(&b, c);
	buf_str(&b, "}");
	struct slice body = arena_copy(c->arena, buf_as_slice(&b));
	buf_done(&b);
	return body;
}

/* Where the clock is the machine's, a node reads it by itself, and lines are Maelstrom's. */
static int64_t told_ms(const struct router *r, int64_t now, int node)
{
	return r->lockstep && !r->node[node].keeps_time ? now / NS_PER_MS : AT_MS_NONE;
}

/* A node in virtual time reads its faulty clock by itself, and on docker the agent adds the time. */
static void stamp_line(struct router *r, int64_t now, int node)
{
	const struct route_node *n = &r->node[node];
	if (!r->remote && !n->keeps_time)
		node_clock_stamp(&n->clock, now, r->live ? machine_wall_ns() : VTIME_EPOCH_S * NS_PER_S + now, &r->line);
}

static struct slice make_line(struct router *r, int64_t now, int64_t at_ms, uint64_t msg, struct slice src, int node,
	struct slice body)
{
	bool is_faulty = r->node[node].clock.is_faulty;
	r->line.n = 0;
	envelope_write(&r->line, msg, src, lane_slice(r, node), is_faulty ? AT_MS_NONE : at_ms, body);
	if (is_faulty)
		stamp_line(r, now, node);
	if (r->node[node].phase == NODE_INIT) { /* only a node that has not spoken yet can be a mere copier */
		r->node[node].last_line.n = 0;
		buf_add(&r->node[node].last_line, r->line.s, r->line.n - 1);
	}
	return buf_as_slice(&r->line);
}

/* With the config, which no message shows. */
static void say_start(struct router *r, int64_t now, int node)
{
	struct buf b = BUF_EMPTY;
	int life = r->node[node].incarnation;
	buf_str(&b, "started");
	if (life > 1)
		buf_printf(&b, " again (incarnation %d)", life);
	if (r->cluster->config.n) {
		buf_str(&b, START_CONFIG_MARK);
		buf_slice(&b, r->cluster->config);
	}
	router_say(r, now, EVENT_START, node, life, buf_as_slice(&b));
	buf_done(&b);
}

struct slice router_start(struct router *r, int64_t now, int node)
{
	struct route_node *n = &r->node[node];
	assert(n->phase == NODE_DOWN);
	n->phase = NODE_INIT;
	n->paused = false;
	n->incarnation++;
	n->bad = n->logs = 0;
	n->log_bytes = n->log_tail.n = 0;
	n->asked_service = false;
	n->init_sent_ns = now;
	say_start(r, now, node);
	if (r->cluster->kind == CLUSTER_SOCKETS)
		return SLICE_NONE;
	struct slice body = init_body(r, node);
	int client = lane_client(r->cluster->lanes, 0);
	*router_push(r) = (struct event){ .t_ns = now, .kind = EVENT_CALL, .src = (int16_t)client, .dst = (int16_t)node,
		.msg = ++r->messages, .arg = -1, .text = body, .type = type_of(r, SLICE("init")) };
	return make_line(r, now, AT_MS_NONE, r->messages, lane_slice(r, client), node, body);
}

static void record_drop(struct router *r, int64_t now, const struct link_item *item, enum drop why)
{
	*router_push(r) = (struct event){ .t_ns = now, .kind = EVENT_DROP, .why = (uint8_t)why,
		.src = item->src, .dst = item->dst, .msg = item->msg, .type = item->type, .arg = -1 };
}

void router_drop(struct router *r, int64_t now, const struct link_item *item, enum drop why)
{
	r->in_flight--;
	record_drop(r, now, item, why);
}

/* Returns how many copies are in flight. */
static inline int transmit(struct router *r, int64_t now, int64_t delay_ns, const struct link_item *item)
{
	int copies = link_send(r->link, now + delay_ns, item);
	r->in_flight += copies;
	if (copies == 0)
		record_drop(r, now, item, DROP_LOSS);
	return copies;
}

static void hold(struct route_node *n, const struct link_item *item)
{
	struct item_list *h = &n->held;
	HEAP_APPEND(h->items, h->n, h->cap, *item);
}

/* A timer that is due during init waits, and meanwhile the node may set it again or cancel it. */
static void cancel_held_timer(struct route_node *n, struct slice name)
{
	size_t kept = 0;
	for (size_t i = 0; i < n->held.n; i++)
		if (n->held.items[i].kind != ITEM_TIMER || !slice_eq(n->held.items[i].body, name))
			n->held.items[kept++] = n->held.items[i];
	n->held.n = kept;
}

static void release_held(struct router *r, int64_t now, int node)
{
	struct item_list *h = &r->node[node].held;
	for (size_t i = 0; i < h->n; i++) {
		h->items[i].due_ns = now;
		link_put(r->link, &h->items[i]);
	}
	h->n = 0;
}

void router_ready(struct router *r, int64_t now, int node)
{
	assert(r->node[node].phase == NODE_INIT);
	r->node[node].phase = NODE_READY;
	router_say(r, now, EVENT_READY, node, 0, SLICE_NONE);
	release_held(r, now, node);
}

void router_exit(struct router *r, int64_t now, int node, int64_t status, enum exit_reason why, struct slice text)
{
	struct route_node *n = &r->node[node];
	if (status != 1000 + SIGKILL) /* the lab also kills nodes in runs that pass */
		release_tail(r, now, node);
	*router_push(r) = (struct event){ .t_ns = now, .kind = EVENT_EXIT, .why = (uint8_t)why, .src = (int16_t)node,
		.dst = (int16_t)node, .arg = status,
		.text = text.n ? arena_copy(r->cluster->arena, text) : slice_of(exit_text(why)) };
	n->phase = NODE_DOWN;
	n->paused = false;
	link_forget_timers(r->link, node);
	for (struct queued_input input; input_queue_take(&n->inputs, &input);)
		if (input.item.kind == ITEM_MESSAGE)
			router_drop(r, now, &input.item, DROP_DEAD);
	for (size_t i = 0; i < n->held.n; i++)
		if (n->held.items[i].kind == ITEM_MESSAGE)
			router_drop(r, now, &n->held.items[i], DROP_DEAD);
	n->held.n = 0;
}

void router_pause(struct router *r, int64_t now, int node, bool pause)
{
	struct route_node *n = &r->node[node];
	if (n->phase == NODE_DOWN || n->paused == pause)
		return;
	n->paused = pause;
	if (!pause && n->phase == NODE_INIT) /* it could not answer while it was paused, so its time limit starts again */
		n->init_sent_ns = now;
	router_say(r, now, pause ? EVENT_PAUSE : EVENT_RESUME, node, 0, SLICE_NONE);
	if (!pause)
		release_held(r, now, node);
}

void router_clock_fault(struct router *r, int64_t now, const struct fault *f)
{
	for (int i = 0; i < r->cluster->lanes->nodes; i++) {
		struct node_clock *c = &r->node[i].clock;
		int64_t old_ppm = c->local.drift_ppm;
		if (!(f->from & lane_bit(i)))
			continue;
		node_clock_fault(c, now, f, r->live);
		link_rescale_timers(r->link, now, i, old_ppm, c->local.drift_ppm);
	}
}

void router_link_fault(struct router *r, int64_t now, const struct fault *f)
{
	if (!fault_is_of_one_message(f->kind))
		link_fault(r->link, now, f);
	if (!single_faults_inject(&r->single, r->link, now, f))
		router_say(r, now, EVENT_NOTE, LANE_NONE, 0, f->kind == FAULT_DELIVER ?
			SLICE("nothing to deliver: no such message is in flight") :
			SLICE("nothing to redeliver: no such message has been sent"));
	else if (f->kind == FAULT_REDELIVER)
		r->in_flight++;
}

/* --- lines from a node --- */

/* The event's text is the reason, and then what the node wrote. */
static void PRINTF_LIKE(5, 6) refuse_dlab_message(struct router *r, int64_t now, int node, struct slice written,
	const char *reason, ...)
{
	struct buf text = BUF_EMPTY;
	va_list ap;
	va_start(ap, reason);
	buf_vprintf(&text, reason, ap);
	va_end(ap);
	buf_str(&text, ": ");
	buf_slice(&text, written);
	router_bad(r, now, node, BAD_BAD_DLAB, buf_as_slice(&text));
	buf_done(&text);
}

/* False if the node has too many timers. */
static bool set_timer(struct router *r, int64_t now, int node, const struct envelope *e)
{
	struct route_node *n = &r->node[node];
	int64_t after = e->after_ms == AFTER_NULL ? -1 : e->after_ms;
	int64_t delay_ns = after < 0 ? -1 : node_clock_delay(&n->clock, after * NS_PER_MS);
	if (r->remote ? r->timer_refused : !link_timer(r->link, now, node, e->name, delay_ns))
		return false;
	if (n->is_busy)
		input_queue_cancel_timer(&n->inputs, e->name);
	cancel_held_timer(n, e->name);
	router_say(r, now, EVENT_ARM, node, after, e->name);
	if (e->name.n > NAME_MAX_BYTES && !n->long_timer_seen) {
		n->long_timer_seen = true;
		router_lint(r, now, node, WARNING_OTHER, arena_printf(r->cluster->arena,
			"set a timer whose name exceeds the limit of %d bytes; "
			"such names are truncated", NAME_MAX_BYTES));
	}
	return true;
}

static void dlab_timer(struct router *r, int64_t now, int node, const struct envelope *e, struct slice line)
{
	if (!e->name.s)
		refuse_dlab_message(r, now, node, line, "a timer's \"name\" must be a string");
	else if (e->after_ms == AFTER_NONE)
		refuse_dlab_message(r, now, node, line, "\"after_ms\" must be a number from 0, or null");
	else if (e->after_ms > TIMER_MS_MAX)
		refuse_dlab_message(r, now, node, line, "\"after_ms\" exceeds the limit of %d (one day)", TIMER_MS_MAX);
	else if (!set_timer(r, now, node, e))
		refuse_dlab_message(r, now, node, line, "the limit is %d pending timers per node", TIMERS_MAX);
}

static void dlab_show(struct router *r, int64_t now, int node, struct slice body)
{
	const char *wrong = show_wrong(body);
	if (wrong)
		refuse_dlab_message(r, now, node, body, "%s", wrong);
	else
		router_say(r, now, EVENT_SHOW, node, 0, body);
}

/* A message to "dlab". Returns true for done. */
/* Messages may have waited for this report (the fault LATE). */
static void dlab_state(struct router *r, int64_t now, int node, struct slice body)
{
	router_say(r, now, EVENT_STATE, node, 0, body);
	r->awaited = link_report(r->link, node);
}

static bool dlab_line(struct router *r, int64_t now, int node, const struct envelope *e, struct slice line)
{
	if (slice_is(e->type, "done"))
		return r->lockstep;
	if (slice_is(e->type, "state"))
		dlab_state(r, now, node, e->body);
	else if (slice_is(e->type, "apply"))
		router_say(r, now, EVENT_APPLY, node, 0, e->body);
	else if (slice_is(e->type, "show"))
		dlab_show(r, now, node, e->body);
	else if (slice_is(e->type, "timer"))
		dlab_timer(r, now, node, e, line);
	else if (slice_is(e->type, "stack") && r->cluster->probe)
		router_say(r, now, EVENT_LOG, node, LOG_OF_CALL, e->body);
	else
		refuse_dlab_message(r, now, node, line, "\"type\" must be done, timer, state, apply or show");
	return false;
}

static void reply_line(struct router *r, int64_t now, int node, int client, const struct envelope *e, bool altered)
{
	struct route_node *n = &r->node[node];
	*router_push(r) = (struct event){ .t_ns = now, .kind = EVENT_REPLY, .src = (int16_t)node, .dst = (int16_t)client,
		.msg = ++r->messages, .arg = e->in_reply_to, .text = arena_copy(r->cluster->arena, e->body),
		.type = type_of(r, e->type), .why = altered };
	if (n->phase == NODE_INIT && client == lane_client(r->cluster->lanes, 0) && e->in_reply_to == INIT_MSG_ID &&
	    slice_is(e->type, "init_ok"))
		router_ready(r, now, node);
}

/* `how`: what a Byzantine node or an interceptor does to the message; or NULL. */
static void peer_line(struct router *r, int64_t now, int node, int dst, const struct envelope *e,
	const struct delivery *how)
{
	struct link_item item = { .kind = ITEM_MESSAGE, .msg = ++r->messages, .src = (int16_t)node, .dst = (int16_t)dst,
		.body = arena_copy(r->cluster->arena, e->body), .type = type_of(r, e->type) };
	*router_push(r) = (struct event){ .t_ns = now, .kind = EVENT_SEND, .src = item.src, .dst = item.dst, .msg = item.msg,
		.arg = e->in_reply_to, .text = item.body, .type = item.type, .why = how ? how->alteration : 0 };
	if (r->cluster->as_maelstrom && e->src.s && !slice_eq(e->src, lane_slice(r, node))) {
		item.has_alias = true;
		item.alias = lane_find(r->cluster->lanes, e->src);
	}
	if (!lane_is_client(r->cluster->lanes, dst))
		single_faults_sent(&r->single, &item);
	if (how && how->fate != DELIVERY_SENT) {
		record_drop(r, now, &item, how->fate == DELIVERY_CUT ? DROP_CUT : DROP_WITHHELD);
		return;
	}
	if (r->remote && lane_is_node(r->cluster->lanes, dst))
		return;
	r->node[node].asked_service |= lane_is_service(r->cluster->lanes, dst);
	transmit(r, now, how ? how->delay_ns : 0, &item);
}

/* In the place of what the node has said. Each message is in the trace as it goes out. */
static void traitor_line(struct router *r, int64_t now, int node, int dst, const struct envelope *e)
{
	const struct cluster *c = r->cluster;
	struct twist said[TRAITOR_SAYS_MAX];
	int n = traitor_says(&c->traitors, c->arena, c->lanes, node, dst, e, said);
	for (int i = 0; i < n; i++) {
		struct envelope as;
		envelope_read_body(&as, said[i].body, NULL);
		as.body = said[i].body;
		if (lane_is_client(c->lanes, dst) && !said[i].withheld)
			reply_line(r, now, node, dst, &as, said[i].altered);
		else
			peer_line(r, now, node, dst, &as, &(struct delivery){ .delay_ns = said[i].late_ns,
				.alteration = said[i].altered ? ALTERED_BY_TABLE : ALTERED_NOT,
				.fate = said[i].withheld ? DELIVERY_WITHHELD : DELIVERY_SENT });
	}
}

static void intercepted_line(struct router *r, int64_t now, int node, int dst, const struct envelope *e)
{
	const struct interceptor *by = r->cluster->interceptor;
	struct delivery all[DELIVERIES_MAX];
	int n = by->send(by->ctx, node, dst, e, all);
	for (const struct delivery *d = all; d < all + n; d++) {
		struct envelope altered;
		if (d->note.s)
			router_say(r, now, EVENT_NOTE, LANE_NONE, d->note_arg, d->note);
		if (d->alteration) {
			envelope_read_body(&altered, d->body, NULL);
			altered.body = d->body;
		}
		if (d->body.s)
			peer_line(r, now, node, d->dst, d->alteration ? &altered : e, d);
	}
}

/* Maelstrom takes any known name, as when a node forwards a request unchanged. The trace has the real sender, and so a
 * service would reply to the wrong one. */
static bool may_send_as(const struct router *r, int node, struct slice name, int dst)
{
	const struct lanes *l = r->cluster->lanes;
	return slice_eq(name, lane_slice(r, node)) || lane_find(l, name) == node ||
		(r->cluster->as_maelstrom && lane_find(l, name) >= 0 && !lane_is_service(l, dst));
}

bool router_line(struct router *r, int64_t now, int node, struct slice line)
{
	struct envelope e;
	size_t at;
	struct route_node *n = &r->node[node];
	r->awaited = false;
	if (n->phase == NODE_INIT && n->last_line.n && slice_eq(line, buf_as_slice(&n->last_line))) {
		router_bad(r, now, node, BAD_ECHO, line);
		return false;
	}
	if (r->lockstep && slice_eq(line, SLICE(DONE_LINE)))
		return true;
	int bad = envelope_read_within(&e, line, cluster_line_max(r->cluster), &at);
	if (bad >= 0) {
		router_bad(r, now, node, (enum bad)bad, line);
		return false;
	}
	int dst = lane_find(r->cluster->lanes, e.dest);
	if (line.n > LARGE_LINE_MAX_BYTES && !lane_is_client(r->cluster->lanes, dst)) {
		router_bad(r, now, node, BAD_TOO_LONG, line);
		return false;
	}
	if (dst == LANE_DLAB)
		return dlab_line(r, now, node, &e, line);
	if (dst == LANE_UNKNOWN || (r->cluster->has_twin && dst == r->cluster->lanes->nodes - 1)) {
		router_bad(r, now, node, slice_is(e.dest, "n0") ? BAD_NODE_ZERO : BAD_UNKNOWN_DEST, line);
		return false;
	}
	if (e.src.s && !may_send_as(r, node, e.src, dst)) {
		router_bad(r, now, node, BAD_WRONG_SRC, line);
		return false;
	}
	if (!e.src.s && !n->no_src_seen) {
		n->no_src_seen = true;
		router_lint(r, now, node, WARNING_NO_SRC, "omitted \"src\"; dlab filled it in");
	}
	if (r->cluster->interceptor && lane_is_node(r->cluster->lanes, dst))
		intercepted_line(r, now, node, dst, &e);
	else if (r->cluster->traitors.who & lane_bit(node) && r->cluster->traitors.lies && n->phase == NODE_READY)
		traitor_line(r, now, node, dst, &e);
	else if (lane_is_client(r->cluster->lanes, dst))
		reply_line(r, now, node, dst, &e, false);
	else
		peer_line(r, now, node, dst, &e, NULL);
	return false;
}

/* --- messages to a node --- */

static int send_item(struct router *r, int64_t now, const struct link_item *item, int64_t in_reply_to)
{
	*router_push(r) = (struct event){ .t_ns = now, .kind = EVENT_SEND, .src = item->src, .dst = item->dst,
		.msg = item->msg, .arg = in_reply_to, .text = item->body, .type = item->type };
	return transmit(r, now, 0, item);
}

int router_send(struct router *r, int64_t now, struct link_item item, struct slice type)
{
	item.msg = ++r->messages;
	item.type = type_of(r, type);
	item.body = arena_copy(r->cluster->arena, item.body);
	return send_item(r, now, &item, -1);
}

uint64_t router_post(struct router *r, int64_t now, const struct parcel *p)
{
	struct link_item item = { .kind = ITEM_MESSAGE, .msg = ++r->messages, .src = (int16_t)p->src, .dst = (int16_t)p->node,
		.body = p->body, .type = p->type };
	if (lane_is_service(r->cluster->lanes, p->src)) {
		single_faults_sent(&r->single, &item);
		send_item(r, now, &item, p->in_reply_to);
	} else {
		item.due_ns = now + p->delay_ns;
		r->in_flight++;
		link_put(r->link, &item);
	}
	return item.msg;
}

/* A service speaks only when asked; some nodes ask it before they answer init, and wait. */
static bool node_takes(const struct router *r, int node, int src)
{
	const struct route_node *n = &r->node[node];
	bool listens = n->phase == NODE_READY || (n->phase == NODE_INIT && lane_is_service(r->cluster->lanes, src));
	return listens && (r->live || !n->paused);
}

bool router_under_way(struct router *r, int64_t now, struct event *e)
{
	struct link_item item;
	while (link_pop(r->link, INT64_MAX, &item)) {
		r->in_flight -= item.msg != 0;
		if (item.kind != ITEM_MESSAGE || item.doubled || lane_is_client(r->cluster->lanes, item.src))
			continue;
		*e = (struct event){ .t_ns = now, .kind = EVENT_DROP, .why = DROP_END,
			.src = item.src, .dst = item.dst, .msg = item.msg, .type = item.type, .arg = -1 };
		return true;
	}
	return false;
}

/* A client's message that cannot be delivered at once is a SEND; its RECV or DROP follows. */
static void announce_late(struct router *r, int64_t now, struct link_item *item)
{
	if (!lane_is_client(r->cluster->lanes, item->src) || item->announced)
		return;
	*router_push(r) = (struct event){ .t_ns = now, .kind = EVENT_SEND, .text = item->body,
		.src = item->src, .dst = item->dst, .msg = item->msg, .type = item->type, .arg = -1 };
	item->announced = true;
}

static struct slice give_timer(struct router *r, int64_t now, const struct link_item *item)
{
	router_say(r, now, EVENT_TIMER, item->dst, 0, item->body);
	struct buf body = BUF_EMPTY;
	buf_str(&body, "{\"type\":\"timer\",\"name\":");
	buf_json_string(&body, item->body);
	buf_str(&body, "}");
	struct slice line =
		make_line(r, now, told_ms(r, now, item->dst), ++r->messages, SLICE("dlab"), item->dst, buf_as_slice(&body));
	buf_done(&body);
	return line;
}

/* `waited_ns` is -1 unless the message comes from the node's queue. */
static inline struct slice give_message(struct router *r, int64_t now, const struct link_item *item, int64_t waited_ns)
{
	bool call = lane_is_client(r->cluster->lanes, item->src) && !item->announced;
	r->in_flight--;
	struct event *e = router_push(r);
	*e = (struct event){ .t_ns = now, .kind = call ? EVENT_CALL : EVENT_RECV, .why = item->doubled,
		.text = call ? item->body : SLICE_NONE,
		.src = item->src, .dst = item->dst, .msg = item->msg, .type = item->type };
	event_set_waited(e, waited_ns);
	if (item->has_alias) /* for `dlab debug`. It replaces no waiting time, as Maelstrom's nodes are never slow */
		e->arg = item->alias;
	struct slice src = lane_slice(r, item->has_alias ? item->alias : item->src);
	return make_line(r, now, told_ms(r, now, item->dst), item->msg, src, item->dst, item->body);
}

static void enqueue_message(struct router *r, int64_t now, struct link_item *item)
{
	announce_late(r, now, item);
	if (!input_queue_add(&r->node[item->dst].inputs, item, now)) {
		router_drop(r, now, item, DROP_FULL);
		return;
	}
	*router_push(r) = (struct event){ .t_ns = now, .kind = EVENT_QUEUE,
		.src = item->src, .dst = item->dst, .msg = item->msg, .type = item->type, .arg = -1 };
}

struct slice router_dequeue(struct router *r, int64_t now, int node, struct link_item *item)
{
	struct queued_input input;
	bool is_taken = input_queue_take(&r->node[node].inputs, &input);
	assert(is_taken && input.arrived_ns <= now);
	*item = input.item;
	return item->kind == ITEM_TIMER ? give_timer(r, now, item) : give_message(r, now, item, now - input.arrived_ns);
}

static bool deliver_timer(struct router *r, int64_t now, const struct link_item *item, int *node, struct slice *line)
{
	struct route_node *n = &r->node[item->dst];
	if (!node_takes(r, item->dst, LANE_DLAB)) {
		if (n->phase != NODE_DOWN)
			hold(n, item);
		return false;
	}
	if (n->is_busy) {
		input_queue_add(&n->inputs, item, now);
		return false;
	}
	*node = item->dst;
	*line = give_timer(r, now, item);
	return true;
}

static bool deliver_to_node(struct router *r, int64_t now, struct link_item *item, int *node, struct slice *line)
{
	struct route_node *n = &r->node[item->dst];
	if (n->phase == NODE_DOWN) {
		announce_late(r, now, item);
		router_drop(r, now, item, DROP_DEAD);
		return false;
	}
	if (link_is_cut(r->link, item->src, item->dst)) {
		router_drop(r, now, item, DROP_CUT);
		return false;
	}
	if (link_park(r->link, item))
		return false;
	if (!node_takes(r, item->dst, item->src)) {
		announce_late(r, now, item);
		hold(n, item);
		return false;
	}
	if (n->is_busy) {
		enqueue_message(r, now, item);
		return false;
	}
	*node = item->dst;
	*line = give_message(r, now, item, -1);
	return true;
}

bool router_arrive(struct router *r, int64_t now, const struct link_item *item)
{
	if (link_is_cut(r->link, item->src, item->dst)) {
		router_drop(r, now, item, DROP_CUT);
		return false;
	}
	r->in_flight--;
	*router_push(r) = (struct event){ .t_ns = now, .kind = EVENT_RECV, .why = item->doubled,
		.src = item->src, .dst = item->dst, .msg = item->msg, .type = item->type, .arg = -1 };
	return true;
}

bool router_deliver(struct router *r, int64_t now, const struct link_item *due, int *node, struct slice *line)
{
	struct link_item item = *due;
	if (item.kind == ITEM_TIMER)
		return deliver_timer(r, now, &item, node, line);
	enum single_outcome outcome = single_faults_arrive(&r->single, r->link, now, &item);
	if (outcome == SINGLE_LOST)
		router_drop(r, now, &item, DROP_LOSS);
	if (outcome != SINGLE_PASSES)
		return false;
	if (lane_is_node(r->cluster->lanes, item.dst))
		return deliver_to_node(r, now, &item, node, line);
	router_arrive(r, now, &item); /* at a service: the run answers */
	return false;
}

void router_move_texts(struct router *r)
{
	struct arena *arena = r->cluster->arena;
	link_move_texts(r->link, arena);
	single_faults_move_texts(&r->single, arena);
	for (int i = 0; i < NODES_MAX; i++) {
		link_items_move_texts(r->node[i].held.items, r->node[i].held.n, arena);
		input_queue_move_texts(&r->node[i].inputs, arena);
	}
	for (size_t i = 0; i < r->queue.n; i++) {
		struct event *e = &r->queue.ring[(r->queue.head + i) & (r->queue.cap - 1)];
		if (e->text.n)
			e->text = arena_copy(arena, e->text);
	}
}
