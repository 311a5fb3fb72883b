#include "registry.h"

#include <stdlib.h>

static struct {
	const struct lab **known;  /* owned; NULL until a lab is added */
	char **folders;            /* owned; parallel to `known`, with NULL for a built-in lab */
	const struct lab **listed; /* owned; NULL: all */
	json_t *node_names;        /* owned; NULL until a lab is added */
} registry;

static size_t count(const struct lab *const *labs)
{
	size_t n = 0;
	while (labs[n])
		n++;
	return n;
}

/* With room for `more` labs before the final NULL. */
static const struct lab **copy_list(const struct lab *const *labs, size_t more)
{
	size_t n = count(labs);
	const struct lab **copy = xcalloc(n + more + 1, sizeof(const struct lab *));
	for (size_t i = 0; i < n; i++)
		copy[i] = labs[i];
	return copy;
}

const struct lab *const *registry_known(void)
{
	return registry.known ? registry.known : all_labs;
}

const struct lab *const *registry_listed(void)
{
	return registry.listed ? registry.listed : registry_known();
}

const struct lab *registry_find(const char *id)
{
	const struct lab *const *lab = registry_known();
	while (*lab && strcmp((*lab)->id, id) != 0)
		lab++;
	return *lab;
}

const char *registry_folder(const char *id)
{
	for (size_t i = 0; registry.known && registry.known[i]; i++)
		if (strcmp(registry.known[i]->id, id) == 0)
			return registry.folders[i];
	return NULL;
}

const json_t *registry_node_names(void)
{
	return registry.node_names;
}

int registry_add(const struct lab *lab, const char *folder, struct err *e)
{
	if (registry_folder(lab->id))
		return err_set(e, "there is already a lab named %s, in %s", lab->id, registry_folder(lab->id));
	if (registry_find(lab->id))
		return err_set(e, "dlab has a built-in lab named %s; choose another name", lab->id);
	size_t n = count(registry_known());
	const struct lab **known = copy_list(registry_known(), 1);
	char **folders = xcalloc(n + 1, sizeof(char *));
	for (size_t i = 0; registry.folders && i < n; i++)
		folders[i] = registry.folders[i];
	known[n] = lab;
	folders[n] = xstrdup(folder);
	free((void *)registry.known);
	free((void *)registry.folders);
	registry.known = known;
	registry.folders = folders;
	if (!registry.node_names)
		registry.node_names = json_object();
	if (lab->node_names)
		json_object_set_new(registry.node_names, lab->id, json_string(lab->node_names));
	return 0;
}

void registry_replace(const struct lab *lab)
{
	if (!registry.known) {
		registry.known = copy_list(all_labs, 0);
		registry.folders = xcalloc(count(all_labs), sizeof(char *));
	}
	for (const struct lab **known = registry.known; *known; known++)
		if (strcmp((*known)->id, lab->id) == 0)
			*known = lab;
}

void registry_set_listed(const struct lab *const *labs)
{
	const struct lab **copy = labs ? copy_list(labs, 0) : NULL;
	free((void *)registry.listed);
	registry.listed = copy;
}
