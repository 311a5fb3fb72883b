#include "http_server.h"

#include <ctype.h>
#include <stdlib.h>

#include "judge/lab/calls.h"
#include "judge/play/live/request_examples.h"
#include "net/libmicrohttpd.h"

enum { REQUEST_DEPTH_MAX = JSON_DEPTH_MAX / 4 }; /* a node may wrap the request in messages of its own */

/* --- forms --- */

/* In place. False unless the result is text. */
static bool form_decode(char *text)
{
	for (char *plus = text; (plus = strchr(plus, '+'));)
		*plus = ' ';
	size_t n = mhd.MHD_http_unescape(text);
	return n == strlen(text) && slice_utf8(slice_of(text));
}

static json_t *form_value(struct slice declared_type, const char *text)
{
	json_t *value = slice_is(declared_type, "text") ? NULL : json_loads(text, JSON_DECODE_ANY, NULL);
	return value ? value : json_string(text);
}

static int add_form_field(json_t *body, const struct call *call, char *name, struct err *e)
{
	char *value = name + strcspn(name, "="); /* a name alone has an empty value */
	if (value == name || (!*value && strchr("[\"'", *name)))
		return err_set(e, "expected a JSON object or NAME=VALUE pairs, but found '%.40s'", name);
	if (*value)
		*value++ = '\0';
	if (!form_decode(name) || !form_decode(value))
		return err_set(e, "the form is not UTF-8 text");
	if (json_get(body, name) && strcmp(name, "type") != 0)
		return err_set(e, "the field %.40s appears twice; write a list as JSON, such as [1,2]", name);
	return json_object_set_new(body, name, form_value(call_field_type(call, name), value));
}

static int add_form(json_t *body, const struct call *call, struct slice form, struct err *e)
{
	if (form.n == 0)
		return 0;
	char *copy = xasprintf("%.*s", SLICE_ARG(form)), *rest = NULL;
	int rc = strlen(copy) == form.n ? 0 : err_set(e, "the body is not UTF-8 text");
	for (char *field = strtok_r(copy, "&", &rest); field && rc == 0; field = strtok_r(NULL, "&", &rest))
		rc = add_form_field(body, call, field, e);
	free(copy);
	return rc;
}

/* --- JSON --- */

static int add_json_object(json_t *body, struct slice text, struct err *e)
{
	json_t *object = json_read(text, e);
	if (!object)
		return err_wrap(e, "the body is not valid JSON");
	json_object_update(body, object);
	json_decref(object);
	return 0;
}

/* Without a byte order mark and the surrounding white space, as a file may have them. */
static struct slice content_of(struct slice body)
{
	const struct slice mark = SLICE("\xef\xbb\xbf");
	if (body.n >= mark.n && memcmp(body.s, mark.s, mark.n) == 0)
		body = (struct slice){ body.s + mark.n, body.n - mark.n };
	while (body.n && isspace((unsigned char)*body.s))
		body = (struct slice){ body.s + 1, body.n - 1 };
	while (body.n && (body.s[body.n - 1] == '\n' || body.s[body.n - 1] == '\r'))
		body.n--;
	return body;
}

/* The content type does not decide, because `curl -d` labels everything as a form. */
static int add_content(json_t *body, const struct call *call, const struct http_request *r, struct err *e)
{
	struct slice content = content_of(r->body);
	const char *content_type = http_header(r, "Content-Type");
	if (content.n && *content.s == '{')
		return add_json_object(body, content, e);
	if (content_type && strstr(content_type, "multipart/"))
		return err_set(e, "multipart forms are not supported; with curl, use -d instead of -F");
	return add_form(body, call, content, e);
}

/* --- checks --- */

static bool is_deeper_than(json_t *value, int levels)
{
	const char *name;
	json_t *member;
	if (levels < 0)
		return true;
	for (size_t i = 0; i < json_array_size(value); i++)
		if (is_deeper_than(json_array_get(value, i), levels - 1))
			return true;
	json_object_foreach(value, name, member)
		if (is_deeper_than(member, levels - 1))
			return true;
	return false;
}

static int check_envelope(json_t *body, const char *type, struct err *e)
{
	if (strcmp(json_text(body, "type"), type) != 0)
		return err_set(e, "the path asks for %s, but the body has a different type", type);
	if (json_get(body, "in_reply_to"))
		return err_set(e, "a request cannot have the field in_reply_to");
	if (is_deeper_than(body, REQUEST_DEPTH_MAX))
		return err_set(e, "the request has more than %d levels of nesting", REQUEST_DEPTH_MAX);
	return 0;
}

static bool is_filled_in(const struct served_requests *s, const struct call *call, const json_t *body,
	struct slice name)
{
	bool has_own_session = served_has_session(call) && (json_get(body, "session") || json_get(body, "seq"));
	return !has_own_session && served_fills_in(s, call, name);
}

/* A malformed request that reached a node would have an unknown effect, and so stop the live checks. */
static int check_declared_fields(const struct served_requests *s, const struct call *call, const json_t *body,
	struct err *e)
{
	struct call_key key;
	for (const char *at = call ? call->ask : NULL; at && call_key_next(&at, &key);) {
		const json_t *value = member_get(body, key.name);
		if (key.may_lack && (!value || json_is_null(value)))
			continue;
		if (!value && !is_filled_in(s, call, body, key.name))
			return err_set(e, "the field %.*s is missing from %s", SLICE_ARG(key.name), call->ask);
		if (value && !call_fits(key.type, value))
			return err_set(e, "the field %.*s has the wrong type for %s", SLICE_ARG(key.name), call->ask);
	}
	return 0;
}

json_t *request_body_read(const struct served_requests *s, const char *type, const struct http_request *r,
	struct err *e)
{
	const struct call *call = served_call(s, type);
	json_t *body = json_pack("{ss}", "type", type);
	if (add_form(body, call, r->query, e) != 0 || add_content(body, call, r, e) != 0 ||
		check_envelope(body, type, e) != 0 || check_declared_fields(s, call, body, e) != 0) {
		json_decref(body);
		return NULL;
	}
	json_object_del(body, "msg_id");
	return body;
}
