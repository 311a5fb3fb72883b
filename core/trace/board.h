/* board.h - what a cluster knows at one place of a run: a row for each node, a column for each thing, and in each cell
 * what this node holds of it.
 *
 * It is made of a run's events alone, by the same rules for every lab. Nodes say what they hold (show.h); an entry that
 * a node reports to have applied is one that it holds for good; of `state` come its role, its term, and whom it votes
 * for. Who goes through a run in order keeps one, as with a moment (moment.h), which knows who is up and who reaches
 * whom. */
#ifndef DLAB_BOARD_H
#define DLAB_BOARD_H

#include "drawing.h"
#include "event.h"
#include "lanes.h"

enum {
	BOARD_COLUMNS = 128, /* with more, the oldest are forgotten */
	BOARD_GROUPS = 8,
	BOARD_TONES = 200,
	BOARD_ASKS = 16,
	BOARD_VALUES = 48,   /* bytes of the values of a request or reply */
	BOARD_ERROR = 64,    /* bytes of an error's text */
	BOARD_TEXT = 20      /* bytes of a text, with its NUL: what is longer is shortened */
};

enum held {
	HELD_NOT,
	HELD_OPEN,    /* it may still change */
	HELD_SETTLED, /* final */
	HELD_FOLDED   /* final, and part of a snapshot: what it says is not known */
};

struct board_cell {
	char text[BOARD_TEXT];
	uint32_t hash;       /* of the whole text */
	uint32_t since_ms;   /* when it last changed */
	uint8_t tone;        /* chooses its colour; 0: none */
	uint8_t held;        /* enum held */
	bool broken;         /* something else had been settled here */
};

struct board_column {
	char name[BOARD_TEXT];
	uint32_t hash;       /* of its whole name */
	uint32_t born;       /* the how manyth column of the run */
	int64_t number;      /* its name as a number, or the lane of a node; they stand in that order */
	uint8_t group;
	bool numbered;
};

struct board_group {
	char what[BOARD_TEXT];
	uint32_t hash;
	uint32_t touched_ms; /* when a cell of it last changed */
	bool votes;          /* whom each node votes for, by term */
};

struct board_row {
	char role[BOARD_TEXT];
	char note[48];       /* the rest of its last report */
	int32_t term;        /* -1: it has said none */
	uint8_t tone;        /* of that term */
	bool leads;
	bool started;        /* at least once */
	bool has_finished;   /* it is down because its job is done */
	char lost[BOARD_TEXT]; /* what was last taken out of a cell for something else */
	uint32_t lost_ms;
	uint32_t lost_column; /* its `born` */
	bool lost_settled;
};

/* A client's request, and its answer. */
struct board_ask {
	char verb[BOARD_TEXT], asked[BOARD_VALUES], told[BOARD_ERROR];
	char field[BOARD_TEXT]; /* the name of the reply's only value; "" if `told` has the names */
	uint32_t seq; /* of the request */
	uint32_t call_ms, reply_ms;
	int16_t client, node;
	bool answered;
	bool refused; /* the reply is an error, or reports a failed outcome */
	bool indefinite; /* after that error, the request may still have taken effect */
};

/* How a colour came into it: a term, an owner, a version. */
struct board_tone {
	uint32_t hash;
	int32_t number;      /* -1: it is a name */
};

struct board {
	uint64_t seq;        /* after this event */
	int nodes, columns, groups, tones, asks;
	uint32_t born;       /* columns so far */
	uint32_t asks_dropped; /* requests older than those in `ask` */
	bool votes;          /* nodes vote: a majority means something */
	bool shown;          /* a node has sent `show` */
	struct board_group group[BOARD_GROUPS];
	struct board_column column[BOARD_COLUMNS]; /* by group, and in it by their numbers */
	struct board_tone tone[BOARD_TONES + 1];   /* from 1 on */
	struct board_ask ask[BOARD_ASKS];          /* the newest last */
	struct board_row *row;                     /* owned; one a node */
	struct board_cell *cell;                   /* owned; [node][BOARD_COLUMNS] */
	struct drawing drawing;                    /* owned; what nodes show as pictures */
};

/* A service of a Compose project, such as a setup job, may end with status 0. The nodes of a lab must never end. */
static inline bool event_finishes_job(const struct lanes *l, const struct event *e)
{
	return e->kind == EVENT_EXIT && e->arg == 0 && l->has_own_names;
}

void board_init(struct board *, const struct lanes *);
void board_done(struct board *);
/* `to` has been made for the same run. */
void board_copy(struct board *to, const struct board *from);
size_t board_bytes(const struct board *);
/* The kinds of events that can change a board, as bits. board_apply takes only `seq` from the others. */
#define BOARD_KINDS (UINT64_C(1) << EVENT_EXIT | \
	UINT64_C(1) << EVENT_START | UINT64_C(1) << EVENT_CALL | UINT64_C(1) << EVENT_REPLY | \
	UINT64_C(1) << EVENT_SEND | UINT64_C(1) << EVENT_STATE | UINT64_C(1) << EVENT_APPLY | UINT64_C(1) << EVENT_SHOW)
/* The next event, in order. */
void board_apply(struct board *, const struct lanes *, const struct event *);

static inline struct board_cell *board_cell(const struct board *b, int node, int column)
{
	return &b->cell[node * BOARD_COLUMNS + column];
}
/* Whether a reply, which may be malformed, is an error or reports a failed outcome, such as an abort. */
bool board_reply_failed(struct slice reply);
/* Two of the nodes `from` to `to` - 1 have settled different things here, and both say whose they are. */
bool board_disagrees(const struct board *, int column, int from, int to);

#endif
