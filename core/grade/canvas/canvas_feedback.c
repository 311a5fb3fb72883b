#include "canvas_feedback.h"

#include "compare.h"

#define FILE_PREFIX "dlab-feedback-"
#define COMMENT "Your test results are attached. Download the file and open it in a browser."
#define REPLACES " It replaces the earlier results."

enum { TRIES = 6 };

struct delivery {
	struct canvas *canvas;
	int64_t user;
	const char *url;  /* of the submission */
	const char *name; /* of the file, without its extension */
	struct slice page;
	json_t *submission; /* owned; as last read */
	int64_t file;       /* 0 until it is uploaded */
};

/* Canvas writes IDs as strings if a client asks for that, and so may the storage service. 0 if there is none. */
static int64_t id_of(const json_t *object, const char *key)
{
	int64_t id = 0;
	return slice_int(slice_of(json_get_string(object, key, "")), &id) ? id : json_get_int(object, key, 0);
}

/* --- comments --- */

static const json_t *comment_at(const struct delivery *d, size_t i)
{
	return json_array_get(json_get(d->submission, "submission_comments"), i);
}

static bool is_edited(const json_t *comment)
{
	return json_is_string(json_get(comment, "edited_at"));
}

/* NULL unless dlab made the comment. A student may attach the page to a question. */
static const char *page_name(const struct delivery *d, const json_t *comment)
{
	const json_t *file = json_array_get(json_get(comment, "attachments"), 0);
	const char *name = json_get_string(file, "display_name", json_get_string(file, "filename", ""));
	bool is_ours = is_edited(comment) || starts_with(json_get_string(comment, "comment", ""), COMMENT);
	return is_ours && starts_with(name, FILE_PREFIX) && id_of(comment, "author_id") != d->user ? name : NULL;
}

static const json_t *latest_page(const struct delivery *d)
{
	const json_t *latest = NULL, *comment;
	for (size_t i = 0; (comment = comment_at(d, i)); i++)
		if (page_name(d, comment) && (!latest || id_of(comment, "id") > id_of(latest, "id")))
			latest = comment;
	return latest;
}

static bool is_delivered(const struct delivery *d)
{
	const json_t *latest = latest_page(d);
	const char *name = latest ? page_name(d, latest) : NULL;
	return name && starts_with(name, d->name);
}

static bool read_comments(struct delivery *d)
{
	struct canvas *c = d->canvas;
	canvas_send(c, (struct canvas_request){ .method = "GET",
		.url = arena_printf(&c->arena, "%s?include%%5B%%5D=submission_comments", d->url) });
	json_decref(d->submission);
	d->submission = canvas_json(c);
	return json_is_array(json_get(d->submission, "submission_comments")) && id_of(d->submission, "user_id") == d->user;
}

/* Students see comments under the attempt that they belong to. */
static bool post_comment(struct delivery *d)
{
	struct canvas *c = d->canvas;
	long long attempt = json_get_int(d->submission, "attempt", 0);
	const char *form = arena_printf(&c->arena, "comment[text_comment]=%s&comment[file_ids][]=%lld%s",
		canvas_escape(c, latest_page(d) ? COMMENT REPLACES : COMMENT), (long long)d->file,
		attempt ? arena_printf(&c->arena, "&comment[attempt]=%lld", attempt) : "");
	long status = canvas_send(c, (struct canvas_request){ .method = "PUT", .url = d->url, .form = form, .once = true });
	return status == HTTP_OK || status == HTTP_CREATED;
}

static bool is_refusal(const struct canvas *c)
{
	if (c->status == HTTP_UNAUTHORIZED) /* but not an invalid token */
		return strstr(c->body.s, "\"unauthorized\"") || strstr(c->body.s, "scopes");
	return !canvas_is_throttled(c) && (c->status == HTTP_FORBIDDEN || c->status == HTTP_NOT_FOUND ||
		c->status == HTTP_NOT_ALLOWED || c->status == HTTP_NOT_IMPLEMENTED);
}

/* A page stays if someone has edited its comment, or the token may not delete it. The new comment says which counts. */
static bool delete_earlier_pages(struct delivery *d)
{
	struct canvas *c = d->canvas;
	const json_t *latest = latest_page(d), *comment;
	for (size_t i = 0; (comment = comment_at(d, i)); i++) {
		if (comment == latest || !page_name(d, comment) || is_edited(comment))
			continue;
		long status = canvas_send(c, (struct canvas_request){ .method = "DELETE",
			.url = arena_printf(&c->arena, "%s/comments/%lld", d->url, (long long)id_of(comment, "id")) });
		if ((status < HTTP_OK || status >= HTTP_REDIRECT) && !is_refusal(c))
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
	curl_mimepart *part = curl_mime_addpart(form);
	curl_mime_name(part, name);
	curl_mime_data(part, buf_cstr(&text), CURL_ZERO_TERMINATED);
	buf_done(&text);
}

/* The fields are signed, so they are copied unchanged. The file must come last. */
static void send_file(struct delivery *d, const json_t *permit)
{
	struct canvas *c = d->canvas;
	curl_mime *form = curl_mime_init(c->curl);
	const char *key;
	json_t *fields = json_get(permit, "upload_params"), *value;
	json_object_foreach(fields, key, value)
		if (strcmp(key, "file") != 0)
			add_field(form, key, value);
	curl_mimepart *part = curl_mime_addpart(form);
	curl_mime_name(part, "file");
	curl_mime_filename(part, arena_printf(&c->arena, "%s.html", d->name));
	curl_mime_type(part, "text/html");
	curl_mime_data(part, d->page.s, d->page.n);
	canvas_send(c, (struct canvas_request){ .method = "POST", .url = json_get_string(permit, "upload_url", ""),
		.file = form, .once = true });
	curl_easy_reset(c->curl); /* so that it no longer refers to the form */
	curl_mime_free(form);
}

static int64_t file_in_reply(struct canvas *c)
{
	json_t *file = canvas_json(c);
	int64_t id = id_of(file, "id");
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
		.form = arena_printf(&c->arena, "name=%s.html&size=%zu&content_type=text%%2Fhtml", d->name, d->page.n) });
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
	return is_refusal(c) ? FEEDBACK_REFUSED : FEEDBACK_FAILED;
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

enum feedback_outcome canvas_attach_feedback(struct canvas *c, int64_t user, struct slice page, uint64_t version,
	struct err *e)
{
	struct delivery d = { .canvas = c, .user = user, .page = page,
		.url = arena_printf(&c->arena, "%s/submissions/%lld", c->url, (long long)user),
		.name = arena_printf(&c->arena, FILE_PREFIX "%016llx", (unsigned long long)version) };
	enum feedback_outcome outcome = deliver(&d, e);
	json_decref(d.submission);
	return outcome;
}
