#include "compose_project.h"

#include <stdlib.h>
#include <sys/stat.h>

#include "file_list.h"
#include "files.h"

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

/* `volume` is one of the service's, and `mount` one of the other container's. */
static const char *shared_data(const struct compose_project *p, const json_t *volume, const json_t *mount,
	bool is_known_copy)
{
	const char *source = json_text(volume, "source"), *type = json_text(volume, "type");
	if (!*source || json_is_true(json_get(volume, "read_only")) || !json_is_true(json_get(mount, "RW")))
		return NULL;
	if (strcmp(type, "volume") == 0) {
		const char *name = json_get_string(json_get(json_get(p->config, "volumes"), source), "name", source);
		return strcmp(json_text(mount, "Name"), name) == 0 ? json_text(mount, "Name") : NULL;
	}
	char *path = compose_unescape(source);
	bool is_shared = strcmp(type, "bind") == 0 && path_same_file(path, json_text(mount, "Source")) &&
		may_hold_data(path, is_known_copy);
	free(path);
	return is_shared ? json_text(mount, "Source") : NULL;
}

static bool is_copy(const struct compose_node *node, const json_t *own, const json_t *other)
{
	const char *service = json_text(json_get(other, "Labels"), "com.docker.compose.service");
	if (container_is_service(other) && strcmp(service, node->service) == 0)
		return true;
	return own && strcmp(json_text(own, "Command"), json_text(other, "Command")) == 0;
}

const char *compose_contested_data(const struct compose_project *p, int node, const json_t *own, const json_t *other)
{
	const json_t *volumes = json_get(p->node[node].definition, "volumes"), *mounts = json_get(other, "Mounts");
	bool is_known_copy = is_copy(&p->node[node], own, other);
	for (size_t i = 0; i < json_array_size(volumes); i++)
		for (size_t k = 0; k < json_array_size(mounts); k++) {
			const json_t *volume = json_array_get(volumes, i), *mount = json_array_get(mounts, k);
			bool may_be_copy = !own && strcmp(json_text(volume, "target"), json_text(mount, "Destination")) == 0;
			const char *data = is_known_copy || may_be_copy ? shared_data(p, volume, mount, is_known_copy) : NULL;
			if (data)
				return data;
		}
	return NULL;
}
