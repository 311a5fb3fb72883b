#include "lab_folder.h"

#include <stdlib.h>

#include "base/encoding.h"
#include "base/files.h"
#include "base/workspace.h"
#include "judge/lab/registry.h"
#include "folder_lab.h"

enum { LAB_FILE_MAX = 1 << 18 };

bool lab_folder_exists(const char *folder)
{
	char *path = xasprintf("%s/" LAB_FILE, folder);
	bool exists = file_exists(path);
	free(path);
	return exists;
}

struct lab *lab_folder_read(const char *folder, struct err *e)
{
	char *absolute = realpath(folder, NULL);
	if (!absolute) {
		err_errno(e, "cannot open the lab's folder %s", folder);
		return NULL;
	}
	char *path = xasprintf("%s/" LAB_FILE, absolute);
	struct buf text = BUF_EMPTY;
	struct lab *lab = NULL;
	if (file_read(path, LAB_FILE_MAX, &text, e) == 0) {
		encoding_to_utf8(&text);
		buf_cstr(&text);
		lab = lab_file_parse(path_from_here(path), buf_as_slice(&text), e);
	}
	struct folder_lab *f = (struct folder_lab *)(void *)lab;
	if (f)
		f->folder = arena_printf(&f->arena, "%s", absolute);
	buf_done(&text);
	free(path);
	free(absolute);
	return lab;
}

static const struct lab *find_loaded(const char *folder)
{
	char *absolute = realpath(folder, NULL);
	const struct lab *found = NULL;
	for (const struct lab *const *lab = registry_known(); absolute && *lab; lab++)
		if (registry_folder((*lab)->id) && strcmp(registry_folder((*lab)->id), absolute) == 0)
			found = *lab;
	free(absolute);
	return found;
}

const struct lab *lab_folder_load(const char *folder, struct err *e)
{
	const struct lab *loaded = find_loaded(folder);
	struct lab *lab = loaded ? NULL : lab_folder_read(folder, e);
	if (!lab)
		return loaded;
	if (registry_add(lab, folder_lab_of(lab)->folder, e) == 0)
		return lab;
	err_wrap(e, "%s/" LAB_FILE, path_from_here(folder));
	lab_folder_free(lab);
	return NULL;
}
