/* parts.h - a class that is graded in several places, and put together again. */
#ifndef DLAB_PARTS_H
#define DLAB_PARTS_H

#include "class_grading.h"

/* Takes what was tested last in the folder `part`, with its replays. Its grades.db, or a copy, is in `database_folder`.
 * `more_sql` is as for gradebook_import. */
int parts_import(struct gradebook *, const char *folder, const char *part, const char *database_folder,
	const char *more_sql, struct err *);
/* Lets Slurm run the command (as for exec, without its program: this one) for each of n parts, waits for all, and
 * merges them. To each are added: --shard I/N --out FOLDER/part.I */
int parts_by_slurm(struct gradebook *, struct class *, const struct grading *, const char *const *command, int n,
	int cpus, struct err *);

#endif
