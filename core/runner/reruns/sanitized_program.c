#include "sanitizer_rerun.h"

#include <fcntl.h>
#include <stdlib.h>
#include <sys/stat.h>

#include "base/compare.h"
#include "base/files.h"
#include "process/program_kind.h"
#include "rebuild.h"

/* NULL if a link leads out of the workspace, where a submission must not make dlab write. */
static char *path_beside(const struct run_spec *spec)
{
	char *root = realpath(spec->cwd, NULL), *program = realpath(spec->argv[0], NULL), *path = NULL;
	if (root && program && starts_with(program, root) && program[strlen(root)] == '/') {
		const char *name = strrchr(program, '/') + 1;
		path = xasprintf("%.*s.%s.sanitized", (int)(name - program), program, name);
	}
	free(program);
	free(root);
	return path;
}

static bool is_current(const char *path, struct timespec built)
{
	struct stat st;
	return lstat(path, &st) == 0 && S_ISREG(st.st_mode) && st.st_mtim.tv_sec == built.tv_sec &&
		st.st_mtim.tv_nsec == built.tv_nsec;
}

/* A build that failed is not tried again for this command's other tests. */
static bool build(const struct run_spec *spec, const json_t *entry, const char *path, struct timespec built)
{
	static uint64_t failed;
	uint64_t key = hash_bytes(hash_bytes(0, &built, sizeof built), path, strlen(path));
	struct buf code = BUF_EMPTY;
	bool ok = key != failed && rebuild_with_sanitizers(spec, entry, &code) &&
		program_kind_of_code(buf_as_slice(&code)) == BINARY_C_WITH_ASAN &&
		file_replace(path, buf_as_slice(&code), &(struct err){ "" }) == 0 && chmod(path, 0755) == 0;
	if (ok)
		utimensat(AT_FDCWD, path, (struct timespec[]){ built, built }, AT_SYMLINK_NOFOLLOW);
	else
		failed = key;
	buf_done(&code);
	return ok;
}

char *sanitized_program(const struct run_spec *spec)
{
	struct stat st;
	json_t *entry = rebuild_entry(spec);
	char *path = entry && stat(spec->argv[0], &st) == 0 ? path_beside(spec) : NULL;
	if (path && !is_current(path, st.st_mtim) && !build(spec, entry, path, st.st_mtim)) {
		free(path);
		path = NULL;
	}
	json_decref(entry);
	return path;
}
