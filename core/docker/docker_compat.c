#include "docker_pods.h"

#include <stdlib.h>

#include "base/compare.h"

static bool kernel_is_at_least(const char *version, long major, long minor)
{
	char *rest;
	long first = strtol(version, &rest, 10);
	return first > major || (first == major && *rest == '.' && strtol(rest + 1, NULL, 10) >= minor);
}

int docker_features(struct docker *d, struct engine_features *features, struct err *e)
{
	json_t *info = NULL;
	if (docker_do(d, "GET", NULL, &info, e, "/info") != 0)
		return -1;
	const json_t *options = json_get(info, "SecurityOptions");
	features->rootless = false;
	for (size_t i = 0; i < json_array_size(options); i++) {
		const char *option = json_string_value(json_array_get(options, i));
		if (option && strcmp(option, "name=rootless") == 0)
			features->rootless = true;
	}
	features->cgroups = !features->rootless || strcmp(json_get_string(info, "CgroupDriver", ""), "systemd") == 0;
	features->tmpfs_copies_up = json_get(info, "BuildahVersion") != NULL;
	features->has_rto_max = kernel_is_at_least(json_get_string(info, "KernelVersion", ""), 6, 15);
	json_decref(info);
	return 0;
}

/* Podman reports a conflict with the generic status 500, so only the text identifies it. */
bool docker_error_is_subnet_conflict(const struct err *e)
{
	static const char *const phrases[] = {
		"overlap",                  /* Docker */
		"already used on the host", /* Podman */
		"being used by a",          /* older Podman: "... network interface", "... cni configuration" */
	};
	return contains_any(e->text, phrases, ARRAY_LEN(phrases));
}

bool docker_error_is_not_running(const struct err *e)
{
	static const char *const phrases[] = { "not running", "not paused", "stopped container" /* runc */,
		"already paused", "can only kill running" /* Podman */ };
	return contains_any(e->text, phrases, ARRAY_LEN(phrases));
}
