/* share_link.h - the address of a shared run, and the lecturer's pause.
 *
 * The pause must outlast an undo. A dashboard therefore keeps it in the environment, from which its runs inherit it. */
#ifndef DLAB_SHARE_LINK_H
#define DLAB_SHARE_LINK_H

#include "share_token.h"

bool share_is_paused(void);
void share_set_paused(bool);

bool share_is_valid_url(const char *public_url);
/* With the token. Without `public_url`, it has this machine's address, or else localhost. The caller frees it. */
char *share_url(const char *public_url, int port);

#endif
