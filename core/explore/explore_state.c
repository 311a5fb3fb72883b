#include "explorer.h"

#include <stdlib.h>

#include "base/files.h"
#include "base/format_version.h"

enum { FORMAT = 1, FILE_MAX = 1 << 16 };

#define FIELD(key, member) { key, offsetof(struct explore_state, member) }
static const struct field {
	const char *key;
	size_t offset; /* of a 64-bit integer */
} fields[] = {
	FIELD("build", build), FIELD("node", node), FIELD("behavior", behavior), FIELD("elapsed_ms", elapsed_ms),
	FIELD("singles", at.singles), FIELD("pairs", at.pairs), FIELD("storms", at.storms), FIELD("sweep", at.sweep),
	FIELD("first", at.first), FIELD("second", at.second), FIELD("pairs_counted", at.pairs_counted),
	FIELD("most_seconds", at.most_seconds),
};

static int64_t field_value(const struct explore_state *s, const struct field *f)
{
	int64_t value;
	memcpy(&value, (const char *)s + f->offset, sizeof value);
	return value;
}

/* A counter that has changed would make the search skip schedules, and still call its depth complete. */
static int64_t checksum(const struct explore_state *s)
{
	uint64_t sum = s->is_nondeterministic;
	for (size_t i = 0; i < ARRAY_LEN(fields); i++)
		sum = rng_derive(sum, (uint64_t)field_value(s, &fields[i]));
	return (int64_t)sum;
}

static int read_fields(struct explore_state *s, const json_t *doc, struct err *e)
{
	if (format_version_check(doc, "format", FORMAT, e) != 0)
		return -1;
	for (size_t i = 0; i < ARRAY_LEN(fields); i++) {
		int64_t value;
		if (!json_whole(json_get(doc, fields[i].key), &value))
			return err_set(e, "\"%s\" is missing or not an integer", fields[i].key);
		memcpy((char *)s + fields[i].offset, &value, sizeof value);
	}
	s->is_nondeterministic = json_is_true(json_get(doc, "nondeterministic"));
	return json_get_int(doc, "checksum", 0) == checksum(s) ? 0 : err_set(e, "its checksum is wrong");
}

int explore_state_load(struct explore_state *s, const char *path, struct err *e)
{
	*s = (struct explore_state){ 0 };
	if (!file_exists(path))
		return 0;
	struct buf text = BUF_EMPTY;
	json_t *doc = file_read(path, FILE_MAX, &text, e) == 0 ? json_read(slice_of(buf_cstr(&text)), e) : NULL;
	int rc = doc ? read_fields(s, doc, e) : -1;
	json_decref(doc);
	buf_done(&text);
	return rc == 0 ? 1 : -1;
}

int explore_state_save(const struct explore_state *s, const char *path, struct err *e)
{
	struct buf text = BUF_EMPTY;
	json_t *doc = json_pack("{s:i, s:b, s:I}", "format", FORMAT, "nondeterministic", s->is_nondeterministic,
		"checksum", (json_int_t)checksum(s));
	for (size_t i = 0; i < ARRAY_LEN(fields); i++)
		json_object_set_new(doc, fields[i].key, json_integer(field_value(s, &fields[i])));
	json_print(&text, doc);
	buf_char(&text, '\n');
	int rc = file_replace(path, buf_as_slice(&text), e);
	json_decref(doc);
	buf_done(&text);
	return rc;
}
