#include "compose_pods.h"

#include <stdckdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/epoll.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

#include "docker_sweep.h"

enum { LAST_LINES_WAIT_MS = 1000, STREAMS_AT_ONCE = 32, TAG_EVENTS = NODES_MAX };

struct watched_service {
	struct talk log;     /* its fd is -1 between two incarnations */
	int64_t logged_ns;   /* the engine's wall-clock time of the latest line */
	int exit_code;
	int64_t exit_due_ns; /* it has exited, which is reported after its last lines, or at this time; 0: it has not */
	struct docker_call stop;
};

struct compose_watch {
	const struct pods *pods;
	compose_report_fn *report;
	void *ctx;
	int epoll;
	struct talk events;
	bool has_own_event; /* the events before the first one of this run are history */
	struct watched_service service[NODES_MAX];
};

static void watch_stream(const struct compose_watch *w, int fd, int tag)
{
	epoll_ctl(w->epoll, EPOLL_CTL_ADD, fd, &(struct epoll_event){ .events = EPOLLIN, .data.fd = tag });
}

static void close_stream(const struct compose_watch *w, struct talk *stream)
{
	if (stream->fd >= 0) {
		epoll_ctl(w->epoll, EPOLL_CTL_DEL, stream->fd, NULL);
		close(stream->fd);
	}
	talk_done(stream);
	*stream = (struct talk){ .fd = -1 };
}

/* --- logs --- */

/* Removes "2024-05-01T12:00:00.123456789Z " from the front, and returns that time; 0 if there is none. */
static int64_t take_timestamp(struct slice *line)
{
	char text[sizeof "2024-05-01T12:00:00.123456789Z"] = "";
	struct tm time = { 0 };
	if (line->n < sizeof text)
		return 0;
	memcpy(text, line->s, sizeof text - 1);
	const char *fraction = strptime(text, "%Y-%m-%dT%H:%M:%S.", &time);
	if (!fraction || text[sizeof text - 2] != 'Z')
		return 0;
	*line = (struct slice){ line->s + sizeof text, line->n - sizeof text };
	int64_t ns;
	if (ckd_mul(&ns, timegm(&time), NS_PER_S) || ns <= 0 || ckd_add(&ns, ns, strtol(fraction, NULL, 10)))
		return 0;
	return ns;
}

static void report_log_line(struct compose_watch *w, int node, struct slice line)
{
	struct watched_service *s = &w->service[node];
	int64_t t_ns = take_timestamp(&line);
	s->logged_ns = t_ns > s->logged_ns ? t_ns : s->logged_ns;
	line.n -= line.n && line.s[line.n - 1] == '\r';
	w->report(w->ctx, node, "err", line);
}

static void read_log(struct compose_watch *w, int node)
{
	struct talk *log = &w->service[node].log;
	struct slice line;
	if (log->fd < 0)
		return;
	bool is_open = talk_read(log);
	while (talk_next(log, &line))
		report_log_line(w, node, line);
	if (is_open)
		return;
	if (line_unfinished(&log->lines).n)
		report_log_line(w, node, line_unfinished(&log->lines));
	close_stream(w, log);
}

/* The engine keeps the log, so no line is missed, however late this is. A container that the user has removed in the
 * meantime just has none. */
static void follow_log(struct compose_watch *w, int node)
{
	struct watched_service *s = &w->service[node];
	int64_t since_ns = s->logged_ns + 1;
	char *path = xasprintf("/containers/%s/logs?follow=1&stdout=1&stderr=1&timestamps=1&since=%lld.%09lld",
		w->pods->pod[node].name, (long long)(since_ns / NS_PER_S), (long long)(since_ns % NS_PER_S));
	bool has_terminal = json_is_true(json_get(w->pods->cluster->compose->node[node].definition, "tty"));
	close_stream(w, &s->log);
	s->log.fd = docker_stream(w->pods->docker, path, &(struct err){ "" });
	s->log.framing = has_terminal ? TALK_UNFRAMED : TALK_STDOUT_AND_STDERR;
	if (s->log.fd >= 0)
		watch_stream(w, s->log.fd, node);
	free(path);
}

/* --- other copies of a service --- */

static bool is_own(const struct compose_watch *w, const json_t *labels)
{
	return strcmp(json_text(labels, DOCKER_LABEL_RUN), w->pods->run) == 0;
}

/* The caller owns them. NULL if the engine does not answer, which the stream of events reports. */
static json_t *list_containers(const struct compose_watch *w)
{
	json_t *all = NULL;
	docker_do(w->pods->docker, "GET", NULL, &all, &(struct err){ "" }, "/containers/json?all=1");
	return all;
}

static const json_t *own_container(const struct compose_watch *w, const json_t *all, int node)
{
	for (size_t i = 0; i < json_array_size(all); i++) {
		const json_t *one = json_array_get(all, i);
		if (is_own(w, json_get(one, "Labels")) && strcmp(container_name(one), w->pods->pod[node].name) == 0)
			return one;
	}
	return NULL;
}

/* A copy that is running, or whose id is `created`. If there is one, it reports that the node `outcome`. */
static const json_t *find_copy(struct compose_watch *w, const json_t *all, int node, const char *created,
	const char *outcome)
{
	const struct compose_project *project = w->pods->cluster->compose;
	const json_t *own = own_container(w, all, node);
	for (size_t i = 0; own && i < json_array_size(all); i++) {
		const json_t *other = json_array_get(all, i);
		bool may_write = container_is_running(other) || strcmp(json_text(other, "Id"), created) == 0;
		if (!may_write || is_own(w, json_get(other, "Labels")))
			continue;
		const char *data = compose_contested_data(project, node, own, other);
		if (!data)
			continue;
		const char *name = project->node[node].name;
		printf("Two copies of %s could corrupt %s. Stop the container %s before you type `start %s`.\n", name, data,
			container_name(other), name);
		bool is_killed = container_is_running(own) && container_is_running(other);
		char *note = xasprintf("%s %s: its copy %s writes to %s", name,
			is_killed ? "must stop immediately, and is killed" : outcome, container_name(other), data);
		w->report(w->ctx, node, "note", slice_of(note));
		free(note);
		return other;
	}
	return NULL;
}

/* A service can save its data while its copy has only been created. Once both run, every write may corrupt it. */
static void yield_to_copies(struct compose_watch *w, const char *created)
{
	json_t *all = list_containers(w);
	for (int node = 0; node < w->pods->count; node++) {
		const json_t *own = own_container(w, all, node);
		const json_t *copy = container_is_running(own) ? find_copy(w, all, node, created, "must stop") : NULL;
		if (!copy)
			continue;
		docker_call_done(&w->service[node].stop);
		docker_send(w->pods->docker, &w->service[node].stop, "POST", NULL, "/containers/%s/%s", json_text(own, "Id"),
			container_is_running(copy) ? "kill" : "stop");
	}
	json_decref(all);
}

bool compose_watch_may_start(struct compose_watch *w, int node)
{
	json_t *all = list_containers(w);
	bool may_start = !find_copy(w, all, node, "", "stays down");
	json_decref(all);
	return may_start;
}

/* --- starts and exits --- */

static void report_exit(struct compose_watch *w, int node)
{
	struct watched_service *s = &w->service[node];
	char words[32];
	snprintf(words, sizeof words, "%d 0", W_EXITCODE(s->exit_code & 0xff, 0));
	close_stream(w, &s->log);
	s->exit_due_ns = 0;
	w->report(w->ctx, node, "end", slice_of(words));
}

static void report_start(struct compose_watch *w, int node)
{
	if (w->service[node].exit_due_ns) {
		read_log(w, node);
		report_exit(w, node);
	}
	w->report(w->ctx, node, "up", SLICE_NONE);
	w->report(w->ctx, node, "ready", SLICE_NONE);
	follow_log(w, node);
}

static void hear_event(struct compose_watch *w, const json_t *event)
{
	const json_t *attributes = json_get(json_get(event, "Actor"), "Attributes");
	const char *action = json_text(event, "Action");
	int node = lane_find(w->pods->cluster->lanes, slice_of(json_text(attributes, DOCKER_LABEL_NODE)));
	bool is_service = is_own(w, attributes) && lane_is_node(w->pods->cluster->lanes, node) &&
		strcmp(json_text(attributes, "name"), w->pods->pod[node].name) == 0;
	w->has_own_event |= is_own(w, attributes);
	if (strcmp(action, "start") == 0 && (is_service || (w->has_own_event && !is_own(w, attributes))))
		yield_to_copies(w, "");
	else if (strcmp(action, "create") == 0 && w->has_own_event && !is_own(w, attributes))
		yield_to_copies(w, json_text(json_get(event, "Actor"), "ID"));
	if (!is_service)
		return;
	if (strcmp(action, "start") == 0) {
		report_start(w, node);
	} else if (strcmp(action, "die") == 0) {
		w->service[node].exit_code = (int)strtol(json_text(attributes, "exitCode"), NULL, 10);
		w->service[node].exit_due_ns = clock_ns() + LAST_LINES_WAIT_MS * NS_PER_MS;
	}
}

static int read_events(struct compose_watch *w, struct err *e)
{
	struct slice line;
	if (!talk_read(&w->events))
		return err_set(e, "the Docker engine stopped reporting events: check that it is running");
	while (talk_next(&w->events, &line)) {
		json_t *event = json_read(line, &(struct err){ "" });
		hear_event(w, event);
		json_decref(event);
	}
	return 0;
}

int compose_watch_step(struct compose_watch *w, struct err *e)
{
	struct epoll_event ready[STREAMS_AT_ONCE];
	for (int i = 0, n = epoll_wait(w->epoll, ready, STREAMS_AT_ONCE, 0); i < n; i++)
		if (ready[i].data.fd != TAG_EVENTS)
			read_log(w, ready[i].data.fd);
		else if (read_events(w, e) != 0)
			return -1;
	for (int node = 0; node < w->pods->count; node++) {
		const struct watched_service *s = &w->service[node];
		if (s->exit_due_ns && (s->log.fd < 0 || clock_ns() > s->exit_due_ns))
			report_exit(w, node);
	}
	return 0;
}

/* --- open and close --- */

int compose_watch_fd(const struct compose_watch *w)
{
	return w->epoll;
}

struct compose_watch *compose_watch_open(const struct pods *pods, compose_report_fn *report, void *ctx, struct err *e)
{
	int epoll = epoll_create1(EPOLL_CLOEXEC);
	if (epoll < 0) {
		err_errno(e, "cannot wait for the services");
		return NULL;
	}
	struct compose_watch *w = xcalloc(1, sizeof *w);
	*w = (struct compose_watch){ .pods = pods, .report = report, .ctx = ctx, .epoll = epoll };
	for (int node = 0; node < pods->count; node++)
		w->service[node].log.fd = -1;
	/* The filter is {"type":["container"]}. The engine answers before it subscribes, hence `since`. */
	const char *path = "/events?since=1&filters=%7B%22type%22%3A%5B%22container%22%5D%7D";
	w->events = (struct talk){ .fd = docker_stream(pods->docker, path, e), .framing = TALK_UNFRAMED };
	if (w->events.fd < 0) {
		compose_watch_close(w);
		return NULL;
	}
	watch_stream(w, w->events.fd, TAG_EVENTS);
	return w;
}

void compose_watch_close(struct compose_watch *w)
{
	if (!w)
		return;
	for (int node = 0; node < w->pods->count; node++) {
		close_stream(w, &w->service[node].log);
		docker_call_done(&w->service[node].stop);
	}
	close_stream(w, &w->events);
	close(w->epoll);
	free(w);
}
