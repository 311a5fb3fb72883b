/* cmd_doctor.c - `dlab doctor`: what works on this machine, and what to do about what does not. */
#include <errno.h>
#include <fcntl.h>
#include <langinfo.h>
#include <sched.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/statvfs.h>
#include <sys/wait.h>
#include <unistd.h>

#include "base/file_list.h"
#include "base/files.h"
#include "base/go_version.h"
#include "base/install_advice.h"
#include "base/scratch.h"
#include "base/style.h"
#include "base/subprocess.h"
#include "base/workspace.h"
#include "cli/command/cmd.h"
#include "docker/docker_image.h"
#include "docker/docker_pods.h"
#include "fabric/fabric.h"
#include "learner/workspace/language.h"
#include "net/libmicrohttpd.h"
#include "process/connections.h"
#include "sandbox/box.h"
#include "sandbox/box_toolchains.h"
#include "serve/share_link.h"
#include "services/etcd_cluster.h"
#include "vtime/vtime.h"
#include "doctor_trials.h"

extern const struct command cmd_doctor;
extern char **environ;

enum { FILES_LEAST = 256, FILES_GOOD = 1024, PROCESSES_LEAST = 64, DISK_LEAST_MB = 50, DISK_GOOD_MB = 500 };
enum { LIMIT_AMPLE = 4096 };

/* GOOD; WEAK: works without it, or not everything does; BAD: needed. */
enum health { GOOD, WEAK, BAD };

struct checkup {
	struct style style;
	struct workspace w;    /* doc is NULL outside a workspace */
	const struct language *language; /* of the workspace; or NULL */
	bool has_sandbox, lacks_language;
	int weak, bad;
};

/* One line; the remedy on its own line below. */
static void report(struct checkup *c, enum health health, const char *what, const char *seen, const char *remedy)
{
	static const char *const marks[] = { "ok", "--", "!!" };
	const char *const colours[] = { c->style.green, c->style.yellow, c->style.red };
	c->weak += health == WEAK;
	c->bad += health == BAD;
	printf("%s%s%s  %-12s %s\n", colours[health], marks[health], c->style.off, what, seen);
	if (health != GOOD && remedy)
		printf("    %-12s %s %s\n", "", c->style.arrow, remedy);
}

#define REPORT(c, health, what, remedy, ...) do { \
	char seen_[1400]; \
	snprintf(seen_, sizeof seen_, __VA_ARGS__); \
	report((c), (health), (what), seen_, (remedy)); \
} while (0)

/* --- the machine --- */

static void check_sim(struct checkup *c)
{
	cpu_set_t old, one;
	if (sched_getaffinity(0, sizeof old, &old) != 0) {
		REPORT(c, WEAK, "sim", "sim still works, but several times slower", "cannot read CPU affinity: %s", strerror(errno));
		return;
	}
	int core = 0;
	while (core < CPU_SETSIZE && !CPU_ISSET((size_t)core, &old))
		core++;
	CPU_ZERO(&one);
	CPU_SET((size_t)core, &one);
	bool pinned = sched_setaffinity(0, sizeof one, &one) == 0;
	sched_setaffinity(0, sizeof old, &old);
	int cores = CPU_COUNT(&old);
	REPORT(c, pinned ? GOOD : WEAK, "sim", "sim runs several times slower: allow the sched_setaffinity system call",
		"CPU pinning %s; %d core%s, so use at most -j %d",
		pinned ? "works" : "is not allowed", cores, cores == 1 ? "" : "s", cores);
}

static void check_virtual_time(struct checkup *c)
{
	struct err e;
	if (vtime_check(&e) == 0)
		report(c, GOOD, "virtual time", "available for nodes with their own threads or clocks", NULL);
	else
		REPORT(c, WEAK, "virtual time", "nodes with their own threads or clocks run on proc; `dlab warp` cannot run",
			"unavailable: %s", e.text);
}

static void check_sandbox(struct checkup *c)
{
	struct err e;
	c->has_sandbox = box_check(&e) == 0;
	if (c->has_sandbox)
		report(c, GOOD, "sandbox", "available", NULL);
	else
		report(c, WEAK, "sandbox", e.text, "only grading and --box use it: see `dlab guide sandbox`");
}

static void check_faults(struct checkup *c, const struct fabric_ops *fabric)
{
	struct buf missing = BUF_EMPTY;
	for (int k = 0; k < FAULT_KIND_COUNT; k++)
		if (~fabric->can & FAULT_BITS_COMMON & FAULT_BIT(k))
			buf_printf(&missing, " %s", fault_kind_name(k));
	struct err why;
	bool has_disks = fabric_check_disks(fabric, &why) == 0;
	REPORT(c, missing.n ? WEAK : GOOD, "faults", "this fabric skips tests that need those faults", "%s: %s%s%s",
		fabric->name, has_disks ? "network, process, clock and disk" : "network, process and clock",
		missing.n ? ", except" : "", buf_cstr(&missing));
	buf_done(&missing);
}

/* Starts a process that waits, stops it, kills it: what proc does to nodes. NULL, or what failed. */
static const char *try_process(void)
{
	int fds[2], status = 0;
	if (pipe2(fds, O_CLOEXEC) != 0)
		return "pipe";
	pid_t pid = subprocess_start(&(struct subprocess){ .argv = (const char *[]){ "/bin/sh", "-c", "read x", NULL },
		.in = fds[0] });
	const char *failed = pid < 0 ? "starting /bin/sh" : NULL;
	if (!failed && (kill(pid, SIGSTOP) != 0 || waitpid(pid, &status, WUNTRACED) != pid || !WIFSTOPPED(status)))
		failed = "SIGSTOP";
	if (pid > 0 && (kill(pid, SIGKILL) != 0 || waitpid(pid, &status, 0) != pid || !WIFSIGNALED(status)))
		failed = "SIGKILL";
	close(fds[0]);
	close(fds[1]);
	return failed;
}

static void check_proc(struct checkup *c)
{
	const char *failed = try_process();
	if (failed)
		REPORT(c, BAD, "proc", "nodes cannot run: check the limits below and any sandbox around dlab", "%s failed: %s",
			failed, strerror(errno));
	else
		REPORT(c, GOOD, "proc", NULL, "processes can be started, paused and killed");
	struct err e;
	if (connections_check(&e) != 0)
		report(c, WEAK, "reset", e.text, "only the fault `reset` needs this, for socket servers on proc");
}

static void check_subreaper(struct checkup *c)
{
	bool can = prctl(PR_SET_CHILD_SUBREAPER, 1) == 0;
	prctl(PR_SET_CHILD_SUBREAPER, 0);
	REPORT(c, can ? GOOD : WEAK, "subreaper", "a node's child processes may outlive a run: kill them manually",
		can ? "nodes' child processes are cleaned up after a run" : "not allowed by the kernel");
}

static void check_proc_folder(struct checkup *c)
{
	struct buf text = BUF_EMPTY;
	struct err e;
	bool can = file_read("/proc/self/stat", 65536, &text, &e) == 0 && text.n > 0;
	buf_done(&text);
	REPORT(c, can ? GOOD : BAD, "/proc", advice_as_root("mount -t proc proc /proc"),
		can ? "readable" : "not readable");
}

static void check_limit(struct checkup *c, int which, const char *what, rlim_t least, rlim_t good, char option)
{
	struct rlimit l;
	char remedy[100] = "the hard limit is too low: an administrator sets it in /etc/security/limits.conf";
	if (getrlimit((__rlimit_resource_t)which, &l) != 0)
		return;
	if (l.rlim_max >= good)
		snprintf(remedy, sizeof remedy, "ulimit -S -%c %llu", option,
			(unsigned long long)(l.rlim_max < LIMIT_AMPLE ? l.rlim_max : LIMIT_AMPLE));
	enum health health = l.rlim_cur >= good ? GOOD : l.rlim_cur >= least ? WEAK : BAD;
	if (l.rlim_cur == RLIM_INFINITY)
		REPORT(c, GOOD, what, NULL, "no limit");
	else
		REPORT(c, health, what, remedy, "limited to %llu", (unsigned long long)l.rlim_cur);
}

static void check_limits(struct checkup *c)
{
	check_limit(c, RLIMIT_NOFILE, "open files", FILES_LEAST, FILES_GOOD, 'n');
	check_limit(c, RLIMIT_NPROC, "processes", PROCESSES_LEAST, PROCESSES_LEAST, 'u');
}

/* --- programs --- */

static bool version_is_least(const char *text, int major, int minor)
{
	int a = 0, b = 0;
	text += strcspn(text, "0123456789");
	return sscanf(text, "%d.%d", &a, &b) >= 1 && (a > major || (a == major && b >= minor));
}

struct program {
	const char *what, *command;
	enum package package;
	const char *newer; /* how to get a version that is newer than the system's */
	const char *use;   /* why it matters outside a workspace in its language; NULL: it does not */
	int major, minor; /* the oldest that will do; 0: any */
	bool on_demand;   /* checked only in a workspace that needs it */
};

static void check_program(struct checkup *c, const struct program *p)
{
	char line[200];
	bool needed = c->language && word_in(p->what, c->language->tools);
	if (p->on_demand && !needed)
		return;
	enum health lacking = needed ? BAD : WEAK;
	const char *use = p->use ? p->use : "only needed for nodes in this language";
	int bad = c->bad;
	if (!shell_first_line(p->command, line, sizeof line))
		REPORT(c, lacking, p->what, advice_to_install(p->package), "not found; %s",
			needed ? "this workspace needs it" : use);
	else if (p->major && !version_is_least(line, p->major, p->minor))
		REPORT(c, lacking, p->what, p->newer, "%s is too old: %d.%d or newer is required", line, p->major, p->minor);
	else if (c->has_sandbox && box_toolchain_problem(p->what))
		REPORT(c, WEAK, p->what, box_toolchain_problem(p->what), "%.70s, but not with --box or in grading", line);
	else
		REPORT(c, GOOD, p->what, NULL, "%.70s", line);
	c->lacks_language |= c->bad > bad;
}

static void check_programs(struct checkup *c)
{
	static const struct program programs[] = {
		{ .what = "python3", .command = "python3 --version 2>&1", .major = 3, .minor = 8,
		  .use = "most demos need it, whatever your language",
		  .package = PACKAGE_PYTHON, .newer = "download it from https://www.python.org/downloads/" },
		{ .what = "cc", .command = "cc --version 2>/dev/null", .package = PACKAGE_C },
		{ .what = "make", .command = "make --version 2>/dev/null", .package = PACKAGE_MAKE },
		{ .what = "go", .command = "go version 2>/dev/null", .major = 1, .minor = 19,
		  .package = PACKAGE_GO, .newer = "download it from https://go.dev/dl/" },
		{ .what = "node", .command = "node --version 2>/dev/null", .major = 18,
		  .package = PACKAGE_NODE, .newer = "download it from https://nodejs.org/", .on_demand = true },
		{ .what = "javac", .command = "javac -version 2>&1",
		  .major = 17, .package = PACKAGE_JDK, .newer = "download it from https://adoptium.net/", .on_demand = true },
		{ .what = "java", .command = "java --version 2>/dev/null",
		  .major = 17, .package = PACKAGE_JDK, .newer = "download it from https://adoptium.net/", .on_demand = true },
		{ .what = "rustc", .command = "rustc --version 2>/dev/null", .major = 1,
		  .minor = 63, .package = PACKAGE_RUST, .newer = "install it with https://rustup.rs/", .on_demand = true },
		{ .what = "cargo", .command = "cargo --version 2>/dev/null", .package = PACKAGE_RUST, .on_demand = true },
	};
	for (size_t i = 0; i < ARRAY_LEN(programs); i++)
		check_program(c, &programs[i]);
}

static void check_sanitizers(struct checkup *c, bool work)
{
	char line[200];
	if (work) {
		report(c, GOOD, "sanitizers", "a failed test names the line of a memory error", NULL);
		return;
	}
	bool is_clang = shell_first_line("cc --version 2>/dev/null", line, sizeof line) && strstr(line, "clang");
	report(c, WEAK, "sanitizers", "AddressSanitizer does not work, so memory errors are not named",
		advice_to_install(is_clang ? PACKAGE_CLANG_SANITIZERS : PACKAGE_GCC_SANITIZERS));
}

static void check_language(struct checkup *c)
{
	const struct language *l = language_find(json_get_string(c->w.doc, "language", ""));
	if (!l || c->lacks_language)
		return;
	fflush(stdout);
	struct language_trial trial = doctor_try_language(l->name);
	char *remedy = xasprintf("for the whole error: (cd \"$(mktemp -d)\" && dlab new . --lang %s && dlab test echo)",
		l->name);
	if (trial.works)
		REPORT(c, GOOD, "language", NULL, "a new node in %s %s", l->title, l->build[0] ? "builds and runs" : "runs");
	else
		REPORT(c, BAD, "language", remedy, "a new node in %s does not run: %s", l->title, trial.why.text);
	if (trial.works && strcmp(l->name, "c") == 0)
		check_sanitizers(c, trial.names_errors);
	free(remedy);
}

static void check_go_module(struct checkup *c)
{
	int module = c->w.doc ? go_version_of_module(c->w.root) : 0, installed = module ? go_version_installed() : 0;
	if (installed >= GO_LOOP_VARIABLES && module < GO_LOOP_VARIABLES)
		REPORT(c, WEAK, "go.mod", "go mod edit -go=1.22",
			"it says go 1.%d, so a loop's iterations share their variables", module);
	else if (installed && installed < GO_LOOP_VARIABLES && module >= GO_LOOP_VARIABLES)
		REPORT(c, WEAK, "go.mod", "install Go 1.22 or newer, in which each iteration has its own",
			"it says go 1.%d, but in Go 1.%d a loop's iterations share their variables", module, installed);
}

static void check_etcd(struct checkup *c)
{
	char line[200];
	if (!etcd_is_installed() || !shell_first_line("etcd --version 2>/dev/null", line, sizeof line))
		REPORT(c, WEAK, "etcd", advice_to_install(PACKAGE_ETCD), "%s",
			"not found; only the lab etcd needs it, on proc and docker");
	else if (!version_is_least(line, 3, 4))
		REPORT(c, WEAK, "etcd", "install a release from etcd.io", "%.40s is too old: 3.4 or newer is required", line);
	else
		REPORT(c, GOOD, "etcd", NULL, "%.70s", line);
}

/* --- Docker: dlab does without it, so nothing here is BAD --- */

static void check_engine(struct checkup *c, struct docker *d)
{
	struct err e;
	json_t *version = NULL;
	struct engine_features engine = { .cgroups = true };
	if (docker_do(d, "GET", NULL, &version, &e, "/version") != 0 || docker_features(d, &engine, &e) != 0)
		REPORT(c, WEAK, "docker", advice_as_root("systemctl restart docker"), "%s", e.text);
	else
		REPORT(c, GOOD, "docker", NULL, "engine %s, API %s%s, at %s",
			json_get_string(version, "Version", "?"), docker_version(d), engine.rootless ? ", rootless" : "",
			docker_socket(d));
	if (!engine.cgroups)
		report(c, WEAK, "cgroups", "the engine cannot pause containers or limit their resources",
			"a rootless engine needs cgroup v2 and systemd for this");
	json_decref(version);
}

static void check_shaping(struct checkup *c, struct docker *d)
{
	struct shaping s;
	struct err e;
	struct buf b = BUF_EMPTY;
	enum image_state state = agent_image_state(d, &e);
	if (state == IMAGE_ERROR) {
		report(c, WEAK, "image", e.text, "check the engine's log");
		return;
	}
	if (state != IMAGE_READY) {
		REPORT(c, WEAK, "image", "the next run with --fabric docker builds it", "%s %s", AGENT_IMAGE,
			state == IMAGE_MISSING ? "has not been built yet" : "is from a different build of dlab");
		return;
	}
	if (pods_probe(d, &s, &e) != 0) {
		REPORT(c, WEAK, "image", "check the engine's log", "%s failed to start: %s", AGENT_IMAGE, e.text);
		return;
	}
	shaping_print_status(&b, &s);
	char remedy[200];
	snprintf(remedy, sizeof remedy, "dlab emulates %s; to use %s, run `%s` on the engine's host",
		s.netem ? "partitions" : "delays", s.netem ? "nftables" : "netem",
		advice_as_root(s.netem ? "modprobe nf_tables" : "modprobe sch_netem"));
	REPORT(c, shaping_cut_tool(&s) && s.netem ? GOOD : WEAK, "shaping", remedy, "%s", buf_cstr(&b));
	buf_done(&b);
}

static void check_docker(struct checkup *c)
{
	struct err e;
	struct docker *d = docker_open(&e);
	if (!d) {
		REPORT(c, WEAK, "docker", "only --fabric docker and --box docker need it", "%s", e.text);
		return;
	}
	check_engine(c, d);
	check_faults(c, &fabric_docker);
	check_shaping(c, d);
	docker_close(d);
}

/* --- the terminal --- */

static void check_terminal(struct checkup *c)
{
	const char *codeset = nl_langinfo(CODESET), *term = getenv("TERM"), *no_color = getenv("NO_COLOR");
	bool utf8 = strcmp(codeset, "UTF-8") == 0;
	REPORT(c, utf8 ? GOOD : WEAK, "locale", "output is ASCII; for Unicode: export LC_ALL=C.UTF-8", "%s", codeset);
	if (!c->style.terminal) {
		REPORT(c, GOOD, "terminal", NULL, "plain text output (%s)",
			isatty(STDOUT_FILENO) ? "TERM is dumb or unset" : "stdout is a pipe or file");
		return;
	}
	struct err e;
	fflush(stdout);
	if (doctor_try_terminal && tcgetpgrp(STDIN_FILENO) == getpgrp() && doctor_try_terminal(&e) != 0) {
		REPORT(c, WEAK, "terminal", "export TERM=xterm-256color", "%.*s", (int)strcspn(e.text, ";"), e.text);
		return;
	}
	REPORT(c, c->style.width >= 60 ? GOOD : WEAK, "terminal", "lines will wrap: widen the terminal to 80 columns",
		"%s, %d columns, %s", term, c->style.width,
		*c->style.off ? "colours" : no_color && *no_color ? "no colours (NO_COLOR is set)" : "no colours");
}

static void check_serving(struct checkup *c)
{
	bool is_there = libmicrohttpd_load(&(struct err){ "" }) == 0;
	report(c, is_there ? GOOD : WEAK, "HTTP", is_there ? "`dlab run --serve` can use libmicrohttpd" :
		"libmicrohttpd not found; only `dlab run --serve` needs it", advice_to_install(PACKAGE_MICROHTTPD));
	if (!qr_code_is_available())
		report(c, WEAK, "QR code", "libqrencode not found; `dlab run --share` shows its address only as text",
			advice_to_install(PACKAGE_QRENCODE));
}

/* --- folders --- */

static void check_tmp(struct checkup *c)
{
	struct statvfs fs;
	char *path = xasprintf("%s/dlab-XXXXXX", scratch_folder());
	bool made = mkdtemp(path) && rmdir(path) == 0;
	free(path);
	if (!made || statvfs(scratch_folder(), &fs) != 0) {
		REPORT(c, BAD, "TMPDIR", "mkdir -p ~/tmp && export TMPDIR=~/tmp", "%s: %s",
			scratch_folder(), strerror(errno));
		return;
	}
	unsigned long long mb = (unsigned long long)fs.f_bavail * fs.f_frsize >> 20;
	REPORT(c, mb >= DISK_GOOD_MB ? GOOD : mb >= DISK_LEAST_MB ? WEAK : BAD, "TMPDIR",
		"run `dlab clean`, or set TMPDIR to another disk", "%s is writable, %llu MB free", scratch_folder(), mb);
}

/* Doctor leaves nothing behind: where there is no .dlab yet, the folder above must take one. */
static void check_state(struct checkup *c)
{
	struct err e;
	bool there = file_is_folder(c->w.state);
	if (doctor_try_store(there ? c->w.state : c->w.root, &e) == 0)
		REPORT(c, GOOD, ".dlab", NULL, "a run can be stored in %s", c->w.state);
	else
		REPORT(c, BAD, ".dlab", c->w.doc ? "work in a copy on another disk, such as: cp -r . ~/dlab-work" :
			"work in another folder, such as: cd ~", "no run can be stored in %s: %s", c->w.state, e.text);
}

static void check_home(struct checkup *c)
{
	struct err e;
	char *home = dlab_home(&e);
	REPORT(c, home ? GOOD : BAD, "dlab's files", "set DLAB_HOME to the folder that contains stages/, or reinstall",
		"%s", home ? home : e.text);
	free(home);
}

static void check_workspace(struct checkup *c)
{
	if (c->w.doc)
		REPORT(c, GOOD, "workspace", NULL, "%s/dlab.json, %zu labs", c->w.root, json_object_size(json_get(c->w.doc, "labs")));
	else
		REPORT(c, GOOD, "workspace", NULL, "not in a workspace; create one with `dlab new DIR`");
}

/* --- */

static void check_all(struct checkup *c)
{
	check_sim(c);
	check_virtual_time(c);
	check_proc(c);
	check_sandbox(c);
	check_faults(c, &fabric_sim);
	check_faults(c, &fabric_proc);
	check_subreaper(c);
	check_proc_folder(c);
	check_limits(c);
	check_programs(c);
	check_go_module(c);
	check_language(c);
	check_etcd(c);
	check_serving(c);
	check_docker(c);
	check_terminal(c);
	check_tmp(c);
	check_state(c);
	check_home(c);
	check_workspace(c);
}

static int run(int argc, char **argv)
{
	struct checkup c = { .style = style_of(stdout) };
	struct cmd_words words;
	struct err e;
	int rc = cmd_parse(&cmd_doctor, argc, argv, &words, NULL, NULL);
	if (rc != 0)
		return rc < 0 ? EXIT_PASSED : rc;
	if (words.n > 0 || words.after)
		return cmd_usage(&cmd_doctor, "this command takes no arguments");
	if (workspace_open(&c.w, &e) != 0)
		return cmd_usage(&cmd_doctor, "%s", e.text);
	const char *language = workspace_is_mit(c.w.doc) ? "go" : json_get_string(c.w.doc, "language", "");
	c.language = language_in_workspace(language, c.w.root, c.w.doc);
	check_all(&c);
	workspace_close(&c.w);
	if (c.bad)
		printf("\n%d required check%s failed (marked !!).\n", c.bad, c.bad == 1 ? "" : "s");
	else if (c.weak)
		printf("\nAll required checks passed. Items marked -- are optional.\n");
	else
		printf("\nAll checks passed.\n");
	printf("`dlab guide troubleshooting` explains common problems.\n");
	return c.bad ? EXIT_WORLD : EXIT_PASSED;
}

const struct command cmd_doctor = {
	.name = "doctor",
	.arguments = "",
	.summary = "Check what works on this machine",
	.help = "Prints one line per check: ok, -- (an optional feature is missing) or !! (a requirement is missing). "
		"Each problem comes with a suggested fix.\n"
		"Exit status: 0 if all required checks pass, 3 otherwise.",
	.run = run,
};
