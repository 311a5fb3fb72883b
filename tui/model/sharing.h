/* sharing.h - the lecturer's side of `dlab run --share`: the screen with the address, and the pause. */
#ifndef DLAB_SHARING_H
#define DLAB_SHARING_H

#include "dash.h"

/* The member "audience" of STORE_SERVING, or NULL. Borrowed until the source is refreshed. */
const json_t *sharing_audience(const struct dash *);
bool sharing_is_on(const struct dash *);
/* No view may then be drawn, since any of them could show a visitor's text. */
bool sharing_is_paused(const struct dash *);
/* The address fills the screen from the start of the run until a key is pressed. */
bool sharing_shows_address(const struct dash *);
void sharing_hide_address(void);
/* The line is one that the actions below send to the run. */
bool sharing_is_command(const char *line);

/* Actions. */
void sharing_key_address(struct dash *, const char *arg);
void sharing_key_new_address(struct dash *, const char *arg);
void sharing_key_visitors(struct dash *, const char *arg);

/* --- serving_text.c: what the dashboard says about a served run: its address, first commands and waiting
 * clients --- */

/* Appends up to three lines. The last one matters least, because a message may cover it. */
void serving_print(struct buf *, const struct dash *);

#endif
