/* node_summary.h - what the Network view and the Cluster view both say about nodes. */
#ifndef DLAB_NODE_SUMMARY_H
#define DLAB_NODE_SUMMARY_H

#include "model/dash.h"
#include "trace/lab_terms.h"
#include "trace/reachability.h"

/* The model at the playhead; all borrowed. */
struct cluster_state {
	struct dash *d;
	struct grid *g;
	const struct lanes *lanes;
	const struct lab_terms *terms;
	const struct moment *moment;
	const struct board *board;
	const struct cluster_traffic *traffic;
	int sides;            /* of the network partition; 1 if there is none */
	int side[NODES_MAX];  /* by node */
	int order[NODES_MAX]; /* the nodes, side by side */
	uint32_t now_ms;
	uint32_t fresh_ms;    /* what has changed since then is drawn as new */
};

/* The words of the run's lab. */
const struct lab_terms *board_terms(const struct dash *);
void cluster_state_init(struct cluster_state *, struct dash *, struct grid *);
/* Whether there is a one-way cut, or a partial partition, that no line between two sides shows. */
bool has_link_within_side(const struct cluster_state *, enum link_state);

static inline const char *utf8_or(const struct grid *g, const char *utf8, const char *ascii)
{
	return g->ascii ? ascii : utf8;
}

struct node_status {
	const char *sign; /* one column; "" for an ordinary running node */
	const char *word; /* "down", "leader", "primary", or "" */
	int look;
};

/* The strings are static or borrowed from the board. */
struct node_status node_status(const struct cluster_state *, int node);
/* Appends "850ms" or "12.5s". */
void print_span(struct buf *, int64_t ns);
/* The lines for the log of a live run. The picture above it can well spare `spare` lines, and leaves something out if
 * it loses more than `most_spare`. The log then takes no line that would stay empty. */
int live_log_lines(const struct cluster_state *, int spare, int most_spare);
/* As much of request_list.h as fits. */
void draw_client_requests(const struct cluster_state *, struct rect r);
/* Whether to draw and count a message as in flight. */
bool flight_is_shown(const struct cluster_state *, const struct flight *);
/* Draws which node can send to which at the right edge, if there is room, and returns the rest. */
struct rect link_matrix_draw(const struct cluster_state *, struct rect);

#endif
