#include "node_fingerprint.h"

#include <ctype.h>
#include <fcntl.h>
#include <fnmatch.h>
#include <fts.h>
#include <stdlib.h>
#include <unistd.h>

enum { ENTRIES_MAX = 20000, CHUNK_BYTES = 1 << 16 };

#define CODE_FILES "*.@(py|js|mjs|cjs|ts|mts|cts|class|jar|java|go|rb|pl|pm|lua|php|sh|clj|ex|exs|beam|dll|so|wasm)"
#define IMPLICIT_NAMES "@(__init__.py|index.*|node_modules)"
#define SEARCH_PATHS "@(PYTHONPATH|NODE_PATH|CLASSPATH|RUBYLIB|PERL5LIB)=*"

struct walk {
	const char *cwd;
	uint64_t hash;
	struct buf code;         /* owned; with `is_selective`, the files that this walk has read */
	struct slice known_code; /* those of the previous walk */
	bool is_selective;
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
	bool is_code = matches(CODE_FILES, path);
	add_text(w, path);
	is_code |= fd >= 0 && pread(fd, chunk, 2, 0) == 2 && memcmp(chunk, "#!", 2) == 0;
	for (ssize_t n; fd >= 0 && (n = read(fd, chunk, sizeof chunk)) > 0;) {
		w->hash = hash_bytes(w->hash, chunk, (size_t)n);
		if (w->is_selective && is_code)
			buf_slice(&w->code, (struct slice){ chunk, (size_t)n });
	}
	if (fd >= 0)
		close(fd);
}

static int by_name(const FTSENT **a, const FTSENT **b)
{
	return strcmp((*a)->fts_name, (*b)->fts_name);
}

/* Code imports a module by its name without the extension, and a package's main file by the folder's name. */
static bool is_used(const struct walk *w, const char *name)
{
	size_t n = strcspn(name, ".");
	const char *start = w->known_code.s, *end = start + w->known_code.n;
	if (!w->is_selective || matches(IMPLICIT_NAMES, name))
		return true;
	for (const char *at = start; (at = memmem(at, (size_t)(end - at), name, n)); at++)
		if ((at == start || !isalnum((unsigned char)at[-1])) && (at + n == end || !isalnum((unsigned char)at[n])))
			return true;
	return false;
}

/* A file, or all below a folder. Symbolic links are followed. */
static void add_tree(struct walk *w, char *root)
{
	FTS *tree = fts_open((char *const[]){ root, NULL }, FTS_LOGICAL | FTS_NOCHDIR, by_name);
	FTSENT *entry = tree ? fts_read(tree) : NULL;
	for (int seen = 0; entry && seen < ENTRIES_MAX; seen++, entry = fts_read(tree)) {
		bool is_root = entry->fts_level == 0;
		if (!is_root && (entry->fts_name[0] == '.' || !is_used(w, entry->fts_name)))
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

static uint64_t hash_command(struct walk *w, char *const *argv)
{
	w->hash = hash_environment(w);
	add_word(w, w->cwd);
	for (char *const *word = argv; *word; word++)
		add_word(w, *word);
	return w->hash;
}

uint64_t node_fingerprint(char *const *argv, const char *cwd)
{
	return hash_command(&(struct walk){ .cwd = cwd }, argv);
}

/* Each walk finds the modules that the previous walk's files import. */
uint64_t node_fingerprint_of_used_files(char *const *argv, const char *cwd)
{
	struct walk w = { .cwd = cwd, .is_selective = !argv[1] };
	struct buf known = BUF_EMPTY;
	for (char *const *word = argv; *word; word++)
		w.is_selective |= matches(CODE_FILES, *word);
	do {
		buf_done(&known);
		known = w.code;
		w.code = BUF_EMPTY;
		w.known_code = (struct slice){ buf_cstr(&known), known.n };
		hash_command(&w, argv);
	} while (w.code.n > known.n);
	buf_done(&known);
	buf_done(&w.code);
	return w.hash;
}
