/* cmd_compare.c - `dlab compare`: a learner's figures beside those of the reference solutions.
 *
 * The learner's come from a run that passed: of the most promising tests, the first in which the designs differ.
 * Then each reference solution plays the same test with the same
 * seed, and is measured in the same way: nothing here is a table of what should be.
 *
 * First comes what the test's judge has measured and has a bound for, then what can be measured of any run. */
#include <math.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include "base/files.h"
#include "base/scratch.h"
#include "base/style.h"
#include "base/text.h"
#include "cli/command/cmd.h"
#include "export/runfile.h"
#include "learner/catalogue/catalogue.h"
#include "learner/workspace/reference.h"
#include "runner/jobs.h"
#include "cmd_compare.h"

extern const struct command cmd_compare;

enum { COLUMNS_MAX = 4, BAR_MAX = 40, AROUND_BAR = 24, TRIES_MAX = 4, DIFFERENT_PERCENT = 10 };

/* What is compared, in the order of struct figures. Less is better, everywhere. */
enum figure { MESSAGES, BYTES, MEDIAN, SLOW, LINES, FIGURES };
static const struct figure_name {
	const char *name, *unit;
} names[FIGURES] = {
	[MESSAGES] = { "messages between nodes, per request", "" },
	[BYTES] = { "bytes between nodes, per request", "" },
	[MEDIAN] = { "median latency", "ms" },
	[SLOW] = { "99th percentile latency", "ms" },
	[LINES] = { "lines of code", "" },
};

struct column {
	const char *name;      /* static */
	double value[FIGURES]; /* below 0: not known */
	struct measure judged[MEASURES_MAX]; /* what the test's judge has measured */
	int judged_n;
};

struct compare {
	struct workspace w;
	const struct lab *lab;
	const char *typed;     /* which test; or NULL */
	const char *protocols; /* the name of a comparison, instead of a lab; or NULL */
	int64_t seeds;         /* for that; 0: not given */
	int64_t nodes;         /* likewise */
	bool json;
	const struct test *test; /* whose run it is */
	struct style style;
	char *home, *place;    /* owned; dlab's files; where programs are built */
	struct candidates candidates;
	const char *path;      /* the learner's run; borrowed from a candidate */
	struct store_run *run; /* owned */
	struct column columns[COLUMNS_MAX];
	size_t n;
};

/* --- measuring --- */

/* What clients asked: in a test with a script everything, else what its generator made (and not the judge's reads). */
static bool is_request(const struct op *op, bool generated)
{
	return op->call_seq && op->status != OP_SKIPPED && (op->shrinkable || !generated);
}

struct span {
	int64_t from_ns, to_ns;
	size_t requests;
};

static struct span span_of(const struct history *h, bool generated, int64_t *took, size_t *took_n)
{
	struct span s = { INT64_MAX, 0, 0 };
	for (size_t i = 0; i < history_count(h); i++) {
		const struct op *op = history_at(h, i);
		if (!is_request(op, generated))
			continue;
		s.requests++;
		s.from_ns = op->call_ns < s.from_ns ? op->call_ns : s.from_ns;
		if (op->return_ns == INT64_MAX)
			continue;
		s.to_ns = op->return_ns > s.to_ns ? op->return_ns : s.to_ns;
		took[(*took_n)++] = op->return_ns - op->call_ns;
	}
	return s;
}

static void count_traffic(const struct trace *t, const struct span *s, double *messages, double *bytes)
{
	const struct lanes *l = trace_lanes(t);
	*messages = *bytes = 0;
	for (uint64_t i = 1; i <= trace_count(t); i++) {
		const struct event *e = trace_at(t, i);
		if (e->kind != EVENT_SEND || lane_is_client(l, e->src) || lane_is_client(l, e->dst) || e->t_ns < s->from_ns ||
			e->t_ns > s->to_ns)
			continue;
		*messages += 1;
		*bytes += (double)e->text.n;
	}
}

static void measure(void *ctx, const struct trace *t, const struct history *h)
{
	struct column *c = ctx;
	bool generated = false;
	int64_t *took = xcalloc(history_count(h) + 1, sizeof *took);
	size_t took_n = 0;
	for (size_t i = 0; i < history_count(h); i++)
		generated |= history_at(h, i)->shrinkable;
	struct span s = span_of(h, generated, took, &took_n);
	if (s.requests) {
		count_traffic(t, &s, &c->value[MESSAGES], &c->value[BYTES]);
		c->value[MESSAGES] /= (double)s.requests;
		c->value[BYTES] /= (double)s.requests;
	}
	if (took_n) {
		c->value[MEDIAN] = (double)measure_quantile(took, took_n, 0.5) / (double)NS_PER_MS;
		c->value[SLOW] = (double)measure_quantile(took, took_n, 0.99) / (double)NS_PER_MS;
	}
	free(took);
}

static struct column *add_column(struct compare *c, const char *name)
{
	struct column *x = &c->columns[c->n++];
	*x = (struct column){ .name = name };
	for (int i = 0; i < FIGURES; i++)
		x->value[i] = -1;
	return x;
}

static void measure_lines(struct column *x, const struct reference *r)
{
	struct err ignored;
	size_t lines;
	if (reference_lines(r, &lines, &ignored) == 0)
		x->value[LINES] = (double)lines;
}

/* --- the learner's --- */

/* Is the run of the node that dlab.json names? Else nobody knows where its source is. */
static bool is_of_workspace(const struct compare *c)
{
	struct err ignored;
	struct buf ran = BUF_EMPTY, named = BUF_EMPTY;
	char **words = c->w.doc ? workspace_command(&c->w, c->lab->id, &ignored) : NULL;
	char **full = words ? command_resolve(words, c->w.root, &ignored) : NULL;
	runfile_print_command(&ran, c->run);
	if (full)
		command_print(&named, full);
	bool same = full && slice_eq(buf_as_slice(&ran), buf_as_slice(&named));
	command_free(words);
	command_free(full);
	buf_done(&ran);
	buf_done(&named);
	return same;
}

static void keep_judged(struct column *x, const struct result *r)
{
	memcpy(x->judged, r->measures, sizeof x->judged);
	x->judged_n = r->measures_n;
}

/* The run's file has it in the form of `dlab test --json`. */
static void read_judged(struct column *x, struct store_run *run)
{
	struct err ignored;
	struct result r;
	json_t *doc = json_object();
	json_object_set_new(doc, "measures", json_read(store_meta_get(run, STORE_MEASURES), &ignored));
	result_from_json(&r, doc);
	keep_judged(x, &r);
	result_done(&r);
	json_decref(doc);
}

static int measure_learner(struct compare *c, struct err *e)
{
	struct store_loaded loaded;
	struct reference own;
	struct column *x = add_column(c, "yours");
	if (store_load(c->run, &loaded, e) != 0)
		return -1;
	measure(x, loaded.trace, loaded.history);
	store_loaded_done(&loaded);
	read_judged(x, c->run);
	const struct language *l = language_of_solutions(json_get_string(c->w.doc, "language", ""));
	char *folder = language_lab_folder(l ? language_in_workspace(l->name, c->w.root, c->w.doc) : NULL, c->w.root,
		c->lab->id);
	if (l && is_of_workspace(c) && reference_of_folder(&own, folder, c->lab, l)) {
		measure_lines(x, &own);
		reference_done(&own);
	}
	free(folder);
	return 0;
}

/* --- the references --- */

static void say_busy(const struct compare *c, const char *title)
{
	if (c->style.terminal)
		printf("\r\033[K%s%s%s%s", c->style.dim, title ? "measuring the solution in " : "", title ? title : "", c->style.off);
	fflush(stdout);
}

/* One that cannot be built here is left out, and so is one that does not pass here: a slow machine, perhaps. */
static void measure_reference(struct compare *c, const struct reference *r)
{
	struct err e = { "" };
	struct rerun again;
	struct result result = { .verdict = VERDICT_WORLD };
	char **command = reference_command(r, c->home, c->place, &e);
	if (command && rerun_open(&again, &c->w, c->path, c->run, command, &e) == 0) {
		struct column *x = add_column(c, r->language->title);
		jobs_run_one(&again.spec, &result, &e, measure, x);
		measure_lines(x, r);
		keep_judged(x, &result);
		c->n -= result.verdict != VERDICT_PASS;
		rerun_close(&again);
	}
	if (result.verdict != VERDICT_PASS) {
		say_busy(c, NULL);
		fprintf(stderr, "dlab: skipping the %s solution: %s\n", r->language->title,
			*e.text ? e.text : "it did not pass this test here");
	}
	result_done(&result);
	command_free(command);
}

/* Measures languages from `*next` on, until there are `columns` columns. */
static void measure_references(struct compare *c, size_t *next, size_t columns)
{
	struct reference r;
	for (; reference_language_at(*next) && c->n < columns; ++*next) {
		if (!reference_find(&r, c->home, c->lab, reference_language_at(*next)))
			continue;
		say_busy(c, r.language->title);
		measure_reference(c, &r);
		reference_done(&r);
	}
	say_busy(c, NULL);
}

/* --- choosing the test --- */

static bool values_differ(double a, double b)
{
	return a >= 0 && b >= 0 && 100 * fabs(a - b) > DIFFERENT_PERCENT * fmax(a, b);
}

/* Whether the learner's node behaves differently from a reference. Lines of code are the same in every test. */
static bool designs_differ(const struct compare *c)
{
	const struct column *own = &c->columns[0];
	bool differ = false;
	for (const struct column *x = own + 1; x < c->columns + c->n; x++) {
		for (int i = 0; i < LINES; i++)
			differ |= values_differ(own->value[i], x->value[i]);
		for (int i = 0; i < own->judged_n; i++)
			for (int k = 0; k < x->judged_n; k++)
				differ |= strncmp(own->judged[i].bound, "<=", 2) == 0 &&
					strcmp(own->judged[i].what, x->judged[k].what) == 0 &&
					values_differ(own->judged[i].value, x->judged[k].value);
	}
	return differ;
}

static int open_candidate(struct compare *c, size_t i, struct err *e)
{
	store_close(c->run);
	c->test = c->candidates.all[i].test;
	c->path = c->candidates.all[i].path;
	c->run = store_open(c->path, e);
	return c->run ? 0 : -1;
}

/* Tries candidates against one reference each, and falls back on the first. Then measures the other references. */
static int measure_all(struct compare *c, struct err *e)
{
	struct compare first = *c;
	size_t language = 0, first_language = 0;
	for (size_t i = 0; i < c->candidates.n && i < TRIES_MAX && !designs_differ(c); i++) {
		c->n = language = 0;
		if (open_candidate(c, i, e) != 0 || measure_learner(c, e) != 0)
			return -1;
		measure_references(c, &language, 2);
		if (i == 0) {
			first = *c;
			first_language = language;
		}
	}
	if (!designs_differ(c)) {
		memcpy(c->columns, first.columns, sizeof c->columns);
		c->n = first.n;
		language = first_language;
		if (open_candidate(c, 0, e) != 0)
			return -1;
	}
	measure_references(c, &language, COLUMNS_MAX);
	return 0;
}

/* --- the chart --- */

struct scale {
	double most;
	int digits;       /* behind the point */
	const char *unit; /* borrowed */
};

static void print_bar(const struct compare *c, const struct column *x, double value, const struct scale *s)
{
	int width = c->style.width - AROUND_BAR;
	width = width > BAR_MAX ? BAR_MAX : width;
	int full = value > 0 ? (int)(value / s->most * width + 0.5) : 0;
	printf("  %-7s ", x->name);
	if (value < 0) {
		printf("unknown\n");
		return;
	}
	full = full == 0 && value > 0 ? 1 : full;
	printf("%s", x == c->columns ? c->style.bold : c->style.dim);
	for (int i = 0; i < full; i++)
		printf("%s", c->style.bar_full);
	printf("%s%s%.*f%s%s\n", c->style.off, full ? " " : "", s->digits, value, *s->unit ? " " : "", s->unit);
}

/* value[i] is that of column i. Nothing where nobody has anything. */
static void print_bars(const struct compare *c, const char *name, const double *value, const char *unit)
{
	struct scale s = { .unit = unit };
	for (size_t i = 0; i < c->n; i++) {
		s.most = value[i] > s.most ? value[i] : s.most;
		s.digits = value[i] > 0 && value[i] != floor(value[i]) ? 2 : s.digits;
	}
	if (s.most <= 0)
		return;
	s.digits = s.most >= 100 ? 0 : s.digits;
	printf("\n%s\n", name);
	for (size_t i = 0; i < c->n; i++)
		print_bar(c, &c->columns[i], value[i], &s);
}

/* Each figure that has a bound from above: there lower is better for sure. True when one was about messages. */
static bool print_judged(const struct compare *c)
{
	const struct column *own = &c->columns[0];
	bool messages = false;
	for (int i = 0; i < own->judged_n; i++) {
		const struct measure *m = &own->judged[i];
		double value[COLUMNS_MAX] = { 0 };
		if (strncmp(m->bound, "<=", 2) != 0)
			continue;
		for (size_t k = 0; k < c->n; k++) {
			const struct column *x = &c->columns[k];
			value[k] = -1;
			for (int j = 0; j < x->judged_n; j++)
				if (strcmp(x->judged[j].what, m->what) == 0)
					value[k] = x->judged[j].value;
		}
		char *name = xasprintf("%s (%s)", m->what, m->bound);
		print_bars(c, name, value, m->unit);
		free(name);
		messages |= strstr(m->what, "messages") != NULL;
	}
	return messages;
}

static void print_figures(const struct compare *c)
{
	bool messages = print_judged(c);
	for (int i = messages ? MESSAGES + 1 : 0; i < FIGURES; i++) {
		double value[COLUMNS_MAX];
		for (size_t k = 0; k < c->n; k++)
			value[k] = c->columns[k].value[i];
		print_bars(c, names[i].name, value, names[i].unit);
	}
}

static void print_chart(const struct compare *c)
{
	struct slice fabric = store_meta_get(c->run, STORE_FABRIC), seed = store_meta_get(c->run, STORE_SEED);
	char *head = xasprintf("%s/%s: %s", c->lab->id, c->test->id, c->test->title);
	char *lines = text_fold(head, (size_t)c->style.width);
	printf("%s%s%s\n%.*s, seed %.*s; lower is better\n", c->style.bold, lines, c->style.off, SLICE_ARG(fabric),
		SLICE_ARG(seed));
	print_figures(c);
	if (c->n > 1 && !designs_differ(c))
		printf("\nIn this test, your node's traffic and latency are within %d %% of the references'.\n",
			DIFFERENT_PERCENT);
	printf("\n`dlab solution %s` shows the reference code.\n", c->lab->id);
	printf("`dlab compare %s -t TEST` compares another test.\n", c->lab->id);
	free(head);
	free(lines);
}

/* --- the command --- */

static int compare(struct compare *c, struct err *e)
{
	if (workspace_open(&c->w, e) != 0)
		return cmd_usage(&cmd_compare, "%s", e->text);
	if (reference_check_installed(e) != 0)
		return cmd_world(e);
	candidates_find(&c->candidates, &c->w, c->lab, c->typed);
	if (c->candidates.n == 0)
		return cmd_usage(&cmd_compare, "there is no passing run of %s%s%s to compare: "
			"run `dlab test %s` first", c->lab->id, c->typed ? "/" : "", c->typed ? c->typed : "", c->lab->id);
	c->home = dlab_home(e);
	c->place = xasprintf("%s/dlab-compare.XXXXXX", scratch_folder());
	if (!c->home || !mkdtemp(c->place))
		return *e->text ? cmd_world(e) : (err_errno(e, "cannot create %s", c->place), cmd_world(e));
	if (measure_all(c, e) != 0)
		return cmd_world(e);
	print_chart(c);
	return EXIT_PASSED;
}

static void compare_done(struct compare *c)
{
	struct err ignored;
	if (c->place && file_is_folder(c->place))
		tree_remove(c->place, &ignored);
	store_close(c->run);
	workspace_close(&c->w);
	free(c->place);
	free(c->home);
	candidates_done(&c->candidates);
}

/* With --nodes, only that one of the comparison's sizes is measured. */
static int run_comparison(const struct compare *c, const struct comparison *whole)
{
	struct comparison chosen = *whole;
	struct buf known = BUF_EMPTY;
	size_t kept = 0;
	memset(chosen.sizes, 0, sizeof chosen.sizes);
	for (const int *size = whole->sizes; *size; size++) {
		buf_printf(&known, "%s%d", !known.n ? "" : size[1] ? ", " : " or ", *size);
		if (!c->nodes || c->nodes == *size)
			chosen.sizes[kept++] = *size;
	}
	int rc = kept ? cmd_compare_protocols(&chosen, c->seeds ? (int)c->seeds : whole->seeds, c->json) :
		cmd_usage(&cmd_compare, "the group %s runs on %s nodes", whole->name, buf_cstr(&known));
	buf_done(&known);
	return rc;
}

static int compare_protocols(const struct compare *c, const struct cmd_words *words)
{
	const struct comparison *comparison = comparison_find(c->protocols);
	if (words->n || words->after || c->typed)
		return cmd_usage(&cmd_compare, "--protocols runs only reference solutions, so it takes no lab, test or command");
	if (comparison)
		return run_comparison(c, comparison);
	struct buf known = BUF_EMPTY;
	for (comparison = comparisons; comparison->name; comparison++)
		buf_printf(&known, "%s%s", known.n ? ", " : "", comparison->name);
	int rc = cmd_usage(&cmd_compare, "there is no group of protocols \"%s\"; use %s", c->protocols, buf_cstr(&known));
	buf_done(&known);
	return rc;
}

static int run(int argc, char **argv)
{
	struct compare c = { .style = style_of(stdout) };
	struct cmd_words words;
	struct err e = { "" };
	int rc = cmd_parse(&cmd_compare, argc, argv, &words, NULL, &c);
	if (rc != 0)
		return rc < 0 ? EXIT_PASSED : rc;
	if (c.protocols)
		return compare_protocols(&c, &words);
	if (c.seeds || c.nodes || c.json)
		return cmd_usage(&cmd_compare, "--%s works only with --protocols", c.json ? "json" : c.seeds ? "seeds" : "nodes");
	if (words.n != 1 || words.after)
		return cmd_usage(&cmd_compare, "expected a lab, as in `dlab compare echo`, or --protocols consensus");
	c.lab = cmd_need_lab(&cmd_compare, words.word[0]);
	if (!c.lab || (c.typed && !cmd_need_tests(&cmd_compare, c.lab, c.typed)))
		return EXIT_USAGE;
	rc = compare(&c, &e);
	compare_done(&c);
	return rc;
}

static const struct cmd_option options[] = {
	{ .name = "test", .letter = 't', .value = "TEST", .choices = "@parts @tests", OPTION_TEXT(struct compare, typed),
	  .help = "the test or part to compare (default: a passed test in which the designs differ)" },
	{ .name = "protocols", .value = "GROUP", .choices = "consensus bft", OPTION_TEXT(struct compare, protocols),
	  .help = "compare the reference solutions of a group of labs with each other: consensus or bft" },
	{ .name = "seeds", .value = "N", OPTION_NUMBER(struct compare, seeds, 1, COMPARISON_SEEDS_MAX),
	  .help = "with --protocols: the number of seeds (default: 5 for consensus, 1 for bft)" },
	{ .name = "nodes", .value = "N", OPTION_NUMBER(struct compare, nodes, 1, NODES_MAX),
	  .help = "with --protocols: measure only this cluster size" },
	{ .name = "json", OPTION_FLAG(struct compare, json), .help = "with --protocols: print JSON" },
	{ 0 },
};

const struct command cmd_compare = {
	.name = "compare",
	.arguments = "[LAB[/TEST]] [-t TEST] | --protocols GROUP",
	.summary = "Compare your node with the reference solutions",
	.help = "Takes one of your passing runs, and runs each reference solution on the same test with the same seed.\n"
		"It tries up to four tests, efficiency tests first, until it finds one where a figure differs by over 10 %.\n"
		"Compares messages, bytes and latency per request, and lines of code.\n"
		"The C and Go solutions are included if their compilers are installed.\n\n"
		"With --protocols consensus, it instead runs the Python solutions of raft-kv, paxos, vr and zab under one\n"
		"workload and one leader crash, on three and five nodes. It prints the messages per commit, the commit latency,\n"
		"the idle traffic and the failover time. With --protocols bft, it runs pbft, tendermint and hotstuff on 4, 7\n"
		"and 13 nodes, and prints the cost of a decision and of a leader change. Both also print the peak throughput,\n"
		"as `dlab bench` measures it. Neither needs a workspace.",
	.completes = "@labs",
	.options = options,
	.run = run,
};
