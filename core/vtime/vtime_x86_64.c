/* vtime_x86_64.c - registers, calls that are made in a program's name, and the processor's clock. */
#include "vtime_in.h"

#ifdef VTIME_HERE

#include <linux/sched.h>
#include <signal.h>
#include <stdlib.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

enum { SYSCALL_BYTES = 2, ERESTARTSYS = 512, NO_CALL = -1 };

/* What the gate in vtime_stub.c consists of. */
const unsigned char gate_code[GATE_BYTES] = { 0x0f, 0x05, 0xcc };

static unsigned long long *argument(struct user_regs_struct *r, int i)
{
	unsigned long long *const at[] = { &r->rdi, &r->rsi, &r->rdx, &r->r10, &r->r8, &r->r9 };
	return at[i];
}

static void regs_get(const struct thread *t, struct user_regs_struct *r)
{
	ptrace(PTRACE_GETREGS, t->tid, NULL, r);
}

static void regs_set(const struct thread *t, struct user_regs_struct *r)
{
	ptrace(PTRACE_SETREGS, t->tid, NULL, r);
}

void regs_read_call(struct thread *t)
{
	regs_get(t, &t->regs);
	t->nr = (int)t->regs.orig_rax;
	for (int i = 0; i < 6; i++)
		t->arg[i] = *argument(&t->regs, i);
}

uint64_t regs_place(const struct thread *t)
{
	struct user_regs_struct r = { 0 };
	regs_get(t, &r);
	return r.rip;
}

void regs_write_call(const struct thread *t)
{
	struct user_regs_struct r = t->regs;
	r.orig_rax = (unsigned long long)t->nr;
	for (int i = 0; i < 6; i++)
		*argument(&r, i) = t->arg[i];
	regs_set(t, &r);
}

void regs_finish(const struct thread *t, long result)
{
	struct user_regs_struct r = t->regs;
	r.orig_rax = (unsigned long long)NO_CALL;
	r.rax = (unsigned long long)result;
	regs_set(t, &r);
}

void regs_break_off(const struct thread *t, bool may_restart)
{
	struct user_regs_struct r = t->regs;
	r.rax = (unsigned long long)(may_restart ? -ERESTARTSYS : -EINTR);
	regs_set(t, &r);
}

void regs_set_result(const struct thread *t, long result)
{
	struct user_regs_struct r;
	regs_get(t, &r);
	r.rax = (unsigned long long)result;
	regs_set(t, &r);
}

static struct user_regs_struct regs_for(const struct user_regs_struct *from, uint64_t at, int nr, const uint64_t arg[6])
{
	struct user_regs_struct r = *from;
	r.rip = at;
	r.rax = (unsigned long long)nr;
	r.orig_rax = (unsigned long long)NO_CALL;
	for (int i = 0; i < 6; i++)
		*argument(&r, i) = arg[i];
	return r;
}

void regs_rewind(const struct thread *t)
{
	struct user_regs_struct r = regs_for(&t->regs, t->regs.rip - SYSCALL_BYTES, t->nr, t->arg);
	regs_set(t, &r);
}

long gate_call(struct vtime *v, struct thread *t, int nr, const uint64_t arg[6])
{
	struct user_regs_struct r = regs_for(&t->regs, CODE_AT, nr, arg);
	if (t->state == GONE)
		return -ESRCH;
	regs_set(t, &r);
	t->moved = true;
	uint64_t later = 0;
	for (;;) {
		thread_let_go(t, PTRACE_CONT, 0);
		int status = thread_await_call(v, t);
		if (status == AWAIT_STUCK) {
			kill(t->of->pid, SIGKILL); /* nobody knows what its thread would do next */
			vtime_doubts(v, "blocked unexpectedly in system call %d and was terminated", nr);
			status = thread_await_call(v, t);
		}
		if (!WIFSTOPPED(status) || status >> 16 == PTRACE_EVENT_EXIT) {
			if (WIFSTOPPED(status))
				thread_leaves(v, t);
			else
				thread_ended(v, t, status);
			return -ESRCH;
		}
		if (WSTOPSIG(status) == SIGTRAP && status >> 16 == 0)
			break;
		if (status >> 16 == 0 && WSTOPSIG(status) != SIGSTOP)
			later |= UINT64_C(1) << (WSTOPSIG(status) - 1) % 64;
	}
	for (; later; later &= later - 1) /* a handler must not begin at the gate */
		syscall(SYS_tgkill, t->of->pid, t->tid, __builtin_ctzll(later) + 1);
	regs_get(t, &r);
	return (long)r.rax;
}

long early_call(const struct thread *t, const struct user_regs_struct *from, int nr, const uint64_t arg[6])
{
	struct user_regs_struct r = regs_for(from, from->rip, nr, arg);
	int status;
	regs_set(t, &r);
	do
		if (thread_let_go(t, PTRACE_CONT, 0) != 0 || await_stop(t->tid, &status) != 0)
			return -ESRCH;
	while (status >> 16 == PTRACE_EVENT_SECCOMP); /* the filter does not know it for ours */
	if (!WIFSTOPPED(status) || WSTOPSIG(status) != SIGTRAP)
		return -ESRCH;
	regs_get(t, &r);
	return (long)r.rax;
}

/* mov $to, %rax; jmp *%rax */
void jump_write(unsigned char code[JUMP_BYTES], uint64_t to)
{
	memcpy(code, "\x48\xb8", 2);
	memcpy(code + 2, &to, 8);
	memcpy(code + 10, "\xff\xe0", 2);
}

struct pose pose_read(const struct thread *t)
{
	enum { SYSCALL = 0x050f, INT3 = 0xcc, INT = 0xcd, PUSHF = 0x9c, POPF = 0x9d, ARITHMETIC_FLAGS = 0x8d5 };
	struct user_regs_struct r = { 0 };
	struct user_fpregs_struct fp = { 0 };
	regs_get(t, &r);
	ptrace(PTRACE_GETFPREGS, t->tid, NULL, &fp);
	bool is_in_call = r.orig_rax != (unsigned long long)NO_CALL;
	long code = ptrace(PTRACE_PEEKTEXT, t->tid, r.rip, NULL), first = code & 0xff;
	r.eflags &= ARITHMETIC_FLAGS;
	return (struct pose){ .at = r.rip,
		.hash = hash_bytes(hash_bytes(0, &r, sizeof r), &fp, offsetof(struct user_fpregs_struct, padding)),
		.is_plain = !is_in_call && (code & 0xffff) != SYSCALL && first != INT3 && first != INT && first != PUSHF &&
			first != POPF };
}

/* --- the processor's clock ---
 *
 * Each instruction that reads it becomes an int3. They are found in two ways:
 * - What compilers make of "all 64 bits of the counter", and what Go has, is searched before the program begins.
 * - prctl(PR_SET_TSC) makes any other one a SIGSEGV when it is met. But then each switch between the program and us
 *   writes a control register, which is slow in a virtual machine. So it is on while the program starts, and then goes
 *   off. Some virtual machines (PVM) do not honour it at all. */

static bool is_tsc(const unsigned char *code, bool *tells_core)
{
	*tells_core = code[1] == 0x01 && code[2] == 0xf9;
	return *tells_core || code[1] == 0x31;
}

enum { PIECE = 1 << 20, CONTEXT = 16 };

static void trap_put(const struct thread *t, uint64_t at)
{
	long word = ptrace(PTRACE_PEEKTEXT, t->tid, at, NULL);
	ptrace(PTRACE_POKETEXT, t->tid, at, (word & ~0xffL) | 0xcc);
}

/* By what stands around: two bytes alone may be the middle of anything. */
static bool is_surely_tsc(const char *at)
{
	static const char shift[] = "\x48\xc1\xe2\x20", fence[] = "\x0f\xae\xe8"; /* shl $32, %rdx; lfence */
	size_t n = at[1] == 0x31 ? 2 : 3;
	return memmem(at + n, CONTEXT - n, shift, 4) || (n == 2 && memcmp(at - 3, fence, 3) == 0);
}

void tsc_search(const struct thread *t, uint64_t begin, uint64_t end)
{
	static const struct slice codes[] = { { "\x0f\x31", 2 }, { "\x0f\x01\xf9", 3 } }; /* rdtsc, rdtscp */
	char *piece = xmalloc(PIECE);
	for (uint64_t at = begin; at + 2 * CONTEXT < end; at += PIECE - 2 * CONTEXT) {
		size_t n = end - at < PIECE ? end - at : PIECE;
		if (memory_get(t, at, piece, n) != 0)
			break;
		for (size_t i = 0; i < ARRAY_LEN(codes); i++) {
			const char *from = piece + CONTEXT, *to = piece + n - CONTEXT;
			for (; from < to && (from = memmem(from, (size_t)(to - from), codes[i].s, codes[i].n)); from++)
				if (is_surely_tsc(from))
					trap_put(t, at + (uint64_t)(from - piece));
		}
	}
	free(piece);
}

bool tsc_read(struct vtime *v, struct thread *t, int signal)
{
	struct user_regs_struct r;
	unsigned char code[4] = { 0 };
	bool tells_core, is_met = signal == SIGTRAP;
	regs_get(t, &r);
	uint64_t at = is_met ? r.rip - 1 : r.rip;
	if (memory_get(t, at, code, 3) != 0 || code[0] != (is_met ? 0xcc : 0x0f) || !is_tsc(code, &tells_core))
		return false;
	if (!is_met)
		trap_put(t, at);
	v->now += v->is_starting && v->first->image->page->free_reads-- > 0 ? 0 : read_cost(0);
	r.rax = (uint32_t)v->now;
	r.rdx = (uint64_t)v->now >> 32;
	r.rcx = tells_core ? 0 : r.rcx;
	r.rip = at + (tells_core ? 3 : 2);
	regs_set(t, &r);
	return true;
}

void tsc_release(struct thread *t)
{
	struct user_regs_struct r = t->regs;
	int status;
	r.orig_rax = SYS_prctl;
	r.rdi = PR_SET_TSC;
	r.rsi = PR_TSC_ENABLE;
	regs_set(t, &r);
	thread_let_go(t, PTRACE_SYSCALL, 0);
	await_stop(t->tid, &status);
	t->moved = true;
	t->traps_tsc = false;
}

/* --- births and ends --- */

struct birth birth_read(const struct thread *parent)
{
	struct user_regs_struct r;
	regs_get(parent, &r);
	uint64_t of_clone3[3] = { 0 }, flags = r.rdi, clear = r.r10;
	if (r.orig_rax == SYS_clone3 && memory_get(parent, r.rdi, of_clone3, sizeof of_clone3) == 0) {
		flags = of_clone3[0];
		clear = of_clone3[2];
	} else if (r.orig_rax != SYS_clone) {
		flags = 0; /* fork, vfork */
	}
	return (struct birth){ .is_thread = flags & CLONE_THREAD, .clear = flags & CLONE_CHILD_CLEARTID ? clear : 0 };
}

bool regs_in_exit(const struct thread *t)
{
	struct user_regs_struct r;
	regs_get(t, &r);
	return r.orig_rax == SYS_exit;
}

#endif
