#include "box_keeper.h"

#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/files.h"
#include "base/workspace.h"

enum { LAST_PRECOMPILED_MINOR = 19 };

/* Leaves out the large packages that a node without a network has no use for. Some others need a C compiler, which
 * Go may lack, so the cache is good enough if it has what the SDK imports. */
#define FILL_SCRIPT "export GOCACHE=\"$PWD\" && cd /tmp && go build $(go list std | grep -Ev " \
	"'internal|^vendor/|^net/(http|rpc|smtp|mail)|^expvar|^crypto/(tls|x509|hpke)|^(archive|database|debug|go|html|" \
	"image|mime|testing)(/|$)|^(plugin|log/syslog|runtime/(race|coverage)|time/tzdata)$'); go build encoding/json"

static bool uses_go(const char *home, char *const *argv)
{
	char *module = xasprintf("%s/go.mod", home);
	bool uses = file_exists(module);
	free(module);
	for (; *argv; argv++)
		uses |= strcmp(*argv, "go") == 0;
	return uses;
}

/* Reads GOROOT/VERSION, which is faster than starting Go. */
static bool is_precompiled(const char *go)
{
	char *path = xasprintf("%.*s/../VERSION", (int)(strrchr(go, '/') - go), go);
	struct buf text = BUF_EMPTY;
	file_read(path, 4096, &text, &(struct err){ "" });
	bool old = strncmp(buf_cstr(&text), "go1.", 4) == 0 && strtol(text.s + 4, NULL, 10) <= LAST_PRECOMPILED_MINOR;
	buf_done(&text);
	free(path);
	return old;
}

/* The name only keeps versions apart. Go itself checks that an entry fits its compiler and source. */
static char *cache_path(void)
{
	const char *cache = getenv("XDG_CACHE_HOME"), *home = getenv("HOME");
	bool is_set = cache && *cache == '/';
	char name[] = "go", **found = command_resolve((char *[]){ name, NULL }, "/", &(struct err){ "" });
	char *go = found ? realpath(found[0], NULL) : NULL, *path = NULL;
	struct stat st;
	if (go && (is_set || (home && *home == '/')) && stat(go, &st) == 0 && !is_precompiled(go)) {
		uint64_t key = hash_bytes((uint64_t)st.st_mtime ^ (uint64_t)st.st_size << 32, go, strlen(go));
		path = xasprintf("%s%s/dlab/go-%016llx", is_set ? cache : home, is_set ? "" : "/.cache",
			(unsigned long long)key);
	}
	free(go);
	command_free(found);
	return path;
}

static bool compile_into(const char *folder)
{
	char shell[] = "sh", option[] = "-c", script[] = FILL_SCRIPT;
	char *real = realpath(folder, NULL);
	int quiet = open("/dev/null", O_WRONLY | O_CLOEXEC);
	if (isatty(STDERR_FILENO))
		fputs("Compiling Go's standard library for the sandbox. This is needed only once.\n", stderr);
	bool done = real && quiet >= 0 && box_run(&(struct box){ .home = real, .home_is_written = true },
		(char *[]){ shell, option, script, NULL }, quiet, &(struct err){ "" }) == 0;
	if (quiet >= 0)
		close(quiet);
	free(real);
	return done;
}

/* The cache appears whole or not at all, and other processes wait for it. */
static void fill(const char *path)
{
	struct err ignored;
	char *parent = xasprintf("%.*s", (int)(strrchr(path, '/') - path), path), *draft = xasprintf("%s.new", path);
	char *lock_path = xasprintf("%s/go.lock", parent);
	int lock = folder_make(parent, &ignored) == 0 ? open(lock_path, O_RDWR | O_CREAT | O_CLOEXEC, 0600) : -1;
	if (lock >= 0 && flock(lock, LOCK_EX) == 0 && !file_exists(path)) {
		tree_remove(draft, &ignored);
		if (mkdir(draft, 0700) != 0 || !compile_into(draft) || rename(draft, path) != 0)
			tree_remove(draft, &ignored);
	}
	if (lock >= 0)
		close(lock);
	free(lock_path);
	free(draft);
	free(parent);
}

char *go_cache_for(const char *home, char *const *argv)
{
	char *path = uses_go(home, argv) ? cache_path() : NULL;
	if (path && !file_exists(path))
		fill(path);
	char *real = path ? realpath(path, NULL) : NULL;
	free(path);
	return real;
}
