/* box_room.c - what is seen in a box.
 *
 * The root is a small tmpfs with the system's folders in it, read-only. What a life's data is taken from lies below
 * /proc, where the /proc of the lives covers it: covers cannot be lifted by a program without rights, nor by one that
 * makes itself namespaces, since there the mounts of a box hold together (mount_namespaces(7)).
 *
 *   /proc/data    the folder with all data folders     /proc/none   an empty one
 *   /proc/system  the machine's /proc: who sees none may not mount one
 */
#include "box_keeper.h"

#include <errno.h>
#include <fcntl.h>
#include <glob.h>
#include <limits.h>
#include <net/if.h>
#include <sched.h>
#include <stdio.h>
#include <sys/ioctl.h>
#include <sys/mount.h>
#include <sys/prctl.h>
#include <sys/stat.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <unistd.h>

#include "base/files.h"
#include "base/workspace.h"
#include "process/fast_start/runtime_pool.h"
#include "process/rough_clock.h"
#include "box_toolchains.h"

#define OLD "/old"

/* Missing from the headers of glibc before 2.36. The values are the same on x86-64, aarch64 and riscv64. */
#ifndef SYS_mount_setattr
#define SYS_mount_setattr 442
#endif
#ifndef AT_RECURSIVE
#define AT_RECURSIVE 0x8000
#endif
#ifndef OPEN_TREE_CLONE
#define OPEN_TREE_CLONE 1
#define OPEN_TREE_CLOEXEC O_CLOEXEC
#endif
#ifndef MOVE_MOUNT_F_EMPTY_PATH
#define MOVE_MOUNT_F_EMPTY_PATH 4
#endif

/* --- namespaces --- */

static int write_text(const char *path, const char *text)
{
	int fd = open(path, O_WRONLY | O_CLOEXEC);
	ssize_t n = fd < 0 ? -1 : write(fd, text, strlen(text));
	int saved = errno;
	if (fd >= 0)
		close(fd);
	errno = saved;
	return n < 0 ? -1 : 0;
}

/* The same user and group as outside, and no other. */
static int map_ids(uid_t uid, gid_t gid)
{
	char users[48], groups[48];
	snprintf(users, sizeof users, "%u %u 1", uid, uid);
	snprintf(groups, sizeof groups, "%u %u 1", gid, gid);
	/* The files belong to root as long as we are closed (seal.h), and nobody else sees us yet who is not trusted. */
	prctl(PR_SET_DUMPABLE, 1);
	int rc = write_text("/proc/self/uid_map", users) != 0 || write_text("/proc/self/setgroups", "deny") != 0 ||
		write_text("/proc/self/gid_map", groups) != 0 ? -1 : 0;
	prctl(PR_SET_DUMPABLE, 0);
	return rc;
}

/* A program may speak to itself over 127.0.0.1. */
static int loopback_up(void)
{
	struct ifreq r = { .ifr_name = "lo", .ifr_flags = IFF_UP };
	int fd = socket(AF_INET, SOCK_DGRAM | SOCK_CLOEXEC, 0), rc = fd < 0 ? -1 : ioctl(fd, SIOCSIFFLAGS, &r);
	if (fd >= 0)
		close(fd);
	return rc;
}

static int take_apart(const struct box *b, const char **failed)
{
	uid_t uid = geteuid();
	gid_t gid = getegid();
	int flags = CLONE_NEWUSER | CLONE_NEWNS | CLONE_NEWIPC | CLONE_NEWUTS | CLONE_NEWCGROUP | CLONE_NEWPID |
		(b->network ? 0 : CLONE_NEWNET);
	*failed = "creating namespaces";
	if (unshare(flags) != 0 || map_ids(uid, gid) != 0 || sethostname("box", 3) != 0)
		return -1;
	*failed = "enabling loopback";
	return b->network ? 0 : loopback_up();
}

/* --- mounts --- */

/* With all folders above it. */
static int make_folder(const char *path)
{
	char part[PATH_MAX];
	for (const char *end = path; *end;) {
		end += 1 + strcspn(end + 1, "/");
		snprintf(part, sizeof part, "%.*s", (int)(end - path), path);
		if (mkdir(part, 0755) != 0 && errno != EEXIST)
			return -1;
	}
	return 0;
}

static int make_read_only(const char *path, bool all_below)
{
	struct { uint64_t set, clear, propagation, user; } attributes = { .set = 1 /* MOUNT_ATTR_RDONLY */ };
	return (int)syscall(SYS_mount_setattr, AT_FDCWD, path, all_below ? AT_RECURSIVE : 0, &attributes, sizeof attributes);
}

static void parent_of(const char *path, char parent[PATH_MAX])
{
	snprintf(parent, PATH_MAX, "%.*s", (int)(strrchr(path, '/') - path), path);
}

/* An empty folder or file, whichever the machine has at `path`. */
static int make_mount_point(const char *path, const char *at)
{
	char old[PATH_MAX], parent[PATH_MAX];
	struct stat st;
	snprintf(old, sizeof old, OLD "%s", path);
	if (stat(old, &st) != 0)
		return -1;
	if (S_ISDIR(st.st_mode))
		return make_folder(at);
	parent_of(at, parent);
	return make_folder(parent) != 0 || (mknod(at, S_IFREG | 0644, 0) != 0 && errno != EEXIST) ? -1 : 0;
}

/* A folder or a file of the machine's, at its place or another one. */
static int show(const char *path, const char *at, bool written)
{
	char old[PATH_MAX];
	snprintf(old, sizeof old, OLD "%s", path);
	if (make_mount_point(path, at) != 0)
		return -1;
	return mount(old, at, NULL, MS_BIND | MS_REC, NULL) != 0 || (!written && make_read_only(at, true) != 0) ? -1 : 0;
}

/* What programs need to start and to say the time; no names of people, no keys. What is not there is not needed. */
static int show_system(void)
{
	static const char *const paths[] = { "/usr", "/bin", "/sbin", "/lib", "/lib32", "/lib64", "/opt", "/etc/alternatives",
		"/etc/ld.so.cache", "/etc/localtime", "/etc/crypto-policies", "/etc/mono", "/etc/R" };
	for (size_t i = 0; i < ARRAY_LEN(paths); i++) {
		char old[PATH_MAX], target[PATH_MAX];
		snprintf(old, sizeof old, OLD "%s", paths[i]);
		/* /bin is a link on some systems, and a folder on others. */
		ssize_t n = i < 7 ? readlink(old, target, sizeof target - 1) : -1;
		if (n > 0)
			target[n] = '\0';
		if (n > 0 ? symlink(target, paths[i]) != 0 : show(paths[i], paths[i], false) != 0 && errno != ENOENT)
			return -1;
	}
	return 0;
}

/* Each JDK of a distribution has its own folder, such as /etc/java-25-openjdk or /etc/openjdk-21. */
static int show_java_settings(void)
{
	glob_t found;
	int rc = 0;
	if (glob(OLD "/etc/{java*,openjdk*}", GLOB_BRACE | GLOB_ONLYDIR, NULL, &found) != 0)
		return 0;
	for (size_t i = 0; i < found.gl_pathc && rc == 0; i++) {
		const char *path = found.gl_pathv[i] + strlen(OLD);
		rc = show(path, path, false) != 0 && errno != ENOENT ? -1 : 0;
	}
	globfree(&found);
	return rc;
}

static int show_devices(void)
{
	static const char *const devices[] = { "/dev/null", "/dev/zero", "/dev/full", "/dev/random", "/dev/urandom" };
	static const char *const links[][2] = { { "/proc/self/fd", "/dev/fd" }, { "/proc/self/fd/0", "/dev/stdin" },
		{ "/proc/self/fd/1", "/dev/stdout" }, { "/proc/self/fd/2", "/dev/stderr" }, { "/tmp", "/dev/shm" } };
	for (size_t i = 0; i < ARRAY_LEN(devices); i++)
		if (show(devices[i], devices[i], false) != 0) /* their times: a device is written to all the same */
			return -1;
	for (size_t i = 0; i < ARRAY_LEN(links); i++)
		if (symlink(links[i][0], links[i][1]) != 0)
			return -1;
	return 0;
}

/* The machine's own root is at OLD until all is in its place. */
static int change_root(void)
{
	return mount(NULL, "/", NULL, MS_REC | MS_PRIVATE, NULL) != 0 ||
		mount("tmpfs", "/tmp", "tmpfs", MS_NOSUID | MS_NODEV, "mode=755") != 0 || mkdir("/tmp" OLD, 0700) != 0 ||
		syscall(SYS_pivot_root, "/tmp", "/tmp" OLD) != 0 || chdir("/") != 0 ? -1 : 0;
}

static int leave_old(void)
{
	return umount2(OLD, MNT_DETACH) != 0 || rmdir(OLD) != 0 || make_read_only("/", false) != 0 ? -1 : 0;
}

static int hide(const char *path)
{
	struct stat st;
	return stat(path, &st) != 0 || !S_ISDIR(st.st_mode) ? 0 : mount("/proc/none", path, NULL, MS_BIND, NULL);
}

/* Where dlab is installed, its reference solutions stand among the system's files: a node could start one. */
static int hide_solutions(const char *dlab)
{
	static const char *const folders[] = { "solutions", "tests" };
	char path[PATH_MAX];
	int rc = 0;
	for (size_t i = 0; dlab && i < ARRAY_LEN(folders); i++) {
		snprintf(path, sizeof path, "%s/%s", dlab, folders[i]);
		rc |= hide(path);
	}
	return rc;
}

/* If the folder is missing, JavaScript nodes start cold. */
static int show_node_host(const char *dlab)
{
	char path[PATH_MAX];
	snprintf(path, sizeof path, "%s" NODE_HOST_FOLDER, dlab ? dlab : "");
	return show(path, BOX_NODE_HOST, false) != 0 && errno != ENOENT && errno != EACCES ? -1 : 0;
}

/* Where a program may write what it does not keep. A compiler keeps more there than a node. */
static int make_tmp(const struct box *b)
{
	return make_folder("/tmp") != 0 ? -1 :
		mount("tmpfs", "/tmp", "tmpfs", MS_NOSUID | MS_NODEV, b->data ? "size=64m,mode=1777" : "size=1g,mode=1777");
}

/* Home may lie below /tmp: the folders between them are the room's, and no program may write there. */
static int protect_parents(const char *folder)
{
	const char tmp[] = "/tmp/";
	const size_t n = sizeof tmp - 1;
	char top[PATH_MAX];
	if (strncmp(folder, tmp, n) != 0)
		return 0;
	snprintf(top, sizeof top, "%.*s", (int)(n + strcspn(folder + n, "/")), folder);
	return mount(top, top, NULL, MS_BIND, NULL) != 0 ? -1 : make_read_only(top, false);
}

static int make_link(const char *path, const char *target)
{
	char parent[PATH_MAX];
	parent_of(path, parent);
	return make_folder(parent) != 0 || (symlink(target, path) != 0 && errno != EEXIST) ? -1 : 0;
}

/* Also creates the mount point for home: all of them must exist before their parents become read-only.
 * A toolchain that contains home is skipped, because it would expose the other submissions. */
static int show_toolchains(const struct box *b, const struct toolchains *t)
{
	char parent[PATH_MAX];
	int rc = make_folder(b->home);
	for (size_t i = 0; i < t->links && rc == 0; i++)
		rc = make_link(t->link[i].path, t->link[i].target);
	for (size_t i = 0; i < t->mounts && rc == 0; i++)
		rc = make_mount_point(t->mount[i], t->mount[i]);
	for (size_t i = 0; i < t->links && rc == 0; i++) {
		parent_of(t->link[i].path, parent);
		rc = protect_parents(parent);
	}
	for (size_t i = 0; i <= t->mounts && rc == 0; i++)
		rc = protect_parents(i < t->mounts ? t->mount[i] : b->home);
	for (size_t i = 0; i < t->mounts && rc == 0; i++) {
		size_t n = strlen(t->mount[i]);
		if (strncmp(b->home, t->mount[i], n) != 0 || b->home[n] != '/')
			rc = show(t->mount[i], t->mount[i], false);
	}
	return rc;
}

int room_make(const struct box *b, const char **failed)
{
	struct err ignored;
	char *dlab = dlab_home(&ignored); /* owned; this process ends soon */
	const struct toolchains *tools = box_toolchains();
	if (take_apart(b, failed) != 0)
		return -1;
	*failed = "changing the root";
	if (change_root() != 0)
		return -1;
	*failed = "mounting system folders";
	if (show_system() != 0 || show_java_settings() != 0 || show_devices() != 0 || make_tmp(b) != 0 ||
	    make_folder(BOX_DATA) != 0 || show_toolchains(b, tools) != 0 || show_node_host(dlab) != 0 ||
	    (b->go_cache && show(b->go_cache, BOX_GO_CACHE, false) != 0) ||
	    make_folder("/proc/none") != 0 || hide_solutions(dlab) != 0 || show("/proc", "/proc/system", true) != 0)
		return -1;
	*failed = "mounting the workspace";
	if (show(b->home, b->home, b->home_is_written) != 0 || (b->data && show(b->data, "/proc/data", true) != 0))
		return -1;
	*failed = "adding the clock library";
	if (!rough_clock_put(BOX_CLOCK))
		return -1;
	*failed = "unmounting the host";
	/* The files of its runs tell what other nodes have sent, also while a run goes on. */
	return leave_old() != 0 || chdir(b->home) != 0 ? -1 : hide(".dlab");
}

int room_open_data(void)
{
	return open("/proc/data", O_PATH | O_DIRECTORY | O_CLOEXEC);
}

int room_show_processes(void)
{
	/* Who is not root could change nothing there anyway; and what is closed to it (the first process) it does not see. */
	return mount("proc", "/proc", "proc", MS_RDONLY | MS_NOSUID | MS_NODEV | MS_NOEXEC, "hidepid=ptraceable");
}

int room_show_data(int all, const char *name)
{
	struct stat asked, shown;
	if (fstatat(all, name, &asked, 0) != 0 || stat(BOX_DATA, &shown) != 0)
		return -1;
	if (asked.st_dev == shown.st_dev && asked.st_ino == shown.st_ino)
		return 0;
	umount2(BOX_DATA, MNT_DETACH); /* that of an earlier run, when there was one */
	int tree = (int)syscall(SYS_open_tree, all, name, OPEN_TREE_CLONE | OPEN_TREE_CLOEXEC);
	int rc = tree < 0 ? -1 : (int)syscall(SYS_move_mount, tree, "", AT_FDCWD, BOX_DATA, MOVE_MOUNT_F_EMPTY_PATH);
	if (tree >= 0)
		close(tree);
	return rc;
}
