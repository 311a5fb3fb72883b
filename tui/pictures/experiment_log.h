/* experiment_log.h - what has happened in a live run, in order: faults and their ends, new leaders, requests, and
 * what the nodes announce (survey.h).
 *
 * A reply shares the line of its request, unless something happened in between or it is a late error. Nodes share a
 * line if they announce the same at about the same time, or get the same request and give the same reply. */
#ifndef DLAB_EXPERIMENT_LOG_H
#define DLAB_EXPERIMENT_LOG_H

#include "model/dash.h"
#include "trace/lab_terms.h"

enum { EXPERIMENT_LINES = 32, EXPERIMENT_TEXT = 160, EXPERIMENT_LONG_WAIT_MS = 100 };

enum experiment_kind {
	EXPERIMENT_FAULT,
	EXPERIMENT_NOTE,     /* the end of a fault, a step by hand, or a new leader */
	EXPERIMENT_ANNOUNCEMENT,
	EXPERIMENT_EXCHANGE, /* a request, and its reply if there is one */
	EXPERIMENT_REQUEST,  /* a request whose reply has its own line */
	EXPERIMENT_REPLY
};

struct experiment_line {
	enum experiment_kind kind;
	uint32_t seq, ms;
	lane_set nodes;              /* that announced it, or got the request */
	int times;                   /* that it was announced */
	const struct board_ask *ask; /* borrowed from the board; NULL if the line has a text instead */
	char text[EXPERIMENT_TEXT];
};

struct experiment_log {
	struct experiment_line line[EXPERIMENT_LINES]; /* the newest ones, oldest first */
	int lines;
	bool has_earlier; /* there are lines before these */
};

/* Up to the chosen event, whose board is given. */
void experiment_log_read(struct experiment_log *, struct dash *, const struct board *, const struct lab_terms *);

#endif
