/* data_folder.h - the folder of `dlab run --data`, which keeps a cluster's saved state between runs.
 *
 * Each node has a subfolder, in which dlab never writes or deletes. dlab.sqlite names the cluster that the folder
 * belongs to, and holds the keys of the built-in services. Its exclusive lock ends with the process. */
#ifndef DLAB_DATA_FOLDER_H
#define DLAB_DATA_FOLDER_H

#include "service_state.h"

/* The strings are borrowed. */
struct data_owner {
	const char *lab; /* its id, or "" */
	int nodes, first;
	const char *program; /* the nodes' command and settings, which may change from run to run */
};

struct data_folder {
	char *path;           /* owned; absolute */
	int64_t earlier_runs; /* 0 if they have saved nothing */
	char *old_program;    /* owned; what saved the data, if that was another program; or NULL */
	struct sqlite3 *db;   /* owned */
};

/* Creates or locks the folder, and counts the run. Call data_folder_close after an error too. */
int data_folder_open(struct data_folder *, const char *path, const struct data_owner *, struct err *);
void data_folder_close(struct data_folder *);

/* Gives new services the keys of earlier runs. */
int data_folder_restore(struct data_folder *, struct services *, struct err *);
/* The write is durable when this returns. */
int data_folder_save(struct data_folder *, const struct service_write *, struct err *);

#endif
