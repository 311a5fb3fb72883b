/* etcd_cluster.h - three real etcd members on loopback, started from the `etcd` on PATH.
 *
 * They listen on free ports, keep their data in a folder of the run, and reach each other through the relay. The guard
 * ends them if dlab is killed. */
#ifndef DLAB_ETCD_CLUSTER_H
#define DLAB_ETCD_CLUSTER_H

#include "process/guard.h"
#include "etcd_json.h"

/* --- etcd_relay.c: a TCP relay on loopback that carries the traffic between etcd members, and can partition them.
 *
 * Each member advertises a port of the relay as its peer URL. A Raft connection names its sender in the X-PeerURLs
 * header. A follower's forwarded lease renewal does not, so it gets through for as long as an isolated follower still
 * knows a leader: two election timeouts at most. The relay runs in a thread of its own. */

enum { ETCD_MEMBERS = 3, ETCD_NO_MEMBER = -1 };

struct etcd_relay;

/* A TCP socket that is bound to a free loopback port, or -1. Until it is closed, the port is not free for others, but a
 * server that sets SO_REUSEADDR can listen on it. */
[[nodiscard]] int reserve_loopback_port(int *port, struct err *);

/* Forwards to the members' ports, and fills in the ports that they must advertise. NULL on error. */
struct etcd_relay *etcd_relay_open(const int member_port[ETCD_MEMBERS], int relay_port[ETCD_MEMBERS], struct err *);
/* Closes and refuses the connections from and to this member. ETCD_NO_MEMBER heals the partition. */
void etcd_relay_isolate(struct etcd_relay *, int member);
/* NULL is harmless. */
void etcd_relay_close(struct etcd_relay *);

/* --- etcd_cluster.c --- */
struct etcd_cluster;

bool etcd_is_installed(void);
/* Starts the processes, which need about a second to elect a leader. The marker and the guard may be NULL. Returns NULL
 * on error, with a sentence that says how to install etcd if it is missing. */
struct etcd_cluster *etcd_cluster_open(const char *folder, const char *marker, struct guard *, struct err *);
int etcd_cluster_client_port(const struct etcd_cluster *, int member);
/* As etcd_relay_isolate. */
void etcd_cluster_isolate(struct etcd_cluster *, int member);
/* -1 if a member has exited, with the end of its log. */
[[nodiscard]] int etcd_cluster_check(struct etcd_cluster *, struct err *);
/* Kills and reaps the members. The folder stays. NULL is harmless. */
void etcd_cluster_close(struct etcd_cluster *);

/* --- etcd_gateway.c: concurrent requests to the HTTP gateway of etcd members on loopback. Nothing here blocks.
 *
 * A response is what etcd_model.h would return. A watch is a long poll: its stream is closed after the first message
 * that has events or cancels it. At the timeout, its response is the "created" message. */

struct etcd_gateway;

/* NULL on error. */
struct etcd_gateway *etcd_gateway_open(struct err *);
/* POST /v3/PATH. A timeout or a network error becomes a response with GRPC_UNAVAILABLE. */
void etcd_gateway_send(struct etcd_gateway *, int port, const char *path, const json_t *request, int64_t timeout_ms,
	void *tag);
/* The next response, owned by the caller, and its request's tag; or NULL. Requests advance only during this call. */
json_t *etcd_gateway_next(struct etcd_gateway *, void **tag);
/* Abandons the open requests. NULL is harmless. */
void etcd_gateway_close(struct etcd_gateway *);

#endif
