/* maelstrom_settings.h - the options of `maelstrom test` that shape the run, as they were typed.
 *
 * Settings are a JSON object from an option's long name to its value, a string: {"workload":"echo","rate":"10"}.
 * The command line produces them and the run file stores them, so both are checked by the same code. */
#ifndef DLAB_MAELSTROM_SETTINGS_H
#define DLAB_MAELSTROM_SETTINGS_H

#include "maelstrom.h"

/* Fills in the options, with Maelstrom's defaults. They borrow from the settings. 0, or -1 and an error. */
int maelstrom_settings_read(const json_t *settings, struct maelstrom_options *, struct err *);
/* "dlab maelstrom test -w echo --bin NODE --rate 10", for settings that could be read. */
void maelstrom_settings_print(struct buf *, const json_t *settings, const char *bin);

#endif
