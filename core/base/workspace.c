#include "workspace.h"

#include <errno.h>
#include <limits.h>
#include <spawn.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include "files.h"
#include "format_version.h"
#include "go_version.h"
#include "sdk_version.h"
#include "subprocess.h"

enum { LAB_NAME_MAX = 60 };

extern char **environ;

static bool exists(const char *path)
{
	return access(path, F_OK) == 0;
}

/* --- dlab.json --- */

static int check_words(const json_t *list, const char *lab, const char *key, struct err *e)
{
	if (!json_is_array(list) || json_array_size(list) == 0)
		return err_set(e, "labs.%s.%s must be an array of strings, such as [\"python3\", \"echo/echo.py\"]", lab, key);
	for (size_t i = 0; i < json_array_size(list); i++) {
		const char *word = json_string_value(json_array_get(list, i));
		if (!word || strlen(word) != json_string_length(json_array_get(list, i)))
			return err_set(e, "labs.%s.%s must be an array of strings; item %zu is not a valid string", lab, key, i + 1);
	}
	if (json_string_length(json_array_get(list, 0)) == 0)
		return err_set(e, "labs.%s.%s must start with a program name, not an empty string", lab, key);
	return 0;
}

/* Names are printed and become parts of paths. */
static bool name_is_plain(const char *name)
{
	size_t n = strlen(name);
	return n > 0 && n <= LAB_NAME_MAX &&
		strspn(name, "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_-") == n;
}

int workspace_check(const json_t *doc, struct err *e)
{
	const json_t *labs = json_get(doc, "labs");
	const char *lab;
	json_t *entry;
	if (format_version_check(doc, "format", WORKSPACE_FORMAT, e) != 0 ||
	    format_version_check(doc, "protocol", PROTOCOL_CURRENT, e) != 0)
		return -1;
	if (!json_is_object(labs))
		return err_set(e, "expected a JSON object that contains a \"labs\" object");
	json_object_foreach((json_t *)(uintptr_t)labs, lab, entry) {
		if (!name_is_plain(lab))
			return err_set(e, "\"labs\" contains an invalid lab name: "
				"use at most %d letters, digits, \"-\" and \"_\"", LAB_NAME_MAX);
		if (!json_is_object(entry))
			return err_set(e, "labs.%s must be an object, such as {\"run\": [\"python3\", \"%s/%s.py\"]}", lab, lab, lab);
		if (!json_get(entry, "run"))
			return err_set(e, "labs.%s has no \"run\": add the command that starts the node, as an array of strings", lab);
		if (check_words(json_get(entry, "run"), lab, "run", e) != 0)
			return -1;
		if (json_get(entry, "build") && check_words(json_get(entry, "build"), lab, "build", e) != 0)
			return -1;
	}
	return 0;
}

bool workspace_is_challenge(const json_t *doc)
{
	return json_is_true(json_get(doc, "challenge"));
}

/* Windows editors may add a byte order mark, or save as UTF-16. */
static json_t *parse(struct slice text, struct err *e)
{
	if (text.n >= 3 && memcmp(text.s, "\xef\xbb\xbf", 3) == 0)
		text = (struct slice){ text.s + 3, text.n - 3 };
	if (!slice_utf8(text) || memchr(text.s, '\0', text.n)) {
		err_set(e, "the file is not UTF-8 text; save it as UTF-8");
		return NULL;
	}
	struct err why;
	json_t *doc = json_read(text, &why);
	if (!doc)
		err_set(e, "%s (the file must be a JSON object, without comments or trailing commas)", why.text);
	return doc;
}

json_t *workspace_read(const char *path, struct err *e)
{
	struct buf text = BUF_EMPTY;
	json_t *doc = NULL;
	if (file_read(path, WORKSPACE_FILE_MAX, &text, e) == 0) {
		buf_cstr(&text);
		doc = parse(buf_as_slice(&text), e);
		if (!doc || workspace_check(doc, e) != 0) {
			err_wrap(e, "%s", path);
			json_decref(doc);
			doc = NULL;
		}
	}
	buf_done(&text);
	return doc;
}

/* --- finding the workspace --- */

#define MIT_LANGUAGE "go, for MIT 6.5840"

static bool folder_has(const char *folder, const char *name)
{
	char *path = xasprintf("%s/%s", folder, name);
	bool has = exists(path);
	free(path);
	return has;
}

static bool has_workspace_file(const char *folder)
{
	return folder_has(folder, "dlab.json");
}

/* The root has the course's Go module in src/, or is that module itself. */
static bool is_mit_checkout(const char *folder)
{
	const char *name = strrchr(folder, '/');
	bool is_below_root = name != folder && strcmp(name, "/src") == 0;
	return folder_has(folder, "src/labrpc/labrpc.go") || (!is_below_root && folder_has(folder, "labrpc/labrpc.go"));
}

/* What its dlab.json would say. */
static json_t *mit_document(void)
{
	char *home = dlab_home(&(struct err){ "" }), *script = xasprintf("%s/core/sdk/mit/build.sh", home ? home : "");
	json_t *doc = json_pack("{s:s, s:{s:{s:[s], s:[s, o]}}}", "language", MIT_LANGUAGE, "labs", "raft",
		"run", ".dlab/mit/raft", "build", "sh", json_string_nocheck(script));
	free(script);
	free(home);
	return doc;
}

bool workspace_is_mit(const json_t *doc)
{
	return strcmp(json_get_string(doc, "language", ""), MIT_LANGUAGE) == 0;
}

/* The current folder or the nearest one above it; or NULL. Owned by the caller. */
static char *find_root(bool (*is_root)(const char *folder))
{
	char *at = realpath(".", NULL);
	while (at && !is_root(at)) {
		char *slash = strrchr(at, '/');
		if (!slash || slash == at) {
			free(at);
			return NULL;
		}
		*slash = '\0';
	}
	return at;
}

int workspace_open(struct workspace *w, struct err *e)
{
	char *found = find_root(has_workspace_file), *checkout = found ? NULL : find_root(is_mit_checkout);
	*w = (struct workspace){ .root = found ? found : checkout ? checkout : realpath(".", NULL) };
	if (!w->root) {
		err_errno(e, "cannot find the current folder");
		return WORKSPACE_NOWHERE;
	}
	w->state = xasprintf("%s/.dlab", w->root);
	w->doc = checkout ? mit_document() : NULL;
	if (!found)
		return 0;
	char *path = xasprintf("%s/dlab.json", w->root);
	w->doc = workspace_read(path, e);
	int rc = w->doc ? 0 : -1;
	free(path);
	if (rc != 0)
		workspace_close(w);
	return rc;
}

void workspace_close(struct workspace *w)
{
	free(w->root);
	free(w->state);
	json_decref(w->doc);
	*w = (struct workspace){ 0 };
}

/* --- commands --- */

static char **words_of(const json_t *list)
{
	size_t n = json_array_size(list);
	char **argv = xcalloc(n + 1, sizeof *argv);
	for (size_t i = 0; i < n; i++)
		argv[i] = xstrdup(json_string_value(json_array_get(list, i)));
	return argv;
}

void command_free(char **argv)
{
	for (char **a = argv; a && *a; a++)
		free(*a);
	free(argv);
}

static bool go_lacks_buildvcs(void)
{
	int version = go_version_installed();
	return version && version < 18;
}

void command_adapt_to_go(char **argv)
{
	char **flag = argv;
	while (*flag && strcmp(*flag, "-buildvcs=false") != 0)
		flag++;
	if (!*flag || strcmp(argv[0], "go") != 0 || !go_lacks_buildvcs())
		return;
	for (free(*flag); *flag; flag++)
		flag[0] = flag[1];
}

void command_print_word(struct buf *b, const char *word)
{
	static const char plain[] = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_@%+=:,./-";
	bool quote = !*word || strspn(word, plain) != strlen(word);
	buf_str(b, quote ? "'" : "");
	for (const char *c = word; *c; c++)
		if (*c == '\'')
			buf_str(b, "'\\''");
		else
			buf_char(b, *c);
	buf_str(b, quote ? "'" : "");
}

char *command_quote(const char *word)
{
	struct buf b = BUF_EMPTY;
	command_print_word(&b, word);
	char *quoted = xstrdup(buf_cstr(&b));
	buf_done(&b);
	return quoted;
}

void command_print(struct buf *b, char *const *argv)
{
	buf_str(b, " --");
	for (char *const *a = argv; *a; a++) {
		buf_char(b, ' ');
		command_print_word(b, *a);
	}
}

char **workspace_command(const struct workspace *w, const char *lab, struct err *e)
{
	const json_t *entry = json_get(json_get(w->doc, "labs"), lab);
	if (entry)
		return words_of(json_get(entry, "run"));
	if (workspace_is_mit(w->doc))
		err_set(e, "in a checkout of MIT 6.5840, dlab builds only raft (see `dlab guide mit`)");
	else if (w->doc)
		err_set(e, "dlab.json has no entry for %s: run `dlab new --add .`, add it to \"labs\" yourself, or give the "
			"command after --", lab);
	else
		err_set(e, "there is no dlab.json here: create a workspace with `dlab new DIR --lang python`, or give the command "
			"after --, as in `dlab test %s -- python3 %s.py`", lab, lab);
	return NULL;
}

static char *look_in_path(const char *name)
{
	const char *path = getenv("PATH");
	for (const char *at = path ? path : "/usr/local/bin:/usr/bin:/bin"; *at;) {
		size_t n = strcspn(at, ":");
		char *full = xasprintf("%.*s/%s", (int)n, at, name);
		struct stat st;
		if (n > 0 && stat(full, &st) == 0 && S_ISREG(st.st_mode) && access(full, X_OK) == 0)
			return full;
		free(full);
		at += n + (at[n] == ':');
	}
	return NULL;
}

static bool is_in_path(const char *name)
{
	char *found = look_in_path(name);
	bool exists = found != NULL;
	free(found);
	return exists;
}

static int refuse_missing_program(const char *name, struct err *e)
{
	return err_set(e, "there is no program \"%s\" in PATH; `dlab doctor` says how to install a language", name);
}

int command_run(const void *none, const char *root, char *const *argv, struct err *e)
{
	(void)none;
	posix_spawn_file_actions_t actions;
	posix_spawn_file_actions_init(&actions);
	if (root)
		posix_spawn_file_actions_addchdir_np(&actions, root);
	pid_t pid;
	int rc = posix_spawnp(&pid, argv[0], &actions, NULL, argv, environ);
	posix_spawn_file_actions_destroy(&actions);
	if (rc == ENOENT && !strchr(argv[0], '/') && !is_in_path(argv[0]))
		return refuse_missing_program(argv[0], e);
	return rc == 0 ? subprocess_wait(pid) : err_set(e, "cannot start %s: %s", argv[0], strerror(rc));
}

int command_do(char *const *argv, const char *folder, struct err *e)
{
	int status = command_run(NULL, folder, argv, e);
	if (status < 0 || (WIFEXITED(status) && WEXITSTATUS(status) == 0))
		return status < 0 ? -1 : 0;
	err_set(e, "%s failed (see above)", argv[0]);
	return 1;
}

int workspace_build(const struct workspace *w, const char *lab, run_command *run, const void *ctx,
	struct err *e)
{
	const json_t *build = json_get(json_get(json_get(w->doc, "labs"), lab), "build");
	if (!build)
		return 0;
	char **argv = words_of(build);
	command_adapt_to_go(argv);
	int status = run(ctx, w->root, argv, e);
	command_free(argv);
	if (status < 0)
		return err_wrap(e, "the build command of %s", lab);
	if (WIFEXITED(status) && WEXITSTATUS(status) == 0)
		return 0;
	return err_set(e, "the build command of %s failed (see above): fix the errors and try again", lab);
}

static void refuse_not_executable(const char *name, struct err *e)
{
	char *word = command_quote(name);
	err_set(e, "%s is not executable: `chmod +x %s`, or start it through its interpreter (python3 %s)", name, word, word);
	free(word);
}

static char *find_program(const char *name, const char *root, struct err *e)
{
	if (!strchr(name, '/')) {
		char *found = look_in_path(name);
		if (!found)
			refuse_missing_program(name, e);
		return found;
	}
	char *full = name[0] == '/' ? xstrdup(name) : xasprintf("%s/%s", root, name);
	struct stat st;
	if (stat(full, &st) != 0)
		err_errno(e, "cannot start %s", name);
	else if (S_ISDIR(st.st_mode))
		err_set(e, "cannot start %s: it is a folder", name);
	else if (access(full, X_OK) != 0)
		refuse_not_executable(name, e);
	else
		return full;
	free(full);
	return NULL;
}

char **command_resolve(char *const *argv, const char *root, struct err *e)
{
	size_t n = 0;
	while (argv[n])
		n++;
	if (n == 0) {
		err_set(e, "there is no command after --");
		return NULL;
	}
	char *program = find_program(argv[0], root, e);
	if (!program)
		return NULL;
	char **copy = xcalloc(n + 1, sizeof *copy);
	copy[0] = program;
	for (size_t i = 1; i < n; i++)
		copy[i] = xstrdup(argv[i]);
	return copy;
}

bool workspace_has_command(const struct workspace *w, const char *lab, char *const *argv)
{
	struct err ignored;
	char **stored = w->doc ? workspace_command(w, lab, &ignored) : NULL;
	char **own = stored ? command_resolve(stored, w->root, &ignored) : NULL;
	size_t i = 0;
	while (own && own[i] && argv[i] && strcmp(own[i], argv[i]) == 0)
		i++;
	bool is_same = own && !own[i] && !argv[i];
	command_free(own);
	command_free(stored);
	return is_same;
}

/* --- folders --- */

/* Where the guides are, so are the other files. NULL when they are not there. */
static char *home_below(const char *above, const char *name)
{
	char *stages = xasprintf("%s%s/stages", above, name);
	bool here = exists(stages);
	free(stages);
	return here ? xasprintf("%s%s", above, name) : NULL;
}

char *dlab_home(struct err *e)
{
	const char *set = getenv("DLAB_HOME");
	if (set && *set) {
		char *named = home_below(set, "");
		if (!named)
			err_set(e, "DLAB_HOME is %s, which has no folder stages/: "
				"set DLAB_HOME to dlab's data folder, or unset it", set);
		return named;
	}
	char self[PATH_MAX];
	ssize_t n = readlink("/proc/self/exe", self, sizeof self - 1);
	if (n > 0) {
		self[n] = '\0';
		for (int up = 0; up < 2; up++) /* build/dlab -> the tree; bin/dlab -> the prefix */
			if (strrchr(self, '/'))
				*strrchr(self, '/') = '\0';
		char *home = home_below(self, "");
		if (!home)
			home = home_below(self, "/share/dlab");
		if (home)
			return home;
	}
	if (exists(DLAB_PREFIX "/share/dlab/stages"))
		return xstrdup(DLAB_PREFIX "/share/dlab");
	err_set(e, "cannot find dlab's data files (guides, starters): "
		"set DLAB_HOME to the folder with stages/");
	return NULL;
}

const char *path_from_here(const char *path)
{
	char *here = realpath(".", NULL);
	size_t n = here ? strlen(here) : 0;
	bool below = n > 1 && strncmp(path, here, n) == 0 && path[n] == '/';
	free(here);
	return below ? path + n + 1 : path;
}

char *workspace_runs(const struct workspace *w, struct err *e)
{
	char *runs = xasprintf("%s/runs", w->state);
	const char *unusable = mkdir(w->state, 0777) != 0 && errno != EEXIST ? w->state :
		(mkdir(runs, 0777) != 0 && errno != EEXIST) || access(runs, W_OK) != 0 ? runs : NULL;
	if (!unusable)
		return runs;
	err_set(e, "cannot store runs in %s: %s%s", unusable, strerror(errno),
		errno == EACCES || errno == EROFS ? ". Work in a writable folder" : "");
	free(runs);
	return NULL;
}
