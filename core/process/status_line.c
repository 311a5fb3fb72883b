#include "status_line.h"

#include <pthread.h>
#include <signal.h>
#include <stdio.h>
#include <time.h>
#include <unistd.h>

#define ERASE "\r\033[K"

enum { TEXT_SIZE = 200 };

static struct {
	pid_t owner; /* 0: off */
	pthread_t thread;
	pthread_mutex_t lock;
	pthread_cond_t changed;
	bool has_thread;
	_Atomic bool shown;
	int width;
	int64_t since_ns;
	char subject[TEXT_SIZE], activity[TEXT_SIZE], interrupted[TEXT_SIZE];
	struct sigaction earlier;
} status = { .lock = PTHREAD_MUTEX_INITIALIZER, .changed = PTHREAD_COND_INITIALIZER };

static bool is_on(void)
{
	return status.owner && status.owner == getpid();
}

/* Without stdio, for the signal handler. */
static void put(const char *text)
{
	if (write(STDOUT_FILENO, text, strlen(text)) < 0)
		status.shown = false;
}

static void draw(void)
{
	char line[3 * TEXT_SIZE];
	size_t end = strlen(ERASE) + (size_t)status.width - 1;
	if (!status.shown || !status.has_thread)
		return;
	snprintf(line, sizeof line, ERASE "%s  %lld s  %s", status.subject,
		(long long)((clock_ns() - status.since_ns) / NS_PER_S), status.activity);
	if (strlen(line) > end) {
		for (end -= 3; ((unsigned char)line[end] & 0xc0) == 0x80;)
			end--;
		memcpy(line + end, "...", 4);
	}
	put(line);
}

static void *keep_drawing(void *unused)
{
	pthread_mutex_lock(&status.lock);
	while (status.has_thread) {
		struct timespec until;
		draw();
		clock_gettime(CLOCK_REALTIME, &until);
		until.tv_sec++;
		pthread_cond_timedwait(&status.changed, &status.lock, &until);
	}
	pthread_mutex_unlock(&status.lock);
	return unused;
}

static void report_interrupt(int number)
{
	if (is_on() && status.shown) {
		status.shown = false;
		put(status.interrupted);
	}
	raise(number);
}

void status_line_begin(int width, bool clock)
{
	sigset_t all, before;
	status.owner = getpid();
	status.width = width > 20 ? width : 20;
	sigaction(SIGINT, NULL, &status.earlier);
	if (status.earlier.sa_handler == SIG_DFL)
		sigaction(SIGINT, &(struct sigaction){ .sa_handler = report_interrupt, .sa_flags = (int)SA_RESETHAND }, NULL);
	sigfillset(&all);
	pthread_sigmask(SIG_SETMASK, &all, &before);
	pthread_mutex_lock(&status.lock);
	status.has_thread = clock && pthread_create(&status.thread, NULL, keep_drawing, NULL) == 0;
	pthread_mutex_unlock(&status.lock);
	pthread_sigmask(SIG_SETMASK, &before, NULL);
}

void status_line_end(void)
{
	if (!is_on())
		return;
	pthread_mutex_lock(&status.lock);
	bool had_thread = status.has_thread;
	status.shown = status.has_thread = false;
	pthread_cond_signal(&status.changed);
	pthread_mutex_unlock(&status.lock);
	if (had_thread)
		pthread_join(status.thread, NULL);
	sigaction(SIGINT, &status.earlier, NULL);
	status.owner = 0;
}

void status_line_show(const char *subject, const char *interrupted)
{
	if (!is_on())
		return;
	pthread_mutex_lock(&status.lock);
	snprintf(status.subject, sizeof status.subject, "%s", subject);
	snprintf(status.interrupted, sizeof status.interrupted, ERASE "%s\n", interrupted);
	status.activity[0] = '\0';
	status.since_ns = clock_ns();
	status.shown = true;
	pthread_mutex_unlock(&status.lock);
}

void status_line_hide(void)
{
	if (!is_on())
		return;
	pthread_mutex_lock(&status.lock);
	status.shown = false;
	pthread_mutex_unlock(&status.lock);
}

void status_line_activity(const char *fmt, ...)
{
	va_list ap;
	if (!is_on() || pthread_mutex_trylock(&status.lock) != 0) /* a stopped terminal must not hold up a timed run */
		return;
	va_start(ap, fmt);
	vsnprintf(status.activity, sizeof status.activity, fmt, ap);
	va_end(ap);
	pthread_cond_signal(&status.changed);
	pthread_mutex_unlock(&status.lock);
}
