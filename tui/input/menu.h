/* menu.h - the menus of a node and of a link. Each item is a :command, and is offered only if it would work now. */
#ifndef DLAB_MENU_H
#define DLAB_MENU_H

#include "model/dash.h"

void menu_open_node(struct dash *);
/* The link from the selected node to a lane; with LANE_NONE, to the next node. */
void menu_open_link(struct dash *, int peer);
/* The messages in flight: each can be delivered, dropped or duplicated. */
void menu_open_messages(struct dash *);
/* False if the key has only closed the menu, and keeps its usual meaning. */
bool menu_key(struct dash *, int key);
void menu_choose(struct dash *, int item);

#endif
