#include "gateway.h"

#include <ctype.h>
#include <stdlib.h>
#include <strings.h>
#include <unistd.h>

#include "share_link.h"

enum { SESSION_BYTES = 100 }; /* room for the fields that the client adds */

/* --- who may ask --- */

/* A name that begins with a dot stands for all below it. Any port is accepted, because a tunnel may change it. */
static bool host_is(const char *host, const char *name)
{
	const char *at = strcasestr(host, name), *port = at ? at + strlen(name) : NULL;
	if (!at || (at != host && *name != '.'))
		return false;
	return !*port || (*port == ':' && !port[1 + strspn(port + 1, "0123456789")]);
}

/* No website can own a name below .localhost, and so none can rebind it (RFC 6761, section 6.3). */
static bool is_loopback_host(const char *host)
{
	return host_is(host, "localhost") || host_is(host, ".localhost") || host_is(host, "127.0.0.1") ||
		host_is(host, "[::1]");
}

static const char *authority_of(const char *url)
{
	const char *mark = url ? strstr(url, "://") : NULL;
	return mark ? mark + strlen("://") : "";
}

/* A codespace's proxy may replace its public name with localhost:PORT in Host, in Origin, or in both. */
static const char *local_name(const struct gateway *g, const char *name)
{
	bool is_forwarded = g->forwarded_url && strcasecmp(name, authority_of(g->forwarded_url)) == 0;
	return is_forwarded && !is_loopback_host(name) ? g->local_host : name;
}

/* A page that this machine serves, on any port, such as the learner's own front end. 0.0.0.0 and [::] are
 * accepted only here, and not as the Host: browsers let websites reach them, and then omit Sec-Fetch-Site. */
static bool is_local_origin(const struct gateway *g, const char *origin)
{
	const char *host = local_name(g, authority_of(origin));
	return is_loopback_host(host) || host_is(host, "0.0.0.0") || host_is(host, "[::]");
}

/* A browser sends no Origin when a page embeds an image or a script. A link to the index is harmless. */
static bool is_from_other_site(const struct http_request *r)
{
	const char *site = http_header(r, "Sec-Fetch-Site");
	if (http_header(r, "Origin"))
		return !r->allowed_origin;
	return site && strstr(site, "-site") && strcmp(r->path, "/") != 0;
}

/* Otherwise any website could use the cluster through the user's browser, directly or by DNS rebinding. */
static int check_sender(struct gateway *g, const struct http_request *r, struct err *e)
{
	const char *origin = http_header(r, "Origin");
	if (origin && !r->allowed_origin && !g->refused_origin)
		g->refused_origin = xstrdup(origin);
	if (!r->host || !is_loopback_host(local_name(g, r->host)))
		return err_set(e, "send requests to localhost or 127.0.0.1; any other Host header is refused");
	return is_from_other_site(r) ? err_set(e, "requests from a web page that is not on localhost are refused") : 0;
}

static bool is_preflight(const struct http_request *r)
{
	return r->allowed_origin && strcmp(r->method, "OPTIONS") == 0 && http_header(r, "Access-Control-Request-Method");
}

/* Every path passes, so that the page can read why dlab refuses the request itself. */
static void answer_preflight(struct http_request *r)
{
	static const char *const headers[] = { "Access-Control-Allow-Methods", "*", "Access-Control-Allow-Headers", "*",
		"Access-Control-Max-Age", "600", NULL };
	http_respond(r, HTTP_OK, "text/plain", SLICE("\n"), headers);
}

/* The page's relative links need the final slash. */
static void redirect_to_page(struct http_request *r)
{
	char *location = xasprintf("%s/", share_token());
	http_respond(r, HTTP_REDIRECT, "text/plain", SLICE("Add / to the address.\n"),
		(const char *const[]){ "Location", location, NULL });
	free(location);
}

/* Removes the token from the path, or else answers the request. Other sites do not know it, so any Host will do. */
static bool take_token(struct http_request *r)
{
	static const char advice[] = "This address is incomplete or out of date. Use the one on the lecturer's screen.";
	r->path = share_strip_token(r->path);
	if (r->path && *r->path)
		return true;
	if (r->path)
		redirect_to_page(r);
	else if (http_wants_html(r))
		http_respond(r, HTTP_FORBIDDEN, "text/plain", slice_of(advice), NULL);
	else
		http_refuse(r, HTTP_FORBIDDEN, "%s", advice);
	return false;
}

/* --- routes --- */

struct request_path {
	int node; /* or ALL_NODES or ANY_NODE */
	const char *type;
	bool is_from_page;
};

static bool is_type_name(const char *name)
{
	for (const char *c = name; *c; c++)
		if (!isalnum((unsigned char)*c) && !strchr("_-.", *c))
			return false;
	return isalnum((unsigned char)*name) && strlen(name) + strlen("_ok") <= NAME_MAX_BYTES;
}

static int parse_request_path(struct request_path *out, const struct lanes *lanes, const char *path, struct err *e)
{
	bool is_from_page = strncmp(path, PAGE_PREFIX, strlen(PAGE_PREFIX)) == 0;
	path += is_from_page ? strlen(PAGE_PREFIX) : *path == '/';
	const char *slash = strchr(path, '/');
	*out = (struct request_path){ .node = ANY_NODE, .type = slash ? slash + 1 : path, .is_from_page = is_from_page };
	if (!is_type_name(out->type))
		return err_set(e, "the path must be /TYPE or /NODE/TYPE; GET / lists the requests");
	if (!slash)
		return 0;
	struct slice name = { path, (size_t)(slash - path) };
	out->node = slice_is(name, "all") ? ALL_NODES : lane_find(lanes, name);
	if (slice_is(name, "all") || lane_is_node(lanes, out->node))
		return 0;
	return err_set(e, "there is no node %.*s; the nodes are %s", SLICE_ARG(name), lanes_node_list(lanes).s);
}

static bool is_get(const struct http_request *r)
{
	return strcmp(r->method, "GET") == 0 || strcmp(r->method, "HEAD") == 0;
}

static void serve_index(const struct gateway *g, struct http_request *r)
{
	struct buf text = BUF_EMPTY, base = BUF_EMPTY;
	buf_slice(&base, slice_of(r->host));
	if (g->audience->is_shared)
		buf_printf(&base, "/%s", share_token());
	curl_print_index(&text, &g->requests, buf_cstr(&base), g->audience->is_shared);
	buf_done(&base);
	http_respond(r, HTTP_OK, "text/plain; charset=utf-8", buf_as_slice(&text), NULL);
	buf_done(&text);
}

static bool is_too_long(const json_t *body)
{
	struct buf text = BUF_EMPTY;
	json_print(&text, body);
	size_t bytes = text.n;
	buf_done(&text);
	return bytes > RUN_REQUEST_BYTES - SESSION_BYTES;
}

static void serve_call(struct gateway *g, struct http_request *r, struct request_path path)
{
	struct err e;
	json_t *body = r->is_too_large ? NULL : request_body_read(&g->requests, path.type, r, &e);
	if (r->is_too_large || is_too_long(body))
		http_refuse(r, HTTP_TOO_LARGE, "a request may have at most %d bytes of JSON",
			RUN_REQUEST_BYTES - SESSION_BYTES);
	else if (!body)
		http_refuse(r, HTTP_BAD_REQUEST, "%s", e.text);
	else if (served_requests_admit(&g->requests, path.type, &e) != 0)
		http_refuse(r, HTTP_FORBIDDEN, "%s", e.text);
	else if (path.is_from_page || g->audience->is_shared)
		audience_call(g->audience, r, path.node, body, path.is_from_page);
	else
		cluster_client_call(g->client, path.node, json_incref(body), http_respond_with_result, r);
	json_decref(body);
}

static void refuse_method(const struct gateway *g, struct http_request *r, const char *type)
{
	bool reads = served_has_use(&g->requests, type, CALL_READS);
	r->allowed_methods = reads ? "GET, HEAD, POST" : "POST";
	http_refuse(r, HTTP_WRONG_METHOD, "%s needs %sPOST, as in `curl -X POST`; GET / lists the requests", type,
		reads ? "GET or " : "");
}

static void route_request(struct gateway *g, struct http_request *r)
{
	struct request_path path;
	struct err e;
	g->calls++;
	if (is_get(r) && page_serve(g->audience, r))
		return;
	if (is_get(r) && strcmp(r->path, "/") == 0)
		serve_index(g, r);
	else if (parse_request_path(&path, &g->requests.play->lanes, r->path, &e) != 0)
		http_refuse(r, HTTP_NOT_FOUND, "%s", e.text);
	else if (g->audience->is_shared && !visitor_may_send(&g->requests, path.type))
		http_refuse(r, HTTP_FORBIDDEN, "visitors can send only the lab's data requests, not %s", path.type);
	else if (strcmp(r->method, "POST") == 0 || (is_get(r) && served_has_use(&g->requests, path.type, CALL_READS)))
		serve_call(g, r, path);
	else if (g->requests.lab && !served_call(&g->requests, path.type))
		http_refuse(r, HTTP_NOT_FOUND, "%s has no request %s; GET / lists the requests. A type of your own needs POST",
			g->requests.lab->id, path.type);
	else
		refuse_method(g, r, path.type);
}

static void admit_request(void *gateway, struct http_request *r)
{
	struct gateway *g = gateway;
	struct err e;
	if (is_local_origin(g, http_header(r, "Origin")))
		r->allowed_origin = http_header(r, "Origin");
	if (!g->audience->is_shared && check_sender(g, r, &e) != 0)
		http_refuse(r, HTTP_FORBIDDEN, "%s", e.text);
	else if (is_preflight(r))
		answer_preflight(r);
	else if (!g->audience->is_shared || take_token(r))
		route_request(g, r);
}

/* --- the gateway --- */

static void close_ipv6_listener(const struct gateway *g)
{
	if (g->ipv6_listener >= 0)
		close(g->ipv6_listener);
}

struct gateway *gateway_open(struct live_commands *commands, int listener, const struct serve_options *o,
	struct err *e)
{
	struct gateway *g = xcalloc(1, sizeof *g);
	g->ipv6_listener = o->address ? -1 : listener_open_ipv6(listener_port(listener));
	g->server = http_server_open(listener, g->ipv6_listener, admit_request, g, e);
	if (!g->server) {
		close_ipv6_listener(g);
		free(g);
		return NULL;
	}
	g->local_host = xasprintf("localhost:%d", listener_port(listener));
	g->forwarded_url = listener_forwarded_url(listener_port(listener));
	served_requests_init(&g->requests, commands);
	g->client = cluster_client_new(&g->requests);
	g->audience = audience_new(&g->requests, g->client, o->is_shared);
	return g;
}

bool gateway_step(struct gateway *g)
{
	cluster_client_step(g->client);
	if (!audience_is_paused(g->audience))
		page_feeds_step(g->audience->feeds);
	return http_server_step(g->server);
}

void gateway_close(struct gateway *g)
{
	if (!g)
		return;
	cluster_client_free(g->client);
	http_server_close(g->server);
	close_ipv6_listener(g);
	audience_free(g->audience);
	served_requests_done(&g->requests);
	free(g->refused_origin);
	free(g->local_host);
	free(g->forwarded_url);
	free(g);
}
