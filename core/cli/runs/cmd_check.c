/* cmd_check.c - `dlab check`: what does this history promise? */
#include <stdlib.h>
#include <sys/stat.h>

#include "base/encoding.h"
#include "base/files.h"
#include "base/style.h"
#include "base/text.h"
#include "base/workspace.h"
#include "cli/command/cmd.h"
#include "export/check_result.h"
#include "export/output_file.h"
#include "judge/check/consistency.h"
#include "judge/check/ops_file.h"

extern const struct command cmd_check;

enum { FILE_MAX = 256 << 20, SHOWN_MAX = 12 };

struct options {
	struct ops_options read;
	const char *level; /* NULL: all */
	const char *html;  /* NULL: no page */
	bool json;
};

static int take_model(struct options *x, const char *name)
{
	struct buf names = BUF_EMPTY;
	x->read.object = ops_object_find(name);
	if (x->read.object)
		return 0;
	for (const struct ops_object *k = ops_objects; k->name; k++)
		buf_printf(&names, "%s%s", names.n ? ", " : "", k->name);
	cmd_usage(&cmd_check, "--model takes one of %s, not \"%s\"", buf_cstr(&names), name);
	buf_done(&names);
	return -1;
}

static int take_option(void *ctx, const struct cmd_option *o, const char *value)
{
	return strcmp(o->name, "model") == 0 ? take_model(ctx, value) : 0;
}

static int unknown_level(const struct ops_object *object, const char *name)
{
	struct buf names = BUF_EMPTY;
	for (const struct consistency *c = object->levels; c->name; c++)
		buf_printf(&names, "%s%s", names.n ? ", " : "", c->name);
	int rc = cmd_usage(&cmd_check, "for the %s model, --consistency takes one of %s, not \"%s\"", object->name,
		buf_cstr(&names), name);
	buf_done(&names);
	return rc;
}

static void print_op(const struct ops_file *f, const struct consistency_report *r, size_t i)
{
	struct buf words = BUF_EMPTY, line = BUF_EMPTY, where = BUF_EMPTY;
	const struct recorded_op *op = &f->history.op[r->op[i]];
	if (r->detail)
		buf_printf(&words, "T%zu: ", i + 1);
	ops_say(&words, f, op);
	text_add(&line, buf_as_slice(&words), 200, false);
	buf_printf(&where, op->ret_line > op->call_line ? "lines %u, %u" : "line %u", op->call_line, op->ret_line);
	printf("        %-18s %s\n", buf_cstr(&where), buf_cstr(&line));
	buf_done(&where);
	buf_done(&line);
	buf_done(&words);
}

/* Both ends of the evidence matter, so a long list loses its middle. A cycle of transactions is shown in full. */
static void print_evidence(const struct ops_file *f, const struct consistency_report *r)
{
	if (r->cause)
		printf("      %s;\n", r->cause);
	printf("      %s\n", r->says);
	for (size_t i = 0; i < r->n; i++) {
		if (i == SHOWN_MAX / 2 && r->n > SHOWN_MAX + 1 && !r->detail) {
			printf("        ... %zu more ...\n", r->n - SHOWN_MAX);
			i = r->n - SHOWN_MAX / 2;
		}
		print_op(f, r, i);
	}
	for (const char *line = r->detail; line && *line; line += strcspn(line, "\n") + 1)
		printf("        %.*s\n", (int)strcspn(line, "\n"), line);
}

static bool same_evidence(const struct consistency_report *a, const struct consistency_report *b)
{
	return a->verdict == b->verdict && a->says == b->says && a->n && a->n == b->n &&
		memcmp(a->op, b->op, a->n * sizeof *a->op) == 0;
}

static void print_levels(const struct check_result *result)
{
	struct style s = style_of(stdout);
	for (const struct check_level *l = result->level; l < result->level + result->levels; l++) {
		bool pass = l->report->verdict == LIN_PASS, fail = l->report->verdict == LIN_FAIL;
		printf("  %s%s%s %s%s%s  %s\n", pass ? s.green : fail ? s.red : s.yellow,
			pass ? s.pass : fail ? s.fail : s.unknown, s.off, s.bold, l->name, s.off, l->means);
		if (!pass && l > result->level && same_evidence(l->report, l[-1].report))
			printf("      for the same reason\n");
		else if (!pass)
			print_evidence(result->file, l->report);
	}
}

static void print_summary(const char *path, const struct ops_file *f)
{
	const struct history_file *h = &f->history;
	const char *notes[CHECK_NOTES_MAX];
	size_t n = h->n - h->failed, notes_n = check_notes(f, notes);
	printf("%s: %zu operation%s by %zu client%s (%s)\n", path, n, n == 1 ? "" : "s", h->clients,
		h->clients == 1 ? "" : "s", f->object->name);
	if (n && h->failed)
		printf("Not counted: %zu that failed.\n", h->failed);
	for (size_t i = 0; i < notes_n; i++)
		printf("%s\n", notes[i]);
}

static int write_page(const struct check_result *result, const char *path, struct err *e)
{
	struct output_file page;
	if (output_file_open(&page, path, e) != 0)
		return -1;
	return output_file_close(&page, check_write_html(result, page.file, e) == 0, e);
}

static bool page_is_on_stdout(const struct options *o)
{
	return o->html && strcmp(o->html, "-") == 0;
}

/* Without a level the question is what holds, and every answer is a good one. */
static int check(struct arena *a, const struct options *o, const char *path, const struct ops_file *f)
{
	const struct consistency *known = f->object->levels;
	struct consistency_report reports[OPS_LEVELS_MAX];
	struct check_level levels[OPS_LEVELS_MAX];
	struct check_result result = { .path = path, .file = f, .level = levels };
	bool as_text = !o->json && !page_is_on_stdout(o);
	int level = CONSISTENCY_ALL;
	struct err e;
	for (int i = 0; known[i].name; i++) {
		if (o->level && strcmp(known[i].name, o->level) != 0)
			continue;
		levels[result.levels++] = (struct check_level){ known[i].name, known[i].means, &reports[i] };
		level = o->level ? i : CONSISTENCY_ALL;
	}
	if (result.levels == 0)
		return unknown_level(f->object, o->level);
	if (as_text)
		print_summary(path, f);
	ops_judge(a, f, level, reports);
	if (as_text)
		print_levels(&result);
	if (o->json)
		check_write_json(&result, stdout);
	if (o->html && write_page(&result, o->html, &e) != 0)
		return cmd_world(&e);
	return level == CONSISTENCY_ALL || reports[level].verdict == LIN_PASS ? EXIT_PASSED : EXIT_FAILED;
}

static int read_history(const char *path, struct buf *text, struct err *e)
{
	struct stat st;
	if (stat(path, &st) == 0 && st.st_size > FILE_MAX)
		return err_set(e, "%s exceeds the size limit of %d MiB", path, FILE_MAX >> 20);
	if (file_read(path, FILE_MAX, text, e) != 0)
		return -1;
	if (text->n >= 2 && (memcmp(text->s, "\xff\xfe", 2) == 0 || memcmp(text->s, "\xfe\xff", 2) == 0))
		encoding_to_utf8(text); /* UTF-16, as Windows PowerShell redirects output */
	return 0;
}

static bool is_same_file(const char *a, const char *b)
{
	struct stat x, y;
	return stat(a, &x) == 0 && stat(b, &y) == 0 && S_ISREG(x.st_mode) && x.st_dev == y.st_dev && x.st_ino == y.st_ino;
}

/* The guide of stage 3 has histories, which a learner names as they stand there, from wherever he is. Owned. */
static char *find_history(const char *name)
{
	struct err ignored;
	if (strcmp(name, "-") == 0)
		return xstrdup("/dev/stdin");
	char *home = file_exists(name) ? NULL : dlab_home(&ignored), *ours = home ? xasprintf("%s/%s", home, name) : NULL;
	free(home);
	if (ours && file_exists(ours))
		return ours;
	free(ours);
	return xstrdup(name);
}

static int run(int argc, char **argv)
{
	struct options o = { .level = NULL };
	struct cmd_words words;
	struct ops_file f;
	struct buf text = BUF_EMPTY;
	struct arena a;
	struct err e;
	int rc = cmd_parse(&cmd_check, argc, argv, &words, take_option, &o);
	if (rc != 0)
		return rc < 0 ? EXIT_PASSED : rc;
	if (words.n != 1 || words.after)
		return cmd_usage(&cmd_check, "expected one history file, or - for standard input%s",
			o.json && words.n == 2 ? " (--json takes no file: it writes to stdout)" : "");
	if (o.json && page_is_on_stdout(&o))
		return cmd_usage(&cmd_check, "--json and --html - cannot both write to stdout");
	char *path = find_history(words.word[0]);
	arena_init(&a);
	if (o.html && is_same_file(o.html, path))
		rc = cmd_usage(&cmd_check, "--html %s would overwrite the history", o.html);
	else if (read_history(path, &text, &e) != 0)
		rc = cmd_world(&e);
	else if (ops_read(&a, buf_as_slice(&text), &o.read, &f, &e) != 0)
		rc = cmd_usage(&cmd_check, "%s: %s", words.word[0], e.text);
	else if (o.level && f.transactions && txn_history_select(&a, &f, o.level, &e) != 0)
		rc = cmd_usage(&cmd_check, "--consistency: %s", e.text);
	buf_done(&text);
	if (rc == 0)
		rc = check(&a, &o, words.word[0], &f);
	arena_done(&a);
	free(path);
	return rc;
}

static const struct cmd_option options[] = {
	{ .name = "model", .letter = 'm', .value = "MODEL",
	  .help = "register, kv, append, list, set, counter, queue, lock, mutex, bank, kafka, txn, echo or unique-ids "
		"(default: inferred)",
	  .choices = "register kv append list set counter queue lock mutex bank kafka txn echo unique-ids" },
	{ .name = "consistency", .letter = 'c', .value = "LEVEL", OPTION_TEXT(struct options, level),
	  .help = "check only this level, such as linearizable, causal or serializable",
	  .choices = "linearizable sequential causal session eventual strict-serializable serializable snapshot-isolation "
		"read-committed read-uncommitted strong-session-serializable strong-snapshot-isolation "
		"strong-session-snapshot-isolation repeatable-read constant-total non-negative complete consistent echoed unique" },
	{ .name = "initial", .value = "VALUE", OPTION_TEXT(struct options, read.initial),
	  .help = "the initial value of a register or counter, or a bank's total" },
	{ .name = "ignore-nil-reads", OPTION_FLAG(struct options, read.ignore_nil_reads),
	  .help = "let a register read of nil match any value, as Knossos does" },
	{ .name = "json", OPTION_FLAG(struct options, json), .help = "print the verdicts and their witnesses as JSON" },
	{ .name = "html", .value = "FILE", .choices = "@files", .output = OUTPUT_DOCUMENT, .formats = ".html .htm",
	  OPTION_TEXT(struct options, html),
	  .help = "also write a page with a timeline that marks the witness (- is stdout)" },
	{ 0 },
};

const struct command cmd_check = {
	.name = "check",
	.arguments = "FILE [--model MODEL] [--consistency LEVEL] [OPTIONS]",
	.summary = "Check a history against consistency models",
	.help = "A history lists the invocations and completions of client operations, in the order they happened:\n"
		"\n"
		"  {\"process\":0,\"type\":\"invoke\",\"f\":\"write\",\"value\":1}\n"
		"  {\"process\":0,\"type\":\"ok\",\"f\":\"write\",\"value\":1}\n"
		"\n"
		"An operation completes with \"ok\", \"fail\" (it had no effect) or \"info\" (its outcome is unknown).\n"
		"FILE can be JSON, EDN or a Jepsen text log. `dlab guide histories` describes the formats, models and limits.\n"
		"\n"
		"Without --consistency, every level of the model is reported and the exit status is 0. With it, the exit\n"
		"status is 1 if the history violates that level or the check is undecided.",
	.completes = "@files",
	.options = options,
	.run = run,
};
