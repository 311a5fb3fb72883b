/* An echo node that writes its log a character at a time (cli/test_unbuffered_log.py). Before each reply it logs 100
 * numbered lines, and then how many microseconds the last one took. The argument is any of these words, joined:
 *   thread    it has a second thread
 *   poll      it calls poll before each write, as Haskell's runtime does
 *   lockstep  it sends "done" */
#include <poll.h>
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

enum { LINES = 100, FIELD_BYTES = 200 };

static void *idle(void *unused)
{
	pause();
	return unused;
}

static long now_us(void)
{
	struct timespec now;
	clock_gettime(CLOCK_MONOTONIC, &now);
	return now.tv_sec * 1000000 + now.tv_nsec / 1000;
}

static void log_lines(const char *mode)
{
	long began = 0;
	for (int i = 0; i < LINES; i++) {
		char line[100];
		snprintf(line, sizeof line, "line %075d\n", i);
		began = now_us();
		for (const char *at = line; *at; at++) {
			if (strstr(mode, "poll"))
				poll(&(struct pollfd){ .fd = STDERR_FILENO, .events = POLLOUT }, 1, 0);
			if (write(STDERR_FILENO, at, 1) != 1)
				abort();
		}
	}
	fprintf(stderr, "took %ld\n", strstr(mode, "lockstep") ? 0 : now_us() - began);
}

static const char *field(const char *line, const char *key, char value[FIELD_BYTES])
{
	const char *at = strstr(line, key);
	return at && sscanf(at + strlen(key), "%199[^,}]", value) == 1 ? value : "null";
}

int main(int argc, char **argv)
{
	char line[4096], src[FIELD_BYTES], id[FIELD_BYTES], echo[FIELD_BYTES];
	const char *mode = argc > 1 ? argv[1] : "";
	pthread_t thread;
	if (strstr(mode, "thread") && pthread_create(&thread, NULL, idle, NULL) != 0)
		return 1;
	while (fgets(line, sizeof line, stdin)) {
		const char *type = strstr(line, "\"init\"") ? "init" : "echo";
		if (*type == 'e')
			log_lines(mode);
		printf("{\"src\":\"n1\",\"dest\":%s,\"body\":{\"type\":\"%s_ok\",\"in_reply_to\":%s,\"echo\":%s}}\n",
			field(line, "\"src\":", src), type, field(line, "\"msg_id\":", id), field(line, "\"echo\":", echo));
		if (strstr(mode, "lockstep"))
			puts("{\"dest\":\"dlab\",\"body\":{\"type\":\"done\"}}");
		fflush(stdout);
	}
	return 0;
}
