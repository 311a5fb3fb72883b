
#include <stdlib.h>

#include "fabric/server_node.h"
#include "docker_image.h"

bool is_server_image(const struct cluster *c)
{
	return c->forwards_ports && c->image && strcmp(c->cwd, SERVER_IMAGE_CWD) == 0;
}

bool server_image_is_tested(const struct cluster *c)
{
	struct buf packages = BUF_EMPTY;
	bool is_lab_image = c->image && is_server_node(c->argv);
	if (is_lab_image)
		server_node_print_packages(&packages, c->argv);
	bool is_tested = is_lab_image && !packages.n;
	buf_done(&packages);
	return is_tested;
}

/* 0 unless there is exactly one. */
static int only_exposed_port(const json_t *config)
{
	json_t *ports = json_get(config, "ExposedPorts");
	if (json_object_size(ports) != 1)
		return 0;
	char *protocol;
	long port = strtol(json_object_iter_key(json_object_iter(ports)), &protocol, 10);
	return port > 0 && port <= UINT16_MAX && strcmp(protocol, "/tcp") == 0 ? (int)port : 0;
}

/* NULL if there are no words. */
static char **command_of_config(const json_t *config, char *const *given)
{
	json_t *words = json_array();
	for (char *const *word = given; word && *word; word++)
		json_array_append_new(words, json_string_nocheck(*word));
	if (json_array_size(words) == 0) {
		json_array_extend(words, json_get(config, "Entrypoint"));
		json_array_extend(words, json_get(config, "Cmd"));
	}
	size_t n = json_array_size(words);
	char **argv = n ? xcalloc(n + 1, sizeof *argv) : NULL;
	for (size_t i = 0; i < n; i++) {
		const char *word = json_string_value(json_array_get(words, i));
		argv[i] = xstrdup(word ? word : "");
	}
	json_decref(words);
	return argv;
}

char **server_image_command(const char *image, char *const *given, int64_t *port, struct err *e)
{
	json_t *found = NULL;
	char **argv = NULL;
	struct docker *d = docker_open(e);
	if (d && docker_prepare_images(d, image, e) == 0 &&
		docker_do(d, "GET", NULL, &found, e, "/images/%s/json", image) == 0) {
		argv = command_of_config(json_get(found, "Config"), given);
		if (!argv)
			err_set(e, "the image %s has no CMD or ENTRYPOINT: give the server's command after --", image);
		if (!*port)
			*port = only_exposed_port(json_get(found, "Config"));
	}
	json_decref(found);
	docker_close(d);
	return argv;
}

/* The value of the variable whose name and closing bracket begin this text; or NULL. */
static const char *find_variable(const json_t *env, const char *name)
{
	size_t n = strcspn(name, ")");
	for (size_t i = 0; name[n] && i < json_array_size(env); i++) {
		const char *entry = json_string_value(json_array_get(env, i));
		if (strncmp(entry, name, n) == 0 && entry[n] == '=')
			return entry + n + 1;
	}
	return NULL;
}

/* An image may have no shell, so $(DLAB_NODE) and its like are filled in here, in Kubernetes's notation. */
static void fill_in_variables(json_t *word, const json_t *env)
{
	struct buf filled = BUF_EMPTY;
	for (const char *at = json_string_value(word); *at; at++) {
		const char *value = strncmp(at, "$(DLAB_", strlen("$(DLAB_")) == 0 ? find_variable(env, at + 2) : NULL;
		buf_slice(&filled, value ? slice_of(value) : (struct slice){ at, 1 });
		at += value ? strcspn(at, ")") : 0;
	}
	json_string_set(word, buf_cstr(&filled));
	buf_done(&filled);
}

/* An entry point often prepares its files as root, and then switches users. None of these capabilities lets it change
 * or bypass the pod's firewall. */
void server_image_adapt(json_t *container, const struct cluster *c)
{
	json_t *host = json_get(container, "HostConfig");
	json_t *env = json_get(container, "Env"), *command = json_get(container, "Cmd");
	for (size_t i = 0; i < json_array_size(command); i++)
		fill_in_variables(json_array_get(command, i), env);
	if (server_image_is_tested(c))
		json_array_append_new(env, json_sprintf("DLAB_LAB_DIR=%s", json_text(container, "WorkingDir")));
	json_object_del(container, "WorkingDir");
	json_object_del(host, "ReadonlyRootfs");
	json_object_del(host, "Tmpfs");
	if (c->kept_data)
		return;
	json_object_del(container, "User");
	json_object_set_new(host, "CapAdd",
		json_pack("[sssssss]", "CHOWN", "DAC_OVERRIDE", "FOWNER", "KILL", "NET_BIND_SERVICE", "SETGID", "SETUID"));
}
