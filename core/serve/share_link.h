/* share_link.h - the address of a shared run, and the lecturer's pause.
 *
 * The pause must outlast an undo. A dashboard therefore keeps it in the environment, from which its runs inherit it. */
#ifndef DLAB_SHARE_LINK_H
#define DLAB_SHARE_LINK_H

#include "base/json.h"

/* --- share_token.c: the random token at the start of a shared run's paths, which every request needs.
 *
 * A class scans once for a whole lecture, so the next run on the same port takes over the token, from a file in the
 * user's state folder. It gets a new one after a break of SHARE_BREAK_MINUTES, or once the token is
 * SHARE_AGE_HOURS old.
 *
 * Like the port (listener.c), the token must also outlast an undo. The runs of a dashboard therefore share a page of
 * memory. */

enum { SHARE_BREAK_MINUTES = 30, SHARE_AGE_HOURS = 4 };

/* In the dashboard, before it starts a served run: its runs will have the token that the first of them chooses. */
[[nodiscard]] int share_token_share_with_children(struct err *);
/* In a run that listens on `port`. With port 0, the token is neither taken over nor handed on. */
[[nodiscard]] int share_token_begin(int port, bool wants_new, struct err *);
/* From now on, the old token is refused. */
[[nodiscard]] int share_token_replace(struct err *);
/* Call it often while the run lasts, so that the break begins at its end. */
void share_token_keep_alive(void);
/* Borrowed; empty before share_token_begin. */
const char *share_token(void);
/* What follows "/TOKEN" in the path, or NULL if it does not begin with that. */
const char *share_strip_token(const char *path);

/* --- share_link.c --- */
bool share_is_paused(void);
void share_set_paused(bool);

bool share_is_valid_url(const char *public_url);
/* With the token. Without `public_url` and `host`, it has this machine's address, or localhost. The caller frees it. */
char *share_url(const char *public_url, const char *host, int port);

/* --- qr_code.c: a QR code for a terminal, from libqrencode, which is loaded on first use --- */
enum { QR_MARGIN = 4 }; /* the standard's quiet zone, in modules */

bool qr_code_is_available(void);
/* A list of rows, with '#' for each dark module. The caller owns it. NULL without the library. */
json_t *qr_code_of(const char *text);
/* False outside of the code. */
bool qr_code_is_dark(const json_t *code, int x, int y);
/* Appends lines of black half blocks on white, whatever the terminal's colours are. */
void qr_code_print(struct buf *, const json_t *code);

#endif
