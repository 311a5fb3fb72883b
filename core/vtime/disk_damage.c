/* disk_damage.c - power loss and bit flips.
 *
 * A sector is written atomically, but unsynced sectors reach the disk in any order, and a file's length is updated
 * separately from its data. Bytes that the node has not changed since the last sync are never damaged. */
#include "disk_in.h"

#include <fcntl.h>
#include <stdlib.h>
#include <unistd.h>

#include "base/compare.h"
#include "base/files.h"

enum { SECTOR = 512, LOSSES_NAMED = 3 };

enum outcome {
	KEEP_ALL,
	DROP_ALL,
	KEEP_PREFIX,  /* the writes stop part of the way through */
	KEEP_SECTORS, /* any subset of the sectors; missing appended ones read as zeros */
};

struct losses {
	struct buf *report;
	int n;
};

/* Moves `what` into the report. */
static void note_loss(struct losses *l, struct buf *what)
{
	if (what->n && l->n++ < LOSSES_NAMED)
		buf_printf(l->report, "%s%s", l->n > 1 ? ", " : "", buf_cstr(what));
	buf_done(what);
}

static enum outcome choose_outcome(enum disk_loss loss, struct rng *rng)
{
	static const enum outcome any[] = { KEEP_ALL, DROP_ALL, DROP_ALL, DROP_ALL, KEEP_PREFIX, KEEP_SECTORS };
	if (loss == DISK_LOSS_RANDOM)
		return any[rng_below(rng, ARRAY_LEN(any))];
	return loss == DISK_LOSS_DROP ? DROP_ALL : rng_below(rng, 2) ? KEEP_PREFIX : KEEP_SECTORS;
}

/* Returns bytes [from, to) to what the disk held, which is zeros beyond the synced part. */
static void revert(const struct disk_file *f, struct buf *data, size_t from, size_t to)
{
	for (size_t i = from; i < to; i++)
		data->s[i] = i < f->shortest ? f->synced.s[i] : '\0';
}

static size_t first_difference(const struct disk_file *f, const struct buf *data)
{
	size_t i = 0;
	while (i < f->shortest && f->synced.s[i] == data->s[i])
		i++;
	return i;
}

static void keep_prefix(const struct disk_file *f, struct buf *data, struct rng *rng)
{
	size_t first = first_difference(f, data);
	size_t end = first + (first < data->n ? rng_below(rng, data->n - first) : 0);
	if (end < f->shortest)
		revert(f, data, end - end % SECTOR, f->shortest);
	data->n = end < f->shortest ? f->shortest : end;
}

static void keep_sectors(const struct disk_file *f, struct buf *data, struct rng *rng)
{
	for (size_t at = 0; at < data->n; at += SECTOR)
		if (rng_below(rng, 2))
			revert(f, data, at, size_min(at + SECTOR, data->n));
}

/* A fault also damages a file that the node has made read-only. */
static int open_for_damage(const struct disk_item *item)
{
	chmod(item->path, item->st.st_mode | S_IRUSR | S_IWUSR);
	int fd = open(item->path, O_RDWR | O_NOFOLLOW | O_CLOEXEC);
	fchmod(fd, item->st.st_mode);
	return fd;
}

static bool overwrite(const struct disk_item *item, struct slice data)
{
	int fd = open_for_damage(item);
	if (fd < 0)
		return false;
	bool done = file_write_all(fd, data) == 0 && ftruncate(fd, (off_t)data.n) == 0;
	close(fd);
	return done;
}

/* Ends a fault, and frees its listing. */
static int finish_fault(struct disk *d, struct disk_listing *l, struct err *e)
{
	disk_listing_done(l);
	errno = d->error ? d->error : l->error;
	return errno ? err_errno(e, "cannot apply a disk fault to %s", d->folder) : 0;
}

static void describe_damage(struct buf *what, const char *name, enum outcome outcome, size_t before, size_t after)
{
	buf_printf(what, "%s unsynced writes to `%s`", outcome == DROP_ALL ? "all" : "some", name);
	if (before != after)
		buf_printf(what, " (%zu -> %zu bytes)", before, after);
}

static void damage_contents(const struct disk_file *f, struct buf *data, enum outcome outcome, struct rng *rng)
{
	if (outcome == KEEP_PREFIX) {
		keep_prefix(f, data, rng);
	} else if (outcome == KEEP_SECTORS) {
		keep_sectors(f, data, rng);
	} else if (outcome == DROP_ALL) {
		data->n = 0;
		buf_add(data, f->synced.s, f->synced.n);
	}
}

/* Each file has its own random stream, so that shrinking a run changes as little as possible. */
static void damage_file(struct disk *d, const struct disk_item *item, enum disk_loss loss, uint64_t seed,
	struct losses *losses)
{
	struct disk_file *f = S_ISREG(item->st.st_mode) ? disk_file_find(d, &item->st) : NULL;
	struct buf cached = BUF_EMPTY, data = BUF_EMPTY, what = BUF_EMPTY;
	const char *name = disk_relative(d, item->path);
	struct rng rng;
	if (f && f->is_modelled && item->st.st_size <= DISK_FILE_MAX && disk_check(d, disk_read(item->path, &cached))) {
		rng_seed(&rng, hash_bytes(seed, name, strlen(name)));
		enum outcome outcome = choose_outcome(loss, &rng);
		f->shortest = size_min(f->shortest, cached.n);
		f->is_modelled = false; /* once, even if it has several names */
		buf_add(&data, cached.s, cached.n);
		damage_contents(f, &data, outcome, &rng);
		bool is_damaged = !slice_eq(buf_as_slice(&data), buf_as_slice(&cached));
		if (is_damaged && disk_check(d, overwrite(item, buf_as_slice(&data))))
			describe_damage(&what, name, outcome, cached.n, data.n);
	}
	note_loss(losses, &what);
	buf_done(&cached);
	buf_done(&data);
}

static size_t changes_to_keep(size_t changes, enum disk_loss loss, struct rng *rng)
{
	if (loss == DISK_LOSS_DROP)
		return 0;
	return loss == DISK_LOSS_TEAR || rng_below(rng, 2) ? changes : rng_below(rng, changes + 1);
}

int disk_lose_power(struct disk *d, enum disk_loss loss, uint64_t seed, struct buf *report, struct err *e)
{
	struct losses losses = { report, 0 };
	struct rng rng;
	rng_seed(&rng, seed);
	for (size_t kept = changes_to_keep(d->changes, loss, &rng); d->changes > kept;) {
		struct buf what = BUF_EMPTY;
		disk_journal_undo(d, &what);
		note_loss(&losses, &what);
	}
	struct disk_listing l = disk_list(d);
	for (size_t i = 0; i < l.n; i++)
		damage_file(d, &l.item[i], loss, seed, &losses);
	if (losses.n > LOSSES_NAMED)
		buf_printf(report, " and %d more", losses.n - LOSSES_NAMED);
	disk_sync_all(d);
	return finish_fault(d, &l, e);
}

/* --- bit flips --- */

static bool flip_at(const struct disk_item *item, off_t at, int bit)
{
	unsigned char byte = 0;
	int fd = open_for_damage(item);
	if (fd < 0)
		return false;
	bool done = pread(fd, &byte, 1, at) == 1;
	byte ^= (unsigned char)(1 << bit);
	done = done && pwrite(fd, &byte, 1, at) == 1;
	close(fd);
	return done;
}

static const struct disk_item *choose_file(const struct disk *d, const struct disk_listing *l, const char *name,
	struct rng *rng)
{
	const struct disk_item *chosen = NULL;
	uint64_t candidates = 0;
	for (const struct disk_item *i = l->item; i < l->item + l->n; i++) {
		bool wanted = !*name || strcmp(disk_relative(d, i->path), name) == 0;
		if (wanted && S_ISREG(i->st.st_mode) && i->st.st_size > 0 && rng_below(rng, ++candidates) == 0)
			chosen = i;
	}
	return chosen;
}

int disk_flip_bit(struct disk *d, const char *name, uint64_t seed, struct buf *report, struct err *e)
{
	struct disk_listing l = disk_list(d);
	struct rng rng;
	rng_seed(&rng, seed);
	const struct disk_item *item = choose_file(d, &l, name, &rng);
	size_t at = item ? rng_below(&rng, (uint64_t)item->st.st_size) : 0;
	int bit = (int)rng_below(&rng, 8);
	if (item && disk_check(d, flip_at(item, (off_t)at, bit))) {
		struct disk_file *f = disk_file_find(d, &item->st);
		if (f && at < f->shortest) /* a power loss does not repair it */
			f->synced.s[at] = (char)(f->synced.s[at] ^ 1 << bit);
		buf_printf(report, "bit %d of byte %zu in `%s`", bit, at, disk_relative(d, item->path));
	}
	return finish_fault(d, &l, e);
}
