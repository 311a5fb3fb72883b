#include "box_toolchains.h"

#include <stdlib.h>

#include "box.h"
#include "files.h"

static bool contains(const char *folder, const char *name)
{
	char *path = xasprintf("%s/%s", folder, name);
	bool found = file_exists(path);
	free(path);
	return found;
}

/* Returns the stored path, or NULL. The root and the user's home folder are never mounted. */
static char *add_folder(struct toolchains *t, const char *folder, const char *below)
{
	const char *home = getenv("HOME");
	char *path = xasprintf("%s/%s", folder, below), *real = realpath(path, NULL);
	char *real_home = home ? realpath(home, NULL) : NULL;
	bool usable = real && real[1] && (!real_home || strcmp(real, real_home) != 0) && t->n < TOOLCHAIN_FOLDERS_MAX;
	free(real_home);
	free(path);
	for (size_t i = 0; usable && i < t->n; i++)
		usable = strcmp(t->folder[i], real) != 0;
	if (usable)
		return t->folder[t->n++] = real;
	free(real);
	return NULL;
}

static void add_to_path(struct toolchains *t, const char *folder, const char *suffix)
{
	if (folder)
		buf_printf(&t->path, "%s%s%s", t->path.n ? ":" : "", folder, suffix);
}

static void find_rustup_home(struct toolchains *t)
{
	const char *set = getenv("RUSTUP_HOME"), *home = getenv("HOME");
	if (!t->rustup_home && (set || home))
		t->rustup_home = set ? add_folder(t, set, ".") : add_folder(t, home, ".rustup");
}

static void inspect(struct toolchains *t, const char *bin)
{
	static const char *const markers[] = { "../conda-meta", "../lib/rustlib", "../pkg/tool", "../include/node",
		"../lib/jvm.cfg" };
	if (contains(bin, "rustup")) {
		add_to_path(t, add_folder(t, bin, "."), ""); /* not all of ~/.cargo, which holds registry tokens */
		return;
	}
	for (size_t i = 0; i < ARRAY_LEN(markers) && !strstr(bin, "/.local/bin"); i++)
		if (contains(bin, markers[i]))
			add_to_path(t, add_folder(t, bin, ".."), "/bin");
}

static bool is_system_folder(const char *bin)
{
	char *entry = xasprintf(":%s:", bin);
	bool found = strstr(":" BOX_PATH ":", entry);
	free(entry);
	return found;
}

const struct toolchains *box_toolchains(void)
{
	static struct toolchains t;
	if (t.path.n)
		return &t;
	const char *extra = getenv("DLAB_TOOLCHAINS"), *path = getenv("PATH");
	char *prefixes = xstrdup(extra ? extra : ""), *bins = xasprintf("%s:/usr/bin", path ? path : ""), *save;
	bool system_added = false;
	for (char *prefix = strtok_r(prefixes, ":", &save); prefix; prefix = strtok_r(NULL, ":", &save))
		if (*prefix == '/')
			add_to_path(&t, add_folder(&t, prefix, "."), "/bin");
	for (char *bin = strtok_r(bins, ":", &save); bin; bin = strtok_r(NULL, ":", &save)) {
		if (*bin != '/') /* relative to the submission, which must not choose what is mounted */
			continue;
		if (contains(bin, "rustup"))
			find_rustup_home(&t);
		if (!is_system_folder(bin)) {
			inspect(&t, bin);
		} else if (!system_added) {
			add_to_path(&t, BOX_PATH, "");
			system_added = true;
		}
	}
	free(prefixes);
	free(bins);
	return &t;
}

const char *box_path(void)
{
	return box_toolchains()->path.s;
}

void box_use_path(void)
{
	const struct toolchains *t = box_toolchains();
	setenv("PATH", t->path.s, 1);
	if (t->rustup_home)
		setenv("RUSTUP_HOME", t->rustup_home, 1);
}
