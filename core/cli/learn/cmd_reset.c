/* cmd_reset.c - `dlab reset`: a lab begins anew, and what was there is kept. */
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include "cmd.h"
#include "files.h"
#include "language.h"
#include "progress.h"
#include "style.h"
#include "workspace_labs.h"
#include "workspace.h"

extern const struct command cmd_reset;

struct reset {
	struct workspace w;
	const struct lab *lab;
	const struct language *language;
	char *folder; /* owned; of the lab's files */
	char *fresh;  /* owned; where the starter is made before it gets there */
	char *kept;   /* owned; what was there has this name now; NULL: nothing was */
};

/* echo.old, or echo.old2, ... Owned by the caller. */
static char *free_name(const char *folder)
{
	char *name = xasprintf("%s.old", folder);
	for (int i = 2; file_exists(name); i++) {
		free(name);
		name = xasprintf("%s.old%d", folder, i);
	}
	return name;
}

/* At every moment the learner's files have a name. */
static int put_back(struct reset *r, struct err *e)
{
	char *home = dlab_home(e);
	if (!home)
		return -1;
	tree_remove(r->fresh, e); /* of a reset that was killed */
	int rc = starter_make(home, r->language, r->lab, workspace_is_challenge(r->w.doc), r->fresh, e);
	if (rc == 1 && workspace_copy_sdk(home, r->language, r->w.root, e) != 0) /* the starter may need a newer file */
		rc = -1;
	free(home);
	if (rc <= 0)
		return rc < 0 ? rc : err_set(e, "%s has no starter in %s", r->lab->id, r->language->title);
	rmdir(r->folder); /* an empty folder is not worth keeping */
	if (file_exists(r->folder)) {
		char *outside_sources = xasprintf("%s/%s", r->w.root, r->lab->id);
		r->kept = free_name(outside_sources);
		free(outside_sources);
		if (rename(r->folder, r->kept) != 0)
			return err_errno(e, "cannot rename %s", r->folder);
	}
	if (rename(r->fresh, r->folder) == 0)
		return 0;
	err_errno(e, "cannot create %s", r->folder);
	if (r->kept)
		rename(r->kept, r->folder);
	return -1;
}

/* So that the lesson screen follows the steps again. The starter is already in place, so an error is only a warning. */
static void restart_progress(const struct reset *r)
{
	struct err e;
	struct progress *recorded = progress_look(r->w.state, &e), *p = recorded ? progress_open(r->w.state, &e) : NULL;
	if (p ? progress_restart(p, r->lab->id, &e) != 0 : *e.text != '\0')
		fprintf(stderr, "dlab: %s\n", e.text);
	progress_close(p);
	progress_close(recorded);
}

/* A command that somebody has changed may start something else than the starter. */
static void print_done(const struct reset *r)
{
	struct style s = style_of(stdout);
	const char *lab = r->lab->id;
	char *file = starter_file(r->folder, r->language, lab);
	json_t *usual = language_entry(r->language, lab, file ? file : "");
	printf("%s%s%s Restored the starter for %s: %s/%s\n", s.green, s.pass, s.off, lab, path_from_here(r->folder),
		file ? file : "");
	if (r->kept)
		printf("Your previous code is kept in %s/\n", path_from_here(r->kept));
	if (!json_equal(usual, json_get(json_get(r->w.doc, "labs"), lab)))
		printf("Note: dlab.json has a custom command for %s. Edit it to run the starter.\n", lab);
	printf("You keep your points. Run `dlab open %s --lesson` to start again.\n", lab);
	json_decref(usual);
	free(file);
}

static int reset(struct reset *r, struct err *e)
{
	if (workspace_open(&r->w, e) != 0)
		return cmd_usage(&cmd_reset, "%s", e->text);
	if (!r->w.doc)
		return cmd_usage(&cmd_reset, "not in a workspace (no dlab.json in this folder or its parents)");
	if (workspace_is_mit(r->w.doc))
		return cmd_usage(&cmd_reset, "dlab has no starter for a checkout of MIT 6.5840; restore its files with git");
	const char *language = json_get_string(r->w.doc, "language", "python");
	r->language = language_in_workspace(language, r->w.root, r->w.doc);
	if (!r->language)
		return cmd_usage(&cmd_reset, "dlab.json says \"language\": \"%s\", for which there are no starters", language);
	r->folder = language_lab_folder(r->language, r->w.root, r->lab->id);
	r->fresh = xasprintf("%s/starter", r->w.state);
	bool is_new = !workspace_has_lab(&r->w, r->lab) && workspace_lacks_program(r->folder, r->language, r->lab, NULL);
	if (!workspace_has_lab(&r->w, r->lab) && workspace_need_lab(&r->w, r->lab, e) != 0)
		return cmd_world(e);
	if (!workspace_has_lab(&r->w, r->lab))
		return cmd_usage(&cmd_reset, "dlab.json has no entry for %s; `dlab new --add .` adds labs", r->lab->id);
	if (is_new)
		return EXIT_PASSED;
	const json_t *entry = json_get(json_get(r->w.doc, "labs"), r->lab->id);
	if (put_back(r, e) != 0 || workspace_register_lab(r->w.root, r->language, r->lab, entry, e) != 0)
		return cmd_world(e);
	restart_progress(r);
	print_done(r);
	return EXIT_PASSED;
}

static int run(int argc, char **argv)
{
	struct reset r = { .kept = NULL };
	struct cmd_words words;
	struct err e;
	int rc = cmd_parse(&cmd_reset, argc, argv, &words, NULL, NULL);
	if (rc != 0)
		return rc < 0 ? EXIT_PASSED : rc;
	if (words.n != 1 || words.after)
		return cmd_usage(&cmd_reset, "expected a lab, as in `dlab reset echo`");
	r.lab = cmd_need_lab(&cmd_reset, words.word[0]);
	if (!r.lab)
		return EXIT_USAGE;
	rc = reset(&r, &e);
	free(r.folder);
	free(r.fresh);
	free(r.kept);
	workspace_close(&r.w);
	return rc;
}

const struct command cmd_reset = {
	.name = "reset",
	.arguments = "[LAB]",
	.summary = "Start a lab again from its starter code",
	.help = "Your current code is moved to LAB.old (then LAB.old2, and so on). Nothing is deleted.",
	.completes = "@labs",
	.run = run,
};
