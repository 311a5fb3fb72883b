/* report_skips.c - the summary of what a report's tests left out. */
#include "report.h"

#include <stdlib.h>

#include "base/text.h"
#include "trace/phase_log.h"
#include "verdict/mit_words.h"

enum { NAMED_TESTS_MAX = 3 }; /* more are only counted, and the command then runs the whole lab */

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

/* In real time, nearly every test skips something, so the list would be longer than the results. */
static bool only_counts_skips(const struct lab_report *l)
{
	return report_is_real_time(l) && !l->verbose && !l->own_command;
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
	if (!tests || !only_counts_skips(l))
		return tests;
	if (phases)
		add_count(b, phases, "phase");
	buf_str(b, phases && checks ? " and " : "");
	if (checks)
		add_count(b, checks, "check");
	buf_printf(b, " %s skipped in ", phases + checks == 1 ? "was" : "were");
	add_count(b, tests, "passing test");
	buf_str(b, "; -v names each.\n");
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

static bool has_skipped(const struct test_report *t, const json_t *entry)
{
	for (size_t i = 0; i < json_array_size(t->skipped); i++)
		if (json_equal(json_array_get(t->skipped, i), entry))
			return true;
	return false;
}

/* Replaces the entry with one that says which tests skipped it. */
static void name_tests(json_t *all, size_t i, const struct lab_report *l)
{
	const json_t *entry = json_array_get(all, i);
	struct buf tests = BUF_EMPTY;
	size_t count = 0;
	for (const struct test_report *t = l->tests; t < l->tests + l->n; t++)
		if (has_skipped(t, entry))
			buf_printf(&tests, "%s%s", count++ ? ", " : "", t->test->id);
	if (count > NAMED_TESTS_MAX) {
		tests.n = 0;
		add_count(&tests, count, "test");
	}
	json_array_set_new(all, i, json_pack("{s:s+++, s:s}", "what", json_get_string(entry, "what", ""), " (in ",
		buf_cstr(&tests), ")", "why", json_get_string(entry, "why", "")));
	buf_done(&tests);
}

void report_not_checked(FILE *f, const struct style *s, const struct lab_report *l)
{
	json_t *all = NULL;
	for (size_t i = 0; i < l->n && !only_counts_skips(l); i++)
		skipped_merge(&all, l->tests[i].skipped);
	for (size_t i = 0; i < json_array_size(all) && l->n > 1; i++)
		name_tests(all, i, l);
	struct buf sentences = BUF_EMPTY, text = BUF_EMPTY;
	skipped_print(&sentences, all);
	mit_words_add(&text, buf_cstr(&sentences), false);
	buf_str(&text, all ? "\n" : "");
	print_folded(f, s, s->yellow, &text);
	buf_done(&sentences);
	json_decref(all);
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
