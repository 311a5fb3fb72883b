/* etcd_relay.h - a TCP relay on loopback that carries the traffic between etcd members, and can partition them.
 *
 * Each member advertises a port of the relay as its peer URL. A Raft connection names its sender in the X-PeerURLs
 * header. A follower's forwarded lease renewal does not, so it gets through for as long as an isolated follower still
 * knows a leader: two election timeouts at most. The relay runs in a thread of its own. */
#ifndef DLAB_ETCD_RELAY_H
#define DLAB_ETCD_RELAY_H

#include "base.h"

enum { ETCD_MEMBERS = 3, ETCD_NO_MEMBER = -1 };

struct etcd_relay;

/* A TCP socket that is bound to a free loopback port, or -1. Until it is closed, the port is not free for others, but a
 * server that sets SO_REUSEADDR can listen on it. */
int reserve_loopback_port(int *port, struct err *);

/* Forwards to the members' ports, and fills in the ports that they must advertise. NULL on error. */
struct etcd_relay *etcd_relay_open(const int member_port[ETCD_MEMBERS], int relay_port[ETCD_MEMBERS], struct err *);
/* Closes and refuses the connections from and to this member. ETCD_NO_MEMBER heals the partition. */
void etcd_relay_isolate(struct etcd_relay *, int member);
/* NULL is harmless. */
void etcd_relay_close(struct etcd_relay *);

#endif
