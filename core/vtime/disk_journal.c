/* disk_journal.c - directory changes that are not durable yet, kept as an undo log.
 *
 * A sync commits some changes and every earlier one that they depend on. The rest are independent of the committed
 * ones, so they can still be undone, newest first. */
#include "disk_in.h"

#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

/* --- committing --- */

static void change_done(struct disk *d, struct disk_change *c)
{
	struct disk_file *held[] = { c->at.folder, c->to.folder, c->file, c->other };
	for (size_t i = 0; i < ARRAY_LEN(held); i++)
		disk_file_release(d, held[i]);
	free(c->at.name);
	free(c->to.name);
}

static bool is_same_name(const struct disk_name *a, const struct disk_name *b)
{
	return a->folder && a->folder == b->folder && strcmp(a->name, b->name) == 0;
}

static bool uses_name(const struct disk_change *c, const struct disk_name *n)
{
	return is_same_name(&c->at, n) || is_same_name(&c->to, n);
}

static bool involves(const struct disk_change *c, const struct disk_file *f)
{
	return f && (c->file == f || c->other == f || c->at.folder == f || c->to.folder == f);
}

static bool depends_on(const struct disk_change *later, const struct disk_change *earlier)
{
	return uses_name(later, &earlier->at) || uses_name(later, &earlier->to) || involves(later, earlier->file) ||
		involves(later, earlier->other) || involves(earlier, later->file) || involves(earlier, later->other);
}

static void drop_durable(struct disk *d)
{
	size_t kept = 0;
	for (size_t i = d->changes; i-- > 0;)
		for (size_t k = 0; d->journal[i].is_durable && k < i; k++)
			d->journal[k].is_durable = d->journal[k].is_durable || depends_on(&d->journal[i], &d->journal[k]);
	for (size_t i = 0; i < d->changes; i++)
		if (d->journal[i].is_durable)
			change_done(d, &d->journal[i]);
		else
			d->journal[kept++] = d->journal[i];
	d->changes = kept;
}

void disk_journal_commit(struct disk *d, const struct disk_file *f)
{
	for (size_t i = 0; i < d->changes; i++)
		d->journal[i].is_durable = !f || involves(&d->journal[i], f);
	drop_durable(d);
}

/* --- recording --- */

void disk_look(struct disk *d, const char *path, struct disk_entry *e)
{
	struct stat parent;
	char *copy = xstrdup(path);
	for (size_t n = strlen(copy); n > 1 && copy[n - 1] == '/'; n--)
		copy[n - 1] = '\0';
	*e = (struct disk_entry){ 0 };
	e->exists = lstat(copy, &e->st) == 0;
	char *slash = strrchr(copy, '/');
	if (slash && strlen(slash + 1) < sizeof e->name) {
		memcpy(e->name, slash + 1, strlen(slash + 1));
		slash[1] = '\0';
		e->folder = stat(copy, &parent) == 0 ? disk_file_find(d, &parent) : NULL;
	}
	free(copy);
}

static struct disk_file *hold(struct disk_file *f)
{
	if (f)
		f->references++;
	return f;
}

static struct disk_name name_of(const struct disk_entry *e)
{
	return (struct disk_name){ hold(e->folder), xstrdup(e->name) };
}

static void append(struct disk *d, struct disk_change c)
{
	d->journal[d->changes++] = c;
	d->journal[0].is_durable |= d->changes > DISK_JOURNAL_MAX;
	drop_durable(d);
}

void disk_created(struct disk *d, const char *path)
{
	struct disk_entry e;
	disk_look(d, path, &e);
	if (!e.folder || !e.exists)
		return;
	struct disk_file *linked = !S_ISDIR(e.st.st_mode) && e.st.st_nlink > 1 ? disk_file_find(d, &e.st) : NULL;
	struct disk_name at = name_of(&e);
	append(d, (struct disk_change){ .kind = CHANGE_CREATE, .at = at,
		.file = hold(linked ? linked : disk_file_add(d, path, &e.st)) });
}

/* Returns a reference. Sets `is_final` if the file cannot be brought back. */
static struct disk_file *take_deleted(struct disk *d, const struct disk_entry *e, bool *is_final)
{
	struct disk_file *f = hold(disk_file_find(d, &e->st));
	if (f)
		disk_file_unlinked(d, f, &e->st);
	*is_final = !f || !f->is_modelled;
	return f;
}

void disk_removed(struct disk *d, const struct disk_entry *e)
{
	if (!e->folder || !e->exists)
		return;
	struct disk_change c = { .kind = CHANGE_REMOVE, .at = name_of(e) };
	c.file = take_deleted(d, e, &c.is_durable);
	append(d, c);
}

void disk_renamed(struct disk *d, const struct disk_entry *from, const struct disk_entry *to, bool exchange)
{
	bool same_file = to->exists && from->st.st_dev == to->st.st_dev && from->st.st_ino == to->st.st_ino;
	if ((!from->folder && !to->folder) || same_file)
		return;
	if (!from->folder || !to->folder || !disk_holds(d, &from->st)) { /* a move that cannot be undone */
		disk_sync_all(d);
		return;
	}
	struct disk_change c = { .kind = exchange ? CHANGE_EXCHANGE : CHANGE_RENAME, .at = name_of(from), .to = name_of(to),
		.file = hold(disk_file_find(d, &from->st)) };
	if (exchange)
		c.other = hold(disk_file_find(d, &to->st));
	else if (to->exists)
		c.other = take_deleted(d, to, &c.is_durable);
	append(d, c);
}

/* --- undoing --- */

/* Owned by the caller; NULL if its directory is gone. */
static char *path_of(const struct disk *d, const struct disk_name *n)
{
	char *folder = n->folder ? disk_path_of(d, n->folder) : NULL;
	char *path = folder ? xasprintf("%s/%s", folder, n->name) : NULL;
	free(folder);
	return path;
}

static bool write_new(const char *path, const struct disk_file *f)
{
	FILE *out = fopen(path, "wxe");
	if (!out)
		return false;
	bool written = f->synced.n == 0 || fwrite(f->synced.s, 1, f->synced.n, out) == f->synced.n;
	return fclose(out) == 0 && written;
}

/* The kernel discards the dirty pages of a deleted file, so it returns with its synced contents. */
static bool recreate(struct disk *d, struct disk_file *f, const char *path)
{
	struct stat st;
	bool made = S_ISDIR(f->mode) ? mkdir(path, 0700) == 0 :
		S_ISLNK(f->mode) ? symlink(f->synced.s, path) == 0 : write_new(path, f);
	if (!made || lstat(path, &st) != 0)
		return false;
	f->shortest = f->synced.n;
	disk_file_attach(d, f, &st);
	return lchown(path, f->owner, f->group) == 0 && (S_ISLNK(f->mode) || chmod(path, f->mode & 0777) == 0);
}

static bool restore(struct disk *d, struct disk_file *f, const char *path)
{
	char *other_name = disk_path_of(d, f);
	bool is_outside = !other_name && f->inode; /* its remaining links are not in the data folder */
	bool restored = !is_outside && disk_check(d, other_name ? link(other_name, path) == 0 : recreate(d, f, path));
	free(other_name);
	return restored;
}

static bool is_at(struct disk *d, const struct disk_file *f, const char *path, struct stat *st)
{
	return path && lstat(path, st) == 0 && disk_file_find(d, st) == f;
}

/* A change that no longer fits the folder, because of something that the model has not seen, just survives. */
static bool undo(struct disk *d, const struct disk_change *c, const char *at, const char *to)
{
	struct stat st;
	switch (c->kind) {
	case CHANGE_CREATE:
		if (!is_at(d, c->file, at, &st))
			return false;
		if (remove(at) != 0) {
			disk_check(d, errno == ENOTEMPTY);
			return false;
		}
		disk_file_unlinked(d, c->file, &st);
		return true;
	case CHANGE_REMOVE:
		return lstat(at, &st) != 0 && restore(d, c->file, at);
	case CHANGE_RENAME:
		return is_at(d, c->file, to, &st) && lstat(at, &st) != 0 &&
			disk_check(d, rename(to, at) == 0 && (!c->other || restore(d, c->other, to)));
	default:
		return is_at(d, c->file, to, &st) && disk_check(d, renameat2(AT_FDCWD, to, AT_FDCWD, at, RENAME_EXCHANGE) == 0);
	}
}

void disk_journal_undo(struct disk *d, struct buf *what)
{
	static const char *const nouns[] = { [CHANGE_CREATE] = "creation", [CHANGE_REMOVE] = "deletion",
		[CHANGE_RENAME] = "rename", [CHANGE_EXCHANGE] = "exchange" };
	struct disk_change *c = &d->journal[--d->changes];
	char *at = path_of(d, &c->at), *to = path_of(d, &c->to);
	if (at && undo(d, c, at, to)) {
		buf_printf(what, "the unsynced %s of `%s`", nouns[c->kind], disk_relative(d, at));
		if (to)
			buf_printf(what, " %s `%s`", c->kind == CHANGE_RENAME ? "to" : "and", disk_relative(d, to));
	}
	free(at);
	free(to);
	change_done(d, c);
}
