#include "lab_sdk.h"

#include <stdlib.h>

#include "files.h"
#include "workspace.h"

/* The lab whose folder `inner` contains the path; owned, or NULL. */
static char *lab_around(const char *path, const char *inner)
{
	for (const char *at = path; (at = strstr(at, inner)); at++) {
		char *marker = xasprintf("%.*s/lab.txt", (int)(at - path), path);
		bool is_lab = file_exists(marker);
		free(marker);
		if (is_lab)
			return xasprintf("%.*s", (int)(at - path), path);
	}
	return NULL;
}

static char *lab_of_word(const char *word, const char *cwd)
{
	char *path = *word == '/' ? xstrdup(word) : xasprintf("%s/%s", cwd ? cwd : ".", word);
	char *lab = lab_around(path, "/solution/");
	if (!lab)
		lab = lab_around(path, "/wrong/");
	char *absolute = lab && file_exists(path) ? realpath(lab, NULL) : NULL;
	free(lab);
	free(path);
	return absolute;
}

char *lab_sdk_python_path(char *const *argv, const char *cwd)
{
	char *lab = NULL;
	for (; argv && *argv && !lab; argv++)
		lab = lab_of_word(*argv, cwd);
	char *home = lab ? dlab_home(&(struct err){ "" }) : NULL, *path = NULL;
	const char *inherited = getenv("PYTHONPATH");
	if (!inherited)
		inherited = "";
	if (home)
		path = xasprintf("%s%s%s/solution:%s/core/sdk/python", inherited, *inherited ? ":" : "", lab, home);
	free(home);
	free(lab);
	return path;
}
