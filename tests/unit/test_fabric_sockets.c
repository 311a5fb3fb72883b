/* Socket servers under faults. n1 and n2 send numbers to n3, over TCP and over UDP. A stream never loses, repeats or
 * reorders one. On sim, a golden file has what each fault makes the nodes see, and when, and the packets it takes. */
#include "golden.h"
#include "model.h"

#include <arpa/inet.h>
#include <errno.h>
#include <poll.h>
#include <string.h>

#include "base/compare.h"
#include "fabric/fabric.h"
#include "process/listening_ports.h"
#include "trace/trace.h"
#include "vtime/vtime.h"

enum { NODES = 3, SENDERS = 2, NUMBERS = 10, POLLED_MAX = 16, LONG_S = 60 };

/* --- the node --- */

struct number {
	int sender, value;
};

/* From "...HOST:PORT". */
static struct sockaddr_in address_of(const char *text)
{
	const char *host = strrchr(text, '=') ? strrchr(text, '=') + 1 : text, *colon = strchr(host, ':');
	struct sockaddr_in a = { .sin_family = AF_INET, .sin_port = htons((uint16_t)strtol(colon + 1, nullptr, 10)) };
	inet_pton(AF_INET, FORMAT("%.*s", (int)(colon - host), host), &a.sin_addr);
	return a;
}

static int bound_socket(int type)
{
	struct sockaddr_in self = address_of(getenv("DLAB_LISTEN"));
	int fd = socket(AF_INET, type, 0);
	setsockopt(fd, SOL_SOCKET, SO_REUSEADDR, &(int){ 1 }, sizeof(int));
	if (bind(fd, (struct sockaddr *)&self, sizeof self) != 0 || (type == SOCK_STREAM && listen(fd, POLLED_MAX) != 0))
		_exit(EXIT_FAILURE);
	return fd;
}

/* Waits for n3, sends its numbers, and says how the connection ended. */
static void send_numbers(int sender, int udp, int pause_us)
{
	struct sockaddr_in to = address_of(getenv("DLAB_PEERS"));
	int tcp, rc;
	do {
		usleep((useconds_t)pause_us);
		tcp = socket(AF_INET, SOCK_STREAM, 0);
		rc = connect(tcp, (struct sockaddr *)&to, sizeof to);
	} while (rc != 0 && errno == ECONNREFUSED && close(tcp) == 0);
	for (struct number n = { sender, 0 }; rc >= 0 && n.value < NUMBERS; n.value++) {
		sendto(udp, &n, sizeof n, 0, (struct sockaddr *)&to, sizeof to);
		rc = (int)send(tcp, &n, sizeof n, MSG_NOSIGNAL);
		if (rc >= 0)
			usleep((useconds_t)pause_us);
	}
	printf("ended by %s\n", rc >= 0 && read(tcp, &rc, 1) == 0 ? "EOF" : strerrorname_np(errno));
}

static void receive_numbers(int udp, int listener)
{
	struct pollfd fds[POLLED_MAX] = { { udp, POLLIN, 0 }, { listener, POLLIN, 0 } };
	for (nfds_t n = 2; poll(fds, n, -1) > 0;)
		for (nfds_t i = n; i-- > 0;) {
			struct number got;
			if (!fds[i].revents)
				continue;
			if (fds[i].fd == listener) {
				fds[n++] = (struct pollfd){ accept(listener, nullptr, nullptr), POLLIN, 0 };
			} else if (read(fds[i].fd, &got, sizeof got) == sizeof got) {
				printf("%s %d %d\n", fds[i].fd == udp ? "udp" : "tcp", got.sender, got.value);
			} else {
				close(fds[i].fd);
				fds[i] = fds[--n];
			}
		}
}

[[noreturn]] static void node_main(void)
{
	static const char *const names[] = { "DLAB_LISTEN", "DLAB_PEERS", "DLAB_HOST", "DLAB_HOST_n3", "HOSTNAME",
		"DLAB_SERVED", "PYTHONUNBUFFERED" };
	int self = getenv("DLAB_NODE")[1] - '1';
	arena_init(&model_arena);
	setvbuf(stdout, nullptr, _IOLBF, BUFSIZ);
	for (size_t i = 0; self == 1 && i < ARRAY_LEN(names); i++)
		if (getenv(names[i]))
			printf("has %s=%s\n", names[i], getenv(names[i]));
	int udp = bound_socket(SOCK_DGRAM), listener = bound_socket(SOCK_STREAM);
	if (self == SENDERS)
		receive_numbers(udp, listener);
	send_numbers(self, udp, getenv("DLAB_CONFIG") ? 1000 : 100000);
	for (;;)
		pause();
}

/* --- running --- */

static struct world {
	const struct fabric_ops *ops;
	struct fabric *f;
	struct lanes lanes;
	struct trace *trace;
	struct cluster cluster;
	int ready, tcp[SENDERS + 1], udp[SENDERS + 1]; /* the numbers that n3 has got; the last sender is a client */
	int events[SENDERS][EVENT_KIND_COUNT];         /* of the packets between a sender and n3 */
	const char *ending[SENDERS];
} w;

static char *program;
static struct buf transcript;

static uint16_t intern(void *trace, struct slice type)
{
	return trace_type(trace, type);
}

static void take_log(const struct event *e)
{
	char *line = FORMAT("%.*s", SLICE_ARG(e->text));
	if (starts_with(line, "ended by ")) {
		w.ending[e->src] = line;
		buf_printf(&transcript, "  n%d %s after %d s\n", e->src + 1, line, (int)(e->t_ns / NS_PER_S));
	} else if (starts_with(line, "has ")) {
		if (w.cluster.forwards_ports)
			buf_printf(&transcript, "  n2 %s\n", line);
	} else if (starts_with(line, "udp ")) {
		w.udp[line[4] - '0']++;
	} else {
		int sender = line[4] - '0';
		assert_in_range(sender, 0, SENDERS);
		assert_string_equal(line, FORMAT("tcp %d %d", sender, w.tcp[sender]++));
	}
}

static void run_for(int64_t ms)
{
	int64_t until_ns = w.ops->now(w.f) + ms * NS_PER_MS;
	struct event e;
	for (int got; (got = w.ops->next(w.f, until_ns, &e, NO_ERROR));) {
		assert_int_equal(got, 1);
		trace_append(w.trace, &e);
		assert_true(e.kind != EVENT_BAD && (e.kind != EVENT_EXIT || e.why == EXIT_KILLED));
		w.ready += e.kind == EVENT_READY;
		if (e.kind == EVENT_LOG)
			take_log(&e);
		if (!e.msg)
			continue;
		assert_true((e.src == SENDERS) != (e.dst == SENDERS) && e.src < NODES && e.dst < NODES);
		w.events[e.src + e.dst - SENDERS][e.kind]++;
	}
}

#define RUN_UNTIL(condition) \
	for (int waited = 0; !(condition); waited++) { \
		assert_true(waited < LONG_S * 100); \
		run_for(10); \
	}

static void inject(const char *text)
{
	struct fault f[2];
	struct err e = {};
	if (fault_parse(&w.lanes, slice_of(text), f, &e) != 1 || w.ops->fault(w.f, f, &e) != 0)
		fail_msg("%s: %s", text, e.text);
}

static void start(const struct fabric_ops *ops, struct cluster c)
{
	static char *argv[3];
	begin_case(1);
	enter_new_folder();
	argv[0] = program;
	argv[1] = FORMAT("node");
	w = (struct world){ .ops = ops };
	lanes_init(&w.lanes, NODES, 1);
	w.trace = trace_new(&model_arena, &w.lanes);
	w.cluster = (struct cluster){ .lanes = &w.lanes, .arena = &model_arena, .kind = CLUSTER_SOCKETS, .argv = argv,
		.cwd = ".", .data_root = FORMAT("%s/work", model_folder), .seed = 1, .core = -1,
		.network.mean_ns = 5 * NS_PER_MS, .marker = FORMAT("model-%d", getpid()),
		.init_limit_ns = LONG_S * NS_PER_S, .step_limit_ns = LONG_S * NS_PER_S, .type_of = intern, .type_ctx = w.trace,
		.config = c.config, .has_hosts = c.has_hosts, .listen_port = c.listen_port,
		.forwards_ports = c.forwards_ports };
	assert_non_null(w.f = ops->open(&w.cluster, NO_ERROR));
	for (int i = 0; i < NODES; i++)
		assert_int_equal(ops->start(w.f, i, NO_ERROR), 0);
}

static void finish(void)
{
	w.ops->close(w.f);
	trace_free(w.trace);
}

/* --- properties --- */

/* A node's ports are known while it is up. A client's connection reaches it. */
static void check_ports_and_dial(void)
{
	struct listening_ports ports = {};
	struct dialled d = {};
	w.ops->list_ports(w.f, SENDERS, &ports);
	assert_true(ports.n == 2 && ports.at[0].is_tcp && !ports.at[1].is_tcp && ports.at[0].number == ports.at[1].number);
	int fd = w.ops->dial(w.f, SENDERS, &d);
	assert_true(fd >= 0 && (fcntl(fd, F_GETFL) & O_NONBLOCK));
	assert_true(d.net || connect(fd, (struct sockaddr *)&d.to, sizeof d.to) == 0 || errno == EINPROGRESS);
	run_for(10);
	RUN_UNTIL(send(fd, &(struct number){ SENDERS, 0 }, sizeof(struct number), MSG_NOSIGNAL) > 0)
	RUN_UNTIL(w.tcp[SENDERS] == 1)
	close(fd);
	inject("kill n3");
	RUN_UNTIL(w.ending[0] && w.ending[1])
	ports = (struct listening_ports){};
	w.ops->list_ports(w.f, SENDERS, &ports);
	assert_int_equal(ports.n, 0);
}

/* A script has faults, and the milliseconds between them. */
static void play(const char *script)
{
	buf_printf(&transcript, "%s\n", script);
	start(&fabric_sim, (struct cluster){});
	for (char *rest = FORMAT("%s", script), *step; (step = strsep(&rest, ";"));)
		if (*step >= '0' && *step <= '9')
			run_for(strtol(step, nullptr, 10));
		else
			inject(step);
	run_for(2'000'000);
	for (int i = 0; i < SENDERS; i++)
		buf_printf(&transcript, "  n%d: %d numbers by TCP, %d by UDP; %d packets sent, %d received, %d dropped\n",
			i + 1, w.tcp[i], w.udp[i], w.events[i][EVENT_SEND], w.events[i][EVENT_RECV], w.events[i][EVENT_DROP]);
	finish();
}

static void faults_on_sim(void **)
{
	static const char *const scripts[] = {
		"heal", "duplicate n1 > n3 100%", "cut n1 > n3", "cut n1 > n3;2500;heal", "cut n3 > n1",
		"550;cut n1 > n3", "550;cut n1 > n3;5000;heal", "3500;reset n1 > n3", "3500;kill n3", "3500;kill n3 silently",
		"550;kill n3 silently", "550;kill n3 silently;2000;start n3", "550;cut n1 > n3;1000;kill n1 silently;heal",
		"550;cut n1 > n3;2000;kill n1;heal", "550;pause n3;3000;resume n3", "3500;cut n3 > n1;kill n3;2000;heal",
		"550;cut n1 > n3;2000;reset n1 > n3;heal",
	};
	static const struct cluster ways[] = { {}, { .has_hosts = true }, { .has_hosts = true, .listen_port = 80 } };
	if (IS_SAMPLE || vtime_check(NO_ERROR) != 0)
		skip();
	for (size_t i = 0; i < ARRAY_LEN(scripts); i++)
		play(scripts[i]);
	for (size_t i = 0; i < ARRAY_LEN(ways); i++) {
		buf_printf(&transcript, "served, with hosts: %d, on port %d\n", ways[i].has_hosts, ways[i].listen_port);
		start(&fabric_sim, (struct cluster){ .has_hosts = ways[i].has_hosts, .listen_port = ways[i].listen_port,
			.forwards_ports = true });
		run_for(2500);
		assert_true(w.ready == NODES && w.tcp[0] == NUMBERS && w.tcp[1] == NUMBERS);
		check_ports_and_dial();
		finish();
	}
	assert_true(golden_file_matches("models", "fabric_sockets", &transcript));
}

static void a_stream_survives_a_bad_network(void **)
{
	if (IS_SAMPLE || vtime_check(NO_ERROR) != 0)
		skip();
	start(&fabric_sim, (struct cluster){});
	inject("loss * > * 30%");
	inject("duplicate * > * 50%");
	inject("latency * > * mean 300ms jitter 300ms uniform");
	RUN_UNTIL(w.tcp[0] == NUMBERS && w.tcp[1] == NUMBERS)
	assert_true(w.events[0][EVENT_DROP] > 0 && !w.ending[0] && !w.ending[1]);
	finish();
}

static void servers_on_proc(void **)
{
	struct fault silent = { .kind = FAULT_KILL, .from = 1, .silent = true };
	start(&fabric_proc, (struct cluster){ .config = SLICE("{}") });
	RUN_UNTIL(w.ready == NODES && w.tcp[0] == NUMBERS && w.tcp[1] == NUMBERS)
	assert_true(event_is_note(trace_at(w.trace, 1), NOTE_TRAFFIC_UNRECORDED));
	assert_int_equal(w.ops->fault(w.f, &silent, NO_ERROR), -1);
	check_ports_and_dial();
	assert_int_equal(w.ready, NODES);
	finish();
}

int main(int argc, char **argv)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(faults_on_sim), cmocka_unit_test(a_stream_survives_a_bad_network),
		cmocka_unit_test(servers_on_proc),
	};
	if (argc == 2)
		node_main();
	signal(SIGPIPE, SIG_IGN);
	unsetenv("HOSTNAME");
	unsetenv("PYTHONUNBUFFERED");
	program = realpath(argv[0], nullptr);
	int failed = cmocka_run_group_tests(tests, model_setup, model_teardown);
	free(program);
	buf_done(&transcript);
	return failed;
}
