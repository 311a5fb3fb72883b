/* kv_shortcuts.h - phases and checks for shortcuts in a replicated key-value store (kv.h): requests that seem to change
 * nothing, entries that seem safe to apply twice, and errors that come after the client's timeout.
 *
 * Most phases use the keys from 9 to 15. `group` is the Raft group that serves them. */
#ifndef DLAB_KV_SHORTCUTS_H
#define DLAB_KV_SHORTCUTS_H

#include "kv.h"

/* Isolates the leader, changes the data at the others, and sends it requests that would change nothing in its outdated
 * map. Then heals the network. No client may have written the keys from 11 to 15 before. */
void kv_ask_deposed_leader(struct play *, lane_set group, int leader);

/* Isolates the leader, and sends writes without a session to both sides, so that they take the same log indexes. Then
 * heals the network. Uses keys that no client of kv.h has. */
void kv_replace_plain_writes(struct play *, lane_set group, int leader);

/* Retries a write and a cas that changed nothing the first time, after the value has changed. */
void kv_retry_unchanged(struct play *, lane_set group);

/* Sends two requests without a session that leave another value if they are applied twice. Returns the reply to the
 * second, or NULL if an outcome is unknown. */
const struct op *kv_send_unrepeatable(struct play *, lane_set group);
/* Checks that value, if `last` is not NULL, and overwrites it. No other client may use key 9 in between. */
void kv_need_applied_once(struct play *, lane_set group, const struct op *last);

/* An update has no effect if every attempt got error 11 or 14, even after the client had stopped waiting. */
void kv_need_definite_errors(struct play *);

#endif
