/* cmd_new_lab.c - `dlab new-lab`: for authors. A tiny lab that works, made from core/template/: judge, guide, hints,
 * solutions and wrong solutions, so that an author starts from green. Without --stage, a lab without C instead. */
#include <ctype.h>
#include <dirent.h>
#include <stdlib.h>

#include "authoring/authoring_examples.h"
#include "base/files.h"
#include "base/workspace.h"
#include "cli/command/cmd.h"
#include "judge/folder/lab_folder.h"
#include "learner/catalogue/catalogue.h"
#include "learner/catalogue/lab_search.h"
#include "learner/lessons/manual.h"
#include "learner/workspace/template.h"

extern const struct command cmd_new_lab;

enum { ID_MAX = 30, TITLE_MAX = 60, TEMPLATE_MAX = 1 << 20, POSITION_STEP = 10, POSITION_MAX = 1000000 };

/* @STAGES@ is the stage's folder, @LAB@ the id. */
static const struct { const char *from, *to; } files[] = {
	{ "judge.c.in", "labs/@LAB@/@LAB@.c" },
	{ "guide.md.in", "@STAGES@/@LAB@/guide.md" },
	{ "hints.md.in", "@STAGES@/@LAB@/hints.md" },
	{ "start.txt.in", "@STAGES@/@LAB@/start.txt" },
	{ "position.in", "@STAGES@/@LAB@/position" },
	{ "demo.scenario.in", "@STAGES@/@LAB@/@LAB@.scenario" },
	{ "scenario-limits.json.in", "@STAGES@/@LAB@/scenario-limits.json" },
	{ "solution.py.in", "solutions/@LAB@/python/@LAB@.py" },
	{ "solution.c.in", "solutions/@LAB@/c/@LAB@.c" },
	{ "wrong_alone.py.in", "tests/wrong/@LAB@/local_copy.py" },
	{ "wrong_early.py.in", "tests/wrong/@LAB@/early_reply.py" },
};

struct options {
	int64_t stage;
	const char *title;
};

struct making {
	const char *home;            /* borrowed: the source tree */
	const char *id;
	const struct blank *blanks;  /* of the templates */
};

static int take_option(void *ctx, const struct cmd_option *o, const char *value)
{
	struct options *x = ctx;
	if (strcmp(o->name, "stage") == 0)
		return cmd_number(&cmd_new_lab, o->name, value, 1, STAGE_COUNT, &x->stage);
	for (const char *c = value; *c; c++)
		if (strchr("\"\\*/@%", *c) || iscntrl((unsigned char)*c))
			return cmd_usage(&cmd_new_lab, "--title must be plain text, without any of \" \\ * / @ %%");
	if (!*value || strlen(value) > TITLE_MAX)
		return cmd_usage(&cmd_new_lab, "--title takes 1 to %d bytes", TITLE_MAX);
	x->title = value;
	return 0;
}

/* Where a file goes; owned by the caller. */
static char *target(const struct making *m, const char *to)
{
	char *below = template_line(to, m->blanks), *path = xasprintf("%s/%s", m->home, below);
	free(below);
	return path;
}

static int make_file(const struct making *m, const char *from, const char *to, struct err *e)
{
	struct buf text = BUF_EMPTY, filled = BUF_EMPTY;
	char *source = xasprintf("%s/core/template/%s", m->home, from), *path = target(m, to);
	int rc = file_read(source, TEMPLATE_MAX, &text, e);
	if (rc == 0) {
		template_fill(&filled, buf_as_slice(&text), m->blanks);
		rc = file_write_new(path, buf_as_slice(&filled), e);
	}
	if (rc == 0)
		printf("  %s\n", path + strlen(m->home) + 1);
	buf_done(&text);
	buf_done(&filled);
	free(source);
	free(path);
	return rc;
}

/* All or nothing: an id that is half taken is refused before anything is made. */
static int refuse_taken(const struct making *m)
{
	for (size_t i = 0; i < ARRAY_LEN(files); i++) {
		char *path = target(m, files[i].to);
		bool taken = file_exists(path);
		if (taken)
			cmd_usage(&cmd_new_lab, "%s already exists", path);
		free(path);
		if (taken)
			return EXIT_USAGE;
	}
	return 0;
}

static int make(const struct making *m)
{
	struct err e;
	int rc = refuse_taken(m);
	if (rc != 0)
		return rc;
	printf("Created in %s:\n", m->home);
	for (size_t i = 0; i < ARRAY_LEN(files); i++)
		if (make_file(m, files[i].from, files[i].to, &e) != 0)
			return cmd_world(&e);
	char *overview = target(m, "@STAGES@/README.md");
	rc = file_exists(overview) ? 0 : make_file(m, "stage.md.in", "@STAGES@/README.md", &e);
	free(overview);
	if (rc != 0)
		return cmd_world(&e);
	printf("\nNext steps:\n  make && build/dlab test %s -- python3 solutions/%s/python/%s.py\n", m->id, m->id, m->id);
	printf("  python3 tests/labs/check-labs.py --quick %s\n", m->id);
	printf("labs/README.md explains how to turn this example into your own lab.\n");
	return EXIT_PASSED;
}

/* A position after every lab in the stage's folder, with room to insert others. */
static long next_position(const char *folder)
{
	long last = 0;
	DIR *labs = opendir(folder);
	for (const struct dirent *lab; labs && (lab = readdir(labs));) {
		struct buf text = BUF_EMPTY;
		struct err ignored;
		char *path = xasprintf("%s/%s/position", folder, lab->d_name);
		long position = file_read(path, TEMPLATE_MAX, &text, &ignored) == 0 ? strtol(buf_cstr(&text), NULL, 10) : 0;
		if (position > last && position < POSITION_MAX)
			last = position;
		buf_done(&text);
		free(path);
	}
	if (labs)
		closedir(labs);
	return last + POSITION_STEP;
}

static int make_at(const char *home, const char *id, const struct options *o)
{
	char *folder = stage_folder(home, (int)o->stage);
	char *judge = xasprintf("%s/core/template/judge.c.in", home);
	char *id_c = xstrdup(id), stage[] = { (char)('0' + o->stage), '\0' };
	for (char *c = id_c; *c; c++)
		*c = *c == '-' ? '_' : *c;
	char position[24];
	snprintf(position, sizeof position, "%ld", next_position(folder));
	const struct blank blanks[] = {
		{ .name = "LAB_POSITION", .value = position }, { .name = "STAGE_TITLE", .value = stage_title((int)o->stage) },
		{ .name = "LAB", .value = id }, { .name = "LAB_C", .value = id_c },
		{ .name = "TITLE", .value = o->title ? o->title : "a shared register" },
		{ .name = "STAGE", .value = stage }, { .name = "STAGES", .value = folder + strlen(home) + 1 }, { 0 },
	};
	const struct making m = { .home = home, .id = id, .blanks = blanks };
	int rc = file_exists(judge) ? make(&m) :
		cmd_usage(&cmd_new_lab, "%s is not dlab's source tree. For a lab without C, leave out --stage; otherwise, set "
			"DLAB_HOME to a source checkout", home);
	free(judge);
	free(folder);
	free(id_c);
	return rc;
}

static int make_folder_lab(const char *home, const char *id, const char *title)
{
	struct err e;
	struct buf listing = BUF_EMPTY;
	char *labs = lab_search_folder(), *path = xasprintf("%s/%s", labs, id), *folder = command_quote(path_from_here(path));
	int rc = file_exists(path) ? cmd_usage(&cmd_new_lab, "%s already exists", folder) :
		example_lab_write(home, path, id, title, &listing, &e) != 0 ? cmd_world(&e) : EXIT_PASSED;
	if (rc == EXIT_PASSED)
		printf("Created in %s:\n%s\nNext steps:\n  dlab check-lab %s\n"
			"  dlab test %s -- python3 %s/solution/python/tickets.py\n"
			"`dlab guide own-lab` explains how to turn this example into your own lab.\n", folder, buf_cstr(&listing), folder,
			id, folder);
	buf_done(&listing);
	free(folder);
	free(path);
	free(labs);
	return rc;
}

static int run(int argc, char **argv)
{
	struct options o = { 0 };
	struct cmd_words words;
	struct err e;
	int rc = cmd_parse(&cmd_new_lab, argc, argv, &words, take_option, &o);
	if (rc != 0)
		return rc < 0 ? EXIT_PASSED : rc;
	if (words.n != 1 || words.after)
		return cmd_usage(&cmd_new_lab, "expected a lab id, as in `dlab new-lab gossip`");
	if (!lab_id_is_valid(words.word[0]))
		return cmd_usage(&cmd_new_lab, "an id is 2 to %d lower-case letters, digits and single dashes, "
			"and begins with a letter, not \"%s\"", ID_MAX, words.word[0]);
	if (!o.stage && o.title && strchr(o.title, '#'))
		return cmd_usage(&cmd_new_lab, "--title cannot contain #, which begins a comment in lab.txt");
	if (catalogue_lab(words.word[0]))
		return cmd_usage(&cmd_new_lab, "the lab %s already exists", words.word[0]);
	if (!o.stage && (strcmp(words.word[0], "free") == 0 || strcmp(words.word[0], "labs") == 0))
		return cmd_usage(&cmd_new_lab, "the name %s is reserved; choose another id", words.word[0]);
	if (o.stage && strcmp(words.word[0], "parts") == 0)
		return cmd_usage(&cmd_new_lab, "labs/parts holds the code that labs share; choose another id");
	char *home = dlab_home(&e);
	if (!home)
		return cmd_world(&e);
	rc = o.stage ? make_at(home, words.word[0], &o) : make_folder_lab(home, words.word[0], o.title);
	free(home);
	if (rc == EXIT_PASSED && names_topic_or_stage(words.word[0]))
		fprintf(stderr, "Warning: this lab hides the page that `dlab guide %s` showed.\n", words.word[0]);
	return rc;
}

static const struct cmd_option options[] = {
	{ .name = "stage", .letter = 's', .value = "N", .choices = "1 2 3 4 5 6 7 8 9",
	  .help = "write a lab in C into dlab's source tree, in this stage (1 to 9)" },
	{ .name = "title", .letter = 't', .value = "TEXT",
	  .help = "a short title" },
	{ 0 },
};

const struct command cmd_new_lab = {
	.name = "new-lab",
	.arguments = "ID [--stage N] [--title TEXT]",
	.summary = "For authors: create a lab from a template",
	.help = "Creates labs/ID in the workspace or the current folder: a working lab that needs no C, with tests, a grader\n"
		"in Python, a lesson, hints, a demo, a reference and wrong nodes. See `dlab guide own-lab`.\n\n"
		"With --stage, it creates a lab in C in dlab's source tree instead.\n"
		"That lab passes `make check-labs` and `make lint`. The number in its `position` file orders it\n"
		"within its stage. It is on the main path until you give it a row in core/learner/catalogue/roadmap.c.\n"
		"No existing file is changed. See labs/README.md for the next steps.",
	.options = options,
	.run = run,
};
