/* trace.h - the only record of what happened: append-only, one writer, many readers.
 *
 * Events stand in chunks that never move, so a reader in another thread may read every event whose seq is at
 * most trace_published(). Every event of a lane carries that lane's vector clock (Fidge 1988, Mattern 1989):
 * `clock` points to the clock after the lane's last merge, shared by all events until the next, and `tick` is
 * the lane's own entry; trace_clock puts the two together. A message index gives the SEND of a RECV. */
#ifndef DLAB_TRACE_H
#define DLAB_TRACE_H

#include "base/arena.h"
#include "event.h"
#include "lanes.h"

enum { TRACE_CHUNK = 4096, TYPES_MAX = 4096 };

struct trace;

/* The arena is borrowed until trace_free; event texts must live in it (or as long as it does). */
struct trace *trace_new(struct arena *, const struct lanes *);
void trace_free(struct trace *);

/* Appends a copy of the event; sets seq, cause (unless set), clock and tick. Returns the seq. */
uint64_t trace_append(struct trace *, const struct event *);

uint64_t trace_count(const struct trace *);
/* The event's number if no node had printed anything. A random choice uses this in place of a seq, so that adding a
 * print to a node does not change the run. */
uint64_t trace_seq_without_prints(const struct trace *, uint64_t seq);
/* Leaves the next event out of that number too. It must not be a print. */
void trace_next_is_print(struct trace *);
/* 1 <= seq <= count. Borrowed until trace_free. */
const struct event *trace_at(const struct trace *, uint64_t seq);
/* For another thread: how many events it may read. */
uint64_t trace_published(const struct trace *);

/* The SEND or CALL or REPLY that began message `msg`; NULL for 0 or one never seen. */
const struct event *trace_message(const struct trace *, uint64_t msg);
/* The body that an event is about: its own text, or that of its message. */
struct slice trace_body(const struct trace *, const struct event *);

/* Requests and replies (exchanges.h). Nothing else reads msg_id or in_reply_to. Each function takes a message at any of
 * its events. A message is a reply only if it answers a request that its receiver has sent. */

/* The SEND or CALL that the message answers; NULL if it is no reply. Of several with one id, the last that arrived.
 * Its receiver is not the reply's sender if the request was passed on. */
const struct event *trace_request(const struct trace *, const struct event *);
/* The first SEND or REPLY so far whose trace_request is this message; or NULL. */
const struct event *trace_reply(const struct trace *, const struct event *);
/* The message has a msg_id, and is no reply. */
bool trace_is_request(const struct trace *, const struct event *);
/* It answers this request, or another with the same sender, receiver and msg_id. */
bool trace_answers(const struct trace *, const struct event *reply, const struct event *request);
/* A small number that a request shares with its retransmissions and replies; 0 for any other message. */
uint32_t trace_exchange(const struct trace *, const struct event *);
/* The msg_id of a request, or of the request that a reply answers; a hash if that is no signed 64-bit integer. */
int64_t trace_request_id(const struct trace *, const struct event *);

/* Types of bodies are interned: 0 is "none". */
uint16_t trace_type(struct trace *, struct slice type);
/* Static for the life of the trace; NUL-terminated behind. */
struct slice trace_type_name(const struct trace *, uint16_t type);

/* Copies the vector clock of an event into out[lanes_count]; false when the event has none. */
bool trace_clock(const struct trace *, const struct event *, uint32_t *out);
/* Happened-before (Lamport 1978): a before b. */
bool trace_before(const struct trace *, const struct event *a, const struct event *b);

/* A fingerprint of all events so far: equal traces give equal numbers. */
uint64_t trace_hash(const struct trace *);
const struct lanes *trace_lanes(const struct trace *);
/* Bytes the trace and its clocks take, without the texts. */
size_t trace_memory(const struct trace *);

/* One event as a line of text, without newline: what `replay --raw`, golden runs and --plain show. */
void trace_print_event(struct buf *, const struct trace *, const struct event *);

#endif
