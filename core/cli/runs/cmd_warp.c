/* cmd_warp.c - `dlab warp`: any program in virtual time, and the seed with which it fails.
 *
 * With --seeds, workers take one seed after the other, each from a counter that they share, until one has failed. All
 * smaller seeds are finished first, so which one is found does not depend on -j. Then that run is shown: it is made
 * once more, which costs less than to keep what every run says. */
#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <sched.h>
#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include "base/arena.h"
#include "base/workspace.h"
#include "cli/command/cmd.h"
#include "runner/jobs.h"
#include "vtime/temp_folder.h"
#include "vtime/ticks.h"
#include "vtime/vtime.h"

extern const struct command cmd_warp;
extern char **environ;

enum { WORKERS_MAX = 64, SEEDS_MAX = 1000000, LIMIT_S = 4 * 3600, LIMIT_MOST_S = 1000000000, INPUT_WAIT_MS = 1000,
	SLOWNESS_MOST = 1000, SIGNAL_STATUS = 128 };

struct options {
	int64_t seed, seeds, workers, limit_s, slowness;
	bool why;
};

/* --- one run --- */

enum how { HOW_ENDED, HOW_STUCK, HOW_LATE };

struct outcome {
	enum how how;
	int status;            /* as waitpid gives it */
	double at_s;           /* on its own clock */
	struct buf waits;
	char doubt[256];       /* empty: it repeats itself */
	char *leftovers;       /* owned: the folder with the temporary files that it left; or NULL */
};

static void outcome_done(struct outcome *o)
{
	buf_done(&o->waits);
	free(o->leftovers);
}

static bool outcome_is_good(const struct outcome *o)
{
	return o->how == HOW_ENDED && WIFEXITED(o->status) && WEXITSTATUS(o->status) == 0;
}

/* Somebody may type, or another program write: that takes real time. */
static bool input_comes(struct vtime *v)
{
	struct pollfd in = { .fd = STDIN_FILENO, .events = POLLIN };
	int64_t limit = clock_ns() + INPUT_WAIT_MS * NS_PER_MS;
	while (clock_ns() < limit)
		if (poll(&in, 1, INPUT_WAIT_MS) > 0) {
			vtime_wrote(v, -1);
			return true;
		}
	return false;
}

static void run_to_end(struct vtime *v, const struct options *o, bool has_input, struct outcome *out)
{
	int64_t limit = o->limit_s * NS_PER_S;
	enum vtime_state state = vtime_run(v, vtime_now(v), limit);
	while (state == VTIME_QUIET && vtime_next(v) == VTIME_NEVER && has_input && input_comes(v)) {
		int64_t blocked_ns = vtime_now(v);
		state = vtime_run(v, blocked_ns, limit);
		has_input = vtime_now(v) > blocked_ns; /* otherwise no thread waits for stdin, which stays readable */
	}
	*out = (struct outcome){ .status = vtime_status(v), .at_s = (double)vtime_now(v) / (double)NS_PER_S };
	if (state != VTIME_ENDED)
		out->how = state == VTIME_QUIET && vtime_next(v) == VTIME_NEVER ? HOW_STUCK : HOW_LATE;
	vtime_print_waits(v, &out->waits);
	snprintf(out->doubt, sizeof out->doubt, "%s", vtime_doubt(v) ? vtime_doubt(v) : "");
}

/* Our environment, with the run's own TMPDIR if it has one. */
static char **program_environment(struct arena *a, const struct temp_folder *temp)
{
	static char no_leaks[] = VTIME_NO_LEAKS;
	size_t n = 0;
	putenv(no_leaks);
	setenv(VTIME_JAVA, VTIME_JAVA_OPTIONS, 0);
	setenv(VTIME_DOTNET, "0", 0);
	if (!temp)
		return environ;
	while (environ[n])
		n++;
	char **env = arena_zero(a, (n + 2) * sizeof *env), **next = env;
	for (size_t i = 0; i < n; i++)
		if (strncmp(environ[i], "TMPDIR=", strlen("TMPDIR=")) != 0)
			*next++ = environ[i];
	*next = arena_printf(a, "TMPDIR=%s", temp_folder_path(temp));
	return env;
}

static int run_program(const struct options *o, const struct vtime_spec *spec, struct outcome *out, struct err *e)
{
	struct ticks ticks;
	struct vtime *v = vtime_start(spec);
	if (!v)
		return err_errno(e, "cannot start %s", spec->argv[0]);
	ticks_start(&ticks);
	run_to_end(v, o, spec->fd[0] == STDIN_FILENO, out);
	vtime_end(v);
	ticks_stop(&ticks);
	return 0;
}

/* fd: its stdin, stdout and stderr. A run whose output is shown keeps its temporary files, which it may have named. */
static int run_seed(const struct options *o, char **argv, uint64_t seed, const int fd[3], struct turns *turns,
	struct outcome *out, struct err *e)
{
	struct arena a;
	arena_init(&a);
	struct temp_folder *temp = temp_folder_open(seed, argv);
	int rc = run_program(o, &(struct vtime_spec){ .argv = argv, .env = program_environment(&a, temp), .seed = seed,
		.removes_sockets = true, .temp = temp, .fd = { fd[0], fd[1], fd[2] }, .turns = turns,
		.slowness = (int)o->slowness, .now_ns = vtime_start_delay(seed) }, out, e);
	out->leftovers = temp_folder_close(temp, fd[1] != STDOUT_FILENO);
	arena_done(&a);
	return rc;
}

/* --- many runs --- */

/* Shared by the workers. */
struct search {
	_Atomic int64_t next, failed; /* counted from the first seed; failed: the smallest */
	_Atomic bool broken;
	struct err err;
};

/* Each run reads a file from its beginning; a terminal or a pipe can be read only once, and so not at all. */
static int input_again(void)
{
	struct stat st;
	bool is_file = fstat(STDIN_FILENO, &st) == 0 && S_ISREG(st.st_mode);
	return open(is_file ? "/proc/self/fd/0" : "/dev/null", O_RDONLY | O_CLOEXEC);
}

static void pin(int core)
{
	cpu_set_t one;
	CPU_ZERO(&one);
	CPU_SET((size_t)(core < 0 ? 0 : core), &one);
	if (core >= 0)
		sched_setaffinity(0, sizeof one, &one);
}

static void work(const struct options *o, char **argv, struct search *s)
{
	int null = open("/dev/null", O_WRONLY | O_CLOEXEC);
	for (int64_t i; (i = atomic_fetch_add(&s->next, 1)) < o->seeds && i < s->failed && !s->broken;) {
		struct outcome out = { 0 };
		struct err e = { "" };
		int in = input_again();
		if (run_seed(o, argv, (uint64_t)(o->seed + i), (int[3]){ in, null, null }, NULL, &out, &e) != 0) {
			s->err = e;
			s->broken = true;
		} else if (!outcome_is_good(&out)) {
			int64_t least = s->failed;
			while (i < least && !atomic_compare_exchange_weak(&s->failed, &least, i))
				;
		}
		outcome_done(&out);
		close(in);
	}
	close(null);
}

/* Returns the first seed that fails, counted from the first; o->seeds: none does. -1: the world failed. */
static int64_t search(const struct options *o, char **argv, struct err *e)
{
	struct search *s = mmap(NULL, sizeof *s, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
	if (s == MAP_FAILED)
		return err_errno(e, "cannot allocate shared memory");
	s->failed = o->seeds;
	fflush(NULL);
	for (int i = 0; i < o->workers; i++)
		if (fork() == 0) {
			pin(jobs_core(i));
			work(o, argv, s);
			_exit(0);
		}
	int status;
	while (wait(&status) > 0 || errno == EINTR)
		s->broken |= !WIFEXITED(status) || WEXITSTATUS(status) != 0;
	int64_t found = s->broken ? -1 : s->failed;
	if (s->broken)
		err_set(e, "%s", s->err.text[0] ? s->err.text : "a worker process crashed");
	munmap(s, sizeof *s);
	return found;
}

/* --- why --- */

struct question {
	const struct options *o;
	char **argv;
	uint64_t seed;
	int null;
	struct turns turns; /* of the last run that failed */
};

static bool fails_with(void *ctx, uint64_t most)
{
	struct question *q = ctx;
	struct turns turns = { .most = most };
	struct outcome out = { 0 };
	struct err e;
	int in = input_again();
	bool fails = run_seed(q->o, q->argv, q->seed, (int[3]){ in, q->null, q->null }, &turns, &out, &e) == 0 &&
		!outcome_is_good(&out);
	if (fails)
		q->turns = turns;
	outcome_done(&out);
	close(in);
	return fails;
}

static void tell_why(const struct options *o, char **argv, uint64_t seed)
{
	struct question q = { .o = o, .argv = argv, .seed = seed, .null = open("/dev/null", O_WRONLY | O_CLOEXEC) };
	struct buf b = BUF_EMPTY;
	bool fails = fails_with(&q, UINT64_MAX);
	if (fails && turns_needed(q.turns.n, fails_with, &q) > 0)
		turns_print(&q.turns, &b);
	else
		buf_str(&b, fails ? "The program also fails without random thread switches.\n" :
			"The failure could not be reproduced.\n");
	fputs(buf_cstr(&b), stderr);
	buf_done(&b);
	close(q.null);
}

/* --- what is said --- */

static void tell(const struct options *o, const struct outcome *out, uint64_t seed)
{
	if (out->how == HOW_STUCK)
		fprintf(stderr, "dlab warp: deadlock with seed %llu at %.3f s of virtual time:\n%s",
			(unsigned long long)seed, out->at_s, out->waits.n ? out->waits.s : "");
	else if (out->how == HOW_LATE)
		fprintf(stderr, "dlab warp: the program was still running after %lld s of virtual time (see --limit)\n",
			(long long)o->limit_s);
	else if (WIFSIGNALED(out->status))
		fprintf(stderr, "dlab warp: the program was killed by signal %d (%s)\n", WTERMSIG(out->status),
			strsignal(WTERMSIG(out->status)));
	if (out->doubt[0])
		fprintf(stderr, "dlab warp: this run may not be reproducible: the program %s\n", out->doubt);
	if (out->leftovers && !outcome_is_good(out))
		fprintf(stderr, "dlab warp: the program's temporary files are kept in %s\n", out->leftovers);
}

static int exit_status(const struct outcome *out)
{
	if (out->how != HOW_ENDED)
		return EXIT_FAILED;
	return WIFEXITED(out->status) ? WEXITSTATUS(out->status) : SIGNAL_STATUS + WTERMSIG(out->status);
}

static int show(const struct options *o, char **argv, uint64_t seed, bool again)
{
	struct outcome out = { 0 };
	struct err e = { "" };
	int in = again ? input_again() : STDIN_FILENO;
	fflush(NULL);
	pin(sched_getcpu());
	if (run_seed(o, argv, seed, (int[3]){ in, STDOUT_FILENO, STDERR_FILENO }, NULL, &out, &e) != 0)
		return cmd_world(&e);
	tell(o, &out, seed);
	if (again && outcome_is_good(&out))
		fprintf(stderr, "dlab warp: this seed failed during the search but passed on the rerun. "
			"The program may depend on files or other external state.\n");
	if (o->why && !outcome_is_good(&out))
		tell_why(o, argv, seed);
	outcome_done(&out);
	return exit_status(&out);
}

static void print_repeat(const struct options *o, char **argv, uint64_t seed)
{
	struct buf b = BUF_EMPTY;
	buf_printf(&b, "dlab warp --seed %llu", (unsigned long long)seed);
	if (o->limit_s != LIMIT_S)
		buf_printf(&b, " --limit %lld", (long long)o->limit_s);
	if (o->slowness != 1)
		buf_printf(&b, " --slow %lld", (long long)o->slowness);
	command_print(&b, argv);
	fprintf(stderr, "To reproduce: %s\n", buf_cstr(&b));
	buf_done(&b);
}

static int show_first_failure(const struct options *o, char **argv)
{
	struct err e = { "" };
	int64_t began = clock_ns(), found = search(o, argv, &e);
	double took_s = (double)(clock_ns() - began) / (double)NS_PER_S;
	if (found < 0)
		return cmd_world(&e);
	if (found == o->seeds) {
		fprintf(stderr, "All %lld seeds passed (%.1f s)\n", (long long)o->seeds, took_s);
		return EXIT_PASSED;
	}
	uint64_t seed = (uint64_t)(o->seed + found);
	fprintf(stderr, "Seed %llu failed after %lld passed (%.1f s). Its output:\n",
		(unsigned long long)seed, (long long)found, took_s);
	int rc = show(o, argv, seed, true);
	if (rc != EXIT_PASSED)
		fprintf(stderr, "Exit status %d. ", rc);
	print_repeat(o, argv, seed);
	return EXIT_FAILED;
}

static int run(int argc, char **argv)
{
	struct options o = { .seed = 1, .seeds = 1, .workers = 1, .limit_s = LIMIT_S, .slowness = 1 };
	struct cmd_words words;
	struct err e = { "" };
	int rc = cmd_parse(&cmd_warp, argc, argv, &words, NULL, &o);
	if (rc != 0)
		return rc < 0 ? EXIT_PASSED : rc;
	if (words.n > 0 || !words.after || !words.after[0])
		return cmd_usage(&cmd_warp, "put the command after --, as in: dlab warp -- python3 program.py");
	if (vtime_check(&e) != 0)
		return cmd_world(&e);
	return o.seeds > 1 ? show_first_failure(&o, words.after) : show(&o, words.after, (uint64_t)o.seed, false);
}

static const struct cmd_option options[] = {
	{ .name = "seed", .letter = 's', .value = "N", OPTION_NUMBER(struct options, seed, 0, INT64_MAX - SEEDS_MAX),
	  .help = "random seed, or the first seed with --seeds (default 1)" },
	{ .name = "seeds", .value = "N", OPTION_NUMBER(struct options, seeds, 1, SEEDS_MAX),
	  .help = "try N seeds and show the first failure" },
	{ .name = "jobs", .letter = 'j', .value = "N", OPTION_NUMBER(struct options, workers, 1, WORKERS_MAX),
	  .help = "run N seeds in parallel (default 1); the result does not depend on N" },
	{ .name = "why", OPTION_FLAG(struct options, why),
	  .help = "rerun a failure to find the two threads whose order causes it" },
	{ .name = "slow", .value = "N", OPTION_NUMBER(struct options, slowness, 1, SLOWNESS_MOST),
	  .help = "simulate a CPU that is N times slower; Go only (default 1)" },
	{ .name = "limit", .value = "S", OPTION_NUMBER(struct options, limit_s, 1, LIMIT_MOST_S),
	  .help = "stop after S seconds of virtual time (default 14400)" },
	{ 0 },
};

const struct command cmd_warp = {
	.name = "warp",
	.arguments = "[OPTIONS] -- COMMAND...",
	.summary = "Run any program in virtual time: sleeps are skipped, and a seed reproduces a run",
	.help = "The program needs no changes. dlab runs one thread at a time, and the seed determines the thread order,\n"
		"clock readings and random numbers. A flaky test therefore fails every time with certain seeds. --seeds 200\n"
		"finds the first such seed and prints the command that reproduces it. If the program deadlocks, dlab lists\n"
		"the system call that each thread is blocked in.\n\n"
		"  dlab warp -- python3 program.py\n"
		"  dlab warp --seeds 200 -j 2 -- ./raft.test -test.run TestElection\n\n"
		"In Go programs, computation takes about as much virtual time as real time. With --slow 20, a client that\n"
		"sends requests nonstop for five seconds sends fewer, so the run ends sooner, but speed tests may fail.\n"
		"In other languages, only system calls and clock reads take virtual time.\n\n"
		"With --seeds, stdin is empty unless it is redirected from a file. Each run gets an empty TMPDIR of its own.\n"
		"Other files, environment variables and external servers are not simulated; if they change, the run may\n"
		"change. See `dlab guide virtual-time`.\n\n"
		"Exit status: the program's own, 128 + N if signal N killed it, or 1 on deadlock or at the time limit.\n"
		"With --seeds: 0 if every seed passed, 1 otherwise.",
	.options = options,
	.run = run,
};
