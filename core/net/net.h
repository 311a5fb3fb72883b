/* net.h - TCP and UDP without the kernel's timers, for programs in virtual time.
 *
 * What a program takes for a socket of the internet is one end of a pair of unix sockets, and we hold the other. So the
 * kernel does poll, epoll, dup, fork and close as ever, and does them at once. What is written there comes out here as
 * packets; whoever carries them decides when they arrive.
 *
 *   program --write--> our end --net_move, net_next--> packet --net_arrive--> our end --read--> program
 *
 * All hosts share the addresses of one machine's loopback, as processes on one machine do; no other one can be reached.
 * After net_separate_hosts, each has its own name, address, ports and loopback instead, as machines on one subnet do.
 * An IPv4 broadcast or multicast then becomes one packet for each host that it reaches.
 * Of TCP (RFC 9293) there is what a program can see: refusal, order, a window, half-close, reset, TIME_WAIT. There are
 * no acknowledgements of data: the carrier brings each packet of a connection once, in any order, or calls net_give_up.
 * And the backlog that listen() names is not heeded: more than 128 connections may wait. Keepalive and user timeouts
 * run on the carrier's clock (net_due).
 *
 * Functions that return an int give 0, or the errno that the program is to see. */
#ifndef DLAB_NET_H
#define DLAB_NET_H

#include <netinet/in.h>

#include "base/base.h"

enum {
	NET_BUFFER = 64 << 10,    /* SO_SNDBUF of both ends of a pair, which the kernel doubles */
	NET_DATAGRAM_MAX = 65507,
	NET_SOCKETS_MAX = 4096,   /* open ones of a host */
	NET_OPTIONS = 12, NET_NAME_SIZE = 64
};

struct net_address {
	struct in6_addr ip; /* of IPv4: ::ffff:a.b.c.d */
	uint16_t port;      /* 0: none yet */
};

#define PACKET_KINDS(X) \
	X(SYN, "syn") X(SYN_ACK, "syn_ack") X(DATA, "data") X(FIN, "fin") X(RST, "rst") X(UDP, "udp") \
	X(KEEPALIVE, "keepalive") X(KEEPALIVE_ACK, "keepalive_ack")

enum packet_kind {
#define X(name, text) PACKET_##name,
	PACKET_KINDS(X)
#undef X
};

const char *packet_kind_name(enum packet_kind); /* static */

struct packet {
	struct packet *next;
	enum packet_kind kind;
	int src, dst;              /* hosts */
	struct net_socket *from;   /* borrowed until net_free; NULL: nobody listens there */
	struct net_socket *to;     /* likewise; NULL of SYN and UDP, which go by the address */
	struct net_address source, target;
	uint64_t seq;              /* its place in this direction of its connection */
	bool once;                 /* it has no seq, and is not retransmitted */
	size_t n;
	char data[];
};

/* What setsockopt has said: it is told again by getsockopt. */
struct net_option {
	int level, name;
	int value[2];
};

enum net_state { NET_FRESH, NET_LISTENS, NET_CONNECTS, NET_CONNECTED };

/* It lives until net_free: its program may ask about it when our end is long closed. */
struct net_socket {
	int host;
	bool is_stream, is_v6;
	bool is_netlink;           /* it only lists interfaces; local.port is its netlink port ID */
	enum net_state state;
	struct net_address local, remote;
	int error;                 /* that it has not been told yet */
	uint64_t changes;          /* who waits for it looks again when this is another number */
	struct net_option option[NET_OPTIONS];

	/* --- for core/net alone --- */
	int fd;                    /* our end; -1: closed */
	uint64_t inode;            /* of the program's end */
	struct net_socket *next_open; /* see sockets_open */
	struct net_socket *peer, *listener;
	struct in6_addr bound_ip;  /* local.ip before a connection chose one */
	uint64_t sent, expected;   /* seq of the next packet to go, and to be taken */
	size_t under_way;          /* bytes of it that its peer's program cannot read yet */
	struct packet *inbox;      /* owned: what has come and found no room, or came too early; by seq */
	size_t taken;              /* bytes of the first of them */
	struct buf senders;        /* owned: a net_address for each datagram that is not read yet */
	struct buf groups;         /* owned: an in_addr_t for each multicast group that it has joined */
	bool fin_sent, fin_came, fin_told, hung_up;
	bool is_aborted;           /* its host has forgotten it: nothing is retransmitted, and what arrives is refused */
	int64_t waiting_since_ns;  /* for its oldest unacknowledged packet */
	int64_t heard_ns;          /* when its peer last sent or acknowledged something */
	int64_t probed_ns, closed_ns;
	int probes;                /* unanswered keepalive probes */
	int64_t lingers_ns;        /* of a listener: until when its old connections hold the port */
};

struct net;

/* Hosts are numbered from 0. NULL: errno says why. Owned: net_free, for which NULL is harmless. */
struct net *net_new(int hosts);
void net_free(struct net *);
/* Before the first socket: host i gets the IPv4 address `first` + i, in host byte order. */
void net_separate_hosts(struct net *, uint32_t first, int hosts);
void net_name_host(struct net *, int host, const char *name);
/* For programs that expect their peers on one machine: 127.0.0.1 also stands for a separate host's own address, and
 * leads to another host if only that one has the port. */
void net_share_loopback(struct net *);

/* --- what programs can find out about their host --- */

/* NULL unless it is a separate host. */
const char *net_host_name(const struct net *, int host);
/* As in /etc/hosts. */
void net_print_hosts(struct buf *, const struct net *);

enum { NET_INTERFACES = 2 };
struct net_interface {
	const char *name; /* static */
	int index, mtu, prefix_length;
	unsigned flags;   /* IFF_UP and so on */
	in_addr_t address, broadcast;
	unsigned char mac[6];
};

/* Indexes begin at 1. */
struct net_interface net_interface_of(const struct net *, int host, int index);

/* --- what programs call --- */

/* Takes our end of a new pair, which is SOCK_STREAM for TCP and SOCK_SEQPACKET for UDP, and does not block where it
 * is to listen. `inode`: of the other end. NULL, and the end is closed: the host has too many. */
struct net_socket *net_adopt(struct net *, int host, int fd, uint64_t inode, bool is_stream, bool is_v6);
/* A TCP socket, and in *fd its program's end, which the caller owns. NULL: errno says why. */
struct net_socket *net_pair(struct net *, int host, int *fd);
/* NULL: it is none of ours. */
struct net_socket *net_find(const struct net *, uint64_t inode);
int net_bind(struct net *, struct net_socket *, struct net_address);
/* From now on each connection comes to its program as a descriptor (pass.h). */
int net_listen(struct net *, struct net_socket *);
/* TCP: EINPROGRESS. What is written until it is made is thrown away: so one can fill the socket, that poll may wait. */
int net_connect(struct net *, struct net_socket *, struct net_address, int64_t now_ns);
/* UDP: connect() to AF_UNSPEC. Unlike on Linux, the socket also keeps a port that was drawn for it. */
void net_disconnect(struct net_socket *);
/* It was refused, or nobody answered. */
bool net_has_failed(const struct net_socket *);
/* `to`: NULL for whom it is connected with. */
int net_send_datagram(struct net *, struct net_socket *, const struct net_address *to, struct slice);
/* Takes a request on a netlink socket, and leaves the answer there. */
int net_ask_netlink(struct net *, struct net_socket *, struct slice request);
/* Of the datagram that was read just now. */
struct net_address net_sender(struct net_socket *, bool only_peeked);
/* NULL: it was never set; with `make`: there is no room for it. */
struct net_option *net_option(struct net_socket *, int level, int name, bool make);
int net_set_option(struct net *, struct net_socket *, const struct net_option *);
/* Takes an option that joins or leaves an IPv4 multicast group. -1 for any other option. */
int net_set_membership(struct net_socket *, int level, int name, struct slice value);
/* The value of an option that was never set. */
int net_option_default(int level, int name);
int net_take_error(struct net_socket *);
/* What a read that has met the end of its pair is to say; 0: end of file. */
int net_end_of_input(struct net_socket *);
/* Ends its connection with a reset, behind what the window lets out of that which was written. */
void net_reset(struct net *, struct net_socket *);
/* Its FIN has come to the other host. */
bool net_end_has_arrived(const struct net_socket *);

struct net_address net_loopback(uint16_t port);
/* From a sockaddr_in or sockaddr_in6 of n bytes. */
int net_address_read(const struct sockaddr_in6 *, size_t n, struct net_address *);
/* As one of the two; returns its size. */
socklen_t net_address_write(struct net_address, bool is_v6, struct sockaddr_in6 *);

/* --- what the carrier calls --- */

/* Makes packets of what programs have done since the last time, and gives them what they have made room for. */
void net_move(struct net *, int64_t now_ns);
/* The next one to be carried, or NULL. Owned by the caller: free. */
struct packet *net_next(struct net *);
void net_arrive(struct net *, const struct packet *, int64_t now_ns);
/* Whether a lost packet is to be sent again. ALWAYS: until its socket's user timeout changes the answer. */
enum net_retry { NET_RETRY_NEVER, NET_RETRY_LIMITED, NET_RETRY_ALWAYS };
enum net_retry net_retry_rule(const struct packet *);
/* It will never arrive: its connection times out. */
void net_give_up(struct net *, const struct packet *);
/* No timer expires before this time, at which the carrier calls net_expire. INT64_MAX if there is none. */
int64_t net_due(const struct net *);
void net_expire(struct net *, int64_t now_ns);
/* Whether one of its sockets has changed since this was asked last. */
bool net_take_stirred(struct net *, int host);
bool net_listens(const struct net *, struct net_address);
/* Visits the host's TCP listeners, and its UDP sockets that have a port but no peer. */
typedef void net_visit_listener(void *ctx, bool is_stream, struct net_address);
void net_each_listener(const struct net *, int host, net_visit_listener *, void *ctx);

/* --- faults --- */

/* Ends the host's side of each TCP connection with `peer`, and sends one RST, which may be lost. */
void net_abort_connections(struct net *, int host, int peer);
/* The host forgets all its sockets and sends nothing, so their peers stay half-open. Only the connections of the host
 * `notified` end. The carrier drops what arrives until the host is back. */
void net_crash_host(struct net *, int host, int notified);

#endif
