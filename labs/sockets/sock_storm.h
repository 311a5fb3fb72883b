/* sock_storm.h - hundreds of clients of every habit, for labs on raw sockets whose answer to a line is that line.
 *
 * They come and go all the time, some dozen at once: one sends a word at a time, another many lines in one packet, one
 * does not read for a while, one ends its side and waits for the rest, one vanishes in mid-line. By the seed, so the
 * same ones come again; who is served first is up to the node and the kernel. */
#ifndef DLAB_SOCK_STORM_H
#define DLAB_SOCK_STORM_H

#include "lab.h"

void play_sock_storm(struct play *);

#endif
