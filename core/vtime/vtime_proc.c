/* vtime_proc.c - /proc under the process IDs that a program is told, and without what changes from run to run.
 *
 * A reader of such a file allocates by its length, so even a number that is never used can move a garbage collection.
 * The files of /proc/PID are always replaced. Those of /proc/self and of the machine are replaced only for a program on
 * the simulated network, which stands for a machine of its own. The exception is mountinfo, which language
 * runtimes read to find their cgroup, and which grows whenever a container starts. */
#include "vtime_in.h"

#ifdef VTIME_HERE

#include <dirent.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include "base/files.h"

enum { TICK_NS = 10000000, RESIDENT_KB_MOST = 32768, FILE_MOST = 4 << 20 };

/* A file that is being replaced. */
struct view {
	const struct vtime *v;
	const struct thread *reader;
	const struct thread *subject; /* the process or thread that it describes; NULL: the machine */
	char *real;                   /* its real contents, which may be overwritten */
	struct buf *out;
};

static bool skip(const char **text, const char *prefix)
{
	bool has = strncmp(*text, prefix, strlen(prefix)) == 0;
	*text += has ? strlen(prefix) : 0;
	return has;
}

static bool has_prefix(const char *text, const char *prefix)
{
	return skip(&text, prefix);
}

static char *next_line(char **rest)
{
	return *rest && **rest ? strsep(rest, "\n") : NULL;
}

/* --- a process --- */

/* 1 for a process outside the program. */
static int id_of_pid(const struct vtime *v, long pid)
{
	for (size_t i = v->processes; i-- > 0;)
		if (v->process[i]->pid == pid)
			return v->process[i]->id;
	return 1;
}

static long long resident_kb(long long size_kb)
{
	return size_kb / 2 < RESIDENT_KB_MOST ? size_kb / 2 : RESIDENT_KB_MOST;
}

static long long resident_pages(long long size_pages)
{
	long page_kb = sysconf(_SC_PAGESIZE) / 1024;
	return resident_kb(size_pages * page_kb) / page_kb;
}

static bool is_running(const struct view *w)
{
	return w->subject == w->reader;
}

/* Fields are numbered as in proc(5). */
static void print_stat_field(const struct view *w, int field, const char *real, const char *previous)
{
	enum { STATE = 3, PARENT, GROUP, SESSION, MINOR_FAULTS = 10, USER_TIME = 14, CHILD_SYSTEM_TIME = 17, START = 22,
		RESIDENT = 24, STACK_POINTER = 29, INSTRUCTION, WAIT_CHANNEL = 35, PROCESSOR = 39, DISK_DELAY = 42, EXIT = 52 };
	if (field == STATE)
		buf_str(w->out, is_running(w) ? "R" : "S");
	else if (field == PARENT || field == GROUP || field == SESSION)
		buf_int(w->out, id_of_pid(w->v, atol(real)));
	else if (field == USER_TIME)
		buf_int(w->out, (w->v->now - w->v->idled) / TICK_NS);
	else if (field == START)
		buf_int(w->out, MONOTONIC_BASE / TICK_NS);
	else if (field == RESIDENT)
		buf_int(w->out, resident_pages(atoll(previous) / sysconf(_SC_PAGESIZE)));
	else if ((field >= MINOR_FAULTS && field <= CHILD_SYSTEM_TIME) || field == STACK_POINTER || field == INSTRUCTION ||
		field == WAIT_CHANNEL || field == PROCESSOR || field == DISK_DELAY || field == EXIT)
		buf_char(w->out, '0');
	else
		buf_str(w->out, real);
}

static void print_stat(const struct view *w)
{
	char *name = strchr(w->real, '('), *rest = strrchr(w->real, ')');
	if (!name || !rest || !rest[1])
		return;
	buf_printf(w->out, "%d %.*s", w->subject->id, (int)(rest + 1 - name), name);
	rest += 2;
	const char *previous = "0", *real;
	for (int field = 3; (real = strsep(&rest, " \n")) && *real; field++, previous = real) {
		buf_char(w->out, ' ');
		print_stat_field(w, field, real, previous);
	}
	buf_char(w->out, '\n');
}

static void print_statm(const struct view *w)
{
	long long size = 0, text = 0, data = 0;
	if (sscanf(w->real, "%lld %*s %*s %lld %*s %lld", &size, &text, &data) == 3)
		buf_printf(w->out, "%lld %lld 0 %lld 0 %lld 0\n", size, resident_pages(size), text, data);
}

/* `keys` has a space before and after each one. */
static bool is_among(const char *key, const char *keys)
{
	char word[64];
	snprintf(word, sizeof word, " %s ", key);
	return strstr(keys, word);
}

static void print_status(const struct view *w)
{
	long long size_kb = 0;
	for (char *rest = w->real, *value; (value = next_line(&rest));) {
		const char *key = strsep(&value, ":");
		if (!value || is_among(key, " SigQ NSpgid NSsid Ngid Cpus_allowed Cpus_allowed_list "))
			continue;
		if (is_among(key, " VmSize "))
			size_kb = atoll(value);
		buf_printf(w->out, "%s:", key);
		if (is_among(key, " Pid NSpid "))
			buf_printf(w->out, "\t%d", w->subject->id);
		else if (is_among(key, " Tgid NStgid "))
			buf_printf(w->out, "\t%d", w->subject->of->id);
		else if (is_among(key, " PPid "))
			buf_printf(w->out, "\t%d", id_of_pid(w->v, atol(value)));
		else if (is_among(key, " State "))
			buf_str(w->out, is_running(w) ? "\tR (running)" : "\tS (sleeping)");
		else if (is_among(key, " VmHWM VmRSS RssAnon "))
			buf_printf(w->out, "\t%8lld kB", resident_kb(size_kb));
		else if (is_among(key, " RssFile RssShmem VmPTE VmSwap "))
			buf_printf(w->out, "\t%8d kB", 0);
		else if (is_among(key, " TracerPid voluntary_ctxt_switches nonvoluntary_ctxt_switches "))
			buf_str(w->out, "\t0");
		else
			buf_str(w->out, value);
		buf_char(w->out, '\n');
	}
}

/* --- the machine --- */

/* Containers, snaps and removable disks are mounted deeper in the tree, or in temporary folders. */
static bool is_lasting_mount(const char *line, int field)
{
	int depth = 0;
	for (; field > 1 && line; field--)
		line = (line = strchr(line, ' ')) ? line + 1 : NULL;
	if (!line || has_prefix(line, "/run/") || has_prefix(line, "/tmp/"))
		return false;
	for (const char *c = line; *c && *c != ' '; c++)
		depth += *c == '/';
	return depth <= 2 || has_prefix(line, "/sys/fs/cgroup");
}

static void print_mounts(const struct view *w)
{
	for (char *rest = w->real, *line; (line = next_line(&rest));)
		if (is_lasting_mount(line, 2))
			buf_printf(w->out, "%s\n", line);
}

/* A sandbox's mounts have other IDs in each run. */
static void print_mountinfo(const struct view *w)
{
	int id = 1;
	for (char *rest = w->real, *line; (line = next_line(&rest));)
		if (is_lasting_mount(line, 5))
			buf_printf(w->out, "%d 1%s\n", ++id, strchr(strchr(line, ' ') + 1, ' '));
}

/* Half of the memory is free, as sysinfo says too. */
static void print_meminfo(const struct view *w)
{
	long long total_kb = 0;
	for (char *rest = w->real, *value; (value = next_line(&rest));) {
		const char *key = strsep(&value, ":");
		if (!value)
			continue;
		if (is_among(key, " MemTotal "))
			total_kb = atoll(value);
		if (is_among(key, " MemTotal CommitLimit VmallocTotal Hugepagesize "))
			buf_printf(w->out, "%s:%s\n", key, value);
		else
			buf_printf(w->out, "%s: %lld%s\n", key, is_among(key, " MemFree MemAvailable ") ? total_kb / 2 : 0,
				strstr(value, "kB") ? " kB" : "");
	}
}

static void print_cpuinfo(const struct view *w)
{
	for (char *rest = w->real, *line; (line = next_line(&rest));)
		buf_printf(w->out, "%s\n", has_prefix(line, "cpu MHz") ? "cpu MHz\t\t: 2000.000" : line);
}

static void print_machine_stat(const struct view *w)
{
	long long idle = clock_read(w->v, false) / TICK_NS;
	for (char *rest = w->real, *line; (line = next_line(&rest)) && has_prefix(line, "cpu");)
		buf_printf(w->out, "%.*s%s 0 0 0 %lld 0 0 0 0 0 0\n", (int)strcspn(line, " "), line,
			line[3] == ' ' ? " " : "", idle);
	buf_printf(w->out, "intr 0\nctxt 0\nbtime %lld\nprocesses 1\nprocs_running 1\nprocs_blocked 0\n",
		(long long)((WALL_BASE - MONOTONIC_BASE) / NS_PER_S));
}

static void print_uptime(const struct view *w)
{
	double seconds = (double)clock_read(w->v, false) / NS_PER_S;
	buf_printf(w->out, "%.2f %.2f\n", seconds, seconds);
}

static void print_loadavg(const struct view *w)
{
	buf_printf(w->out, "0.00 0.00 0.00 1/%zu %d\n", w->v->living, FIRST_ID + w->v->next_id - 1);
}

static void print_if_inet6(const struct view *w)
{
	buf_str(w->out, "00000000000000000000000000000001 01 80 10 80       lo\n");
}

/* --- paths --- */

struct proc_file {
	const char *name;
	void (*print)(const struct view *);
};

static const struct proc_file process_files[] = {
	{ "/stat", print_stat }, { "/statm", print_statm }, { "/status", print_status },
	{ "/mounts", print_mounts }, { "/mountinfo", print_mountinfo }, { 0 },
};

static const struct proc_file machine_files[] = {
	{ "/proc/mounts", print_mounts }, { "/etc/mtab", print_mounts }, { "/proc/meminfo", print_meminfo },
	{ "/proc/cpuinfo", print_cpuinfo }, { "/proc/stat", print_machine_stat }, { "/proc/uptime", print_uptime },
	{ "/proc/loadavg", print_loadavg }, { "/proc/net/if_inet6", print_if_inet6 }, { 0 },
};

/* Statistics that stay real. */
static bool is_unrepeatable(const char *path, bool is_of_process)
{
	static const char *const prefixes[] = { "/proc/net/", "/proc/diskstats", "/proc/vmstat", "/proc/pressure/",
		"/proc/sys/kernel/random/uuid" };
	if (is_of_process)
		return has_prefix(path, "/io") || has_prefix(path, "/net/") || has_prefix(path, "/sched");
	for (size_t i = 0; i < ARRAY_LEN(prefixes); i++)
		if (has_prefix(path, prefixes[i]))
			return true;
	return has_prefix(path, "/sys/fs/cgroup/") && is_among(strrchr(path, '/') + 1,
		" memory.current memory.stat memory.usage_in_bytes cpu.stat cpuacct.usage ");
}

/* Moves past the ID of one of the program's threads. NULL, without moving, for anything else. */
static const struct thread *take_id(const struct vtime *v, const char **path)
{
	char *end;
	long id = **path >= '1' && **path <= '9' ? strtol(*path, &end, 10) : 0;
	for (size_t i = 0; id && (*end == '/' || !*end) && i < v->threads; i++)
		if (v->thread[i]->id == id && v->thread[i]->state != GONE) {
			*path = end;
			return v->thread[i];
		}
	return NULL;
}

/* A path in the folder of one of the program's processes or threads. */
struct process_path {
	const struct thread *process, *task; /* the second may be NULL */
	const char *rest;
	bool has_id;                         /* which the kernel does not know */
};

static bool parse_process_path(const struct vtime *v, const struct thread *t, const char *path, struct process_path *p)
{
	*p = (struct process_path){ 0 };
	if (!skip(&path, "/proc/"))
		return false;
	p->has_id = (p->process = take_id(v, &path));
	for (size_t i = 0; !p->process && has_prefix(path, "self/") && i < v->threads; i++)
		if (v->thread[i]->id == t->of->id && v->thread[i]->state != GONE && skip(&path, "self"))
			p->process = v->thread[i];
	p->rest = path;
	if (p->process && skip(&path, "/task/") && (p->task = take_id(v, &path))) {
		p->has_id = true;
		p->rest = path;
	}
	return p->process;
}

bool proc_redirect(const struct vtime *v, const struct thread *t, char path[VIEW_PATH_MAX])
{
	char task[32] = "", real[VIEW_PATH_MAX];
	struct process_path p;
	if (!parse_process_path(v, t, path, &p) || !p.has_id)
		return false;
	if (p.task)
		snprintf(task, sizeof task, "/task/%d", (int)p.task->inner);
	if (snprintf(real, sizeof real, "/proc/%d%s%s", (int)p.process->inner, task, p.rest) >= (int)sizeof real)
		return false;
	memcpy(path, real, sizeof real);
	return true;
}

bool proc_print(struct vtime *v, const struct thread *t, const char *path, struct buf *out)
{
	struct process_path p;
	struct view w = { .v = v, .reader = t, .out = out };
	if (parse_process_path(v, t, path, &p))
		w.subject = p.task ? p.task : p.process;
	bool is_mountinfo = w.subject && strcmp(p.rest, "/mountinfo") == 0;
	if (!v->net && !p.has_id && !is_mountinfo)
		return false;
	const struct proc_file *file = w.subject ? process_files : machine_files;
	const char *name = w.subject ? p.rest : path;
	while (file->name && strcmp(file->name, name) != 0)
		file++;
	if (!file->name) {
		if (is_unrepeatable(name, w.subject) && (v->begun || !v->is_heard)) /* a node's start leaves no trace */
			vtime_doubts(v, "read %.100s, which changes from run to run", path);
		return false;
	}
	struct buf real = BUF_EMPTY;
	const struct thread *of = w.subject ? w.subject : t;
	char *real_path = w.subject || file->print == print_mounts ?
		xasprintf("/proc/%d%s", (int)of->tid, w.subject ? file->name : "/mounts") : xstrdup(path);
	bool exists = file_read(real_path, FILE_MOST, &real, &(struct err){ "" }) == 0 && real.n;
	if (exists) {
		buf_cstr(&real);
		w.real = real.s;
		file->print(&w);
	}
	free(real_path);
	buf_done(&real);
	return exists;
}

/* --- the list of processes --- */

static bool is_proc_root(const struct thread *t, int fd)
{
	char link[64], target[sizeof "/proc"];
	snprintf(link, sizeof link, "/proc/%d/fd/%d", (int)t->tid, fd);
	return readlink(link, target, sizeof target) == sizeof target - 1 &&
		memcmp(target, "/proc", sizeof target - 1) == 0;
}

/* As in a PID namespace, only the program's own are listed. The folder's offset is the index of the next one. */
bool proc_answer_listing(struct vtime *v, struct thread *t, const struct view_call *, long *result)
{
	struct entry { uint64_t inode, next; uint16_t size; uint8_t type; char name[13]; };
	if (!is_proc_root(t, (int)t->arg[0]))
		return false;
	size_t i = (size_t)GATE(v, t, SYS_lseek, t->arg[0], 0, SEEK_CUR), n = 0;
	for (; i < v->processes && n + sizeof(struct entry) <= t->arg[2]; i++) {
		struct entry entry = { (uint64_t)v->process[i]->id, i + 1, sizeof entry, DT_DIR, "" };
		snprintf(entry.name, sizeof entry.name, "%d", v->process[i]->id);
		if (v->process[i]->threads > 0 && memory_put(t, t->arg[1] + n, &entry, sizeof entry) == 0)
			n += sizeof entry;
	}
	GATE(v, t, SYS_lseek, t->arg[0], i, SEEK_SET);
	*result = (long)n;
	return true;
}

#endif
