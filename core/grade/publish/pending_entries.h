/* pending_entries.h - submissions that a run has seen, but that no counting run has graded: those of an interrupted
 * run that was neither continued nor undone, and those of a shard that has not been merged. */
#ifndef DLAB_PENDING_ENTRIES_H
#define DLAB_PENDING_ENTRIES_H

#include "grade/score/semester.h"

struct pending_entry {
	const char *id, *who, *lab;
	const json_t *people; /* identity.h */
	int shard, shards;    /* 0 for an interrupted run, which the next two describe */
	int64_t run;
	const char *command;
};

struct pending_entries {
	struct pending_entry *entry;
	size_t n, cap;
};

/* The term owns the result. Entries that belong together are adjacent. */
[[nodiscard]] int pending_entries_find(struct semester *, struct pending_entries *, struct err *);
/* For an element of grade_runs: the number of the run that continued it after an interruption, or 0. */
int64_t pending_entries_continued_by(const struct ledger *, const json_t *run);
/* They have the same lab, and the same run or shard. */
bool pending_entries_belong_together(const struct pending_entry *, const struct pending_entry *);

#endif
