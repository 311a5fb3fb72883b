/* canvas_client.h - HTTP requests for one Canvas assignment, with retries.
 *
 * The token goes only to the scheme, host and port of the assignment's URL. No redirect is followed automatically. */
#ifndef DLAB_CANVAS_CLIENT_H
#define DLAB_CANVAS_CLIENT_H

#include "arena.h"
#include "json.h"
#include "libcurl.h"

#define CANVAS_URL_FORM "https://SCHOOL/courses/N/assignments/N"

enum { HTTP_OK = 200, HTTP_CREATED = 201, HTTP_REDIRECT = 300, HTTP_BAD_REQUEST = 400, HTTP_UNAUTHORIZED = 401 };
enum { HTTP_FORBIDDEN = 403, HTTP_NOT_FOUND = 404, HTTP_NOT_ALLOWED = 405, HTTP_TOO_MANY = 429 };
enum { HTTP_SERVER_ERROR = 500, HTTP_NOT_IMPLEMENTED = 501 };

struct canvas {
	struct arena arena;         /* for the caller's URLs and forms too */
	CURL *curl;                 /* owned */
	struct curl_slist *headers; /* owned; with the token */
	const char *url, *origin;   /* of the assignment in the API, without a final slash */
	int failures;               /* requests in a row that got a server error or no reply, despite retries */

	/* Of the last request. */
	long status; /* 0 if there was no reply */
	struct buf body;
	const char *location, *next_page; /* from the headers; or NULL */
	curl_off_t retry_after_s;
	CURLcode result;
	char why[CURL_ERROR_SIZE];
};

struct canvas_request {
	const char *method, *url;
	const char *form; /* URL-encoded; or NULL */
	curl_mime *file;  /* a multipart body, which is sent without the token; or NULL */
	bool once;        /* repeating it could repeat its effect, so it is retried only if it was throttled */
};

/* `url` is the assignment's address in a browser or in the API. canvas_close is needed after an error too. */
int canvas_open(struct canvas *, const char *url, const char *token, struct err *);
void canvas_close(struct canvas *);
/* Returns the status. */
long canvas_send(struct canvas *, struct canvas_request);
/* Exponential backoff, or as long as the last reply asks. */
void canvas_wait(const struct canvas *, unsigned tries);
bool canvas_owns_url(struct canvas *, const char *url);
/* Percent-encodes the text, in the arena. */
const char *canvas_escape(struct canvas *, const char *text);

/* The body of a successful reply; owned. NULL if the request failed, or the body is not JSON. */
json_t *canvas_json(struct canvas *);
/* ` Canvas says: "..."`, or "". */
const char *canvas_message(struct canvas *);
bool canvas_is_throttled(const struct canvas *);
/* The token or the server does not allow the request, so repeating it is useless. */
bool canvas_is_refusal(const struct canvas *);
/* Whether requests about other students may still succeed after this error. */
bool canvas_error_is_local(struct canvas *);
/* Describes why the last reply is not what was expected. Returns -1. */
int canvas_fail(struct canvas *, struct err *);

#endif
