/* help_text.c - prints the list of commands and a command's help, wrapped at the terminal's width. */
#include <stdio.h>
#include <stdlib.h>

#include "base/style.h"
#include "learner/lessons/manual.h"
#include "cmd.h"

enum { WIDTH_MAX = 120, HANGING_INDENT = 4 };

/* Up to the next space or line end, except that a command in backticks stays whole. */
static int word_length(const char *text)
{
	int n = 0;
	for (bool quoted = false; text[n] && text[n] != '\n' && (quoted || text[n] != ' '); n++)
		quoted ^= text[n] == '`';
	return n;
}

/* Prints one line of the text, with the cursor at `column`. Returns the next line. */
static const char *print_wrapped(FILE *f, const char *text, int column, int indent)
{
	int width = style_of(f).width;
	while (*text && *text != '\n') {
		int gap = (int)strspn(text, " "), n = word_length(text + gap), end = column + gap + n;
		if (column > indent && (end > width || end > WIDTH_MAX))
			column = fprintf(f, "\n%*s%.*s", indent, "", n, text + gap) - 1;
		else
			column += fprintf(f, "%.*s", gap + n, text);
		text += gap + n;
	}
	fputc('\n', f);
	return *text ? text + 1 : text;
}

/* Removes the line breaks within sentences. Indented lines are examples, and keep theirs. */
static void join_sentences(char *text)
{
	for (char *line = text, *end; (end = strchr(line, '\n')); line = end + 1)
		if (end > line && *line != ' ' && end[-1] != '.' && !strchr(" \n", end[1]))
			*end = ' ';
}

static void print_description(const struct command *c)
{
	char *usage = xasprintf("dlab %s %s", c->name, c->arguments);
	char *text = xasprintf("\n%s.\n%s%s", c->summary, c->help ? "\n" : "", c->help ? c->help : "");
	print_wrapped(stdout, usage, 0, HANGING_INDENT);
	join_sentences(text);
	for (const char *line = text; *line;)
		line = print_wrapped(stdout, line, 0, *line == ' ' ? (int)strspn(line, " ") + HANGING_INDENT : 0);
	free(text);
	free(usage);
}

static void print_option(const struct cmd_option *o)
{
	char *name = xasprintf("--%s%s%s", o->name, o->value ? " " : "", o->value ? o->value : "");
	int column = o->letter ? printf("  -%c, %-22s ", o->letter, name) : printf("      %-22s ", name);
	print_wrapped(stdout, o->help, column, column);
	free(name);
}

void cmd_print_help(const struct command *c)
{
	print_description(c);
	if (c->options && c->options->name)
		printf("\nOptions:\n");
	for (const struct cmd_option *o = c->options; o && o->name; o++)
		print_option(o);
	struct cmd_key keys[CMD_KEYS_MAX];
	size_t n = c->keys ? c->keys(keys, CMD_KEYS_MAX) : 0;
	if (n > 0)
		printf("\nKeys (each also works as a :command):\n");
	for (size_t i = 0; i < n; i++) {
		int column = printf("  %-14s :%-14s ", keys[i].keys, keys[i].name);
		print_wrapped(stdout, keys[i].help, column, column);
	}
}

void cmd_print_all(FILE *f)
{
	fprintf(f, "dlab %s, a learning lab for distributed systems\n\nUsage: dlab COMMAND [ARGUMENTS]\n", DLAB_VERSION);
	for (const struct command *const *c = all_commands; *c; c++) {
		for (const struct manual_group *g = manual_groups; g->title; g++)
			if (strcmp((*c)->name, g->first_command) == 0)
				fprintf(f, "\n%s\n", g->title);
		int column = fprintf(f, "  %-10s  ", (*c)->name);
		print_wrapped(f, (*c)->summary, column, column);
	}
	fprintf(f, "\n`dlab help COMMAND` shows details.\n");
	for (const struct manual_start *s = manual_starts; s->topic; s++)
		fprintf(f, "To %s, start with `dlab guide %s`.\n", s->purpose, s->topic);
	fprintf(f, "If something does not work: `dlab doctor`, `dlab guide troubleshooting`.\n");
}
