/* System calls that few programs make, for tests/cli/test_rare_calls.py.
 *
 *   rare_calls wake-op             wakes a thread with FUTEX_WAKE_OP
 *   rare_calls futex2              prints the error of each call of the newer futex interface
 *   rare_calls address             prints the address of a new mapping
 *   rare_calls randomized WORD...  runs a command that cannot turn address randomization off, as in Docker */
#include <errno.h>
#include <linux/filter.h>
#include <linux/futex.h>
#include <linux/seccomp.h>
#include <pthread.h>
#include <stdio.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <unistd.h>

static int unused, word = 5;

static void *wait_for_word(void *result)
{
	syscall(SYS_futex, &word, FUTEX_WAIT_PRIVATE, 5, NULL, NULL, 0);
	return result;
}

/* Adds 2 to the word, and wakes its waiter if it was `expected`. */
static void add_and_wake(int expected)
{
	int operation = FUTEX_OP(FUTEX_OP_ADD, 2, FUTEX_OP_CMP_EQ, expected);
	long woken = syscall(SYS_futex, &unused, FUTEX_WAKE_OP_PRIVATE, 1, 1, &word, operation);
	printf("woke %ld, word %d\n", woken, word);
}

static int wake_op(void)
{
	pthread_t thread;
	pthread_create(&thread, NULL, wait_for_word, NULL);
	sleep(1);
	add_and_wake(0);
	add_and_wake(7);
	return pthread_join(thread, NULL);
}

/* A kernel that has these calls rejects their arguments with another error. */
static int try_futex2(void)
{
	const long calls[] = { 449, 454, 455, 456 }; /* futex_waitv, futex_wake, futex_wait, futex_requeue */
	for (size_t i = 0; i < sizeof calls / sizeof *calls; i++)
		puts(syscall(calls[i], 0, 0, 0, 0, 0, 0) == -1 && errno == ENOSYS ? "ENOSYS" : "reached the kernel");
	return 0;
}

static int run_randomized(char **words)
{
	struct sock_filter rules[] = {
		BPF_STMT(BPF_LD | BPF_W | BPF_ABS, 0),
		BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, SYS_personality, 0, 1),
		BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ERRNO | EPERM),
		BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ALLOW),
	};
	struct sock_fprog filter = { sizeof rules / sizeof *rules, rules };
	if (prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) == 0 && prctl(PR_SET_SECCOMP, SECCOMP_MODE_FILTER, &filter) == 0)
		execv(words[0], words);
	perror("rare_calls");
	return 2;
}

int main(int argc, char **argv)
{
	if (argc > 2 && strcmp(argv[1], "randomized") == 0)
		return run_randomized(argv + 2);
	if (argc == 2 && strcmp(argv[1], "wake-op") == 0)
		return wake_op();
	if (argc == 2 && strcmp(argv[1], "futex2") == 0)
		return try_futex2();
	printf("%p\n", mmap(NULL, 1 << 20, PROT_READ, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0));
	return 0;
}
