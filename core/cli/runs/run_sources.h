/* run_sources.h - the options --data and --input of `dlab run`. */
#ifndef DLAB_RUN_SOURCES_H
#define DLAB_RUN_SOURCES_H

#include "cmd.h"
#include "data_folder.h"
#include "run.h"
#include "store.h"
#include "text_input.h"

struct run_sources {
	const char *data_path; /* borrowed; or NULL */
	bool has_input;
	struct data_folder data;
	struct text_input input;
	struct arena words;    /* those that run_sources_init has put into argv */
};

/* Rewrites `--input A B` as `--input A --input=B`, for cmd_parse. */
void run_sources_init(struct run_sources *, int argc, char **argv);
void run_sources_done(struct run_sources *);

/* The following return 0, or an exit status after printing the reason. */

int run_sources_add_input(struct run_sources *, const char *path);
/* Completes the spec of a new cluster. The lab may be NULL. */
int run_sources_open(struct run_sources *, const struct lab *, struct run_spec *);
/* Completes the spec of a fork of that run. */
int run_sources_open_fork(struct run_sources *, struct store_run *, struct run_spec *);

#endif
