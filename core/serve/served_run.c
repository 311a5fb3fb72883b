#include "served_run.h"

#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include "base/compare.h"
#include "base/file_list.h"
#include "base/text.h"
#include "fabric/server_node.h"
#include "judge/lab/call_target.h"
#include "judge/lab/calls.h"
#include "judge/lab/registry.h"
#include "net/libmicrohttpd.h"
#include "trace/rows.h"
#include "share_link.h"

enum {
	IDLE_WAIT_MS = 20,
	SHORT_WAIT_MS = 1,     /* where nothing can end the wait early */
	CATCH_UP_MS = 100,     /* a simulation that is slower than real time falls behind instead of blocking clients */
	EVENTS_PER_STEP = 256, /* likewise for nodes that never stop sending */
	STATUS_EVERY_MS = 100
};

/* The session reads its signals only once every node has started, which a server on the wrong port never does. Until
 * then, Ctrl-C ends the process as it ends a test, and the guard cleans up. */
static void mask_interrupt(int how)
{
	sigset_t set;
	sigemptyset(&set);
	sigaddset(&set, SIGINT);
	sigprocmask(how, &set, NULL);
}

/* Where a lab declares its servers' ports, a node without one is left out. */
static lane_set forwarded_nodes(const struct run_spec *spec)
{
	lane_set declared = 0;
	for (int node = 0; !spec->listen_port && node < spec->test->nodes; node++)
		declared |= server_node_listen_port(spec->argv, node) ? lane_bit(node) : 0;
	return declared ? declared : lane_bit(spec->test->nodes) - 1;
}

int served_run_open(struct served_run *s, const struct serve_options *options, const struct run_spec *spec,
	struct err *e)
{
	*s = (struct served_run){ .options = *options, .has_dashboard = listener_is_inherited(), .listener = -1,
		.status = json_object() };
	if (spec->compose)
		return (s->ports = published_ports_open(spec->compose, e)) ? 0 : -1;
	if (spec->forwards_ports)
		mask_interrupt(SIG_UNBLOCK);
	int first_port = options->port ? (int)options->port + spec->first : 0;
	if (spec->forwards_ports && !(s->ports = port_forward_open(forwarded_nodes(spec), first_port, e)))
		return -1;
	if (spec->lab->kind == LAB_SOCKETS)
		return 0;
	if (libmicrohttpd_load(e) != 0)
		return -1;
	s->listener = listener_open(options, e);
	if (s->listener < 0)
		return -1;
	return options->is_shared ? share_token_begin((int)options->port, options->wants_new_address, e) : 0;
}

void served_run_close(struct served_run *s)
{
	gateway_close(s->gateway);
	port_forward_close(s->ports);
	trace_limit_done(&s->trace_limit);
	if (s->listener >= 0)
		close(s->listener);
	json_decref(s->status);
	json_decref(s->stored_status);
}

/* --- the status --- */

static int waiting_clients(const struct served_run *s)
{
	int forwarded = s->ports ? port_forward_waiting(s->ports) : 0;
	return forwarded + (s->gateway ? cluster_client_pending(s->gateway->client) : 0);
}

static void store_status(struct served_run *s)
{
	struct buf text = BUF_EMPTY;
	if (!s->has_dashboard || clock_ns() < s->store_after_ns)
		return;
	s->store_after_ns = clock_ns() + STATUS_EVERY_MS * NS_PER_MS;
	json_object_set_new(s->status, "waiting", json_integer(waiting_clients(s)));
	if (s->gateway && s->gateway->calls >= json_array_size(json_get(s->status, "commands")))
		json_object_del(s->status, "commands");
	json_object_del(s->status, "audience");
	if (s->gateway)
		json_object_set_new(s->status, "audience", audience_status(s->gateway->audience));
	if (json_equal(s->status, s->stored_status))
		return;
	json_decref(s->stored_status);
	s->stored_status = json_deep_copy(s->status);
	json_print(&text, s->status);
	store_describe(s->play->store, &(struct store_pair){ STORE_SERVING, buf_as_slice(&text) }, 1);
	buf_done(&text);
}

/* The dashboard shows the latest one. */
static void announce_notice(struct served_run *s, const char *text)
{
	json_object_set_new(s->status, "notice", json_string(text));
	printf("%s\n", text);
}

static void announce_gateway(struct served_run *s)
{
	const char *host = s->gateway->local_host, *outside = s->gateway->forwarded_url;
	json_t *commands = curl_first_commands(&s->gateway->requests, host);
	json_object_set_new(s->status, "url", outside ? json_string(outside) : json_sprintf("http://%s", host));
	json_object_set_new(s->status, "commands", commands);
	printf("Serving on http://%s (Ctrl-C stops). In another terminal, try:\n", host);
	for (size_t i = 0; i < json_array_size(commands); i++)
		printf("  %s\n", json_string_value(json_array_get(commands, i)));
	if (outside)
		printf("In a browser, or from outside this container, use %s\n", outside);
	else if (getenv("DLAB_HOST_PORT"))
		printf("To reach it from outside this container, choose a port from 8400 to 8409.\n");
	else
		printf("You can also open that address in a browser.\n");
	printf("Messages between nodes are not shown here; use --watch to see them.\n");
	fflush(stdout);
}

static const char *why_unreachable(const char *url)
{
	if (getenv("DLAB_CONTAINER"))
		return "Others cannot reach a container's address. See --public-url in `dlab guide classroom`.";
	if (strstr(url, "//127.") || strstr(url, "//[::1]"))
		return "Others cannot reach a loopback address. With a tunnel, add --public-url.";
	return strstr(url, "//localhost:") ? "This machine has no network address, so others cannot join." : NULL;
}

static void announce_sharing(struct served_run *s)
{
	const char *host = s->options.address && !word_in(s->options.address, "0.0.0.0 ::") ? s->options.address : NULL;
	char *url = share_url(s->options.public_url, host, listener_port(s->listener));
	char *own_url = share_url(NULL, host ? host : "localhost", listener_port(s->listener));
	struct buf code = BUF_EMPTY;
	json_object_set_new(s->status, "shared", json_true());
	json_object_set_new(s->status, "url", json_string(url));
	json_object_set_new(s->status, "qr", qr_code_of(url));
	if (isatty(STDOUT_FILENO) && !rows_ascii())
		qr_code_print(&code, json_get(s->status, "qr"));
	printf("%sSharing on %s (Ctrl-C stops)\n", buf_cstr(&code), url);
	printf("On this machine: %s\n", own_url);
	const char *notice = s->options.public_url ? NULL : why_unreachable(url);
	if (notice)
		announce_notice(s, notice);
	printf("Type `visitors` to count their requests, or `visitors off` to pause them.\n");
	fflush(stdout);
	buf_done(&code);
	free(url);
	free(own_url);
}

/* The page itself cannot read the reason. */
static void announce_refused_origin(struct served_run *s)
{
	enum { ORIGIN_COLUMNS = 40 };
	struct buf text = BUF_EMPTY;
	if (!s->gateway || !s->gateway->refused_origin || s->has_named_origin)
		return;
	s->has_named_origin = true;
	if (strcmp(s->gateway->refused_origin, "null") == 0) {
		buf_str(&text, "Refused a web page. If it is a file, serve it with `python3 -m http.server`.");
	} else {
		buf_str(&text, "Refused a web page from ");
		text_add(&text, slice_of(s->gateway->refused_origin), ORIGIN_COLUMNS, true);
		buf_str(&text, ": only pages on http://localhost can use the cluster.");
	}
	announce_notice(s, buf_cstr(&text));
	buf_done(&text);
}

/* A built-in lab may have requests that only its larger clusters offer, so this is for the author of a lab folder. */
static void announce_missing_nodes(struct served_run *s)
{
	const struct lab *lab = s->gateway->requests.lab;
	if (!lab || !lab->calls || !registry_folder(lab->id))
		return;
	for (const struct call *call = lab->calls; call->ask; call++) {
		struct call_target target;
		if (!call->to || !call_target_parse(&target, slice_of(call->to)) || target.first < play_nodes(s->play))
			continue;
		char *text = xasprintf("The lab sends %.*s to n%d, so it needs `-n %d`. In this run, any node gets it.",
			SLICE_ARG(call_name(call->ask)), target.first + 1, target.first + 1);
		announce_notice(s, text);
		free(text);
	}
}

static void announce_ports(struct served_run *s)
{
	struct buf list = BUF_EMPTY;
	printf("Connect your own client to a node%s:\n", s->gateway ? "" : ", and press Ctrl-C to stop the cluster");
	int width = int_max(4, lanes_name_width(&s->play->lanes));
	for (int node = 0, index = 0; node < play_nodes(s->play); node++) {
		if (!(forwarded_nodes(s->play->spec) & lane_bit(node)))
			continue;
		const char *name = play_node_name(s->play, node);
		int port = port_forward_port(s->ports, index++);
		printf("  %-*s localhost:%d\n", width, name, port);
		buf_printf(&list, "%s%s on %s%d", list.n ? ", " : "", name, list.n ? "" : "localhost:", port);
	}
	fflush(stdout);
	json_object_set_new(s->status, "ports", json_string(buf_cstr(&list)));
	buf_done(&list);
}

static void announce_project(struct served_run *s)
{
	struct buf list = BUF_EMPTY;
	published_ports_announce(s->ports, s->play->cluster.compose, &list);
	if (list.n)
		json_object_set_new(s->status, "ports", json_string(buf_cstr(&list)));
	buf_done(&list);
	s->is_starting = false;
}

/* docker/node.c writes this line. */
static bool lacks_shell(const struct run_spec *spec, const struct result *r)
{
	return spec->image && r->stderr_tail && strstr(r->stderr_tail, "sh" UNSTARTED_MARK "No such file");
}

void served_run_explain_start(const struct run_spec *spec, struct result *r)
{
	if (spec->lab->kind != LAB_SOCKETS || !r->start_failed)
		return;
	free(r->expected);
	json_decref(r->explanation);
	r->explanation = NULL;
	if (spec->listen_port)
		r->expected = xasprintf("each server listens on port %d within %d s", spec->listen_port, SERVED_START_S);
	else
		r->expected = xasprintf("each server listens on $DLAB_LISTEN within %d s", SERVED_START_S);
	if (r->timed_out) /* it still runs, and the hint is about its ports */
		return;
	free(r->hint);
	r->hint = xstrdup(lacks_shell(spec, r) ?
		"the image has no shell. Give the server's own command after --, in which dlab fills in '$(DLAB_NODE)'" :
		"the server has exited, but must stay in the foreground. Check the last lines that it printed");
}

static void begin_gateway(struct served_run *s, struct live_commands *commands)
{
	s->gateway = gateway_open(commands, s->listener, &s->options, &s->play->err);
	if (!s->gateway)
		play_stop_world(s->play);
	announce_missing_nodes(s);
	if (s->options.is_shared)
		announce_sharing(s);
	else
		announce_gateway(s);
	if (s->ports)
		port_forward_also_wake_on(s->ports, http_server_fd(s->gateway->server));
}

void served_run_begin(struct served_run *s, struct live_commands *commands)
{
	mask_interrupt(SIG_BLOCK);
	s->play = commands->play;
	s->paced_ns = clock_ns();
	trace_limit_init(&s->trace_limit, commands);
	if (s->listener >= 0)
		begin_gateway(s, commands);
	s->is_starting = s->play->cluster.compose != NULL;
	if (s->ports && !s->is_starting)
		announce_ports(s);
	if (s->ports)
		store_describe(s->play->store, &(struct store_pair){ STORE_FORWARDED, SLICE("1") }, 1);
}

/* --- visitors --- */

static void print_audience(const struct audience *audience, const struct lanes *lanes)
{
	json_t *rows = audience_status(audience);
	int width = int_max(4, lanes_name_width(lanes));
	printf("%-*s  people  succeeded    refused  timed out\n", width, "node");
	for (size_t i = 0; i < json_array_size(rows); i++) {
		const json_t *row = json_array_get(rows, i);
		printf("%-*s %7lld", width, json_text(row, "node"), (long long)json_get_int(row, "people", 0));
		for (size_t outcome = 0; outcome < VISITOR_OUTCOMES; outcome++)
			printf(" %10lld", (long long)json_integer_value(json_array_get(json_get(row, "total"), outcome)));
		printf("\n");
	}
	json_decref(rows);
}

static int replace_address(struct served_run *s, struct err *e)
{
	if (share_token_replace(e) != 0)
		return -1;
	visitors_dismiss(&s->gateway->audience->visitors);
	announce_sharing(s);
	return 0;
}

int served_run_visitors(struct served_run *s, struct slice word, struct err *e)
{
	if (!s || !s->options.is_shared || !s->gateway)
		return err_set(e, "this run is not shared; start it with --share");
	if (slice_is(word, "new"))
		return replace_address(s, e);
	if (word.n && !slice_is(word, "on") && !slice_is(word, "off"))
		return err_set(e, "visitors takes on, off, new or nothing");
	if (word.n)
		share_set_paused(slice_is(word, "off"));
	print_audience(s->gateway->audience, &s->play->lanes);
	if (share_is_paused())
		printf("Visitors are paused, and their text is hidden. Type `visitors on` to let them continue.\n");
	return 0;
}

bool served_run_hides(const struct served_run *s, const struct event *e)
{
	if (!s->gateway)
		return false;
	const struct lanes *lanes = &s->play->lanes;
	int lane = lane_is_client(lanes, e->src) ? e->src : e->dst;
	if (s->options.is_shared)
		return lane_is_client(lanes, lane) || e->kind == EVENT_LOG;
	return lane_is_client(lanes, lane) &&
		page_feeds_use_client(s->gateway->audience->feeds, lane - lane_client(lanes, 0));
}

/* --- time --- */

void served_run_step(struct served_run *s)
{
	if (!s->play)
		return;
	if (s->is_starting && s->play->cluster.compose->has_started)
		announce_project(s);
	trace_limit_step(&s->trace_limit, s->status);
	if (s->options.is_shared)
		share_token_keep_alive();
	if (s->gateway)
		audience_see_clock(s->gateway->audience);
	s->is_busy = s->gateway && gateway_step(s->gateway);
	s->is_busy |= s->ports && port_forward_step(s->ports, s->play);
	announce_refused_origin(s);
	store_status(s);
	fflush(stdout);
}

static int clients_fd(const struct served_run *s)
{
	if (s->ports)
		return port_forward_fd(s->ports);
	return s->gateway ? http_server_fd(s->gateway->server) : -1;
}

static void advance_in_real_time(const struct served_run *s)
{
	struct play *p = s->play;
	int wait_ms = p->ops->wake_on ? IDLE_WAIT_MS : SHORT_WAIT_MS;
	if (p->ops->wake_on)
		p->ops->wake_on(p->fabric, clients_fd(s));
	play_pump_one(p, play_now(p) + (s->is_busy && p->ops->wake_on ? 0 : wait_ms * NS_PER_MS));
	if (p->ops->wake_on)
		p->ops->wake_on(p->fabric, -1);
	for (int i = 0; i < EVENTS_PER_STEP && play_pump_one(p, play_now(p)); i++)
		;
}

static void advance_on_sim(struct served_run *s, int input)
{
	struct pollfd fds[] = { { .fd = input, .events = POLLIN }, { .fd = clients_fd(s), .events = POLLIN } };
	if (!s->is_busy)
		poll(fds, ARRAY_LEN(fds), waiting_clients(s) && !s->has_dashboard ? SHORT_WAIT_MS : IDLE_WAIT_MS);
	int64_t elapsed_ms = (clock_ns() - s->paced_ns) / NS_PER_MS;
	s->paced_ns += elapsed_ms * NS_PER_MS;
	if (!s->has_dashboard)
		play_for(s->play, elapsed_ms < CATCH_UP_MS ? elapsed_ms : CATCH_UP_MS);
}

void served_run_advance(struct served_run *s, int input)
{
	if (s->play->ops->deterministic)
		advance_on_sim(s, input);
	else
		advance_in_real_time(s);
	served_run_step(s);
}
