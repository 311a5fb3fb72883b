/* listener.h - the port of a served run.
 *
 * With --watch, the run is a child of the dashboard, and each undo or fork replaces that child. The dashboard therefore
 * keeps the socket, and its runs take turns with it, so the port never changes or refuses a connection. */
#ifndef DLAB_LISTENER_H
#define DLAB_LISTENER_H

#include "serve_options.h"

/* In the dashboard, before it starts a served run: creates the socket that its runs will bind. */
void listener_share_with_children(void);
/* Frees the port. It does nothing if there is no such socket. */
void listener_stop_sharing(void);
/* This process is a run of a dashboard. */
bool listener_is_inherited(void);
/* A listening socket that does not block, which the caller owns; or -1 and an error. */
int listener_open(const struct serve_options *, struct err *);
/* The same for an additional port, which is never shared with the dashboard or with other machines. */
int listener_open_loopback(int port, struct err *);
/* The same port on ::1, which some clients take for localhost. It belongs to this run. -1 if the machine has no such
 * address, or if the port is in use, which it prints. */
int listener_open_ipv6(int port);
/* The same for an IPv4 address that the user has chosen. -1: errno says why. */
int listener_open_at(const char *address, int port);
int listener_port(int listener);
/* Where a browser outside the course container or the codespace finds this port. NULL if the port is not forwarded, or
 * dlab runs elsewhere. The caller frees it. */
char *listener_forwarded_url(int port);

#endif
