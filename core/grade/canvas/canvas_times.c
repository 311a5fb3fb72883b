#include "canvas_times.h"

#include <strings.h>

#include "canvas_client.h"
#include "identity.h"
#include "lateness.h"
#include "platform.h"
#include "timestamp.h"

enum { PAGES_MAX = 10000 };

bool canvas_times_is_url(const char *value)
{
	return value && (strncasecmp(value, "https://", strlen("https://")) == 0 ||
		strncasecmp(value, "http://", strlen("http://")) == 0);
}

/* `times` maps an attachment's ID to when it was first submitted. Canvas's times are in UTC, so they sort as text. */
static void add_attempt(struct arena *a, const json_t *attempt, json_t *times)
{
	const char *time = json_get_string(attempt, "submitted_at", "");
	const json_t *file;
	struct timestamp parsed;
	if (!timestamp_parse(time, &parsed) || !parsed.has_zone)
		return;
	for (size_t i = 0; (file = json_array_get(json_get(attempt, "attachments"), i)); i++) {
		const char *id = json_get_string(file, "id", arena_printf(a, "%lld", (long long)json_get_int(file, "id", 0)));
		if (strcmp(time, json_get_string(times, id, time)) <= 0)
			json_object_set_new(times, id, json_string(time));
	}
}

static int read_page(struct canvas *c, const char *url, json_t *times, struct err *e)
{
	if (!canvas_owns_url(c, url))
		return err_set(e, "the list of submissions continues on another host, which does not get the token: %.200s",
			url);
	canvas_send(c, (struct canvas_request){ .method = "GET", .url = url });
	json_t *page = canvas_json(c);
	const json_t *submission, *attempt;
	int rc = json_is_array(page) ? 0 : canvas_fail(c, e);
	for (size_t i = 0; (submission = json_array_get(page, i)); i++) {
		add_attempt(&c->arena, submission, times);
		for (size_t k = 0; (attempt = json_array_get(json_get(submission, "submission_history"), k)); k++)
			add_attempt(&c->arena, attempt, times);
	}
	json_decref(page);
	return rc;
}

static int read_all_pages(struct canvas *c, json_t *times, struct err *e)
{
	const char *url = arena_printf(&c->arena, "%s/submissions?include%%5B%%5D=submission_history&per_page=100", c->url);
	for (int pages = 0; url; url = c->next_page, pages++) {
		if (pages == PAGES_MAX)
			return err_set(e, "the list of submissions at %s does not end", c->url);
		if (read_page(c, url, times, e) != 0)
			return -1;
	}
	return 0;
}

/* When the last of its files was submitted. NULL if Canvas lacks one of them. */
static const char *time_of(struct arena *a, const json_t *identity, const json_t *times)
{
	const char *latest = NULL, *name;
	struct platform_name file;
	for (size_t i = 0; (name = json_string_value(json_array_get(json_get(identity, "files"), i))); i++) {
		bool is_upload = platform_parse_canvas(a, path_name(name), &file);
		const char *time = is_upload ? json_get_string(times, file.attachment, NULL) : NULL;
		if (!time)
			return NULL;
		if (!latest || strcmp(time, latest) > 0)
			latest = time;
	}
	return latest;
}

static json_t *rows_of(struct canvas *c, json_t *identities, const json_t *times, json_t *warnings, struct err *e)
{
	json_t *rows = json_array(), *identity;
	const char *who;
	json_object_foreach(identities, who, identity) {
		const char *time = time_of(&c->arena, identity, times);
		if (time)
			json_array_append_new(rows, json_pack("{s:I, s:o, s:s, s:s, s:s}",
				"row", (json_int_t)json_array_size(rows) + 1, "student", json_string_nocheck(who), "assignment", "",
				"submitted", time, "source", TIME_CANVAS));
		else
			warning_add(warnings, "--times: Canvas has no attempt with the files of \"%s\"", who);
	}
	if (json_array_size(rows))
		return rows;
	err_set(e, "%s has none of these files. Pass that assignment's download, with Canvas's file names", c->url);
	json_decref(rows);
	return NULL;
}

json_t *canvas_times_read(const char *url, const char *token, json_t *identities, json_t *warnings, struct err *e)
{
	struct canvas c;
	json_t *times = json_object(), *rows = NULL;
	if (canvas_open(&c, url, token, e) == 0 && read_all_pages(&c, times, e) == 0)
		rows = rows_of(&c, identities, times, warnings, e);
	canvas_close(&c);
	json_decref(times);
	return rows;
}
