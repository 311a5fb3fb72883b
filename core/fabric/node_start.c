#include "node_start.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

#include "base/files.h"
#include "base/lab_sdk.h"
#include "base/workspace.h"
#include "process/fast_start/fork_server.h"
#include "process/guard.h"
#include "process/profile.h"
#include "process/program_kind.h"
#include "process/rough_clock.h"
#include "process/stranger.h"
#include "sandbox/box.h"
#include "launcher.h"
#include "server_node.h"
#include "stack_probe.h"

extern char **environ;

/* By the clock that tells the date: the one that programs in every language can read. */
static int64_t began_ms(int64_t now)
{
	struct timespec t;
	clock_gettime(CLOCK_REALTIME, &t);
	return ((int64_t)t.tv_sec * NS_PER_S + t.tv_nsec - now) / NS_PER_MS;
}

char *node_peers(const struct lanes *l, const int *port)
{
	struct buf peers = BUF_EMPTY;
	for (int i = 0; i < l->nodes; i++)
		buf_printf(&peers, "%s%s=127.0.0.1:%d", i ? "," : "", lane_name(l, i), port[i]);
	buf_cstr(&peers);
	return peers.s;
}

/* The node's own entry of DLAB_PEERS. */
static char *listen_variable(const char *peers, int node)
{
	for (int i = 0; i <= node; i++)
		peers = strchr(peers, '=') + 1;
	return xasprintf("DLAB_LISTEN=%.*s", (int)strcspn(peers, ","), peers);
}

int node_host_variables(const char *peers, int node, char **entries)
{
	int n = 0;
	for (const char *name = peers; *name; name += *name == ',') {
		const char *host = strchr(name, '=') + 1;
		int host_length = (int)strcspn(host, ":");
		if (node-- == 0)
			entries[n++] = xasprintf("DLAB_HOST=%.*s", host_length, host);
		entries[n++] = xasprintf("DLAB_HOST_%.*s%.*s", (int)(host - name), name, host_length, host);
		name += strcspn(name, ",");
	}
	return n;
}

char *node_data_dir(const struct cluster *c, int node)
{
	bool is_twin = c->has_twin && node == c->lanes->nodes - 1;
	const char *root = c->kept_data ? c->kept_data : c->data_root;
	char *dir = xasprintf("%s/%s%s", root, lane_name(c->lanes, node), is_twin ? "-twin" : "");
	mkdir(dir, 0777);
	return dir;
}

/* None of these comes from whoever started dlab, who may be a node. */
static bool is_ours(const char *entry)
{
	static const char *const names[] = { "DLAB_NODE", "DLAB_SESSION", "DLAB_DATA_DIR", "DLAB_LISTEN", "DLAB_PEERS",
		"DLAB_CONFIG", "DLAB_SEED", "DLAB_LOCKSTEP", "DLAB_NOW_MS", "DLAB_BEGAN_MS", "DLAB_STACKS", "PYTHONHASHSEED" };
	size_t n = strcspn(entry, "=");
	for (size_t i = 0; i < ARRAY_LEN(names); i++)
		if (strlen(names[i]) == n && memcmp(entry, names[i], n) == 0)
			return true;
	return false;
}

/* One of these entries has its name. */
static bool is_said(char *const *said, int n, const char *entry)
{
	size_t name = strcspn(entry, "=") + 1;
	for (int i = 0; i < n; i++)
		if (strncmp(said[i], entry, name) == 0)
			return true;
	return false;
}

/* Who is not trusted gets only what programs of the system need. */
static bool is_passed_on(const struct cluster *c, const char *entry)
{
	bool known = box_knows(entry) || (c->strangers && strncmp(entry, "PATH=", 5) == 0);
	if (is_server_node(c->argv) && !c->boxes) /* so that a seed repeats in another terminal */
		return strncmp(entry, "PATH=", 5) == 0;
	return !is_ours(entry) && ((!c->boxes && !c->strangers) || known);
}

static bool needs_hash_keys(const struct router *r)
{
	const struct cluster *c = r->cluster;
	return r->lockstep && c->data_root && c->argv && program_kind_of(c->argv[0], c->cwd) == BINARY_RUST;
}

/* Its entries for the library with the rough clock and the hash keys. */
static int clock_env(const struct cluster *c, int64_t begin_ns, char **entries)
{
	if (c->boxes)
		return rough_clock_env(BOX_CLOCK, begin_ns, entries);
	char *path = xasprintf("%s/clock.so", c->data_root);
	int n = rough_clock_put(path) ? rough_clock_env(path, begin_ns, entries) : 0;
	free(path);
	return n;
}

static unsigned hash_seed(const struct router *r, int node)
{
	return python_hash_seed(r->cluster->seed, node, (unsigned)r->node[node].incarnation);
}

/* With or without a fork server, so that both give the same run. */
static bool starts_instantly(const struct cluster *c)
{
	char **command = c->has_disks ? python_command_from_stdin(c->argv, c->cwd ? c->cwd : ".") : NULL;
	bool is_python = command;
	if (command)
		command_free(command);
	return is_python;
}

/* As long as the stack probe's entry. Go copies its environment to the heap, so one more entry would move its system
 * calls, and in virtual time the rerun for source lines would differ. */
#define STACK_PROBE_PLACEHOLDER "DLAB_PROBES=0"

/* The environment of a node that is about to start. `keeps_time`: it has a clock of its own. */
static char **node_env(const struct router *r, int64_t now, int node, const struct node_door *door, bool keeps_time)
{
	const struct cluster *c = r->cluster;
	size_t n = 0;
	while (environ[n])
		n++;
	char **env = xcalloc(n + 20 + NODE_HOST_ENTRIES + ROUGH_CLOCK_ENTRIES + STACK_PROBE_ENTRIES, sizeof *env), **at = env;
	bool preloads = c->clock_ns || (!keeps_time && needs_hash_keys(r));
	int ours = preloads ? clock_env(c, keeps_time ? VTIME_EPOCH_S * NS_PER_S : c->clock_ns, at) : 0;
	ours += c->probe ? stack_probe_env(c->probe, at + ours) : 0;
	if (door && door->port > 0 && c->has_hosts && c->kind == CLUSTER_SOCKETS) { /* a server node sets them itself */
		ours += node_host_variables(door->peers, node, at + ours);
		if (r->lockstep)
			env[ours++] = xasprintf("HOSTNAME=%s", lane_name(c->lanes, node));
	}
	char *python_path = c->boxes || c->strangers ? NULL : lab_sdk_python_path(c->argv, c->cwd);
	if (python_path)
		env[ours++] = xasprintf("PYTHONPATH=%s", python_path);
	free(python_path);
	at += ours;
	if (!c->probe && keeps_time && r->lockstep && program_kind_of(c->argv[0], c->cwd) == BINARY_GO &&
		c->kind != CLUSTER_SOCKETS)
		*at++ = xstrdup(STACK_PROBE_PLACEHOLDER);
	for (size_t i = 0; i < n; i++)
		if (is_passed_on(c, environ[i]) && !is_said(env, ours, environ[i]))
			*at++ = xstrdup(environ[i]);
	*at++ = xasprintf("DLAB_NODE=%s", lane_name(c->lanes, node));
	*at++ = xasprintf("DLAB_SESSION=%s", c->marker);
	char *dir = node_data_dir(c, node);
	*at++ = xasprintf("DLAB_DATA_DIR=%s", c->boxes ? BOX_DATA : dir);
	free(dir);
	if (c->strangers)
		*at++ = xstrdup("HOME=/"); /* where it can leave nothing for its next life */
	if (c->boxes) {
		*at++ = xasprintf("PATH=%s", box_path());
		*at++ = xstrdup("HOME=/tmp");
	}
	if (door && door->port > 0) {
		*at++ = listen_variable(door->peers, node);
		*at++ = xasprintf("DLAB_PEERS=%s", door->peers);
	}
	if (c->forwards_ports)
		*at++ = xstrdup("DLAB_SERVED=1");
	if (c->config.n)
		*at++ = xasprintf("DLAB_CONFIG=%.*s", SLICE_ARG(c->config));
	uint64_t seed = router_next_seed(r, node);
	*at++ = xasprintf("DLAB_SEED=%llu", (unsigned long long)seed);
	const struct local_clock *clock = &r->node[node].clock.local;
	if (r->lockstep) {
		if (!is_said(env, (int)(at - env), VTIME_DOTNET "="))
			*at++ = xstrdup(VTIME_DOTNET "=0");
		if (keeps_time) {
			*at++ = xstrdup(VTIME_NO_LEAKS);
			if (!is_said(env, (int)(at - env), VTIME_JAVA "="))
				*at++ = xstrdup(VTIME_JAVA "=" VTIME_JAVA_OPTIONS);
			*at++ = xasprintf("DLAB_BEGAN_MS=%lld", (long long)(VTIME_EPOCH_S * 1000 + clock->step_ns / NS_PER_MS));
		} else {
			*at++ = xstrdup("DLAB_LOCKSTEP=1");
			*at++ = xasprintf("DLAB_NOW_MS=%lld", (long long)(local_clock_monotonic(clock, now) / NS_PER_MS));
		}
		/* Python's own hash of a text differs from process to process, as it does outside, and not from run to run. */
		bool is_own = keeps_time && !c->has_disks;
		*at++ = xasprintf("PYTHONHASHSEED=%u", is_own ? 1 + (unsigned)(seed % UINT32_MAX) : hash_seed(r, node));
	} else {
		*at++ = xasprintf("DLAB_BEGAN_MS=%lld", (long long)began_ms(now));
	}
	/* A server's stdout is its log, and Python would hold it back until the process exits. */
	bool is_server = c->kind == CLUSTER_SOCKETS || is_server_node(c->argv);
	if (is_server && !is_said(env, (int)(at - env), "PYTHONUNBUFFERED="))
		*at++ = xstrdup("PYTHONUNBUFFERED=1");
	return env;
}

char **node_environment(const struct router *r, int64_t now, int node)
{
	return node_env(r, now, node, NULL, r->node[node].keeps_time);
}

/* For child_spec.start: a node that has a clock of its own. */
struct vtime_place {
	struct vtime **vtime;
	struct vtime_spec spec;      /* but for what a child_spec says */
	const struct box_place *box; /* NULL: in none */
};

/* What vtime_spec.make needs of a node in a box. */
struct boxed {
	const struct box_place *place;
	struct child *child;
};

static pid_t make_in_box(void *ctx, const struct vtime_spec *v)
{
	const struct boxed *b = ctx;
	const struct child_spec spec = { .argv = v->argv, .env = v->env, .cwd = v->cwd };
	struct err ignored;
	int rc = box_start(b->place, &spec, v->fd, b->child, &ignored);
	errno = rc > 0 ? rc : EPERM;
	return rc == 0 ? b->child->pid : -1;
}

static int start_vtime(const void *ctx, const struct child_spec *spec, const int fds[3], struct child *child,
	struct err *e)
{
	const struct vtime_place *p = ctx;
	struct boxed boxed = { p->box, child };
	struct vtime_spec whole = p->spec;
	(void)e;
	whole.argv = spec->argv;
	whole.env = spec->env;
	whole.cwd = spec->cwd;
	memcpy(whole.fd, fds, sizeof whole.fd);
	whole.make = p->box ? make_in_box : NULL;
	whole.ctx = &boxed;
	*p->vtime = vtime_start(&whole);
	if (*p->vtime) {
		child->pid = vtime_pid(*p->vtime);
		return 0;
	}
	int error = errno;
	child->reaped = true; /* by vtime_start */
	child_kill(child);
	return error;
}

static enum start_timing timing_of(const struct router *r, bool in_vtime)
{
	const enum manner *manner = r->cluster->manner;
	if (!r->lockstep)
		return TIMING_REAL;
	if (in_vtime)
		return TIMING_VIRTUAL;
	return manner && *manner == MANNER_LOCKSTEP ? TIMING_LOCKSTEP : TIMING_UNKNOWN;
}

static int spawn(const struct router *r, const struct box_place *place, const struct vtime_place *vtime,
	const struct child_spec *spec, struct child *child, struct err *e)
{
	const struct cluster *c = r->cluster;
	const struct start_facts facts = { .timing = timing_of(r, vtime), .node = place->node,
		.isolation = c->strangers ? ISOLATION_USER : c->boxes ? ISOLATION_SANDBOX : ISOLATION_NONE,
		.has_disk = c->has_disks, .has_sockets = vtime && vtime->spec.net, .has_rough_clock = c->clock_ns };
	const struct launch node = { .spec = spec, .hash_seed = hash_seed(r, place->node), .folder = c->data_root,
		.box = c->boxes ? place : NULL, .clock = vtime ? &vtime->spec : NULL, .vtime = vtime ? vtime->vtime : NULL };
	return launcher_spawn(c->launcher, facts, &node, child, e);
}

static int start(const struct router *r, int node, char **env, struct vtime_place *vtime, struct child *child,
	struct err *e)
{
	const struct cluster *c = r->cluster;
	char *data = node_data_dir(c, node);
	uid_t user = stranger_node(node);
	if (c->strangers && chown(data, user, user) != 0) {
		int rc = err_errno(e, "cannot give %s to the node's user", data);
		free(data);
		command_free(env);
		return rc;
	}
	char **argv = c->strangers && !vtime ? stranger_command(user, c->cwd, c->argv) : NULL;
	struct box_place place = { .boxes = c->boxes, .node = node,
		.box = { .home = c->cwd, .data = data, .network = c->kind == CLUSTER_SOCKETS && !vtime } };
	struct child_spec spec = { .argv = argv ? argv : c->argv, .env = env, .cwd = c->cwd,
		.start = c->boxes ? box_start : NULL, .start_ctx = &place };
	if (vtime) {
		place.box.keeps_time = true;
		place.box.once = vtime->spec.net;
		vtime->box = c->boxes ? &place : NULL;
		spec.start = start_vtime;
		spec.start_ctx = vtime;
	}
	int rc;
	PROFILED(PROFILE_STARTS, rc = spawn(r, &place, vtime, &spec, child, e));
	if (argv)
		command_free(argv);
	free(data);
	command_free(env);
	if (rc == 0 && c->guard)
		guard_announce(c->guard, child->pid);
	return rc;
}

struct user_ids node_user(const struct cluster *c, int node)
{
	return c->strangers ? stranger_ids(stranger_node(node), c->cwd) : (struct user_ids){ 0, 0 };
}

int node_start(const struct router *r, int64_t now, int node, const struct node_door *door, struct child *child,
	struct err *e)
{
	return start(r, node, node_env(r, now, node, door, false), NULL, child, e);
}

int node_start_in_vtime(const struct router *r, int64_t now, int node, const struct node_door *door,
	const struct node_storage *storage, struct child *child, struct vtime **v, struct err *e)
{
	const struct cluster *c = r->cluster;
	uint64_t seed = router_next_seed(r, node);
	struct vtime_place place = { .vtime = v, .spec = { .is_heard = true, .seed = seed,
		.now_ns = now + vtime_start_delay(seed), .clock = r->node[node].clock.local, .disk = storage->disk,
		.turns = c->turns, .name = lane_name(c->lanes, node), .files = storage->times, .net = door->net, .host = node,
		.starts_instantly = starts_instantly(c), .user = node_user(c, node), .processes_max = NODE_THREADS } };
	return start(r, node, node_env(r, now, node, door, true), &place, child, e);
}

bool node_hoards(const struct cluster *c, const struct child *child, int node, char why[HOARD_TEXT_MAX])
{
	char *data = node_data_dir(c, node);
	struct proc_sum sum = child_holds(child);
	enum hoard hoard = hoard_find(&sum, data);
	free(data);
	if (hoard)
		hoard_say(hoard, why);
	return hoard;
}
