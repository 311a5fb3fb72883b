#include "http_server.h"

#include <netinet/in.h>
#include <stdlib.h>
#include <strings.h>
#include <sys/epoll.h>
#include <sys/queue.h>
#include <sys/resource.h>
#include <unistd.h>

#include "net/libmicrohttpd.h"

enum {
	DISCARDED_BYTES = 1 << 30, /* of a body that is too large: many clients read the refusal only after sending it */
	CLOSING_CONNECTIONS = 32,  /* replaced, but not yet closed */
	HEADER_BYTES = 64 << 10,   /* the library keeps cookies twice, and clears all of this after each request */
	FINAL_STEPS = 10
};

/* A connection, and its current request. */
struct http_connection {
	struct http_request request; /* first, so that one pointer stands for both */
	struct http_server *server;
	struct MHD_Connection *handle;
	struct buf query, body, authority;
	struct MHD_Response *response; /* owned; not yet queued */
	unsigned status;
	size_t received;
	bool has_headers, is_suspended, is_replaced;
	TAILQ_ENTRY(http_connection) by_age;
};

struct http_server {
	struct MHD_Daemon *daemon;
	int epoll;           /* owned; of the library's descriptor and of `second_listener` */
	int second_listener; /* borrowed; or -1. The library takes only one */
	http_handler *handler;
	void *ctx;
	TAILQ_HEAD(http_connections, http_connection) connections; /* the least recently used first */
	unsigned count, limit;
	bool has_resumed;
};

/* --- connections --- */

static void remove_connection(struct http_connection *c)
{
	TAILQ_REMOVE(&c->server->connections, c, by_age);
	c->server->count--;
}

static void append_connection(struct http_connection *c)
{
	TAILQ_INSERT_TAIL(&c->server->connections, c, by_age);
	c->server->count++;
}

/* Refusing new connections instead would let clients that stall keep everyone else out. */
static void replace_idle_connection(struct http_server *s)
{
	struct http_connection *c = TAILQ_FIRST(&s->connections);
	while (c && (c->is_suspended || c->response))
		c = TAILQ_NEXT(c, by_age);
	if (!c)
		return;
	remove_connection(c);
	c->is_replaced = true;
	shutdown(mhd.MHD_get_connection_info(c->handle, MHD_CONNECTION_INFO_CONNECTION_FD)->connect_fd, SHUT_RDWR);
}

static void free_connection(struct http_connection *c)
{
	if (!c->is_replaced)
		remove_connection(c);
	if (c->response)
		mhd.MHD_destroy_response(c->response);
	buf_done(&c->query);
	buf_done(&c->body);
	buf_done(&c->authority);
	free(c);
}

static void on_connection(void *server, struct MHD_Connection *handle, void **context,
	enum MHD_ConnectionNotificationCode code)
{
	struct http_server *s = server;
	if (code == MHD_CONNECTION_NOTIFY_CLOSED) {
		free_connection(*context);
		return;
	}
	if (s->count >= s->limit)
		replace_idle_connection(s);
	struct http_connection *c = *context = xcalloc(1, sizeof *c);
	c->server = s;
	c->handle = handle;
	append_connection(c);
}

/* --- requests --- */

static void *on_request_line(void *, const char *uri, struct MHD_Connection *handle)
{
	struct http_connection *c = mhd.MHD_get_connection_info(handle, MHD_CONNECTION_INFO_SOCKET_CONTEXT)->socket_context;
	const char *mark = uri ? strchr(uri, '?') : NULL;
	c->query.n = c->body.n = c->received = 0;
	c->has_headers = false;
	buf_str(&c->query, mark ? mark + 1 : "");
	if (!c->is_replaced) {
		remove_connection(c);
		append_connection(c);
	}
	return c;
}

static enum MHD_Result take_upload(struct http_connection *c, const char *data, size_t *size)
{
	c->received += *size;
	if (c->received <= HTTP_BODY_BYTES)
		buf_add(&c->body, data, *size);
	*size = 0;
	return c->received <= DISCARDED_BYTES ? MHD_YES : MHD_NO;
}

/* A client that asks for permission has not begun to send, so it can be refused at once. */
static bool announces_huge_body(const struct http_connection *c)
{
	const char *length = http_header(&c->request, "Content-Length");
	size_t most = http_header(&c->request, "Expect") ? HTTP_BODY_BYTES : DISCARDED_BYTES;
	return length && strtoull(length, NULL, 10) > most;
}

/* The target may be a whole URL, whose authority then replaces the Host header (RFC 9112, section 3.2.2). */
static void read_target(struct http_connection *c, const char *target)
{
	static const char scheme[] = "http://";
	c->request.path = target;
	c->request.host = http_header(&c->request, "Host");
	if (strncasecmp(target, scheme, strlen(scheme)) != 0)
		return;
	struct slice authority = { target + strlen(scheme), strcspn(target + strlen(scheme), "/") };
	c->authority.n = 0;
	buf_slice(&c->authority, authority);
	c->request.host = buf_cstr(&c->authority);
	c->request.path = authority.s[authority.n] ? authority.s + authority.n : "/";
}

static enum MHD_Result queue_or_suspend(struct http_connection *c)
{
	if (!c->response) {
		c->is_suspended = true;
		mhd.MHD_suspend_connection(c->handle);
		return MHD_YES;
	}
	enum MHD_Result result = mhd.MHD_queue_response(c->handle, c->status, c->response);
	mhd.MHD_destroy_response(c->response);
	c->response = NULL;
	return result;
}

/* Called for the headers, for each chunk of the body, at the body's end, and again after a suspension. */
static enum MHD_Result on_request(void *server, struct MHD_Connection *, const char *path, const char *method,
	const char *, const char *data, size_t *size, void **context)
{
	struct http_server *s = server;
	struct http_connection *c = *context;
	bool is_first_call = !c->has_headers;
	c->has_headers = true;
	if (c->is_replaced)
		return MHD_NO;
	if (c->is_suspended || (is_first_call && !announces_huge_body(c)))
		return MHD_YES;
	if (*size)
		return take_upload(c, data, size);
	if (!c->response) {
		c->request = (struct http_request){ .method = method, .query = buf_as_slice(&c->query),
			.body = buf_as_slice(&c->body), .is_too_large = is_first_call || c->received > HTTP_BODY_BYTES };
		read_target(c, path);
		s->handler(s->ctx, &c->request);
	}
	return queue_or_suspend(c);
}

const char *http_header(const struct http_request *r, const char *name)
{
	return mhd.MHD_lookup_connection_value(((const struct http_connection *)r)->handle, MHD_HEADER_KIND, name);
}

bool http_wants_html(const struct http_request *r)
{
	const char *accepted = http_header(r, "Accept");
	return accepted && strstr(accepted, "text/html");
}

uint64_t http_peer(const struct http_request *r)
{
	const struct http_connection *c = (const struct http_connection *)r;
	const void *address = mhd.MHD_get_connection_info(c->handle, MHD_CONNECTION_INFO_CLIENT_ADDRESS)->client_addr;
	const struct sockaddr_in *ipv4 = address;
	const struct sockaddr_in6 *ipv6 = address;
	return ipv4->sin_family == AF_INET ? rng_derive((uintptr_t)c->server, ipv4->sin_addr.s_addr) :
		hash_bytes((uintptr_t)c->server, &ipv6->sin6_addr, sizeof ipv6->sin6_addr);
}

void http_respond(struct http_request *r, int status, const char *content_type, struct slice body,
	const char *const *headers)
{
	struct http_connection *c = (struct http_connection *)r;
	struct buf copy = BUF_EMPTY;
	buf_slice(&copy, body);
	c->status = (unsigned)status;
	c->response = mhd.MHD_create_response_from_buffer(copy.n, copy.s, MHD_RESPMEM_MUST_FREE);
	assert(c->response);
	mhd.MHD_add_response_header(c->response, "Content-Type", content_type);
	mhd.MHD_add_response_header(c->response, "Cache-Control", "no-store");
	mhd.MHD_add_response_header(c->response, "X-Content-Type-Options", "nosniff");
	if (r->allowed_methods)
		mhd.MHD_add_response_header(c->response, "Allow", r->allowed_methods);
	if (r->allowed_origin) {
		mhd.MHD_add_response_header(c->response, "Access-Control-Allow-Origin", r->allowed_origin);
		mhd.MHD_add_response_header(c->response, "Access-Control-Expose-Headers", "*");
	}
	for (; headers && *headers; headers += 2)
		mhd.MHD_add_response_header(c->response, headers[0], headers[1]);
	if (c->is_suspended)
		mhd.MHD_resume_connection(c->handle);
	c->server->has_resumed |= c->is_suspended;
	c->is_suspended = false;
}

/* --- the server --- */

/* Half of the descriptors stay free, so that a node can still be started. */
static unsigned connection_limit(void)
{
	const rlim_t wanted = (rlim_t)2 * HTTP_CONNECTIONS;
	struct rlimit files;
	if (getrlimit(RLIMIT_NOFILE, &files) != 0 || files.rlim_cur >= wanted)
		return HTTP_CONNECTIONS;
	files.rlim_cur = wanted < files.rlim_max ? wanted : files.rlim_max;
	setrlimit(RLIMIT_NOFILE, &files);
	return (unsigned)(files.rlim_cur / 2);
}

static void watch_for_input(const struct http_server *s, int fd)
{
	if (fd >= 0)
		epoll_ctl(s->epoll, EPOLL_CTL_ADD, fd, &(struct epoll_event){ .events = EPOLLIN });
}

struct http_server *http_server_open(int listener, int second_listener, http_handler *handler, void *ctx, struct err *e)
{
	struct http_server *s = xmalloc(sizeof *s);
	*s = (struct http_server){ .handler = handler, .ctx = ctx, .limit = connection_limit(),
		.second_listener = second_listener };
	TAILQ_INIT(&s->connections);
	s->daemon = mhd.MHD_start_daemon(MHD_USE_EPOLL | MHD_ALLOW_SUSPEND_RESUME, 0, NULL, NULL, on_request, s,
		MHD_OPTION_LISTEN_SOCKET, listener,
		MHD_OPTION_CONNECTION_LIMIT, s->limit + CLOSING_CONNECTIONS,
		MHD_OPTION_CONNECTION_MEMORY_LIMIT, (size_t)HEADER_BYTES,
		MHD_OPTION_CONNECTION_TIMEOUT, (unsigned)HTTP_IDLE_S,
		MHD_OPTION_NOTIFY_CONNECTION, on_connection, s,
		MHD_OPTION_URI_LOG_CALLBACK, on_request_line, s,
		MHD_OPTION_END);
	s->epoll = s->daemon ? epoll_create1(EPOLL_CLOEXEC) : -1;
	if (s->epoll < 0) {
		err_errno(e, "cannot start the HTTP server");
		if (s->daemon) {
			mhd.MHD_quiesce_daemon(s->daemon);
			mhd.MHD_stop_daemon(s->daemon);
		}
		free(s);
		return NULL;
	}
	watch_for_input(s, mhd.MHD_get_daemon_info(s->daemon, MHD_DAEMON_INFO_EPOLL_FD)->epoll_fd);
	watch_for_input(s, second_listener);
	return s;
}

static void accept_on_second_listener(const struct http_server *s)
{
	struct sockaddr_storage peer;
	socklen_t size = sizeof peer;
	int fd = accept4(s->second_listener, (struct sockaddr *)&peer, &size, SOCK_NONBLOCK | SOCK_CLOEXEC);
	if (fd >= 0) /* the library closes it, even if it fails */
		mhd.MHD_add_connection(s->daemon, fd, (struct sockaddr *)&peer, size);
}

bool http_server_step(struct http_server *s)
{
	MHD_UNSIGNED_LONG_LONG wait_ms;
	s->has_resumed = false;
	if (s->second_listener >= 0)
		accept_on_second_listener(s);
	mhd.MHD_run(s->daemon);
	return s->has_resumed || (mhd.MHD_get_timeout(s->daemon, &wait_ms) == MHD_YES && wait_ms == 0);
}

int http_server_fd(const struct http_server *s)
{
	return s->epoll;
}

static void refuse_while_closing(void *, struct http_request *r)
{
	http_respond(r, MHD_HTTP_SERVICE_UNAVAILABLE, "text/plain", SLICE("The server is stopping.\n"), NULL);
}

void http_server_close(struct http_server *s)
{
	s->handler = refuse_while_closing;
	mhd.MHD_quiesce_daemon(s->daemon);
	for (int i = 0; i < FINAL_STEPS; i++) /* to send the last responses */
		http_server_step(s);
	mhd.MHD_stop_daemon(s->daemon);
	close(s->epoll);
	free(s);
}
