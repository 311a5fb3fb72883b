/* failure_story.h - what the Score view lists for a failed run: its story, then the other fields of its verdict. */
#ifndef DLAB_FAILURE_STORY_H
#define DLAB_FAILURE_STORY_H

#include "json.h"
#include "source.h"

/* [{label, text}]; an event also has `seq` and `evidence`. Owned by the caller; NULL if the run has no story. */
json_t *failure_story_items(struct source *);
/* The number of items that can be selected. A run without a story has its evidence. */
int failure_story_count(struct source *);
/* The event of an item; 0 if it is none. */
uint64_t failure_story_event(struct source *, int item);
/* The item of the wrong claim, or else of the last evidence, or else the first. */
int failure_story_start(struct source *);

#endif
