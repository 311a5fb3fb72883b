#include "exercise.h"

#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include "base/files.h"
#include "fabric/server_node.h"
#include "judge/folder/server_lab.h"
#include "judge/lab/registry.h"

char *exercise_folder(const struct workspace *w, const struct lab *lab)
{
	return xasprintf("%s/%s", w->root, lab->id);
}

int exercise_copy(const struct lab *lab, const char *to, struct err *e)
{
	char *from = xasprintf("%s/%s", registry_folder(lab->id), lab_exercise(lab));
	int rc = folder_copy_new(from, to, NULL, e);
	free(from);
	return rc;
}

/* This file exists once the workspace has had a copy. The caller frees the path. */
static char *marker_of(const struct workspace *w, const struct lab *lab)
{
	return xasprintf("%s/exercises/%s", w->state, lab->id);
}

int exercise_need_copy(const struct workspace *w, const struct lab *lab, struct err *e)
{
	if (!w->doc || !lab_exercise(lab))
		return 0;
	char *folder = exercise_folder(w, lab), *marker = marker_of(w, lab);
	int rc = 0;
	if (file_is_folder(folder))
		file_write_new(marker, SLICE(""), &(struct err){ "" });
	else
		rc = err_set(e, "there is no folder %s with your copy of %s. If you moved it, name the new folder after --; "
			"`dlab next %s` makes a new copy", path_from_here(folder), lab->id, lab->id);
	free(marker);
	free(folder);
	return rc;
}

static bool has_lost_copy(const struct workspace *w, const struct lab *lab, struct err *e)
{
	char *marker = marker_of(w, lab);
	bool is_lost = exercise_need_copy(w, lab, e) != 0 && file_exists(marker);
	free(marker);
	return is_lost;
}

int exercise_add(const struct workspace *w, const struct lab *lab, struct err *e)
{
	char *folder = exercise_folder(w, lab), *draft = xasprintf("%s/starter-%ld", w->state, (long)getpid());
	int rc = folder_is_empty(folder, e);
	if (rc == 1 && file_exists(folder))
		rc = exercise_copy(lab, folder, e);
	else if (rc == 1 && (rc = exercise_copy(lab, draft, e)) == 0 && rename(draft, folder) != 0)
		rc = err_errno(e, "cannot create %s", folder);
	tree_remove(draft, &(struct err){ "" });
	free(draft);
	free(folder);
	return rc == 0 ? exercise_need_copy(w, lab, e) : rc;
}

bool runs_lab_servers(const struct lab *lab, char *const *after)
{
	return after ? lab_exercise(lab) && !is_server_node(after) : lab_has_servers(lab);
}

char **exercise_command(const struct workspace *w, const struct lab *lab, char *const *after, bool is_confined,
	struct err *e)
{
	if (!lab_exercise(lab))
		return server_lab_command(lab, e);
	if (!after && has_lost_copy(w, lab, e))
		return NULL;
	char *copy = !after && w->doc ? exercise_folder(w, lab) : NULL;
	const char *chosen = after ? after[0] : copy;
	char *folder = chosen && file_is_folder(chosen) ? realpath(chosen, NULL) : NULL;
	char **argv = NULL;
	if (after && (!folder || after[1])) {
		err_set(e, "after --, %s takes the folder that has your copy of its code", lab->id);
	} else if (!folder) {
		fprintf(stderr, "This is the code that comes with %s. To fix your own copy, run `dlab next %s`%s.\n", lab->id,
			lab->id, w->doc ? "" : " in a workspace");
		argv = server_lab_command(lab, e);
	} else if (is_confined) {
		err_set(e, "your copy of %s runs only on sim, without --box", lab->id);
	} else if ((argv = server_lab_command(lab, e))) {
		server_node_set_exercise(argv, folder);
	}
	free(folder);
	free(copy);
	return argv;
}
