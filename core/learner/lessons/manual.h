/* manual.h - the pages of the manual. Every stages/manual/TOPIC.md is one; its first line is "# Title". */
#ifndef DLAB_MANUAL_H
#define DLAB_MANUAL_H

#include "learner/workspace/language.h"

/* `dlab help`, `dlab guide`, the site and the README have the same groups. */
struct manual_group {
	const char *title;
	const char *first_command; /* the group begins with it in all_commands */
	const char *const *topics; /* ends with NULL. A page in no list is in the last group */
};

/* The page that one kind of user reads first. */
struct manual_start {
	const char *topic, *purpose;
};

/* A topic that is the section "## HEADING" of a page. */
struct manual_alias {
	const char *name, *topic, *heading;
};

/* Each ends with an empty row. */
extern const struct manual_group manual_groups[];
extern const struct manual_start manual_starts[];
extern const struct manual_alias manual_aliases[];

struct manual_page {
	char *topic, *title; /* owned */
	const struct manual_group *group;
};

struct manual {
	struct manual_page *pages; /* owned; in the order of manual_groups */
	size_t n;
};

/* Lists the installed pages. The list is empty if dlab's data files are missing. */
void manual_open(struct manual *);
void manual_close(struct manual *);
/* Whether the topic is a page or an alias. */
bool manual_has(const struct manual *, const char *topic);
/* Whether `dlab guide WORD` shows a topic or a stage. A lab of that name would hide it. */
bool names_topic_or_stage(const char *word);
/* Appends the Markdown of a page, or of an alias's section; 0, or -1 and an error. */
[[nodiscard]] int manual_read(const char *topic, struct buf *, struct err *);
/* A terminal cannot follow links. Adds `dlab guide TOPIC` after each link to a page that its text does not name. */
void manual_name_links(struct buf *markdown);
const struct manual_group *manual_group_of(const char *topic);

/* --- sdk_reference.c: adapts the manual's page about the SDK to a language and to a workspace's copy of the SDK --- */
/* Appends the page without what is about other languages: their labelled rows (translations.c), and the list items
 * that begin with their names, as in "- **Go, Java.** ...". With a NULL language, it appends the whole page. */
void sdk_reference_filter(struct slice page, const struct language *, struct buf *out);

/* Appends a paragraph to Markdown if it calls SDK functions that the current workspace's copy lacks. */
void sdk_reference_note_missing(const struct language *, struct buf *markdown);

/* Appends the manual's page, adapted in both ways. */
[[nodiscard]] int sdk_reference_read(const struct language *, struct buf *markdown, struct err *);

/* --- section_index.c: a full-text index of sections, in memory. SQLite's FTS5 stems the words and ranks them by
 * BM25 --- */

#define MANUAL_PAGES_WITH_ENTRIES "glossary systems" /* each item of their lists is a section */
extern const char section_stop_words[];              /* each between spaces; the website ignores them too */

/* The strings are plain text, and borrowed for one call. */
struct indexed_section {
	const char *command; /* shows the section */
	const char *parents; /* the headings above its own */
	const char *heading;
	const char *text; /* in a result: an excerpt */
	double weight;    /* multiplies its score */
};

struct section_index;

/* An error in these two is reported by section_index_search. */
struct section_index *section_index_open(void);
void section_index_add(struct section_index *, const struct indexed_section *);
/* Calls `found` for the best sections, best first. The query is words between spaces, and has no operators. Returns
 * 1 if a section has all its words, 0 if none has, or -1 and an error. One query per index. */
[[nodiscard]] int section_index_search(struct section_index *, const char *query,
	void (*found)(void *ctx, const struct indexed_section *), void *ctx, struct err *);
void section_index_close(struct section_index *);

#endif
