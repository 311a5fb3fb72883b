/* twin_side.h - the twin of the run on the screen (core/session/twin.h).
 *
 * The twin has a dashboard of its own, so that every view can draw it. That one takes no keys: before it is drawn, it
 * gets the first one's playhead, and its choice of view. */
#ifndef DLAB_TWIN_SIDE_H
#define DLAB_TWIN_SIDE_H

#include "dash.h"

struct twin_side {
	struct dash dash;
	json_t *parting; /* owned; as twin_key_parting has last found it; or NULL */
};

/* Opens the twin once the run has one, and looks how far it has come. True if there is more of it. */
bool twin_side_refresh(struct dash *);
void twin_side_close(struct dash *);
/* In a demo, only once a step or the presenter has revealed it. */
bool twin_is_shown(const struct dash *);
/* The twin's dashboard, at the same moment as this one. */
struct dash *twin_side_align(struct dash *);
/* Appends the name of the first side (0) or of the twin (1). */
void twin_print_name(struct buf *, const struct dash *, int side);
/* After twin_side_align: finds the latest request to which the two have replied differently so far. Each side gets a
 * text such as "read at n3: read_ok value=1", or an empty one. */
void twin_find_replies(struct buf *text[2], struct dash *);

/* The actions `sides` and `parting`. */
void twin_key_sides(struct dash *, const char *arg);
void twin_key_parting(struct dash *, const char *arg);

#endif
