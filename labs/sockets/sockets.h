/* sockets.h - what the files of the sockets lab share. */
#ifndef DLAB_SOCKETS_H
#define DLAB_SOCKETS_H

#include "demand.h"

/* The numbers of the rules in the lesson `sockets`. */
enum {
	RULE_LISTENING = 1, RULE_ECHO = 2, RULE_FRAMING = 3, RULE_BINARY_SAFETY = 4, RULE_END_OF_FILE = 5,
	RULE_CONCURRENCY = 6, RULE_ISOLATION = 7, RULE_SLOW_READERS = 8, RULE_HALF_CLOSE = 9, RULE_RESETS = 10,
	RULE_NO_LEAKS = 11, RULE_IDLE_CLIENTS = 12, RULE_RESTART = 13, RULE_SHUTDOWN = 14,
};

/* --- sock_leaks.c: compares the server's number of open files with an earlier one --- */
enum { LEAK_SLACK = 20 }; /* files that a server may open for itself meanwhile */
#define FILES_UNKNOWN "dlab cannot count the server's open files here"

/* Waits until the server has closed the connections that `what` names, and returns its number of open files. `before`
 * is from play_open_files; if the fabric does not know the number, this checks nothing. */
int need_files_closed(struct play *, int before, const char *what, const char *hint);

/* --- sock_storm.c: hundreds of clients of every habit, for labs on raw sockets whose answer to a line is that line.
 *
 * They come and go all the time, some dozen at once: one sends a word at a time, another many lines in one packet, one
 * does not read for a while, one ends its side and waits for the rest, one vanishes in mid-line. By the seed, so the
 * same ones come again; who is served first is up to the node and the kernel. */

void play_sock_storm(struct play *);

#endif
