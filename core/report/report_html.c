/* report_html.c - a grading as one HTML page. */
#include <stdio.h>
#include <stdlib.h>

#include "export/export.h"
#include "learner/catalogue/catalogue.h"
#include "trace/phase_log.h"
#include "verdict/advice.h"
#include "verdict/code_findings.h"
#include "verdict/explanation.h"
#include "report.h"

static unsigned earned(const struct lab_report *l)
{
	unsigned points = 0;
	for (size_t i = 0; i < l->n; i++)
		points += l->tests[i].done && test_report_passed(&l->tests[i]) ? l->tests[i].test->points : 0;
	return points;
}

static unsigned possible(const struct lab_report *l)
{
	unsigned points = 0;
	for (size_t i = 0; i < l->n; i++)
		points += l->tests[i].test->points;
	return points;
}

static bool all_passed(const struct lab_report *l)
{
	for (size_t i = 0; i < l->n; i++)
		if (!l->tests[i].done || !test_report_passed(&l->tests[i]))
			return false;
	return true;
}

static const char *outcome(const struct test_report *t)
{
	if (!t->done)
		return "not run";
	if (test_report_cannot_run(t))
		return "skipped";
	return test_report_passed(t) ? "passed" : t->worst ? verdict_name(t->worst->result.verdict) : "unknown";
}

static void add_head(struct buf *b, const struct lab_report *l)
{
	unsigned points = earned(l), of = possible(l);
	export_html_head(b, NULL);
	buf_printf(b, "%s: %u of %u points</title>\n<style>%s%s</style>\n</head>\n<body>\n", l->lab->id, points, of,
		export_html_css, export_table_css);
	buf_printf(b, "<h1><span class=\"%s\">%u of %u points</span> <code>%s</code></h1>\n<p class=\"about\">",
		all_passed(l) ? "passed" : "failed", points, of, l->lab->id);
	export_add_text(b, l->lab->title);
	buf_printf(b, ", fabric %s, seed %llu, %.1f s, dlab %s</p>\n<p class=\"about\"><code>dlab test %s",
		l->fabric, (unsigned long long)l->seed, (double)l->real_ns / 1e9, DLAB_VERSION, l->lab->id);
	export_add_text(b, l->command_words);
	buf_str(b, "</code></p>\n");
	const struct test_report *t = report_violation(l);
	if (t)
		buf_printf(b, "<p class=\"failed\">%s<code>%s</code> violates a safety property with seed %llu.</p>\n",
			l->is_recorded ? "The lab is not passed: " : "", t->test->id, (unsigned long long)t->violated_seed);
}

static void add_row(struct buf *b, const struct test_report *t)
{
	bool good = t->done && test_report_passed(t);
	buf_printf(b, "<tr><td><code>%s</code></td><td>", t->test->id);
	export_add_text(b, t->test->title);
	buf_printf(b, "</td><td class=\"n\">%u of %u</td><td class=\"n\">%zu of %zu</td><td class=\"%s\">%s</td></tr>\n",
		good ? t->test->points : 0, t->test->points, t->passed, t->n, good ? "passed" : "failed", outcome(t));
}

static void add_unreached(struct buf *b, const struct test_report *t)
{
	char *text = test_report_unreached(t);
	if (!text)
		return;
	buf_printf(b, "<p><code>%s</code>: ", t->test->id);
	export_add_text(b, text);
	buf_str(b, "</p>\n");
	free(text);
}

static void add_term(struct buf *b, const char *name, const char *text)
{
	if (!text || !*text)
		return;
	buf_printf(b, "<dt>%s</dt><dd>", name);
	export_add_text(b, text);
	buf_str(b, "</dd>\n");
}

static void add_subject(void *b, const char *about, const char *text)
{
	add_term(b, about, text);
}

static void add_explanation(struct buf *b, const struct result *r)
{
	explanation_each_subject(r->explanation, add_subject, b);
	advice_each(r->explanation, r->hint, advice_events(r->explanation), add_subject, b);
}

static void add_faults(struct buf *b, const json_t *faults)
{
	char *text = faults ? xstrdup(json_get_string(faults, "text", "")) : NULL, *rest = text;
	for (const char *before = "<dt>faults</dt><dd>"; rest; before = "<br>") {
		buf_str(b, before);
		export_add_text(b, strsep(&rest, "\n"));
	}
	buf_str(b, text ? "</dd>\n" : "");
	free(text);
}

static void add_failure(struct buf *b, const struct lab_report *l, const struct test_report *t)
{
	const struct result *r = &t->worst->result;
	struct buf repeat = BUF_EMPTY;
	report_repeat(&repeat, l, t->worst);
	buf_printf(b, "<details open><summary><code>%s</code> <span class=\"failed\">", t->test->id);
	export_add_text(b, r->verdict == VERDICT_WORLD ? t->worst->err.text : r->rule);
	buf_str(b, "</span></summary>\n<dl>\n");
	code_findings_each(r->explanation, CODE_FIRST, add_subject, b);
	add_term(b, "variant", phase_label(json_get(r->phase_log, "variant")).s);
	add_term(b, "phase", phase_label(json_get(r->phase_log, "phase")).s);
	add_term(b, "source", r->source);
	add_term(b, "expected", r->expected);
	add_term(b, "seen", r->seen);
	add_faults(b, t->faults);
	add_term(b, "rerun", t->difference);
	add_term(b, "nodes", r->nodes);
	add_explanation(b, r);
	add_term(b, "stderr", r->stderr_tail);
	buf_str(b, "<dt>repeat</dt><dd><code>");
	export_add_text(b, buf_cstr(&repeat));
	buf_str(b, "</code></dd>\n</dl>\n");
	if (r->events) {
		buf_str(b, "<pre>");
		export_add_text(b, r->events);
		buf_str(b, "</pre>\n");
	}
	buf_str(b, "</details>\n");
	buf_done(&repeat);
}

void report_html(FILE *f, const struct lab_report *l)
{
	struct buf b = BUF_EMPTY;
	add_head(&b, l);
	buf_str(&b, "<table>\n<tr><th>test</th><th></th><th class=\"n\">points</th>"
		"<th class=\"n\">runs passed</th><th>verdict</th></tr>\n");
	for (size_t i = 0; i < l->n; i++)
		add_row(&b, &l->tests[i]);
	buf_str(&b, "</table>\n");
	for (size_t i = 0; i < l->n; i++)
		add_unreached(&b, &l->tests[i]);
	for (size_t i = 0; i < l->n; i++)
		if (l->tests[i].done && l->tests[i].worst)
			add_failure(&b, l, &l->tests[i]);
	buf_str(&b, "</body>\n</html>\n");
	fwrite(b.s, 1, b.n, f);
	buf_done(&b);
}
