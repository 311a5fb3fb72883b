#include "box_keeper.h"

#include <linux/audit.h>
#include <linux/filter.h>
#include <linux/seccomp.h>
#include <stddef.h>
#include <stdint.h>
#include <sys/ioctl.h>
#include <sys/prctl.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>

#if defined(__x86_64__)
#define OURS AUDIT_ARCH_X86_64
#elif defined(__aarch64__)
#define OURS AUDIT_ARCH_AARCH64
#elif defined(__riscv) && __riscv_xlen == 64
#define OURS AUDIT_ARCH_RISCV64
#endif

#ifdef OURS

enum { OTHER_NUMBERS = 0x40000000 /* x86-64 has a second set of system calls from here on */ };

/* Sockets of all kinds (a ring can make them, too), System V's and POSIX's things with a name, keys. */
static const uint32_t leaving[] = { SYS_socket, SYS_socketpair, SYS_io_uring_setup, SYS_shmget, SYS_semget, SYS_msgget,
	SYS_mq_open, SYS_add_key, SYS_request_key, SYS_keyctl };

/* Programs for another kind of processor that this one runs, too, have other numbers: of each call is told. */
int trace_watch(void)
{
	enum { HEAD = 4, CALLS = ARRAY_LEN(leaving), ALLOW = HEAD + CALLS, TELL };
	struct sock_filter code[TELL + 1] = {
		BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offsetof(struct seccomp_data, arch)),
		BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, OURS, 0, TELL - 2),
		BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offsetof(struct seccomp_data, nr)),
		BPF_JUMP(BPF_JMP | BPF_JGE | BPF_K, OTHER_NUMBERS, TELL - 4, 0),
	};
	for (size_t i = 0; i < CALLS; i++)
		code[HEAD + i] = (struct sock_filter)BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, leaving[i],
			(uint8_t)(TELL - HEAD - i - 1), 0);
	code[ALLOW] = (struct sock_filter)BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ALLOW);
	code[TELL] = (struct sock_filter)BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_USER_NOTIF);
	struct sock_fprog program = { .len = TELL + 1, .filter = code };
	return (int)syscall(SYS_seccomp, SECCOMP_SET_MODE_FILTER,
		SECCOMP_FILTER_FLAG_NEW_LISTENER | SECCOMP_FILTER_FLAG_SPEC_ALLOW, &program);
}

#else

int trace_watch(void)
{
	return -1;
}

#endif

void trace_take(int watch)
{
	struct seccomp_notif told;
	memset(&told, 0, sizeof told); /* the kernel wants it empty */
	if (ioctl(watch, SECCOMP_IOCTL_NOTIF_RECV, &told) != 0)
		return; /* who called has been killed */
	struct seccomp_notif_resp go_on = { .id = told.id, .flags = SECCOMP_USER_NOTIF_FLAG_CONTINUE };
	ioctl(watch, SECCOMP_IOCTL_NOTIF_SEND, &go_on);
}

static int64_t ns_of(struct timespec t)
{
	return t.tv_sec * NS_PER_S + t.tv_nsec;
}

int64_t trace_changed(const char *folder)
{
	struct stat st = { 0 };
	struct timespec now;
	stat(folder, &st);
	while (clock_gettime(CLOCK_REALTIME_COARSE, &now) == 0 && ns_of(now) <= ns_of(st.st_ctim))
		nanosleep(&(struct timespec){ .tv_nsec = 500 * NS_PER_US }, NULL);
	return ns_of(st.st_ctim);
}
