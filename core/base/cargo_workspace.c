#include "cargo_workspace.h"

#include <stdlib.h>

#include "files.h"

enum { MANIFEST_MAX = 1 << 20 };

static const char root_manifest[] =
	"# This package is the SDK. Each lab is a package of its own, which dlab adds to `members`.\n"
	"[package]\n"
	"name = \"dlab\"\n"
	"version = \"0.1.0\"\n"
	"edition = \"2021\"\n"
	"rust-version = \"1.63\" # also keeps Cargo.lock readable for an older Cargo\n"
	"publish = false\n"
	"\n"
	"[lib]\n"
	"path = \"dlab.rs\"\n"
	"\n"
	"# The SDK is optimized, and your code keeps its overflow checks and debug information.\n"
	"[profile.dev.package.dlab]\n"
	"opt-level = 1\n"
	"debug = false\n"
	"debug-assertions = false\n"
	"overflow-checks = false\n"
	"incremental = false\n"
	"\n"
	"[workspace]\n"
	"members = [\n"
	"]\n";

struct manifest {
	char *path; /* owned */
	struct buf text;
	size_t begin, end; /* what is between the brackets of `members`; 0 if there is no such list */
};

static const char *skip_space_and_comments(const char *at)
{
	for (at += strspn(at, " \t\r\n"); *at == '#'; at += strspn(at, " \t\r\n"))
		at += strcspn(at, "\n");
	return at;
}

/* Reads a string of a list and the comma after it. At anything else, returns false and stops there. */
static bool next_member(const char **at, struct slice *name)
{
	const char *quote = *at = skip_space_and_comments(*at);
	const char *close = *quote == '"' || *quote == '\'' ? strchr(quote + 1, *quote) : NULL;
	if (!close)
		return false;
	*name = (struct slice){ quote + 1, (size_t)(close - quote - 1) };
	const char *comma = skip_space_and_comments(close + 1);
	*at = *comma == ',' ? comma + 1 : close + 1;
	return true;
}

static void find_members(struct manifest *m)
{
	const char *text = buf_cstr(&m->text), *line = strstr(text, "[workspace]");
	for (; line && !m->end; line = strchr(line + 1, '\n')) {
		const char *key = line + strspn(line, " \t\n");
		if (strncmp(key, "members", strlen("members")) != 0)
			continue;
		const char *open = key + strlen("members") + strspn(key + strlen("members"), " \t="), *at = open + 1;
		struct slice name;
		while (*open == '[' && next_member(&at, &name))
			;
		if (*open == '[' && *at == ']') {
			m->begin = (size_t)(open + 1 - text);
			m->end = (size_t)(at - text);
		}
	}
}

/* A manifest that cannot be read has no members. Cargo reports what is wrong with it. */
static struct manifest manifest_read(const char *folder)
{
	struct manifest m = { .path = xasprintf("%s/Cargo.toml", folder), .text = BUF_EMPTY };
	if (file_read(m.path, MANIFEST_MAX, &m.text, &(struct err){ "" }) != 0)
		m.text.n = 0;
	find_members(&m);
	return m;
}

static void manifest_done(struct manifest *m)
{
	buf_done(&m->text);
	free(m->path);
}

/* Writes the file with `replacement` in place of the bytes from `begin` to `end`. */
static int manifest_write(const struct manifest *m, size_t begin, size_t end, const char *replacement, struct err *e)
{
	char *text = xasprintf("%.*s%s%s", (int)begin, m->text.s, replacement, m->text.s + end);
	int rc = file_replace(m->path, slice_of(text), e);
	free(text);
	return rc;
}

bool cargo_is_foreign(const char *root)
{
	struct manifest m = manifest_read(root);
	bool foreign = file_exists(m.path) && !(m.end && strstr(m.text.s, "dlab.rs"));
	manifest_done(&m);
	return foreign;
}

static int create_manifest(const char *folder, const char *text, struct err *e)
{
	char *path = xasprintf("%s/Cargo.toml", folder);
	int rc = file_exists(path) ? 0 : file_write_new(path, slice_of(text), e);
	free(path);
	return rc;
}

static int create_lab_manifest(const char *root, const char *lab, struct err *e)
{
	char *folder = xasprintf("%s/%s", root, lab), *usual = xasprintf("%s/src/main.rs", folder);
	char *flat = xasprintf("%s/main.rs", folder);
	struct buf text = BUF_EMPTY;
	buf_printf(&text, "[package]\nname = \"%s\"\nversion = \"0.1.0\"\n"
		"edition = \"2021\" # or \"2024\", with Rust 1.85 or newer\npublish = false\n\n", lab);
	if (file_exists(flat) && !file_exists(usual))
		buf_printf(&text, "[[bin]]\nname = \"%s\"\npath = \"main.rs\"\n\n", lab);
	buf_str(&text, "[dependencies]\ndlab = { path = \"..\" }\n");
	int rc = create_manifest(folder, buf_cstr(&text), e);
	buf_done(&text);
	free(flat);
	free(usual);
	free(folder);
	return rc;
}

static int append_member(const struct manifest *m, const char *lab, struct err *e)
{
	const char *at = m->text.s + m->begin, *after_last = at;
	for (struct slice name; next_member(&at, &name); after_last = at)
		if (slice_is(name, lab))
			return 0;
	size_t place = (size_t)(after_last - m->text.s);
	char *line = xasprintf("%s\n    \"%s\",", strchr("[,", after_last[-1]) ? "" : ",", lab);
	int rc = manifest_write(m, place, place, line, e);
	free(line);
	return rc;
}

int cargo_add_member(const char *root, const char *lab, struct err *e)
{
	if (create_manifest(root, root_manifest, e) != 0 || create_lab_manifest(root, lab, e) != 0)
		return -1;
	struct manifest m = manifest_read(root);
	int rc = m.end ? append_member(&m, lab, e) : 0;
	manifest_done(&m);
	return rc;
}

static bool is_missing(const char *root, struct slice member)
{
	char *folder = xasprintf("%s/%.*s", root, SLICE_ARG(member));
	bool is_pattern = strpbrk(folder + strlen(root), "*?[\\");
	bool missing = !is_pattern && folder_is_empty(folder, &(struct err){ "" }) == 1;
	free(folder);
	return missing;
}

int cargo_drop_missing_members(const char *root, struct err *e)
{
	struct manifest m = manifest_read(root);
	struct buf kept = BUF_EMPTY;
	const char *at = m.text.s + m.begin, *from = at;
	bool dropped = false;
	for (struct slice name; m.end && next_member(&at, &name); from = at) {
		bool missing = is_missing(root, name), commented = memchr(from, '#', (size_t)(name.s - from));
		if (!missing || commented)
			buf_add(&kept, from, (size_t)((missing ? name.s - 1 : at) - from));
		dropped |= missing;
	}
	int rc = dropped ? manifest_write(&m, m.begin, (size_t)(from - m.text.s), buf_cstr(&kept), e) : 0;
	buf_done(&kept);
	manifest_done(&m);
	return rc;
}

int cargo_keep_only_member(const char *root, const char *lab, struct err *e)
{
	char *folder = xasprintf("%s/%s", root, lab), *quoted = xasprintf("\"%s\"", lab);
	struct manifest m = manifest_read(root), own = manifest_read(folder);
	bool safe = m.end && !strstr(m.text.s, "default-members") && strstr(own.text.s, quoted);
	int rc = safe ? manifest_write(&m, m.begin, m.end, quoted, e) : 0;
	manifest_done(&own);
	manifest_done(&m);
	free(quoted);
	free(folder);
	return rc;
}
