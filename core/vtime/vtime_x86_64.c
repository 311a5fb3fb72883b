/* vtime_x86_64.c - all that depends on x86-64: registers, machine code, and the processor's clock. */
#include "vtime_in.h"

#if defined(VTIME_HERE) && defined(__x86_64__)

#include <linux/sched.h>
#include <signal.h>
#include <stdlib.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

enum { ERESTARTSYS = 512, NO_CALL = -1 };

/* What the gate in vtime_stub.c consists of. */
const unsigned char gate_code[GATE_BYTES] = { 0x0f, 0x05, 0xcc };

static unsigned long long *argument(struct user_regs_struct *r, int i)
{
	unsigned long long *const at[] = { &r->rdi, &r->rsi, &r->rdx, &r->r10, &r->r8, &r->r9 };
	return at[i];
}

int regs_get(const struct thread *t, struct user_regs_struct *r)
{
	return ptrace(PTRACE_GETREGS, t->tid, NULL, r) == 0 ? 0 : -1;
}

static int regs_set(const struct thread *t, const struct user_regs_struct *r)
{
	return ptrace(PTRACE_SETREGS, t->tid, NULL, r) == 0 ? 0 : -1;
}

int regs_resume(const struct thread *t, const struct user_regs_struct *from)
{
	struct user_regs_struct r = *from;
	r.orig_rax = (unsigned long long)NO_CALL;
	return regs_set(t, &r);
}

void regs_save(struct thread *t)
{
	regs_get(t, &t->regs);
}

void regs_restore(const struct thread *t)
{
	regs_set(t, &t->regs);
}

void regs_read_call(struct thread *t)
{
	regs_get(t, &t->regs);
	t->nr = (int)t->regs.orig_rax;
	for (int i = 0; i < 6; i++)
		t->arg[i] = *argument(&t->regs, i);
}

long regs_result(const struct thread *t)
{
	struct user_regs_struct r = { 0 };
	regs_get(t, &r);
	return (long)r.rax;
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

/* The kernel looks at the signal's action after this stop. */
void regs_break_off(struct vtime *v, struct thread *t, int signal, bool may_restart)
{
	(void)v;
	(void)signal;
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

void regs_start_call(const struct thread *t, const struct user_regs_struct *from, uint64_t at, int nr,
	const uint64_t arg[6])
{
	struct user_regs_struct r = *from;
	r.rip = at;
	r.rax = (unsigned long long)nr;
	r.orig_rax = (unsigned long long)NO_CALL;
	for (int i = 0; i < 6; i++)
		*argument(&r, i) = arg[i];
	regs_set(t, &r);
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

bool thread_step(struct thread *t, int *other_stop)
{
	return kernel_step(t, other_stop);
}

static bool set_debug_register(const struct thread *t, size_t number, uint64_t value)
{
	return ptrace(PTRACE_POKEUSER, t->tid, offsetof(struct user, u_debugreg) + number * sizeof value, value) == 0;
}

bool breakpoint_set(const struct thread *t, uint64_t at)
{
	enum { DEBUG_CONTROL = 7 };
	return (!at || set_debug_register(t, 0, at)) && set_debug_register(t, DEBUG_CONTROL, at != 0);
}

/* The kernel has set the resume flag. */
void breakpoint_leave(struct thread *t, int *other_stop)
{
	(void)t;
	(void)other_stop;
}

uint64_t mappings_floor(const struct user_regs_struct *r)
{
	(void)r;
	return UINT64_C(0x7d0000000000);
}

/* --- a write with a pass --- */

/* The two paths of glibc's write. */
#define CHANGED_CODE \
	0xb8, 0x01, 0x00, 0x00, 0x00,      /* mov $SYS_write, %eax */ \
	0x0f, 0x05,                        /* syscall */ \
	0x48, 0x3d, 0x00, 0xf0, 0xff, 0xff /* cmp $-4096, %rax */
/* je with_threads; ...; ja failed; ret */
static const unsigned char one_thread[] = { 0x74, 0x17, CHANGED_CODE, 0x77, 0x58, 0xc3 };
/* the end of mov 8(%rsp), %edi; ...; ja failed; the start of mov %r8d, %edi */
static const unsigned char with_threads[sizeof one_thread] = { 0x24, 0x08, CHANGED_CODE, 0x77, 0x31, 0x44 };

enum { CHANGED_AT = 2, CALL_END = 9 };

bool write_divert(struct thread *t, bool even_with_threads)
{
	unsigned char code[sizeof one_thread];
	unsigned char call[] = { 0x48, 0xb8, 0, 0, 0, 0, 0, 0, 0, 0, 0xff, 0xd0, 0x90 }; /* mov $stub, %rax; call *%rax; nop */
	uint64_t at = t->regs.rip - CALL_END, stub = stub_place((uintptr_t)stub_write_entry);
	if (memory_get(t, at, code, sizeof code) != 0)
		return false;
	if (memcmp(code, one_thread, sizeof code) != 0 && !(even_with_threads && memcmp(code, with_threads, sizeof code) == 0))
		return false;

	memcpy(call + 2, &stub, sizeof stub);
	if (text_put(t, at + CHANGED_AT, call, sizeof call) != 0)
		return false;
	t->regs.rip = at + CHANGED_AT;
	return true;
}

/* --- the meter ---
 *
 * A function in Go begins with `cmp 16(%r14), %rsp; jbe more_stack`, where r12 is free (Go's internal ABI). Short
 * functions and those with large frames begin otherwise. */

enum { FUNCTION_ALIGN = 32, PROLOGUE_BYTES = 10, JUMP = 0xe9, NEAR_BYTES = 4, PAGE_BYTES = 4096 };
enum { TRAMPOLINE_BYTES = 32, COUNTER_OPERAND = 2, MORE_STACK_OPERAND = 23, BACK_OPERAND = 28 };

static const unsigned char prologue[] = { 0x49, 0x3b, 0x66, 0x10, 0x0f, 0x86 };

static const unsigned char trampoline[TRAMPOLINE_BYTES] = {
	0x49, 0xbc, 0, 0, 0, 0, 0, 0, 0, 0,             /* mov $counter, %r12 */
	0x49, 0xff, 0x0c, 0x24,                         /* decq (%r12) */
	0x79, 0x01, 0xcc,                               /* jns 1f; int3 */
	0x49, 0x3b, 0x66, 0x10, 0x0f, 0x86, 0, 0, 0, 0, /* 1: the prologue */
	JUMP, 0, 0, 0, 0,                               /* back */
};

/* From `i` on; code->n: there is none. */
static size_t next_function(const struct code *code, size_t i)
{
	for (; i + PROLOGUE_BYTES <= code->n; i += FUNCTION_ALIGN)
		if (memcmp(code->bytes + i, prologue, sizeof prologue) == 0)
			return i;
	return code->n;
}

/* The operand of a near jump. */
static void aim(struct code *code, size_t operand, uint64_t to)
{
	uint32_t distance = (uint32_t)(to - (code->at + operand + NEAR_BYTES));
	memcpy(code->bytes + operand, &distance, NEAR_BYTES);
}

static void divert(struct code *text, size_t function, struct code *trampolines, size_t its)
{
	uint64_t body = text->at + function + PROLOGUE_BYTES, counter = PAGE_AT + offsetof(struct vtime_page, functions);
	int32_t more_stack;
	memcpy(&more_stack, text->bytes + function + sizeof prologue, NEAR_BYTES);

	memcpy(trampolines->bytes + its, trampoline, TRAMPOLINE_BYTES);
	memcpy(trampolines->bytes + its + COUNTER_OPERAND, &counter, sizeof counter);
	aim(trampolines, its + MORE_STACK_OPERAND, body + (uint64_t)more_stack);
	aim(trampolines, its + BACK_OPERAND, body);

	text->bytes[function] = JUMP;
	aim(text, function + 1, trampolines->at + its);
}

/* Just below the program, within reach of its jumps. */
struct code meter_build(struct code *text, uint64_t base)
{
	struct code trampolines = { 0 };
	for (size_t i = 0; (i = next_function(text, i)) < text->n; i += FUNCTION_ALIGN)
		trampolines.n += TRAMPOLINE_BYTES;
	if (trampolines.n == 0)
		return trampolines;

	trampolines.at = (base / PAGE_BYTES - trampolines.n / PAGE_BYTES - 1) * PAGE_BYTES;
	trampolines.bytes = xmalloc(trampolines.n);
	for (size_t i = 0, its = 0; (i = next_function(text, i)) < text->n; its += TRAMPOLINE_BYTES)
		divert(text, i, &trampolines, its);
	return trampolines;
}

/* int3 stops after itself. */
void meter_resume(const struct thread *t)
{
	(void)t;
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

void tsc_trap(void)
{
	prctl(PR_SET_TSC, PR_TSC_SIGSEGV);
}

void tsc_trap_again(const struct thread *t, const struct user_regs_struct *r)
{
	early_call(t, r, SYS_prctl, (const uint64_t[6]){ PR_SET_TSC, PR_TSC_SIGSEGV });
}

void tsc_search(const struct thread *t, const struct code_mapping *m)
{
	static const struct slice codes[] = { { "\x0f\x31", 2 }, { "\x0f\x01\xf9", 3 } }; /* rdtsc, rdtscp */
	uint64_t begin = m->begin, end = m->end;
	if (end - begin > TEXT_MOST)
		return;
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

struct birth birth_read(struct thread *parent)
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
