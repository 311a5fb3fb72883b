/* cmd_reset.c - `dlab reset`: a lab begins anew, and what was there is kept. */
#include <dirent.h>
#include <errno.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/files.h"
#include "base/sdk_version.h"
#include "base/style.h"
#include "base/workspace.h"
#include "cli/command/cmd.h"
#include "judge/folder/server_lab.h"
#include "learner/progress/hint_topic.h"
#include "learner/progress/road.h"
#include "learner/study/changes.h"
#include "learner/workspace/exercise.h"
#include "learner/workspace/language.h"
#include "learner/workspace/workspace_labs.h"

extern const struct command cmd_reset;

struct reset {
	struct workspace w;
	const struct lab *lab;
	const struct language *language;
	const char *from; /* the folder with the code to restore; NULL: the starter */
	char *folder; /* owned; of the lab's files */
	char *fresh;  /* owned; where the starter is made before it gets there */
	char *kept;   /* owned; where the previous code goes, if there is any */
	char *attempt; /* owned; the name under which that code's progress is set aside */
};

static bool is_real_folder(const char *path)
{
	struct stat st;
	return lstat(path, &st) == 0 && S_ISDIR(st.st_mode);
}

/* Moves a folder's contents, and replaces nothing. The folder itself stays, because a shell or an editor may be in it.
 * So does each subfolder that `model` has too. */
static int move_contents(const char *from, const char *to, const char *model, struct err *e)
{
	struct dirent **entries;
	int n = scandir(from, &entries, NULL, alphasort);
	int rc = n < 0 ? err_errno(e, "cannot read %s", from) : folder_make(to, e);
	for (int i = 0; i < n; i++) {
		const char *name = entries[i]->d_name;
		char *source = xasprintf("%s/%s", from, name), *target = xasprintf("%s/%s", to, name);
		char *twin = xasprintf("%s/%s", model, name), *free_target = file_free_name(target, "");
		bool moves = rc == 0 && strcmp(name, ".") != 0 && strcmp(name, "..") != 0;
		if (moves && is_real_folder(source) && is_real_folder(twin))
			rc = move_contents(source, target, twin, e);
		else if (moves && rename(source, free_target) != 0)
			rc = err_errno(e, "cannot move %s", source);
		free(free_target);
		free(twin);
		free(target);
		free(source);
		free(entries[i]);
	}
	if (n >= 0)
		free(entries);
	return rc;
}

/* While the files move, a link in .dlab names their new folder. After an interruption, the rest then joins them. */
static int keep_code(struct reset *r, struct err *e)
{
	char *base = xasprintf("%s/%s", r->w.root, r->lab->id), *note = xasprintf("%s/reset-%s", r->w.state, r->lab->id);
	r->kept = realpath(note, NULL);
	if (!r->kept) {
		r->kept = file_free_name(base, ".old");
		unlink(note);
		char *relative = xasprintf("..%s", strrchr(r->kept, '/'));
		(void)!symlink(relative, note);
		free(relative);
	}
	int rc = 0;
	if (is_real_folder(r->folder))
		rc = move_contents(r->folder, r->kept, r->fresh, e);
	else if (file_exists(r->folder) && rename(r->folder, r->kept) != 0)
		rc = err_errno(e, "cannot rename %s", r->folder);
	if (rc == 0)
		unlink(note);
	rmdir(r->kept); /* an empty folder is not worth keeping */
	free(note);
	free(base);
	return rc;
}

static int write_starter(const struct reset *r, struct err *e)
{
	if (lab_exercise(r->lab))
		return exercise_copy(r->lab, r->fresh, e);
	char *home = dlab_home(e);
	if (!home)
		return -1;
	int rc = starter_make(home, r->language, r->lab, workspace_is_challenge(r->w.doc), r->fresh, e);
	if (rc == 1 && workspace_copy_sdk(home, r->language, r->w.root, e) != 0) /* the starter may need a newer file */
		rc = -1;
	free(home);
	return rc == 0 ? err_set(e, "%s has no starter in %s", r->lab->id, r->language->title) : rc < 0 ? -1 : 0;
}

/* folder_copy_new would leave out hidden files, and follow links. */
static int copy_earlier_code(const struct reset *r, struct err *e)
{
	char *contents = xasprintf("%s/.", r->from);
	const char *argv[] = { "cp", "-RP", "--", contents, r->fresh, NULL };
	int rc = folder_make(r->fresh, e) == 0 ? command_do((char *const *)(uintptr_t)argv, NULL, e) : -1;
	free(contents);
	return rc;
}

/* At every moment the learner's files have a name. */
static int put_back(struct reset *r, struct err *e)
{
	tree_remove(r->fresh, e); /* of a reset that was killed */
	bool is_done = (r->from ? copy_earlier_code(r, e) : write_starter(r, e)) == 0 && keep_code(r, e) == 0 &&
		move_contents(r->fresh, r->folder, r->folder, e) == 0;
	tree_remove(r->fresh, &(struct err){ "" });
	return is_done ? 0 : -1;
}

/* An attempt is known by its code, so that it continues whatever its folder has been renamed to. */
static char *attempt_name(const struct reset *r)
{
	struct changes *files = changes_open(r->folder);
	char *name = xasprintf("%s.%016llx", r->lab->id, (unsigned long long)changes_digest(files, is_source_file));
	changes_close(files);
	return name;
}

static void switch_hints(const struct reset *r, const char *arriving)
{
	struct err e;
	json_t *hints = hint_memory_read(&r->w), *seen = json_get(hints, r->lab->id);
	if (seen)
		json_object_set(hints, r->attempt, seen);
	if (!arriving)
		json_object_del(hints, r->lab->id);
	else if (json_get(hints, arriving))
		json_object_set(hints, r->lab->id, json_get(hints, arriving));
	if (json_object_size(hints) && (hint_memory_check(&r->w, hints, &e) || hint_memory_write(&r->w, hints, &e)))
		fprintf(stderr, "dlab: the hints were not reset: %s\n", e.text);
	json_decref(hints);
}

/* The lessons, `next` and the hints begin again, or continue where they were with the restored code. That code is
 * already in place, so an error is only a warning. */
static void restart_progress(const struct reset *r)
{
	struct err e;
	char *arriving = r->from ? attempt_name(r) : NULL;
	struct progress *recorded = progress_look(r->w.state, &e), *p = recorded ? progress_open(r->w.state, &e) : NULL;
	if (p ? progress_restart(p, r->lab->id, road_is_done(r->lab, p), r->attempt, arriving, &e) != 0 : *e.text != '\0')
		fprintf(stderr, "dlab: %s\n", e.text);
	else if (p)
		road_follow(&r->w, p, r->lab, r->lab->tests);
	progress_close(p);
	progress_close(recorded);
	switch_hints(r, arriving);
	free(arriving);
}

static void print_kept(const struct reset *r)
{
	char *kept = command_quote(path_from_here(r->kept));
	if (file_exists(r->kept))
		printf("Your previous code is kept in %s/\nTo undo this: dlab reset %s --from %s\n", kept, r->lab->id, kept);
	free(kept);
}

static void warn_of_importers(const struct reset *r)
{
	const char *lab;
	json_t *entry;
	json_object_foreach(json_get(r->w.doc, "labs"), lab, entry)
		if (lab_imports(&r->w, lab, r->folder + strlen(r->w.root) + 1))
			printf("Note: %s imports this code, so it will not run until you rewrite it or undo this.\n", lab);
}

/* A command that somebody has changed may start something else than the starter. */
static void print_done(const struct reset *r)
{
	struct style s = style_of(stdout);
	const char *lab = r->lab->id;
	char *file = starter_file(r->folder, r->language, lab);
	json_t *usual = language_entry(r->language, lab, file ? file : "");
	printf("%s%s%s Restored %s for %s: %s/%s\n", s.green, s.pass, s.off, r->from ? r->from : "the starter", lab,
		path_from_here(r->folder), file ? file : "");
	print_kept(r);
	if (!r->from)
		warn_of_importers(r);
	if (!r->from && !json_equal(usual, json_get(json_get(r->w.doc, "labs"), lab)))
		printf("Note: dlab.json has a custom command for %s. Edit it to run the starter.\n", lab);
	if (r->from)
		printf("You keep your points. Run `dlab test %s` to check this code again.\n", lab);
	else
		printf("You keep your points. Run `dlab open %s --lesson` to start again.\n", lab);
	json_decref(usual);
	free(file);
}

static int reset_exercise(struct reset *r, struct err *e)
{
	r->folder = exercise_folder(&r->w, r->lab);
	if (put_back(r, e) != 0)
		return cmd_world(e);
	printf("Restored %s in %s/.\n", r->from ? r->from : "the original code", path_from_here(r->folder));
	print_kept(r);
	return EXIT_PASSED;
}

static int reset(struct reset *r, struct err *e)
{
	if (!r->w.doc)
		return cmd_usage(&cmd_reset, "not in a workspace (no dlab.json in this folder or its parents)");
	if (workspace_is_mit(r->w.doc))
		return cmd_usage(&cmd_reset, "dlab has no starter for a checkout of MIT 6.5840; restore its files with git");
	if (sdk_check_layout(r->w.root, e) != 0)
		return cmd_usage(&cmd_reset, "%s", e->text);
	r->fresh = xasprintf("%s/starter", r->w.state);
	if (lab_exercise(r->lab))
		return reset_exercise(r, e);
	const char *language = json_get_string(r->w.doc, "language", "python");
	r->language = language_in_workspace(language, r->w.root, r->w.doc);
	if (!r->language)
		return cmd_usage(&cmd_reset, "dlab.json says \"language\": \"%s\", for which there are no starters", language);
	r->folder = language_lab_folder(r->language, r->w.root, r->lab->id);
	bool is_new = !workspace_has_lab(&r->w, r->lab) && workspace_lacks_program(r->folder, r->language, r->lab, NULL);
	if (!workspace_has_lab(&r->w, r->lab) && workspace_need_lab(&r->w, r->lab, e) != 0)
		return cmd_world(e);
	if (!workspace_has_lab(&r->w, r->lab))
		return cmd_usage(&cmd_reset, "dlab.json has no entry for %s; `dlab new --add .` adds labs", r->lab->id);
	if (is_new && !r->from)
		return EXIT_PASSED;
	const json_t *entry = json_get(json_get(r->w.doc, "labs"), r->lab->id);
	r->attempt = attempt_name(r);
	if (put_back(r, e) != 0 || workspace_register_lab(r->w.root, r->language, r->lab, entry, e) != 0)
		return cmd_world(e);
	restart_progress(r);
	print_done(r);
	return EXIT_PASSED;
}

/* Ctrl-C takes effect afterwards, when the lab's folder is complete again. */
static int reset_undisturbed(struct reset *r, struct err *e)
{
	sigset_t all, before;
	sigfillset(&all);
	workspace_lock(&r->w);
	sigprocmask(SIG_BLOCK, &all, &before);
	int rc = reset(r, e);
	fflush(stdout);
	sigprocmask(SIG_SETMASK, &before, NULL);
	workspace_unlock();
	return rc;
}

static int take_option(void *ctx, const struct cmd_option *o, const char *value)
{
	struct reset *r = ctx;
	r->from = value;
	if (folder_is_empty(value, &(struct err){ "" }) != 0)
		return cmd_usage(&cmd_reset, "--%s takes a folder with code, such as LAB.old; %s is not one", o->name, value);
	return 0;
}

static int run(int argc, char **argv)
{
	struct reset r = { .kept = NULL };
	struct cmd_words words;
	struct err e;
	int rc = cmd_parse(&cmd_reset, argc, argv, &words, take_option, &r);
	if (rc != 0)
		return rc < 0 ? EXIT_PASSED : rc;
	if (words.n != 1 || words.after)
		return cmd_usage(&cmd_reset, "expected a lab, as in `dlab reset echo`");
	r.lab = cmd_need_lab(&cmd_reset, words.word[0]);
	if (!r.lab)
		return EXIT_USAGE;
	if (workspace_open(&r.w, &e) != 0)
		return cmd_usage(&cmd_reset, "%s", e.text);
	rc = reset_undisturbed(&r, &e);
	free(r.folder);
	free(r.fresh);
	free(r.kept);
	free(r.attempt);
	workspace_close(&r.w);
	return rc;
}

static const struct cmd_option options[] = {
	{ .name = "from", .value = "DIR", .choices = "@folders",
	  .help = "restore a copy of DIR instead of the starter; --from LAB.old undoes a reset" },
	{ 0 },
};

const struct command cmd_reset = {
	.name = "reset",
	.arguments = "[LAB] [--from DIR]",
	.summary = "Start a lab again from its starter code",
	.help = "Your current code is moved to LAB.old (then LAB.old2, and so on). Nothing is deleted,\n"
		"and you keep your points.",
	.completes = "@labs",
	.options = options,
	.run = run,
};
