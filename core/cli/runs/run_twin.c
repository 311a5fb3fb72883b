/* run_twin.c - the value of `dlab run --twin`: a setting, the word "reference", a folder or a command. */
#include "cmd_run_session.h"

#include <stdlib.h>

#include "base/buf_take.h"
#include "base/compare.h"
#include "base/files.h"
#include "base/sdk_version.h"
#include "fabric/server_node.h"
#include "judge/folder/server_lab.h"
#include "learner/workspace/reference.h"
#include "scenario/node_settings.h"
#include "scenario/scenario_syntax.h"
#include "session/live_defaults.h"

#define SETTING_NAME_CHARACTERS "abcdefghijklmnopqrstuvwxyz0123456789_-"

static const char *keep_json(struct twin_choice *c, const json_t *json)
{
	struct buf text = BUF_EMPTY;
	json_print(&text, json);
	return buf_take(&c->arena, &text).s;
}

/* Takes the path, which may be NULL. */
static const char *keep_path(struct twin_choice *c, char *path)
{
	const char *kept = path ? arena_copy(&c->arena, slice_of(path)).s : NULL;
	free(path);
	return kept;
}

/* As with --set, only the reference's settings are known, and can be checked. */
static int use_settings(struct twin_choice *c, const struct lab *lab, json_t *options, struct err *e)
{
	json_t *config = json_loads(c->test.config ? c->test.config : "{}", 0, NULL);
	int rc = node_settings_parse(config, slice_of(c->name), e);
	if (rc == 0 && json_get(options, "reference")) {
		struct live_defaults usual;
		live_defaults_open(&usual, lab, false);
		rc = live_defaults_add(config, &usual, c->test.nodes, e);
		live_defaults_close(&usual);
	}
	c->test.config = keep_json(c, config);
	json_object_set_new(options, "config", config);
	return rc;
}

/* The same command, with its paths in another copy of the folder. For a lab's servers, it is a copy of the exercise. */
static int use_folder(struct twin_choice *c, const struct lab *lab, const char *folder, struct err *e)
{
	const char *root = keep_path(c, realpath(folder, NULL)), *old_root = arena_printf(&c->arena, "%s/", c->spec.cwd);
	if (!root)
		return err_errno(e, "cannot use %s", folder);
	if (!(c->argv = command_resolve(c->spec.argv, c->spec.cwd, e)))
		return -1;
	if (lab_exercise(lab) && is_server_node(c->argv)) {
		server_node_set_exercise(c->argv, root);
		return 0;
	}
	for (char **word = c->argv; *word; word++)
		if (starts_with(*word, old_root)) {
			char *moved = xasprintf("%s/%s", root, *word + strlen(old_root));
			free(*word);
			*word = moved;
		}
	c->spec.cwd = root;
	return 0;
}

static int use_reference(struct twin_choice *c, const struct lab *lab, struct err *e)
{
	struct reference r;
	const char *home = keep_path(c, dlab_home(e));
	if (!lab || !home)
		return lab ? -1 : err_set(e, "name a lab, whose reference solution the twin then runs");
	if (!reference_find(&r, home, lab, language_find("python")))
		return err_set(e, "this installation has no reference solution of %s", lab->id);
	const char *folder = arena_printf(&c->arena, "%s", r.folder);
	reference_done(&r);
	if (lab_has_servers(lab))
		return use_folder(c, lab, folder, e);
	c->spec.cwd = home;
	return (c->argv = reference_python_command(lab, home, e)) ? 0 : -1;
}

/* A recording shows the name on other machines, so it has no folders. */
static int use_command(struct twin_choice *c, struct err *e)
{
	char **words = syntax_words(&c->arena, slice_of(c->name), e);
	if (!words || !(c->spec.cwd = keep_path(c, realpath(".", NULL))))
		return words ? err_errno(e, "cannot find the current folder") : -1;
	c->argv = command_resolve(words, c->spec.cwd, e);
	if (!c->argv && words[0] && words[1])
		return -1;
	if (!c->argv)
		return err_set(e, "\"%s\" is not a setting (NAME=VALUE), the word reference, a folder or a program. "
			"For a script, give its whole command, such as --twin \"python3 node.py\"", c->name);
	c->name = "";
	for (char **word = words; *word; word++)
		c->name = arena_printf(&c->arena, "%s%s%s", c->name, *c->name ? " " : "", basename(*word));
	return sdk_check_command(c->spec.cwd, c->argv, e);
}

int twin_choice_open(struct twin_choice *c, const char *word, const struct run_spec *first, struct err *e)
{
	*c = (struct twin_choice){ .spec = *first, .test = *first->test, .name = word };
	if (!first->fabric->deterministic || first->data || first->take_over)
		return err_set(e, first->take_over ? "a test chooses its own faults, so its run cannot have a twin" :
			first->data ? "two clusters cannot share the folder of --data" :
			"only two runs on --fabric sim can share a clock");
	const struct lab *lab = run_state_lab(first->lab->id, first->options);
	json_t *options = json_loads(first->options ? first->options : "{}", 0, NULL);
	bool is_setting = word[strspn(word, SETTING_NAME_CHARACTERS)] == '=', is_reference = strcmp(word, "reference") == 0;
	int rc = 0;
	c->is_variant = is_setting || (!is_reference && file_is_folder(word));
	if (is_setting)
		rc = use_settings(c, lab, options, e);
	else if (is_reference && !json_get(options, "reference"))
		rc = use_reference(c, lab, e);
	else if (!is_reference)
		rc = c->is_variant ? use_folder(c, lab, word, e) : use_command(c, e);
	if (c->is_variant && !is_setting)
		c->name = arena_printf(&c->arena, "the code in %s", basename(keep_path(c, realpath(word, NULL))));
	c->spec.argv = c->argv ? c->argv : first->argv;
	c->spec.options = keep_json(c, options);
	c->spec.test = &c->test;
	json_decref(options);
	return rc;
}

void twin_choice_close(struct twin_choice *c)
{
	command_free(c->argv);
	arena_done(&c->arena);
}
