#include "package.h"

#include <inttypes.h>
#include <sys/random.h>
#include <sys/stat.h>

#include "base/file_list.h"
#include "base/files.h"

#define SECRET_FILE ".autograder-secret"

enum { SECRET_DIGITS = 32, SECRET_FILE_MAX = 1024 };

const char *package_secret_get(struct arena *a, const char *folder, struct err *e)
{
	const char *path = path_join(a, folder, SECRET_FILE), *secret = nullptr;
	struct buf text = {};
	uint64_t bits[2];
	if (!file_exists(path)) {
		if (getrandom(bits, sizeof bits, 0) == sizeof bits)
			return arena_printf(a, "%016" PRIx64 "%016" PRIx64, bits[0], bits[1]);
		err_errno(e, "cannot generate the autograder's secret");
	} else if (file_read(path, SECRET_FILE_MAX, &text, e) == 0) {
		if (strspn(buf_cstr(&text), "0123456789abcdef") == SECRET_DIGITS)
			secret = arena_printf(a, "%.*s", SECRET_DIGITS, text.s);
		else
			err_set(e, "%s is damaged; restore it, or delete it to give all submissions new seeds", path);
	}
	buf_done(&text);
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
