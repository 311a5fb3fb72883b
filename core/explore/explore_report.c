#include "explorer.h"

#include "base/text.h"

enum { CONFIG_COLUMNS = 36, BAR_WIDTH = 20 };

void explore_print_duration(FILE *f, int64_t ms)
{
	long long s = ms / 1000, large = s >= 3600 ? s / 3600 : s / 60, small = s >= 3600 ? s / 60 % 60 : s % 60;
	if (s < 60)
		fprintf(f, "%.*fs", s < 10 && ms % 1000 ? 1 : 0, s < 10 ? (double)ms / 1000 : (double)s);
	else
		fprintf(f, "%lld%c", large, s >= 3600 ? 'h' : 'm');
	if (s >= 60 && small)
		fprintf(f, " %lld%c", small, s >= 3600 ? 'm' : 's');
}

static void describe_row(struct buf *b, const struct test *row)
{
	bool has_part = row->part && row->part->id && strcmp(row->part->id, "storm") != 0;
	const char *config = row->config && !strstr(row->config, "\"keys\"") ? row->config : "";
	buf_printf(b, "%d node%s", row->nodes, row->nodes == 1 ? "" : "s");
	if (has_part)
		buf_printf(b, ", part %s", row->part->id);
	if (row->treason.ways)
		buf_str(b, ", Byzantine");
	buf_str(b, *config ? ", " : "");
	text_add(b, slice_of(config), CONFIG_COLUMNS, false);
}

void explore_report_workloads(FILE *f, const struct style *s, const struct explorer *x)
{
	int width = 0;
	for (const struct explored_workload *w = x->workload; w < x->workload + x->workloads; w++)
		width = (int)strlen(w->workload.name) > width ? (int)strlen(w->workload.name) : width;
	for (const struct explored_workload *w = x->workload; w < x->workload + x->workloads; w++) {
		struct buf b = BUF_EMPTY;
		describe_row(&b, w->workload.row);
		fprintf(f, "  %-*s  %5zu faults  %s%s%s\n", width, w->workload.name, explored_workload_faults(w), s->dim,
			buf_cstr(&b), s->off);
		buf_done(&b);
	}
	if (!x->workloads)
		fprintf(f,
			"  This lab's tests inject their own faults, so there is no schedule to enumerate. Only storms run.\n");
	fflush(f);
}

void explore_clear_progress(FILE *f, const struct style *s)
{
	if (s->terminal)
		fputs("\r\033[K", f);
}

/* `total` is negative if it is not known. */
static void print_count(FILE *f, const struct style *s, int depth, int64_t done, int64_t total)
{
	fprintf(f, "depth %d: ", depth);
	for (int64_t i = 0; s->terminal && s->width >= 80 && total > 0 && i < BAR_WIDTH; i++)
		fprintf(f, "%s%s", i < done * BAR_WIDTH / total ? s->bar_full : s->bar_empty, i == BAR_WIDTH - 1 ? " " : "");
	fprintf(f, "%lld", (long long)done);
	if (total >= 0)
		fprintf(f, " of %lld", (long long)total);
	fputs(total < 0 ? " schedules, " : ", ", f);
}

void explore_report_progress(FILE *f, const struct style *s, const struct explorer *x, int64_t elapsed_ms)
{
	const struct explore_position *at = &x->state.at;
	explore_clear_progress(f, s);
	fputs("  ", f);
	if (!explorer_has_exhausted(x, 1))
		print_count(f, s, 1, at->singles, x->singles);
	else if (!explorer_has_exhausted(x, 2))
		print_count(f, s, 2, at->pairs, explorer_pairs(x));
	if (x->has_storms)
		fprintf(f, "%lld storms, ", (long long)at->storms);
	explore_print_duration(f, elapsed_ms);
	fputs(s->terminal ? "" : "\n", f);
	fflush(f);
}

static void print_depth(FILE *f, const struct style *s, const struct explorer *x, int depth, int64_t done,
	int64_t total)
{
	const char *faults = depth == 1 ? "one fault" : "two faults";
	fprintf(f, "  depth %d  ", depth);
	if (explorer_complete_depth(x) >= depth && done == 1)
		fprintf(f, "%scomplete%s: the only schedule with %s passed\n", s->green, s->off, faults);
	else if (explorer_complete_depth(x) >= depth)
		fprintf(f, "%scomplete%s: all %lld schedules with %s passed\n", s->green, s->off, (long long)done, faults);
	else if (done == 0 && !(x->failed && explorer_has_exhausted(x, depth - 1)))
		fprintf(f, "%snot started%s\n", s->dim, s->off);
	else if (total < 0 || x->state.is_nondeterministic)
		fprintf(f, "%sincomplete%s: %lld schedule%s with %s passed\n", s->yellow, s->off, (long long)done,
			done == 1 ? "" : "s", faults);
	else
		fprintf(f, "%sincomplete%s: %lld of %lld schedules with %s passed\n", s->yellow, s->off, (long long)done,
			(long long)total, faults);
}

void explore_report_coverage(FILE *f, const struct style *s, const struct explorer *x)
{
	const struct explore_position *at = &x->state.at;
	if (x->workloads) {
		print_depth(f, s, x, 1, at->singles, x->singles);
		print_depth(f, s, x, 2, at->pairs, explorer_pairs(x));
	}
	if (x->has_storms || at->storms)
		fprintf(f, "  storms   %lld passed, with seeds after those of `dlab test`\n", (long long)at->storms);
	if (x->state.is_nondeterministic)
		fprintf(f, "%sThe node is not deterministic: two runs with the same inputs differed.%s\n"
			"No depth can be complete, and a failure may not repeat. To find the cause, add\n"
			"--check-determinism to `dlab test %s`.\n", s->yellow, s->off, x->spec.lab->id);
}

static json_t *depth_json(const struct explorer *x, int depth, int64_t done, int64_t total)
{
	return json_pack("{s:i, s:I, s:o, s:b}", "depth", depth, "passed", (json_int_t)done,
		"schedules", x->is_prepared && total >= 0 ? json_integer(total) : json_null(),
		"complete", explorer_complete_depth(x) >= depth);
}

json_t *explore_report_json(const struct explorer *x)
{
	const struct explore_position *at = &x->state.at;
	int depth = explorer_complete_depth(x);
	json_t *workloads = json_array();
	for (const struct explored_workload *w = x->workload; w < x->workload + x->workloads; w++)
		json_array_append_new(workloads, json_pack("{s:s, s:i, s:I}", "name", w->workload.name,
			"nodes", w->workload.row->nodes, "faults", (json_int_t)explored_workload_faults(w)));
	return json_pack("{s:o, s:b, s:o, s:[o, o], s:I, s:I}", "complete_depth",
		depth < 0 ? json_null() : json_integer(depth), "deterministic", !x->state.is_nondeterministic,
		"workloads", workloads, "depths", depth_json(x, 1, at->singles, x->singles),
		depth_json(x, 2, at->pairs, explorer_pairs(x)), "storms", (json_int_t)at->storms,
		"elapsed_ms", (json_int_t)x->state.elapsed_ms);
}
