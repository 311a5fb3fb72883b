/* Many clients (core/judge/workload.c), on a fabric on which time passes and nobody answers. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>

#include "judge/play/play.h" /* before cmocka.h, which has a macro of the name run_test */

#include <cmocka.h>

struct fabric { int64_t now; };

static int64_t now(const struct fabric *f)
{
	return f->now;
}

static int no_event(struct fabric *f, int64_t until_ns, struct event *e, struct err *err)
{
	(void)e, (void)err;
	f->now = until_ns;
	return 0;
}

static uint64_t any_post(struct fabric *f, const struct parcel *parcel, struct err *err)
{
	(void)f, (void)parcel, (void)err;
	return 1;
}

static void next(struct play *p, struct op *op, struct rng *rng, struct buf *body, void *arg)
{
	(void)p, (void)op, (void)rng, (void)arg;
	buf_str(body, "{\"type\":\"x\"}");
}

/* Client 1 will ask once more in 100 ms; client 2 has seen enough. */
static int64_t again(struct play *p, struct op *op, void *stop)
{
	(void)p;
	*(bool *)stop = op->client == 2;
	return op->client == 1 ? 100 : -1;
}

static void with_silent_fabric(void (*body)(struct play *))
{
	static const struct fabric_ops silent = { .name = "silent", .now = now, .next = no_event, .post = any_post };
	static const struct lab lab = { .id = "workload" };
	static const struct test test = { .id = "workload" };
	struct run_spec spec = { 0 };
	struct result result = { 0 };
	struct fabric fabric = { 0 };
	struct play *p = xcalloc(1, sizeof *p);
	p->spec = &spec, p->result = &result, p->ops = &silent, p->fabric = &fabric, p->lab = &lab, p->test = &test;
	p->real_began_ns = clock_ns();
	lanes_init(&p->lanes, 1, 1);
	arena_init(&p->arena);
	p->trace = trace_new(&p->arena, &p->lanes);
	p->history = history_new(&p->arena);
	if (setjmp(p->stop))
		fail_msg("%s: %s", result.rule, result.seen);
	body(p);
	result_done(&result);
	free(p->agenda);
	buf_done(&p->body);
	trace_free(p->trace);
	history_free(p->history);
	arena_done(&p->arena);
	free(p);
}

static void stop_early(struct play *p)
{
	bool stop = false;
	play_workload(p, &(struct workload){ .clients = 2, .count = 2, .timeout_ms = 10, .next = next, .again = again,
		.arg = &stop, .stop = &stop });
	assert_int_equal(history_count(p->history), 2);
	for (int i = 0; i < 3; i++)
		play_send(p, 0, "{\"type\":\"y\"}");
	play_for(p, 200);
	assert_int_equal(history_count(p->history), 5);
}

/* Whoever wanted to ask again does not: by then, somebody else may ask for that client. */
static void a_stop_is_for_all(void **state)
{
	(void)state;
	with_silent_fabric(stop_early);
}

static void start_with_busy_client(struct play *p)
{
	play_send_body(p, 1, 0, SLICE("{\"type\":\"y\"}"), 50);
	play_workload(p, &(struct workload){ .clients = 1, .count = 1, .timeout_ms = 10, .next = next });
	assert_int_equal(history_count(p->history), 2);
	assert_true(history_at(p->history, 1)->call_ns >= 50 * NS_PER_MS);
}

static void a_client_finishes_its_earlier_request(void **state)
{
	(void)state;
	with_silent_fabric(start_with_busy_client);
}

static void outlast_two_minutes(struct play *p)
{
	static const struct test long_test = { .id = "long", .limit_ms = 240000 };
	p->test = &long_test;
	p->real_began_ns -= 130 * NS_PER_S;
	play_for(p, 10);
	p->real_began_ns -= 130 * NS_PER_S;
	if (setjmp(p->stop) == 0)
		play_for(p, 10);
	assert_int_equal(p->result->verdict, VERDICT_UNKNOWN);
	assert_non_null(strstr(p->result->seen, "240 s of real time"));
}

static void a_long_test_gets_its_limit_in_real_time(void **state)
{
	(void)state;
	with_silent_fabric(outlast_two_minutes);
}

static void use_all_clients(struct play *p)
{
	for (int left = CLIENTS_MAX; left > 0; left--) {
		assert_int_equal(play_free_clients(p), left);
		play_send(p, 0, "{\"type\":\"y\"}");
	}
	if (setjmp(p->stop) == 0)
		play_send(p, 0, "{\"type\":\"y\"}");
	assert_int_equal(p->result->verdict, VERDICT_UNKNOWN);
	assert_int_equal(history_count(p->history), CLIENTS_MAX);
}

static void too_many_requests_have_no_verdict(void **state)
{
	(void)state;
	with_silent_fabric(use_all_clients);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(a_stop_is_for_all), cmocka_unit_test(a_client_finishes_its_earlier_request),
		cmocka_unit_test(a_long_test_gets_its_limit_in_real_time), cmocka_unit_test(too_many_requests_have_no_verdict),
	};
	return cmocka_run_group_tests(tests, NULL, NULL);
}
