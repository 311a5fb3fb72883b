/* folds.h - folds the routine of socket servers: a message or log line that keeps repeating gets one row and a count.
 *
 * A fold must not hide news. So every fault, crash and restart ends all folds, the reply to a new message always gets
 * its own row, and so does whatever follows a client's request, unless it was already repeating steadily. */
#ifndef DLAB_FOLDS_H
#define DLAB_FOLDS_H

#include "event.h"

struct folds;

struct folds *folds_new(void);
void folds_free(struct folds *); /* NULL is harmless */
/* Call it for every event, in order. `body` is the event's text, or that of its message. */
void folds_add(struct folds *, const struct event *, struct slice body);
/* How many events this one's row stands for so far. 0 if it has no row: a repeat, a SEND, a packet that is only a
 * detail, or a command such as nft. 1 if the folds are NULL or have not reached it. */
uint32_t folds_count(const struct folds *, uint64_t seq);

#endif
