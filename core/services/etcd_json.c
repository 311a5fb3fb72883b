#include "etcd_json.h"

#include <ctype.h>
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>

#include "base/base64.h"

void etcd_refuse(struct etcd_reader *r, int code, const char *fmt, ...)
{
	if (r->code)
		return;
	va_list ap;
	va_start(ap, fmt);
	r->code = code;
	r->message = arena_vprintf(r->arena, fmt, ap);
	va_end(ap);
}

json_t *etcd_field(const json_t *object, const char *name)
{
	char camel[32];
	size_t n = 0;
	for (const char *c = name; *c && n + 1 < sizeof camel; c++)
		if (*c != '_')
			camel[n++] = (char)(c > name && c[-1] == '_' ? toupper((unsigned char)*c) : *c);
	camel[n] = '\0';
	json_t *field = json_get(object, name);
	field = field ? field : json_get(object, camel);
	return json_is_null(field) ? NULL : field;
}

static struct slice string_of(const json_t *j)
{
	return (struct slice){ json_string_value(j), json_string_length(j) };
}

struct slice etcd_bytes(struct etcd_reader *r, const json_t *object, const char *name)
{
	const json_t *field = etcd_field(object, name);
	struct slice bytes = SLICE("");
	if (field && !(json_is_string(field) && base64_decode(r->arena, string_of(field), &bytes)))
		etcd_refuse(r, GRPC_INVALID_ARGUMENT, "illegal base64 data in \"%s\"", name);
	return bytes;
}

/* A lease ID has 19 digits, more than slice_int reads. As in JSON, there is no plus sign and no leading zero. */
static bool parse_int64(const char *text, int64_t *value)
{
	char *end;
	const char *digits = text + strspn(text, " -");
	if (!isdigit((unsigned char)digits[0]) || (digits[0] == '0' && digits[1]))
		return false;
	errno = 0;
	*value = strtoll(text, &end, 10);
	return errno == 0 && end != text && *end == '\0';
}

int64_t etcd_int(struct etcd_reader *r, const json_t *object, const char *name)
{
	const json_t *field = etcd_field(object, name);
	int64_t value = json_integer_value(field);
	if (field && !json_is_integer(field) && !(json_is_string(field) && parse_int64(json_string_value(field), &value)))
		etcd_refuse(r, GRPC_INVALID_ARGUMENT, "\"%s\" is not a 64-bit integer", name);
	return r->code ? 0 : value;
}

bool etcd_bool(struct etcd_reader *r, const json_t *object, const char *name)
{
	const json_t *field = etcd_field(object, name);
	if (field && !json_is_boolean(field))
		etcd_refuse(r, GRPC_INVALID_ARGUMENT, "\"%s\" is not true or false", name);
	return json_is_true(field);
}

int etcd_enum(struct etcd_reader *r, const json_t *object, const char *name, const char *const *values)
{
	const json_t *field = etcd_field(object, name);
	for (int i = 0; field && values[i]; i++)
		if (json_is_integer(field) ? json_integer_value(field) == i : slice_is(string_of(field), values[i]))
			return i;
	if (field)
		etcd_refuse(r, GRPC_INVALID_ARGUMENT, "\"%s\" has an unknown value", name);
	return 0;
}

json_t *etcd_message(struct etcd_reader *r, const json_t *object, const char *name)
{
	json_t *field = etcd_field(object, name);
	if (field && !json_is_object(field))
		etcd_refuse(r, GRPC_INVALID_ARGUMENT, "\"%s\" is not an object", name);
	return field;
}

void etcd_oneof(struct etcd_reader *r, const json_t *object, const char *const *names)
{
	const char *first = NULL;
	for (; *names; names++) {
		if (!etcd_field(object, *names))
			continue;
		if (first)
			etcd_refuse(r, GRPC_INVALID_ARGUMENT, "\"%s\" and \"%s\" cannot both be set", first, *names);
		first = *names;
	}
}

void etcd_set_int(json_t *object, const char *name, int64_t value)
{
	char text[24];
	snprintf(text, sizeof text, "%lld", (long long)value);
	if (value != 0)
		json_object_set_new(object, name, json_string(text));
}

void etcd_set_bool(json_t *object, const char *name, bool value)
{
	if (value)
		json_object_set_new(object, name, json_true());
}

void etcd_set_bytes(json_t *object, const char *name, struct slice bytes)
{
	struct buf text = BUF_EMPTY;
	buf_base64(&text, bytes);
	if (bytes.n > 0)
		json_object_set_new(object, name, json_string(buf_cstr(&text)));
	buf_done(&text);
}

void etcd_append(json_t *object, const char *name, json_t *item)
{
	if (!json_get(object, name))
		json_object_set_new(object, name, json_array());
	json_array_append_new(json_get(object, name), item);
}

json_t *etcd_error(int code, const char *message)
{
	return json_pack("{s:i, s:s}", "code", code, "message", message);
}
