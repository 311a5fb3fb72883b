#include "launcher.h"

#include <stdlib.h>
#include <unistd.h>

#include "base/workspace.h"
#include "process/fast_start/fork_server.h"
#include "sandbox/box.h"

struct copy_order {
	struct snapshot_servers *servers;
	const struct launch *node;
};

static bool is_in_box_path(const char *program)
{
	const char *slash = strrchr(program, '/');
	char *path = xasprintf(":%s:", box_path()),
		*folder = xasprintf(":%.*s:", (int)(slash ? slash - program : 0), program);
	bool found = slash && strstr(path, folder);
	free(folder);
	free(path);
	return found;
}

static bool is_below(const char *path, const char *folder)
{
	char *real = realpath(path, NULL), *top = realpath(folder, NULL);
	bool below = !real || !top || (strncmp(real, top, strlen(top)) == 0 && real[strlen(top)] == '/');
	free(top);
	free(real);
	return below;
}

/* A server outlives its nodes, so it must not run anything that a submission chose: an interpreter of its own, a
 * virtual environment with .pth files, or a version manager's shim, which reads the workspace. */
static bool has_system_interpreter(char *const *argv, const char *home)
{
	struct err ignored;
	char *word = argv[strcmp(argv[0], "/usr/bin/env") == 0];
	char **found = command_resolve((char *[]){ word, NULL }, home, &ignored);
	if (!found)
		return false;
	bool is_system = is_in_box_path(found[0]) && !strstr(found[0], "/shims/") && !is_below(found[0], home);
	*strrchr(found[0], '/') = '\0'; /* a virtual environment's python3 is a link that leads out of it */
	is_system = is_system && !is_below(found[0], home);
	command_free(found);
	return is_system;
}

static bool run_in_new_box(void *place, char *const *argv, int out)
{
	struct err ignored;
	const char *home = ((const struct box_place *)place)->box.home;
	return has_system_interpreter(argv, home) && box_run(&(struct box){ .home = home }, argv, out, &ignored) == 0;
}

static pid_t start_server(void *place, const struct vtime_spec *spec)
{
	const struct box_place *p = place;
	return has_system_interpreter(spec->argv, p->box.home) ? box_start_server(p, spec->argv, spec->env, spec->fd) : -1;
}

/* For child_spec.start. */
static int start_copy(const void *ctx, const struct child_spec *spec, const int fds[3], struct child *child,
	struct err *e)
{
	const struct copy_order *order = ctx;
	const struct launch *w = order->node;
	struct vtime_spec node = w->clock ? *w->clock : (struct vtime_spec){ 0 };
	node.env = spec->env;
	memcpy(node.fd, fds, sizeof node.fd);
	struct snapshot_sandbox sandbox = { .server = w->box ? box_prepare(w->box, spec, fds, child) : NULL,
		.run = run_in_new_box, .start_server = start_server, .ctx = (void *)(uintptr_t)w->box };
	const struct snapshot_start start = { w->hash_seed, &node, w->clock ? w->vtime : NULL, w->box ? &sandbox : NULL };
	pid_t pid = w->box && !sandbox.server ? -1 : snapshot_servers_start(order->servers, &start);
	if (pid < 0) {
		child_kill(child); /* sweeps the sandbox */
		return err_set(e, "the fork server is unavailable");
	}
	child->pid = pid;
	return 0;
}

const char *snapshot_start_node(struct snapshot_servers *servers, const struct launch *node, struct child *child)
{
	struct err ignored;
	const struct copy_order order = { servers, node };
	struct child_spec copy = *node->spec;
	copy.start = start_copy;
	copy.start_ctx = &order;
	if (!snapshot_servers_failure(servers) && child_spawn(child, &copy, &ignored) == 0)
		return NULL;
	const char *failure = snapshot_servers_failure(servers);
	return failure ? failure : "the node's sandbox or pipes could not be prepared for a snapshot";
}
