/* The dashboard while nodes are slow. The runs come from a model whose figures can be calculated by hand: clients take
 * turns at n1, which spends STEP_MS on a request and sends a copy to each other node.
 * GOLDEN=write rewrites the screens. */
#include <locale.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include <cmocka.h>

#include "input/action.h"
#include "model/performance.h"
#include "scenario/run_command.h"
#include "trace/call_origin.h"
#include "golden.h"

enum { STEP_MS = 4, COPY_MS = 1, LIMPING_MS = 4 * STEP_MS, REQUESTS = 500 };

struct model {
	int nodes, clients;
	bool has_limping_node; /* n2 needs LIMPING_MS for a copy, so it takes only every fourth */
	char load[40];         /* the command, which the trace borrows */
	struct lanes lanes;
	struct trace *trace;
	int64_t now_ns;
	uint64_t messages, request[LOAD_CLIENTS_MAX], copy[REQUESTS];
};

static struct dash dash;
static char sent[PROMPT_MAX];

/* --- the run --- */

static void add(struct model *m, struct event e, const char *type)
{
	e.t_ns = m->now_ns;
	e.type = type ? trace_type(m->trace, slice_of(type)) : 0;
	trace_append(m->trace, &e);
}

static struct event between(int kind, int src, int dst, uint64_t msg, const char *body)
{
	return (struct event){ .kind = (uint8_t)kind, .src = (int16_t)src, .dst = (int16_t)dst, .msg = msg, .arg = -1,
		.text = body ? slice_of(body) : SLICE_NONE };
}

static void add_cost(struct model *m, int node, int kind, const char *type, int ms)
{
	struct event e = between(EVENT_COST, node, node, 0, NULL);
	e.why = (uint8_t)kind;
	e.arg = ms * NS_PER_MS;
	add(m, e, type);
}

static void add_slow(struct model *m, const char *text)
{
	struct event e = between(EVENT_FAULT, LANE_NONE, LANE_NONE, 0, text);
	e.arg = FAULT_SLOW;
	add(m, e, NULL);
}

static uint64_t enqueue(struct model *m, int src, int dst, const char *type, const char *body)
{
	struct event send = between(EVENT_SEND, src, dst, ++m->messages, body);
	if (lane_is_client(&m->lanes, src))
		event_set_origin(&send, ORIGIN_LOAD);
	add(m, send, type);
	add(m, between(EVENT_QUEUE, src, dst, m->messages, NULL), type);
	return m->messages;
}

static void dequeue(struct model *m, uint64_t msg, const char *type)
{
	const struct event *send = trace_message(m->trace, msg);
	struct event e = between(EVENT_RECV, send->src, send->dst, msg, NULL);
	event_set_waited(&e, m->now_ns - send->t_ns);
	add(m, e, type);
}

static int client_lane(const struct model *m, int client)
{
	return lane_client(&m->lanes, CLIENTS_MAX - 1 - client);
}

static void send_request(struct model *m, int client)
{
	m->request[client] = enqueue(m, client_lane(m, client), 0, "put", "{\"type\":\"put\",\"msg_id\":1}");
}

static void send_copies(struct model *m, int number)
{
	for (int node = 1; node < m->nodes; node++) {
		bool limps = node == 1 && m->has_limping_node;
		uint64_t msg = enqueue(m, 0, node, "copy", "{\"type\":\"copy\"}");
		if (limps)
			m->copy[number] = msg;
		if (limps && number % (LIMPING_MS / STEP_MS) != 0)
			continue;
		dequeue(m, limps ? m->copy[number / (LIMPING_MS / STEP_MS)] : msg, "copy");
		add_cost(m, node, WORK_RECEIVE, "copy", limps ? LIMPING_MS : COPY_MS);
	}
}

static void serve_request(struct model *m, int number)
{
	int client = number % m->clients;
	dequeue(m, m->request[client], "put");
	add_cost(m, 0, WORK_RECEIVE, "put", 1);
	add_cost(m, 0, WORK_SYNC, NULL, STEP_MS - 1);
	m->now_ns += STEP_MS * NS_PER_MS;
	send_copies(m, number);
	struct event reply = between(EVENT_REPLY, 0, client_lane(m, client), ++m->messages,
		"{\"type\":\"put_ok\",\"in_reply_to\":1}");
	reply.arg = 1;
	add(m, reply, "put_ok");
	send_request(m, client);
}

static void play(struct model *m)
{
	snprintf(m->load, sizeof m->load, RUN_COMMAND_MARK "load %d", m->clients);
	for (int node = 0; node < m->nodes; node++) {
		struct event start = between(EVENT_START, node, node, 0, "started");
		start.arg = 1;
		add(m, start, NULL);
		add(m, between(EVENT_STATE, node, node, 0, node ? "{\"role\":\"backup\"}" : "{\"role\":\"primary\"}"), NULL);
	}
	m->now_ns = NS_PER_S;
	add_slow(m, "slow * 1ms");
	if (m->has_limping_node)
		add_slow(m, "slow n2 16ms");
	add(m, between(EVENT_NOTE, LANE_NONE, LANE_NONE, 0, m->load), NULL);
	for (int client = 0; client < m->clients; client++)
		send_request(m, client);
	for (int number = 0; number < REQUESTS; number++)
		serve_request(m, number);
	m->now_ns += NS_PER_MS;
	add_slow(m, "slow * off");
}

static int keep_line(void *, const char *line, struct err *)
{
	snprintf(sent, sizeof sent, "%s", line);
	return 0;
}

static void press(const char *keys)
{
	for (sent[0] = '\0'; *keys; keys++)
		action_key(&dash, *keys);
}

static void go_to_ms(int64_t ms)
{
	dash_goto(&dash, source_seek(dash.source, ms * NS_PER_MS));
}

/* Opens the Cluster view after 1.8 s of load. */
static void open_run(struct model m)
{
	struct arena arena;
	struct err e;
	arena_init(&arena);
	lanes_init(&m.lanes, m.nodes, 1);
	m.trace = trace_new(&arena, &m.lanes);
	struct history *history = history_new(&arena);
	struct store *store = store_create("performance.db", m.trace, &e);
	play(&m);
	struct store_pair pairs[] = { { STORE_LAB, SLICE("echo") }, { STORE_SEED, SLICE("1") },
		{ STORE_FABRIC, SLICE("sim") } };
	struct store_meta meta = { .pairs = pairs, .pairs_n = ARRAY_LEN(pairs), .history = history };
	assert_int_equal(store_finish(store, &meta, &e), 0);
	trace_free(m.trace);
	history_free(history);
	arena_done(&arena);
	dash_init(&dash, false);
	assert_int_equal(dash_open(&dash, "performance.db", &e), 0);
	while (dash_tick(&dash, 0))
		;
	go_to_ms(2800);
	dash.view = VIEW_CLUSTER;
}

static void close_run(void)
{
	dash_done(&dash);
	assert_int_equal(unlink("performance.db"), 0);
}

static void print_screen(struct buf *screen, int w, int h)
{
	struct grid g;
	grid_init(&g, w, h, dash.ascii);
	dash_draw(&dash, &g);
	grid_print(screen, &g, false);
	grid_done(&g);
}

static bool screen_has(int w, int h, const char *text)
{
	struct buf screen = BUF_EMPTY;
	print_screen(&screen, w, h);
	bool has = strstr(buf_cstr(&screen), text);
	buf_done(&screen);
	return has;
}

static struct performance measure(void)
{
	struct performance p;
	assert_true(performance_measure(&p, &dash.survey, dash.source, dash.at, dash.t_ns));
	return p;
}

/* --- the tests --- */

static void test_figures_agree_with_the_model(void **)
{
	open_run((struct model){ .nodes = 3, .clients = 8 });
	struct performance p = measure();
	assert_int_equal(p.successes, 1000 / STEP_MS);
	assert_int_equal(p.median_ns, 8 * STEP_MS * NS_PER_MS);
	assert_int_equal(p.clients, 8);
	assert_int_equal(p.node[0].queue, 7);
	assert_int_equal((int)(1000 * p.node[0].busy), 1000);
	assert_int_equal((int)(1000 * p.node[1].busy), 1000 * COPY_MS / STEP_MS);
	assert_true(performance_nodes(&p, STRAIN_BOTTLENECK) == lane_bit(0));
	assert_int_equal(p.activity[0].kind, WORK_SYNC);
	assert_int_equal((int)(100 * p.activity[0].share), 75);
	go_to_ms(1200); /* the idle second before the load does not count */
	assert_int_equal((int)(1000 * measure().node[0].busy), 1000);
	close_run();
}

static void test_a_queue_that_no_client_waits_for_is_no_bottleneck(void **)
{
	open_run((struct model){ .nodes = 3, .clients = 8, .has_limping_node = true });
	struct performance p = measure();
	assert_true(p.node[1].queue > p.node[0].queue);
	assert_true(performance_nodes(&p, STRAIN_BEHIND) == lane_bit(1));
	assert_true(performance_nodes(&p, STRAIN_BOTTLENECK) == lane_bit(0));
	close_run();
}

static enum node_strain strain_of_long_queue(const struct client_wait *waits, size_t count)
{
	struct node_totals totals = { .busy_ns = NS_PER_S, .messages = 50 };
	struct node_performance node = node_performance_of(20 * NS_PER_MS, 500, totals, NS_PER_S);
	bottleneck_find(&node, 1, waits, count);
	return node.strain;
}

static void test_timeouts_count_for_the_time_that_they_take(void **)
{
	struct client_wait waits[] = { client_wait_of(0, 900 * NS_PER_MS, WAIT_SUCCESS, 0),
		client_wait_of(-990 * NS_PER_MS, 10 * NS_PER_MS, WAIT_TIMEOUT, 0),
		client_wait_of(0, NS_PER_S, WAIT_TIMEOUT, 0) };
	assert_int_equal(strain_of_long_queue(waits, 2), STRAIN_BEHIND);
	assert_int_equal(strain_of_long_queue(waits, 3), STRAIN_BOTTLENECK);
	assert_int_equal(strain_of_long_queue(waits, 0), STRAIN_BOTTLENECK);
}

static void test_idle_nodes_and_tiny_activities_are_not_listed(void **)
{
	assert_true(bottleneck_activity_matters(1, 0.01));
	assert_false(bottleneck_activity_matters(1, 0.004));
	assert_false(bottleneck_activity_matters(0.11, 0.05));
}

static void test_going_back_shows_the_same_screens(void **)
{
	enum { PLACES = 40, STRIDE = 151 };
	struct buf forward[PLACES] = { BUF_EMPTY }, backward = BUF_EMPTY;
	open_run((struct model){ .nodes = 3, .clients = 8, .has_limping_node = true });
	for (int i = 0; i < PLACES; i++) {
		dash_goto(&dash, (uint64_t)i * STRIDE);
		print_screen(&forward[i], 80, 24);
	}
	for (int i = PLACES; i-- > 0; backward.n = 0) {
		dash_goto(&dash, (uint64_t)i * STRIDE);
		print_screen(&backward, 80, 24);
		assert_string_equal(buf_cstr(&backward), buf_cstr(&forward[i]));
		buf_done(&forward[i]);
	}
	buf_done(&backward);
	close_run();
}

static void test_nothing_is_shown_unless_a_node_is_slow(void **)
{
	open_run((struct model){ .nodes = 3, .clients = 8 });
	for (const char *view = "128"; *view; view++) {
		action_key(&dash, *view);
		go_to_ms(500);
		assert_false(screen_has(80, 24, "requests/s"));
		go_to_ms(2000);
		assert_true(screen_has(80, 24, "requests/s"));
		go_to_ms(5000);
		assert_false(screen_has(80, 24, "requests/s"));
	}
	close_run();
}

static void test_every_size_names_the_bottleneck(void **)
{
	static const int clusters[] = { 1, 2, 5, 16, 17, 40, NODES_MAX };
	static const int windows[][2] = { { MIN_W, MIN_H }, { 80, 24 }, { 100, 30 }, { 200, 60 } };
	static const char *const keys[] = { "1", "v", "2", "8" };
	for (size_t c = 0; c < ARRAY_LEN(clusters); c++) {
		open_run((struct model){ .nodes = clusters[c], .clients = LOAD_CLIENTS_MAX });
		for (size_t k = 0; k < ARRAY_LEN(keys); k++) {
			press(keys[k]);
			for (size_t w = 0; w < ARRAY_LEN(windows); w++) {
				assert_true(screen_has(windows[w][0], windows[w][1], "BOTTLENECK: n1 "));
				assert_true(screen_has(windows[w][0], windows[w][1], "100%"));
			}
		}
		close_run();
	}
}

static void test_keys_change_the_number_of_clients(void **)
{
	static const struct {
		int clients;
		const char *more, *fewer;
	} cases[] = { { 1, "load 2", "load off" }, { 48, "load 64", "load 24" }, { LOAD_CLIENTS_MAX, "", "load 32" } };
	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		open_run((struct model){ .nodes = 1, .clients = cases[i].clients });
		dash.verbs.send = keep_line;
		dash.live = dash.live_sim = true;
		press(")");
		assert_string_equal(sent, cases[i].more);
		press("(");
		assert_string_equal(sent, cases[i].fewer);
		press("mz\n");
		assert_string_equal(sent, "slow n1 5ms");
		close_run();
	}
}

static void test_golden(void **)
{
	static const struct {
		const char *name, *keys;
		int nodes, w, h;
		bool limps, ascii;
	} screens[] = {
		{ "performance-3", "1", 3, 80, 24, true, false },
		{ "performance-3-ascii", "1", 3, 80, 24, true, true },
		{ "performance-16", "1", 16, 80, 24, false, false },
		{ "performance-124", "1", NODES_MAX, 80, 24, false, false },
		{ "performance-above-picture", "1v", 16, 80, 24, true, false },
		{ "performance-flow", "2", 3, 80, 24, true, false },
	};
	bool all_match = true;
	for (size_t i = 0; i < ARRAY_LEN(screens); i++) {
		struct buf screen = BUF_EMPTY;
		open_run((struct model){ .nodes = screens[i].nodes, .clients = 16, .has_limping_node = screens[i].limps });
		dash.ascii = screens[i].ascii;
		press(screens[i].keys);
		print_screen(&screen, screens[i].w, screens[i].h);
		all_match &= golden_matches(screens[i].name, &screen);
		buf_done(&screen);
		close_run();
	}
	assert_true(all_match);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_figures_agree_with_the_model),
		cmocka_unit_test(test_a_queue_that_no_client_waits_for_is_no_bottleneck),
		cmocka_unit_test(test_timeouts_count_for_the_time_that_they_take),
		cmocka_unit_test(test_idle_nodes_and_tiny_activities_are_not_listed),
		cmocka_unit_test(test_going_back_shows_the_same_screens),
		cmocka_unit_test(test_nothing_is_shown_unless_a_node_is_slow),
		cmocka_unit_test(test_every_size_names_the_bottleneck),
		cmocka_unit_test(test_keys_change_the_number_of_clients),
		cmocka_unit_test(test_golden),
	};
	setenv("DLAB_HOME", "/nonexistent", 1);
	setlocale(LC_CTYPE, "C.UTF-8");
	char folder[] = "/tmp/dlab-performance-XXXXXX";
	if (!mkdtemp(folder) || chdir(folder) != 0) {
		perror(folder);
		return 1;
	}
	int failed = cmocka_run_group_tests(tests, NULL, NULL);
	rmdir(folder);
	return failed;
}
