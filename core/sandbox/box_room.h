/* box_room.h - what is seen in a box: namespaces and mounts. Called in the box's keeper alone. */
#ifndef DLAB_BOX_ROOM_H
#define DLAB_BOX_ROOM_H

#include "box.h"

/* Takes this process, which has one thread, into new namespaces, where it has every right and sees what all lives have
 * in common; its next child is the first one of a PID namespace. 0; or -1, errno, and what failed (static). */
int room_make(const struct box *, const char **failed);
/* The folder of box.data, to be opened before room_show_processes covers it; -1: there is none. */
int room_open_data(void);
/* Those of the PID namespace that the caller is in are /proc from now on. 0, or -1 and errno. */
int room_show_processes(void);
/* `name` below the folder of room_open_data is at BOX_DATA from now on. The same. */
int room_show_data(int all, const char *name);

#endif
