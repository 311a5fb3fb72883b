/* share_token.h - the random token at the start of a shared run's paths, which every request needs.
 *
 * A class scans once for a whole lecture, so the next run on the same port takes over the token, from a file in the
 * user's state folder. It gets a new one after a break of SHARE_BREAK_MINUTES, or once the token is
 * SHARE_AGE_HOURS old.
 *
 * Like the port (listener.h), the token must also outlast an undo. The runs of a dashboard therefore share a page of
 * memory. */
#ifndef DLAB_SHARE_TOKEN_H
#define DLAB_SHARE_TOKEN_H

#include "base.h"

enum { SHARE_BREAK_MINUTES = 30, SHARE_AGE_HOURS = 4 };

/* In the dashboard, before it starts a served run: its runs will have the token that the first of them chooses. */
int share_token_share_with_children(struct err *);
/* In a run that listens on `port`. With port 0, the token is neither taken over nor handed on. */
int share_token_begin(int port, bool wants_new, struct err *);
/* From now on, the old token is refused. */
int share_token_replace(struct err *);
/* Call it often while the run lasts, so that the break begins at its end. */
void share_token_keep_alive(void);
/* Borrowed; empty before share_token_begin. */
const char *share_token(void);
/* What follows "/TOKEN" in the path, or NULL if it does not begin with that. */
const char *share_strip_token(const char *path);

#endif
