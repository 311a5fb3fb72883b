#include "changes.h"

#include <stdlib.h>
#include <sys/stat.h>
#include <time.h>

#include "base/compare.h"
#include "base/files.h"

enum {
	READ_BYTES_MAX = 1 << 20,
	FOCUS_PAUSE_MS = 150,
	TREE_PAUSE_MS = 700,
	/* In a large or slow folder, the pause after a scan grows to these multiples of its cost. */
	PAUSE_PER_CPU_TIME = 300,
	PAUSE_PER_WALL_TIME = 5,
	SLOW_PAUSE_MAX_MS = 5000, /* the scan may have been slow only because dlab was suspended */
};

struct changes {
	char *root;       /* owned */
	json_t *stamps;   /* owned; by path, a hash of the file's size and modification time */
	json_t *contents; /* owned; by path, a hash of its contents, if it has ever changed or been in focus */
	int64_t focus_due_ns, tree_due_ns;
};

struct scan {
	struct changes *changes;
	const char *focus; /* or NULL */
	json_t *stamps;    /* of the files that this scan has found */
	json_t *changed;   /* NULL in the first scan */
};

static char *join(const char *folder, const char *name)
{
	return xasprintf("%s%s%s", folder, *folder ? "/" : "", name);
}

/* Two saves can have the same size and timestamp, because some file systems count in steps of one or two seconds. */
static bool has_new_contents(struct changes *c, const char *path)
{
	struct buf text = BUF_EMPTY;
	char *full = join(c->root, path);
	bool is_new = false;
	if (file_read(full, READ_BYTES_MAX, &text, &(struct err){ "" }) == 0) {
		json_int_t hash = (json_int_t)hash_bytes(0, buf_cstr(&text), text.n);
		const json_t *before = json_object_get(c->contents, path);
		is_new = before && json_integer_value(before) != hash;
		json_object_set_new_nocheck(c->contents, path, json_integer(hash));
	}
	free(full);
	buf_done(&text);
	return is_new;
}

static void compare_file(void *scan, const char *path, const struct stat *st)
{
	struct scan *s = scan;
	const int64_t facts[] = { st->st_size, st->st_mtim.tv_sec, st->st_mtim.tv_nsec };
	json_t *stamp = json_integer((json_int_t)hash_bytes(0, facts, sizeof facts));
	bool changed = s->changed && !json_equal(stamp, json_object_get(s->changes->stamps, path));
	bool in_focus = s->focus && path_is_within(path, s->focus);
	json_object_set_new_nocheck(s->stamps, path, stamp);
	if (st->st_size <= READ_BYTES_MAX && (changed || in_focus || json_object_get(s->changes->contents, path)))
		changed |= has_new_contents(s->changes, path);
	if (changed)
		json_object_set_new_nocheck(s->changed, path, json_true());
}

static int64_t thread_cpu_ns(void)
{
	struct timespec t = { 0 };
	clock_gettime(CLOCK_THREAD_CPUTIME_ID, &t);
	return t.tv_sec * NS_PER_S + t.tv_nsec;
}

/* Returns the time at which the next such scan is due. */
static int64_t scan_folder_paced(struct scan *s, const char *folder, int least_pause_ms)
{
	int64_t began_ns = clock_ns(), cpu_ns = thread_cpu_ns();
	source_tree_walk(s->changes->root, folder, compare_file, s);
	int for_cpu_ms = (int)(PAUSE_PER_CPU_TIME * (thread_cpu_ns() - cpu_ns) / NS_PER_MS);
	int for_wall_ms = (int)(PAUSE_PER_WALL_TIME * (clock_ns() - began_ns) / NS_PER_MS);
	int pause_ms = int_max(least_pause_ms, int_max(for_cpu_ms, int_min(for_wall_ms, SLOW_PAUSE_MAX_MS)));
	return clock_ns() + pause_ms * NS_PER_MS;
}

/* Deleted files are forgotten, so a file counts as changed when it comes back. */
static void scan_tree(struct changes *c, const char *focus, json_t *changed)
{
	struct scan s = { c, focus, json_object(), changed };
	c->tree_due_ns = scan_folder_paced(&s, "", TREE_PAUSE_MS);
	json_decref(c->stamps);
	c->stamps = s.stamps;
}

struct changes *changes_open(const char *root)
{
	struct changes *c = xcalloc(1, sizeof *c);
	c->root = xstrdup(root);
	c->contents = json_object();
	scan_tree(c, NULL, NULL);
	return c;
}

void changes_close(struct changes *c)
{
	if (!c)
		return;
	json_decref(c->stamps);
	json_decref(c->contents);
	free(c->root);
	free(c);
}

json_t *changes_poll(struct changes *c, const char *focus, bool everywhere)
{
	struct scan s = { c, focus, c->stamps, json_object() };
	if (everywhere || clock_ns() >= c->tree_due_ns)
		scan_tree(c, focus, s.changed);
	else if (clock_ns() >= c->focus_due_ns)
		c->focus_due_ns = scan_folder_paced(&s, focus, FOCUS_PAUSE_MS);
	return s.changed;
}

json_t *changes_hashes(const struct changes *c, bool (*is_chosen)(const char *path), const char *whole)
{
	json_t *hashes = json_object();
	for (void *it = json_object_iter(c->stamps); it; it = json_object_iter_next(c->stamps, it)) {
		struct buf text = BUF_EMPTY;
		char *full = join(c->root, json_object_iter_key(it));
		bool is_wanted = is_chosen(full) || (whole && path_is_within(json_object_iter_key(it), whole));
		if (is_wanted && file_read(full, READ_BYTES_MAX, &text, &(struct err){ "" }) == 0)
			json_object_set_new(hashes, json_object_iter_key(it),
				json_integer((json_int_t)hash_bytes(0, buf_cstr(&text), text.n)));
		free(full);
		buf_done(&text);
	}
	return hashes;
}

/* A sum, because the order of a folder's entries can change. */
uint64_t changes_digest(const struct changes *c, bool (*is_chosen)(const char *path))
{
	uint64_t sum = 0;
	const char *path;
	json_t *hashes = changes_hashes(c, is_chosen, NULL), *hash;
	json_object_foreach(hashes, path, hash)
		sum += hash_bytes((uint64_t)json_integer_value(hash), path, strlen(path));
	json_decref(hashes);
	return sum;
}
