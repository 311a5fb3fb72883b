/* report_skips.c - the summary of what a report's tests left out. */
#include "report.h"

#include <stdlib.h>

#include "phase_log.h"
#include "text.h"

enum { NAMED_TESTS_MAX = 3 }; /* with more, the command runs the whole lab */

bool test_report_cannot_run(const struct test_report *t)
{
	return t->worst && !*t->violated && strcmp(t->worst->result.rule, TEST_CANNOT_RUN) == 0;
}

bool report_is_real_time(const struct lab_report *l)
{
	return strcmp(l->fabric, "sim") != 0;
}

static bool is_incomplete(const struct test_report *t)
{
	return test_report_passed(t) && t->skipped;
}

static bool has_reason(const struct test_report *t, const char *why)
{
	return test_report_cannot_run(t) && strcmp(t->worst->result.seen, why) == 0;
}

/* A sentence for each reason. Returns the number of tests. */
static size_t add_skipped_tests(struct buf *b, const struct lab_report *l)
{
	size_t count = 0;
	for (const struct test_report *t = l->tests; t < l->tests + l->n; t++) {
		if (!test_report_cannot_run(t))
			continue;
		count++;
		const char *why = t->worst->result.seen;
		const struct test_report *other = l->tests;
		while (!has_reason(other, why))
			other++;
		if (other != t)
			continue;
		for (; other < l->tests + l->n; other++)
			if (has_reason(other, why))
				buf_printf(b, "%s%s", other == t ? "" : ", ", other->test->id);
		buf_printf(b, " cannot run here: %s.\n", why);
	}
	return count;
}

static void add_count(struct buf *b, size_t n, const char *noun)
{
	buf_printf(b, "%zu %s%s", n, noun, n == 1 ? "" : "s");
}

/* Returns the number of tests. A check that several tests skipped counts once. */
static size_t add_incomplete_tests(struct buf *b, const struct lab_report *l)
{
	size_t tests = 0, phases = 0;
	json_t *all = NULL;
	for (const struct test_report *t = l->tests; t < l->tests + l->n; t++)
		if (is_incomplete(t)) {
			tests++;
			skipped_merge(&all, t->skipped);
		}
	for (size_t i = 0; i < json_array_size(all); i++)
		phases += json_get(json_array_get(all, i), "phase") != NULL;
	size_t checks = json_array_size(all) - phases;
	json_decref(all);
	if (!tests)
		return 0;
	if (phases)
		add_count(b, phases, "phase");
	buf_str(b, phases && checks ? " and " : "");
	if (checks)
		add_count(b, checks, "check");
	buf_printf(b, " %s skipped in ", phases + checks == 1 ? "was" : "were");
	add_count(b, tests, "passing test");
	buf_str(b, report_is_real_time(l) && !l->verbose ? "; -v names each.\n" : ".\n");
	return tests;
}

/* Tests with FIFO links use other tools than the rest. */
static void add_fault_tools(struct buf *b, const struct lab_report *l)
{
	for (const struct test_report *t = l->tests; t < l->tests + l->n; t++) {
		const struct job *j = t->last ? t->last : t->worst;
		const char *tools = j ? json_get_string(j->result.phase_log, "fault_tools", "") : "";
		if (!strstr(buf_cstr(b), tools))
			buf_printf(b, "Tools for %s.\n", tools);
	}
}

static void print_folded(FILE *f, const struct style *s, const char *colour, struct buf *text)
{
	char *lines = text_fold(buf_cstr(text), s->terminal ? (size_t)s->width : SIZE_MAX);
	if (text->n)
		fprintf(f, "%s%s%s", colour, lines, s->off);
	free(lines);
	buf_done(text);
}

void report_skips(FILE *f, const struct style *s, const struct lab_report *l)
{
	struct buf tools = BUF_EMPTY, skips = BUF_EMPTY;
	add_fault_tools(&tools, l);
	size_t tests = add_skipped_tests(&skips, l);
	tests += add_incomplete_tests(&skips, l);
	print_folded(f, s, s->dim, &tools);
	print_folded(f, s, s->yellow, &skips);
	if (!tests || !l->sim_words)
		return;
	fprintf(f, "To check the rest:\n  dlab test %s", l->lab->id);
	for (const struct test_report *t = l->tests; t < l->tests + l->n && tests <= NAMED_TESTS_MAX; t++)
		if (is_incomplete(t) || test_report_cannot_run(t))
			fprintf(f, " -t %s", t->test->id);
	fprintf(f, " --fabric sim%s\n", l->sim_words);
}
