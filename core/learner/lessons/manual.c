#include "manual.h"

#include <dirent.h>
#include <stdlib.h>
#include <strings.h>

#include "base/workspace.h"
#include "learner/catalogue/catalogue.h"
#include "guide.h"

#define TOPICS(...) ((const char *const[]){ __VA_ARGS__, NULL })

const struct manual_group manual_groups[] = {
	{ "Learn", "new",
	  TOPICS("workspace", "install", "testing", "sdk", "go", "java", "javascript", "typescript", "rust",
		"protocol", "bench", "quiz", "capstone", "serving", "data", "glossary", "systems") },
	{ "Debug", "replay",
	  TOPICS("debugging", "troubleshooting", "dashboard", "live", "pictures", "faults", "fault-models", "limits",
		"reports", "fast-starts") },
	{ "Teach", "course",
	  TOPICS("course", "grading", "gradebook", "autograders", "sandbox", "classroom", "scenarios", "own-lab") },
	{ "Other tools", "maelstrom",
	  TOPICS("maelstrom", "mit", "histories", "real-servers", "virtual-time", "docker", "performance", "upgrading") },
	{ 0 },
};

const struct manual_start manual_starts[] = {
	{ "workspace", "learn at your own pace" },
	{ "course", "run and grade a course" },
	{ "classroom", "show live demos in a lecture" },
	{ 0 },
};

const struct manual_alias manual_aliases[] = {
	{ "container", "install", "The course container" },
	{ "debugger", "debugging", "Using a debugger" },
	{ "explore", "faults", "Exploring fault schedules" },
	{ "graders", "own-lab", "Grader programs" },
	{ 0 },
};

static const struct manual_alias *find_alias(struct slice name)
{
	for (const struct manual_alias *a = manual_aliases; a->name; a++)
		if (slice_is(name, a->name))
			return a;
	return NULL;
}

/* The length of the group's list if the topic is not in it. */
static int position_in(const struct manual_group *g, const char *topic)
{
	int i = 0;
	while (g->topics[i] && strcmp(g->topics[i], topic) != 0)
		i++;
	return i;
}

const struct manual_group *manual_group_of(const char *topic)
{
	const struct manual_group *g = manual_groups;
	while (g[1].title && !g->topics[position_in(g, topic)])
		g++;
	return g;
}

static int compare_pages(const void *left, const void *right)
{
	const struct manual_page *a = left, *b = right;
	if (a->group != b->group)
		return a->group < b->group ? -1 : 1;
	int order = position_in(a->group, a->topic) - position_in(b->group, b->topic);
	return order ? order : strcmp(a->topic, b->topic);
}

/* Topics are pasted into completion scripts, so only plain names count. */
static size_t topic_length(const char *file)
{
	return strspn(file, "abcdefghijklmnopqrstuvwxyz0123456789-");
}

/* An installation over an older one can still have a file with the name of an alias. */
static int is_page(const struct dirent *entry)
{
	size_t n = topic_length(entry->d_name);
	return n > 0 && strcmp(entry->d_name + n, ".md") == 0 && !find_alias((struct slice){ entry->d_name, n });
}

static char *read_title(const char *topic)
{
	struct buf text = BUF_EMPTY;
	struct err ignored;
	bool titled = guide_page(topic, &text, &ignored) == 0 && strncmp(buf_cstr(&text), "# ", 2) == 0;
	const char *line = titled ? text.s + 2 : topic;
	char *title = xasprintf("%.*s", (int)strcspn(line, "\r\n"), line);
	buf_done(&text);
	return title;
}

void manual_open(struct manual *m)
{
	struct err ignored;
	struct dirent **files = NULL;
	char *home = dlab_home(&ignored);
	char *folder = home ? xasprintf("%s/stages/manual", home) : NULL;
	int count = folder ? scandir(folder, &files, is_page, NULL) : 0;
	*m = (struct manual){ .pages = count > 0 ? xcalloc((size_t)count, sizeof *m->pages) : NULL };
	for (int i = 0; i < count; i++) {
		char *topic = xasprintf("%.*s", (int)topic_length(files[i]->d_name), files[i]->d_name);
		m->pages[m->n++] = (struct manual_page){ topic, read_title(topic), manual_group_of(topic) };
		free(files[i]);
	}
	if (m->n > 0)
		qsort(m->pages, m->n, sizeof *m->pages, compare_pages);
	free(files);
	free(folder);
	free(home);
}

void manual_close(struct manual *m)
{
	for (size_t i = 0; i < m->n; i++) {
		free(m->pages[i].topic);
		free(m->pages[i].title);
	}
	free(m->pages);
	*m = (struct manual){ 0 };
}

bool manual_has(const struct manual *m, const char *topic)
{
	for (size_t i = 0; i < m->n; i++)
		if (strcmp(m->pages[i].topic, topic) == 0)
			return true;
	return find_alias(slice_of(topic)) != NULL;
}

bool names_topic_or_stage(const char *word)
{
	struct manual manual;
	manual_open(&manual);
	bool found = manual_has(&manual, word);
	manual_close(&manual);
	for (int stage = 1; stage <= STAGE_COUNT; stage++)
		found |= strcmp(stage_slug(stage), word) == 0;
	return found;
}

int manual_read(const char *topic, struct buf *out, struct err *e)
{
	const struct manual_alias *alias = find_alias(slice_of(topic));
	if (!alias)
		return guide_page(topic, out, e);
	struct buf page = BUF_EMPTY;
	int rc = guide_page(alias->topic, &page, e);
	if (rc == 0) {
		buf_printf(out, "# %s\n", alias->heading);
		buf_slice(out, guide_section(buf_as_slice(&page), alias->heading));
		buf_printf(out, "\n---\n\nThis is a section of `dlab guide %s`.\n", alias->topic);
	}
	buf_done(&page);
	return rc;
}

/* `target` follows the "](" of a link that begins after `from`. */
static void name_link(const char *from, const char *target, struct buf *out)
{
	size_t n = topic_length(target);
	if (n == 0 || strncmp(target + n, ".md", 3) != 0)
		return;
	for (const char *text = target - 1; text > from && *text != '['; text--)
		if (strncasecmp(text, target, n) == 0)
			return;
	buf_printf(out, " (`dlab guide %.*s`)", (int)n, target);
}

void manual_name_links(struct buf *markdown)
{
	struct buf out = BUF_EMPTY;
	const char *rest = buf_cstr(markdown);
	for (const char *link, *end; (link = strstr(rest, "](")) && (end = strchr(link, ')')); rest = end + 1) {
		buf_slice(&out, (struct slice){ rest, (size_t)(end + 1 - rest) });
		name_link(rest, link + 2, &out);
	}
	buf_str(&out, rest);
	buf_done(markdown);
	*markdown = out;
}
