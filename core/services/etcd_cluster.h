/* etcd_cluster.h - three real etcd members on loopback, started from the `etcd` on PATH.
 *
 * They listen on free ports, keep their data in a folder of the run, and reach each other through the relay. The guard
 * ends them if dlab is killed. */
#ifndef DLAB_ETCD_CLUSTER_H
#define DLAB_ETCD_CLUSTER_H

#include "etcd_relay.h"
#include "guard.h"


struct etcd_cluster;

bool etcd_is_installed(void);
/* Starts the processes, which need about a second to elect a leader. The marker and the guard may be NULL. Returns NULL
 * on error, with a sentence that says how to install etcd if it is missing. */
struct etcd_cluster *etcd_cluster_open(const char *folder, const char *marker, struct guard *, struct err *);
int etcd_cluster_client_port(const struct etcd_cluster *, int member);
/* As etcd_relay_isolate. */
void etcd_cluster_isolate(struct etcd_cluster *, int member);
/* -1 if a member has exited, with the end of its log. */
int etcd_cluster_check(struct etcd_cluster *, struct err *);
/* Kills and reaps the members. The folder stays. NULL is harmless. */
void etcd_cluster_close(struct etcd_cluster *);

#endif
