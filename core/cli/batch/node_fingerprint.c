#include "node_fingerprint.h"

#include <fcntl.h>
#include <fnmatch.h>
#include <fts.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

#include "compare.h"

/* Build products and packages are large or lie deep. Their times of change stand for their contents. */
enum { ENTRIES_MAX = 20000, READ_DEPTH_MAX = 4, READ_BYTES_MAX = 1 << 20, CHUNK_BYTES = 1 << 16 };

#define CODE_FILES "*.@(py|js|mjs|cjs|ts|mts|cts|class|jar|java|go|rb|pl|pm|lua|php|sh|clj|ex|exs|beam|dll|so|wasm)"
#define IGNORED_FILES "@(.dlab|.git|.idea|.vscode|.*_cache|__pycache__|.*.sw?|.#*|*~|*#|*.log)"
#define SEARCH_PATHS "@(PYTHONPATH|NODE_PATH|CLASSPATH|RUBYLIB|PERL5LIB)=*"
#define SETTINGS "@(DLAB_|PYTHON|NODE_|JAVA_|JDK_|LD_|GO|RUST)*"

struct walk {
	enum fingerprint_scope scope;
	const char *cwd;
	uint64_t hash;
	struct stat program; /* of argv[0], which a build may write again with the same contents */
	bool is_incomplete;
};

static bool matches(const char *pattern, const char *name)
{
	return fnmatch(pattern, name, FNM_EXTMATCH) == 0;
}

static void add_text(struct walk *w, const char *text)
{
	w->hash = hash_bytes(w->hash, text, strlen(text) + 1);
}

static void add_contents(struct walk *w, const char *path)
{
	char chunk[CHUNK_BYTES];
	int fd = open(path, O_RDONLY | O_CLOEXEC | O_NONBLOCK);
	ssize_t n = -1;
	while (fd >= 0 && (n = read(fd, chunk, sizeof chunk)) > 0)
		w->hash = hash_bytes(w->hash, chunk, (size_t)n);
	w->is_incomplete |= n < 0;
	if (fd >= 0)
		close(fd);
}

static void add_file(struct walk *w, const FTSENT *file)
{
	const struct stat *st = file->fts_statp;
	bool is_program = st->st_dev == w->program.st_dev && st->st_ino == w->program.st_ino;
	bool is_small = st->st_size <= READ_BYTES_MAX && file->fts_level <= READ_DEPTH_MAX;
	bool is_built_here = is_program && starts_with(file->fts_path, w->cwd);
	add_text(w, file->fts_path);
	w->hash = rng_derive(rng_derive(w->hash, st->st_mode), (uint64_t)st->st_size);
	if (w->scope == FINGERPRINT_CODE || (w->scope == FINGERPRINT_FILES && (is_small || is_built_here)))
		add_contents(w, file->fts_path);
	else
		w->hash = rng_derive(hash_bytes(w->hash, &st->st_ctim, sizeof st->st_ctim), st->st_ino);
}

static int by_name(const FTSENT **a, const FTSENT **b)
{
	return strcmp((*a)->fts_name, (*b)->fts_name);
}

/* A file, or all below a folder. Symbolic links are followed. */
static void add_tree(struct walk *w, char *root)
{
	bool only_code = w->scope == FINGERPRINT_CODE;
	FTS *tree = fts_open((char *const[]){ root, NULL }, FTS_LOGICAL | FTS_NOCHDIR, by_name);
	FTSENT *entry = tree ? fts_read(tree) : NULL;
	for (int seen = 0; entry && seen < ENTRIES_MAX; seen++, entry = fts_read(tree)) {
		bool is_root = entry->fts_level == 0;
		if (!is_root && matches(only_code ? ".*" : IGNORED_FILES, entry->fts_name))
			fts_set(tree, entry, FTS_SKIP);
		else if (entry->fts_info == FTS_F && (is_root || !only_code || matches(CODE_FILES, entry->fts_name)))
			add_file(w, entry);
		else if (entry->fts_info == FTS_D && !only_code)
			add_text(w, entry->fts_path);
	}
	w->is_incomplete |= !tree || entry;
	if (tree)
		fts_close(tree);
}

static void add_word(struct walk *w, const char *word)
{
	char *path = word[0] == '/' ? xstrdup(word) : xasprintf("%s/%s", w->cwd, word);
	add_text(w, word);
	if (access(path, F_OK) == 0)
		add_tree(w, path);
	if (access(path, F_OK) == 0 && matches(CODE_FILES, path)) {
		strrchr(path, '/')[1] = '\0'; /* its modules are beside it */
		add_tree(w, path);
	}
	free(path);
}

/* The order of the variables does not matter. */
static uint64_t hash_environment(struct walk *w)
{
	uint64_t sum = 0;
	for (char **variable = environ; *variable; variable++) {
		w->hash = 0;
		if (matches(SEARCH_PATHS, *variable)) {
			char *list = xstrdup(strchr(*variable, '=') + 1);
			for (char *rest = list; rest;)
				add_word(w, strsep(&rest, ":"));
			free(list);
		} else if (matches(SETTINGS, *variable) && w->scope != FINGERPRINT_CODE) {
			add_text(w, *variable);
		}
		sum += w->hash;
	}
	return sum;
}

uint64_t node_fingerprint(char *const *argv, const char *cwd, enum fingerprint_scope scope)
{
	struct walk w = { .scope = scope, .cwd = cwd };
	w.is_incomplete = stat(argv[0], &w.program) != 0;
	w.hash = hash_environment(&w);
	add_word(&w, cwd);
	for (char *const *word = argv; *word; word++)
		add_word(&w, *word);
	return w.is_incomplete && scope != FINGERPRINT_CODE ? 0 : w.hash;
}
