/* compose_project.h - a user's Docker Compose project, as the nodes and ports of a cluster.
 *
 * Compose reads the files and builds the images. dlab sees only the result of `docker compose config`, in which every
 * default is filled in. Opening a project creates no container: compose_pods.h does that. */
#ifndef DLAB_COMPOSE_PROJECT_H
#define DLAB_COMPOSE_PROJECT_H

#include <sys/types.h>

#include "trace/lanes.h"
#include "docker_api.h"

/* --- compose_cli.c: runs Docker Compose, version 2 or later: the plugin `docker compose`, or else
 * `docker-compose` --- */

struct guard;

struct compose_cli {
	bool is_plugin;
	char *host; /* owned; the value of DOCKER_HOST, so that Compose uses the same engine as dlab */
};

struct compose_command {
	json_t *words;        /* taken over; the arguments, as an array of strings */
	struct slice input;   /* its stdin */
	bool shows_progress;  /* its output goes to our stderr, and is not kept */
	struct guard *guard;  /* borrowed; ends it if dlab is killed; or NULL */
};

/* A command that was started. All zero: none. */
struct compose_process {
	pid_t pid;    /* 0 once it has ended */
	bool leads_group;
	int out, err; /* files in memory */
};

[[nodiscard]] int compose_cli_find(struct compose_cli *, const char *engine_socket, struct err *);
void compose_cli_done(struct compose_cli *);

/* As the user types it. */
static inline const char *compose_cli_name(const struct compose_cli *cli)
{
	return cli->is_plugin ? "docker compose" : "docker-compose";
}

/* Runs a command to its end, and appends its stdout and stderr (either may be NULL). The error is Compose's own. */
[[nodiscard]] int compose_run(const struct compose_cli *, struct compose_command, struct buf *out, struct buf *warnings,
	struct err *);
[[nodiscard]]
int compose_spawn(struct compose_process *, const struct compose_cli *, struct compose_command, struct err *);
/* Does not wait. 1 while it runs, 0 once it has succeeded, or -1 and Compose's error. */
[[nodiscard]] int compose_poll(struct compose_process *, struct err *);
/* Ends it, if it still runs. */
void compose_stop(struct compose_process *);

/* --- compose_project.c --- */
enum { COMPOSE_CONTAINER_NAME_MAX = 120 };

/* One container. */
struct compose_node {
	char name[LANE_NAME_MAX + 1];
	const char *service; /* borrowed from the config, as the next */
	json_t *definition;
	int replica;         /* from 1 */
	bool is_name_taken;  /* another container has its container_name, so that is only its host name */
};

/* A published port. dlab listens on it, and forwards to a port that the engine chooses. */
struct compose_port {
	int node;
	const json_t *definition; /* borrowed from the config */
	const char *address;      /* likewise, or static; loopback unless the file gives one */
	int first, last;          /* the first free one of these is used; 0: any */
	int target;               /* in the container */
	bool is_tcp;
	bool is_direct;           /* dlab cannot listen there, so the engine does, and that traffic is not recorded */
	int engine_port;          /* on loopback, once the pods are up; 0: the node's networks are all internal */
};

struct compose_project {
	struct compose_cli cli;
	struct docker *docker; /* owned */
	json_t *options;  /* owned; Compose's arguments that select the files and profiles */
	char *folder;     /* owned; where .env is */
	int folder_lock;  /* owned, or -1; held from the check for clashes until the run's containers exist */
	json_t *config;   /* owned */
	const char *name; /* borrowed from the config */
	char separator;   /* between the project and the service in the name of a built image */
	char run[64];     /* the name under which Compose knows the run, once the pods are up */
	struct compose_node node[NODES_MAX];
	int nodes;
	struct buf node_names;     /* for lanes_name_nodes */
	struct compose_port *port; /* owned */
	int ports;
	bool has_started; /* set by the fabric, once Compose has started every service */
};

/* Reads and checks the project, and builds or pulls the images that are missing, with progress on stderr. Both arrays
 * hold strings, and may be empty. NULL and an error; otherwise the caller owns it. */
struct compose_project *compose_project_open(const json_t *files, const json_t *profiles, struct err *);
void compose_project_close(struct compose_project *); /* NULL is harmless */
/* The service's `image`, or the name that Compose gives to its build. The caller frees it. */
char *compose_image_of(const struct compose_project *, const struct compose_node *);
/* A string of the config as the engine must get it: the config has $$ for each $. The caller frees it. */
char *compose_unescape(const char *);
/* Whether the file chooses this network's name. Otherwise the run uses a name of its own. */
bool compose_network_is_named(const struct compose_project *, const char *key, const json_t *network);

static inline bool compose_is_external(const json_t *network_or_volume)
{
	const json_t *external = json_get(network_or_volume, "external");
	return external && !json_is_false(external);
}

/* --- compose_clashes.c: fits a Compose project in beside the containers and networks that already exist, or refuses
 * it.
 *
 * A run is a Compose project of its own. Under the user's project name, Compose would take the user's stopped
 * containers and ours for replicas and remove the surplus, and `docker compose run` would recreate ours, which differ
 * from the file. So only the volumes, and the names and subnets in the file, are shared with `docker compose up`. */

/* Changes nothing in the engine. In the project, it marks the container names that are taken, and makes the networks
 * that exist external. The error says what the user can do, which is never to remove something. */
[[nodiscard]] int compose_resolve_clashes(struct compose_project *, struct err *);

/* --- compose_data.c: finds other containers that write to a service's data, which two servers would corrupt.
 *
 * A service's data are the named volumes, folders and files that it mounts for writing.
 * A "container" is an element of the engine's /containers/json. */

#define COMPOSE_LABEL_PROJECT "com.docker.compose.project"

/* Borrowed from the container. */
const char *container_name(const json_t *container);
/* Also while it is paused or restarting. */
bool container_is_running(const json_t *container);
/* Whether Compose created it for a service, and not for one `docker compose run`. */
bool container_is_service(const json_t *container);

/* The volume or path, if the container is another copy of the node's service and writes to its data; otherwise NULL.
 * A container with a different command, such as a backup, is not a copy. `own` is the node's container. Before that
 * exists it is NULL, and any container that mounts the data at the same path counts. Borrowed from `other`. */
const char *compose_contested_data(const struct compose_project *, int node, const json_t *own, const json_t *other);

#endif
