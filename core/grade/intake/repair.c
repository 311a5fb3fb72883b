#include "locate.h"

#include <stdio.h>
#include <strings.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/arena_text.h"
#include "base/encoding.h"
#include "base/files.h"
#include "records.h"
#include "starter_kit.h"

enum { SCRIPT_BYTES = 4 << 20 };
enum file_kind { OTHER, SCRIPT, UTF16_TEXT, LINUX_BINARY, FOREIGN_BINARY };

static enum file_kind kind_of(const char *path)
{
	static const struct { const char *magic; enum file_kind kind; } kinds[] = {
		{ "#!", SCRIPT }, { "\xef\xbb\xbf#!", SCRIPT }, { "\xff\xfe", UTF16_TEXT }, { "\xfe\xff", UTF16_TEXT },
		{ "\177ELF", LINUX_BINARY }, { "\xcf\xfa\xed\xfe", FOREIGN_BINARY }, { "\xca\xfe\xba\xbe", FOREIGN_BINARY },
		{ "MZ\x90", FOREIGN_BINARY },
	};
	char head[8] = "";
	FILE *f = fopen(path, "rbe");
	size_t n = f ? fread(head, 1, sizeof head, f) : 0;
	if (f)
		fclose(f);
	for (size_t i = 0; n && i < ARRAY_LEN(kinds); i++)
		if (memcmp(head, kinds[i].magic, strlen(kinds[i].magic)) == 0)
			return kinds[i].kind;
	return OTHER;
}

static const char *word_at(const json_t *words, size_t i)
{
	const char *word = list_text(words, i);
	return word ? word : "";
}

static bool has_word(const json_t *words, const char *word)
{
	for (size_t i = 0; i < json_array_size(words); i++)
		if (strcmp(word_at(words, i), word) == 0)
			return true;
	return false;
}

/* --- commands --- */

static char *forward_slashes(struct intake *in, const char *word)
{
	char *path = arena_printf(&in->arena, "%s", word);
	for (char *c; (c = strchr(path, '\\'));)
		*c = '/';
	return path;
}

static bool is_absolute(const char *path)
{
	return *path == '/' || *path == '~' || (*path && strncmp(path + 1, ":/", 2) == 0);
}

static const char *without_dot(const char *path)
{
	return strncmp(path, "./", 2) == 0 ? path + 2 : path;
}

/* The submitted file that a path meant on the student's machine, where case may not matter; NULL if there is none. */
static const char *submitted_file(const struct intake *in, const char *path)
{
	for (const char *tail = without_dot(path); tail; tail = is_absolute(path) ? strchr(tail, '/') : NULL) {
		tail += *tail == '/';
		for (size_t i = 0; i < in->files.n; i++)
			if (strcasecmp(in->files.path[i], tail) == 0)
				return in->files.path[i];
	}
	return NULL;
}

static bool is_python(const char *name)
{
	return word_in(name, "py pythonw") || (strncasecmp(name, "python", 6) == 0 && name[6] != '2' &&
		!name[6 + strspn(name + 6, "0123456789.")]);
}

static bool is_system_path(const struct intake *in, const char *path)
{
	bool system = *path == '/' && path_through(path, "usr bin opt dev tmp") == 4 && !strstr(path, "/homebrew/");
	return system && (in->in_image || file_exists(path));
}

static bool in_workspace(struct intake *in, const char *word)
{
	return !is_absolute(word) && file_exists(intake_path(in, word));
}

static const char *repair_argument(struct intake *in, const char *word)
{
	if (in_workspace(in, word) || is_system_path(in, word) || !strpbrk(word, "./\\"))
		return word;
	const char *path = forward_slashes(in, word), *file = submitted_file(in, path);
	if (file)
		return file;
	return in_workspace(in, path) || strncmp(without_dot(path), "bin/", 4) == 0 ? path : word;
}

static const char *repair_program(struct intake *in, const char *word, const json_t *build)
{
	char *path = forward_slashes(in, word), *bare = forward_slashes(in, word);
	if (word_in(path_extension(bare), ".exe"))
		bare[strlen(bare) - 4] = '\0';
	const char *name = path_name(bare);
	if (is_system_path(in, word) || !*name)
		return word;
	if (is_python(name)) {
		bool installed = name == bare && strncmp(word, "python3.", 8) == 0 && strcmp(word, name) == 0 &&
			(is_system_path(in, path_join(&in->arena, "/usr/bin", name)) ||
			 is_system_path(in, path_join(&in->arena, "/usr/local/bin", name)));
		return installed ? word : "python3";
	}
	if (word_in(name, "gmake mingw32-make"))
		return "make";
	if (name != bare && has_word(build, without_dot(bare)) && !is_absolute(bare))
		return bare;
	if (name != bare && in_workspace(in, word))
		return word;
	const char *file = name != bare || *path_extension(path) ? submitted_file(in, path) : NULL;
	if (file)
		return path_join(&in->arena, ".", file);
	return is_absolute(path) || name == bare ? name : path;
}

static void repair_words(struct intake *in, json_t *words, const json_t *build)
{
	if (word_in(word_at(words, 0), "py py.exe") && strncmp(word_at(words, 1), "-3", 2) == 0)
		json_array_remove(words, 1);
	for (size_t i = 0; i < json_array_size(words); i++) {
		const char *word = word_at(words, i), *fixed = i ? repair_argument(in, word) : repair_program(in, word, build);
		if (strcmp(word, fixed) == 0)
			continue;
		intake_repaired(in, "replaced \"%s\" with \"%s\" in dlab.json", word, fixed);
		json_array_set_new(words, i, json_string(fixed));
	}
}

static const char *lab_folder(struct intake *in, const json_t *build)
{
	return starter_kit_has_build(in, "java", "java.mk", build) ? java_submission_folder(in) : in->lab;
}

/* Platforms drop the folders when a student uploads files one by one. */
static bool lost_lab_folder(struct intake *in, const json_t *build)
{
	if (file_is_folder(intake_path(in, lab_folder(in, build))))
		return false;
	if (word_in(starter_kit_build_tool(build), "java.mk rust.mk"))
		return true;
	if (starter_kit_has_build(in, "rust", "cargo", build))
		return !cargo_submission_has_package(in);
	const char *makefile = arena_read(&in->arena, intake_path(in, "Makefile"), SCRIPT_BYTES, IGNORED_ERROR).s;
	bool own_makefile = makefile ? !strstr(makefile, "$(wildcard */*.c)") :
		intake_find(in, "makefile GNUmakefile") != NULL;
	const char *tool = word_at(build, 0), *target = word_at(build, json_array_size(build) - 1);
	return word_in(tool, "go") ? word_in(target, path_join(&in->arena, ".", in->lab)) :
		word_in(tool, "make") && !own_makefile && word_in(target, path_join(&in->arena, "bin", in->lab));
}

int repair_commands(struct intake *in, json_t *entry, struct err *reason)
{
	json_t *run = json_get(entry, "run"), *build = json_get(entry, "build");
	repair_words(in, build, NULL);
	repair_words(in, run, build);
	if (build)
		return lost_lab_folder(in, build) ? err_set(reason, "the folder %s/ is missing", lab_folder(in, build)) : 0;
	const char *program = word_at(run, 0), *script = word_at(run, word_in(word_at(run, 1), "-u") ? 2 : 1);
	bool local = strchr(program, '/') && *program != '/';
	const char *file = local ? program : path_is_source(script) && *script != '-' ? script : NULL;
	if (file && !in_workspace(in, file) && !is_system_path(in, file))
		return err_set(reason, "dlab.json refers to %s, which is missing", file);
	if (local && !path_through(program, "..") && kind_of(intake_path(in, program)) == FOREIGN_BINARY)
		return err_set(reason, "%s was compiled for another operating system", program);
	return 0;
}

/* --- files --- */

static bool remove_carriage_returns(struct buf *text)
{
	size_t kept = 0, before = text->n;
	for (size_t i = 0; i < before; i++)
		if (text->s[i] != '\r' || i + 1 == before || text->s[i + 1] != '\n')
			text->s[kept++] = text->s[i];
	text->n = kept;
	return kept != before;
}

/* Gives a Python program a first line that works here. */
static bool repair_shebang(struct intake *in, struct buf *text)
{
	static const char portable[] = "#!/usr/bin/env python3";
	const char *old = arena_printf(&in->arena, "%s", buf_cstr(text));
	size_t n = strncmp(old, "#!", 2) == 0 ? strcspn(old, "\n") : 0;
	const char *line = arena_printf(&in->arena, "%.*s", (int)n, old), *space = strrchr(line, ' ');
	if (n && (strcmp(line, portable) == 0 || is_system_path(in, line + 2) ||
		  !is_python(path_name(space ? space + 1 : line + 2))))
		return false;
	text->n = 0;
	buf_printf(text, "%s%s%s", portable, n ? "" : "\n", old + n);
	return true;
}

static int repair_text(struct intake *in, const char *file, bool is_program, struct err *e)
{
	const char *path = intake_path(in, file);
	struct buf text = BUF_EMPTY;
	bool recoded = false, crlf = false, shebang = false;
	if (file_read(path, SCRIPT_BYTES, &text, IGNORED_ERROR) == 0 && text.n) {
		recoded = (unsigned char)text.s[0] >= 0xef && encoding_to_utf8(&text);
		bool plain = !memchr(text.s, '\0', text.n); /* not a script with an archive appended */
		crlf = plain && remove_carriage_returns(&text);
		shebang = plain && is_program && word_in(path_extension(file), ".py") && repair_shebang(in, &text);
	}
	if (recoded)
		intake_repaired(in, "converted %s to UTF-8 without a byte order mark", file);
	if (crlf)
		intake_repaired(in, "converted the Windows line endings of %s", file);
	if (shebang)
		intake_repaired(in, "set the interpreter of %s to python3", file);
	int rc = recoded || crlf || shebang ? file_replace(path, buf_as_slice(&text), e) : 0;
	buf_done(&text);
	return rc;
}

static int repair_file(struct intake *in, const json_t *entry, const char *file, struct err *e)
{
	const json_t *build = json_get(entry, "build");
	const char *path = intake_path(in, file), *extension = path_extension(file);
	bool builds = strcmp(without_dot(word_at(build, 0)), file) == 0, was_executable = access(path, X_OK) == 0;
	bool is_program = builds || strcmp(without_dot(word_at(json_get(entry, "run"), 0)), file) == 0;
	enum file_kind kind = kind_of(path);
	bool output = kind >= LINUX_BINARY && !builds && (is_program || !*extension || word_in(extension, ".exe .out"));
	if (word_in(starter_kit_build_tool(build), "java.mk rust.mk") && strncmp(file, "bin/", 4) == 0 &&
	    word_in(extension, ".class .rlib")) {
		if (!word_in(path_name(file), "Main.class"))
			return tree_remove(path, e); /* one note for each program is enough */
		output = true;
	}
	if (build && (output || word_in(extension, ".o .obj"))) {
		intake_repaired(in, "removed the prebuilt %s, to build from source", file);
		return tree_remove(path, e);
	}
	bool executed = is_program || (kind == SCRIPT && (!*extension || word_in(extension, ".sh")));
	bool sensitive = executed || word_in(extension, ".sh .mk") || word_in(path_name(file), "Makefile go.mod") ||
		(kind == UTF16_TEXT && path_is_source(file));
	if (sensitive && kind < LINUX_BINARY && repair_text(in, file, is_program, e) != 0)
		return -1;
	if (executed && !was_executable)
		intake_repaired(in, "made %s executable", file);
	return (executed || was_executable) && chmod(path, 0755) != 0 ? err_errno(e, "cannot make %s executable", file) : 0;
}

int repair_files(struct intake *in, const json_t *entry, struct err *e)
{
	for (size_t i = 0; i < in->files.n; i++)
		if (!path_through(in->files.path[i], "node_modules vendor") &&
			repair_file(in, entry, in->files.path[i], e) != 0)
			return -1;
	return 0;
}
