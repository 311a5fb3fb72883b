/* periods.h - the bands of the Timeline view: when each node was up, led or was paused, and when links had faults. */
#ifndef DLAB_PERIODS_H
#define DLAB_PERIODS_H

#include "board.h"
#include "moment.h"
#include "pbft_roles.h"

enum period_kind {
	PERIOD_NONE,
	PERIOD_UP, PERIOD_LEADER, PERIOD_PAUSED, PERIOD_SCRIPTED, PERIOD_DOWN, /* of a node */
	PERIOD_CUT,  /* some links are blocked; `detail` is 1 for a probe of the grader's */
	PERIOD_LINKS /* some links have other faults */
};

/* Rows after those of the nodes. */
enum { PERIOD_ROW_CUTS = NODES_MAX, PERIOD_ROW_LINKS, PERIOD_ROWS };

/* It lasts until the next one of its row begins. */
struct period {
	int64_t from_ns;
	uint32_t seq;   /* its first event; for links, the last fault of that instant */
	int32_t detail; /* a leader's term or -1; for PERIOD_LINKS, the FAULT_BITs in force */
	uint8_t kind;   /* enum period_kind */
};

struct period_row {
	struct period *period; /* owned; in order */
	size_t n, cap;
};

struct periods {
	struct period_row row[PERIOD_ROWS];
	int64_t view; /* of PBFT, at the last event */
};

/* After an event; all borrowed. */
struct period_inputs {
	const struct moment *moment;
	const struct board *board;
	const struct pbft_roles *pbft;
};

void periods_done(struct periods *);
/* The run's next event. */
void periods_see(struct periods *, const struct period_inputs *, const struct event *);
/* The number of periods that have begun by this time. */
size_t periods_begun(const struct period_row *, int64_t t_ns);

#endif
