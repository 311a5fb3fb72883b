/* The disk model on a real folder: what a power loss may destroy, and what it must keep. */
#include <fcntl.h>
#include <setjmp.h>
#include <signal.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/resource.h>
#include <unistd.h>

#include <cmocka.h>

#include "base/files.h"
#include "base/scratch.h"
#include "vtime/disk_in.h"

static struct disk *disk;
static char *folder;

static int set_up(void **)
{
	folder = xasprintf("%s/test-disk-XXXXXX", scratch_folder());
	if (!mkdtemp(folder) || chdir(folder) != 0)
		return -1;
	disk = disk_new(folder);
	return 0;
}

static int tear_down(void **)
{
	struct err e;
	disk_free(disk);
	int rc = chdir("/") | tree_remove(folder, &e);
	free(folder);
	return rc;
}

/* --- what a node does; paths start with "./" --- */

static void write_at(const char *path, off_t at, const char *text)
{
	bool existed = file_exists(path);
	int fd = open(path, O_WRONLY | O_CREAT, 0640);
	if (!existed)
		disk_created(disk, path);
	assert_int_equal(pwrite(fd, text, strlen(text), at), strlen(text));
	close(fd);
}

static void write_synced(const char *path, const char *text)
{
	write_at(path, 0, text);
	assert_true(disk_sync(disk, path));
}

static bool move(const char *from, const char *to, unsigned flags)
{
	struct disk_entry a, b;
	disk_look(disk, from, &a);
	disk_look(disk, to, &b);
	if (renameat2(AT_FDCWD, from, AT_FDCWD, to, flags) != 0)
		return false;
	disk_renamed(disk, &a, &b, flags);
	return true;
}

static void delete(const char *path)
{
	struct disk_entry e;
	disk_look(disk, path, &e);
	if (remove(path) == 0)
		disk_removed(disk, &e);
}

static void make_folder(const char *path)
{
	if (mkdir(path, 0777) == 0)
		disk_created(disk, path);
}

static void lose_power(enum disk_loss loss, uint64_t seed)
{
	struct buf report = BUF_EMPTY;
	assert_int_equal(disk_lose_power(disk, loss, seed, &report, &(struct err){ "" }), 0);
	buf_done(&report);
}

/* "a=1 d/ d/b=2 l->a"; owned by the caller. */
static char *contents(void)
{
	struct disk_listing l = disk_list(disk);
	struct buf all = BUF_EMPTY, data = BUF_EMPTY;
	for (size_t i = 1; i < l.n; i++) {
		char target[64] = "";
		buf_printf(&all, "%s%s", i > 1 ? " " : "", disk_relative(disk, l.item[i].path));
		if (readlink(l.item[i].path, target, sizeof target - 1) > 0)
			buf_printf(&all, "->%s", target);
		else if (disk_read(l.item[i].path, &data))
			buf_printf(&all, "=%.*s", SLICE_ARG(data));
		else
			buf_char(&all, '/');
	}
	disk_listing_done(&l);
	buf_done(&data);
	buf_cstr(&all);
	return all.s;
}

static void assert_contents(const char *expected)
{
	char *seen = contents();
	assert_string_equal(seen, expected);
	free(seen);
}

static void assert_worst_case(const char *expected)
{
	lose_power(DISK_LOSS_DROP, 1);
	assert_contents(expected);
}

/* --- cases --- */

static void unsynced_data_is_lost_and_reported(void **)
{
	struct buf report = BUF_EMPTY;
	write_synced("./log", "one");
	write_at("./log", 3, "two");
	write_at("./new", 0, "x");
	(void)disk_lose_power(disk, DISK_LOSS_DROP, 1, &report, &(struct err){ "" });
	assert_contents("log=one");
	assert_string_equal(buf_cstr(&report),
		"the unsynced creation of `new`, all unsynced writes to `log` (6 -> 3 bytes)");
	buf_done(&report);
}

static void a_rename_needs_a_directory_sync(void **)
{
	struct stat st;
	write_synced("./state", "old");
	write_synced("./tmp", "new");
	assert_true(move("./tmp", "./state", 0));
	assert_worst_case("state=old tmp=new");
	assert_int_equal(stat("state", &st), 0);
	assert_int_equal(st.st_mode & 0700, 0600);
	assert_true(move("./tmp", "./state", 0));
	assert_true(disk_sync(disk, "."));
	assert_worst_case("state=new");
}

static void a_directory_sync_does_not_cover_contents(void **)
{
	write_synced("./state", "old");
	write_at("./tmp", 0, "new");
	assert_true(move("./tmp", "./state", 0));
	assert_true(disk_sync(disk, "."));
	assert_worst_case("state=");
}

static void a_file_sync_covers_its_new_parents_only(void **)
{
	make_folder("./other");
	make_folder("./a/");
	make_folder("./a/b");
	write_at("./a/unsynced", 0, "x");
	write_synced("./a/b/log", "kept");
	assert_worst_case("a/ a/b/ a/b/log=kept");
}

static void deleted_trees_and_links_come_back(void **)
{
	make_folder("./d");
	write_synced("./d/f", "1");
	write_synced("./g", "2");
	assert_int_equal(symlink("d/f", "soft") | link("d/f", "hard"), 0);
	disk_sync_all(disk);
	assert_true(move("./g", "./hard", RENAME_EXCHANGE));
	for (const char *const *path = (const char *const[]){ "./soft", "./g", "./d/f", "./d", NULL }; *path; path++)
		delete(*path);
	assert_contents("hard=2");
	assert_worst_case("d/ d/f=1 g=2 hard=1 soft->d/f");
	write_synced("./hard", "3");
	assert_contents("d/ d/f=3 g=2 hard=3 soft->d/f");
}

static void rewriting_in_place_can_leave_any_prefix(void **)
{
	bool empty = false, partial = false;
	for (uint64_t seed = 0; seed < 60; seed++) {
		struct buf data = BUF_EMPTY;
		write_synced("./state", "old");
		assert_int_equal(truncate("state", 0), 0);
		disk_truncated(disk, "./state");
		write_at("./state", 0, "new");
		lose_power(DISK_LOSS_TEAR, seed);
		assert_true(disk_read("state", &data));
		empty |= data.n == 0;
		partial |= slice_is(buf_as_slice(&data), "ne");
		buf_done(&data);
	}
	assert_true(empty && partial);
}

static void sectors_are_atomic_and_untouched_bytes_are_safe(void **)
{
	enum { SECTOR = 512, SIZE = 4 * SECTOR, FROM = 100, TO = SIZE - 100 };
	char old[SIZE + 1] = "", fresh[TO - FROM + 1] = "";
	struct buf data = BUF_EMPTY;
	bool reordered = false;
	memset(old, 'o', SIZE);
	memset(fresh, 'n', TO - FROM);
	for (uint64_t seed = 0; seed < 60; seed++) {
		write_synced("./pages", old);
		write_at("./pages", FROM, fresh);
		lose_power(DISK_LOSS_RANDOM, seed);
		assert_true(disk_read("pages", &data));
		assert_int_equal(data.n, SIZE);
		for (size_t i = 0; i < SIZE; i++)
			assert_int_equal(data.s[i], i < FROM || i >= TO ? 'o' : data.s[i / SECTOR * SECTOR + SECTOR / 2]);
		reordered |= data.s[FROM] == 'o' && data.s[TO - 1] == 'n';
	}
	assert_true(reordered);
	buf_done(&data);
}

static void what_the_model_cannot_hold_survives(void **)
{
	struct stat st;
	struct err e;
	write_at("./large", DISK_FILE_MAX, "x");
	assert_true(disk_sync(disk, "./large"));
	write_at("./large", DISK_FILE_MAX + 1, "y");
	assert_int_equal(file_write_new("./unseen", SLICE("z"), &e), 0);
	write_at("./oldest", 0, "");
	for (int i = 0; i < DISK_JOURNAL_MAX / 2; i++) {
		make_folder("./d");
		delete("./d");
	}
	lose_power(DISK_LOSS_DROP, 1);
	assert_int_equal(stat("large", &st), 0);
	assert_int_equal(st.st_size, DISK_FILE_MAX + 2);
	delete("./large");
	assert_worst_case("oldest= unseen=z");
}

static void random_change(struct rng *rng)
{
	static const char *const names[] = { "./a", "./b", "./c", "./a/a", "./a/b", "./b/a", "./b/b", "./a/a/a" };
	const char *one = names[rng_below(rng, ARRAY_LEN(names))], *two = names[rng_below(rng, ARRAY_LEN(names))];
	int fd;
	switch (rng_below(rng, 6)) {
	case 0: make_folder(one); break;
	case 1: delete(one); break;
	case 2: move(one, two, 0); break;
	case 3: move(one, two, RENAME_EXCHANGE); break;
	case 4:
		if (link(one, two) == 0)
			disk_created(disk, two);
		break;
	default:
		if ((fd = open(one, O_WRONLY | O_CREAT | O_EXCL, 0666)) >= 0) {
			disk_created(disk, one);
			dprintf(fd, "%d", (int)rng_below(rng, 1000));
			close(fd);
		}
	}
}

static void any_changes_can_be_undone(void **)
{
	struct rng rng;
	rng_seed(&rng, 1);
	for (int round = 0; round < 150; round++) {
		for (int i = 0; i < 10; i++)
			random_change(&rng);
		disk_sync_all(disk);
		char *durable = contents();
		for (int i = 0; i < 20; i++)
			random_change(&rng);
		assert_worst_case(durable);
		free(durable);
	}
}

/* POSIX asks for a sync of the file and of each directory on its path. */
static void a_synced_path_survives_whatever_else_is_lost(void **)
{
	struct rng rng;
	struct buf data = BUF_EMPTY;
	rng_seed(&rng, 2);
	for (uint64_t round = 0; round < 300; round++) {
		char text[16];
		for (int i = 0; i < 20; i++)
			random_change(&rng);
		if (!file_is_folder("a") || file_is_folder("a/b"))
			continue;
		snprintf(text, sizeof text, "%08d", (int)round);
		write_synced("./a/b", text);
		assert_true(disk_sync(disk, "./a") && disk_sync(disk, "."));
		lose_power(round % 2 ? DISK_LOSS_DROP : DISK_LOSS_RANDOM, round);
		assert_true(disk_read("a/b", &data));
		assert_memory_equal(data.s, text, 8);
	}
	assert_true(data.n > 0);
	buf_done(&data);
}

static void a_flip_changes_one_bit_for_good(void **)
{
	struct buf report = BUF_EMPTY, data = BUF_EMPTY;
	int flipped = 0;
	assert_int_equal(symlink("b", "link"), 0);
	write_synced("./empty", "");
	(void)disk_flip_bit(disk, "", 1, &report, &(struct err){ "" });
	assert_int_equal(report.n, 0);
	write_synced("./a", "aaaa");
	write_synced("./b", "bbbb");
	(void)disk_flip_bit(disk, "link", 1, &report, &(struct err){ "" });
	assert_int_equal(report.n, 0);
	(void)disk_flip_bit(disk, "b", 1, &report, &(struct err){ "" });
	assert_non_null(strstr(buf_cstr(&report), "in `b`"));
	lose_power(DISK_LOSS_DROP, 1);
	assert_true(disk_read("b", &data));
	for (size_t i = 0; i < 4; i++)
		flipped += __builtin_popcount((unsigned char)(data.s[i] ^ 'b'));
	assert_int_equal(flipped, 1);
	buf_done(&report);
	buf_done(&data);
}

/* While the resource's limit is 0. */
static void assert_power_loss_fails(unsigned resource)
{
	struct buf report = BUF_EMPTY;
	struct err e = { "" };
	struct rlimit usual;
	signal(SIGXFSZ, SIG_IGN);
	getrlimit(resource, &usual);
	setrlimit(resource, &(struct rlimit){ 0, usual.rlim_max });
	int rc = disk_lose_power(disk, DISK_LOSS_DROP, 1, &report, &e);
	setrlimit(resource, &usual);
	assert_int_equal(rc, -1);
	assert_non_null(strstr(e.text, folder));
	buf_done(&report);
}

static void contents_that_cannot_be_restored_are_an_error(void **)
{
	write_synced("./a", "old");
	write_at("./a", 0, "new");
	assert_power_loss_fails(RLIMIT_FSIZE);
}

static void a_replaced_file_that_cannot_be_restored_is_an_error(void **)
{
	write_synced("./a", "old");
	write_synced("./a.new", "new");
	move("./a.new", "./a", 0);
	assert_power_loss_fails(RLIMIT_FSIZE);
}

static void a_folder_that_cannot_be_listed_is_an_error(void **)
{
	write_at("./a", 0, "new");
	assert_power_loss_fails(RLIMIT_NOFILE);
}

static void a_read_only_file_loses_its_unsynced_writes(void **)
{
	struct stat st;
	write_synced("./a", "old");
	write_at("./a", 3, "new");
	assert_int_equal(chmod("a", 0440), 0);
	lose_power(DISK_LOSS_DROP, 1);
	assert_int_equal(stat("a", &st), 0);
	assert_int_equal(st.st_size, 3);
	assert_int_equal(st.st_mode & 0777, 0440);
}

int main(void)
{
#define CASE(f) cmocka_unit_test_setup_teardown(f, set_up, tear_down)
	const struct CMUnitTest tests[] = {
		CASE(unsynced_data_is_lost_and_reported), CASE(a_rename_needs_a_directory_sync),
		CASE(a_directory_sync_does_not_cover_contents), CASE(a_file_sync_covers_its_new_parents_only),
		CASE(deleted_trees_and_links_come_back), CASE(rewriting_in_place_can_leave_any_prefix),
		CASE(sectors_are_atomic_and_untouched_bytes_are_safe), CASE(what_the_model_cannot_hold_survives),
		CASE(any_changes_can_be_undone), CASE(a_synced_path_survives_whatever_else_is_lost),
		CASE(a_flip_changes_one_bit_for_good), CASE(contents_that_cannot_be_restored_are_an_error),
		CASE(a_replaced_file_that_cannot_be_restored_is_an_error), CASE(a_folder_that_cannot_be_listed_is_an_error),
		CASE(a_read_only_file_loses_its_unsynced_writes),
	};
	return cmocka_run_group_tests(tests, NULL, NULL);
}
