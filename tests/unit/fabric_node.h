/* The node of test_fabric_model.c, which starts its own program with the arguments "node" and a way to start.
 * It reports each input, and then acts at random, or misbehaves as a message's "fail" says. */
#ifndef DLAB_TEST_FABRIC_NODE_H
#define DLAB_TEST_FABRIC_NODE_H

#include <signal.h>

#include "model.h"

#include "trace/canon.h"
#include "trace/proto.h"

#define DONE "{\"dest\":\"dlab\",\"body\":{\"type\":\"done\"}}\n"
#define INIT_OK "{\"type\":\"init_ok\",\"in_reply_to\":1}"

static inline int64_t number_in(struct slice body, const char *key)
{
	int64_t n;
	return slice_int(json_member(body, key), &n) ? n : -1;
}

static void node_send(const char *dest, const char *body)
{
	printf("{\"src\":\"%s\",\"dest\":\"%s\",\"body\":%s}\n", getenv("DLAB_NODE"), dest, body);
}

static void node_set_timer(const char *name, const char *after_ms)
{
	node_send("dlab", FORMAT("{\"type\":\"timer\",\"name\":\"%s\",\"after_ms\":%s}", name, after_ms));
}

/* `hops` bounds the messages that follow from an input. A timer has none. */
static void node_act(int64_t hops)
{
	static const char *const dests[] = { "n1", "n2", "n3", "n1", "n2", "n3", "lin-kv", "c1" };
	static const char *const names[] = { "a", "b", "c" }, *const delays[] = { "0", "2", "7", "20", "null" };
	static const char *const malformed[] = { "text", "{\"dest\":\"n0\",\"body\":{}}", "{\"dest\":\"n9\",\"body\":{}}",
		"{\"src\":\"c1\",\"dest\":\"n1\",\"body\":{}}", "{\"dest\":\"c1\",\"body\":{}}",
		"{\"dest\":\"dlab\",\"body\":{\"type\":\"stack\"}}", "{\"dest\":\"dlab\",\"body\":{\"type\":\"timer\"}}",
		"{\"dest\":\"dlab\",\"body\":{\"type\":\"timer\",\"name\":\"a\"}}",
		"{\"dest\":\"dlab\",\"body\":{\"type\":\"timer\",\"name\":\"a\",\"after_ms\":86400001}}",
		"{\"dest\":\"dlab\",\"body\":{\"type\":\"show\",\"table\":1}}",
		"{\"dest\":\"c0\",\"body\":{\"type\":\"init_ok\",\"in_reply_to\":2}}" };
	for (int n = hops > 0 ? 1 + pick(2) : 0; n > 0; n--) {
		int id = pick(1000000);
		node_send(PICK(dests), FORMAT("{\"type\":\"%s\",\"id\":%d,\"hops\":%d,\"text\":\"\\u00e4 \\\" %*s\"}",
			id % 2 ? "x" : "y", id, (int)hops - 1, id % 59, ""));
	}
	if (hops >= 0 && one_in(2)) {
		const char *name = PICK(names);
		node_set_timer(name, PICK(delays));
	}
	if (one_in(6))
		node_send("dlab", "{\"type\":\"state\"}");
	if (one_in(6))
		fputs(one_in(2) ? "a log line\n" : "\033[31mred\033[0m\n", stderr);
	if (one_in(12))
		puts(PICK(malformed));
	if (one_in(5))
		close(open(FORMAT("%s/file%d", getenv("DLAB_DATA_DIR"), pick(1000000)), O_CREAT | O_WRONLY, 0600));
}

static void repeat(FILE *to, const char *text, int times)
{
	while (times-- > 0)
		fputs(text, to);
	fflush(to);
}

static void node_fail(struct slice how)
{
	if (slice_is(how, "\"long line\"") || slice_is(how, "\"no newline\""))
		repeat(stdout, "x", slice_is(how, "\"long line\"") ? 70000 : 3);
	if (slice_is(how, "\"long line\""))
		puts("");
	if (slice_is(how, "\"garbage\""))
		repeat(stdout, "x\n", BAD_LINES_MAX + 1);
	if (slice_is(how, "\"flood\""))
		repeat(stdout, "{\"dest\":\"dlab\",\"body\":{\"type\":\"state\"}}\n", LINES_PER_STEP + 1);
	if (slice_is(how, "\"endless line\""))
		repeat(stdout, FORMAT("%*s", 1 << 16, "x"), 2 + (BYTES_PER_STEP >> 16));
	if (slice_is(how, "\"after done\""))
		repeat(stdout, DONE "more\n", 1);
	for (int i = 0; slice_is(how, "\"timers\"") && i <= TIMERS_MAX; i++)
		node_set_timer(FORMAT("t%d", i), "1000000");
	if (slice_is(how, "\"log\""))
		repeat(stderr, FORMAT("%*s", 1 << 12, "\n"), 8 + (LOG_BYTES_MAX >> 12));
	if (slice_is(how, "\"orphan\"") && fork() == 0)
		sleep(60);
	for (int i = 0; slice_is(how, "\"two files\"") && i < 2; i++)
		close(open(FORMAT("%s/%d", getenv("DLAB_DATA_DIR"), i), O_CREAT | O_WRONLY, 0600));
	fputs("last words", stderr);
	if (slice_is(how, "\"no newline\"") || slice_is(how, "\"orphan\"") || slice_is(how, "\"log\""))
		_exit(3);
	if (slice_is(how, "\"signal\"") || slice_is(how, "\"stop\""))
		raise(slice_is(how, "\"stop\"") ? SIGSTOP : SIGUSR1);
	if (slice_is(how, "\"close stdout\"") || slice_is(how, "\"close stdin\""))
		close(slice_is(how, "\"close stdin\"") ? STDIN_FILENO : STDOUT_FILENO);
	if (slice_is(how, "\"close stdout\"") || slice_is(how, "\"close stdin\"") || slice_is(how, "\"hang\""))
		for (;;)
			pause();
}

static void node_start_up(const char *way, const char *line)
{
	static const char *const names[] = { "DLAB_SEED", "DLAB_CONFIG", "DLAB_NOW_MS", "DLAB_LOCKSTEP", "DLAB_LISTEN",
		"PYTHONHASHSEED", "INHERITED" };
	for (size_t i = 0; i < ARRAY_LEN(names); i++)
		if (getenv(names[i]))
			fprintf(stderr, "%s=%s\n", names[i], getenv(names[i]));
	if (strcmp(way, "echo") == 0)
		fputs(line, stdout);
	else if (strcmp(way, "ask") == 0)
		node_send("lin-kv", "{\"type\":\"boot\"}");
	else if (strcmp(way, "mute") != 0)
		node_send("c0", INIT_OK);
	if (strcmp(way, "ask") == 0)
		node_set_timer("a", "0");
}

/* The way "own" never says done, so sim runs it in virtual time. With "ask", init waits for a service. */
[[noreturn]] static void node_main(const char *way)
{
	bool is_starting = strcmp(way, "ask") == 0;
	char line[4096];
	arena_init(&model_arena);
	setvbuf(stdout, NULL, _IOFBF, 1 << 16);
	while (fgets(line, sizeof line, stdin)) {
		struct slice body = json_member(slice_of(line), "body"), type = json_member(body, "type");
		begin_case(hash_bytes(0, line, strlen(line)));
		if (slice_is(type, "\"init\"")) {
			node_start_up(way, line);
		} else {
			node_send("dlab", FORMAT("{\"type\":\"apply\",\"input\":%.*s}", (int)strlen(line) - 1, line));
			if (json_member(body, "fail").s)
				node_fail(json_member(body, "fail"));
			else
				node_act(is_starting ? 0 : number_in(body, "hops"));
			if (is_starting)
				node_send("c0", INIT_OK);
			is_starting = false;
		}
		if (getenv("DLAB_LOCKSTEP") && strcmp(way, "own") != 0)
			fputs(DONE, stdout);
		fflush(stdout);
	}
	_exit(0);
}

#endif
