#include "docker_api.h"

#include <dirent.h>
#include <stdlib.h>
#include <unistd.h>

enum { CONFIG_LIMIT = 4 << 20 };
static const char usual_socket[] = "/var/run/docker.sock";

static const char *env(const char *name)
{
	const char *value = getenv(name);
	return value && *value ? value : NULL;
}

static char *socket_of_host(const char *host, const char *whence, struct err *e)
{
	if (strncmp(host, "unix://", 7) == 0 && host[7] == '/')
		return xstrdup(host + 7);
	err_set(e, "%s points to %s, but dlab needs a local Docker engine with a Unix socket (unix:///path)",
		whence, host);
	return NULL;
}

static char *config_folder(void)
{
	const char *set = env("DOCKER_CONFIG"), *home = env("HOME");
	return set ? xstrdup(set) : xasprintf("%s/.docker", home ? home : "/root");
}

/* The name of the chosen context; owned. NULL: the default one. */
static char *context_name(const char *config)
{
	const char *set = env("DOCKER_CONTEXT");
	struct err e;
	char *path = xasprintf("%s/config.json", config);
	json_t *doc = set ? NULL : json_read_file(path, CONFIG_LIMIT, &e);
	const char *name = set ? set : json_get_string(doc, "currentContext", "");
	char *copy = *name && strcmp(name, "default") != 0 ? xstrdup(name) : NULL;
	json_decref(doc);
	free(path);
	return copy;
}

/* The host that one meta.json says, when it is that of the context; owned. */
static char *host_in(const char *path, const char *name)
{
	struct err e;
	json_t *doc = json_read_file(path, CONFIG_LIMIT, &e);
	const char *host = json_get_string(json_get(json_get(doc, "Endpoints"), "docker"), "Host", NULL);
	bool wanted = host && strcmp(json_get_string(doc, "Name", ""), name) == 0;
	char *copy = wanted ? xstrdup(host) : NULL;
	json_decref(doc);
	return copy;
}

/* Each context has a folder, named by a hash of its name: looking into all of them spares the hash. */
static char *host_of_context(const char *config, const char *name)
{
	char *folder = xasprintf("%s/contexts/meta", config), *host = NULL;
	DIR *d = opendir(folder);
	for (const struct dirent *x; d && !host && (x = readdir(d));) {
		if (x->d_name[0] == '.')
			continue;
		char *path = xasprintf("%s/%s/meta.json", folder, x->d_name);
		host = host_in(path, name);
		free(path);
	}
	if (d)
		closedir(d);
	free(folder);
	return host;
}

static char *where_by_context(const char *config, const char *name, struct err *e)
{
	char *host = host_of_context(config, name);
	if (!host) {
		err_set(e, "the Docker context \"%s\" is selected but was not found in %s/contexts: "
			"run `docker context use default`", name, config);
		return NULL;
	}
	char *whence = xasprintf("the Docker context \"%s\"", name);
	char *path = socket_of_host(host, whence, e);
	free(whence);
	free(host);
	return path;
}

/* The system engine if this user can access it, otherwise the user's rootless Docker or Podman. */
static char *default_socket(void)
{
	static const char *const rootless[] = { "docker.sock", "podman/podman.sock" };
	const char *runtime = access(usual_socket, W_OK) == 0 ? NULL : env("XDG_RUNTIME_DIR");
	for (size_t i = 0; runtime && i < ARRAY_LEN(rootless); i++) {
		char *path = xasprintf("%s/%s", runtime, rootless[i]);
		if (access(path, W_OK) == 0)
			return path;
		free(path);
	}
	return xstrdup(usual_socket);
}

char *docker_where(struct err *e)
{
	if (env("DOCKER_HOST"))
		return socket_of_host(env("DOCKER_HOST"), "DOCKER_HOST", e);
	char *config = config_folder(), *name = context_name(config);
	char *path = name ? where_by_context(config, name, e) : default_socket();
	free(name);
	free(config);
	return path;
}

json_t *docker_proxy_arguments(void)
{
	static const struct { const char *key, *upper, *lower; } variables[] = {
		{ "httpProxy", "HTTP_PROXY", "http_proxy" }, { "httpsProxy", "HTTPS_PROXY", "https_proxy" },
		{ "ftpProxy", "FTP_PROXY", "ftp_proxy" }, { "noProxy", "NO_PROXY", "no_proxy" },
		{ "allProxy", "ALL_PROXY", "all_proxy" },
	};
	struct err ignored;
	char *config = config_folder(), *path = xasprintf("%s/config.json", config), *engine = docker_where(&ignored);
	char *host = xasprintf("unix://%s", engine ? engine : usual_socket);
	json_t *doc = json_read_file(path, CONFIG_LIMIT, &ignored), *arguments = json_object();
	const json_t *proxies = json_get(doc, "proxies"), *own = json_get(proxies, host);
	for (size_t i = 0; i < ARRAY_LEN(variables); i++) {
		const char *value = json_get_string(own ? own : json_get(proxies, "default"), variables[i].key, "");
		if (!*value)
			continue;
		json_object_set_new(arguments, variables[i].upper, json_string(value));
		json_object_set_new(arguments, variables[i].lower, json_string(value));
	}
	json_decref(doc);
	free(host);
	free(engine);
	free(path);
	free(config);
	return arguments;
}
