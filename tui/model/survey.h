/* survey.h - what is known of a whole run after going through it once, in slices between frames.
 *
 * It holds places and counts, never texts. Until it has come to the end, those who ask
 * get what there is, and `seen` says how far that is. */
#ifndef DLAB_SURVEY_H
#define DLAB_SURVEY_H

#include "boards.h"
#include "chart_index.h"
#include "fault_rows.h"
#include "periods.h"
#include "source.h"
#include "traffic.h"
#include "work_index.h"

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
	bool clients, services; /* act in it */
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
