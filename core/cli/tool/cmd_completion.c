/* cmd_completion.c - `dlab completion`: scripts for bash and zsh, made from the same tables as the program.
 *
 * The scripts are core/template/completion.*.in, which the program carries in it; here they get their tables. */
#include <stdio.h>

#include "base/file_list.h"
#include "cli/command/cmd.h"
#include "course/course_view.h"
#include "course/workspace_course.h"
#include "judge/play/live/scenario_files.h"
#include "learner/catalogue/catalogue.h"
#include "learner/lessons/manual.h"
#include "learner/workspace/template.h"

static const unsigned char completion_bash[] = {
#embed "../../template/completion.bash.in" suffix(, 0)
};
static const unsigned char completion_zsh[] = {
#embed "../../template/completion.zsh.in" suffix(, 0)
};
static const unsigned char completion_runs[] = {
#embed "../../template/completion.runs.in" suffix(, 0)
};

extern const struct command cmd_completion;

/* --- what is known of labs and commands --- */

static void add_labs(struct buf *b)
{
	for (const struct lab *const *l = registry_known(); *l; l++)
		buf_printf(b, "%s%s", l == registry_known() ? "" : " ", (*l)->id);
}

static void add_tests(struct buf *b)
{
	for (const struct lab *const *l = registry_known(); *l; l++) {
		buf_printf(b, "%s) tests='", (*l)->id);
		for (const struct test *t = NULL; (t = catalogue_next_test(*l, t));)
			buf_printf(b, "%s%s", t == (*l)->tests ? "" : " ", t->id);
		buf_str(b, "' ;;\n");
	}
}

/* But not what is a test's name already, and means the same. */
static void add_parts(struct buf *b)
{
	for (const struct lab *const *l = registry_known(); *l; l++) {
		buf_printf(b, "%s) parts='", (*l)->id);
		for (const struct part *p = NULL; (p = catalogue_next_part(*l, p));) {
			size_t tests = 0;
			for (const struct test *t = (*l)->tests; t->id; t++)
				tests += t->part == p;
			if (tests > 1 || !catalogue_test(*l, p->id))
				buf_printf(b, "%s%s ", p->id, catalogue_test(*l, p->id) ? "-" : "");
		}
		if ((*l)->optional)
			buf_printf(b, "%s ", (*l)->optional->part->id);
		buf_str(b, "' ;;\n");
	}
}

/* What can be read beside the labs' guides (cmd_guide.c). */
static void add_pages(struct buf *b)
{
	int last = 0;
	for (const struct lab *const *l = registry_known(); *l; l++)
		if ((*l)->stage > last)
			buf_printf(b, "%s ", stage_slug(last = (*l)->stage));
	struct manual manual;
	manual_open(&manual);
	for (size_t i = 0; i < manual.n; i++)
		buf_printf(b, "%s%s", i ? " " : "", manual.pages[i].topic);
	manual_close(&manual);
	for (const struct manual_alias *a = manual_aliases; a->name; a++)
		buf_printf(b, " %s", a->name);
}

#define DEMOS_AND_FILES "@demos @files"

static void add_demos(struct buf *b)
{
	struct demo_list demos;
	demo_list_open(&demos);
	for (size_t i = 0; i < demos.n; i++)
		buf_printf(b, "%s%s", i ? " " : "", demos.demo[i]->name);
	demo_list_close(&demos);
}

/* --- bash --- */

static void add_bash_names(struct buf *b)
{
	for (const struct command *const *c = all_commands; *c; c++)
		buf_printf(b, "%s%s", c == all_commands ? "" : " ", (*c)->name);
}

static void add_bash_takes(struct buf *b, const struct command *c)
{
	bool demos = c->completes && strcmp(c->completes, DEMOS_AND_FILES) == 0;
	buf_printf(b, "'%s') echo '", c->name);
	if (demos)
		add_demos(b);
	buf_printf(b, "%s' ;;\n'%s --') echo '--help", demos ? " @files" : c->completes ? c->completes : "", c->name);
	for (const struct cmd_option *o = c->options; o && o->name; o++)
		buf_printf(b, " --%s", o->name);
	buf_str(b, "' ;;\n");
	for (const struct cmd_option *o = c->options; o && o->name; o++) {
		if (!o->value)
			continue;
		buf_printf(b, "'%s --%s'", c->name, o->name);
		if (o->letter)
			buf_printf(b, "|'%s -%c'", c->name, o->letter);
		buf_printf(b, ") echo '%s' ;;\n", o->choices ? o->choices : "");
	}
}

/* --- zsh --- */

/* Inside '...' of an _arguments specification. */
static void add_zsh_text(struct buf *b, const char *s)
{
	for (; *s; s++) {
		if (*s == '\'')
			buf_str(b, "'\\''");
		else if (strchr("[]:\\", *s))
			buf_printf(b, "\\%c", *s);
		else
			buf_char(b, *s);
	}
}

static void add_zsh_names(struct buf *b)
{
	for (const struct command *const *c = all_commands; *c; c++) {
		buf_printf(b, "'%s:", (*c)->name);
		add_zsh_text(b, (*c)->summary);
		buf_str(b, "'\n");
	}
}

static const char *zsh_action(const char *choices)
{
	static const struct { const char *name, *action; } actions[] = {
		{ "@labs", "_dlab_lab" }, { "@tests", "_dlab_test" }, { "@labs @tests", "_dlab_lab_or_test" },
		{ "@labs @parts", "_dlab_lab_or_part" },
		{ "@parts @tests", "_dlab_part_or_test" }, { "@pages @labs @parts", "_dlab_page_or_part" },
		{ "@runs", "_dlab_run" }, { "@files", "_files" }, { "@folders", "_files -/" }, { "@commands", "_dlab_command" },
	};
	for (size_t i = 0; i < ARRAY_LEN(actions); i++)
		if (strcmp(actions[i].name, choices) == 0)
			return actions[i].action;
	return NULL;
}

static void add_zsh_choices(struct buf *b, const char *choices)
{
	if (choices && strcmp(choices, DEMOS_AND_FILES) == 0) {
		buf_str(b, "{_files; compadd ");
		add_demos(b);
		buf_str(b, "}");
		return;
	}
	const char *action = choices ? zsh_action(choices) : " ";
	buf_printf(b, action ? "%s" : "(%s)", action ? action : choices);
}

static void add_zsh_option(struct buf *b, const struct cmd_option *o)
{
	const char *value = o->value ? "=" : "";
	if (o->letter)
		buf_printf(b, "\t'(-%c --%s)'{-%c%s,--%s%s}'[", o->letter, o->name, o->letter, o->value ? "+" : "", o->name, value);
	else
		buf_printf(b, "\t'--%s%s[", o->name, value);
	add_zsh_text(b, o->help);
	buf_char(b, ']');
	if (o->value) {
		buf_printf(b, ":%s:", o->value);
		add_zsh_choices(b, o->choices);
	}
	buf_str(b, "'\n");
}

static void add_zsh_takes(struct buf *b, const struct command *c)
{
	buf_printf(b, "%s) takes=(\n", c->name);
	for (const struct cmd_option *o = c->options; o && o->name; o++)
		add_zsh_option(b, o);
	if (c->completes) {
		buf_str(b, "\t'*: :");
		add_zsh_choices(b, c->completes);
		buf_str(b, "'\n");
	}
	buf_str(b, ") ;;\n");
}

/* --- the scripts --- */

struct shell {
	const char *name, *script; /* the script has blanks */
	void (*add_names)(struct buf *);
	void (*add_takes)(struct buf *, const struct command *);
};

static const struct shell shells[] = {
	{ "bash", (const char *)completion_bash, add_bash_names, add_bash_takes },
	{ "zsh", (const char *)completion_zsh, add_zsh_names, add_zsh_takes },
};

/* Without a newline at its end, which the template has. */
static const char *lines(struct buf *b)
{
	b->n -= b->n && b->s[b->n - 1] == '\n';
	return buf_cstr(b);
}

static void print_script(const struct shell *shell)
{
	struct buf labs = BUF_EMPTY, tests = BUF_EMPTY, parts = BUF_EMPTY, pages = BUF_EMPTY, runs = BUF_EMPTY;
	struct buf names = BUF_EMPTY, takes = BUF_EMPTY, script = BUF_EMPTY;
	add_labs(&labs);
	add_tests(&tests);
	add_parts(&parts);
	add_pages(&pages);
	buf_str(&runs, (const char *)completion_runs);
	shell->add_names(&names);
	for (const struct command *const *c = all_commands; *c; c++)
		shell->add_takes(&takes, *c);
	template_fill(&script, slice_of(shell->script), (const struct blank[]){
		{ .name = "VERSION", .value = DLAB_VERSION },
		{ .name = "LABS", .value = lines(&labs) },
		{ .name = "TESTS", .value = lines(&tests) },
		{ .name = "PARTS", .value = lines(&parts) },
		{ .name = "PAGES", .value = buf_cstr(&pages) },
		{ .name = "RUNS", .value = lines(&runs) },
		{ .name = "COMMANDS", .value = lines(&names) },
		{ .name = "TAKES", .value = lines(&takes) },
		{ 0 } });
	fwrite(script.s, 1, script.n, stdout);
	struct buf *all[] = { &labs, &tests, &parts, &pages, &runs, &names, &takes, &script };
	for (size_t i = 0; i < ARRAY_LEN(all); i++)
		buf_done(all[i]);
}

/* The scripts serve every folder, so they ask for the names in a course. Prints nothing and fails outside one. */
static int print_words(const char *kind, const struct cmd_words *words)
{
	struct err e;
	if (!word_in(kind, "labs tests parts") || words->n > 1)
		return cmd_usage(&cmd_completion, "--words takes labs, tests LAB or parts LAB");
	if (course_follow_here(false, false, &e) != 0)
		return cmd_world(&e);
	if (!course_followed())
		return EXIT_FAILED;
	const struct lab *lab = words->n ? course_lab(words->word[0]) : NULL;
	for (const struct lab *const *l = registry_listed(); *kind == 'l' && *l; l++)
		printf("%s ", (*l)->id);
	for (const struct test *t = NULL; lab && *kind == 't' && (t = catalogue_next_test(lab, t));)
		printf("%s ", t->id);
	for (const struct part *p = NULL; lab && *kind == 'p' && (p = catalogue_next_part(lab, p));)
		printf("%s%s ", p->id, catalogue_test(lab, p->id) ? "-" : "");
	putchar('\n');
	return EXIT_PASSED;
}

static int take_option(void *ctx, const struct cmd_option *o, const char *value)
{
	(void)o;
	*(const char **)ctx = value;
	return 0;
}

static int run(int argc, char **argv)
{
	struct cmd_words words;
	const char *kind = NULL;
	int rc = cmd_parse(&cmd_completion, argc, argv, &words, take_option, (void *)&kind);
	if (rc != 0)
		return rc < 0 ? EXIT_PASSED : rc;
	if (kind)
		return print_words(kind, &words);
	if (words.n != 1 || words.after)
		return cmd_usage(&cmd_completion, "expected a shell: bash or zsh");
	for (size_t i = 0; i < ARRAY_LEN(shells); i++)
		if (strcmp(words.word[0], shells[i].name) == 0) {
			print_script(&shells[i]);
			return EXIT_PASSED;
		}
	return cmd_usage(&cmd_completion, "unsupported shell \"%s\": choose bash or zsh", words.word[0]);
}

static const struct cmd_option options[] = {
	{ .name = "words", .value = "KIND", .choices = "labs tests parts",
	  .help = "for the scripts: print the labs of the workspace's course, or the tests or parts of the lab that follows" },
	{ 0 },
};

const struct command cmd_completion = {
	.name = "completion",
	.arguments = "bash|zsh",
	.summary = "Print a shell completion script",
	.help = "bash: add `source <(dlab completion bash)` to ~/.bashrc. zsh: add `source <(dlab completion zsh)` to\n"
		"~/.zshrc, after compinit. `make install` installs both scripts system-wide.",
	.completes = "bash zsh",
	.options = options,
	.run = run,
};
