/* node_settings.h - the nodes' config (DLAB_CONFIG) as `dlab run --set` and a scenario's `set:` write it:
 *
 *     pre_vote=on r=1 mode=chain */
#ifndef DLAB_NODE_SETTINGS_H
#define DLAB_NODE_SETTINGS_H

#include "base/json.h"

/* Adds the pairs to a JSON object. A value is on, off, JSON, or a word. */
[[nodiscard]] int node_settings_parse(json_t *config, struct slice text, struct err *);
/* Appends the members of a JSON object in that form, and nothing for anything else. */
void node_settings_print(struct buf *, struct slice config);
/* The config in the STORE_OPTIONS of a live run; empty if there is none. */
struct slice node_settings_of_run(struct slice options);

#endif
