#include "portable_command.h"

#include <libgen.h>
#include <stdlib.h>

#include "base/compare.h"
#include "base/workspace.h"

/* The rest of a path that lies inside the folder; or NULL. */
static const char *inside(const char *folder, const char *path)
{
	return folder && starts_with(path, folder) && path[strlen(folder)] == '/' ? path + strlen(folder) + 1 : NULL;
}

/* Only its name, if PATH leads to the same program. */
static char *short_program(char *program)
{
	char *name = strrchr(program, '/') ? strrchr(program, '/') + 1 : program;
	char **found = command_resolve((char *[]){ name, NULL }, "/", &(struct err){ "" });
	bool is_in_path = found && strcmp(found[0], program) == 0;
	command_free(found);
	return is_in_path ? name : program;
}

static bool print_bundled_node(struct buf *out, char *const *argv, const char *cwd)
{
	if (strcmp(short_program(argv[0]), "python3") != 0 || !argv[1] || argv[2])
		return false;
	char *home = dlab_home(&(struct err){ "" });
	char *script = *argv[1] == '/' ? xstrdup(argv[1]) : xasprintf("%s/%s", cwd, argv[1]);
	const char *node = inside(home, script);
	bool is_bundled = node && starts_with(node, "solutions/");
	if (is_bundled)
		buf_printf(out, "node: %s\n", node);
	free(script);
	free(home);
	return is_bundled;
}

static void print_command(struct buf *out, char *const *argv, const char *cwd)
{
	buf_str(out, "command:");
	for (size_t i = 0; argv[i]; i++) {
		const char *given = i == 0 ? short_program(argv[0]) : argv[i];
		const char *local = inside(cwd, given);
		char *word = local ? xasprintf("%s%s", starts_with(local, "./") ? "" : "./", local) : xstrdup(given);
		buf_char(out, ' ');
		command_print_word(out, word);
		free(word);
	}
	buf_char(out, '\n');
}

/* Folders are likely to be copied together only if one contains the other. */
static void print_folder(struct buf *out, const char *of_file, const char *cwd)
{
	const char *down = inside(of_file, cwd);
	const char *up = of_file ? inside(cwd, of_file) : NULL;
	if (!up) {
		buf_printf(out, "folder: %s\n", down ? down : cwd);
		return;
	}
	buf_str(out, "folder: ..");
	for (; (up = strchr(up, '/')); up++)
		buf_str(out, "/..");
	buf_char(out, '\n');
}

void portable_command_print(struct buf *out, char *const *argv, const char *cwd, const char *path)
{
	if (print_bundled_node(out, argv, cwd))
		return;
	char *copy = xstrdup(path);
	char *folder = realpath(dirname(copy), NULL);
	print_command(out, argv, cwd);
	if (!folder || strcmp(folder, cwd) != 0)
		print_folder(out, folder, cwd);
	free(folder);
	free(copy);
}
