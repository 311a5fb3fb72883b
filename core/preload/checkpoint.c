/* checkpoint.c - a library that lets one process be a new node in many runs (node_pool.h).
 *
 * When it is loaded, before any of the program's code has run, it saves the process's memory and registers. On
 * CHECKPOINT_SIGNAL it closes the program's files and restores both, so that the constructor returns once more.
 * A process that has changed anything else kills itself. If there is no checkpoint, the signal gets no handler. */
#include <malloc.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/syscall.h>
#include <ucontext.h>

#include "base/libc_compat.h"
#include "checkpoint_in.h"
#include "checkpoint_protocol.h"

enum { HANDLER_STACK_BYTES = 64 * 1024, KERNEL_SA_RESTORER = 0x04000000 };
enum { PYTHON_REQUEST_FD = 3 }; /* open only if a request is coming, which fork_server.py then reads */

struct checkpoint {
	char handler_stack[HANDLER_STACK_BYTES];
	ucontext_t registers;
	uint64_t kernel_state;
	volatile bool restored;
	struct memory_checkpoint memory;
};

static struct checkpoint *checkpoint; /* a signal handler has no other way to find it */

static void discard_input(char buffer[PROC_TEXT_BYTES])
{
	for (int unread = 0; ioctl(STDIN_FILENO, FIONREAD, &unread) == 0 && unread > 0;)
		if (read(STDIN_FILENO, buffer, PROC_TEXT_BYTES) <= 0)
			_exit(EXIT_FAILURE);
}

/* A child must not see its pipe close, or it could finish its work after the node's crash. So files are closed only if
 * there is no child, and otherwise the whole process group dies together, as in child_kill. */
static void restore(int)
{
	struct checkpoint *s = checkpoint;
	if (kernel_state_hash(s->memory.text) == s->kernel_state && memory_restore(&s->memory)) {
		closefrom(STDERR_FILENO + 1);
		discard_input(s->memory.text);
		s->restored = true;
		setcontext(&s->registers); /* also the signal mask and the floating-point modes */
	}
	kill(-getpid(), SIGKILL);
	_exit(EXIT_FAILURE);
}

/* sigaction() refuses this signal. The handler never returns, but x86-64 demands a restorer. */
static bool set_handler(void (*handler)(int))
{
	struct kernel_sigaction action = { handler, SA_ONSTACK | KERNEL_SA_RESTORER, handler, UINT64_MAX };
	return syscall(SYS_rt_sigaction, (long)CHECKPOINT_SIGNAL, &action, NULL, sizeof action.mask) == 0;
}

static bool prepare(struct checkpoint *s)
{
	stack_t stack = { .ss_sp = s->handler_stack, .ss_size = sizeof s->handler_stack };
	if (sigaltstack(&stack, NULL) != 0 || !set_handler(restore))
		return false;
	s->kernel_state = kernel_state_hash(s->memory.text);
	return s->kernel_state != 0;
}

/* Returns false once, and then true after each restoration. */
static __attribute__((noinline)) bool take_checkpoint(void)
{
	checkpoint = mmap(NULL, sizeof *checkpoint, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
	if (checkpoint != MAP_FAILED && prepare(checkpoint) && getcontext(&checkpoint->registers) == 0) {
		if (checkpoint->restored)
			return true;
		if (memory_save(&checkpoint->memory, sizeof *checkpoint))
			return false;
	}
	set_handler(SIG_DFL);
	return false;
}

/* --- the environment of a compiled program ---
 *
 * It is rewritten where the kernel put it, because some runtimes and /proc/self/environ read it from there. dlab pads
 * the last entry to make room, and sends the same number of variables each time. */

static void read_exactly(void *into, size_t bytes)
{
	for (char *at = into, *end = at + bytes; at < end;) {
		ssize_t got = read(STDIN_FILENO, at, (size_t)(end - at));
		if (got <= 0)
			_exit(EXIT_FAILURE);
		at += got;
	}
}

/* Returns the end of the environment's text. */
static char *clear_preload(char **env)
{
	while (env[1])
		env++;
	char *value = *env + strlen(CHECKPOINT_NO_PRELOAD);
	size_t length = strlen(value);
	memset(value, 0, length);
	return value + length + 1;
}

static void receive_variables(char **env, const char *end)
{
	while (*env && strncmp(*env, CHECKPOINT_FIRST_OWN_VARIABLE, strlen(CHECKPOINT_FIRST_OWN_VARIABLE)) != 0)
		env++;
	char *text = *env;
	uint32_t bytes;
	read_exactly(&bytes, sizeof bytes);
	if (!text || bytes + sizeof CHECKPOINT_NO_PRELOAD > (size_t)(end - text))
		_exit(EXIT_FAILURE);
	memset(text, 0, (size_t)(end - text));
	read_exactly(text, bytes);
	memcpy(text + bytes, CHECKPOINT_NO_PRELOAD, sizeof CHECKPOINT_NO_PRELOAD);
	for (; *env; text += strlen(text) + 1)
		*env++ = text;
}

static __attribute__((constructor)) void start(void)
{
	const char *environment_end = getenv(CHECKPOINT_VARIABLE) ? NULL : clear_preload(environ);
	if (!environment_end)
		malloc_trim(0); /* a quarter of a fork server's memory is what Python's compiler has freed */
	if (!take_checkpoint())
		return;
	struct checkpoint_ready ready = { CHECKPOINT_MAGIC, checkpoint->memory.saved_bytes };
	if (write(STDOUT_FILENO, &ready, sizeof ready) != sizeof ready)
		_exit(EXIT_FAILURE);
	if (environment_end)
		receive_variables(environ, environment_end);
	else
		dup2(STDIN_FILENO, PYTHON_REQUEST_FD);
}
