#include "platform.h"

#include <ctype.h>

#include "records.h"

#define DIGITS "0123456789"

/* The length of a database ID that is followed by an underscore, or 0. */
static size_t id_length(const char *text)
{
	size_t n = strspn(text, DIGITS);
	return *text != '0' && text[n] == '_' ? n : 0;
}

/* In `form`, x stands for a hexadecimal digit. */
static bool starts_like(const char *text, const char *form)
{
	for (; *form; form++, text++)
		if (!(*form == 'x' ? isxdigit((unsigned char)*text) : *text == *form))
			return false;
	return true;
}

/* As Canvas finds it: lab.tar.gz has the extension .tar.gz, and lab-1.2.zip has .zip. */
static bool is_extension(const char *text)
{
	while (*text == '.') {
		const char *part = ++text;
		while (isalnum((unsigned char)*text))
			text++;
		if (*text && !isalpha((unsigned char)*part))
			return false;
	}
	return !*text;
}

/* Canvas renames a second upload of util.py to util-1.py, and from the ninth on to util-UUID.py
 * (make_unique_filename in app/models/attachment.rb). Either would break imports. */
static const char *without_upload_suffix(struct arena *a, const char *file)
{
	static const char uuid[] = "xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx";
	for (const char *dash = *file ? strchr(file + 1, '-') : NULL; dash; dash = strchr(dash + 1, '-')) {
		size_t n = starts_like(dash + 1, uuid) ? sizeof uuid - 1 : strspn(dash + 1, DIGITS);
		if (n && is_extension(dash + 1 + n))
			return arena_printf(a, "%.*s%s", (int)(dash - file), file, dash + 1 + n);
	}
	return file;
}

bool platform_parse_canvas(struct arena *a, const char *entry, struct platform_name *out)
{
	if (blackboard_suffix(entry)) /* such as Lab_1_12345_attempt_TIME */
		return false;
	for (const char *at = strchr(entry, '_'); at; at = strchr(at + 1, '_')) {
		char *name = arena_printf(a, "%.*s", (int)(at - entry), entry);
		bool anonymous = word_in(name, "anon LATE_anon");
		size_t n = anonymous ? strcspn(at + 1, "_") : id_length(at + 1), length = strlen(name);
		if (!n || at[n + 1] != '_')
			continue;
		const char *rest = at + n + 2;
		size_t attachment = id_length(rest);
		if (attachment ? !rest[attachment + 1] : !word_in(rest, "text.html link.html"))
			continue;
		bool late = length > 5 && word_in(name + length - 5, "_LATE");
		name[late ? length - 5 : length] = '\0';
		*out = (struct platform_name){ .name = anonymous ? "anon" : name, .late = late || (anonymous && length > 4),
			.id_field = anonymous ? "anonymous_id" : "canvas_id", .id = arena_printf(a, "%.*s", (int)n, at + 1),
			.attachment = arena_printf(a, "%.*s", (int)attachment, rest),
			.file = attachment ? without_upload_suffix(a, rest + attachment + 1) : rest };
		out->who = arena_printf(a, "%s_%s", out->name, out->id);
		return true;
	}
	return false;
}

bool platform_parse_moodle(struct arena *a, const char *entry, struct platform_name *out)
{
	static const char marker[] = "_assignsubmission_";
	const char *end = strstr(entry, marker), *id = end ? memrchr(entry, '_', (size_t)(end - entry)) : NULL;
	if (!end || end == entry || (id && !id_length(id + 1)))
		return false;
	const char *plugin = end + sizeof marker - 1, *file = strchr(plugin, '_');
	*out = (struct platform_name){ .who = arena_printf(a, "%.*s", (int)(end - entry), entry),
		.name = arena_printf(a, "%.*s", (int)((id ? id : end) - entry), entry), .id_field = "moodle_id",
		.id = id ? arena_printf(a, "%.*s", (int)(end - id - 1), id + 1) : MOODLE_DEFAULT_GROUP,
		.file = file ? file + 1 : "" };
	return true;
}

/* False if the key was seen before with another value. */
static bool agrees(json_t *seen, const char *key, const char *value)
{
	bool same = strcmp(json_get_string(seen, key, value), value) == 0;
	record_set_text(seen, key, value);
	return same;
}

bool platform_is_canvas(struct arena *a, const struct file_list *entries)
{
	json_t *users = json_object(), *attachments = json_object();
	size_t matches = 0;
	bool consistent = true;
	for (size_t i = 0; i < entries->n && consistent; i++) {
		struct platform_name p;
		if (!platform_parse_canvas(a, entries->path[i], &p))
			continue;
		const char *stem = arena_printf(a, "%.*s", (int)strcspn(p.file, "."), p.file);
		consistent = agrees(users, p.id, p.name) && (!*p.attachment || agrees(attachments, p.attachment, stem));
		matches++;
	}
	json_decref(users);
	json_decref(attachments);
	return consistent && matches && 2 * matches >= entries->n;
}
