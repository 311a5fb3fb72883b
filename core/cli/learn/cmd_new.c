/* cmd_new.c - `dlab new`: a workspace with a starter for every lab, its own or one that is made from its calls.
 *
 *     DIR/dlab.json  README.md  AGENTS.md  .gitignore
 *     DIR/LAB/       the starter: what the learner works on
 *     DIR/dlab.py    the SDK (dlab.h and a Makefile; dlab.go and go.mod), where every lab finds it
 *
 * In Go the workspace is one module named dlab whose root package is the SDK: `import "dlab"` needs no network, no
 * replace and no second module. */
#include <dirent.h>
#include <errno.h>
#include <signal.h>
#include <stdlib.h>
#include <unistd.h>

#include "base/files.h"
#include "base/go_version.h"
#include "base/locked_folder.h"
#include "base/sdk_version.h"
#include "base/style.h"
#include "base/workspace.h"
#include "cli/command/cmd.h"
#include "course/course_copy.h"
#include "course/course_view.h"
#include "course/workspace_course.h"
#include "learner/catalogue/catalogue.h"
#include "learner/catalogue/roadmap.h"
#include "learner/workspace/language.h"
#include "learner/workspace/workspace_labs.h"

extern const struct command cmd_new;

/* --- options --- */

struct options {
	const char *language, *course;
	bool add, main_path, challenge, no_course;
};

static int take_option(void *ctx, const struct cmd_option *o, const char *value)
{
	(void)ctx;
	if (strcmp(o->name, "lang") == 0 && !language_find(value))
		return cmd_usage(&cmd_new, "no starters for \"%s\": choose python, c, go, javascript, typescript, "
			"java, rust, python-threads or goroutines. To use another language, put your own command in dlab.json",
			value);
	return 0;
}

/* --- the workspace --- */

struct making {
	int lock; /* as workspace_lock takes it; or -1 */
	const char *dir;
	const struct language *language;
	bool added;      /* to a workspace that was there */
	bool main_path;  /* without the electives */
	int electives_made;
	char *home;      /* owned: dlab's own files */
	json_t *doc;     /* owned: dlab.json */
	int labs_made, labs_kept, labs_without; /* made now; there before; no starter in the language */
	const struct lab *first; /* of those made */
	char *first_file; /* owned */
};

static char *in_dir(const struct making *m, const char *name)
{
	return xasprintf("%s/%s", m->dir, name);
}

/* dlab.json gets the lab unless it already says how it is started. */
static void add_entry(struct making *m, const char *lab, const char *file)
{
	json_t *labs = json_object_get(m->doc, "labs");
	if (!json_object_get(labs, lab))
		json_object_set_new(labs, lab, language_entry(m->language, lab, file));
}

static int make_lab(struct making *m, const struct lab *lab, struct err *e)
{
	char *to = language_lab_folder(m->language, m->dir, lab->id);
	const json_t *entry = json_get(json_get(m->doc, "labs"), lab->id);
	bool needs_starter = !file_exists(to) || workspace_lacks_program(to, m->language, lab, entry);
	if (entry && !needs_starter) {
		m->labs_kept++;
		free(to);
		return 0;
	}
	int rc = needs_starter ? starter_make(m->home, m->language, lab, workspace_is_challenge(m->doc), to, e) : 1;
	char *file = rc == 1 ? starter_file(to, m->language, lab->id) : NULL;
	if (file) {
		add_entry(m, lab->id, file);
		m->labs_made++;
		m->electives_made += roadmap_is_elective(lab);
		if (!m->first || (!course_followed() && lab->stage < m->first->stage)) {
			free(m->first_file);
			m->first = lab;
			m->first_file = language_fill(m->language->first_file, lab->id, file);
		}
	} else if (rc == 1) {
		rc = err_set(e, "the starter of %s has no %s file", lab->id, m->language->ending);
	} else {
		m->labs_without += rc == 0;
	}
	free(file);
	free(to);
	return rc < 0 ? rc : 0;
}

static int make_labs(struct making *m, struct err *e)
{
	int rc = 0;
	for (const struct lab *const *l = registry_listed(); *l && rc == 0; l++) {
		rc = m->main_path && roadmap_is_elective(*l) ? 0 : make_lab(m, *l, e);
		if (rc == 0)
			rc = workspace_register_lab(m->dir, m->language, *l, json_get(json_get(m->doc, "labs"), (*l)->id), e);
	}
	return rc;
}

/* Makes a file that is not there yet. */
static int make_text(const struct making *m, const char *name, const char *text, struct err *e)
{
	char *path = in_dir(m, name);
	int rc = file_exists(path) ? 0 : file_write_new(path, slice_of(text), e);
	free(path);
	return rc;
}

static void add_stage_labs(struct buf *b, int stage, bool electives)
{
	const char *comma = " ";
	for (const struct lab *l = NULL; (l = roadmap_after(l));)
		if (l->stage == stage && roadmap_is_elective(l) == electives) {
			buf_printf(b, "%s`%s`", comma, l->id);
			comma = ", ";
		}
	buf_str(b, " |");
}

/* The folders are sorted by name, so this table gives their order. */
static void add_roadmap(struct buf *b)
{
	int stage = 0;
	buf_str(b, "\n## Roadmap\n\n| Stage | Main path | Electives |\n|---|---|---|\n");
	for (const struct lab *l = NULL; (l = roadmap_after(l)); stage = l->stage) {
		if (l->stage == stage)
			continue;
		buf_printf(b, "| %d %s |", l->stage, stage_title(l->stage));
		add_stage_labs(b, l->stage, false);
		add_stage_labs(b, l->stage, true);
		buf_char(b, '\n');
	}
	buf_str(b, "\n`dlab next` follows the main path. `dlab next LAB` starts an elective or skips ahead.\n");
}

static int make_readme(const struct making *m, struct err *e)
{
	struct buf b = BUF_EMPTY;
	const struct language *l = m->language;
	const struct course *course = course_followed();
	const char *first = course ? course->assignments[0].lab_id : "echo";
	buf_printf(&b, "# %s, in %s\n\n", course ? course->title : "Distributed systems", l->title);
	buf_printf(&b, "This is a dlab workspace. To start or to continue, run:\n\n"
		"    dlab                # your lesson with its tests, which run when you save\n\n"
		"Or use single commands:\n\n"
		"    dlab next           # your next step, with the commands to run\n"
		"    dlab guide %-8s # read the lesson\n"
		"    dlab test %-9s # run the tests\n"
		"    dlab hint %-9s # get a hint\n"
		"    dlab watch          # rerun the tests whenever you save a file\n\n"
		"| Path | Purpose |\n|---|---|\n", first, first, first);
	char *echo = language_lab_folder(l, NULL, first);
	buf_printf(&b, "| `%s/`, ... | your code: one folder per lab, with starter code |\n", echo);
	free(echo);
	for (const struct sdk_file *f = l->sdk; f->from; f++)
		if (!f->optional)
			buf_printf(&b, "| `%s` | %s |\n", f->to,
				strstr(f->to, ".xml") ? "the project, for your IDE" :
				strstr(f->to, "dlab_validate") ? "the SDK's request validation" :
				strstr(f->to, ".mk") ? "build configuration" : "the SDK; its comments are the API reference");
	for (size_t i = 0; i < ARRAY_LEN(l->texts) && l->texts[i].to; i++)
		buf_printf(&b, "| `%s` | build configuration |\n", l->texts[i].to);
	if (l->contracts)
		buf_printf(&b, "| `%s` | the types of every lab's messages, for your editor |\n", l->contracts);
	if (l->cargo)
		buf_str(&b, "| `Cargo.toml` | the Cargo workspace; open this folder in your editor |\n");
	if (course)
		buf_str(&b, "| `" COURSE_COPIES "/` | your copy of the course; commit it, and do not edit it |\n");
	buf_str(&b, "| `dlab.json` | each lab's build and run commands, which you can edit |\n"
		"| `.dlab/` | your progress and recorded runs |\n\n"
		"`dlab list` shows all labs and your points. `dlab doctor` checks your setup.\n");
	if (course) {
		buf_str(&b, "`dlab course update` gets a newer version of the course, without changing your code.\n\n");
		course_readme_section(&b, course);
	} else {
		buf_str(&b, "`dlab new --add .` adds new labs after an upgrade, without changing your code.\n");
		add_roadmap(&b);
	}
	int rc = make_text(m, "README.md", buf_cstr(&b), e);
	buf_done(&b);
	return rc;
}

/* Only a new workspace gets the file, so that it stays deleted. */
static int make_agents_file(const struct making *m, struct err *e)
{
	struct arena a = { 0 };
	const char *own = course_followed() ? path_join(&a, course_followed()->folder, COURSE_AGENTS_FILE) : NULL;
	const char *from = own && file_exists(own) ? own : path_join(&a, m->home, "core/sdk/AGENTS.md.in");
	int rc = m->added ? 0 : file_copy_new(from, path_join(&a, m->dir, "AGENTS.md"), e);
	arena_done(&a);
	return rc;
}

static int make_files(struct making *m, struct err *e)
{
	const struct language *l = m->language;
	if (make_labs(m, e) != 0 || workspace_copy_sdk(m->home, l, m->dir, e) != 0 || make_agents_file(m, e) != 0)
		return -1;
	for (size_t i = 0; i < ARRAY_LEN(l->texts) && l->texts[i].to; i++) {
		char *text = strcmp(l->texts[i].to, "go.mod") == 0 ? go_module_text() : xstrdup(l->texts[i].text);
		int rc = make_text(m, l->texts[i].to, text, e);
		free(text);
		if (rc != 0)
			return -1;
	}
	char *ignored = xasprintf("/.dlab/\n/bin/\n__pycache__/\n%s", l->ignored ? l->ignored : "");
	int rc = make_readme(m, e) == 0 ? make_text(m, ".gitignore", ignored, e) : -1;
	free(ignored);
	if (rc != 0)
		return -1;
	return m->labs_made ? workspace_write(m->dir, m->doc, e) : 0;
}

/* Moves up what is not in `dir` yet: a folder that counts as empty may have its own .gitignore. */
static int publish(const char *draft, const char *dir, struct err *e)
{
	struct dirent **entries;
	int n = scandir(draft, &entries, NULL, NULL), rc = 0;
	if (n < 0)
		return err_errno(e, "cannot read %s", draft);
	for (int i = 0; i < n; i++) {
		char *from = xasprintf("%s/%s", draft, entries[i]->d_name), *to = xasprintf("%s/%s", dir, entries[i]->d_name);
		if (rc == 0 && !file_exists(to) && rename(from, to) != 0)
			rc = err_errno(e, "cannot create %s", to);
		free(from);
		free(to);
		free(entries[i]);
	}
	free(entries);
	return rc;
}

/* The files are written in a hidden folder, so that after a failure or Ctrl-C the workspace still counts as empty. */
static int make_files_atomically(struct making *m, struct err *e)
{
	const char *dir = m->dir;
	char *state = in_dir(m, ".dlab"), *draft = in_dir(m, ".dlab/new");
	sigset_t all, before;
	m->dir = draft;
	int rc = file_exists(draft) ? tree_remove(draft, e) : 0;
	if (rc == 0)
		rc = folder_make(draft, e) == 0 ? make_files(m, e) : -1;
	m->dir = dir;
	sigfillset(&all);
	sigprocmask(SIG_BLOCK, &all, &before);
	if (rc == 0)
		rc = publish(draft, dir, e);
	tree_remove(draft, &(struct err){ "" });
	rmdir(state);
	sigprocmask(SIG_SETMASK, &before, NULL);
	free(state);
	free(draft);
	return rc;
}

/* --- new or added to --- */

/* 0: go on with m->doc set. EXIT_USAGE or EXIT_WORLD after printing. */
static int begin_new(struct making *m, struct err *e)
{
	if (!file_exists(m->dir) && folder_make(m->dir, e) != 0)
		return cmd_world(e);
	m->lock = folder_wait_for_lock(m->dir);
	int empty = folder_is_empty(m->dir, e);
	if (empty < 0)
		return cmd_world(e);
	if (!empty)
		return cmd_usage(&cmd_new, "%s is not empty; choose a new folder, or use --add to add labs to an existing "
			"workspace", m->dir);
	const char *name = m->language->makefile ? m->language->folder : m->language->name;
	m->doc = json_pack("{s:i, s:s, s:{}}", "format", WORKSPACE_FORMAT, "language", name, "labs");
	return 0;
}

static int begin_added(struct making *m, const char *language, struct err *e)
{
	m->lock = folder_wait_for_lock(m->dir);
	char *path = in_dir(m, "dlab.json");
	bool there = file_exists(path);
	if (there)
		m->doc = workspace_read(path, e);
	int rc = 0;
	if (!there)
		rc = cmd_usage(&cmd_new, "cannot add labs: %s is not a workspace (it has no dlab.json)", m->dir);
	else if (!m->doc || sdk_check_layout(m->dir, e) != 0)
		rc = cmd_usage(&cmd_new, "%s", e->text);
	free(path);
	if (rc != 0)
		return rc;
	const char *own = language ? language : json_get_string(m->doc, "language", "python");
	m->language = language_in_workspace(own, m->dir, m->doc);
	return m->language ? 0 : cmd_usage(&cmd_new, "dlab.json says \"language\": \"%s\", for which there are no starters; "
		"pass --lang python, c, go, javascript, typescript, java or rust", own);
}

/* As a shell reads it. */
static void print_path(const char *path)
{
	char *word = command_quote(path);
	fputs(word, stdout);
	free(word);
}

static void print_done(const struct making *m)
{
	struct style s = style_of(stdout);
	if (m->labs_kept && !m->labs_made) {
		printf("Nothing to add: the workspace already has all %d labs%s.\n", m->labs_kept,
			m->main_path ? " of the main path" : "");
		return;
	}
	printf("%s%s%s %s %d lab%s in %s.\n", s.green, s.pass, s.off, m->added ? "Added" : "Created a workspace with",
		m->labs_made, m->labs_made == 1 ? "" : "s", m->language->title);
	if (course_followed())
		printf("  Course: %s. `dlab list` shows its assignments.\n", course_followed()->title);
	if (m->electives_made)
		printf("  Main path: %d. Electives: %d. `dlab list` shows the roadmap.\n", m->labs_made - m->electives_made,
			m->electives_made);
	printf("\nNext steps:\n");
	if (strcmp(m->dir, ".") != 0) {
		printf("  cd ");
		print_path(m->dir);
		printf("\n");
	}
	if (cmd_find("open"))
		printf("  dlab %-20s %s# the lesson with its tests%s\n\nOr use single commands:\n", "", s.dim, s.off);
	printf("  dlab guide %-14s %s# read the lesson%s\n", m->first->id, s.dim, s.off);
	printf("  dlab test %-15s %s# see it fail, then edit %s%s\n", m->first->id, s.dim, m->first_file, s.off);
	printf("  dlab next %-15s %s# show your next step%s\n", "", s.dim, s.off);
}

/* The course that --course names, or else the installed one. 0, or an exit status after printing. */
static int follow_course(const struct options *o, struct err *e)
{
	char *folder = o->course ? xstrdup(o->course) : o->no_course ? NULL : course_installed();
	if (!folder)
		return 0;
	struct course *c = course_load_source(folder, e);
	free(folder);
	if (!c)
		return o->course ? cmd_usage(&cmd_new, "%s", e->text) : cmd_world(e);
	course_follow(c);
	return o->main_path ? cmd_usage(&cmd_new, "--main-path does not apply to a course, which has no electives") : 0;
}

static int begin(struct making *m, const struct options *o, struct err *e)
{
	int rc = o->add ? begin_added(m, o->language, e) : follow_course(o, e);
	if (rc == 0 && !o->add)
		rc = begin_new(m, e);
	if (rc != 0)
		return rc;
	if (o->add)
		return workspace_course_follow(m->dir, m->doc, e) == 0 ? 0 : cmd_world(e);
	return !course_followed() || workspace_course_stage(m->dir, m->doc, course_followed(), e) == 0 ? 0 : cmd_world(e);
}

static int make(struct making *m, const struct options *o, struct err *e)
{
	m->home = dlab_home(e);
	if (!m->home)
		return cmd_world(e);
	int rc = begin(m, o, e);
	if (rc != 0)
		return rc;
	if (o->challenge)
		json_object_set_new(m->doc, "challenge", json_true());
	if ((o->add ? make_files(m, e) : make_files_atomically(m, e)) != 0)
		return cmd_world(e);
	if (m->labs_made + m->labs_kept == 0) {
		err_set(e, "%s/stages has no starters in %s", m->home, m->language->title);
		return cmd_world(e);
	}
	print_done(m);
	if (sdk_check(m->dir, e) != 0)
		fprintf(stderr, "\nwarning: %s\n", e->text);
	else if (sdk_version_in(m->dir) == 2)
		printf("\nYour SDK copy is from dlab 0.2.0. `dlab guide upgrading` explains how to get the current one.\n");
	return EXIT_PASSED;
}

static int run(int argc, char **argv)
{
	struct options o = { 0 };
	struct cmd_words words;
	struct err e;
	int rc = cmd_parse(&cmd_new, argc, argv, &words, take_option, &o);
	if (rc != 0)
		return rc < 0 ? EXIT_PASSED : rc;
	if (words.n != 1 || words.after || !*words.word[0])
		return cmd_usage(&cmd_new, "expected one folder, as in `dlab new my-labs`");
	if (o.add && o.challenge)
		return cmd_usage(&cmd_new, "--add keeps the workspace's mode; to change that, run `dlab next --challenge` in it");
	if (o.course && o.no_course)
		return cmd_usage(&cmd_new, "choose either --course or --no-course");
	if (o.add && (o.course || o.no_course))
		return cmd_usage(&cmd_new, "--add keeps the workspace's course; to change that, run `dlab course update DIR` in it");
	struct making m = { .lock = -1, .dir = words.word[0], .added = o.add, .main_path = o.main_path,
		.language = language_find(o.language ? o.language : "python") };
	for (size_t n = strlen(m.dir); n > 1 && m.dir[n - 1] == '/'; n--)
		words.word[0][n - 1] = '\0';
	rc = make(&m, &o, &e);
	close(m.lock);
	json_decref(m.doc);
	free(m.home);
	free(m.first_file);
	return rc;
}

static const struct cmd_option options[] = {
	{ .name = "lang", .letter = 'l', .value = "LANGUAGE",
	  .choices = "python c go javascript typescript java rust python-threads goroutines rust-make",
	  OPTION_TEXT(struct options, language),
	  .help = "python (default), c, go, javascript, typescript, java or rust; "
		"python-threads and goroutines use no SDK; "
		"javascript-commonjs uses require, and rust-make needs no Cargo. "
		"With --add, the default is the workspace's language" },
	{ .name = "course", .value = "DIR", .choices = "@folders", OPTION_TEXT(struct options, course),
	  .help = "follow the instructor's course in this folder (default: the course installed with dlab, if any)" },
	{ .name = "no-course", OPTION_FLAG(struct options, no_course),
	  .help = "ignore the installed course, and include every lab" },
	{ .name = "main-path", OPTION_FLAG(struct options, main_path),
	  .help = "leave out the electives; `dlab next LAB` adds one when you want it" },
	{ .name = "challenge", OPTION_FLAG(struct options, challenge),
	  .help = "challenge mode: lessons and starters give the ideas and the contract, but no steps" },
	{ .name = "add", OPTION_FLAG(struct options, add),
	  .help = "add missing labs to an existing workspace; nothing is overwritten" },
	{ 0 },
};

const struct command cmd_new = {
	.name = "new",
	.arguments = "DIR [--lang LANGUAGE] [--course DIR] [--main-path] [--challenge] [--add]",
	.summary = "Create a workspace with starter code for every lab",
	.help = "Creates DIR with one folder per lab, a copy of the SDK, and dlab.json, which holds each lab's build and\n"
		"run commands. To use any other language, put your own commands in dlab.json.",
	.completes = "@folders",
	.options = options,
	.run = run,
};
