/* json_plain.h - a fast reader for the JSON that nodes usually write. jansson's own takes three times as long, because
 * it passes every byte through a callback and a buffer. */
#ifndef DLAB_JSON_PLAIN_H
#define DLAB_JSON_PLAIN_H

#include "json.h"

/* The same value as json_loadb gives, or NULL for any text that is not plain: invalid JSON, a fraction or exponent, an
 * integer of more than 18 digits, a \u escape, a byte beyond ASCII, a long or escaped key, or deep nesting. */
json_t *json_read_plain(struct slice);

#endif
