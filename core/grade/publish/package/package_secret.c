#include "package.h"

#include <inttypes.h>
#include <sys/random.h>
#include <sys/stat.h>

#include "base/arena_text.h"
#include "base/file_list.h"
#include "base/files.h"
#include "base/text_match.h"

#define SECRET_FILE ".autograder-secret"

enum { SECRET_FILE_MAX = 1024 };

const char *package_secret_get(struct arena *a, const char *folder, struct err *e)
{
	const char *path = path_join(a, folder, SECRET_FILE);
	uint64_t bits[2];
	if (!file_exists(path)) {
		if (getrandom(bits, sizeof bits, 0) == sizeof bits)
			return arena_printf(a, "%016" PRIx64 "%016" PRIx64, bits[0], bits[1]);
		err_errno(e, "cannot generate the autograder's secret");
		return nullptr;
	}
	const char *text = arena_read(a, path, SECRET_FILE_MAX, e).s;
	const char *secret = text ? regex_match(a, "\\`[0-9a-f]{32}\\b", text) : nullptr;
	if (text && !secret)
		err_set(e, "%s is damaged; restore it, or delete it to give all submissions new seeds", path);
	return secret;
}

int package_secret_keep(struct arena *a, const char *folder, const char *secret, struct err *e)
{
	const char *path = path_join(a, folder, SECRET_FILE);
	mode_t mask = umask(S_IRWXG | S_IRWXO);
	int rc = file_exists(path) ? 0 : file_replace(path, slice_of(secret), e);
	umask(mask);
	return rc;
}
