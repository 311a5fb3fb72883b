/* An echo node that reports what it finds when it starts, and then changes all of it (cli/test_node_reuse.py).
 * Each start appends the pid to the file `starts`. The argument names one more change, which no checkpoint can undo. */
#define DLAB_IMPLEMENTATION
#include "dlab.h"

#include <fenv.h>
#include <pthread.h>
#include <signal.h>
#include <sys/file.h>
#include <sys/mman.h>
#include <sys/resource.h>
#include <sys/stat.h>
#include <sys/wait.h>

enum { LARGE = 4 << 20 };

static int initialized = 7;
static char zeroed[LARGE];
static _Thread_local int per_thread;

static bool environment_agrees(char **on_stack)
{
	char text[1 << 16] = "", *entry = text;
	FILE *file = fopen("/proc/self/environ", "r");
	if (!file || !fread(text, 1, sizeof text - 1, file))
		abort();
	for (char **at = environ; *at; entry += strlen(entry) + 1)
		if (strcmp(*at, entry) != 0 || strcmp(*at++, *on_stack++) != 0)
			return false;
	return true;
}

static void report_memory(void)
{
	char *small = calloc(1, 100), *large = calloc(1, LARGE);
	if (!small || !large)
		abort();
	printf("memory %d %d %d %d %d, rand %ld\n", initialized++, zeroed[LARGE / 2]++, per_thread++, small[50]++,
		large[LARGE / 2]++, random());
	free(small);
	free(large);
}

static void report_process(void)
{
	sigset_t blocked;
	struct sigaction action;
	struct rlimit limit;
	char folder[4096];
	sigprocmask(SIG_BLOCK, NULL, &blocked);
	sigaction(SIGUSR1, NULL, &action);
	getrlimit(RLIMIT_NOFILE, &limit);
	mode_t mask = umask(0);
	umask(mask);
	printf("blocked %d, ignored %d, files %ld, umask %o, folder %s, alarm %u, rounding %d, stdin %d, nice %d\n",
		sigismember(&blocked, SIGUSR2), action.sa_handler == SIG_IGN, (long)limit.rlim_cur, mask,
		getcwd(folder, sizeof folder), alarm(0), fegetround(), fcntl(0, F_GETFL), getpriority(PRIO_PROCESS, 0));
	sigaddset(&blocked, SIGUSR2);
	sigprocmask(SIG_BLOCK, &blocked, NULL);
	fesetround(FE_UPWARD);
}

/* The lock lasts as long as the descriptor or the mapping. */
static void report_lock(void)
{
	int fd = open("lock", O_RDWR | O_CREAT, 0600);
	printf("descriptor %d, lock %d\n", fd, flock(fd, LOCK_EX | LOCK_NB));
	if (mmap(NULL, 1, PROT_READ, MAP_SHARED, fd, 0) == MAP_FAILED)
		abort();
}

static void *wait_for_ever(void *unused)
{
	pause();
	return unused;
}

static void leave_orphan(void)
{
	if (fork() == 0) {
		if (fork() == 0)
			pause();
		_exit(0);
	}
	wait(NULL);
}

static int change(const char *what)
{
	pthread_t thread;
	if (strcmp(what, "signal") == 0)
		signal(SIGUSR1, SIG_IGN);
	else if (strcmp(what, "limit") == 0)
		return setrlimit(RLIMIT_NOFILE, &(struct rlimit){ 50, 50 });
	else if (strcmp(what, "umask") == 0)
		umask(0171);
	else if (strcmp(what, "folder") == 0)
		return chdir("/");
	else if (strcmp(what, "alarm") == 0)
		alarm(1000);
	else if (strcmp(what, "flags") == 0)
		return fcntl(0, F_SETFL, O_APPEND);
	else if (strcmp(what, "nice") == 0)
		return nice(1) < 0;
	else if (strcmp(what, "thread") == 0)
		return pthread_create(&thread, NULL, wait_for_ever, NULL);
	else if (strcmp(what, "child") == 0 && fork() == 0)
		pause();
	else if (strcmp(what, "orphan") == 0)
		leave_orphan();
	return 0;
}

static void on_echo(struct dlab *d, const struct dlab_msg *m, void *arg)
{
	(void)arg;
	struct dlab_text *body = dlab_body(d, "echo_ok");
	dlab_put(body, "echo", dlab_get(m->body, "echo"));
	dlab_reply(d, m, body);
}

int main(int argc, char **argv)
{
	FILE *starts = fopen("starts", "a");
	if (!starts || fprintf(starts, "%d\n", (int)getpid()) < 0 || fclose(starts) != 0)
		return 1;
	struct dlab *d = dlab_new();
	report_memory();
	report_process();
	report_lock();
	printf("environment %d, seed %s, folder %d, left %s\n", environment_agrees(argv + argc + 1), getenv("DLAB_SEED"),
		access(dlab_data_dir(d), W_OK), getenv("LEFT") ? "something" : "nothing");
	setenv("LEFT", "1", 1);
	dlab_on(d, "echo", on_echo, NULL);
	if (change(argv[1]) != 0)
		abort();
	return dlab_run(d);
}
