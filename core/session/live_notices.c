#include "live_notices.h"

#include <stdio.h>
#include <unistd.h>

#include "base/text.h"
#include "learner/lessons/lesson_rules.h"
#include "learner/progress/later_part.h"
#include "trace/rows.h"
#include "verdict/live_report.h"
#include "verdict/verdict_text.h"

/* The texts quote what nodes have sent. */
static void print_lines(const char *colour, const char *text, const char *off)
{
	struct buf line = BUF_EMPTY;
	for (size_t n; *text; text += n + (text[n] == '\n')) {
		n = strcspn(text, "\n");
		line.n = 0;
		text_add(&line, (struct slice){ text, n }, SIZE_MAX, rows_ascii());
		printf("%s%s%s\n", colour, buf_cstr(&line), off);
	}
	buf_done(&line);
	fflush(stdout);
}

static void print_violation(const json_t *violation, const char *lab, const struct style *style)
{
	struct verdict_layout layout = verdict_layout_of(style);
	struct buf text = BUF_EMPTY, excuse = BUF_EMPTY;
	json_t *verdict = json_deep_copy(violation);
	violation_print_headline(&text, violation);
	print_lines(style->red, buf_cstr(&text), style->off);
	violation_print_excuse(&excuse, violation);
	print_lines(style->yellow, buf_cstr(&excuse), style->off);
	json_object_del(verdict, "rule");
	lesson_rules_add_to_verdict(verdict, lab);
	text.n = 0;
	verdict_print_brief(&text, &layout, verdict);
	fputs(buf_cstr(&text), stdout);
	fflush(stdout);
	json_decref(verdict);
	buf_done(&excuse);
	buf_done(&text);
}

static bool has_changed(const json_t *before, const json_t *now, const char *key)
{
	return json_get(now, key) && !json_equal(json_get(before, key), json_get(now, key));
}

static void print_stopped_checks(const json_t *before, const json_t *now, const struct style *style)
{
	for (size_t i = 0; i < json_array_size(now); i++) {
		const json_t *old = json_array_get(before, i), *check = json_array_get(now, i);
		struct buf text = BUF_EMPTY;
		live_report_print_limits(&text, check, json_array_size(json_get(old, "limits")));
		if (has_changed(old, check, "stopped") || has_changed(old, check, "gap"))
			live_report_print_stopped(&text, check);
		print_lines(style->yellow, buf_cstr(&text), style->off);
		buf_done(&text);
	}
}

/* A terminal gets the list of checks anyway. */
static void print_unchecked(json_t *report)
{
	if (!isatty(STDIN_FILENO))
		live_notices_print_checks(&(struct live_notices){ .report = report });
}

void live_notices_update(struct live_notices *n, struct play *p, json_t *report, const struct style *style)
{
	struct buf text = BUF_EMPTY;
	json_t *violation = json_get(report, "violation");
	if (has_changed(n->report, report, "test") && json_get(n->report, "test"))
		print_lines(style->bold, json_text(report, "test"), style->off);
	if (n->has_listed_checks || !isatty(STDIN_FILENO)) /* a terminal's first list includes the stopped checks */
		print_stopped_checks(json_get(n->report, "checks"), json_get(report, "checks"), style);
	if (has_changed(n->report, report, "violation")) {
		later_part_add(violation, json_text(report, "lab"), p->spec->argv);
		print_violation(violation, json_text(report, "lab"), style);
		if (!json_get(report, "waits"))
			print_lines("", "The run continues, but no more rules are checked.", "");
	}
	if (!n->report && json_get(report, "lab") && !json_array_size(json_get(report, "checks")) && !p->fork)
		print_unchecked(report);
	json_decref(n->report);
	n->report = json_deep_copy(report);
	json_print(&text, report);
	if (p->store)
		store_describe(p->store, &(struct store_pair){ STORE_LIVE_REPORT, buf_as_slice(&text) }, 1);
	buf_done(&text);
}

void live_notices_print_checks(struct live_notices *n)
{
	struct buf text = BUF_EMPTY;
	n->has_listed_checks = true;
	live_report_print_checks(&text, n->report);
	print_lines("", buf_cstr(&text), "");
	buf_done(&text);
}

void live_notices_done(struct live_notices *n)
{
	json_decref(n->report);
}
