/* share_link.h - the address of a shared run. Its path begins with a random token, which every request needs.
 *
 * Like the port (listener.h), the token and the lecturer's pause must outlast an undo. A dashboard therefore keeps them
 * in the environment, from which its runs inherit them. */
#ifndef DLAB_SHARE_LINK_H
#define DLAB_SHARE_LINK_H

#include "base.h"

/* Chooses a new token, and ends any pause. */
int share_begin(struct err *);
/* Borrowed until the next share_begin. */
const char *share_token(void);
/* What follows "/TOKEN" in the path, or NULL if it does not begin with that. */
const char *share_strip_token(const char *path);
bool share_is_paused(void);
void share_set_paused(bool);

bool share_is_valid_url(const char *public_url);
/* With the token. Without `public_url`, it has this machine's address, or else localhost. The caller frees it. */
char *share_url(const char *public_url, int port);

#endif
