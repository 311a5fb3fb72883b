/* data_folder.h - the folder of `dlab run --data`, which keeps a cluster's saved state between runs.
 *
 * Each node has a subfolder, in which dlab never writes or deletes. dlab.sqlite names the cluster that the folder
 * belongs to, and holds the keys of the built-in services. Its exclusive lock ends with the process. */
#ifndef DLAB_DATA_FOLDER_H
#define DLAB_DATA_FOLDER_H

#include "services.h"

/* --- the state that the services (services.h) take from outside a run, and keep for the next one --- */
struct text_input;

/* The key and the value are JSON, and borrowed. lin-tso has one key, whose value is its next timestamp. */
struct service_write {
	int service;
	struct slice key, value;
};

/* The function is called for each change, before its reply is made. */
void services_on_write(struct services *, void (*)(void *ctx, const struct service_write *), void *ctx);
/* Before the first request. No read, however stale, finds an older value. */
void services_restore(struct services *, const struct service_write *);
/* The pages come from this text, which is borrowed, instead of from the seed. */
void services_use_input(struct services *, const struct text_input *);

/* --- data_folder.c --- */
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
[[nodiscard]] int data_folder_open(struct data_folder *, const char *path, const struct data_owner *, struct err *);
void data_folder_close(struct data_folder *);

/* Gives new services the keys of earlier runs. */
[[nodiscard]] int data_folder_restore(struct data_folder *, struct services *, struct err *);
/* The write is durable when this returns. */
[[nodiscard]] int data_folder_save(struct data_folder *, const struct service_write *, struct err *);

#endif
