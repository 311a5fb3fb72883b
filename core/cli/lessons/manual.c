#include "manual.h"

#include <dirent.h>
#include <stdlib.h>

#include "guide.h"
#include "workspace.h"

/* Topics are pasted into completion scripts, so only plain names count. */
static size_t topic_length(const char *file)
{
	return strspn(file, "abcdefghijklmnopqrstuvwxyz0123456789-");
}

static int is_page(const struct dirent *entry)
{
	size_t n = topic_length(entry->d_name);
	return n > 0 && strcmp(entry->d_name + n, ".md") == 0;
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
	int count = folder ? scandir(folder, &files, is_page, alphasort) : 0;
	*m = (struct manual){ .pages = count > 0 ? xcalloc((size_t)count, sizeof *m->pages) : NULL };
	for (int i = 0; i < count; i++) {
		char *topic = xasprintf("%.*s", (int)topic_length(files[i]->d_name), files[i]->d_name);
		m->pages[m->n++] = (struct manual_page){ topic, read_title(topic) };
		free(files[i]);
	}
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
	return false;
}
