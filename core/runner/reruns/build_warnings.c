
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/compare.h"
#include "base/files.h"
#include "base/style.h"
#include "fabric/launcher.h"
#include "process/program_kind.h"
#include "verdict/code_findings.h"
#include "verdict/explanation.h"
#include "rebuild.h"

enum { KEPT_MAX = 1 << 20, SHOWN_MAX = 2 };

/* --- untranslated messages --- */

static const char *const locale_variables[] = { "LANGUAGE", "LC_MESSAGES", "LC_ALL" };

struct saved_locale {
	char *value[ARRAY_LEN(locale_variables)]; /* owned; NULL: unset */
};

/* build_messages.c reads only English, so the programs that start from now on must not translate their messages. They
 * keep their character set, which javac needs for file names. */
static struct saved_locale stop_translations(void)
{
	struct saved_locale saved;
	for (size_t i = 0; i < ARRAY_LEN(locale_variables); i++) {
		const char *value = getenv(locale_variables[i]);
		saved.value[i] = value ? xstrdup(value) : NULL;
	}
	const char *all = getenv("LC_ALL"); /* it overrides LC_MESSAGES */
	if (all && strchr(all, '_'))
		setenv("LC_ALL", "C.UTF-8", 1);
	setenv("LC_MESSAGES", "C", 1);
	setenv("LANGUAGE", "C", 1);
	return saved;
}

static void restore_locale(struct saved_locale saved)
{
	for (size_t i = 0; i < ARRAY_LEN(locale_variables); i++) {
		if (saved.value[i])
			setenv(locale_variables[i], saved.value[i], 1);
		else
			unsetenv(locale_variables[i]);
		free(saved.value[i]);
	}
}

/* --- the kept messages --- */

/* The first line of the file, which identifies the build. Owned by the caller. */
static char *build_stamp(const char *root, const json_t *entry)
{
	struct stat st = { 0 };
	char *path = xasprintf("%s/%s", root, rebuild_product(entry) ? rebuild_product(entry) : "dlab.json");
	if (stat(path, &st) != 0)
		st = (struct stat){ 0 };
	free(path);
	return xasprintf("%lld.%09ld\n", (long long)st.st_mtim.tv_sec, st.st_mtim.tv_nsec);
}

static void keep_messages(const char *root, const char *lab, const char *stamp, struct slice messages)
{
	struct err ignored;
	char *folder = xasprintf("%s/.dlab/builds", root), *path = xasprintf("%s/%s", folder, lab);
	char *text = xasprintf("%s%.*s", stamp, (int)messages.n, messages.n ? messages.s : "");
	if (folder_make(folder, &ignored) == 0)
		file_replace(path, slice_of(text), &ignored);
	free(text);
	free(path);
	free(folder);
}

static bool read_kept_messages(const char *root, const char *lab, const char *stamp, struct buf *messages)
{
	char *path = xasprintf("%s/.dlab/builds/%s", root, lab);
	bool is_current = file_read(path, 2 * (size_t)KEPT_MAX, messages, &(struct err){ "" }) == 0 &&
		slice_starts_with(buf_as_slice(messages), stamp);
	free(path);
	messages->n = is_current ? messages->n : 0;
	return is_current;
}

/* --- building --- */

/* A compiler that writes to a file uses no colours, so the first line of each message gets one here. */
static void print_messages(FILE *file, struct buf *kept)
{
	struct style style = style_of(stderr);
	char *line = NULL;
	size_t size = 0;
	rewind(file);
	for (ssize_t n; (n = getline(&line, &size, file)) > 0;) {
		bool is_error = strstr(line, "error: ") || starts_with(line, "error[");
		const char *colour = is_error ? style.red : strstr(line, "warning: ") ? style.yellow : "";
		fprintf(stderr, "%s%s%s", colour, line, *colour ? style.off : "");
		if (kept->n + (size_t)n <= KEPT_MAX)
			buf_add(kept, line, (size_t)n);
	}
	free(line);
}

/* Compilers write their messages to stderr. */
static int build_capturing(const struct workspace *w, const char *lab, run_command *run, struct buf *messages,
	struct err *e)
{
	FILE *file = tmpfile();
	int saved = file ? fcntl(STDERR_FILENO, F_DUPFD_CLOEXEC, STDERR_FILENO + 1) : -1;
	if (saved >= 0) {
		fcntl(fileno(file), F_SETFD, FD_CLOEXEC);
		dup2(fileno(file), STDERR_FILENO);
	}
	struct saved_locale locale = stop_translations();
	int rc = workspace_build(w, lab, run, NULL, e);
	restore_locale(locale);
	if (saved >= 0) {
		dup2(saved, STDERR_FILENO);
		close(saved);
		print_messages(file, messages);
	}
	if (file)
		fclose(file);
	return rc;
}

int build_and_keep_warnings(const struct workspace *w, const char *lab, run_command *run, struct err *e)
{
	const json_t *entry = json_get(json_get(w->doc, "labs"), lab);
	struct buf messages = BUF_EMPTY;
	char *before = build_stamp(w->root, entry);
	int rc = build_capturing(w, lab, run, &messages, e);
	char *after = build_stamp(w->root, entry);
	if (rc == 0 && (messages.n || strcmp(before, after) != 0 || !rebuild_product(entry)))
		keep_messages(w->root, lab, after, buf_as_slice(&messages));
	free(after);
	free(before);
	buf_done(&messages);
	return rc;
}

/* --- after a failure --- */

static bool builds_with(const json_t *entry, size_t index, const char *word)
{
	return slice_is(slice_of(json_string_value(json_array_get(json_get(entry, "build"), index))), word);
}

#define GO_VET "go", "vet", "-composites=false"

/* The last word of `go build`; NULL if that is not a package of the workspace. */
static const char *go_package(const json_t *entry)
{
	const json_t *build = json_get(entry, "build");
	const char *package = json_string_value(json_array_get(build, json_array_size(build) - 1));
	return builds_with(entry, 0, "go") && starts_with(package, ".") ? package : NULL;
}

void build_warnings_prepare(const char *package_folder, run_command *run)
{
	const char *const argv[] = { GO_VET, ".", NULL };
	run(NULL, package_folder, (char *const *)(uintptr_t)argv, &(struct err){ "" });
}

/* Go caches the answer, but not in a sandbox. */
static void run_go_vet(const struct run_spec *spec, const json_t *entry, struct buf *messages)
{
	const char *package = go_package(entry);
	const char *const argv[] = { "timeout", "-k", "2", "20", GO_VET, package, NULL };
	if (package)
		isolated_tool_run(spec, (char *const *)(uintptr_t)argv, KEPT_MAX, messages);
}

static bool may_build(const struct run_spec *spec)
{
	return failures_are_rerun() && !spec->box && !spec->strangers;
}

static void find_messages(const struct run_spec *spec, const json_t *entry, struct buf *messages)
{
	if (builds_with(entry, 0, "go") && builds_with(entry, 1, "build")) {
		if (may_build(spec))
			run_go_vet(spec, entry, messages);
		return;
	}
	char *stamp = build_stamp(spec->cwd, entry);
	if (!read_kept_messages(spec->cwd, spec->lab->id, stamp, messages) && may_build(spec) &&
		builds_with(entry, 0, "make")) {
		rebuild_for_warnings(spec, entry, messages);
		messages->n = messages->n < KEPT_MAX ? messages->n : KEPT_MAX;
		keep_messages(spec->cwd, spec->lab->id, stamp, buf_as_slice(messages));
	}
	free(stamp);
}

enum { RANK_SERIOUS, RANK_UNUSED_NAME, RANK_HIDDEN };

/* Unfinished code has many unused names, and a handler cannot choose its parameters. */
static int rank_of(const char *text)
{
	static const char *const unused[] = { "unused variable", "unused import", "set but not used", "is never read",
		"different signedness", "different signs" };
	if (starts_with(text, "unused parameter"))
		return RANK_HIDDEN;
	for (size_t i = 0; i < ARRAY_LEN(unused); i++)
		if (strstr(text, unused[i]))
			return RANK_UNUSED_NAME;
	return RANK_SERIOUS;
}

static void add_warning(json_t *explanation, const json_t *message, size_t others)
{
	const char *file = json_get_string(message, "file", ""), *slash = strrchr(file, '/');
	int line = (int)json_get_int(message, "line", 0);
	struct buf text = BUF_EMPTY;
	buf_printf(&text, "%s:%d: warning: %s", slash ? slash + 1 : file, line, json_get_string(message, "text", ""));
	if (others)
		buf_printf(&text, " (and %zu more)", others);
	code_findings_add(explanation, (struct code_finding){ CODE_WARNING, buf_cstr(&text), file, line });
	buf_done(&text);
}

/* -Wconversion flags much correct code, so it is shown only when the trace has a number that lost bits. */
static json_t *find_conversions(const struct run_spec *spec, const json_t *entry, const json_t *explanation)
{
	struct buf output = BUF_EMPTY;
	if (strcmp(json_get_string(json_get(explanation, "slip"), "kind", ""), SLIP_OF_NARROWING) == 0 &&
		may_build(spec) && program_kind_of(spec->argv[0], spec->cwd) >= BINARY_C)
		rebuild_for_conversions(spec, entry, &output);
	json_t *messages = build_messages_read(spec->cwd, buf_as_slice(&output)), *found = json_array();
	for (size_t i = 0; i < json_array_size(messages); i++) {
		const char *text = json_get_string(json_array_get(messages, i), "text", "");
		if (strstr(text, "conversion") && (strstr(text, "int64_t") || strstr(text, "long long")))
			json_array_append(found, json_array_get(messages, i));
	}
	json_decref(messages);
	buf_done(&output);
	return found;
}

void build_warnings_add(const struct run_spec *spec, json_t *explanation)
{
	json_t *entry = rebuild_entry(spec);
	struct buf output = BUF_EMPTY;
	if (!entry)
		return;
	struct saved_locale locale = stop_translations();
	find_messages(spec, entry, &output);
	json_t *messages = build_messages_read(spec->cwd, buf_as_slice(&output));
	json_t *ranked = find_conversions(spec, entry, explanation);
	restore_locale(locale);
	for (int rank = RANK_SERIOUS; rank < RANK_HIDDEN; rank++)
		for (size_t i = 0; i < json_array_size(messages); i++)
			if (rank_of(json_get_string(json_array_get(messages, i), "text", "")) == rank)
				json_array_append(ranked, json_array_get(messages, i));
	size_t n = json_array_size(ranked);
	for (size_t i = 0; i < n && i < SHOWN_MAX; i++)
		add_warning(explanation, json_array_get(ranked, i), i + 1 == SHOWN_MAX ? n - SHOWN_MAX : 0);
	json_decref(ranked);
	json_decref(messages);
	json_decref(entry);
	buf_done(&output);
}
