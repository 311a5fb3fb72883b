#include "struct_fields.h"

#include <stdio.h>

#include "trace/proto.h"

enum { FIELDS_MAX = 64, TYPES_MAX = 256, NAME_BYTES = 32 };

/* A set of a struct's fields, by their index. */
typedef uint64_t field_set;

static struct layout {
	char key[FIELDS_MAX][NAME_BYTES], zero[FIELDS_MAX][NAME_BYTES], type[TYPES_MAX][NAME_BYTES];
	field_set used[TYPES_MAX];
	int keys, types;
} layouts[2];

static int find(char (*names)[NAME_BYTES], int n, struct slice name)
{
	for (int i = 0; i < n && name.n && name.n < NAME_BYTES; i++)
		if (names[i][0] == name.s[0] && names[i][name.n] == '\0' && memcmp(names[i], name.s, name.n) == 0)
			return i;
	return -1;
}

/* -1 if there is no room, or if the name is not a plain word. */
static int find_or_add(char (*names)[NAME_BYTES], int *n, int max, struct slice name)
{
	int i = find(names, *n, name);
	if (i >= 0 || *n == max || name.n == 0 || name.n >= NAME_BYTES)
		return i;
	for (size_t at = 0; at < name.n; at++)
		if ((unsigned char)name.s[at] <= ' ' || name.s[at] == '\\')
			return -1;
	memcpy(names[*n], name.s, name.n);
	return (*n)++;
}

/* True if this is new. */
static bool add_field(struct layout *l, struct slice type, struct slice key, const char *zero)
{
	if (slice_is(key, "type") || slice_is(key, "msg_id") || slice_is(key, "in_reply_to"))
		return false;
	int t = find_or_add(l->type, &l->types, TYPES_MAX, type);
	int k = t < 0 ? -1 : find_or_add(l->key, &l->keys, FIELDS_MAX, key);
	if (k < 0 || l->used[t] >> k & 1)
		return false;
	l->used[t] |= (field_set)1 << k;
	if (!l->zero[k][0])
		snprintf(l->zero[k], NAME_BYTES, "%s", zero);
	return true;
}

/* As in Go. */
static const char *zero_of(struct slice value)
{
	if (value.s[0] == '"')
		return "\"\"";
	if (strchr("tf", value.s[0]))
		return "false";
	return strchr("[{n", value.s[0]) ? "null" : "0";
}

void struct_fields_record(const char *path, enum node_struct which, struct slice type, struct slice body)
{
	struct slice key, value;
	for (size_t pos = 0; json_member_next(body, &pos, &key, &value);) {
		FILE *file = add_field(&layouts[which], type, key, zero_of(value)) ? fopen(path, "ae") : NULL;
		if (file) {
			fprintf(file, "%d %.*s %.*s %s\n", (int)which, SLICE_ARG(type), SLICE_ARG(key), zero_of(value));
			fclose(file);
		}
	}
}

void struct_fields_load(const char *path)
{
	char which[2], type[NAME_BYTES], key[NAME_BYTES], zero[NAME_BYTES];
	FILE *file = fopen(path, "re");
	if (!file)
		return;
	while (fscanf(file, "%1s %31s %31s %31s", which, type, key, zero) == 4)
		add_field(&layouts[which[0] == '1'], slice_of(type), slice_of(key), zero);
	fclose(file);
}

static field_set fields_of_type(struct layout *l, struct slice type)
{
	int t = find(l->type, l->types, type);
	return t < 0 ? 0 : l->used[t];
}

static void add_others(struct buf *out, struct layout *l, field_set omitted, struct slice body, bool as_null)
{
	struct slice key, value;
	for (size_t pos = 0; json_member_next(body, &pos, &key, &value);) {
		int k = find(l->key, l->keys, key);
		if (k >= 0)
			omitted |= (field_set)1 << k;
	}
	for (int k = 0; k < l->keys; k++)
		if (!(omitted >> k & 1)) {
			buf_str(out, ",\"");
			buf_str(out, l->key[k]);
			buf_str(out, "\":");
			buf_str(out, as_null ? "null" : l->zero[k]);
		}
}

void struct_fields_add_zeros(struct buf *out, enum node_struct which, struct slice type, struct slice body)
{
	add_others(out, &layouts[which], fields_of_type(&layouts[which], type), body, false);
}

void struct_fields_add_nulls(struct buf *out, enum node_struct which, struct slice body)
{
	add_others(out, &layouts[which], 0, body, true);
}

bool struct_fields_is_unused(struct slice type, struct slice key)
{
	struct layout *l = &layouts[STRUCT_MESSAGE];
	int k = find(l->key, l->keys, key);
	return k >= 0 && !(fields_of_type(l, type) >> k & 1);
}
