/* move_texts.h - the parts of fabric_ops.move_texts. Each copies the texts that it still needs into the new arena. */
#ifndef DLAB_MOVE_TEXTS_H
#define DLAB_MOVE_TEXTS_H

#include "base/arena.h"
#include "link.h"

struct router;
struct single_faults;

/* After cluster.arena has been replaced. */
void router_move_texts(struct router *);
/* It also forgets the messages that were sent so far. */
void single_faults_move_texts(struct single_faults *, struct arena *);
void link_move_texts(struct link *, struct arena *);
void link_items_move_texts(struct link_item *, size_t n, struct arena *);

#endif
