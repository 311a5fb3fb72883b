#include "box_toolchains.h"

#include <glob.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include "base/compare.h"
#include "base/files.h"
#include "base/subprocess.h"
#include "base/workspace.h"
#include "box.h"

enum { LINK_DEPTH_MAX = 40 /* as in the kernel */, CONFIG_BYTES = 1 << 16 };

#define ASK_PYTHON "-I -c 'import sys; print(sys.executable)'"

static const struct tool {
	const char *name;
	const char *query;        /* arguments that make a shim print the real program's path, or its prefix */
	const char *version_file; /* with which a version manager chooses a version for one folder */
} tools[] = {
	{ "python3", ASK_PYTHON, ".python-version" },
	{ "python", ASK_PYTHON, ".python-version" },
	{ "node", "-p process.execPath", ".node-version" },
	{ "java", "-XshowSettings:properties -version 2>&1 | sed -n 's/^ *java.home = //p'", ".java-version" },
	{ "javac", "-J-XshowSettings:properties -version 2>&1 | sed -n 's/^ *java.home = //p'", ".java-version" },
	{ "go", "env GOROOT", ".go-version" },
	{ "rustc", "--print sysroot", NULL },
	{ "cargo", NULL, NULL },
	{ "cc", NULL, NULL },
	{ "gcc", NULL, NULL },
};

/* For each tool. */
static struct {
	char *on_path; /* NULL if it is not installed */
	char *program; /* the same, or what that shim runs */
	char *problem;
} found[ARRAY_LEN(tools)];

/* --- paths --- */

static bool contains(const char *folder, const char *pattern)
{
	char *path = xasprintf("%s/%s", folder, pattern);
	glob_t matches;
	bool any = file_exists(path);
	if (!any && strchr(pattern, '*')) {
		any = glob(path, GLOB_NOSORT, NULL, &matches) == 0;
		globfree(&matches);
	}
	free(path);
	return any;
}

static char *parent_of(const char *path)
{
	const char *slash = strrchr(path, '/');
	return xasprintf("%.*s", slash ? (int)(slash - path) : 0, path);
}

static bool is_listed(const char *list, const char *entry)
{
	char *all = xasprintf(":%s:", list), *one = xasprintf(":%s:", entry);
	bool listed = strstr(all, one);
	free(all);
	free(one);
	return listed;
}

/* Of a path without links. */
static bool is_visible(const struct toolchains *t, const char *path)
{
	static const char *const system[] = { "/usr", "/opt", "/bin", "/sbin", "/lib", "/lib64", "/etc/alternatives" };
	bool visible = false;
	for (size_t i = 0; i < ARRAY_LEN(system); i++)
		visible |= path_is_within(path, system[i]);
	for (size_t i = 0; i < t->mounts; i++)
		visible |= path_is_within(path, t->mount[i]);
	return visible;
}

/* The first program with that name in a list of folders; owned, or NULL. A relative entry would let the submission
 * choose what is mounted. */
static char *look_up(const char *folders, const char *name)
{
	char *list = xstrdup(folders), *save, *program = NULL;
	for (char *bin = strtok_r(list, ":", &save); bin && !program; bin = strtok_r(NULL, ":", &save)) {
		char *path = xasprintf("%s/%s", bin, name);
		if (*bin == '/' && access(path, X_OK) == 0 && !file_is_folder(path))
			program = path;
		else
			free(path);
	}
	free(list);
	return program;
}

/* --- mounts and links --- */

static void add_link(struct toolchains *t, const char *path, const char *target)
{
	for (size_t i = 0; i < t->links; i++)
		if (strcmp(t->link[i].path, path) == 0)
			return;
	if (t->links < TOOLCHAIN_PATHS_MAX && !is_visible(t, path)) {
		t->link[t->links].path = xstrdup(path);
		t->link[t->links++].target = xstrdup(target);
	}
}

/* Adds every link that the kernel follows to resolve this absolute path. */
static void add_links(struct toolchains *t, const char *path, int depth)
{
	for (const char *end = path; *end && depth < LINK_DEPTH_MAX;) {
		end += 1 + strcspn(end + 1, "/");
		char *part = xasprintf("%.*s", (int)(end - path), path), target[PATH_MAX] = "";
		if (readlink(part, target, sizeof target - 1) > 0) {
			char *above = parent_of(part), *folder = *above ? realpath(above, NULL) : xstrdup("");
			char *link = xasprintf("%s%s", folder ? folder : above, strrchr(part, '/'));
			char *next = *target == '/' ? xasprintf("%s%s", target, end) : xasprintf("%s/%s%s", above, target, end);
			add_link(t, link, target);
			add_links(t, next, depth + 1);
			free(next);
			free(link);
			free(folder);
			free(above);
			depth = LINK_DEPTH_MAX; /* that call has done the rest */
		}
		free(part);
	}
}

/* Returns whether the sandbox will have the path. The root and the user's home folder are never mounted. */
static bool add_mount(struct toolchains *t, const char *folder, const char *below)
{
	const char *home = getenv("HOME");
	char *path = xasprintf("%s/%s", folder, below), *real = realpath(path, NULL);
	char *real_home = home ? realpath(home, NULL) : NULL;
	bool usable = real && real[1] && !(real_home && path_is_within(real_home, real)) && t->mounts < TOOLCHAIN_PATHS_MAX;
	if (usable && !is_visible(t, real))
		t->mount[t->mounts++] = xstrdup(real);
	if (usable && *path == '/')
		add_links(t, path, 0);
	free(real_home);
	free(real);
	free(path);
	return usable;
}

static void add_to_path(struct toolchains *t, const char *bin)
{
	if (!is_listed(buf_cstr(&t->path), bin))
		buf_printf(&t->path, "%s%s", t->path.n ? ":" : "", bin);
}

/* --- installations --- */

/* Not the whole prefix: after `python3 -m venv .`, that is a folder with other work. */
static bool add_python(struct toolchains *t, const char *bin)
{
	static const char *const parts[] = { "../lib", "../lib64", "../pyvenv.cfg" };
	for (size_t i = 0; i < ARRAY_LEN(parts); i++)
		add_mount(t, bin, parts[i]);
	return add_mount(t, bin, ".");
}

static bool add_installation(struct toolchains *t, const char *bin)
{
	static const char *const markers[] = { "../conda-meta", "../lib/rustlib", "../pkg/tool", "../include/node",
		"../lib/jvm.cfg" };
	if (contains(bin, "rustup"))
		return add_mount(t, bin, "."); /* not all of ~/.cargo, which holds registry tokens */
	for (size_t i = 0; i < ARRAY_LEN(markers) && !strstr(bin, "/.local/bin"); i++)
		if (contains(bin, markers[i]))
			return add_mount(t, bin, "..");
	return false;
}

/* The folder of the interpreter that a virtual environment was made from; owned, or NULL. */
static char *base_of_environment(const char *bin)
{
	char *path = xasprintf("%s/../pyvenv.cfg", bin);
	struct buf text = BUF_EMPTY;
	buf_char(&text, '\n');
	file_read(path, CONFIG_BYTES, &text, &(struct err){ "" });
	const char *line = strstr(buf_cstr(&text), "\nhome = /"), *home = line ? strchr(line, '/') : NULL;
	char *base = home ? xasprintf("%.*s", (int)strcspn(home, "\r\n"), home) : NULL;
	buf_done(&text);
	free(path);
	return base;
}

/* Whether the sandbox will have this folder, in which one of the tools was found. */
static bool add_tool_folder(struct toolchains *t, const char *bin)
{
	char *real = realpath(bin, NULL);
	bool is_python = contains(bin, "python3") && !strstr(bin, "/.local/bin");
	bool shown = real && is_visible(t, real) ? add_mount(t, bin, ".") : add_installation(t, bin) ||
		(is_python && (contains(bin, "../pyvenv.cfg") || contains(bin, "../lib*/python3*/os.py")) &&
			add_python(t, bin));
	free(real);
	return shown;
}

/* A distribution's JDK has links to its settings, which java.security cannot start without. */
static void add_java_settings(struct toolchains *t, const char *bin)
{
	char *path = xasprintf("%s/../conf/security/java.security", bin), *real = realpath(path, NULL);
	if (real && slice_ends_with(slice_of(real), "/security/java.security")) {
		real[strlen(real) - strlen("/security/java.security")] = '\0';
		if (!path_is_within(real, "/etc") && add_mount(t, real, ".")) /* box_room.c shows those in /etc */
			add_links(t, path, 0);
	}
	free(real);
	free(path);
}

/* Mounts what a program needs, and puts it next on the PATH. */
static void add_program(struct toolchains *t, const char *program)
{
	char *real = realpath(program, NULL);
	if (!real)
		return;
	char *bin = parent_of(program), *real_bin = parent_of(real), *base = base_of_environment(bin);
	bool has_real = add_tool_folder(t, real_bin), has_own = has_real && add_tool_folder(t, bin);
	if (has_own)
		add_links(t, program, 0);
	if (has_own && base)
		add_tool_folder(t, base);
	if (has_real) {
		add_java_settings(t, real_bin);
		add_to_path(t, has_own ? bin : real_bin);
	}
	free(base);
	free(real_bin);
	free(bin);
	free(real);
}

/* --- version managers --- */

static bool is_shim(const char *program)
{
	return strstr(program, "/shims/") || strstr(program, "/.volta/bin/");
}

/* What a shim runs; owned. It is asked in "/", so that no file of a submission chooses the program. */
static char *ask_shim(const struct tool *tool, const char *shim)
{
	char *word = command_quote(shim), line[PATH_MAX] = "";
	char *command = xasprintf("cd / && exec 2>/dev/null </dev/null && %s %s", word, tool->query);
	shell_first_line(command, line, sizeof line);
	free(command);
	free(word);
	return *line != '/' ? xstrdup(shim) : file_is_folder(line) ? xasprintf("%s/bin/%s", line, tool->name) :
		xstrdup(line);
}

/* --- all of them --- */

static void find_rustup_home(struct toolchains *t)
{
	const char *set = getenv("RUSTUP_HOME"), *home = getenv("HOME");
	char *path = set ? xstrdup(set) : xasprintf("%s/.rustup", home ? home : "");
	if (!t->rustup_home && add_mount(t, path, "."))
		t->rustup_home = realpath(path, NULL);
	free(path);
}

static void add_path_entry(struct toolchains *t, const char *bin)
{
	if (contains(bin, "rustup"))
		find_rustup_home(t);
	for (size_t i = 0; i < ARRAY_LEN(tools); i++) {
		if (found[i].on_path || !(found[i].on_path = look_up(bin, tools[i].name)))
			continue;
		bool ask = is_shim(found[i].on_path) && tools[i].query;
		found[i].program = ask ? ask_shim(&tools[i], found[i].on_path) : xstrdup(found[i].on_path);
		if (!is_shim(found[i].program))
			add_program(t, found[i].program);
	}
	if (is_listed(BOX_PATH, bin) || add_installation(t, bin))
		add_to_path(t, bin);
}

static void add_named_prefix(struct toolchains *t, const char *prefix)
{
	char *bin = xasprintf("%s/bin", prefix);
	if (add_mount(t, prefix, "."))
		add_to_path(t, bin);
	for (size_t i = 0; i < ARRAY_LEN(tools); i++)
		if (!found[i].on_path && (found[i].on_path = look_up(bin, tools[i].name)))
			add_program(t, found[i].program = xstrdup(found[i].on_path));
	free(bin);
}

static void for_each_folder(struct toolchains *t, const char *folders, void (*add)(struct toolchains *, const char *))
{
	char *list = xstrdup(folders ? folders : ""), *save;
	for (char *folder = strtok_r(list, ":", &save); folder; folder = strtok_r(NULL, ":", &save))
		if (*folder == '/') /* see look_up */
			add(t, folder);
	free(list);
}

static bool is_same_program(const struct toolchains *t, const char *outside, const char *inside)
{
	char *a = realpath(outside, NULL), *b = inside ? realpath(inside, NULL) : NULL;
	bool same = a && b && strcmp(a, b) == 0 && is_visible(t, b);
	free(a);
	free(b);
	return same;
}

static char *find_problem(const struct toolchains *t, size_t i)
{
	const char *name = tools[i].name, *file = tools[i].version_file;
	char *inside = look_up(t->path.s, name), *problem = NULL;
	if (!is_same_program(t, found[i].program, inside))
		problem = xasprintf("the sandbox cannot use your %s (%s), because dlab does not recognize its installation. "
			"Add the folder that contains its bin to DLAB_TOOLCHAINS", name, found[i].program);
	else if (is_shim(found[i].on_path) && ((file && file_exists(file)) || file_exists(".tool-versions")))
		problem = xasprintf("the sandbox uses your default %s (%s), and ignores this folder's version file. To choose "
			"another, add the folder that contains its bin to DLAB_TOOLCHAINS", name, inside);
	free(inside);
	return problem;
}

const struct toolchains *box_toolchains(void)
{
	static struct toolchains t;
	if (t.path.n)
		return &t;
	for_each_folder(&t, getenv("DLAB_TOOLCHAINS"), add_named_prefix);
	for_each_folder(&t, getenv("PATH"), add_path_entry);
	for_each_folder(&t, BOX_PATH, add_path_entry);
	for (size_t i = 0; i < ARRAY_LEN(tools); i++)
		found[i].problem = found[i].program ? find_problem(&t, i) : NULL;
	return &t;
}

const char *box_toolchain_problem(const char *program)
{
	box_toolchains();
	for (size_t i = 0; program && i < ARRAY_LEN(tools); i++)
		if (strcmp(tools[i].name, program) == 0)
			return found[i].problem;
	return NULL;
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
