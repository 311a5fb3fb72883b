/* boards.h - the board at any place of a run: snapshots that the survey's pass leaves behind, and the way from there.
 *
 * However long the run, there are at most BOARDS_KEYS of them, and they take at most BOARDS_BYTES: when there is no
 * room for one more, every other one goes. */
#ifndef DLAB_BOARDS_H
#define DLAB_BOARDS_H

#include "board.h"
#include "source.h"

enum { BOARDS_KEYS = 256, BOARDS_BYTES = 6 << 20 };

struct boards {
	struct board end;               /* after all that was seen */
	struct board now;               /* the one that was last asked for */
	struct board *key[BOARDS_KEYS]; /* owned; in the order of time */
	int keys;
	size_t bytes;                   /* of all keys */
	uint64_t every;                 /* events between two of them */
};

void boards_init(struct boards *, const struct lanes *);
void boards_done(struct boards *);
/* The next event of the run, in order. */
void boards_see(struct boards *, const struct lanes *, const struct event *);
/* After event seq; borrowed until the next call. Where the survey has not come yet, the events just before make it. */
const struct board *boards_at(struct boards *, struct source *, uint64_t seq);

#endif
