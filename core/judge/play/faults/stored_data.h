/* stored_data.h - looks into a node's data folder, or silently corrupts known data there.
 *
 * Unlike the fault `corrupt`, overwriting needs no simulated disk, and hits a chosen piece of data. The lesson must
 * therefore say how that data is stored. Reading and overwriting need NEEDS_DATA_FOLDERS (phase.h). */
#ifndef DLAB_STORED_DATA_H
#define DLAB_STORED_DATA_H

#include "judge/lab/lab.h"
#include "trace/event_types.h"

/* Overwrites each occurrence of `old` in the node's files with `replacement`, which has the same length. Links are not
 * followed. The node must be down or, on sim, between two steps. Returns the number of occurrences, or -1 if the folder
 * cannot be read. */
int play_overwrite_stored(struct play *, int node, struct slice old, struct slice replacement);
/* A note about a change to the node's files. The text must live in the run's arena. */
void play_note_files(struct play *, enum note_type, int node, const char *text);
/* Call it after play_overwrite_stored, so that `dlab debug` can repeat the change. `what` begins the note. */
void play_note_overwrite(struct play *, int node, const char *what, struct slice old, struct slice replacement);
/* Notes that the node's last crash has left this file empty, between its truncation and the write. */
void play_note_truncation(struct play *, int node, const char *file);
/* Changes the files in a data folder as a note of type NOTE_OVERWRITTEN describes. False if it has changed none. */
bool stored_data_repeat_damage(const char *folder, struct slice note);
/* A diagnosis, if the node crashed in the middle of a save between these two places in the trace; otherwise NULL. */
const char *hint_for_interrupted_save(struct play *, int node, uint64_t after, uint64_t until);
/* The files of all nodes, by node and name, in the run's arena. Returns how many; 0 if they are too large. */
struct saved_file;
size_t play_saved_files(struct play *, const struct saved_file **);
/* Calls `read` with a copy of each of one node's files. It may fail the test. */
void play_read_files(struct play *, int node, void (*read)(struct play *, const char *name, struct slice text));
/* For a result of play_storage_bytes. If the measurement failed, this reports the limit as skipped. */
bool storage_is_measured(struct play *, int64_t bytes);
/* A hash of the contents of the node's files; 0 if there are none, or if the folder cannot be read. */
uint64_t play_stored_hash(struct play *, int node);
/* Like play_watch_writes (weather.h), but play_tear can then also crash a node between its first two saves of one file.
 * That works once the node has saved that file twice in an earlier step, so call this early, or repeat the situation.
 * False without exact steps. */
bool play_watch_saves(struct play *, lane_set);

#endif
