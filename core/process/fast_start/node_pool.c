#include "node_pool.h"

#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

#include "preload/checkpoint_protocol.h"
#include "process/preload_library.h"
#include "fork_server.h"

static const unsigned char checkpoint_library[] = {
#embed <checkpoint.so> /* built from core/preload */
};

enum {
	RUNS_BEFORE_REUSE = 4, /* a checkpoint costs about as much as a start, so a few runs are faster without */
	PROCESSES_MAX = 48,
	IDLE_RUNS_MAX = 100,
	CHECKPOINT_BYTES_MAX = 256 << 20, /* of all processes together */
	SHARE_OF_MEMORY = 8,            /* the pools of all cores together keep to an eighth of the machine's */
	ENVIRONMENT_PADDING = 256,
	RESTORE_LIMIT_MS = 1000,
	FAILURES_TOLERATED = 4,
	RESTORES_PER_FAILURE = 8,
};

/* What a process must have in common with a node in order to become it. */
struct shape {
	unsigned hash_seed;
	uint64_t names;     /* a hash of the names of the node's own variables; in Python, whether it has the rough clock */
	size_t value_bytes; /* of those variables; for a process, the most that it has room for */
};

struct pooled {
	struct pooled_process os;
	struct shape shape;
	uint64_t last_run;
	uint64_t checkpoint_bytes; /* 0 until it has been restored once */
};

struct node_pool {
	struct fork_servers *servers; /* borrowed */
	struct guard *guard;          /* borrowed */
	char *path;                   /* owned; the program or its script */
	struct stat version;          /* of that file, when the pool was made */
	bool is_examined;
	const char *unsuitable;       /* static; why the program gets no further checkpoints, or NULL */
	uint64_t run, restores, failures, bytes_max;
	size_t n;
	struct pooled process[PROCESSES_MAX];
};

static const struct slice library = { (const char *)checkpoint_library, sizeof checkpoint_library };

static struct stat version_of(const char *path)
{
	struct stat file;
	return stat(path, &file) == 0 ? file : (struct stat){ 0 };
}

static uint64_t memory_budget(void)
{
	long per_core = sysconf(_SC_PHYS_PAGES) / sysconf(_SC_NPROCESSORS_ONLN);
	uint64_t share = (uint64_t)per_core * (uint64_t)sysconf(_SC_PAGESIZE) / SHARE_OF_MEMORY;
	return share < CHECKPOINT_BYTES_MAX ? share : CHECKPOINT_BYTES_MAX;
}

struct node_pool *node_pool_new(const char *program, struct fork_servers *servers, struct guard *guard)
{
	struct node_pool *pool = xcalloc(1, sizeof *pool);
	pool->servers = servers;
	pool->guard = guard;
	pool->path = servers ? fork_servers_script(servers) : xstrdup(program);
	pool->version = version_of(pool->path);
	pool->is_examined = servers;
	pool->unsuitable = getenv(CHECKPOINT_VARIABLE) ? CHECKPOINT_VARIABLE " is set" : NULL;
	pool->bytes_max = memory_budget();
	return pool;
}

static void forget(struct node_pool *pool, struct pooled *p)
{
	pooled_end(&p->os, pool->guard);
	*p = pool->process[--pool->n];
}

/* Keeps only the waiting processes that were a node in run `oldest` or later. */
static void evict(struct node_pool *pool, uint64_t oldest)
{
	for (size_t i = pool->n; i-- > 0;)
		if (!pool->process[i].os.waiting || pool->process[i].last_run < oldest)
			forget(pool, &pool->process[i]);
}

/* Later seeds use other hash seeds (python_hash_seed). A process goes when its fork server is replaced. */
static void evict_replaced(struct node_pool *pool, unsigned hash_seed)
{
	for (size_t i = pool->n; i-- > 0;) {
		unsigned its = pool->process[i].shape.hash_seed;
		if (its != hash_seed && its % HASH_SEEDS == hash_seed % HASH_SEEDS)
			forget(pool, &pool->process[i]);
	}
}

void node_pool_end_run(struct node_pool *pool)
{
	pool->run++;
	evict(pool, pool->run > IDLE_RUNS_MAX ? pool->run - IDLE_RUNS_MAX : 0);
}

void node_pool_free(struct node_pool *pool)
{
	evict(pool, UINT64_MAX);
	free(pool->path);
	free(pool);
}

int64_t node_pool_cpu_ns(const struct node_pool *pool)
{
	int64_t sum = 0;
	for (size_t i = 0; i < pool->n; i++)
		sum += pool->process[i].os.cpu_ns;
	return sum;
}

/* --- starting a node --- */

/* Appends the request for a node with this environment. */
static struct shape make_request(struct buf *request, char *const *env)
{
	struct shape shape = { 0 };
	uint32_t bytes = 0;
	buf_add(request, (const char *)&bytes, sizeof bytes);
	fork_add_variables(request, env);
	for (const char *entry = request->s + sizeof bytes; entry < request->s + request->n; entry += strlen(entry) + 1)
		for (const char *name = entry; *name && *name != '='; name++)
			shape.names = rng_derive(shape.names, (unsigned char)*name);
	shape.value_bytes = bytes = (uint32_t)(request->n - sizeof bytes);
	memcpy(request->s, &bytes, sizeof bytes);
	return shape;
}

/* The most recently used one, whose memory is the most likely to be in the processor's cache. */
static struct pooled *find_waiting(struct node_pool *pool, struct shape shape)
{
	struct pooled *best = NULL;
	for (struct pooled *p = pool->process; p < pool->process + pool->n; p++)
		if (p->os.waiting && p->last_run < pool->run && p->shape.hash_seed == shape.hash_seed &&
			p->shape.names == shape.names && p->shape.value_bytes >= shape.value_bytes &&
			(!best || p->last_run > best->last_run))
			best = p;
	return best;
}

static bool reuse(struct node_pool *pool, struct pooled *p, struct slice request, struct child *c)
{
	p->last_run = pool->run;
	if (pooled_resume(&p->os, pool->guard, request, c))
		return true;
	forget(pool, p);
	return false;
}

static bool has_room(const struct node_pool *pool)
{
	uint64_t bytes = 0, largest = 0;
	for (const struct pooled *p = pool->process; p < pool->process + pool->n; p++) {
		bytes += p->checkpoint_bytes;
		largest = p->checkpoint_bytes > largest ? p->checkpoint_bytes : largest;
	}
	return pool->n < PROCESSES_MAX && bytes + largest <= pool->bytes_max;
}

/* The environment entry that makes a node load the library; NULL if that is impossible. Owned by the caller. */
static char *library_entry(const struct node_pool *pool, const char *folder)
{
	char *path = xasprintf("%s/checkpoint.so", folder), *entry = NULL;
	if (!strpbrk(path, ": $") && preload_library_put(path, library)) /* these have a meaning in LD_PRELOAD */
		entry = pool->servers ? xasprintf(CHECKPOINT_VARIABLE "=%s", path)
				      : xasprintf(CHECKPOINT_NO_PRELOAD "%s%*s", path, ENVIRONMENT_PADDING, "");
	free(path);
	return entry;
}

static bool spawn_with(struct node_pool *pool, unsigned hash_seed, char *extra, struct child *c,
	const struct child_spec *spec)
{
	size_t n = 0;
	while (spec->env[n])
		n++;
	char **env = xcalloc(n + 2, sizeof *env);
	memcpy(env, spec->env, n * sizeof *env);
	env[n] = extra;
	struct child_spec extended = *spec;
	extended.env = env;
	bool started = pool->servers ? fork_servers_spawn(pool->servers, hash_seed, c, &extended) == NULL
				     : child_spawn(c, &extended, &(struct err){ "" }) == 0;
	free(env);
	return started;
}

static const char *add_process(struct node_pool *pool, struct shape shape, const char *folder, struct child *c,
	const struct child_spec *spec)
{
	if (pool->unsuitable)
		return pool->unsuitable;
	if (!pool->is_examined || pool->run < RUNS_BEFORE_REUSE)
		return "checkpoints pay off only after a few runs";
	if (!has_room(pool))
		return "the pool of checkpoints is full";
	char *entry = library_entry(pool, folder);
	bool started = entry && spawn_with(pool, shape.hash_seed, entry, c, spec);
	free(entry);
	if (!started)
		return "the checkpoint library cannot be loaded from the run's folder";
	shape.value_bytes += ENVIRONMENT_PADDING;
	pool->process[pool->n++] = (struct pooled){ .os.pid = c->pid, .shape = shape, .last_run = pool->run };
	return NULL;
}

/* After a rebuild or an edit, the pool's processes would keep running the old code beside new nodes. */
static bool is_outdated(const struct node_pool *pool)
{
	const struct stat now = version_of(pool->path), *then = &pool->version;
	return now.st_ino != then->st_ino || now.st_size != then->st_size || now.st_ctim.tv_sec != then->st_ctim.tv_sec ||
		now.st_ctim.tv_nsec != then->st_ctim.tv_nsec;
}

const char *node_pool_spawn(struct node_pool *pool, unsigned hash_seed, const char *folder, struct child *c,
	const struct child_spec *spec)
{
	const char *obstacle = is_outdated(pool) ? "the program has changed" : fork_servers_failure(pool->servers);
	if (obstacle) {
		pool->unsuitable = obstacle;
		evict(pool, UINT64_MAX);
	}
	struct buf request = BUF_EMPTY;
	struct shape shape = make_request(&request, spec->env);
	if (pool->servers) /* its checkpoint is taken before the variables are set */
		shape = (struct shape){ hash_seed, fork_env_has_clock(spec->env), shape.value_bytes };
	evict_replaced(pool, shape.hash_seed);
	struct pooled *waiting = find_waiting(pool, shape);
	bool reused = waiting && reuse(pool, waiting, buf_as_slice(&request), c);
	buf_done(&request);
	return reused ? NULL : add_process(pool, shape, folder, c, spec);
}

/* --- ending a node --- */

static bool has_checkpoint(pid_t pid)
{
	char path[64], line[256];
	unsigned long long caught = 0;
	snprintf(path, sizeof path, "/proc/%d/status", (int)pid);
	FILE *status = fopen(path, "re");
	while (status && fgets(line, sizeof line, status))
		if (strncmp(line, "SigCgt:", strlen("SigCgt:")) == 0)
			caught = strtoull(line + strlen("SigCgt:"), NULL, 16);
	if (status)
		fclose(status);
	return caught >> (CHECKPOINT_SIGNAL - 1) & 1;
}

/* Output that the node left unread fails the comparison. */
static bool restore(struct pooled *p, const struct child *c)
{
	struct checkpoint_ready ready[2];
	if (kill(c->pid, CHECKPOINT_SIGNAL) != 0 || !await_output(c->out, RESTORE_LIMIT_MS) ||
		read(c->out, ready, sizeof ready) != sizeof ready[0] || ready[0].magic != CHECKPOINT_MAGIC)
		return false;
	p->checkpoint_bytes = ready[0].bytes;
	return true;
}

static void try_to_keep(struct node_pool *pool, struct pooled *p, struct child *c)
{
	if (restore(p, c) && pooled_park(&p->os, pool->guard, c))
		pool->restores++;
	else if (++pool->failures >= FAILURES_TOLERATED + pool->restores / RESTORES_PER_FAILURE)
		pool->unsuitable = "the node changes what a checkpoint cannot restore, such as threads or signal handlers";
}

static bool can_load_library(const struct node_pool *pool, pid_t pid)
{
	return is_plain_program(pid, pool->path) && !program_may_interpose(pool->path, library);
}

void node_pool_offer(struct node_pool *pool, struct child *c)
{
	if (!pool->is_examined && pool->run + 1 >= RUNS_BEFORE_REUSE) {
		pool->is_examined = true;
		if (!can_load_library(pool, c->pid))
			pool->unsuitable = "this kind of program or command has no fast start";
	}
	for (struct pooled *p = pool->process; p < pool->process + pool->n; p++)
		if (p->os.pid == c->pid && !p->os.waiting && (p->checkpoint_bytes || has_checkpoint(p->os.pid)))
			try_to_keep(pool, p, c);
}
