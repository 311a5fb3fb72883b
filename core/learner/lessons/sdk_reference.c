#include "manual.h"

#include <stdlib.h>

#include "base/compare.h"
#include "base/files.h"
#include "base/sdk_version.h"
#include "base/workspace.h"
#include "learner/workspace/lesson_language.h"
#include "guide.h"

enum { SDK_FILE_MAX = 1 << 20 };

/* --- one language --- */

/* `names` is the rest of a line after "- **". */
static bool item_is_about(const char *names, const struct language *language)
{
	const char *end = names + strcspn(names, ".\n");
	for (const char *name = names; name < end; name += strcspn(name, ",.") + strlen(", "))
		if (slice_is((struct slice){ name, strcspn(name, ",.") }, language->title))
			return true;
	return false;
}

static bool ends_with_blank_line(const struct buf *b)
{
	return b->n >= 2 && memcmp(b->s + b->n - 2, "\n\n", 2) == 0;
}

/* The line is in a string. */
static void add_without_label(struct slice line, struct buf *out)
{
	const char *names_end = strncmp(line.s, "- **", 4) == 0 ? memmem(line.s, line.n, ".** ", 4) : NULL;
	bool is_code = translation_row_language(line) || strspn(line.s, " ") >= TRANSLATION_LABEL_WIDTH;
	const char *rest = names_end ? names_end + 4 : is_code ? line.s + TRANSLATION_LABEL_WIDTH : line.s;
	buf_printf(out, "%s%.*s\n", names_end ? "- " : is_code ? "    " : "", (int)(line.s + line.n - rest), rest);
}

void sdk_reference_filter(struct slice page, const struct language *language, struct buf *out)
{
	if (!language) {
		buf_slice(out, page);
		return;
	}
	language = language_find(language->folder);
	char *text = xasprintf("%.*s", SLICE_ARG(page));
	bool keep = true;
	for (const char *at = text; *at;) {
		struct slice line = { at, strcspn(at, "\n") };
		const struct language *row = translation_row_language(line);
		if (row)
			keep = row == language;
		else if (strncmp(at, "- **", 4) == 0)
			keep = item_is_about(at + 4, language);
		else if (*at != ' ')
			keep = line.n || !ends_with_blank_line(out);
		if (keep)
			add_without_label(line, out);
		at += line.n + (at[line.n] != '\0');
	}
	free(text);
}

/* --- an older copy --- */

static bool has_word(struct buf *text, struct slice word)
{
	const char *begin = buf_cstr(text), *end = begin + text->n;
	for (const char *at = begin; (at = memmem(at, (size_t)(end - at), word.s, word.n)); at++)
		if ((at == begin || !is_word_char(at[-1])) && !is_word_char(at[word.n]))
			return true;
	return false;
}

static void append_file(const char *folder, const char *subfolder, const char *name, struct buf *out)
{
	struct buf text = BUF_EMPTY;
	struct err ignored;
	char *path = xasprintf("%s/%s%s", folder, subfolder, name);
	if (file_exists(path) && file_read(path, SDK_FILE_MAX, &text, &ignored) == 0)
		buf_slice(out, buf_as_slice(&text));
	free(path);
	buf_done(&text);
}

/* The function's name in "node.wall(", "n.Wall(", "dlab_wall(" or "dlab::sha256("; empty for other text. */
static struct slice called_function(const char *text)
{
	static const char *const prefixes[] = { "node.", "n.", "dlab::", "dlab_" };
	for (size_t i = 0; i < ARRAY_LEN(prefixes); i++) {
		size_t n = strlen(prefixes[i]);
		if (strncmp(text, prefixes[i], n) != 0)
			continue;
		struct slice name = { prefixes[i][n - 1] == '_' ? text : text + n, 0 };
		while (is_word_char(name.s[name.n]))
			name.n++;
		return name.s[name.n] == '(' ? name : SLICE_NONE;
	}
	return SLICE_NONE;
}

static void list_missing(const char *text, struct buf *current, struct buf *copy, struct buf *list)
{
	for (const char *at = text; *at; at++) {
		struct slice name = at == text || !is_word_char(at[-1]) ? called_function(at) : SLICE_NONE;
		if (name.n && has_word(current, name) && !has_word(copy, name) && !has_word(list, name))
			buf_printf(list, "%s`%.*s`", list->n ? ", " : "", SLICE_ARG(name));
	}
}

void sdk_reference_note_missing(const struct language *language, struct buf *markdown)
{
	struct workspace w;
	struct err ignored;
	if (!language || workspace_open(&w, &ignored) != 0)
		return;
	struct buf current = BUF_EMPTY, copy = BUF_EMPTY, list = BUF_EMPTY;
	char *home = dlab_home(&ignored);
	for (const struct sdk_file *file = language->sdk; home && w.doc && file->from; file++) {
		append_file(home, "core/sdk/", file->from, &current);
		append_file(w.root, "", file->to, &copy);
	}
	if (copy.n)
		list_missing(buf_cstr(markdown), &current, &copy, &list);
	if (list.n)
		buf_printf(markdown, "\n*Your copy of the SDK lacks %s. `dlab guide upgrading` shows how to update it.*\n",
			buf_cstr(&list));
	if (w.doc && strstr(buf_cstr(markdown), "DLAB_LIST_") && sdk_has_faulty_lists(w.root))
		buf_printf(markdown, "\n*Warning: %s*\n", SDK_FAULTY_LISTS);
	free(home);
	buf_done(&current);
	buf_done(&copy);
	buf_done(&list);
	workspace_close(&w);
}

int sdk_reference_read(const struct language *language, struct buf *out, struct err *e)
{
	struct buf page = BUF_EMPTY;
	int rc = guide_page("sdk", &page, e);
	sdk_reference_filter(slice_of(buf_cstr(&page)), language, out);
	sdk_reference_note_missing(language, out);
	buf_done(&page);
	return rc;
}
