#include "compose_pods.h"

#include <stdlib.h>

#include "docker_image.h"
#include "docker_sweep.h"

/* What belongs to a network namespace. */
static const char *const network_keys[] = {
	"networks", "network_mode", "hostname", "domainname", "mac_address", "extra_hosts", "dns", "dns_opt", "dns_search",
	"expose", "external_links",
};

/* What has been dealt with by the time the containers are created. */
static const char *const finished_keys[] = { "build", "develop", "profiles", "scale", "ports", "links" };

/* The member, which is added as `empty` if it is missing or null. `empty` is taken over. */
static json_t *member_or(json_t *object, const char *key, json_t *empty)
{
	if (!json_get(object, key) || json_is_null(json_get(object, key)))
		json_object_set(object, key, empty);
	json_decref(empty);
	return json_get(object, key);
}

static void add_once(json_t *array, json_t *value)
{
	for (size_t i = 0; i < json_array_size(array); i++)
		if (json_equal(json_array_get(array, i), value)) {
			json_decref(value);
			return;
		}
	json_array_append_new(array, value);
}

static void add_labels(json_t *thing, const struct pods *pods, const char *node, const char *role)
{
	json_t *labels = docker_labels(pods->run, pods->cluster->marker, node, role);
	json_object_update(member_or(thing, "labels", json_object()), labels);
	json_decref(labels);
}

const char *compose_service_key(const struct compose_node *node)
{
	return node->replica == 1 ? node->service : node->name;
}

/* --- the agent --- */

static void add_aliases(json_t *agent, const struct compose_project *p, const struct compose_node *node)
{
	const char *key, *container = json_text(node->definition, "container_name");
	json_t *networks = json_get(agent, "networks"), *ignored;
	json_object_foreach(networks, key, ignored) {
		json_t *network = member_or(networks, key, json_object());
		json_t *aliases = member_or(network, "aliases", json_array());
		json_object_del(network, "interface_name"); /* tc expects eth0, eth1, ... */
		add_once(aliases, json_string(node->service));
		add_once(aliases, json_string(node->name));
		add_once(aliases, *container ? json_string(container) :
			json_sprintf("%s-%s-%d", p->name, node->service, node->replica));
	}
}

/* A link is "SERVICE" or "SERVICE:ALIAS". */
static void add_links(json_t *agent, const struct compose_project *p, const struct pods *pods, int node)
{
	const json_t *links = json_get(p->node[node].definition, "links");
	for (size_t i = 0; i < json_array_size(links); i++) {
		const char *link = json_string_value(json_array_get(links, i));
		const struct slice service = { link, link ? strcspn(link, ":") : 0 };
		for (int target = 0; link && target < p->nodes; target++)
			if (slice_is(service, p->node[target].service))
				add_once(member_or(agent, "links", json_array()),
					json_sprintf("%s:%s", pods->pod[target].agent, link[service.n] ? link + service.n + 1 : link));
	}
}

static void add_published_ports(json_t *agent, const struct compose_project *p, int node)
{
	for (const struct compose_port *port = p->port; port < p->port + p->ports; port++) {
		if (port->node != node)
			continue;
		json_t *ports = member_or(agent, "ports", json_array());
		if (port->is_direct) {
			json_t *direct = json_deep_copy(port->definition);
			json_object_set_new(direct, "host_ip", json_string(port->address));
			add_once(ports, direct);
		}
		if (port->is_tcp)
			add_once(ports, json_pack("{s:s, s:i}", "host_ip", "127.0.0.1", "target", port->target));
	}
}

static void move_network_settings(json_t *agent, json_t *service)
{
	for (size_t i = 0; i < ARRAY_LEN(network_keys); i++)
		if (json_get(service, network_keys[i])) {
			json_object_set(agent, network_keys[i], json_get(service, network_keys[i]));
			json_object_del(service, network_keys[i]);
		}
	const char *key;
	json_t *sysctls = json_get(service, "sysctls"), *value;
	void *next;
	json_object_foreach_safe(sysctls, next, key, value)
		if (strncmp(key, "net.", strlen("net.")) == 0) {
			json_object_set(json_get(agent, "sysctls"), key, value);
			json_object_del(sysctls, key);
		}
}

/* It carries no messages, so it needs neither a fixed port nor its peers' addresses (docker/pod.h). */
static json_t *new_agent(const struct pods *pods, int node)
{
	json_t *agent = json_pack("{s:s, s:s, s:s, s:[ssssss], s:b, s:b, s:[s], s:[s], s:[sss], s:[s], s:{s:s}, s:o}",
		"image", AGENT_IMAGE, "pull_policy", "never", "container_name", pods->pod[node].agent,
		"command", "pod", "0", "1", "0", "0", "127.0.0.1",
		"stdin_open", 1, "read_only", 1, "tmpfs", "/dlab",
		"cap_drop", "ALL", "cap_add", "NET_ADMIN", "NET_RAW", "SETGID", "security_opt", "no-new-privileges",
		"logging", "driver", "none", "sysctls", pods_tcp_settings(pods));
	add_labels(agent, pods, lane_name(pods->cluster->lanes, node), "agent");
	return agent;
}

/* --- the service --- */

/* A dependency on a service is one on each of its replicas, of which there may be none. */
static json_t *dependencies_of(const struct compose_project *p, const json_t *service)
{
	json_t *all = json_object();
	for (const struct compose_node *node = p->node; node < p->node + p->nodes; node++) {
		json_t *dependency = json_get(json_get(service, "depends_on"), node->service);
		if (dependency)
			json_object_set(all, compose_service_key(node), dependency);
	}
	return all;
}

static void rename_member(json_t *object, const char *from, const char *to)
{
	if (json_get(object, from)) {
		json_object_set(object, to, json_get(object, from));
		json_object_del(object, from);
	}
}

/* Compose rejects some of its own JSON: it omits a limit of 0, capitalizes the keys of a device, and quotes -1. */
static void repair_limits(json_t *service)
{
	const char *key;
	json_t *value;
	json_object_foreach(json_get(service, "ulimits"), key, value)
		if (json_is_object(value)) {
			member_or(value, "soft", json_integer(0));
			member_or(value, "hard", json_integer(0));
		}
	json_object_foreach(json_get(service, "blkio_config"), key, value)
		for (size_t i = 0; i < json_array_size(value); i++) {
			rename_member(json_array_get(value, i), "Path", "path");
			rename_member(json_array_get(value, i), "Rate", "rate");
			rename_member(json_array_get(value, i), "Weight", "weight");
		}
	if (strcmp(json_text(service, "memswap_limit"), "-1") == 0)
		json_object_set_new(service, "memswap_limit", json_integer(-1));
}

/* These hooks run once for a service, before any replica starts. Their images follow the service's pull_policy. */
static void adapt_pre_start(json_t *service, const struct compose_node *node)
{
	if (!json_get(service, "pre_start"))
		return;
	json_object_set_new(service, "pull_policy", json_string("missing"));
	if (node->replica == 1)
		return;
	json_object_del(service, "pre_start");
	json_object_set_new(json_get(service, "depends_on"), node->service,
		json_pack("{s:s}", "condition", "service_started"));
}

static void adapt_service(json_t *service, const struct compose_project *p, const struct pods *pods, int node)
{
	char *image = compose_image_of(p, &p->node[node]);
	for (size_t i = 0; i < ARRAY_LEN(finished_keys); i++)
		json_object_del(service, finished_keys[i]);
	json_object_del(json_get(service, "deploy"), "replicas");
	json_object_set_new(service, "image", json_string(image));
	json_object_set_new(service, "pull_policy", json_string("never"));
	json_object_set_new(service, "container_name", json_string(pods->pod[node].name));
	json_object_set_new(service, "network_mode", json_sprintf("container:%s", pods->pod[node].agent));
	json_object_set_new(service, "depends_on", dependencies_of(p, service));
	/* dlab reads the log back, which not every driver allows. */
	json_object_set_new(service, "logging",
		json_pack("{s:s, s:{s:s, s:s}}", "driver", "json-file", "options", "max-size", "20m", "max-file", "2"));
	member_or(member_or(service, "environment", json_object()), "PYTHONUNBUFFERED", json_string("1"));
	repair_limits(service);
	adapt_pre_start(service, &p->node[node]);
	add_labels(service, pods, p->node[node].name, "node");
	free(image);
}

static void add_pod(json_t *services, const struct compose_project *p, const struct pods *pods, int node)
{
	json_t *service = json_deep_copy(p->node[node].definition), *agent = new_agent(pods, node);
	move_network_settings(agent, service);
	add_aliases(agent, p, &p->node[node]);
	add_links(agent, p, pods, node);
	add_published_ports(agent, p, node);
	adapt_service(service, p, pods, node);
	json_object_set_new(services, pods->pod[node].agent, agent);
	json_object_set_new(services, compose_service_key(&p->node[node]), service);
}

/* --- the project --- */

static void adapt_networks(json_t *networks, const struct compose_project *p, const struct pods *pods)
{
	const char *key;
	json_t *network;
	json_object_foreach(networks, key, network) {
		if (compose_is_external(network))
			continue;
		if (!compose_network_is_named(p, key, network))
			json_object_set_new(network, "name", json_sprintf("%s_%s", pods->run, key));
		json_object_set_new(network, "enable_ipv6", json_false());
		add_labels(network, pods, NULL, NULL);
	}
}

/* Compose never creates, recreates or removes an external volume. */
static void adapt_volumes(json_t *volumes)
{
	const char *key;
	json_t *volume;
	json_object_foreach(volumes, key, volume)
		json_object_set_new(volumes, key,
			json_pack("{s:s, s:b}", "name", json_get_string(volume, "name", key), "external", 1));
}

json_t *compose_file_rewrite(const struct compose_project *p, const struct pods *pods)
{
	json_t *file = json_deep_copy(p->config), *services = json_object();
	for (int node = 0; node < p->nodes; node++)
		add_pod(services, p, pods, node);
	json_object_set_new(file, "name", json_string(pods->run));
	json_object_set_new(file, "services", services);
	adapt_networks(json_get(file, "networks"), p, pods);
	adapt_volumes(json_get(file, "volumes"));
	return file;
}
