/* survey.h - what is known of a whole run after going through it once, in slices between frames.
 *
 * It holds places and counts, never texts. Until it has come to the end, those who ask
 * get what there is, and `seen` says how far that is. */
#ifndef DLAB_SURVEY_H
#define DLAB_SURVEY_H

#include "traffic.h"

/* --- fault_rows.c: what happened to the cluster, as the rows that Logs shows between the nodes' lines: faults,
 * crashes, restarts and the verdict. The faults of one instant make one row, so that a partition reads as one --- */

#define FAULT_ROW_NO_CUTS "no partition"

struct fault_row {
	uint32_t seq; /* its last event */
	char *text;   /* owned; NULL unless the event is a FAULT */
};

struct fault_rows {
	struct fault_row *row; /* owned; ascending */
	size_t n, cap;
	int64_t instant_ns;    /* of the last row */
	size_t listed;         /* bytes of its text before the cut links */
	bool cuts;             /* it has changed the cut links */
};

/* Takes every event in order. `now` is the moment after it. */
void fault_rows_add(struct fault_rows *, const struct lanes *, const struct moment *now, const struct event *);
void fault_rows_done(struct fault_rows *);
/* The index of the last row that is not after seq; -1 if there is none. */
int64_t fault_rows_find(const struct fault_rows *, uint64_t seq);

/* --- periods.c: the bands of the Timeline view: when each node was up, led or was paused, and when links had
 * faults --- */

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

/* --- survey.c --- */
enum { SURVEY_KEY_EVERY = 4096 };
#define ANNOUNCEMENT_MARK "! "

/* Places in the trace, ascending. */
struct places {
	uint32_t *seq; /* owned */
	size_t n, cap;
};

/* With its time, so that where it belongs on an axis is known without reading it. */
struct mark {
	uint32_t seq;
	uint8_t kind;  /* enum event_kind */
	uint8_t fault; /* of EVENT_FAULT: enum fault_kind */
	int64_t t_ns;
};

struct operation {
	uint32_t call, reply; /* places; reply 0: none yet */
	int16_t client, node; /* lanes */
	bool failed;          /* the reply is an error, or reports a failed outcome */
};

struct survey {
	uint64_t seen;          /* events so far */
	int64_t end_ns;
	struct mark *marks;     /* owned; faults but cuts, starts again, ends, pauses, the verdict */
	size_t marks_n, marks_cap;
	struct periods periods;
	struct places logs;     /* stderr */
	struct places announcements; /* those of its lines that begin with ANNOUNCEMENT_MARK */
	uint64_t load_seq;      /* of `load on`; 0: the load is off */
	struct places load_commands; /* those that start or change the load */
	struct places load_starts, load_ends; /* where it was switched on and off */
	struct fault_rows fault_rows;
	struct places commands; /* tc, nft, docker */
	struct moment now;      /* after `seen` */
	struct moment *keys;    /* owned; before every SURVEY_KEY_EVERY events */
	size_t keys_n, keys_cap;
	struct operation *ops;  /* owned; by their calls */
	size_t ops_n, ops_cap;
	uint32_t pending[CLIENTS_MAX]; /* 1 + index in ops of what a client waits for */
	int nodes;
	bool clients;      /* act in it */
	lane_set services; /* those that do */
	bool lacks_netem;       /* on docker, dlab's agents delay the messages */
	struct boards boards;
	struct chart_index charts;
	struct plot *plot;      /* owned */
	struct traffic_index traffic;
	struct work_index work;
	struct folds *folds;    /* owned; NULL unless the nodes use sockets */
	struct places refreshes; /* the reads that pages repeat, with their replies and the messages that they cause */
	size_t refresh_ops;     /* how many of `ops` are such reads */
};

/* A log line that begins with ANNOUNCEMENT_MARK. */
bool event_is_announcement(const struct event *);

void survey_init(struct survey *, const struct lanes *);
void survey_done(struct survey *);
/* Goes on for about that long. True while there is more. */
bool survey_go(struct survey *, struct source *, int64_t budget_ns);
/* How things stood after event seq. Where the survey has not come yet,
 * it is put together from the events just before, and false is returned. */
bool survey_moment(const struct survey *, struct source *, uint64_t seq, struct moment *);
/* The `load` command that is in force after event seq; 0 if the load is off. */
uint64_t survey_load_at(const struct survey *, uint64_t seq);
/* Its number of clients, if it is `load N`; otherwise 0. */
int survey_clients_at(const struct survey *, struct source *, uint64_t seq);
/* The event is one of `refreshes`. */
bool survey_is_refresh(const struct survey *, uint64_t seq);
/* Index of the last place that is not after seq; -1 when none is. */
int64_t places_find(const struct places *, uint64_t seq);
/* That place itself; 0 when there is none. */
uint64_t places_last(const struct places *, uint64_t seq);

#endif
