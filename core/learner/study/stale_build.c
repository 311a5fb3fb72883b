
#include <fcntl.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/compare.h"
#include "base/file_list.h"
#include "base/files.h"
#include "runner/reruns/rebuild.h"
#include "changes.h"

enum { COARSEST_TIMESTAMP_S = 2, LONG_AGO_S = 10, RECORD_BYTES_MAX = 1 << 24 };

struct build_check {
	struct arena arena;
	const char *root, *product; /* absolute; the product is NULL if it is unknown */
	json_t *sources;            /* owned; by path, the hash of each source before the build */
	bool has_changed, has_lost_source;
	int64_t oldest_hidden_ns;   /* of the changes that timestamps do not show; INT64_MAX if there are none */
};

/* 0 if there is no such file. */
static int64_t modified_ns(const char *path)
{
	struct stat st;
	return path && stat(path, &st) == 0 ? st.st_mtim.tv_sec * NS_PER_S + st.st_mtim.tv_nsec : 0;
}

static void note_change(struct build_check *c, int64_t source_ns, int64_t built_ns)
{
	c->has_changed = true;
	if (source_ns <= built_ns && source_ns < c->oldest_hidden_ns)
		c->oldest_hidden_ns = source_ns;
}

/* A record's own timestamp is the end of its build, by the clock of the sources' file system. Another lab's record
 * lacks this lab's files that are not source code. Returns the record, which the caller owns; or NULL. */
static json_t *compare_with_record(struct build_check *c, const char *file, bool is_own)
{
	json_t *record = json_read_file(file, RECORD_BYTES_MAX, &(struct err){ "" }), *hash;
	json_t *before = json_get(record, "sources");
	int64_t built_ns = modified_ns(file);
	const char *path;
	json_object_foreach(c->sources, path, hash)
		if (before && (is_own || is_source_file(path)) && !json_equal(hash, json_object_get(before, path)))
			note_change(c, modified_ns(path_join(&c->arena, c->root, path)), built_ns);
	json_object_foreach(before, path, hash)
		if ((is_own || is_source_file(path)) && !json_object_get(c->sources, path)) {
			note_change(c, 0, built_ns);
			c->has_lost_source |= is_own && is_source_file(path);
		}
	return record;
}

static void write_record(struct build_check *c, const char *file, bool made_product)
{
	struct err ignored; /* without a record, the next build starts over */
	json_t *record = json_pack("{s:O, s:I, s:b}", "sources", c->sources,
		"product_ns", (json_int_t)modified_ns(c->product), "made_product", made_product);
	char *text = json_dumps(record, JSON_COMPACT);
	if (text && folder_make(path_parent(&c->arena, file), &ignored) == 0)
		file_replace(file, slice_of(text), &ignored);
	free(text);
	json_decref(record);
}

static void backdate(const char *path, int64_t ns)
{
	const struct timespec times[] = { { .tv_nsec = UTIME_OMIT }, { ns / NS_PER_S, ns % NS_PER_S } };
	utimensat(AT_FDCWD, path, times, 0);
}

/* Cargo compares the sources of a crate with the timestamp of its file dep-*. Downloaded crates list no sources. */
static void backdate_crates(struct build_check *c)
{
	const char *crates = path_join(&c->arena, c->root, "target/debug/.fingerprint");
	struct file_list folders = file_list_entries(&c->arena, crates);
	for (size_t i = 0; i < folders.n; i++) {
		const char *folder = path_join(&c->arena, crates, folders.path[i]);
		struct file_list files = file_list_entries(&c->arena, folder);
		for (size_t k = 0; k < files.n; k++)
			if (starts_with(files.path[k], "dep-"))
				backdate(path_join(&c->arena, folder, files.path[k]),
					(c->oldest_hidden_ns / NS_PER_S - COARSEST_TIMESTAMP_S) * NS_PER_S);
	}
}

static bool builds_with(const json_t *entry, const char *tool)
{
	return slice_is(slice_of(json_string_value(json_array_get(json_get(entry, "build"), 0))), tool);
}

/* With -B, make rebuilds intermediate files too. The variable reaches a make that a script calls, but not a sandbox. */
static int build_from_scratch(struct build_check *c, const struct workspace *w, const char *lab, run_command *run,
	struct err *e)
{
	struct workspace forced = *w;
	forced.doc = json_deep_copy(w->doc);
	json_t *entry = json_get(json_get(forced.doc, "labs"), lab);
	const char *flags = arena_printf(&c->arena, "%s", getenv("MAKEFLAGS") ? getenv("MAKEFLAGS") : "");
	if (builds_with(entry, "make"))
		json_array_insert_new(json_get(entry, "build"), 1, json_string("-B"));
	setenv("MAKEFLAGS", "B", 1);
	backdate_crates(c);
	int rc = build_and_keep_warnings(&forced, lab, run, e);
	if (*flags)
		setenv("MAKEFLAGS", flags, 1);
	else
		unsetenv("MAKEFLAGS");
	json_decref(forced.doc);
	return rc;
}

/* Returns whether one of dlab's builds has made the product. Only then may it be removed, because a custom command may
 * name a file that it cannot make again. After a source was renamed, make may have no rule for the product, and would
 * take the old one for current. */
static bool outdate_product(struct build_check *c, const json_t *record)
{
	int64_t product_ns = modified_ns(c->product);
	if (product_ns > LONG_AGO_S * NS_PER_S && json_get_int(record, "product_ns", 0) != product_ns) {
		note_change(c, 0, 0); /* it was built without dlab */
		record = NULL;
	}
	bool is_ours = json_is_true(json_get(record, "made_product"));
	if (c->product && c->has_lost_source && is_ours)
		unlink(c->product);
	else if (c->product && c->has_changed)
		backdate(c->product, LONG_AGO_S * NS_PER_S);
	return is_ours;
}

/* The sources of all labs, which may import each other, and every file of this one. */
static json_t *hash_sources(const struct workspace *w, const char *lab, const char *product)
{
	struct changes *files = changes_open(w->root);
	char *folder = lab_code_folder(w, lab);
	json_t *sources = changes_hashes(files, is_source_file, folder);
	json_object_del(sources, "dlab.json");
	json_object_del(sources, product && starts_with(product, "./") ? product + strlen("./") : product);
	free(folder);
	changes_close(files);
	return sources;
}

int build_current_sources(const struct workspace *w, const char *lab, run_command *run, struct err *e)
{
	const json_t *entry = json_get(json_get(w->doc, "labs"), lab);
	if (builds_with(entry, "go")) /* it compares contents itself */
		return build_and_keep_warnings(w, lab, run, e);
	const char *product = rebuild_product(entry);
	product = product && !is_source_file(product) ? product : NULL;
	struct build_check c = { .root = w->root, .sources = hash_sources(w, lab, product), .oldest_hidden_ns = INT64_MAX };
	c.product = product ? path_join(&c.arena, w->root, product) : NULL;
	/* Labs share intermediate files, and a failed build leaves some, so the latest build of any lab matters too. */
	const char *own = arena_printf(&c.arena, "%s/builds/%s.sources", w->state, lab);
	const char *latest = arena_printf(&c.arena, "%s/builds/.sources", w->state);
	json_decref(compare_with_record(&c, latest, false));
	json_t *record = compare_with_record(&c, own, true);
	int64_t original_ns = modified_ns(c.product);
	bool was_ours = outdate_product(&c, record);
	int64_t before_ns = modified_ns(c.product);
	int rc = c.oldest_hidden_ns == INT64_MAX ? build_and_keep_warnings(w, lab, run, e) :
		build_from_scratch(&c, w, lab, run, e);
	write_record(&c, latest, false);
	bool is_ours = was_ours || modified_ns(c.product) != before_ns;
	if (rc == 0 && !is_ours && before_ns != original_ns) /* it is the user's own file, such as a wrapper script */
		backdate(c.product, original_ns);
	if (rc == 0)
		write_record(&c, own, is_ours);
	json_decref(record);
	json_decref(c.sources);
	arena_done(&c.arena);
	return rc;
}

void stale_bytecode_remove(const struct workspace *w, const char *saved)
{
	const char *name = path_name(saved), *extension = path_extension(saved);
	if (strcmp(extension, ".py") != 0)
		return;
	struct arena a = { 0 };
	const char *cache = path_join(&a, path_parent(&a, path_join(&a, w->root, saved)), "__pycache__");
	const char *module = arena_printf(&a, "%.*s.", (int)(extension - name), name);
	struct file_list entries = file_list_entries(&a, cache);
	for (size_t i = 0; i < entries.n; i++)
		if (starts_with(entries.path[i], module) && strcmp(path_extension(entries.path[i]), ".pyc") == 0)
			unlink(path_join(&a, cache, entries.path[i]));
	arena_done(&a);
}
