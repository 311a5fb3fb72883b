#include "arguments.h"

#include <stdlib.h>

#include "base/compare.h"
#include "base/file_list.h"
#include "base/files.h"
#include "base/workspace.h"
#include "judge/lab/mit_course.h"
#include "learner/catalogue/catalogue.h"
#include "learner/workspace/language.h"
#include "verdict/mit_words.h"
#include "vtime/time_units.h"

struct line {
	const struct command *command;
	struct arena *arena;
	char **word; /* the new argv, up to "--" */
	int n;
	struct given_option *given;
	size_t given_n;
	int operand;     /* where the first word that is no option stands; 0: there is none */
	int test;        /* where the value of the first --test stands; 0: there is none */
	bool has_node;   /* there is a "--" */
	bool is_unclear; /* it has an unknown option, or --help */
};

static void add(struct line *l, const char *word)
{
	l->word[l->n++] = arena_printf(l->arena, "%s", word);
}

static void insert(struct line *l, int at, const char *word)
{
	memmove(l->word + at + 1, l->word + at, (size_t)(l->n++ - at) * sizeof *l->word);
	l->word[at] = arena_printf(l->arena, "%s", word);
}

/* --- options --- */

static const struct cmd_option *option_of_letter(const struct command *c, char letter)
{
	for (const struct cmd_option *o = c->options; letter && o && o->name; o++)
		if (o->letter == letter)
			return o;
	return NULL;
}

/* Of "--name" or "--name=VALUE". */
static const struct cmd_option *option_of_name(const struct command *c, const char *word)
{
	for (const struct cmd_option *o = c->options; strncmp(word, "--", 2) == 0 && o && o->name; o++)
		if (slice_is((struct slice){ word + 2, strcspn(word + 2, "=") }, o->name))
			return o;
	return NULL;
}

static bool is_option(const struct command *c, const char *word)
{
	bool is_short = word[0] == '-' && option_of_letter(c, word[1]) && !word[2];
	return is_short || option_of_name(c, word) || strcmp(word, "--help") == 0;
}

/* A time with a unit becomes a number in the option's own unit. */
static const char *without_unit(struct line *l, const struct cmd_option *o, const char *value)
{
	double own_ns = strcmp(o->value, "MS") == 0 ? 1e6 : word_in(o->value, "S SECONDS") ? 1e9 : 0;
	char *unit;
	double number = strtod(value, &unit);
	if (own_ns == 0 || unit == value || (size_t)(unit - value) != strspn(value, "0123456789."))
		return value;
	int64_t unit_ns = unit_scale(time_units, slice_of(unit));
	return unit_ns ? arena_printf(l->arena, "%.15g", number * (double)unit_ns / own_ns) : value;
}

static void add_option(struct line *l, const struct cmd_option *o, bool is_short, const char *value)
{
	l->given[l->given_n++] = (struct given_option){ o->name, value };
	add(l, is_short ? arena_printf(l->arena, "-%c", o->letter) : arena_printf(l->arena, "--%s", o->name));
	if (value && !l->test && strcmp(o->name, "test") == 0)
		l->test = l->n;
	if (value)
		add(l, strcmp(o->name, "test") == 0 ? mit_words_argument(value) : without_unit(l, o, value));
}

/* The letters of "-xvt5" up to the one that takes a value; 0 if one of them is unknown. */
static size_t count_letters(const struct command *c, const char *word)
{
	size_t n = 0;
	for (const struct cmd_option *o = NULL; word[n + 1] && !(o && o->value); n++)
		if (!(o = option_of_letter(c, word[n + 1])))
			return 0;
	return n;
}

static bool takes_path(const struct cmd_option *o)
{
	return o->choices && word_in(o->choices, "@files @folders @runs");
}

/* Returns how many words it has used, or -1 after printing. */
static int read_option(struct line *l, char *const *words)
{
	const struct command *c = l->command;
	const char *word = words[0], *equals = strchr(word, '='), *attached = equals ? equals + 1 : NULL;
	size_t letters = count_letters(c, word);
	const struct cmd_option *o = letters ? option_of_letter(c, word[letters]) : option_of_name(c, word);
	if (letters)
		attached = word[letters + 1] ? word + letters + 1 : NULL;
	const char *value = attached || !o || !o->value ? attached : words[1];
	if (!o || !o->value != !value || (value && strcmp(value, "--") == 0)) {
		l->is_unclear = true;
		add(l, word);
		return 1;
	}
	if (value && takes_path(o) && is_option(c, value)) {
		if (attached) {
			add(l, word);
			return 1;
		}
		cmd_usage(c, "--%s needs a value: %s. For a file that is named %s, write ./%s", o->name, o->value,
			value, value);
		return -1;
	}
	for (size_t i = 1; i < letters; i++)
		add_option(l, option_of_letter(c, word[i]), true, NULL);
	add_option(l, o, letters, value);
	return value && !attached ? 2 : 1;
}

/* --- the lab and the test --- */

static bool has_option(const struct line *l, const char *names)
{
	return given_option_among(l->given, l->given_n, names);
}

static bool takes(const struct command *c, const char *kind)
{
	return c->completes && word_in(kind, c->completes);
}

static const struct lab *lab_of_folder(void)
{
	struct workspace w;
	if (mit_course_is_followed())
		return catalogue_lab("raft");
	if (workspace_open(&w, &(struct err){ "" }) != 0)
		return NULL;
	char *here = realpath(".", NULL);
	const struct language *language = language_find(json_get_string(w.doc, "language", ""));
	const struct lab *found = NULL;
	for (const struct lab *const *l = registry_known(); here && w.doc && *l && !found; l++) {
		char *usual = language_lab_folder(language, w.root, (*l)->id),
			*plain = language_lab_folder(NULL, w.root, (*l)->id);
		if (path_is_within(here, usual) || path_is_within(here, plain))
			found = catalogue_lab((*l)->id);
		free(usual);
		free(plain);
	}
	free(here);
	workspace_close(&w);
	return found;
}

/* The lab of "LAB/REST", or NULL. */
static const char *lab_before_slash(struct line *l, const char *word, const char **rest)
{
	const char *slash = strchr(word, '/');
	const char *lab = slash ? arena_printf(l->arena, "%.*s", (int)(slash - word), word) : NULL;
	*rest = slash ? slash + 1 : NULL;
	return lab && catalogue_lab(lab) ? lab : NULL;
}

static bool has_test(struct line *l, const struct lab *lab, const char *word)
{
	const char *name = arena_printf(l->arena, "%.*s", (int)strcspn(word, "/"), word); /* a phase may follow */
	for (const struct test *t = NULL; (t = catalogue_next_test(lab, t));)
		if (catalogue_means(lab, name, t))
			return true;
	return false;
}

/* In a lab's folder, TEST means LAB/TEST. */
static void qualify_test(struct line *l)
{
	const char *word = l->word[l->operand], *rest;
	if (catalogue_lab(word) || lab_before_slash(l, word, &rest))
		return;
	const struct lab *lab = lab_of_folder();
	if (lab && has_test(l, lab, word))
		l->word[l->operand] = arena_printf(l->arena, "%s/%s", lab->id, word);
}

static void set_lab(struct line *l, const char *lab)
{
	l->operand = l->n;
	add(l, lab);
}

/* "-t LAB/TEST" names the lab as well. The test of another lab stays as it is, and is reported as unknown. */
static void split_test_options(struct line *l)
{
	for (int i = l->test; i > 0 && i < l->n; i++) {
		const char *test, *lab = word_in(l->word[i - 1], "-t --test") ? lab_before_slash(l, l->word[i], &test) : NULL;
		if (lab && !l->operand)
			set_lab(l, lab);
		if (lab && strcmp(l->word[l->operand], lab) == 0)
			l->word[i] += test - l->word[i];
	}
}

static int split_operand(struct line *l)
{
	const struct command *c = l->command;
	const char *test, *lab = lab_before_slash(l, l->word[l->operand], &test);
	if (!lab)
		return 0;
	l->word[l->operand] = arena_printf(l->arena, "%s", lab);
	if (!*test) /* the shell has completed the folder's name */
		return 0;
	if (option_of_name(c, "--test")) {
		add(l, "--test");
		add(l, mit_words_argument(test));
	} else if (takes(c, "@tests") || takes(c, "@parts")) {
		insert(l, l->operand + 1, mit_words_argument(test));
	} else {
		return cmd_usage(c, "this command takes a whole lab, not a test: use `dlab %s %s`", c->name, lab);
	}
	return 0;
}

/* Without a lab, these commands are about all labs, or another option names one. */
static bool needs_lab(const struct line *l)
{
	const char *name = l->command->name;
	bool has_own_node = l->has_node && strcmp(name, "run") == 0;
	return !word_in(name, "guide list next") && !has_own_node && !has_option(l, "from scenario protocols changed");
}

/* Without a lab, the current folder names it. */
static int refuse_other_mit_lab(struct line *l)
{
	char *here = realpath(".", NULL);
	const char *name = l->operand ? l->word[l->operand] : here && needs_lab(l) ? path_name(here) : "";
	const struct lab *lab = l->operand ? catalogue_lab(name) : NULL;
	bool needs_node = word_in(l->command->name, "next watch") && mit_course_is_followed();
	int rc = 0;
	if (lab ? needs_node && strcmp(name, "raft") != 0 : mit_course_is_other_lab(name))
		rc = cmd_usage(l->command, "%s is not supported in a checkout of MIT 6.5840, where dlab builds only raft "
			"(see `dlab guide mit`)", name);
	free(here);
	return rc;
}

static int rewrite_lab(struct line *l)
{
	if (has_option(l, "search")) /* its words are text */
		return 0;
	bool is_mit_part = mit_course_is_followed() && word_in(l->word[l->operand], "elect log persist snap");
	if (l->operand && (is_mit_part || !takes(l->command, "@pages")))
		qualify_test(l);
	if (l->operand && split_operand(l) != 0)
		return EXIT_USAGE;
	split_test_options(l);
	if (refuse_other_mit_lab(l) != 0)
		return EXIT_USAGE;
	const struct lab *here = !l->operand && needs_lab(l) ? lab_of_folder() : NULL;
	if (here)
		set_lab(l, here->id);
	return 0;
}

/* runfile_find reads LAB and LAB/TEST itself. */
static void rewrite_run(struct line *l)
{
	const char *test, *lab = lab_before_slash(l, l->word[l->operand], &test);
	if (lab && !*test)
		l->word[l->operand][strlen(lab)] = '\0';
	else if (!file_exists(l->word[l->operand]) && !word_in(l->word[l->operand], "free maelstrom"))
		qualify_test(l);
}

/* --- the whole line --- */

/* Each letter of a word may become a word. */
static size_t most_words(int argc, char *const *argv)
{
	enum { ADDED_WORDS = 4 };
	size_t n = ADDED_WORDS;
	for (int i = 0; i < argc; i++)
		n += argv[i][0] == '-' ? strlen(argv[i]) + 1 : 1;
	return n;
}

int arguments_rewrite(const struct command *c, struct arena *a, int *argc, char ***argv)
{
	size_t most = most_words(*argc, *argv);
	struct line l = { .command = c, .arena = a, .word = arena_zero(a, most * sizeof *l.word),
		.given = arena_zero(a, most * sizeof *l.given) };
	char **next = *argv;
	add(&l, *next++);
	for (int used; *next && strcmp(*next, "--") != 0; next += used) {
		used = 1;
		if (**next != '-' || !(*next)[1]) {
			l.operand = l.operand ? l.operand : l.n;
			add(&l, takes(c, "@labs") && !has_option(&l, "search") ? mit_words_argument(*next) : *next);
		} else if ((used = read_option(&l, next)) < 0) {
			return EXIT_USAGE;
		}
	}
	l.has_node = *next;
	if (!l.is_unclear) {
		if (takes(c, "@labs") && rewrite_lab(&l) != 0)
			return EXIT_USAGE;
		if (takes(c, "@runs") && l.operand)
			rewrite_run(&l);
		if (option_rules_apply(c, l.given, l.given_n) != 0)
			return EXIT_USAGE;
	}
	while (*next)
		l.word[l.n++] = *next++;
	*argc = l.n;
	*argv = l.word;
	return 0;
}
