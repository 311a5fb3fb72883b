/* net_in.h - what the files of net share. Nobody else includes it.
 *
 *   net.c        sockets: made, found, closed
 *   net_ports.c  addresses, and who has them
 *   net_flow.c   packets: what leads to one, and what it leads to
 *   net_broadcast.c  datagrams for several hosts
 *   net_timers.c keepalive and user timeouts
 *   net_faults.c forced resets and crashed hosts
 *   net_interfaces.c  the list of a host's interfaces */
#ifndef DLAB_NET_IN_H
#define DLAB_NET_IN_H

#include <sys/epoll.h>

#include "base/hash_table.h"
#include "net.h"

enum { NET_HOST_BITS = 0xff /* of an address on the subnet */ };

struct net_host {
	int open;     /* sockets */
	bool stirred;
	char name[NET_NAME_SIZE];
};

struct net {
	int watch;                              /* epoll, of our ends */
	int64_t now_ns, due_ns;
	struct net_host *host;                  /* owned, as all in here */
	struct epoll_event *event;              /* room for one of each socket */
	int events;
	struct arena arena;
	struct net_socket **socket;             /* all that there ever were */
	size_t sockets, socket_cap;
	struct hash_table by_inode;             /* to the newest socket that had it */
	struct net_socket *open;                /* see sockets_open */
	struct net_socket **bound;              /* those that have an address, or had one that nobody has taken since */
	size_t bounds, bound_cap;
	unsigned ports_drawn;
	uint32_t first_ip, separate_hosts;      /* net_separate_hosts; or 0 */
	bool shares_loopback;
	struct packet *outbox, **outbox_end;
};

void socket_stir(struct net *, struct net_socket *);
/* Our end; what has come and was not given to its program is lost. */
void socket_close(struct net *, struct net_socket *);
/* Closes it without sending anything. Its program gets the error. */
void socket_abort(struct net *, struct net_socket *, int error);
/* The first of the open sockets, newest first and linked by next_open. Closing one does not disturb a walk. */
struct net_socket *sockets_open(struct net *);
/* A packet for its peer that is not retransmitted. */
void socket_send_once(struct net *, struct net_socket *, enum packet_kind);
bool socket_awaits_ack(const struct net_socket *);
bool option_is_on(struct net_socket *, int level, int name);

/* Call when the socket's timer may have become due earlier. */
void timer_update(struct net *, struct net_socket *);
void timer_note_heard(struct net *, struct net_socket *);
void timer_note_acked(struct net *, struct net_socket *);

/* Whether it is a broadcast or multicast address that separate hosts can use. */
bool broadcast_is_address(const struct net *, struct in6_addr);
/* Whether what the socket sends to such an address goes to that host. */
bool broadcast_reaches_host(const struct net *, struct net_socket *, struct net_address to, int host);
/* Whether a socket on such a host takes it. */
bool broadcast_reaches_socket(const struct net *, struct net_socket *, struct net_address to);
/* 0, or the errno for a socket that may not send there. */
int broadcast_check(const struct net *, struct net_socket *, struct net_address to);

/* Whether the socket's own address includes this one. */
bool port_covers(const struct net *, struct net_socket *, struct net_address);
/* Gives it an address if it has none. `to`, where it is to send, becomes what the other side will see. */
int port_route(struct net *, struct net_socket *, struct net_address *to);
/* Its address as `to` sees it. */
struct net_address port_source(const struct net *, const struct net_socket *, struct net_address to);
/* The host that gets what this socket sends to an address. */
int port_host(const struct net *, const struct net_socket *, struct net_address to);
/* Who takes connections, or datagrams, at an address; or else who did so last. NULL: nobody ever has. */
struct net_socket *port_owner(const struct net *, int host, bool is_stream, struct net_address);

#endif
