#include "course_copy.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>

#include "base/files.h"
#include "base/markdown_source.h"
#include "grade/intake/records.h"
#include "judge/folder/lab_folder.h"
#include "judge/lab/registry.h"

enum { LESSON_MAX = 1 << 20, COPIED_FILE_MAX = 16 << 20, HASH_DIGITS = 16 };

/* --- course.txt --- */

static void print_duration(struct buf *b, const char *key, int64_t seconds)
{
	buf_printf(b, "%s: ", key);
	course_duration_print(b, seconds);
	buf_char(b, '\n');
}

static void print_late(struct buf *b, const struct late_policy *late)
{
	if (late->percent_per_day > 0)
		buf_printf(b, "late: %.10g%% per day\n", late->percent_per_day);
	if (late->percent_per_hour > 0)
		buf_printf(b, "late: %.10g%% per hour\n", late->percent_per_hour);
	if (late->grace_s)
		print_duration(b, "grace", late->grace_s);
	if (late->free_days)
		buf_printf(b, "free days: %lld\n", (long long)late->free_days);
	if (late->cutoff_s >= 0)
		print_duration(b, "cutoff", late->cutoff_s);
}

/* A quoted or unspaced value can begin with #, which after a blank would start a comment. */
static void print_key(struct buf *b, const char *key, const char *value, const char *end)
{
	buf_printf(b, "%s:%s%s%s", key, *value == '#' ? "" : " ", value, end);
}

static void print_tests(struct buf *b, const struct assignment *a, enum course_audience audience)
{
	double withheld = audience == COURSE_FOR_GRADERS ? a->withheld : assignment_hidden_weight(a);
	for (size_t i = 0; i < a->scenarios_n; i++) {
		const struct course_scenario *f = &a->scenarios[i];
		if (!f->hidden || audience == COURSE_FOR_GRADERS)
			print_key(b, f->hidden ? "hidden" : "test", f->path, "\n");
	}
	if (withheld > 0)
		buf_printf(b, "withheld: %.10g\n", withheld);
}

static void print_assignment(struct buf *b, const struct assignment *a, enum course_audience audience)
{
	buf_printf(b, "\nassignment: %s\n", a->name);
	if (a->title)
		print_key(b, "title", a->title, "\n");
	if (strcmp(a->name, a->lab_id) != 0)
		buf_printf(b, "lab: %s\n", a->lab_id);
	for (size_t i = 0; i < a->parts_n; i++)
		buf_printf(b, "%s %s%s", i ? "" : "parts:", a->parts[i], i + 1 < a->parts_n ? "" : "\n");
	buf_printf(b, "points: %.10g\n", a->points);
	if (a->due.at_s) {
		buf_str(b, "due: ");
		course_time_print_exact(b, &a->due);
		buf_char(b, '\n');
	}
	print_late(b, &a->late);
	buf_str(b, a->best_attempt ? "attempt: best\n" : "");
	if (a->teams && audience == COURSE_FOR_GRADERS)
		buf_printf(b, "teams: %s\n", a->teams == TEAMS_YES ? "yes" : "no");
	for (size_t i = 0; i < a->manual_n; i++)
		buf_printf(b, "manual: %s %.10g\n", a->manual[i].name, a->manual[i].points);
	buf_str(b, a->challenge ? "challenge: yes\n" : "");
	print_tests(b, a, audience);
	for (size_t i = 0; audience == COURSE_FOR_GRADERS && i < a->extensions_n; i++) {
		print_key(b, "extension", a->extensions[i].who, " ");
		course_time_print_exact(b, &a->extensions[i].due);
		buf_char(b, '\n');
	}
}

void course_print(struct buf *b, const struct course *c, enum course_audience audience)
{
	buf_printf(b, "course: %d\ncopy: %s\n", COURSE_FORMAT, audience == COURSE_FOR_GRADERS ? "graders" : "students");
	print_key(b, "title", c->title, "\n");
	if (c->zone_name)
		print_key(b, "timezone", c->zone_name, "\n");
	if (c->slip_days)
		buf_printf(b, "slip days: %lld\n", (long long)c->slip_days);
	for (size_t i = 0; i < c->n; i++)
		print_assignment(b, &c->assignments[i], audience);
}

/* --- the other files --- */

struct listing {
	const struct course *course;
	struct arena *arena;
	struct file_list *files;
};

static int add_file(struct listing *l, const char *relative, struct err *e)
{
	struct buf path = BUF_EMPTY;
	int rc = course_file(l->course, relative, &path, e);
	buf_done(&path);
	for (size_t i = 0; i < l->files->n; i++)
		if (strcmp(l->files->path[i], relative) == 0)
			return rc;
	if (rc == 0)
		file_list_add(l->arena, l->files, relative);
	return rc;
}

static int add_if_present(struct listing *l, const char *relative, struct err *e)
{
	return file_exists(path_join(l->arena, l->course->folder, relative)) ? add_file(l, relative, e) : 0;
}

/* A figure that the folder lacks may be one of the original lesson. NAME.txt is a figure's form for the terminal. */
static int add_figures(struct listing *l, const char *lesson, struct err *e)
{
	static const char link[] = "](figures/";
	for (const char *at = lesson; (at = strstr(at, link));) {
		at += strlen(link);
		const char *path = arena_printf(l->arena, "lessons/figures/%.*s", (int)strcspn(at, "/) \r\n"), at);
		const char *extension = path_extension(path);
		if (!*extension || !word_in(extension, ".svg .png .jpg .jpeg .gif"))
			continue;
		if (add_if_present(l, path, e) != 0 ||
		    add_if_present(l, arena_printf(l->arena, "%.*s.txt", (int)(strlen(path) - strlen(extension)), path),
			e) != 0)
			return -1;
	}
	return 0;
}

static int add_lesson(struct listing *l, const char *lab, struct err *e)
{
	const char *relative = arena_printf(l->arena, "lessons/%s.md", lab);
	const char *path = path_join(l->arena, l->course->folder, relative);
	struct buf text = BUF_EMPTY;
	if (!file_exists(path))
		return 0;
	int rc = add_file(l, relative, e) == 0 ? markdown_source_read(path, LESSON_MAX, &text, e) : -1;
	if (rc == 0)
		rc = add_figures(l, buf_cstr(&text), e);
	buf_done(&text);
	return rc;
}

struct lab_listing {
	struct listing *listing;
	const char *lab;
};

static int add_lab_file(void *ctx, const char *path, struct err *e)
{
	const struct lab_listing *x = ctx;
	return add_file(x->listing, arena_printf(x->listing->arena, "labs/%s/%s", x->lab, path), e);
}

static int add_lab(struct listing *l, const struct lab *lab, struct err *e)
{
	if (registry_folder(lab->id) && lab_folder_student_files(lab, add_lab_file, &(struct lab_listing){ l, lab->id }, e))
		return -1;
	return add_lesson(l, lab->id, e);
}

/* An own lab can include any of its files. */
static int check_hidden_tests(const struct course *c, const struct file_list *files, struct err *e)
{
	for (const struct assignment *a = c->assignments; a < c->assignments + c->n; a++)
		for (const struct course_scenario *f = a->scenarios; f < a->scenarios + a->scenarios_n; f++)
			for (size_t i = 0; f->hidden && i < files->n; i++)
				if (strcmp(files->path[i], f->path) == 0)
					return course_error(c, f->line, e, "students would get %s with its lab; move it to hidden/",
						f->path);
	return 0;
}

int course_copy_files(const struct course *c, enum course_audience audience, struct arena *arena,
	struct file_list *files, struct err *e)
{
	struct listing l = { c, arena, files };
	if (add_if_present(&l, COURSE_AGENTS_FILE, e) != 0)
		return -1;
	for (const struct assignment *a = c->assignments; a < c->assignments + c->n; a++) {
		if (course_opens_lab(c, a) && add_lab(&l, a->lab, e) != 0)
			return -1;
		for (size_t i = 0; i < a->scenarios_n; i++)
			if ((!a->scenarios[i].hidden || audience == COURSE_FOR_GRADERS) &&
				add_file(&l, a->scenarios[i].path, e) != 0)
				return -1;
	}
	return audience == COURSE_FOR_GRADERS ? 0 : check_hidden_tests(c, files, e);
}

/* --- the manifest --- */

/* FNV-1a, because stored hashes must not change between releases. Git may add or remove carriage returns. */
static int add_manifest_line(struct buf *manifest, const char *folder, const char *relative, struct err *e)
{
	char *path = xasprintf("%s/%s", folder, relative);
	struct buf text = BUF_EMPTY;
	struct stat st;
	uint64_t hash = UINT64_C(0xcbf29ce484222325);
	int rc = stat(path, &st) == 0 && S_ISREG(st.st_mode) ? file_read(path, COPIED_FILE_MAX, &text, e) :
		err_set(e, "%s is missing", relative);
	for (size_t i = 0; i < text.n; i++)
		if (text.s[i] != '\r')
			hash = (hash ^ (unsigned char)text.s[i]) * UINT64_C(0x100000001b3);
	buf_printf(manifest, "%016llx %s\n", (unsigned long long)hash, relative);
	buf_done(&text);
	free(path);
	return rc;
}

static int verify_line(const char *folder, const char *line, struct err *e)
{
	struct buf actual = BUF_EMPTY;
	if (strspn(line, "0123456789abcdef") != HASH_DIGITS || line[HASH_DIGITS] != ' ')
		return err_set(e, COURSE_MANIFEST " has changed");
	int rc = add_manifest_line(&actual, folder, line + HASH_DIGITS + 1, e);
	if (rc == 0 && memcmp(actual.s, line, HASH_DIGITS) != 0)
		rc = err_set(e, "%s has changed", line + HASH_DIGITS + 1);
	buf_done(&actual);
	return rc;
}

int course_copy_verify(const char *folder, struct err *e)
{
	char *path = xasprintf("%s/" COURSE_MANIFEST, folder), *rest = NULL;
	struct buf text = BUF_EMPTY;
	const char *last = "";
	int rc = file_exists(path) ? file_read(path, COURSE_FILE_MAX, &text, e) : err_set(e, COURSE_MANIFEST " is missing");
	buf_cstr(&text);
	for (char *line = strtok_r(text.s, "\r\n", &rest); line && rc == 0; line = strtok_r(NULL, "\r\n", &rest)) {
		rc = verify_line(folder, line, e);
		last = line;
	}
	/* course.txt is the last entry, so a truncated manifest is noticed. */
	if (rc == 0 && (!*last || strcmp(last + HASH_DIGITS + 1, COURSE_FILE) != 0))
		rc = err_set(e, COURSE_MANIFEST " is incomplete");
	buf_done(&text);
	free(path);
	return rc;
}

/* --- writing --- */

static int copy_file(const char *from, const char *to, struct err *e)
{
	if (!word_in(path_extension(from), ".md"))
		return file_copy_new(from, to, e);
	struct buf text = BUF_EMPTY;
	int rc = markdown_source_read(from, COPIED_FILE_MAX, &text, e) == 0 ?
		file_write_new(to, buf_as_slice(&text), e) : -1;
	buf_done(&text);
	return rc;
}

static int write_rubric(const struct course *c, const char *to, struct buf *manifest, struct arena *a, struct err *e)
{
	json_t *rubric = course_public_rubric(c);
	if (!rubric)
		return 0;
	struct buf text = BUF_EMPTY;
	json_print(&text, rubric);
	buf_char(&text, '\n');
	int rc = file_write_new(path_join(a, to, RUBRIC_FILE), buf_as_slice(&text), e);
	buf_done(&text);
	json_decref(rubric);
	return rc == 0 ? add_manifest_line(manifest, to, RUBRIC_FILE, e) : -1;
}

static int write_files(const struct course *c, enum course_audience audience, const char *to, struct arena *a,
	struct err *e)
{
	struct file_list files = { 0 };
	struct buf text = BUF_EMPTY, manifest = BUF_EMPTY;
	int rc = course_copy_files(c, audience, a, &files, e);
	for (size_t i = 0; i < files.n && rc == 0; i++) {
		rc = copy_file(path_join(a, c->folder, files.path[i]), path_join(a, to, files.path[i]), e);
		if (rc == 0)
			rc = add_manifest_line(&manifest, to, files.path[i], e);
	}
	if (rc == 0 && audience == COURSE_FOR_STUDENTS)
		rc = write_rubric(c, to, &manifest, a, e);
	course_print(&text, c, audience);
	if (rc == 0 && (file_write_new(path_join(a, to, COURSE_FILE), buf_as_slice(&text), e) != 0 ||
	    add_manifest_line(&manifest, to, COURSE_FILE, e) != 0 ||
	    file_write_new(path_join(a, to, COURSE_MANIFEST), buf_as_slice(&manifest), e) != 0))
		rc = -1;
	buf_done(&text);
	buf_done(&manifest);
	return rc;
}

int course_copy_write(const struct course *c, enum course_audience audience, const char *to, struct err *e)
{
	struct arena a;
	if (audience == COURSE_FOR_GRADERS && c->audience == COURSE_FOR_STUDENTS)
		return err_set(e, "%s is a students' copy, without hidden tests and extensions; use the original course",
			c->folder);
	if (file_exists(to))
		return err_set(e, "cannot create %s: %s", to, strerror(EEXIST));
	if (folder_make(to, e) != 0)
		return -1;
	arena_init(&a);
	int rc = write_files(c, audience, to, &a, e);
	arena_done(&a);
	if (rc != 0)
		tree_remove(to, IGNORED_ERROR);
	return rc;
}
