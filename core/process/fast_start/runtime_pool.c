#include "runtime_pool.h"

#include <stdio.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <unistd.h>

#include "base/workspace.h"
#include "preload/clock_protocol.h"
#include "process/stranger.h"
#include "fork_server.h"
#include "node_pool.h"

#define PROGRAM_ENDED "the program ended" /* the reason that both hosts give */

enum {
	HOSTS_MAX = 32,
	IDLE_RUNS_MAX = 128, /* large clusters are rare, and a new host is slow for its first runs */
	HOST_BYTES_MAX = 256 << 20, /* a host that has grown beyond this is replaced */
	HOST_PROCESSES_MAX = 2,     /* the runtime, and a wrapper script */
	MEMORY_CHECK_EVERY_MS = 200,
	READY_LIMIT_MS = 2000,
	REPEATS_TOLERATED = 2,
	RUNS_PER_REPEAT = 8,
	REASON_BYTES = 120,
};

struct host {
	struct pooled_process os;
	int file;       /* owned; in memory, and shared with the host: a struct clock_setting, then why it has exited */
	struct host_owner owner;
	bool has_clock; /* the library of rough_clock.h is loaded */
	uint64_t last_run, incarnations;
};

struct runtime_pool {
	char **argv;         /* owned */
	struct guard *guard; /* borrowed */
	char last_loss[2 * REASON_BYTES];
	bool given_up, program_ended, is_untrusted;
	int64_t next_memory_check_ns;
	uint64_t run, repeats;
	size_t n;
	struct host host[HOSTS_MAX];
};

struct runtime_pool *runtime_pool_new(char **host_argv, struct guard *guard)
{
	if (!host_argv)
		return NULL;
	struct runtime_pool *pool = xcalloc(1, sizeof *pool);
	pool->argv = host_argv;
	pool->guard = guard;
	return pool;
}

static void forget(struct runtime_pool *pool, struct host *h)
{
	close(h->file);
	*h = pool->host[--pool->n];
}

static void end_host(struct runtime_pool *pool, struct host *h)
{
	pooled_end(&h->os, pool->guard);
	forget(pool, h);
}

/* Keeps only the waiting hosts that were a node in run `oldest` or later. */
static void evict(struct runtime_pool *pool, uint64_t oldest)
{
	for (size_t i = pool->n; i-- > 0;) {
		struct host *h = &pool->host[i];
		if (!h->os.waiting || h->last_run < oldest)
			end_host(pool, h);
	}
}

void runtime_pool_vacate(struct runtime_pool *pool, int node)
{
	for (size_t i = pool ? pool->n : 0; i-- > 0;)
		if (pool->host[i].os.waiting && pool->host[i].owner.node == node)
			end_host(pool, &pool->host[i]);
}

void runtime_pool_free(struct runtime_pool *pool)
{
	if (!pool)
		return;
	evict(pool, UINT64_MAX);
	command_free(pool->argv);
	free(pool);
}

int64_t runtime_pool_cpu_ns(const struct runtime_pool *pool)
{
	int64_t sum = 0;
	for (size_t i = 0; pool && i < pool->n; i++)
		sum += pool->host[i].os.cpu_ns;
	return sum;
}

/* The fabric watches only the nodes that are up. */
static void end_grown_hosts(struct runtime_pool *pool)
{
	if (clock_ns() < pool->next_memory_check_ns)
		return;
	for (size_t i = pool->n; i-- > 0;) {
		const struct pooled_process *p = &pool->host[i].os;
		struct proc_sum held = child_holds(&(struct child){ .pid = p->waiting ? p->pid : 0, .first = p->first });
		if (held.memory > HOST_BYTES_MAX || held.processes > HOST_PROCESSES_MAX)
			end_host(pool, &pool->host[i]);
	}
	pool->next_memory_check_ns = clock_ns() + MEMORY_CHECK_EVERY_MS * NS_PER_MS;
}

/* --- runs --- */

/* The reason can quote the program, so it is cut at the first byte that is not printable ASCII. */
static bool read_loss(struct runtime_pool *pool, const struct host *h)
{
	unsigned char text[REASON_BYTES];
	ssize_t got = pread(h->file, text, sizeof text, sizeof(struct clock_setting));
	int n = 0;
	while (n < got && text[n] >= ' ' && text[n] <= '~')
		n++;
	snprintf(pool->last_loss, sizeof pool->last_loss, "the node's runtime cannot be reused: %s%.*s",
		n ? "" : "its process ended or could not be reset", n, (const char *)text);
	pool->program_ended = n == 0 || strstr(pool->last_loss, PROGRAM_ENDED);
	return n > 0;
}

static bool has_lost_a_host(struct runtime_pool *pool)
{
	bool lost = false, has_reason = false;
	for (size_t i = 0; i < pool->n && !has_reason; i++)
		if (!pool->host[i].os.waiting) {
			lost = true;
			has_reason = read_loss(pool, &pool->host[i]);
		}
	return lost;
}

bool runtime_pool_end_run(struct runtime_pool *pool)
{
	if (!pool || pool->given_up)
		return true;
	bool lost = has_lost_a_host(pool);
	pool->repeats += lost;
	pool->run++;
	/* An untrusted node could end its host whenever it wants a second try. */
	pool->given_up = pool->repeats >= REPEATS_TOLERATED + (pool->is_untrusted ? 0 : pool->run / RUNS_PER_REPEAT);
	evict(pool, pool->given_up ? UINT64_MAX : pool->run > IDLE_RUNS_MAX ? pool->run - IDLE_RUNS_MAX : 0);
	return !lost;
}

const char *runtime_pool_last_loss(const struct runtime_pool *pool)
{
	return pool->last_loss;
}

bool runtime_pool_program_ended(const struct runtime_pool *pool)
{
	return pool->program_ended;
}

/* --- starting a node --- */

static bool set_clock(const struct host *h, char *const *env)
{
	const struct clock_setting setting = { h->incarnations, fork_env_clock_ns(env) };
	return pwrite(h->file, &setting, sizeof setting, 0) == sizeof setting;
}

/* The one with the most incarnations, whose just-in-time compiler has done the most work. */
static struct host *find_waiting(struct runtime_pool *pool, int node, bool has_clock)
{
	struct host *best = NULL;
	for (struct host *h = pool->host; h < pool->host + pool->n; h++)
		if (h->os.waiting && h->owner.node == node && h->has_clock == has_clock &&
			(!best || h->incarnations > best->incarnations))
			best = h;
	return best;
}

/* The array is owned by the caller; its strings are borrowed. */
static char **host_env(char *const *node_env, bool is_untrusted)
{
	static char hosted[] = CLOCK_HOSTED_VARIABLE "=1", log[] = "DLAB_HOST_LOG=/proc/self/fd/3";
	char **env = fork_server_env(node_env);
	size_t n = 0;
	while (env[n])
		n++;
	env = xrealloc(env, (n + 3) * sizeof *env);
	if (fork_env_has_clock(node_env))
		env[n++] = hosted;
	if (is_untrusted || !getenv("DLAB_HOST_LOG"))
		env[n++] = log;
	env[n] = NULL;
	return env;
}

static bool start_host(const struct runtime_pool *pool, struct host *h, struct child *c, const struct child_spec *node)
{
	char **env = host_env(node->env, pool->is_untrusted);
	char **as_user = h->owner.user ? stranger_command(h->owner.user, node->cwd, pool->argv) : NULL;
	struct child_spec spec = *node;
	spec.argv = as_user ? as_user : pool->argv;
	spec.env = env;
	spec.extra_fd = h->file;
	bool started = child_spawn(c, &spec, &(struct err){ "" }) == 0;
	if (as_user)
		command_free(as_user);
	free(env);
	h->os.pid = c->pid;
	return started;
}

/* It has no process yet. NULL if there is no room. */
static struct host *add_host(struct runtime_pool *pool, struct host_owner owner, bool has_clock)
{
	pool->is_untrusted = owner.node != HOST_SHARED;
	if (pool->is_untrusted)
		runtime_pool_vacate(pool, owner.node);
	int file = pool->n < HOSTS_MAX ? memfd_create("host", MFD_CLOEXEC) : -1;
	if (file < 0)
		return NULL;
	pool->host[pool->n] = (struct host){ .owner = owner, .file = file, .has_clock = has_clock };
	return &pool->host[pool->n++];
}

static bool begin_incarnation(struct runtime_pool *pool, struct host *h, struct child *c, const struct child_spec *node)
{
	struct buf variables = BUF_EMPTY, request = BUF_EMPTY;
	fork_add_variables(&variables, node->env);
	buf_printf(&request, "%zu\n", variables.n);
	buf_slice(&request, buf_as_slice(&variables));
	bool begun = h->os.waiting ? pooled_resume(&h->os, pool->guard, buf_as_slice(&request), c)
				   : start_host(pool, h, c, node) && pooled_send(c, buf_as_slice(&request));
	buf_done(&request);
	buf_done(&variables);
	return begun;
}

const char *runtime_pool_spawn(struct runtime_pool *pool, struct host_owner owner, struct child *c,
	const struct child_spec *spec)
{
	if (pool->given_up)
		return pool->last_loss;
	end_grown_hosts(pool);
	bool has_clock = fork_env_has_clock(spec->env);
	struct host *h = find_waiting(pool, owner.node, has_clock);
	if (!h || (owner.resume && !owner.resume(spec->start_ctx)))
		h = add_host(pool, owner, has_clock);
	if (!h)
		return "the pool of runtimes is full";
	h->last_run = pool->run;
	h->incarnations++;
	if (set_clock(h, spec->env) && begin_incarnation(pool, h, c, spec))
		return NULL;
	end_host(pool, h);
	return "the reusable runtime did not start";
}

/* --- ending a node --- */

/* Output that the node left unread fails the comparison. */
static bool end_incarnation(struct child *c)
{
	char answer[sizeof RUNTIME_READY];
	return child_write(c, RUNTIME_END, sizeof RUNTIME_END - 1) == 0 && await_output(c->out, READY_LIMIT_MS) &&
		read(c->out, answer, sizeof answer) == sizeof answer - 1 &&
		memcmp(answer, RUNTIME_READY, sizeof answer - 1) == 0;
}

/* A killed host that has given a reason was exiting anyway, and stays lost. */
void runtime_pool_offer(struct runtime_pool *pool, struct child *c, bool is_inside_step)
{
	for (size_t i = 0; pool && i < pool->n; i++) {
		struct host *h = &pool->host[i];
		if (h->os.pid != c->pid || h->os.waiting)
			continue;
		if (is_inside_step ? !read_loss(pool, h) : end_incarnation(c) && !pooled_park(&h->os, pool->guard, c))
			forget(pool, h); /* it is killed, but not lost */
		return;
	}
}
