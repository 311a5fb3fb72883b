/* demo_place.h - where a demo stands, for a second terminal with the speaker's notes: a small file in .dlab. */
#ifndef DLAB_DEMO_PLACE_H
#define DLAB_DEMO_PLACE_H

#include "base/locked_folder.h"
#include "model/dash.h"

/* A failure is none of the audience's business: the demo goes on. */
void demo_place_write(const struct narration *, const char *notes);
void demo_place_clear(void);
/* Appends what stands there; false when no demo runs. */
bool demo_place_read(struct buf *);
/* The folder for the files of live runs; owned. That is .dlab/runs, or `fallback` if it is not writable. The caller
 * closes `fallback`, which is opened on first use. */
char *demo_runs(struct locked_folder *fallback, struct err *);
/* Where the run of a demo is stored, in that folder; owned. */
char *demo_store(struct locked_folder *fallback, struct err *);

#endif
