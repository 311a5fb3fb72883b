#include "push.h"

#include <curl/curl.h>
#include <stdlib.h>
#include <unistd.h>

#include "identity.h"

enum { TRIES = 6, TIMEOUT_S = 30 };
enum { DONE = 200, CREATED = 201, BROKEN = 500 };
enum { INVALID = 400, DENIED = 401, FORBIDDEN = 403, NO_SUCH = 404, TOO_MANY = 429 };

struct platform {
	CURL *curl;                 /* owned */
	struct curl_slist *headers; /* owned */
	const char *url;            /* borrowed */
	struct buf said;            /* what it answered */
	char why[CURL_ERROR_SIZE];
};

static size_t take(char *data, size_t size, size_t n, void *ctx)
{
	buf_add(ctx, data, size * n);
	return size * n;
}

static int platform_open(struct platform *p, const char *url, const char *token, struct err *e)
{
	char *says_who = xasprintf("Authorization: Bearer %s", token);
	*p = (struct platform){ .curl = curl_easy_init(), .headers = curl_slist_append(NULL, says_who), .url = url };
	free(says_who);
	if (!p->curl)
		return err_set(e, "cannot initialize libcurl");
	curl_easy_setopt(p->curl, CURLOPT_HTTPHEADER, p->headers);
	curl_easy_setopt(p->curl, CURLOPT_CUSTOMREQUEST, "PUT");
#if LIBCURL_VERSION_NUM >= 0x075500
	curl_easy_setopt(p->curl, CURLOPT_PROTOCOLS_STR, "http,https");
#else
	curl_easy_setopt(p->curl, CURLOPT_PROTOCOLS, (long)(CURLPROTO_HTTP | CURLPROTO_HTTPS));
#endif
	curl_easy_setopt(p->curl, CURLOPT_USERAGENT, "dlab/" DLAB_VERSION);
	curl_easy_setopt(p->curl, CURLOPT_TIMEOUT, (long)TIMEOUT_S);
	curl_easy_setopt(p->curl, CURLOPT_NOSIGNAL, 1L);
	curl_easy_setopt(p->curl, CURLOPT_WRITEFUNCTION, take);
	curl_easy_setopt(p->curl, CURLOPT_WRITEDATA, &p->said);
	curl_easy_setopt(p->curl, CURLOPT_ERRORBUFFER, p->why);
	return 0;
}

static void platform_close(struct platform *p)
{
	curl_easy_cleanup(p->curl);
	curl_slist_free_all(p->headers);
	buf_done(&p->said);
}

/* Canvas says 403 both to who may not, and to who asks too fast. */
static bool is_busy(const struct platform *p, long status)
{
	return status == TOO_MANY || status >= BROKEN ||
		(status == FORBIDDEN && p->said.n && memmem(p->said.s, p->said.n, "Rate Limit", 10));
}

struct recipient {
	const char *path, *kind, *id;
};

static struct recipient recipient_of(const json_t *person)
{
	const struct recipient ways[] = {
		{ "submissions/", "ID", person_get(person, "canvas_id") },
		{ "anonymous_submissions/", "anonymous ID", person_get(person, "anonymous_id") },
		{ "submissions/sis_user_id:", "SIS ID", person_get(person, "number") },
		{ "submissions/sis_login_id:", "login", person_login(person) },
	};
	size_t i = 0;
	while (i + 1 < ARRAY_LEN(ways) && !*ways[i].id)
		i++;
	return ways[i];
}

/* The status of its answer; 0 when there was none. Who is busy is asked again, later and later. */
static long put(struct platform *p, struct recipient who, double points)
{
	char *name = curl_easy_escape(p->curl, who.id, 0);
	char *to = xasprintf("%s%s%s%s", p->url, *p->url && strchr(p->url, '\0')[-1] == '/' ? "" : "/", who.path, name);
	curl_free(name);
	struct buf form = BUF_EMPTY;
	long status = 0;
	buf_str(&form, "submission[posted_grade]=");
	grade_print(&form, points);
	curl_easy_setopt(p->curl, CURLOPT_URL, to);
	curl_easy_setopt(p->curl, CURLOPT_POSTFIELDS, buf_cstr(&form));
	for (unsigned i = 0; i < TRIES; i++) {
		if (i > 0)
			usleep(100000u << i);
		p->said.n = 0;
		status = 0;
		if (curl_easy_perform(p->curl) == CURLE_OK)
			curl_easy_getinfo(p->curl, CURLINFO_RESPONSE_CODE, &status);
		if (status != 0 && !is_busy(p, status))
			break;
	}
	buf_done(&form);
	free(to);
	return status;
}

static int cannot(const struct platform *p, long status, struct err *e)
{
	return status == 0 ? err_set(e, "cannot reach %s: %s", p->url, p->why) :
		status == DENIED ? err_set(e, "%s denied access (HTTP %ld); check the token in $CANVAS_TOKEN", p->url, status) :
			err_set(e, "%s returned HTTP %ld", p->url, status);
}

/* Canvas may refuse a single student, for example one in a section that the token's owner cannot grade. It can use 401
 * for that too, but then gives the status "unauthorized", which it does not for an invalid token. */
static bool concerns_one_student(struct platform *p, long status)
{
	if (status == DENIED)
		return strstr(buf_cstr(&p->said), "\"unauthorized\"");
	return status >= INVALID && !is_busy(p, status);
}

/* 1 if the score was accepted, 0 if not; -1 and an error if no other score would be either. */
static int push_one(struct platform *p, const char *who, const json_t *person, double points, json_t *rejected,
	struct err *e)
{
	struct recipient to = recipient_of(person);
	if (!*to.id) {
		warning_add(rejected, "the score of %s was not sent: no Canvas ID or login is known (see --roster)", who);
		return 0;
	}
	long status = put(p, to, points);
	if (status == DONE || status == CREATED)
		return 1;
	if (!concerns_one_student(p, status))
		return cannot(p, status, e);
	if (status == NO_SUCH)
		warning_add(rejected, "the score of %s was rejected: Canvas cannot find the assignment or the %s \"%s\"", who,
			to.kind, to.id);
	else
		warning_add(rejected, "the score of %s was rejected (HTTP %ld): check that the assignment is published, and that "
			"the token's owner may grade this student", who, status);
	return 0;
}

int push_scores(const char *url, const char *token, const struct class_results *r, json_t *rejected, struct err *e)
{
	struct platform p;
	int taken = platform_open(&p, url, token, e);
	for (const struct student_result *s = r->student; s < r->student + r->n; s++) {
		if (s->assigned_n && json_get(s->identity, "duplicate") && !json_get(s->identity, "earlier"))
			warning_add(rejected, "the score of %s was not sent: the student has several submissions", s->who);
		for (size_t i = 0; student_recipient(r, s, i) && taken >= 0; i++) {
			int rc = push_one(&p, s->who, student_recipient(r, s, i), assignment_total(r, s->points), rejected, e);
			taken = rc < 0 ? -1 : taken + rc;
		}
	}
	platform_close(&p);
	return taken;
}
