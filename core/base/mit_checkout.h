/* mit_checkout.h - a checkout of MIT 6.824 or 6.5840, as a workspace without a dlab.json.
 *
 * Its one lab is raft, and core/sdk/mit/build.sh builds the node. */
#ifndef DLAB_MIT_CHECKOUT_H
#define DLAB_MIT_CHECKOUT_H

#include "json.h"

/* The root has the course's Go module in src/, or is that module itself. The path is absolute. */
bool mit_checkout_is_root(const char *folder);
/* What a dlab.json would say. Owned by the caller. */
json_t *mit_checkout_document(void);
/* Whether a workspace's document, which may be NULL, is that one. */
bool mit_checkout_is_document(const json_t *);
/* Makes git ignore dlab's folder in the checkout, and creates that folder if possible. */
void mit_checkout_hide(const char *state);

#endif
