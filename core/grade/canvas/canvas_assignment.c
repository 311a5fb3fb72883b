#include "canvas.h"

#include "grade/intake/people/identity.h"
#include "grade/intake/platform.h"
#include "grade/intake/records.h"

#define INCLUDE "include%5B%5D="
#define DETAILS INCLUDE "submission_history&" INCLUDE "submission_comments&" INCLUDE "user&" INCLUDE "group"

enum { PAGES_MAX = 10000 };

static const char *id_text(struct canvas_assignment *a, const json_t *object, const char *key)
{
	return arena_printf(&a->canvas.arena, "%lld", (long long)canvas_id(object, key));
}

/* --- requests --- */

/* Owned; NULL if the reply is anything else. */
static json_t *get_object(struct canvas *c, const char *url)
{
	canvas_send(c, (struct canvas_request){ .method = "GET", .url = url });
	json_t *reply = canvas_json(c);
	if (json_is_object(reply))
		return reply;
	json_decref(reply);
	return NULL;
}

static void note_unread(struct canvas_assignment *a, const char *what)
{
	if (!a->unread)
		a->unread = arena_printf(&a->canvas.arena, "Canvas did not show %s (HTTP %ld)", what, a->canvas.status);
}

/* Appends the items of all pages. */
static int get_list(struct canvas *c, const char *url, json_t *items, struct err *e)
{
	for (int pages = 0; url; url = c->next_page, pages++) {
		if (pages == PAGES_MAX)
			return err_set(e, "a list at %s does not end", c->url);
		if (pages && !canvas_owns_url(c, url))
			return err_set(e, "a list continues on another host, which does not get the token: %.200s", url);
		canvas_send(c, (struct canvas_request){ .method = "GET", .url = url });
		json_t *page = canvas_json(c);
		bool is_list = json_array_extend(items, page) == 0;
		json_decref(page);
		if (!is_list) {
			canvas_fail(c, e);
			return canvas_is_refusal(c) && !pages ? CANVAS_REFUSED : -1;
		}
	}
	json_t *item;
	list_foreach(items, item)
		if (canvas_fields_check(item, e) != 0)
			return -1;
	return 0;
}

static const char *course_url(struct canvas *c, const char *path)
{
	const char *end = strstr(c->url, "/assignments/");
	return arena_printf(&c->arena, "%.*s/%s", (int)(end ? (size_t)(end - c->url) : strlen(c->url)), c->url, path);
}

/* --- submissions --- */

/* Index 0 is the current attempt, which the history repeats. NULL after the last one. */
static const json_t *attempt_at(const json_t *submission, size_t index)
{
	return index ? record_element(submission, "submission_history", index - 1) : submission;
}

static void index_files(struct canvas_assignment *a, json_t *submission)
{
	const json_t *attempt, *file;
	for (size_t i = 0; (attempt = attempt_at(submission, i)); i++)
		list_foreach(json_get(attempt, "attachments"), file) {
			const char *id = id_text(a, file, "id");
			if (!json_get(a->by_file, id))
				json_object_set_new(a->by_file, id, json_array());
			json_t *authors = json_get(a->by_file, id);
			if (json_array_get(authors, json_array_size(authors) - 1) != submission)
				json_array_append(authors, submission);
		}
}

static const char *address_key(struct canvas_assignment *a, struct canvas_address to)
{
	return arena_printf(&a->canvas.arena, "%s%s", to.path, to.id);
}

static void add_address(struct canvas_assignment *a, json_t *submission, const char *field, const char *id)
{
	json_t *person = json_object();
	person_set(person, field, id);
	if (*id)
		json_object_set_nocheck(a->by_address, address_key(a, canvas_address_of(person)), submission);
	json_decref(person);
}

/* Returns the copy that is kept. */
static json_t *add_submission(struct canvas_assignment *a, json_t *submission)
{
	const char *id = id_text(a, submission, "user_id");
	const json_t *user = json_get(submission, "user");
	if (!canvas_id(submission, "user_id"))
		return submission;
	if (json_get(a->submissions, id))
		return json_get(a->submissions, id);
	json_object_set(a->submissions, id, submission);
	add_address(a, submission, "canvas_id", id);
	add_address(a, submission, "number", json_text(user, "sis_user_id"));
	add_address(a, submission, "login", json_text(user, "login_id"));
	index_files(a, submission);
	return submission;
}

static int read_submissions(struct canvas_assignment *a, struct err *e)
{
	struct canvas *c = &a->canvas;
	json_t *list = json_array();
	int rc = get_list(c, arena_printf(&c->arena, "%s/submissions?%s&per_page=100", c->url, DETAILS), list, e);
	json_t *listed;
	list_foreach(list, listed)
		add_submission(a, listed);
	json_decref(list);
	return rc;
}

json_t *canvas_class_list(const struct canvas_assignment *a)
{
	static const char *const fields[][2] = { { "name", "name" }, { "name", "sortable_name" }, { "profile", "name" },
		{ "login", "login_id" }, { "number", "sis_user_id" }, { "email", "email" } };
	json_t *list = json_array(), *submission;
	const char *id;
	json_object_foreach(a->submissions, id, submission) {
		json_t *person = json_pack("{s:s}", "canvas_id", id);
		for (size_t i = 0; i < ARRAY_LEN(fields); i++)
			person_set(person, fields[i][0], json_text(json_get(submission, "user"), fields[i][1]));
		json_array_append_new(list, person);
	}
	return list;
}

/* Escaping leaves dots alone, and ".." would address the assignment itself. */
struct canvas_address canvas_address_of(const json_t *person)
{
	const struct canvas_address ways[] = {
		{ "submissions/", "ID", person_get(person, "canvas_id"), "user_id" },
		{ "anonymous_submissions/", "anonymous ID", person_get(person, "anonymous_id"), "anonymous_id" },
		{ "submissions/sis_user_id:", "SIS ID", person_get(person, "number"), NULL },
		{ "submissions/sis_login_id:", "login", person_login(person), NULL },
	};
	size_t i = 0;
	while (i + 1 < ARRAY_LEN(ways) && !*ways[i].id)
		i++;
	struct canvas_address best = ways[i];
	if (best.field && !best.id[strspn(best.id, ".")])
		best.id = "";
	return best;
}

const char *canvas_address_url(struct canvas *c, struct canvas_address to)
{
	return arena_printf(&c->arena, "%s/%s%s", c->url, to.path, canvas_escape(c, to.id));
}

const json_t *canvas_listed_submission(struct canvas_assignment *a, struct canvas_address to)
{
	return json_get(a->by_address, address_key(a, to));
}

int canvas_find_submission(struct canvas_assignment *a, struct canvas_address to, const json_t **found, struct err *e)
{
	struct canvas *c = &a->canvas;
	*found = canvas_listed_submission(a, to);
	if (*found || !*to.id || a->shows_nothing)
		return 0;
	json_t *reply = get_object(c, arena_printf(&c->arena, "%s?%s", canvas_address_url(c, to), DETAILS));
	if (!reply) {
		if (!a->is_listed)
			note_unread(a, "the submissions");
		return canvas_is_refusal(c) || c->status == HTTP_BAD_REQUEST ? 0 : canvas_fail(c, e);
	}
	json_object_set_nocheck(a->by_address, address_key(a, to), add_submission(a, reply));
	json_decref(reply);
	*found = json_get(a->by_address, address_key(a, to));
	return canvas_fields_check(*found, e);
}

/* --- attempts: a download's file names have the IDs of their attachments (platform.h) --- */

/* "" if the file is not an upload to Canvas. NULL after the last one. */
static const char *attachment_at(struct canvas_assignment *a, const json_t *identity, size_t index)
{
	const char *name = json_string_value(record_element(identity, "files", index));
	struct platform_name file;
	if (!name)
		return NULL;
	return platform_parse_canvas(&a->canvas.arena, path_name(name), &file) ? file.attachment : "";
}

const json_t *canvas_authors(struct canvas_assignment *a, const json_t *identity)
{
	const char *id = attachment_at(a, identity, 0);
	return id ? json_get(a->by_file, id) : NULL;
}

/* Canvas's times are in UTC, so they sort as text. */
static int compare_times(const json_t *attempt, const json_t *other)
{
	return strcmp(json_text(attempt, "submitted_at"), json_text(other, "submitted_at"));
}

static const json_t *first_attempt_with(struct canvas_assignment *a, const json_t *submission, const char *id)
{
	const json_t *first = NULL, *attempt, *file;
	for (size_t i = 0; (attempt = attempt_at(submission, i)); i++)
		list_foreach(json_get(attempt, "attachments"), file)
			if (strcmp(id_text(a, file, "id"), id) == 0 && (!first || compare_times(attempt, first) < 0))
				first = attempt;
	return first;
}

const json_t *canvas_attempt_with(struct canvas_assignment *a, const json_t *submission, const json_t *identity)
{
	const json_t *latest = NULL;
	const char *id;
	for (size_t i = 0; (id = attachment_at(a, identity, i)); i++) {
		const json_t *attempt = first_attempt_with(a, submission, id);
		if (!attempt)
			return NULL;
		if (!latest || compare_times(attempt, latest) > 0)
			latest = attempt;
	}
	return latest;
}

static const char *with_uploads_of(struct canvas_assignment *a, const char *ids, const json_t *attempt)
{
	const json_t *file;
	list_foreach(json_get(attempt, "attachments"), file)
		if (!word_in(id_text(a, file, "id"), ids))
			ids = arena_printf(&a->canvas.arena, "%s%s%s", ids, *ids ? " " : "", id_text(a, file, "id"));
	return ids;
}

const char *canvas_uploads(struct canvas_assignment *a, const json_t *submission)
{
	const char *ids = with_uploads_of(a, "", submission);
	for (size_t i = json_array_size(json_get(submission, "submission_history")); i > 0; i--)
		ids = with_uploads_of(a, ids, attempt_at(submission, i));
	return ids;
}

static void add_attempt(struct canvas_assignment *a, json_t *attempts, const json_t *attempt)
{
	json_t *uploads = json_array(), *file;
	list_foreach(json_get(attempt, "attachments"), file)
		json_array_append_new(uploads, json_string(id_text(a, file, "id")));
	if (json_array_size(uploads))
		json_array_append_new(attempts,
			json_pack("{s:s, s:O}", "submitted", json_text(attempt, "submitted_at"), "uploads", uploads));
	json_decref(uploads);
}

json_t *canvas_attempts(struct canvas_assignment *a, const json_t *submission)
{
	json_t *attempts = json_array();
	add_attempt(a, attempts, submission);
	for (size_t i = json_array_size(json_get(submission, "submission_history")); i > 0; i--)
		if (compare_times(attempt_at(submission, i), submission) != 0)
			add_attempt(a, attempts, attempt_at(submission, i));
	return attempts;
}

bool canvas_is_latest(struct canvas_assignment *a, const json_t *submission, const json_t *identity)
{
	const json_t *files = json_get(submission, "attachments");
	size_t common = 0;
	const char *id;
	for (size_t i = 0; (id = attachment_at(a, identity, i)); i++)
		for (size_t k = 0; k < json_array_size(files); k++)
			common += strcmp(id_text(a, json_array_get(files, k), "id"), id) == 0;
	return common && common >= json_array_size(files);
}

/* --- groups --- */

bool canvas_has_groups(const struct canvas_assignment *a)
{
	return canvas_id(a->settings, "group_category_id");
}

bool canvas_grades_groups_together(const struct canvas_assignment *a)
{
	return canvas_has_groups(a) && !record_is(a->settings, "grade_group_students_individually");
}

/* A submission names the group that the student had when it was last saved, but a score goes to their current one. */
static int read_groups(struct canvas_assignment *a, struct err *e)
{
	json_t *list = json_array(), *group;
	const json_t *member;
	const char *url = course_url(&a->canvas, "groups?" INCLUDE "users&per_page=100");
	struct err why = { "" };
	int rc = get_list(&a->canvas, url, list, &why);
	if (rc != 0 || (json_array_size(list) && !json_get(json_array_get(list, 0), "users")))
		note_unread(a, "the members of the groups");
	else if (json_array_size(list))
		a->groups = json_object();
	list_foreach(list, group)
		list_foreach(json_get(group, "users"), member)
			if (canvas_id(group, "group_category_id") == canvas_id(a->settings, "group_category_id"))
				json_object_set(a->groups, id_text(a, member, "id"), group);
	json_decref(list);
	return rc < 0 ? err_set(e, "%s", why.text) : 0;
}

static const json_t *group_of(struct canvas_assignment *a, const json_t *submission)
{
	return a->groups ? json_get(a->groups, id_text(a, submission, "user_id")) : json_get(submission, "group");
}

/* If Canvas names no groups, the members of one still share their files. */
int64_t canvas_group_id(struct canvas_assignment *a, const json_t *submission)
{
	if (!canvas_has_groups(a))
		return 0;
	if (a->groups || json_get(submission, "group"))
		return canvas_id(group_of(a, submission), "id");
	return -canvas_id(record_element(submission, "attachments", 0), "id");
}

const char *canvas_group_name(struct canvas_assignment *a, const json_t *submission)
{
	return json_text(group_of(a, submission), "name");
}

/* --- the assignment --- */

/* A course without a policy has the status 404 (late_policy_controller.rb). */
int canvas_deducts_for_lateness(struct canvas_assignment *a)
{
	json_t *reply = get_object(&a->canvas, course_url(&a->canvas, "late_policy"));
	const json_t *enabled = json_get(json_get(reply, "late_policy"), "late_submission_deduction_enabled");
	int deducts = json_is_boolean(enabled) ? json_is_true(enabled) : -1;
	json_decref(reply);
	return a->canvas.status == HTTP_NOT_FOUND ? 0 : deducts;
}

/* An assistant may be limited to some sections. An administrator has no enrollment, and sees all. */
static bool sees_all_sections(struct canvas *c)
{
	json_t *own = json_array();
	get_list(c, course_url(c, "enrollments?user_id=self"), own, IGNORED_ERROR);
	bool sees_all = !json_array_size(own) && (c->status == HTTP_OK || c->status == HTTP_NOT_FOUND);
	json_t *listed;
	list_foreach(own, listed)
		sees_all |= json_is_false(json_get(listed, "limit_privileges_to_course_section"));
	json_decref(own);
	return sees_all;
}

int canvas_assignment_read(struct canvas_assignment *a, const char *url, const char *token, struct err *e)
{
	struct canvas *c = &a->canvas;
	*a = (struct canvas_assignment){ .submissions = json_object(), .by_address = json_object(),
		.by_file = json_object() };
	if (canvas_open(c, url, token, e) != 0)
		return -1;
	a->settings = get_object(c, arena_printf(&c->arena, "%s?override_assignment_dates=false", c->url));
	if (!a->settings && !canvas_is_refusal(c))
		return canvas_fail(c, e);
	long first_status = c->status;
	if (!json_object_size(a->settings))
		note_unread(a, "the assignment");
	if ((a->settings && canvas_fields_check(a->settings, e) != 0) || (canvas_has_groups(a) && read_groups(a, e) != 0))
		return -1;
	int rc = read_submissions(a, e);
	a->is_listed = rc == 0;
	a->shows_nothing = first_status == HTTP_NOT_IMPLEMENTED && c->status == HTTP_NOT_IMPLEMENTED;
	if (a->shows_nothing)
		a->unread = NULL;
	else if (!a->is_listed && canvas_has_groups(a))
		note_unread(a, "the submissions");
	a->sees_all = rc >= 0 && sees_all_sections(c);
	return rc;
}

void canvas_assignment_done(struct canvas_assignment *a)
{
	json_t *owned[] = { a->settings, a->submissions, a->by_address, a->by_file, a->groups };
	for (size_t i = 0; i < ARRAY_LEN(owned); i++)
		json_decref(owned[i]);
	canvas_close(&a->canvas);
}
