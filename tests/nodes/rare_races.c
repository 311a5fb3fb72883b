/* rare_races.c - a node of the test lab "tally" with a mistake that real time hides. For each number a thread does
 * some work and keeps it, while the first one keeps a mark. That one is always done long before, or so it seems.
 *
 *	rare_races none|missing|crossed    no mistake; a lock is missing; two locks are taken in different orders */
#include <pthread.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/random.h>

enum { NODES = 3, NUMBERS_MAX = 1000, MARK = -1, WORK = 3000000 };

static pthread_mutex_t of_tags = PTHREAD_MUTEX_INITIALIZER, of_numbers = PTHREAD_MUTEX_INITIALIZER;
static long numbers[NUMBERS_MAX], tags[NUMBERS_MAX];
static int count;
static const char *mistake;

static void keep(long value, bool is_worker)
{
	bool locks = strcmp(mistake, "missing") != 0, crossed = is_worker && strcmp(mistake, "crossed") == 0;
	if (locks)
		pthread_mutex_lock(crossed ? &of_numbers : &of_tags);
	int at = count;
	if (at == NUMBERS_MAX || getrandom(&tags[at], sizeof tags[at], 0) < 0)
		abort();
	if (locks)
		pthread_mutex_lock(crossed ? &of_tags : &of_numbers);
	numbers[at] = value;
	count = at + 1;
	if (locks) {
		pthread_mutex_unlock(&of_numbers);
		pthread_mutex_unlock(&of_tags);
	}
}

static void *work(void *value)
{
	for (volatile int i = 0; i < WORK; i++)
		;
	keep(*(long *)value, true);
	return NULL;
}

static void take(long value)
{
	pthread_t worker;
	pthread_create(&worker, NULL, work, &value);
	keep(MARK, false);
	pthread_join(worker, NULL);
}

static long number_after(const char *line, const char *key)
{
	const char *at = strstr(line, key);
	return at ? atol(at + strlen(key)) : 0;
}

static void answer(const char *line, const char *type)
{
	printf("{\"dest\":\"c%ld\",\"body\":{\"type\":\"%s_ok\",\"in_reply_to\":%ld,\"values\":[",
		number_after(line, "\"src\":\"c"), type, number_after(line, "\"msg_id\":"));
	for (int i = 0, said = 0; strcmp(type, "read") == 0 && i < count; i++)
		if (numbers[i] != MARK)
			printf("%s%ld", said++ ? "," : "", numbers[i]);
	puts("]}}");
}

static void handle(const char *line)
{
	bool adds = strstr(line, "\"add\""), tells = strstr(line, "\"tell\"");
	long value = number_after(line, "\"value\":");
	if (adds || tells)
		take(value);

	for (int peer = 1; adds && peer <= NODES; peer++)
		if (peer != number_after(line, "\"dest\":\"n"))
			printf("{\"dest\":\"n%d\",\"body\":{\"type\":\"tell\",\"value\":%ld}}\n", peer, value);
	if (!tells)
		answer(line, adds ? "add" : strstr(line, "\"init\"") ? "init" : "read");
	fflush(stdout);
}

int main(int argc, char **argv)
{
	char line[4096];
	mistake = argv[argc - 1];
	while (fgets(line, sizeof line, stdin))
		handle(line);
	return 0;
}
