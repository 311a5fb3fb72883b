#include "compose_project.h"

#include "base/owner.h"
#include "docker_sweep.h"

static bool is_of_project(const struct compose_project *p, const json_t *thing)
{
	return strcmp(json_text(json_get(thing, "Labels"), COMPOSE_LABEL_PROJECT), p->name) == 0;
}

static bool is_of_run(const json_t *thing)
{
	const char *owner = json_text(json_get(thing, "Labels"), DOCKER_LABEL_OWNER);
	return *owner && !owner_is_dead(owner);
}

static int check_container(struct compose_project *p, const json_t *container, struct err *e)
{
	const char *name = container_name(container);
	if (container_is_running(container) && container_is_service(container) && is_of_project(p, container))
		return err_set(e, "the project %s is already running, in the container %s: stop it with `%s -p %s stop`",
			p->name, name, compose_cli_name(&p->cli), p->name);
	bool may_write = container_is_running(container) || is_of_run(container); /* a run restarts what it has killed */
	for (int i = 0; i < p->nodes; i++) {
		struct compose_node *node = &p->node[i];
		node->is_name_taken |= *name && strcmp(json_text(node->definition, "container_name"), name) == 0;
		const char *data = may_write ? compose_contested_data(p, i, NULL, container) : NULL;
		if (data)
			return err_set(e, "the container %s writes to %s, and a second copy of %s could corrupt that data: %s, or "
				"mount it with `:ro` if %s only reads it", name, data, node->service,
				is_of_run(container) ? "quit the other dlab run" : "stop that container", node->service);
	}
	return 0;
}

/* NULL if they have none in common. The engine itself refuses a subnet that only overlaps. */
static const char *common_subnet(const json_t *network, const json_t *existing)
{
	const json_t *wanted = json_get(json_get(network, "ipam"), "config");
	const json_t *taken = json_get(json_get(existing, "IPAM"), "Config");
	for (size_t i = 0; i < json_array_size(wanted); i++)
		for (size_t k = 0; k < json_array_size(taken); k++) {
			const char *subnet = json_text(json_array_get(wanted, i), "subnet");
			if (*subnet && strcmp(json_text(json_array_get(taken, k), "Subnet"), subnet) == 0)
				return subnet;
		}
	return NULL;
}

/* The run joins a network that `docker compose up` would use too. */
static int check_network(struct compose_project *p, const json_t *existing, struct err *e)
{
	const char *key, *name = json_text(existing, "Name");
	json_t *networks = json_get(p->config, "networks"), *network;
	json_object_foreach(networks, key, network) {
		const char *subnet = common_subnet(network, existing);
		bool has_name = compose_network_is_named(p, key, network) && strcmp(json_text(network, "name"), name) == 0;
		if (compose_is_external(network) || (!has_name && !subnet))
			continue;
		if (is_of_run(existing))
			return err_set(e, "another dlab run has the network %s, whose name or subnet this project needs: quit that "
				"run first", name);
		if (!has_name && !is_of_project(p, existing))
			return err_set(e, "the network %s already has the subnet %s: change the subnet in the Compose file", name,
				subnet);
		json_object_set_new(networks, key, json_pack("{s:s, s:b}", "name", name, "external", 1));
	}
	return 0;
}

static int check_each(struct compose_project *p, const char *path,
	int (*check)(struct compose_project *, const json_t *, struct err *), struct err *e)
{
	json_t *things = NULL;
	int rc = docker_do(p->docker, "GET", NULL, &things, e, "%s", path);
	for (size_t i = 0; i < json_array_size(things) && rc == 0; i++)
		rc = check(p, json_array_get(things, i), e);
	json_decref(things);
	return rc;
}

int compose_resolve_clashes(struct compose_project *p, struct err *e)
{
	if (check_each(p, "/containers/json?all=1", check_container, e) != 0)
		return -1;
	return check_each(p, "/networks", check_network, e);
}
