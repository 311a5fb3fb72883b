#include "compose_clashes.h"

#include "docker_sweep.h"

static const char *name_of_container(const json_t *container)
{
	const json_t *names = json_get(container, "Names");
	for (size_t i = 0; i < json_array_size(names); i++) {
		const char *name = json_string_value(json_array_get(names, i));
		if (name && *name && !strchr(name + 1, '/')) /* the others are links */
			return name + 1;
	}
	return "";
}

static bool is_of_project(const struct compose_project *p, const json_t *thing)
{
	return strcmp(json_text(json_get(thing, "Labels"), COMPOSE_LABEL_PROJECT), p->name) == 0;
}

/* `kind` is "container" or "network". */
static int refuse_name(const struct compose_project *p, const json_t *thing, const char *kind, const char *name,
	struct err *e)
{
	if (json_get(json_get(thing, "Labels"), DOCKER_LABEL_RUN))
		return err_set(e, "another dlab run is using the %s name %s: quit that run first", kind, name);
	if (is_of_project(p, thing))
		return err_set(e, "the %s %s is left from `docker compose up`, and dlab does not replace it: remove it with "
			"`docker compose down`, which keeps the volumes", kind, name);
	return err_set(e, "a %s named %s already exists, and dlab does not replace it: remove it with `docker %s rm %s`, "
		"or change the name in the Compose file", kind, name, kind, name);
}

/* The name of a volume of the project that the container has mounted; NULL if there is none. */
static const char *shared_volume(const struct compose_project *p, const json_t *container)
{
	const json_t *mounts = json_get(container, "Mounts");
	const char *key;
	json_t *volume;
	json_object_foreach(json_get(p->config, "volumes"), key, volume)
		for (size_t i = 0; i < json_array_size(mounts) && !compose_is_external(volume); i++)
			if (strcmp(json_text(json_array_get(mounts, i), "Name"), json_get_string(volume, "name", key)) == 0)
				return json_get_string(volume, "name", key);
	return NULL;
}

/* Two copies of a database must not write to the same files. */
static int check_container(const struct compose_project *p, const json_t *container, struct err *e)
{
	const char *name = name_of_container(container), *state = json_text(container, "State");
	for (int i = 0; i < p->nodes && *name; i++)
		if (strcmp(json_text(p->node[i].definition, "container_name"), name) == 0)
			return refuse_name(p, container, "container", name, e);
	if (strcmp(state, "running") != 0 && strcmp(state, "paused") != 0 && strcmp(state, "restarting") != 0)
		return 0;
	if (is_of_project(p, container))
		return err_set(e, "the project %s is already running, in the container %s: stop it with `docker compose stop`",
			p->name, name);
	if (shared_volume(p, container))
		return err_set(e, "the running container %s is using the project's volume %s: stop it first", name,
			shared_volume(p, container));
	return 0;
}

static bool has_subnet(const json_t *existing, const char *subnet)
{
	const json_t *ranges = json_get(json_get(existing, "IPAM"), "Config");
	for (size_t i = 0; i < json_array_size(ranges) && *subnet; i++)
		if (strcmp(json_text(json_array_get(ranges, i), "Subnet"), subnet) == 0)
			return true;
	return false;
}

/* The engine itself refuses a subnet that only overlaps. */
static int check_subnets(const struct compose_project *p, const json_t *network, const json_t *existing, struct err *e)
{
	const json_t *ranges = json_get(json_get(network, "ipam"), "config");
	const char *name = json_text(existing, "Name");
	for (size_t i = 0; i < json_array_size(ranges); i++) {
		const char *subnet = json_text(json_array_get(ranges, i), "subnet");
		if (!has_subnet(existing, subnet))
			continue;
		if (is_of_project(p, existing))
			return refuse_name(p, existing, "network", name, e);
		return err_set(e, "the network %s already has the subnet %s, and dlab does not replace it: stop what uses that "
			"network and run `docker network rm %s`, or change the subnet in the Compose file", name, subnet, name);
	}
	return 0;
}

static int check_network(const struct compose_project *p, const json_t *existing, struct err *e)
{
	const char *key, *name = json_text(existing, "Name");
	json_t *network;
	json_object_foreach(json_get(p->config, "networks"), key, network) {
		if (compose_is_external(network))
			continue;
		if (compose_network_is_named(p, key, network) && strcmp(json_text(network, "name"), name) == 0)
			return refuse_name(p, existing, "network", name, e);
		if (check_subnets(p, network, existing, e) != 0)
			return -1;
	}
	return 0;
}

static int check_each(struct docker *d, const struct compose_project *p, const char *path,
	int (*check)(const struct compose_project *, const json_t *, struct err *), struct err *e)
{
	json_t *things = NULL;
	int rc = docker_do(d, "GET", NULL, &things, e, "%s", path);
	for (size_t i = 0; i < json_array_size(things) && rc == 0; i++)
		rc = check(p, json_array_get(things, i), e);
	json_decref(things);
	return rc;
}

int compose_check_clashes(struct docker *d, const struct compose_project *p, struct err *e)
{
	if (check_each(d, p, "/containers/json?all=1", check_container, e) != 0)
		return -1;
	return check_each(d, p, "/networks", check_network, e);
}
