#include "canvas.h"

#include <stdio.h>
#include <strings.h>
#include <unistd.h>

#include "base/buf_take.h"
#include "base/compare.h"
#include "grade/intake/records.h"

enum { TRIES = 6, TIMEOUT_S = 30, UPLOAD_TIMEOUT_S = 120, REPLY_BYTES = 64 << 20 };
enum { BACKOFF_US = 100000, WAIT_MAX_S = 300, WAIT_QUIETLY_S = 5 };
enum { FAILURES_MAX = 3 /* in a row; then the cause is probably the server, and repeating is useless */ };

/* --- URLs --- */

/* "scheme://host:port", or "" if the URL is malformed. */
static const char *origin_of(struct arena *a, const char *url)
{
	CURLU *parsed = libcurl.curl_url();
	char *scheme = NULL, *host = NULL, *port = NULL;
	bool valid = parsed && libcurl.curl_url_set(parsed, CURLUPART_URL, url, CURLU_GUESS_SCHEME) == CURLUE_OK &&
		libcurl.curl_url_get(parsed, CURLUPART_SCHEME, &scheme, 0) == CURLUE_OK &&
		libcurl.curl_url_get(parsed, CURLUPART_HOST, &host, 0) == CURLUE_OK &&
		libcurl.curl_url_get(parsed, CURLUPART_PORT, &port, CURLU_DEFAULT_PORT) == CURLUE_OK;
	const char *origin = valid ? arena_printf(a, "%s://%s:%s", scheme, host, port) : "";
	libcurl.curl_free(scheme);
	libcurl.curl_free(host);
	libcurl.curl_free(port);
	libcurl.curl_url_cleanup(parsed);
	return origin;
}

bool canvas_owns_url(struct canvas *c, const char *url)
{
	return *c->origin && strcasecmp(origin_of(&c->arena, url), c->origin) == 0;
}

static const char *api_url(struct arena *a, const char *url)
{
	const char *host = strstr(url, "://") ? strstr(url, "://") + strlen("://") : url, *path = host + strcspn(host, "/");
	size_t n = strlen(path);
	while (n && path[n - 1] == '/')
		n--;
	return arena_printf(a, "%.*s%s%.*s", (int)(path - url), url, starts_with(path, "/courses/") ? "/api/v1" : "",
		(int)n, path);
}

const char *canvas_escape(struct canvas *c, const char *text)
{
	char *escaped = libcurl.curl_easy_escape(c->curl, text, 0);
	const char *copy = arena_printf(&c->arena, "%s", escaped ? escaped : "");
	libcurl.curl_free(escaped);
	return copy;
}

/* --- requests --- */

static size_t take_body(char *data, size_t size, size_t n, void *canvas)
{
	struct canvas *c = canvas;
	if (c->body.n <= REPLY_BYTES)
		buf_add(&c->body, data, size * n);
	return size * n;
}

/* Link: <URL>; rel="current",<URL>; rel="next" (doc/api/pagination.md in Canvas's source) */
static void take_links(struct canvas *c, const char *links)
{
	const char *relation = strstr(links, "rel=\"next\"");
	const char *end = relation ? memrchr(links, '>', (size_t)(relation - links)) : NULL;
	const char *start = end ? memrchr(links, '<', (size_t)(end - links)) : NULL;
	if (start)
		c->next_page = arena_printf(&c->arena, "%.*s", (int)(end - start - 1), start + 1);
}

/* NULL if the line is another header. `name` ends with the colon. */
static const char *header_value(struct arena *a, struct slice line, const char *name)
{
	if (line.n < strlen(name) || strncasecmp(line.s, name, strlen(name)) != 0)
		return NULL;
	char *value = arena_printf(a, "%.*s", SLICE_ARG(line)) + strlen(name);
	value[strcspn(value, "\r\n")] = '\0';
	return value + strspn(value, " \t");
}

static size_t take_header(char *data, size_t size, size_t n, void *canvas)
{
	struct canvas *c = canvas;
	const struct slice line = { data, size * n };
	const char *links = header_value(&c->arena, line, "link:"), *location = header_value(&c->arena, line, "location:");
	if (links)
		take_links(c, links);
	if (location)
		c->location = location;
	return line.n;
}

int canvas_open(struct canvas *c, const char *url, const char *token, struct err *e)
{
	*c = (struct canvas){ 0 };
	arena_init(&c->arena);
	if (libcurl_load(e) != 0)
		return -1;
	c->curl = libcurl.curl_easy_init();
	c->url = api_url(&c->arena, url);
	c->origin = origin_of(&c->arena, url);
	c->headers = libcurl.curl_slist_append(NULL, arena_printf(&c->arena, "Authorization: Bearer %s", token));
	c->headers = libcurl.curl_slist_append(c->headers, "Accept: application/json");
	return c->curl ? 0 : err_set(e, "cannot initialize libcurl");
}

void canvas_close(struct canvas *c)
{
	if (c->curl) {
		libcurl.curl_easy_cleanup(c->curl);
		libcurl.curl_slist_free_all(c->headers);
	}
	buf_done(&c->body);
	arena_done(&c->arena);
}

static void set_options(struct canvas *c, const struct canvas_request *r)
{
	libcurl.curl_easy_reset(c->curl);
	certificates_choose(c->curl);
	libcurl.curl_easy_setopt(c->curl, CURLOPT_USERAGENT, "dlab/" DLAB_VERSION);
	libcurl.curl_easy_setopt(c->curl, CURLOPT_TIMEOUT, (long)(r->file ? UPLOAD_TIMEOUT_S : TIMEOUT_S));
	libcurl.curl_easy_setopt(c->curl, CURLOPT_NOSIGNAL, 1L);
	libcurl.curl_easy_setopt(c->curl, CURLOPT_WRITEFUNCTION, take_body);
	libcurl.curl_easy_setopt(c->curl, CURLOPT_WRITEDATA, c);
	libcurl.curl_easy_setopt(c->curl, CURLOPT_HEADERFUNCTION, take_header);
	libcurl.curl_easy_setopt(c->curl, CURLOPT_HEADERDATA, c);
	libcurl.curl_easy_setopt(c->curl, CURLOPT_ERRORBUFFER, c->why);
	libcurl.curl_easy_setopt(c->curl, CURLOPT_URL, r->url);
	libcurl.curl_easy_setopt(c->curl, CURLOPT_CUSTOMREQUEST, r->method);
	/* libcurl itself repeats a request if a reused connection closes without a reply. */
	libcurl.curl_easy_setopt(c->curl, CURLOPT_FRESH_CONNECT, (long)(r->once && !r->file));
	if (r->form)
		libcurl.curl_easy_setopt(c->curl, CURLOPT_POSTFIELDS, r->form);
	if (r->file)
		libcurl.curl_easy_setopt(c->curl, CURLOPT_MIMEPOST, r->file);
	else if (canvas_owns_url(c, r->url))
		libcurl.curl_easy_setopt(c->curl, CURLOPT_HTTPHEADER, c->headers);
}

/* After an address with HTTPS, no request may use plain HTTP. libcurl's option for this depends on its version. */
static bool allows_scheme(struct canvas *c, const char *url)
{
	const char *origin = origin_of(&c->arena, url);
	if (starts_with(origin, "https:") || (starts_with(origin, "http:") && starts_with(c->origin, "http:")))
		return true;
	snprintf(c->why, sizeof c->why, "%.150s is not a valid https:// address", url);
	return false;
}

static void perform(struct canvas *c, const char *url)
{
	const char *redirect = NULL;
	c->status = 0;
	c->body.n = 0;
	c->retry_after_s = 0;
	c->location = c->next_page = NULL;
	c->result = allows_scheme(c, url) ? libcurl.curl_easy_perform(c->curl) : CURLE_UNSUPPORTED_PROTOCOL;
	if (c->result == CURLE_OK) {
		libcurl.curl_easy_getinfo(c->curl, CURLINFO_RESPONSE_CODE, &c->status);
		libcurl.curl_easy_getinfo(c->curl, CURLINFO_RETRY_AFTER, &c->retry_after_s);
		libcurl.curl_easy_getinfo(c->curl, CURLINFO_REDIRECT_URL, &redirect);
	}
	buf_cstr(&c->body);
	if (redirect) /* unlike the header, it is never relative */
		c->location = arena_printf(&c->arena, "%s", redirect);
}

/* Canvas uses 403 both for a missing permission and for too many requests. */
bool canvas_is_throttled(const struct canvas *c)
{
	return c->status == HTTP_TOO_MANY || (c->status >= HTTP_BAD_REQUEST && c->retry_after_s > 0) ||
		(c->status == HTTP_FORBIDDEN && strstr(c->body.s, "Rate Limit"));
}

bool canvas_is_refusal(const struct canvas *c)
{
	if (c->status == HTTP_UNAUTHORIZED) /* but not an invalid token */
		return strstr(c->body.s, "\"unauthorized\"") || strstr(c->body.s, "scopes");
	return !canvas_is_throttled(c) && (c->status == HTTP_FORBIDDEN || c->status == HTTP_NOT_FOUND ||
		c->status == HTTP_NOT_ALLOWED || c->status == HTTP_NOT_IMPLEMENTED);
}

static bool has_failed(const struct canvas *c)
{
	return c->status == 0 || (c->status >= HTTP_SERVER_ERROR && c->status != HTTP_NOT_IMPLEMENTED);
}

static bool should_retry(const struct canvas *c, const struct canvas_request *r)
{
	if (r->once && has_failed(c))
		return false;
	return canvas_is_throttled(c) ? c->retry_after_s <= WAIT_MAX_S : has_failed(c) && c->failures < FAILURES_MAX;
}

void canvas_wait(const struct canvas *c, unsigned tries)
{
	if (c->retry_after_s <= 0 || c->retry_after_s > WAIT_MAX_S) {
		usleep((unsigned)BACKOFF_US << tries);
		return;
	}
	if (c->retry_after_s > WAIT_QUIETLY_S)
		fprintf(stderr, "Waiting %lld s, as Canvas asks.\n", (long long)c->retry_after_s);
	sleep((unsigned)c->retry_after_s);
}

long canvas_send(struct canvas *c, struct canvas_request r)
{
	set_options(c, &r);
	perform(c, r.url);
	for (unsigned tries = 1; tries < TRIES && should_retry(c, &r); tries++) {
		canvas_wait(c, tries);
		perform(c, r.url);
	}
	if (!r.once)
		c->failures = has_failed(c) ? c->failures + 1 : 0;
	return c->status;
}

/* --- replies --- */

json_t *canvas_json(struct canvas *c)
{
	bool succeeded = c->status == HTTP_OK || c->status == HTTP_CREATED;
	return succeeded ? json_read(buf_as_slice(&c->body), IGNORED_ERROR) : NULL;
}

const char *canvas_message(struct canvas *c)
{
	struct buf message = BUF_EMPTY;
	canvas_reply_print_error(&message, buf_as_slice(&c->body));
	return buf_take(&c->arena, &message).s;
}

/* The request reached the server, which then hung or closed the connection. */
static bool was_dropped(CURLcode result)
{
	return result == CURLE_OPERATION_TIMEDOUT || result == CURLE_GOT_NOTHING || result == CURLE_RECV_ERROR ||
		result == CURLE_PARTIAL_FILE || result == CURLE_HTTP2_STREAM;
}

/* Canvas may refuse a single student, for example one in a section that the token's owner cannot grade. It can use 401
 * for that too, but then gives the status "unauthorized", which it does not for an invalid token. */
bool canvas_error_is_local(struct canvas *c)
{
	if (c->status == HTTP_UNAUTHORIZED)
		return strstr(buf_cstr(&c->body), "\"unauthorized\"");
	if (c->status == 0)
		return was_dropped(c->result) && c->failures < FAILURES_MAX;
	return c->status >= HTTP_BAD_REQUEST && !canvas_is_throttled(c);
}

int canvas_fail(struct canvas *c, struct err *e)
{
	if (c->status == 0)
		return err_set(e, "cannot reach %s: %s", c->url, c->why);
	if (c->status < HTTP_BAD_REQUEST && c->location)
		return err_set(e, "%s redirects to %.200s (HTTP %ld). Check that the URL has the form " CANVAS_URL_FORM, c->url,
			c->location, c->status);
	if (c->status < HTTP_BAD_REQUEST)
		return err_set(e, "%s did not answer as Canvas does (HTTP %ld); it may be a login page. Check that the URL has "
			"the form " CANVAS_URL_FORM, c->url, c->status);
	if (c->retry_after_s > 0)
		return err_set(e, "%s returned HTTP %ld, and asks to try again in %lld s.%s", c->url, c->status,
			(long long)c->retry_after_s, canvas_message(c));
	if (c->status == HTTP_UNAUTHORIZED)
		return err_set(e, "%s denied access (HTTP 401); check the token in $CANVAS_TOKEN.%s", c->url,
			canvas_message(c));
	return err_set(e, "%s returned HTTP %ld.%s", c->url, c->status, canvas_message(c));
}
