#include "live_report.h"

json_t *live_report_of(struct store_run *run)
{
	struct slice text = store_meta_get(run, STORE_LIVE_REPORT);
	return text.n ? json_read(text, &(struct err){ "" }) : NULL;
}

static void print_cause(struct buf *b, const json_t *entry)
{
	if (json_get(entry, "request"))
		buf_printf(b, " The request was %s.", json_text(entry, "request"));
}

void live_report_print_stopped(struct buf *b, const json_t *check)
{
	if (json_get(check, "stopped"))
		buf_printf(b, "Stopped checking %s: %s.", json_text(check, "rules"), json_text(check, "stopped"));
	else if (json_get(check, "gap"))
		buf_printf(b, "Still checking %s, but %s.", json_text(check, "rules"), json_text(check, "gap"));
	print_cause(b, check);
}

void live_report_print_limits(struct buf *b, const json_t *check, size_t first)
{
	const json_t *limits = json_get(check, "stopped") ? NULL : json_get(check, "limits");
	for (size_t i = first; i < json_array_size(limits); i++) {
		const json_t *limit = json_array_get(limits, i);
		buf_printf(b, "Still checking %s, but %s.", json_text(check, "rules"), json_text(limit, "text"));
		print_cause(b, limit);
		buf_char(b, '\n');
	}
}

static void print_running(struct buf *b, const json_t *report)
{
	const json_t *checks = json_get(report, "checks");
	const char *verb = json_get(report, "waits") ? "After a change, dlab checks" : "Checking";
	size_t printed = 0;
	for (size_t i = 0; i < json_array_size(checks); i++) {
		const json_t *check = json_array_get(checks, i);
		if (!json_get(check, "stopped"))
			buf_printf(b, "%s %s", printed++ ? ";" : verb, json_text(check, "rules"));
	}
	if (printed)
		buf_str(b, ".\n");
}

void live_report_print_checks(struct buf *b, const json_t *report)
{
	const json_t *checks = json_get(report, "checks");
	if (json_get(report, "test"))
		buf_printf(b, "%s\n", json_text(report, "test"));
	if (!json_get(report, "lab"))
		buf_str(b, "No rules are checked, because this run names no lab.\n");
	else if (json_array_size(checks) == 0 && json_get(report, "has_rules"))
		buf_str(b, "No rules are checked, because none applies to this cluster's size and settings.\n");
	else if (json_array_size(checks) == 0)
		buf_printf(b, "No rules are checked: those of %s need its tests.\n", json_text(report, "lab"));
	else if (json_get(report, "violation") && !json_get(report, "waits"))
		buf_str(b, "Checking has ended at the first broken rule.\n");
	else
		print_running(b, report);
	for (size_t i = 0; i < json_array_size(checks); i++) {
		const json_t *check = json_array_get(checks, i);
		live_report_print_limits(b, check, 0);
		if (json_get(check, "stopped") || json_get(check, "gap")) {
			live_report_print_stopped(b, check);
			buf_char(b, '\n');
		}
	}
}

void violation_print_headline(struct buf *b, const json_t *violation)
{
	const json_t *accused = json_get(violation, "accused");
	buf_printf(b, "Rule broken at %.3f s", (double)json_get_int(violation, "t_ns", 0) / (double)NS_PER_S);
	for (size_t i = 0; i < json_array_size(accused); i++) {
		const char *name = json_string_value(json_array_get(accused, i));
		buf_printf(b, "%s%s%s", i ? ", " : " (", name ? name : "?", i + 1 == json_array_size(accused) ? ")" : "");
	}
	buf_printf(b, ": %s", json_text(violation, "rule"));
}

bool violation_print_excuse(struct buf *b, const json_t *violation)
{
	if (json_get(violation, "assumption"))
		buf_printf(b, "A correct node can break it too, because %s.", json_text(violation, "assumption"));
	else if (json_get(violation, "later_part"))
		buf_printf(b, "This needs the part \"%s\", which you have not reached yet.",
			json_text(violation, "later_part"));
	else
		return false;
	return true;
}

void violation_print_summary(struct buf *b, const json_t *violation)
{
	if (!violation)
		return;
	violation_print_headline(b, violation);
	buf_printf(b, ". Seen: %s. ", json_text(violation, "seen"));
	if (!violation_print_excuse(b, violation))
		b->n--;
}
