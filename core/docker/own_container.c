#include "docker_pods.h"

#include <stdlib.h>

#include "base/files.h"

enum { MOUNTINFO_MAX_BYTES = 4 << 20 };

/* An engine mounts /etc/hostname from a folder that is named after the container. A line of mountinfo has that file's
 * path and then the mount point (proc(5)). The paths end in ID/hostname for Docker, ID/userdata/hostname for Podman. */
bool own_container_id(const char *mountinfo, char id[CONTAINER_ID_LENGTH + 1])
{
	const char *end = strstr(mountinfo, "/hostname /etc/hostname ");
	for (const char *at = end; at && at > mountinfo && *at != ' '; at--)
		if (*at == '/' && strspn(at + 1, "0123456789abcdef") == CONTAINER_ID_LENGTH) {
			memcpy(id, at + 1, CONTAINER_ID_LENGTH);
			id[CONTAINER_ID_LENGTH] = '\0';
			return true;
		}
	return false;
}

json_t *own_container_inspect(struct docker *d)
{
	struct buf mountinfo = BUF_EMPTY;
	struct err ignored; /* an engine that runs inside this container does not know it, and shares its paths */
	char id[CONTAINER_ID_LENGTH + 1];
	json_t *container = NULL;
	const char *name = getenv("DLAB_CONTAINER_NAME"); /* under docker/lab/run, /etc/hostname is the hub's */
	if (name)
		docker_do(d, "GET", NULL, &container, &ignored, "/containers/%s/json", name);
	else if (file_read("/proc/self/mountinfo", MOUNTINFO_MAX_BYTES, &mountinfo, &ignored) == 0 &&
	    own_container_id(buf_cstr(&mountinfo), id))
		docker_do(d, "GET", NULL, &container, &ignored, "/containers/%s/json", id);
	buf_done(&mountinfo);
	return container;
}

static const json_t *innermost_mount(const json_t *mounts, const char *path, size_t *length)
{
	const json_t *found = NULL;
	*length = 0;
	for (size_t i = 0; i < json_array_size(mounts); i++) {
		const char *target = json_get_string(json_array_get(mounts, i), "Destination", "");
		size_t n = strlen(target);
		if (n > *length && strncmp(path, target, n) == 0 && (path[n] == '\0' || path[n] == '/')) {
			found = json_array_get(mounts, i);
			*length = n;
		}
	}
	return found;
}

char *own_container_host_path(const json_t *container, const char *path, struct err *e)
{
	if (!container)
		return xstrdup(path);
	size_t length;
	const char *source = json_get_string(innermost_mount(json_get(container, "Mounts"), path, &length), "Source", "");
	if (*source) /* a tmpfs has none */
		return xasprintf("%s%s", source, path + length);
	err_set(e, "%s exists only inside dlab's container, so the nodes' containers cannot mount it: work in a folder "
		"that is mounted from the host, and start the container as `dlab guide container` shows", path);
	return NULL;
}

bool own_container_sees_host_pids(const json_t *container)
{
	return !container || strcmp(json_get_string(json_get(container, "HostConfig"), "PidMode", ""), "host") == 0;
}
