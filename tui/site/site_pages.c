/* site_pages.c - the list of the site's pages and files, and where a link leads. */
#include <glob.h>
#include <stdlib.h>

#include "base/array.h"
#include "base/compare.h"
#include "base/files.h"
#include "base/workspace.h"
#include "course/course_copy.h"
#include "course/course_lesson.h"
#include "course/course_view.h"
#include "demos/demo_cluster.h"
#include "judge/folder/folder_lab.h"
#include "judge/folder/lab_folder.h"
#include "learner/catalogue/catalogue.h"
#include "learner/catalogue/roadmap.h"
#include "learner/lessons/guide.h"
#include "learner/lessons/manual.h"
#include "scenario/lesson_files.h"
#include "site.h"

enum { SOURCE_MAX = 1 << 22 };

/* In the arena; NULL if there is no such file. */
static const char *real_path(struct site *s, const char *path)
{
	char *real = realpath(path, NULL);
	const char *copy = real ? arena_printf(&s->arena, "%s", real) : NULL;
	free(real);
	return copy;
}

/* The title is the source's first line, "# Title". */
static int add_page(struct site *s, struct site_page page, const char *path, struct err *e)
{
	struct buf text = BUF_EMPTY;
	int rc = page.lab ? guide_of_lab(page.lab, &text, e) : file_read(path, SOURCE_MAX, &text, e);
	page.source = rc == 0 ? real_path(s, path) : NULL;
	if (page.source) {
		const char *line = buf_cstr(&text);
		page.title = strncmp(line, "# ", 2) == 0 ?
			arena_printf(&s->arena, "%.*s", (int)strcspn(line + 2, "\n"), line + 2) : page.word;
		HEAP_APPEND(s->pages, s->pages_n, s->pages_cap, page);
	}
	buf_done(&text);
	return rc;
}

static int add_lesson(struct site *s, const char *home, const struct lab *lab, struct err *e)
{
	struct site_page page = { .kind = SITE_LESSON, .word = lab->id, .stage = lab->stage, .lab = lab,
		.file = arena_printf(&s->arena, "lab-%s.html", lab->id) };
	char *own = catalogue_folder(home, lab->id);
	int rc = own ? add_page(s, page, arena_printf(&s->arena, "%s/guide.md", own), e) :
		err_set(e, "there is no folder for %s in %s", lab->id, s->stages);
	free(own);
	return rc;
}

/* A course has its own order, so its lessons come before the stages. */
static int add_course(struct site *s, const char *home, struct err *e)
{
	int rc = course_copy_files(course_followed(), COURSE_FOR_STUDENTS, &s->arena, &s->course_files, e);
	for (const struct lab *lab = NULL; rc == 0 && (lab = roadmap_after(lab));)
		rc = add_lesson(s, home, lab, e);
	return rc;
}

static bool is_in_course(const struct scenario *demo)
{
	return !demo->lab || course_lab(demo->lab);
}

static void filter_demos(struct demo_list *demos, bool (*keep)(const struct scenario *))
{
	size_t n = 0;
	for (size_t i = 0; i < demos->n; i++) {
		if (keep(demos->demo[i]))
			demos->demo[n++] = demos->demo[i];
		else
			scenario_free(demos->demo[i]);
	}
	demos->n = n;
}

static int add_stage(struct site *s, const char *home, int stage, struct err *e)
{
	char *folder = stage_folder(home, stage);
	struct site_page page = { .kind = SITE_STAGE, .word = stage_slug(stage), .stage = stage,
		.file = arena_printf(&s->arena, "stage-%d.html", stage) };
	int rc = add_page(s, page, arena_printf(&s->arena, "%s/README.md", folder), e);
	for (const struct lab *lab = NULL; rc == 0 && (lab = roadmap_after(lab));)
		if (lab->stage == stage && !course_followed())
			rc = add_lesson(s, home, lab, e);
	free(folder);
	return rc;
}

static int add_manual(struct site *s, struct err *e)
{
	struct manual manual;
	int rc = 0;
	manual_open(&manual);
	for (size_t i = 0; rc == 0 && i < manual.n; i++) {
		const char *topic = arena_printf(&s->arena, "%s", manual.pages[i].topic);
		struct site_page page = { .kind = SITE_MANUAL, .word = topic,
			.file = arena_printf(&s->arena, "manual-%s.html", topic) };
		rc = add_page(s, page, arena_printf(&s->arena, "%s/manual/%s.md", s->stages, topic), e);
	}
	manual_close(&manual);
	return rc;
}

static int add_capstone(struct site *s, struct err *e)
{
	glob_t found;
	int rc = 0;
	if (glob(arena_printf(&s->arena, "%s/*/capstone/*.md", s->stages), 0, NULL, &found) != 0)
		return 0;
	for (size_t i = 0; rc == 0 && i < found.gl_pathc; i++) {
		const char *name = strrchr(found.gl_pathv[i], '/') + 1;
		const char *word = arena_printf(&s->arena, "capstone-%.*s", (int)(strlen(name) - strlen(".md")), name);
		struct site_page page = { .kind = SITE_OTHER, .word = word, .file = arena_printf(&s->arena, "%s.html", word) };
		rc = add_page(s, page, found.gl_pathv[i], e);
	}
	globfree(&found);
	return rc;
}

/* A site does not register the study as a lab, but its demo may use the names of its nodes. */
static int add_case_study_demo(struct site *s, const char *folder, struct err *e)
{
	struct lab *lab = lab_folder_read(folder, e);
	if (!lab)
		return -1;
	json_t *node_names = json_pack("{s:s*}", lab->id, lab->node_names);
	demo_list_add_folder(&s->demos, folder, node_names);
	json_decref(node_names);
	lab_folder_free(lab);
	return 0;
}

static int add_case_studies(struct site *s, bool demos, struct err *e)
{
	glob_t found;
	int rc = 0;
	if (lesson_files_find(&found, "case-studies", "*", e) != 0)
		return -1;
	for (size_t i = 0; rc == 0 && i < found.gl_pathc; i++) {
		const char *word = arena_printf(&s->arena, "%s", strrchr(found.gl_pathv[i], '/') + 1);
		struct site_page page = { .kind = SITE_OTHER, .word = word,
			.file = arena_printf(&s->arena, "case-%s.html", word) };
		rc = add_page(s, page, arena_printf(&s->arena, "%s/guide.md", found.gl_pathv[i]), e);
		if (demos && rc == 0)
			rc = add_case_study_demo(s, found.gl_pathv[i], e);
	}
	globfree(&found);
	return rc;
}

int site_open(struct site *s, bool challenge, bool demos, struct err *e)
{
	*s = (struct site){ .challenge = challenge };
	arena_init(&s->arena);
	char *home = dlab_home(e);
	if (!home)
		return -1;
	s->stages = real_path(s, arena_printf(&s->arena, "%s/stages", home));
	int rc = s->stages ? 0 : err_errno(e, "cannot read %s/stages", home);
	if (rc == 0 && course_followed())
		rc = add_course(s, home, e);
	for (int stage = 1; rc == 0 && stage <= STAGE_COUNT; stage++)
		rc = stage_is_listed(stage) ? add_stage(s, home, stage, e) : 0;
	free(home);
	if (demos)
		demo_list_open(&s->demos);
	filter_demos(&s->demos, demo_is_installed);
	if (rc != 0 || add_manual(s, e) != 0 || add_capstone(s, e) != 0 || add_case_studies(s, demos, e) != 0)
		return -1;
	if (course_followed())
		filter_demos(&s->demos, is_in_course);
	return *s->demos.problem.text ? err_set(e, "%s", s->demos.problem.text) : 0;
}

void site_close(struct site *s)
{
	for (size_t i = 0; i < s->files_n; i++)
		buf_done(&s->files[i].text);
	free(s->files);
	free(s->pages);
	buf_done(&s->search);
	demo_list_close(&s->demos);
	arena_done(&s->arena);
}

void site_add_file(struct site *s, const char *name, struct buf *text)
{
	HEAP_APPEND(s->files, s->files_n, s->files_cap, (struct site_file){ arena_printf(&s->arena, "%s", name), *text });
	*text = BUF_EMPTY;
}

const struct site_page *site_page_named(const struct site *s, struct slice word)
{
	int64_t number;
	bool numbered = slice_int(word, &number);
	for (const struct site_page *p = s->pages; p < s->pages + s->pages_n; p++)
		if (numbered ? p->kind == SITE_STAGE && p->stage == number : slice_is(word, p->word))
			return p;
	return NULL;
}

const char *site_demo_file(struct site *s, const struct scenario *demo)
{
	return arena_printf(&s->arena, "demo-%s.html", demo->name);
}

/* --- links --- */

/* The path below stages/ or the course's folder, in the arena; NULL unless it is a picture that may be published. */
static char *picture_name(struct site *s, const char *path)
{
	size_t root = strlen(s->stages);
	const char *ending = path_extension(path);
	for (size_t i = 0; i < s->course_files.n && *ending && word_in(ending, ".svg .png .jpg .jpeg .gif"); i++)
		if (strcmp(path, path_join(&s->arena, course_followed()->folder, s->course_files.path[i])) == 0)
			return arena_printf(&s->arena, "course/%s", s->course_files.path[i]);
	if (strncmp(path, s->stages, root) != 0 || path[root] != '/' || strcmp(ending, ".svg") != 0)
		return NULL;
	return arena_printf(&s->arena, "%s", path + root + 1);
}

/* stages/04-consensus/raft/figures/a.svg becomes 04-consensus-raft-figures-a.svg. */
static const char *add_picture(struct site *s, const char *path)
{
	char *name = picture_name(s, path);
	if (!name)
		return NULL;
	for (char *slash = name; (slash = strchr(slash, '/'));)
		*slash = '-';
	for (size_t i = 0; i < s->files_n; i++)
		if (strcmp(s->files[i].name, name) == 0)
			return name;
	struct buf picture = BUF_EMPTY;
	bool found = file_read(path, SOURCE_MAX, &picture, &(struct err){ "" }) == 0;
	if (found)
		site_add_file(s, name, &picture);
	buf_done(&picture);
	return found ? name : NULL;
}

/* A folder stands for its README.md or guide.md. */
static const struct site_page *page_at(const struct site *s, const char *path)
{
	size_t n = strlen(path);
	for (const struct site_page *p = s->pages; p < s->pages + s->pages_n; p++)
		if (strncmp(p->source, path, n) == 0 &&
		    (!p->source[n] || strcmp(p->source + n, "/README.md") == 0 || strcmp(p->source + n, "/guide.md") == 0))
			return p;
	return NULL;
}

const char *site_resolve(struct site *s, const struct site_page *from, struct slice link)
{
	const char *text = arena_printf(&s->arena, "%.*s", SLICE_ARG(link));
	if (*text == '#' || starts_with(text, "https://") || starts_with(text, "http://"))
		return text;
	char *own = from->lab ? course_lesson_file(text) : NULL;
	const char *picture = own ? add_picture(s, own) : NULL;
	free(own);
	if (picture)
		return picture;
	int folder = (int)(strrchr(from->source, '/') - from->source), file = (int)strcspn(text, "#");
	const char *path = real_path(s, arena_printf(&s->arena, "%.*s/%.*s", folder, from->source, file, text));
	const struct site_page *page = path ? page_at(s, path) : NULL;
	if (page)
		return arena_printf(&s->arena, "%s%s", page->file, text + file);
	return path ? add_picture(s, path) : NULL;
}
