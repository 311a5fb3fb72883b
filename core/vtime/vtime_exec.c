/* vtime_exec.c - how a program starts: the filter, constant addresses, a page that it shares with us, and its clock. */
#include "vtime_in.h"

#ifdef VTIME_HERE

#include <elf.h>
#include <fcntl.h>
#include <linux/audit.h>
#include <linux/filter.h>
#include <linux/seccomp.h>
#include <signal.h>
#include <stddef.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/auxv.h>
#include <sys/ioctl.h>
#include <sys/mman.h>
#include <sys/personality.h>
#include <sys/prctl.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include "base/libc_compat.h"

/* --- the filter --- */

enum { FILTER_MAX = 256 };

struct filter {
	struct sock_filter code[FILTER_MAX];
	unsigned short n;
};

static void filter_add(struct filter *f, struct sock_filter one)
{
	assert(f->n < FILTER_MAX);
	f->code[f->n++] = one;
}

static void filter_load(struct filter *f, size_t offset)
{
	filter_add(f, (struct sock_filter)BPF_STMT(BPF_LD | BPF_W | BPF_ABS, (unsigned)offset));
}

static void filter_return(struct filter *f, unsigned what)
{
	filter_add(f, (struct sock_filter)BPF_STMT(BPF_RET | BPF_K, what));
}

/* Skips so many steps when the value is equal, or when it is not. */
static void filter_if(struct filter *f, unsigned value, size_t yes, size_t no)
{
	filter_add(f, (struct sock_filter)BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, value, (unsigned char)yes, (unsigned char)no));
}

/* Most calls of these kinds are no matter: only those are reported whose argument (0: the first) is such a number. */
static const struct {
	int nr, arg, how;
	unsigned value;
} limits[] = {
	{ SYS_close, 0, BPF_JGT, STDERR_FILENO }, { SYS_close_range, 0, BPF_JGT, STDERR_FILENO },
	{ SYS_dup2, 1, BPF_JGT, STDERR_FILENO }, { SYS_dup3, 1, BPF_JGT, STDERR_FILENO },
	{ SYS_fcntl, 1, BPF_JEQ, F_SETFL }, { SYS_ioctl, 1, BPF_JEQ, FIONBIO },
	{ SYS_MAP_CODE, 2, BPF_JSET, PROT_EXEC },
};

static void filter_limits(struct filter *f)
{
	filter_if(f, SYS_ioctl, 0, 6); /* FIONREAD is a way to poll, as in Java's available() */
	filter_load(f, offsetof(struct seccomp_data, args) + 8);
	filter_if(f, FIONREAD, 2, 0);
	filter_add(f, (struct sock_filter)BPF_STMT(BPF_ALU | BPF_RSH | BPF_K, 8));
	filter_if(f, INTERFACE_REQUESTS, 0, 1);
	filter_return(f, SECCOMP_RET_TRACE);
	filter_load(f, offsetof(struct seccomp_data, nr));
	for (size_t i = 0; i < ARRAY_LEN(limits); i++) {
		bool told_if_so = limits[i].how != BPF_JGT;
		if (limits[i].nr < 0)
			continue;
		filter_if(f, (unsigned)limits[i].nr, 0, 4);
		filter_load(f, offsetof(struct seccomp_data, args) + 8 * (size_t)limits[i].arg);
		filter_add(f, (struct sock_filter)BPF_JUMP((unsigned short)(BPF_JMP | limits[i].how | BPF_K), limits[i].value,
			told_if_so, !told_if_so));
		filter_return(f, SECCOMP_RET_ALLOW);
		filter_return(f, SECCOMP_RET_TRACE);
	}
}

/* The next instruction is reached only by the calls of the tables that come neither from the gate nor with a pass.
 * The second table may be NULL. */
static void filter_calls(struct filter *f, const struct system_call *calls, const struct view_call *more)
{
	unsigned short first = f->n;
	for (const struct system_call *c = calls; c->name; c++)
		if (c->nr >= 0)
			filter_if(f, (unsigned)c->nr, 0, 0);
	for (const struct view_call *c = more; c && c->answer; c++)
		if (c->nr >= 0)
			filter_if(f, (unsigned)c->nr, 0, 0);
	for (unsigned short i = first; i < f->n; i++)
		f->code[i].jt = (unsigned char)(f->n - i);
	filter_return(f, SECCOMP_RET_ALLOW);
	filter_load(f, offsetof(struct seccomp_data, instruction_pointer) + 4);
	filter_if(f, CODE_AT >> 32, 0, 4);
	filter_load(f, offsetof(struct seccomp_data, instruction_pointer));
	filter_if(f, (unsigned)CODE_AT + SYSCALL_BYTES, 1, 0);
	filter_if(f, (unsigned)CODE_AT + GATE_BYTES + SYSCALL_BYTES, 0, 1);
	filter_return(f, SECCOMP_RET_ALLOW);
}

/* Calls of the table are reported, but not those that come from the gate, which are ours, or with a pass. */
static void filter_make(struct filter *f, bool no_brk)
{
	/* These would use the kernel's clock and wait queues. Programs fall back to older calls, as on an older kernel. */
	enum { FUTEX2_WAITV = 449, FUTEX2_WAKE = 454, FUTEX2_WAIT, FUTEX2_REQUEUE }; /* the same on every processor */
	static const unsigned unavailable[] = {
		SYS_io_uring_setup, FUTEX2_WAITV, FUTEX2_WAKE, FUTEX2_WAIT, FUTEX2_REQUEUE,
	};
	*f = (struct filter){ .n = 0 };
	filter_load(f, offsetof(struct seccomp_data, arch));
	filter_if(f, FILTER_ARCH, 1, 0);
	filter_return(f, SECCOMP_RET_ERRNO | ENOSYS);
	filter_load(f, offsetof(struct seccomp_data, nr));
	for (size_t i = 0; i < ARRAY_LEN(unavailable); i++) {
		filter_if(f, unavailable[i], 0, 1);
		filter_return(f, SECCOMP_RET_ERRNO | ENOSYS);
	}
	filter_if(f, no_brk ? SYS_brk : ~0u, 0, 1); /* its place is random: 0 says no, and malloc takes mmap */
	filter_return(f, SECCOMP_RET_ERRNO | 0);
	filter_calls(f, system_calls, view_calls);
	filter_load(f, offsetof(struct seccomp_data, nr));
	filter_limits(f);
	filter_return(f, SECCOMP_RET_TRACE);
}

/* --- in the new process, before its program --- */

static void signals_reset(void)
{
	sigset_t none;
	for (int i = 1; i < NSIG; i++)
		signal(i, SIG_DFL);
	sigemptyset(&none);
	sigprocmask(SIG_SETMASK, &none, NULL);
}

static int take_place(const struct vtime_spec *spec)
{
	setsid();
	for (int i = 0; i < 3; i++)
		if (dup2(spec->fd[i], i) < 0)
			return -1;
	closefrom(STDERR_FILENO + 1);
	return spec->cwd ? chdir(spec->cwd) : 0;
}

bool personality_is_ours(void)
{
	int old = personality(0xffffffff);
	bool is = personality((unsigned long)old | ADDR_NO_RANDOMIZE) >= 0;
	personality((unsigned long)old);
	return is;
}

/* PTRACE_TRACEME, as the process is a copy of ours and closed to all others (seal.h). It may share its memory with
 * another one, which raise() would stop. */
int vtime_enter(void)
{
	struct filter f;
	filter_make(&f, !personality_is_ours());
	struct sock_fprog program = { f.n, f.code };
	personality((unsigned long)personality(0xffffffff) | ADDR_NO_RANDOMIZE);
	if (ptrace(PTRACE_TRACEME, 0, NULL, NULL) != 0 || kill((pid_t)syscall(SYS_getpid), SIGSTOP) != 0)
		return -1;
	tsc_trap();
	return prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) != 0 ||
		syscall(SYS_seccomp, SECCOMP_SET_MODE_FILTER, 0, &program) != 0 ? -1 : 0;
}

/* --- before the first instruction --- */

/* Where each symbol of the vDSO stands: it is the same image in every process. */
static uint64_t vdso_symbol(const char *name)
{
	const char *base = (const char *)(uintptr_t)getauxval(AT_SYSINFO_EHDR);
	if (!base)
		return 0;
	const Elf64_Ehdr *h = (const void *)base;
	const Elf64_Phdr *p = (const void *)(base + h->e_phoff);
	const Elf64_Dyn *d = NULL;
	for (int i = 0; i < h->e_phnum; i++)
		if (p[i].p_type == PT_DYNAMIC)
			d = (const void *)(base + p[i].p_offset);
	const Elf64_Sym *symbols = NULL;
	const char *names = NULL;
	for (; d && d->d_tag != DT_NULL; d++) {
		if (d->d_tag == DT_SYMTAB)
			symbols = (const void *)(base + d->d_un.d_ptr);
		if (d->d_tag == DT_STRTAB)
			names = base + d->d_un.d_ptr;
	}
	for (const Elf64_Sym *s = symbols; s && (const char *)s < names; s++)
		if (strcmp(names + s->st_name, name) == 0)
			return s->st_value;
	return 0;
}

static int program_write(int memory, uint64_t at, const void *from, size_t n)
{
	return pwrite(memory, from, n, (off_t)at) == (ssize_t)n ? 0 : -1;
}

static int clock_replace(int memory, uint64_t vdso)
{
	const struct { const char *name; uintptr_t at; } ours[] = {
		{ VDSO_PREFIX "clock_gettime", (uintptr_t)stub_clock_gettime },
		{ VDSO_PREFIX "gettimeofday", (uintptr_t)stub_gettimeofday },
		{ VDSO_PREFIX "time", (uintptr_t)stub_time },
		{ VDSO_PREFIX "getcpu", (uintptr_t)stub_getcpu },
		{ VDSO_PREFIX "getrandom", (uintptr_t)stub_getrandom },
	};
	for (size_t i = 0; i < ARRAY_LEN(ours); i++) {
		unsigned char code[JUMP_BYTES];
		uint64_t symbol = vdso_symbol(ours[i].name);
		jump_write(code, stub_place(ours[i].at));
		if (symbol && program_write(memory, vdso + symbol, code, sizeof code) != 0)
			return -1;
	}
	return 0;
}

/* What the kernel has told the program at its start, by the numbers of getauxval. */
static uint64_t told(pid_t pid, uint64_t what)
{
	char path[64];
	uint64_t pair[2];
	snprintf(path, sizeof path, "/proc/%d/auxv", (int)pid);
	int fd = open(path, O_RDONLY | O_CLOEXEC);
	uint64_t value = 0;
	while (fd >= 0 && read(fd, pair, sizeof pair) == sizeof pair && pair[0] != AT_NULL)
		if (pair[0] == what)
			value = pair[1];
	if (fd >= 0)
		close(fd);
	return value;
}

#define EARLY(t, r, nr, ...) early_call(t, r, nr, (const uint64_t[6]){ __VA_ARGS__ })
#define NO_FD ((uint64_t)-1)

/* The memory is made in the program and then opened from here: a program cannot see into /proc/<our pid> (seal.h). */
static struct image *page_share(const struct thread *t, const struct user_regs_struct *r)
{
	char path[64];
	uint64_t name = (REGS_SP(r) - 1024) & ~UINT64_C(15), shared = MAP_SHARED | MAP_FIXED_NOREPLACE;
	if (memory_put(t, name, "vtime", 6) != 0)
		return NULL;
	long fd = EARLY(t, r, SYS_memfd_create, name, MFD_CLOEXEC);
	if (fd < 0 || EARLY(t, r, SYS_ftruncate, (uint64_t)fd, 4096) != 0 ||
		EARLY(t, r, SYS_mmap, PAGE_AT, 4096, PROT_READ | PROT_WRITE, shared, (uint64_t)fd, 0) != (long)PAGE_AT)
		return NULL;
	snprintf(path, sizeof path, "/proc/%d/fd/%ld", (int)t->tid, fd);
	int ours = open(path, O_RDWR | O_CLOEXEC);
	struct vtime_page *page = ours < 0 ? MAP_FAILED : mmap(NULL, 4096, PROT_READ | PROT_WRITE, MAP_SHARED, ours, 0);
	if (ours >= 0)
		close(ours);
	EARLY(t, r, SYS_close, (uint64_t)fd);
	if (page == MAP_FAILED)
		return NULL;
	struct image *image = xcalloc(1, sizeof *image);
	*image = (struct image){ .page = page, .users = 1 };
	return image;
}

static int code_map(const struct thread *t, const struct user_regs_struct *r, int memory, uint64_t at, const void *code,
	size_t n)
{
	uint64_t how = MAP_PRIVATE | MAP_ANONYMOUS | MAP_FIXED_NOREPLACE;
	if (EARLY(t, r, SYS_mmap, at, n, PROT_READ | PROT_EXEC, how, NO_FD, 0) != (long)at)
		return -1;
	return program_write(memory, at, code, n);
}

/* Where there is no room for its trampolines, the program computes for free, as others do. */
static void meter_install(const struct thread *t, const struct user_regs_struct *r, int memory, uint64_t at, size_t n)
{
	struct code text = { at, n, xmalloc(n) }, added = { 0 };
	if (memory_get(t, at, text.bytes, n) == 0)
		added = meter_build(&text, told(t->tid, AT_PHDR));
	if (added.n && code_map(t, r, memory, added.at, added.bytes, added.n) == 0) {
		program_write(memory, at, text.bytes, n);
		t->of->image->trampolines_at = added.at;
		t->of->image->trampolines_n = added.n;
	}
	free(text.bytes);
	free(added.bytes);
}

/* The instructions of the program and of its loader. */
static void texts_prepare(const struct vtime *v, const struct thread *t, const struct user_regs_struct *r, int memory)
{
	char path[CALL_PATH_MAX], line[CALL_PATH_MAX + 128], name[PATH_MAX];
	struct code_mapping m = { .path = path };
	unsigned long inode;
	snprintf(path, sizeof path, "/proc/%d/maps", (int)t->tid);
	FILE *f = fopen(path, "re");
	while (f && fgets(line, sizeof line, f)) {
		if (sscanf(line, "%lx-%lx r-xp %lx %*s %lu %4095[^\n]", &m.begin, &m.end, &m.offset, &inode, name) != 5 || !inode)
			continue;
		snprintf(path, sizeof path, "/proc/%d/root%s", (int)t->tid, name);
		if (access(path, R_OK) != 0) /* it has been deleted, or never had a name */
			snprintf(path, sizeof path, "/proc/%d/exe", (int)t->tid);
		tsc_search(t, &m);
		if (v->slowness && m.end - m.begin <= TEXT_MOST)
			meter_install(t, r, memory, m.begin, m.end - m.begin);
	}
	if (f)
		fclose(f);
}

/* A shared mapping is left alone, because a change would reach its file. */
enum fate begin_map_code(struct vtime *v, struct thread *t)
{
	char path[CALL_PATH_MAX];
	if ((t->arg[3] & (MAP_TYPE | MAP_ANONYMOUS)) != MAP_PRIVATE)
		return call_goes(v, t);
	long at = gate_call(v, t, t->nr, t->arg);
	call_path(t, 4, -1, path);
	if (at >= 0)
		tsc_search(t, &(struct code_mapping){ (uint64_t)at, (uint64_t)at + t->arg[1], t->arg[5], path });
	return call_over(v, t, at);
}

/* Where personality() may not make addresses constant (Docker's default profile): the kernel gives new memory the
 * highest free place below a random one. With all from a constant address up to there taken by memory that nobody may
 * touch, what comes later lies at the same addresses in every run. */
static void space_fill(const struct thread *t, const struct user_regs_struct *r)
{
	const uint64_t from = mappings_floor(r);
	const uint64_t how = MAP_PRIVATE | MAP_ANONYMOUS | MAP_NORESERVE | MAP_FIXED_NOREPLACE;
	struct { uint64_t begin, end; } taken[64];
	char path[64], line[512];
	size_t n = 0;
	snprintf(path, sizeof path, "/proc/%d/maps", (int)t->tid);
	FILE *f = fopen(path, "re");
	while (f && n < ARRAY_LEN(taken) && fgets(line, sizeof line, f) && !strstr(line, "[stack]"))
		if (sscanf(line, "%lx-%lx", &taken[n].begin, &taken[n].end) == 2 && taken[n].begin >= from)
			n++;
	if (f)
		fclose(f);
	uint64_t at = from;
	for (size_t i = 0; i < n; at = taken[i++].end)
		if (taken[i].begin > at)
			EARLY(t, r, SYS_mmap, at, taken[i].begin - at, PROT_NONE, how, NO_FD, 0);
}

/* A second filter, which all descendants inherit. It refuses Linux AIO, whose syncs the disk model would miss. */
static int disk_filter_install(const struct thread *t, const struct user_regs_struct *r)
{
	struct filter f = { .n = 0 };
	filter_load(&f, offsetof(struct seccomp_data, nr));
	filter_if(&f, SYS_io_setup, 0, 1);
	filter_return(&f, SECCOMP_RET_ERRNO | ENOSYS);
	filter_calls(&f, disk_calls, NULL);
	filter_return(&f, SECCOMP_RET_TRACE);
	const uint64_t program[2] = { f.n, SCRATCH_AT + sizeof program }; /* a struct sock_fprog */
	memcpy(t->of->image->page->scratch + sizeof program, f.code, f.n * sizeof *f.code);
	return EARLY(t, r, SYS_seccomp, SECCOMP_SET_MODE_FILTER, 0, scratch_put(t, program, sizeof program)) == 0 ? 0 : -1;
}

static int image_fill(struct vtime *v, struct thread *t, int memory)
{
	struct user_regs_struct r;
	unsigned char code[GATE_BYTES];
	int status;
	/* execve itself must end first: it would overwrite a register */
	if (thread_let_go(t, PTRACE_SYSCALL, 0) != 0 || await_stop(t->tid, &status) != 0 || !WIFSTOPPED(status))
		return -1;
	if (regs_get(t, &r) != 0 || pread(memory, code, sizeof code, (off_t)REGS_PC(&r)) != sizeof code ||
		program_write(memory, REGS_PC(&r), gate_code, sizeof code) != 0)
		return -1;
	t->of->image = page_share(t, &r);
	size_t stub_n = (size_t)(__stop_vtime_stub - __start_vtime_stub);
	if (!t->of->image || code_map(t, &r, memory, CODE_AT, __start_vtime_stub, stub_n) != 0)
		return -1;
	clock_publish(v, t->of->image->page);
	if (v->disk && !v->traces_disk && disk_filter_install(t, &r) != 0)
		return -1;
	v->traces_disk = v->disk;
	if (v->begun)
		tsc_trap_again(t, &r);
	texts_prepare(v, t, &r, memory);
	if (v->no_personality)
		space_fill(t, &r);
	if (program_write(memory, REGS_PC(&r), code, sizeof code) != 0)
		return -1;
	regs_resume(t, &r);
	chance_put(v, t, told(t->tid, AT_RANDOM), 16);
	return clock_replace(memory, told(t->tid, AT_SYSINFO_EHDR));
}

int image_make(struct vtime *v, struct thread *t)
{
	char path[64];
	image_leave(t->of->image);
	t->of->image = NULL;
	t->traps_tsc = true;
	v->settled = false;
	snprintf(path, sizeof path, "/proc/%d/mem", (int)t->tid);
	int memory = open(path, O_RDWR | O_CLOEXEC);
	if (memory < 0)
		return -1;
	int rc = image_fill(v, t, memory);
	close(memory);
	return rc;
}

int image_adopt(struct vtime *v, struct thread *t)
{
	struct user_regs_struct stopped, gate;
	if (regs_get(t, &stopped) != 0)
		return -1;
	gate = stopped;
	REGS_PC(&gate) = CODE_AT;
	t->of->image = EARLY(t, &gate, SYS_munmap, PAGE_AT, 4096) == 0 ? page_share(t, &gate) : NULL;
	if (!t->of->image)
		return -1;
	clock_publish(v, t->of->image->page);
	v->traces_disk = v->disk;
	t->traps_tsc = true;
	return regs_resume(t, &stopped);
}

void image_leave(struct image *image)
{
	if (!image || --image->users > 0)
		return;
	munmap(image->page, 4096);
	free(image);
}

/* --- the start --- */

static pid_t fork_into(void *unused, const struct vtime_spec *spec)
{
	(void)unused;
	pid_t pid = fork();
	if (pid != 0)
		return pid;
	signals_reset();
	if (take_place(spec) == 0 && user_become(spec->user, spec->processes_max) == 0 && vtime_enter() == 0)
		execvpe(spec->argv[0], spec->argv, spec->env);
	_exit(errno);
}

/* Until its program is there. False: it never came to that, and errno says why. */
static bool await_program(pid_t pid)
{
	const long options = PTRACE_O_TRACESECCOMP | PTRACE_O_TRACECLONE | PTRACE_O_TRACEFORK | PTRACE_O_TRACEVFORK |
		PTRACE_O_TRACEVFORKDONE | PTRACE_O_TRACEEXEC | PTRACE_O_TRACEEXIT | PTRACE_O_TRACESYSGOOD | PTRACE_O_EXITKILL;
	for (int status;;) {
		if (await_stop(pid, &status) != 0)
			return false;
		if (!WIFSTOPPED(status)) {
			errno = WIFEXITED(status) && WEXITSTATUS(status) ? WEXITSTATUS(status) : ECHILD;
			return false;
		}
		if (status >> 16 == PTRACE_EVENT_EXEC)
			return true;
		if (status >> 16 == 0 && WSTOPSIG(status) == SIGSTOP)
			ptrace(PTRACE_SETOPTIONS, pid, NULL, options);
		ptrace(PTRACE_CONT, pid, NULL, NULL);
	}
}

pid_t program_start(const struct vtime_spec *spec)
{
	pid_t pid = (spec->make ? spec->make : fork_into)(spec->ctx, spec);
	return pid > 0 && await_program(pid) ? pid : -1;
}

#endif
