#include "compose_project.h"

#include <errno.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/file_list.h"
#include "base/files.h"

const char *container_name(const json_t *container)
{
	const json_t *names = json_get(container, "Names");
	for (size_t i = 0; i < json_array_size(names); i++) {
		const char *name = json_string_value(json_array_get(names, i));
		if (name && *name && !strchr(name + 1, '/')) /* the others are links */
			return name + 1;
	}
	return "";
}

bool container_is_running(const json_t *container)
{
	return word_in(json_text(container, "State"), "running paused restarting");
}

bool container_is_service(const json_t *container)
{
	return strcmp(json_text(json_get(container, "Labels"), "com.docker.compose.oneoff"), "False") == 0;
}

/* A socket or a device holds no data. Unrelated containers often share a single file, such as /etc/localtime. */
static bool may_hold_data(const char *path, bool is_known_copy)
{
	struct stat st;
	return stat(path, &st) == 0 && (S_ISDIR(st.st_mode) || (is_known_copy && S_ISREG(st.st_mode)));
}

/* A path in another user's private folder is not missing. */
static bool is_missing(const char *path)
{
	return access(path, F_OK) != 0 && errno == ENOENT;
}

/* The engine still lists a mount's old source after a rename. /proc shows what is really mounted, but only to root and
 * to the container's user. Without it, a running twin whose source has vanished is assumed to use `path`. */
static bool is_renamed_source(struct docker *d, const char *path, const json_t *other, const json_t *mount,
	bool is_twin)
{
	json_t *details = NULL;
	docker_do(d, "GET", NULL, &details, &(struct err){ "" }, "/containers/%s/json", json_text(other, "Id"));
	char *mounted = xasprintf("/proc/%d/root%s", (int)json_get_int(json_get(details, "State"), "Pid", 0),
		json_text(mount, "Destination"));
	bool is_renamed = file_exists(mounted) ? path_same_file(path, mounted) :
		is_twin && container_is_running(other) && is_missing(json_text(mount, "Source"));
	free(mounted);
	json_decref(details);
	return is_renamed;
}

/* `volume` is one of the service's, and `mount` one of the other container's. The other container is a twin if it
 * belongs to a service of the same name, and has this mount at the same target. */
static const char *shared_data(const struct compose_project *p, const struct compose_node *node,
	const json_t *volume, const json_t *own, const json_t *other, const json_t *mount)
{
	const char *source = json_text(volume, "source"), *type = json_text(volume, "type");
	bool is_same_service = container_is_service(other) &&
		strcmp(json_text(json_get(other, "Labels"), "com.docker.compose.service"), node->service) == 0;
	bool is_copy = is_same_service || (own && strcmp(json_text(own, "Command"), json_text(other, "Command")) == 0);
	bool is_same_target = strcmp(json_text(volume, "target"), json_text(mount, "Destination")) == 0;
	if (!is_copy && (own || !is_same_target))
		return NULL;
	if (!*source || json_is_true(json_get(volume, "read_only")) || !json_is_true(json_get(mount, "RW")))
		return NULL;
	if (strcmp(type, "volume") == 0) {
		const char *name = json_get_string(json_get(json_get(p->config, "volumes"), source), "name", source);
		return strcmp(json_text(mount, "Name"), name) == 0 ? json_text(mount, "Name") : NULL;
	}
	if (strcmp(type, "bind") != 0)
		return NULL;
	char *path = compose_unescape(source);
	const char *listed = json_text(mount, "Source");
	bool is_twin = is_same_service && is_same_target, is_shared;
	if (is_missing(path)) /* it was renamed under our running service, or the engine has yet to create it */
		is_shared = (is_twin && container_is_running(own)) || strcmp(path, listed) == 0;
	else
		is_shared = may_hold_data(path, is_copy) &&
			(path_same_file(path, listed) || is_renamed_source(p->docker, path, other, mount, is_twin));
	free(path);
	return is_shared ? listed : NULL;
}

const char *compose_contested_data(const struct compose_project *p, int node, const json_t *own, const json_t *other)
{
	const json_t *volumes = json_get(p->node[node].definition, "volumes"), *mounts = json_get(other, "Mounts");
	for (size_t i = 0; i < json_array_size(volumes); i++)
		for (size_t k = 0; k < json_array_size(mounts); k++) {
			const char *data = shared_data(p, &p->node[node], json_array_get(volumes, i), own, other,
				json_array_get(mounts, k));
			if (data)
				return data;
		}
	return NULL;
}
