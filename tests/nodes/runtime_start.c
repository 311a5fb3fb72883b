/* What language runtimes do at startup. The first argument selects it, and further ones are a program to run next. */
#include <fcntl.h>
#include <pthread.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

static long long now_ns(void)
{
	struct timespec t;
	clock_gettime(CLOCK_MONOTONIC, &t);
	return t.tv_sec * 1000000000LL + t.tv_nsec;
}

static void calibrate(long long least_ns)
{
	for (long long batch = 1, took = 0; took <= least_ns; batch *= 2) {
		long long began = now_ns();
		for (volatile long long i = 0; i < batch; i++)
			continue;
		took = now_ns() - began;
	}
}

static void *await_debugger(void *fifo)
{
	int fd = open(fifo, O_RDONLY);
	for (volatile int i = 0; i < 20000000; i++) /* delays the next system call, as a busy machine would */
		continue;
	close(fd);
	usleep(1);
	return NULL;
}

static void offer_debugging(char *fifo)
{
	pthread_t thread;
	mkfifo(fifo, 0600);
	pthread_create(&thread, NULL, await_debugger, fifo);
	sleep(1);
	if (strcmp(fifo, "used-fifo") == 0 && open(fifo, O_WRONLY) >= 0)
		pthread_join(thread, NULL);
}

int main(int argc, char **argv)
{
	if (strstr(argv[1], "fifo"))
		offer_debugging(argv[1]);
	for (int round = 0; round < (strcmp(argv[1], "often") == 0 ? 2000 : 1); round++)
		calibrate(strcmp(argv[1], "often") == 0 ? 50000 : strtoll(argv[1], NULL, 10));
	return argc > 2 ? execv(argv[2], argv + 2) : 0;
}
