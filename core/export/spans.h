/* spans.h - derives the spans of distributed tracing from any recorded run.
 *
 * A request and its reply become a client span and a server span. Any other message becomes a producer span and a
 * consumer span. A timer or a node's start is an internal span. The parent is the span that the node was last given an
 * input for. Other events are annotations on that span, or on the first span, which stands for the whole run. */
#ifndef DLAB_SPANS_H
#define DLAB_SPANS_H

#include "export.h"

/* The numbers are those of OTLP. */
enum span_kind { SPAN_INTERNAL = 1, SPAN_SERVER, SPAN_CLIENT, SPAN_PRODUCER, SPAN_CONSUMER };

struct span_note {
	struct span_note *next;
	int64_t t_ns;
	int kind, lane;
	struct slice text;
};

/* Spans refer to each other by their index in the list. Index 0 is the run, which is no span's parent, so 0 is none. */
struct run_span {
	size_t root, parent;
	size_t link;     /* the cause of a root, in another trace */
	size_t receiver; /* of a message */
	uint64_t seq;    /* the event that began it */
	int64_t start_ns, end_ns;
	enum span_kind kind;
	int lane, peer, depth;
	bool selected, answered, byzantine;
	const char *error; /* static, or NULL */
	struct slice name, body;
	struct span_note *notes, *last_note;
};

struct run_spans {
	struct run_span *at; /* owned */
	size_t n, cap;
	struct arena texts;  /* holds the names, bodies and notes, which are shortened and safe to display */
};

/* Reads the whole run. A span is selected if the export takes the event that begins it. Returns 0, or -1 and an error.
 * Call run_spans_done in either case. */
[[nodiscard]] int run_spans_read(struct run_spans *, struct export *, struct err *);
void run_spans_done(struct run_spans *);

#endif
