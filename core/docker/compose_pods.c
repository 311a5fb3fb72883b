#include "compose_pods.h"

#include <arpa/inet.h>
#include <errno.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/file.h>
#include <sys/socket.h>

#include "process/guard.h"
#include "docker_sweep.h"

enum { LATE_CREATION_MS = 1000, LATE_SWEEPS = 3, STOP_POLL_MS = 20 };

static void name_containers(struct pods *p)
{
	for (int i = 0; i < p->count; i++) {
		const struct compose_node *node = &p->cluster->compose->node[i];
		const char *own = json_text(node->definition, "container_name");
		struct pod pod = { .control = -1 };
		if (*own && !node->is_name_taken)
			snprintf(pod.name, sizeof pod.name, "%s", own);
		else /* with a hyphen, a replica would get the name of its agent */
			snprintf(pod.name, sizeof pod.name, "%.40s_%s", p->run, node->name);
		/* A reverse DNS lookup returns this name, and programs read the replica's number from its end. */
		snprintf(pod.agent, sizeof pod.agent, "%.40s-%.64s-%d", p->run, node->service, node->replica);
		p->pod[i] = pod;
	}
}

/* --- creating --- */

/* A new object, which is empty if `strings` is NULL. */
static json_t *unescaped(json_t *strings)
{
	const char *key;
	json_t *plain = json_object(), *value;
	json_object_foreach(strings, key, value) {
		char *text = compose_unescape(json_text(strings, key));
		json_object_set_new(plain, key, json_string(text));
		free(text);
	}
	return plain;
}

/* With the labels that `docker compose up` would give it, so that it is the user's own from now on. */
static int create_volume(struct pods *p, const char *key, const json_t *volume, struct err *e)
{
	const char *name = json_get_string(volume, "name", key);
	if (compose_is_external(volume) || docker_do(p->docker, "GET", NULL, NULL, e, "/volumes/%s", name) == 0)
		return 0;
	json_t *labels = unescaped(json_get(volume, "labels"));
	json_object_set_new(labels, COMPOSE_LABEL_PROJECT, json_string(p->cluster->compose->name));
	json_object_set_new(labels, "com.docker.compose.volume", json_string(key));
	json_t *body = json_pack("{s:s, s:s, s:o, s:o}", "Name", name, "Driver", json_get_string(volume, "driver", "local"),
		"DriverOpts", unescaped(json_get(volume, "driver_opts")), "Labels", labels);
	if (docker_do(p->docker, "POST", body, NULL, e, "/volumes/create") != 0)
		return err_wrap(e, "cannot create the volume %s", name);
	return 0;
}

static int create_volumes(struct pods *p, struct err *e)
{
	const char *key;
	json_t *volume;
	json_object_foreach(json_get(p->cluster->compose->config, "volumes"), key, volume)
		if (create_volume(p, key, volume, e) != 0)
			return -1;
	return 0;
}

/* The project may contain passwords, so it goes to Compose's stdin and never into a file. `text` holds it. */
static struct compose_command command_for(const struct pods *p, const char *verb, struct buf *text)
{
	const struct compose_project *project = p->cluster->compose;
	json_t *file = compose_file_rewrite(project, p);
	json_print(text, file);
	json_decref(file);
	return (struct compose_command){ .input = buf_as_slice(text), .guard = p->cluster->guard,
		.words = json_pack("[sssssss]", "--project-name", p->run, "--project-directory", project->folder, "--file", "-",
			verb) };
}

static int create_containers(struct pods *p, struct err *e)
{
	struct buf text = BUF_EMPTY;
	int rc = compose_run(&p->cluster->compose->cli, command_for(p, "create", &text), NULL, NULL, e);
	flock(p->cluster->compose->folder_lock, LOCK_UN);
	buf_done(&text);
	if (rc != 0 && docker_error_is_subnet_conflict(e))
		return err_wrap(e, "a subnet of the project overlaps an existing network (see `docker network ls`)");
	return rc == 0 ? 0 : err_wrap(e, "Compose cannot create the containers");
}

/* --- the agents --- */

static lane_set nodes_with_static_address(const struct compose_project *project)
{
	lane_set nodes = 0;
	const char *key;
	json_t *network;
	for (int i = 0; i < project->nodes; i++)
		json_object_foreach(json_get(project->node[i].definition, "networks"), key, network)
			nodes |= json_get(network, "ipv4_address") ? lane_bit(i) : 0;
	return nodes;
}

static int start_agents(struct pods *p, lane_set nodes, struct err *e)
{
	struct docker_call *calls = xcalloc((size_t)p->count, sizeof *calls);
	int rc = 0;
	for (int i = 0; i < p->count && rc == 0; i++) {
		if (!(nodes & lane_bit(i)))
			continue;
		p->pod[i].control = docker_attach(p->docker, p->pod[i].agent, e);
		if (p->pod[i].control < 0)
			rc = -1;
		else
			docker_send(p->docker, &calls[i], "POST", NULL, "/containers/%s/start", p->pod[i].agent);
	}
	for (int i = 0; i < p->count; i++) {
		struct err why;
		if (calls[i].docker && docker_finish(p->docker, &calls[i], 1, &why) != 0 && rc == 0)
			rc = err_set(e, "cannot set up the network of %s: %.900s", pod_owner(p, i), why.text);
		docker_call_done(&calls[i]);
	}
	free(calls);
	return rc;
}

static int read_addresses(struct pods *p, int node, const json_t *settings, struct err *e)
{
	struct pod_networks *own = &p->networks[node];
	const char *name;
	json_t *network;
	json_object_foreach(json_get(settings, "Networks"), name, network) {
		if (*json_text(network, "GlobalIPv6Address"))
			return err_set(e, "the network %s has IPv6, and dlab's faults apply only to IPv4", name);
		if (!*json_text(network, "IPAddress") || own->n == POD_NETWORKS_MAX)
			continue;
		uint32_t host_bits = UINT32_MAX >> (json_get_int(network, "IPPrefixLen", 0) & 31);
		own->broadcast[own->n] = inet_addr(json_text(network, "IPAddress")) | htonl(host_bits);
		snprintf(own->address[own->n++], sizeof own->address[0], "%s", json_text(network, "IPAddress"));
	}
	memcpy(p->address[node], own->address[0], sizeof p->address[node]);
	return 0;
}

static void read_engine_port(struct compose_port *port, const json_t *settings)
{
	char key[24];
	snprintf(key, sizeof key, "%d/tcp", port->target);
	const json_t *bindings = json_get(json_get(settings, "Ports"), key);
	for (size_t i = 0; i < json_array_size(bindings); i++)
		if (strcmp(json_text(json_array_get(bindings, i), "HostIp"), "127.0.0.1") == 0)
			port->engine_port = (int)strtol(json_text(json_array_get(bindings, i), "HostPort"), NULL, 10);
}

static int inspect_agent(struct pods *p, int node, struct err *e)
{
	struct compose_project *project = p->cluster->compose;
	json_t *agent = NULL;
	if (docker_do(p->docker, "GET", NULL, &agent, e, "/containers/%s/json", p->pod[node].agent) != 0)
		return -1;
	const json_t *settings = json_get(agent, "NetworkSettings");
	for (int i = 0; i < project->ports; i++)
		if (project->port[i].node == node && project->port[i].is_tcp)
			read_engine_port(&project->port[i], settings);
	int rc = read_addresses(p, node, settings, e);
	json_decref(agent);
	return rc;
}

/* The engine may still be working on a request of the Compose that the guard has just killed. */
static void sweep_after_death(const char *session)
{
	docker_sweep_session(session);
	for (int i = 0; i < LATE_SWEEPS; i++) {
		poll(NULL, 0, LATE_CREATION_MS);
		docker_sweep_session(session);
	}
}

int compose_pods_open(struct pods *p, const struct cluster *cluster, struct err *e)
{
	*p = (struct pods){ .cluster = cluster, .count = cluster->lanes->nodes, .probed = json_object(),
		.networks = xcalloc((size_t)cluster->lanes->nodes, sizeof *p->networks) };
	pods_name_run(p);
	name_containers(p);
	snprintf(cluster->compose->run, sizeof cluster->compose->run, "%s", p->run);
	p->docker = docker_open(e);
	if (!p->docker || docker_features(p->docker, &p->engine, e) != 0 || create_volumes(p, e) != 0)
		return -1;
	if (cluster->guard)
		guard_last(cluster->guard, sweep_after_death);
	p->made = true;
	/* Static addresses come first, or the engine might give one of them to another node. */
	lane_set first = nodes_with_static_address(cluster->compose);
	if (create_containers(p, e) != 0 || start_agents(p, first, e) != 0 || start_agents(p, ~first, e) != 0)
		return -1;
	for (int i = 0; i < p->count; i++)
		if (inspect_agent(p, i, e) != 0)
			return -1;
	return 0;
}

/* --- the services --- */

int compose_pods_start_services(const struct pods *p, struct compose_process *process, struct err *e)
{
	struct buf text = BUF_EMPTY;
	int rc = compose_spawn(process, &p->cluster->compose->cli, command_for(p, "start", &text), e);
	buf_done(&text);
	return rc;
}

/* The session has blocked SIGINT, and leaves pending the one that ended it. */
static bool is_interrupted_within(long ms)
{
	sigset_t interrupt;
	sigemptyset(&interrupt);
	sigaddset(&interrupt, SIGINT);
	return sigtimedwait(&interrupt, NULL, &(struct timespec){ .tv_nsec = ms * NS_PER_MS }) == SIGINT;
}

void compose_pods_stop_services(struct pods *p)
{
	struct buf text = BUF_EMPTY;
	struct err ignored; /* the sweep stops whatever still runs */
	struct compose_process process;
	struct compose_command stop = command_for(p, "stop", &text);
	for (int i = 0; i < p->count; i++) /* the agents keep the network up meanwhile */
		json_array_append_new(stop.words, json_string(compose_service_key(&p->cluster->compose->node[i])));
	is_interrupted_within(0);
	puts("Stopping the services, so that they can save their data. Press Ctrl-C to kill them.");
	fflush(stdout);
	struct err e;
	if (compose_spawn(&process, &p->cluster->compose->cli, stop, &e) != 0)
		fprintf(stderr, "dlab: %s\n", e.text);
	while (compose_poll(&process, &ignored) > 0)
		if (is_interrupted_within(STOP_POLL_MS)) {
			pods_each(p, lanes_all_nodes(p->cluster->lanes), "kill", &ignored);
			break;
		}
	compose_stop(&process);
	buf_done(&text);
}

int compose_pods_dial(const struct pods *p, int node, struct dialled *d)
{
	const struct compose_project *project = p->cluster->compose;
	for (const struct compose_port *port = project->port; port < project->port + project->ports; port++)
		if (port->node == node && port->engine_port) {
			d->to = (struct sockaddr_in){ .sin_family = AF_INET, .sin_port = htons((uint16_t)port->engine_port),
				.sin_addr.s_addr = htonl(INADDR_LOOPBACK) };
			return socket(AF_INET, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
		}
	errno = ECONNREFUSED;
	return -1;
}
