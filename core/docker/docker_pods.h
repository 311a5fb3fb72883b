/* docker_pods.h - the containers of one cluster: a network, and for each node a pod of two containers (docker/pod.h).
 * For raw sockets there is one pod more, the last: that of the clients, with an agent's container only.
 *
 * pods_open makes all that can be made before a node is started, side by side; pods_close removes all of it. What the
 * learner's container may not: gain rights, write outside its folder and /tmp, use more memory, processes or files than
 * the limits say. The folder where nodes start, and those that the command's words name, are mounted read-only. */
#ifndef DLAB_DOCKER_PODS_H
#define DLAB_DOCKER_PODS_H

#include "docker_api.h"
#include "docker_compat.h"
#include "docker_dial.h"
#include "fabric.h"
#include "shaping.h"

enum {
	/* More than a node may have, so that it is seen to have too much (hoard.h). Its files are memory, too. */
	POD_DISK_MB = NODE_DISK_MB + 64, POD_TMP_MB = 64, POD_MEMORY_MB = NODE_MEMORY_MB + POD_DISK_MB + POD_TMP_MB,
	POD_THREADS = 512, POD_FILES = 16384,
	POD_PORT = 4711, PODS_MAX = NODES_MAX + 1
};

struct pod {
	char name[128];   /* of the learner's container */
	char agent[128];  /* its name */
	int control;      /* the agent's stdin and stdout; -1: closed */
};

struct pods {
	const struct cluster *cluster; /* borrowed */
	struct docker *docker;         /* owned */
	struct engine_features engine;
	json_t *own_container;         /* owned; see own_container.h */
	const char *image;             /* borrowed or static; the nodes' image */
	char run[64];                  /* the network's name, and the beginning of all others */
	int count;                     /* of pods: the nodes', and the clients' where there is one */
	int reused;                    /* pods taken over from an earlier cluster; those beyond `count` stay idle */
	json_t *recipe;                /* owned; what another cluster must match to reuse the pods; NULL: none may */
	json_t *probed;                /* owned; whether each tc script tried in these pods has worked */
	char address[PODS_MAX][16];
	struct pod_networks *networks; /* owned; by pod, for a Compose project; otherwise NULL */
	struct pod pod[PODS_MAX];
	struct dial dial;              /* the clients' pod */
	int port;                      /* at which a node serves raw sockets; 0: it does not */
	uint64_t token;
	bool made;                     /* there is something to remove */
};

/* Whether there is a pod for the clients. */
static inline bool pods_need_clients(const struct cluster *c)
{
	return !c->compose && (c->kind == CLUSTER_SOCKETS || c->forwards_ports);
}

int pods_open(struct pods *, const struct cluster *, struct err *);
void pods_close(struct pods *);
/* Between these calls, one cluster's pods may serve the next cluster of this process, if it has the same command,
 * image, folders and session. Nodes that use the network themselves always get new pods: TCP state outlives them. */
void pods_reuse_begin(void);
void pods_reuse_end(void);
/* Instead of pods_close, for pods that have a recipe and whose agents have all acknowledged a reset. */
void pods_keep(struct pods *);
/* For compose_pods.h: chooses `run`, and gives the sysctls of a pod whose node uses TCP. The caller owns those. */
void pods_name_run(struct pods *);
json_t *pods_tcp_settings(const struct pods *);
/* "n1", "the clients" */
const char *pod_owner(const struct pods *, int pod);
/* PID 1 of the learner's container, by this machine's numbers; 0: it is not known. */
pid_t pods_pid(const struct pods *, int node);
/* Whether the engine says that the node's container was ended for want of memory; waits until it has ended. */
bool pods_out_of_memory(struct pods *, int node);
/* "POST kill" and its like for the learner's container of every node in the set; waits. */
int pods_each(struct pods *, lane_set nodes, const char *verb, struct err *);
/* Asks for the engine's paused containers, without waiting. */
void pods_ask_paused(struct pods *, struct docker_call *);
/* Whether the answer lists the node's container. */
bool pods_is_listed(const struct pods *, struct docker_call *, int node);
/* What the engine's kernel can do, asked of a container of its own. */
int pods_probe(struct docker *, struct shaping *, struct err *);
/* What the engine is told of each container of ours: it has no rights, writes to its mounts only (taken over), and uses
 * no more memory and processes than that. */
json_t *pods_limits(int memory_mb, int threads, json_t *mounts);

#endif
