#include "canvas.h"

#include <math.h>
#include <stdio.h>
#include <stdlib.h>

#include "base/compare.h"
#include "grade/intake/records.h"

#define FILE_PREFIX "dlab-feedback-"
#define FILE_SUFFIX "-points.html"
#define COMMENT "Your test results are attached. Download the file and open it in a browser."
#define REPLACES " It replaces the earlier results."

enum { TRIES = 6 };

struct delivery {
	const struct canvas_assignment *assignment;
	struct canvas *canvas;
	const struct canvas_page *page;
	const char *url;         /* of the submission */
	const char *stem, *name; /* of the file; its stem ends with the version */
	json_t *submission;      /* owned; as last read */
	int64_t file;            /* 0 until it is uploaded */
};

/* --- comments --- */

static const json_t *comment_at(const json_t *submission, size_t i)
{
	return record_element(submission, "submission_comments", i);
}

static bool is_edited(const json_t *comment)
{
	return json_is_string(json_get(comment, "edited_at"));
}

static bool is_by_student(const struct canvas_assignment *a, const json_t *submission, const json_t *comment)
{
	char author[sizeof "-9223372036854775808"];
	snprintf(author, sizeof author, "%lld", (long long)canvas_id(comment, "author_id"));
	return json_get(a->submissions, author) || canvas_id(comment, "author_id") == canvas_id(submission, "user_id");
}

/* "" unless dlab made the comment. A student or a teammate may attach the page to a question. */
static const char *page_name(const struct canvas_assignment *a, const json_t *submission, const json_t *comment)
{
	const json_t *file = record_element(comment, "attachments", 0);
	const char *name = json_get_string(file, "display_name", json_text(file, "filename"));
	bool is_ours = is_edited(comment) || starts_with(json_text(comment, "comment"), COMMENT);
	return is_ours && starts_with(name, FILE_PREFIX) && !is_by_student(a, submission, comment) ? name : "";
}

static const json_t *latest_page(const struct canvas_assignment *a, const json_t *submission)
{
	const json_t *latest = NULL, *comment;
	for (size_t i = 0; (comment = comment_at(submission, i)); i++)
		if (*page_name(a, submission, comment) && (!latest || canvas_id(comment, "id") > canvas_id(latest, "id")))
			latest = comment;
	return latest;
}

/* Up to release 0.6.0, the name ended after the version. Canvas may add "-1" to any name. */
double canvas_feedback_score(const struct canvas_assignment *a, const json_t *submission)
{
	const char *name = page_name(a, submission, latest_page(a, submission));
	const char *dash = *name ? strchr(name + strlen(FILE_PREFIX), '-') : NULL;
	char *end = NULL;
	double points = dash ? strtod(dash + 1, &end) : 0;
	return end && starts_with(end, "-points") ? points : (double)NAN;
}

static bool is_delivered(const struct delivery *d)
{
	const json_t *latest = latest_page(d->assignment, d->submission);
	int64_t attempt = d->page->attempt;
	return starts_with(page_name(d->assignment, d->submission, latest), d->stem) &&
		(!attempt || json_get_int(latest, "attempt", attempt) == attempt);
}

static bool read_comments(struct delivery *d)
{
	struct canvas *c = d->canvas;
	canvas_send(c, (struct canvas_request){ .method = "GET",
		.url = arena_printf(&c->arena, "%s?include%%5B%%5D=submission_comments", d->url) });
	json_decref(d->submission);
	d->submission = canvas_json(c);
	return json_is_array(json_get(d->submission, "submission_comments")) &&
		canvas_id(d->submission, "user_id") == d->page->user;
}

/* Students see comments under the attempt that they belong to. */
static bool post_comment(struct delivery *d)
{
	struct canvas *c = d->canvas;
	long long attempt = d->page->attempt ? d->page->attempt : record_int(d->submission, "attempt");
	const char *form = arena_printf(&c->arena, "comment[text_comment]=%s&comment[file_ids][]=%lld%s%s",
		canvas_escape(c, latest_page(d->assignment, d->submission) ? COMMENT REPLACES : COMMENT), (long long)d->file,
		attempt ? arena_printf(&c->arena, "&comment[attempt]=%lld", attempt) : "",
		d->page->for_group ? "&comment[group_comment]=true" : "");
	long status = canvas_send(c, (struct canvas_request){ .method = "PUT", .url = d->url, .form = form, .once = true });
	return status == HTTP_OK || status == HTTP_CREATED;
}

/* A page stays if someone has edited its comment, or the token may not delete it. The new comment says which counts. */
static bool delete_earlier_pages(struct delivery *d)
{
	struct canvas *c = d->canvas;
	const json_t *latest = latest_page(d->assignment, d->submission), *comment;
	for (size_t i = 0; (comment = comment_at(d->submission, i)); i++) {
		if (comment == latest || !*page_name(d->assignment, d->submission, comment) || is_edited(comment))
			continue;
		long status = canvas_send(c, (struct canvas_request){ .method = "DELETE",
			.url = arena_printf(&c->arena, "%s/comments/%lld", d->url, (long long)canvas_id(comment, "id")) });
		if ((status < HTTP_OK || status >= HTTP_REDIRECT) && !canvas_is_refusal(c))
			return false;
	}
	return true;
}

/* --- the upload --- */

static void add_field(curl_mime *form, const char *name, const json_t *value)
{
	struct buf text = BUF_EMPTY;
	if (json_is_string(value))
		buf_str(&text, json_string_value(value));
	else if (!json_is_null(value))
		json_print(&text, value);
	curl_mimepart *part = libcurl.curl_mime_addpart(form);
	libcurl.curl_mime_name(part, name);
	libcurl.curl_mime_data(part, buf_cstr(&text), CURL_ZERO_TERMINATED);
	buf_done(&text);
}

/* The fields are signed, so they are copied unchanged. The file must come last. */
static void send_file(struct delivery *d, const json_t *permit)
{
	struct canvas *c = d->canvas;
	curl_mime *form = libcurl.curl_mime_init(c->curl);
	const char *key;
	json_t *fields = json_get(permit, "upload_params"), *value;
	json_object_foreach(fields, key, value)
		if (strcmp(key, "file") != 0)
			add_field(form, key, value);
	curl_mimepart *part = libcurl.curl_mime_addpart(form);
	libcurl.curl_mime_name(part, "file");
	libcurl.curl_mime_filename(part, d->name);
	libcurl.curl_mime_type(part, "text/html");
	libcurl.curl_mime_data(part, d->page->html.s, d->page->html.n);
	canvas_send(c, (struct canvas_request){ .method = "POST", .url = json_text(permit, "upload_url"),
		.file = form, .once = true });
	libcurl.curl_easy_reset(c->curl); /* so that it no longer refers to the form */
	libcurl.curl_mime_free(form);
}

static int64_t file_in_reply(struct canvas *c)
{
	json_t *file = canvas_json(c);
	int64_t id = canvas_id(file, "id");
	json_decref(file);
	return id;
}

/* The storage service answers with the file, or with the address at which Canvas confirms it. */
static void upload(struct delivery *d, const json_t *permit)
{
	struct canvas *c = d->canvas;
	send_file(d, permit);
	d->file = file_in_reply(c);
	if (d->file || !c->location || c->status < HTTP_OK || c->status >= HTTP_BAD_REQUEST)
		return;
	canvas_send(c, (struct canvas_request){ .method = "GET", .url = c->location });
	d->file = file_in_reply(c);
}

/* Owned; NULL if Canvas gave none. */
static json_t *request_upload(struct delivery *d)
{
	struct canvas *c = d->canvas;
	canvas_send(c, (struct canvas_request){ .method = "POST",
		.url = arena_printf(&c->arena, "%s/comments/files", d->url),
		.form = arena_printf(&c->arena, "name=%s&size=%zu&content_type=text%%2Fhtml", d->name, d->page->html.n) });
	json_t *permit = canvas_json(c);
	if (json_is_string(json_get(permit, "upload_url")))
		return permit;
	json_decref(permit);
	return NULL;
}

/* --- all steps --- */

static enum feedback_outcome give_up(struct canvas *c, struct err *e)
{
	canvas_fail(c, e);
	return canvas_is_refusal(c) ? FEEDBACK_REFUSED : FEEDBACK_FAILED;
}

static void explain_failed_upload(struct canvas *c, struct err *e)
{
	if (c->status)
		err_set(e, "the upload failed (HTTP %ld).%s", c->status, canvas_message(c));
	else
		err_set(e, "the upload failed: %s", c->why);
}

/* A failed upload starts again with a new permit. A comment without a reply may exist, so the loop looks first. */
static enum feedback_outcome deliver(struct delivery *d, struct err *e)
{
	struct canvas *c = d->canvas;
	bool accepted = false;
	for (unsigned tries = 1; read_comments(d); tries++) {
		if (is_delivered(d) && !delete_earlier_pages(d))
			break;
		if (is_delivered(d))
			return d->file ? FEEDBACK_ATTACHED : FEEDBACK_UNCHANGED;
		if (accepted)
			err_set(e, "Canvas accepted the comment, but does not show it");
		if (accepted || tries > TRIES)
			return FEEDBACK_FAILED;
		if (!d->file) {
			json_t *permit = request_upload(d);
			if (!permit)
				break;
			upload(d, permit);
			json_decref(permit);
		}
		if (!d->file)
			explain_failed_upload(c, e);
		else if (post_comment(d))
			accepted = true;
		else if (give_up(c, e) == FEEDBACK_REFUSED)
			return FEEDBACK_REFUSED;
		if (!accepted)
			canvas_wait(c, tries);
	}
	return give_up(c, e);
}

enum feedback_outcome canvas_attach_feedback(struct canvas_assignment *a, const struct canvas_page *page, struct err *e)
{
	struct canvas *c = &a->canvas;
	struct delivery d = { .assignment = a, .canvas = c, .page = page,
		.url = arena_printf(&c->arena, "%s/submissions/%lld", c->url, (long long)page->user),
		.stem = arena_printf(&c->arena, FILE_PREFIX "%016llx", (unsigned long long)page->version) };
	d.name = arena_printf(&c->arena, "%s-%.9g" FILE_SUFFIX, d.stem, page->points);
	enum feedback_outcome outcome = deliver(&d, e);
	json_decref(d.submission);
	return outcome;
}
