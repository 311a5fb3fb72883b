/* zab_epochs.h - the steps of the scripts that wait for an election or an epoch, or disturb one. */
#ifndef DLAB_ZAB_EPOCHS_H
#define DLAB_ZAB_EPOCHS_H

#include "scene.h"

enum {
	SETTLE_MS = 5000, /* to elect a leader, to establish an epoch, or to bring a node up to date */
	POLL_MS = 100
};

/* They continue with kv_store_words. */
extern const struct scene_word zab_epoch_words[];

/* Waits until the connected nodes name one of themselves, and the isolated ones are looking. Returns that leader. */
lane_set zab_elected(struct play *);
/* Waits until a connected node has established an epoch. */
lane_set zab_await_leader(struct play *);
/* The leader of the latest established epoch, or -1 if it has crashed. */
int zab_current_leader(struct play *);
/* How far the latest epoch has come, for a verdict. */
const char *zab_say_progress(struct play *);

#endif
