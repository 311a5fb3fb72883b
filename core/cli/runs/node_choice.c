#include "node_choice.h"

#include <stdlib.h>

#include "catalogue.h"
#include "road.h"
#include "server_lab.h"

static const struct lab *lab_of_folder(const struct workspace *w)
{
	char *here = realpath(".", NULL);
	const struct lab *lab = NULL;
	size_t n = strlen(w->root);
	if (here && strncmp(here, w->root, n) == 0 && here[n] == '/') {
		char *name = here + n + 1;
		name[strcspn(name, "/")] = '\0';
		lab = catalogue_lab(name);
	}
	free(here);
	return lab;
}

static const struct lab *next_lab(const struct workspace *w)
{
	struct err e;
	struct road road;
	struct progress *progress = progress_look(w->state, &e);
	road_find(&road, w, progress);
	progress_close(progress);
	return road.lab;
}

int choose_lab(const struct command *c, const struct cmd_words *words, const struct workspace *w,
	const struct lab **lab)
{
	if (words->n > 1)
		return cmd_usage(c, "unexpected argument \"%s\": name only one lab", words->word[1]);
	if (words->n == 1) {
		*lab = cmd_need_lab(c, words->word[0]);
		return *lab ? 0 : EXIT_USAGE;
	}
	if (words->after)
		return cmd_usage(c, "name the lab to %s, as in `dlab %s echo -- COMMAND`", c->name, c->name);
	*lab = lab_of_folder(w);
	if (!*lab && w->doc)
		*lab = next_lab(w);
	return *lab ? 0 : cmd_usage(c, "name the lab to %s; `dlab list` shows them", c->name);
}

/* On docker, a bare program name need not exist on the host: the image's PATH resolves it. */
static char **resolve_on_fabric(const struct node_request *r, char *const *words, const char *cwd, struct err *e)
{
	char **argv = command_resolve(words, cwd, e);
	if (argv || !r->in_container || !words[0] || strchr(words[0], '/'))
		return argv;
	size_t n = 0;
	while (words[n])
		n++;
	argv = xcalloc(n + 1, sizeof *argv);
	for (size_t i = 0; i < n; i++)
		argv[i] = xstrdup(words[i]);
	return argv;
}

int prepare_node(const struct command *c, const struct workspace *w, const struct node_request *r, char ***argv,
	char **cwd)
{
	struct err e = { "" };
	if (!r->after && lab_has_servers(r->lab)) {
		*cwd = xstrdup(registry_folder(r->lab->id));
		*argv = server_lab_command(r->lab, &e);
		return *argv ? 0 : cmd_world(&e);
	}
	if (!r->after && workspace_build(w, r->lab->id, r->build, NULL, &e) != 0) {
		cmd_world(&e);
		return EXIT_FAILED;
	}
	char **words = r->after ? NULL : workspace_command(w, r->lab->id, &e);
	if (!r->after && !words)
		return cmd_usage(c, "%s", e.text);
	*cwd = r->after ? realpath(".", NULL) : xstrdup(w->root);
	if (!*cwd) {
		err_errno(&e, "cannot find the current folder");
		command_free(words);
		return cmd_world(&e);
	}
	*argv = resolve_on_fabric(r, r->after ? r->after : words, *cwd, &e);
	command_free(words);
	return *argv ? 0 : cmd_usage(c, "%s", e.text);
}
