#include "toolchain.h"

#include <ctype.h>
#include <limits.h>

#include "base/compare.h"
#include "base/text_match.h"

/* --- the SDK --- */

static const char *const sdk_names[] = { "dlab", "dlab_validate", "dlab_hmac" };

/* Words such as "lab", "slab" and "dlib" are names in their own right. */
static bool misspells_sdk(const char *name)
{
	char lower[NAME_MAX] = "";
	for (size_t i = 0; name[i] && i < sizeof lower - 1; i++)
		lower[i] = (char)tolower((unsigned char)name[i]);
	bool plausible = (*lower == 'd' && !word_in(name, "dlib")) || word_in(name, "ldab");
	for (size_t i = 0; plausible && i < ARRAY_LEN(sdk_names); i++)
		if (edit_distance(lower, sdk_names[i]) == 1)
			return true;
	return false;
}

static bool was_added(const struct intake *in, const char *file)
{
	for (size_t i = 0; i < in->added.n; i++)
		if (strcmp(in->added.path[i], file) == 0)
			return true;
	return false;
}

/* The student is to blame only if the SDK lies where it did on their machine. `extension` is that of its files. */
static bool is_wrong_sdk_import(struct intake *in, const char *path, const char *extension)
{
	const char *last = starts_with(path, "dlab/") ? path : path_name(path);
	const char *name = arena_printf(&in->arena, "%.*s", (int)strcspn(last, "./"), last);
	const char *file = arena_printf(&in->arena, "%s%s", name, extension);
	bool has_folder = strchr(path, '/');
	if (in->skipped_links)
		return false;
	for (size_t i = 0; i < ARRAY_LEN(sdk_names); i++) {
		if (strcmp(name, sdk_names[i]) == 0)
			return !was_added(in, file) && (!has_folder || (!in->inferred && intake_find(in, file)));
		if (word_in(name, sdk_names[i])) /* macOS and Windows ignore case in file names, but Python and Go do not */
			return word_in(extension, ".py .go");
	}
	return misspells_sdk(name) && !intake_find(in, file);
}

/* --- languages in which a typo gives the same message as a missing library --- */

/* javac also says "package system does not exist" of system.out. A library has a reversed domain name, or is named by
 * an import statement in `source`, the line that javac quotes. */
static bool is_java_library(struct intake *in, const char *package, const char *source)
{
	if (regex_match(&in->arena, "^((com|org|net|io|edu|javax|jakarta)\\.|lombok)", package))
		return true;
	const char *top = arena_printf(&in->arena, "%.*s", (int)strcspn(package, "."), package);
	return starts_with(source + strspn(source, " \t"), "import ") &&
		!word_in(top, "java dlab") && !misspells_sdk(top);
}

/* rustc says the same of a crate as of a forgotten `use std::io` or `mod wire`. */
static bool is_rust_crate(struct intake *in, const char *name)
{
	if (strchr(name, ':') || !islower((unsigned char)*name) || word_in(name, "dlab") || misspells_sdk(name))
		return false;
	const char *module = arena_printf(&in->arena, "%s %s.rs", name, name);
	for (size_t i = 0; i < in->files.n; i++)
		if (word_in(path_extension(in->files.path[i]), ".rs") && path_through(in->files.path[i], module))
			return false;
	return !word_in(name, "array atomic cell cmp collections convert env error fmt fs hash hash_map btree_map io iter "
		"mem mpsc net num ops path process ptr rc slice str string sync thread time vec");
}

/* --- messages --- */

/* The name follows `before`, and ends at a quote, a colon or a space. The line also contains `also`. */
static const struct { const char *before, *also, *extension; } messages[] = {
	{ "No module named ", "", ".py" },
	{ "ImportError: cannot import name ", "/lib/python", ".py" },
	{ "fatal error: ", "No such file or directory", ".h" },
	{ "fatal error: ", "file not found", ".h" },
	{ "package ", "is not in GOROOT", ".go" },
	{ "package ", "is not in std", ".go" },
	{ "no required module provides package ", "", ".go" },
	{ "Cannot find module ", "", ".js" },
	{ "Cannot find package ", "", ".js" },
	{ "error: package ", "does not exist", ".java" },
	{ "unresolved import ", "error[E0432]", ".rs" },
	{ "unresolved imports ", "error[E0432]", ".rs" },
	{ "crate or module ", "error[E0433]", ".rs" },
	{ "unlinked crate ", "error[E0433]", ".rs" },
	{ "can't find crate for ", "error[E0463]", ".rs" },
};

static const char *name_at(struct arena *a, const char *text)
{
	bool quoted = *text == '\'' || *text == '`';
	return arena_printf(a, "%.*s", (int)strcspn(text + quoted, quoted ? "'`" : ":; "), text + quoted);
}

/* A file of that name may be the student's own, in a folder that was lost. */
static bool is_wrong_standard_import(struct intake *in, const char *name, const char *extension)
{
	return !in->skipped_links && misspells_standard_name(&in->arena, name, extension) &&
		!intake_find(in, path_name(name)) && !intake_find(in, arena_printf(&in->arena, "%s%s", name, extension));
}

static bool is_dependency(struct intake *in, const char *name, const char *extension, const char *following)
{
	if (word_in(extension, ".java"))
		return is_java_library(in, name, following);
	if (word_in(extension, ".rs"))
		return is_rust_crate(in, name);
	return !is_wrong_sdk_import(in, name, extension) && !is_wrong_standard_import(in, name, extension);
}

bool is_missing_import(struct intake *in, const char *line, const char *following)
{
	for (size_t i = 0; i < ARRAY_LEN(messages); i++) {
		const char *at = strstr(line, messages[i].before);
		if (!at || !strstr(line, messages[i].also))
			continue;
		const char *name = name_at(&in->arena, at + strlen(messages[i].before));
		return is_dependency(in, name, messages[i].extension, following);
	}
	return false;
}
