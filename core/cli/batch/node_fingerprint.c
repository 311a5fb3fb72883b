#include "node_fingerprint.h"

#include <fcntl.h>
#include <fnmatch.h>
#include <fts.h>
#include <stdlib.h>
#include <unistd.h>

enum { ENTRIES_MAX = 20000, CHUNK_BYTES = 1 << 16 };

#define CODE_FILES "*.@(py|js|mjs|cjs|ts|mts|cts|class|jar|java|go|rb|pl|pm|lua|php|sh|clj|ex|exs|beam|dll|so|wasm)"
#define SEARCH_PATHS "@(PYTHONPATH|NODE_PATH|CLASSPATH|RUBYLIB|PERL5LIB)=*"

struct walk {
	const char *cwd;
	uint64_t hash;
};

static bool matches(const char *pattern, const char *name)
{
	return fnmatch(pattern, name, FNM_EXTMATCH) == 0;
}

static void add_text(struct walk *w, const char *text)
{
	w->hash = hash_bytes(w->hash, text, strlen(text) + 1);
}

static void add_file(struct walk *w, const char *path)
{
	char chunk[CHUNK_BYTES];
	int fd = open(path, O_RDONLY | O_CLOEXEC | O_NONBLOCK);
	add_text(w, path);
	for (ssize_t n; fd >= 0 && (n = read(fd, chunk, sizeof chunk)) > 0;)
		w->hash = hash_bytes(w->hash, chunk, (size_t)n);
	if (fd >= 0)
		close(fd);
}

static int by_name(const FTSENT **a, const FTSENT **b)
{
	return strcmp((*a)->fts_name, (*b)->fts_name);
}

/* A file, or all below a folder. Symbolic links are followed. */
static void add_tree(struct walk *w, char *root)
{
	FTS *tree = fts_open((char *const[]){ root, NULL }, FTS_LOGICAL | FTS_NOCHDIR, by_name);
	FTSENT *entry = tree ? fts_read(tree) : NULL;
	for (int seen = 0; entry && seen < ENTRIES_MAX; seen++, entry = fts_read(tree)) {
		bool is_root = entry->fts_level == 0;
		if (!is_root && entry->fts_name[0] == '.')
			fts_set(tree, entry, FTS_SKIP);
		else if (entry->fts_info == FTS_F && (is_root || matches(CODE_FILES, entry->fts_name)))
			add_file(w, entry->fts_path);
	}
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
		}
		sum += w->hash;
	}
	return sum;
}

uint64_t node_fingerprint(char *const *argv, const char *cwd)
{
	struct walk w = { .cwd = cwd };
	w.hash = hash_environment(&w);
	add_word(&w, cwd);
	for (char *const *word = argv; *word; word++)
		add_word(&w, *word);
	return w.hash;
}
