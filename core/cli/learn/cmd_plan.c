/* cmd_plan.c - `dlab plan`: the road, week by week, as Markdown or for a calendar. */
#include <math.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include "base/markdown.h"
#include "base/pager.h"
#include "cli/command/cmd.h"
#include "course/course_view.h"
#include "learner/catalogue/catalogue.h"
#include "learner/catalogue/roadmap.h"
#include "learner/lessons/guide.h"
#include "learner/progress/ical.h"
#include "learner/progress/plan.h"
#include "learner/study/study.h"
#include "course_overview.h"

extern const struct command cmd_plan;

enum { MONTHS_FOR_EVERY_LAB = 12, MONTHS_LEAST = 3, MONTHS_MOST = 24 };
static const double A_REST = 0.25; /* hours of a task that are not worth a line in another week */

struct options {
	int64_t months;
	time_t from; /* midnight, UTC; 0: next Monday */
	bool ical, all, main_path;
	const char *without_course; /* an option that was given and does not apply to a course; or NULL */
};

struct weeks {
	const struct plan *plan;
	const struct options *options;
	int n;
	double hours;                   /* in each */
	struct buf page[STAGE_COUNT + 1]; /* owned; what a stage's page says */
	unsigned points;                /* that there are by the end of the week */
};

/* --- options --- */

static int take_date(struct options *x, const char *value)
{
	struct tm day = { 0 };
	const char *end = strptime(value, "%Y-%m-%d", &day);
	struct tm same = day;
	x->from = end && !*end && strlen(value) == strlen("2027-01-04") ? timegm(&same) : 0;
	/* The 31st of April would become the first of May. */
	if (x->from > 0 && same.tm_mday == day.tm_mday)
		return 0;
	return cmd_usage(&cmd_plan, "--from takes a date such as 2027-01-04, not \"%s\"", value);
}

static int take_option(void *ctx, const struct cmd_option *o, const char *value)
{
	struct options *x = ctx;
	if (strcmp(o->name, "from") != 0 && strcmp(o->name, "as") != 0)
		x->without_course = o->name;
	if (strcmp(o->name, "months") == 0)
		return cmd_number(&cmd_plan, o->name, value, MONTHS_LEAST, MONTHS_MOST, &x->months);
	if (strcmp(o->name, "from") == 0)
		return take_date(x, value);
	if (strcmp(o->name, "all") == 0) {
		x->all = true;
		return 0;
	}
	if (strcmp(o->name, "main-path") == 0) {
		x->main_path = true;
		return 0;
	}
	x->ical = strcmp(value, "ical") == 0;
	return x->ical || strcmp(value, "markdown") == 0 ? 0 :
		cmd_usage(&cmd_plan, "unknown format \"%s\": choose markdown or ical", value);
}

/* Today, when it is one. */
static time_t next_monday(time_t now)
{
	struct tm day;
	localtime_r(&now, &day);
	int ahead = (8 - day.tm_wday) % 7;
	struct tm midnight = { .tm_year = day.tm_year, .tm_mon = day.tm_mon, .tm_mday = day.tm_mday + ahead };
	return timegm(&midnight);
}

static struct tm day_of(const struct weeks *w, int week)
{
	time_t t = w->options->from + (time_t)week * 7 * DAY_S;
	struct tm day;
	gmtime_r(&t, &day);
	return day;
}

/* --- a week --- */

static bool names_lab(struct buf *item, const struct lab *lab)
{
	char *name = xasprintf("`%s`", lab->id);
	bool named = strstr(buf_cstr(item), name);
	free(name);
	return named;
}

static bool names_any_lab(struct buf *item)
{
	const struct lab *lab = roadmap_after(NULL);
	while (lab && !names_lab(item, lab))
		lab = roadmap_after(lab);
	return lab;
}

/* The first of the stage's readings that names the task's lab. A task without a lab gets one that names none. */
static void add_paper(struct weeks *w, const struct task *t, struct buf *b)
{
	struct slice readings = guide_section(buf_as_slice(&w->page[t->stage]), "Further reading");
	struct buf item = BUF_EMPTY;
	for (; guide_next_item(&readings, &item); item.n = 0)
		if (t->lab ? names_lab(&item, t->lab) : !names_any_lab(&item)) {
			buf_printf(b, "- [ ] Further reading: %s\n", buf_cstr(&item));
			break;
		}
	buf_done(&item);
}

static void add_read(struct weeks *w, const struct task *t, struct buf *b)
{
	struct slice questions = guide_section(buf_as_slice(&w->page[t->stage]), "Questions this stage answers");
	struct buf item = BUF_EMPTY;
	buf_printf(b, "- [ ] Read about stage %d, %s: `dlab guide %d`. It answers:\n", t->stage, stage_title(t->stage),
		t->stage);
	while (guide_next_item(&questions, &item)) {
		buf_printf(b, "    - %s\n", buf_cstr(&item));
		item.n = 0;
	}
	buf_done(&item);
	add_paper(w, t, b);
}

static void add_part(struct weeks *w, const struct task *t, bool goes_on, struct buf *b)
{
	const char *lab = t->lab->id;
	char *word = t->part ? catalogue_part_word(t->lab, t->part) : NULL;
	buf_printf(b, "- [ ] %s**%s**%s, ", goes_on ? "Continue " : "", lab,
		t->opens && !goes_on && roadmap_is_elective(t->lab) ? " (elective)" : "");
	if (t->part && !study_part_number(t->lab, t->part))
		buf_printf(b, "final test: %s. `dlab test %s -t %s`\n", t->part->title, lab, word);
	else if (t->part)
		buf_printf(b, "part %s: %s. `dlab guide %s %s`, then `dlab test %s -t %s`\n", t->part->id, t->part->title, lab,
			t->part->id, lab, word);
	else
		buf_printf(b, "%s: `dlab guide %s`, then `dlab test %s`\n",
			catalogue_next_part(t->lab, NULL) ? "the remaining tests" : t->lab->title, lab, lab);
	if (t->opens && !goes_on)
		add_paper(w, t, b);
	free(word);
}

static void add_project(struct weeks *w, const struct task *t, struct buf *b)
{
	struct slice outside = guide_section(buf_as_slice(&w->page[t->stage]), "In real systems");
	struct buf item = BUF_EMPTY;
	const char *lab = t->lab->id;
	if (t->is_capstone) {
		buf_printf(b, "- [ ] Stage %d project: the capstone. Design, build and test your own system: "
			"`dlab guide capstone`.\n", t->stage);
		return;
	}
	buf_printf(b, "- [ ] Stage %d project: break your own `%s`. Inject faults (`dlab run %s --watch`), try a thousand\n"
		"  seeds (`dlab test %s --seeds 1000`), and measure it (`dlab compare %s`). Write down what you changed, and\n"
		"  why.\n", t->stage, lab, lab, lab, lab);
	if (guide_next_item(&outside, &item))
		buf_printf(b, "- [ ] Find the same mechanism in a real system: %s\n",
			buf_cstr(&item));
	buf_done(&item);
}

static void add_task(struct weeks *w, const struct task *t, bool goes_on, struct buf *b)
{
	if (t->kind == TASK_PART)
		add_part(w, t, goes_on, b);
	else if (goes_on)
		buf_printf(b, "- [ ] Continue %s for stage %d\n", t->kind == TASK_READ ? "the reading" : "the project", t->stage);
	else if (t->kind == TASK_READ)
		add_read(w, t, b);
	else
		add_project(w, t, b);
}

/* The tasks of a week, and its goal: what is green at its end. Its name is what most of it is about. */
static void write_week(struct weeks *w, int week, struct buf *b, struct buf *name)
{
	double from = week * w->hours, to = from + w->hours, most = 0;
	unsigned before = w->points;
	w->points = w->plan->done;
	for (size_t i = 0; i < w->plan->n; i++)
		if (w->plan->tasks[i].from + w->plan->tasks[i].hours <= to + A_REST)
			w->points += w->plan->tasks[i].points;
	for (size_t i = 0; i < w->plan->n; i++) {
		const struct task *t = &w->plan->tasks[i];
		double end = t->from + t->hours, inside = fmin(end, to) - fmax(t->from, from);
		bool begins = t->from + A_REST >= from && t->from + A_REST < to;
		if (!begins && (t->from >= from || inside < A_REST))
			continue;
		add_task(w, t, !begins, b);
		if (inside > most) {
			most = inside;
			name->n = 0;
			buf_printf(name, "%s", t->kind == TASK_PART ? t->lab->id : stage_title(t->stage));
		}
	}
	if (w->points > before)
		buf_printf(b, "\nGoal: %u points by the end of the week, %u more than before.\n", w->points, w->points - before);
	else
		buf_printf(b, "\nGoal: pass more of this lab's tests than last week.\n");
}

/* --- Markdown --- */

static void print_weeks(struct weeks *w, struct buf *b)
{
	char month[40];
	struct tm from = day_of(w, 0);
	strftime(month, sizeof month, "%B %Y", &from);
	buf_printf(b, "# Distributed systems in %d months\n\n%d weeks starting %d %s, about %.0f hours a week. "
		"Estimates are based on the size of each reference solution, where one is installed. Completed work is omitted. "
		"`dlab next` shows your next step.\n",
		(int)w->options->months, w->n, from.tm_mday, month, ceil(w->hours));
	if (!w->plan->everything)
		buf_str(b, "\nThis plan follows the main path. `dlab plan --all` adds the electives and any labs you skipped.\n");
	if (w->plan->short_route)
		buf_str(b, "\nThe labs of your short route come first.\n");
	if (w->plan->unlisted)
		buf_printf(b, "\nIt leaves out %u lab%s that this workspace lacks. `dlab new . --add` adds what is missing.\n",
			w->plan->unlisted, w->plan->unlisted == 1 ? "" : "s");
	for (int i = 0; i < w->n; i++) {
		struct buf tasks = BUF_EMPTY, name = BUF_EMPTY;
		from = day_of(w, i);
		write_week(w, i, &tasks, &name);
		strftime(month, sizeof month, "%B", &from);
		buf_printf(b, "\n## Week %d, from %d %s: %s\n\n%s", i + 1, from.tm_mday, month, buf_cstr(&name), buf_cstr(&tasks));
		buf_done(&tasks);
		buf_done(&name);
	}
}

/* --- a calendar --- */

/* Without the marks of Markdown that a calendar shows as they are. */
static void make_plain(struct buf *b)
{
	static const char *const marks[] = { "**", "`", "[ ] " };
	size_t n = 0;
	for (size_t i = 0; i < b->n;) {
		size_t skip = 0;
		for (size_t k = 0; k < ARRAY_LEN(marks) && !skip; k++)
			if (b->n - i >= strlen(marks[k]) && memcmp(b->s + i, marks[k], strlen(marks[k])) == 0)
				skip = strlen(marks[k]);
		if (skip == 0)
			b->s[n++] = b->s[i++];
		i += skip;
	}
	b->n = n;
}

/* The same plan of the same person gives the same ones: a calendar that gets it again has everything once. */
static void make_uid(const struct weeks *w, const char *whose, int week, char *out, size_t size)
{
	int64_t about[] = { w->options->from, w->options->months, week };
	uint64_t a = hash_bytes(1, whose, strlen(whose)), b = hash_bytes(2, whose, strlen(whose));
	a = hash_bytes(a, about, sizeof about);
	b = hash_bytes(b, about, sizeof about);
	/* RFC 9562, section 5.8: version 8, variant 10 */
	snprintf(out, size, "%08x-%04x-8%03x-%04x-%012llx", (unsigned)(a >> 32), (unsigned)(a >> 16 & 0xffff),
		(unsigned)(a & 0xfff), (unsigned)(0x8000 | (b >> 48 & 0x3fff)), (unsigned long long)(b & 0xffffffffffff));
}

static void print_calendar(struct weeks *w, const char *root, struct buf *b)
{
	char host[256] = "", uid[64];
	gethostname(host, sizeof host - 1);
	char *whose = xasprintf("%s %d %s", host, (int)getuid(), root);
	ical_begin(b, "Distributed systems");
	for (int i = 0; i < w->n; i++) {
		struct buf tasks = BUF_EMPTY, name = BUF_EMPTY;
		write_week(w, i, &tasks, &name);
		make_plain(&tasks);
		make_uid(w, whose, i, uid, sizeof uid);
		char *summary = xasprintf("dlab, week %d: %s", i + 1, buf_cstr(&name));
		struct ical_event event = { .uid = uid, .from = day_of(w, i), .to = day_of(w, i + 1), .summary = summary,
			.text = buf_cstr(&tasks) };
		ical_add(b, &event, time(NULL));
		free(summary);
		buf_done(&tasks);
		buf_done(&name);
	}
	ical_end(b);
	free(whose);
}

/* --- the command --- */

static void read_pages(struct weeks *w)
{
	struct err ignored;
	for (size_t i = 0; i < w->plan->n; i++) {
		int stage = w->plan->tasks[i].stage;
		if (!w->page[stage].n)
			guide_of_stage(stage, &w->page[stage], &ignored);
	}
}

static void print(const struct plan *plan, const struct options *o, const char *root)
{
	struct weeks w = { .plan = plan, .options = o, .n = (int)(o->months * 52 / 12), .points = plan->done };
	struct buf text = BUF_EMPTY, shown = BUF_EMPTY;
	struct style style = style_of(stdout);
	w.hours = plan->hours / w.n;
	read_pages(&w);
	if (o->ical)
		print_calendar(&w, root, &text);
	else
		print_weeks(&w, &text);
	if (style.terminal && !o->ical)
		markdown_print(&shown, buf_as_slice(&text), &style, style.width);
	pager_show(buf_as_slice(shown.n ? &shown : &text), &style);
	buf_done(&text);
	buf_done(&shown);
	for (size_t i = 0; i < ARRAY_LEN(w.page); i++)
		buf_done(&w.page[i]);
}

static int plan_course(const struct course *c, const struct workspace *w, const struct options *o)
{
	struct buf text = BUF_EMPTY, shown = BUF_EMPTY;
	struct style style = style_of(stdout);
	struct err e = { "" };
	bool has_dates = false;
	for (size_t i = 0; i < c->n; i++)
		has_dates |= c->assignments[i].due.at_s != 0;
	if (o->without_course)
		return cmd_usage(&cmd_plan, "--%s does not apply: the plan follows your course's due dates", o->without_course);
	if (o->ical && !has_dates)
		return cmd_usage(&cmd_plan, "your course has no due dates to put in a calendar");
	struct progress *progress = progress_look(w->state, &e);
	if (!progress && *e.text)
		return cmd_world(&e);
	(o->ical ? assignment_plan_calendar : assignment_plan_markdown)(&text, c, progress, o->from ? o->from : time(NULL));
	progress_close(progress);
	if (style.terminal && !o->ical)
		markdown_print(&shown, buf_as_slice(&text), &style, style.width);
	pager_show(buf_as_slice(shown.n ? &shown : &text), &style);
	buf_done(&text);
	buf_done(&shown);
	return EXIT_PASSED;
}

static int run(int argc, char **argv)
{
	struct options o = { .months = 6 };
	struct cmd_words words;
	struct workspace w;
	struct plan plan;
	struct err e;
	int rc = cmd_parse(&cmd_plan, argc, argv, &words, take_option, &o);
	if (rc != 0)
		return rc < 0 ? EXIT_PASSED : rc;
	if (words.n > 0 || words.after)
		return cmd_usage(&cmd_plan, "this command takes only options, as in `dlab plan --months 12`");
	if (o.all && o.main_path)
		return cmd_usage(&cmd_plan, "choose either --all or --main-path");
	o.all |= !o.main_path && o.months >= MONTHS_FOR_EVERY_LAB;
	if (workspace_open(&w, &e) != 0)
		return cmd_usage(&cmd_plan, "%s", e.text);
	if (course_followed()) {
		rc = plan_course(course_followed(), &w, &o);
		workspace_close(&w);
		return rc;
	}
	if (o.from == 0)
		o.from = next_monday(time(NULL));
	struct progress *progress = progress_look(w.state, &e);
	rc = !progress && *e.text ? -1 : plan_make(&plan, &w, progress, o.all, &e);
	progress_close(progress);
	if (rc == 0 && plan.n)
		print(&plan, &o, w.root);
	else if (rc == 0)
		printf("You have completed every lab in this workspace, so there is nothing left to plan.\n");
	if (rc == 0)
		plan_done(&plan);
	workspace_close(&w);
	return rc == 0 ? EXIT_PASSED : cmd_world(&e);
}

static const struct cmd_option options[] = {
	{ .name = "months", .letter = 'm', .value = "N", .choices = "6 12",
	  .help = "length of the plan in months, from 3 to 24 (default 6)" },
	{ .name = "from", .value = "DATE", .help = "the first day, such as 2027-01-04 (default: the next Monday)" },
	{ .name = "all", .help = "include the electives, and the labs that you skipped with `dlab next LAB`" },
	{ .name = "main-path", .help = "leave them out, even of a plan of 12 months or more" },
	{ .name = "as", .value = "FORM", .choices = "markdown ical",
	  .help = "markdown (default), or ical to import into a calendar" },
	{ 0 },
};

const struct command cmd_plan = {
	.name = "plan",
	.arguments = "[--months N] [--from DATE] [--all | --main-path] [--as FORM]",
	.summary = "Make a week-by-week study plan",
	.help = "Schedules the reading, labs and project of each stage, with a weekly points goal.\n"
		"A plan of 12 months or more has every lab and the capstone. A shorter one follows the main path.\n"
		"For a calendar: `dlab plan --months 12 --as ical > plan.ics`, and import that file.\n"
		"Completed work is omitted, so you can make a new plan whenever your schedule changes.\n"
		"In an instructor's course, the plan follows the due dates, and the calendar has an event for each.",
	.options = options,
	.run = run,
};
