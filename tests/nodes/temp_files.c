/* A flaky program that leaves its temporary files behind when it fails, as a test that panics does.
 * usage: temp_files FOLDER|- PREFIX; "-" is $TMPDIR. Its last random draw decides, so a name collision changes it. */
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/random.h>
#include <sys/stat.h>
#include <unistd.h>

static unsigned draw(void)
{
	unsigned value = 0;
	if (getrandom(&value, sizeof value, 0) != sizeof value)
		exit(2);
	return value;
}

static int create(const char *path, int is_folder)
{
	return is_folder ? mkdir(path, 0700) : open(path, O_CREAT | O_EXCL | O_WRONLY, 0600);
}

int main(int argc, char **argv)
{
	char paths[2][4096];
	if (argc != 3)
		return 2;
	const char *folder = strcmp(argv[1], "-") == 0 ? getenv("TMPDIR") : argv[1];
	for (int i = 0; i < 2; i++) {
		int rc;
		do {
			snprintf(paths[i], sizeof paths[i], "%s/%s%08x", folder, argv[2], draw());
			rc = create(paths[i], i);
		} while (rc < 0 && errno == EEXIST);
		if (rc < 0 || create(paths[i], i) >= 0) /* its own file must still be in the way */
			return 2;
	}
	unsigned outcome = draw();
	printf("%s %u %s\n", outcome % 4 ? "passed" : "timed out", outcome, paths[1]);
	if (outcome % 4 == 0)
		return 1;
	return remove(paths[0]) != 0 || remove(paths[1]) != 0;
}
