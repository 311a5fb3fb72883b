#include "docker_pods.h"

#include <dirent.h>
#include <stdlib.h>

#include "base/files.h"

static char *find_site_packages(const char *lib)
{
	char *found = NULL;
	DIR *d = opendir(lib);
	if (!d)
		return NULL;
	for (const struct dirent *e; !found && (e = readdir(d));) {
		char *path = xasprintf("%s/%s/site-packages", lib, e->d_name);
		found = realpath(path, NULL);
		free(path);
	}
	closedir(d);
	return found;
}

char *virtual_env_packages(const char *program)
{
	const char *name = strrchr(program, '/');
	if (!name || strncmp(name, "/python", strlen("/python")) != 0)
		return NULL;
	char *config = xasprintf("%.*s/../pyvenv.cfg", (int)(name - program), program);
	char *lib = xasprintf("%.*s/../lib", (int)(name - program), program);
	char *packages = file_exists(config) ? find_site_packages(lib) : NULL;
	free(config);
	free(lib);
	return packages;
}
