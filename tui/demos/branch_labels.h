/* branch_labels.h - a step's `messages:` list was written for the script. In a branch, it also needs the presenter's
 * requests, their replies, and the types of messages that the script had not caused. */
#ifndef DLAB_BRANCH_LABELS_H
#define DLAB_BRANCH_LABELS_H

#include "scenario.h"
#include "source.h"

struct branch_labels {
	char messages[SCENARIO_TEXT_MAX + 1]; /* "": the step shows all messages */
	uint64_t origin, seen;                /* the last event before the branch; the last one read */
	uint16_t old_types;                   /* types are numbered in order of first use */
};

/* `messages` may be NULL. */
void branch_labels_init(struct branch_labels *, const char *messages, uint64_t origin);
/* Reads the new events. */
void branch_labels_update(struct branch_labels *, struct source *);

#endif
