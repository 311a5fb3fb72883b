/* past.c - one pass over the trace, which goes on where it ended: for each node, how far it knows of each lane.
 *
 * A view is a row of places: of lane i, all up to view[i] is known. Views never change; a message that brings news
 * makes a new one. So a SEND keeps a pointer to its sender's view, and an event's view is found by its place. */
#include "past.h"

#include <stdlib.h>

#include "base/array.h"
#include "play.h"

/* A request that a node was given, by which an answer is recognised (PAST_PROVEN). */
struct given {
	uint32_t exchange;
	uint64_t seq;
};

/* A request of its own. Closed: it has an answer, or was perhaps given up. */
struct asked {
	int64_t id;
	bool open;
};

struct reader {
	const uint32_t *view;
	uint64_t read_until; /* what arrived up to here has been read for certain */
	struct given *given; /* owned */
	size_t given_n, given_cap;
	struct asked asked[256]; /* the last ones */
	size_t asked_n;
};

struct past_run {
	bool proven;
	bool delayed;                   /* proven, and the clock is the machine's: what has arrived may be unread */
	int lanes;                      /* nodes and services */
	uint64_t seen;                  /* events looked at */
	struct reader reader[NODES_MAX + SERVICES];
	const uint32_t **at;            /* owned; by place: the view of that event's lane */
	size_t cap;
};

static struct past_run *past_new(struct play *p, enum past kind)
{
	struct past_run *r = xcalloc(1, sizeof *r);
	r->proven = kind == PAST_PROVEN;
	r->delayed = r->proven && !play_steps_are_exact(p);
	r->lanes = p->lanes.nodes + SERVICES;
	const uint32_t *nothing = arena_zero(&p->arena, (size_t)r->lanes * sizeof *nothing);
	for (int i = 0; i < r->lanes; i++)
		r->reader[i].view = nothing;
	return r;
}

void past_free(struct play *p)
{
	for (int kind = 0; kind < PAST_KINDS; kind++) {
		struct past_run *r = p->past[kind];
		for (int i = 0; r && i < r->lanes; i++)
			free(r->reader[i].given);
		if (r)
			free(r->at);
		free(r);
	}
}

/* --- answers: the SDKs throw away those for which nobody waits any more, and the node never sees them ---
 *
 * When it gives up a request nobody sees from outside, but it takes a timer. */

static struct asked *asked_find(struct reader *reader, int64_t id)
{
	for (size_t i = 0; i < reader->asked_n && i < ARRAY_LEN(reader->asked); i++)
		if (reader->asked[i].id == id)
			return &reader->asked[i];
	return NULL;
}

static void note_asked(const struct trace *t, struct reader *reader, const struct event *sent)
{
	int64_t id = trace_request_id(t, sent);
	if (trace_is_request(t, sent) && !asked_find(reader, id))
		reader->asked[reader->asked_n++ % ARRAY_LEN(reader->asked)] = (struct asked){ id, true };
}

static void give_up(struct reader *reader)
{
	for (size_t i = 0; i < ARRAY_LEN(reader->asked); i++)
		reader->asked[i].open = false;
}

/* A node that sends one id to several peers may stop waiting at the first reply. */
static bool is_awaited(const struct trace *t, struct reader *reader, const struct event *reply)
{
	struct asked *asked = asked_find(reader, trace_request_id(t, reply));
	bool open = asked && asked->open;
	if (asked)
		asked->open = false;
	return open;
}

/* What the sender knew when it sent, and the sending itself. */
static void learn(struct play *p, struct past_run *r, int lane, const struct event *sent)
{
	if (!sent || sent->src < 0 || sent->src >= r->lanes)
		return;
	struct reader *reader = &r->reader[lane];
	if (r->proven && trace_request(p->trace, sent) && (r->delayed || !is_awaited(p->trace, reader, sent)))
		return;
	const uint32_t *theirs = r->at[sent->seq];
	uint32_t *merged = NULL;
	for (int i = 0; i < r->lanes; i++) {
		uint32_t news = i == sent->src ? (uint32_t)sent->seq : theirs[i];
		if (news <= reader->view[i])
			continue;
		if (!merged) {
			merged = arena_alloc(&p->arena, (size_t)r->lanes * sizeof *merged);
			memcpy(merged, reader->view, (size_t)r->lanes * sizeof *merged);
		}
		merged[i] = news;
	}
	if (merged)
		reader->view = merged;
}

/* --- by the machine's clock: an answer proves that all that stood before its request was read --- */

static void note_request(struct play *p, struct reader *reader, const struct event *e)
{
	if (!trace_is_request(p->trace, e))
		return;
	HEAP_APPEND(reader->given, reader->given_n, reader->given_cap,
		(struct given){ trace_exchange(p->trace, e), e->seq });
}

/* The first one of that number: of those that come again, nobody can tell which is answered. */
static uint64_t request_of(const struct reader *reader, uint32_t exchange)
{
	for (size_t i = 0; i < reader->given_n; i++)
		if (reader->given[i].exchange == exchange)
			return reader->given[i].seq;
	return 0;
}

static void read_until(struct play *p, struct past_run *r, int lane, uint64_t seq)
{
	struct reader *reader = &r->reader[lane];
	for (uint64_t s = reader->read_until + 1; s <= seq; s++) {
		const struct event *e = trace_at(p->trace, s);
		if (e->kind == EVENT_RECV && e->dst == lane)
			learn(p, r, lane, trace_message(p->trace, e->msg));
	}
	if (seq > reader->read_until)
		reader->read_until = seq;
}

/* --- the pass --- */

static void take_event(struct play *p, struct past_run *r, const struct event *e)
{
	int lane = event_lane(e);
	if (lane < 0 || lane >= r->lanes)
		return;
	bool delayed = r->delayed && lane < p->lanes.nodes;
	if (r->proven && e->kind == EVENT_SEND)
		note_asked(p->trace, &r->reader[lane], e);
	if (r->proven && (e->kind == EVENT_TIMER || e->kind == EVENT_START))
		give_up(&r->reader[lane]);
	if (e->kind == EVENT_RECV && !delayed)
		learn(p, r, lane, trace_message(p->trace, e->msg));
	if (delayed && e->kind == EVENT_START) /* what its former life had not read, nobody has */
		r->reader[lane].read_until = e->seq;
	if (delayed && (e->kind == EVENT_RECV || e->kind == EVENT_CALL))
		note_request(p, &r->reader[lane], e);
	if (delayed && (e->kind == EVENT_SEND || e->kind == EVENT_REPLY) && trace_request(p->trace, e))
		read_until(p, r, lane, request_of(&r->reader[lane], trace_exchange(p->trace, e)));
	r->at[e->seq] = r->reader[lane].view;
}

static struct past_run *past_until(struct play *p, uint64_t seq, enum past kind)
{
	if (!p->past[kind])
		p->past[kind] = past_new(p, kind);
	struct past_run *r = p->past[kind];
	r->at = heap_room_zeroed(r->at, seq, &r->cap, sizeof *r->at);
	while (r->seen < seq)
		take_event(p, r, trace_at(p->trace, ++r->seen));
	return r;
}

/* Where something became known first. A client's request that waits for a busy node is known there, in a moment. */
static int origin(const struct play *p, uint64_t seq)
{
	const struct event *e = trace_at(p->trace, seq);
	return lane_is_client(&p->lanes, e->src) ? e->dst : event_lane(e);
}

uint64_t known_until(struct play *p, int lane, uint64_t b, enum past kind)
{
	if (lane == event_lane(trace_at(p->trace, b)))
		return b;
	const uint32_t *view = past_until(p, b, kind)->at[b];
	assert(view); /* it happened at a node or a service */
	return view[lane];
}

bool was_known(struct play *p, uint64_t a, uint64_t b, enum past kind)
{
	return known_until(p, origin(p, a), b, kind) >= a;
}

uint64_t heard_at(struct play *p, uint64_t a, uint64_t b, enum past kind)
{
	int to = event_lane(trace_at(p->trace, b));
	for (uint64_t s = a + 1; s <= b; s++) {
		const struct event *e = trace_at(p->trace, s);
		const struct event *sent = e->kind == EVENT_RECV && e->dst == to ? trace_message(p->trace, e->msg) : NULL;
		if (sent && !lane_is_client(&p->lanes, sent->src) && sent->seq >= a && was_known(p, a, sent->seq, kind))
			return s;
	}
	return 0;
}
