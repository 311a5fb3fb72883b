/* The parts of a fabric that start no process, compared with what their headers promise. */
#include "golden.h"
#include "model.h"

#include "base/compare.h"
#include "base/file_list.h"
#include "base/workspace.h"
#include "fabric/fault_support.h"
#include "fabric/node_start.h"
#include "fabric/route.h"
#include "fabric/server_node.h"
#include "vtime/vtime.h"

/* --- the queue of a slow node --- */

enum { WAITING_MAX = 400 };

/* All inputs in one list, in the order of their arrival. */
static struct queue_model {
	struct queued_input input[WAITING_MAX];
	size_t n;
	bool was_timer;
	int64_t round_ns; /* timers that had arrived by then go ahead of the next message */
} queue;

/* Or queue.n. */
static size_t first_of(int kind)
{
	size_t i = 0;
	while (i < queue.n && queue.input[i].item.kind != kind)
		i++;
	return i;
}

static struct queued_input remove_input(size_t at)
{
	struct queued_input input = queue.input[at];
	memmove(&queue.input[at], &queue.input[at + 1], (--queue.n - at) * sizeof input);
	return input;
}

static struct queued_input model_take(int64_t now_ns)
{
	size_t timer = first_of(ITEM_TIMER), message = first_of(ITEM_MESSAGE);
	queue.round_ns = queue.was_timer ? queue.round_ns : now_ns;
	queue.was_timer = timer < queue.n && (message == queue.n || queue.input[timer].arrived_ns <= queue.round_ns);
	return remove_input(queue.was_timer ? timer : message);
}

static void change_queue(struct input_queue *q, int64_t now_ns, size_t additions)
{
	struct link_item item = { .kind = one_in(2) ? ITEM_TIMER : ITEM_MESSAGE, .msg = (uint64_t)now_ns };
	struct queued_input got;
	item.body = one_in(2) ? SLICE("a") : SLICE("b");
	if (one_in(15)) {
		input_queue_cancel_timer(q, item.body);
		for (size_t i = queue.n; i-- > 0;)
			if (queue.input[i].item.kind == ITEM_TIMER && slice_eq(queue.input[i].item.body, item.body))
				remove_input(i);
	} else if (!one_in(additions + 1)) {
		assert_true(input_queue_add(q, &item, now_ns));
		queue.was_timer &= queue.n > 0;
		queue.input[queue.n++] = (struct queued_input){ item, now_ns };
	} else if (input_queue_take(q, &got)) {
		assert_int_equal(got.item.msg, model_take(now_ns).item.msg);
	}
}

static void timers_and_messages_take_turns(void **)
{
	for (uint64_t seed = 1; begin_case(seed), seed <= seeds(30); seed++) {
		struct input_queue q = {};
		queue = (struct queue_model){};
		for (int64_t now_ns = 1; now_ns < WAITING_MAX; now_ns++) {
			size_t messages = 0;
			change_queue(&q, now_ns, 1 + seed % 2);
			for (size_t i = 0; i < queue.n; i++)
				messages += queue.input[i].item.kind == ITEM_MESSAGE;
			assert_int_equal(input_queue_messages(&q), messages);
			assert_int_equal(input_queue_is_empty(&q), queue.n == 0);
		}
		input_queue_done(&q);
	}
}

static void a_full_queue_still_takes_timers(void **)
{
	struct input_queue q = {};
	for (int i = 0; i <= QUEUED_MESSAGES_MAX; i++)
		assert_int_equal(input_queue_add(&q, &(struct link_item){ .kind = ITEM_MESSAGE }, 0), i < QUEUED_MESSAGES_MAX);
	assert_true(input_queue_add(&q, &(struct link_item){ .kind = ITEM_TIMER }, 0));
	input_queue_done(&q);
}

/* --- commands and environments --- */

static char **words_of(const char *line)
{
	char *rest = FORMAT("%s", line), **argv = arena_zero(&model_arena, 32 * sizeof *argv);
	for (int i = 0; rest; i++)
		argv[i] = strsep(&rest, " ");
	return argv;
}

static void a_server_nodes_options_read_back(void **)
{
	for (uint64_t seed = 1; begin_case(seed), seed <= seeds(100); seed++) {
		bool is_server = !one_in(4), has_nodes = one_in(2), has_exercise = one_in(2);
		int common = 80 * pick(2), own = 90 * pick(2), start_ms = 5 * pick(2), run_ms = 7 * pick(2);
		char **argv = words_of(FORMAT("python3 %s --needs /bin/s?=a --needs sh=b --client c=d --listen %d "
			"--start-timeout %d --run-timeout %s%s%s", is_server ? SERVER_NODE : "/a/long/path/to/some/other/node.py",
			common, start_ms, run_ms ? "7" : "4294967297", has_exercise ? " --exercise code" : "",
			has_nodes ? FORMAT(" --node web --node db --listen %d", own) : ""));
		struct buf packages = BUF_EMPTY;
		const char *names = server_node_names(&model_arena, argv), *exercise = server_node_exercise(argv);
		assert_int_equal(is_server_node(argv), is_server);
		assert_int_equal(server_node_listen_port(argv, 0), is_server ? common : 0);
		assert_int_equal(server_node_listen_port(argv, 1), is_server * (common || !has_nodes ? common : own));
		assert_int_equal(server_node_run_limit_ns(argv), is_server * run_ms * NS_PER_MS);
		assert_int_equal(server_node_init_limit_ns(argv), (10000 + (start_ms ? start_ms : 30000)) * NS_PER_MS);
		assert_string_equal(names ? names : "", is_server && has_nodes ? "web,db" : "");
		assert_string_equal(exercise ? exercise : "", is_server && has_exercise ? "code" : "");
		assert_int_equal(server_node_check_installed(argv, NO_ERROR), 0);
		server_node_print_packages(&packages, argv);
		assert_string_equal(buf_cstr(&packages), " a b");
		buf_done(&packages);
	}
}

/* The values that differ between runs or machines are left out. */
static void print_environment(struct buf *b, const struct router *r)
{
	char **env = node_environment(r, 5 * NS_PER_S, 1);
	for (char **entry = env; *entry; entry++) {
		bool varies = strstr(*entry, model_folder) || (!r->lockstep && starts_with(*entry, "DLAB_BEGAN_MS="));
		buf_printf(b, "  %.*s\n", (int)strcspn(*entry, varies ? "=" : " "), *entry);
	}
	command_free(env);
}

static void a_node_gets_only_its_own_variables(void **)
{
	static const char *const ways[] = { "proc", "lockstep", "own time", "disks", "stranger", "served", "server node",
		"user's settings" };
	static const char *const usual = "PATH=/bin SECRET=1 LANG=C DLAB_SEED=outer DLAB_SEEDS=mine DLAB_PEERS=outer";
	struct buf text = BUF_EMPTY;
	struct lanes lanes;
	char **own = environ;
	lanes_init(&lanes, 2, 1);
	for (size_t i = 0; i < ARRAY_LEN(ways); i++) {
		struct router r;
		bool has_settings = i == ARRAY_LEN(ways) - 1, is_served = word_in("served", ways[i]) || has_settings;
		struct cluster c = { .lanes = &lanes, .arena = &model_arena, .cwd = ".", .data_root = model_folder, .seed = 1,
			.argv = words_of(strcmp(ways[i], "server node") == 0 ? "python3 " SERVER_NODE : "/bin/true"), .marker = "m",
			.has_disks = word_in("disks", ways[i]), .strangers = word_in("stranger", ways[i]),
			.kind = is_served ? CLUSTER_SOCKETS : CLUSTER_LINES, .forwards_ports = is_served,
			.config = word_in("disks", ways[i]) ? SLICE("{}") : SLICE_NONE };
		router_init(&r, &c, i > 0, i == 0);
		r.node[1].keeps_time = i > 1;
		environ = words_of(has_settings ? VTIME_DOTNET "=1 " VTIME_JAVA "=mine PYTHONUNBUFFERED=0" : usual);
		buf_printf(&text, "%s\n", ways[i]);
		print_environment(&text, &r);
		environ = own;
		router_done(&r);
	}
	assert_true(golden_file_matches("models", "fabric_environments", &text));
	buf_done(&text);
}

/* --- faults that a kernel lacks --- */

static void unavailable_faults_read_back(void **)
{
	for (uint64_t seed = 1; begin_case(seed), seed <= seeds(20); seed++) {
		unsigned kinds = 0;
		struct buf note = BUF_EMPTY;
		for (int kind = 0; kind < FAULT_KIND_COUNT; kind++)
			if (one_in(3) && fault_kind_find(slice_of(fault_kind_name(kind))) == kind)
				kinds |= FAULT_BIT(kind);
		unavailable_faults_print(&note, kinds);
		struct event e = { .kind = EVENT_NOTE, .text = buf_as_slice(&note) };
		struct event log = { .kind = EVENT_LOG, .text = e.text };
		assert_int_equal(unavailable_faults_of(&e), kinds);
		note.s[0]++;
		assert_int_equal(unavailable_faults_of(&e), 0);
		note.s[0]--;
		assert_int_equal(unavailable_faults_of(&log), 0);
		for (int kind = 0; kind < FAULT_KIND_COUNT; kind++)
			assert_int_equal(fault_check_available(kinds, &(struct fault){ .kind = (uint8_t)kind }, NO_ERROR) != 0,
				(kinds & FAULT_BIT(kind)) != 0);
		buf_done(&note);
	}
}

/* --- logs --- */

/* A log has its first lines up to the limit. Its last ones follow, unless the node was killed. */
static void the_end_of_a_long_log_is_kept(void **)
{
	struct lanes lanes;
	lanes_init(&lanes, 1, 1);
	for (int ending = 0; begin_case(1), ending < 3; ending++) {
		enum { CRASHES, IS_KILLED, RUNS_ON, LINES = LOG_LINES_MAX + 30000 };
		struct cluster c = { .lanes = &lanes, .arena = &model_arena, .kind = CLUSTER_SOCKETS };
		struct router r;
		struct event e;
		int64_t last = -1, number, gaps = 0, warnings = 0;
		router_init(&r, &c, true, false);
		router_start(&r, 0, 0);
		for (int i = 0; i < LINES; i++)
			router_log(&r, 0, 0, slice_of(FORMAT("%d", i)));
		if (ending != RUNS_ON)
			router_exit(&r, 0, 0, ending == CRASHES ? 1 : 1000 + SIGKILL, EXIT_OTHER, SLICE_NONE);
		while (ending == RUNS_ON ? router_last_log(&r, 0, &e) : router_next(&r, &e)) {
			warnings += e.kind == EVENT_LINT;
			if (e.kind != EVENT_LOG)
				continue;
			assert_true(slice_int(e.text, &number) && number > last);
			gaps += number > last + 1;
			assert_true(number == last + 1 || last == LOG_LINES_MAX - 1);
			last = number;
		}
		assert_int_equal(last + 1, ending == IS_KILLED ? LOG_LINES_MAX : LINES);
		assert_true(gaps == (ending != IS_KILLED) && warnings == (ending != RUNS_ON));
		router_done(&r);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(timers_and_messages_take_turns), cmocka_unit_test(a_full_queue_still_takes_timers),
		cmocka_unit_test(a_server_nodes_options_read_back), cmocka_unit_test(a_node_gets_only_its_own_variables),
		cmocka_unit_test(unavailable_faults_read_back), cmocka_unit_test(the_end_of_a_long_log_is_kept),
	};
	return cmocka_run_group_tests(tests, model_setup, model_teardown);
}
