/* docker_pods.h - the containers of one cluster: a network, and for each node a pod of two containers (docker/pod.h).
 * For raw sockets there is one pod more, the last: that of the clients, with an agent's container only.
 *
 * pods_open makes all that can be made before a node is started, side by side; pods_close removes all of it. What the
 * learner's container may not: gain rights, write outside its folder and /tmp, use more memory, processes or files than
 * the limits say. The folder where nodes start, and those that the command's words name, are mounted read-only. */
#ifndef DLAB_DOCKER_PODS_H
#define DLAB_DOCKER_PODS_H

#include "fabric/fabric.h"
#include "docker_api.h"
#include "shaping.h"

/* --- docker_compat.c: the differences between Docker, rootless Docker and Podman that affect dlab --- */
struct engine_features {
	/* Container uid 0 is the user who runs the engine. Every other uid maps to a subordinate uid, which has no access
	 * to that user's private files (docs.docker.com/engine/security/rootless/uid-gid-mapping). */
	bool rootless;
	/* False if the engine ignores memory and process limits and cannot pause containers. */
	bool cgroups;
	/* Podman fills a tmpfs with the files that it covers unless told "notmpcopyup", which Docker rejects. */
	bool tmpfs_copies_up;
	bool has_rto_max;     /* its kernel, which may not be ours, has net.ipv4.tcp_rto_max_ms */
};

int docker_features(struct docker *d, struct engine_features *features, struct err *e);
/* Whether creating a network failed because its subnet is in use. */
bool docker_error_is_subnet_conflict(const struct err *e);
/* Whether kill, pause or unpause failed because the container has already exited. */
bool docker_error_is_not_running(const struct err *e);

/* --- docker_dial.c: how the harness stands in the clients' pod without being in it: the pod's agent makes TCP sockets
 * there and passes them on (pass.h). A socket belongs to the network in which it was made, whoever connects it.
 *
 * The harness listens on a unix socket in a folder of its own, which is mounted into the agent's container; the agent
 * connects, says the run's token, and gives a socket for each byte that it gets.
 * That needs an engine on this machine. */

struct dial {
	char *folder;   /* owned; to be mounted */
	int listener, agent; /* -1: closed */
};

/* Makes the folder below `parent` and listens. */
int dial_open(struct dial *, const char *parent, struct err *);
/* Once the agent has said that it is there. */
int dial_accept(struct dial *, uint64_t token, struct err *);
/* A TCP socket of the clients' pod: not blocking, not connected, owned by the caller. -1: errno says why. */
int dial_socket(struct dial *);
/* Closes all and removes the folder. All zero is harmless. */
void dial_done(struct dial *);

/* --- docker_pods.c --- */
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
	json_t *own_container;         /* owned; see own_container.c */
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

/* --- own_container.c: the container that dlab itself runs in, when it uses the engine that runs that container.
 *
 * The nodes' containers are then its siblings. The engine resolves the source of a bind mount on its own host, so
 * dlab's paths must be translated, and the process IDs that the engine reports are not those that dlab sees. */

enum { CONTAINER_ID_LENGTH = 64 };

/* Finds the container's ID in the text of /proc/self/mountinfo. */
bool own_container_id(const char *mountinfo, char id[CONTAINER_ID_LENGTH + 1]);
/* The engine's description of dlab's container; owned. NULL if dlab is not in a container of this engine. The
 * functions below accept that NULL. */
json_t *own_container_inspect(struct docker *);
/* The engine's path for an absolute path without symbolic links; owned. NULL and an error if it is in no mount. */
char *own_container_host_path(const json_t *container, const char *path, struct err *);
bool own_container_sees_host_pids(const json_t *container);

/* --- virtual_env.c: finds the packages of a Python virtual environment (PEP 405) --- */
/* The real path of site-packages if `program` is an environment's interpreter, or NULL. The caller frees it. */
char *virtual_env_packages(const char *program);

#endif
