#include "download.h"

#include <fnmatch.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/encoding.h"
#include "base/files.h"
#include "grade/intake/people/identity.h"
#include "locate.h"
#include "platform.h"
#include "records.h"

enum { DOWNLOAD_GB = 16, DOWNLOAD_FILES = 2000000, METADATA_BYTES = 64 << 20, WHO_MAX = 200, WRAPPERS_MAX = 4 };

struct reader {
	struct class *class;
	struct arena *arena;
	const struct download_options *options;
	bool canvas_arguments; /* the arguments themselves are files of a Canvas download */
	json_t *owned;         /* the documents that layouts point to */
};

/* A folder that may hold a class. */
struct layout {
	const char *folder;
	struct file_list entries, ignored;
	const char *platform;   /* NULL if none was recognized */
	const char *assignment; /* GitHub Classroom: the prefix of each repository */
	const json_t *prefixes; /* loose_files.c; or NULL */
	json_t *blackboard;     /* blackboard.c; or NULL */
	bool canvas, gradescope;
	bool in_unknown_folder; /* it was found inside a folder that could be a student's */
};

static const char *name_of(const struct reader *r, const char *path)
{
	char *name = submission_name(path);
	const char *result = encoding_name(r->arena, name);
	free(name);
	return result;
}

/* --- adding submissions --- */

static struct submission *find(const struct class *c, const char *who)
{
	for (size_t i = json_get(c->identities, who) ? c->n : 0; i-- > 0;)
		if (strcmp(c->one[i].work.who, who) == 0)
			return &c->one[i].work;
	return NULL;
}

/* Adds a file to a submission, which is created if necessary. Returns its identity. */
static json_t *add_file(const struct reader *r, const char *who, const char *path, const char *as)
{
	struct class *c = r->class;
	struct submission *s = find(c, who);
	if (!s) {
		c->one = arena_room(r->arena, c->one, c->n, &c->cap, sizeof *c->one);
		c->one[c->n] = (struct handed_in){ .work.who = who };
		s = &c->one[c->n++].work;
		json_object_set_new_nocheck(c->identities, who, identity_new());
	}
	json_t *identity = json_get(c->identities, who);
	file_list_add(r->arena, &s->from, path);
	file_list_add(r->arena, &s->as, as);
	file_list_add(r->arena, &c->old_names, name_of(r, path));
	json_array_append_new(json_get(identity, "files"), json_string(name_of(r, path)));
	return identity;
}

static void add_from_platform(const struct reader *r, const char *path, const struct platform_name *p)
{
	const char *as = word_in(p->file, ". ..") ? "file" : p->file;
	json_t *identity = add_file(r, p->who, path, as), *person = identity_person(identity, 0);
	person_set(person, "name", p->name);
	person_set(person, p->id_field, p->id);
	if (strcmp(p->id_field, "moodle_id") != 0)
		keys_add(identity, "canvas");
	if (p->late)
		keys_add(identity, "late");
}

/* A receipt changes when a grade is entered, so it is part of the submission only if there is nothing else. */
static void add_from_blackboard(const struct reader *r, const char *path, const json_t *attempt)
{
	const char *name = encoding_name(r->arena, path_name(path)), *suffix = blackboard_suffix(name);
	if (strcmp(suffix, ".txt") == 0 && json_get(attempt, "has_files"))
		return;
	const char *as = *suffix == '_' && !word_in(suffix, "_ _. _..") ? suffix + 1 : name;
	json_t *identity = add_file(r, arena_printf(r->arena, "%s", json_text(attempt, "who")), path, as);
	json_object_set(identity, "people", json_get(attempt, "people"));
	json_object_set(identity, "submitted", json_get(attempt, "submitted"));
	person_set(identity, "source", "Blackboard");
}

/* A submission that is named after its folder or file. Returns its identity; NULL and an error. */
static json_t *add_plain(const struct reader *r, const char *path, const char *assignment, struct err *e)
{
	const char *name = name_of(r, path), *who = name;
	bool source = !file_is_folder(path) && path_is_source(name) && *name != '.';
	if (source)
		who = arena_printf(r->arena, "%.*s", (int)(path_extension(name) - name), name);
	const struct submission *other = find(r->class, who);
	if (other) {
		err_set(e, "two submissions are named \"%s\": %s and %s. If each argument is one student, add --single",
			who, other->from.path[0], path);
		return NULL;
	}
	json_t *identity = add_file(r, who, path, source ? name : "");
	size_t n = assignment && strncmp(who, assignment, strlen(assignment)) == 0 ? strlen(assignment) : 0;
	person_set(identity_person(identity, 0), n ? "github" : "folder", who + n);
	return identity;
}

static void add_loose_file(const struct reader *r, const char *path, const char *prefix)
{
	const char *who = encoding_name(r->arena, prefix);
	json_t *identity = add_file(r, who, path, encoding_name(r->arena, loose_file_own_name(path_name(path), prefix)));
	person_set(identity_person(identity, 0), "folder", who);
}

static void warn_of_unknown_layout(const struct reader *r, const struct layout *l)
{
	const char *example = NULL;
	for (size_t i = 0; i < l->entries.n && !example && !l->platform; i++)
		if (l->prefixes ? json_get(l->prefixes, l->entries.path[i]) != NULL : loose_file_has_time(l->entries.path[i]))
			example = l->entries.path[i];
	if (example)
		warning_add(r->class->warnings, "dlab does not know the layout of this download, so it took %s for one "
			"submission, such as \"%s\". Check the list of submissions, or make one folder for each student",
			l->prefixes ? "files whose names begin alike" : "each entry",
			encoding_name(r->arena, json_get_string(l->prefixes, example, example)));
}

/* The submitters' names, made safe for use as a folder name. */
static const char *submitters_name(const struct reader *r, const json_t *people, const char *entry)
{
	char *who = arena_printf(r->arena, "%s", person_get(json_array_get(people, 0), "name"));
	for (size_t i = 1; i < json_array_size(people); i++)
		who = arena_printf(r->arena, "%s, %s", who, person_get(json_array_get(people, i), "name"));
	for (char *slash; (slash = strchr(who, '/'));)
		*slash = '-';
	if (!*who || *who == '.' || strlen(who) > WHO_MAX)
		return entry;
	return find(r->class, who) ? arena_printf(r->arena, "%s (%s)", who, entry) : who;
}

static void add_from_gradescope(const struct reader *r, const struct layout *l, const char *path, const char *entry,
	const json_t *metadata)
{
	json_t *people = json_get(metadata, "people"), *identity = add_file(r, submitters_name(r, people, entry), path, "");
	json_object_set(identity, "people", people);
	json_object_set(identity, "history", json_get(metadata, "history"));
	json_object_set(identity, "dates", json_get(metadata, "dates"));
	if (!l->in_unknown_folder)
		json_object_set(identity, "submitted", json_get(metadata, "submitted"));
}

static int add_class(const struct reader *r, const struct layout *l, struct err *e)
{
	json_t *submitters = l->gradescope ?
		gradescope_metadata_read(path_join(r->arena, l->folder, GRADESCOPE_METADATA), e) : json_object();
	int rc = submitters ? 0 : -1;
	r->class->platform = l->platform ? l->platform : r->class->platform;
	warn_of_unknown_layout(r, l);
	for (size_t i = 0; i < l->ignored.n; i++) {
		file_list_add(r->arena, &r->class->old_names, l->ignored.path[i]);
		if (l->assignment && word_in(l->ignored.path[i], "scores.csv"))
			warning_add(r->class->warnings, NOTICE "ignored the times in scores.csv, because Classroom 50 takes them "
				"from the dates of commits, which students can set");
		else if (!word_in(l->ignored.path[i], GRADESCOPE_METADATA " grade.json"))
			warning_add(r->class->warnings, "ignored %s, which is not a submission", l->ignored.path[i]);
	}
	for (size_t i = 0; i < l->entries.n && rc == 0; i++) {
		const char *path = path_join(r->arena, l->folder, l->entries.path[i]);
		const char *entry = encoding_name(r->arena, l->entries.path[i]);
		struct platform_name p;
		if (json_array_size(json_get(json_get(submitters, entry), "people")))
			add_from_gradescope(r, l, path, entry, json_get(submitters, entry));
		else if (l->canvas ? platform_parse_canvas(r->arena, entry, &p) : platform_parse_moodle(r->arena, entry, &p))
			add_from_platform(r, path, &p);
		else if (json_get(l->blackboard, l->entries.path[i]))
			add_from_blackboard(r, path, json_get(l->blackboard, l->entries.path[i]));
		else if (json_get(l->prefixes, l->entries.path[i]))
			add_loose_file(r, path, json_text(l->prefixes, l->entries.path[i]));
		else if (!add_plain(r, path, l->assignment, e))
			rc = -1;
	}
	json_decref(submitters);
	return rc;
}

/* Inside a Gradescope autograder, the submitters are listed next to the submission. */
static int add_autograder_submission(const struct reader *r, const char *path, struct err *e)
{
	json_t *identity = add_plain(r, path, NULL, e), *user;
	const char *file = arena_printf(r->arena, "%s_metadata.json", path);
	json_t *metadata = NULL;
	if (file_exists(file) && !(metadata = json_read_file(file, METADATA_BYTES, e)))
		return -1;
	json_t *users = json_get(metadata, "users");
	list_foreach(users, user)
		person_set(user, "number", person_get(user, "sid"));
	if (identity && json_array_size(users))
		json_object_set(identity, "people", users);
	json_object_set(identity, "submitted", json_get(metadata, "created_at"));
	json_t *dates = metadata ? gradescope_dates(metadata) : NULL;
	json_object_del(dates, "class_due"); /* an autograder cannot ask, so the later date counts */
	json_object_set_new(identity, "dates", dates);
	json_decref(metadata);
	return identity ? 0 : -1;
}

/* --- telling a class from a submission --- */

static const char *classroom_assignment(const struct reader *r, const struct layout *l)
{
	const char *name = path_name(l->folder), *suffix = strstr(name, "_submissions_");
	suffix = suffix ? suffix : strstr(name, "-submissions");
	const char *prefix = suffix ? arena_printf(r->arena, "%.*s-", (int)(suffix - name), name) : NULL;
	for (size_t i = 0; prefix && i < l->entries.n; i++)
		if (strncmp(l->entries.path[i], prefix, strlen(prefix)) == 0)
			return prefix;
	return NULL;
}

/* The output of this grading, an earlier one, or another shard. */
static bool is_output(const struct reader *r, const char *path)
{
	return path_same_file(path, r->options->out) || (file_exists(path_join(r->arena, path, "grades.db")) &&
		!submission_is_one(path) && (file_exists(path_join(r->arena, path, "grades.csv")) ||
		file_exists(path_join(r->arena, path, "grades.db-wal"))));
}

/* A document with a student's prefix, such as STUDENT_dlab.json, is part of the submission. */
static void group_loose_files(const struct reader *r, struct layout *l, const struct file_list *all)
{
	struct file_list files = { 0 }, ignored = { 0 };
	for (size_t i = 0; i < all->n; i++)
		if (!file_is_folder(path_join(r->arena, l->folder, all->path[i])))
			file_list_add(r->arena, &files, all->path[i]);
	json_t *prefixes = loose_files_group(&files, r->options->labs);
	json_array_append_new(r->owned, prefixes);
	l->prefixes = prefixes;
	for (size_t i = 0; i < l->ignored.n; i++)
		file_list_add(r->arena, json_get(prefixes, l->ignored.path[i]) ? &l->entries : &ignored, l->ignored.path[i]);
	l->ignored = ignored;
}

static struct layout read_layout(const struct reader *r, const char *folder)
{
	struct layout l = { .folder = folder };
	struct file_list all = file_list_entries(r->arena, folder);
	bool moodle = false;
	for (size_t i = 0; i < all.n; i++) {
		const char *entry = all.path[i], *path = path_join(r->arena, folder, entry);
		struct platform_name p;
		bool from_moodle = platform_parse_moodle(r->arena, entry, &p);
		bool document = word_in(path_extension(entry), ".csv .tsv .xlsx .json .yml .md .html") && !from_moodle &&
			!file_is_folder(path) && !blackboard_suffix(entry) && !platform_parse_canvas(r->arena, entry, &p);
		moodle |= from_moodle;
		l.gradescope |= strcmp(entry, GRADESCOPE_METADATA) == 0;
		if (!is_output(r, path))
			file_list_add(r->arena, document ? &l.ignored : &l.entries, entry);
	}
	l.canvas = platform_is_canvas(r->arena, &l.entries);
	l.assignment = classroom_assignment(r, &l);
	l.platform = l.gradescope ? "Gradescope" : l.canvas ? "Canvas" : moodle ? "Moodle" :
		!l.assignment ? NULL : strstr(path_name(folder), "_submissions_") ? "Classroom 50" : "GitHub Classroom";
	if (!l.platform && (l.blackboard = blackboard_read(r->arena, folder, &l.entries)))
		l.platform = "Blackboard";
	json_array_append_new(r->owned, l.blackboard);
	if (!l.platform)
		group_loose_files(r, &l, &all);
	return l;
}

/* A workspace, even without dlab.json: it has an entry that is named after a lab. */
static bool is_workspace(const struct reader *r, const struct layout *l)
{
	bool named = false;
	for (size_t i = 0; i < l->entries.n && !l->platform; i++) {
		const char *entry = l->entries.path[i];
		if (path_is_archive(entry) || submission_is_one(path_join(r->arena, l->folder, entry)))
			return submission_is_one(l->folder);
		for (const struct lab *const *lab = r->options->labs; *lab; lab++)
			named |= locate_is_named(entry, (*lab)->id);
	}
	return named || submission_is_one(l->folder);
}

/* Descends through folders that only wrap another folder. */
static struct layout unwrap(const struct reader *r, struct layout l)
{
	for (int depth = 0; depth < WRAPPERS_MAX && l.entries.n == 1 && !l.platform && !is_workspace(r, &l); depth++) {
		const char *inner = path_join(r->arena, l.folder, l.entries.path[0]);
		if (!file_is_folder(inner))
			break;
		bool unknown = l.in_unknown_folder || fnmatch("assignment_*_export", l.entries.path[0], 0) != 0;
		l = read_layout(r, inner);
		l.in_unknown_folder = unknown;
	}
	return l;
}

static bool holds_several_submissions(const struct reader *r, const struct layout *l)
{
	int found = l->prefixes ? 2 : 0;
	for (size_t i = 0; i < l->entries.n && found < 2; i++) {
		const char *path = path_join(r->arena, l->folder, l->entries.path[i]);
		struct layout inner = unwrap(r, read_layout(r, path));
		found += path_is_archive(path) || is_workspace(r, &inner) ||
			(inner.entries.n == 1 && path_is_archive(inner.entries.path[0]));
	}
	return found == 2 && !is_workspace(r, l);
}

static bool has_platform_names(const char *archive)
{
	struct arena a;
	struct platform_name p;
	bool found = false;
	arena_init(&a);
	struct file_list names = submission_peek(&a, archive);
	for (size_t i = 0; i < names.n && !found; i++)
		found = strstr(names.path[i], "submission_") || strstr(names.path[i], "-submissions/") ||
			strstr(names.path[i], "_submissions_") || platform_parse_canvas(&a, path_name(names.path[i]), &p);
	arena_done(&a);
	return found;
}

static int add_single(const struct reader *r, const char *path, struct err *e)
{
	const char *entry = encoding_name(r->arena, path_name(path));
	struct platform_name p;
	if (!platform_parse_moodle(r->arena, entry, &p) &&
	    !(platform_parse_canvas(r->arena, entry, &p) && r->canvas_arguments))
		return add_plain(r, path, NULL, e) ? 0 : -1;
	add_from_platform(r, path, &p);
	return 0;
}

/* Among several arguments, an archive is a class only if a platform made it. */
static int add_archive(const struct reader *r, const char *path, bool only, struct err *e)
{
	bool named = has_platform_names(path);
	if (!named && !only)
		return add_single(r, path, e);
	struct unpack_budget budget = { .bytes_max = (int64_t)DOWNLOAD_GB << 30, .files_max = DOWNLOAD_FILES, .skip = "" };
	const char *private = arena_printf(r->arena, "%s/.download-%zu", r->options->scratch, r->class->n);
	const char *folder = path_join(r->arena, private, name_of(r, path));
	tree_remove(private, IGNORED_ERROR);
	if (folder_make(r->options->scratch, e) != 0 || mkdir(private, 0700) != 0)
		return err_errno(e, "cannot create %s", private);
	if (submission_unpack(path, folder, &budget, e) != 0)
		return named || disk_is_full(private) ? err_wrap(e, "%s", path) : add_single(r, path, e);
	struct layout l = unwrap(r, read_layout(r, folder));
	if (submission_is_one(l.folder) || !(l.platform || (only && holds_several_submissions(r, &l))))
		return tree_remove(private, e) == 0 ? add_single(r, path, e) : -1;
	file_list_add(r->arena, &r->class->old_names, name_of(r, path));
	return add_class(r, &l, e);
}

/* Absolute, because workers change their directory. A final symbolic link is kept, so that it is refused later. */
static const char *absolute(struct arena *a, const char *path)
{
	bool whole = !*path_name(path) || word_in(path_name(path), ". ..");
	char *real = realpath(whole ? path : arena_printf(a, "%.*s.", (int)(path_name(path) - path), path), NULL);
	const char *result = real ? path_join(a, real, whole ? "" : path_name(path)) : path;
	free(real);
	return result;
}

static int add_path(const struct reader *r, const char *given, bool only, struct err *e)
{
	if (!file_exists(given) || (only && access(given, R_OK) != 0))
		return err_errno(e, "cannot read %s", given);
	const char *path = absolute(r->arena, given);
	if (word_in(path_name(path), "submission") && word_in(path_name(path_parent(r->arena, path)), "autograder"))
		return add_autograder_submission(r, path, e);
	if (r->options->single)
		return add_single(r, path, e);
	if (!file_is_folder(path))
		return path_is_archive(path) ? add_archive(r, path, only, e) : add_single(r, path, e);
	struct layout top = read_layout(r, path), inner = unwrap(r, top);
	struct platform_name p;
	if (is_workspace(r, &top) || platform_parse_moodle(r->arena, path_name(path), &p))
		return add_single(r, path, e);
	return add_class(r, inner.platform || (inner.prefixes && !is_workspace(r, &inner)) ? &inner : &top, e);
}

/* A shell's pattern gives a folder's entries as arguments. */
static int add_arguments(const struct reader *r, char *const *paths, const struct file_list *names, struct err *e)
{
	struct layout l = { .entries = *names };
	struct file_list given = { 0 };
	for (size_t i = 0; i < names->n; i++)
		file_list_add(r->arena, &given, paths[i]);
	l.blackboard = blackboard_read(r->arena, "", &given);
	json_array_append_new(r->owned, l.blackboard);
	bool is_known = r->options->single || r->canvas_arguments || l.blackboard;
	json_t *prefixes = is_known ? NULL : loose_files_group(names, r->options->labs);
	json_array_append_new(r->owned, prefixes);
	for (size_t i = 0; i < names->n; i++)
		if (!file_exists(paths[i]) || file_is_folder(paths[i]) || strstr(names->path[i], "_assignsubmission_"))
			json_object_del(prefixes, names->path[i]);
	l.prefixes = json_object_size(prefixes) ? prefixes : NULL;
	if (l.prefixes)
		warn_of_unknown_layout(r, &l);
	for (size_t i = 0; i < names->n; i++) {
		if (names->n > 1 && path_is_system_file(paths[i]))
			continue;
		if (json_get(l.blackboard, paths[i]) && file_exists(paths[i]))
			add_from_blackboard(r, absolute(r->arena, paths[i]), json_get(l.blackboard, paths[i]));
		else if (json_get(prefixes, names->path[i]))
			add_loose_file(r, absolute(r->arena, paths[i]), json_text(prefixes, names->path[i]));
		else if (add_path(r, paths[i], names->n == 1, e) != 0)
			return -1;
	}
	return 0;
}

static int by_name(const void *a, const void *b)
{
	return strcmp(((const struct handed_in *)a)->work.who, ((const struct handed_in *)b)->work.who);
}

/* Among several arguments, one that looks like a Gradescope export may be a student's own folder or archive. */
static void forget_times(struct class *c)
{
	const char *who;
	json_t *identity;
	json_object_foreach(c->identities, who, identity)
		if (!json_get(identity, "source"))
			json_object_del(identity, "submitted");
}

int download_read(struct class *c, char *const *paths, int n, const struct download_options *options, struct err *e)
{
	struct file_list names = { 0 };
	for (int i = 0; i < n; i++)
		file_list_add(&c->arena, &names, path_name(paths[i]));
	const struct reader r = { c, &c->arena, options, platform_is_canvas(&c->arena, &names), json_array() };
	int rc = add_arguments(&r, paths, &names, e);
	json_decref(r.owned);
	if (rc != 0)
		return -1;
	if (!c->n)
		return err_set(e, "no submissions were found; give a folder or an archive that contains them");
	if (n > 1)
		forget_times(c);
	qsort(c->one, c->n, sizeof *c->one, by_name);
	return 0;
}
