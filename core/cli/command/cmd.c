#include "cmd.h"

#include <fnmatch.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include "base/file_format.h"
#include "base/file_list.h"
#include "base/workspace.h"
#include "course/course_view.h"
#include "judge/folder/server_lab.h"
#include "judge/lab/workload_labs.h"
#include "judge/play/live/live_workloads.h"
#include "learner/catalogue/catalogue.h"
#include "trace/skip.h"
#include "arguments.h"

static const struct cmd_option *find_option(const struct command *c, const char *name, size_t n, char letter)
{
	for (const struct cmd_option *o = c->options; o && o->name; o++)
		if ((name && strlen(o->name) == n && strncmp(o->name, name, n) == 0) || (letter && o->letter == letter))
			return o;
	return NULL;
}

int cmd_usage(const struct command *c, const char *fmt, ...)
{
	va_list ap;
	va_start(ap, fmt);
	fprintf(stderr, "dlab %s: ", c->name);
	vfprintf(stderr, fmt, ap);
	fprintf(stderr, "\nTry `dlab help %s`.\n", c->name);
	va_end(ap);
	return EXIT_USAGE;
}

int cmd_check_output_name(const struct command *c, const char *what, const char *path, const char *formats)
{
	if (!file_name_misleads(path, formats))
		return 0;
	return cmd_usage(c, "--%s does not write %s files. Choose a name with one of these endings: %s", what,
		path_extension(path), formats);
}

int cmd_world(const struct err *e)
{
	fprintf(stderr, "dlab: %s\n", e->text);
	return EXIT_WORLD;
}

int cmd_number(const struct command *c, const char *option, const char *value, int64_t lo, int64_t hi, int64_t *out)
{
	if (slice_int(slice_of(value), out) && *out >= lo && *out <= hi)
		return 0;
	cmd_usage(c, "--%s takes a whole number from %lld to %lld, not \"%s\"", option, (long long)lo, (long long)hi, value);
	return -1;
}

int cmd_skip_set(const struct command *c, const char *value, struct skip_set *set)
{
	struct err e = { "" };
	skip_done(set);
	return skip_parse(set, slice_of(value), &e) == 0 ? 0 : cmd_usage(c, "--skip: %s", e.text);
}

const struct command *cmd_find(const char *name)
{
	for (const struct command *const *c = all_commands; *c; c++)
		if (strcmp((*c)->name, name) == 0)
			return *c;
	return NULL;
}

/* Where --watch stands; 0: nowhere. What follows -- is the nodes'. */
static int find_watch(int argc, char **argv)
{
	for (int i = 1; i < argc && strcmp(argv[i], "--") != 0; i++)
		if (strcmp(argv[i], "--watch") == 0 || strcmp(argv[i], "-w") == 0)
			return i;
	return 0;
}

bool cmd_wants_watch(int argc, char **argv)
{
	return find_watch(argc, argv) > 0;
}

int cmd_on_screen(const struct command *c, const char *how, int argc, char **argv)
{
	const struct command *open = cmd_find("open");
	if (!open)
		return cmd_usage(c, "--watch: this dlab was built without the dashboard");
	char **words = xcalloc((size_t)argc + 4, sizeof *words);
	char *own[] = { xstrdup("open"), xstrdup(how), xstrdup("--") };
	int n = 0;
	for (size_t i = 0; i < ARRAY_LEN(own); i++)
		words[n++] = own[i];
	for (int i = 1; i < argc; i++)
		if (i != find_watch(argc, argv))
			words[n++] = argv[i];
	int rc = open->run(n, words);
	for (size_t i = 0; i < ARRAY_LEN(own); i++)
		free(own[i]);
	free(words);
	return rc;
}

const struct command *cmd_need(const char *name)
{
	struct nearest near = { .word = name };
	const struct command *found = cmd_find(name);
	if (found)
		return found;
	for (const struct command *const *c = all_commands; *c; c++)
		nearest_offer(&near, (*c)->name);
	fprintf(stderr, "dlab: there is no command \"%s\"", name);
	if (long_dash_find(slice_of(name)))
		fprintf(stderr, "; it has a long dash (U+%04X) instead of -", long_dash_find(slice_of(name)));
	else if (near.best)
		fprintf(stderr, "; did you mean `dlab %s`?", near.best);
	fprintf(stderr, "\n`dlab help` lists the commands.\n");
	return NULL;
}

struct parser {
	const struct command *c;
	int argc;
	char **argv;
	int at;
	int (*take)(void *, const struct cmd_option *, const char *);
	void *ctx;
};

static int unknown_option(const struct command *c, const char *word)
{
	struct nearest near = { .word = word + strspn(word, "-") };
	for (const struct cmd_option *o = c->options; o && o->name && word[1] == '-'; o++)
		nearest_offer(&near, o->name);
	if (near.best)
		return cmd_usage(c, "there is no option %s; did you mean --%s?", word, near.best);
	return cmd_usage(c, "there is no option %s", word);
}

static int store_option(const struct parser *p, const struct cmd_option *o, const char *value)
{
	void *member = (char *)p->ctx + o->field.offset;
	if (o->field.type == OPTION_AS_NUMBER)
		return cmd_number(p->c, o->name, value, o->field.min, o->field.max, member);
	if (o->field.type == OPTION_AS_TEXT)
		*(const char **)member = value;
	else
		*(bool *)member = true;
	return 0;
}

static int take_with_value(struct parser *p, const struct cmd_option *o, const char *word, const char *attached)
{
	if (!o)
		return unknown_option(p->c, word);
	if (!o->value && attached)
		return cmd_usage(p->c, "--%s takes no value", o->name);
	const char *value = attached;
	if (o->value && !value) {
		if (p->at + 1 >= p->argc || strcmp(p->argv[p->at + 1], "--") == 0)
			return cmd_usage(p->c, "%s needs a value: %s", word, o->value);
		value = p->argv[++p->at];
	}
	const char *obstacle = value ? output_obstacle(o->output, value) : NULL;
	if (obstacle)
		return cmd_usage(p->c, "%s %s, so --%s will not write there; choose another name", value, obstacle, o->name);
	if (o->formats && cmd_check_output_name(p->c, o->name, value, o->formats) != 0)
		return EXIT_USAGE;
	if (o->field.type != OPTION_NOT_STORED && store_option(p, o, value) != 0)
		return EXIT_USAGE;
	return !p->take || p->take(p->ctx, o, value) == 0 ? 0 : EXIT_USAGE;
}

static int parse_option(struct parser *p)
{
	char *word = p->argv[p->at];
	if (strcmp(word, "--help") == 0 || strcmp(word, "-h") == 0) {
		cmd_print_help(p->c);
		return -1;
	}
	if (word[1] == '-') {
		char *equals = strchr(word, '=');
		size_t n = equals ? (size_t)(equals - word - 2) : strlen(word + 2);
		return take_with_value(p, find_option(p->c, word + 2, n, 0), word, equals ? equals + 1 : NULL);
	}
	return take_with_value(p, find_option(p->c, NULL, 0, word[1]), word, word[2] ? word + 2 : NULL);
}

static int refuse_long_dash(const struct command *c, const char *word)
{
	char *fixed = xstrdup(word);
	long_dash_fix_option(fixed);
	cmd_usage(c, "\"%s\" has a long dash (U+%04X), as text pasted from a web page often does. Type it as %s", word,
		long_dash_find(slice_of(word)), fixed);
	free(fixed);
	return EXIT_USAGE;
}

int cmd_parse(const struct command *c, int argc, char **argv, struct cmd_words *words,
	int (*take)(void *, const struct cmd_option *, const char *), void *ctx)
{
	struct parser p = { c, argc, argv, 1, take, ctx };
	*words = (struct cmd_words){ argv, 0, NULL };
	for (; p.at < argc; p.at++) {
		if (strcmp(argv[p.at], "--") == 0) {
			words->after = argv + p.at + 1;
			break;
		}
		if (long_dash_in_option(argv[p.at]) && access(argv[p.at], F_OK) != 0)
			return refuse_long_dash(c, argv[p.at]);
		if (argv[p.at][0] == '-' && argv[p.at][1]) {
			int rc = parse_option(&p);
			if (rc != 0)
				return rc;
		} else {
			argv[words->n++] = argv[p.at];
		}
	}
	return 0;
}

const struct lab *cmd_refuse_omitted_lab(const struct command *c, const struct lab *lab)
{
	cmd_usage(c, "the lab %s is not part of your course, %s; `dlab list` shows its assignments", lab->id,
		course_followed()->title);
	return NULL;
}

/* A lab that an update removed from the course stays usable, and so does the learner's own. */
static bool is_usable(const struct lab *lab)
{
	struct workspace w;
	if (!course_omits(lab) || registry_folder(lab->id))
		return true;
	if (workspace_open(&w, &(struct err){ "" }) != 0)
		return false;
	bool has_entry = json_get(json_get(w.doc, "labs"), lab->id);
	workspace_close(&w);
	return has_entry;
}

static bool needs_learners_node(const struct command *c, const struct lab *lab)
{
	return word_in(c->name, "watch compare quiz") || (word_in(c->name, "next solution reset") && !lab_exercise(lab));
}

bool cmd_refuse_container_file(const struct command *c, const char *word)
{
	static const char *const patterns[] = { "*.yml", "*.yaml", "*Dockerfile*", "*Containerfile*" };
	for (size_t i = 0; word && i < ARRAY_LEN(patterns); i++)
		if (fnmatch(patterns[i], word, 0) == 0) {
			cmd_usage(c, "%s looks like a Compose file or a Dockerfile. Start a Compose project with `dlab run --compose "
				"FILE`; for a single image, see `dlab guide real-servers`", word);
			return true;
		}
	return false;
}

const struct lab *cmd_need_lab(const struct command *c, const char *id)
{
	if (cmd_refuse_container_file(c, id))
		return NULL;
	const struct lab *lab = catalogue_lab(id);
	if (lab && !is_usable(lab))
		return cmd_refuse_omitted_lab(c, lab);
	if (lab_has_servers(lab) && needs_learners_node(c, lab)) {
		cmd_usage(c, "%s runs real servers, and has no node for you to write: run `dlab test %s`", id, id);
		return NULL;
	}
	const char *near = lab ? NULL : nearest_lab(id);
	struct err e;
	if (workload_instead_of_lab(id, &e))
		cmd_usage(c, "%s", e.text);
	else if (near)
		cmd_usage(c, "there is no lab \"%s\"; did you mean %s? `dlab list` shows all labs", id, near);
	else if (!lab)
		cmd_usage(c, "there is no lab \"%s\"; `dlab list` shows all labs", id);
	return lab;
}

/* "part" or "test" if the word names one that the lab has outside the course; otherwise NULL. */
static const char *unassigned_kind(const struct lab *lab, const char *word)
{
	const struct lab *whole = course_whole_lab(lab);
	if (whole == lab)
		return NULL;
	if (catalogue_test(whole, word))
		return "test";
	for (const struct test *t = NULL; (t = catalogue_next_test(lab, t));)
		if (catalogue_part(t) && strcmp(t->part->id, word) == 0)
			return NULL;
	for (const struct test *t = NULL; (t = catalogue_next_test(whole, t));)
		if (catalogue_part(t) && strcmp(t->part->id, word) == 0)
			return "part";
	return NULL;
}

static void say_tests(const struct command *c, const struct lab *lab, const char *word, const char *near)
{
	struct buf b = BUF_EMPTY;
	for (const struct test *t = NULL; (t = catalogue_next_test(lab, t));)
		buf_printf(&b, "%s%s", b.n ? ", " : "", t->id);
	const char *kind = unassigned_kind(lab, word);
	if (kind)
		cmd_usage(c, "the %s %s is not assigned in this course. The assigned tests of %s: %s", kind, word, lab->id,
			buf_cstr(&b));
	else
		cmd_usage(c, "the lab %s has no test \"%s\"%s%s%c Its tests: %s", lab->id, word, near ? "; did you mean " : "",
			near ? near : "", near ? '?' : '.', buf_cstr(&b));
	buf_done(&b);
}

const struct test *cmd_need_test(const struct command *c, const struct lab *lab, const char *id)
{
	const struct test *test = catalogue_test(lab, id);
	if (!test)
		say_tests(c, lab, id, nearest_test(lab, id));
	return test;
}

bool cmd_need_tests(const struct command *c, const struct lab *lab, const char *word)
{
	struct nearest near = { .word = word };
	for (const struct test *t = NULL; (t = catalogue_next_test(lab, t));) {
		if (catalogue_means(lab, word, t))
			return true;
		nearest_offer(&near, t->id);
	}
	for (const struct part *p = NULL; (p = catalogue_next_part(lab, p));)
		nearest_offer(&near, p->id);
	say_tests(c, lab, word, near.best);
	return false;
}

static bool has_target(const struct lab *lab)
{
	return live_setup_of(lab)->bench.target.requests_per_second > 0;
}

bool cmd_need_target(const struct command *c, const struct lab *lab)
{
	struct buf others = BUF_EMPTY;
	if (has_target(lab))
		return true;
	for (const struct lab *const *other = registry_known(); *other; other++)
		if (has_target(*other))
			buf_printf(&others, "%s%s", others.n ? ", " : "", (*other)->id);
	cmd_usage(c, "the lab %s has no target. These labs have one: %s", lab->id, buf_cstr(&others));
	buf_done(&others);
	return false;
}

const struct part *cmd_need_part(const struct command *c, const struct lab *lab, const char *word)
{
	struct nearest near = { .word = word };
	for (const struct test *t = NULL; (t = catalogue_next_test(lab, t));)
		if (catalogue_part(t) && catalogue_means(lab, word, t))
			return t->part;
	struct buf all = BUF_EMPTY;
	for (const struct part *p = NULL; (p = catalogue_next_part(lab, p));) {
		nearest_offer(&near, p->id);
		buf_printf(&all, "%s%s", all.n ? ", " : "", p->id);
	}
	if (lab->optional) {
		nearest_offer(&near, lab->optional->part->id);
		buf_printf(&all, ", %s (optional)", lab->optional->part->id);
	}
	if (all.n == 0)
		cmd_usage(c, "the lab %s has no parts: `dlab %s %s` shows all of it", lab->id, c->name, lab->id);
	else
		cmd_usage(c, "the lab %s has no part \"%s\"%s%s%c Its parts: %s", lab->id, word,
			near.best ? "; did you mean " : "", near.best ? near.best : "", near.best ? '?' : '.', buf_cstr(&all));
	buf_done(&all);
	return NULL;
}
