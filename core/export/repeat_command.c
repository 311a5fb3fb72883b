#include "repeat_command.h"

#include <stdlib.h>
#include <unistd.h>

#include "fabric/server_node.h"
#include "judge/maelstrom/maelstrom.h"
#include "judge/play/scenario_test.h"
#include "verdict/parting.h"
#include "runfile.h"

static void print_option(struct buf *b, const char *option, struct store_run *r, const char *key)
{
	struct slice value = store_meta_get(r, key);
	if (value.n) {
		buf_printf(b, " %s%s", option, *option ? " " : "");
		command_print_word(b, value.s);
	}
}

static void print_seed(struct buf *b, struct store_run *r)
{
	print_option(b, "--seed", r, STORE_SEED);
	print_option(b, "--skip", r, STORE_SKIP);
	buf_str(b, store_meta_get(r, STORE_CHECK_DETERMINISM).s ? " --check-determinism" : "");
}

static void print_lab_test(struct buf *b, struct store_run *r, const struct repeat_changes *c)
{
	buf_str(b, "dlab test");
	print_option(b, "", r, STORE_LAB);
	print_option(b, "-t", r, STORE_TEST);
	if (c->seeds_on_sim) {
		buf_printf(b, " --fabric sim --seeds %u", c->seeds_on_sim);
	} else {
		print_option(b, "--fabric", r, STORE_FABRIC);
		print_seed(b, r);
		print_option(b, "--image", r, STORE_IMAGE);
	}
	buf_str(b, store_lanes(r)->first == 0 ? " --first 0" : "");
	buf_str(b, store_meta_get(r, STORE_BOX).s ? " --box" : "");
	if (store_meta_get(r, STORE_SCENARIO_PATH).s)
		scenario_print_option(b, store_meta_get(r, STORE_SCENARIO_PATH).s);
	if (c->argv)
		command_print(b, c->argv);
}

static void print_explored_run(struct buf *b, struct store_run *r, const struct repeat_changes *c)
{
	buf_str(b, "dlab explore");
	print_option(b, "", r, STORE_LAB);
	print_option(b, "--schedule", r, STORE_SCHEDULE);
	print_seed(b, r);
	buf_str(b, store_lanes(r)->first == 0 ? " --first 0" : "");
	if (c->argv)
		command_print(b, c->argv);
}

static bool print_maelstrom_test(struct buf *b, struct store_run *r, const struct repeat_changes *c)
{
	struct err ignored;
	struct maelstrom_options options;
	json_t *settings = json_read(store_meta_get(r, STORE_OPTIONS), &ignored);
	bool known = c->argv && maelstrom_settings_read(settings, &options, &ignored) == 0;
	if (known)
		maelstrom_settings_print(b, settings, c->argv[0]);
	json_decref(settings);
	if (!known)
		return false;
	if (c->seeds_on_sim) {
		buf_printf(b, " --test-count %u", c->seeds_on_sim);
	} else {
		if (!slice_is(store_meta_get(r, STORE_FABRIC), "sim"))
			print_option(b, "--fabric", r, STORE_FABRIC);
		print_seed(b, r);
	}
	if (c->argv[1])
		command_print(b, c->argv + 1);
	return true;
}

/* A folder that does not exist here is on the machine that made the run. */
static bool is_other_folder(const char *folder)
{
	char *here = realpath(".", NULL), *there = folder ? realpath(folder, NULL) : NULL;
	bool other = there && access(there, X_OK) == 0 && (!here || strcmp(here, there) != 0);
	free(here);
	free(there);
	return other;
}

/* Such a node needs no command after --. With one, dlab would not build it, and an edit would have no effect. */
static bool is_node_of_workspace(struct store_run *r, const struct repeat_changes *c)
{
	struct err ignored;
	struct workspace w;
	const char *lab = store_meta_get(r, STORE_LAB).s;
	if (!lab || !c->argv || !c->cwd || runfile_is_maelstrom(r) || workspace_open(&w, &ignored) != 0)
		return false;
	char **words = strcmp(w.root, c->cwd) == 0 ? workspace_command(&w, lab, &ignored) : NULL;
	char **own = words ? command_resolve(words, w.root, &ignored) : NULL;
	size_t i = 0;
	while (own && own[i] && c->argv[i] && strcmp(own[i], c->argv[i]) == 0)
		i++;
	bool is_same = own && !own[i] && !c->argv[i];
	command_free(own);
	command_free(words);
	workspace_close(&w);
	return is_same;
}

static bool print_test(struct buf *b, struct store_run *r, const struct repeat_changes *c)
{
	if (runfile_is_maelstrom(r))
		return print_maelstrom_test(b, r, c);
	if (runfile_is_free(r) || !store_meta_get(r, STORE_LAB).n)
		return false;
	if (store_meta_get(r, STORE_SCHEDULE).n && !c->seeds_on_sim)
		print_explored_run(b, r, c);
	else
		print_lab_test(b, r, c);
	return true;
}

const char *repeat_command_name(struct store_run *r)
{
	return runfile_is_maelstrom(r) ? "dlab maelstrom test" : "dlab test";
}

bool repeat_command_print(struct buf *b, struct store_run *r, const struct repeat_changes *changes)
{
	struct repeat_changes c = changes ? *changes : (struct repeat_changes){ 0 };
	if (!c.argv && store_meta_get(r, STORE_TEMPORARY_NODE).s)
		return false;
	struct buf test = BUF_EMPTY;
	char **stored = runfile_command(r);
	c.argv = c.argv ? c.argv : stored;
	c.cwd = c.cwd ? c.cwd : store_meta_get(r, STORE_CWD).s;
	char *exercise[] = { server_node_exercise(c.argv), NULL };
	if (is_server_node(c.argv) || is_node_of_workspace(r, &c)) { /* the lab or the workspace supplies both */
		c.argv = exercise[0] && *exercise[0] == '/' ? exercise : NULL;
		c.cwd = NULL;
	}
	bool known = print_test(&test, r, &c);
	if (known && is_other_folder(c.cwd)) { /* no subshell: the test prints paths that are relative to that folder */
		buf_str(b, "cd ");
		command_print_word(b, c.cwd);
		buf_str(b, " && ");
	}
	buf_str(b, buf_cstr(&test));
	command_free(stored);
	buf_done(&test);
	return known;
}
