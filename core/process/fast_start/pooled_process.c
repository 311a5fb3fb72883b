#include "node_pool.h"

#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <time.h>
#include <unistd.h>

#include "base/subprocess.h"
#include "process/guard.h"

bool await_output(int fd, int limit_ms)
{
	int64_t limit = clock_ns() + (int64_t)limit_ms * NS_PER_MS;
	struct pollfd output = { .fd = fd, .events = POLLIN };
	for (int64_t left; (left = limit - clock_ns()) > 0;) /* the simulator's timer interrupts the wait */
		if (poll(&output, 1, (int)(left / NS_PER_MS) + 1) == 1)
			return true;
	return false;
}

/* Linux limits the total size of one user's pipes, so those of a waiting process are made as small as possible. */
bool pooled_park(struct pooled_process *p, struct guard *guard, struct child *c)
{
	int log = fcntl(c->err, F_DUPFD_CLOEXEC, STDERR_FILENO + 1);
	if (log < 0)
		return false;
	const int pipes[POOLED_PIPES] = { c->in, c->out, log };
	for (int i = 0; i < POOLED_PIPES; i++) {
		p->pipe[i] = pipes[i];
		p->pipe_bytes[i] = fcntl(pipes[i], F_GETPIPE_SZ);
		fcntl(pipes[i], F_SETPIPE_SZ, 1);
	}
	fcntl(log, F_SETFL, O_NONBLOCK); /* without O_ASYNC: no handler of SIGIO is set between runs */
	p->waiting = true;
	p->cpu_ns = subprocess_cpu_ns(p->pid);
	guard_spare(guard, p->pid, true);
	p->first = c->first;
	p->sweep = c->sweep;
	c->first = 0; /* so that child_kill does not sweep the sandbox */
	c->in = c->out = -1;
	c->reaped = true;
	c->status = SIGKILL;
	return true;
}

static struct child release(struct pooled_process *p, struct guard *guard)
{
	guard_spare(guard, p->pid, false);
	p->waiting = false;
	return (struct child){ .pid = p->pid, .in = p->pipe[0], .out = p->pipe[1], .err = p->pipe[2],
		.first = p->first, .sweep = p->sweep };
}

/* What the last node logged after its last step. */
static void discard_log(int fd)
{
	char text[4096];
	while (read(fd, text, sizeof text) > 0)
		;
}

bool pooled_send(struct child *c, struct slice request)
{
	if (child_write(c, request.s, request.n) == 0)
		return true;
	child_kill(c);
	child_done(c);
	return false;
}

bool pooled_resume(struct pooled_process *p, struct guard *guard, struct slice request, struct child *c)
{
	discard_log(p->pipe[STDERR_FILENO]);
	for (int i = 0; i < POOLED_PIPES; i++)
		if (fcntl(p->pipe[i], F_SETPIPE_SZ, p->pipe_bytes[i]) < 0) {
			pooled_end(p, guard);
			return false;
		}
	*c = release(p, guard);
	return pooled_send(c, request);
}

void pooled_end(struct pooled_process *p, struct guard *guard)
{
	if (!p->waiting)
		return;
	struct child c = release(p, guard);
	child_kill(&c);
	child_done(&c);
}
