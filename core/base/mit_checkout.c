#include "mit_checkout.h"

#include <stdlib.h>

#include "files.h"
#include "workspace.h"

#define MIT_LANGUAGE "go, for MIT 6.5840"

static bool has_file(const char *folder, const char *name)
{
	char *path = xasprintf("%s/%s", folder, name);
	bool has = file_exists(path);
	free(path);
	return has;
}

bool mit_checkout_is_root(const char *folder)
{
	const char *name = strrchr(folder, '/');
	bool is_below_root = name != folder && strcmp(name, "/src") == 0;
	return has_file(folder, "src/labrpc/labrpc.go") || (!is_below_root && has_file(folder, "labrpc/labrpc.go"));
}

json_t *mit_checkout_document(void)
{
	char *home = dlab_home(&(struct err){ "" }), *script = xasprintf("%s/core/sdk/mit/build.sh", home ? home : "");
	json_t *doc = json_pack("{s:s, s:{s:{s:[s], s:[s, o]}}}", "language", MIT_LANGUAGE, "labs", "raft",
		"run", ".dlab/mit/raft", "build", "sh", json_string_nocheck(script));
	free(script);
	free(home);
	return doc;
}

bool mit_checkout_is_document(const json_t *doc)
{
	return strcmp(json_get_string(doc, "language", ""), MIT_LANGUAGE) == 0;
}

void mit_checkout_hide(const char *state)
{
	char *path = xasprintf("%s/.gitignore", state);
	file_write_new(path, SLICE("*\n"), &(struct err){ "" });
	free(path);
}
