/* bench_words.c - a job of the lab mapreduce on much text, by real processes. Prints what it took as one JSON object.
 *
 *	bench_words text PAGES SEED                                       the text, on stdout
 *	bench_words count PAGES SEED FABRIC WORKERS WEATHER OUT COMMAND... counts its words, and writes the answer to OUT:
 *	                                                                  a word a line, after its number, as `uniq -c` does
 *
 * The weather is that of a day (weather.h): "rate lin-kv > nodes 1MB/s" is a disk. */
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include "base/pages.h"
#include "judge/play/faults/weather.h"
#include "judge/play/play.h"
#include "process/guard.h"

enum { LIMIT_MS = 600000 };

struct bench {
	int64_t pages;
	const char *weather;
	FILE *out;
	double seconds;
	uint64_t read, shuffled; /* bytes */
};

static _Noreturn void die(const char *what)
{
	fprintf(stderr, "bench_words: %s\n", what);
	exit(3);
}

static void write_words(FILE *out, const json_t *words)
{
	void *at = json_object_iter((json_t *)(uintptr_t)words);
	for (; at; at = json_object_iter_next((json_t *)(uintptr_t)words, at))
		fprintf(out, "%lld %s\n", (long long)json_integer_value(json_object_iter_value(at)), json_object_iter_key(at));
}

static void play_count(struct play *p)
{
	struct bench *b = p->spec->watch_ctx;
	lane_set nodes = lanes_all_nodes(&p->lanes), store = lane_bit(lane_service(&p->lanes, SERVICE_LIN_KV));
	weather_begin(p, b->weather);
	const char *body = play_text(p, "{\"type\":\"count\",\"pages\":%lld}", (long long)b->pages);
	const struct op *op = play_send_body(p, 1, 0, slice_of(body), LIMIT_MS);
	play_wait(p, op);
	write_words(b->out, json_get(play_need_answer(p, op), "words"));
	b->seconds = (double)(op->return_ns - op->call_ns) / (double)NS_PER_S;
	b->read = measure_bytes(p, store, nodes);
	b->shuffled = measure_bytes(p, nodes, nodes);
}

static void watch_nothing(void *ctx, const struct trace *t, const struct event *e)
{
	(void)ctx, (void)t, (void)e;
}

static int count(char **argv)
{
	struct bench b = { .pages = atoll(argv[0]), .weather = argv[4], .out = fopen(argv[5], "w") };
	static const struct part part = { .id = "count" };
	const struct test test = { .id = "count", .nodes = atoi(argv[3]) + 1, .limit_ms = LIMIT_MS, .play = play_count,
		.part = &part };
	const struct lab lab = { .id = "words", .tests = &test, .pages = true };
	struct err e = { "" };
	char marker[64], cwd[4096];
	snprintf(marker, sizeof marker, "words-%ld", (long)getpid());
	struct guard *guard = guard_start(marker, &e);
	struct run_spec spec = { .lab = &lab, .test = &test, .fabric = fabric_find(argv[2]), .argv = argv + 6,
		.cwd = getcwd(cwd, sizeof cwd), .seed = strtoull(argv[1], NULL, 10), .first = 1, .core = -1, .marker = marker,
		.guard = guard, .real_limit_ns = LIMIT_MS * NS_PER_MS, .watch = watch_nothing, .watch_ctx = &b };
	if (!b.out || !guard || !spec.fabric || !spec.cwd)
		die("no such file or fabric");
	struct result r = { 0 };
	if (run_test(&spec, &r, &e) != 0 || r.verdict != VERDICT_PASS) {
		fprintf(stderr, "%s: expected %s, seen %s %s\n", r.rule, r.expected ? r.expected : "-", r.seen ? r.seen : "-",
			e.text);
		die("the job was not done");
	}
	printf("{\"seconds\":%.3f,\"read\":%llu,\"shuffled\":%llu}\n", b.seconds, (unsigned long long)b.read,
		(unsigned long long)b.shuffled);
	result_done(&r);
	guard_stop(guard);
	return fclose(b.out) == 0 ? 0 : 3;
}

static int print_text(char **argv)
{
	struct buf text = BUF_EMPTY;
	for (int64_t page = 0; page < atoll(argv[0]); page++) {
		page_print(&text, strtoull(argv[1], NULL, 10), page);
		buf_char(&text, '\n');
		fwrite(text.s, 1, text.n, stdout);
		text.n = 0;
	}
	buf_done(&text);
	return fflush(stdout) == 0 ? 0 : 3;
}

int main(int argc, char **argv)
{
	if (argc == 4 && strcmp(argv[1], "text") == 0)
		return print_text(argv + 2);
	if (argc >= 9 && strcmp(argv[1], "count") == 0)
		return count(argv + 2);
	die("text PAGES SEED | count PAGES SEED FABRIC WORKERS WEATHER OUT COMMAND...");
}
