#include "locate.h"

#include "base/files.h"
#include "starter_kit.h"

const char *java_submission_folder(struct intake *in)
{
	char *folder = arena_printf(&in->arena, "src/main/java/%s", in->lab);
	for (char *dash = folder; (dash = strchr(dash, '-'));)
		*dash = '_';
	return folder;
}

const char *java_submission_project_of(struct intake *in, const char *file)
{
	const char *folder = path_parent(&in->arena, file), *project = folder;
	for (const char *rest = java_submission_folder(in); *rest; rest = path_parent(&in->arena, rest))
		project = path_parent(&in->arena, project);
	return strcmp(folder, path_join(&in->arena, project, java_submission_folder(in))) == 0 ? project : NULL;
}

int java_submission_prepare(struct intake *in, const json_t *entry, struct err *e)
{
	if (!starter_kit_has_build(in, "java", "java.mk", json_get(entry, "build")))
		return 0;
	struct file_list files = file_list_tree(&in->arena, path_join(&in->arena, in->starters, "java"));
	for (size_t i = 0; i < files.n; i++) {
		const char *file = files.path[i];
		bool is_needed = path_is_java_sdk(file) || strcmp(file, "java.mk") == 0;
		if (is_needed && !file_exists(intake_path(in, file)) && starter_kit_add(in, "java", file, "", e) != 0)
			return -1;
	}
	return 0;
}
