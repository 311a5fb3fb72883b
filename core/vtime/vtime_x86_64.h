/* vtime_x86_64.h - the constants of x86-64, and its instructions in the stub. Only vtime_in.h includes it. */
#if !defined(DLAB_VTIME_X86_64_H) && defined(__x86_64__)
#define DLAB_VTIME_X86_64_H

#define PAGE_AT UINT64_C(0x200000000000)
#define CODE_AT (PAGE_AT + 4096)

#define FILTER_ARCH AUDIT_ARCH_X86_64
#define VDSO_PREFIX "__vdso_"
#define SYS_MAP_CODE ABSENT_CALL(0) /* libraries are not searched: the kernel traps their reads of the counter */

enum { SYSCALL_BYTES = 2, GATE_BYTES = 3, JUMP_BYTES = 12 };

#define REGS_PC(r) ((r)->rip)
#define REGS_SP(r) ((r)->rsp)

/* With threads, glibc's write keeps a value in r8 across its system call. */
#define STUB_ASSEMBLY \
	"	syscall; int3\n" \
	"stub_pass:\n" \
	"	syscall; ret\n" \
	"stub_write_unseen:\n" \
	"	mov $1, %eax; jmp stub_pass\n" \
	".globl stub_write_entry\n" \
	"stub_write_entry:\n" \
	"	push %r8; call stub_write; pop %r8; cmp $-4096, %rax; ret\n"

/* A system call from the stub, which the filter reports. */
static inline __attribute__((always_inline)) long ask(long nr, long a, long b, long c)
{
	long result;
	__asm__ volatile("syscall" : "=a"(result) : "a"(nr), "D"(a), "S"(b), "d"(c) : "rcx", "r11", "memory");
	return result;
}

#endif
