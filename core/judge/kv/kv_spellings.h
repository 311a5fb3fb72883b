/* kv_spellings.h - the keys of a live store that correct nodes may treat in different ways.
 *
 * Any JSON value can be stored and read back. But nodes differ in whether 1 equals 1.0, true or "1". That matters only
 * where a node compares two such lookalikes: as keys, or as the `from` of a cas and a value of the same key. The check
 * then leaves out that key, and says so. */
#ifndef DLAB_KV_SPELLINGS_H
#define DLAB_KV_SPELLINGS_H

#include "kv.h"

/* A string, or an integer that a double holds: every node recognizes an equal one. The value is as written. */
bool kv_is_plain(struct slice value);
/* For each typed request, once its key, value and from have been read. */
void kv_spellings_add(struct play *, const struct kv_op *, struct slice request);
bool kv_key_is_skipped(const struct kv *, int64_t key);

#endif
