/* raft_late_messages.h - phases for three nodes, in which an old message arrives at the worst moment. */
#ifndef DLAB_RAFT_LATE_MESSAGES_H
#define DLAB_RAFT_LATE_MESSAGES_H

#include "lab.h"

/* A candidate gets the votes of one election as it begins the next. */
void raft_deliver_old_votes(struct play *);
/* A follower gets a copy of an earlier append_entries, and is then the only running node with the later entries. */
void raft_deliver_old_entries(struct play *);

#endif
