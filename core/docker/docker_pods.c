#include "docker_pods.h"

#include <ftw.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/compare.h"
#include "base/files.h"
#include "base/lab_sdk.h"
#include "base/workspace.h"
#include "fabric/node_start.h"
#include "fabric/server_node.h"
#include "process/guard.h"
#include "process/status_line.h"
#include "docker_image.h"
#include "docker_sweep.h"

#define HARNESS_FOLDER "/dlab-harness" /* docker/pod.h */
#define TOOLS_FOLDER "/dlab-tools"     /* likewise */

enum {
	SUBNETS = 256, FIRST_HOST = 10, FIRST_PORT = 10000, PORTS = 20000,
	NOBODY = 65532, AGENT_MEMORY_MB = 256, MOUNTS_MAX = 24, CLOSE_LIMIT_MS = 10000, AGENT_START_LIMIT_MS = 60000
};

/* --- the network --- */

/* An internal network drops multicast and 255.255.255.255. Nodes that may use those are kept in by their firewall, and
 * by the lack of address translation. */
static json_t *network_body(const struct pods *p, int subnet)
{
	char range[24];
	bool is_internal = !p->cluster->has_hosts;
	snprintf(range, sizeof range, "10.199.%d.0/24", subnet);
	return json_pack("{s:s, s:b, s:b, s:{s:s, s:s*}, s:{s:[{s:s}]}, s:o}", "Name", p->run, "Internal", is_internal,
		"CheckDuplicate", 1, "Options", "com.docker.network.driver.mtu", "65535",
		"com.docker.network.bridge.enable_ip_masquerade", is_internal ? NULL : "false",
		"IPAM", "Config", "Subnet", range,
		"Labels", docker_labels(p->run, p->cluster->marker, NULL, NULL));
}

/* Another run, or another program, may have a range already: then the next one. */
static int make_network(struct pods *p, struct err *e)
{
	uint64_t first = hash_bytes(0, p->run, strlen(p->run));
	for (int i = 0; i < SUBNETS; i++) {
		int subnet = (int)((first + (uint64_t)i) % SUBNETS);
		if (docker_do(p->docker, "POST", network_body(p, subnet), NULL, e, "/networks/create") == 0) {
			for (int n = 0; n < PODS_MAX; n++)
				snprintf(p->address[n], sizeof p->address[n], "10.199.%u.%u",
					(unsigned)subnet & 0xff, (unsigned)(FIRST_HOST + n) & 0xff);
			return 0;
		}
		if (!docker_error_is_subnet_conflict(e))
			return err_wrap(e, "cannot create a network");
	}
	return err_set(e, "every subnet from 10.199.0.0/24 to 10.199.255.0/24 is in use: "
		"see `docker network ls`, and remove a network that you do not need");
}

/* --- what both containers have --- */

const char *pod_owner(const struct pods *p, int pod)
{
	return pod < p->cluster->lanes->nodes ? lane_name(p->cluster->lanes, pod) : "the clients";
}

static bool is_clients(const struct pods *p, int pod)
{
	return pod == p->cluster->lanes->nodes;
}

static const char *name_of(const struct pods *p, int pod)
{
	return is_clients(p, pod) ? "clients" : lane_name(p->cluster->lanes, pod);
}

static json_t *labels_of(const struct pods *p, int pod, const char *role)
{
	return docker_labels(p->run, p->cluster->marker, name_of(p, pod), role);
}

/* Volumes are created explicitly, because Podman ignores the labels and driver options of a mount. */
static json_t *volume_body(const struct pods *p, int node)
{
	char options[48]; /* Podman 4.3 mistakes size= for a disk quota, so the size is given in pages */
	snprintf(options, sizeof options, "nr_blocks=%ld,mode=0755", ((long)POD_DISK_MB << 20) / sysconf(_SC_PAGESIZE));
	return json_pack("{s:s, s:o, s:s, s:{s:s, s:s, s:s}}", "Name", p->pod[node].name, "Labels", labels_of(p, node, NULL),
		"Driver", "local", "DriverOpts", "type", "tmpfs", "device", "tmpfs", "o", options);
}

/* The labels are repeated in case a request outlives a killed dlab, and Docker recreates the volume for it. */
static json_t *volume_mount(const struct pods *p, int node)
{
	return json_pack("{s:s, s:s, s:s, s:{s:b, s:o}}", "Type", "volume", "Source", p->pod[node].name, "Target", "/dlab",
		"VolumeOptions", "NoCopy", 1, "Labels", labels_of(p, node, NULL));
}

/* The engine fills this volume from the image of the first agent, and the nodes read it. */
static void add_tools_mount(json_t *mounts, const struct pods *p, bool is_read_only)
{
	if (server_image_is_tested(p->cluster))
		json_array_append_new(mounts, json_pack("{s:s, s:o, s:s, s:b, s:{s:b, s:o}}", "Type", "volume",
			"Source", json_sprintf("%s-tools", p->run), "Target", TOOLS_FOLDER, "ReadOnly", is_read_only,
			"VolumeOptions", "NoCopy", is_read_only, "Labels", labels_of(p, 0, NULL)));
}

static char *host_path(const struct pods *p, const char *folder, struct err *e)
{
	char *real = realpath(folder, NULL);
	char *path = own_container_host_path(p->own_container, real ? real : folder, e);
	free(real);
	return path;
}

static json_t *read_only_mount(const struct pods *p, const char *folder, const char *target)
{
	struct err ignored; /* check_shared has reported it */
	char *source = host_path(p, folder, &ignored);
	json_t *mount = json_pack("{s:s, s:s, s:s, s:b}", "Type", "bind", "Source", source ? source : "", "Target", target,
		"ReadOnly", 1);
	free(source);
	return mount;
}

json_t *pods_limits(int memory_mb, int threads, json_t *mounts)
{
	return json_pack("{s:[s], s:[s], s:b, s:I, s:I, s:i, s:{s:s}, s:o}",
		"CapDrop", "ALL", "SecurityOpt", "no-new-privileges", "ReadonlyRootfs", 1,
		"Memory", (json_int_t)memory_mb << 20, "MemorySwap", (json_int_t)memory_mb << 20,
		"PidsLimit", threads, "LogConfig", "Type", "none", "Mounts", mounts);
}

/* --- the agent's container --- */

/* For nft and tc the first would do; iptables wants a raw socket to speak to the kernel. */
static void add_rights(json_t *host)
{
	json_object_set_new(host, "CapAdd", json_pack("[s, s]", "NET_ADMIN", "NET_RAW"));
}

static void print_addresses(struct buf *b, const struct pods *p)
{
	for (int i = 0; i < p->count; i++)
		buf_printf(b, "%s%s", i ? "," : "", p->address[i]);
}

static json_t *agent_command(const struct pods *p, int node)
{
	char me[12], first[12], port[12], token[24];
	struct buf addresses = BUF_EMPTY;
	print_addresses(&addresses, p);
	snprintf(me, sizeof me, "%d", node);
	snprintf(first, sizeof first, "%d", p->cluster->lanes->first);
	snprintf(port, sizeof port, "%d", POD_PORT);
	snprintf(token, sizeof token, "%llx", (unsigned long long)p->token);
	json_t *words = json_pack("[s, s, s, s, s, s]", "pod", me, first, port, token, buf_cstr(&addresses));
	buf_done(&addresses);
	if (is_clients(p, node))
		json_array_append_new(words, json_string("clients"));
	return words;
}

/* A connection that waited out a long cut is to go on soon after it: the kernel's own pause would be two minutes.
 * The kernel gives up after a number of retries, so with shorter pauses, a handshake would fail after about 7 s, and a
 * closed connection (an orphan) would discard its unacknowledged data after 2 s. */
json_t *pods_tcp_settings(const struct pods *p)
{
	json_t *o = json_pack("{s:s}", "net.ipv4.tcp_retries2", "120");
	if (p->engine.has_rto_max) {
		json_object_set_new(o, "net.ipv4.tcp_rto_max_ms", json_string("1000"));
		json_object_set_new(o, "net.ipv4.tcp_syn_retries", json_string("120"));
		json_object_set_new(o, "net.ipv4.tcp_synack_retries", json_string("60"));
		json_object_set_new(o, "net.ipv4.tcp_orphan_retries", json_string("120"));
	}
	return o;
}

/* For a user's ping and tcpdump. */
static json_t *peer_names(const struct pods *p, int node)
{
	json_t *hosts = json_array();
	for (int i = 0; i < p->count; i++)
		if (i != node)
			json_array_append_new(hosts, json_sprintf("%s:%s", name_of(p, i), p->address[i]));
	for (int i = 0; p->cluster->lanes->has_own_names && i < p->cluster->lanes->nodes; i++)
		json_array_append_new(hosts, json_sprintf("n%d:%s", i + 1, p->address[i]));
	return hosts;
}

static json_t *agent_body(const struct pods *p, int node)
{
	json_t *mounts = json_pack("[o]", volume_mount(p, node));
	if (is_clients(p, node))
		json_array_append_new(mounts, read_only_mount(p, p->dial.folder, HARNESS_FOLDER));
	if (node == 0)
		add_tools_mount(mounts, p, false);
	json_t *host = pods_limits(AGENT_MEMORY_MB, POD_THREADS, mounts);
	if (p->port)
		json_object_set_new(host, "Sysctls", pods_tcp_settings(p));
	json_object_set_new(host, "ExtraHosts", peer_names(p, node));
	if (p->cluster->has_hosts) /* or the engine would forward queries to the internet */
		json_object_set_new(host, "Dns", json_pack("[s]", "127.0.0.1"));
	add_rights(host);
	json_object_set_new(host, "AutoRemove", json_true());
	if (!p->cluster->prompt) /* in a live cluster, a user may run tcpdump, which calls setgroups */
		json_array_append_new(json_get(host, "CapAdd"), json_string("SETGID"));
	if (p->engine.rootless) /* see protect_files in docker/agent.c; the cpu controller is usually not delegated */
		json_array_append_new(json_get(host, "CapAdd"), json_string("CHOWN"));
	else
		json_object_set_new(host, "CpuShares", json_integer(4096)); /* a busy node must not slow its network */
	json_object_set_new(host, "NetworkMode", json_string(p->run));
	return json_pack("{s:s, s:o, s:s, s:b, s:b, s:b, s:b, s:b, s:o, s:o, s:{s:{s:{s:{s:s}}}}}",
		"Image", AGENT_IMAGE, "Cmd", agent_command(p, node), "Hostname", name_of(p, node),
		"OpenStdin", 1, "StdinOnce", 1, "AttachStdin", 1, "AttachStdout", 1, "AttachStderr", 1,
		"Labels", labels_of(p, node, "agent"), "HostConfig", host,
		"NetworkingConfig", "EndpointsConfig", p->run, "IPAMConfig", "IPv4Address", p->address[node]);
}

/* --- the learner's container --- */

/* Folders that an image has itself. */
static bool is_system(const char *path)
{
	static const char *const folders[] = {
		"/bin", "/boot", "/dev", "/dlab", "/etc", "/lib", "/lib32", "/lib64", "/libx32", "/proc", "/run", "/sbin", "/sys",
		"/usr", "/var/lib/containerd", "/var/lib/containers", "/var/lib/docker",
	};
	/* Places inside those that hold users' work, or an installed dlab's SDKs and solutions. */
	static const char *const exceptions[] = {
		"/run/media", "/usr/local/share/dlab", "/usr/local/src", "/usr/share/dlab", "/usr/src",
	};
	for (size_t i = 0; i < ARRAY_LEN(exceptions); i++)
		if (path_is_within(path, exceptions[i]))
			return false;
	for (size_t i = 0; i < ARRAY_LEN(folders); i++)
		if (path_is_within(path, folders[i]) || path_is_within(folders[i], path))
			return true;
	return strcmp(path, "/") == 0;
}

/* True when the program is what our PATH gives for its name: then it was typed as a name,
 * and the image's own PATH is asked. */
static bool is_of_path(const char *program)
{
	const char *name = strrchr(program, '/');
	char *copy = xstrdup(getenv("PATH") ? getenv("PATH") : ""), *rest = copy, *found = NULL;
	for (char *one; name && !found && (one = strsep(&rest, ":"));) {
		found = xasprintf("%s%s", one, name);
		if (access(found, X_OK) != 0) {
			free(found);
			found = NULL;
		}
	}
	bool same = found && strcmp(found, program) == 0;
	free(found);
	free(copy);
	return same;
}

/* The image's Python replaces that of an active virtual environment, and gets its packages. An image that the user
 * chose has its own, and the engine may not see those in dlab's own container. Owned; or NULL. */
static char *borrowed_packages(const struct pods *p)
{
	const char *program = p->cluster->argv[0];
	return !p->cluster->image && !p->own_container && is_of_path(program) ? virtual_env_packages(program) : NULL;
}

/* The nodes' PYTHONPATH, which may be empty. Owned. */
static char *python_path(const struct pods *p)
{
	char *with_sdk = lab_sdk_python_path(p->cluster->argv, p->cluster->cwd);
	const char *inherited = with_sdk ? with_sdk : getenv("PYTHONPATH");
	inherited = inherited ? inherited : "";
	char *packages = borrowed_packages(p);
	char *path = xasprintf("%s%s%s", inherited, *inherited && packages ? ":" : "", packages ? packages : "");
	free(packages);
	free(with_sdk);
	return path;
}

/* Folders of the host that a node may read, at their own paths. */
struct folders {
	char *path[MOUNTS_MAX]; /* owned */
	int n;
};

static void folders_add(struct folders *f, const char *path)
{
	char *real = realpath(path, NULL);
	bool wanted = real && !is_system(real) && f->n < MOUNTS_MAX;
	for (int i = 0; i < f->n && wanted; i++)
		wanted = !path_is_within(real, f->path[i]);
	if (wanted)
		f->path[f->n++] = real;
	else
		free(real);
}

static void folders_add_file(struct folders *f, const char *word)
{
	struct stat st;
	if (word[0] != '/' || stat(word, &st) != 0)
		return;
	char *folder = xstrdup(word);
	if (!S_ISDIR(st.st_mode) && strrchr(folder, '/') != folder)
		*strrchr(folder, '/') = '\0';
	folders_add(f, folder);
	free(folder);
}

static void folders_done(struct folders *f)
{
	for (int i = 0; i < f->n; i++)
		free(f->path[i]);
}

static void folders_of_python(struct folders *f, const struct pods *p)
{
	char *copy = python_path(p), *rest = copy;
	for (char *one; (one = strsep(&rest, ":"));)
		folders_add_file(f, one);
	free(copy);
}

static void folders_find(struct folders *f, const struct pods *p)
{
	const struct cluster *c = p->cluster;
	if (is_server_image(c))
		return;
	folders_add(f, c->cwd);
	for (char *const *word = c->argv + is_of_path(c->argv[0]); *word; word++)
		folders_add_file(f, *word);
	folders_of_python(f, p);
}

/* It covers the data folder in the node's volume. */
static json_t *kept_data_mount(const struct pods *p, int node)
{
	char *folder = node_data_dir(p->cluster, node);
	json_t *mount = read_only_mount(p, folder, "/dlab/data");
	json_object_set_new(mount, "ReadOnly", json_false());
	free(folder);
	return mount;
}

static json_t *node_mounts(const struct pods *p, int node)
{
	struct folders f = { .n = 0 };
	json_t *mounts = json_pack("[o]", volume_mount(p, node));
	folders_find(&f, p);
	for (int i = 0; i < f.n; i++)
		json_array_append_new(mounts, read_only_mount(p, f.path[i], f.path[i]));
	if (p->cluster->kept_data)
		json_array_append_new(mounts, kept_data_mount(p, node));
	add_tools_mount(mounts, p, true);
	folders_done(&f);
	return mounts;
}

static json_t *node_command(const struct pods *p)
{
	const struct cluster *c = p->cluster;
	char *packages = borrowed_packages(p);
	const char *program = packages ? "python3" : c->argv[0]; /* the image has no `python` */
	free(packages);
	json_t *words = json_array();
	bool is_looked_up = !is_server_image(c) && is_of_path(program);
	json_array_append_new(words, json_string(is_looked_up ? strrchr(program, '/') + 1 : program));
	for (char *const *word = c->argv + 1; *word; word++)
		json_array_append_new(words, json_string(*word));
	return words;
}

static void add_variable(json_t *env, const char *name, const char *value)
{
	char *text = xasprintf("%s=%s", name, value);
	json_array_append_new(env, json_string(text));
	free(text);
}

/* As on proc, but each node has an address of its own. */
static void add_addresses(json_t *env, const struct pods *p, int node)
{
	struct buf b = BUF_EMPTY;
	buf_printf(&b, "%s:%d", p->address[node], p->port);
	add_variable(env, "DLAB_LISTEN", buf_cstr(&b));
	b.n = 0;
	for (int i = 0; i < p->cluster->lanes->nodes; i++)
		buf_printf(&b, "%s%s=%s:%d", i ? "," : "", lane_name(p->cluster->lanes, i), p->address[i], p->port);
	add_variable(env, "DLAB_PEERS", buf_cstr(&b));
	char *hosts[NODE_HOST_ENTRIES];
	for (int i = 0, n = node_host_variables(buf_cstr(&b), node, hosts); i < n; i++) {
		json_array_append_new(env, json_string(hosts[i]));
		free(hosts[i]);
	}
	if (p->cluster->forwards_ports)
		add_variable(env, "DLAB_SERVED", "1");
	add_variable(env, "PYTHONUNBUFFERED", "1"); /* a server's stdout is its log */
	buf_done(&b);
}

static json_t *container_variables(const struct pods *p, int node)
{
	json_t *env = json_array();
	add_variable(env, "DLAB_NODE", lane_name(p->cluster->lanes, node));
	add_variable(env, "DLAB_DATA_DIR", "/dlab/data");
	add_variable(env, GUARD_VARIABLE, p->cluster->marker);
	add_variable(env, "PYTHONDONTWRITEBYTECODE", "1");
	if (p->port)
		add_addresses(env, p, node);
	if (is_server_image(p->cluster) || server_image_is_tested(p->cluster))
		return env;
	add_variable(env, "HOME", "/tmp");
	char *path = python_path(p);
	if (*path)
		add_variable(env, "PYTHONPATH", path);
	free(path);
	return env;
}

/* Folders in memory: /tmp, and one that hides what other runs of this workspace have left. */
static json_t *memory_folders(const char *cwd, bool copies_up)
{
	json_t *folders = json_object();
	char *tmp = xasprintf("size=%dm,mode=1777", POD_TMP_MB), *runs = cwd ? xasprintf("%s/.dlab", cwd) : NULL;
	if (!cwd || strcmp(cwd, "/tmp") != 0)
		json_object_set_new(folders, "/tmp", json_string(tmp));
	if (runs && file_is_folder(runs))
		json_object_set_new(folders, runs, json_string(copies_up ? "size=4k,mode=0555,notmpcopyup" : "size=4k,mode=0555"));
	free(runs);
	free(tmp);
	return folders;
}

static unsigned node_uid(const struct pods *p)
{
	if (p->engine.rootless)
		return 0;
	return geteuid() ? geteuid() : NOBODY;
}

static json_t *node_body(const struct pods *p, int node)
{
	char user[32];
	char *cwd = realpath(p->cluster->cwd, NULL);
	unsigned uid = node_uid(p), gid = uid && geteuid() ? getegid() : uid;
	snprintf(user, sizeof user, "%u:%u", uid, gid);
	/* Lines come by way of a socket in the volume: who speaks them needs no network, and reaches nobody past its agent. */
	char *network = p->port ? xasprintf("container:%s", p->pod[node].agent) : xstrdup("none");
	json_t *host = pods_limits(POD_MEMORY_MB, POD_THREADS, node_mounts(p, node));
	json_object_set_new(host, "NetworkMode", json_string(network));
	json_object_set_new(host, "OomScoreAdj", json_integer(500));
	json_object_set_new(host, "Ulimits",
		json_pack("[{s:s, s:i, s:i}]", "Name", "nofile", "Soft", POD_FILES, "Hard", POD_FILES));
	json_object_set_new(host, "Tmpfs", memory_folders(cwd, p->engine.tmpfs_copies_up));
	json_t *body = json_pack("{s:s, s:[s, s], s:o, s:s, s:s, s:o, s:o, s:o}", "Image",
		p->image, "Entrypoint", "/dlab/dlab-agent", "node",
		"Cmd", node_command(p), "User", user, "WorkingDir", cwd ? cwd : "/", "Env", container_variables(p, node),
		"Labels", labels_of(p, node, "node"), "HostConfig", host);
	if (is_server_image(p->cluster) || server_image_is_tested(p->cluster))
		server_image_adapt(body, p->cluster);
	free(network);
	free(cwd);
	return body;
}

/* The learner's container runs as somebody else when we are root; that one must be able to read the files. */
static int check_folders(const struct pods *p, struct err *e)
{
	struct folders f = { .n = 0 };
	struct stat st;
	int rc = 0;
	char *cwd = realpath(p->cluster->cwd, NULL);
	if (!cwd || (is_system(cwd) && !is_server_image(p->cluster)))
		rc = err_set(e, "cannot mount the system folder %s into the containers: "
			"run dlab from a workspace or another folder of your own", cwd ? cwd : p->cluster->cwd);
	free(cwd);
	folders_find(&f, p);
	for (int i = 0; i < f.n && rc == 0 && geteuid() == 0; i++)
		if (stat(f.path[i], &st) == 0 && (st.st_mode & 05) != 05) {
			char *word = command_quote(f.path[i]);
			rc = err_set(e, "nodes run as an unprivileged user and cannot read %s: run `chmod o+rx %s`",
				f.path[i], word);
			free(word);
		}
	folders_done(&f);
	return rc;
}

static int check_shared(const struct pods *p, const char *folder, struct err *e)
{
	char *path = host_path(p, folder, e);
	int rc = path ? 0 : -1;
	free(path);
	return rc;
}

static int find_own_container(struct pods *p, struct err *e)
{
	struct folders f = { .n = 0 };
	p->own_container = own_container_inspect(p->docker);
	int rc = pods_need_clients(p->cluster) ? check_shared(p, p->dial.folder, e) : 0;
	folders_find(&f, p);
	for (int i = 0; i < f.n && rc == 0; i++)
		rc = check_shared(p, f.path[i], e);
	folders_done(&f);
	return rc;
}

static int give_to_nobody(const char *path, const struct stat *st, int kind, struct FTW *place)
{
	(void)st, (void)kind, (void)place;
	return lchown(path, NOBODY, NOBODY);
}

/* When dlab runs as root, its nodes do not, and they must be able to change what they saved on another fabric. */
static int prepare_kept_data(const struct pods *p, struct err *e)
{
	enum { OPEN_FOLDERS = 16 };
	int rc = 0;
	for (int i = 0; p->cluster->kept_data && i < p->cluster->lanes->nodes && rc == 0; i++) {
		char *folder = node_data_dir(p->cluster, i);
		rc = check_shared(p, folder, e);
		if (rc == 0 && node_uid(p) == NOBODY && nftw(folder, give_to_nobody, OPEN_FOLDERS, FTW_PHYS) != 0)
			rc = err_errno(e, "cannot give %s to the node's user", folder);
		free(folder);
	}
	return rc;
}

static int prepare_images(struct pods *p, struct err *e)
{
	const struct cluster *c = p->cluster;
	const struct runtime_image *runtime = c->image ? NULL : is_server_node(c->argv) ?
		runtime_image_for_servers(c->argv, node_uid(p), c->arena) : runtime_image_for(c->argv, c->cwd);
	p->image = c->image ? c->image : runtime ? runtime->name : AGENT_IMAGE;
	if (runtime && (runtime_image_check(runtime, c->argv, c->cwd, e) != 0 ||
	    docker_prepare_runtime_image(p->docker, runtime, e) != 0))
		return -1;
	return docker_prepare_images(p->docker, c->image, e);
}

/* --- all of them side by side --- */

/* Calls for every pod, waited for together. */
struct calls {
	struct docker_call call[PODS_MAX];
	size_t n;
};

static int finish(struct pods *p, struct calls *c, struct err *e)
{
	int rc = docker_finish(p->docker, c->call, c->n, e);
	for (size_t i = 0; i < c->n; i++)
		docker_call_done(&c->call[i]);
	c->n = 0;
	return rc;
}

static int make_agents(struct pods *p, struct calls *c, struct err *e)
{
	for (int i = p->reused; i < p->count; i++)
		docker_send(p->docker, &c->call[c->n++], "POST", volume_body(p, i), "/volumes/create");
	if (finish(p, c, e) != 0)
		return err_wrap(e, "cannot create the nodes' volumes");
	for (int i = p->reused; i < p->count; i++)
		docker_send(p->docker, &c->call[c->n++], "POST", agent_body(p, i), "/containers/create?name=%s", p->pod[i].agent);
	if (finish(p, c, e) != 0)
		return err_wrap(e, "cannot create the agent containers");
	for (int i = p->reused; i < p->count; i++)
		if ((p->pod[i].control = docker_attach(p->docker, p->pod[i].agent, e)) < 0)
			return -1;
	return 0;
}

/* One pod on its way up: the agent's container starts while the learner's is made, which starts when both are done. */
struct rise {
	struct docker_call agent, make, start;
	bool starting;
};

static void rise_begin(struct pods *p, struct rise *r, int node)
{
	docker_send(p->docker, &r->agent, "POST", NULL, "/containers/%s/start", p->pod[node].agent);
	if (!is_clients(p, node))
		docker_send(p->docker, &r->make, "POST", node_body(p, node), "/containers/create?name=%s", p->pod[node].name);
}

/* 1: it is up; 0: not yet. */
static int rise_step(struct pods *p, struct rise *r, int node, struct err *e)
{
	if (r->starting)
		return !r->start.done ? 0 : docker_check(&r->start, e) == 0 ? 1 : err_wrap(e, "cannot start a node's container");
	if (!r->agent.done || (!is_clients(p, node) && !r->make.done))
		return 0;
	if (docker_check(&r->agent, e) != 0)
		return err_wrap(e, "cannot start an agent's container");
	if (is_clients(p, node))
		return 1;
	if (docker_check(&r->make, e) != 0)
		return err_wrap(e, "cannot create a node's container");
	/* The node's entry point is in the volume. The agent copies it there before it writes its first line. */
	poll(&(struct pollfd){ .fd = p->pod[node].control, .events = POLLIN }, 1, AGENT_START_LIMIT_MS);
	docker_send(p->docker, &r->start, "POST", NULL, "/containers/%s/start", p->pod[node].name);
	r->starting = true;
	return 0;
}

static int rise_all(struct pods *p, struct rise *r, struct err *e)
{
	int n = p->count;
	for (int i = p->reused; i < n; i++)
		rise_begin(p, &r[i], i);
	for (int up = p->reused; up < n;) {
		up = p->reused;
		for (int i = p->reused; i < n; i++) {
			int one = rise_step(p, &r[i], i, e);
			if (one < 0)
				return -1;
			up += one;
		}
		if (up < n && docker_step(p->docker, NULL, 0, 1000, e) != 0)
			return -1;
	}
	return 0;
}

static int start_pods(struct pods *p, struct err *e)
{
	int n = p->count;
	struct rise *r = xcalloc((size_t)n, sizeof *r);
	int rc = rise_all(p, r, e);
	for (int i = 0; i < n; i++) {
		docker_call_done(&r[i].agent);
		docker_call_done(&r[i].make);
		docker_call_done(&r[i].start);
	}
	free(r);
	return rc;
}

void pods_name_run(struct pods *p)
{
	uint64_t id = rng_derive((uint64_t)clock_ns(), (uint64_t)getpid());
	snprintf(p->run, sizeof p->run, "dlab-%ld-%06llx", (long)getpid(), (unsigned long long)(id & 0xffffff));
	p->token = rng_derive(id, 1);
	if (p->cluster->kind == CLUSTER_SOCKETS)
		p->port = p->cluster->listen_port ? p->cluster->listen_port : FIRST_PORT + (int)(p->token % PORTS);
	else if (is_server_node(p->cluster->argv))
		p->port = SERVER_NODE_PORT;
	for (int i = 0; i < PODS_MAX; i++)
		p->pod[i].control = -1;
}

static void name_pods(struct pods *p)
{
	for (int i = 0; i < p->count; i++) {
		const char *node = is_clients(p, i) ? "clients" : lane_name(p->cluster->lanes, i);
		/* The container of a node "jaeger-agent" must not take the name of the agent of "jaeger". */
		const char *suffix = slice_ends_with(slice_of(node), "-agent") ? ".node" : "";
		snprintf(p->pod[i].name, sizeof p->pod[i].name, "%.40s-%.30s%s", p->run, node, suffix);
		snprintf(p->pod[i].agent, sizeof p->pod[i].agent, "%.40s-%.30s-agent", p->run, node);
	}
}

/* --- reuse --- */

static bool may_reuse;
static struct pods kept; /* without a cluster; `docker` is NULL if there are none */

static void remove_kept(void)
{
	if (kept.docker)
		pods_close(&kept);
}

void pods_reuse_begin(void)
{
	may_reuse = true;
}

void pods_reuse_end(void)
{
	may_reuse = false;
	remove_kept();
}

void pods_keep(struct pods *p)
{
	remove_kept();
	kept = *p;
	kept.cluster = NULL;
	kept.count = p->count > p->reused ? p->count : p->reused;
}

/* The description of the first node's container, without the names that differ from run to run. */
static json_t *make_recipe(const struct pods *p)
{
	struct pods unnamed = *p;
	unnamed.run[0] = unnamed.pod[0].name[0] = '\0';
	return may_reuse && !p->port && !p->cluster->kept_data ? node_body(&unnamed, 0) : NULL;
}

/* An idle agent writes nothing, so a readable stream means that it has exited. */
static bool kept_agents_are_alive(void)
{
	for (int i = 0; i < kept.count; i++)
		if (poll(&(struct pollfd){ .fd = kept.pod[i].control, .events = POLLIN }, 1, 0) != 0)
			return false;
	return true;
}

/* A failed write shows up as the end of the agent's output. */
static void restart_agent(const struct pods *p, int node)
{
	struct buf line = BUF_EMPTY;
	json_t *words = agent_command(p, node);
	for (size_t i = 0, n = json_array_size(words); i < n; i++)
		buf_printf(&line, "%s%c", json_string_value(json_array_get(words, i)), i + 1 < n ? ' ' : '\n');
	send(p->pod[node].control, line.s, line.n, MSG_NOSIGNAL);
	json_decref(words);
	buf_done(&line);
}

/* The token stays new, so the agents ignore any datagram of an earlier test. */
static void take_over_kept(struct pods *p)
{
	memcpy(p->run, kept.run, sizeof p->run);
	memcpy(p->address, kept.address, sizeof p->address);
	p->reused = kept.count;
	json_object_update(p->probed, kept.probed);
	kept.made = false;
	for (int i = 0; i < p->reused; i++) {
		p->pod[i] = kept.pod[i];
		kept.pod[i].control = -1;
		if (i < p->count)
			restart_agent(p, i);
	}
}

/* --- open and close --- */

static int make_all(struct pods *p, struct err *e)
{
	struct calls *c = xcalloc(1, sizeof *c);
	p->probed = json_object();
	p->recipe = make_recipe(p);
	if (json_equal(p->recipe, kept.recipe) && kept_agents_are_alive())
		take_over_kept(p);
	remove_kept();
	name_pods(p);
	docker_sweep_or_warn(p->docker);
	p->made = true;
	status_line_activity("creating the containers");
	int rc = p->reused ? 0 : make_network(p, e);
	if (rc == 0)
		rc = make_agents(p, c, e);
	status_line_activity("starting the containers");
	if (rc == 0)
		rc = start_pods(p, e);
	free(c);
	return rc;
}

int pods_open(struct pods *p, const struct cluster *cluster, struct err *e)
{
	*p = (struct pods){ .cluster = cluster, .count = cluster->lanes->nodes + pods_need_clients(cluster) };
	pods_name_run(p);
	p->docker = docker_open(e);
	bool can_dial = p->docker && (!pods_need_clients(cluster) || dial_open(&p->dial, cluster->data_root, e) == 0);
	if (can_dial && check_folders(p, e) == 0 && docker_features(p->docker, &p->engine, e) == 0 &&
	    find_own_container(p, e) == 0 && prepare_kept_data(p, e) == 0 && prepare_images(p, e) == 0) {
		if (cluster->guard)
			guard_last(cluster->guard, docker_sweep_session);
		if (make_all(p, e) == 0)
			return 0;
	}
	pods_close(p);
	return -1;
}

void pods_close(struct pods *p)
{
	struct err ignored;
	for (int i = 0; i < PODS_MAX; i++)
		if (p->pod[i].control >= 0)
			close(p->pod[i].control);
	if (p->made) {
		status_line_activity("removing the containers");
		docker_sweep_label(p->docker, DOCKER_LABEL_RUN, p->run, CLOSE_LIMIT_MS, &ignored);
	}
	docker_close(p->docker);
	dial_done(&p->dial);
	json_decref(p->own_container);
	json_decref(p->recipe);
	json_decref(p->probed);
	p->own_container = p->recipe = p->probed = NULL;
	free(p->networks);
	p->networks = NULL;
	p->docker = NULL;
	p->made = false;
}

/* --- the probe --- */

static json_t *probe_body(void)
{
	json_t *host = pods_limits(AGENT_MEMORY_MB, POD_THREADS, json_array());
	add_rights(host);
	json_object_set_new(host, "AutoRemove", json_true());
	json_object_set_new(host, "NetworkMode", json_string("none"));
	return json_pack("{s:s, s:[s], s:b, s:b, s:b, s:b, s:o, s:o}", "Image", AGENT_IMAGE, "Cmd", "probe",
		"AttachStdout", 1, "AttachStderr", 1, "OpenStdin", 1, "StdinOnce", 1,
		"Labels", docker_labels("probe", "probe", NULL, "probe"), "HostConfig", host);
}

/* All that it writes; its words are far apart enough to be found among the frames. */
static void read_all(int fd, struct buf *b)
{
	for (ssize_t n = 1; n > 0; b->n += n > 0 ? (size_t)n : 0) {
		buf_room(b, 4096);
		n = read(fd, b->s + b->n, 4096);
	}
}

int pods_probe(struct docker *d, struct shaping *s, struct err *e)
{
	json_t *made = NULL;
	struct buf said = BUF_EMPTY;
	if (docker_do(d, "POST", probe_body(), &made, e, "/containers/create") != 0)
		return -1;
	const char *id = json_get_string(made, "Id", "");
	int fd = docker_attach(d, id, e);
	int rc = fd < 0 ? -1 : docker_do(d, "POST", NULL, NULL, e, "/containers/%s/start", id);
	if (rc == 0) {
		struct err ignored; /* when it is gone already */
		read_all(fd, &said);
		docker_do(d, "POST", NULL, NULL, &ignored, "/containers/%s/wait?condition=removed", id);
	} else {
		struct err ignored;
		docker_do(d, "DELETE", NULL, NULL, &ignored, "/containers/%s?force=1", id);
	}
	if (fd >= 0)
		close(fd);
	json_decref(made);
	*s = (struct shaping){ 0 };
	if (said.n) {
		s->nft = memmem(said.s, said.n, "nft 0", 5);
		s->iptables = !s->nft && memmem(said.s, said.n, "iptables 0", 10);
		s->netem = memmem(said.s, said.n, "netem 0", 7);
		s->netem_doubles = memmem(said.s, said.n, "doubles 0", 9);
		s->htb = !s->netem && memmem(said.s, said.n, "htb 0", 5);
	}
	buf_done(&said);
	return rc;
}

int pods_each(struct pods *p, lane_set nodes, const char *verb, struct err *e)
{
	struct calls *c = xcalloc(1, sizeof *c);
	for (int i = 0; i < p->cluster->lanes->nodes; i++)
		if (nodes & lane_bit(i))
			docker_send(p->docker, &c->call[c->n++], "POST", NULL, "/containers/%s/%s", p->pod[i].name, verb);
	int rc = finish(p, c, e);
	free(c);
	return rc;
}

void pods_ask_paused(struct pods *p, struct docker_call *call)
{
	/* The filter is {"status":["paused"]}. */
	docker_send(p->docker, call, "GET", NULL, "/containers/json?filters=%s", "%7B%22status%22%3A%5B%22paused%22%5D%7D");
}

bool pods_is_listed(const struct pods *p, struct docker_call *call, int node)
{
	char name[sizeof p->pod[node].name + 4];
	snprintf(name, sizeof name, "\"/%s\"", p->pod[node].name);
	return strstr(buf_cstr(&call->reply), name) != NULL;
}

bool pods_out_of_memory(struct pods *p, int node)
{
	struct err ignored;
	json_t *doc = NULL;
	docker_do(p->docker, "POST", NULL, NULL, &ignored, "/containers/%s/wait", p->pod[node].name);
	if (docker_do(p->docker, "GET", NULL, &doc, &ignored, "/containers/%s/json", p->pod[node].name) != 0)
		return false;
	bool killed = json_is_true(json_get(json_get(doc, "State"), "OOMKilled"));
	json_decref(doc);
	return killed;
}

pid_t pods_pid(const struct pods *p, int node)
{
	struct err ignored;
	json_t *doc = NULL;
	if (!own_container_sees_host_pids(p->own_container) ||
	    docker_do(p->docker, "GET", NULL, &doc, &ignored, "/containers/%s/json", p->pod[node].name) != 0)
		return 0;
	pid_t pid = (pid_t)json_get_int(json_get(doc, "State"), "Pid", 0);
	json_decref(doc);
	return pid;
}
