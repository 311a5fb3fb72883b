/* vtime_arm64.c - all that depends on arm64: registers, machine code, and the processor's counter.
 *
 * Every instruction is one aligned 32-bit word. The encodings are those of the Arm Architecture Reference Manual for
 * A-profile, chapter C4. Unlike int3, a brk or a hardware breakpoint stops the thread before the instruction. */
#include "vtime_in.h"

#if defined(VTIME_HERE) && defined(__aarch64__)

#include <elf.h>
#include <fcntl.h>
#include <linux/sched.h>
#include <signal.h>
#include <stdlib.h>
#include <sys/uio.h>
#include <unistd.h>

enum { NO_CALL = -1, WORD = 4 };
enum { X_STOP_MARK = 7, X_NUMBER = 8, X_SCRATCH = 16, X_ZERO = 31 /* the stack pointer, when it is an address */ };

#define NZCV 0xf0000000U /* the condition flags in pstate */
#define SVC 0xd4000001U
#define BRK 0xd4200000U
#define EXCEPTION_MASK 0xff000000U /* svc, brk and hlt agree in these bits */

const unsigned char gate_code[GATE_BYTES] = { 0x01, 0x00, 0x00, 0xd4, 0x00, 0x00, 0x20, 0xd4 }; /* svc #0; brk #0 */

/* --- registers --- */

static int regset(enum __ptrace_request request, const struct thread *t, uintptr_t kind, void *data, size_t n)
{
	return ptrace(request, t->tid, kind, &(struct iovec){ data, n }) == 0 ? 0 : -1;
}

int regs_get(const struct thread *t, struct user_regs_struct *r)
{
	return regset(PTRACE_GETREGSET, t, NT_PRSTATUS, r, sizeof *r);
}

static int regs_set(const struct thread *t, struct user_regs_struct r)
{
	return regset(PTRACE_SETREGSET, t, NT_PRSTATUS, &r, sizeof r);
}

/* The kernel keeps the number of the current call apart from x8. */
static int call_number(const struct thread *t)
{
	int nr = NO_CALL;
	regset(PTRACE_GETREGSET, t, NT_ARM_SYSTEM_CALL, &nr, sizeof nr);
	return nr;
}

static void call_number_set(const struct thread *t, int nr)
{
	regset(PTRACE_SETREGSET, t, NT_ARM_SYSTEM_CALL, &nr, sizeof nr);
}

int regs_resume(const struct thread *t, const struct user_regs_struct *r)
{
	call_number_set(t, NO_CALL);
	return regs_set(t, *r);
}

/* At a PTRACE_SYSCALL stop the kernel shows the kind of stop in place of x7. A thread waits at such a stop only after
 * a birth, and birth_read has kept the real value. */
void regs_save(struct thread *t)
{
	siginfo_t info;
	uint64_t real = t->regs.regs[X_STOP_MARK];
	regs_get(t, &t->regs);
	if (ptrace(PTRACE_GETSIGINFO, t->tid, NULL, &info) == 0 && info.si_signo == SIGTRAP &&
		info.si_code == (SIGTRAP | 0x80))
		t->regs.regs[X_STOP_MARK] = real;
}

void regs_restore(const struct thread *t)
{
	regs_set(t, t->regs);
}

void regs_read_call(struct thread *t)
{
	regs_get(t, &t->regs);
	t->nr = (int)t->regs.regs[X_NUMBER];
	memcpy(t->arg, t->regs.regs, sizeof t->arg);
}

void regs_write_call(const struct thread *t)
{
	struct user_regs_struct r = t->regs;
	memcpy(r.regs, t->arg, sizeof t->arg);
	call_number_set(t, t->nr);
	regs_set(t, r);
}

void regs_start_call(const struct thread *t, const struct user_regs_struct *from, uint64_t at, int nr,
	const uint64_t arg[6])
{
	struct user_regs_struct r = *from;
	r.pc = at;
	r.regs[X_NUMBER] = (unsigned)nr;
	memcpy(r.regs, arg, 6 * sizeof *arg);
	regs_resume(t, &r);
}

void regs_finish(const struct thread *t, long result)
{
	struct user_regs_struct r = t->regs;
	r.regs[0] = (uint64_t)result;
	regs_resume(t, &r);
}

long regs_result(const struct thread *t)
{
	struct user_regs_struct r = { 0 };
	regs_get(t, &r);
	return (long)r.regs[0];
}

void regs_set_result(const struct thread *t, long result)
{
	struct user_regs_struct r = { 0 };
	regs_get(t, &r);
	r.regs[0] = (uint64_t)result;
	regs_set(t, r);
}

/* Asks for the signal's action at the gate. The gate's trap then stands in for the signal's own stop. */
static bool signal_restarts(struct vtime *v, struct thread *t, int signal)
{
	enum { LAST_SPECIAL_HANDLER = 1 }; /* SIG_DFL and SIG_IGN */
	struct { uint64_t handler, flags, restorer, mask; } action;
	siginfo_t info;
	if (ptrace(PTRACE_GETSIGINFO, t->tid, NULL, &info) != 0)
		return false;
	long result = GATE(v, t, SYS_rt_sigaction, (uint64_t)signal, 0, SCRATCH_AT, sizeof action.mask);
	ptrace(PTRACE_SETSIGINFO, t->tid, NULL, &info);
	if (result != 0)
		return false;
	memcpy(&action, t->of->image->page->scratch, sizeof action);
	return action.handler <= LAST_SPECIAL_HANDLER || (action.flags & SA_RESTART);
}

/* The kernel decides on a restart before it stops for the signal, so that decision is ours. */
void regs_break_off(struct vtime *v, struct thread *t, int signal, bool may_restart)
{
	if (may_restart && signal_restarts(v, t, signal))
		regs_rewind(t);
	else
		regs_finish(t, -EINTR);
}

/* clone(2) on arm64: flags, stack, parent_tid, tls, child_tid. */
struct birth birth_read(struct thread *parent)
{
	regs_get(parent, &parent->regs);
	uint64_t of_clone3[3] = { 0 }, flags = parent->regs.regs[0], clear = parent->regs.regs[4];
	if (call_number(parent) == SYS_clone3) {
		memory_get(parent, parent->regs.regs[0], of_clone3, sizeof of_clone3);
		flags = of_clone3[0];
		clear = of_clone3[2];
	}
	return (struct birth){ .is_thread = flags & CLONE_THREAD, .clear = flags & CLONE_CHILD_CLEARTID ? clear : 0 };
}

bool regs_in_exit(const struct thread *t)
{
	return call_number(t) == SYS_exit;
}

/* The stack is at the top of the address space. With the most randomness that a kernel can be configured for, the first
 * mapping lies within an eighth of the space below it. */
uint64_t mappings_floor(const struct user_regs_struct *r)
{
	uint64_t top = UINT64_C(1) << (64 - __builtin_clzll(r->sp));
	return top - top / 8 - top / 64;
}

/* --- instructions --- */

static uint32_t bits(uint32_t word, int lowest, int n)
{
	return word >> lowest & ((1U << n) - 1);
}

static uint32_t instruction_at(const struct thread *t, uint64_t at)
{
	return (uint32_t)ptrace(PTRACE_PEEKTEXT, t->tid, at, NULL);
}

static uint64_t operand(const struct user_regs_struct *r, uint32_t x)
{
	return x == X_ZERO ? 0 : r->regs[x];
}

/* Of a load or store without an offset. The top byte of a pointer may hold a tag. */
static uint64_t address_operand(const struct user_regs_struct *r, uint32_t word)
{
	uint32_t x = bits(word, 5, 5);
	return (x == X_ZERO ? r->sp : r->regs[x]) & UINT64_MAX >> 8;
}

/* movz and movk together load an address below 4 GiB. */
static uint32_t load_high(uint32_t x, uint64_t address)
{
	return 0xd2a00000U | bits((uint32_t)address, 16, 16) << 5 | x;
}

static uint32_t load_low(uint32_t x, uint64_t address)
{
	return 0xf2800000U | bits((uint32_t)address, 0, 16) << 5 | x;
}

/* b, which reaches 128 MiB in each direction. */
static uint32_t branch(uint64_t from, uint64_t to)
{
	return 0x14000000U | bits((uint32_t)(to - from), 2, 26);
}

/* With branch target identification, a function of the vDSO must begin with a landing pad. */
void jump_write(unsigned char code[JUMP_BYTES], uint64_t to)
{
	const uint32_t jump[JUMP_BYTES / WORD] = {
		0xd503245f, /* bti c */
		load_high(X_SCRATCH, to),
		load_low(X_SCRATCH, to),
		0xd61f0200, /* br x16 */
	};
	memcpy(code, jump, sizeof jump);
}

/* --- single steps and the breakpoint --- */

/* ldadd, stadd, swp and the like: they change memory, but maybe no register. */
static bool is_atomic_update(uint32_t word)
{
	return (word & 0x3f200c00) == 0x38200000;
}

struct pose pose_read(const struct thread *t)
{
	struct user_regs_struct r = { 0 };
	struct user_fpsimd_struct fp = { 0 };
	uint64_t updated = 0;
	regs_get(t, &r);
	regset(PTRACE_GETREGSET, t, NT_PRFPREG, &fp, sizeof fp);
	uint32_t word = instruction_at(t, r.pc);
	if (is_atomic_update(word))
		memory_get(t, address_operand(&r, word), &updated, (size_t)1 << bits(word, 30, 2));
	r.pstate &= NZCV;
	uint64_t hash = hash_bytes(hash_bytes(0, &r, sizeof r), fp.vregs, sizeof fp.vregs);
	return (struct pose){ .at = r.pc, .hash = hash_bytes(hash, &updated, sizeof updated),
		.is_plain = (word & EXCEPTION_MASK) != (SVC & EXCEPTION_MASK) };
}

/* Each single step clears the exclusive monitor, so stxr would fail for ever, and its retry loop would pass for a spin
 * loop. No other thread runs, so the store may succeed: we make it ourselves. False for any other instruction. */
static bool store_exclusive(const struct thread *t, struct user_regs_struct *r)
{
	uint32_t word = instruction_at(t, r->pc), status = bits(word, 16, 5);
	bool is_single = (word & 0x3fe00000) == 0x08000000, is_pair = (word & 0xbfe00000) == 0x88200000;
	if (!is_single && !is_pair)
		return false;
	size_t size = (size_t)1 << bits(word, 30, 2);
	const uint64_t first = operand(r, bits(word, 0, 5)), second = operand(r, bits(word, 10, 5));
	unsigned char data[2 * sizeof first];
	memcpy(data, &first, size);
	memcpy(data + size, &second, size);
	if (memory_put(t, address_operand(r, word), data, is_pair ? 2 * size : size) != 0)
		return false;
	if (status != X_ZERO)
		r->regs[status] = 0;
	r->pc += WORD;
	return regs_set(t, *r) == 0;
}

/* struct user_hwdebug_state, with its first breakpoint only. */
bool breakpoint_set(const struct thread *t, uint64_t at)
{
	enum { ENABLED = 1, IN_USER_MODE = 2 << 1, WHOLE_WORD = 0xf << 5 };
	struct {
		uint32_t info, pad;
		uint64_t address;
		uint32_t control, pad_too;
	} state = { .address = at, .control = WHOLE_WORD | IN_USER_MODE | (at ? ENABLED : 0) };
	return regset(PTRACE_SETREGSET, t, NT_ARM_HW_BREAK, &state, sizeof state) == 0;
}

bool thread_step(struct thread *t, int *other_stop)
{
	struct user_regs_struct r;
	if (regs_get(t, &r) != 0)
		return false;
	if (store_exclusive(t, &r))
		return true;
	if (r.pc != spin_watch_address(t))
		return kernel_step(t, other_stop);
	breakpoint_set(t, 0);
	bool has_stepped = kernel_step(t, other_stop);
	breakpoint_set(t, r.pc);
	return has_stepped;
}

void breakpoint_leave(struct thread *t, int *other_stop)
{
	if (regs_place(t) == spin_watch_address(t))
		thread_step(t, other_stop);
}

/* --- a write with a pass --- */

/* The first three instructions are replaced. The others show that the function saves x30 and needs no other register
 * that a call may change. */
bool write_divert(struct thread *t, bool even_with_threads)
{
	(void)even_with_threads; /* that path is not known */
	static const uint32_t known[] = { /* glibc's write, for a program with one thread */
		0xaa1303e0, /* mov x0, x19 */
		0xd2800808, /* mov x8, #SYS_write */
		SVC,
		0xaa0003f3, /* mov x19, x0 */
		0xb140041f, /* cmn x0, #4096 */
		0x54000328, /* b.hi failed */
		0xaa1303e0, /* mov x0, x19 */
		0xa94153f3, /* ldp x19, x20, [sp, #16] */
		0xa8c37bfd, /* ldp x29, x30, [sp], #48 */
		0xd65f03c0, /* ret */
	};
	uint64_t stub = stub_place((uintptr_t)stub_write_entry);
	const uint32_t call[] = { load_high(X_NUMBER, stub), load_low(X_NUMBER, stub), 0xd63f0100 /* blr x8 */ };
	uint32_t code[ARRAY_LEN(known)];
	uint64_t at = t->regs.pc - sizeof call;
	if (memory_get(t, at, code, sizeof code) != 0 || memcmp(code, known, sizeof code) != 0 ||
		text_put(t, at, call, sizeof call) != 0)
		return false;
	t->regs.pc = at;
	return true;
}

/* --- the meter ---
 *
 * A function in Go begins with `ldr x16, [x28, #16]; cmp sp, x16; b.ls more_stack`, where x16, x17 and the flags are
 * free (Go's internal ABI). more_stack follows the function's body, so its distance tells a short function. */

enum { FUNCTION_ALIGN = 16, PROLOGUE_BYTES = 3 * WORD, SHORT_FUNCTION_BYTES = 128, TRAMPOLINE_BYTES = 8 * WORD };

#define LOAD_STACK_GUARD 0xf9400b90U

static bool is_counted_function(const unsigned char *code)
{
	uint32_t word[PROLOGUE_BYTES / WORD];
	memcpy(word, code, sizeof word);
	return word[0] == LOAD_STACK_GUARD && word[1] == 0xeb3063ff && (word[2] & 0xff00001f) == 0x54000009 &&
		bits(word[2], 5, 19) * WORD >= SHORT_FUNCTION_BYTES;
}

/* From `i` on; code->n: there is none. */
static size_t next_function(const struct code *code, size_t i)
{
	for (; i + PROLOGUE_BYTES <= code->n; i += FUNCTION_ALIGN)
		if (is_counted_function(code->bytes + i))
			return i;
	return code->n;
}

static void divert(struct code *text, size_t function, struct code *trampolines, size_t its)
{
	const uint32_t counter = (uint32_t)(offsetof(struct vtime_page, functions) / sizeof(int64_t)) << 10;
	const uint64_t from = text->at + function, to = trampolines->at + its;
	const uint32_t jump = branch(from, to), trampoline[TRAMPOLINE_BYTES / WORD] = {
		load_high(X_SCRATCH, PAGE_AT),
		0xf9400211 | counter, /* ldr x17, [x16, #counter] */
		0xf1000631,           /* subs x17, x17, #1 */
		0xf9000211 | counter, /* str x17, [x16, #counter] */
		0x54000045,           /* b.pl 1f */
		BRK,
		LOAD_STACK_GUARD,     /* 1: */
		branch(to + TRAMPOLINE_BYTES - WORD, from + WORD),
	};
	memcpy(trampolines->bytes + its, trampoline, sizeof trampoline);
	memcpy(text->bytes + function, &jump, sizeof jump);
}

/* Go links its programs at 64 KiB, with no room below. So the trampolines go above its data, within reach of `b`. */
struct code meter_build(struct code *text, uint64_t base)
{
	const uint64_t distance = 112 << 20, largest_page = 65536;
	struct code trampolines = { .at = (base + distance) / largest_page * largest_page };
	for (size_t i = 0; (i = next_function(text, i)) < text->n; i += FUNCTION_ALIGN)
		trampolines.n += TRAMPOLINE_BYTES;
	if (trampolines.n == 0 || trampolines.at + trampolines.n - text->at >= 128 << 20)
		return (struct code){ 0 };

	trampolines.bytes = xmalloc(trampolines.n);
	for (size_t i = 0, its = 0; (i = next_function(text, i)) < text->n; its += TRAMPOLINE_BYTES)
		divert(text, i, &trampolines, its);
	return trampolines;
}

void meter_resume(const struct thread *t)
{
	struct user_regs_struct r = { 0 };
	regs_get(t, &r);
	r.pc += WORD;
	regs_set(t, r);
}

/* --- the processor's counter and random numbers ---
 *
 * Linux before 6.12 cannot trap reads of the counter. So the program, its loader and each library are searched when
 * they are mapped, and each `mrs` of these registers becomes a brk, whose immediate names the source and the target.
 * Executable segments also hold constants, so only the file's executable sections are searched. */

enum source { COUNTER, COUNTER_IN_ORDER, FREQUENCY, RANDOM, RANDOM_RESEEDED, SOURCES };

static const uint32_t reads[SOURCES] = {
	[COUNTER] = 0xd53be040,          /* mrs x0, cntvct_el0 */
	[COUNTER_IN_ORDER] = 0xd53be0c0, /* cntvctss_el0 */
	[FREQUENCY] = 0xd53be000,        /* cntfrq_el0 */
	[RANDOM] = 0xd53b2400,           /* rndr */
	[RANDOM_RESEEDED] = 0xd53b2420,  /* rndrrs */
};

#define OUR_TRAP (BRK | 0xd100U << 5) /* the immediate's low byte is free: 3 bits for the source, 5 for the target */

enum { CHUNK_WORDS = 16384, SEARCHED_MOST = 512 << 20 /* bytes: a malformed file may repeat its sections */ };

static void trap_put(const struct thread *t, uint64_t at, uint32_t word)
{
	uint32_t target = bits(word, 0, 5);
	for (uint32_t source = 0; source < SOURCES; source++)
		if (word == (reads[source] | target) && instruction_at(t, at) == word)
			text_put(t, at, &(uint32_t){ OUR_TRAP | (source << 5 | target) << 5 }, WORD);
}

/* Between two offsets of the file. */
static void search_range(const struct thread *t, const struct code_mapping *m, int fd, uint64_t from, uint64_t to)
{
	uint32_t *chunk = xmalloc((size_t)CHUNK_WORDS * WORD);
	for (size_t n; from + WORD <= to; from += n * WORD) {
		n = (to - from) / WORD < CHUNK_WORDS ? (to - from) / WORD : CHUNK_WORDS;
		if (pread(fd, chunk, n * WORD, (off_t)from) != (ssize_t)(n * WORD))
			break;
		for (size_t i = 0; i < n; i++)
			if (chunk[i] >> 16 == reads[COUNTER] >> 16)
				trap_put(t, m->begin + (from - m->offset) + i * WORD, chunk[i]);
	}
	free(chunk);
}

static void search_sections(const struct thread *t, const struct code_mapping *m, int fd)
{
	Elf64_Ehdr file;
	Elf64_Shdr section;
	uint64_t searched = 0, mapped_end = m->offset + (m->end - m->begin);
	if (pread(fd, &file, sizeof file, 0) != sizeof file || memcmp(file.e_ident, ELFMAG, SELFMAG) != 0)
		return;
	for (size_t i = 0; i < file.e_shnum; i++) {
		if (pread(fd, &section, sizeof section, (off_t)(file.e_shoff + i * sizeof section)) != sizeof section)
			return;
		uint64_t from = section.sh_offset > m->offset ? section.sh_offset : m->offset;
		uint64_t end = section.sh_offset + section.sh_size, to = end < mapped_end ? end : mapped_end;
		if (section.sh_type != SHT_PROGBITS || !(section.sh_flags & SHF_EXECINSTR) || from % WORD || from >= to)
			continue;
		if (to - from > SEARCHED_MOST - searched)
			return;
		searched += to - from;
		search_range(t, m, fd, from, to);
	}
}

void tsc_search(const struct thread *t, const struct code_mapping *m)
{
	struct stat st;
	int fd = stat(m->path, &st) == 0 && S_ISREG(st.st_mode) ? open(m->path, O_RDONLY | O_NONBLOCK | O_CLOEXEC) : -1;
	if (fd < 0)
		return;
	search_sections(t, m, fd);
	close(fd);
}

/* The counter counts nanoseconds. */
static uint64_t source_value(struct vtime *v, uint32_t source)
{
	if (source == FREQUENCY)
		return NS_PER_S;
	if (source >= RANDOM) {
		v->draws++;
		return rng_next(&v->chance);
	}
	v->now += v->is_starting && v->first->image->page->free_reads-- > 0 ? 0 : read_cost(0);
	return (uint64_t)v->now;
}

bool tsc_read(struct vtime *v, struct thread *t, int signal)
{
	struct user_regs_struct r;
	if (signal != SIGTRAP || regs_get(t, &r) != 0)
		return false;
	uint32_t word = instruction_at(t, r.pc), target = bits(word, 5, 5), source = bits(word, 10, 3);
	if ((word & ~(0xffU << 5)) != OUR_TRAP || source >= SOURCES)
		return false;
	uint64_t value = source_value(v, source);
	if (target != X_ZERO)
		r.regs[target] = value;
	if (source >= RANDOM)
		r.pstate &= ~(uint64_t)NZCV; /* success */
	r.pc += WORD;
	regs_set(t, r);
	return true;
}

/* The search needs no help from the kernel. */
void tsc_trap(void)
{
}

void tsc_trap_again(const struct thread *, const struct user_regs_struct *)
{
}

void tsc_release(struct thread *t)
{
	t->traps_tsc = false;
}

#endif
