/* cmd_guide.c - `dlab guide`: what there is to read; a stage, a lab, a part of it, or another page. */
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>

#include "base/file_list.h"
#include "base/markdown.h"
#include "base/pager.h"
#include "cli/command/cmd.h"
#include "course/course_view.h"
#include "judge/lab/workload_labs.h"
#include "learner/catalogue/catalogue.h"
#include "learner/lessons/guide.h"
#include "learner/lessons/lesson_rules.h"
#include "learner/lessons/lesson_view.h"
#include "learner/lessons/manual.h"
#include "guide_search.h"

extern const struct command cmd_guide;

enum { QUERY_MAX = 1000 };

struct options {
	bool raw, guided, protocol;
	const char *search; /* or NULL */
	const char *answer; /* "guess", "break" or NULL */
	const char *rules;  /* numbers, separated by commas; or NULL */
	const char *for_lab; /* an option that was given and applies only to lessons, or NULL */
	const char *lang;   /* the value of --lang, or NULL */
	struct lesson_view view;
};

/* If it is the workspace's language, the workspace's layout still applies. */
static int take_language(struct options *x, const char *name)
{
	const struct language *named = language_find(name), *here = x->view.language;
	if (!named && strcmp(name, "all") != 0)
		return cmd_usage(&cmd_guide, "--lang takes python, c, go, javascript, typescript, java, rust or all, "
			"not \"%s\"", name);
	x->lang = name;
	x->view.language = here && language_of_solutions(here->name) == named ? here : named;
	return 0;
}

static int take_option(void *ctx, const struct cmd_option *o, const char *value)
{
	struct options *x = ctx;
	if (word_in(o->name, "search raw"))
		return 0;
	if (strcmp(o->name, "lang") == 0)
		return take_language(x, value);
	x->for_lab = o->name;
	if (word_in(o->name, "challenge guided"))
		x->view.challenge = strcmp(o->name, "challenge") == 0;
	if (!!x->answer + !!x->rules + x->protocol > 1)
		return cmd_usage(&cmd_guide, "choose one of --answer, --rule and --protocol");
	if (x->answer && strcmp(x->answer, "guess") != 0 && strcmp(x->answer, "break") != 0)
		return cmd_usage(&cmd_guide, "--answer takes guess or break, not \"%s\"", x->answer);
	return 0;
}

/* --- what there is --- */

static void list_stage(struct buf *b, int stage)
{
	buf_printf(b, "| `%d` | %s |", stage, stage_slug(stage));
	for (const struct lab *const *l = registry_listed(); *l; l++)
		if ((*l)->stage == stage)
			buf_printf(b, " `%s`", (*l)->id);
	buf_str(b, " |\n");
}

static void list_course(const struct course *c, struct buf *b)
{
	buf_printf(b, "# %s\n\n", c->title);
	for (const struct lab *const *l = registry_listed(); *l; l++)
		buf_printf(b, "- `dlab guide %s`: %s\n", (*l)->id, (*l)->title);
	buf_str(b, "\n# Background\n\n");
	for (int stage = 1; stage <= STAGE_COUNT; stage++)
		if (stage_is_listed(stage))
			buf_printf(b, "- `dlab guide %d`: %s\n", stage, stage_title(stage));
}

static void list_stages(struct buf *b)
{
	buf_str(b, "# Lessons\n\n| | stage | labs |\n|---|---|---|\n");
	for (int stage = 1; stage <= STAGE_COUNT; stage++)
		list_stage(b, stage);
	buf_str(b, "\n- `dlab guide 4` or `dlab guide consensus`: a stage's concepts and reading list\n"
		"- `dlab guide raft`: the lesson for a lab\n"
		"- `dlab guide raft log`: one part of a lesson (`dlab list raft` lists the parts)\n");
}

static void list_manual(const struct manual *manual, struct buf *b)
{
	buf_str(b, "\n# Manual\n\n");
	for (const struct manual_start *s = manual_starts; s->topic; s++)
		buf_printf(b, "- To %s, start with `dlab guide %s`.\n", s->purpose, s->topic);
	for (size_t i = 0; i < manual->n; i++) {
		const struct manual_page *p = &manual->pages[i];
		if (i == 0 || p->group != p[-1].group)
			buf_printf(b, "\n## %s\n\n", p->group->title);
		buf_printf(b, "- `dlab guide %s`: %s\n", p->topic, p->title);
	}
}

static void list_all(const struct manual *manual, struct buf *b)
{
	if (course_followed())
		list_course(course_followed(), b);
	else
		list_stages(b);
	buf_str(b, "- `dlab guide --search fencing token`: search the lessons, manual and help\n");
	list_manual(manual, b);
	buf_str(b, "\n`dlab next` shows your next step.\n");
}

/* --- finding what is meant --- */

static int find_stage(const char *word)
{
	int64_t number;
	if (slice_int(slice_of(word), &number))
		return number >= 1 && number <= STAGE_COUNT ? (int)number : 0;
	for (int stage = 1; stage <= STAGE_COUNT; stage++)
		if (strcmp(stage_slug(stage), word) == 0)
			return stage;
	return 0;
}

static int unknown(const struct manual *manual, const char *word)
{
	struct nearest near = { .word = word };
	struct err e;
	if (cmd_find(word))
		return cmd_usage(&cmd_guide, "%s is a command, not a guide: run `dlab help %s`", word, word);
	if (workload_instead_of_lab(word, &e))
		return cmd_usage(&cmd_guide, "%s", e.text);
	for (const struct lab *const *l = registry_listed(); *l; l++)
		nearest_offer(&near, (*l)->id);
	for (int stage = 1; stage <= STAGE_COUNT; stage++)
		nearest_offer(&near, stage_slug(stage));
	for (size_t i = 0; i < manual->n; i++)
		nearest_offer(&near, manual->pages[i].topic);
	for (const struct manual_alias *a = manual_aliases; a->name; a++)
		nearest_offer(&near, a->name);
	if (near.best)
		return cmd_usage(&cmd_guide, "there is no guide \"%s\"; did you mean %s? `dlab guide` lists all guides", word,
			near.best);
	return cmd_usage(&cmd_guide, "there is no guide \"%s\"; `dlab guide` lists all guides", word);
}

static void add_part(const struct lab *lab, const struct part *part, struct slice guide, struct buf *out)
{
	struct slice text = guide_part(guide, part->id);
	char *word = catalogue_part_word(lab, part);
	if (text.n) {
		buf_slice(out, text);
		buf_printf(out, "\n---\n\nTest it: `dlab test %s -t %s`. Full lesson: `dlab guide %s`.\n", lab->id, word,
			lab->id);
		if (guide_section(guide, LESSON_PROTOCOL).n)
			buf_printf(out, LESSON_PROTOCOL ": `dlab guide %s --protocol`.\n", lab->id);
		for (const struct test *t = lab->tests; t->id; t++)
			if (t->part == part && t->storms > 1)
				buf_printf(out, "This part includes `%s`, which runs %u seeds. For a quick check, add `-n 1`.\n",
					t->id, t->storms);
	} else {
		buf_printf(out, "*Part `%s` (%s) has no section of its own, so here is the whole lesson. Test the part with "
			"`dlab test %s -t %s`.*\n\n", part->id, part->title, lab->id, word);
		buf_slice(out, guide);
	}
	free(word);
}

static int read_answer(const struct lab *lab, const struct part *part, const struct options *o, struct buf *out)
{
	struct err e;
	struct buf guide = BUF_EMPTY;
	struct lesson_view whole = o->view;
	whole.challenge = false;
	if (!part)
		return cmd_usage(&cmd_guide, "--answer needs a part, which `dlab list %s` shows; --answers shows all answers",
			lab->id);
	enum lesson_question question = strcmp(o->answer, "guess") == 0 ? LESSON_GUESS : LESSON_BREAK_IT;
	int rc = lesson_source(lab, &whole, &guide, &e) == 0 ? 0 : cmd_world(&e);
	if (rc == 0 && !lesson_answer(guide_part(buf_as_slice(&guide), part->id), question, out))
		rc = cmd_usage(&cmd_guide, "the part %s of %s has no such answer", part->id, lab->id);
	buf_done(&guide);
	return rc;
}

static int add_rule(const struct lab *lab, struct slice guide, struct slice word, struct buf *out)
{
	struct lesson_rule rule;
	int64_t number;
	if (!slice_int(word, &number) || number < 1 || number > INT_MAX)
		return cmd_usage(&cmd_guide, "--rule takes the numbers of rules, such as 4 or 4,7");
	if (!lesson_rule_find(guide, (int)number, &rule))
		return cmd_usage(&cmd_guide, "the lesson of %s has no rule %d; `dlab guide %s --full` shows its rules", lab->id,
			(int)number, lab->id);
	buf_printf(out, "%.*s\n\nIn context: `dlab guide %s %.*s%s--full`\n\n", SLICE_ARG(rule.text), lab->id,
		SLICE_ARG(rule.part), rule.part.n ? " " : "");
	return 0;
}

static int read_rules(const struct lab *lab, const struct options *o, struct buf *out)
{
	struct err e;
	struct buf guide = BUF_EMPTY;
	int rc = lesson_source(lab, &o->view, &guide, &e) == 0 ? 0 : cmd_world(&e);
	for (const char *at = o->rules; rc == 0 && at;) {
		size_t n = strcspn(at, ",");
		rc = add_rule(lab, buf_as_slice(&guide), (struct slice){ at, n }, out);
		at = at[n] ? at + n + 1 : NULL;
	}
	buf_done(&guide);
	return rc;
}

static int add_protocol(const struct lab *lab, struct slice guide, const struct options *o, struct buf *out)
{
	struct slice page = guide_section(guide, LESSON_PROTOCOL);
	if (page.n)
		buf_printf(out, "## " LESSON_PROTOCOL "\n%.*s", SLICE_ARG(page));
	else if (course_requires_challenge(lab, SLICE_NONE))
		return cmd_usage(&cmd_guide, "your course requires challenge mode here, which has no page for the protocol");
	else if (o->view.challenge)
		return cmd_usage(&cmd_guide, "challenge mode has no page for the protocol; add --guided to see it");
	return page.n ? 0 : cmd_usage(&cmd_guide, "the lesson of %s has no page for its protocol", lab->id);
}

static int read_lab(const struct lab *lab, const struct cmd_words *words, const struct options *o, struct buf *out)
{
	struct err e;
	struct buf guide = BUF_EMPTY;
	const struct part *part = words->n > 1 ? cmd_need_part(&cmd_guide, lab, words->word[1]) : NULL;
	if (words->n > 1 && !part)
		return EXIT_USAGE;
	if (o->lang && !o->view.language)
		return cmd_usage(&cmd_guide, "--lang all is only for `dlab guide sdk`; a lesson is shown in one language");
	bool asks_for_steps = o->guided || (o->answer && strcmp(o->answer, "break") == 0);
	if (asks_for_steps && course_requires_challenge(lab, slice_of(part ? part->id : NULL)))
		return cmd_usage(&cmd_guide, "your course requires challenge mode here, which has no steps and no Break its");
	if (o->answer)
		return read_answer(lab, part, o, out);
	if (o->rules)
		return read_rules(lab, o, out);
	int rc = (o->raw ? lesson_source : lesson_for_terminal)(lab, &o->view, &guide, &e) == 0 ? 0 : cmd_world(&e);
	if (rc == 0 && o->protocol)
		rc = add_protocol(lab, buf_as_slice(&guide), o, out);
	else if (rc == 0 && part)
		add_part(lab, part, buf_as_slice(&guide), out);
	else if (rc == 0)
		buf_slice(out, buf_as_slice(&guide));
	sdk_reference_note_missing(o->view.language, out);
	buf_done(&guide);
	return rc;
}

/* The source of what the words mean. 0, or an exit status after printing. */
static int read_words(const struct manual *manual, const struct cmd_words *words, const struct options *o,
	struct buf *out)
{
	struct err e;
	if (o->for_lab && words->n == 0)
		return cmd_usage(&cmd_guide, "--%s needs a lab, as in `dlab guide raft`", o->for_lab);
	if (words->n == 0) {
		list_all(manual, out);
		return 0;
	}
	const char *word = words->word[0];
	const struct lab *lab = catalogue_lab(word);
	if (lab && course_omits(lab) && manual_has(manual, word))
		lab = NULL;
	if (lab)
		return cmd_need_lab(&cmd_guide, word) ? read_lab(lab, words, o, out) : EXIT_USAGE;
	int stage = find_stage(word);
	if (!stage && manual->n > 0 && !manual_has(manual, word)) /* with no pages, reading one says what is missing */
		return unknown(manual, word);
	if (o->for_lab)
		return cmd_usage(&cmd_guide, "--%s applies to a lab's lesson, and %s is no lab", o->for_lab, word);
	if (words->n > 1)
		return cmd_usage(&cmd_guide, "%s has no parts; unexpected argument \"%s\"", word, words->word[1]);
	int rc = stage ? guide_of_stage(stage, out, &e) :
		strcmp(word, "sdk") == 0 ? sdk_reference_read(o->view.language, out, &e) : manual_read(word, out, &e);
	if (!stage && !o->raw)
		manual_name_links(out);
	return rc == 0 ? 0 : cmd_world(&e);
}

/* Words after the option's value belong to the query, so it needs no quotes. */
static int search(const char *first, const struct cmd_words *words)
{
	struct buf query = BUF_EMPTY, text = BUF_EMPTY;
	struct style style = style_of(stdout);
	struct err e = { "" };
	buf_str(&query, first);
	for (int i = 0; i < words->n; i++)
		buf_printf(&query, " %s", words->word[i]);
	if (query.n > QUERY_MAX) {
		buf_done(&query);
		return cmd_usage(&cmd_guide, "--search takes at most %d bytes", QUERY_MAX);
	}
	int matches = guide_search(buf_cstr(&query), &style, &text, &e);
	if (matches >= 0 && text.n) {
		char *page = xasprintf("%s%s", matches ? "" : "No section has all the words. These have some:\n\n",
			buf_cstr(&text));
		pager_show(slice_of(page), &style);
		free(page);
	} else if (matches == 0) {
		fprintf(stderr, "dlab guide: nothing found; try other words, or list all pages with `dlab guide`\n");
	}
	buf_done(&query);
	buf_done(&text);
	return matches < 0 ? cmd_world(&e) : matches > 0 ? EXIT_PASSED : EXIT_FAILED;
}

static int run(int argc, char **argv)
{
	struct cmd_words words;
	struct options o = { .view = lesson_view_here() };
	int rc = cmd_parse(&cmd_guide, argc, argv, &words, take_option, &o);
	if (rc != 0)
		return rc < 0 ? EXIT_PASSED : rc;
	if (o.search && (!o.search[strspn(o.search, " \t\n*`")] || o.raw || o.for_lab || o.lang || words.after))
		return cmd_usage(&cmd_guide, "--search takes a word or phrase, and no other options");
	if (o.search)
		return search(o.search, &words);
	if (words.n > 2 || words.after)
		return cmd_usage(&cmd_guide, "expected a stage, a topic, or a lab and a part; `dlab guide` lists all guides");
	struct buf source = BUF_EMPTY, text = BUF_EMPTY;
	struct style style = style_of(stdout);
	struct manual manual;
	manual_open(&manual);
	rc = read_words(&manual, &words, &o, &source);
	manual_close(&manual);
	if (rc == 0 && !o.raw)
		markdown_print(&text, buf_as_slice(&source), &style, style.width);
	if (rc == 0)
		pager_show(buf_as_slice(o.raw ? &source : &text), &style);
	buf_done(&text);
	buf_done(&source);
	return rc;
}

static const struct cmd_option options[] = {
	{ .name = "search", .letter = 's', .value = "TEXT", OPTION_TEXT(struct options, search),
	  .help = "search the lessons, the manual and the help" },
	{ .name = "answer", .value = "QUESTION", .choices = "guess break", OPTION_TEXT(struct options, answer),
	  .help = "show only the part's Guess (guess) or Break it (break), with its answer" },
	{ .name = "answers", OPTION_FLAG(struct options, view.answers), .help = "show the lesson with all its answers" },
	{ .name = "full", OPTION_FLAG(struct options, view.unfolded),
	  .help = "open the lesson's folds, which have its formats, rules and limits" },
	{ .name = "rule", .value = "N[,N...]", OPTION_TEXT(struct options, rules),
	  .help = "show only these rules of the lesson" },
	{ .name = "protocol", OPTION_FLAG(struct options, protocol),
	  .help = "show only the protocol's page: its state, messages, handlers and invariant" },
	{ .name = "challenge", .help = "leave out the steps, Break its and protocol page (default in a challenge workspace)" },
	{ .name = "guided", OPTION_FLAG(struct options, guided), .help = "include them" },
	{ .name = "lang", .value = "LANGUAGE", .choices = "python c go javascript typescript java rust all",
	  .help = "show a lesson or the page sdk in this language, instead of the workspace's" },
	{ .name = "raw", OPTION_FLAG(struct options, raw), .help = "print the Markdown source" },
	{ 0 },
};

const struct command cmd_guide = {
	.name = "guide",
	.arguments = "[LAB [PART] | STAGE | TOPIC] [OPTIONS] | --search TEXT",
	.summary = "Read a lesson, a stage overview or a manual page",
	.help = "With no arguments, lists all guides. `dlab guide raft` shows a lesson, and `dlab guide raft log` one part\n"
		"of it. `dlab guide 4` or `dlab guide consensus` shows a stage, and `dlab guide protocol` a manual page.\n"
		"On a terminal, long output goes through $PAGER (default: less). Set PAGER to an empty string to turn\n"
		"paging off.\n\n"
		"--search lists the 20 sections that match its words best, in any order and with any ending. It leaves\n"
		"out answers and hints. If no section has all the words, it lists those with some, and exits with status 1.",
	.completes = "@pages @labs @parts",
	.options = options,
	.run = run,
};
