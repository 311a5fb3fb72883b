#include "locate.h"

#include "base/cargo_workspace.h"
#include "base/files.h"
#include "starter_kit.h"

#define SDK_DEPENDENCY "dlab = { path = \"..\" }"

bool cargo_submission_has_package(struct intake *in)
{
	const char *name = arena_printf(&in->arena, "name = \"%s\"", in->lab);
	for (size_t i = 0; i < in->files.n; i++) {
		const char *path = in->files.path[i];
		if (strcmp(path_name(path), "Cargo.toml") == 0 && intake_file_mentions(in, path, name) &&
		    (strchr(path, '/') || !intake_file_mentions(in, path, SDK_DEPENDENCY)))
			return true;
	}
	return false;
}

bool cargo_submission_is_member(struct intake *in, const char *file)
{
	const char *sources = path_parent(&in->arena, file), *package = path_parent(&in->arena, sources);
	return strcmp(path_name(file), "main.rs") == 0 && strcmp(path_name(sources), "src") == 0 &&
		strcmp(path_name(package), in->lab) == 0 &&
		intake_file_mentions(in, path_join(&in->arena, package, "Cargo.toml"), SDK_DEPENDENCY);
}

/* Cargo trusts modification times, so it could take the submitted output for that of the submitted source. */
static int remove_output(struct intake *in, struct err *e)
{
	const char *target = intake_path(in, "target");
	if (!file_exists(target))
		return 0;
	intake_repaired(in, "removed the prebuilt target/, to build from source");
	int rc = tree_remove(target, e);
	intake_enter(in, in->root);
	return rc;
}

int cargo_submission_prepare(struct intake *in, const json_t *entry, struct err *e)
{
	if (!starter_kit_has_build(in, "rust", "cargo", json_get(entry, "build")))
		return 0;
	const char *const manifests[] = { "Cargo.toml", path_join(&in->arena, in->lab, "Cargo.toml") };
	if (remove_output(in, e) != 0)
		return -1;
	if (cargo_is_foreign(in->root))
		return 0;
	for (size_t i = 0; i < ARRAY_LEN(manifests); i++) {
		if (file_exists(intake_path(in, manifests[i])))
			continue;
		intake_repaired(in, "added the starter's %s", manifests[i]);
		in->guessed = true; /* the student's may have named another edition, or dependencies */
	}
	if (cargo_add_member(in->root, in->lab, e) != 0)
		return -1;
	intake_enter(in, in->root);
	return cargo_keep_only_member(in->root, in->lab, e);
}
