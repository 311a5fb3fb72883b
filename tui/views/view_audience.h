/* view_audience.h - a shared run on the projector: its address, and what has become of each node's requests. */
#ifndef DLAB_VIEW_AUDIENCE_H
#define DLAB_VIEW_AUDIENCE_H

#include "model/sharing.h"

/* Draws the table of nodes at the bottom, if the run has an audience. Returns what it leaves. */
struct rect view_audience(const struct dash *, struct grid *, struct rect);
/* Takes the place of every view during a pause. */
void view_audience_paused(const struct dash *, struct grid *, struct rect);
/* The whole screen: the address as a QR code and as text. */
void view_share_address(const struct dash *, struct grid *);

#endif
