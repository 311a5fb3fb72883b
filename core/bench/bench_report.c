#include "bench.h"

#include <math.h>
#include <stdlib.h>

#include "base/text.h"
#include "base/workspace.h"
#include "judge/play/live/live_workloads.h"
#include "scenario/node_settings.h"

enum {
	FIGURES = 4, FIGURE_COLUMNS = 7, BUSIEST_COLUMNS = 10, BAR_MAX = 44, AROUND_BAR = 36,
	ACTIVITIES_SHOWN = 3, TYPE_COLUMNS = 50, NAMES_SHOWN = 4, NOTABLE_PAUSES_PERCENT = 25
};

const char *bench_node_name(const struct bench_node *node)
{
	return node->is_reference ? "reference" : "your node";
}

/* Frees the text. */
static void print_paragraph(const struct style *s, const char *style, struct buf *text)
{
	struct buf harmless = BUF_EMPTY;
	text_add(&harmless, buf_as_slice(text), SIZE_MAX, false);
	char *lines = text_fold(buf_cstr(&harmless), (size_t)s->width - 1);
	printf("%s%s%s\n", style, lines, *style ? s->off : "");
	free(lines);
	buf_done(&harmless);
	buf_done(text);
}

/* --- the heading --- */

/* Leaves out a size that the sweep varies, and the lab's tables, such as the nodes' keys. */
static bool is_worth_showing(const struct bench_plan *plan, const char *name, const json_t *value)
{
	const char *size_setting = live_setup_of(plan->lab)->size_setting;
	bool is_varied = size_setting && strcmp(name, size_setting) == 0 && plan->nodes.n > 1;
	return json_get(plan->settings, name) || !(is_varied || json_is_object(value));
}

static void print_settings(struct buf *b, const struct bench_plan *plan)
{
	struct buf json = BUF_EMPTY;
	json_t *all = bench_plan_settings(plan, plan->nodes.value[0]), *settings = json_object(), *value;
	const char *name;
	json_object_foreach(all, name, value)
		if (is_worth_showing(plan, name, value))
			json_object_set(settings, name, value);
	json_decref(all);
	json_print(&json, settings);
	node_settings_print(b, buf_as_slice(&json));
	buf_str(b, json_object_size(settings) ? ", " : "");
	json_decref(settings);
	buf_done(&json);
}

void bench_print_conditions(struct buf *b, const struct bench_plan *plan)
{
	print_settings(b, plan);
	if (bench_plan_reads_percent(plan) >= 0)
		buf_printf(b, "%d%% reads, ", bench_plan_reads_percent(plan));
	if (plan->hot_percent > 0)
		buf_printf(b, "%d%% to one hot key, ", plan->hot_percent);
	for (const char *rest = plan->faults; rest && *rest;) {
		buf_slice(b, bench_take_line(&rest));
		buf_str(b, ", ");
	}
	buf_printf(b, "seed %llu", (unsigned long long)plan->seed);
}

void bench_report_heading(const struct style *s, const struct bench_plan *plan)
{
	struct buf b = BUF_EMPTY;
	buf_printf(&b, "%s: ", plan->lab->id);
	bench_print_conditions(&b, plan);
	print_paragraph(s, s->bold, &b);
	buf_printf(&b, "This is a model: a node pays %g ms for each message, and more for its size and for "
		"disk syncs. Its own computation is free. See `dlab guide bench`.", BENCH_MESSAGE_US / 1000.0);
	print_paragraph(s, s->dim, &b);
}

void bench_report_untested(const struct style *s, const struct lab *lab)
{
	struct buf b = BUF_EMPTY;
	buf_printf(&b, "Your node has not passed `dlab test %s`, so it may be skipping work.", lab->id);
	print_paragraph(s, s->yellow, &b);
}

/* --- the table --- */

static bool has_reference(const struct bench *b)
{
	return b->n > b->per_node;
}

/* Three significant digits, or more for a large number. */
static void print_figure(double value)
{
	int decimals = (value > 0 && value < 100) + (value > 0 && value < 10);
	if (value < 0)
		printf("%*s", FIGURE_COLUMNS, "-");
	else
		printf("%*.*f", FIGURE_COLUMNS, decimals, value);
}

static const char *missing_figure(const struct bench_point *point)
{
	if (!point->job)
		return "not run";
	return point->job->result.verdict == VERDICT_FAIL ? "broke a rule" : "no result";
}

static void print_figures(const struct style *s, const struct bench_point *point)
{
	if (!bench_figures(point)) {
		printf("%s%*s%s", s->red, FIGURES * FIGURE_COLUMNS, missing_figure(point), s->off);
		return;
	}
	print_figure(bench_figure(point, "requests_per_second"));
	print_figure(bench_figure(point, "median_ms"));
	print_figure(bench_figure(point, "p99_ms"));
	print_figure(bench_figure(point, "max_ms"));
}

static void print_row(const struct style *s, const struct bench *b, const struct bench_point *point)
{
	const json_t *busiest = json_get(bench_figures(point), "busiest");
	printf("%5d %7d", point->nodes, point->rate ? point->rate : point->clients);
	print_figures(s, point);
	if (busiest)
		printf("%5s %3.0f%%", json_text(busiest, "node"), json_number_value(json_get(busiest, "percent")));
	else if (has_reference(b))
		printf("%*s", BUSIEST_COLUMNS, "");
	if (has_reference(b)) {
		printf(" ");
		print_figures(s, point + b->per_node);
	}
	printf("\n");
}

static void print_table(const struct style *s, const struct bench *b)
{
	const char *figures = "  req/s median    p99    max";
	printf("\n%s%15s%s (latency in ms)", s->bold, "", bench_node_name(b->points->node));
	if (has_reference(b))
		printf("%13sreference (Python)", "");
	printf("\nnodes %7s%s   busiest%s%s%s\n", b->plan->rates.n ? "rate" : "clients", figures,
		has_reference(b) ? " " : "", has_reference(b) ? figures : "", s->off);
	for (size_t i = 0; i < b->per_node; i++)
		print_row(s, b, &b->points[i]);
}

/* --- the plot --- */

/* Only what the sweep varies. */
static void print_label(struct buf *label, const struct bench_plan *plan, const struct bench_point *point)
{
	if (plan->nodes.n == 1)
		bench_point_print_load(label, point);
	else if (bench_plan_points(plan) == plan->nodes.n)
		buf_printf(label, "%d node%s", point->nodes, point->nodes == 1 ? "" : "s");
	else
		bench_point_print(label, point);
}

static void print_bar(const struct style *s, const struct bench_point *point, double unit, bool is_second)
{
	double rate = bench_figure(point, "requests_per_second");
	int cells = rate > 0 ? (int)(rate / unit + 0.5) : 0;
	printf("%s", is_second ? s->dim : "");
	for (int i = 0; i < cells || (i == 0 && rate > 0); i++)
		printf("%s", is_second ? s->bar_empty : s->bar_full);
	if (rate < 0)
		printf("%s%s\n", missing_figure(point), s->off);
	else
		printf("%s%.0f%s\n", rate > 0 ? " " : "", rate, s->off);
}

static void print_plot(const struct style *s, const struct bench *b)
{
	struct buf label = BUF_EMPTY;
	int width = s->width - AROUND_BAR < BAR_MAX ? s->width - AROUND_BAR : BAR_MAX;
	double peak = 0;
	for (size_t i = 0; i < b->n; i++)
		peak = fmax(peak, bench_figure(&b->points[i], "requests_per_second"));
	if (peak <= 0 || b->per_node == 1 || width < 1)
		return;
	print_label(&label, b->plan, &b->points[b->per_node - 1]);
	int indent = (int)label.n + 2;
	printf("\n%sRequests per second%s", s->bold, s->off);
	if (has_reference(b))
		printf("   %s your node   %s%s reference%s", s->bar_full, s->dim, s->bar_empty, s->off);
	printf("\n");
	for (size_t i = 0; i < b->per_node; i++) {
		label.n = 0;
		print_label(&label, b->plan, &b->points[i]);
		printf("%*s ", indent, buf_cstr(&label));
		print_bar(s, &b->points[i], peak / width, false);
		if (has_reference(b)) {
			printf("%*s ", indent, "");
			print_bar(s, &b->points[b->per_node + i], peak / width, true);
		}
	}
	buf_done(&label);
}

/* --- below the plot --- */

static void begin_remark(struct buf *text, const struct bench *b, const struct bench_point *point)
{
	buf_str(text, point >= b->points + b->per_node ? "The reference with " : "With ");
	print_label(text, b->plan, point);
}

static void print_names(struct buf *text, const json_t *names)
{
	size_t n = json_array_size(names);
	if (n > NAMES_SHOWN) {
		buf_printf(text, "%zu nodes", n);
		return;
	}
	for (size_t i = 0; i < n; i++) {
		const char *separator = i + 1 < n ? ", " : " and ";
		buf_printf(text, "%s%s", i ? separator : "", json_string_value(json_array_get(names, i)));
	}
}

static double share_of(const json_t *object)
{
	return json_number_value(json_get(object, "percent")) / 100;
}

/* Ends the sentence that names the busiest node. */
static void print_activities(struct buf *text, const json_t *figures)
{
	const json_t *busiest = json_get(figures, "busiest"), *activities = json_get(busiest, "activities");
	bool shows_errors = false;
	for (size_t i = 0; i < json_array_size(activities) && i < ACTIVITIES_SHOWN; i++) {
		const json_t *activity = json_array_get(activities, i);
		if (!bottleneck_activity_matters(share_of(busiest), share_of(activity)))
			break;
		buf_printf(text, "%s %.0f%% %s", i ? "," : ":", 100 * share_of(activity), json_text(activity, "activity"));
		if (json_get(activity, "type")) {
			buf_str(text, " `");
			text_add(text, slice_of(json_text(activity, "type")), TYPE_COLUMNS, false);
			buf_char(text, '`');
			shows_errors |= strcmp(json_text(activity, "type"), "error") == 0;
		}
	}
	buf_char(text, '.');
	if (shows_errors && json_get_int(figures, "error_results", 0) && !json_get(figures, "note"))
		buf_str(text, " An `error` such as \"key does not exist\" is a result, and counts as a success.");
}

static void print_finding(struct buf *text, const json_t *figures)
{
	const json_t *busiest = json_get(figures, "busiest"), *bottlenecks = json_get(figures, "bottlenecks");
	const char *name = json_text(busiest, "node");
	if (json_array_size(bottlenecks) == 1) {
		buf_printf(text, ", the bottleneck is %s", name);
	} else if (json_array_size(bottlenecks) > NAMES_SHOWN) {
		buf_printf(text, ", there are %zu bottlenecks. The busiest is %s", json_array_size(bottlenecks), name);
	} else if (json_array_size(bottlenecks)) {
		buf_str(text, ", the bottlenecks are ");
		print_names(text, bottlenecks);
		buf_printf(text, ". The busiest is %s", name);
	} else if (json_array_size(json_get(figures, "falling_behind"))) {
		buf_str(text, ", no node is a bottleneck.");
		return;
	} else if (bottleneck_activity_matters(share_of(busiest), share_of(busiest))) {
		buf_printf(text, ", no node is a bottleneck. The busiest is %s", name);
	} else {
		buf_str(text, ", no node is near saturation");
	}
	print_activities(text, figures);
}

static void print_bottleneck(const struct style *s, const struct bench *b, const struct bench_point *point)
{
	const json_t *figures = bench_figures(point), *behind = json_get(figures, "falling_behind");
	const json_t *change = json_get(figures, "leader_change");
	bool is_one = json_array_size(behind) == 1;
	struct buf text = BUF_EMPTY;
	begin_remark(&text, b, point);
	print_finding(&text, figures);
	if (json_get(figures, "is_limited_by_clients"))
		buf_printf(&text, " The clients are the limit: with %d request%s at a time, they cannot %s.", point->clients,
			point->clients == 1 ? "" : "s", point->rate ? "send at this rate" : "keep the nodes busy");
	if (json_array_size(behind)) {
		buf_char(&text, ' ');
		print_names(&text, behind);
		buf_printf(&text, " %s behind, but clients do not wait for %s.", is_one ? "falls" : "fall",
			is_one ? "it" : "them");
	}
	if (change)
		buf_printf(&text, " After the fault, the leader changed from %s to %s.", json_text(change, "from"),
			json_text(change, "to"));
	print_paragraph(s, "", &text);
}

/* Once, for the first point that it applies to. */
static void print_missed_rate(const struct style *s, const struct bench *b)
{
	struct buf text = BUF_EMPTY;
	for (const struct bench_point *point = b->points; point < b->points + b->per_node; point++) {
		if (!json_get(bench_figures(point), "misses_rate") || json_get(bench_figures(point), "note"))
			continue;
		begin_remark(&text, b, point);
		buf_printf(&text, ", requests pile up%s, so the latency grows for as long as the load lasts.",
			json_get(bench_figures(point), "is_limited_by_clients") ? " at the clients" : "");
		print_paragraph(s, s->yellow, &text);
		return;
	}
}

static double measured_ms(const struct bench_point *point)
{
	return bench_figure(point, "to_ms") - bench_figure(point, "from_ms");
}

static void print_durations(const struct style *s, const struct bench *b)
{
	const struct bench_point *shortest = NULL;
	struct buf text = BUF_EMPTY;
	buf_str(&text, "Seconds measured:");
	for (size_t i = 0; i < b->per_node; i++) {
		buf_str(&text, i ? ", " : " ");
		if (bench_figures(&b->points[i]))
			buf_printf(&text, "%.*f", measured_ms(&b->points[i]) < 1000 ? 3 : 1, measured_ms(&b->points[i]) / 1000);
		else
			buf_char(&text, '-');
	}
	print_paragraph(s, "", &text);
	for (const struct bench_point *point = b->points; point < b->points + b->n; point++)
		if (json_get(bench_figures(point), "ended_early") && (!shortest || measured_ms(point) < measured_ms(shortest)))
			shortest = point;
	if (!shortest)
		return;
	begin_remark(&text, b, shortest);
	buf_printf(&text, ": The measurement stopped after only %.0f ms, because %s. It misses any work that the nodes do "
		"less often.", measured_ms(shortest), json_text(bench_figures(shortest), "ended_early"));
	print_paragraph(s, s->yellow, &text);
}

static void print_silence(const struct style *s, const struct bench *b)
{
	struct buf text = BUF_EMPTY;
	for (const struct bench_point *point = b->points; point < b->points + b->per_node; point++) {
		if (point->nodes == 1 || json_get_int(bench_figures(point), "messages", 1) > 0)
			continue;
		begin_remark(&text, b, point);
		buf_str(&text, ": No messages passed between the nodes, so the figures include no replication or gossip.");
		print_paragraph(s, s->yellow, &text);
		return;
	}
}

static void print_messages(const struct style *s, const struct bench *b)
{
	struct buf text = BUF_EMPTY;
	buf_str(&text, "Messages between nodes, per request:");
	for (size_t i = 0; i < b->per_node; i++) {
		double messages = bench_figure(&b->points[i], "messages_per_request");
		buf_str(&text, i ? ", " : " ");
		if (messages < 0)
			buf_char(&text, '-');
		else
			buf_printf(&text, "%.*f", messages < 10, messages);
	}
	print_paragraph(s, "", &text);
}

/* Once, for the point at which the clients paused most. */
static void print_pauses(const struct style *s, const struct bench *b)
{
	const struct bench_point *most = b->points;
	struct buf text = BUF_EMPTY;
	for (const struct bench_point *point = b->points; point < b->points + b->n; point++)
		most = bench_figure(point, "paused_percent") > bench_figure(most, "paused_percent") ? point : most;
	if (most->rate || bench_figure(most, "paused_percent") < NOTABLE_PAUSES_PERCENT)
		return;
	begin_remark(&text, b, most);
	buf_printf(&text, ": The clients paused between requests for %.0f%% of the time, so their pauses limit the "
		"throughput.", bench_figure(most, "paused_percent"));
	print_paragraph(s, s->yellow, &text);
}

static void print_remark(const struct style *s, const struct bench *b, const struct bench_point *point,
	const char *remark)
{
	struct buf text = BUF_EMPTY;
	begin_remark(&text, b, point);
	buf_printf(&text, ": %s", remark);
	print_paragraph(s, s->yellow, &text);
}

/* The command itself prints a verdict or an error. The reference's notes are shown only where they explain a zero. */
static void print_remarks(const struct style *s, const struct bench *b, const struct bench_point *point)
{
	const json_t *figures = bench_figures(point);
	bool is_measured_node = point < b->points + b->per_node;
	bool is_explained_later = is_measured_node && point->job && point->job->result.verdict != VERDICT_UNKNOWN;
	if (bench_why_no_figures(point) && !is_explained_later)
		print_remark(s, b, point, bench_why_no_figures(point));
	if (json_get(figures, "note") && (is_measured_node || bench_figure(point, "requests_per_second") <= 0))
		print_remark(s, b, point, json_text(figures, "note"));
	if (json_get(figures, "not_checked") && is_measured_node)
		print_remark(s, b, point, json_text(figures, "not_checked"));
}

static void print_open_command(const struct style *s, const struct bench *b, const struct bench_point *point)
{
	char *path = command_quote(path_from_here(point->job->store_path));
	printf("%s%s%s dlab open %s\n", s->dim, b->n > 1 ? "Open any point:" : "Open it:", s->off, path);
	free(path);
}

void bench_report_text(const struct style *s, const struct bench *b)
{
	const struct bench_point *last = NULL;
	for (size_t i = 0; i < b->per_node; i++)
		last = bench_figures(&b->points[i]) ? &b->points[i] : last;
	print_table(s, b);
	print_plot(s, b);
	if (last || !b->points->job || b->points->job->result.verdict != VERDICT_FAIL)
		printf("\n");
	if (last) {
		print_durations(s, b);
		print_messages(s, b);
		print_silence(s, b);
		print_bottleneck(s, b, last);
		print_missed_rate(s, b);
	}
	for (size_t i = 0; i < b->n; i++)
		print_remarks(s, b, &b->points[i]);
	print_pauses(s, b);
	if (last && !json_array_size(json_get(bench_figures(last), "checked")) &&
		!json_get(bench_figures(last), "not_checked"))
		printf("%sNo rule was checked here: only `dlab test` checks this lab's rules.%s\n", s->yellow, s->off);
	if (last && last->job->store_path)
		print_open_command(s, b, last);
}
