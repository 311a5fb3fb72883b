#include "suspension.h"

#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <time.h>
#include <unistd.h>

enum { SLEEP_MIN_MS = 1000, ANCESTORS_MAX = 300, PID_DIGITS = 10 };

static volatile sig_atomic_t resumptions;

/* 0 if unknown. Async-signal-safe, so it uses no stdio. */
static pid_t parent_of(pid_t pid)
{
	char path[32] = "/proc/", text[256], digits[PID_DIGITS];
	size_t at = strlen(path), n = 0;
	for (; pid > 0; pid /= 10)
		digits[n++] = (char)('0' + pid % 10);
	while (n > 0)
		path[at++] = digits[--n];
	memcpy(path + at, "/stat", sizeof "/stat");
	int fd = open(path, O_RDONLY | O_CLOEXEC);
	if (fd < 0)
		return 0;
	ssize_t length = read(fd, text, sizeof text - 1);
	close(fd);
	text[length > 0 ? length : 0] = '\0';
	const char *name_end = strrchr(text, ')'); /* "PID (NAME) STATE PARENT ..." */
	pid_t parent = 0;
	if (name_end && strlen(name_end) > strlen(") S "))
		for (const char *c = name_end + strlen(") S "); *c >= '0' && *c <= '9'; c++)
			parent = parent * 10 + (*c - '0');
	return parent;
}

static bool is_descendant(pid_t pid)
{
	pid_t self = getpid();
	for (int i = 0; i < ANCESTORS_MAX && pid > 0; i++)
		if ((pid = parent_of(pid)) == self)
			return true;
	return false;
}

static void on_resume(int, siginfo_t *info, void *)
{
	int saved = errno;
	if (!is_descendant(info->si_pid))
		resumptions = (sig_atomic_t)((unsigned)resumptions + 1);
	errno = saved;
}

static int64_t wall_offset_ns(void)
{
	struct timespec wall;
	clock_gettime(CLOCK_REALTIME, &wall);
	return (int64_t)wall.tv_sec * NS_PER_S + wall.tv_nsec - clock_ns();
}

struct suspension_mark suspension_mark(void)
{
	sigaction(SIGCONT, &(struct sigaction){ .sa_sigaction = on_resume, .sa_flags = SA_SIGINFO | SA_RESTART }, NULL);
	return (struct suspension_mark){ resumptions, wall_offset_ns() };
}

bool suspended_since(struct suspension_mark mark)
{
	return resumptions != mark.resumptions || wall_offset_ns() - mark.wall_offset_ns > SLEEP_MIN_MS * NS_PER_MS;
}
