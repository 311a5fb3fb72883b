#include "guide.h"

#include <stdlib.h>

#include "base/compare.h"
#include "base/files.h"
#include "base/markdown_source.h"
#include "base/workspace.h"
#include "course/course_lesson.h"
#include "learner/catalogue/catalogue.h"

enum { GUIDE_MAX = 1 << 20 };

/* A file in a folder, both owned here; a folder that is NULL is missing. */
static int read_and_free(char *folder, const char *name, struct buf *text, struct err *e)
{
	char *path = folder ? xasprintf("%s/%s", folder, name) : NULL;
	int rc = path ? markdown_source_read(path, GUIDE_MAX, text, e) : -1;
	free(path);
	free(folder);
	return rc;
}

static int read_lesson(const struct lab *lab, struct buf *text, struct err *e)
{
	int overridden = course_lesson_read(lab, text, e);
	if (overridden)
		return overridden < 0 ? -1 : 0;
	char *home = dlab_home(e);
	if (!home)
		return -1;
	err_set(e, "there is no folder for %s in %s/stages", lab->id, home);
	char *folder = catalogue_folder(home, lab->id);
	free(home);
	return read_and_free(folder, "guide.md", text, e);
}

/* Markdown numbers a list's items consecutively, but a part may have the rules 1 to 4, and 25. */
int guide_of_lab(const struct lab *lab, struct buf *text, struct err *e)
{
	struct buf source = BUF_EMPTY;
	int rc = read_lesson(lab, &source, e);
	long previous = 0; /* 0: not in a list */
	bool fenced = false;
	for (struct slice rest = slice_of(buf_cstr(&source)); rest.n;) {
		struct slice line = guide_take_line(&rest, &fenced);
		char *end;
		long number = strtol(line.s, &end, 10);
		if (!fenced && *line.s != ' ' && *line.s != '\n') {
			number = number > 0 && strncmp(end, ". ", 2) == 0 ? number : 0;
			buf_str(text, previous && number - previous > 1 ? GUIDE_LIST_BREAK : "");
			previous = number;
		}
		buf_slice(text, line);
	}
	buf_done(&source);
	return rc;
}

int guide_of_stage(int stage, struct buf *text, struct err *e)
{
	char *home = dlab_home(e);
	if (!home)
		return -1;
	char *folder = stage_folder(home, stage);
	free(home);
	return read_and_free(folder, "README.md", text, e);
}

int guide_page(const char *name, struct buf *text, struct err *e)
{
	char *home = dlab_home(e);
	if (!home)
		return -1;
	char *file = xasprintf("stages/manual/%s.md", name);
	int rc = read_and_free(home, file, text, e);
	free(file);
	return rc;
}

/* --- parts --- */

static struct slice first_line(struct slice text)
{
	const char *end = memchr(text.s, '\n', text.n);
	return (struct slice){ text.s, end ? (size_t)(end - text.s) + 1 : text.n };
}

struct slice guide_take_line(struct slice *text, bool *fenced)
{
	struct slice line = first_line(*text);
	*text = (struct slice){ text->s + line.n, text->n - line.n };
	*fenced ^= slice_starts_with(line, "```");
	return line;
}

struct slice guide_part_named(struct slice heading)
{
	const char *comma = slice_starts_with(heading, "## Part ") ? memmem(heading.s, heading.n, ", ", 2) : NULL;
	const char *colon = comma ? memchr(comma, ':', (size_t)(heading.s + heading.n - comma)) : NULL;
	return colon ? (struct slice){ comma + 2, (size_t)(colon - comma - 2) } : SLICE("");
}

/* "## Part 2, log: one log" is the heading of `log`. */
static bool heads_part(struct slice line, const char *part)
{
	const char *comma = slice_starts_with(line, "## Part ") ? memchr(line.s, ',', line.n) : NULL;
	if (!comma)
		return false;
	struct slice rest = { comma + 1, (size_t)(line.s + line.n - comma - 1) };
	while (rest.n && *rest.s == ' ')
		rest = (struct slice){ rest.s + 1, rest.n - 1 };
	return slice_starts_with(rest, part) && rest.n > strlen(part) && rest.s[strlen(part)] == ':';
}

/* From the heading that `heads` says is the one, up to the next. */
static struct slice find_section(struct slice text, bool (*heads)(struct slice, const char *), const char *name)
{
	struct slice found = { NULL, 0 };
	bool in_code = false;
	while (text.n) {
		struct slice line = first_line(text);
		if (slice_starts_with(line, "```"))
			in_code = !in_code;
		if (!in_code && slice_starts_with(line, "## ")) {
			if (found.s)
				break;
			if (heads(line, name))
				found.s = line.s;
		}
		found.n += found.s ? line.n : 0;
		text = (struct slice){ text.s + line.n, text.n - line.n };
	}
	return found;
}

struct slice guide_part(struct slice text, const char *part)
{
	return find_section(text, heads_part, part);
}

static bool heads_section(struct slice line, const char *name)
{
	size_t n = strlen(name);
	return line.n == n + 4 && memcmp(line.s + 3, name, n) == 0;
}

struct slice guide_section(struct slice text, const char *name)
{
	struct slice all = find_section(text, heads_section, name);
	size_t head = all.n ? first_line(all).n : 0;
	return (struct slice){ all.s + head, all.n - head };
}

/* --- lists --- */

/* Behind the mark of an item, "- " or "2. "; 0: it is none. */
static size_t item_mark(struct slice line)
{
	size_t digits = 0;
	while (digits < line.n && line.s[digits] >= '0' && line.s[digits] <= '9')
		digits++;
	if (slice_starts_with(line, "- "))
		return 2;
	return digits && digits + 1 < line.n && line.s[digits] == '.' && line.s[digits + 1] == ' ' ? digits + 2 : 0;
}

static void add_words(struct buf *b, struct slice line)
{
	while (line.n && (line.s[line.n - 1] == '\n' || line.s[line.n - 1] == ' '))
		line.n--;
	while (line.n && *line.s == ' ')
		line = (struct slice){ line.s + 1, line.n - 1 };
	buf_slice(b, line);
}

bool guide_next_item(struct slice *section, struct buf *b)
{
	bool inside = false;
	while (section->n) {
		struct slice line = first_line(*section);
		size_t mark = item_mark(line);
		if (inside && !slice_starts_with(line, " "))
			break;
		if (inside)
			buf_char(b, ' ');
		if (inside || mark)
			add_words(b, (struct slice){ line.s + mark, line.n - mark });
		inside |= mark > 0;
		*section = (struct slice){ section->s + line.n, section->n - line.n };
	}
	return inside;
}
