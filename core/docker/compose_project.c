#include "compose_project.h"

#include <ctype.h>
#include <fcntl.h>
#include <libgen.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/file.h>
#include <unistd.h>

#include "base/array.h"
#include "base/file_list.h"
#include "base/files.h"
#include "scenario/node_names.h"
#include "docker_image.h"
#include "docker_pods.h"
#include "docker_sweep.h"
#include "shaping.h"

/* --- reading --- */

static void add_option(json_t *words, const char *option, const json_t *values)
{
	for (size_t i = 0; i < json_array_size(values); i++) {
		json_array_append_new(words, json_string(option));
		json_array_append(words, json_array_get(values, i));
	}
}

/* The project's options, followed by these words, which are taken over. */
static json_t *project_command(const struct compose_project *p, json_t *words)
{
	json_t *all = json_copy(p->options);
	json_array_extend(all, words);
	json_decref(words);
	return all;
}

/* Compose takes the first file of $COMPOSE_FILE, or else searches this folder and those above it. */
static char *default_folder(void)
{
	const char *listed = getenv("COMPOSE_FILE"), *separator = getenv("COMPOSE_PATH_SEPARATOR");
	if (listed && *listed) {
		char *first = xasprintf("%.*s", (int)strcspn(listed, separator && *separator ? separator : ":"), listed);
		char *folder = xstrdup(dirname(first));
		free(first);
		return folder;
	}
	static const char *const names[] = { "compose.yaml", "compose.yml", "docker-compose.yml", "docker-compose.yaml" };
	char *folder = realpath(".", NULL);
	for (char *slash; folder && (slash = strrchr(folder, '/')); *slash = '\0')
		for (size_t i = 0; i < ARRAY_LEN(names); i++)
			if (file_exists_in(folder, names[i]))
				return folder;
	free(folder);
	return xstrdup(".");
}

static int choose_files(struct compose_project *p, const json_t *files, const json_t *profiles, struct err *e)
{
	char *first = xstrdup(json_array_size(files) ? json_string_value(json_array_get(files, 0)) : ".");
	p->folder = json_array_size(files) ? xstrdup(dirname(first)) : default_folder();
	free(first);
	p->options = json_array();
	add_option(p->options, "--file", files);
	add_option(p->options, "--profile", profiles);
	for (size_t i = 0; i < json_array_size(files); i++) {
		const char *file = json_string_value(json_array_get(files, i));
		if (!file_exists(file) || file_is_folder(file))
			return err_set(e, "there is no file %s: --compose takes a file such as compose.yaml", file);
	}
	return 0;
}

/* Compose writes a warning as: time="..." level=warning msg="..." */
static void print_warnings(const char *warnings)
{
	static const char field[] = " level=warning msg=";
	for (const char *line = warnings; *line;) {
		size_t n = strcspn(line, "\n");
		const char *found = memmem(line, n, field, strlen(field));
		const char *quoted = found ? found + strlen(field) : line + n;
		json_t *message = json_loadb(quoted, (size_t)(line + n - quoted), JSON_DECODE_ANY, NULL);
		if (json_is_string(message))
			printf("Warning from Compose: %s\n", json_string_value(message));
		else
			printf("%.*s\n", (int)n, line);
		json_decref(message);
		line += n + (line[n] == '\n');
	}
}

static int read_config(struct compose_project *p, struct err *e)
{
	struct buf text = BUF_EMPTY, warnings = BUF_EMPTY;
	const struct compose_command config = {
		.words = project_command(p, json_pack("[sss]", "config", "--format", "json")) };
	if (compose_run(&p->cli, config, &text, &warnings, e) == 0 && (p->config = json_read(buf_as_slice(&text), e)))
		print_warnings(buf_cstr(&warnings));
	buf_done(&text);
	buf_done(&warnings);
	if (!p->config && strstr(e->text, "no configuration file provided"))
		return err_set(e, "there is no compose.yaml or docker-compose.yml in this folder: go to the project's folder, "
			"or name the file, as in `dlab run --compose deploy/compose.yaml`");
	if (!p->config)
		return err_wrap(e, "Compose cannot read the project");
	p->name = json_text(p->config, "name");
	return *p->name ? 0 : err_set(e, "this Compose is too old to report the project's name: install a current one");
}

char *compose_unescape(const char *text)
{
	char *plain = xstrdup(text), *to = plain;
	for (; *text; text += text[0] == '$' && text[1] == '$' ? 2 : 1)
		*to++ = *text;
	*to = '\0';
	return plain;
}

/* --- what cannot be supported --- */

static int check_service(const char *name, const json_t *service, struct err *e)
{
	const char *mode = json_text(service, "network_mode");
	if (strcmp(mode, "host") == 0)
		return err_set(e, "the service %s has `network_mode: host`, so a partition would cut your machine's own "
			"network: remove that line, publish its ports, and let the services use each other's names", name);
	if (strchr(mode, ':'))
		return err_set(e, "the service %s has `network_mode: %s`, and dlab cannot partition containers that share an "
			"address: remove that line", name, mode);
	if (json_get(service, "provider"))
		return err_set(e, "the service %s has a `provider`, so it is not a container that dlab can control", name);
	if (json_object_size(json_get(service, "networks")) > POD_NETWORKS_MAX)
		return err_set(e, "the service %s is on more than %d networks", name, POD_NETWORKS_MAX);
	if (strlen(json_text(service, "container_name")) > COMPOSE_CONTAINER_NAME_MAX)
		return err_set(e, "the container_name of %s has more than %d characters", name, COMPOSE_CONTAINER_NAME_MAX);
	return 0;
}

static int check_networks(const struct compose_project *p, struct err *e)
{
	const char *key;
	json_t *network;
	json_object_foreach(json_get(p->config, "networks"), key, network)
		if (json_is_true(json_get(network, "enable_ipv6")))
			return err_set(e, "the network %s has `enable_ipv6`, and dlab's faults apply only to IPv4: "
				"remove that line", key);
	return 0;
}

static int check_own_container(struct docker *d, struct err *e)
{
	json_t *own = own_container_inspect(d);
	int rc = own ? err_set(e, "--compose does not work inside a container, because the project's folders and ports are "
		"those of the engine's machine: run dlab there") : 0;
	json_decref(own);
	return rc;
}

/* --- nodes --- */

static int add_node(struct compose_project *p, struct compose_node node, bool is_numbered, struct err *e)
{
	if (p->nodes == NODES_MAX)
		return err_set(e, "the project has more than %d containers", NODES_MAX);
	int length = is_numbered ? snprintf(node.name, sizeof node.name, "%s-%d", node.service, node.replica) :
		snprintf(node.name, sizeof node.name, "%s", node.service);
	if (length > LANE_NAME_MAX)
		return err_set(e, "the name of the service %s is too long: a node's has at most %d characters", node.service,
			LANE_NAME_MAX);
	if (is_numbered && json_get(json_get(p->config, "services"), node.name))
		return err_set(e, "%s is both a service and a container of the service %s: rename one of them", node.name,
			node.service);
	buf_printf(&p->node_names, "%s%s", p->nodes ? "," : "", node.name);
	p->node[p->nodes++] = node;
	return 0;
}

static int add_nodes(struct compose_project *p, struct err *e)
{
	const char *name;
	json_t *service;
	json_object_foreach(json_get(p->config, "services"), name, service) {
		int64_t replicas = json_get_int(service, "scale", json_get_int(json_get(service, "deploy"), "replicas", 1));
		if (replicas > 0 && check_service(name, service, e) != 0)
			return -1;
		for (int replica = 1; replica <= replicas; replica++) {
			const struct compose_node node = { .service = name, .definition = service, .replica = replica };
			if (add_node(p, node, replicas > 1 || node_name_is_reserved(name), e) != 0)
				return -1;
		}
	}
	if (p->nodes == 0)
		return err_set(e, "the project has no service to start: if they have profiles, choose one with --profile");
	if (!lanes_name_nodes(&(struct lanes){ .nodes = p->nodes }, buf_as_slice(&p->node_names)))
		return err_set(e, "a service's name may contain only letters, digits, dots, hyphens and underscores");
	return 0;
}

/* --- ports --- */

static struct compose_port port_of(int node, const json_t *definition)
{
	struct compose_port port = { .node = node, .definition = definition,
		.address = *json_text(definition, "host_ip") ? json_text(definition, "host_ip") : "127.0.0.1",
		.target = (int)json_get_int(definition, "target", 0),
		.is_tcp = strcmp(json_get_string(definition, "protocol", "tcp"), "tcp") == 0 };
	char *rest;
	long first = strtol(json_text(definition, "published"), &rest, 10); /* "8000", or "8000-8009" */
	port.first = (int)json_get_int(definition, "published", first);     /* a number in early versions */
	port.last = *rest == '-' ? (int)strtol(rest + 1, NULL, 10) : port.first;
	port.is_direct = !port.is_tcp || strchr(port.address, ':');
	return port;
}

static void add_ports(struct compose_project *p)
{
	size_t cap = 0;
	for (int node = 0; node < p->nodes; node++) {
		const json_t *ports = json_get(p->node[node].definition, "ports");
		for (size_t i = 0; i < json_array_size(ports); i++)
			HEAP_APPEND(p->port, p->ports, cap, port_of(node, json_array_get(ports, i)));
	}
}

/* --- images --- */

char *compose_image_of(const struct compose_project *p, const struct compose_node *node)
{
	const char *image = json_text(node->definition, "image");
	if (*image)
		return xstrdup(image);
	char *built = xasprintf("%s%c%s", p->name, p->separator, node->service);
	for (char *c = built; *c; c++)
		*c = (char)tolower((unsigned char)*c);
	return built;
}

/* Compose joins the names with an underscore before version 2.8, and in its compatibility mode. */
static void find_separator(struct compose_project *p)
{
	const struct compose_node *node = p->node, *end = p->node + p->nodes;
	while (node < end && json_get(node->definition, "image"))
		node++;
	if (node == end)
		return;
	struct buf images = BUF_EMPTY;
	const struct compose_command list = { .words = project_command(p, json_pack("[ss]", "config", "--images")) };
	char *line = xasprintf("\n%s_%s\n", p->name, node->service);
	buf_char(&images, '\n');
	(void)compose_run(&p->cli, list, &images, NULL, &(struct err){ "" });
	p->separator = strcasestr(buf_cstr(&images), line) ? '_' : '-';
	free(line);
	buf_done(&images);
}

static bool has_image(const struct compose_project *p, const struct compose_node *node)
{
	char *image = compose_image_of(p, node);
	bool exists = docker_do(p->docker, "GET", NULL, NULL, &(struct err){ "" }, "/images/%s/json", image) == 0;
	free(image);
	return exists;
}

/* As in `docker compose up`, an image that exists is used as it is, unless pull_policy says otherwise. */
static bool needs_image(const struct compose_project *p, const struct compose_node *node)
{
	return word_in(json_text(node->definition, "pull_policy"), "always build") || !has_image(p, node);
}

/* The order of `docker compose up`. PULL is last, because a service may use the image that another one builds. */
enum fetch_step { PULL_INSTEAD_OF_BUILD, BUILD, PULL, FETCH_STEPS };

static bool is_fetched_in(enum fetch_step step, const struct compose_project *p, const struct compose_node *node)
{
	const char *policy = json_text(node->definition, "pull_policy");
	if (!json_get(node->definition, "build"))
		return step == PULL && needs_image(p, node);
	if (step == PULL_INSTEAD_OF_BUILD)
		return json_get(node->definition, "image") && !word_in(policy, "build never") && needs_image(p, node);
	return step == BUILD && (strcmp(policy, "build") == 0 || !has_image(p, node));
}

static int fetch_images(const struct compose_project *p, enum fetch_step step, struct err *e)
{
	const char *verb = step == BUILD ? "build" : "pull";
	struct buf names = BUF_EMPTY;
	json_t *words = json_pack("[s]", verb);
	for (const struct compose_node *node = p->node; node < p->node + p->nodes; node++) {
		if (node->replica > 1 || !is_fetched_in(step, p, node))
			continue;
		json_array_append_new(words, json_string(node->service));
		buf_printf(&names, "%s%s", names.n ? ", " : "", node->service);
	}
	int rc = 0;
	if (names.n) {
		const struct compose_command fetch = { .words = project_command(p, json_incref(words)),
			.shows_progress = true };
		printf("Running `docker compose %s` for %s.\n", verb, buf_cstr(&names));
		fflush(stdout);
		if (compose_run(&p->cli, fetch, NULL, NULL, e) != 0 && step != PULL_INSTEAD_OF_BUILD)
			rc = err_set(e, "`docker compose %s` failed for %s; its output above gives the reason", verb, names.s);
	}
	json_decref(words);
	buf_done(&names);
	return rc;
}

/* --- advice --- */

static void warn_of_old_builds(const struct compose_project *p)
{
	for (const struct compose_node *node = p->node; node < p->node + p->nodes; node++)
		if (json_get(node->definition, "build") && !needs_image(p, node)) {
			printf("Using the images that are already built. After you change the code, run `docker compose build`.\n");
			return;
		}
}

static void warn_of_host_route(const struct compose_project *p)
{
	struct buf text = BUF_EMPTY;
	json_print(&text, json_get(p->config, "services"));
	if (strstr(buf_cstr(&text), "host.docker.internal"))
		printf("Warning: faults do not apply to connections through host.docker.internal, and on Linux they cannot "
			"reach a port on loopback. Let the services use each other's names.\n");
	buf_done(&text);
}

/* --- open and close --- */

bool compose_network_is_named(const struct compose_project *p, const char *key, const json_t *network)
{
	char *usual = xasprintf("%s_%s", p->name, key);
	bool is_named = strcmp(json_get_string(network, "name", usual), usual) != 0;
	free(usual);
	return is_named;
}

static int prepare(struct compose_project *p, struct err *e)
{
	if (compose_cli_find(&p->cli, docker_socket(p->docker), e) != 0 || check_own_container(p->docker, e) != 0)
		return -1;
	if (read_config(p, e) != 0 || add_nodes(p, e) != 0 || check_networks(p, e) != 0)
		return -1;
	add_ports(p);
	find_separator(p);
	/* Runs that start together take turns, so that the later one finds the containers of the earlier one. */
	p->folder_lock = open(p->folder, O_RDONLY | O_CLOEXEC);
	flock(p->folder_lock, LOCK_EX);
	docker_sweep_or_warn(p->docker); /* the leftovers of a killed run may hold the project's names */
	if (compose_resolve_clashes(p, e) != 0)
		return -1;
	warn_of_host_route(p);
	warn_of_old_builds(p);
	for (enum fetch_step step = 0; step < FETCH_STEPS; step++)
		if (fetch_images(p, step, e) != 0)
			return -1;
	return docker_prepare_images(p->docker, NULL, e);
}

struct compose_project *compose_project_open(const json_t *files, const json_t *profiles, struct err *e)
{
	struct compose_project *p = xcalloc(1, sizeof *p);
	p->folder_lock = -1;
	p->docker = choose_files(p, files, profiles, e) == 0 ? docker_open(e) : NULL;
	int rc = p->docker ? prepare(p, e) : -1;
	fflush(stdout);
	if (rc == 0)
		return p;
	compose_project_close(p);
	return NULL;
}

void compose_project_close(struct compose_project *p)
{
	if (!p)
		return;
	close(p->folder_lock);
	docker_close(p->docker);
	compose_cli_done(&p->cli);
	json_decref(p->options);
	json_decref(p->config);
	buf_done(&p->node_names);
	free(p->folder);
	free(p->port);
	free(p);
}
