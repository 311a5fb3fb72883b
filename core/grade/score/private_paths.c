#include "lab_tests.h"

#include <ctype.h>
#include <stdlib.h>
#include <unistd.h>

#include "base/compare.h"
#include "base/files.h"
#include "grade/intake/records.h"
#include "judge/lab/registry.h"

enum { FILE_BYTES = 1 << 30 };

/* How HTML, JSON and a quoted shell word write a character. Longer forms come first. */
static const struct { char character; const char *form; } escapes[] = {
	{ '&', "&amp;" }, { '&', "\\u0026" }, { '<', "&lt;" }, { '<', "\\u003c" }, { '>', "&gt;" }, { '"', "&quot;" },
	{ '"', "\\\"" }, { '\\', "\\\\" }, { '\'', "&#39;\\&#39;&#39;" }, { '\'', "'\\''" }, { '\'', "&#39;" },
};

static size_t match_character(const char *text, char c)
{
	for (size_t i = 0; i < ARRAY_LEN(escapes); i++)
		if (escapes[i].character == c && starts_with(text, escapes[i].form))
			return strlen(escapes[i].form);
	return *text == c;
}

static bool is_name_character(char c)
{
	return isalnum((unsigned char)c) || (unsigned char)c > 0x7f || c == '-' || c == '_';
}

/* How much of the text is the folder, or its beginning in a line that was shortened; or 0. */
static size_t match_folder(const char *text, const char *folder)
{
	const char *at = text, *second = strchr(folder + 1, '/');
	for (size_t n; *folder && (n = match_character(at, *folder)); folder++)
		at += n;
	bool shortened = second && folder > second && (starts_with(at, "...") || starts_with(at, "\xe2\x80\xa6"));
	return shortened || (!*folder && !is_name_character(*at)) ? (size_t)(at - text) : 0;
}

/* Not inside another path or a closing tag. It may follow an escape such as \n or \u000a, or an option such as -I. */
static bool can_start_path(const char *text, size_t at)
{
	if (text[at] != '/' || at == 0)
		return text[at] == '/';
	bool after_prefix = (at >= 2 && strchr("\\-", text[at - 2])) || (at >= 6 && starts_with(text + at - 6, "\\u"));
	return text[at - 1] != '<' && (after_prefix || !is_name_character(text[at - 1]));
}

/* A folder such as /tmp says nothing about the instructor. */
static void add_folder(struct arena *a, struct file_list *folders, const char *path)
{
	if (path && *path == '/' && strchr(path + 1, '/'))
		file_list_add(a, folders, arena_printf(a, "%s", path));
}

static struct file_list private_folders(struct arena *a, const char *folder, const char *who)
{
	struct file_list folders = { 0 };
	char *home = dlab_home(IGNORED_ERROR);
	add_folder(a, &folders, arena_printf(a, "%s/desk/%s", folder, who));
	file_list_add(a, &folders, folder);
	for (const struct lab *const *lab = registry_known(); *lab; lab++)
		add_folder(a, &folders, registry_folder((*lab)->id));
	add_folder(a, &folders, home);
	add_folder(a, &folders, getenv("PWD"));
	add_folder(a, &folders, getenv("HOME"));
	free(home);
	return folders;
}

static size_t longest_match(const char *text, const struct file_list *folders)
{
	size_t longest = 0;
	for (size_t i = 0; i < folders->n; i++) {
		size_t n = match_folder(text, folders->path[i]);
		longest = n > longest ? n : longest;
	}
	return longest > 1 ? longest : 0;
}

void private_paths_remove(struct buf *text, const char *folder, const char *who)
{
	struct arena a;
	struct buf out = BUF_EMPTY;
	arena_init(&a);
	const struct file_list folders = private_folders(&a, folder, who);
	const char *s = buf_cstr(text);
	size_t copied = 0;
	for (size_t at = 0; at < text->n; at++) {
		size_t n = at >= copied && can_start_path(s, at) ? longest_match(s + at, &folders) : 0;
		if (!n)
			continue;
		buf_add(&out, s + copied, at - copied);
		buf_str(&out, s[at + n] == '/' ? "" : ".");
		copied = at + n + (s[at + n] == '/');
	}
	buf_add(&out, s + copied, text->n - copied);
	arena_done(&a);
	buf_done(text);
	*text = out;
}

void private_paths_remove_in_file(const char *path, const char *folder, const char *who)
{
	struct buf text = BUF_EMPTY;
	int rc = file_read(path, FILE_BYTES, &text, IGNORED_ERROR);
	private_paths_remove(&text, folder, who);
	if (rc != 0 || file_replace(path, buf_as_slice(&text), IGNORED_ERROR) != 0)
		unlink(path);
	buf_done(&text);
}
