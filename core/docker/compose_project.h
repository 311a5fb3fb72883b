/* compose_project.h - a user's Docker Compose project, as the nodes and ports of a cluster.
 *
 * Compose reads the files and builds the images. dlab sees only the result of `docker compose config`, in which every
 * default is filled in. Opening a project creates no container: compose_pods.h does that. */
#ifndef DLAB_COMPOSE_PROJECT_H
#define DLAB_COMPOSE_PROJECT_H

#include "compose_cli.h"
#include "lanes.h"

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
	json_t *options;  /* owned; Compose's arguments that select the files and profiles */
	char *folder;     /* owned; where .env is */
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

#endif
