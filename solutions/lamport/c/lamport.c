/* lamport: a logical clock, a total order of events, and mutual exclusion without a lock server.
 *
 * It follows Leslie Lamport, Time, Clocks, and the Ordering of Events in a Distributed System (1978).
 *
 * - The clock increases between any two events (the paper's rule IR1), and a receive event is later than its send
 *   event (IR2).
 * - The clock is saved before any other node sees it, because the SDK sends a handler's messages only after it
 *   returns.
 * - A node that wants the lock sends a request to all others. It holds the lock once its request is the earliest in
 *   its queue and it has a later timestamp from every other node. Links are FIFO, so no earlier request can still be
 *   in flight. */
#define DLAB_IMPLEMENTATION
#include "dlab.h"

enum { NOTHING = -1, MALFORMED = 12 };

struct other { /* what this node knows of each node, itself among them */
	const char *name;
	int64_t asked; /* the stamp of its request; NOTHING: it wants nothing */
	int64_t heard; /* the stamp of its last message */
};

struct node {
	struct dlab *d;
	int64_t time; /* the stamp of the last event here */
	struct other *all, *self;
	size_t n;
	struct dlab_msg lock; /* the client's request that waits for its answer; src NULL: none does */
	char client[64];
};

/* For people who look on: what this node knows of a clock, or of a request. */
static void show(struct node *n, const char *what, const char *name, int64_t time, bool settled)
{
	char text[24];
	snprintf(text, sizeof text, "%lld", (long long)time);
	dlab_show(n->d, what, (struct dlab_cell){ .name = name, .text = time == NOTHING ? NULL : text, .settled = settled });
}

/* --- count --- */

static int64_t set_clock(struct node *n, int64_t time)
{
	char text[24];
	int length = snprintf(text, sizeof text, "%lld", (long long)time);
	dlab_save(n->d, "time", (struct dlab_json){ text, (size_t)length });
	show(n, "clock", n->self->name, time, false);
	return n->time = time;
}

static int64_t tick(struct node *n)
{
	return set_clock(n, n->time + 1);
}

/* Takes in the stamp of a message, and returns it; NOTHING, and an answer that says so, when there is none. */
static int64_t receive(struct node *n, const struct dlab_msg *m)
{
	int64_t time = dlab_int(dlab_get(m->body, "time"), NOTHING);
	if (time == NOTHING)
		dlab_reply_error(n->d, m, MALFORMED, "time must be an integer");
	else
		set_clock(n, (time > n->time ? time : n->time) + 1);
	return time;
}

static struct dlab_text *stamped(struct node *n, const char *type, int64_t time)
{
	struct dlab_text *body = dlab_body(n->d, type);
	dlab_put_int(body, "time", time);
	return body;
}

static void on_event(struct dlab *d, const struct dlab_msg *m, void *arg)
{
	dlab_reply(d, m, stamped(arg, "event_ok", tick(arg)));
}

static void on_receive(struct dlab *d, const struct dlab_msg *m, void *arg)
{
	struct node *n = arg;
	if (receive(n, m) != NOTHING)
		dlab_reply(d, m, stamped(n, "receive_ok", n->time));
}

static void on_send(struct dlab *d, const struct dlab_msg *m, void *arg)
{
	const char *to = dlab_string(d, dlab_get(m->body, "to"));
	if (!to) {
		dlab_reply_error(d, m, MALFORMED, "to must be a node's name");
		return;
	}
	dlab_send(d, to, stamped(arg, "note", tick(arg)));
	dlab_reply(d, m, dlab_body(d, "send_ok"));
}

/* --- order --- */

struct event {
	int64_t time;
	const char *node;
	struct dlab_json text;
};

/* Stamps decide; where they are equal, names do. */
static int compare(const void *a, const void *b)
{
	const struct event *x = a, *y = b;
	return x->time != y->time ? (x->time < y->time ? -1 : 1) : strcmp(x->node, y->node);
}

static void on_order(struct dlab *d, const struct dlab_msg *m, void *arg)
{
	(void)arg;
	struct dlab_json list = dlab_get(m->body, "events"), item = { 0 };
	if (dlab_kind(list) != '[') {
		dlab_reply_error(d, m, MALFORMED, "events must be a list");
		return;
	}
	struct event *events = calloc(list.n, sizeof *events); /* the list has more bytes than events */
	size_t n = 0;
	while (events && dlab_next(list, &item)) {
		const char *node = dlab_string(d, dlab_get(item, "node"));
		int64_t time = dlab_int(dlab_get(item, "time"), INT64_MIN);
		if (!node || time == INT64_MIN) {
			dlab_reply_error(d, m, MALFORMED, "each event needs a time and a node");
			free(events);
			return;
		}
		events[n++] = (struct event){ time, node, item };
	}
	if (n)
		qsort(events, n, sizeof *events, compare);
	struct dlab_text *sorted = dlab_array(d), *body = dlab_body(d, "order_ok");
	for (size_t i = 0; i < n; i++)
		dlab_put(sorted, NULL, events[i].text);
	dlab_put(body, "events", dlab_as_json(sorted));
	dlab_reply(d, m, body);
	free(events);
}

/* --- use --- */

static void set_request(struct node *n, struct other *o, int64_t time)
{
	o->asked = time;
	show(n, "request", o->name, time, false);
}

static int64_t tell_all(struct node *n, const char *type)
{
	int64_t time = tick(n);
	for (struct other *o = n->all; o < n->all + n->n; o++)
		if (o != n->self)
			dlab_send(n->d, o->name, stamped(n, type, time));
	return time;
}

static bool may_take(const struct node *n)
{
	struct event mine = { .time = n->self->asked, .node = n->self->name };
	for (const struct other *o = n->all; o < n->all + n->n; o++) {
		struct event theirs = { .time = o->asked, .node = o->name };
		if (o != n->self && (o->heard <= mine.time || (o->asked != NOTHING && compare(&theirs, &mine) < 0)))
			return false;
	}
	return true;
}

static void look(struct node *n)
{
	if (!n->lock.src || !may_take(n))
		return;
	show(n, "request", n->self->name, n->self->asked, true);
	struct dlab_text *body = dlab_body(n->d, "lock_ok");
	dlab_put_int(body, "asked", n->self->asked);
	dlab_reply(n->d, &n->lock, body);
	n->lock.src = NULL;
}

static void on_lock(struct dlab *d, const struct dlab_msg *m, void *arg)
{
	(void)d;
	struct node *n = arg;
	snprintf(n->client, sizeof n->client, "%s", m->src); /* the message lives only as long as this handler */
	n->lock = (struct dlab_msg){ .src = n->client, .msg_id = m->msg_id };
	set_request(n, n->self, tell_all(n, "request"));
	look(n);
}

static void on_unlock(struct dlab *d, const struct dlab_msg *m, void *arg)
{
	struct node *n = arg;
	set_request(n, n->self, NOTHING);
	tell_all(n, "release");
	dlab_reply(d, m, dlab_body(d, "unlock_ok"));
}

/* note, request, ack, release: whatever it says, it is later than all that its sender has said before. */
static void on_word(struct dlab *d, const struct dlab_msg *m, void *arg)
{
	(void)d;
	struct node *n = arg;
	struct other *o = n->all, *end = n->all + n->n;
	while (o < end && strcmp(o->name, m->src) != 0)
		o++;
	int64_t time = receive(n, m);
	if (time == NOTHING || o == end)
		return;
	o->heard = time;
	show(n, "clock", o->name, time, false);
	if (strcmp(m->type, "request") == 0) {
		set_request(n, o, time);
		dlab_send(n->d, o->name, stamped(n, "ack", tick(n)));
	} else if (strcmp(m->type, "release") == 0) {
		set_request(n, o, NOTHING);
	}
	look(n);
}

/* --- the node --- */

static void on_init(struct dlab *d, const struct dlab_msg *m, void *arg)
{
	(void)m;
	struct node *n = arg;
	n->n = dlab_node_count(d);
	n->all = calloc(n->n, sizeof *n->all);
	if (!n->all)
		abort();
	for (size_t i = 0; i < n->n; i++) {
		n->all[i] = (struct other){ .name = dlab_node(d, i), .asked = NOTHING };
		if (strcmp(n->all[i].name, dlab_node_id(d)) == 0)
			n->self = &n->all[i];
	}
	n->time = dlab_int(dlab_load(d, "time"), 0);
}

int main(void)
{
	static const struct { const char *type; dlab_handler *handler; } on[] = {
		{ "init", on_init }, { "event", on_event }, { "receive", on_receive }, { "send", on_send }, { "note", on_word },
		{ "order", on_order }, { "lock", on_lock }, { "unlock", on_unlock }, { "request", on_word }, { "ack", on_word },
		{ "release", on_word },
	};
	struct node n = { .d = dlab_new() };
	for (size_t i = 0; i < sizeof on / sizeof *on; i++)
		dlab_on(n.d, on[i].type, on[i].handler, &n);
	return dlab_run(n.d);
}
