#include "etcd_cluster.h"

#include <stdlib.h>

#include "base/out_of_memory.h"
#include "net/libcurl.h"

enum { RESPONSE_LIMIT = 4 << 20 };

struct exchange {
	struct exchange *next;
	CURL *http;
	void *tag;
	bool is_watch;
	struct buf body;  /* the unparsed part */
	json_t *response; /* owned; of a watch, its latest message */
};

struct etcd_gateway {
	CURLM *multi;
	struct exchange *open;
};

struct etcd_gateway *etcd_gateway_open(struct err *e)
{
	if (libcurl_load(e) != 0)
		return NULL;
	CURLM *multi = libcurl.curl_multi_init();
	if (!multi) {
		err_set(e, "cannot initialize libcurl");
		return NULL;
	}
	struct etcd_gateway *g = xcalloc(1, sizeof *g);
	g->multi = multi;
	return g;
}

/* Streams wrap a message in "result", and an error in "error". */
static json_t *parse_message(struct slice text)
{
	struct err e;
	json_t *whole = json_read(text, &e), *message = NULL, *error = json_get(whole, "error");
	error = json_is_object(error) ? error : whole;
	if (json_get(error, "message"))
		message = etcd_error((int)json_get_int(error, "code", json_get_int(error, "grpc_code", GRPC_UNAVAILABLE)),
			json_get_string(error, "message", ""));
	else if (json_is_object(whole))
		message = json_incref(json_is_object(json_get(whole, "result")) ? json_get(whole, "result") : whole);
	json_decref(whole);
	return message;
}

static size_t receive(char *bytes, size_t size, size_t count, void *arg)
{
	struct exchange *x = arg;
	buf_add(&x->body, bytes, size * count);
	for (const char *end; x->is_watch && (end = memchr(x->body.s, '\n', x->body.n));) {
		size_t n = (size_t)(end + 1 - x->body.s);
		json_decref(x->response);
		x->response = parse_message((struct slice){ x->body.s, n });
		memmove(x->body.s, x->body.s + n, x->body.n - n);
		x->body.n -= n;
		if (!json_get(x->response, "created") || json_get(x->response, "canceled"))
			return 0; /* ends the transfer */
	}
	return x->body.n < RESPONSE_LIMIT ? size * count : 0;
}

void etcd_gateway_send(struct etcd_gateway *g, int port, const char *path, const json_t *request, int64_t timeout_ms,
	void *tag)
{
	struct exchange *x = xcalloc(1, sizeof *x);
	char *url = xasprintf("http://127.0.0.1:%d/v3/%s", port, path);
	struct buf body = BUF_EMPTY;
	*x = (struct exchange){ .next = g->open, .http = libcurl.curl_easy_init(), .tag = tag,
		.is_watch = !strcmp(path, "watch") };
	if (!x->http)
		out_of_memory();
	g->open = x;
	json_print(&body, request);
	libcurl.curl_easy_setopt(x->http, CURLOPT_URL, url);
	libcurl.curl_easy_setopt(x->http, CURLOPT_PROXY, "");
	libcurl.curl_easy_setopt(x->http, CURLOPT_COPYPOSTFIELDS, buf_cstr(&body));
	libcurl.curl_easy_setopt(x->http, CURLOPT_TIMEOUT_MS, (long)timeout_ms);
	libcurl.curl_easy_setopt(x->http, CURLOPT_NOSIGNAL, 1L);
	libcurl.curl_easy_setopt(x->http, CURLOPT_WRITEFUNCTION, receive);
	libcurl.curl_easy_setopt(x->http, CURLOPT_WRITEDATA, x);
	libcurl.curl_multi_add_handle(g->multi, x->http);
	buf_done(&body);
	free(url);
}

static void drop(struct etcd_gateway *g, struct exchange **link)
{
	struct exchange *x = *link;
	*link = x->next;
	libcurl.curl_multi_remove_handle(g->multi, x->http);
	libcurl.curl_easy_cleanup(x->http);
	json_decref(x->response);
	buf_done(&x->body);
	free(x);
}

json_t *etcd_gateway_next(struct etcd_gateway *g, void **tag)
{
	int count;
	libcurl.curl_multi_perform(g->multi, &count);
	const CURLMsg *done = libcurl.curl_multi_info_read(g->multi, &count);
	struct exchange **link = &g->open;
	if (!done)
		return NULL;
	while ((*link)->http != done->easy_handle)
		link = &(*link)->next;
	struct exchange *x = *link;
	json_t *response = x->response ? json_incref(x->response) : parse_message(buf_as_slice(&x->body));
	if (!response)
		response = etcd_error(GRPC_UNAVAILABLE, done->data.result == CURLE_OPERATION_TIMEDOUT ?
			"etcdserver: request timed out" : "the etcd member sent no valid response");
	*tag = x->tag;
	drop(g, link);
	return response;
}

void etcd_gateway_close(struct etcd_gateway *g)
{
	if (!g)
		return;
	while (g->open)
		drop(g, &g->open);
	libcurl.curl_multi_cleanup(g->multi);
	free(g);
}
