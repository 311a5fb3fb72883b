/* source.h - a run as the screen reads it: pages of its file, a bounded number of them in memory.
 *
 * It is the same for a stored run and for one that another process is writing: source_refresh looks how far the
 * file has come. An event and its text stay valid until source_refresh, or until SOURCE_PAGES other pages were read.
 * Its `request` is set once all earlier events have been read, as the survey does. */
#ifndef DLAB_SOURCE_H
#define DLAB_SOURCE_H

#include "base/json.h"
#include "trace/moment.h"
#include "trace/observed_failure.h"
#include "trace/packet_message.h"
#include "trace/store/store.h"

/* Pages are small because a list, such as the logs, needs one event from each of many. */
enum { SOURCE_PAGES = 256, SOURCE_PAGE = 64, SOURCE_EVIDENCE = 16 };

struct source;

typedef void event_visitor(void *ctx, const struct lanes *, const struct event *);

/* NULL and an error when it is no run file. */
struct source *source_open(const char *path, struct err *);
void source_close(struct source *);
/* Looks how many events there are by now; true when there are more than before, or the run has ended since. */
bool source_refresh(struct source *);

const char *source_path(const struct source *); /* borrowed until source_close */
const struct lanes *source_lanes(const struct source *); /* likewise */
struct store_run *source_run(struct source *);  /* borrowed until source_refresh */
uint64_t source_count(const struct source *);
bool source_finished(const struct source *); /* it has ended, or was cut off */
bool source_cut_off(const struct source *);  /* the harness was killed: there is no verdict, and no more will come */
int64_t source_end_ns(struct source *); /* time of the last event */
/* Of a live run: where its time stood when it last waited for a line,
 * all events up to then are here; -1: it never did. */
int64_t source_reached_ns(const struct source *);
/* NULL when it is outside, or the file cannot be read there. */
const struct event *source_at(struct source *, uint64_t seq);
/* The SEND, CALL or REPLY that a RECV or DROP ends; NULL for others. */
const struct event *source_sent(struct source *, const struct event *);
/* The same, as rows.h asks for it: ctx is the source. */
const struct event *source_sent_of(void *source, const struct event *);
/* The body that an event is about: its own text, or that of its message. */
struct slice source_body(struct source *, const struct event *);
/* Whether the messages between nodes are packets of their sockets. */
bool source_has_packets(struct source *);
/* False unless the event is the sending, arrival or loss of such a packet. */
bool source_packet(struct source *, const struct event *, struct packet_message *);
/* The last event that is not later than t; 0 when none is. */
uint64_t source_seek(struct source *, int64_t t_ns);
/* Makes a run look like a live one that has no events yet. While any is hidden, source_refresh finds no more. */
void source_hide_all(struct source *);
bool source_hides_events(const struct source *);
/* Makes the events up to `seq` visible. */
void source_reveal(struct source *, uint64_t seq);
/* As source_seek, but among the hidden events too. */
uint64_t source_seek_hidden(struct source *, int64_t t_ns);
struct slice source_type(struct source *, uint16_t type);
/* Value of a key (a static string) of the file's meta; "" when there is none. Borrowed until source_refresh. */
const char *source_meta(struct source *, const char *key);
/* The events that the verdict rests on. */
size_t source_evidence(const struct source *, const uint64_t **);
bool source_is_evidence(const struct source *, uint64_t seq);
/* What the pictures mark. Borrowed until source_refresh. */
const struct observed_failure *source_failure(const struct source *);
/* As verdict_text.h describes it; NULL until the run has ended. Borrowed until source_close. */
const json_t *source_verdict(const struct source *);
/* What a live run's checks have found (live_report.h); NULL for a test. Borrowed until the next refresh. */
const json_t *source_live_report(const struct source *);
/* STORE_SERVING (serve_options.h), or NULL. Borrowed until the next refresh. */
const json_t *source_serving(const struct source *);
/* Vector clock; false for an event without one. */
bool source_clock(struct source *, const struct event *, uint32_t *out);
/* The report at a place (a moment has it), as report_print writes it; false when there is none. */
bool source_report(struct source *, uint64_t seq, struct buf *role, struct buf *rest);
/* Calls fn for each selected event, in order. The event is borrowed for that call. It evicts few cached pages. */
void source_each(struct source *, struct event_selection, event_visitor *fn, void *ctx);
/* For a reader that goes through all of it once: as store_page. */
int source_page(struct source *, uint64_t from, struct event *out, int n, struct arena *);

#endif
