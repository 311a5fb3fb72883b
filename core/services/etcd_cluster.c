#include "etcd_cluster.h"

#include <stdlib.h>
#include <sys/statvfs.h>
#include <unistd.h>

#include "base/files.h"
#include "base/install_advice.h"
#include "process/child.h"

enum {
	ROOM_MB = 400, /* each member preallocates two log files of 64 MB */
	LOG_LIMIT = 16 << 20, LOG_TAIL = 400,
};

struct member {
	struct child process;
	int client_port, relay_port;
	int client_socket, peer_socket; /* they reserve the ports */
	const char *log_path;
};

struct etcd_cluster {
	struct arena arena;
	struct etcd_relay *relay;
	struct member member[ETCD_MEMBERS];
	int peer_port[ETCD_MEMBERS];
};

bool etcd_is_installed(void)
{
	bool found = false;
	for (const char *at = getenv("PATH"); at && *at && !found; at += strspn(at, ":")) {
		size_t n = strcspn(at, ":");
		char *path = xasprintf("%.*s/etcd", (int)n, at);
		found = n > 0 && access(path, X_OK) == 0 && !file_is_folder(path);
		free(path);
		at += n;
	}
	return found;
}

static int check_machine(const char *folder, struct err *e)
{
	struct statvfs fs;
	if (!etcd_is_installed())
		return err_set(e, "in real time this lab needs etcd, which is not on PATH. Install it (%s), "
			"or use --fabric sim, where a model answers", advice_to_install(PACKAGE_ETCD));
	if (statvfs(folder, &fs) == 0 && (uint64_t)fs.f_bavail * fs.f_frsize < (uint64_t)ROOM_MB << 20)
		return err_set(e, "three etcd members need %d MB in %s: set TMPDIR to a folder with more room",
			ROOM_MB, folder);
	return 0;
}

static int open_ports(struct etcd_cluster *c, struct err *e)
{
	int relay_port[ETCD_MEMBERS];
	for (int i = 0; i < ETCD_MEMBERS; i++) {
		struct member *m = &c->member[i];
		m->client_socket = reserve_loopback_port(&m->client_port, e);
		m->peer_socket = reserve_loopback_port(&c->peer_port[i], e);
		if (m->client_socket < 0 || m->peer_socket < 0)
			return -1;
	}
	c->relay = etcd_relay_open(c->peer_port, relay_port, e);
	for (int i = 0; c->relay && i < ETCD_MEMBERS; i++)
		c->member[i].relay_port = relay_port[i];
	return c->relay ? 0 : -1;
}

/* The environment is our own, because etcd reads every ETCD_ variable as a flag. With pre-vote, a member that returns
 * from a partition does not depose the leader. */
static int start_member(struct etcd_cluster *c, int i, const char *folder, const char *marker, struct err *e)
{
	struct arena *a = &c->arena;
	struct member *m = &c->member[i];
	char *argv[] = {
		arena_printf(a, "etcd"),
		arena_printf(a, "--name=m%d", i + 1),
		arena_printf(a, "--data-dir=%s/etcd-m%d", folder, i + 1),
		arena_printf(a, "--listen-client-urls=http://127.0.0.1:%d", m->client_port),
		arena_printf(a, "--advertise-client-urls=http://127.0.0.1:%d", m->client_port),
		arena_printf(a, "--listen-peer-urls=http://127.0.0.1:%d", c->peer_port[i]),
		arena_printf(a, "--initial-advertise-peer-urls=http://127.0.0.1:%d", m->relay_port),
		arena_printf(a, "--initial-cluster=m1=http://127.0.0.1:%d,m2=http://127.0.0.1:%d,m3=http://127.0.0.1:%d",
			c->member[0].relay_port, c->member[1].relay_port, c->member[2].relay_port),
		arena_printf(a, "--heartbeat-interval=50"),
		arena_printf(a, "--election-timeout=500"),
		arena_printf(a, "--pre-vote=true"),
		NULL,
	};
	char *env[] = {
		arena_printf(a, "PATH=%s", getenv("PATH")),
		arena_printf(a, "GOMAXPROCS=1"),
#ifdef __aarch64__
		arena_printf(a, "ETCD_UNSUPPORTED_ARCH=arm64"), /* etcd 3.4 does not start without it */
#endif
		marker ? arena_printf(a, GUARD_VARIABLE "=%s", marker) : NULL,
		NULL,
	};
	m->log_path = arena_printf(a, "%s/etcd-m%d.log", folder, i + 1);
	return child_spawn(&m->process, &(struct child_spec){ .argv = argv, .env = env, .log_path = m->log_path }, e);
}

struct etcd_cluster *etcd_cluster_open(const char *folder, const char *marker, struct guard *guard, struct err *e)
{
	if (check_machine(folder, e) != 0)
		return NULL;
	struct etcd_cluster *c = xcalloc(1, sizeof *c);
	arena_init(&c->arena);
	for (int i = 0; i < ETCD_MEMBERS; i++)
		c->member[i].client_socket = c->member[i].peer_socket = -1;
	int rc = open_ports(c, e);
	for (int i = 0; rc == 0 && i < ETCD_MEMBERS; i++) {
		rc = start_member(c, i, folder, marker, e);
		if (rc == 0 && guard)
			guard_announce(guard, c->member[i].process.pid);
	}
	if (rc == 0)
		return c;
	etcd_cluster_close(c);
	return NULL;
}

int etcd_cluster_client_port(const struct etcd_cluster *c, int member)
{
	return c->member[member].client_port;
}

void etcd_cluster_isolate(struct etcd_cluster *c, int member)
{
	etcd_relay_isolate(c->relay, member);
}

int etcd_cluster_check(struct etcd_cluster *c, struct err *e)
{
	for (int i = 0; i < ETCD_MEMBERS; i++) {
		struct member *m = &c->member[i];
		struct buf status = BUF_EMPTY, log = BUF_EMPTY;
		if (!child_reap(&m->process))
			continue;
		child_print_status(&status, m->process.status);
		file_read(m->log_path, LOG_LIMIT, &log, e);
		const char *text = buf_cstr(&log);
		err_set(e, "etcd member m%d %s. Its log ends with: %s", i + 1, buf_cstr(&status),
			text + (log.n > LOG_TAIL ? log.n - LOG_TAIL : 0));
		buf_done(&status);
		buf_done(&log);
		return -1;
	}
	return 0;
}

void etcd_cluster_close(struct etcd_cluster *c)
{
	if (!c)
		return;
	etcd_relay_close(c->relay);
	for (struct member *m = c->member; m < c->member + ETCD_MEMBERS; m++) {
		if (m->process.pid) {
			child_kill(&m->process);
			child_done(&m->process);
		}
		if (m->client_socket >= 0)
			close(m->client_socket);
		if (m->peer_socket >= 0)
			close(m->peer_socket);
	}
	arena_done(&c->arena);
	free(c);
}
