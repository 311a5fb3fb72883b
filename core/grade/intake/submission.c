#include "submission.h"

#include <errno.h>
#include <fcntl.h>
#include <locale.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/encoding.h"
#include "base/files.h"
#include "archives.h"
#include "records.h"

enum { DEPTH_MAX = 32, PEEK_MAX = 1000, BLOCK = 64 * 1024 };

struct unpacking {
	const struct archives *lib;
	struct archive *from;
	const char *to;
	size_t skip;      /* of a folder: so many bytes of each path are the way to it */
	struct unpack_budget *budget;
};

/* --- what comes along --- */

/* A zip's names are in code page 437 unless they are UTF-8 (PKWARE's APPNOTE.TXT, appendix D). */
static char *decode_name(const struct archives *lib, struct archive *from, struct arena *a, const char *name)
{
	bool is_zip = (lib->archive_format(from) & ARCHIVE_FORMAT_BASE_MASK) == ARCHIVE_FORMAT_ZIP;
	return is_zip ? encoding_name_from(a, name, "CP437") : encoding_name(a, name);
}

/* The path below the submission, with forward slashes; NULL and an error if it is unsafe. */
static char *path_of(char *path, struct err *e)
{
	int depth = 0;
	for (char *c = path; *c; c++) {
		if (*c == '\\')
			*c = '/';
		depth += *c == '/';
	}
	if (path_through(path, ".."))
		err_set(e, "the path %s points outside the submission", path);
	else if (depth > DEPTH_MAX)
		err_set(e, "folders are nested more than %d levels deep", DEPTH_MAX);
	else
		return path + strspn(path, "/");
	return NULL;
}

static bool is_skipped(const struct unpack_budget *b, char *path)
{
	if (path_through(path, ".git .dlab __MACOSX __pycache__ .DS_Store") || strncmp(path_name(path), "._", 2) == 0)
		return true;
	size_t n = path_through(path, b->skip);
	if (n && b->skipped) {
		path[n] = '\0';
		keys_add(b->skipped, path);
	}
	return n > 0;
}

static int cannot_read(const struct unpacking *u, struct err *e)
{
	const char *why = u->lib->archive_error_string(u->from);
	return err_set(e, "the %s (%s)", u->skip ? "folder is unreadable" : "archive is damaged or encrypted",
		why ? why : "unexpected end of file");
}

static int check_budget(struct unpack_budget *b, struct err *e)
{
	b->exceeded = b->bytes > b->bytes_max || b->files > b->files_max || b->folders > b->files_max;
	if (b->bytes > b->bytes_max)
		return err_set(e, "the contents exceed %lld MB", (long long)(b->bytes_max >> 20));
	return b->exceeded ? err_set(e, "there are more than %lld files", (long long)b->files_max) : 0;
}

static int write_data(struct unpacking *u, int fd, struct err *e)
{
	char block[BLOCK];
	for (la_ssize_t n; (n = u->lib->archive_read_data(u->from, block, sizeof block)) != 0;) {
		if (n < 0)
			return cannot_read(u, e);
		u->budget->bytes += n;
		if (check_budget(u->budget, e) != 0)
			return -1;
		errno = ENOSPC; /* a short write sets none */
		if (write(fd, block, (size_t)n) != n)
			return err_errno(e, "cannot write to %s", u->to);
	}
	return 0;
}

static int write_file(struct unpacking *u, struct archive_entry *entry, const char *to, struct err *e)
{
	int fd = open(to, O_WRONLY | O_CREAT | O_TRUNC | O_NOFOLLOW | O_CLOEXEC,
		u->lib->archive_entry_perm(entry) & 0100 ? 0755 : 0644);
	int rc = fd >= 0 ? write_data(u, fd, e) : err_errno(e, "cannot write %s", to);
	if (fd >= 0 && close(fd) != 0 && rc == 0)
		rc = err_errno(e, "cannot write %s", to);
	return rc;
}

static int take(struct unpacking *u, struct arena *a, struct archive_entry *entry, struct err *e)
{
	const char *name = u->lib->archive_entry_pathname(entry);
	if (!name)
		return err_set(e, "a file name in the archive cannot be decoded");
	char *path = path_of(decode_name(u->lib, u->from, a, name + strnlen(name, u->skip)), e);
	if (!path || is_skipped(u->budget, path))
		return path ? 0 : -1;
	bool folder = u->lib->archive_entry_filetype(entry) == AE_IFDIR || !*path_name(path);
	if (u->skip && folder && *path && file_exists_in(name, "grades.db") &&
			file_exists_in(name, "desk")) /* our own output */
		return 0;
	if (u->skip && u->lib->archive_read_disk_can_descend(u->from))
		u->lib->archive_read_disk_descend(u->from);
	if (!folder && (u->lib->archive_entry_filetype(entry) != AE_IFREG || u->lib->archive_entry_hardlink(entry))) {
		if (path_is_source(path) && !path_through(path, "node_modules"))
			json_object_set_new(u->budget->skipped, path, json_false());
		return 0;
	}
	const char *to = path_join(a, u->to, path);
	u->budget->files += !folder;
	u->budget->folders += folder;
	if (check_budget(u->budget, e) != 0 || folder_make(folder ? to : path_parent(a, to), e) != 0)
		return -1;
	return folder ? 0 : write_file(u, entry, to, e);
}

/* --- where it comes from --- */

static struct archive *open_source(const struct archives *lib, const char *from, struct err *e)
{
	bool folder = file_is_folder(from);
	struct archive *a = folder ? lib->archive_read_disk_new() : lib->archive_read_new();
	if (!folder) {
		lib->archive_read_support_filter_all(a);
		lib->archive_read_support_format_all(a);
	}
	int code = folder ? lib->archive_read_disk_open(a, from) : lib->archive_read_open_filename(a, from, BLOCK);
	if (code == ARCHIVE_OK)
		return a;
	err_set(e, "not a folder, a source file or a readable archive (%s)", lib->archive_error_string(a));
	lib->archive_read_free(a);
	return NULL;
}

/* libarchive converts file names to the current locale, and drops those that the locale cannot represent. */
static int next_entry(const struct archives *lib, struct archive *from, struct archive_entry **entry)
{
	static locale_t utf8;
	if (!utf8)
		utf8 = newlocale(LC_CTYPE_MASK, "C.UTF-8", (locale_t)0);
	locale_t before = uselocale(utf8);
	int code = lib->archive_read_next_header(from, entry);
	if (code == ARCHIVE_OK || code == ARCHIVE_WARN)
		lib->archive_entry_pathname(*entry); /* converts and caches the name */
	uselocale(before);
	return code == ARCHIVE_WARN ? ARCHIVE_OK : code;
}

static int unpack_all(struct unpacking *u, struct err *e)
{
	struct archive_entry *entry;
	int code;
	while ((code = next_entry(u->lib, u->from, &entry)) == ARCHIVE_OK) {
		struct arena a;
		arena_init(&a);
		int rc = take(u, &a, entry, e);
		arena_done(&a);
		if (rc != 0)
			return rc;
	}
	return code == ARCHIVE_EOF ? 0 : cannot_read(u, e);
}

int submission_unpack(const char *from, const char *to, struct unpack_budget *budget, struct err *e)
{
	struct archives lib;
	struct unpacking u = { .lib = &lib, .to = to, .skip = file_is_folder(from) ? strlen(from) : 0, .budget = budget };
	if (archives_load(&lib, e) != 0)
		return -1;
	u.from = open_source(&lib, from, e);
	if (!u.from)
		return -1;
	int rc = folder_make(to, e) == 0 ? unpack_all(&u, e) : -1;
	lib.archive_read_free(u.from);
	return rc;
}

struct file_list submission_peek(struct arena *a, const char *archive)
{
	struct file_list names = { 0 };
	struct archives lib;
	struct archive_entry *entry;
	struct err ignored;
	struct archive *from = archives_load(&lib, &ignored) == 0 ? open_source(&lib, archive, &ignored) : NULL;
	while (from && names.n < PEEK_MAX && next_entry(&lib, from, &entry) == ARCHIVE_OK)
		if (lib.archive_entry_pathname(entry))
			file_list_add(a, &names, decode_name(&lib, from, a, lib.archive_entry_pathname(entry)));
	if (from)
		lib.archive_read_free(from);
	return names;
}

/* --- where it begins --- */

bool submission_is_bare(const char *folder)
{
	return file_exists_in(folder, "HEAD") && file_exists_in(folder, "objects") && file_exists_in(folder, "refs");
}

bool submission_is_one(const char *folder)
{
	return file_exists_in(folder, "dlab.json") || submission_is_bare(folder);
}

char *submission_name(const char *path)
{
	static const char *const ends[] = { ".git", ".zip", ".tar", ".tgz", ".txz", ".7z", ".gz", ".xz", ".bz2", ".zst",
		".rar", ".tbz2" };
	size_t n = strlen(path);
	while (n > 1 && path[n - 1] == '/')
		n--;
	size_t from = n;
	while (from > 0 && path[from - 1] != '/')
		from--;
	char *name = xasprintf("%.*s", (int)(n - from), path + from);
	for (size_t i = 0; i < ARRAY_LEN(ends); i++) {
		size_t all = strlen(name), end = strlen(ends[i]);
		if (all > end + strspn(name, ".") && strcasecmp(name + all - end, ends[i]) == 0) {
			name[all - end] = '\0';
			i = SIZE_MAX; /* .tar.gz has two */
		}
	}
	return name;
}
