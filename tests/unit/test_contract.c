/* test_contract.c - the contract of fabric.h, the same cases on every fabric. */
#include <dirent.h>
#include <poll.h>
#include <setjmp.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include <cmocka.h>

#include "docker/docker_pods.h"
#include "fabric/fabric.h"
#include "process/guard.h"
#include "trace/canon.h"
#include "trace/trace.h"

#ifndef DLAB_TESTS
#error "DLAB_TESTS is the absolute path of tests/"
#endif

enum { SECOND = 1000, LONG = 30 * SECOND }; /* LONG: for what takes a moment, or many on a busy machine */

/* One cluster under test, and its trace. */
struct world {
	const struct fabric_ops *ops;
	struct fabric *f;
	struct lanes lanes;
	struct arena arena;
	struct trace *trace;
	struct cluster cluster;
	char root[32], marker[96];
	int64_t msg_id;
};

static uint16_t intern(void *t, struct slice type)
{
	return trace_type(t, type);
}

static struct world *open_world(const struct fabric_ops *ops, int nodes, const char *mode, const struct network *net)
{
	struct world *w = calloc(1, sizeof *w);
	struct err e = { "" };
	w->ops = ops;
	lanes_init(&w->lanes, nodes, 1);
	arena_init(&w->arena);
	w->trace = trace_new(&w->arena, &w->lanes);
	snprintf(w->root, sizeof w->root, "%s", "world-XXXXXX");
	assert_non_null(mkdtemp(w->root));
	char *found = realpath(w->root, NULL);
	const char *root = arena_copy(&w->arena, slice_of(found)).s;
	free(found);
	snprintf(w->marker, sizeof w->marker, "contract-%ld-%s", (long)getpid(), w->root);
	const char *const words[] = { "/usr/bin/env", "python3", DLAB_TESTS "/nodes/puppet.py", mode };
	char **argv = arena_zero(&w->arena, (ARRAY_LEN(words) + 1) * sizeof *argv);
	for (size_t i = 0; i < ARRAY_LEN(words) && words[i]; i++)
		argv[i] = arena_printf(&w->arena, "%s", words[i]);
	/* Python takes seconds to start in an emulated machine. Only the mute node is meant to miss the limit. */
	int64_t init_ns = (mode && strcmp(mode, "mute") == 0 ? 3 * SECOND : LONG) * NS_PER_MS;
	w->cluster = (struct cluster){ .lanes = &w->lanes, .arena = &w->arena, .argv = argv, .cwd = ".", .data_root = root,
		.seed = 7, .core = -1, .marker = w->marker, .init_limit_ns = init_ns, .step_limit_ns = 3 * NS_PER_S,
		.type_of = intern, .type_ctx = w->trace };
	if (net)
		w->cluster.network = *net;
	w->f = ops->open(&w->cluster, &e);
	if (!w->f)
		fail_msg("open: %s", e.text);
	return w;
}

static void close_world(struct world *w)
{
	w->ops->close(w->f);
	trace_free(w->trace);
	arena_done(&w->arena);
	char command[160];
	snprintf(command, sizeof command, "rm -rf '%s'", w->root);
	assert_int_equal(system(command), 0);
	free(w);
}

/* Takes the next event into the trace, or NULL when the time has come. Rules 1 and 2 are checked at every step. */
static const struct event *take(struct world *w, int64_t until_ns)
{
	struct event e;
	struct err err = { "" };
	int64_t before = w->ops->now(w->f);
	int got = w->ops->next(w->f, until_ns > before ? until_ns : before, &e, &err);
	if (got < 0)
		fail_msg("next: %s", err.text);
	assert_true(w->ops->now(w->f) >= before);
	if (got == 0)
		return NULL;
	uint64_t n = trace_count(w->trace);
	if (n)
		assert_true(e.t_ns >= trace_at(w->trace, n)->t_ns);
	return trace_at(w->trace, trace_append(w->trace, &e));
}

struct want {
	int kind;
	int src, dst; /* LANE_NONE: any */
	const char *text; /* a part of the text or of the type; NULL: any */
};

static bool matches(const struct world *w, const struct event *e, const struct want *want)
{
	if (e->kind != want->kind || (want->src >= 0 && e->src != want->src) || (want->dst >= 0 && e->dst != want->dst))
		return false;
	if (!want->text)
		return true;
	struct slice type = trace_type_name(w->trace, e->type), body = trace_body(w->trace, e);
	return slice_is(type, want->text) || (body.n && memmem(body.s, body.n, want->text, strlen(want->text)));
}

static const struct event *expect(struct world *w, struct want want, int64_t limit_ms)
{
	int64_t until = w->ops->now(w->f) + limit_ms * NS_PER_MS;
	const struct event *e;
	while ((e = take(w, until)))
		if (matches(w, e, &want))
			return e;
	struct buf b = BUF_EMPTY;
	for (uint64_t s = 1; s <= trace_count(w->trace); s++) {
		trace_print_event(&b, w->trace, trace_at(w->trace, s));
		buf_char(&b, '\n');
	}
	fputs(buf_cstr(&b), stderr); /* fail_msg would truncate it */
	fail_msg("%s: no %s (%s) within %lld ms in this trace", w->ops->name, event_kind_name(want.kind),
		want.text ? want.text : "any", (long long)limit_ms);
	return NULL;
}

/* Like expect, and content with one that has happened already. */
static const struct event *expect_ever(struct world *w, struct want want, int64_t limit_ms)
{
	for (uint64_t s = 1; s <= trace_count(w->trace); s++)
		if (matches(w, trace_at(w->trace, s), &want))
			return trace_at(w->trace, s);
	return expect(w, want, limit_ms);
}

static size_t count(const struct world *w, struct want want)
{
	size_t n = 0;
	for (uint64_t s = 1; s <= trace_count(w->trace); s++)
		n += matches(w, trace_at(w->trace, s), &want);
	return n;
}

static void go_on(struct world *w, int64_t ms)
{
	int64_t until = w->ops->now(w->f) + ms * NS_PER_MS;
	while (take(w, until))
		;
}

/* Waits for n such events, however long a busy machine takes, and then briefly for one too many. */
static void expect_exactly(struct world *w, struct want want, size_t n)
{
	while (count(w, want) < n)
		expect(w, want, LONG);
	go_on(w, 50);
	assert_int_equal(count(w, want), n);
}

static void start(struct world *w, int node)
{
	struct err e = { "" };
	if (w->ops->start(w->f, node, &e) != 0)
		fail_msg("start: %s", e.text);
}

static void start_all(struct world *w)
{
	for (int i = 0; i < w->lanes.nodes; i++)
		start(w, i);
	for (int i = 0; i < w->lanes.nodes; i++)
		if (count(w, (struct want){ EVENT_READY, i, i, NULL }) == 0)
			expect(w, (struct want){ EVENT_READY, i, i, NULL }, LONG);
}

static uint64_t PRINTF_LIKE(4, 5) post_from(struct world *w, int src, int node, const char *fmt, ...)
{
	va_list ap;
	va_start(ap, fmt);
	struct err e = { "" };
	struct parcel p = { .src = src, .node = node, .body = slice_of(arena_vprintf(&w->arena, fmt, ap)), .in_reply_to = -1 };
	va_end(ap);
	p.type = trace_type(w->trace, SLICE("do"));
	return w->ops->post(w->f, &p, &e);
}

static void post_do(struct world *w, int node, const char *steps)
{
	post_from(w, lane_client(&w->lanes, 1), node, "{\"type\":\"do\",\"msg_id\":%lld,\"steps\":[%s]}",
		(long long)++w->msg_id, steps);
}

static void tell(struct world *w, int node, const char *steps)
{
	post_do(w, node, steps);
	expect(w, (struct want){ EVENT_REPLY, node, lane_client(&w->lanes, 1), "do_ok" }, LONG);
}

static void fault(struct world *w, struct fault f)
{
	struct err e = { "" };
	if (w->ops->fault(w->f, &f, &e) != 0)
		fail_msg("fault: %s", e.text);
}

static const struct fabric_ops *fabric(void **state)
{
	return *state;
}

/* --- the cases --- */

static void test_init_comes_first(void **state)
{
	struct world *w = open_world(fabric(state), 2, NULL, NULL);
	start_all(w);
	const struct event *init = NULL;
	for (uint64_t s = 1; s <= trace_count(w->trace) && !init; s++)
		if (trace_at(w->trace, s)->kind == EVENT_CALL)
			init = trace_at(w->trace, s);
	assert_non_null(init);
	assert_true(slice_is(trace_type_name(w->trace, init->type), "init"));
	assert_int_equal(count(w, (struct want){ EVENT_START, -1, -1, NULL }), 2);
	assert_int_equal(count(w, (struct want){ EVENT_READY, -1, -1, NULL }), 2);
	close_world(w);
}

static void test_call_and_reply(void **state)
{
	struct world *w = open_world(fabric(state), 1, NULL, NULL);
	start_all(w);
	tell(w, 0, "");
	uint64_t call = 0, reply = 0;
	for (uint64_t at = 1; at <= trace_count(w->trace); at++) {
		const struct event *e = trace_at(w->trace, at);
		if (matches(w, e, &(struct want){ EVENT_CALL, lane_client(&w->lanes, 1), 0, "do" }))
			call = at;
		if (matches(w, e, &(struct want){ EVENT_REPLY, 0, lane_client(&w->lanes, 1), "do_ok" }))
			reply = at;
	}
	assert_true(call > 0);
	assert_true(reply > call);
	assert_int_equal(trace_at(w->trace, reply)->arg, w->msg_id); /* in_reply_to */
	assert_int_equal(trace_at(w->trace, reply)->cause, call);
	assert_true(trace_before(w->trace, trace_at(w->trace, call), trace_at(w->trace, reply)));
	close_world(w);
}

static void test_messages_between_nodes(void **state)
{
	struct world *w = open_world(fabric(state), 3, NULL, NULL);
	start_all(w);
	tell(w, 0, "[\"send\",\"n2\",{\"type\":\"hi\"}],[\"send\",\"n1\",{\"type\":\"self\"}]");
	const struct event *got = expect_ever(w, (struct want){ EVENT_RECV, 0, 1, "hi" }, LONG);
	const struct event *sent = trace_message(w->trace, got->msg);
	assert_non_null(sent);
	assert_int_equal(sent->kind, EVENT_SEND);
	assert_int_equal(got->cause, sent->seq);
	assert_true(trace_before(w->trace, sent, got));
	expect_exactly(w, (struct want){ EVENT_RECV, 0, 0, "self" }, 1);
	assert_int_equal(count(w, (struct want){ EVENT_RECV, -1, 2, NULL }), 0);
	close_world(w);
}

static void test_garbage_is_an_event(void **state)
{
	struct world *w = open_world(fabric(state), 1, NULL, NULL);
	start_all(w);
	tell(w, 0, "[\"raw\",\"hello\\n\"],[\"raw\",\"[1]\\n\"],[\"raw\",\"{}\\n\"],[\"raw\",\"\\n\"],"
		"[\"send\",\"n9\",{\"type\":\"x\"}],"
		"[\"raw\",\"{\\\"src\\\":\\\"n2\\\",\\\"dest\\\":\\\"c1\\\",\\\"body\\\":{}}\\n\"],"
		"[\"raw\",\"{\\\"dest\\\":\\\"dlab\\\",\\\"body\\\":{\\\"type\\\":\\\"timer\\\"}}\\n\"]");
	static const int reasons[] = { BAD_NOT_JSON, BAD_NOT_OBJECT, BAD_NO_DEST, BAD_NOT_JSON, BAD_UNKNOWN_DEST,
		BAD_WRONG_SRC, BAD_BAD_DLAB };
	size_t n = 0;
	for (uint64_t s = 1; s <= trace_count(w->trace); s++)
		if (trace_at(w->trace, s)->kind == EVENT_BAD)
			assert_int_equal(trace_at(w->trace, s)->why, reasons[n++]);
	assert_int_equal(n, ARRAY_LEN(reasons));
	tell(w, 0, "[\"log\",\"still here\"]");
	expect_exactly(w, (struct want){ EVENT_LOG, 0, 0, "still here" }, 1);
	close_world(w);
}

/* The answer that the last step before this event gave. */
static const struct event *answer_before(const struct world *w, uint64_t seq)
{
	while (seq > 0 && trace_at(w->trace, seq)->kind != EVENT_REPLY)
		seq--;
	return seq ? trace_at(w->trace, seq) : NULL;
}

/* Whoever logs rarely, in parts, or more than a pipe holds. Where a node runs alone, its log stands behind its step. */
static void test_the_log_stands_behind_its_step(void **state)
{
	static const struct {
		const char *steps, *text; /* text: of the log lines that follow; NULL: none */
		size_t lines;
	} rounds[] = {
		{ "[\"log\",\"one\"]", "one", 1 }, { "", NULL, 0 }, { "", NULL, 0 }, { "[\"log\",\"two\"]", "two", 1 },
		{ "[\"mutter\",\"half\",1]", NULL, 0 }, { "", NULL, 0 }, { "[\"mutter\",\" line\\n\",1]", "half line", 1 },
		{ "[\"mutter\",\"a good deal of text, and again and again\\n\",5000]", "again", 5000 }, { "", NULL, 0 },
		{ "[\"log\",\"three\"],[\"log\",\"four\"]", "three", 1 },
	};
	struct world *w = open_world(fabric(state), 2, NULL, NULL);
	start_all(w);
	for (size_t i = 0; i < ARRAY_LEN(rounds); i++)
		for (int node = 0; node < 2; node++) {
			tell(w, node, rounds[i].steps);
			int64_t asked = w->msg_id;
			const struct want line = { EVENT_LOG, node, node, rounds[i].text };
			for (size_t n = count(w, line); rounds[i].text && n < rounds[i].lines; n++) {
				const struct event *log = expect(w, line, LONG);
				if (w->ops->deterministic)
					assert_int_equal(answer_before(w, log->seq)->arg, asked);
			}
		}
	for (int node = 0; node < 2; node++)
		expect_exactly(w, (struct want){ EVENT_LOG, node, node, NULL }, 5005);
	close_world(w);
}

static void test_a_long_line_is_skipped(void **state)
{
	struct world *w = open_world(fabric(state), 1, NULL, NULL);
	start_all(w);
	tell(w, 0, "[\"long\",70000],[\"long\",2000000],[\"log\",\"after\"]");
	size_t n = 0;
	for (uint64_t at = 1; at <= trace_count(w->trace); at++) {
		const struct event *e = trace_at(w->trace, at);
		n += e->kind == EVENT_BAD && e->why == BAD_TOO_LONG && e->text.n < 1000;
	}
	assert_int_equal(n, 2);
	tell(w, 0, "");
	close_world(w);
}

static void test_cut_is_one_way(void **state)
{
	struct world *w = open_world(fabric(state), 2, NULL, NULL);
	start_all(w);
	fault(w, (struct fault){ .kind = FAULT_CUT, .from = 1, .to = 2 });
	tell(w, 0, "[\"send\",\"n2\",{\"type\":\"there\"}]");
	const struct event *drop = expect_ever(w, (struct want){ EVENT_DROP, 0, 1, NULL }, LONG);
	assert_int_equal(drop->why, DROP_CUT);
	tell(w, 1, "[\"send\",\"n1\",{\"type\":\"back\"}]");
	expect_exactly(w, (struct want){ EVENT_RECV, 1, 0, "back" }, 1);
	fault(w, (struct fault){ .kind = FAULT_HEAL, .from = 3, .to = 3 });
	tell(w, 0, "[\"send\",\"n2\",{\"type\":\"healed\"}]");
	expect_exactly(w, (struct want){ EVENT_RECV, 0, 1, "healed" }, 1);
	close_world(w);
}

static void test_loss_and_doubles(void **state)
{
	struct world *w = open_world(fabric(state), 2, NULL, NULL);
	start_all(w);
	fault(w, (struct fault){ .kind = FAULT_LOSS, .from = 1, .to = 2, .p_million = 1000000 });
	tell(w, 0, "[\"send\",\"n2\",{\"type\":\"lost\"}]");
	expect_ever(w, (struct want){ EVENT_DROP, 0, 1, "lost" }, LONG);
	expect_exactly(w, (struct want){ EVENT_DROP, 0, 1, "lost" }, 1);
	assert_int_equal(count(w, (struct want){ EVENT_RECV, 0, 1, "lost" }), 0);
	fault(w, (struct fault){ .kind = FAULT_HEAL, .from = 3, .to = 3 });
	fault(w, (struct fault){ .kind = FAULT_DUPLICATE, .from = 1, .to = 2, .p_million = 1000000 });
	tell(w, 0, "[\"send\",\"n2\",{\"type\":\"twice\"}]");
	expect_exactly(w, (struct want){ EVENT_RECV, 0, 1, "twice" }, 2);
	close_world(w);
}

static void test_latency(void **state)
{
	const struct network slow = { .mean_ns = 80 * NS_PER_MS, .dist = DIST_CONSTANT };
	struct world *w = open_world(fabric(state), 2, NULL, &slow);
	start_all(w);
	tell(w, 0, "[\"send\",\"n2\",{\"type\":\"slow\"}]");
	const struct event *got = expect_ever(w, (struct want){ EVENT_RECV, 0, 1, "slow" }, LONG);
	int64_t took = got->t_ns - trace_message(w->trace, got->msg)->t_ns;
	assert_true(took >= 80 * NS_PER_MS);
	assert_true(took < (w->ops->deterministic ? 81 : 400) * NS_PER_MS);
	close_world(w);
}

static void test_kill_and_start_again(void **state)
{
	struct world *w = open_world(fabric(state), 2, NULL, NULL);
	start_all(w);
	fault(w, (struct fault){ .kind = FAULT_KILL, .from = 2 });
	expect(w, (struct want){ EVENT_KILL, 1, 1, NULL }, LONG);
	const struct event *end = expect_ever(w, (struct want){ EVENT_EXIT, 1, 1, NULL }, LONG);
	assert_int_equal(end->arg, 1000 + SIGKILL);
	tell(w, 0, "[\"send\",\"n2\",{\"type\":\"dead\"}]");
	const struct event *drop = expect_ever(w, (struct want){ EVENT_DROP, 0, 1, "dead" }, LONG);
	assert_int_equal(drop->why, DROP_DEAD);
	post_do(w, 1, "");
	expect(w, (struct want){ EVENT_DROP, lane_client(&w->lanes, 1), 1, NULL }, LONG);
	fault(w, (struct fault){ .kind = FAULT_START, .from = 2 });
	expect(w, (struct want){ EVENT_READY, 1, 1, NULL }, LONG);
	tell(w, 1, "");
	close_world(w);
}

static void test_pause_and_resume(void **state)
{
	struct world *w = open_world(fabric(state), 1, NULL, NULL);
	start_all(w);
	fault(w, (struct fault){ .kind = FAULT_PAUSE, .from = 1 });
	post_do(w, 0, "");
	go_on(w, 200);
	assert_int_equal(count(w, (struct want){ EVENT_REPLY, 0, lane_client(&w->lanes, 1), NULL }), 0);
	fault(w, (struct fault){ .kind = FAULT_RESUME, .from = 1 });
	expect(w, (struct want){ EVENT_REPLY, 0, lane_client(&w->lanes, 1), "do_ok" }, LONG);
	assert_int_equal(count(w, (struct want){ EVENT_PAUSE, 0, 0, NULL }), 1);
	assert_int_equal(count(w, (struct want){ EVENT_RESUME, 0, 0, NULL }), 1);
	close_world(w);
}

#define TIMER(name, after) "[\"send\",\"dlab\",{\"type\":\"timer\",\"name\":\"" name "\",\"after_ms\":" after "}]"

/* All are set by one step, and far apart: on a busy machine a step may take longer than a timer. */
static void test_timers(void **state)
{
	struct world *w = open_world(fabric(state), 1, NULL, NULL);
	start_all(w);
	tell(w, 0, TIMER("second", "400") "," TIMER("first", "200") "," TIMER("never", "250") "," TIMER("never", "null") ","
		TIMER("moved", "150") "," TIMER("moved", "600"));
	static const char *const order[] = { "first", "second", "moved" };
	for (size_t i = 0; i < ARRAY_LEN(order); i++)
		assert_true(slice_is(expect(w, (struct want){ EVENT_TIMER, 0, 0, NULL }, LONG)->text, order[i]));
	go_on(w, 100);
	assert_int_equal(count(w, (struct want){ EVENT_TIMER, 0, 0, NULL }), 3);
	tell(w, 0, TIMER("forgotten", "2000"));
	fault(w, (struct fault){ .kind = FAULT_KILL, .from = 1 });
	fault(w, (struct fault){ .kind = FAULT_START, .from = 1 });
	expect(w, (struct want){ EVENT_READY, 0, 0, NULL }, LONG);
	go_on(w, 2100);
	assert_int_equal(count(w, (struct want){ EVENT_TIMER, 0, 0, NULL }), 3);
	close_world(w);
}

static void test_a_node_that_ends_is_an_event(void **state)
{
	struct world *w = open_world(fabric(state), 2, NULL, NULL);
	start_all(w);
	post_do(w, 0, "[\"log\",\"last words\"],[\"exit\",3]");
	const struct event *end = expect_ever(w, (struct want){ EVENT_EXIT, 0, 0, NULL }, LONG);
	assert_int_equal(end->arg, 3);
	assert_int_equal(count(w, (struct want){ EVENT_LOG, 0, 0, "last words" }), 1);
	post_do(w, 1, "[\"signal\",11]");
	end = expect_ever(w, (struct want){ EVENT_EXIT, 1, 1, NULL }, LONG);
	assert_int_equal(end->arg, 1000 + SIGSEGV);
	close_world(w);
}

static void test_nothing_before_init_ok(void **state)
{
	struct world *w = open_world(fabric(state), 2, "slow", NULL);
	start_all(w);
	expect_ever(w, (struct want){ EVENT_RECV, 0, 1, "early" }, LONG);
	uint64_t ready = 0, early = 0;
	for (uint64_t s = 1; s <= trace_count(w->trace); s++) {
		const struct event *e = trace_at(w->trace, s);
		if (e->kind == EVENT_READY && e->src == 1)
			ready = s;
		if (matches(w, e, &(struct want){ EVENT_RECV, 0, 1, "early" }))
			early = s;
	}
	assert_true(ready > 0);
	assert_true(early > ready);
	close_world(w);
}

static void test_services_are_lanes(void **state)
{
	struct world *w = open_world(fabric(state), 1, NULL, NULL);
	start_all(w);
	int kv = lane_service(&w->lanes, SERVICE_LIN_KV);
	tell(w, 0, "[\"send\",\"lin-kv\",{\"type\":\"read\",\"key\":1,\"msg_id\":1}]");
	expect_ever(w, (struct want){ EVENT_RECV, 0, kv, "read" }, LONG);
	post_from(w, kv, 0, "{\"type\":\"read_ok\",\"in_reply_to\":1,\"value\":5}");
	expect(w, (struct want){ EVENT_SEND, kv, 0, NULL }, LONG);
	expect(w, (struct want){ EVENT_RECV, kv, 0, NULL }, LONG);
	close_world(w);
}

static void test_a_mute_node_is_never_ready(void **state)
{
	struct world *w = open_world(fabric(state), 1, "mute", NULL);
	start(w, 0);
	go_on(w, 500);
	assert_int_equal(count(w, (struct want){ EVENT_READY, 0, 0, NULL }), 0);
	close_world(w);
}

static void test_time_stops_where_it_is_told(void **state)
{
	struct world *w = open_world(fabric(state), 1, NULL, NULL);
	start_all(w);
	int64_t until = w->ops->now(w->f) + 30 * NS_PER_MS;
	while (take(w, until))
		;
	assert_true(w->ops->now(w->f) >= until);
	if (w->ops->deterministic)
		assert_int_equal(w->ops->now(w->f), until);
	close_world(w);
}

static size_t living(const char *marker)
{
	char needle[128];
	snprintf(needle, sizeof needle, "DLAB_SESSION=%s", marker);
	size_t n = 0;
	DIR *d = opendir("/proc");
	for (const struct dirent *e; (e = readdir(d));) {
		char path[300], env[65536];
		snprintf(path, sizeof path, "/proc/%.200s/environ", e->d_name);
		FILE *f = e->d_name[0] >= '1' && e->d_name[0] <= '9' ? fopen(path, "r") : NULL;
		size_t got = f ? fread(env, 1, sizeof env, f) : 0;
		if (f)
			fclose(f);
		n += got && memmem(env, got, needle, strlen(needle)) != NULL;
	}
	closedir(d);
	return n;
}

static void test_close_leaves_nobody(void **state)
{
	struct world *w = open_world(fabric(state), 3, NULL, NULL);
	struct err e;
	struct guard *guard = guard_start(w->marker, &e);
	assert_non_null(guard);
	w->cluster.guard = guard;
	char marker[96];
	memcpy(marker, w->marker, sizeof marker);
	start_all(w);
	tell(w, 0, "[\"fork\"],[\"fork\"]");
	assert_true(living(marker) >= 5);
	close_world(w);
	guard_stop(guard);
	assert_int_equal(living(marker), 0);
}

/* A thread that writes on its own cannot be repeated: sim names it. Elsewhere it is a message as any other. */
static void test_speech_after_done(void **state)
{
	struct world *w = open_world(fabric(state), 1, NULL, NULL);
	start_all(w);
	tell(w, 0, "[\"raw_later\","
		"\"{\\\"src\\\":\\\"n1\\\",\\\"dest\\\":\\\"c1\\\",\\\"body\\\":{\\\"type\\\":\\\"x\\\"}}\\n\"]");
	char path[160];
	snprintf(path, sizeof path, "%s/n1/spoke", w->root);
	for (int i = 0; w->ops->deterministic && access(path, F_OK) != 0; i++) {
		assert_true(i < 5000);
		poll(NULL, 0, 1);
	}
	post_do(w, 0, "");
	if (w->ops->deterministic) {
		assert_int_equal(expect(w, (struct want){ EVENT_BAD, 0, 0, NULL }, LONG)->why, BAD_AFTER_DONE);
		expect(w, (struct want){ EVENT_EXIT, 0, 0, "thread" }, LONG);
	} else {
		expect_ever(w, (struct want){ EVENT_REPLY, 0, lane_client(&w->lanes, 1), "x" }, LONG);
	}
	close_world(w);
}

static void test_reports(void **state)
{
	struct world *w = open_world(fabric(state), 1, NULL, NULL);
	start_all(w);
	post_do(w, 0, "[\"send\",\"dlab\",{\"type\":\"state\",\"term\":3}],"
		"[\"send\",\"dlab\",{\"type\":\"apply\",\"index\":7}],"
		"[\"send\",\"dlab\",{\"type\":\"show\",\"what\":\"log\",\"at\":3,\"text\":\"apple\",\"tone\":1,\"settled\":true}],"
		"[\"send\",\"dlab\",{\"type\":\"show\",\"what\":\"log\",\"text\":\"nowhere\"}],"
		"[\"send\",\"dlab\",{\"type\":\"gossip\"}]");
	expect(w, (struct want){ EVENT_STATE, 0, 0, "\"term\"" }, LONG);
	expect(w, (struct want){ EVENT_APPLY, 0, 0, "\"index\"" }, LONG);
	expect(w, (struct want){ EVENT_SHOW, 0, 0, "\"apple\"" }, LONG);
	const struct event *bad = expect(w, (struct want){ EVENT_BAD, 0, 0, "nowhere" }, LONG);
	assert_int_equal(bad->why, BAD_BAD_DLAB);
	assert_memory_equal(bad->text.s, "\"at\" must be", 12);
	assert_int_equal(expect(w, (struct want){ EVENT_BAD, 0, 0, "gossip" }, LONG)->why, BAD_BAD_DLAB);
	close_world(w);
}

static void expect_refusal(struct world *w, const char *steps, const char *reason)
{
	post_do(w, 0, steps);
	const struct event *bad = expect(w, (struct want){ EVENT_BAD, 0, 0, NULL }, LONG);
	assert_int_equal(bad->why, BAD_BAD_DLAB);
	assert_true(bad->text.n > strlen(reason));
	assert_memory_equal(bad->text.s, reason, strlen(reason));
}

static void test_a_refused_timer_names_the_limit(void **state)
{
	enum { BATCH = 256 };
	struct world *w = open_world(fabric(state), 1, NULL, NULL);
	start_all(w);
	for (int i = 0; i < TIMERS_MAX; i += BATCH) {
		struct buf steps = BUF_EMPTY;
		for (int k = 0; k < BATCH; k++)
			buf_printf(&steps, "%s" TIMER("t%d", "3600000"), k ? "," : "", i + k);
		tell(w, 0, buf_cstr(&steps));
		buf_done(&steps);
	}
	assert_int_equal(count(w, (struct want){ EVENT_BAD, 0, 0, NULL }), 0);
	expect_refusal(w, TIMER("one more", "1"), "the limit is 1024 pending timers");
	expect_refusal(w, TIMER("t0", "86400001"), "\"after_ms\" exceeds the limit of 86400000");
	expect_refusal(w, TIMER("t0", "-1"), "\"after_ms\" must be a number");
	expect_refusal(w, "[\"send\",\"dlab\",{\"type\":\"timer\",\"name\":7,\"after_ms\":1}]",
		"a timer's \"name\" must be");
	expect_refusal(w, "[\"send\",\"dlab\",{\"type\":\"alarm\"}]", "\"type\" must be");
	post_do(w, 0, TIMER("t0", "null") ","
		TIMER("a name of more than sixty-four bytes, which is the limit for timer names", "1"));
	expect(w, (struct want){ EVENT_LINT, 0, 0, "limit of 64 bytes" }, LONG);
	expect(w, (struct want){ EVENT_TIMER, 0, 0, "a name of more" }, LONG);
	close_world(w);
}

/* --- what links do, measured --- */

/* How long each message of a kind took, ns; -1 for one that did not arrive. Returns how many were sent. */
static size_t flights(const struct world *w, int src, int dst, const char *type, int64_t *out, size_t max)
{
	size_t n = 0;
	for (uint64_t s = 1; s <= trace_count(w->trace) && n < max; s++) {
		const struct event *sent = trace_at(w->trace, s);
		if (!matches(w, sent, &(struct want){ EVENT_SEND, src, dst, type }))
			continue;
		out[n] = -1;
		for (uint64_t r = s + 1; r <= trace_count(w->trace) && out[n] < 0; r++)
			if (trace_at(w->trace, r)->kind == EVENT_RECV && trace_at(w->trace, r)->msg == sent->msg)
				out[n] = trace_at(w->trace, r)->t_ns - sent->t_ns;
		n++;
	}
	return n;
}

/* Until n messages have arrived or were lost, which takes a busy machine longer,
 * and then a little for what may still come. */
static void settle(struct world *w, int src, int dst, const char *type, size_t n)
{
	for (int i = 0;; i++) {
		size_t over = count(w, (struct want){ EVENT_DROP, src, dst, type });
		for (uint64_t s = 1; s <= trace_count(w->trace); s++) {
			const struct event *e = trace_at(w->trace, s);
			over += e->why == 0 && matches(w, e, &(struct want){ EVENT_RECV, src, dst, type });
		}
		if (over >= n)
			break;
		assert_true(i < 200);
		go_on(w, 100);
	}
	go_on(w, 200);
}

static int ascending(const void *a, const void *b)
{
	int64_t x = *(const int64_t *)a, y = *(const int64_t *)b;
	return (x > y) - (x < y);
}

enum { FEW = 11, MANY = 400, SLOW_MS = 200, BUSY_MS = 150 };

static void test_latency_is_one_way(void **state)
{
	struct world *w = open_world(fabric(state), 2, NULL, NULL);
	int64_t there[FEW], back[FEW];
	start_all(w);
	fault(w, (struct fault){ .kind = FAULT_LATENCY, .from = 1, .to = 2, .mean_ns = SLOW_MS * NS_PER_MS });
	tell(w, 0, "[\"burst\",\"n2\",11,0]");
	tell(w, 1, "[\"burst\",\"n1\",11,0]");
	settle(w, 0, 1, "burst", FEW);
	settle(w, 1, 0, "burst", FEW);
	assert_int_equal(flights(w, 0, 1, "burst", there, FEW), FEW);
	assert_int_equal(flights(w, 1, 0, "burst", back, FEW), FEW);
	qsort(there, FEW, sizeof there[0], ascending);
	qsort(back, FEW, sizeof back[0], ascending);
	/* On docker a word of a sending that comes late, on a busy machine, counts from when it was heard. */
	int64_t late_ms = w->ops == &fabric_docker ? BUSY_MS : 0;
	if (there[0] < (SLOW_MS - late_ms) * NS_PER_MS)
		fail_msg("the quickest took %.3f ms, where %d were asked for (-1: it did not arrive)",
			(double)there[0] / NS_PER_MS, SLOW_MS);
	assert_true(there[FEW / 2] < (SLOW_MS + BUSY_MS) * NS_PER_MS);
	assert_true(back[0] >= 0);
	assert_true(back[FEW / 2] < BUSY_MS * NS_PER_MS);
	close_world(w);
}

static void test_loss_is_as_asked(void **state)
{
	struct world *w = open_world(fabric(state), 2, NULL, NULL);
	int64_t took[MANY];
	int lost = 0;
	start_all(w);
	fault(w, (struct fault){ .kind = FAULT_LOSS, .from = 1, .to = 2, .p_million = 300000 });
	tell(w, 0, "[\"burst\",\"n2\",400,0.0005]");
	settle(w, 0, 1, "burst", MANY);
	assert_int_equal(flights(w, 0, 1, "burst", took, MANY), MANY);
	for (int i = 0; i < MANY; i++)
		lost += took[i] < 0;
	assert_in_range(lost, 120 - 46, 120 + 46); /* 5 deviations of sqrt(400 * 0.3 * 0.7): true in all runs but one in a
	                                            * million; with 3, one in 370 fails where no seed decides (docker) */
	assert_int_equal(count(w, (struct want){ EVENT_DROP, 0, 1, "burst" }), lost);
	close_world(w);
}

/* On docker, a drop is noticed only after the fault has ended. */
static void test_drops_before_a_heal_are_lost(void **state)
{
	enum { SENT = 20 };
	struct world *w = open_world(fabric(state), 2, NULL, NULL);
	start_all(w);
	fault(w, (struct fault){ .kind = FAULT_LOSS, .from = 1, .to = 2, .p_million = 1000000 });
	tell(w, 0, "[\"burst\",\"n2\",20,0.0005]");
	fault(w, (struct fault){ .kind = FAULT_HEAL });
	settle(w, 0, 1, "burst", SENT);
	assert_true(count(w, (struct want){ EVENT_DROP, 0, 1, "burst" }) > 0);
	for (uint64_t s = 1; s <= trace_count(w->trace); s++)
		if (trace_at(w->trace, s)->kind == EVENT_DROP)
			assert_int_equal(trace_at(w->trace, s)->why, DROP_LOSS);
	close_world(w);
}

static void test_some_are_doubled(void **state)
{
	struct world *w = open_world(fabric(state), 2, NULL, NULL);
	start_all(w);
	fault(w, (struct fault){ .kind = FAULT_DUPLICATE, .from = 1, .to = 2, .p_million = 500000 });
	tell(w, 0, "[\"burst\",\"n2\",400,0.0005]");
	settle(w, 0, 1, "burst", MANY);
	size_t arrivals = count(w, (struct want){ EVENT_RECV, 0, 1, "burst" });
	assert_in_range(arrivals, 600 - 50, 600 + 50); /* 5 deviations of sqrt(400 * 0.5 * 0.5) */
	close_world(w);
}

static void test_some_are_overtaken(void **state)
{
	struct world *w = open_world(fabric(state), 2, NULL, NULL);
	uint64_t last = 0;
	int overtaken = 0;
	start_all(w);
	fault(w, (struct fault){ .kind = FAULT_LATENCY, .from = 1, .to = 2, .mean_ns = 60 * NS_PER_MS });
	fault(w, (struct fault){ .kind = FAULT_REORDER, .from = 1, .to = 2, .p_million = 300000 });
	tell(w, 0, "[\"burst\",\"n2\",100,0.001]");
	settle(w, 0, 1, "burst", 100);
	for (uint64_t s = 1; s <= trace_count(w->trace); s++) {
		const struct event *e = trace_at(w->trace, s);
		if (!matches(w, e, &(struct want){ EVENT_RECV, 0, 1, "burst" }))
			continue;
		overtaken += e->msg < last;
		last = e->msg > last ? e->msg : last;
	}
	assert_int_equal(count(w, (struct want){ EVENT_RECV, 0, 1, "burst" }), 100);
	assert_true(overtaken >= 5);
	close_world(w);
}

/* 20 messages of 1,000 bytes at 20,000 bytes a second take a second. */
static void test_a_rate_makes_a_queue(void **state)
{
	struct world *w = open_world(fabric(state), 2, NULL, NULL);
	char step[1200], all[24000] = "";
	int64_t took[20];
	start_all(w);
	snprintf(step, sizeof step, "[\"send\",\"n2\",{\"type\":\"heavy\",\"pad\":\"%0970d\"}]", 0);
	for (size_t i = 0, n = 0; i < 20; i++)
		n += (size_t)snprintf(all + n, sizeof all - n, "%s%s", i ? "," : "", step);
	fault(w, (struct fault){ .kind = FAULT_RATE, .from = 1, .to = 2, .rate_bps = 20000 });
	tell(w, 0, all);
	settle(w, 0, 1, "heavy", 20);
	assert_int_equal(flights(w, 0, 1, "heavy", took, 20), 20);
	qsort(took, 20, sizeof took[0], ascending);
	assert_true(took[0] >= 0);
	assert_in_range(took[19] / NS_PER_MS, 850, 1700);
	close_world(w);
}

/* Who sends into a cut is told nothing, and after the heal the very next message arrives. */
static void test_heal_takes_effect_at_once(void **state)
{
	struct world *w = open_world(fabric(state), 3, NULL, NULL);
	start_all(w);
	fault(w, (struct fault){ .kind = FAULT_CUT, .from = 1, .to = 2 });
	fault(w, (struct fault){ .kind = FAULT_LOSS, .from = 1, .to = 4, .p_million = 1000000 });
	tell(w, 0, "[\"burst\",\"n2\",50,0],[\"burst\",\"n3\",50,0]");
	settle(w, 0, 1, "burst", 50);
	settle(w, 0, 2, "burst", 50);
	assert_int_equal(count(w, (struct want){ EVENT_RECV, 0, -1, "burst" }), 0);
	assert_int_equal(count(w, (struct want){ EVENT_EXIT, -1, -1, NULL }), 0);
	assert_int_equal(count(w, (struct want){ EVENT_LOG, -1, -1, NULL }), 0);
	assert_int_equal(count(w, (struct want){ EVENT_DROP, 0, 1, "burst" }), 50);
	fault(w, (struct fault){ .kind = FAULT_HEAL, .from = 7, .to = 7 });
	tell(w, 0, "[\"send\",\"n2\",{\"type\":\"again\"}],[\"send\",\"n3\",{\"type\":\"again\"}]");
	expect_ever(w, (struct want){ EVENT_RECV, 0, 1, "again" }, LONG);
	expect_ever(w, (struct want){ EVENT_RECV, 0, 2, "again" }, LONG);
	close_world(w);
}

/* One message has arrived, one has not. */
static void test_late_comes_at_once(void **state)
{
	static const char report[] = "[\"send\",\"dlab\",{\"type\":\"state\"}]";
	const struct want arrival = { EVENT_RECV, 0, 1, "waits" };
	struct world *w = open_world(fabric(state), 2, NULL, NULL);
	start_all(w);
	fault(w, (struct fault){ .kind = FAULT_LATE, .from = 1, .to = 2, .mean_ns = 600 * NS_PER_S,
		.reports = 2, .reporter = 1, .type = "waits" });
	tell(w, 0, "[\"send\",\"n2\",{\"type\":\"waits\"}],[\"send\",\"n2\",{\"type\":\"goes\"}],"
		"[\"send\",\"n2\",{\"type\":\"waits\"}]");
	expect_ever(w, (struct want){ EVENT_RECV, 0, 1, "goes" }, LONG);
	tell(w, 1, report);
	go_on(w, 50);
	assert_int_equal(count(w, arrival), 0);
	tell(w, 1, report);
	settle(w, 0, 1, "waits", 2);
	assert_int_equal(count(w, arrival), 2);
	int64_t began = w->ops->now(w->f);
	fault(w, (struct fault){ .kind = FAULT_LATE, .from = 1, .to = 2, .mean_ns = 2 * NS_PER_S });
	tell(w, 0, "[\"send\",\"n2\",{\"type\":\"second\"}]");
	assert_true(expect_ever(w, (struct want){ EVENT_RECV, 0, 1, "second" }, LONG)->t_ns >= began + 2 * NS_PER_S);
	assert_int_equal(count(w, (struct want){ EVENT_DROP, 0, 1, NULL }), 0);
	close_world(w);
}

static void test_what_is_under_way_at_the_end_is_told(void **state)
{
	struct world *w = open_world(fabric(state), 2, NULL, NULL);
	struct event e;
	start_all(w);
	tell(w, 0, "[\"send\",\"n2\",{\"type\":\"early\"}]");
	expect_ever(w, (struct want){ EVENT_RECV, 0, 1, "early" }, LONG);
	fault(w, (struct fault){ .kind = FAULT_LATENCY, .from = 1, .to = 2, .mean_ns = 60 * SECOND * NS_PER_MS });
	tell(w, 0, "[\"send\",\"n2\",{\"type\":\"late\"}]");
	while (w->ops->under_way && w->ops->under_way(w->f, &e))
		trace_append(w->trace, &e);
	assert_int_equal(count(w, (struct want){ EVENT_SEND, 0, 1, "late" }), 1);
	assert_int_equal(count(w, (struct want){ EVENT_DROP, 0, 1, "early" }), 0);
	if (w->ops->under_way)
		assert_int_equal(expect_ever(w, (struct want){ EVENT_DROP, 0, 1, "late" }, 0)->why, DROP_END);
	close_world(w);
}

static int64_t member_int(const struct event *e, const char *key)
{
	int64_t value = 0;
	assert_true(slice_int(json_member(e->text, key), &value));
	return value;
}

static const struct event *read_clocks(struct world *w)
{
	tell(w, 0, "[\"send\",\"dlab\",{\"type\":\"timer\",\"name\":\"clock\",\"after_ms\":200}]");
	return expect(w, (struct want){ EVENT_STATE, 0, 0, "wall_ms" }, LONG);
}

/* At half speed, a timer of 200 ms takes 400 ms. A jump moves the wall clock only. */
static void test_clock_faults(void **state)
{
	struct world *w = open_world(fabric(state), 1, NULL, NULL);
	start_all(w);
	fault(w, (struct fault){ .kind = FAULT_DRIFT, .from = 1, .drift_ppm = -PPM / 2 });
	const struct event *first = read_clocks(w);
	fault(w, (struct fault){ .kind = FAULT_JUMP, .from = 1, .offset_ns = -3600 * NS_PER_S });
	const struct event *second = read_clocks(w);
	int64_t monotonic_ms = member_int(second, "at_ms") - member_int(first, "at_ms");
	int64_t wall_ms = member_int(second, "wall_ms") - member_int(first, "wall_ms");
	assert_true(monotonic_ms >= 200);
	assert_true(second->t_ns - first->t_ns >= 399 * NS_PER_MS);
	assert_in_range(monotonic_ms - wall_ms, 3600 * SECOND - SECOND, 3600 * SECOND + SECOND);
	close_world(w);
}

static void test_disk_faults_need_disks(void **state)
{
	struct world *w = open_world(fabric(state), 1, NULL, NULL);
	struct err e = { "" };
	start_all(w);
	assert_int_equal(w->ops->fault(w->f, &(struct fault){ .kind = FAULT_POWERLOSS, .from = 1 }, &e), -1);
	assert_non_null(strstr(e.text, "disk"));
	tell(w, 0, "");
	close_world(w);
}

static void test_one_message_is_held_and_redelivered(void **state)
{
	struct world *w = open_world(fabric(state), 2, NULL, NULL);
	struct fault f = { .kind = FAULT_HOLD, .from = 1, .to = 2, .type = "vote" };
	struct err e = { "" };
	start_all(w);
	if (w->ops->can & FAULT_BIT(FAULT_HOLD)) {
		fault(w, f);
		tell(w, 0, "[\"send\",\"n2\",{\"type\":\"vote\"}]");
		tell(w, 0, "[\"send\",\"n2\",{\"type\":\"ping\"}]");
		expect_ever(w, (struct want){ EVENT_RECV, 0, 1, "ping" }, LONG);
		assert_int_equal(count(w, (struct want){ EVENT_RECV, 0, 1, "vote" }), 0);
		f.kind = FAULT_RELEASE;
		fault(w, f);
	} else {
		assert_int_equal(w->ops->fault(w->f, &f, &e), -1);
		assert_non_null(strstr(e.text, "needs --fabric sim or proc"));
		post_do(w, 0, "[\"send\",\"n2\",{\"type\":\"vote\"}]"); /* tell could skip the receipt on its way to do_ok */
	}
	assert_int_equal(expect(w, (struct want){ EVENT_RECV, 0, 1, "vote" }, LONG)->why, 0);
	f.kind = FAULT_REDELIVER;
	fault(w, f);
	assert_int_equal(expect(w, (struct want){ EVENT_RECV, 0, 1, "vote" }, LONG)->why, 1);
	close_world(w);
}

static void test_a_kill_directly_after_a_start(void **state)
{
	struct world *w = open_world(fabric(state), 1, NULL, NULL);
	start_all(w);
	for (int i = 0; i < 5; i++) {
		fault(w, (struct fault){ .kind = FAULT_KILL, .from = 1 });
		fault(w, (struct fault){ .kind = FAULT_START, .from = 1 });
	}
	tell(w, 0, "");
	assert_int_equal(count(w, (struct want){ EVENT_EXIT, 0, 0, NULL }), 5);
	close_world(w);
}

/* Docker reuses the pods here, which the network's name shows. */
static void test_the_next_cluster_is_healed(void **state)
{
	struct err e;
	pods_reuse_begin();
	struct world *w = open_world(fabric(state), 3, NULL, NULL);
	start_all(w);
	fault(w, (struct fault){ .kind = FAULT_RATE, .from = 2, .to = 1, .rate_bps = 10 });
	fault(w, (struct fault){ .kind = FAULT_LATENCY, .from = 1, .to = 4, .mean_ns = 60 * NS_PER_S });
	tell(w, 1, "[\"burst\",\"n1\",50,0]");
	fault(w, (struct fault){ .kind = FAULT_CUT, .from = 1, .to = 2 });
	fault(w, (struct fault){ .kind = FAULT_PAUSE, .from = 2 });
	fault(w, (struct fault){ .kind = FAULT_KILL, .from = 4 });
	struct want network = { EVENT_NOTE, -1, -1, "docker: network" };
	if (w->ops == &fabric_docker)
		network.text = arena_printf(&w->arena, "%.*s", SLICE_ARG(expect_ever(w, network, LONG)->text));
	w->ops->close(w->f);
	trace_free(w->trace);
	w->cluster.type_ctx = w->trace = trace_new(&w->arena, &w->lanes);
	w->f = w->ops->open(&w->cluster, &e);
	assert_non_null(w->f);
	start_all(w);
	tell(w, 0, "[\"send\",\"n2\",{\"type\":\"fresh\"}],[\"send\",\"n3\",{\"type\":\"fresh\"}]");
	tell(w, 1, "[\"send\",\"n1\",{\"type\":\"fresh\"}]");
	expect_exactly(w, (struct want){ EVENT_RECV, -1, -1, "fresh" }, 3);
	assert_int_equal(count(w, network), w->ops == &fabric_docker);
	close_world(w);
	pods_reuse_end();
}

#define CASES(X) \
	X(test_init_comes_first) X(test_call_and_reply) X(test_messages_between_nodes) X(test_garbage_is_an_event) \
	X(test_the_log_stands_behind_its_step) \
	X(test_a_long_line_is_skipped) X(test_cut_is_one_way) X(test_loss_and_doubles) X(test_latency) \
	X(test_kill_and_start_again) X(test_pause_and_resume) X(test_timers) X(test_a_node_that_ends_is_an_event) \
	X(test_nothing_before_init_ok) X(test_services_are_lanes) X(test_a_mute_node_is_never_ready) \
	X(test_time_stops_where_it_is_told) X(test_close_leaves_nobody) X(test_speech_after_done) \
	X(test_reports) X(test_latency_is_one_way) X(test_loss_is_as_asked) X(test_some_are_doubled) \
	X(test_some_are_overtaken) X(test_a_rate_makes_a_queue) X(test_heal_takes_effect_at_once) \
	X(test_what_is_under_way_at_the_end_is_told) X(test_late_comes_at_once) X(test_clock_faults) \
	X(test_disk_faults_need_disks) X(test_a_refused_timer_names_the_limit) X(test_drops_before_a_heal_are_lost) \
	X(test_one_message_is_held_and_redelivered) X(test_the_next_cluster_is_healed) \
	X(test_a_kill_directly_after_a_start)

int main(int argc, char **argv)
{
	signal(SIGPIPE, SIG_IGN);
#define X(f) { "sim: " #f, f, NULL, NULL, (void *)(uintptr_t)&fabric_sim },
	const struct CMUnitTest sim[] = { CASES(X) };
#undef X
#define X(f) { "proc: " #f, f, NULL, NULL, (void *)(uintptr_t)&fabric_proc },
	const struct CMUnitTest proc[] = { CASES(X) };
#undef X
#define X(f) { "docker: " #f, f, NULL, NULL, (void *)(uintptr_t)&fabric_docker },
	const struct CMUnitTest docker[] = { CASES(X) };
#undef X
	if (argc > 2)
		cmocka_set_test_filter(argv[2]);
	if (argc > 1 && strcmp(argv[1], "docker") == 0) /* it needs an engine and the image: tests/docker/run.py */
		return cmocka_run_group_tests_name("docker", docker, NULL, NULL);
	int failed = cmocka_run_group_tests_name("sim", sim, NULL, NULL);
	return failed + cmocka_run_group_tests_name("proc", proc, NULL, NULL);
}
