/* curl_examples.h - a served cluster's requests as curl commands. `host` is such as "localhost:8400". */
#ifndef DLAB_CURL_EXAMPLES_H
#define DLAB_CURL_EXAMPLES_H

#include "served_requests.h"

bool example_has_server(const struct served_requests *, const json_t *example);
/* It works on a new cluster, and does not reconfigure it. */
bool example_suits_a_start(const struct served_requests *, const json_t *example);
/* The most useful of those, usually a write; or NULL. Borrowed. */
const json_t *example_to_begin_with(const struct served_requests *);

/* Two commands that work on a new cluster, in this order; usually a write and a read. The caller owns the list. */
json_t *curl_first_commands(const struct served_requests *, const char *host);
/* Appends every request that may be sent, with its description and a command. */
void curl_print_index(struct buf *, const struct served_requests *, const char *host, bool is_shared);

#endif
