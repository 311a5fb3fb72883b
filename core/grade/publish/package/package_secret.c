#include "package.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/random.h>
#include <sys/stat.h>

#include "base/files.h"

#define SECRET_FILE ".autograder-secret"

enum { SECRET_FILE_MAX = 1024 };

static int generate(struct package_secret *secret, struct err *e)
{
	uint64_t bits[2];
	if (getrandom(bits, sizeof bits, 0) != sizeof bits)
		return err_errno(e, "cannot generate the autograder's secret");
	snprintf(secret->hex, sizeof secret->hex, "%016" PRIx64 "%016" PRIx64, bits[0], bits[1]);
	return 0;
}

static int load(const char *path, struct package_secret *secret, struct err *e)
{
	struct buf text = BUF_EMPTY;
	int rc = file_read(path, SECRET_FILE_MAX, &text, e);
	if (rc == 0 && strspn(buf_cstr(&text), "0123456789abcdef") != PACKAGE_SECRET_DIGITS)
		rc = err_set(e, "%s is damaged; restore it, or delete it to give all submissions new seeds", path);
	snprintf(secret->hex, sizeof secret->hex, "%.*s", PACKAGE_SECRET_DIGITS, buf_cstr(&text));
	buf_done(&text);
	return rc;
}

int package_secret_get(const char *folder, struct package_secret *secret, struct err *e)
{
	char *path = xasprintf("%s/" SECRET_FILE, folder);
	int rc = file_exists(path) ? load(path, secret, e) : generate(secret, e);
	free(path);
	return rc;
}

int package_secret_keep(const char *folder, const struct package_secret *secret, struct err *e)
{
	char *path = xasprintf("%s/" SECRET_FILE, folder);
	mode_t mask = umask(S_IRWXG | S_IRWXO);
	int rc = file_exists(path) ? 0 : file_replace(path, slice_of(secret->hex), e);
	umask(mask);
	free(path);
	return rc;
}
